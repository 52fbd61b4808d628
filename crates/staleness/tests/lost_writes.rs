//! Writes that a store replaces, checked by what the clients have read and not by the store's clocks.

use std::collections::BTreeSet;

use proptest::prelude::*;
use ringside_staleness::oracle::{Oracle, OracleLimits};
use ringside_staleness::{Finding, OperationKind};

use crate::toy::{CAUSAL, LAST_WRITE, Ring, Toy, Versions};

const KEY: u8 = 0;

/// What a client does on a store whose nodes keep only the newest write, and claim that it follows all others.
#[derive(Clone, Copy, Debug)]
enum Step {
    Read,
    Write,
    /// A write that does not say what its client has seen.
    Blind,
    /// A write that is stored, but whose client gets no answer.
    Unanswered,
    /// A write that the node stores only after its answer, as if it came from the other side of a partition.
    Late,
}

fn steps(kinds: &'static [Step]) -> impl Strategy<Value = Vec<(u8, Step)>> {
    prop::collection::vec((0..3_u8, prop::sample::select(kinds)), 0..40)
}

/// Returns the requests of the writes that the oracle counts as lost, and of those that a naive model does.
///
/// A second replica gets only the last write. With `LAST_WRITE`, every write is therefore pending until the end.
fn lost(first: u32, steps: &[(u8, Step)]) -> (BTreeSet<u64>, BTreeSet<u64>) {
    let mut oracle = Oracle::<Toy>::new(Ring { nodes: vec![0, 1], n: 2 }, OracleLimits::default());
    let mut held = Versions::default();
    // The naive model has the full set of the writes that the held version and each client have seen.
    let mut past = BTreeSet::new();
    let mut seen: [BTreeSet<u32>; 3] = Default::default();
    let mut acknowledged = BTreeSet::new();
    let mut overwritten = BTreeSet::new();
    let mut replaced_late = BTreeSet::new();
    for (request, &(client, step)) in (0..).zip(steps) {
        let at = u64::from(request);
        let seen = &mut seen[usize::from(client)];
        if matches!(step, Step::Read) {
            oracle.invoked(at, request, client, &KEY, OperationKind::Read, false);
            oracle.read(at, request, &held);
            seen.extend(&past);
            continue;
        }
        oracle.invoked(at, request, client, &KEY, OperationKind::Write, false);
        past.clone_from(seen);
        if matches!(step, Step::Blind) {
            oracle.based_on(request, &Versions::default());
            past.clear();
        }
        past.insert(request);
        let replaced =
            held.0.keys().map(|write| write - first).find(|old| acknowledged.contains(old));
        overwritten.extend(replaced.filter(|old| !past.contains(old)));
        held = Versions::of(first + request, first..first + request);
        oracle.named(request, &KEY, first + request);
        if matches!(step, Step::Late) {
            // A fallback node has acknowledged it.
            oracle.holds(at, 2, &KEY, &held);
            replaced_late.extend(replaced);
        } else {
            oracle.holds(at, 0, &KEY, &held);
        }
        if matches!(step, Step::Unanswered) {
            oracle.ended(at, request, false);
        } else {
            oracle.wrote(at, request, first + request, &held, None);
            acknowledged.insert(request);
            seen.extend(&past);
        }
        oracle.holds(at, 0, &KEY, &held);
    }
    oracle.holds(steps.len() as u64, 1, &KEY, &held);
    let expected = if first == CAUSAL { overwritten } else { &replaced_late - &past };
    (lost_requests(&mut oracle), expected.into_iter().map(u64::from).collect())
}

fn lost_requests(oracle: &mut Oracle<Toy>) -> BTreeSet<u64> {
    let lost = oracle.drain().filter_map(|finding| match finding {
        Finding::Lost { request, .. } => Some(request),
        _ => None,
    });
    lost.collect()
}

/// Writes to replica 0 and then, as another client, to replica 1, which has missed the first write.
fn with_second_write_under_way(does_overlap: bool) -> (Oracle<Toy>, Versions) {
    let mut oracle = Oracle::<Toy>::new(Ring { nodes: vec![0, 1], n: 2 }, OracleLimits::default());
    let first = Versions::of(LAST_WRITE, []);
    let second = Versions::of(LAST_WRITE + 1, [LAST_WRITE]);
    oracle.invoked(0, 0, 0, &KEY, OperationKind::Write, false);
    oracle.named(0, &KEY, LAST_WRITE);
    oracle.holds(0, 0, &KEY, &first);
    if !does_overlap {
        oracle.wrote(1, 0, LAST_WRITE, &first, None);
    }
    oracle.invoked(1, 1, 1, &KEY, OperationKind::Write, false);
    if does_overlap {
        oracle.wrote(1, 0, LAST_WRITE, &first, None);
    }
    oracle.named(1, &KEY, LAST_WRITE + 1);
    oracle.holds(2, 1, &KEY, &second);
    (oracle, second)
}

#[test]
fn the_verdict_waits_while_a_restarted_replica_is_the_first_to_store_the_next_write() {
    let (mut waiting, second) = with_second_write_under_way(false);
    assert_eq!(lost_requests(&mut waiting), [].into());

    let mut overwritten = waiting.clone();
    overwritten.holds(3, 0, &KEY, &second);
    overwritten.wrote(4, 1, LAST_WRITE + 1, &second, None);
    assert_eq!(lost_requests(&mut overwritten), [].into());
    assert_eq!(overwritten.gauges().pending, 0);

    let mut answered = waiting.clone();
    answered.wrote(3, 1, LAST_WRITE + 1, &second, None);
    assert_eq!(lost_requests(&mut answered), [0].into());

    waiting.ended(3, 1, false);
    assert_eq!(lost_requests(&mut waiting), [0].into());
}

#[test]
fn a_write_that_overlaps_the_next_is_lost_at_once() {
    let (mut oracle, _) = with_second_write_under_way(true);
    assert_eq!(lost_requests(&mut oracle), [0].into());
}

proptest! {
    #[test]
    fn a_store_with_siblings_loses_what_the_next_writer_had_not_seen(
        steps in steps(&[Step::Read, Step::Read, Step::Write, Step::Blind, Step::Unanswered]),
    ) {
        let (counted, expected) = lost(CAUSAL, &steps);
        prop_assert_eq!(counted, expected);
    }

    #[test]
    fn the_last_write_loses_the_unseen_writes_that_met_no_ordinary_overwrite(
        steps in steps(&[Step::Read, Step::Write, Step::Blind, Step::Unanswered, Step::Late, Step::Late]),
    ) {
        let (counted, expected) = lost(LAST_WRITE, &steps);
        prop_assert_eq!(counted, expected);
    }
}
