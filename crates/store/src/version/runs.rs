//! Sets of dots, stored as runs of consecutive counters.

use std::fmt;
use std::hash::{Hash, Hasher};

use serde::ser::SerializeSeq as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{Actor, Dot};

/// The dots of one actor from `first` to `last`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Run {
    pub(super) actor: Actor,
    pub(super) first: u64,
    pub(super) last: u64,
}

impl Run {
    pub(super) const fn of(dot: Dot) -> Self {
        Self { actor: dot.actor, first: dot.counter, last: dot.counter }
    }

    /// Whether at least one counter lies between this run and a later one.
    fn ends_apart_from(self, later: Self) -> bool {
        (self.actor, self.last.saturating_add(1)) < (later.actor, later.first)
    }
}

/// A set of dots. A write that reached no replica leaves a gap that never closes, so a context must list all later
/// writes of that actor. As runs, they take room for each gap, and not for each write.
#[derive(Clone, Default, PartialEq, Eq)]
pub(super) struct Runs {
    /// The runs, sorted, with a gap between any two.
    runs: Vec<Run>,
}

impl Runs {
    pub(super) const fn is_empty(&self) -> bool {
        self.runs.is_empty()
    }

    /// Returns the number of dots.
    pub(super) fn len(&self) -> usize {
        self.runs.iter().map(|run| (run.last - run.first) as usize + 1).sum()
    }

    pub(super) fn runs(&self) -> &[Run] {
        &self.runs
    }

    fn dots(&self) -> impl Iterator<Item = Dot> {
        self.runs.iter().flat_map(|&Run { actor, first, last }| {
            (first..=last).map(move |counter| Dot { actor, counter })
        })
    }

    pub(super) fn contains(&self, Dot { actor, counter }: Dot) -> bool {
        let index = self.runs.partition_point(|run| (run.actor, run.last) < (actor, counter));
        self.runs.get(index).is_some_and(|run| run.actor == actor && run.first <= counter)
    }

    pub(super) fn insert(&mut self, run: Run) {
        let index = self.runs.partition_point(|earlier| earlier.ends_apart_from(run));
        self.insert_at(index, run);
    }

    pub(super) fn merge(&mut self, other: &Self) {
        // Both are sorted, so the search continues from the previous match.
        let mut index = 0;
        for &run in &other.runs {
            while self.runs.get(index).is_some_and(|earlier| earlier.ends_apart_from(run)) {
                index += 1;
            }
            self.insert_at(index, run);
        }
    }

    /// Adds a run behind the first `index` runs, which end apart from it, and joins it with the runs that it touches.
    fn insert_at(&mut self, index: usize, run: Run) {
        let later = self.runs[index..].iter();
        let end = index + later.take_while(|later| !run.ends_apart_from(**later)).count();
        if index == end {
            return self.runs.insert(index, run);
        }
        let first = run.first.min(self.runs[index].first);
        let last = run.last.max(self.runs[end - 1].last);
        self.runs[index] = Run { first, last, ..run };
        if end > index + 1 {
            self.runs.drain(index + 1..end);
        }
    }

    /// Keeps the runs that `is_kept` accepts. It is asked in their order.
    pub(super) fn retain(&mut self, is_kept: impl FnMut(&Run) -> bool) {
        self.runs.retain(is_kept);
    }
}

impl Hash for Runs {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_usize(self.len());
        self.dots().for_each(|dot| dot.hash(state));
    }
}

impl fmt::Debug for Runs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.dots()).finish()
    }
}

impl Serialize for Runs {
    /// Writes the list of the dots.
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut list = serializer.serialize_seq(Some(self.len()))?;
        self.dots().try_for_each(|dot| list.serialize_element(&dot))?;
        list.end()
    }
}

impl<'de> Deserialize<'de> for Runs {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut runs = Self::default();
        Vec::deserialize(deserializer)?.into_iter().for_each(|dot| runs.insert(Run::of(dot)));
        Ok(runs)
    }
}
