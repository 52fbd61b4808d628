//! Parses histories in the notation of textbooks. A history lists the reads and writes of several processes.
//!
//! Each process has one line. `P1: W(x)a R(x)b` means that process P1 writes `a` to the key `x`, and then reads `b`
//! from `x`. Operations have no timestamps. A key without a value reads as `NIL`. Letter case does not matter
//! in keys and in the names of processes, which keep the spelling of their first mention.

mod operation;
mod warnings;

use std::collections::BTreeMap;

use ringside_lab::checker::{Call, Datum, History, RecordedHistory};
use ringside_language::text;

use super::error::{ExampleError, Suggestion, Warning};
use super::line::{check_size_and_characters, normalized, strip_bullets};
use operation::{Operation, parse_start, parse_whole_value, skip_gap};

/// The maximum number of operations in a history.
const MAX_OPERATIONS: usize = 10_000;
/// The keywords of the line that gives the keys an initial value other than `NIL`. Longer spellings come first.
const INITIALLY: [&str; 6] =
    ["initial values", "initial value", "initial state", "initially", "initial", "init"];
/// The number of lines in which [`TextbookHistory::looks_like_history`] looks for a process.
const MAX_LEADING_LINES: usize = 5;

/// A history parsed from textbook notation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextbookHistory {
    /// The operations, each with its line number. Only the order of operations within one process is meaningful.
    pub record: RecordedHistory,
    /// The value that all keys begin with, if a line gives one.
    pub initial: Option<Datum>,
    /// Whether the initial value is assumed to be 0. That happens if no line gives an initial value, but a read returns
    /// a 0 that nobody wrote.
    is_zero_assumed: bool,
    /// The title, if a line gives one.
    pub title: Option<String>,
    /// The first few lines that are accepted, but probably mean something else.
    pub warnings: Vec<Warning>,
}

impl TextbookHistory {
    /// Returns the initial value of all keys, with a remark for the user if the value was assumed.
    pub fn initial_value(&self) -> (Datum, Option<&'static str>) {
        if self.is_zero_assumed {
            return (
                Datum::Int(0),
                Some(text!(
                    "Nobody writes the 0 that is read, so the keys are assumed to begin with 0."
                )),
            );
        }
        (self.initial.clone().unwrap_or_default(), None)
    }

    /// Whether `text` looks like a textbook history: one of its first lines starts with a process name, a colon and an
    /// operation, as in `P1: W(`. Lines with a title or initial values do not count.
    pub fn looks_like_history(text: &str) -> bool {
        let lines = text.lines().take(super::MAX_LINES).map(strip_decoration).filter(|line| {
            !line.is_empty() && strip_keyword(line, "title").or(initial_assignments(line)).is_none()
        });
        lines.take(MAX_LEADING_LINES).filter_map(|line| line.split_once(':')).any(|(name, rest)| {
            !name.contains(['{', '"'])
                && (1..=2).contains(&name.split_whitespace().count())
                && parse_start(skip_gap(rest)).is_some()
        })
    }

    /// Parses a history.
    ///
    /// # Errors
    ///
    /// Returns an error at the first word that cannot be parsed, or if the text exceeds a size limit.
    pub fn parse(text: &str) -> Result<Self, ExampleError> {
        let text = normalized(text);
        check_size_and_characters(&text)?;
        let mut processes = Processes::default();
        let mut initial_values = InitialValues::default();
        let mut title = None;
        for (line, line_number) in text.lines().map(strip_decoration).zip(1..) {
            if let Some(rest) = strip_keyword(line, "title") {
                title = Some(rest.to_owned());
            } else if let Some(rest) = initial_assignments(line) {
                initial_values.add_line(line_number, rest)?;
            } else if !skip_gap(line).is_empty() {
                processes.add_line(line_number, line)?;
            }
        }
        let Processes { history, line_numbers, .. } = processes;
        let initial = initial_values.into_value(&history)?;
        let is_zero_assumed = initial.is_none() && keys_appear_to_start_at_zero(&history);
        let record = RecordedHistory::new(history, line_numbers);
        let mut typed = Self { record, initial, is_zero_assumed, title, warnings: Vec::new() };
        typed.warnings = warnings::find(&typed, &text);
        Ok(typed)
    }
}

/// The operations of all processes, collected from lines such as `P1: W(x)a R(x)b`.
#[derive(Default)]
struct Processes {
    history: History<Datum, Datum>,
    /// The line of each operation.
    line_numbers: Vec<u32>,
    /// The number of each process, indexed by its lowercase name.
    numbers: BTreeMap<String, u64>,
    /// The first spelling of each key, indexed by the lowercase key.
    key_spellings: BTreeMap<String, String>,
}

impl Processes {
    fn add_line(&mut self, line_number: u32, line: &str) -> Result<(), ExampleError> {
        let Some((name, operations)) =
            line.split_once(':').filter(|(name, _)| !name.contains('(') && !name.trim().is_empty())
        else {
            let reason = text!("A line of a history begins with its process and a colon.");
            return Err(error(line_number, line, reason, "P1: W(x)a R(x)b"));
        };
        let name = name.trim();
        let next_number = self.numbers.len() as u64;
        let process = *self.numbers.entry(name.to_lowercase()).or_insert(next_number);
        if process == next_number {
            self.history.name_process(process, name.to_owned());
        }
        let mut rest = skip_gap(operations);
        while !rest.is_empty() {
            if self.line_numbers.len() == MAX_OPERATIONS {
                return Err(too_many_operations(line_number, rest));
            }
            let Some(operation) = Operation::parse(rest) else {
                let reason =
                    text!("An operation is a write W(x)a or a read R(x)a, with a key and a value.");
                return Err(error(line_number, rest, reason, &format!("{name}: W(x)a R(x)b")));
            };
            rest = skip_gap(operation.rest);
            self.add_operation(process, operation);
            self.line_numbers.push(line_number);
        }
        Ok(())
    }

    /// Appends an operation to the history, as an invocation that succeeds at once.
    fn add_operation(&mut self, process: u64, operation: Operation<'_>) {
        let Operation { is_write, key, value, .. } = operation;
        let spelling =
            self.key_spellings.entry(key.to_lowercase()).or_insert_with(|| key.to_owned());
        let key = Datum::Text(spelling.clone());
        if is_write {
            let id = self.history.invoke(process, key, Call::Write(value));
            self.history.ok(id);
        } else {
            let id = self.history.invoke(process, key, Call::Read(None));
            self.history.ok_read(id, value);
        }
    }
}

/// The initial value of the keys, collected from lines such as `initially 0` and `x = y = 0`.
#[derive(Default)]
struct InitialValues {
    /// The value, and the number of the line that gives it.
    value_and_line: Option<(Datum, u32)>,
    /// The keys that the lines name, in lower case. An empty list means all keys.
    keys: Vec<String>,
}

impl InitialValues {
    /// Adds the assignments of one line, such as `x = y = 0` or `x = 0, y = 0`. All must give the same value.
    fn add_line(&mut self, line_number: u32, text: &str) -> Result<(), ExampleError> {
        // Without the spaces around its equals signs, each assignment is one word.
        let compact = text.split('=').map(str::trim).collect::<Vec<_>>().join("=");
        let assignments = compact
            .split(|character: char| character.is_whitespace() || matches!(character, ',' | ';'))
            .filter(|word| !word.is_empty() && !word.eq_ignore_ascii_case("and"));
        for assignment in assignments {
            let mut operands = assignment.split('=');
            let value = operands.next_back().and_then(parse_whole_value).filter(|value| {
                self.value_and_line.as_ref().is_none_or(|(earlier, _)| earlier == value)
            });
            let value = value.ok_or_else(|| single_value_error(line_number, assignment))?;
            self.value_and_line = Some((value, line_number));
            self.keys.extend(operands.map(str::to_lowercase));
        }
        Ok(())
    }

    /// Returns the initial value, after checking that it applies to every key in `history`.
    fn into_value(self, history: &History<Datum, Datum>) -> Result<Option<Datum>, ExampleError> {
        let Some((value, line_number)) = self.value_and_line else { return Ok(None) };
        let mut used_keys = history.operations().iter().map(|operation| operation.key.to_string());
        match used_keys
            .find(|key| !self.keys.is_empty() && !self.keys.contains(&key.to_lowercase()))
        {
            Some(key) => Err(single_value_error(line_number, &key)),
            None => Ok(Some(value)),
        }
    }
}

fn single_value_error(line_number: u32, word: &str) -> ExampleError {
    error(line_number, word, text!("All keys must begin with the same value."), "initially 0")
}

/// Returns the assignments in a line that sets initial values, or `None` for any other line.
fn initial_assignments(line: &str) -> Option<&str> {
    INITIALLY
        .iter()
        .find_map(|keyword| strip_keyword(line, keyword))
        .or_else(|| (line.contains('=') && !line.contains([':', '('])).then_some(line))
}

/// Whether the keys appear to have the initial value 0: no read returns `NIL`, and some read returns 0 for a key to
/// which nobody wrote 0.
fn keys_appear_to_start_at_zero(history: &History<Datum, Datum>) -> bool {
    let operations = history.operations();
    let zero = Some(&Datum::Int(0));
    let keys_written_zero: Vec<&Datum> = operations
        .iter()
        .filter(|operation| operation.call.written() == zero)
        .map(|operation| &operation.key)
        .collect();
    operations.iter().all(|operation| operation.call.observed() != Some(&Datum::Nil))
        && operations.iter().any(|operation| {
            operation.call.observed() == zero && !keys_written_zero.contains(&&operation.key)
        })
}

/// Strips a leading byte order mark or bullet, a `#` comment and any final full stop from a line.
fn strip_decoration(line: &str) -> &str {
    let line = strip_bullets(line.trim_start_matches('\u{feff}'));
    line.split('#').next().unwrap_or_default().trim_end().trim_end_matches('.')
}

/// If `line` begins with `keyword`, returns the rest of the line. A colon or a comma may follow the keyword. But in
/// `init: W(x)0` the keyword names a process, and in `init = 0` a key.
fn strip_keyword<'line>(line: &'line str, keyword: &str) -> Option<&'line str> {
    let (_, after) = line
        .split_at_checked(keyword.len())
        .filter(|(beginning, _)| beginning.eq_ignore_ascii_case(keyword))?;
    let rest = after.trim_start().strip_prefix([':', ',']).unwrap_or(after).trim();
    let is_process = after.contains(':') && parse_start(skip_gap(rest)).is_some();
    let is_whole_word = after.starts_with(|next: char| next.is_whitespace() || ":,".contains(next));
    (is_whole_word && !rest.is_empty() && !rest.starts_with('=') && !is_process).then_some(rest)
}

/// Builds the error for a history with more than [`MAX_OPERATIONS`]. `rest` starts with the first surplus operation.
fn too_many_operations(line_number: u32, rest: &str) -> ExampleError {
    let reason = text!("A typed history can have up to {MAX_OPERATIONS} operations.");
    ExampleError { suggestion: Suggestion::Nothing, ..error(line_number, rest, &reason, "") }
}

/// Builds an error at the first word of `rest`. `sample` is a valid line, which the user sees as an example.
fn error(line_number: u32, rest: &str, reason: &str, sample: &str) -> ExampleError {
    let word = rest.split_whitespace().next().unwrap_or_default().to_owned();
    ExampleError {
        line: line_number,
        word,
        reason: reason.to_owned(),
        suggestion: Suggestion::Sample(sample.to_owned()),
    }
}
