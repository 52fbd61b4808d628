//! Witnesses, as JSON and as lines for people.

use ringside_lab::checker::{Datum, OperationId, RecordedHistory};
use serde_json::{Value, json};

pub(super) fn to_json(
    record: &RecordedHistory,
    key: &Datum,
    ids: &[OperationId],
    why: &str,
) -> Value {
    let operations: Vec<Value> = ids
        .iter()
        .filter_map(|&id| {
            let operation = record.history.get(id)?;
            let process = record.history.process_name(operation.process);
            let process = process.parse::<u64>().map_or_else(|_| process.into(), Value::from);
            let line = record.line(id);
            let f = operation.call.name();
            let description = record.history.describe(id);
            Some(json!({ "line": line, "process": process, "f": f, "words": description }))
        })
        .collect();
    json!({ "key": key_to_json(key), "why": why, "operations": operations })
}

/// Returns a key as JSON, or as text if JSON cannot represent it.
pub(super) fn key_to_json(key: &Datum) -> Value {
    serde_json::to_value(key).unwrap_or_else(|_| key.to_string().into())
}

pub(super) fn lines(
    record: &RecordedHistory,
    key: &Datum,
    ids: &[OperationId],
    why: &str,
) -> Vec<String> {
    let mut lines = vec![format!("  {}{why}.", of_key(key))];
    lines.extend(
        ids.iter()
            .map(|&id| format!("  line {:>6}  {}", record.line(id), record.history.describe(id))),
    );
    lines
}

/// Returns the beginning of a sentence on a key, which is empty if the file has no keys.
pub(super) fn of_key(key: &Datum) -> String {
    if *key == Datum::Nil { String::new() } else { format!("key {key}: ") }
}
