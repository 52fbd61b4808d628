//! Leaving the shown run for another. Each run gets its own entry in the browser's history.

use ringside_lab::{Lab, Scenario};
use ringside_language::{text, translated};

use crate::effect::{Effect, HistoryEffect};
use crate::format;
use crate::runs::url::{fragment, save_url, try_reserve_url_write};
use crate::session::{EntryKind, Replay, Run, SavedState, Session, UndoEntry};
use crate::state::history::{HistoryEntry, Origin};
use crate::state::notice::Notice;

/// Reopens the run's scenario, and shows `notice_text` with an Undo button. It does nothing if the run has not
/// begun.
pub(super) fn reopen_scenario(session: &mut Session, notice_text: &str) {
    if session.run.has_begun() {
        let Ok(lab) = Lab::open((*session.run.scenario).clone()) else {
            unreachable!("the scenario has been opened before");
        };
        open_lab(session, lab, session.run.origin);
        session.notify(Notice::undoable(notice_text));
    }
}

/// Opens a scenario, and returns whether that succeeded. If the user loses any progress in the previous run, a
/// notice offers Undo.
pub(crate) fn open_with_undo(
    session: &mut Session,
    scenario: Scenario,
    origin: Origin,
    should_play: bool,
) -> bool {
    let notice = (session.run.has_begun() && !session.is_untouched_demo()).then(|| {
        let title = translated(&session.run.scenario.title);
        let at = format::moment(session.run.timeline.now());
        Notice::undoable(text!("You left “{title}” at {at}."))
    });
    if !open_scenario(session, scenario, origin) {
        return false;
    }
    session.set_playing(should_play);
    if let Some(notice) = notice {
        session.notify(notice);
    }
    true
}

/// Opens a scenario, paused, and returns whether that succeeded. If the scenario is invalid, a notice says why and
/// the current run stays.
pub(crate) fn open_scenario(session: &mut Session, scenario: Scenario, origin: Origin) -> bool {
    match Lab::open(scenario) {
        Ok(lab) => {
            open_lab(session, lab, origin);
            true
        }
        Err(error) => {
            session.refuse(error.to_string());
            false
        }
    }
}

/// Opens a run, paused, in a new entry of the browser's history.
pub(crate) fn open_lab(session: &mut Session, lab: Lab, origin: Origin) {
    open_run(session, Run::new(lab, origin));
}

pub(super) fn open_run(session: &mut Session, run: Run) {
    if session.lecture.is_some() {
        return session.replace_run(run, None, UndoEntry::Record);
    }
    // Save the current run first, so that its history entry is up to date.
    save_url(session);
    let entry = session.next_history_entry(run.origin);
    switch_run(session, run, None, entry);
    match fragment(session) {
        // Browsers limit how often the URL may change, so `try_reserve_url_write` can refuse.
        Ok(fragment) if try_reserve_url_write(session) => {
            session.url_state.fragment = Some(fragment.clone());
            session.emit(Effect::History(HistoryEffect::Push(entry, fragment)));
        }
        _ => session.url_state.mark_outdated(),
    }
}

/// Shows the run of another history entry.
pub(super) fn switch_run(
    session: &mut Session,
    run: Run,
    replay: Option<Replay>,
    entry: HistoryEntry,
) {
    let left = leave_entry(session, entry);
    session.undo.record(left, EntryKind::Run);
    session.replace_run(run, replay, UndoEntry::Record);
}

/// Goes on in another history entry, and returns the state in which the present one is left. A lecture belongs to its entry.
pub(super) fn leave_entry(session: &mut Session, entry: HistoryEntry) -> SavedState {
    let state = session.leave_state();
    session.lecture = None;
    let left = std::mem::replace(&mut session.url_state.entry, entry);
    SavedState { left_entry: Some(left.run_id), ..state }
}
