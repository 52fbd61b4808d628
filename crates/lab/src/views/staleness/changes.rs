//! Recent changes to the cluster, for the marks and bands of a chart over time.

use ringside_sim::{Entry, EntryKind, Intervention};
use ringside_sorted::SortedSet;
use ringside_store::{Duration, Instant, NodeId, Quorum, Settings};

use crate::lab::Lab;

/// A change that can explain a turn in a chart.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ClusterChange<'lab> {
    /// N, R or W has changed from the first to the second.
    Quorum(Quorum, Quorum),
    /// The settings have changed from the first to the second.
    Settings(&'lab Settings, &'lab Settings),
    /// A node has crashed.
    Down(NodeId),
    /// A node has restarted.
    Back(NodeId),
    /// A node has begun to join.
    Join(NodeId),
    /// A node has become slow.
    Slow(NodeId),
    /// A node is no longer slow.
    Fast(NodeId),
}

/// A span of time in which some link was blocked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PartitionSpan {
    /// Its beginning.
    pub from: Instant,
    /// Its end, or `None` if it still lasts.
    pub until: Option<Instant>,
}

/// Lists the changes after a moment, oldest first.
pub fn changes_since(lab: &Lab, since: Instant) -> Vec<(Instant, ClusterChange<'_>)> {
    let mut changes = all_changes(lab);
    changes.retain(|(at, _)| *at > since);
    changes
}

/// Returns the N, R and W from before their latest change, or `None` if they have never changed.
pub fn previous_quorum(lab: &Lab) -> Option<Quorum> {
    all_changes(lab).into_iter().rev().find_map(|(_, change)| match change {
        ClusterChange::Quorum(old, new) if old != new => Some(old),
        _ => None,
    })
}

/// Lists the changes of the run so far, oldest first.
fn all_changes(lab: &Lab) -> Vec<(Instant, ClusterChange<'_>)> {
    let mut quorum = lab.run.first_quorum;
    let mut settings = &lab.scenario().store;
    let mut changes = Vec::new();
    for (at, intervention) in lab.interventions().filter_map(timed) {
        let change = match intervention {
            Intervention::Quorum(new) | Intervention::Levels { quorum: new, .. } => {
                ClusterChange::Quorum(std::mem::replace(&mut quorum, *new), *new)
            }
            Intervention::Settings(new) => {
                ClusterChange::Settings(std::mem::replace(&mut settings, new), new)
            }
            Intervention::Crash(node) | Intervention::Wipe(node) => ClusterChange::Down(*node),
            Intervention::Restart(node) => ClusterChange::Back(*node),
            Intervention::Join(node) => ClusterChange::Join(*node),
            _ if let Some((node, by)) = intervention.slowed_sender() => match by {
                Duration::ZERO => ClusterChange::Fast(node),
                _ => ClusterChange::Slow(node),
            },
            _ => continue,
        };
        changes.push((at, change));
    }
    changes
}

/// Lists the partitions that have lasted beyond a moment, oldest first.
pub fn partitions_since(lab: &Lab, since: Instant) -> Vec<PartitionSpan> {
    let mut blocked = SortedSet::default();
    let mut began = None;
    let mut spans = Vec::new();
    for (at, intervention) in lab.interventions().filter_map(timed) {
        match intervention {
            Intervention::Cut(links) => blocked.extend(links.iter().copied()),
            Intervention::Mend(links) => blocked.retain(|link| !links.contains(link)),
            Intervention::Heal => blocked = SortedSet::default(),
            _ => continue,
        }
        if !blocked.is_empty() {
            began.get_or_insert(at);
        } else if let Some(from) = began.take()
            && at > since
        {
            spans.push(PartitionSpan { from, until: Some(at) });
        }
    }
    spans.extend(began.map(|from| PartitionSpan { from, until: None }));
    spans
}

const fn timed(entry: &Entry) -> Option<(Instant, &Intervention)> {
    match &entry.kind {
        EntryKind::Intervention(intervention) => Some((entry.at, intervention)),
        _ => None,
    }
}
