//! Runs all compatibility checks, and reports the failed checks together.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::thread;

use anyhow::Result;
use serde_json::Value;

use crate::corpus::{Call, calls};
use crate::differences::differences;
use crate::recorded::{self, EXPECTED, RESULTS};

/// The maximum number of reasons given for one broken guarantee.
const REASONS_MAX: usize = 5;

/// The result of a stored file or a call on this build.
pub(crate) struct Found {
    /// The part that no later version may change.
    pub(crate) must: Value,
    /// The part that a correction may change, such as a digest.
    pub(crate) may: Value,
}

/// A tested guarantee: its name, with either the result or the reason why the guarantee is broken.
pub(crate) type Tried = (String, Result<Found>);

/// The difference between what is expected and what was found.
#[derive(Default)]
pub(crate) struct Compared {
    /// The broken guarantees.
    pub(crate) missing: Vec<String>,
    /// The differences that break no guarantee.
    pub(crate) notes: Vec<String>,
}

/// Tries each call of a kind. Fails with a list of the calls whose guarantee is broken.
pub(crate) fn all_hold(kind: &str, attempt: impl Fn(&Call) -> Result<()> + Sync) {
    let calls = calls(kind);
    let tried = in_threads(&calls, attempt);
    let broken = calls.iter().zip(tried).filter_map(|(call, tried)| {
        let reason = tried.err()?;
        Some(format!("{kind} {}: {reason:#}", call.line))
    });
    report(&broken.collect::<Vec<_>>());
}

/// Compares the results of tested guarantees with the recorded results. Returns one line for each broken guarantee.
pub(crate) fn check_against_records(
    tried: &[Tried],
    compare: fn(&Value, &Value) -> Compared,
) -> Vec<String> {
    if recorded::is_blessing() {
        let found = || tried.iter().filter_map(|(name, found)| Some((name, found.as_ref().ok()?)));
        recorded::add_expected(
            found().map(|(name, found)| (name.clone(), found.must.clone())).collect(),
        );
        recorded::replace_results(
            found().map(|(name, found)| (name.clone(), found.may.clone())).collect(),
        );
    }
    let expected = recorded::rows(EXPECTED);
    let results = recorded::rows(RESULTS);
    let mut broken = recorded::untried(&expected, tried.iter().map(|(name, _)| name.as_str()));
    for (name, found) in tried {
        let found = match found {
            Ok(found) => found,
            Err(reason) => {
                broken.push(format!("{name}: {reason:#}"));
                continue;
            }
        };
        let Compared { missing, mut notes } = match expected.get(name) {
            Some(expected) => compare(expected, &found.must),
            None if found.must.is_null() => Compared::default(),
            None => {
                broken.push(format!("{name}: it is new, and not recorded yet (RINGSIDE_BLESS=1)"));
                continue;
            }
        };
        let changes = results.get(name).map(|before| differences(before, &found.may));
        let changes = changes.iter().flatten();
        notes.extend(
            changes.map(|difference| format!("{} became {}", difference.before(), difference.now)),
        );
        if !notes.is_empty() {
            println!("note: {name}: {}", first(&notes));
        }
        if !missing.is_empty() {
            broken.push(format!("{name}: {}", first(&missing)));
        }
    }
    broken
}

/// Fails if any guarantee is broken, and names all broken guarantees.
pub(crate) fn report(broken: &[String]) {
    let count = broken.len();
    let lines = broken.join("\n  ");
    assert!(broken.is_empty(), "broken guarantees: {count}\n  {lines}\n");
}

/// Joins the first reasons, and counts the others.
fn first(reasons: &[String]) -> String {
    let more = reasons.len().saturating_sub(REASONS_MAX);
    let shown = reasons[..reasons.len() - more].join("; ");
    if more > 0 { format!("{shown}; and {more} more") } else { shown }
}

/// Does the same with each item, on as many threads as there are processors. The results have the order of the items.
pub(crate) fn in_threads<T: Sync, R: Send>(items: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let next = AtomicUsize::new(0);
    let done = Mutex::new(Vec::new());
    let work_on = || {
        while let Some((index, item)) =
            items.iter().enumerate().nth(next.fetch_add(1, Ordering::Relaxed))
        {
            let result = work(item);
            done.lock().unwrap_or_else(PoisonError::into_inner).push((index, result));
        }
    };
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(work_on);
        }
    });
    let mut done = done.into_inner().unwrap_or_else(PoisonError::into_inner);
    done.sort_by_key(|(index, _)| *index);
    done.into_iter().map(|(_, result)| result).collect()
}
