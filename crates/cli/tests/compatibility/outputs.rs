//! Outputs that programs read: JSON, tables, lines, and names in rules.

use std::collections::BTreeMap;
use std::fs;

use anyhow::{Context, Result};
use serde_json::Value;

use crate::command_line::CommandLine;
use crate::corpus::calls;
use crate::fields::{Fields, compare_fields};
use crate::guarantees::{Found, check_against_records, in_threads, report};
use crate::names::names;
use crate::program::parse;
use crate::scratch::Scratch;

/// The function that adds an output to the fields.
type Add = fn(&mut Fields, &str) -> Result<()>;

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn json_outputs_keep_their_fields() {
    keeps("json", |fields, output| {
        fields.add(&parse(output)?);
        Ok(())
    });
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn lines_of_journals_and_histories_keep_their_fields() {
    keeps("lines", add_lines);
}

#[test]
fn tables_keep_their_columns() {
    keeps("csv", |fields, output| {
        let mut table = csv::Reader::from_reader(output.as_bytes());
        let columns = table.headers().context("the output is not a table")?;
        columns.iter().for_each(|column| fields.count(column, "column"));
        Ok(())
    });
}

#[test]
fn rules_keep_the_names_of_metrics_and_alerts() {
    keeps("names", |fields, output| {
        names(output).into_iter().for_each(|name| fields.count(name, "name"));
        Ok(())
    });
}

/// Adds the JSON object in each line.
pub(crate) fn add_lines(fields: &mut Fields, output: &str) -> Result<()> {
    for line in output.lines() {
        fields.add(&parse(line)?);
    }
    Ok(())
}

/// Tries the outputs of one kind. Calls with the same name have their fields together.
fn keeps(kind: &str, add: Add) {
    let calls = calls(kind);
    let scratch = Scratch::new(kind);
    let outputs = in_threads(&calls, |call| -> Result<Fields> {
        let mut fields = Fields::default();
        output(&call.line, &scratch)
            .and_then(|output| add(&mut fields, &output))
            .with_context(|| format!("ringside {}", call.line))?;
        Ok(fields)
    });
    let mut by_name: BTreeMap<&str, Result<Fields>> = BTreeMap::new();
    for (call, fields) in calls.iter().zip(outputs) {
        let all = by_name.entry(&call.name).or_insert_with(|| Ok(Fields::default()));
        match (all, fields) {
            (Ok(all), Ok(fields)) => all.merge(fields),
            (all, Err(reason)) => *all = Err(reason),
            (Err(_), Ok(_)) => {}
        }
    }
    let tried = by_name.into_iter().map(|(name, fields)| {
        let must = fields.map(|fields| fields.recorded(kind == "lines"));
        (format!("{kind} {name}"), must.map(|must| Found { must, may: Value::Null }))
    });
    report(&check_against_records(&tried.collect::<Vec<_>>(), compare_fields));
}

/// Runs a call, and returns the content of the file that it names, or else what it has printed.
fn output(line: &str, scratch: &Scratch) -> Result<String> {
    let line = CommandLine::read(line, &scratch.folder());
    let printed = line.accepted()?;
    match line.output {
        Some(path) => fs::read_to_string(path).context("it does not write the file"),
        None => Ok(printed),
    }
}
