//! Keeping a run: in the page's address, in the tab's history, and as the run that was left last.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use ringside_lab::{BuiltIn, Instant, LinkError};
use ringside_language::text;
use wasm_bindgen_futures::spawn_local;

use super::player::Run;
use super::runs::{RUN_FUNCTIONS, RunFunctions};
use super::{Engine, clock_ms};
use crate::browser::history::HistoryEntry;
use crate::browser::{address, history, language, storage};
use crate::state::Notice;
use crate::state::view_params::{Position, ViewParams};
use ringside_viewer::state::language::Language;

/// The name under which the tab keeps the run.
const RUN: &str = "ringside.run";

/// The time between a change and the address that holds it, in milliseconds.
const KEPT_AFTER_MS: u32 = 700;

/// The state that keeps the run that is shown, and the one that was left for it.
pub(super) struct Keeping {
    /// The entry of the tab's history that shows the run.
    entry: Cell<HistoryEntry>,
    /// The page's view of the run.
    view: RefCell<ViewParams>,
    /// The content of the address, or the one that it need not hold because nothing has happened since the page opened.
    kept: RefCell<Option<Kept>>,
    /// The timer of the next address.
    timer: RefCell<Option<Timeout>>,
    writes: RefCell<WriteLimit>,
    /// The run that was left last.
    left: RefCell<Option<LeftRun>>,
    /// Whether the user knows that the run is too long for an address.
    refused: Cell<bool>,
}

/// The content of an address: a part of a run.
#[derive(Clone, Debug, PartialEq)]
struct Kept {
    position: Position,
    furthest: Instant,
    commands: usize,
    view: ViewParams,
}

/// A run that was left, as it was.
pub(super) struct LeftRun {
    /// The entry of the tab's history that shows it.
    pub(super) entry: HistoryEntry,
    pub(super) run: Run,
    /// The page's view of it.
    pub(super) view: ViewParams,
    /// Whether the run that is shown has an entry of its own, to go back from.
    pub(super) is_behind: bool,
}

impl Keeping {
    /// Creates the keeping of the page's first run.
    pub(super) fn new(entry: HistoryEntry, view: ViewParams) -> Self {
        Self {
            entry: Cell::new(entry),
            view: RefCell::new(view),
            kept: RefCell::default(),
            timer: RefCell::default(),
            writes: RefCell::default(),
            left: RefCell::default(),
            refused: Cell::new(false),
        }
    }

    /// The entry of the tab's history that shows the run.
    pub(super) const fn entry(&self) -> HistoryEntry {
        self.entry.get()
    }

    /// Takes the run that was left last, if it belongs to an entry.
    pub(super) fn take_left(&self, entry: HistoryEntry) -> Option<LeftRun> {
        self.left.borrow_mut().take_if(|left| left.entry.run == entry.run)
    }

    /// Has the address written again, whatever it holds.
    pub(super) fn forget_kept(&self) {
        self.kept.replace(None);
    }

    /// Remembers a run that is left, and the entry of the one that is shown from now on.
    pub(super) fn leave(&self, run: Run, entry: HistoryEntry, is_behind: bool) {
        let view = self.view.borrow().clone();
        self.left.replace(Some(LeftRun { entry: self.entry.get(), run, view, is_behind }));
        self.entry.set(entry);
        self.kept.replace(None);
        self.refused.set(false);
    }
}

impl Engine {
    /// Brings back the run that was left last, as the browser's Back does.
    pub(crate) fn undo(&self) {
        let is_behind = self.0.keeping.left.borrow().as_ref().map(|left| left.is_behind);
        match is_behind {
            Some(true) => history::back(),
            Some(false) => {
                if let Some(left) = self.0.keeping.left.take() {
                    self.bring_back(left, self.0.keeping.entry());
                }
            }
            None => {}
        }
    }

    /// Remembers the page's view of the run, which is part of the address.
    pub(super) fn note_view(&self, view: &ViewParams) {
        let is_new = *self.0.keeping.view.borrow() != *view;
        if is_new {
            self.0.keeping.view.replace(view.clone());
            self.keep();
        }
    }

    /// Has the page written in another language. The run goes on from where it is.
    pub(crate) fn change_language(&self, language: Language) {
        // A run on its way to a moment would not be stored.
        self.finish();
        let view = ViewParams { language: Some(language), ..self.0.keeping.view.borrow().clone() };
        self.0.keeping.view.replace(view);
        if let Some(fragment) = address::fragment() {
            self.0.keeping.entry().replace(&language.written_into(&fragment));
        }
        language::change(language);
    }

    /// Regards the run as kept: until something happens, the address stays as it is.
    pub(super) fn note_kept(&self) {
        self.0.keeping.kept.replace(Some(self.to_keep()));
    }

    /// Returns what an address would hold now.
    fn to_keep(&self) -> Kept {
        let player = self.0.player.borrow();
        let lab = player.timeline.lab();
        Kept {
            position: Position { at: lab.now(), written: lab.written() },
            furthest: player.timeline.furthest(),
            commands: lab.commands().len(),
            view: self.0.keeping.view.borrow().clone(),
        }
    }

    /// Writes the run into the address shortly. Changes in quick succession share one address, since browsers
    /// refuse a page that writes too many.
    pub(super) fn keep(&self) {
        let mut timer = self.0.keeping.timer.borrow_mut();
        if timer.is_some() {
            return;
        }
        let engine = Rc::downgrade(&self.0);
        *timer = Some(Timeout::new(KEPT_AFTER_MS, move || {
            if let Some(inner) = engine.upgrade() {
                inner.keeping.timer.replace(None);
                Self(inner).keep_now();
            }
        }));
    }

    /// Writes the run into the address, unless the address holds it already.
    pub(super) fn keep_now(&self) {
        if self.0.player.borrow().is_untouched_opening() {
            return;
        }
        if let Some(functions) = RUN_FUNCTIONS.get() {
            return self.keep_by(functions);
        }
        let engine = self.clone();
        spawn_local(async move {
            // If they don't arrive, the next change tries again. Until then the address opens the page as it was.
            if let Ok(functions) = RUN_FUNCTIONS.load().await {
                engine.keep_by(functions);
            }
        });
    }

    fn keep_by(&self, functions: &'static RunFunctions) {
        if self.0.player.borrow().is_between() {
            // The moment that is to be kept is not reached yet.
            return self.keep();
        }
        let kept = self.to_keep();
        if self.0.keeping.kept.borrow().as_ref() == Some(&kept) {
            return;
        }
        if !self.0.keeping.writes.borrow_mut().permits(clock_ms()) {
            return self.keep();
        }
        match self.whole_fragment(functions, &kept) {
            Ok(fragment) if self.0.keeping.entry().replace(&fragment) => {
                self.0.keeping.kept.replace(Some(kept));
            }
            Ok(_) => self.keep(),
            Err(error) => {
                self.0.keeping.kept.replace(Some(kept));
                if !self.0.keeping.refused.replace(true) {
                    self.say(Notice::refused(text!(
                        "The address no longer holds all of this run: {error}."
                    )));
                }
            }
        }
    }

    /// Packs the whole run, its position and the page's view of it.
    fn whole_fragment(&self, functions: &RunFunctions, kept: &Kept) -> Result<String, LinkError> {
        let run = (functions.pack)(&self.0.player.borrow())?;
        let view = ViewParams { position: Some(kept.position), ..kept.view.clone() };
        Ok(view.behind(&run))
    }

    /// Returns the fragment for a run that is about to get an entry of its own, and whether the browser is likely
    /// to accept one.
    pub(super) fn next_fragment(&self) -> Option<String> {
        let fragment = self.whole_fragment(RUN_FUNCTIONS.get()?, &self.to_keep()).ok()?;
        self.0.keeping.writes.borrow_mut().permits(clock_ms()).then_some(fragment)
    }

    /// Puts the run up to now into the address bar; returns the whole address.
    ///
    /// # Errors
    ///
    /// Refuses a run that is too long for a link.
    pub(crate) fn publish(&self) -> Result<String, LinkError> {
        self.finish();
        if let Some(name) = self.unchanged_scenario() {
            let language = self.0.keeping.view.borrow().language;
            let view =
                ViewParams { scenario: Some(name.to_owned()), language, ..ViewParams::default() };
            return Ok(self.publish_as(&view.behind("")));
        }
        let run = self.0.player.borrow_mut().timeline.link()?;
        // Packing completes the events of this very instant.
        self.refresh();
        let fragment = self.0.keeping.view.borrow().behind(&run);
        Ok(self.publish_as(&fragment))
    }

    fn publish_as(&self, fragment: &str) -> String {
        self.0.keeping.entry().replace(fragment);
        self.note_kept();
        address::with_fragment(fragment)
    }

    /// Returns the name of the built-in scenario whose story leads the view, if the user has changed nothing.
    fn unchanged_scenario(&self) -> Option<&'static str> {
        let player = self.0.player.borrow();
        let is_told =
            player.is_as_told() && player.is_led() && self.0.keeping.view.borrow().lesson.is_none();
        is_told.then(|| BuiltIn::of(player.timeline.lab().scenario())).flatten().map(|it| it.name)
    }

    /// Stores the run with the tab, so that a reload shows it as it is now, and not as of its last pause.
    pub(super) fn store_in_tab(&self) {
        // Without the functions nothing has happened yet.
        let functions = RUN_FUNCTIONS.get().filter(|_| !self.0.player.borrow().is_between());
        let Some(functions) = functions else { return };
        if !self.0.player.borrow().is_untouched_opening()
            && let Ok(fragment) = self.whole_fragment(functions, &self.to_keep())
        {
            storage::save_in_tab(RUN, &format!("{} {fragment}", self.0.keeping.entry().run));
        }
    }
}

/// Returns the fragment that the tab has stored for the run of an entry, or `None` if it has stored another one.
pub(super) fn stored_in_tab(entry: HistoryEntry) -> Option<String> {
    let text = storage::load_of_tab(RUN)?;
    let (run, fragment) = text.split_once(' ')?;
    (run.parse() == Ok(entry.run)).then(|| fragment.to_owned())
}

/// The number of addresses that a page writes within [`WINDOW_MS`]. Safari refuses the hundredth within that
/// time, and other browsers are more patient.
const MOST_WRITES: usize = 80;

/// The time within which addresses are counted, in milliseconds.
const WINDOW_MS: f64 = 30_000.0;

/// Counts the addresses that the page writes.
#[derive(Debug, Default)]
struct WriteLimit {
    /// The times of the latest writes, in milliseconds, oldest first.
    latest: VecDeque<f64>,
}

impl WriteLimit {
    /// Whether the browser will accept another address. It counts as written then.
    fn permits(&mut self, now_ms: f64) -> bool {
        while self.latest.pop_front_if(|at| now_ms - *at >= WINDOW_MS).is_some() {}
        let is_free = self.latest.len() < MOST_WRITES;
        if is_free {
            self.latest.push_back(now_ms);
        }
        is_free
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_window_has_more_addresses_than_a_browser_accepts() {
        let mut limit = WriteLimit::default();
        // One attempt every tenth of a second, for two minutes.
        let written: Vec<f64> = (0..1_200)
            .map(|tick| f64::from(tick) * 100.0)
            .filter(|at| limit.permits(*at))
            .collect();
        for (index, at) in written.iter().enumerate() {
            let within = written[index..].iter().take_while(|it| **it - at < WINDOW_MS).count();
            assert!(within <= MOST_WRITES, "{within} after {at} ms");
        }
        assert_eq!(written.len(), 4 * MOST_WRITES, "and no fewer than that");
    }
}
