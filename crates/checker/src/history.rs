//! Histories: logs of the operations that clients invoked, and of their results. As in Jepsen, a client is called a
//! process.

use std::collections::BTreeMap;
use std::fmt::Display;

use crate::{Call, Completion, Operation, OperationId};

/// The operations that clients performed on a store of registers, as one sequence of events.
///
/// Only the order of events matters. An operation that ended before another operation began precedes it in real time.
/// Two overlapping operations may have happened in either order.
///
/// A process may have several operations open at once, even on the same key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct History<K, V> {
    operations: Vec<Operation<K, V>>,
    /// For each event, the operation that it belongs to. An event is the invocation or the end of an operation. An
    /// event's *position* in the history is its index in this vector, plus one.
    events: Vec<OperationId>,
    /// The names that [`Self::name_process`] has set, by process number.
    process_names: BTreeMap<u64, String>,
}

/// The type of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// The operation was invoked.
    Invoke,
    /// The operation took effect.
    Ok,
    /// The operation did not take effect and never will.
    Fail,
    /// The client gave up, so the result is unknown. The name comes from Jepsen.
    Info,
}

impl Phase {
    /// Returns the name of the phase in history files: `invoke`, `ok`, `fail` or `info`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Invoke => "invoke",
            Self::Ok => "ok",
            Self::Fail => "fail",
            Self::Info => "info",
        }
    }
}

/// An event of a history: the invocation or the end of an operation.
#[derive(Debug)]
pub struct Event<'history, K, V> {
    /// The ID of the operation.
    pub id: OperationId,
    /// The type of the event.
    pub phase: Phase,
    /// The operation with its final result.
    pub operation: &'history Operation<K, V>,
}

impl<K, V> Default for History<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K, V> History<K, V> {
    /// Creates an empty history.
    pub const fn new() -> Self {
        Self { operations: Vec::new(), events: Vec::new(), process_names: BTreeMap::new() }
    }

    /// Records that a process invokes an operation. Returns the operation's ID, which the caller passes in later to
    /// record the result. Until then the result is unknown. If `call` is a read, any value in it is ignored, because
    /// [`Self::ok_read`] sets the value later.
    pub fn invoke(&mut self, process: u64, key: K, call: Call<V>) -> OperationId {
        let id = OperationId(self.operations.len() as u32);
        let call = if matches!(call, Call::Read(_)) { Call::Read(None) } else { call };
        let invoked = self.push_event(id);
        self.operations.push(Operation {
            process,
            key,
            call,
            invoked,
            // `Info(None)` means that the operation has not ended.
            end: Completion::Info(None),
            modifies: None,
            is_partial: false,
            is_unordered: false,
        });
        id
    }

    /// Links `write` to `read`, to record that they form a read-modify-write. Does nothing unless all of these hold:
    ///
    /// - `write` is a write, and `read` is a successful read;
    /// - both have the same process and the same key;
    /// - `read` ended before `write` began.
    pub fn modifies(&mut self, write: OperationId, read: OperationId)
    where
        K: PartialEq,
    {
        let [Some(write_operation), Some(read_operation)] = [self.get(write), self.get(read)]
        else {
            return;
        };
        let is_write = matches!(write_operation.call, Call::Write(_));
        let is_earlier_read = matches!(read_operation.call, Call::Read(Some(_)))
            && read_operation.returned() < write_operation.invoked;
        if is_write
            && is_earlier_read
            && (read_operation.process, &read_operation.key)
                == (write_operation.process, &write_operation.key)
        {
            self.operations[write.0 as usize].modifies = Some(read);
        }
    }

    /// Marks a read as partial: the store returned two siblings, a value and a tombstone, but the history shows only
    /// the value. See [`Operation::is_partial`].
    pub fn partial(&mut self, id: OperationId) {
        self.operations[id.0 as usize].is_partial = true;
    }

    /// Marks an operation as unordered. Normally, each version that a process reads or writes is at least as new as the
    /// versions that the process saw before. The version of an unordered operation may be older than those versions, or
    /// concurrent with them. See [`Operation::is_unordered`].
    pub fn unordered(&mut self, id: OperationId) {
        self.operations[id.0 as usize].is_unordered = true;
    }

    /// Records that a write or a compare-and-set took effect. Does nothing if the operation already has a result, or if
    /// it is a read; use [`Self::ok_read`] for reads.
    pub fn ok(&mut self, id: OperationId) {
        if self.get_open(id).is_some_and(|open| !matches!(open.call, Call::Read(_))) {
            self.record_end(id, Completion::Ok);
        }
    }

    /// Records the value that a read returned. Does nothing if the operation already has a result, or if it is not a
    /// read.
    pub fn ok_read(&mut self, id: OperationId, value: V) {
        if self.get_open(id).is_some_and(|open| matches!(open.call, Call::Read(_))) {
            self.record_end(id, Completion::Ok);
            self.operations[id.0 as usize].call = Call::Read(Some(value));
        }
    }

    /// Records that an operation has not taken effect and never will. Does nothing if it already has a result.
    pub fn fail(&mut self, id: OperationId) {
        self.record_end(id, Completion::Fail);
    }

    /// Records that a client gave up on an operation, which may take effect at any time, or never. Does nothing if the
    /// operation already has a result.
    pub fn info(&mut self, id: OperationId) {
        self.record_end(id, |position| Completion::Info(Some(position)));
    }

    /// Names a process. Descriptions then use the name instead of the process's number.
    pub fn name_process(&mut self, process: u64, name: String) {
        self.process_names.insert(process, name);
    }

    /// Returns the name of a process, or its number if it has no name.
    pub fn process_name(&self, process: u64) -> String {
        self.process_names.get(&process).map_or_else(|| process.to_string(), String::clone)
    }

    /// Describes an operation as a noun phrase, such as "process 2's read of 7".
    ///
    /// # Panics
    ///
    /// Panics if `id` is not an operation of this history.
    pub fn describe(&self, id: OperationId) -> String
    where
        V: Display,
    {
        let operation = &self.operations[id.0 as usize];
        operation.describe(&self.process_name(operation.process))
    }

    /// Returns the operations in the order of their invocations. An operation's ID is its index in this slice.
    pub fn operations(&self) -> &[Operation<K, V>] {
        &self.operations
    }

    /// Returns the operation with this ID, or `None` if the history has no such operation.
    pub fn get(&self, id: OperationId) -> Option<&Operation<K, V>> {
        self.operations.get(id.0 as usize)
    }

    /// Iterates over the events, oldest first.
    pub fn events(&self) -> impl Iterator<Item = Event<'_, K, V>> {
        self.events.iter().zip(1..).map(|(&id, position)| {
            let operation = &self.operations[id.0 as usize];
            let phase = match operation.end {
                _ if operation.invoked == position => Phase::Invoke,
                Completion::Ok(_) => Phase::Ok,
                Completion::Fail(_) => Phase::Fail,
                Completion::Info(_) => Phase::Info,
            };
            Event { id, phase, operation }
        })
    }

    /// Returns an operation if it has no result yet.
    fn get_open(&self, id: OperationId) -> Option<&Operation<K, V>> {
        self.get(id).filter(|operation| operation.end == Completion::Info(None))
    }

    /// Appends an event of an operation, and returns the event's position.
    fn push_event(&mut self, id: OperationId) -> u32 {
        self.events.push(id);
        self.events.len() as u32
    }

    /// Ends an operation, unless it has already ended. `completion` builds the result from the position of the new
    /// event.
    fn record_end(&mut self, id: OperationId, completion: impl FnOnce(u32) -> Completion) {
        if self.get_open(id).is_some() {
            let position = self.push_event(id);
            self.operations[id.0 as usize].end = completion(position);
        }
    }
}

impl<K: Ord, V> History<K, V> {
    /// Groups the operations by key. Each key can be checked separately, because a history is linearizable if and only
    /// if each key's own history is linearizable (Herlihy and Wing 1990, section 3.1).
    pub(crate) fn by_key(&self) -> BTreeMap<&K, Vec<OperationId>> {
        let mut operations_by_key: BTreeMap<&K, Vec<OperationId>> = BTreeMap::new();
        for (operation, number) in self.operations.iter().zip(0..) {
            operations_by_key.entry(&operation.key).or_default().push(OperationId(number));
        }
        operations_by_key
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_result_of_the_right_kind_counts() {
        let mut history = History::new();
        let read = history.invoke(0, 'x', Call::Read(Some(9)));
        let write = history.invoke(1, 'x', Call::Write(1));
        history.ok(read);
        history.ok_read(write, 5);
        history.fail(OperationId(7));
        assert!(
            history.operations().iter().all(|operation| operation.end == Completion::Info(None))
        );
        assert_eq!(history.operations()[0].call, Call::Read(None), "nothing was read yet");
        history.ok_read(read, 1);
        history.info(read);
        history.fail(write);
        history.ok(write);
        let phases: Vec<Phase> = history.events().map(|event| event.phase).collect();
        assert_eq!(phases, [Phase::Invoke, Phase::Invoke, Phase::Ok, Phase::Fail]);
        let ends: Vec<Completion> =
            history.operations().iter().map(|operation| operation.end).collect();
        assert_eq!(ends, [Completion::Ok(3), Completion::Fail(4)]);
    }
}
