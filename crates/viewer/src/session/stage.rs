//! Stage, the display mode for projectors: whether it has its bar, and when its controls may rest.

use ringside_lab::Levels;
use ringside_lab::story::RingDetail;

use super::Session;
use crate::guide::ExamplePosition;
use crate::state::layout::{DisplayMode, SidePanel};
use crate::state::lecture::LectureMode;
use crate::state::offer::GuideKind;

impl Session {
    /// Enters or leaves Stage. It begins with its bar.
    pub(crate) const fn set_stage(&mut self, is_on: bool) {
        self.layout.is_stage_on = is_on;
        self.layout.shows_all_controls = false;
    }

    /// Opens or closes "All controls", which also has the script of a presented example.
    pub(super) fn show_all_controls(&mut self, are_shown: bool) {
        self.layout.shows_all_controls = are_shown;
        if are_shown
            && self.layout.panel.is_none()
            && self.guide.example().is_some_and(ExamplePosition::is_presenting)
            && !self.guide.shows_figure()
        {
            self.show_panel(Some(SidePanel::Script));
        }
    }

    /// Whether Stage could show the picture with only its bar. A lesson, a puzzle, an incident and an editor need their
    /// own controls.
    pub(crate) fn suits_stage_bar(&self) -> bool {
        self.presentation() == DisplayMode::Stage
            && !self.environment.is_window_small
            && self.guide.lesson().is_none()
            && !self.guide.is_in_puzzle()
            && self.guide.example().is_none_or(ExamplePosition::is_presenting)
            && self.lecture.as_ref().is_none_or(|lecture| lecture.mode != LectureMode::Editing)
    }

    /// Whether a class sees the picture, on Stage or in a second window.
    pub(crate) fn is_projected(&self) -> bool {
        self.presentation() == DisplayMode::Stage || self.has_second_window
    }

    pub(crate) fn has_stage_bar(&self) -> bool {
        self.suits_stage_bar() && !self.layout.shows_all_controls
    }

    /// Whether the ring shows the worst case in place of the panel "Overlap of R and W".
    pub(crate) fn is_overlap_on_ring(&self) -> bool {
        self.layout.panel == Some(SidePanel::Overlap)
            && self.layout.shows_one_key()
            && (self.has_stage_bar() || self.is_making_handout())
            && !self.lab().workload().on
            && self.lab().cluster().levels() == Levels::default()
            && self.selection.shown_key().is_some()
            && !self.hides_quorums()
            && !self.guide.hides_answers()
            && self.guide.example().is_none_or(|example| example.hidden_requests().is_empty())
    }

    /// Whether a step leaves the areas of the quorums out.
    pub(super) fn hides_quorums(&self) -> bool {
        self.selection.hides(RingDetail::Walk) || self.selection.hides(RingDetail::Votes)
    }

    /// Whether a story, the ten-minute tour or an example leads, and not a detour from it.
    pub(crate) fn is_guide_presented(&self) -> bool {
        self.guide.left_guide().is_none()
            && match self.leading_mode() {
                Some(GuideKind::Story | GuideKind::Example) => true,
                Some(GuideKind::Tour) => self.guide.tour_part().is_some(),
                Some(GuideKind::Opening | GuideKind::Lesson) | None => false,
            }
    }
}
