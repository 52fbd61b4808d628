//! Builds frames. A [`Frame`] is a snapshot of a run's state at one time, as plain data for the views.
//!
//! The run's *schedule* holds the *planned commands*, which will be executed later. They are the scenario's events and
//! the commands that the user has planned.

use ringside_sorted::SortedSet;

use ringside_sim::{Endpoint, EntryKind, NodeView};
use ringside_store::version::Siblings;
use ringside_store::{Event, Key, Node, NodeId, RequestId};

use super::{
    Frame, HintFrame, HintStage, KeyFrame, NodeFrame, NodeGroup, OperationDeadline, OperationFrame,
    PlannedCommandFrame, ReplicaFrame, operation_frame, version_frames,
};
use crate::guarantees::{centres_guarantee, read_guarantee};
use crate::lab::Lab;
use crate::observers::metrics::RingReport;
use crate::run::PlannedCommand;

/// The number of positions on the ring: 2^64.
pub(crate) const FULL_TURN: f64 = 18_446_744_073_709_551_616.0;

/// The maximum number of planned commands that a frame lists.
const MAX_PLANNED_COMMANDS: usize = 20;

/// The key and the operation that a frame shows in detail.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Focus {
    /// The selected key.
    pub key: Option<String>,
    /// The selected operation. `None` selects the user's last operation.
    pub operation: Option<RequestId>,
}

impl Lab {
    /// Returns the frame of the present moment.
    pub fn frame(&self, focus: &Focus) -> Frame {
        let cluster = &self.run.cluster;
        let to_vec = |links: &SortedSet<(NodeId, NodeId)>| links.iter().copied().collect();
        let quorum = cluster.quorum();
        Frame {
            now: self.now(),
            digest: self.digest().to_string(),
            quorum,
            levels: cluster.levels(),
            placement: cluster.placement().cloned(),
            // What is guaranteed across data centres, if there are any.
            centres_guarantee: centres_guarantee(self),
            read_guarantee: read_guarantee(self),
            latency: self.run.latency.clone(),
            // The legs are a write, its acknowledgement, a read and its answer. Each can have its own delay.
            legs: self.run.legs.clone(),
            regions: cluster.channels().regions,
            loss: cluster.channels().loss,
            duplication: cluster.channels().duplication,
            reordering: cluster.channels().reordering,
            workload: self.run.workload.clone(),
            service: self.run.service.clone(),
            coordinator_choice: cluster.coordinator(),
            // "Chaos" is the simulator's name for random faults. `chaos()` is their intensity, from 0 to 1.
            chaos: cluster.chaos(),
            mean_fault_interval: cluster.chaos_gap(),
            active_random_faults: cluster.chaos_faults(),
            settings: cluster.settings().clone(),
            balance: self.shares.balance,
            nodes: cluster.nodes().map(|node| node_frame(self, &node)).collect(),
            clocks: cluster.nodes_and_people().map(|node| node.clock).collect(),
            has_data_types: self.scenario().has_data_types(),
            cuts: to_vec(cluster.cuts()),
            // A clogged link holds its messages until it is unclogged.
            clogs: to_vec(cluster.clogs()),
            impairments: cluster
                .impairments()
                .iter()
                .map(|(link, impairment)| (*link, *impairment))
                .collect(),
            link_losses: link_losses(self),
            planned_commands: planned_command_frames(self),
            planned_command_count: self.run.schedule.iter().len(),
            key: focus.key.as_deref().filter(|key| !key.is_empty()).map(|key| key_frame(self, key)),
            operation: build_operation_frame(self, focus.operation),
            totals: self.checker.summary.totals(self.checker.metrics.stale_read_count()),
            mechanisms: self.checker.summary.mechanisms().clone(),
        }
    }

    /// Whether the run changes without the user: it has a workload, planned commands or random faults.
    pub fn has_own_activity(&self) -> bool {
        self.run.workload.on
            || self.run.schedule.next_at().is_some()
            || self.run.cluster.chaos() > 0.0
    }
}

/// Returns the size and the balance of the ring, for reports and tables.
pub fn ring_report(lab: &Lab) -> RingReport {
    let ring = lab.run.cluster.ring();
    RingReport {
        nodes: ring.nodes().len() as u64,
        tokens: ring.tokens().len() as u64,
        balance: ring.load_balance_efficiency(lab.run.cluster.quorum().n()),
    }
}

/// Lists the network links for which the scenario sets a loss rate, each as `((sender, receiver), rate)`.
fn link_losses(lab: &Lab) -> Vec<((NodeId, NodeId), f64)> {
    let links = lab.run.cluster.channels().links.iter();
    links.filter_map(|(link, model)| model.loss.map(|loss| (*link, loss))).collect()
}

/// Returns the indices in `Scenario::events` of the events that have not been executed yet.
pub fn planned_event_indices(lab: &Lab) -> Vec<u32> {
    let event_count = lab.run.scenario.events.len() as u32;
    // The schedule numbers the scenario's events first. Higher numbers belong to commands that the user planned.
    lab.run
        .schedule
        .iter()
        .map(|planned| planned.number)
        .filter(|number| *number < event_count)
        .collect()
}

/// Returns the numbers that the schedule has given to the planned writes, reads and deletes.
pub fn planned_request_numbers(lab: &Lab) -> Vec<u32> {
    let requests = lab.run.schedule.iter().filter(|planned| planned.command.request().is_some());
    requests.map(|planned| planned.number).collect()
}

fn planned_command_frames(lab: &Lab) -> Vec<PlannedCommandFrame> {
    let to_frame = |planned: &PlannedCommand| {
        let PlannedCommand { number, at, command } = planned;
        PlannedCommandFrame { number: *number, at: *at, description: command.describe() }
    };
    lab.run.schedule.iter().take(MAX_PLANNED_COMMANDS).map(to_frame).collect()
}

fn node_frame(lab: &Lab, node_view: &NodeView<'_>) -> NodeFrame {
    // `node_view.node` is `None` while the node is down, so a node that is down suspects nobody.
    let members = node_view.node.into_iter().flat_map(Node::members);
    let suspected = members.filter(|member| {
        let is_considered_up = node_view.node.is_some_and(|node| node.believes_up(member.node));
        !member.status.is_gone() && !is_considered_up
    });
    let placement = lab.run.cluster.placement();
    let regions = lab.run.cluster.channels().regions;
    let region = || regions.map_or(0, |regions| regions.of(node_view.id));
    NodeFrame {
        id: node_view.id,
        centre: placement.map_or_else(region, |placement| placement.centre(node_view.id)),
        groups: NodeGroup::of(lab, node_view.id),
        up: node_view.up,
        key_count: node_view.disk.live_keys(),
        coordinating: node_view.coordinating as u32,
        wipe_count: node_view.disk.generation(),
        paused: node_view.paused,
        slow_by: node_view.slow_by,
        send_delay: lab.cluster().send_delay(node_view.id),
        queued_messages: node_view.waiting,
        skew_us: node_view.clock.offset_us(lab.now()) as i64,
        status: lab.cluster().status(node_view.id),
        suspects: suspected.map(|member| member.node).collect(),
        hints: node_view.disk.hints().targets().collect(),
        hint_bytes: node_view.disk.hints().bytes(),
        tombstone_key_count: node_view.disk.tombstones(),
        ranges_to_fetch: node_view.node.map_or(0, |node| node.fetching() as u32),
    }
}

fn key_frame(lab: &Lab, key_name: &str) -> KeyFrame {
    let key = lab.key(key_name);
    let preference_list = lab.run.cluster.preference_list(&key);
    let nodes: Vec<_> = lab.run.cluster.nodes().collect();
    let siblings_by_replica: Vec<Siblings> = preference_list
        .iter()
        .map(|node| nodes[node.index()].disk.get(&key).cloned().unwrap_or_default())
        .collect();
    let agreed = siblings_by_replica.windows(2).all(|pair| pair[0] == pair[1]);
    let replicas = preference_list
        .iter()
        .zip(&siblings_by_replica)
        .map(|(&node, siblings)| ReplicaFrame { node, versions: version_frames(siblings) });
    KeyFrame {
        key: key_name.to_owned(),
        position: key.position() as f64 / FULL_TURN,
        replicas: replicas.collect(),
        agreed,
    }
}

/// Builds the frame of an operation, by default the user's last operation. Returns `None` if the operation's
/// journal entries are no longer kept.
fn build_operation_frame(lab: &Lab, request: Option<RequestId>) -> Option<OperationFrame> {
    let request = request.or_else(|| lab.observers.user_operations.last())?;
    // Prefer the entries in `user_operations`, which keeps the user's own operations for longer than the journal
    // does.
    let mut frame = if let Some(entries) = lab.observers.user_operations.get(request) {
        operation_frame(entries)
    } else {
        let entries = lab.journal(lab.first_entry_of(request)..u64::MAX);
        operation_frame(entries.filter(|entry| entry.kind.request() == Some(request)))
    }?;
    frame.neighbours = neighbours(lab, request);
    frame.anomalies = lab.anomalies(request).to_vec();
    frame.deadline = next_deadline(lab, request);
    let key = lab.key(&frame.key);
    for hint in &mut frame.hints {
        hint.stage = current_hint_stage(lab, &key, hint);
    }
    Some(frame)
}

/// Returns the next deadline of an operation in progress: either the coordinator's timeout or the client's.
fn next_deadline(lab: &Lab, request: RequestId) -> Option<OperationDeadline> {
    let (waiter, at) = lab.run.cluster.deadline(request)?;
    let timeout = match waiter {
        Endpoint::Node(_) => lab.run.scenario.cluster.request_timeout,
        Endpoint::Client(_) => lab.run.scenario.network.client_timeout,
    };
    Some(OperationDeadline { waiter, at, timeout })
}

/// Returns the operations just before and just after `request`, to which the user can navigate. If the user sent
/// `request`, the operations of other clients are skipped.
fn neighbours(lab: &Lab, request: RequestId) -> [Option<RequestId>; 2] {
    if lab.observers.user_operations.get(request).is_some() {
        return lab.observers.user_operations.neighbours(request);
    }
    let invoked_requests = |first| {
        lab.journal(first..u64::MAX).filter_map(|entry| match &entry.kind {
            EntryKind::Invoked { request, .. } => Some(*request),
            _ => None,
        })
    };
    let later = invoked_requests(lab.first_entry_of(request));
    let after = later.skip_while(|other| *other != request).nth(1);
    let before = invoked_requests(0).rev().skip_while(|other| *other != request).nth(1);
    [before, after]
}

/// Returns what has become of a hint. The write's own journal entries end when the hint is stored, so this checks
/// whether its holder, the node that stored it, has since delivered or dropped the hint.
fn current_hint_stage(lab: &Lab, key: &Key, hint: &HintFrame) -> HintStage {
    let HintStage::Kept(since) = hint.stage else { return hint.stage };
    let node_view = lab.run.cluster.nodes().find(|node_view| node_view.id == hint.holder);
    let mut held_hints = node_view.iter().flat_map(|node_view| node_view.disk.hints().of_key(key));
    if held_hints.any(|(target, ..)| target == hint.target) {
        return hint.stage;
    }
    let later_entries = lab.journal(0..u64::MAX).filter(|entry| entry.at >= since);
    let handoff_entries = later_entries.filter(|entry| match &entry.kind {
        EntryKind::Node {
            node,
            event: Event::HandedOff { key: event_key, target, hint: true, .. },
        } => *node == hint.holder && event_key == key && *target == hint.target,
        _ => false,
    });
    handoff_entries.map(|entry| HintStage::HandedOff(entry.at)).next().unwrap_or(HintStage::Dropped)
}

/// Returns the last request that the user, or a person of a script, has made.
pub fn last_user_request(lab: &Lab) -> Option<RequestId> {
    lab.observers.user_operations.last()
}
