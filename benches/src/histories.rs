//! Random input for the benchmarks of linearizability checkers.
//!
//! A history lists the invocations and returns of operations on a register. In the histories generated here, operations
//! overlap and each takes effect at one instant, so the histories are linearizable. A [`RegisterRun`] holds such a
//! history, and converts it to each checker's own type. `PeerHistory` is the type of the `todc_utils` crate.

use ringside_lab::checker::{Call, History, register};
use todc_utils::linearizability::history::{Action, History as PeerHistory};

use crate::rng::Rng;

/// The initial value of a register.
pub(crate) const INITIAL: u32 = 0;
/// The number of different values that [`Values::Few`] writes.
const FEW_VALUE_COUNT: u64 = 8;

/// The values that operations write.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Values {
    /// A different value per write, without compare-and-set.
    Unique,
    /// Each write or compare-and-set picks one of eight values. A third of these operations are compare-and-set.
    Few,
}

/// An operation that took effect, with the values that it read and wrote.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum RegisterOp {
    /// Read this value.
    Read(u32),
    /// Wrote this value.
    Write(u32),
    /// Read the first value and wrote the second.
    Cas(u32, u32),
}

/// The events of a register that several processes use, in order.
#[derive(Clone, Debug, Default)]
pub(crate) struct RegisterRun {
    /// The operations in the order of invocation, each with its process.
    operations: Vec<(usize, RegisterOp)>,
    /// The invocations and returns in order of time, as indices into `operations`. Each index occurs twice: first for
    /// the invocation, and then for the return.
    events: Vec<usize>,
}

/// How far a process has got with its current operation. `Done` means that the operation has taken effect, but has not
/// returned yet. The number is the operation's index in `RegisterRun::operations`.
#[derive(Clone, Copy, Debug)]
enum Stage {
    Idle,
    Invoked(usize),
    Done(usize),
}

impl RegisterRun {
    /// Simulates a register. `operations` and `processes` are the numbers of operations and of processes.
    ///
    /// At each step a random process advances by one stage: it invokes an operation, its operation takes effect, or its
    /// operation returns. So on average, two thirds of the processes have an operation in progress.
    pub(crate) fn simulate(values: Values, operations: usize, processes: usize) -> Self {
        let mut run = Self::default();
        let mut rng = Rng(operations as u64 * 31 + processes as u64);
        let mut stages = vec![Stage::Idle; processes];
        let mut register = INITIAL;
        // A counter that supplies the values of `Values::Unique`.
        let mut fresh_value = INITIAL;
        while run.events.len() < 2 * operations {
            let process = (rng.bits() % processes as u64) as usize;
            stages[process] = match stages[process] {
                Stage::Idle if run.operations.len() == operations => Stage::Idle,
                Stage::Idle => {
                    // The read is a placeholder. The real operation is drawn in the next stage, when it takes effect.
                    run.operations.push((process, RegisterOp::Read(INITIAL)));
                    run.events.push(run.operations.len() - 1);
                    Stage::Invoked(run.operations.len() - 1)
                }
                Stage::Invoked(operation) => {
                    fresh_value += 1;
                    let op = draw_op(values, register, fresh_value, rng.bits());
                    if let RegisterOp::Write(value) | RegisterOp::Cas(_, value) = op {
                        register = value;
                    }
                    run.operations[operation].1 = op;
                    Stage::Done(operation)
                }
                Stage::Done(operation) => {
                    run.events.push(operation);
                    Stage::Idle
                }
            };
        }
        run
    }

    /// Returns a copy of the run that is not linearizable, because one read returns an outdated value.
    ///
    /// It tries the reads from last to first. For each read it tries the values of up to 64 earlier writes, until
    /// Ringside's checker reports a violation.
    pub(crate) fn with_stale_read(&self) -> Self {
        let reads = (0..self.operations.len()).rev();
        let reads = reads.filter(|&index| matches!(self.operations[index].1, RegisterOp::Read(_)));
        // Each candidate is the index of a read, with a wrong value for that read.
        let candidates = reads.flat_map(|read| {
            let earlier = self.operations[..read].iter().rev();
            earlier.filter_map(|(_, op)| op.written()).map(move |value| (read, value)).take(64)
        });
        let runs = candidates.map(|(read, value)| {
            let mut run = self.clone();
            run.operations[read].1 = RegisterOp::Read(value);
            run
        });
        let is_non_linearizable = |run: &Self| {
            let limits = register::SearchLimits::default();
            register::check(&run.to_ringside_history(1), &INITIAL, limits).is_linearizable()
                == Some(false)
        };
        runs.into_iter()
            .find(is_non_linearizable)
            .expect("some read can be changed to make the history non-linearizable")
    }

    /// Converts the run for Ringside's checker. Every operation is repeated on each key, and `keys` is the number of
    /// keys.
    pub(crate) fn to_ringside_history(&self, keys: u32) -> History<u32, u32> {
        let mut history = History::new();
        // The ID of each operation on each key. It is `None` until the invocation is recorded.
        let mut ids = vec![None; self.operations.len() * keys as usize];
        for &operation in &self.events {
            let (process, op) = self.operations[operation];
            for key in 0..keys {
                let index = operation * keys as usize + key as usize;
                match (ids[index], op) {
                    (None, op) => {
                        // Each key gets its own processes.
                        let process = u64::from(key) * 1_000 + process as u64;
                        ids[index] = Some(history.invoke(process, key, op.call()));
                    }
                    (Some(id), RegisterOp::Read(value)) => history.ok_read(id, value),
                    (Some(id), _) => history.ok(id),
                }
            }
        }
        history
    }

    /// Converts the run for the checker of the `todc_utils` crate, which the benchmark compares with Ringside's
    /// checker.
    pub(crate) fn to_todc_history(&self) -> PeerHistory<RegisterOp> {
        let mut is_open = vec![false; self.operations.len()];
        let actions = self.events.iter().map(|&operation| {
            let (process, op) = self.operations[operation];
            // The first event of an operation is its invocation, which sets `is_open`. So if `is_open` was already set,
            // this event is the return.
            let returns = std::mem::replace(&mut is_open[operation], true);
            (process, if returns { Action::Response(op) } else { Action::Call(op) })
        });
        PeerHistory::from_actions(actions.collect())
    }
}

/// Draws the operation that takes effect now. `register` is the current value, `fresh_value` is a value that no operation
/// has written yet, and `bits` is a random number. Half of the operations are reads.
fn draw_op(values: Values, register: u32, fresh_value: u32, bits: u64) -> RegisterOp {
    let value = (bits >> 8) % FEW_VALUE_COUNT;
    match (values, bits % 6) {
        (_, 0..=2) => RegisterOp::Read(register),
        (Values::Unique, _) => RegisterOp::Write(fresh_value),
        (Values::Few, 3..=4) => RegisterOp::Write(value as u32),
        (Values::Few, _) => RegisterOp::Cas(register, value as u32),
    }
}

impl RegisterOp {
    /// Returns the value that the operation wrote, or `None` for a read.
    fn written(self) -> Option<u32> {
        match self {
            Self::Read(_) => None,
            Self::Write(value) | Self::Cas(_, value) => Some(value),
        }
    }

    fn call(self) -> Call<u32> {
        match self {
            Self::Read(_) => Call::Read(None),
            Self::Write(value) => Call::Write(value),
            Self::Cas(from, to) => Call::Cas { from, to },
        }
    }
}
