//! The puzzles: the list of the course, the player's solutions, and the board.
//!
//! The guide says which puzzle is open, by its address. This feature holds the state of that puzzle: a `Game`, in which
//! the player delivers the messages, or a `ModelCheck`, in which the model checker does. Searches run in slices between
//! the browser's other work, because a position is too large to send to a worker after each move.

mod board;
mod course_list;
mod frame;
mod game;
mod game_table;
mod model_check;
pub mod picture;

pub use crate::message::{PendingChoice, PuzzleMessage};
pub use board::{Board, BoardMessage, BoardNode, BoardRequest, Tap};
pub use course_list::{ChapterFrame, CourseFrame, UnitCard};
pub use frame::{Action, PuzzleFrame, Table};
pub(super) use frame::{describe_proof, describe_search, diagram_of, value_marks};

use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::Names;
use ringside_lab::format::{capitalised, shortened};
use ringside_lab::model_checking::{ModelSetup, Question, Replay};
use ringside_language::{text, translated};
use ringside_teaching::course::{CourseProgress, Unit};
use ringside_teaching::example::{PuzzleTexts, TypedPuzzle};
use ringside_teaching::puzzle::{
    Level, PuzzleProgress, RequirementStatus, SOLVED_PREFIX, Solution, Task,
};

use super::course::open_unit;
use super::course::{change_course_progress, course_progress, protect_solutions};
use crate::effect::Timer;
use crate::environment::Deadline;
use crate::message::{ExampleMessage, LessonMessage, Message, RunMessage};
use crate::model::{Feature, Snapshot};
use crate::runs::navigation::open_and_tell;
use crate::runs::navigation::sharing::{copy_fragment, hand_in};
use crate::runs::url::puzzle_fragment;
use crate::session::{Change, PuzzleLink, Session};
use crate::state::notice::Notice;
use crate::state::puzzle_address;
use crate::state::storage::StorageKey;
use game::Game;
use model_check::{ModelCheck, Subject};

/// The number of states that a search checks between two looks at the clock.
pub(super) const STATES_PER_SLICE: u32 = 100;
/// The real time that a search may use before the tap that began it is drawn, in milliseconds. Small searches end
/// within this time, so their progress does not flash by.
const FIRST_SLICE_MS: f64 = 4.0;
/// The real time between two moves of the model checker, in milliseconds.
const MOVE_INTERVAL_MS: u32 = 1_300;

/// The feature that plays puzzles.
#[derive(Default)]
pub struct Puzzles {
    /// The player's solutions, and the stored text that they were read from. Reading replays them, which takes time.
    progress: (String, PuzzleProgress),
    /// The units of each chapter, once the course has been shown.
    chapters: Vec<Vec<Unit>>,
    /// The address that `screen` was opened for.
    address: Option<String>,
    screen: Screen,
    /// The level that the player has left for its run or its lesson, as they left it.
    parked: Screen,
    /// Whether the player has asked for that run or lesson, which has not opened yet.
    is_leaving: bool,
    /// Whether the last "Show me" has covered a challenge.
    covers_challenge: bool,
}

#[derive(Default)]
enum Screen {
    #[default]
    Closed,
    /// The course, with the solutions of a link if it shows those.
    List(Option<Box<PuzzleProgress>>),
    Game(Box<Game>),
    ModelCheck(Box<ModelCheck>),
}

impl Screen {
    /// Opens the screen at an address. If there is no such puzzle, a notice says so and the list is shown.
    fn open(session: &mut Session, address: &str) -> Self {
        let problem = if address == puzzle_address::ALL {
            return Self::List(None);
        } else if let Some(level) = Level::find(address) {
            return match (&level.task, level.puzzle()) {
                (Task::Engineer(brief), _) => Self::ModelCheck(Box::new(ModelCheck::of_design(
                    level,
                    brief,
                    brief.first_design,
                ))),
                (_, typed) => Self::game(typed.expect("the player is the network"), Some(level)),
            };
        } else if let Some(solutions) = address.strip_prefix(SOLVED_PREFIX) {
            match PuzzleProgress::decode(solutions) {
                Ok(progress) => return Self::List(Some(Box::new(progress))),
                Err(error) => format!("{}.", capitalised(&error.to_string())),
            }
        } else if let Some(example) =
            session.run.scenario.example.as_ref().filter(|_| address == puzzle_address::OWN)
        {
            match TypedPuzzle::parse(&example.text) {
                Ok(typed) => return Self::game(typed, None),
                Err(error) => capitalised(&error.message()),
            }
        } else {
            text!("There is no puzzle “{name}”.", name = shortened(address, 40))
        };
        session.notify(Notice::damaged(problem));
        Self::List(None)
    }

    fn game(typed: TypedPuzzle, level: Option<&'static Level>) -> Self {
        // From now on, nodes and people are displayed with the puzzle's names.
        typed.puzzle.start().scenario().names.use_in_texts();
        Self::Game(Box::new(Game::new(typed, level)))
    }

    fn solution(&self) -> Option<Solution> {
        match self {
            Self::Game(game) => game.solution(),
            Self::ModelCheck(check) => check.solution(),
            Self::Closed | Self::List(_) => None,
        }
    }

    /// Returns the moves and the use of a hint in an unsolved level, unless there are none.
    fn attempt(&self) -> Option<Solution> {
        let attempt = match self {
            _ if self.solution().is_some() => return None,
            Self::Game(game) => game.moves_so_far(),
            Self::ModelCheck(check) => Solution(String::new()).with_hint(check.has_taken_hint),
            Self::Closed | Self::List(_) => return None,
        };
        (!attempt.0.is_empty()).then_some(attempt)
    }

    fn resume(&mut self, attempt: &Solution) {
        match self {
            Self::Game(game) if !game.is_solved() => game.resume(attempt),
            Self::ModelCheck(check) => check.has_taken_hint |= attempt.has_hint(),
            _ => {}
        }
    }

    fn level(&self) -> Option<&'static Level> {
        match self {
            Self::Game(game) => game.level,
            Self::ModelCheck(check) => match check.subject {
                Subject::Design(level, ..) => Some(level),
                Subject::Run(_) => None,
            },
            Self::Closed | Self::List(_) => None,
        }
    }
}

impl Puzzles {
    fn progress(&mut self, session: &Session) -> &PuzzleProgress {
        let stored = session.environment.storage.get(StorageKey::Puzzles).unwrap_or_default();
        if stored != self.progress.0 {
            self.progress = (stored.to_owned(), PuzzleProgress::decode(stored).unwrap_or_default());
        }
        &self.progress.1
    }

    /// Changes the player's solutions, and stores them if they differ afterwards.
    fn change_progress(&mut self, session: &mut Session, change: impl FnOnce(&mut PuzzleProgress)) {
        let mut progress = self.progress(session).clone();
        change(&mut progress);
        if progress != self.progress.1 && !session.is_lecture_on_stage() {
            self.progress = (progress.encode(), progress);
            session.save_in_browser(StorageKey::Puzzles, &self.progress.0);
            if self.progress.1 != PuzzleProgress::default() {
                protect_solutions(session);
            }
        }
    }

    /// Opens or closes the screen, so that it agrees with the guide.
    fn follow_guide(&mut self, session: &mut Session) {
        let address = session
            .guide
            .puzzle_address()
            .filter(|_| session.guide.teach_page().is_none())
            .map(str::to_owned);
        if !session.guide.is_in_puzzle() && !matches!(self.screen, Screen::Closed) {
            self.close(session);
        } else if address != self.address {
            let parked = std::mem::take(&mut self.parked);
            self.screen = match address.as_deref() {
                None => Screen::Closed,
                Some(name) if parked.level().is_some_and(|level| level.name == name) => parked,
                Some(address) => Screen::open(session, address),
            };
            if let Some(level) = self.screen.level()
                && let Some(attempt) = course_progress(session).attempts.remove(level.name)
            {
                self.screen.resume(&Solution(attempt));
            }
            self.address = address;
            self.work(session, &session.deadline(FIRST_SLICE_MS));
        }
    }

    /// Closes the screen. If the player has left for a run or a lesson, keeps their level and offers the way back.
    fn close(&mut self, session: &mut Session) {
        let screen = std::mem::take(&mut self.screen);
        if std::mem::take(&mut self.is_leaving) && self.address.is_some() {
            self.parked = screen;
            session.post(Notice::undoable(text!("You have left the puzzle.")));
        }
        self.address = None;
        session.run.scenario.names.use_in_texts();
    }

    fn show_me(&mut self, session: &mut Session, question: Question) {
        self.covers_challenge = session.guide.is_in_challenge();
        let key = session.guide.challenge().and_then(|challenge| challenge.look.key.as_deref());
        let setup = ModelSetup::of_run(session.lab()).map(|setup| match key {
            Some(key) => setup.about(session.lab().scenario(), key),
            None => setup,
        });
        match setup.and_then(|setup| ModelCheck::new(Subject::Run(question), setup)) {
            Ok(check) => {
                session.interrupt_guide();
                session.set_playing(false);
                session.guide.begin_puzzle(None);
                // The model checker's nodes are not those of the run, so they must not take their names.
                Names::default().use_in_texts();
                self.screen = Screen::ModelCheck(Box::new(check));
            }
            Err(error) => session.refuse(error.to_string()),
        }
    }

    /// Turns the model checker's run into a puzzle.
    fn try_it(&mut self) {
        let Screen::ModelCheck(check) = &self.screen else { return };
        let (Subject::Run(_), Some((question, run))) = (check.subject, check.found_run()) else {
            return;
        };
        let typed = TypedPuzzle {
            title: question.describe().to_owned(),
            puzzle: Arc::new(run.to_puzzle()),
            texts: PuzzleTexts::default(),
            warnings: Vec::new(),
            summary: String::new(),
        };
        self.screen = Screen::game(typed, None);
    }

    fn open_as_run(&self, session: &mut Session) {
        match &self.screen {
            Screen::Game(game) if game.is_won() => tell_win(session, game),
            Screen::ModelCheck(check) => {
                match (check.subject, check.failure(), check.found_run()) {
                    (.., Some((question, run))) => {
                        let conclusion =
                            text!("No run of these operations shows this in fewer steps.");
                        tell(
                            session,
                            run,
                            question.describe(),
                            format!("{}.", question.describe()),
                            conclusion,
                        );
                    }
                    (
                        Subject::Design(level, brief, design),
                        Some((_, RequirementStatus::Unavailable(down_count))),
                        _,
                    ) => {
                        let example = brief.outage_example(design, *down_count);
                        session
                            .post(ExampleMessage::OpenFile(level.title.text().to_owned(), example));
                    }
                    _ => {}
                }
            }
            _ => {}
        }
    }

    /// Tells the solution of a level as a story: that of the open link, or else the player's own.
    fn watch_solution(&mut self, session: &mut Session, name: &str) {
        let Some(level) = Level::find(name) else { return };
        let solution = match &self.screen {
            Screen::List(Some(linked)) => linked.solution(level).cloned(),
            _ => self.progress(session).solution(level).cloned(),
        };
        if let (Some(solution), Some(typed)) = (solution, level.puzzle())
            && let Screen::Game(mut game) = Screen::game(typed, Some(level))
        {
            game.resume(&solution);
            tell_win(session, &game);
        }
    }

    /// Keeps the solution of a level that has just been solved, and lets the model checker's playback go on.
    fn after_change(&mut self, session: &mut Session) {
        if matches!(&self.screen, Screen::ModelCheck(check) if check.is_playing) {
            session.start_timer(Timer::Puzzle, MOVE_INTERVAL_MS);
        }
        let Some(level) = self.screen.level() else { return };
        change_course_progress(session, |progress| {
            level.name.clone_into(&mut progress.last_unit);
            match self.screen.attempt() {
                Some(attempt) => progress.attempts.insert(level.name.to_owned(), attempt.0),
                None => progress.attempts.remove(level.name),
            };
        });
        if let Some(solution) = self.screen.solution() {
            self.change_progress(session, |progress| progress.record(level, solution));
        }
    }
}

/// Tells the moves of a game that is won as a story.
fn tell_win(session: &mut Session, game: &Game) {
    let puzzle = game.position.puzzle();
    let goals: Vec<String> =
        (0..puzzle.requests().len()).filter_map(|index| puzzle.describe_goal(index)).collect();
    let conclusion = game.texts.idea.as_deref().map_or(text!("Solved."), translated);
    tell(session, &game.position, &game.title, goals.join(" "), conclusion);
}

/// Opens the moves of a position as an ordinary run, and tells them as a story.
fn tell(
    session: &mut Session,
    position: &Replay,
    title: &str,
    last_caption: String,
    conclusion: &str,
) {
    match position.clone().into_run(title.to_owned(), None, false) {
        Ok(run) => open_and_tell(session, run.scenario_ending_in(last_caption, conclusion)),
        Err(error) => session.refuse(error.to_string()),
    }
}

impl Feature for Puzzles {
    type Message = PuzzleMessage;

    fn handle(&mut self, session: &mut Session, message: PuzzleMessage) {
        self.follow_guide(session);
        match message {
            PuzzleMessage::ShowMe(question) if !session.guide.is_in_puzzle() => {
                self.show_me(session, question);
            }
            PuzzleMessage::Close if self.address.is_none() => session.guide.end_puzzle(),
            PuzzleMessage::TryIt => self.try_it(),
            PuzzleMessage::OpenAsRun => {
                self.is_leaving = true;
                self.open_as_run(session);
            }
            PuzzleMessage::WatchSolution(name) => self.watch_solution(session, name),
            PuzzleMessage::OpenLesson => {
                if let Some(level) = self.screen.level() {
                    self.is_leaving = true;
                    session.post(LessonMessage::Open(level.lesson.to_owned()));
                }
            }
            PuzzleMessage::ContinueCourse => {
                let name = course_progress(session).unit_to_continue(self.progress(session));
                session.post(match name.and_then(Unit::find) {
                    Some(unit) => open_unit(&unit),
                    None => RunMessage::OpenPuzzle(puzzle_address::ALL.to_owned()).into(),
                });
            }
            PuzzleMessage::CopySolutions | PuzzleMessage::HandIn => {
                let link = course_progress(session).to_link(self.progress(session));
                let address = format!("{SOLVED_PREFIX}{link}");
                let copy =
                    if matches!(message, PuzzleMessage::HandIn) { hand_in } else { copy_fragment };
                copy(session, puzzle_fragment(session, &address));
            }
            PuzzleMessage::KeepSolutions => {
                if let Screen::List(Some(linked)) = &self.screen {
                    let linked = PuzzleProgress::clone(linked);
                    self.change_progress(session, |progress| progress.merge(linked));
                    change_course_progress(session, |progress| {
                        progress.add_link(self.address.as_deref().unwrap_or_default());
                    });
                    session.post(RunMessage::OpenPuzzle(puzzle_address::ALL.to_owned()));
                }
            }
            PuzzleMessage::ResetProgress => {
                self.change_progress(session, |progress| *progress = PuzzleProgress::default());
                change_course_progress(session, |progress| *progress = CourseProgress::default());
                session.save_in_browser(StorageKey::Student, "");
                session.notify(Notice::info(text!("Your progress was reset.")));
            }
            message => match &mut self.screen {
                Screen::Game(game) => game.handle(&message),
                Screen::ModelCheck(check) => {
                    check.handle(&message, !session.has_reduced_motion());
                }
                Screen::Closed | Screen::List(_) => {}
            },
        }
        self.after_change(session);
        self.work(session, &session.deadline(FIRST_SLICE_MS));
    }

    fn on_change(&mut self, session: &mut Session, change: Change) {
        if change == Change::Run {
            self.close(session);
        }
    }

    fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        if !self.is_busy(session) {
            return;
        }
        let is_done = match &mut self.screen {
            Screen::Game(game) => deadline.repeat_until(&mut || game.advance()),
            Screen::ModelCheck(check) => {
                let attack = check.attack.as_mut();
                let is_over = attack.is_some_and(|attack| {
                    deadline.repeat_until(&mut || attack.advance(STATES_PER_SLICE))
                });
                check.rewind(!session.has_reduced_motion());
                is_over
            }
            Screen::Closed | Screen::List(_) => false,
        };
        if is_done {
            self.after_change(session);
        }
    }

    fn is_busy(&self, _session: &Session) -> bool {
        match &self.screen {
            Screen::Game(game) => game.search.is_some(),
            Screen::ModelCheck(check) => check.is_searching(),
            Screen::Closed | Screen::List(_) => false,
        }
    }

    fn update(&mut self, session: &mut Session) {
        self.follow_guide(session);
        let is_solved = self.screen.level().is_some() && self.screen.solution().is_some();
        session.puzzle_link = if is_solved { PuzzleLink::Solutions } else { PuzzleLink::Screen };
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        let table = match &self.screen {
            Screen::Closed => return,
            Screen::List(linked) => {
                let solutions = linked.as_deref().cloned();
                let is_from_link = solutions.is_some();
                let mut course = CourseProgress::default();
                if is_from_link {
                    course.add_link(self.address.as_deref().unwrap_or_default());
                } else {
                    course = course_progress(session);
                }
                let solutions = solutions.unwrap_or_else(|| self.progress(session).clone());
                if self.chapters.is_empty() {
                    self.chapters = course_list::units_by_chapter();
                }
                let frame = CourseFrame::new(&self.chapters, &course, &solutions, is_from_link);
                snapshot.puzzle = Some(Rc::new(PuzzleFrame::Course(Rc::new(frame))));
                return;
            }
            Screen::Game(game) => game.table(),
            Screen::ModelCheck(check) => check.table(),
        };
        let mut table =
            Table { way_back: self.address.is_none().then(|| text!("Back to the run")), ..table };
        if self.screen.level().is_some_and(|level| self.progress(session).score(level).is_some()) {
            table.actions.push(Action::new(text!("Copy my solution"), PuzzleMessage::HandIn));
        }
        if table.way_back.is_some() && self.covers_challenge {
            table.way_back = Some(text!("Back to the challenge"));
            table.actions.retain(|action| {
                !matches!(action.message, Some(Message::Puzzle(PuzzleMessage::OpenAsRun)))
            });
        }
        snapshot.puzzle = Some(Rc::new(PuzzleFrame::Table(Box::new(table))));
    }
}
