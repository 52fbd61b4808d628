//! The SLOs that the advisor checks when it recommends N, R and W. They have a text form that people can write, such as
//! `95% fresh after 500ms, stale <= 0.1%, read p99.9 <= 20ms`.

use std::fmt;

use ringside_staleness::slo::{Indicator, Slo};
use ringside_store::Duration;
use serde::{Deserialize, Serialize};

use super::Band;
use ringside_lab::format;

/// The requirement that a write is on two replicas when it is acknowledged, which is the minimum for the write to
/// survive the loss of one disk.
const TWO_REPLICAS: Requirement = Requirement::Replicas { min: 2 };

/// An SLO for the advisor: one or more requirements, all of which a choice of N, R and W must meet.
///
/// Its text form is a list of requirements, separated by commas:
///
/// - `95% fresh after 500ms`: 95% of the reads that begin 500 ms after a write return that write
/// - `stale <= 0.1%`: at most 0.1% of all reads miss the last write
/// - `read p99.9 <= 20ms`, `write p99 <= 50ms`: a limit on a latency percentile
/// - `replicas >= 2`: at least two replicas have a write when it is acknowledged
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AdvisorSlo(pub(super) Vec<Requirement>);

/// One requirement of an SLO.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Requirement {
    /// A minimum share of reads must return the last write.
    Fresh {
        /// The share, in percent.
        percent: f64,
        /// The time from the write's acknowledgement to the read's beginning.
        after: Duration,
    },
    /// A limit on the share of stale reads.
    Stale {
        /// The maximum share, in percent.
        percent: f64,
    },
    /// A limit on the latency of reads.
    ReadLatency {
        /// The percentile that the limit applies to, such as 99.9.
        percentile: f64,
        /// The maximum latency.
        within: Duration,
    },
    /// A limit on the latency of writes.
    WriteLatency {
        /// The percentile that the limit applies to, such as 99.9.
        percentile: f64,
        /// The maximum latency.
        within: Duration,
    },
    /// A write must be on several replicas when it is acknowledged.
    Replicas {
        /// The minimum number of replicas.
        min: u16,
    },
}

impl AdvisorSlo {
    /// Converts a scenario's SLO. Each target of that SLO limits one indicator, which is a measured quantity such as
    /// the stale read rate.
    ///
    /// Returns the converted SLO, which is `None` if no target could be converted, and the indicators that were left
    /// out. Convergence times are left out, because they depend on repair, which predictions do not model.
    ///
    /// A target such as "the p95 of the staleness age is at most 500 ms" becomes `95% fresh after 500ms`. The converted
    /// form is stricter, because it considers only reads that begin 500 ms after a write. The original counts all
    /// reads, most of which begin later than that and so are more likely to be fresh.
    ///
    /// A target for lost writes becomes `replicas >= 2`.
    pub fn from_scenario_slo(slo: &Slo) -> (Option<Self>, Vec<Indicator>) {
        let mut requirements = Vec::new();
        let mut left_out = Vec::new();
        for slo_target in &slo.objectives {
            let limit = slo_target.target;
            match slo_target.indicator {
                Indicator::StalenessAge { quantile } => requirements.push(Requirement::Fresh {
                    percent: percent_of(quantile),
                    after: format::duration(limit),
                }),
                Indicator::StaleReadRate => {
                    requirements.push(Requirement::Stale { percent: percent_of(limit) });
                }
                Indicator::LostWrites => requirements.push(TWO_REPLICAS),
                Indicator::Convergence { .. }
                | Indicator::FailedRequests
                | Indicator::ReadLatency { .. } => left_out.push(slo_target.indicator),
            }
        }
        ((!requirements.is_empty()).then_some(Self(requirements)), left_out)
    }

    /// Returns the requirements, in the order in which they were written.
    pub fn requirements(&self) -> &[Requirement] {
        &self.0
    }

    /// Returns the times after a write at which the chance of a fresh read must be predicted: zero, and the `after` of
    /// each [`Requirement::Fresh`]. The times are in milliseconds, in ascending order.
    pub(super) fn times_ms(&self) -> Vec<f64> {
        let time_of = |requirement: &Requirement| match requirement {
            Requirement::Fresh { after, .. } => Some(after.as_ms()),
            _ => None,
        };
        let mut times_ms: Vec<f64> = self.0.iter().filter_map(time_of).chain([0.0]).collect();
        times_ms.sort_by(f64::total_cmp);
        times_ms.dedup();
        times_ms
    }
}

impl Requirement {
    /// Returns the requirement's percentage or percentile as a share from 0 to 1. A replica count applies to all
    /// writes, so its share is 1.
    pub fn share(&self) -> f64 {
        let percent = match self {
            Self::Fresh { percent, .. }
            | Self::Stale { percent }
            | Self::ReadLatency { percentile: percent, .. }
            | Self::WriteLatency { percentile: percent, .. } => *percent,
            Self::Replicas { .. } => 100.0,
        };
        // Round the result, because in floating point 99.9 / 100 is not exactly 0.999.
        (percent * 1e6).round() / 1e8
    }

    /// Whether every value in a predicted range meets the requirement.
    pub(super) fn is_met(&self, predicted: Band) -> bool {
        match self {
            Self::Fresh { .. } => predicted.low >= self.share(),
            Self::Stale { .. } => predicted.high <= self.share(),
            Self::ReadLatency { within, .. } | Self::WriteLatency { within, .. } => {
                predicted.high <= within.as_ms()
            }
            Self::Replicas { min } => predicted.low >= f64::from(*min),
        }
    }
}

/// Converts a share to a percentage, without floating-point noise in the last digits.
pub(super) fn percent_of(share: f64) -> f64 {
    (share * 1e8).round() / 1e6
}

impl Default for AdvisorSlo {
    /// Returns the converted form of a scenario's default SLO: `95% fresh after 500ms, stale <= 0.1%, replicas >= 2`.
    fn default() -> Self {
        Self::from_scenario_slo(&Slo::default()).0.unwrap_or(Self(vec![TWO_REPLICAS]))
    }
}

impl fmt::Display for AdvisorSlo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, requirement) in self.0.iter().enumerate() {
            if index > 0 {
                f.write_str(", ")?;
            }
            requirement.fmt(f)?;
        }
        Ok(())
    }
}

impl fmt::Display for Requirement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Fresh { percent, after } => write!(f, "{percent}% fresh after {after}"),
            Self::Stale { percent } => write!(f, "stale <= {percent}%"),
            Self::ReadLatency { percentile, within } => write!(f, "read p{percentile} <= {within}"),
            Self::WriteLatency { percentile, within } => {
                write!(f, "write p{percentile} <= {within}")
            }
            Self::Replicas { min } => write!(f, "replicas >= {min}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn the_slo_of_a_scenario_becomes_an_advisor_slo() {
        let (slo, left_out) = AdvisorSlo::from_scenario_slo(&Slo::default());
        let text = slo.expect("three parts").to_string();
        assert_eq!(text, "95% fresh after 500ms, stale <= 0.1%, replicas >= 2");
        assert_eq!(left_out, [Indicator::Convergence { quantile: 0.999 }]);
        assert_eq!(
            AdvisorSlo::from_scenario_slo(&Slo { objectives: vec![], ..Slo::default() }).0,
            None
        );
    }

    fn part() -> impl Strategy<Value = Requirement> {
        let percent = || (1..=10_000_u32).prop_map(|hundredths| f64::from(hundredths) / 100.0);
        let percentile = || (1..=9_999_u32).prop_map(|hundredths| f64::from(hundredths) / 100.0);
        let time = || any::<u32>().prop_map(|us| Duration::from_us(us.into()));
        prop_oneof![
            (percent(), time()).prop_map(|(percent, after)| Requirement::Fresh { percent, after }),
            (1..9_u16).prop_map(|min| Requirement::Replicas { min }),
            percent().prop_map(|percent| Requirement::Stale { percent }),
            (percentile(), time())
                .prop_map(|(percentile, within)| Requirement::ReadLatency { percentile, within }),
            (percentile(), time())
                .prop_map(|(percentile, within)| Requirement::WriteLatency { percentile, within }),
        ]
    }

    proptest! {
        #[test]
        fn an_slo_is_the_same_after_its_text(parts in prop::collection::vec(part(), 1..6)) {
            let slo = AdvisorSlo(parts);
            prop_assert_eq!(slo.to_string().parse(), Ok(slo));
        }

        #[test]
        fn any_text_is_read_or_refused(text in "[0-9a-z%<=., ]{0,40}|\\PC{0,20}") {
            if let Ok(slo) = text.parse::<AdvisorSlo>() {
                prop_assert_eq!(slo.to_string().parse(), Ok(slo));
            }
        }
    }
}
