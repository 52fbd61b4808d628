//! When a [`Motion`] begins and ends. It issues no command, and any action of the user ends it.

use ringside_lab::Command;

use super::Session;
use crate::part::Part;
use crate::state::motion::Motion;

/// The most time that one frame adds to a motion, in milliseconds. A hidden tab gets no frames.
const MAX_FRAME_MS: f64 = 100.0;

pub(super) struct PlayingMotion {
    motion: Motion,
    elapsed_ms: f64,
    last_frame_ms: Option<f64>,
}

impl Session {
    pub(crate) fn motion(&self) -> Option<&Motion> {
        self.motion.as_ref().map(|playing| &playing.motion)
    }

    /// Returns how far the motion has come, in milliseconds at the default speed.
    pub(crate) fn motion_elapsed_ms(&self) -> Option<f64> {
        self.motion.as_ref().map(|playing| playing.elapsed_ms)
    }

    /// Plays a motion of the ring, unless its end has to appear at once.
    pub(super) fn begin_ring_motion(&mut self, motion: Motion) {
        let can_be_watched = self.layout.shows_ring()
            && self.selection.shown_key().is_some()
            && self.parts.is_installed(Part::RingMotion)
            && !self.environment.reduced_motion
            && !self.is_too_fast_to_watch();
        self.motion = can_be_watched.then_some(PlayingMotion {
            motion,
            elapsed_ms: 0.0,
            last_frame_ms: None,
        });
    }

    /// Returns the motion that explains a command which is about to be executed.
    pub(super) fn motion_of(&self, command: &Command) -> Option<Motion> {
        let cluster = self.lab().cluster();
        let is_other_n = matches!(command, Command::Quorum { n, .. } if *n != cluster.quorum().n());
        let key = self.selection.shown_key().filter(|_| is_other_n)?;
        Some(Motion::WalkFrom(cluster.preference_list(&self.lab().key(key)).to_vec()))
    }

    pub(crate) fn end_motion(&mut self) {
        self.is_view_model_outdated |= self.motion.take().is_some();
    }

    /// Advances the motion to the animation frame at `now_ms`.
    pub(crate) fn advance_motion(&mut self, now_ms: f64) {
        let tempo = if self.speed.is_automatic { self.speed.tempo.factor() } else { 1.0 };
        let Some(playing) = &mut self.motion else { return };
        let last_frame_ms = playing.last_frame_ms.replace(now_ms).unwrap_or(now_ms);
        playing.elapsed_ms += (now_ms - last_frame_ms).clamp(0.0, MAX_FRAME_MS) * tempo;
        if playing.elapsed_ms >= playing.motion.duration_ms() || self.environment.reduced_motion {
            self.end_motion();
        }
    }

    /// Whether the run's time waits for the motion. It does only in free play without traffic.
    pub(super) fn does_time_wait_for_motion(&self) -> bool {
        self.motion.is_some()
            && !self.lab().workload().on
            && self.guide.time_limit().is_none()
            && self.guide.pacer(&self.run.timeline).is_none()
    }
}
