//! Plans: the cluster, the operations and the faults whose interleavings are checked.

use ringside_store::version::Context;
use ringside_store::{Duration, Instant, Key, Node, NodeId, Operation, Request, RequestId, Value};
use serde::{Deserialize, Serialize};

use crate::Answer;

/// The maximum number of operations in a plan.
pub const MAX_OPERATIONS: usize = 8;

/// The cluster, the operations and the faults whose interleavings are checked.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The nodes by number, at most 32, with no operation in progress.
    pub nodes: Vec<Node>,
    /// The current time of the nodes.
    pub now: Instant,
    /// The key of all operations.
    pub key: Key,
    /// The replicas of the key.
    pub replicas: Vec<NodeId>,
    /// Each client's context for the key: the versions that the client has seen.
    pub contexts: Vec<Context>,
    /// The operations, at most [`MAX_OPERATIONS`]. Each client runs its operations in this order, one at a time.
    pub operations: Vec<PlannedOperation>,
    /// The faults that may happen.
    pub faults: Faults,
    /// The time after which coordinators and clients have given up.
    pub timeout: Duration,
    /// The symmetry class of each node. Nodes of the same class differ only in their names.
    pub classes: Vec<usize>,
    /// The links on which every message is lost, each as its sender and its receiver.
    pub cuts: Vec<(NodeId, NodeId)>,
    /// Whether the contents of the disks are part of an outcome. If so, a crash may also lose a disk.
    pub watches_disks: bool,
}

/// An operation of a plan.
#[derive(Clone, Debug)]
pub struct PlannedOperation {
    /// The index of its client.
    pub client: usize,
    /// Its kind.
    pub operation: Operation,
    /// The value of a put.
    pub value: Option<Value>,
    /// The nodes that may coordinate it.
    pub through: Through,
    /// The operations that must end before it begins, as a bit mask. It also waits for its client's earlier operations.
    pub waits_for: u8,
    /// The answer that it should get. If any operation has one, the search looks only for a run with these answers.
    pub wanted: Option<Wanted>,
}

/// The answer that an operation should get.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Wanted {
    /// Any answer except a failure.
    Success,
    /// A failure, or a timeout of the client.
    Failure,
    /// Exactly these values, in any order.
    Values(Vec<Value>),
}

impl Wanted {
    /// Whether `answer` is the wanted answer.
    pub fn accepts(&self, answer: &Answer) -> bool {
        match (self, answer) {
            (Self::Success, Answer::Versions(_)) | (Self::Failure, Answer::Failed) => true,
            (Self::Values(wanted), Answer::Versions(versions)) => {
                versions.values().all(|value| wanted.contains(value))
                    && wanted.iter().all(|value| versions.values().any(|found| found == value))
            }
            _ => false,
        }
    }
}

/// How the answers so far compare with the wanted answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// No answer is wrong, but some are still missing. A plan without wanted answers always stands like this.
    Open,
    /// Every wanted answer has been given.
    Won,
    /// An operation has ended with another answer.
    Lost,
}

impl Standing {
    /// Compares each wanted answer with the answer of its operation, which is `None` until the operation ends.
    pub fn of<'a>(pairs: impl Iterator<Item = (&'a Wanted, Option<&'a Answer>)>) -> Self {
        let mut is_won = None;
        for (wanted, answer) in pairs {
            if answer.is_some_and(|answer| !wanted.accepts(answer)) {
                return Self::Lost;
            }
            is_won = Some(is_won.unwrap_or(true) && answer.is_some());
        }
        if is_won == Some(true) { Self::Won } else { Self::Open }
    }
}

/// The nodes that may coordinate an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Through {
    /// Every node.
    Any,
    /// Every node that has not coordinated yet, or every node if all have.
    Another,
    /// This node.
    Node(NodeId),
    /// The nodes in this bit mask.
    Among(u32),
}

/// The maximum number of faults of each kind in one run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Faults {
    /// Messages between nodes that are lost.
    pub losses: u8,
    /// Messages between nodes that arrive twice.
    pub duplicates: u8,
    /// Crashes of a node, each with a restart.
    pub crashes: u8,
    /// Crashes in which the node loses its disk, each with a restart.
    pub wipes: u8,
    /// Pauses that are long enough for every operation in progress to time out.
    pub timeouts: u8,
}

impl Plan {
    /// Returns the request of an operation whose client has seen `context`.
    pub fn request(&self, operation: usize, context: &Context) -> Request {
        let key = self.key.clone();
        let context = context.clone();
        let planned = &self.operations[operation];
        match (planned.operation, planned.value.clone()) {
            (Operation::Get, _) => Request::Get { key },
            (Operation::Put, Some(value)) => Request::Put { key, value, context, ttl: None },
            _ => Request::Delete { key, context },
        }
    }

    /// Returns the operations that must end before `operation` begins, as a bit mask.
    pub(crate) fn prerequisites(&self, operation: usize) -> u8 {
        let planned = &self.operations[operation];
        let is_own = |earlier: &usize| self.operations[*earlier].client == planned.client;
        (0..operation).filter(is_own).fold(planned.waits_for, |set, earlier| set | 1 << earlier)
    }

    /// Whether the search looks for wanted answers, and not for all outcomes.
    pub(crate) fn has_goal(&self) -> bool {
        self.operations.iter().any(|planned| planned.wanted.is_some())
    }

    /// Lists the nodes that may coordinate an operation. `used` is the bit mask of the nodes that have already
    /// coordinated.
    pub(crate) fn coordinators(&self, operation: usize, used: u32) -> impl Iterator<Item = NodeId> {
        let unused = || (0..self.nodes.len()).filter(|node| used >> node & 1 == 0);
        // The first unused node of a class represents the whole class.
        let is_first = |node: &usize| {
            unused().find(|other| self.classes[*other] == self.classes[*node]) == Some(*node)
        };
        let representatives = unused().filter(is_first).fold(0, |set, node| set | 1 << node);
        let candidates = match self.operations[operation].through {
            Through::Another if representatives != 0 => representatives,
            Through::Another | Through::Any => used | representatives,
            Through::Node(node) => 1 << node.0,
            Through::Among(nodes) => nodes,
        };
        (0..self.nodes.len() as u16).filter(move |node| candidates >> node & 1 == 1).map(NodeId)
    }
}

/// Returns the request ID for an operation. The ID is too large to clash with the nodes' earlier requests.
pub(crate) const fn request_id_of(operation: u8) -> RequestId {
    RequestId(1 << 40 | operation as u64)
}

/// Returns the index of the operation that has this request ID.
pub(crate) const fn operation_of(request: RequestId) -> u8 {
    request.0 as u8
}
