//! `ringside merge`.

use std::path::Path;
use std::process::ExitCode;

use anyhow::{Context as _, Result, bail};
use ringside_planning::sweep::{FinishedRuns, RowMode, Sweep};

use super::arguments::{Merge, Out};
use super::output::{self, SweepSummary};
use super::shard_file::write_atomically;
use crate::input;
use crate::terminal::{print, warn};

/// The number of missing runs that are named one by one.
const NAMED: usize = 6;

/// Joins the parts of a sweep.
pub(crate) fn merge(arguments: &Merge) -> Result<ExitCode> {
    let mut parts: Vec<&Path> = arguments.parts.iter().map(AsRef::as_ref).collect();
    // The finished runs of an existing output file are kept.
    if let Some(Out::ShardFile(path)) = arguments.out.as_ref().filter(|out| out.path().exists()) {
        parts.push(path);
    }
    let mut whole: Option<(Sweep, FinishedRuns)> = None;
    for part in parts {
        let name = input::name(part);
        let mut text = input::read(part)?;
        // An editor may have taken the line feed from a last line that is whole.
        let last = text.rsplit('\n').next().unwrap_or_default();
        if serde_json::from_str::<serde_json::Value>(last).is_ok() {
            text.push('\n');
        }
        if whole.is_none() {
            let sweep = read_header(&text).with_context(|| format!("{name}: line 1"))?;
            whole = Some((sweep, FinishedRuns::default()));
        }
        let Some((sweep, runs)) = &mut whole else { continue };
        runs.add_shard_file(sweep, &text).context(name)?;
    }
    let Some((sweep, runs)) = whole else { bail!("there are no shard files") };
    output::warn_of_mixed_versions(&runs.program_versions());
    let missing = describe_missing(&sweep, &runs);
    let mut summary = SweepSummary::new(&sweep, &runs, 0);
    summary.out = arguments.out.as_ref().map(Out::to_string);
    if let Some(out @ Out::ShardFile(path)) = &arguments.out {
        write_atomically(path, runs.text(&sweep).as_bytes())?;
        missing.iter().for_each(|missing| warn(missing));
        let text = format!("{} of {} runs are in {out}", runs.count(), sweep.run_count());
        print(&if arguments.json { summary.json()? } else { text })?;
        return Ok(ExitCode::SUCCESS);
    }
    if let Some(missing) = &missing {
        if !arguments.partial {
            bail!("{missing}; add --partial to merge the finished runs anyway");
        }
        warn(missing);
    }
    let of = if arguments.each_seed { RowMode::EachRun } else { RowMode::BegunCombinations };
    let table = sweep.table(&runs, of);
    if let Some(out) = &arguments.out {
        write_atomically(out.path(), &output::csv(&table)?)?;
    }
    summary.rows = Some(&table);
    if arguments.json {
        print(&summary.json()?)?;
    } else {
        output::print_table(&table)?;
    }
    Ok(ExitCode::SUCCESS)
}

/// Reads the sweep from the first line of a shard file.
fn read_header(text: &str) -> Result<Sweep> {
    let (line, _) =
        text.trim_start().split_once('\n').context("this is not a sweep's shard file")?;
    Ok(Sweep::from_header_line(line)?)
}

/// Returns a sentence that names the missing runs, or `None` if all are there.
fn describe_missing(sweep: &Sweep, runs: &FinishedRuns) -> Option<String> {
    let missing = runs.missing_runs(sweep);
    if missing.is_empty() {
        return None;
    }
    let shards = runs.shards_of(&missing).unwrap_or_default();
    let shards: Vec<String> = shards.iter().map(ToString::to_string).collect();
    let of = match &shards[..] {
        [] => String::new(),
        shards => format!(", from --shard {}", shards.join(" and ")),
    };
    let mut named: Vec<String> =
        missing.iter().take(NAMED).map(|run| sweep.describe_run(*run)).collect();
    if missing.len() > NAMED {
        named.push(format!("and {} more", missing.len() - NAMED));
    }
    let count = missing.len();
    let all = sweep.run_count();
    Some(format!("{count} of {all} runs are missing{of}: {}", named.join(", ")))
}
