//! Builds a key's lineage from the recorded events and the current contents of the disks. The lineage is a graph that
//! shows which version descends from which.
//!
//! A version is identified by its *dot*, the unique ID of its write. An *actor* is a node that assigns dots. A vector
//! clock has one entry for each actor. A version's *past* is the set of writes that its writer had seen. A version's
//! *generation* is the length of its longest chain of ancestors.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ringside_sim::ClientId;
use ringside_sorted::SortedSet;
use ringside_store::settings::Order;
use ringside_store::version::{Actor, Context, Dot, Siblings, Version};
use ringside_store::{Instant, Key, NodeId, RequestId};

use super::graph::{Graph, bit};
use super::last_write_wins::LastWriteWinsReport;
use super::{
    HintHeld, Holder, Lineage, LineageVersion, VersionWriter, WriteOutcome, clock_entries, graph,
};
use crate::format::vector_clock;
use crate::lab::Lab;
use crate::observers::Anomalies;
use crate::observers::versions::{TimedEvent, VersionEvent};
use ringside_sorted::sort_by_key;

/// The maximum number of versions that are listed.
const MAX_LISTED_VERSIONS: usize = 40;

/// Everything that is known about one version.
#[derive(Clone, Debug, Default)]
pub(super) struct VersionFacts {
    /// How many other versions the catalog had when this version was added.
    discovery_index: usize,
    /// The version as it was acknowledged to its writer, or else as it was first recorded. `None` if only its dot is
    /// known.
    pub(super) version: Option<Arc<Version>>,
    pub(super) value: Option<String>,
    writer: Option<VersionWriter>,
    /// The outcome of the version's write.
    pub(super) outcome: WriteOutcome,
    /// Whether some node stores the version now, as a replica or in a hint.
    pub(super) is_stored: bool,
    /// Whether some node stores the version as a tombstone.
    is_tombstone: bool,
}

/// All known versions of a key.
#[derive(Debug, Default)]
pub(super) struct VersionCatalog {
    pub(super) facts: BTreeMap<Dot, VersionFacts>,
    /// The dot that each write request was given.
    dots_by_request: BTreeMap<RequestId, Dot>,
    /// The sets of versions that were siblings at some time.
    pub(super) sibling_sets: BTreeSet<Vec<Dot>>,
}

impl VersionCatalog {
    /// Returns the facts about a version, and first adds the version to the catalog if it is new.
    fn facts_mut(&mut self, dot: Dot) -> &mut VersionFacts {
        let discovery_index = self.facts.len();
        self.facts
            .entry(dot)
            .or_insert_with(|| VersionFacts { discovery_index, ..VersionFacts::default() })
    }

    /// Records the versions in a sibling set. `is_stored` says whether a node stores them now.
    fn record_siblings(&mut self, siblings: &Siblings, is_stored: bool) {
        for version in siblings.iter() {
            let facts = self.facts_mut(version.dot);
            facts.version.get_or_insert_with(|| Arc::clone(version));
            facts.is_stored |= is_stored;
            facts.is_tombstone |= is_stored && version.is_tombstone();
            if facts.value.is_none() {
                facts.value = version.value.as_ref().map(|value| value.as_str().to_owned());
            }
        }
        if siblings.len() > 1 {
            self.sibling_sets.insert(siblings.iter().map(|version| version.dot).collect());
        }
    }

    fn record_event(&mut self, event: &TimedEvent) {
        match &event.kind {
            VersionEvent::DotAssigned { node, dot, request, value } => {
                let client = ClientId::of(*request);
                let at = event.at;
                let writer = VersionWriter { request: *request, client, node: *node, at };
                self.dots_by_request.insert(*request, *dot);
                let facts = self.facts_mut(*dot);
                facts.writer.get_or_insert(writer);
                facts.value = value.as_ref().map(|value| value.as_str().to_owned());
            }
            VersionEvent::Held(_, siblings) | VersionEvent::SiblingsRead(siblings) => {
                self.record_siblings(siblings, false);
            }
            // A node received the write but kept its own versions. The event has only the write's dot, so just add that
            // dot to the catalog.
            VersionEvent::Unchanged(_, dot) => _ = self.facts_mut(*dot),
            VersionEvent::Acknowledged(version) => {
                let facts = self.facts_mut(version.dot);
                facts.version = Some(Arc::clone(version));
                facts.outcome = WriteOutcome::Acknowledged;
                facts.value = version.value.as_ref().map(|value| value.as_str().to_owned());
            }
            VersionEvent::Failed(request) => {
                if let Some(&dot) = self.dots_by_request.get(request) {
                    self.facts_mut(dot).outcome = WriteOutcome::Failed;
                }
            }
            VersionEvent::Wiped(_) => {}
        }
    }
}

/// The present state of a key at one node.
struct NodeKeyState<'lab> {
    node: NodeId,
    /// The node's position in the key's preference list, or `None` if the node is not on the list.
    rank: Option<usize>,
    up: bool,
    versions: Siblings,
    /// The hints that the node keeps for the key: the target replica, the versions, and when the hint was stored.
    hints: Vec<(NodeId, &'lab Siblings, Instant)>,
}

/// Lists the nodes of a key's preference list, followed by the other nodes that store the key or a hint for it.
fn collect_node_states<'lab>(lab: &'lab Lab, key: &Key) -> Vec<NodeKeyState<'lab>> {
    let preference_list = lab.run.cluster.preference_list(key);
    let node_views = lab.run.cluster.nodes();
    let mut node_states: Vec<NodeKeyState<'lab>> = node_views
        .map(|view| NodeKeyState {
            node: view.id,
            rank: preference_list.iter().position(|node| *node == view.id),
            up: view.up,
            versions: view.disk.get(key).cloned().unwrap_or_default(),
            hints: view.disk.hints().of_key(key).collect(),
        })
        .collect();
    node_states.retain(|state| {
        state.rank.is_some() || !state.versions.is_empty() || !state.hints.is_empty()
    });
    sort_by_key(&mut node_states, |state| (state.rank.is_none(), state.rank, state.node));
    node_states
}

/// Builds the lineage of a key.
pub(super) fn lineage(lab: &Lab, key: &Key) -> Lineage {
    let order = lab.run.cluster.settings().order();
    // Old events may have been dropped. `complete_since` is then the time from which all events are still recorded.
    let (complete_since, events) = lab.observers.lineages.history_of(key);
    let mut catalog = VersionCatalog::default();
    events.iter().for_each(|event| catalog.record_event(event));
    let node_states = collect_node_states(lab, key);
    // The key's current versions: those that remain when all stored versions and hints are merged.
    let mut merged = Siblings::new();
    for state in &node_states {
        let hint_versions = state.hints.iter().map(|(_, siblings, _)| *siblings);
        for siblings in [&state.versions].into_iter().chain(hint_versions) {
            catalog.record_siblings(siblings, true);
            merged.merge(siblings, order);
        }
    }
    if merged.len() > 1 {
        catalog.sibling_sets.insert(merged.iter().map(|version| version.dot).collect());
    }
    // Work out which writes the last-write-wins rule drops, or would drop.
    let last_write_wins = LastWriteWinsReport::new(&catalog, &events, order);
    let (mut dots, omitted_count) = select_versions(&catalog);
    let (graph, generations) = sort_by_generation(&catalog, &mut dots);
    let index_of = |dot: Dot| dots.iter().position(|other| *other == dot);
    let indices_of = |siblings: &Siblings| -> Vec<usize> {
        siblings.iter().filter_map(|version| index_of(version.dot)).collect()
    };
    let actors = actors(&catalog, &dots);
    let current = indices_of(&merged);
    let stored_indices: Vec<usize> =
        (0..dots.len()).filter(|index| catalog.facts[&dots[*index]].is_stored).collect();
    // A holder is a replica of the key, or another node that stores the key or a hint for it.
    let holders = node_states.iter().map(|state| Holder {
        node: state.node,
        rank: state.rank,
        up: state.up,
        version_count: state.versions.len(),
        versions: indices_of(&state.versions),
        hints: state
            .hints
            .iter()
            .map(|(target, siblings, since)| HintHeld {
                target: *target,
                since: *since,
                versions: indices_of(siblings),
            })
            .collect(),
    });
    let dots_with_generations = dots.iter().zip(&generations);
    Lineage {
        key: key.name().to_owned(),
        order,
        is_register: lab.cluster().settings().quorum.register,
        complete_since,
        omitted_count,
        actors: actors.iter().map(ToString::to_string).collect(),
        versions: dots_with_generations
            .map(|(dot, &generation)| {
                describe_version(
                    &lab.checker.anomalies,
                    *dot,
                    &catalog.facts[dot],
                    generation,
                    &actors,
                    order,
                )
            })
            .collect(),
        edges: graph.edges(),
        holders: holders.collect(),
        current,
        heads: graph.heads(&stored_indices),
        last_write_wins,
        graph,
    }
}

/// Selects the versions to list, preferring stored versions and then the most recent versions. Also returns the number
/// of versions that are left out.
fn select_versions(catalog: &VersionCatalog) -> (Vec<Dot>, usize) {
    let mut versions: Vec<(&Dot, &VersionFacts)> = catalog.facts.iter().collect();
    // Put the stored versions before the others. Within each of these two groups, put the newest version first.
    sort_by_key(&mut versions, |(_, facts)| (!facts.is_stored, usize::MAX - facts.discovery_index));
    let omitted_count = versions.len().saturating_sub(MAX_LISTED_VERSIONS);
    versions.truncate(MAX_LISTED_VERSIONS);
    sort_by_key(&mut versions, |(_, facts)| facts.discovery_index);
    (versions.into_iter().map(|(dot, _)| *dot).collect(), omitted_count)
}

/// Sorts `dots` by generation. Returns the graph of the versions and the generation of each, both indexed like the
/// sorted `dots`.
fn sort_by_generation(catalog: &VersionCatalog, dots: &mut Vec<Dot>) -> (Graph, Vec<u16>) {
    let generations = Graph::new(&graph_vertices(catalog, dots)).generations();
    let mut dots_by_generation: Vec<(u16, Dot)> =
        generations.into_iter().zip(dots.iter().copied()).collect();
    // The sort is stable, so versions of one generation stay in the order in which they were discovered.
    sort_by_key(&mut dots_by_generation, |(generation, _)| *generation);
    *dots = dots_by_generation.iter().map(|(_, dot)| *dot).collect();
    let generations = dots_by_generation.into_iter().map(|(generation, _)| generation).collect();
    (Graph::new(&graph_vertices(catalog, dots)), generations)
}

/// Returns the input for a [`Graph`]: one vertex for each version in `dots`.
fn graph_vertices(catalog: &VersionCatalog, dots: &[Dot]) -> Vec<graph::Vertex> {
    // For each version, a bit mask of the indices of the versions that were ever in a sibling set with it.
    let mut sibling_masks = vec![0; dots.len()];
    for set in &catalog.sibling_sets {
        let indices = || set.iter().filter_map(|dot| dots.iter().position(|other| other == dot));
        let mask = indices().fold(0, |mask, index| mask | bit(index));
        indices().for_each(|index| sibling_masks[index] |= mask);
    }
    let vertex = |(dot, sibling_mask): (&Dot, u64)| {
        let version = catalog.facts[dot].version.as_ref();
        graph::Vertex { dot: *dot, past: version.map(|version| version.past.clone()), sibling_mask }
    };
    dots.iter().zip(sibling_masks).map(vertex).collect()
}

/// Lists the actors that appear in the clocks of the versions, in sorted order.
fn actors(catalog: &VersionCatalog, dots: &[Dot]) -> Vec<Actor> {
    let mut actors: SortedSet<Actor> = dots.iter().map(|dot| dot.actor).collect();
    for version in dots.iter().filter_map(|dot| catalog.facts[dot].version.as_ref()) {
        actors.extend(version.past.actors());
    }
    actors.into_iter().collect()
}

fn describe_version(
    anomalies: &Anomalies,
    dot: Dot,
    facts: &VersionFacts,
    generation: u16,
    actors: &[Actor],
    order: Order,
) -> LineageVersion {
    let version = facts.version.as_ref();
    let mut clock = version.map_or_default(|version| version.past.clone());
    let clock_text = vector_clock(dot, &clock, order, &|_| true);
    clock.insert(dot);
    if order == Order::Plain {
        // Unlike a dotted version vector, a plain version vector cannot have gaps: it covers all writes up to its
        // counters. Converting the clock to a vector and back fills the gaps.
        clock = Context::from_vector(clock.to_vector());
    }
    LineageVersion {
        dot,
        value: facts.value.clone(),
        // A version that was written with a value, but is now stored as a tombstone, has expired.
        expired: facts.is_tombstone && facts.value.is_some(),
        context: version.map(|version| version.past.to_string()),
        clock_entries: clock_entries(&clock, actors),
        clock: clock_text,
        generation,
        writer: facts.writer,
        wall_time: version.map(|version| version.written),
        rank: version.map(|version| version.rank),
        outcome: facts.outcome,
        is_lost: facts.outcome == WriteOutcome::Acknowledged
            && facts.writer.is_some_and(|writer| anomalies.is_lost(writer.request)),
    }
}
