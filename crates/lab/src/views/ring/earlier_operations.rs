//! The earlier writes of a key that explain an operation: those that a read missed, and those that a write replaced.

use std::sync::Arc;

use ringside_sim::{ClientId, EntryKind, Outcome};
use ringside_store::settings::Order;
use ringside_store::version::{Dot, Siblings, Version};
use ringside_store::{Event, Instant, Key, RequestId, Response};

use crate::lab::Lab;
use crate::views::frame::OperationFrame;

/// The number of earlier operations on the key that are examined.
const EXAMINED: usize = 12;

/// The facts from earlier operations on a key that explain an operation, as far back as the journal reaches.
#[derive(Default)]
pub(super) struct EarlierOperations {
    /// The last write that was acknowledged before the operation began, and the time of its request.
    pub(super) last_write: Option<(RequestId, Instant)>,
    /// For a read: the versions that were acknowledged before it began, and that its answer neither has nor replaces.
    pub(super) missed: Siblings,
    /// For a read: whether the missed versions are concurrent with the returned versions, and replace none of them.
    pub(super) misses_sibling: bool,
    /// For a read: the returned versions whose writes had failed.
    pub(super) returned_failed_versions: Siblings,
    /// For a read with siblings: the latest acknowledged version that all the siblings replace.
    pub(super) parent: Option<Arc<Version>>,
    /// The versions that the client's previous operation on the key has read.
    pub(super) last_read: Siblings,
    /// For an acknowledged write: its version.
    pub(super) written_version: Option<Arc<Version>>,
}

/// An operation that has ended.
struct EndedOperation<'journal> {
    request: RequestId,
    outcome: &'journal Outcome,
    invoked: Instant,
    /// The name of its version, if it is a write that a coordinator has accepted.
    dot: Option<Dot>,
}

impl EndedOperation<'_> {
    const fn acknowledged(&self) -> Option<&Arc<Version>> {
        match self.outcome {
            Outcome::Answered(Response::Stored { version }) => Some(version),
            _ => None,
        }
    }
}

pub(super) fn earlier_operations(
    lab: &Lab,
    operation: &OperationFrame,
    key: &Key,
) -> EarlierOperations {
    let earlier = ended_before(lab, operation.invoked, key);
    let mut history = EarlierOperations::default();
    let last_write = earlier.iter().find(|ended| ended.acknowledged().is_some());
    history.last_write = last_write.map(|write| (write.request, write.invoked));
    let previous = earlier.iter().find(|ended| ClientId::of(ended.request) == operation.client);
    if let Some(Outcome::Answered(Response::Found { siblings, .. })) =
        previous.map(|ended| ended.outcome)
    {
        history.last_read = siblings.clone();
    }
    match outcome_of(lab, operation) {
        Some(Outcome::Answered(Response::Found { siblings, .. })) => {
            history.explain_read(siblings, &earlier, lab.cluster().settings().versions.order);
        }
        Some(Outcome::Answered(Response::Stored { version })) => {
            history.written_version = Some(version.clone());
        }
        _ => {}
    }
    history
}

fn outcome_of<'lab>(lab: &'lab Lab, operation: &OperationFrame) -> Option<&'lab Outcome> {
    operation.outcome.as_ref()?;
    lab.journal(0..u64::MAX).rev().find_map(|entry| match &entry.kind {
        EntryKind::Returned { request, outcome } if *request == operation.request => Some(outcome),
        _ => None,
    })
}

/// Lists the latest operations on a key that had ended at a moment, the latest request first.
fn ended_before<'lab>(lab: &'lab Lab, moment: Instant, key: &Key) -> Vec<EndedOperation<'lab>> {
    let mut found = Vec::new();
    // The journal is read backwards, so an operation's end comes before its key is known.
    let mut unplaced: Vec<EndedOperation<'_>> = Vec::new();
    for entry in lab.journal(0..u64::MAX).rev().skip_while(|entry| entry.at > moment) {
        match &entry.kind {
            EntryKind::Returned { request, outcome } => {
                unplaced.push(EndedOperation {
                    request: *request,
                    outcome,
                    invoked: entry.at,
                    dot: None,
                });
            }
            EntryKind::Node { event: Event::Coordinating { request, dot, .. }, .. } => {
                if let Some(ended) = unplaced.iter_mut().find(|ended| ended.request == *request) {
                    ended.dot = ended.dot.or(*dot);
                }
            }
            EntryKind::Invoked { request, key: its_key, .. } => {
                let Some(index) = unplaced.iter().position(|ended| ended.request == *request)
                else {
                    continue;
                };
                let ended = EndedOperation { invoked: entry.at, ..unplaced.swap_remove(index) };
                // Many reads in a row must not hide the last write.
                if its_key == key && (found.len() < EXAMINED || ended.acknowledged().is_some()) {
                    let is_last = found.len() >= EXAMINED;
                    found.push(ended);
                    if is_last {
                        break;
                    }
                }
            }
            _ => {}
        }
    }
    found
}

impl EarlierOperations {
    fn explain_read(&mut self, returned: &Siblings, earlier: &[EndedOperation<'_>], order: Order) {
        let mut acknowledged = Siblings::new();
        for version in earlier.iter().filter_map(EndedOperation::acknowledged) {
            acknowledged.merge(&Siblings::of(version.clone()), order);
            let is_parent = returned.iter().all(|sibling| sibling.past.contains(version.dot));
            if returned.len() > 1 && is_parent && self.parent.is_none() {
                self.parent = Some(version.clone());
            }
        }
        self.missed = acknowledged.lacking(returned, order);
        let mut all = returned.clone();
        all.merge(&self.missed, order);
        self.misses_sibling = all.len() == returned.len() + self.missed.len();
        for version in returned.iter() {
            if earlier.iter().any(|write| write.dot == Some(version.dot) && !write.outcome.is_ok())
            {
                self.returned_failed_versions.merge(&Siblings::of(version.clone()), order);
            }
        }
    }
}
