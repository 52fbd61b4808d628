//! Writing the run and its view into the URL, so that a reload or a copied URL opens them again.

pub use crate::message::UrlMessage;

use ringside_lab::LinkError;
use ringside_language::text;

use super::tab_copy;
use crate::effect::{Effect, HistoryEffect};
use crate::guide::{Phase, StoryState};
use crate::message::{RunMessage, ShareMessage};
use crate::model::Feature;
use crate::runs::navigation::sharing::{present_fragment, share_fragment};
use crate::session::Session;
use crate::state::embedding::Embedding;
use crate::state::language::Language;
use crate::state::lecture::LectureMode;
use crate::state::notice::Notice;
use crate::state::place::Step;
use crate::state::puzzle_address;
use crate::state::storage::StorageKey;
use crate::state::view_params::{Position, ViewParams};

/// The maximum number of URL changes within [`WINDOW_MS`]. Safari refuses the hundredth change within that time.
const MAX_WRITES: usize = 80;

/// The real time within which URLs are counted, in milliseconds.
const WINDOW_MS: f64 = 30_000.0;

/// The feature that writes the URL.
#[derive(Debug, Default)]
pub struct UrlWriter;

impl Feature for UrlWriter {
    type Message = UrlMessage;

    fn handle(&mut self, session: &mut Session, message: UrlMessage) {
        match message {
            UrlMessage::Save if session.is_url_outdated() => save_url(session),
            UrlMessage::Save => {}
            UrlMessage::StoreCopy => store_run_in_tab(session),
            UrlMessage::Share => share(session),
            UrlMessage::LeavePage => {
                store_run_in_tab(session);
                if session.embedding().is_none() {
                    let stage = if session.stage().is_on() { "on" } else { "" };
                    session.save_in_browser(StorageKey::Stage, stage);
                    let tab_id = session
                        .stage()
                        .has_second_window
                        .then(|| session.environment.tab_id.clone());
                    session.save_in_browser(StorageKey::SecondWindow, &tab_id.unwrap_or_default());
                }
            }
            UrlMessage::SetLanguage(language) => set_language(session, language),
        }
    }
}

fn share(session: &mut Session) {
    // Only a story's link needs the built-in scenarios, and a story has loaded them.
    if session.guide.standalone_story().is_some() {
        session.post(RunMessage::ShareLink);
    } else {
        let fragment = present_fragment(session);
        share_fragment(session, fragment);
    }
    session.post(ShareMessage::Open);
}

/// Writes the URL now. If that is not possible yet, the URL stays outdated and the timer tries again.
pub(crate) fn save_url(session: &mut Session) {
    if session.lecture.is_some() && can_save(session) {
        // A lecture's address stays as it was opened.
        store_run_in_tab(session);
        return session.mark_url_saved();
    }
    if !can_save(session) || !try_reserve_url_write(session) {
        return;
    }
    match fragment(session) {
        Ok(fragment) if session.url_state.fragment.is_none() => push_url(session, fragment),
        Ok(fragment) => replace_url(session, fragment),
        Err(error) => {
            session.mark_url_saved();
            warn_of_length(session, &error);
        }
    }
}

fn warn_of_length(session: &mut Session, error: &LinkError) {
    if !session.url_state.has_warned_of_length {
        session.url_state.has_warned_of_length = true;
        let text = text!("The address no longer describes this whole run: {error}.");
        session.notify(Notice::refused(text));
    }
}

/// Whether the moment that is shown is known, and the run differs from what an empty URL opens.
fn can_save(session: &Session) -> bool {
    can_store(session) && (!session.is_replaying() || session.is_replaying_link())
}

/// Like [`can_save`], but the tab's copy also keeps a skip that is under way.
fn can_store(session: &Session) -> bool {
    !session.url_state.is_navigation_pending
        && !session.is_seeking()
        && session.lecture.as_ref().is_none_or(|place| place.mode != LectureMode::Handout)
        && !session.matches_empty_url()
        && session.embedding() != Some(Embedding::SecondWindow)
}

/// Gives the shown run an entry of its own. Back then leads to the untouched opening, or to the lecture that was left.
pub(crate) fn push_url(session: &mut Session, fragment: String) {
    session.url_state.entry = session.next_history_entry(session.url_state.entry.origin);
    session.url_state.fragment = Some(fragment.clone());
    session.emit(Effect::History(HistoryEffect::Push(session.url_state.entry, fragment)));
    store_run_in_tab(session);
    session.mark_url_saved();
}

pub(crate) fn replace_url(session: &mut Session, fragment: String) {
    session.url_state.fragment = Some(fragment.clone());
    session.emit(Effect::History(HistoryEffect::Replace(session.url_state.entry, fragment)));
    // A program that has stopped stores nothing when the tab is left, and an older copy would win over this URL.
    store_run_in_tab(session);
    session.mark_url_saved();
}

/// Returns the fragment for the address bar. A built-in story that stands at a step needs only its name and that step.
pub(crate) fn fragment(session: &Session) -> Result<String, LinkError> {
    let is_at_step = |story: &StoryState| match story.phase() {
        Phase::Suspended => false,
        Phase::Summary => true,
        Phase::InControl => story.step().is_none_or(|step| step.at == session.lab().now()),
    };
    match unchanged_built_in(session)
        .filter(|_| session.guide.standalone_story().is_some_and(is_at_step))
    {
        Some(name) => {
            let ViewParams { place, language, .. } = session.view_params();
            Ok(ViewParams { scenario: Some(name), place, language, ..ViewParams::default() }
                .append_to(""))
        }
        None => full_fragment(session),
    }
}

/// Packs the whole run, the position in it, and the view. A built-in run that the user has not changed goes by its name.
fn full_fragment(session: &Session) -> Result<String, LinkError> {
    if let Some(address) = session.guide.puzzle_address() {
        return puzzle_fragment(session, address);
    }
    let view_params = session.view_params();
    // Only a packed run has a future beyond its position.
    let has_future = session.run.timeline.is_in_the_past() || session.is_replaying();
    let scenario = unchanged_built_in(session).filter(|_| !has_future);
    if scenario.is_none() {
        let (link, position) = whole_run(session)?;
        return Ok(ViewParams { position, ..view_params }.append_to(&link));
    }
    // A story that has not shown a step begins again.
    let has_place = view_params.place.is_some() || session.guide.story().is_none();
    let position = has_place.then(|| session.run.position());
    Ok(ViewParams { scenario, position, ..view_params }.append_to(""))
}

/// Packs the run up to its furthest moment, also if a replay has yet to get there, and returns it with the shown position.
pub(crate) fn whole_run(session: &Session) -> Result<(String, Option<Position>), LinkError> {
    match session.playback.replay().filter(|_| session.is_replaying_link()) {
        Some(replay) => Ok((session.lab().whole_link(replay.until)?, replay.position)),
        None => Ok((session.run.timeline.whole_link()?, Some(session.run.position()))),
    }
}

/// Returns the name of the built-in scenario, if the run needs nothing else.
fn unchanged_built_in(session: &Session) -> Option<String> {
    let step = session.guide.place().map(|place| place.step);
    let is_unchanged =
        !session.run.timeline.has_commands() && matches!(step, None | Some(Step::Story(_)));
    session.run.built_in.filter(|_| is_unchanged).map(str::to_owned)
}

/// Returns the fragment that opens the puzzles at an address. Only a user's own puzzle needs the run, for its text.
pub(crate) fn puzzle_fragment(session: &Session, address: &str) -> Result<String, LinkError> {
    let run = if address == puzzle_address::OWN {
        session.run.timeline.whole_link()?
    } else {
        String::new()
    };
    let language = session.view_params().language;
    Ok(ViewParams { puzzle: Some(address.to_owned()), language, ..ViewParams::default() }
        .append_to(&run))
}

/// Counts a URL that is about to be written. Returns `false` if the browser would refuse it.
pub(crate) fn try_reserve_url_write(session: &mut Session) -> bool {
    let now_ms = session.now_ms();
    let written_ms = &mut session.url_state.write_times_ms;
    written_ms.retain(|at_ms| now_ms - at_ms < WINDOW_MS);
    let has_room = written_ms.len() < MAX_WRITES;
    if has_room {
        written_ms.push(now_ms);
    }
    has_room
}

fn store_run_in_tab(session: &mut Session) {
    if !can_store(session) {
        return;
    }
    let lecture =
        ViewParams { lecture: session.lecture.clone(), ..ViewParams::default() }.append_to("");
    // Every whole fragment has parameters.
    let copy = full_fragment(session).map(|fragment| fragment + &lecture.replacen('?', "&", 1));
    match (copy, session.url_state.next_language) {
        (Ok(fragment), Some(language)) => {
            tab_copy::store(session, &language.written_into(&fragment));
        }
        (Ok(fragment), None) => tab_copy::store(session, &fragment),
        (Err(error), _) => warn_of_length(session, &error),
    }
}

fn set_language(session: &mut Session, language: Language) {
    session.url_state.next_language = Some(language);
    session.save_in_browser(StorageKey::Language, language.tag());
    // The language in a URL takes precedence over the stored one.
    if let Some(fragment) = &session.url_state.fragment {
        replace_url(session, language.written_into(fragment));
    }
    session.emit(Effect::Reload);
}
