//! The layout of the page, and the panel beside the picture.

use ringside_language::text;

use super::State;
use ringside_viewer::state::disclosures::Disclosure;
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::lesson::LessonPlace;
use ringside_viewer::state::time::TimeAction;

/// The place for which the one view is laid out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Layout {
    /// A window of its own.
    Window,
    /// Stage mode: large letters for a room.
    Stage,
    /// A part of another page.
    Embedded,
}

impl Layout {
    /// The name that the stylesheets use.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Window => "window",
            Self::Stage => "stage",
            Self::Embedded => "embedded",
        }
    }
}

/// The contents of the panel, which is the one place for all that needs words or settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SidePanel {
    Request,
    Operation,
    Promises,
    Objectives,
    Log,
    Faults,
    Load,
    Network,
    Mechanisms,
    Time,
    Run,
    Checklist,
}

impl SidePanel {
    /// The name of the panel, and of the button that opens it.
    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::Request => text!("Another value or key"),
            Self::Operation => text!("Votes"),
            Self::Promises => text!("Promises"),
            Self::Objectives => text!("Objectives and alerts"),
            Self::Log => text!("Log"),
            Self::Faults => text!("Nodes and links"),
            Self::Load => text!("Load"),
            Self::Network => text!("Network"),
            Self::Mechanisms => text!("Mechanisms"),
            Self::Time => text!("Speed and steps"),
            Self::Run => text!("This run"),
            Self::Checklist => text!("To try"),
        }
    }
}

impl State {
    /// Whether a lesson leads through the page.
    pub(crate) fn is_taught(&self) -> bool {
        self.lesson.as_ref().is_some_and(LessonPlace::fills_page)
    }

    /// Returns the layout of the page.
    pub(crate) const fn layout(&self) -> Layout {
        match self.embedding {
            Some(Embedding::Acting | Embedding::ReadOnly) => Layout::Embedded,
            None if !self.is_staged => Layout::Window,
            None | Some(Embedding::Screen) => Layout::Stage,
        }
    }

    /// Opens a panel in the place of the one that is open, or closes it.
    pub(super) fn show_panel(&mut self, panel: Option<SidePanel>) {
        if panel != Some(SidePanel::Operation) && self.time.why.is_some() {
            self.time.apply(TimeAction::Explain(None));
        }
        // That the mechanisms are open outlives the visit.
        if self.disclosures.is_open(Disclosure::Mechanisms)
            != (panel == Some(SidePanel::Mechanisms))
        {
            self.disclosures = self.disclosures.toggled(Disclosure::Mechanisms);
        }
        (self.panel, self.node_menu) = (panel, None);
    }
}
