//! The Twins view, which compares the *shown run* with an *other run* that advances in step with it.
//!
//! The other run is usually a *twin*: the same run with one setting changed. It can also be another branch.
//! A `Companion` holds the other run, and compares the operations of the two.

pub(crate) mod picture;
pub(crate) mod spec;

pub use spec::{CompareWith, TwinsMessage};

use std::rc::Rc;

use ringside_lab::frame::Frame;
use ringside_lab::timeline::Timeline;
use ringside_lab::twins::{
    Companion, DifferingOperation, TwinSetting, Twins as TwinRuns, UnpairedCounts,
};
use ringside_lab::views::ring::{Caption, Narration, RingFrame, ring_frame};
use ringside_lab::views::staleness::Measured;
use ringside_lab::views::staleness::SummaryReport;
use ringside_lab::{Duration, Instant, Operation, ScenarioError};
use ringside_language::{count, text};
use thiserror::Error;

use crate::environment::Deadline;
use crate::format;
use crate::message::TimeMessage;
use crate::model::{Feature, Snapshot, ViewFrame};
use crate::session::{Change, Session};
use crate::state::offer::Offer;
use crate::state::timeline_position::RunName;
use crate::state::view::ViewKind;

/// The minimum real time between two `TwinsFrame`s while time runs, in milliseconds. They are costly to build, because
/// each holds the metrics of two runs.
const FRAME_INTERVAL_MS: f64 = 200.0;

/// The real time that the other run may spend catching up before each `Snapshot`, in milliseconds.
const CATCH_UP_BUDGET_MS: f64 = 12.0;

/// The maximum virtual time that is searched for the next difference.
const MAX_SEARCHED_TIME: Duration = Duration::from_ms(30_000);
/// The maximum number of journal entries of the shown run that are searched for the next difference.
const MAX_SEARCHED_ENTRIES: u64 = 100_000;

/// One of the two runs at one moment.
#[derive(Clone, Debug)]
pub struct RunSnapshot {
    /// The run's cluster and selected key.
    pub frame: Frame,
    /// The run's staleness, convergence and repairs.
    pub measured: Measured,
    /// The outcomes and latencies of the run's reads and writes.
    pub summary: SummaryReport,
    /// The replicas of the selected key, with the selected operation.
    pub ring: RingFrame,
}

impl RunSnapshot {
    fn shows_fresh_read(&self) -> bool {
        self.frame.operation.as_ref().is_some_and(|shown| shown.operation == Operation::Get)
            && self.ring.answer.as_ref().is_some_and(|answer| !answer.is_warning)
    }
}

/// The data that the Twins view draws: two runs at one moment. `PartialEq` compares only `number`, because the contents
/// are too large to compare on every render.
#[derive(Clone, Debug, Default)]
pub struct TwinsFrame {
    /// A serial number, which increases with each new `TwinsFrame`.
    pub number: u64,
    /// The choice of the other run, or `None` until the comparison has begun.
    pub compare_with: Option<CompareWith>,
    /// The shown run's value of the setting in which the twin differs. This is `None` if the other run is not a twin,
    /// or if a `TwinSetting` cannot express the value.
    pub shown_setting: Option<TwinSetting>,
    /// The reason why there is nothing to compare with.
    pub problem: Option<String>,
    /// The other run's progress in catching up, from 0 to 1, or `None` if it is not behind.
    pub catch_up_progress: Option<f64>,
    /// The possible twins. There is one inner list for each setting, with all values except the shown run's own.
    pub alternative_settings: Vec<Vec<TwinSetting>>,
    /// The shown run and the other run, as they were when the other run had last caught up.
    pub runs: Option<[RunSnapshot; 2]>,
    /// The first operation, by start time, whose answer or latency differs between the runs.
    pub first_difference: Option<DifferingOperation>,
    /// The first operation, by start time, whose answer differs between the runs.
    pub first_answer_difference: Option<DifferingOperation>,
    /// The number of operations that ended in both runs, and how many of them got different answers.
    pub comparison_counts: (u64, u64),
    /// The operations that ended only in the shown run, and the operations that ended only in the other run.
    pub unpaired: [UnpairedCounts; 2],
    /// The time up to which the two runs were compared.
    pub compared_until: Instant,
}

impl TwinsFrame {
    /// Returns the names of the shown run and the other run. Twins are named after the setting in which they differ.
    pub fn names(&self) -> [String; 2] {
        let this_run = || text!("This run").to_owned();
        let setting_name = |setting: TwinSetting| {
            format!("{} {}", setting.display_name(), setting.display_value())
        };
        match self.compare_with {
            Some(CompareWith::Setting(setting)) => {
                [self.shown_setting.map_or_else(this_run, setting_name), setting_name(setting)]
            }
            Some(CompareWith::Run(number)) => {
                [this_run(), RunName { number, forked_at: None }.short_name()]
            }
            None => [this_run(), text!("The other run").to_owned()],
        }
    }
}

impl PartialEq for TwinsFrame {
    fn eq(&self, other: &Self) -> bool {
        self.number == other.number
    }
}

/// The feature that builds the Twins view.
#[derive(Debug, Default)]
pub struct Twins {
    /// The comparison in progress. It is created when the view is open, and discarded when the user chooses a different
    /// run to compare with.
    comparison: Option<Comparison>,
    last_frame: Rc<TwinsFrame>,
    /// The real time at which `last_frame` was built, in milliseconds, or `None` if this comparison has no frame yet.
    frame_built_ms: Option<f64>,
}

#[derive(Debug)]
struct Comparison {
    /// The value of `Session::compare_with` when the comparison began. If that value changes, the comparison starts
    /// again.
    user_choice: Option<CompareWith>,
    /// The run to compare with: the user's choice, or a default.
    compare_with: CompareWith,
    /// The `Companion` that holds the other run, or the reason why that run cannot be created.
    companion: Result<Companion, OtherRunError>,
    /// Whether the other run has caught up with the shown run.
    has_caught_up: bool,
}

/// The reason why there is no run to compare with.
#[derive(Debug, Error)]
enum OtherRunError {
    /// The twin's setting is invalid for this scenario.
    #[error(transparent)]
    Setting(ScenarioError),
    #[error("{}", text!("Run {number} is no longer kept"))]
    BranchGone { number: u32 },
}

impl Twins {
    /// Returns the other run, if the Twins view is open and the other run has caught up with the shown run.
    pub(crate) fn other_run(&self, session: &Session) -> Option<&Companion> {
        let comparison = self.comparison.as_ref()?;
        let is_shown = session.layout.view() == ViewKind::Twins && comparison.has_caught_up;
        if is_shown { comparison.companion.as_ref().ok() } else { None }
    }

    fn begin_comparison(session: &Session) -> Comparison {
        let timeline = &session.run.timeline;
        let branches = &session.run.branches;
        // The user may have switched to the very branch that was chosen for the comparison. Ignore the choice then, so
        // that a run is not compared with itself.
        let usable_choice = session
            .compare_with
            .filter(|choice| *choice != CompareWith::Run(branches.name().number));
        let compare_with =
            usable_choice.unwrap_or_else(|| CompareWith::Setting(default_setting(timeline)));
        let companion = match compare_with {
            CompareWith::Setting(setting) => {
                Companion::twin(timeline, setting).map_err(OtherRunError::Setting)
            }
            CompareWith::Run(number) => branches
                .timeline_of(number, timeline)
                .map(|other| Companion::from_run(other, timeline))
                .ok_or(OtherRunError::BranchGone { number }),
        };
        Comparison {
            user_choice: session.compare_with,
            compare_with,
            companion,
            has_caught_up: false,
        }
    }

    fn build_frame(&self, session: &Session, comparison: &Comparison) -> TwinsFrame {
        let timeline = &session.run.timeline;
        let twins_frame = TwinsFrame {
            number: self.last_frame.number + 1,
            compare_with: Some(comparison.compare_with),
            shown_setting: match comparison.compare_with {
                CompareWith::Setting(setting) => setting.with_current_value(timeline.lab()),
                CompareWith::Run(_) => None,
            },
            alternative_settings: TwinSetting::alternatives(timeline.lab()),
            ..TwinsFrame::default()
        };
        let companion = match &comparison.companion {
            Ok(companion) => companion,
            Err(error) => return TwinsFrame { problem: Some(error.to_string()), ..twins_frame },
        };
        let run_snapshot_of = |timeline: &Timeline| {
            let lab = timeline.lab();
            let cluster_frame = lab.frame(&session.selection.focus());
            RunSnapshot {
                ring: ring_frame(lab, &cluster_frame, Narration::WithoutRepairs),
                frame: cluster_frame,
                measured: lab.measured(),
                summary: lab.summary().report(),
            }
        };
        let runs = if comparison.has_caught_up {
            Some([timeline, companion.timeline()].map(run_snapshot_of))
        } else {
            self.last_frame.runs.clone()
        };
        TwinsFrame {
            catch_up_progress: (!comparison.has_caught_up).then(|| companion.progress(timeline)),
            runs,
            first_difference: companion.first_difference().cloned(),
            first_answer_difference: companion.first_answer_difference().cloned(),
            comparison_counts: companion.comparison_counts(),
            unpaired: companion.unpaired_counts(),
            compared_until: companion.compared_until(),
            ..twins_frame
        }
    }

    /// Seeks to the next operation whose answers differ. The search runs ahead on clones of both runs. If it finds
    /// nothing, this seeks back to the first operation whose answers differed.
    fn go_to_next_difference(&mut self, session: &mut Session) {
        let Some(Comparison { companion: Ok(companion), .. }) = &mut self.comparison else {
            return;
        };
        // Let the other run catch up. Each call of `follow` does a bounded amount of work, and returns `true` when it
        // is done.
        while !companion.follow(&session.run.timeline) {}
        let mut cloned_runs = TwinRuns::of(session.run.timeline.snapshot(), companion.snapshot());
        let time_limit = session.lab().now() + MAX_SEARCHED_TIME;
        let entry_limit = session.lab().entries_written() + MAX_SEARCHED_ENTRIES;
        // Both runs advance in short steps, so that neither gets far ahead of the other. `sides()` returns the two
        // runs, with the shown run first.
        let mut searched_until = session.lab().now();
        while cloned_runs.first_answer_difference().is_none()
            && searched_until < time_limit
            && cloned_runs.sides()[0].entries_written() < entry_limit
        {
            searched_until = searched_until + Duration::from_ms(50);
            cloned_runs.advance_to(searched_until);
        }
        match cloned_runs.first_answer_difference().or(companion.first_answer_difference()) {
            Some(difference) => {
                session.post(TimeMessage::ToOperation(
                    difference.both_answered_at,
                    difference.request,
                ));
            }
            None => session.notify_no_effect(text!(
                "No answer differs up to {moment}.",
                moment = format::moment(searched_until)
            )),
        }
    }

    fn forget_comparison(&mut self) {
        self.comparison = None;
        self.last_frame =
            Rc::new(TwinsFrame { number: self.last_frame.number + 1, ..TwinsFrame::default() });
        self.frame_built_ms = None;
    }
}

impl Feature for Twins {
    type Message = TwinsMessage;

    fn handle(&mut self, session: &mut Session, message: TwinsMessage) {
        match message {
            TwinsMessage::Compare(compare_with) => session.compare_with = Some(compare_with),
            TwinsMessage::ToNextDifference => self.go_to_next_difference(session),
        }
    }

    fn on_change(&mut self, _session: &mut Session, change: Change) {
        if matches!(change, Change::Run | Change::Branch) {
            self.forget_comparison();
        }
    }

    /// Advances the other run until it has caught up with the shown run, or until the deadline.
    fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        if session.layout.view() != ViewKind::Twins {
            return;
        }
        if self
            .comparison
            .as_ref()
            .is_some_and(|comparison| comparison.user_choice != session.compare_with)
        {
            self.forget_comparison();
        }
        let mut comparison =
            self.comparison.take().unwrap_or_else(|| Self::begin_comparison(session));
        if let CompareWith::Setting(setting) = comparison.compare_with {
            session.run.default_twin = Some(setting);
        }
        comparison.has_caught_up = match &mut comparison.companion {
            Ok(companion) => deadline.repeat_until(&mut || companion.follow(&session.run.timeline)),
            Err(_) => true,
        };
        self.comparison = Some(comparison);
    }

    fn is_busy(&self, session: &Session) -> bool {
        let has_caught_up =
            self.comparison.as_ref().is_some_and(|comparison| comparison.has_caught_up);
        session.layout.view() == ViewKind::Twins && !has_caught_up
    }

    fn update(&mut self, session: &mut Session) {
        let deadline = session.deadline(CATCH_UP_BUDGET_MS);
        self.work(session, &deadline);
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        let (ViewKind::Twins, Some(comparison)) = (session.layout.view(), &self.comparison) else {
            return;
        };
        let now_ms = session.now_ms();
        let is_frame_due =
            self.frame_built_ms.is_none_or(|frame_ms| now_ms - frame_ms >= FRAME_INTERVAL_MS);
        if is_frame_due || session.playback.is_paused() {
            self.last_frame = Rc::new(self.build_frame(session, comparison));
            self.frame_built_ms = Some(now_ms);
        }
        snapshot.view_frame = ViewFrame::Twins(self.last_frame.clone());
        snapshot.caption = caption(&self.last_frame, session.lab().now());
        snapshot.name_key(session);
        if !session.lab().workload().on {
            snapshot.add_offers(session, vec![Offer::StartTraffic]);
        }
    }
}

/// Whether the selected operation has returned different values in the two runs.
fn has_different_answers(frame: &TwinsFrame) -> bool {
    let answers = frame.runs.iter().flatten().filter_map(|run| run.ring.answer.as_ref());
    let answers: Vec<_> = answers.filter(|answer| !answer.is_waiting).collect();
    matches!(answers[..], [one, other] if one.values != other.values)
}

/// Compares the lost writes of the two runs, if their numbers differ.
fn describe_lost_writes(frame: &TwinsFrame) -> Option<String> {
    let [left, right] = frame.runs.as_ref()?.each_ref().map(|run| run.measured.convergence_ms.lost);
    (left != right)
        .then(|| text!("Lost writes of all keys: {left} in the first run, {right} in the second."))
}

fn caption(frame: &TwinsFrame, now: Instant) -> Caption {
    if let Some(problem) = &frame.problem {
        return Caption::new(text!("There is nothing to compare with: {problem}."), "");
    }
    let (compared, different) = frame.comparison_counts;
    let progress_text = match frame.catch_up_progress {
        Some(progress) => {
            text!("The other run is catching up: {percent:.0}%", percent = progress * 100.0)
        }
        None if let Some(lost_writes) = describe_lost_writes(frame) => lost_writes,
        // Rewinding keeps the comparison, because starting it again would replay both runs.
        None if frame.compared_until > now => count!(
            compared,
            "Up to {moment}, {different} of # answer differs.",
            "Up to {moment}, {different} of # answers differ.",
            moment = format::moment(frame.compared_until)
        ),
        None => count!(
            compared,
            "So far, {different} of # answer has differed.",
            "So far, {different} of # answers have differed."
        ),
    };
    let Some(CompareWith::Setting(twin_setting)) = frame.compare_with else {
        return Caption::new(text!("Two runs at the same time."), progress_text);
    };
    let setting_name = twin_setting.display_name();
    if frame.shown_setting == Some(twin_setting) {
        let headline = text!("Both runs now have the same {setting}.", setting = setting_name);
        return Caption::new(headline, progress_text);
    }
    if !has_different_answers(frame) {
        let headline = text!("Two runs that differ only in {setting}.", setting = setting_name);
        return Caption::new(headline, progress_text);
    }
    let detail = if frame.runs.iter().flatten().all(RunSnapshot::shows_fresh_read) {
        text!("Neither read is stale, because neither has missed an acknowledged write.").to_owned()
    } else {
        progress_text
    };
    Caption::new(
        text!("Only {setting} differs, and so does this answer.", setting = setting_name),
        detail,
    )
}

/// Returns the default setting to compare with: another R if there is one, and otherwise 5% message loss.
fn default_setting(timeline: &Timeline) -> TwinSetting {
    let mut settings = TwinSetting::alternatives(timeline.lab()).into_iter().flatten();
    settings.find(|setting| matches!(setting, TwinSetting::R(_))).unwrap_or(TwinSetting::Loss(0.05))
}
