//! Data for the Messages view: the messages of one operation, or of the few operations that explain an anomaly.

pub(crate) mod build;
mod related;

use ringside_sim::{Contents, Endpoint, Entry};
use ringside_store::{Instant, NodeId, RequestId};

use crate::lab::Lab;
use crate::views::frame::OperationFrame;
pub use related::related_operations;

/// Operations on one key with all their messages, including messages that have not been sent yet.
///
/// Including the future lets the view keep a fixed time axis while the operations proceed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MessagesData {
    /// The operations as they will end, in the order of their beginnings.
    pub operations: Vec<OperationFrame>,
    /// The messages, in the order in which they are sent.
    pub messages: Vec<Arrow>,
    /// The values that nodes store or answer with, oldest first.
    pub accesses: Vec<Access>,
}

/// A message, which the view draws as an arrow.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// The operation that the message belongs to.
    pub request: RequestId,
    /// The sender.
    pub from: Endpoint,
    /// The receiver.
    pub to: Endpoint,
    /// The time at which the message is sent.
    pub sent: Instant,
    /// The time at which the message is handled, is lost, or stops because it is held.
    pub ended: Instant,
    /// Whether the message is delivered, lost or stalled.
    pub ending: MessageEnding,
    /// The contents of the message. An answer that came too late to be examined has [`Contents::Other`].
    pub contents: Contents,
}

/// The end of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageEnding {
    /// The receiver handles the message.
    Delivered,
    /// The message is lost.
    Lost,
    /// The message is still held, or still waiting at its receiver, at the end of the recorded time.
    Stalled,
}

/// A value that a node stores, or answers a read with.
#[derive(Clone, Debug, PartialEq)]
pub struct Access {
    /// The node.
    pub node: NodeId,
    /// The time.
    pub at: Instant,
    /// The value.
    pub contents: Contents,
}

impl Lab {
    /// Lists the journal entries of an operation so far, oldest first.
    pub(crate) fn entries_of(&self, request: RequestId) -> Vec<Entry> {
        if let Some(entries) = self.observers.user_operations.get(request) {
            return entries.to_vec();
        }
        let own = self.journal(0..u64::MAX).filter(|entry| entry.kind.request() == Some(request));
        own.cloned().collect()
    }
}
