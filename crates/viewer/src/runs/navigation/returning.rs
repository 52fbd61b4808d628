//! Returning to a run that the user has left, with its view.

use ringside_language::text;

use super::stories;
use crate::message::Direction;
use crate::runs::url::save_url;
use crate::session::{EntryKind, Run, SavedState, Session, UndoEntry};
use crate::state::notice::Notice;
use crate::state::place::Step;
use crate::state::view_params::ViewParams;
use crate::views::cases::spec::CaseMessage;
use crate::views::versions::spec::VersionsMessage;

/// Shows a view as the user has left it, with their place in its guide and the way back from its case.
pub(crate) fn return_to_view(session: &mut Session, view: ViewParams) {
    if let Some(way_back) = &view.way_back {
        session.post(CaseMessage::Resume(way_back.clone()));
    }
    session.selection.way_back.clone_from(&view.way_back);
    if let Some(value) = &view.merge {
        session.post(VersionsMessage::ResumeMerge(
            Some(value.clone()).filter(|value| !value.is_empty()),
            view.merge_request,
        ));
    }
    let is_opening = matches!(view.step(), Some(Step::Opening(_)));
    session.apply_view_params(view);
    if is_opening {
        restart_untouched_opening(session);
    }
    stories::prepare_to_resume(session);
}

/// Plays the opening from its start if the user has neither acted in it nor seen its first answer.
fn restart_untouched_opening(session: &mut Session) {
    session.complete_replay();
    if session.is_untouched_demo() && session.guide.is_before_first_answer(&session.run.timeline) {
        session.replace_run(Run::for_first_visit(), None, UndoEntry::Record);
        session.reset_form();
        session.show_ring_for_opening();
        session.begin_opening();
    }
}

/// Returns to the user's own run, for which the shown one stands in.
pub(super) fn return_to_own_run(session: &mut Session) {
    let own_id = session.run.stands_in_for.as_ref().map(|own| own.id);
    let states = session.undo.entries(Direction::Undo).map(|entry| &entry.state);
    let own_state = states.into_iter().find(|state| Some(state.run_id) == own_id).cloned();
    if let Some(state) = own_state {
        let left = session.leave_state();
        session.undo.record(left, EntryKind::Run);
        return_to_left_run(session, &state, Direction::Undo);
    }
}

pub(super) fn return_to_left_run(session: &mut Session, state: &SavedState, direction: Direction) {
    restore_state(session, state);
    if direction == Direction::Undo && !session.guide.is_in_puzzle() && !session.is_untouched_demo()
    {
        session.notify(Notice::info(text!("You are back in the run that you had left.")));
    }
}

/// Shows a saved state with its own run. It neither opens nor closes a lecture.
pub(crate) fn restore_state(session: &mut Session, state: &SavedState) {
    session.show_run_of(state);
    session.url_state.entry.origin = state.origin;
    session.form = state.form.clone();
    session.return_to_stop(state);
    return_to_view(session, ViewParams { lecture: None, ..state.view.clone() });
    // The URL is not updated while time runs, so it may hold an older state than the restored run. Save it now, or
    // a reload would lose the difference.
    save_url(session);
}
