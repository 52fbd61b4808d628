//! The rows of the table of N, R and W.

use ringside_lab::frame::Frame;
use ringside_lab::guarantees::Tolerance;
use ringside_lab::{Command, Lab, Scenario};
use ringside_store::{Level, Levels, Operation, Placement, Quorum};
use serde::{Deserialize, Serialize};

/// Returns the consistency levels that stores have names for, with their sizes among `n` replicas.
const fn levels(n: u16) -> [(Level, u16); 3] {
    [(Level::One, 1), (Level::Quorum, n / 2 + 1), (Level::All, n)]
}

/// The largest N for which every pair with R + W = N + 1 is compared.
const MAX_N_FOR_TIGHT_PAIRS: u16 = 7;

/// Lists the rows for the N in force: each pair of levels, those that just overlap, and the R and W in force.
fn quorums_to_compare(in_force: Quorum) -> Vec<Quorum> {
    let n = in_force.n();
    let pairs = (1..=n).flat_map(|r| (1..=n).filter_map(move |w| Quorum::new(n, r, w).ok()));
    let is_tight = |row: &Quorum| n <= MAX_N_FOR_TIGHT_PAIRS && row.overlap() == 1;
    pairs.filter(|row| *row == in_force || is_tight(row) || level_names(*row).is_some()).collect()
}

/// Names the levels of reads and writes, such as `ONE / QUORUM`, or returns `None` if R or W is no level.
fn level_names(quorum: Quorum) -> Option<String> {
    Some(format!(
        "{} / {}",
        level_name(quorum.n(), quorum.r())?,
        level_name(quorum.n(), quorum.w())?
    ))
}

/// Returns ONE, QUORUM or ALL if that level needs this many of `n` replicas.
pub fn level_name(n: u16, size: u16) -> Option<&'static str> {
    levels(n).into_iter().find(|level| level.1 == size).map(|level| level.0.name())
}

/// The levels for reads and writes that are compared if there are several data centres.
const LEVELS_WITH_CENTRES: [[Level; 2]; 8] = [
    [Level::One, Level::One],
    [Level::LocalOne, Level::LocalOne],
    [Level::LocalOne, Level::LocalQuorum],
    [Level::LocalQuorum, Level::LocalQuorum],
    [Level::LocalQuorum, Level::EachQuorum],
    [Level::Quorum, Level::Quorum],
    [Level::One, Level::All],
    [Level::All, Level::One],
];

/// A row of Compare.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuorumChoice {
    /// N, with the numbers of answers that reads and writes need.
    pub quorum: Quorum,
    /// The consistency levels, which may say where those answers must come from.
    pub levels: Levels,
}

impl QuorumChoice {
    /// Returns the choice that is in force.
    pub const fn of(frame: &Frame) -> Self {
        Self { quorum: frame.quorum, levels: frame.levels }
    }

    /// Returns the choice that is in force in a run.
    pub const fn in_force(lab: &Lab) -> Self {
        Self { quorum: lab.cluster().quorum(), levels: lab.cluster().levels() }
    }

    /// Lets a scenario start with this choice.
    pub const fn apply_to(self, scenario: &mut Scenario) {
        let cluster = &mut scenario.cluster;
        cluster.r = self.quorum.r();
        cluster.w = self.quorum.w();
        cluster.read_level = self.levels.read;
        cluster.write_level = self.levels.write;
    }

    /// Names the choice in a sentence: `R 2, W 2`, `LOCAL_QUORUM`, or `ONE / ALL`.
    pub fn label(self) -> String {
        match self.levels.read {
            Some(level) if self.levels.write == Some(level) => level.name().to_owned(),
            _ => match self.name().filter(|_| self.levels != Levels::default()) {
                Some(levels) => levels,
                None => format!("R {}, W {}", self.quorum.r(), self.quorum.w()),
            },
        }
    }

    /// Lists the rows of Compare while this choice is in force. It is always one of them.
    pub fn rows(self, placement: Option<&Placement>) -> Vec<Self> {
        if placement.is_none_or(|placement| placement.replicas.len() == 1) {
            let row = |quorum| {
                if quorum == self.quorum {
                    self
                } else {
                    Self { quorum, levels: Levels::default() }
                }
            };
            return quorums_to_compare(self.quorum).into_iter().map(row).collect();
        }
        let mut rows = Vec::from(LEVELS_WITH_CENTRES.map(|[read, write]| {
            let levels = Levels { read: Some(read), write: Some(write) };
            Self { quorum: levels.sizes(self.quorum, placement), levels }
        }));
        if !rows.contains(&self) {
            rows.push(self);
        }
        rows
    }

    /// Names the levels of reads and writes, such as `LOCAL_QUORUM / EACH_QUORUM`, if there are any.
    pub fn name(self) -> Option<String> {
        if self.levels == Levels::default() {
            return level_names(self.quorum);
        }
        let name = |level: Option<Level>, size: u16| {
            level.map_or(size.to_string(), |level| level.name().to_owned())
        };
        Some(format!(
            "{} / {}",
            name(self.levels.read, self.quorum.r()),
            name(self.levels.write, self.quorum.w())
        ))
    }

    /// Returns the replicas that may fail while both reads and writes succeed.
    pub fn tolerance(self, placement: Option<&Placement>) -> Tolerance {
        let of = |operation| Tolerance::of(operation, self.quorum, self.levels, placement);
        of(Operation::Get).and(of(Operation::Put))
    }

    /// Returns the command that applies the choice.
    pub fn command(self) -> Command {
        if self.levels == Levels::default() {
            Command::Quorum { n: self.quorum.n(), r: self.quorum.r(), w: self.quorum.w() }
        } else {
            Command::Levels { read: self.levels.read, write: self.levels.write }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rows_follow_n_and_include_the_one_in_force() {
        for (n, r, w, count) in
            [(1, 1, 1, 1), (3, 1, 2, 9), (5, 3, 3, 11), (7, 4, 4, 13), (100, 2, 7, 10)]
        {
            let in_force = Quorum::new(n, r, w).expect("it is possible");
            let rows = quorums_to_compare(in_force);
            assert_eq!(rows.len(), count);
            assert!(rows.contains(&in_force) && rows.iter().all(|row| row.n() == n));
        }
    }
}
