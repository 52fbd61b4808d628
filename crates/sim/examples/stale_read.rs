//! A stale read across a partition. Run it with `cargo run -p ringside-sim --example stale_read`.

use ringside_sim::{Cluster, ClusterError, Config, EntryKind, Outcome};
use ringside_store::{Duration, Key, NodeId, Operation, Quorum, Response, Value};

const A: NodeId = NodeId(0);
const C: NodeId = NodeId(2);

fn main() -> Result<(), ClusterError> {
    // R + W is not above N, so a read can miss a write.
    let quorum = Quorum::new(3, 1, 2).expect("R and W are between 1 and N");
    let mut cluster = Cluster::new(Config { quorum, ..Config::default() })
        .expect("only a workload can be invalid");
    let key = Key::new("colour");

    cluster.request(Operation::Put, &key, Some(Value::new("blue")), Some(A))?;
    assert!(wait_for_response(&mut cluster).is_ok());

    cluster.partition(&[C])?;
    cluster.request(Operation::Put, &key, Some(Value::new("yellow")), Some(A))?;
    assert!(wait_for_response(&mut cluster).is_ok());

    cluster.request(Operation::Get, &key, None, Some(C))?;
    let Response::Found { siblings, .. } = wait_for_response(&mut cluster) else {
        panic!("the read has failed");
    };
    let values: Vec<&str> = siblings.values().map(Value::as_str).collect();
    println!("A and B have confirmed yellow, but a read through C gets {values:?}.");
    assert_eq!(values, ["blue"]);
    Ok(())
}

/// Lets a second of virtual time pass, and finds the client's response in the journal.
fn wait_for_response(cluster: &mut Cluster) -> Response {
    let first_entry = cluster.journal().written();
    cluster.advance(cluster.now() + Duration::from_secs(1), u64::MAX);
    let response = cluster.journal().since(first_entry).find_map(|entry| match &entry.kind {
        EntryKind::Returned { outcome: Outcome::Answered(response), .. } => Some(response.clone()),
        _ => None,
    });
    response.expect("the coordinator is up, so it answers")
}
