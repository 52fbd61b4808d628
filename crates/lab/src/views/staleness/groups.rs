//! The crash or the restart of a whole zone or data centre, as one change in a chart.

use ringside_store::NodeId;

use super::State;
use super::changes::{ClusterChange, Subject};
use crate::analysis::fault_history::faults_at;
use crate::faults::Fault;
use crate::frame::NodeGroup;
use crate::lab::Lab;

/// Finds the changes of one moment that together stop or restart a group. The last gets the group's name, and the others
/// become its side effects.
pub(super) fn name_groups(lab: &Lab, moment: &mut [ClusterChange]) {
    let nodes = moment.iter().filter_map(|change| match change.subject {
        Subject::Node(node) => Some(node),
        _ => None,
    });
    let mut groups: Vec<NodeGroup> = nodes.flat_map(|node| NodeGroup::of(lab, node)).collect();
    if moment.len() < 2 || groups.is_empty() {
        return;
    }
    // A data centre comes before its zones.
    ringside_sorted::sort_by_key(&mut groups, |group| *group);
    groups.dedup();
    let faults = faults_at(lab, moment[0].at);
    for group in groups {
        let mut members: Vec<NodeId> = lab.cluster().nodes().map(|view| view.id).collect();
        members.retain(|node| !faults.is_gone(*node) && NodeGroup::of(lab, *node).contains(&group));
        let is_down = members.iter().all(|node| faults.holds(Fault::Down(*node)));
        let part_of = |node: &NodeId| {
            let index = moment.iter().rposition(|change| change.subject == Subject::Node(*node))?;
            let change = &moment[index];
            let is_part = match change.state {
                State::Holds(Fault::Down(_)) => is_down,
                State::Ended(_) => !is_down,
                _ => false,
            };
            (!change.is_side_effect && is_part).then_some(index)
        };
        let parts: Vec<usize> = members.iter().filter_map(part_of).collect();
        if let [others @ .., last] = &parts[..]
            && !others.is_empty()
            && (is_down || parts.len() == members.len())
        {
            moment[*last].state =
                if is_down { State::GroupDown(group) } else { State::GroupBack(group) };
            for index in others {
                moment[*index].is_side_effect = true;
            }
        }
    }
}
