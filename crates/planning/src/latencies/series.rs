//! Named series of measured times, and the kind of operation that each describes.

use ringside_sorted::SortedSet;

use super::distribution::Distribution;
use super::{Unit, Unread, selection};

/// Words that name a read.
const READS: [&str; 8] =
    ["read", "reads", "readlatency", "get", "gets", "getitem", "select", "selects"];
/// Words that name a write.
const WRITES: [&str; 12] = [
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
    "writelatency",
];
/// Words that name a special or failed operation, or a total.
const OTHERS: [&str; 21] = [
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
/// Words that name a write only if they are the whole name.
const PLAIN_WRITES: [&str; 2] = ["set", "sets"];
/// Words in the name of a metric that measures a node's local work.
const LOCAL: [&str; 8] =
    ["local", "replica", "table", "keyspace", "family", "columnfamily", "cf", "vnode"];
/// The last words of consistency levels.
const LEVELS: [&str; 7] = ["one", "two", "three", "quorum", "all", "any", "serial"];
/// Words that are ignored in the name of an operation. `st` and `raw` mark service times in cassandra-stress and
/// scylla-bench.
pub(super) const FILLERS: [&str; 12] = [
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
    /// The name in the file, which is also the tag that selects the series.
    pub name: String,
    /// The kind of operation that was measured.
    pub what: What,
    /// The measured times.
    pub distribution: Distribution,
}

/// The kind of operation that a series measures, and whether its times include the network.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum What {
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

impl What {
    /// Infers the kind from the name of an operation, a tag or a column. The name means a replica's local work only if
    /// it begins with `local` or `replica`.
    pub(super) fn of(name: &str) -> Self {
        let words = significant_words(name);
        if matches!(&words[..], [word] if PLAIN_WRITES.contains(&&**word)) && !Unit::is_rate(name) {
            return Self::Write;
        }
        Self::of_words(
            name,
            &words,
            words.first().is_some_and(|word| LOCAL[..2].contains(&&**word)),
        )
    }

    /// Infers the kind from a metric's name, joined with the values of the labels that name its operation.
    pub(super) fn of_metric(name: &str) -> Self {
        let words = significant_words(name);
        let has = |names: &[&str]| words.iter().any(|word| names.contains(&&**word));
        Self::of_words("", &words, has(&LOCAL) && !has(&["coordinator"]))
    }

    fn of_words(name: &str, words: &[String], is_local: bool) -> Self {
        let has = |names: &[&str]| words.iter().any(|word| names.contains(&&**word));
        match (has(&READS), has(&WRITES), has(&OTHERS) || Unit::is_rate(name), is_local) {
            (true, false, false, false) => Self::Read,
            (false, true, false, false) => Self::Write,
            (true, false, false, true) => Self::LocalRead,
            (false, true, false, true) => Self::LocalWrite,
            _ => Self::Unknown,
        }
    }
}

/// Returns the words of a name in lower case, without consistency levels, units and fillers.
fn significant_words(name: &str) -> Vec<String> {
    let mut significant: Vec<String> = Vec::new();
    for word in words(name).map(str::to_lowercase) {
        if LEVELS.contains(&&*word) {
            significant.pop_if(|before| before == "local" || before == "each");
        } else if !FILLERS.contains(&&*word) && Unit::find(&word).is_none() {
            significant.push(word);
        }
    }
    significant
}

/// Whether a name means just "read" or "write", such as `GET`, `READ-st` or `read LOCAL_ONE (ms)`.
pub(super) fn is_plain(name: &str) -> bool {
    significant_words(name).len() == 1 && What::of(name) != What::Unknown
}

/// If a kind of operation has a series with a plain name, marks its other series as unknown. For example, `READ` is
/// preferred to `Intended-READ` or `read_input`.
pub(super) fn prefer_plain_names(series: &mut [Series]) {
    let plain = series.iter().filter(|one| is_plain(&one.name));
    let kinds = SortedSet::of_many(plain.map(|one| one.what));
    for one in series.iter_mut().filter(|one| kinds.contains(&one.what) && !is_plain(&one.name)) {
        one.what = What::Unknown;
    }
}

/// Fails with a request for a tag if the names are ambiguous: only one kind of operation is recognised, no name is
/// plain, and another series could also hold operations.
pub(super) fn check_names(series: &[Series]) -> Result<(), Unread> {
    let named = || series.iter().filter(|one| one.what != What::Unknown);
    let kinds = SortedSet::of_many(named().map(|one| one.what));
    let is_open = |one: &Series| one.what == What::Unknown && !has_word(&one.name, &OTHERS);
    if kinds.len() == 1 && !named().any(|one| is_plain(&one.name)) && series.iter().any(is_open) {
        return Err(selection::choose(series.iter().map(|one| &*one.name)));
    }
    Ok(())
}

/// Lists the names of the series that are not used for predictions.
pub(super) fn unused(series: &[Series]) -> Vec<String> {
    let used = SortedSet::of_many(used(series).map(|one| &*one.name));
    selection::distinct(series.iter().map(|one| &*one.name).filter(|name| !used.contains(name)))
}

/// Splits a name at every character that is not a letter or a digit.
pub(super) fn words(name: &str) -> impl Iterator<Item = &str> {
    name.split(|character: char| !character.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// Whether a name contains any of the words in `wanted`, ignoring case.
pub(super) fn has_word(name: &str, wanted: &[&str]) -> bool {
    words(name).any(|word| wanted.iter().any(|keyword| keyword.eq_ignore_ascii_case(word)))
}

/// Returns the series that are used for predictions: all series of a known kind, or every series if no kind is known.
pub(super) fn used(series: &[Series]) -> impl Iterator<Item = &Series> {
    let is_named = |series: &Series| series.what != What::Unknown;
    let has_names = series.iter().any(is_named);
    series.iter().filter(move |series| is_named(series) || !has_names)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_several_programs_are_understood() {
        for (name, what) in [
            ("READ-st", What::Read),
            ("UPDATE", What::Write),
            ("READ-MODIFY-WRITE", What::Unknown),
            ("READ-FAILED", What::Unknown),
            ("CAS Read Latency", What::Unknown),
            ("READ LOCAL_ONE", What::Read),
            ("Write-LOCAL_QUORUM", What::Write),
            ("read table users", What::Read),
            ("local_read_us", What::LocalRead),
            ("SET", What::Write),
            ("result set", What::Unknown),
            ("reads/s", What::Unknown),
            ("read_repair", What::Unknown),
            ("ready", What::Unknown),
            ("", What::Unknown),
        ] {
            assert_eq!(What::of(name), what, "{name}");
        }
        for (name, what) in [
            ("scylla_storage_proxy_coordinator_write_latency", What::Write),
            ("scylla_column_family_read_latency", What::LocalRead),
            ("table_coordinator_read_latency", What::Read),
            ("mcac_client_request_latency write-local_quorum", What::Write),
        ] {
            assert_eq!(What::of_metric(name), what, "{name}");
        }
    }
}
