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

/// Replaces all recorded rows of the kinds that occur in `new`.
pub(crate) fn replace(file: &str, new: impl Iterator<Item = (String, Value)>) {
    let new: Rows = new.collect();
    // Tests run at the same time, each with its own kinds of guarantees.
    let mut file = open(file, File::options().read(true).write(true));
    file.lock().expect("the file can be locked");
    let mut rows = read(&file);
    let kinds = kinds(new.keys().map(String::as_str));
    rows.retain(|name, _| !kinds.contains(kind(name)));
    rows.extend(new.into_iter().filter(|(_, row)| !row.is_null()));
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
