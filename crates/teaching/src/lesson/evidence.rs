//! Whether a condition holds, and the time at which that was decided.

use ringside_store::Instant;

use super::condition::Condition;

/// Whether a condition holds, with the time from which on that is so.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Finding {
    /// Whether it holds.
    pub holds: bool,
    /// The moment that decided it: when it happened, or else the end of the stretch.
    pub at: Instant,
}

impl Finding {
    pub(super) const fn new(holds: bool, at: Instant) -> Self {
        Self { holds, at }
    }

    /// Combines the findings on the conditions inside one. All must hold, or else one of them.
    fn combine(findings: &[Self], all: bool, end: Instant) -> Self {
        let decisive = findings.iter().filter(|it| it.holds != all).map(|it| it.at).min();
        match decisive {
            Some(at) => Self::new(!all, at),
            None => Self::new(all, findings.iter().map(|it| it.at).max().unwrap_or(end)),
        }
    }
}

impl Condition {
    /// Combines the findings on the leaves, in their order, into that on the condition.
    pub(super) fn judge(&self, found: &mut dyn Iterator<Item = Finding>, end: Instant) -> Finding {
        match self {
            Self::All(all) | Self::Any(all) => {
                let findings: Vec<Finding> = all.iter().map(|it| it.judge(found, end)).collect();
                Finding::combine(&findings, matches!(self, Self::All(_)), end)
            }
            Self::Not(condition) => {
                let finding = condition.judge(found, end);
                Finding { holds: !finding.holds, ..finding }
            }
            _ => found.next().unwrap_or(Finding::new(false, end)),
        }
    }
}
