//! What the user can do to a whole zone or data centre.

use ringside_lab::frame::{Frame, NodeGroup};
use ringside_lab::{Command, NodeId};
use ringside_language::text;

/// A fault of all nodes of a group, or its reversal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GroupAction {
    /// Crashes the nodes that are up.
    Crash,
    /// Restarts the nodes that are down.
    Restart,
    /// Partitions the group from all other nodes.
    CutOff,
    /// Heals the whole network, as the main button does.
    Heal,
}

impl GroupAction {
    /// The actions, in the order of their buttons.
    pub const ALL: [Self; 4] = [Self::Crash, Self::Restart, Self::CutOff, Self::Heal];

    /// Returns the text of the button.
    pub fn label(self) -> &'static str {
        match self {
            Self::Crash => text!("Crash"),
            Self::Restart => text!("Restart"),
            Self::CutOff => text!("Cut off"),
            Self::Heal => text!("Heal all links"),
        }
    }

    /// Lists the commands of the action. The list is empty if the action would change nothing for the group.
    pub fn commands(self, frame: &Frame, group: NodeGroup) -> Vec<Command> {
        let nodes: Vec<NodeId> = frame.members_of(group).map(|node| node.id).collect();
        let is_up = |node: &NodeId| frame.nodes[node.index()].up;
        let is_inside = |node: NodeId| {
            let member = frame.nodes.get(node.index()).filter(|node| !node.status.is_gone())?;
            Some(member.groups.contains(&group))
        };
        let mut border_cuts = frame.cuts.iter().filter(|(from, to)| {
            is_inside(*from).zip(is_inside(*to)).is_some_and(|(from, to)| from != to)
        });
        match self {
            Self::Crash => nodes.into_iter().filter(is_up).map(Command::Crash).collect(),
            Self::Restart => {
                nodes.into_iter().filter(|node| !is_up(node)).map(Command::Restart).collect()
            }
            Self::CutOff => {
                let others = frame.nodes.iter().filter(|node| is_inside(node.id) == Some(false));
                let is_connected = border_cuts.count() < 2 * nodes.len() * others.count();
                Vec::from_iter(is_connected.then_some(Command::Partition(nodes)))
            }
            Self::Heal => Vec::from_iter(border_cuts.next().map(|_| Command::Heal)),
        }
    }
}
