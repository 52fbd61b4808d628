//! Errors of calls to a cluster.

use ringside_store::crdt::TypeError;
use ringside_store::{Level, NodeId};

use crate::MessageId;

/// The reason why a cluster refuses a call. Nothing has changed then.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClusterError {
    /// There is no such node.
    UnknownNode(NodeId),
    /// The node is stopped already.
    IsDown(NodeId),
    /// The node runs already.
    IsUp(NodeId),
    /// The node is paused.
    IsPaused(NodeId),
    /// The node is not paused.
    NotPaused(NodeId),
    /// N is larger than the number of nodes.
    TooFewNodes {
        /// The N wanted.
        n: u16,
        /// The number of nodes.
        nodes: u16,
    },
    /// N is the sum of the data centres' replicas and can't change.
    PlacedReplicas {
        /// The N wanted.
        n: u16,
        /// The sum of the data centres' replicas.
        placed: u16,
    },
    /// The level counts replicas by data centre, and the cluster has no data centres.
    NoDataCentres(Level),
    /// A partition needs nodes on both sides.
    OneSided,
    /// A node has no link to itself.
    SelfLink(NodeId),
    /// The link is clogged already.
    IsClogged(NodeId, NodeId),
    /// The link is not clogged.
    NotClogged(NodeId, NodeId),
    /// No such message is in flight.
    NotInFlight(MessageId),
    /// No such message is held.
    NotHeld(MessageId),
    /// The message waits at a clogged link, and was not held by a call.
    AtClog(MessageId),
    /// The message is a client's request or its reply, also if it is forwarded. It cannot be duplicated.
    ClientMessage(MessageId),
    /// A swizzle needs nodes, each named once.
    NoSwizzle,
    /// Membership spreads by gossip, and gossip is off.
    GossipOff,
    /// The cluster is as large as it can be.
    TooManyNodes,
    /// The node's number is not the next free one.
    NotNext {
        /// The number wanted.
        node: NodeId,
        /// The next free one.
        next: NodeId,
    },
    /// The node is a member already.
    IsMember(NodeId),
    /// The node is not a member, or is leaving already.
    NotMember(NodeId),
    /// The last member can't leave or be removed.
    LastNode(NodeId),
    /// A node can't remove itself.
    SelfRemoval(NodeId),
    /// No other node runs that could remove the node.
    NoRemover,
    /// The two nodes are not replicas of any common key.
    NoSharedRange(NodeId, NodeId),
    /// The operation does not fit the type of its key.
    WrongType(TypeError),
}
