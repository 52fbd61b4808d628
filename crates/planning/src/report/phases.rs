//! The section "Phases", which keeps the requests before and after each change apart.

use ringside_lab::format::{moment, percent, thousands};
use ringside_lab::views::staleness::{
    ClusterChange, Subject, changes, lasting_state, phase_latencies, resulting_state,
};
use ringside_staleness::OperationKind;

use super::document::Block;
use super::run::{EMPTY_CELL, ReportedRun, format_time, table_of_items};

const HEADERS: [&str; 9] = [
    "from",
    "to",
    "state",
    "stale reads",
    "failed requests",
    "read p50",
    "read p99",
    "write p50",
    "write p99",
];

/// Returns the section, or nothing if no request has ended.
pub(super) fn blocks(runs: &[ReportedRun<'_>]) -> Vec<Block> {
    let Some((table, _)) = table_of_items(runs, &HEADERS, usize::MAX, rows) else {
        return Vec::new();
    };
    let text = "A phase lasts from one change to the next. A request that succeeds across a change counts in neither phase. \
                Phases without requests are left out, and so are all but the latest 200.";
    vec![Block::Heading("Phases"), Block::Table(table), Block::Text(text.to_owned())]
}

fn rows(run: &ReportedRun<'_>) -> Vec<Vec<String>> {
    let lab = run.lab;
    let changes = changes(lab);
    let ends = lab.phases().iter().skip(1).map(|next| next.from).chain([lab.now()]);
    let mut rows = Vec::new();
    let mut previous_start = None;
    for ((phase, end), latencies) in lab.phases().iter().zip(ends).zip(phase_latencies(lab)) {
        if phase.requests == 0 {
            continue;
        }
        // The quorum and the faults that hold, and then what else has changed since the previous row.
        let mut state = lasting_state(lab, &changes, phase.from);
        let new = changes
            .iter()
            .filter(|change| previous_start < Some(change.at) && change.at <= phase.from);
        state.extend(
            resulting_state(new)
                .into_iter()
                .filter(|change| change.fault.is_none() && change.subject != Subject::Quorum),
        );
        previous_start = Some(phase.from);
        let labels: Vec<String> = state
            .iter()
            .filter(|change| !change.is_side_effect)
            .map(ClusterChange::label)
            .collect();
        let mut row = vec![
            moment(phase.from),
            moment(end),
            labels.join("; "),
            share(phase.stale, phase.reads),
            share(phase.failed, phase.requests),
        ];
        for kind in [OperationKind::Read, OperationKind::Write] {
            row.extend(
                [0.5, 0.99].map(|quantile| format_time(latencies.quantile_ms(kind, quantile))),
            );
        }
        rows.push(row);
    }
    rows
}

fn share(part: u64, whole: u64) -> String {
    if whole == 0 {
        return EMPTY_CELL.to_owned();
    }
    format!("{} of {}: {}", thousands(part), thousands(whole), percent(part as f64 / whole as f64))
}
