//! The differences between two JSON values.

use serde_json::Value;

use crate::guarantees::Compared;

/// The most letters of a value that a message shows.
const SHOWN_MAX: usize = 90;

/// A place in which two values differ.
pub(crate) struct Difference {
    /// The path of the place, such as `questions[0].choices`.
    path: String,
    /// The value before, as text.
    before: String,
    /// The value now, as text.
    pub(crate) now: String,
}

impl Difference {
    /// Returns the place with its value before.
    pub(crate) fn before(&self) -> String {
        format!("{} {}", self.path, self.before)
    }
}

/// Lists the places in which a value differs from the one before. What an object has gained is no difference.
pub(crate) fn differences(before: &Value, now: &Value) -> Vec<Difference> {
    let mut found = Vec::new();
    collect(before, now, String::new(), &mut found);
    found
}

/// Compares what people have stored: all of it must open as before.
pub(crate) fn compare_stored(expected: &Value, found: &Value) -> Compared {
    let differences = differences(expected, found);
    let missing = differences.iter().map(|difference| {
        format!("{} is {}, not {}", difference.path, difference.now, difference.before)
    });
    Compared { missing: missing.collect(), notes: Vec::new() }
}

fn collect(before: &Value, now: &Value, path: String, found: &mut Vec<Difference>) {
    match (before, now) {
        (Value::Object(before), Value::Object(now)) => {
            for (name, value) in before {
                let inner = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                collect(value, now.get(name).unwrap_or(&Value::Null), inner, found);
            }
        }
        (Value::Array(before), Value::Array(now)) if before.len() == now.len() => {
            for (index, (before, now)) in before.iter().zip(now).enumerate() {
                collect(before, now, format!("{path}[{index}]"), found);
            }
        }
        _ if is_same(before, now) => {}
        _ => found.push(Difference { path, before: shown(before), now: shown(now) }),
    }
}

/// Whether two values are the same, with 1 and 1.0 as the same number.
pub(crate) fn is_same(one: &Value, other: &Value) -> bool {
    one == other || one.is_number() && one.as_f64() == other.as_f64()
}

fn shown(value: &Value) -> String {
    value.to_string().chars().take(SHOWN_MAX).collect()
}

#[test]
fn only_what_was_there_before_can_differ() {
    let value = |text: &str| -> Value { serde_json::from_str(text).expect("JSON") };
    let before = value(r#"{"a": 1, "b": [{"c": "x"}, {"c": null}]}"#);
    let same = value(r#"{"a": 1.0, "b": [{"c": "x", "new": 1}, {}], "new": 2}"#);
    assert!(compare_stored(&before, &same).missing.is_empty());
    let other = value(r#"{"b": [{"c": "y"}, {"c": null}]}"#);
    let missing = compare_stored(&before, &other).missing;
    assert_eq!(missing, ["a is null, not 1", "b[0].c is \"y\", not \"x\""]);
}
