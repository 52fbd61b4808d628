//! Measured times with their names, and what they are times of.

use super::distribution::Distribution;

/// Names of reads, of writes, and of operations that are neither plain ones nor successful.
const READS: [&str; 8] =
    ["read", "reads", "readlatency", "get", "gets", "getitem", "select", "selects"];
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
const OTHERS: [&str; 9] =
    ["cas", "lwt", "paxos", "range", "scan", "view", "failed", "wt", "speculative"];
/// Names of what a node does by itself.
const LOCAL: [&str; 8] =
    ["local", "replica", "table", "keyspace", "family", "columnfamily", "cf", "vnode"];

/// The times of one kind of operation.
#[derive(Clone, Debug, PartialEq)]
pub struct Series {
    /// The name in the file, which is also the tag that chooses it.
    pub name: String,
    /// The operations that were measured.
    pub what: What,
    /// The measured times.
    pub distribution: Distribution,
}

/// The operations that were measured, and where.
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
    /// Other operations, or unnamed ones.
    Unknown,
}

impl What {
    /// Returns the operations that a name is for.
    pub(super) fn of(name: &str) -> Self {
        let name = name.to_lowercase();
        let words: Vec<&str> = words(&name).collect();
        let has = |names: &[&str]| words.iter().any(|word| names.contains(word));
        let is_local = has(&LOCAL) && !words.contains(&"coordinator");
        match (has(&READS), has(&WRITES), has(&OTHERS), is_local) {
            (true, false, false, false) => Self::Read,
            (false, true, false, false) => Self::Write,
            (true, false, false, true) => Self::LocalRead,
            (false, true, false, true) => Self::LocalWrite,
            _ => Self::Unknown,
        }
    }
}

/// The words of a name.
pub(super) fn words(name: &str) -> impl Iterator<Item = &str> {
    name.split(|it: char| !it.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// Whether a name has one of some words, in any case.
pub(super) fn has_word(name: &str, wanted: &[&str]) -> bool {
    words(name).any(|word| wanted.iter().any(|it| it.eq_ignore_ascii_case(word)))
}

/// Returns the series that legs are made from: those of named operations, if there are any.
pub(super) fn used(series: &[Series]) -> impl Iterator<Item = &Series> {
    let is_named = |it: &Series| it.what != What::Unknown;
    let has_names = series.iter().any(is_named);
    series.iter().filter(move |it| is_named(it) || !has_names)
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
            ("scylla_storage_proxy_coordinator_write_latency", What::Write),
            ("scylla_column_family_read_latency", What::LocalRead),
            ("table_coordinator_read_latency", What::Read),
            ("mcac_client_request_latency request_type=\"write\"", What::Write),
            ("ready", What::Unknown),
            ("", What::Unknown),
        ] {
            assert_eq!(What::of(name), what, "{name}");
        }
    }
}
