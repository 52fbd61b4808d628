//! The opening: the scripted write and read of a first visit.

use ringside_lab::story::opening::{Opening, OpeningStage};
use ringside_lab::timeline::Timeline;

use super::{Guide, State};

impl Guide {
    /// Begins the opening. The run must be that of a first visit.
    pub(crate) fn begin_opening(&mut self) {
        self.state = State::Opening(Opening::default());
    }

    /// Whether the opening has begun, and the user has not taken over.
    pub(crate) const fn has_opening(&self) -> bool {
        matches!(self.state, State::Opening(_))
    }

    /// Returns the stage of the opening, or `None` if the user has taken over or has stepped back.
    pub(crate) fn opening_stage(&self, timeline: &Timeline) -> Option<OpeningStage> {
        match &self.state {
            State::Opening(opening) if !timeline.is_in_the_past() => Some(opening.stage()),
            _ => None,
        }
    }

    /// Whether the opening has yet to reach the answer of its first read.
    pub(crate) fn is_before_first_answer(&self, timeline: &Timeline) -> bool {
        matches!(
            self.opening_stage(timeline),
            Some(
                OpeningStage::Introduction
                    | OpeningStage::BeforeFirstRound
                    | OpeningStage::FirstRound
            )
        )
    }
}
