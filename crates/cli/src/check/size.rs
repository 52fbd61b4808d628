//! The size of a checked history: the number of operations, keys and processes.

use std::collections::BTreeSet;
use std::fmt;

use ringside_lab::checker::{Completion, Datum, History};
use serde::Serialize;

/// The size of a history.
#[derive(Debug, Serialize)]
pub(super) struct HistorySize {
    operations: usize,
    keys: usize,
    processes: usize,
    pub(super) succeeded: usize,
    failed: usize,
    /// The number of operations whose outcome is unknown.
    open: usize,
    /// The number of operations that succeeded and found a value.
    #[serde(skip)]
    reads: usize,
}

impl HistorySize {
    /// Counts the operations of a history.
    pub(super) fn of(history: &History<Datum, Datum>) -> Self {
        let all = history.operations();
        let count = |is_counted: fn(Completion) -> bool| {
            all.iter().filter(|operation| is_counted(operation.end)).count()
        };
        let found = all.iter().filter(|operation| {
            matches!(operation.end, Completion::Ok(_)) && operation.call.observed().is_some()
        });
        Self {
            operations: all.len(),
            keys: all.iter().map(|operation| &operation.key).collect::<BTreeSet<_>>().len(),
            processes: all.iter().map(|operation| operation.process).collect::<BTreeSet<_>>().len(),
            succeeded: count(|end| matches!(end, Completion::Ok(_))),
            failed: count(|end| matches!(end, Completion::Fail(_))),
            open: count(|end| matches!(end, Completion::Info(_))),
            reads: found.count(),
        }
    }

    /// Returns a remark if the model holds only because nothing was read.
    pub(super) fn remark(&self, holds: Option<bool>) -> Option<&'static str> {
        let is_empty = holds == Some(true) && self.reads == 0;
        is_empty
            .then_some("no operation returned a value, so the history could not fail this check")
    }
}

impl fmt::Display for HistorySize {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let count = |number: usize, one: &str, many: &str| {
            format!("{number} {}", if number == 1 { one } else { many })
        };
        let operations = count(self.operations, "operation", "operations");
        let keys = count(self.keys, "key", "keys");
        let processes = count(self.processes, "process", "processes");
        write!(f, "{operations} on {keys} by {processes} ({} succeeded", self.succeeded)?;
        if self.failed > 0 {
            write!(f, ", {} failed", self.failed)?;
        }
        if self.open > 0 {
            write!(f, ", {} of unknown outcome", self.open)?;
        }
        f.write_str(")")
    }
}
