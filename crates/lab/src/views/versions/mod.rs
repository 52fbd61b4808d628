//! The versions of a key: their ancestry, the nodes that hold them, and the writes that the last-write-wins rule would
//! drop.
//!
//! A version is identified by its *dot*, such as `A2`: an *actor* (the node that numbered the write) and a counter. A
//! *context* is a set of dots, namely the writes that a client has seen.

mod collect;
mod graph;
mod last_write_wins;
mod merge;

pub use last_write_wins::{Dropped, LastWriteWinsReport};
pub use merge::crdt_states;
pub use merge::{HeldState, Merge, Relation};

pub use crate::observers::metrics::TrueValue;

use ringside_language::text;
use ringside_sim::ClientId;
use ringside_store::settings::Order;
use ringside_store::version::{Context, Dot};
use ringside_store::{Instant, NodeId, RequestId};
use std::ops::RangeInclusive;

use crate::lab::Lab;
use graph::Graph;

/// The versions of a key and their ancestry, as far back as they are known.
///
/// The fields that refer to versions, here and in [`Holder`] and [`HintHeld`], hold indices into
/// [`versions`](Self::versions).
#[derive(Clone, Debug, PartialEq)]
pub struct Lineage {
    /// The key.
    pub key: String,
    /// The rule by which one version replaces another.
    pub order: Order,
    /// Whether the key is a linearizable register, whose versions are ordered by their ranks.
    pub is_register: bool,
    /// The time from which all events of the key are still on record, or `None` if no event has been dropped.
    pub complete_since: Option<Instant>,
    /// The number of known versions that are not listed because there are too many.
    pub omitted_count: usize,
    /// The actors that appear in the versions' clocks. The view shows the clocks as a table with one column per actor.
    pub actors: Vec<String>,
    /// The versions, sorted by [`LineageVersion::generation`] and then by the order in which they became known.
    pub versions: Vec<LineageVersion>,
    /// The edges of the ancestry graph, as `(older, newer)`. The newer version descends directly from the older
    /// version.
    pub edges: Vec<(usize, usize)>,
    /// The nodes of the key's preference list, followed by the other nodes that store the key or a hint for it.
    pub holders: Vec<Holder>,
    /// The versions that would remain if the store merged the data of all replicas and hints: one version, or several
    /// siblings.
    pub current: Vec<usize>,
    /// The stored versions from which no other stored version descends. There are several after concurrent writes, even
    /// if the store's merge rule keeps only one.
    pub heads: Vec<usize>,
    /// The conflicts between the key's writes, and the writes that the last-write-wins rule drops or would drop.
    pub last_write_wins: LastWriteWinsReport,
    graph: Graph,
}

/// A version of a key.
#[derive(Clone, Debug, PartialEq)]
pub struct LineageVersion {
    /// The dot of the write, which identifies the version.
    pub dot: Dot,
    /// The value, or `None` for a delete or if no value is known.
    pub value: Option<String>,
    /// Whether the value has expired.
    pub expired: bool,
    /// The context that the write carried, as text, or `None` if only the version's dot was recorded.
    pub context: Option<String>,
    /// The version's clock, including its own write, as one entry for each of [`Lineage::actors`].
    pub clock_entries: Vec<ClockEntry>,
    /// The same clock as text: `[A:2, C:1]`, or `A:3, saw A:1` if it has a gap.
    pub clock: String,
    /// The length of the version's longest chain of ancestors.
    pub generation: u16,
    /// The writer and the time of the write, or `None` if they are not known.
    pub writer: Option<VersionWriter>,
    /// The time of the write by its coordinator's wall clock, or `None` if only the version's dot was recorded.
    pub wall_time: Option<Instant>,
    /// The rank of the version in a register, if the version is known.
    pub rank: Option<u64>,
    /// The outcome of the write for its client.
    pub outcome: WriteOutcome,
    /// Whether the oracle counts the write as lost.
    pub is_lost: bool,
}

/// The writer of a version, and the time of the write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VersionWriter {
    /// The request.
    pub request: RequestId,
    /// The client.
    pub client: ClientId,
    /// The node that assigned the dot to the write.
    pub node: NodeId,
    /// The time of the write.
    pub at: Instant,
}

/// The outcome of a write for its client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum WriteOutcome {
    /// The write has not ended, or its outcome is not known.
    #[default]
    Unknown,
    /// The write was acknowledged.
    Acknowledged,
    /// The write was refused, got no quorum, or got no answer.
    Failed,
}

/// One entry of a version's clock: the writes by one actor that the version includes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClockEntry {
    /// The version includes all of the actor's writes up to this counter.
    pub upto: u64,
    /// The counters of the writes above `upto` that the version also includes, as ranges.
    pub beyond: Vec<RangeInclusive<u64>>,
}

/// A node that is on a key's preference list, or that stores the key or a hint for it.
#[derive(Clone, Debug, PartialEq)]
pub struct Holder {
    /// The node.
    pub node: NodeId,
    /// The node's position in the preference list, from zero, or `None` if the node is not on it.
    pub rank: Option<usize>,
    /// Whether the node is up.
    pub up: bool,
    /// The number of versions that the node holds, including versions that are left out of [`Lineage::versions`].
    pub version_count: usize,
    /// The versions that the node holds, as indices into [`Lineage::versions`].
    pub versions: Vec<usize>,
    /// The hints that the node keeps for other nodes.
    pub hints: Vec<HintHeld>,
}

/// A hint for a key, which one node keeps for another node.
#[derive(Clone, Debug, PartialEq)]
pub struct HintHeld {
    /// The node for which the hint is kept.
    pub target: NodeId,
    /// The time from which the hint has been kept.
    pub since: Instant,
    /// The versions in the hint, as indices into [`Lineage::versions`].
    pub versions: Vec<usize>,
}

impl Lineage {
    /// Whether a version descends from another version: the newer version's writer had seen the older version or one of
    /// its descendants.
    pub fn descends(&self, newer: usize, older: usize) -> bool {
        self.graph.descends(newer, older)
    }

    /// Whether the store keeps two versions as siblings, although the writer of one had seen the other.
    pub fn is_false_conflict(&self, one: usize, other: usize) -> bool {
        [one, other].iter().all(|version| self.current.contains(version))
            && (self.descends(one, other) || self.descends(other, one))
    }

    /// Returns the counter that truncation has dropped from an entry of a version's clock.
    pub fn dropped_counter(&self, version: usize, entry: usize) -> Option<u64> {
        let counter = |version: usize| self.versions[version].clock_entries[entry].latest();
        let ancestors = (0..self.versions.len()).filter(|older| self.descends(version, *older));
        ancestors.map(counter).max().filter(|seen| *seen > 0 && counter(version) == 0)
    }

    /// Lists the indices of the versions by the time of their writes. Versions from before the record come last.
    pub fn newest_first(&self) -> Vec<usize> {
        let mut indices: Vec<usize> = (0..self.versions.len()).collect();
        ringside_sorted::sort_few_by_key(&mut indices, |index| {
            self.versions[*index].writer.map(|writer| writer.at)
        });
        indices.reverse();
        indices
    }

    /// Whether the clocks count writes that are no longer on record.
    pub fn has_forgotten_writes(&self) -> bool {
        let latest = |entry: usize| {
            self.versions.iter().map(|version| version.clock_entries[entry].latest()).max()
        };
        let counted: u64 = (0..self.actors.len()).filter_map(latest).sum();
        let known = self.versions.iter().filter(|version| version.context.is_some()).count();
        self.complete_since.is_some() && counted > (known + self.omitted_count) as u64
    }

    /// Returns the index of a version, or `None` if it is not listed.
    pub fn find(&self, dot: Dot) -> Option<usize> {
        self.versions.iter().position(|version| version.dot == dot)
    }
}

impl LineageVersion {
    /// Whether the clock includes a write of a node, but not all earlier writes of that node.
    pub fn has_gap(&self) -> bool {
        self.clock_entries.iter().any(|entry| !entry.beyond.is_empty())
    }

    /// Whether this version would replace another, if both clocks were plain version vectors.
    pub fn covers_as_plain_vector(&self, other: &Self) -> bool {
        let mut pairs = self.clock_entries.iter().zip(&other.clock_entries);
        pairs.all(|(own, other)| own.latest() >= other.latest())
    }

    /// Names the version by its value and its dot, such as `blue (A2)`.
    pub fn name(&self) -> String {
        match &self.value {
            Some(value) => format!("{value} ({})", self.dot),
            None => text!("the delete {dot}", dot = self.dot),
        }
    }
}

impl ClockEntry {
    /// Returns the highest counter, which is all that a plain version vector would keep.
    pub fn latest(&self) -> u64 {
        self.beyond.last().map_or(self.upto, |range| *range.end())
    }
}

/// Returns the lineage of a key.
pub fn lineage(lab: &Lab, key: &str) -> Lineage {
    collect::lineage(lab, &lab.key(key))
}

/// Returns the client and the versions of the `shown` request if it has read a key, or else those of the user's last read of it.
pub fn last_read(lab: &Lab, key: &str, shown: Option<RequestId>) -> Option<(ClientId, Vec<Dot>)> {
    let log = &lab.observers.operation_log;
    let of_user =
        log.records().iter().rev().filter(|record| ClientId::of(record.request).is_user());
    let records = shown.and_then(|request| log.get(request)).into_iter().chain(of_user);
    records.filter(|record| record.key.name() == key).find_map(|record| {
        let dots = record.read_result()?.iter().map(|version| version.dot);
        Some((ClientId::of(record.request), dots.collect()))
    })
}

/// Returns the writes among `dots` that `client` has not seen, so that its next write would not replace them.
///
/// The user has one client at each node, and [`Command::Inform`](crate::Command::Inform) shares contexts among
/// these clients. So if `client` belongs to the user, a write also counts as seen if that command would add the
/// write to the context of `client`.
pub fn unseen(lab: &Lab, key: &str, client: ClientId, dots: &[Dot]) -> Vec<Dot> {
    let seen = lab.run.cluster.informed_context(&lab.key(key), client);
    dots.iter().copied().filter(|dot| !seen.contains(*dot)).collect()
}

/// Splits a context into one clock entry per actor.
fn clock_entries(context: &Context, actors: &[ringside_store::version::Actor]) -> Vec<ClockEntry> {
    let entry_of = |actor: &ringside_store::version::Actor| ClockEntry {
        upto: context.vector().get(*actor),
        // A context's vector covers each actor's writes up to the first gap. `beyond` holds the dots after that gap.
        beyond: context
            .beyond()
            .filter(|(other, _)| other == actor)
            .map(|(_, range)| range)
            .collect(),
    };
    actors.iter().map(entry_of).collect()
}
