//! "Why?": the causes of an operation's outcome, in a few short sentences and in detail.
//!
//! This module only words the operation's analysis. The sentences never describe what usually happens: each follows
//! from this run's journal. A *vote* is a replica's answer to the coordinator, and the *voters* are the replicas whose
//! votes counted towards the quorum.

mod details;
mod names;
mod reads;
mod writes;

use ringside_language::text;
use ringside_sim::{Entry, Outcome};
use ringside_store::RequestId;
use serde::Serialize;

use crate::analysis::{OperationAnalysis, entries_of};
use crate::format::client_name;
use crate::frame::{OperationFrame, operation_frame};
use crate::lab::Lab;
use crate::observers::Anomaly;
use crate::views::ring::{repair_obstacle, sloppy_obstacle};
use names::{operation_title, result_name};

/// The explanation of an operation's outcome.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Explanation {
    /// The operation that is explained.
    pub request: RequestId,
    /// The question that the reasons answer, such as `Why did Ben read blue?`
    pub heading: String,
    /// At most [`Explanation::MAX_REASONS`] short sentences. They name people, values and nodes, but no times or clocks.
    pub reasons: Vec<String>,
    /// The same events with their times and the dots of their versions, and then the checker's proof.
    pub details: Vec<String>,
}

impl Explanation {
    /// The maximum number of reasons.
    pub const MAX_REASONS: usize = 4;
}

/// The facts that an explanation is worded from.
struct Explainer<'lab> {
    lab: &'lab Lab,
    analysis: OperationAnalysis<'lab>,
    frame: OperationFrame,
    /// The operation's journal entries, oldest first.
    entries: Vec<&'lab Entry>,
}

/// Explains the outcome of an operation, or why it has no outcome yet. Returns `None` if the journal no longer has
/// the operation's invocation.
pub fn explain(lab: &Lab, request: RequestId) -> Option<Explanation> {
    let entries = entries_of(lab, request);
    let frame = operation_frame(entries.iter().copied())?;
    let analysis = OperationAnalysis::of(lab, request, frame.voters())?;
    let explainer = Explainer { lab, analysis, frame, entries };
    let operation = &explainer.analysis.operation;
    let mut reasons = match operation.read_result() {
        Some(result) => explainer.read_reasons(result),
        None if operation.has_succeeded() => explainer.write_reasons(),
        None => explainer.failure_reasons(),
    };
    // The most important reasons come first, and the details have the rest.
    reasons.truncate(Explanation::MAX_REASONS);
    let has_missed_replica =
        explainer.analysis.is_stale() || (operation.is_write() && operation.has_succeeded());
    let obstacle = sloppy_obstacle(lab, &explainer.frame)
        .or_else(|| has_missed_replica.then(|| repair_obstacle(lab, &operation.key))?);
    match (obstacle, reasons.get_mut(Explanation::MAX_REASONS - 1)) {
        (Some(obstacle), Some(last)) => last.extend([" ", &obstacle]),
        (obstacle, _) => reasons.extend(obstacle),
    }
    Some(Explanation {
        request,
        heading: explainer.heading(),
        reasons,
        details: explainer.details(),
    })
}

impl Explainer<'_> {
    fn heading(&self) -> String {
        let record = &self.analysis.operation;
        let who = client_name(record.client());
        if let Some(result) = record.read_result() {
            return text!("Why did {who} read {value}?", value = result_name(&record.key, result));
        }
        let operation = operation_title(record);
        let is_overwritten = |anomaly: &Anomaly| matches!(anomaly, Anomaly::Overwritten { .. });
        match record.outcome() {
            None => text!("Why is {who} still waiting?"),
            Some(Outcome::Silence) => text!("Why did {who} get no answer?"),
            Some(outcome) if !outcome.is_ok() => text!("Why did {operation} fail?"),
            Some(_)
                if self.analysis.is_lost(self.lab)
                    || self.analysis.anomalies.iter().any(is_overwritten) =>
            {
                text!("Why was {operation} lost?")
            }
            Some(_) => text!("Why did {operation} succeed?"),
        }
    }
}
