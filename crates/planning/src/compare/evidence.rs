//! What several runs show about one SLO, and whether that is enough for a verdict.

use ringside_staleness::slo::Indicator;
use serde::{Deserialize, Serialize};

use super::Verdict;

/// Runs without a bad event meet an SLO once it would have allowed this many (the rule of three).
const ALLOWED_WITHOUT_ANY: f64 = 3.0;
/// Otherwise the bad events must lie this many standard deviations from the limit. It is more than the usual two,
/// because the test is repeated after each run.
const DEVIATIONS: f64 = 2.5;
/// Fewer bad events than these may be bad luck, however few events there are.
const BAD_MIN: u64 = 5;
/// The [dispersion](Evidence::dispersion) that is assumed for a single run.
const FIRST_DISPERSION: f64 = 10.0;

/// What is wrong with the bad events of an SLO.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Harm {
    /// A read is stale.
    StaleReads,
    /// A read has been stale for too long.
    StalenessAge,
    /// A write takes too long to reach all its replicas.
    Convergence,
    /// An acknowledged write is lost.
    LostWrites,
    /// A request fails.
    FailedRequests,
    /// A read takes too long.
    ReadLatency,
}

impl Harm {
    pub(super) const fn is_staleness(self) -> bool {
        matches!(self, Self::StaleReads | Self::StalenessAge)
    }

    pub(super) const fn of(indicator: Indicator) -> Self {
        match indicator {
            Indicator::StaleReadRate => Self::StaleReads,
            Indicator::StalenessAge { .. } => Self::StalenessAge,
            Indicator::Convergence { .. } => Self::Convergence,
            Indicator::LostWrites => Self::LostWrites,
            Indicator::FailedRequests => Self::FailedRequests,
            Indicator::ReadLatency { .. } => Self::ReadLatency,
        }
    }
}

/// The events of one SLO in one phase, summed over the runs of a cell.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Evidence {
    /// The SLO.
    #[serde(rename = "slo")]
    pub harm: Harm,
    /// The share of the events that may be bad.
    pub error_budget: f64,
    /// The number of events.
    pub events: u64,
    /// The number of bad events.
    pub bad: u64,
    /// What these numbers show.
    pub verdict: Verdict,
    /// The events and the bad events of each run.
    #[serde(skip)]
    runs: Vec<[u64; 2]>,
}

impl Evidence {
    pub(super) const fn new(harm: Harm, error_budget: f64) -> Self {
        Self {
            harm,
            error_budget,
            events: 0,
            bad: 0,
            verdict: Verdict::NotMeasured,
            runs: Vec::new(),
        }
    }

    /// Returns the share of the events that were bad.
    pub fn share(&self) -> f64 {
        self.bad as f64 / self.events.max(1) as f64
    }

    /// Returns the number of events from which the SLO counts as met if none was bad.
    pub(super) fn events_needed(&self) -> f64 {
        ALLOWED_WITHOUT_ANY / self.error_budget
    }

    /// Whether there were that many events.
    pub(super) fn has_enough_events(&self) -> bool {
        self.events as f64 * self.error_budget >= ALLOWED_WITHOUT_ANY
    }

    /// Adds a run, and decides again. If the SLO `is_presumed` to be met, only an observed miss counts against it.
    pub(super) fn add_run(&mut self, events: u64, bad: u64, is_presumed: bool) {
        self.runs.push([events, bad]);
        self.events += events;
        self.bad += bad;
        self.verdict = self.decide(is_presumed);
    }

    fn decide(&self, is_presumed: bool) -> Verdict {
        let allowed = self.events as f64 * self.error_budget;
        let excess = self.bad as f64 - allowed;
        if is_presumed && excess <= 0.0 {
            return Verdict::Meets;
        }
        if self.bad == 0 {
            return match self.harm {
                _ if self.has_enough_events() => Verdict::Meets,
                // Such runs do lose writes now and then, and only the share is open.
                Harm::LostWrites => Verdict::TooClose,
                _ => Verdict::NotMeasured,
            };
        }
        let margin = DEVIATIONS * (allowed * (1.0 - self.error_budget) * self.dispersion()).sqrt();
        if excess <= -margin {
            Verdict::Meets
        } else if excess >= margin && self.bad >= BAD_MIN {
            Verdict::Misses
        } else {
            Verdict::TooClose
        }
    }

    /// Returns how much more the runs vary than they would if bad events were independent. One missed write, for
    /// example, makes many reads stale.
    fn dispersion(&self) -> f64 {
        if self.runs.len() < 2 {
            return FIRST_DISPERSION;
        }
        let share = self.share();
        let deviations = self.runs.iter().map(|[events, bad]| *bad as f64 - share * *events as f64);
        let count = self.runs.len() as f64;
        let variance =
            deviations.map(|deviation| deviation * deviation).sum::<f64>() * count / (count - 1.0);
        (variance / (self.bad as f64 * (1.0 - share)).max(1.0)).max(1.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the verdict at a limit of 0.1%, after runs of a thousand events with these numbers of bad events.
    fn verdict(runs: &[u64], is_presumed: bool) -> Verdict {
        let mut evidence = Evidence::new(Harm::StaleReads, 0.001);
        runs.iter().for_each(|bad| evidence.add_run(1_000, *bad, is_presumed));
        evidence.verdict
    }

    #[test]
    fn a_tick_needs_three_thousand_events_unless_it_is_presumed() {
        assert_eq!(verdict(&[0, 0], false), Verdict::NotMeasured);
        assert_eq!(verdict(&[0, 0, 0], false), Verdict::Meets);
        assert_eq!(verdict(&[0], true), Verdict::Meets);
        assert_eq!(verdict(&[40], true), Verdict::Misses);
    }

    #[test]
    fn a_share_at_the_limit_and_a_single_burst_are_too_close_to_call() {
        assert_eq!(verdict(&[1; 50], false), Verdict::TooClose);
        assert_eq!(verdict(&[3, 3, 3, 3], false), Verdict::Misses);
        assert_eq!(verdict(&[0, 0, 12, 0], false), Verdict::TooClose);
    }
}
