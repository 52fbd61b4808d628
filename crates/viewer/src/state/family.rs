//! Families of messages, shown and hidden in the legend.

use ringside_language::text;

/// A family of messages: those of one conversation. A family has one colour, and is shown or hidden as a
/// whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Family {
    /// Requests of clients and their replies.
    Client,
    /// Writes to replicas and their acknowledgements.
    Write,
    /// Reads of versions or digests, and their answers.
    Read,
    /// Read repair.
    Repair,
    /// Hinted handoff.
    Hints,
    /// Gossip.
    Gossip,
    /// Merkle anti-entropy.
    Merkle,
    /// Streams of keys that move because nodes join or leave.
    Streams,
}

impl Family {
    /// All families, in the order of the legend.
    pub const ALL: [Self; 8] = [
        Self::Client,
        Self::Write,
        Self::Read,
        Self::Repair,
        Self::Hints,
        Self::Gossip,
        Self::Merkle,
        Self::Streams,
    ];

    /// Returns the family's name in the legend.
    pub fn name(self) -> &'static str {
        match self {
            Self::Client => text!("client"),
            Self::Write => text!("write" in "legend"),
            Self::Read => text!("read" in "legend"),
            Self::Repair => text!("repair"),
            Self::Hints => text!("hints"),
            Self::Gossip => text!("gossip"),
            Self::Merkle => text!("Merkle"),
            Self::Streams => text!("streams"),
        }
    }
}

/// A set of families of messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FamilySet(u8);

impl FamilySet {
    /// Whether a family is in the set.
    pub const fn contains(self, family: Family) -> bool {
        self.0 & Self::bit(family) != 0
    }

    /// Returns the set with a family added, or removed if it was there.
    #[must_use]
    pub const fn toggled(self, family: Family) -> Self {
        Self(self.0 ^ Self::bit(family))
    }

    const fn bit(family: Family) -> u8 {
        1 << family as u8
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn toggling_twice_changes_nothing() {
        let set = FamilySet::default().toggled(Family::Read);
        assert!(set.contains(Family::Read) && !set.contains(Family::Write));
        assert_eq!(set.toggled(Family::Read), FamilySet::default());
    }
}
