//! Whether a condition holds, and the time at which that was decided.

use ringside_store::Instant;

use super::condition::Condition;

/// Whether a condition holds, and when that was decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Finding {
    /// Whether the condition holds.
    pub holds: bool,
    /// The time of the event that decided the condition, or the end of the interval if no event did.
    pub at: Instant,
}

impl Finding {
    pub(super) const fn new(holds: bool, at: Instant) -> Self {
        Self { holds, at }
    }

    /// Combines the findings of subconditions. If `all` is true, all of them must hold; otherwise at least one must.
    fn combine(findings: &[Self], all: bool, end: Instant) -> Self {
        let decisive =
            findings.iter().filter(|finding| finding.holds != all).map(|finding| finding.at).min();
        match decisive {
            Some(at) => Self::new(!all, at),
            None => Self::new(all, findings.iter().map(|finding| finding.at).max().unwrap_or(end)),
        }
    }
}

impl Condition {
    /// Evaluates the condition tree. `found` yields the finding for each leaf, in order.
    pub(super) fn evaluate(
        &self,
        found: &mut dyn Iterator<Item = Finding>,
        end: Instant,
    ) -> Finding {
        match self {
            Self::All(all) | Self::Any(all) => {
                let findings: Vec<Finding> =
                    all.iter().map(|condition| condition.evaluate(found, end)).collect();
                Finding::combine(&findings, matches!(self, Self::All(_)), end)
            }
            Self::Not(condition) => {
                let finding = condition.evaluate(found, end);
                Finding { holds: !finding.holds, ..finding }
            }
            _ => found.next().unwrap_or(Finding::new(false, end)),
        }
    }
}
