//! Finds the operations that explain a given operation.

use ringside_sim::{ClientId, EntryKind};
use ringside_sorted::SortedMap;
use ringside_store::{Event, Instant, Operation, RequestId};

use crate::lab::Lab;
use crate::observers::Anomaly;
use crate::views::frame::OperationFrame;

/// The maximum number of operations that are shown together.
const MAX_OPERATIONS: usize = 3;

/// An operation on the key.
struct OnKey {
    request: RequestId,
    is_read: bool,
    invoked: Instant,
    /// The time of its latest journal entry, or of the arrival of its latest message.
    busy_until: Instant,
    /// The time at which it succeeded, if it has.
    succeeded: Option<Instant>,
    /// The name of its version, if it is a write that a coordinator has accepted.
    dot: Option<String>,
}

/// Lists an operation and at most two others on its key: those that explain its anomaly, and among the user's
/// operations those that overlap with it.
pub fn related_operations(lab: &Lab, operation: &OperationFrame) -> Vec<RequestId> {
    let on_key = operations_on(lab, &operation.key);
    let latest_first = || on_key.iter().rev().filter(|other| other.request != operation.request);
    let last_before = |accepts: &dyn Fn(&OnKey) -> bool| {
        let earlier = latest_first().filter(|other| {
            other.succeeded.is_some_and(|at| at <= operation.invoked) && accepts(other)
        });
        earlier.max_by_key(|other| other.succeeded).map(|other| other.request)
    };
    let is_own = |other: &OnKey| ClientId::of(other.request) == operation.client;
    let is_returned = |other: &OnKey| {
        let mut versions = operation.outcome.iter().flat_map(|outcome| &outcome.versions);
        versions.any(|version| Some(&version.dot) == other.dot.as_ref())
    };

    let mut related = vec![operation.request];
    for anomaly in &operation.anomalies {
        match anomaly {
            Anomaly::Stale { .. } => related.extend(last_before(&|other| !other.is_read)),
            Anomaly::MissedOwnWrite => {
                related.extend(last_before(&|other| !other.is_read && is_own(other)));
            }
            Anomaly::BackwardRead => {
                related.extend(last_before(&|other| other.is_read && is_own(other)));
            }
            Anomaly::Overwritten { by } => related.push(*by),
            Anomaly::Conflict { .. } => {
                let writes = latest_first().filter(|other| is_returned(other));
                related.extend(writes.map(|write| write.request));
            }
            Anomaly::Lost { .. } | Anomaly::NotLinearizable => {}
        }
    }
    if operation.client.is_user() {
        let ended = operation.outcome.as_ref().map_or(lab.now(), |outcome| outcome.at);
        let overlapping = latest_first()
            .filter(|other| other.invoked <= ended && other.busy_until > operation.invoked);
        let users = overlapping.filter(|other| ClientId::of(other.request).is_user());
        related.extend(users.map(|other| other.request));
    }

    let mut distinct = Vec::new();
    for request in related {
        if distinct.len() < MAX_OPERATIONS && !distinct.contains(&request) {
            distinct.push(request);
        }
    }
    distinct
}

/// Lists the operations on a key that the journal has, oldest first.
fn operations_on(lab: &Lab, wanted: &str) -> Vec<OnKey> {
    let mut found: Vec<OnKey> = Vec::new();
    let mut indices: SortedMap<RequestId, usize> = SortedMap::new();
    for entry in lab.journal(0..u64::MAX) {
        if let EntryKind::Invoked { request, operation, key, .. } = &entry.kind
            && key.name() == wanted
        {
            indices.insert(*request, found.len());
            found.push(OnKey {
                request: *request,
                is_read: *operation == Operation::Get,
                invoked: entry.at,
                busy_until: entry.at,
                succeeded: None,
                dot: None,
            });
        }
        let Some(&index) = entry.kind.request().and_then(|request| indices.get(&request)) else {
            continue;
        };
        let operation = &mut found[index];
        operation.busy_until = operation.busy_until.max(entry.at);
        match &entry.kind {
            EntryKind::Sent { arrives, .. } => {
                operation.busy_until = operation.busy_until.max(*arrives);
            }
            EntryKind::Returned { outcome, .. } if outcome.is_ok() => {
                operation.succeeded = Some(entry.at);
            }
            EntryKind::Node { event: Event::Coordinating { dot: Some(dot), .. }, .. } => {
                operation.dot = Some(dot.to_string());
            }
            _ => {}
        }
    }
    found
}
