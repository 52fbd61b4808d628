//! The status of an SLO: its state, and the details that the state alone would hide.

use super::{Indicator, Severity, TargetStatus};

/// The share of the error budget below which none counts as left: a whole percentage would show zero.
const NO_BUDGET: f64 = 0.01;

/// The standing of an SLO target. A rule may be broken only after its indicator has exceeded a limit for some time, so
/// a target can be missed without an alert.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// Nothing was measured in the window.
    NoData,
    /// The first reads or writes were measured, and the present part of the window has not ended; or the first writes have
    /// just been acknowledged.
    Measuring,
    /// The target is met, and some of the error budget is left.
    Fine,
    /// The target is met, and none of the error budget is left.
    NoBudget,
    /// The target is missed, and no rule is broken yet.
    AboveTarget,
    /// The secondary rule is broken.
    Warning,
    /// The primary rule is broken.
    Page,
}

/// The minimum number of reads for a meaningful stale read rate. With fewer reads, a stale read raises no alert.
pub const READS_FOR_A_RATE: u64 = 100;

impl Indicator {
    /// Returns the minimum number of events that a window needs before it is evaluated.
    pub const fn events_min(self) -> u64 {
        match self {
            Self::StaleReadRate | Self::FailedRequests | Self::ReadLatency { .. } => {
                READS_FOR_A_RATE
            }
            Self::StalenessAge { .. } | Self::Convergence { .. } | Self::LostWrites => 0,
        }
    }
}

impl TargetStatus {
    /// Whether the window has too few events for its value to say much.
    pub const fn has_few_events(&self) -> bool {
        self.events < self.objective.indicator.events_min()
    }

    /// Returns the standing of the target.
    pub fn standing(&self) -> Standing {
        match (self.state, self.value, self.budget_left) {
            (Severity::Page, ..) => Standing::Page,
            (Severity::Warning, ..) => Standing::Warning,
            (Severity::Fine, Some(_), _) if self.has_few_events() => Standing::Measuring,
            (Severity::Fine, Some(value), _) if value > self.objective.target => {
                Standing::AboveTarget
            }
            (Severity::Fine, Some(_), Some(left)) if left < NO_BUDGET => Standing::NoBudget,
            (Severity::Fine, Some(_), _) => Standing::Fine,
            (Severity::Fine, None, _) if self.events + self.unjudged > 0 => Standing::Measuring,
            (Severity::Fine, None, _) => Standing::NoData,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::slo::Slo;

    fn standing(state: Severity, value: Option<f64>, budget_left: Option<f64>) -> Standing {
        let slo_target = Slo::default().objectives.remove(0);
        assert_eq!(slo_target.target.to_bits(), 500_f64.to_bits(), "milliseconds of staleness age");
        let since_ms = 0.0;
        let events = if budget_left.is_some() { 20 } else { 0 };
        let bad = 0;
        let unevaluated = 0;
        let status = TargetStatus {
            objective: slo_target,
            value,
            state,
            since_ms,
            budget_left,
            events,
            bad,
            unjudged: unevaluated,
        };
        status.standing()
    }

    #[test]
    fn no_data_and_missed_targets_are_not_fine() {
        let fine = |value, left| standing(Severity::Fine, value, left);
        assert_eq!(fine(None, None), Standing::NoData);
        assert_eq!(fine(None, Some(1.0)), Standing::Measuring, "writes that are pending");
        assert_eq!(fine(Some(0.0), Some(1.0)), Standing::Fine);
        assert_eq!(fine(Some(500.0), Some(0.4)), Standing::Fine);
        assert_eq!(fine(Some(1_900.0), Some(-6.0)), Standing::AboveTarget);
        // One bad read of twenty at p95: a rounding error of the budget is left.
        assert_eq!(fine(Some(500.0), Some(1.0 - 1.0 / ((1.0 - 0.95) * 20.0))), Standing::NoBudget);
    }

    #[test]
    fn a_broken_rule_is_what_counts() {
        assert_eq!(standing(Severity::Warning, Some(0.0), Some(1.0)), Standing::Warning);
        // A page that lasts while nothing is measured.
        assert_eq!(standing(Severity::Page, None, None), Standing::Page);
    }
}
