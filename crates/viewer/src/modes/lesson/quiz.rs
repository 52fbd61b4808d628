//! The questions of one run of a lesson, which are asked while its story plays.

use std::rc::Rc;

use ringside_lab::{Instant, RequestId};
use ringside_teaching::lesson::{Answer, Choice, Evaluation, Lesson, LessonRun, Question, Text};

use super::ENTRIES_PER_DEADLINE_CHECK;
use super::progress::{Event, Progress};
use super::self_paced::follow_script;
use crate::environment::Deadline;
use crate::guide::{Phase, ShownQuestion, StoryPosition, StoryState};
use crate::runs::navigation::stories::go_to_story_position;
use crate::session::Session;
use crate::state::lesson::{LessonPosition, QuestionStage};

/// The answer to a question, with the moment up to which the run was continued for it.
#[derive(Clone, Debug, PartialEq)]
pub struct Solution {
    /// What the run shows of each choice.
    pub answer: Answer,
    /// The end of the evaluation.
    pub until: Instant,
    /// The request whose answer the question is about, if it is about one.
    pub request: Option<RequestId>,
}

impl Solution {
    /// Returns the moment that decided the answer: the run shows it from then on.
    pub fn shown_at(&self) -> Instant {
        let right = self.answer.correct_index().and_then(|right| self.answer.findings.get(right));
        right.map_or(self.until, |finding| finding.at)
    }
}

/// The questions of one run.
pub(super) struct Quiz {
    pub(super) position: LessonPosition,
    pub(super) progress: Progress,
    /// The copy of the run that goes ahead to answer the open question, while the student thinks.
    evaluation: Option<Evaluation>,
    /// The answer to an open question whose choices each have a run of their own.
    own_runs_answer: Option<Answer>,
    pub(super) solution: Option<Rc<Solution>>,
    /// The step to which the story goes as soon as it is prepared.
    pending_step: Option<usize>,
    is_self_paced: bool,
    /// The step that was shown at the last update.
    shown_step: Option<usize>,
}

impl Quiz {
    /// Prepares the questions of a run that begins at the step with the index `first_step`.
    pub(super) fn new(position: LessonPosition, run: &LessonRun, first_step: usize) -> Self {
        let is_self_paced = run.is_self_paced();
        let mut progress = Progress::new(run.questions.iter().map(Question::step_index).collect());
        progress.skip_before(first_step);
        Self {
            position,
            progress,
            evaluation: None,
            own_runs_answer: None,
            solution: None,
            pending_step: Some(first_step).filter(|step| *step > 0 || is_self_paced),
            is_self_paced,
            shown_step: None,
        }
    }

    /// Takes up the questions of a run whose story stands at a step, where the guide's place has left them.
    pub(super) fn resume(
        session: &mut Session,
        position: LessonPosition,
        run: &LessonRun,
        text: &Text,
    ) -> Self {
        let shown_step = session.guide.story().and_then(StoryState::step_index);
        let mut quiz = Self {
            pending_step: None,
            shown_step,
            ..Self::new(position, run, shown_step.unwrap_or(0))
        };
        if let Some(place) = session.guide.question_place() {
            quiz.progress.go_to(place.clone());
        }
        quiz.begin_evaluation(session, run, text);
        // The caption of an answer depends on whether the answer is right.
        quiz.continue_solving(&session.deadline(f64::INFINITY));
        quiz
    }

    /// Goes to a step as soon as the story is prepared.
    pub(super) const fn skip_to(&mut self, step: usize) {
        self.pending_step = Some(step);
    }

    pub(super) const fn is_skipping(&self) -> bool {
        self.pending_step.is_some()
    }

    /// Returns the index of the step at which the student would go on after a break, once the story has begun.
    pub(super) fn place(&self, session: &Session, questions: &[Question]) -> Option<usize> {
        let question_step = self.progress.open_question().map(|open| questions[open].step_index());
        self.pending_step.or(question_step).or_else(|| session.guide.story()?.step_index())
    }

    /// Follows the story: opens the question of its step, and explains the answer once the run has shown it.
    pub(super) fn follow_story(&mut self, session: &mut Session, run: &LessonRun, text: &Text) {
        let questions = &run.questions;
        if let Some(step) = self.pending_step {
            let step_count = session.guide.story().map_or(0, StoryState::step_count);
            if step_count == 0 {
                return;
            }
            self.pending_step = None;
            let should_play = !self.is_self_paced && !session.has_reduced_motion();
            go_to_story_position(
                session,
                StoryPosition::Step(step.min(step_count - 1)),
                should_play,
            );
        }
        if session.is_seeking() {
            return;
        }
        let open_before = self.progress.open_question();
        let stage_before = self.progress.stage;
        if let Some(story) = session.guide.story() {
            if let Some(step) = story.step_index() {
                self.progress.apply(Event::Reach(step));
            }
            if story.phase() == Phase::Summary {
                self.progress.apply(Event::End);
            }
        }
        let is_other_question = self.progress.open_question() != open_before;
        if is_other_question {
            self.begin_evaluation(session, run, text);
        }
        let shown = session.guide.story().and_then(StoryState::step_index);
        if self
            .answering_step(session, questions)
            .zip(shown)
            .is_some_and(|(step, shown)| shown >= step)
        {
            self.progress.apply(Event::Answered);
        }
        // The run stands still at a question and at its answer.
        let has_changed = is_other_question || self.progress.stage != stage_before;
        if has_changed
            && matches!(self.progress.stage, Some(QuestionStage::Think | QuestionStage::Explain))
        {
            session.set_playing(false);
        }
        let is_new_step = std::mem::replace(&mut self.shown_step, shown) != shown;
        if self.is_self_paced && session.guide.is_in_control() {
            if self.progress.stage.map_or(is_new_step, |stage| stage != QuestionStage::Await) {
                session.set_playing(false);
            }
            follow_script(session);
        }
        if !session.stage().is_projected {
            self.progress.apply(Event::ShowChoices);
        }
    }

    /// Returns the index of the step at which the open question is explained, or `None` while that is not known.
    pub(super) fn answering_step(
        &self,
        session: &Session,
        questions: &[Question],
    ) -> Option<usize> {
        let open = self.progress.open_question()?;
        let steps = &session.guide.story()?.prepared()?.timed_story.steps;
        let decided = || {
            let at = self.solution.as_ref()?.shown_at();
            Some(steps.partition_point(|step| step.at < at).max(questions[open].step_index() + 1))
        };
        let latest =
            questions.get(open + 1).map_or(usize::MAX, Question::step_index).min(steps.len() - 1);
        Some(questions[open].answer_step_index().or_else(decided)?.min(latest))
    }

    /// Returns the open question, if there is one.
    pub(super) fn open_question<'run>(
        &self,
        questions: &'run [Question],
    ) -> Option<&'run Question> {
        self.progress.open_question().map(|open| &questions[open])
    }

    /// Whether the open question waits for the student's prediction.
    pub(super) fn is_asking(&self) -> bool {
        matches!(self.progress.stage, Some(QuestionStage::Think | QuestionStage::Choose))
    }

    /// Whether the student's choice is right, once they have given one as their answer.
    pub(super) fn is_answer_right(&self) -> Option<bool> {
        let right = self.solution.as_ref()?.answer.correct_index()?;
        self.progress.picked_choice.filter(|_| !self.is_asking()).map(|picked| picked == right)
    }

    /// Returns the student's choice if it is wrong, and the question shows it in the picture.
    pub(super) fn wrong_choice<'run>(&self, questions: &'run [Question]) -> Option<&'run Choice> {
        let question =
            self.open_question(questions).filter(|question| question.shows_own_choice())?;
        let right = self.solution.as_ref()?.answer.correct_index()?;
        question.choices.get(self.progress.picked_choice.filter(|picked| *picked != right)?)
    }

    /// Returns the open question's own caption for the present stage, if it has one.
    pub(super) fn caption<'lesson>(
        &self,
        lesson: &'lesson Lesson,
        questions: &[Question],
    ) -> Option<&'lesson str> {
        let question = self.open_question(questions)?;
        match self.progress.stage? {
            QuestionStage::Think | QuestionStage::Choose => lesson.text.setup(question),
            QuestionStage::Await => None,
            QuestionStage::Explain if let Some(choice) = self.wrong_choice(questions) => {
                lesson.text.find(&format!("{}.why", choice.id))
            }
            QuestionStage::Explain => lesson.text.shown(question),
        }
    }

    fn begin_evaluation(&mut self, session: &mut Session, run: &LessonRun, text: &Text) {
        let questions = &run.questions;
        self.solution = None;
        self.evaluation = None;
        let with_lines = self.open_question(questions).filter(|question| question.line.is_some());
        self.own_runs_answer = with_lines.and_then(|question| {
            run.answer(question, text).inspect_err(|error| session.refuse(error.to_string())).ok()
        });
        let prepared_story = session.guide.story().and_then(StoryState::prepared).cloned();
        if let (Some(open), Some(prepared_story)) = (self.progress.open_question(), prepared_story)
        {
            match questions[open].ask((*session.run.scenario).clone(), &prepared_story.timed_story)
            {
                Ok(evaluation) => self.evaluation = Some(evaluation),
                Err(error) => session.refuse(error.to_string()),
            }
        }
    }

    pub(super) const fn is_solving(&self) -> bool {
        self.evaluation.is_some()
    }

    pub(super) fn continue_solving(&mut self, deadline: &Deadline) {
        if let Some(evaluation) = self.evaluation.take_if(|evaluation| {
            deadline.repeat_until(&mut || evaluation.advance(ENTRIES_PER_DEADLINE_CHECK))
        }) {
            let answer = self
                .own_runs_answer
                .take()
                .unwrap_or_else(|| Answer { findings: evaluation.findings() });
            let request =
                answer.correct_index().and_then(|right| evaluation.deciding_request(right));
            self.solution = Some(Rc::new(Solution { answer, until: evaluation.until(), request }));
        }
    }

    /// Returns the question for the caption and the second window, or `None` once the run continues.
    pub(super) fn shown_question(
        &self,
        lesson: &Lesson,
        questions: &[Question],
    ) -> Option<ShownQuestion> {
        let question = &questions[self.progress.open_question()?];
        let mut shown_question = ShownQuestion::new(lesson.text.get(&question.id).to_owned());
        match self.progress.stage? {
            QuestionStage::Think => {}
            QuestionStage::Choose => {
                for (index, choice) in question.choices.iter().enumerate() {
                    let hands = self.progress.hands.get(index).copied().unwrap_or_default();
                    shown_question.choices.push((lesson.text.get(&choice.id).to_owned(), hands));
                }
            }
            QuestionStage::Await | QuestionStage::Explain => return None,
        }
        Some(shown_question)
    }
}
