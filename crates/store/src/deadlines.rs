//! Deadlines of requests in progress.

use std::collections::VecDeque;

use crate::{Instant, RequestId};

/// Deadlines by time. A request that ended keeps its entry until that would come first: most
/// requests end long before their deadline, and removing an entry from the middle costs more.
#[derive(Clone, Debug, Default)]
pub(crate) struct Deadlines {
    /// The deadlines in ascending order.
    queue: VecDeque<(Instant, RequestId)>,
}

impl Deadlines {
    /// Adds a deadline.
    pub(crate) fn push(&mut self, at: Instant, request: RequestId) {
        // Nearly always it is the last one, because most requests have the same timeout.
        let deadline = (at, request);
        let later = self.queue.iter().rev().take_while(|queued| **queued > deadline).count();
        self.queue.insert(self.queue.len() - later, deadline);
    }

    /// Returns the earliest deadline.
    pub(crate) fn next(&self) -> Option<Instant> {
        self.queue.front().map(|(at, _)| *at)
    }

    /// Returns the deadline of a request, also after it has ended, or `None` if it is no longer kept.
    pub(crate) fn of(&self, request: RequestId) -> Option<Instant> {
        self.queue.iter().find(|(_, queued)| *queued == request).map(|(at, _)| *at)
    }

    /// Removes and returns the earliest request whose deadline is not after `now`.
    pub(crate) fn pop_due(&mut self, now: Instant) -> Option<RequestId> {
        self.queue.pop_front_if(|(at, _)| *at <= now).map(|(_, request)| request)
    }

    /// Drops entries from the front until one is still wanted.
    pub(crate) fn drop_front_until(&mut self, wanted: impl Fn(RequestId) -> bool) {
        while self.queue.pop_front_if(|(_, request)| !wanted(*request)).is_some() {}
    }
}
