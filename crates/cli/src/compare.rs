//! `ringside compare`: measures choices of R and W by running the store, healthy and under faults.

use std::num::NonZero;
use std::process::ExitCode;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::thread;

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use ringside_lab::present::scenario_under_traffic;
use ringside_lab::{Duration, Instant, Lab, Scenario};
use ringside_planning::compare::{Answer, Measurement, Situation, Survival, Table};

use crate::answers::printable;
use crate::arguments::ChosenRun;
use crate::output::print_json;
use crate::terminal::{note, print, print_wrapped, progress_bar};

/// The time between two signs of progress.
const LONGEST_SILENCE: std::time::Duration = std::time::Duration::from_secs(8);

#[derive(Args, Debug)]
pub(crate) struct Compare {
    #[command(flatten)]
    chosen: ChosenRun,
    /// The faults under which the SLOs must hold too: node, zone and partition, or none [default: node]
    #[arg(long, value_name = "FAULT,...", value_parser = parse_survival)]
    survive: Option<Survival>,
    /// Print every cell with its figures and its link as CSV
    #[arg(long, conflicts_with = "json")]
    csv: bool,
    /// Print one JSON object instead of a table
    #[arg(long)]
    json: bool,
}

fn parse_survival(text: &str) -> Result<Survival> {
    Survival::parse(text).context("write node, zone or partition with commas between them, or none")
}

/// Measures the table, and prints it with its answer.
pub(crate) fn compare(arguments: &Compare) -> Result<ExitCode> {
    let mut table = Table::new(read_settings(&arguments.chosen)?)?;
    for fault in Situation::FAULTS {
        let is_asked = arguments.survive.is_some_and(|survival| survival.includes(fault));
        ensure!(
            !is_asked || table.columns().iter().any(|column| column.situation == fault),
            "--survive {}: this cluster has too few nodes or replicas for that fault",
            fault.name()
        );
    }
    measure(&mut table);
    let survival = arguments.survive.unwrap_or_default();
    let answer = table.answer(survival).expect("every cell has been measured");
    if arguments.json {
        print_json(&table.json(survival))?;
    } else if arguments.csv {
        print(table.csv(survival, "").trim_end())?;
        note(&table.describe_traffic());
    } else {
        print_table(&table, &answer, survival)?;
    }
    Ok(if answer.recommended.is_some() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Returns the settings at the start of a scenario or at the moment of a link, with the changes of the options.
fn read_settings(chosen: &ChosenRun) -> Result<Scenario> {
    let mut source = chosen.source()?;
    if let Some(link) = source.link() {
        let (mut lab, moment) = Lab::open_link(link)?;
        lab.advance_to(moment);
        source.replace_with(Table::new(scenario_under_traffic(&lab))?.scenario());
    }
    let (mut lab, _) = chosen.open_source(&source, None)?;
    if lab.scenario().events.iter().any(|event| event.at > Duration::ZERO) {
        note("the scenario's schedule is left out; these are its settings at the start");
    }
    lab.advance_to(Instant::ZERO);
    Ok(scenario_under_traffic(&lab))
}

/// Measures every cell, on as many cores as the memory allows.
fn measure(table: &mut Table) {
    let places = table.unmeasured();
    let bar = progress_bar(places.len(), "cells");
    let next = AtomicUsize::new(0);
    let mut cells = Vec::new();
    let work = |sender: Sender<_>| {
        while let Some(&place) = places.get(next.fetch_add(1, Ordering::Relaxed)) {
            _ = sender.send((place, Measurement::new(table, place).finish()));
        }
    };
    thread::scope(|scope| {
        let cores = thread::available_parallelism().map_or(1, NonZero::get);
        let (sender, receiver) = channel();
        for sender in vec![sender; table.cells_that_fit().clamp(1, cores)] {
            scope.spawn(|| work(sender));
        }
        let mut next_note = LONGEST_SILENCE;
        loop {
            match receiver.recv_timeout(next_note.saturating_sub(bar.elapsed())) {
                Ok(cell) => {
                    cells.push(cell);
                    bar.inc(1);
                }
                Err(RecvTimeoutError::Disconnected) => break,
                Err(RecvTimeoutError::Timeout) => {
                    let progress = format!("cells after {} s", next_note.as_secs());
                    if bar.is_hidden() {
                        note(&format!("{} of {} {progress}", cells.len(), places.len()));
                    }
                    bar.set_message(progress);
                    next_note += LONGEST_SILENCE;
                }
            }
        }
    });
    bar.finish_and_clear();
    for (place, cell) in cells {
        table.insert(place, cell);
    }
}

fn print_table(table: &Table, answer: &Answer, survival: Survival) -> Result<()> {
    let detail = format!("{} {}", answer.caption.detail, table.describe_conditions(survival));
    print_wrapped(&format!("{}\n{}\n", answer.caption.headline, detail.trim()))?;
    let rows = table.text_rows();
    let width = |column: usize| {
        rows.iter().flat_map(|row| &row[column]).map(|line| line.chars().count()).max().unwrap_or(0)
    };
    for row in &rows {
        for line in 0..row.iter().map(Vec::len).max().unwrap_or(0) {
            let cells = row.iter().enumerate().map(|(column, lines)| {
                format!(
                    "{:width$}",
                    lines.get(line).map_or("", String::as_str),
                    width = width(column)
                )
            });
            print(printable(&cells.collect::<Vec<_>>().join("  ")).trim_end())?;
        }
    }
    let slos: Vec<String> = table.describe_slos().iter().map(|slo| slo.join(" <= ")).collect();
    print_wrapped(&format!(
        "\n{}. {}\nSLOs: {}.\n{}",
        table.scenario().shape().describe(),
        table.describe_traffic(),
        slos.join("; "),
        table.describe_method().join("\n")
    ))
}
