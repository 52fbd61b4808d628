//! Whether a condition holds, and the time at which that was decided.

use ringside_store::Instant;

use super::condition::Condition;

/// Whether a condition holds, and when that was decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConditionResult {
    /// Whether the condition holds.
    pub holds: bool,
    /// The time of the event that decided the condition, or the end of the interval if no event did.
    pub at: Instant,
}

impl ConditionResult {
    pub(super) const fn new(holds: bool, at: Instant) -> Self {
        Self { holds, at }
    }

    /// Combines the findings of subconditions. If `requires_all` is true, all of them must hold; otherwise at least one must.
    fn combine(findings: &[Self], requires_all: bool, end: Instant) -> Self {
        let decided_at = findings
            .iter()
            .filter(|finding| finding.holds != requires_all)
            .map(|finding| finding.at)
            .min();
        match decided_at {
            Some(at) => Self::new(!requires_all, at),
            None => Self::new(
                requires_all,
                findings.iter().map(|finding| finding.at).max().unwrap_or(end),
            ),
        }
    }
}

impl Condition {
    /// Evaluates the condition tree. `leaf_findings` yields the finding for each leaf, in order.
    pub(super) fn evaluate(
        &self,
        leaf_findings: &mut dyn Iterator<Item = ConditionResult>,
        end: Instant,
    ) -> ConditionResult {
        match self {
            Self::All(conditions) | Self::Any(conditions) => {
                let findings: Vec<ConditionResult> = conditions
                    .iter()
                    .map(|condition| condition.evaluate(leaf_findings, end))
                    .collect();
                ConditionResult::combine(&findings, matches!(self, Self::All(_)), end)
            }
            Self::Not(condition) => {
                let finding = condition.evaluate(leaf_findings, end);
                ConditionResult { holds: !finding.holds, ..finding }
            }
            _ => leaf_findings.next().unwrap_or(ConditionResult::new(false, end)),
        }
    }
}
