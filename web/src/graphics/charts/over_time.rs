//! The charts of metrics over virtual time. Each point comes from one time window of the run.
//!
//! The *repair backlog* has a (key, replica) pair for each replica that is stale for a key. The measurements call it
//! `debt`: a pair is `accrued` when it is added, and `paid` when it is repaired.

use ringside_lab::slo::{Indicator, SloStatus, TargetStatus};
use ringside_lab::staleness::{Measured, Window};
use ringside_language::{Label, count, label, text};

use ringside_lab::axis::Axis;
use ringside_lab::plot::{Line, Plot, Stroke, Threshold, y_axis_max};
use ringside_viewer::format;

/// Returns all windows except the last. The last window is still being filled, so its partial counts would look like a
/// drop in the chart. If there is only one window, it is kept.
pub(crate) fn closed_windows(windows: &[Window]) -> &[Window] {
    match windows {
        [closed @ .., _] if !closed.is_empty() => closed,
        all => all,
    }
}

/// The data that the charts are built from.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ChartData<'a> {
    /// The windows of the run, oldest first.
    pub(crate) windows: &'a [Window],
    /// The status of the run's SLOs: one `TargetStatus` for each SLO, whose `objective` is the SLO's definition. Some
    /// charts draw an SLO's thresholds as horizontal lines.
    pub(crate) slo_status: &'a SloStatus,
    /// The measurements of the whole run.
    pub(crate) measured: &'a Measured,
}

/// A chart over virtual time.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimeChart {
    /// The chart's unique name.
    pub(crate) id: &'static str,
    /// The chart's title.
    pub(crate) title: Label,
    /// The text that is shown while there is nothing to plot.
    pub(crate) empty_text: Label,
    /// Builds the plot.
    pub(crate) plot: fn(&ChartData<'_>) -> Plot,
    /// Summarises the whole run in a sentence.
    pub(crate) summary: fn(&ChartData<'_>) -> String,
}

/// The `empty_text` of a chart that needs reads.
const NO_READS: Label = label!("No reads yet: switch on the workload or click Read.");

/// The `empty_text` of a chart that needs writes.
const NO_WRITES: Label = label!("No writes yet: switch on the workload or click Write.");

/// The `empty_text` of a chart that needs operations.
const NO_OPERATIONS: Label =
    label!("No operations yet: switch on the workload, or click Write or Read.");

/// All charts over virtual time, in the order in which the app shows them.
pub(crate) static CHARTS: [TimeChart; 7] = [
    TimeChart {
        id: "stale-reads",
        title: label!("Stale reads"),
        empty_text: NO_READS,
        plot: stale_reads,
        summary: |data| {
            let staleness = &data.measured.staleness;
            let stale = staleness.stale;
            let reads = staleness.reads;
            let share_text = format::share_of(stale, reads);
            // With few reads, `share_of` returns a text such as "3 of 41" instead of a percentage. The sentence already
            // has those two numbers, so append `share_text` only if it is a percentage.
            if share_text.ends_with('%') {
                return text!(
                    "{stale} of {reads} reads so far were stale: {rate}.",
                    rate = share_text
                );
            }
            text!("{stale} of {reads} reads so far were stale.")
        },
    },
    TimeChart {
        id: "staleness-age",
        title: label!("Staleness age"),
        empty_text: NO_READS,
        plot: staleness_age,
        summary: |data| {
            let ages = data.measured.staleness.age_ms;
            text!(
                "So far, 95% of reads were at most {p95} stale, and 99% at most {p99}. The maximum \
                 was {max}.",
                p95 = format_ms(ages.p95),
                p99 = format_ms(ages.p99),
                max = format_ms(ages.max)
            )
        },
    },
    TimeChart {
        id: "convergence",
        title: label!("Convergence"),
        empty_text: NO_WRITES,
        plot: convergence,
        summary: |data| {
            let convergence = &data.measured.convergence_ms;
            let writes = convergence.writes;
            let pending = convergence.pending;
            let lost = convergence.lost;
            match convergence.oldest_pending.map(format::measured_duration_ms) {
                Some(oldest) => text!(
                    "{writes} writes reached all their replicas; {pending} have not yet, the \
                     oldest for {oldest}; {lost} were lost."
                ),
                None => text!(
                    "{writes} writes reached all their replicas; {pending} have not yet; {lost} \
                     were lost."
                ),
            }
        },
    },
    TimeChart {
        id: "debt",
        title: label!("Repair backlog"),
        empty_text: NO_WRITES,
        plot: backlog,
        summary: |data| {
            let backlog = &data.measured.debt;
            count!(
                backlog.pairs,
                "There is # stale copy now. Over the last minute, {accrued} a second became stale, \
                 and {paid} a second were repaired.",
                "There are # stale copies now. Over the last minute, {accrued} a second became \
                 stale, and {paid} a second were repaired.",
                accrued = format::fixed(backlog.accrual_per_s, 1),
                paid = format::fixed(backlog.payoff_per_s, 1)
            )
        },
    },
    TimeChart {
        id: "hints",
        title: label!("Hints"),
        empty_text: label!("No hints yet: switch hinted handoff on (M) and crash a node."),
        plot: hints,
        summary: |data| {
            let queue = &data.measured.hint_queue;
            let held = queue.held;
            let bytes = queue.bytes;
            // The largest number of hints that were held at once.
            let most = queue.most;
            match queue.oldest_ms.map(format::measured_duration_ms) {
                Some(oldest) => {
                    text!(
                        "{held} held now, {bytes} bytes, the oldest for {oldest}; {most} at most."
                    )
                }
                None => text!("{held} held now, {bytes} bytes; {most} at most."),
            }
        },
    },
    TimeChart {
        id: "conflicts",
        title: label!("Conflicts"),
        empty_text: NO_OPERATIONS,
        plot: conflicts,
        summary: |data| {
            let conflicts = &data.measured.conflicts;
            // `{branches}` is the number of sibling versions in those reads and merges.
            text!(
                "{reads} reads returned siblings, and {merges} merges left siblings: {branches} \
                 versions in all.",
                reads = conflicts.reads,
                merges = conflicts.merges,
                branches = conflicts.conflict_versions_total
            )
        },
    },
    TimeChart {
        id: "latency",
        title: label!("Latency"),
        empty_text: NO_OPERATIONS,
        plot: latency,
        summary: |data| {
            let quorums = &data.measured.quorums;
            text!(
                "{met} operations met their quorum; {reads} reads and {writes} writes did not.",
                met = quorums.met,
                reads = quorums.failed_reads,
                writes = quorums.failed_writes
            )
        },
    },
];

fn stale_reads(data: &ChartData<'_>) -> Plot {
    let share_line = line(data, text!("stale"), Stroke::Solid, |window| {
        (window.reads > 0).then(|| window.stale as f64 / window.reads as f64)
    });
    let to_thresholds = |status: &TargetStatus| alert_thresholds(status, format::percent);
    let thresholds = slo_thresholds(
        data,
        |indicator| matches!(indicator, Indicator::StaleReadRate),
        to_thresholds,
    );
    let max_value = y_axis_max(y_values(std::slice::from_ref(&share_line)), &thresholds);
    time_plot(data, Axis::shares(text!("share of reads"), max_value), vec![share_line], thresholds)
}

fn staleness_age(data: &ChartData<'_>) -> Plot {
    let lines = vec![
        line(data, "p99", Stroke::Dashed, |window| window.age_ms.p99),
        line(data, "p95", Stroke::Solid, |window| window.age_ms.p95),
        line(data, "p50", Stroke::Dotted, |window| window.age_ms.p50),
        line(data, text!("max"), Stroke::TableOnly, |window| window.age_ms.max),
    ];
    let to_thresholds = |status: &TargetStatus| {
        let value = status.objective.target;
        let name = text!("p95 at most {target}", target = format::configured_duration_ms(value));
        vec![Threshold { name, value }]
    };
    let thresholds = slo_thresholds(
        data,
        |indicator| matches!(indicator, Indicator::StalenessAge { .. }),
        to_thresholds,
    );
    // The last line, "max", appears only in the table, so it must not stretch the axis.
    let max_value = y_axis_max(y_values(&lines[..3]), &thresholds);
    time_plot(
        data,
        Axis::linear_ms(text!("age of the returned value"), max_value),
        lines,
        thresholds,
    )
}

/// Plots how long acknowledged writes took to reach all their replicas, and how long the oldest pending write has
/// been waiting. A window's `convergence_ms` holds p50, p99 and p99.9, in this order.
fn convergence(data: &ChartData<'_>) -> Plot {
    let lines = vec![
        // The SLO's percentile also counts the writes that still wait, so these lines must not share its name.
        line(data, text!("converged, p99.9"), Stroke::TableOnly, |window| window.convergence_ms[2]),
        line(data, text!("converged, p99"), Stroke::Dashed, |window| window.convergence_ms[1]),
        line(data, text!("converged, p50"), Stroke::Dotted, |window| window.convergence_ms[0]),
        line(data, text!("oldest waiting"), Stroke::Solid, |window| window.oldest_pending_ms),
    ];
    let to_thresholds =
        |status: &TargetStatus| alert_thresholds(status, format::configured_duration_ms);
    let thresholds = slo_thresholds(
        data,
        |indicator| matches!(indicator, Indicator::Convergence { .. }),
        to_thresholds,
    );
    let y_axis = log_axis(text!("until all replicas have it"), &lines, &thresholds);
    time_plot(data, y_axis, lines, thresholds)
}

/// Plots the repair backlog at the end of each window, and the pairs that were added and repaired in the window.
fn backlog(data: &ChartData<'_>) -> Plot {
    let lines = vec![
        line(data, text!("backlog"), Stroke::Solid, |window| Some(window.debt as f64)),
        line(data, text!("added"), Stroke::Dashed, |window| Some(window.accrued as f64)),
        line(data, text!("repaired"), Stroke::Dotted, |window| Some(window.paid as f64)),
    ];
    let max_value = y_values(&lines).fold(0.0, f64::max);
    let plot = time_plot(data, Axis::counts(text!("stale copies"), max_value), lines, Vec::new());
    clear_unless_started(
        plot,
        data.windows.iter().any(|window| window.writes > 0 || window.debt > 0),
    )
}

fn hints(data: &ChartData<'_>) -> Plot {
    let lines = vec![
        line(data, text!("held" in "hints"), Stroke::Solid, |window| Some(window.hints as f64)),
        line(data, text!("bytes"), Stroke::TableOnly, |window| Some(window.hint_bytes as f64)),
    ];
    // The line "bytes" appears only in the table, so it must not stretch the axis.
    let max_value = y_values(&lines[..1]).fold(0.0, f64::max);
    let plot = time_plot(data, Axis::counts(text!("hints held"), max_value), lines, Vec::new());
    clear_unless_started(plot, max_value > 0.0 || data.measured.hint_queue.most > 0)
}

fn conflicts(data: &ChartData<'_>) -> Plot {
    let lines = vec![
        line(data, text!("reads"), Stroke::Solid, |window| Some(window.conflicts as f64)),
        line(data, text!("merges"), Stroke::Dashed, |window| Some(window.conflict_merges as f64)),
    ];
    let max_value = y_values(&lines).fold(0.0, f64::max);
    let plot = time_plot(
        data,
        Axis::counts(text!("with siblings, in a window"), max_value),
        lines,
        Vec::new(),
    );
    clear_unless_started(
        plot,
        data.windows.iter().any(|window| window.reads > 0 || window.writes > 0),
    )
}

/// Plots the latency of reads and writes. A window's `read_ms` and `write_ms` hold p50, p99 and p99.9, in this order.
fn latency(data: &ChartData<'_>) -> Plot {
    let lines = vec![
        line(data, text!("write p99"), Stroke::Dashed, |window| window.write_ms[1]),
        line(data, text!("read p99"), Stroke::Solid, |window| window.read_ms[1]),
        line(data, text!("write p50"), Stroke::Dotted, |window| window.write_ms[0]),
        line(data, text!("read p50"), Stroke::Thin, |window| window.read_ms[0]),
        line(data, text!("write p99.9"), Stroke::TableOnly, |window| window.write_ms[2]),
        line(data, text!("read p99.9"), Stroke::TableOnly, |window| window.read_ms[2]),
    ];
    // The last two lines appear only in the table, so they must not stretch the axis.
    let y_axis = log_axis(text!("client latency"), &lines[..4], &[]);
    time_plot(data, y_axis, lines, Vec::new())
}

/// Builds a line with one point for each window.
fn line(
    data: &ChartData<'_>,
    name: &'static str,
    stroke: Stroke,
    value: impl Fn(&Window) -> Option<f64>,
) -> Line {
    Line::new(name, stroke, data.windows.iter().map(|window| (window.to_ms, value(window))))
}

/// Returns the y values of all points on the lines.
fn y_values(lines: &[Line]) -> impl Iterator<Item = f64> {
    lines.iter().flat_map(Line::measured_points).map(|(_, value)| value)
}

/// Finds the first SLO whose indicator (the metric that it watches) matches, and returns its thresholds as computed by
/// `to_thresholds`. Returns an empty list if no SLO matches.
fn slo_thresholds(
    data: &ChartData<'_>,
    matches_indicator: impl Fn(&Indicator) -> bool,
    to_thresholds: impl Fn(&TargetStatus) -> Vec<Threshold>,
) -> Vec<Threshold> {
    let statuses = &data.slo_status.objectives;
    let status = statuses.iter().find(|status| matches_indicator(&status.objective.indicator));
    status.map(to_thresholds).unwrap_or_default()
}

/// Returns the two alert thresholds of an SLO: the one that pages an operator, and the one that only warns.
fn alert_thresholds(status: &TargetStatus, format_value: fn(f64) -> String) -> Vec<Threshold> {
    let [page, warning] =
        [&status.objective.page, &status.objective.warning].map(|rule| rule.above);
    vec![
        Threshold { name: text!("page above {limit}", limit = format_value(page)), value: page },
        Threshold {
            name: text!("warning above {limit}", limit = format_value(warning)),
            value: warning,
        },
    ]
}

/// Builds a logarithmic axis that covers the lines and thresholds. Values below 0.1 ms, including zero, do not extend
/// the axis downwards.
fn log_axis(name: &str, lines: &[Line], thresholds: &[Threshold]) -> Axis {
    let min_value = y_values(lines).filter(|value| *value >= 0.1).fold(f64::INFINITY, f64::min);
    let max_value = y_values(lines)
        .chain(thresholds.iter().map(|threshold| threshold.value))
        .fold(1.0, f64::max);
    Axis::log_ms(name, min_value.clamp(0.1, max_value), max_value)
}

fn time_plot(
    data: &ChartData<'_>,
    y_axis: Axis,
    lines: Vec<Line>,
    thresholds: Vec<Threshold>,
) -> Plot {
    let windows = data.windows;
    let from = windows.first().map_or(0.0, |window| window.from_ms);
    let to = windows.last().map_or(1.0, |window| window.to_ms);
    let plot = Plot::of_lines(Axis::virtual_time(from, to), y_axis, lines);
    Plot { thresholds, ..plot }
}

/// Removes a plot's values unless `has_started` is set. The chart then shows its `empty_text` instead of a line of
/// zeros.
fn clear_unless_started(mut plot: Plot, has_started: bool) -> Plot {
    if !has_started {
        plot.lines.iter_mut().for_each(|line| line.values.clear());
    }
    plot
}

fn format_ms(ms: Option<f64>) -> String {
    ms.map_or("\u{2013}".to_owned(), format::measured_duration_ms)
}

#[cfg(test)]
mod tests {
    use ringside_lab::staleness::Ages;

    use super::*;

    fn window(number: u32) -> Window {
        let from_ms = f64::from(number) * 1e3;
        let mut window = Window { from_ms, to_ms: from_ms + 1e3, reads: 10, ..Window::default() };
        window.stale = u64::from(number);
        window.age_ms = Ages { p95: Some(f64::from(number) * 7.0), ..Ages::default() };
        window.read_ms = [Some(2.0), Some(30.0), None];
        window
    }

    fn plots(windows: &[Window]) -> Vec<Plot> {
        let slo_status = SloStatus::default();
        let measured = Measured::default();
        let data = ChartData { windows, slo_status: &slo_status, measured: &measured };
        CHARTS.iter().map(|chart| (chart.plot)(&data)).collect()
    }

    #[test]
    fn charts_show_the_values_of_the_windows() {
        let windows: Vec<Window> = (0..4).map(window).collect();
        let plots = plots(&windows);
        let known = |plot: usize, line: usize| {
            plots[plot].lines[line].measured_points().collect::<Vec<_>>()
        };
        assert_eq!(known(0, 0), [(1e3, 0.0), (2e3, 0.1), (3e3, 0.2), (4e3, 0.3)]);
        assert_eq!(known(1, 1), [(1e3, 0.0), (2e3, 7.0), (3e3, 14.0), (4e3, 21.0)]);
        assert_eq!(known(6, 5), []);
    }

    #[test]
    fn an_open_window_is_not_shown() {
        let windows: Vec<Window> = (0..4).map(window).collect();
        assert_eq!(closed_windows(&windows), &windows[..3]);
        assert_eq!(closed_windows(&windows[..1]), &windows[..1]);
        assert!(closed_windows(&[]).is_empty());
    }

    #[test]
    fn a_run_that_has_not_begun_shows_nothing() {
        assert!(plots(&[]).iter().all(Plot::is_empty));
        assert!(plots(&[Window::default()]).iter().all(Plot::is_empty));
    }

    #[test]
    fn the_axes_of_every_chart_are_finite() {
        for plot in plots(&[]).into_iter().chain(plots(&[window(0), window(1)])) {
            for axis in [&plot.x_axis, &plot.y_axis] {
                let (from, to) = axis.transformed_ends();
                assert!(from.is_finite() && to.is_finite() && from < to, "{axis:?}");
            }
        }
    }
}
