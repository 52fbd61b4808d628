//! Saving, editing and sharing the run, and showing it in a second window or in another web page.

pub(crate) mod editor;
pub(crate) mod export;
pub(crate) mod host;
pub(crate) mod public_address;
pub(crate) mod second_window;
pub(crate) mod share;
