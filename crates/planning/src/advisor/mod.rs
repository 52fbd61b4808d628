//! The advisor finds the N, R and W that meet an SLO with measured latencies.
//!
//! A choice is one combination of N, R and W. For every choice, PBS (probabilistically bounded staleness) predicts
//! how stale reads are and how long operations take. The number of replicas that may be down follows directly from N,
//! R and W.
//!
//! A [`Failure`] is a reason why a choice misses the SLO. It is *undecided* if the measurements are not enough to tell
//! whether the requirement is met.
//!
//! Choices that meet the SLO are ranked first, with the cheapest at the top. Cost is compared first by the number of
//! messages for one read plus one write, then by N, and then by the sum of the p99 read and write latencies.
//!
//! ```
//! use ringside_planning::advisor::{Advisor, Deployment};
//! use ringside_staleness::pbs::Preset;
//!
//! let deployment = Deployment::new(Preset::LnkdSsd.legs());
//! let slo = "99% fresh after 1ms, stale <= 0.1%, read p99.9 <= 2ms".parse()?;
//! // Try N from 2 to 5. The SLO must also be met with 1 replica down. The random seed is 7.
//! let mut advisor = Advisor::new(deployment, slo, 2..=5, 1, 7)?;
//! // Trials can run in several calls, so that a caller stays responsive. The result is the same as for one call.
//! advisor.run(0..5_000);
//! advisor.run(5_000..10_000);
//! let advice = advisor.advice();
//! let best = &advice.rows[0];
//! assert!(best.meets_slo());
//! let scenario = advisor.deployment().scenario(best)?;
//! assert_eq!(scenario.cluster.n, best.facts.n);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod deployment;
mod error;
mod export;
mod parse;
mod predictions;
mod ranking;
mod row;
mod sentences;
mod slo;
mod traffic;

use std::ops::{Range, RangeInclusive};

use ringside_language::text;
use ringside_sorted::sort_by_key;
use ringside_staleness::pbs::{Legs, MergeError, QuorumGrid, ReadsTo};
use ringside_store::Duration;
use serde::{Deserialize, Serialize};

use crate::latencies::RangePlan;
use predictions::{ChoiceResults, Predictions};
use ranking::rank;
use ringside_lab::ScenarioError;
use ringside_lab::format::Reason;
use ringside_lab::guarantees::QuorumFacts;
use ringside_lab::scenario::bounds::check_range;

pub use deployment::Deployment;
pub use error::AdvisorSloError;
pub use row::{AdviceRow, Band, Failure, Figures, FreshAfter, PerOperation, PercentileBands};
pub use slo::{AdvisorSlo, Requirement};

/// The largest N that the advisor considers. The work grows with the square of N.
const MAX_REPLICAS: u16 = 12;

/// An incremental Monte Carlo prediction for every choice of N, R and W.
///
/// Trials are numbered, so clones of an advisor can run different trials on different threads, and be
/// combined with [`Advisor::merge`]. Web workers cannot share memory. Each worker therefore runs its own advisor for
/// some values of N, and the results are combined with [`Advice::join`].
#[derive(Clone, Debug)]
pub struct Advisor {
    deployment: Deployment,
    slo: AdvisorSlo,
    replicas_down: u16,
    /// Several sets of one-way delays (legs) can explain the same measurements. The advisor predicts for each set in
    /// `range_plan.leg_sets`, and reports each figure as a range from the lowest to the highest result.
    range_plan: RangePlan,
    /// The times after a write at which the chance of a fresh read is predicted.
    times_ms: Vec<f64>,
    grids_by_n: Vec<GridsForN>,
}

/// The predictions for one N. A [`QuorumGrid`] holds the predictions for every pair of R and W, for one set of one-way
/// delays. Each list has one grid for each entry of [`RangePlan::leg_sets`].
#[derive(Clone, Debug)]
struct GridsForN {
    n: u16,
    /// The predictions with all replicas up.
    all_up: Vec<QuorumGrid>,
    /// The predictions with [`Advisor::replicas_down`] replicas down. Empty if that number is zero, or at least N.
    with_nodes_down: Vec<QuorumGrid>,
}

/// The ranked choices of N, R and W, with their predictions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Advice {
    /// The SLO that the choices were checked against.
    pub slo: AdvisorSlo,
    /// The mean time between two writes of a key, on which the share of stale reads depends.
    pub write_every: Duration,
    /// The number of a key's replicas that are down in [`AdviceRow::with_nodes_down`].
    pub replicas_down: u16,
    /// The replicas that a read asks.
    pub reads_to: ReadsTo,
    /// The number of trials behind each prediction.
    pub trials: u32,
    /// The choices, best first. Empty before the first trial.
    pub rows: Vec<AdviceRow>,
}

impl Advisor {
    /// Creates an advisor that considers every N in `n_range`, with every R and W. N may be at most 12. The SLO
    /// must also be met while `replicas_down` of a key's replicas are down. The new advisor has run no trials, so call
    /// [`Advisor::run`] next.
    ///
    /// # Errors
    ///
    /// Fails if a field of `deployment` is invalid, or if `n_range` goes outside 1 to 12 or exceeds the number of
    /// nodes. The error names the field.
    pub fn new(
        deployment: Deployment,
        slo: AdvisorSlo,
        n_range: RangeInclusive<u16>,
        replicas_down: u16,
        seed: u64,
    ) -> Result<Self, ScenarioError> {
        deployment.check()?;
        check_range("n", *n_range.start(), 1..=MAX_REPLICAS)?;
        check_range("n", *n_range.end(), *n_range.start()..=MAX_REPLICAS)?;
        let node_count = deployment.max_replicas();
        if *n_range.end() > node_count {
            let reason = text!(
                "n is {n}, but there are only {nodes} nodes",
                n = n_range.end(),
                nodes = node_count
            );
            return Err(ScenarioError::new("n", reason));
        }
        let range_plan = RangePlan::new(&deployment.models);
        // The SLO asks for the chance of a fresh read at certain times after a write. Computing the lowest and the
        // highest value of that chance needs predictions at a few other times too.
        let times_ms = range_plan.times_to_predict_ms(&slo.times_ms());
        let build_grids = |n, down_count| {
            let leg_sets = range_plan.leg_sets.iter();
            let build_grid = |legs: &Legs| {
                // WARS is the model of PBS. It is named after its four legs, which are the one-way delays of a write,
                // its acknowledgement, a read and the read's response.
                let wars = deployment.wars_model(n, legs);
                let wars = wars.map_err(|error| ScenarioError::new("", error.reason()))?;
                let grid = QuorumGrid::new(wars, down_count, &times_ms, seed);
                grid.map_err(|error| ScenarioError::new("", error.reason()))
            };
            leg_sets.map(build_grid).collect::<Result<Vec<_>, _>>()
        };
        let grids_for_n = |n| {
            let with_nodes_down = if (1..n).contains(&replicas_down) {
                build_grids(n, replicas_down)?
            } else {
                Vec::new()
            };
            Ok(GridsForN { n, all_up: build_grids(n, 0)?, with_nodes_down })
        };
        let grids_by_n = n_range.map(grids_for_n).collect::<Result<_, ScenarioError>>()?;
        Ok(Self { deployment, slo, replicas_down, range_plan, times_ms, grids_by_n })
    }

    /// Runs the trials whose numbers are in `trial_numbers`, and skips any that have already run.
    ///
    /// After 200,000 trials, a predicted share is accurate to 0.2 percentage points, and a reported 99.9th percentile
    /// lies between the true 99.88th and 99.92nd percentiles.
    pub fn run(&mut self, trial_numbers: Range<u32>) {
        for grid in self.grids_mut() {
            grid.run(trial_numbers.clone());
        }
    }

    /// Adds the trials of another advisor that was created with the same arguments.
    ///
    /// # Errors
    ///
    /// Fails if `other` was created with different arguments, or has run some of the same trials. `self` is then
    /// unchanged.
    pub fn merge(&mut self, other: &Self) -> Result<(), MergeError> {
        let grid_counts = |advisor: &Self| -> Vec<(u16, usize)> {
            advisor.grids_by_n.iter().map(|grids| (grids.n, grids.with_nodes_down.len())).collect()
        };
        let has_same_arguments = self.deployment == other.deployment
            && (&self.slo, self.replicas_down) == (&other.slo, other.replicas_down)
            && grid_counts(self) == grid_counts(other);
        if !has_same_arguments {
            return Err(MergeError::Different);
        }
        // All grids of one advisor have run the same trials. So if the two advisors share a trial, the very first grid
        // fails to merge, and `self` is never left partly merged.
        let other_grids = other
            .grids_by_n
            .iter()
            .flat_map(|grids| grids.all_up.iter().chain(&grids.with_nodes_down));
        self.grids_mut().zip(other_grids).try_for_each(|(grid, other)| grid.merge(other))
    }

    fn grids_mut(&mut self) -> impl Iterator<Item = &mut QuorumGrid> {
        self.grids_by_n
            .iter_mut()
            .flat_map(|grids| grids.all_up.iter_mut().chain(&mut grids.with_nodes_down))
    }

    /// Returns the deployment that the predictions are for.
    pub const fn deployment(&self) -> &Deployment {
        &self.deployment
    }

    /// Ranks the choices by the trials that have run so far.
    pub fn advice(&self) -> Advice {
        let first_grid = self.grids_by_n.first().and_then(|grids| grids.all_up.first());
        let mut rows: Vec<AdviceRow> =
            self.grids_by_n.iter().flat_map(|grids| self.rows(grids)).collect();
        rank(&mut rows);
        Advice {
            slo: self.slo.clone(),
            write_every: self.deployment.write_every,
            replicas_down: self.replicas_down,
            reads_to: self.deployment.reads_to,
            trials: first_grid.map_or(0, QuorumGrid::trials),
            rows,
        }
    }

    /// Returns a row for each pair of R and W, with the N of `grids_for_n`.
    fn rows<'a>(&'a self, grids_for_n: &'a GridsForN) -> impl Iterator<Item = AdviceRow> + 'a {
        let pairs = (1..=grids_for_n.n).flat_map(|r| (1..=grids_for_n.n).map(move |w| (r, w)));
        pairs.filter_map(move |(r, w)| {
            let predictions_from = |grids: &'a [QuorumGrid], down_count: u16| Predictions {
                range_plan: &self.range_plan,
                results_by_legs: grids
                    .iter()
                    .map(|grid| ChoiceResults { grid, r, w, times_ms: &self.times_ms })
                    .collect(),
                write_every_ms: self.deployment.write_every.as_ms(),
                // Both quorums are drawn from the replicas that are up, so they overlap if R + W exceeds the number
                // of those replicas.
                overlaps: r + w > grids_for_n.n.saturating_sub(down_count),
            };
            let all_up = predictions_from(&grids_for_n.all_up, 0);
            let with_nodes_down =
                predictions_from(&grids_for_n.with_nodes_down, self.replicas_down);
            let replicas_asked =
                if self.deployment.reads_to == ReadsTo::Quorum { r } else { grids_for_n.n };
            let facts = QuorumFacts::new(grids_for_n.n, r, w).ok()?;
            let mut failures = all_up.failures(&self.slo, 0);
            if self.replicas_down > 0 {
                failures.extend(self.failures_with_nodes_down(facts, &with_nodes_down, &failures));
            }
            // `false` sorts before `true`, so definite failures come before undecided ones.
            sort_by_key(&mut failures, Failure::is_undecided);
            Some(AdviceRow {
                facts,
                coordinator: self.deployment.coordinators.for_replicas(grids_for_n.n),
                all_up: all_up.figures(&self.slo)?,
                with_nodes_down: with_nodes_down.figures(&self.slo),
                messages: traffic::messages(grids_for_n.n, replicas_asked),
                bytes: traffic::bytes(grids_for_n.n, replicas_asked, self.deployment.value_bytes),
                failures,
                // `rank` sets this later, because finding the Pareto front needs all rows.
                is_on_pareto_front: false,
            })
        })
    }

    /// Returns the reasons why a choice misses the SLO while replicas are down, except for those that are already in
    /// `all_up_failures`.
    fn failures_with_nodes_down(
        &self,
        facts: QuorumFacts,
        with_nodes_down: &Predictions<'_>,
        all_up_failures: &[Failure],
    ) -> Vec<Failure> {
        let down_count = self.replicas_down;
        let reads_fail = facts.max_down_for_reads < down_count;
        let writes_fail = facts.max_down_for_writes < down_count;
        if reads_fail || writes_fail {
            let read_failure = reads_fail.then_some(Failure::NoReads { down: down_count });
            return read_failure
                .into_iter()
                .chain(writes_fail.then_some(Failure::NoWrites { down: down_count }))
                .collect();
        }
        // Do not repeat a requirement that is already in `all_up_failures`. The exception is a requirement that was
        // undecided with all replicas up, and is certainly missed with replicas down.
        let is_new = |failure: &Failure| {
            !all_up_failures.iter().any(|existing| {
                existing.requirement() == failure.requirement()
                    && (!existing.is_undecided() || failure.is_undecided())
            })
        };
        with_nodes_down.failures(&self.slo, down_count).into_iter().filter(is_new).collect()
    }
}

impl Advice {
    /// Adds the choices for other values of N, and ranks all choices again.
    pub fn join(&mut self, other: Self) {
        self.rows.extend(other.rows);
        rank(&mut self.rows);
    }

    /// Whether the p99 latencies of at least one choice are known. If so, choices are compared by their p99 latencies.
    /// Otherwise they are compared by their median latencies.
    pub fn has_p99(&self) -> bool {
        ranking::has_p99(&self.rows)
    }

    /// Returns the number of choices that meet the SLO. They come first in `rows`.
    pub fn passing_count(&self) -> usize {
        self.rows.iter().take_while(|row| row.meets_slo()).count()
    }
}
