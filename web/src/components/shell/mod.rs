//! The frame of the app: bar, sentence, row of views, panel, menus, notices and help.

mod bar;
mod help;
mod lens_tabs;
mod menus;
mod notice_bar;
mod run_panel;
mod sentence;
mod side_panel;

pub(crate) use bar::bar;
pub(crate) use help::Help;
pub(crate) use lens_tabs::{LENS_BODY, LensTabs, back_to_ring, focus_lens};
pub(crate) use notice_bar::notices;
pub(crate) use run_panel::RunPanel;
pub(crate) use sentence::{CHOICES, sentence};
pub(crate) use side_panel::PanelFrame;
