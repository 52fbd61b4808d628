//! 4.6: sloppy quorums, and hints that survive a crash but not a wipe.

use std::assert_matches;

use ringside_store::{Detection, Duration, NodeId, Response};

use crate::harness::{TestCluster, put, quorum};

/// Creates a cluster on which the key's first primary has crashed and is known to be down. Returns
/// also the numbers of that primary, of another primary that coordinates, and of the fallback.
fn with_one_down() -> (TestCluster, u16, u16, u16) {
    let mut cluster = TestCluster::with(5, quorum(3, 2, 3), |settings| {
        settings.quorum.sloppy = true;
        settings.hints.on = true;
        settings.gossip.on = true;
        settings.gossip.detection = Detection::Timeout { after: Duration::from_secs(5) };
    });
    let list = cluster.preference_list("k");
    let next =
        cluster.node(list[1]).ring().preference_list(ringside_store::Key::new("k").position(), 4);
    cluster.run(Duration::from_secs(3));
    cluster.crash(list[0]);
    cluster.run(Duration::from_secs(20));
    (cluster, list[0], list[1], next[3].0)
}

fn hints(cluster: &TestCluster, holder: u16) -> Vec<(NodeId, u32)> {
    cluster.node(holder).disk().hints().targets().collect()
}

#[test]
fn the_next_node_is_the_fallback_and_hands_over() {
    let (mut cluster, down, coordinator, fallback) = with_one_down();
    assert!(cluster.complete(coordinator, put("k", "v")).is_ok(), "W = 3 with one of three down");
    assert_eq!(hints(&cluster, fallback), [(NodeId(down), 1)]);
    assert!(
        cluster.held(fallback, "k").is_empty(),
        "a hint is kept apart from the node's own keys"
    );
    assert_eq!(cluster.read(coordinator, "k"), ["v"]);
    cluster.restart(down);
    cluster.run(Duration::from_secs(10));
    assert_eq!(cluster.held(down, "k"), ["v"]);
    assert!(hints(&cluster, fallback).is_empty(), "a delivered hint is dropped");
}

#[test]
fn a_hint_survives_a_crash_of_its_holder() {
    let (mut cluster, down, coordinator, fallback) = with_one_down();
    cluster.complete(coordinator, put("k", "v"));
    cluster.crash(fallback);
    cluster.restart(fallback);
    assert_eq!(hints(&cluster, fallback), [(NodeId(down), 1)]);
    cluster.restart(down);
    cluster.run(Duration::from_secs(20));
    assert_eq!(cluster.held(down, "k"), ["v"]);
}

#[test]
fn a_hint_is_lost_with_its_holders_disk() {
    let (mut cluster, down, coordinator, fallback) = with_one_down();
    cluster.complete(coordinator, put("k", "v"));
    cluster.wipe(fallback);
    cluster.restart(down);
    cluster.run(Duration::from_secs(60));
    assert!(
        cluster.held(down, "k").is_empty(),
        "only anti-entropy or a read repair can restore it"
    );
}

/// With N = 1 only the fallback holds the write, and the read asks it.
#[test]
fn a_read_finds_what_a_fallback_keeps() {
    let (mut cluster, down, ..) = with_one_down();
    cluster.reconfigure(|config| config.quorum = quorum(1, 1, 1));
    let others: Vec<u16> = (0..5).filter(|node| *node != down).collect();
    assert!(cluster.complete(others[0], put("k", "v")).is_ok());
    for node in others {
        assert_eq!(cluster.read(node, "k"), ["v"]);
    }
}

#[test]
fn a_strict_quorum_has_no_fallbacks() {
    let (mut cluster, _, coordinator, _) = with_one_down();
    cluster
        .reconfigure(|config| std::sync::Arc::make_mut(&mut config.settings).quorum.sloppy = false);
    let response = cluster.complete(coordinator, put("k", "v"));
    assert_matches!(
        response,
        Response::Unavailable { answered: 2, needed: 3, asked: 3, .. },
        "{response:?}"
    );
}
