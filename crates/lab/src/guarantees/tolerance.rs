//! How many replicas of a key may fail while requests still succeed under a strict quorum.

use std::fmt;

use ringside_language::text;
use ringside_store::{Level, Levels, Needed, Operation, Placement, Quorum};

/// A number of replicas that may fail, whichever they are and whichever data centre coordinates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tolerance {
    /// The number. One more failure can be too many.
    pub count: u16,
    /// Where the failures are counted.
    pub scope: FailureScope,
}

/// The replicas among which failures are counted, the narrowest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FailureScope {
    /// Those in the coordinator's data centre. All others may fail.
    LocalCentre,
    /// Those of each data centre by itself.
    EachCentre,
    /// All replicas together.
    Cluster,
}

impl Tolerance {
    /// Returns the tolerance of reads or of writes.
    pub fn of(
        operation: Operation,
        quorum: Quorum,
        levels: Levels,
        placement: Option<&Placement>,
    ) -> Self {
        if let Some(level) = levels.of(operation) {
            return Self::of_level(
                level,
                placement.map_or(&[quorum.n()][..], |placement| &placement.replicas),
            );
        }
        let needed = if operation == Operation::Get { quorum.r() } else { quorum.w() };
        Self { count: quorum.n() - needed, scope: FailureScope::Cluster }
    }

    /// Returns the tolerance of a level, given the number of replicas in each data centre.
    pub fn of_level(level: Level, replicas: &[u16]) -> Self {
        let spare = |centre: usize| match level.needed(replicas, centre as u16) {
            Needed::Any(needed) => replicas.iter().sum::<u16>() - needed,
            Needed::OfCentres(needed) => replicas[centre].saturating_sub(needed[centre]),
        };
        let scope = match level {
            _ if replicas.len() == 1 || !level.needs_centres() => FailureScope::Cluster,
            Level::EachQuorum => FailureScope::EachCentre,
            _ => FailureScope::LocalCentre,
        };
        Self { count: (0..replicas.len()).map(spare).min().unwrap_or_default(), scope }
    }

    /// Returns the failures that both kinds of request tolerate.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        Self { count: self.count.min(other.count), scope: self.scope.max(other.scope) }
    }
}

/// Writes the count with its scope: `1 in the local centre`.
impl fmt::Display for Tolerance {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let count = self.count;
        formatter.write_str(&match self.scope {
            FailureScope::LocalCentre => text!("{count} in the local centre"),
            FailureScope::EachCentre if count > 0 => text!("{count} in each centre"),
            _ => count.to_string(),
        })
    }
}
