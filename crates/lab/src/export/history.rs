//! Exports the history of a run, which is the log of its clients' invocations and results, as JSON lines. The lines are
//! written while the run advances.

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
use ringside_store::{Event as NodeEvent, Key, Operation, RequestId, Response};
use serde::Serialize;

use crate::lab::Lab;
use crate::observers::metrics::Write as SeenWrite;
use crate::observers::verdict::{had_no_effect, latest_wins};
use crate::scenario::Scenario;

/// The imaginary client to which the history attributes the expiry of values. No real client has this number.
const EXPIRY_PROCESS: u64 = 1 << 16;

/// Writes the history of all keys as the run's clients saw it, in the JSON lines format that [`ringside_checker::read`]
/// parses.
///
/// The run maps to the format as follows:
///
/// - Each client is a process, as in Jepsen.
/// - A put is a write. The checkers work best with unique values, and the workload's values are unique already. The
///   user's values get a number appended: `blue#3` is the user's third put in the run.
/// - A delete writes `null`, which is also the initial value of a key.
/// - A read that found siblings returns a list of values.
/// - If a value has a time to live, process 65536 writes `null` at an unknown time after the put.
/// - A read-modify-write is a read followed by a write. The write's `modifies` field names the read.
/// - A result is `partial` if the read found a tombstone beside a value.
/// - A result is `unordered` if it does not cover everything that the client had seen: some version that the client
///   had seen is neither in the result nor replaced by it. If a write got no answer, its version is unknown, so the
///   write counts as `unordered` if its client had seen any version of the key. So does a write with a truncated clock.
///
/// A `Transcript` keeps the state that it needs for later lines, but not the lines that it has already written.
#[derive(Clone, Debug)]
pub struct Transcript {
    next_operation_id: u32,
    open_operations: SortedMap<RequestId, OpenOperation>,
    /// The number of puts that the user has made.
    user_put_count: u64,
    /// The unique name of each value that the user has put, by request.
    names_by_request: BTreeMap<RequestId, String>,
    /// The same names by key and dot, for naming the versions that reads return. A name is added once the coordinator
    /// has given its write a dot.
    names_by_dot: BTreeMap<(Key, Dot), String>,
    /// Whether all values have a time to live.
    has_default_ttl: bool,
    /// The versions of each key that each client has seen, without versions that were replaced since.
    seen_versions: BTreeMap<(ClientId, Key), Vec<Arc<Version>>>,
    /// Whether a key keeps only one version, regardless of which versions its writer had seen. This is so with last
    /// write wins, and with linearizable registers.
    keeps_only_latest: bool,
    /// The latest read that succeeded. In a read-modify-write, the put directly follows the read, so remembering
    /// one read is enough to fill in `modifies`.
    last_read: Option<(RequestId, OperationId)>,
}

/// An operation that has not ended.
#[derive(Clone, Debug)]
struct OpenOperation {
    id: OperationId,
    operation: RegisterOperation<Key, Datum>,
    /// The versions of the key that the client had seen when the operation began.
    seen_versions: Vec<Arc<Version>>,
    /// The ID of the operation that expires the written value, if the value has a time to live.
    expiry_id: Option<OperationId>,
}

/// The value of a key in the history. In JSON it is `null`, a string, or an array of strings.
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
            next_operation_id: 0,
            open_operations: SortedMap::new(),
            user_put_count: 0,
            names_by_request: BTreeMap::new(),
            names_by_dot: BTreeMap::new(),
            has_default_ttl: lab.cluster().settings().deletes.default_ttl.is_some(),
            seen_versions: BTreeMap::new(),
            keeps_only_latest: latest_wins(lab.cluster().settings()),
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
    pub fn write_entry(&mut self, entry: &Entry, file: &mut dyn Write) -> io::Result<()> {
        match &entry.kind {
            EntryKind::Invoked { request, operation, key, value, ttl }
                if key.data_type().is_none() =>
            {
                let value =
                    value.as_ref().map(|value| self.unique_value_name(*request, value.as_str()));
                let call = match (operation, value) {
                    (Operation::Get, _) => Call::Read(None),
                    (_, None) => Call::Write(Datum::Nothing),
                    (_, Some(value)) => Call::Write(Datum::Value(value)),
                };
                let process = u64::from(ClientId::of(*request).0);
                let key = key.clone();
                // `Info(None)` means that the operation has not ended.
                let end = Completion::Info(None);
                // If this put is part of a read-modify-write, find its read.
                let read_request = ClientId::modified_by(*request);
                let read = self.last_read.filter(|(request, _)| Some(*request) == read_request);
                let modifies = read.map(|(_, id)| id);
                let register_operation = RegisterOperation {
                    process,
                    key,
                    call,
                    // `invoked` is a position in the history. It is not written to the file, so any number will do.
                    invoked: 0,
                    end,
                    modifies,
                    is_partial: false,
                    is_unordered: false,
                };
                let id = self.allocate_id();
                write_line(file, id, Phase::Invoke, &register_operation)?;
                let client_and_key = (ClientId::of(*request), register_operation.key.clone());
                let seen_versions =
                    self.seen_versions.get(&client_and_key).cloned().unwrap_or_default();
                let mut open = OpenOperation {
                    id,
                    operation: register_operation,
                    seen_versions,
                    expiry_id: None,
                };
                if *operation == Operation::Put && (ttl.is_some() || self.has_default_ttl) {
                    self.begin_expiry(&mut open, file)?;
                }
                self.open_operations.insert(*request, open);
            }
            EntryKind::Node {
                event: NodeEvent::Coordinating { request, key, dot: Some(dot), .. },
                ..
            } => {
                if let Some(name) = self.names_by_request.get(request) {
                    self.names_by_dot.insert((key.clone(), *dot), name.clone());
                }
            }
            // A truncated clock may lack a version that `seen_versions` has dropped as replaced.
            EntryKind::Node { event: NodeEvent::Truncated { request, .. }, .. } => {
                if let Some(open) = self.open_operations.get_mut(request) {
                    open.operation.is_unordered = true;
                }
            }
            EntryKind::Returned { request, outcome } => {
                self.write_completion(*request, outcome, file)?;
            }
            EntryKind::Intervention(Intervention::Settings(settings)) => {
                let has_default_ttl = settings.deletes.default_ttl.is_some();
                // A put that is still in progress may get the new time to live, so it needs an expiry too.
                if has_default_ttl && !self.has_default_ttl {
                    self.begin_expiry_of_open_puts(file)?;
                }
                self.has_default_ttl = has_default_ttl;
                self.keeps_only_latest = latest_wins(settings);
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns a unique name for a put's value. If the user made the put, the name is also recorded in
    /// `names_by_request`.
    fn unique_value_name(&mut self, request: RequestId, text: &str) -> String {
        if !ClientId::of(request).is_user() {
            return text.to_owned();
        }
        self.user_put_count += 1;
        let name = format!("{text}#{}", self.user_put_count);
        self.names_by_request.insert(request, name.clone());
        name
    }

    /// Returns the result of a read, with the names of its values.
    fn read_result(&self, key: &Key, siblings: &Siblings) -> Datum {
        let live_values =
            siblings.iter().filter_map(|version| Some((version.dot, version.value.as_ref()?)));
        let name = |(dot, value): (Dot, &ringside_store::Value)| {
            let unique_name = self.names_by_dot.get(&(key.clone(), dot));
            unique_name.map_or_else(|| value.as_str().to_owned(), String::clone)
        };
        let mut values: Vec<String> = live_values.map(name).collect();
        match values.len() {
            0 => Datum::Nothing,
            1 => Datum::Value(values.remove(0)),
            _ => Datum::Siblings(values),
        }
    }

    /// Records the versions that a client has received. Returns whether `versions` include or replace every version
    /// that the client had seen when its operation began.
    fn record_seen_versions(
        &mut self,
        request: RequestId,
        open: &OpenOperation,
        versions: &[Arc<Version>],
    ) -> bool {
        let keeps_only_latest = self.keeps_only_latest;
        let is_included_or_replaced = |older: &Arc<Version>| {
            // `SeenWrite` pairs `older` with the rule that decides which versions replace it. `is_replaced_by` is also
            // true for the same version.
            let older = SeenWrite::new(older, keeps_only_latest);
            versions.iter().any(|version| older.is_replaced_by(version))
        };
        let seen = self
            .seen_versions
            .entry((ClientId::of(request), open.operation.key.clone()))
            .or_default();
        seen.retain(|older| !is_included_or_replaced(older));
        seen.extend(versions.iter().cloned());
        open.seen_versions.iter().all(is_included_or_replaced)
    }

    /// Writes the line that ends an operation. For a put with an expiry, also writes the line that ends the expiry.
    fn write_completion(
        &mut self,
        request: RequestId,
        outcome: &Outcome,
        file: &mut dyn Write,
    ) -> io::Result<()> {
        let Some(mut open) = self.open_operations.remove(&request) else { return Ok(()) };
        let phase = match outcome {
            Outcome::Answered(Response::Found { siblings, .. }) => {
                let found = self.read_result(&open.operation.key, siblings);
                let live_count = siblings.values().count();
                open.operation.is_partial = live_count > 0 && siblings.len() > live_count;
                open.operation.call = Call::Read(Some(found));
                let versions: Vec<Arc<Version>> = siblings.iter().cloned().collect();
                let covers_seen_versions = self.record_seen_versions(request, &open, &versions);
                open.operation.is_unordered = !covers_seen_versions;
                self.last_read = Some((request, open.id));
                Phase::Ok
            }
            Outcome::Answered(Response::Stored { version }) => {
                let covers_seen_versions =
                    self.record_seen_versions(request, &open, &[Arc::clone(version)]);
                open.operation.is_unordered |= !covers_seen_versions;
                if version.expires.is_some() && open.expiry_id.is_none() {
                    self.begin_expiry(&mut open, file)?;
                }
                Phase::Ok
            }
            _ if had_no_effect(outcome) || matches!(open.operation.call, Call::Read(_)) => {
                Phase::Fail
            }
            _ => {
                // The write may or may not have taken effect. The format calls this outcome `info`.
                open.operation.is_unordered = !open.seen_versions.is_empty();
                Phase::Info
            }
        };
        write_line(file, open.id, phase, &open.operation)?;
        let Some(expiry_id) = open.expiry_id else { return Ok(()) };
        // No client learns when a value expires, so the outcome of the expiry is unknown. But if the put failed, there
        // is no value to expire, and the expiry fails too.
        let phase = if phase == Phase::Fail { phase } else { Phase::Info };
        write_line(file, expiry_id, phase, &expiry_operation(&open.operation))
    }

    /// Writes the invocation of the operation that expires a put's value. The value may expire at any later time.
    fn begin_expiry(&mut self, open: &mut OpenOperation, file: &mut dyn Write) -> io::Result<()> {
        let id = self.allocate_id();
        open.expiry_id = Some(id);
        write_line(file, id, Phase::Invoke, &expiry_operation(&open.operation))
    }

    /// Begins an expiry for every put in progress that has no expiry yet.
    fn begin_expiry_of_open_puts(&mut self, file: &mut dyn Write) -> io::Result<()> {
        let mut open_operations = std::mem::take(&mut self.open_operations);
        let mut puts = open_operations.values_mut().filter(|open| {
            let is_put = matches!(open.operation.call, Call::Write(Datum::Value(_)));
            is_put && open.expiry_id.is_none()
        });
        let result = puts.try_for_each(|open| self.begin_expiry(open, file));
        drop(puts);
        self.open_operations = open_operations;
        result
    }

    fn allocate_id(&mut self) -> OperationId {
        let id = OperationId(self.next_operation_id);
        // An ID only has to differ from the IDs of the operations in progress, so wrapping is safe.
        self.next_operation_id = self.next_operation_id.wrapping_add(1);
        id
    }
}

/// Returns the write by which the store expires the value of a put.
fn expiry_operation(put: &RegisterOperation<Key, Datum>) -> RegisterOperation<Key, Datum> {
    let key = put.key.clone();
    let call = Call::Write(Datum::Nothing);
    let end = Completion::Info(None);
    RegisterOperation {
        process: EXPIRY_PROCESS,
        key,
        call,
        invoked: 0,
        end,
        modifies: None,
        is_partial: false,
        is_unordered: false,
    }
}

fn write_line(
    file: &mut dyn Write,
    id: OperationId,
    phase: Phase,
    operation: &RegisterOperation<Key, Datum>,
) -> io::Result<()> {
    let line = json_line(&Event { id, phase, operation })?;
    writeln!(file, "{line}")
}
