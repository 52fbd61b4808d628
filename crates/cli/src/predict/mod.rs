//! `ringside predict`: predicts staleness and latency from message delays, by Monte Carlo trials.
//!
//! The trials use the WARS model of PBS ([`Wars`]), which needs the one-way delays of four message legs: the write, its
//! acknowledgement, the read and its answer. Most latency files measure round trips, which can be split into legs in
//! several ways. Each way is called an assumption (a "splitting" in the JSON), and gets its own prediction.

mod table;

use std::num::NonZero;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::mpsc;
use std::thread;

use anyhow::{Result, anyhow};
use indicatif::{ProgressBar, ProgressStyle};
use ringside_lab::format::Reason;
use ringside_lab::pbs;
use ringside_lab::pbs::{CONFIDENCE, Delay, Legs, Prediction, Wars, WarsError};
use ringside_planning::latencies::{self, Coordinators, Model, ModelNames};
use serde::Serialize;

use crate::arguments::Predict;
use crate::centres::Centres;
use crate::latency;
use crate::output::print_json;
use crate::terminal::print_wrapped;
use crate::trials::Trials;

/// The minimum number of trials in a batch. A thread takes one batch at a time.
const MIN_BATCH_SIZE: u32 = 20_000;
/// The approximate maximum number of batches that the trials are split into.
const MAX_BATCHES: u32 = 1_000;
/// A progress bar is shown for this many trials or more.
const MIN_TRIALS_FOR_PROGRESS_BAR: u32 = 2_000_000;

/// The JSON object of a prediction.
#[derive(Serialize)]
struct PredictionSummary<'a> {
    /// The name of the latency preset or files.
    #[serde(rename = "latency")]
    latency_name: &'a str,
    n: u16,
    /// The size of the read quorum, or `None` if reads use a consistency level instead.
    #[serde(skip_serializing_if = "Option::is_none")]
    r: Option<u16>,
    /// The size of the write quorum, or `None` if writes use a consistency level instead.
    #[serde(skip_serializing_if = "Option::is_none")]
    w: Option<u16>,
    /// The options for data centres and consistency levels.
    #[serde(flatten)]
    centres: &'a Centres,
    /// Whether a read is sent to all replicas or only to a quorum.
    reads_to: pbs::ReadsTo,
    #[serde(skip)]
    coordinators: Coordinators,
    /// The coordinators behind the latencies.
    coordinator: pbs::Coordinator,
    #[serde(flatten)]
    model_names: ModelNames,
    /// Whether a read uses the same coordinator as the write before it. `None` without `--nodes`.
    #[serde(skip_serializing_if = "Option::is_none")]
    through: Option<pbs::Through>,
    seed: u64,
    /// The confidence level of the reported intervals, from 0 to 1.
    confidence: f64,
    #[serde(flatten)]
    results: Results,
}

/// The results of a prediction, with one entry for each assumption.
#[derive(Serialize)]
#[serde(untagged)]
enum Results {
    One(Box<AssumptionResults>),
    Several {
        #[serde(rename = "splittings")]
        assumptions: Vec<AssumptionResults>,
    },
}

/// The results under one assumption.
#[derive(Serialize)]
struct AssumptionResults {
    /// The assumption about how round trips split into one-way legs, or an empty string if none was needed.
    #[serde(skip_serializing_if = "String::is_empty")]
    #[serde(rename = "splitting")]
    description: String,
    /// The mean delay of each leg, as text.
    #[serde(skip)]
    mean_delays: String,
    #[serde(flatten)]
    prediction: latencies::ModelPrediction,
}

impl Results {
    fn all(&self) -> &[AssumptionResults] {
        match self {
            Self::One(results) => std::slice::from_ref(results),
            Self::Several { assumptions } => assumptions,
        }
    }
}

/// Predicts how stale reads will be and prints the prediction.
pub(crate) fn predict(arguments: &Predict) -> Result<()> {
    let chosen_latencies = latency::read(&arguments.latency)?;
    chosen_latencies.print_notes();
    let latency_name = chosen_latencies.name.as_str();
    let reads_to = chosen_latencies.models.reads_to;
    let r = arguments.r;
    let w = arguments.w;
    let seed = arguments.seed;
    let centres = &arguments.centres;
    // If `--centres` is given, N is the total number of replicas in all data centres.
    let n = centres.n(arguments.n);
    let coordinators =
        centres.resize(arguments.cluster.coordinators(chosen_latencies.models.coordinators));
    let thread_count = thread::available_parallelism().unwrap_or(NonZero::<usize>::MIN);
    let run_prediction = |legs: Legs, times_ms: &[f64]| {
        let wars = Wars::new(n, r, w, reads_to, centres.place_replicas(legs))
            .map_err(|error| model_error(&error, arguments, latency_name))?;
        arguments.cluster.check(n)?;
        let wars = coordinators.apply(centres.apply(wars));
        let prediction = Prediction::new(wars, times_ms, seed)
            .map_err(|error| anyhow!("--t: {}", error.reason()))?;
        run_trials(prediction, arguments.trials, thread_count)
    };
    let models = &chosen_latencies.models.all;
    let to_assumption_results = |(model, prediction): (&Model, _)| AssumptionResults {
        description: model.assumption.clone(),
        mean_delays: describe_mean_delays(&model.legs),
        prediction,
    };
    let predictions = latencies::predict(models, &arguments.t, run_prediction)?;
    let mut assumptions: Vec<AssumptionResults> =
        models.iter().zip(predictions).map(to_assumption_results).collect();
    let results = match assumptions.len() {
        1 => Results::One(Box::new(assumptions.remove(0))),
        _ => Results::Several { assumptions },
    };
    let confidence = CONFIDENCE;
    let r = centres.read_level.is_none().then_some(r);
    let w = centres.write_level.is_none().then_some(w);
    let coordinator = match coordinators.for_replicas(n) {
        pbs::Coordinator::Unknown => pbs::Coordinator::Apart,
        known => known,
    };
    let through = match coordinators {
        Coordinators::Cluster { through, .. } => Some(through),
        _ => None,
    };
    let summary = PredictionSummary {
        latency_name,
        n,
        r,
        w,
        centres,
        reads_to,
        coordinators,
        coordinator,
        model_names: coordinators.for_replicas(n).into(),
        through,
        seed,
        confidence,
        results,
    };
    if arguments.json {
        print_json(&summary)
    } else {
        print_wrapped(&table::format_table(&summary))
    }
}

/// Builds the error for an invalid WARS model, and names the option at fault. `latency_name` is the name of the
/// latency preset or files.
fn model_error(error: &WarsError, arguments: &Predict, latency_name: &str) -> anyhow::Error {
    let reason = error.reason();
    let is_n_from_centres = arguments.centres.n(arguments.n) != arguments.n;
    match error {
        WarsError::Size { field: 'n', .. } if is_n_from_centres => anyhow!("--centres: {reason}"),
        // `reason` starts with the name of the invalid field (`n`, `r` or `w`). With `--` in front, that name reads as
        // the command-line option.
        WarsError::Size { .. } => anyhow!("--{reason}"),
        WarsError::Leg { .. } | WarsError::Layout { .. } => {
            anyhow!("--latency {latency_name}: {reason}")
        }
    }
}

/// Returns the mean delay of each leg, as text. The legs are the write (`w`), its acknowledgement (`a`), the read (`r`)
/// and its answer (`s`).
fn describe_mean_delays(legs: &Legs) -> String {
    let named_legs = [("w", &legs.w), ("a", &legs.a), ("r", &legs.r), ("s", &legs.s)];
    let describe_mean = |(name, leg): (&str, &Delay)| match leg.mean_ms() {
        mean if mean.is_finite() => format!("{name} {mean:.2}"),
        _ => format!("{name} without a mean"),
    };
    named_legs.map(describe_mean).join(", ")
}

/// Runs `trial_count` trials in batches on several threads. `empty_prediction` must not have run any trials yet. Each
/// thread adds its trials to its own clone of `empty_prediction`, and the clones are merged at the end. The result does
/// not depend on which thread ran which batch.
pub(crate) fn run_trials<T: Trials>(
    empty_prediction: T,
    trial_count: u32,
    thread_count: NonZero<usize>,
) -> Result<T> {
    let batch_size = MIN_BATCH_SIZE.max(trial_count / MAX_BATCHES);
    let batch_count = trial_count.div_ceil(batch_size);
    let next_batch = AtomicU32::new(0);
    let run_worker = |mut prediction: T, progress: &mpsc::Sender<u32>| {
        loop {
            let batch = next_batch.fetch_add(1, Ordering::Relaxed);
            if batch >= batch_count {
                return prediction;
            }
            let start = batch * batch_size;
            let end = start.saturating_add(batch_size).min(trial_count);
            prediction.run(start..end);
            // The receiver is gone only if the program is ending.
            progress.send(end - start).ok();
        }
    };
    thread::scope(|scope| {
        let (sender, receiver) = mpsc::channel();
        let workers: Vec<_> = (0..thread_count.get().min(batch_count as usize))
            .map(|_| {
                let prediction = empty_prediction.clone();
                let sender = sender.clone();
                scope.spawn(move || run_worker(prediction, &sender))
            })
            .collect();
        drop(sender);
        let bar = (trial_count >= MIN_TRIALS_FOR_PROGRESS_BAR).then(|| progress_bar(trial_count));
        receiver.iter().for_each(|count| bar.iter().for_each(|bar| bar.inc(u64::from(count))));
        bar.iter().for_each(ProgressBar::finish_and_clear);
        let mut merged = empty_prediction;
        for worker in workers {
            let prediction = worker.join().map_err(|_| anyhow!("a prediction thread panicked"))?;
            merged.merge(&prediction).map_err(|error| anyhow!(error.reason()))?;
        }
        Ok(merged)
    })
}

fn progress_bar(trial_count: u32) -> ProgressBar {
    let bar = ProgressBar::new(u64::from(trial_count));
    match ProgressStyle::with_template("{bar:40} {percent:>3}%  {human_pos} trials  {eta} left") {
        Ok(style) => bar.with_style(style),
        Err(_) => bar,
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::pbs::Preset;

    use super::*;

    #[test]
    fn the_number_of_threads_does_not_change_the_result() {
        let report = |threads| {
            let wars = Wars::new(3, 1, 2, pbs::ReadsTo::All, Preset::Ymmr.legs());
            let prediction = Prediction::new(wars.expect("possible"), &[0.0, 2.5], 3);
            let threads = NonZero::new(threads).expect("not zero");
            run_trials(prediction.expect("possible"), 70_001, threads).expect("it runs").report()
        };
        let alone = report(1);
        assert_eq!(alone.trials, 70_001);
        assert_eq!(alone, report(2));
        assert_eq!(alone, report(7));
    }
}
