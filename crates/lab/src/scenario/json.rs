//! Reads hand-written JSON: it accepts comments and trailing commas, and explains common mistakes.

use std::borrow::Cow;
use std::collections::BTreeMap;

use jsonc_parser::common::Ranged as _;
use jsonc_parser::{CollectOptions, ParseOptions, ast, parse_to_ast};
use ringside_language::text;
use serde_json::Value;

use super::{ErrorLocation, ScenarioError};
use crate::format::shortened;

/// The quotation marks that slides and word processors put in place of straight ones.
const CURLY_QUOTES: [char; 6] = ['“', '”', '„', '‘', '’', '«'];

/// Parses JSON, which may have comments, trailing commas and no-break spaces.
///
/// # Errors
///
/// Returns the line and column at which the text stops being valid JSON.
pub fn read_json(text: &str) -> Result<Value, ScenarioError> {
    let text = blank_out_extensions(text);
    if text.trim().is_empty() {
        return Err(ScenarioError::new("", text!("it is empty")));
    }
    serde_json::from_str(&text).map_err(|error| {
        let line = text.lines().nth(error.line().saturating_sub(1)).unwrap_or_default();
        let from_error = line.get(error.column().saturating_sub(1)..).unwrap_or_default();
        let reason = error.to_string();
        let reason = reason.split(" at line ").next().unwrap_or_default();
        // If a curly quote was meant to close a string, the parser reports the error only in the next field or line.
        let previous_line =
            text.lines().nth(error.line().saturating_sub(2)).filter(|_| error.column() == 0);
        let is_cut_off = error.is_eof() && !text.trim_end().ends_with('}');
        let reason = if from_error.starts_with(CURLY_QUOTES)
            || (!is_cut_off && is_closed_by_curly_quote(previous_line.unwrap_or(line)))
        {
            text!("not JSON: replace the curly quotation marks with straight ones (\")").to_owned()
        } else if from_error.starts_with('\'') {
            text!("not JSON: strings and field names need double quotes, not single quotes")
                .to_owned()
        } else if from_error.starts_with('#') {
            text!("not JSON: a comment begins with //, not with #").to_owned()
        } else if from_error.starts_with("/*") {
            text!("not JSON: this comment is never closed").to_owned()
        } else if reason == "key must be a string" {
            text!("not JSON: a field name needs double quotes").to_owned()
        } else if reason == "trailing characters" {
            text!("not JSON: there is more text after the end of the first value").to_owned()
        } else if error.is_eof() {
            text!("not JSON: the text ends too early ({reason})")
        } else {
            text!("not JSON: {reason}")
        };
        let location = ErrorLocation::Position { line: error.line(), column: error.column() };
        ScenarioError { location, reason }
    })
}

/// Whether a line has a curly quote and an unmatched straight quote.
fn is_closed_by_curly_quote(line: &str) -> bool {
    line.contains(CURLY_QUOTES) && line.replace("\\\"", "").matches('"').count() % 2 == 1
}

/// Whether a text starts with `{`, ignoring comments and white space.
pub fn is_json_object(text: &str) -> bool {
    blank_out_extensions(text).trim_start().starts_with('{')
}

/// Replaces comments, trailing commas and special spaces with ordinary spaces. Everything else keeps its line and column.
pub(super) fn blank_out_extensions(text: &str) -> Cow<'_, str> {
    let bytes = text.as_bytes();
    let mut ranges_to_blank = Vec::new();
    // Track a comma that may turn out to be trailing, and the last byte that was not white space or a comment.
    let mut pending_comma = None;
    let mut previous = b'[';
    let mut offset = 0;
    while let Some(&byte) = bytes.get(offset) {
        let remaining = &bytes[offset..];
        let skipped_length = match remaining {
            // Web pages indent with the no-break space, U+00A0, or with a space from U+2000 to U+200B, or U+202F.
            // Pasted text can also hold the zero-width U+FEFF.
            [0xc2, 0xa0, ..] => Some(2),
            [0xe2, 0x80, 0x80..=0x8b | 0xaf, ..] | [0xef, 0xbb, 0xbf, ..] => Some(3),
            [b'/', b'/', ..] => {
                Some(remaining.iter().position(|byte| *byte == b'\n').unwrap_or(remaining.len()))
            }
            [b'/', b'*', inside @ ..] => match inside.windows(2).position(|pair| pair == b"*/") {
                Some(end) => Some(end + 4),
                None => break,
            },
            _ => None,
        };
        if let Some(length) = skipped_length {
            ranges_to_blank.push(offset..offset + length);
            offset += length;
            continue;
        }
        if !byte.is_ascii_whitespace() {
            if let (Some(comma), b']' | b'}') = (pending_comma, byte) {
                ranges_to_blank.push(comma..comma + 1);
            }
            pending_comma = (byte == b',' && !b"[{,".contains(&previous)).then_some(offset);
            previous = byte;
        }
        offset += if byte == b'"' { string_length(remaining) } else { 1 };
    }
    if ranges_to_blank.is_empty() {
        return Cow::Borrowed(text);
    }
    let mut blanked = bytes.to_vec();
    for index in ranges_to_blank.into_iter().flatten().filter(|index| bytes[*index] != b'\n') {
        blanked[index] = b' ';
    }
    Cow::Owned(String::from_utf8_lossy(&blanked).into_owned())
}

/// Returns the number of bytes of the string at the beginning of a text, with its quotation marks.
pub(super) fn string_length(text: &[u8]) -> usize {
    let mut offset = 1;
    while let Some(&byte) = text.get(offset) {
        offset += if byte == b'\\' { 2 } else { 1 };
        if byte == b'"' {
            break;
        }
    }
    offset.min(text.len())
}

/// Returns warnings for the first few fields that occur twice in one object. The parser uses only the last occurrence.
pub fn duplicate_field_warnings(text: &str) -> Vec<String> {
    const MAX_WARNINGS: usize = 5;
    let text = blank_out_extensions(text);
    let root = syntax_tree(&text);
    let mut duplicates = Vec::new();
    let mut values: Vec<&ast::Value<'_>> = root.iter().collect();
    while let Some(value) = values.pop() {
        values.extend(value.as_array().iter().flat_map(|array| &array.elements));
        let mut starts = BTreeMap::new();
        for field in value.as_object().iter().flat_map(|object| &object.properties) {
            values.push(&field.value);
            duplicates.extend(starts.insert(field.name.as_str(), field.start()).zip(Some(field)));
        }
    }
    let warning = |(first_start, field): &(usize, &ast::ObjectProp<'_>)| {
        let first = line_at(&text, *first_start);
        let line = line_at(&text, field.start());
        let name = shortened(field.name.text(&text), 60);
        text!(
            "line {line}: the field {name} appears twice, so its value on line {first} is ignored"
        )
    };
    duplicates.iter().take(MAX_WARNINGS).map(warning).collect()
}

/// Parses JSON into a tree that has the position of each value. Returns `None` if the text is not JSON.
pub(super) fn syntax_tree(text: &str) -> Option<ast::Value<'_>> {
    parse_to_ast(text, &CollectOptions::default(), &ParseOptions::default()).ok()?.value
}

/// Returns the line of a byte offset, counted from 1.
pub(super) fn line_at(text: &str, offset: usize) -> usize {
    text[..offset].matches('\n').count() + 1
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::json;

    use super::*;

    #[test]
    fn comments_and_trailing_commas_are_skipped() {
        let text =
            "// café\n{\"a\": [1, 2, /* \"x\n */ ], // why\n \"b\": \"http://x/*,]\\\"\",\n}";
        assert_eq!(read_json(text), Ok(json!({"a": [1, 2], "b": "http://x/*,]\""})));
        assert!(is_json_object(text));
        assert_eq!(ScenarioError::new("b", "").line(text), Some(4));
    }

    #[test]
    fn the_spaces_of_a_web_page_are_skipped_outside_strings() {
        for space in ['\u{a0}', '\u{2003}', '\u{200b}', '\u{202f}', '\u{feff}'] {
            let text = format!("{space}{{\n{space}\"a\":{space}\"b{space}c\",{space}\n}}");
            assert_eq!(read_json(&text), Ok(json!({"a": format!("b{space}c")})));
            assert!(is_json_object(&text));
            assert_eq!(ScenarioError::new("a", "").line(&text), Some(2));
        }
    }

    #[test]
    fn mistakes_are_named() {
        for (text, expected) in [
            ("{\"a\": “b”}", "line 1, column 7: not JSON: replace the curly"),
            ("{„a“: 1}", "replace the curly"),
            ("{\"a\": \"b”,\n\"c\": 1}", "replace the curly"),
            ("{'a': 1}", "not single quotes"),
            ("{a: 1}", "a field name needs double"),
            ("{\n# why\n}", "line 2, column 1: not JSON: a comment begins with //"),
            ("{\"a\": /* why", "never closed"),
            ("[,]", "expected value"),
        ] {
            let error = read_json(text).expect_err(text).to_string();
            assert!(error.contains(expected), "{text}: {error}");
        }
    }

    #[test]
    fn only_a_field_of_the_same_object_is_repeated() {
        let text = "{\"a\": {\"b\": 1},\n\"b\": [{\"a\": \":\"}, {\"a\": 2}],\n\"a\": 3}";
        let expected = "line 3: the field \"a\" appears twice, so its value on line 1 is ignored";
        assert_eq!(duplicate_field_warnings(text), [expected]);
    }

    proptest! {
        #[test]
        fn every_byte_keeps_its_position(text in "[\\[\\]{}\":,\\\\ /*\né\u{a0}\u{202f}1]{0,40}") {
            prop_assert_eq!(blank_out_extensions(&text).len(), text.len());
            let _ = (read_json(&text), duplicate_field_warnings(&text));
        }
    }
}
