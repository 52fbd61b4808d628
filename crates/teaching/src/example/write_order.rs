//! Decides which word of `Ann writes a to b` is the key.
//!
//! In English, `writes 5 to x` names the value first. But `to` can also stand for `=`, as in `writes x to v1`. The
//! other lines of the example usually show which word is a key.

use std::collections::BTreeSet;

use super::cursor::check_key;
use super::error::ExampleError;
use super::line::{Line, Token, tokenize_lines};
use super::narration::without_narration;
use super::request::Wording;
use super::statement::{ParsedLine, Statement};
use super::statement_of;
use super::wording::{self, two_meanings_error};

/// Swaps the key and the value of each write that names its value first.
///
/// # Errors
///
/// Refuses a write that fits both readings, and gives both.
pub(super) fn resolve(lines: &mut [ParsedLine]) -> Result<(), ExampleError> {
    let keys = find_keys(lines);
    for parsed in lines {
        let Some((first, second)) = write_with_to(parsed) else { continue };
        let Some(is_second_the_key) = is_second_the_key(&keys, first, second) else {
            let [one, other] =
                [[second, first], [first, second]].map(|pair| with_assignment(&parsed.line, pair));
            let [one, other] = [one, other].map(|reading| statement_of(&reading));
            return Err(two_meanings_error(parsed.line.number, &one, &other));
        };
        let ParsedLine { line, statement: Statement::Request(request), .. } = parsed else {
            unreachable!("the line is a write")
        };
        if is_second_the_key && let Some(value) = &mut request.value {
            std::mem::swap(&mut request.key, value);
        }
        check_key(line, &request.key)?;
    }
    Ok(())
}

/// Returns a text in which each write that fits both readings has the reading of its stored run. `is_written` says
/// whether that run writes a value to a key.
pub fn with_stored_readings(text: &str, is_written: &dyn Fn(&str, &str) -> bool) -> String {
    let plain = without_narration(text);
    let lines = tokenize_lines(&plain).and_then(|lines| wording::parse_all(&lines));
    let lines = lines.unwrap_or_default();
    let keys = find_keys(&lines);
    let mut texts: Vec<String> = text.split('\n').map(str::to_owned).collect();
    for parsed in &lines {
        if let Some((first, second)) = write_with_to(parsed)
            && is_second_the_key(&keys, first, second).is_none()
        {
            let is_swapped = is_written(&second.text, &first.text);
            let pair = if is_swapped { [second, first] } else { [first, second] };
            texts[parsed.line.number as usize - 1] = with_assignment(&parsed.line, pair);
        }
    }
    texts.join("\n")
}

/// Lists the words that the lines show to be keys, in lower case.
fn find_keys(lines: &[ParsedLine]) -> BTreeSet<String> {
    let stated_keys: BTreeSet<String> = lines
        .iter()
        .filter(|parsed| write_with_to(parsed).is_none())
        .filter_map(|parsed| parsed.statement.key())
        .map(Token::lowercase)
        .collect();
    // `writes 5 to x` and `writes x to 5` show that x is a key, which also decides a line such as `writes five to x`.
    let mut keys = stated_keys.clone();
    for (first, second) in lines.iter().filter_map(write_with_to) {
        for [number, word] in [[first, second], [second, first]] {
            if number.is_number() && !word.is_number() && !stated_keys.contains(&number.lowercase())
            {
                keys.insert(word.lowercase());
            }
        }
    }
    keys
}

/// Decides `writes a to b`, or returns `None` if both words are keys, or neither is.
fn is_second_the_key(keys: &BTreeSet<String>, first: &Token, second: &Token) -> Option<bool> {
    let [is_first, is_second] = [first, second].map(|word| keys.contains(&word.lowercase()));
    (is_first != is_second).then_some(is_second)
}

/// Returns the text of a line with `key = value` in place of `a to b`.
fn with_assignment(line: &Line, [key, value]: [&Token; 2]) -> String {
    let typed = |token: &Token| &line.text[token.start..token.end];
    let mut text = line.text.clone();
    let span = key.start.min(value.start)..key.end.max(value.end);
    text.replace_range(span, &format!("{} = {}", typed(key), typed(value)));
    text
}

/// If the line is `writes a to b`, returns the two words.
fn write_with_to(parsed: &ParsedLine) -> Option<(&Token, &Token)> {
    match &parsed.statement {
        Statement::Request(request) if request.wording == Wording::To => {
            Some((&request.key, request.value.as_ref()?))
        }
        _ => None,
    }
}
