//! Finds fields in the text of a scenario file.

use std::ops::Range;

use ringside_language::text;

use super::json::{blank_out_extensions, string_length};
use crate::scenario::{ErrorLocation, ScenarioError};

/// One step of a path into a JSON value: a field of an object, or an item of an array.
#[derive(Debug, PartialEq)]
enum PathStep<'a> {
    Field(&'a str),
    Item(usize),
}

/// Parses a path such as `events[2].do.crash`.
fn parse_path(path: &str) -> Vec<PathStep<'_>> {
    let mut steps = Vec::new();
    for part in path.split('.').filter(|part| !part.is_empty()) {
        let (name, subscripts) =
            part.split_once('[').map_or((part, ""), |(name, rest)| (name, rest));
        if !name.is_empty() {
            steps.push(PathStep::Field(name));
        }
        let indices =
            subscripts.split('[').filter_map(|item| item.trim_end_matches(']').parse().ok());
        steps.extend(indices.map(PathStep::Item));
    }
    steps
}

/// A cursor over JSON text. If the text is not valid JSON, the cursor's positions are meaningless but stay in bounds.
struct JsonCursor<'a> {
    text: &'a [u8],
    offset: usize,
}

impl JsonCursor<'_> {
    fn peek(&self) -> Option<u8> {
        self.text.get(self.offset).copied()
    }

    /// Skips white space, and a byte order mark at the start of the text.
    fn skip_space(&mut self) {
        if self.offset == 0 && self.text.starts_with("\u{feff}".as_bytes()) {
            self.offset = "\u{feff}".len();
        }
        while self.peek().is_some_and(|byte| byte.is_ascii_whitespace()) {
            self.offset += 1;
        }
    }

    /// Skips `byte` and the white space around it. Returns `false` if the next byte is a different one.
    fn skip_byte(&mut self, byte: u8) -> bool {
        self.skip_space();
        let is_present = self.peek() == Some(byte);
        if is_present {
            self.offset += 1;
            self.skip_space();
        }
        is_present
    }

    /// Skips a string, and returns the byte range of its content, without the quotation marks.
    fn skip_string(&mut self) -> Range<usize> {
        let start = self.offset;
        self.offset += string_length(self.text.get(start..).unwrap_or_default());
        let content_start = (start + 1).min(self.offset);
        content_start..self.offset.saturating_sub(1).max(content_start)
    }

    /// Skips a value with everything inside it, and returns the value's byte range.
    fn skip_value(&mut self) -> Range<usize> {
        let start = self.offset;
        let mut depth = 0_usize;
        while let Some(byte) = self.peek() {
            match byte {
                b'"' => {
                    self.skip_string();
                    if depth == 0 {
                        return start..self.offset;
                    }
                }
                b'{' | b'[' => {
                    depth += 1;
                    self.offset += 1;
                }
                b'}' | b']' | b',' if depth == 0 => break,
                b'}' | b']' => {
                    depth -= 1;
                    self.offset += 1;
                    if depth == 0 {
                        return start..self.offset;
                    }
                }
                _ if depth == 0 && byte.is_ascii_whitespace() => break,
                _ => self.offset += 1,
            }
        }
        start..self.offset
    }

    /// Moves from the start of an object or array to the start of the value that `step` selects in it. Returns the
    /// offset of the field's name, or of the array item. Returns `None` if there is no such field or item.
    fn enter(&mut self, step: &PathStep<'_>) -> Option<usize> {
        let opening_bracket = if matches!(step, PathStep::Field(_)) { b'{' } else { b'[' };
        if !self.skip_byte(opening_bracket) {
            return None;
        }
        let mut index = 0;
        while !matches!(self.peek()?, b'}' | b']') {
            let start = self.offset;
            let is_match = match step {
                PathStep::Item(target_index) => index == *target_index,
                PathStep::Field(target_name) => {
                    let name_range = self.skip_string();
                    if !self.skip_byte(b':') {
                        return None;
                    }
                    &self.text[name_range] == target_name.as_bytes()
                }
            };
            if is_match {
                return Some(start);
            }
            self.skip_value();
            index += 1;
            if !self.skip_byte(b',') {
                return None;
            }
        }
        None
    }
}

/// Converts the byte offset of a parser error into a path, such as `events[2].do.crash`. The path names the field or
/// item that ends or begins at `error_offset`. If the offset is at the end of an object or an array, the path names
/// that object or array. The JSON in `text` must contain no white space.
pub(super) fn path_at(text: &str, error_offset: usize) -> String {
    let prefix = text.get(..error_offset).unwrap_or(text);
    // When the parser reports an error in an item, it has already consumed the comma after the item. Remove that comma,
    // so that the path does not name the next item.
    let prefix = prefix.strip_suffix(',').unwrap_or(prefix);
    let mut cursor = JsonCursor { text: prefix.as_bytes(), offset: 0 };
    // One segment for each open object or array: `.name` for the current field, or `[index]` for the current item.
    let mut path: Vec<String> = Vec::new();
    while let Some(byte) = cursor.peek() {
        let may_be_field_name =
            matches!(prefix.as_bytes()[..cursor.offset].last(), Some(b'{' | b','));
        match byte {
            b'[' => path.push("[0]".to_owned()),
            // The name of the first field replaces this placeholder.
            b'{' => path.push(String::new()),
            b'}' | b']' => _ = path.pop(),
            b',' => {
                // In an array, move to the next index. In an object, go back to the placeholder until the next name.
                let index = path
                    .last()
                    .and_then(|segment| segment.strip_prefix('[')?.strip_suffix(']')?.parse().ok());
                let next_segment =
                    index.map_or_else(String::new, |index: usize| format!("[{}]", index + 1));
                path.pop();
                path.push(next_segment);
            }
            b'"' => {
                let string_range = cursor.skip_string();
                if let Some(last) =
                    path.last_mut().filter(|last| may_be_field_name && !last.starts_with('['))
                {
                    *last = format!(".{}", prefix.get(string_range).unwrap_or_default());
                }
                continue;
            }
            _ => {}
        }
        cursor.offset += 1;
    }
    if prefix.ends_with(['[', '{']) {
        // The error is about the object or array that begins here, not about its contents. Drop the segment that was
        // pushed for the opening bracket.
        path.pop();
    }
    path.concat().trim_start_matches('.').to_owned()
}

impl ScenarioError {
    /// Returns the line of the error in the text of a file, counted from 1. This is the line of the invalid JSON or of
    /// the invalid field. For a missing field, it is the line of the innermost enclosing value. Returns `None` if the
    /// error is about the whole file.
    pub fn line(&self, text: &str) -> Option<usize> {
        let path = match &self.location {
            ErrorLocation::File => return None,
            ErrorLocation::Field(path) => path,
            ErrorLocation::Position { line, .. } => return Some(*line),
        };
        // Replaces comments and trailing commas with spaces, so that the cursor sees plain JSON on the same lines.
        let text = blank_out_extensions(text);
        let mut cursor = JsonCursor { text: text.as_bytes(), offset: 0 };
        cursor.skip_space();
        let mut innermost_start = None;
        for step in parse_path(path) {
            let Some(start) = cursor.enter(&step) else { break };
            innermost_start = Some(start);
        }
        let before = text.get(..innermost_start?)?;
        Some(before.matches('\n').count() + 1)
    }

    /// Returns the error message, with the line number in front if the error is about a field in `text`.
    pub fn with_line(&self, text: &str) -> String {
        let error = self;
        match (&self.location, self.line(text)) {
            (ErrorLocation::Field(_), Some(line)) => text!("line {line}: {error}"),
            _ => self.to_string(),
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::Value;

    use super::*;
    use crate::scenario::BUILT_IN;
    use crate::scenario::Scenario;

    /// Returns the byte range of the value at `path` in the text of a file, or `None` if there is no such value.
    fn find_value(text: &str, path: &str) -> Option<Range<usize>> {
        // Scenario files may have comments and trailing commas. This replaces them with spaces, which preserves offsets.
        let text = blank_out_extensions(text);
        let mut cursor = JsonCursor { text: text.as_bytes(), offset: 0 };
        cursor.skip_space();
        for step in parse_path(path) {
            cursor.enter(&step)?;
        }
        Some(cursor.skip_value())
    }

    /// Lists the path of every field, with the name of the field in quotation marks and its value.
    fn paths(at: &str, value: &Value, found: &mut Vec<(String, String, Value)>) {
        let inside =
            |name: &str| if at.is_empty() { name.to_owned() } else { format!("{at}.{name}") };
        match value {
            Value::Object(fields) => {
                for (name, value) in fields {
                    found.push((inside(name), format!("\"{name}\""), value.clone()));
                    paths(&inside(name), value, found);
                }
            }
            Value::Array(items) => {
                for (index, value) in items.iter().enumerate() {
                    paths(&format!("{at}[{index}]"), value, found);
                }
            }
            _ => {}
        }
    }

    #[test]
    fn every_field_of_every_built_in_scenario_is_found_on_its_line() {
        for built_in in BUILT_IN {
            let text = built_in.scenario().expect("built in").to_json();
            let lines: Vec<&str> = text.lines().collect();
            let whole: Value = serde_json::from_str(&text).expect("JSON");
            let mut all = Vec::new();
            paths("", &whole, &mut all);
            assert!(all.len() > 40);
            for (path, name, value) in all {
                let range =
                    find_value(&text, &path).unwrap_or_else(|| panic!("{path} is not found"));
                let found: Value = serde_json::from_str(&text[range]).expect("a whole value");
                assert_eq!(found, value, "{path}");
                let line = ScenarioError::new(&path, "").line(&text).expect("a line");
                assert!(lines[line - 1].contains(&name), "{path} is not on line {line}");
            }
        }
    }

    #[test]
    fn an_error_names_the_line_of_its_field() {
        let text = BUILT_IN[0].scenario().expect("built in").to_json();
        let bad = text.replacen("\"w\": 2", "\"w\": 9", 1);
        let error = Scenario::parse(&bad).expect_err("too many");
        let line = error.line(&bad).expect("a field");
        assert!(bad.lines().nth(line - 1).expect("there").contains("\"w\": 9"), "{error}");

        let broken = text.replacen("\"seed\":", "\"seed\"", 1);
        let error = Scenario::parse(&broken).expect_err("not JSON");
        let line = error.line(&broken).expect("a line");
        assert!(broken.lines().nth(line - 1).expect("there").contains("\"seed\""), "{error}");

        // The line of a missing field is that of the innermost present value around it.
        let missing = ScenarioError::new("cluster.nowhere.at.all", "is missing");
        let line = missing.line(&text).expect("the cluster");
        assert!(text.lines().nth(line - 1).expect("there").contains("\"cluster\""));
        assert_eq!(ScenarioError::new("", "").line(&text), None);
    }

    proptest! {
        #[test]
        fn any_text_is_walked_along_any_path_without_a_panic(text: String, path: String) {
            let _ = ScenarioError::new(path, "").line(&text);
        }

        #[test]
        fn almost_json_is_walked_without_a_panic(text in "[\\[\\]{}\":,\\\\ a0]{0,40}", path in "[a0.\\[\\]]{0,8}") {
            let _ = ScenarioError::new(path, "").line(&text);
        }
    }
}
