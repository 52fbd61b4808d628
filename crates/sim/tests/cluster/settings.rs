//! Settings, wall clocks and workloads.

use std::assert_matches;
use std::collections::BTreeMap;
use std::sync::Arc;

use ringside_sim::{ClockSkew, ClusterError, Config, EntryKind, Intervention, Workload};
use ringside_store::settings::{Order, ReadRepair};
use ringside_store::{
    Duration, Event, Instant, Key, Level, Levels, NodeId, Operation, Partitioning, Placement,
    Quorum, Settings, Value,
};

use crate::fixture::{config, get, interventions, outcome, put, run_for, start, values, workload};

/// Reads a key that one replica missed. Returns `true` if the read repaired it.
fn repairs(cluster: &mut ringside_sim::Cluster, key: &str) -> bool {
    let replicas = cluster.preference_list(&Key::new(key));
    cluster.isolate(replicas[2]).expect("there are others");
    put(cluster, key, "blue", Some(replicas[0].0));
    run_for(cluster, 150);
    cluster.heal();
    let from = cluster.journal().written();
    get(cluster, key, Some(replicas[0].0));
    run_for(cluster, 150);
    let mut entries = cluster.journal().since(from);
    entries
        .any(|entry| matches!(entry.kind, EntryKind::Node { event: Event::Repairing { .. }, .. }))
}

#[test]
fn settings_reach_every_node_at_once_and_paused_ones_when_they_resume() {
    let mut cluster = start(config());
    assert!(repairs(&mut cluster, "one"));
    let off = Settings { read_repair: ReadRepair::Off, ..Settings::default() };
    cluster.set_settings(off.clone());
    assert_eq!(*cluster.settings(), off);
    assert_matches!(
        interventions(&cluster).last(),
        Some((_, Intervention::Settings(recorded))) if **recorded == off);
    assert!(!repairs(&mut cluster, "two"));
    for node in (0..5).map(NodeId) {
        cluster.pause(node).expect("it runs");
    }
    cluster.set_settings(Settings::default());
    for node in (0..5).map(NodeId) {
        cluster.resume(node).expect("it is paused");
    }
    assert!(repairs(&mut cluster, "three"));
    for node in (0..5).map(NodeId) {
        cluster.crash(node).expect("it runs");
    }
    cluster.set_settings(off);
    for node in (0..5).map(NodeId) {
        cluster.restart(node).expect("it is stopped");
    }
    assert!(!repairs(&mut cluster, "four"), "a restart takes the settings in force");
}

#[test]
fn a_wrong_clock_stays_wrong_across_a_restart() {
    let skew = ClockSkew { skew_us: -250_000, drift_ppm: 40 };
    let clocks = [(NodeId(1), skew)].into();
    let mut cluster = start(Config { clocks, ..config() });
    let clock = |cluster: &ringside_sim::Cluster, node: usize| {
        let clock = cluster.nodes().nth(node).expect("a known node").clock;
        (clock.skew_us, clock.drift_ppm, clock.since)
    };
    assert_eq!(clock(&cluster, 1), (-250_000, 40, Instant::ZERO));
    assert_eq!(clock(&cluster, 0), (0, 0, Instant::ZERO));
    run_for(&mut cluster, 100);
    let other = ClockSkew { skew_us: 7, drift_ppm: -3 };
    cluster.set_clock(NodeId(2), other).expect("a known node");
    cluster.crash(NodeId(2)).expect("it runs");
    cluster.restart(NodeId(2)).expect("it is stopped");
    assert_eq!(clock(&cluster, 2), (7, -3, Instant::from_us(100_000)));
    let unknown = Err(ClusterError::UnknownNode(NodeId(9)));
    assert_eq!(cluster.set_clock(NodeId(9), other), unknown);
    let first = interventions(&cluster).remove(0).1;
    assert_matches!(first, Intervention::Clock { node: NodeId(2), skew } if skew == other);
}

#[test]
fn the_last_write_wins_by_the_clock_of_its_coordinator() {
    let found = |skew_us, crash: bool| {
        let mut settings = Settings::default();
        settings.versions.order = Order::LastWriteWins;
        let mut cluster = start(Config { settings, ..config() });
        let skew = ClockSkew { skew_us, drift_ppm: 0 };
        cluster.set_clock(NodeId(0), skew).expect("a known node");
        if crash {
            cluster.crash(NodeId(0)).expect("it runs");
            cluster.restart(NodeId(0)).expect("it is stopped");
        }
        put(&mut cluster, "colour", "blue", Some(0));
        run_for(&mut cluster, 200);
        put(&mut cluster, "colour", "red", Some(1));
        run_for(&mut cluster, 200);
        let id = get(&mut cluster, "colour", Some(2));
        run_for(&mut cluster, 200);
        values(outcome(&cluster, id))
    };
    assert_eq!(found(0, false), ["red"]);
    assert_eq!(found(10_000_000, false), ["blue"], "A is ten seconds ahead");
    assert_eq!(found(10_000_000, true), ["blue"], "and it still is after a restart");
}

/// Returns the number of the nodes that a get through A asks, and the answers that it needs.
fn asks(cluster: &mut ringside_sim::Cluster) -> (usize, u16) {
    let id = get(cluster, "colour", Some(0));
    run_for(cluster, 200);
    let entries = cluster.journal().since(0);
    let mut asked = entries.filter_map(|entry| match &entry.kind {
        EntryKind::Node { event: Event::Coordinating { request, asked, needed, .. }, .. } => {
            (*request == id).then_some((asked.len(), *needed))
        }
        _ => None,
    });
    asked.next_back().expect("A coordinates it")
}

#[test]
fn levels_count_by_data_centre_until_the_numbers_are_set() {
    let n = 5;
    let replicas = vec![3, 2];
    let placement = Some(Arc::new(Placement { replicas, racks: Vec::new() }));
    let quorum = Quorum::new(n, 1, 1).expect("possible sizes");
    let levels = Levels { read: Some(Level::LocalQuorum), write: None };
    let mut cluster = start(Config { quorum, levels, placement, ..config() });
    assert_eq!(Ok(cluster.quorum()), Quorum::new(n, 2, 1), "the least majority is that of two");
    assert_eq!(asks(&mut cluster), (3, 2));
    let write = Levels { read: None, write: Some(Level::EachQuorum) };
    cluster.set_levels(write).expect("there are data centres");
    assert_eq!(cluster.levels(), Levels { read: levels.read, ..write }, "the other one stays");
    assert_eq!(Ok(cluster.quorum()), Quorum::new(n, 2, 4));
    let more = Quorum::new(4, 2, 2).expect("possible sizes");
    let refused = Err(ClusterError::PlacedReplicas { n: 4, placed: n });
    assert_eq!(cluster.set_quorum(more), refused);
    let numbers = Quorum::new(n, 3, 3).expect("possible sizes");
    cluster.set_quorum(numbers).expect("the same N");
    assert_eq!((cluster.levels(), cluster.quorum()), (Levels::default(), numbers));
    assert_eq!(asks(&mut cluster), (5, 3));
    assert_matches!(
        interventions(&cluster)[..],
        [(_, Intervention::Levels { .. }), (_, Intervention::Levels { levels: ended, .. }), (_, Intervention::Quorum(_))]
            if ended == Levels::default());
}

#[test]
fn a_level_of_data_centres_needs_data_centres() {
    let mut cluster = start(config());
    let levels = |read| Levels { read: Some(read), write: None };
    let refused = Err(ClusterError::NoDataCentres(Level::LocalOne));
    assert_eq!(cluster.set_levels(levels(Level::LocalOne)), refused);
    assert_eq!(cluster.levels(), Levels::default());
    cluster.set_levels(levels(Level::All)).expect("it needs none");
    assert_eq!(asks(&mut cluster), (3, 3));
}

#[test]
fn the_ring_can_have_equal_partitions() {
    let partitioning = Partitioning::EqualPartitions { partitions: 30 };
    let cluster = start(Config { partitioning: partitioning.clone(), ..config() });
    assert_eq!(**cluster.ring(), partitioning.ring((0..5).map(NodeId)));
    let list = cluster.preference_list(&Key::new("colour"));
    assert_eq!(list.len(), 3);
}

#[test]
fn n_is_bounded_by_the_nodes() {
    let mut cluster = start(config());
    let six = Quorum::new(6, 1, 1).expect("possible");
    assert_eq!(cluster.set_quorum(six), Err(ClusterError::TooFewNodes { n: 6, nodes: 5 }));
}

/// Counts the operations of a load by name, and those of them with a time to live.
fn operations(workload: Workload) -> BTreeMap<String, (u32, u32)> {
    let mut cluster = start(Config { load: Some(workload), ..config() });
    run_for(&mut cluster, 3_000);
    let mut counts: BTreeMap<String, (u32, u32)> = BTreeMap::new();
    for entry in cluster.journal().since(0) {
        if let EntryKind::Invoked { operation, ttl, .. } = &entry.kind {
            let count = counts.entry(operation.to_string()).or_default();
            *count = (count.0 + 1, count.1 + u32::from(ttl.is_some()));
        }
    }
    counts.insert("skipped".to_owned(), (cluster.skipped_writes() as u32, 0));
    counts
}

#[test]
fn a_workload_has_deletes_and_puts_with_a_time_to_live() {
    let plain = operations(workload(200.0));
    assert!(!plain.contains_key("delete") && plain.values().all(|count| count.1 == 0));
    let ttl = Some(Duration::from_secs(2));
    let odd = operations(Workload { delete_share: 0.3, ttl, ..workload(200.0) });
    assert_eq!(odd["get"], plain["get"]);
    assert_eq!(
        odd["put"].0 + odd["delete"].0 + odd["skipped"].0,
        plain["put"].0 + plain["skipped"].0
    );
    assert!(odd["delete"].0 > 50 && odd["put"].1 == odd["put"].0 && odd["delete"].1 == 0);
}

#[test]
fn blind_puts_create_siblings() {
    let max_siblings = |workload: Workload| {
        let mut cluster = start(Config { load: Some(workload), ..config() });
        run_for(&mut cluster, 2_000);
        cluster.nodes().flat_map(|n| n.disk.iter().map(|(_, s)| s.len()).collect::<Vec<_>>()).max()
    };
    let sparse = Workload { read_share: 0.1, ..workload(20.0) };
    assert!(max_siblings(sparse.clone()) <= Some(2));
    assert!(max_siblings(Workload { blind: 1.0, ..sparse }) > Some(3));
}

#[test]
fn a_put_can_set_a_time_to_live() {
    let mut cluster = start(config());
    let ttl = Duration::from_secs(5);
    let key = Key::new("colour");
    let id = cluster.put_with_ttl(ttl, &key, Value::new("blue"), Some(NodeId(0))).expect("known");
    put(&mut cluster, "colour", "red", None);
    let puts: Vec<_> = cluster
        .journal()
        .since(0)
        .filter_map(|entry| match &entry.kind {
            EntryKind::Invoked { request, operation: Operation::Put, ttl, .. } => {
                Some((*request, *ttl))
            }
            _ => None,
        })
        .collect();
    assert_eq!((puts[0], puts[1].1), ((id, Some(ttl)), None));
    let unknown = cluster.put_with_ttl(ttl, &key, Value::new("blue"), Some(NodeId(9)));
    assert_eq!(unknown, Err(ClusterError::UnknownNode(NodeId(9))));
    cluster.put_with_ttl(ttl, &Key::new("taste"), Value::new("sweet"), None).expect("known");
    let mut taste = |ms| {
        run_for(&mut cluster, ms);
        let id = get(&mut cluster, "taste", None);
        run_for(&mut cluster, 200);
        values(outcome(&cluster, id))
    };
    assert_eq!(taste(1_000), ["sweet"]);
    assert!(taste(4_500).is_empty(), "it has expired");
}
