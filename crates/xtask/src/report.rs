//! The result of each check, and the time that it took.

#![expect(
    clippy::disallowed_types,
    reason = "the time of a check is printed, and no run depends on it"
)]

use std::fmt::Write;
use std::time::{Duration, Instant};

use anyhow::Result;

use crate::times::{TestTime, Times};

pub(crate) const SUMMARY_HEADING: &str = "== summary";

#[derive(Debug)]
enum CheckOutcome {
    /// It ran and found no fault.
    Passed,
    /// It ran and failed, for this reason.
    Failed(String),
    /// It did not run, for this reason; that counts as a failure.
    NotRun(String),
    /// It needs something that this machine lacks; that is neither a pass nor a failure.
    Skipped(String),
}

/// One row of the report.
#[derive(Debug)]
struct CheckRow {
    name: &'static str,
    outcome: CheckOutcome,
    took: Duration,
    /// The part of that time that was spent compiling.
    compiling: Duration,
}

/// The outcomes of the checks so far.
#[derive(Debug, Default)]
pub(crate) struct Report {
    rows: Vec<CheckRow>,
}

impl Report {
    /// Runs a check under its heading and records its outcome.
    pub(crate) fn run_check(
        &mut self,
        name: &'static str,
        what: &str,
        times: &Times,
        run: impl FnOnce() -> Result<()>,
    ) {
        println!("\n== {name}: {what}");
        let start = Instant::now();
        let result = run();
        let took = start.elapsed();
        let outcome = if let Err(error) = result {
            println!("-- {name}: FAILED, {}. {error}", seconds(took));
            CheckOutcome::Failed(error.to_string())
        } else {
            println!("-- {name}: passed, {}", seconds(took));
            CheckOutcome::Passed
        };
        self.rows.push(CheckRow { name, outcome, took, compiling: times.take_compiling() });
    }

    /// Records that a check did not run.
    pub(crate) fn not_run(&mut self, name: &'static str, why: &str) {
        println!("\n== {name}: not run, because {why}");
        self.add_without_time(name, CheckOutcome::NotRun(why.to_owned()));
    }

    /// Records that a check needs something that this machine lacks.
    pub(crate) fn skip(&mut self, name: &'static str, why: String) {
        println!("\n== {name}: skipped. {why}");
        self.add_without_time(name, CheckOutcome::Skipped(why));
    }

    fn add_without_time(&mut self, name: &'static str, outcome: CheckOutcome) {
        self.rows.push(CheckRow { name, outcome, took: Duration::ZERO, compiling: Duration::ZERO });
    }

    /// Whether any check so far has failed.
    pub(crate) fn has_failure(&self) -> bool {
        self.failed() > 0
    }

    /// Whether this check ran and passed.
    pub(crate) fn has_passed(&self, name: &str) -> bool {
        let is_it =
            |row: &CheckRow| row.name == name && matches!(row.outcome, CheckOutcome::Passed);
        self.rows.iter().any(is_it)
    }

    /// The number of checks whose outcome is of a kind.
    fn count(&self, kind: impl Fn(&CheckOutcome) -> bool) -> usize {
        self.rows.iter().filter(|row| kind(&row.outcome)).count()
    }

    /// The number of checks that failed or did not run.
    fn failed(&self) -> usize {
        self.count(|outcome| matches!(outcome, CheckOutcome::Failed(_) | CheckOutcome::NotRun(_)))
    }

    /// Prints the summary, and returns whether no check failed.
    pub(crate) fn finish_with_summary(self, times: &Times) -> bool {
        println!("\n{}", self.summary(&times.slowest()));
        self.failed() == 0
    }

    /// One line per check, the slowest tests, and a last line with the counts alone.
    fn summary(&self, slowest: &[TestTime]) -> String {
        // Writing to a String can't fail.
        let mut text =
            format!("{SUMMARY_HEADING}\n{:30} {:>9} {:>9}\n", "", "compiling", "running");
        for CheckRow { name, outcome, took, compiling } in &self.rows {
            let (result, why) = match outcome {
                CheckOutcome::Passed => ("passed", ""),
                CheckOutcome::Failed(why) => ("FAILED", &**why),
                CheckOutcome::NotRun(why) => ("NOT RUN", &**why),
                CheckOutcome::Skipped(why) => ("skipped", &**why),
            };
            let running = seconds(took.saturating_sub(*compiling));
            let line =
                format!("{name:20} {result:9} {:>9} {running:>9}  {why}", seconds(*compiling));
            let _ = writeln!(text, "{}", line.trim_end());
        }
        let total: Duration = self.rows.iter().map(|row| row.took).sum();
        let _ = writeln!(text, "{:40} {:>9}", "together", seconds(total));
        if !slowest.is_empty() {
            text.push_str("\n== the slowest tests\n");
        }
        for TestTime { name, seconds } in slowest {
            let _ = writeln!(text, "{seconds:>7.1} s  {name}");
        }
        let passed = self.count(|outcome| matches!(outcome, CheckOutcome::Passed));
        let _ = write!(text, "\n{passed} passed, {} failed", self.failed());
        let skipped = self.count(|outcome| matches!(outcome, CheckOutcome::Skipped(_)));
        if skipped > 0 {
            let _ = write!(text, ", {skipped} skipped");
        }
        text
    }
}

/// A time in seconds, with its unit.
fn seconds(time: Duration) -> String {
    format!("{:.1} s", time.as_secs_f64())
}

#[cfg(test)]
mod tests {
    use anyhow::bail;

    use super::*;

    fn report() -> Report {
        let mut report = Report::default();
        report.run_check("tidy", "", &Times::default(), || Ok(()));
        report.run_check("format", "", &Times::default(), || bail!("Run it."));
        report.not_run("clippy", "an earlier check failed");
        report
    }

    #[test]
    fn a_check_that_did_not_run_counts_as_failed() {
        let report = report();
        assert!(report.has_failure());
        assert!(report.has_passed("tidy"));
        assert!(!report.has_passed("clippy"));
        assert_eq!(report.summary(&[]).lines().last(), Some("1 passed, 2 failed"));
        assert!(!report.finish_with_summary(&Times::default()));
    }

    #[test]
    fn a_check_that_this_machine_cannot_run_is_neither_passed_nor_failed() {
        let mut report = Report::default();
        report.run_check("tidy", "", &Times::default(), || Ok(()));
        report.skip("firefox", "Firefox was not found.".to_owned());
        assert!(!report.has_failure());
        assert!(!report.has_passed("firefox"));
        let summary = report.summary(&[]);
        assert!(summary.contains("Firefox was not found."), "{summary}");
        assert_eq!(summary.lines().last(), Some("1 passed, 0 failed, 1 skipped"));
        assert!(report.finish_with_summary(&Times::default()));
    }

    #[test]
    fn the_slowest_tests_are_named_before_the_counts() {
        let slowest = [TestTime { name: "a test".to_owned(), seconds: 12.34 }];
        let summary = report().summary(&slowest);
        assert!(summary.ends_with("   12.3 s  a test\n\n1 passed, 2 failed"), "{summary}");
    }

    #[test]
    fn the_summary_has_the_reason() {
        assert!(report().summary(&[]).contains("Run it."));
    }
}
