//! A series is a named set of measured times in a latency file, such as `READ` or `write_ms`. This module infers from
//! the name which kind of operation the series measures.

use ringside_language::text;
use ringside_sorted::SortedSet;

use super::distribution::Distribution;
use super::problem::LatencyProblem;
use super::{Note, Unit, selection};

/// Words that name a read.
const READ_WORDS: [&str; 9] =
    ["read", "reads", "readlatency", "get", "gets", "getitem", "getobject", "select", "selects"];
/// Words that name a write.
const WRITE_WORDS: [&str; 13] = [
    "write",
    "writes",
    "put",
    "puts",
    "insert",
    "inserts",
    "update",
    "updates",
    "mutation",
    "upsert",
    "putitem",
    "putobject",
    "writelatency",
];
/// Words that mark a series as something other than ordinary reads or writes: a special or failed operation, or a
/// total.
const OTHER_OPERATION_WORDS: [&str; 21] = [
    "cas",
    "lwt",
    "paxos",
    "range",
    "scan",
    "view",
    "wt",
    "speculative",
    "repair",
    "delete",
    "cleanup",
    "verify",
    "total",
    "aggregated",
    "overall",
    "failed",
    "failure",
    "error",
    "errors",
    "timeout",
    "timeouts",
];
/// Words that name a write only if they are the whole name: `SET` is a write, but `result set` is not.
const STANDALONE_WRITE_WORDS: [&str; 4] = ["set", "sets", "post", "patch"];
/// Words that begin the name of an operation, a series or a column that measures a node's local work.
const LOCAL_FIRST_WORDS: [&str; 2] = ["local", "replica"];
/// Words anywhere in the name of a Prometheus metric that measures a node's local work.
const LOCAL_METRIC_WORDS: [&str; 8] =
    ["local", "replica", "table", "keyspace", "family", "columnfamily", "cf", "vnode"];
/// The last words of the names of consistency levels, such as `quorum` in `LOCAL_QUORUM`.
const LEVEL_WORDS: [&str; 7] = ["one", "two", "three", "quorum", "all", "any", "serial"];
/// Words that are ignored in a name. Among them are `st` and `raw`, with which cassandra-stress and scylla-bench mark
/// service times (latencies without queueing at the client).
pub(super) const IGNORED_WORDS: [&str; 12] = [
    "latency",
    "latencies",
    "lat",
    "time",
    "times",
    "duration",
    "response",
    "line",
    "st",
    "raw",
    "ok",
    "success",
];

/// The times of one kind of operation.
#[derive(Clone, Debug, PartialEq)]
pub struct Series {
    /// The name in the file. The user can give this name as the *tag*, the option that selects a series.
    pub name: String,
    /// The kind of operation that was measured.
    pub kind: SeriesKind,
    /// The measured times.
    pub distribution: Distribution,
}

/// The kind of operation that a series measures, and whether its times include the network.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SeriesKind {
    /// Reads, from a coordinator or client to the replicas and back.
    Read,
    /// Writes, from a coordinator or client to the replicas and back.
    Write,
    /// The work of one replica for a read, without the network.
    LocalRead,
    /// The work of one replica for a write, without the network.
    LocalWrite,
    /// Any other operation, or an operation without a name.
    Unknown,
}

impl SeriesKind {
    /// Infers the kind from the name of an operation, a series or a column. The kind is `LocalRead` or `LocalWrite`
    /// only if the name begins with `local` or `replica`.
    pub(super) fn from_name(name: &str) -> Self {
        // A rate, such as `reads/s`, is not a time.
        if Unit::is_rate(name) {
            return Self::Unknown;
        }
        let words = significant_words(name);
        if matches!(&words[..], [word] if STANDALONE_WRITE_WORDS.contains(&&**word)) {
            return Self::Write;
        }
        Self::from_words(
            &words,
            words.first().is_some_and(|word| LOCAL_FIRST_WORDS.contains(&&**word)),
        )
    }

    /// Infers the kind of a Prometheus metric. `name` is the metric's name, followed by the values of labels such as
    /// `operation`.
    pub(super) fn from_metric(name: &str) -> Self {
        let words = significant_words(name);
        let has_any_of = |keywords: &[&str]| words.iter().any(|word| keywords.contains(&&**word));
        Self::from_words(&words, has_any_of(&LOCAL_METRIC_WORDS) && !has_any_of(&["coordinator"]))
    }

    /// Infers the kind from a name's significant words.
    fn from_words(words: &[String], is_local: bool) -> Self {
        let has_any_of = |keywords: &[&str]| words.iter().any(|word| keywords.contains(&&**word));
        match (
            has_any_of(&READ_WORDS),
            has_any_of(&WRITE_WORDS),
            has_any_of(&OTHER_OPERATION_WORDS),
            is_local,
        ) {
            (true, false, false, false) => Self::Read,
            (false, true, false, false) => Self::Write,
            (true, false, false, true) => Self::LocalRead,
            (false, true, false, true) => Self::LocalWrite,
            _ => Self::Unknown,
        }
    }
}

/// Returns the words of a name in lower case, without consistency levels, units and [`IGNORED_WORDS`].
fn significant_words(name: &str) -> Vec<String> {
    let mut significant: Vec<String> = Vec::new();
    for word in split_words(name).map(str::to_lowercase) {
        if LEVEL_WORDS.contains(&&*word) {
            // In `LOCAL_QUORUM` and `EACH_QUORUM`, the previous word is part of the level too.
            significant.pop_if(|previous| previous == "local" || previous == "each");
        } else if !IGNORED_WORDS.contains(&&*word) && Unit::find(&word).is_none() {
            significant.push(word);
        }
    }
    significant
}

/// Whether a name is *plain*: it means just "read" or "write", such as `GET`, `READ-st` or `read LOCAL_ONE (ms)`.
pub(super) fn is_plain_name(name: &str) -> bool {
    significant_words(name).len() == 1 && SeriesKind::from_name(name) != SeriesKind::Unknown
}

/// Whether a name is the HTTP method POST. A POST is usually a write, but some stores also use it for queries.
pub(super) fn is_post(name: &str) -> bool {
    significant_words(name) == ["post"]
}

/// Returns the note for a file whose POST requests are used as its writes.
pub(super) fn post_note() -> Note {
    text!("its POST requests are read as writes, although a POST can also be a query")
        .to_owned()
        .into()
}

/// If a kind of operation has a series with a plain name, changes the other series of that kind to `Unknown`, so that
/// predictions do not use them. For example, `READ` is preferred to `Intended-READ` or `read_input`. Any other write is
/// preferred to `POST`.
pub(super) fn prefer_plain_names(series: &mut [Series]) {
    if series.iter().any(|series| series.kind == SeriesKind::Write && !is_post(&series.name)) {
        for series in series.iter_mut().filter(|series| is_post(&series.name)) {
            series.kind = SeriesKind::Unknown;
        }
    }
    let plainly_named = series.iter().filter(|series| is_plain_name(&series.name));
    let kinds_with_plain_name = SortedSet::from_unsorted(plainly_named.map(|series| series.kind));
    for series in series.iter_mut().filter(|series| {
        kinds_with_plain_name.contains(&series.kind) && !is_plain_name(&series.name)
    }) {
        series.kind = SeriesKind::Unknown;
    }
}

/// Fails, and asks the user for a tag, if the names do not make clear which series to use. For example, with `get_user`
/// and `save_user`, only the reads are recognised, and `save_user` might hold the writes.
///
/// The names are unclear if all of these are true:
/// - Exactly one kind of operation is recognised.
/// - No recognised name is plain (see [`is_plain_name`]).
/// - Some unrecognised name has none of the [`OTHER_OPERATION_WORDS`].
pub(super) fn check_names_are_clear(series: &[Series]) -> Result<(), LatencyProblem> {
    let recognised = || series.iter().filter(|series| series.kind != SeriesKind::Unknown);
    let kinds = SortedSet::from_unsorted(recognised().map(|series| series.kind));
    let is_ambiguous = |series: &Series| {
        series.kind == SeriesKind::Unknown && !has_word(&series.name, &OTHER_OPERATION_WORDS)
    };
    if kinds.len() == 1
        && !recognised().any(|series| is_plain_name(&series.name))
        && series.iter().any(is_ambiguous)
    {
        return Err(selection::ambiguity(series.iter().map(|series| &*series.name)));
    }
    Ok(())
}

/// Lists the names of the series that are not used for predictions.
pub(super) fn unused_names(series: &[Series]) -> Vec<String> {
    let used_names =
        SortedSet::from_unsorted(used_for_predictions(series).map(|series| &*series.name));
    selection::distinct(
        series.iter().map(|series| &*series.name).filter(|name| !used_names.contains(name)),
    )
}

/// Splits a name at every character that is not a letter or a digit.
pub(super) fn split_words(name: &str) -> impl Iterator<Item = &str> {
    name.split(|character: char| !character.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// Whether a name contains any of the words in `keywords`, ignoring case.
pub(super) fn has_word(name: &str, keywords: &[&str]) -> bool {
    split_words(name).any(|word| keywords.iter().any(|keyword| keyword.eq_ignore_ascii_case(word)))
}

/// Returns the series that are used for predictions: all series of a known kind, or every series if no kind is known.
pub(super) fn used_for_predictions(series: &[Series]) -> impl Iterator<Item = &Series> {
    let has_known_kind = |series: &Series| series.kind != SeriesKind::Unknown;
    let is_any_kind_known = series.iter().any(has_known_kind);
    series.iter().filter(move |series| has_known_kind(series) || !is_any_kind_known)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_several_programs_are_understood() {
        for (name, what) in [
            ("READ-st", SeriesKind::Read),
            ("UPDATE", SeriesKind::Write),
            ("READ-MODIFY-WRITE", SeriesKind::Unknown),
            ("READ-FAILED", SeriesKind::Unknown),
            ("CAS Read Latency", SeriesKind::Unknown),
            ("READ LOCAL_ONE", SeriesKind::Read),
            ("Write-LOCAL_QUORUM", SeriesKind::Write),
            ("read table users", SeriesKind::Read),
            ("local_read_us", SeriesKind::LocalRead),
            ("SET", SeriesKind::Write),
            ("POST", SeriesKind::Write),
            ("PATCH", SeriesKind::Write),
            ("GET /post/1", SeriesKind::Read),
            ("post_processing_ms", SeriesKind::Unknown),
            ("result set", SeriesKind::Unknown),
            ("reads/s", SeriesKind::Unknown),
            ("read_repair", SeriesKind::Unknown),
            ("ready", SeriesKind::Unknown),
            ("", SeriesKind::Unknown),
        ] {
            assert_eq!(SeriesKind::from_name(name), what, "{name}");
        }
        for (name, what) in [
            ("scylla_storage_proxy_coordinator_write_latency", SeriesKind::Write),
            ("scylla_column_family_read_latency", SeriesKind::LocalRead),
            ("table_coordinator_read_latency", SeriesKind::Read),
            ("mcac_client_request_latency write-local_quorum", SeriesKind::Write),
        ] {
            assert_eq!(SeriesKind::from_metric(name), what, "{name}");
        }
    }
}
