//! Requests of clients and their outcomes.

use std::assert_matches;

use ringside_sim::{Cluster, ClusterError, Outcome};
use ringside_store::{Key, NodeId, Quorum};

use crate::fixture::{config, get, nodes, outcome, put, run_for, start, values};

#[test]
fn a_put_through_a_quorum_is_read_back() {
    let mut cluster = start(config());
    let id = put(&mut cluster, "colour", "blue", None);
    run_for(&mut cluster, 100);
    assert!(outcome(&cluster, id).is_some_and(|outcome| outcome.is_ok()));
    let id = get(&mut cluster, "colour", Some(4));
    run_for(&mut cluster, 100);
    assert_eq!(values(outcome(&cluster, id)), ["blue"]);
}

#[test]
fn a_put_replaces_what_its_client_has_seen() {
    let mut cluster = start(config());
    for value in ["blue", "red"] {
        put(&mut cluster, "colour", value, None);
        run_for(&mut cluster, 100);
    }
    let id = get(&mut cluster, "colour", None);
    run_for(&mut cluster, 100);
    assert_eq!(values(outcome(&cluster, id)), ["red"]);
}

#[test]
fn clients_at_two_nodes_have_separate_contexts() {
    let mut cluster = start(config());
    put(&mut cluster, "colour", "blue", Some(0));
    run_for(&mut cluster, 100);
    put(&mut cluster, "colour", "red", Some(1));
    run_for(&mut cluster, 100);
    let id = get(&mut cluster, "colour", None);
    run_for(&mut cluster, 100);
    assert_eq!(values(outcome(&cluster, id)), ["blue", "red"]);
}

#[test]
fn a_client_times_out_if_its_coordinator_crashes() {
    let mut cluster = start(config());
    let id = put(&mut cluster, "colour", "blue", Some(0));
    run_for(&mut cluster, 2);
    cluster.crash(NodeId(0)).expect("it runs");
    run_for(&mut cluster, 297);
    assert!(outcome(&cluster, id).is_none());
    run_for(&mut cluster, 2);
    assert_matches!(outcome(&cluster, id), Some(Outcome::Silence));
}

#[test]
fn a_larger_n_takes_effect_at_once_and_is_refused_beyond_the_nodes() {
    let mut cluster = start(config());
    cluster.set_quorum(Quorum::new(5, 5, 5).expect("possible")).expect("five nodes");
    let id = put(&mut cluster, "colour", "blue", None);
    run_for(&mut cluster, 200);
    assert!(outcome(&cluster, id).is_some_and(|outcome| outcome.is_ok()));
    assert!(cluster.nodes().all(|node| node.disk.live_keys() == 1));
    let six = Quorum::new(6, 1, 1).expect("possible");
    assert_eq!(cluster.set_quorum(six), Err(ClusterError::TooFewNodes { n: 6, nodes: 5 }));
    assert_eq!(cluster.quorum().n(), 5);
}

/// Writes as one person does who knows what they have read elsewhere.
fn put_informed(cluster: &mut Cluster, value: &str, through: Option<u16>) {
    cluster.inform(&Key::new("colour"), through.map(NodeId)).expect("a known node");
    put(cluster, "colour", value, through);
}

#[test]
fn informed_clients_conflict_only_on_two_sides_of_a_partition() {
    let mut cluster = start(config());
    for (value, through) in
        [("blue", Some(4)), ("red", Some(0)), ("green", None), ("pink", Some(1))]
    {
        put_informed(&mut cluster, value, through);
        run_for(&mut cluster, 100);
    }
    let id = get(&mut cluster, "colour", None);
    run_for(&mut cluster, 100);
    assert_eq!(values(outcome(&cluster, id)), ["pink"], "one person, one line of versions");

    cluster.partition(&nodes([0, 1])).expect("two sides");
    cluster.set_quorum(Quorum::new(5, 1, 1).expect("possible")).expect("five nodes");
    for (value, through) in [("left", Some(0)), ("still left", Some(1)), ("right", Some(3))] {
        put_informed(&mut cluster, value, through);
        run_for(&mut cluster, 100);
    }
    cluster.heal();
    cluster.set_quorum(Quorum::new(5, 5, 1).expect("possible")).expect("five nodes");
    let id = get(&mut cluster, "colour", None);
    run_for(&mut cluster, 200);
    let mut values = values(outcome(&cluster, id));
    values.sort();
    assert_eq!(values, ["right", "still left"]);
}
