//! Everyday wording: rewrites a line such as `B goes down` to the form of the manual, `crash B`.
//!
//! Only a line that would be refused is rewritten, so a valid text never changes its meaning. A line is refused either
//! because it cannot be parsed, or because it names a node that does not exist, as in `crash node B`.

mod pattern;
mod table;

use ringside_language::text;
use ringside_store::Operation;

use super::cast::Cast;
use super::error::{ExampleError, Suggestion};
use super::expected;
use super::line::{Line, Token, TokenKind};
use super::request::operation_for_verb;
use super::statement::{self, ParsedLine};
use table::WORDINGS;

/// The maximum number of tokens in a line that is rewritten. Matching takes quadratic time.
const MAX_TOKENS: usize = 40;
/// The maximum number of times that one rule rewrites parts of a line.
const MAX_REPEATS: usize = 4;

/// Parses all lines. If they are valid in the form of the manual, that is their meaning.
pub(super) fn parse_all(lines: &[Line]) -> Result<Vec<ParsedLine>, ExampleError> {
    if let Ok(plain) = lines.iter().cloned().map(statement::parse).collect::<Result<Vec<_>, _>>()
        && let Ok(cast) = Cast::from_lines(&plain)
        && plain.iter().all(|parsed| has_known_nodes(parsed, &cast))
    {
        return Ok(plain);
    }
    lines.iter().cloned().map(parse).collect()
}

fn has_known_nodes(parsed: &ParsedLine, cast: &Cast) -> bool {
    parsed.statement.node_names().into_iter().all(|name| cast.has_node_or_person(name))
}

/// Parses a line, which may use an everyday wording.
pub(super) fn parse(line: Line) -> Result<ParsedLine, ExampleError> {
    expected::parse(&line).or_else(|error| {
        let error = level_error(&line).unwrap_or(error);
        rewrite(line, &|_| true)?.ok_or(error)
    })
}

/// Returns the error for a consistency level that an example cannot have.
fn level_error(line: &Line) -> Option<ExampleError> {
    let is_level = |token: &&Token| {
        ["ANY", "SERIAL"].contains(&token.text.as_str())
            || token.is_any_keyword("local_one local_quorum each_quorum local_serial")
    };
    let reason =
        text!("An example has one data centre, and supports the levels ONE, TWO, QUORUM and ALL.");
    Some(line.error(line.tokens.iter().find(is_level)?, reason, "Ann writes x = v1, W=QUORUM"))
}

/// Rewrites the lines that name an unknown node, if another reading of them names only known nodes.
pub(super) fn resolve_unknown_nodes(lines: &mut [ParsedLine]) -> Result<(), ExampleError> {
    // A mistake in the names themselves is reported when the example is set up.
    let Ok(cast) = Cast::from_lines(lines) else { return Ok(()) };
    let is_valid = |parsed: &ParsedLine| has_known_nodes(parsed, &cast);
    for parsed in lines.iter_mut().filter(|parsed| !is_valid(parsed)) {
        if let Some(rewritten) = rewrite(parsed.line.clone(), &is_valid)? {
            *parsed = rewritten;
        }
    }
    Ok(())
}

/// Applies the rules until the line can be parsed and `is_valid`. Returns `None` if that never happens.
///
/// # Errors
///
/// Returns an error with both lines if the line has two meanings or two statements.
fn rewrite(
    mut line: Line,
    is_valid: &dyn Fn(&ParsedLine) -> bool,
) -> Result<Option<ParsedLine>, ExampleError> {
    if line.tokens.len() > MAX_TOKENS {
        return Ok(None);
    }
    for (pattern, replacement) in WORDINGS {
        let two_lines = replacement.split_once(" AND ");
        if let Some((first, second)) = two_lines.or(replacement.split_once(" OR ")) {
            if let [Some(first), Some(second)] =
                [first, second].map(|meaning| apply(&line, pattern, meaning))
            {
                let error = two_lines_error(&first, &second, two_lines.is_some());
                return Err(level_error(&line).unwrap_or(error));
            }
            continue;
        }
        for _ in 0..MAX_REPEATS {
            let Some(rewritten) = apply(&line, pattern, replacement) else { break };
            if let Some(parsed) = expected::parse(&rewritten).ok().filter(is_valid) {
                return Ok(Some(ParsedLine { is_rewritten: true, ..parsed }));
            }
            if !pattern.contains("...") {
                break;
            }
            line = rewritten;
        }
    }
    Ok(None)
}

/// Applies one rule to the statement of a line. A `meanwhile`, a question mark, an expected answer and a comment stay.
fn apply(line: &Line, pattern: &'static str, replacement: &str) -> Option<Line> {
    let begins_statement =
        |token: &Token| token.kind != TokenKind::Comma && !token.is_any_keyword("meanwhile");
    let tokens = &line.tokens[line.tokens.iter().position(begins_statement)?..];
    let ends_statement =
        |token: &Token| token.kind == TokenKind::Question || expected::is_arrow(token);
    let tokens = tokens.split(ends_statement).next()?;
    let span = tokens.first()?.start..tokens.last()?.end;
    let statement = if replacement.contains("$quorum") {
        // `$quorum` stands for the letter that suits the request.
        let operation = operation_for_verb(tokens.get(1)?)?;
        let letter = if operation == Operation::Get { "R" } else { "W" };
        pattern::apply(pattern, &replacement.replace("$quorum", letter), &line.text, tokens)?
    } else {
        pattern::apply(pattern, replacement, &line.text, tokens)?
    };
    let mut text = line.text.clone();
    text.replace_range(span, &statement);
    Line::tokenize(line.number, &text).ok()
}

fn two_lines_error(first: &Line, second: &Line, are_both_meant: bool) -> ExampleError {
    let line = first.number;
    let [first, second] = [first, second].map(Line::statement_text);
    if !are_both_meant {
        return two_meanings_error(line, first, second);
    }
    let reason =
        text!("Each statement needs a line of its own. Type “{first}”, and below it “{second}”.");
    ExampleError { line, word: String::new(), reason, suggestion: Suggestion::Nothing }
}

/// Refuses the line with this number, and gives a statement for each of its two meanings.
pub(super) fn two_meanings_error(line: u32, first: &str, second: &str) -> ExampleError {
    let reason = text!("This line has two meanings. Type either “{first}” or “{second}”.");
    ExampleError { line, word: String::new(), reason, suggestion: Suggestion::Nothing }
}
