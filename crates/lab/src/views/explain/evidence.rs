//! The evidence for an explanation: the journal entries of an operation and of its key.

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
    /// The operation's own entries, oldest first.
    own: Vec<&'lab Entry>,
    /// All entries that the journal still has, oldest first.
    all: Vec<&'lab Entry>,
    /// The interventions since the run began.
    interventions: Vec<&'lab Entry>,
}

impl<'lab> OperationEvidence<'lab> {
    /// Collects the evidence, or returns `None` if the journal no longer has the operation's invocation.
    pub(super) fn new(lab: &'lab Lab, request: RequestId) -> Option<Self> {
        let all: Vec<&Entry> = lab.journal(0..u64::MAX).collect();
        let of_request =
            || all.iter().copied().filter(|entry| entry.kind.request() == Some(request));
        let kept = lab.observers.user_operations.get(request);
        let own: Vec<&Entry> =
            kept.map_or_else(|| of_request().collect(), |entries| entries.iter().collect());
        let begins = matches!(own.first()?.kind, EntryKind::Invoked { .. });
        let interventions = lab.observers.interventions.iter().collect();
        begins.then_some(Self { request, own, all, interventions })
    }

    /// Iterates over the operation's own entries, oldest first.
    pub(super) fn own(&self) -> impl Iterator<Item = &'lab Entry> {
        self.own.iter().copied()
    }

    /// Returns the operation's invocation.
    pub(super) fn invoked(&self) -> &'lab Entry {
        self.own[0]
    }

    /// Returns the request that an entry belongs to. Defaults to the request of the operation being explained.
    pub(super) fn request_of(&self, entry: &Entry) -> RequestId {
        entry.kind.request().unwrap_or(self.request)
    }

    /// Returns the last entry in which a coordinator accepted the operation.
    pub(super) fn coordinating(&self) -> Option<&'lab Entry> {
        let is_it = |entry: &&&Entry| {
            matches!(&entry.kind, EntryKind::Node { event: Event::Coordinating { .. }, .. })
        };
        self.own.iter().rev().find(is_it).copied()
    }

    /// Returns the entry that ended the operation, with the outcome.
    pub(super) fn returned(&self) -> Option<(&'lab Entry, &'lab Outcome)> {
        self.own.iter().rev().find_map(|entry| match &entry.kind {
            EntryKind::Returned { outcome, .. } => Some((*entry, outcome)),
            _ => None,
        })
    }

    /// Returns the last write to the key that was acknowledged before the operation began, with the entry in which its
    /// client received the acknowledgement.
    pub(super) fn newest_before(&self) -> Option<(&'lab Entry, &'lab Version)> {
        let EntryKind::Invoked { key, .. } = &self.invoked().kind else { return None };
        let before = self.invoked().number;
        let mut asked = SortedSet::new();
        let mut newest = None;
        for entry in self.all.iter().take_while(|entry| entry.number < before) {
            match &entry.kind {
                EntryKind::Invoked { request, key: other, .. } if other == key => {
                    asked.insert(*request);
                }
                EntryKind::Node {
                    event: Event::Coordinating { request, key: other, .. }, ..
                } if other == key => {
                    asked.insert(*request);
                }
                EntryKind::Returned {
                    request,
                    outcome: Outcome::Answered(Response::Stored { version }),
                } if asked.contains(request) => newest = Some((*entry, &**version)),
                _ => {}
            }
        }
        newest
    }

    /// Lists the versions of the key that the operation's client had already read or written, oldest first.
    pub(super) fn known_before(&self) -> Vec<SeenVersion<'lab>> {
        let EntryKind::Invoked { key, .. } = &self.invoked().kind else { return Vec::new() };
        let (before, client) = (self.invoked().number, ClientId::of(self.request));
        let (mut asked, mut known) = (SortedSet::new(), Vec::new());
        for &entry in self.all.iter().take_while(|entry| entry.number < before) {
            match &entry.kind {
                EntryKind::Invoked { request, key: other, .. }
                    if other == key && ClientId::of(*request) == client =>
                {
                    asked.insert(*request);
                }
                EntryKind::Returned { request, outcome: Outcome::Answered(response) }
                    if asked.contains(request) =>
                {
                    match response {
                        Response::Found { siblings, .. } => {
                            known.extend(siblings.iter().map(|version| SeenVersion {
                                entry,
                                version,
                                own: false,
                            }));
                        }
                        Response::Stored { version } => {
                            known.push(SeenVersion { entry, version, own: true });
                        }
                        Response::Unavailable { .. } => {}
                    }
                }
                _ => {}
            }
        }
        known
    }

    /// Returns the entry in which a coordinator assigned a dot to a write of the operation's key, and that coordinator.
    pub(super) fn naming(&self, name: Dot) -> Option<(&'lab Entry, NodeId)> {
        let EntryKind::Invoked { key, .. } = &self.invoked().kind else { return None };
        self.all.iter().find_map(|entry| match &entry.kind {
            EntryKind::Node {
                node,
                event: Event::Coordinating { key: other, dot: Some(dot), .. },
            } if other == key && *dot == name => Some((*entry, *node)),
            _ => None,
        })
    }

    /// Returns the entry in which a client learned that its write had failed, or `None` if the write has not failed.
    pub(super) fn failure_of(&self, name: Dot) -> Option<&'lab Entry> {
        let write = self.request_of(self.naming(name)?.0);
        self.all.iter().copied().find(|entry| {
            matches!(&entry.kind, EntryKind::Returned { request, outcome } if *request == write && !outcome.is_ok())
        })
    }

    /// Returns the entries for a request's messages of the given kinds to a node, oldest first.
    pub(super) fn messages(
        &self,
        of: RequestId,
        kinds: &[MessageKind],
        to: NodeId,
    ) -> impl Iterator<Item = &'lab Entry> {
        self.find(of, kinds, move |message| message.to == Endpoint::Node(to))
    }

    /// Returns the entries for a request's messages of the given kinds from a node, oldest first.
    pub(super) fn answers(
        &self,
        of: RequestId,
        kinds: &[MessageKind],
        from: NodeId,
    ) -> impl Iterator<Item = &'lab Entry> {
        self.find(of, kinds, move |message| message.from == Endpoint::Node(from))
    }

    fn find(
        &self,
        of: RequestId,
        kinds: &[MessageKind],
        fits: impl Fn(&Envelope) -> bool,
    ) -> impl Iterator<Item = &'lab Entry> {
        let of_request = if of == self.request { &self.own } else { &self.all };
        let entries = of_request.iter().copied().filter(move |entry| {
            message_of(entry).is_some_and(|message| {
                message.request == of && kinds.contains(&message.kind) && fits(message)
            })
        });
        entries.collect::<Vec<_>>().into_iter()
    }

    /// Returns the first node event of a request that matches a predicate.
    pub(super) fn event(
        &self,
        of: RequestId,
        fits: impl Fn(NodeId, &Event) -> bool,
    ) -> Option<&'lab Entry> {
        let of_request = if of == self.request { &self.own } else { &self.all };
        of_request.iter().copied().find(|entry| match &entry.kind {
            EntryKind::Node { node, event } => event.request() == Some(of) && fits(*node, event),
            _ => false,
        })
    }

    /// Returns the last intervention that matches a predicate and precedes the entry with the number `before`.
    pub(super) fn intervention(
        &self,
        before: u64,
        fits: impl Fn(&Intervention) -> bool,
    ) -> Option<&'lab Entry> {
        let earlier = self.interventions.iter().rev().skip_while(|entry| entry.number >= before);
        earlier
            .copied()
            .find(|entry| matches!(&entry.kind, EntryKind::Intervention(intervention) if fits(intervention)))
    }
}

/// A version that a client has read or written.
pub(super) struct SeenVersion<'lab> {
    /// The entry in which the client received the version.
    pub(super) entry: &'lab Entry,
    pub(super) version: &'lab Version,
    /// Whether the client wrote the version itself.
    pub(super) own: bool,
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
