//! Plans of sweeps, which are checked before anything runs.
//!
//! A sweep runs one scenario with many settings and seeds. A *combination* is one value for each varied field of the
//! scenario, and the *grid* is all combinations. A combination is *impossible* if it makes the scenario invalid, for
//! example because R exceeds N. A *run* is one possible combination with one seed.
//!
//! The runs can be divided into *shards* for separate processes. A *shard file* has a header line with the plan,
//! followed by a line for each finished run.

use std::fmt;

use ringside_store::Duration;
use serde::{Deserialize, Serialize, Serializer};
use serde_json::Value;

use super::axis::Axis;
use super::grid::{Grid, GridError};
use ringside_lab::Scenario;
use ringside_lab::ScenarioError;

/// The version of the shard file format that this program reads and writes.
pub const SHARD_FORMAT: u32 = 1;
/// The beginning of a header line.
const HEADER_PREFIX: &str = "{\"sweep_format\"";
/// How error messages refer to the inputs that define a sweep's scenario.
const SCENARIO_INPUTS: &str = "the scenario or its --set";
/// The maximum number of runs in a sweep.
const MAX_RUNS: u64 = 1_000_000;

/// The plan of a sweep.
#[derive(Clone, Debug)]
pub struct SweepPlan {
    /// The version of the program that runs the sweep. Shard files record it.
    pub program_version: String,
    /// The scenario in its JSON form. The varied fields may be invalid here, because each combination overwrites them.
    pub scenario: Value,
    /// The varied fields, each with its values.
    pub vary: Vec<Axis>,
    /// The number of seeds that each combination is run with.
    pub seeds: u32,
    /// The first of the consecutive seeds, or `None` to start at the scenario's seed.
    pub first_seed: Option<u64>,
    /// The duration of each run, or `None` to use the scenario's duration.
    pub until: Option<Duration>,
    /// The number of random trials in each combination's PBS prediction.
    pub trials: u32,
    /// Whether impossible combinations are left out. Otherwise, any impossible combination makes the plan invalid.
    pub skip_impossible: bool,
}

/// A sweep whose plan has been checked. Any impossible combinations have been set aside.
#[derive(Clone, Debug)]
pub struct Sweep {
    pub(super) header: SweepHeader,
    /// The header, serialised as one line.
    header_line: String,
    grid: Grid,
    possible_combinations: Vec<SweepCombination>,
    skipped: Vec<ImpossibleCombination>,
}

/// The header line of a shard file. It records every input that the runs depend on, and most of its fields mirror
/// [`SweepPlan`]. If another version of the program continues the file, that version adds its own header before its
/// runs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct SweepHeader {
    pub(super) sweep_format: u32,
    /// The version of the program that simulated the runs, such as `0.1.0 (6b02414c3f 2026-12-23)`.
    pub(super) program: String,
    pub(super) scenario: Value,
    pub(super) vary: Vec<Axis>,
    pub(super) first_seed: u64,
    pub(super) seeds: u32,
    pub(super) until: Option<Duration>,
    pub(super) trials: u32,
    pub(super) skip_impossible: bool,
}

/// A possible combination.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SweepCombination {
    /// The index of the combination in the grid.
    pub grid_index: u32,
    /// The title of the combination's scenario.
    pub title: String,
    /// N, R and W at the beginning of the combination's runs.
    pub quorum: [u16; 3],
}

/// An impossible combination.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ImpossibleCombination {
    /// The combination, such as `cluster.r=3 cluster.n=2`.
    pub combination: String,
    /// The invalid field, and the reason.
    #[serde(serialize_with = "serialize_as_text")]
    pub reason: ScenarioError,
}

fn serialize_as_text<S: Serializer>(
    error: &ScenarioError,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_str(error)
}

/// The reason why a plan is invalid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PlanError {
    /// The varied fields do not form a valid grid.
    Grid(GridError),
    /// A combination is impossible.
    Impossible {
        /// The first impossible combination.
        first: ImpossibleCombination,
        /// The number of impossible combinations.
        count: u32,
        /// Whether all combinations are impossible.
        are_all_impossible: bool,
    },
    /// No field is varied, and the scenario is invalid.
    Scenario(ScenarioError),
    /// There are no seeds, or the last seed would exceed `u64::MAX`.
    Seeds,
    /// There are more than 1,000,000 runs.
    TooManyRuns,
}

impl fmt::Display for PlanError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Grid(error) => error.fmt(f),
            Self::Impossible { first, count, are_all_impossible } => {
                write!(f, "{}: {}", first.combination, first.reason)?;
                match (are_all_impossible, count) {
                    (true, _) => f.write_str("; no combination is possible"),
                    (false, 1) => f.write_str("; --skip-impossible skips this combination"),
                    (false, count) => write!(
                        f,
                        "; {} more combinations are impossible too, and --skip-impossible skips \
                         them all",
                        count - 1
                    ),
                }
            }
            Self::Scenario(error) => error.fmt(f),
            Self::Seeds => f.write_str(
                "there must be at least one seed, and the last seed must fit in 64 bits",
            ),
            Self::TooManyRuns => {
                write!(f, "the combinations and seeds make more than {MAX_RUNS} runs")
            }
        }
    }
}

impl std::error::Error for PlanError {}

/// The reason why a line is not a valid header of a shard file.
#[derive(Debug, thiserror::Error)]
pub enum HeaderError {
    /// The line does not name a format.
    #[error("this is not a sweep's shard file: its first line is not a sweep header")]
    NotAHeader,
    /// The file has the given format version, which differs from [`SHARD_FORMAT`].
    #[error("it has format {0}, but this program reads format {SHARD_FORMAT}")]
    OtherFormat(u64),
    /// A field is missing, unknown or invalid.
    #[error(transparent)]
    Json(serde_json::Error),
    /// The header describes an invalid plan.
    #[error(transparent)]
    Plan(PlanError),
}

impl SweepHeader {
    fn check_seeds(&self) -> Result<(), PlanError> {
        let last_offset = u64::from(self.seeds).checked_sub(1);
        let last_seed = last_offset.and_then(|offset| self.first_seed.checked_add(offset));
        last_seed.map(|_| ()).ok_or(PlanError::Seeds)
    }
}

impl Sweep {
    /// Checks a plan with all its combinations, and makes a sweep of it.
    ///
    /// # Errors
    ///
    /// Fails if a varied field or a combination is invalid, or if the number of seeds or runs is out of range.
    pub fn new(plan: SweepPlan) -> Result<Self, PlanError> {
        let SweepPlan {
            program_version: program,
            scenario,
            vary,
            seeds,
            first_seed,
            until,
            trials,
            skip_impossible,
        } = plan;
        let header = SweepHeader {
            sweep_format: SHARD_FORMAT,
            program,
            scenario,
            vary,
            first_seed: first_seed.unwrap_or_default(),
            seeds,
            until,
            trials,
            skip_impossible,
        };
        // The header line is filled in below, once the first seed is known.
        let mut sweep = Self::from_parsed_header(header, String::new())?;
        if first_seed.is_none() {
            let first_scenario = sweep
                .possible_combinations
                .first()
                .map(|combination| sweep.scenario(combination.grid_index));
            sweep.header.first_seed =
                first_scenario.and_then(Result::ok).map_or(0, |scenario| scenario.seed);
        }
        sweep.header.check_seeds()?;
        // Serialising cannot fail, because every field of a header has a JSON form.
        sweep.header_line = serde_json::to_string(&sweep.header).unwrap_or_default();
        Ok(sweep)
    }

    /// Whether a line of a shard file is a header. Each header names the version of the program that simulated the runs
    /// below that header.
    pub fn is_header(line: &str) -> bool {
        line.starts_with(HEADER_PREFIX)
    }

    /// Reads a sweep from the header line of a shard file.
    ///
    /// # Errors
    ///
    /// Fails if the line is not a header of this format, or if its plan is invalid.
    pub fn from_header_line(line: &str) -> Result<Self, HeaderError> {
        let json = serde_json::from_str::<Value>(line).ok();
        let format =
            json.as_ref().and_then(|json| json.get("sweep_format")).and_then(Value::as_u64);
        let format = format.ok_or(HeaderError::NotAHeader)?;
        if format != u64::from(SHARD_FORMAT) {
            return Err(HeaderError::OtherFormat(format));
        }
        let header = serde_json::from_str(line).map_err(HeaderError::Json)?;
        Self::from_parsed_header(header, line.to_owned()).map_err(HeaderError::Plan)
    }

    /// Builds and checks the scenario of every combination. `header_line` is `header` in its serialised form.
    fn from_parsed_header(header: SweepHeader, header_line: String) -> Result<Self, PlanError> {
        let grid = Grid::new(header.vary.clone()).map_err(PlanError::Grid)?;
        let grid_size = grid.combination_count();
        header.check_seeds()?;
        let mut sweep = Self {
            header,
            header_line,
            grid,
            possible_combinations: Vec::new(),
            skipped: Vec::new(),
        };
        for grid_index in 0..grid_size {
            match sweep.scenario(grid_index) {
                Ok(Scenario { title, cluster, .. }) => {
                    // A consistency level such as QUORUM overrides the scenario's R or W.
                    let effective_quorum = cluster.quorum_in_force();
                    let quorum = effective_quorum
                        .map_or([cluster.n, cluster.r, cluster.w], |quorum| {
                            [quorum.n(), quorum.r(), quorum.w()]
                        });
                    sweep.possible_combinations.push(SweepCombination {
                        grid_index,
                        title,
                        quorum,
                    });
                }
                Err(error) if sweep.header.vary.is_empty() => {
                    return Err(PlanError::Scenario(error));
                }
                Err(error) => {
                    let combination = sweep.grid.describe(grid_index);
                    sweep.skipped.push(ImpossibleCombination { combination, reason: error });
                }
            }
        }
        let rejects_impossible =
            sweep.possible_combinations.is_empty() || !sweep.header.skip_impossible;
        if let Some(first) = sweep.skipped.first().filter(|_| rejects_impossible) {
            let count = sweep.skipped.len() as u32;
            let first = first.clone();
            let are_all_impossible = sweep.possible_combinations.is_empty();
            return Err(PlanError::Impossible { first, count, are_all_impossible });
        }
        if sweep.run_count() > MAX_RUNS {
            return Err(PlanError::TooManyRuns);
        }
        Ok(sweep)
    }

    /// Returns the scenario of a combination, with the scenario's own seed.
    pub(super) fn scenario(&self, grid_index: u32) -> Result<Scenario, ScenarioError> {
        let mut scenario = self.header.scenario.clone();
        self.grid.apply(&mut scenario, grid_index)?;
        Scenario::from_value(scenario)
    }

    /// Returns the header line of this sweep's shard files, without a line feed.
    pub fn header_line(&self) -> &str {
        &self.header_line
    }

    /// Returns the version of the program that runs the sweep.
    pub fn program_version(&self) -> &str {
        &self.header.program
    }

    /// Compares two sweeps. Returns the name of the first input that makes their runs differ, such as `--seeds`, or
    /// `None` if all runs are the same.
    ///
    /// The program's version, the scenario's title and description, and the formatting of its JSON are ignored.
    pub fn differing_input(&self, other: &Self) -> Option<&'static str> {
        let ours = &self.header;
        let theirs = &other.header;
        let grid_indices = |sweep: &Self| -> Vec<u32> {
            sweep.possible_combinations.iter().map(|combination| combination.grid_index).collect()
        };
        let differs_in_combinations = grid_indices(self) != grid_indices(other);
        let differs_in_skip_impossible = ours.skip_impossible != theirs.skip_impossible;
        let comparisons = [
            (ours.vary != theirs.vary, "--vary"),
            (ours.first_seed != theirs.first_seed, "--seed"),
            (ours.seeds != theirs.seeds, "--seeds"),
            (ours.trials != theirs.trials, "--trials"),
            (differs_in_combinations && differs_in_skip_impossible, "--skip-impossible"),
            (differs_in_combinations, SCENARIO_INPUTS),
        ];
        if let Some((_, input)) = comparisons.into_iter().find(|(differs, _)| *differs) {
            return Some(input);
        }
        if (&ours.scenario, ours.until) == (&theirs.scenario, theirs.until) {
            return None;
        }
        // The scenarios or the durations are written differently, but may still give the same runs.
        self.possible_combinations.iter().find_map(|combination| {
            self.differing_input_of_combination(other, combination.grid_index)
        })
    }

    /// Compares the runs of one combination in two sweeps. Returns the name of the input that makes them differ, or
    /// `None` if they are the same.
    fn differing_input_of_combination(
        &self,
        other: &Self,
        grid_index: u32,
    ) -> Option<&'static str> {
        let mut ours = self.scenario(grid_index).ok()?;
        let theirs = other.scenario(grid_index).ok()?;
        // The scenarios' own seeds do not matter, because the sweep replaces them.
        ours.seed = theirs.seed;
        let [until, other_until] = [self, other].map(|sweep| sweep.header.until);
        let has_same_duration =
            until.unwrap_or(ours.duration) == other_until.unwrap_or(theirs.duration);
        match ours.has_same_run(&theirs) {
            true if has_same_duration => None,
            true if until != other_until => Some("--until"),
            _ => Some(SCENARIO_INPUTS),
        }
    }

    /// Returns all combinations, including the impossible ones.
    pub const fn grid(&self) -> &Grid {
        &self.grid
    }

    /// Lists the possible combinations.
    pub fn possible_combinations(&self) -> &[SweepCombination] {
        &self.possible_combinations
    }

    /// Lists the impossible combinations, which are left out.
    pub fn skipped(&self) -> &[ImpossibleCombination] {
        &self.skipped
    }

    /// Returns the first seed.
    pub const fn first_seed(&self) -> u64 {
        self.header.first_seed
    }

    /// Returns the number of seeds of each combination.
    pub const fn seed_count(&self) -> u32 {
        self.header.seeds
    }

    /// Returns how many runs there are. They are numbered from zero, by combination and then by seed.
    pub fn run_count(&self) -> u64 {
        self.possible_combinations.len() as u64 * u64::from(self.header.seeds)
    }

    /// Returns the combination and the seed of the run with this number.
    pub(super) fn combination_and_seed(&self, run_number: u64) -> (&SweepCombination, u64) {
        let seed_count = u64::from(self.header.seeds);
        (
            &self.possible_combinations[(run_number / seed_count) as usize],
            self.header.first_seed + run_number % seed_count,
        )
    }

    /// Returns the number of the run of a combination with `seed`, or `None` if the sweep has no such run.
    pub(super) fn run_number(&self, grid_index: u32, seed: u64) -> Option<u64> {
        let combination_index = self
            .possible_combinations
            .binary_search_by_key(&grid_index, |combination| combination.grid_index)
            .ok()?;
        let seed_index = seed.checked_sub(self.header.first_seed)?;
        let seed_count = u64::from(self.header.seeds);
        (seed_index < seed_count).then_some(combination_index as u64 * seed_count + seed_index)
    }

    /// Whether a run also computes the PBS prediction for its combination. The prediction does not depend on the seed,
    /// so only one run of each combination computes it. To spread this work over the shards, the choice rotates: the
    /// first combination uses its first seed, the second combination its second seed, and so on.
    pub(super) fn has_prediction(&self, run_number: u64) -> bool {
        let seed_count = u64::from(self.header.seeds);
        run_number % seed_count == (run_number / seed_count) % seed_count
    }

    /// Describes a run, such as `cluster.r=1 seed 4`.
    pub fn describe_run(&self, run_number: u64) -> String {
        let (combination, seed) = self.combination_and_seed(run_number);
        format!("{} seed {seed}", self.grid.describe(combination.grid_index))
    }
}
