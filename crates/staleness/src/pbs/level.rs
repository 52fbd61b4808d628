//! Consistency levels, as Cassandra names them.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// A consistency level: the replicas that an operation waits for. A data centre is a region of a
/// [`Layout`](super::Layout), and the local data centre is the coordinator's.
///
/// A write is sent to all N replicas at every level. A read at a local level is sent only to the local replicas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum Level {
    /// One replica, in any data centre.
    One,
    /// More than half of the N replicas, in any data centres.
    Quorum,
    /// All N replicas.
    All,
    /// One replica in the local data centre.
    LocalOne,
    /// More than half of the replicas in the local data centre.
    LocalQuorum,
    /// More than half of the replicas in each data centre that has replicas.
    EachQuorum,
}

/// The consistency levels of reads and of writes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Levels {
    /// The level of reads, or `None` if a read takes any R answers.
    pub read: Option<Level>,
    /// The level of writes, or `None` if a write waits for any W acknowledgements.
    pub write: Option<Level>,
}

/// The error for an unknown consistency level name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "{name:?} is not a consistency level; the levels are {names}",
    name = .0,
    names = Level::LEVELS.map(Level::name).join(", ")
)]
pub struct UnknownLevel(String);

impl FromStr for Level {
    type Err = UnknownLevel;

    /// Finds a level by its name, regardless of case.
    fn from_str(name: &str) -> Result<Self, UnknownLevel> {
        let found = Self::LEVELS.into_iter().find(|level| level.name().eq_ignore_ascii_case(name));
        found.ok_or_else(|| UnknownLevel(name.chars().take(40).collect()))
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// A key's replicas grouped by region, as seen by one coordinator. Each set is a bit mask with one bit for each
/// replica.
#[derive(Clone, Copy, Debug)]
pub(super) struct ReplicaSets<'layout> {
    /// The replicas in the coordinator's region.
    pub(super) local: u64,
    /// The replicas in each region that has replicas.
    pub(super) by_region: &'layout [u64],
}

impl Level {
    /// All levels, starting with the levels that ignore data centres.
    pub const LEVELS: [Self; 6] =
        [Self::One, Self::Quorum, Self::All, Self::LocalOne, Self::LocalQuorum, Self::EachQuorum];

    /// Returns Cassandra's name for the level.
    pub const fn name(self) -> &'static str {
        match self {
            Self::One => "ONE",
            Self::Quorum => "QUORUM",
            Self::All => "ALL",
            Self::LocalOne => "LOCAL_ONE",
            Self::LocalQuorum => "LOCAL_QUORUM",
            Self::EachQuorum => "EACH_QUORUM",
        }
    }

    /// Returns the number of answers that the level needs from N replicas, or `None` if it counts by data
    /// centre.
    pub const fn count(self, n: u16) -> Option<u16> {
        match self {
            Self::One => Some(1),
            Self::Quorum => Some(n / 2 + 1),
            Self::All => Some(n),
            Self::LocalOne | Self::LocalQuorum | Self::EachQuorum => None,
        }
    }
}

/// The answers that an operation waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Needed {
    /// This number of answers from any replicas.
    Any(u16),
    /// One answer from the coordinator's region.
    LocalOne,
    /// A majority of the replicas in the coordinator's region.
    LocalQuorum,
    /// A majority of the replicas in each region.
    EachQuorum,
}

impl Needed {
    /// Returns the answers that `level` requires. `count` is used if there is no level, or if the level ignores data
    /// centres.
    pub(super) const fn new(level: Option<Level>, count: u16) -> Self {
        match level {
            None | Some(Level::One | Level::Quorum | Level::All) => Self::Any(count),
            Some(Level::LocalOne) => Self::LocalOne,
            Some(Level::LocalQuorum) => Self::LocalQuorum,
            Some(Level::EachQuorum) => Self::EachQuorum,
        }
    }

    /// Whether only the replicas in the coordinator's region count.
    pub(super) const fn is_local(self) -> bool {
        matches!(self, Self::LocalOne | Self::LocalQuorum)
    }

    /// Returns the replicas whose answers count.
    pub(super) fn counted(self, replicas: ReplicaSets<'_>) -> u64 {
        let all = || replicas.by_region.iter().fold(0, |all, region| all | region);
        if self.is_local() { replicas.local } else { all() }
    }

    /// Whether answers from the replicas in the bit mask `answered` are enough.
    pub(super) fn is_met(self, answered: u64, replicas: ReplicaSets<'_>) -> bool {
        let has_majority = |set: u64| 2 * (answered & set).count_ones() > set.count_ones();
        match self {
            Self::Any(count) => answered.count_ones() >= u32::from(count),
            Self::LocalOne => answered & replicas.local != 0,
            Self::LocalQuorum => has_majority(replicas.local),
            Self::EachQuorum => replicas.by_region.iter().all(|&region| has_majority(region)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn levels_have_cassandras_names() {
        for level in Level::LEVELS {
            assert_eq!(level.to_string().to_lowercase().parse(), Ok(level));
            let json = serde_json::to_string(&level).expect("plain data");
            assert_eq!(json, format!("\"{level}\""));
        }
        let error = "TWO".parse::<Level>().expect_err("no level").to_string();
        let names = "ONE, QUORUM, ALL, LOCAL_ONE, LOCAL_QUORUM, EACH_QUORUM";
        assert_eq!(error, format!("\"TWO\" is not a consistency level; the levels are {names}"));
    }

    /// Three replicas in the local data centre, and two in another.
    #[test]
    fn each_level_needs_its_own_replicas() {
        let replicas = ReplicaSets { local: 0b00111, by_region: &[0b00111, 0b11000] };
        let needed = |level: Level| Needed::new(Some(level), level.count(5).unwrap_or(0));
        let met = |answered| Level::LEVELS.map(|level| needed(level).is_met(answered, replicas));
        assert_eq!(met(0b00000), [false; 6]);
        assert_eq!(met(0b01000), [true, false, false, false, false, false]);
        assert_eq!(met(0b00001), [true, false, false, true, false, false]);
        assert_eq!(met(0b00101), [true, false, false, true, true, false]);
        assert_eq!(met(0b01101), [true, true, false, true, true, false]);
        assert_eq!(met(0b11001), [true, true, false, true, false, false]);
        assert_eq!(met(0b11101), [true, true, false, true, true, true]);
        assert_eq!(met(0b11111), [true; 6]);
    }
}
