//! The tints by which "Ranges" tells the nodes apart.

use ringside_lab::NodeId;
use ringside_lab::views::ring::ranges::RangeTransfer;

use crate::drawing::values::Hue::{self, Blue, Green, Orange, Pink, Red, Teal, Violet, Yellow};
use crate::views::ring::ranges::RangesFrame;

/// The tints of the nodes. Neighbours differ for people who confuse red and green.
pub(super) const HUES: [Hue; 8] = [Blue, Orange, Green, Violet, Red, Teal, Yellow, Pink];
/// The pairs of tints that are easy to confuse.
const ALIKE: [[Hue; 2]; 5] =
    [[Green, Teal], [Blue, Teal], [Orange, Yellow], [Red, Pink], [Violet, Pink]];

/// The nodes that have a tint.
pub(super) struct Tints(pub(super) Vec<(NodeId, Hue)>);

impl Tints {
    /// Gives each node a tint if there are enough, and otherwise only those that are `notable`. The nodes from the number
    /// `first_count` on have joined, and get a tint unlike their neighbours'.
    pub(super) fn new(frame: &RangesFrame, notable: &[NodeId], first_count: u16) -> Self {
        let mut nodes: Vec<NodeId> = frame.bars.rows.iter().map(|bar| bar.node).collect();
        if let Some(last) = nodes.last().filter(|last| last.index() < HUES.len()) {
            // A node keeps its tint when another one leaves.
            nodes = (0..=last.0).map(NodeId).collect();
        } else if nodes.len() > HUES.len() {
            nodes = notable.to_vec();
        }
        let mut tints = Self(Vec::new());
        for node in nodes {
            let neighbours =
                if node.0 < first_count { Vec::new() } else { tints.of_neighbours(frame, node) };
            let likeness = |hue: &Hue| {
                let is_alike = |other: &&Hue| {
                    ALIKE.iter().any(|pair| pair.contains(hue) && pair.contains(other))
                };
                neighbours.iter().filter(is_alike).count()
            };
            let free = HUES.into_iter().filter(|hue| tints.0.iter().all(|(_, taken)| taken != hue));
            // With virtual nodes, every node is a neighbour. Otherwise grey is better than a neighbour's tint.
            let hue =
                free.min_by_key(likeness).filter(|hue| neighbours.len() > 2 || likeness(hue) == 0);
            tints.0.extend(hue.filter(|_| tints.of(node).is_none()).map(|hue| (node, hue)));
        }
        tints
    }

    pub(super) fn of(&self, node: NodeId) -> Option<Hue> {
        self.0.iter().find(|(other, _)| *other == node).map(|(_, hue)| *hue)
    }

    /// Lists the tint on each side of each of a node's ranges, as far as tints are given.
    fn of_neighbours(&self, frame: &RangesFrame, node: NodeId) -> Vec<Hue> {
        let owners = frame.ranges.iter().map(|range| range.owner);
        let pairs = owners
            .clone()
            .zip(owners.cycle().skip(1))
            .filter(|(one, next)| [one, next].contains(&&node));
        let neighbours = pairs.map(|(one, next)| if one == node { next } else { one });
        // A neighbour that has just left still counts, so that the node keeps its tint.
        let transfers = frame.handover.iter().flat_map(|handover| {
            let is_from_leaver = |transfer: &&RangeTransfer| handover.left.contains(&transfer.from);
            handover.transfers.iter().filter(is_from_leaver)
        });
        let former = transfers.filter(|transfer| transfer.to == node).map(|transfer| transfer.from);
        neighbours.chain(former).filter_map(|other| self.of(other)).collect()
    }
}
