//! The explanations that move. Each shows a step that takes no virtual time, and ends in the still picture.

use ringside_lab::{Dot, NodeId, RequestId};

/// The most time that one frame adds to a motion, in milliseconds. A hidden tab gets no frames.
const MAX_FRAME_MS: f64 = 100.0;

/// What a picture explains by its motion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Motion {
    /// The selected key flies to its hash, and the walk counts its replicas.
    NewKey,
    /// The walk counts the replicas of a key that is in its place already.
    Walk,
    /// N has changed, so the walk goes on or back from these replicas.
    WalkFrom(Vec<NodeId>),
    /// After a join, a leave or a removal, the arcs of the new replicas grow.
    Takeover,
    /// A node's vote goes from the coordinator into its slot.
    Vote(RequestId, NodeId),
    /// The last vote that a request needs lands, and lights the line at R or W.
    Quorum(RequestId),
    /// A version leaves its parents with their clock, and its coordinator stamps it.
    Birth(Dot),
    /// The clocks or the timestamps of concurrent versions are compared.
    Comparison,
    /// The hashes of a node's Merkle tree change from a leaf up to the root.
    Ripple(NodeId),
}

impl Motion {
    /// Returns the real time that it takes at the default speed, in milliseconds.
    pub const fn duration_ms(&self) -> f64 {
        match self {
            Self::NewKey => 3_000.0,
            Self::Birth(_) | Self::Comparison => 2_600.0,
            Self::Walk | Self::WalkFrom(_) | Self::Takeover => 2_000.0,
            Self::Quorum(_) | Self::Ripple(_) => 1_400.0,
            Self::Vote(..) => 400.0,
        }
    }

    /// Returns how long the run's time may wait for it, in milliseconds.
    const fn hold_ms(&self) -> f64 {
        match self {
            Self::Vote(..) | Self::Ripple(_) => 0.0,
            Self::Quorum(_) => 450.0,
            // The news of the change has to spread before any key is streamed.
            Self::Takeover => 1_000.0,
            _ => self.duration_ms(),
        }
    }
}

/// The motions that play or wait for their turn. They share one clock, so a new motion does not disturb the others.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Motions {
    /// Each motion with its start on that clock.
    playing: Vec<(Motion, f64)>,
    elapsed_ms: f64,
    last_frame_ms: Option<f64>,
}

impl Motions {
    pub const fn is_empty(&self) -> bool {
        self.playing.is_empty()
    }

    /// Lists the motions, each with its start in milliseconds.
    pub fn list(&self) -> &[(Motion, f64)] {
        &self.playing
    }

    pub(crate) fn start_of(&self, motion: &Motion) -> Option<f64> {
        self.playing.iter().find(|(other, _)| other == motion).map(|(_, start_ms)| *start_ms)
    }

    /// Returns the time at which the picture is still again.
    pub fn end_ms(&self) -> f64 {
        let ends = self.playing.iter().map(|(motion, start_ms)| start_ms + motion.duration_ms());
        ends.fold(self.elapsed_ms, f64::max)
    }

    pub(crate) fn elapsed_ms(&self) -> Option<f64> {
        (!self.is_empty()).then_some(self.elapsed_ms)
    }

    /// Begins a motion now. If it plays already, it begins again.
    pub(crate) fn begin(&mut self, motion: Motion) {
        self.playing.retain(|(other, _)| *other != motion);
        self.playing.push((motion, self.elapsed_ms));
    }

    /// Lets a motion begin once all others have ended.
    pub(crate) fn queue(&mut self, motion: Motion) {
        self.playing.push((motion, self.end_ms()));
    }

    /// Advances to the animation frame at `now_ms`. Returns whether a motion has ended.
    pub(crate) fn advance(&mut self, now_ms: f64, tempo: f64) -> bool {
        let last_frame_ms = self.last_frame_ms.replace(now_ms).unwrap_or(now_ms);
        self.elapsed_ms += (now_ms - last_frame_ms).clamp(0.0, MAX_FRAME_MS) * tempo;
        let count = self.playing.len();
        self.playing.retain(|(motion, start_ms)| self.elapsed_ms < start_ms + motion.duration_ms());
        if self.is_empty() {
            *self = Self::default();
        }
        self.playing.len() < count
    }

    /// Returns a motion for which the run's time may wait now.
    pub(crate) fn awaited(&self) -> Option<&Motion> {
        let mut playing = self.playing.iter();
        let awaited =
            playing.find(|(motion, start_ms)| self.elapsed_ms < start_ms + motion.hold_ms());
        awaited.map(|(motion, _)| motion)
    }
}
