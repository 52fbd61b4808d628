//! An error in the form in which it leaves a worker.

use std::fmt::Display;

use serde::{Deserialize, Serialize};
use thiserror::Error;

/// An error that is already worded in the user's language.
///
/// The errors of the core crates cannot be serialised, so a worker words them before it answers.
#[derive(Clone, Debug, PartialEq, Eq, Error, Serialize, Deserialize)]
#[error("{0}")]
pub struct WordedError(String);

impl WordedError {
    pub(crate) fn new(error: impl Display) -> Self {
        Self(error.to_string())
    }
}
