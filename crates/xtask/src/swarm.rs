//! `cargo xtask swarm`: random clusters under random faults, each from one seed.
//!
//! The swarm itself is `tests/src/swarm`, and its program `tests/src/bin/swarm.rs`. This is the only task that draws
//! new seeds, so that `cargo xtask test` gives the same result on every run.

use anyhow::Result;

use crate::arguments::SwarmOptions;
use crate::checks;
use crate::context::Context;
use crate::invocation::Invocation;

/// The number of seeds that `cargo xtask test --ci` and `--all` run. With fewer, the swarm would not require its rare cases.
const SEEDS_IN_TEST: &str = "1000";

/// The advice if a seed fails.
const SWARM_ADVICE: &str =
    "Each seed that failed is named above, with how to repeat it and where to save it.";

/// The advice if a property test fails with a new seed.
const PROPERTY_ADVICE: &str = "A property test that fails prints a line that starts with `cc`, and \
    adds it to the file that it names. Commit that line with the fix, so that every later run \
    replays the case.";

/// Runs the swarm from the given seed. Without one, runs both the swarm and the property tests from a new seed.
pub(crate) fn swarm(context: &Context, options: &SwarmOptions) -> Result<()> {
    let first_seed = options.from.unwrap_or_else(new_seed);
    let mut swarm = program(context)?
        .args(["--seeds", &options.seeds.to_string()])
        .args(["--from", &first_seed.to_string()]);
    if let Some(journal) = &options.journal {
        swarm = swarm.args(["--journal", journal]);
    }
    swarm.run(SWARM_ADVICE)?;
    if options.from.is_none() {
        checks::run_native_tests(context, Some(first_seed), PROPERTY_ADVICE)?;
    }
    Ok(())
}

/// Runs the seeds of `cargo xtask test --all`: the saved failures, and a fixed range.
pub(crate) fn check(context: &Context) -> Result<()> {
    program(context)?
        .args(["--saved", "--seeds", SEEDS_IN_TEST, "--check-every", "8"])
        .run(SWARM_ADVICE)
}

/// Compiles the swarm's program with debug assertions, which state the invariants of the store and the simulator.
fn program(context: &Context) -> Result<Invocation> {
    Ok(Invocation::new(&context.project, checks::build_binary(context, "swarm")?))
}

/// Returns the wall-clock time in milliseconds. A seed takes longer than that, so later runs start beyond earlier ones.
fn new_seed() -> u64 {
    std::time::UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64
}
