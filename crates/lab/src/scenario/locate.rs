//! Finds fields in the text of a scenario file.

use jsonc_parser::ast::Value;
use jsonc_parser::common::Ranged as _;
use ringside_language::text;

use super::json::{line_at, syntax_tree, with_visible_spaces};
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

impl PathStep<'_> {
    /// Returns the value that this step selects in an object or array, after the offset of its name or of the item.
    fn select<'tree, 'text>(
        &self,
        outer: &'tree Value<'text>,
    ) -> Option<(usize, &'tree Value<'text>)> {
        match self {
            Self::Field(name) => {
                outer.as_object()?.get(name).map(|field| (field.start(), &field.value))
            }
            Self::Item(index) => {
                outer.as_array()?.elements.get(*index).map(|item| (item.start(), item))
            }
        }
    }
}

/// Converts the byte offset of a parser error into a path, such as `events[2].do.crash`. The path names the field or
/// item that ends or begins at `error_offset`. If the offset is at the end of an object or an array, the path names
/// that object or array.
pub(super) fn path_at(text: &str, error_offset: usize) -> String {
    let root = syntax_tree(text).ok().flatten();
    let mut path = Vec::new();
    let mut value = root.as_ref();
    while let Some(outer) = value.filter(|value| error_offset < value.end()) {
        value = match outer {
            Value::Object(object) => {
                let field = object.properties.iter().rfind(|field| field.start() < error_offset);
                path.extend(field.map(|field| format!(".{}", field.name.as_str())));
                field.map(|field| &field.value)
            }
            Value::Array(array) => {
                let index = array.elements.iter().rposition(|item| item.start() < error_offset);
                path.extend(index.map(|index| format!("[{index}]")));
                index.map(|index| &array.elements[index])
            }
            _ => None,
        };
    }
    path.concat().trim_prefix('.').to_owned()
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
        let text = with_visible_spaces(text);
        let root = syntax_tree(&text).ok()??;
        let mut value = &root;
        let mut innermost_start = None;
        for step in parse_path(path) {
            let Some((start, inner)) = step.select(value) else { break };
            innermost_start = Some(start);
            value = inner;
        }
        Some(line_at(&text, innermost_start?))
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
            let root = syntax_tree(&text).expect("JSON").expect("a value");
            for (path, name, value) in all {
                let node = parse_path(&path)
                    .iter()
                    .try_fold(&root, |outer, step| Some(step.select(outer)?.1));
                let found: Value =
                    serde_json::from_str(node.expect(&path).text(&text)).expect("a whole value");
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
