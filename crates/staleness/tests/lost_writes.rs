//! Writes that a store replaces, checked by what the clients have read and not by the store's clocks.

use std::collections::BTreeSet;

use proptest::prelude::*;
use ringside_staleness::oracle::{Oracle, OracleLimits};
use ringside_staleness::{Finding, OperationKind};

use crate::toy::{CAUSAL, LAST_WRITE, Ring, Toy, Versions};

const KEY: u8 = 0;

/// What a client does on a store of one node, which keeps only the newest write and claims that it follows all others.
#[derive(Clone, Copy, Debug)]
enum Step {
    Read,
    Write,
    /// A write that does not say what its client has seen.
    Blind,
    /// A write that is stored, but whose client gets no answer.
    Unanswered,
}

fn steps() -> impl Strategy<Value = Vec<(u8, Step)>> {
    let step = prop::sample::select(
        &[Step::Read, Step::Read, Step::Write, Step::Blind, Step::Unanswered][..],
    );
    prop::collection::vec((0..3_u8, step), 0..40)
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
        let replaced = held.0.keys().map(|write| write - first);
        overwritten
            .extend(replaced.filter(|old| acknowledged.contains(old) && !past.contains(old)));
        held = Versions::of(first + request, first..first + request);
        oracle.named(request, &KEY, first + request);
        oracle.holds(at, 0, &KEY, &held);
        if matches!(step, Step::Unanswered) {
            oracle.ended(at, request, false);
        } else {
            oracle.wrote(at, request, first + request, &held, None);
            acknowledged.insert(request);
            seen.extend(&past);
        }
    }
    oracle.holds(steps.len() as u64, 1, &KEY, &held);
    let counted = oracle.drain().filter_map(|finding| match finding {
        Finding::Lost { request, .. } => Some(request),
        _ => None,
    });
    let expected = if first == CAUSAL { overwritten } else { &acknowledged - &past };
    (counted.collect(), expected.into_iter().map(u64::from).collect())
}

proptest! {
    #[test]
    fn a_store_with_siblings_loses_what_the_next_writer_had_not_seen(steps in steps()) {
        let (counted, expected) = lost(CAUSAL, &steps);
        prop_assert_eq!(counted, expected);
    }

    #[test]
    fn the_last_write_loses_the_pending_writes_that_its_writer_had_not_seen(steps in steps()) {
        let (counted, expected) = lost(LAST_WRITE, &steps);
        prop_assert_eq!(counted, expected);
    }
}
