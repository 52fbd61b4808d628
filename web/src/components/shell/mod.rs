//! The frame of the page: header, lens tabs, notices and help.

mod header;
mod help;
mod language_buttons;
mod layout_buttons;
mod lens_tabs;
mod notice_bar;
mod skip_buttons;

pub(crate) use header::Header;
pub(crate) use help::{Help, show_help};
pub(crate) use layout_buttons::{BackToRing, LayoutButtons};
pub(crate) use lens_tabs::{LENS_BODY, LensTabs, back_to_ring, toggle_lens};
pub(crate) use notice_bar::NoticeBar;
pub(crate) use skip_buttons::SkipButtons;
