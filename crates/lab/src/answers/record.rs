//! The journal entries of one request, and the facts that follow from them.

use std::sync::Arc;

use ringside_language::text;
use ringside_sim::{ClientId, Entry, EntryKind, Outcome};
use ringside_sorted::SortedSet;
use ringside_store::settings::Order;
use ringside_store::version::{Dot, Siblings, Version};
use ringside_store::{Event, Instant, NodeId, Operation, RequestId, Response, Value};

use super::{Status, describe_value};
use crate::format::{capitalised, client_name, client_text, describe_update_command};
use crate::views::frame::{OperationFrame, operation_frame};

/// A request with its journal entries.
#[derive(Debug)]
pub(super) struct RequestRecord {
    pub(super) request: RequestId,
    pub(super) operation: Operation,
    pub(super) key: String,
    pub(super) value: Option<Value>,
    pub(super) invoked: Instant,
    /// The index of the scenario's event that made it, if any.
    pub(super) event_index: Option<usize>,
    /// Whether it writes a starting value.
    pub(super) is_preload: bool,
    /// The order of versions when it began, or `None` if clocks were truncated or keys were registers.
    pub(super) order: Option<Order>,
    pub(super) dot: Option<Dot>,
    pub(super) returned: Option<(Instant, Outcome)>,
    pub(super) entries: Vec<Entry>,
}

impl RequestRecord {
    pub(super) fn add(&mut self, entry: &Entry) {
        match &entry.kind {
            EntryKind::Returned { outcome, .. } => {
                self.returned = Some((entry.at, outcome.clone()));
            }
            EntryKind::Node { event: Event::Coordinating { dot, .. }, .. } => self.dot = *dot,
            _ => {}
        }
        self.entries.push(entry.clone());
    }

    pub(super) const fn status(&self) -> Status {
        match &self.returned {
            None | Some((_, Outcome::Silence)) => Status::Unknown,
            Some((_, outcome)) if outcome.is_ok() => Status::Ok,
            Some(_) => Status::Failed,
        }
    }

    /// Whether the client had its answer, or had given up, by a moment.
    pub(super) fn has_ended_by(&self, moment: Instant) -> bool {
        self.returned.as_ref().is_some_and(|(at, _)| *at <= moment)
    }

    /// The versions that a read has returned.
    pub(super) const fn found(&self) -> Option<&Siblings> {
        match &self.returned {
            Some((_, Outcome::Answered(Response::Found { siblings, .. }))) => Some(siblings),
            _ => None,
        }
    }

    /// The version of a write that was acknowledged.
    pub(super) const fn acknowledged(&self) -> Option<&Arc<Version>> {
        match &self.returned {
            Some((_, Outcome::Answered(Response::Stored { version }))) => Some(version),
            _ => None,
        }
    }

    /// Lists the entries up to the answer, or all of them if there is no answer.
    pub(super) fn entries_until_result(&self) -> &[Entry] {
        let answer =
            self.entries.iter().position(|entry| matches!(entry.kind, EntryKind::Returned { .. }));
        &self.entries[..answer.map_or(self.entries.len(), |index| index + 1)]
    }

    /// Returns the request as it was at its answer.
    pub(super) fn frame(&self) -> OperationFrame {
        let Some(frame) = operation_frame(self.entries_until_result()) else {
            unreachable!("a record begins with its invocation");
        };
        frame
    }

    /// Lists the nodes that had stored the write by its answer.
    pub(super) fn stored_on(&self) -> Vec<NodeId> {
        let stored = |entry: &Entry| match entry.kind {
            EntryKind::Node { node, event: Event::Stored { .. } } => Some(node),
            _ => None,
        };
        let nodes: SortedSet<NodeId> =
            self.entries_until_result().iter().filter_map(stored).collect();
        nodes.into_iter().collect()
    }

    /// Names the client within a sentence.
    pub(super) fn client_name(&self) -> String {
        client_name(ClientId::of(self.request))
    }

    /// Names a write within a sentence: `Ann’s write of v1`.
    pub(super) fn describe(&self) -> String {
        let value = self.value.as_ref().map(|value| describe_value(value.as_str()));
        if let Some(value) =
            value.as_ref().filter(|_| self.operation.is_update() && !self.is_preload)
        {
            let order = describe_update_command(self.operation, value, &client_text(&self.key));
            return text!("the update \u{201c}{order}\u{201d} by {who}", who = self.client_name());
        }
        match (value, ClientId::of(self.request).person().map(|_| self.client_name())) {
            (Some(value), _) if self.is_preload => text!("the starting value {value}"),
            (Some(value), Some(who)) => text!("{who}\u{2019}s write of {value}"),
            (Some(value), None) => text!("the write of {value}"),
            (None, Some(who)) => text!("{who}\u{2019}s delete"),
            (None, None) => text!("the delete").to_owned(),
        }
    }

    /// Names a write at the beginning of a sentence.
    pub(super) fn describe_capitalised(&self) -> String {
        capitalised(&self.describe())
    }
}
