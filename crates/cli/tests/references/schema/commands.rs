//! The schemas of the commands in a scenario's schedule.

use ringside_lab::MAX_NODES;
use ringside_lab::scenario::{MAX_KEY_BYTES, MAX_VALUE_BYTES};
use serde_json::{Value, json};

use super::types::{
    choice, integer, like_field, list, nullable, record, reference, share, text, with_keyword,
};
use crate::references::scenario::{commands, proposed_names};

/// Returns the schema of an event's `do`.
pub(super) fn command() -> Value {
    let commands = commands();
    let mut plain_names = Vec::new();
    let mut properties = json!({});
    for command in &commands {
        let example: Value = serde_json::from_str(command.example).expect("JSON");
        match example.get(&command.name) {
            Some(example) => {
                let schema = with_keyword(argument(&command.name), "description", command.meaning);
                properties[&command.name] = with_keyword(schema, "examples", json!([example]));
            }
            None => plain_names.push(command.name.as_str()),
        }
    }
    choice(&plain_names, &properties)
}

/// Returns the schema of a command's argument.
fn argument(name: &str) -> Value {
    let node = reference("node");
    let duration = reference("duration");
    let positive_duration = reference("positive_duration");
    let link = record(&json!({ "from": node, "to": node }));
    let message = integer(0, u64::MAX);
    let size = integer(1, MAX_NODES);
    match name {
        "crash" | "restart" | "wipe" | "pause" | "resume" | "isolate" | "join" | "leave"
        | "retry" => node,
        "loss" | "duplication" | "reordering" | "chaos" => share(),
        "hold" | "release" | "drop" | "duplicate" => message,
        "clog" | "unclog" => link,
        "cut" | "mend" => list(&link, 1),
        "partition" => list(&node, 1),
        "deliver" => list(&node, 0),
        "sync" => {
            json!({ "type": "array", "items": node, "minItems": 2, "maxItems": 2, "uniqueItems": true })
        }
        "cancel" => integer(0, u32::MAX),
        "latency" | "clock" => reference(name),
        "load" => like_field("load"),
        "settings" => like_field("store"),
        "service" | "coordinator" => like_field(&format!("cluster.{name}")),
        "legs" | "regions" => like_field(&format!("network.{name}")),
        "quorum" => record(&json!({ "n": size, "r": size, "w": size })),
        "levels" => {
            let level = like_field("cluster.read_level");
            record(&json!({ "read?": level, "write?": level }))
        }
        "slow" | "slow_sender" => record(&json!({ "node": node, "by": duration })),
        "swizzle" => {
            let nodes = with_keyword(list(&node, 1), "uniqueItems", true);
            record(&json!({ "nodes": nodes, "every": positive_duration }))
        }
        "remove" => record(&json!({ "node": node, "by?": nullable(&node) })),
        "delay" => record(&json!({ "message": message, "by": positive_duration })),
        "slow_link" => record(&json!({ "from": node, "to": node, "by": duration })),
        "lossy_link" => record(&json!({ "from": node, "to": node, "share?": nullable(&share()) })),
        "plan" => {
            let is_plan = json!({ "type": "object", "anyOf": [{ "required": ["plan"] }, { "required": ["cancel"] }] });
            let command = with_keyword(reference("command"), "not", is_plan);
            record(&json!({ "at": duration, "do": command }))
        }
        _ => key_argument(name),
    }
}

/// Returns the schema of the argument of a command that names a key.
fn key_argument(name: &str) -> Value {
    let node = reference("node");
    let nodes = list(&node, 0);
    let key = text(1, MAX_KEY_BYTES);
    let value = text(0, MAX_VALUE_BYTES);
    let through = nullable(&node);
    let ttl = nullable(&reference("positive_duration"));
    let operation = json!({ "enum": proposed_names("events", r#"[{"do": {"ask": {"operation": "unknown"}}}]"#) });
    let has_value_if_needed = json!([
        { "properties": { "operation": { "enum": ["get", "delete"] }, "value": { "type": "null" } } },
        {
            "properties": { "operation": { "not": { "enum": ["get", "delete"] } }, "value": { "type": "string" } },
            "required": ["value"],
        },
    ]);
    let request = |fields: Value| with_keyword(record(&fields), "anyOf", has_value_if_needed);
    match name {
        "show" | "show_clocks" => key,
        "put" => record(&json!({ "key": key, "value": value, "through?": through, "ttl?": ttl })),
        "get" | "delete" | "inform" => record(&json!({ "key": key, "through?": through })),
        "inform_people" => record(&json!({ "key": key })),
        "preload" => record(&json!({ "key": key, "value": value })),
        "ask" => request(json!({
            "person": node, "operation": operation, "key": key, "value?": nullable(&value),
            "through?": through, "ttl?": ttl,
        })),
        "request" => request(json!({
            "person?": node, "operation": operation, "key": key, "value?": nullable(&value),
            "through?": through, "quorum?": nullable(&integer(1, MAX_NODES)),
            "from?": nodes, "lost_to?": nodes, "late_to?": nodes, "reply_lost?": { "type": "boolean" },
        })),
        _ => panic!("the command {name} needs a schema"),
    }
}
