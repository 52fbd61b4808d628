//! The state machine: it routes messages, advances time frame by frame, and builds the view model.
//!
//! The screen is updated in two ways. Building a new view model from a *snapshot* of the run is costly, and happens
//! only a few times a second. A *paint* redraws only what moves, and can happen in every animation frame.
//!
//! A *chunk* is a piece of the app's code that is downloaded on demand. It may contain a `Feature`. A *seek* moves
//! the run to another point of its timeline, and can take several frames.

use std::any::Any;
use std::collections::VecDeque;
use std::rc::Rc;

use ringside_lab::frame::LogLine;
use ringside_lab::timeline::Timeline;
use ringside_lab::twins::Companion;
use ringside_lab::views::ring::ShownMessage;
use ringside_lab::{Lab, Scenario};

use crate::chunk::{Chunk, Loading};
use crate::effect::{Effect, Timer};
use crate::environment::{Clock, Environment};
use crate::message::{BrowserMessage, Message, RunMessage, UrlMessage};
use crate::model::{Feature, LoadedFeature, Snapshot, ViewModel};
use crate::panels::readings;
use crate::session::{Cause, Change, Playback, Session};
use crate::snapshot_rate::SnapshotRate;
use crate::state::notice::Notice;
use crate::views::twins::Twins;
use crate::worker::WorkerKind;

/// The real time that background work may use each time its timer expires, in milliseconds.
const WORK_BUDGET_MS: f64 = 24.0;

/// If the average work of a frame exceeds this many milliseconds, a frame that builds a snapshot does not also advance
/// the run.
const MAX_WORK_WITH_SNAPSHOT_MS: f64 = 1.5;

/// The minimum time between two paints if the user's system asks for reduced motion, in milliseconds.
const REDUCED_MOTION_PAINT_INTERVAL_MS: f64 = 400.0;

/// The whole app as a state machine, without a browser.
///
/// After each call of [`Viewer::handle`], [`Viewer::tick`] or [`Viewer::install`], call [`Viewer::poll_effect`] until
/// it returns `None`, and draw [`Viewer::model`] if it has changed.
pub struct Viewer {
    session: Session,
    features: Vec<(Chunk, LoadedFeature)>,
    /// The messages for features that are not loaded yet, oldest first.
    waiting_messages: Vec<(Chunk, Message)>,
    /// The messages of the user's last action, if their code did not arrive. "Try again" sends them again.
    dropped_messages: Vec<Message>,
    /// The inputs that wait for the end of a seek, oldest first.
    after_seek: VecDeque<Message>,
    /// The messages that continue an action, and wait for the end of a seek or of a replay, oldest first.
    continuations: Vec<Message>,
    model: Rc<ViewModel>,
    animation: AnimationLoop,
}

/// The state of the animation loop.
#[derive(Debug, Default)]
struct AnimationLoop {
    /// Whether an animation frame has been requested and has not arrived yet.
    is_frame_requested: bool,
    /// Decides when the next snapshot is due.
    snapshot_rate: SnapshotRate,
    /// The moving average of a frame's work, not counting its snapshot, in milliseconds.
    average_work_ms: f64,
    /// The time of the last paint, in milliseconds.
    last_paint_at_ms: f64,
}

impl Viewer {
    /// Starts the app with the run of a first visit. If the URL holds a run, that run is opened as soon as
    /// [`Chunk::Navigation`] is installed.
    pub fn new(environment: Environment, clock: Clock) -> Self {
        let mut session = Session::new(environment, clock);
        let mut snapshot = Snapshot::new(&mut session);
        snapshot.arrange_offers(&session);
        snapshot.report_to(&mut session);
        let model = Rc::new(ViewModel::new(&session, Rc::new(snapshot)));
        let mut viewer = Self {
            session,
            features: Vec::new(),
            waiting_messages: Vec::new(),
            dropped_messages: Vec::new(),
            after_seek: VecDeque::new(),
            continuations: Vec::new(),
            model,
            animation: AnimationLoop::default(),
        };
        viewer.dispatch();
        viewer.request_frame_or_timer();
        viewer
    }

    /// Handles a message, and builds one new view model.
    ///
    /// An action that comes during a seek waits for the seek's end, because finishing that at once could block the page.
    pub fn handle(&mut self, message: Message) {
        if self.session.seek_delays(&message) {
            return self.after_seek.push_back(message);
        }
        self.handle_now(message);
        self.handle_waiting_actions();
    }

    fn handle_waiting_actions(&mut self) {
        if self.continuations.iter().any(|message| !self.must_wait(message)) {
            self.session.inbox.extend(self.continuations.drain(..));
            self.dispatch();
            self.rebuild_model();
            self.paint();
            self.request_frame_or_timer();
        }
        while !self.session.is_seeking()
            && let Some(message) = self.after_seek.pop_front()
        {
            self.handle_now(message);
        }
    }

    fn must_wait(&self, message: &Message) -> bool {
        self.session.seek_delays(message)
            || (self.session.is_replaying_link() && message.need().includes_whole_run())
    }

    fn handle_now(&mut self, message: Message) {
        let is_work_due = matches!(message, Message::Browser(BrowserMessage::Timer(Timer::Work)));
        if message.is_action() {
            self.session.set_watched(true);
            self.dropped_messages.clear();
        }
        // A worker's answer can open a run long after the click that has asked for it.
        if message.is_action() || matches!(message, Message::WorkerAnswer(WorkerKind::Finder, _)) {
            self.session.undo.begin_action();
        }
        let for_lecture = self.session.message_for_lecture(&message);
        let is_used_up = (for_lecture.is_none() && self.session.refuse_during_replay(&message))
            || (message.is_action() && self.session.control_motion(&message));
        if !is_used_up {
            self.session.post(for_lecture.map_or(message, Message::Lecture));
        }
        self.dispatch();
        if is_work_due {
            self.work_in_background();
        } else {
            self.rebuild_model();
            self.paint();
        }
        self.request_frame_or_timer();
    }

    /// Does the work of the animation frame at `now_ms`, advancing the run for at most about `budget_ms` of real time.
    /// Several times a second, this also builds a new view model. Call it once for each [`Effect::RequestFrame`].
    pub fn tick(&mut self, now_ms: f64, budget_ms: f64) {
        self.animation.is_frame_requested = false;
        let was_in_motion = self.motion_elapsed_ms().is_some();
        self.session.advance_motion(now_ms);
        if self.session.playback.is_paused() {
            if was_in_motion {
                self.show_motion_in_a_pause();
            }
            return;
        }
        let entry_count = self.session.lab().entries_written();
        let snapshot_needs_own_frame =
            self.session.is_playing() && self.animation.average_work_ms > MAX_WORK_WITH_SNAPSHOT_MS;
        let rate = &mut self.animation.snapshot_rate;
        let is_snapshot_due = if self.session.is_replaying_link() {
            rate.is_progress_due(now_ms)
        } else {
            let is_too_fast = self.session.is_too_fast_to_watch();
            rate.is_due(now_ms, entry_count, is_too_fast, snapshot_needs_own_frame)
                && self.session.awaited_motion().is_none()
        };
        // Skip advancing if the snapshot needs this frame to itself. The run catches up in the next frame.
        let should_advance = !(is_snapshot_due && snapshot_needs_own_frame);
        if should_advance {
            let began_ms = self.session.now_ms();
            let is_feature_busy = self.is_any_feature_busy();
            self.session.advance(now_ms, budget_ms, is_feature_busy);
            self.run_feature_work(budget_ms);
            let work_ms = self.session.now_ms() - began_ms;
            // An exponential moving average, in which this frame has a weight of 0.1.
            self.animation.average_work_ms += (work_ms - self.animation.average_work_ms) * 0.1;
        }
        let should_build_snapshot = is_snapshot_due || self.session.is_view_model_outdated;
        if should_build_snapshot {
            // A timer for this would cost the playing run another snapshot.
            if self.session.is_copy_due() {
                self.session.url_state.saved_at_ms = self.session.now_ms();
                self.session.post(UrlMessage::StoreCopy);
                self.dispatch();
            }
            self.rebuild_model();
        }
        if self.is_paint_due(now_ms, should_build_snapshot) {
            self.animation.last_paint_at_ms = now_ms;
            self.paint();
        }
        self.request_frame_or_timer();
        self.handle_waiting_actions();
    }

    fn show_motion_in_a_pause(&mut self) {
        if self.session.is_view_model_outdated {
            self.rebuild_model();
        }
        self.paint();
        self.request_frame_or_timer();
    }

    /// Returns how far the snapshot's motions have come, in milliseconds, or `None` if the picture is still.
    pub fn motion_elapsed_ms(&self) -> Option<f64> {
        self.session.motion.playing.elapsed_ms()
    }

    /// Adds the time spent painting a frame, in milliseconds, to the average work of a frame.
    pub fn record_paint_time(&mut self, paint_ms: f64) {
        // The same weight as in `tick`, which has already added the rest of this frame's work.
        self.animation.average_work_ms += paint_ms * 0.1;
    }

    /// Records the size of the program's memory, in bytes. Call it before [`Viewer::tick`]. The run pauses before the
    /// memory ends.
    pub fn record_memory(&mut self, bytes: u64) {
        self.session.record_memory(bytes);
        if self.session.is_view_model_outdated && self.session.playback.is_paused() {
            self.rebuild_model();
        }
    }

    /// Installs a chunk whose code has arrived, with its feature if it has one. The feature receives the messages that
    /// were queued for it.
    pub fn install(&mut self, chunk: Chunk, feature: Option<LoadedFeature>) {
        if self.session.chunks.is_installed(chunk) {
            return;
        }
        self.session.chunks.set(chunk, Loading::Installed);
        if let Some(feature) = feature {
            // A lecture stands above what the other features show, and so stays the last.
            let lecture = self.features.iter().position(|(other, _)| *other == Chunk::Lecture);
            self.features.insert(lecture.unwrap_or(self.features.len()), (chunk, feature));
        }
        for (recipient, message) in std::mem::take(&mut self.waiting_messages) {
            if recipient == chunk {
                self.session.post(message);
                self.dispatch();
            } else {
                self.waiting_messages.push((recipient, message));
            }
        }
        self.rebuild_model();
        self.paint();
        self.request_frame_or_timer();
        self.handle_waiting_actions();
    }

    /// Returns the next effect that the browser has to perform, or `None` if there is none.
    pub fn poll_effect(&mut self) -> Option<Effect> {
        self.session.effects.pop_front()
    }

    /// Returns the view model. It is the same allocation until there is something new to draw.
    pub fn model(&self) -> Rc<ViewModel> {
        self.model.clone()
    }

    /// Returns the run at the current moment, which can be a few frames ahead of the view model.
    pub const fn lab(&self) -> &Lab {
        self.session.lab()
    }

    /// Like [`Self::lab`], with the run's past.
    pub const fn timeline(&self) -> &Timeline {
        &self.session.run.timeline
    }

    /// Returns the whole run as a scenario that opens at the current moment.
    pub fn saved_scenario(&self) -> Scenario {
        self.session.run.timeline.saved_scenario()
    }

    /// Returns the network messages that the ring shows now. Messages that are too fast to follow are left out.
    pub fn moving_messages(&self) -> Vec<ShownMessage> {
        self.session.messages_to_draw()
    }

    /// Returns the run that the Twins view compares with, if that view is open and the run has caught up.
    pub fn other_run(&self) -> Option<&Companion> {
        self.feature::<Twins>()?.other_run(&self.session)
    }

    /// Returns the recent lines of the log, ending with the line numbered `number`.
    pub fn log_up_to(&self, number: u64) -> Rc<Vec<LogLine>> {
        readings::log_up_to(&self.session, number)
    }

    /// Completes a seek and the background work of all features at once, so that the run can be exported.
    pub fn finish_work(&mut self) {
        self.session.continue_seek(&self.session.deadline(f64::INFINITY));
        self.handle_waiting_actions();
        self.session.end_motion();
        self.session.set_watched(false);
        self.dispatch();
        while self.is_any_feature_busy() {
            self.run_feature_work(WORK_BUDGET_MS);
        }
        self.rebuild_model();
        self.paint();
        self.request_frame_or_timer();
    }

    /// Returns the feature of this type, or `None` if it is not installed.
    fn feature<F: Feature>(&self) -> Option<&F> {
        self.features.iter().find_map(|(_, feature)| (&*feature.state as &dyn Any).downcast_ref())
    }

    /// Tells the features about changes of the run, and delivers posted messages, until both queues are empty.
    fn dispatch(&mut self) {
        loop {
            if let Some(change) = self.session.changes.pop_front() {
                if change == Change::Run {
                    // They were meant for the run that is gone.
                    self.continuations.retain(|message| !message.need().includes_whole_run());
                }
                for (_, feature) in &mut self.features {
                    feature.state.on_change(&mut self.session, change);
                }
            } else if let Some(message) = self.session.inbox.pop_front() {
                self.deliver(message);
            } else {
                return;
            }
        }
    }

    /// Passes a message to the session or to its feature. If the feature is not installed, this queues the message and
    /// requests the feature's code.
    fn deliver(&mut self, message: Message) {
        if self.must_wait(&message) {
            return self.continuations.push(message);
        }
        match message {
            Message::Browser(BrowserMessage::ChunkMissing(chunk)) => {
                self.drop_waiting_messages(chunk);
            }
            Message::Browser(BrowserMessage::RetryChunks) => {
                self.session.inbox.extend(self.dropped_messages.drain(..));
                self.features.iter_mut().for_each(|(_, feature)| feature.state.on_retry());
            }
            _ => {}
        }
        // An action must not overtake a reset that waits for its code, because the reset would undo it.
        let is_reset =
            |(_, earlier): &(Chunk, Message)| matches!(earlier, Message::Run(RunMessage::Reset));
        if message.acts_on_cluster() && self.waiting_messages.iter().any(is_reset) {
            self.waiting_messages.push((Chunk::Navigation, message));
            return;
        }
        let Some((chunk, message)) = self.session.handle(message) else { return };
        if let Some((_, feature)) = self.features.iter_mut().find(|(other, _)| *other == chunk) {
            feature.deliver(&mut self.session, message);
        } else {
            if matches!(message, Message::Run(RunMessage::UrlChanged { .. })) {
                self.session.url_state.is_navigation_pending = true;
                // The user has navigated with the browser, so drop the queued messages for runs and lessons, except for
                // `Start`. They would open runs, and so add entries to the browser's history on top of the entry that
                // the user went to.
                self.waiting_messages.retain(|(_, earlier)| match earlier {
                    Message::Run(earlier) => matches!(earlier, RunMessage::Start(_)),
                    Message::Lesson(_) => false,
                    _ => true,
                });
            }
            self.waiting_messages.push((chunk, message));
            self.session.load_chunk(chunk);
        }
    }

    /// Drops the messages that wait for a chunk that could not be downloaded, and tells the user.
    fn drop_waiting_messages(&mut self, chunk: Chunk) {
        let dropped = self.waiting_messages.extract_if(.., |(recipient, _)| *recipient == chunk);
        let dropped: Vec<Message> = dropped.map(|(_, message)| message).collect();
        // Without the navigation code, a pending change of the URL will never be followed.
        self.session.url_state.is_navigation_pending &= chunk != Chunk::Navigation;
        let is_story_waiting = chunk == Chunk::Navigation
            && matches!(self.session.playback, Playback::PreparingStory(..));
        if is_story_waiting {
            self.session.close_story();
        }
        // `Chunk::Url` only saves the run in the URL, so its failure gets no notice: the user did not ask for the save,
        // and the next change of the run tries again.
        let is_action_dropped = !dropped.is_empty() && chunk != Chunk::Url;
        self.dropped_messages.extend(dropped.into_iter().filter(Message::is_action));
        // `Chunk::Overlays` is loaded once, at the first input. A reload at that moment has no actions to lose.
        if is_story_waiting || is_action_dropped || chunk == Chunk::Overlays {
            self.session.notify_while(Notice::missing_code(), Cause::MissingCode(Some(chunk)));
        }
    }

    /// Whether any feature has unfinished background work.
    fn is_any_feature_busy(&self) -> bool {
        self.features.iter().any(|(_, feature)| feature.state.is_busy(&self.session))
    }

    /// Lets the features do background work for about `budget_ms` of real time.
    fn run_feature_work(&mut self, budget_ms: f64) {
        // Features do no work during a seek, because the run is only passing through those states.
        if !self.session.is_seeking() {
            self.dispatch();
            let deadline = self.session.deadline(budget_ms);
            for (_, feature) in &mut self.features {
                feature.state.work(&mut self.session, &deadline);
            }
        }
        self.dispatch();
    }

    fn work_in_background(&mut self) {
        self.run_feature_work(WORK_BUDGET_MS);
        let now_ms = self.session.now_ms();
        let entry_count = self.session.lab().entries_written();
        if !self.is_any_feature_busy()
            || self.animation.snapshot_rate.is_due(now_ms, entry_count, false, false)
        {
            self.rebuild_model();
            self.paint();
        }
    }

    /// Builds a new view model. A seek keeps the last snapshot on screen, so that intermediate states do not flash by.
    fn rebuild_model(&mut self) {
        if !self.session.is_seeking() {
            for (_, feature) in &mut self.features {
                feature.state.update(&mut self.session);
            }
            self.dispatch();
        }
        let snapshot = if self.session.is_seeking() {
            self.model.snapshot.clone()
        } else {
            self.session.observe_run();
            let mut snapshot = Snapshot::new(&mut self.session);
            for (_, feature) in &mut self.features {
                feature.state.show(&self.session, &mut snapshot);
                self.session.effects.extend(feature.state.poll_effect());
            }
            snapshot.arrange_offers(&self.session);
            snapshot.report_to(&mut self.session);
            Rc::new(snapshot)
        };
        self.session.drop_outdated_notice();
        self.model = Rc::new(ViewModel::new(&self.session, snapshot));
        self.session.is_view_model_outdated = false;
        self.session.schedule_url_save();
        self.session.load_required_chunks();
    }

    fn is_paint_due(&self, now_ms: f64, has_new_snapshot: bool) -> bool {
        if self.session.playback.is_paused() {
            return true;
        }
        // While network messages are too fast to be drawn, only a new snapshot changes the picture.
        let has_changed = has_new_snapshot
            || !(self.session.are_messages_too_fast() || self.session.is_replaying_link());
        let has_paint_interval_passed =
            now_ms - self.animation.last_paint_at_ms >= REDUCED_MOTION_PAINT_INTERVAL_MS;
        has_changed && (has_paint_interval_passed || !self.session.has_reduced_motion())
    }

    fn paint(&mut self) {
        if !self.session.is_seeking() {
            self.session.emit(Effect::Paint);
        }
    }

    /// Requests an animation frame while the run advances or a motion plays. In a pause, it starts a timer while a feature
    /// has work to do.
    fn request_frame_or_timer(&mut self) {
        let is_paused = self.session.playback.is_paused();
        if is_paused && self.is_any_feature_busy() {
            self.session.start_timer(Timer::Work, 0);
        }
        if (!is_paused || self.session.motion.playing.is_moving())
            && !self.animation.is_frame_requested
        {
            self.animation.is_frame_requested = true;
            self.session.emit(Effect::RequestFrame);
        }
    }
}
