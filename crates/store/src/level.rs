//! Consistency levels, with Cassandra's names.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{Needed, Operation, Placement, Quorum};

/// A consistency level: how many replicas must answer, and in which data centres.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum Level {
    /// One replica of any data centre.
    One,
    /// A majority of all replicas.
    Quorum,
    /// All replicas.
    All,
    /// One replica of the coordinator's data centre.
    LocalOne,
    /// A majority of the replicas of the coordinator's data centre.
    LocalQuorum,
    /// A majority of the replicas of each data centre.
    EachQuorum,
}

/// The consistency levels of a cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Levels {
    /// The level of reads, or `None` if a read needs any R replicas.
    pub read: Option<Level>,
    /// The level of writes, or `None` if a write needs any W replicas.
    pub write: Option<Level>,
}

impl Level {
    /// All levels.
    pub const ALL: [Self; 6] =
        [Self::One, Self::Quorum, Self::All, Self::LocalOne, Self::LocalQuorum, Self::EachQuorum];

    /// Returns the name, as in Cassandra and in files.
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

    /// Whether only replicas of the coordinator's data centre count.
    pub const fn is_local(self) -> bool {
        matches!(self, Self::LocalOne | Self::LocalQuorum)
    }

    /// Whether the level means nothing without data centres.
    pub const fn needs_centres(self) -> bool {
        self.is_local() || matches!(self, Self::EachQuorum)
    }

    /// Returns the answers that an operation needs. `replicas` are those of each data centre, and
    /// `local` is the number of the coordinator's.
    pub fn needed(self, replicas: &[u16], local: u16) -> Needed {
        let all = || replicas.iter().copied().fold(0, u16::saturating_add);
        let of_centres = |needed: &dyn Fn(u16, u16) -> u16| {
            let needed = (0..).zip(replicas).map(|(centre, &replicas)| needed(centre, replicas));
            Needed::of_centres(needed.collect())
        };
        match self {
            Self::One => Needed::Any(1),
            Self::Quorum => Needed::Any(majority(all())),
            Self::All => Needed::Any(all()),
            Self::LocalOne => of_centres(&|centre, _| u16::from(centre == local)),
            Self::LocalQuorum => {
                of_centres(&|centre, replicas| if centre == local { majority(replicas) } else { 0 })
            }
            Self::EachQuorum => of_centres(&|_, replicas| majority(replicas)),
        }
    }
}

const fn majority(replicas: u16) -> u16 {
    replicas / 2 + 1
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl Levels {
    /// Returns the level of an operation, or `None` if it has none.
    pub const fn of(self, operation: Operation) -> Option<Level> {
        match operation {
            Operation::Get => self.read,
            _ => self.write,
        }
    }

    /// Returns N with the R and W that the levels need: where they need less in one data centre than
    /// in another, the least. Without a level, R or W stays.
    #[must_use]
    pub fn sizes(self, quorum: Quorum, placement: Option<&Placement>) -> Quorum {
        let centres = placement.map_or(1, |placement| placement.replicas.len() as u16);
        let least = |operation| {
            let needed = |local| self.needed(operation, quorum, placement, local).total();
            (0..centres).map(needed).min().unwrap_or_default()
        };
        Quorum::new(quorum.n(), least(Operation::Get), least(Operation::Put)).unwrap_or(quorum)
    }

    /// Returns the answers that an operation needs if a node of the data centre `local` coordinates it.
    pub fn needed(
        self,
        operation: Operation,
        quorum: Quorum,
        placement: Option<&Placement>,
        local: u16,
    ) -> Needed {
        let alone = [quorum.n()];
        let replicas = placement.map_or(&alone[..], |placement| &placement.replicas);
        match (self.of(operation), operation) {
            (Some(level), _) => level.needed(replicas, local),
            (None, Operation::Get) => Needed::Any(quorum.r()),
            (None, _) => Needed::Any(quorum.w()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Two data centres of three and five replicas; the coordinator is in the second.
    #[test]
    fn each_level_needs_what_cassandra_needs() {
        let of_centres = |needed: [u16; 2]| Needed::of_centres(needed.to_vec());
        let expected = [
            (Level::One, Needed::Any(1)),
            (Level::Quorum, Needed::Any(5)),
            (Level::All, Needed::Any(8)),
            (Level::LocalOne, of_centres([0, 1])),
            (Level::LocalQuorum, of_centres([0, 3])),
            (Level::EachQuorum, of_centres([2, 3])),
        ];
        assert_eq!(expected.each_ref().map(|(level, _)| *level), Level::ALL);
        for (level, needed) in expected {
            assert_eq!(level.needed(&[3, 5], 1), needed, "{level}");
        }
    }

    #[test]
    fn the_sizes_are_the_least_that_a_level_needs_anywhere() {
        let quorum = Quorum::new(8, 7, 8).expect("valid sizes");
        let placement = Placement { replicas: vec![5, 3], racks: Vec::new() };
        let levels = Levels { read: Some(Level::LocalQuorum), write: Some(Level::EachQuorum) };
        assert_eq!(Ok(levels.sizes(quorum, Some(&placement))), Quorum::new(8, 2, 5));
        let levels = Levels { read: None, write: Some(Level::Quorum) };
        assert_eq!(Ok(levels.sizes(quorum, None)), Quorum::new(8, 7, 5));
    }
}
