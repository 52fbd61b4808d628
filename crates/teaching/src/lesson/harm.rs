//! What the clients of a run suffer, in all and second by second.

use ringside_lab::scenario::Event;
use ringside_lab::{Interest, Lab, ScenarioError};
use ringside_store::{Duration, Instant};

use super::Challenge;

/// What the clients of a run have suffered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Harm {
    /// The requests that have failed.
    pub failed: u64,
    /// The reads that were stale.
    pub stale: u64,
    /// The acknowledged writes that are lost.
    pub lost: u64,
    /// The reads that were answered too late for their SLO.
    pub slow: u64,
}

impl Harm {
    /// Counts the harm of a run so far.
    pub fn of(lab: &Lab) -> Self {
        let measured = lab.measured();
        Self {
            failed: measured.quorums.failed_reads + measured.quorums.failed_writes,
            stale: measured.staleness.stale,
            lost: measured.convergence_ms.lost,
            slow: lab.slow_reads(),
        }
    }

    /// Returns the sum of all kinds.
    pub const fn total(self) -> u64 {
        self.failed + self.stale + self.lost + self.slow
    }
}

/// A replay of a challenge that samples its harm. It advances in slices, so that the app stays responsive.
#[derive(Debug)]
pub struct HarmReplay {
    lab: Lab,
    length: Duration,
    /// The harm so far at each second, from zero.
    pub seconds: Vec<Harm>,
}

impl HarmReplay {
    /// Replays a run that is still at time zero.
    pub fn new(lab: Lab, challenge: &Challenge) -> Self {
        Self {
            lab: lab.for_interest(Interest::Operations),
            length: challenge.ends_at,
            seconds: Vec::new(),
        }
    }

    /// Replays a challenge with the commands of a fix.
    ///
    /// # Errors
    ///
    /// Names the field of the scenario or the command that is invalid.
    pub fn of_fix(challenge: &Challenge, fix: &[Event]) -> Result<Self, ScenarioError> {
        let mut scenario = challenge.scenario()?;
        scenario.events.extend_from_slice(fix);
        Ok(Self::new(Lab::open(scenario)?, challenge))
    }

    /// Continues for a second, or for about `max_entries` journal entries. Returns whether the replay is over.
    pub fn advance(&mut self, max_entries: u64) -> bool {
        let second = self.seconds.len() as u64;
        if second > self.length.as_us().div_ceil(1_000_000) {
            return true;
        }
        if self
            .lab
            .advance(Instant::ZERO + Duration::from_secs(second).min(self.length), max_entries)
        {
            self.seconds.push(Harm::of(&self.lab));
        }
        false
    }
}
