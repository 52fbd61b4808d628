//! Finds the numbers of a typed example that may have a separator for thousands.

use ringside_language::text;

use super::cast::Cast;
use super::error::{ExampleError, Suggestion, Warning};
use super::line::{Line, Token, TokenKind};
use super::statement::{ParsedLine, Statement};

/// Warns about the first doubtful number of a line.
pub(super) fn find(
    ParsedLine { line, statement, .. }: &ParsedLine,
    cast: &Cast,
) -> Option<Warning> {
    match statement {
        Statement::Wait(_) | Statement::With(_) => about_time(line, &line.tokens),
        Statement::Clock(name, _) => {
            let after_name = line.tokens.partition_point(|token| token.start <= name.start);
            about_time(line, &line.tokens[after_name..])
        }
        _ => about_split_number(line, cast),
    }
}

/// Rewords an error that is at a number with a comma for thousands, such as `864,000`. `typed` is its line.
pub(super) fn explain_separator(error: ExampleError, typed: &str) -> ExampleError {
    let Ok(line) = Line::tokenize(error.line, typed) else { return error };
    let is_number = |tokens: &&[Token; 3]| {
        let [first, comma, second] = tokens;
        first.is_number()
            && comma.kind == TokenKind::Comma
            && first.end + 1 == second.start
            && leading_digits(&second.text).len() == 3
    };
    let numbers: Vec<&[Token; 3]> = line.tokens.array_windows().filter(is_number).collect();
    let Some([first, _, second]) =
        numbers.iter().find(|tokens| tokens.iter().any(|token| token.text == error.word))
    else {
        return error;
    };
    let mut corrected = typed.to_owned();
    numbers.iter().rev().for_each(|[_, comma, _]| _ = corrected.remove(comma.start));
    ExampleError {
        word: typed[first.start..second.end].to_owned(),
        reason: text!("Type numbers without a separator for thousands.").to_owned(),
        suggestion: Suggestion::Correction(corrected),
        ..error
    }
}

/// Warns about `1,200` or `1 200` in a list, where it is read as two items.
fn about_split_number(line: &Line, cast: &Cast) -> Option<Warning> {
    let words: Vec<&Token> =
        line.tokens.iter().filter(|token| token.kind == TokenKind::Word).collect();
    words.array_windows().find_map(|[first, second]| {
        let gap = &line.text[first.end..second.start];
        // Exercises name their nodes by numbers, as in `crash 40 120`.
        let is_node = cast.names.nodes.contains(&second.text) && !second.text.starts_with('0');
        let is_split = (gap == "," || (gap.chars().count() == 1 && gap.trim().is_empty()))
            && is_first_group(&first.text)
            && leading_digits(&second.text) == second.text
            && second.text.len() == 3;
        (is_split && !is_node).then(|| {
            let reason = text!(
                "This is read as the two numbers {first} and {second}. Type one number as “{first}{second}”, or two as “{first} and {second}”.",
                first = first.text,
                second = second.text
            );
            Warning::new(line.number, &line.text[first.start..second.end], reason)
        })
    })
}

/// Warns about `1.200 s`, whose point is a decimal point, and about `1 30 s`, whose numbers are joined.
fn about_time(line: &Line, tokens: &[Token]) -> Option<Warning> {
    let has_doubtful_point = |token: &&Token| {
        let parts = token.text.split_once('.');
        parts.is_some_and(|(whole, rest)| is_first_group(whole) && leading_digits(rest).len() == 3)
    };
    if let Some(token) = tokens.iter().find(has_doubtful_point) {
        let reason = text!("The point is read as a decimal point. Type thousands without it.");
        return Some(line.warning(token, reason));
    }
    let [_, second] = tokens.array_windows().find(|[first, second]| {
        first.is_number() && !matches!(leading_digits(&second.text).len(), 0 | 3)
    })?;
    Some(line.warning(second, text!("This number is joined to the one before it.")))
}

/// Whether a text could stand before a separator for thousands: up to three digits, with an optional sign.
fn is_first_group(text: &str) -> bool {
    let digits = text.trim_start_matches(['+', '-', '\u{2013}', '\u{2014}', '\u{2212}']);
    leading_digits(digits) == digits && (1..=3).contains(&digits.len()) && !digits.starts_with('0')
}

fn leading_digits(text: &str) -> &str {
    text.split(|character: char| !character.is_ascii_digit()).next().unwrap_or_default()
}
