//! Writing the run and its view into the URL, so that a reload or a copied URL opens them again.

pub use crate::message::UrlMessage;

use ringside_lab::LinkError;
use ringside_language::text;

use crate::effect::{Effect, HistoryEffect};
use crate::guide::Phase;
use crate::message::{RunMessage, ShareMessage};
use crate::model::Feature;
use crate::runs::navigation::sharing::{copy_fragment, present_fragment};
use crate::session::Session;
use crate::state::embedding::Embedding;
use crate::state::language::Language;
use crate::state::notice::Notice;
use crate::state::puzzle_address;
use crate::state::storage::StorageKey;
use crate::state::view_params::ViewParams;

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
                    let stage = if session.layout.is_stage_on { "on" } else { "" };
                    session.save_in_browser(StorageKey::Stage, stage);
                }
            }
            UrlMessage::SetLanguage(language) => set_language(session, language),
        }
    }
}

fn share(session: &mut Session) {
    // Only a story's link needs the built-in scenarios, and a story has loaded them.
    if session.guide.standalone_story().is_some() {
        session.post(RunMessage::CopyLink);
    } else {
        session.complete_seek();
        let fragment = present_fragment(session);
        copy_fragment(session, fragment);
    }
    session.post(ShareMessage::Open);
}

/// Writes the URL now. If that is not possible yet, the URL stays outdated and the timer tries again.
pub(crate) fn save_url(session: &mut Session) {
    if !can_save(session) || !try_reserve_url_write(session) {
        return;
    }
    match fragment(session) {
        Ok(fragment) if session.url_state.fragment.is_none() => leave_empty_url(session, fragment),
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

/// Whether the run has reached the moment that is shown, and differs from what an empty URL opens.
fn can_save(session: &Session) -> bool {
    !session.url_state.is_navigation_pending
        && !session.is_seeking()
        && !session.is_replaying()
        && !session.matches_empty_url()
        && session.embedding() != Some(Embedding::SecondWindow)
}

/// Gives the run of a first visit an entry of its own once the user has acted. Back then leads to the untouched
/// opening, and does not leave the app.
fn leave_empty_url(session: &mut Session, fragment: String) {
    session.url_state.entry = session.next_history_entry(session.url_state.entry.origin);
    session.url_state.fragment = Some(fragment.clone());
    session.emit(Effect::History(HistoryEffect::Push(session.url_state.entry, fragment)));
    session.mark_url_saved();
}

pub(crate) fn replace_url(session: &mut Session, fragment: String) {
    session.url_state.fragment = Some(fragment.clone());
    session.emit(Effect::History(HistoryEffect::Replace(session.url_state.entry, fragment)));
    // A program that has stopped stores nothing when the tab is left, and an older copy would win over this URL.
    if session.environment.storage.fragment_of(session.url_state.entry).is_some() {
        session.save_in_browser(StorageKey::Run, "");
    }
    session.mark_url_saved();
}

/// Packs the whole run, the position in it, and the view. A built-in run that the user has not changed goes by its name.
pub(crate) fn fragment(session: &Session) -> Result<String, LinkError> {
    if let Some(address) = session.guide.puzzle_address() {
        return puzzle_fragment(session, address);
    }
    let view_params =
        ViewParams { position: Some(session.run.position()), ..session.view_params() };
    let timeline = &session.run.timeline;
    let is_unchanged = !timeline.has_commands()
        && view_params.lesson.is_none()
        && view_params.example_line.is_none();
    let scenario = session.url_state.built_in.filter(|_| is_unchanged).map(str::to_owned);
    let is_story_leading = match view_params.story {
        Some(place) => !place.is_suspended,
        None => {
            session.guide.standalone_story().is_some_and(|story| story.phase() == Phase::InControl)
        }
    };
    if scenario.is_some() && is_story_leading {
        let ViewParams { story, language, .. } = view_params;
        Ok(ViewParams { scenario, story, language, ..ViewParams::default() }.append_to(""))
    } else if scenario.is_some() && !timeline.is_in_the_past() {
        Ok(ViewParams { scenario, ..view_params }.append_to(""))
    } else {
        // Only a packed run has a future beyond its position.
        Ok(view_params.append_to(&timeline.whole_link()?))
    }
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
    if !can_save(session) {
        return;
    }
    let fragment = match (fragment(session), session.url_state.next_language) {
        (Ok(fragment), Some(language)) => language.written_into(&fragment),
        (Ok(fragment), None) => fragment,
        (Err(error), _) => return warn_of_length(session, &error),
    };
    let run_id = session.url_state.entry.run_id;
    session.save_in_browser(StorageKey::Run, &format!("{run_id} {fragment}"));
}

fn set_language(session: &mut Session, language: Language) {
    // A run that is on its way to a moment would not be stored.
    session.complete_seek();
    session.url_state.next_language = Some(language);
    session.save_in_browser(StorageKey::Language, language.tag());
    // The language in a URL takes precedence over the stored one.
    if let Some(fragment) = &session.url_state.fragment {
        replace_url(session, language.written_into(fragment));
    }
    session.emit(Effect::Reload);
}
