//! What has become of the hints for the user's writes.

use std::collections::{BTreeMap, BTreeSet};

use ringside_language::text;
use ringside_sim::{ClientId, Entry, EntryKind, Intervention};
use ringside_store::{Duration, Event, HintRefusal, Instant, Key, NodeId, RequestId};

use super::ring_reports::MAX_LISTED;
use crate::faults::{ActiveFaults, Transition};
use crate::format::{client_text, configured_duration, first_few};
use crate::lab::Lab;

/// Why a write does not reach a replica as a hint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Obstacle {
    /// The replica had been silent for longer than the hint window.
    AfterWindow,
    /// The node that should keep the hint had no room for it.
    Full,
    /// The hint is older than this hint window.
    Expired(Duration),
    Wiped,
    HolderDown(NodeId),
    TargetDown,
    /// The hint's holder is partitioned from the replica.
    CutOff(NodeId),
    /// Nothing is in its way, but nobody has delivered it.
    Waiting,
}

impl Obstacle {
    /// Says what has become of the hint for `nodes`.
    pub(super) fn describe(self, nodes: &str) -> String {
        match self {
            Self::AfterWindow => text!(
                "No hint was kept for {nodes}, because the outage had already outlasted the hint window."
            ),
            Self::Full => text!("The hint for {nodes} was refused, because its holder was full."),
            Self::Expired(window) => text!(
                "The hint for {nodes} had expired at the end of the hint window, after {time}. Cassandra would keep it for the grace period of tombstones.",
                time = configured_duration(window)
            ),
            Self::Wiped => text!("The hint for {nodes} was lost with its holder’s disk."),
            Self::HolderDown(holder) => {
                text!("The hint for {nodes} was on {holder}, which was down.")
            }
            Self::TargetDown => text!("The hint for {nodes} is kept, because that node is down."),
            Self::CutOff(holder) => {
                text!("The hint for {nodes} was on {holder}, on the other side of the partition.")
            }
            Self::Waiting => text!(
                "The hint for {nodes} was still waiting. In a typed example, the line “deliver hints” sends it."
            ),
        }
    }
}

#[derive(Debug)]
struct Hint {
    key: Key,
    writes: Vec<RequestId>,
    last_kept_at: Instant,
}

#[derive(Debug)]
pub(super) struct HintFates {
    faults: ActiveFaults,
    window: Duration,
    /// For each holder and target, the hints that wait. The last written comes last.
    waiting: BTreeMap<(NodeId, NodeId), Vec<Hint>>,
    /// For each write and target, the journal entry in which its hint was delivered.
    delivered: BTreeMap<(RequestId, NodeId), u64>,
    /// For each write and target, why it has no hint, and since which journal entry.
    missing: BTreeMap<(RequestId, NodeId), (Obstacle, u64)>,
    /// For each request of the user, write and target, what held up the hint when the request began.
    held_up: BTreeMap<(RequestId, RequestId, NodeId), Obstacle>,
    /// The hints that were refused or wiped since the last delivery.
    unreported: BTreeSet<(NodeId, Obstacle, Key)>,
}

impl HintFates {
    pub(super) fn new(lab: &Lab) -> Self {
        Self {
            faults: ActiveFaults::of_cluster(lab.cluster()),
            window: lab.cluster().settings().hints.window,
            waiting: BTreeMap::new(),
            delivered: BTreeMap::new(),
            missing: BTreeMap::new(),
            held_up: BTreeMap::new(),
            unreported: BTreeSet::new(),
        }
    }

    pub(super) fn observe(&mut self, entry: &Entry) {
        Transition::of(entry).into_iter().for_each(|transition| self.faults.apply(transition));
        match &entry.kind {
            EntryKind::Intervention(Intervention::Settings(settings)) => {
                self.window = settings.hints.window;
            }
            EntryKind::Intervention(Intervention::Wipe(node)) => {
                let wiped = self.waiting.extract_if(.., |(holder, _), _| holder == node);
                for ((_, target), hints) in wiped.collect::<Vec<_>>() {
                    let keys = hints.iter().map(|hint| hint.key.clone());
                    self.unreported.extend(keys.map(|key| (target, Obstacle::Wiped, key)));
                    self.lose(hints, target, Obstacle::Wiped, entry.number);
                }
            }
            EntryKind::Invoked { request, key, .. } if ClientId::of(*request).is_user() => {
                let hints = self.obstacles(entry.at).filter(|(_, hint, _)| hint.key == *key);
                let held_up = hints.flat_map(|(target, hint, obstacle)| {
                    hint.writes.iter().map(move |write| ((*request, *write, target), obstacle))
                });
                self.held_up.extend(held_up.collect::<Vec<_>>());
            }
            EntryKind::Node { node, event } => self.observe_event(entry, *node, event),
            _ => {}
        }
    }

    fn observe_event(&mut self, entry: &Entry, node: NodeId, event: &Event) {
        match event {
            Event::HintRefused { request, key, target, why }
                if ClientId::of(*request).is_user() =>
            {
                let is_late = *why == HintRefusal::Window;
                let obstacle = if is_late { Obstacle::AfterWindow } else { Obstacle::Full };
                self.missing.insert((*request, *target), (obstacle, entry.number));
                self.unreported.insert((*target, obstacle, key.clone()));
            }
            Event::HintKept { request, key, target, .. } if ClientId::of(*request).is_user() => {
                let hints = self.waiting.entry((node, *target)).or_default();
                let earlier = hints.extract_if(.., |hint| hint.key == *key);
                let writes = earlier.flat_map(|hint| hint.writes).chain([*request]).collect();
                hints.push(Hint { key: key.clone(), writes, last_kept_at: entry.at });
                self.missing.remove(&(*request, *target));
            }
            Event::HandedOff { key, target, hint: true, .. } => {
                let hints = self.waiting.entry((node, *target)).or_default();
                let delivered = hints.extract_if(.., |hint| hint.key == *key);
                let writes = delivered.flat_map(|hint| hint.writes);
                self.delivered.extend(writes.map(|write| ((write, *target), entry.number)));
            }
            Event::HintsExpired { target, dropped, .. } => {
                let hints = self.waiting.entry((node, *target)).or_default();
                let oldest = hints.drain(..hints.len().min(*dropped as usize)).collect();
                self.lose(oldest, *target, Obstacle::Expired(self.window), entry.number);
            }
            _ => {}
        }
    }

    fn lose(&mut self, hints: Vec<Hint>, target: NodeId, why: Obstacle, entry: u64) {
        let writes = hints.into_iter().flat_map(|hint| hint.writes);
        self.missing.extend(writes.map(|write| ((write, target), (why, entry))));
    }

    /// Lists the waiting hints, each with its target and with what holds it up now.
    fn obstacles(&self, now: Instant) -> impl Iterator<Item = (NodeId, &Hint, Obstacle)> {
        self.waiting.iter().flat_map(move |(&(holder, target), hints)| {
            let fault = if self.faults.stop_of(holder).is_some() {
                Obstacle::HolderDown(holder)
            } else if self.faults.stop_of(target).is_some() && !self.faults.is_removed(target) {
                Obstacle::TargetDown
            } else if self.faults.cuts().any(|link| link == (holder, target)) {
                Obstacle::CutOff(holder)
            } else {
                Obstacle::Waiting
            };
            hints.iter().map(move |hint| {
                let has_expired = now.since(hint.last_kept_at) > self.window;
                (target, hint, if has_expired { Obstacle::Expired(self.window) } else { fault })
            })
        })
    }

    /// Describes the hints that a delivery at `now` does not bring to their replicas.
    pub(super) fn describe_undelivered(&mut self, now: Instant) -> Vec<String> {
        let mut undelivered = std::mem::take(&mut self.unreported);
        let held_up = self.obstacles(now).filter(|(.., obstacle)| *obstacle != Obstacle::Waiting);
        undelivered
            .extend(held_up.map(|(target, hint, obstacle)| (target, obstacle, hint.key.clone())));
        let undelivered = Vec::from_iter(undelivered);
        let mut sentences = Vec::new();
        for alike in undelivered.chunk_by(|one, other| (one.0, one.1) == (other.0, other.1)) {
            let (target, obstacle, _) = alike[0];
            let keys: Vec<String> = alike.iter().map(|(.., key)| client_text(key.name())).collect();
            sentences.push(obstacle.describe(&text!("{target} (key {key})", key = keys[0])));
            if keys.len() > 1 {
                let others = first_few(&keys[1..], MAX_LISTED);
                sentences.push(text!("The same holds for {others}."));
            }
        }
        sentences
    }

    /// Returns why a write had not reached `target` as a hint when a read began at the journal entry `read_start`. It
    /// is reliable only without a workload, whose hints expire too.
    pub(super) fn obstacle(
        &self,
        read: RequestId,
        read_start: u64,
        write: RequestId,
        target: NodeId,
    ) -> Option<Obstacle> {
        let missing = self.missing.get(&(write, target)).filter(|(_, entry)| *entry < read_start);
        self.held_up.get(&(read, write, target)).or(missing.map(|(obstacle, _)| obstacle)).copied()
    }

    /// Returns the journal entry in which a write's hint was delivered to `target`.
    pub(super) fn delivery(&self, write: RequestId, target: NodeId) -> Option<u64> {
        self.delivered.get(&(write, target)).copied()
    }
}
