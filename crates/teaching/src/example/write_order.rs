//! Decides which word of `Ann writes a to b` is the key.
//!
//! In English, `writes 5 to x` names the value first. But `to` can also stand for `=`, as in `writes x to v1`. The
//! other lines of the example usually show which word is a key.

use std::collections::BTreeSet;

use super::cursor::check_key;
use super::error::ExampleError;
use super::line::Token;
use super::request::{Request, Wording};
use super::statement::{ParsedLine, Statement};

/// Swaps the key and the value of each write that names its value first, and marks the writes that fit both readings.
pub(super) fn resolve(lines: &mut [ParsedLine]) -> Result<(), ExampleError> {
    let stated_keys: BTreeSet<String> = lines
        .iter()
        .filter(|parsed| write_with_to(parsed).is_none())
        .filter_map(|parsed| parsed.statement.key())
        .map(Token::lowercase)
        .collect();
    // `writes 5 to x` shows that x is a key, which also decides a line such as `writes five to x`.
    let mut keys = stated_keys.clone();
    for (first, second) in lines.iter().filter_map(write_with_to) {
        if first.is_number() && !second.is_number() && !stated_keys.contains(&first.lowercase()) {
            keys.insert(second.lowercase());
        }
    }
    for ParsedLine { line, statement, .. } in lines {
        let Statement::Request(request) = statement else { continue };
        let Request { key: first, value: Some(second), wording: wording @ Wording::To, .. } =
            &mut **request
        else {
            continue;
        };
        let is_first_a_key = keys.contains(&first.lowercase());
        let is_second_a_key = keys.contains(&second.lowercase());
        if is_first_a_key == is_second_a_key {
            *wording = Wording::AmbiguousTo;
        }
        if !is_first_a_key && (is_second_a_key || first.is_number()) {
            std::mem::swap(first, second);
        }
        check_key(line, &request.key)?;
    }
    Ok(())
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
