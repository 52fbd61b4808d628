//! The icons of buttons.

use yew::prelude::*;

/// A picture of 16 by 16 units, drawn in the colour of the text around it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Icon {
    /// A triangle.
    Play,
    /// Two bars.
    Pause,
    /// An angle that points back.
    Earlier,
    /// An angle that points forward.
    Later,
    /// An arrow in a circle.
    Reset,
    /// An arrow that turns back.
    Undo,
    /// A cross.
    Close,
    /// A tick.
    Tick,
    /// A tombstone.
    Tombstone,
    /// A tick in a circle.
    Fine,
    /// A triangle with a mark of exclamation.
    Warning,
    /// An octagon with a mark of exclamation.
    SevereAlert,
    /// A circle with a question mark.
    Unknown,
    /// A dash in a circle.
    HeldWithoutGuarantee,
    /// Three dots in a row.
    More,
    /// Two sliders.
    Sliders,
}

impl Icon {
    /// Returns the picture as an SVG path.
    pub(crate) const fn path(self) -> &'static str {
        match self {
            Self::Play => "M4 2.5v11l9.5-5.5z",
            Self::Pause => "M3.5 2.5h3v11h-3zM9.5 2.5h3v11h-3z",
            Self::Earlier => "M10.5 3L5.5 8l5 5",
            Self::Later => "M5.5 3l5 5-5 5",
            Self::Reset => "M13.4 9.2A5.6 5.6 0 1 1 12 4.1M12.6 1.5v3.2H9.4",
            Self::Undo => "M5.6 2.6L2.4 5.8l3.2 3.2M2.6 5.8h7.2a3.8 3.8 0 0 1 0 7.6H6.4",
            Self::Close => "M3.5 3.5l9 9M12.5 3.5l-9 9",
            Self::Tick => "M3 8.5l3.5 3.5L13 4.5",
            Self::Tombstone => "M4 13.5V6.5a4 4 0 0 1 8 0v7M2 13.5h12M6.3 7h3.4M8 5.5v5",
            Self::Fine => "M8 1.8a6.2 6.2 0 1 0 0 12.4A6.2 6.2 0 0 0 8 1.8zM5.2 8.2l2 2 3.6-4.2",
            Self::Warning => "M8 1.8L15 14H1zM8 6.2v3.6M8 11.4v.8",
            Self::SevereAlert => {
                "M5.2 1.5h5.6l3.7 3.7v5.6l-3.7 3.7H5.2l-3.7-3.7V5.2zM8 4.4v4.4M8 10.9v.8"
            }
            Self::Unknown => {
                "M8 1.8a6.2 6.2 0 1 0 0 12.4A6.2 6.2 0 0 0 8 1.8zM6.2 6.4a1.9 1.9 0 1 1 2.6 1.8c-.5.2-.8.5-.8 \
                 1v.3M8 11v.6"
            }
            Self::HeldWithoutGuarantee => "M8 1.8a6.2 6.2 0 1 0 0 12.4A6.2 6.2 0 0 0 8 1.8zM5 8h6",
            Self::Sliders => "M2 5h12M2 11h12M6 2.5v5M10 8.5v5",
            Self::More => "M2 6.8h2.4v2.4H2zM6.8 6.8h2.4v2.4H6.8zM11.6 6.8H14v2.4h-2.4z",
        }
    }

    const fn class(self) -> &'static str {
        match self {
            Self::Reset
            | Self::Undo
            | Self::Earlier
            | Self::Later
            | Self::Close
            | Self::Tick
            | Self::Tombstone
            | Self::Fine
            | Self::Warning
            | Self::SevereAlert
            | Self::HeldWithoutGuarantee
            | Self::Sliders
            | Self::Unknown => "icon lines",
            _ => "icon",
        }
    }
}

/// Renders an icon beside a text, or in a button with a name, that means the same.
pub(crate) fn icon(picture: Icon) -> Html {
    html! {
        <svg class={picture.class()} viewBox="0 0 16 16" aria-hidden="true" focusable="false">
            <path d={picture.path()} />
        </svg>
    }
}
