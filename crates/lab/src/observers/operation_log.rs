//! A short record of each recent operation, from which a key's history can be read without searching the journal.

use std::sync::Arc;

use ringside_sim::{ClientId, Cluster, Entry, EntryKind, Intervention, Outcome};
use ringside_sorted::SortedSet;
use ringside_store::settings::Order;
use ringside_store::version::{Dot, Siblings, Version};
use ringside_store::{
    Event, Instant, Key, NodeId, Operation, PreferenceList, RequestId, Response, Settings, Value,
};

use super::operations::MAX_OPERATIONS;
use super::{Anomalies, Observer};

/// The number of operations that are always kept. That is about as many as the journal holds with three replicas.
const MIN_RECORDS: usize = 1_500;
/// The number of operations that a checkpoint keeps, to match its shorter journal.
const CHECKPOINT_RECORDS: usize = 150;

/// The number and the time of a journal entry. Events at the same time are ordered by their entry numbers.
#[derive(Clone, Copy, Debug)]
pub(crate) struct EntryTime {
    pub(crate) number: u64,
    pub(crate) at: Instant,
}

impl EntryTime {
    pub(crate) const fn of(entry: &Entry) -> Self {
        Self { number: entry.number, at: entry.at }
    }
}

/// The rule that decides which version replaces which.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct VersionRule {
    pub(crate) order: Order,
    /// Whether `order` alone decides. This is false if clocks are truncated, or if keys are linearizable registers.
    is_sole_rule: bool,
}

impl VersionRule {
    pub(crate) const fn of(settings: &Settings) -> Self {
        let is_sole_rule = settings.versions.truncation.is_none() && !settings.quorum.register;
        Self { order: settings.versions.order, is_sole_rule }
    }

    /// Whether the rule is the given `order`, with no other setting that affects which version replaces which.
    pub(crate) fn is_only(self, order: Order) -> bool {
        self.is_sole_rule && self.order == order
    }
}

/// Where and when a write was stored.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stored {
    pub(crate) node: NodeId,
    pub(crate) time: EntryTime,
    /// Whether the node keeps the write as a hint for another node.
    pub(crate) is_hint: bool,
}

/// The acknowledgements that the coordinator of a write has counted.
#[derive(Clone, Debug, Default)]
pub(crate) struct WriteVotes {
    /// The voters, in the order of their votes.
    pub(crate) voters: PreferenceList,
    pub(crate) needed: u16,
    /// Whether the coordinator or the client has stopped waiting for votes.
    pub(crate) is_closed: bool,
}

/// The main events of one operation.
#[derive(Clone, Debug)]
pub(crate) struct OperationRecord {
    pub(crate) request: RequestId,
    pub(crate) operation: Operation,
    pub(crate) key: Key,
    /// The value of a put, or the amount or member of an update.
    pub(crate) value: Option<Value>,
    pub(crate) invoked: EntryTime,
    /// The rule for versions when the operation began.
    pub(crate) rule: VersionRule,
    /// The dot of a write that a coordinator has accepted.
    pub(crate) dot: Option<Dot>,
    /// The nodes that have stored a write, the earliest first.
    pub(crate) stored: Vec<Stored>,
    /// The quorum of a write. It outlasts the journal entries, so that a later read can be drawn beside it.
    pub(crate) votes: WriteVotes,
    /// The outcome, once the client has its answer or has given up.
    pub(crate) returned: Option<(EntryTime, Outcome)>,
}

impl OperationRecord {
    /// Creates the record of the operation that begins in `entry`. Returns `None` for any other entry.
    pub(crate) fn begin(entry: &Entry, rule: VersionRule) -> Option<Self> {
        let EntryKind::Invoked { request, operation, key, value, .. } = &entry.kind else {
            return None;
        };
        Some(Self {
            request: *request,
            operation: *operation,
            key: key.clone(),
            value: value.clone(),
            invoked: EntryTime::of(entry),
            rule,
            dot: None,
            stored: Vec::new(),
            votes: WriteVotes::default(),
            returned: None,
        })
    }

    /// Updates the record with a later entry of its operation.
    pub(crate) fn observe(&mut self, entry: &Entry) {
        let time = EntryTime::of(entry);
        match &entry.kind {
            EntryKind::Returned { outcome, .. } => {
                self.returned = Some((time, outcome.clone()));
                self.votes.is_closed = true;
            }
            EntryKind::Node { event: Event::Coordinating { dot, needed, .. }, .. } => {
                self.dot = *dot;
                self.votes.needed = *needed;
            }
            EntryKind::Node { event: Event::Acknowledged { from, counts: true, .. }, .. }
                if !self.votes.is_closed && self.votes.voters.len() < self.votes.needed.into() =>
            {
                self.votes.voters.push(*from);
            }
            EntryKind::Node { event: Event::QuorumFailed { .. }, .. } => {
                self.votes.is_closed = true;
            }
            EntryKind::Node {
                node,
                event: event @ (Event::Stored { .. } | Event::HintKept { .. }),
            } => {
                let is_hint = matches!(event, Event::HintKept { .. });
                self.stored.push(Stored { node: *node, time, is_hint });
            }
            _ => {}
        }
    }

    pub(crate) const fn client(&self) -> ClientId {
        ClientId::of(self.request)
    }

    pub(crate) fn is_write(&self) -> bool {
        self.operation != Operation::Get
    }

    pub(crate) fn outcome(&self) -> Option<&Outcome> {
        self.returned.as_ref().map(|(_, outcome)| outcome)
    }

    /// Whether the client has learned that the operation reached its quorum.
    pub(crate) fn has_succeeded(&self) -> bool {
        self.outcome().is_some_and(Outcome::is_ok)
    }

    /// Returns the number of the entry that ended the operation, or `u64::MAX` while the client waits.
    pub(crate) fn end_entry_number(&self) -> u64 {
        self.returned.as_ref().map_or(u64::MAX, |(time, _)| time.number)
    }

    /// Whether this operation had ended when `other` began.
    pub(crate) fn precedes(&self, other: &Self) -> bool {
        self.end_entry_number() < other.invoked.number
    }

    /// Whether `node` had stored the write, or a hint for it, before the entry numbered `before_entry`.
    pub(crate) fn had_reached(&self, node: NodeId, before_entry: u64) -> bool {
        self.stored.iter().any(|stored| stored.node == node && stored.time.number < before_entry)
    }

    /// Lists the replicas that had stored the write before the entry numbered `before_entry`, sorted by ID.
    pub(crate) fn replicas_stored_before(&self, before_entry: u64) -> Vec<NodeId> {
        let stored = self
            .stored
            .iter()
            .filter(|stored| !stored.is_hint && stored.time.number < before_entry);
        let nodes: SortedSet<NodeId> = stored.map(|stored| stored.node).collect();
        nodes.into_iter().collect()
    }

    /// Returns the result of a successful read.
    pub(crate) fn read_result(&self) -> Option<&Siblings> {
        match self.outcome()? {
            Outcome::Answered(Response::Found { siblings, .. }) => Some(siblings),
            _ => None,
        }
    }

    /// Returns the version of an acknowledged write.
    pub(crate) fn acknowledged_version(&self) -> Option<&Arc<Version>> {
        match self.outcome()? {
            Outcome::Answered(Response::Stored { version }) => Some(version),
            _ => None,
        }
    }
}

/// The records of the latest operations of all clients.
#[derive(Clone, Debug)]
pub(crate) struct OperationLog {
    /// The records, in the order in which the operations began.
    records: Vec<OperationRecord>,
    /// The request ID of each record. This list is much quicker to search than the records.
    request_ids: Vec<RequestId>,
    rule: VersionRule,
}

impl OperationLog {
    /// Returns the records, in the order in which the operations began.
    pub(crate) fn records(&self) -> &[OperationRecord] {
        &self.records
    }

    /// Returns the record of an operation, or `None` if it is no longer kept.
    pub(crate) fn get(&self, request: RequestId) -> Option<&OperationRecord> {
        Some(&self.records[self.index_of(request)?])
    }

    /// Whether the write of a key with this dot has ended without success.
    pub(crate) fn has_failed(&self, key: &Key, dot: Dot) -> bool {
        let write = self.records.iter().rfind(|write| write.dot == Some(dot) && write.key == *key);
        write.and_then(OperationRecord::outcome).is_some_and(|outcome| !outcome.is_ok())
    }

    fn index_of(&self, request: RequestId) -> Option<usize> {
        self.request_ids.iter().rposition(|other| *other == request)
    }
}

impl Observer for OperationLog {
    const READS_MESSAGES: bool = true;

    fn begin(cluster: &Cluster) -> Self {
        let rule = VersionRule::of(cluster.settings());
        Self { records: Vec::new(), request_ids: Vec::new(), rule }
    }

    fn on_entry(&mut self, entry: &Entry, _: &Anomalies) {
        match &entry.kind {
            EntryKind::Intervention(Intervention::Settings(settings)) => {
                self.rule = VersionRule::of(settings);
            }
            EntryKind::Invoked { request, .. } => {
                if self.records.len() == 2 * MIN_RECORDS {
                    let kept = user_records(&self.records[..MIN_RECORDS]);
                    self.request_ids
                        .splice(..MIN_RECORDS, kept.iter().map(|record| record.request));
                    self.records.splice(..MIN_RECORDS, kept);
                }
                self.records.extend(OperationRecord::begin(entry, self.rule));
                self.request_ids.push(*request);
            }
            EntryKind::Returned { request, .. }
            | EntryKind::Node {
                event:
                    Event::Coordinating { request, dot: Some(_), .. }
                    | Event::Acknowledged { request, .. }
                    | Event::QuorumFailed { request, .. }
                    | Event::Stored { request, .. }
                    | Event::HintKept { request, .. },
                ..
            } => {
                if let Some(index) = self.index_of(*request) {
                    self.records[index].observe(entry);
                }
            }
            _ => {}
        }
    }

    fn clone_for_checkpoint(&self) -> Self {
        let first = self.records.len().saturating_sub(CHECKPOINT_RECORDS);
        let mut records = user_records(&self.records[..first]);
        records.extend_from_slice(&self.records[first..]);
        Self {
            request_ids: records.iter().map(|record| record.request).collect(),
            records,
            rule: self.rule,
        }
    }
}

/// Returns the user's latest records among those that are about to be dropped, so that traffic does not push them out.
/// A record goes if a later write of its key goes, because an analysis would take it for the last write.
fn user_records(dropped: &[OperationRecord]) -> Vec<OperationRecord> {
    let own = dropped.iter().enumerate().rev().filter(|(_, record)| record.client().is_user());
    let is_undisturbed = |(index, record): &(usize, &OperationRecord)| {
        !dropped[*index..]
            .iter()
            .any(|other| other.is_write() && other.key == record.key && !other.client().is_user())
    };
    let mut kept: Vec<_> =
        own.take(MAX_OPERATIONS).filter(is_undisturbed).map(|(_, record)| record.clone()).collect();
    kept.reverse();
    kept
}
