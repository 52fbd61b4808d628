//! Every small case of a change of membership with a fault.
//!
//! One key has three replicas, and a write misses one of them. A node joins, leaves or is removed, and a fault strikes
//! at each phase of that change. The tests then look at the disks, and read through every node.

use ringside_lab::guarantees::{Finding, Invariant, InvariantStatus, invariants, read_guarantee};
use ringside_lab::{Command, DirectedLink, Lab, Scenario};
use ringside_sim::EntryKind;
use ringside_store::{Duration, Event, NodeId};
use serde_json::json;

const KEY: &str = "x";
const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);
const C: NodeId = NodeId(2);
/// The time in which a change ends, even if a node must first be suspected.
const SETTLING_MS: u64 = 5_000;

/// Opens a cluster in which A, B and C hold the key, and a new node would replace C. Nothing repairs a replica.
fn open(nodes: u16, r: u16) -> Lab {
    let mut tokens: Vec<u16> = (1..=nodes).map(|number| 10 * number).collect();
    tokens.push(25);
    let scenario = json!({
        "cluster": {"nodes": nodes, "r": r, "w": 4 - r, "request_timeout": "100ms", "tokens": {"ring": 100, "at": tokens}},
        "keys": [{"key": KEY, "at": 5}],
        "store": {
            "read_repair": "off",
            "gossip": {"on": true, "period": "200ms", "detection": {"timeout": {"after": "1500ms"}}},
        },
    });
    Lab::open(Scenario::parse(&scenario.to_string()).expect("a scenario")).expect("a run")
}

fn wait(lab: &mut Lab, ms: u64) {
    lab.advance_to(lab.now() + Duration::from_ms(ms));
}

fn execute(lab: &mut Lab, command: Command) {
    lab.command(command).expect("the command is possible");
}

fn write(lab: &mut Lab, value: &str, through: NodeId) {
    execute(
        lab,
        Command::Put {
            key: KEY.to_owned(),
            value: value.to_owned(),
            through: Some(through),
            ttl: None,
        },
    );
    wait(lab, 120);
}

/// Opens a cluster with R = W = 2, in which a write has missed one replica.
fn with_write_that_missed(nodes: u16, missed: NodeId) -> Lab {
    let mut lab = open(nodes, 2);
    let coordinator = if missed == A { B } else { A };
    execute(&mut lab, Command::Cut(vec![DirectedLink { from: coordinator, to: missed }]));
    write(&mut lab, "v1", coordinator);
    execute(&mut lab, Command::Heal);
    assert_eq!(holder_count(&lab), 2);
    lab
}

fn node_ids(lab: &Lab) -> Vec<NodeId> {
    lab.cluster().nodes().map(|view| view.id).collect()
}

fn holder_count(lab: &Lab) -> usize {
    let key = lab.key(KEY);
    lab.cluster().nodes().filter(|view| view.disk.get(&key).is_some()).count()
}

fn status(lab: &Lab, invariant: Invariant) -> InvariantStatus {
    invariants(lab, None)
        .into_iter()
        .find(|status| status.invariant == invariant)
        .expect("it is listed")
}

/// Returns the run at the start of a change, and after each event that takes the change a step further.
fn phases(mut lab: Lab) -> Vec<Lab> {
    let end = lab.now() + Duration::from_ms(SETTLING_MS);
    let mut phases = vec![lab.clone()];
    loop {
        let mut is_new_phase = false;
        let has_ended = lab.advance_with(end, 1, &mut |entry| {
            let EntryKind::Node { event, .. } = &entry.kind else { return };
            is_new_phase |= matches!(
                event,
                Event::MemberChanged { .. }
                    | Event::StreamBegan { .. }
                    | Event::Streamed { keys: 1, .. }
                    | Event::HandingOff { .. }
                    | Event::HandedOff { .. }
            );
        });
        if has_ended {
            return phases;
        }
        if is_new_phase {
            phases.push(lab.clone());
        }
    }
}

/// Lists each crash, each wipe and each partition into two sides, with the command that ends it.
fn faults(lab: &Lab) -> Vec<(Command, Command)> {
    let nodes = node_ids(lab);
    let mut faults = Vec::new();
    for (index, &node) in nodes.iter().enumerate() {
        faults.push((Command::Crash(node), Command::Restart(node)));
        faults.push((Command::Wipe(node), Command::Restart(node)));
        faults.push((Command::Partition(vec![node]), Command::Heal));
        for &other in &nodes[..index] {
            faults.push((Command::Partition(vec![other, node]), Command::Heal));
        }
    }
    faults
}

/// Reads through every member at once. No read may be stale if overlap was guaranteed before. Returns whether it was.
fn read_everywhere(lab: &Lab, context: &str) -> bool {
    if status(lab, Invariant::Overlap).why_not_guaranteed.is_some() {
        return false;
    }
    let mut lab = lab.clone();
    for node in node_ids(&lab) {
        execute(&mut lab, Command::Get { key: KEY.to_owned(), through: Some(node) });
    }
    wait(&mut lab, 120);
    assert_eq!(status(&lab, Invariant::Overlap).finding, Finding::Holds, "{context}");
    true
}

/// Lets a fault strike and end. `lost_disks` counts the removed node.
fn check_fault(
    mut lab: Lab,
    (fault, recovery): (Command, Command),
    lost_disks: usize,
    context: &str,
) {
    let lost_disks = lost_disks + usize::from(matches!(fault, Command::Wipe(_)));
    execute(&mut lab, fault);
    wait(&mut lab, SETTLING_MS);
    assert!(holder_count(&lab) + lost_disks >= 2, "{context}");
    read_everywhere(&lab, context);

    // With a second write, the two sides of a partition can differ.
    let mut rewritten = lab.clone();
    write(&mut rewritten, "v2", A);
    read_everywhere(&rewritten, context);
    execute(&mut rewritten, recovery.clone());
    read_everywhere(&rewritten, context);

    execute(&mut lab, recovery);
    wait(&mut lab, SETTLING_MS);
    assert!(holder_count(&lab) + lost_disks >= 2, "{context}");
    assert!(read_everywhere(&lab, context) || lost_disks > 0, "overlap does not return: {context}");
    let durable = status(&lab, Invariant::Durable);
    assert!(
        lost_disks == 2
            || (durable.finding == Finding::Holds && durable.why_not_guaranteed.is_none()),
        "{context}"
    );
}

/// Tries a change with every missed replica, every phase and every fault.
fn check_change(nodes: u16, change: &Command) {
    for missed in [A, B, C] {
        let mut lab = with_write_that_missed(nodes, missed);
        let removed = if let Command::Remove { node, .. } = change { Some(*node) } else { None };
        if let Some(node) = removed {
            execute(&mut lab, Command::Crash(node));
        }
        execute(&mut lab, change.clone());
        let phases = phases(lab);
        assert!(phases.len() > 1);
        for phase in phases {
            let context = format!("{nodes} nodes, {missed} missed, {change:?}, at {}", phase.now());
            assert!(read_everywhere(&phase, &context) || removed.is_some(), "{context}");
            for fault in faults(&phase) {
                if removed.is_none_or(|node| fault.1 != Command::Restart(node)) {
                    let context = format!("{context}: {:?}", fault.0);
                    check_fault(phase.clone(), fault, removed.iter().count(), &context);
                }
            }
        }
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_join_keeps_its_word_under_every_fault() {
    for nodes in [3, 4] {
        check_change(nodes, &Command::Join(NodeId(nodes)));
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_leave_keeps_its_word_under_every_fault() {
    for nodes in [3, 4] {
        (0..nodes).for_each(|node| check_change(nodes, &Command::Leave(NodeId(node))));
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_removal_keeps_its_word_under_every_fault() {
    for nodes in [3, 4] {
        for node in (0..nodes).map(NodeId) {
            check_change(nodes, &Command::Remove { node, notified_node: None });
        }
    }
}

#[test]
fn a_new_replica_finds_the_write_although_the_old_one_is_down() {
    let d = NodeId(3);
    for (nodes, change) in
        [(3, Command::Join(d)), (4, Command::Remove { node: C, notified_node: None })]
    {
        for missed in [A, B] {
            let mut lab = with_write_that_missed(nodes, missed);
            execute(&mut lab, Command::Crash(C));
            execute(&mut lab, change.clone());
            wait(&mut lab, SETTLING_MS);
            let disk = lab.cluster().node(d).expect("D exists").disk;
            assert!(disk.get(&lab.key(KEY)).is_some(), "{change:?}, {missed} missed");
        }
    }
}

#[test]
fn a_node_that_has_missed_a_join_is_named_until_it_hears() {
    let mut lab = open(3, 1);
    execute(&mut lab, Command::Crash(C));
    execute(&mut lab, Command::Join(NodeId(3)));
    wait(&mut lab, SETTLING_MS);
    execute(&mut lab, Command::Restart(C));
    let reason = |lab: &Lab| status(lab, Invariant::Overlap).why_not_guaranteed;
    assert_eq!(reason(&lab).as_deref(), Some("C does not know yet that D has joined."));
    wait(&mut lab, SETTLING_MS);
    assert_eq!(reason(&lab), None);
}

#[test]
fn a_node_that_has_missed_the_end_of_a_leave_is_named() {
    let mut lab = open(4, 1);
    execute(&mut lab, Command::Leave(C));
    while !lab.cluster().node(C).is_some_and(|view| view.disk.status().is_gone()) {
        lab.step();
    }
    execute(&mut lab, Command::Partition(vec![B]));
    wait(&mut lab, SETTLING_MS);
    let reason = status(&lab, Invariant::Overlap).why_not_guaranteed;
    assert_eq!(reason.as_deref(), Some("B does not know yet that C has left."));
}

#[test]
fn a_split_is_the_reason_once_both_sides_have_removed_each_other() {
    let split = "Nodes have removed each other, so the cluster is split.";
    let mut lab = with_write_that_missed(4, A);
    execute(&mut lab, Command::Partition(vec![A, B]));
    for (node, by) in [(C, A), (NodeId(3), A), (A, C), (B, C)] {
        assert_ne!(read_guarantee(&lab).reason().as_deref(), Some(split));
        execute(&mut lab, Command::Remove { node, notified_node: Some(by) });
        wait(&mut lab, SETTLING_MS);
    }
    execute(&mut lab, Command::Heal);
    wait(&mut lab, SETTLING_MS);
    for invariant in [Invariant::Durable, Invariant::Overlap, Invariant::ReadYourWrites] {
        assert_eq!(status(&lab, invariant).why_not_guaranteed.as_deref(), Some(split));
    }
    let reads = read_guarantee(&lab);
    assert_eq!(reads.exceptions.len(), 1);
    assert_eq!(reads.reason().as_deref(), Some(split));
    assert_eq!(reads.describe_simply(), "A read can miss the last write.");
}

#[test]
fn a_former_replica_that_outlives_a_tombstone_ends_the_guarantee() {
    let mut lab = open(3, 1);
    let mut settings = lab.cluster().settings().clone();
    settings.deletes.grace = Some(Duration::from_secs(1));
    execute(&mut lab, Command::Settings(Box::new(settings)));
    write(&mut lab, "v0", A);
    execute(&mut lab, Command::Crash(C));
    execute(&mut lab, Command::Join(NodeId(3)));
    wait(&mut lab, SETTLING_MS);
    execute(&mut lab, Command::Delete { key: KEY.to_owned(), through: Some(A) });
    wait(&mut lab, 500);
    assert!(read_everywhere(&lab, "with tombstones"));
    wait(&mut lab, SETTLING_MS);
    execute(&mut lab, Command::Restart(C));
    wait(&mut lab, SETTLING_MS);
    assert!(holder_count(&lab) > 0, "the value is back");
    assert!(!read_everywhere(&lab, "without tombstones"));
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn changes_without_faults_keep_overlap_and_durability_throughout() {
    let changes = [
        json!([{"at": "2s", "do": {"join": "G"}}]),
        json!([{"at": "2s", "do": {"leave": "B"}}]),
        json!([{"at": "2s", "do": {"join": "G"}}, {"at": "3.5s", "do": {"join": "H"}}, {"at": "4s", "do": {"leave": "A"}}]),
    ];
    for events in changes {
        for (seed, partitions) in [None, Some(8), Some(8), Some(12)].into_iter().enumerate() {
            let scenario = json!({
                "seed": seed,
                "cluster": {"nodes": 6, "r": 1, "w": 3, "partitions": partitions},
                "store": {"gossip": {"on": true, "period": "200ms"}, "streaming": {"keys_per_second": 20}},
                "load": {"rate": 100, "keys": 100, "read_share": 0.5},
                "events": events,
            });
            let mut lab = Lab::open(Scenario::parse(&scenario.to_string()).expect("a scenario"))
                .expect("a run");
            for _ in 0..1_500 {
                wait(&mut lab, 20);
                for status in &invariants(&lab, None)[..2] {
                    let is_kept =
                        status.why_not_guaranteed.is_none() && status.finding == Finding::Holds;
                    assert!(is_kept, "{status:?} at {} in {scenario}", lab.now());
                }
            }
            assert!(
                lab.cluster().nodes().all(|view| !view.disk.status().is_moving()),
                "{scenario}"
            );
        }
    }
}
