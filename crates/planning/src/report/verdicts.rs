//! The section with the verdicts: the invariants of the runs, and the checkers' verdicts on single keys.

use ringside_lab::guarantees::invariants_from_verdicts;
use ringside_sorted::sort_by_key;

use super::document::Block;
use super::run::{ReportedRun, table_by_run, table_of_items};
use ringside_lab::format::{client_text, count, joined, moment, thousands};
use ringside_lab::guarantees::InvariantStatus;
use ringside_lab::verdict::Verdict;

/// The maximum number of keys that are listed for a run.
const MAX_KEYS: usize = 20;

/// Returns the section with the verdicts.
pub(super) fn blocks(runs: &[ReportedRun<'_>]) -> Vec<Block> {
    let lists = runs.iter().map(|run| invariants_from_verdicts(run.lab, &run.verdicts));
    let lists: Vec<Vec<InvariantStatus>> = lists.collect();
    // A run without requests has no verdicts, so its list is shorter.
    let longest = lists.iter().max_by_key(|list| list.len()).map_or_default(Vec::as_slice);
    let row = |status: &InvariantStatus| {
        let cell = |list: &Vec<InvariantStatus>| {
            let found = list.iter().find(|other| other.invariant == status.invariant);
            found.map_or("No client used any key.".to_owned(), |status| {
                format!("{} {}", status.describe_finding(), status.describe_guarantee())
            })
        };
        (status.invariant.name(), lists.iter().map(cell).collect())
    };
    let mut blocks = vec![
        Block::Heading("Verdicts"),
        Block::Text("These verdicts cover the whole run.".to_owned()),
        Block::Table(table_by_run(runs, longest.iter().map(row))),
        Block::List(runs.iter().map(summary).collect()),
    ];
    let headers = ["key", "operations", "linearizable", "session guarantees"];
    if let Some((table, note)) =
        table_of_items(runs, &headers, MAX_KEYS, |run| key_rows(&run.verdicts))
    {
        blocks.push(Block::Table(table));
        blocks.extend(note.map(Block::Text));
    }
    blocks
}

/// Counts the verdicts on the keys of a run, in a sentence.
fn summary(run: &ReportedRun<'_>) -> String {
    let verdicts = &run.verdicts;
    let count_with =
        |answer| verdicts.iter().filter(|verdict| verdict.linearizable == answer).count() as u64;
    format!(
        "{}: {} checked; {} linearizable, {} not, {} unknown.",
        run.name,
        count(verdicts.len() as u64, "key"),
        thousands(count_with(Some(true))),
        thousands(count_with(Some(false))),
        thousands(count_with(None))
    )
}

/// Returns a row for each key: first keys with a violation, then keys without a verdict, each group busiest first.
fn key_rows(verdicts: &[Verdict]) -> Vec<Vec<String>> {
    let rank = |verdict: &Verdict| {
        let is_broken = verdict.linearizable == Some(false)
            || verdict.sessions.iter().any(|session| !session.holds);
        (!is_broken, verdict.linearizable.is_some(), u64::MAX - verdict.operations)
    };
    let mut sorted: Vec<&Verdict> = verdicts.iter().collect();
    sort_by_key(&mut sorted, |verdict| rank(verdict));
    sorted.into_iter().map(key_row).collect()
}

fn key_row(verdict: &Verdict) -> Vec<String> {
    let operations = match verdict.unchecked_operations {
        0 => thousands(verdict.operations),
        left_out => {
            let all = thousands(verdict.operations + left_out);
            format!("the first {} of {all}", thousands(verdict.operations))
        }
    };
    let linearizable = match (verdict.linearizable, verdict.broken_by, &verdict.unknown_reason) {
        (Some(true), ..) => "yes".to_owned(),
        (Some(false), Some(violation), _) => format!("no, since {}", moment(violation.at)),
        (Some(false), None, _) => "no".to_owned(),
        (None, _, Some(reason)) => format!("unknown: {reason}"),
        (None, _, None) => "unknown".to_owned(),
    };
    let broken =
        verdict.sessions.iter().filter(|session| !session.holds).map(|session| session.guarantee);
    let broken: Vec<&str> = broken.collect();
    let sessions = match (verdict.sessions.is_empty(), broken.is_empty()) {
        (true, _) => "unknown".to_owned(),
        (false, true) => "kept".to_owned(),
        (false, false) => format!("broken: {}", joined(&broken)),
    };
    vec![client_text(&verdict.key), operations, linearizable, sessions]
}
