//! The section about the SLOs: their status and their alerts.

use ringside_staleness::slo::{Alert, SloStatus, Timescale};
use ringside_store::Instant;

use super::document::Block;
use super::run::{EMPTY_CELL, ReportedRun, table_of_items};
use ringside_lab::Lab;
use ringside_lab::format::{
    configured_duration, duration, indicator_name, indicator_value, moment, percent, rounded,
    severity_name, standing_name,
};

/// The maximum number of alerts that are listed for a run.
const MAX_ALERTS: usize = 20;

/// Returns the section about the SLOs.
pub(super) fn blocks(runs: &[ReportedRun<'_>]) -> Vec<Block> {
    let mut blocks = vec![Block::Heading("Service level objectives")];
    let headers = ["objective", "target", "value", "error budget left", "standing"];
    match table_of_items(runs, &headers, usize::MAX, target_rows) {
        None => blocks.push(Block::Text("This scenario has no SLOs.".to_owned())),
        Some((table, _)) => {
            blocks.extend([
                Block::Table(table),
                Block::List(runs.iter().map(describe_window).collect()),
            ]);
            let headers = ["alert", "objective", "from", "to", "limit", "worst value"];
            match table_of_items(runs, &headers, MAX_ALERTS, alert_rows) {
                None => blocks.push(Block::Text("There was no alert.".to_owned())),
                Some((table, note)) => {
                    blocks.push(Block::Table(table));
                    blocks.extend(note.map(Block::Text));
                }
            }
        }
    }
    blocks
}

/// Returns a run's SLO status. A run that is shorter than the full SLO window is evaluated over the compressed window.
fn slo_status(lab: &Lab) -> SloStatus {
    let full = lab.slo_status(Timescale::Full);
    if lab.now().as_ms() < full.window_ms { lab.slo_status(Timescale::Compressed) } else { full }
}

fn describe_window(run: &ReportedRun<'_>) -> String {
    let slo_status = slo_status(run.lab);
    let window = format!(
        "{}: evaluated over the last {}.",
        run.name,
        configured_duration(duration(slo_status.window_ms))
    );
    if slo_status.compression <= 1.0 {
        return window;
    }
    let compression = rounded(slo_status.compression, 1);
    format!(
        "{window} The run is shorter than the SLO window, so all SLO durations are divided by {compression}."
    )
}

fn target_rows(run: &ReportedRun<'_>) -> Vec<Vec<String>> {
    let nothing = || EMPTY_CELL.to_owned();
    let row = |status: &ringside_staleness::slo::TargetStatus| {
        let indicator = status.objective.indicator;
        vec![
            indicator_name(indicator),
            indicator_value(indicator, status.objective.target),
            status.value.map_or_else(nothing, |value| indicator_value(indicator, value)),
            status.budget_left.map_or_else(nothing, |left| percent((left * 100.0).round() / 100.0)),
            standing_name(status.standing()).to_owned(),
        ]
    };
    slo_status(run.lab).objectives.iter().map(row).collect()
}

fn alert_rows(run: &ReportedRun<'_>) -> Vec<Vec<String>> {
    let slo_status = slo_status(run.lab);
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
