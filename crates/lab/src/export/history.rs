//! The history of a run as JSON lines, written while the run advances.

use std::collections::BTreeMap;
use std::io;
use std::io::Write;
use std::sync::Arc;

use ringside_checker::{
    Call, Completion, Event, Operation as RegisterOperation, OperationId, Phase, json_line,
};
use ringside_language::text;
use ringside_sim::{ClientId, Entry, EntryKind, Intervention, Outcome};
use ringside_sorted::SortedMap;
use ringside_store::version::{Dot, Siblings, Version};
use ringside_store::{Event as Step, Key, Operation, RequestId, Response};
use serde::Serialize;

use crate::lab::Lab;
use crate::observers::metrics::Write as Seen;
use crate::observers::verdict::{is_undone, latest_wins};
use crate::scenario::Scenario;

/// The process that expires values. No client has this number.
const STORE: u64 = 1 << 16;

/// Writes the history of all keys as the run's clients saw it, in the JSON lines format that [`ringside_checker::read`]
/// parses.
///
/// The run maps to the format as follows:
///
/// - Each client is a process.
/// - A put writes its text. The workload's values are unique already. The user's values get a number appended, so that
///   two puts of the same text differ: `blue#3` is the user's third put in the run.
/// - A delete writes `null`, which is also the initial value of a key.
/// - A read that found siblings returns a list of values.
/// - When a value expires, process 65536 writes `null` at an unknown time after the put.
/// - A read-modify-write is a read followed by a write. The write's `modifies` field names the read.
/// - A result is `partial` if the read found a tombstone beside a value.
/// - A result is `unordered` if the store does not order the operation after every version of the key that its client
///   had seen. It is also `unordered` if that order is unknown, because the client got no answer.
///
/// The transcript keeps the operations in progress and the unique names of the user's values.
#[derive(Clone, Debug)]
pub struct Transcript {
    operations: u32,
    open: SortedMap<RequestId, OpenOperation>,
    /// The number of puts that the user has made.
    by_hand: u64,
    /// The unique name of each value that the user has put, by request.
    requests: BTreeMap<RequestId, String>,
    /// The same names by key and dot. A name is added once its write has a dot.
    values: BTreeMap<(Key, Dot), String>,
    /// Whether all values have a time to live.
    expire: bool,
    /// The versions of each key that each client has seen, without versions that were replaced since.
    seen: BTreeMap<(ClientId, Key), Vec<Arc<Version>>>,
    /// Whether a key keeps only one version, regardless of which versions its writer had seen.
    latest_wins: bool,
    /// The latest read that ended. The put of a read-modify-write directly follows its read.
    last_read: Option<(RequestId, OperationId)>,
}

/// An operation that has not ended.
#[derive(Clone, Debug)]
struct OpenOperation {
    id: OperationId,
    operation: RegisterOperation<Key, Datum>,
    /// The versions of the key that the client had seen when the operation began.
    seen: Vec<Arc<Version>>,
    /// The ID of the operation that expires the written value, if the value has a time to live.
    expiry: Option<OperationId>,
}

/// The value of a register.
#[derive(Clone, Debug, Serialize)]
#[serde(untagged)]
enum Datum {
    Nothing,
    Value(String),
    Siblings(Vec<String>),
}

impl Transcript {
    /// Creates a transcript that starts at the current state of a run.
    pub fn new(lab: &Lab) -> Self {
        Self {
            operations: 0,
            open: SortedMap::new(),
            by_hand: 0,
            requests: BTreeMap::new(),
            values: BTreeMap::new(),
            expire: lab.cluster().settings().deletes.default_ttl.is_some(),
            seen: BTreeMap::new(),
            latest_wins: latest_wins(lab.cluster().settings()),
            last_read: None,
        }
    }

    /// Returns a warning that the history omits counters and sets, or `None` if the scenario has neither.
    pub fn warning(scenario: &Scenario) -> Option<&'static str> {
        scenario.has_data_types().then(|| text!("The history leaves out counters and sets, because its checkers are for values that replace each other."))
    }

    /// Processes the next journal entry, and writes the resulting lines to `file`.
    ///
    /// # Errors
    ///
    /// Returns any error from writing to `file`. The entry's lines may then be incomplete.
    pub fn take(&mut self, entry: &Entry, file: &mut dyn Write) -> io::Result<()> {
        match &entry.kind {
            EntryKind::Invoked { request, operation, key, value, ttl }
                if key.data_type().is_none() =>
            {
                let value = value.as_ref().map(|value| self.name(*request, value.as_str()));
                let call = match (operation, value) {
                    (Operation::Get, _) => Call::Read(None),
                    (_, None) => Call::Write(Datum::Nothing),
                    (_, Some(value)) => Call::Write(Datum::Value(value)),
                };
                let process = u64::from(ClientId::of(*request).0);
                let (key, end) = (key.clone(), Completion::Info(None));
                let read = ClientId::modified_by(*request);
                let read = self.last_read.filter(|(request, _)| Some(*request) == read);
                let modifies = read.map(|(_, id)| id);
                let requested = RegisterOperation {
                    process,
                    key,
                    call,
                    invoked: 0,
                    end,
                    modifies,
                    is_partial: false,
                    is_unordered: false,
                };
                let id = self.next_id();
                line(file, id, Phase::Invoke, &requested)?;
                let key = (ClientId::of(*request), requested.key.clone());
                let seen = self.seen.get(&key).cloned().unwrap_or_default();
                let mut open = OpenOperation { id, operation: requested, seen, expiry: None };
                if *operation == Operation::Put && (ttl.is_some() || self.expire) {
                    self.expire(&mut open, file)?;
                }
                self.open.insert(*request, open);
            }
            EntryKind::Node {
                event: Step::Coordinating { request, key, dot: Some(dot), .. },
                ..
            } => {
                if let Some(value) = self.requests.get(request) {
                    self.values.insert((key.clone(), *dot), value.clone());
                }
            }
            EntryKind::Returned { request, outcome } => {
                self.end(*request, outcome, file)?;
            }
            EntryKind::Intervention(Intervention::Settings(settings)) => {
                let expire = settings.deletes.default_ttl.is_some();
                if expire && !self.expire {
                    self.expire_open(file)?;
                }
                self.expire = expire;
                self.latest_wins = latest_wins(settings);
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns a name for a put's value that is unique among the puts of its key.
    fn name(&mut self, request: RequestId, text: &str) -> String {
        if !ClientId::of(request).is_user() {
            return text.to_owned();
        }
        self.by_hand += 1;
        let name = format!("{text}#{}", self.by_hand);
        self.requests.insert(request, name.clone());
        name
    }

    /// Returns the result of a read, with the names of its values.
    fn found(&self, key: &Key, siblings: &Siblings) -> Datum {
        let live =
            siblings.iter().filter_map(|version| Some((version.dot, version.value.as_ref()?)));
        let name = |(dot, value): (Dot, &ringside_store::Value)| {
            let by_hand = self.values.get(&(key.clone(), dot));
            by_hand.map_or_else(|| value.as_str().to_owned(), String::clone)
        };
        let mut values: Vec<String> = live.map(name).collect();
        match values.len() {
            0 => Datum::Nothing,
            1 => Datum::Value(values.remove(0)),
            _ => Datum::Siblings(values),
        }
    }

    /// Records the versions that a client has received. Returns whether they replace every version that the client had
    /// seen when its operation began.
    fn see(&mut self, id: RequestId, open: &OpenOperation, versions: &[Arc<Version>]) -> bool {
        let latest_wins = self.latest_wins;
        let replaces = |older: &Arc<Version>| {
            let older = Seen::new(older, latest_wins);
            versions.iter().any(|version| older.is_replaced_by(version))
        };
        let seen = self.seen.entry((ClientId::of(id), open.operation.key.clone())).or_default();
        seen.retain(|older| !replaces(older));
        seen.extend(versions.iter().cloned());
        open.seen.iter().all(replaces)
    }

    fn end(&mut self, id: RequestId, outcome: &Outcome, file: &mut dyn Write) -> io::Result<()> {
        let Some(mut open) = self.open.remove(&id) else { return Ok(()) };
        let phase = match outcome {
            Outcome::Answered(Response::Found { siblings, .. }) => {
                let found = self.found(&open.operation.key, siblings);
                let live = siblings.values().count();
                open.operation.is_partial = live > 0 && siblings.len() > live;
                open.operation.call = Call::Read(Some(found));
                let versions: Vec<Arc<Version>> = siblings.iter().cloned().collect();
                open.operation.is_unordered = !self.see(id, &open, &versions);
                self.last_read = Some((id, open.id));
                Phase::Ok
            }
            Outcome::Answered(Response::Stored { version }) => {
                open.operation.is_unordered = !self.see(id, &open, &[Arc::clone(version)]);
                if version.expires.is_some() && open.expiry.is_none() {
                    self.expire(&mut open, file)?;
                }
                Phase::Ok
            }
            _ if is_undone(outcome) || matches!(open.operation.call, Call::Read(_)) => Phase::Fail,
            _ => {
                open.operation.is_unordered = !open.seen.is_empty();
                Phase::Info
            }
        };
        line(file, open.id, phase, &open.operation)?;
        let Some(expiry) = open.expiry else { return Ok(()) };
        // No client is notified of an expiry.
        let phase = if phase == Phase::Fail { phase } else { Phase::Info };
        line(file, expiry, phase, &expiry_of(&open.operation))
    }

    /// Writes the invocation of the operation that expires a put's value. The value may expire at any later time.
    fn expire(&mut self, open: &mut OpenOperation, file: &mut dyn Write) -> io::Result<()> {
        let id = self.next_id();
        open.expiry = Some(id);
        line(file, id, Phase::Invoke, &expiry_of(&open.operation))
    }

    /// Begins an expiry for every put in progress that has no expiry yet.
    fn expire_open(&mut self, file: &mut dyn Write) -> io::Result<()> {
        let mut open = std::mem::take(&mut self.open);
        let mut puts = open.values_mut().filter(|open| {
            let is_put = matches!(open.operation.call, Call::Write(Datum::Value(_)));
            is_put && open.expiry.is_none()
        });
        let written = puts.try_for_each(|open| self.expire(open, file));
        drop(puts);
        self.open = open;
        written
    }

    fn next_id(&mut self) -> OperationId {
        let id = OperationId(self.operations);
        // An ID only has to differ from the IDs of the operations in progress, so wrapping is safe.
        self.operations = self.operations.wrapping_add(1);
        id
    }
}

/// Returns the write by which the store expires the value of a put.
fn expiry_of(put: &RegisterOperation<Key, Datum>) -> RegisterOperation<Key, Datum> {
    let (key, call) = (put.key.clone(), Call::Write(Datum::Nothing));
    let end = Completion::Info(None);
    RegisterOperation {
        process: STORE,
        key,
        call,
        invoked: 0,
        end,
        modifies: None,
        is_partial: false,
        is_unordered: false,
    }
}

fn line(
    file: &mut dyn Write,
    id: OperationId,
    phase: Phase,
    operation: &RegisterOperation<Key, Datum>,
) -> io::Result<()> {
    let line = json_line(&Event { id, phase, operation })?;
    writeln!(file, "{line}")
}
