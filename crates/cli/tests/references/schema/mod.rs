//! The JSON Schema of scenario files, with which editors complete and check fields and commands.

mod agreement;
mod commands;
mod types;
mod validator;

use ringside_test_files::assert_current;
use serde_json::{Map, Value, json};

use super::scenario::{Field, fields};
use crate::in_repository;
use types::{nullable, reference};

#[test]
fn the_schema_has_the_fields_and_commands_of_the_program() {
    let text = serde_json::to_string_pretty(&schema()).expect("JSON") + "\n";
    assert_current(in_repository("docs/scenario.schema.json"), &text);
}

fn schema() -> Value {
    let fields = fields();
    let mut schema = object("", &fields);
    schema["$schema"] = "http://json-schema.org/draft-07/schema#".into();
    schema["title"] = "Ringside scenario".into();
    schema["properties"]["$schema"] = json!({ "type": "string" });
    schema["definitions"] = types::definitions();
    schema["definitions"]["command"] = commands::command();
    // Only format 1 has `cluster.read_repair`.
    schema["properties"]["cluster"]["properties"]["read_repair"] =
        json!({ "type": "boolean", "description": "Only in format 1. Use `store.read_repair`." });
    schema["anyOf"] = json!([
        { "properties": { "cluster": { "not": { "required": ["read_repair"] } } } },
        { "properties": { "format": { "enum": [1] } }, "required": ["format"] },
    ]);
    schema
}

/// Describes the object whose fields have paths with this prefix.
fn object(prefix: &str, fields: &[Field]) -> Value {
    let mut properties = Map::new();
    for field in fields {
        if let Some(name) = field.path.strip_prefix(prefix)
            && !name.contains('.')
        {
            let mut schema = match field.kind {
                "object" => object(&format!("{}.", field.path), fields),
                _ => leaf(field),
            };
            schema["description"] = field.meaning.into();
            properties.insert(name.to_owned(), schema);
        }
    }
    json!({ "type": "object", "properties": properties, "additionalProperties": false })
}

fn leaf(field: &Field) -> Value {
    let mut schema = match field.kind {
        "integer" | "number" => number(field),
        "boolean" => json!({ "type": "boolean" }),
        "text" => types::text(0, 2_000),
        "duration" => reference("positive_duration"),
        "model" => reference("latency"),
        "choice" => json!({ "enum": field.choices() }),
        _ => types::of_field(field.path),
    };
    if let Some(default) = field.default() {
        if default.is_null() {
            schema = nullable(&schema);
        }
        schema["default"] = default;
    }
    schema
}

fn number(field: &Field) -> Value {
    let mut schema = json!({ "type": field.kind });
    let keywords = [["minimum", "exclusiveMinimum"], ["maximum", "exclusiveMaximum"]];
    for (bound, [inclusive, exclusive]) in field.bounds.into_iter().zip(keywords) {
        let digits = bound.trim_start_matches(['<', '>']);
        if !digits.is_empty() {
            let keyword = if digits == bound { inclusive } else { exclusive };
            schema[keyword] = serde_json::from_str(digits).expect("a number");
        }
    }
    if field.kind == "integer" && field.bounds[1].is_empty() {
        // The manual does not state the limit of the integer's type.
        let limits = [u64::MAX, u32::MAX.into(), u16::MAX.into()];
        let limit = limits.into_iter().find(|limit| field.accepts(&limit.to_string()));
        schema["maximum"] = limit.expect("an integer has a stated bound, or its type's").into();
    }
    schema
}
