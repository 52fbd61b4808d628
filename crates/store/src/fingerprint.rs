//! Fingerprints: the part of a node's state that can still affect the operations on one key.

use std::hash::{Hash, Hasher};

use ringside_sorted::sort_few_by_key;
use smallvec::SmallVec;

use crate::{Key, Message, Node};

impl Node {
    /// Feeds a hasher with all that decides how the node goes on with the operations on a key, as long as no background task
    /// runs: its copy, its hints, whom it suspects, and the operations in progress.
    ///
    /// What only names or measures something is left out, such as the order in which answers came and how long they took.
    pub fn fingerprint(&self, key: &Key, into: &mut impl Hasher) {
        let disk = self.disk();
        disk.actor.hash(into);
        disk.storage.fingerprint(key, into);
        let hints = disk.hints.of_key(key).map(|(target, siblings, _)| (target, siblings));
        hints.collect::<SmallVec<_, 2>>().hash(into);
        self.cluster_view.suspects.iter().collect::<SmallVec<_, 4>>().hash(into);
        let mut operations: SmallVec<_, 4> = self.coordinations.iter().collect();
        sort_few_by_key(&mut operations, |(request, _)| **request);
        operations.hash(into);
        self.unconfirmed_hints.hash(into);
    }
}

impl Message {
    /// Feeds a hasher with the content of an operation's message, without its key. Returns `false`, and feeds nothing, if it
    /// is the message of a background task.
    pub fn fingerprint(&self, into: &mut impl Hasher) -> bool {
        let name = (self.kind() as u8, self.cause());
        match self {
            Self::Write { dot, siblings, .. } => (name, dot, siblings).hash(into),
            Self::ReadAnswer { siblings, .. } => (name, siblings).hash(into),
            Self::DigestAnswer { digest, .. } => (name, digest).hash(into),
            Self::Repair { siblings, ack, .. } => (name, siblings, ack).hash(into),
            Self::Hint { target, siblings, ack, .. } => (name, target, siblings, ack).hash(into),
            Self::WriteAck { .. } | Self::Read { .. } | Self::RepairAck { .. } => name.hash(into),
            Self::HandOffAck { cause } if cause.background_node().is_none() => name.hash(into),
            _ => return false,
        }
        true
    }
}
