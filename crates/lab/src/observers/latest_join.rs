//! Records when the nodes heard of the latest join.

use ringside_sim::{Cluster, Entry, EntryKind, Intervention};
use ringside_store::{Event, Instant, NodeId};

use super::{Anomalies, Observer};

/// The latest node that was told to join.
#[derive(Clone, Debug)]
pub(crate) struct LatestJoin {
    pub(crate) node: NodeId,
    pub(crate) began_at: Instant,
    /// The nodes that have heard of it.
    pub(crate) informed: Vec<NodeId>,
    /// The time at which the last of them did.
    pub(crate) last_informed_at: Instant,
}

impl Observer for Option<LatestJoin> {
    fn begin(_: &Cluster) -> Self {
        None
    }

    fn on_entry(&mut self, entry: &Entry, _: &Anomalies) {
        match (&entry.kind, self.as_mut()) {
            (&EntryKind::Intervention(Intervention::Join(node)), _) => {
                *self = Some(LatestJoin {
                    node,
                    began_at: entry.at,
                    informed: vec![node],
                    last_informed_at: entry.at,
                });
            }
            (
                EntryKind::Node { node, event: Event::MemberChanged { member, status } },
                Some(join),
            ) if *member == join.node && !status.is_gone() && !join.informed.contains(node) => {
                join.informed.push(*node);
                join.last_informed_at = entry.at;
            }
            _ => {}
        }
    }
}
