//! `ringside report`.

use std::path::{Path, PathBuf};

use anyhow::{Result, bail};
use clap::Args;
use ringside_lab::twins::Twins;
use ringside_lab::{Duration, Instant, Lab};
use ringside_planning::report::{ReportFormat, Subject, report};

use crate::arguments::ChosenRun;
use crate::identity::check_no_overwrite;
use crate::input;
use crate::sink::Sink;
use crate::terminal::print;
use crate::values;

#[derive(Args, Debug)]
pub(crate) struct Report {
    #[command(flatten)]
    chosen: ChosenRun,

    /// A second run to compare with; --seed and --set apply to both
    other: Option<String>,

    /// Compare with the same run after this change, such as cluster.r=1; can be repeated
    #[arg(long, value_name = "FIELD=VALUE", conflicts_with = "other")]
    twin: Vec<String>,

    /// How long to run in virtual time, such as 60s [default: each scenario's duration, or the link's time]
    #[arg(long, value_name = "TIME", value_parser = values::until, allow_hyphen_values = true)]
    until: Option<Duration>,

    /// Write to a .md or .html file [default: Markdown on stdout]
    #[arg(short, long, value_name = "FILE")]
    out: Option<PathBuf>,

    /// The address of the app, so that the report's links open there
    #[arg(long, value_name = "URL", value_parser = values::url)]
    base: Option<String>,
}

/// Runs one or two scenarios and writes a report about them.
pub(crate) fn write(arguments: &Report) -> Result<()> {
    let Report { chosen, other, until, out, base, .. } = arguments;
    let format = out.as_deref().map_or(Ok(ReportFormat::Markdown), format)?;
    let (run, end) = chosen.open(*until)?;
    let second = second(arguments).map(|run| run.open(*until)).transpose()?;
    let mut inputs = chosen.input_paths();
    inputs.extend(other.as_deref().map(Path::new));
    check_no_overwrite(&[("--out", out.as_deref())], &inputs)?;
    let file = Sink::open("--out", out.as_deref())?;
    let text = match second {
        None => of_one(run, end, base.as_deref(), format),
        Some((second, its_end)) => of_two([run, second], [end, its_end], base.as_deref(), format),
    };
    match file {
        Some(file) => Sink::finish_all([Some(file.with_text(&text))]),
        None => print(text.trim_end()),
    }
}

/// Returns the second run, or `None` if the report is about one.
fn second(arguments: &Report) -> Option<ChosenRun> {
    let Report { chosen, other, twin, .. } = arguments;
    let run = |scenario: &str, changes| ChosenRun {
        scenario: scenario.to_owned(),
        seed: chosen.seed,
        changes,
        workload: chosen.workload.clone(),
    };
    match other {
        Some(other) => Some(run(other, chosen.changes.and(&[]))),
        None if twin.is_empty() => None,
        None => Some(run(&chosen.scenario, chosen.changes.and(twin))),
    }
}

fn of_one(mut run: Lab, end: Instant, base_url: Option<&str>, format: ReportFormat) -> String {
    run.advance_to(end);
    report(&Subject { run: &run, other: None, base_url }, format)
}

/// Writes a report about two runs. Their answers are compared up to the end of the shorter one.
fn of_two(
    runs: [Lab; 2],
    ends: [Instant; 2],
    base_url: Option<&str>,
    format: ReportFormat,
) -> String {
    let [run, other] = runs;
    let mut twins = Twins::of(run, other);
    twins.advance_to(ends[0].min(ends[1]));
    let answers = twins.compared_in_english();
    let [mut run, mut other] = twins.into_sides();
    run.advance_to(ends[0]);
    other.advance_to(ends[1]);
    report(&Subject { run: &run, other: Some((&other, &answers)), base_url }, format)
}

/// Returns the format of a file by the ending of its name.
fn format(path: &Path) -> Result<ReportFormat> {
    if input::is_standard_stream(path) {
        return Ok(ReportFormat::Markdown);
    }
    let ending = path.extension().map(|extension| extension.to_string_lossy().to_lowercase());
    match ending.as_deref() {
        Some("md" | "markdown") => Ok(ReportFormat::Markdown),
        Some("html" | "htm") => Ok(ReportFormat::Html),
        _ => bail!("--out {}: the name must end in .md or in .html", path.display()),
    }
}
