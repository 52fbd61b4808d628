//! Playback: what moves the run in each frame.

use std::sync::Arc;

use ringside_lab::frame::Totals;
use ringside_lab::scenario::Workload;
use ringside_lab::story::{StepSearch, Story};
use ringside_lab::{Command, Instant};
use ringside_language::text;

use super::seek::Seek;
use super::{Cause, Session};
use crate::guide::Event;
use crate::message::{Message, Need};
use crate::state::notice::Notice;
use crate::state::view_params::Position;

/// A longer time between two frames of a replay means that the tab was hidden or the replay held, in milliseconds.
const MAX_FRAME_MS: f64 = 500.0;

/// The real time after which a replay's speed is known, in milliseconds.
const MIN_TIMED_MS: f64 = 1_000.0;

/// What moves the run. Every state but `Paused` needs animation frames.
pub(crate) enum Playback {
    Paused,
    /// Time runs: at the pace of a first visit or a story, at the automatic pace, or at a fixed speed.
    Playing,
    /// Time runs as fast as possible.
    Measuring(Box<Measurement>),
    /// The run is on its way to another moment.
    Seeking(Box<Seek>),
    /// The run of a link is on its way to the link's moment.
    Replaying(Replay),
    /// A copy of the run is searched for the moments of a story.
    PreparingStory(Arc<Story>, Box<StepSearch>),
}

/// A run at full speed, for a number of reads or to the end of a challenge.
pub(crate) struct Measurement {
    /// The counters when the measurement began.
    pub(super) before: Totals,
    /// The number of ended reads at which the measurement is over.
    pub(super) target_reads: u64,
    /// The workload to return to, if the measurement has changed it.
    pub(super) previous_workload: Option<Workload>,
}

/// The way to the moment of a link, or to the end of a skip.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Replay {
    /// The furthest moment of the link's run.
    pub(crate) until: Instant,
    /// The position to go back to from there, if the link names one.
    pub(crate) position: Option<Position>,
    /// Whether time runs afterwards.
    pub(crate) then_play: bool,
    /// The moment at which the user began to skip ahead, if the way leads into new time.
    pub(crate) skip_from: Option<Instant>,
}

impl Replay {
    /// Returns the part of the way that lies before `now`, from 0 to 1.
    fn share(self, now: Instant) -> f64 {
        let from = self.skip_from.unwrap_or_default();
        (now.as_ms() - from.as_ms()) / self.until.since(from).as_ms().max(1.0)
    }
}

/// How far a replay has come.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ReplayProgress {
    /// The part of the way that is done, from 0 to 1.
    pub share: f64,
    /// The real time that the rest will take at the speed so far, once that speed is known.
    pub seconds_left: Option<u64>,
    /// Whether the replay waits for the user, because memory is running out.
    pub is_held: bool,
}

/// The real time that the present replay has taken.
#[derive(Debug, Default)]
pub(super) struct ReplayTiming {
    first_share: Option<f64>,
    last_frame_ms: Option<f64>,
    spent_ms: f64,
    pub(super) is_held: bool,
}

impl ReplayTiming {
    /// Counts a frame at which the replay stands at `now`.
    pub(super) fn count_frame(&mut self, now_ms: f64, replay: Replay, now: Instant) {
        self.first_share.get_or_insert(replay.share(now));
        let last_ms = self.last_frame_ms.replace(now_ms).unwrap_or(now_ms);
        self.spent_ms += (now_ms - last_ms).min(MAX_FRAME_MS);
    }

    fn seconds_left(&self, share: f64) -> Option<u64> {
        let done = share - self.first_share?;
        let is_known = self.spent_ms >= MIN_TIMED_MS && done > 0.0 && !self.is_held;
        is_known.then(|| (self.spent_ms / 1e3 * (1.0 - share) / done).ceil() as u64)
    }
}

impl Playback {
    pub(crate) const fn replay(&self) -> Option<Replay> {
        if let Self::Replaying(replay) = self { Some(*replay) } else { None }
    }

    pub(crate) const fn is_paused(&self) -> bool {
        matches!(self, Self::Paused)
    }

    pub(super) const fn playing_if(plays: bool) -> Self {
        if plays { Self::Playing } else { Self::Paused }
    }
}

impl Session {
    /// Whether time runs, or will run as soon as a seek or a replay has arrived.
    pub(crate) fn is_playing(&self) -> bool {
        match &self.playback {
            Playback::Playing | Playback::Measuring(_) => true,
            Playback::Seeking(seek) => seek.then_play,
            Playback::Replaying(replay) => replay.then_play,
            Playback::Paused | Playback::PreparingStory(..) => false,
        }
    }

    pub(crate) const fn is_seeking(&self) -> bool {
        matches!(self.playback, Playback::Seeking(_))
    }

    pub(crate) const fn is_replaying(&self) -> bool {
        matches!(self.playback, Playback::Replaying(_))
    }

    pub(crate) fn replay_progress(&self) -> Option<ReplayProgress> {
        let share = self.playback.replay()?.share(self.lab().now());
        let seconds_left = self.replay_timing.seconds_left(share);
        Some(ReplayProgress { share, seconds_left, is_held: self.replay_timing.is_held })
    }

    /// Whether the run has commands and time that its replay has yet to reach.
    pub(crate) const fn is_replaying_link(&self) -> bool {
        matches!(self.playback, Playback::Replaying(Replay { skip_from: None, .. }))
    }

    /// Changes the playback, and undoes what the previous state had begun.
    pub(crate) fn set_playback(&mut self, playback: Playback) {
        match std::mem::replace(&mut self.playback, playback) {
            Playback::Measuring(measurement) => {
                if let Some(workload) = measurement.previous_workload {
                    let restored = self.execute(Command::Workload(workload));
                    assert!(restored.is_ok(), "the workload was in force before");
                }
            }
            Playback::Seeking(seek) => seek.abandon(&mut self.run.timeline),
            Playback::PreparingStory(..) => self.end_story(),
            Playback::Paused | Playback::Playing | Playback::Replaying(_) => {}
        }
        self.replay_timing = ReplayTiming::default();
        self.pacing.restart();
        self.is_view_model_outdated = true;
    }

    /// Starts or stops time.
    pub(crate) fn set_playing(&mut self, plays: bool) {
        if plays == self.is_playing() {
            return;
        }
        match &mut self.playback {
            Playback::Seeking(seek) => seek.then_play = plays,
            Playback::Replaying(replay) => replay.then_play = plays,
            // The story plays by itself as soon as it is ready.
            Playback::PreparingStory(..) => {}
            _ => self.set_playback(Playback::playing_if(plays)),
        }
        if plays {
            self.reached_mark = None;
            self.guide.handle(Event::Play);
        }
    }

    /// Stops time for a step of the user's own. A skip ends where it is, and a story waits.
    pub(crate) fn pause_for_user(&mut self) {
        self.assert_no_seek();
        self.suspend_guide();
        self.set_playback(Playback::Paused);
        self.reached_mark = None;
    }

    /// Ends a skip where it is, because the user acts on the run.
    pub(super) fn end_skip(&mut self) {
        if let Playback::Replaying(Replay { skip_from: Some(_), then_play, .. }) = self.playback {
            self.set_playback(Playback::playing_if(then_play));
        }
    }

    /// Whether a message has to wait for the end of a seek.
    pub(crate) fn seek_delays(&self, message: &Message) -> bool {
        self.is_seeking()
            && match message.need() {
                Need::Nothing | Need::WholeRun => false,
                Need::StoryAtRest => self.guide.is_in_control(),
                Need::Moment | Need::MomentOfWholeRun => true,
            }
    }

    /// Asserts that the message which is being handled has waited for a seek's end, as its [`Need`] must say.
    #[track_caller]
    pub(crate) fn assert_no_seek(&self) {
        debug_assert!(!self.is_seeking(), "the run is only passing through this moment");
    }

    /// Refuses an action that needs the whole run while a link is being replayed. Returns whether it has.
    pub(crate) fn refuse_during_replay(&mut self, message: &Message) -> bool {
        let is_refused = self.is_replaying_link() && message.need().includes_whole_run();
        if is_refused {
            let text = text!("The run is still being replayed. Wait for its end, or click Stop.");
            self.notify_while(Notice::refused(text), Cause::Replay);
        }
        is_refused
    }
}
