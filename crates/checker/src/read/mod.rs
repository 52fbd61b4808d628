//! Readers of histories in files: JSON, and the EDN that Jepsen and Knossos write.

mod edn;
mod events;
mod fields;
mod json;
mod log;

use crate::{Datum, History, OperationId};
pub(crate) use edn::parse_datum;
use events::Events;

/// A history from a file, with the lines of its operations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordedHistory {
    /// The history. In a file without keys, all operations have the key [`Datum::Nil`].
    pub history: History<Datum, Datum>,
    /// The line of each operation's invocation, from one.
    lines: Vec<u32>,
    /// In a file without keys, the names of the fields that were ignored and could be meant as the key.
    pub ignored_fields: Vec<String>,
}

/// What decides the order of a file's events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EventOrder {
    /// The lines, but a file whose times clearly contradict them is refused.
    #[default]
    Checked,
    /// The lines, whatever the times say.
    Lines,
    /// The field `time`, which every event must have.
    Times,
}

impl RecordedHistory {
    /// Creates the record of a history from another reader, with the line of each operation.
    pub const fn new(history: History<Datum, Datum>, lines: Vec<u32>) -> Self {
        Self { history, lines, ignored_fields: Vec::new() }
    }

    /// Returns the line on which an operation was invoked, from one, or 0 if the operation is not in this
    /// history.
    pub fn line(&self, id: OperationId) -> u32 {
        self.lines.get(id.0 as usize).copied().unwrap_or(0)
    }
}

/// An error in a file, with its line.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {problem}")]
pub struct ReadError {
    /// The line, from one.
    pub line: u32,
    /// The problem on that line.
    pub problem: String,
}

/// Reads a history of registers, which is JSON, EDN or a log: the text shows which.
///
/// In JSON, an event is an object with `process`, `type` (`invoke`, `ok`, `fail`, `info`), `f` (`read`, `write`,
/// `cas`, `delete`, or `get` and `put`), `value` (`[from, to]` for a cas), and, if the file has several registers,
/// `key`. Events are on lines of their own, in an array, or one after the other in any layout. An operation may
/// have an identity, `op`; without it, a result belongs to the last operation that its process invoked on that
/// key. A process has a number or a name. The write of a read-modify-write may name the read whose result it has
/// modified, by its identity: `"modifies": 12`.
///
/// EDN has the same as maps with keywords, one after the other or in a vector. Keys of Jepsen's
/// `independent` are in the value, as `[key value]`: that is so if every invocation has such a value. Further
/// fields (`:index`) are ignored, and so are the events of a nemesis. Jepsen's log and `history.txt`, which
/// have the fields of an event on a line, are read too.
///
/// ```
/// let text = "{:process 0, :type :invoke, :f :write, :value 3}\n\
///             {:process 0, :type :ok, :f :write, :value 3}\n";
/// let record = ringside_checker::read(text)?;
/// assert_eq!(record.history.operations().len(), 1);
///
/// let wrong = ringside_checker::read("{\"process\": 0, \"type\": \"ok\", \"f\": \"write\"}");
/// assert_eq!(
///     wrong.unwrap_err().to_string(),
///     "line 1: this result matches no open operation of process 0"
/// );
/// # Ok::<(), ringside_checker::ReadError>(())
/// ```
///
/// # Errors
///
/// Names the first line that cannot be understood, or that contradicts an earlier line. A file without client
/// operations is an error too, because there is nothing to check.
pub fn read(text: &str) -> Result<RecordedHistory, ReadError> {
    read_in_order(text, EventOrder::default())
}

/// Reads a history as [`read`] does, with its events in some order.
///
/// # Errors
///
/// The errors of [`read`].
pub fn read_in_order(text: &str, order: EventOrder) -> Result<RecordedHistory, ReadError> {
    json::check_quotes(text)?;
    let mut events = Events::default();
    let event = |line, datum| events.add(line, datum);
    if json::is_json(text) {
        json::read(text, event)?;
    } else if log::is_log(text) {
        log::read(text, event)?;
    } else {
        edn::read(text, event)?;
    }
    events.into_history(order)
}
