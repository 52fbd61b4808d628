//! The user's commands and requests: how they are checked, prepared and executed.
//!
//! The user acts as one of the *people* Ann, Ben and Cy. During a partition they are on different sides. At the *automatic
//! pace*, the app chooses the playback speed and skips idle time.

use ringside_lab::frame::{NodeGroup, have_others_seen_more, is_writing, stored_versions};
use ringside_lab::timeline::Timeline;
use ringside_lab::views::ring::shown_messages;
use ringside_lab::{
    ClientId, Command, CommandError, Lab, NodeId, Operation, Person, RequestId, UserRequest, Value,
    VersionVector,
};
use ringside_language::text;

use super::remarks::Remark;
use super::{Cause, Change, EntryKind, SavedState, Session};
use crate::guide::{Event, Permission, is_takeover};
use crate::message::FormMessage;
use crate::state::embedding::Embedding;
use crate::state::group_action::GroupAction;
use crate::state::notice::Notice;
use crate::state::proposals::unused_proposal;
use crate::state::request_form::{RequestForm, ValueField, Verb};

impl Session {
    pub(super) fn handle_form(&mut self, message: FormMessage) {
        match message {
            FormMessage::SetValue(value) => {
                self.form.value = ValueField::typed(value, self.version_stamp());
            }
            FormMessage::SetPerson(person) => self.form.person = person,
            FormMessage::SetCoordinator(node) if node == self.form.chosen_coordinator => {}
            FormMessage::SetCoordinator(node) => {
                self.record_action(EntryKind::Coordinator);
                self.choose_coordinator(node);
            }
            FormMessage::SetTtl(ttl) => self.form.ttl = ttl,
        }
    }

    pub(super) fn choose_coordinator(&mut self, node: Option<NodeId>) {
        self.form.chosen_coordinator = node;
        self.set_remark(Remark::Choice(match node {
            Some(node) => text!("Write and Read now go through {node}."),
            None => text!("The coordinator is chosen automatically again.").to_owned(),
        }));
    }

    /// Gives up a chosen coordinator that is no member. A crashed node stays chosen, because it can come back.
    pub(super) fn forget_departed_coordinator(&mut self) {
        if let Some(node) = self.form.chosen_coordinator
            && !self.lab().members().contains(&node)
        {
            self.form.chosen_coordinator = None;
            self.add_side_effect(text!("{node} is not in the ring, so it cannot coordinate."));
        }
    }

    /// Returns the form for the next request. During a partition, its person and its coordinator are on the same side.
    pub(crate) fn request_form(&self) -> RequestForm {
        let (person, through) = self.person_and_coordinator(
            &self.selection.key,
            self.form.person,
            self.form.chosen_coordinator,
        );
        RequestForm {
            key: self.selection.key.clone(),
            data_type: self.run.scenario.data_type(&self.selection.key),
            value: self.form.value.text.clone(),
            person,
            through,
            chosen_coordinator: self.form.chosen_coordinator,
            ttl: self.form.ttl,
        }
    }

    /// Sends the request in the form. `through` overrides the form's coordinator.
    pub(super) fn send_request(&mut self, verb: Verb, through: Option<NodeId>) {
        // A form without a key yields no command. Such a request is refused, so it must not advance the run.
        if self.request_form().command(verb).is_some() {
            self.process_due_events();
        }
        self.send_form(self.request_form(), verb, through);
    }

    /// Sends the request in the form as a person, through a node on their side of the partition.
    pub(super) fn send_request_as(&mut self, person: Person, verb: Verb) {
        // A conflict between milk and milk would show nothing.
        let form = self.offered_form(None);
        self.send_form(RequestForm { person, chosen_coordinator: None, ..form }, verb, None);
    }

    /// Sends a write that the app has offered.
    pub(super) fn send_offered_write(&mut self, through: Option<NodeId>) {
        self.process_due_events();
        self.send_form(self.offered_form(None), Verb::Put, through);
    }

    /// Returns the form for a write that the app offers. Its value is that of the field, unless that is `rival`,
    /// is stored for the key, or is on its way there.
    pub(crate) fn offered_form(&self, rival: Option<&str>) -> RequestForm {
        let form = self.request_form();
        // Repeating an update of a counter or a set is useful.
        if form.data_type.is_some() && rival.is_none() {
            return form;
        }
        let lab = self.lab();
        let stored = stored_versions(lab.cluster(), &form.key);
        let mut taken = Vec::from_iter(rival);
        taken.extend(stored.iter().flat_map(|versions| versions.values()).map(Value::as_str));
        let mut writes = lab.commands().iter().filter_map(|(_, command)| write_request_of(command));
        let last_write = writes.rfind(|write| write.key == form.key);
        taken.extend(
            last_write
                .filter(|write| is_writing(lab, write.key, write.client))
                .and_then(|write| write.value),
        );
        RequestForm { value: unused_proposal(form.value, &|value| taken.contains(&value)), ..form }
    }

    /// Returns the user's own merge of the selected key's siblings: a value that was typed after the last of them.
    pub(crate) fn typed_merge(&self) -> Option<String> {
        self.form.value.merge_of(self.version_stamp()).map(str::to_owned)
    }

    /// Returns a number that changes when another key is selected, or the selected key gets a new version.
    fn version_stamp(&self) -> u64 {
        let key = &self.selection.key;
        let mut clock = VersionVector::new();
        stored_versions(self.lab().cluster(), key)
            .iter()
            .for_each(|versions| clock.merge(&versions.clock()));
        clock
            .iter()
            .fold(self.lab().key(key).position(), |stamp, (_, count)| stamp.wrapping_add(count))
    }

    /// Sends a form's request. A coordinator that nobody has chosen is left open, because time may pass before the request
    /// begins, and a partition may then separate that node from the person.
    fn send_form(&mut self, mut form: RequestForm, verb: Verb, through: Option<NodeId>) {
        form.through = through.or(form.chosen_coordinator);
        let Some(command) = form.command(verb) else {
            return self.notify_while(Notice::info(text!("Type a key first.")), Cause::NoKey);
        };
        if self.execute_user_command(command).is_err() {
            return;
        }
        if verb == Verb::Put {
            self.form.value.show_substitute(&form.value);
        }
        if let Some(node) = form.chosen_coordinator
            && form.through == Some(node)
            && self.lab().cluster().node(node).is_some_and(|view| !view.up)
        {
            self.add_side_effect(text!("The chosen coordinator {node} is down."));
        }
    }

    /// Processes all events that are due at the current instant, so that a new command comes after them. For example,
    /// the user may have stepped back to just before a partition that begins at this instant. A new request then still
    /// meets the partition.
    pub(crate) fn process_due_events(&mut self) {
        self.assert_no_seek();
        self.run.timeline.advance_to(self.run.timeline.now());
    }

    /// Executes a command of the user. If the run was rewound, the command starts a branch. Returns the request's id if
    /// the command is a write, a read or a delete.
    ///
    /// # Errors
    ///
    /// Returns the notice that tells the user why the command was refused. The run has not changed then.
    pub(crate) fn execute_user_command(
        &mut self,
        mut command: Command,
    ) -> Result<Option<RequestId>, Notice> {
        self.process_due_events();
        self.selection.menu = None;
        let permission = self
            .permit(&command)
            .inspect_err(|refusal| self.notify_while(refusal.clone(), Cause::Refusal))?;
        self.end_skip();
        if matches!(permission, Permission::AfterRestart(_)) {
            // Restart the lesson's challenge from the moment at which the user may first act.
            self.go_to_challenge_start();
        }
        let before = self.saved_state();
        // A command in a rewound run starts a branch, so that the old future is kept. No branch is needed if the guide
        // can show that future again.
        let is_rewound = self.run.timeline.is_in_the_past();
        let left_branch =
            (is_rewound && !self.guide.can_replay_run()).then(|| self.run.timeline.clone());
        self.suspend_guide();
        self.dismiss_action_notice();
        // A user who cancels one planned event wants the others to stay.
        if !matches!(command, Command::Cancel(_)) {
            self.cancel_guide_plan();
        }
        if !is_rewound && !self.guide.is_in_challenge() {
            self.finish_open_write(&command);
        }
        self.prepare_for_command(&mut command);
        let reaction = self.reaction_to(&command);
        let warning_cause = self.overlap_warning_cause(&command);
        let starts_playback =
            self.guide.starts_time(&command, &self.run.timeline, self.speed.is_automatic);
        let request_id = match self.execute(command) {
            Ok(request_id) => request_id,
            Err(error) => return Err(self.take_back_refused(&error, &before, left_branch)),
        };
        self.undo.record(before, EntryKind::Run);
        self.run.has_actions = true;
        if let Some(left_branch) = left_branch {
            self.keep_branch(left_branch);
        }
        self.guide.handle(Event::UserAction);
        self.react(reaction, request_id);
        if let Some(warning_cause) = warning_cause {
            let text = text!("The last write is still on its way, so this one can’t replace it.");
            self.notify_while(Notice::info(text), warning_cause);
        }
        if let Permission::AfterRestart(notice) = permission {
            self.notify_while(notice, Cause::Action);
        }
        if starts_playback {
            self.set_playing(true);
            // Under a time limit, pause once the command has had its effect. Time must not pass while the user thinks.
            self.pacing.stops_at_rest = self.guide.time_limit().is_some();
        }
        Ok(request_id)
    }

    /// Acts on all nodes of a group at one instant. One Undo takes all of that back.
    pub(crate) fn act_on_group(&mut self, group: NodeGroup, action: GroupAction) {
        self.process_due_events();
        let frame = self.lab().frame(&self.selection.focus());
        let mut commands = action.commands(&frame, group).into_iter();
        if let Some(first) = commands.next()
            && self.execute_user_command(first).is_ok()
        {
            for command in commands {
                if let Err(error) = self.execute(command) {
                    return self.notify_while(Notice::refused(error.to_string()), Cause::Refusal);
                }
            }
        }
    }

    /// Brings the run into the state that a command expects. During a partition, it also gives a request a coordinator
    /// that the requesting person can reach.
    fn prepare_for_command(&mut self, command: &mut Command) {
        if self.guide.finishes_script_before(command, &self.run.timeline) {
            self.finish_scripted_requests();
        }
        // No messages are drawn while time is fast-forwarded, so deliver the messages that are in flight now. Otherwise
        // the user could restart a node and see a message arrive there that they never saw leave, such as a retried
        // hint.
        if self.is_fast_forwarding() && !self.lab().workload().on {
            let ring_messages = shown_messages(self.lab(), self.selection.shown_key(), None);
            let moving_messages = ring_messages
                .iter()
                .filter(|message| message.contents.is_some() && message.flight.held.is_none());
            if let Some(last_arrival) = moving_messages.map(|message| message.flight.arrives).max()
            {
                self.run.timeline.advance_to(last_arrival);
            }
        }
        if let Command::Ask { person, key, through, .. } = command {
            // In a sloppy quorum, a fallback replaces a failed replica only once that replica is suspected. So advance
            // time to the suspicion before sending the request. The automatic pace would skip that idle time anyway.
            let is_sloppy = self.lab().cluster().settings().quorum.sloppy;
            if is_sloppy && self.can_skip_idle_time() && self.lab().is_fault_unnoticed() {
                self.skip_to_suspicion();
            }
            (*person, *through) = self.person_and_coordinator(key, *person, *through);
            if through.is_none()
                && let Some(choice) = self.choice_before_traffic()
            {
                *through = self.lab().cluster().next_coordinator(
                    choice,
                    person.client(),
                    &self.lab().key(key),
                );
            }
        }
    }

    /// Before a person writes a key, skips to the answer of their open write of that key. A held message would make that
    /// write fail, so it keeps the write open.
    fn finish_open_write(&mut self, command: &Command) {
        let (Command::Ask { person, key, through, .. }, Some(_)) = (command, overwrite_of(command))
        else {
            return;
        };
        let client = self.person_and_coordinator(key, *person, *through).0.client();
        let is_held = |lab: &Lab| {
            lab.in_flight()
                .any(|flight| flight.held.is_some() && ClientId::of(flight.request) == client)
        };
        let timeline = &mut self.run.timeline;
        while is_writing(timeline.lab(), key, client) && !is_held(timeline.lab()) && timeline.step()
        {
        }
        timeline.advance_to(timeline.now());
    }

    /// Decides whether the user may give a command now. The error is the notice that says why not.
    fn permit(&self, command: &Command) -> Result<Permission, Notice> {
        if self.embedding() == Some(Embedding::ReadOnly) {
            return Err(Notice::info(text!(
                "This run is read-only. Open it in Ringside to change it."
            )));
        }
        self.guide.permit(command, self.run.timeline.now())
    }

    /// Detects a command that writes a key while the same client's previous write of that key is still in progress. It
    /// returns the `Cause` of the warning, which keeps the warning visible until the writes have ended.
    fn overlap_warning_cause(&self, command: &Command) -> Option<Cause> {
        let UserRequest { key, client, .. } = overwrite_of(command)?;
        let command_index = self.lab().commands().len();
        is_writing(self.lab(), key, client).then(|| Cause::Write {
            key: key.to_owned(),
            client,
            command_index,
        })
    }

    /// Takes back what was done for a command that the run has refused, and tells the user why.
    fn take_back_refused(
        &mut self,
        error: &CommandError,
        before: &SavedState,
        left_branch: Option<Timeline>,
    ) -> Notice {
        if let Some(timeline) = left_branch {
            self.run.timeline = timeline;
        } else if *self.run.timeline.commands() != *before.branches.shown().commands {
            self.return_to(before);
        }
        let refusal = Notice::refused(error.to_string());
        self.notify_while(refusal.clone(), Cause::Refusal);
        refusal
    }

    /// Keeps the run as it was before a command in its past.
    fn keep_branch(&mut self, left: Timeline) {
        let old_branch = self.run.branches.name().short_name();
        let mut text = if self.stage().has_bar() {
            text!(
                "You started a new branch. The timeline, under All controls, still has {kept}.",
                kept = old_branch
            )
        } else {
            text!(
                "You started a new branch. Click the thin line to return to {kept}.",
                kept = old_branch
            )
        };
        if let Some(dropped) = self.run.branches.branch(left, self.run.timeline.now()) {
            text.push(' ');
            text.push_str(&text!("{run} was dropped to make room.", run = dropped.short_name()));
        }
        self.notify(Notice::info(text));
    }

    /// Executes a command now, without the checks and notices of [`Session::execute_user_command`]. It discards the
    /// run's future.
    pub(crate) fn execute(&mut self, command: Command) -> Result<Option<RequestId>, CommandError> {
        let was_in_the_past = self.run.timeline.is_in_the_past();
        // A takeover is a command that ends the guide's script of requests, such as the demo of a first visit.
        let is_takeover = is_takeover(&command, &self.run.timeline);
        self.share_context(&command);
        let is_partition = matches!(command, Command::Partition(_) | Command::Isolate(_));
        let is_write = write_request_of(&command).is_some();
        let request_id = self.run.timeline.command(command)?;
        if is_write {
            self.form.value.forget_merge();
        }
        if is_partition {
            self.dragged_partition_line = None;
        }
        self.guide.handle(Event::Command { is_takeover });
        if is_takeover {
            self.cancel_scripted_requests();
        }
        if was_in_the_past {
            self.record_change(Change::Future);
        }
        self.url_state.mark_outdated();
        self.dismiss_refusal_notice();
        Ok(request_id)
    }

    /// Before `command`, gives Ann and Ben the causal context that the user expects them to have.
    ///
    /// Ann has a separate client for each coordinator. Before she writes, the writing client learns the versions that
    /// her other clients have seen, so that the write replaces them. Before a partition, both people learn the value of
    /// the selected key, so that their writes on the two sides have a common parent.
    fn share_context(&mut self, command: &Command) {
        let is_partition = matches!(command, Command::Partition(_) | Command::Isolate(_));
        let key = &self.selection.key;
        let inform_command =
            if is_partition && self.lab().cluster().cuts().is_empty() && !key.is_empty() {
                Command::InformPeople { key: key.clone() }
            } else if let Some(UserRequest { client, key, .. }) = write_request_of(command)
                && Person::of(client).is_none_or(|person| person == Person::FIRST)
                && have_others_seen_more(self.lab(), key, client)
            {
                Command::Inform { key: key.to_owned(), through: client.node() }
            } else {
                return;
            };
        // `inform_command` fails only if `command` is invalid too. The caller executes `command` next, and reports that
        // error.
        _ = self.run.timeline.command(inform_command);
    }
}

/// Returns the request of a command, unless that request is a read.
fn write_request_of(command: &Command) -> Option<UserRequest<'_>> {
    command.request().filter(|request| request.operation != Operation::Get)
}

/// Returns the request of a write or a delete. Updates of a counter or a set are merged, so they may overlap.
fn overwrite_of(command: &Command) -> Option<UserRequest<'_>> {
    write_request_of(command).filter(|write| !write.operation.is_update())
}
