//! The pace: whether the simulation keeps up with a fixed speed, and what the automatic pace skips.

use ringside_lab::{Duration, Instant};

/// Whether the run keeps up with the chosen speed.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Pace {
    /// The run keeps up.
    #[default]
    Full,
    /// The run is slower: the ratio of virtual to real time that it reaches.
    Behind(f64),
}

/// A time that the automatic pace passes over, because nothing moves or is worth following.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SkippedTime {
    /// Its beginning.
    pub from: Instant,
    /// Its end, or `None` while it is being passed over.
    pub to: Option<Instant>,
}

impl SkippedTime {
    /// Returns the length of the time that was passed over up to `now`.
    pub fn length(self, now: Instant) -> Duration {
        self.to.unwrap_or(now).since(self.from)
    }
}
