//! The fields that programs read in an output: each path with the types of its values.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::guarantees::Compared;

/// A field that occurs less often than this may be missing after a correction of the store.
const OFTEN: usize = 3;

/// The mark of a field that occurs less often.
const RARE: &str = "rare";

/// The types that stand for something else than JSON: the column of a table, and a name in rules.
const WITHOUT_PARENT: [&str; 2] = ["column", "name"];

/// The fields of one or more outputs.
#[derive(Default)]
pub(crate) struct Fields(BTreeMap<String, BTreeMap<&'static str, usize>>);

impl Fields {
    /// Adds a value and all that is in it.
    pub(crate) fn add(&mut self, value: &Value) {
        self.add_at("", value);
    }

    fn add_at(&mut self, path: &str, value: &Value) {
        self.count(path, type_of(value));
        match value {
            Value::Object(fields) => {
                for (name, value) in fields {
                    self.add_at(&format!("{path}.{name}"), value);
                }
            }
            Value::Array(items) => {
                for item in items {
                    self.add_at(&format!("{path}[]"), item);
                }
            }
            _ => {}
        }
    }

    /// Adds one occurrence of a path with a type.
    pub(crate) fn count(&mut self, path: &str, type_name: &'static str) {
        *self.0.entry(path.to_owned()).or_default().entry(type_name).or_default() += 1;
    }

    /// Adds the fields of another output.
    pub(crate) fn merge(&mut self, other: Self) {
        for (path, types) in other.0 {
            let all = self.0.entry(path).or_default();
            types.into_iter().for_each(|(name, count)| *all.entry(name).or_default() += count);
        }
    }

    /// Returns the fields in the form in which they are recorded: `{".keys": "integer null"}`. With `marks_rare`, those
    /// that occur too seldom to be guaranteed are marked.
    pub(crate) fn recorded(mut self, marks_rare: bool) -> Value {
        for types in self.0.values_mut() {
            if marks_rare && types.values().sum::<usize>() < OFTEN {
                types.insert(RARE, 0);
            }
        }
        let types =
            |counts: BTreeMap<&str, usize>| counts.into_keys().collect::<Vec<_>>().join(" ");
        self.0.into_iter().map(|(path, counts)| (path, Value::from(types(counts)))).collect()
    }
}

fn type_of(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(number) if number.is_f64() => "number",
        Value::Number(_) => "integer",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}

/// Compares recorded fields: a program that reads the expected ones must find them, with types that it knows.
pub(crate) fn compare_fields(expected: &Value, found: &Value) -> Compared {
    let mut compared = Compared::default();
    for (path, before) in expected.as_object().into_iter().flatten() {
        let before = before.as_str().unwrap_or_default();
        let Some(now) = found[path].as_str() else {
            // If the whole object is gone, that is reported once.
            if is_alone(path, before) || !found[parent(path)].is_null() {
                let is_rare = before.split(' ').any(|type_name| type_name == RARE);
                let gone = if is_rare { &mut compared.notes } else { &mut compared.missing };
                gone.push(format!("{path} is gone"));
            }
            continue;
        };
        let describe =
            |types: &BTreeSet<&str>| types.iter().copied().collect::<Vec<_>>().join(" or ");
        let before = types(before);
        let now = types(now);
        if before.is_empty() {
            // It was always null, so that no program can have read more.
        } else if now.is_empty() {
            compared.missing.push(format!("{path} is always null"));
        } else if now.iter().any(|type_name| !is_known(type_name, &before)) {
            compared.missing.push(format!(
                "{path} is {}, not {}",
                describe(&now),
                describe(&before)
            ));
        } else if describe(&before) == "integer" && now.contains("number") {
            compared.notes.push(format!("{path} has a fraction"));
        }
    }
    compared
}

/// Whether a field is not within another one.
fn is_alone(path: &str, types: &str) -> bool {
    path.is_empty() || WITHOUT_PARENT.contains(&types)
}

/// Returns the path of the object or array that contains a field.
fn parent(path: &str) -> &str {
    path.strip_suffix("[]").or_else(|| Some(path.rsplit_once('.')?.0)).unwrap_or_default()
}

/// Reads the recorded types of a field, without the mark of a rare one and without null.
fn types(text: &str) -> BTreeSet<&str> {
    text.split(' ').filter(|type_name| !["null", RARE].contains(type_name)).collect()
}

/// Whether a program that reads values of the types `before` reads this type. One that reads fractions reads whole numbers,
/// and a whole number may get a fraction.
fn is_known(type_name: &str, before: &BTreeSet<&str>) -> bool {
    let numbers = ["integer", "number"];
    before.contains(type_name)
        || numbers.contains(&type_name)
            && numbers.iter().any(|number_type| before.contains(number_type))
}

#[test]
fn a_program_misses_fields_that_are_gone_or_have_other_types() {
    let fields = |text: &str| {
        let mut fields = Fields::default();
        fields.add(&serde_json::from_str(text).expect("JSON"));
        fields.recorded(false)
    };
    let before = fields(r#"{"a": 1, "b": {"c": "x", "d": null}, "e": [{"f": 1.5}]}"#);
    let missing = |text: &str| compare_fields(&before, &fields(text)).missing;
    let more = r#"{"a": 1.5, "b": {"c": "x", "d": 1, "g": 1}, "e": [{"f": 2}, {"f": null}]}"#;
    assert!(missing(more).is_empty());
    assert_eq!(
        missing(r#"{"a": "1", "e": [{}]}"#),
        [".a is string, not integer", ".b is gone", ".e[].f is gone"]
    );
    let columns = |names: &[&str]| {
        let mut fields = Fields::default();
        names.iter().for_each(|name| fields.count(name, "column"));
        fields.recorded(false)
    };
    let compared = compare_fields(&columns(&["seed", "cluster.r"]), &columns(&["seed"]));
    assert_eq!(compared.missing, ["cluster.r is gone"]);
}
