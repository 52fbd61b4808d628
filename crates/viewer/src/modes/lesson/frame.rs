//! What a lesson shows, as plain data.

use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::LinkError;
use ringside_teaching::lesson::{ChallengeGrade, GradeError, Illustration, Lesson, Question};
use thiserror::Error;

use super::QuestionStage;
use super::incident::IncidentRecord;
use super::{GoalStanding, Progress, Solution};
use crate::message::Message;
use crate::state::lesson::{LessonPosition, Section};

/// The open lesson.
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct LessonFrame {
    /// The position in the lesson that the other fields describe.
    pub position: LessonPosition,
    /// The lesson, or `None` if there is no lesson of that name.
    pub lesson: Option<Arc<Lesson>>,
    /// The lesson's title, in the user's language.
    pub title: String,
    /// The prerequisite lessons. It is empty unless the lesson's goal is shown.
    pub prerequisites: Vec<Arc<Lesson>>,
    /// The progress through the questions, while a run of the lesson is shown.
    pub progress: Option<Progress>,
    /// The label of the button for which the step waits, in the user's language.
    pub awaited_action: Option<String>,
    /// Whether a missed question is being asked again. Its choices then have another order.
    pub is_retry: bool,
    /// Whether a demo shows the last step of its last part.
    pub is_demo_over: bool,
    /// The ID of the wrong choice that the picture shows. The right answer is not given away then.
    pub wrong_choice: Option<String>,
    /// How the goals of the challenge stand. It is empty until time has moved.
    pub goals: Vec<GoalStanding>,
    /// The picture that replaces the run during a question of arithmetic.
    pub illustration: Option<Illustration>,
    /// The captions of the run that are no longer above the picture, oldest first.
    pub earlier_captions: Vec<String>,
    /// Whether a teacher shows the lesson to a class. The question and its choices then stand above the picture.
    pub is_before_class: bool,
    /// The answer to the open question, once it is known.
    pub solution: Option<Rc<Solution>>,
    /// The number of questions that were not answered correctly.
    pub missed_count: usize,
    /// The words and the message of the button that leads on in the course. It is `None` until the runs are over.
    pub way_on: Option<(String, Message)>,
    /// The fragment of the student's best solution, if they have one.
    pub best_solution: Option<String>,
    /// The grade of the challenge, or the reason why the run can't be graded.
    pub grade: Option<Rc<Result<ChallengeGrade, ChallengeError>>>,
    /// Whether the challenge is being run to its end or is being graded.
    pub is_grading: bool,
    pub(crate) incident: IncidentRecord,
}

/// The reason why the run of a challenge cannot be graded.
#[derive(Clone, Debug, PartialEq, Error)]
pub enum ChallengeError {
    /// The run could not be encoded as a link, which is the grader's input.
    #[error(transparent)]
    Link(LinkError),
    /// The grader refused the run's link.
    #[error(transparent)]
    Grade(GradeError),
}

/// A frame equals only itself, as its snapshot does.
impl PartialEq for LessonFrame {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

impl LessonFrame {
    /// Returns the question whose choices can be picked now.
    pub fn question_to_answer(&self) -> Option<&Question> {
        let Section::Run(index) = self.position.section else { return None };
        let progress = self
            .progress
            .as_ref()
            .filter(|progress| progress.stage == Some(QuestionStage::Choose))?;
        self.lesson.as_ref()?.runs.get(index)?.questions.get(progress.open_question()?)
    }
}
