//! Rewords JSON errors so that they do not mention this program's types.

use std::fmt::Display;
use std::str::FromStr;

use ringside_language::text;
use ringside_store::{Duration, NodeId};
use serde_json::Value;

use super::Skew;
use crate::format::Reason;

/// Rewords the message of a `serde` error: what was expected, and what was found. Other messages stay as they are.
///
/// `serde_json` reports these errors only as text, so this function has to parse its messages.
pub(super) fn plain_reason(reason: &str) -> String {
    let Some((found, expected)) = reason.rsplit_once(", expected ") else {
        return reason.to_owned();
    };
    let found = match found.split_once(": ") {
        Some(("invalid type" | "invalid value", found)) => plain_value(found),
        // An object with fields is also read from a list of their values, if that has the right length.
        None if found.starts_with("invalid length") && expected.starts_with("struct") => {
            text!("a list")
        }
        _ => return reason.to_owned(),
    };
    text!("expected {expected}, but found {found}", expected = plain_type(expected))
}

/// Returns the reason in the user's language if `message` came from a node name or a duration in `value`.
///
/// `serde` keeps only the message of a parser's error, so the strings are parsed again to recover the typed error.
pub(super) fn parser_reason(value: &Value, message: &str) -> Option<String> {
    match value {
        Value::String(text) => reason_if_cause::<NodeId>(text, message)
            .or_else(|| reason_if_cause::<Duration>(text, message))
            .or_else(|| reason_if_cause::<Skew>(text, message)),
        Value::Array(items) => items.iter().find_map(|item| parser_reason(item, message)),
        Value::Object(fields) => fields.iter().find_map(|(name, field)| {
            reason_if_cause::<NodeId>(name, message).or_else(|| parser_reason(field, message))
        }),
        _ => None,
    }
}

/// Parses `text` as a `T`, and returns the reason if that fails with the given message.
fn reason_if_cause<T: FromStr<Err: Display + Reason>>(text: &str, message: &str) -> Option<String> {
    let error = text.parse::<T>().err()?;
    (error.to_string() == message).then(|| error.reason())
}

fn plain_value(found: &str) -> &str {
    let value = ["integer `", "floating point `", "boolean `", "string "];
    let value = value.into_iter().find_map(|kind| found.strip_prefix(kind));
    match found {
        "map" => text!("an object"),
        "sequence" => text!("a list"),
        "unit variant" => text!("a name without a value"),
        _ => value.map_or(found, |value| value.trim_end_matches('`')),
    }
}

fn plain_type(expected: &str) -> String {
    let whole = |most: u64| text!("a whole number from 0 to {most}");
    match expected.split(' ').next().unwrap_or_default() {
        "u8" => whole(u8::MAX.into()),
        "u16" => whole(u16::MAX.into()),
        "u32" => whole(u32::MAX.into()),
        "u64" => whole(u64::MAX),
        "i32" | "i64" => text!("a whole number").to_owned(),
        "f64" => text!("a number").to_owned(),
        "struct" | "map" => text!("an object with fields").to_owned(),
        "newtype" => text!("an object that gives this name a value").to_owned(),
        _ => match expected {
            "a sequence" => text!("a list"),
            "a boolean" => text!("true or false"),
            "a string" => text!("a string"),
            "a duration with a unit, such as \"250ms\"" => {
                text!("a duration with a unit, such as \"250ms\"")
            }
            "string or map" => text!("a name, or an object with one field"),
            other => other,
        }
        .to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_error_of_a_name_or_a_duration_is_recovered_from_the_value() {
        let value =
            json!({ "title": "x", "events": [{ "at": "-5s", "crash": "7" }], "skew": "-1y" });
        for message in [
            "-5s".parse::<Duration>().unwrap_err().to_string(),
            "7".parse::<NodeId>().unwrap_err().to_string(),
            "-1y".parse::<Skew>().unwrap_err().to_string(),
        ] {
            assert_eq!(parser_reason(&value, &message), Some(message));
        }
        assert_eq!(parser_reason(&value, "missing field `apart`"), None);
    }

    #[test]
    fn reasons_name_no_type_of_the_program() {
        for (reason, plain) in [
            (
                "invalid value: integer `-1`, expected u16",
                "expected a whole number from 0 to 65535, but found -1",
            ),
            (
                "invalid length 2, expected struct Scenario with 11 elements",
                "expected an object with fields, but found a list",
            ),
            ("invalid type: map, expected a sequence", "expected a list, but found an object"),
            (
                "invalid type: string \"x, expected y\", expected f64",
                "expected a number, but found \"x, expected y\"",
            ),
            ("missing field `apart`", "missing field `apart`"),
            ("unknown field `x`, expected `a` or `b`", "unknown field `x`, expected `a` or `b`"),
        ] {
            assert_eq!(plain_reason(reason), plain);
        }
    }
}
