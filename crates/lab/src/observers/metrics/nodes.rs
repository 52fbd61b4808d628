//! Counts, for each node and second, the requests that it coordinates and what becomes of its hints and stale copies.

use std::collections::VecDeque;
use std::sync::Arc;

use ringside_sim::{Endpoint, Entry, EntryKind, MessageKind, Outcome};
use ringside_staleness::OperationKind;
use ringside_staleness::slo::RequestEnd;
use ringside_store::{
    Duration, Event, HashTable, Instant, Key, NodeId, Operation, Position, RequestId, Response,
    UnavailableReason,
};
use serde::Serialize;

use super::recovery::{Recovery, RepairCause};
use super::windows::EndedRequest;

/// The number of the latest seconds for which each node's figures are kept.
pub(crate) const KEPT_SECONDS: usize = 62;

/// The numbers of keys that each mechanism has changed on a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct RepairCounts {
    /// By hinted handoff.
    pub hints: u64,
    /// By read repair.
    pub reads: u64,
    /// By anti-entropy.
    pub anti_entropy: u64,
    /// By streaming, or by a former replica that handed the key over.
    pub streaming: u64,
}

impl RepairCounts {
    /// Adds up the repairs of all nodes.
    pub(crate) fn sum(totals: &[NodeTotals]) -> Self {
        let mut sum = Self::default();
        for NodeTotals { repaired, .. } in totals {
            sum.hints += repaired.hints;
            sum.reads += repaired.reads;
            sum.anti_entropy += repaired.anti_entropy;
            sum.streaming += repaired.streaming;
        }
        sum
    }
}

/// What has happened to a node's hints and stale copies since the start of the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct NodeTotals {
    /// The number of hints for the node that have expired.
    pub hints_expired: u64,
    /// The number of hints for the node that were not kept, because of the hint window or a full queue.
    pub hints_refused: u64,
    /// The node's repaired keys.
    pub repaired: RepairCounts,
}

/// One second of a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct NodeSecond {
    /// The number of the second, from zero.
    pub(crate) number: u64,
    /// The requests that have ended.
    pub(crate) requests: Vec<CoordinatedRequest>,
    /// The totals by node.
    pub(crate) totals: Vec<NodeTotals>,
    /// The stale copies at the end of the second. It is empty until then.
    pub(crate) backlog: Vec<(NodeId, u64)>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct CoordinatedRequest {
    /// The last node that its client asked, if it has reached one.
    pub(crate) coordinator: Option<NodeId>,
    pub(crate) end: RequestEnd,
    pub(crate) is_stale: bool,
}

#[derive(Clone, Copy, Debug)]
struct OpenRequest {
    key: Position,
    invoked: Instant,
    operation: Operation,
    coordinator: Option<NodeId>,
}

/// The latest seconds. A second in which nothing happened may be left out.
#[derive(Clone, Debug, Default)]
pub(crate) struct NodeMeter {
    pub(crate) past: VecDeque<Arc<NodeSecond>>,
    pub(crate) current: NodeSecond,
    pub(crate) last_ended: Option<EndedRequest>,
    pub(crate) recovery: Option<Recovery>,
    /// Whether keys may have got other replicas. Until then, only fallbacks have keys to hand over.
    pub(super) has_ring_changed: bool,
    open: HashTable<RequestId, OpenRequest>,
    /// The handoffs in flight that carry a moved key. Their receiver cannot tell it from a hint.
    moved_keys: Vec<RequestId>,
}

impl NodeMeter {
    /// Ends the current second with this backlog, and begins the second with this number.
    pub(super) fn begin_second(&mut self, number: u64, backlog: &[(NodeId, u64)]) {
        let next =
            NodeSecond { number, totals: self.current.totals.clone(), ..NodeSecond::default() };
        let ended = std::mem::replace(&mut self.current, next);
        if self.past.len() == KEPT_SECONDS {
            self.past.pop_front();
        }
        self.past.push_back(Arc::new(NodeSecond { backlog: backlog.to_vec(), ..ended }));
    }

    /// Reads an entry of the journal, and returns the request that has ended with it.
    pub(super) fn observe(&mut self, entry: &Entry) -> Option<RequestEnd> {
        match &entry.kind {
            EntryKind::Invoked { request, operation, key, .. } => {
                self.open.insert(
                    *request,
                    OpenRequest {
                        key: key.position(),
                        invoked: entry.at,
                        operation: *operation,
                        coordinator: None,
                    },
                );
            }
            EntryKind::Returned { request, outcome } => {
                let OpenRequest { key, invoked, operation, coordinator } =
                    self.open.swap_remove(request)?;
                let end = request_end(operation, entry.at.since(invoked), outcome);
                self.current.requests.push(CoordinatedRequest {
                    coordinator,
                    end,
                    is_stale: false,
                });
                self.last_ended =
                    Some(EndedRequest { request: *request, key, began: invoked, coordinator });
                return Some(end);
            }
            // A request that waits in a mailbox or is refused never gets as far as `Coordinating`.
            EntryKind::Queued { message, .. } | EntryKind::Lost { message, .. }
                if message.kind == MessageKind::Request
                    && let Endpoint::Node(node) = message.to =>
            {
                self.set_coordinator(message.request, node);
            }
            EntryKind::Lost { message, .. } if message.kind == MessageKind::HandOff => {
                _ = self.take_moved_key(message.request);
            }
            EntryKind::Node { node, event } => self.observe_event(*node, event),
            _ => {}
        }
        None
    }

    fn observe_event(&mut self, node: NodeId, event: &Event) {
        match *event {
            Event::Coordinating { request, .. } | Event::Overloaded { request, .. } => {
                self.set_coordinator(request, node);
            }
            Event::HintsExpired { target, dropped, .. } => {
                self.totals(target).hints_expired += u64::from(dropped);
            }
            Event::HintRefused { target, .. } => self.totals(target).hints_refused += 1,
            Event::Repaired { ref key, changed: true, .. } => {
                self.totals(node).repaired.reads += 1;
                self.credit(RepairCause::Read, node, Some(key));
            }
            Event::Exchanged { ref key, changed: true, .. } => {
                self.totals(node).repaired.anti_entropy += 1;
                self.credit(RepairCause::AntiEntropy, node, Some(key));
            }
            Event::Streamed { changed, .. } => {
                self.totals(node).repaired.streaming += u64::from(changed);
                self.credit(RepairCause::Streaming, node, None);
            }
            Event::HandingOff { cause, hint: false, .. } if self.has_ring_changed => {
                self.moved_keys.push(cause);
            }
            Event::AcceptedHandoff { cause, ref key, changed, .. } => {
                if self.take_moved_key(cause) {
                    self.totals(node).repaired.streaming += u64::from(changed);
                    self.credit(RepairCause::Streaming, node, Some(key));
                } else {
                    self.totals(node).repaired.hints += u64::from(changed);
                    self.credit(RepairCause::Hint, node, Some(key));
                }
            }
            _ => {}
        }
    }

    fn credit(&mut self, cause: RepairCause, node: NodeId, key: Option<&Key>) {
        if let Some(recovery) = &mut self.recovery {
            recovery.credit(cause, node, key);
        }
    }

    fn set_coordinator(&mut self, request: RequestId, node: NodeId) {
        if let Some(open) = self.open.get_mut(&request) {
            open.coordinator = Some(node);
        }
    }

    /// Forgets a handoff that has ended, and returns whether it was that of a moved key.
    fn take_moved_key(&mut self, handoff: RequestId) -> bool {
        let index = self.moved_keys.iter().position(|other| *other == handoff);
        index.map(|index| self.moved_keys.swap_remove(index)).is_some()
    }

    fn totals(&mut self, node: NodeId) -> &mut NodeTotals {
        let totals = &mut self.current.totals;
        totals.resize(totals.len().max(node.index() + 1), NodeTotals::default());
        &mut totals[node.index()]
    }
}

/// Describes the end of a request for the SLOs and the latencies.
pub(crate) fn request_end(operation: Operation, wait: Duration, outcome: &Outcome) -> RequestEnd {
    RequestEnd {
        kind: if operation == Operation::Get { OperationKind::Read } else { OperationKind::Write },
        latency_us: wait.as_us(),
        has_failed: !outcome.is_ok(),
        has_timed_out: matches!(
            outcome,
            Outcome::Silence
                | Outcome::Answered(Response::Unavailable {
                    cause: UnavailableReason::Timeout,
                    ..
                })
        ),
    }
}
