//! The editor of typed examples, which takes the place of the cards beside the picture.

mod panel;
mod save_picture;
mod script;
mod text;

pub(crate) use panel::example_panel;
pub(crate) use script::script_panel;
