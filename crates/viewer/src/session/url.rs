//! The contents of the URL, and when it has to be written again. `UrlWriter` does the writing.

use ringside_lab::Instant;

use super::{Replay, Run, Session};
use crate::features::example::ExampleMessage;
use crate::features::twins::CompareWith;
use crate::state::embedding::Embedding;
use crate::state::history::{HistoryEntry, Origin};
use crate::state::language::Language;
use crate::state::view_params::ViewParams;
use crate::{Effect, Environment, HistoryEffect, Timer};

/// The delay between a change and saving it in the URL, in milliseconds. Changes in quick succession share one write,
/// because browsers limit how often an app may change its URL.
const SAVE_AFTER_MS: u32 = 700;

/// The state of the URL and of the tab's history.
pub(crate) struct UrlState {
    /// The history entry that shows the run.
    pub(crate) entry: HistoryEntry,
    /// The fragment of the URL, or `None` if it is empty.
    pub(crate) fragment: Option<String>,
    /// The language that the app is about to be reloaded in, if any.
    pub(crate) next_language: Option<Language>,
    /// The view and the furthest moment that the URL holds, or `None` if it lacks a command or has another run.
    saved: Option<(ViewParams, Instant)>,
    /// The real times of the latest URLs in milliseconds, oldest first.
    pub(crate) written_ms: Vec<f64>,
    /// The run that was shown before this one.
    pub(crate) previous: Option<Box<PreviousRun>>,
    /// Whether the user has been told that the run is too long for a URL.
    pub(crate) is_too_long: bool,
    /// Whether the browser has moved to another entry, and the code that follows it has not arrived yet.
    pub(crate) is_changing: bool,
}

/// A run that was left, as it was. Undo and the browser's Back restore it with its branches.
pub(crate) struct PreviousRun {
    pub(crate) entry: HistoryEntry,
    pub(crate) run: Run,
    pub(crate) replay: Option<Replay>,
    pub(crate) view_params: ViewParams,
    /// Whether the browser's Back leads to it. It does not if the browser refused a new entry.
    pub(crate) is_reachable_by_back: bool,
    /// Whether an action of the user has replaced it, and not the browser's history. Undo then returns to it.
    pub(crate) is_undoable: bool,
}

impl UrlState {
    pub(super) fn new(environment: &Environment, origin: Origin) -> Self {
        let entry =
            environment.entry.unwrap_or(HistoryEntry { run: environment.started_ms, origin });
        Self {
            entry,
            fragment: environment.fragment.clone(),
            next_language: None,
            saved: None,
            written_ms: Vec::new(),
            previous: None,
            is_too_long: false,
            is_changing: false,
        }
    }

    pub(crate) fn mark_outdated(&mut self) {
        self.saved = None;
    }

    pub(crate) fn on_refused(&mut self) {
        self.mark_outdated();
        if let Some(previous) = &mut self.previous {
            previous.is_reachable_by_back = false;
        }
    }
}

impl Session {
    /// Returns the parameters that describe the view in a URL, without the position.
    pub(crate) fn view_params(&self) -> ViewParams {
        let language = self.environment.language;
        ViewParams {
            scenario: None,
            tour: None,
            view: Some(self.layout.view),
            key: self.selection.shown_key().map(str::to_owned),
            operation: self.selection.operation,
            twin: match self.twin {
                Some(CompareWith::Setting(setting)) => Some(setting),
                // A URL holds only one run.
                _ => None,
            },
            speed: Some(self.speed),
            position: None,
            lesson: self.lesson.clone(),
            example: self.example.as_ref().map(|position| position.line),
            language: (language != Language::English).then_some(language),
        }
    }

    /// Shows the view that the parameters of a URL describe.
    pub(crate) fn apply_view_params(&mut self, params: ViewParams) {
        if params.key.is_some() || params.operation.is_some() {
            self.selection.stop_following();
        }
        if let Some(view) = params.view {
            self.layout.view = view;
        }
        if let Some(key) = params.key {
            self.selection.key = key;
        }
        self.selection.operation = params.operation.or(self.selection.operation);
        self.twin = params.twin.map(CompareWith::Setting).or(self.twin);
        if let Some(speed) = params.speed {
            self.speed = self.speed.adopt(speed);
        }
        if self.lesson != params.lesson {
            self.set_lesson(params.lesson);
        }
        if let Some(line) = params.example
            && self.embedding().is_none()
        {
            self.post(ExampleMessage::Resume(line));
        }
    }

    pub(crate) fn mark_entry(&mut self) {
        self.emit(Effect::History(HistoryEffect::Mark(self.url_state.entry)));
    }

    /// Returns the entry for a run that is about to be shown. Its number is the date, so it differs from the numbers
    /// that the tab gave out before a reload.
    pub(crate) fn next_entry(&self, origin: Origin) -> HistoryEntry {
        let date_ms = self.environment.started_ms + self.now_ms() as u64;
        HistoryEntry { run: date_ms.max(self.url_state.entry.run + 1), origin }
    }

    /// Notes that the URL holds the run and the view as they are now.
    pub(crate) fn mark_url_saved(&mut self) {
        let view_params = ViewParams { position: Some(self.run.position()), ..self.view_params() };
        self.url_state.saved = Some((view_params, self.run.timeline.furthest()));
    }

    /// Whether the URL is empty, and opens this run as it is.
    pub(crate) fn matches_empty_url(&self) -> bool {
        self.url_state.fragment.is_none() && self.is_untouched_opening()
    }

    /// Whether the URL has to be written again. The passing of time counts only once time has stopped.
    pub(crate) fn is_url_outdated(&self) -> bool {
        if self.matches_empty_url() || self.embedding() == Some(Embedding::Screen) {
            return false;
        }
        let Some((view_params, furthest)) = &self.url_state.saved else { return true };
        let has_moved = view_params.position != Some(self.run.position())
            || *furthest != self.run.timeline.furthest();
        *view_params != ViewParams { position: view_params.position, ..self.view_params() }
            || (has_moved && self.playback.is_paused())
    }

    /// Starts the timer for the next URL, if the URL is outdated.
    pub(crate) fn schedule_url_save(&mut self) {
        if self.is_url_outdated() {
            self.start_timer(Timer::SaveUrl, SAVE_AFTER_MS);
        }
    }
}
