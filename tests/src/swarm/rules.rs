//! The safety rules, which must hold under any faults. The swarm test checks the rules on many random runs.
//!
//! An operation succeeds only with a quorum. A read returns only values that some client wrote. No sibling supersedes
//! another. An acknowledged write survives, unless the run's faults or settings allow it to be lost.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use anyhow::{Result, bail, ensure};
use ringside_sim::{
    Cluster, Endpoint, Entry, EntryKind, Envelope, Intervention, MessageKind, Outcome,
};
use ringside_store::settings::Order;
use ringside_store::version::{Siblings, Version};
use ringside_store::{
    Event, Key, Level, Needed, NodeId, Operation, Quorum, RequestId, Response, Value,
};

use super::plan::Plan;

/// An operation in progress, as reconstructed from the journal.
#[derive(Clone, Debug)]
struct OperationState {
    operation: Operation,
    key: Key,
    coordinator: Option<NodeId>,
    /// The number of answers that the operation needs, in total or per data centre. It is a placeholder until a
    /// coordinator accepts the operation.
    needed: Needed,
    /// The nodes whose answer has been delivered to the coordinator.
    answered_by: BTreeSet<NodeId>,
    /// The nodes that have stored the write, or a hint of it.
    stored_by: BTreeSet<NodeId>,
}

/// Checks the safety rules against each journal entry of a run.
#[derive(Debug)]
pub struct Rules {
    /// The rule by which the store orders versions: dotted version vectors, version vectors without dots (`Plain`), or
    /// last write wins.
    order: Order,
    quorum: Quorum,
    /// The number of replicas in each data centre.
    replicas_per_centre: Vec<u16>,
    /// Whether a hint may count as an acknowledgement.
    hints_count_as_acks: bool,
    /// Whether every acknowledged write must survive.
    must_keep_all_writes: bool,
    operations: BTreeMap<RequestId, OperationState>,
    /// All values that clients have tried to write to each key.
    written_values: BTreeMap<Key, BTreeSet<Value>>,
    /// The writes that have been acknowledged to clients.
    acknowledged_writes: Vec<(Key, Arc<Version>)>,
}

impl Rules {
    /// Creates the rules for a run of `plan`, which holds the randomly generated scenario.
    pub fn new(plan: &Plan) -> Self {
        Self {
            order: plan.order(),
            quorum: plan.quorum(),
            replicas_per_centre: match &plan.scenario.cluster.placement {
                Some(placement) => placement.replicas.clone(),
                None => vec![plan.scenario.cluster.n],
            },
            hints_count_as_acks: plan.scenario.store.quorum.sloppy
                && plan.scenario.store.hints.count,
            must_keep_all_writes: plan.must_keep_all_writes(),
            operations: BTreeMap::new(),
            written_values: BTreeMap::new(),
            acknowledged_writes: Vec::new(),
        }
    }

    /// Checks one entry of the journal against the rules.
    ///
    /// # Errors
    ///
    /// Returns a description of the broken rule and its cause.
    pub fn observe(&mut self, entry: &Entry) -> Result<()> {
        match &entry.kind {
            EntryKind::Invoked { request, operation, key, value, .. } => {
                self.on_invoked(*request, *operation, key, value.as_ref());
            }
            EntryKind::Node { node, event } => return self.on_node_event(*node, event),
            EntryKind::Delivered { message } => self.on_delivered(message),
            EntryKind::Returned { request, outcome } => return self.on_returned(*request, outcome),
            EntryKind::Intervention(
                Intervention::Quorum(quorum) | Intervention::Levels { quorum, .. },
            ) => self.quorum = *quorum,
            _ => {}
        }
        Ok(())
    }

    fn on_invoked(
        &mut self,
        request: RequestId,
        operation: Operation,
        key: &Key,
        value: Option<&Value>,
    ) {
        let values = self.written_values.entry(key.clone()).or_default();
        values.extend(value.cloned());
        let state = OperationState {
            operation,
            key: key.clone(),
            coordinator: None,
            needed: Needed::Any(1),
            answered_by: BTreeSet::new(),
            stored_by: BTreeSet::new(),
        };
        self.operations.insert(request, state);
    }

    fn on_node_event(&mut self, node: NodeId, event: &Event) -> Result<()> {
        match event {
            Event::Coordinating { request, operation, level, .. } => {
                let needed = self.needed_answers(*operation, *level, node);
                if let Some(state) = self.operations.get_mut(request) {
                    if *operation != Operation::Get {
                        // If the key is a linearizable register, a write begins with a read phase. Forget the answers
                        // to that phase, because they are not acknowledgements of the write.
                        state.answered_by.clear();
                    }
                    state.coordinator = Some(node);
                    state.needed = needed;
                }
            }
            Event::Stored { request, .. } => self.on_stored(*request, node),
            Event::HintKept { request, .. } if self.hints_count_as_acks => {
                self.on_stored(*request, node);
            }
            Event::Answered { request, from, siblings, .. } => {
                self.check_siblings(siblings)?;
                // If the coordinator is itself a replica, its own answer needs no message. `on_delivered` never sees
                // that answer, so record it here.
                if let Some(state) = self.operations.get_mut(request)
                    && *from == node
                {
                    state.answered_by.insert(node);
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns how many answers an operation needs at the consistency level `level`. Without a level, that is R or W.
    fn needed_answers(
        &self,
        operation: Operation,
        level: Option<Level>,
        coordinator: NodeId,
    ) -> Needed {
        // Nodes are assigned to data centres round-robin.
        let local_centre = coordinator.0 % self.replicas_per_centre.len() as u16;
        match (level, operation) {
            (Some(level), _) => level.needed(&self.replicas_per_centre, local_centre),
            (None, Operation::Get) => Needed::Any(self.quorum.r()),
            (None, _) => Needed::Any(self.quorum.w()),
        }
    }

    fn on_stored(&mut self, request: RequestId, node: NodeId) {
        if let Some(state) = self.operations.get_mut(&request) {
            state.stored_by.insert(node);
        }
    }

    fn on_delivered(&mut self, message: &Envelope) {
        let is_answer = matches!(
            message.kind,
            MessageKind::WriteAck | MessageKind::ReadAnswer | MessageKind::DigestAnswer
        );
        if let (true, Endpoint::Node(from), Endpoint::Node(to)) =
            (is_answer, message.from, message.to)
            && let Some(state) = self.operations.get_mut(&message.request)
            && state.coordinator == Some(to)
        {
            state.answered_by.insert(from);
        }
    }

    fn on_returned(&mut self, request: RequestId, outcome: &Outcome) -> Result<()> {
        let Some(state) = self.operations.remove(&request) else { return Ok(()) };
        match outcome {
            Outcome::Answered(Response::Found { siblings, .. }) => {
                let answered: Vec<NodeId> = state.answered_by.into_iter().collect();
                ensure!(
                    state.needed.is_met_by(&answered),
                    "a read of {} succeeded with the answers of {answered:?}, but needs {:?}",
                    state.key,
                    state.needed
                );
                self.check_siblings(siblings)?;
                self.check_values(&state.key, siblings)
            }
            Outcome::Answered(Response::Stored { version }) => {
                // A node counts towards the quorum if it stored the write and its acknowledgement arrived. The
                // coordinator needs no acknowledgement from itself.
                let voters: Vec<NodeId> = state
                    .answered_by
                    .iter()
                    .copied()
                    .chain(state.coordinator.filter(|node| !state.answered_by.contains(node)))
                    .filter(|node| state.stored_by.contains(node))
                    .collect();
                ensure!(
                    state.needed.is_met_by(&voters),
                    "a {} of {} succeeded with the acknowledgements of {voters:?}, but needs {:?}",
                    state.operation,
                    state.key,
                    state.needed
                );
                self.acknowledged_writes.push((state.key, Arc::clone(version)));
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// Checks that no sibling supersedes another under dotted version vectors, and that the last-write-wins rule
    /// leaves at most one version. Nothing is checked under `Order::Plain`, where all siblings share one vector.
    fn check_siblings(&self, siblings: &Siblings) -> Result<()> {
        if self.order != Order::Dotted {
            let is_valid = self.order == Order::Plain || siblings.len() <= 1;
            ensure!(is_valid, "the last write wins, but there are {} versions", siblings.len());
            return Ok(());
        }
        for version in siblings.iter() {
            if let Some(newer) = siblings.iter().find(|other| other.supersedes(version)) {
                bail!("{} is a sibling of {}, which supersedes it", version.dot, newer.dot);
            }
        }
        Ok(())
    }

    /// Checks that every value in `siblings` was written to `key` by some client.
    fn check_values(&self, key: &Key, siblings: &Siblings) -> Result<()> {
        let written = self.written_values.get(key);
        for value in siblings.values() {
            let was_written = written.is_some_and(|written| written.contains(value));
            ensure!(was_written, "{key} was read as {value}, which no client wrote");
        }
        Ok(())
    }

    /// Checks a cluster that has healed and converged. Its disks must hold only valid siblings and values. If
    /// `must_keep_all_writes` is set, some disk must also hold each acknowledged write, or a version that supersedes
    /// the write.
    ///
    /// # Errors
    ///
    /// Returns an error if a write is lost, or if a node holds invalid siblings or values.
    pub fn check_quiescent(&self, cluster: &Cluster) -> Result<()> {
        let mut merged_versions: BTreeMap<&Key, Siblings> = BTreeMap::new();
        for node in cluster.nodes().filter(|node| node.up) {
            for (key, siblings) in node.disk.iter() {
                self.check_siblings(siblings)?;
                self.check_values(key, siblings)?;
                merged_versions.entry(key).or_default().merge(siblings, self.order);
            }
        }
        if !self.must_keep_all_writes {
            return Ok(());
        }
        for (key, version) in &self.acknowledged_writes {
            let is_kept = merged_versions.get(key).is_some_and(|siblings| match self.order {
                Order::Dotted => siblings.context().contains(version.dot),
                Order::Plain => siblings.clock().contains(version.dot),
                Order::LastWriteWins => siblings
                    .iter()
                    .any(|sibling| sibling.last_write_rank() >= version.last_write_rank()),
            });
            ensure!(is_kept, "the write {} of {key} was acknowledged and is lost", version.dot);
        }
        Ok(())
    }
}
