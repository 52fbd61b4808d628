//! Leaves test code unoptimised: it compiles in a quarter of the time, and most of its work is done in the libraries.
//!
//! A cargo profile gives a library and its tests the same level, so cargo calls xtask in place of the compiler.

use std::env;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result};

/// Runs the compiler if the first argument names it, and returns whether it succeeded.
pub(crate) fn run_if_called() -> Option<Result<bool>> {
    let compiler = PathBuf::from(env::args_os().nth(1)?);
    compiler.file_stem()?.to_string_lossy().starts_with("rustc").then(|| {
        let is_test = env::args_os().any(|argument| argument == "--test");
        let mut command = Command::new(&compiler);
        command.args(env::args_os().skip(2)).args(is_test.then_some("-Copt-level=0"));
        Ok(command.status().context("The compiler could not start.")?.success())
    })
}
