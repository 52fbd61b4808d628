//! Cuts the values of a strip at the lines between its phases, so that nothing is drawn across such a line.

use ringside_lab::axis::Unit;

use crate::views::staleness::strips::{Series, TimeSpan};

/// The length of a window in the chart of the last minute.
const SECOND_MS: f64 = 1_000.0;

/// A value that holds for a window of time, or for the part of that window within one phase.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Step {
    pub(super) span: TimeSpan,
    pub(super) value: Option<f64>,
}

/// Returns half the length of the windows whose middles and values are given.
pub(super) fn half_window_ms(values: &[(f64, Option<f64>)]) -> f64 {
    match values {
        [(first_ms, _), (second_ms, _), ..] => (second_ms - first_ms) / 2.0,
        _ => SECOND_MS / 2.0,
    }
}

/// Lists the steps of each phase.
///
/// The share or the latency of a window that spans a line mixes two phases. Such a second is left out, and the parts of
/// a longer window get the figures of their phases. A count stays in one part of its window.
pub(super) fn steps_by_phase(line: &Series, unit: Unit) -> Vec<Vec<Step>> {
    let half_ms = half_window_ms(&line.values);
    let figure_at = |span: &TimeSpan| {
        let mut figures = line.figures.iter();
        let figure = figures
            .rfind(|figure| (figure.span.from_ms..figure.span.to_ms).contains(&span.from_ms))?;
        Some(figure.value)
    };
    let ends = line.figures.iter().flat_map(|figure| [figure.span.from_ms, figure.span.to_ms]);
    let mut lines_ms: Vec<f64> = ends.collect();
    lines_ms.dedup();
    let mut phases = vec![Vec::new(); lines_ms.len() + 1];
    let phase_at = |at_ms: f64| lines_ms.partition_point(|line_ms| *line_ms <= at_ms);
    for &(middle_ms, value) in &line.values {
        let from_ms = middle_ms - half_ms;
        let to_ms = middle_ms + half_ms;
        let inner = lines_ms[phase_at(from_ms)..].iter().take_while(|line_ms| **line_ms < to_ms);
        let cuts: Vec<f64> = [from_ms].iter().chain(inner).chain([&to_ms]).copied().collect();
        let parts: Vec<TimeSpan> =
            cuts.array_windows().map(|&[from_ms, to_ms]| TimeSpan { from_ms, to_ms }).collect();
        let has_harm = |part: &&TimeSpan| line.is_harm && figure_at(part) > Some(0.0);
        let counted_part = parts.iter().rfind(has_harm).or(parts.last());
        for span in &parts {
            let value = match unit {
                _ if parts.len() == 1 || value <= Some(0.0) => value,
                Unit::Count => value.filter(|_| counted_part == Some(span)),
                _ => figure_at(span).filter(|_| 2.0 * half_ms > SECOND_MS),
            };
            phases[phase_at(span.from_ms)].push(Step { span: *span, value });
        }
    }
    phases
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::views::staleness::strips::Figure;

    /// Returns the drawn steps of three windows, whose middle one spans the line between a phase of zero and one of 0.5.
    fn drawn(window_ms: f64, unit: Unit) -> Vec<Vec<[f64; 3]>> {
        let figure = |from: f64, to: f64, value| Figure {
            span: TimeSpan { from_ms: from * window_ms, to_ms: to * window_ms },
            ..Figure::at(0.0, value, String::new())
        };
        let line = Series {
            values: [(0.5, 0.0), (1.5, 0.25), (2.5, 0.75)]
                .map(|(middle, value)| (middle * window_ms, Some(value)))
                .into(),
            is_harm: true,
            figures: vec![figure(0.0, 1.5, 0.0), figure(1.5, 3.0, 0.5)],
            ..Series::default()
        };
        let row = |step: &Step| {
            Some([step.span.from_ms / window_ms, step.span.to_ms / window_ms, step.value?])
        };
        let phases = steps_by_phase(&line, unit).into_iter().filter(|steps| !steps.is_empty());
        phases.map(|steps| steps.iter().filter_map(row).collect()).collect()
    }

    #[test]
    fn nothing_of_a_phase_is_drawn_in_its_neighbour() {
        let first = [0.0, 1.0, 0.0];
        let last = [2.0, 3.0, 0.75];
        assert_eq!(drawn(SECOND_MS, Unit::Share), [[first], [last]]);
        assert_eq!(
            drawn(8_000.0, Unit::Share),
            [[first, [1.0, 1.5, 0.0]], [[1.5, 2.0, 0.5], last]]
        );
        assert_eq!(drawn(SECOND_MS, Unit::Count), [vec![first], vec![[1.5, 2.0, 0.25], last]]);
    }
}
