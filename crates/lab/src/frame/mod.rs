//! Frames: snapshots of a run's state at one time, as plain data for the views.
//!
//! A *dot* identifies one write to a key, such as `A3`. A *vote* is a replica's answer to the coordinator.

mod build;
mod groups;
pub(crate) mod log;
mod operation;
mod reader;

pub use crate::observers::metrics::{OutcomeCounts, Totals};
pub use crate::observers::{
    DetectorCounters, ExchangeCounters, HintCounters, MailboxCounters, Mechanisms,
    ReadStrategyCounters, RepairCounters, SiblingCounters, StreamCounters, TombstoneCounters,
};
pub(crate) use build::FULL_TURN;
pub use build::Focus;
pub use build::last_user_request;
pub use build::planned_event_indices;
pub use build::planned_request_numbers;
pub use build::ring_report;
pub use groups::NodeGroup;
pub use log::{LogFilter, LogLine, Tone, describe_entry, log};
pub(crate) use operation::{operation_frame, version_frames};
pub use reader::ClientReads;
pub use reader::client_reads;
pub use reader::have_others_seen_more;
pub use reader::is_writing;
pub(crate) use reader::merged_versions;
pub use reader::stored_versions;

use ringside_sim::{ClientId, CoordinatorChoice, Endpoint, LinkImpairment, Loss, Regions};
use ringside_store::{
    Clock, Duration, Instant, Level, Levels, NodeId, Operation, Placement, Quorum, RequestId,
    Settings, Status,
};

use crate::guarantees::{CentresGuarantee, ReadGuarantee};
use crate::observers::Anomaly;
use crate::scenario::{LatencyModel, Legs, Service, Workload};

/// The state of a run at one moment, apart from the messages in flight.
#[derive(Clone, Debug, PartialEq)]
pub struct Frame {
    /// The virtual time.
    pub now: Instant,
    /// A hash of the journal (the record of the run's events) so far, as 32 hexadecimal digits.
    pub digest: String,
    /// The current N, R and W. With consistency levels, R and W are the numbers of answers that the levels need.
    pub quorum: Quorum,
    /// The current consistency levels.
    pub levels: Levels,
    /// The placement of replicas in data centres and racks, or `None` if there are no data centres.
    pub placement: Option<Placement>,
    /// The guarantees across data centres, or `None` if there are no data centres.
    pub centres_guarantee: Option<CentresGuarantee>,
    /// The guarantee for reads under the current quorum and consistency levels.
    pub read_guarantee: ReadGuarantee,
    /// The latency model between nodes.
    pub latency: LatencyModel,
    /// Separate delays for the four legs of an operation: write, acknowledgement, read and answer. `None` if these
    /// messages use `latency`.
    pub legs: Option<Legs>,
    /// The regions into which the nodes are divided, or `None` if there is only one region. Messages between regions
    /// take extra time.
    pub regions: Option<Regions>,
    /// The share of messages between nodes that are lost, from 0 to 1.
    pub loss: f64,
    /// The share of messages between nodes that arrive twice, from 0 to 1.
    pub duplication: f64,
    /// The share of messages between nodes that get a second delay, so that later messages overtake them, from 0 to 1.
    pub reordering: f64,
    /// The workload that simulated clients generate.
    pub workload: Workload,
    /// The time that a node takes to process a message, and the capacity of its mailbox.
    pub service: Service,
    /// The rule by which clients choose a coordinator.
    pub coordinator_choice: CoordinatorChoice,
    /// The rate of random faults, from 0 (none) to 1 (one fault a second).
    pub chaos: f64,
    /// The average time between two random faults, or `None` if there are none.
    pub mean_fault_interval: Option<Duration>,
    /// The number of random faults that are active now.
    pub active_random_faults: usize,
    /// The settings of the store.
    pub settings: Settings,
    /// How evenly the nodes share the ring: their mean share divided by the largest share. 1 means equal shares.
    pub balance: f64,
    /// The nodes, in the order of their IDs.
    pub nodes: Vec<NodeFrame>,
    /// The wall clocks of the nodes, and of the people who coordinate their own requests.
    pub clocks: Vec<Clock>,
    /// Whether any key is declared as a counter or a set.
    pub has_data_types: bool,
    /// The network links that are cut, as pairs of sender and receiver.
    pub cuts: Vec<(NodeId, NodeId)>,
    /// The clogged links, as pairs of sender and receiver. A clogged link holds its messages until it is unclogged.
    pub clogs: Vec<(NodeId, NodeId)>,
    /// The links that a command has made slow or lossy, as pairs of sender and receiver, each with its extra delay and
    /// loss.
    pub impairments: Vec<((NodeId, NodeId), LinkImpairment)>,
    /// The links for which the scenario sets a specific loss rate, as pairs of sender and receiver, with that rate.
    pub link_losses: Vec<((NodeId, NodeId), f64)>,
    /// The next 20 planned commands, the earliest first.
    pub planned_commands: Vec<PlannedCommandFrame>,
    /// The total number of planned commands.
    pub planned_command_count: usize,
    /// The selected key, or `None` if none is selected.
    pub key: Option<KeyFrame>,
    /// The selected operation, or `None` if there is none.
    pub operation: Option<OperationFrame>,
    /// Counters since the run began.
    pub totals: Totals,
    /// The counters of the store's mechanisms, such as hinted handoff, read repair and anti-entropy.
    pub mechanisms: Mechanisms,
}

/// A command that the scenario or the user has planned for later.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedCommandFrame {
    /// The number by which the command can be cancelled.
    pub number: u32,
    /// The time at which the command is due.
    pub at: Instant,
    /// The description of the command, in the imperative: `crash A`.
    pub description: String,
}

/// The state of one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeFrame {
    /// The node.
    pub id: NodeId,
    /// The index of the node's data centre, from zero. This is also its region in the network.
    pub centre: u16,
    /// The node's data centre if there are several, and then its zone if it has one.
    pub groups: Vec<NodeGroup>,
    /// Whether the node is running.
    pub up: bool,
    /// The number of keys with a live value on the node's disk, even if the node is stopped.
    pub key_count: u32,
    /// The number of operations that the node is coordinating.
    pub coordinating: u32,
    /// The number of times that the node's disk was wiped.
    pub wipe_count: u16,
    /// Whether the node is paused.
    pub paused: bool,
    /// The extra time that the node takes for each message.
    pub slow_by: Duration,
    /// The extra time that the node's messages take on their way.
    pub send_delay: Duration,
    /// The number of messages in the node's mailbox.
    pub queued_messages: u32,
    /// How far the node's wall clock is ahead, in microseconds. Negative if the clock is behind.
    pub skew_us: i64,
    /// The node's status in the cluster's view. A removed node may not know it.
    pub status: Status,
    /// The members that the node believes to be down.
    pub suspects: Vec<NodeId>,
    /// The hints that the node keeps. Each pair is a target replica and the number of hints for that replica.
    pub hints: Vec<(NodeId, u32)>,
    /// The total size of the node's hints, in bytes.
    pub hint_bytes: u64,
    /// The number of keys for which the node holds only tombstones.
    pub tombstone_key_count: u32,
    /// The number of ring ranges whose keys the node still has to fetch before it can own them.
    pub ranges_to_fetch: u32,
}

impl NodeFrame {
    /// Whether the node takes longer to handle its messages, or to send them.
    pub fn is_slow(&self) -> bool {
        self.slow_by.max(self.send_delay) > Duration::ZERO
    }
}

/// The state of one key: its position, and the versions at each of its replicas.
#[derive(Clone, Debug, PartialEq)]
pub struct KeyFrame {
    /// The key.
    pub key: String,
    /// The key's position on the ring, as a fraction of a full turn clockwise from the top: 0 to 1.
    pub position: f64,
    /// The key's preference list in ring order, with the versions at each node.
    pub replicas: Vec<ReplicaFrame>,
    /// Whether all replicas hold the same versions.
    pub agreed: bool,
}

impl KeyFrame {
    /// Returns the `chosen` nodes if both are replicas, or else two replicas that disagree, or else the first and the last.
    pub fn pair_to_compare(&self, chosen: Option<[NodeId; 2]>) -> Option<[NodeId; 2]> {
        let is_replica = |node: &NodeId| self.replicas.iter().any(|replica| replica.node == *node);
        if chosen.is_some_and(|pair| pair.iter().all(is_replica)) {
            return chosen;
        }
        let (first, others) = self.replicas.split_first()?;
        let differing = others.iter().rfind(|replica| replica.versions != first.versions);
        let other = differing.or(others.last())?;
        Some([first.node.min(other.node), first.node.max(other.node)])
    }
}

/// The versions of a key at one replica.
#[derive(Clone, Debug, PartialEq)]
pub struct ReplicaFrame {
    /// The replica.
    pub node: NodeId,
    /// The replica's versions, sorted by dot. Several versions are siblings. An empty list means that the replica has
    /// never had the key.
    pub versions: Vec<VersionFrame>,
}

/// A version, formatted for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VersionFrame {
    /// The dot of the write. For example, `A3` is the third write to the key that A coordinated.
    pub dot: String,
    /// The version's causal past: the writes that it replaces, as a vector clock such as `[A:2, C:1]`.
    pub past: String,
    /// Whether the writer had read any version, which this one then replaces.
    pub has_past: bool,
    /// The value, or `None` for a tombstone.
    pub value: Option<String>,
}

/// The progress of one operation, from the request to the outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct OperationFrame {
    /// The request.
    pub request: RequestId,
    /// The client.
    pub client: ClientId,
    /// The kind of operation.
    pub operation: Operation,
    /// The key.
    pub key: String,
    /// The value that a write stores.
    pub value: Option<String>,
    /// The time of the client's request.
    pub invoked: Instant,
    /// The coordinator, or `None` until a node has accepted the request.
    pub coordinator: Option<NodeId>,
    /// The consistency level, or `None` if the answer of any replica counts.
    pub level: Option<Level>,
    /// The replicas that were asked, in ring order, each with its progress.
    pub replicas: Vec<ReplicaProgress>,
    /// The number of distinct replicas that must answer.
    pub needed: u16,
    /// The votes that counted towards the quorum, oldest first. There are at most `needed`.
    pub counted_votes: Vec<CountedVote>,
    /// The time at which the coordinator decided the outcome, or `None` if it has not decided yet.
    pub decided_at: Option<Instant>,
    /// The outcome, or `None` until the client has learned of it.
    pub outcome: Option<OutcomeFrame>,
    /// The anomalies found in the operation's result so far, such as staleness. Empty if a single server could have
    /// given the same result.
    pub anomalies: Vec<Anomaly>,
    /// The hints that the write caused, in the order in which they were requested.
    pub hints: Vec<HintFrame>,
    /// The repairs that the read caused, in the order in which they were sent.
    pub repairs: Vec<ReadRepairFrame>,
    /// The operations just before and just after this one, to which the user can navigate. For one of the user's own
    /// operations, only the user's operations count.
    pub neighbours: [Option<RequestId>; 2],
    /// The operation's next deadline, or `None` once the operation has ended.
    pub deadline: Option<OperationDeadline>,
}

/// The deadline at which a coordinator or a client gives up on an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OperationDeadline {
    /// The coordinator or the client that is waiting.
    pub waiter: Endpoint,
    /// The time of the deadline.
    pub at: Instant,
    /// How long the waiter waits in total before it gives up.
    pub timeout: Duration,
}

/// A hint that an operation caused.
#[derive(Clone, Debug, PartialEq)]
pub struct HintFrame {
    /// The replica that the write is for.
    pub target: NodeId,
    /// The node that was asked to keep the hint.
    pub holder: NodeId,
    /// The reason for the hint, as a clause that can follow "because".
    pub why: &'static str,
    /// How far the hint has progressed.
    pub stage: HintStage,
}

/// The stage of a hint. The *holder* is the node that keeps the hint for its target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HintStage {
    /// The holder was asked at this time to keep the hint.
    Asked(Instant),
    /// The holder has kept the hint since this time.
    Kept(Instant),
    /// The hint was handed off to its target at this time.
    HandedOff(Instant),
    /// The hint was kept and then dropped, because it expired, its holder lost its disk, or its target left.
    Dropped,
    /// The holder refused the hint, or the message to the holder was lost. The text is the reason, as a clause that can
    /// follow "because".
    Refused(&'static str),
}

/// A read repair of one replica.
#[derive(Clone, Debug, PartialEq)]
pub struct ReadRepairFrame {
    /// The replica.
    pub replica: NodeId,
    /// The versions that the replica lacked.
    pub versions: Vec<VersionFrame>,
    /// The time at which the repair was sent.
    pub sent_at: Instant,
    /// Whether the read waited for the repair before replying.
    pub before_reply: bool,
    /// The time at which the replica applied the repair, or `None` if it has not.
    pub applied_at: Option<Instant>,
    /// Whether the repair changed the replica.
    pub changed: bool,
    /// The reason why the repair was lost, or `None` if it was not lost.
    pub loss_reason: Option<Loss>,
}

/// A replica's vote that counted towards the quorum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CountedVote {
    /// The replica.
    pub node: NodeId,
    /// The time at which the coordinator counted the vote.
    pub at: Instant,
}

/// The progress of one replica in an operation.
#[derive(Clone, Debug, PartialEq)]
pub struct ReplicaProgress {
    /// The replica.
    pub node: NodeId,
    /// Whether the replica is the coordinator itself, which needs no message.
    pub is_coordinator: bool,
    /// The state of the replica's vote.
    pub vote: Vote,
    /// The kind of request that the replica was sent.
    pub request_kind: ReplicaRequest,
    /// The time of the first request to the replica, or `None` if none was sent, as for the coordinator itself.
    pub asked_at: Option<Instant>,
    /// The time at which the coordinator counted the replica's digest (a hash of its versions), or `None` if it sent no
    /// digest.
    pub digest_at: Option<Instant>,
    /// The versions in the replica's answer to a read.
    pub versions: Vec<VersionFrame>,
    /// Whether the coordinator has read that answer. The journal does not have the versions of an ignored answer.
    pub is_answer_known: bool,
    /// The time at which the read repaired the replica, or `None` if it has not.
    pub repaired_at: Option<Instant>,
}

/// The kind of request that a coordinator sends to a replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ReplicaRequest {
    /// A write.
    Write,
    /// A full read of all the replica's versions.
    #[default]
    Versions,
    /// A read of only a digest of the versions.
    Digest,
    /// A digest read followed by a full read, because the digests differed.
    DigestThenVersions,
    /// A hint: a write to be kept for another replica.
    Hint,
}

/// The state of one replica's vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Vote {
    /// The replica was asked and has not answered yet.
    Waiting,
    /// The replica was asked and has not answered, and no message in flight can bring an answer.
    NoAnswerComing,
    /// The request to the replica, or its answer, was lost.
    Lost {
        /// The time of the loss.
        at: Instant,
        /// The reason for the loss.
        why: Loss,
    },
    /// The answer counted towards the quorum at this time.
    Counted(Instant),
    /// The answer arrived at this time, after the outcome was decided.
    Late(Instant),
    /// The answer arrived at this time, but the consistency level needed no more answers from that data centre.
    NotNeeded(Instant),
}

/// The outcome of an operation.
#[derive(Clone, Debug, PartialEq)]
pub struct OutcomeFrame {
    /// Whether the operation met its quorum.
    pub ok: bool,
    /// The time at which the client learned the outcome.
    pub at: Instant,
    /// The time that the client waited.
    pub latency: Duration,
    /// The description of the outcome, such as `ok: 2 of 3 replicas acknowledged, 2 needed`.
    pub description: String,
    /// The versions that a read returned, sorted by dot.
    pub versions: Vec<VersionFrame>,
}
