//! The run at the automatic pace: the real time of its frames, and the times that it passes over.

use ringside_lab::pace::{Stretch, Stride};
use ringside_lab::{Duration, Instant};

use super::{BUDGET_MS, Clock, Player};
use ringside_viewer::state::pace::Passed;

/// The longest real time that one frame may stand for. After a longer one the run goes on where it was.
const LONGEST_FRAME_MS: f64 = 100.0;

/// The virtual time from which it is worth saying that it was passed over.
const WORTH_SAYING: Duration = Duration::from_ms(500);

/// The progress of a run at the automatic pace.
#[derive(Debug, Default)]
pub(super) struct Paced {
    stride: Stride,
    /// The time of the last frame, in milliseconds.
    frame_ms: Option<f64>,
    /// The time that was passed over last.
    passed: Option<Passed>,
    /// Whether it was passed over after what is shown, and not before it.
    is_since: bool,
}

impl Paced {
    /// Time was stopped: the next frame is the first one again.
    pub(super) const fn pause(&mut self) {
        self.frame_ms = None;
    }

    /// Returns the real time since the last frame, in milliseconds.
    pub(super) fn frame(&mut self, now_ms: f64) -> f64 {
        let last_ms = self.frame_ms.replace(now_ms).unwrap_or(now_ms);
        (now_ms - last_ms).clamp(0.0, LONGEST_FRAME_MS)
    }

    /// Notes that something else is shown from now on. What was passed over before the last thing says nothing
    /// about this one.
    pub(super) fn turn(&mut self, now: Instant) {
        self.end_pass(now);
        self.passed = self.passed.filter(|_| std::mem::take(&mut self.is_since));
    }

    /// The time that was passed over before what is shown, or is being passed over after it.
    pub(super) const fn passed(&self) -> Option<Passed> {
        self.passed
    }

    /// Notes whether the run passes over a time.
    fn note(&mut self, now: Instant, stretch: Stretch) {
        if !stretch.skips {
            self.end_pass(now);
        } else if self.passed.is_none_or(|passed| passed.to.is_some())
            && stretch.until.since(now) >= WORTH_SAYING
        {
            // Several such times before one thing are told as one.
            let from = self.passed.filter(|_| self.is_since).map_or(now, |passed| passed.from);
            (self.passed, self.is_since) = (Some(Passed { from, to: None }), true);
        }
    }

    fn end_pass(&mut self, now: Instant) {
        if let Some(passed) = &mut self.passed {
            passed.to.get_or_insert(now);
        }
    }
}

impl Player {
    /// Runs on along a stretch of the automatic pace, and takes the real time that it needs from `left_ms`. Returns
    /// whether the frame, which began at `began_ms`, has time for another stretch.
    pub(super) fn run_along(
        &mut self,
        stretch: Stretch,
        left_ms: &mut f64,
        began_ms: f64,
        clock: Clock<'_>,
    ) -> bool {
        let now = self.timeline.now();
        self.paced.note(now, stretch);
        let until = self.paced.stride.take(now, stretch, left_ms);
        let arrived = self.run_until(until, BUDGET_MS, clock);
        arrived && *left_ms > 0.0 && clock() - began_ms < BUDGET_MS
    }
}
