//! The screens and panels of the modes that teach, and the gallery of runs.

pub(crate) mod example;
pub(crate) mod gallery;
pub(crate) mod incident;
pub(crate) mod lecture;
pub(crate) mod lesson;
mod name_field;
pub(crate) mod puzzle;
pub(crate) mod teach;
