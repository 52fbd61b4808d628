//! The requests of a run, as the journal of a replay tells them.

use std::collections::BTreeMap;

use ringside_lab::{
    Anomaly, Endpoint, Entry, EntryKind, Event, Instant, Lab, MessageKind, NodeId, Operation,
    Outcome, RequestId,
};

/// A request as the journal tells it.
#[derive(Debug)]
pub(super) struct Request {
    pub(super) key: String,
    pub(super) operation: Operation,
    /// The number of the journal entry with which it began.
    first_entry: u64,
    /// Whether it has begun after the last change.
    pub(super) is_of_phase: bool,
    pub(super) coordinator: Option<NodeId>,
    pub(super) end: Option<(Instant, Outcome)>,
    pub(super) is_stale: bool,
}

impl Request {
    pub(super) fn has_failed(&self) -> bool {
        self.end.as_ref().is_some_and(|(_, outcome)| !outcome.is_ok())
    }
}

/// A replay that follows a run from check to check. It returns to time zero only if the run has taken another course.
#[derive(Default)]
pub(crate) struct Replay {
    lab: Option<Lab>,
    requests: BTreeMap<RequestId, Request>,
    /// The number of the first entry that changed the cluster, for each instant that has one.
    changes: BTreeMap<Instant, u64>,
}

impl Replay {
    /// Replays the run up to its present moment, and returns all its requests.
    pub(super) fn requests(&mut self, lab: &Lab) -> &BTreeMap<RequestId, Request> {
        let mut replay = if let Some(replay) = self.lab.take_if(|replay| leads_to(replay, lab)) {
            replay.with_commands_of(lab)
        } else {
            *self = Self::default();
            lab.at_start()
        };
        replay.advance_with(lab.now(), u64::MAX, &mut |entry| {
            if entry.number < lab.entries_written() {
                self.read(entry);
            }
        });
        let phase_from = lab.phases().last().expect("a run has a phase").from;
        let phase_entry =
            if phase_from == Instant::ZERO { Some(&0) } else { self.changes.get(&phase_from) };
        for (id, request) in &mut self.requests {
            request.is_of_phase = phase_entry.is_some_and(|entry| request.first_entry >= *entry);
            // A run that was rewound to a checkpoint has forgotten all but its latest anomalies.
            request.is_stale =
                replay.anomalies(*id).iter().any(|found| Anomaly::age(found).is_some());
        }
        // If the run stands between two events of one instant, the replay has passed entries without reading them.
        if replay.entries_written() == lab.entries_written() {
            assert_eq!(replay.digest(), lab.digest(), "the replay is another run");
            self.lab = Some(replay);
        }
        &self.requests
    }

    fn read(&mut self, entry: &Entry) {
        match &entry.kind {
            EntryKind::Node {
                node,
                event: Event::Coordinating { request, .. } | Event::Overloaded { request, .. },
            } => self.set_coordinator(*request, *node),
            EntryKind::Intervention(_) => _ = self.changes.entry(entry.at).or_insert(entry.number),
            EntryKind::Queued { message, .. } | EntryKind::Lost { message, .. } => {
                if let (MessageKind::Request, Endpoint::Node(node)) = (message.kind, message.to) {
                    self.set_coordinator(message.request, node);
                }
            }
            EntryKind::Invoked { request, operation, key, .. } => {
                let new = Request {
                    key: key.name().to_owned(),
                    operation: *operation,
                    first_entry: entry.number,
                    is_of_phase: false,
                    coordinator: None,
                    end: None,
                    is_stale: false,
                };
                self.requests.insert(*request, new);
            }
            EntryKind::Returned { request, outcome } => {
                self.requests.get_mut(request).expect("it has begun").end =
                    Some((entry.at, outcome.clone()));
            }
            _ => {}
        }
    }

    fn set_coordinator(&mut self, request: RequestId, node: NodeId) {
        if let Some(open) = self.requests.get_mut(&request).filter(|open| open.end.is_none()) {
            open.coordinator = Some(node);
        }
    }
}

/// Whether `earlier` is a past or the present state of `lab`.
fn leads_to(earlier: &Lab, lab: &Lab) -> bool {
    let Some(later_commands) = lab.commands().strip_prefix(earlier.commands()) else {
        return false;
    };
    earlier.scenario() == lab.scenario()
        && earlier.now() <= lab.now()
        && earlier.entries_written() <= lab.entries_written()
        && later_commands.iter().all(|(at, _)| *at >= earlier.now())
}
