//! Parses histories in the notation of textbooks. A history lists the reads and writes of several processes.
//!
//! Each process has one line. `P1: W(x)a R(x)b` means that process P1 writes `a` to the key `x`, and then reads `b`
//! from `x`. Operations have no times, unless they are drawn as bars. A key without a value reads as `NIL`. Letter
//! case does not matter in keys and in the names of processes, which keep the spelling of their first mention.

mod bars;
mod operation;
mod processes;
mod warnings;

use ringside_lab::checker::register::{SearchLimits, presumed_initial};
use ringside_lab::checker::{Datum, History, RecordedHistory};
use ringside_lab::scenario::MAX_EXAMPLE_BYTES;
use ringside_language::text;

use super::error::{ExampleError, Suggestion, Warning};
use super::line::{before_comment, check_size_and_characters, normalized, strip_bullets};
use super::narration::explain_misplaced;
use super::{line::Line, statement};
use crate::ordering::{Consistency, ExplainedVerdict, holds_from_zero};
pub use bars::Bar;
use operation::{
    Operation, begins_with_other_bar, lacks_brackets, nil_unless_written, parse_start,
    parse_whole_value, skip_gap,
};
use processes::{ProcessLine, Processes};

/// The keywords of the line that gives the keys an initial value other than `NIL`. Longer spellings come first.
const INITIALLY: [&str; 6] =
    ["initial values", "initial value", "initial state", "initially", "initial", "init"];
/// The number of lines in which [`TextbookHistory::looks_like_history`] looks for a process.
const MAX_LEADING_LINES: usize = 5;

/// A history parsed from textbook notation.
#[derive(Clone, Debug, PartialEq)]
pub struct TextbookHistory {
    /// The operations, each with its line number. Without bars, only their order within one process is meaningful.
    pub record: RecordedHistory,
    /// The bar of each operation. The list is empty if the history has no real time.
    pub bars: Vec<Bar>,
    /// The value that all keys begin with, if a line gives one.
    pub initial: Option<Datum>,
    /// Whether the initial value is assumed to be 0. That happens if no line gives an initial value, but a read returns
    /// a 0 that nobody wrote.
    is_zero_assumed: bool,
    /// The title, if a line gives one.
    pub title: Option<String>,
    /// The first few lines that are accepted, but probably mean something else.
    pub warnings: Vec<Warning>,
    /// One line that says how the text was read.
    pub summary: String,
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

    /// Decides a model. If the history fails only for want of an initial value, the verdict begins by asking for it.
    pub fn check(&self, model: Consistency, limits: SearchLimits) -> ExplainedVerdict {
        let history = &self.record.history;
        let mut verdict = model.check(history, &self.initial_value().0, limits);
        if verdict.holds != Some(false) || self.initial.is_some() || self.is_zero_assumed {
            return verdict;
        }
        // Without real time, only a value that nobody writes, or a 0, is likely to be the initial one.
        let is_unwritten = |value: &&Datum| {
            history.operations().iter().all(|operation| operation.call.written() != Some(value))
        };
        let unwritten = presumed_initial(history, &Datum::Nil)
            .filter(is_unwritten)
            .filter(|value| model.check(history, value, limits).holds == Some(true));
        if let Some(value) =
            unwritten.or_else(|| holds_from_zero(history, model, limits).then_some(&Datum::Int(0)))
        {
            verdict.sentences.insert(0, text!("Did the keys begin with {value}? With the line “initially {value}”, the answer is yes."));
        }
        verdict
    }

    /// Lists the models that the history can be checked against, from the strongest.
    pub const fn models(&self) -> &'static [Consistency] {
        if self.bars.is_empty() {
            &[Consistency::Sequential, Consistency::Causal]
        } else {
            &[Consistency::Linearizable, Consistency::Sequential, Consistency::Causal]
        }
    }

    /// Whether `text` looks like a textbook history: one of its first lines starts with a process name, a colon and an
    /// operation, as in `P1: W(`, `P1: Wx1` or `P1: |--`, or starts with a bar, or is an operation below a name.
    /// Lines with a title or initial values do not count.
    pub fn looks_like_history(text: &str) -> bool {
        let beginning = normalized(&text.chars().take(MAX_EXAMPLE_BYTES).collect::<String>());
        let lines = beginning.lines().take(super::MAX_LINES).map(strip_decoration).filter(|line| {
            !line.is_empty() && strip_keyword(line, "title").or(initial_assignments(line)).is_none()
        });
        let mut is_below_name = false;
        lines.take(MAX_LEADING_LINES).any(|line| {
            let follows_name = std::mem::replace(&mut is_below_name, line.ends_with(':'));
            if bars::is_unnamed(line) || (follows_name && parse_start(line).is_some()) {
                return true;
            }
            let Some((name, rest)) = line.split_once(':') else { return false };
            // `nodes: Wx1` is a line of an example.
            let is_example_line = || Line::tokenize(1, line).and_then(statement::parse).is_ok();
            let is_short_or_bar = Operation::parse(skip_gap(rest)).is_some()
                || bars::begins_with_bar(rest)
                || lacks_brackets(skip_gap(rest));
            !name.contains(['{', '"'])
                && (1..=2).contains(&name.split_whitespace().count())
                && (parse_start(skip_gap(rest)).is_some()
                    || begins_with_other_bar(skip_gap(rest))
                    || (is_short_or_bar && !is_example_line()))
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
        Self::parse_lines(&text).map_err(|error| explain_misplaced(error, &text))
    }

    fn parse_lines(text: &str) -> Result<Self, ExampleError> {
        let mut process_lines = Vec::new();
        let mut initial_values = InitialValues::default();
        let mut title = None;
        for (whole_line, number) in text.lines().zip(1..) {
            let line = strip_decoration(whole_line);
            if let Some(rest) = strip_keyword(line, "title") {
                title = Some(rest.to_owned());
            } else if let Some(rest) = initial_assignments(line) {
                initial_values.add_line(number, rest)?;
            } else if !skip_gap(line).is_empty() {
                process_lines.push((number, whole_line));
            }
        }
        let process_lines = ProcessLine::split_all(&process_lines)?;
        let has_bars = process_lines.iter().any(|line| bars::begins_with_bar(line.operations));
        let mut processes = Processes::default();
        for line in &process_lines {
            processes.add_line(line, has_bars)?;
        }
        let summary = processes.summary();
        let warnings = std::mem::take(&mut processes.warnings);
        let (record, bars) = processes.into_record()?;
        let initial = initial_values.into_value(&record.history)?;
        let is_zero_assumed = initial.is_none() && keys_appear_to_start_at_zero(&record.history);
        let bars = if has_bars { bars } else { Vec::new() };
        let mut typed = Self { record, bars, initial, is_zero_assumed, title, warnings, summary };
        typed.warnings = warnings::find(&typed, text);
        Ok(typed)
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
            None => Ok(Some(nil_unless_written(value, |value| {
                history.operations().iter().any(|operation| operation.call.written() == Some(value))
            }))),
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
    before_comment(line).trim_end().trim_end_matches('.')
}

/// If `line` begins with `keyword`, returns the rest of the line. A colon or a comma may follow the keyword. But in
/// `init: W(x)0` the keyword names a process, and in `init = 0` a key.
fn strip_keyword<'line>(line: &'line str, keyword: &str) -> Option<&'line str> {
    let (_, after) = line
        .split_at_checked(keyword.len())
        .filter(|(beginning, _)| beginning.eq_ignore_ascii_case(keyword))?;
    let rest = after.trim_start().trim_prefix([':', ',']).trim();
    let is_bar = keyword != "title" && rest.starts_with("|-");
    let is_process = after.contains(':') && (parse_start(skip_gap(rest)).is_some() || is_bar);
    let is_whole_word = after.starts_with(|next: char| next.is_whitespace() || ":,".contains(next));
    (is_whole_word && !rest.is_empty() && !rest.starts_with('=') && !is_process).then_some(rest)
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
