//! The versions of a key that its replicas hold now.

use ringside_language::{count, text};
use ringside_store::settings::Order;
use ringside_store::version::Siblings;
use ringside_store::{Key, NodeId};

use super::caption::{list_nodes, list_sibling_values, list_values, version_name};
use super::holders::{Divergence, divergence_of};
use crate::format::short_key;
use crate::lab::Lab;

/// The versions of a key at each of its replicas.
pub(super) struct ReplicaVersions {
    pub(super) key: Key,
    /// The replicas by number, each with its versions.
    pub(super) replicas: Vec<(NodeId, Siblings)>,
    /// The result of merging the versions of all replicas.
    pub(super) newest: Siblings,
    order: Order,
}

pub(super) fn replica_versions(lab: &Lab, key: &Key) -> ReplicaVersions {
    let cluster = lab.cluster();
    let order = cluster.settings().order();
    let preferred = cluster.preference_list(key);
    let mut replicas = Vec::new();
    let mut newest = Siblings::new();
    for view in cluster.nodes().filter(|view| preferred.contains(&view.id)) {
        let held = view.disk.get(key).cloned().unwrap_or_default();
        newest.merge(&held, order);
        replicas.push((view.id, held));
    }
    ReplicaVersions { key: key.clone(), replicas, newest, order }
}

impl ReplicaVersions {
    /// Returns the versions at a node, or `None` if the node is not a replica.
    pub(super) fn at(&self, node: NodeId) -> Option<&Siblings> {
        self.replicas.iter().find(|(replica, _)| *replica == node).map(|(_, held)| held)
    }

    /// Whether both nodes are replicas, and `node` lacks a version that `other` holds.
    pub(super) fn lacks(&self, node: NodeId, other: NodeId) -> bool {
        self.at(node).zip(self.at(other)).is_some_and(|(own, other)| !own.covers(other, self.order))
    }

    /// Lists the replicas that lack a version which another replica holds.
    pub(super) fn lagging(&self) -> Vec<NodeId> {
        let lagging =
            self.replicas.iter().filter(|(_, held)| !held.covers(&self.newest, self.order));
        lagging.map(|(node, _)| *node).collect()
    }

    /// Lists the replicas that lack this kind of write.
    pub(super) fn with_divergence(&self, lab: &Lab, kind: Divergence) -> Vec<NodeId> {
        let replicas = self.replicas.iter().filter(|(node, held)| {
            divergence_of(lab, &self.key, *node, held, &self.newest) == Some(kind)
        });
        replicas.map(|(node, _)| *node).collect()
    }

    /// Describes whether the replicas agree, in a sentence.
    pub(super) fn describe_agreement(&self, lab: &Lab) -> String {
        if let Some(sentence) = self.describe_fallbacks(lab) {
            return sentence;
        }
        let lagging = self.lagging();
        let value = list_sibling_values(&self.newest);
        if lagging.is_empty() && self.newest.is_live() {
            text!("Every replica has {value}.")
        } else if lagging.is_empty() {
            text!("No replica has a value for “{key}”.", key = short_key(self.key.name()))
        } else if self.newest.state().is_some() {
            text!("The replicas hold different states, which merge to {value}.")
        } else if self.newest.len() > 1 && self.newest.is_live() {
            text!("The replicas hold conflicting versions: {value}.")
        } else {
            self.repair_obstacle(lab).unwrap_or_else(|| self.describe_lag(lab, &lagging))
        }
    }

    /// Like [`Self::describe_agreement`], for a caption whose headline is about the cluster.
    pub(super) fn describe_key(&self, lab: &Lab) -> String {
        self.name_key(lab, self.describe_agreement(lab))
    }

    /// Makes a sentence name the key while traffic runs.
    pub(super) fn name_key(&self, lab: &Lab, sentence: String) -> String {
        super::caption::about_key(lab, self.key.name(), sentence)
    }

    /// Names the writes that no replica has, and the nodes that keep them as hints.
    fn describe_fallbacks(&self, lab: &Lab) -> Option<String> {
        let mut all = self.newest.clone();
        let mut nodes = Vec::new();
        let hints = || {
            let members = lab.cluster().nodes().filter(|view| !lab.cluster().is_gone(view.id));
            members.flat_map(|view| {
                view.disk.hints().of_key(&self.key).map(move |(_, hinted, _)| (view.id, hinted))
            })
        };
        hints().for_each(|(_, hinted)| _ = all.merge(hinted, self.order));
        let missing =
            || all.iter().filter(|version| !self.newest.iter().any(|held| held == *version));
        for (node, hinted) in hints().filter(|(_, hinted)| !self.newest.covers(hinted, self.order))
        {
            if !nodes.contains(&node)
                && missing().any(|version| version.state.is_some() || hinted.contains(version.dot))
            {
                nodes.push(node);
            }
        }
        let value = list_values(missing().map(|version| version_name(version)));
        (!nodes.is_empty()).then(|| {
            count!(
                nodes.len() as u64,
                "Only {nodes} has {value}, as a hint.",
                "Only {nodes} have {value}, as hints.",
                nodes = list_nodes(&nodes)
            )
        })
    }

    fn describe_lag(&self, lab: &Lab, lagging: &[NodeId]) -> String {
        let number = lagging.len() as u64;
        let nodes = list_nodes(lagging);
        if self.with_divergence(lab, Divergence::Stale) == lagging {
            count!(
                number,
                "{nodes} is stale: it lacks the newest version.",
                "{nodes} are stale: they lack the newest version."
            )
        } else if self.with_divergence(lab, Divergence::LacksFailedWrite) == lagging {
            count!(number, "{nodes} lacks a failed write.", "{nodes} lack a failed write.")
        } else {
            count!(number, "{nodes} lacks the newest version.", "{nodes} lack the newest version.")
        }
    }
}
