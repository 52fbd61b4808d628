//! Stage, the display mode for projectors, and the second window: their switches, and the effects that follow from them.

use ringside_lab::Levels;
use ringside_lab::story::Detail;

use super::Session;
use crate::guide::ExamplePosition;
use crate::state::embedding::Embedding;
use crate::state::layout::SidePanel;
use crate::state::lecture::{LectureMode, LecturePlace};
use crate::state::offer::GuideKind;
use crate::state::stage::{Controls, DisplayMode, Stage};

/// What the user has switched on. Other modules read only the [`Stage`] that follows from it.
#[derive(Default)]
pub(super) struct StageSwitches {
    is_on: bool,
    shows_all_controls: bool,
    has_second_window: bool,
}

impl Session {
    /// Returns the effects of Stage outside a lecture, or wherever it does not matter whether the controls rest.
    pub(crate) fn stage(&self) -> Stage {
        self.stage_while(self.is_guide_presented())
    }

    /// Returns the effects of Stage. Its controls rest if something `is_presented`.
    pub(crate) fn stage_while(&self, is_presented: bool) -> Stage {
        let StageSwitches { is_on, shows_all_controls, has_second_window } = self.stage_switches;
        let mode = match self.embedding() {
            Some(Embedding::Interactive | Embedding::ReadOnly) => DisplayMode::Embedded,
            None if !is_on || self.is_making_handout() => DisplayMode::Window,
            None | Some(Embedding::SecondWindow) => DisplayMode::Stage,
        };
        let projects_controls = self.guide.lesson().is_some() || self.guide.is_in_puzzle();
        let has_example_editor = !self.guide.example().is_none_or(ExamplePosition::is_presenting);
        let has_outline =
            self.lecture.as_ref().is_some_and(|lecture| lecture.mode == LectureMode::Editing);
        let needs_room = projects_controls || has_example_editor || has_outline;
        let is_read = self.lecture.as_ref().is_some_and(LecturePlace::is_from_link)
            && !self.is_making_handout();
        let is_previewed = has_outline
            && mode == DisplayMode::Window
            && !(projects_controls || has_example_editor || self.environment.is_window_small);
        let controls = match mode {
            DisplayMode::Window if is_read && !needs_room && !shows_all_controls => {
                Controls::Reader
            }
            DisplayMode::Window | DisplayMode::Embedded => Controls::Ordinary,
            DisplayMode::Stage if needs_room || self.environment.is_window_small => {
                Controls::Ordinary
            }
            DisplayMode::Stage if shows_all_controls => Controls::All,
            DisplayMode::Stage if is_presented => Controls::RestingBar,
            DisplayMode::Stage => Controls::Bar,
        };
        Stage {
            mode,
            controls,
            is_projected: mode == DisplayMode::Stage || has_second_window,
            is_previewed,
            has_second_window,
            projects_controls,
            has_quorum_panel: matches!(controls, Controls::Ordinary | Controls::All)
                && self.embedding().is_none()
                && !is_previewed
                && !(self.is_making_handout() || has_example_editor || self.guide.shows_figure()),
        }
    }

    /// Enters or leaves Stage. It begins with its bar.
    pub(crate) const fn set_stage(&mut self, is_on: bool) {
        self.stage_switches.is_on = is_on;
        self.close_all_controls();
    }

    pub(super) const fn set_second_window(&mut self, is_open: bool) {
        self.stage_switches.has_second_window = is_open;
    }

    /// Opens "All controls" on Stage or for a lecture's reader, which also has the script of a presented example.
    pub(super) fn open_all_controls(&mut self) {
        self.stage_switches.shows_all_controls = true;
        if self.layout.panel.is_none()
            && self.guide.example().is_some_and(ExamplePosition::is_presenting)
            && !self.guide.shows_figure()
        {
            self.show_panel(Some(SidePanel::Script));
        }
    }

    pub(crate) const fn close_all_controls(&mut self) {
        self.stage_switches.shows_all_controls = false;
    }

    /// Whether the ring shows the worst case in place of the panel "Overlap of R and W".
    pub(crate) fn is_overlap_on_ring(&self) -> bool {
        self.layout.panel == Some(SidePanel::Overlap)
            && self.layout.shows_one_key()
            && (self.stage().has_wide_picture() || self.is_making_handout())
            && !self.lab().workload().on
            && self.lab().cluster().levels() == Levels::default()
            && self.selection.shown_key().is_some()
            && !self.hides_quorums()
            && !self.guide.hides_answers()
            && self.guide.example().is_none_or(|example| example.hidden_requests().is_empty())
    }

    /// Whether a step leaves the areas of the quorums out.
    pub(super) fn hides_quorums(&self) -> bool {
        [Detail::Walk, Detail::Votes, Detail::Quorums]
            .into_iter()
            .any(|detail| self.selection.hides(detail))
    }

    /// Whether a story, the ten-minute tour or an example leads, and not a detour from it.
    fn is_guide_presented(&self) -> bool {
        self.guide.left_guide().is_none()
            && match self.leading_mode() {
                Some(GuideKind::Story | GuideKind::Example) => true,
                Some(GuideKind::Tour) => self.guide.tour_part().is_some(),
                Some(GuideKind::Opening | GuideKind::Lesson) | None => false,
            }
    }
}
