//! Returning to a step of a lesson's run or demo, after a reload, a link or Undo.

use std::rc::Rc;

use ringside_lab::Lab;
use ringside_teaching::lesson::{Lesson, LessonRun};

use super::Lessons;
use super::quiz::Quiz;
use crate::guide::StoryState;
use crate::runs::navigation::stories::{continue_preparing_story, resume_story};
use crate::session::{Run, Session, UndoEntry};
use crate::state::history::Origin;
use crate::state::lesson::{LessonPosition, Section};
use crate::state::place::Place;

impl Lessons {
    /// Gives the lesson's returning story its steps, and opens the question that the guide's place names.
    pub(super) fn resume_at_step(
        &mut self,
        session: &mut Session,
        lesson: &Lesson,
        position: &LessonPosition,
    ) {
        let run = match position.section {
            Section::Run(index) => lesson.runs.get(index).cloned(),
            Section::Demo(part) => Some(lesson.demo_run(part)),
            _ => lesson.runs.iter().rfind(|run| is_shown(session, lesson, run)).cloned(),
        };
        let Some(run) = run else { return session.close_story() };
        let is_prepared = session.guide.story().and_then(StoryState::prepared).is_some();
        if !is_prepared && !adopt_scenario(session, lesson, &run) {
            return session.close_story();
        }
        resume_story(session);
        continue_preparing_story(session, &session.deadline(f64::INFINITY));
        let has_questions = matches!(position.section, Section::Run(_) | Section::Demo(_));
        self.quiz =
            has_questions.then(|| Quiz::resume(session, position.clone(), &run, &lesson.text));
    }
}

/// Whether the open run is this run of the lesson.
pub(super) fn is_shown(session: &Session, lesson: &Lesson, run: &LessonRun) -> bool {
    run.scenario(&lesson.text).is_ok_and(|scenario| scenario.has_same_run(&session.run.scenario))
}

/// Gives the run the lesson's own scenario, because a link has the run without its story. If the run is another one,
/// the lesson's run replaces it. Returns `false` if that cannot be opened.
fn adopt_scenario(session: &mut Session, lesson: &Lesson, run: &LessonRun) -> bool {
    let with_own_choice = session.guide.question_place().and_then(|place| {
        let question = run.questions.get(place.asked_count.checked_sub(1)?)?;
        let choice =
            question.choices.get(place.picked_choice?).filter(|_| question.shows_own_choice())?;
        Some(run.with_choice(question, choice))
    });
    let mut scenarios =
        std::iter::once(run).chain(&with_own_choice).flat_map(|run| run.scenario(&lesson.text));
    if let Some(scenario) = scenarios.find(|scenario| scenario.has_same_run(&session.run.scenario))
    {
        session.run.scenario = Rc::new(scenario);
        return true;
    }
    let (Ok(lab), Some(place)) =
        (run.scenario(&lesson.text).and_then(Lab::open), session.guide.place())
    else {
        return false;
    };
    session.replace_run(Run::new(lab, Origin::Own), None, UndoEntry::Record);
    session.go_to_place(Place { is_away: false, ..place });
    true
}
