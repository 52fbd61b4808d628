//! Builds the table of a sweep's results.
//!
//! A sweep runs a scenario with every *combination* of values of some varied settings, and with several seeds. The
//! table has one row for each combination, or one row for each run, and each cell of a row is a [`Field`].

use std::fmt;

use ringside_staleness::{Histogram, Tallies};
use serde::ser::SerializeMap;
use serde::{Serialize, Serializer};
use serde_json::Value;

use super::plan::{Sweep, SweepCombination};
use super::predicted::{SweepFigures, SweepPrediction};
use super::run::RunResult;
use super::shard::FinishedRuns;

/// The names of the columns, and rows with one field per column.
#[derive(Clone, Debug, PartialEq)]
pub struct SweepTable {
    /// The number of leading columns that hold the varied settings. The other columns hold the seed and the results.
    pub varied_count: usize,
    /// The names of the columns.
    pub columns: Vec<String>,
    /// The rows, in the order in which the sweep numbers its combinations.
    pub rows: Vec<Vec<Field>>,
}

/// One cell of a table.
#[derive(Clone, Debug, PartialEq)]
pub enum Field {
    /// No value: nothing was measured or predicted.
    None,
    /// A whole number.
    Integer(i128),
    /// A number, to six significant digits.
    Number(f64),
    /// A text.
    Text(String),
    /// The value of a varied setting, as given to `--vary`. If the text is valid JSON, such as `3`, it is serialised as
    /// that value and not as a string.
    Setting(String),
}

impl fmt::Display for Field {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::None => Ok(()),
            Self::Integer(number) => number.fmt(f),
            Self::Number(number) => number.fmt(f),
            Self::Text(text) | Self::Setting(text) => f.write_str(text),
        }
    }
}

impl Serialize for Field {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::None => serializer.serialize_none(),
            Self::Integer(number) => serializer.serialize_i128(*number),
            Self::Number(number) => serializer.serialize_f64(*number),
            Self::Text(text) => serializer.serialize_str(text),
            Self::Setting(text) => match serde_json::from_str::<Value>(text) {
                Ok(value) => value.serialize(serializer),
                Err(_) => serializer.serialize_str(text),
            },
        }
    }
}

impl From<u64> for Field {
    fn from(count: u64) -> Self {
        Self::Integer(count.into())
    }
}

impl From<Option<f64>> for Field {
    fn from(number: Option<f64>) -> Self {
        // Round to six significant digits by formatting the number and parsing it again.
        let rounded = number.and_then(|number| format!("{number:.5e}").parse().ok());
        rounded.filter(|number: &f64| number.is_finite()).map_or(Self::None, Self::Number)
    }
}

/// A row as a JSON object with the names of the columns.
struct RowAsObject<'a> {
    columns: &'a [String],
    fields: &'a [Field],
}

impl Serialize for RowAsObject<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(Some(self.columns.len()))?;
        for (column, field) in self.columns.iter().zip(self.fields) {
            map.serialize_entry(column, field)?;
        }
        map.end()
    }
}

impl Serialize for SweepTable {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let columns = &self.columns[..];
        serializer.collect_seq(self.rows.iter().map(|fields| RowAsObject { columns, fields }))
    }
}

impl SweepTable {
    /// Returns the field of a row by the name of its column, or `None` if there is no such row or column.
    pub fn field(&self, row: usize, column: &str) -> Option<&Field> {
        let index = self.columns.iter().position(|name| name == column)?;
        self.rows.get(row)?.get(index)
    }
}

/// The combined results of the runs in one row of the table.
#[derive(Default)]
struct CombinedRuns {
    /// The number of runs, each of which has its own seed.
    run_count: u32,
    virtual_us: u64,
    /// The counters and histograms of all these runs, added up.
    tallies: Tallies,
}

impl CombinedRuns {
    fn add(&mut self, run: &RunResult) {
        self.run_count += 1;
        self.virtual_us = self.virtual_us.saturating_add(run.virtual_us);
        self.tallies.merge(&run.tallies);
    }
}

/// Selects which rows a table has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowMode {
    /// One row for each combination whose runs are all finished.
    FinishedCombinations,
    /// One row for each combination with at least one finished run. The column `seeds` counts the finished runs.
    BegunCombinations,
    /// One row for each finished run.
    EachRun,
}

impl Sweep {
    /// Makes the table of the finished runs.
    pub fn table(&self, finished_runs: &FinishedRuns, mode: RowMode) -> SweepTable {
        let seed_count = u64::from(self.seed_count());
        let axes = self.grid().axes();
        // An axis is one varied setting. `axis.field` is not a `Field`, but the setting's path, such as `cluster.r`.
        let mut columns: Vec<String> = axes.iter().map(|axis| axis.field.clone()).collect();
        let varied_count = columns.len();
        if mode == RowMode::EachRun {
            columns.push("seed".into());
        }
        let mut rows = Vec::new();
        // The runs of one combination have consecutive numbers.
        for (index, combination) in self.possible_combinations().iter().enumerate() {
            let first_run_number = index as u64 * seed_count;
            let runs_of_combination: Vec<RunResult> = (first_run_number
                ..first_run_number + seed_count)
                .filter_map(|number| finished_runs.get(number))
                .collect();
            // Only one run of each combination holds the PBS prediction.
            let predicted = runs_of_combination.iter().find_map(|run| run.predicted.as_ref());
            // One pair for each table row of this combination. The seed is `Some` only if the row is a single run.
            let seeds_and_results: Vec<(Option<u64>, CombinedRuns)> = match mode {
                RowMode::EachRun => {
                    runs_of_combination.iter().map(|run| (Some(run.seed), combine([run]))).collect()
                }
                RowMode::FinishedCombinations
                    if (runs_of_combination.len() as u64) < seed_count =>
                {
                    Vec::new()
                }
                RowMode::BegunCombinations if runs_of_combination.is_empty() => Vec::new(),
                RowMode::FinishedCombinations | RowMode::BegunCombinations => {
                    vec![(None, combine(&runs_of_combination))]
                }
            };
            for (seed, combined) in seeds_and_results {
                let settings = self.grid().values(combination.grid_index);
                let mut fields: Vec<Field> =
                    settings.into_iter().map(|value| Field::Setting(value.into())).collect();
                fields.extend(seed.map(Field::from));
                fields.extend(
                    result_fields(combination, &combined, predicted)
                        .into_iter()
                        .map(|(_, field)| field),
                );
                rows.push(fields);
            }
        }
        // `result_fields` also defines the names of the columns. Call it with placeholder data to get just the names.
        let placeholder = SweepCombination { grid_index: 0, title: String::new(), quorum: [0; 3] };
        let names = result_fields(&placeholder, &CombinedRuns::default(), None)
            .into_iter()
            .map(|(name, _)| name.into());
        columns.extend(names);
        SweepTable { varied_count, columns, rows }
    }
}

fn combine<'a>(runs: impl IntoIterator<Item = &'a RunResult>) -> CombinedRuns {
    let mut combined = CombinedRuns::default();
    runs.into_iter().for_each(|run| combined.add(run));
    combined
}

/// A field with the name of its column.
type NamedField = (&'static str, Field);

/// Returns the result fields of a table row, which follow the varied settings and the seed.
fn result_fields(
    combination: &SweepCombination,
    runs: &CombinedRuns,
    predicted: Option<&SweepPrediction>,
) -> Vec<NamedField> {
    let [n, r, w] = combination.quorum;
    let overlap = i128::from(r) + i128::from(w) - i128::from(n);
    let mut fields = vec![
        ("n", u64::from(n).into()),
        ("r", u64::from(r).into()),
        ("w", u64::from(w).into()),
        ("overlap", Field::Integer(overlap)),
        ("seeds", u64::from(runs.run_count).into()),
        ("virtual_s", Some(runs.virtual_us as f64 / 1e6).into()),
    ];
    fields.extend(operation_fields(&runs.tallies));
    fields.extend(staleness_fields(&runs.tallies));
    fields.extend(convergence_fields(&runs.tallies));
    fields.extend(prediction_fields(predicted));
    fields
}

/// Returns a quantile of a histogram of microseconds, in milliseconds.
fn quantile_ms(histogram: &Histogram, quantile: f64) -> Field {
    histogram.quantile(quantile).map(|us| us as f64 / 1e3).into()
}

fn operation_fields(tallies: &Tallies) -> Vec<NamedField> {
    let reads = &tallies.reads;
    let writes = &tallies.writes;
    vec![
        ("reads_ok", reads.ok.into()),
        ("reads_failed", reads.failed.into()),
        ("read_availability", reads.availability().into()),
        ("writes_ok", writes.ok.into()),
        ("writes_failed", writes.failed.into()),
        ("write_availability", writes.availability().into()),
        ("read_p50_ms", quantile_ms(&reads.latency_us, 0.5)),
        ("read_p99_ms", quantile_ms(&reads.latency_us, 0.99)),
        ("read_p99.9_ms", quantile_ms(&reads.latency_us, 0.999)),
        ("write_p50_ms", quantile_ms(&writes.latency_us, 0.5)),
        ("write_p99_ms", quantile_ms(&writes.latency_us, 0.99)),
        ("write_p99.9_ms", quantile_ms(&writes.latency_us, 0.999)),
    ]
}

fn staleness_fields(tallies: &Tallies) -> Vec<NamedField> {
    let rate = tallies.stale_rate();
    vec![
        ("stale_reads", tallies.stale.into()),
        ("stale_rate", rate.map(|rate| rate.value).into()),
        ("stale_rate_low", rate.map(|rate| rate.low).into()),
        ("stale_rate_high", rate.map(|rate| rate.high).into()),
        ("age_p50_ms", quantile_ms(&tallies.age_us, 0.5)),
        ("age_p95_ms", quantile_ms(&tallies.age_us, 0.95)),
        ("age_p99_ms", quantile_ms(&tallies.age_us, 0.99)),
        // A read's lag is the number of acknowledged writes that its answer is behind.
        ("lag_mean", tallies.lag.mean().into()),
        ("lag_max", tallies.lag.max().map_or(Field::None, Field::from)),
        ("monotonic_reads_violations", tallies.monotonic_reads.into()),
        ("read_your_writes_violations", tallies.read_your_writes.into()),
    ]
}

fn convergence_fields(tallies: &Tallies) -> Vec<NamedField> {
    vec![
        ("converged", tallies.convergence_us.count().into()),
        ("convergence_p50_ms", quantile_ms(&tallies.convergence_us, 0.5)),
        ("convergence_p99_ms", quantile_ms(&tallies.convergence_us, 0.99)),
        ("convergence_p99.9_ms", quantile_ms(&tallies.convergence_us, 0.999)),
        ("pending", tallies.pending.into()),
        ("lost", tallies.lost.into()),
        // Writes whose convergence was no longer tracked, because too many writes were pending.
        ("given_up", tallies.given_up.into()),
        ("conflicts", tallies.conflicts.into()),
        ("conflict_merges", tallies.conflict_merges.into()),
        ("conflict_versions", tallies.conflict_versions.into()),
        // `debt` is the repair backlog: one repair for each key at each stale replica.
        ("debt_at_end", tallies.debt.into()),
        ("hints_at_end", tallies.hints.into()),
    ]
}

fn prediction_fields(predicted: Option<&SweepPrediction>) -> Vec<NamedField> {
    let figures = predicted.and_then(|predicted| predicted.figures);
    let fresh_share =
        |figures: SweepFigures| f64::from(figures.fresh_at_once) / f64::from(figures.trials);
    let field_in_ms = |get_ns: fn(SweepFigures) -> u64| {
        figures.map(|figures| get_ns(figures) as f64 / 1e6).into()
    };
    let caveats =
        predicted.map(|predicted| predicted.caveats.join(" ")).filter(|text| !text.is_empty());
    vec![
        ("predicted_fresh_at_0_ms", figures.map(fresh_share).into()),
        ("predicted_t_visibility_p99.9_ms", field_in_ms(|figures| figures.t_visibility_ns)),
        ("predicted_read_p99.9_ms", field_in_ms(|figures| figures.read_p99_9_ns)),
        ("predicted_write_p99.9_ms", field_in_ms(|figures| figures.write_p99_9_ns)),
        ("prediction_caveats", caveats.map_or(Field::None, Field::Text)),
    ]
}
