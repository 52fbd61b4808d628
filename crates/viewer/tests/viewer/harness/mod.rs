//! A browser tab for tests: it carries out the viewer's effects on a simulated clock.

mod steps;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;

use ringside_viewer::modes::lecture::LectureMessage;
use ringside_viewer::modes::lesson::worker::LessonChecker;
use ringside_viewer::modes::{example, lesson, puzzle, teach};
use ringside_viewer::panels::find::worker::Finder;
use ringside_viewer::panels::guarantees::worker::Prover;
use ringside_viewer::panels::settings::worker::LatencyReader;
use ringside_viewer::panels::{find, guarantees, inspector, readings, settings, why};
use ringside_viewer::runs::navigation::{Navigation, RunMessage};
use ringside_viewer::runs::url::{UrlMessage, UrlWriter};
use ringside_viewer::runs::{files, host, share};
use ringside_viewer::state::history::HistoryEntry;
use ringside_viewer::state::layout::{Dialog, SidePanel};
use ringside_viewer::state::storage::{Storage, StorageKey, with_line};
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::compare::worker::Comparer;
use ringside_viewer::views::ring::{all_keys, ranges, takeover};
use ringside_viewer::views::staleness::worker::Predictor;
use ringside_viewer::views::{compare, gossip, merkle, messages, staleness, twins, versions};
use ringside_viewer::worker::{Worker, WorkerKind};
use ringside_viewer::{
    BrowserMessage, Chunk, Effect, Environment, HistoryEffect, LoadedFeature, Message, Timer,
    ViewModel, Viewer,
};

pub(crate) use steps::{A, B, C, D, E, at_ms};

/// The URL of the app.
pub(crate) const PAGE: &str = "https://ringside.example/";

/// The time between two animation frames, in milliseconds.
const FRAME_MS: f64 = 50.0;

/// The real time after which a wait fails, in milliseconds.
const PATIENCE_MS: f64 = 600_000.0;

/// What a tab keeps when its page is loaded again.
#[derive(Clone, Debug, Default)]
pub(crate) struct Browser {
    /// The URL of the app, if it is not [`PAGE`].
    pub(crate) app_url: Option<&'static str>,
    pub(crate) parameters: String,
    pub(crate) storage: BTreeMap<&'static str, String>,
    /// The number of bytes that the storage has for lectures, if it is nearly full.
    pub(crate) room_for_lectures: Option<usize>,
    pub(crate) refuses_persistence: bool,
    pub(crate) reduced_motion: bool,
    /// The student whose name the tab was opened with.
    pub(crate) watched_student: Option<String>,
    /// Whether chunks arrive only with [`Tab::deliver_chunk`].
    pub(crate) has_slow_network: bool,
    /// The chunks whose files do not arrive.
    pub(crate) missing: Vec<Chunk>,
    /// The real time that each reading of the clock takes, in milliseconds. It makes work outlast its budget.
    pub(crate) work_ms: Rc<Cell<f64>>,
    history: Vec<(Option<HistoryEntry>, Option<String>)>,
    index: usize,
    now_ms: Rc<Cell<f64>>,
}

impl Browser {
    /// Returns a browser whose user has chosen a fixed speed, at which requests do not start time.
    pub(crate) fn with_fixed_speed() -> Self {
        Self { storage: BTreeMap::from([("ringside.speed", "1".to_owned())]), ..Self::default() }
    }

    /// Opens the app with a fragment. An empty one is a first visit.
    pub(crate) fn open(mut self, fragment: &str) -> Tab {
        self.history = vec![(None, (!fragment.is_empty()).then(|| fragment.to_owned()))];
        self.index = 0;
        Tab::load(self)
    }
}

/// A tab with the app.
pub(crate) struct Tab {
    pub(crate) viewer: Viewer,
    pub(crate) browser: Browser,
    pub(crate) wants_frame: bool,
    /// The running timers, each with the time at which it runs out.
    timers: Vec<(Timer, f64)>,
    /// The chunks that are on their way.
    pub(crate) loading: Vec<Chunk>,
    workers: [Option<Box<dyn Worker>>; WorkerKind::ALL.len()],
    /// The effects of this page, oldest first, without those for frames and painting.
    pub(crate) effects: Vec<Effect>,
}

impl Tab {
    fn load(browser: Browser) -> Self {
        let (entry, fragment) = browser.history[browser.index].clone();
        let mut environment = Environment {
            app_url: browser.app_url.unwrap_or(PAGE).to_owned(),
            parameters: browser.parameters.clone(),
            fragment,
            watched_student: browser.watched_student.clone(),
            entry,
            storage: Storage::read(|key| browser.storage.get(key.name()).cloned()),
            started_ms: browser.now_ms.get() as u64,
            reduced_motion: browser.reduced_motion,
            is_window_small: false,
            tab_id: browser.now_ms.get().to_string(),
            ..Environment::default()
        };
        environment.language = environment.wanted_language();
        let has_run = environment.first_fragment().is_some();
        let now_ms = browser.now_ms.clone();
        let work_ms = browser.work_ms.clone();
        let clock = Rc::new(move || now_ms.replace(now_ms.get() + work_ms.get()));
        let mut tab = Self {
            viewer: Viewer::new(environment, clock),
            browser,
            wants_frame: false,
            timers: Vec::new(),
            loading: Vec::new(),
            workers: Default::default(),
            effects: Vec::new(),
        };
        if has_run {
            // The runtime shows nothing before this chunk has arrived.
            tab.viewer.install(Chunk::Navigation, feature_of(Chunk::Navigation));
        }
        tab.flush();
        tab
    }

    pub(crate) fn model(&self) -> Rc<ViewModel> {
        self.viewer.model()
    }

    /// Sends a message as a click does. A click is an input, after which the app loads more.
    pub(crate) fn send(&mut self, message: impl Into<Message>) {
        if !self.effects.contains(&Effect::LoadChunk(Chunk::Overlays)) {
            self.deliver(BrowserMessage::FirstInput);
        }
        self.deliver(message);
    }

    /// Sends a message that is no input of the user.
    pub(crate) fn deliver(&mut self, message: impl Into<Message>) {
        self.viewer.handle(message.into());
        self.flush();
    }

    fn flush(&mut self) {
        while let Some(effect) = self.viewer.poll_effect() {
            if !matches!(effect, Effect::RequestFrame | Effect::Paint) {
                self.effects.push(effect.clone());
            }
            self.carry_out(effect);
        }
        if !self.browser.has_slow_network && !self.loading.is_empty() {
            self.deliver_chunk(0);
        }
    }

    fn carry_out(&mut self, effect: Effect) {
        match effect {
            Effect::RequestFrame => {
                assert!(!self.wants_frame, "two frames would run two animation loops");
                self.wants_frame = true;
            }
            Effect::SetTimer(timer, after_ms) => {
                self.timers.retain(|(other, _)| *other != timer);
                self.timers.push((timer, self.browser.now_ms.get() + f64::from(after_ms)));
            }
            Effect::LoadChunk(chunk) => self.loading.push(chunk),
            Effect::History(effect) => self.change_history(effect),
            Effect::Store(key, text) => _ = self.browser.storage.insert(key.name(), text),
            Effect::StoreLecture(source, entry) => {
                let stored = self.browser.storage.entry(StorageKey::Lectures.name()).or_default();
                let changed = with_line(stored, &source, entry.as_deref());
                if self.browser.room_for_lectures.is_none_or(|room| changed.len() <= room) {
                    *stored = changed;
                } else {
                    let stored = stored.clone();
                    self.viewer.handle(LectureMessage::NotStored { source, stored }.into());
                }
            }
            Effect::PersistStorage => {
                let is_granted = !self.browser.refuses_persistence;
                self.viewer.handle(BrowserMessage::StoragePersistent(is_granted).into());
            }
            Effect::CopyToClipboard { done, .. } => self.viewer.handle(done.into()),
            Effect::SendToWorker(kind, order) => {
                self.workers[kind as usize].get_or_insert_with(|| worker_of(kind)).receive(&order);
            }
            Effect::StopWorker(kind) => self.workers[kind as usize] = None,
            Effect::Reload => self.reload(),
            Effect::Paint | Effect::OpenSecondWindow(_) => {}
        }
    }

    fn change_history(&mut self, effect: HistoryEffect) {
        let Browser { history, index, .. } = &mut self.browser;
        match effect {
            HistoryEffect::Tag(entry) => history[*index].0 = Some(entry),
            HistoryEffect::Replace(entry, fragment) => {
                history[*index] = (Some(entry), Some(fragment));
            }
            HistoryEffect::Push(entry, fragment) => self.push_entry(Some(entry), fragment),
        }
    }

    fn push_entry(&mut self, entry: Option<HistoryEntry>, fragment: String) {
        self.browser.index += 1;
        self.browser.history.truncate(self.browser.index);
        self.browser.history.push((entry, Some(fragment)));
    }

    /// Lets the chunk with this index in [`Tab::loading`] arrive, or fail if its file is missing.
    pub(crate) fn deliver_chunk(&mut self, index: usize) {
        let chunk = self.loading.remove(index);
        if self.browser.missing.contains(&chunk) {
            self.viewer.handle(BrowserMessage::ChunkMissing(chunk).into());
        } else {
            self.viewer.install(chunk, feature_of(chunk));
        }
        self.flush();
    }

    /// Lets a worker do one slice of its work. Returns whether it had any.
    pub(crate) fn run_worker(&mut self, kind: WorkerKind) -> bool {
        let Some(worker) = self.workers[kind as usize].as_mut().filter(|worker| worker.is_busy())
        else {
            return false;
        };
        if let Some(answer) = worker.work() {
            self.deliver(Message::WorkerAnswer(kind, answer));
        }
        true
    }

    /// Lets a worker work until the view meets a condition.
    pub(crate) fn run_worker_until(
        &mut self,
        kind: WorkerKind,
        is_met: impl Fn(&ViewModel) -> bool,
    ) {
        while !is_met(&self.model()) {
            assert!(self.run_worker(kind), "the {kind:?} has nothing left to do");
        }
    }

    /// Lets the real time of one frame pass.
    pub(crate) fn frame(&mut self) {
        let now_ms = self.browser.now_ms.get() + FRAME_MS;
        self.browser.now_ms.set(now_ms);
        if std::mem::take(&mut self.wants_frame) {
            self.viewer.tick(now_ms, 8.0);
            self.flush();
        }
        let due: Vec<_> = self.timers.extract_if(.., |(_, at_ms)| *at_ms <= now_ms).collect();
        for (timer, _) in due {
            self.deliver(BrowserMessage::Timer(timer));
        }
    }

    /// Lets real time pass.
    pub(crate) fn wait_ms(&mut self, real_ms: u32) {
        for _ in 0..real_ms.div_ceil(FRAME_MS as u32) {
            self.frame();
        }
    }

    /// Lets real time pass until the view meets a condition.
    #[track_caller]
    pub(crate) fn wait_until(&mut self, is_met: impl Fn(&ViewModel) -> bool) {
        let give_up_ms = self.browser.now_ms.get() + PATIENCE_MS;
        while !is_met(&self.model()) {
            assert!(
                self.browser.now_ms.get() < give_up_ms,
                "it never happened: {}",
                self.caption()
            );
            self.frame();
        }
    }

    pub(crate) fn real_time_ms(&self) -> f64 {
        self.browser.now_ms.get()
    }

    pub(crate) fn has_timer(&self, timer: Timer) -> bool {
        self.timers.iter().any(|(other, _)| *other == timer)
    }

    /// Returns the fragment in the address bar, which is empty on a first visit.
    pub(crate) fn fragment(&self) -> String {
        self.browser.history[self.browser.index].1.clone().unwrap_or_default()
    }

    pub(crate) const fn history_length(&self) -> usize {
        self.browser.history.len()
    }

    pub(crate) fn reload(&mut self) {
        self.deliver(UrlMessage::LeavePage);
        *self = Self::load(self.browser.clone());
    }

    /// Returns the tab as it is after a reload, if the program could not store anything on leaving.
    pub(crate) fn reloaded_after_trap(&self) -> Self {
        Self::load(self.browser.clone())
    }

    /// Enters a link into the address bar.
    pub(crate) fn enter(&mut self, fragment: &str) {
        self.push_entry(None, fragment.to_owned());
        self.report_url();
    }

    pub(crate) fn back(&mut self) {
        self.browser.index = self.browser.index.saturating_sub(1);
        self.report_url();
    }

    pub(crate) fn forward(&mut self) {
        self.browser.index = (self.browser.index + 1).min(self.browser.history.len() - 1);
        self.report_url();
    }

    fn report_url(&mut self) {
        let (entry, fragment) = self.browser.history[self.browser.index].clone();
        self.deliver(RunMessage::UrlChanged { fragment, entry });
    }

    /// Returns the text that was copied last.
    pub(crate) fn clipboard(&self) -> Option<&str> {
        self.effects.iter().rev().find_map(|effect| match effect {
            Effect::CopyToClipboard { text, .. } => Some(text.as_str()),
            _ => None,
        })
    }
}

/// Returns the feature that the app installs with a chunk.
fn feature_of(chunk: Chunk) -> Option<LoadedFeature> {
    Some(match chunk {
        Chunk::Url => LoadedFeature::new::<UrlWriter>(),
        Chunk::Navigation => LoadedFeature::new::<Navigation>(),
        Chunk::Readings => LoadedFeature::new::<readings::Readings>(),
        Chunk::ModelCheckingResults => LoadedFeature::new::<guarantees::Proofs>(),
        Chunk::Staleness => LoadedFeature::new::<staleness::Staleness>(),
        Chunk::Lessons => LoadedFeature::new::<lesson::Lessons>(),
        Chunk::View(ViewKind::Compare) => LoadedFeature::new::<compare::Compare>(),
        Chunk::Example => LoadedFeature::new::<example::Editor>(),
        Chunk::Lecture => LoadedFeature::new::<ringside_viewer::modes::lecture::Lectures>(),
        Chunk::Teach => LoadedFeature::new::<teach::Teach>(),
        Chunk::Puzzles => LoadedFeature::new::<puzzle::Puzzles>(),
        Chunk::Share => LoadedFeature::new::<share::Share>(),
        Chunk::Host => LoadedFeature::new::<host::Host>(),
        Chunk::Files => LoadedFeature::new::<files::Files>(),
        Chunk::Inspector => LoadedFeature::new::<inspector::Inspector>(),
        Chunk::Dialog(Dialog::Find) => LoadedFeature::new::<find::Find>(),
        Chunk::Panel(SidePanel::Why) => LoadedFeature::new::<why::Explanations>(),
        Chunk::View(ViewKind::Messages) => LoadedFeature::new::<messages::Messages>(),
        Chunk::View(ViewKind::Versions) => LoadedFeature::new::<versions::Versions>(),
        Chunk::View(ViewKind::Merkle) => LoadedFeature::new::<merkle::Merkle>(),
        Chunk::View(ViewKind::Gossip) => LoadedFeature::new::<gossip::Gossip>(),
        Chunk::View(ViewKind::Twins) => LoadedFeature::new::<twins::Twins>(),
        Chunk::Panel(SidePanel::Settings) => LoadedFeature::new::<settings::Settings>(),
        Chunk::Cases => LoadedFeature::new::<ringside_viewer::views::cases::Cases>(),
        Chunk::Ranges => LoadedFeature::new::<ranges::Ranges>(),
        Chunk::AllKeys => LoadedFeature::new::<all_keys::AllKeys>(),
        Chunk::RingMotion => LoadedFeature::new::<takeover::Takeovers>(),
        Chunk::Overlays
        | Chunk::Stage
        | Chunk::SecondWindow
        | Chunk::LectureCaption
        | Chunk::LectureSlide
        | Chunk::LessonCaption
        | Chunk::Incident
        | Chunk::GroupPickers
        | Chunk::Illustration
        | Chunk::Dialog(_)
        | Chunk::Panel(_)
        | Chunk::View(_) => {
            return None;
        }
    })
}

fn worker_of(kind: WorkerKind) -> Box<dyn Worker> {
    match kind {
        WorkerKind::Predictor => Box::new(Predictor::default()),
        WorkerKind::Finder => Box::new(Finder::default()),
        WorkerKind::Comparer => Box::new(Comparer::default()),
        WorkerKind::LatencyReader => Box::new(LatencyReader::default()),
        WorkerKind::LessonChecker => Box::new(LessonChecker::default()),
        WorkerKind::Prover => Box::new(Prover::default()),
    }
}

/// Asserts that a text contains a part, and shows both if it does not.
#[track_caller]
pub(crate) fn assert_says(text: impl AsRef<str>, part: &str) {
    let text = text.as_ref();
    assert!(text.contains(part), "{text:?} does not say {part:?}");
}
