//! The details of Messages: the diagram of all messages, its controls, its table and the selected event.

mod controls;
mod event_card;
mod event_table;
mod legend;
mod plot;
mod signs;
mod view;

pub(crate) use view::{diagram_details, diagram_picture};
