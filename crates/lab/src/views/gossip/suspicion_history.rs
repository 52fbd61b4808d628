//! How many nodes have suspected a node over time, and since which fault.

use ringside_store::{Instant, NodeId};

use super::CountStep;
use crate::analysis::fault_history::replay;
use crate::faults::{Fault, Impact};
use crate::lab::Lab;

/// The latest suspicions of one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SuspicionHistory {
    /// The crash, the pause or the cuts that have silenced the node, or `None` if no single such fault has.
    pub cause: Option<Fault>,
    /// The beginning of that fault, or else the time of the first suspicion.
    pub from: Instant,
    /// The number of nodes that suspect it, oldest first.
    pub steps: Vec<CountStep>,
}

/// Returns the latest suspicions of a node, or `None` if it has never been suspected and no fault silences it.
pub fn suspicion_history(lab: &Lab, subject: NodeId) -> Option<SuspicionHistory> {
    let steps = lab.observers.suspicions.steps_about(subject);
    if let Some((fault, from)) = sole_cause(lab, subject, lab.now())
        && steps.last().is_none_or(|last| last.count == 0 && last.at <= from)
    {
        return Some(SuspicionHistory { cause: Some(fault), from, steps: Vec::new() });
    }
    let first_at = steps.first()?.at;
    let (cause, from) = sole_cause(lab, subject, first_at).unzip();
    Some(SuspicionHistory { cause, from: from.unwrap_or(first_at), steps: steps.to_vec() })
}

/// Returns the only fault that could silence a node at a moment, with its beginning.
fn sole_cause(lab: &Lab, subject: NodeId, at: Instant) -> Option<(Fault, Instant)> {
    let can_silence = |fault: &Fault| match fault.impact() {
        Impact::Stops(node) | Impact::Slows(node) => node == subject,
        Impact::Blocks | Impact::Impairs => true,
        Impact::Misdates => false,
    };
    let mut causes: Vec<(Fault, Instant)> = Vec::new();
    replay(lab, &mut |step, faults| {
        if step.at <= at {
            let with_beginning = |fault: Fault| {
                causes
                    .iter()
                    .copied()
                    .find(|(known, _)| *known == fault)
                    .unwrap_or((fault, step.at))
            };
            causes = faults.list().into_iter().filter(can_silence).map(with_beginning).collect();
        }
    });
    match causes[..] {
        [cause @ (Fault::Down(_) | Fault::Paused(_) | Fault::Cuts, _)] => Some(cause),
        _ => None,
    }
}
