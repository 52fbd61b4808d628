//! The session checkers, compared with the definitions pair by pair and order by order.

use proptest::prelude::*;
use ringside_checker::sessions::{self, Guarantee, GuaranteeVerdict};
use ringside_checker::{Call, Completion, Operation, OperationId};

use crate::random::{INITIAL, Random, Values, histories};

type Op = Operation<u8, u32>;
type Pairs = Vec<(u32, u32)>;

/// Whether the earlier and the later operation of a pair count as writes: the guarantees' table.
const fn table(guarantee: Guarantee) -> (bool, bool) {
    match guarantee {
        Guarantee::ReadYourWrites => (true, false),
        Guarantee::MonotonicReads => (false, false),
        Guarantee::MonotonicWrites => (true, true),
        Guarantee::WritesFollowReads => (false, true),
    }
}

fn version(operation: &Op, is_write: bool) -> Option<u32> {
    if is_write { operation.call.written() } else { operation.call.observed() }.copied()
}

/// The operations that took effect: the certain ones, and those whose value one of them found.
fn effective(ops: &[Op]) -> Vec<&Op> {
    let mut effective: Vec<&Op> =
        ops.iter().filter(|op| matches!(op.end, Completion::Ok(_))).collect();
    loop {
        let is_found = |op: &&Op| {
            let mut found = effective.iter().filter_map(|by| version(by, false));
            found.any(|found| version(op, true) == Some(found))
        };
        let new = |op: &&Op| op.may_count() && !effective.contains(op) && is_found(op);
        let Some(more) = ops.iter().find(new) else { return effective };
        effective.push(more);
    }
}

/// All pairs of versions that a row of the table orders.
fn rows(ops: &[&Op], guarantee: Guarantee) -> Pairs {
    let (from, to) = table(guarantee);
    let mut pairs = Pairs::new();
    for a in ops {
        for b in ops.iter().filter(|b| a.process == b.process && a.returned() < b.invoked) {
            pairs.extend(version(a, from).zip(version(b, to)));
        }
    }
    pairs
}

/// All pairs of versions that the evidence orders.
fn evidence(ops: &[&Op], guarantee: Guarantee) -> Pairs {
    let mut pairs = Pairs::new();
    for a in ops {
        pairs.extend(
            [a.call.observed(), a.call.written()]
                .into_iter()
                .flatten()
                .map(|value| (INITIAL, *value)),
        );
        pairs.extend(version(a, false).zip(version(a, true)));
        if !table(guarantee).1 {
            let later = ops.iter().filter(|b| a.returned() < b.invoked);
            pairs.extend(later.filter_map(|b| version(a, true).zip(version(b, true))));
        }
    }
    if table(guarantee).1 {
        pairs.extend(rows(ops, Guarantee::MonotonicReads));
    }
    pairs
}

/// Whether the pairs lead from one version to another, transitively.
fn leads(pairs: &Pairs, from: u32, to: u32) -> bool {
    let mut reached = vec![from];
    while !reached.contains(&to) {
        let next =
            |(a, b): &(u32, u32)| (reached.contains(a) && !reached.contains(b)).then_some(*b);
        let Some(next) = pairs.iter().find_map(next) else { return false };
        reached.push(next);
    }
    true
}

/// The definition: a pair ordered by a row of the table from which the other pairs lead back.
fn is_broken(ops: &[Op], guarantee: Guarantee) -> bool {
    let ops = effective(ops);
    let rows = rows(&ops, guarantee);
    let all: Pairs = rows.iter().chain(&evidence(&ops, guarantee)).copied().collect();
    rows.iter().any(|&(older, newer)| older != newer && leads(&all, newer, older))
}

/// Lists the histories in which every write has a value of its own, and every read that of a write which may have
/// left what it found.
fn readings(history: &Random) -> Vec<Vec<Op>> {
    let all = history.operations();
    let label = |index: usize| 100 + index as u32;
    let mut readings = vec![all.to_vec()];
    for (index, op) in all.iter().enumerate() {
        let of_value = |value: u32| {
            let writes = all.iter().enumerate().filter(move |(_, write)| {
                write.may_count() && write.call.written() == Some(&value)
            });
            let writes = writes.map(|(index, write)| (label(index), write.invoked));
            (value == INITIAL).then_some((INITIAL, 0)).into_iter().chain(writes).collect::<Vec<_>>()
        };
        let origins = |value: u32| {
            let writes = of_value(value);
            if let [only] = writes[..] {
                return vec![only.0];
            }
            let in_time = writes
                .iter()
                .filter(|(of, invoked)| *invoked < op.returned() && *of != label(index));
            let origins: Vec<u32> = in_time.map(|(label, _)| *label).collect();
            if origins.is_empty() { vec![1_000 + value] } else { origins }
        };
        let calls = match op.call {
            Call::Write(_) => vec![Call::Write(label(index))],
            Call::Read(None) => vec![Call::Read(None)],
            Call::Read(Some(value)) => {
                origins(value).into_iter().map(|origin| Call::Read(Some(origin))).collect()
            }
            Call::Cas { from, .. } => {
                let cas = |from| Call::Cas { from, to: label(index) };
                origins(from).into_iter().map(cas).collect()
            }
        };
        let with = |reading: &Vec<Op>, call: &Call<u32>| {
            let mut reading = reading.clone();
            reading[index].call = call.clone();
            reading
        };
        readings = readings
            .iter()
            .flat_map(|reading| calls.iter().map(move |call| with(reading, call)))
            .collect();
    }
    readings
}

/// Whether some order of the versions agrees with all pairs.
fn some_order(pairs: &Pairs) -> bool {
    fn extend(order: &mut Vec<u32>, left: &[u32], pairs: &Pairs) -> bool {
        let is_fine = |order: &[u32]| {
            let position = |version: u32| {
                order.iter().position(|&other| other == version).unwrap_or(order.len())
            };
            pairs.iter().all(|&(older, newer)| position(older) <= position(newer))
        };
        if left.is_empty() {
            return is_fine(order);
        }
        (0..left.len()).any(|next| {
            let mut rest = left.to_vec();
            order.push(rest.remove(next));
            let found = is_fine(order) && extend(order, &rest, pairs);
            order.pop();
            found
        })
    }
    let mut versions: Vec<u32> = pairs.iter().flat_map(|&(a, b)| [a, b]).collect();
    versions.sort_unstable();
    versions.dedup();
    extend(&mut Vec::new(), &versions, pairs)
}

/// Returns the listed operations of a history, except for one.
fn only(history: &Random, of: &[OperationId], but: Option<OperationId>) -> Vec<Op> {
    let kept = of.iter().filter(|id| Some(**id) != but);
    kept.map(|id| history.get(*id).unwrap().clone()).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(1_000))]

    #[test]
    fn verdicts_follow_from_the_table(history in histories(Values::Chains, 16)) {
        let report = sessions::check(&history, &INITIAL);
        for (guarantee, verdict) in &report.verdicts {
            let broken = is_broken(history.operations(), *guarantee);
            let (GuaranteeVerdict::Broken(witness) | GuaranteeVerdict::Contested(witness)) = verdict else {
                prop_assert!(!broken, "{:?}", guarantee);
                continue;
            };
            let of = &witness.operations;
            prop_assert!(is_broken(&only(&history, of, None), *guarantee), "{:?} alone", of);
            for &gone in of {
                let less = only(&history, of, Some(gone));
                prop_assert!(!is_broken(&less, *guarantee), "{:?} without {:?}", of, gone);
            }
            prop_assert!(witness.why.contains(guarantee.name()));
        }
    }

    /// A guarantee that is broken leaves no order of the versions; one that holds leaves one, if the
    /// evidence alone does.
    #[test]
    fn a_guarantee_is_broken_if_no_order_of_the_versions_is_left(
        history in histories(Values::Chains, 9),
    ) {
        let report = sessions::check(&history, &INITIAL);
        let ops = effective(history.operations());
        for (guarantee, verdict) in &report.verdicts {
            let evidence = evidence(&ops, *guarantee);
            let all: Pairs = evidence.iter().chain(&rows(&ops, *guarantee)).copied().collect();
            if matches!(verdict, GuaranteeVerdict::Broken(_) | GuaranteeVerdict::Contested(_)) {
                prop_assert!(!some_order(&all), "{:?}", guarantee);
            } else {
                prop_assert!(some_order(&all) || !some_order(&evidence), "{:?}", guarantee);
            }
        }
    }

    /// Values are written several times here, and deletes are writes of the first value. A guarantee is broken only
    /// if it is whichever writes the reads found, and holds only if it does for some of them.
    #[test]
    fn repeated_values_are_checked_against_all_writes_that_may_have_written_them(
        histories in (histories(Values::Few, 7), histories(Values::Deletes, 10)),
    ) {
        for history in [histories.0, histories.1] {
            let readings = readings(&history);
            let report = sessions::check(&history, &INITIAL);
            for (guarantee, verdict) in &report.verdicts {
                let is_broken = |reading: &Vec<Op>| is_broken(reading, *guarantee);
                match verdict {
                    GuaranteeVerdict::Holds => prop_assert!(!readings.iter().all(is_broken)),
                    GuaranteeVerdict::Undecided { .. } => {}
                    GuaranteeVerdict::Broken(witness) | GuaranteeVerdict::Contested(witness) => {
                        prop_assert!(readings.iter().all(is_broken), "{}", witness.why);
                        prop_assert!(witness.why.contains(guarantee.name()));
                    }
                }
            }
        }
    }

    /// Versions are sets of bits here: some include others, and others are concurrent.
    #[test]
    fn ordered_versions_are_checked_pair_by_pair(history in histories(Values::Chains, 16)) {
        let includes = |a: &u32, b: &u32| a & b == *b;
        let report = sessions::check_with_version_order(&history, includes);
        let all = history.operations();
        let certain: Vec<&Op> = all.iter().filter(|op| matches!(op.end, Completion::Ok(_))).collect();
        let is_seen = |op: &&Op| {
            let mut found = certain.iter().filter_map(|by| version(by, false));
            op.may_count() && version(op, true).is_some_and(|written| found.any(|by| includes(&by, &written)))
        };
        let ops: Vec<&Op> = all.iter().filter(|op| certain.contains(op) || is_seen(op)).collect();
        for (guarantee, verdict) in &report.verdicts {
            let rows = rows(&ops, *guarantee);
            let broken = rows.iter().any(|(older, newer)| !includes(newer, older));
            prop_assert_eq!(broken, *verdict != GuaranteeVerdict::Holds, "{:?}", guarantee);
            if let GuaranteeVerdict::Broken(witness) = verdict {
                let (from, to) = table(*guarantee);
                let [earlier, later] = witness.operations[..] else {
                    return Err(TestCaseError::fail("a pair is two operations"));
                };
                let earlier = history.get(earlier).unwrap();
                let later = history.get(later).unwrap();
                prop_assert!(earlier.returned() < later.invoked);
                prop_assert_eq!(earlier.process, later.process);
                let pair = version(earlier, from).zip(version(later, to)).unwrap();
                prop_assert!(!includes(&pair.1, &pair.0));
            }
        }
    }

    /// If all versions are in the order of their writes, linearizable reads keep all four guarantees.
    #[test]
    fn a_linearizable_history_keeps_all_guarantees(
        histories in (histories(Values::Unique, 30), histories(Values::Few, 15)),
    ) {
        use ringside_checker::register;
        for history in [histories.0, histories.1] {
            let report = register::check(&history, &INITIAL, register::SearchLimits::default());
            if report.is_linearizable() == Some(true) {
                prop_assert_eq!(sessions::check(&history, &INITIAL).all_hold(), Some(true));
            }
        }
    }
}

/// Each guarantee must sometimes be broken and sometimes hold, or the properties above prove nothing.
#[test]
fn random_histories_break_and_keep_every_guarantee() {
    use proptest::strategy::ValueTree;
    let mut runner = proptest::test_runner::TestRunner::deterministic();
    let mut broken = [0; 4];
    let mut contested = 0;
    for _ in 0..1_000 {
        let history = histories(Values::Chains, 16).new_tree(&mut runner).unwrap().current();
        let report = sessions::check(&history, &INITIAL);
        for (count, (_, verdict)) in broken.iter_mut().zip(&report.verdicts) {
            *count += u32::from(*verdict != GuaranteeVerdict::Holds);
            contested += u32::from(matches!(verdict, GuaranteeVerdict::Contested(_)));
        }
    }
    assert!(broken.iter().all(|count| (5..900).contains(count)), "{broken:?}");
    assert!(contested > 10);
}

/// A process may have several operations open at once, and those that overlap are unordered.
#[test]
fn overlapping_operations_of_a_session_are_unordered() {
    let mut history = Random::new();
    let write = history.invoke(0, 0, Call::Write(1));
    let early = history.invoke(0, 0, Call::Read(None));
    history.ok(write);
    let late = history.invoke(0, 0, Call::Read(None));
    history.ok_read(early, INITIAL);
    assert_eq!(sessions::check(&history, &INITIAL).all_hold(), Some(true));
    history.ok_read(late, INITIAL);
    let report = sessions::check(&history, &INITIAL);
    let GuaranteeVerdict::Broken(witness) = report.of(Guarantee::ReadYourWrites) else {
        panic!("the late read misses the write");
    };
    assert_eq!(witness.operations, [write, late]);
}
