//! "Back to the …": returning to the step at which the user has left a guide, in that step's own run.

use ringside_language::text;

use super::stories::go_to_story_position;
use super::{open_run, open_tour, reopen_scenario};
use crate::session::{Session, UndoKind};
use crate::state::notice::Notice;
use crate::state::place::{LessonStep, Place, Step, TourStep};

pub(super) fn return_to_guide(session: &mut Session) {
    session.catch_up();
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

/// The steps of the tour are the user's own actions, so this undoes her other actions in a copy of the run.
fn return_to_tour(session: &mut Session, step: TourStep) {
    let place = Place::from(Step::Tour(step));
    let points = &session.run.undo_points;
    let Some(index) = points.iter().rposition(|point| point.view.place.as_ref() == Some(&place))
    else {
        // The address alone does not say which commands were hers.
        return open_tour(session, step.part.unwrap_or_default());
    };
    open_run(session, session.run.clone());
    session.go_to_place(Place { is_away: true, ..place });
    for point in session.run.undo_points.split_off(index).into_iter().rev() {
        session.undo_to(point);
    }
    session.run.timeline.seek(session.run.timeline.furthest());
    // A request that she had selected in the past is not the step's.
    session.selection.operation = None;
    session.push_undo_point(UndoKind::OtherRun);
    session.notify(Notice::undoable(if session.lecture.is_some() {
        text!("The lecture continues in the run without your changes.")
    } else {
        text!("The tour continues in the run without your changes.")
    }));
}
