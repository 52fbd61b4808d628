//! The automatic pace: the real time of its frames, and the idle time that it skips.

use ringside_lab::pace::{Stretch, TimeConverter};
use ringside_lab::{Duration, Instant};

use crate::state::pace::SkippedTime;

/// The longest real time that one frame may stand for, in milliseconds. After a longer frame the run does not catch up.
const LONGEST_FRAME_MS: f64 = 100.0;

/// The least virtual time whose skipping is reported.
const REPORTED_SKIP: Duration = Duration::from_ms(500);

/// The real time for which a skip is reported after its end, in milliseconds.
const REPORTED_MS: f64 = 3_000.0;

/// The progress of a run at the automatic pace.
#[derive(Debug, Default)]
pub(crate) struct AutomaticPace {
    stride: TimeConverter,
    /// The real time of the last frame, in milliseconds.
    frame_ms: Option<f64>,
    /// The beginning of the time that is being skipped.
    skipping_from: Option<Instant>,
    /// The last skip that was long enough to be reported, with the real time since its end in milliseconds.
    skipped: Option<(SkippedTime, f64)>,
}

impl AutomaticPace {
    /// Notes that time has stopped, so that the pause does not count as a frame.
    pub(crate) const fn pause(&mut self) {
        self.frame_ms = None;
        self.forget_skip();
    }

    pub(crate) const fn forget_skip(&mut self) {
        self.skipping_from = None;
        self.skipped = None;
    }

    /// Returns the real time since the last frame, in milliseconds.
    pub(crate) fn begin_frame(&mut self, now_ms: f64) -> f64 {
        let last_ms = self.frame_ms.replace(now_ms).unwrap_or(now_ms);
        let elapsed_ms = (now_ms - last_ms).clamp(0.0, LONGEST_FRAME_MS);
        self.skipped.take_if(|(_, since_ms)| {
            *since_ms += elapsed_ms;
            *since_ms > REPORTED_MS
        });
        elapsed_ms
    }

    /// Returns the time that is being skipped, or that was skipped a moment ago.
    pub(crate) fn skipped(&self, now: Instant) -> Option<SkippedTime> {
        match self.skipping_from {
            Some(from) if now.since(from) >= REPORTED_SKIP => Some(SkippedTime { from, to: None }),
            _ => self.skipped.map(|(skipped, _)| skipped),
        }
    }

    /// Returns the moment that the run reaches along a stretch, and subtracts the real time for it from `left_ms`.
    pub(crate) fn spend_real_time(
        &mut self,
        now: Instant,
        stretch: Stretch,
        left_ms: &mut f64,
    ) -> Instant {
        if stretch.is_skipping {
            self.skipping_from.get_or_insert(now);
        } else if let Some(from) = self.skipping_from.take()
            && now.since(from) >= REPORTED_SKIP
        {
            self.skipped = Some((SkippedTime { from, to: Some(now) }, 0.0));
        }
        self.stride.advance(now, stretch, left_ms)
    }
}
