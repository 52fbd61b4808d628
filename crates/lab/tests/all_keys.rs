//! An outage of "All keys" is certain: under any fault, and while the members change, no request that it names succeeds.

use std::collections::BTreeMap;

use proptest::prelude::*;
use ringside_lab::scenario::Workload;
use ringside_lab::views::ring::all_keys::{Reach, ReachInputs};
use ringside_lab::{BuiltIn, Command, DirectedLink, Lab};
use ringside_sim::EntryKind;
use ringside_store::{Duration, Event, NodeId, RequestId};
use ringside_test_size::large_size;

const STEP: Duration = Duration::from_ms(10);

fn command() -> impl Strategy<Value = Command> {
    let node = || (0..6_u16).prop_map(NodeId);
    prop_oneof![
        3 => node().prop_map(Command::Crash),
        1 => node().prop_map(Command::Restart),
        1 => node().prop_map(Command::Pause),
        1 => node().prop_map(Command::Wipe),
        2 => prop::collection::vec(node(), 1..3).prop_map(Command::Partition),
        1 => (node(), node()).prop_map(|(from, to)| Command::Cut(vec![DirectedLink { from, to }])),
        1 => Just(Command::Heal),
        2 => (5..7_u16).prop_map(|number| Command::Join(NodeId(number))),
        2 => node().prop_map(Command::Leave),
        2 => (2..5_u16, 1..4_u16, 1..4_u16).prop_map(|(n, r, w)| Command::Quorum { n, r, w }),
    ]
}

/// Runs for a second, and returns the number of requests that an outage has named from their beginning to their end.
fn check_for_a_second(lab: &mut Lab) -> u32 {
    let mut named_count = 0;
    let mut open: BTreeMap<RequestId, _> = BTreeMap::new();
    let mut inputs = ReachInputs::of(lab);
    let mut reach = Reach::new(lab, &inputs);
    for _ in 0..100 {
        let first_entry = lab.entries_written();
        lab.advance_to(lab.now() + STEP);
        if inputs != ReachInputs::of(lab) {
            inputs = ReachInputs::of(lab);
            reach = Reach::new(lab, &inputs);
            open.clear();
            continue;
        }
        let sides = lab.sides();
        for entry in lab.journal(first_entry..u64::MAX) {
            match &entry.kind {
                EntryKind::Invoked { request, operation, key, .. } => {
                    open.insert(
                        *request,
                        (key.position() as f64 / u64::MAX as f64, *operation, false),
                    );
                }
                EntryKind::Node { node, event: Event::Coordinating { request, .. } } => {
                    let Some((turn, operation, is_named)) = open.get_mut(request) else { continue };
                    let side = sides.iter().position(|side| side.contains(node)).unwrap_or(0);
                    let centre = lab.cluster().placement().map(|placement| placement.centre(*node));
                    *is_named =
                        reach.range_at(*turn).expect("a range").outages.iter().any(|outage| {
                            outage.coordinators.side == side
                                && outage.stops.includes(*operation)
                                && outage.coordinators.centre.is_none_or(|own| Some(own) == centre)
                        });
                }
                EntryKind::Returned { request, outcome }
                    if let Some((.., true)) = open.remove(request) =>
                {
                    assert!(!outcome.is_ok(), "{entry:?} has succeeded");
                    named_count += 1;
                }
                _ => {}
            }
        }
    }
    named_count
}

fn under_traffic(name: &str, is_sloppy: bool) -> Lab {
    let mut scenario = BuiltIn::find(name).expect("a scenario").scenario().expect("it is valid");
    scenario.events.clear();
    scenario.workload =
        Workload { on: true, rate: 200.0, read_share: 0.5, keys: 100, ..Workload::default() };
    scenario.store.gossip.on = true;
    scenario.store.hints.on = is_sloppy;
    scenario.store.quorum.sloppy = is_sloppy;
    Lab::open(scenario).expect("it is valid")
}

#[test]
fn a_partition_has_outages_that_requests_meet() {
    // Without gossip, a sloppy quorum has no fallbacks.
    for is_sloppy in [false, true] {
        let mut lab = under_traffic("healthy", is_sloppy);
        let mut settings = lab.cluster().settings().clone();
        settings.gossip.on = !is_sloppy;
        lab.command(Command::Settings(Box::new(settings))).expect("it is possible");
        lab.command(Command::Partition(vec![NodeId(0), NodeId(1)])).expect("it is possible");
        assert!(check_for_a_second(&mut lab) > 10);
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(large_size(10, 60, 300)))]

    #[test]
    fn no_request_that_an_outage_names_succeeds(
        name in prop::sample::select(&["healthy", "local-quorum"][..]),
        is_sloppy in prop::bool::weighted(0.25),
        commands in prop::collection::vec(command(), 1..8),
    ) {
        let mut lab = under_traffic(name, is_sloppy);
        for command in commands {
            if lab.command(command).is_ok() {
                check_for_a_second(&mut lab);
            }
        }
    }
}
