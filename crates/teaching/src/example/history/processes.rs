//! Collects the operations of all processes, and puts their beginnings and ends into one order.

use std::collections::{BTreeMap, BTreeSet};

use ringside_lab::checker::{Call, Datum, History, OperationId, RecordedHistory};
use ringside_lab::format::first_few;
use ringside_language::{count, text};
use ringside_sorted::sort_by;

use super::bars::{self, Bar};
use super::operation::{Operation, begins_with_other_bar, nil_unless_written, skip_gap};
use super::{error, strip_decoration};
use crate::example::error::{ExampleError, Suggestion, Warning, displayed_word, first_names};

/// The maximum number of operations in a history.
const MAX_OPERATIONS: usize = 10_000;

/// A line such as `P1: W(x)a R(x)b`.
pub(super) struct ProcessLine<'text> {
    number: u32,
    /// The line as it was typed, in which the columns count.
    whole_line: &'text str,
    name: String,
    pub(super) operations: &'text str,
}

impl<'text> ProcessLine<'text> {
    /// Splits numbered lines. If all of them begin with a bar, each line is a process of its own.
    pub(super) fn split_all(lines: &[(u32, &'text str)]) -> Result<Vec<Self>, ExampleError> {
        if !lines.iter().all(|(_, line)| bars::begins_with_bar(strip_decoration(line))) {
            return lines.iter().map(|(number, line)| Self::split(*number, line)).collect();
        }
        let processes = lines.iter().zip(1..).map(|(&(number, whole_line), process)| Self {
            number,
            whole_line,
            name: format!("P{process}"),
            operations: strip_decoration(whole_line),
        });
        Ok(processes.collect())
    }

    fn split(number: u32, whole_line: &'text str) -> Result<Self, ExampleError> {
        let line = strip_decoration(whole_line);
        let is_name = |name: &str| !name.contains('(') && !name.trim().is_empty();
        let Some((name, operations)) = line.split_once(':').filter(|(name, _)| is_name(name))
        else {
            return Err(missing_name_error(number, line));
        };
        Ok(Self { number, whole_line, name: name.trim().to_owned(), operations })
    }

    fn warning(&self, operations: &[(Operation<'_>, Bar)]) -> Option<Warning> {
        if operations.is_empty() {
            return Some(Warning::new(
                self.number,
                &self.name,
                text!("This is read as a process without operations."),
            ));
        }
        let subscript = |verb: &str| verb.replace(char::is_alphabetic, "");
        let mut verbs = operations
            .iter()
            .map(|(operation, _)| operation.verb)
            .filter(|verb| verb.ends_with(char::is_numeric));
        if let Some(first) = verbs.next()
            && let Some(other) = verbs.find(|verb| subscript(verb) != subscript(first))
        {
            let reason = text!(
                "This number is ignored, so the whole line is one process. Give each process its own line."
            );
            return Some(Warning::new(self.number, other, reason));
        }
        let keys = operations.iter().map(|(operation, _)| operation.key);
        keys.chain([self.name.as_str()]).find_map(|name| Warning::about_name(self.number, name))
    }

    /// Parses the operations of a line without bars.
    fn plain_operations(&self) -> Result<Vec<Operation<'text>>, ExampleError> {
        let mut operations = Vec::new();
        let mut rest = skip_gap(self.operations);
        while !rest.is_empty() {
            if begins_with_other_bar(rest) {
                let reason = text!("A bar needs a | at each end.");
                return Err(error(self.number, rest, reason, bars::SAMPLE));
            }
            let Some(operation) = Operation::parse(rest) else {
                let reason =
                    text!("An operation is a write W(x)a or a read R(x)a, with a key and a value.");
                return Err(error(
                    self.number,
                    rest,
                    reason,
                    &format!("{}: W(x)a R(x)b", self.name),
                ));
            };
            rest = skip_gap(operation.rest);
            operations.push(operation);
        }
        Ok(operations)
    }
}

fn missing_name_error(line_number: u32, line: &str) -> ExampleError {
    let reason = text!(
        "A line of a history begins with its process and a colon, and has all operations of that process."
    );
    error(line_number, line, reason, "P1: W(x)a R(x)b")
}

/// An operation with its process, its line and its time.
struct TimedOperation<'text> {
    operation: Operation<'text>,
    process: u64,
    line_number: u32,
    bar: Bar,
}

/// The operations of all processes.
#[derive(Default)]
pub(super) struct Processes<'text> {
    operations: Vec<TimedOperation<'text>>,
    /// The first spelling of each process's name.
    names: Vec<&'text str>,
    /// The number of each process, indexed by its lowercase name.
    numbers: BTreeMap<String, u64>,
    /// The first spelling of each key, indexed by the lowercase key.
    key_spellings: BTreeMap<String, &'text str>,
    /// At most one warning for each line, about its names and subscripts.
    pub(super) warnings: Vec<Warning>,
}

impl<'text> Processes<'text> {
    pub(super) fn add_line(
        &mut self,
        line: &'text ProcessLine<'text>,
        has_bars: bool,
    ) -> Result<(), ExampleError> {
        let next_number = self.names.len() as u64;
        let process = *self.numbers.entry(line.name.to_lowercase()).or_insert(next_number);
        if process == next_number {
            self.names.push(&line.name);
        }
        let operations: Vec<_> = if !has_bars {
            // Without bars, each operation ends before the next one begins.
            let times = (self.operations.len()..).map(|index| index as f64);
            let bars = times.map(|start| Bar { start, end: start + 0.5 });
            line.plain_operations()?.into_iter().zip(bars).collect()
        } else if line.name.contains('|') {
            return Err(missing_name_error(line.number, &line.name));
        } else {
            bars::parse_line(line.number, line.whole_line, line.operations)?
        };
        self.warnings.extend(line.warning(&operations));
        for (mut operation, bar) in operations {
            operation.key =
                self.key_spellings.entry(operation.key.to_lowercase()).or_insert(operation.key);
            self.operations.push(TimedOperation {
                operation,
                process,
                line_number: line.number,
                bar,
            });
        }
        if self.operations.len() > MAX_OPERATIONS {
            let reason = text!("A typed history can have up to {MAX_OPERATIONS} operations.");
            let error = error(line.number, "", &reason, "");
            return Err(ExampleError { suggestion: Suggestion::Nothing, ..error });
        }
        Ok(())
    }

    /// Says in one line how the text was read.
    pub(super) fn summary(&self) -> String {
        let describe = |(name, process): (&&str, u64)| {
            let number = self.operations.iter().filter(|timed| timed.process == process).count();
            count!(
                number as u64,
                "{name} (# operation)",
                "{name} (# operations)",
                name = displayed_word(name)
            )
        };
        let processes: Vec<String> = self.names.iter().zip(0..).map(describe).collect();
        let keys: Vec<String> = self.key_spellings.values().map(ToString::to_string).collect();
        text!(
            "Processes: {processes}. Keys: {keys}.",
            processes = first_few(&processes, 6),
            keys = first_names(&keys)
        )
    }

    /// Returns the history, and the bar of each of its operations.
    pub(super) fn into_record(mut self) -> Result<(RecordedHistory, Vec<Bar>), ExampleError> {
        // A history numbers its operations in the order in which they begin.
        sort_by(&mut self.operations, |one, other| one.bar.start.total_cmp(&other.bar.start));
        let mut events = Vec::new();
        for (timed, id) in self.operations.iter().zip(0..) {
            events.extend([(timed.bar.start, id, false), (timed.bar.end, id, true)]);
        }
        sort_by(&mut events, |one, other| one.0.total_cmp(&other.0));
        let mut history = History::new();
        for (name, process) in self.names.iter().zip(0..) {
            history.name_process(process, (*name).to_owned());
        }
        let writes = self.operations.iter().filter(|timed| timed.operation.is_write);
        let written: BTreeSet<&Datum> = writes.map(|timed| &timed.operation.value).collect();
        let mut is_busy = vec![false; self.names.len()];
        for (_, id, is_end) in events {
            let TimedOperation { operation, process, line_number, .. } =
                &self.operations[id as usize];
            if std::mem::replace(&mut is_busy[*process as usize], !is_end) && !is_end {
                let reason = text!(
                    "A process does one operation at a time, but two of its bars overlap. Put all its bars on one line."
                );
                let error = error(*line_number, self.names[*process as usize], reason, "");
                return Err(ExampleError { suggestion: Suggestion::Nothing, ..error });
            }
            let key = || Datum::Text(operation.key.to_owned());
            let value =
                nil_unless_written(operation.value.clone(), |value| written.contains(value));
            match (is_end, operation.is_write) {
                (false, true) => _ = history.invoke(*process, key(), Call::Write(value)),
                (false, false) => _ = history.invoke(*process, key(), Call::Read(None)),
                (true, true) => history.ok(OperationId(id)),
                (true, false) => history.ok_read(OperationId(id), value),
            }
        }
        let lines = self.operations.iter().map(|timed| timed.line_number).collect();
        let bars = self.operations.iter().map(|timed| timed.bar).collect();
        Ok((RecordedHistory::new(history, lines), bars))
    }
}
