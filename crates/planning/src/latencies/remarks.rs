//! Notes and errors about a latency file, each with the setting that resolves it.

use serde::{Deserialize, Serialize};
use thiserror::Error;

/// A fact that a file may not state, so that the user must provide it. The command line has an option for each, and the
/// app has a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Setting {
    /// The format.
    Format,
    /// The unit of the times.
    Unit,
    /// The series to read.
    Tag,
    /// The time of a round trip in the network.
    RoundTrip,
    /// The point at which the times were measured.
    MeasuredAt,
    /// The consistency level at which the times were measured.
    Level,
    /// The replicas that a read asks.
    ReadsTo,
    /// The column of the times.
    Column,
}

/// A note about something that was left out or assumed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Note {
    /// The note, as a clause.
    pub message: String,
    /// The setting that replaces the assumption.
    pub setting: Option<Setting>,
    /// Whether the file was probably misread.
    pub is_warning: bool,
}

impl Note {
    /// Creates a note on what was assumed for `setting`.
    pub fn about(setting: Setting, message: impl Into<String>) -> Self {
        Self { message: message.into(), setting: Some(setting), is_warning: false }
    }
}

impl From<String> for Note {
    fn from(message: String) -> Self {
        Self { message, setting: None, is_warning: false }
    }
}

/// The reason why a file cannot be read, or cannot be used for a prediction.
///
/// The reason is already worded, because the app's worker sends this error to the main thread, which then needs neither
/// the readers' messages nor a serialised form of each problem.
#[derive(Clone, Debug, PartialEq, Eq, Error, Serialize, Deserialize)]
#[error("{reason}")]
pub struct LatencyFileError {
    /// The reason, as a clause that includes the line or field.
    pub reason: String,
    /// The setting that resolves the error, if the file itself is valid.
    pub setting: Option<Setting>,
    /// The values of that setting, if they depend on the file.
    pub choices: Vec<String>,
}
