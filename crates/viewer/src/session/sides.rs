//! Partitions: where the Partition button splits the ring, and which nodes each person can reach.

use ringside_lab::frame::Frame;
use ringside_lab::views::ring::Topology;
use ringside_lab::{Command, Duration, Focus, NodeId, Person};
use ringside_language::text;
use ringside_sorted::sort_by_key;

use super::{Cause, MAX_SKIP, Session};
use crate::drawing::Point;
use crate::format;
use crate::state::notice::Notice;

/// The virtual time between two checks of the failure detectors.
const SUSPICION_STEP: Duration = Duration::from_ms(100);

/// The line along which the user has drawn a partition.
#[derive(Debug)]
pub(super) struct DraggedPartitionLine {
    /// The sides of the drawn partition. The line is shown only while the partition still has these sides.
    sides: Vec<Vec<NodeId>>,
    points: [Point; 2],
}

impl Session {
    /// Returns who makes a request for `key`, and through which coordinator.
    ///
    /// During a partition each side has its own person, so a chosen coordinator
    /// decides who makes the request. If no coordinator is chosen, a node on the person's side coordinates, preferably
    /// a running replica.
    pub(crate) fn person_and_coordinator(
        &self,
        key: &str,
        person: Person,
        through: Option<NodeId>,
    ) -> (Person, Option<NodeId>) {
        let sides = self.lab().sides();
        if sides.is_empty() {
            return (person, through.or_else(|| self.preferred_coordinator(key)));
        }
        if let Some(node) = through {
            let side = sides.iter().position(|side| side.contains(&node));
            return (side.map_or(person, Person::on_side), through);
        }
        let person = Person::on_side(person.side().min(sides.len() - 1));
        let side = &sides[person.side()];
        let frame = self.lab().frame(&Focus { key: Some(key.to_owned()), operation: None });
        let replicas = frame.key.iter().flat_map(|key| &key.replicas).map(|replica| replica.node);
        let mut candidates: Vec<NodeId> = replicas.filter(|node| side.contains(node)).collect();
        candidates.extend(side);
        let best = candidates.into_iter().min_by_key(|node| {
            let state = &frame.nodes[node.index()];
            (!state.up, state.is_slow())
        });
        (person, best)
    }

    /// If a replica of `key` is slow or paused, returns one that is not. A slow coordinator would hide that a quorum does
    /// not wait for a slow replica. With `None`, the simulator chooses.
    fn preferred_coordinator(&self, key: &str) -> Option<NodeId> {
        let cluster = self.lab().cluster();
        let replicas = cluster.preference_list(&self.lab().key(key));
        let running = replicas.iter().filter_map(|node| cluster.node(*node)).filter(|view| view.up);
        let (slow, fast): (Vec<_>, Vec<_>) = running.partition(|view| {
            view.paused || view.slow_by.max(cluster.send_delay(view.id)) > Duration::ZERO
        });
        // Where a lesson's run is a typed example, a person would coordinate their own request. The course teaches that a
        // node does, so the replicas take turns.
        if self.guide.lesson().is_some() && !self.guide.is_in_challenge() {
            let commands = self.lab().commands().iter();
            let turn = commands.filter(|(_, command)| command.request().is_some()).count();
            return Some(fast[turn.checked_rem(fast.len())?].id);
        }
        fast.first().filter(|_| !slow.is_empty()).map(|view| view.id)
    }

    /// Returns the command that partitions the selected nodes from the others, or `None` if one side would be empty.
    /// Without selected nodes, it cuts off the last data centre, or else splits the replicas of the frame's key.
    pub(crate) fn partition_command(&self, frame: &Frame, topology: &Topology) -> Option<Command> {
        let mut side = self.selection.nodes.to_vec();
        if side.is_empty() {
            side = default_side(topology, frame);
        }
        (!side.is_empty() && side.len() < frame.nodes.len()).then_some(Command::Partition(side))
    }

    pub(super) fn partition_selected_or_default(&mut self) {
        let frame = self.lab().frame(&self.selection.focus());
        if let Some(command) = self.partition_command(&frame, &Topology::of(self.lab(), &frame)) {
            _ = self.execute_user_command(command);
        } else {
            let text = text!("Select some nodes on the ring, but not all, to cut them off.");
            self.notify_while(Notice::info(text), Cause::Refusal);
        }
    }

    pub(super) fn draw_partition(&mut self, side: Vec<NodeId>, points: [Point; 2]) {
        if self.execute_user_command(Command::Partition(side)).is_ok() {
            self.dragged_partition_line =
                Some(DraggedPartitionLine { sides: self.lab().sides(), points });
        }
    }

    /// Returns two points on the line that the user drew, or `None` if they did not draw the partition with these sides.
    pub(crate) fn dragged_partition_line(&self, sides: &[Vec<NodeId>]) -> Option<[Point; 2]> {
        self.dragged_partition_line
            .as_ref()
            .filter(|line| line.sides == sides)
            .map(|line| line.points)
    }

    /// Advances the run until every node suspects the nodes that it cannot reach.
    pub(super) fn skip_to_suspicion(&mut self) {
        self.end_skip();
        self.suspend_guide();
        // Keep the selected key. Otherwise the selection would follow the workload to another key during the skip.
        self.selection.stop_following();
        let from = self.run.timeline.now();
        let limit = self.guide.time_limit().unwrap_or(from + MAX_SKIP);
        while self.lab().is_fault_unnoticed() && self.run.timeline.now() + SUSPICION_STEP < limit {
            self.run.timeline.advance_to(self.run.timeline.now() + SUSPICION_STEP);
        }
        if !self.lab().is_fault_unnoticed() {
            let time = format::measured_duration(self.run.timeline.now().since(from));
            let text = text!("Time skipped {time}, until the nodes suspected the fault.");
            self.notify_while(Notice::info(text), Cause::Action);
        }
    }
}

/// Returns the nodes that the Partition button cuts off if none are selected.
fn default_side(topology: &Topology, frame: &Frame) -> Vec<NodeId> {
    let mut nodes: Vec<NodeId> = topology.members.iter().map(|member| member.node).collect();
    let centre_of = |node: &NodeId| frame.nodes[node.index()].centre;
    let last_centre = nodes.iter().map(centre_of).max().unwrap_or_default();
    if nodes.iter().any(|node| centre_of(node) != last_centre) {
        nodes.retain(|node| centre_of(node) == last_centre);
        return nodes;
    }
    // Begin with the lowest-numbered node, which usually stands at the top.
    let first = (0..nodes.len()).min_by_key(|index| nodes[*index]);
    nodes.rotate_left(first.unwrap_or_default());
    let replicas = frame.key.iter().flat_map(|key| &key.replicas).map(|replica| replica.node);
    minority_side(&nodes, &replicas.collect::<Vec<_>>())
}

/// Returns Ben's side of the partition that the button makes, or an empty list if there is only one node.
///
/// The side consists of adjacent nodes on the ring, so that a straight line separates it. It has half of the replicas,
/// rounded down, so a write there fails under a strict majority. It is as large as the smaller side can be, so a sloppy
/// quorum finds fallbacks there. If several sides qualify, the side nearest to the bottom is chosen.
fn minority_side(nodes: &[NodeId], replicas: &[NodeId]) -> Vec<NodeId> {
    let count = nodes.len();
    let mut best = None;
    for size in [count / 2, count.saturating_sub(1) / 2] {
        for first in 0..count {
            let side = (first..first + size).map(|index| nodes[index % count]);
            // If both sides have the same size, Ann gets the side with the lowest-numbered node.
            let is_ann_side =
                2 * size == count && side.clone().min() == nodes.iter().copied().min();
            let replica_count = side.filter(|node| replicas.contains(node)).count();
            let from_bottom = (2 * first + size).abs_diff(count + 1);
            let rank =
                (replica_count.abs_diff(replicas.len() / 2), count - size, from_bottom, first);
            if size > 0 && !is_ann_side && best.is_none_or(|best| rank < best) {
                best = Some(rank);
            }
        }
    }
    let Some((_, other_side_size, _, first)) = best else { return Vec::new() };
    let mut side: Vec<NodeId> =
        (first..first + count - other_side_size).map(|index| nodes[index % count]).collect();
    sort_by_key(&mut side, |node| *node);
    side
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn anns_side_keeps_a_majority_of_any_three_replicas() {
        for count in 3..=9_u16 {
            let nodes: Vec<NodeId> = (0..count).map(NodeId).collect();
            for bits in (0..1_u32 << count).filter(|bits| bits.count_ones() == 3) {
                let is_replica = |node: &&NodeId| bits & (1 << node.0) != 0;
                let replicas: Vec<NodeId> = nodes.iter().filter(is_replica).copied().collect();
                let side = minority_side(&nodes, &replicas);
                assert_eq!(side.iter().filter(is_replica).count(), 1, "{replicas:?} of {count}");
                let is_smaller = 2 * side.len() < nodes.len();
                assert!(is_smaller || (2 * side.len() == nodes.len() && !side.contains(&nodes[0])));
            }
        }
        assert_eq!(minority_side(&[NodeId(0)], &[NodeId(0)]), []);
    }
}
