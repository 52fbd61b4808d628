//! Formats a prediction as a text table.
//!
//! An operation has four one-way delays, called *legs*: the write, its acknowledgement, the read and its answer.
//! Measured round trips can be split into these legs in several ways. Each way is called an *assumption*. The table has
//! one column for each assumption. Its last column is a range that covers the confidence intervals of all assumptions.

use ringside_lab::pbs::{self, CONFIDENCE, KStaleness, Point, Quantile};
use ringside_planning::latencies::{self, Coordinators};

use super::{AssumptionResults, PredictionSummary};
use crate::cluster::{self, UNKNOWN_COORDINATORS};

/// Explains the abbreviations that every prediction has.
const LEGEND: &str = "\
    PBS: probabilistically bounded staleness, the model behind this prediction.\n\
    w, a, r, s: the one-way delays of a write, its acknowledgement, a read and its answer.\n\
    p99: the 99th percentile, which is the time that is enough in 99% of all cases.";
const K_STALENESS_LEGEND: &str = "k-staleness: the chance to read one of the last k versions, if a write reaches only W replicas.";

/// Formats a whole prediction: its settings, the chance of a fresh read, the percentiles of times, and k-staleness.
pub(super) fn format_table(summary: &PredictionSummary<'_>) -> String {
    let PredictionSummary { latency_name, reads_to, seed, results, .. } = summary;
    let assumptions = results.all();
    // If `read_level` is set, reads use a consistency level such as `LOCAL_QUORUM` in place of R.
    let replicas_asked = match reads_to {
        pbs::ReadsTo::All if summary.centres.read_level.is_some() => "all replicas that count",
        pbs::ReadsTo::All => "all replicas",
        pbs::ReadsTo::Quorum if summary.centres.read_level.is_some() => "as many as they need",
        pbs::ReadsTo::Quorum => "R replicas only",
    };
    let coordinators = cluster::describe(summary.coordinators, summary.n);
    let quorum_sizes = summary.centres.describe_quorum_sizes(summary.n, summary.r, summary.w);
    let trials = assumptions.first().map_or(0, |assumption| assumption.prediction.report.trials);
    let confidence = CONFIDENCE * 100.0;
    let mut lines = vec![
        format!(
            "{latency_name}: {quorum_sizes}; reads ask {replicas_asked}; coordinators are {coordinators}"
        ),
        format!("{trials} trials, seed {seed}; ranges are {confidence}% confidence intervals"),
    ];
    if summary.coordinators == Coordinators::Unknown {
        lines.push(UNKNOWN_COORDINATORS.to_owned());
    }
    lines.extend(mean_delay_lines(assumptions));
    let labels: Vec<String> =
        (b'a'..).zip(assumptions).map(|(letter, _)| assumption_label(letter)).collect();
    let (freshness_title, headings) = match labels.len() {
        1 => ("a read this long after a write", vec!["is fresh".to_owned()]),
        _ => ("a read is fresh after", labels),
    };
    lines.push(format!("\n{}", format_row(freshness_title, &headings, "range")));
    // `p_consistent` has one point for each time after the write: the chance that a read at that time is fresh.
    let time_count =
        assumptions.first().map_or(0, |assumption| assumption.prediction.report.p_consistent.len());
    lines.extend((0..time_count).map(|time_index| {
        freshness_row(
            &assumptions
                .iter()
                .filter_map(|assumption| assumption.prediction.report.p_consistent.get(time_index))
                .collect::<Vec<_>>(),
        )
    }));
    // A single column has the heading "is fresh", which does not suit the next section, so leave its heading blank.
    let duration_headings = if headings.len() == 1 { vec![String::new()] } else { headings };
    lines.push(format!("\n{}", format_row("in milliseconds", &duration_headings, "range")));
    lines.extend(percentile_rows("reads are fresh after", assumptions, |prediction| {
        (&prediction.report.t_visibility_ms, &prediction.not_measured.t_visibility)
    }));
    lines.extend(percentile_rows("reads take", assumptions, |prediction| {
        (&prediction.report.read_ms, &prediction.not_measured.read)
    }));
    lines.extend(percentile_rows("writes take", assumptions, |prediction| {
        (&prediction.report.write_ms, &prediction.not_measured.write)
    }));
    // k-staleness is the chance that a read returns one of the last k versions. It depends only on N, R and W, and not
    // on the delays, so the values of the first assumption apply to all assumptions.
    let k_staleness =
        assumptions.first().map_or(&[][..], |assumption| &assumption.prediction.report.k_staleness);
    if !k_staleness.is_empty() {
        lines.push(format!("\n{:<30}{:>10}", "k-staleness, ignoring latency", "chance"));
    }
    lines.extend(k_staleness.iter().map(k_staleness_row));
    lines.push(format!("\n{LEGEND}"));
    lines.extend((!k_staleness.is_empty()).then(|| K_STALENESS_LEGEND.to_owned()));
    lines.join("\n")
}

/// Returns lines with the mean delays of the legs, under each assumption.
fn mean_delay_lines(assumptions: &[AssumptionResults]) -> Vec<String> {
    let title = "mean one-way delays in milliseconds";
    match assumptions {
        [AssumptionResults { description, mean_delays, .. }] if description.is_empty() => {
            vec![format!("{title}: {mean_delays}")]
        }
        [AssumptionResults { description, mean_delays, .. }] => {
            vec![format!("{title}, if {description}: {mean_delays}")]
        }
        several => {
            let line = |(letter, assumption): (u8, &AssumptionResults)| {
                format!(
                    "  {} {}: {}",
                    assumption_label(letter),
                    assumption.description,
                    assumption.mean_delays
                )
            };
            let lines = (b'a'..).zip(several).map(line);
            [format!("{title}, if")].into_iter().chain(lines).collect()
        }
    }
}

/// Returns the label of an assumption from its ASCII letter: `b'a'` gives `(a)`.
fn assumption_label(letter: u8) -> String {
    format!("({})", char::from(letter))
}

/// Formats a row: its name, one value for each assumption, and the range. A space precedes each value, so that the
/// values stay apart even if one overflows its column.
fn format_row(name: &str, values: &[String], range: &str) -> String {
    let values: Vec<String> = values.iter().map(|value| format!(" {value:>9}")).collect();
    format!("{name:<30}{} {range:>23}", values.concat())
}

/// Formats a time in milliseconds so that it fits in nine characters.
fn format_ms(ms: f64) -> String {
    match ms {
        1e9.. => format!("{ms:.2e}"),
        1e5.. => format!("{ms:.0}"),
        _ => format!("{ms:.2}"),
    }
}

/// Formats the row for one time after a write. `points` has the chance of a fresh read at that time, under each
/// assumption.
fn freshness_row(points: &[&Point]) -> String {
    let percent = |share: f64| format!("{:.3}%", share * 100.0);
    let shares = || points.iter().map(|point| point.share);
    let values: Vec<String> = shares().map(|share| percent(share.value)).collect();
    let low = shares().map(|share| share.low).fold(1.0, f64::min);
    let high = shares().map(|share| share.high).fold(0.0, f64::max);
    let t_ms = points.first().map_or(0.0, |point| point.t_ms);
    format_row(&format!("  {t_ms} ms"), &values, &format!("{} to {}", percent(low), percent(high)))
}

/// Returns a row for each percentile of one predicted duration, such as the read latency.
///
/// `select_quantiles` picks two lists from a prediction:
///
/// - The known quantiles. Each has a probability, such as 0.999, in its field `quantile`, and a value in milliseconds.
/// - The probabilities whose values are unknown, because the latency file has too little data. These are shown as `?`.
fn percentile_rows(
    name: &str,
    assumptions: &[AssumptionResults],
    select_quantiles: fn(&latencies::ModelPrediction) -> (&[Quantile], &[f64]),
) -> Vec<String> {
    let Some((known, unknown)) =
        assumptions.first().map(|assumption| select_quantiles(&assumption.prediction))
    else {
        return Vec::new();
    };
    let mut probabilities: Vec<f64> =
        known.iter().map(|quantile| quantile.quantile).chain(unknown.iter().copied()).collect();
    probabilities.sort_by(f64::total_cmp);
    let row = |probability: f64| {
        let find_quantile = |assumption: &AssumptionResults| {
            select_quantiles(&assumption.prediction)
                .0
                .iter()
                .find(|quantile| quantile.quantile.total_cmp(&probability).is_eq())
                .copied()
        };
        let quantile_per_assumption: Vec<Option<Quantile>> =
            assumptions.iter().map(find_quantile).collect();
        let values: Vec<String> = quantile_per_assumption
            .iter()
            .map(|quantile| {
                quantile.map_or("?".to_owned(), |quantile| format_ms(quantile.value_ms))
            })
            .collect();
        // The range is known only if the quantile is known under every assumption.
        let range = quantile_per_assumption.into_iter().collect::<Option<Vec<Quantile>>>().map_or(
            "not measured".to_owned(),
            |quantiles| {
                let low_ms =
                    quantiles.iter().map(|quantile| quantile.low_ms).fold(f64::INFINITY, f64::min);
                let high_ms = quantiles
                    .iter()
                    .try_fold(0.0, |max_ms, quantile| Some(quantile.high_ms?.max(max_ms)));
                format!("{} to {}", format_ms(low_ms), high_ms.map_or("?".to_owned(), format_ms))
            },
        );
        format_row(
            &format!("  {name}, p{}", (probability * 1_000.0).round() / 10.0),
            &values,
            &range,
        )
    };
    probabilities.into_iter().map(row).collect()
}

fn k_staleness_row(staleness: &KStaleness) -> String {
    let chance = format!("{:.3}%", staleness.within * 100.0);
    let noun = if staleness.k == 1 { "version" } else { "versions" };
    format!("{:<30}{chance:>10}", format!("  within the last {} {noun}", staleness.k))
}
