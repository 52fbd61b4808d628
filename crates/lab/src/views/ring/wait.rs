//! How long a client waits, and for which replica.

use ringside_language::text;
use ringside_sim::{EntryKind, Intervention};
use ringside_store::{Duration, NodeId, Operation};

use super::caption::list_nodes;
use super::requests::OperationContext;
use crate::analysis::fault_history::faults_before;
use crate::faults::Fault;
use crate::frame::{OperationFrame, Vote};
use crate::lab::Lab;
use crate::observers::OperationRecord;

/// The share of the timeout after which a vote counts as missing, although it may still come.
const OVERDUE_SHARE: f64 = 0.25;

/// The time from a request to its answer, or to the present.
#[derive(Clone, Debug, PartialEq)]
pub struct Wait {
    /// The time.
    pub time: Duration,
    /// Its share of the request timeout, at most 1, while the request waits for a vote that is missing.
    pub timeout_share: Option<f64>,
    /// Whether the wait is the point of the request: a node was slow, the time ran out, or R or W has changed.
    pub is_notable: bool,
    /// The client's previous wait for this kind of request with its quorum, such as `W = 2`, if that has changed since.
    pub previous: Option<(Duration, String)>,
}

impl Wait {
    pub(super) fn of(lab: &Lab, request: &OperationRecord, operation: &OperationFrame) -> Self {
        let time_of = |record: &OperationRecord| {
            record.returned.as_ref().map_or(lab.now(), |(end, _)| end.at).since(record.invoked.at)
        };
        let previous = lab.observers.operation_log.records().iter().rfind(|other| {
            other.client() == request.client()
                && other.is_write() == request.is_write()
                && other.precedes(request)
        });
        let time = time_of(request);
        let previous = previous
            .map(|other| (time_of(other), quorum_of(lab, other)))
            .filter(|(_, quorum)| *quorum != quorum_of(lab, request));
        let share = (time.as_ms() / lab.scenario().cluster.request_timeout.as_ms()).min(1.0);
        let lacking = usize::from(operation.needed).saturating_sub(operation.counted_votes.len());
        let coming = operation.nodes_with_vote(&|vote| vote == Vote::Waiting).len();
        let is_vote_missing = lacking > coming || (lacking > 0 && share > OVERDUE_SHARE);
        let is_undecided = operation.outcome.is_none() && operation.decided_at.is_none();
        let faults = faults_before(lab, request.invoked.number);
        let mut involved =
            operation.replicas.iter().map(|replica| replica.node).chain(operation.coordinator);
        Self {
            time,
            timeout_share: (is_vote_missing && is_undecided).then_some(share),
            is_notable: previous.is_some()
                || share > OVERDUE_SHARE
                || involved.any(|node| faults.holds(Fault::Slow(node))),
            previous,
        }
    }
}

/// Names the R or the W that was set when a request began.
fn quorum_of(lab: &Lab, request: &OperationRecord) -> String {
    let mut earlier =
        lab.interventions().rev().filter(|entry| entry.number < request.invoked.number);
    let changed = earlier.find_map(|entry| match entry.kind {
        EntryKind::Intervention(
            Intervention::Quorum(quorum) | Intervention::Levels { quorum, .. },
        ) => Some(quorum),
        _ => None,
    });
    let quorum = changed.unwrap_or(lab.run.first_quorum);
    if request.is_write() { format!("W = {}", quorum.w()) } else { format!("R = {}", quorum.r()) }
}

/// Whether a node's messages were slow when a request began.
pub(super) fn was_slow(lab: &Lab, node: NodeId, request: &OperationRecord) -> bool {
    faults_before(lab, request.invoked.number).holds(Fault::Slow(node))
}

impl OperationContext<'_> {
    /// Names the node whose vote ended the wait, or the nodes for which the request waited in vain. Returns `None` if the
    /// coordinator needed nobody else, or if the times are hidden.
    pub(super) fn describe_wait(&self) -> Option<String> {
        let operation = self.operation;
        let outcome = operation.outcome.as_ref().filter(|_| self.shows_times)?;
        let votes = &operation.counted_votes;
        if !outcome.ok {
            let silent = operation
                .nodes_with_vote(&|vote| !matches!(vote, Vote::Counted(_) | Vote::NotNeeded(_)));
            let has_timed_out = operation.decided_at.is_some()
                && votes.len() < operation.needed.into()
                && operation.replicas.iter().any(|replica| replica.asked_at.is_some());
            return (has_timed_out && !silent.is_empty()).then(|| {
                text!("The request waited in vain for {nodes}.", nodes = list_nodes(&silent))
            });
        }
        let node = votes
            .last()
            .map(|vote| vote.node)
            .filter(|node| Some(*node) != operation.coordinator)?;
        if let Some(node) = self.slow_coordinator {
            return Some(if operation.operation == Operation::Get {
                text!("The read waited for {node}, its slow coordinator.")
            } else {
                text!("The write waited for {node}, its slow coordinator.")
            });
        }
        let is_slowest = self
            .holders
            .iter()
            .all(|holder| holder.role.is_replica() && self.analysis.voters.contains(&holder.node));
        Some(match (operation.operation == Operation::Get, is_slowest && votes.len() > 1) {
            (true, true) => text!("The read waited for {node}, the slowest replica."),
            (true, false) => text!("The read waited for {node}."),
            (false, true) => text!("The write waited for {node}, the slowest replica."),
            (false, false) => text!("The write waited for {node}."),
        })
    }
}
