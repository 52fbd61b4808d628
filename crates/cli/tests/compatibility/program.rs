//! The program, called as people and scripts call it.

use std::ffi::OsStr;
use std::fs::File;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use crate::corpus;

/// The exit statuses of input that is accepted, whatever its result. Refused input has 2.
const ACCEPTED: [i32; 3] = [0, 1, 3];

/// A call that has ended.
pub(crate) struct Ended {
    /// The exit status, or `None` if a signal has ended the program.
    pub(crate) status: Option<i32>,
    /// The standard output.
    output: String,
    /// The line of the errors that gives the reason.
    reason: String,
}

impl Ended {
    /// Returns the status and the reason for it.
    pub(crate) fn describe(&self) -> String {
        let status = self.status.map_or("no status".to_owned(), |code| format!("status {code}"));
        format!("{status}: {}", self.reason)
    }
}

/// Returns the program with its arguments, in the folder of the files.
pub(crate) fn command(arguments: &[impl AsRef<OsStr>]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_ringside"));
    command.args(arguments).current_dir(corpus::folder());
    command
}

/// Runs the program to its end. It reads a file, or nothing.
pub(crate) fn run(arguments: &[impl AsRef<OsStr>], input: Option<&str>) -> Ended {
    let input = input.map_or(Stdio::null(), |file| {
        File::open(corpus::folder().join(file)).expect("the input can be read").into()
    });
    let ended = command(arguments).stdin(input).output().expect("the program starts");
    let errors = String::from_utf8_lossy(&ended.stderr);
    let is_reason = |line: &&str| line.starts_with("error");
    let reason = errors.lines().rfind(is_reason).or(errors.trim().lines().last());
    Ended {
        status: ended.status.code(),
        output: String::from_utf8_lossy_owned(ended.stdout),
        reason: reason.unwrap_or("it gives no reason").to_owned(),
    }
}

/// Runs a call whose input must be accepted, and returns the output.
pub(crate) fn accepted(arguments: &[impl AsRef<OsStr>], input: Option<&str>) -> Result<String> {
    let ended = run(arguments, input);
    let is_accepted = ended.status.is_some_and(|status| ACCEPTED.contains(&status));
    ensure!(is_accepted, "{}", ended.describe());
    Ok(ended.output)
}

/// Runs a call whose input must be accepted, and reads the output as JSON.
pub(crate) fn json(arguments: &[impl AsRef<OsStr>]) -> Result<Value> {
    parse(&accepted(arguments, None)?)
}

/// Reads JSON that the program has written.
pub(crate) fn parse(text: &str) -> Result<Value> {
    serde_json::from_str(text).context("the output is not JSON")
}
