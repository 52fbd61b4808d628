//! The session: the run and the user's choices. The first screen needs this state, and all features share it.
//!
//! Each file of this folder adds the methods for one subject. A *chunk* is a piece of the app's code that is downloaded
//! on demand.

mod advance;
mod automatic_pace;
mod branches;
mod browser;
mod commands;
mod fixed_speed;
mod guided;
mod headline;
mod held_messages;
mod layout;
mod lecture;
mod loading;
mod memory;
mod motion;
mod notices;
mod offers;
mod opening;
mod playback;
mod reaction;
mod remarks;
mod run;
mod second_window;
mod seek;
mod selection;
mod shortcuts;
mod shown;
mod sides;
mod stage;
mod steps;
mod story;
mod switches;
mod tiles;
mod time;
mod undo;
mod undo_stack;
mod url;

use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::timeline::Mark;
use ringside_lab::{Duration, Instant, Lab};
use ringside_teaching::lesson::Lesson;

pub(crate) use branches::{SavedBranch, SavedBranches};
pub(crate) use notices::Cause;
pub use playback::ReplayProgress;
pub(crate) use playback::{Playback, Replay};
pub(crate) use remarks::Remark;
pub use run::Change;
pub(crate) use run::{OwnRun, Run};
pub(crate) use seek::{FollowUp, Goal};
pub(crate) use shown::shown_values;
pub(crate) use undo_stack::{Entry, EntryKind, SavedState, UndoEntry};
pub(crate) use url::UrlState;

use crate::chunk::{Chunk, Chunks};
use crate::drawing::values::ValueMarks;
use crate::effect::{Effect, Timer};
use crate::environment::{Clock, Deadline, Environment};
use crate::guide::Guide;
use crate::message::{
    Direction, LayoutMessage, LessonMessage, Message, RunMessage, SelectionMessage,
};
use crate::state::embedding::Embedding;
use crate::state::history::Origin;
use crate::state::layout::{Dialog, Layout, SidePanel};
use crate::state::lecture::{LecturePlace, UnstoredLecture};
use crate::state::notice::Notice;
use crate::state::offer::Offer;
use crate::state::request_form::Form;
use crate::state::selection::Selection;
use crate::state::speed::SpeedChoice;
use crate::state::storage::StorageKey;
use crate::state::view::ViewKind;
use crate::views::twins::spec::CompareWith;
use advance::Pacing;
use shown::LastShown;
use sides::DraggedPartitionLine;

/// The maximum virtual time that a skip button jumps over, for example to the moment at which the nodes suspect a
/// failed node.
const MAX_SKIP: Duration = Duration::from_ms(60_000);

/// What a link has that is shared from the puzzles.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum PuzzleLink {
    /// The address of the open screen.
    Screen,
    /// The player's solutions, because a solved level is shown.
    Solutions,
}

/// The state that the viewer shares with its features. Each piece of the app's state is stored once, either here or in
/// a feature.
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Session {
    clock: Clock,
    pub(crate) environment: Environment,

    pub(crate) run: Run,
    pub(crate) undo: undo_stack::UndoStack,
    pub(crate) playback: Playback,
    pub(crate) speed: SpeedChoice,
    pacing: Pacing,
    replay_timing: playback::ReplayTiming,
    memory: memory::MemoryWatch,
    pub(crate) motion: motion::MotionState,
    /// The timeline's mark (a notable event) that the user has just jumped to, if any.
    pub(crate) reached_mark: Option<Mark>,
    /// The number of single steps that the user has taken.
    pub(crate) step_count: u32,

    pub(crate) selection: Selection,
    pub(crate) form: Form,
    /// The line that the user drew across the ring to partition it.
    dragged_partition_line: Option<DraggedPartitionLine>,
    pub(crate) layout: Layout,
    /// The run that the Twins view compares with, or `None` for the view's default.
    pub(crate) compare_with: Option<CompareWith>,
    /// The mode that leads the user, such as a story or a lesson.
    pub(crate) guide: Guide,
    /// The lecture that stands above the guide, if one is open.
    pub(crate) lecture: Option<LecturePlace>,
    /// The moment at which playback waits for a lecture's next command or step.
    pub(crate) stop_at: Option<Instant>,
    /// The lectures whose last change the browser has refused to store.
    pub(crate) unstored_lectures: Vec<UnstoredLecture>,
    /// The lessons that were opened from files, until Teach lists them. Its code may not be loaded yet.
    pub(crate) unlisted_lessons: Vec<Arc<Lesson>>,
    pub(crate) puzzle_link: PuzzleLink,
    /// The notice that is shown to the user, with its cause. The notice is removed once that cause no longer applies.
    notice: Option<(Notice, Cause)>,
    pub(crate) url_state: UrlState,
    last_shown: LastShown,
    pub(crate) value_marks: Rc<ValueMarks>,
    slow_tiles: Option<tiles::SlowTiles>,
    remark: Option<remarks::DatedRemark>,
    headline: headline::Headline,
    /// The first offer of the last snapshot, which a presenter's remote takes.
    pub(crate) first_offer: Option<Offer>,

    stage_switches: stage::StageSwitches,
    /// Whether the browser has refused to store the student's progress.
    pub(crate) is_progress_unstored: bool,
    /// Whether the user has moved the pointer or pressed a key. Until then, the app preloads no further code.
    has_user_interacted: bool,
    pub(crate) chunks: Chunks,
    /// Whether the app's page could be downloaded after the last download that failed.
    pub(crate) can_reload: bool,
    /// For each kind of `Timer`, whether it is running.
    running_timers: [bool; Timer::COUNT],
    /// Whether a new view model has to be built in the current animation frame.
    pub(crate) is_view_model_outdated: bool,
    /// The messages that have been posted but not handled yet.
    pub(crate) inbox: VecDeque<Message>,
    /// The changes of the run that the features have not been told about yet.
    pub(crate) changes: VecDeque<Change>,
    pub(crate) effects: VecDeque<Effect>,
}

impl Session {
    pub(crate) fn new(environment: Environment, clock: Clock) -> Self {
        let storage = &environment.storage;
        let mut session = Self {
            run: Run::for_first_visit(),
            undo: undo_stack::UndoStack::new(environment.started_ms),
            playback: Playback::Paused,
            speed: storage.get(StorageKey::Speed).and_then(SpeedChoice::parse).unwrap_or_default(),
            pacing: Pacing::default(),
            replay_timing: playback::ReplayTiming::default(),
            memory: memory::MemoryWatch::default(),
            motion: motion::MotionState::default(),
            reached_mark: None,
            step_count: 0,
            selection: Selection::default(),
            form: Form::default(),
            dragged_partition_line: None,
            layout: Layout::new(storage, environment.prefers_dark),
            compare_with: None,
            guide: Guide::default(),
            lecture: None,
            stop_at: None,
            unstored_lectures: Vec::new(),
            unlisted_lessons: Vec::new(),
            puzzle_link: PuzzleLink::Screen,
            notice: None,
            url_state: UrlState::new(&environment, Origin::Own),
            last_shown: LastShown::default(),
            value_marks: Rc::default(),
            slow_tiles: None,
            remark: None,
            headline: headline::Headline::default(),
            first_offer: None,
            stage_switches: stage::StageSwitches::default(),
            is_progress_unstored: false,
            has_user_interacted: false,
            chunks: Chunks::default(),
            can_reload: false,
            running_timers: [false; Timer::COUNT],
            is_view_model_outdated: false,
            inbox: VecDeque::new(),
            changes: VecDeque::new(),
            effects: VecDeque::new(),
            clock,
            environment,
        };
        session.set_stage(
            session.embedding().is_none()
                && session.environment.storage.get(StorageKey::Stage) == Some("on"),
        );
        session.find_second_window();
        session.run.scenario.names.use_in_texts();
        session.select_first_key();
        // Start the scripted write and read that a first visit shows. A run in the URL replaces this script.
        session.begin_opening();
        if let Some(fragment) = session.environment.first_fragment() {
            session.post(RunMessage::Start(fragment.to_owned()));
        } else {
            // Tag the browser's history entry, so that the app recognises this run after Back or a reload.
            session.tag_history_entry();
            session.show_ring_for_opening();
            session.report_startup_problems();
        }
        if session.embedding() == Some(Embedding::SecondWindow) {
            session.set_playing(false);
        }
        // Initialise the state that is derived from the run.
        session.observe_run();
        session.load_required_chunks();
        session
    }

    /// Handles a message and returns `None`, unless the message is for a feature. In that case, returns the message
    /// unhandled, with the chunk that contains the feature.
    pub(crate) fn handle(&mut self, message: Message) -> Option<(Chunk, Message)> {
        match message {
            Message::Undo => self.handle_undo(),
            Message::Redo => self.undo(Direction::Redo),
            _ if self.guide.withholds(&message) => {}
            Message::Selection(SelectionMessage::InspectNode(node)) if self.guide.is_asking() => {
                self.post(LessonMessage::TapNode(node));
            }
            // Nothing else in the picture may hide a question or give its answer away.
            Message::Selection(_)
            | Message::Explain(_)
            | Message::DrawPartition(..)
            | Message::Layout(LayoutMessage::ShowView(_))
                if self.guide.is_asking() => {}
            Message::Layout(LayoutMessage::ShowPicture(picture))
                if self.guide.is_asking() && ViewKind::of(picture) != self.layout.view() => {}
            Message::Command(command)
                if self.guide.is_lesson_shown() || self.guide.is_in_incident() =>
            {
                self.post(LessonMessage::Act(command));
            }
            Message::Request(verb) => self.send_request(verb, None),
            Message::Command(command) => {
                _ = self.execute_user_command(command);
            }
            Message::RequestAs(person, verb) => self.send_request_as(person, verb),
            Message::DrawPartition(side, line) => self.draw_partition(side, line),
            Message::SwitchMechanism(mechanism, on) => self.switch_mechanism(mechanism, on),
            Message::DeliverLate(message_id, delay) => self.deliver_late(message_id, delay),
            Message::SwitchTraffic(on) => self.switch_traffic(on),
            Message::AddNode => self.add_node(),
            Message::TakeOffer(offer) => self.take_offer(offer),
            Message::UndoStep => self.undo_step(),
            Message::CloseTour => self.guide.end_tour(),
            Message::Shortcut(shortcut) => self.handle_shortcut(shortcut),
            Message::Notify(notice) => self.notify(notice),
            Message::Stored(key, text) => self.on_stored_elsewhere(key, text),
            Message::DismissNotice => self.notice = None,
            Message::Form(message) => self.handle_form(message),
            Message::Selection(message) => self.handle_selection(message),
            Message::Layout(message) => {
                // A click on a view that did not arrive asks for it again.
                self.chunks.forget_failures();
                self.handle_layout(message);
            }
            Message::Time(message) => self.handle_time(message),
            Message::Browser(message) => self.handle_browser(message),
            Message::Window(message) => self.handle_window(message),
            Message::Explain(_) => return Some((Chunk::Panel(SidePanel::Why), message)),
            Message::Url(_) => return Some((Chunk::Url, message)),
            Message::Run(_) | Message::Story(_) => return Some((Chunk::Navigation, message)),
            Message::Lesson(_) => return Some((Chunk::Lessons, message)),
            Message::Example(_) => return Some((Chunk::Example, message)),
            Message::Lecture(_) => return Some((Chunk::Lecture, message)),
            Message::Teach(_) => return Some((Chunk::Teach, message)),
            Message::Puzzle(_) => return Some((Chunk::Puzzles, message)),
            Message::File(_) => return Some((Chunk::Files, message)),
            Message::Find(_) => return Some((Chunk::Dialog(Dialog::Find), message)),
            Message::Settings(_) => return Some((Chunk::Panel(SidePanel::Settings), message)),
            Message::WorkerAnswer(worker, _) => return Some((Chunk::that_asks(worker), message)),
            Message::WorkerStopped(worker) => {
                // The next job starts a new worker.
                self.emit(Effect::StopWorker(worker));
                self.notify(Notice::stopped_worker(worker));
                return Some((Chunk::that_asks(worker), message));
            }
            Message::Share(_) => return Some((Chunk::Share, message)),
            Message::Host(_) => return Some((Chunk::Host, message)),
            Message::Depart(_) | Message::ActOnGroup(..) => {
                return Some((Chunk::Inspector, message));
            }
            Message::View(ref view_message) => return Some((view_message.chunk(), message)),
        }
        None
    }

    /// Returns the run at the current moment.
    pub(crate) const fn lab(&self) -> &Lab {
        self.run.timeline.lab()
    }

    pub(crate) fn embedding(&self) -> Option<Embedding> {
        self.environment.embedding()
    }

    /// Reads the real time, in milliseconds.
    pub(crate) fn now_ms(&self) -> f64 {
        (self.clock)()
    }

    pub(crate) fn deadline(&self, budget_ms: f64) -> Deadline {
        Deadline::after(budget_ms, &self.clock)
    }

    /// Queues a message, which is handled after the current message and before the next view model is built.
    pub(crate) fn post(&mut self, message: impl Into<Message>) {
        self.inbox.push_back(message.into());
    }

    pub(crate) fn emit(&mut self, effect: Effect) {
        self.effects.push_back(effect);
    }

    /// Stores a text. The app can read it again until the tab is closed, even if the browser stores nothing.
    pub(crate) fn save_in_browser(&mut self, key: StorageKey, text: &str) {
        self.environment.storage.set(key, text.to_owned());
        self.emit(Effect::Store(key, text.to_owned()));
    }

    /// Starts a timer, unless a timer of the same kind is running.
    pub(crate) fn start_timer(&mut self, timer: Timer, after_ms: u32) {
        if !self.running_timers[timer as usize] {
            self.running_timers[timer as usize] = true;
            self.emit(Effect::SetTimer(timer, after_ms));
        }
    }
}
