//! The check that trunk builds a page that works.

use std::env::{self, consts::EXE_EXTENSION};
use std::path::PathBuf;

use anyhow::{Context as _, Result};

use crate::context::Context;
use crate::invocation::Invocation;
use crate::{browser, program, tools};

/// The version that is installed if there is none on the PATH. Trunk.toml says which versions are accepted.
const VERSION: &str = "0.22.1";

/// Builds the app as `trunk serve` does, and runs the smoke test on it.
pub(crate) fn check(context: &Context) -> Result<()> {
    let folder = context.packages()?.target.join("trunk");
    let site = folder.join("site");
    // Trunk downloads wasm-bindgen unless it finds the right version on the PATH.
    let tools = folder.join("tools");
    tools::build(context)?.copy_as_wasm_bindgen(&tools)?;
    let path = env::var_os("PATH").unwrap_or_default();
    let path = env::join_paths([tools].into_iter().chain(env::split_paths(&path)))
        .context("The folder of the project can't be a part of the PATH.")?;
    let build = Invocation::new(&context.project, find_or_install(context)?)
        .args(["build", "--skip-version-check", "--dist"])
        .arg(&site)
        .quiet_env("PATH", path);
    context.times.run_compilation(build, "Trunk's message above says why.")?;
    browser::playwright(context, "chromium", |playwright| {
        playwright.arg("engines/").env("RINGSIDE_DIST", &site)
    })
}

/// Returns trunk 0.22 from the PATH, or else from `.tools/`, where it is compiled the first time.
fn find_or_install(context: &Context) -> Result<PathBuf> {
    let is_supported =
        |trunk: &PathBuf| program::version(trunk).is_some_and(|version| version.contains("0.22."));
    if let Some(trunk) = program::find("trunk").filter(is_supported) {
        return Ok(trunk);
    }
    let root = context.project.path(".tools").join(format!("trunk-{VERSION}"));
    let trunk = root.join("bin/trunk").with_extension(EXE_EXTENSION);
    if !trunk.is_file() {
        // Unoptimised, it compiles much sooner.
        let install = Invocation::cargo(&context.project)
            .args(["install", "trunk", "--version", VERSION, "--locked"])
            .args(["--debug", "--no-default-features", "--features=rustls", "--root"])
            .arg(&root)
            .quiet_env("CARGO_PROFILE_DEV_DEBUG", "false");
        let advice = "Cargo's message above says why. Put trunk 0.22 on the PATH, or try again.";
        context.times.run_compilation(install, advice)?;
    }
    Ok(trunk)
}
