//! Selects the operations that explain a given operation.

use ringside_sim::EntryKind;
use ringside_store::{Instant, RequestId};

use crate::analysis::{OperationAnalysis, entries_of};
use crate::frame::OperationFrame;
use crate::lab::Lab;
use crate::observers::Anomaly;

/// The maximum number of operations that are shown together.
const MAX_OPERATIONS: usize = 3;

/// Lists an operation and at most two others on its key: those that explain its answer, and among the user's
/// operations those that overlap with it.
pub fn related_operations(lab: &Lab, operation: &OperationFrame) -> Vec<RequestId> {
    let mut related = vec![operation.request];
    let Some(analysis) = OperationAnalysis::of(lab, operation.request, operation.voters()) else {
        return related;
    };
    let overlapping = analysis.others.iter().filter(|other| {
        operation.client.is_user()
            && other.client().is_user()
            && busy_until(lab, other.request) > operation.invoked
    });
    for request in causes(&analysis).into_iter().chain(overlapping.map(|other| other.request)) {
        if !related.contains(&request) {
            related.push(request);
        }
        if related.len() == MAX_OPERATIONS {
            break;
        }
    }
    related
}

/// Lists the operations that "Why?" names, the most important first.
fn causes(analysis: &OperationAnalysis<'_>) -> Vec<RequestId> {
    let missed = analysis.missed_write().map(|write| write.record.request);
    let mut causes = Vec::new();
    for anomaly in analysis.anomalies {
        match anomaly {
            Anomaly::Stale { .. } => causes.extend(missed),
            Anomaly::MissedOwnWrite => {
                causes.extend(analysis.missed_own_write().map(|write| write.record.request));
            }
            Anomaly::BackwardRead | Anomaly::NotLinearizable => {
                causes
                    .extend(analysis.missed_previously_read_write().map(|seen| seen.read.request));
            }
            Anomaly::Overwritten { by } => causes.push(*by),
            Anomaly::Conflict { .. } => {
                causes.extend(analysis.returned_writes().map(|write| write.request));
            }
            Anomaly::Lost { .. } => {}
        }
    }
    // A read that is not stale can still miss a sibling.
    causes.extend(missed);
    causes.extend(analysis.unconfirmed_write().map(|(write, _)| write.request));
    causes
}

/// Returns the time of an operation's latest journal entry, or of the arrival of its latest message.
fn busy_until(lab: &Lab, request: RequestId) -> Instant {
    let times = entries_of(lab, request).into_iter().map(|entry| match entry.kind {
        EntryKind::Sent { arrives, .. } => arrives,
        _ => entry.at,
    });
    times.max().unwrap_or(Instant::ZERO)
}
