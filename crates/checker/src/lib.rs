//! Checks what the clients of a store observed: linearizability and the session guarantees of registers.
//!
//! A [`History`] records the operations that clients invoked on each key, their results, and the order of both. The
//! checkers use nothing else. They do not see nodes, versions or messages, and they share no code with the store that
//! they check, so they cannot inherit its bugs.
//!
//! - [`register::check`] decides whether every key was a linearizable register (Herlihy and Wing,
//!   "Linearizability", 1990).
//! - [`ordering::check`] decides whether the history is sequentially consistent, or causally consistent.
//! - [`sessions::check`] decides which of the four session guarantees every process had (Terry et al.,
//!   "Session Guarantees for Weakly Consistent Replicated Data", 1994).
//! - [`updates::check`] finds lost updates: read-modify-writes that overwrote each other.
//! - [`read()`] reads histories as JSON, and as the EDN that Jepsen and Knossos write. [`to_json_lines`] writes them.
//!
//! Each checker returns a small set of operations that contradict each other, with an explanation:
//!
//! ```
//! use ringside_checker::{Call, History, register};
//!
//! let mut history = History::new();
//! let old = history.invoke(0, "cart", Call::Write("apple"));
//! history.ok(old);
//! let new = history.invoke(1, "cart", Call::Write("pear"));
//! history.ok(new);
//! let stale = history.invoke(2, "cart", Call::Read(None));
//! history.ok_read(stale, "apple");
//!
//! let report = register::check(&history, &"nothing", register::SearchLimits::default());
//! assert_eq!(report.is_linearizable(), Some(false));
//! let (key, witness) = report.witness().unwrap();
//! assert_eq!((*key, &witness.operations), ("cart", &vec![old, new, stale]));
//! assert_eq!(
//!     witness.why,
//!     "process 0's write of apple ended before process 1's write of pear began, so apple came \
//!      before pear; process 1's write of pear ended before process 2's read of apple began, so \
//!      pear came before apple; and each was written only once"
//! );
//! ```

mod datum;
mod history;
mod operation;
pub mod ordering;
mod origins;
mod read;
pub mod register;
pub mod sessions;
mod shrink;
pub mod updates;
mod write;

pub use datum::Datum;
pub use history::{Event, History, Phase};
pub use operation::{Call, Completion, Operation, OperationId};
pub use read::{EventOrder, ReadError, RecordedHistory, read, read_in_order};
pub use write::{json_line, to_json_lines};
