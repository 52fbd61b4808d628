//! A lecture's one entry in the browser's history, in which all its runs are shown.

use ringside_lab::Lab;
use ringside_lab::story::{Picture, opening};

use super::links::{Link, show_linked_view};
use super::switch_run;
use crate::effect::{Effect, HistoryEffect};
use crate::runs::url::{fragment, push_url, save_url};
use crate::session::{Run, Session, UndoEntry};
use crate::state::emphasis::Emphasis;
use crate::state::history::Origin;
use crate::state::lecture::LecturePlace;
use crate::state::view_params::ViewParams;

/// Gives a lecture a new entry, whose address then stays as it is.
pub(crate) fn enter_lecture(session: &mut Session, place: LecturePlace) {
    save_url(session);
    let entry = session.next_history_entry(Origin::Own);
    switch_run(session, Run::for_first_visit(), None, entry);
    let lecture = Some(LecturePlace::new(place.source.clone()));
    let address = ViewParams { lecture, ..ViewParams::default() }.append_to("");
    session.lecture = Some(place);
    session.url_state.fragment = Some(address.clone());
    session.emit(Effect::History(HistoryEffect::Push(entry, address)));
}

/// Gives the shown run an entry of its own. Back returns to the lecture.
pub(crate) fn leave_lecture(session: &mut Session) {
    save_url(session);
    session.lecture = None;
    session.stop_at = None;
    session.selection.emphasis = Emphasis::default();
    session.selection.is_picking = false;
    // Its Undo would no longer reach the lecture.
    session.dismiss_action_notice();
    if let Ok(fragment) = fragment(session) {
        push_url(session, fragment);
    }
}

/// Opens a link in the lecture's entry.
pub(crate) fn open_in_place(session: &mut Session, link: Link) {
    let replay = link.replay();
    session.replace_run(Run::new(link.lab, link.origin), replay, UndoEntry::Omit);
    session.reset_form();
    show_linked_view(session, ViewParams { lecture: None, ..link.view }, replay.is_some());
}

/// Shows the cluster of a first visit, in which a recording can begin.
pub(crate) fn open_blank_run(session: &mut Session) {
    let Ok(lab) = Lab::open_valid(opening::scenario()) else {
        unreachable!("the scenario of a first visit is valid");
    };
    session.replace_run(Run::new(lab, Origin::Own), None, UndoEntry::Omit);
    session.guide.set_lesson(None);
    session.reset_form();
    session.advance_past_initial_write();
    session.set_picture(Picture::OneKey);
}
