//! The pace of the Merkle trees: the user's request in slow motion, and an exchange at one level a second.

use ringside_store::{NodeId, RequestId};

use super::pace_for_messages;
use super::watcher::next_event;
use super::{Attention, REAL_TIME_US_PER_MS, Stretch, pace};
use crate::lab::Lab;
use crate::views::ring::can_arrive;

/// The real time that a message of the followed exchange takes, in milliseconds.
const LEVEL_MS: f64 = 1_000.0;
/// The real time for which the result of an exchange is shown, in milliseconds.
const RESULT_MS: f64 = 5_000.0;
/// The speed meanwhile, in virtual microseconds per real millisecond. It is low, so that the next exchange is not missed.
const RESULT_SPEED: f64 = 2.0;

/// Shows the exchanges between two nodes in slow motion, and the rest of a run in real time.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct ExchangeWatcher {
    followed: Option<RequestId>,
    /// Whether an exchange has been followed. Later exchanges are followed only if they have something to find.
    has_followed: bool,
    /// The real time since the last message of the followed exchange arrived, in milliseconds.
    since_ms: f64,
}

impl ExchangeWatcher {
    /// Creates a watcher that follows an exchange.
    pub const fn following(exchange: RequestId) -> Self {
        Self { followed: Some(exchange), has_followed: true, since_ms: 0.0 }
    }

    /// The exchange that is followed, until its result has been shown.
    pub const fn followed(&self) -> Option<RequestId> {
        self.followed
    }

    /// Adds real time that has passed, in milliseconds at the default pace.
    pub fn add_elapsed(&mut self, real_ms: f64) {
        self.since_ms += real_ms;
    }

    fn next_exchange(&self, lab: &Lab, key: &str, pair: [NodeId; 2]) -> Option<RequestId> {
        let mut running = lab.observers.exchanges.running();
        let record = running.find(|record| {
            pair.iter().all(|node| record.header.ends.contains(node))
                && lab.is_under_way(record.id())
        })?;
        let range = lab.cluster().ring().arc_of(lab.key(key).position())?;
        let root = |node| Some(lab.cluster().node(node)?.node?.tree(range)?.root());
        let can_repair = root(pair[0]) != root(pair[1]) && can_arrive(lab, pair[0], pair[1]);
        (can_repair || !self.has_followed).then(|| record.id())
    }

    /// Returns the next stretch of the run. Call [`ExchangeWatcher::add_elapsed`] with the real time that the stretch took,
    /// and then ask again.
    pub fn stretch(
        &mut self,
        lab: &Lab,
        key: &str,
        pair: Option<[NodeId; 2]>,
        request: Option<RequestId>,
    ) -> Stretch {
        let until = next_event(lab);
        if let Some(request) =
            request.filter(|request| self.followed.is_none() && lab.is_under_way(*request))
        {
            return pace(lab, Attention::Operation(request)).ending_by(until);
        }
        if self.followed.is_none() || self.since_ms >= RESULT_MS {
            self.followed = pair.and_then(|pair| self.next_exchange(lab, key, pair));
            self.has_followed |= self.followed.is_some();
            self.since_ms = 0.0;
        }
        let Some(exchange) = self.followed else {
            return Stretch { until, us_per_ms: REAL_TIME_US_PER_MS, is_skipping: false };
        };
        let own =
            lab.in_flight().filter(|flight| flight.request == exchange && flight.held.is_none());
        match pace_for_messages(lab, own, |_| LEVEL_MS) {
            Some(stretch) => {
                self.since_ms = 0.0;
                stretch
            }
            None => Stretch { until, us_per_ms: RESULT_SPEED, is_skipping: false },
        }
    }
}
