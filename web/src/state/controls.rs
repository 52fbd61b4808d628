//! The extent of the page: a small stage for a first visit, the whole page, or a stage for a room.

use crate::state::State;
use crate::state::embedding::Embedding;
use crate::state::lesson::LessonPlace;
use crate::state::story::{Phase, StoryAction, StoryState};

/// The controls that the user wants to have on the page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Controls {
    /// The ring, one request form, the selected operation and the clock; more as it is needed.
    #[default]
    Few,
    /// The whole page.
    All,
}

impl Controls {
    /// The name that the browser stores.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Few => "few",
            Self::All => "all",
        }
    }

    /// Finds the extent of a name.
    pub(crate) fn find(name: &str) -> Option<Self> {
        [Self::Few, Self::All].into_iter().find(|controls| controls.name() == name)
    }
}

/// The layout of the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Layout {
    /// The small stage of a first visit.
    Small,
    /// All controls.
    Whole,
    /// Stage mode: large letters for a room.
    Stage,
    /// A part of another page.
    Embedded,
}

impl Layout {
    /// The name that the stylesheets use.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Small => "small",
            Self::Whole => "whole",
            Self::Stage => "stage",
            Self::Embedded => "embedded",
        }
    }
}

impl State {
    /// Whether a lesson fills the page.
    pub(crate) fn is_taught(&self) -> bool {
        self.lesson.as_ref().is_some_and(LessonPlace::fills_page)
    }

    /// Returns the layout of the page.
    pub(crate) fn layout(&self) -> Layout {
        match self.controls {
            _ if self.embedding == Some(Embedding::Screen) => Layout::Stage,
            _ if self.embedding.is_some() => Layout::Embedded,
            _ if self.is_staged => Layout::Stage,
            _ if self.is_taught() => Layout::Small,
            Controls::Few => Layout::Small,
            Controls::All => Layout::Whole,
        }
    }

    /// Whether the small stage has the controls of quorums and faults: the user has seen a story to its end, or has
    /// done something of the checklist.
    pub(crate) fn has_more_controls(&self) -> bool {
        let is_told = self.story.as_ref().is_some_and(|story| story.phase != Phase::Over);
        !is_told && (self.checklist.has_seen_story || self.checklist.count() > 0)
    }

    /// Notes that a story has been seen: it is over, or was closed after a step.
    pub(super) fn note_story(&mut self, action: &StoryAction) {
        let has_begun = self.story.as_ref().and_then(StoryState::step).is_some();
        if has_begun && matches!(action, StoryAction::End | StoryAction::Close) {
            self.checklist.has_seen_story = true;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_name_is_found_again_and_any_other_is_ignored() {
        for controls in [Controls::Few, Controls::All] {
            assert_eq!(Controls::find(controls.name()), Some(controls));
        }
        assert_eq!(Controls::find("85"), None);
    }
}
