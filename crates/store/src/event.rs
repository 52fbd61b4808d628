//! Trace events emitted by a node.
//!
//! A *dot* is the unique name of a write: an *actor* (the node that numbered the write) and a counter. An *exchange* is
//! one comparison of Merkle trees between two replicas. A *stream* transfers a range of keys to its new owner.
//!
//! Field names are part of the format of the journal, which records a run's events. Where an event counts answers,
//! `have` is the count so far and `needed` is the quorum. `siblings` is either a set of versions or the number of
//! versions, as each field's comment says. A `cause` of type `RequestId` identifies a node's background task.

use serde::{Serialize, Serializer};

use crate::membership::Status;
use crate::request::UnavailableReason;
use crate::ring::PreferenceList;
use crate::version::{Actor, Dot, Siblings, Version};
use crate::{Duration, Instant, Key, Level, NodeId, Operation, Range, RequestId};

/// An event that a node reports to observers. Observing changes nothing, because a node never reads its own events.
///
/// A node outputs its events in the order in which they happen, interleaved with its messages and replies.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Event {
    /// The node accepted a request and asks the key's replicas. The node may be one of these replicas itself.
    Coordinating {
        /// The request.
        request: RequestId,
        /// The kind of operation.
        operation: Operation,
        /// The key.
        key: Key,
        /// The replicas asked, in ring order.
        asked: PreferenceList,
        /// The number of these replicas that must answer.
        needed: u16,
        /// The dot of the write, or `None` for a get.
        dot: Option<Dot>,
        /// The consistency level, such as `LOCAL_QUORUM`, or `None` if the request simply needs R or W answers.
        #[serde(skip_serializing_if = "Option::is_none")]
        level: Option<Level>,
    },
    /// The node, as a replica, received a version.
    Stored {
        /// The request that wrote it.
        request: RequestId,
        /// The key.
        key: Key,
        /// The dot of the write.
        dot: Dot,
        /// Whether the stored versions changed. They do not if the replica already had this write or a newer one.
        changed: bool,
        /// The number of versions of the key that this node holds now.
        siblings: u16,
    },
    /// The node, as a coordinator, received a replica's acknowledgement of a write.
    Acknowledged {
        /// The request.
        request: RequestId,
        /// The replica.
        from: NodeId,
        /// The number of distinct replicas whose acknowledgements have counted so far, including this one if it counts.
        have: u16,
        /// The number of acknowledgements that the write needs.
        needed: u16,
        /// Whether the acknowledgement counts towards the quorum. It does not if the replica's data centre has already
        /// given all the acknowledgements that the consistency level needs.
        #[serde(skip_serializing_if = "is_true")]
        counts: bool,
    },
    /// The node, as a coordinator, received a replica's answer to a read.
    Answered {
        /// The request.
        request: RequestId,
        /// The replica.
        from: NodeId,
        /// The replica's versions.
        #[serde(serialize_with = "dots")]
        siblings: Siblings,
        /// The number of distinct replicas whose answers have counted so far, including this one if it counts.
        have: u16,
        /// The number of answers that the read needs.
        needed: u16,
        /// Whether the answer counts towards the quorum. It does not if the replica's data centre has already given all
        /// the answers that the consistency level needs.
        #[serde(skip_serializing_if = "is_true")]
        counts: bool,
    },
    /// An answer or acknowledgement was ignored, because its operation had ended or because it was a duplicate.
    Ignored {
        /// The request.
        request: RequestId,
        /// The replica.
        from: NodeId,
    },
    /// Enough replicas answered; the client gets a success.
    QuorumMet {
        /// The request.
        request: RequestId,
        /// The number of distinct replicas that have answered.
        have: u16,
        /// The number of answers that the operation needs.
        needed: u16,
        /// The number of versions that a get returns; zero for a put.
        siblings: u16,
    },
    /// Too few replicas answered; the client gets a failure.
    QuorumFailed {
        /// The request.
        request: RequestId,
        /// Why the coordinator waits for no more answers.
        cause: UnavailableReason,
        /// The number of distinct replicas that have answered.
        have: u16,
        /// The number of answers that the operation needs.
        needed: u16,
        /// The number of replicas that were asked.
        asked: u16,
    },
    /// The node, as a coordinator, refuses a request because too many operations are in progress.
    Overloaded {
        /// The request.
        request: RequestId,
        /// The number of operations in progress.
        in_progress: u32,
    },
    /// A write's vector clock had too many actors, so the actors with the oldest writes were dropped.
    Truncated {
        /// The request of the write.
        request: RequestId,
        /// The key.
        key: Key,
        /// The actors that were dropped from the clock.
        dropped: Vec<Actor>,
    },
    /// The node, as a coordinator, received a replica's digest: a hash of its versions.
    DigestAnswered {
        /// The request.
        request: RequestId,
        /// The replica.
        from: NodeId,
        /// The number of distinct replicas whose answers have counted so far, including this one if it counts.
        have: u16,
        /// The number of answers that the read needs.
        needed: u16,
        /// Whether the answer counts towards the quorum. It does not if the replica's data centre has already given all
        /// the answers that the consistency level needs.
        #[serde(skip_serializing_if = "is_true")]
        counts: bool,
    },
    /// The coordinator asks replicas that sent only a digest for their full versions. Either their digests differ from
    /// the versions that have arrived, or no versions have arrived.
    DigestMismatch {
        /// The request.
        request: RequestId,
        /// The replicas that are asked.
        asked: PreferenceList,
    },
    /// A read is taking unusually long, so the coordinator asks one more replica.
    Speculating {
        /// The request.
        request: RequestId,
        /// The replica.
        replica: NodeId,
        /// The time that the read had waited, in microseconds.
        after: Duration,
    },
    /// The extra replica of an earlier `Speculating` event has answered, and its answer was needed for the quorum.
    SpeculationWon {
        /// The request.
        request: RequestId,
        /// The replica.
        replica: NodeId,
    },
    /// A put has read from a quorum of replicas, and orders its write after all versions that it found. This happens
    /// only in register mode, which makes keys linearizable.
    Ranked {
        /// The request.
        request: RequestId,
        /// The rank of the write: a number that is higher than the rank of every version that the put found.
        rank: u64,
    },
    /// Enough replicas answered a read, but the reply waits until enough replicas hold the result.
    WritingBack {
        /// The request.
        request: RequestId,
        /// The replicas to which the coordinator sends the versions that they lack.
        asked: PreferenceList,
        /// The number of replicas that must hold the result.
        needed: u16,
    },
    /// The node, as a coordinator, learned that a replica holds the result of a read.
    WroteBack {
        /// The request.
        request: RequestId,
        /// The replica.
        from: NodeId,
        /// The number of replicas that hold the result.
        have: u16,
        /// The number of replicas that must hold the result.
        needed: u16,
    },
    /// A read found that a replica lacks versions, and the coordinator sends these versions to the replica.
    Repairing {
        /// The read.
        request: RequestId,
        /// The key.
        key: Key,
        /// The replica that lacks versions.
        replica: NodeId,
        /// The versions that the replica lacks.
        #[serde(serialize_with = "dots")]
        siblings: Siblings,
    },
    /// The node, as a replica, received a read repair.
    Repaired {
        /// The read.
        request: RequestId,
        /// The key.
        key: Key,
        /// Whether the stored versions changed.
        changed: bool,
        /// The number of versions of the key that this node holds now.
        siblings: u16,
    },
    /// The node, as a coordinator, asks a fallback to keep a hint for an unavailable replica.
    Hinting {
        /// The write.
        request: RequestId,
        /// The key.
        key: Key,
        /// The replica that the hint is for.
        target: NodeId,
        /// The node that keeps the hint.
        holder: NodeId,
        /// The reason.
        why: HintCause,
    },
    /// The node stored a write as a hint for a replica.
    HintKept {
        /// The write.
        request: RequestId,
        /// The key.
        key: Key,
        /// The replica that the hint is for.
        target: NodeId,
        /// The number of hints that the node holds now, for all replicas.
        held: u32,
        /// The total size of these hints, in bytes.
        bytes: u64,
    },
    /// The node refused to keep a hint for a replica.
    HintRefused {
        /// The write.
        request: RequestId,
        /// The key.
        key: Key,
        /// The replica that the hint was for.
        target: NodeId,
        /// The reason.
        why: HintRefusal,
    },
    /// Hints for a replica were dropped, because they were older than the hint window: the lifetime of a hint.
    HintsExpired {
        /// The replica.
        target: NodeId,
        /// The number of hints that were dropped.
        dropped: u32,
        /// The number of hints that the node holds now, for all replicas.
        held: u32,
    },
    /// The node hands a key over to another node.
    HandingOff {
        /// The background task.
        cause: RequestId,
        /// The key.
        key: Key,
        /// The node that receives the key.
        target: NodeId,
        /// Whether the versions were kept as a hint. If `false`, they are handed over because the target now owns the
        /// key.
        hint: bool,
    },
    /// The node accepted a key that another node handed over. The journal's format calls this event `took_over`.
    #[serde(rename = "took_over")]
    AcceptedHandoff {
        /// The background task.
        cause: RequestId,
        /// The key.
        key: Key,
        /// The node that sent it.
        from: NodeId,
        /// Whether the versions changed.
        changed: bool,
    },
    /// A handoff was acknowledged, and the node drops the key.
    HandedOff {
        /// The background task.
        cause: RequestId,
        /// The key.
        key: Key,
        /// The node that received the key.
        target: NodeId,
        /// Whether the versions were kept as a hint.
        hint: bool,
        /// The number of hints that the node holds now, for all replicas.
        held: u32,
    },
    /// The node begins to compare its Merkle trees with a peer's.
    ExchangeBegan {
        /// The exchange.
        exchange: RequestId,
        /// The peer.
        peer: NodeId,
        /// The number of ranges that both nodes hold.
        ranges: u32,
    },
    /// The node compared hashes of a peer's trees with its own.
    HashesCompared {
        /// The exchange.
        exchange: RequestId,
        /// The peer.
        peer: NodeId,
        /// The compared hashes.
        hashes: Vec<HashPair>,
    },
    /// The node compared a peer's keys with its own, in a bucket whose hashes differed. A bucket is the part of the
    /// ring that one leaf of a Merkle tree covers.
    KeysCompared {
        /// The exchange.
        exchange: RequestId,
        /// The peer.
        peer: NodeId,
        /// The bucket.
        bucket: Range,
        /// The number of keys that are the same on both sides.
        same: u32,
        /// The keys whose versions differ, or that only one of the two nodes has.
        differing: Vec<Key>,
    },
    /// The node received versions of a key in an exchange.
    Exchanged {
        /// The exchange.
        exchange: RequestId,
        /// The peer.
        peer: NodeId,
        /// The key.
        key: Key,
        /// Whether the stored versions changed.
        changed: bool,
        /// The number of versions of the key that this node holds now.
        siblings: u16,
    },
    /// The rate limit of anti-entropy allowed the node to send only some of the keys that differ. The other keys follow
    /// in batches, at that rate.
    ExchangeThrottled {
        /// The exchange.
        exchange: RequestId,
        /// The number of keys that are left for later batches.
        left: u32,
    },
    /// An exchange that the node had begun is over.
    ExchangeEnded {
        /// The exchange.
        exchange: RequestId,
        /// The peer.
        peer: NodeId,
        /// Whether the exchange was completed. If `false`, the peer stopped answering.
        complete: bool,
    },
    /// The node begins to suspect that a peer is down.
    Suspected {
        /// The peer.
        peer: NodeId,
        /// The time since the last new heartbeat of the peer, in microseconds.
        silent: Duration,
        /// The suspicion level: the chance of being wrong is one in 10^phi.
        phi: f64,
    },
    /// The node received a new heartbeat of a suspected peer, and no longer suspects that peer.
    Recovered {
        /// The peer.
        peer: NodeId,
        /// Whether the heartbeat belongs to a new incarnation of the peer (see `Refuting`).
        refuted: bool,
    },
    /// The node heard that it is suspected, and refutes this by beginning a new incarnation. An incarnation is a
    /// counter that only the node itself raises. Heartbeats with a higher incarnation count as newer than all earlier
    /// heartbeats.
    Refuting {
        /// The peer that suspects this node.
        peer: NodeId,
        /// The number of the new incarnation.
        incarnation: u32,
    },
    /// The node learned of a member's new status.
    MemberChanged {
        /// The member; perhaps the node itself.
        member: NodeId,
        /// Its new status.
        status: Status,
    },
    /// The node begins to fetch a range that it is about to own.
    StreamBegan {
        /// The stream.
        stream: RequestId,
        /// The range.
        range: Range,
        /// The node that sends it.
        source: NodeId,
        /// Whether an earlier stream is resumed.
        resumed: bool,
    },
    /// The node received keys of a range.
    Streamed {
        /// The stream.
        stream: RequestId,
        /// The range.
        range: Range,
        /// The node that sent them.
        source: NodeId,
        /// The number of keys.
        keys: u32,
        /// The number of keys whose versions changed.
        changed: u32,
    },
    /// The node has fetched a range.
    StreamEnded {
        /// The stream.
        stream: RequestId,
        /// The range.
        range: Range,
    },
    /// A value has expired.
    Expired {
        /// The key.
        key: Key,
    },
    /// The node dropped a key's tombstones, because their grace period has passed.
    TombstoneCollected {
        /// The key.
        key: Key,
        /// The wall-clock time of the newest tombstone.
        since: Instant,
    },
}

/// The reason why a coordinator asks for a hint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum HintCause {
    /// The coordinator believes that the replica is down.
    Suspected,
    /// The replica did not acknowledge in time.
    Silent,
}

/// The reason why a node does not keep a hint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum HintRefusal {
    /// The node already keeps the maximum number of hints for the replica.
    Full,
    /// The replica has been silent for longer than the hint window: the lifetime of a hint.
    Window,
}

/// The hashes that two replicas have for the same subtree of a Merkle tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct HashPair {
    /// The tree's range.
    pub range: Range,
    /// The index of the subtree's top node: 1 is the root, and 2i and 2i + 1 are the children of i.
    pub node: u32,
    /// The hash in the tree of the replica that emits the event.
    pub mine: u64,
    /// The peer's hash.
    pub theirs: u64,
}

impl Event {
    /// Returns the ID of the client request or the background task that caused the event. Both kinds have a
    /// `RequestId`. Returns `None` if a timer or gossip caused the event.
    pub const fn request(&self) -> Option<RequestId> {
        match self {
            Self::Coordinating { request, .. }
            | Self::Stored { request, .. }
            | Self::Acknowledged { request, .. }
            | Self::Answered { request, .. }
            | Self::Ignored { request, .. }
            | Self::QuorumMet { request, .. }
            | Self::QuorumFailed { request, .. }
            | Self::Overloaded { request, .. }
            | Self::Truncated { request, .. }
            | Self::DigestAnswered { request, .. }
            | Self::DigestMismatch { request, .. }
            | Self::Speculating { request, .. }
            | Self::SpeculationWon { request, .. }
            | Self::Ranked { request, .. }
            | Self::WritingBack { request, .. }
            | Self::WroteBack { request, .. }
            | Self::Repairing { request, .. }
            | Self::Repaired { request, .. }
            | Self::Hinting { request, .. }
            | Self::HintKept { request, .. }
            | Self::HintRefused { request, .. } => Some(*request),
            Self::HandingOff { cause, .. }
            | Self::AcceptedHandoff { cause, .. }
            | Self::HandedOff { cause, .. } => Some(*cause),
            Self::ExchangeBegan { exchange, .. }
            | Self::HashesCompared { exchange, .. }
            | Self::KeysCompared { exchange, .. }
            | Self::Exchanged { exchange, .. }
            | Self::ExchangeThrottled { exchange, .. }
            | Self::ExchangeEnded { exchange, .. } => Some(*exchange),
            Self::StreamBegan { stream, .. }
            | Self::Streamed { stream, .. }
            | Self::StreamEnded { stream, .. } => Some(*stream),
            Self::HintsExpired { .. }
            | Self::Suspected { .. }
            | Self::Recovered { .. }
            | Self::Refuting { .. }
            | Self::MemberChanged { .. }
            | Self::Expired { .. }
            | Self::TombstoneCollected { .. } => None,
        }
    }

    /// Returns the key that the event names. Most steps of a request name only the request.
    pub const fn key(&self) -> Option<&Key> {
        match self {
            Self::Coordinating { key, .. }
            | Self::Stored { key, .. }
            | Self::Truncated { key, .. }
            | Self::Repairing { key, .. }
            | Self::Repaired { key, .. }
            | Self::Hinting { key, .. }
            | Self::HintKept { key, .. }
            | Self::HintRefused { key, .. }
            | Self::HandingOff { key, .. }
            | Self::AcceptedHandoff { key, .. }
            | Self::HandedOff { key, .. }
            | Self::Exchanged { key, .. }
            | Self::Expired { key, .. }
            | Self::TombstoneCollected { key, .. } => Some(key),
            Self::Acknowledged { .. }
            | Self::Answered { .. }
            | Self::Ignored { .. }
            | Self::QuorumMet { .. }
            | Self::QuorumFailed { .. }
            | Self::Overloaded { .. }
            | Self::DigestAnswered { .. }
            | Self::DigestMismatch { .. }
            | Self::Speculating { .. }
            | Self::SpeculationWon { .. }
            | Self::Ranked { .. }
            | Self::WritingBack { .. }
            | Self::WroteBack { .. }
            | Self::ExchangeBegan { .. }
            | Self::HashesCompared { .. }
            | Self::KeysCompared { .. }
            | Self::ExchangeThrottled { .. }
            | Self::ExchangeEnded { .. }
            | Self::StreamBegan { .. }
            | Self::Streamed { .. }
            | Self::StreamEnded { .. }
            | Self::HintsExpired { .. }
            | Self::Suspected { .. }
            | Self::Recovered { .. }
            | Self::Refuting { .. }
            | Self::MemberChanged { .. } => None,
        }
    }
}

/// Tells serde to skip a `counts` field that is `true`. Without consistency levels the field is always `true`, so it is
/// never serialized, and does not affect the run's digest (a hash of all serialized events).
#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a field by reference")]
const fn is_true(value: &bool) -> bool {
    *value
}

/// Serializes a sibling set as the dots of its versions, which identify them.
pub(crate) fn dots<S: Serializer>(siblings: &Siblings, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(siblings.iter().map(|version| version.dot))
}

/// Serializes a version as its dot.
pub(crate) fn dot<S: Serializer>(version: &Version, serializer: S) -> Result<S::Ok, S::Error> {
    version.dot.serialize(serializer)
}
