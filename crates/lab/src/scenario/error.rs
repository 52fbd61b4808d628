//! Errors of scenarios and of values in commands.

use std::fmt::{self, Display};

use ringside_language::text;

/// A scenario that can't be run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScenarioError {
    /// Where the error is.
    pub location: ErrorLocation,
    /// The reason, as a clause.
    pub reason: String,
}

/// The place of a [`ScenarioError`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ErrorLocation {
    /// The file as a whole.
    File,
    /// A field, such as `cluster.r` or `events[2].do.crash`.
    Field(String),
    /// A position in a text that is not JSON.
    Position {
        /// The line, counted from 1.
        line: usize,
        /// The column, counted from 1.
        column: usize,
    },
}

impl ScenarioError {
    /// Makes an error of the field at `path`, or of the whole file if the path is empty.
    pub fn new(path: impl Into<String>, reason: impl Display) -> Self {
        Self { location: ErrorLocation::of_path(path.into()), reason: reason.to_string() }
    }

    /// Returns the path of the field at fault, or `None` if the error is not about a field.
    pub fn field(&self) -> Option<&str> {
        match &self.location {
            ErrorLocation::Field(path) => Some(path),
            ErrorLocation::File | ErrorLocation::Position { .. } => None,
        }
    }

    /// Prepends the path of the part that was checked to the path inside it.
    #[must_use]
    pub fn within(self, outer: impl Display) -> Self {
        let path = match &self.location {
            ErrorLocation::File => outer.to_string(),
            ErrorLocation::Field(inner) if inner.starts_with('[') => format!("{outer}{inner}"),
            ErrorLocation::Field(inner) => format!("{outer}.{inner}"),
            ErrorLocation::Position { .. } => return self,
        };
        Self { location: ErrorLocation::of_path(path), ..self }
    }
}

impl ErrorLocation {
    fn of_path(path: String) -> Self {
        if path.is_empty() { Self::File } else { Self::Field(path) }
    }
}

impl Display for ScenarioError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.location {
            ErrorLocation::File => {}
            ErrorLocation::Field(path) => write!(formatter, "{path}: ")?,
            ErrorLocation::Position { line, column } => {
                write!(formatter, "{}: ", text!("line {line}, column {column}"))?;
            }
        }
        formatter.write_str(&self.reason)
    }
}

impl std::error::Error for ScenarioError {}
