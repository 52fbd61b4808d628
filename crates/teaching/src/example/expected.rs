//! The answer that a line states after an arrow, as in `Ben reads x -> v1`.
//!
//! In a puzzle, the player has to bring this answer about. In an ordinary example, it is compared with the store's.

use ringside_lab::answers::{Answer, Status};
use ringside_lab::format::client_text;
use ringside_lab::model_checking::Wanted;
use ringside_language::text;
use ringside_sorted::sort_by;
use ringside_store::{Operation, Value};

use super::error::ExampleError;
use super::line::{ARROWS, Line, Token, TokenKind};
use super::statement::{self, ParsedLine, Statement};

pub(super) const READ_SAMPLE: &str = "Ben reads x -> blue";

/// The answer that a line of an ordinary example expects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Expected {
    status: Option<Status>,
    /// The values that a read returns, sorted, or `None` if any values will do.
    values: Option<Vec<String>>,
    /// The words after the arrow.
    text: String,
}

/// An expected answer, compared with the store's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expectation {
    /// The number of the line.
    pub line: u32,
    /// The words after the arrow.
    pub expected: String,
    /// Whether the store gave this answer.
    pub is_met: bool,
}

impl Expectation {
    /// Returns the sentence that marks a different answer, or `None` if the answer is the expected one.
    pub fn remark(&self) -> Option<String> {
        let expected = client_text(&self.expected);
        (!self.is_met).then(|| text!("This differs from the expected answer, {expected}."))
    }
}

impl Expected {
    pub(super) fn compare(&self, line: u32, answer: &Answer) -> Expectation {
        let is_met = answer.request_result().is_some_and(|result| {
            let mut returned = result.returned_values.clone();
            sort_by(&mut returned, Ord::cmp);
            self.status.map_or(result.status != Status::Ok, |status| status == result.status)
                && self.values.as_ref().is_none_or(|values| *values == returned)
        });
        Expectation { line, expected: self.text.clone(), is_met }
    }
}

pub(super) fn is_arrow(token: &Token) -> bool {
    token.kind == TokenKind::Word && ARROWS.contains(&&*token.text)
}

/// Parses a line of an ordinary example, which may state its answer. A question mark may stand before the arrow or at
/// the end.
pub(super) fn parse(line: &Line) -> Result<ParsedLine, ExampleError> {
    let plain = statement::parse(line.clone());
    // In `lost to A -> ok`, the arrow is parsed as one more node.
    let is_plain =
        plain.as_ref().is_ok_and(|parsed| !parsed.statement.node_names().into_iter().any(is_arrow));
    // An earlier arrow can be a key or a value.
    let Some(index) = line.tokens.iter().rposition(is_arrow).filter(|_| !is_plain) else {
        return plain;
    };
    let mut answer_line = line.clone();
    let question_mark = answer_line.tokens.pop_if(|last| last.kind == TokenKind::Question);
    let tokens = line.tokens[..index].iter().cloned().chain(question_mark).collect();
    let parsed = statement::parse(Line { tokens, ..line.clone() })?;
    let arrow = &line.tokens[index];
    let operation = match &parsed.statement {
        Statement::Request(request) => Some(request.operation),
        Statement::Retry(_) => None,
        _ => return Err(line.error(arrow, text!("Only a request has an answer."), READ_SAMPLE)),
    };
    let words = &answer_line.tokens[index + 1..];
    let (status, values) = match words {
        [word] if word.is_any_keyword("failed") => (Some(Status::Failed), None),
        [word] if word.is_any_keyword("unknown") => (Some(Status::Unknown), None),
        _ => match parse_wanted(&answer_line, index)? {
            Wanted::Success => (Some(Status::Ok), None),
            Wanted::Failure => (None, None),
            Wanted::Values(_) if operation.is_some_and(|other| other != Operation::Get) => {
                return Err(values_of_a_write_error(line, arrow));
            }
            Wanted::Values(values) => {
                let mut values: Vec<String> =
                    values.iter().map(|value| value.as_str().to_owned()).collect();
                sort_by(&mut values, Ord::cmp);
                (Some(Status::Ok), Some(values))
            }
        },
    };
    let text = line.text[words[0].start..words[words.len() - 1].end].to_owned();
    Ok(ParsedLine {
        line: line.clone(),
        expected: Some(Expected { status, values, text }),
        ..parsed
    })
}

pub(super) fn values_of_a_write_error(line: &Line, arrow: &Token) -> ExampleError {
    let reason = text!("Only a read returns values. A write ends with “ok” or “fails”.");
    line.error(arrow, reason, "Ann writes x = yellow -> ok")
}

/// Parses the words after the arrow at `arrow_index`.
pub(super) fn parse_wanted(line: &Line, arrow_index: usize) -> Result<Wanted, ExampleError> {
    let reason = text!(
        "After the arrow comes “ok”, “fails”, “nothing”, or values that are joined by “and”."
    );
    let tokens = &line.tokens[arrow_index + 1..];
    match tokens {
        [word] if word.is_any_keyword("ok") => return Ok(Wanted::Success),
        [word] if word.is_any_keyword("fails") => return Ok(Wanted::Failure),
        [word] if word.is_any_keyword("nothing") => return Ok(Wanted::Values(Vec::new())),
        _ => {}
    }
    let mut values = Vec::new();
    for group in tokens.split(Token::is_separator) {
        match group {
            [] => {}
            [value] if value.is_text() && !value.is_any_keyword("ok fails nothing") => {
                values.push(Value::new(&value.text));
            }
            [word] | [_, word, ..] => return Err(line.error(word, reason, READ_SAMPLE)),
        }
    }
    if values.is_empty() {
        return Err(line.error(&line.tokens[arrow_index], reason, READ_SAMPLE));
    }
    Ok(Wanted::Values(values))
}
