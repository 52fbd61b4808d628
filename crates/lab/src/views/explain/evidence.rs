//! Looks up evidence in the journal: the entries that explain why an operation had its outcome.

use ringside_sim::{
    ClientId, Endpoint, Entry, EntryKind, Envelope, Intervention, MessageKind, Outcome,
};
use ringside_sorted::SortedSet;
use ringside_store::version::{Dot, Version};
use ringside_store::{Event, NodeId, RequestId, Response};

use crate::lab::Lab;

/// The journal entries from which an operation's explanation is built.
pub(super) struct OperationEvidence<'lab> {
    request: RequestId,
    /// The operation's own entries, oldest first. The first is always the `Invoked` entry, in which the client sent its
    /// request.
    own_entries: Vec<&'lab Entry>,
    /// All entries that the journal still has, oldest first.
    journal: Vec<&'lab Entry>,
    /// The entries of the *interventions*: the commands and random faults that changed the cluster. An observer keeps
    /// the latest 20,000 of these entries, even after the journal has dropped them.
    interventions: Vec<&'lab Entry>,
}

impl<'lab> OperationEvidence<'lab> {
    /// Collects the evidence for an operation. Returns `None` if the entry in which the operation began is no longer
    /// kept.
    pub(super) fn new(lab: &'lab Lab, request: RequestId) -> Option<Self> {
        let journal: Vec<&Entry> = lab.journal(0..u64::MAX).collect();
        let request_entries =
            || journal.iter().copied().filter(|entry| entry.kind.request() == Some(request));
        // For the user's own operations, an observer keeps the entries for longer than the journal does. Prefer the
        // observer's entries.
        let user_entries = lab.observers.user_operations.get(request);
        let own_entries: Vec<&Entry> = user_entries
            .map_or_else(|| request_entries().collect(), |entries| entries.iter().collect());
        let has_invocation = matches!(own_entries.first()?.kind, EntryKind::Invoked { .. });
        let interventions = lab.observers.interventions.iter().collect();
        has_invocation.then_some(Self { request, own_entries, journal, interventions })
    }

    /// Iterates over the operation's own entries, oldest first.
    pub(super) fn own_entries(&self) -> impl Iterator<Item = &'lab Entry> {
        self.own_entries.iter().copied()
    }

    /// Returns the entry in which the operation began.
    pub(super) fn invoked_entry(&self) -> &'lab Entry {
        self.own_entries[0]
    }

    /// Returns the request that an entry belongs to. If the entry belongs to no request, returns the request of the
    /// operation being explained.
    pub(super) fn request_of(&self, entry: &Entry) -> RequestId {
        entry.kind.request().unwrap_or(self.request)
    }

    /// Returns the last entry in which a coordinator accepted the operation.
    pub(super) fn coordinating_entry(&self) -> Option<&'lab Entry> {
        let is_coordinating = |entry: &&&Entry| {
            matches!(&entry.kind, EntryKind::Node { event: Event::Coordinating { .. }, .. })
        };
        self.own_entries.iter().rev().find(is_coordinating).copied()
    }

    /// Returns the entry that ended the operation, with the outcome.
    pub(super) fn returned_entry(&self) -> Option<(&'lab Entry, &'lab Outcome)> {
        self.own_entries.iter().rev().find_map(|entry| match &entry.kind {
            EntryKind::Returned { outcome, .. } => Some((*entry, outcome)),
            _ => None,
        })
    }

    /// Returns the last write to the operation's key that was acknowledged before the operation began. The result is
    /// the entry in which the writer received the acknowledgement, and the written version.
    pub(super) fn last_acknowledged_write(&self) -> Option<(&'lab Entry, &'lab Version)> {
        let EntryKind::Invoked { key, .. } = &self.invoked_entry().kind else { return None };
        let invocation_number = self.invoked_entry().number;
        let mut requests_on_key = SortedSet::new();
        let mut last_write = None;
        for entry in self.journal.iter().take_while(|entry| entry.number < invocation_number) {
            match &entry.kind {
                EntryKind::Invoked { request, key: entry_key, .. } if entry_key == key => {
                    requests_on_key.insert(*request);
                }
                // The journal may have dropped a request's `Invoked` entry, but this later entry names the key too.
                EntryKind::Node {
                    event: Event::Coordinating { request, key: entry_key, .. },
                    ..
                } if entry_key == key => {
                    requests_on_key.insert(*request);
                }
                EntryKind::Returned {
                    request,
                    outcome: Outcome::Answered(Response::Stored { version }),
                } if requests_on_key.contains(request) => last_write = Some((*entry, &**version)),
                _ => {}
            }
        }
        last_write
    }

    /// Lists the versions of the key that the operation's client had already read or written, oldest first.
    pub(super) fn versions_seen_by_client(&self) -> Vec<SeenVersion<'lab>> {
        let EntryKind::Invoked { key, .. } = &self.invoked_entry().kind else { return Vec::new() };
        let invocation_number = self.invoked_entry().number;
        let client = ClientId::of(self.request);
        let mut requests_on_key = SortedSet::new();
        let mut seen_versions = Vec::new();
        for &entry in self.journal.iter().take_while(|entry| entry.number < invocation_number) {
            match &entry.kind {
                EntryKind::Invoked { request, key: entry_key, .. }
                    if entry_key == key && ClientId::of(*request) == client =>
                {
                    requests_on_key.insert(*request);
                }
                EntryKind::Returned { request, outcome: Outcome::Answered(response) }
                    if requests_on_key.contains(request) =>
                {
                    match response {
                        Response::Found { siblings, .. } => {
                            seen_versions.extend(siblings.iter().map(|version| SeenVersion {
                                entry,
                                version,
                                is_own_write: false,
                            }));
                        }
                        Response::Stored { version } => {
                            seen_versions.push(SeenVersion { entry, version, is_own_write: true });
                        }
                        Response::Unavailable { .. } => {}
                    }
                }
                _ => {}
            }
        }
        seen_versions
    }

    /// Finds the write to the operation's key that has the dot `wanted_dot`. Returns the entry in which its coordinator
    /// assigned the dot, and that coordinator.
    pub(super) fn dot_assignment(&self, wanted_dot: Dot) -> Option<(&'lab Entry, NodeId)> {
        let EntryKind::Invoked { key, .. } = &self.invoked_entry().kind else { return None };
        self.journal.iter().find_map(|entry| match &entry.kind {
            EntryKind::Node {
                node,
                event: Event::Coordinating { key: entry_key, dot: Some(dot), .. },
            } if entry_key == key && *dot == wanted_dot => Some((*entry, *node)),
            _ => None,
        })
    }

    /// Returns the entry in which the write with this dot ended in failure, or `None` if the journal has no such entry.
    pub(super) fn failure_of(&self, dot: Dot) -> Option<&'lab Entry> {
        let write = self.request_of(self.dot_assignment(dot)?.0);
        self.journal.iter().copied().find(|entry| {
            matches!(&entry.kind, EntryKind::Returned { request, outcome } if *request == write && !outcome.is_ok())
        })
    }

    /// Returns the entries about the messages of `request` that were sent to the node `to`, oldest first. Only messages
    /// whose kind is in `kinds` count.
    pub(super) fn messages_to(
        &self,
        request: RequestId,
        kinds: &[MessageKind],
        to: NodeId,
    ) -> impl Iterator<Item = &'lab Entry> {
        self.find_messages(request, kinds, move |message| message.to == Endpoint::Node(to))
    }

    /// Like [`Self::messages_to`], but for the messages that come from the node `from`.
    pub(super) fn messages_from(
        &self,
        request: RequestId,
        kinds: &[MessageKind],
        from: NodeId,
    ) -> impl Iterator<Item = &'lab Entry> {
        self.find_messages(request, kinds, move |message| message.from == Endpoint::Node(from))
    }

    fn find_messages(
        &self,
        request: RequestId,
        kinds: &[MessageKind],
        predicate: impl Fn(&Envelope) -> bool,
    ) -> impl Iterator<Item = &'lab Entry> {
        let candidates = if request == self.request { &self.own_entries } else { &self.journal };
        let entries = candidates.iter().copied().filter(move |entry| {
            message_of(entry).is_some_and(|message| {
                message.request == request && kinds.contains(&message.kind) && predicate(message)
            })
        });
        entries.collect::<Vec<_>>().into_iter()
    }

    /// Returns the first entry in which a node reports an event of `request` that matches `predicate`. The predicate
    /// receives the node and the event.
    pub(super) fn find_event(
        &self,
        request: RequestId,
        predicate: impl Fn(NodeId, &Event) -> bool,
    ) -> Option<&'lab Entry> {
        let candidates = if request == self.request { &self.own_entries } else { &self.journal };
        candidates.iter().copied().find(|entry| match &entry.kind {
            EntryKind::Node { node, event } => {
                event.request() == Some(request) && predicate(*node, event)
            }
            _ => false,
        })
    }

    /// Returns the last intervention that matches a predicate and whose entry number is below `before_entry`.
    pub(super) fn find_intervention(
        &self,
        before_entry: u64,
        predicate: impl Fn(&Intervention) -> bool,
    ) -> Option<&'lab Entry> {
        let earlier =
            self.interventions.iter().rev().skip_while(|entry| entry.number >= before_entry);
        earlier
            .copied()
            .find(|entry| matches!(&entry.kind, EntryKind::Intervention(intervention) if predicate(intervention)))
    }
}

/// A version that a client has read or written.
pub(super) struct SeenVersion<'lab> {
    /// The entry in which the client received the version.
    pub(super) entry: &'lab Entry,
    pub(super) version: &'lab Version,
    /// Whether the client wrote the version itself.
    pub(super) is_own_write: bool,
}

/// Returns the message that an entry describes, or `None` for other kinds of entries.
const fn message_of(entry: &Entry) -> Option<&Envelope> {
    match &entry.kind {
        EntryKind::Sent { message, .. }
        | EntryKind::Delivered { message }
        | EntryKind::Queued { message, .. }
        | EntryKind::Lost { message, .. } => Some(message),
        _ => None,
    }
}
