//! The session: the run and the user's choices. The first screen needs this state, and all features share it.
//!
//! Each file of this folder adds the methods for one subject.

mod advance;
mod automatic_pace;
mod branches;
mod commands;
mod fixed_speed;
mod layout;
mod notices;
mod offers;
mod opening;
mod playback;
mod run;
mod seek;
mod selection;
mod shortcuts;
mod sides;
mod snapshot;
mod story;
mod switches;
mod time;
mod undo;
mod url;

use std::collections::VecDeque;
use std::rc::Rc;

use ringside_lab::frame::Frame;
use ringside_lab::{Duration, Lab};
use ringside_teaching::lesson::Challenge;

pub(crate) use notices::Cause;
pub(crate) use offers::merge_values;
pub(crate) use playback::{Playback, Replay};
pub(crate) use run::Run;
pub(crate) use seek::{Arrival, Goal};
pub(crate) use sides::grouped_nodes;
pub(crate) use url::{PreviousRun, UrlState};

use crate::features::navigation::RunMessage;
use crate::features::second_window::WindowMessage;
use crate::features::twins::CompareWith;
use crate::features::url::UrlMessage;
use crate::part::{Loading, Parts};
use crate::state::checklist::Checklist;
use crate::state::embedding::Embedding;
use crate::state::example::ExamplePosition;
use crate::state::history::Origin;
use crate::state::layout::Layout;
use crate::state::lesson::LessonPosition;
use crate::state::notice::Notice;
use crate::state::offer::Offer;
use crate::state::selection::Selection;
use crate::state::slide::Slide;
use crate::state::speed::SpeedChoice;
use crate::state::storage::StorageKey;
use crate::state::story::StoryState;
use crate::state::time::TimeState;
use crate::state::tour::TourPosition;
use crate::{BrowserMessage, Change, Clock, Deadline, Effect, Environment, Message, Part, Timer};
use advance::Pacing;
use commands::Form;
use sides::DrawnLine;
use snapshot::LastShown;

/// The maximum virtual time that one click skips while it waits for the cluster.
const MAX_SKIP: Duration = Duration::from_ms(60_000);

/// The state that the viewer shares with its features. Each piece of the app's state is stored once, either here or in
/// a feature.
pub struct Session {
    clock: Clock,
    pub(crate) environment: Environment,

    pub(crate) run: Run,
    pub(crate) playback: Playback,
    pub(crate) speed: SpeedChoice,
    pacing: Pacing,
    pub(crate) time: TimeState,
    /// The frame from before a jump or a scrub. The summary of the jump lists the changes since this frame.
    jump_start: Option<Frame>,

    pub(crate) selection: Selection,
    form: Form,
    drawn_line: Option<DrawnLine>,
    pub(crate) layout: Layout,
    /// The run that the Twins view compares with, or `None` for the view's default.
    pub(crate) twin: Option<CompareWith>,
    pub(crate) story: Option<StoryState>,
    pub(crate) tour: Option<TourPosition>,
    pub(crate) lesson: Option<LessonPosition>,
    /// The challenge that limits the commands and the length of the run, if any.
    pub(crate) challenge: Option<Rc<Challenge>>,
    /// The position in the typed example, while its editor is open.
    pub(crate) example: Option<ExamplePosition>,
    /// The question that replaces the caption, if any.
    pub(crate) slide: Option<Slide>,
    checklist: Checklist,
    notice: Option<(Notice, Cause)>,
    pub(crate) url_state: UrlState,
    last_shown: LastShown,
    /// The first action that the open view offered in the last snapshot.
    offered_by_view: Option<Offer>,

    /// Whether the user has moved the pointer or pressed a key. Until then, the app preloads no further code.
    has_input: bool,
    pub(crate) parts: Parts,
    running_timers: [bool; Timer::COUNT],
    /// Whether the current frame has to build a new view model.
    pub(crate) is_model_outdated: bool,
    pub(crate) inbox: VecDeque<Message>,
    pub(crate) changes: VecDeque<Change>,
    pub(crate) effects: VecDeque<Effect>,
}

impl Session {
    pub(crate) fn new(environment: Environment, clock: Clock) -> Self {
        let storage = &environment.storage;
        let mut session = Self {
            run: Run::for_first_visit(),
            playback: Playback::Paused,
            speed: storage.get(StorageKey::Speed).and_then(SpeedChoice::parse).unwrap_or_default(),
            pacing: Pacing::default(),
            time: TimeState::default(),
            jump_start: None,
            selection: Selection::default(),
            form: Form::default(),
            drawn_line: None,
            layout: Layout::new(storage, environment.prefers_dark),
            twin: None,
            story: None,
            tour: None,
            lesson: None,
            challenge: None,
            example: None,
            slide: None,
            checklist: storage.get(StorageKey::Checklist).map(Checklist::read).unwrap_or_default(),
            notice: None,
            url_state: UrlState::new(&environment, Origin::Own),
            last_shown: LastShown::default(),
            offered_by_view: None,
            has_input: false,
            parts: Parts::default(),
            running_timers: [false; Timer::COUNT],
            is_model_outdated: false,
            inbox: VecDeque::new(),
            changes: VecDeque::new(),
            effects: VecDeque::new(),
            clock,
            environment,
        };
        session.run.scenario.names.display();
        session.select_first_key();
        session.begin_opening();
        if let Some(fragment) = session.environment.first_fragment() {
            session.post(RunMessage::Start(fragment.to_owned()));
        } else {
            session.mark_entry();
            session.report_start();
        }
        if session.embedding() == Some(Embedding::Screen) {
            session.post(WindowMessage::Follow);
        }
        session.observe_run();
        session.load_required_parts();
        session
    }

    /// Handles a message that belongs to no feature.
    pub(crate) fn handle(&mut self, message: Message) {
        match message {
            Message::Request(verb) => self.request(verb, None),
            Message::RequestThrough(verb, node) => self.request(verb, Some(node)),
            Message::Command(command) | Message::Plan(command, None) => _ = self.act(command),
            Message::Plan(command, Some(delay)) => self.plan(command, delay),
            Message::RequestAcross(verb) => self.request_across(verb),
            Message::DrawPartition(side, line) => self.draw_partition(side, line),
            Message::Switch(mechanism, on) => self.switch(mechanism, on),
            Message::AddNode => self.add_node(),
            Message::TakeOffer(offer) => self.take_offer(offer),
            Message::Undo => self.undo(),
            Message::CloseTour => self.tour = None,
            Message::Shortcut(shortcut) => self.handle_shortcut(shortcut),
            Message::Notify(notice) => self.notify(notice),
            Message::DismissNotice => self.notice = None,
            Message::Form(message) => self.form.handle(message),
            Message::Selection(message) => self.handle_selection(message),
            Message::Layout(message) => self.handle_layout(message),
            Message::Time(message) => self.handle_time(message),
            Message::Browser(message) => self.handle_browser(message),
            other => unreachable!("{:?} handles this message", other.part()),
        }
    }

    fn handle_browser(&mut self, message: BrowserMessage) {
        match message {
            BrowserMessage::FirstInput => self.has_input = true,
            BrowserMessage::Timer(timer) => {
                self.running_timers[timer as usize] = false;
                match timer {
                    Timer::SaveUrl if self.is_url_outdated() => {
                        self.post(UrlMessage::Save);
                    }
                    Timer::Notice => self.expire_notice(),
                    Timer::SaveUrl | Timer::Refresh | Timer::Work => {}
                }
            }
            BrowserMessage::PartMissing(part) => {
                self.parts.set(part, Loading::Missing);
                if part == Part::Url {
                    // Retry at the next change, and not each time the timer expires.
                    self.mark_url_saved();
                }
            }
            BrowserMessage::RetryParts => {
                for part in self.parts.missing() {
                    self.load_part(part);
                }
            }
            BrowserMessage::UrlRefused => self.url_state.on_refused(),
            BrowserMessage::ReducedMotion(is_reduced) => {
                self.environment.reduced_motion = is_reduced;
            }
        }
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

    pub(crate) fn store(&mut self, key: StorageKey, text: &str) {
        self.emit(Effect::Store(key, text.to_owned()));
    }

    /// Starts a timer, unless a timer of the same kind is running.
    pub(crate) fn start_timer(&mut self, timer: Timer, after_ms: u32) {
        if !self.running_timers[timer as usize] {
            self.running_timers[timer as usize] = true;
            self.emit(Effect::SetTimer(timer, after_ms));
        }
    }

    /// Requests the code of a part, unless it is already installed or requested.
    pub(crate) fn load_part(&mut self, part: Part) {
        let state = self.parts.state(part);
        if part == Part::Url && state == Some(Loading::Missing) {
            self.url_state.mark_outdated();
        }
        if matches!(state, None | Some(Loading::Missing)) {
            self.parts.set(part, Loading::Requested);
            self.emit(Effect::LoadPart(part));
        }
    }
}
