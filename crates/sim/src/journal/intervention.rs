//! Journal entries of interventions: changes made to a cluster from outside.

use ringside_random::Latency;
use ringside_store::{Duration, Instant, Levels, NodeId, Quorum, Settings};
use serde::Serialize;

use crate::{ClockSkew, CoordinatorChoice, Legs, MessageId, Regions, Service, Workload};

/// A change of the cluster from outside.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Intervention {
    /// A node stopped; its disk stays.
    Crash(NodeId),
    /// A stopped node started again, with the data on its disk.
    Restart(NodeId),
    /// A node stopped and lost its disk.
    Wipe(NodeId),
    /// Links were cut. Each is `(sender, receiver)`, and covers that direction only.
    Cut(Vec<(NodeId, NodeId)>),
    /// Every cut link was healed.
    Heal,
    /// N, R and W changed.
    Quorum(Quorum),
    /// The latency model between nodes changed.
    Latency(Latency),
    /// The share of messages lost between nodes changed.
    Loss(f64),
    /// The workload changed; `None` turns it off.
    Load(Option<Workload>),
    /// A message was stopped on its way, and waits there until it is released.
    Hold(MessageId),
    /// A held message was released, and will arrive at this time.
    Release(MessageId, Instant),
    /// A scheduled change was not made, because the cluster's state did not allow it. The string gives the reason.
    Refused(String),
    /// The time that nodes need for each message changed, or the capacity of their mailboxes did.
    Service(Service),
    /// A node was paused: it keeps its memory, but handles no messages or timers.
    Pause(NodeId),
    /// A paused node was resumed.
    Resume(NodeId),
    /// A node takes longer for each message.
    Slow {
        /// The node.
        node: NodeId,
        /// The additional time; zero restores the usual time.
        by: Duration,
    },
    /// Some cut links were healed. Each is `(sender, receiver)`.
    Mend(Vec<(NodeId, NodeId)>),
    /// A link was clogged: messages wait on it, including those already on their way.
    Clog {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
    },
    /// A clogged link was unclogged.
    Unclog {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// The messages that were released, each with its new time of arrival.
        released: Vec<(MessageId, Instant)>,
    },
    /// The share of messages between nodes that arrive twice changed.
    Duplication(f64),
    /// The share of messages between nodes that get a second delay, so that others can overtake them, changed.
    Reordering(f64),
    /// A swizzle began: nodes are isolated one after another, and then reconnected in another order.
    Swizzle {
        /// The nodes, in the order in which they are isolated.
        nodes: Vec<NodeId>,
        /// The time from each step to the next.
        every: Duration,
    },
    /// The intensity of chaos, which causes random faults, was set. It ranges from 0 (no faults) to 1.
    Chaos(f64),
    /// A node's wall clock was made wrong.
    Clock {
        /// The node.
        node: NodeId,
        /// The clock's offset and drift from now on.
        #[serde(rename = "deviation")]
        skew: ClockSkew,
    },
    /// The rule by which clients choose a coordinator changed.
    Coordinator(CoordinatorChoice),
    /// The settings of the store changed.
    Settings(Box<Settings>),
    /// A node was asked to join the cluster.
    Join(NodeId),
    /// A node was asked to leave the cluster.
    Leave(NodeId),
    /// A node was asked to remove another node from the cluster, because that node is gone for good.
    Remove {
        /// The removed node.
        node: NodeId,
        /// The node that was asked to remove it.
        by: NodeId,
    },
    /// The separate latencies for writes, their acknowledgements, reads and their answers changed.
    Legs(Box<Legs>),
    /// The division of the nodes into regions, such as data centres, changed. `None` removes the regions.
    Regions(Option<Regions>),
    /// A message in flight was duplicated.
    Duplicate {
        /// The original message.
        message: MessageId,
        /// The duplicate.
        copy: MessageId,
    },
    /// A message was delayed.
    Delay {
        /// The message.
        message: MessageId,
        /// The additional time.
        by: Duration,
        /// Its new time of arrival. For a held message, this is when it would arrive if it were released now.
        arrives: Instant,
    },
    /// Messages take longer on one direction of a link. No node has a link to itself, so two equal ends stand for all
    /// outgoing links of that node: see [`Self::slowed_sender`].
    SlowLink {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// The additional time; zero restores the usual time.
        by: Duration,
    },
    /// One direction of a link got its own loss rate.
    LossyLink {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// The share of messages that are lost, from 0 to 1. `None` restores the link's usual loss rate.
        share: Option<f64>,
    },
    /// A command was planned for later.
    Planned {
        /// The time at which it is due.
        at: Instant,
        /// Its description.
        what: String,
    },
    /// A planned command was cancelled. The string is the command's description.
    Cancelled(String),
    /// The consistency levels, such as `LOCAL_QUORUM`, changed, and with them R and W.
    Levels {
        /// The levels for reads and for writes from now on. An operation without a level waits for any R or W replicas.
        levels: Levels,
        /// N, with the R and W that result from the levels.
        quorum: Quorum,
    },
    /// From now on, nodes do not deliver hints by themselves, but wait for [`Self::DeliverHints`].
    HoldHints,
    /// The nodes were asked to deliver their hints.
    DeliverHints,
    /// The first node was asked to compare its Merkle trees with those of the second.
    Sync(NodeId, NodeId),
}

impl Intervention {
    /// Returns the node and its new delay, if this records [`Cluster::slow_sender`](crate::Cluster::slow_sender).
    pub fn slowed_sender(&self) -> Option<(NodeId, Duration)> {
        match *self {
            Self::SlowLink { from, to, by } if from == to => Some((from, by)),
            _ => None,
        }
    }
}
