//! The nodes that have a part in the selected key: their roles, their versions, and whether they are up to date.

use ringside_sim::NodeView;
use ringside_store::version::{Siblings, Version};
use ringside_store::{Key, NodeId, Status};

use crate::analysis::fault_history::settings_at;
use crate::format::stamp;
use crate::frame::OperationFrame;
use crate::lab::Lab;

/// A node that holds the key, or is asked for it.
#[derive(Clone, Debug, PartialEq)]
pub struct HolderFrame {
    /// The node.
    pub node: NodeId,
    /// Why the node holds the key.
    pub role: Role,
    /// The versions on the node's disk. For a fallback, they include those in its hints.
    pub versions: Vec<HeldVersion>,
    /// The replicas for which the node keeps a hint about the key.
    pub hints_for: Vec<NodeId>,
    /// How the versions compare with those of the other holders, or `None` if the node lacks nothing.
    pub divergence: Option<Divergence>,
    /// The values that the node held before the shown repair, if one has changed it. `None` is a tombstone.
    pub former_values: Option<Vec<Option<String>>>,
    siblings: Siblings,
}

/// The reason why a node holds a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// The node is in the key's preference list.
    Replica,
    /// The node is a replica, but this other node is about to take its place.
    HandsOverTo(NodeId),
    /// The node becomes a replica when a join or a leave is complete.
    NextReplica,
    /// The node keeps a hint, or was asked in place of a replica.
    Fallback,
    /// The node was asked although it is no longer a replica.
    FormerReplica,
}

/// The way in which a node lacks a version that another node holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Divergence {
    /// The node lacks a successful write.
    Stale,
    /// The node lacks only writes that have failed.
    LacksFailedWrite,
    /// Each of the two nodes has a version that the other lacks.
    Concurrent,
}

/// A version on a node's disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeldVersion {
    /// The value, or `None` for a tombstone.
    pub value: Option<String>,
    /// What orders the version: its vector clock, timestamp, rank or totals.
    pub stamp: String,
    /// The stamp without the entries in which all holders agree.
    pub short_stamp: String,
}

impl Role {
    /// Whether the node is in the key's preference list now.
    pub const fn is_replica(self) -> bool {
        matches!(self, Self::Replica | Self::HandsOverTo(_))
    }
}

impl HolderFrame {
    /// Lists the values that the node holds. `None` is a tombstone.
    pub fn values(&self) -> Vec<Option<&str>> {
        self.versions.iter().map(|version| version.value.as_deref()).collect()
    }

    pub(super) const fn siblings(&self) -> &Siblings {
        &self.siblings
    }
}

/// A node that is about to become a replica, with the replica that it replaces, if any.
struct Succession {
    next: NodeId,
    replaced: Option<NodeId>,
}

/// Lists the replicas of a key by number, followed by its other holders. `operation` is the shown operation.
pub(super) fn key_holders(
    lab: &Lab,
    key: &Key,
    operation: Option<&OperationFrame>,
) -> Vec<HolderFrame> {
    let cluster = lab.cluster();
    let preference_list = cluster.preference_list(key);
    let successions = successions(lab, key, &preference_list);
    let mut holders = Vec::new();
    let mut others = Vec::new();
    for view in cluster.nodes() {
        if preference_list.contains(&view.id) {
            let own = successions.iter().find(|succession| succession.replaced == Some(view.id));
            let role = own.map_or(Role::Replica, |succession| Role::HandsOverTo(succession.next));
            holders.push(holder(lab, &view, key, role));
        } else if successions.iter().any(|succession| succession.next == view.id) {
            others.push(holder(lab, &view, key, Role::NextReplica));
        } else if let Some(role) = role_of_other_node(lab, &view, key, operation) {
            others.push(holder(lab, &view, key, role));
        }
    }
    holders.append(&mut others);
    describe_versions(lab, &mut holders);
    holders
}

/// Adds a member that has a part in the picture, although it need not hold the key any more.
pub(super) fn add_holder(
    lab: &Lab,
    key: &Key,
    holders: &mut Vec<HolderFrame>,
    node: NodeId,
    role: Role,
) {
    if holders.iter().all(|holder| holder.node != node)
        && let Some(view) = lab.cluster().node(node).filter(|_| !lab.cluster().is_gone(node))
    {
        holders.push(holder(lab, &view, key, role));
        describe_versions(lab, holders);
    }
}

fn holder(lab: &Lab, view: &NodeView<'_>, key: &Key, role: Role) -> HolderFrame {
    let mut siblings = view.disk.get(key).cloned().unwrap_or_default();
    let mut hints_for = Vec::new();
    for (target, hinted, _) in view.disk.hints().of_key(key) {
        hints_for.push(target);
        if role == Role::Fallback {
            siblings.merge(hinted, lab.cluster().settings().order());
        }
    }
    HolderFrame {
        node: view.id,
        role,
        versions: Vec::new(),
        hints_for,
        divergence: None,
        former_values: None,
        siblings,
    }
}

/// Returns the role of a node that is no replica and will not become one, or `None` if it has no part in the key.
fn role_of_other_node(
    lab: &Lab,
    view: &NodeView<'_>,
    key: &Key,
    operation: Option<&OperationFrame>,
) -> Option<Role> {
    if view.disk.hints().of_key(key).next().is_some() {
        return Some(Role::Fallback);
    }
    let operation = operation
        .filter(|operation| operation.has_asked(view.id) || operation.is_fallback(view.id))?;
    let skips_replica =
        lab.cluster().preference_list(key).iter().any(|replica| !operation.has_asked(*replica));
    let is_sloppy_read = settings_at(lab, operation.invoked).uses_fallbacks()
        && (skips_replica || view.disk.get(key).is_none());
    let is_fallback = operation.is_fallback(view.id) || is_sloppy_read;
    Some(if is_fallback { Role::Fallback } else { Role::FormerReplica })
}

/// Lists the changes to a key's replicas that the current joins and leaves will make.
fn successions(lab: &Lab, key: &Key, replicas: &[NodeId]) -> Vec<Succession> {
    let cluster = lab.cluster();
    let mut successions = Vec::new();
    for view in cluster.nodes().filter(|view| !cluster.is_gone(view.id)) {
        let stays = matches!(view.disk.status(), Status::Joining | Status::Normal);
        let is_in_ring = cluster.ring().nodes().contains(&view.id);
        let Some(node) = view.node.filter(|_| stays != is_in_ring) else { continue };
        let future =
            node.ring_after_transition().preference_list(key.position(), cluster.quorum().n());
        if stays && future.contains(&view.id) {
            let replaced = replicas.iter().copied().rfind(|replica| !future.contains(replica));
            successions.push(Succession { next: view.id, replaced });
        } else if replicas.contains(&view.id)
            && let Some(next) = future.iter().copied().find(|next| !replicas.contains(next))
        {
            successions.push(Succession { next, replaced: Some(view.id) });
        }
    }
    successions
}

/// Fills in the versions of the holders.
fn describe_versions(lab: &Lab, holders: &mut [HolderFrame]) {
    let settings = lab.cluster().settings();
    let clocks: Vec<_> = holders.iter().map(|holder| holder.siblings.clock()).collect();
    let differs = |actor| clocks.windows(2).any(|pair| pair[0].get(actor) != pair[1].get(actor));
    let describe = |version: &Version| HeldVersion {
        value: version.value.as_ref().map(|value| value.as_str().to_owned()),
        stamp: stamp(version, settings, &|_| true),
        short_stamp: stamp(version, settings, &|actor| {
            actor == version.dot.actor || differs(actor)
        }),
    };
    for holder in holders {
        holder.versions = holder.siblings.iter().map(|version| describe(version)).collect();
    }
}

/// Merges the versions of all holders.
pub(super) fn newest_of(lab: &Lab, holders: &[HolderFrame]) -> Siblings {
    let mut newest = Siblings::new();
    for holder in holders {
        newest.merge(&holder.siblings, lab.cluster().settings().order());
    }
    newest
}

/// Marks the holders that lack a version. A write that is still running marks no node, because nobody has been told yet
/// that it succeeded.
pub(super) fn mark_divergence(lab: &Lab, key: &Key, holders: &mut [HolderFrame]) {
    let order = lab.cluster().settings().order();
    let newest = newest_of(lab, holders);
    for index in 0..holders.len() {
        let own = &holders[index];
        let is_concurrent = |other: &HolderFrame| {
            !own.siblings.covers(&other.siblings, order)
                && !other.siblings.covers(&own.siblings, order)
        };
        holders[index].divergence = match own.role {
            _ if holders.iter().any(is_concurrent) => Some(Divergence::Concurrent),
            // A fallback and a future replica are not expected to have every version.
            Role::Fallback | Role::NextReplica => None,
            _ => divergence_of(lab, key, own.node, &own.siblings, &newest),
        };
    }
}

/// Returns what kind of write a node lacks, if it has the versions `held` where others have `newest`. The oracle decides
/// whether it is stale, as it does for the counts.
pub(super) fn divergence_of(
    lab: &Lab,
    key: &Key,
    node: NodeId,
    held: &Siblings,
    newest: &Siblings,
) -> Option<Divergence> {
    if held.covers(newest, lab.cluster().settings().order()) {
        return None;
    }
    let status = lab.checker.metrics.monitor.oracle().key_status(key)?;
    if status.lacking_by_write(&[node], lab.now().as_us()).flatten().next().is_some() {
        return Some(Divergence::Stale);
    }
    let mut lacking = newest.iter().filter(|version| !held.contains(version.dot));
    lacking
        .any(|version| lab.observers.operation_log.has_failed(key, version.dot))
        .then_some(Divergence::LacksFailedWrite)
}
