//! The breadth-first search through all states.

use std::collections::VecDeque;

use ringside_store::{HashTable, NodeId};
use smallvec::SmallVec;

use crate::parts::Letter;
use crate::plan::operation_of;
use crate::state::{Space, State, Step};
use crate::{MAX_OPERATIONS, Move, Plan, Run, Sent};

/// The estimated bytes per state in the table of states, including the table's spare capacity.
const STATE_BYTES: u64 = 200;

/// The limits of a search. The search stops as soon as it reaches either limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of states.
    pub states: u32,
    /// The maximum memory, estimated from the numbers of states and nodes.
    pub megabytes: u32,
}

impl Default for Limits {
    fn default() -> Self {
        Self { states: 2_000_000, megabytes: 600 }
    }
}

/// The result of one call of [`Explorer::advance`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The search is not finished, and has no new outcome to report.
    Searching,
    /// A shortest run to a new outcome. Outcomes are returned in order of the lengths of their runs.
    Outcome(Run),
    /// Every state has been explored, and every outcome has been returned.
    Exhausted,
    /// The search has reached a limit. The outcomes of all runs with up to this many steps have been returned.
    Stopped(u32),
}

/// The parent state and the step by which the search first reached a state.
#[derive(Debug)]
struct Origin {
    parent: u32,
    step: Step,
    /// The sleep set, as a bit mask over the state's messages in flight. These messages need not be delivered next,
    /// because an equivalent interleaving already delivers them.
    asleep: u32,
}

/// The observable result of a run: the clients' history, and the contents of the disks if the plan watches them.
#[derive(Debug, PartialEq, Eq, Hash)]
struct Outcome {
    history: u32,
    /// The IDs of the distinct disk contents, each with whether the disk belongs to a replica of the key.
    disk_contents: SmallVec<[(bool, u32); 4]>,
    /// Whether the last step ended an operation. Whether a write is lost depends on the disks at that moment.
    is_at_end: bool,
}

/// An incremental search through all interleavings of a plan.
#[derive(Debug)]
pub struct Explorer {
    space: Space,
    limits: Limits,
    /// The states in order of discovery, which is also the order of their depths.
    states: HashTable<State, Origin>,
    /// The index of the first state that has not been expanded.
    next: usize,
    /// The number of steps from the initial state to `next`.
    depth: u32,
    /// The index of the first state at the next depth.
    deeper: usize,
    outcomes: HashTable<Outcome, ()>,
    /// The outcomes that have not been returned yet, each as a state and the step from it that reaches the outcome.
    news: VecDeque<(usize, Step)>,
    moves: u64,
}

impl Explorer {
    /// Begins a search.
    ///
    /// # Panics
    ///
    /// Panics if the plan has more than [`MAX_OPERATIONS`] operations, no nodes, or more than 32 nodes.
    pub fn new(plan: Plan, limits: Limits) -> Self {
        assert!(plan.operations.len() <= MAX_OPERATIONS && (1..=32).contains(&plan.nodes.len()));
        let (space, first) = Space::new(plan);
        let states =
            [(first, Origin { parent: 0, step: Step::Timeout, asleep: 0 })].into_iter().collect();
        let (outcomes, news) = (HashTable::default(), VecDeque::new());
        Self { space, limits, states, next: 0, depth: 0, deeper: 1, outcomes, news, moves: 0 }
    }

    /// Returns the number of distinct states found so far.
    pub fn states(&self) -> u32 {
        self.states.len() as u32
    }

    /// Returns the number of steps tried so far.
    pub const fn moves(&self) -> u64 {
        self.moves
    }

    /// Returns the current depth. The outcomes of all runs with up to this many steps have been returned.
    pub const fn depth(&self) -> u32 {
        self.depth
    }

    /// An estimate of the memory in use, in bytes.
    pub fn bytes(&self) -> u64 {
        u64::from(self.states()) * STATE_BYTES + self.space.parts.bytes()
    }

    /// Continues the search until it finds a new outcome, reaches a new depth, or has expanded `max_states` states.
    pub fn advance(&mut self, max_states: u32) -> Progress {
        for _ in 0..max_states {
            if let Some((state, step)) = self.news.pop_front() {
                return Progress::Outcome(self.run_to(state, step));
            }
            if self.next == self.states.len() {
                return Progress::Exhausted;
            }
            if self.next == self.deeper {
                self.depth += 1;
                self.deeper = self.states.len();
                return Progress::Searching;
            }
            if self.states() >= self.limits.states
                || self.bytes() / 1_000_000 >= self.limits.megabytes.into()
            {
                return Progress::Stopped(self.depth);
            }
            self.try_steps();
            self.next += 1;
        }
        Progress::Searching
    }

    /// Tries each step that can follow the next state in the queue.
    fn try_steps(&mut self) {
        let Some((state, &Origin { asleep, .. })) = self.states.get_index(self.next) else {
            return;
        };
        let state = state.clone();
        let sleeping_messages =
            state.letters.iter().zip(0..32).filter(|(_, index)| asleep >> index & 1 == 1);
        // The deliveries that are invisible to clients and were already tried, in this state or in an ancestor.
        let mut tried: SmallVec<[u32; 8]> = sleeping_messages.map(|(letter, _)| *letter).collect();
        for step in self.space.steps(&state) {
            let letter = if let Step::Deliver(letter) = step { Some(letter) } else { None };
            if letter.is_some_and(|message| tried.contains(&message)) {
                continue;
            }
            let next = self.space.after(&state, step);
            let unnoticed =
                letter.filter(|_| (next.history, next.time) == (state.history, state.time));
            let asleep = unnoticed.map_or(0, |letter| {
                let commutes = |other: u32| {
                    tried.contains(&other) && self.receiver(other) != self.receiver(letter)
                };
                let commuting_messages =
                    next.letters.iter().zip(0..32).filter(|(other, _)| commutes(**other));
                commuting_messages.fold(0, |set, (_, index)| set | 1 << index)
            });
            tried.extend(unnoticed);
            self.moves += 1;
            self.reach(&state, next, Origin { parent: self.next as u32, step, asleep });
        }
    }

    fn receiver(&self, letter: u32) -> NodeId {
        self.space.parts.letter(letter).to
    }

    /// Adds the state that a step has led to, and records its outcome if that is new.
    fn reach(&mut self, before: &State, state: State, origin: Origin) {
        let ended = self.space.histories.clients(state.history).ended;
        let is_at_end = ended != self.space.histories.clients(before.history).ended;
        if is_at_end {
            self.note_outcome(&state, &origin, true);
        }
        if let Some((index, _, known)) = self.states.get_full_mut(&state) {
            // A shortest run passes each state at its minimum depth, so a longer path need not shrink the sleep set.
            if index >= self.deeper {
                known.asleep &= origin.asleep;
            }
            return;
        }
        if !is_at_end && ended != 0 && self.space.plan.watches_disks {
            self.note_outcome(&state, &origin, false);
        }
        self.states.insert(state, origin);
    }

    fn note_outcome(&mut self, state: &State, origin: &Origin, is_at_end: bool) {
        let Space { plan, parts, .. } = &self.space;
        let mut disk_contents = SmallVec::new();
        if plan.watches_disks {
            for (id, node) in (0..).map(NodeId).zip(&state.nodes) {
                let contents = (plan.replicas.contains(&id), parts.disk_id(*node));
                if let Err(index) = disk_contents.binary_search(&contents) {
                    disk_contents.insert(index, contents);
                }
            }
        }
        if self
            .outcomes
            .insert(Outcome { history: state.history, disk_contents, is_at_end }, ())
            .is_none()
        {
            self.news.push_back((origin.parent as usize, origin.step));
        }
    }

    /// Reconstructs the run that leads to the state at `index` and then takes the step `last`.
    fn run_to(&mut self, mut index: usize, last: Step) -> Run {
        let mut way = vec![(index, last)];
        while index > 0 {
            let Origin { parent, step, .. } = self.states[index];
            way.push((parent as usize, step));
            index = parent as usize;
        }
        let (mut moves, mut history) = (Vec::new(), 0);
        // Every message sent so far, with its ID while it is still in flight.
        let mut messages: Vec<(Option<u32>, Sent)> = Vec::new();
        for (parent, step) in way.into_iter().rev() {
            let mut find = |letter: u32, stays: bool| {
                let (number, sent) = messages.iter_mut().find(|entry| entry.0 == Some(letter))?;
                *number = number.filter(|_| stays);
                Some(*sent)
            };
            moves.extend(match step {
                Step::Begin(operation, through) => {
                    Some(Move::Begin { operation: operation.into(), through })
                }
                Step::Deliver(letter) => find(letter, false).map(Move::Deliver),
                Step::Duplicate(letter) => find(letter, true).map(Move::Duplicate),
                Step::Lose(letter) => find(letter, false).map(Move::Lose),
                Step::Crash(node, is_wiped) => Some(Move::Crash { node, is_wiped }),
                Step::Timeout => Some(Move::Timeout),
            });
            if let Some((state, _)) = self.states.get_index(parent) {
                history = self.space.after(state, step).history;
            }
            for &letter in &self.space.sent {
                let Letter { from, to, message } = self.space.parts.letter(letter);
                let (kind, operation) = (message.kind(), operation_of(message.cause()).into());
                let sent = Sent { from: *from, to: *to, kind, operation, earlier: 0 };
                let earlier =
                    messages.iter().filter(|entry| Sent { earlier: 0, ..entry.1 } == sent).count();
                messages.push((Some(letter), Sent { earlier, ..sent }));
            }
        }
        Run { moves, answers: self.space.histories.clients(history).answers.clone() }
    }
}
