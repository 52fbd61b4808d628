//! Counts how often guarantees are given, because a table that gives none would pass all other checks.

use ringside_lab::Lab;
use ringside_lab::guarantees::Invariant;

use super::checkers::unguaranteed_invariants;

/// A guarantee must be in force for at least one seed in this many.
const RAREST: u64 = 10;

/// For each guarantee, the number of runs in which it was in force.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InForceCounts([u64; Invariant::ALL.len()]);

impl InForceCounts {
    /// Counts each guarantee that is in force now once.
    pub(super) fn of(lab: &Lab) -> Self {
        let unguaranteed = unguaranteed_invariants(lab);
        Self(Invariant::ALL.map(|invariant| u64::from(!unguaranteed.contains(&invariant))))
    }

    /// Adds the counts of another run.
    pub fn add(&mut self, other: &Self) {
        for (mine, theirs) in self.0.iter_mut().zip(other.0) {
            *mine += theirs;
        }
    }

    /// Iterates over the guarantees with their counts.
    pub fn iter(&self) -> impl Iterator<Item = (Invariant, u64)> {
        Invariant::ALL.into_iter().zip(self.0)
    }

    /// Counts the guarantees that were in force too rarely for a sweep of this many seeds.
    pub fn rare_count(&self, seeds: u64, exempt: &[Invariant]) -> usize {
        let expected = self.iter().filter(|(invariant, _)| !exempt.contains(invariant));
        expected.filter(|(_, count)| count * RAREST < seeds).count()
    }
}
