//! Runs, the units of work of a sweep. A run is one combination with one seed.

use ringside_staleness::Tallies;
use ringside_store::Instant;
use serde::{Deserialize, Serialize};

use super::plan::Sweep;
use super::predicted::SweepPrediction;
use ringside_lab::Interest;
use ringside_lab::Lab;
use ringside_lab::ScenarioError;

/// The approximate number of journal entries between two calls of `stop`.
const ENTRIES_PER_SLICE: u64 = 20_000;

/// The results of one run of a sweep.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RunResult {
    /// The number of the combination in the grid.
    pub combination: u32,
    /// The seed.
    pub seed: u64,
    /// The duration of the run, in microseconds of virtual time.
    pub virtual_us: u64,
    /// The digest of the run's journal. `ringside run` gives the same digest for the same settings and seed.
    pub digest: String,
    /// The counts of the run.
    pub tallies: Tallies,
    /// The number of commands of the schedule that the cluster refused.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub refused: u32,
    /// The PBS prediction for the combination, in one of its runs. `None` in the others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub predicted: Option<SweepPrediction>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(count: &u32) -> bool {
    *count == 0
}

impl Sweep {
    /// Simulates a run from its beginning to its end.
    ///
    /// `stop` is called regularly during the run. If it returns `true`, the run is abandoned and the result is `None`.
    ///
    /// # Errors
    ///
    /// The invalid field of the scenario. The runs of a checked sweep have no invalid fields.
    ///
    /// # Panics
    ///
    /// Panics if the sweep has no run of this number.
    pub fn run(
        &self,
        run_number: u64,
        stop: &dyn Fn() -> bool,
    ) -> Result<Option<RunResult>, ScenarioError> {
        let (possible_combination, seed) = self.combination_and_seed(run_number);
        let combination = possible_combination.grid_index;
        let mut scenario = self.scenario(combination)?;
        scenario.seed = seed;
        let until = Instant::ZERO + self.header.until.unwrap_or(scenario.duration);
        let mut lab = Lab::open(scenario)?.for_interest(Interest::Operations);
        let predicted = if self.has_prediction(run_number) {
            let Some(predicted) = SweepPrediction::run(&lab, self.header.trials, stop) else {
                return Ok(None);
            };
            Some(predicted)
        } else {
            None
        };
        while !lab.advance(until, ENTRIES_PER_SLICE) {
            if stop() {
                return Ok(None);
            }
        }
        Ok(Some(RunResult {
            combination,
            seed,
            virtual_us: lab.now().as_us(),
            digest: lab.digest().to_string(),
            tallies: lab.tallies(),
            refused: lab.refusals().len() as u32,
            predicted,
        }))
    }
}
