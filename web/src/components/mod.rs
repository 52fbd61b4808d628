//! The components of the app: one folder per feature, one component per file, one stylesheet per folder.

pub(crate) mod compare;
pub(crate) mod controls;
pub(crate) mod details;
pub(crate) mod editor;
pub(crate) mod example;
pub(crate) mod export;
pub(crate) mod host;
pub(crate) mod incident;
pub(crate) mod inspector;
pub(crate) mod invariants;
pub(crate) mod lessons;
pub(crate) mod log;
pub(crate) mod model_checking;
pub(crate) mod picture;
pub(crate) mod puzzles;
pub(crate) mod ring;
pub(crate) mod runs;
pub(crate) mod second_window;
pub(crate) mod share;
pub(crate) mod shell;
pub(crate) mod staleness;
pub(crate) mod story;
pub(crate) mod teach;
pub(crate) mod time;
pub(crate) mod why;
pub(crate) mod widgets;
