//! Checks the end of every hint: it is delivered, it expires, or it is lost with its holder's disk. If its target has
//! left the cluster, the same must be true for each of the key's replicas.
//!
//! The check reads the journal, because anti-entropy would hide a missing delivery on the disks.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use ringside_sim::{Cluster, Entry, EntryKind, Intervention};
use ringside_store::{Event, Key, NodeId};

/// A hint: its holder, its key and its target.
type Hint = (NodeId, Key, NodeId);

/// Records what has happened to hints. Each value is the number of the latest such journal entry.
#[derive(Debug, Default)]
pub struct HintAudit {
    kept: BTreeMap<Hint, u64>,
    delivered: BTreeMap<Hint, u64>,
    /// The expiries of hints, by holder and target.
    expired: BTreeMap<(NodeId, NodeId), u64>,
    wiped: BTreeMap<NodeId, u64>,
    /// The news that a member is gone, by the node that heard it and the member.
    departures: BTreeMap<(NodeId, NodeId), u64>,
    /// The changes of membership, by the node that heard of them.
    membership_changes: BTreeMap<NodeId, u64>,
}

impl HintAudit {
    /// Takes note of a journal entry.
    pub fn observe(&mut self, entry: &Entry) {
        match &entry.kind {
            EntryKind::Intervention(Intervention::Wipe(node)) => {
                self.wiped.insert(*node, entry.number);
            }
            EntryKind::Node { node, event } => self.observe_event(*node, event, entry.number),
            _ => {}
        }
    }

    fn observe_event(&mut self, node: NodeId, event: &Event, entry_number: u64) {
        match event {
            Event::HintKept { key, target, .. } => {
                self.kept.insert((node, key.clone(), *target), entry_number);
            }
            Event::HandedOff { key, target, hint: true, .. } => {
                self.delivered.insert((node, key.clone(), *target), entry_number);
            }
            Event::HintsExpired { target, .. } => {
                self.expired.insert((node, *target), entry_number);
            }
            Event::MemberChanged { member, status } => {
                self.membership_changes.insert(node, entry_number);
                if status.is_gone() {
                    self.departures.insert((node, *member), entry_number);
                }
            }
            _ => {}
        }
    }

    /// Checks a cluster that holds no more hints. Returns the number of hints that went to their key's replicas because
    /// their target had left.
    ///
    /// # Errors
    ///
    /// Names a hint that has vanished, and the replica that it did not reach.
    pub fn check_quiescent(&self, cluster: &Cluster) -> Result<u64> {
        let mut redirected_count = 0;
        for ((holder, key, target), &kept) in &self.kept {
            // A holder that is still down was removed, and its disk is gone.
            let Some(node) = cluster.node(*holder).and_then(|view| view.node) else { continue };
            let has_ended = |replica: NodeId| {
                let ends = [
                    self.delivered.get(&(*holder, key.clone(), replica)),
                    self.expired.get(&(*holder, replica)),
                    self.wiped.get(holder),
                ];
                replica == *holder || ends.into_iter().flatten().any(|end| *end > kept)
            };
            if has_ended(*target) {
                continue;
            }
            let departure = self.departures.get(&(*holder, *target)).copied();
            // A node that starts on an empty disk knows of earlier departures without hearing of them.
            let has_left = departure.is_some() || cluster.status(*target).is_gone();
            ensure!(has_left, "{holder} has lost its hint of {key} for {target}");
            // After a further change of membership, the key's replicas may differ from those that got the hint.
            if self.membership_changes.get(holder).copied() > departure.max(Some(kept)) {
                continue;
            }
            for replica in node.ring().preference_list(key.position(), cluster.quorum().n()) {
                ensure!(
                    has_ended(replica),
                    "{holder} kept a hint of {key} for {target}, which has left, but did not deliver it to {replica}"
                );
            }
            redirected_count += 1;
        }
        Ok(redirected_count)
    }
}
