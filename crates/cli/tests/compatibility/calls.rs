//! Command lines from a release: each is still accepted, has the same meaning, and has the same exit status.

use std::fs;
use std::path::Path;

use anyhow::ensure;
use serde_json::Value;

use crate::command_line::CommandLine;
use crate::differences::is_same;
use crate::guarantees::all_hold;
use crate::program::{parse, run};
use crate::scratch::Scratch;

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn command_lines_are_accepted() {
    let scratch = Scratch::new("accept");
    all_hold("accept", |call| {
        let out = scratch.folder();
        let line = CommandLine::read(&call.line, &out);
        line.accepted()?;
        for path in line.arguments.iter().filter(|word| word.starts_with(&out)) {
            let shown = path.replace(&out, "{out}");
            ensure!(is_written(Path::new(path)), "it does not write {shown}");
        }
        Ok(())
    });
}

/// Whether there is a file that is not empty, or a folder with a file.
fn is_written(path: &Path) -> bool {
    let has_entries = || fs::read_dir(path).is_ok_and(|mut entries| entries.next().is_some());
    has_entries() || fs::metadata(path).is_ok_and(|file| file.is_file() && file.len() > 0)
}

#[test]
fn options_mean_what_they_meant() {
    all_hold("fact", |call| {
        let (fact, line) = call.line.split_once(" | ").expect("a fact and a command line");
        let (path, wanted) = fact.split_once('=').expect("a field and its value");
        let output = parse(&CommandLine::read(line, "").accepted()?)?;
        let value = path.split('.').fold(&output, |value, name| {
            name.parse::<usize>().ok().and_then(|index| value.get(index)).unwrap_or(&value[name])
        });
        let wanted: Value = serde_json::from_str(wanted).expect("calls.txt has JSON");
        ensure!(is_same(value, &wanted), "{path} is {value}, not {wanted}");
        Ok(())
    });
}

#[test]
fn exit_statuses_stay() {
    all_hold("status", |call| {
        let ended = run(&CommandLine::read(&call.line, "").arguments, None);
        let wanted = call.status();
        ensure!(ended.status == Some(wanted), "{}; it was status {wanted}", ended.describe());
        Ok(())
    });
}

#[test]
fn a_log_for_shiviz_has_hosts_with_clocks() {
    all_hold("shiviz", |call| {
        let log = CommandLine::read(&call.line, "").accepted()?;
        ensure!(!log.is_empty(), "the log is empty");
        for line in log.lines().step_by(2) {
            ensure!(is_host_with_clock(line), "this line is not a host with its clock: {line}");
        }
        Ok(())
    });
}

/// Whether a line has the form that ShiViz reads: `A {"A": 3, "client 1": 2}`.
fn is_host_with_clock(line: &str) -> bool {
    let clock = line.split_once(" {").and_then(|(_, clock)| clock.strip_suffix('}'));
    let is_entry = |entry: &str| {
        let entry = entry.strip_prefix('"').and_then(|entry| entry.split_once("\": "));
        entry.is_some_and(|(host, count)| !host.is_empty() && count.parse::<u64>().is_ok())
    };
    clock.is_some_and(|clock| clock.split(", ").all(is_entry))
}
