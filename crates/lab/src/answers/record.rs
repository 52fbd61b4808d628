//! A request of the user with all its journal entries, which the run itself may not keep.

use ringside_language::text;
use ringside_sim::{Entry, Outcome};

use super::Status;
use crate::format::{client_name, client_text, describe_update_command, describe_value};
use crate::frame::{OperationFrame, operation_frame};
use crate::observers::OperationRecord;

/// A request with its journal entries.
#[derive(Debug)]
pub(super) struct RecordedRequest {
    pub(super) record: OperationRecord,
    /// The index of the scenario's event that made it, if any.
    pub(super) event_index: Option<usize>,
    /// Whether it writes a starting value.
    pub(super) is_preload: bool,
    pub(super) entries: Vec<Entry>,
}

impl RecordedRequest {
    pub(super) fn add(&mut self, entry: &Entry) {
        self.record.observe(entry);
        self.entries.push(entry.clone());
    }

    pub(super) fn status(&self) -> Status {
        match self.record.outcome() {
            None | Some(Outcome::Silence) => Status::Unknown,
            Some(outcome) if outcome.is_ok() => Status::Ok,
            Some(_) => Status::Failed,
        }
    }

    /// Returns the request as it was at its answer.
    pub(super) fn frame(&self) -> OperationFrame {
        let end_entry_number = self.record.end_entry_number();
        let entries = self.entries.iter().take_while(|entry| entry.number <= end_entry_number);
        let Some(frame) = operation_frame(entries) else {
            unreachable!("a record begins with its invocation");
        };
        frame
    }

    /// Names a write within a sentence: `Ann’s write of v1`.
    pub(super) fn describe(&self) -> String {
        let write = &self.record;
        let who = client_name(write.client());
        let is_by_person = write.client().person().is_some();
        match write.value.as_ref().map(|value| describe_value(value.as_str())) {
            Some(value) if self.is_preload => text!("the starting value {value}"),
            Some(value) if write.operation.is_update() => {
                let key = client_text(write.key.name());
                let order = describe_update_command(write.operation, &value, &key);
                text!("the update “{order}” by {who}")
            }
            Some(value) if is_by_person => text!("{who}’s write of {value}"),
            Some(value) => text!("the write of {value}"),
            None if is_by_person => text!("{who}’s delete"),
            None => text!("the delete").to_owned(),
        }
    }
}
