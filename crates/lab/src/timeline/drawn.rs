//! Steps that pass over the events which a picture does not draw.

use ringside_sim::{ClientId, Entry, EntryKind};
use ringside_store::{Event, Instant, MessageKind, RequestId, Status};

use super::{Landmark, SearchBack, SearchForward, Timeline};

/// The most events that one step passes over. It keeps a step quick in a large cluster.
const MAX_PASSED_EVENTS: u32 = 20_000;

/// What a picture draws. Every picture shows the changes of the cluster, and the beginning and the end of a person's
/// request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Drawn {
    /// The position of the key whose replicas are drawn.
    pub key: Option<u64>,
    /// The shown request, and the repair of the key that is under way.
    pub requests: [Option<RequestId>; 2],
    /// Whether it draws the messages of those requests and of people, and hints and streams on their way.
    pub has_messages: bool,
    /// Whether it turns to each new request of the traffic.
    pub follows_traffic: bool,
    pub has_exchanges: bool,
    pub has_gossip: bool,
}

impl Drawn {
    pub(super) fn includes(self, entry: &Entry) -> bool {
        match &entry.kind {
            EntryKind::Intervention(_) => true,
            EntryKind::Invoked { request, key, .. } => {
                self.is_followed(*request) || self.key == Some(key.position())
            }
            EntryKind::Returned { request, .. } => self.is_followed(*request),
            EntryKind::Sent { message, .. }
            | EntryKind::Delivered { message }
            | EntryKind::Queued { message, .. }
            | EntryKind::Lost { message, .. } => match message.kind {
                MessageKind::Gossip | MessageKind::GossipAnswer => self.has_gossip,
                MessageKind::TreeHashes | MessageKind::TreeKeys | MessageKind::TreeVersions
                    if self.has_exchanges =>
                {
                    true
                }
                MessageKind::StreamPart => self.has_messages,
                _ => self.has_messages && self.is_followed(message.request),
            },
            EntryKind::Node { node, event } => match event {
                // The ring shows a node's own status, and not when each other node learns it.
                Event::MemberChanged { member, status } => {
                    self.has_gossip || member == node || *status == Status::Removed
                }
                Event::Suspected { .. } | Event::Recovered { .. } => {
                    self.has_gossip || self.has_messages
                }
                Event::Refuting { .. } => self.has_gossip,
                Event::HintsExpired { .. } => self.has_messages,
                Event::Streamed { keys, .. } => self.key.is_some() && *keys > 0,
                _ => {
                    event.key().is_some_and(|key| self.key == Some(key.position()))
                        || (self.has_messages
                            && event.request().is_some_and(|request| self.is_followed(request)))
                }
            },
        }
    }

    fn is_followed(self, request: RequestId) -> bool {
        let client = ClientId::of(request);
        client.is_user()
            || (self.follows_traffic && !client.is_background())
            || self.requests.contains(&Some(request))
    }
}

impl Timeline {
    /// Runs until just after the next event that is drawn, but no further than the first event after `latest`. Returns
    /// `false` if nothing at all was left to happen.
    pub fn step_to_drawn(&mut self, drawn: Drawn, latest: Instant) -> bool {
        for passed in 0..MAX_PASSED_EVENTS {
            match self.search_forward(Landmark::Drawn(drawn), 1) {
                SearchForward::NotYet if self.now() < latest => {}
                SearchForward::Nothing => return passed > 0,
                SearchForward::Found { .. } | SearchForward::NotYet => break,
            }
        }
        true
    }

    /// Takes back the last event that is drawn, and goes to the one before it, but not beyond `earliest`. Returns `false`
    /// at the start of the run.
    pub fn step_back_to_drawn(&mut self, drawn: Drawn, earliest: Instant) -> bool {
        let Some(last) = self.last_drawn_entry(drawn, earliest) else {
            if self.now() == earliest {
                return self.step_back();
            }
            self.seek(earliest);
            return true;
        };
        self.seek_entry(last);
        self.step_back();
        if let Some(previous) = self.last_drawn_entry(drawn, earliest) {
            self.seek_entry(previous);
        }
        true
    }

    fn last_drawn_entry(&self, drawn: Drawn, earliest: Instant) -> Option<u64> {
        let mut before = self.lab.entries_written();
        loop {
            match self.search_back(Landmark::Drawn(drawn), before) {
                SearchBack::Found { at, number, .. } if at >= earliest => return Some(number),
                SearchBack::ContinueBefore(number) if self.lab_before(number).now() > earliest => {
                    before = number;
                }
                _ => return None,
            }
        }
    }
}
