//! An error in the text of a scenario, with its place.

use ringside_lab::ScenarioError;
use ringside_language::text;

/// The reason why a text is no valid scenario.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct LocatedError {
    /// The message: the field or the line, and the reason.
    pub(super) message: String,
    /// The line of the text, or `None` if the error has no place there.
    pub(super) line: Option<usize>,
}

impl LocatedError {
    /// Finds the line of an error in the text that was read.
    pub(super) fn new(error: &ScenarioError, text: &str) -> Self {
        let line = error.line(text);

        let message = match line.filter(|_| error.field().is_some()) {
            Some(line) => text!("Line {line}, {error}."),
            None => format!("{error}."),
        };
        Self { message, line }
    }
}
