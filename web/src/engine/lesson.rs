//! Lessons: their runs, the answers to their questions, and the judgement of their challenges.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use gloo::timers::future::TimeoutFuture;
use ringside_lab::{BuiltIn, Instant, Scenario, ScenarioError};
use ringside_language::text;
use ringside_teaching::lesson::{
    Answer, Grader, Grading, Lesson, Question, built_in, challenge_mark,
};
use wasm_bindgen_futures::spawn_local;
use yew::Callback;

use super::{Engine, Refusal};
use crate::parts::table;
use crate::state::lens::Lens;
use crate::state::{Action, Notice, Origin};
use ringside_viewer::state::lesson::{LessonPlace, Section};

/// The number of journal entries that a trial examines before the page may draw.
const SLICE: u64 = 4_000;

thread_local! {
    /// The lessons that were opened from files.
    static OPENED: RefCell<Vec<Arc<Lesson>>> = const { RefCell::new(Vec::new()) };
}

table! {
    /// Opens a lesson from the text of its file.
    LESSON_FILES in lessons: fn(&Engine, &str, &str) = Engine::take_lesson
}

/// The answer to a question, with the moment up to which the run was continued for it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Solved {
    pub(crate) answer: Answer,
    /// The end of the trial.
    pub(crate) until: Instant,
}

impl Solved {
    /// Returns the moment that decided the answer: the run shows it from then on.
    pub(crate) fn shown_at(&self) -> Instant {
        let right = self.answer.right().and_then(|right| self.answer.findings.get(right));
        right.map_or(self.until, |finding| finding.at)
    }
}

/// Finds a lesson that was opened from a file, or a built-in one.
pub(crate) fn find_lesson(name: &str) -> Option<Arc<Lesson>> {
    let opened = OPENED.with_borrow(|opened| opened.iter().find(|it| it.name == name).cloned());
    opened.or_else(|| {
        let lesson = Arc::new(built_in(name)?.ok()?);
        // It is read once.
        OPENED.with_borrow_mut(|opened| opened.push(Arc::clone(&lesson)));
        Some(lesson)
    })
}

impl Engine {
    /// Opens the lesson in a file, or says why it can't be given.
    fn take_lesson(&self, file: &str, text: &str) {
        match Lesson::parse(text) {
            Ok(lesson) => {
                let place = LessonPlace::goal(&lesson.name);
                OPENED.with_borrow_mut(|opened| {
                    opened.retain(|it| it.name != lesson.name);
                    opened.push(Arc::new(lesson));
                });
                self.go_in_lesson(Some(place));
            }
            Err(error) => {
                let line = error.line(text).filter(|_| !error.path.starts_with("line "));
                let reason =
                    line.map_or_else(|| error.to_string(), |line| text!("line {line}: {error}"));
                self.refuse_file(file, &reason);
            }
        }
    }

    /// Goes to a place in a lesson, or ends it.
    pub(crate) fn go_in_lesson(&self, place: Option<LessonPlace>) {
        // A lesson begins and ends without the story or the clients of the run before.
        if place.as_ref().is_none_or(|it| it.section == Section::Goal) {
            self.close_story();
        }
        self.dispatch(Action::OpenRuns(false));
        self.dispatch(Action::Teach(place));
    }

    /// Opens a scenario of a lesson; says why if that is impossible. Returns whether it is open.
    fn open_of_lesson(&self, scenario: Result<Scenario, ScenarioError>) -> bool {
        match scenario {
            Ok(scenario) => {
                let built_in = BuiltIn::of(&scenario).map(|it| Origin::BuiltIn(it.name));
                self.open_scenario(scenario, built_in.unwrap_or(Origin::Own), false)
            }
            Err(error) => {
                self.say(Notice::refused(text!("The lesson can\u{2019}t go on: {error}.")));
                false
            }
        }
    }

    /// Opens one of the lesson's runs, and begins its story.
    pub(crate) fn tell_in_lesson(&self, place: &LessonPlace, lesson: &Lesson, run: usize) {
        let Some(scenario) = lesson.runs.get(run).map(|run| run.scenario(&lesson.text)) else {
            return self.go_in_lesson(Some(place.at(Section::Rules)));
        };
        if self.open_of_lesson(scenario) {
            self.go_in_lesson(Some(place.at(Section::Run(run))));
            self.tell_story();
        }
    }

    /// Opens the scenario that one can try freely after a lesson.
    pub(crate) fn try_freely(&self, lesson: &Lesson) {
        if self.open_of_lesson(lesson.free.scenario()) {
            self.go_in_lesson(None);
            self.dispatch(Action::Look(Lens::Ring));
        }
    }

    /// Opens the run of a lesson's challenge.
    pub(crate) fn begin_challenge(&self, place: &LessonPlace, lesson: &Lesson) {
        if self.open_of_lesson(lesson.challenge.scenario()) {
            self.go_in_lesson(Some(place.at(Section::Challenge)));
            self.dispatch(Action::Look(Lens::Ring));
        }
    }

    /// Holds the run to the length and the commands of a lesson's challenge, or with `None` releases it.
    pub(crate) fn hold_to(&self, lesson: Option<Arc<Lesson>>) {
        self.0.player.borrow_mut().end =
            lesson.as_ref().map(|it| Instant::ZERO + it.challenge.lasts);
        self.0.refusal.replace(lesson.map(|lesson| -> Refusal {
            Box::new(move |command| {
                let words = || {
                    text!(
                        "\u{201c}{command}\u{201d} is not allowed here",
                        command = command.words()
                    )
                };
                (!lesson.challenge.allows(command)).then(words)
            })
        }));
    }

    /// Answers a question of the story that is told: another run goes on from here, while this one stands still.
    pub(crate) fn answer(&self, question: &Question, on_answer: Callback<Rc<Solved>>) {
        let asked = {
            let player = self.0.player.borrow();
            let scenario = player.timeline.lab().scenario().clone();
            player.told().map(|told| question.ask(scenario, &told.telling))
        };
        let mut trial = match asked {
            Some(Ok(trial)) => trial,
            Some(Err(error)) => return self.say(Notice::refused(error.to_string())),
            None => return,
        };
        spawn_local(async move {
            while !trial.advance(SLICE) {
                TimeoutFuture::new(0).await;
            }
            let answer = Answer { findings: trial.findings() };
            on_answer.emit(Rc::new(Solved { answer, until: trial.until() }));
        });
    }

    /// Judges the run so far by the criteria of a lesson's challenge, as `ringside grade` judges its link.
    pub(crate) fn judge(
        &self,
        lesson: &Arc<Lesson>,
        on_grade: Callback<Rc<Result<Grading, String>>>,
    ) {
        self.finish();
        let link = self.0.player.borrow_mut().timeline.link();
        let grader = link.map_err(|error| error.to_string()).and_then(|link| {
            let link = format!("{link}?lesson={}", challenge_mark(&lesson.name));
            Grader::new(Arc::clone(lesson), &link).map_err(|refused| refused.to_string())
        });
        match grader {
            Ok(mut grader) => spawn_local(async move {
                while !grader.advance(SLICE) {
                    TimeoutFuture::new(0).await;
                }
                on_grade.emit(Rc::new(Ok(grader.grading())));
            }),
            Err(reason) => on_grade.emit(Rc::new(Err(reason))),
        }
    }

    /// Opens the run that shows the answer of a calculator.
    pub(crate) fn open_calculated(&self, scenario: Result<Scenario, ScenarioError>, lens: Lens) {
        if self.open_of_lesson(scenario) {
            self.go_in_lesson(None);
            self.dispatch(Action::Look(lens));
            self.tell_or_play();
        }
    }

    fn tell_or_play(&self) {
        let has_story = self.0.player.borrow().timeline.lab().scenario().story.is_some();
        if has_story {
            self.tell_story();
        } else {
            self.dispatch(Action::Play(true));
        }
    }
}
