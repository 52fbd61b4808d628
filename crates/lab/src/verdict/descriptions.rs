//! Operations and values as text.

use ringside_language::{Label, label, text};
use ringside_store::Operation;
use ringside_store::version::Version;

use crate::format::Person;
use crate::observers::verdict::{KeyOperation, OperationResult, Versions};

/// Names an operation, as `client 2's read of v17 (A4)` or `the write of blue (B1) through B`.
pub(super) fn name_operation(key_operation: &KeyOperation) -> String {
    let client = key_operation.client();
    let what = match (key_operation.operation, key_operation.result) {
        (Operation::Get, OperationResult::Found(versions)) => {
            text!("read of {value}", value = describe_found(versions))
        }
        (Operation::Get, _) => text!("read").to_owned(),
        (Operation::Delete, _) => text!("delete").to_owned(),
        _ => text!("write of {value}", value = written(key_operation)),
    };
    match client.node() {
        Some(node) => text!("the {what} through {node}"),
        None if let Some(person) = Person::of(client) => {
            text!("{who}’s {what}", who = person.name())
        }
        None => text!("client {number}'s {what}", number = client.0),
    }
}

/// Describes the value that a write leaves, with the write's dot if it has one.
pub(super) fn written(key_operation: &KeyOperation) -> String {
    match (key_operation.value, key_operation.dot) {
        (Some(value), Some(dot)) => format!("{value} ({dot})"),
        (Some(value), None) => value.to_string(),
        (None, _) => text!("nothing").to_owned(),
    }
}

/// Describes the result of a read. Siblings are separated by bars.
pub(super) fn describe_found(versions: Versions) -> String {
    let values: Vec<String> = versions.live().map(version).collect();
    if values.is_empty() { text!("nothing").to_owned() } else { values.join(" | ") }
}

/// Names a version by its value and its dot.
pub(super) fn version(version: &Version) -> String {
    let value = version.value.as_ref().map_or_default(ToString::to_string);
    format!("{value} ({})", version.dot)
}

/// Returns a number below ten as a word, and any other in digits.
pub(super) fn number(number: usize) -> String {
    const NUMBER_NAMES: [Label; 10] = [
        label!("no" in "number"),
        label!("one" in "number"),
        label!("two"),
        label!("three"),
        label!("four"),
        label!("five"),
        label!("six"),
        label!("seven"),
        label!("eight"),
        label!("nine"),
    ];
    NUMBER_NAMES.get(number).map_or_else(|| number.to_string(), |word| word.text().to_owned())
}

/// Makes a sentence: capitalises the first letter and appends a full stop.
pub(super) fn sentence(clause: &str) -> String {
    let mut letters = clause.chars();
    let first = letters.next().map(char::to_uppercase);
    first.into_iter().flatten().chain(letters).chain(['.']).collect()
}
