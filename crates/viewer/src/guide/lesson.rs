//! The open lesson: the position in it, the story of its run, and its question or challenge.

use std::rc::Rc;

use ringside_teaching::lesson::Challenge;

use super::{Guide, Slide, State, StoryState};
use crate::state::lesson::LessonPosition;

/// A lesson that is open.
#[derive(Clone, Debug)]
pub(super) struct OpenLesson {
    position: LessonPosition,
    /// The story of the lesson's run, unless it was closed.
    pub(super) story: Option<StoryState>,
    exercise: Option<Exercise>,
}

/// What a lesson asks of the student.
#[derive(Clone, Debug)]
enum Exercise {
    /// A question, which is shown in place of the caption.
    Question(Slide),
    /// The graded exercise. It limits the allowed commands and the length of the run.
    Challenge(Rc<Challenge>),
}

impl Guide {
    /// Returns the position in the open lesson, if there is one.
    pub const fn lesson(&self) -> Option<&LessonPosition> {
        match &self.state {
            State::Lesson(lesson) => Some(&lesson.position),
            _ => None,
        }
    }

    /// Whether a lesson fills the side column. During the lesson's challenge, that column shows the usual controls
    /// instead.
    pub fn is_lesson_shown(&self) -> bool {
        self.lesson().is_some_and(LessonPosition::fills_side_column)
    }

    /// Goes to a position in a lesson, or ends the lesson for `None`. An open story continues. The lesson has no
    /// question and no challenge until they are set again.
    pub(crate) fn set_lesson(&mut self, position: Option<LessonPosition>) {
        let story = self.story().cloned();
        self.state = match (&self.state, position) {
            // The lesson runs in the first window.
            (State::Mirror(_), _) => return,
            (_, Some(position)) => State::Lesson(OpenLesson { position, story, exercise: None }),
            (State::Lesson(_), None) => story.map_or(State::Free, State::Story),
            (_, None) => return,
        };
    }

    /// Shows a question of the open lesson, or removes the question for `None`.
    pub(crate) fn set_question(&mut self, question: Option<Slide>) {
        self.set_exercise(question.map(Exercise::Question));
    }

    /// Puts the challenge of the open lesson in force.
    pub(crate) fn begin_challenge(&mut self, challenge: Rc<Challenge>) {
        self.set_exercise(Some(Exercise::Challenge(challenge)));
    }

    fn set_exercise(&mut self, exercise: Option<Exercise>) {
        if let State::Lesson(lesson) = &mut self.state {
            lesson.exercise = exercise;
        }
    }

    pub(super) fn challenge(&self) -> Option<&Challenge> {
        match &self.state {
            State::Lesson(OpenLesson {
                exercise: Some(Exercise::Challenge(challenge)), ..
            }) => Some(challenge),
            _ => None,
        }
    }

    pub(super) const fn question(&self) -> Option<&Slide> {
        match &self.state {
            State::Lesson(OpenLesson { exercise: Some(Exercise::Question(question)), .. }) => {
                Some(question)
            }
            _ => None,
        }
    }
}
