//! Builds a [`History`] from the events in a log file, by pairing each invocation of an operation with its result.
//!
//! As in Jepsen, a client is called a process, and the process that injects faults is called the nemesis.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use super::fields::{EventFields, Function, KeyLocation, Time};
use super::{EventOrder, ReadError, RecordedHistory};
use crate::{Call, Datum, History, OperationId, Phase};

/// An invocation that has no result yet.
struct OpenOperation {
    /// The operation's ID in the history that is being built.
    history_id: OperationId,
    /// The operation's ID in the file, if it has one.
    file_id: Option<Datum>,
    key: Datum,
    line: u32,
    time: Option<Time>,
    /// The value of `HistoryBuilder::latest_start_of_ended` when this invocation was read. If this operation ends
    /// before that time, the order of the lines contradicts the timestamps.
    latest_start_of_ended: Option<(Time, u32)>,
}

/// The events that have been read from a file.
#[derive(Default)]
pub(super) struct Events {
    from_clients: Vec<EventFields>,
    /// The line and the process of the first event that does not belong to a client, such as a nemesis event.
    first_non_client: Option<(u32, Datum)>,
    non_client_count: u32,
    /// The names of the unrecognised fields in invocations without a key. One of these fields may hold the key, so the
    /// names are reported to the user.
    ignored_fields: BTreeSet<String>,
}

impl Events {
    /// Adds the event `datum`, which was found on `line` of the file.
    pub(super) fn add(&mut self, line: u32, datum: Datum) -> Result<(), ReadError> {
        // The outer error is a malformed event. The inner `Err` is a valid event that is not a client's operation.
        match EventFields::new(line, datum).map_err(|problem| ReadError { line, problem })? {
            Ok(mut fields) => {
                self.ignored_fields.extend(std::mem::take(&mut fields.unrecognised_fields));
                self.from_clients.push(fields);
            }
            Err(process) => {
                self.non_client_count += 1;
                self.first_non_client.get_or_insert((line, process));
            }
        }
        Ok(())
    }

    /// Pairs the events into the operations of a history. Operations without a result have an unknown outcome.
    pub(super) fn into_history(mut self, order: EventOrder) -> Result<RecordedHistory, ReadError> {
        if self.from_clients.is_empty() {
            return Err(self.no_operations_error());
        }
        // `Checked` and `Lines` both keep the order of the lines. `Lines` also erases the times, so that
        // `check_and_record_times` cannot reject the file.
        match order {
            EventOrder::Checked => {}
            EventOrder::Lines => self.from_clients.iter_mut().for_each(|fields| fields.time = None),
            EventOrder::Times => self.sort_by_time()?,
        }
        let keys_in_values = are_keys_in_values(&self.from_clients)?;
        let mut builder = HistoryBuilder {
            // Only files with read-modify-writes need `operations_by_file_id`.
            has_read_modify_writes: self
                .from_clients
                .iter()
                .any(|fields| fields.preceding_read_id.is_some()),
            ..HistoryBuilder::default()
        };
        for mut fields in self.from_clients {
            let line = fields.line;
            let (key, value) = if keys_in_values {
                // The value of a failed operation may be an error message instead of a pair. Then it has no key.
                fields
                    .take_key_and_value()
                    .map_or((None, None), |(key, value)| (Some(key), Some(value)))
            } else {
                (fields.key.take(), fields.value.take())
            };
            let result = match fields.phase {
                Phase::Invoke => builder.add_invocation(fields, key, value),
                _ => builder.add_result(fields, key.as_ref(), value),
            };
            result.map_err(|problem| ReadError { line, problem })?;
        }
        let ignored_fields =
            if keys_in_values { Vec::new() } else { self.ignored_fields.into_iter().collect() };
        Ok(RecordedHistory {
            history: builder.history,
            lines: builder.invocation_lines,
            ignored_fields,
        })
    }

    fn sort_by_time(&mut self) -> Result<(), ReadError> {
        if let Some(event) = self.from_clients.iter().find(|event| event.time.is_none()) {
            return Err(ReadError {
                line: event.line,
                problem: "this event has no time to sort it by".to_owned(),
            });
        }
        // Every time is a finite number or a string, so any two times can be compared.
        self.from_clients
            .sort_by(|one, other| one.time.partial_cmp(&other.time).unwrap_or(Ordering::Equal));
        Ok(())
    }

    fn no_operations_error(&self) -> ReadError {
        let Some((line, process)) = &self.first_non_client else {
            let problem = "this file has no events, so there is nothing to check";
            return ReadError { line: 1, problem: problem.to_owned() };
        };
        let problem = match self.non_client_count {
            1 => format!(
                "the only event in this file belongs to process {process}, and is not a client \
                 operation"
            ),
            count => format!(
                "none of the {count} events in this file is a client operation: the first, on this \
                 line, belongs to process {process}"
            ),
        };
        ReadError { line: *line, problem }
    }
}

/// Whether the file puts each key inside the value, as `[key value]`. In such a file every invocation has a pair, even
/// a read, which has `[key nil]`. Fails if the invocations disagree on where the key is.
fn are_keys_in_values(events: &[EventFields]) -> Result<bool, ReadError> {
    let invocations = events.iter().filter(|event| event.phase == Phase::Invoke);
    let locations: Vec<(KeyLocation, u32)> =
        invocations.map(|event| (event.key_location(), event.line)).collect();
    let uses = |wanted_location| locations.iter().any(|(location, _)| *location == wanted_location);
    // An invocation with neither a key nor a value shows that the file describes a single register, without keys. Any
    // pairs in the file are then ordinary values.
    if uses(KeyLocation::NoValue) && !uses(KeyLocation::Field) {
        return Ok(false);
    }
    let Some(&(expected, first_line)) = locations.first() else { return Ok(false) };
    match locations.iter().find(|(location, _)| *location != expected) {
        None => Ok(expected == KeyLocation::Value),
        Some(&(_, line)) => {
            let problem = format!(
                "this event gives its key in a different place than line {first_line} does"
            );
            Err(ReadError { line, problem })
        }
    }
}

/// A history under construction.
#[derive(Default)]
struct HistoryBuilder {
    history: History<Datum, Datum>,
    /// The line of each operation's invocation.
    invocation_lines: Vec<u32>,
    /// The operations of each process that have no result yet.
    open_operations: BTreeMap<u64, Vec<OpenOperation>>,
    /// For each process, the invocation line and the result line of its last ended operation, for error messages.
    last_ended_lines: BTreeMap<u64, (u32, u32)>,
    /// The numbers assigned to the processes that the file identifies by name.
    process_numbers: BTreeMap<Datum, u64>,
    /// Whether any write in the file is part of a read-modify-write.
    has_read_modify_writes: bool,
    /// Maps each operation ID in the file to the latest operation with that ID. It is filled only if the file has
    /// read-modify-writes.
    operations_by_file_id: BTreeMap<Datum, OperationId>,
    /// The latest start time among the operations that have ended, with the line of that operation's invocation.
    latest_start_of_ended: Option<(Time, u32)>,
}

impl HistoryBuilder {
    /// Returns the number of a process. Named processes get numbers from `i64::MAX` downwards, to avoid the numbers
    /// that the file uses.
    fn process_number(&mut self, process: Datum) -> u64 {
        if let Datum::Int(number @ 0..) = process {
            return number as u64;
        }
        let next_number = i64::MAX as u64 - self.process_numbers.len() as u64;
        let history = &mut self.history;
        *self.process_numbers.entry(process).or_insert_with_key(|name| {
            history.name_process(next_number, name.to_string());
            next_number
        })
    }

    fn add_invocation(
        &mut self,
        fields: EventFields,
        key: Option<Datum>,
        value: Option<Datum>,
    ) -> Result<(), String> {
        let EventFields { line, process, function, id, preceding_read_id, time, .. } = fields;
        let process = self.process_number(process);
        // Operations without a key all use the key `nil`.
        let key = key.unwrap_or_default();
        let call = function.into_call(value)?;
        let open_operations = self.open_operations.entry(process).or_default();
        let is_same_operation =
            |open: &&OpenOperation| open.file_id == id && (id.is_some() || open.key == key);
        if let Some(earlier) = open_operations.iter().find(is_same_operation) {
            return Err(format!(
                "process {} invokes again before line {} has a result",
                self.history.process_name(process),
                earlier.line
            ));
        }
        let operation = self.history.invoke(process, key.clone(), call);
        let file_id_to_record = id.clone().filter(|_| self.has_read_modify_writes);
        open_operations.push(OpenOperation {
            history_id: operation,
            file_id: id,
            key,
            line,
            time,
            latest_start_of_ended: self.latest_start_of_ended.clone(),
        });
        self.invocation_lines.push(line);
        if let Some(read_id) = preceding_read_id {
            self.link_to_read(operation, &read_id)?;
        }
        self.operations_by_file_id.extend(file_id_to_record.map(|id| (id, operation)));
        Ok(())
    }

    /// Records that `write` is the second half of a read-modify-write. `read_id` is the file's ID of the first half.
    fn link_to_read(&mut self, write: OperationId, read_id: &Datum) -> Result<(), String> {
        if let Some(read_operation) = self.operations_by_file_id.get(read_id) {
            // This call sets the write's field `modifies`, but only if the two form a valid read-modify-write.
            self.history.modifies(write, *read_operation);
        }
        if self.history.operations()[write.0 as usize].modifies.is_some() {
            return Ok(());
        }
        Err(format!(
            "this event modifies operation {read_id}, but only a write can modify, and only an earlier \
             successful read by the same process of the same key"
        ))
    }

    fn add_result(
        &mut self,
        fields: EventFields,
        key: Option<&Datum>,
        value: Option<Datum>,
    ) -> Result<(), String> {
        let EventFields {
            line: result_line,
            process,
            phase,
            function,
            id,
            has_tombstone_sibling,
            is_unordered,
            time,
            ..
        } = fields;
        let process = self.process_number(process);
        let index = self.find_open_operation(process, phase, id.as_ref(), key)?;
        let open = self.open_operations.entry(process).or_default().swap_remove(index);
        let operation = open.history_id;
        let invocation_line = open.line;
        self.last_ended_lines.insert(process, (invocation_line, result_line));
        self.check_and_record_times(open, time.as_ref())?;
        let invoked_call = &self.history.operations()[operation.0 as usize].call;
        let is_same_function = match function {
            Function::Read => matches!(invoked_call, Call::Read(_)),
            Function::Write => matches!(invoked_call, Call::Write(_)),
            Function::Delete => *invoked_call == Call::Write(Datum::Nil),
            Function::Cas => matches!(invoked_call, Call::Cas { .. }),
        };
        if !is_same_function {
            let name = format!("{function:?}").to_lowercase();
            let invoked_name = invoked_call.name();
            return Err(format!(
                "this is the result of a {name}, but line {invocation_line} invoked a {invoked_name}"
            ));
        }
        // A read is *partial* if it found a tombstone beside the value that it returned. An operation is *unordered* if
        // the version that it read or wrote may not include everything that its process had seen.
        if has_tombstone_sibling {
            self.history.partial(operation);
        }
        if is_unordered {
            self.history.unordered(operation);
        }
        let invoked_call = &self.history.operations()[operation.0 as usize].call;
        match (phase, invoked_call) {
            (Phase::Ok, Call::Read(_)) => {
                let value = value.ok_or(
                    "a successful read needs the value that it returned; use null or nil if it found nothing",
                )?;
                self.history.ok_read(operation, value);
            }
            (Phase::Ok, invoked_call) => {
                // The result of a write need not repeat the value. If it does, the value must match the invocation.
                let value = value.filter(|value| *value != Datum::Nil);
                if value.is_some_and(|value| {
                    function.into_call(Some(value)).as_ref() != Ok(invoked_call)
                }) {
                    let name = invoked_call.name();
                    return Err(format!(
                        "this {name} has a different value than it had on line {invocation_line}"
                    ));
                }
                self.history.ok(operation);
            }
            (Phase::Fail, _) => self.history.fail(operation),
            (Phase::Info | Phase::Invoke, _) => self.history.info(operation),
        }
        Ok(())
    }

    /// Rejects `operation` if the order of the lines is the opposite of what the timestamps say. That is the case if
    /// the file lists both events of some operation A before `operation`, but by the timestamps, `operation` ended
    /// before A began. A mere overlap of their times is accepted, because a program reads the clock shortly before it
    /// writes a line.
    ///
    /// Also updates `latest_start_of_ended`, for checking later operations.
    fn check_and_record_times(
        &mut self,
        operation: OpenOperation,
        end_time: Option<&Time>,
    ) -> Result<(), String> {
        if let (Some((other_start_time, other_line)), Some(end_time)) =
            (&operation.latest_start_of_ended, end_time)
            && end_time < other_start_time
        {
            return Err(format!(
                "the lines and the times disagree: this operation is listed after the operation on \
                 line {other_line}, but ended before that operation began; add --order time to sort the \
                 events, or --order lines to ignore the times"
            ));
        }
        let invocation = operation.time.map(|time| (time, operation.line));
        if invocation > self.latest_start_of_ended {
            self.latest_start_of_ended = invocation;
        }
        Ok(())
    }

    /// Returns the index, among a process's open operations, of the operation that a result belongs to.
    fn find_open_operation(
        &mut self,
        process: u64,
        phase: Phase,
        id: Option<&Datum>,
        key: Option<&Datum>,
    ) -> Result<usize, String> {
        let process_name = || self.history.process_name(process);
        let open_operations = self.open_operations.entry(process).or_default();
        let is_match = |open: &OpenOperation| match (id, key) {
            (Some(_), _) => open.file_id.as_ref() == id,
            (None, Some(key)) => open.key == *key,
            (None, None) => true,
        };
        let mut matching =
            (0..open_operations.len()).filter(|&index| is_match(&open_operations[index]));
        match (matching.next(), matching.next(), &open_operations[..]) {
            (Some(index), None, _) => Ok(index),
            (Some(_), Some(_), _) => Err(format!(
                "this result matches several open operations of process {}",
                process_name()
            )),
            // A failed result may hold an error message where the key should be. If the process has only one open
            // operation, the result must belong to that operation.
            (None, _, [_]) if id.is_none() && phase != Phase::Ok => Ok(0),
            (None, _, [open]) if id.is_none() => Err(format!(
                "this is a result for key {}, but process {} invoked an operation on key {} on line {}",
                key.unwrap_or(&Datum::Nil),
                process_name(),
                open.key,
                open.line
            )),
            (None, _, []) if self.last_ended_lines.contains_key(&process) => {
                let (invocation_line, result_line) = self.last_ended_lines[&process];
                Err(format!(
                    "process {} has a second result for its operation on line {invocation_line}, which \
                     ended on line {result_line}",
                    process_name()
                ))
            }
            (None, ..) => {
                Err(format!("this result matches no open operation of process {}", process_name()))
            }
        }
    }
}
