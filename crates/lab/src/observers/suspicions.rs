//! Counts over time the nodes that suspect each node.

use ringside_sim::{Cluster, Entry, EntryKind, Intervention};
use ringside_sorted::{SortedMap, SortedSet};
use ringside_store::{Event, Instant, NodeId};

use super::{Anomalies, Observer};

/// The number of steps at which every second one is dropped. Only a node that flaps for long has so many.
const MAX_STEPS: usize = 512;

/// A change of a number of nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CountStep {
    /// The time.
    pub at: Instant,
    /// The node that begins or ceases to be counted.
    pub node: NodeId,
    /// The number from then on.
    pub count: usize,
}

/// The suspicions of one node since it was last suspected by nobody.
#[derive(Clone, Debug, Default)]
struct Episode {
    suspecting: Vec<NodeId>,
    steps: Vec<CountStep>,
}

impl Episode {
    fn set(&mut self, at: Instant, node: NodeId, suspects: bool) {
        if self.suspecting.contains(&node) == suspects {
            return;
        }
        if self.suspecting.is_empty() {
            self.steps.clear();
        } else if self.steps.len() == MAX_STEPS {
            self.steps = self.steps.iter().copied().step_by(2).collect();
        }
        self.suspecting.retain(|other| *other != node);
        self.suspecting.extend(suspects.then_some(node));
        self.steps.push(CountStep { at, node, count: self.suspecting.len() });
    }
}

/// The latest episode of each node that has been suspected.
#[derive(Clone, Debug, Default)]
pub(crate) struct Suspicions {
    episodes: SortedMap<NodeId, Episode>,
    /// The nodes that have left, or were removed. They may still run, but do not count.
    former_members: SortedSet<NodeId>,
}

impl Suspicions {
    /// Lists the steps of a node's latest episode, oldest first.
    pub(crate) fn steps_about(&self, node: NodeId) -> &[CountStep] {
        self.episodes.get(&node).map_or(&[], |episode| &episode.steps)
    }

    fn end_membership(&mut self, at: Instant, node: NodeId) {
        self.former_members.insert(node);
        self.end_those_of(at, node);
    }

    /// Ends the suspicions that a node has of others.
    fn end_those_of(&mut self, at: Instant, node: NodeId) {
        self.episodes.values_mut().for_each(|episode| episode.set(at, node, false));
    }
}

impl Observer for Suspicions {
    fn begin(_: &Cluster) -> Self {
        Self::default()
    }

    fn on_entry(&mut self, entry: &Entry, _: &Anomalies) {
        match entry.kind {
            EntryKind::Node { node, event: Event::Suspected { peer, .. } }
                if !self.former_members.contains(&node) =>
            {
                self.episodes.entry(peer).or_default().set(entry.at, node, true);
            }
            EntryKind::Node { node, event: Event::Recovered { peer, .. } } => {
                self.episodes.entry(peer).or_default().set(entry.at, node, false);
            }
            EntryKind::Node { node, event: Event::MemberChanged { member, status } }
                if status.is_gone() =>
            {
                self.episodes.entry(member).or_default().set(entry.at, node, false);
                if node == member {
                    self.end_membership(entry.at, member);
                }
            }
            EntryKind::Intervention(Intervention::Remove { node, .. }) => {
                self.end_membership(entry.at, node);
            }
            EntryKind::Intervention(Intervention::Join(node)) => {
                _ = self.former_members.remove(&node);
            }
            EntryKind::Intervention(Intervention::Crash(node) | Intervention::Wipe(node)) => {
                self.end_those_of(entry.at, node);
            }
            EntryKind::Intervention(Intervention::Settings(ref settings))
                if !settings.gossip.on =>
            {
                self.episodes = SortedMap::new();
            }
            _ => {}
        }
    }
}
