//! The breadth-first search through all states of a *plan*: a small cluster, a few operations on one key, and the
//! faults that may happen.
//!
//! A *history* is the sequence of requests and answers that the clients have seen. Histories, messages, node states and
//! disk contents are interned, so each appears here as a `u32` ID.
//!
//! The search skips redundant interleavings with *sleep sets* (Godefroid, 1996). Two deliveries commute if they go to
//! different nodes and neither changes the history or the time. Only one of their two orders is tried.

use std::collections::VecDeque;

use ringside_store::{HashTable, NodeId};
use smallvec::SmallVec;

use crate::message_names::MessageNames;
use crate::state::{CompactStep, State, StateSpace};
use crate::{Plan, Run, RunStep, Standing};

/// The estimated bytes per state in the table of states, including the table's spare capacity.
const STATE_BYTES: u64 = 200;

/// The limits of a search. The search stops as soon as it reaches either limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of states.
    pub states: u32,
    /// The maximum memory. The memory in use is estimated from the sizes of the search's tables.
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
    /// A shortest run to a new outcome. An outcome is the observable result of a run. Shorter runs are returned first.
    Outcome(Run),
    /// Every state has been explored, and every outcome has been returned.
    Exhausted,
    /// The search has reached a limit. The outcomes of all runs with up to this many steps have been returned.
    Stopped(u32),
}

/// The parent state and the step by which the search first reached a state.
#[derive(Debug)]
struct Origin {
    /// The index of the parent state in `Explorer::known_states`.
    parent: u32,
    step: CompactStep,
    /// The state's sleep set: bit `i` is set if the search need not deliver the message `State::in_flight[i]` next,
    /// because an equivalent interleaving is tried elsewhere.
    sleep_set: u32,
}

/// The observable result of a run: the clients' history, and the contents of the disks if `Plan::watches_disks` is set.
#[derive(Debug, PartialEq, Eq, Hash)]
struct Outcome {
    history_id: u32,
    /// The distinct contents of the disks, sorted, as `(is the node a replica of the key, ID of the contents)`.
    disk_contents: SmallVec<(bool, u32), 4>,
    /// Whether the last step ended an operation. This is part of the outcome because the check for lost writes looks at
    /// the disks at the moment when an operation ends.
    ends_operation: bool,
}

/// An incremental search through all interleavings of a plan.
#[derive(Debug)]
pub struct Explorer {
    space: StateSpace,
    limits: Limits,
    /// The messages that were sent before the initial state.
    earlier_messages: MessageNames,
    /// The states in order of discovery, which is also the order of their depths.
    known_states: HashTable<State, Origin>,
    /// The index of the first state that has not been expanded.
    next_state: usize,
    /// The number of steps from the initial state to the state at `next_state`.
    depth: u32,
    /// The index of the first state at the next depth.
    next_depth_start: usize,
    /// The set of outcomes found so far.
    outcomes: HashTable<Outcome, ()>,
    /// The outcomes that have not been returned yet. Each is the index of a state, and the step that leads from that
    /// state to the outcome.
    pending_outcomes: VecDeque<(usize, CompactStep)>,
    steps_tried: u64,
}

impl Explorer {
    /// Begins a search.
    ///
    /// # Panics
    ///
    /// Panics if the plan has more than [`MAX_OPERATIONS`](crate::MAX_OPERATIONS) operations, no nodes, or more than 32 nodes.
    pub fn new(plan: Plan, limits: Limits) -> Self {
        let (space, initial_state) = StateSpace::new(plan);
        Self::from_state(space, initial_state, MessageNames::default(), limits)
    }

    /// Begins a search in the state after `steps`, which the plan must allow. The runs that it returns continue these
    /// steps. Returns `None` if a step names a message that is not in flight.
    ///
    /// # Panics
    ///
    /// Panics in the same cases as [`Explorer::new`].
    pub fn after(mut plan: Plan, steps: &[RunStep], limits: Limits) -> Option<Self> {
        if !steps.is_empty() {
            // The steps have made symmetric nodes differ.
            plan.classes = (0..plan.nodes.len()).collect();
        }
        let (mut space, mut state) = StateSpace::new(plan);
        let mut messages = MessageNames::default();
        for step in steps {
            state = space.state_after(&state, messages.take(*step)?);
            messages.add_sent(&space);
        }
        Some(Self::from_state(space, state, messages, limits))
    }

    fn from_state(
        space: StateSpace,
        initial_state: State,
        earlier_messages: MessageNames,
        limits: Limits,
    ) -> Self {
        // The initial state has no origin, so its `parent` and `step` are placeholders that are never used.
        let known_states =
            [(initial_state, Origin { parent: 0, step: CompactStep::Timeout, sleep_set: 0 })]
                .into_iter()
                .collect();
        let outcomes = HashTable::default();
        let pending_outcomes = VecDeque::new();
        Self {
            space,
            limits,
            earlier_messages,
            known_states,
            next_state: 0,
            depth: 0,
            next_depth_start: 1,
            outcomes,
            pending_outcomes,
            steps_tried: 0,
        }
    }

    /// Returns the number of distinct states found so far.
    pub fn state_count(&self) -> u32 {
        self.known_states.len() as u32
    }

    /// Returns the number of steps tried so far.
    pub const fn steps_tried(&self) -> u64 {
        self.steps_tried
    }

    /// Returns the current depth. The outcomes of all runs with up to this many steps have been returned.
    pub const fn depth(&self) -> u32 {
        self.depth
    }

    /// An estimate of the memory in use, in bytes.
    pub fn estimated_bytes(&self) -> u64 {
        u64::from(self.state_count()) * STATE_BYTES + self.space.interner.estimated_bytes()
    }

    /// Continues the search until it finds a new outcome, reaches a new depth, or has expanded `batch_size` states.
    pub fn advance(&mut self, batch_size: u32) -> Progress {
        for _ in 0..batch_size {
            if let Some((state_index, step)) = self.pending_outcomes.pop_front() {
                return Progress::Outcome(self.run_to(state_index, step));
            }
            if self.next_state == self.known_states.len() {
                return Progress::Exhausted;
            }
            if self.next_state == self.next_depth_start {
                self.depth += 1;
                self.next_depth_start = self.known_states.len();
                return Progress::Searching;
            }
            if self.state_count() >= self.limits.states
                || self.estimated_bytes() / 1_000_000 >= self.limits.megabytes.into()
            {
                return Progress::Stopped(self.depth);
            }
            self.expand_next_state();
            self.next_state += 1;
        }
        Progress::Searching
    }

    /// Tries each step that is possible in the state at `next_state`, and adds the resulting states.
    fn expand_next_state(&mut self) {
        let Some((state, &Origin { sleep_set, .. })) = self.known_states.get_index(self.next_state)
        else {
            return;
        };
        let state = state.clone();
        let sleeping_messages =
            state.in_flight.iter().zip(0..32).filter(|(_, index)| sleep_set >> index & 1 == 1);
        // The deliveries that need not be tried here. At first these are the deliveries in the sleep set. The loop
        // below adds each *invisible* delivery that it tries: one that changes neither the history nor the time.
        let mut redundant_deliveries: SmallVec<u32, 8> =
            sleeping_messages.map(|(message, _)| *message).collect();
        for step in self.space.steps(&state) {
            let message =
                if let CompactStep::Deliver(message) = step { Some(message) } else { None };
            if message.is_some_and(|message| redundant_deliveries.contains(&message)) {
                continue;
            }
            let successor = self.space.state_after(&state, step);
            let invisible_delivery = message.filter(|_| {
                (successor.history_id, successor.elapsed_us) == (state.history_id, state.elapsed_us)
            });
            // After an invisible delivery, the successor's sleep set holds those of `redundant_deliveries` that commute
            // with that delivery. After any other step, the sleep set is empty.
            let sleep_set = invisible_delivery.map_or(0, |message| {
                let commutes = |other: u32| {
                    redundant_deliveries.contains(&other)
                        && self.receiver(other) != self.receiver(message)
                };
                let commuting_messages =
                    successor.in_flight.iter().zip(0..32).filter(|(other, _)| commutes(**other));
                commuting_messages.fold(0, |set, (_, index)| set | 1 << index)
            });
            redundant_deliveries.extend(invisible_delivery);
            self.steps_tried += 1;
            self.add_successor(
                &state,
                successor,
                Origin { parent: self.next_state as u32, step, sleep_set },
            );
        }
    }

    fn receiver(&self, message: u32) -> NodeId {
        self.space.interner.envelope(message).to
    }

    /// Adds the state that a step has led to, and records its outcome if that is new.
    fn add_successor(&mut self, parent_state: &State, state: State, origin: Origin) {
        let clients = self.space.histories.clients(state.history_id);
        match clients.standing {
            Standing::Open => {}
            Standing::Won => return self.record_outcome(&state, &origin, true),
            Standing::Lost => return,
        }
        // The bit mask has one bit for each operation that has ended.
        let ended_mask = clients.ended;
        let ends_operation =
            ended_mask != self.space.histories.clients(parent_state.history_id).ended;
        if ends_operation && !self.space.plan.has_goal() {
            self.record_outcome(&state, &origin, true);
        }
        if let Some((index, _, known_origin)) = self.known_states.get_full_mut(&state) {
            // The state is already known. If it lies at the next depth, the new path is as short as the first path, so
            // a delivery may be skipped only if both paths allow that. If the state was found at a smaller depth, the
            // new path is longer and cannot be part of a shortest run, so the sleep set does not change.
            if index >= self.next_depth_start {
                known_origin.sleep_set &= origin.sleep_set;
            }
            return;
        }
        // Once an operation has ended, a change of the disks alone can be a new outcome, such as a lost write.
        if !ends_operation && ended_mask != 0 && self.space.plan.watches_disks {
            self.record_outcome(&state, &origin, false);
        }
        self.known_states.insert(state, origin);
    }

    /// Queues the outcome of `state` for [`Self::advance`] to return, unless that outcome was found before.
    fn record_outcome(&mut self, state: &State, origin: &Origin, ends_operation: bool) {
        let StateSpace { plan, interner, .. } = &self.space;
        let mut disk_contents = SmallVec::new();
        if plan.watches_disks {
            for (node, node_state_id) in (0..).map(NodeId).zip(&state.node_state_ids) {
                let contents = (plan.replicas.contains(&node), interner.disk_id(*node_state_id));
                if let Err(index) = disk_contents.binary_search(&contents) {
                    disk_contents.insert(index, contents);
                }
            }
        }
        if self
            .outcomes
            .insert(Outcome { history_id: state.history_id, disk_contents, ends_operation }, ())
            .is_none()
        {
            self.pending_outcomes.push_back((origin.parent as usize, origin.step));
        }
    }

    /// Reconstructs the run that leads to the state at `index` and then takes the step `last_step`.
    fn run_to(&mut self, mut index: usize, last_step: CompactStep) -> Run {
        let mut path = vec![(index, last_step)];
        while index > 0 {
            let Origin { parent, step, .. } = self.known_states[index];
            path.push((parent as usize, step));
            index = parent as usize;
        }
        let mut steps = Vec::new();
        let mut history_id = 0;
        let mut messages = self.earlier_messages.clone();
        for (parent, step) in path.into_iter().rev() {
            steps.extend(messages.take_compact(step));
            // Repeat the step, to get the new history and the messages that the step sends.
            if let Some((state, _)) = self.known_states.get_index(parent) {
                history_id = self.space.state_after(state, step).history_id;
            }
            messages.add_sent(&self.space);
        }
        Run { steps, answers: self.space.histories.clients(history_id).answers.clone() }
    }
}
