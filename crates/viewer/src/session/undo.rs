//! Undo and Redo: saving the present state, and returning to a saved state of the shown run. The state of another run is
//! restored by the navigation.

use ringside_lab::frame::OperationFrame;
use ringside_lab::{Command, Lab, Operation};
use ringside_language::text;

use super::branches::SavedBranches;
use super::undo_stack::{Entry, EntryKind, SavedState, UndoEntry};
use super::{Change, Playback, Run, Session};
use crate::guide::Event;
use crate::message::{Direction, LectureMessage, PuzzleMessage, RunMessage};
use crate::state::emphasis::Emphasis;
use crate::state::lecture::LectureMode;
use crate::state::place::Step;
use crate::state::view_params::{Position, ViewParams};

impl Session {
    pub(crate) fn saved_state(&self) -> SavedState {
        let replay = self.playback.replay().filter(|_| self.is_replaying_link());
        SavedState {
            run_id: self.run.id,
            scenario: self.run.scenario.clone(),
            origin: self.run.origin,
            has_actions: self.run.has_actions,
            stands_in_for: self.run.stands_in_for.clone(),
            branches: self.run.branches.save(&self.run.timeline, replay),
            view: ViewParams {
                lecture: self.lecture.clone(),
                student: self.run.student.clone(),
                ..self.view_params()
            },
            form: self.form.clone(),
            left_entry: None,
        }
    }

    /// Like [`Self::saved_state`], but first ends a measurement, because the user is about to leave.
    pub(crate) fn leave_state(&mut self) -> SavedState {
        self.assert_no_seek();
        if matches!(self.playback, Playback::Measuring(_)) {
            self.set_playback(Playback::Paused);
        }
        self.saved_state()
    }

    /// Notes the present state, because an action in this run follows.
    pub(crate) fn record_action(&mut self, kind: EntryKind) {
        self.undo.record(self.saved_state(), kind);
        self.run.has_actions = true;
        self.selection.emphasis = Emphasis::default();
    }

    /// Returns the entry that Undo or Redo would restore now. In a lecture, they keep to that lecture, and while it is
    /// presented, to its present step.
    pub(crate) fn next_entry(&self, direction: Direction) -> Option<&Entry> {
        let is_open = |entry: &&Entry| match (&self.lecture, &entry.state.view.lecture) {
            (None, _) => !entry.changes_lecture(),
            (Some(open), Some(saved)) if open.source == saved.source => match open.mode {
                LectureMode::Editing => true,
                LectureMode::Handout => false,
                _ => saved.mode != LectureMode::Editing && saved.stop == open.stop,
            },
            (Some(_), _) => false,
        };
        self.undo.entries(direction).next().filter(is_open)
    }

    /// Handles Undo. A puzzle has its own moves and an incident turns no time back, but the lecture around them can be changed.
    pub(super) fn handle_undo(&mut self) {
        let changes_lecture = self.next_entry(Direction::Undo).is_some_and(Entry::changes_lecture);
        if changes_lecture || !(self.guide.is_in_puzzle() || self.guide.is_in_incident()) {
            self.undo(Direction::Undo);
        } else if self.guide.is_in_puzzle() {
            self.post(PuzzleMessage::Undo);
        }
    }

    /// Takes back the last entry, or makes it again.
    pub(super) fn undo(&mut self, direction: Direction) {
        match self.next_entry(direction) {
            None => {}
            Some(entry) if entry.changes_lecture() => self.post(LectureMessage::Undo(direction)),
            Some(Entry { kind: EntryKind::Coordinator, .. }) => {
                let state = self.pass_entry(direction);
                self.choose_coordinator(state.form.chosen_coordinator);
                self.run.has_actions = state.has_actions;
            }
            Some(entry) if entry.state.run_id == self.run.id => {
                let key = self.key_of_changed_request(&entry.state, direction);
                let state = self.pass_entry(direction);
                self.return_to(&state);
                self.show_subject_of_change(&state, key);
            }
            Some(_) => self.post(RunMessage::Undo(direction)),
        }
    }

    /// Returns the key of the request that Undo takes back or Redo makes again, on the way to a state of the shown run.
    fn key_of_changed_request(&self, goal: &SavedState, direction: Direction) -> Option<String> {
        let present = self.saved_state();
        let [present, goal] = [&present, goal].map(|state| &state.branches.shown().commands);
        let (before, after) =
            if direction == Direction::Undo { (goal, present) } else { (present, goal) };
        let shared_count =
            before.iter().zip(after.iter()).take_while(|(one, other)| one == other).count();
        let request =
            after[shared_count..].iter().rev().find_map(|(_, command)| command.request())?;
        Some(request.key.to_owned())
    }

    /// Shows what Undo or Redo has changed: the key of its request, or else what was selected in the restored state.
    fn show_subject_of_change(&mut self, state: &SavedState, key_of_request: Option<String>) {
        // A guide has restored the selection of its step.
        if self.guide.place().is_some_and(|place| !place.is_away) {
            return;
        }
        let view = &state.view;
        let is_as_saved = key_of_request.is_none() || key_of_request == view.key;
        if let Some(key) = key_of_request.or_else(|| view.key.clone()) {
            self.selection.set_key(key);
        }
        self.selection.operation = view.operation.filter(|_| is_as_saved);
        self.selection.dismissed = view.dismissed.filter(|_| is_as_saved);
        self.selection.is_following = view.is_following && is_as_saved;
    }

    /// Moves past the nearest entry, and returns its state for the caller to restore.
    pub(crate) fn pass_entry(&mut self, direction: Direction) -> SavedState {
        let mut present = self.leave_state();
        let shown = &mut present.branches.list[present.branches.shown];
        // If the user has gone back to before their action, Redo still shows that action.
        if let Some(Entry { state, .. }) = self.undo.entries(direction).next()
            && let before = state.branches.shown()
            && (direction, state.run_id) == (Direction::Undo, present.run_id)
            && before.commands != shown.commands
            && (shown.position.at < before.position.at && before.position.at <= shown.furthest)
        {
            shown.position = Position::end_of(before.position.at);
        }
        self.undo.travel(direction, 1, present)
    }

    /// Moves back to the latest state that `is_goal` accepts, and returns it for the caller to restore. If changes of the
    /// lecture lie on the way, they stay, and the present state becomes an entry.
    fn pass_entries_to(&mut self, is_goal: &dyn Fn(&SavedState) -> bool) -> Option<SavedState> {
        let entries = || self.undo.entries(Direction::Undo);
        let (index, goal) = entries().enumerate().find(|(_, entry)| is_goal(&entry.state))?;
        let goal =
            entries().take(index + 1).any(Entry::changes_lecture).then(|| goal.state.clone());
        let present = self.leave_state();
        if goal.is_some() {
            self.undo.record(present, EntryKind::Run);
            return goal;
        }
        Some(self.undo.travel(Direction::Undo, index + 1, present))
    }

    /// Takes back the last step of the tour or the first five minutes, with whatever came after it. After the tour's end,
    /// takes back that end.
    pub(super) fn undo_step(&mut self) {
        let Some(Step::Tour(step)) = self.guide.place().map(|place| place.step) else {
            return self.guide.reopen_tour();
        };
        let run_id = self.run.id;
        let is_before = |state: &SavedState| {
            state.run_id == run_id
                && !matches!(state.view.step(), Some(Step::Tour(other)) if other.steps_done >= step.steps_done)
        };
        if let Some(state) = self.pass_entries_to(&is_before) {
            self.return_to(&state);
        } else if let (Some(part), Some(steps_done)) = (step.part, step.steps_done.checked_sub(1)) {
            // The user has come by a link, which has no earlier states.
            self.post(RunMessage::OpenTourStep { part, steps_done });
        }
    }

    /// Returns the state before this write, if it was the user's last command, and failed because too few replicas are on
    /// its side.
    pub(super) fn state_before_failed(&self, write: &OperationFrame) -> Option<&SavedState> {
        let cluster = self.lab().cluster();
        let is_repeatable = matches!(self.lab().commands().last(), Some((at, Command::Ask { .. })) if *at == write.invoked)
            && write.operation != Operation::Get
            && write.outcome.as_ref().is_some_and(|outcome| !outcome.ok)
            && (1..cluster.quorum().w().into()).contains(&write.counted_votes.len())
            && !cluster.cuts().is_empty()
            && !cluster.settings().quorum.register;
        let states = self.undo.entries(Direction::Undo).map(|entry| &entry.state);
        states.take_while(|state| is_repeatable && state.run_id == self.run.id).find(|state| {
            let branch = state.branches.shown();
            branch.position.at <= write.invoked
                && branch.position.entry_count < self.lab().entries_written()
                && *branch.commands != *self.run.timeline.commands()
        })
    }

    /// Takes back a person's failed attempts at a write, and lets them write with another W. Undo brings the attempts back.
    pub(super) fn repeat_with_w(&mut self, w: u16) {
        let Some(write) = self.selected_operation() else { return };
        let mut first_attempt = None;
        while let Some(attempt) = self.selected_operation().filter(|own| own.client == write.client)
            && let Some(before) = self.state_before_failed(&attempt).cloned()
        {
            self.record_action(EntryKind::Run);
            first_attempt = self.lab().commands().last().map(|(_, command)| command.clone());
            self.return_to(&before);
            self.complete_replay();
        }
        let quorum = self.lab().cluster().quorum();
        if let Some(command) = first_attempt
            && self
                .execute_user_command(Command::Quorum { n: quorum.n(), r: quorum.r(), w })
                .is_ok()
            && self.execute_user_command(command).is_ok()
        {
            self.add_side_effect(text!("W is now {w}."));
            self.set_playing(true);
        }
    }

    /// Brings back the run, the form and the guide of a saved state of the shown run. Time stops.
    pub(crate) fn return_to(&mut self, state: &SavedState) {
        self.suspend_guide();
        self.show_branches(&state.branches);
        self.run.has_actions = state.has_actions;
        let nodes = self.lab().cluster().nodes().count();
        self.selection.reset(nodes);
        self.selection.dismissed = state.view.dismissed;
        self.selection.emphasis = state.view.emphasis.clone();
        self.form.value = state.form.value.clone();
        self.form.chosen_coordinator = state.form.chosen_coordinator;
        self.return_to_stop(state);
        let Some(place) =
            state.view.place.clone().filter(|place| self.guide.can_undo_to(&place.step))
        else {
            return self.guide.handle(Event::OwnRun);
        };
        if !place.is_away {
            self.set_picture(state.view.picture.unwrap_or_default());
            self.apply_view(&state.view);
        }
        let is_tour = matches!(place.step, Step::Tour(_));
        self.go_to_place(place);
        if is_tour {
            self.show_view_of_step();
        }
    }

    /// Selects the step of the open lecture that a saved state had.
    pub(crate) fn return_to_stop(&mut self, state: &SavedState) {
        if let (Some(open), Some(saved)) = (&mut self.lecture, &state.view.lecture) {
            open.stop = saved.stop;
        }
    }

    /// Pauses, and shows saved branches of the shown run.
    pub(super) fn show_branches(&mut self, saved: &SavedBranches) {
        self.set_playback(Playback::Paused);
        let replay = self.run.branches.restore(saved, &mut self.run.timeline);
        self.begin_replay(replay);
        self.record_change(Change::Branch);
        self.last_shown.forget_run(self.run.timeline.lab());
    }

    /// Replaces the run by that of a saved state. The caller restores the form and the view.
    pub(crate) fn show_run_of(&mut self, state: &SavedState) {
        let mut run = self.undo.take_previous_run(state.run_id).unwrap_or_else(|| {
            let Ok(lab) = Lab::open_valid((*state.scenario).clone()) else {
                unreachable!("the scenario has been opened before");
            };
            let mut run = Run::new(lab, state.origin);
            if self.run.scenario == state.scenario {
                run.timeline = self.run.timeline.clone();
            }
            run
        });
        run.has_actions = state.has_actions;
        run.stands_in_for.clone_from(&state.stands_in_for);
        let replay = run.branches.restore(&state.branches, &mut run.timeline);
        self.replace_run(run, replay, UndoEntry::Omit);
        self.run.id = state.run_id;
    }
}
