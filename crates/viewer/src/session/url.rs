//! Tracks what the URL holds, and decides when it has to be written again. The `UrlWriter` feature does the writing.
//!
//! The URL's fragment holds the run and the view. Each run has its own entry in the tab's history, so the browser's
//! Back button leads to the previous run.
//!
//! The URL changes only with an action, a pause, or on leaving a run, because browsers list every address in their
//! history. A playing run keeps a copy of its fragment in the tab's storage instead, which a reload prefers.

use ringside_lab::Instant;
use ringside_lab::slo::Timescale;
use ringside_lab::story::Picture;

use super::Session;
use crate::effect::{Effect, HistoryEffect, Timer};
use crate::environment::Environment;
use crate::guide::Phase;
use crate::message::ExampleMessage;
use crate::state::embedding::Embedding;
use crate::state::history::{HistoryEntry, Origin};
use crate::state::language::Language;
use crate::state::layout::DEFAULT_CURVE_TIME_MS;
use crate::state::layout::{ChartChooser, ChartSpan, CompareTable};
use crate::state::place::Place;
use crate::state::request_form::Form;
use crate::state::view::ViewKind;
use crate::state::view_params::ViewParams;
use crate::views::twins::spec::CompareWith;

/// The delay between a change and saving it in the URL, in milliseconds. Changes in quick succession share one write,
/// because browsers limit how often an app may change its URL.
const SAVE_AFTER_MS: u32 = 700;

/// The time between two copies of a playing run in the tab's storage, in milliseconds. If the program stops, a reload
/// loses little more than this.
const COPY_EVERY_MS: f64 = 3_000.0;

/// The state of the URL and of the tab's history.
pub(crate) struct UrlState {
    /// The history entry that shows the run.
    pub(crate) entry: HistoryEntry,
    /// The fragment of the URL, or `None` if it is empty.
    pub(crate) fragment: Option<String>,
    /// The language that the app is about to be reloaded in, if any.
    pub(crate) next_language: Option<Language>,
    /// The view parameters, the run's furthest moment and the form, as last saved in the URL and the tab's copy. `None` forces a
    /// new save, for example after a new command or when another run is opened.
    saved: Option<(ViewParams, Instant, Form)>,
    /// The real time at which the run was last written into the URL or the tab's storage, in milliseconds.
    pub(crate) saved_at_ms: f64,
    /// The real times at which the URL was recently written, in milliseconds, oldest first. They are used to stay below
    /// the browser's rate limit.
    pub(crate) write_times_ms: Vec<f64>,
    /// The id of the run that has a second entry in the history, so that the browser's Back button closes a case.
    pub(crate) run_with_case_entry: Option<u64>,
    /// Whether the user has been told that the run is too long for a URL.
    pub(crate) has_warned_of_length: bool,
    /// Whether the browser has moved to another history entry, but the code that opens that entry's run is still being
    /// downloaded.
    pub(crate) is_navigation_pending: bool,
}

impl UrlState {
    pub(super) fn new(environment: &Environment, origin: Origin) -> Self {
        let entry =
            environment.entry.unwrap_or(HistoryEntry { run_id: environment.started_ms, origin });
        Self {
            entry,
            fragment: environment.fragment.clone(),
            next_language: None,
            saved: None,
            saved_at_ms: 0.0,
            write_times_ms: Vec::new(),
            run_with_case_entry: None,
            has_warned_of_length: false,
            is_navigation_pending: false,
        }
    }

    pub(crate) fn mark_outdated(&mut self) {
        self.saved = None;
    }

    /// Returns the effect that gives the shown run a second entry, unless it has one.
    pub(crate) fn add_case_entry(&mut self) -> Option<HistoryEffect> {
        let fragment = self.fragment.clone()?;
        if self.run_with_case_entry.replace(self.entry.run_id) == Some(self.entry.run_id) {
            return None;
        }
        Some(HistoryEffect::Push(self.entry, fragment))
    }
}

impl Session {
    /// Returns the parameters that describe the view in a URL. The position in time and the lecture are left out.
    pub(crate) fn view_params(&self) -> ViewParams {
        let language = self.environment.language;
        ViewParams {
            scenario: None,
            text: None,
            student: None,
            picture: Some(self.layout.picture()),
            names_no_chart: false,
            span: Some(self.layout.chart_span).filter(|span| *span == ChartSpan::WholeRun),
            percentile: self.layout.percentile,
            survival: self.shows_measured_table().then_some(self.layout.survival),
            curve_time_ms: Some(self.layout.selected_curve_time_ms)
                .filter(|time_ms| time_ms.to_bits() != DEFAULT_CURVE_TIME_MS.to_bits()),
            has_full_windows: self.layout.timescale == Timescale::Full,
            panel: None,
            emphasis: self.selection.emphasis.clone(),
            key: Some(self.selection.key.clone()),
            is_key_marked: self.selection.is_key_marked,
            operation: self.selection.operation,
            dismissed: self.selection.dismissed,
            is_following: self.selection.is_following,
            pair: self.selection.pair,
            gossip_subject: self.selection.gossip_subject,
            merge: self.selection.merge.clone(),
            merge_request: self.selection.merge_request,
            // The twin is a second simulation of the run, in which one setting differs.
            twin: match self.compare_with {
                Some(CompareWith::Setting(setting)) => Some(setting),
                // The other choices compare with a separate run, which a URL cannot hold.
                Some(CompareWith::Run(_)) => None,
                None => self.run.default_twin.filter(|_| self.layout.view() == ViewKind::Twins),
            },
            speed: Some(self.speed),
            position: None,
            place: self.guide.place(),
            lecture: None,
            way_back: self.selection.way_back.clone(),
            puzzle: self.guide.puzzle_address().map(str::to_owned),
            language: (language != Language::English).then_some(language),
        }
    }

    /// Shows the view and opens the guide that the parameters of a URL describe.
    pub(crate) fn apply_view_params(&mut self, params: ViewParams) {
        self.apply_view(&params);
        self.lecture = params.lecture.or(self.lecture.take());
        self.run.student = params.student.or(self.run.student.take());
        match params.place {
            Some(place) => self.go_to_place(place),
            None => self.guide.set_lesson(None),
        }
        if let Some(speed) = params.speed {
            // The user has one speed for each mode, fixed and automatic. Switch to the URL's mode and speed, but keep
            // the user's speed for the other mode.
            self.speed = self.speed.adopt(speed);
        }
        if params.puzzle.is_some() {
            self.guide.begin_puzzle(params.puzzle);
        } else if let Some(text) = params.text {
            // An example has no traffic to chart.
            let picture =
                if params.names_no_chart { Some(Picture::OneWrite) } else { params.picture };
            self.post(ExampleMessage::OpenLinkedText(text, picture));
        }
    }

    /// Shows the picture and the selection that some parameters describe.
    pub(crate) fn apply_view(&mut self, params: &ViewParams) {
        if params.key.is_some() || params.operation.is_some() {
            self.selection.is_following = params.is_following;
        }
        self.layout.leave_all_keys();
        if let Some(picture) = params.picture {
            self.layout.open(picture);
            self.layout.chart_span = params.span.unwrap_or(ChartSpan::LastMinute);
            self.layout.selected_curve_time_ms =
                params.curve_time_ms.unwrap_or(DEFAULT_CURVE_TIME_MS);
            self.layout.timescale =
                if params.has_full_windows { Timescale::Full } else { Timescale::Compressed };
            if self.layout.shows_charts() {
                let chooser =
                    if params.names_no_chart { ChartChooser::Name } else { ChartChooser::User };
                self.layout.choose_chart(picture, chooser);
            }
        }
        if params.picture == Some(Picture::Compare) {
            let table = params.survival.map_or(CompareTable::Predicted, |_| CompareTable::Measured);
            self.layout.compare_table = Some(table);
            self.layout.survival = params.survival.unwrap_or(self.layout.survival);
        }
        self.layout.percentile = params.percentile.or(self.layout.percentile);
        if let Some(key) = &params.key {
            self.selection.key.clone_from(key);
        }
        self.selection.operation = params.operation.or(self.selection.operation);
        self.selection.is_key_marked = params.is_key_marked;
        self.selection.dismissed = params.dismissed;
        self.selection.pair = params.pair;
        self.selection.gossip_subject = params.gossip_subject;
        self.compare_with = params.twin.map(CompareWith::Setting).or(self.compare_with);
        self.selection.emphasis = params.emphasis.clone();
        if let Some(panel) = &params.panel {
            self.open_panel(panel);
        }
    }

    /// Goes to a place in a guide. The run must be that of the place, but may still be on its way there.
    pub(crate) fn go_to_place(&mut self, place: Place) {
        self.guide.go_to(place, &mut self.speed);
        if !self.is_replaying() {
            self.guide.resume_opening(self.run.timeline.lab());
        }
    }

    /// Stores the identity of the run in the browser's current history entry, without changing the URL. The app can
    /// then recognise the run after Back, Forward or a reload.
    pub(crate) fn tag_history_entry(&mut self) {
        self.emit(Effect::History(HistoryEffect::Tag(self.url_state.entry)));
    }

    /// Returns the history entry for a run that is about to be shown. The run's ID is the wall-clock time in
    /// milliseconds, so the ID differs from all IDs that this tab used before a reload.
    pub(crate) fn next_history_entry(&self, origin: Origin) -> HistoryEntry {
        let wall_clock_ms = self.environment.started_ms + self.now_ms() as u64;
        HistoryEntry { run_id: wall_clock_ms.max(self.url_state.entry.run_id + 1), origin }
    }

    /// Notes that the URL holds the run and the view as they are now.
    pub(crate) fn mark_url_saved(&mut self) {
        let view_params = ViewParams { position: Some(self.run.position()), ..self.view_params() };
        self.url_state.saved = Some((view_params, self.run.timeline.furthest(), self.form.clone()));
        self.url_state.saved_at_ms = self.now_ms();
    }

    /// Whether the URL has no fragment and needs none: the run is still the scripted demo that an empty URL opens.
    pub(crate) fn matches_empty_url(&self) -> bool {
        self.url_state.fragment.is_none() && self.is_untouched_demo()
    }

    /// Whether the URL has to be written again. What a playing run changes by itself does not count.
    pub(crate) fn is_url_outdated(&self) -> bool {
        // The second window only mirrors the first, so it saves nothing.
        if self.matches_empty_url() || self.embedding() == Some(Embedding::SecondWindow) {
            return false;
        }
        let Some((saved, furthest, form)) = &self.url_state.saved else { return true };
        let mut current = ViewParams { position: saved.position, ..self.view_params() };
        if self.playback.is_paused() {
            return *saved != current
                || saved.position != Some(self.run.position())
                || *furthest != self.run.timeline.furthest()
                || *form != self.form;
        }
        if self.guide.standalone_story().is_some_and(|story| story.phase() == Phase::InControl) {
            return false;
        }
        if self.selection_follows_run() {
            current.operation = saved.operation;
            current.key.clone_from(&saved.key);
        }
        // The views and a lesson's script change these by themselves.
        current.pair = saved.pair;
        current.gossip_subject = saved.gossip_subject;
        current.dismissed = saved.dismissed;
        if self.guide.has_opening() {
            current.place.clone_from(&saved.place);
        }
        *saved != current
    }

    /// Whether a playing run has gone on for so long that the tab should store a copy of it.
    pub(crate) fn is_copy_due(&self) -> bool {
        let UrlState { saved, saved_at_ms, has_warned_of_length, .. } = &self.url_state;
        saved.is_some() && !has_warned_of_length && self.now_ms() - saved_at_ms >= COPY_EVERY_MS
    }

    /// Starts the timer that saves the URL, if the URL is outdated.
    pub(crate) fn schedule_url_save(&mut self) {
        if self.is_url_outdated() {
            self.start_timer(Timer::SaveUrl, SAVE_AFTER_MS);
        }
    }
}
