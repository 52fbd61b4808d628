//! The history of the versions of keys, in bounded memory.

use std::collections::VecDeque;
use std::sync::Arc;

use ringside_sim::{ClientId, Cluster, Entry, EntryKind, Observation, ObservationKind, Outcome};
use ringside_store::version::{Dot, Siblings, Version};
use ringside_store::{
    Event, HashTable, Instant, Key, NodeId, Operation, RequestId, Response, Value,
};

use super::{Anomalies, Observer};

/// The maximum number of events in the log that all keys share.
const MAX_SHARED_EVENTS: usize = 4_000;
/// The maximum number of events of the shared log that a checkpoint keeps.
const MAX_SHARED_EVENTS_AT_CHECKPOINT: usize = 500;
/// The maximum number of keys that have their own log because the user sent requests for them.
const MAX_USER_KEYS: usize = 8;
/// The maximum number of events in one key's own log.
const MAX_EVENTS_PER_USER_KEY: usize = 256;

/// An event in the history of versions, with its time.
#[derive(Clone, Debug)]
pub(crate) struct TimedEvent {
    /// The key, or `None` if the event affects all keys.
    key: Option<Key>,
    /// The time of the event.
    pub(crate) at: Instant,
    pub(crate) what: VersionEvent,
}

/// An event in the history of a key's versions.
#[derive(Clone, Debug)]
pub(crate) enum VersionEvent {
    /// A node assigned a dot to a write.
    Named {
        /// The coordinator of the write.
        node: NodeId,
        /// The dot that identifies the new version.
        dot: Dot,
        /// The request of the write.
        request: RequestId,
        /// The written value, or `None` for a delete.
        value: Option<Value>,
    },
    /// A node now holds these siblings.
    Held(NodeId, Siblings),
    /// A read returned siblings.
    Found(Siblings),
    /// A node received a write, but the versions that it holds did not change.
    Unmoved(NodeId, Dot),
    /// A node lost its disk.
    Wiped(NodeId),
    /// A write was acknowledged to its client.
    Acknowledged(Arc<Version>),
    /// A write ended without an acknowledgement.
    Failed(RequestId),
}

/// A log of bounded length, which drops its oldest events.
#[derive(Clone, Debug, Default)]
struct EventLog {
    /// The time from which the log is complete, or `None` if it is complete from the start of the run.
    since: Option<Instant>,
    happened: VecDeque<TimedEvent>,
}

impl EventLog {
    fn push(&mut self, happened: TimedEvent, max_events: usize) {
        self.happened.push_back(happened);
        self.shorten(max_events);
    }

    fn shorten(&mut self, max_events: usize) {
        while self.happened.len() > max_events {
            self.happened.pop_front();
            self.since = self.happened.front().map(|event| event.at);
        }
    }

    /// Returns a copy with the latest `max_events` events.
    fn latest(&self, max_events: usize) -> Self {
        let first = self.happened.len().saturating_sub(max_events);
        let happened: VecDeque<TimedEvent> = self.happened.range(first..).cloned().collect();
        let oldest = happened.front().filter(|_| first > 0).map(|event| event.at);
        Self { since: oldest.or(self.since), happened }
    }

    /// Lists the events that affect a key, oldest first.
    fn of<'log>(&'log self, key: &'log Key) -> impl Iterator<Item = &'log TimedEvent> {
        self.happened
            .iter()
            .filter(move |event| event.key.as_ref().is_none_or(|other| other == key))
    }
}

/// The recent history of the versions of all keys.
///
/// Each key that the user has sent requests for has its own log, so that a fast workload does not push its events out.
#[derive(Clone, Debug, Default)]
pub(crate) struct Lineages {
    all: EventLog,
    /// The logs of the keys that the user has sent requests for, the most recently used last.
    own: Vec<(Key, EventLog)>,
    /// The operations that have not ended, with the values that they write.
    open: HashTable<RequestId, (Key, Operation, Option<Value>)>,
}

impl Observer for Lineages {
    fn begin(_: &Cluster) -> Self {
        Self::default()
    }

    fn observe(&mut self, entry: &Entry, _: &Anomalies) {
        let at = entry.at;
        match &entry.kind {
            EntryKind::Invoked { request, operation, key, value, .. } => {
                if ClientId::of(*request).is_user() {
                    self.adopt(at, key);
                }
                self.open.insert(*request, (key.clone(), *operation, value.clone()));
            }
            EntryKind::Node {
                node,
                event: Event::Coordinating { request, key, dot: Some(dot), .. },
            } => {
                let value = self.open.get(request).and_then(|(.., value)| value.clone());
                let what = VersionEvent::Named { node: *node, dot: *dot, request: *request, value };
                self.note(at, key, what);
            }
            EntryKind::Node { node, event: Event::Stored { key, dot, changed: false, .. } } => {
                self.note(at, key, VersionEvent::Unmoved(*node, *dot));
            }
            EntryKind::Returned { request, outcome } => {
                let Some((key, operation, _)) = self.open.swap_remove(request) else { return };
                let what = match outcome {
                    Outcome::Answered(Response::Stored { version }) => {
                        VersionEvent::Acknowledged(Arc::clone(version))
                    }
                    Outcome::Answered(Response::Found { siblings, .. }) if siblings.len() > 1 => {
                        VersionEvent::Found(siblings.clone())
                    }
                    _ if operation == Operation::Get => return,
                    _ => VersionEvent::Failed(*request),
                };
                self.note(at, &key, what);
            }
            _ => {}
        }
    }

    fn record(&mut self, observation: &Observation) {
        match &observation.kind {
            ObservationKind::Copy { node, key, siblings } => {
                self.note(observation.at, key, VersionEvent::Held(*node, siblings.clone()));
            }
            ObservationKind::Wiped(node) => {
                let (at, what) = (observation.at, VersionEvent::Wiped(*node));
                for (_, log) in &mut self.own {
                    log.push(
                        TimedEvent { key: None, at, what: what.clone() },
                        MAX_EVENTS_PER_USER_KEY,
                    );
                }
                self.all.push(TimedEvent { key: None, at, what }, MAX_SHARED_EVENTS);
            }
            _ => {}
        }
    }

    /// Drops the older events of the shared log. The logs of the user's keys stay complete.
    fn thinned(&self) -> Self {
        let all = self.all.latest(MAX_SHARED_EVENTS_AT_CHECKPOINT);
        Self { all, own: self.own.clone(), open: self.open.clone() }
    }
}

impl Lineages {
    fn note(&mut self, at: Instant, key: &Key, what: VersionEvent) {
        let happened = TimedEvent { key: Some(key.clone()), at, what };
        match self.own.iter_mut().find(|(own, _)| own == key) {
            Some((_, log)) => log.push(happened, MAX_EVENTS_PER_USER_KEY),
            None => self.all.push(happened, MAX_SHARED_EVENTS),
        }
    }

    /// Gives a key its own log, starting with its events from the shared log. If the key already has a log, marks that
    /// log as the most recently used.
    fn adopt(&mut self, at: Instant, key: &Key) {
        if let Some(index) = self.own.iter().position(|(own, _)| own == key) {
            self.own[index..].rotate_left(1);
            return;
        }
        if self.own.len() == MAX_USER_KEYS {
            self.own.remove(0);
            // The evicted key's events are not in the shared log, so the shared log is complete only from now on.
            self.all.since = Some(at);
        }
        let happened = self.all.of(key).cloned().collect();
        let mut log = EventLog { since: self.all.since, happened };
        log.shorten(MAX_EVENTS_PER_USER_KEY);
        self.own.push((key.clone(), log));
    }

    /// Returns the time since which a key's history is complete, and the key's events, oldest first. The time is `None`
    /// if the history is complete from the start of the run.
    pub(crate) fn of<'log>(&'log self, key: &'log Key) -> (Option<Instant>, Vec<&'log TimedEvent>) {
        match self.own.iter().find(|(own, _)| own == key) {
            Some((_, log)) => (log.since, log.happened.iter().collect()),
            None => (self.all.since, self.all.of(key).collect()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shortened_log_knows_the_time_from_which_it_is_complete() {
        let mut log = EventLog::default();
        for us in 1..=5 {
            let at = Instant::from_us(us);
            log.push(TimedEvent { key: None, at, what: VersionEvent::Wiped(NodeId(0)) }, 9);
        }
        let latest = log.latest(3);
        assert_eq!((latest.since, latest.happened.len()), (Some(Instant::from_us(3)), 3));
        assert_eq!((log.latest(5).since, log.latest(9).happened.len()), (None, 5));
        log.shorten(4);
        assert_eq!(log.latest(4).since, Some(Instant::from_us(2)), "dropped events stay dropped");
    }
}
