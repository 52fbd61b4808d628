//! The section about the SLOs: their status and their alerts.

use std::collections::BTreeSet;

use ringside_lab::views::staleness::runbook::Runbook;
use ringside_staleness::slo::{Alert, TargetStatus};
use ringside_store::Instant;

use super::document::Block;
use super::run::{EMPTY_CELL, ReportedRun, table_of_items};
use ringside_lab::format::{
    configured_duration, describe_runbook_entry, duration, indicator_name, indicator_value, moment,
    percent, rounded, severity_name, standing_name,
};

/// The maximum number of alerts that are listed for a run.
const MAX_ALERTS: usize = 20;

/// Returns the section about the SLOs.
pub(super) fn blocks(runs: &[ReportedRun<'_>]) -> Vec<Block> {
    let mut blocks = vec![Block::Heading("Service level objectives")];
    let headers = ["objective", "target", "value", "error budget left", "standing"];
    let targets = table_of_items(runs, &headers, usize::MAX, target_rows);
    blocks.extend(targets.map(|(table, _)| Block::Table(table)));
    blocks.push(Block::List(runs.iter().map(describe_window).collect()));
    let headers = ["alert", "objective", "from", "to", "limit", "worst value"];
    match table_of_items(runs, &headers, MAX_ALERTS, alert_rows) {
        None => blocks.push(Block::Text("There was no alert.".to_owned())),
        Some((table, note)) => {
            blocks.push(Block::Table(table));
            blocks.extend(note.map(Block::Text));
        }
    }
    if let Some((table, _)) =
        table_of_items(runs, &["look at", "at the end of the run"], usize::MAX, runbook_rows)
    {
        blocks
            .extend([Block::Text("The runbook for these alerts:".to_owned()), Block::Table(table)]);
    }
    blocks
}

fn runbook_rows(run: &ReportedRun<'_>) -> Vec<Vec<String>> {
    let slos = run.lab.slos_for_run();
    let entries: BTreeSet<_> = slos
        .alerts
        .iter()
        .flat_map(|alert| &slos.objectives[alert.objective].objective.look_at)
        .collect();
    let runbook = Runbook::of(run.lab);
    entries
        .into_iter()
        .map(|entry| vec![describe_runbook_entry(*entry).to_owned(), runbook.figures(*entry)])
        .collect()
}

fn describe_window(run: &ReportedRun<'_>) -> String {
    let slo_status = run.lab.slos_for_run();
    let start_ms = (run.lab.now().as_ms() - slo_status.window_ms).max(0.0);
    let has_change = run.lab.phases().iter().any(|phase| phase.from.as_ms() > start_ms);
    let phases = if has_change { ", with several phases together" } else { "" };
    let window = format!(
        "{}: evaluated over the last {}{phases}.",
        run.name,
        configured_duration(duration(slo_status.window_ms))
    );
    if slo_status.compression <= 1.0 {
        return window;
    }
    let compression = rounded(slo_status.compression, 1);
    format!(
        "{window} The run is shorter than the SLO window, so the window and the waits of the alerts are divided by {compression}."
    )
}

fn target_rows(run: &ReportedRun<'_>) -> Vec<Vec<String>> {
    let nothing = || EMPTY_CELL.to_owned();
    let row = |status: &TargetStatus| {
        let indicator = status.objective.indicator;
        vec![
            indicator_name(indicator),
            indicator_value(indicator, status.objective.target),
            status.value.map_or_else(nothing, |value| indicator_value(indicator, value)),
            match status.budget_left.filter(|_| !status.has_few_events()) {
                None => nothing(),
                Some(..0.0) => "exceeded".to_owned(),
                Some(left) => percent((left * 100.0).round() / 100.0),
            },
            standing_name(status.standing()).to_owned(),
        ]
    };
    run.lab.slos_for_run().objectives.iter().map(row).collect()
}

fn alert_rows(run: &ReportedRun<'_>) -> Vec<Vec<String>> {
    let slo_status = run.lab.slos_for_run();
    let at = |ms: f64| moment(Instant::ZERO + duration(ms));
    let row = |alert: &Alert| {
        let indicator = slo_status.objectives.get(alert.objective)?.objective.indicator;
        Some(vec![
            severity_name(alert.severity).to_owned(),
            indicator_name(indicator),
            at(alert.since_ms),
            alert.until_ms.map_or("still active".to_owned(), at),
            indicator_value(indicator, alert.limit),
            indicator_value(indicator, alert.worst),
        ])
    };
    slo_status.alerts.iter().filter_map(row).collect()
}
