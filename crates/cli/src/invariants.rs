//! `ringside invariants`.

use anyhow::{Context as _, Result};
use clap::Args;
use ringside_lab::Duration;
use ringside_lab::guarantees::invariants;
use ringside_lab::guarantees::invariants_of_all_keys;
use ringside_lab::guarantees::{Finding, Invariant, InvariantStatus, Outcome};
use serde::Serialize;

use crate::arguments::ChosenRun;
use crate::output::print_json;
use crate::terminal::{coloured, print_wrapped};
use crate::values;

/// The width of the column that says whether an invariant has held.
const FINDING_WIDTH: usize = 9;
/// The width of the column that says whether an invariant is guaranteed.
const GUARANTEE_WIDTH: usize = 14;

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
    /// Whether it was guaranteed when it broke, which is a bug in Ringside. It is `None` if it has not broken.
    guaranteed_when_broken: Option<bool>,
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
    let mut lines = vec![title, String::new()];
    lines.push(format!("{:<FINDING_WIDTH$}guaranteed", "so far"));
    lines.extend(list.iter().map(table_line));
    lines.extend(notes("What happened:", &list, |status| {
        (status.finding != Finding::Holds).then(|| status.describe_finding())
    }));
    lines.extend(notes("Why not guaranteed:", &list, |status| status.why_not_guaranteed.clone()));
    lines.extend(notes("Limits:", &list, |status| {
        limit_of_guarantee(status).map(|_| status.describe_guarantee())
    }));
    lines.extend(notes("Bugs:", &list, |status| {
        status
            .is_bug()
            .then(|| format!("{} `ringside run --link` prints it.", status.describe_guarantee()))
    }));
    print_wrapped(&lines.join("\n"))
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
    InvariantRow {
        id,
        name,
        guaranteed,
        exception,
        holds,
        broken_at_ms,
        why,
        guaranteed_when_broken: status.coverage.as_ref().map(|_| status.is_bug()),
    }
}

/// Returns the line of an invariant: whether it has held, whether it is guaranteed, and its name. Scripts rely on the
/// name being last.
fn table_line(status: &InvariantStatus) -> String {
    let padded = |word: &str| format!("{word:<FINDING_WIDTH$}");
    let finding = match status.finding {
        Finding::Holds => coloured(&padded("held"), true),
        Finding::Broken(_) => coloured(&padded("BROKEN"), false),
        Finding::Differs { .. } => padded("not now"),
        Finding::Unknown(_) => padded("unknown"),
    };
    let yes_or_no = if status.why_not_guaranteed.is_none() { "yes" } else { "no" };
    let guarantee = limit_of_guarantee(status).unwrap_or(yes_or_no);
    format!("{finding}{guarantee:<GUARANTEE_WIDTH$}{}", status.invariant.name())
}

/// Returns the limit of a guarantee in a few words, or `None` if the invariant is guaranteed fully or not at all.
fn limit_of_guarantee(status: &InvariantStatus) -> Option<&'static str> {
    match status.outcome() {
        _ if status.why_not_guaranteed.is_some() || status.is_bug() => None,
        Outcome::Broken => Some("only now"),
        _ if status.invariant == Invariant::Agreement => Some("eventually"),
        _ => status.invariant.is_about_order().then_some("for each key"),
    }
}

/// Returns a section with the note that `note_of` gives for each invariant, or no lines if there is no note.
/// Invariants with the same note share a line.
fn notes(
    heading: &str,
    list: &[InvariantStatus],
    note_of: impl Fn(&InvariantStatus) -> Option<String>,
) -> Vec<String> {
    let mut groups: Vec<(String, Vec<&str>)> = Vec::new();
    for status in list {
        let Some(note) = note_of(status) else { continue };
        let name = status.invariant.name();
        match groups.iter_mut().find(|(other, _)| *other == note) {
            Some((_, names)) => names.push(name),
            None => groups.push((note, vec![name])),
        }
    }
    if groups.is_empty() {
        return Vec::new();
    }
    let lines = groups.iter().map(|(note, names)| format!("  {}: {note}", names.join(", ")));
    [String::new(), heading.to_owned()].into_iter().chain(lines).collect()
}
