//! Writing the run and its view into the URL, so that a reload or a copied URL opens them again.

pub use crate::message::UrlMessage;

use ringside_lab::LinkError;
use ringside_language::text;

use super::Feature;
use crate::effect::{Effect, HistoryEffect};
use crate::session::Session;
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
            UrlMessage::Save if session.is_url_outdated() => session.save_url(),
            UrlMessage::Save => {}
            UrlMessage::LeavePage => session.store_run_in_tab(),
            UrlMessage::SetLanguage(language) => session.set_language(language),
        }
    }
}

impl Session {
    /// Writes the URL now. If that is not possible yet, the URL stays outdated and the timer tries again.
    pub(crate) fn save_url(&mut self) {
        if !self.can_save() || !self.try_reserve_url_write() {
            return;
        }
        match self.fragment() {
            Ok(fragment) if self.url_state.fragment.is_none() => self.leave_empty_url(fragment),
            Ok(fragment) => self.replace_url(fragment),
            Err(error) => {
                self.mark_url_saved();
                if !self.url_state.has_warned_of_length {
                    self.url_state.has_warned_of_length = true;
                    let text = text!("The address no longer describes this whole run: {error}.");
                    self.notify(Notice::refused(text));
                }
            }
        }
    }

    /// Whether the run has reached the moment that is shown, and differs from what an empty URL opens.
    fn can_save(&self) -> bool {
        !self.url_state.is_navigation_pending
            && !self.is_seeking()
            && !self.is_replaying()
            && !self.matches_empty_url()
    }

    /// Gives the run of a first visit an entry of its own once the user has acted. Back then leads to the untouched
    /// opening, and does not leave the app.
    fn leave_empty_url(&mut self, fragment: String) {
        self.url_state.entry = self.next_history_entry(self.url_state.entry.origin);
        self.url_state.fragment = Some(fragment.clone());
        self.emit(Effect::History(HistoryEffect::Push(self.url_state.entry, fragment)));
        self.mark_url_saved();
    }

    pub(crate) fn replace_url(&mut self, fragment: String) {
        self.url_state.fragment = Some(fragment.clone());
        self.emit(Effect::History(HistoryEffect::Replace(self.url_state.entry, fragment)));
        self.mark_url_saved();
    }

    /// Packs the whole run, the position in it, and the view.
    pub(crate) fn fragment(&self) -> Result<String, LinkError> {
        if let Some(address) = self.guide.puzzle_address() {
            return self.puzzle_fragment(address);
        }
        let view_params = ViewParams { position: Some(self.run.position()), ..self.view_params() };
        Ok(view_params.append_to(&self.run.timeline.whole_link()?))
    }

    /// Returns the fragment that opens the puzzles at an address. Only a user's own puzzle needs the run, for its text.
    pub(crate) fn puzzle_fragment(&self, address: &str) -> Result<String, LinkError> {
        let run = if address == puzzle_address::OWN {
            self.run.timeline.whole_link()?
        } else {
            String::new()
        };
        let language = self.view_params().language;
        Ok(ViewParams { puzzle: Some(address.to_owned()), language, ..ViewParams::default() }
            .append_to(&run))
    }

    /// Counts a URL that is about to be written. Returns `false` if the browser would refuse it.
    pub(crate) fn try_reserve_url_write(&mut self) -> bool {
        let now_ms = self.now_ms();
        let written_ms = &mut self.url_state.write_times_ms;
        written_ms.retain(|at_ms| now_ms - at_ms < WINDOW_MS);
        let has_room = written_ms.len() < MAX_WRITES;
        if has_room {
            written_ms.push(now_ms);
        }
        has_room
    }

    fn store_run_in_tab(&mut self) {
        if self.can_save()
            && let Ok(fragment) = self.fragment()
        {
            let fragment = match self.url_state.next_language {
                Some(language) => language.written_into(&fragment),
                None => fragment,
            };
            self.save_in_browser(
                StorageKey::Run,
                &format!("{} {fragment}", self.url_state.entry.run_id),
            );
        }
    }

    fn set_language(&mut self, language: Language) {
        // A run that is on its way to a moment would not be stored.
        self.complete_seek();
        self.url_state.next_language = Some(language);
        self.save_in_browser(StorageKey::Language, language.tag());
        // The language in a URL takes precedence over the stored one.
        if let Some(fragment) = &self.url_state.fragment {
            self.replace_url(language.written_into(fragment));
        }
        self.emit(Effect::Reload);
    }
}
