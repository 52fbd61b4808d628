//! Builds a key's lineage from the recorded events and the current contents of the disks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ringside_sim::ClientId;
use ringside_sorted::SortedSet;
use ringside_store::settings::Order;
use ringside_store::version::{Actor, Context, Dot, Siblings, Version};
use ringside_store::{Instant, Key, NodeId, RequestId};

use super::graph::{Graph, bit};
use super::last_write_wins::LatestWins;
use super::{HintHeld, Holder, Lineage, LineageVersion, VersionWriter, WriteEnding, cells, graph};
use crate::lab::Lab;
use crate::observers::versions::{TimedEvent, VersionEvent};
use ringside_sorted::sort_by_key;

/// The maximum number of versions that are listed.
const MAX_LISTED_VERSIONS: usize = 40;

/// Everything that is known about one version.
#[derive(Clone, Debug, Default)]
pub(super) struct VersionFacts {
    /// The number of versions that were discovered before this version.
    ordinal: usize,
    /// The version as its writer received it, or else as it was first seen.
    pub(super) version: Option<Arc<Version>>,
    pub(super) value: Option<String>,
    writer: Option<VersionWriter>,
    pub(super) ending: WriteEnding,
    /// Whether some node stores the version now, as a replica or in a hint.
    pub(super) held: bool,
    /// Whether some node stores the version as a tombstone.
    dead: bool,
}

/// All known versions of a key.
#[derive(Debug, Default)]
pub(super) struct All {
    pub(super) known: BTreeMap<Dot, VersionFacts>,
    /// The dot that each write request was given.
    requests: BTreeMap<RequestId, Dot>,
    /// The sets of versions that were siblings at some time.
    pub(super) sets: BTreeSet<Vec<Dot>>,
}

impl All {
    fn get(&mut self, dot: Dot) -> &mut VersionFacts {
        let ordinal = self.known.len();
        self.known.entry(dot).or_insert_with(|| VersionFacts { ordinal, ..VersionFacts::default() })
    }

    /// Records the versions in a sibling set. The flag says whether a node stores them now.
    fn see(&mut self, siblings: &Siblings, held: bool) {
        for version in siblings.iter() {
            let known = self.get(version.dot);
            known.version.get_or_insert_with(|| Arc::clone(version));
            known.held |= held;
            known.dead |= held && version.is_tombstone();
            if known.value.is_none() {
                known.value = version.value.as_ref().map(|value| value.as_str().to_owned());
            }
        }
        if siblings.len() > 1 {
            self.sets.insert(siblings.iter().map(|version| version.dot).collect());
        }
    }

    fn take(&mut self, happened: &TimedEvent) {
        match &happened.what {
            VersionEvent::Named { node, dot, request, value } => {
                let (client, at) = (ClientId::of(*request), happened.at);
                let writer = VersionWriter { request: *request, client, node: *node, at };
                self.requests.insert(*request, *dot);
                let known = self.get(*dot);
                known.writer.get_or_insert(writer);
                known.value = value.as_ref().map(|value| value.as_str().to_owned());
            }
            VersionEvent::Held(_, siblings) | VersionEvent::Found(siblings) => {
                self.see(siblings, false);
            }
            VersionEvent::Unmoved(_, dot) => _ = self.get(*dot),
            VersionEvent::Acknowledged(version) => {
                let known = self.get(version.dot);
                known.version = Some(Arc::clone(version));
                known.ending = WriteEnding::Acknowledged;
                known.value = version.value.as_ref().map(|value| value.as_str().to_owned());
            }
            VersionEvent::Failed(request) => {
                if let Some(&dot) = self.requests.get(request) {
                    self.get(dot).ending = WriteEnding::Failed;
                }
            }
            VersionEvent::Wiped(_) => {}
        }
    }
}

/// The present state of a key at one node.
struct Has<'lab> {
    node: NodeId,
    /// The node's position in the key's preference list, or `None` if the node is not on the list.
    rank: Option<usize>,
    up: bool,
    held: Siblings,
    hints: Vec<(NodeId, &'lab Siblings, Instant)>,
}

/// Lists the nodes of a key's preference list, followed by the other nodes that store the key or a hint for it.
fn holders<'lab>(lab: &'lab Lab, key: &Key) -> Vec<Has<'lab>> {
    let list = lab.run.cluster.preference_list(key);
    let views = lab.run.cluster.nodes();
    let mut holders: Vec<Has<'lab>> = views
        .map(|view| Has {
            node: view.id,
            rank: list.iter().position(|node| *node == view.id),
            up: view.up,
            held: view.disk.get(key).cloned().unwrap_or_default(),
            hints: view.disk.hints().of_key(key).collect(),
        })
        .collect();
    holders.retain(|holder| {
        holder.rank.is_some() || !holder.held.is_empty() || !holder.hints.is_empty()
    });
    sort_by_key(&mut holders, |holder| (holder.rank.is_none(), holder.rank, holder.node));
    holders
}

pub(super) fn lineage(lab: &Lab, key: &Key, client: ClientId) -> Lineage {
    let order = lab.run.cluster.settings().versions.order;
    let (since, happened) = lab.observers.lineages.of(key);
    let mut all = All::default();
    happened.iter().for_each(|event| all.take(event));
    let has = holders(lab, key);
    let mut merged = Siblings::new();
    for holder in &has {
        let kept = holder.hints.iter().map(|(_, siblings, _)| *siblings);
        for siblings in [&holder.held].into_iter().chain(kept) {
            all.see(siblings, true);
            merged.merge(siblings, order);
        }
    }
    if merged.len() > 1 {
        all.sets.insert(merged.iter().map(|version| version.dot).collect());
    }
    let latest = LatestWins::new(&all, &happened, order);
    let (mut dots, left_out) = choose(&all);
    let (graph, generations) = arrange(&all, &mut dots);
    let index_of = |dot: Dot| dots.iter().position(|other| *other == dot);
    let indices_of = |siblings: &Siblings| -> Vec<usize> {
        siblings.iter().filter_map(|version| index_of(version.dot)).collect()
    };
    let actors = actors(&all, &dots);
    let seen = lab.run.cluster.informed_context(key, client);
    let current = indices_of(&merged);
    let unseen = current.iter().copied().filter(|index| !seen.contains(dots[*index])).collect();
    let held: Vec<usize> = (0..dots.len()).filter(|index| all.known[&dots[*index]].held).collect();
    let holders = has.iter().map(|holder| Holder {
        node: holder.node,
        rank: holder.rank,
        up: holder.up,
        count: holder.held.len(),
        holds: indices_of(&holder.held),
        hints: holder
            .hints
            .iter()
            .map(|(target, siblings, since)| HintHeld {
                target: *target,
                since: *since,
                holds: indices_of(siblings),
            })
            .collect(),
    });
    let versions = dots.iter().zip(&generations);
    Lineage {
        key: key.name().to_owned(),
        order,
        since,
        left_out,
        actors: actors.iter().map(ToString::to_string).collect(),
        versions: versions
            .map(|(dot, &of)| describe_version(*dot, &all.known[dot], of, &actors, order))
            .collect(),
        edges: graph.edges(),
        holders: holders.collect(),
        current,
        foremost: graph.foremost(&held),
        seen: seen.to_string(),
        unseen,
        latest,
        graph,
    }
}

/// Selects the versions to list, preferring stored versions and then the most recent versions. Also returns the number
/// of versions that are left out.
fn choose(all: &All) -> (Vec<Dot>, usize) {
    let mut dots: Vec<(&Dot, &VersionFacts)> = all.known.iter().collect();
    sort_by_key(&mut dots, |(_, known)| (!known.held, usize::MAX - known.ordinal));
    let left_out = dots.len().saturating_sub(MAX_LISTED_VERSIONS);
    dots.truncate(MAX_LISTED_VERSIONS);
    sort_by_key(&mut dots, |(_, known)| known.ordinal);
    (dots.into_iter().map(|(dot, _)| *dot).collect(), left_out)
}

/// Sorts versions by generation, and returns their graph and their generations in that order.
fn arrange(all: &All, dots: &mut Vec<Dot>) -> (Graph, Vec<u16>) {
    let generations = Graph::new(&nodes(all, dots)).generations();
    let mut ranked: Vec<(u16, Dot)> = generations.into_iter().zip(dots.iter().copied()).collect();
    // The sort is stable, so versions of one generation stay in the order in which they were discovered.
    sort_by_key(&mut ranked, |(generation, _)| *generation);
    *dots = ranked.iter().map(|(_, dot)| *dot).collect();
    let generations = ranked.into_iter().map(|(generation, _)| generation).collect();
    (Graph::new(&nodes(all, dots)), generations)
}

fn nodes(all: &All, dots: &[Dot]) -> Vec<graph::Node> {
    let mut beside = vec![0; dots.len()];
    for set in &all.sets {
        let indices = || set.iter().filter_map(|dot| dots.iter().position(|other| other == dot));
        let mask = indices().fold(0, |mask, index| mask | bit(index));
        indices().for_each(|index| beside[index] |= mask);
    }
    let node = |(dot, beside): (&Dot, u64)| {
        let version = all.known[dot].version.as_ref();
        graph::Node { dot: *dot, past: version.map(|version| version.past.clone()), beside }
    };
    dots.iter().zip(beside).map(node).collect()
}

/// Lists the actors that appear in the clocks of the versions, in sorted order.
fn actors(all: &All, dots: &[Dot]) -> Vec<Actor> {
    let mut actors: SortedSet<Actor> = dots.iter().map(|dot| dot.actor).collect();
    for version in dots.iter().filter_map(|dot| all.known[dot].version.as_ref()) {
        actors.extend(version.past.actors());
    }
    actors.into_iter().collect()
}

fn describe_version(
    dot: Dot,
    known: &VersionFacts,
    generation: u16,
    actors: &[Actor],
    order: Order,
) -> LineageVersion {
    let version = known.version.as_ref();
    let mut all = version.map(|version| version.past.clone()).unwrap_or_default();
    all.insert(dot);
    if order == Order::Plain {
        // A plain vector has no gaps: it claims all writes up to its counters.
        all = Context::from_vector(all.to_vector());
    }
    LineageVersion {
        dot,
        value: known.value.clone(),
        expired: known.dead && known.value.is_some(),
        past: version.map(|version| version.past.to_string()),
        cells: cells(&all, actors),
        generation,
        writer: known.writer,
        written: version.map(|version| version.written),
        ending: known.ending,
    }
}
