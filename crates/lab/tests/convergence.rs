//! The good thing happens: writes succeed and repairs finish, also where a dial or a second fault is in the way.

use ringside_lab::views::ring::ranges::lagging_copy_counts;
use ringside_lab::{Command, Focus, Lab, Scenario};
use ringside_store::{Duration, Instant, NodeId};
use serde_json::{Value, json};

/// Opens a scenario with commands at given seconds. With five nodes, the walk from the key `x` is A B C D E.
pub(crate) fn open(mut scenario: Value, events: &[(f64, Value)]) -> Lab {
    let event = |(at, command): &(f64, Value)| json!({ "at": format!("{at}s"), "do": command });
    scenario["events"] = events.iter().map(event).collect();
    if scenario["cluster"]["nodes"] == 5 {
        scenario["cluster"]["tokens"] = json!({ "ring": 100, "at": [31, 51, 71, 91, 11, 61] });
        scenario["keys"] = json!([{ "key": "x", "at": 25 }]);
    }
    Lab::open(Scenario::parse(&scenario.to_string()).expect("a scenario")).expect("it opens")
}

/// Runs until a second, and counts the replicas of keys that have been stale for a while.
fn stale_at(lab: &mut Lab, second: u64) -> u32 {
    lab.advance_to(Instant::ZERO + Duration::from_secs(second));
    lagging_copy_counts(lab).iter().sum()
}

fn put() -> Value {
    json!({ "put": { "key": "x", "value": "v", "through": "A" } })
}

fn sloppy(w: u16) -> Value {
    let store = json!({ "quorum": { "sloppy": true }, "gossip": { "on": true }, "hints": { "on": true, "window": "60s" } });
    json!({ "store": store, "cluster": { "nodes": 5, "w": w } })
}

/// C misses ten seconds of writes.
fn outage(mut scenario: Value) -> Lab {
    scenario["load"] = json!({ "rate": 200, "keys": 50_000, "read_share": 0 });
    open(
        scenario,
        &[
            (0.0, json!({ "crash": "C" })),
            (10.0, json!({ "restart": "C" })),
            (10.0, json!({ "load": { "on": false } })),
        ],
    )
}

#[test]
fn anti_entropy_goes_on_at_its_rate_between_rounds() {
    let anti_entropy = json!({ "on": true, "period": "800s", "keys_per_second": 50 });
    let mut lab =
        outage(json!({ "store": { "anti_entropy": anti_entropy }, "cluster": { "nodes": 3 } }));
    // B begins its first round after 200 s.
    let repaired = stale_at(&mut lab, 205) - stale_at(&mut lab, 215);
    assert!((490..=510).contains(&repaired), "{repaired} keys in ten seconds");
    assert_eq!(stale_at(&mut lab, 250), 0);
}

#[test]
fn every_peer_gets_its_turn_although_rounds_are_shorter_than_exchanges() {
    let scenario = json!({
        "cluster": { "nodes": 8, "r": 1, "w": 1 },
        "store": { "anti_entropy": { "on": true, "period": "100ms" } },
        "network": { "loss": 0.4, "latency": { "constant": "80ms" } },
        "load": { "rate": 100, "keys": 500, "read_share": 0 },
    });
    let mut lab =
        open(scenario, &[(4.0, json!({ "load": { "on": false } })), (4.0, json!({ "loss": 0 }))]);
    assert!(stale_at(&mut lab, 4) > 0);
    assert_eq!(stale_at(&mut lab, 20), 0);
}

#[test]
fn hints_drain_into_a_busy_node() {
    let mut lab = outage(json!({
        "store": { "hints": { "on": true, "holder": "coordinator" } },
        "cluster": { "service": { "time": { "constant": "4ms" }, "mailbox": 1_000 } },
    }));
    assert_eq!(stale_at(&mut lab, 60), 0);
    assert!(lab.cluster().nodes().all(|node| node.disk.hints().is_empty()));
}

#[test]
fn hints_that_wait_in_a_long_mailbox_are_not_sent_again_and_again() {
    let scenario = json!({
        "store": { "hints": { "on": true, "holder": "coordinator" } },
        "cluster": { "nodes": 5, "service": { "time": { "constant": "4ms" }, "mailbox": 5_000 } },
        "load": { "rate": 100, "keys": 100_000, "read_share": 0.2 },
    });
    let mut lab =
        open(scenario, &[(0.0, json!({ "crash": "C" })), (90.0, json!({ "restart": "C" }))]);
    assert!(stale_at(&mut lab, 90) > 3_000);
    assert_eq!(stale_at(&mut lab, 240), 0);
    assert!(lab.cluster().nodes().all(|node| node.disk.hints().is_empty() && node.waiting < 20));
}

#[test]
fn restarts_and_lost_messages_do_not_starve_anti_entropy() {
    let scenario = json!({ "store": { "anti_entropy": { "on": true, "period": "1h" } } });
    let c = NodeId(2);
    let mut restarted = outage(scenario.clone());
    for minute in [20, 40, 60] {
        stale_at(&mut restarted, minute * 60);
        restarted.command(Command::Crash(c)).expect("it is up");
        restarted.command(Command::Restart(c)).expect("it is down");
    }
    assert_eq!(stale_at(&mut restarted, 3_700), 0);

    let mut lossy = outage(scenario);
    assert!(stale_at(&mut lossy, 20) > 500);
    lossy.command(Command::Loss(0.1)).expect("a share");
    assert_eq!(stale_at(&mut lossy, 3_700), 0);
}

#[test]
fn only_clients_that_share_a_key_or_write_blindly_conflict() {
    for seed in 1..=3 {
        for (shared_keys, blind, is_racing) in
            [(false, 0, false), (true, 0, true), (false, 1, true)]
        {
            let measure = |order| {
                let load =
                    json!({ "rate": 200, "keys": 10, "shared_keys": shared_keys, "blind": blind });
                let mut lab = open(
                    json!({ "seed": seed, "load": load, "store": { "versions": { "order": order } } }),
                    &[],
                );
                stale_at(&mut lab, 10);
                lab.measured()
            };
            let with_clocks = measure("dotted");
            assert!(with_clocks.convergence_ms.writes > 100);
            assert_eq!(
                with_clocks.conflicts.reads > 0,
                is_racing,
                "shared: {shared_keys}, blind: {blind}"
            );
            assert!(is_racing || measure("last_write_wins").convergence_ms.lost == 0);
        }
    }
}

#[test]
fn a_write_reaches_every_replica() {
    let n = |n: u16| json!({ "quorum": { "n": n, "r": 1, "w": 1 } });
    let plain = json!({ "cluster": { "nodes": 5 } });
    let crash = |node| (1.0, json!({ "crash": node }));
    let restart = |node| (80.0, json!({ "restart": node }));
    let put_at_b = json!({ "put": { "key": "x", "value": "v", "through": "B" } });
    for (case, scenario, events) in [
        (
            "N rises while a node is down",
            plain.clone(),
            [crash("D"), (2.0, put()), (3.0, n(5)), restart("D")],
        ),
        (
            "N falls to the replica that lacks it",
            plain,
            [crash("A"), (2.0, put_at_b), restart("A"), (81.0, n(1))],
        ),
        (
            "it joins an old hint",
            sloppy(2),
            [crash("C"), (15.0, put()), (55.0, put()), restart("C")],
        ),
        (
            "hints are switched off before its timeout",
            sloppy(2),
            [
                (29.9, json!({ "crash": "C" })),
                (30.0, put()),
                (30.2, json!({ "settings": {} })),
                restart("C"),
            ],
        ),
        (
            "hints are switched off after it",
            sloppy(2),
            [crash("C"), (30.0, put()), (35.0, json!({ "settings": {} })), restart("C")],
        ),
    ] {
        let mut lab = open(scenario, &events);
        stale_at(&mut lab, 120);
        let key =
            lab.frame(&Focus { key: Some("x".to_owned()), operation: None }).key.expect("a key");
        assert!(key.agreed && !key.replicas[0].versions.is_empty(), "{case}: {key:?}");
    }
}

#[test]
fn a_sloppy_write_does_not_wait_for_a_crashed_joiner() {
    let mut lab = open(
        sloppy(3),
        &[(1.0, json!({ "join": "F" })), (1.9, json!({ "crash": "F" })), (60.0, put())],
    );
    stale_at(&mut lab, 62);
    assert_eq!(lab.frame(&Focus::default()).totals.writes.ok, 1);
}

#[test]
fn a_coordinator_avoids_a_node_only_until_it_answers_again() {
    let cut = json!({ "cut": [{ "from": "A", "to": "B" }] });
    let mut lab = open(sloppy(2), &[(1.0, cut), (10.0, put()), (30.0, json!("heal"))]);
    let is_used = [9, 20, 33].map(|second| {
        stale_at(&mut lab, second);
        lab.cluster()
            .node(NodeId(0))
            .and_then(|view| view.node)
            .expect("A runs")
            .believes_up(NodeId(1))
    });
    assert_eq!(is_used, [true, false, true]);
}
