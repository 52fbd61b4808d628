//! Lessons: their runs, their questions, and the grading of their challenges.
//!
//! A lesson has up to four sections, in this order: its *goal*; one or more *runs*, which each play a story and ask
//! questions; the *rules* that sum up what was shown; and a *challenge*, in which the student acts and is graded. A
//! *story* is a sequence of steps, each with a caption. Its *practice* and its *demo* show a run with all controls.

mod challenge;
mod frame;
mod free_runs;
mod goals;
mod incident;
mod own_check;
pub mod picture;
mod progress;
mod quiz;
mod resuming;
mod runs;
mod sections;
mod self_paced;
pub mod worker;

pub use crate::message::{IncidentMessage, LessonMessage};
pub use crate::state::lesson::QuestionStage;

use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::scenario::duplicate_field_warnings;
use ringside_lab::views::tiles::{Miniature, Tile};
use ringside_lab::{BuiltIn, Lab, Scenario, ScenarioError};
use ringside_language::{text, translated};
use ringside_teaching::lesson::{Challenge, ChallengeGrade, Grader, LESSONS, Lesson, built_in};

pub use frame::{ChallengeError, LessonFrame};
pub use goals::GoalStanding;
use goals::LiveGoals;
pub(crate) use incident::IncidentRecord;
pub(super) use own_check::check_lesson;
use progress::Event;
pub use progress::Progress;
use quiz::Quiz;
pub use quiz::Solution;

use super::course::way_on;
use super::course::{change_course_progress, course_progress};
use crate::environment::Deadline;
use crate::guide::StoryState;
use crate::message::{LectureMessage, Message};
use crate::model::{Feature, Snapshot};
use crate::runs::files::refuse_file;
use crate::runs::navigation::stories::tell_story;
use crate::runs::navigation::{RunMessage, open_scenario, open_with_undo};
use crate::session::{Change, Run, Session, UndoEntry};
use crate::state::history::Origin;
use crate::state::lecture::LectureMode;
use crate::state::lesson::{LessonPosition, Section};
use crate::state::notice::Notice;
use crate::state::view::ViewKind;
use challenge::{begin_challenge, select_challenge_key};
use self_paced::{hide_unexplained, play_to_next_step, preview};

/// The number of journal entries that the grader examines between two deadline checks.
const ENTRIES_PER_DEADLINE_CHECK: u64 = 4_000;

/// The lesson that introduces each tile. The ring needs no tile until there is a second view.
const TILE_LESSONS: [&str; 5] = ["stale", "stale", "siblings", "merkle", "slo"];

/// What happens when the grade of a challenge is ready.
#[derive(Clone, Copy, PartialEq, Eq)]
enum AfterGrading {
    ShowGrade,
    ShowGradeAndCopyLink,
    /// The run came from a link, so the grade is not the user's own progress.
    Watch,
}

/// The feature that guides the user through lessons, and grades their challenges.
#[derive(Default)]
pub struct Lessons {
    /// The lessons that were opened from files, and the built-in lessons that have been parsed so far.
    loaded: Vec<Arc<Lesson>>,
    /// The open lesson with the challenge that the run's scenario belongs to, which may be a former challenge.
    challenged: Option<Arc<Lesson>>,
    /// The state of the questions in the lesson's current run.
    quiz: Option<Quiz>,
    /// While missed questions are asked again: the run and the step of each that is still to come.
    questions_to_retry: Option<Vec<(usize, usize)>>,
    /// The button that leads on in the course, with the name of the lesson that it belongs to.
    way_on: Option<(Rc<str>, (String, Message))>,
    goals: LiveGoals,
    replays: incident::IncidentReplays,
    /// Whether the run of a challenge has been shown at the moment at which it was opened.
    has_arrived: bool,
    /// Whether the run behind the lesson's goal is its first run, once that is known.
    shows_first_run: Option<bool>,
    /// The grader that is still running.
    grader: Option<(Grader, AfterGrading)>,
    /// `Some` while the challenge runs to its end in order to be graded.
    pending_grading: Option<AfterGrading>,
    grade: Option<Rc<Result<ChallengeGrade, ChallengeError>>>,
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
        let lesson = self.load_lesson(&position.name)?;
        // An incident has only one section, whichever an address names, and no other lesson has that section.
        let position = match (lesson.incident(), session.guide.is_in_incident()) {
            (Some(_), false) => position.at(Section::Incident("".into())),
            (None, true) => position.at(Section::Goal),
            _ => position,
        };
        if position.section != Section::Challenge {
            return Some((lesson, position));
        }
        Some((
            self.challenged
                .get_or_insert_with(|| lesson.for_scenario(&session.run.scenario))
                .clone(),
            position,
        ))
    }

    fn open_file(&mut self, session: &mut Session, file_name: &str, text: &str) {
        match Lesson::parse(text).map(Arc::new) {
            Ok(lesson) => {
                let name = lesson.name.clone();
                let is_its_challenge = |position: &LessonPosition| {
                    *position.name == name
                        && matches!(position.section, Section::Challenge | Section::Incident(_))
                };
                let is_awaited = session.guide.lesson().is_some_and(is_its_challenge)
                    && self.current_lesson(session).is_none();
                let challenges = lesson.challenge.iter().chain(&lesson.former_challenge);
                let is_its_run = challenges
                    .flat_map(Challenge::scenario)
                    .any(|own| own.has_same_run(&session.run.scenario));
                self.loaded.retain(|other| other.name != lesson.name);
                self.loaded.push(lesson.clone());
                session.unlisted_lessons.push(lesson);
                // A link or a reload may have led to this challenge, which has only waited for its file.
                if !is_awaited {
                    session.emit(check_lesson(file_name, text));
                    self.open(session, &name);
                } else if !is_its_run {
                    self.show_own_run(session);
                }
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
        if let Some(incident) = lesson.as_ref().filter(|lesson| lesson.incident().is_some()) {
            return self.open_challenge(session, incident);
        }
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
        let challenge = lesson
            .challenge
            .as_ref()
            .filter(|_| matches!(position.section, Section::Challenge | Section::Incident(_)));
        let run_index = if let Section::Run(index) = position.section { index } else { 0 };
        // A part that is gone opens the lesson's start.
        let run_index = if run_index < lesson.runs.len() { run_index } else { 0 };
        let scenario = match (challenge, &position.section) {
            (Some(challenge), _) => challenge.scenario(),
            (_, Section::Practice) => free_runs::practice_scenario(&lesson),
            (_, Section::Demo(part)) => lesson.demo_run(*part).scenario(&lesson.text),
            _ => lesson.runs[run_index].scenario(&lesson.text),
        };
        let Ok(lab) = scenario.and_then(Lab::open) else { return };
        session.replace_run(Run::new(lab, Origin::Own), None, UndoEntry::Record);
        session.show_panel(None);
        session.guide.set_lesson(Some(position.clone()));
        if let Some(challenge) = challenge {
            begin_challenge(session, challenge);
        } else if position.section == Section::Practice {
            free_runs::begin_practice(session, &lesson);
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
        self.challenged = None;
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
                session.refuse(text!("The lesson can’t continue: {error}."));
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
            record.wrong.clear();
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
            Section::Practice => self.go_to(session, Some(position.at(Section::Rules))),
            Section::Demo(part) if free_runs::awaits_next_part(session, &lesson, part) => {
                self.open_demo(session, &lesson.name, part + 1);
            }
            Section::Demo(_) => play_to_next_step(session),
            Section::Run(index)
                if self.questions_to_retry.is_some()
                    && self.quiz.as_ref().is_some_and(|quiz| {
                        quiz.progress.stage == Some(QuestionStage::Explain)
                            && quiz.wrong_choice(&lesson.runs[index].questions).is_none()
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
            Section::Incident(_) => incident::take_turn(session, None),
            Section::Challenge => self.grade_challenge(session, AfterGrading::ShowGrade),
        }
    }
}

/// Keeps the tiles of the views that the course has introduced by this lesson. They are blank while they could answer a question.
fn keep_introduced_tiles(session: &Session, frame: &LessonFrame, snapshot: &mut Snapshot) {
    let place = |name: &str| LESSONS.iter().position(|other| *other == name);
    snapshot.tiles.truncate(
        TILE_LESSONS.iter().filter(|first| place(first) <= place(&frame.position.name)).count(),
    );
    if session.guide.is_asking() || frame.illustration.is_some() {
        snapshot.tiles.fill(Rc::new(Tile {
            line: String::new(),
            is_warning: false,
            miniature: Miniature::Messages(Vec::new(), None),
        }));
    }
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
            LessonMessage::OpenSummary(name) => {
                self.open(session, &name);
                self.go_to(session, Some(LessonPosition::goal(&name).at(Section::Rules)));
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
            LessonMessage::Previous => self.go_to_previous_section(session),
            LessonMessage::Last => self.approach_end(session),
            LessonMessage::Pick(choice) => self.apply_to_quiz(Event::Pick(choice)),
            LessonMessage::CountHands(choice, hands) => {
                self.apply_to_quiz(Event::Count(choice, hands));
            }
            LessonMessage::OpenFreePlay => self.open_free_play(session),
            LessonMessage::OpenDemo(name) => self.open_demo(session, &name, 0),
            LessonMessage::EditAsText => self.edit_as_text(session),
            LessonMessage::Tap(choice) => self.tap(session, choice),
            LessonMessage::TapNode(node) => self.tap_node(session, node),
            LessonMessage::Incident(message) => self.handle_incident(session, message),
            LessonMessage::Act(command) if session.guide.is_in_incident() => {
                incident::take_turn(session, Some(command));
            }
            LessonMessage::Act(command) => self.act(session, command),
            LessonMessage::TryAgain => self.try_again(session),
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

    fn on_worker_answer(&mut self, session: &mut Session, answer: &[u8]) {
        session.notify_late(own_check::describe_check(answer));
    }

    fn on_change(&mut self, session: &mut Session, change: Change) {
        if change != Change::Seek {
            self.forget_grade();
            self.goals = LiveGoals::default();
        }
        if change != Change::Run {
            return;
        }
        self.challenged = None;
        self.replays = incident::IncidentReplays::default();
        self.has_arrived = false;
        self.shows_first_run = None;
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
        self.replays.work(deadline);
        self.continue_grading(session, deadline);
    }

    fn is_busy(&self, _session: &Session) -> bool {
        self.goals.is_behind
            || self.replays.is_busy()
            || self.grader.is_some()
            || self.quiz.as_ref().is_some_and(Quiz::is_solving)
    }

    fn update(&mut self, session: &mut Session) {
        self.quiz.take_if(|quiz| session.guide.lesson() != Some(&quiz.position));
        let Some((lesson, position)) = self.current_lesson(session) else { return };
        if session.guide.story().is_some_and(StoryState::is_returning) {
            if session.is_replaying() {
                return;
            }
            self.resume_at_step(session, &lesson, &position);
        }
        match (&position.section, &lesson.challenge) {
            (Section::Challenge, Some(challenge)) => {
                self.follow_challenge(session, &lesson, challenge);
            }
            (Section::Incident(_), Some(challenge)) => {
                if !session.guide.is_in_incident() {
                    session.guide.set_lesson(Some(position.clone()));
                }
                self.follow_challenge(session, &lesson, challenge);
                self.replays.update(session, challenge, self.grade.is_some());
            }
            // For anybody but the student who is taking the lesson, a link's run stays at its moment, behind the goal.
            (Section::Run(index), _)
                if *index < lesson.runs.len()
                    && (self.quiz.is_some()
                        || course_progress(session).last_unit == lesson.name) =>
            {
                // An address without a step has led into this run. It begins again, unless the student has acted in it.
                if self.quiz.is_none() && session.run.timeline.has_commands() {
                    self.quiz = Some(Quiz::new(position.clone(), &lesson.runs[*index], 0));
                } else if self.quiz.is_none() {
                    self.show_own_run(session);
                }
                self.follow_run(session, &lesson, *index);
            }
            (Section::Demo(part), _) => self.follow_demo(session, &lesson, *part),
            (Section::Practice, _) => free_runs::release_hints(session),
            (Section::Rules, _) if session.guide.story().is_some() => {}
            (Section::Rules, _) => session
                .guide
                .set_lesson_caption(Some(translated(lesson.text.get("title")).to_owned())),
            // A section that does not exist, as in a shorter version of the lesson, leads to the goal too.
            _ => {
                session.guide.set_lesson(Some(position.at(Section::Goal)));
                let is_first_run = || resuming::is_shown(session, &lesson, &lesson.runs[0]);
                if *self.shows_first_run.get_or_insert_with(is_first_run)
                    && session.guide.story().is_none()
                {
                    hide_unexplained(session, &lesson.runs[0]);
                }
                // After a reload, a command that has written no entry still lies ahead.
                let is_untouched = !session.run.has_begun() && !session.run.timeline.has_commands();
                session.guide.set_lesson_caption(
                    is_untouched.then(|| translated(lesson.text.get("goal")).to_owned()),
                );
            }
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        let Some(position) = session.guide.lesson().cloned() else { return };
        let lesson = self.current_lesson(session).map(|(lesson, _)| lesson);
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
            wrong_choice: None,
            is_retry: self.questions_to_retry.is_some(),
            is_demo_over: false,
            goals: self.goals.standings.clone(),
            illustration: None,
            earlier_captions: Vec::new(),
            is_before_class: session.stage().is_projected,
            solution: self.quiz.as_ref().and_then(|quiz| quiz.solution.clone()),
            missed_count: 0,
            way_on: None,
            best_solution: None,
            grade: self.grade.clone(),
            incident: self.replays.record.clone(),
            is_grading: self.pending_grading.is_some() || self.grader.is_some(),
        };
        match (&lesson, position.section) {
            (None, _) | (_, Section::Practice) => {}
            (Some(lesson), Section::Demo(part)) => {
                frame.title =
                    lesson.demo().map_or(frame.title, |demo| demo.title.text().to_owned());
                frame.awaited_action = free_runs::next_demo_action(session, lesson, part);
                frame.is_demo_over = part + 1 >= lesson.runs.len()
                    && session.guide.story().is_some_and(StoryState::is_at_end);
            }
            (Some(lesson), Section::Goal) => {
                frame.prerequisites =
                    lesson.prerequisites.iter().filter_map(|name| self.load_lesson(name)).collect();
            }
            (Some(lesson), Section::Run(index)) => {
                self.show_run(session, lesson, index, &mut frame);
            }
            (Some(lesson), Section::Rules | Section::Challenge | Section::Incident(_)) => {
                let record = course_progress(session).lesson(&lesson.name);
                frame.missed_count = record.missed(lesson).len();
                frame.best_solution = record.solution.map(|solution| solution.fragment);
                self.way_on.take_if(|(name, _)| *name != position.name);
                let (_, button) =
                    self.way_on.get_or_insert_with(|| (position.name, way_on(&lesson.name)));
                frame.way_on = Some(match &session.lecture {
                    Some(place) if place.mode != LectureMode::Editing => {
                        (text!("Go on with the lecture").to_owned(), LectureMessage::Next.into())
                    }
                    _ => button.clone(),
                });
            }
        }
        if frame.position.has_card() {
            keep_introduced_tiles(session, &frame, snapshot);
        }
        snapshot.lesson = Some(Rc::new(frame));
    }
}
