//! The nodes that a partition cuts off, and whether the others have noticed.

use ringside_lab::NodeId;
use ringside_lab::frame::Frame;
use ringside_viewer::pictures::ranges::Cuts;

use super::State;

impl State {
    /// Returns the sides of a clean cut, that of the key's first replica first; empty if there is no such cut.
    pub(crate) fn sides(&self) -> Vec<Vec<NodeId>> {
        let frame = &self.snapshot.frame;
        let mut sides = Cuts::new(self.snapshot.dial.members(), &frame.cuts).sides;
        let first = frame.key.as_ref().and_then(|key| key.replicas.first());
        let own = sides.iter().position(|side| first.is_some_and(|it| side.contains(&it.node)));
        sides.rotate_left(own.unwrap_or_default());
        sides
    }

    /// Returns the node that the other person asks, if the user has crossed a cut in two to act for them.
    pub(crate) fn node_across(&self) -> Option<NodeId> {
        let sides = self.is_across.then(|| self.sides())?;
        let [_, side] = sides.as_slice() else { return None };
        let frame = &self.snapshot.frame;
        let replicas = frame.key.iter().flat_map(|key| &key.replicas).map(|it| it.node);
        let mut nodes = replicas.filter(|it| side.contains(it)).chain(side.iter().copied());
        nodes.find(|it| frame.nodes[it.index()].up).or(side.first().copied())
    }
}

/// Returns the nodes that a partition cuts off from the others: the selected ones or, if none is selected, those that
/// split the replicas of the selected key. Empty if one side would be empty.
///
/// The last replicas, fewer than half, are cut off together with the nodes that hold no copy. So a write fails on their
/// side under a strict majority, and finds stand-ins under a sloppy quorum.
pub(crate) fn side(chosen: &[NodeId], frame: &Frame) -> Vec<NodeId> {
    if !chosen.is_empty() {
        return if chosen.len() < frame.nodes.len() { chosen.to_vec() } else { Vec::new() };
    }
    let replicas = frame.key.as_ref().map_or(&[][..], |key| &key.replicas);
    if replicas.len() < 2 {
        return Vec::new();
    }
    let kept = &replicas[..replicas.len() - replicas.len() / 2];
    let nodes = frame.nodes.iter().map(|node| node.id);
    nodes.filter(|node| kept.iter().all(|replica| replica.node != *node)).collect()
}

/// Whether a sloppy quorum is in force and a node can't reach a replica of the selected key, but still believes that it
/// is up: nothing stands in for it yet.
pub(crate) fn is_unnoticed(frame: &Frame) -> bool {
    let settings = &frame.settings;
    if !settings.quorum.sloppy || !settings.gossip.on {
        return false;
    }
    let is_down = |node: NodeId| frame.nodes.get(node.index()).is_some_and(|it| !it.up);
    let replicas = || frame.key.iter().flat_map(|key| &key.replicas).map(|replica| replica.node);
    frame.nodes.iter().filter(|node| node.up).any(|node| {
        replicas().any(|replica| {
            let is_lost = is_down(replica) || frame.cuts.contains(&(node.id, replica));
            is_lost && !node.suspects.contains(&replica)
        })
    })
}

#[cfg(test)]
mod tests {
    use ringside_lab::{BuiltIn, Command, Duration, Focus, Lab};

    use super::*;

    #[test]
    fn a_partition_without_a_selection_splits_the_replicas() {
        let scenario = BuiltIn::find("healthy").expect("built in").scenario().expect("valid");
        let lab = Lab::open(scenario).expect("possible");
        let focus = Focus { key: Some("colour".to_owned()), operation: None };
        let frame = lab.frame(&focus);
        let list: Vec<NodeId> =
            frame.key.iter().flat_map(|key| &key.replicas).map(|it| it.node).collect();
        let cut_off = side(&[], &frame);
        assert_eq!(list.iter().filter(|node| cut_off.contains(node)).count(), 1);
        assert!(cut_off.contains(&list[2]) && cut_off.len() == 3);

        assert_eq!(side(&list[..1], &frame), list[..1]);
        let all: Vec<NodeId> = frame.nodes.iter().map(|node| node.id).collect();
        assert!(side(&all, &frame).is_empty());
        assert!(side(&[], &lab.frame(&Focus::default())).is_empty());
    }

    #[test]
    fn a_cut_is_noticed_after_a_while() {
        let mut scenario = BuiltIn::find("healthy").expect("built in").scenario().expect("valid");
        scenario.store.quorum.sloppy = true;
        scenario.store.gossip.on = true;
        let mut lab = Lab::open(scenario).expect("possible");
        let focus = Focus { key: Some("colour".to_owned()), operation: None };
        lab.advance_to(lab.now() + Duration::from_secs(1));
        assert!(!is_unnoticed(&lab.frame(&focus)));
        let cut_off = side(&[], &lab.frame(&focus));
        lab.command(Command::Partition(cut_off)).expect("two sides");
        assert!(is_unnoticed(&lab.frame(&focus)));
        lab.advance_to(lab.now() + Duration::from_secs(20));
        assert!(!is_unnoticed(&lab.frame(&focus)));
    }
}
