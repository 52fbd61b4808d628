//! `ringside clock`.

use anyhow::Result;
use clap::Args;
use ringside_lab::format::{count, list};
use ringside_lab::sorted::SortedMap;
use ringside_teaching::clocks::{Clocks, Relation};
use serde::Serialize;

use crate::output::{print_json, print_scenario_link};
use crate::terminal::{print_wrapped, warn};

#[derive(Args, Debug)]
pub(crate) struct Clock {
    /// A clock: names with their counters, such as A:2,B:7 or '[(A,2),(B,7)]'
    first: String,

    /// The clock to compare it with
    second: String,

    /// Print one JSON object instead of text
    #[arg(long)]
    json: bool,

    /// Print only a link that opens a run with these clocks in the app
    #[arg(long, conflicts_with = "json")]
    link: bool,
}

/// The relation of two clocks, as JSON.
#[derive(Serialize)]
struct ClockSummary {
    /// The relation of the first clock to the second.
    relation: Relation,
    merged: SortedMap<String, u64>,
    /// For the first and the second clock, the number of each node's writes that it lacks.
    lacks: [SortedMap<String, u64>; 2],
    /// The number of writes that both clocks include.
    shared: u64,
    /// The sums of the counters: the Lamport stamps of the two versions, if all writes that each knows were made one after
    /// another.
    lamport: [u64; 2],
}

/// Compares two clocks.
pub(crate) fn clock(arguments: &Clock) -> Result<()> {
    let clocks = Clocks::parse(&arguments.first, &arguments.second)?;
    if let Some(warning) = clocks.warning() {
        warn(&warning);
    }
    if arguments.link {
        return print_scenario_link(clocks.scenario()?);
    }
    let relation = clocks.relation();
    let merged = clocks.merged();
    let lamport = clocks.lamport_timestamps();
    let lacks = clocks.lacks();
    let shared = clocks.shared_write_count();
    if arguments.json {
        let summary = ClockSummary { relation, merged, lacks, shared, lamport };
        return print_json(&summary);
    }
    let merged: Vec<String> =
        merged.iter().map(|(name, counter)| format!("{name}:{counter}")).collect();
    let merged = if merged.is_empty() { "{}".to_owned() } else { merged.join(",") };
    let [first_lacks, second_lacks] = lacks.map(|writes| describe_writes(&writes));
    print_wrapped(&format!(
        "{}\n{}\n\nmerged  {merged}\n\nThe first lacks {first_lacks}.\nThe second lacks {second_lacks}.\nThey share {}.",
        relation.name(),
        clocks.describe(),
        count(shared, "write")
    ))
}

fn describe_writes(writes: &SortedMap<String, u64>) -> String {
    let parts: Vec<String> = writes
        .iter()
        .map(|(name, amount)| format!("{} of {name}", count(*amount, "write")))
        .collect();
    if parts.is_empty() { "nothing".to_owned() } else { list(&parts) }
}
