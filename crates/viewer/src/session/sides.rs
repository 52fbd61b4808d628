//! The sides of a partition: which nodes it separates, and which of them each person reaches.

use ringside_lab::frame::Frame;
use ringside_lab::{Command, Focus, NodeId, Person};

use super::Session;
use crate::pictures::ranges::Cuts;

impl Session {
    /// Returns the sides of a clean partition, or an empty list if there is none. The user's own side comes first: it
    /// is the side with the first replica of the key in the form.
    pub(super) fn sides(&self) -> Vec<Vec<NodeId>> {
        if self.lab().cluster().cuts().is_empty() {
            return Vec::new();
        }
        let frame = self.frame_of_key(&self.selection.key);
        let mut sides = Cuts::new(&self.members(&frame), &frame.cuts).sides;
        if let Some(first) = replicas(&frame).first()
            && let Some(own) = sides.iter().position(|side| side.contains(first))
        {
            sides.rotate_left(own);
        }
        sides
    }

    /// Returns who makes a request for `key`, and through which coordinator.
    ///
    /// During a partition the user reaches only the first side, and the other person only the other sides. So a chosen
    /// coordinator decides who makes the request. Without one, a node of the person's side coordinates, and a running
    /// replica is preferred.
    pub(crate) fn seat(
        &self,
        key: &str,
        person: Person,
        through: Option<NodeId>,
    ) -> (Person, Option<NodeId>) {
        let sides = self.sides();
        let [own_side, other_side, ..] = sides.as_slice() else {
            return (person, through);
        };
        if let Some(node) = through {
            let person = if own_side.contains(&node) { Person::You } else { Person::Other };
            return (person, through);
        }
        let side = if person == Person::You { own_side } else { other_side };
        let frame = self.frame_of_key(key);
        let mut candidates = replicas(&frame);
        candidates.retain(|node| side.contains(node));
        candidates.extend(side);
        let running = candidates.iter().find(|node| frame.nodes[node.index()].up);
        (person, running.or(candidates.first()).copied())
    }

    fn frame_of_key(&self, key: &str) -> Frame {
        let key = (!key.is_empty()).then(|| key.to_owned());
        self.lab().frame(&Focus { key, operation: None })
    }

    /// Returns the command that partitions the selected nodes from the others, or `None` if one side would be empty.
    ///
    /// Without selected nodes, it splits the replicas of the frame's key. The last replicas, at most half of them, are
    /// put with the nodes that hold no replica. A write on their side then fails under a strict majority, and finds
    /// fallbacks under a sloppy quorum.
    pub(super) fn partition(&self, frame: &Frame) -> Option<Command> {
        let mut side = self.selection.nodes.to_vec();
        if side.is_empty() {
            let replicas = replicas(frame);
            if replicas.len() < 2 {
                return None;
            }
            let majority = &replicas[..replicas.len().div_ceil(2)];
            side = frame.nodes.iter().map(|node| node.id).collect();
            side.retain(|node| !majority.contains(node));
        }
        (side.len() < frame.nodes.len()).then_some(Command::Partition(side))
    }
}

/// Returns the replicas of the frame's key, in the order of its preference list.
fn replicas(frame: &Frame) -> Vec<NodeId> {
    frame.key.iter().flat_map(|key| &key.replicas).map(|replica| replica.node).collect()
}

/// Whether a sloppy quorum is in force, and a node does not yet suspect a replica that it can't reach. No fallback
/// takes the place of that replica until it does.
pub(super) fn is_fault_unnoticed(frame: &Frame) -> bool {
    if !frame.settings.quorum.sloppy || !frame.settings.gossip.on {
        return false;
    }
    let replicas = replicas(frame);
    frame.nodes.iter().filter(|node| node.up).any(|node| {
        replicas.iter().any(|replica| {
            let is_down = !frame.nodes[replica.index()].up;
            let is_unreachable = is_down || frame.cuts.contains(&(node.id, *replica));
            is_unreachable && !node.suspects.contains(replica)
        })
    })
}
