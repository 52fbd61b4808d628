//! The JSON Schema of scenario files, with which editors complete fields and commands.

use serde_json::{Map, Value, json};

use super::scenario::{Field, commands, fields};
use crate::{assert_current, in_repository};

#[test]
fn the_schema_has_the_fields_and_commands_of_the_program() {
    let mut schema = object("", &fields());
    schema["$schema"] = "http://json-schema.org/draft-07/schema#".into();
    schema["title"] = "Ringside scenario".into();
    schema["properties"]["$schema"] = json!({ "type": "string" });
    schema["properties"]["events"]["items"] = event();
    let text = serde_json::to_string_pretty(&schema).expect("JSON") + "\n";
    assert_current(&in_repository("docs/scenario.schema.json"), &text);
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
    let default = field.default();
    let is_optional = default == Some(Value::Null);
    let of_type = |name: &str| json!({ "type": if is_optional { json!([name, "null"]) } else { json!(name) } });
    let mut schema = match field.kind {
        "integer" | "number" | "boolean" => of_type(field.kind),
        "text" | "duration" => of_type("string"),
        "list" => of_type("array"),
        "choice" => {
            let choices = field.choices().into_iter().map(Value::String);
            json!({ "enum": choices.chain(is_optional.then_some(Value::Null)).collect::<Value>() })
        }
        _ => json!({}),
    };
    for (keyword, bound) in ["minimum", "maximum"].into_iter().zip(field.bounds) {
        if let Ok(number @ Value::Number(_)) = serde_json::from_str(bound) {
            schema[keyword] = number;
        }
    }
    if let Some(default) = default {
        schema["default"] = default;
    }
    schema
}

fn event() -> Value {
    let mut plain_commands = Vec::new();
    let mut properties = Map::new();
    for command in commands() {
        let example: Value = serde_json::from_str(command.example).expect("JSON");
        match example.get(&command.name) {
            Some(argument) => {
                let schema = json!({ "description": command.meaning, "examples": [argument] });
                properties.insert(command.name, schema);
            }
            None => plain_commands.push(example),
        }
    }
    let with_argument = json!({
        "type": "object", "properties": properties, "additionalProperties": false, "minProperties": 1, "maxProperties": 1,
    });
    json!({
        "type": "object",
        "properties": {
            "at": { "type": "string", "description": "The virtual time, such as 2s." },
            "do": { "anyOf": [{ "enum": plain_commands }, with_argument] },
        },
        "required": ["do"],
        "additionalProperties": false,
    })
}
