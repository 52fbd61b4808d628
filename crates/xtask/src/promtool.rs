//! The exported alert rules in promtool, the test tool of Prometheus.

use anyhow::{Result, bail};

use crate::checks::binary_tests;
use crate::context::Context;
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
    let cargo = binary_tests(context).arg("export::").env(PROMTOOL.path_variable, promtool);
    context.times.run_tests(cargo, "The places are named above.")
}
