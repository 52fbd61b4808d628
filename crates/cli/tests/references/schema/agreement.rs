//! The property that the schema and the program accept the same scenarios, except for rules that a schema cannot state.

use std::collections::BTreeSet;

use proptest::prelude::*;
use proptest::sample::{Index, select, subsequence};
use proptest::test_runner::{Config, TestRunner};
use ringside_lab::scenario::{read_json, set};
use ringside_lab::{BUILT_IN, Scenario};
use serde_json::{Value, json};

use super::schema;
use super::validator::Validator;
use crate::references::rows;
use crate::references::scenario::{commands, fields};

/// Parts of the program's refusals that depend on another field, or on the length of a duration. Serde gives these
/// errors no type, so only their text tells them apart.
const BEYOND_A_SCHEMA: [&str; 20] = [
    "is not a node name",
    "there is no node",
    "is not a person",
    "can't join yet",
    "the maximum is 100 nodes",
    "has no link to itself",
    "on both sides",
    "but there are only",
    "is named twice",
    "appears twice",
    "positions, but it needs",
    "a position needs placed tokens",
    "data centre",
    "together with modify_share",
    "is longer than 1000d",
    "so you can only read",
    "but a key has only n",
    "min is above max",
    "from 1ms to 1000d",
    "within the window of",
];
/// The names of the numbers whose bounds depend on another field. The schema has their widest bounds.
const DEPENDENT_NUMBERS: [&str; 4] = ["centre", "partitions", "at", "replicas"];

/// Valid scenarios with the lists and objects that neither a default nor a command shows.
const EXAMPLES: [&str; 13] = [
    r#"{"clients": {"centre": 0, "first_node": "B"}}"#,
    r#"{"names": {"nodes": ["A", "B", "Oslo"], "people": ["Ann"]}}"#,
    r#"{"keys": [{"key": "c", "type": "counter"}, {"key": "y", "on": ["A"]}]}"#,
    r#"{"keys": [{"key": "x", "at": 14}], "cluster": {"tokens": {"ring": 99, "at": [10, 30, 50]}}}"#,
    r#"{"cluster": {"clocks": [{"node": "A", "skew": "-250ms", "drift_ppm": 40}]}}"#,
    r#"{"cluster": {"placement": {"replicas": [3], "racks": [0, 1, 2]}}}"#,
    r#"{"format": 1, "cluster": {"read_repair": true}}"#,
    r#"{"store": {"versions": {"truncation": {"entries": 10, "age": "1min"}}}}"#,
    r#"{"store": {"gossip": {"detection": {"timeout": {"after": "3s"}}}}}"#,
    r#"{"network": {"legs": {"w": {"constant": "1ms"}, "measured": true}, "links": [{"from": "A", "to": "B", "loss": 0.5}]}}"#,
    r#"{"load": {"distribution": {"zipf": {"exponent": 0.99}}}}"#,
    r#"{"load": {"distribution": {"hotspot": {"keys": 0.2, "operations": 0.8}}}}"#,
    r#"{"example": {"text": "Ann reads x", "lines": [1]}}"#,
];

/// Lists small valid scenarios, which together have every field, latency model and command.
fn small_scenarios() -> Vec<Value> {
    let with_field = |path: &str, value: &str| {
        let mut scenario = json!({});
        set(&mut scenario, path, value).expect("a valid path");
        scenario
    };
    let mut scenarios: Vec<Value> = EXAMPLES.map(|text| read_json(text).expect(text)).into();
    for field in fields().iter().filter(|field| field.kind != "object") {
        scenarios.extend(field.default().map(|value| with_field(field.path, &value.to_string())));
    }
    for [model, _] in rows(include_str!("../latencies.txt")) {
        scenarios.push(with_field("network.latency", model));
    }
    for command in commands() {
        let events = format!(r#"[{{"at": "1s", "do": {}}}]"#, command.example);
        scenarios.push(with_field("events", &events));
    }
    scenarios
}

/// Lists values of every type, on both sides of the usual bounds.
fn replacements() -> Vec<Value> {
    let values = json!([
        null, true, -5, 0, 0.05, 0.5, 1, 1.0, 2, 3.0, 11, 101, 257, 5_000, 70_000, 2_000_000, 5_000_000_000_u64,
        "", "A", "two words", "0s", "1.5 s", "-1s", "5", "countr", "get", "wan", "QUORUM", "heal",
        [], ["A"], [1], {}, { "unknown": 1 }, { "constant": "1ms" }, { "cancel": 0 },
    ]);
    values.as_array().expect("a list").clone()
}

/// Lists the JSON pointers of all values inside a value.
fn pointers(value: &Value) -> Vec<String> {
    let children: Vec<(String, &Value)> = match value {
        Value::Object(fields) => fields.iter().map(|(name, field)| (name.clone(), field)).collect(),
        Value::Array(items) => (0..).map(|index: u32| index.to_string()).zip(items).collect(),
        _ => Vec::new(),
    };
    let mut all = Vec::new();
    for (name, child) in children {
        all.push(format!("/{name}"));
        all.extend(pointers(child).iter().map(|inner| format!("/{name}{inner}")));
    }
    all
}

/// Returns a scenario with the value at `pointer` replaced, or removed if there is no replacement.
fn changed(scenario: &Value, pointer: &str, replacement: Option<&Value>) -> Value {
    let mut scenario = scenario.clone();
    let (parent, name) = pointer.rsplit_once('/').expect("a pointer");
    match (replacement, scenario.pointer_mut(parent).expect("a valid pointer")) {
        (None, Value::Object(fields)) => _ = fields.remove(name),
        (None, Value::Array(items)) => _ = items.remove(name.parse().expect("an index")),
        (None, _) => unreachable!("only objects and lists contain values"),
        (Some(value), parent) => {
            *parent.pointer_mut(&format!("/{name}")).expect("a valid pointer") = value.clone();
        }
    }
    scenario
}

/// Whether the program has read a list in a scenario as the fields of an object. Serde allows that, but the manual does
/// not, so the schema refuses it.
fn has_list_for_object(scenario: &Value, read: &Scenario) -> bool {
    let written = read_json(&read.to_json()).expect("JSON");
    pointers(scenario).iter().any(|pointer| {
        scenario.pointer(pointer).is_some_and(Value::is_array)
            && written.pointer(pointer).map_or(
                ["/names", "/request_slo", "/clients"].contains(&pointer.as_str()),
                Value::is_object,
            )
    })
}

/// Describes how the schema and the program disagree about a scenario, if they do.
fn disagreement(validator: &Validator, scenario: &Value) -> Option<String> {
    match (validator.accepts(scenario), Scenario::from_value(scenario.clone())) {
        (false, Ok(read)) if !has_list_for_object(scenario, &read) => {
            Some(format!("only the program accepts {scenario}"))
        }
        (true, Err(error)) => {
            let path = error.field().unwrap_or_default();
            let last_name = path.rsplit('.').next().and_then(|name| name.split('[').next());
            let is_dependent_number = last_name
                .is_some_and(|name| DEPENDENT_NUMBERS.contains(&name))
                && error.reason.contains("is out of bounds");
            let is_beyond_a_schema = BEYOND_A_SCHEMA.iter().any(|part| error.reason.contains(part));
            (!is_dependent_number && !is_beyond_a_schema)
                .then(|| format!("{error}, but the schema accepts {scenario}"))
        }
        _ => None,
    }
}

#[test]
fn the_schema_accepts_the_examples_and_the_built_in_scenarios() {
    let validator = Validator::new(schema());
    let built_in = BUILT_IN.iter().flat_map(|built_in| {
        let written = built_in.scenario().expect("a valid scenario").to_json();
        [built_in.json(), &written].map(|text| read_json(text).expect("JSON"))
    });
    for scenario in small_scenarios().into_iter().chain(built_in) {
        assert!(validator.accepts(&scenario), "{scenario}");
        Scenario::from_value(scenario).expect("a valid scenario");
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_schema_and_the_program_agree_after_any_one_change() {
    let validator = Validator::new(schema());
    let replacements = replacements();
    let mut disagreements = BTreeSet::new();
    for scenario in small_scenarios() {
        for pointer in pointers(&scenario) {
            for replacement in replacements.iter().map(Some).chain([None]) {
                let scenario = changed(&scenario, &pointer, replacement);
                disagreements.extend(disagreement(&validator, &scenario));
            }
        }
    }
    assert!(disagreements.is_empty(), "{}", Vec::from_iter(disagreements).join("\n"));
}

/// Adds the fields and the events of `part` to `whole`.
fn merge(whole: &mut Value, part: Value) {
    match (whole, part) {
        (Value::Object(whole), Value::Object(part)) => {
            for (name, value) in part {
                merge(whole.entry(name).or_insert(Value::Null), value);
            }
        }
        (Value::Array(whole), Value::Array(part)) => whole.extend(part),
        (whole, part) => *whole = part,
    }
}

#[test]
fn the_schema_and_the_program_agree_on_random_scenarios() {
    let validator = Validator::new(schema());
    let change = (any::<Index>(), prop::option::weighted(0.9, select(replacements())));
    let cases = (subsequence(small_scenarios(), 1..12), prop::collection::vec(change, 0..3));
    let config = Config { cases: 2_000, source_file: Some(file!()), ..Config::default() };
    let result = TestRunner::new(config).run(&cases, |(parts, changes)| {
        let mut scenario = json!({});
        for part in parts {
            merge(&mut scenario, part);
        }
        for (index, replacement) in changes {
            let pointers = pointers(&scenario);
            if !pointers.is_empty() {
                let pointer = &pointers[index.index(pointers.len())];
                scenario = changed(&scenario, pointer, replacement.as_ref());
            }
        }
        prop_assert_eq!(disagreement(&validator, &scenario), None);
        Ok(())
    });
    result.unwrap_or_else(|error| panic!("{error}"));
}
