//! The true values of counters and sets, worked out from the clients' requests alone.
//!
//! An update without an acknowledgement may have taken effect or not. So the truth is a range: from what was acknowledged
//! to what was attempted.

use ringside_sim::{EntryKind, Outcome};
use ringside_sorted::SortedMap;
use ringside_store::crdt::{State, Update};
use ringside_store::version::VersionVector;
use ringside_store::{Key, RequestId, Response, Value};

/// What the updates of one counter or set amount to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TrueValue {
    /// The sum of the acknowledged updates of a counter.
    sum: i64,
    /// The sums of its increments and of its decrements that have no acknowledgement.
    unsure_up: i64,
    unsure_down: i64,
    members: SortedMap<Value, Member>,
}

/// The adds and removes of one member of a set.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Member {
    /// The latest acknowledged add at each replica.
    added: VersionVector,
    /// The number of adds without an acknowledgement.
    unsure_adds: u64,
    /// What the clients of the acknowledged removes had seen.
    removed: VersionVector,
    /// What the clients of all removes had seen.
    maybe_removed: VersionVector,
}

impl TrueValue {
    /// The sum of the acknowledged updates of a counter.
    pub const fn sum(&self) -> i64 {
        self.sum
    }

    /// Iterates over the members that the acknowledged updates leave in a set.
    pub fn members(&self) -> impl Iterator<Item = &Value> {
        let present =
            self.members.iter().filter(|(_, member)| !member.removed.descends(&member.added));
        present.map(|(value, _)| value)
    }

    /// Whether a state can result from all acknowledged updates and any of the others.
    pub fn admits(&self, state: &State) -> bool {
        let set = match state {
            State::Counter(counter) => {
                return (self.sum - self.unsure_down..=self.sum + self.unsure_up)
                    .contains(&counter.value());
            }
            State::Set(set) => set,
        };
        let mut held = set.members().peekable();
        let all_fit = self.members.iter().all(|(value, member)| {
            if held.next_if_eq(&value).is_some() {
                member.unsure_adds > 0 || !member.removed.descends(&member.added)
            } else {
                member.maybe_removed.descends(&member.added)
            }
        });
        all_fit && held.next().is_none()
    }

    fn member(&mut self, value: &Value) -> &mut Member {
        self.members.entry(value.clone()).or_default()
    }
}

/// The true values of all counters and sets, and their updates in progress.
#[derive(Clone, Debug, Default)]
pub(crate) struct TrueValues {
    values: SortedMap<Key, TrueValue>,
    open: SortedMap<RequestId, (Key, Box<Update>)>,
}

impl TrueValues {
    /// Returns the true value of a key, or `None` if nobody has updated it.
    pub(crate) fn of(&self, key: &Key) -> Option<&TrueValue> {
        self.values.get(key)
    }

    /// Records an update that a client attempts.
    pub(super) fn attempt(&mut self, request: RequestId, key: Key, update: Box<Update>) {
        let value = self.values.entry(key.clone()).or_default();
        match &*update {
            Update::Increment(amount) => value.unsure_up += i64::from(*amount),
            Update::Decrement(amount) => value.unsure_down += i64::from(*amount),
            Update::Add(member) => value.member(member).unsure_adds += 1,
            Update::Remove(member, seen) => value.member(member).maybe_removed.merge(seen),
        }
        self.open.insert(request, (key, update));
    }

    /// Records the end of an update. Any other entry is ignored.
    pub(super) fn observe(&mut self, entry: &EntryKind) {
        let EntryKind::Returned { request, outcome } = entry else { return };
        let Some((key, update)) = self.open.remove(request) else { return };
        let Outcome::Answered(Response::Stored { version }) = outcome else { return };
        let value = self.values.entry(key).or_default();
        match *update {
            Update::Increment(amount) => {
                value.unsure_up -= i64::from(amount);
                value.sum += i64::from(amount);
            }
            Update::Decrement(amount) => {
                value.unsure_down -= i64::from(amount);
                value.sum -= i64::from(amount);
            }
            Update::Add(member) => {
                let member = value.member(&member);
                member.unsure_adds -= 1;
                member.added.raise(version.dot.actor, version.dot.counter);
            }
            Update::Remove(member, seen) => value.member(&member).removed.merge(&seen),
        }
    }
}

#[cfg(test)]
mod tests {
    use ringside_store::NodeId;
    use ringside_store::crdt::{AddWinsSet, PnCounter};
    use ringside_store::version::Actor;

    use super::*;

    const ACTOR: Actor = Actor { node: NodeId(0), generation: 0 };

    #[test]
    fn a_counter_lies_between_the_acknowledged_and_the_attempted_updates() {
        let truth = TrueValue { sum: 5, unsure_up: 2, unsure_down: 1, ..TrueValue::default() };
        let admits = |value: &i64| {
            let mut counter = PnCounter::default();
            counter.add(ACTOR, *value);
            truth.admits(&State::Counter(counter))
        };
        assert_eq!((0..10).filter(admits).collect::<Vec<_>>(), [4, 5, 6, 7]);
    }

    #[test]
    fn a_member_may_be_present_or_absent_only_while_its_remove_is_unconfirmed() {
        let milk = Value::new("milk");
        let mut with = AddWinsSet::default();
        with.add(ACTOR, &milk);
        let admitted = |truth: &TrueValue| {
            [with.clone(), AddWinsSet::default()].map(|set| truth.admits(&State::Set(set)))
        };
        let mut truth = TrueValue::default();
        assert_eq!(admitted(&truth), [false, true]);
        truth.member(&milk).added.merge(with.clock());
        assert_eq!(admitted(&truth), [true, false]);
        truth.member(&milk).maybe_removed.merge(with.clock());
        assert_eq!(admitted(&truth), [true, true]);
        truth.member(&milk).removed.merge(with.clock());
        assert_eq!(admitted(&truth), [false, true]);
    }
}
