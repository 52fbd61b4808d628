//! "Back to the …": returning to the step at which the user has left a guide, in that step's own run.

use ringside_language::text;

use super::stories::go_to_story_position;
use super::{open_tour, reopen_scenario};
use crate::message::Direction;
use crate::session::{EntryKind, Session};
use crate::state::notice::Notice;
use crate::state::place::{LessonStep, Place, Step, TourStep};

pub(super) fn return_to_guide(session: &mut Session) {
    let Some(Place { step, is_away: true }) = session.guide.place() else { return };
    match step {
        Step::Tour(step) => return_to_tour(session, step),
        Step::Story(position) | Step::Lesson(LessonStep { story: Some(position), .. }) => {
            go_to_story_position(session, position, false);
        }
        Step::Example(_) => {
            reopen_scenario(
                session,
                text!("The example continues in the run without your changes."),
            );
            session.go_to_place(step.into());
        }
        Step::Opening(_) | Step::Lesson(_) => unreachable!("only a guide with steps can be left"),
    }
}

/// The steps of the tour are the user's own actions, so this returns to the state before their other actions.
fn return_to_tour(session: &mut Session, step: TourStep) {
    let place = Some(Place::from(Step::Tour(step)));
    let states = session.undo.entries(Direction::Undo).map(|entry| &entry.state);
    let mut states = states.take_while(|state| state.run_id == session.run.id);
    let state = states.find(|state| state.view.place == place).cloned();
    drop(states);
    let Some(state) = state else {
        // The address alone does not say which commands were the user's.
        return open_tour(session, step.part.unwrap_or_default());
    };
    session.record_action(EntryKind::Run);
    session.return_to(&state);
    session.complete_replay();
    session.run.timeline.seek(session.run.timeline.furthest());
    // A request that the user had selected in the past is not the step's.
    session.selection.operation = None;
    session.notify(Notice::undoable(if session.lecture.is_some() {
        text!("The lecture continues in the run without your changes.")
    } else {
        text!("The tour continues in the run without your changes.")
    }));
}
