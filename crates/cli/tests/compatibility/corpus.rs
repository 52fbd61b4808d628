//! The files of `tests/compatibility/`.

use std::fs;
use std::path::{Path, PathBuf};

/// Returns the folder. Calls run in it, because their files are named from there.
pub(crate) fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/compatibility")
}

/// Reads a file as text.
pub(crate) fn text(file: &str) -> String {
    let text = fs::read_to_string(folder().join(file));
    text.unwrap_or_else(|error| panic!("tests/compatibility/{file}: {error}"))
}

/// Returns the files and folders in a folder, sorted, each with the folder's name before it.
pub(crate) fn entries(inner: &str) -> Vec<String> {
    let entries = fs::read_dir(folder().join(inner)).expect("the folder can be read");
    let names = entries.map(|entry| entry.expect("an entry").file_name());
    let mut names: Vec<String> =
        names.map(|name| format!("{inner}/{}", name.to_string_lossy())).collect();
    names.sort();
    names
}

/// Returns the scenarios that people have stored, sorted.
pub(crate) fn scenarios() -> Vec<String> {
    let folders = entries("scenarios").into_iter().filter(|name| folder().join(name).is_dir());
    folders.flat_map(|name| entries(&name)).collect()
}

/// Reads the rows of a file with a name, a tab and a link in each.
pub(crate) fn links(file: &str) -> Vec<(String, String)> {
    let text = text(file);
    let rows = text.lines().map(|row| row.split_once('\t').expect("a name and a link"));
    rows.map(|(name, link)| (name.to_owned(), link.to_owned())).collect()
}

/// A command line of `calls.txt`, with what it must do.
pub(crate) struct Call {
    /// The kind of compatibility guarantee, such as `accept` or `json`.
    pub(crate) kind: String,
    /// The name of an output, or an exit status.
    pub(crate) name: String,
    /// The command line.
    pub(crate) line: String,
}

impl Call {
    /// The exit status that it must have.
    pub(crate) fn status(&self) -> i32 {
        self.name.parse().expect("calls.txt has a number")
    }
}

/// Returns the calls of one kind. There is at least one, so that no test passes without any.
pub(crate) fn calls(kind: &str) -> Vec<Call> {
    let text = text("calls.txt");
    let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let calls = lines.map(|line| {
        let (guarantee, line) = line.split_once("  ").expect("a guarantee and a command line");
        let (kind, name) = guarantee.split_once(' ').unwrap_or((guarantee, ""));
        Call { kind: kind.to_owned(), name: name.to_owned(), line: line.trim().to_owned() }
    });
    let calls: Vec<Call> = calls.filter(|call| call.kind == kind).collect();
    assert!(!calls.is_empty(), "calls.txt has no line for {kind}");
    calls
}
