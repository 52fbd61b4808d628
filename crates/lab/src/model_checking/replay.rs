//! Replays an interleaving that the model checker has found, as an ordinary simulated run.
//!
//! The model checker has no clock, and delivers messages in any order. To get the same order in the simulator, the
//! replay holds each message between nodes halfway to its receiver, and releases it at the step that delivers it.

use ringside_model_checker::{Answer, MessageRef, Run, RunStep};
use ringside_sim::{
    ClientId, Endpoint, Entry, EntryKind, InFlight, MessageId, MessageKind, Outcome,
};
use ringside_store::version::Dot;
use ringside_store::{Duration, Instant, NodeId, RequestId};

use super::setup::MAX_CLIENT_WAIT;
use super::start::StartState;
use super::{ModelCheckError, Script, text};
use crate::lab::Lab;
use crate::scenario::Command;

/// An ordinary run that has replayed an interleaving, and is paused after the last step.
#[derive(Debug)]
pub struct Replay {
    /// The run, paused after the last step.
    pub lab: Lab,
    /// Sentences that describe the starting state. Empty for the default starting state.
    pub(super) start_description: Vec<String>,
    /// The time and the description of each step.
    pub steps: Vec<(Instant, String)>,
    /// The time that a message takes to arrive, unless it is held.
    message_delay: Duration,
    /// The progress of each operation of the script:
    ///
    /// - `None` if it has not begun.
    /// - `Some((request, None))` while it is in progress.
    /// - `Some((request, Some(dots)))` once it has ended. `dots` identifies the versions in its answer, and is empty if
    ///   the operation failed.
    operations: Vec<Option<(RequestId, Option<Vec<Dot>>)>>,
    /// The messages that the operations have sent between nodes, in the order of sending.
    messages: Vec<InFlight>,
}

impl Replay {
    /// Replays an interleaving that the model checker found. `lab` must be in the starting state.
    ///
    /// # Errors
    ///
    /// Fails if the cluster's answers differ from the answers that the model checker found.
    pub(super) fn new(
        start: &StartState,
        lab: &Lab,
        script: &Script,
        interleaving: &Run,
    ) -> Result<Self, ModelCheckError> {
        let mut replay = Self {
            lab: lab.clone(),
            start_description: start.description.clone(),
            steps: Vec::new(),
            message_delay: start.message_delay(),
            operations: vec![None; script.operations.len()],
            messages: Vec::new(),
        };
        let all_steps_applied =
            interleaving.steps.iter().all(|step| replay.apply_step(script, *step).is_some());
        let expected_dots = interleaving.answers.iter().map(|answer| answer.as_ref().map(dots_of));
        let actual_dots = replay
            .operations
            .iter()
            .map(|operation| operation.as_ref().and_then(|(_, dots)| dots.clone()));
        // The model checker ignores time, so any difference means that the result depends on timing.
        if !all_steps_applied || !expected_dots.eq(actual_dots) {
            return Err(ModelCheckError::DependsOnTime);
        }
        Ok(replay)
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
    fn apply_step(&mut self, script: &Script, step: RunStep) -> Option<()> {
        let has_held_write = |node: NodeId| {
            self.held_messages().any(|message| {
                message.kind == MessageKind::Write && message.to == Endpoint::Node(node)
            })
        };
        self.steps.push((self.lab.now(), text::describe_step(script, step, has_held_write)));
        // Each arm gives the time until the step has had its effect, in units of half a message delay. Messages are
        // held halfway, so a released message needs one unit to arrive. A new request or a duplicate needs two.
        let half_delays = match step {
            RunStep::Begin { operation, through } => {
                let scripted = &script.operations[operation];
                let command = script.command(
                    scripted.client,
                    scripted.operation,
                    scripted.value.as_deref(),
                    through,
                );
                // The first `?` is for a refused command, and the second for a command that made no request.
                self.operations[operation] = Some((self.lab.command(command).ok()??, None));
                2
            }
            RunStep::Deliver(message) => {
                self.execute(Command::Release(self.find_message(message)?)).map(|()| 1)?
            }
            RunStep::Duplicate(message) => {
                self.execute(Command::Duplicate(self.find_message(message)?)).map(|()| 2)?
            }
            RunStep::Lose(message) => {
                self.execute(Command::Drop(self.find_message(message)?)).map(|()| 0)?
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
        let is_between_nodes =
            |message: &InFlight| !matches!(message.kind, MessageKind::Request | MessageKind::Reply);
        let mut new_messages: Vec<InFlight> =
            self.lab.in_flight().filter(|message| message.held.is_none()).collect();
        new_messages.retain(|message| {
            is_between_nodes(message) && !ClientId::of(message.request).is_background()
        });
        ringside_sorted::sort_few_by_key(&mut new_messages, |message| message.id);
        self.messages.extend(&new_messages);
        new_messages.iter().map(|message| message.id).collect()
    }

    /// Advances the run by `half_delays` times half a message delay. Background messages, such as gossip, are dropped,
    /// because the model checker does not model them.
    fn wait_half_delays(&mut self, half_delays: u8) {
        for _ in 0..half_delays {
            let background = self
                .lab
                .in_flight()
                .filter(|message| ClientId::of(message.request).is_background());
            for id in background.map(|message| message.id).collect::<Vec<_>>() {
                self.execute(Command::Drop(id));
            }
            self.advance_to(self.lab.now() + Duration::from_us(self.message_delay.as_us() / 2));
        }
    }

    /// Advances the run, and records the answers that clients get.
    fn advance_to(&mut self, until: Instant) {
        let operations = &mut self.operations;
        let mut record_answer = |entry: &Entry| {
            if let EntryKind::Returned { request, outcome } = &entry.kind
                && let Some((_, answer_dots)) =
                    operations.iter_mut().flatten().find(|(id, _)| *id == *request)
            {
                let response =
                    if let Outcome::Answered(response) = outcome { Some(response) } else { None };
                *answer_dots = Some(dots_of(&response.map_or(Answer::Failed, Answer::from)));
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

    /// Returns the simulator's ID of a message that the model checker refers to.
    fn find_message(&self, wanted: MessageRef) -> Option<MessageId> {
        let request = self.operations[wanted.operation].as_ref()?.0;
        let wanted_fields =
            (Endpoint::Node(wanted.from), Endpoint::Node(wanted.to), wanted.kind, request);
        let mut matching = self.messages.iter().filter(|message| {
            (message.from, message.to, message.kind, message.request) == wanted_fields
        });
        matching.nth(wanted.earlier_match_count).map(|message| message.id)
    }
}

/// Lists the dots of the versions in an answer.
fn dots_of(answer: &Answer) -> Vec<Dot> {
    match answer {
        Answer::Versions(versions) => versions.iter().map(|version| version.dot).collect(),
        Answer::Failed => Vec::new(),
    }
}
