//! Reports how long the checks spend on compiling, and on each test.

#![expect(
    clippy::disallowed_types,
    reason = "the times of checks are printed, and no run depends on them"
)]

use std::cell::{Cell, RefCell};
use std::fmt;
use std::time::{Duration, Instant};

use anyhow::{Result, anyhow, bail};

use crate::invocation::Invocation;

/// The number of tests that are named.
const NAMED: usize = 5;

/// The time between two lines of progress.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

/// The number of lines that the summary repeats of a browser test's failure.
const FAILURE_LINES: usize = 20;

/// The words with which cargo announces a crate.
const COMPILER_STEPS: [&str; 3] = ["Compiling ", "Checking ", "Documenting "];

/// The beginnings of the other routine lines of cargo, cargo-nextest and Playwright.
const OTHER_STEPS: [&str; 8] = [
    "Downloaded ",
    "Executable ",
    "Finished `",
    "Running ",
    "running ",
    "test result: ok.",
    "PASS [",
    "✓",
];

/// The times of the checks so far.
#[derive(Debug, Default)]
pub(crate) struct Times {
    compiling: Cell<Duration>,
    tests: RefCell<Vec<TestTime>>,
}

/// The time of one test, or of one program with tests.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TestTime {
    pub(crate) name: String,
    pub(crate) seconds: f64,
}

impl Times {
    /// Runs a command that only compiles.
    pub(crate) fn run_compilation(&self, command: Invocation, advice: &str) -> Result<()> {
        let start = Instant::now();
        let mut output = Output::new();
        let mut crates = 0;
        let done = command.run_and_watch(advice, |line| {
            crates +=
                u32::from(COMPILER_STEPS.iter().any(|step| line.trim_start().starts_with(step)));
            output.show(line, format_args!("compiling: {crates} crates so far"));
        });
        self.compiling.set(self.compiling.get() + start.elapsed());
        done
    }

    /// Runs tests.
    ///
    /// # Errors
    ///
    /// If one fails, and if there is none, because a test that did not run did not pass.
    pub(crate) fn run_tests(&self, command: Invocation, advice: &str) -> Result<()> {
        let mut program = String::new();
        let mut passed = 0;
        let mut output = Output::new();
        let mut tests = self.tests.borrow_mut();
        let mut failure = FirstFailure::default();
        let done = command.run_and_watch(advice, |line| {
            failure.read(line);
            if let Some(name) = line.trim_start().strip_prefix("Running ") {
                name.split(" (").next().unwrap_or_default().clone_into(&mut program);
            }
            passed += passed_in(line);
            output.show(line, format_args!("testing: {passed} passed so far"));
            tests.extend(time_of(line, &program));
        });
        done.map_err(|error| anyhow!("{error}{}", failure.text))?;
        if passed == 0 {
            bail!("No test ran. Look for a #[cfg(...)] that hides them all.");
        }
        println!("    {passed} tests passed");
        Ok(())
    }

    /// Returns the time spent compiling since the last call.
    pub(crate) fn take_compiling(&self) -> Duration {
        self.compiling.take()
    }

    /// Lists the slowest tests, the slowest first.
    pub(crate) fn slowest(&self) -> Vec<TestTime> {
        let mut tests = self.tests.borrow().clone();
        tests.sort_by(|a, b| b.seconds.total_cmp(&a.seconds));
        tests.truncate(NAMED);
        tests
    }
}

/// Prints the output of a compiler or a test runner, with a line of progress in place of its routine lines.
struct Output {
    progress_at: Instant,
    is_in_message: bool,
}

impl Output {
    fn new() -> Self {
        Self { progress_at: Instant::now(), is_in_message: false }
    }

    fn show(&mut self, line: &str, progress: fmt::Arguments<'_>) {
        // An empty line belongs to the line before it.
        if !line.is_empty() {
            self.is_in_message = !is_routine(line);
        }
        if self.is_in_message {
            println!("{line}");
        } else if self.progress_at.elapsed() >= PROGRESS_INTERVAL {
            self.progress_at = Instant::now();
            println!("    {progress}");
        }
    }
}

/// Whether a line says only that a step has begun or has gone well.
fn is_routine(line: &str) -> bool {
    let line = line.trim();
    let is_result = line.ends_with(" ... ok") || line.contains(" ... ignored");
    COMPILER_STEPS.iter().chain(&OTHER_STEPS).any(|step| line.starts_with(step))
        || (line.starts_with("test ") && is_result)
}

/// The beginning of Playwright's first failure. The summary repeats it, because it is hard to find in a long log.
#[derive(Default)]
struct FirstFailure {
    text: String,
}

impl FirstFailure {
    fn read(&mut self, line: &str) {
        let has_begun = !self.text.is_empty() || line.starts_with("  1) [");
        if has_begun && !line.trim().is_empty() && self.text.lines().count() <= FAILURE_LINES {
            self.text.push('\n');
            self.text.push_str(line.trim_end());
        }
    }
}

/// Returns the number of tests that passed by a line of the output of cargo-nextest, Playwright or `cargo test`.
fn passed_in(line: &str) -> u32 {
    let line = line.trim();
    match line.strip_prefix("test result: ok. ").and_then(|rest| rest.split(' ').next()) {
        Some(passed) => passed.parse().unwrap_or_default(),
        None => u32::from(line.starts_with("PASS [") || line.starts_with('✓')),
    }
}

/// Reads the time of a test from a line of the output of cargo-nextest or Playwright, or the time of `program` from one of
/// `cargo test`, which does not measure single tests.
fn time_of(line: &str, program: &str) -> Option<TestTime> {
    let line = line.trim();
    let (name, seconds) = if let Some(rest) = line.strip_prefix("PASS [") {
        let (time, name) = rest.split_once(']')?;
        let name = name.split_once(") ").map_or(name, |(_, name)| name);
        (name.trim(), time.trim().strip_suffix('s')?.parse().ok()?)
    } else if let Some((_, time)) = line.split_once("; finished in ") {
        (program, time.strip_suffix('s')?.parse().ok()?)
    } else {
        let (test, time) = line.strip_circumfix('✓', ')')?.rsplit_once(" (")?;
        (test.split_once("› ")?.1, seconds_of(time)?)
    };
    Some(TestTime { name: name.to_owned(), seconds })
}

/// Reads a time as Playwright writes it: `340ms`, `1.2s` or `1.5m`.
fn seconds_of(time: &str) -> Option<f64> {
    let units = [("ms", 0.001), ("s", 1.0), ("m", 60.0)];
    units
        .iter()
        .find_map(|(unit, seconds)| Some(time.strip_suffix(unit)?.parse::<f64>().ok()? * seconds))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_beginning_of_the_first_failure_is_kept() {
        let mut failure = FirstFailure::default();
        let output = ["Running 1 test", "  1) [firefox] › a test", "", "    Error: no button"];
        for line in output.into_iter().chain(["    at a place"; 100]) {
            failure.read(line);
        }
        assert!(failure.text.starts_with("\n  1) [firefox] › a test\n    Error: no button\n"));
        assert_eq!(failure.text.trim().lines().count(), FAILURE_LINES);
    }

    #[test]
    fn times_are_read_from_the_output_of_each_test_runner() {
        for (line, name, seconds) in [
            (
                "        PASS [   0.136s] ( 474/1382) ringside-lab::lessons a_command_fails",
                "ringside-lab::lessons a_command_fails",
                0.136,
            ),
            (
                "test result: ok. 3 passed; 0 failed; 0 filtered out; finished in 2.50s",
                "tests/golden.rs",
                2.5,
            ),
            (
                "  ✓   12 [chromium] › browser/keys.spec.mjs:9:1 › a key (with a name) (1.5m)",
                "browser/keys.spec.mjs:9:1 › a key (with a name)",
                90.0,
            ),
        ] {
            let time = time_of(line, "tests/golden.rs");
            assert_eq!(time, Some(TestTime { name: name.to_owned(), seconds }), "{line}");
        }
        assert_eq!(time_of("test a ... ok", ""), None);
    }

    #[test]
    fn failures_and_warnings_are_never_hidden() {
        for line in ["test a ... ok", "  PASS [ 0.1s] a b", "  ✓  1 a (1s)", "   Compiling syn"] {
            assert!(is_routine(line), "{line}");
        }
        for line in ["test a ... FAILED", "  FAIL [ 0.1s] a b", "  ✘  1 a (1s)", "warning: unused"]
        {
            assert!(!is_routine(line), "{line}");
        }
    }

    #[test]
    fn tests_that_passed_are_counted() {
        let lines = ["test result: ok. 12 passed; 0 failed", "  PASS [ 0.1s] a b", "  ✓  1 a (1s)"];
        assert_eq!(lines.map(passed_in), [12, 1, 1]);
        assert_eq!(passed_in("test result: FAILED. 3 passed; 1 failed"), 0);
    }
}
