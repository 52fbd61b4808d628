//! Opening a run together with its guide: the tour, a puzzle, or a scenario with its story.

use ringside_lab::model_checking::{Question, ShortestRun};
use ringside_lab::story::opening;
use ringside_lab::{BuiltIn, LinkError, Scenario};
use ringside_language::text;
use ringside_teaching::gallery::FOR_OPERATORS;

use super::stories::tell_story;
use super::switching::{open_scenario, open_with_undo};
use crate::runs::url::save_url;
use crate::session::Session;
use crate::state::history::Origin;
use crate::state::puzzle_address;
use crate::state::view::ViewKind;

/// Returns the empty scenario that stands behind the course and the built-in puzzles.
pub(super) fn puzzles_scenario() -> Scenario {
    Scenario { title: "Learn".to_owned(), ..Scenario::default() }
}

/// Opens the part of the tour with this index. Undo is offered on entering the tour, but not between its parts.
pub(super) fn open_tour(session: &mut Session, part: usize) {
    session.layout.dialog = None;
    let was_opened = if session.guide.tour_part().is_some() {
        open_scenario(session, opening::scenario(), Origin::Own)
    } else {
        open_with_undo(session, opening::scenario(), Origin::Own, false)
    };
    if was_opened {
        begin_tour(session, part);
    }
}

/// Begins a part of the tour. The caller must have just opened `opening::scenario()`.
pub(super) fn begin_tour(session: &mut Session, part: usize) {
    session.show_panel(None);
    session.speed = session.speed.with_automatic(true);
    session.reset_form();
    session.advance_past_initial_write();
    let view = session.guide.begin_tour(part);
    session.show_view(view);
}

/// Opens the puzzles in a new entry of the browser's history. The current run carries the text of a user's own
/// puzzle.
pub(super) fn open_puzzle(session: &mut Session, address: String) {
    session.layout.dialog = None;
    let scenario = if address == puzzle_address::OWN {
        (*session.run.scenario).clone()
    } else {
        puzzles_scenario()
    };
    if open_scenario(session, scenario, Origin::Own) {
        session.guide.set_lesson(None);
        session.guide.begin_puzzle(Some(address));
        save_url(session);
    }
}

pub(super) fn open_built_in(session: &mut Session, built_in: BuiltIn) {
    session.layout.dialog = None;
    match built_in.scenario() {
        Ok(scenario) => {
            if open_with_undo(session, scenario, Origin::BuiltIn(built_in.name), false) {
                session.reset_form();
                tell_story_or_play(session);
            }
        }
        Err(error) => session.refuse(error.to_string()),
    }
}

/// Begins a built-in scenario that was just opened, either by telling its story or by playing the run. The story is
/// told if the user has chosen the automatic pace.
pub(super) fn tell_story_or_play(session: &mut Session) {
    if session.guide.chosen_speed(session.speed).is_automatic && session.guide.lesson().is_none() {
        tell_story(session);
    } else {
        if let Origin::BuiltIn(name) = session.run.origin
            && FOR_OPERATORS.contains(&name)
            && let Some(view) =
                BuiltIn::find(name).and_then(|built_in| built_in.story().ok()?.steps[0].look.view)
        {
            session.set_story_picture(view);
        }
        session.set_playing(!session.has_reduced_motion());
    }
}

/// Opens the shortest run in which model checking found the anomaly `question`, and tells that run's story.
pub(crate) fn show_shortest_run(session: &mut Session, question: Question, run: &ShortestRun) {
    let scenario = if session.guide.is_in_challenge() {
        let way_back = text!("Your settings allow this. Undo takes you back to your challenge.");
        run.scenario_ending_in(format!("{}. {way_back}", question.describe()), way_back)
    } else {
        run.scenario(question)
    };
    open_and_tell(session, scenario);
}

/// Opens a scenario in the Ring view, and tells its story.
pub(crate) fn open_and_tell(session: &mut Session, scenario: Result<Scenario, LinkError>) {
    match scenario {
        Ok(scenario) => {
            session.show_panel(None);
            session.show_view(ViewKind::Ring);
            if open_with_undo(session, scenario, Origin::Own, false) {
                tell_story(session);
            }
        }
        Err(error) => session.refuse(error.to_string()),
    }
}
