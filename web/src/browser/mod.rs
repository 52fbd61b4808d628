//! Access to the browser.

pub(crate) mod build;
pub(crate) mod double_click;
pub(crate) mod files;
pub(crate) mod folders;
pub(crate) mod history;
pub(crate) mod memory;
pub(crate) mod offline;
pub(crate) mod resize_observer;
pub(crate) mod storage;
pub(crate) mod styles;
pub(crate) mod tip;
pub(crate) mod url;
pub(crate) mod wake_lock;
pub(crate) mod windows;
pub(crate) mod workers;
