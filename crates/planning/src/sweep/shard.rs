//! Reads and writes shard files, which hold the results of a sweep.
//!
//! A sweep runs a scenario with many combinations of settings and many seeds. A *run* is one combination with one
//! seed, and a [`RunResult`] is its result. The runs are numbered from zero. A *shard* is the subset
//! of the runs that one process simulates.
//!
//! A shard file has one JSON value per line. It begins with a *header*, which records the sweep's inputs and the
//! version of the program. Each later line is a finished run, another header, or the name of a shard (such as `2/4`)
//! that was assigned to the process that wrote the file.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::plan::{HeaderError, Sweep, SweepHeader};
use super::run::RunResult;

/// One of several equal shares of a sweep's runs. For example, `2/4` is every fourth run, starting with the second.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Shard {
    number: u32,
    count: u32,
}

impl Shard {
    /// Whether a run belongs to this shard.
    pub fn contains(self, run_number: u64) -> bool {
        run_number % u64::from(self.count) == u64::from(self.number) - 1
    }

    /// Returns the shard that contains a run, if the sweep is divided into `self.count` shards.
    #[must_use]
    pub fn shard_of(self, run_number: u64) -> Self {
        // The cast loses nothing, because the remainder is less than `count`, which is a `u32`.
        Self { number: (run_number % u64::from(self.count)) as u32 + 1, count: self.count }
    }
}

/// The reason why a text does not name a shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ShardError {
    /// The text is not two numbers with a slash between them.
    #[error("write the shard's number and the number of shards, such as 1/4")]
    NotAFraction,
    /// The number of shards is zero.
    #[error("there must be at least one shard")]
    NoShards,
    /// The shard's number is zero, or above the number of shards.
    #[error("the shards are 1/{count} to {count}/{count}")]
    OutOfRange {
        /// The number of shards.
        count: u32,
    },
}

impl FromStr for Shard {
    type Err = ShardError;

    fn from_str(text: &str) -> Result<Self, ShardError> {
        let numbers = text.split_once('/').and_then(|(number, count)| {
            Some((number.trim().parse().ok()?, count.trim().parse().ok()?))
        });
        match numbers {
            None => Err(ShardError::NotAFraction),
            Some((_, 0)) => Err(ShardError::NoShards),
            Some((number, count)) if number == 0 || number > count => {
                Err(ShardError::OutOfRange { count })
            }
            Some((number, count)) => Ok(Self { number, count }),
        }
    }
}

impl TryFrom<String> for Shard {
    type Error = ShardError;

    fn try_from(text: String) -> Result<Self, ShardError> {
        text.parse()
    }
}

impl From<Shard> for String {
    fn from(shard: Shard) -> Self {
        shard.to_string()
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.number, self.count)
    }
}

/// A line of a shard file, other than a header.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Line {
    /// A shard that was assigned to the process that wrote the file.
    Shard(Shard),
    /// A finished run. Shard files spell it `cell`.
    Cell(Box<RunResult>),
}

/// The finished runs of one sweep, each stored as its line in a shard file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FinishedRuns {
    /// Maps each header line to the runs that followed that header. The inner map goes from a run's number to its
    /// line. There are several headers if different versions of the program simulated the runs.
    lines_by_header: BTreeMap<String, BTreeMap<u64, String>>,
    /// The shards that were assigned to the processes that simulated the runs. These shards may be unfinished.
    shards: Vec<Shard>,
}

/// The reason why a shard file cannot be read.
#[derive(Debug, thiserror::Error)]
#[error("line {line}: {reason}")]
pub struct ShardFileError {
    /// The invalid line, counted from 1.
    pub line: usize,
    /// What is wrong with the line.
    pub reason: ShardLineError,
}

/// The reason why a line of a shard file is invalid.
#[derive(Debug, thiserror::Error)]
pub enum ShardLineError {
    /// A header is expected at this line, but the line is not a valid header.
    #[error(transparent)]
    Header(HeaderError),
    /// The line is the header of a different sweep, whose runs are not the same as this sweep's.
    #[error("it belongs to another sweep: {input} differs")]
    OtherSweep {
        /// The first input that differs; see [`Sweep::differing_input`].
        input: &'static str,
    },
    /// The line is neither a run nor a shard.
    #[error(transparent)]
    Json(serde_json::Error),
    /// The sweep has no such run.
    #[error("combination {combination} with seed {seed} does not belong to this sweep")]
    UnknownRun {
        /// The number of the run's combination.
        combination: u32,
        /// The run's seed.
        seed: u64,
    },
    /// The run has a PBS prediction that it should not have, or lacks one that it should have. Exactly one run of
    /// each combination must hold the prediction for that combination.
    #[error("{run}: its prediction is invalid")]
    InvalidPrediction {
        /// The run, such as `cluster.r=1 seed 4`.
        run: String,
    },
    /// The run is already known with different results.
    #[error("{run} appears twice, with different results{}", describe_versions(programs))]
    ConflictingResults {
        /// The run, such as `cluster.r=1 seed 4`.
        run: String,
        /// The versions of the program that made the known results and the new results.
        programs: [String; 2],
    },
}

/// Returns the end of an error message, naming both versions of the program. It is empty if the versions are the same.
fn describe_versions([first, second]: &[String; 2]) -> String {
    if first == second { String::new() } else { format!(", from ringside {first} and {second}") }
}

impl FinishedRuns {
    /// Adds the runs in the text of a shard file, which must include its header.
    ///
    /// Several shard files may be concatenated, and empty lines are skipped. A last line without a line feed is
    /// ignored, because its writer was interrupted.
    ///
    /// # Errors
    ///
    /// Names the invalid line: a missing header, a header of another sweep, a line that is neither a run nor a shard,
    /// a run that does not belong to the sweep, or a run that is already known with different results. No run is
    /// added in that case.
    pub fn add_shard_file(&mut self, sweep: &Sweep, text: &str) -> Result<(), ShardFileError> {
        let mut new_runs = Self::default();
        let complete_lines = text.rfind('\n').map_or("", |end| &text[..end]);
        // The most recent header line. It is empty until the first header has been read.
        let mut header = "";
        for (index, line) in complete_lines.lines().map(str::trim).enumerate() {
            let error = |reason| ShardFileError { line: index + 1, reason };
            if line.is_empty() {
                continue;
            }
            if !header.is_empty() && !Sweep::is_header(line) {
                self.read_line(sweep, header, line, &mut new_runs).map_err(error)?;
                continue;
            }
            // This line must be a header. Checking a header is slow, so skip the check for a header that is already
            // known.
            let is_known =
                [&*self, &new_runs].iter().any(|runs| runs.lines_by_header.contains_key(line));
            if line != sweep.header_line() && !is_known {
                check_header(sweep, line).map_err(error)?;
            }
            header = line;
        }
        for (header, mut lines) in new_runs.lines_by_header {
            self.lines_by_header.entry(header).or_default().append(&mut lines);
        }
        new_runs.shards.into_iter().for_each(|shard| {
            self.record_shard(shard);
        });
        Ok(())
    }

    /// Parses one line after a header, and adds it to `new_runs`.
    fn read_line(
        &self,
        sweep: &Sweep,
        header: &str,
        line: &str,
        new_runs: &mut Self,
    ) -> Result<(), ShardLineError> {
        let run = match serde_json::from_str(line).map_err(ShardLineError::Json)? {
            Line::Shard(shard) => {
                new_runs.record_shard(shard);
                return Ok(());
            }
            Line::Cell(run) => run,
        };
        let combination = run.combination;
        let seed = run.seed;
        let run_number = sweep
            .run_number(combination, seed)
            .ok_or(ShardLineError::UnknownRun { combination, seed })?;
        if sweep.has_prediction(run_number) != run.predicted.is_some() {
            return Err(ShardLineError::InvalidPrediction { run: sweep.describe_run(run_number) });
        }
        match self.header_and_line(run_number).or_else(|| new_runs.header_and_line(run_number)) {
            // A repeated run is accepted if its results are the same. The parsed runs are compared too, because
            // another version of the program may format the same results differently.
            Some((_, known_line))
                if known_line == line || parse_run(known_line).as_ref() == Some(&*run) =>
            {
                Ok(())
            }
            Some((other_header, _)) => Err(ShardLineError::ConflictingResults {
                run: sweep.describe_run(run_number),
                programs: [other_header, header].map(program_version_of),
            }),
            None => {
                let lines = new_runs.lines_by_header.entry(header.to_owned()).or_default();
                lines.insert(run_number, line.to_owned());
                Ok(())
            }
        }
    }

    /// Returns the header and the line of a run, or `None` if the run is not finished.
    fn header_and_line(&self, run_number: u64) -> Option<(&str, &str)> {
        self.lines_by_header
            .iter()
            .find_map(|(header, lines)| Some((&**header, &**lines.get(&run_number)?)))
    }

    /// Adds a run that this program has finished. Returns its line for the shard file, without a line feed.
    ///
    /// # Errors
    ///
    /// Fails only if the run cannot be serialised, which does not happen in practice.
    pub fn add(
        &mut self,
        sweep: &Sweep,
        run_number: u64,
        run: RunResult,
    ) -> serde_json::Result<&str> {
        let line = serde_json::to_string(&Line::Cell(Box::new(run)))?;
        let lines = self.lines_by_header.entry(sweep.header_line().to_owned()).or_default();
        Ok(lines.entry(run_number).insert_entry(line).into_mut())
    }

    /// Records that a shard was assigned to a process. Returns the shard's line for the shard file, without a line
    /// feed, or `None` if the shard was already recorded.
    pub fn record_shard(&mut self, shard: Shard) -> Option<String> {
        if self.shards.contains(&shard) {
            return None;
        }
        self.shards.push(shard);
        serde_json::to_string(&Line::Shard(shard)).ok()
    }

    /// Returns the number of finished runs.
    pub fn count(&self) -> u64 {
        self.lines_by_header.values().map(|lines| lines.len() as u64).sum()
    }

    /// Whether a run is finished.
    pub fn contains(&self, run_number: u64) -> bool {
        self.header_and_line(run_number).is_some()
    }

    /// Returns a run by its number, or `None` if the run is not finished.
    pub(super) fn get(&self, run_number: u64) -> Option<RunResult> {
        // Parsing succeeds, because every stored line was read or written as a run.
        parse_run(self.header_and_line(run_number)?.1)
    }

    /// Returns the versions of the program that made the runs.
    pub fn program_versions(&self) -> BTreeSet<String> {
        self.lines_by_header.keys().map(|header| program_version_of(header)).collect()
    }

    /// Lists the numbers of the runs that are not finished.
    pub fn missing_runs(&self, sweep: &Sweep) -> Vec<u64> {
        (0..sweep.run_count()).filter(|run_number| !self.contains(*run_number)).collect()
    }

    /// Lists the shards that contain the given runs. Returns `None` if no shard is recorded, or if the recorded shards
    /// disagree on the number of shards.
    pub fn shards_of(&self, run_numbers: &[u64]) -> Option<Vec<Shard>> {
        let first = *self.shards.first()?;
        let have_same_count = self.shards.iter().all(|shard| shard.count == first.count);
        let mut shards: Vec<Shard> =
            run_numbers.iter().map(|run_number| first.shard_of(*run_number)).collect();
        shards.sort_unstable();
        shards.dedup();
        have_same_count.then_some(shards)
    }

    /// Returns the text of a single shard file with all finished runs. For each version of the program, the text has a
    /// header and then that version's runs, sorted by number.
    pub fn text(&self, sweep: &Sweep) -> String {
        let mut shards = self.shards.clone();
        shards.sort_unstable();
        let shard_lines =
            shards.into_iter().filter_map(|shard| serde_json::to_string(&Line::Shard(shard)).ok());
        let mut lines: Vec<String> = Vec::new();
        for (header, run_lines) in &self.lines_by_header {
            lines.push(header.clone());
            lines.extend(run_lines.values().cloned());
        }
        if lines.is_empty() {
            lines.push(sweep.header_line().to_owned());
        }
        // The shard lines go directly after the first header.
        lines.splice(1..1, shard_lines);
        lines.push(String::new());
        lines.join("\n")
    }
}

/// Parses the line of a run.
fn parse_run(line: &str) -> Option<RunResult> {
    match serde_json::from_str(line) {
        Ok(Line::Cell(run)) => Some(*run),
        _ => None,
    }
}

/// Returns the version of the program that a header names.
fn program_version_of(header: &str) -> String {
    // Parsing succeeds, because every stored header was read or written as a header.
    serde_json::from_str::<SweepHeader>(header).map_or_default(|header| header.program)
}

/// Checks that a line is the header of a sweep with the same runs.
fn check_header(sweep: &Sweep, line: &str) -> Result<(), ShardLineError> {
    let other = Sweep::from_header_line(line).map_err(ShardLineError::Header)?;
    match sweep.differing_input(&other) {
        Some(input) => Err(ShardLineError::OtherSweep { input }),
        None => Ok(()),
    }
}
