//! One person who writes through several nodes: what their clients know, and how the key ends up.

use ringside_lab::frame::{ClientReads, VersionFrame, client_reads};
use ringside_lab::{BuiltIn, Command, Focus, Lab};
use ringside_sim::ClientId;
use ringside_store::{Duration, NodeId};

const KEY: &str = "colour";

fn healthy() -> Lab {
    let mut scenario = BuiltIn::find("healthy").expect("built in").scenario().expect("valid");
    scenario.workload.on = false;
    Lab::open(scenario).expect("possible")
}

fn run_for(lab: &mut Lab, ms: u64) {
    lab.advance_to(lab.now() + Duration::from_ms(ms));
}

fn replicas(lab: &Lab) -> Vec<NodeId> {
    let key = lab.frame(&Focus { key: Some(KEY.into()), operation: None }).key.expect("selected");
    key.replicas.iter().map(|replica| replica.node).collect()
}

/// Writes as the app does: the client knows what the user has read elsewhere.
fn put(lab: &mut Lab, value: &str, through: Option<NodeId>) {
    lab.command(Command::Inform { key: KEY.into(), through }).expect("possible");
    let key = KEY.into();
    let value = value.into();
    lab.command(Command::Put { key, value, through, ttl: None }).expect("possible");
}

fn values(versions: &[VersionFrame]) -> Vec<&str> {
    versions.iter().filter_map(|version| version.value.as_deref()).collect()
}

#[test]
fn writes_on_both_sides_of_a_partition_leave_two_siblings() {
    let mut lab = healthy();
    let list = replicas(&lab);
    let here = list[0];
    let there = list[2];
    put(&mut lab, "blue", None);
    run_for(&mut lab, 200);
    lab.command(Command::Partition(vec![there])).expect("two sides");
    put(&mut lab, "red", Some(here));
    run_for(&mut lab, 600);
    let ClientReads { read, unread, .. } = client_reads(&lab, KEY, ClientId::at(there));
    assert_eq!((values(&read), values(&unread)), (vec![], vec!["red"]), "red has replaced blue");
    put(&mut lab, "green", Some(there));
    run_for(&mut lab, 600);
    lab.command(Command::Heal).expect("cut");
    lab.command(Command::Quorum { n: 3, r: 3, w: 3 }).expect("possible");
    lab.command(Command::Get { key: KEY.into(), through: None }).expect("possible");
    run_for(&mut lab, 600);
    let outcome = lab
        .frame(&Focus::default())
        .operation
        .and_then(|operation| operation.outcome)
        .expect("ended");
    let mut returned = values(&outcome.versions);
    returned.sort_unstable();
    assert_eq!(returned, ["green", "red"]);

    // The get is known at every node, so that a write through any of them replaces both.
    let ClientReads { read, unread, .. } = client_reads(&lab, KEY, ClientId::at(list[1]));
    assert_eq!((read.len(), unread.len()), (2, 0));

    // A link repeats what the clients knew.
    let (mut again, moment) = Lab::open_link(&lab.link()).expect("whole");
    again.advance_to(moment);
    assert_eq!(again.digest(), lab.digest());
}
