//! Replays an interleaving as an ordinary simulated run. The steps come from the model checker, or from a player.
//!
//! The model checker has no clock, and delivers messages in any order. To get the same order in the simulator, the
//! replay holds each message between nodes halfway to its receiver, and releases it at the step that delivers it.

use std::sync::Arc;

use ringside_model_checker::{Answer, MessageRef, Run, RunStep};
use ringside_sim::{
    ClientId, Contents, Endpoint, Entry, EntryKind, InFlight, MessageId, MessageKind, Outcome,
};
use ringside_store::version::Dot;
use ringside_store::{Duration, Instant, NodeId, RequestId};

use super::setup::MAX_CLIENT_WAIT;
use super::{ModelCheckError, Puzzle, text};
use crate::lab::Lab;
use crate::scenario::{Command, LatencyModel};

/// An ordinary run that has replayed some steps of a puzzle, and is paused after the last step.
#[derive(Clone, Debug)]
pub struct Replay {
    /// The run, paused after the last step.
    pub lab: Lab,
    /// The time and the description of each step.
    pub steps: Vec<(Instant, String)>,
    pub(super) puzzle: Arc<Puzzle>,
    pub(super) moves: Vec<RunStep>,
    /// The progress of each operation of the script, or `None` if the operation has not begun.
    pub(super) operations: Vec<Option<BegunOperation>>,
    /// The messages that the operations have sent between nodes, in the order of sending.
    pub(super) messages: Vec<SentMessage>,
}

#[derive(Clone, Debug)]
pub(super) struct BegunOperation {
    pub(super) request: RequestId,
    pub(super) coordinator: NodeId,
    /// The answer, once the operation has ended.
    pub(super) answer: Option<Answer>,
}

/// A message that an operation has sent between two nodes.
#[derive(Clone, Debug, PartialEq)]
pub struct SentMessage {
    id: MessageId,
    /// The name by which a step refers to the message.
    pub name: MessageRef,
    /// What the message carries.
    pub contents: Contents,
    /// The number of the step that sent it, from 1.
    pub sent_in: usize,
    /// The number of the step that delivered or lost it, or `None` while it waits.
    pub ended_in: Option<usize>,
}

impl Replay {
    /// Begins a puzzle.
    pub fn new(puzzle: &Arc<Puzzle>) -> Self {
        Self {
            lab: puzzle.start.clone(),
            steps: Vec::new(),
            puzzle: puzzle.clone(),
            moves: Vec::new(),
            operations: vec![None; puzzle.requests().len()],
            messages: Vec::new(),
        }
    }

    /// Begins a puzzle and makes these moves. Returns `None` if one of them is not allowed.
    pub fn of_moves(puzzle: &Arc<Puzzle>, moves: &[RunStep]) -> Option<Self> {
        let mut replay = Self::new(puzzle);
        moves.iter().all(|step| replay.play(*step)).then_some(replay)
    }

    /// Returns the position after the first `count` moves, or `None` if there are fewer.
    pub fn until_move(&self, count: usize) -> Option<Self> {
        let mut replay = Self::new(&self.puzzle);
        self.moves.get(..count)?.iter().try_for_each(|step| replay.apply_step(*step))?;
        Some(replay)
    }

    /// Makes a player's move. Returns `false`, and changes nothing, if the move is not among the
    /// [allowed moves](Replay::allowed_moves).
    pub fn play(&mut self, step: RunStep) -> bool {
        self.allowed_moves().contains(&step) && self.apply_step(step).is_some()
    }

    /// Continues with an interleaving that the model checker found.
    ///
    /// # Errors
    ///
    /// Fails if the cluster's answers differ from the answers that the model checker found.
    pub(super) fn continued(mut self, interleaving: &Run) -> Result<Self, ModelCheckError> {
        let all_steps_applied =
            interleaving.steps.iter().all(|step| self.apply_step(*step).is_some());
        let expected_dots = interleaving.answers.iter().map(|answer| answer.as_ref().map(dots_of));
        let actual_dots = (0..self.operations.len()).map(|index| self.answer(index).map(dots_of));
        // The model checker ignores time, so any difference means that the result depends on timing.
        if !all_steps_applied || !expected_dots.eq(actual_dots) {
            return Err(ModelCheckError::DependsOnTime);
        }
        Ok(self)
    }

    /// Returns the answer of an operation, or `None` if the operation has not ended.
    pub(super) fn answer(&self, index: usize) -> Option<&Answer> {
        self.operations[index].as_ref()?.answer.as_ref()
    }

    /// Releases the messages that are still held, so that the operations can finish.
    pub(super) fn release_all(&mut self) {
        self.wait_half_delays(2);
        for id in self.held_messages().map(|message| message.id).collect::<Vec<_>>() {
            self.execute(Command::Release(id));
        }
    }

    /// Carries out one step of the interleaving, and records its description. Returns `None` if the simulated cluster
    /// does not allow the step.
    fn apply_step(&mut self, step: RunStep) -> Option<()> {
        self.steps.push((self.lab.now(), text::describe_step(self, step)));
        self.moves.push(step);
        // Each arm gives the time until the step has had its effect, in units of half a message delay. Messages are
        // held halfway, so a released message needs one unit to arrive. A new request or a duplicate needs two.
        let half_delays = match step {
            RunStep::Begin { operation, through } => {
                let script = &self.puzzle.script;
                let scripted = &script.operations[operation];
                let command = script.command(
                    scripted.client,
                    scripted.operation,
                    scripted.value.as_deref(),
                    through,
                );
                // The first `?` is for a refused command, and the second for a command that made no request.
                let request = self.lab.command(command).ok()??;
                self.operations[operation] =
                    Some(BegunOperation { request, coordinator: through, answer: None });
                2
            }
            RunStep::Deliver(message) => {
                let id = self.end_message(message)?;
                self.execute(Command::Release(id)).map(|()| 1)?
            }
            RunStep::Duplicate(message) => {
                self.execute(Command::Duplicate(self.message(message)?.id)).map(|()| 2)?
            }
            RunStep::Lose(message) => {
                let id = self.end_message(message)?;
                self.execute(Command::Drop(id)).map(|()| 0)?
            }
            RunStep::Crash { node, is_wiped } => {
                self.execute(if is_wiped { Command::Wipe(node) } else { Command::Crash(node) })?;
                self.wait_half_delays(1);
                self.execute(Command::Restart(node)).map(|()| 0)?
            }
            RunStep::Timeout => return self.time_out_operations(),
        };
        self.wait_half_delays(half_delays);
        self.hold_new_messages()?;
        // Replies to clients are not held. Wait until the reply arrives, so that the next operation begins after this
        // operation has ended.
        if self.lab.in_flight().any(|message| message.kind == MessageKind::Reply) {
            self.wait_half_delays(2);
        }
        Some(())
    }

    /// Lets all operations in progress time out.
    fn time_out_operations(&mut self) -> Option<()> {
        let end = self.lab.now() + MAX_CLIENT_WAIT;
        while let Some(due) = self.lab.cluster().next_due().filter(|due| *due < end) {
            self.advance_to(due);
            self.hold_new_messages()?;
        }
        self.advance_to(end);
        Some(())
    }

    /// Advances the run until the messages that were just sent are halfway, and then holds them.
    fn hold_new_messages(&mut self) -> Option<()> {
        let new_messages = self.record_new_messages();
        self.wait_half_delays(1);
        new_messages.into_iter().try_for_each(|id| self.execute(Command::Hold(id)))
    }

    /// Records the operations' messages that are newly in flight between nodes, and returns their IDs.
    fn record_new_messages(&mut self) -> Vec<MessageId> {
        let in_flight = self.lab.cluster().in_flight_with_contents(None);
        let mut moving: Vec<(InFlight, Contents)> = in_flight
            .filter(|(message, ..)| message.held.is_none())
            .map(|(message, contents, _)| (message, contents))
            .collect();
        ringside_sorted::sort_by_key(&mut moving, |(message, _)| message.id);
        let old_count = self.messages.len();
        for (InFlight { id, kind, request, from, to, .. }, contents) in moving {
            let is_own = |begun: &Option<BegunOperation>| {
                begun.as_ref().is_some_and(|begun| begun.request == request)
            };
            let (Endpoint::Node(from), Endpoint::Node(to), Some(operation)) =
                (from, to, self.operations.iter().position(is_own))
            else {
                continue;
            };
            let mut name = MessageRef { from, to, kind, operation, earlier_match_count: 0 };
            name.earlier_match_count =
                self.messages.iter().filter(|sent| sent.name.matches(name)).count();
            let sent_in = self.moves.len();
            self.messages.push(SentMessage { id, name, contents, sent_in, ended_in: None });
        }
        self.messages[old_count..].iter().map(|message| message.id).collect()
    }

    /// Advances the run by `half_delays` times half a message delay. Background messages, such as gossip, are dropped,
    /// because the model checker does not model them.
    fn wait_half_delays(&mut self, half_delays: u8) {
        let LatencyModel::Constant(message_delay) = *self.lab.latency() else {
            unreachable!("every message of a puzzle takes the same time");
        };
        for _ in 0..half_delays {
            let background = self
                .lab
                .in_flight()
                .filter(|message| ClientId::of(message.request).is_background());
            for id in background.map(|message| message.id).collect::<Vec<_>>() {
                self.execute(Command::Drop(id));
            }
            self.advance_to(self.lab.now() + Duration::from_us(message_delay.as_us() / 2));
        }
    }

    /// Advances the run, and records the answers that clients get.
    fn advance_to(&mut self, until: Instant) {
        let operations = &mut self.operations;
        let mut record_answer = |entry: &Entry| {
            if let EntryKind::Returned { request, outcome } = &entry.kind
                && let Some(begun) =
                    operations.iter_mut().flatten().find(|begun| begun.request == *request)
            {
                let response =
                    if let Outcome::Answered(response) = outcome { Some(response) } else { None };
                begun.answer = Some(response.map_or(Answer::Failed, Answer::from));
            }
        };
        // `advance_with` returns `true` once the run has reached `until`.
        while !self.lab.advance_with(until, u64::MAX, &mut record_answer) {}
    }

    /// Executes a command. Returns `None` if the command is refused.
    fn execute(&mut self, command: Command) -> Option<()> {
        self.lab.command(command).ok().map(drop)
    }

    fn held_messages(&self) -> impl Iterator<Item = InFlight> {
        self.lab.in_flight().filter(|message| message.held.is_some())
    }

    pub(super) fn message(&self, name: MessageRef) -> Option<&SentMessage> {
        self.messages.iter().find(|message| message.name == name)
    }

    /// Records that the present step ends a message, and returns the simulator's ID of that message.
    fn end_message(&mut self, name: MessageRef) -> Option<MessageId> {
        let message = self.messages.iter_mut().find(|message| message.name == name)?;
        message.ended_in = Some(self.moves.len());
        Some(message.id)
    }
}

/// Lists the dots of the versions in an answer.
fn dots_of(answer: &Answer) -> Vec<Dot> {
    match answer {
        Answer::Versions(versions) => versions.iter().map(|version| version.dot).collect(),
        Answer::Failed => Vec::new(),
    }
}
