//! The command-line arguments. The doc comments on clap's items are the text of `--help`.
//!
//! A *typed example* is a script that the user writes, with lines such as `Ann reads x`.
//!
//! Many options set `allow_negative_numbers` or `allow_hyphen_values` although a negative value is invalid. A value
//! such as `-1` then reaches the option's parser, which explains the problem. Otherwise clap would report an unknown
//! flag.

use std::path::{Path, PathBuf};

use clap::{Args, Parser, Subcommand};
use ringside_lab::Duration;

use crate::advise::Advise;
use crate::centres::Centres;
use crate::changes::Changes;
use crate::check::Check;
use crate::clock::Clock;
use crate::cluster::Cluster;
use crate::compare::Compare;
use crate::completions::Completions;
use crate::export::Export;
use crate::find::Find;
use crate::grade::Grade;
use crate::invariants::Invariants;
use crate::latency::LatencyArguments;
use crate::lesson::{LessonArguments, ListArguments};
use crate::man::ManPages;
use crate::quorum::QuorumArguments;
use crate::report::Report;
use crate::sweep::{Merge, Sweep};
use crate::tell::Tell;
use crate::values;
use crate::version::{LONG_VERSION, VERSION};

/// Simulate a Dynamo-style replicated key-value store, and measure what its reads return
#[derive(Debug, Parser)]
#[command(name = "ringside", version = VERSION, long_version = &**LONG_VERSION)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    pub(crate) command: CliCommand,
}

// `help.rs` adds the rest of each command's help: the heading that it is listed under, its examples and its exit
// statuses.
#[derive(Debug, Subcommand)]
pub(crate) enum CliCommand {
    /// Run a scenario, or answer a typed example or a puzzle
    Run(RunArguments),
    /// List the built-in scenarios, or print one
    #[command(alias = "list")]
    Scenarios(Scenarios),
    /// Narrate a scenario step by step
    Tell(Tell),
    /// Search for a run in which something happens
    Find(Find),
    /// List the guarantees of a run, and whether they held
    Invariants(Invariants),
    /// Measure which R and W meet your SLOs, also under faults
    Compare(Compare),
    /// Predict staleness and latency from network delays
    Predict(Predict),
    /// Recommend N, R and W for your latencies and SLO
    Advise(Advise),
    /// Compare two vector clocks
    Clock(Clock),
    /// Show what a choice of N, R and W guarantees
    Quorum(QuorumArguments),
    /// List the built-in lessons
    Lessons(ListArguments),
    /// Check a lesson, or print its guide or handout
    Lesson(LessonArguments),
    /// Grade the links that students have handed in
    Grade(Grade),
    /// Check a history against a consistency model
    Check(Check),
    /// Write a scenario's SLOs as monitoring rules
    Export(Export),
    /// Run a scenario with many settings and seeds
    Sweep(Sweep),
    /// Merge the shards of a sweep
    Merge(Merge),
    /// Write a report on one run, or compare two
    Report(Report),
    /// Print shell completions
    Completions(Completions),
    /// Print or install the man pages
    Man(ManPages),
    /// Print the licences of the included libraries
    #[command(alias = "licenses")]
    Licences,
}

// The arguments that select a run. This is not a doc comment, because clap would show a doc comment as the help of
// every command that includes these arguments.
#[derive(Args, Debug)]
pub(crate) struct ChosenRun {
    /// A built-in scenario, a scenario file, a typed example, or a link in quotes; - for stdin
    pub(crate) scenario: String,

    /// The random seed [default: the scenario's]
    #[arg(long, value_parser = values::seed, allow_negative_numbers = true)]
    pub(crate) seed: Option<u64>,

    /// Use this workload: ycsb-a, -b, -c, -d or -f, a YCSB property file, or a cassandra-stress command or profile
    #[arg(long, value_name = "NAME|FILE")]
    pub(crate) workload: Option<String>,

    // The options that override fields of the scenario: `--set`, `-n`, `-r` and `-w`.
    #[command(flatten)]
    pub(crate) changes: Changes,
}

impl ChosenRun {
    /// Returns the scenario argument and the value of `--workload` as paths. Either may be a built-in name instead of a
    /// file.
    pub(crate) fn input_paths(&self) -> Vec<&Path> {
        let arguments = [Some(&self.scenario), self.workload.as_ref()];
        arguments.into_iter().flatten().map(Path::new).collect()
    }
}

#[derive(Args, Debug)]
pub(crate) struct RunArguments {
    #[command(flatten)]
    pub(crate) chosen: ChosenRun,

    /// How long to run in virtual time, such as 60s [default: the scenario's duration, or the link's time]
    #[arg(long, value_name = "TIME", value_parser = values::until, allow_hyphen_values = true)]
    pub(crate) until: Option<Duration>,

    /// Print one JSON object instead of a table
    #[arg(long)]
    pub(crate) json: bool,

    /// Print only a link that opens the end of this run in the app
    #[arg(long, conflicts_with = "json")]
    pub(crate) link: bool,

    /// Write every event to a file as JSON lines; - for stdout
    #[arg(long, value_name = "FILE")]
    pub(crate) journal: Option<PathBuf>,

    /// Write the clients' operations to a file for `ringside check`; - for stdout
    #[arg(long, value_name = "FILE")]
    pub(crate) history: Option<PathBuf>,

    /// Write a vector clock log for ShiViz, without background messages; - for stdout
    #[arg(long, value_name = "FILE")]
    pub(crate) shiviz: Option<PathBuf>,

    /// Write the measured time series to a file as CSV; - for stdout
    #[arg(long, value_name = "FILE")]
    pub(crate) series: Option<PathBuf>,
}

#[derive(Args, Debug)]
pub(crate) struct Scenarios {
    /// Print this built-in scenario as JSON, as a starting point for your own
    #[arg(conflicts_with = "gallery")]
    pub(crate) name: Option<String>,

    /// List only the recommended scenarios, with what each one shows
    #[arg(long)]
    pub(crate) gallery: bool,

    /// Print a JSON array instead of a table
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Args, Debug)]
pub(crate) struct Predict {
    #[command(flatten)]
    pub(crate) latency: LatencyArguments,

    /// N, the number of replicas of each key
    #[arg(short, long, default_value_t = 3, value_parser = values::replicas, allow_negative_numbers = true)]
    pub(crate) n: u16,

    /// R, the number of answers that a read waits for
    #[arg(short, long, default_value_t = 1, value_parser = values::replicas, allow_negative_numbers = true)]
    pub(crate) r: u16,

    /// W, the number of acknowledgements that a write waits for
    #[arg(short, long, default_value_t = 1, value_parser = values::replicas, allow_negative_numbers = true)]
    pub(crate) w: u16,

    // The options that spread the replicas over data centres, and set consistency levels.
    #[command(flatten)]
    pub(crate) centres: Centres,

    // The options that give the number of nodes, and say which of them coordinate.
    #[command(flatten)]
    pub(crate) cluster: Cluster,

    /// The times between a write's acknowledgement and the read, such as 10ms; plain numbers are milliseconds
    #[arg(
        long,
        value_name = "MS,...",
        value_delimiter = ',',
        value_parser = values::ms,
        allow_negative_numbers = true,
        default_value = "0,1,5,10,100"
    )]
    pub(crate) t: Vec<f64>,

    /// The number of trials, each a write and a read
    #[arg(
        long,
        default_value_t = 1_000_000,
        allow_negative_numbers = true,
        value_parser = values::count
    )]
    pub(crate) trials: u32,

    /// The random seed
    #[arg(long, default_value_t = 1, value_parser = values::seed, allow_negative_numbers = true)]
    pub(crate) seed: u64,

    /// Print one JSON object instead of a table
    #[arg(long)]
    pub(crate) json: bool,
}
