//! The tests of the app in real browsers, by Playwright.

use std::path::Path;

use anyhow::Result;

use crate::checks;
use crate::context::Context;
use crate::invocation::Invocation;
use crate::node;
use crate::programs::{CHROMIUM, Program};

/// Runs one project of the browser tests, in Chromium and in what `with` adds.
pub(crate) fn playwright(
    context: &Context,
    name: &str,
    with: impl FnOnce(Invocation) -> Invocation,
) -> Result<()> {
    let project = &context.project;
    node::ensure()?;
    let chromium = CHROMIUM.require(project)?;
    node::install_packages(project)?;
    // Not npx: if a package is missing, npx downloads one instead of failing.
    let playwright = Invocation::new(project, "node")
        .arg(Path::new("node_modules").join("@playwright/test/cli.js"))
        // In one argument: Playwright takes every word after a bare `--project` as the name of one.
        .args(["test".to_owned(), format!("--project={name}")])
        .in_folder(project, "tests")
        .env(CHROMIUM.path_variable, chromium)
        // Some tests compare the app with the command line.
        .env("RINGSIDE_COMMAND", checks::build_binary(context, "ringside")?);
    context
        .times
        .run_tests(with(playwright), "The failures are above; screenshots are in tests/results.")
}

/// Runs a project of the browser tests that needs another browser or a font.
pub(crate) fn playwright_with(context: &Context, name: &str, needed: &Program) -> Result<()> {
    let program = needed.require(&context.project)?;
    playwright(context, name, |playwright| playwright.env(needed.path_variable, program))
}
