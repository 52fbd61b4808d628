//! The automatic pace: the real time of its frames, and the idle time that it skips.

use ringside_lab::pace::{Stretch, Stride};
use ringside_lab::{Duration, Instant};

use crate::state::pace::Passed;

/// The longest real time that one frame may stand for, in milliseconds. After a longer frame the run does not catch up.
const LONGEST_FRAME_MS: f64 = 100.0;

/// The least virtual time whose skipping is reported.
const REPORTED_SKIP: Duration = Duration::from_ms(500);

/// The progress of a run at the automatic pace.
#[derive(Debug, Default)]
pub(crate) struct AutomaticPace {
    stride: Stride,
    /// The real time of the last frame, in milliseconds.
    frame_ms: Option<f64>,
    /// The virtual time that was skipped last.
    skipped: Option<Passed>,
    /// Whether that time was skipped after the selection last changed.
    is_skip_recent: bool,
}

impl AutomaticPace {
    /// Notes that time has stopped, so that the pause does not count as a frame.
    pub(crate) const fn pause(&mut self) {
        self.frame_ms = None;
    }

    /// Returns the real time since the last frame, in milliseconds.
    pub(crate) fn frame(&mut self, now_ms: f64) -> f64 {
        let last_ms = self.frame_ms.replace(now_ms).unwrap_or(now_ms);
        (now_ms - last_ms).clamp(0.0, LONGEST_FRAME_MS)
    }

    /// Notes that the selection changes. Time that was skipped before the previous selection is no longer reported.
    pub(crate) fn note_selection(&mut self, now: Instant) {
        self.end_skip(now);
        if !self.is_skip_recent {
            self.skipped = None;
        }
        self.is_skip_recent = false;
    }

    /// The time that was skipped before the selected operation, or that is being skipped after it.
    pub(crate) const fn skipped(&self) -> Option<Passed> {
        self.skipped
    }

    /// Returns the moment that the run reaches along a stretch, and subtracts the real time for it from `left_ms`.
    pub(crate) fn take(&mut self, now: Instant, stretch: Stretch, left_ms: &mut f64) -> Instant {
        let is_skipping = self.skipped.is_some_and(|skipped| skipped.to.is_none());
        if !stretch.skips {
            self.end_skip(now);
        } else if !is_skipping && stretch.until.since(now) >= REPORTED_SKIP {
            // Several skips before one operation are reported as one.
            let from = match self.skipped {
                Some(skipped) if self.is_skip_recent => skipped.from,
                _ => now,
            };
            self.skipped = Some(Passed { from, to: None });
            self.is_skip_recent = true;
        }
        self.stride.take(now, stretch, left_ms)
    }

    fn end_skip(&mut self, now: Instant) {
        if let Some(skipped) = &mut self.skipped {
            skipped.to.get_or_insert(now);
        }
    }
}
