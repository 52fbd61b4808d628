//! Counters and sets: who applies an update, and what a node must not forget.

use std::assert_matches;

use ringside_store::crdt::{DataType, State, Update};
use ringside_store::{Key, NodeId, Request, Response, UnavailableReason, Value};

use crate::harness::{TestCluster, quorum};

fn likes() -> Key {
    Key::new("likes").with_type(Some(DataType::Counter))
}

fn add(amount: u32) -> Request {
    Request::Update { key: likes(), update: Update::Increment(amount) }
}

/// Lists the entries of the counter on a node, as `A:2`.
fn entries(cluster: &TestCluster, node: u16) -> Vec<String> {
    let Some(State::Counter(counter)) =
        cluster.node(node).disk().get(&likes()).and_then(|held| held.state())
    else {
        return Vec::new();
    };
    counter.entries().iter().map(|(actor, count)| format!("{actor}:{}", count.added)).collect()
}

#[test]
fn a_coordinator_that_is_not_a_replica_forwards_the_update() {
    let mut cluster = TestCluster::new(4, quorum(3, 3, 3));
    let replicas = cluster.preference_list("likes");
    let outsider =
        (0..4).find(|node| !replicas.contains(node)).expect("four nodes, three replicas");
    assert!(cluster.complete(outsider, add(2)).is_ok());
    assert_eq!(entries(&cluster, replicas[2]), [format!("{}:2", NodeId(replicas[0]))]);
    assert!(entries(&cluster, outsider).is_empty());
}

#[test]
fn a_node_that_lost_its_disk_begins_a_new_entry() {
    let mut cluster = TestCluster::new(3, quorum(3, 3, 3));
    cluster.complete(0, add(5));
    cluster.wipe(0);
    cluster.restart(0);
    cluster.complete(0, add(1));
    assert_eq!(entries(&cluster, 1), ["A:5", "A':1"]);
}

#[test]
fn an_operation_of_the_wrong_type_is_refused() {
    let mut cluster = TestCluster::new(3, quorum(3, 2, 2));
    let wrong = [
        Request::Update { key: likes(), update: Update::Add(Value::new("milk")) },
        Request::Update { key: Key::new("x"), update: Update::Increment(1) },
        Request::Delete { key: likes(), context: ringside_store::version::Context::new() },
    ];
    for request in wrong {
        let response = cluster.complete(0, request);
        assert_matches!(
            response,
            Response::Unavailable { cause: UnavailableReason::WrongType, asked: 0, .. },
            "{response:?}"
        );
    }
}
