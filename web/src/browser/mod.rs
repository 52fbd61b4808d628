//! Access to the browser: address bar, history, files, local storage, media queries, resize observation, styles and tips.

pub(crate) mod address;
pub(crate) mod files;
pub(crate) mod history;
pub(crate) mod language;
pub(crate) mod media;
pub(crate) mod offline;
pub(crate) mod preferences;
pub(crate) mod resize_observer;
pub(crate) mod storage;
pub(crate) mod styles;
pub(crate) mod tip;
pub(crate) mod version;
