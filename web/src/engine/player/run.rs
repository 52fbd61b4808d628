//! The run that the player shows: its exchange for another one, and the repetition of a link's run.

use ringside_lab::timeline::Timeline;
use ringside_lab::{Instant, Lab};

use super::follow::Following;
use super::forks::Forks;
use super::lens_run::Change;
use super::{Clock, FIRST_REPEAT_MS, Player};
use crate::state::Origin;
use crate::state::view_params::Position;

/// A run with its forks, as the player shows it or has left it.
pub(in crate::engine) struct Run {
    timeline: Timeline,
    forks: Forks,
    origin: Origin,
    goal: Option<Instant>,
    position: Option<Position>,
}

impl Run {
    /// Takes a run that was just opened.
    pub(in crate::engine) fn new(lab: Lab, origin: Origin) -> Self {
        let timeline = Timeline::new(lab);
        Self { timeline, forks: Forks::new(), origin, goal: None, position: None }
    }
}

impl Player {
    /// Shows another run; returns the present one as it is.
    pub(in crate::engine) fn exchange(&mut self, run: Run) -> Run {
        self.end_measuring();
        self.opening = None;
        let left = Run {
            timeline: std::mem::replace(&mut self.timeline, run.timeline),
            forks: std::mem::replace(&mut self.runs, run.forks),
            origin: std::mem::replace(&mut self.origin, run.origin),
            goal: std::mem::replace(&mut self.goal, run.goal),
            position: std::mem::replace(&mut self.position, run.position),
        };
        self.close_story();
        self.restart(Change::Run);
        self.following = Following::default();
        self.request.focus.operation = None;
        left
    }

    /// Begins to repeat a link's run up to its moment, and to return from there to a position.
    pub(in crate::engine) fn repeat_until(
        &mut self,
        moment: Instant,
        position: Option<Position>,
        clock: Clock<'_>,
    ) {
        (self.goal, self.position) = (Some(moment), position);
        self.repeat(FIRST_REPEAT_MS, clock);
    }

    /// Continues to repeat a link's run.
    pub(super) fn repeat(&mut self, budget_ms: f64, clock: Clock<'_>) {
        let Some(goal) = self.goal else { return };
        if self.run_until(goal, budget_ms, clock) {
            self.goal = None;
            if let Some(Position { at, written }) = self.position.take() {
                self.timeline.restore(at, written);
            }
        }
    }

    /// Stops repeating a link's run, since the user acts on it.
    pub(in crate::engine) fn leave_off(&mut self) {
        (self.goal, self.position) = (None, None);
    }

    /// Whether the run is on its way to the moment that is to be shown.
    pub(in crate::engine) const fn is_between(&self) -> bool {
        self.seek.is_some() || self.goal.is_some()
    }
}
