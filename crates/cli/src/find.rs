//! `ringside find`: searches for a run that meets a condition, such as a stale read. By default it simulates the
//! scenario with one seed after another. With `--orders` it uses model checking to try every interleaving of the
//! messages.

use std::num::NonZero;
use std::process::ExitCode;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc;
use std::thread;

use anyhow::{Context as _, Result, bail, ensure};
use clap::Args;
use indicatif::{ProgressBar, ProgressStyle};
use ringside_lab::format::client_text;
use ringside_lab::model_checking::{Faults, Inquiry, ModelCheckResult, Question as Anomaly};
use ringside_lab::story::Trigger;
use ringside_lab::{Duration, Instant, Lab, Scenario, ScenarioError};
use ringside_teaching::find::{Found, Query, SearchStatus, parse, scenario_of};
use serde::Serialize;

use crate::changes::Changes;
use crate::model_checking::{ModelCheckOptions, ModelCheckSummary, scope_lines};
use crate::output::{explain_link, print_json};
use crate::source::Source;
use crate::stop::{STOPPED, Stop};
use crate::terminal::{note, print_wrapped, warn};
use crate::values;

/// The exit status if no run meets the condition.
const EXIT_NOT_FOUND: u8 = 1;

/// The exit status if model checking cannot decide.
const EXIT_UNDECIDED: u8 = 3;

/// A run is simulated in slices of this many journal entries (simulated events). After each slice, the search checks
/// whether it should stop.
const ENTRIES_PER_SLICE: u64 = 20_000;

/// The maximum number of slices that `simulation_shows_anomaly` simulates.
const MAX_SIMULATED_SLICES: u32 = 250;

#[derive(Args, Debug)]
pub(crate) struct Find {
    /// A built-in scenario, a scenario file, or a link; - for stdin
    scenario: String,

    /// A condition with optional filters, such as `stale-read key=cart`, or as JSON in the format of stories
    #[arg(required = true, num_args = 1..)]
    condition: Vec<String>,

    /// The number of consecutive seeds to try
    #[arg(long, default_value_t = ringside_teaching::find::DEFAULT_SEED_COUNT, allow_negative_numbers = true)]
    #[arg(value_parser = values::count)]
    seeds: u32,

    /// The first seed [default: the scenario's]
    #[arg(
        long = "seed",
        value_name = "SEED",
        value_parser = values::seed,
        allow_negative_numbers = true
    )]
    first_seed: Option<u64>,

    /// Give up on a seed after this much virtual time, such as 60s [default: the scenario's duration]
    #[arg(long, value_name = "TIME", value_parser = values::until, allow_hyphen_values = true)]
    until: Option<Duration>,

    /// The number of parallel runs [default: one per core]
    #[arg(
        short = 'j',
        long = "jobs",
        value_name = "N",
        value_parser = values::jobs,
        allow_negative_numbers = true
    )]
    threads: Option<NonZero<usize>>,

    #[command(flatten)]
    changes: Changes,

    /// Print one JSON object instead of text
    #[arg(long)]
    json: bool,

    /// Try every message interleaving of up to three scheduled requests, instead of random seeds
    #[arg(long = "orders", conflicts_with_all = ["seeds", "first_seed", "until", "threads"], help_heading = "Model checking")]
    model_check: bool,

    #[command(flatten)]
    options: ModelCheckOptions,
}

/// The result of a search, as JSON. `searched_count` keeps its older name in the JSON, for compatibility.
#[derive(Serialize)]
struct SearchSummary {
    /// A description of the condition.
    condition: String,
    /// The number of seeds that were searched. If a seed met the condition, the count ends with that seed.
    #[serde(rename = "searched")]
    searched_count: u64,
    found: Option<FoundRun>,
}

/// The run that was found, as JSON.
#[derive(Serialize)]
struct FoundRun {
    seed: u64,
    /// The virtual time at which the condition is met.
    at_ms: f64,
    /// A description of the event that meets the condition.
    caption: String,
    key: Option<String>,
    link: String,
}

/// Searches the seeds of a scenario for the first run that meets a condition, and prints it.
pub(crate) fn find(arguments: &Find) -> Result<ExitCode> {
    let source = Source::read(&arguments.scenario, &arguments.changes)?;
    let condition = parse(&arguments.condition)?;
    let scenario = read_scenario(&source)?;
    if arguments.model_check {
        return find_by_model_checking(arguments, scenario, &condition);
    }
    if arguments.options.faults() != Faults::default() {
        bail!("--losses, --duplicates, --crashes and --timeouts need --orders");
    }
    if arguments.options.has_custom_state_limit() {
        warn("--states has no effect without --orders");
    }
    let query = Query::new(&scenario, condition, arguments.until);
    let query = query.map_err(|error| source.locate_error(&error))?;
    let first_seed = arguments.first_seed.unwrap_or(scenario.seed);
    let threads = arguments.threads.or_else(|| thread::available_parallelism().ok());
    let threads = threads.unwrap_or(NonZero::<usize>::MIN);
    let stop = Stop::on_signals()?;
    let seed_count = u64::from(arguments.seeds);
    let result = search(&query, first_seed, seed_count, threads, &stop);
    let condition_text = query.condition().describe();
    let (found, searched_count) = match result.map_err(|error| source.locate_error(&error))? {
        SearchResult::Found(found) => {
            // Seeds wrap around after `u64::MAX`.
            let searched_count = found.seed.wrapping_sub(first_seed) + 1;
            (Some(found), searched_count)
        }
        SearchResult::NotFound => (None, seed_count),
        SearchResult::Stopped(searched_count) => {
            let progress = format!("{searched_count} of {} searched", seeds_with_verb(seed_count));
            note(&format!("interrupted: {progress}, and none had a run in which {condition_text}"));
            return Ok(ExitCode::from(STOPPED));
        }
    };
    let is_found = found.is_some();
    if arguments.json {
        let summary = SearchSummary {
            condition: condition_text,
            searched_count,
            found: found.map(FoundRun::from),
        };
        print_json(&summary)?;
    } else if let Some(found) = found {
        let Found { seed, at, caption, .. } = &found;
        print_wrapped(&format!("seed {seed}, at {at}: {caption}\n{}", found.url_fragment()))?;
        explain_link();
    } else {
        note(&format!(
            "found no run in which {condition_text}: {} searched",
            seeds_with_verb(searched_count)
        ));
    }
    Ok(if is_found { ExitCode::SUCCESS } else { ExitCode::from(EXIT_NOT_FOUND) })
}

/// Returns `1 seed was` or `3 seeds were`.
fn seeds_with_verb(seed_count: u64) -> String {
    match seed_count {
        1 => "1 seed was".to_owned(),
        _ => format!("{seed_count} seeds were"),
    }
}

/// Returns the anomaly for which model checking searches, or says why it cannot search for this condition.
fn anomaly_to_check(condition: &Trigger) -> Result<Anomaly> {
    ensure!(
        !matches!(condition, Trigger::Overwritten(_)),
        "--orders: model checking cannot search for a lost update (lost-update or overwritten). For a write that is \
         acknowledged and then gone, use lost-write"
    );
    Anomaly::from_condition(condition).context(
        "--orders: the condition must be stale-read, backward-read, missed-write, conflict or \
         lost-write, without a filter",
    )
}

/// Uses model checking to search every message interleaving of the scenario's scheduled requests for `condition`, and
/// prints the result. `Trigger` is the type of a search condition.
fn find_by_model_checking(
    arguments: &Find,
    scenario: Scenario,
    condition: &Trigger,
) -> Result<ExitCode> {
    let anomaly = anomaly_to_check(condition)?;
    let mut lab = Lab::open(scenario)?;
    let options = &arguments.options;
    // An `Inquiry` is the search for one anomaly. Its `script` lists the operations whose messages are interleaved.
    let (checked_operations, result) =
        match Inquiry::of_scenario(&lab, anomaly, options.faults(), options.limits()) {
            Ok(inquiry) => {
                let script = inquiry.script();
                let operations: Vec<String> =
                    script.operation_kinds().map(|kind| kind.to_string()).collect();
                (
                    format!("{} on {}", operations.join(", "), client_text(script.key())),
                    inquiry.finish(),
                )
            }
            Err(error) => (String::new(), ModelCheckResult::Unsupported(error.to_string())),
        };
    // Model checking leaves out parts of the scenario, so it can miss an anomaly that an ordinary simulation shows.
    // "Never" would then be misleading, so report that model checking cannot answer.
    let result = match result {
        ModelCheckResult::Never { scope, .. } if simulation_shows_anomaly(&mut lab, anomaly) => {
            ModelCheckResult::Unsupported(format!(
                "No interleaving of {checked_operations} shows it, but the scenario’s own run does. Model checking left out: {}.",
                scope.omissions.join("; ")
            ))
        }
        other => other,
    };
    match &result {
        _ if arguments.json => {
            let summary = ModelCheckSummary::from(&result);
            print_json(
                &serde_json::json!({ "condition": condition.describe(), "operations": checked_operations, "orders": summary }),
            )?;
        }
        ModelCheckResult::Unsupported(_) => note(&result.describe()),
        ModelCheckResult::Possible { run, .. } => {
            let step_descriptions = run.steps.iter().map(|(_, description)| description);
            let steps: Vec<&str> =
                run.start_description.iter().chain(step_descriptions).map(String::as_str).collect();
            print_wrapped(&format!(
                "{}\n{}.\n{}",
                steps.join("\n"),
                anomaly.describe(),
                run.url_fragment()
            ))?;
            explain_link();
        }
        ModelCheckResult::Never { scope, .. } => {
            note(&format!(
                "there is no interleaving of {checked_operations} in which {}. {}\nThis holds only within this scope:\n{}",
                condition.describe(),
                result.describe(),
                scope_lines(scope, |_| true).join("\n")
            ));
        }
        ModelCheckResult::Undecided { state_count, .. } => {
            let suggestion = if *state_count >= options.limits().states {
                "To check more states, raise --states."
            } else {
                "More states would need too much memory."
            };
            note(&format!("{} {suggestion}", result.describe()));
        }
    }
    Ok(ExitCode::from(
        result
            .is_possible()
            .map_or(EXIT_UNDECIDED, |is_possible| if is_possible { 0 } else { EXIT_NOT_FOUND }),
    ))
}

/// Simulates the scenario in the ordinary way, with its own seed, and returns whether `anomaly` occurs.
/// The simulation stops after [`MAX_SIMULATED_SLICES`], so only the beginning of a very long run is examined.
fn simulation_shows_anomaly(lab: &mut Lab, anomaly: Anomaly) -> bool {
    let end = Instant::ZERO + lab.scenario().duration;
    for _ in 0..MAX_SIMULATED_SLICES {
        // `advance_with` returns true when the run has reached `end`.
        if lab.advance_with(end, ENTRIES_PER_SLICE, &mut |_| {}) || anomaly.is_shown_by(lab) {
            break;
        }
    }
    anomaly.is_shown_by(lab)
}

impl From<Found> for FoundRun {
    fn from(found: Found) -> Self {
        let link = found.url_fragment();
        let Found { seed, at, caption, key, .. } = found;
        Self { seed, at_ms: at.as_ms(), caption, key, link }
    }
}

/// Returns the scenario that the command line names. If the source is a link, it also holds the commands that a user
/// gave in the app. These commands become scheduled events of the returned scenario.
fn read_scenario(source: &Source) -> Result<Scenario> {
    let Some((mut lab, link_time)) = source.open_link()? else {
        return source.validated_scenario();
    };
    lab.advance_to(link_time);
    Ok(scenario_of(&lab))
}

/// The outcome of a search through seeds.
enum SearchResult {
    /// A run meets the condition. If several seeds have such a run, this is the run of the first of these seeds.
    Found(Found),
    /// No run meets the condition.
    NotFound,
    /// The search was interrupted after this many seeds.
    Stopped(u64),
}

/// Searches consecutive seeds on several threads. The result does not depend on the number of threads, because a seed
/// is abandoned only if an earlier seed has already met the condition or returned an error.
fn search(
    query: &Query,
    first_seed: u64,
    seed_count: u64,
    threads: NonZero<usize>,
    stop: &Stop,
) -> Result<SearchResult, ScenarioError> {
    // A seed is identified by its offset from `first_seed`. `cutoff_offset` is the lowest offset so far whose run has
    // met the condition or returned an error. Seeds from that offset on need no search.
    let next_offset = AtomicU64::new(0);
    let cutoff_offset = AtomicU64::new(seed_count);
    // Returns `Ok(None)` if the seed is abandoned, because of an interrupt or because `cutoff_offset` has dropped.
    let search_seed = |offset: u64| -> Result<Option<SearchStatus>, ScenarioError> {
        let mut run = query.begin(first_seed.wrapping_add(offset))?;
        while !stop.is_requested() && offset < cutoff_offset.load(Ordering::Relaxed) {
            match query.advance(&mut run, ENTRIES_PER_SLICE)? {
                SearchStatus::Searching => {}
                result => return Ok(Some(result)),
            }
        }
        Ok(None)
    };
    let run_worker = |sender: &mpsc::Sender<(u64, Result<SearchStatus, ScenarioError>)>| {
        loop {
            let offset = next_offset.fetch_add(1, Ordering::Relaxed);
            if offset >= cutoff_offset.load(Ordering::Relaxed) || stop.is_requested() {
                return;
            }
            let Some(result) = search_seed(offset).transpose() else { continue };
            if matches!(result, Ok(SearchStatus::Found(_)) | Err(_)) {
                cutoff_offset.fetch_min(offset, Ordering::Relaxed);
            }
            // The receiver is gone only if the program is ending.
            if sender.send((offset, result)).is_err() {
                return;
            }
        }
    };
    let bar = progress_bar(seed_count);
    // A hit is a run that has met the condition or returned an error. `first_hit` holds the offset and the result of
    // the hit with the lowest offset.
    let mut first_hit = None;
    let mut offsets_without_hit = Vec::new();
    thread::scope(|scope| {
        let (sender, receiver) = mpsc::channel();
        for _ in 0..threads.get().min(usize::try_from(seed_count).unwrap_or(usize::MAX)) {
            let run_worker = &run_worker;
            let sender = sender.clone();
            scope.spawn(move || run_worker(&sender));
        }
        drop(sender);
        for (offset, result) in receiver {
            match result {
                Ok(SearchStatus::NotFound | SearchStatus::Searching) => {
                    offsets_without_hit.push(offset);
                }
                other if first_hit.as_ref().is_none_or(|(hit_offset, _)| offset < *hit_offset) => {
                    first_hit = Some((offset, other));
                }
                _ => {}
            }
            bar.inc(1);
        }
    });
    bar.finish_and_clear();
    let end_offset = first_hit.as_ref().map_or(seed_count, |(offset, _)| *offset);
    let searched_count =
        offsets_without_hit.iter().filter(|offset| **offset < end_offset).count() as u64;
    match first_hit {
        // Some seed before `end_offset` was not searched to its end, so the search was interrupted. A hit does not
        // count in that case, because the unfinished seed might have been an earlier hit.
        _ if searched_count < end_offset => Ok(SearchResult::Stopped(searched_count)),
        Some((_, Ok(SearchStatus::Found(found)))) => Ok(SearchResult::Found(found)),
        Some((_, Err(error))) => Err(error),
        _ => Ok(SearchResult::NotFound),
    }
}

/// Creates a progress bar on stderr. The bar is visible only on a terminal.
fn progress_bar(seed_count: u64) -> ProgressBar {
    let bar = ProgressBar::new(seed_count);
    match ProgressStyle::with_template("{bar:40} {pos} of {len} seeds  {eta} left") {
        Ok(style) => bar.with_style(style),
        Err(_) => bar,
    }
}
