//! Runs: the steps that lead to an outcome.

use std::sync::Arc;

use ringside_store::version::Siblings;
use ringside_store::{MessageKind, NodeId, Response};

/// A shortest run to an outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The steps, in order.
    pub steps: Vec<RunStep>,
    /// The answer to each operation of the plan after the last step, or `None` if the operation has not ended.
    pub answers: Vec<Option<Answer>>,
}

/// One step of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunStep {
    /// A client's request reaches its coordinator.
    Begin {
        /// The index of the operation.
        operation: usize,
        /// The coordinator.
        through: NodeId,
    },
    /// A message arrives.
    Deliver(MessageRef),
    /// A duplicate of a message arrives, and the original stays in flight.
    Duplicate(MessageRef),
    /// A message is lost.
    Lose(MessageRef),
    /// A node crashes and starts again.
    Crash {
        /// The node.
        node: NodeId,
        /// Whether its disk is lost.
        is_wiped: bool,
    },
    /// Nothing arrives until every operation in progress has timed out.
    Timeout,
}

/// A message between two nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageRef {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// Its kind.
    pub kind: MessageKind,
    /// The index of its operation.
    pub operation: usize,
    /// The number of earlier messages in the run with the same sender, receiver, kind and operation.
    pub earlier_match_count: usize,
}

impl MessageRef {
    /// Whether two messages have the same sender, receiver, kind and operation.
    pub fn matches(self, other: Self) -> bool {
        Self { earlier_match_count: other.earlier_match_count, ..self } == other
    }
}

/// The result of an operation, as its client sees it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// The versions that the operation read, or the version that it wrote.
    Versions(Siblings),
    /// The operation failed, or the client timed out.
    Failed,
}

impl From<&Response> for Answer {
    fn from(response: &Response) -> Self {
        match response {
            Response::Found { siblings, .. } => Self::Versions(siblings.clone()),
            Response::Stored { version } => Self::Versions(Siblings::of(Arc::clone(version))),
            Response::Unavailable { .. } => Self::Failed,
        }
    }
}
