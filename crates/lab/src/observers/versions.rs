//! Records what happens to the versions of each key: their creation, replication and acknowledgement. Memory is
//! bounded, so old events are dropped.

use std::collections::VecDeque;
use std::sync::Arc;

use ringside_sim::{ClientId, Cluster, Entry, EntryKind, Observation, ObservationKind, Outcome};
use ringside_store::version::{Dot, Siblings, Version};
use ringside_store::{
    Event, HashTable, Instant, Key, NodeId, Operation, RequestId, Response, Value,
};

use super::{Anomalies, Observer};

/// The maximum number of events in the shared log, which holds the events of all keys that have no dedicated log.
const MAX_SHARED_EVENTS: usize = 4_000;
/// The maximum number of shared-log events that a checkpoint keeps. A checkpoint is a saved state for rewinding the
/// run.
const MAX_SHARED_EVENTS_AT_CHECKPOINT: usize = 500;
/// The maximum number of dedicated logs. A key gets a dedicated log when the user sends a request for it.
const MAX_DEDICATED_LOGS: usize = 8;
/// The maximum number of events in a dedicated log.
const MAX_EVENTS_PER_DEDICATED_LOG: usize = 256;

/// An event in the history of versions, with its time.
#[derive(Clone, Debug)]
pub(crate) struct TimedEvent {
    /// The key, or `None` if the event affects all keys.
    key: Option<Key>,
    /// The time of the event.
    pub(crate) at: Instant,
    pub(crate) kind: VersionEvent,
}

/// An event in the history of a key's versions.
#[derive(Clone, Debug)]
pub(crate) enum VersionEvent {
    /// A node assigned a dot to a write. A dot is the write's name, such as A2: a node and a counter.
    DotAssigned {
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
    /// A read returned two or more siblings. Other reads are not logged.
    SiblingsRead(Siblings),
    /// A node received a write, but the versions that it holds did not change.
    Unchanged(NodeId, Dot),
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
    complete_since: Option<Instant>,
    events: VecDeque<TimedEvent>,
}

impl EventLog {
    fn push(&mut self, event: TimedEvent, max_events: usize) {
        self.events.push_back(event);
        self.keep_latest(max_events);
    }

    fn keep_latest(&mut self, max_events: usize) {
        while self.events.len() > max_events {
            self.events.pop_front();
            self.complete_since = self.events.front().map(|event| event.at);
        }
    }

    /// Returns a copy with the latest `max_events` events.
    fn clone_latest(&self, max_events: usize) -> Self {
        let first_index = self.events.len().saturating_sub(max_events);
        let events: VecDeque<TimedEvent> = self.events.range(first_index..).cloned().collect();
        let complete_since = events.front().filter(|_| first_index > 0).map(|event| event.at);
        Self { complete_since: complete_since.or(self.complete_since), events }
    }

    /// Lists the events that affect a key, oldest first.
    fn events_of<'log>(&'log self, key: &'log Key) -> impl Iterator<Item = &'log TimedEvent> {
        self.events.iter().filter(move |event| event.key.as_ref().is_none_or(|other| other == key))
    }
}

/// The recent history of the versions of all keys.
///
/// The latest keys that the user has sent requests for each have a *dedicated log*, so that a fast workload cannot
/// push their events out of the history.
#[derive(Clone, Debug, Default)]
pub(crate) struct VersionLogs {
    shared_log: EventLog,
    /// The logs of the keys that the user has sent requests for, the most recently used last.
    dedicated_logs: Vec<(Key, EventLog)>,
    /// The operations that have not ended, each with its key, its kind, and the value that it writes.
    open_operations: HashTable<RequestId, (Key, Operation, Option<Value>)>,
}

impl Observer for VersionLogs {
    fn begin(_: &Cluster) -> Self {
        Self::default()
    }

    fn on_entry(&mut self, entry: &Entry, _: &Anomalies) {
        let at = entry.at;
        match &entry.kind {
            EntryKind::Invoked { request, operation, key, value, .. } => {
                if ClientId::of(*request).is_user() {
                    self.dedicate_log_to(at, key);
                }
                self.open_operations.insert(*request, (key.clone(), *operation, value.clone()));
            }
            EntryKind::Node {
                node,
                event: Event::Coordinating { request, key, dot: Some(dot), .. },
            } => {
                let value = self.open_operations.get(request).and_then(|(.., value)| value.clone());
                let kind =
                    VersionEvent::DotAssigned { node: *node, dot: *dot, request: *request, value };
                self.push_event(at, key, kind);
            }
            EntryKind::Node { node, event: Event::Stored { key, dot, changed: false, .. } } => {
                self.push_event(at, key, VersionEvent::Unchanged(*node, *dot));
            }
            EntryKind::Returned { request, outcome } => {
                let Some((key, operation, _)) = self.open_operations.swap_remove(request) else {
                    return;
                };
                let kind = match outcome {
                    Outcome::Answered(Response::Stored { version }) => {
                        VersionEvent::Acknowledged(Arc::clone(version))
                    }
                    Outcome::Answered(Response::Found { siblings, .. }) if siblings.len() > 1 => {
                        VersionEvent::SiblingsRead(siblings.clone())
                    }
                    _ if operation == Operation::Get => return,
                    _ => VersionEvent::Failed(*request),
                };
                self.push_event(at, &key, kind);
            }
            _ => {}
        }
    }

    fn on_observation(&mut self, observation: &Observation) {
        match &observation.kind {
            // The simulator reports `Copy` when a node's versions of a key have changed.
            ObservationKind::Copy { node, key, siblings } => {
                self.push_event(observation.at, key, VersionEvent::Held(*node, siblings.clone()));
            }
            ObservationKind::Wiped(node) => {
                let at = observation.at;
                let kind = VersionEvent::Wiped(*node);
                for (_, log) in &mut self.dedicated_logs {
                    log.push(
                        TimedEvent { key: None, at, kind: kind.clone() },
                        MAX_EVENTS_PER_DEDICATED_LOG,
                    );
                }
                self.shared_log.push(TimedEvent { key: None, at, kind }, MAX_SHARED_EVENTS);
            }
            _ => {}
        }
    }

    /// Keeps only the latest events of the shared log. The dedicated logs are cloned in full.
    fn clone_for_checkpoint(&self) -> Self {
        let shared_log = self.shared_log.clone_latest(MAX_SHARED_EVENTS_AT_CHECKPOINT);
        Self {
            shared_log,
            dedicated_logs: self.dedicated_logs.clone(),
            open_operations: self.open_operations.clone(),
        }
    }
}

impl VersionLogs {
    /// Lists the wanted versions that any node has held of a key, except those that another of them replaces.
    pub(crate) fn newest_versions<'log>(
        &'log self,
        key: &'log Key,
        is_wanted: &dyn Fn(Dot) -> bool,
    ) -> Vec<&'log Version> {
        let (_, events) = self.history_of(key);
        let mut newest: Vec<&Version> = Vec::new();
        for event in events {
            let VersionEvent::Held(_, held) = &event.kind else { continue };
            for version in held.iter().filter(|version| is_wanted(version.dot)) {
                if !newest
                    .iter()
                    .any(|other| other.dot == version.dot || other.past.contains(version.dot))
                {
                    newest.retain(|other| !version.past.contains(other.dot));
                    newest.push(version);
                }
            }
        }
        newest
    }

    /// Appends an event to the key's dedicated log if it has one, or else to the shared log.
    fn push_event(&mut self, at: Instant, key: &Key, kind: VersionEvent) {
        let event = TimedEvent { key: Some(key.clone()), at, kind };
        match self.dedicated_logs.iter_mut().find(|(log_key, _)| log_key == key) {
            Some((_, log)) => log.push(event, MAX_EVENTS_PER_DEDICATED_LOG),
            None => self.shared_log.push(event, MAX_SHARED_EVENTS),
        }
    }

    /// Gives a key a dedicated log, starting with its events from the shared log. If the key already has a dedicated
    /// log, marks that log as the most recently used.
    fn dedicate_log_to(&mut self, at: Instant, key: &Key) {
        if let Some(index) = self.dedicated_logs.iter().position(|(log_key, _)| log_key == key) {
            self.dedicated_logs[index..].rotate_left(1);
            return;
        }
        if self.dedicated_logs.len() == MAX_DEDICATED_LOGS {
            self.dedicated_logs.remove(0);
            // The evicted key's events are not in the shared log, so the shared log is complete only from now on.
            self.shared_log.complete_since = Some(at);
        }
        let events = self.shared_log.events_of(key).cloned().collect();
        let mut log = EventLog { complete_since: self.shared_log.complete_since, events };
        log.keep_latest(MAX_EVENTS_PER_DEDICATED_LOG);
        self.dedicated_logs.push((key.clone(), log));
    }

    /// Returns the time since which a key's history is complete, and the key's events, oldest first. The time is `None`
    /// if the history is complete from the start of the run.
    pub(crate) fn history_of<'log>(
        &'log self,
        key: &'log Key,
    ) -> (Option<Instant>, Vec<&'log TimedEvent>) {
        match self.dedicated_logs.iter().find(|(log_key, _)| log_key == key) {
            Some((_, log)) => (log.complete_since, log.events.iter().collect()),
            None => (self.shared_log.complete_since, self.shared_log.events_of(key).collect()),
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
            log.push(TimedEvent { key: None, at, kind: VersionEvent::Wiped(NodeId(0)) }, 9);
        }
        let latest = log.clone_latest(3);
        assert_eq!((latest.complete_since, latest.events.len()), (Some(Instant::from_us(3)), 3));
        assert_eq!(
            (log.clone_latest(5).complete_since, log.clone_latest(9).events.len()),
            (None, 5)
        );
        log.keep_latest(4);
        assert_eq!(
            log.clone_latest(4).complete_since,
            Some(Instant::from_us(2)),
            "dropped events stay dropped"
        );
    }
}
