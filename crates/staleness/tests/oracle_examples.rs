//! Findings of the oracle in short scenarios.

use ringside_staleness::oracle::{Oracle, OracleLimits};
use ringside_staleness::{Finding, OperationKind, Read, Write};

use crate::toy::world::first_ring;
use crate::toy::{DELETES, Ring, Toy, Versions};

const KEY: u8 = 0;
/// The intended replicas of the key.
const A: u8 = 0;
const B: u8 = 1;
const C: u8 = 2;
/// A node that is not an intended replica.
const D: u8 = 3;

/// An oracle with numbered requests.
struct Scenario {
    oracle: Oracle<Toy>,
    requests: u32,
}

impl Scenario {
    fn new() -> Self {
        Self::within(OracleLimits::default())
    }

    fn within(limits: OracleLimits) -> Self {
        Self { oracle: Oracle::new(first_ring(), limits), requests: 0 }
    }

    fn invoke(&mut self, at: u64, client: u8, sort: OperationKind) -> u32 {
        self.requests += 1;
        self.oracle.invoked(at, self.requests, client, &KEY, sort, false);
        self.requests
    }

    /// A client deletes at an instant; nodes store the tombstone, and it is acknowledged at once.
    fn delete(&mut self, at: u64, client: u8, version: &Versions, nodes: &[u8]) -> Vec<Finding> {
        self.requests += 1;
        self.oracle.invoked(at, self.requests, client, &KEY, OperationKind::Write, true);
        self.end_write(at, version, nodes, Some(at))
    }

    /// A client writes at an instant; nodes store the write, and it is acknowledged at once.
    fn write(&mut self, at: u64, client: u8, version: &Versions, nodes: &[u8]) -> Vec<Finding> {
        self.vanishing(at, client, version, nodes, None)
    }

    fn vanishing(
        &mut self,
        at: u64,
        client: u8,
        version: &Versions,
        nodes: &[u8],
        vanishes: Option<u64>,
    ) -> Vec<Finding> {
        self.invoke(at, client, OperationKind::Write);
        self.end_write(at, version, nodes, vanishes)
    }

    fn end_write(
        &mut self,
        at: u64,
        version: &Versions,
        nodes: &[u8],
        vanishes: Option<u64>,
    ) -> Vec<Finding> {
        nodes.iter().for_each(|node| self.oracle.holds(at, *node, &KEY, version));
        let write = *version.0.keys().next().expect("one version");
        self.oracle.wrote(at, self.requests, write, version, vanishes);
        self.found()
    }

    fn hold(&mut self, at: u64, node: u8, copy: &Versions) -> Vec<Finding> {
        self.oracle.holds(at, node, &KEY, copy);
        self.found()
    }

    /// A client reads, and gets the answer at once.
    fn read(&mut self, at: u64, client: u8, answer: &Versions) -> Read {
        let request = self.invoke(at, client, OperationKind::Read);
        self.answer(at, request, answer)
    }

    fn answer(&mut self, at: u64, request: u32, answer: &Versions) -> Read {
        self.found();
        self.oracle.read(at, request, answer);
        match self.found()[..] {
            [Finding::Read(read)] => read,
            ref other => panic!("a read finds one thing: {other:?}"),
        }
    }

    fn found(&mut self) -> Vec<Finding> {
        self.oracle.drain().collect()
    }
}

fn chain(versions: u32) -> Vec<Versions> {
    (0..versions).map(|write| Versions::of(write, 0..write)).collect()
}

fn nothing() -> Versions {
    Versions::default()
}

#[test]
fn a_read_that_returns_the_newest_write_is_fresh() {
    let mut scenario = Scenario::new();
    let v = chain(2);
    scenario.write(10, 1, &v[0], &[A, B]);
    let read = scenario.read(50, 2, &v[0]);
    assert_eq!(read, Read { branches: 1, since_commit_us: Some(40), ..Read::default() });
    assert!(!read.is_stale());
    // A version that follows the newest write is as good, though it is not acknowledged yet.
    assert!(!scenario.read(60, 2, &v[1]).is_stale());
}

#[test]
fn a_write_that_is_acknowledged_during_a_read_is_not_missed() {
    let mut scenario = Scenario::new();
    let v = chain(2);
    scenario.write(10, 1, &v[0], &[A, B]);
    let request = scenario.invoke(20, 2, OperationKind::Read);
    scenario.write(25, 1, &v[1], &[A, B]);
    let read = scenario.answer(30, request, &v[0]);
    assert_eq!((read.lag, read.age_us, read.latency_us), (0, 0, 10));
}

#[test]
fn staleness_counts_from_the_oldest_write_that_was_missed() {
    let mut scenario = Scenario::new();
    let v = chain(3);
    for (at, version) in [10, 100, 250].into_iter().zip(&v) {
        scenario.write(at, 1, version, &[A, B]);
    }
    let read = scenario.read(1_000, 2, &v[0]);
    assert_eq!((read.lag, read.age_us, read.since_commit_us), (2, 900, Some(750)));
}

#[test]
fn time_since_commit_is_measured_at_the_coordinators() {
    let mut scenario = Scenario::new();
    let v = chain(1);
    let request = scenario.invoke(0, 1, OperationKind::Write);
    scenario.oracle.coordinated(5, request, None);
    scenario.oracle.committed(30, request, 2, 3);
    scenario.oracle.wrote(40, request, 0, &v[0], None);
    assert!(scenario.found().contains(&Finding::Write(Write { latency_us: 40, replica_lag: 1 })));
    let request = scenario.invoke(100, 2, OperationKind::Read);
    scenario.oracle.coordinated(104, request, None);
    scenario.oracle.coordinated(110, request, None);
    assert_eq!(scenario.answer(120, request, &v[0]).since_commit_us, Some(80));
}

#[test]
fn a_wiped_replica_misses_all_writes() {
    let mut scenario = Scenario::new();
    let v = chain(3);
    for (at, version) in [10, 100, 250].into_iter().zip(&v) {
        scenario.write(at, 1, version, &[A, B, C]);
    }
    assert_eq!(scenario.oracle.gauges().debt, 0);
    scenario.oracle.wiped(300, C);
    assert_eq!(scenario.found(), [Finding::Accrued { pairs: 1 }]);
    let read = scenario.read(1_000, 2, &nothing());
    assert_eq!((read.lag, read.age_us, read.branches), (3, 990, 0));
    // All three had converged before, so the wipe adds to the backlog but makes no write pending again.
    assert_eq!(scenario.oracle.gauges().pending, 0);
}

#[test]
fn a_collected_tombstone_is_not_missed() {
    let mut scenario = Scenario::new();
    let v = chain(3);
    let tombstone = Versions::of(DELETES, [0]);
    scenario.write(10, 1, &v[0], &[A, B, C]);
    scenario.read(11, 1, &v[0]);
    scenario.delete(100, 1, &tombstone, &[A, B]);
    scenario.hold(200, C, &nothing());
    assert_eq!((scenario.oracle.gauges().debt, scenario.oracle.gauges().pending), (0, 0));
    scenario.hold(200, A, &nothing());
    let read = scenario.read(300, 1, &nothing());
    assert_eq!(read, Read { since_commit_us: Some(200), ..Read::default() });
    // A new value is missed all the same by an empty answer.
    scenario.write(400, 1, &v[2], &[B, C]);
    let read = scenario.read(500, 1, &nothing());
    assert_eq!((read.lag, read.age_us, read.missed_own), (1, 100, true));
}

#[test]
fn a_value_vanishes_when_it_expires() {
    let mut scenario = Scenario::new();
    let v = chain(1);
    scenario.vanishing(10, 1, &v[0], &[A, B], Some(700));
    // A node whose clock is ahead may find that it has expired, and the client cannot know better.
    assert_eq!(scenario.read(600, 2, &nothing()).lag, 0);
    assert_eq!(scenario.oracle.wakes_at(), Some(700));
    scenario.oracle.advance_to(5_000);
    let converged = Finding::Converged { took_us: 690 };
    assert_eq!(scenario.found(), [converged, Finding::WrittenOff { pairs: 1 }]);
    assert_eq!(scenario.read(700, 2, &nothing()).lag, 0);
}

#[test]
fn concurrent_writes_are_siblings_and_all_count_as_backlog() {
    let mut scenario = Scenario::new();
    let left = Versions::of(0, []);
    let right = Versions::of(1, []);
    let both = left.merged(&right);
    scenario.write(10, 1, &left, &[A]);
    scenario.write(20, 2, &right, &[B]);
    assert_eq!(scenario.oracle.gauges().debt, 3, "A lacks one, B the other, C both");
    assert_eq!(
        scenario.hold(30, A, &both),
        [Finding::Merged { branches: 2 }, Finding::Paid { pairs: 1 }]
    );
    assert!(scenario.hold(40, A, &both).is_empty(), "no more of them than before");
    scenario.hold(50, B, &both);
    let found = scenario.hold(60, C, &both);
    assert!(found.contains(&Finding::Converged { took_us: 50 }));
    assert!(found.contains(&Finding::Converged { took_us: 40 }));
    let read = scenario.read(70, 3, &left);
    assert_eq!((read.lag, read.age_us), (1, 50), "it has the first, and not the second");
    assert_eq!(scenario.read(80, 3, &both).branches, 2);
}

#[test]
fn the_last_write_wins_and_the_other_is_lost() {
    let mut scenario = Scenario::new();
    let early = Versions::of(0, []);
    let late = Versions::of(1, []);
    scenario.write(10, 1, &early, &[A]);
    for node in [B, C] {
        scenario.hold(20, node, &late);
    }
    // A merges its own away: no node has it any more, whatever hints there are.
    scenario.oracle.hinted(25, D, &KEY, &early);
    let found = scenario.hold(30, A, &late);
    assert_eq!(
        found,
        [Finding::Lost { request: 1, had_converged: false }, Finding::WrittenOff { pairs: 2 }]
    );
    assert_eq!((scenario.oracle.gauges().pending, scenario.oracle.gauges().debt), (0, 0));
}

#[test]
fn a_write_with_a_slow_clock_is_lost_at_once() {
    let mut scenario = Scenario::new();
    let fast = Versions::of(0, []);
    scenario.write(10, 1, &fast, &[A, B, C]);
    // All replicas acknowledge the second write, and none keeps it.
    let found = scenario.write(20, 2, &Versions::of(1, []), &[]);
    assert!(found.contains(&Finding::Lost { request: 2, had_converged: false }), "{found:?}");
}

#[test]
fn a_write_that_a_fallback_holds_is_late_and_not_lost() {
    let mut scenario = Scenario::new();
    let v = chain(2);
    scenario.write(10, 1, &v[0], &[A, B, C]);
    scenario.oracle.hinted(19, D, &KEY, &v[1]);
    let found = scenario.write(20, 1, &v[1], &[]);
    assert_eq!(found, [Finding::Write(Write::default()), Finding::Accrued { pairs: 3 }]);
    for node in [A, B, C] {
        scenario.hold(1_020, node, &v[1]);
    }
    scenario.oracle.hinted(1_020, D, &KEY, &nothing());
    assert_eq!(scenario.oracle.gauges().pending, 0);

    // The result is the same if the fallback stores the version as its own data.
    let mut scenario = Scenario::new();
    scenario.write(10, 1, &v[0], &[A, B, C]);
    scenario.hold(15, D, &v[1]);
    let lost = Finding::Lost { request: 2, had_converged: false };
    assert!(!scenario.write(20, 1, &v[1], &[]).contains(&lost));
    assert!(scenario.hold(30, D, &nothing()).contains(&lost), "now no node has it");
}

#[test]
fn all_writes_converge_at_once_when_a_partition_heals() {
    let mut scenario = Scenario::new();
    let v = chain(1_000);
    for (at, version) in (0..).step_by(1_000).zip(&v) {
        scenario.write(at, 1, version, &[A, B]);
    }
    let gauges = scenario.oracle.gauges();
    assert_eq!((gauges.pending, gauges.oldest_pending, gauges.debt), (1_000, Some(0), 1));
    assert_eq!(scenario.oracle.pending_by_second().iter().collect::<Vec<_>>(), [(&0, &1_000)]);
    let found = scenario.hold(2_000_000, C, &v[499]);
    assert_eq!(found.len(), 500, "half of them");
    assert_eq!(found[499], Finding::Converged { took_us: 1_501_000 });
    let found = scenario.hold(3_000_000, C, &v[999]);
    assert_eq!((found.len(), found.last()), (501, Some(&Finding::Paid { pairs: 1 })));
    assert_eq!(found[0], Finding::Converged { took_us: 2_500_000 });
    assert!(scenario.oracle.pending_by_second().is_empty());
}

#[test]
fn a_joining_node_adds_backlog_for_the_keys_it_takes_over() {
    let mut scenario = Scenario::new();
    let v = chain(1);
    let converged = Finding::Converged { took_us: 0 };
    assert!(scenario.write(10, 1, &v[0], &[A, B, C]).contains(&converged));
    scenario.oracle.assigned(20, Ring { nodes: vec![A, D, B, C], n: 3 });
    assert_eq!(scenario.found(), [Finding::Accrued { pairs: 1 }]);
    assert_eq!(scenario.hold(30, D, &v[0]), [Finding::Paid { pairs: 1 }]);
    assert!(
        scenario.hold(40, C, &nothing()).is_empty(),
        "C may drop a key that it is no replica of"
    );
    scenario.oracle.assigned(50, first_ring());
    assert_eq!(
        scenario.found(),
        [Finding::Accrued { pairs: 1 }],
        "and adds debt when it is one again"
    );
}

#[test]
fn a_read_goes_back_only_behind_answers_from_before_it_began() {
    let mut scenario = Scenario::new();
    let v = chain(2);
    scenario.write(10, 9, &v[0], &[A, B, C]);
    scenario.write(20, 9, &v[1], &[A]);
    let first = scenario.invoke(30, 1, OperationKind::Read);
    let second = scenario.invoke(31, 1, OperationKind::Read);
    assert!(!scenario.answer(40, first, &v[1]).went_back);
    assert!(!scenario.answer(41, second, &v[0]).went_back, "it began before the first returned");
    let third = scenario.read(50, 1, &v[0]);
    assert!(third.went_back && !third.missed_own);
    assert!(!scenario.read(51, 2, &v[0]).went_back, "another client has seen nothing");
    assert!(scenario.read(52, 9, &v[0]).missed_own);
    let sessions = scenario.oracle.sessions();
    assert_eq!((sessions.monotonic_reads, sessions.read_your_writes), (1, 1));
    let clients: Vec<u64> = sessions.clients.iter().map(|sessions| sessions.client).collect();
    assert_eq!(clients, [1, 9]);
}

#[test]
fn an_answer_older_than_all_remembered_writes_is_behind_by_those_since_its_first_read() {
    let limits = OracleLimits { writes: 10, pending: 4, sessions: 1 };
    let mut scenario = Scenario::within(limits);
    let v = chain(102);
    for (at, version) in (10..).step_by(10).zip(&v[..100]) {
        scenario.write(at, 1, version, &[A, B]);
    }
    // Nobody can tell any more whether this version was known before.
    assert!(!scenario.read(1_500, 2, &v[0]).is_stale());
    scenario.write(1_600, 1, &v[100], &[A, B]);
    scenario.write(1_700, 1, &v[101], &[A, B]);
    let read = scenario.read(2_000, 2, &v[0]);
    assert_eq!((read.lag, read.age_us), (2, 400));
    // An empty answer is known to have missed all, since the very first.
    let read = scenario.read(2_000, 2, &nothing());
    assert_eq!((read.lag, read.age_us), (102, 1_990));
    assert_eq!((scenario.oracle.gauges().pending, scenario.oracle.given_up()), (4, 98));
    assert_eq!(scenario.oracle.gauges().oldest_pending, Some(990));
    let found = scenario.hold(3_000, C, &v[101]);
    assert_eq!(
        found.iter().filter(|finding| matches!(finding, Finding::Converged { .. })).count(),
        4
    );
}

#[test]
fn a_repeated_answer_far_behind_has_the_right_lag() {
    let mut scenario = Scenario::new();
    let v = chain(300);
    for (at, version) in (0..).zip(&v) {
        scenario.write(at, 1, version, &[A, B]);
        if [99, 100, 179, 299].contains(&at) {
            for old in [0, 7, 59] {
                assert_eq!(scenario.read(at, 2, &v[old]).lag, at - old as u64);
            }
        }
    }
}

#[test]
fn the_oldest_of_too_many_concurrent_writes_is_given_up() {
    let mut scenario = Scenario::new();
    let mut held = nothing();
    for write in 0..100 {
        let version = Versions::of(write, []);
        held = held.merged(&version);
        scenario.hold(write.into(), A, &held);
        scenario.write(write.into(), 1, &version, &[]);
    }
    let gauges = scenario.oracle.gauges();
    assert_eq!((gauges.pending, gauges.oldest_pending, gauges.debt), (64, Some(36), 2));
    assert_eq!(scenario.oracle.given_up(), 36);
    // A replica that has the writes of the frontier adds nothing to the backlog.
    let newest = (36..100).fold(nothing(), |all, write| all.merged(&Versions::of(write, [])));
    for node in [A, B, C] {
        scenario.hold(200, node, &newest);
    }
    assert_eq!((scenario.oracle.gauges().pending, scenario.oracle.gauges().debt), (0, 0));
}

#[test]
fn an_unused_session_is_evicted_before_a_used_one() {
    let mut scenario = Scenario::within(OracleLimits { sessions: 2, ..OracleLimits::default() });
    let v = chain(2);
    scenario.write(10, 9, &v[0], &[A, B, C]);
    scenario.read(20, 1, &v[1]);
    for (at, client) in [(30, 2), (40, 3), (50, 4)] {
        scenario.read(at, client, &v[1]);
        assert!(scenario.read(at + 1, 1, &v[0]).went_back, "client 1 is remembered");
    }
    assert!(!scenario.read(60, 2, &v[0]).went_back, "client 2 is not");
}

#[test]
fn a_value_of_a_failed_write_cannot_be_gone_by_an_earlier_delete() {
    let mut scenario = Scenario::new();
    let v = chain(1);
    scenario.delete(10, 1, &Versions::of(DELETES, []), &[A, B]);
    let request = scenario.invoke(20, 1, OperationKind::Write);
    scenario.oracle.coordinated(21, request, Some(0));
    scenario.oracle.ended(30, request, false);
    assert!(!scenario.read(40, 2, &v[0]).went_back);
    assert!(scenario.read(50, 2, &nothing()).went_back, "the delete was over before that write");
    assert!(!scenario.read(60, 3, &nothing()).went_back, "another client has seen nothing");
}

#[test]
fn own_writes_of_one_instant_have_an_order() {
    let mut scenario = Scenario::new();
    let versions = [Versions::of(0, []), Versions::of(1, [])];
    let requests = versions.each_ref().map(|_| scenario.invoke(10, 1, OperationKind::Write));
    for (request, version) in requests.into_iter().zip(&versions) {
        let write = *version.0.keys().next().expect("one version");
        scenario.oracle.wrote(20, request, write, version, None);
    }
    assert!(!scenario.read(20, 1, &versions[0]).missed_own, "either may be the last");
    assert!(scenario.read(20, 1, &versions[1]).missed_own, "but not both");
}

#[test]
fn an_acknowledgement_and_a_write_of_one_instant_have_an_order() {
    for first in [0, DELETES] {
        for is_acknowledged_first in [false, true] {
            let mut scenario = Scenario::new();
            let version = Versions::of(first, []);
            let is_delete = first == DELETES;
            let acknowledge = |scenario: &mut Scenario| {
                scenario.oracle.wrote(20, 0, first, &version, is_delete.then_some(20));
            };
            scenario.oracle.invoked(10, 0, 2, &KEY, OperationKind::Write, is_delete);
            if is_acknowledged_first {
                acknowledge(&mut scenario);
            }
            scenario.invoke(20, 1, OperationKind::Write);
            if !is_acknowledged_first {
                acknowledge(&mut scenario);
            }
            scenario.end_write(30, &Versions::of(1, []), &[A], None);
            let read = scenario.read(40, 1, &version);
            assert_eq!([read.missed_own, read.is_stale()], [is_acknowledged_first; 2], "{first}");
        }
    }
}

#[test]
fn a_read_of_nothing_that_overlaps_the_read_of_a_value_may_be_the_older() {
    let mut scenario = Scenario::new();
    let v = chain(1);
    scenario.vanishing(10, 1, &v[0], &[A, B, C], Some(15));
    let overlapping = scenario.invoke(20, 2, OperationKind::Read);
    scenario.read(21, 2, &v[0]);
    scenario.answer(22, overlapping, &nothing());
    assert!(!scenario.read(30, 2, &v[0]).went_back);
    scenario.read(40, 2, &nothing());
    assert!(scenario.read(50, 2, &v[0]).went_back, "these reads did not overlap");
}

#[test]
fn a_wiped_delete_can_be_missed_only_if_a_value_remains() {
    for does_value_remain in [false, true] {
        let mut scenario = Scenario::new();
        let holders: &[u8] = if does_value_remain { &[A, B, C, D] } else { &[A, B, C] };
        scenario.write(10, 1, &Versions::of(0, []), holders);
        scenario.delete(20, 1, &Versions::of(DELETES, [0]), &[A, B, C]);
        let is_lost_after_wipe = [A, B, C].map(|node| {
            scenario.oracle.wiped(30, node);
            scenario.oracle.key_statuses().any(|status| status.is_lost())
        });
        assert_eq!(is_lost_after_wipe, [false, false, does_value_remain]);
        scenario.hold(40, A, &Versions::of(0, []));
        assert!(scenario.oracle.key_statuses().any(|status| status.is_lost()), "a late message");
    }
}

#[test]
fn a_delete_in_progress_excuses_a_read_of_nothing_unless_it_is_refused() {
    for is_refused in [false, true] {
        let mut scenario = Scenario::new();
        scenario.write(10, 1, &Versions::of(0, []), &[A, B]);
        scenario.oracle.invoked(20, 0, 2, &KEY, OperationKind::Write, true);
        assert!(!scenario.read(30, 1, &nothing()).missed_own);
        scenario.oracle.ended(40, 0, is_refused);
        assert_eq!(scenario.oracle.sessions().read_your_writes, u64::from(is_refused));
        assert_eq!(scenario.oracle.drain_late_violations().count(), usize::from(is_refused));
    }
}

#[test]
fn a_delete_that_ended_before_a_write_began_is_older_than_its_value() {
    let mut scenario = Scenario::new();
    let delete = Versions::of(DELETES, []);
    let value = Versions::of(0, []);
    let overlapping = scenario.invoke(10, 1, OperationKind::Read);
    scenario.delete(20, 2, &delete, &[A]);
    scenario.write(30, 2, &value, &[B]);
    scenario.answer(40, overlapping, &value);
    assert!(scenario.read(50, 1, &delete).went_back);
}
