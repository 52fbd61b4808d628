//! What Stage, the display mode for projectors, and the second window do to the screen.

/// The effects of Stage and the second window. The session computes them, and the views only read them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each names an effect of its own")]
pub struct Stage {
    /// The kind of display that the app is laid out for.
    pub mode: DisplayMode,
    /// Where the controls and the tools of a view go.
    pub controls: Controls,
    /// Whether a class sees the picture, on Stage or in a second window. A review then has pages, and a lesson counts hands.
    pub is_projected: bool,
    /// Whether the outline of a lecture is open, and so the picture is laid out as Stage will show it, scaled down.
    pub is_previewed: bool,
    /// Whether the screen is copied to a second window.
    pub has_second_window: bool,
    /// Whether a projector shows the whole screen, and not only the picture: a lesson, an incident or a puzzle.
    pub projects_controls: bool,
    /// Whether the class sees the side column's card of N, R and W. Otherwise the ring states the rule itself.
    pub has_quorum_panel: bool,
}

/// The kind of display that the app is laid out for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DisplayMode {
    /// An ordinary browser window.
    Window,
    /// Stage: large text for a projector.
    Stage,
    /// An iframe in another web page.
    Embedded,
}

/// Where the controls are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Controls {
    /// In the side column, the tabs and the timeline.
    Ordinary,
    /// Like `Ordinary`, until the user closes "All controls" on Stage.
    All,
    /// In one bar under the picture, which has the whole width. A view's tools stand beside the offers.
    Bar,
    /// Like `Bar`, but something is being presented, so the controls rest until the user reaches for them.
    RestingBar,
    /// Nowhere, until the reader of a lecture's link asks for them. One bar leads through the lecture.
    Reader,
}

impl Stage {
    pub const fn is_on(self) -> bool {
        matches!(self.mode, DisplayMode::Stage)
    }

    /// Whether the screen has the side column's controls, the tabs and the timeline.
    pub const fn has_side_controls(self) -> bool {
        matches!(self.controls, Controls::Ordinary | Controls::All)
    }

    /// Whether the picture is laid out for the width above the bar of Stage.
    pub const fn has_wide_picture(self) -> bool {
        self.has_bar() || self.is_previewed
    }

    pub const fn has_large_names(self) -> bool {
        self.is_projected || self.is_previewed
    }

    /// Whether the picture has the whole width, above one bar.
    pub const fn has_bar(self) -> bool {
        matches!(self.controls, Controls::Bar | Controls::RestingBar)
    }
}

impl DisplayMode {
    /// The name that the stylesheets use.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Window => "window",
            Self::Stage => "stage",
            Self::Embedded => "embedded",
        }
    }
}
