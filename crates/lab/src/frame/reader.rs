//! The versions of a key that the user's clients have read, which their next writes replace.

use ringside_sim::{ClientId, Cluster};
use ringside_store::version::Siblings;

use super::{VersionFrame, version_frames};
use crate::lab::Lab;

/// The current versions of a key, split by whether one of the user's clients has read them.
///
/// The user has one client at each node, and these share what they have read: [`Command::Inform`](crate::Command::Inform)
/// passes it on before a write. So a version also counts as read if another of these clients has read it, unless a
/// partition separated the two clients at that time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientReads {
    /// The client.
    pub client: ClientId,
    /// The versions that the client has read. Its next write replaces them.
    pub read: Vec<VersionFrame>,
    /// The versions that the client has not read. Its next write becomes their sibling.
    pub unread: Vec<VersionFrame>,
    /// Whether the client's last write is still in progress. Its next write can't replace that write.
    pub is_writing: bool,
}

/// Splits the current versions of a key into those that one of the user's clients has read, and the others.
pub fn client_reads(lab: &Lab, key: &str, client: ClientId) -> ClientReads {
    let present = merged_versions(lab.cluster(), key);
    let key = lab.key(key);
    let seen = lab.run.cluster.informed_context(&key, client);
    let is_read: Vec<bool> = present.iter().map(|version| seen.contains(version.dot)).collect();
    let mut read = Vec::new();
    let mut unread = Vec::new();
    for (version, is_read) in version_frames(&present).into_iter().zip(is_read) {
        if is_read { read.push(version) } else { unread.push(version) }
    }
    let is_writing = lab.run.cluster.is_writing(&key, client);
    ClientReads { client, read, unread, is_writing }
}

/// Whether one of the user's clients still waits for the answer to its last write of a key.
pub fn is_writing(lab: &Lab, key: &str, client: ClientId) -> bool {
    lab.run.cluster.is_writing(&lab.key(key), client)
}

/// Whether the user's other clients have seen writes of a key that `client` has not, so that
/// [`Command::Inform`](crate::Command::Inform) would change what its next write replaces.
pub fn have_others_seen_more(lab: &Lab, key: &str, client: ClientId) -> bool {
    let key = lab.key(key);
    let own_context = lab.run.cluster.client_context(&key, client);
    lab.run.cluster.informed_context(&key, client) != own_context
}

/// Lists the versions of a key on each disk and in each hint.
pub fn stored_versions<'run>(cluster: &'run Cluster, key: &str) -> Vec<&'run Siblings> {
    let key = cluster.key(key);
    let mut stored = Vec::new();
    for node in cluster.nodes() {
        stored.extend(node.disk.get(&key));
        stored.extend(node.disk.hints().of_key(&key).map(|(_, versions, _)| versions));
    }
    stored
}

/// Returns the versions of a key that remain once all disks and hints are merged.
pub(crate) fn merged_versions(cluster: &Cluster, key: &str) -> Siblings {
    let mut merged = Siblings::new();
    for versions in stored_versions(cluster, key) {
        merged.merge(versions, cluster.settings().order());
    }
    merged
}
