//! The predictions for one choice of N, R and W.

use ringside_staleness::pbs::{Quantile, QuorumGrid};

use super::{AdvisorSlo, Band, Failure, Figures, FreshAfter, PercentileBands, Requirement};
use crate::latencies::{RangePlan, ShareRange, TimeKind, TimeRange, TrialResults};

/// The results of one choice in a grid.
#[derive(Clone, Copy, Debug)]
pub(super) struct ChoiceResults<'a> {
    pub(super) grid: &'a QuorumGrid,
    pub(super) r: u16,
    pub(super) w: u16,
    /// The times at which the grid knows the chance of a fresh read.
    pub(super) times_ms: &'a [f64],
}

impl TrialResults for ChoiceResults<'_> {
    fn trial_count(&self) -> u32 {
        self.grid.trials()
    }

    fn fresh_bounds(&self, t_ms: f64) -> Option<[f64; 2]> {
        let index = self.times_ms.iter().position(|time_ms| time_ms.to_bits() == t_ms.to_bits())?;
        Some([*self.grid.p_fresh(self.r, self.w)?.get(index)?; 2])
    }

    fn time_quantile(&self, time: TimeKind, quantile: f64) -> Option<Quantile> {
        let value_ms = match time {
            TimeKind::Visibility => self.grid.t_visibility_ms(self.r, self.w, quantile),
            TimeKind::Read => self.grid.read_ms(self.r, quantile),
            TimeKind::Write => self.grid.write_ms(self.w, quantile),
        }?;
        Some(Quantile { quantile, value_ms, low_ms: value_ms, high_ms: Some(value_ms) })
    }
}

/// The predictions for one choice, over all of the deployment's models.
#[derive(Clone, Debug)]
pub(super) struct Predictions<'a> {
    pub(super) range_plan: &'a RangePlan,
    /// The results for each entry of [`RangePlan::legs`]. Empty if nothing is predicted.
    pub(super) results_by_legs: Vec<ChoiceResults<'a>>,
    pub(super) write_every_ms: f64,
    /// Whether every read quorum overlaps every write quorum, so that reads are fresh whatever the delays are.
    pub(super) overlaps: bool,
}

impl Predictions<'_> {
    /// Returns the figures, or `None` if fewer than R or W replicas are up, and before the first trial.
    pub(super) fn figures(&self, slo: &AdvisorSlo) -> Option<Figures> {
        self.results_by_legs.first()?;
        let percentiles = |time: TimeKind| {
            let band_at = |quantile| {
                let TimeRange { low, high } = self.time(time, quantile)?;
                Some(Band { low, high: high? })
            };
            PercentileBands { p50: band_at(0.5), p99: band_at(0.99), p99_9: band_at(0.999) }
        };
        let fresh =
            |t_ms: f64| Some(FreshAfter { t_ms, share: self.p_fresh(t_ms)?.overall.into() });
        Some(Figures {
            p_fresh: slo.times_ms().into_iter().map(fresh).collect::<Option<_>>()?,
            p_stale: self.p_stale()?.overall.into(),
            t_visibility_ms: percentiles(TimeKind::Visibility),
            read_ms: percentiles(TimeKind::Read),
            write_ms: percentiles(TimeKind::Write),
        })
    }

    /// Returns the requirements of an SLO that are not met while `down` replicas are down.
    pub(super) fn failures(&self, slo: &AdvisorSlo, down: u16) -> Vec<Failure> {
        slo.requirements()
            .iter()
            .filter_map(|requirement| self.failure(requirement, down))
            .collect()
    }

    fn failure(&self, requirement: &Requirement, down: u16) -> Option<Failure> {
        let share_bands = |shares: ShareRange| (shares.measured.into(), shares.overall.into());
        let time_bands = |time: TimeKind| {
            let TimeRange { low, high } = self.time(time, requirement.share())?;
            Some((
                Band { low, high: high.unwrap_or(low) },
                Band { low, high: high.unwrap_or(f64::INFINITY) },
            ))
        };
        let replicas = Band::from([self.results_by_legs.first()?.w.into(); 2]);
        // The range from measured times alone, and the full range, which includes the unmeasured tail.
        let (measured, value) = match requirement {
            Requirement::Fresh { after, .. } => share_bands(self.p_fresh(after.as_ms())?),
            Requirement::Stale { .. } => share_bands(self.p_stale()?),
            Requirement::ReadLatency { .. } => time_bands(TimeKind::Read)?,
            Requirement::WriteLatency { .. } => time_bands(TimeKind::Write)?,
            Requirement::Replicas { .. } => (replicas, replicas),
        };
        let requirement = requirement.clone();
        match (requirement.is_met(measured), requirement.is_met(value)) {
            (_, true) => None,
            (true, false) => Some(Failure::Undecided { requirement, value, down }),
            (false, false) => Some(Failure::Missed { requirement, value, down }),
        }
    }

    fn time(&self, time: TimeKind, quantile: f64) -> Option<TimeRange> {
        if time == TimeKind::Visibility && self.overlaps {
            return Some(TimeRange { low: 0.0, high: Some(0.0) });
        }
        let per_model = self
            .range_plan
            .models
            .iter()
            .map(|model| model.time_range(&self.results_by_legs, time, quantile));
        per_model.reduce(|one, other| Some(one?.union(other?)))?
    }

    fn p_fresh(&self, t_ms: f64) -> Option<ShareRange> {
        let per_model = self
            .range_plan
            .models
            .iter()
            .map(|model| model.fresh_range(&self.results_by_legs, t_ms));
        per_model.reduce(|one, other| Some(one?.union(other?)))?
    }

    fn p_stale(&self) -> Option<ShareRange> {
        // Scaling all delays by a ratio has the same effect as scaling the write rate by that ratio.
        let share = |index: usize, ratio: f64| {
            let ChoiceResults { grid, r, w, .. } = self.results_by_legs[index];
            grid.p_stale(r, w, self.write_every_ms / ratio)
        };
        let per_model =
            self.range_plan.models.iter().map(|model| model.range_of_increasing_share(share));
        per_model.reduce(|one, other| Some(one?.union(other?)))?
    }
}
