//! The PN-counter.

use crate::version::Actor;

/// A counter that can go up and down (Shapiro et al., 2011, specification 7).
///
/// Each actor has an entry that only it changes, and whose two totals only grow. So the larger total is always the later
/// one, and a merge takes the maximum:
///
/// ```text
///   {A: +2}  merged with  {A: +1, C: +3 -1}  is  {A: +2, C: +3 -1}, and its value is 4
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct PnCounter {
    /// Sorted by actor.
    entries: Vec<(Actor, Count)>,
}

/// The totals of one actor in a [`PnCounter`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Count {
    /// The sum of its increments.
    pub added: i64,
    /// The sum of its decrements.
    pub subtracted: i64,
}

impl PnCounter {
    /// Adds an amount, which may be negative, to an actor's entry. The counter must have all earlier changes of that actor.
    pub fn add(&mut self, actor: Actor, amount: i64) {
        let index = self.entries.partition_point(|(other, _)| *other < actor);
        let count = self.entry(index, actor);
        count.added += amount.max(0);
        count.subtracted -= amount.min(0);
    }

    /// Takes the maximum of both counters in each total.
    pub fn merge(&mut self, other: &Self) {
        let mut index = 0;
        for (actor, theirs) in &other.entries {
            index += self.entries[index..].iter().take_while(|(ours, _)| ours < actor).count();
            let ours = self.entry(index, *actor);
            ours.added = ours.added.max(theirs.added);
            ours.subtracted = ours.subtracted.max(theirs.subtracted);
            index += 1;
        }
    }

    /// Returns the sum of all entries.
    pub fn value(&self) -> i64 {
        self.entries.iter().map(|(_, count)| count.added - count.subtracted).sum()
    }

    /// The entries, by actor.
    pub fn entries(&self) -> &[(Actor, Count)] {
        &self.entries
    }

    /// Returns the entry of an actor, which is at a place or is inserted there.
    fn entry(&mut self, index: usize, actor: Actor) -> &mut Count {
        if self.entries.get(index).is_none_or(|(other, _)| *other != actor) {
            self.entries.insert(index, (actor, Count::default()));
        }
        &mut self.entries[index].1
    }
}
