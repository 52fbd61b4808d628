//! Lessons: their runs, their questions, and the grading of their challenges.
//!
//! A lesson has up to four sections, in this order: its *goal*; one or more *runs*, which each play a story and ask
//! questions; the *rules* that sum up what was shown; and a *challenge*, in which the student acts and is graded. A
//! *story* is a sequence of steps, each with a caption.

mod challenge;
mod frame;
mod goals;
mod progress;
mod quiz;
mod self_paced;

pub use crate::message::LessonMessage;

use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::scenario::duplicate_field_warnings;
use ringside_lab::{BuiltIn, Lab, Scenario, ScenarioError};
use ringside_language::{text, translated};
use ringside_teaching::lesson::{
    Challenge, Grader, Grading, Lesson, LessonRun, Question, built_in,
};

pub use frame::{ChallengeError, LessonFrame};
pub use goals::GoalStanding;
use goals::LiveGoals;
use progress::Event;
pub use progress::{Progress, QuestionStage};
use quiz::Quiz;
pub use quiz::Solution;

use super::course::way_on;
use super::course::{change_course_progress, course_progress};
use super::files::refuse_file;
use super::navigation::RunMessage;
use super::navigation::{open_scenario, open_with_undo};
use crate::environment::Deadline;
use crate::features::navigation::stories::{go_to_story_position, tell_story};
use crate::features::{Feature, Snapshot};
use crate::guide::{Phase, StoryPosition, StoryState};
use crate::message::Message;
use crate::session::{Change, Run, Session};
use crate::state::history::Origin;
use crate::state::lesson::{LessonPosition, Section};
use crate::state::notice::Notice;
use crate::state::view::ViewKind;
use challenge::{begin_challenge, select_challenge_key};
use quiz::is_before_class;
use self_paced::{has_animation_ahead, play_to_next_step, preview};

/// The number of journal entries that the grader examines between two deadline checks.
const ENTRIES_PER_DEADLINE_CHECK: u64 = 4_000;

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
    /// While missed questions are asked again: the run and the step of each that is still to come.
    questions_to_retry: Option<Vec<(usize, usize)>>,
    /// The button that leads on in the course, with the name of the lesson that it belongs to.
    way_on: Option<(Rc<str>, (String, Message))>,
    goals: LiveGoals,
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
                let name = lesson.name.clone();
                self.loaded.retain(|other| other.name != lesson.name);
                self.loaded.push(Arc::new(lesson));
                self.open(session, &name);
                let warnings = duplicate_field_warnings(text).join("; ");
                if !warnings.is_empty() {
                    session.notify(Notice::info(text!(
                        "{name} is open, with a warning: {warnings}.",
                        name = file_name
                    )));
                }
            }
            Err(error) => refuse_file(session, file_name, &error.with_line(text)),
        }
    }

    /// Opens a lesson at its goal, with its first run waiting behind it.
    fn open(&mut self, session: &mut Session, name: &str) {
        let lesson = self.load_lesson(name);
        if let Some(Ok(scenario)) =
            lesson.as_ref().map(|lesson| lesson.runs[0].scenario(&lesson.text))
        {
            open_with_undo(session, scenario, Origin::Own, false);
        }
        self.go_to(session, Some(LessonPosition::goal(name)));
        if let Some(lesson) = lesson {
            preview(session, &lesson.runs[0]);
        }
    }

    /// Opens a lesson where the student has left it.
    fn resume(&mut self, session: &mut Session, name: &str) {
        self.questions_to_retry = None;
        match (self.load_lesson(name), course_progress(session).lesson(name).place) {
            (Some(lesson), Some(place)) if place != (0, 0) && place.0 < lesson.runs.len() => {
                self.begin_run(session, &lesson, place);
            }
            _ => self.open(session, name),
        }
    }

    /// Replaces the run with that of the lesson's open section, without a new entry in the browser's history.
    fn show_own_run(&mut self, session: &mut Session) {
        let Some((lesson, position)) = self.current_lesson(session) else { return };
        let challenge =
            lesson.challenge.as_ref().filter(|_| position.section == Section::Challenge);
        let run_index = if let Section::Run(index) = position.section { index } else { 0 };
        // A part that is gone opens the lesson's start.
        let run_index = if run_index < lesson.runs.len() { run_index } else { 0 };
        let scenario = challenge
            .map_or_else(|| lesson.runs[run_index].scenario(&lesson.text), Challenge::scenario);
        let Ok(lab) = scenario.and_then(Lab::open) else { return };
        session.replace_run(Run::new(lab, Origin::Own), None);
        session.show_panel(None);
        session.guide.set_lesson(Some(position.clone()));
        if let Some(challenge) = challenge {
            begin_challenge(session, challenge);
        } else if position.section == Section::Run(run_index) {
            let place = course_progress(session).lesson(&lesson.name).place;
            let step = place.filter(|(run, _)| *run == run_index).map_or(0, |(_, step)| step);
            tell_story(session);
            self.quiz = Some(Quiz::new(position, &lesson.runs[run_index], step));
        } else {
            preview(session, &lesson.runs[0]);
        }
    }

    /// Goes to a position in a lesson, or ends the lesson for `None`.
    fn go_to(&mut self, session: &mut Session, position: Option<LessonPosition>) {
        // Close the story of the previous run when a lesson begins or ends.
        if position.as_ref().is_none_or(|position| position.section == Section::Goal) {
            session.close_story();
            self.questions_to_retry = None;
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
        let was_opened = open_scenario(session, scenario, origin);
        if was_opened {
            self.go_to(session, position);
        }
        was_opened
    }

    /// Begins a run of the lesson at a step, given their indices. Goes to the rules section if there is no such run.
    fn begin_run(&mut self, session: &mut Session, lesson: &Lesson, (index, step): (usize, usize)) {
        let position = LessonPosition::goal(&lesson.name).at(Section::Run(index));
        let Some(run) = lesson.runs.get(index) else { return self.finish(session, lesson) };
        if self.open_scenario_at(session, run.scenario(&lesson.text), Some(position.clone())) {
            tell_story(session);
            self.quiz = Some(Quiz::new(position, run, step));
        }
    }

    /// Goes to the rules section, and records the lesson as done.
    fn finish(&mut self, session: &mut Session, lesson: &Lesson) {
        self.questions_to_retry = None;
        session.set_playing(false);
        self.go_to(session, Some(LessonPosition::goal(&lesson.name).at(Section::Rules)));
        change_course_progress(session, |progress| {
            let record = progress.work_on(&lesson.name);
            record.is_finished = true;
            record.place = None;
        });
    }

    /// Asks the next of the missed questions, or finishes the lesson after the last.
    fn retry_next(&mut self, session: &mut Session, lesson: &Lesson) {
        match self.questions_to_retry.as_mut().filter(|places| !places.is_empty()) {
            Some(places) => {
                let place = places.remove(0);
                self.begin_run(session, lesson, place);
            }
            None => self.finish(session, lesson),
        }
    }

    /// Performs the action of the lesson's main button, which depends on the section.
    fn click_main_button(&mut self, session: &mut Session) {
        let Some((lesson, position)) = self.current_lesson(session) else { return };
        match position.section {
            Section::Goal => self.begin_run(session, &lesson, (0, 0)),
            Section::Run(_)
                if self.questions_to_retry.is_some()
                    && self.quiz.as_ref().is_some_and(|quiz| {
                        quiz.progress.stage == Some(QuestionStage::Explain)
                    }) =>
            {
                self.retry_next(session, &lesson);
            }
            Section::Run(index) => {
                if let Some(run_to_begin) = self.advance_in_run(session, &lesson, index) {
                    self.begin_run(session, &lesson, (run_to_begin, 0));
                }
            }
            Section::Rules => match lesson.challenge.as_ref().and_then(Challenge::replacing_puzzle)
            {
                Some(puzzle) => session.post(RunMessage::OpenPuzzle(puzzle.to_owned())),
                None => self.open_challenge(session, &lesson),
            },
            Section::Challenge => self.grade_challenge(session, AfterGrading::ShowGrade),
        }
    }

    /// Goes to the next question of the run, or else to the next run.
    fn skip(&mut self, session: &mut Session) {
        let Some((lesson, position)) = self.current_lesson(session) else { return };
        let (Section::Run(index), Some(quiz)) = (position.section, &mut self.quiz) else { return };
        match quiz.progress.next_question_step() {
            _ if quiz.progress.stage.is_some() => {}
            Some(step) => quiz.skip_to(step),
            None => self.begin_run(session, &lesson, (index + 1, 0)),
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
        let run = &lesson.runs[index];
        let questions = &run.questions;
        let play = |session: &mut Session| {
            if run.is_self_paced() {
                play_to_next_step(session);
            } else {
                session.set_playing(true);
            }
        };
        let is_story_over = session.guide.story().is_some_and(StoryState::is_at_end);
        // `neighbour(true)` is the story position after the current one.
        let next_story_position = session.guide.story().and_then(|story| story.neighbour(true));
        match quiz.progress.stage {
            Some(QuestionStage::Think) => quiz.progress.apply(Event::ShowChoices),
            Some(QuestionStage::Choose)
                if quiz.open_question(questions).is_some_and(Question::has_picture)
                    && (!run.is_self_paced() || has_animation_ahead(session)) =>
            {
                quiz.progress.apply(Event::Reveal);
                play(session);
            }
            // There is nothing to watch, or the user has clicked again while the run plays. Jump straight to the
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
                go_to_story_position(session, story_position?, false);
            }
            Some(QuestionStage::Explain) => {
                quiz.progress.apply(Event::Continue);
                if is_story_over && quiz.progress.next_question_step().is_none() {
                    return Some(index + 1);
                }
                let step = session.guide.story().and_then(StoryState::step_index);
                let has_more = quiz.progress.next_question_step() == step
                    || action_key(session, run).is_some();
                if !is_story_over && !has_more {
                    play(session);
                }
            }
            None if session.guide.story().is_none() => return Some(index),
            None if is_story_over => return Some(index + 1),
            None if run.is_self_paced() => play(session),
            // `true` makes the run continue to play from the new position.
            None => go_to_story_position(session, next_story_position?, true),
        }
        None
    }

    /// Asks the questions of a run as its story reaches them, and records how far the student has come.
    fn follow_run(&mut self, session: &mut Session, lesson: &Lesson, index: usize) {
        let questions = &lesson.runs[index].questions;
        let Some(quiz) = &mut self.quiz else { return };
        quiz.follow_story(session, questions);
        let slide = quiz.slide(lesson, questions).filter(|_| is_before_class(session));
        session.guide.set_question(quiz.is_asking(), slide);
        let is_led = session.guide.story().is_some_and(|story| story.phase() != Phase::Suspended);
        let caption = quiz.caption(lesson, questions).filter(|_| is_led);
        session.guide.set_lesson_caption(caption.map(|caption| translated(caption).to_owned()));
        let step = quiz.place(session, questions).unwrap_or(0);
        let is_retry = self.questions_to_retry.is_some();
        change_course_progress(session, |progress| {
            let record = progress.work_on(&lesson.name);
            record.place = (!is_retry).then_some((index, step));
            if let (Some(question), Some(true)) =
                (quiz.open_question(questions), quiz.is_answer_right())
            {
                record.add_right_answer(&question.id);
            }
        });
    }

    /// Fills in what a run shows: the picture of an arithmetic question, and the captions that have been replaced.
    fn show_run(&self, session: &Session, lesson: &Lesson, index: usize, frame: &mut LessonFrame) {
        let Some(quiz) = &self.quiz else { return };
        let questions = &lesson.runs[index].questions;
        frame.awaited_action = action_key(session, &lesson.runs[index])
            .filter(|_| quiz.progress.stage.is_none() && !session.is_playing())
            .map(|key| translated(lesson.text.get(key)).to_owned());
        let is_answered = quiz.progress.stage == Some(QuestionStage::Explain);
        frame.illustration =
            quiz.open_question(questions).and_then(|question| question.illustration(is_answered));
        let Some(story) = session.guide.story().filter(|_| frame.illustration.is_none()) else {
            return;
        };
        let (Some(prepared), Some(shown)) = (story.prepared(), story.step_index()) else { return };
        let step_caption =
            |step: usize| prepared.timed_story.steps[step].definition.caption.as_str();
        let mut captions: Vec<&str> = (0..shown).map(step_caption).collect();
        // Before a class, the question has taken the place of its setup.
        if frame.is_before_class && quiz.is_asking() {
            captions.push(quiz.caption(lesson, questions).unwrap_or_else(|| step_caption(shown)));
        }
        frame.earlier_captions =
            captions.into_iter().map(|caption| translated(caption).to_owned()).collect();
    }

    fn apply_to_quiz(&mut self, event: Event) {
        if let Some(quiz) = &mut self.quiz {
            quiz.progress.apply(event);
        }
    }
}

/// Returns the key of the text of the shown step's action, if the step has one.
fn action_key<'run>(session: &Session, run: &'run LessonRun) -> Option<&'run str> {
    run.steps.get(session.guide.story()?.step_index()?)?.action_key.as_deref()
}

impl Feature for Lessons {
    type Message = LessonMessage;

    fn handle(&mut self, session: &mut Session, message: LessonMessage) {
        match message {
            LessonMessage::Open(name) => self.open(session, &name),
            LessonMessage::Resume(name) => self.resume(session, &name),
            LessonMessage::OpenChallenge(name) => {
                if let Some(lesson) = self.load_lesson(&name) {
                    self.open_challenge(session, &lesson);
                }
            }
            LessonMessage::ShowOwnRun => self.show_own_run(session),
            LessonMessage::Skip => self.skip(session),
            LessonMessage::RetryMissed => {
                if let Some((lesson, _)) = self.current_lesson(session) {
                    self.questions_to_retry =
                        Some(course_progress(session).lesson(&lesson.name).missed(&lesson));
                    self.retry_next(session, &lesson);
                }
            }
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
                        tell_story(session);
                    } else {
                        session.set_playing(true);
                    }
                }
            }
        }
    }

    fn on_change(&mut self, session: &mut Session, change: Change) {
        if change != Change::Seek {
            self.forget_grade();
            self.goals = LiveGoals::default();
        }
        if change != Change::Run {
            return;
        }
        if session.guide.story().is_none() {
            self.quiz = None;
        }
        // Resetting a challenge has also reset the key.
        if session.guide.is_in_challenge()
            && let Some((lesson, _)) = self.current_lesson(session)
            && let Some(challenge) = &lesson.challenge
        {
            select_challenge_key(session, challenge);
        }
    }

    fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        if let Some(quiz) = &mut self.quiz {
            quiz.continue_solving(deadline);
        }
        self.update_goals(session, deadline);
        let finished_grader = self.grader.take_if(|(grader, _)| {
            deadline.repeat_until(&mut || grader.advance(ENTRIES_PER_DEADLINE_CHECK))
        });
        if let Some((grader, after_grading)) = finished_grader {
            let grading = grader.grading();
            if let Some(position) = session.guide.lesson().cloned().filter(|_| grading.passed()) {
                change_course_progress(session, |progress| {
                    progress.work_on(&position.name).is_challenge_solved = true;
                });
            }
            self.grade = Some(Rc::new(Ok(grading)));
            if after_grading == AfterGrading::ShowGradeAndCopyLink {
                session.post(RunMessage::CopyLink);
            }
        }
    }

    fn is_busy(&self, _session: &Session) -> bool {
        self.goals.is_behind
            || self.grader.is_some()
            || self.quiz.as_ref().is_some_and(Quiz::is_solving)
    }

    fn update(&mut self, session: &mut Session) {
        self.quiz.take_if(|quiz| session.guide.lesson() != Some(&quiz.position));
        let Some((lesson, position)) = self.current_lesson(session) else { return };
        match (&position.section, &lesson.challenge) {
            (Section::Challenge, Some(challenge)) => {
                self.follow_challenge(session, &lesson, challenge);
            }
            // For anybody but the student who is taking the lesson, a link's run stays at its moment, behind the goal.
            (Section::Run(index), _)
                if *index < lesson.runs.len()
                    && (self.quiz.is_some()
                        || course_progress(session).last_unit == lesson.name) =>
            {
                // A reload or the browser's Back button has led into this run.
                if self.quiz.is_none() {
                    self.show_own_run(session);
                }
                self.follow_run(session, &lesson, *index);
            }
            (Section::Rules, _) if session.guide.story().is_some() => {}
            (Section::Rules, _) => session
                .guide
                .set_lesson_caption(Some(translated(lesson.text.get("title")).to_owned())),
            // A section that does not exist, as in a shorter version of the lesson, leads to the goal too.
            _ => {
                session.guide.set_lesson(Some(position.at(Section::Goal)));
                let is_untouched = !session.run.has_begun();
                session.guide.set_lesson_caption(
                    is_untouched.then(|| translated(lesson.text.get("goal")).to_owned()),
                );
            }
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        let Some(position) = session.guide.lesson().cloned() else { return };
        let lesson = self.load_lesson(&position.name);
        let mut frame = LessonFrame {
            title: lesson
                .as_ref()
                .map_or(text!("Lesson"), |lesson| translated(lesson.text.get("title")))
                .to_owned(),
            position: position.clone(),
            lesson: lesson.clone(),
            prerequisites: Vec::new(),
            progress: self.quiz.as_ref().map(|quiz| quiz.progress.clone()),
            awaited_action: None,
            is_retry: self.questions_to_retry.is_some(),
            goals: self.goals.standings.clone(),
            illustration: None,
            earlier_captions: Vec::new(),
            is_before_class: is_before_class(session),
            solution: self.quiz.as_ref().and_then(|quiz| quiz.solution.clone()),
            missed_count: 0,
            way_on: None,
            grade: self.grade.clone(),
            is_grading: self.pending_grading.is_some() || self.grader.is_some(),
        };
        match (&lesson, position.section) {
            (None, _) => {}
            (Some(lesson), Section::Goal) => {
                frame.prerequisites =
                    lesson.prerequisites.iter().filter_map(|name| self.load_lesson(name)).collect();
            }
            (Some(lesson), Section::Run(index)) => {
                self.show_run(session, lesson, index, &mut frame);
            }
            (Some(lesson), Section::Rules | Section::Challenge) => {
                frame.missed_count =
                    course_progress(session).lesson(&lesson.name).missed(lesson).len();
                self.way_on.take_if(|(name, _)| *name != position.name);
                let (_, button) =
                    self.way_on.get_or_insert_with(|| (position.name, way_on(&lesson.name)));
                frame.way_on = Some(button.clone());
            }
        }
        snapshot.lesson = Some(Rc::new(frame));
    }
}
