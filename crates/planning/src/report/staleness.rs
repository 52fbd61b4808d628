//! The section about staleness, which compares the PBS prediction with the measurements.

use ringside_staleness::pbs::{PredictionReport, Quantile, Share};

use super::chart::{Chart, STROKES};
use super::document::{Block, ReportTable};
use super::forecast::Forecast;
use super::side::{NOTHING, Side, quantile, share, time};
use ringside_lab::axis::Axis;
use ringside_lab::format::{configured_duration, duration, measured_duration, percent, thousands};
use ringside_lab::plot::{Line, Plot, Point, PointSeries};
use ringside_lab::staleness::{CurvePoint, OperationReport};

/// The bounds of the table's rows, as milliseconds after a write.
const EDGES_MS: [f64; 8] = [0.0, 1.0, 5.0, 10.0, 50.0, 100.0, 500.0, 1_000.0];
/// The minimum number of reads for a point in the chart. With fewer, its confidence interval would fill the chart.
const FEW: u64 = 30;

/// Returns the section about staleness.
pub(super) fn blocks(sides: &[Side<'_>]) -> Vec<Block> {
    let mut blocks = vec![
        Block::Heading("Staleness, predicted and measured"),
        Block::Text(
            "Probabilistically bounded staleness (PBS; Bailis et al., VLDB 2012) predicts staleness \
             from the message delays, N, R and W alone. A read is fresh if it returns the newest \
             write that was acknowledged before it began. The predictions are for the times at \
             which the measured reads began."
                .to_owned(),
        ),
        Block::Table(table(sides)),
    ];
    let notes: Vec<String> = sides.iter().flat_map(|side| notes(side, sides.len() > 1)).collect();
    if !notes.is_empty() {
        blocks.extend([
            Block::Text("The prediction may be inaccurate:".to_owned()),
            Block::List(notes),
        ]);
    }
    blocks.extend(chart(sides).map(Block::Chart));
    blocks
}

/// Returns the table of predictions and measurements: two columns per run.
fn table(sides: &[Side<'_>]) -> ReportTable {
    let heads = sides.iter().flat_map(|side| match sides {
        [_] => ["predicted".to_owned(), "measured".to_owned()],
        _ => [format!("{}, predicted", side.name), format!("{}, measured", side.name)],
    });
    let heads = std::iter::once(String::new()).chain(heads).collect();
    let mut rows = vec![row("fresh right after a write", sides, |side| {
        let at_once = |forecast: &Forecast| forecast.fresh_at(0.0).map(share);
        [predicted(side, at_once), NOTHING.to_owned()]
    })];
    let ends = EDGES_MS[1..].iter().copied().chain([f64::INFINITY]);
    for (from, to) in EDGES_MS.into_iter().zip(ends) {
        let is_between = |point: &&CurvePoint| point.from_ms >= from && point.from_ms < to;
        if sides.iter().any(|side| side.curve.iter().any(|point| is_between(&point))) {
            let label = if to.is_finite() {
                format!(
                    "fresh from {} to {} after it",
                    configured_duration(duration(from)),
                    configured_duration(duration(to))
                )
            } else {
                format!("fresh {} after it and later", configured_duration(duration(from)))
            };
            rows.push(row(&label, sides, |side| {
                fresh(side, &side.curve.iter().filter(is_between).copied().collect::<Vec<_>>())
            }));
        }
    }
    rows.push(row("fresh at any time after it", sides, |side| fresh(side, &side.curve)));
    for (index, name) in ["99%", "99.9%"].into_iter().enumerate() {
        rows.push(row(&format!("{name} are fresh after"), sides, |side| {
            let visible =
                |forecast: &Forecast| forecast.figures.t_visibility_ms.get(index).map(quantile);
            [predicted(side, visible), NOTHING.to_owned()]
        }));
    }
    rows.extend(latencies("reads", sides, |report| &report.read_ms, |side| &side.counts.reads));
    rows.extend(latencies("writes", sides, |report| &report.write_ms, |side| &side.counts.writes));
    ReportTable { heads, rows }
}

/// Makes a row with two cells per run.
fn row(name: &str, sides: &[Side<'_>], cells: impl Fn(&Side<'_>) -> [String; 2]) -> Vec<String> {
    std::iter::once(name.to_owned()).chain(sides.iter().flat_map(cells)).collect()
}

fn predicted(side: &Side<'_>, cell: impl Fn(&Forecast) -> Option<String>) -> String {
    side.forecast.as_ref().ok().and_then(cell).unwrap_or_else(|| NOTHING.to_owned())
}

/// Returns the predicted and the measured share of fresh reads among some points of the curve.
fn fresh(side: &Side<'_>, points: &[CurvePoint]) -> [String; 2] {
    let measured = measured_share(points)
        .map(|(fresh, reads)| format!("{} of {}", share(fresh), thousands(reads)));
    [
        predicted(side, |forecast| forecast.fresh_among(points).map(share)),
        measured.unwrap_or_else(|| NOTHING.to_owned()),
    ]
}

/// Returns the measured share of fresh reads among some points, with the number of reads, or `None` without reads.
fn measured_share(points: &[CurvePoint]) -> Option<(Share, u64)> {
    let reads: u64 = points.iter().map(|point| point.reads).sum();
    let fresh = |point: &CurvePoint| (point.fresh.value * point.reads as f64).round() as u64;
    (reads > 0).then(|| (Share::of(points.iter().map(fresh).sum::<u64>(), reads), reads))
}

/// Returns the rows of a latency: median, 99% and 99.9%.
fn latencies(
    name: &str,
    sides: &[Side<'_>],
    of_forecast: fn(&PredictionReport) -> &Vec<Quantile>,
    of_run: for<'a> fn(&'a Side<'_>) -> &'a OperationReport,
) -> Vec<Vec<String>> {
    let quantiles = [("half", 0), ("99%", 1), ("99.9%", 2)];
    let row_of = |(part, index): (&str, usize)| {
        row(&format!("{part} of the {name} take at most"), sides, |side| {
            let latency = &of_run(side).latency_ms;
            let measured = [latency.p50, latency.p99, latency.p99_9][index];
            let of_quantile =
                |forecast: &Forecast| of_forecast(&forecast.figures).get(index).map(quantile);
            [predicted(side, of_quantile), time(measured)]
        })
    };
    quantiles.map(row_of).into()
}

/// Lists the reasons why a prediction may differ from the measurements.
fn notes(side: &Side<'_>, names_runs: bool) -> Vec<String> {
    let mut notes = match &side.forecast {
        Ok(forecast) => forecast.caveats.clone(),
        Err(reason) => vec![format!("There is no prediction: {reason}.")],
    };
    let lab = side.lab;
    let way = lab.scenario().network.client_latency.mean_ms().filter(|ms| *ms > 0.0);
    if let Some(way) = way.filter(|way| way.is_finite()) {
        notes.push(format!(
            "A client also waits for the trip to its coordinator and back, {} each way. The \
             predicted latencies do not include it.",
            measured_duration(duration(way))
        ));
    }
    if lab.by_quorum().len() > 1 || lab.by_quorum_since() > ringside_store::Instant::ZERO {
        notes.push(
            "The settings changed during the run. Predictions and shares of fresh reads are for the \
             final settings; measured latencies are for the whole run."
                .to_owned(),
        );
    }
    if names_runs {
        notes.iter_mut().for_each(|note| *note = format!("{}: {note}", side.name));
    }
    notes
}

/// Returns the chart of the staleness curves, or `None` if there are neither predictions nor measurements.
fn chart(sides: &[Side<'_>]) -> Option<Chart> {
    let to = sides.iter().map(last_ms).fold(10.0, f64::max);
    let (mut lines, mut measured) = (Vec::new(), Vec::new());
    let (mut least, mut description) = (0.9, Vec::new());
    for (side, stroke) in sides.iter().zip(STROKES) {
        let name = |what: &str| match sides {
            [_] => what.to_owned(),
            _ => format!("{}, {what}", side.name),
        };
        if let Ok(Forecast { figures, .. }) = &side.forecast {
            let shown = figures.p_consistent.iter().filter(|point| point.t_ms <= to);
            let line = shown.map(|point| (point.t_ms, Some(point.share.value)));
            least =
                figures.p_consistent.first().map_or(least, |point| point.share.value.min(least));
            lines.push(Line::new(&name("predicted"), stroke, line));
        }
        let point = |curve_point: &CurvePoint| {
            let Share { value, low, high } = curve_point.fresh;
            Point { at: curve_point.mean_ms, value, low, high, ..Point::default() }
        };
        let many = side.curve.iter().filter(|point| point.reads >= FEW && point.mean_ms <= to);
        let points: Vec<Point> = many.map(point).collect();
        least = points.iter().map(|point| point.value).fold(least, f64::min);
        if !points.is_empty() {
            measured.push(PointSeries { name: name("measured"), stroke, points });
        }
        description.push(describe_curve(side));
    }
    let across =
        Axis::from_zero("time from the write's acknowledgement to the read", knee_ms(sides), to);
    let up = Axis::shares_to_one("share of fresh reads", least);
    let plot = Box::new(Plot { points: measured, ..Plot::of_lines(across, up, lines) });
    (!plot.is_empty()).then(|| Chart {
        title: "Fresh reads by the time since the last write".to_owned(),
        description: description.join(" "),
        plot,
    })
}

/// Describes the curve of a run in a sentence.
fn describe_curve(side: &Side<'_>) -> String {
    let forecast = side.forecast.as_ref().ok();
    let at_once = forecast.and_then(|forecast| forecast.fresh_at(0.0));
    let settled = forecast.and_then(|forecast| forecast.figures.t_visibility_ms.first());
    let predicted = at_once.zip(settled).map(|(at_once, settled)| {
        format!(
            "{} of the reads are predicted to be fresh right after a write, and 99% after {}",
            percent(at_once.value),
            measured_duration(duration(settled.value_ms))
        )
    });
    let measured = measured_share(&side.curve).map(|(fresh, reads)| {
        format!("{} of {} reads were", percent(fresh.value), thousands(reads))
    });
    let parts: Vec<String> = predicted.into_iter().chain(measured).collect();
    if parts.is_empty() {
        return format!("{}: nothing was measured.", side.name);
    }
    format!("{}: {}.", side.name, parts.join("; "))
}

/// Returns the end of the curve of a run in milliseconds: soon after nearly all reads are predicted to be fresh, and
/// not before nine tenths of the measured reads have begun. It is ten seconds at most.
fn last_ms(side: &Side<'_>) -> f64 {
    let settled =
        side.forecast.as_ref().ok().and_then(|forecast| forecast.figures.t_visibility_ms.last());
    let all: u64 = side.curve.iter().map(|point| point.reads).sum();
    let mut reads = 0;
    let p90_point = side.curve.iter().find(|point| {
        reads += point.reads;
        reads * 10 >= all * 9
    });
    let settled_ms = settled.map_or(0.0, |quantile| quantile.value_ms * 1.5);
    settled_ms.max(p90_point.map_or(0.0, |point| point.to_ms)).min(10_000.0)
}

/// Returns the time in milliseconds up to which the time axis is nearly linear. It is a quarter of the time that the
/// predicted share of stale reads takes to halve.
fn knee_ms(sides: &[Side<'_>]) -> f64 {
    let knee = |side: &Side<'_>| {
        let points = &side.forecast.as_ref().ok()?.figures.p_consistent;
        let half = f64::midpoint(points.first()?.share.value, 1.0);
        let at_half = points.iter().find(|point| point.share.value >= half)?;
        Some(at_half.t_ms / 4.0).filter(|ms| *ms > 0.0)
    };
    let least = sides.iter().filter_map(knee).fold(f64::INFINITY, f64::min);
    if least.is_finite() { least.clamp(0.05, 1_000.0) } else { 1.0 }
}
