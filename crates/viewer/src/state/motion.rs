//! The explanations that move. Each shows a step that takes no virtual time, and ends in the still picture.

use ringside_lab::NodeId;

/// What a picture explains by its motion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Motion {
    /// The selected key flies to its hash, and the walk counts its replicas.
    NewKey,
    /// The walk counts the replicas of a key that is in its place already.
    Walk,
    /// N has changed, so the walk goes on or back from these replicas.
    WalkFrom(Vec<NodeId>),
}

impl Motion {
    /// Returns the real time that it takes at the default speed, in milliseconds.
    pub const fn duration_ms(&self) -> f64 {
        match self {
            Self::NewKey => 3_000.0,
            Self::Walk | Self::WalkFrom(_) => 2_000.0,
        }
    }
}
