//! Opening runs: the first one, others in its place, and those to which the browser's Back and Forward lead.

use std::rc::Rc;

use ringside_lab::story::opening;
use ringside_lab::words::shortened;
use ringside_lab::{BUILT_IN, BuiltIn, Instant, Lab, Scenario, clean_link};
use ringside_language::{text, translated};
use wasm_bindgen_futures::spawn_local;

use super::keeping::{Keeping, LeftRun, stored_in_tab};
use super::player::{Player, Run};
use super::runs::RUN_FUNCTIONS;
use super::story::search;
use super::{Engine, clock_ms};
use crate::browser::history::HistoryEntry;
use crate::browser::{address, language, media, preferences};
use crate::parts::Missing;
use crate::state::story::StoryAction;
use crate::state::view_params::ViewParams;
use crate::state::{Action, Notice, Origin, State, reduce};
use ringside_viewer::format;
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::language::Language;

/// A run that an address describes.
pub(super) struct Linked {
    /// The run at its beginning.
    pub(super) lab: Lab,
    /// The origin of the run.
    pub(super) origin: Origin,
    /// The moment to which the run was played, or `None` if the address names a scenario and no run.
    pub(super) moment: Option<Instant>,
    /// The view of the run.
    pub(super) view: ViewParams,
}

impl Linked {
    /// Whether time runs from the beginning on.
    fn plays(&self) -> bool {
        self.moment.is_none() && !media::wants_little_motion()
    }
}

/// Opens the run or the scenario of a fragment at its beginning. The fragment may have been passed on by mail or chat.
///
/// # Errors
///
/// Returns the reason why it can't be opened, as the end of a sentence.
pub(super) fn open_link(fragment: &str) -> Result<Linked, String> {
    let link = clean_link(fragment);
    let view = ViewParams::read(&link);
    if !link.starts_with('?') || view == ViewParams::default() {
        let (lab, moment) = Lab::open_link(&link).map_err(|error| error.to_string())?;
        return Ok(Linked { lab, origin: Origin::Link, moment: Some(moment), view });
    }
    let name = view.scenario.as_deref().unwrap_or(BUILT_IN[0].name);
    let Some(built_in) = BuiltIn::find(name) else {
        return Err(text!("there is no built-in scenario \u{201c}{name}\u{201d}"));
    };
    let (lab, origin) = open_built_in(built_in)?;
    Ok(Linked { lab, origin, moment: None, view })
}

impl Engine {
    /// Loads what the first run needs: nothing more for the first visit, whose address is empty.
    ///
    /// # Errors
    ///
    /// A part of the program did not arrive.
    pub(crate) async fn prepare() -> Result<(), Missing> {
        let fragment = first_fragment();
        let needs_runs = fragment.is_some();
        if needs_runs {
            // The part arrives together with the language. Nothing calls its functions before both are there.
            spawn_local(async { _ = RUN_FUNCTIONS.load().await });
        }
        language::prepare(fragment.as_deref().and_then(Language::of_address)).await;
        if needs_runs {
            RUN_FUNCTIONS.load().await?;
        }
        Ok(())
    }

    /// Opens the run that the tab or the address holds, or else the default one, and returns the page's first
    /// state with it.
    ///
    /// # Errors
    ///
    /// Returns the reason why even the default could not be opened.
    pub(crate) fn start() -> Result<(Self, State), String> {
        let calm = media::wants_little_motion();
        let marked = HistoryEntry::current();
        let functions = RUN_FUNCTIONS.get();
        let linked = functions.zip(first_fragment());
        let linked = linked.map(|(functions, fragment)| (functions.open_link)(&fragment));
        let (linked, damage) = match linked {
            Some(Ok(linked)) => (Some(linked), None),
            Some(Err(error)) => (None, Some(error)),
            None => (None, None),
        };
        let playing = linked.as_ref().map_or(!calm, Linked::plays);
        let (mut player, mut state);
        if let Some(Linked { lab, origin, moment, view }) = linked {
            let origin = marked.map_or(origin, |entry| entry.origin);
            player = Player::new(lab, origin, calm);
            if let Some(moment) = moment {
                player.repeat_until(moment, view.position, &clock_ms);
            }
            state = State::new(player.opened(), playing, preferences::load());
            state.adopt(view);
            if let Some(functions) = functions
                .filter(|_| moment.is_none() && state.tells_stories() && state.lesson.is_none())
            {
                state = (functions.begin_story)(&mut player, &state);
            }
        } else {
            let (lab, origin) = open_default()?;
            player = Player::new(lab, origin, calm);
            let playing = player.begin_opening();
            state = State::new(player.opened(), playing, preferences::load());
        }
        state.embedding = Embedding::read(&address::parameters());
        state.checklist = preferences::load_checklist();
        let entry = marked.unwrap_or_else(|| HistoryEntry::new(player.origin(), None));
        if damage.is_none() {
            entry.mark();
        }
        state.notice = damage.map(|error| {
            let text = text!("Sorry, {error}. The default scenario was opened instead.");
            Rc::new(Notice::damaged(text))
        });
        state.notice = state.notice.or_else(|| unknown_parameter().map(Rc::new));
        if let Some(language) = language::missing() {
            let name = language.own_name();
            let text = format!("The texts in {name} did not arrive. Reload the page to try again.");
            state.notice.get_or_insert_with(|| Rc::new(Notice::refused(text)));
        }
        let engine = Self::new(player, Keeping::new(entry, state.view_params()));
        engine.note_kept();
        Ok((engine, state))
    }

    /// Opens the same scenario again at its beginning.
    pub(crate) fn reset(&self, playing: bool) {
        let (scenario, origin) = {
            let player = self.0.player.borrow();
            (player.timeline.lab().scenario().clone(), player.origin())
        };
        if self.has_begun() && self.open_scenario(scenario, origin, playing) {
            self.say(Notice::undoable(text!("The run was reset to zero.")));
        }
    }

    /// Opens a scenario at its beginning; a refusal is shown as a notice, and the present run stays.
    pub(crate) fn open(&self, scenario: Scenario, origin: Origin, playing: bool) {
        let has_begun = self.has_begun() && !self.0.player.borrow().is_untouched_opening();
        let left = {
            let player = self.0.player.borrow();
            let title = translated(&player.timeline.lab().scenario().title);
            let at = format::moment(player.timeline.now());
            text!("You left \u{201c}{title}\u{201d} at {at}.")
        };
        if self.open_scenario(scenario, origin, playing) && has_begun {
            self.say(Notice::undoable(left));
        }
    }

    /// Opens a built-in scenario at its beginning. At the automatic pace it tells its story by itself.
    pub(crate) fn open_built_in(&self, built_in: BuiltIn, playing: bool) {
        let tells = self.0.player.borrow().tells_stories();
        match built_in.scenario() {
            Ok(scenario) => {
                self.open(scenario, Origin::BuiltIn(built_in.name), playing && !tells);
                if tells {
                    self.tell_story();
                }
            }
            Err(error) => self.say(Notice::refused(error.to_string())),
        }
    }

    /// Whether the run has anything that could be lost.
    pub(super) fn has_begun(&self) -> bool {
        let player = self.0.player.borrow();
        let timeline = &player.timeline;
        timeline.furthest() > Instant::ZERO || !timeline.lab().commands().is_empty()
    }

    /// Opens a scenario in a history entry of its own; returns whether it could be opened.
    pub(super) fn open_scenario(&self, scenario: Scenario, origin: Origin, playing: bool) -> bool {
        let lab = match Lab::open(scenario) {
            Ok(lab) => lab,
            Err(error) => {
                self.say(Notice::refused(error.to_string()));
                return false;
            }
        };
        self.finish();
        // The entry that is left shows the run as it is now.
        self.keep_now();
        let left = self.0.player.borrow_mut().exchange(Run::new(lab, origin));
        let entry = HistoryEntry::new(origin, Some(self.0.keeping.entry()));
        let is_behind = self.next_fragment().is_some_and(|fragment| entry.push(&fragment));
        self.0.keeping.leave(left, entry, is_behind);
        self.show_run(playing);
        self.keep();
        true
    }

    /// Shows what the address says: the user has opened a link, or gone back or forward. The run is stopped at
    /// its moment.
    pub(super) fn show_address(&self) {
        let (shown, marked) = (self.0.keeping.entry(), HistoryEntry::current());
        if marked.is_some_and(|entry| entry.run == shown.run) {
            return;
        }
        let fragment = address::fragment();
        let language = fragment.as_deref().and_then(Language::of_address);
        if marked.is_none() && language.is_some_and(|it| it != language::current()) {
            // A link in another language.
            return language::reload();
        }
        if marked.is_none() && fragment.as_deref().is_some_and(address::names_a_part) {
            // A link within the page has moved the focus, and the run goes on.
            shown.mark();
            self.0.keeping.forget_kept();
            return self.keep();
        }
        self.finish();
        if let Some((entry, left)) = marked.and_then(|it| Some((it, self.0.keeping.take_left(it)?)))
        {
            return self.bring_back(left, entry);
        }
        let linked = match fragment.map(|fragment| open_link(&fragment)).transpose() {
            Ok(linked) => linked,
            Err(error) => {
                shown.mark();
                let text = text!("Sorry, {error}. The run that you see is as it was.");
                return self.say(Notice::damaged(text));
            }
        };
        let entry = marked.unwrap_or_else(|| {
            let origin = linked.as_ref().map_or(Origin::Own, |linked| linked.origin);
            HistoryEntry::new(origin, Some(shown))
        });
        entry.mark();
        match linked {
            Some(linked) => self.show_linked(linked, entry),
            None => self.show_default(entry),
        }
    }

    fn show_linked(&self, linked: Linked, entry: HistoryEntry) {
        let playing = linked.plays();
        let Linked { lab, moment, view, .. } = linked;
        let (left, tells) = {
            let mut player = self.0.player.borrow_mut();
            let tells = view.speed.map_or_else(|| player.tells_stories(), |it| it.is_automatic)
                && view.lesson.is_none();
            let left = player.exchange(Run::new(lab, entry.origin));
            if let Some(moment) = moment {
                player.repeat_until(moment, view.position, &clock_ms);
            }
            (left, tells && moment.is_none())
        };
        self.0.keeping.leave(left, entry, true);
        self.show_run(playing && !tells);
        self.dispatch(Action::Adopt(view));
        if tells {
            self.tell_story();
        }
    }

    /// Shows another run in the place of this one, as the first window has it.
    pub(super) fn replace_run(&self, linked: Linked) {
        self.finish();
        let Linked { lab, moment, .. } = linked;
        {
            let mut player = self.0.player.borrow_mut();
            player.exchange(Run::new(lab, Origin::Link));
            if let Some(moment) = moment {
                player.repeat_until(moment, None, &clock_ms);
            }
        }
        self.show_run(false);
    }

    /// Shows the default run, which is what an address without a run says.
    fn show_default(&self, entry: HistoryEntry) {
        if let Ok((lab, origin)) = open_default() {
            let left = self.0.player.borrow_mut().exchange(Run::new(lab, origin));
            self.0.keeping.leave(left, entry, true);
            self.show_run(false);
            self.begin_opening();
        }
    }

    /// Shows a run that was left, as it was, and remembers the present one in its place.
    pub(super) fn bring_back(&self, left: LeftRun, entry: HistoryEntry) {
        let LeftRun { run, view, .. } = left;
        let other = self.0.player.borrow_mut().exchange(run);
        self.0.keeping.leave(other, entry, true);
        self.show_run(false);
        self.note_view(&view);
        self.dispatch(Action::Adopt(view));
        // The address is that of the last pause, at best. A reload that comes before the next one would lose the rest.
        self.keep_now();
    }

    /// Shows the player's run in place of another one.
    fn show_run(&self, playing: bool) {
        self.drop_resolution();
        let opened = {
            let mut player = self.0.player.borrow_mut();
            let opened = player.opened();
            player.paint();
            opened
        };
        self.dispatch(Action::Opened(opened, playing));
        self.await_verdict();
        self.wake();
    }
}

/// Returns the fragment whose run the page opens first, or `None` for the default run.
fn first_fragment() -> Option<String> {
    HistoryEntry::current().and_then(stored_in_tab).or_else(address::fragment)
}

/// Begins the story of the run that was just opened, before the page is first shown; returns the page's state then.
pub(super) fn begin_story(player: &mut Player, state: &State) -> State {
    // Every built-in scenario has a story.
    let Ok(Some((story, search))) = search((*state.scenario).clone()) else { return state.clone() };
    player.begin_story(story, search);
    reduce(state, Action::Story(StoryAction::Begin))
}

/// Opens the run of a first visit.
fn open_default() -> Result<(Lab, Origin), String> {
    Ok((Lab::open(opening::scenario()).map_err(|error| error.to_string())?, Origin::Own))
}

/// Returns the notice about a parameter of the address that has no effect, if there is one.
fn unknown_parameter() -> Option<Notice> {
    if address::fragment().is_none()
        && ViewParams::read(&address::parameters()) != ViewParams::default()
    {
        return Some(Notice::refused(text!(
            "The address lacks a # before its ?, so its parameters have no effect."
        )));
    }
    let fragment = address::fragment()?;
    let name = shortened(ViewParams::unknown(&fragment)?, 40);
    Some(Notice::refused(text!(
        "The page knows no parameter \u{201c}{name}\u{201d}, and has left it out."
    )))
}

fn open_built_in(built_in: BuiltIn) -> Result<(Lab, Origin), String> {
    let scenario = built_in.scenario().map_err(|error| error.to_string())?;
    let lab = Lab::open(scenario).map_err(|error| error.to_string())?;
    Ok((lab, Origin::BuiltIn(built_in.name)))
}
