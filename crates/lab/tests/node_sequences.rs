//! Every short sequence of faults and changes of membership on one node: a command is refused, or ends where it says.

use ringside_lab::faults::Fault;
use ringside_lab::{Command, Lab, Scenario};
use ringside_store::{Duration, NodeId, Status};
use ringside_test_size::large_size;
use serde_json::json;

/// The time in which the cluster completes a change.
const SETTLING_MS: u64 = 3_000;

fn wait(lab: &mut Lab, ms: u64) {
    lab.advance_to(lab.now() + Duration::from_ms(ms));
}

fn open(events: &serde_json::Value) -> Lab {
    let scenario = json!({
        "cluster": {"nodes": 3, "n": 2, "r": 1, "w": 2, "request_timeout": "100ms", "tokens": 1},
        "store": {"read_repair": "off", "gossip": {"on": true, "period": "100ms", "detection": {"timeout": {"after": "800ms"}}}},
        "events": events,
    });
    Lab::open(Scenario::parse(&scenario.to_string()).expect("a scenario")).expect("a run")
}

/// Lets the node be reached, and checks that all nodes end with it in the ring, or all without it.
fn check_end(mut lab: Lab, node: NodeId, is_member: bool) {
    let given = format!("{:?}", lab.commands());
    let is_down =
        lab.members().contains(&node) && lab.cluster().node(node).is_some_and(|view| !view.up);
    assert_eq!(lab.faults().holds(Fault::Down(node)), is_down, "{given}");
    for command in [Command::Heal, Command::Resume(node), Command::Restart(node)] {
        _ = lab.command(command);
    }
    wait(&mut lab, SETTLING_MS);
    for view in lab.cluster().nodes() {
        let status = view.disk.member(node).expect("all nodes know it").status;
        assert!(
            if is_member { status == Status::Normal } else { status.is_gone() },
            "{status:?} after {given}"
        );
    }
    assert!(lab.faults().is_empty() && lab.faults().is_gone(node) != is_member, "{given}");
}

/// Tries every next command, both at once and after a wait.
fn explore(lab: &Lab, node: NodeId, is_member: bool, depth: u32) {
    let remove = Command::Remove { node, notified_node: None };
    let commands = [
        Command::Crash,
        Command::Restart,
        Command::Wipe,
        Command::Pause,
        Command::Resume,
        Command::Isolate,
        Command::Leave,
        Command::Join,
    ];
    for command in commands.map(|command| command(node)).into_iter().chain([Command::Heal, remove])
    {
        let mut next = lab.clone();
        if let Err(refusal) = next.command(command.clone()) {
            assert!(refusal.to_string().contains(&node.to_string()), "{refusal}");
            assert_eq!(next.digest(), lab.digest());
            continue;
        }
        let is_member = match command {
            Command::Join(_) => true,
            Command::Leave(_) | Command::Remove { .. } => false,
            // A join or a leave of which no other node has heard is lost with the disk.
            Command::Wipe(_) => {
                let mut later = next.clone();
                wait(&mut later, 200);
                let entries = later.cluster().nodes().filter_map(|view| view.disk.member(node));
                let newest =
                    entries.max_by_key(|entry| (entry.epoch, entry.status)).expect("an entry");
                matches!(newest.status, Status::Joining | Status::Normal)
            }
            _ => is_member,
        };
        check_end(next.clone(), node, is_member);
        for ms in [0, SETTLING_MS].into_iter().filter(|_| depth > 1) {
            wait(&mut next, ms);
            explore(&next, node, is_member, depth - 1);
        }
    }
}

#[test]
fn each_command_is_refused_or_ends_where_it_says() {
    // Observers see the cluster as A does, so A is a case of its own.
    for node in [NodeId(0), NodeId(1)] {
        explore(&open(&json!([])), node, true, large_size(3, 3, 4));
    }
}

#[test]
fn a_scenario_brings_a_removed_node_back_with_the_writes_that_it_missed() {
    let mut lab = open(&json!([
        {"at": "1s", "do": {"crash": "B"}},
        {"at": "1s", "do": {"remove": {"node": "B"}}},
        {"at": "5s", "do": {"join": "B"}},
    ]));
    let node = NodeId(1);
    let mut names = (0..).map(|number| format!("k{number}"));
    let key = names
        .find(|name| lab.cluster().preference_list(&lab.key(name)).contains(&node))
        .expect("a key");
    wait(&mut lab, 4_000);
    lab.command(Command::Put { key: key.clone(), value: "new".into(), through: None, ttl: None })
        .expect("a write");
    wait(&mut lab, 1_000 + SETTLING_MS);
    assert!(lab.cluster().ring().nodes().contains(&node));
    assert!(lab.cluster().node(node).expect("a node").disk.get(&lab.key(&key)).is_some());
}
