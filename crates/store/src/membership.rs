//! Membership: a node's view of which nodes are in the cluster (Dynamo, section 4.8.1).
//!
//! Merging is commutative and idempotent: entries can arrive in any order and any number of times, with the same
//! result. The messages that carry views are in [`crate::gossip`].

use ringside_sorted::{SortedMap, sort_few_by_key};

use serde::Serialize;

use crate::NodeId;

/// A member's status in the ring. If two entries have the same [`epoch`](Member::epoch), the status that is declared
/// later in this enum wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// The node is fetching the keys of its ranges: it is written to, but not read from.
    Joining,
    /// The node holds its ranges.
    Normal,
    /// Other nodes are fetching the node's keys: it is still read from and written to.
    Leaving,
    /// The node has left.
    Left,
    /// An administrator has declared the node gone.
    Removed,
}

impl Status {
    /// Whether coordinators read from a node that has this status.
    pub const fn is_read(self) -> bool {
        matches!(self, Self::Normal | Self::Leaving)
    }

    /// Whether the node is joining or leaving.
    pub const fn is_moving(self) -> bool {
        matches!(self, Self::Joining | Self::Leaving)
    }

    /// Whether the node is no longer part of the cluster.
    pub const fn is_gone(self) -> bool {
        matches!(self, Self::Left | Self::Removed)
    }
}

/// A member's entry in a node's view of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Member {
    /// The member.
    pub node: NodeId,
    /// Its status.
    pub status: Status,
    /// The number of times that an administrator has changed the status. When two entries are merged, the status of the
    /// entry with the higher epoch wins.
    pub epoch: u32,
    /// A counter that only the member itself raises: when the member restarts, and when it hears that a peer suspects
    /// it to be down. Any heartbeat of a higher incarnation is newer than all heartbeats of a lower incarnation
    /// (Das, Gupta and Motivala, "SWIM", 2002, section 4.2).
    pub incarnation: u32,
    /// The number of gossip rounds that the member has begun in this incarnation.
    pub heartbeat: u32,
}

impl Member {
    const fn new(node: NodeId, status: Status) -> Self {
        Self { node, status, epoch: 0, incarnation: 0, heartbeat: 0 }
    }

    /// Raises the incarnation, and resets the heartbeat to zero.
    pub(crate) const fn begin_incarnation(&mut self) {
        (self.incarnation, self.heartbeat) = (self.incarnation.saturating_add(1), 0);
    }

    /// Whether this entry has a newer incarnation or heartbeat than the other.
    pub const fn has_newer_heartbeat(&self, other: &Self) -> bool {
        self.incarnation > other.incarnation
            || self.incarnation == other.incarnation && self.heartbeat > other.heartbeat
    }

    /// Whether this entry has a newer status than the other.
    pub fn has_newer_status(&self, other: &Self) -> bool {
        (self.epoch, self.status) > (other.epoch, other.status)
    }
}

/// What changed in a view when a received entry was merged into it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct MemberChange {
    /// Whether the received entry had a newer status, or was for an unknown member.
    pub(crate) has_new_status: bool,
    /// Whether the received entry had a newer incarnation or heartbeat, or was for an unknown member.
    pub(crate) has_new_heartbeat: bool,
    /// Whether the received entry had a newer incarnation of a known member.
    pub(crate) has_new_incarnation: bool,
}

/// The members of the cluster as one node knows them. Members that are gone stay listed, because old gossip would
/// otherwise bring them back.
#[derive(Clone, Debug)]
pub(crate) struct Membership {
    members: SortedMap<NodeId, Member>,
}

impl Membership {
    /// Creates the view of the node `own_id` on an empty disk. A wiped node has forgotten its last incarnation, so its
    /// new incarnation starts at `earlier_disk_count * 65,536`. That is above the incarnations that the node used on
    /// earlier disks.
    pub(crate) fn new(
        members: impl IntoIterator<Item = NodeId>,
        own_id: NodeId,
        earlier_disk_count: u16,
    ) -> Self {
        let members = members.into_iter().map(|node| {
            let incarnation = if node == own_id { u32::from(earlier_disk_count) << 16 } else { 0 };
            (node, Member { incarnation, ..Member::new(node, Status::Normal) })
        });
        Self { members: members.collect() }
    }

    /// Merges an entry from another view. The status and the heartbeat are compared separately, and the newer of each
    /// wins.
    pub(crate) fn merge(&mut self, received: &Member) -> MemberChange {
        let Some(ours) = self.members.get_mut(&received.node) else {
            self.members.insert(received.node, *received);
            return MemberChange {
                has_new_status: true,
                has_new_heartbeat: true,
                has_new_incarnation: false,
            };
        };
        let change = MemberChange {
            has_new_status: received.has_newer_status(ours),
            has_new_heartbeat: received.has_newer_heartbeat(ours),
            has_new_incarnation: received.incarnation > ours.incarnation,
        };
        if change.has_new_status {
            (ours.epoch, ours.status) = (received.epoch, received.status);
        }
        if change.has_new_heartbeat {
            (ours.incarnation, ours.heartbeat) = (received.incarnation, received.heartbeat);
        }
        change
    }

    /// Takes over the statuses of a view with the same members, without their heartbeats.
    pub(crate) fn copy_statuses(&mut self, other: &Self) {
        for (ours, theirs) in self.members.values_mut().zip(other.iter()) {
            ours.epoch = theirs.epoch;
            ours.status = theirs.status;
        }
    }

    /// Returns the entry of a member.
    pub(crate) fn get(&self, node: NodeId) -> Option<&Member> {
        self.members.get(&node)
    }

    /// Returns a mutable reference to a member's entry. A node should use this only for its own entry.
    pub(crate) fn get_mut(&mut self, node: NodeId) -> Option<&mut Member> {
        self.members.get_mut(&node)
    }

    /// Sets a member's status and raises its epoch, so that the new status wins against the older ones in a merge.
    pub(crate) fn set_status(&mut self, node: NodeId, status: Status) {
        let member = self.members.entry(node).or_insert(Member::new(node, status));
        (member.status, member.epoch) = (status, member.epoch + 1);
    }

    /// Iterates over all members that were ever known, by id.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Member> {
        self.members.values()
    }

    /// Lists the entries of this view that are missing from `received`, or are newer than their counterparts there.
    pub(crate) fn newer_than(&self, received: &[Member]) -> Vec<Member> {
        let is_newer = |ours: &&Member| {
            let theirs = find(received, ours.node);
            theirs.is_none_or(|theirs| {
                ours.has_newer_heartbeat(theirs) || ours.has_newer_status(theirs)
            })
        };
        self.members.values().filter(is_newer).copied().collect()
    }

    /// Whether `received` lists every member of this view with the same epoch and status.
    pub(crate) fn agrees_with(&self, received: &[Member]) -> bool {
        self.members.values().all(|ours| {
            let theirs = find(received, ours.node);
            theirs.is_some_and(|theirs| (theirs.epoch, theirs.status) == (ours.epoch, ours.status))
        })
    }

    /// Lists the nodes that are joining or leaving, in the order in which they take turns to move keys. Joining nodes
    /// come first, because a leaving node may have to hand its keys to them.
    pub(crate) fn joining_or_leaving(&self) -> Vec<NodeId> {
        let mut nodes = self.nodes(Status::is_moving);
        sort_few_by_key(&mut nodes, |node| self.get(*node).map(|member| member.status));
        nodes
    }

    /// Lists the nodes whose status satisfies `predicate`.
    pub(crate) fn nodes(&self, predicate: impl Fn(Status) -> bool) -> Vec<NodeId> {
        let members = self.members.values().filter(|member| predicate(member.status));
        members.map(|member| member.node).collect()
    }
}

/// Finds a node in a list of members that is sorted by id, as the lists in messages are.
fn find(members: &[Member], node: NodeId) -> Option<&Member> {
    members.binary_search_by_key(&node, |member| member.node).ok().map(|index| &members[index])
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn members() -> impl Strategy<Value = Vec<Member>> {
        let statuses =
            [Status::Joining, Status::Normal, Status::Leaving, Status::Left, Status::Removed];
        let member =
            (0..3_u16, prop::sample::select(statuses.to_vec()), 0..3_u32, 0..3_u32, 0..4_u32)
                .prop_map(|(node, status, epoch, incarnation, heartbeat)| Member {
                    node: NodeId(node),
                    status,
                    epoch,
                    incarnation,
                    heartbeat,
                });
        prop::collection::vec(member, 0..20)
    }

    fn merged(members: &[Member]) -> Vec<Member> {
        let mut view = Membership::new([NodeId(0), NodeId(1)], NodeId(0), 0);
        members.iter().for_each(|member| _ = view.merge(member));
        view.iter().copied().collect()
    }

    proptest! {
        /// The naive model takes the maximum of all entries, for status and heartbeat separately.
        #[test]
        fn a_view_is_the_maximum_of_all_merged_entries(heard in members()) {
            for member in merged(&heard) {
                let start = (member.node.0 < 2).then_some(Member::new(member.node, Status::Normal));
                let entries = heard.iter().copied().filter(|entry| entry.node == member.node).chain(start);
                let all: Vec<Member> = entries.collect();
                let standing = all.iter().map(|entry| (entry.epoch, entry.status)).max();
                let life = all.iter().map(|entry| (entry.incarnation, entry.heartbeat)).max();
                prop_assert_eq!(Some((member.epoch, member.status)), standing);
                prop_assert_eq!(Some((member.incarnation, member.heartbeat)), life);
            }
        }

        #[test]
        fn the_order_and_number_of_merges_do_not_matter(heard in members()) {
            let mut again: Vec<Member> = heard.iter().chain(&heard).copied().collect();
            again.reverse();
            prop_assert_eq!(merged(&heard), merged(&again));
        }

        /// The messages of one round give two nodes the same view.
        #[test]
        fn one_round_makes_two_views_equal(a in members(), b in members()) {
            let view = |members: &[Member]| {
                let mut view = Membership::new([NodeId(0), NodeId(1)], NodeId(0), 0);
                members.iter().for_each(|member| _ = view.merge(member));
                view
            };
            let mut mine = view(&a);
            let mut theirs = view(&b);
            let sent: Vec<Member> = mine.iter().copied().collect();
            let answer = theirs.newer_than(&sent);
            sent.iter().for_each(|member| _ = theirs.merge(member));
            answer.iter().for_each(|member| _ = mine.merge(member));
            prop_assert!(mine.iter().eq(theirs.iter()));
        }
    }
}
