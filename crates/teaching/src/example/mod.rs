//! Typed examples: the example from a slide as a few lines of text, which the real store answers.
//!
//! ```
//! use ringside_lab::answers::answers_of;
//! use ringside_teaching::example::Script;
//!
//! let text = "x = v0\nAnn writes x = v1, lost to A\nBen reads x, lost to C";
//! let example = Script::parse(text).unwrap().compile("A quorum read").unwrap();
//! assert_eq!(answers_of(example.scenario).unwrap()[1].summary, "v1");
//! ```
//!
//! A text becomes an ordinary scenario in four steps. `line` splits it into tokens, and `statement` and `request` parse
//! each line. `setup` builds the cluster from the first lines. `schedule` runs the remaining lines to find their
//! commands and start times. docs/examples.md describes the format.
//!
//! The parser is written by hand, because most of it consists of error messages with corrections. `suggestion`
//! tests each correction before it is offered, and `warnings` finds valid lines that probably mean something else.

mod actions;
mod cast;
mod cursor;
mod error;
mod forms;
mod history;
mod line;
mod puzzle;
mod puzzle_lines;
mod request;
mod schedule;
mod setup;
mod starters;
mod statement;
mod suggestion;
mod waits;
mod warnings;
mod write_order;

pub use error::{ExampleError, Suggestion, Warning};
pub use history::TextbookHistory;
pub use line::{MAX_LINES, normalized};
pub use puzzle::TypedPuzzle;
pub use puzzle_lines::{PuzzleTexts, Reason};
pub use starters::{STARTERS, Starter};

use ringside_lab::scenario::ExampleText;
use ringside_lab::{Instant, Scenario};

use cast::Cast;
use statement::{ParsedLine, Statement};

/// The version of the format of typed examples.
pub const FORMAT: u32 = 1;

/// A typed example that has been parsed but not yet run.
#[derive(Debug)]
pub struct Script {
    text: String,
    lines: Vec<ParsedLine>,
}

/// A typed example that has been compiled into a scenario.
#[derive(Clone, Debug, PartialEq)]
pub struct Example {
    /// The scenario, which includes the example's source text.
    pub scenario: Scenario,
    /// The lines after the setup.
    pub steps: Vec<ExampleStep>,
    /// The time at which the starting values are stored and no action has begun.
    pub actions_begin_at: Instant,
}

/// An action line of an example, with its start and end times.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExampleStep {
    /// The line number, starting at 1.
    pub line: u32,
    /// The time at which the action begins. A `meanwhile` line has the same start and end as the previous line.
    pub start: Instant,
    /// The time by which the action has ended and its messages have arrived.
    pub end: Instant,
    /// Whether the answer is hidden until the class has guessed.
    pub is_question: bool,
    /// A description of the action. It is empty for a request or a `show`, whose answer is displayed instead.
    pub sentence: String,
}

impl Script {
    /// Parses the lines of a text.
    ///
    /// # Errors
    ///
    /// Returns an error at the first word that cannot be parsed, or if the text exceeds a size limit.
    pub fn parse(text: &str) -> Result<Self, ExampleError> {
        let text = normalized(text);
        let lines = parse_lines(&text).map_err(|error| suggestion::checked(error, &text))?;
        Ok(Self { text, lines })
    }

    /// Lists the first few lines that are accepted, but probably mean something else.
    pub fn warnings(&self) -> Vec<Warning> {
        Cast::from_lines(&self.lines)
            .map(|cast| warnings::find(&self.lines, &cast))
            .unwrap_or_default()
    }

    /// Builds a scenario with the cluster and settings that the setup lines describe, but no events. `title` is used if
    /// the text has no title.
    ///
    /// # Errors
    ///
    /// Returns an error at the word that contradicts another line.
    pub fn setup(&self, title: &str) -> Result<Scenario, ExampleError> {
        Cast::from_lines(&self.lines)
            .and_then(|cast| setup::scenario(&self.lines, &cast, title))
            .map_err(|error| suggestion::checked(error, &self.text))
    }

    /// Builds the complete scenario, with its setup and its events.
    ///
    /// # Errors
    ///
    /// Returns the errors of [`Script::setup`] and [`Script::compile_on`].
    pub fn compile(&self, title: &str) -> Result<Example, ExampleError> {
        self.compile_on(self.setup(title)?)
    }

    /// Adds the action lines as events to the [setup](Script::setup) scenario, whose settings the caller may have
    /// changed.
    ///
    /// # Errors
    ///
    /// Returns an error at the first line that cannot be run, such as a crash of a node that is already down.
    pub fn compile_on(&self, setup: Scenario) -> Result<Example, ExampleError> {
        let names = setup.names.clone();
        Cast::from_lines(&self.lines)
            .and_then(|cast| {
                names.in_texts(|| schedule::schedule(&self.lines, &cast, setup, &self.text))
            })
            .map_err(|error| suggestion::checked(error, &self.text))
    }
}

fn parse_lines(text: &str) -> Result<Vec<ParsedLine>, ExampleError> {
    let lines = line::tokenize_lines(text)?.into_iter().map(statement::parse);
    let mut lines = lines.collect::<Result<Vec<_>, _>>()?;
    write_order::resolve(&mut lines)?;
    Ok(lines)
}

/// Whether `text` looks like a typed example or a textbook history, even if it has mistakes: some line is a request, a
/// `show` or a list of nodes, or the text starts like a history or a puzzle.
pub fn looks_like_example(text: &str) -> bool {
    let beginning: String = text.chars().take(20_000).collect();
    let beginning = normalized(&beginning);
    let is_example_line = |(text, number)| {
        let parsed = line::Line::tokenize(number, text).and_then(statement::parse);
        parsed.is_ok_and(|parsed| {
            matches!(
                parsed.statement,
                Statement::Request(_) | Statement::Show(_) | Statement::Nodes(_)
            )
        })
    };
    TextbookHistory::looks_like_history(&beginning)
        || TypedPuzzle::is_puzzle(&beginning)
        || beginning.lines().zip(1..).any(is_example_line)
}

/// Whether `text` may be meant as a typed example: it [looks like one](looks_like_example), or its first line resembles
/// a statement. Use this to word an error, and not to tell an example from other formats.
pub fn resembles_example(text: &str) -> bool {
    let beginning: String = text.chars().take(20_000).collect();
    let beginning = normalized(&beginning);
    let first_line = beginning.lines().find(|line| !statement_of(line).is_empty());
    let parsed = line::Line::tokenize(1, first_line.unwrap_or_default()).and_then(|line| {
        if forms::nearest_sample(&line).is_some() {
            Ok(())
        } else {
            statement::parse(line).map(|_| ())
        }
    });
    matches!(parsed, Ok(()) | Err(ExampleError { suggestion: Suggestion::Correction(_), .. }))
        || looks_like_example(text)
}

/// Returns the statement of a line: its text without a comment, a bullet or a quote mark.
pub fn statement_of(line: &str) -> String {
    line::Line::tokenize(1, line)
        .map_or_else(|_| line.trim().to_owned(), |line| line.statement_text().to_owned())
}

/// Wraps `text` in a scenario without events, so that a link can carry a text that cannot be run.
pub fn text_only_scenario(text: &str, title: &str) -> Scenario {
    let example = Some(ExampleText { text: text.to_owned(), lines: Vec::new() });
    Scenario { title: title.to_owned(), example, ..Scenario::default() }
}
