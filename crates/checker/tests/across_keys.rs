//! Monotonic writes and writes follow reads over several keys, compared with their definition.

use proptest::prelude::*;
use ringside_checker::register::{self, SearchLimits};
use ringside_checker::sessions::{self, Guarantee, GuaranteeVerdict};
use ringside_checker::{Call, Completion, History, Operation, OperationId};

type Op = Operation<u8, u32>;

const NOTHING: u32 = 0;

/// Builds a history of three processes on two or three keys: at each step a process begins an operation or ends the
/// open one. A read finds one of the last two values.
fn history(steps: &[(usize, u8, bool, bool)]) -> History<u8, u32> {
    let mut history = History::new();
    let mut open: [Option<(OperationId, u8, bool)>; 3] = [None; 3];
    let mut values = [[NOTHING; 2]; 3];
    for (number, &(process, key, is_read, is_stale)) in (1..).zip(steps) {
        if let Some((id, key, is_read)) = open[process].take() {
            if is_read {
                history.ok_read(id, values[key as usize][usize::from(is_stale)]);
            } else {
                history.ok(id);
            }
            continue;
        }
        let call = if is_read { Call::Read(None) } else { Call::Write(number) };
        open[process] = Some((history.invoke(process as u64, key, call), key, is_read));
        if !is_read {
            let of = &mut values[key as usize];
            *of = [number, of[0]];
        }
    }
    history
}

fn steps() -> impl Strategy<Value = Vec<(usize, u8, bool, bool)>> {
    prop::collection::vec((0..3_usize, 0..3_u8, any::<bool>(), prop::bool::weighted(0.4)), 0..60)
}

/// The definition: a session that has seen a write, and then finds an older value on another key than the one that
/// the guarantee orders before that write.
fn is_broken(history: &History<u8, u32>, guarantee: Guarantee) -> bool {
    let all: Vec<&Op> = history
        .operations()
        .iter()
        .filter(|operation| matches!(operation.end, Completion::Ok(_)))
        .collect();
    let any = history.operations();
    let writer = |value: u32| any.iter().find(|operation| operation.call == Call::Write(value));
    let before = |a: &Op, b: &Op| a.returned() < b.invoked;
    let found = |operation: &Op| if let Call::Read(value) = operation.call { value } else { None };
    let reads = || all.iter().filter(|operation| found(operation).is_some());
    reads().any(|last| {
        let older = found(last).and_then(writer).map_or(0, Operation::returned);
        reads().filter(|read| read.process == last.process && before(read, last)).any(|seen| {
            let Some(write) = found(seen).and_then(writer) else { return false };
            let is_ordered = |earlier: &&&Op| {
                earlier.process == write.process
                    && before(earlier, write)
                    && earlier.key == last.key
            };
            let newer = all.iter().filter(is_ordered).filter_map(|earlier| match guarantee {
                Guarantee::MonotonicWrites => earlier.call.written().copied().and_then(writer),
                _ => found(earlier).and_then(writer),
            });
            write.process != last.process
                && write.key != last.key
                && newer.into_iter().any(|newer| older < newer.invoked)
        })
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn writes_on_several_keys_are_checked_by_their_definition(steps in steps()) {
        let history = history(&steps);
        let report = sessions::check(&history, &NOTHING);
        for guarantee in [Guarantee::MonotonicWrites, Guarantee::WritesFollowReads] {
            let is_broken = is_broken(&history, guarantee);
            match report.of(guarantee) {
                GuaranteeVerdict::Contested(witness) => {
                    // A contradiction on one key may have come first.
                    let get = |id: &OperationId| history.get(*id).unwrap().key;
                    let keys = witness.operations.iter().map(get);
                    let is_one = keys.clone().all(|key| key == witness.key);
                    prop_assert!(is_one || is_broken, "{}", witness.why);
                    let mut few = History::new();
                    append_operations(&history, &mut few, &witness.operations);
                    prop_assert!(is_one || self::is_broken(&few, guarantee), "{}", witness.why);
                }
                _ => prop_assert!(!is_broken),
            }
        }
        let register = register::check(&history, &NOTHING, SearchLimits::default());
        if register.is_linearizable() == Some(true) {
            prop_assert_eq!(report.all_hold(), Some(true));
        }
    }
}

/// Appends the listed operations of a history to another one.
fn append_operations(from: &History<u8, u32>, to: &mut History<u8, u32>, kept: &[OperationId]) {
    let mut ids = std::collections::BTreeMap::new();
    for event in from.events().filter(|event| kept.contains(&event.id)) {
        let operation = event.operation;
        match (ids.get(&event.id), &operation.call) {
            (None, call) => {
                ids.insert(event.id, to.invoke(operation.process, operation.key, call.clone()));
            }
            (Some(id), Call::Read(Some(value))) => to.ok_read(*id, *value),
            (Some(id), _) => to.ok(*id),
        }
    }
}

/// Both guarantees must sometimes be broken over several keys, or the property above proves nothing.
#[test]
fn random_histories_break_both_guarantees_over_several_keys() {
    use proptest::strategy::ValueTree;
    let mut runner = proptest::test_runner::TestRunner::deterministic();
    for guarantee in [Guarantee::MonotonicWrites, Guarantee::WritesFollowReads] {
        let mut broken = 0;
        for _ in 0..1_000 {
            let steps = steps().new_tree(&mut runner).unwrap().current();
            broken += u32::from(is_broken(&history(&steps), guarantee));
        }
        assert!((5..900).contains(&broken), "{guarantee:?}: {broken}");
    }
}
