//! Histories, journals, and the shards of sweeps.

use std::fs;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use crate::corpus::{self, entries, text};
use crate::fields::{Fields, compare_fields};
use crate::guarantees::{Found, report};
use crate::outputs::add_lines;
use crate::program;
use crate::scratch::Scratch;
use crate::teaching::all_open;

/// A journal, as the release wrote it. No command reads journals, but people's programs do.
const JOURNAL: &str = "histories/journal.jsonl";

/// The shard files of a sweep that three machines have run.
const SHARD_FILES: [&str; 3] =
    ["sweeps/part-1.jsonl", "sweeps/part-2.jsonl", "sweeps/part-3.jsonl"];

/// The columns of a sweep that are counts.
const COUNTS: [&str; 8] = [
    "seeds",
    "virtual_s",
    "reads_ok",
    "reads_failed",
    "writes_ok",
    "writes_failed",
    "stale_reads",
    "converged",
];

#[test]
fn histories_are_read_whole() {
    let files = entries("histories").into_iter().filter(|file| file != JOURNAL);
    let checks = files.flat_map(|file| {
        let name = file.trim_start_matches("histories/").to_owned();
        ["register", "session"]
            .map(|model| (format!("history {name} {model}"), (file.clone(), model)))
    });
    all_open(checks, |(file, model)| {
        let found = program::json(&["check", file, "--model", model, "--json"])?;
        let counts = ["operations", "keys", "processes", "succeeded", "failed", "open"];
        let verdict = [&found["linearizable"], &found["holds"]];
        Ok(Found { must: selected(&found, &counts), may: json!({ "verdict": verdict }) })
    });
}

#[test]
fn a_program_that_reads_a_stored_journal_reads_a_new_one() {
    let run = ["run", "scenarios/every/every-request.json", "--until", "1.2s", "--journal", "-"];
    let journal = program::accepted(&run, None).expect("the run is possible");
    let fields = |journal: &str| {
        let mut fields = Fields::default();
        add_lines(&mut fields, journal).expect("a journal has one JSON object per line");
        fields.recorded(false)
    };
    report(&compare_fields(&fields(&text(JOURNAL)), &fields(&journal)).missing);
}

/// A stored sweep, and what people do with it.
enum Sweep {
    /// They merge its parts.
    Merge(&'static [&'static str]),
    /// They run it again after it was stopped: the scenario, and the name of its table.
    Continue(&'static str, &'static str),
}

#[test]
fn stored_sweeps_are_merged_and_continued() {
    let scratch = Scratch::new("sweep");
    let sweeps = [
        ("sweep in three parts", Sweep::Merge(&SHARD_FILES)),
        ("sweep, a part of it", Sweep::Merge(&SHARD_FILES[1..2])),
        ("sweep that was stopped, merged", Sweep::Merge(&["sweeps/stopped-own.csv.runs.jsonl"])),
        (
            "sweep that was stopped, continued",
            Sweep::Continue("sweeps/scenario.json", "stopped-own"),
        ),
        (
            "sweep of a built-in scenario that was stopped, continued",
            Sweep::Continue("healthy", "stopped-built-in"),
        ),
    ];
    let sweeps = sweeps.into_iter().map(|(name, sweep)| (name.to_owned(), sweep));
    all_open(sweeps, |sweep| match *sweep {
        Sweep::Merge(parts) => merged(parts),
        Sweep::Continue(scenario, name) => continued(scenario, name, &scratch.folder()),
    });
}

fn merged(parts: &[&str]) -> Result<Found> {
    let merged = program::json(&[&["merge"], parts, &["--partial", "--json"]].concat())?;
    let rows = merged["rows"].as_array().context("the table has no rows")?;
    let counts: Vec<Value> = rows.iter().map(|row| selected(row, &COUNTS)).collect();
    let must = json!({ "runs": merged["runs"], "rows": counts });
    Ok(Found { must, may: json!({ "rows": rows }) })
}

fn continued(scenario: &str, name: &str, folder: &str) -> Result<Found> {
    let table = format!("{folder}/{name}.csv");
    let part = corpus::folder().join(format!("sweeps/{name}.csv.runs.jsonl"));
    fs::copy(part, format!("{table}.runs.jsonl")).expect("the shard file can be copied");
    let vary = ["--vary", "duration=1s,2s,30s", "--seeds", "2", "--trials", "2000"];
    let sweep = ["sweep", scenario, "--out", &table, "--json"];
    let runs = &program::json(&[&sweep[..], &vary].concat())?["runs"];
    Ok(Found { must: json!({ "runs": runs }), may: Value::Null })
}

/// Returns an object with only some of the fields.
fn selected(value: &Value, names: &[&str]) -> Value {
    names.iter().map(|&name| (name.to_owned(), value[name].clone())).collect()
}
