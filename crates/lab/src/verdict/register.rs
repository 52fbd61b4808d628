//! Checks whether a key behaved as a linearizable register.
//!
//! The key's *history*, the requests and answers that its clients saw, is translated into operations on a register,
//! which `ringside_checker` then checks. A violation comes with a *witness*: a few operations that together prove it.

use std::fmt;

use ringside_checker::register::{Contradiction, SearchLimits, Verdict};
use ringside_checker::{Call, History as RegisterHistory, OperationId, register};
use ringside_language::text;
use ringside_store::version::{Dot, Version};
use ringside_store::{Operation, RequestId};

use super::{WitnessFrame, WitnessOperation, descriptions};
use crate::format::Reason;
use crate::observers::verdict::{
    HistoryEvent, KeyHistory, KeyOperation, OperationResult, Versions,
};

/// The limits of the checker's search for a linearization. The checker has a fast algorithm for histories in which
/// all written values are distinct, and searches only in other histories. The limits are low because the app waits for
/// the result.
const LIMITS: SearchLimits = SearchLimits { steps: 200_000, memory_bytes: 16 << 20 };

/// The checker calls each client a process. The expiry of a value is modelled as a write by an imaginary process with
/// this number, which no client has.
const EXPIRY_PROCESS: u64 = 1 << 16;

/// The result of checking a key for linearizability.
pub(super) struct RegisterVerdict {
    /// Whether the key was linearizable, or `None` if the search reached its limits.
    pub(super) linearizable: Option<bool>,
    /// The reason why `linearizable` is `None`.
    pub(super) unknown_reason: Option<String>,
    pub(super) witness: Option<WitnessFrame>,
}

/// The value of a register.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Value<'log> {
    /// No value: not yet written, deleted or expired.
    Nothing,
    /// The value of a put. `id` tells it apart from other puts of the same text.
    Put { id: PutId, text: &'log str },
}

/// The identity of a put.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum PutId {
    /// The put's dot, which is the ID of its version.
    Dot(Dot),
    /// The put's request, if no dot has been recorded. No read can have returned such a put.
    Request(RequestId),
}

impl fmt::Display for Value<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nothing => f.write_str(text!("nothing")),
            Self::Put { id: PutId::Dot(dot), text } => write!(f, "{text} ({dot})"),
            Self::Put { id: PutId::Request(_), text } => f.write_str(text),
        }
    }
}

impl<'log> Value<'log> {
    /// Returns the value that the register holds after a write.
    fn from_write(key_operation: &KeyOperation<'log>) -> Self {
        match key_operation.value {
            Some(value) => Self::Put {
                id: key_operation.dot.map_or(PutId::Request(key_operation.request), PutId::Dot),
                text: value.as_str(),
            },
            None => Self::Nothing,
        }
    }

    /// Returns the value that a read returned, or `None` if it returned siblings.
    fn from_read(versions: Versions<'log>) -> Option<Self> {
        let to_put = |version: &'log Version| {
            let text = version.value.as_ref().map_or("", |value| value.as_str());
            Self::Put { id: PutId::Dot(version.dot), text }
        };
        // `live` skips tombstones.
        let mut live = versions.live();
        match (live.next(), live.next()) {
            (None, _) => Some(Self::Nothing),
            (Some(version), None) => Some(to_put(version)),
            (Some(_), Some(_)) => None,
        }
    }
}

/// The source of an operation in the register's history: a client's operation, or the expiry of a value.
#[derive(Clone, Copy)]
enum OperationSource {
    /// The client operation at this index of `KeyHistory::operations`.
    Client(usize),
    /// The expiry of the value that the client operation at this index wrote.
    Expiry(usize),
}

/// A key's history as the history of a register, up to the first read that returned siblings.
struct Translation<'log> {
    register_history: RegisterHistory<(), Value<'log>>,
    /// The source of each operation in `register_history`, indexed by `OperationId`.
    sources: Vec<OperationSource>,
    /// The index of the client's read that returned siblings, if there is one.
    siblings_read_index: Option<usize>,
}

/// Checks whether a key was a linearizable register in the first `event_count` events of its history.
///
/// A read that returns siblings is a violation by itself. It is reported only if the earlier operations show no
/// violation.
pub(super) fn check(history: &KeyHistory, event_count: usize) -> RegisterVerdict {
    let translation = translate(history, event_count);
    let report = register::check(&translation.register_history, &Value::Nothing, LIMITS);
    match (
        report.keys.into_iter().next().map(|key_report| key_report.verdict),
        translation.siblings_read_index,
    ) {
        (Some(Verdict::Violated(witness)), _) => {
            let explainer = WitnessExplainer { history, translation: &translation };
            let why = explainer.explain(&witness.contradiction, witness.operations.len());
            let operations =
                witness.operations.iter().map(|id| explainer.witness_operation(*id)).collect();
            violated(WitnessFrame { why: descriptions::sentence(&why), operations })
        }
        (_, Some(read_index)) => violated(siblings_witness(history, read_index)),
        (Some(Verdict::Unknown(exhausted)), None) => {
            let unknown_reason = Some(exhausted.reason());
            RegisterVerdict { linearizable: None, unknown_reason, witness: None }
        }
        (Some(Verdict::Linearizable) | None, None) => {
            RegisterVerdict { linearizable: Some(true), unknown_reason: None, witness: None }
        }
    }
}

const fn violated(witness: WitnessFrame) -> RegisterVerdict {
    RegisterVerdict { linearizable: Some(false), unknown_reason: None, witness: Some(witness) }
}

/// Builds the witness for the read at `read_index`, which returned siblings.
fn siblings_witness(history: &KeyHistory, read_index: usize) -> WitnessFrame {
    let key_operation = &history.operations[read_index];
    let sibling_count = match key_operation.result {
        OperationResult::Found(versions) => versions.live().count(),
        _ => 0,
    };
    let why = text!(
        "a register holds one value, and {name} returned {count}",
        name = descriptions::name_operation(key_operation),
        count = descriptions::number(sibling_count)
    );
    super::build_witness(history, &[read_index], &why)
}

/// Translates the first `event_count` events of a history into operations on a register.
fn translate<'log>(history: &KeyHistory<'log>, event_count: usize) -> Translation<'log> {
    let mut register_history = RegisterHistory::new();
    let mut sources = Vec::new();
    // Each client operation has an ID in `register_history`. If its value has a time to live, the expiry has a second
    // ID. `OperationId(0)` is a placeholder until the operation is invoked.
    let mut ids = vec![(OperationId(0), None); history.operations.len()];
    let mut siblings_read_index = None;
    for event in &history.events[..event_count] {
        match *event {
            HistoryEvent::Invoked(index) => {
                let key_operation = &history.operations[index];
                let call = match key_operation.operation {
                    Operation::Get => Call::Read(None),
                    _ => Call::Write(Value::from_write(key_operation)),
                };
                let id = register_history.invoke(u64::from(key_operation.client().0), (), call);
                sources.push(OperationSource::Client(index));
                // The expiry is a write that never ends, so it may take effect at any later time, or never.
                let expiry_id = key_operation.has_ttl.then(|| {
                    sources.push(OperationSource::Expiry(index));
                    register_history.invoke(EXPIRY_PROCESS, (), Call::Write(Value::Nothing))
                });
                ids[index] = (id, expiry_id);
            }
            HistoryEvent::Returned(index) => {
                let (id, expiry_id) = ids[index];
                match history.operations[index].result {
                    OperationResult::Found(versions) => {
                        let Some(value) = Value::from_read(versions) else {
                            siblings_read_index = Some(index);
                            break;
                        };
                        register_history.ok_read(id, value);
                    }
                    OperationResult::Stored(_) => register_history.ok(id),
                    OperationResult::Failed => {
                        register_history.fail(id);
                        expiry_id
                            .into_iter()
                            .for_each(|expiry_id| register_history.fail(expiry_id));
                    }
                    // `info` records that the operation may take effect at any time, or never.
                    OperationResult::Unknown | OperationResult::InProgress => {
                        register_history.info(id);
                    }
                }
            }
        }
    }
    Translation { register_history, sources, siblings_read_index }
}

/// The data needed to describe a witness.
struct WitnessExplainer<'checked, 'log> {
    history: &'checked KeyHistory<'log>,
    translation: &'checked Translation<'log>,
}

impl WitnessExplainer<'_, '_> {
    /// Describes one operation of a witness.
    fn witness_operation(&self, id: OperationId) -> WitnessOperation {
        let source = self.translation.sources[id.0 as usize];
        let (OperationSource::Client(index) | OperationSource::Expiry(index)) = source;
        let key_operation = &self.history.operations[index];
        let returned = match source {
            OperationSource::Client(_) => key_operation.returned,
            OperationSource::Expiry(_) => None,
        };
        let request = key_operation.request;
        let invoked = key_operation.invoked;
        WitnessOperation { request, description: self.name(id), invoked, returned }
    }

    /// Names an operation for use in a sentence.
    fn name(&self, id: OperationId) -> String {
        match self.translation.sources[id.0 as usize] {
            OperationSource::Client(index) => {
                descriptions::name_operation(&self.history.operations[index])
            }
            OperationSource::Expiry(index) => {
                let value = descriptions::written(&self.history.operations[index]);
                text!("the expiry of {value}")
            }
        }
    }

    /// Names the value that an operation wrote or returned. Empty if there is none.
    fn describe_value(&self, id: OperationId) -> String {
        let call = self.translation.register_history.get(id).map(|operation| &operation.call);
        let value = call.and_then(|call| call.written().or(call.observed()));
        value.map_or_else(String::new, ToString::to_string)
    }

    /// Explains a contradiction in a sentence. `operation_count` is the size of the witness.
    fn explain(&self, contradiction: &Contradiction, operation_count: usize) -> String {
        let name = |id: &OperationId| self.name(*id);
        match contradiction {
            Contradiction::NeverWritten { read, failed: None } => {
                text!("{read} returned a value that nobody wrote", read = name(read))
            }
            Contradiction::NeverWritten { read, failed: Some(write) } => text!(
                "{read} returned a value that only {write} wrote, and that write failed",
                read = name(read),
                write = name(write)
            ),
            Contradiction::BeforeItsWrite { read, write } => {
                text!("{one} ended before {other} began", one = name(read), other = name(write))
            }
            // The history orders two values, `one` and `other`, in both ways. Each field is an operation that wrote or
            // read one of these values:
            // - `first` has the value `one`, and ended before `then` began, which has the value `other`.
            // - `second` has the value `other`, and ended before `again` began, which has the value `one`.
            // `first` is `None` if `one` is the initial value.
            Contradiction::TwoOrders { first, then, second, again } => {
                let one = self.describe_value(*again);
                let other = self.describe_value(*then);
                let second = name(second);
                let again = name(again);
                match first {
                    None => text!(
                        "the key was empty at first, so {one} came before {other}; {second} ended \
                         before {again} began, so {other} came before {one}"
                    ),
                    Some(first) => text!(
                        "{first} ended before {then} began, so {one} came before {other}; {second} \
                         ended before {again} began, so {other} came before {one}",
                        first = name(first),
                        then = name(then)
                    ),
                }
            }
            // `order` is the longest valid sequence of operations. `stuck` is the operation that would have to come
            // next, but cannot.
            Contradiction::NoOrder { order, stuck } => {
                let names: Vec<String> = order.iter().map(name).collect();
                let last_written = order.iter().rev().find_map(|id| {
                    self.translation
                        .register_history
                        .get(*id)?
                        .call
                        .written()
                        .map(ToString::to_string)
                });
                let next = stuck.as_ref().map_or_else(String::new, name);
                if names.is_empty() {
                    return text!("the key was empty at first, and {next} cannot come first");
                }
                text!(
                    "no order explains these {count} operations: the longest valid order is \
                     {order}, which leaves {value}, and {next} cannot come next",
                    count = descriptions::number(operation_count),
                    order = names.join(", "),
                    value = last_written.unwrap_or_else(|| text!("nothing").to_owned())
                )
            }
        }
    }
}
