//! Jumping within a lesson: back to the section before, on to the next question, and to its end.

use super::Lessons;
use super::quiz::Quiz;
use super::self_paced::preview;
use crate::message::StoryMessage;
use crate::session::Session;
use crate::state::lesson::Section;

/// The index of a step that stands for the last one, whose index is known only once the story is prepared.
const LAST_STEP: usize = usize::MAX;

impl Lessons {
    pub(super) fn go_to_previous_section(&mut self, session: &mut Session) {
        let Some((lesson, position)) = self.current_lesson(session) else { return };
        match position.section {
            // The missed questions are not in the lesson's order.
            _ if self.questions_to_retry.is_some() => {}
            Section::Run(0) => {
                let scenario = lesson.runs[0].scenario(&lesson.text);
                if self.open_scenario_at(session, scenario, Some(position.at(Section::Goal))) {
                    preview(session, &lesson.runs[0]);
                }
            }
            Section::Run(index) => self.begin_run(session, &lesson, (index - 1, LAST_STEP)),
            Section::Rules => self.begin_run(session, &lesson, (lesson.runs.len() - 1, LAST_STEP)),
            Section::Demo(part @ 1..) => self.open_demo(session, &lesson.name, part - 1),
            _ => {}
        }
    }

    /// Goes to the next question of the run, or else to the next run.
    pub(super) fn skip(&mut self, session: &mut Session) {
        let Some((lesson, position)) = self.current_lesson(session) else { return };
        let (Section::Run(index), Some(quiz)) = (position.section, &mut self.quiz) else { return };
        match quiz.progress.next_question_step() {
            _ if quiz.progress.stage.is_some() => {}
            Some(step) => quiz.skip_to(step),
            None => self.begin_run(session, &lesson, (index + 1, 0)),
        }
    }

    pub(super) fn approach_end(&mut self, session: &mut Session) {
        let Some(position) = session.guide.lesson().cloned() else { return };
        let last_part = self.load_lesson(&position.name).map(|lesson| lesson.runs.len() - 1);
        match (&position.section, last_part) {
            (Section::Demo(part), Some(last)) if *part < last => {
                self.open_demo(session, &position.name, last);
            }
            (Section::Demo(_), Some(_)) if session.guide.story().is_some() => {
                session.post(StoryMessage::Last);
            }
            _ if self.quiz.as_ref().is_some_and(Quiz::is_skipping) => {}
            // The rules stand beside the end of the last run.
            (Section::Goal, Some(last)) => {
                let Some((lesson, _)) = self.current_lesson(session) else { return };
                self.begin_run(session, &lesson, (last, LAST_STEP));
            }
            _ => self.go_to(session, Some(position.at(Section::Rules))),
        }
    }
}
