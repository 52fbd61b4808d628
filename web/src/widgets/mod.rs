//! The small components that panels are made of, and the hook that sizes a canvas.

mod choice;
mod client_text;
mod detent_slider;
mod explainer;
mod focus;
mod focus_rescue;
mod fold;
pub(crate) mod glossary;
mod icon;
mod manual_link;
mod modal;
mod panel;
mod picker;
mod scale;
mod scales;
mod segments;
mod select;
mod shapes;
mod stepper;
mod switch;
mod term;
mod text_table;
mod value_text;

pub(crate) use choice::Choice;
pub(crate) use client_text::client_text;
pub(crate) use detent_slider::DetentSlider;
pub(crate) use explainer::Explainer;
pub(crate) use focus::{StartAtTop, focus, reveal, use_focus_inside, use_reveal_on_opening};
pub(crate) use focus_rescue::{FocusRescue, is_focus_lost};
pub(crate) use fold::fold;
pub(crate) use icon::{Icon, icon};
pub(crate) use manual_link::{manual_link, read_more};
pub(crate) use modal::Modal;
pub(crate) use panel::Panel;
pub(crate) use picker::{group_button, group_pickers, picker};
pub(crate) use scale::{Scale, duration, whole};
pub(crate) use scales::{
    CHAOS, CONCURRENCY_LIMIT, COUNT, KEYS_PER_SECOND, LIFETIME, LINK_DELAY, MAILBOX_SIZE,
    MERKLE_DEPTH, MESSAGE_FAULT_SHARE, PERIOD, PHI, QUANTILE, RETENTION_TIME, SERVICE_TIME,
    TIME_AFTER_WRITE,
};
pub(crate) use segments::Segments;
pub(crate) use select::Select;
pub(crate) use shapes::{Group, miniature, shapes, shapes_of_group};
pub(crate) use stepper::Stepper;
pub(crate) use switch::{Switch, described_switch, named_switch};
pub(crate) use term::{Explained, label_text};
pub(crate) use text_table::text_table;
pub(crate) use value_text::{set_marks, value_mark, value_text};
