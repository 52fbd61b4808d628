//! `ringside quorum`: shows what a choice of N, R and W guarantees.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result, anyhow, bail};
use clap::Args;
use ringside_lab::format::{Reason, count, percent};
use ringside_lab::guarantees::{QuorumFacts, Tolerance, p_stale_at_once, read_guarantee};
use ringside_lab::model_checking::ModelSetup;
use ringside_lab::pbs::Wars;
use ringside_lab::{Lab, Level, MAX_NODES, Placement, Scenario, Settings};
use ringside_planning::latencies::{Coordinators, Model, ModelNames};
use serde::Serialize;

use crate::changes::apply_settings;
use crate::cluster::{self, Cluster};
use crate::latency::{self, LatencyArguments, LatencyOptions};
use crate::model_checking::{self, ModelCheckOptions};
use crate::output::{print_json, print_scenario_link};
use crate::terminal::{print_wrapped, warn};
use crate::{values, warnings};

/// The number of trials used to estimate the chance of a stale read with `--latency`.
const TRIALS: u32 = 200_000;

#[derive(Args, Debug)]
pub(crate) struct QuorumArguments {
    /// N, the number of replicas of each key
    #[arg(short, long, default_value_t = 3, value_parser = values::replicas, allow_negative_numbers = true)]
    n: u16,

    /// R, the number of answers that a read waits for
    #[arg(short, long, default_value_t = 2, value_parser = values::replicas, allow_negative_numbers = true)]
    r: u16,

    /// W, the number of acknowledgements that a write waits for
    #[arg(short, long, default_value_t = 2, value_parser = values::replicas, allow_negative_numbers = true)]
    w: u16,

    // The options for latencies are declared here, and not flattened from `LatencyArguments`, because `--latency` is
    // optional for this command.
    /// Also predict stale reads with these latencies; see `ringside predict`
    #[arg(long, value_name = "PRESET|FILE")]
    latency: Vec<String>,

    #[command(flatten)]
    latency_options: LatencyOptions,

    #[command(flatten)]
    cluster: Cluster,

    /// Set a field for model checking, such as store.read_repair=blocking; can be repeated
    #[arg(long = "set", value_name = "FIELD=VALUE")]
    #[expect(clippy::doc_markdown, reason = "the text of --help")]
    settings: Vec<String>,

    /// Print one JSON object instead of text
    #[arg(long)]
    json: bool,

    /// Print only a link that opens a run with this choice in the app
    #[arg(long, conflicts_with = "json")]
    link: bool,

    #[command(flatten)]
    model_check: ModelCheckOptions,
}

/// The facts about a choice of N, R and W, as JSON. Some fields keep older names in the JSON, for compatibility.
#[derive(Serialize)]
struct QuorumSummary {
    #[serde(flatten)]
    facts: QuorumFacts,
    /// The chance that a read right after the write is stale, with the delays of `--latency`. Measured round trips can
    /// be split into one-way delays in several ways, and each way gives its own chance. This is the highest chance.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(rename = "p_stale")]
    max_p_stale: Option<f64>,
    /// Like `max_p_stale`, but the lowest chance. `None` unless the round trips are split in at least two ways.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(rename = "p_stale_least")]
    min_p_stale: Option<f64>,
    #[serde(flatten)]
    model_names: Option<ModelNames>,
    /// The result of model checking for each anomaly, by the anomaly's ID. `None` if model checking does not support
    /// this configuration.
    #[serde(rename = "orders")]
    model_check: Option<BTreeMap<&'static str, model_checking::ModelCheckSummary>>,
    /// The reason why model checking does not support this configuration.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(rename = "orders_reason")]
    model_check_refusal: Option<String>,
}

/// Prints the guarantees and the fault tolerance of a choice of N, R and W.
pub(crate) fn quorum(arguments: &QuorumArguments) -> Result<()> {
    let n = arguments.n;
    let r = arguments.r;
    let w = arguments.w;
    let facts = QuorumFacts::new(n, r, w).map_err(|error| anyhow!("--{error}"))?;
    arguments.cluster.check(n)?;
    if arguments.link {
        let base = facts.scenario()?;
        let scenario = with_settings(&base, &arguments.settings)?;
        warnings::about_ineffective_settings(&scenario, &arguments.settings)
            .iter()
            .for_each(|warning| warn(warning));
        return print_scenario_link(scenario);
    }
    let lab = Lab::open(scenario_for_model_checking(&facts, arguments)?).context("--set")?;
    let facts = facts.with_levels_of(&lab);
    let staleness = predict_staleness(&facts, arguments)?;
    // Model checking answers one question for each kind of anomaly: can the anomaly occur?
    let model_check_answers = ModelSetup::of_run(&lab)
        .and_then(|setup| setup.with_faults(arguments.model_check.faults()))
        .map(|setup| arguments.model_check.check_all_questions(&setup));
    if arguments.json {
        let model_check = model_check_answers.as_deref().ok().map(model_checking::summaries);
        let model_check_refusal = model_check_answers.err().map(|reason| reason.to_string());
        return print_json(&QuorumSummary {
            facts,
            max_p_stale: staleness.map(|staleness| staleness.max),
            min_p_stale: staleness.and_then(|staleness| staleness.min),
            model_names: staleness.map(|staleness| staleness.coordinators.for_replicas(n).into()),
            model_check,
            model_check_refusal,
        });
    }
    let mut lines = fact_lines(&facts, read_guarantee(&lab).is_sloppy);
    lines.extend(staleness.map(|staleness| staleness.describe(n)));
    lines.extend(lab.cluster().placement().into_iter().flat_map(level_lines));
    lines.push(String::new());
    match model_check_answers {
        Ok(model_check_answers) => {
            lines.push("Model checking of every interleaving of the messages:".to_owned());
            lines.extend(model_checking::answer_lines(&model_check_answers));
        }
        Err(reason) => lines.push(format!("Not decided. {reason}")),
    }
    print_wrapped(&lines.join("\n"))
}

/// Returns a row for each consistency level.
fn level_lines(placement: &Placement) -> Vec<String> {
    let mut lines = vec![String::new(), "Replicas that may fail at each level:".to_owned()];
    lines.extend(Level::ALL.map(|level| {
        format!("{:<28} {}", level.name(), Tolerance::of_level(level, &placement.replicas))
    }));
    lines
}

/// Returns the lines that say whether the quorums overlap, and how many replicas may be down while reads and writes
/// still succeed.
fn fact_lines(facts: &QuorumFacts, is_sloppy: bool) -> Vec<String> {
    let QuorumFacts {
        n,
        r,
        w,
        overlap,
        max_down_for_reads,
        max_down_for_writes,
        p_miss,
        writes_overlap,
        ..
    } = *facts;
    // `overlap` can be negative. The conversion then fails, and the last arm applies.
    let overlap_text = match u32::try_from(overlap) {
        Ok(1..) if is_sloppy => {
            "not always: during a partition, fallbacks answer for replicas".to_owned()
        }
        Ok(overlap @ 1..) => format!("always: they share at least {}", count(overlap, "replica")),
        _ => "not always: they may have no replica in common".to_owned(),
    };
    vec![
        format!(
            "N = {n}, R = {r}, W = {w}: R + W - N = {}",
            i32::from(r) + i32::from(w) - i32::from(n)
        ),
        String::new(),
        format!("reads overlap writes         {overlap_text}"),
        format!(
            "two writes overlap           {}",
            if writes_overlap && !is_sloppy { "always" } else { "not always" }
        ),
        format!("reads tolerate               {} down", count(max_down_for_reads, "replica")),
        format!("writes tolerate              {} down", count(max_down_for_writes, "replica")),
        format!(
            "chance to miss the write     {} if both choose replicas at random",
            percent(p_miss)
        ),
    ]
}

/// Returns a copy of a scenario with the changes of `--set` applied.
fn with_settings(base: &Scenario, settings: &[String]) -> Result<Scenario> {
    let mut json = serde_json::to_value(base)?;
    apply_settings(&mut json, settings)?;
    let scenario = Scenario::from_value(json).context("--set")?;
    // `--set` must not change N, R or W, because the rest of the output uses the values of `-n`, `-r` and `-w`.
    let quorum = scenario.cluster.quorum_in_force().context("--set")?;
    if [quorum.n(), quorum.r(), quorum.w()] != [base.cluster.n, base.cluster.r, base.cluster.w] {
        bail!(
            "--set: give N, R and W with -n, -r and -w; these settings need -n {} -r {} -w {}",
            quorum.n(),
            quorum.r(),
            quorum.w()
        );
    }
    Ok(scenario)
}

/// Returns the scenario to model check. It has the given N, R and W, and the store's default settings with the changes
/// of `--set` applied. Also prints a warning for each setting that has no effect on model checking.
fn scenario_for_model_checking(
    facts: &QuorumFacts,
    arguments: &QuorumArguments,
) -> Result<Scenario> {
    // N may exceed `MAX_NODES`, which would make the scenario invalid, so N, R and W are clamped. This does not
    // change the result: model checking supports far fewer replicas, so it refuses the clamped N too.
    let n = facts.n.min(MAX_NODES);
    let clamped_facts = QuorumFacts { n, r: facts.r.min(n), w: facts.w.min(n), ..*facts };
    let mut base = clamped_facts.scenario()?;
    base.store = Settings::default();
    // Unless `--nodes` is given, use at least 2N nodes, which leaves a possible fallback for every replica.
    let default_node_count = base.cluster.nodes.max(2 * n);
    base.cluster.nodes = arguments.cluster.nodes.unwrap_or(default_node_count).min(MAX_NODES);
    let scenario = with_settings(&base, &arguments.settings)?;
    warnings::about_model_checking(&scenario, &arguments.settings)
        .iter()
        .for_each(|warning| warn(warning));
    Ok(scenario)
}

/// The predicted chance that a read right after the write is stale. There is one latency model, and so one chance, for
/// each way to split the measured round trips into one-way delays.
#[derive(Clone, Copy)]
struct Staleness {
    max: f64,
    /// `None` if there is only one latency model.
    min: Option<f64>,
    coordinators: Coordinators,
}

impl Staleness {
    fn describe(self, n: u16) -> String {
        let range_start = self.min.map_or_default(|min| format!("{} to ", percent(min)));
        let coordinators = if self.coordinators == Coordinators::Unknown {
            "the worse of --coordinator apart and replica".to_owned()
        } else {
            cluster::describe(self.coordinators, n)
        };
        format!(
            "stale right after the write  {range_start}{} with these delays\n\
             coordinators                 {coordinators}",
            percent(self.max)
        )
    }
}

/// Predicts stale reads with the delays of `--latency`, or returns `None` without that option.
fn predict_staleness(
    facts: &QuorumFacts,
    arguments: &QuorumArguments,
) -> Result<Option<Staleness>> {
    let QuorumArguments { latency, latency_options, .. } = arguments;
    if latency.is_empty() {
        let coordinator = arguments.cluster.has_coordinator().then_some("--coordinator");
        for option in latency_options.given_flags().into_iter().chain(coordinator) {
            warn(&format!("{option} has no effect without --latency"));
        }
        return Ok(None);
    }
    let latency_arguments =
        LatencyArguments { latency: latency.clone(), options: latency_options.clone() };
    let chosen_latencies = latency::read(&latency_arguments)?;
    chosen_latencies.print_notes();
    let coordinators = arguments.cluster.coordinators(chosen_latencies.models.coordinators);
    let p_stale_of = |model: Model| {
        // `Wars` predicts staleness with PBS, from four one-way delays: those of a write, its acknowledgement, a read
        // and its answer.
        let wars =
            Wars::new(facts.n, facts.r, facts.w, chosen_latencies.models.reads_to, model.legs)
                .map_err(|error| {
                    anyhow!("--latency {}: {}", chosen_latencies.name, error.reason())
                })?;
        let wars = coordinators.apply(wars);
        // PBS knows only the sizes of the quorums, but levels can overlap with smaller ones.
        Ok(if facts.overlap > 0 { 0.0 } else { p_stale_at_once(wars, TRIALS) })
    };
    let chances: Vec<f64> =
        chosen_latencies.models.all.iter().cloned().map(p_stale_of).collect::<Result<_>>()?;
    let min = chances.iter().copied().reduce(f64::min).filter(|_| chances.len() > 1);
    Ok(chances.into_iter().reduce(f64::max).map(|max| Staleness { max, min, coordinators }))
}
