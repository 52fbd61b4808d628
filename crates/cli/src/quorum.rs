//! `ringside quorum`.

use clap::Args;
use ringside_lab::pbs::{ReadsTo, Wars};
use ringside_lab::promises::{QuorumFacts, p_stale_at_once};
use ringside_lab::words::{Reason, count, percent};
use serde::Serialize;

use crate::cluster::Cluster;
use crate::latency::{self, LatencyArguments, LatencyOptions};
use crate::output::{print, print_json, print_link};
use crate::problem::Problem;
use crate::values;

/// The number of trials behind the chance with delays.
const TRIALS: u32 = 200_000;

#[derive(Args, Debug)]
pub(crate) struct Quorum {
    /// The number of replicas of a key
    #[arg(long, default_value_t = 3, value_parser = values::replicas, allow_negative_numbers = true)]
    n: u16,

    /// The number of answers that a read waits for
    #[arg(long, default_value_t = 2, value_parser = values::replicas, allow_negative_numbers = true)]
    r: u16,

    /// The number of acknowledgements that a write waits for
    #[arg(long, default_value_t = 2, value_parser = values::replicas, allow_negative_numbers = true)]
    w: u16,

    /// The latencies, as `ringside predict` takes them, for the chance that a read right after the write
    /// is stale
    #[arg(long, value_name = "PRESET|FILE")]
    latency: Vec<String>,

    #[command(flatten)]
    options: LatencyOptions,

    #[command(flatten)]
    cluster: Cluster,

    /// Print one JSON object instead of a text
    #[arg(long)]
    json: bool,

    /// Print only the link that opens, in the page, a run with this choice
    #[arg(long, conflicts_with = "json")]
    link: bool,
}

/// The facts about a choice, as JSON.
#[derive(Serialize)]
struct Summary {
    #[serde(flatten)]
    facts: QuorumFacts,
    /// The chance that a read right after the write is stale, with the delays of `--latency`. If these allow several
    /// assumptions, the greatest chance.
    #[serde(skip_serializing_if = "Option::is_none")]
    p_stale: Option<f64>,
    /// The least chance under any of several assumptions.
    #[serde(skip_serializing_if = "Option::is_none")]
    p_stale_least: Option<f64>,
}

/// Prints what N, R and W buy.
pub(crate) fn quorum(arguments: &Quorum) -> Result<(), Problem> {
    let (n, r, w) = (arguments.n, arguments.r, arguments.w);
    let facts =
        QuorumFacts::new(n, r, w).map_err(|error| format!("--{}: {}", error.path, error.reason))?;
    arguments.cluster.check(n)?;
    if arguments.link {
        return print_link(facts.scenario().map_err(|error| error.to_string())?);
    }
    let chances = p_stale(&facts, arguments)?;
    let p_stale = chances.iter().copied().reduce(f64::max);
    let p_stale_least = chances.iter().copied().reduce(f64::min).filter(|_| chances.len() > 1);
    if arguments.json {
        return print_json(&Summary { facts, p_stale, p_stale_least });
    }
    let QuorumFacts { overlap, reads_survive, writes_survive, p_miss, writes_overlap, .. } = facts;
    let meets = match u32::try_from(overlap) {
        Ok(overlap @ 1..) => format!("always: they share at least {}", count(overlap, "replica")),
        _ => "not always: they may have no replica in common".to_owned(),
    };
    let mut lines = vec![
        format!("N = {n}, R = {r}, W = {w}: R + W - N = {overlap}"),
        String::new(),
        format!("a read meets the last write  {meets}"),
        format!(
            "two writes meet              {}",
            if writes_overlap { "always" } else { "not always" }
        ),
        format!("reads go on without          {}", count(reads_survive, "replica")),
        format!("writes go on without         {}", count(writes_survive, "replica")),
        format!("chance to miss the write     {} if both ask at random", percent(p_miss)),
    ];
    lines.extend(p_stale.map(|most| {
        let least = p_stale_least.map_or_else(String::new, |it| format!("{} to ", percent(it)));
        format!("stale right after the write  {least}{} with these delays", percent(most))
    }));
    print(&lines.join("\n"))
}

/// Returns the chance that a read right after the write is stale, for each assumption that the latencies allow.
fn p_stale(facts: &QuorumFacts, arguments: &Quorum) -> Result<Vec<f64>, Problem> {
    let Quorum { latency, options, .. } = arguments;
    if latency.is_empty() {
        return Ok(Vec::new());
    }
    let given = LatencyArguments { latency: latency.clone(), options: options.clone() };
    let chosen = latency::read(&given)?;
    chosen.print_notes();
    let chance = |(_, legs)| {
        let wars = Wars::new(facts.n, facts.r, facts.w, ReadsTo::All, legs)
            .map_err(|error| format!("--latency {}: {}", chosen.name, error.reason()))?;
        Ok(p_stale_at_once(arguments.cluster.apply(wars)?, TRIALS))
    };
    chosen.legs.into_iter().map(chance).collect()
}
