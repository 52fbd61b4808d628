//! Runs that are stopped by a signal.

use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context, ensure};

use crate::command_line::CommandLine;
use crate::guarantees::all_hold;
use crate::program::command;

/// The number of attempts. The program has twice as much time to start in each as in the one before.
const ATTEMPTS: u32 = 7;

/// The time that a stopped program has to end, in steps of 10 ms.
const STEPS: u32 = 1_000;

#[test]
fn a_signal_stops_a_run_with_its_exit_status() {
    all_hold("stopped", |call| {
        let line = CommandLine::read(&call.line, "");
        let attempts = (0..ATTEMPTS).map(|doublings| Duration::from_millis(100 << doublings));
        let status = attempts.into_iter().find_map(|start| stop(&line.arguments, start));
        let status = status.context("it does not end by itself after a signal")?;
        ensure!(status == call.status(), "status {status}; it was status {}", call.status());
        Ok(())
    });
}

/// Starts the program and sends it the signal of Ctrl-C; returns its exit status. `None` if it did not end by itself,
/// because the signal came before the program listened for signals.
fn stop(arguments: &[String], start: Duration) -> Option<i32> {
    let mut run = command(arguments);
    let mut run =
        run.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("the program starts");
    sleep(start);
    let sent = Command::new("kill").args(["-INT", &run.id().to_string()]).status();
    assert!(sent.expect("kill is there").success(), "the run has ended before the signal");
    status(&mut run)
}

fn status(run: &mut Child) -> Option<i32> {
    for _ in 0..STEPS {
        if let Some(ended) = run.try_wait().expect("it is ours") {
            return ended.code();
        }
        sleep(Duration::from_millis(10));
    }
    run.kill().and_then(|()| run.wait()).expect("it is ours");
    None
}
