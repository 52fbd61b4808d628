//! Actions of the time controls: seeking, commands on past moments, and explanations.

use ringside_lab::timeline::{Landmark, Mark, MarkKind};
use ringside_lab::twins::Difference;
use ringside_lab::verdict::Breach;
use ringside_lab::{Command, Focus, Instant, RequestId};
use ringside_language::text;

use super::player::{Announcement, Goal, Player, SeekResult};
use super::runs::RUN_FUNCTIONS;
use super::{Engine, clock_ms};
use crate::browser::preferences;
use crate::state::{Action, Notice};
use ringside_viewer::format;
use ringside_viewer::state::speed::SpeedChoice;
use ringside_viewer::state::time::{Stride, TimeAction, Why};

impl Engine {
    fn change(&self, action: TimeAction) {
        self.dispatch(Action::Time(action));
    }

    /// Sets the speed, and remembers it for the next visit.
    pub(crate) fn choose_speed(&self, speed: SpeedChoice) {
        preferences::save_speed(speed);
        self.dispatch(Action::SetSpeed(speed));
    }

    /// Stops time, at the end of any seek under way.
    pub(super) fn stand_still(&self) {
        self.finish();
        self.leave_story();
        {
            let mut player = self.0.player.borrow_mut();
            player.leave_off();
            player.stop();
        }
        self.dispatch(Action::Play(false));
        self.change(TimeAction::Jumped(None));
    }

    /// Completes the seek under way.
    pub(super) fn finish(&self) {
        let functions = RUN_FUNCTIONS.get().filter(|_| self.0.player.borrow().is_on_the_way());
        let Some(functions) = functions else { return };
        let arrival = (functions.finish_seek)(&mut self.0.player.borrow_mut());
        if let Some(arrival) = arrival {
            (functions.arrive)(self, arrival);
        }
    }

    /// Shows the result of the seek, or its progress.
    pub(super) fn follow(&self, now_ms: f64) {
        let arrival = self.0.player.borrow_mut().take_arrival();
        if let (Some(arrival), Some(functions)) = (arrival, RUN_FUNCTIONS.get()) {
            (functions.arrive)(self, arrival);
            return;
        }
        let seeking = self.0.player.borrow().seeking(now_ms);
        if seeking.is_some_and(|seeking| seeking.part.is_some()) {
            self.change(TimeAction::Seek(seeking));
        }
    }

    /// Shows the result of a seek.
    pub(super) fn arrive(&self, arrival: SeekResult) {
        let SeekResult { mut jump, select, why, missed } = arrival;
        let before = self.0.player.borrow().selected_key();
        let selected = select.and_then(|request| self.take_if_known(request));
        if let (Some(jump), Some(before), Some(selected)) = (&mut jump, before, selected)
            && before != selected
        {
            jump.keys = Some([before, selected]);
        }
        self.change(TimeAction::Jumped(jump));
        if let Some(landmark) = missed {
            self.say(Notice::done(missed_words(landmark)));
        }
        self.refresh();
        if let Some(request) = why {
            self.explain(request);
        }
        self.arrive_in_story();
    }

    /// Starts a seek of the user's to another moment, at which time stands still.
    pub(super) fn start_seek(&self, goal: Goal, telling: Announcement) {
        self.leave_story();
        self.seek(goal, telling);
    }

    /// Starts a seek to another moment.
    pub(super) fn seek(&self, goal: Goal, telling: Announcement) {
        self.0.player.borrow_mut().stop();
        self.dispatch(Action::Play(false));
        let arrival = self.0.player.borrow_mut().begin_seek(goal, telling, &clock_ms);
        if let Some(arrival) = arrival {
            self.arrive(arrival);
            return;
        }
        let seeking = self.0.player.borrow().seeking(clock_ms());
        self.change(TimeAction::Seek(seeking));
        self.wake();
    }

    /// Seeks to the scrubber's place. The changes are announced once it is released.
    pub(crate) fn scrub(&self, to: Instant) {
        let to = to.min(self.0.player.borrow().timeline.furthest());
        self.start_seek(Goal::Moment(to), Announcement::Later);
    }

    /// Announces the changes since the scrubber was grabbed.
    pub(crate) fn release_scrubber(&self) {
        let jump = self.0.player.borrow_mut().commit_scrub();
        if jump.is_some() {
            self.change(TimeAction::Jumped(jump));
        }
    }

    /// Seeks to the start of the run.
    pub(crate) fn to_start(&self) {
        self.start_seek(Goal::Moment(Instant::ZERO), Announcement::Changes);
    }

    /// Seeks to the furthest moment that the run has reached.
    pub(crate) fn to_end(&self) {
        let furthest = self.0.player.borrow().timeline.furthest();
        self.start_seek(Goal::Moment(furthest), Announcement::Changes);
    }

    /// Seeks to the next or the previous mark, of one kind or of any, and selects its operation.
    pub(crate) fn to_mark(&self, kind: Option<MarkKind>, forward: bool) {
        self.finish();
        let mark = {
            let player = self.0.player.borrow();
            let timeline = &player.timeline;
            let found =
                if forward { timeline.next_mark(kind) } else { timeline.previous_mark(kind) };
            found.copied()
        };
        let Some(mark) = mark else {
            self.say(Notice::done(no_mark(kind, forward)));
            return;
        };
        self.to_entry_of(mark, Announcement::Mark(mark));
    }

    fn to_entry_of(&self, mark: Mark, telling: Announcement) {
        let Mark { at, number, .. } = mark;
        let is_moment = mark.is_between_entries();
        let goal = if is_moment { Goal::Moment(at) } else { Goal::Entry { number, at } };
        self.start_seek(goal, telling);
    }

    /// Seeks to the answer that broke the history of a key, and selects its operation.
    pub(crate) fn to_breach(&self, breach: Breach) {
        self.finish();
        let mark = Mark::from(breach);
        self.to_entry_of(mark, Announcement::Mark(mark));
    }

    /// Seeks to just after an entry of the journal, which was written at `at`.
    pub(crate) fn to_entry(&self, number: u64, at: Instant) {
        self.start_seek(Goal::Entry { number, at }, Announcement::Changes);
    }

    /// Seeks to the moment at which both clients had the answers that differ, and selects the operation.
    pub(crate) fn to_difference(&self, difference: &Difference) {
        let (goal, telling) = Player::way_to(difference);
        self.start_seek(goal, telling);
    }

    /// Steps forward or back by one unit.
    pub(crate) fn stride(&self, stride: Stride, forward: bool) {
        match stride {
            Stride::Event if forward => self.step(),
            Stride::Event => self.step_back(),
            Stride::Operation => {
                self.finish();
                let waiting = self.0.player.borrow().waiting_for().filter(|_| forward);
                self.to_landmark(waiting.map_or(Landmark::AnyEnd, Landmark::End), forward);
            }
            Stride::Message => {
                self.finish();
                let selected = self.0.player.borrow().selected();
                match selected {
                    Some(request) => self.to_landmark(Landmark::Message(request), forward),
                    None => self.say(Notice::done(text!(
                        "No operation is selected whose messages could be followed: put or get, \
                         or select one in the event log."
                    ))),
                }
            }
        }
    }

    fn to_landmark(&self, landmark: Landmark, forward: bool) {
        self.finish();
        let goal = self.0.player.borrow().towards(landmark, forward);
        self.start_seek(goal, Announcement::Nothing);
    }

    /// Stops time and steps back by one event.
    pub(crate) fn step_back(&self) {
        self.stand_still();
        let stepped = self.0.player.borrow_mut().timeline.step_back();
        if !stepped {
            self.say(Notice::done(text!("This is the start of the run.")));
        }
        self.refresh();
    }

    /// Whether a command would discard a future that could be missed. That of a story can be told again.
    pub(super) fn has_future(&self) -> bool {
        let player = self.0.player.borrow();
        player.timeline.is_in_the_past() && !player.is_as_told()
    }

    /// Runs a command on a fork, and keeps the run as it was.
    pub(super) fn act_on_fork(&self, command: Command) {
        let (kept, dropped) = {
            let runs = &self.0.player.borrow().runs;
            (runs.name().short(), runs.leaves())
        };
        let result = self.0.player.borrow_mut().fork(command);
        if result.is_ok() {
            self.turn();
            let mut words =
                text!("This is another future. {kept} is kept: its line leads back to it.");
            words.extend(
                dropped.map(|it| format!(" {}", text!("{run} makes room.", run = it.short()))),
            );
            self.say(Notice::done(words));
        }
        self.tell(result);
    }

    /// Clears summaries and explanations of a discarded future or of another run.
    pub(super) fn turn(&self) {
        self.change(TimeAction::Turn);
    }

    /// Shows a kept run at the moment at which it was left.
    pub(crate) fn switch_run(&self, to: usize) {
        self.stand_still();
        self.0.player.borrow_mut().switch(to);
        self.turn();
        self.dispatch(Action::FollowOwn);
        self.refresh();
    }

    /// Selects an operation if its steps are still known, and returns its key; does nothing otherwise.
    fn take_if_known(&self, request: RequestId) -> Option<String> {
        let focus = Focus { key: None, operation: Some(request) };
        let operation = self.0.player.borrow().timeline.lab().frame(&focus).operation;
        let key = operation.filter(|operation| operation.request == request)?.key;
        self.dispatch(Action::TakeOperation(request, key.clone()));
        Some(key)
    }

    /// Stops time and explains the outcome of an operation, or its state so far.
    pub(super) fn explain(&self, request: RequestId) {
        self.finish();
        self.0.player.borrow_mut().stop();
        self.dispatch(Action::Play(false));
        let explanation = self.0.player.borrow().explain(request);
        let focus = Focus { key: None, operation: Some(request) };
        let operation = self.0.player.borrow().timeline.lab().frame(&focus).operation;
        let known = operation.filter(|operation| operation.request == request);
        let asked = known.as_ref().map_or_else(
            || text!("that operation").to_owned(),
            |operation| format!("{} {}", operation.operation, format::client_text(&operation.key)),
        );
        if let Some(operation) = known {
            self.dispatch(Action::TakeOperation(request, operation.key));
        }
        self.change(TimeAction::Explain(Some(Why { request, asked, explanation })));
    }

    /// Seeks back to the end of an operation, from which the journal reaches back to its beginning, and
    /// explains it there.
    pub(crate) fn explain_at(&self, mark: Mark) {
        self.to_entry_of(mark, Announcement::Why(mark));
    }
}

/// Says that there is no mark, of one kind or of any, after or before this moment.
fn no_mark(kind: Option<MarkKind>, forward: bool) -> String {
    match (kind.map(MarkKind::name), forward) {
        (None, true) => text!("There is no mark ahead in what this run has come to.").to_owned(),
        (None, false) => text!("There is no mark before this.").to_owned(),
        (Some(kind), true) => text!("There is no {kind} ahead in what this run has come to."),
        (Some(kind), false) => text!("There is no {kind} before this."),
    }
}

/// Describes the landmark that was not found. The run is where it was.
fn missed_words(landmark: Landmark) -> &'static str {
    match landmark {
        Landmark::Message(_) => {
            text!("The selected operation has no further message in this direction.")
        }
        Landmark::End(_) => text!("The selected operation does not end within 10 s."),
        Landmark::AnyEnd => text!("No operation ends in this direction, as far as 10 s ahead."),
        Landmark::Exchange | Landmark::ExchangeStep(_) => {
            text!("There is none in this run so far. You are back where you were.")
        }
    }
}

impl Player {
    /// Returns the selected operation while its client waits for the answer.
    fn waiting_for(&self) -> Option<RequestId> {
        let cluster = self.timeline.lab().cluster();
        self.selected().filter(|request| cluster.deadline(*request).is_some())
    }
}
