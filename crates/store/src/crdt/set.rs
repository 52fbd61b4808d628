//! The add-wins set.

use std::cmp::Ordering;

use crate::Value;
use crate::version::{Actor, Dot, VersionVector};

/// A set in which an add wins over a concurrent remove, without tombstones (Bieniusa et al., "An optimized conflict-free
/// replicated set", 2012; Riak's ORSWOT).
///
/// Each member has the dots of its adds, and the set has a clock of all operations that it has seen. A dot that the clock
/// contains and no member has was removed, so a merge does not bring it back:
///
/// ```text
///   {} with clock {A:2}  merged with  {book: A1, pen: C1}  is  {pen: C1}
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct AddWinsSet {
    clock: VersionVector,
    /// The members, once with each of their dots, sorted.
    adds: Vec<(Value, Dot)>,
    /// The removes whose clients had seen more than this set has, sorted. Each cancels the adds of a member by one actor up
    /// to a dot, and is dropped when the clock contains that dot.
    deferred: Vec<(Value, Dot)>,
}

impl AddWinsSet {
    /// Adds a member. The new dot replaces the member's earlier dots. The set must have all earlier operations of the actor.
    pub fn add(&mut self, actor: Actor, member: &Value) {
        let dot = self.clock.increment(actor);
        self.adds.retain(|(other, _)| other != member);
        let index = self.adds.partition_point(|(other, _)| other < member);
        self.adds.insert(index, (member.clone(), dot));
    }

    /// Cancels the adds of a member that `seen` contains, also those that arrive later. The set must have all earlier
    /// operations of the actor.
    pub fn remove(&mut self, actor: Actor, member: &Value, seen: &VersionVector) {
        self.clock.increment(actor);
        for (actor, counter) in seen.iter() {
            self.defer(member, Dot { actor, counter });
        }
        self.apply_deferred();
    }

    /// Keeps the adds that both sets have, and those that one has and the other has not seen.
    pub fn merge(&mut self, other: &Self) {
        let mut merged = Vec::with_capacity(self.adds.len());
        let mut theirs = other.adds.iter().peekable();
        let is_new = |(_, dot): &&(Value, Dot)| !self.clock.contains(*dot);
        for ours in std::mem::take(&mut self.adds) {
            let mut is_shared = false;
            while !is_shared && let Some(next) = theirs.peek() {
                match (*next).cmp(&ours) {
                    Ordering::Less => merged.extend(Some(*next).filter(is_new).cloned()),
                    Ordering::Equal => is_shared = true,
                    Ordering::Greater => break,
                }
                theirs.next();
            }
            if is_shared || !other.clock.contains(ours.1) {
                merged.push(ours);
            }
        }
        merged.extend(theirs.filter(is_new).cloned());
        self.adds = merged;
        self.clock.merge(&other.clock);
        for (member, dot) in &other.deferred {
            self.defer(member, *dot);
        }
        self.apply_deferred();
    }

    /// Iterates over the members in order, each once.
    pub fn members(&self) -> impl Iterator<Item = &Value> {
        self.adds.chunk_by(|one, next| one.0 == next.0).map(|adds| &adds[0].0)
    }

    /// The members in order, once with each of their dots.
    pub fn adds(&self) -> &[(Value, Dot)] {
        &self.adds
    }

    /// The number of entries of the removes that wait for the adds which they cancel.
    pub const fn deferred(&self) -> usize {
        self.deferred.len()
    }

    /// The operations that the set has seen.
    pub const fn clock(&self) -> &VersionVector {
        &self.clock
    }

    fn defer(&mut self, member: &Value, dot: Dot) {
        match find(&self.deferred, member, dot.actor) {
            Ok(index) => self.deferred[index].1 = self.deferred[index].1.max(dot),
            Err(index) => self.deferred.insert(index, (member.clone(), dot)),
        }
    }

    fn apply_deferred(&mut self) {
        let Self { clock, adds, deferred } = self;
        if !deferred.is_empty() {
            adds.retain(|(member, dot)| {
                !find(deferred, member, dot.actor).is_ok_and(|index| deferred[index].1 >= *dot)
            });
            deferred.retain(|(_, dot)| !clock.contains(*dot));
        }
    }
}

/// Finds the entry of a member and an actor in a sorted list.
fn find(list: &[(Value, Dot)], member: &Value, actor: Actor) -> Result<usize, usize> {
    list.binary_search_by(|(other, dot)| (other, dot.actor).cmp(&(member, actor)))
}
