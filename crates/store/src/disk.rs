//! A node's disk: the state that survives a crash.

use ringside_sorted::SortedMap;

use crate::hints::HintStore;
use crate::membership::{Member, Membership, Status};
use crate::range_set::RangeSet;
use crate::storage::Storage;
use crate::version::{Actor, Siblings};
use crate::{Instant, Key, NodeId, Range};

/// Progress of unfinished streams: the last key that has arrived, by range and source.
pub(crate) type Progress = SortedMap<(Range, NodeId), Key>;

/// A node's disk: the state that survives a crash. It holds the node's keys, its hints, its view of
/// the membership and its counters.
#[derive(Clone, Debug)]
pub struct Disk {
    pub(crate) actor: Actor,
    pub(crate) storage: Storage,
    pub(crate) hints: HintStore,
    pub(crate) membership: Membership,
    /// The positions whose keys the node holds or has fetched, or `None` before the rings change
    /// for the first time.
    pub(crate) held_positions: Option<RangeSet>,
    /// The nodes of previous rings that other nodes may still read by: see
    /// [`ClusterView`](crate::cluster_view::ClusterView).
    pub(crate) past_rings: Vec<Vec<NodeId>>,
    /// The N for which the node last planned its ranges, so that it notices a change while it was down.
    pub(crate) planned_n: Option<u16>,
    /// Whether a hint was kept while hinted handoff was on. Such a hint is delivered even if handoff is off by then.
    pub(crate) owes_hints: bool,
    /// The time of the first round of anti-entropy after a restart, until that round is complete. Further restarts keep it.
    pub(crate) owed_round: Option<Instant>,
    /// The progress of the streams that bring keys to the node.
    pub(crate) progress: Progress,
    /// The number of background tasks that the node has begun.
    pub(crate) tasks: u64,
}

impl Disk {
    /// Creates an empty disk, the `generation`th of its node after the first. `members` are the
    /// nodes that the node considers members until gossip says otherwise.
    ///
    /// A wiped node must come back with a higher generation, or replicas would mistake its new
    /// writes for old ones of the same name.
    pub fn new(node: NodeId, generation: u16, members: impl IntoIterator<Item = NodeId>) -> Self {
        Self {
            actor: Actor { node, generation },
            storage: Storage::default(),
            hints: HintStore::default(),
            membership: Membership::new(members, node, generation),
            held_positions: None,
            past_rings: Vec::new(),
            planned_n: None,
            owes_hints: false,
            owed_round: None,
            progress: Progress::default(),
            tasks: 0,
        }
    }

    /// Like [`Disk::new`], for a node that learns of the cluster from a running node, whose disk is `seed`. It then also
    /// knows of the joins and leaves in progress, so its writes reach the new replicas from the start.
    pub fn from_seed(node: NodeId, generation: u16, seed: &Self) -> Self {
        let mut disk =
            Self::new(node, generation, seed.membership.iter().map(|member| member.node));
        disk.membership.copy_statuses(&seed.membership);
        disk.past_rings.clone_from(&seed.past_rings);
        disk
    }

    /// The node that the disk belongs to.
    pub const fn node(&self) -> NodeId {
        self.actor.node
    }

    /// The number of keys that have a value to read.
    pub const fn live_keys(&self) -> u32 {
        self.storage.live_key_count()
    }

    /// The number of keys that have only tombstones left.
    pub const fn tombstones(&self) -> u32 {
        self.storage.dead_key_count()
    }

    /// Returns the versions of a key, or `None` if it was never written here.
    pub fn get(&self, key: &Key) -> Option<&Siblings> {
        self.storage.get(key)
    }

    /// Iterates over the keys with their versions in ring order, tombstones included.
    pub fn iter(&self) -> impl Iterator<Item = (&Key, &Siblings)> {
        self.storage.iter()
    }

    /// Iterates over the keys in a part of the ring, in ring order.
    pub fn keys_in(&self, range: Range) -> impl Iterator<Item = &Key> {
        self.storage.range_after(range, None).map(|(key, _)| key)
    }

    /// The hints that the node keeps for other nodes.
    pub const fn hints(&self) -> &HintStore {
        &self.hints
    }

    /// Returns the node's own status in the ring, as far as the node has heard.
    pub fn status(&self) -> Status {
        self.membership.get(self.actor.node).map_or(Status::Left, |own| own.status)
    }

    /// Returns what the node knows about a member.
    pub fn member(&self, node: NodeId) -> Option<&Member> {
        self.membership.get(node)
    }

    /// The number of disks that the node had before this one.
    pub const fn generation(&self) -> u16 {
        self.actor.generation
    }
}
