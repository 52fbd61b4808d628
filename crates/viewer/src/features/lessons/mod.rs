//! Lessons: their runs, their questions, and the grading of their challenges.
//!
//! A lesson has up to four sections, in this order: its *goal*; one or more *runs*, which each play a story and ask
//! questions; the *rules* that sum up what was shown; and a *challenge*, in which the student acts and is graded. A
//! *story* is a sequence of steps, each with a caption.

mod progress;
mod quiz;

pub use crate::message::LessonMessage;

use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::LinkError;
use ringside_lab::scenario::duplicate_field_warnings;
use ringside_lab::{BuiltIn, Scenario, ScenarioError};
use ringside_language::text;
use ringside_teaching::lesson::GradeError;
use ringside_teaching::lesson::{Grader, Grading, Lesson, built_in, challenge_parameter_value};
use thiserror::Error;

use progress::Event;
pub use progress::{Progress, QuestionStage};
use quiz::Quiz;
pub use quiz::Solution;

use super::navigation::RunMessage;
use crate::environment::Deadline;
use crate::features::{Feature, Snapshot};
use crate::guide::{StoryPosition, StoryState};
use crate::session::{Change, Session};
use crate::state::history::Origin;
use crate::state::lesson::{LessonPosition, Section};
use crate::state::notice::Notice;
use crate::state::view::ViewKind;

/// The number of journal entries that the grader examines between two deadline checks.
const ENTRIES_PER_DEADLINE_CHECK: u64 = 4_000;

/// The open lesson.
#[derive(Debug)]
pub struct LessonFrame {
    /// The position in the lesson that the other fields describe.
    pub position: LessonPosition,
    /// The lesson, or `None` if there is no lesson of that name.
    pub lesson: Option<Arc<Lesson>>,
    /// The prerequisite lessons. It is empty unless the lesson's goal is shown.
    pub prerequisites: Vec<Arc<Lesson>>,
    /// The progress through the questions, while a run of the lesson is shown.
    pub progress: Option<Progress>,
    /// Whether the picture of the cluster is shown. A pure arithmetic question is asked without it.
    pub has_picture: bool,
    /// The answer to the open question, once it is known.
    pub solution: Option<Rc<Solution>>,
    /// The grade of the challenge, or the reason why the run can't be graded.
    pub grade: Option<Rc<Result<Grading, ChallengeError>>>,
    /// Whether the challenge is being run to its end or is being graded.
    pub is_grading: bool,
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

/// What happens when the grade of a challenge is ready.
#[derive(Clone, Copy, PartialEq, Eq)]
enum AfterGrading {
    ShowGrade,
    ShowGradeAndCopyLink,
}

/// The feature that guides the user through lessons, and grades their challenges.
#[derive(Default)]
pub struct Lessons {
    /// The lessons that were opened from files, and the built-in lessons that have been parsed so far.
    loaded: Vec<Arc<Lesson>>,
    /// The state of the questions in the lesson's current run.
    quiz: Option<Quiz>,
    /// The grader that is still running.
    grader: Option<(Grader, AfterGrading)>,
    /// `Some` while the challenge runs to its end in order to be graded.
    pending_grading: Option<AfterGrading>,
    grade: Option<Rc<Result<Grading, ChallengeError>>>,
}

impl Lessons {
    /// Returns the lesson of this name, from the opened files or the built-in lessons. A built-in lesson is parsed on
    /// first use, and cached.
    fn load_lesson(&mut self, name: &str) -> Option<Arc<Lesson>> {
        if let Some(lesson) = self.loaded.iter().find(|lesson| lesson.name == name) {
            return Some(lesson.clone());
        }
        let lesson = Arc::new(built_in(name)?.ok()?);
        self.loaded.push(lesson.clone());
        Some(lesson)
    }

    /// Returns the open lesson and the position in it, or `None` if no lesson is open or the lesson does not exist.
    fn current_lesson(&mut self, session: &Session) -> Option<(Arc<Lesson>, LessonPosition)> {
        let position = session.guide.lesson().cloned()?;
        Some((self.load_lesson(&position.name)?, position))
    }

    fn open_file(&mut self, session: &mut Session, file_name: &str, text: &str) {
        match Lesson::parse(text) {
            Ok(lesson) => {
                let position = LessonPosition::goal(&lesson.name);
                self.loaded.retain(|other| other.name != lesson.name);
                self.loaded.push(Arc::new(lesson));
                self.go_to(session, Some(position));
                let warnings = duplicate_field_warnings(text).join("; ");
                if !warnings.is_empty() {
                    session.notify(Notice::info(text!(
                        "{name} is open, with a warning: {warnings}.",
                        name = file_name
                    )));
                }
            }
            Err(error) => session.refuse_file(file_name, &error.with_line(text)),
        }
    }

    /// Goes to a position in a lesson, or ends the lesson for `None`.
    fn go_to(&mut self, session: &mut Session, position: Option<LessonPosition>) {
        // Close the story of the previous run when a lesson begins or ends.
        if position.as_ref().is_none_or(|position| position.section == Section::Goal) {
            session.close_story();
        }
        session.layout.dialog = None;
        session.show_panel(None);
        session.guide.set_lesson(position);
        self.quiz = None;
        self.forget_grade();
    }

    fn forget_grade(&mut self) {
        self.grader = None;
        self.pending_grading = None;
        self.grade = None;
    }

    /// Opens a scenario and goes to a position in the lesson. Returns whether the scenario could be opened.
    fn open_scenario_at(
        &mut self,
        session: &mut Session,
        scenario: Result<Scenario, ScenarioError>,
        position: Option<LessonPosition>,
    ) -> bool {
        let scenario = match scenario {
            Ok(scenario) => scenario,
            Err(error) => {
                session.refuse(text!("The lesson can\u{2019}t continue: {error}."));
                return false;
            }
        };
        let origin =
            BuiltIn::of(&scenario).map_or(Origin::Own, |built_in| Origin::BuiltIn(built_in.name));
        let was_opened = session.open_scenario(scenario, origin);
        if was_opened {
            self.go_to(session, position);
        }
        was_opened
    }

    /// Begins the lesson's run with this index, or goes to the rules section if there is no such run.
    fn begin_run(
        &mut self,
        session: &mut Session,
        lesson: &Lesson,
        position: &LessonPosition,
        index: usize,
    ) {
        let Some(run) = lesson.runs.get(index) else {
            return self.go_to(session, Some(position.at(Section::Rules)));
        };
        if self.open_scenario_at(
            session,
            run.scenario(&lesson.text),
            Some(position.at(Section::Run(index))),
        ) {
            session.tell_story();
        }
    }

    /// Performs the action of the lesson's main button, which depends on the section.
    fn click_main_button(&mut self, session: &mut Session) {
        let Some((lesson, position)) = self.current_lesson(session) else { return };
        match position.section {
            Section::Goal => self.begin_run(session, &lesson, &position, 0),
            Section::Run(index) => {
                if let Some(run_to_begin) = self.advance_in_run(session, &lesson, index) {
                    self.begin_run(session, &lesson, &position, run_to_begin);
                }
            }
            Section::Rules => {
                let Some(challenge) = &lesson.challenge else {
                    return self.open_free_play(session);
                };
                if self.open_scenario_at(
                    session,
                    challenge.scenario(),
                    Some(position.at(Section::Challenge)),
                ) {
                    session.show_view(ViewKind::Ring);
                    session.reset_form();
                    session.guide.begin_challenge(Rc::new(challenge.clone()));
                    session.go_to_challenge_start();
                }
            }
            Section::Challenge => self.grade_challenge(session, AfterGrading::ShowGrade),
        }
    }

    /// Ends the lesson, and opens the lesson's scenario for free experiments.
    fn open_free_play(&mut self, session: &mut Session) {
        if let Some((lesson, _)) = self.current_lesson(session)
            && self.open_scenario_at(session, lesson.free_scenario.scenario(), None)
        {
            session.show_view(ViewKind::Ring);
        }
    }

    /// Performs the main button's action in the lesson's run with this index. Returns the index of a run that the
    /// caller must begin: the next run if this run is over, or this run again if its story was closed. Otherwise
    /// returns `None`.
    fn advance_in_run(
        &mut self,
        session: &mut Session,
        lesson: &Lesson,
        index: usize,
    ) -> Option<usize> {
        // Finish any seek first. The seek may end at a story step with a question, which must not be skipped.
        session.complete_seek();
        self.update(session);
        let quiz = self.quiz.as_mut()?;
        let questions = &lesson.runs[index].questions;
        let is_story_over = session.guide.story().is_some_and(StoryState::is_at_end);
        // `neighbour(true)` is the story position after the current one.
        let next_story_position = session.guide.story().and_then(|story| story.neighbour(true));
        match quiz.progress.stage {
            Some(QuestionStage::Think) => quiz.progress.apply(Event::ShowChoices),
            Some(QuestionStage::Choose) if quiz.has_picture(questions) => {
                quiz.progress.apply(Event::Reveal);
                session.set_playing(true);
            }
            // The question has no picture, or the user has clicked again while the run plays. Jump straight to the
            // story step that shows the answer.
            Some(QuestionStage::Choose | QuestionStage::Await) => {
                quiz.continue_solving(&session.deadline(f64::INFINITY));
                let story_position = quiz
                    .answering_step(session, questions)
                    .map(StoryPosition::Step)
                    .or(next_story_position);
                quiz.progress.apply(Event::Reveal);
                quiz.progress.apply(Event::Answered);
                session.set_playing(false);
                session.go_to_story_position(story_position?, false);
            }
            Some(QuestionStage::Explain) => {
                quiz.progress.apply(Event::Continue);
                session.set_playing(!is_story_over);
            }
            None if session.guide.story().is_none() => return Some(index),
            None if is_story_over => return Some(index + 1),
            // `true` makes the run continue to play from the new position.
            None => session.go_to_story_position(next_story_position?, true),
        }
        None
    }

    /// Runs the challenge to its end, and grades it there.
    fn grade_challenge(&mut self, session: &mut Session, after_grading: AfterGrading) {
        session.complete_seek();
        self.forget_grade();
        if !session.guide.is_in_challenge() {
            return;
        }
        session.dismiss_action_notice();
        if session.is_time_up() {
            self.begin_grading(session, after_grading);
        } else {
            // `start_measurement` plays the run at full speed to the end of the challenge. `update` then begins the
            // grading.
            session.start_measurement();
            self.pending_grading = Some(after_grading);
        }
    }

    /// Begins to grade the run so far, in the same way as `ringside grade` grades the run's link.
    fn begin_grading(&mut self, session: &mut Session, after_grading: AfterGrading) {
        let Some((lesson, _)) = self.current_lesson(session) else { return };
        // The grader reads the lesson's name from the link's `lesson` parameter.
        let grader = session.run.timeline.link().map_err(ChallengeError::Link).and_then(|link| {
            let link = format!("{link}?lesson={}", challenge_parameter_value(&lesson.name));
            Grader::new(lesson, &link).map_err(ChallengeError::Grade)
        });
        match grader {
            Ok(grader) => self.grader = Some((grader, after_grading)),
            Err(error) => self.grade = Some(Rc::new(Err(error))),
        }
    }

    fn apply_to_quiz(&mut self, event: Event) {
        if let Some(quiz) = &mut self.quiz {
            quiz.progress.apply(event);
        }
    }
}

impl Feature for Lessons {
    type Message = LessonMessage;

    fn handle(&mut self, session: &mut Session, message: LessonMessage) {
        match message {
            LessonMessage::Open(name) => self.go_to(session, Some(LessonPosition::goal(&name))),
            LessonMessage::OpenFile(file_name, text) => self.open_file(session, &file_name, &text),
            LessonMessage::Close => self.go_to(session, None),
            LessonMessage::Next => self.click_main_button(session),
            LessonMessage::Pick(choice) => self.apply_to_quiz(Event::Pick(choice)),
            LessonMessage::CountHands(choice, hands) => {
                self.apply_to_quiz(Event::Count(choice, hands));
            }
            LessonMessage::OpenFreePlay => self.open_free_play(session),
            LessonMessage::GradeAndShare => {
                self.grade_challenge(session, AfterGrading::ShowGradeAndCopyLink);
            }
            // This scenario comes from the calculator in which the user compares two vector clocks.
            LessonMessage::OpenClockComparison(scenario) => {
                if self.open_scenario_at(session, (*scenario).clone(), None) {
                    session.show_view(ViewKind::Versions);
                    if session.run.scenario.story.is_some() {
                        session.tell_story();
                    } else {
                        session.set_playing(true);
                    }
                }
            }
        }
    }

    fn on_change(&mut self, _session: &mut Session, change: Change) {
        if change != Change::Seek {
            self.forget_grade();
        }
    }

    fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        if let Some(quiz) = &mut self.quiz {
            quiz.continue_solving(deadline);
        }
        let finished_grader = self.grader.take_if(|(grader, _)| {
            deadline.repeat_until(&mut || grader.advance(ENTRIES_PER_DEADLINE_CHECK))
        });
        if let Some((grader, after_grading)) = finished_grader {
            self.grade = Some(Rc::new(Ok(grader.grading())));
            if after_grading == AfterGrading::ShowGradeAndCopyLink {
                session.post(RunMessage::CopyLink);
            }
        }
    }

    fn is_busy(&self, _session: &Session) -> bool {
        self.grader.is_some() || self.quiz.as_ref().is_some_and(Quiz::is_solving)
    }

    fn update(&mut self, session: &mut Session) {
        self.quiz.take_if(|quiz| session.guide.lesson() != Some(&quiz.position));
        let Some((lesson, position)) = self.current_lesson(session) else { return };
        match position.section {
            Section::Challenge if lesson.challenge.is_none() => {
                session.guide.set_lesson(Some(position.at(Section::Goal)));
            }
            Section::Challenge => {
                if !session.guide.is_in_challenge()
                    && let Some(challenge) = &lesson.challenge
                {
                    session.guide.begin_challenge(Rc::new(challenge.clone()));
                }
                // Once time stops, grade the run if it has reached the end of the challenge. If time stopped before the
                // end, the user has paused, which cancels the grading.
                if let Some(after_grading) = self.pending_grading.take_if(|_| !session.is_playing())
                    && session.is_time_up()
                {
                    self.begin_grading(session, after_grading);
                }
            }
            // The run no longer exists. That happens if the user has opened a file with a shorter version of this
            // lesson.
            Section::Run(index) if index >= lesson.runs.len() => {
                session.guide.set_lesson(Some(position.at(Section::Goal)));
            }
            Section::Run(index) => {
                let questions = &lesson.runs[index].questions;
                let quiz = self.quiz.get_or_insert_with(|| Quiz::new(position, questions));
                quiz.follow_story(session, questions);
                session.guide.set_question(quiz.slide(&lesson, questions));
            }
            Section::Goal | Section::Rules => {}
        }
    }

    fn show(&mut self, session: &mut Session, snapshot: &mut Snapshot) {
        let Some(position) = session.guide.lesson().cloned() else { return };
        let lesson = self.load_lesson(&position.name);
        let prerequisites = match &lesson {
            Some(lesson) if position.section == Section::Goal => {
                lesson.prerequisites.iter().filter_map(|name| self.load_lesson(name)).collect()
            }
            _ => Vec::new(),
        };
        let has_picture = match (&lesson, &position.section, &self.quiz) {
            (Some(lesson), Section::Run(index), Some(quiz)) => {
                quiz.has_picture(&lesson.runs[*index].questions)
            }
            _ => true,
        };
        snapshot.lesson = Some(Rc::new(LessonFrame {
            position,
            lesson,
            prerequisites,
            has_picture,
            progress: self.quiz.as_ref().map(|quiz| quiz.progress.clone()),
            solution: self.quiz.as_ref().and_then(|quiz| quiz.solution.clone()),
            grade: self.grade.clone(),
            is_grading: self.pending_grading.is_some() || self.grader.is_some(),
        }));
    }
}
