//! Builds the data for the Messages view from the journal entries of operations.

use ringside_sim::{Contents, Endpoint, Entry, EntryKind, Envelope, MessageKind, Outcome};
use ringside_sorted::sort_by_key;
use ringside_store::{Event, NodeId, Operation, Response};

use super::{Access, Arrow, MessageEnding, MessagesData};
use crate::views::frame::operation_frame;

/// Builds the view's data from one list of entries for each operation.
pub(crate) fn messages_data(operations: &[Vec<Entry>]) -> MessagesData {
    let mut data = MessagesData::default();
    for entries in operations {
        let Some(frame) = operation_frame(entries) else { continue };
        data.operations.push(frame);
        let operation_entries = OperationEntries { entries };
        for entry in entries {
            data.messages.extend(operation_entries.arrow(entry));
            data.accesses.extend(operation_entries.access(entry));
        }
    }
    sort_by_key(&mut data.operations, |operation| operation.invoked);
    sort_by_key(&mut data.messages, |arrow| arrow.sent);
    sort_by_key(&mut data.accesses, |access| access.at);
    data
}

/// The entries of one operation. The journal does not record a message's contents, so they are inferred from the
/// surrounding events.
struct OperationEntries<'journal> {
    entries: &'journal [Entry],
}

impl OperationEntries<'_> {
    fn arrow(&self, entry: &Entry) -> Option<Arrow> {
        let EntryKind::Sent { message, arrives } = &entry.kind else { return None };
        let end = self.entries.iter().find_map(|later| match &later.kind {
            EntryKind::Delivered { message: delivered } if delivered.id == message.id => {
                Some((later.at, MessageEnding::Delivered))
            }
            EntryKind::Lost { message: lost, .. } if lost.id == message.id => {
                Some((later.at, MessageEnding::Lost))
            }
            _ => None,
        });
        let (ended, ending) = end.unwrap_or((*arrives, MessageEnding::Stalled));
        Some(Arrow {
            request: message.request,
            from: message.from.shown(),
            to: message.to.shown(),
            sent: entry.at,
            ended,
            ending,
            contents: self.contents(message),
        })
    }

    fn access(&self, entry: &Entry) -> Option<Access> {
        let (node, contents) = match &entry.kind {
            EntryKind::Node { node, event } => match event {
                _ if node.person().is_some() => return None,
                Event::Stored { .. } | Event::HintKept { .. } => (*node, self.written()),
                Event::Repaired { changed: true, .. } => (*node, self.repair_of(*node)),
                // A coordinator answers itself without a message.
                Event::Answered { from, siblings, .. } if from == node => {
                    (*node, Contents::of(siblings))
                }
                _ => return None,
            },
            EntryKind::Sent {
                message: Envelope { kind: MessageKind::ReadAnswer, from: Endpoint::Node(node), .. },
                ..
            } => (*node, self.answer_of(*node)),
            _ => return None,
        };
        (contents != Contents::Other).then_some(Access { node, at: entry.at, contents })
    }

    fn contents(&self, message: &Envelope) -> Contents {
        match (message.kind, message.from, message.to) {
            (MessageKind::Request, ..) if self.is_read() => Contents::Question,
            (MessageKind::Read | MessageKind::Digest, ..) => Contents::Question,
            (MessageKind::Request, ..) if self.is_update() => Contents::Update,
            (MessageKind::Request | MessageKind::Write | MessageKind::Hint, ..) => self.written(),
            (MessageKind::ReadAnswer, Endpoint::Node(node), _) => self.answer_of(node),
            (MessageKind::Repair, _, Endpoint::Node(node)) => self.repair_of(node),
            (MessageKind::Reply, ..) => self.reply(),
            (MessageKind::WriteAck | MessageKind::RepairAck | MessageKind::DigestAnswer, ..) => {
                Contents::Acknowledgement
            }
            _ => Contents::Other,
        }
    }

    fn is_read(&self) -> bool {
        matches!(self.entries[0].kind, EntryKind::Invoked { operation: Operation::Get, .. })
    }

    /// Returns what the operation writes. A read of a register writes back what it returns.
    fn written(&self) -> Contents {
        match &self.entries[0].kind {
            // The journal has the new state of a counter or a set only in the acknowledgement.
            _ if self.is_update() => match self.response() {
                Some(Response::Stored { version }) => {
                    version.value.clone().map_or(Contents::Update, Contents::Value)
                }
                _ => Contents::Update,
            },
            EntryKind::Invoked { value: Some(value), .. } => Contents::Value(value.clone()),
            _ if !self.is_read() => Contents::NoValue,
            _ => Some(self.reply())
                .filter(|reply| *reply != Contents::Failure)
                .unwrap_or(Contents::Other),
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

    fn reply(&self) -> Contents {
        match self.response() {
            Some(Response::Found { siblings, .. }) => Contents::of(siblings),
            Some(Response::Stored { .. }) => Contents::Acknowledgement,
            Some(Response::Unavailable { .. }) => Contents::Failure,
            None => Contents::Other,
        }
    }

    fn answer_of(&self, node: NodeId) -> Contents {
        let answer = self.events().find_map(|event| match event {
            Event::Answered { from, siblings, .. } if *from == node => Some(Contents::of(siblings)),
            _ => None,
        });
        answer.unwrap_or(Contents::Other)
    }

    fn repair_of(&self, node: NodeId) -> Contents {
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
