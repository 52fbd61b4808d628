//! Ranks the choices, and finds the Pareto front.

use ringside_sorted::sort_by_key;

use super::{AdviceRow, PercentileBands};

/// Sorts choices by the number of requirements that they miss, then by the number that are undecided, then by cost.
/// Also marks the choices on the Pareto front.
pub(super) fn rank(rows: &mut [AdviceRow]) {
    let has_p99 = has_p99(rows);
    let all_criteria: Vec<[f64; 3]> = rows.iter().map(|row| criteria(row, has_p99)).collect();
    for (row, row_criteria) in rows.iter_mut().zip(&all_criteria) {
        row.is_on_pareto_front = !all_criteria.iter().any(|other| dominates(other, row_criteria));
    }
    sort_by_key(rows, |row| {
        let [read_ms, write_ms, _] = criteria(row, has_p99);
        // Non-negative floats sort in the same order as their bits.
        let latency = (read_ms + write_ms).to_bits();
        let messages = row.messages.read + row.messages.write;
        let missed = row.failures.iter().filter(|failure| !failure.is_undecided()).count();
        let facts = row.facts;
        (missed, row.failures.len(), messages, facts.n, latency, facts.r, facts.w)
    });
}

/// Whether the 99th percentiles of any choice were measured. If not, choices are compared by their medians.
pub(super) fn has_p99(rows: &[AdviceRow]) -> bool {
    rows.iter().any(|row| row.all_up.read_ms.p99.and(row.all_up.write_ms.p99).is_some())
}

/// Returns the criteria by which choices are compared: read latency, write latency and the share of stale reads. Lower
/// is better. A latency that was not measured is infinite.
pub(super) fn criteria(row: &AdviceRow, has_p99: bool) -> [f64; 3] {
    let figures = &row.all_up;
    let latency_ms = |percentiles: PercentileBands| {
        if has_p99 { percentiles.p99 } else { percentiles.p50 }
            .map_or(f64::INFINITY, |band| band.high)
    };
    [latency_ms(figures.read_ms), latency_ms(figures.write_ms), figures.p_stale.high]
}

/// Whether `one` is at least as good as `other` in every criterion, and better in at least one.
fn dominates(one: &[f64; 3], other: &[f64; 3]) -> bool {
    let pairs = || one.iter().zip(other);
    pairs().all(|(one, other)| one <= other) && pairs().any(|(one, other)| one < other)
}
