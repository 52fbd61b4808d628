//! Makes sure that a suggested correction does no harm.
//!
//! The parser proposes a correction from one word of one line. The user can apply it with a click, so it is offered
//! only if the example accepts it and it keeps the line's meaning. Otherwise the error shows a sample line.

use super::cast::Cast;
use super::cursor::RESERVED_WORDS;
use super::error::{ExampleError, Suggestion};
use super::forms::{DEFAULT_SAMPLE, keyword_and_sample, nearest_sample};
use super::line::{Line, Token, TokenKind, check_size_and_characters};
use super::number_warnings::explain_separator;
use super::request::operation_for_verb;
use super::statement::{self, ParsedLine, Statement};
use super::waits::Pace;
use super::{resolve_lines, schedule, setup, statement_of, wording};

/// The maximum number of other lines with mistakes of their own that are left out in order to test a correction.
const MAX_OTHER_MISTAKES: usize = 4;
/// The number of lines that cannot be parsed, after which only the form of the manual is tried.
const MAX_INVALID_LINES: usize = 20;

/// The words, besides keywords and verbs, that suggest a clause and not a value.
const CLAUSE_WORDS: &str = "on is n r w meanwhile retries quorum using";

/// Keeps the correction that `error` suggests for `text` if it is harmless, and otherwise replaces it with a sample.
pub(super) fn checked(error: ExampleError, text: &str) -> ExampleError {
    let typed = text.lines().nth((error.line as usize).saturating_sub(1)).unwrap_or_default();
    let error = explain_separator(error, typed);
    let Suggestion::Correction(corrected) = &error.suggestion else { return error };
    let correction = Correction { text, number: error.line, typed, corrected };
    ExampleError { suggestion: correction.suggestion(), ..error }
}

/// A proposed correction of one line of a text.
struct Correction<'text> {
    text: &'text str,
    /// The number of the line.
    number: u32,
    typed: &'text str,
    corrected: &'text str,
}

impl Correction<'_> {
    fn suggestion(&self) -> Suggestion {
        let parsed = match parse_line(self.number, self.corrected) {
            Ok(parsed) => parsed,
            Err(error) => return self.sample(&error.suggestion),
        };
        let cast = Cast::from_lines(&self.parsed_lines(&[self.number])).unwrap_or_default();
        if self.quotes_more_than_a_value(&parsed, &cast) {
            let is_setup = parsed.statement.is_setup();
            let sample =
                if is_setup { "x = \"two words\"" } else { "Ann writes x = \"two words\"" };
            return Suggestion::Sample(sample.to_owned());
        }
        let is_harmless = check_size_and_characters(self.corrected).is_ok()
            && self.keeps_names(&cast)
            && self.is_plausible(&parsed, &cast)
            && self.is_accepted();
        if is_harmless {
            Suggestion::Correction(self.corrected.trim_end().to_owned())
        } else {
            self.sample(&Suggestion::Nothing)
        }
    }

    /// Returns a sample of the nearest form. `next` is the suggestion for the corrected line, if that line has an
    /// error too.
    fn sample(&self, next: &Suggestion) -> Suggestion {
        let nearest = [self.typed, self.corrected]
            .into_iter()
            .find_map(|line| nearest_sample(&Line::tokenize(self.number, line).ok()?));
        match (nearest, next) {
            (None, Suggestion::Sample(_)) => next.clone(),
            _ => Suggestion::Sample(nearest.unwrap_or(DEFAULT_SAMPLE).to_owned()),
        }
    }

    /// Parses the corrected text, without the `skipped` lines and without those that cannot be parsed.
    fn parsed_lines(&self, skipped: &[u32]) -> Vec<ParsedLine> {
        let lines = self.text.lines().zip(1..).filter(|(_, number)| !skipped.contains(number));
        let mut parsed_lines = Vec::new();
        let mut invalid_count = 0;
        for (line, number) in lines {
            let line = if number == self.number { self.corrected } else { line };
            // An invalid line is compared with every everyday wording, which is too slow for a page of prose.
            let parsed = if invalid_count < MAX_INVALID_LINES || number == self.number {
                parse_line(number, line)
            } else {
                Line::tokenize(number, line).and_then(statement::parse)
            };
            invalid_count += usize::from(parsed.is_err() && !statement_of(line).is_empty());
            parsed_lines.extend(parsed);
        }
        parsed_lines
    }

    /// Whether the correction puts quotes or brackets around a keyword, a name, a sign or a comment.
    fn quotes_more_than_a_value(&self, parsed: &ParsedLine, cast: &Cast) -> bool {
        let is_newly_quoted = |token: &&Token| {
            token.kind == TokenKind::Quoted
                && !self.typed.contains(&parsed.line.text[token.start..token.end])
        };
        parsed.line.tokens.iter().filter(is_newly_quoted).any(|token| {
            token.text.contains(['=', '|', '?', '#'])
                || words(&token.text).iter().any(is_keyword)
                || words(&token.text).iter().skip(1).any(|word| cast.has_node_or_person(word))
        })
    }

    /// Whether the correction keeps every word that the other lines use as a node, a person or a key.
    fn keeps_names(&self, cast: &Cast) -> bool {
        let kept_words = words(&statement_of(self.corrected));
        words(&statement_of(self.typed))
            .iter()
            .filter(|word| cast.has_node_or_person(word) || cast.has_key(word))
            .all(|name| kept_words.iter().any(|word| word.lowercase() == name.lowercase()))
    }

    /// Whether the rest of the line suits the new first word, if the correction changes that word. For example,
    /// `nodes B goes down` is valid, but is not what `node B goes down` means.
    fn is_plausible(&self, parsed: &ParsedLine, cast: &Cast) -> bool {
        let first_word = |line: &str| {
            let mut words = words(&statement_of(line)).into_iter();
            words.find(|word| !word.is_any_keyword("meanwhile")).map(|word| word.text)
        };
        if first_word(self.typed) == first_word(self.corrected) {
            return true;
        }
        match &parsed.statement {
            Statement::Nodes(nodes) => {
                nodes.iter().all(|node| is_label(&node.name))
                    && (nodes.len() > 1 || nodes[0].name.is_number())
            }
            Statement::Join(node) => {
                is_label(&node.name) || node.name.text.starts_with(char::is_uppercase)
            }
            Statement::Show(key) | Statement::ShowClocks(key) => cast.has_key(key),
            Statement::Request(request) => {
                let key = &request.key;
                cast.has_key(key)
                    || !(cast.has_node_or_person(key) || key.is_any_keyword("repair quorum"))
            }
            _ => true,
        }
    }

    /// Whether the corrected line runs, and causes no error in another line.
    fn is_accepted(&self) -> bool {
        let mut skipped = Vec::new();
        while let Err(error) = self.run_without(&skipped) {
            if error.line == self.number || skipped.len() == MAX_OTHER_MISTAKES {
                return false;
            }
            // Another line's mistake does not count against the correction if it is also there without this line.
            let without_correction = self.run_without(&[&skipped[..], &[self.number]].concat());
            if !without_correction.is_err_and(|other| other.line == error.line) {
                return false;
            }
            skipped.push(error.line);
        }
        true
    }

    /// Runs the corrected text without the `skipped` lines, up to the corrected line and the lines that start with it.
    fn run_without(&self, skipped: &[u32]) -> Result<(), ExampleError> {
        let mut lines = self.parsed_lines(skipped);
        resolve_lines(&mut lines)?;
        let cast = Cast::from_lines(&lines)?;
        let scenario = setup::scenario(&lines, &cast, "")?;
        let line_count = lines
            .iter()
            .take_while(|parsed| parsed.line.number <= self.number || parsed.is_meanwhile)
            .count()
            .max(setup::first_action_index(&lines));
        schedule::schedule(&lines[..line_count], &cast, &scenario, self.text, Pace::Slowed)
            .map(|_| ())
    }
}

fn parse_line(number: u32, text: &str) -> Result<ParsedLine, ExampleError> {
    Line::tokenize(number, text).and_then(wording::parse)
}

/// Splits a text into words, also inside quotes and brackets. The words have no positions.
fn words(text: &str) -> Vec<Token> {
    let pieces = text.split(|letter: char| !letter.is_alphanumeric() && !"-_".contains(letter));
    pieces
        .filter(|piece| !piece.is_empty())
        .map(|piece| Token { kind: TokenKind::Word, text: piece.to_owned(), start: 0, end: 0 })
        .collect()
}

/// Whether a word has a meaning in the format.
pub(super) fn is_keyword(word: &Token) -> bool {
    word.is_any_keyword(RESERVED_WORDS)
        || word.is_any_keyword(CLAUSE_WORDS)
        || keyword_and_sample(word).is_some()
        || operation_for_verb(word).is_some()
}

/// Whether a word looks like the name of a node, such as `B` or `S1`.
pub(super) fn is_label(word: &Token) -> bool {
    word.text.chars().count() == 1 || word.text.contains(char::is_numeric)
}
