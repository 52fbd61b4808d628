//! The short names of operations and values in the reasons of an explanation.

use ringside_language::text;
use ringside_store::crdt::State;
use ringside_store::version::{Siblings, Version};
use ringside_store::{Key, Operation, Value};

use crate::format::{Person, short_value};
use crate::observers::OperationRecord;
use crate::sentences::payload_name;

pub(super) fn value_name(value: &Value) -> String {
    short_value(value.as_str())
}

/// Names an operation within a sentence: `Ann’s write`, or `the write` if no person made it.
pub(super) fn operation_title(record: &OperationRecord) -> String {
    match (Person::of(record.client()).map(Person::name), record.operation) {
        (Some(who), Operation::Get) => text!("{who}’s read"),
        (Some(who), Operation::Put) => text!("{who}’s write"),
        (Some(who), Operation::Delete) => text!("{who}’s delete"),
        (Some(who), _) => text!("{who}’s update"),
        (None, Operation::Get) => text!("the read").to_owned(),
        (None, Operation::Put) => text!("the write").to_owned(),
        (None, Operation::Delete) => text!("the delete").to_owned(),
        (None, _) => text!("the update").to_owned(),
    }
}

/// Names a write with its value: `Ann’s write of yellow`.
pub(super) fn write_name(write: &OperationRecord) -> String {
    match (write.operation, Person::of(write.client()).map(Person::name)) {
        (Operation::Put, Some(who)) => {
            text!("{who}’s write of {value}", value = payload_name(write))
        }
        (Operation::Put, None) => text!("the write of {value}", value = payload_name(write)),
        _ => operation_title(write),
    }
}

/// Names a version by its value.
pub(super) fn version_name(version: &Version) -> String {
    version.value.as_ref().map_or_else(|| text!("a tombstone").to_owned(), value_name)
}

/// Names the result of a read, or the answer of a replica: `blue`, `nothing` or `two values`.
pub(super) fn result_name(key: &Key, result: &Siblings) -> String {
    let values: Vec<&Value> = result.values().collect();
    match (&values[..], key.data_type()) {
        // A counter or a set that nobody has changed still has a value.
        ([], Some(data_type)) => value_name(&State::new(data_type).value()),
        ([], None) => text!("nothing").to_owned(),
        ([value], _) => value_name(value),
        ([_, _], _) => text!("two values").to_owned(),
        (many, _) => text!("{number} values", number = many.len()),
    }
}
