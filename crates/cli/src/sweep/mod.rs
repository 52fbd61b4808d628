//! `ringside sweep` and `ringside merge`.
//!
//! A *sweep* runs a scenario for every combination of the varied settings, each with several seeds. A *run* is one
//! combination with one seed. A *shard* is a subset of the runs, so that several
//! machines can share a sweep. Finished runs are saved in a *shard file*, from which an interrupted sweep continues.

mod arguments;
mod merge;
mod output;
mod shard_file;
mod workers;

use std::num::NonZero;
use std::path::Path;
use std::process::ExitCode;
use std::thread;

use anyhow::{Result, anyhow, bail};
use ringside_lab::{Instant, Scenario};
use ringside_planning::sweep::{
    FinishedRuns, PlanError, RowMode, Sweep as CheckedSweep, SweepPlan,
};

use crate::identity::check_no_overwrite;
use crate::source::Source;
use crate::stop::{STOPPED, Stop};
use crate::terminal::{note, print, warn};
use crate::version::VERSION;
use crate::warnings;
use arguments::Out;
pub(crate) use arguments::{Merge, Sweep};
pub(crate) use merge::merge;
use output::SweepSummary;
use shard_file::{ShardFile, write_atomically};

/// Runs a sweep, or one shard of it, and prints the results.
pub(crate) fn sweep(arguments: &Sweep) -> Result<ExitCode> {
    if let (Some(shard), Some(Out::Table(path))) = (arguments.shard, &arguments.out) {
        bail!(
            "--shard {shard} writes a shard file, not a table: --out {} must end in .jsonl",
            path.display()
        );
    }
    let sweep = plan_sweep(arguments)?;
    for skipped in sweep.skipped() {
        note(&format!("skipped: {}: {}", skipped.combination, skipped.reason));
    }
    let mut finished_runs = FinishedRuns::default();
    let mut shard_file = match &arguments.out {
        None => None,
        Some(out) => {
            Some(ShardFile::open(&out.shard_path(), &sweep, &mut finished_runs, arguments.shard)?)
        }
    };
    let earlier_run_count = finished_runs.count();
    if earlier_run_count > 0 {
        note(&format!("{earlier_run_count} of {} runs are already finished", sweep.run_count()));
    }
    let mut remaining_runs = finished_runs.missing_runs(&sweep);
    remaining_runs
        .retain(|run_number| arguments.shard.is_none_or(|shard| shard.contains(*run_number)));
    let mut program_versions = finished_runs.program_versions();
    if !remaining_runs.is_empty() {
        program_versions.insert(sweep.program_version().to_owned());
    }
    output::warn_of_mixed_versions(&program_versions);
    let stop = Stop::on_signals()?;
    let jobs = arguments.jobs.or_else(|| thread::available_parallelism().ok());
    let jobs = jobs.unwrap_or(NonZero::<usize>::MIN);
    let mut runs_with_refusals = 0_u64;
    workers::run(&sweep, &remaining_runs, jobs, &stop, &mut |run_number, run_result| {
        runs_with_refusals += u64::from(run_result.refused > 0);
        let line = finished_runs.add(&sweep, run_number, run_result)?;
        shard_file.as_mut().map_or(Ok(()), |shard_file| shard_file.append(line))
    })?;
    if runs_with_refusals > 0 {
        warn(&format!(
            "in {runs_with_refusals} of {} runs the cluster refused scheduled commands; `ringside run` \
             with the same settings lists them",
            remaining_runs.len()
        ));
    }
    let has_run_all_remaining =
        remaining_runs.iter().all(|run_number| finished_runs.contains(*run_number));
    output_results(
        arguments,
        &sweep,
        &finished_runs,
        shard_file,
        earlier_run_count,
        has_run_all_remaining,
    )?;
    Ok(if has_run_all_remaining { ExitCode::SUCCESS } else { ExitCode::from(STOPPED) })
}

/// Returns the sweep that the command line asks for.
fn plan_sweep(arguments: &Sweep) -> Result<CheckedSweep> {
    let name = &arguments.scenario;
    let source = Source::read(name, &arguments.changes)?;
    if source.link().is_some() {
        bail!("a sweep needs a scenario, but a link is a single run");
    }
    if let Some(out) = &arguments.out {
        let shard_path = out.shard_path();
        let out = out.path();
        let separate_shard_path = (shard_path != out).then_some(&*shard_path);
        check_no_overwrite(
            &[("--out", Some(out)), ("--out", separate_shard_path)],
            &[Path::new(name)],
        )?;
    }
    let scenario = source.scenario_json()?;
    // Warn about events that are scheduled after the end of the run. The scenario may be invalid until `--vary` is
    // applied, so ignore errors here. `CheckedSweep::new` below checks the scenario with the varied values.
    if let Ok(base) = Scenario::from_value(scenario.clone()) {
        let end =
            Instant::ZERO + arguments.until.map_or(base.duration, |until| until.max(base.duration));
        warnings::about_late_events(&base, end).iter().for_each(|warning| warn(warning));
    }
    let plan = SweepPlan {
        program_version: VERSION.to_owned(),
        scenario,
        vary: arguments.vary.clone(),
        seeds: arguments.seeds,
        first_seed: arguments.seed,
        until: arguments.until,
        trials: arguments.trials,
        skip_impossible: arguments.skip_impossible,
    };
    CheckedSweep::new(plan).map_err(|error| match error {
        PlanError::Grid(_) | PlanError::Impossible { .. } => anyhow!("--vary: {error}"),
        PlanError::Seeds | PlanError::TooManyRuns => {
            anyhow!("--seeds {}: {error}", arguments.seeds)
        }
        PlanError::Scenario(error) => source.locate_error(&error),
    })
}

/// Writes and prints the results so far. `earlier_run_count` is the number of runs that were finished before this
/// command started. `has_run_all_remaining` says whether this command finished all the runs that it had to do.
fn output_results(
    arguments: &Sweep,
    sweep: &CheckedSweep,
    finished_runs: &FinishedRuns,
    shard_file: Option<ShardFile>,
    earlier_run_count: u64,
    has_run_all_remaining: bool,
) -> Result<()> {
    let mut summary =
        SweepSummary::new(sweep, finished_runs, finished_runs.count() - earlier_run_count);
    summary.out = arguments.out.as_ref().map(Out::to_string);
    let progress_text = format!("{} of {} runs", finished_runs.count(), sweep.run_count());
    if let Some(out @ Out::ShardFile(_)) = &arguments.out {
        shard_file.map_or(Ok(()), |shard_file| shard_file.put_in_order(sweep, finished_runs))?;
        if !has_run_all_remaining {
            note(&format!("interrupted: run the same command to continue from {out}"));
        }
        return print(&if arguments.json {
            summary.json()?
        } else {
            format!("{progress_text} are in {out}")
        });
    }
    let row_mode =
        if arguments.each_seed { RowMode::EachRun } else { RowMode::FinishedCombinations };
    let table = sweep.table(finished_runs, row_mode);
    let is_sweep_complete = finished_runs.count() == sweep.run_count();
    if let (Some(out), Some(shard_file)) = (&arguments.out, shard_file) {
        // If no row is complete yet, keep any existing file instead of overwriting it with an empty table.
        if !table.rows.is_empty() {
            write_atomically(out.path(), &output::csv(&table)?)?;
        }
        if is_sweep_complete {
            shard_file.remove()?;
        } else {
            note(&format!(
                "interrupted: {progress_text} are finished and saved in {}; run the same command to \
                 continue. {out} has {} finished rows",
                out.shard_path().display(),
                table.rows.len()
            ));
        }
    } else if !is_sweep_complete {
        note(&format!(
            "interrupted: {progress_text} are finished, but not saved; use --out to save them"
        ));
    }
    summary.rows = Some(&table);
    if arguments.json { print(&summary.json()?) } else { output::print_table(&table) }
}
