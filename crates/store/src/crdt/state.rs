//! The state of a counter or a set, and the version that carries it.

use super::{AddWinsSet, DataType, PnCounter, Update};
use crate::version::{Actor, Context, Dot, Version, VersionVector};
use crate::{Duration, Instant, Value};

/// The state of a key that has a [`DataType`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// A counter.
    Counter(PnCounter),
    /// A set.
    Set(AddWinsSet),
}

impl State {
    /// Creates the state of a key that nobody has changed.
    pub fn new(data_type: DataType) -> Self {
        match data_type {
            DataType::Counter => Self::Counter(PnCounter::default()),
            DataType::Set => Self::Set(AddWinsSet::default()),
        }
    }

    /// Lists what a client reads: the number, or the members.
    pub fn values(&self) -> Vec<String> {
        match self {
            Self::Counter(counter) => vec![counter.value().to_string()],
            Self::Set(set) => set.members().map(|member| member.as_str().to_owned()).collect(),
        }
    }

    /// Returns the state as one value: `5`, or `{book, pen}`.
    pub fn value(&self) -> Value {
        let text = self.values().join(", ");
        match self {
            Self::Counter(_) => Value::new(&text),
            Self::Set(_) => Value::new(&format!("{{{text}}}")),
        }
    }

    fn into_version(self, dot: Dot, clock: VersionVector, written: Instant) -> Version {
        let past = Context::from_vector(clock);
        let value = Some(self.value());
        Version { dot, past, rank: 0, written, expires: None, value, state: Some(Box::new(self)) }
    }
}

/// The versions of counters and sets.
///
/// The `past` of such a version has all operations in its state. `dot` and `written` are those of the latest operation, and
/// each operation is written later than all that its replica had. So equal states are equal versions, however they came
/// about.
impl Version {
    /// Applies an update to the state that a replica holds, which has all earlier updates by the actor.
    pub(crate) fn updated(
        held: Option<&Self>,
        actor: Actor,
        update: &Update,
        wall: Instant,
    ) -> Self {
        let state = held.and_then(|held| held.state.as_deref());
        let mut state = state.cloned().unwrap_or_else(|| State::new(update.data_type()));
        match (&mut state, update) {
            (State::Counter(counter), Update::Increment(amount)) => {
                counter.add(actor, i64::from(*amount));
            }
            (State::Counter(counter), Update::Decrement(amount)) => {
                counter.add(actor, -i64::from(*amount));
            }
            (State::Set(set), Update::Add(member)) => set.add(actor, member),
            (State::Set(set), Update::Remove(member, seen)) => set.remove(actor, member, seen),
            _ => unreachable!("a node refuses an update of another type"),
        }
        let mut clock = held.map_or_default(|held| held.past.to_vector());
        let dot = clock.increment(actor);
        let written = held.map_or(wall, |held| wall.max(held.written + Duration::from_us(1)));
        state.into_version(dot, clock, written)
    }

    /// Whether this state has all operations of the other.
    pub fn includes(&self, other: &Self) -> bool {
        self.past.vector().descends(other.past.vector())
    }

    /// Merges two states of one key.
    pub(crate) fn merged(&self, other: &Self) -> Self {
        let mut state = self.state.as_deref().cloned();
        match (&mut state, other.state.as_deref()) {
            (Some(State::Counter(ours)), Some(State::Counter(theirs))) => ours.merge(theirs),
            (Some(State::Set(ours)), Some(State::Set(theirs))) => ours.merge(theirs),
            _ => state = None,
        }
        let Some(state) = state else { unreachable!("a key has one type") };
        let mut clock = self.past.to_vector();
        clock.merge(other.past.vector());
        let (written, dot) = (self.written, self.dot).max((other.written, other.dot));
        state.into_version(dot, clock, written)
    }
}
