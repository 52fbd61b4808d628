//! Looks up whether an invariant was guaranteed when it broke. The app, the command line and the swarm all ask here.

use ringside_store::{Instant, Operation};

use super::table::{KeyKind, why_not_guaranteed};
use super::{Invariant, Violation, why_key_lacks};
use crate::guarantees::Exception;
use crate::lab::Lab;
use crate::observers::hazards::Moment;

/// Whether a guarantee covered a violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Coverage {
    /// The guarantee was withdrawn in time.
    Withdrawn {
        /// A time during the offending operation at which it was withdrawn.
        at: Instant,
        /// The reason that was given then.
        reason: String,
        /// Whether the offending operation is an earlier read, and not the one that revealed the violation.
        blames_earlier_read: bool,
    },
    /// The guarantee was given, so the store or the table of guarantees has a bug.
    Given,
}

/// Finds out whether an invariant was guaranteed for the operations that have broken it.
pub fn audit(lab: &Lab, invariant: Invariant, violation: &Violation) -> Coverage {
    match audit_operation(lab, invariant, violation) {
        Coverage::Given if invariant == Invariant::Linearizable => {
            audit_earlier_reads(lab, violation).unwrap_or(Coverage::Given)
        }
        coverage => coverage,
    }
}

/// A read without the guarantee can return the loser of two concurrent writes. Some order explains that, until a later
/// read rightly returns the winner. The earlier read is then at fault.
fn audit_earlier_reads(lab: &Lab, violation: &Violation) -> Option<Coverage> {
    let key = violation.key.as_deref()?;
    let witness = lab.verdict(key)?.witness?;
    lab.observers.histories.with_history(&lab.key(key), |history| {
        let mut reads = history.operations.iter().filter(|read| {
            read.operation == Operation::Get
                && read.entry_number < violation.entry
                && witness.operations.iter().any(|other| other.request == read.request)
        });
        reads.find_map(|read| {
            let earlier = Violation {
                at: read.returned?,
                entry: read.entry_number,
                request: Some(read.request),
                ..violation.clone()
            };
            match audit_operation(lab, Invariant::Linearizable, &earlier) {
                Coverage::Withdrawn { at, reason, .. } => {
                    Some(Coverage::Withdrawn { at, reason, blames_earlier_read: true })
                }
                Coverage::Given => None,
            }
        })
    })?
}

/// Examines the periods from the start of the offending operation until the violation.
fn audit_operation(lab: &Lab, invariant: Invariant, violation: &Violation) -> Coverage {
    let key = violation.key.as_deref().filter(|_| invariant.is_per_key());
    let periods = &lab.hazards.periods;
    // The oracle finds a loss just before the journal has its cause.
    let is_with_loss = |at| invariant == Invariant::Durable && at == violation.at;
    let is_in_time = |start: Moment| {
        start.entry < violation.entry
            || (invariant == Invariant::Durable && start.at <= violation.at)
    };
    let count = periods.partition_point(|period| is_in_time(period.start));
    let mut at = violation.at;
    for period in periods[..count].iter().rev() {
        let kind = KeyKind::of(lab, &period.setup, key);
        // A hazard that was closed at once excuses nothing later.
        let hazards = period.hazards.iter().filter(|_| period.start.at < at || at == violation.at);
        let hazards: Vec<_> = hazards.copied().map(Exception::Open).collect();
        if let Some(reason) = why_not_guaranteed(invariant, kind, &period.setup, &hazards) {
            return Coverage::Withdrawn { at, reason, blames_earlier_read: false };
        }
        at = period.start.at;
        if !is_with_loss(at)
            && violation.request.is_none_or(|request| !period.earlier_requests.contains(&request))
        {
            break;
        }
    }
    Coverage::Given
}

/// Finds the first request of a run that began without a guarantee for a key, and returns its time and the reason.
/// Before the first request, the present moment counts.
pub fn first_request_without(
    lab: &Lab,
    invariant: Invariant,
    key: &str,
) -> Option<(Instant, String)> {
    if lab.hazards.served.is_empty() {
        return Some((lab.now(), why_key_lacks(lab, invariant, key)?));
    }
    lab.hazards.served.iter().find_map(|(at, period)| {
        let kind = KeyKind::of(lab, &period.setup, Some(key));
        let hazards: Vec<_> = period.hazards.iter().copied().map(Exception::Open).collect();
        Some((*at, why_not_guaranteed(invariant, kind, &period.setup, &hazards)?))
    })
}
