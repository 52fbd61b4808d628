//! The state of the time controls.

use std::rc::Rc;

use ringside_lab::explain::Explanation;
use ringside_lab::timeline::{Mark, MarkKind};
use ringside_lab::{Instant, RequestId};
use ringside_language::text;

/// The unit of a step in time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Stride {
    /// One event of any kind.
    #[default]
    Event,
    /// One message of the selected operation.
    Message,
    /// The end of an operation.
    Operation,
}

impl Stride {
    /// All values, in the order in which they are listed.
    pub const ALL: [Self; 3] = [Self::Event, Self::Message, Self::Operation];

    /// The name of the unit.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Event => "event",
            Self::Message => "message",
            Self::Operation => "operation",
        }
    }

    /// A description of the unit.
    pub fn describe(self) -> &'static str {
        match self {
            Self::Event => text!("event"),
            Self::Message => text!("message of the selected operation"),
            Self::Operation => text!("end of an operation"),
        }
    }
}

/// The progress of a seek that takes a while.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Seeking {
    /// The goal, if it is known.
    pub to: Option<Instant>,
    /// The share of the way that is done, from 0 to 1, or `None` before it has taken long.
    pub progress: Option<f64>,
}

/// The summary of a jump in time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JumpSummary {
    /// The mark that it led to, such as `Stale read at 12.345 s`; empty for a plain moment.
    pub destination: String,
    /// The distance, such as `14.2 s later`.
    pub time_apart: String,
    /// The changes between the two moments.
    pub changes: Vec<String>,
    /// The operation that it led to.
    pub request: Option<RequestId>,
    /// The selected key before and after, if the jump selected another one.
    pub old_and_new_key: Option<[String; 2]>,
}

/// An explanation of an operation's outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct Why {
    /// The operation.
    pub request: RequestId,
    /// The operation in words, such as `get cart`.
    pub asked: String,
    /// The explanation, or the mark from which the journal reaches back far enough.
    pub explanation: Result<Explanation, Option<Mark>>,
}

/// The state of the time controls.
#[derive(Clone, Debug, Default)]
pub struct TimeState {
    /// The kind of mark to jump to, or `None` for any.
    pub mark_kind: Option<MarkKind>,
    /// The unit of a step in time.
    pub stride: Stride,
    /// The summary of the last jump.
    pub jump: Option<Rc<JumpSummary>>,
    /// The explanation that is open.
    pub explanation: Option<Rc<Why>>,
}
