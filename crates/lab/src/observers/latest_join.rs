//! Records when the nodes heard of the latest join, and from whom.

use ringside_sim::{Cluster, Endpoint, Entry, EntryKind, Intervention, MessageKind};
use ringside_sorted::SortedMap;
use ringside_store::{Event, Instant, NodeId};

use super::{Anomalies, Observer};

/// The moment at which a node first heard of a join.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hearing {
    /// The node that heard of it.
    pub node: NodeId,
    /// The time.
    pub at: Instant,
    /// The node whose gossip, or answer to gossip, brought the news.
    pub teller: Option<NodeId>,
}

/// The latest node that was told to join.
#[derive(Clone, Debug)]
pub(crate) struct LatestJoin {
    pub(crate) node: NodeId,
    pub(crate) began_at: Instant,
    /// The other nodes that have heard of it, the earliest first.
    pub(crate) hearings: Vec<Hearing>,
    /// The sender of the last gossip that each node has received.
    last_senders: SortedMap<NodeId, NodeId>,
}

impl Observer for Option<LatestJoin> {
    const READS_MESSAGES: bool = true;

    fn begin(_: &Cluster) -> Self {
        None
    }

    fn on_entry(&mut self, entry: &Entry, _: &Anomalies) {
        match (&entry.kind, self.as_mut()) {
            (&EntryKind::Intervention(Intervention::Join(node)), _) => {
                *self = Some(LatestJoin {
                    node,
                    began_at: entry.at,
                    hearings: Vec::new(),
                    last_senders: SortedMap::new(),
                });
            }
            (EntryKind::Delivered { message }, Some(join))
                if matches!(message.kind, MessageKind::Gossip | MessageKind::GossipAnswer) =>
            {
                if let (Endpoint::Node(from), Endpoint::Node(to)) = (message.from, message.to) {
                    join.last_senders.insert(to, from);
                }
            }
            (
                &EntryKind::Node { node, event: Event::MemberChanged { member, status } },
                Some(join),
            ) if member == join.node
                && node != member
                && !status.is_gone()
                && join.hearings.iter().all(|hearing| hearing.node != node) =>
            {
                let teller = join.last_senders.get(&node).copied();
                join.hearings.push(Hearing { node, at: entry.at, teller });
            }
            _ => {}
        }
    }
}
