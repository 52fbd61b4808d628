//! Reads and writes shard files, which hold the results of a sweep.
//!
//! A sweep runs a scenario with many combinations of settings and many seeds. A *cell* is one combination with one
//! seed, and a [`RunResult`] is the result of running a cell. The cells are numbered from zero. A *shard* is the subset
//! of the cells that one process runs.
//!
//! A shard file has one JSON value per line. It begins with a *header*, which records the sweep's inputs and the
//! version of the program. Each later line is a finished cell, another header, or the name of a shard (such as `2/4`)
//! that was assigned to the process that wrote the file.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::cell::RunResult;
use super::plan::{HeaderError, Sweep, SweepHeader};

/// One of several equal shares of a sweep's cells. For example, `2/4` is every fourth cell, starting with the second.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Shard {
    number: u32,
    count: u32,
}

impl Shard {
    /// Whether a cell belongs to this shard.
    pub fn contains(self, cell_number: u64) -> bool {
        cell_number % u64::from(self.count) == u64::from(self.number) - 1
    }

    /// Returns the shard that contains a cell, if the sweep is divided into `self.count` shards.
    #[must_use]
    pub fn shard_of(self, cell_number: u64) -> Self {
        // The cast loses nothing, because the remainder is less than `count`, which is a `u32`.
        Self { number: (cell_number % u64::from(self.count)) as u32 + 1, count: self.count }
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
    /// A finished cell.
    Cell(Box<RunResult>),
}

/// The finished cells of one sweep, each stored as its line in a shard file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FinishedCells {
    /// Maps each header line to the cells that followed that header. The inner map goes from a cell's number to its
    /// line. There are several headers if different versions of the program ran the cells.
    lines_by_header: BTreeMap<String, BTreeMap<u64, String>>,
    /// The shards that were assigned to the processes that ran the cells. These shards may be unfinished.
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
    /// The line is neither a cell nor a shard.
    #[error(transparent)]
    Json(serde_json::Error),
    /// The sweep has no such cell.
    #[error("combination {combination} with seed {seed} does not belong to this sweep")]
    UnknownCell {
        /// The number of the cell's combination.
        combination: u32,
        /// The cell's seed.
        seed: u64,
    },
    /// The cell has a PBS prediction that it should not have, or lacks one that it should have. Exactly one cell of
    /// each combination must hold the prediction for that combination.
    #[error("{cell}: its prediction is invalid")]
    InvalidPrediction {
        /// The cell, such as `cluster.r=1 seed 4`.
        cell: String,
    },
    /// The cell is already known with different results.
    #[error("{cell} appears twice, with different results{}", describe_versions(programs))]
    ConflictingResults {
        /// The cell, such as `cluster.r=1 seed 4`.
        cell: String,
        /// The versions of the program that made the known results and the new results.
        programs: [String; 2],
    },
}

/// Returns the end of an error message, naming both versions of the program. It is empty if the versions are the same.
fn describe_versions([first, second]: &[String; 2]) -> String {
    if first == second { String::new() } else { format!(", from ringside {first} and {second}") }
}

impl FinishedCells {
    /// Adds the cells in the text of a shard file, which must include its header.
    ///
    /// Several shard files may be concatenated, and empty lines are skipped. A last line without a line feed is
    /// ignored, because its writer was interrupted.
    ///
    /// # Errors
    ///
    /// Names the invalid line: a missing header, a header of another sweep, a line that is neither a cell nor a shard,
    /// a cell that does not belong to the sweep, or a cell that is already known with different results. No cell is
    /// added in that case.
    pub fn add_shard_file(&mut self, sweep: &Sweep, text: &str) -> Result<(), ShardFileError> {
        let mut new_cells = Self::default();
        let complete_lines = text.rfind('\n').map_or("", |end| &text[..end]);
        // The most recent header line. It is empty until the first header has been read.
        let mut header = "";
        for (index, line) in complete_lines.lines().map(str::trim).enumerate() {
            let error = |reason| ShardFileError { line: index + 1, reason };
            if line.is_empty() {
                continue;
            }
            if !header.is_empty() && !Sweep::is_header(line) {
                self.read_line(sweep, header, line, &mut new_cells).map_err(error)?;
                continue;
            }
            // This line must be a header. Checking a header is slow, so skip the check for a header that is already
            // known.
            let is_known =
                [&*self, &new_cells].iter().any(|cells| cells.lines_by_header.contains_key(line));
            if line != sweep.header_line() && !is_known {
                check_header(sweep, line).map_err(error)?;
            }
            header = line;
        }
        for (header, mut lines) in new_cells.lines_by_header {
            self.lines_by_header.entry(header).or_default().append(&mut lines);
        }
        new_cells.shards.into_iter().for_each(|shard| {
            self.record_shard(shard);
        });
        Ok(())
    }

    /// Parses one line after a header, and adds it to `new_cells`.
    fn read_line(
        &self,
        sweep: &Sweep,
        header: &str,
        line: &str,
        new_cells: &mut Self,
    ) -> Result<(), ShardLineError> {
        let cell = match serde_json::from_str(line).map_err(ShardLineError::Json)? {
            Line::Shard(shard) => {
                new_cells.record_shard(shard);
                return Ok(());
            }
            Line::Cell(cell) => cell,
        };
        let combination = cell.combination;
        let seed = cell.seed;
        let cell_number = sweep
            .cell_number(combination, seed)
            .ok_or(ShardLineError::UnknownCell { combination, seed })?;
        if sweep.has_prediction(cell_number) != cell.predicted.is_some() {
            return Err(ShardLineError::InvalidPrediction {
                cell: sweep.describe_cell(cell_number),
            });
        }
        match self.header_and_line(cell_number).or_else(|| new_cells.header_and_line(cell_number)) {
            // A repeated cell is accepted if its results are the same. The parsed cells are compared too, because
            // another version of the program may format the same results differently.
            Some((_, known_line))
                if known_line == line || parse_cell(known_line).as_ref() == Some(&*cell) =>
            {
                Ok(())
            }
            Some((other_header, _)) => Err(ShardLineError::ConflictingResults {
                cell: sweep.describe_cell(cell_number),
                programs: [other_header, header].map(program_version_of),
            }),
            None => {
                let lines = new_cells.lines_by_header.entry(header.to_owned()).or_default();
                lines.insert(cell_number, line.to_owned());
                Ok(())
            }
        }
    }

    /// Returns the header and the line of a cell, or `None` if the cell is not finished.
    fn header_and_line(&self, cell_number: u64) -> Option<(&str, &str)> {
        self.lines_by_header
            .iter()
            .find_map(|(header, lines)| Some((&**header, &**lines.get(&cell_number)?)))
    }

    /// Adds a cell that this program has run. Returns its line for the shard file, without a line feed.
    ///
    /// # Errors
    ///
    /// Fails only if the cell cannot be serialised, which does not happen in practice.
    pub fn add(
        &mut self,
        sweep: &Sweep,
        cell_number: u64,
        cell: RunResult,
    ) -> serde_json::Result<&str> {
        let line = serde_json::to_string(&Line::Cell(Box::new(cell)))?;
        let lines = self.lines_by_header.entry(sweep.header_line().to_owned()).or_default();
        Ok(lines.entry(cell_number).insert_entry(line).into_mut())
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

    /// Returns the number of finished cells.
    pub fn count(&self) -> u64 {
        self.lines_by_header.values().map(|lines| lines.len() as u64).sum()
    }

    /// Whether a cell is finished.
    pub fn contains(&self, cell_number: u64) -> bool {
        self.header_and_line(cell_number).is_some()
    }

    /// Returns a cell by its number, or `None` if the cell is not finished.
    pub(super) fn get(&self, cell_number: u64) -> Option<RunResult> {
        // Parsing succeeds, because every stored line was read or written as a cell.
        parse_cell(self.header_and_line(cell_number)?.1)
    }

    /// Returns the versions of the program that made the cells.
    pub fn program_versions(&self) -> BTreeSet<String> {
        self.lines_by_header.keys().map(|header| program_version_of(header)).collect()
    }

    /// Lists the numbers of the cells that are not finished.
    pub fn missing_cells(&self, sweep: &Sweep) -> Vec<u64> {
        (0..sweep.cell_count()).filter(|cell_number| !self.contains(*cell_number)).collect()
    }

    /// Lists the shards that contain the given cells. Returns `None` if no shard is recorded, or if the recorded shards
    /// disagree on the number of shards.
    pub fn shards_of(&self, cell_numbers: &[u64]) -> Option<Vec<Shard>> {
        let first = *self.shards.first()?;
        let have_same_count = self.shards.iter().all(|shard| shard.count == first.count);
        let mut shards: Vec<Shard> =
            cell_numbers.iter().map(|cell_number| first.shard_of(*cell_number)).collect();
        shards.sort_unstable();
        shards.dedup();
        have_same_count.then_some(shards)
    }

    /// Returns the text of a single shard file with all finished cells. For each version of the program, the text has a
    /// header and then that version's cells, sorted by number.
    pub fn text(&self, sweep: &Sweep) -> String {
        let mut shards = self.shards.clone();
        shards.sort_unstable();
        let shard_lines =
            shards.into_iter().filter_map(|shard| serde_json::to_string(&Line::Shard(shard)).ok());
        let mut lines: Vec<String> = Vec::new();
        for (header, cell_lines) in &self.lines_by_header {
            lines.push(header.clone());
            lines.extend(cell_lines.values().cloned());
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

/// Parses the line of a cell.
fn parse_cell(line: &str) -> Option<RunResult> {
    match serde_json::from_str(line) {
        Ok(Line::Cell(cell)) => Some(*cell),
        _ => None,
    }
}

/// Returns the version of the program that a header names.
fn program_version_of(header: &str) -> String {
    // Parsing succeeds, because every stored header was read or written as a header.
    serde_json::from_str::<SweepHeader>(header).map(|header| header.program).unwrap_or_default()
}

/// Checks that a line is the header of a sweep with the same runs.
fn check_header(sweep: &Sweep, line: &str) -> Result<(), ShardLineError> {
    let other = Sweep::from_header_line(line).map_err(ShardLineError::Header)?;
    match sweep.differing_input(&other) {
        Some(input) => Err(ShardLineError::OtherSweep { input }),
        None => Ok(()),
    }
}
