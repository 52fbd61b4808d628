//! `ringside invariants`.

use anyhow::{Context as _, Result};
use clap::Args;
use ringside_lab::Duration;
use ringside_lab::guarantees::invariants;
use ringside_lab::guarantees::invariants_of_all_keys;
use ringside_lab::guarantees::{Finding, InvariantStatus, Outcome};
use serde::Serialize;

use crate::arguments::ChosenRun;
use crate::output::print_json;
use crate::terminal::{coloured, print_wrapped};
use crate::values;

#[derive(Args, Debug)]
pub(crate) struct Invariants {
    #[command(flatten)]
    chosen: ChosenRun,

    /// Check the history of this key only [default: every key]
    #[arg(long)]
    key: Option<String>,

    /// Stop at this virtual time, such as 60s [default: the scenario's end, or the link's time]
    #[arg(long, value_name = "TIME", value_parser = values::until, allow_hyphen_values = true)]
    until: Option<Duration>,

    /// Print a JSON array instead of text
    #[arg(long)]
    json: bool,
}

/// An invariant, as JSON.
#[derive(Serialize)]
struct InvariantRow<'a> {
    id: &'static str,
    name: &'static str,
    #[serde(rename = "promised")]
    guaranteed: bool,
    /// The reason why the invariant is not guaranteed.
    exception: Option<&'a str>,
    /// Whether it has held, or `None` if this is not known.
    holds: Option<bool>,
    /// The time at which it was broken first.
    broken_at_ms: Option<f64>,
    why: Option<String>,
}

/// Runs a scenario, and lists which invariants its configuration guarantees and which have held.
pub(crate) fn list(arguments: &Invariants) -> Result<()> {
    let (mut lab, until) = arguments.chosen.open(arguments.until)?;
    lab.advance_to(until);
    let list = match &arguments.key {
        Some(key) => {
            let verdict = lab
                .verdict(key)
                .with_context(|| format!("--key {key}: no client used this key"))?;
            invariants(&lab, Some(&verdict))
        }
        None => invariants_of_all_keys(&lab),
    };
    if arguments.json {
        let rows: Vec<InvariantRow> = list.iter().map(row).collect();
        return print_json(&rows);
    }
    let title = format!("{}, at {}", lab.scenario().title, lab.now());
    let lines = list.iter().map(text);
    print_wrapped(&[title, String::new()].into_iter().chain(lines).collect::<Vec<_>>().join("\n"))
}

fn row(status: &InvariantStatus) -> InvariantRow<'_> {
    let (holds, broken_at_ms, why) = match &status.finding {
        Finding::Holds => (Some(true), None, None),
        Finding::Broken(evidence) => {
            (Some(false), Some(evidence.at.as_ms()), Some(evidence.why.clone()))
        }
        Finding::Differs { .. } => (Some(false), None, Some(status.describe_finding())),
        Finding::Unknown(_) => (None, None, Some(status.describe_finding())),
    };
    let id = status.invariant.id();
    let name = status.invariant.name();
    let guaranteed = status.why_not_guaranteed.is_none();
    let exception = status.why_not_guaranteed.as_deref();
    InvariantRow { id, name, guaranteed, exception, holds, broken_at_ms, why }
}

/// Returns the lines of an invariant.
fn text(status: &InvariantStatus) -> String {
    let sign = match status.outcome() {
        Outcome::Kept => coloured("held  ", true),
        Outcome::Broken => coloured("BROKEN", false),
        Outcome::HeldWithoutGuarantee => "-     ".to_owned(),
        Outcome::Undecided => "?     ".to_owned(),
    };
    let lines = [Some(status.describe_finding()), Some(status.describe_guarantee())];
    let lines = lines.into_iter().flatten().map(|line| format!("\n          {line}"));
    format!("  {sign}  {}{}", status.invariant.name(), lines.collect::<String>())
}
