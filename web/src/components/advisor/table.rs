//! The rows of the table of N, R and W under measured latencies.

use ringside_lab::Quorum;
use ringside_lab::staleness::QuorumFigures;
use ringside_language::text;
use ringside_planning::advisor::{Advice, AdviceRow, Band, FreshAfter};
use ringside_viewer::features::advisor::{AdvisorMessage, AdvisorState, quorum_of};
use ringside_viewer::format;
use yew::prelude::*;

use crate::components::compare::{
    Cell, ChoiceRow, ChoiceTable, Figures, Head, Span, common_cells, common_heads,
};
use crate::runtime::Runtime;

/// The number of the best choices that are in sight on a laptop, above the one in force.
const FIRST_ROWS: usize = 4;

/// Renders the choices, best first. A press on a row selects it.
pub(super) fn choices(
    runtime: &Runtime,
    state: &AdvisorState,
    advice: &Advice,
    in_force: Quorum,
) -> Html {
    let row = |row: &AdviceRow| {
        let quorum = quorum_of(row)?;
        Some(ChoiceRow {
            quorum,
            title: row.reasons().join("; "),
            cells: cells(row, quorum, state.measured(quorum)),
        })
    };
    let runtime = runtime.clone();
    html! {
        <ChoiceTable heads={heads(advice)} rows={advice.rows.iter().filter_map(row).collect::<Vec<_>>()} {in_force}
            first={FIRST_ROWS} selected={state.selected_row(advice).and_then(quorum_of)}
            on_press={move |quorum| runtime.send(AdvisorMessage::SelectRow(quorum))} />
    }
}

pub(super) const fn span(band: Band) -> Span {
    (band.low, band.high)
}

/// Marks a figure as one that depends on times above the last percentile of the file.
fn unmeasured(cell: &mut Cell) {
    text!("not measured").clone_into(&mut cell.text);
}

/// Lists the shares of fresh reads at the times after a write that the SLO names.
fn later(row: &AdviceRow) -> impl Iterator<Item = &FreshAfter> {
    row.all_up.p_fresh.iter().filter(|fresh| fresh.t_ms > 0.0)
}

fn heads(advice: &Advice) -> Vec<Head> {
    let fresh = text!("fresh reads");
    let both = text!("a read and a write");
    let after = |after: &FreshAfter| {
        Head::new(fresh, &text!("after {time}", time = format::configured_duration_ms(after.t_ms)))
    };
    let mut heads = vec![Head::new("", text!("meets the SLO"))];
    heads.extend(common_heads());
    heads.extend(advice.rows.iter().take(1).flat_map(later).map(after));
    heads.extend([
        Head::new(fresh, text!("99.9% after")),
        Head::new(text!("with your workload"), text!("stale reads")),
        Head::new(both, text!("messages")),
        Head::new(both, text!("bytes")),
    ]);
    heads
}

fn cells(row: &AdviceRow, quorum: Quorum, measured: Option<&QuorumFigures>) -> Vec<Cell> {
    let whole = &row.all_up;
    let at_once = whole.p_fresh.iter().find(|fresh| fresh.t_ms <= 0.0);
    let stale_share = at_once.map(|fresh| (1.0 - fresh.share.high, 1.0 - fresh.share.low));
    let p99_ms = [whole.read_ms, whole.write_ms].map(|percentiles| percentiles.p99.map(span));
    let share = |band| Cell::figure(Some(span(band)), format::percent);
    let mut cells = vec![Cell::word(row.verdict(), row.failures.len())];
    cells.extend(common_cells(quorum, Figures { stale_share, p99_ms, measured }));
    cells.extend(later(row).map(|fresh| share(fresh.share)));
    cells.extend([
        Cell::figure(whole.t_visibility_ms.p99_9.map(span), format::measured_duration_ms),
        share(whole.p_stale),
        Cell::count(row.messages.read + row.messages.write),
        Cell::count(row.bytes.read + row.bytes.write),
    ]);
    cells.iter_mut().filter(|cell| cell.order.is_none()).for_each(unmeasured);
    cells
}
