//! Shard files: the finished cells of one shard of a sweep, line by line.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::cell::Cell;
use super::plan::{Header, Sweep};

/// One of several equal parts of a sweep, such as `2/4`: every fourth cell, from the second on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Shard {
    part: u32,
    of: u32,
}

impl Shard {
    /// Whether a cell belongs to this part.
    pub fn holds(self, cell: u64) -> bool {
        cell % u64::from(self.of) == u64::from(self.part) - 1
    }

    /// Returns the part to which a cell belongs, of the same number of parts.
    #[must_use]
    pub fn holding(self, cell: u64) -> Self {
        // The remainder fits, because the divisor has 32 bits.
        Self { part: (cell % u64::from(self.of)) as u32 + 1, of: self.of }
    }
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let numbers = text
            .split_once('/')
            .and_then(|(part, of)| Some((part.trim().parse().ok()?, of.trim().parse().ok()?)));
        match numbers {
            None => Err("write the shard's number and the number of shards, such as 1/4".into()),
            Some((_, 0)) => Err("there must be at least one shard".into()),
            Some((part, of)) if part == 0 || part > of => {
                Err(format!("the shards are 1/{of} to {of}/{of}"))
            }
            Some((part, of)) => Ok(Self { part, of }),
        }
    }
}

impl TryFrom<String> for Shard {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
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
        write!(f, "{}/{}", self.part, self.of)
    }
}

/// A line of a part file after the first one.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Line {
    /// A part that the writer of the file was assigned.
    Shard(Shard),
    /// A finished cell.
    Cell(Box<Cell>),
}

/// Finished cells of one sweep, each as its line in a part file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cells {
    /// The lines by the numbers of their cells, under the header of the program that made them.
    lines: BTreeMap<String, BTreeMap<u64, String>>,
    shards: Vec<Shard>,
}

/// The reason why a part file can't be read. The cells read before are unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {reason}")]
pub struct PartError {
    /// The line at fault, from 1 on.
    pub line: usize,
    /// The reason, as a clause.
    pub reason: String,
}

impl Cells {
    /// Adds the cells of a part file from its text, header included.
    ///
    /// Several part files may be concatenated in one text, and empty lines are skipped. A last line without a line feed is
    /// ignored: its writer was stopped before the end of the line.
    ///
    /// # Errors
    ///
    /// The line at fault: a missing header or one of another sweep, a line that is neither a cell nor a part,
    /// a cell that does not belong to the sweep, or a cell that is already known with other results. No cell
    /// of the text is added then.
    pub fn read(&mut self, sweep: &Sweep, text: &str) -> Result<(), PartError> {
        let mut new = Self::default();
        let whole = text.rfind('\n').map_or("", |end| &text[..end]);
        let mut header = "";
        for (index, line) in whole.lines().map(str::trim).enumerate() {
            let error = |reason| PartError { line: index + 1, reason };
            if line.is_empty() {
                continue;
            }
            if !header.is_empty() && !Sweep::is_header(line) {
                self.take(sweep, header, line, &mut new).map_err(error)?;
                continue;
            }
            let is_known = [&*self, &new].iter().any(|cells| cells.lines.contains_key(line));
            if line != sweep.header() && !is_known {
                check_header(sweep, line).map_err(error)?;
            }
            header = line;
        }
        for (header, mut lines) in new.lines {
            self.lines.entry(header).or_default().append(&mut lines);
        }
        new.shards.into_iter().for_each(|shard| {
            self.note(shard);
        });
        Ok(())
    }

    /// Parses one line after a header, and adds it to `new`.
    fn take(&self, sweep: &Sweep, header: &str, line: &str, new: &mut Self) -> Result<(), String> {
        let cell = match serde_json::from_str(line).map_err(|error| error.to_string())? {
            Line::Shard(shard) => {
                new.note(shard);
                return Ok(());
            }
            Line::Cell(cell) => cell,
        };
        let (combination, seed) = (cell.combination, cell.seed);
        let number = sweep.number(combination, seed).ok_or_else(|| {
            format!("combination {combination} with seed {seed} does not belong to this sweep")
        })?;
        if sweep.predicts(number) != cell.predicted.is_some() {
            return Err(format!("{}: its prediction is invalid", sweep.words(number)));
        }
        match self.find(number).or_else(|| new.find(number)) {
            // Another version of the program may write the same results in another way.
            Some((_, known)) if known == line || parse(known).as_ref() == Some(&*cell) => Ok(()),
            Some((other, _)) => {
                let of = match [other, header].map(program_of) {
                    [one, two] if one != two => format!(", from ringside {one} and {two}"),
                    _ => String::new(),
                };
                Err(format!("{} appears twice, with different results{of}", sweep.words(number)))
            }
            None => {
                let lines = new.lines.entry(header.to_owned()).or_default();
                lines.insert(number, line.to_owned());
                Ok(())
            }
        }
    }

    /// Returns the line of a cell and the header above it, or `None` if the cell is not finished.
    fn find(&self, number: u64) -> Option<(&str, &str)> {
        self.lines.iter().find_map(|(header, lines)| Some((&**header, &**lines.get(&number)?)))
    }

    /// Adds a cell that the sweep's own program has finished. Returns its line for the part file, without a line feed.
    ///
    /// # Errors
    ///
    /// None in practice: a count would have to be above 2^63.
    pub fn add(&mut self, sweep: &Sweep, number: u64, cell: Cell) -> Result<&str, String> {
        let line = serde_json::to_string(&Line::Cell(Box::new(cell)));
        let line = line.map_err(|error| error.to_string())?;
        let lines = self.lines.entry(sweep.header().to_owned()).or_default();
        Ok(lines.entry(number).insert_entry(line).into_mut())
    }

    /// Notes an assigned part. Returns its line for the part file, without a line feed, or `None` if the part
    /// is already noted.
    pub fn note(&mut self, shard: Shard) -> Option<String> {
        if self.shards.contains(&shard) {
            return None;
        }
        self.shards.push(shard);
        serde_json::to_string(&Line::Shard(shard)).ok()
    }

    /// Returns the number of finished cells.
    pub fn count(&self) -> u64 {
        self.lines.values().map(|lines| lines.len() as u64).sum()
    }

    /// Whether a cell is finished.
    pub fn has(&self, number: u64) -> bool {
        self.find(number).is_some()
    }

    /// Returns a cell by its number, or `None` if the cell is not finished.
    pub(super) fn get(&self, number: u64) -> Option<Cell> {
        // Each line was read or written as a cell before.
        parse(self.find(number)?.1)
    }

    /// Returns the versions of the program that made the cells.
    pub fn programs(&self) -> BTreeSet<String> {
        self.lines.keys().map(|header| program_of(header)).collect()
    }

    /// Lists the numbers of the cells that are not finished.
    pub fn missing(&self, sweep: &Sweep) -> Vec<u64> {
        (0..sweep.cells()).filter(|number| !self.has(*number)).collect()
    }

    /// Lists the parts to which the given cells belong, or returns `None` if no part is noted or the noted
    /// parts are not all of the same number of parts.
    pub fn shards_of(&self, cells: &[u64]) -> Option<Vec<Shard>> {
        let one = *self.shards.first()?;
        let is_one = self.shards.iter().all(|shard| shard.of == one.of);
        let mut holding: Vec<Shard> = cells.iter().map(|cell| one.holding(*cell)).collect();
        holding.sort_unstable();
        holding.dedup();
        is_one.then_some(holding)
    }

    /// Returns the text of one part file with all finished cells, in the order of their numbers below the header of each
    /// program.
    pub fn text(&self, sweep: &Sweep) -> String {
        let mut shards = self.shards.clone();
        shards.sort_unstable();
        let shards =
            shards.into_iter().filter_map(|it| serde_json::to_string(&Line::Shard(it)).ok());
        let mut lines: Vec<String> = Vec::new();
        for (header, cells) in &self.lines {
            lines.push(header.clone());
            lines.extend(cells.values().cloned());
        }
        if lines.is_empty() {
            lines.push(sweep.header().to_owned());
        }
        lines.splice(1..1, shards);
        lines.push(String::new());
        lines.join("\n")
    }
}

/// Parses the line of a cell.
fn parse(line: &str) -> Option<Cell> {
    match serde_json::from_str(line) {
        Ok(Line::Cell(cell)) => Some(*cell),
        _ => None,
    }
}

/// Returns the version of the program that a header names.
fn program_of(header: &str) -> String {
    // Each header was read or written as one before.
    serde_json::from_str::<Header>(header).map(|header| header.program).unwrap_or_default()
}

/// Checks that a line is the header of a sweep with the same runs, or returns the reason why not, as a clause.
fn check_header(sweep: &Sweep, line: &str) -> Result<(), String> {
    let other = Sweep::from_header(line)?;
    match sweep.difference(&other) {
        Some(what) => Err(format!("it belongs to another sweep: {what} differs")),
        None => Ok(()),
    }
}
