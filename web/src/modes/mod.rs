//! TODO

pub(crate) mod example;
pub(crate) mod gallery;
pub(crate) mod incident;
pub(crate) mod lesson;
pub(crate) mod puzzle;
pub(crate) mod teach;
