//! The report's section about staleness, which compares the PBS prediction with the measurements.
//!
//! A run's *curve* is its measured share of fresh reads as a function of the time since the last write. Each point of
//! the curve covers the reads that began in one range of that time. A run's `forecast` is its PBS prediction.

use ringside_staleness::pbs::{PredictionReport, Quantile, Share};

use super::chart::{Chart, RUN_STROKES};
use super::document::{Block, ReportTable};
use super::forecast::Forecast;
use super::run::{EMPTY_CELL, ReportedRun, format_quantile, format_share, format_time};
use ringside_lab::axis::Axis;
use ringside_lab::format::{configured_duration, duration, measured_duration, percent, thousands};
use ringside_lab::plot::{Line, Plot, Point, PointSeries};
use ringside_lab::views::staleness::OperationReport;
use ringside_staleness::CurvePoint;

/// The table groups reads by the time since the last write. These are the times at which the table's rows begin, in
/// milliseconds. The last row has no end.
const ROW_STARTS_MS: [f64; 8] = [0.0, 1.0, 5.0, 10.0, 50.0, 100.0, 500.0, 1_000.0];
/// The minimum number of reads for a point in the chart. A point with fewer reads would have a confidence interval that
/// fills the chart.
const MIN_READS_PER_POINT: u64 = 30;

/// Returns the section about staleness.
pub(super) fn blocks(runs: &[ReportedRun<'_>]) -> Vec<Block> {
    let mut blocks = vec![
        Block::Heading("Staleness, predicted and measured"),
        Block::Text(
            "Probabilistically bounded staleness (PBS; Bailis et al., VLDB 2012) predicts staleness \
             from the message delays, N, R and W alone. A read is fresh if it returns the newest \
             write that was acknowledged before it began. The predictions are for the times at \
             which the measured reads began."
                .to_owned(),
        ),
        Block::Table(table(runs)),
        Block::Text(
            "The predictions are for the settings at the end of the run, and freshness is measured \
             since these last changed. The measured latencies cover the whole run."
                .to_owned(),
        ),
    ];
    let all_caveats: Vec<String> =
        runs.iter().flat_map(|run| caveats(run, runs.len() > 1)).collect();
    if !all_caveats.is_empty() {
        blocks.extend([
            Block::Text("The prediction may be inaccurate:".to_owned()),
            Block::List(all_caveats),
        ]);
    }
    blocks.extend(chart(runs).map(Block::Chart));
    blocks
}

/// Returns the table of predictions and measurements: two columns per run.
fn table(runs: &[ReportedRun<'_>]) -> ReportTable {
    let headers = runs.iter().flat_map(|run| match runs {
        [_] => ["predicted".to_owned(), "measured".to_owned()],
        _ => [format!("{}, predicted", run.name), format!("{}, measured", run.name)],
    });
    let headers = std::iter::once(String::new()).chain(headers).collect();
    let mut rows = vec![row("fresh right after a write", runs, |run| {
        let fresh_right_after_write =
            |forecast: &Forecast| forecast.fresh_at(0.0).map(format_share);
        [predicted_cell(run, fresh_right_after_write), EMPTY_CELL.to_owned()]
    })];
    let ends = ROW_STARTS_MS[1..].iter().copied().chain([f64::INFINITY]);
    for (from_ms, to_ms) in ROW_STARTS_MS.into_iter().zip(ends) {
        let is_in_row = |point: &&CurvePoint| point.from_ms >= from_ms && point.from_ms < to_ms;
        if runs.iter().any(|run| run.curve.iter().any(|point| is_in_row(&point))) {
            let label = if to_ms.is_finite() {
                format!(
                    "fresh from {} to {} after it",
                    configured_duration(duration(from_ms)),
                    configured_duration(duration(to_ms))
                )
            } else {
                format!("fresh {} after it and later", configured_duration(duration(from_ms)))
            };
            rows.push(row(&label, runs, |run| {
                freshness_cells(
                    run,
                    &run.curve.iter().filter(is_in_row).copied().collect::<Vec<_>>(),
                )
            }));
        }
    }
    rows.push(row("fresh at any time after it", runs, |run| freshness_cells(run, &run.curve)));
    // `t_visibility_ms` has two entries: the time after a write until 99% of the reads are fresh, and the time until
    // 99.9% are fresh.
    for (index, name) in ["99%", "99.9%"].into_iter().enumerate() {
        rows.push(row(&format!("{name} are fresh after"), runs, |run| {
            let t_visibility = |forecast: &Forecast| {
                forecast.pbs_report.t_visibility_ms.get(index).map(format_quantile)
            };
            [predicted_cell(run, t_visibility), EMPTY_CELL.to_owned()]
        }));
    }
    rows.extend(latency_rows("reads", runs, |report| &report.read_ms, |run| &run.summary.reads));
    rows.extend(latency_rows("writes", runs, |report| &report.write_ms, |run| &run.summary.writes));
    ReportTable { headers, rows }
}

/// Makes a row with two cells per run.
fn row(
    label: &str,
    runs: &[ReportedRun<'_>],
    cells: impl Fn(&ReportedRun<'_>) -> [String; 2],
) -> Vec<String> {
    std::iter::once(label.to_owned()).chain(runs.iter().flat_map(cells)).collect()
}

/// Returns the text that `format_cell` makes from the run's prediction, or an empty cell if there is no such text.
fn predicted_cell(
    run: &ReportedRun<'_>,
    format_cell: impl Fn(&Forecast) -> Option<String>,
) -> String {
    run.forecast.as_ref().ok().and_then(format_cell).unwrap_or_else(|| EMPTY_CELL.to_owned())
}

/// Returns two cells: the predicted and the measured share of fresh reads, over all reads that `points` cover.
fn freshness_cells(run: &ReportedRun<'_>, points: &[CurvePoint]) -> [String; 2] {
    let measured = measured_share(points)
        .map(|(fresh, reads)| format!("{} of {}", format_share(fresh), thousands(reads)));
    [
        predicted_cell(run, |forecast| forecast.fresh_among(points).map(format_share)),
        measured.unwrap_or_else(|| EMPTY_CELL.to_owned()),
    ]
}

/// Returns the measured share of fresh reads over all reads that `points` cover, and the number of those reads. Returns
/// `None` if there are no reads.
fn measured_share(points: &[CurvePoint]) -> Option<(Share, u64)> {
    let reads: u64 = points.iter().map(|point| point.reads).sum();
    let fresh_reads = |point: &CurvePoint| (point.fresh.value * point.reads as f64).round() as u64;
    (reads > 0).then(|| (Share::of(points.iter().map(fresh_reads).sum::<u64>(), reads), reads))
}

/// Returns three rows for the latency of reads or of writes: the median, p99 and p99.9.
fn latency_rows(
    operations_name: &str,
    runs: &[ReportedRun<'_>],
    predicted_quantiles: fn(&PredictionReport) -> &Vec<Quantile>,
    measured_operations: for<'a> fn(&'a ReportedRun<'_>) -> &'a OperationReport,
) -> Vec<Vec<String>> {
    let quantiles = [("half", 0), ("99%", 1), ("99.9%", 2)];
    let row_of = |(share_label, index): (&str, usize)| {
        row(&format!("{share_label} of the {operations_name} take at most"), runs, |run| {
            let latency = &measured_operations(run).latency_ms;
            let measured = [latency.p50, latency.p99, latency.p99_9][index];
            let predicted_latency = |forecast: &Forecast| {
                predicted_quantiles(&forecast.pbs_report).get(index).map(format_quantile)
            };
            [predicted_cell(run, predicted_latency), format_time(measured)]
        })
    };
    quantiles.map(row_of).into()
}

/// Lists the reasons why a prediction may differ from the measurements.
fn caveats(run: &ReportedRun<'_>, prefix_run_name: bool) -> Vec<String> {
    let mut reasons = match &run.forecast {
        Ok(forecast) => forecast.caveats.clone(),
        Err(reason) => vec![format!("There is no prediction: {reason}.")],
    };
    let lab = run.lab;
    let one_way_ms = lab.scenario().network.client_latency.mean_ms().filter(|ms| *ms > 0.0);
    if let Some(one_way_ms) = one_way_ms.filter(|one_way_ms| one_way_ms.is_finite()) {
        reasons.push(format!(
            "A client also waits for the trip to its coordinator and back, {} each way. The \
             predicted latencies do not include it.",
            measured_duration(duration(one_way_ms))
        ));
    }
    if prefix_run_name {
        reasons.iter_mut().for_each(|reason| *reason = format!("{}: {reason}", run.name));
    }
    reasons
}

/// Returns the chart of the staleness curves, or `None` if there are neither predictions nor measurements.
fn chart(runs: &[ReportedRun<'_>]) -> Option<Chart> {
    let end_ms = runs.iter().map(curve_end_ms).fold(10.0, f64::max);
    let mut lines = Vec::new();
    let mut measured_series = Vec::new();
    // The vertical axis reaches down to the lowest share, or to 90% if all shares are higher.
    let mut min_share = 0.9;
    let mut sentences = Vec::new();
    for (run, stroke) in runs.iter().zip(RUN_STROKES) {
        let series_name = |label: &str| match runs {
            [_] => label.to_owned(),
            _ => format!("{}, {label}", run.name),
        };
        if let Ok(Forecast { pbs_report: figures, .. }) = &run.forecast {
            // `p_consistent` is the predicted curve: the chance of a fresh read at each time, earliest first.
            let shown = figures.p_consistent.iter().filter(|point| point.t_ms <= end_ms);
            let line = shown.map(|point| (point.t_ms, Some(point.share.value)));
            min_share = figures
                .p_consistent
                .first()
                .map_or(min_share, |point| point.share.value.min(min_share));
            lines.push(Line::new(&series_name("predicted"), stroke, line));
        }
        let plot_point = |curve_point: &CurvePoint| {
            let Share { value, low, high } = curve_point.fresh;
            Point { at: curve_point.mean_ms, value, low, high, ..Point::default() }
        };
        let reliable_points = run
            .curve
            .iter()
            .filter(|point| point.reads >= MIN_READS_PER_POINT && point.mean_ms <= end_ms);
        let points: Vec<Point> = reliable_points.map(plot_point).collect();
        min_share = points.iter().map(|point| point.value).fold(min_share, f64::min);
        if !points.is_empty() {
            measured_series.push(PointSeries { name: series_name("measured"), stroke, points });
        }
        sentences.push(describe_curve(run));
    }
    let x_axis = Axis::linear_then_log(
        "time from the write's acknowledgement to the read",
        knee_ms(runs),
        end_ms,
    );
    let y_axis = Axis::shares_to_one("share of fresh reads", min_share);
    let plot =
        Box::new(Plot { point_series: measured_series, ..Plot::of_lines(x_axis, y_axis, lines) });
    (!plot.is_empty()).then(|| Chart {
        title: "Fresh reads by the time since the last write".to_owned(),
        description: sentences.join(" "),
        plot,
    })
}

/// Describes the curve of a run in a sentence.
fn describe_curve(run: &ReportedRun<'_>) -> String {
    let forecast = run.forecast.as_ref().ok();
    let fresh_right_after_write = forecast.and_then(|forecast| forecast.fresh_at(0.0));
    let t_visibility = forecast.and_then(|forecast| forecast.pbs_report.t_visibility_ms.first());
    let predicted =
        fresh_right_after_write.zip(t_visibility).map(|(fresh_right_after_write, t_visibility)| {
            format!(
                "{} of the reads are predicted to be fresh right after a write, and 99% after {}",
                percent(fresh_right_after_write.value),
                measured_duration(duration(t_visibility.value_ms))
            )
        });
    let measured = measured_share(&run.curve).map(|(fresh, reads)| {
        format!("{} of {} reads were", percent(fresh.value), thousands(reads))
    });
    let parts: Vec<String> = predicted.into_iter().chain(measured).collect();
    if parts.is_empty() {
        return format!("{}: nothing was measured.", run.name);
    }
    format!("{}: {}.", run.name, parts.join("; "))
}

/// Returns how far the time axis must reach for a run, in milliseconds. This is the larger of two times, but at most
/// ten seconds:
///
/// - 1.5 times the predicted time until 99.9% of the reads are fresh;
/// - the time after a write within which 90% of the measured reads began.
fn curve_end_ms(run: &ReportedRun<'_>) -> f64 {
    let t_visibility =
        run.forecast.as_ref().ok().and_then(|forecast| forecast.pbs_report.t_visibility_ms.last());
    let total_reads: u64 = run.curve.iter().map(|point| point.reads).sum();
    let mut cumulative_reads = 0;
    let p90_point = run.curve.iter().find(|point| {
        cumulative_reads += point.reads;
        cumulative_reads * 10 >= total_reads * 9
    });
    let predicted_end_ms = t_visibility.map_or(0.0, |quantile| quantile.value_ms * 1.5);
    predicted_end_ms.max(p90_point.map_or(0.0, |point| point.to_ms)).min(10_000.0)
}

/// Returns the knee of the time axis in milliseconds. The axis is nearly linear below the knee, and logarithmic above
/// it.
///
/// Each run has a half-life: the time that its predicted share of stale reads takes to halve. The knee is a quarter of
/// the shortest half-life.
fn knee_ms(runs: &[ReportedRun<'_>]) -> f64 {
    let knee = |run: &ReportedRun<'_>| {
        let points = &run.forecast.as_ref().ok()?.pbs_report.p_consistent;
        let halfway_share = f64::midpoint(points.first()?.share.value, 1.0);
        let halfway_point = points.iter().find(|point| point.share.value >= halfway_share)?;
        Some(halfway_point.t_ms / 4.0).filter(|ms| *ms > 0.0)
    };
    let min_knee_ms = runs.iter().filter_map(knee).fold(f64::INFINITY, f64::min);
    if min_knee_ms.is_finite() { min_knee_ms.clamp(0.05, 1_000.0) } else { 1.0 }
}
