//! Steps that pass over the events which a picture does not draw.

use ringside_sim::{ClientId, Entry, EntryKind};
use ringside_store::{Event, Instant, MessageKind, RequestId, Status};

use super::{Landmark, SearchBack, SearchForward, Timeline};

/// The most events that one step passes over. It keeps a step quick in a large cluster.
const MAX_PASSED_EVENTS: u32 = 20_000;

/// What a picture draws. Every picture shows the changes of the cluster, and the beginning and the end of a person's
/// request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Drawn {
    /// The position of the key whose replicas are drawn.
    pub key: Option<u64>,
    /// The shown request, and the repair of the key that is under way.
    pub requests: [Option<RequestId>; 2],
    /// Whether it turns to each new request of the traffic.
    pub follows_traffic: bool,
    pub messages: DrawnMessages,
}

/// The messages that a picture draws.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DrawnMessages {
    None,
    /// Those of the shown requests and of people, and the keys of a stream.
    OfRequests,
    OfExchanges,
    OfGossip,
}

impl Drawn {
    pub(super) fn includes(self, entry: &Entry) -> bool {
        let has_requests = self.messages == DrawnMessages::OfRequests;
        let has_gossip = self.messages == DrawnMessages::OfGossip;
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
                MessageKind::Gossip | MessageKind::GossipAnswer => has_gossip,
                MessageKind::TreeHashes | MessageKind::TreeKeys | MessageKind::TreeVersions
                    if self.messages == DrawnMessages::OfExchanges =>
                {
                    true
                }
                MessageKind::StreamPart => has_requests,
                _ => has_requests && self.is_followed(message.request),
            },
            EntryKind::Node { node, event } => match event {
                // The ring shows a node's own status, and not when each other node learns it.
                Event::MemberChanged { member, status } => {
                    has_gossip || member == node || *status == Status::Removed
                }
                Event::Suspected { .. } | Event::Recovered { .. } => has_gossip || has_requests,
                Event::Refuting { .. } => has_gossip,
                Event::HintsExpired { .. } => has_requests,
                Event::Streamed { keys, .. } => self.key.is_some() && *keys > 0,
                _ => {
                    event.key().is_some_and(|key| self.key == Some(key.position()))
                        || (has_requests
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
