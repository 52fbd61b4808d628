//! Data for the Messages view: the steps of a few operations, or of one page of a whole run.
//!
//! A *step* is an event that the view draws, such as the arrival of a message or a crash. A *task* is a client's
//! operation, or a piece of background work such as a handoff or a Merkle exchange.

pub(crate) mod build;
mod faults;
mod page;
mod related;

use ringside_sim::{Contents, Endpoint, Entry, Loss, MessageId, MessageKind};
use ringside_store::{Duration, Instant, NodeId, RequestId};

use crate::frame::OperationFrame;
use crate::lab::Lab;
pub use faults::FaultMark;
pub(crate) use page::page_of;
pub use page::{Page, PagePosition};
pub use related::related_operations;

/// Steps in the order in which they happen. Some may lie in the future, so that the view can keep its layout while an
/// operation proceeds.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MessagesData {
    /// The operations as they will end, in the order of their beginnings.
    pub operations: Vec<OperationFrame>,
    /// The writes that the stale reads among the operations have missed.
    pub missed_writes: Vec<MissedWrite>,
    /// The faults that began before the first step, and still last then.
    pub earlier_faults: Vec<FaultMark>,
    /// The steps, oldest first.
    pub steps: Vec<SequenceStep>,
}

impl MessagesData {
    /// Lists the messages, in the order in which they end.
    pub fn arrows(&self) -> impl Iterator<Item = &Arrow> {
        self.steps.iter().filter_map(SequenceStep::arrow)
    }

    /// Returns the operation of a request, or `None` if its beginning is unknown or the request is background work.
    pub fn operation(&self, request: RequestId) -> Option<&OperationFrame> {
        self.operations.iter().find(|operation| operation.request == request)
    }
}

/// A stale read, and the acknowledged write that it missed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MissedWrite {
    /// The stale read.
    pub read: RequestId,
    /// The write, which is the one that the caption and "Why?" name.
    pub write: RequestId,
}

/// An event that the view draws.
#[derive(Clone, Debug, PartialEq)]
pub struct SequenceStep {
    /// The number of its journal entry, which orders steps that have the same time.
    pub entry_number: u64,
    /// The time.
    pub at: Instant,
    /// What happens.
    pub kind: SequenceStepKind,
}

impl SequenceStep {
    /// Returns the message that ends in this step, if there is one.
    pub const fn arrow(&self) -> Option<&Arrow> {
        if let SequenceStepKind::Message(arrow) = &self.kind { Some(arrow) } else { None }
    }

    /// Returns the fault that begins or ends in this step, if there is one.
    pub const fn fault(&self) -> Option<&FaultMark> {
        if let SequenceStepKind::Fault(fault) = &self.kind { Some(fault) } else { None }
    }

    /// Returns the time at which the step's message is sent, if there is a message and that time is known.
    pub fn sent(&self) -> Option<Instant> {
        Some(self.arrow()?.sent?.1)
    }

    /// Returns the time that the step's message takes, if it is delivered.
    pub fn latency(&self) -> Option<Duration> {
        let sent = self.sent()?;
        (self.arrow()?.ending == MessageEnding::Delivered).then(|| self.at.since(sent))
    }
}

/// What happens in a step.
#[derive(Clone, Debug, PartialEq)]
pub enum SequenceStepKind {
    /// A client begins an operation.
    Begin(RequestId),
    /// A message arrives or is lost. For a stalled message, the step is the sending.
    Message(Arrow),
    /// A node keeps a write as a hint.
    Hint {
        /// The write.
        request: RequestId,
        /// The node that keeps the hint.
        holder: Endpoint,
        /// The replica that the hint is for.
        target: NodeId,
        /// What is written.
        contents: Contents,
    },
    /// A client learns the outcome of its operation, or gives up.
    End(RequestId, Contents),
    /// A fault begins or ends.
    Fault(FaultMark),
    /// An operation of a typed example whose answer is hidden, together with all its messages.
    Hidden(RequestId),
}

/// A message, which the view draws as an arrow.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// The message.
    pub id: MessageId,
    /// The task that the message belongs to.
    pub request: RequestId,
    /// The kind of message.
    pub kind: MessageKind,
    /// The sender.
    pub from: Endpoint,
    /// The receiver.
    pub to: Endpoint,
    /// The entry number and the time of the sending, or `None` if the journal no longer has that entry.
    pub sent: Option<(u64, Instant)>,
    /// Whether the message is delivered, lost or stalled.
    pub ending: MessageEnding,
    /// The contents of the message, or [`Contents::Other`] if the journal does not tell them.
    pub contents: Contents,
    /// The rank of the register's version that the message carries, if it carries one.
    pub rank: Option<u64>,
    /// Whether this is a replica's answer that arrives after the coordinator has decided the outcome.
    pub is_late_answer: bool,
}

/// The end of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageEnding {
    /// The receiver handles the message.
    Delivered,
    /// The message is lost.
    Lost(Loss),
    /// The message is still held, or still waiting at its receiver, at the end of the recorded time.
    Stalled,
}

impl Lab {
    /// Lists the journal entries of an operation so far, oldest first.
    pub(crate) fn entries_of(&self, request: RequestId) -> Vec<Entry> {
        if let Some(entries) = self.observers.user_operations.get(request) {
            return entries.to_vec();
        }
        let later = self.journal(self.first_entry_of(request)..u64::MAX);
        later.filter(|entry| entry.kind.request() == Some(request)).cloned().collect()
    }
}
