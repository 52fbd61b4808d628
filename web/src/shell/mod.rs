//! The frame of the app: bar, sentence, row of views, controls, timeline, panel, menus, notices and help.

mod bar;
pub(crate) mod controls;
mod help;
mod menus;
mod notice_bar;
mod sentence;
mod side_panel;
mod skip_links;
pub(crate) mod stage;
mod step_row;
pub(crate) mod story;
pub(crate) mod time;
mod traffic_announcer;
mod view_tabs;

pub(crate) use bar::{bar, teach_and_manual, waiting_bar};
pub(crate) use help::Help;
pub(crate) use menus::{
    MAIN_MENU, SHARE_MENU, dialog_entry, keep_offline, main_menu, menu, menu_entry, share_button,
};
pub(crate) use notice_bar::{copy_dialog, notices, retry_buttons};
pub(crate) use sentence::{CHOICES, caption_content, place_beside_offers, sentence, sentence_with};
pub(crate) use side_panel::PanelFrame;
pub(crate) use skip_links::{skip_links, skip_to_next_step};
pub(crate) use step_row::{StepButtons, on_step};
pub(crate) use traffic_announcer::TrafficAnnouncer;
pub(crate) use view_tabs::{VIEW_BODY, ViewTabs, back_to_ring, focus_view};
