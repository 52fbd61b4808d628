//! States of the cluster and its clients, and the steps between them.
//!
//! A [`Plan`] describes what is checked: the nodes, a few operations on one key, and the faults that may happen. A
//! *history* is the sequence of requests and answers that the clients have seen. Sets of operations are bit masks, in
//! which bit `i` stands for operation `i` of the plan.

use std::hash::{Hash, Hasher};

use ringside_store::NodeId;
use smallvec::SmallVec;

use crate::history::Histories;
use crate::interner::{Input, Interner};
use crate::{Answer, Faults, MAX_OPERATIONS, Plan};

/// A state of the cluster and its clients. The history, the nodes and the messages are stored as interned IDs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct State {
    /// The ID of the history. The empty history has ID 0.
    pub(crate) history_id: u32,
    /// How many faults of each kind may still happen.
    remaining_faults: Faults,
    /// The nodes that have coordinated an operation, as a bit mask. Unused nodes that differ only in their names are
    /// interchangeable, so the search tries just one of them as a coordinator.
    used_coordinators: u32,
    /// The virtual time since the initial state, in microseconds.
    pub(crate) elapsed_us: u64,
    /// The ID of each node's state, indexed by node.
    pub(crate) node_state_ids: SmallVec<u32, 4>,
    /// The IDs of the messages in flight, sorted.
    pub(crate) in_flight: SmallVec<u32, 8>,
}

impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        // Two `u32` fields are packed into one `u64`, so that the hasher has one word less to process.
        (
            self.remaining_faults,
            self.elapsed_us,
            u64::from(self.history_id) << 32 | u64::from(self.used_coordinators),
        )
            .hash(hasher);
        self.node_state_ids
            .iter()
            .chain(&self.in_flight)
            .for_each(|id| hasher.write_u64(u64::from(*id)));
    }
}

/// The compact form of a [`RunStep`](crate::RunStep), which refers to a message by its interned ID.
#[derive(Clone, Copy, Debug)]
pub(crate) enum CompactStep {
    /// The operation with this index begins, with this node as its coordinator.
    Begin(u8, NodeId),
    Deliver(u32),
    /// The message is delivered, but also stays in flight.
    Duplicate(u32),
    Lose(u32),
    /// The node crashes and restarts. The flag says whether it loses its disk.
    Crash(NodeId, bool),
    /// All open operations time out.
    Timeout,
}

/// The state space of a plan, with the interned nodes, messages and histories that its states refer to.
#[derive(Debug)]
pub(crate) struct StateSpace {
    pub(crate) plan: Plan,
    pub(crate) interner: Interner,
    pub(crate) histories: Histories,
    /// The IDs of the messages that were sent during the latest call of [`Self::state_after`], in the order of sending.
    pub(crate) sent: Vec<u32>,
}

impl StateSpace {
    /// Returns the state space of a plan, and its initial state.
    pub(crate) fn new(plan: Plan) -> (Self, State) {
        assert!(plan.operations.len() <= MAX_OPERATIONS && (1..=32).contains(&plan.nodes.len()));
        let mut interner = Interner::default();
        let node_state_ids =
            plan.nodes.iter().map(|node| interner.intern_node(&plan, node.clone())).collect();
        let in_flight = SmallVec::new();
        let state = State {
            history_id: 0,
            remaining_faults: plan.faults,
            used_coordinators: 0,
            elapsed_us: 0,
            node_state_ids,
            in_flight,
        };
        (Self { histories: Histories::new(&plan), plan, interner, sent: Vec::new() }, state)
    }

    /// Lists the steps that are possible in a state. There are none once all operations have ended, unless the plan
    /// also checks what the disks hold (`watches_disks`). In that case, messages and crashes can still change the
    /// outcome.
    pub(crate) fn steps(&self, state: &State) -> SmallVec<CompactStep, 16> {
        let plan = &self.plan;
        let clients = self.histories.clients(state.history_id);
        let mut steps = SmallVec::new();
        if clients.ended.count_ones() as usize == plan.operations.len() && !plan.watches_disks {
            return steps;
        }
        for operation in
            (0..plan.operations.len()).filter(|operation| clients.begun >> operation & 1 == 0)
        {
            // An operation can begin once all its prerequisites have ended.
            if plan.prerequisites(operation) & !clients.ended == 0 {
                let coordinators = plan.coordinators(operation, state.used_coordinators);
                steps.extend(coordinators.map(|node| CompactStep::Begin(operation as u8, node)));
            }
        }
        // `in_flight` is sorted, so equal messages are adjacent.
        let distinct_messages =
            || state.in_flight.chunk_by(u32::eq).map(|equal_messages| equal_messages[0]);
        let Faults { losses, duplicates, crashes, wipes, timeouts } = state.remaining_faults;
        steps.extend(distinct_messages().map(CompactStep::Deliver));
        steps.extend(distinct_messages().filter(|_| duplicates > 0).map(CompactStep::Duplicate));
        steps.extend(distinct_messages().filter(|_| losses > 0).map(CompactStep::Lose));
        let may_wipe = wipes > 0 || (crashes > 0 && plan.watches_disks);
        for node in (0..state.node_state_ids.len() as u16).map(NodeId) {
            steps.extend((crashes > 0).then_some(CompactStep::Crash(node, false)));
            steps.extend(may_wipe.then_some(CompactStep::Crash(node, true)));
        }
        let has_open_operation = || {
            clients.begun != clients.ended
                || state
                    .node_state_ids
                    .iter()
                    .any(|state_id| self.interner.is_coordinating_any(*state_id))
        };
        steps.extend((timeouts > 0 && has_open_operation()).then_some(CompactStep::Timeout));
        steps
    }

    /// Returns the state after a step, and records the messages that the step sends in `self.sent`.
    pub(crate) fn state_after(&mut self, state: &State, step: CompactStep) -> State {
        let mut next = state.clone();
        self.sent.clear();
        if let CompactStep::Deliver(message) | CompactStep::Lose(message) = step
            && let Ok(index) = next.in_flight.binary_search(&message)
        {
            next.in_flight.remove(index);
        }
        match step {
            CompactStep::Begin(operation, node) => {
                // Extend the history. Passing `None` as the answer records that the operation begins.
                next.history_id =
                    self.histories.after(&self.plan, state.history_id, operation, None);
                next.used_coordinators |= 1 << node.0;
                self.apply_input(&mut next, node, Input::Request(operation, state.history_id));
            }
            CompactStep::Deliver(message) | CompactStep::Duplicate(message) => {
                next.remaining_faults.duplicates -=
                    u8::from(matches!(step, CompactStep::Duplicate(_)));
                self.apply_input(
                    &mut next,
                    self.interner.envelope(message).to,
                    Input::Message(message),
                );
            }
            CompactStep::Lose(_) => next.remaining_faults.losses -= 1,
            CompactStep::Crash(node, loses_disk) => {
                if loses_disk && next.remaining_faults.wipes > 0 {
                    next.remaining_faults.wipes -= 1;
                } else {
                    next.remaining_faults.crashes -= 1;
                }
                self.apply_input(&mut next, node, Input::Crash(loses_disk));
            }
            CompactStep::Timeout => self.time_out(&mut next),
        }
        // Once an operation has ended, its coordinator ignores the replicas' late replies. Dropping these messages now
        // leaves fewer states to explore.
        next.in_flight
            .retain(|message| !self.interner.is_late_reply(*message, &next.node_state_ids));
        next
    }

    /// Lets every coordinator time out. An operation that is still open after that has lost its coordinator in a crash,
    /// so its client gives up, and the operation fails.
    fn time_out(&mut self, state: &mut State) {
        state.remaining_faults.timeouts -= 1;
        state.elapsed_us += self.plan.timeout.as_us();
        for node in (0..state.node_state_ids.len() as u16).map(NodeId) {
            self.apply_input(state, node, Input::Timeout);
        }
        let clients = self.histories.clients(state.history_id);
        let open_operations = clients.begun & !clients.ended;
        for operation in (0..8).filter(|operation| open_operations >> operation & 1 == 1) {
            let failed = Some(&Answer::Failed);
            state.history_id =
                self.histories.after(&self.plan, state.history_id, operation, failed);
        }
    }

    /// Passes an input to a node, and updates `state` with the node's new state, the messages that the node sends,
    /// and the answers that the node gives to clients.
    fn apply_input(&mut self, state: &mut State, node: NodeId, input: Input) {
        // A client's context is the versions that the client has seen.
        let contexts = &self.histories.clients(state.history_id).contexts;
        // `Interner::effect` runs the node on the input, unless the result is already cached for `cache_key`.
        let cache_key = (state.node_state_ids[node.index()], input, state.elapsed_us);
        let effect = self.interner.effect(&self.plan, contexts, cache_key);
        state.node_state_ids[node.index()] = effect.node_state_id;
        // One microsecond is enough to give the next write a later timestamp.
        state.elapsed_us += u64::from(effect.advances_clock);
        for &message in &effect.sent_message_ids {
            state
                .in_flight
                .insert(state.in_flight.partition_point(|other| *other < message), message);
            self.sent.push(message);
        }
        for (operation, answer) in &effect.answers {
            state.history_id =
                self.histories.after(&self.plan, state.history_id, *operation, Some(answer));
        }
    }
}
