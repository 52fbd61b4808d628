//! Twins compare the operations that both runs have answered, and count the others.

use std::collections::BTreeMap;

use ringside_lab::timeline::Timeline;
use ringside_lab::twins::{Companion, TwinSetting, UnpairedCounts};
use ringside_lab::{BuiltIn, Command, Lab, Scenario};
use ringside_sim::EntryKind;
use ringside_store::{Instant, Operation, RequestId};

fn scenario() -> Scenario {
    let mut scenario = BuiltIn::find("healthy").expect("built in").scenario().expect("a scenario");
    let json = r#"{ "exponential": { "mean": "40ms" } }"#;
    scenario.network.latency = serde_json::from_str(json).expect("a latency");
    scenario.workload.rate = 60.0;
    scenario
}

/// Returns the requests of a run that ended until `until`, and whether each is a get that met its quorum.
fn ended(mut scenario: Scenario, r: u16, until: Instant) -> BTreeMap<RequestId, bool> {
    scenario.cluster.r = r;
    let mut lab = Lab::open(scenario).expect("a run");
    let mut gets = BTreeMap::new();
    let mut ended = BTreeMap::new();
    lab.advance_with(until, u64::MAX, &mut |entry| match &entry.kind {
        EntryKind::Invoked { request, operation, .. } => {
            gets.insert(*request, *operation == Operation::Get);
        }
        EntryKind::Returned { request, outcome } => {
            ended.insert(*request, gets[request] && outcome.is_ok());
        }
        _ => {}
    });
    ended
}

#[test]
fn only_operations_that_both_have_answered_are_measured() {
    let mut shown = Timeline::new(Lab::open(scenario()).expect("a run"));
    let mut twin = Companion::twin(&shown, TwinSetting::R(1)).expect("a twin");
    let mut open = 0;
    for ms in [700, 1_500, 2_050, 3_333] {
        let until = Instant::from_us(ms * 1_000);
        shown.advance_to(until);
        while !twin.follow(&shown) {}
        let [here, there] = [2, 1].map(|r| ended(scenario(), r, until));
        let both = here.keys().filter(|request| there.contains_key(request));
        let gets = both.clone().filter(|request| here[request] && there[request]).count() as u64;
        assert_eq!(twin.comparison_counts().0, both.count() as u64);
        for answered in twin.paired_measurements() {
            assert_eq!(answered.staleness.reads, gets);
            assert_eq!(answered.reads.ok, gets);
            assert_eq!(answered.reads.ok + answered.writes.ok, twin.comparison_counts().0);
        }
        let only =
            |one: &BTreeMap<RequestId, bool>, other: &BTreeMap<RequestId, bool>| UnpairedCounts {
                in_progress: one.keys().filter(|request| !other.contains_key(request)).count()
                    as u64,
                never_requested: 0,
            };
        assert_eq!(twin.unpaired_counts(), [only(&here, &there), only(&there, &here)]);
        open += twin.unpaired_counts()[1].in_progress;
    }
    assert!(open > 0, "the twin answered something first");
}

#[test]
fn the_measurements_are_those_of_the_runs_once_all_is_answered() {
    let mut shown = Timeline::new(Lab::open(scenario()).expect("a run"));
    let mut twin = Companion::twin(&shown, TwinSetting::R(1)).expect("a twin");
    shown.advance_to(Instant::from_us(20_000_000));
    let quiet = ringside_lab::scenario::Workload { on: false, ..scenario().workload };
    shown.command(Command::Workload(quiet)).expect("the load goes off");
    shown.advance_to(Instant::from_us(25_000_000));
    while !twin.follow(&shown) {}
    assert_eq!(twin.unpaired_counts(), [UnpairedCounts::default(); 2]);
    for (lab, answered) in
        [shown.lab(), twin.timeline().lab()].into_iter().zip(twin.paired_measurements())
    {
        let measured = lab.measured();
        let report = lab.summary().report();
        assert_eq!(answered.staleness, measured.staleness);
        assert_eq!(answered.reads_with_siblings, measured.conflicts.reads);
        assert_eq!(answered.backward_reads, measured.sessions.monotonic_reads);
        assert_eq!(answered.reads_missing_own_write, measured.sessions.read_your_writes);
        assert_eq!((answered.reads.ok, answered.writes.ok), (report.reads.ok, report.writes.ok));
        assert_eq!(answered.reads.p99_ms, report.reads.latency_ms.p99);
    }
    let [here, there] = twin.paired_measurements();
    assert!(here.staleness.stale == 0 && there.staleness.stale > 0, "{:?}", there.staleness);
}
