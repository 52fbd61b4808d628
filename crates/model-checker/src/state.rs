//! States of the cluster and its clients, and the steps between them.

use std::hash::{Hash, Hasher};

use ringside_store::NodeId;
use smallvec::SmallVec;

use crate::history::Histories;
use crate::parts::{Input, Parts};
use crate::{Answer, Faults, Plan};

/// A state of the cluster and its clients. The history, the nodes and the messages are stored as interned IDs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct State {
    pub(crate) history: u32,
    /// The faults that may still happen.
    faults: Faults,
    /// The nodes that have coordinated an operation, as a bit mask.
    used: u32,
    /// The microseconds since the plan's beginning.
    pub(crate) time: u64,
    pub(crate) nodes: SmallVec<[u32; 4]>,
    /// The IDs of the messages in flight, sorted.
    pub(crate) letters: SmallVec<[u32; 8]>,
}

impl Hash for State {
    fn hash<H: Hasher>(&self, into: &mut H) {
        (self.faults, self.time, u64::from(self.history) << 32 | u64::from(self.used)).hash(into);
        self.nodes.iter().chain(&self.letters).for_each(|part| into.write_u64(u64::from(*part)));
    }
}

/// The compact form of a [`Move`](crate::Move), which refers to a message by its interned ID.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Step {
    Begin(u8, NodeId),
    Deliver(u32),
    Duplicate(u32),
    Lose(u32),
    Crash(NodeId, bool),
    Timeout,
}

/// The state space of a plan, with the interned nodes, messages and histories that its states refer to.
#[derive(Debug)]
pub(crate) struct Space {
    pub(crate) plan: Plan,
    pub(crate) parts: Parts,
    pub(crate) histories: Histories,
    /// The messages that the latest step has sent, in their order.
    pub(crate) sent: Vec<u32>,
}

impl Space {
    /// Returns the state space of a plan, and its initial state.
    pub(crate) fn new(plan: Plan) -> (Self, State) {
        let mut parts = Parts::default();
        let nodes = plan.nodes.iter().map(|node| parts.add_node(&plan, node.clone())).collect();
        let letters = SmallVec::new();
        let state = State { history: 0, faults: plan.faults, used: 0, time: 0, nodes, letters };
        (Self { histories: Histories::new(&plan), plan, parts, sent: Vec::new() }, state)
    }

    /// Lists the steps that can follow a state and can lead to another outcome.
    pub(crate) fn steps(&self, state: &State) -> SmallVec<[Step; 16]> {
        let (plan, clients) = (&self.plan, self.histories.clients(state.history));
        let mut steps = SmallVec::new();
        if clients.ended.count_ones() as usize == plan.operations.len() && !plan.watches_disks {
            return steps;
        }
        for operation in
            (0..plan.operations.len()).filter(|operation| clients.begun >> operation & 1 == 0)
        {
            if plan.before(operation) & !clients.ended == 0 {
                let nodes = plan.coordinators(operation, state.used);
                steps.extend(nodes.map(|node| Step::Begin(operation as u8, node)));
            }
        }
        let letters = || state.letters.chunk_by(u32::eq).map(|equal| equal[0]);
        let Faults { losses, duplicates, crashes, timeouts } = state.faults;
        steps.extend(letters().map(Step::Deliver));
        steps.extend(letters().filter(|_| duplicates > 0).map(Step::Duplicate));
        steps.extend(letters().filter(|_| losses > 0).map(Step::Lose));
        for node in (0..state.nodes.len() as u16).map(NodeId).filter(|_| crashes > 0) {
            steps.push(Step::Crash(node, false));
            steps.extend(plan.watches_disks.then_some(Step::Crash(node, true)));
        }
        let is_open = || {
            clients.begun != clients.ended
                || state.nodes.iter().any(|node| self.parts.is_busy(*node))
        };
        steps.extend((timeouts > 0 && is_open()).then_some(Step::Timeout));
        steps
    }

    /// Returns the state after a step.
    pub(crate) fn after(&mut self, state: &State, step: Step) -> State {
        let mut next = state.clone();
        self.sent.clear();
        if let Step::Deliver(letter) | Step::Lose(letter) = step
            && let Ok(index) = next.letters.binary_search(&letter)
        {
            next.letters.remove(index);
        }
        match step {
            Step::Begin(operation, node) => {
                next.history = self.histories.after(&self.plan, state.history, operation, None);
                next.used |= 1 << node.0;
                self.pass(&mut next, node, Input::Request(operation, state.history));
            }
            Step::Deliver(letter) | Step::Duplicate(letter) => {
                next.faults.duplicates -= u8::from(matches!(step, Step::Duplicate(_)));
                self.pass(&mut next, self.parts.letter(letter).to, Input::Message(letter));
            }
            Step::Lose(_) => next.faults.losses -= 1,
            Step::Crash(node, is_wiped) => {
                next.faults.crashes -= 1;
                self.pass(&mut next, node, Input::Crash(is_wiped));
            }
            Step::Timeout => self.time_out(&mut next),
        }
        next.letters.retain(|letter| !self.parts.is_idle(*letter, &next.nodes));
        next
    }

    /// Times out every coordinator, and then every client whose coordinator has crashed.
    fn time_out(&mut self, state: &mut State) {
        state.faults.timeouts -= 1;
        state.time += self.plan.patience.as_us();
        for node in (0..state.nodes.len() as u16).map(NodeId) {
            self.pass(state, node, Input::Timeout);
        }
        let clients = self.histories.clients(state.history);
        let open = clients.begun & !clients.ended;
        for operation in (0..8).filter(|operation| open >> operation & 1 == 1) {
            let failed = Some(&Answer::Failed);
            state.history = self.histories.after(&self.plan, state.history, operation, failed);
        }
    }

    /// Passes an input to a node of a state.
    fn pass(&mut self, state: &mut State, node: NodeId, input: Input) {
        let contexts = &self.histories.clients(state.history).contexts;
        let cause = (state.nodes[node.index()], input, state.time);
        let effect = self.parts.effect(&self.plan, contexts, cause);
        state.nodes[node.index()] = effect.node;
        state.time += u64::from(effect.takes_time);
        for &letter in &effect.sent {
            state.letters.insert(state.letters.partition_point(|other| *other < letter), letter);
            self.sent.push(letter);
        }
        for (operation, answer) in &effect.answers {
            state.history =
                self.histories.after(&self.plan, state.history, *operation, Some(answer));
        }
    }
}
