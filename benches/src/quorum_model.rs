//! A stateright model of the store's basic path: three replicas, quorums, read repair, and one put concurrent with two
//! gets.

use stateright::{Model, Property};

/// The number of replicas.
const N: u8 = 3;
/// The operations: the put, and the two gets of another client.
const OPERATIONS: usize = 3;
const PUT: u8 = 0;

/// The model. Its fields are R and W.
pub(crate) struct Quorums(pub(crate) u32, pub(crate) u32);

/// The content of a message. An answer is `true` if the replica has the new value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Content {
    Write,
    Ack,
    Read,
    Answer(bool),
    Repair,
}

/// A message: its operation, the replica that it goes to or comes from, and its content.
type Message = (u8, u8, Content);

/// An operation at its coordinator.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Coordination {
    node: u8,
    /// The replicas that have answered, as a bit mask.
    answered: u8,
    /// The replicas that have the new value or were sent it, as a bit mask.
    new: u8,
    has_replied: bool,
}

/// A state of the model.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct State {
    has_new_value: [bool; N as usize],
    operations: [Option<Coordination>; OPERATIONS],
    messages: Vec<Message>,
    /// The operations as they begin, and as they end with a value.
    history: Vec<(u8, Option<bool>)>,
}

/// A step of the model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    Begin(u8, u8),
    Deliver(usize),
}

impl Quorums {
    fn receive(&self, state: &mut State, (operation, replica, content): Message) {
        let is_new = &mut state.has_new_value[usize::from(replica)];
        *is_new |= matches!(content, Content::Write | Content::Repair);
        match (content, *is_new) {
            (Content::Write, _) => self.send(state, (operation, replica, Content::Ack)),
            (Content::Read, is_new) => {
                self.send(state, (operation, replica, Content::Answer(is_new)));
            }
            (Content::Ack, _) => self.count(state, operation, replica, true),
            (Content::Answer(is_new), _) => self.count(state, operation, replica, is_new),
            (Content::Repair, _) => {}
        }
    }

    /// Sends a message. A coordinator handles a message to itself at once.
    fn send(&self, state: &mut State, message: Message) {
        if state.operations[usize::from(message.0)].is_some_and(|open| open.node == message.1) {
            self.receive(state, message);
        } else {
            state
                .messages
                .insert(state.messages.partition_point(|other| *other < message), message);
        }
    }

    fn count(&self, state: &mut State, operation: u8, replica: u8, is_new: bool) {
        let Some(open) = &mut state.operations[usize::from(operation)] else { return };
        open.answered |= 1 << replica;
        open.new |= u8::from(is_new) << replica;
        let needed = if operation == PUT { self.1 } else { self.0 };
        if open.answered.count_ones() >= needed && !std::mem::replace(&mut open.has_replied, true) {
            state.history.push((operation, Some(open.new != 0)));
        }
        let behind = if open.has_replied && open.new != 0 { open.answered & !open.new } else { 0 };
        open.new |= behind;
        for replica in (0..N).filter(|replica| behind >> replica & 1 == 1) {
            self.send(state, (operation, replica, Content::Repair));
        }
    }
}

impl Model for Quorums {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        vec![State::default()]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        let has_ended = |index: usize| state.operations[index].is_some_and(|open| open.has_replied);
        if (0..OPERATIONS).all(has_ended) {
            return;
        }
        // As in our explorer: the nodes that have coordinated, and the first of the others.
        let nodes =
            state.operations.iter().flatten().map(|open| open.node + 2).max().unwrap_or(1).min(N);
        for operation in (0..OPERATIONS).filter(|index| state.operations[*index].is_none()) {
            if operation < 2 || has_ended(1) {
                actions.extend((0..nodes).map(|node| Action::Begin(operation as u8, node)));
            }
        }
        actions.extend((0..state.messages.len()).map(Action::Deliver));
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut next = state.clone();
        match action {
            Action::Begin(operation, node) => {
                next.operations[usize::from(operation)] =
                    Some(Coordination { node, ..Coordination::default() });
                next.history.push((operation, None));
                let content = if operation == PUT { Content::Write } else { Content::Read };
                (0..N).for_each(|replica| self.send(&mut next, (operation, replica, content)));
            }
            Action::Deliver(index) => {
                let message = next.messages.remove(index);
                self.receive(&mut next, message);
            }
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let reads_are_monotonic = |_: &Self, state: &State| {
            !(state.history.contains(&(1, Some(true))) && state.history.contains(&(2, Some(false))))
        };
        vec![Property::always("no read goes back", reads_are_monotonic)]
    }
}
