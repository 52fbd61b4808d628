//! The files with the expected results, one row per check.

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::fs::{File, OpenOptions};
use std::io::{Read, Seek, Write};

use serde_json::Value;

use crate::corpus;

/// The part that no later version may change.
pub(crate) const EXPECTED: &str = "expected.json";

/// What a correction may change.
pub(crate) const RESULTS: &str = "results.json";

/// The rows of a file, by the name of their guarantee.
type Rows = BTreeMap<String, Value>;

/// Whether this run records what it finds.
pub(crate) fn is_blessing() -> bool {
    env::var_os("RINGSIDE_BLESS").is_some()
}

/// Reads a file.
pub(crate) fn rows(file: &str) -> Rows {
    // While other tests record, they hold the lock of the file.
    let file = open(file, File::options().read(true));
    file.lock_shared().expect("the file can be locked");
    read(&file)
}

/// Adds the rows and the fields that [`EXPECTED`] lacks.
pub(crate) fn add_expected(new: Rows) {
    update(EXPECTED, |rows| add_rows(rows, new));
}

/// Replaces all rows of [`RESULTS`] of the kinds that occur in `new`.
pub(crate) fn replace_results(new: Rows) {
    update(RESULTS, |rows| {
        let kinds = kinds(new.keys().map(String::as_str));
        rows.retain(|name, _| !kinds.contains(kind(name)));
        add_rows(rows, new);
    });
}

fn add_rows(rows: &mut Rows, new: Rows) {
    for (name, row) in new.into_iter().filter(|(_, row)| !row.is_null()) {
        add_fields(rows.entry(name).or_insert_with(|| row.clone()), &row);
    }
}

/// Adds the fields that only `new` has, at any depth. Every value that `recorded` has stays.
fn add_fields(recorded: &mut Value, new: &Value) {
    match (recorded, new) {
        (Value::Object(recorded), Value::Object(new)) => {
            for (name, value) in new {
                add_fields(recorded.entry(name).or_insert_with(|| value.clone()), value);
            }
        }
        (Value::Array(recorded), Value::Array(new)) if recorded.len() == new.len() => {
            for (recorded, new) in recorded.iter_mut().zip(new) {
                add_fields(recorded, new);
            }
        }
        _ => {}
    }
}

fn update(file: &str, change: impl FnOnce(&mut Rows)) {
    // Tests run at the same time, each with its own kinds of guarantees.
    let mut file = open(file, File::options().read(true).write(true));
    file.lock().expect("the file can be locked");
    let mut rows = read(&file);
    change(&mut rows);
    let lines: Vec<String> =
        rows.iter().map(|(name, row)| format!("{}: {row}", Value::from(name.as_str()))).collect();
    file.rewind().and_then(|()| file.set_len(0)).expect("the file can be written");
    write!(file, "{{\n{}\n}}\n", lines.join(",\n")).expect("the file can be written");
}

/// Names the recorded rows that were not tested although their kind was. This means that a link or a file was removed.
pub(crate) fn untried<'a>(rows: &Rows, tried: impl Iterator<Item = &'a str>) -> Vec<String> {
    let tried: BTreeSet<&str> = tried.collect();
    let kinds = kinds(tried.iter().copied());
    let left =
        rows.keys().filter(|name| kinds.contains(kind(name)) && !tried.contains(name.as_str()));
    left.map(|name| format!("{name}: it is expected, and no longer tried")).collect()
}

fn open(file: &str, options: &OpenOptions) -> File {
    let path = corpus::folder().join(file);
    options.open(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn read(mut file: &File) -> Rows {
    let mut text = String::new();
    file.read_to_string(&mut text).expect("the file can be read");
    serde_json::from_str(&text).expect("the file has one JSON object")
}

fn kinds<'a>(names: impl Iterator<Item = &'a str>) -> BTreeSet<&'a str> {
    names.map(kind).collect()
}

/// Returns the first word of a guarantee's name.
fn kind(name: &str) -> &str {
    name.split([' ', ',']).next().unwrap_or(name)
}

#[test]
fn blessing_adds_rows_and_fields_but_changes_and_drops_none() {
    let rows = |text: &str| -> Rows { serde_json::from_str(text).expect("JSON") };
    let mut recorded = rows(
        r#"{"link a": {"seed": 1, "gone": null, "steps": [{"at": 1}], "rules": ["x"]}, "link b": {"seed": 2}}"#,
    );
    let found = r#"{"link a": {"seed": 9, "new": 3, "steps": [{"at": 9, "new": 4}], "rules": []},
        "link c": {"seed": 5}, "link d": null}"#;
    add_rows(&mut recorded, rows(found));
    let expected = r#"{"link a": {"seed": 1, "gone": null, "new": 3, "steps": [{"at": 1, "new": 4}], "rules": ["x"]},
        "link b": {"seed": 2}, "link c": {"seed": 5}}"#;
    assert_eq!(recorded, rows(expected));
}
