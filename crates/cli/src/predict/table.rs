//! A prediction as a table for people: one column for each assumption, and the range over all of them.

use ringside_lab::pbs::{self, CONFIDENCE, KStaleness, Point, Quantile};
use ringside_planning::latencies;

use super::{AssumptionResults, PredictionSummary};

/// Returns a prediction as a table for people.
pub(super) fn table(summary: &PredictionSummary<'_>) -> String {
    let PredictionSummary { latency, reads_to, coordinator, seed, results, .. } = summary;
    let results = results.all();
    let asked = match reads_to {
        pbs::ReadsTo::All if summary.centres.read_level.is_some() => "all replicas that count",
        pbs::ReadsTo::All => "all replicas",
        pbs::ReadsTo::Quorum if summary.centres.read_level.is_some() => "as many as they need",
        pbs::ReadsTo::Quorum => "R replicas only",
    };
    let coordinators = match (coordinator, summary.through) {
        (pbs::Coordinator::Apart, _) => "not replicas (PBS default)".to_owned(),
        (pbs::Coordinator::Replica, _) => "replicas".to_owned(),
        (pbs::Coordinator::Any { nodes }, through) => {
            let read = match through {
                Some(pbs::Through::Same) => ", and a read uses the same coordinator as the write",
                Some(pbs::Through::Another) => {
                    ", and a read uses a different coordinator than the write"
                }
                Some(pbs::Through::Any) | None => "",
            };
            format!("any of {nodes} nodes{read}")
        }
    };
    let sizes = summary.centres.quorums(summary.n, summary.r, summary.w);
    let trials = results.first().map_or(0, |prediction| prediction.results.report.trials);
    let confidence = CONFIDENCE * 100.0;
    let mut lines = vec![
        format!("{latency}: {sizes}; reads ask {asked}; coordinators are {coordinators}"),
        format!("{trials} trials, seed {seed}; ranges are {confidence}% confidence intervals"),
    ];
    lines.extend(delays(results));
    let names: Vec<String> = (b'a'..).zip(results).map(|(code, _)| letter(code)).collect();
    let (fresh, names) = match names.len() {
        1 => ("a read this long after a write", vec!["is fresh".to_owned()]),
        _ => ("a read is fresh after", names),
    };
    lines.push(format!("\n{}", row(fresh, &names, "range")));
    let times =
        results.first().map_or(0, |prediction| prediction.results.report.p_consistent.len());
    lines.extend((0..times).map(|at| {
        point(
            &results
                .iter()
                .filter_map(|prediction| prediction.results.report.p_consistent.get(at))
                .collect::<Vec<_>>(),
        )
    }));
    let blank = if names.len() == 1 { vec![String::new()] } else { names };
    lines.push(format!("\n{}", row("in milliseconds", &blank, "range")));
    lines.extend(quantiles("reads are fresh after", results, |prediction| {
        (&prediction.report.t_visibility_ms, &prediction.not_measured.t_visibility)
    }));
    lines.extend(quantiles("reads take", results, |prediction| {
        (&prediction.report.read_ms, &prediction.not_measured.read)
    }));
    lines.extend(quantiles("writes take", results, |prediction| {
        (&prediction.report.write_ms, &prediction.not_measured.write)
    }));
    // They depend on N, R and W alone.
    let k_staleness =
        results.first().map_or(&[][..], |prediction| &prediction.results.report.k_staleness);
    if !k_staleness.is_empty() {
        lines.push(format!("\n{:<30}{:>10}", "k-staleness, ignoring latency", "chance"));
    }
    lines.extend(k_staleness.iter().map(versions));
    lines.join("\n")
}

/// Returns lines with the mean delays of the legs, under each assumption.
fn delays(results: &[AssumptionResults]) -> Vec<String> {
    let title = "mean one-way delays in milliseconds";
    match results {
        [AssumptionResults { splitting, mean_delays: means, .. }] if splitting.is_empty() => {
            vec![format!("{title}: {means}")]
        }
        [AssumptionResults { splitting, mean_delays: means, .. }] => {
            vec![format!("{title}, if {splitting}: {means}")]
        }
        several => {
            let line = |(name, prediction): (u8, &AssumptionResults)| {
                format!("  {} {}: {}", letter(name), prediction.splitting, prediction.mean_delays)
            };
            let lines = (b'a'..).zip(several).map(line);
            [format!("{title}, if")].into_iter().chain(lines).collect()
        }
    }
}

/// Returns the name of an assumption: `(a)`.
fn letter(name: u8) -> String {
    format!("({})", char::from(name))
}

/// Returns a row, whose columns keep a space between them however long a time is.
fn row(name: &str, values: &[String], range: &str) -> String {
    let values: Vec<String> = values.iter().map(|value| format!(" {value:>9}")).collect();
    format!("{name:<30}{} {range:>23}", values.concat())
}

/// Formats a time in milliseconds within nine letters.
fn ms(ms: f64) -> String {
    match ms {
        1e9.. => format!("{ms:.2e}"),
        1e5.. => format!("{ms:.0}"),
        _ => format!("{ms:.2}"),
    }
}

fn point(points: &[&Point]) -> String {
    let percent = |share: f64| format!("{:.3}%", share * 100.0);
    let shares = || points.iter().map(|point| point.share);
    let values: Vec<String> = shares().map(|share| percent(share.value)).collect();
    let low = shares().map(|share| share.low).fold(1.0, f64::min);
    let high = shares().map(|share| share.high).fold(0.0, f64::max);
    let t_ms = points.first().map_or(0.0, |point| point.t_ms);
    row(&format!("  {t_ms} ms"), &values, &format!("{} to {}", percent(low), percent(high)))
}

/// Returns a row for each quantile of one time, given those that are known and those that were not measured.
fn quantiles(
    name: &str,
    results: &[AssumptionResults],
    of: fn(&latencies::ModelPrediction) -> (&[Quantile], &[f64]),
) -> Vec<String> {
    let Some((known, unmeasured)) = results.first().map(|prediction| of(&prediction.results))
    else {
        return Vec::new();
    };
    let mut shares: Vec<f64> =
        known.iter().map(|quantile| quantile.quantile).chain(unmeasured.iter().copied()).collect();
    shares.sort_by(f64::total_cmp);
    let line = |share: f64| {
        let find = |prediction: &AssumptionResults| {
            of(&prediction.results)
                .0
                .iter()
                .find(|quantile| quantile.quantile.total_cmp(&share).is_eq())
                .copied()
        };
        let each: Vec<Option<Quantile>> = results.iter().map(find).collect();
        let values: Vec<String> = each
            .iter()
            .map(|quantile| quantile.map_or("?".to_owned(), |quantile| ms(quantile.value_ms)))
            .collect();
        let range = each.into_iter().collect::<Option<Vec<Quantile>>>().map_or(
            "not measured".to_owned(),
            |all| {
                let low_ms =
                    all.iter().map(|quantile| quantile.low_ms).fold(f64::INFINITY, f64::min);
                let high_ms =
                    all.iter().try_fold(0.0, |most, quantile| Some(quantile.high_ms?.max(most)));
                format!("{} to {}", ms(low_ms), high_ms.map_or("?".to_owned(), ms))
            },
        );
        row(&format!("  {name}, p{}", (share * 1_000.0).round() / 10.0), &values, &range)
    };
    shares.into_iter().map(line).collect()
}

fn versions(staleness: &KStaleness) -> String {
    let chance = format!("{:.3}%", staleness.within * 100.0);
    let noun = if staleness.k == 1 { "version" } else { "versions" };
    format!("{:<30}{chance:>10}", format!("  within the last {} {noun}", staleness.k))
}
