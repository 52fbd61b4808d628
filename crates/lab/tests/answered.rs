//! Twins compare the operations that both runs have answered, and count the others.

use std::collections::BTreeSet;

use ringside_lab::timeline::Timeline;
use ringside_lab::twins::{Companion, TwinSetting, UnpairedCounts};
use ringside_lab::{BuiltIn, Lab, Scenario};
use ringside_sim::EntryKind;
use ringside_store::{Instant, RequestId};

fn scenario() -> Scenario {
    let mut scenario = BuiltIn::find("healthy").expect("built in").scenario().expect("a scenario");
    let json = r#"{ "exponential": { "mean": "40ms" } }"#;
    scenario.network.latency = serde_json::from_str(json).expect("a latency");
    scenario.workload.rate = 60.0;
    scenario
}

/// Returns the requests of a run that ended until `until`.
fn ended(mut scenario: Scenario, r: u16, until: Instant) -> BTreeSet<RequestId> {
    scenario.cluster.r = r;
    let mut lab = Lab::open(scenario).expect("a run");
    let mut ended = BTreeSet::new();
    lab.advance_with(until, u64::MAX, &mut |entry| {
        if let EntryKind::Returned { request, .. } = entry.kind {
            ended.insert(request);
        }
    });
    ended
}

#[test]
fn only_operations_that_both_have_answered_are_compared() {
    let mut shown = Timeline::new(Lab::open(scenario()).expect("a run"));
    let mut twin = Companion::twin(&shown, TwinSetting::R(1)).expect("a twin");
    let mut open = 0;
    for ms in [700, 1_500, 2_050, 3_333] {
        let until = Instant::from_us(ms * 1_000);
        shown.advance_to(until);
        while !twin.follow(&shown) {}
        let [here, there] = [2, 1].map(|r| ended(scenario(), r, until));
        let both = here.intersection(&there);
        assert_eq!(twin.comparison_counts().0, both.count() as u64);
        let only = |one: &BTreeSet<RequestId>, other: &BTreeSet<RequestId>| UnpairedCounts {
            in_progress: one.difference(other).count() as u64,
            never_requested: 0,
        };
        assert_eq!(twin.unpaired_counts(), [only(&here, &there), only(&there, &here)]);
        open += twin.unpaired_counts()[1].in_progress;
    }
    assert!(open > 0, "the twin answered something first");
}
