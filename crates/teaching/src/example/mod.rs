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
//! each line, after `wording` has rewritten everyday wordings. `setup` builds the cluster from the first lines.
//! `schedule` runs the remaining lines to find their commands and start times. docs/examples.md describes the format.
//!
//! The parser is written by hand, because most of it consists of error messages with corrections. `suggestion`
//! tests each correction before it is offered, and `warnings` finds valid lines that probably mean something else.

mod actions;
mod cast;
mod cursor;
mod diagram;
mod error;
mod expected;
mod forms;
mod history;
mod line;
mod narration;
mod number_warnings;
mod puzzle;
mod puzzle_lines;
mod request;
mod ring;
mod schedule;
mod setup;
mod starters;
mod statement;
mod stored_partitions;
mod suggestion;
mod topics;
mod waits;
mod warnings;
mod wording;
mod write_order;

pub use diagram::{EventDiagram, EventOrder, EventQuestion, TimedEvent};
pub use error::{ExampleError, Suggestion, Warning};
pub use expected::Expectation;
pub use history::{Bar, TextbookHistory};
pub use line::{MAX_LINES, before_comment, normalized};
pub use narration::Narration;
pub use puzzle::TypedPuzzle;
pub use puzzle_lines::{PuzzleTexts, Reason};
pub use starters::{STARTERS, Starter};
pub use stored_partitions::with_stored_partitions;
pub use write_order::with_stored_readings;

use ringside_lab::Scenario;
use ringside_lab::answers::{Answer, AnswerSubject};
use ringside_lab::format::client_text;
use ringside_lab::scenario::{ExampleText, MAX_EXAMPLE_BYTES};
use ringside_language::text;
use ringside_store::Instant;

use cast::Cast;
use narration::without_narration;
use statement::{ParsedLine, Statement};
use waits::Pace;

/// The version of the format of typed examples.
pub const FORMAT: u32 = 1;

/// A typed example that has been parsed but not yet run.
#[derive(Debug)]
pub struct Script {
    text: String,
    lines: Vec<ParsedLine>,
    narration: Narration,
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
    /// Whether gossip is slowed during a long wait.
    pub has_slowed_wait: bool,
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
        line::check_size_and_characters(&text)?;
        let narration = Narration::read(&text)?;
        let lines = parse_lines(&without_narration(&text))
            .map_err(|error| suggestion::checked(error, &text))?;
        Ok(Self { text, lines, narration })
    }

    /// Returns the author's words and views.
    pub const fn narration(&self) -> &Narration {
        &self.narration
    }

    /// Lists the first few lines that are accepted, but probably mean something else.
    pub fn warnings(&self) -> Vec<Warning> {
        Cast::from_lines(&self.lines).map_or_default(|cast| {
            [warnings::find(&self.lines, &cast), warnings::about_idle_clocks(&self.lines)].concat()
        })
    }

    /// Says in one line how the text was read. `scenario` is what it was compiled to.
    pub fn summary(&self, scenario: &Scenario) -> String {
        Cast::from_lines(&self.lines).map_or_default(|cast| cast.summary(&scenario.cluster))
    }

    /// Lists the lines that use an everyday wording, each with its number and in the form of the manual.
    pub fn readings(&self) -> Vec<(u32, String)> {
        let rewritten = self.lines.iter().filter(|parsed| parsed.is_rewritten);
        rewritten
            .map(|parsed| (parsed.line.number, parsed.line.statement_text().to_owned()))
            .collect()
    }

    /// Whether the example is about the ring alone: it gives positions, and has no request.
    pub fn is_about_ring(&self) -> bool {
        ring::has_typed_positions(&self.lines)
            && !self.lines.iter().any(|parsed| matches!(parsed.statement, Statement::Request(_)))
    }

    /// Completes the answers of this example's run, and compares them with the answers that the lines expect. A
    /// different answer gets a remark, and `show` gets its walk if the example gives positions on the ring.
    pub fn review(&self, answers: &mut [Answer]) -> Vec<Expectation> {
        let has_typed_positions = ring::has_typed_positions(&self.lines);
        let mut expectations = Vec::new();
        for answer in answers {
            let found =
                self.lines.binary_search_by_key(&answer.line, |parsed| Some(parsed.line.number));
            let Ok(ParsedLine { line, expected, .. }) = found.map(|index| &self.lines[index])
            else {
                continue;
            };
            let expectation =
                expected.as_ref().map(|expected| expected.compare(line.number, answer));
            let addition = match &answer.subject {
                AnswerSubject::Show(holdings) => has_typed_positions.then(|| holdings.walk.clone()),
                AnswerSubject::Request(_) => expectation.as_ref().and_then(Expectation::remark),
            };
            if let Some(addition) = addition {
                let gap = if answer.reason.is_empty() { "" } else { " " };
                answer.reason = format!("{addition}{gap}{}", answer.reason);
            }
            expectations.extend(expectation);
        }
        expectations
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
            .map_err(|error| self.complete_error(error))
    }

    /// Builds the complete scenario, with its setup and its events.
    ///
    /// # Errors
    ///
    /// Returns the errors of [`Script::setup`] and [`Script::compile_on`].
    pub fn compile(&self, title: &str) -> Result<Example, ExampleError> {
        self.compile_on(&self.setup(title)?)
    }

    /// Adds the action lines as events to the [setup](Script::setup) scenario, whose settings the caller may have
    /// changed.
    ///
    /// # Errors
    ///
    /// Returns an error at the first line that cannot be run, such as a crash of a node that is already down.
    pub fn compile_on(&self, setup: &Scenario) -> Result<Example, ExampleError> {
        self.schedule(setup, Pace::Usual)
    }

    /// Like [`Script::compile`], but gossip is slowed in every long wait. That is quick enough for each keystroke, and
    /// gives another digest if [`Example::has_slowed_wait`] is set.
    ///
    /// # Errors
    ///
    /// Returns the errors of [`Script::compile`].
    pub fn preview(&self, title: &str) -> Result<Example, ExampleError> {
        self.schedule(&self.setup(title)?, Pace::Slowed)
    }

    fn schedule(&self, setup: &Scenario, pace: Pace) -> Result<Example, ExampleError> {
        Cast::from_lines(&self.lines)
            .and_then(|cast| {
                setup
                    .names
                    .in_texts(|| schedule::schedule(&self.lines, &cast, setup, &self.text, pace))
            })
            .map_err(|error| self.complete_error(error))
    }

    /// Tests an error's correction, and says how the line was read if it has an everyday wording.
    fn complete_error(&self, error: ExampleError) -> ExampleError {
        let mut error = suggestion::checked(error, &self.text);
        if let Some((_, reading)) = self.readings().iter().find(|(line, _)| *line == error.line) {
            let typed = self.text.lines().nth(error.line as usize - 1).unwrap_or_default();
            if !typed.contains(&error.word) {
                error.word.clear();
            }
            let reading = client_text(reading);
            error.reason =
                format!("{} {}", text!("The line is read as “{reading}”."), error.reason);
        }
        error
    }
}

fn parse_lines(text: &str) -> Result<Vec<ParsedLine>, ExampleError> {
    let mut lines = wording::parse_all(&line::tokenize_lines(text)?)?;
    resolve_lines(&mut lines)?;
    Ok(lines)
}

/// Settles the meaning of the lines that depend on the names in other lines.
fn resolve_lines(lines: &mut [ParsedLine]) -> Result<(), ExampleError> {
    wording::resolve_unknown_nodes(lines)?;
    write_order::resolve(lines)
}

/// The kinds of text that the editor and the command line take.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextKind {
    /// Requests and faults that the store runs: a [`Script`].
    Script,
    /// A [`TypedPuzzle`].
    Puzzle,
    /// An [`EventDiagram`].
    Diagram,
    /// A [`TextbookHistory`].
    History,
}

impl TextKind {
    /// Returns the kind that a text is meant to be, even if it has mistakes.
    pub fn of(text: &str) -> Self {
        let kind = Self::of_all_lines(text);
        let beginning = normalized(&text.chars().take(MAX_EXAMPLE_BYTES).collect::<String>());
        let plain = without_narration(&beginning);
        // In a valid history or diagram, `say` and `view` are names.
        let is_valid = || match kind {
            Self::Script => false,
            Self::Puzzle => TypedPuzzle::parse(text).is_ok(),
            Self::Diagram => EventDiagram::parse(text).is_ok(),
            Self::History => TextbookHistory::parse(text).is_ok(),
        };
        if plain == beginning || is_valid() { kind } else { Self::of_all_lines(&plain) }
    }

    fn of_all_lines(text: &str) -> Self {
        if TypedPuzzle::is_puzzle(text) {
            Self::Puzzle
        } else if EventDiagram::looks_like_diagram(text) {
            Self::Diagram
        } else if TextbookHistory::looks_like_history(text) {
            Self::History
        } else {
            Self::Script
        }
    }
}

/// Whether `text` looks like one of the [kinds of typed text](TextKind), even if it has mistakes. For a script, some
/// line must be a request, a `show` or a list of nodes.
pub fn looks_like_example(text: &str) -> bool {
    let beginning: String = text.chars().take(20_000).collect();
    let beginning = normalized(&beginning);
    let is_example_line = |(text, number)| {
        let parsed = line::Line::tokenize(number, text).and_then(wording::parse);
        parsed.is_ok_and(|parsed| {
            matches!(
                parsed.statement,
                Statement::Request(_) | Statement::Show(_) | Statement::Nodes(_)
            )
        })
    };
    TextKind::of(text) != TextKind::Script || beginning.lines().zip(1..).any(is_example_line)
}

/// Whether `text` may be meant as a typed example: it [looks like one](looks_like_example), or its first line resembles
/// a statement. Use this to word an error, and not to tell an example from other formats.
pub fn resembles_example(text: &str) -> bool {
    let beginning: String = text.chars().take(20_000).collect();
    let beginning = without_narration(&normalized(&beginning));
    let first_line = beginning.lines().find(|line| !statement_of(line).is_empty());
    let parsed = line::Line::tokenize(1, first_line.unwrap_or_default()).and_then(|line| {
        if forms::nearest_sample(&line).is_some() {
            Ok(())
        } else {
            wording::parse(line).map(|_| ())
        }
    });
    matches!(parsed, Ok(()) | Err(ExampleError { suggestion: Suggestion::Correction(_), .. }))
        || looks_like_example(text)
}

/// Returns the statement of a line: its text without a comment, a bullet or a quote mark.
pub fn statement_of(line: &str) -> String {
    if let Some(statement) = narration::statement_of(line) {
        return statement.to_owned();
    }
    line::Line::tokenize(1, line)
        .map_or_else(|_| line.trim().to_owned(), |line| line.statement_text().to_owned())
}

/// Returns a line as a class may see it: its statement without the answer that it expects.
pub fn statement_without_answer(line: &str) -> String {
    let statement = statement_of(line);
    let Ok(line) = line::Line::tokenize(1, &statement) else { return statement };
    match line.tokens.iter().rfind(|token| expected::is_arrow(token)).map(|arrow| arrow.start) {
        Some(start) if wording::parse(line).is_ok_and(|parsed| parsed.expected.is_some()) => {
            statement[..start].trim_end().to_owned()
        }
        _ => statement,
    }
}

/// Wraps `text` in a scenario without events, so that a link can carry a text that cannot be run.
pub fn text_only_scenario(text: &str, title: &str) -> Scenario {
    let example = Some(ExampleText { text: text.to_owned(), lines: Vec::new() });
    Scenario { title: title.to_owned(), example, ..Scenario::default() }
}
