//! The open lesson: the position in it, the story of its run, and its question or challenge.

use std::rc::Rc;

use ringside_lab::Command;
use ringside_teaching::lesson::Challenge;

use super::{Guide, ShownQuestion, State, StoryState};
use crate::state::lesson::{LessonPosition, QuestionPlace};

/// A lesson that is open.
#[derive(Clone, Debug)]
pub(super) struct OpenLesson {
    pub(super) position: LessonPosition,
    /// The story of the lesson's run, unless it was closed.
    pub(super) story: Option<StoryState>,
    pub(super) question: Option<QuestionPlace>,
    exercise: Option<Exercise>,
    /// The lesson's own caption, which replaces that of the story and of the view.
    pub(super) caption: Option<String>,
    /// Whether a demo shows the last step of its last part.
    pub(super) is_demo_over: bool,
}

/// What a lesson asks of the student.
#[derive(Clone, Debug)]
enum Exercise {
    /// A question. In front of a class, it has a text that is shown in place of the caption.
    Question(Option<ShownQuestion>),
    /// The graded exercise. It limits the allowed commands and the length of the run.
    Challenge { challenge: Rc<Challenge>, event_count: usize },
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

    /// Whether the side column has a lesson's card.
    pub fn has_lesson_card(&self) -> bool {
        self.lesson().is_some_and(LessonPosition::has_card)
    }

    /// Goes to a position in a lesson, or ends the lesson for `None`. An open story continues. The lesson has no
    /// question and no challenge until they are set again.
    pub(crate) fn set_lesson(&mut self, position: Option<LessonPosition>) {
        let story = self.story().cloned();
        self.state = match (&self.state, position) {
            (_, Some(position)) => State::Lesson(OpenLesson {
                position,
                story,
                question: None,
                exercise: None,
                caption: None,
                is_demo_over: false,
            }),
            (State::Lesson(_), None) => story.map_or(State::Free, State::Story),
            (_, None) => return,
        };
    }

    /// Returns how far the student has come with the questions of the open run.
    pub(crate) const fn question_place(&self) -> Option<&QuestionPlace> {
        match &self.state {
            State::Lesson(lesson) => lesson.question.as_ref(),
            _ => None,
        }
    }

    pub(crate) fn set_question_place(&mut self, question: Option<QuestionPlace>) {
        if let State::Lesson(lesson) = &mut self.state {
            lesson.question = question;
        }
    }

    /// Says whether a question of the open lesson waits for its answer, and gives its text if it has one.
    pub(crate) fn set_question(&mut self, is_asking: bool, shown_question: Option<ShownQuestion>) {
        self.set_exercise(is_asking.then_some(Exercise::Question(shown_question)));
    }

    /// Sets the lesson's own caption. With `None`, the caption of the story or of the view is shown.
    pub(crate) fn set_lesson_caption(&mut self, caption: Option<String>) {
        if let State::Lesson(lesson) = &mut self.state {
            lesson.caption = caption;
        }
    }

    /// Puts the challenge of the open lesson in force. Its scenario has `event_count` events.
    pub(crate) fn begin_challenge(&mut self, challenge: Rc<Challenge>, event_count: usize) {
        self.set_exercise(Some(Exercise::Challenge { challenge, event_count }));
    }

    pub(super) fn does_challenge_forbid(&self, command: &Command) -> bool {
        match &self.state {
            State::Lesson(OpenLesson {
                exercise: Some(Exercise::Challenge { challenge, event_count }),
                ..
            }) => !challenge.allows(command, *event_count),
            _ => false,
        }
    }

    fn set_exercise(&mut self, exercise: Option<Exercise>) {
        if let State::Lesson(lesson) = &mut self.state {
            lesson.exercise = exercise;
        }
    }

    pub(crate) fn challenge(&self) -> Option<&Challenge> {
        match &self.state {
            State::Lesson(OpenLesson {
                exercise: Some(Exercise::Challenge { challenge, .. }),
                ..
            }) => Some(challenge),
            _ => None,
        }
    }

    pub(crate) const fn is_asking(&self) -> bool {
        matches!(
            self.state,
            State::Lesson(OpenLesson { exercise: Some(Exercise::Question(_)), .. })
        )
    }

    pub(super) const fn question(&self) -> Option<&ShownQuestion> {
        match &self.state {
            State::Lesson(OpenLesson {
                exercise: Some(Exercise::Question(shown_question)),
                ..
            }) => shown_question.as_ref(),
            _ => None,
        }
    }
}
