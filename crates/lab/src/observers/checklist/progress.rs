//! The observer that finds out which tasks are done.

use ringside_sorted::{SortedMap, SortedSet};

use ringside_sim::{Cluster, Entry, EntryKind, Outcome};
use ringside_store::{Event, Operation, RequestId, Response};

use super::Task;
use crate::observers::{Anomalies, Anomaly, Observer};
use crate::scenario::Command;

/// The number of the user's operations that are remembered.
const MAX_OPERATIONS: usize = 256;

/// The acts of the user in a run, and the tasks that are done.
#[derive(Clone, Debug, Default)]
pub(crate) struct Progress {
    /// The requests of the user's commands, with their commands.
    own: SortedMap<RequestId, Command>,
    /// Whether the user has healed a fault.
    healed: bool,
    done: SortedSet<Task>,
}

impl Observer for Progress {
    fn begin(_: &Cluster) -> Self {
        Self::default()
    }

    fn on_entry(&mut self, entry: &Entry, anomalies: &Anomalies) {
        let task = match &entry.kind {
            EntryKind::Returned { request, outcome } if self.own.contains_key(request) => {
                if anomalies.for_request(*request).iter().any(Anomaly::is_stale) {
                    self.done.insert(Task::StaleRead);
                }
                self.of_outcome(*request, outcome)
            }
            EntryKind::Node { event, .. } if self.healed && self.is_repair(event) => {
                Some(Task::Repair)
            }
            _ => None,
        };
        self.done.extend(task);
    }
}

impl Progress {
    pub(crate) const fn done(&self) -> &SortedSet<Task> {
        &self.done
    }

    /// Notes a command that the user gave by hand, with its request if it has one. The entries of its execution must
    /// be observed afterwards.
    pub(crate) fn note(&mut self, command: &Command, request: Option<RequestId>) {
        if let Some(request) = request {
            if self.own.len() == MAX_OPERATIONS {
                self.own.pop_first();
            }
            self.own.insert(request, command.clone());
        }
        self.healed |= matches!(
            command,
            Command::Heal | Command::HealLinks(_) | Command::Restart(_) | Command::Resume(_)
        );
    }

    /// Returns the task that an outcome of the user's operation completes.
    fn of_outcome(&self, request: RequestId, outcome: &Outcome) -> Option<Task> {
        let asked = self.own.get(&request)?.request()?;
        if asked.operation != Operation::Get {
            return (asked.operation == Operation::Put && !outcome.is_ok())
                .then_some(Task::FailedPut);
        }
        let Outcome::Answered(Response::Found { siblings, .. }) = outcome else { return None };
        let mut live = siblings.iter().filter(|version| !version.is_tombstone());
        let (Some(first), more) = (live.next(), live.count()) else { return None };
        if more > 0 {
            return Some(Task::Siblings);
        }
        let read = first.value.as_ref()?.as_str();
        let mut own = self.own.values().filter_map(Command::request);
        own.any(|request| request.key == asked.key && request.value == Some(read))
            .then_some(Task::ReadBack)
    }

    /// Whether a node's event brings a replica what it lacked, by a read of the user or of a key that the user has
    /// written.
    fn is_repair(&self, event: &Event) -> bool {
        let is_own = |key: &ringside_store::Key| {
            let mut own = self.own.values().filter_map(Command::request);
            own.any(|request| request.operation == Operation::Put && request.key == key.name())
        };
        match event {
            Event::Repaired { changed: true, .. } => {
                event.request().is_some_and(|request| self.own.contains_key(&request))
            }
            Event::HandedOff { key, hint: true, .. }
            | Event::Exchanged { key, changed: true, .. } => is_own(key),
            _ => false,
        }
    }
}
