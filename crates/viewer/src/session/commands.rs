//! The user's commands and requests, from the click to the run.

use ringside_lab::{
    ClientId, Command, CommandError, Duration, Instant, NodeId, Operation, Person, Planned,
    RequestId, UserRequest,
};
use ringside_language::text;

use super::{Cause, Session};
use crate::state::embedding::Embedding;
use crate::state::notice::Notice;
use crate::state::request_form::{RequestForm, ValueField, Verb};
use crate::{Change, FormMessage, Mechanism};

/// The fields of the request form, apart from the key, which is the selected one.
#[derive(Debug, Default)]
pub(super) struct Form {
    pub(super) value: ValueField,
    person: Person,
    /// Whether the other person makes the requests for as long as the partition lasts.
    pub(super) has_crossed: bool,
    pub(super) through: Option<NodeId>,
    ttl: Option<Duration>,
}

impl Form {
    pub(super) fn handle(&mut self, message: FormMessage) {
        match message {
            FormMessage::SetValue(value) => self.value = ValueField::typed(value),
            FormMessage::ProposeValue(value) => self.value = ValueField::proposed(value),
            FormMessage::SetPerson(person) => {
                self.person = person;
                self.has_crossed = false;
            }
            FormMessage::CrossPartition(has_crossed) => {
                self.has_crossed = has_crossed;
                // A chosen person or coordinator would hold the requests on one side.
                self.person = Person::You;
                self.through = None;
            }
            FormMessage::SetThrough(through) => {
                self.through = through;
                self.has_crossed = false;
            }
            FormMessage::SetTtl(ttl) => self.ttl = ttl,
        }
    }
}

impl Session {
    /// Returns the next request. During a partition, its person and its coordinator are on the same side.
    pub(crate) fn request_form(&self) -> RequestForm {
        let person = if self.form.has_crossed { Person::Other } else { self.form.person };
        let (person, through) = self.seat(&self.selection.key, person, self.form.through);
        RequestForm {
            key: self.selection.key.clone(),
            value: self.form.value.text.clone(),
            person,
            through,
            chosen_through: self.form.through,
            ttl: self.form.ttl,
        }
    }

    /// Sends the request of the form, through the form's coordinator or another one.
    pub(super) fn request(&mut self, verb: Verb, through: Option<NodeId>) {
        self.complete_instant();
        let mut form = self.request_form();
        form.through = through.or(form.through);
        let Some(command) = form.command(verb) else {
            return self.notify_while(Notice::done(text!("Type a key first.")), Cause::NoKey);
        };
        // At a fixed speed, the user decides when time runs.
        if self.act(command).is_ok() && self.speed.is_automatic {
            self.set_playing(true);
        }
    }

    /// Lets everything happen that is due at the present instant. A new command comes after all of that, so a partition
    /// of this instant applies to a request even if the user has stepped back to just before it.
    fn complete_instant(&mut self) {
        self.complete_seek();
        self.run.timeline.advance_to(self.run.timeline.now());
    }

    pub(super) fn plan(&mut self, command: Command, delay: Duration) {
        self.complete_seek();
        let at = (self.run.timeline.now() + delay).since_start();
        _ = self.act(Command::Plan(Planned { at, command: Box::new(command) }));
    }

    pub(super) fn switch_on(&mut self, mechanism: Mechanism) {
        self.complete_seek();
        let mut settings = self.lab().cluster().settings().clone();
        match mechanism {
            Mechanism::AntiEntropy => settings.anti_entropy.on = true,
            Mechanism::Gossip => settings.gossip.on = true,
        }
        _ = self.act(Command::Settings(Box::new(settings)));
    }

    /// Executes a command of the user. In the past it starts a branch. Returns the request of a write, read or delete.
    ///
    /// # Errors
    ///
    /// Returns the notice that tells the user why the command was refused. The run has not changed then.
    pub(crate) fn act(&mut self, mut command: Command) -> Result<Option<RequestId>, Notice> {
        self.complete_seek();
        if self.selection.node_menu.is_some() {
            self.selection.clear_nodes();
        }
        if let Some(refusal) = self.refusal(&command) {
            self.notify_while(refusal.clone(), Cause::Refusal);
            return Err(refusal);
        }
        self.end_replay();
        self.leave_story();
        if let Command::Ask { person, key, through, .. } = &mut command {
            self.complete_instant();
            (*person, *through) = self.seat(key, *person, *through);
        }
        let overlap = self.overlap_with_own_write(&command);
        let value = command.request().and_then(|request| request.value.map(str::to_owned));
        // The future of a story can be told again, so it needs no branch.
        let result = if self.run.timeline.is_in_the_past() && !self.is_run_as_told() {
            self.execute_on_branch(command)
        } else {
            self.execute(command)
        };
        let request = result.map_err(|error| {
            let refusal = Notice::refused(error.to_string());
            self.notify_while(refusal.clone(), Cause::Refusal);
            refusal
        })?;
        if request.is_some() {
            self.select_own_operation();
        }
        if let Some(value) = value {
            self.form.value.note_written(&value);
        }
        if let Some(overlap) = overlap {
            let text =
                text!("Your last put is still on its way: this one can\u{2019}t replace it.");
            self.notify_while(Notice::done(text), overlap);
        }
        if self.is_at_first_answer() {
            self.set_playing(true);
        }
        Ok(request)
    }

    /// Returns why an embedded run or a challenge does not allow a command, or `None` if it is allowed.
    fn refusal(&self, command: &Command) -> Option<Notice> {
        if self.embedding() == Some(Embedding::ReadOnly) {
            return Some(Notice::done(text!(
                "This run is here to be watched. Open it in Ringside to act on it."
            )));
        }
        let lesson = self.challenge.as_ref()?;
        if !lesson.challenge.allows(command) {
            return Some(Notice::refused(text!(
                "\u{201c}{command}\u{201d} is not allowed here",
                command = command.words()
            )));
        }
        self.is_challenge_over().then(|| {
            Notice::refused(text!(
                "The challenge is judged up to here. Go back on the line of time to act."
            ))
        })
    }

    /// Returns the moment at which the open challenge ends, or `None` if no challenge is open.
    pub(super) fn challenge_end(&self) -> Option<Instant> {
        self.challenge.as_ref().map(|lesson| Instant::ZERO + lesson.challenge.lasts)
    }

    pub(super) fn is_challenge_over(&self) -> bool {
        self.challenge_end().is_some_and(|end| self.run.timeline.now() >= end)
    }

    /// Returns the cause for a notice if a command writes a key that the same person is still writing.
    fn overlap_with_own_write(&self, command: &Command) -> Option<Cause> {
        let UserRequest { key, client, .. } = write_of(command)?;
        self.lab().is_writing(key, client).then(|| Cause::Write(key.to_owned(), client))
    }

    /// Executes a command on a new branch, and keeps the run as it was. A refused command starts no branch.
    fn execute_on_branch(&mut self, command: Command) -> Result<Option<RequestId>, CommandError> {
        let before = self.run.timeline.clone();
        let request = match self.execute(command) {
            Ok(request) => request,
            Err(error) => {
                self.run.timeline = before;
                return Err(error);
            }
        };
        let kept = self.run.branches.name().short();
        let mut words = text!("This is another future. {kept} is kept: its line leads back to it.");
        if let Some(dropped) = self.run.branches.next_to_drop() {
            words.push(' ');
            words.push_str(&text!("{run} makes room.", run = dropped.short()));
        }
        self.run.branches.branch(before, self.run.timeline.now());
        self.notify(Notice::done(words));
        Ok(request)
    }

    /// Executes a command now, without the checks and notices of [`Session::act`]. It discards the run's future.
    pub(crate) fn execute(&mut self, command: Command) -> Result<Option<RequestId>, CommandError> {
        let was_in_the_past = self.run.timeline.is_in_the_past();
        let ends_opening =
            was_in_the_past || command.request().is_some() || matches!(command, Command::Load(_));
        self.share_scheduled_context(&command);
        let request = self.run.timeline.command(command)?;
        if ends_opening {
            self.run.opening = None;
        }
        if let Some(story) = &mut self.story {
            story.is_run_changed = true;
        }
        if was_in_the_past {
            self.note_change(Change::Future);
        }
        self.address.mark_outdated();
        self.drop_refusal();
        Ok(request)
    }

    /// Before a write of the user, gives the user's client the causal context of the scheduled clients.
    fn share_scheduled_context(&mut self, command: &Command) {
        if let Some(UserRequest { client, key, .. }) = write_of(command)
            && client != ClientId::OTHER
            && self.lab().can_be_informed(key, client)
        {
            // It is refused for the same reasons as the write, which reports them.
            let inform = Command::Inform { key: key.to_owned(), through: client.node() };
            _ = self.run.timeline.command(inform);
        }
    }
}

/// Returns the request of a command that writes or deletes.
fn write_of(command: &Command) -> Option<UserRequest<'_>> {
    command.request().filter(|request| request.operation != Operation::Get)
}
