//! All that happens to one key in a stretch of a run: its requests, and what each node holds.
//!
//! It is read off a copy of the run that advances one event at a time, so the run itself pays nothing for it.

use ringside_sim::{Endpoint, Entry, EntryKind, MessageKind, NodeView};
use ringside_sorted::{SortedMap, SortedSet};
use ringside_staleness::oracle::KeyStatus;
use ringside_store::settings::Order;
use ringside_store::version::{Siblings, Version};
use ringside_store::{Duration, Event, Instant, Key, NodeId, RequestId};

use super::one_write::Route;
use crate::lab::Lab;
use crate::observers::metrics::{RingsideStore, Write};
use crate::observers::{Anomaly, OperationRecord, VersionRule};

/// What a node has of the key.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Holding {
    /// The versions on its disk. For a node that is no replica, they include those in its hints.
    pub(super) versions: Siblings,
    pub(super) is_replica: bool,
}

#[derive(Clone, Debug)]
pub(super) struct HoldingChange {
    pub(super) at: Instant,
    pub(super) holding: Holding,
    pub(super) route: Option<Route>,
}

#[derive(Clone, Debug)]
pub(super) struct KeyRequest {
    pub(super) record: OperationRecord,
    pub(super) does_last_write_win: bool,
    /// The time at which each node last read its disk for it.
    disk_reads: SortedMap<NodeId, Instant>,
    /// The same for the answers that counted.
    pub(super) answers: SortedMap<NodeId, Instant>,
    has_quorum: bool,
    /// The age of a stale read.
    pub(super) age: Option<Duration>,
    /// The time at which an acknowledged write converged or was lost.
    pub(super) closed: Option<Instant>,
    pub(super) is_lost: bool,
}

impl KeyRequest {
    /// Returns the write as the oracle knows it.
    pub(super) const fn as_write(&self, version: &Version) -> Write {
        Write::new(version, self.does_last_write_win)
    }

    pub(super) fn ended(&self) -> Option<Instant> {
        self.record.returned.as_ref().map(|(time, _)| time.at)
    }

    fn observe(&mut self, lab: &Lab, entry: &Entry) {
        self.record.observe(entry);
        match &entry.kind {
            EntryKind::Sent { message, .. }
                if matches!(message.kind, MessageKind::ReadAnswer | MessageKind::DigestAnswer)
                    && let Endpoint::Node(node) = message.from =>
            {
                self.disk_reads.insert(node, entry.at);
            }
            EntryKind::Node {
                event:
                    Event::Answered { from, counts: true, .. }
                    | Event::DigestAnswered { from, counts: true, .. },
                ..
            } if !self.has_quorum => {
                self.answers.insert(*from, self.disk_reads.get(from).copied().unwrap_or(entry.at));
            }
            EntryKind::Node { event: Event::QuorumMet { .. }, .. } => self.has_quorum = true,
            EntryKind::Returned { request, .. } => {
                self.does_last_write_win = does_last_write_win(lab);
                self.age = lab.anomalies(*request).iter().find_map(Anomaly::age);
            }
            _ => {}
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct KeyHistory {
    pub(crate) key: Key,
    /// The requests, in the order of their beginnings.
    pub(super) requests: Vec<KeyRequest>,
    pub(super) nodes: SortedMap<NodeId, Vec<HoldingChange>>,
    /// The index of each request that has not ended.
    open: SortedMap<RequestId, usize>,
    /// The acknowledged writes whose window is open, each with its index.
    unconverged: Vec<(Write, usize)>,
    /// The handoffs that carry a moved key, and no hint.
    moves: SortedSet<RequestId>,
}

impl KeyHistory {
    pub(crate) fn begin(lab: &Lab, key: Key) -> Self {
        let mut history = Self {
            key,
            requests: Vec::new(),
            nodes: SortedMap::new(),
            open: SortedMap::new(),
            unconverged: Vec::new(),
            moves: SortedSet::new(),
        };
        history.look(lab, lab.now(), None);
        history
    }

    /// Reads the entries of one event, after which the run is in the state `lab`.
    pub(crate) fn observe(&mut self, lab: &Lab, entries: &[Entry]) {
        let mut route = None;
        let mut changed_at = None;
        for entry in entries {
            let concerns_key = match &entry.kind {
                EntryKind::Intervention(_) => true,
                EntryKind::Node { event, .. } => {
                    let is_of_key = event.key() == Some(&self.key)
                        || matches!(
                            event,
                            Event::Streamed { .. }
                                | Event::MemberChanged { .. }
                                | Event::HintsExpired { .. }
                        );
                    route = route.or(is_of_key.then(|| self.route_of(event)).flatten());
                    is_of_key
                }
                _ => false,
            };
            if self.follow_request(lab, entry) || concerns_key {
                changed_at = Some(entry.at);
            }
        }
        if let Some(at) = changed_at {
            self.look(lab, at, route);
        }
    }

    /// Returns whether the entry is about a request for the key.
    fn follow_request(&mut self, lab: &Lab, entry: &Entry) -> bool {
        let begun = OperationRecord::begin(entry, VersionRule::of(lab.cluster().settings()));
        if let Some(record) = begun.filter(|record| record.key == self.key) {
            self.open.insert(record.request, self.requests.len());
            self.requests.push(KeyRequest {
                record,
                does_last_write_win: does_last_write_win(lab),
                disk_reads: SortedMap::new(),
                answers: SortedMap::new(),
                has_quorum: false,
                age: None,
                closed: None,
                is_lost: false,
            });
        }
        let Some(&index) = entry.kind.task().and_then(|request| self.open.get(&request)) else {
            return false;
        };
        let request = &mut self.requests[index];
        request.observe(lab, entry);
        if request.ended().is_some() {
            self.open.remove(&request.record.request);
            self.unconverged.extend(
                request
                    .record
                    .acknowledged_version()
                    .map(|version| (request.as_write(version), index)),
            );
        }
        true
    }

    fn route_of(&mut self, event: &Event) -> Option<Route> {
        match event {
            Event::Stored { request, .. } => Some(Route::Write(*request)),
            Event::Repaired { .. } => Some(Route::ReadRepair),
            Event::Exchanged { .. } => Some(Route::AntiEntropy),
            Event::AcceptedHandoff { cause, .. } if !self.moves.contains(cause) => {
                Some(Route::Hint)
            }
            Event::AcceptedHandoff { .. } | Event::Streamed { .. } => Some(Route::Streaming),
            Event::HandingOff { cause, hint: false, .. } => {
                self.moves.insert(*cause);
                None
            }
            _ => None,
        }
    }

    /// Records what has changed on the disks, and asks the oracle which windows have closed.
    pub(crate) fn look(&mut self, lab: &Lab, at: Instant, route: Option<Route>) {
        for (node, holding) in self.changed_holdings(lab) {
            self.nodes.entry(node).or_default().push(HoldingChange { at, holding, route });
        }
        let Some(status) = status_of(lab, &self.key).filter(|_| !self.unconverged.is_empty())
        else {
            return;
        };
        let open: SortedSet<Write> = status.unconverged().collect();
        for (_, index) in self.unconverged.extract_if(.., |(write, _)| !open.contains(write)) {
            let write = &mut self.requests[index];
            write.closed = Some(at);
            write.is_lost = lost_at(lab, write.record.request).is_some();
        }
    }

    fn changed_holdings(&self, lab: &Lab) -> Vec<(NodeId, Holding)> {
        let replicas = lab.cluster().preference_list(&self.key);
        let change = |view: NodeView<'_>| {
            let is_replica = replicas.contains(&view.id);
            let mut versions = view.disk.get(&self.key).cloned().unwrap_or_default();
            for (_, hinted, _) in view.disk.hints().of_key(&self.key).filter(|_| !is_replica) {
                versions.merge(hinted, lab.cluster().settings().order());
            }
            let holding = Holding { versions, is_replica };
            let last = self.nodes.get(&view.id).and_then(|changes| changes.last());
            (*last.map_or(&Holding::default(), |last| &last.holding) != holding)
                .then_some((view.id, holding))
        };
        lab.cluster().nodes().filter_map(change).collect()
    }

    /// Whether nothing has happened to the key between two states of the run, of which `lab` was observed last.
    pub(crate) fn can_skip(&self, lab: &Lab, later: &Lab) -> bool {
        let counts = |lab| {
            status_of(lab, &self.key).map(|status| (status.asked(), status.unconverged().count()))
        };
        self.open.is_empty()
            && counts(lab) == counts(later)
            && lab.commands().len() == later.commands().len()
            && self.changed_holdings(later).is_empty()
    }

    pub(crate) const fn request_count(&self) -> usize {
        self.requests.len()
    }
}

fn does_last_write_win(lab: &Lab) -> bool {
    let settings = lab.cluster().settings();
    settings.versions.order == Order::LastWriteWins && !settings.quorum.register
}

pub(super) fn lost_at(lab: &Lab, write: RequestId) -> Option<Instant> {
    lab.anomalies(write).iter().find_map(|anomaly| match anomaly {
        Anomaly::Lost { at } => Some(*at),
        _ => None,
    })
}

pub(crate) fn status_of<'run>(lab: &'run Lab, key: &Key) -> Option<KeyStatus<'run, RingsideStore>> {
    lab.checker.metrics.monitor.oracle().key_status(key)
}
