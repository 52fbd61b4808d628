//! Causal contexts: the exact set of writes that a client has seen.

use ringside_sorted::sort_few;
use std::fmt;
use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::runs::{Run, Runs};
use super::{Actor, Dot, VersionVector};

/// The most ranges of dots beyond the vector that a context's text has. A long run can have thousands.
pub const MAX_WRITTEN_RANGES: usize = 8;

/// A causal context: the set of writes that a client has seen, directly or through a later write.
///
/// It is a version vector for the part without gaps, and single dots beyond it:
///
/// ```text
///   {A:2} + C3   knows   A1 A2 C3, and neither C1 nor C2
/// ```
///
/// A vector alone would have to claim C1 and C2 as well, and a put with that context would overwrite
/// two writes that its client never saw. Almeida, Shoker and Baquero ("Delta state replicated data
/// types", 2018) compress contexts in this way. [`Context::insert`] moves a dot into the vector as soon as there is
/// no gap before it, so contexts stay small while replicas are up to date.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Context {
    vector: VersionVector,
    /// The dots beyond the vector. There is a gap between the vector and each of them.
    beyond: Runs,
}

impl Context {
    /// Creates the context of a client that has seen nothing.
    pub fn new() -> Self {
        Self::default()
    }

    /// Whether the write was seen.
    pub fn contains(&self, dot: Dot) -> bool {
        self.vector.contains(dot) || self.beyond.contains(dot)
    }

    /// Adds one write.
    pub fn insert(&mut self, dot: Dot) {
        if self.vector.contains(dot) {
            return;
        }
        if dot.counter == self.vector.get(dot.actor) + 1 {
            self.vector.raise(dot.actor, dot.counter);
            self.compact();
        } else {
            self.beyond.insert(Run::of(dot));
        }
    }

    /// Adds all writes that the other context contains.
    pub fn merge(&mut self, other: &Self) {
        self.vector.merge(&other.vector);
        self.beyond.merge(&other.beyond);
        self.compact();
    }

    /// Whether nothing was seen.
    pub fn is_empty(&self) -> bool {
        self.vector.is_empty() && self.beyond.is_empty()
    }

    /// The version vector of the part without gaps.
    pub const fn vector(&self) -> &VersionVector {
        &self.vector
    }

    /// Lists the dots beyond the vector, sorted, as ranges of consecutive counters.
    pub fn beyond(&self) -> impl Iterator<Item = (Actor, RangeInclusive<u64>)> {
        self.runs_beyond().iter().map(|run| (run.actor, run.first..=run.last))
    }

    /// Whether the context has dots beyond its vector.
    pub const fn has_gaps(&self) -> bool {
        !self.beyond.is_empty()
    }

    /// Returns the number of the vector's entries and of the dots beyond it.
    pub fn entry_count(&self) -> usize {
        self.vector.iter().count() + self.beyond.len()
    }

    /// The dots beyond the vector, as sorted runs.
    pub(super) fn runs_beyond(&self) -> &[Run] {
        self.beyond.runs()
    }

    /// Creates the context of all writes that a vector contains.
    pub fn from_vector(vector: VersionVector) -> Self {
        Self { vector, beyond: Runs::default() }
    }

    /// Returns the smallest vector that contains this context. If the context has gaps, the vector also covers writes
    /// that were not seen.
    pub fn to_vector(&self) -> VersionVector {
        let mut vector = self.vector.clone();
        self.runs_beyond().iter().for_each(|run| vector.raise(run.actor, run.last));
        vector
    }

    /// Iterates over the actors that the context names, each once, sorted.
    pub fn actors(&self) -> impl Iterator<Item = Actor> {
        let mut actors: SmallVec<Actor, 8> = self.vector.iter().map(|(actor, _)| actor).collect();
        actors.extend(self.runs_beyond().iter().map(|run| run.actor));
        sort_few(&mut actors);
        actors.dedup();
        actors.into_iter()
    }

    /// Removes all writes of an actor.
    pub fn forget(&mut self, actor: Actor) {
        self.vector.forget(actor);
        self.beyond.retain(|run| run.actor != actor);
    }

    /// Moves the dots that directly follow the vector into the vector.
    fn compact(&mut self) {
        if self.beyond.is_empty() {
            return;
        }
        let vector = &mut self.vector;
        self.beyond.retain(|run| {
            let has_gap = run.first > vector.get(run.actor).saturating_add(1);
            if !has_gap {
                vector.raise(run.actor, run.last);
            }
            has_gap
        });
    }
}

impl fmt::Display for Context {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.vector)?;
        for Run { actor, first, last } in self.runs_beyond().iter().take(MAX_WRITTEN_RANGES) {
            write!(f, " + {}", Dot { actor: *actor, counter: *first })?;
            if last > first {
                write!(f, "–{last}")?;
            }
        }
        if self.runs_beyond().len() > MAX_WRITTEN_RANGES { f.write_str(" + …") } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;
    use crate::NodeId;
    use crate::version::Actor;

    fn dots() -> impl Strategy<Value = Vec<Dot>> {
        let dot = (0..3_u16, 1..7_u64).prop_map(|(node, counter)| Dot {
            actor: Actor { node: NodeId(node), generation: 0 },
            counter,
        });
        prop::collection::vec(dot, 0..20)
    }

    fn context(dots: &[Dot]) -> Context {
        let mut context = Context::new();
        dots.iter().for_each(|&dot| context.insert(dot));
        context
    }

    proptest! {
        /// The naive model of a context is a plain set of dots.
        #[test]
        fn a_context_is_a_set_of_dots(a in dots(), b in dots(), probe in dots()) {
            let mut merged = context(&a);
            merged.merge(&context(&b));
            let model: BTreeSet<Dot> = a.iter().chain(&b).copied().collect();
            for dot in probe.iter().chain(&model) {
                prop_assert_eq!(merged.contains(*dot), model.contains(dot), "{} in {}", dot, merged);
            }
            let beyond = model.iter().copied().filter(|dot| !merged.vector().contains(*dot));
            let listed: Vec<Dot> = merged.beyond().flat_map(|(actor, range)| range.map(move |counter| Dot { actor, counter })).collect();
            prop_assert_eq!(&listed, &beyond.collect::<Vec<_>>());
            prop_assert_eq!(merged.entry_count(), merged.vector().iter().count() + listed.len());
        }

        /// A set has one form in memory, in whatever order it was made.
        #[test]
        fn a_set_has_one_form(a in dots(), b in dots()) {
            let mut ab = context(&a);
            ab.merge(&context(&b));
            let mut ba = context(&b);
            ba.merge(&context(&a));
            let mut all: Vec<Dot> = a.iter().chain(&b).copied().collect();
            prop_assert_eq!(&ab, &ba);
            prop_assert_eq!(&ab, &context(&all));
            all.reverse();
            prop_assert_eq!(&ab, &context(&all));
        }
    }

    #[test]
    fn a_gap_is_not_claimed() {
        let actor = Actor { node: NodeId(2), generation: 0 };
        let mut context = Context::new();
        context.insert(Dot { actor, counter: 3 });
        assert_eq!(context.to_string(), "{} + C3");
        assert!(!context.contains(Dot { actor, counter: 2 }));
        context.insert(Dot { actor, counter: 1 });
        context.insert(Dot { actor, counter: 2 });
        assert_eq!(context.to_string(), "{C:3}");
    }

    #[test]
    fn the_writes_after_a_gap_take_the_room_of_one() {
        let actor = Actor { node: NodeId(2), generation: 0 };
        let mut context = Context::new();
        (2..=10_000).for_each(|counter| context.insert(Dot { actor, counter }));
        assert_eq!(context.runs_beyond(), [Run { actor, first: 2, last: 10_000 }]);
    }
}
