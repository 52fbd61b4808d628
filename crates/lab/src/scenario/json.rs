//! Reads hand-written JSON: it accepts comments and trailing commas, and explains common mistakes.

use std::collections::BTreeMap;

use jsonc_parser::common::{Range, Ranged as _};
use jsonc_parser::errors::{ParseError, ParseErrorKind};
use jsonc_parser::tokens::Token;
use jsonc_parser::{
    CollectOptions, ParseOptions, ParseStringErrorKind, Scanner, ScannerOptions, ast, parse_to_ast,
};
use ringside_language::text;
use serde_json::Value;

use super::{ErrorLocation, ScenarioError};
use crate::format::shortened;

/// The quotation marks that slides and word processors put in place of straight ones.
const CURLY_QUOTES: [char; 6] = ['“', '”', '„', '‘', '’', '«'];

/// JSON with comments and trailing commas, and without the other extensions of JSON5.
const SYNTAX: ParseOptions = ParseOptions {
    allow_comments: true,
    allow_trailing_commas: true,
    allow_loose_object_property_names: false,
    allow_missing_commas: false,
    allow_single_quoted_strings: false,
    allow_hexadecimal_numbers: false,
    allow_unary_plus_numbers: false,
    allow_bare_decimal_point_numbers: false,
    allow_non_finite_numbers: false,
    allow_extended_string_escapes: false,
};

/// Parses JSON, which may have comments, trailing commas and no-break spaces.
///
/// # Errors
///
/// Returns the line and column at which the text stops being valid JSON.
pub fn read_json(text: &str) -> Result<Value, ScenarioError> {
    match syntax_tree(&with_visible_spaces(text)) {
        Ok(Some(root)) => to_value(&root, text),
        Ok(None) => Err(ScenarioError::new("", text!("it is empty"))),
        Err(error) => Err(error_at(text, error.range().start, explain(&error, text))),
    }
}

/// Converts a syntax tree. Strings are read from the original `text`, so that they keep their zero-width spaces.
fn to_value(tree: &ast::Value<'_>, text: &str) -> Result<Value, ScenarioError> {
    let scalar = |range: Range| {
        serde_json::from_str::<Value>(&text[range.start..range.end]).map_err(|_| {
            error_at(text, range.start, text!("not JSON: this value is out of range").to_owned())
        })
    };
    match tree {
        ast::Value::Array(array) => {
            array.elements.iter().map(|item| to_value(item, text)).collect()
        }
        ast::Value::Object(object) => {
            let fields = object.properties.iter().map(|field| {
                let name = scalar(field.name.range())?.as_str().unwrap_or_default().to_owned();
                Ok((name, to_value(&field.value, text)?))
            });
            fields.collect()
        }
        _ => scalar(tree.range()),
    }
}

fn error_at(text: &str, offset: usize, reason: String) -> ScenarioError {
    let column = text[..offset].chars().rev().take_while(|letter| *letter != '\n').count() + 1;
    let location = ErrorLocation::Position { line: line_at(text, offset), column };
    ScenarioError { location, reason }
}

/// Words a syntax error, and names its cause if that is a common mistake.
fn explain(error: &ParseError, text: &str) -> String {
    let Range { start, end } = error.range();
    let from_error = &text[start..];
    let line = text.lines().nth(line_at(text, start) - 1).unwrap_or_default();
    let reason = error.kind().to_string().to_lowercase();
    let is_unclosed = matches!(
        error.kind(),
        ParseErrorKind::UnterminatedArray
            | ParseErrorKind::UnterminatedObject
            | ParseErrorKind::String(ParseStringErrorKind::UnterminatedStringLiteral)
    );
    let is_at_end = is_unclosed || (start > 0 && text[end..].trim().is_empty());
    let is_cut_off = is_at_end && !text.trim_end().ends_with(['}', ']']);
    // If a curly quote was meant to close a string, the parser reports the error only in the next field.
    if from_error.starts_with(CURLY_QUOTES) || (!is_cut_off && is_closed_by_curly_quote(line)) {
        return text!("not JSON: replace the curly quotation marks with straight ones (\")")
            .to_owned();
    }
    match error.kind() {
        ParseErrorKind::SingleQuotedStringsNotAllowed => {
            text!("not JSON: strings and field names need double quotes, not single quotes")
                .to_owned()
        }
        _ if from_error.starts_with('#') => {
            text!("not JSON: a comment begins with //, not with #").to_owned()
        }
        ParseErrorKind::UnterminatedCommentBlock => {
            text!("not JSON: this comment is never closed").to_owned()
        }
        ParseErrorKind::ExpectedStringObjectProperty => {
            text!("not JSON: a field name needs double quotes").to_owned()
        }
        ParseErrorKind::MultipleRootJsonValues => {
            text!("not JSON: there is more text after the end of the first value").to_owned()
        }
        _ if is_unclosed || is_cut_off => text!("not JSON: the text ends too early ({reason})"),
        _ => text!("not JSON: {reason}"),
    }
}

/// Whether a line has a curly quote and an unmatched straight quote.
fn is_closed_by_curly_quote(line: &str) -> bool {
    line.contains(CURLY_QUOTES) && line.replace("\\\"", "").matches('"').count() % 2 == 1
}

/// Whether a text starts with `{`, ignoring comments and white space.
pub fn is_json_object(text: &str) -> bool {
    let text = with_visible_spaces(text);
    let mut scanner = Scanner::new(&text, &ScannerOptions::default());
    let mut tokens = std::iter::from_fn(|| scanner.scan().ok().flatten());
    tokens.find(|token| !matches!(token, Token::CommentLine(_) | Token::CommentBlock(_)))
        == Some(Token::OpenBrace)
}

/// Replaces the zero-width spaces of web pages, which the parser does not skip, with spaces of as many bytes.
pub(super) fn with_visible_spaces(text: &str) -> String {
    text.replace('\u{200b}', "\u{2003}")
}

/// Returns warnings for the first few fields that occur twice in one object. The parser uses only the last occurrence.
pub fn duplicate_field_warnings(text: &str) -> Vec<String> {
    const MAX_WARNINGS: usize = 5;
    let text = with_visible_spaces(text);
    let root = syntax_tree(&text).ok().flatten();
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

/// Parses JSON into a tree that has the position of each value. Returns `None` if the text has no value.
pub(super) fn syntax_tree(text: &str) -> Result<Option<ast::Value<'_>>, ParseError> {
    Ok(parse_to_ast(text, &CollectOptions::default(), &SYNTAX)?.value)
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
            ("[,]", "unexpected comma"),
            ("{\"a\": 1 \"b\": 2}", "expected comma"),
            ("{\"a\": 1e999}", "line 1, column 7: not JSON: this value is out of range"),
            ("{} {}", "line 1, column 4: not JSON: there is more text"),
        ] {
            let error = read_json(text).expect_err(text).to_string();
            assert!(error.contains(expected), "{text}: {error}");
        }
    }

    #[test]
    fn a_text_that_is_cut_off_anywhere_ends_too_early() {
        let text = "{\"a\": [1.5, -2, true, \"“b”\\n\"],\n\"c\": {\"d\": null}}";
        for (end, _) in text.char_indices().skip(1) {
            let error = read_json(&text[..end]).expect_err("cut off").to_string();
            assert!(error.contains("ends too early"), "{}: {error}", &text[..end]);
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
        fn almost_json_is_read_without_a_panic(text in "[\\[\\]{}\":,\\\\ /*\né\u{a0}\u{200b}1]{0,40}") {
            prop_assert_eq!(with_visible_spaces(&text).len(), text.len());
            let _ = (read_json(&text), duplicate_field_warnings(&text));
        }
    }
}
