//! The questions that model checking answers.

use ringside_language::text;
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::Script;
use crate::format::Person;
use crate::guarantees::Invariant;
use crate::lab::Lab;
use crate::observers::{Anomaly, FirstAnomaly};
use crate::story::{OperationFilter, Trigger};

/// Something that may happen in some order of messages.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, IntoStaticStr,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Question {
    /// After a put, a get through another node misses it.
    StaleRead,
    /// Beside a put, a client gets the new value and then the old one.
    BackwardRead,
    /// A client's get misses its own put.
    OwnWriteMissed,
    /// After two puts at once, a get returns both.
    Siblings,
    /// Of two puts at once, one is acknowledged and lost.
    LostWrite,
}

impl Question {
    /// All questions, in the order of lists.
    pub const ALL: [Self; 5] = [
        Self::StaleRead,
        Self::BackwardRead,
        Self::OwnWriteMissed,
        Self::Siblings,
        Self::LostWrite,
    ];

    /// Returns its identifier, as in JSON.
    pub fn id(self) -> &'static str {
        self.into()
    }

    /// Returns its operations.
    pub fn script(self) -> Script {
        let none = Script::default;
        let two =
            || Script::default().put(Person::FIRST).put(Person::SECOND).then_get(Person::FIRST);
        match self {
            Self::StaleRead => {
                none().put(Person::SECOND).then_get(Person::FIRST).through_another_node()
            }
            Self::BackwardRead => none().put(Person::SECOND).get(Person::FIRST).get(Person::FIRST),
            Self::OwnWriteMissed => none().put(Person::FIRST).get(Person::FIRST),
            Self::Siblings => two(),
            Self::LostWrite => two().looking_for_lost_writes(),
        }
    }

    /// Returns the run's first anomaly of this kind, or `None` if the run has no such anomaly.
    pub(super) fn first_anomaly_in(self, lab: &Lab) -> Option<FirstAnomaly> {
        let is_match = |anomaly| match self {
            Self::StaleRead => matches!(anomaly, Anomaly::Stale { .. }),
            Self::BackwardRead => anomaly == Anomaly::BackwardRead,
            Self::OwnWriteMissed => anomaly == Anomaly::MissedOwnWrite,
            Self::Siblings => matches!(anomaly, Anomaly::Conflict { .. }),
            Self::LostWrite => matches!(anomaly, Anomaly::Lost { .. }),
        };
        lab.checker.anomalies.find_first(is_match).copied()
    }

    /// Whether a run has shown the anomaly so far.
    pub fn is_shown_by(self, lab: &Lab) -> bool {
        self.first_anomaly_in(lab).is_some()
    }

    /// Returns the question whether an invariant can break, if there is one.
    pub fn of_invariant(invariant: Invariant) -> Option<Self> {
        Self::from_condition(&invariant.violation_trigger()?)
    }

    /// Returns the question whether a condition can be met, if there is one. One with a filter has none.
    pub fn from_condition(condition: &Trigger) -> Option<Self> {
        let (question, filter) = match condition {
            Trigger::StaleRead(filter) => (Self::StaleRead, filter),
            Trigger::BackwardRead(filter) => (Self::BackwardRead, filter),
            Trigger::MissedOwnWrite(filter) => (Self::OwnWriteMissed, filter),
            Trigger::Conflict(filter) => (Self::Siblings, filter),
            Trigger::LostWrite(filter) => (Self::LostWrite, filter),
            _ => return None,
        };
        (*filter == OperationFilter::default()).then_some(question)
    }

    /// Describes the anomaly in a sentence without its full stop.
    pub fn describe(self) -> &'static str {
        match self {
            Self::StaleRead => text!("A read misses the last write"),
            Self::BackwardRead => text!("A client reads the new value, then the old one"),
            Self::OwnWriteMissed => text!("A client misses its own write"),
            Self::Siblings => text!("A read returns two values"),
            Self::LostWrite => text!("An acknowledged write is lost"),
        }
    }

    /// Names its operations, after "in every interleaving of".
    pub fn describe_operations(self) -> &'static str {
        match self {
            Self::StaleRead | Self::OwnWriteMissed => text!("one write and one read"),
            Self::BackwardRead => text!("one write and two reads"),
            Self::Siblings | Self::LostWrite => text!("two writes and one read"),
        }
    }
}
