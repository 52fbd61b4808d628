//! The readings that only panels show.

use std::rc::Rc;

use ringside_lab::frame::LogLine;
use ringside_lab::promises::InvariantStatus;
use ringside_lab::slo::Board;

use super::Player;
use crate::parts::table;
use crate::state::layout::SidePanel;
use crate::state::lens::Lens;
use crate::state::staleness::KeyVerdict;

/// Log lines in a snapshot while time runs: those in view, since each is rendered.
const LOG_LINES_MOVING: usize = 20;

/// Log lines in a snapshot while time stands still.
const LOG_LINES_STILL: usize = 240;

/// The readings at one moment. The default ones stand for what nothing shows.
#[derive(Debug, Default)]
pub(crate) struct Readings {
    /// The last lines of the event log, oldest first.
    pub(super) log: Rc<Vec<LogLine>>,
    /// The objectives and their states.
    pub(super) board: Rc<Board>,
    /// The checkers' verdict on the selected key.
    pub(super) verdict: KeyVerdict,
    /// The invariants, and what the run has shown of them.
    pub(super) invariants: Option<Rc<Vec<InvariantStatus>>>,
}

table! {
    /// Takes the readings of a player at a time of the browser's clock, in milliseconds.
    CONTROL_READINGS in controls: fn(&mut Player, f64) -> Readings = Player::read
}

impl Player {
    /// Takes the readings at `now_ms` of the browser's clock.
    fn read(&mut self, now_ms: f64) -> Readings {
        // In a pause all of them count: a screen reader hears the log, and a verdict can mark an answer.
        if self.playing && self.request.panel.is_none() && self.request.lens != Lens::Staleness {
            return Readings::default();
        }
        let verdict = self.instruments.judge(&mut self.timeline, now_ms);
        let lines = if self.playing { LOG_LINES_MOVING } else { LOG_LINES_STILL };
        Readings {
            log: Rc::new(self.timeline.log(lines)),
            board: self.instruments.board(self.timeline.lab()),
            invariants: (self.request.panel == Some(SidePanel::Promises))
                .then(|| Rc::new(self.timeline.lab().invariants(verdict.latest()))),
            verdict,
        }
    }

    /// Lists the lines of the log up to one of them, as many as are shown while time stands still.
    pub(in crate::engine) fn log_up_to(&self, number: u64) -> Rc<Vec<LogLine>> {
        let mut lines = self.timeline.log(2 * LOG_LINES_STILL);
        lines.retain(|line| line.number <= number);
        let surplus = lines.len().saturating_sub(LOG_LINES_STILL);
        lines.drain(..surplus);
        Rc::new(lines)
    }

    /// Returns in how many milliseconds a verdict on the selected key is due, while time stands still and
    /// nothing else would bring it.
    pub(in crate::engine) fn verdict_due(&self, now_ms: f64) -> Option<f64> {
        if self.is_moving() || CONTROL_READINGS.get().is_none() {
            None
        } else {
            self.instruments.verdict_due(self.timeline.lab(), now_ms)
        }
    }
}
