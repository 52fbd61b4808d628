//! An explorer without pruning: it tries every coordinator, message and order, with real nodes in every state.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::rc::Rc;

use ringside_model_checker::{Answer, MessageRef, Plan, RunStep, Wanted};
use ringside_store::version::{Context, Siblings};
use ringside_store::{Duration, Event, Instant, Message, Node, NodeId, Output, RequestId};

/// The minimum number of steps to each outcome. An outcome is written without the names of nodes.
pub(crate) type Outcomes = BTreeMap<String, usize>;

/// A state.
#[derive(Clone)]
pub(crate) struct Naive {
    nodes: Vec<Rc<Node>>,
    now: Instant,
    /// Every message sent so far, with its content while it is in flight.
    messages: Vec<(MessageRef, Option<Rc<Message>>)>,
    contexts: Vec<Context>,
    /// The operations as they begin and end.
    events: Vec<usize>,
    pub(crate) answers: Vec<Option<Answer>>,
    /// The losses, duplicates, crashes, timeouts and wipes so far.
    faults: [u8; 5],
}

impl Naive {
    pub(crate) fn new(plan: &Plan) -> Self {
        Self {
            nodes: plan.nodes.iter().cloned().map(Rc::new).collect(),
            now: plan.now,
            messages: Vec::new(),
            contexts: plan.contexts.clone(),
            events: Vec::new(),
            answers: vec![None; plan.operations.len()],
            faults: [0; 5],
        }
    }

    pub(crate) fn moves(&self, plan: &Plan) -> Vec<RunStep> {
        let mut moves = Vec::new();
        let nodes = (0..self.nodes.len() as u16).map(NodeId);
        for (operation, own) in plan.operations.iter().enumerate() {
            let mut earlier = plan.operations[..operation].iter().zip(&self.answers).zip(0..);
            let waits = earlier.any(|((other, answer), index)| {
                answer.is_none() && (own.waits_for >> index & 1 == 1 || other.client == own.client)
            });
            if !waits && !self.events.contains(&operation) {
                moves.extend(nodes.clone().map(|through| RunStep::Begin { operation, through }));
            }
        }
        let [losses, duplicates, crashes, timeouts, wipes] = self.faults;
        for (sent, _) in self.messages.iter().filter(|message| message.1.is_some()) {
            moves.push(RunStep::Deliver(*sent));
            moves.extend((losses < plan.faults.losses).then_some(RunStep::Lose(*sent)));
            moves
                .extend((duplicates < plan.faults.duplicates).then_some(RunStep::Duplicate(*sent)));
        }
        for (is_wiped, is_left) in
            [(false, crashes < plan.faults.crashes), (true, wipes < plan.faults.wipes)]
        {
            if is_left {
                moves.extend(nodes.clone().map(|node| RunStep::Crash { node, is_wiped }));
            }
        }
        moves.extend((timeouts < plan.faults.timeouts).then_some(RunStep::Timeout));
        moves
    }

    pub(crate) fn after(&self, plan: &Plan, chosen: RunStep) -> Self {
        let mut next = self.clone();
        match chosen {
            RunStep::Begin { operation, through } => {
                let request =
                    plan.request(operation, &self.contexts[plan.operations[operation].client]);
                next.events.push(operation);
                let id = RequestId(operation as u64);
                next.drive(plan, through, |node, now| node.handle_request(now, id, request));
            }
            RunStep::Deliver(sent) | RunStep::Duplicate(sent) | RunStep::Lose(sent) => {
                let slot =
                    &mut next.messages.iter_mut().find(|message| message.0 == sent).unwrap().1;
                let stays = chosen == RunStep::Duplicate(sent);
                let message = (*if stays { slot.clone() } else { slot.take() }.unwrap()).clone();
                next.faults[1] += u8::from(stays);
                if chosen == RunStep::Lose(sent) {
                    next.faults[0] += 1;
                } else {
                    next.drive(plan, sent.to, |node, now| {
                        node.handle_message(now, sent.from, message);
                    });
                }
            }
            RunStep::Crash { node, is_wiped } => {
                next.faults[if is_wiped { 4 } else { 2 }] += 1;
                next.drive(plan, node, |node, now| *node = node.restarted(now, is_wiped));
            }
            RunStep::Timeout => {
                next.faults[3] += 1;
                next.now = next.now + plan.timeout;
                for node in (0..self.nodes.len() as u16).map(NodeId) {
                    next.drive(plan, node, Node::handle_timeout);
                }
                for operation in
                    (0..self.answers.len()).filter(|operation| self.events.contains(operation))
                {
                    next.answers[operation].get_or_insert(Answer::Failed);
                }
                // Which of them is first says nothing.
                next.events.truncate(self.events.len());
                let ended = (0..self.answers.len())
                    .filter(|operation| self.answers[*operation] != next.answers[*operation]);
                next.events.extend(ended);
            }
        }
        next
    }

    fn drive(&mut self, plan: &Plan, from: NodeId, input: impl FnOnce(&mut Node, Instant)) {
        let node = Rc::make_mut(&mut self.nodes[from.index()]);
        input(node, self.now);
        while let Some(output) = node.poll_output() {
            match output {
                Output::Send { to, .. } if plan.cuts.contains(&(from, to)) => {}
                Output::Send { to, message } => {
                    let kind = message.kind();
                    let operation = message.cause().0 as usize;
                    let sent = MessageRef { from, to, kind, operation, earlier_match_count: 0 };
                    let earlier = self
                        .messages
                        .iter()
                        .filter(|message| {
                            MessageRef { earlier_match_count: 0, ..message.0 } == sent
                        })
                        .count();
                    self.messages.push((
                        MessageRef { earlier_match_count: earlier, ..sent },
                        Some(Rc::new(message)),
                    ));
                }
                Output::Reply { id, response } => {
                    let operation = id.0 as usize;
                    let answer = Answer::from(&response);
                    if let Answer::Versions(versions) = &answer {
                        self.contexts[plan.operations[operation].client].merge(&versions.context());
                    }
                    self.events.push(operation);
                    self.answers[operation] = Some(answer);
                }
                // Each node is a replica, so a coordinator stores its write at once.
                Output::Event(Event::Stored { dot, .. })
                    if dot.actor.node == from && node.compares_times() =>
                {
                    self.now = self.now + Duration::from_us(1);
                }
                Output::Event(_) => {}
            }
        }
    }

    pub(crate) fn outcome(&self, plan: &Plan) -> String {
        let values = |siblings: &Siblings| {
            siblings.values().map(|value| value.as_str().to_owned()).collect::<BTreeSet<_>>()
        };
        let answer = |answer: &Answer| {
            if let Answer::Versions(siblings) = answer { Some(values(siblings)) } else { None }
        };
        let answers: Vec<_> =
            self.answers.iter().map(|result| result.as_ref().map(answer)).collect();
        let disks = self.nodes.iter().filter(|_| plan.watches_disks);
        let disk_contents: BTreeSet<_> =
            disks.map(|node| node.disk().get(&plan.key).map(values)).collect();
        format!("{:?} {answers:?} {disk_contents:?}", self.events)
    }

    pub(crate) fn is_won(&self, plan: &Plan) -> bool {
        plan.operations.iter().zip(&self.answers).all(|(planned, answer)| {
            let is_given =
                |wanted: &Wanted| answer.as_ref().is_some_and(|given| wanted.accepts(given));
            planned.wanted.as_ref().is_none_or(is_given)
        })
    }

    fn identity(&self, plan: &Plan) -> u64 {
        let mut all = DefaultHasher::new();
        (self.now, &self.events, &self.answers, self.faults).hash(&mut all);
        self.nodes.iter().for_each(|node| node.fingerprint(&plan.key, &mut all));
        let of_messages = self.messages.iter().filter_map(|(sent, message)| {
            let mut one = DefaultHasher::new();
            (sent.from, sent.to).hash(&mut one);
            message.as_ref()?.fingerprint(&mut one).then(|| one.finish())
        });
        of_messages.fold(all.finish(), u64::wrapping_add)
    }
}

/// Returns the outcomes of a plan.
pub(crate) fn outcomes(plan: &Plan) -> Outcomes {
    let mut outcomes = Outcomes::new();
    let mut seen = BTreeSet::new();
    let mut layer = vec![Naive::new(plan)];
    let mut depth = 0;
    while !layer.is_empty() {
        depth += 1;
        for state in std::mem::take(&mut layer) {
            for chosen in state.moves(plan) {
                let next = state.after(plan, chosen);
                let ended = next.answers.iter().flatten().count();
                if next.answers != state.answers || (plan.watches_disks && ended > 0) {
                    outcomes.entry(next.outcome(plan)).or_insert(depth);
                }
                let goes_on = plan.watches_disks || ended < plan.operations.len();
                if goes_on && seen.insert(next.identity(plan)) {
                    layer.push(next);
                }
            }
        }
    }
    outcomes
}

/// Returns the least number of steps from `start` to all wanted answers, or `None` if no run gives them.
pub(crate) fn shortest_win(plan: &Plan, start: &Naive) -> Option<usize> {
    let mut seen = BTreeSet::new();
    let mut layer = vec![start.clone()];
    let mut depth = 0;
    while !layer.is_empty() {
        if layer.iter().any(|state| state.is_won(plan)) {
            return Some(depth);
        }
        depth += 1;
        for state in std::mem::take(&mut layer) {
            if state.answers.contains(&None) {
                let successors = state.moves(plan).into_iter().map(|step| state.after(plan, step));
                layer.extend(successors.filter(|next| seen.insert(next.identity(plan))));
            }
        }
    }
    None
}
