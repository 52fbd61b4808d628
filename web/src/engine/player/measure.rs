//! A measurement: the run as fast as it goes, for a number of reads or to the end of a challenge.

use ringside_lab::scenario::Load;
use ringside_lab::{Command, Duration};

use super::{Clock, Player, REPEAT_BUDGET_MS, SLICE_EVENTS};

/// The number of reads of a measurement.
const READS: u64 = 1_000;

/// A measurement that is under way.
#[derive(Debug)]
pub(super) struct Measurement {
    /// The number of reads that have ended when it is over.
    reads: u64,
    /// The load to return to, if the measurement has changed it.
    load: Option<Load>,
}

impl Player {
    /// Begins a measurement at the furthest moment of the run, and switches on a load with reads if there is none.
    pub(in crate::engine) fn begin_measuring(&mut self) {
        self.timeline.seek(self.timeline.furthest());
        let before = self.timeline.lab().load().clone();
        let load = (self.end.is_none() && !reads(&before)).then_some(before);
        if let Some(before) = &load {
            let own = Load { on: true, ..before.clone() };
            let load = if reads(&own) { own } else { Load { on: true, ..Load::default() } };
            let _ = self.command(Command::Load(load));
        }
        self.opening = None;
        self.set_playing(true);
        self.measurement =
            Some(Measurement { reads: self.timeline.lab().reads_ended() + READS, load });
    }

    /// Measures for one frame.
    pub(super) fn measure(&mut self, clock: Clock<'_>) {
        if let Some(end) = self.end {
            self.run_until(end, REPEAT_BUDGET_MS, clock);
            return;
        }
        let (began_ms, goal) = (clock(), self.measurement.as_ref().map_or(0, |it| it.reads));
        while clock() - began_ms < REPEAT_BUDGET_MS {
            let lab = self.timeline.lab();
            let left = goal.saturating_sub(lab.reads_ended());
            if left == 0 || !reads(lab.load()) {
                return self.stop_by_itself();
            }
            // Each read writes an entry at least, so that this is never too far.
            self.timeline.advance(lab.now() + Duration::from_secs(1), left.min(SLICE_EVENTS));
        }
    }

    /// Ends the measurement, if one is under way, and returns to the load before it.
    pub(super) fn end_measuring(&mut self) {
        if let Some(load) = self.measurement.take().and_then(|it| it.load) {
            let _ = self.command(Command::Load(load));
        }
    }
}

fn reads(load: &Load) -> bool {
    load.on && load.rate > 0.0 && load.read_share > 0.0
}
