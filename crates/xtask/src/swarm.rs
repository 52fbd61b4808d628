//! `cargo xtask swarm`: random clusters under random faults, each from one seed.
//!
//! The swarm itself is `tests/src/swarm`, and its program `tests/src/bin/swarm.rs`.

use anyhow::Result;

use crate::arguments::SwarmOptions;
use crate::checks;
use crate::context::Context;
use crate::invocation::Invocation;

/// The number of seeds that `cargo xtask test` runs: a minute at most on two cores.
const SEEDS_IN_TEST: &str = "2000";

/// The advice if a seed fails.
const ADVICE: &str = "Each seed that failed is named above, with the command that repeats it.";

/// Runs the seeds of the options.
pub(crate) fn swarm(context: &Context, options: &SwarmOptions) -> Result<()> {
    let (seeds, from) = (options.seeds.to_string(), options.from.to_string());
    let mut arguments = vec!["--seeds", &seeds, "--from", &from];
    if let Some(journal) = &options.journal {
        arguments.extend(["--journal", journal]);
    }
    Invocation::cargo(&context.project)
        .args(["run", "--quiet", "--release", "-p", "ringside-tests", "--bin", "swarm", "--"])
        .args(arguments)
        .run(ADVICE)
}

/// Runs the seeds of `cargo xtask test`, with all assertions on.
pub(crate) fn check(context: &Context) -> Result<()> {
    Invocation::new(&context.project, checks::program(context, "swarm")?)
        .args(["--seeds", SEEDS_IN_TEST, "--judge-every", "8"])
        .run(ADVICE)
}
