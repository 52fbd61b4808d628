//! The run that is shown, and how another run replaces it.

use std::rc::Rc;

use ringside_lab::frame::OperationFrame;
use ringside_lab::story::opening;
use ringside_lab::timeline::Timeline;
use ringside_lab::twins::TwinSetting;
use ringside_lab::{BuiltIn, ClientId, Focus, Instant, Lab, RequestId, Scenario};

use super::advance::Pacing;
use super::branches::Branches;
use super::undo_stack::UndoEntry;
use super::{Playback, Replay, Session};
use crate::state::former_run::FormerRun;
use crate::state::history::Origin;
use crate::state::request_form::Form;
use crate::state::selection::{DEFAULT_KEY, Selection};
use crate::state::view_params::Position;

/// The real time that the replay of a link may use before the run is first drawn, in milliseconds. Most links finish
/// replaying within this time.
const FIRST_REPLAY_MS: f64 = 80.0;

/// A change of the run that can invalidate the data that a feature has gathered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// Another run was opened.
    Run,
    /// Another branch of the same run is shown.
    Branch,
    /// The user has rewound and acted, which replaced everything after that moment.
    Future,
    /// A seek has ended.
    Seek,
}

/// A run with its branches, which are alternative continuations of the run from some earlier moment.
#[derive(Clone)]
pub(crate) struct Run {
    /// A number that tells it from the other runs of this tab. It gets that number when it is first shown.
    pub(crate) id: u64,
    /// The branch that is shown.
    pub(crate) timeline: Timeline,
    pub(crate) branches: Branches,
    pub(crate) scenario: Rc<Scenario>,
    /// Where the run came from: a built-in scenario, a link, or the user.
    pub(crate) origin: Origin,
    /// The name of the built-in scenario that `scenario` equals, if the run came from one.
    pub(crate) built_in: Option<&'static str>,
    /// The user's own run, if this one only stands in for it.
    pub(crate) stands_in_for: Option<OwnRun>,
    /// The figures of the run that this one has replaced under traffic.
    pub(crate) former: Option<FormerRun>,
    /// The student whose homework the teacher is watching.
    pub(crate) student: Option<String>,
    /// The twin that the Twins view has picked by itself. The address names it, because the default depends on the moment.
    pub(crate) default_twin: Option<TwinSetting>,
    /// Whether the user has acted in this run.
    pub(crate) has_actions: bool,
}

/// The run that the user has left to try out others, one after the other.
#[derive(Clone, Debug)]
pub(crate) struct OwnRun {
    pub(crate) id: u64,
    /// Its settings, if the user tries other rings. Otherwise the user watches the cells of Compare.
    pub(crate) settings: Option<Rc<Scenario>>,
}

impl Run {
    pub(crate) fn new(lab: Lab, origin: Origin) -> Self {
        let built_in = if let Origin::BuiltIn(name) = origin { BuiltIn::find(name) } else { None };
        // Another seed keeps the origin.
        let built_in =
            built_in.filter(|built_in| built_in.scenario().is_ok_and(|own| own == *lab.scenario()));
        Self { origin, built_in: built_in.map(|built_in| built_in.name), ..Self::own(lab) }
    }

    /// Creates a run without looking at the built-in scenarios, which the first screen does not have.
    fn own(lab: Lab) -> Self {
        let timeline = Timeline::new(lab);
        Self {
            id: 0,
            scenario: Rc::new(timeline.lab().scenario().clone()),
            branches: Branches::new(&timeline),
            timeline,
            origin: Origin::Own,
            built_in: None,
            has_actions: false,
            stands_in_for: None,
            former: None,
            student: None,
            default_twin: None,
        }
    }

    pub(crate) fn for_first_visit() -> Self {
        let Ok(lab) = Lab::open_valid(opening::scenario()) else {
            unreachable!("the scenario of a first visit is valid");
        };
        Self::own(lab)
    }

    /// Whether the run has advanced or has commands, so that a reset would lose something.
    pub(crate) fn has_begun(&self) -> bool {
        self.timeline.furthest() > Instant::ZERO || !self.timeline.lab().commands().is_empty()
    }

    pub(crate) const fn position(&self) -> Position {
        Position::of(&self.timeline)
    }

    /// Returns the details of an operation. Returns `None` if the operation is so old that its details were discarded,
    /// or if it has not begun at the current moment.
    pub(crate) fn operation(&self, request: RequestId) -> Option<OperationFrame> {
        let focus = Focus { key: None, operation: Some(request) };
        let operation = self.timeline.lab().frame(&focus).operation;
        operation.filter(|operation| operation.request == request)
    }

    /// Returns the key of a client's operation. Returns `None` for a background task, or if [`Self::operation`] finds
    /// no details.
    pub(crate) fn key_of(&self, request: RequestId) -> Option<String> {
        if ClientId::of(request).is_background() {
            return None;
        }
        Some(self.operation(request)?.key)
    }
}

impl Session {
    /// Shows another run, paused. If `replay` is given, the new run is replayed up to the position that its link names.
    pub(crate) fn replace_run(&mut self, run: Run, replay: Option<Replay>, entry: UndoEntry) {
        let left = self.leave_state();
        self.undo.record_replaced(left, entry);
        self.url_state.has_warned_of_length = false;
        self.memory.forget_warning();
        // A story can override the user's view and speed. Restore them.
        let choices_before_story = self.guide.leave_run(run.scenario == self.run.scenario);
        if choices_before_story.restores_view {
            self.set_picture(self.usual_picture(self.layout.chosen_view));
        }
        self.speed = choices_before_story.speed.unwrap_or(self.speed);
        self.dragged_partition_line = None;
        self.set_playback(Playback::Paused);
        let previous = std::mem::replace(&mut self.run, run);
        // From now on, node IDs are displayed with this scenario's node names.
        self.run.scenario.names.use_in_texts();
        self.begin_replay(replay);
        self.pacing = Pacing::default();
        self.stop_at = None;
        self.value_marks = Rc::default();
        self.record_change(Change::Run);
        self.adapt_choices_to_new_run(&previous);
        self.run.id = self.undo.keep_previous_run(previous);
    }

    /// Begins a replay of the shown run, if it needs one. Most replays end at once.
    pub(super) fn begin_replay(&mut self, replay: Option<Replay>) {
        if let Some(replay) = replay {
            self.set_playback(Playback::Replaying(replay));
            self.continue_replay(&self.deadline(FIRST_REPLAY_MS));
        }
    }

    /// Adapts the user's choices, such as the selection and the request form, to the run that has just replaced
    /// `previous`.
    fn adapt_choices_to_new_run(&mut self, previous: &Run) {
        let node_count = self.lab().cluster().nodes().count();
        self.selection.reset(node_count);
        if !previous.scenario.has_same_run(&self.run.scenario) {
            self.layout.leave_all_keys();
        }
        self.form.chosen_coordinator = None;
        self.compare_with.take_if(|comparison| !comparison.exists_in_every_run());
        self.last_shown.forget_run(self.run.timeline.lab());

        if previous.origin != self.run.origin {
            DEFAULT_KEY.clone_into(&mut self.selection.key);
        }
        // Select the new run's key, unless the same built-in scenario was opened again, for example with another seed.
        // In that case, the key that the user has typed stays.
        if previous.origin != self.run.origin || !matches!(self.run.origin, Origin::BuiltIn(_)) {
            self.selection.is_following = true;
            self.select_first_key();
        }
        let last_written_value = self.last_user_operation().and_then(|operation| operation.value);
        self.propose_value_after(last_written_value.as_deref());
    }

    /// Lets the form propose the value that follows a written one. A typed value stays.
    pub(crate) fn propose_value_after(&mut self, written: Option<&str>) {
        self.form.value.reset(written);
    }

    /// Resets the request form and the selection to their initial state for this scenario.
    pub(crate) fn reset_form(&mut self) {
        self.form = Form::default();
        self.selection = Selection::default();
        self.select_first_key();
    }

    /// Selects the key to show first. If the run came from a link, that is the key of the user's last operation.
    /// Otherwise it is the key of the scenario's first scheduled request.
    pub(super) fn select_first_key(&mut self) {
        let operation_from_link =
            if self.run.origin == Origin::Link { self.last_user_operation() } else { None };
        let scheduled_key = || {
            let request = self.run.scenario.events.iter().find_map(|event| event.command.request());
            request.map(|request| request.key.to_owned())
        };
        if let Some(key) = operation_from_link.map(|operation| operation.key).or_else(scheduled_key)
        {
            self.selection.key = key;
        }
    }

    fn last_user_operation(&self) -> Option<OperationFrame> {
        self.lab().frame(&Focus::default()).operation
    }

    /// Discards the state that a change to the run has invalidated, and queues the change for the features.
    pub(super) fn record_change(&mut self, change: Change) {
        if change != Change::Seek {
            self.reached_mark = None;
            self.remark = None;
            self.close_why_card();
            self.selection.end_highlight();
            self.pacing.forget_progress();
            self.url_state.mark_outdated();
        }
        self.slow_tiles = None;
        self.end_motion();
        self.set_watched(false);
        self.drop_notice_after(change);
        self.changes.push_back(change);
    }
}
