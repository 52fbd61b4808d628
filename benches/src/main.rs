//! Comparisons of Ringside's parts with other crates that do the same, as ratios within one run.
//!
//! `cargo xtask bench` runs this. It prints one table, or with `--json` one JSON object:
//!
//! ```json
//! { "rows": [{ "group": "ring", "what": "three owners", "ours_ns": 22.0,
//!              "peer": "hashring 0.3.6", "peer_ns": 2377.0, "ratio": 108.0 }] }
//! ```
//!
//! `benches/README.md` has the main results and their caveats.

mod checking;
mod comparison;
mod crdts;
mod histories;
mod merkle;
mod metrics;
mod model_checking;
mod prediction;
mod quorum_model;
mod ring;
mod rng;
mod siblings;
mod table;

use std::path::PathBuf;

use clap::Parser;
use comparison::Comparison;

/// Runs Ringside's parts and their peers in turns, and prints the ratios of their times.
#[derive(Debug, Parser)]
struct Arguments {
    /// Print JSON instead of a table.
    #[arg(long)]
    json: bool,
    /// Run only this group: ring, siblings, crdts, merkle, prediction, checking, orders or metrics.
    #[arg(long, value_name = "GROUP")]
    only: Option<String>,
    /// A Python with numpy; without one the group prediction is left out.
    #[arg(long, value_name = "FILE")]
    python: Option<PathBuf>,
}

/// The name of a group, and the function that creates its comparisons.
type Group = (&'static str, fn(&Arguments) -> Vec<Comparison>);

/// The groups, in the order of the table.
const GROUPS: [Group; 8] = [
    (ring::GROUP, |_| ring::comparisons()),
    (siblings::GROUP, |_| siblings::comparisons()),
    (crdts::GROUP, |_| crdts::comparisons()),
    (merkle::GROUP, |_| merkle::comparisons()),
    (prediction::GROUP, |arguments| prediction::comparisons(arguments.python.as_deref())),
    (checking::GROUP, |_| checking::comparisons()),
    (model_checking::GROUP, |_| model_checking::comparisons()),
    (metrics::GROUP, |_| metrics::comparisons()),
];

fn main() {
    let arguments = Arguments::parse();
    let is_selected = |group: &str| arguments.only.as_deref().is_none_or(|only| only == group);
    let groups = GROUPS.iter().filter(|(group, _)| is_selected(group));
    let comparisons = groups.flat_map(|(_, comparisons)| comparisons(&arguments));
    let rows: Vec<_> = comparisons.flat_map(Comparison::run).collect();
    if arguments.json {
        println!("{}", serde_json::json!({ "rows": rows }));
    } else {
        print!("{}", table::table(&rows));
    }
}
