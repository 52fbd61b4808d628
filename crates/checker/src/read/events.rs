//! Builds a history by pairing each invocation in a file with its result.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use super::fields::{Fields, Function, KeyLocation, Time};
use super::{EventOrder, ReadError, RecordedHistory};
use crate::{Call, Datum, History, OperationId, Phase};

/// An invocation that has no result yet.
struct OpenCall {
    operation: OperationId,
    /// The operation's ID in the file, if it has one.
    id: Option<Datum>,
    key: Datum,
    line: u32,
    time: Option<Time>,
    /// The time and line of the latest invocation among the operations that had ended before this line.
    after: Option<(Time, u32)>,
}

/// The events that have been read from a file.
#[derive(Default)]
pub(super) struct Events {
    clients: Vec<Fields>,
    /// The line and the process of the first event that does not belong to a client, such as a nemesis event.
    other: Option<(u32, Datum)>,
    others: u32,
    /// The names of the fields that were ignored in events without a key.
    ignored: BTreeSet<String>,
}

impl Events {
    /// Adds the event on a line of the file.
    pub(super) fn add(&mut self, line: u32, datum: Datum) -> Result<(), ReadError> {
        match Fields::new(line, datum).map_err(|problem| ReadError { line, problem })? {
            Ok(mut fields) => {
                self.ignored.extend(std::mem::take(&mut fields.ignored));
                self.clients.push(fields);
            }
            Err(process) => {
                self.others += 1;
                self.other.get_or_insert((line, process));
            }
        }
        Ok(())
    }

    /// Pairs the events into the operations of a history. Operations without a result have an unknown outcome.
    pub(super) fn into_history(mut self, order: EventOrder) -> Result<RecordedHistory, ReadError> {
        if self.clients.is_empty() {
            return Err(self.no_operations());
        }
        match order {
            EventOrder::Checked => {}
            EventOrder::Lines => self.clients.iter_mut().for_each(|fields| fields.time = None),
            EventOrder::Times => self.sort_by_time()?,
        }
        let keys_in_values = keys_in_values(&self.clients)?;
        let mut builder = Builder {
            // Few files have read-modify-writes, and only those files need the IDs of ended operations.
            has_modifications: self.clients.iter().any(|fields| fields.modifies.is_some()),
            ..Builder::default()
        };
        for mut fields in self.clients {
            let line = fields.line;
            let (key, value) = if keys_in_values {
                // A failed operation's value need not be a pair. Often it is the reason for the failure.
                fields.split_value().map_or((None, None), |(key, value)| (Some(key), Some(value)))
            } else {
                (fields.key.take(), fields.value.take())
            };
            let added = match fields.phase {
                Phase::Invoke => builder.invoke(fields, key, value),
                _ => builder.answer(fields, key.as_ref(), value),
            };
            added.map_err(|problem| ReadError { line, problem })?;
        }
        let ignored_fields =
            if keys_in_values { Vec::new() } else { self.ignored.into_iter().collect() };
        Ok(RecordedHistory { history: builder.history, lines: builder.lines, ignored_fields })
    }

    fn sort_by_time(&mut self) -> Result<(), ReadError> {
        if let Some(event) = self.clients.iter().find(|event| event.time.is_none()) {
            return Err(ReadError {
                line: event.line,
                problem: "this event has no time to sort it by".to_owned(),
            });
        }
        // Every time is a finite number or a string, so any two times can be compared.
        self.clients
            .sort_by(|one, other| one.time.partial_cmp(&other.time).unwrap_or(Ordering::Equal));
        Ok(())
    }

    fn no_operations(&self) -> ReadError {
        let Some((line, process)) = &self.other else {
            let problem = "this file has no events, so there is nothing to check";
            return ReadError { line: 1, problem: problem.to_owned() };
        };
        let problem = match self.others {
            1 => format!(
                "the only event in this file belongs to process {process}, and is not a client \
                 operation"
            ),
            others => format!(
                "none of the {others} events in this file is a client operation: the first, on this \
                 line, belongs to process {process}"
            ),
        };
        ReadError { line: *line, problem }
    }
}

/// Whether the file puts each key inside the value, as `[key value]`. In such a file every invocation has a pair, even
/// a read whose result is not known yet.
fn keys_in_values(events: &[Fields]) -> Result<bool, ReadError> {
    let invocations = events.iter().filter(|event| event.phase == Phase::Invoke);
    let locations: Vec<(KeyLocation, u32)> =
        invocations.map(|event| (event.key_location(), event.line)).collect();
    let has = |wanted_location| locations.iter().any(|(location, _)| *location == wanted_location);
    if has(KeyLocation::Unnamed) && !has(KeyLocation::Field) {
        return Ok(false);
    }
    let Some(&(expected, first)) = locations.first() else { return Ok(false) };
    match locations.iter().find(|(location, _)| *location != expected) {
        None => Ok(expected == KeyLocation::Value),
        Some(&(_, line)) => {
            let problem =
                format!("this event gives its key in a different place than line {first} does");
            Err(ReadError { line, problem })
        }
    }
}

/// A history under construction.
#[derive(Default)]
struct Builder {
    history: History<Datum, Datum>,
    /// The line of each operation's invocation.
    lines: Vec<u32>,
    /// The operations of each process that have no result yet.
    open: BTreeMap<u64, Vec<OpenCall>>,
    /// For each process, the invocation line and the result line of its last ended operation.
    ended: BTreeMap<u64, (u32, u32)>,
    /// The numbers assigned to the processes that the file identifies by name.
    names: BTreeMap<Datum, u64>,
    /// Whether any write in the file is part of a read-modify-write.
    has_modifications: bool,
    /// The latest operation with each ID. It is filled only if the file has read-modify-writes.
    by_id: BTreeMap<Datum, OperationId>,
    /// The time and line of the latest invocation among the operations that have ended.
    latest: Option<(Time, u32)>,
}

impl Builder {
    /// Returns the number of a process. Named processes get numbers from `i64::MAX` downwards, to avoid the numbers
    /// that the file uses.
    fn number(&mut self, process: Datum) -> u64 {
        if let Datum::Int(number @ 0..) = process {
            return number as u64;
        }
        let next = i64::MAX as u64 - self.names.len() as u64;
        let history = &mut self.history;
        *self.names.entry(process).or_insert_with_key(|name| {
            history.name_process(next, name.to_string());
            next
        })
    }

    fn invoke(
        &mut self,
        fields: Fields,
        key: Option<Datum>,
        value: Option<Datum>,
    ) -> Result<(), String> {
        let Fields { line, process, function, id, modifies, time, .. } = fields;
        let (process, key) = (self.number(process), key.unwrap_or_default());
        let call = function.call(value)?;
        let open = self.open.entry(process).or_default();
        let is_same =
            |open_call: &&OpenCall| open_call.id == id && (id.is_some() || open_call.key == key);
        if let Some(earlier) = open.iter().find(is_same) {
            return Err(format!(
                "process {} invokes again before line {} has a result",
                self.history.process_name(process),
                earlier.line
            ));
        }
        let operation = self.history.invoke(process, key.clone(), call);
        let identity = id.clone().filter(|_| self.has_modifications);
        open.push(OpenCall { operation, id, key, line, time, after: self.latest.clone() });
        self.lines.push(line);
        if let Some(read) = modifies {
            self.modify(operation, &read)?;
        }
        self.by_id.extend(identity.map(|id| (id, operation)));
        Ok(())
    }

    /// Records that a write modifies the result of the read with the given ID.
    fn modify(&mut self, write: OperationId, read: &Datum) -> Result<(), String> {
        if let Some(read) = self.by_id.get(read) {
            self.history.modifies(write, *read);
        }
        if self.history.operations()[write.0 as usize].modifies.is_some() {
            return Ok(());
        }
        Err(format!(
            "this event modifies operation {read}, but only a write can modify, and only an earlier \
             successful read by the same process of the same key"
        ))
    }

    fn answer(
        &mut self,
        fields: Fields,
        key: Option<&Datum>,
        value: Option<Datum>,
    ) -> Result<(), String> {
        let Fields {
            line: ended,
            process,
            phase,
            function,
            id,
            is_partial,
            is_unordered,
            time,
            ..
        } = fields;
        let process = self.number(process);
        let found = self.find(process, phase, id.as_ref(), key)?;
        let open = self.open.entry(process).or_default().swap_remove(found);
        let (operation, line) = (open.operation, open.line);
        self.ended.insert(process, (line, ended));
        self.check_times(open, time.as_ref())?;
        let invoked = &self.history.operations()[operation.0 as usize].call;
        let is_same = match function {
            Function::Read => matches!(invoked, Call::Read(_)),
            Function::Write => matches!(invoked, Call::Write(_)),
            Function::Delete => *invoked == Call::Write(Datum::Nil),
            Function::Cas => matches!(invoked, Call::Cas { .. }),
        };
        if !is_same {
            let (name, invoked) = (format!("{function:?}").to_lowercase(), invoked.name());
            return Err(format!(
                "this is the result of a {name}, but line {line} invoked a {invoked}"
            ));
        }
        if is_partial {
            self.history.partial(operation);
        }
        if is_unordered {
            self.history.unordered(operation);
        }
        let invoked = &self.history.operations()[operation.0 as usize].call;
        match (phase, invoked) {
            (Phase::Ok, Call::Read(_)) => {
                let value = value.ok_or(
                    "a successful read needs the value that it returned; use null or nil if it found nothing",
                )?;
                self.history.ok_read(operation, value);
            }
            (Phase::Ok, invoked) => {
                let value = value.filter(|value| *value != Datum::Nil);
                if value.is_some_and(|value| function.call(Some(value)).as_ref() != Ok(invoked)) {
                    let name = invoked.name();
                    return Err(format!(
                        "this {name} has a different value than it had on line {line}"
                    ));
                }
                self.history.ok(operation);
            }
            (Phase::Fail, _) => self.history.fail(operation),
            (Phase::Info | Phase::Invoke, _) => self.history.info(operation),
        }
        Ok(())
    }

    /// Rejects an operation that is listed after another operation but, by the timestamps, ended before that operation
    /// began. Smaller disagreements are normal, because a program reads the clock shortly before it writes the line.
    fn check_times(&mut self, call: OpenCall, end: Option<&Time>) -> Result<(), String> {
        if let (Some((began, other)), Some(end)) = (&call.after, end)
            && end < began
        {
            return Err(format!(
                "the lines and the times disagree: this operation is listed after the operation on \
                 line {other}, but ended before that operation began; add --order time to sort the \
                 events, or --order lines to ignore the times"
            ));
        }
        let invoked = call.time.map(|time| (time, call.line));
        if invoked > self.latest {
            self.latest = invoked;
        }
        Ok(())
    }

    /// Returns the index, among a process's open operations, of the operation that a result belongs to.
    fn find(
        &mut self,
        process: u64,
        phase: Phase,
        id: Option<&Datum>,
        key: Option<&Datum>,
    ) -> Result<usize, String> {
        let name = || self.history.process_name(process);
        let open = self.open.entry(process).or_default();
        let fits = |open_call: &OpenCall| match (id, key) {
            (Some(_), _) => open_call.id.as_ref() == id,
            (None, Some(key)) => open_call.key == *key,
            (None, None) => true,
        };
        let mut fitting = (0..open.len()).filter(|&index| fits(&open[index]));
        match (fitting.next(), fitting.next(), &open[..]) {
            (Some(found), None, _) => Ok(found),
            (Some(_), Some(_), _) => {
                Err(format!("this result matches several open operations of process {}", name()))
            }
            // In a failed result, the apparent key may really be the reason for the failure.
            (None, _, [_]) if id.is_none() && phase != Phase::Ok => Ok(0),
            (None, _, [open_call]) if id.is_none() => Err(format!(
                "this is a result for key {}, but process {} invoked an operation on key {} on line {}",
                key.unwrap_or(&Datum::Nil),
                name(),
                open_call.key,
                open_call.line
            )),
            (None, _, []) if self.ended.contains_key(&process) => {
                let (invoked, ended) = self.ended[&process];
                Err(format!(
                    "process {} has a second result for its operation on line {invoked}, which \
                     ended on line {ended}",
                    name()
                ))
            }
            (None, ..) => {
                Err(format!("this result matches no open operation of process {}", name()))
            }
        }
    }
}
