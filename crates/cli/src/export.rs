//! `ringside export`.

use std::path::{Path, PathBuf, absolute};

use anyhow::{Result, anyhow, bail};
use clap::{Args, ValueEnum};
use ringside_lab::Duration;
use ringside_lab::slo::Timescale;
use ringside_planning::rules::{LEFT_OUT_NOTE, RulesFormat, RulesTest, Store, rules};

use crate::arguments::ChosenRun;
use crate::identity::check_no_overwrite;
use crate::input;
use crate::sink::Sink;
use crate::terminal::{note, print};
use crate::values;

#[derive(Args, Debug)]
pub(crate) struct Export {
    /// The format of the file
    #[arg(value_enum)]
    format: Format,

    #[command(flatten)]
    chosen: ChosenRun,

    /// The store whose built-in metrics are also used
    #[arg(long, value_enum, default_value_t = StoreName::Cassandra)]
    store: StoreName,

    /// Write to a file instead of stdout
    #[arg(short, long, value_name = "FILE")]
    out: Option<PathBuf>,

    /// Run the scenario, and write a test for `promtool test rules` that expects its alerts; needs --out
    #[arg(long, value_name = "FILE")]
    test: Option<PathBuf>,

    /// How long the test's run takes in virtual time, such as 60s [default: the scenario's duration, or the link's
    /// time]
    #[arg(long, value_name = "TIME", value_parser = values::until, allow_hyphen_values = true)]
    until: Option<Duration>,

    /// Divide all durations by 60, as the app does: an hour becomes a minute
    #[arg(long)]
    compressed: bool,
}

/// The format of exported SLOs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// Recording and alert rules for Prometheus
    Prometheus,
    #[value(help = "SLOs, indicators and alert policies in OpenSLO v1 format")]
    Openslo,
    /// SLOs for Sloth
    Sloth,
    /// A dashboard for Grafana
    Grafana,
}

/// A store that people run.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum StoreName {
    /// Apache Cassandra
    Cassandra,
    #[value(help = "ScyllaDB")]
    Scylla,
    /// Riak KV
    Riak,
}

impl From<Format> for RulesFormat {
    fn from(format: Format) -> Self {
        match format {
            Format::Prometheus => Self::Prometheus,
            Format::Openslo => Self::OpenSlo,
            Format::Sloth => Self::Sloth,
            Format::Grafana => Self::Grafana,
        }
    }
}

impl From<StoreName> for Store {
    fn from(store: StoreName) -> Self {
        match store {
            StoreName::Cassandra => Self::Cassandra,
            StoreName::Scylla => Self::Scylla,
            StoreName::Riak => Self::Riak,
        }
    }
}

/// Writes a scenario's SLOs in the chosen format, and a test of the rules.
pub(crate) fn export(arguments: &Export) -> Result<()> {
    let Export { format, chosen, store, out, test, until, compressed } = arguments;
    if test.is_some() && *format != Format::Prometheus {
        bail!("--test works only with `export prometheus`");
    }
    if until.is_some() && test.is_none() {
        bail!("--until needs --test");
    }
    let (lab, until) = chosen.open(*until)?;
    if lab.scenario().slo.objectives.is_empty() {
        bail!("{}: slo.objectives is empty, so there is nothing to export", chosen.scenario);
    }
    let outputs = [("--out", out.as_deref()), ("--test", test.as_deref())];
    check_no_overwrite(&outputs, &chosen.input_paths())?;
    let timescale = if *compressed { Timescale::Compressed } else { Timescale::Full };
    let store = Store::from(*store);
    let exported = rules(lab.scenario(), RulesFormat::from(*format), store, timescale);
    if out.is_some() {
        note(LEFT_OUT_NOTE.english());
    }
    let Some(test) = test else { return write("--out", out.as_deref(), &exported) };
    let Some(out) = out.as_deref().filter(|out| !input::is_standard_stream(out)) else {
        bail!("--test needs --out FILE, because the test refers to the rules file by name");
    };
    let rules_file = path_from(test, out)?;
    let test = Sink::open("--test", Some(test))?;
    let out = Sink::open("--out", Some(out))?.map(|file| file.with_text(&exported));
    let mut unit_test = RulesTest::new(&lab, until, store, timescale);
    while !unit_test.advance(u64::MAX) {}
    if unit_test.alerts_raised() == 0 {
        note("this run raised no alert, so the test expects none");
    }
    Sink::finish_all([out, test.map(|file| file.with_text(&unit_test.text(&rules_file)))])
}

/// Writes a text to the file of an option, or to the standard output.
fn write(option: &'static str, path: Option<&Path>, text: &str) -> Result<()> {
    match Sink::open(option, path)? {
        Some(file) => Sink::finish_all([Some(file.with_text(text))]),
        None => print(text.trim_end()),
    }
}

/// Returns the path of the rules as promtool reads it in a test: a pattern that begins at the test's folder.
fn path_from(test: &Path, rules: &Path) -> Result<String> {
    let out_error = |error| anyhow!("--out {}: {}", rules.display(), input::reason(&error));
    let whole = absolute(rules).map_err(out_error)?;
    let is_beside = absolute(test).map_err(out_error)?.parent() == whole.parent();
    let name = whole.file_name().map(Path::new).filter(|_| is_beside);
    let path = name.unwrap_or(&whole).display().to_string();
    let is_pattern = |letter: &char| cfg!(unix) && "*?[\\".contains(*letter);
    Ok(path
        .chars()
        .flat_map(|character| is_pattern(&character).then_some('\\').into_iter().chain([character]))
        .collect())
}
