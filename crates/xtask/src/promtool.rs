//! The exported alert rules in promtool, the test tool of Prometheus.

use anyhow::{Result, bail};

use crate::checks::{TEST_PROFILE, TESTED_PACKAGES};
use crate::context::Context;
use crate::invocation::Invocation;
use crate::programs::PROMTOOL;
use crate::report::Unavailable;

/// Tests the rules that `ringside export` writes.
///
/// # Errors
///
/// [`Unavailable`] if promtool is not on this machine.
pub(crate) fn check(context: &Context) -> Result<()> {
    let Some(promtool) = PROMTOOL.find(&context.project)? else {
        bail!(Unavailable(PROMTOOL.not_found_message()))
    };
    let cargo = Invocation::cargo(&context.project)
        .args(["test", "--profile", TEST_PROFILE, "--test", "ringside"])
        .args(TESTED_PACKAGES)
        .arg("export::")
        .env(PROMTOOL.path_variable, promtool);
    context.times.run_tests(cargo, "The places are named above.")
}
