//! The threads of a sweep and its progress bar.

use std::num::NonZero;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;
use std::thread;

use anyhow::{Context as _, Result};
use ringside_planning::sweep::{RunResult, Sweep};

use crate::stop::Stop;
use crate::terminal::progress_bar;

/// Simulates runs on `jobs` threads, and passes each to `keep` as it is finished. Returns early if a stop is
/// requested; unfinished runs are then dropped. A problem with one run stops all.
pub(super) fn run(
    sweep: &Sweep,
    run_numbers: &[u64],
    jobs: NonZero<usize>,
    stop: &Stop,
    keep: &mut dyn FnMut(u64, RunResult) -> Result<()>,
) -> Result<()> {
    let next = AtomicUsize::new(0);
    let work = |sender: &mpsc::Sender<Result<(u64, RunResult)>>| {
        while let Some(&number) = run_numbers.get(next.fetch_add(1, Ordering::Relaxed)) {
            let result = match sweep.run(number, &|| stop.is_requested()) {
                Ok(Some(run_result)) => Ok((number, run_result)),
                Ok(None) => return,
                Err(error) => Err(error).with_context(|| sweep.describe_run(number)),
            };
            // The receiver is gone only if the program is ending.
            if sender.send(result).is_err() || stop.is_requested() {
                return;
            }
        }
    };
    let bar = progress_bar(run_numbers.len(), "runs");
    let mut problem = None;
    thread::scope(|scope| {
        let (sender, receiver) = mpsc::channel();
        for _ in 0..jobs.get().min(run_numbers.len()) {
            let work = &work;
            let sender = sender.clone();
            scope.spawn(move || work(&sender));
        }
        drop(sender);
        for result in receiver {
            if let Err(error) = result.and_then(|(number, run_result)| keep(number, run_result)) {
                problem.get_or_insert(error);
                stop.request();
            }
            bar.inc(1);
        }
    });
    bar.finish_and_clear();
    problem.map_or(Ok(()), Err)
}
