//! The properties of the swarm, on seeds beyond the first few thousand that it always runs.
#![cfg(not(target_arch = "wasm32"))]

use proptest::prelude::*;
use ringside_lab::{Command, Interest, Lab};
use ringside_store::{Duration, Instant, NodeId};
use ringside_test_size::{large_size, size};
use ringside_tests::swarm::plan::Plan;
use ringside_tests::swarm::split::Removals;
use ringside_tests::swarm::{self, quiescence};

proptest! {
    // A smaller seed is no simpler run.
    #![proptest_config(ProptestConfig { cases: size(3, 16), max_shrink_iters: 0, ..ProptestConfig::default() })]

    #[test]
    fn a_random_cluster_obeys_the_laws_of_counters_and_checkers(seed: u32) {
        prop_assert_eq!(swarm::run(seed.into(), true, &mut |_| {}).failure, None);
    }
}

/// Each seed has one of the rarest cases, which about one run in a thousand reaches.
#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_laws_hold_for_failed_writes_dropped_tombstones_and_keys_that_move() {
    for seed in [1_389, 3_874, 4_564, 5_787, 7_014, 9_403, 9_549, 15_013] {
        assert_eq!(swarm::run(seed, true, &mut |_| {}).failure, None, "seed {seed}");
    }
}

/// Runs for ten virtual seconds. Returns the events that were handled, and the longest queue at a whole second.
fn count_work(lab: &mut Lab) -> [u64; 2] {
    let handled_before = lab.cluster().handled();
    let mut longest_queue = 0;
    for _ in 0..10 {
        lab.advance_to(lab.now() + Duration::from_secs(1));
        longest_queue = longest_queue.max(lab.cluster().queued() as u64);
    }
    [lab.cluster().handled() - handled_before, longest_queue]
}

#[test]
fn under_steady_traffic_the_queue_and_the_events_of_a_second_stay_level() {
    for seed in 0..large_size(12, 20, 100) {
        let mut lab = Lab::open(Plan::draw(seed).scenario).unwrap().for_interest(Interest::Journal);
        if seed % 2 == 1 {
            lab.command(Command::Crash(NodeId(0))).unwrap();
        }
        lab.advance_to(Instant::from_us(10_000_000));
        let [early_events, early_queue] = count_work(&mut lab);
        lab.advance_to(Instant::from_us(90_000_000));
        let [late_events, late_queue] = count_work(&mut lab);
        assert!(
            2 * late_events <= 3 * early_events && late_queue <= 2 * early_queue + 20,
            "seed {seed}: {early_events} and then {late_events} events, {early_queue} and then {late_queue} queued"
        );
    }
}

/// Lists random clusters in which the two halves of a partition remove each other.
fn plans_with_a_split() -> impl Iterator<Item = Plan> {
    let can_split = |plan: &Plan| plan.scenario.store.gossip.on && plan.scenario.cluster.nodes > 3;
    (0..).map(Plan::draw).filter(can_split).map(|mut plan| {
        let nodes: Vec<NodeId> = (0..plan.scenario.cluster.nodes).map(NodeId).collect();
        let (left, right) = nodes.split_at(nodes.len() / 2);
        plan.commands = vec![(Instant::from_us(500_000), Command::Partition(left.to_vec()))];
        for (own, others) in [(left, right), (right, left)] {
            for (&by, &node) in own.iter().flat_map(|by| others.iter().map(move |node| (by, node)))
            {
                let removal = Command::Remove { node, notified_node: Some(by) };
                plan.commands.push((Instant::from_us(2_000_000), removal));
            }
        }
        plan
    })
}

#[test]
fn each_side_of_a_split_converges_and_the_run_is_counted() {
    for (index, plan) in plans_with_a_split().take(large_size(2, 15, 60)).enumerate() {
        let report = swarm::run_plan(plan);
        assert_eq!(report.failure, None, "plan {index}");
        assert_eq!(report.case_counts.split_runs, 2, "plan {index}");
    }
}

#[test]
fn a_split_that_no_removal_explains_fails() {
    let plan = plans_with_a_split().next().unwrap();
    let mut lab = Lab::open(plan.scenario).unwrap();
    for (_, command) in plan.commands {
        lab.command(command).unwrap();
    }
    lab.advance_to(lab.now() + Duration::from_secs(1));
    let error = quiescence::check(lab.cluster(), &Removals::default()).unwrap_err();
    assert!(error.to_string().contains("have split off"), "{error}");
}
