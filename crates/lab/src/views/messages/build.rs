//! Builds the steps of the Messages view from the journal entries of tasks. A *task* is a client request or a piece of
//! background work, such as a handoff.

use ringside_sim::{Contents, Endpoint, Entry, EntryKind, Envelope, MessageKind, Outcome};
use ringside_sorted::sort_by_key;
use ringside_store::{Event, NodeId, Operation, Response};

use super::{Arrow, MessageEnding, MessagesData, MissedWrite, SequenceStep, SequenceStepKind};
use crate::analysis::OperationAnalysis;
use crate::frame::operation_frame;
use crate::lab::Lab;
use crate::observers::Anomaly;

/// Builds the view's data, without faults and anomalies, from one list of entries for each task. No list may be empty.
pub(crate) fn messages_data(lab: &Lab, tasks: &[Vec<Entry>]) -> MessagesData {
    let mut data = MessagesData::default();
    for entries in tasks {
        data.operations.extend(operation_frame(entries));
        let task = Task { lab, all_tasks: tasks, entries };
        data.steps.extend(entries.iter().filter_map(|entry| {
            Some(SequenceStep {
                entry_number: entry.number,
                at: entry.at,
                kind: task.step_kind(entry)?,
            })
        }));
    }
    sort_by_key(&mut data.operations, |operation| operation.invoked);
    sort_by_key(&mut data.steps, |step| step.entry_number);
    data
}

impl MessagesData {
    /// Adds to each operation the anomalies that the checker has found in it.
    pub(crate) fn add_anomalies(&mut self, lab: &Lab) {
        for operation in &mut self.operations {
            operation.anomalies = lab.checker.anomalies.for_request(operation.request).to_vec();
        }
    }

    /// Adds the write that each stale read has missed. Call [`Self::add_anomalies`] first.
    pub(crate) fn add_missed_writes(&mut self, lab: &Lab) {
        for read in &self.operations {
            if read.anomalies.iter().any(Anomaly::is_stale)
                && let Some(analysis) = OperationAnalysis::of(lab, read.request, read.voters())
                && let Some(missed) = analysis.missed_write()
            {
                let write = missed.record.request;
                self.missed_writes.push(MissedWrite { read: read.request, write });
            }
        }
    }
}

/// The entries of one task. The journal does not record a message's contents, so they are inferred from the
/// surrounding events.
struct Task<'journal> {
    lab: &'journal Lab,
    all_tasks: &'journal [Vec<Entry>],
    entries: &'journal [Entry],
}

impl Task<'_> {
    fn step_kind(&self, entry: &Entry) -> Option<SequenceStepKind> {
        match &entry.kind {
            EntryKind::Invoked { request, .. } => Some(SequenceStepKind::Begin(*request)),
            EntryKind::Returned { request, outcome } => {
                let contents =
                    if outcome.is_ok() { self.reply_contents() } else { Contents::Failure };
                Some(SequenceStepKind::End(*request, contents))
            }
            EntryKind::Delivered { message } => {
                self.message_step(entry, message, MessageEnding::Delivered)
            }
            EntryKind::Lost { message, why } => {
                self.message_step(entry, message, MessageEnding::Lost(*why))
            }
            EntryKind::Sent { message, .. } if !self.has_ended(message) => {
                self.message_step(entry, message, MessageEnding::Stalled)
            }
            EntryKind::Node { node, event: Event::HintKept { request, target, .. } } => {
                Some(SequenceStepKind::Hint {
                    request: *request,
                    holder: Endpoint::Node(*node).shown(),
                    target: *target,
                    contents: self.written_contents(),
                })
            }
            _ => None,
        }
    }

    fn has_ended(&self, message: &Envelope) -> bool {
        self.entries.iter().any(|entry| match &entry.kind {
            EntryKind::Delivered { message: other } | EntryKind::Lost { message: other, .. } => {
                other.id == message.id
            }
            _ => false,
        })
    }

    /// Returns the step of a message, given its last journal entry. Returns `None` for a message between a named
    /// client, such as Ann, and the hidden node that coordinates her requests, because the two are drawn as one.
    fn message_step(
        &self,
        last_entry: &Entry,
        message: &Envelope,
        ending: MessageEnding,
    ) -> Option<SequenceStepKind> {
        let from = message.from.shown();
        let to = message.to.shown();
        let is_answer = matches!(
            message.kind,
            MessageKind::WriteAck
                | MessageKind::ReadAnswer
                | MessageKind::DigestAnswer
                | MessageKind::RepairAck
        );
        let is_quorum_decided = || {
            let mut earlier =
                self.entries.iter().take_while(|entry| entry.number < last_entry.number);
            earlier.any(|entry| {
                matches!(
                    entry.kind,
                    EntryKind::Node {
                        event: Event::QuorumMet { .. } | Event::QuorumFailed { .. },
                        ..
                    }
                )
            })
        };
        (from != to).then(|| {
            SequenceStepKind::Message(Arrow {
                id: message.id,
                request: message.request,
                kind: message.kind,
                from,
                to,
                sent: self.sent_entry(message).map(|entry| (entry.number, entry.at)),
                ending,
                contents: self.contents(message),
                rank: self.rank(message),
                is_late_answer: is_answer
                    && ending == MessageEnding::Delivered
                    && is_quorum_decided(),
            })
        })
    }

    /// Returns the entry in which a message was sent. For a duplicate that the user made, returns the entry in
    /// which the original message was sent.
    fn sent_entry(&self, message: &Envelope) -> Option<&Entry> {
        self.entries.iter().rfind(|entry| match &entry.kind {
            EntryKind::Sent { message: sent, .. } => {
                sent.id <= message.id && Envelope { id: message.id, ..*sent } == *message
            }
            _ => false,
        })
    }

    fn contents(&self, message: &Envelope) -> Contents {
        match (message.kind, message.from, message.to) {
            (MessageKind::Request, ..) if self.is_read() => Contents::Question,
            (MessageKind::Read | MessageKind::Digest, ..) => Contents::Question,
            (MessageKind::Request, ..) if self.is_update() => Contents::Update,
            (MessageKind::Request | MessageKind::Write | MessageKind::Hint, ..) => {
                self.written_contents()
            }
            (MessageKind::ReadAnswer, Endpoint::Node(node), _) => self.read_answer_from(node),
            (MessageKind::Repair, _, Endpoint::Node(node)) => self.repair_sent_to(node),
            (MessageKind::Reply, ..) => self.reply_contents(),
            (MessageKind::HandOff, ..) => self.handoff_contents().unwrap_or(Contents::Other),
            (MessageKind::TreeHashes | MessageKind::TreeKeys, ..) => Contents::Hashes,
            (MessageKind::TreeVersions, _, Endpoint::Node(node)) => self.exchanged_keys(node),
            (
                MessageKind::WriteAck
                | MessageKind::RepairAck
                | MessageKind::DigestAnswer
                | MessageKind::HandOffAck,
                ..,
            ) => Contents::Acknowledgement,
            _ => Contents::Other,
        }
    }

    fn rank(&self, message: &Envelope) -> Option<u64> {
        let rank = self.events().find_map(|event| match (message.kind, event) {
            (MessageKind::Write, Event::Ranked { rank, .. }) => Some(*rank),
            (MessageKind::ReadAnswer, Event::Answered { from, siblings, .. })
                if message.from == Endpoint::Node(*from) =>
            {
                siblings.iter().map(|version| version.rank).max()
            }
            _ => None,
        });
        rank.filter(|rank| *rank > 0)
    }

    /// Returns what a handoff delivers: the last write that its sender has kept as a hint for the receiver.
    fn handoff_contents(&self) -> Option<Contents> {
        let start = &self.entries[0];
        let EntryKind::Node {
            node: holder,
            event: Event::HandingOff { key, target, hint: true, .. },
        } = &start.kind
        else {
            return None;
        };
        let entries = self.all_tasks.iter().flatten().chain(self.lab.journal(0..start.number));
        let request = entries.rev().find_map(|entry| match &entry.kind {
            EntryKind::Node {
                node,
                event: Event::HintKept { request, key: kept_key, target: kept_for, .. },
            } if (node, kept_key) == (holder, key)
                && (kept_for == target || self.lab.faults().is_gone(*kept_for))
                && entry.number < start.number =>
            {
                Some(*request)
            }
            _ => None,
        })?;
        let entries = self.lab.entries_of(request);
        (!entries.is_empty()).then(|| Task { entries: &entries, ..*self }.written_contents())
    }

    /// Returns contents that show how many keys a node receives in a Merkle exchange.
    fn exchanged_keys(&self, receiver: NodeId) -> Contents {
        let exchanged = self.entries.iter().filter(|entry| {
            matches!(entry.kind, EntryKind::Node { node, event: Event::Exchanged { .. } } if node == receiver)
        });
        match exchanged.count() {
            0 => Contents::Other,
            count => Contents::Keys(count as u32),
        }
    }

    fn is_read(&self) -> bool {
        matches!(self.entries[0].kind, EntryKind::Invoked { operation: Operation::Get, .. })
    }

    /// Returns what the operation writes. A read of a linearizable register writes back what it returns.
    fn written_contents(&self) -> Contents {
        match &self.entries[0].kind {
            // The journal has the new state of a counter or a set only in the acknowledgement.
            _ if self.is_update() => match self.response() {
                Some(Response::Stored { version }) => {
                    version.value.clone().map_or(Contents::Update, Contents::Value)
                }
                _ => Contents::Update,
            },
            EntryKind::Invoked { value: Some(value), .. } => Contents::Value(value.clone()),
            EntryKind::Invoked { .. } if !self.is_read() => Contents::NoValue,
            _ if self.is_read() && self.reply_contents() != Contents::Failure => {
                self.reply_contents()
            }
            _ => Contents::Other,
        }
    }

    fn is_update(&self) -> bool {
        matches!(self.entries[0].kind, EntryKind::Invoked { operation, .. } if operation.is_update())
    }

    fn response(&self) -> Option<&Response> {
        self.entries.iter().find_map(|entry| match &entry.kind {
            EntryKind::Returned { outcome: Outcome::Answered(response), .. } => Some(response),
            _ => None,
        })
    }

    fn reply_contents(&self) -> Contents {
        match self.response() {
            Some(Response::Found { siblings, .. }) => Contents::of(siblings),
            Some(Response::Stored { .. }) => Contents::Acknowledgement,
            Some(Response::Unavailable { .. }) => Contents::Failure,
            None => Contents::Other,
        }
    }

    fn read_answer_from(&self, node: NodeId) -> Contents {
        let answer = self.events().find_map(|event| match event {
            Event::Answered { from, siblings, .. } if *from == node => Some(Contents::of(siblings)),
            _ => None,
        });
        answer.unwrap_or(Contents::Other)
    }

    fn repair_sent_to(&self, node: NodeId) -> Contents {
        let repair = self.events().find_map(|event| match event {
            Event::Repairing { replica, siblings, .. } if *replica == node => {
                Some(Contents::of(siblings))
            }
            _ => None,
        });
        repair.unwrap_or(Contents::Other)
    }

    fn events(&self) -> impl Iterator<Item = &Event> {
        self.entries.iter().filter_map(|entry| match &entry.kind {
            EntryKind::Node { event, .. } => Some(event),
            _ => None,
        })
    }
}
