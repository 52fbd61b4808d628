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

    /// Lets the opening wait until a new caption with this many words has been read.
    pub(crate) fn allow_reading(&mut self, word_count: usize) {
        if let State::Opening(opening) = &mut self.state {
            opening.allow_reading(word_count);
        }
    }

    /// Whether the opening stands at an answer, and the user has changed nothing since.
    pub(super) fn is_answered(&self, timeline: &Timeline) -> bool {
        let quorum = timeline.lab().cluster().quorum();
        matches!(self.state, State::Opening(opening) if opening.is_answered(quorum))
            && !timeline.is_in_the_past()
    }

    /// Whether the opening has yet to reach the answer of its first read.
    pub(crate) fn is_before_first_answer(&self, timeline: &Timeline) -> bool {
        matches!(
            self.opening_stage(timeline),
            Some(
                OpeningStage::Introduction
                    | OpeningStage::Key
                    | OpeningStage::BeforeFirstRound
                    | OpeningStage::FirstRound
            )
        )
    }
}
