//! The triggers of a story's steps. A story narrates a run in steps, and each step shows a caption when its trigger
//! fires. A trigger is a time, or a condition on the journal.

use ringside_sim::{ClientId, Entry, EntryKind, Intervention, Loss, Outcome};
use ringside_store::version::Siblings;
use ringside_store::{Duration, Event, NodeId, Operation, RequestId, Response, Status};
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use super::watched::WatchedOperation;
use crate::observers::{Mark, MarkKind};

/// The trigger of a step: a time, or the first event that meets a condition.
///
/// In files it is written as `{"at": "2s"}` or `{"stale_read": {"key": "cart"}}`. The empty filter `{}` matches any
/// operation or node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, IntoStaticStr, VariantNames)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
#[strum(serialize_all = "snake_case")]
pub enum Trigger {
    /// A virtual time.
    At(Duration),
    /// A client sends a request.
    Begins(OperationFilter),
    /// An operation reaches its quorum, and its client has the answer.
    Succeeds(OperationFilter),
    /// An operation fails: its quorum is out of reach, or no answer comes in time.
    Fails(OperationFilter),
    /// A read misses the newest write that was acknowledged before it began.
    StaleRead(OperationFilter),
    /// A read misses a version that its client had read before.
    BackwardRead(OperationFilter),
    /// A read misses a version that its client had written before. Files spell this trigger `missed_write`.
    #[serde(rename = "missed_write")]
    #[strum(serialize = "missed_write")]
    MissedOwnWrite(OperationFilter),
    /// A read returns siblings.
    Conflict(OperationFilter),
    /// A lost write: a write is acknowledged and later dropped. Stored files may spell this trigger `lost_update`. For a
    /// lost update in the usual sense, use [`Trigger::Overwritten`].
    #[serde(alias = "lost_update")]
    LostWrite(OperationFilter),
    /// A lost update: two clients read the same version and write it back modified, and one write overwrites the other.
    Overwritten(OperationFilter),
    /// A read finds no value.
    NotFound(OperationFilter),
    /// An SLO alert begins or ends.
    Alert(EmptyFilter),
    /// A command or a random fault changes the cluster.
    Changed(InterventionKind),
    /// A node keeps a hint for its peer.
    HintKept(NodeFilter),
    /// A node refuses to keep a hint for its peer, because the node holds too many hints or the peer has been down too
    /// long.
    HintRefused(NodeFilter),
    /// A node has delivered a hint to its peer.
    HintDelivered(NodeFilter),
    /// A node drops hints for its peer because they are older than the hint window.
    HintsExpired(NodeFilter),
    /// Read repair gives a node versions that it lacked.
    ReadRepair(NodeFilter),
    /// A coordinator finds that a replica's digest (the hash of its versions) differs from the other answers to a read.
    DigestMismatch(NodeFilter),
    /// A coordinator sends a speculative read to one more replica. That replica is the filter's peer.
    Speculation(NodeFilter),
    /// A Merkle exchange shows a node that its versions differ from its peer's versions.
    Difference(NodeFilter),
    /// A Merkle exchange gives a node versions that it lacked.
    Exchanged(NodeFilter),
    /// A node begins to suspect its peer.
    Suspects(NodeFilter),
    /// A node no longer suspects its peer.
    Recovers(NodeFilter),
    /// A node has fetched a range of the ring that it is about to own.
    Streamed(NodeFilter),
    /// A node learns that its peer, or the node itself, is a full member of the ring.
    Joined(NodeFilter),
    /// A node learns that its peer, or the node itself, has left the ring.
    Left(NodeFilter),
    /// A value reaches the end of its time to live at a node.
    Expired(NodeFilter),
    /// A node drops the tombstones of a key.
    TombstoneDropped(NodeFilter),
    /// A coordinator drops the oldest entries of a vector clock that has grown too long.
    Truncated(NodeFilter),
    /// A node refuses a message because its mailbox is full.
    MailboxFull(NodeFilter),
}

/// A filter that matches everything: `{}`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EmptyFilter {}

/// A filter of operations. Every field that is given must match.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct OperationFilter {
    /// The kind of the operation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub operation: Option<Operation>,
    /// The key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The value that a write stores, or one of the values that a read returns.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// The node that the user chose as the coordinator.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub through: Option<NodeId>,
}

/// A filter of events at nodes. Every field that is given must match.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct NodeFilter {
    /// The node that acts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node: Option<NodeId>,
    /// The other node that the event involves.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub peer: Option<NodeId>,
    /// The key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
}

/// A kind of outside change to the cluster, named after its command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum InterventionKind {
    /// A node stopped.
    Crash,
    /// A node started again.
    Restart,
    /// A node stopped and lost its disk.
    Wipe,
    /// A node was paused.
    Pause,
    /// A node was resumed.
    Resume,
    /// Links were cut.
    Cut,
    /// Some or all links were healed.
    Heal,
    /// N, R, W or a consistency level changed.
    Quorum,
    /// The settings of the store changed.
    Settings,
    /// The workload changed. Files call the workload `load`.
    #[serde(rename = "load")]
    Workload,
    /// The network's delays changed: the general latency, the delays of writes and reads, or the regions.
    Latency,
    /// A node's wall clock was set.
    Clock,
    /// A node was asked to join.
    Join,
    /// A node was asked to leave.
    Leave,
    /// A node was removed.
    Remove,
    /// The way in which clients choose coordinators changed.
    Coordinator,
}

impl OperationFilter {
    /// Whether an operation matches all fields of the filter except `value`. `watched` is what the story has recorded
    /// about the operation.
    fn matches_ignoring_value(&self, request: RequestId, watched: &WatchedOperation) -> bool {
        self.operation.is_none_or(|expected| expected == watched.operation)
            && self.key.as_ref().is_none_or(|expected| *expected == watched.key)
            && self.through.is_none_or(|expected| ClientId::of(request).node() == Some(expected))
    }

    /// Whether an operation matches the filter. The filter's value is compared with the value that the request writes.
    fn matches_request(&self, request: RequestId, watched: &WatchedOperation) -> bool {
        let value = watched.value.as_deref();
        self.matches_ignoring_value(request, watched)
            && self.value.as_deref().is_none_or(|expected| Some(expected) == value)
    }

    /// Whether an ended operation matches. For a read, the filter's value is compared with the returned values.
    fn matches_outcome(
        &self,
        request: RequestId,
        watched: &WatchedOperation,
        outcome: &Outcome,
    ) -> bool {
        match (&self.value, outcome) {
            (Some(value), Outcome::Answered(Response::Found { siblings, .. })) => {
                self.matches_ignoring_value(request, watched) && contains_value(siblings, value)
            }
            _ => self.matches_request(request, watched),
        }
    }
}

fn contains_value(siblings: &Siblings, value: &str) -> bool {
    let mut values = siblings.iter().filter_map(|version| version.value.as_ref());
    values.any(|stored| stored.as_str() == value)
}

impl NodeFilter {
    fn matches(&self, node: NodeId, peer: Option<NodeId>, key: Option<&str>) -> bool {
        self.node.is_none_or(|expected| expected == node)
            && self.peer.is_none_or(|expected| Some(expected) == peer)
            && self.key.as_deref().is_none_or(|expected| Some(expected) == key)
    }
}

impl Trigger {
    /// Returns the name of the trigger as it is written in files.
    pub fn name(&self) -> &'static str {
        self.into()
    }

    /// Whether a mark fires the trigger. A mark is a notable event that an observer has found, such as a stale read or
    /// an alert. `watched` is the operation that the mark is about, if any.
    pub fn matches_mark(&self, mark: &Mark, watched: Option<&WatchedOperation>) -> bool {
        let filter = match (self, mark.kind) {
            (Self::StaleRead(filter), MarkKind::StaleRead)
            | (Self::BackwardRead(filter), MarkKind::BackwardRead)
            | (Self::MissedOwnWrite(filter), MarkKind::MissedOwnWrite)
            | (Self::Conflict(filter), MarkKind::Conflict)
            | (Self::LostWrite(filter), MarkKind::LostWrite)
            | (Self::Overwritten(filter), MarkKind::LostUpdate) => filter,
            (Self::Alert(_), MarkKind::Alert) => return true,
            _ => return false,
        };
        let (Some(request), Some(watched)) = (mark.request, watched) else { return false };
        filter.matches_ignoring_value(request, watched)
    }

    /// Whether a journal entry fires the trigger. `watched` is the operation that the entry belongs to, if any.
    pub fn matches_entry(&self, entry: &Entry, watched: Option<&WatchedOperation>) -> bool {
        let request_key = watched.map(|watched| watched.key.as_str());
        match (&entry.kind, watched) {
            (EntryKind::Invoked { request, .. }, Some(watched)) => {
                matches!(self, Self::Begins(filter) if filter.matches_request(*request, watched))
            }
            (EntryKind::Returned { request, outcome }, Some(watched)) => self
                .filter_for_outcome(outcome)
                .is_some_and(|filter| filter.matches_outcome(*request, watched, outcome)),
            (EntryKind::Intervention(intervention), _) => {
                matches!(self, Self::Changed(change) if Some(*change) == change_of(intervention))
            }
            (EntryKind::Node { node, event }, _) => self.matches_event(*node, event, request_key),
            (EntryKind::Lost { message, why: Loss::Full }, _) => match (self, message.to) {
                (Self::MailboxFull(filter), ringside_sim::Endpoint::Node(node)) => {
                    filter.matches(node, None, request_key)
                }
                _ => false,
            },
            _ => false,
        }
    }

    /// Returns the trigger's filter if the trigger is about operations that end with this outcome.
    fn filter_for_outcome(&self, outcome: &Outcome) -> Option<&OperationFilter> {
        let live_version_count = match outcome {
            Outcome::Answered(Response::Found { siblings, .. }) => {
                Some(siblings.iter().filter(|version| !version.is_tombstone()).count())
            }
            _ => None,
        };
        match self {
            Self::Succeeds(filter) => outcome.is_ok().then_some(filter),
            Self::Fails(filter) => (!outcome.is_ok()).then_some(filter),
            Self::NotFound(filter) => (live_version_count == Some(0)).then_some(filter),
            _ => None,
        }
    }

    /// Whether a node's event fires the trigger. `request_key` is the key of the operation that the event belongs to.
    fn matches_event(&self, node: NodeId, event: &Event, request_key: Option<&str>) -> bool {
        let matches_filter =
            |filter: &NodeFilter, peer: Option<NodeId>, key: Option<&ringside_store::Key>| {
                filter.matches(node, peer, key.map(ringside_store::Key::name))
            };
        match (self, event) {
            (Self::HintKept(filter), Event::HintKept { key, target, .. })
            | (Self::HintRefused(filter), Event::HintRefused { key, target, .. })
            | (Self::HintDelivered(filter), Event::HandedOff { key, target, hint: true, .. }) => {
                matches_filter(filter, Some(*target), Some(key))
            }
            (Self::HintsExpired(filter), Event::HintsExpired { target, .. }) => {
                matches_filter(filter, Some(*target), None)
            }
            (Self::DigestMismatch(filter), Event::DigestMismatch { .. }) => {
                filter.matches(node, None, request_key)
            }
            (Self::Speculation(filter), Event::Speculating { replica, .. }) => {
                filter.matches(node, Some(*replica), request_key)
            }
            (Self::Streamed(filter), Event::StreamEnded { .. }) => {
                matches_filter(filter, None, None)
            }
            (Self::Difference(filter), Event::KeysCompared { peer, differing, .. }) => {
                differing.iter().any(|key| matches_filter(filter, Some(*peer), Some(key)))
            }
            (Self::Exchanged(filter), Event::Exchanged { peer, key, changed: true, .. }) => {
                matches_filter(filter, Some(*peer), Some(key))
            }
            (Self::Suspects(filter), Event::Suspected { peer, .. })
            | (Self::Recovers(filter), Event::Recovered { peer, .. }) => {
                matches_filter(filter, Some(*peer), None)
            }
            (Self::Joined(filter), Event::MemberChanged { member, status: Status::Normal })
            | (Self::Left(filter), Event::MemberChanged { member, status: Status::Left }) => {
                matches_filter(filter, Some(*member), None)
            }
            (Self::ReadRepair(filter), Event::Repaired { key, changed: true, .. })
            | (Self::Expired(filter), Event::Expired { key })
            | (Self::TombstoneDropped(filter), Event::TombstoneCollected { key, .. })
            | (Self::Truncated(filter), Event::Truncated { key, .. }) => {
                matches_filter(filter, None, Some(key))
            }
            _ => false,
        }
    }
}

/// Returns the kind of change that an intervention (the journal's record of a command or a random fault) makes. Returns
/// `None` if stories can't refer to that kind.
const fn change_of(intervention: &Intervention) -> Option<InterventionKind> {
    let change = match intervention {
        Intervention::Crash(_) => InterventionKind::Crash,
        Intervention::Restart(_) => InterventionKind::Restart,
        Intervention::Wipe(_) => InterventionKind::Wipe,
        Intervention::Pause(_) => InterventionKind::Pause,
        Intervention::Resume(_) => InterventionKind::Resume,
        Intervention::Cut(_) => InterventionKind::Cut,
        // `Heal` heals all links, and `Mend` heals only some.
        Intervention::Heal | Intervention::Mend(_) => InterventionKind::Heal,
        Intervention::Quorum(_) | Intervention::Levels { .. } => InterventionKind::Quorum,
        Intervention::Settings(_) => InterventionKind::Settings,
        Intervention::Load(_) => InterventionKind::Workload,
        // `Legs` sets separate delays for writes, their acknowledgements, reads and their answers.
        Intervention::Latency(_) | Intervention::Legs(_) | Intervention::Regions(_) => {
            InterventionKind::Latency
        }
        Intervention::Clock { .. } => InterventionKind::Clock,
        Intervention::Join(_) => InterventionKind::Join,
        Intervention::Leave(_) => InterventionKind::Leave,
        Intervention::Remove { .. } => InterventionKind::Remove,
        Intervention::Coordinator(_) => InterventionKind::Coordinator,
        _ => return None,
    };
    Some(change)
}
