//! Parses histories in the notation of textbooks. A history lists the reads and writes of several processes.
//!
//! Each process has one line. `P1: W(x)a R(x)b` means that process P1 writes `a` to the key `x`, and then reads `b`
//! from `x`. Operations have no timestamps. A key without a value reads as `NIL`.

use ringside_lab::checker::{Call, Datum, History, RecordedHistory};
use ringside_language::text;

use super::error::{ExampleError, Suggestion};
use super::line::{check_size_and_characters, normalized, strip_bullets};

/// The maximum number of operations in a history.
const MAX_OPERATIONS: usize = 10_000;
/// The keyword of the line that gives the keys an initial value other than `NIL`.
const INITIALLY: &str = "initially";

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

    /// Whether `text` looks like a textbook history: its first line starts with a process name, a colon and an
    /// operation, as in `P1: W(`. Lines with a title or initial values are skipped.
    pub fn looks_like_history(text: &str) -> bool {
        let mut lines = text
            .lines()
            .take(super::MAX_LINES)
            .map(strip_decoration)
            .filter(|line| !line.is_empty());
        let first_line =
            lines.find(|line| strip_keyword(line, "title").or(initial_assignments(line)).is_none());
        first_line.and_then(|line| line.split_once(':')).is_some_and(|(name, rest)| {
            !name.trim().contains([' ', '{', '"'])
                && parse_operation_start(rest.trim_start()).is_some()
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
        let mut history = History::new();
        let mut line_numbers = Vec::new();
        let mut process_names: Vec<String> = Vec::new();
        let mut initial_values = InitialValues::default();
        let mut title = None;
        for (line, line_number) in
            text.lines().map(strip_decoration).zip(1..).filter(|(line, _)| !line.is_empty())
        {
            if let Some(rest) = strip_keyword(line, "title") {
                title = Some(rest.to_owned());
                continue;
            }
            if let Some(rest) = initial_assignments(line) {
                initial_values.add_line(line_number, rest)?;
                continue;
            }
            let Some((name, mut rest)) = line
                .split_once(':')
                .filter(|(name, _)| !name.contains('(') && !name.trim().is_empty())
            else {
                return Err(error(
                    line_number,
                    line,
                    text!("A line of a history begins with its process and a colon."),
                    "P1: W(x)a R(x)b",
                ));
            };
            let name = name.trim();
            // Processes are numbered in the order in which their names first appear.
            let process_number = process_names
                .iter()
                .position(|known_name| *known_name == name.to_lowercase())
                .unwrap_or_else(|| {
                    history.name_process(process_names.len() as u64, name.to_owned());
                    process_names.push(name.to_lowercase());
                    process_names.len() - 1
                }) as u64;
            while let rest_of_line = rest.trim_start_matches(is_separator)
                && !rest_of_line.is_empty()
            {
                if line_numbers.len() == MAX_OPERATIONS {
                    return Err(too_many_operations(line_number, rest_of_line));
                }
                let Some(operation) = Operation::parse(rest_of_line) else {
                    let reason = text!(
                        "An operation is a write W(x)a or a read R(x)a, with a key and a value."
                    );
                    return Err(error(
                        line_number,
                        rest_of_line,
                        reason,
                        &format!("{name}: W(x)a R(x)b"),
                    ));
                };
                operation.add_to(&mut history, process_number);
                line_numbers.push(line_number);
                rest = operation.rest;
            }
        }
        let initial = initial_values.into_value(&history)?;
        let is_zero_assumed = initial.is_none() && keys_appear_to_start_at_zero(&history);
        Ok(Self {
            record: RecordedHistory::new(history, line_numbers),
            initial,
            is_zero_assumed,
            title,
        })
    }
}

/// The initial value of the keys, collected from lines such as `initially 0` and `x = y = 0`.
#[derive(Default)]
struct InitialValues {
    /// The value, and the number of the line that gives it.
    value_and_line: Option<(Datum, u32)>,
    /// The keys that the lines name. An empty list means all keys.
    keys: Vec<Datum>,
}

impl InitialValues {
    /// Adds the assignments of one line, such as `x = y = 0` or `x = 0, y = 0`. All must give the same value.
    fn add_line(&mut self, line_number: u32, text: &str) -> Result<(), ExampleError> {
        for assignment in text.split([',', ';']).flat_map(|part| part.split(" and ")) {
            let mut operands = assignment.split('=').map(str::trim);
            let value_text = operands.next_back().unwrap_or_default();
            let contradicts_earlier_value = self
                .value_and_line
                .as_ref()
                .is_some_and(|(value, _)| *value != parse_datum(value_text));
            if value_text.is_empty()
                || value_text.contains(char::is_whitespace)
                || contradicts_earlier_value
            {
                return Err(single_value_error(line_number, assignment));
            }
            self.value_and_line = Some((parse_datum(value_text), line_number));
            self.keys.extend(operands.map(|key| Datum::Text(key.to_owned())));
        }
        Ok(())
    }

    /// Returns the initial value, after checking that it applies to every key in `history`.
    fn into_value(self, history: &History<Datum, Datum>) -> Result<Option<Datum>, ExampleError> {
        let Some((value, line_number)) = self.value_and_line else { return Ok(None) };
        let mut used_keys = history.operations().iter().map(|operation| &operation.key);
        match used_keys.find(|key| !self.keys.is_empty() && !self.keys.contains(key)) {
            Some(key) => Err(single_value_error(line_number, &key.to_string())),
            None => Ok(Some(value)),
        }
    }
}

fn single_value_error(line_number: u32, word: &str) -> ExampleError {
    error(line_number, word, text!("All keys must begin with the same value."), "initially 0")
}

/// Returns the assignments in a line that sets initial values, or `None` for any other line.
fn initial_assignments(line: &str) -> Option<&str> {
    strip_keyword(line, INITIALLY)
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

/// An operation parsed from the start of a string.
struct Operation<'text> {
    is_write: bool,
    key: &'text str,
    value: &'text str,
    /// The unparsed text after the operation.
    rest: &'text str,
}

impl<'text> Operation<'text> {
    /// Parses `W(x)a`, `W(x)=a`, `R(x)->a`, `W(x,a)` or `W(x=a)`.
    fn parse(text: &'text str) -> Option<Self> {
        let (is_write, inside) = parse_operation_start(text)?;
        let (inside, after) = inside.split_once(')')?;
        let (key, value, rest) = if let Some((key, value)) = inside.split_once([',', '=']) {
            (key.trim(), value.trim(), after)
        } else {
            let after = after.trim_start();
            let value_prefixes = ["->", "\u{2192}", "=>", "=", ":"];
            let after = value_prefixes
                .iter()
                .find_map(|prefix| after.strip_prefix(prefix))
                .unwrap_or(after)
                .trim_start();
            let (value, rest) = after.split_at(after.find(is_separator).unwrap_or(after.len()));
            (inside.trim(), value, rest)
        };
        let is_word = |word: &str| {
            !word.is_empty()
                && !word.contains(|character: char| {
                    character.is_whitespace() || "(),=".contains(character)
                })
        };
        (is_word(key) && is_word(value)).then_some(Self { is_write, key, value, rest })
    }

    /// Appends the operation to `history`, as an invocation that succeeds at once.
    fn add_to(&self, history: &mut History<Datum, Datum>, process: u64) {
        let key = Datum::Text(self.key.to_owned());
        if self.is_write {
            let id = history.invoke(process, key, Call::Write(parse_datum(self.value)));
            history.ok(id);
        } else {
            let id = history.invoke(process, key, Call::Read(None));
            history.ok_read(id, parse_datum(self.value));
        }
    }
}

/// Parses an operation up to its opening bracket, such as `W(`, `read(` or `r1(`. A digit after the verb is ignored.
/// Returns whether the operation is a write, and the text after the bracket.
fn parse_operation_start(text: &str) -> Option<(bool, &str)> {
    let (verb, rest) = text.split_once('(')?;
    match verb.trim_end().trim_end_matches(char::is_numeric).to_lowercase().as_str() {
        "w" | "write" => Some((true, rest)),
        "r" | "read" => Some((false, rest)),
        _ => None,
    }
}

/// Parses a value, which is `NIL` (also written as `null` or the bottom symbol), an integer or any other word.
fn parse_datum(word: &str) -> Datum {
    match word.to_lowercase().as_str() {
        "nil" | "null" | "\u{22a5}" => Datum::Nil,
        _ => word.parse().map_or_else(|_| Datum::Text(word.to_owned()), Datum::Int),
    }
}

fn is_separator(character: char) -> bool {
    character.is_whitespace() || matches!(character, ',' | ';')
}

/// Strips a leading byte order mark or bullet, a `#` comment and any final full stop from a line.
fn strip_decoration(line: &str) -> &str {
    let line = strip_bullets(line.trim_start_matches('\u{feff}'));
    line.split('#').next().unwrap_or_default().trim_end().trim_end_matches('.')
}

/// If `line` begins with `keyword`, returns the rest of the line.
fn strip_keyword<'line>(line: &'line str, keyword: &str) -> Option<&'line str> {
    let (first_word, rest) = line.split_once(char::is_whitespace)?;
    first_word.eq_ignore_ascii_case(keyword).then(|| rest.trim())
}

/// Builds the error for a history with more than [`MAX_OPERATIONS`]. `rest` starts with the first surplus operation.
fn too_many_operations(line_number: u32, rest: &str) -> ExampleError {
    let reason = text!(
        "A typed history can have up to {MOST_OPERATIONS} operations.",
        MOST_OPERATIONS = MAX_OPERATIONS
    );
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
