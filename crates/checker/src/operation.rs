//! Operations of a history: the call, and how it ended.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The number of an operation in its history, in the order of invocation, from zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct OperationId(pub u32);

/// The call of an operation on a register.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Call<V> {
    /// Reads the value, which is `None` until the read has returned.
    Read(Option<V>),
    /// Writes a value.
    Write(V),
    /// Writes `to` if the value is `from`. If it is not, the operation fails.
    Cas {
        /// The expected value.
        from: V,
        /// The new value.
        to: V,
    },
}

impl<V> Call<V> {
    /// Returns the value that the call writes, or `None` for a read.
    pub const fn written(&self) -> Option<&V> {
        match self {
            Self::Read(_) => None,
            Self::Write(value) | Self::Cas { to: value, .. } => Some(value),
        }
    }

    /// Returns the value that a read returned or a cas expects. Returns `None` for a write or an unfinished read.
    pub const fn observed(&self) -> Option<&V> {
        match self {
            Self::Read(value) => value.as_ref(),
            Self::Write(_) => None,
            Self::Cas { from, .. } => Some(from),
        }
    }

    /// Returns the name of the call in history files: `read`, `write` or `cas`.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Read(_) => "read",
            Self::Write(_) => "write",
            Self::Cas { .. } => "cas",
        }
    }
}

/// The result of an operation, with the position of the event that ended it. Positions number all events of the
/// history, both invocations and ends, starting at one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Completion {
    /// The operation took effect before this position.
    Ok(u32),
    /// The operation never takes effect.
    Fail(u32),
    /// The outcome is unknown: the operation may take effect at any time after its invocation, or never. Holds the
    /// position of the client's timeout, or `None` if the history ended first.
    Info(Option<u32>),
}

/// An operation of a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation<K, V> {
    /// The process that invoked the operation. Each process is one session.
    pub process: u64,
    /// The key of the register.
    pub key: K,
    /// The read, write or cas, with its values.
    pub call: Call<V>,
    /// The position of the invocation among all events, starting at one.
    pub invoked: u32,
    /// The result.
    pub end: Completion,
    /// The read whose result this write modifies, if the two form a read-modify-write.
    pub modifies: Option<OperationId>,
    /// Whether this read found a tombstone as a sibling of its value.
    pub is_partial: bool,
    /// Whether the store does not order this operation after everything that its process had seen. For an operation of
    /// unknown outcome, the flag only means that this is possible.
    pub is_unordered: bool,
}

impl<K, V> Operation<K, V> {
    /// Returns the position at which the operation succeeded, or `u32::MAX` for any other outcome.
    pub const fn returned(&self) -> u32 {
        match self.end {
            Completion::Ok(position) => position,
            Completion::Fail(_) | Completion::Info(_) => u32::MAX,
        }
    }

    /// Whether the operation took effect, or may have.
    pub const fn may_count(&self) -> bool {
        !matches!(self.end, Completion::Fail(_))
    }
}

impl<K, V: fmt::Display> Operation<K, V> {
    /// Describes the operation as a noun phrase. `process` is the name of its process.
    pub(crate) fn describe(&self, process: &str) -> String {
        match &self.call {
            Call::Read(Some(value)) => format!("process {process}'s read of {value}"),
            Call::Read(None) => format!("process {process}'s read"),
            Call::Write(value) => format!("process {process}'s write of {value}"),
            Call::Cas { from, to } => format!("process {process}'s cas from {from} to {to}"),
        }
    }
}
