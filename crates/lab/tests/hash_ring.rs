//! Frames of the hash ring, compared with a naive look at every disk.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;
use ringside_lab::views::ring::ranges::{self, HashRingData, hash_ring_data, last_member_change};
use ringside_lab::{BuiltIn, Command, Focus, Lab};
use ringside_sim::{Entry, EntryKind};
use ringside_staleness::oracle::Agreement;
use ringside_store::settings::Order;
use ringside_store::version::{Dot, Siblings, Version};
use ringside_store::{Duration, Event, Instant, Key, NodeId};

fn open(name: &str, seed: u64) -> Lab {
    let mut scenario =
        BuiltIn::find(name).expect("it is built in").scenario().expect("it is right");
    scenario.seed = seed;
    Lab::open(scenario).expect("it can be opened")
}

fn ms(ms: u64) -> Instant {
    Instant::ZERO + Duration::from_ms(ms)
}

/// Returns the sort key of a version under last write wins. At equal timestamps a delete sorts after a put.
fn last_write_rank(version: &Version) -> (u64, Instant, bool, Dot) {
    let is_delete = version.is_tombstone() && version.expires.is_none();
    (version.rank, version.written, is_delete, version.dot)
}

/// Whether a copy has everything of another one: the same versions, or others that replace them.
fn has(held: &Siblings, other: &Siblings, latest_wins: bool) -> bool {
    let had = |version: &Version| {
        let has = |own: &Version| {
            let is_ordered = latest_wins || version.rank > 0 && own.rank > 0;
            own.dot == version.dot
                || !latest_wins && own.past.contains(version.dot)
                || is_ordered && last_write_rank(own) > last_write_rank(version)
        };
        held.iter().any(|own| has(own))
    };
    other.iter().all(|version| had(version))
}

/// Scans all disks, and returns for each key the agreement of its replicas and the nodes that lack a version.
fn naive(lab: &Lab) -> BTreeMap<String, (Agreement, Vec<NodeId>)> {
    let cluster = lab.cluster();
    let latest_wins = cluster.settings().versions.order == Order::LastWriteWins;
    let nodes: Vec<_> = cluster.nodes().collect();
    let keys: BTreeSet<Key> =
        nodes.iter().flat_map(|node| node.disk.iter().map(|(key, _)| key.clone())).collect();
    let mut found = BTreeMap::new();
    for key in keys {
        let list = cluster.preference_list(&key);
        let stored_at =
            |node: &NodeId| nodes[node.index()].disk.get(&key).cloned().unwrap_or_default();
        let replicas: Vec<Siblings> = list.iter().map(stored_at).collect();
        if replicas.iter().all(Siblings::is_empty) {
            continue;
        }
        let lacks = |own: &Siblings| replicas.iter().any(|other| !has(own, other, latest_wins));
        let lacking: Vec<NodeId> = list
            .iter()
            .zip(&replicas)
            .filter(|(_, own)| lacks(own))
            .map(|(node, _)| *node)
            .collect();
        let is_full = replicas.iter().all(|replica| *replica == replicas[0]);
        let agreement = match lacking.len() {
            _ if is_full => Agreement::Full,
            all if all == replicas.len() => Agreement::Apart,
            _ => Agreement::Behind,
        };
        found
            .insert(key.name().to_owned(), (agreement, if is_full { Vec::new() } else { lacking }));
    }
    found
}

fn listed(frame: &HashRingData) -> BTreeMap<String, (Agreement, Vec<NodeId>)> {
    let keys = frame.keys.iter();
    keys.map(|point| (point.key.clone(), (point.agreement, point.lacking.clone()))).collect()
}

const SCENARIOS: [&str; 7] =
    ["healthy", "partition", "hints", "last-write-wins", "register", "join-leave", "tombstones"];

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn keys_agree_with_the_disks(
        which in 0..SCENARIOS.len(),
        seed in 0..1_000_u64,
        stops in prop::collection::vec(1..2_500_u64, 1..8),
        wiped in prop::option::of(0..5_u16),
    ) {
        let mut lab = open(SCENARIOS[which], seed);
        for stop in stops {
            lab.advance_to(lab.now() + Duration::from_ms(stop));
            let frame = hash_ring_data(&lab, usize::MAX);
            let expected = naive(&lab);
            prop_assert_eq!(&listed(&frame), &expected);
            prop_assert_eq!(frame.key_count, expected.len() as u64);
            prop_assert!(frame.keys.is_sorted_by(|a, b| a.position <= b.position));
            let backlog: u64 = frame.nodes.iter().map(|node| u64::from(node.backlog)).sum();
            prop_assert_eq!(backlog, lab.measured().debt.pairs);
            prop_assert!(frame.nodes.iter().all(|node| node.overdue <= node.backlog));
            let shares = lab.cluster().ring().shares(lab.cluster().quorum().n());
            for node in &frame.nodes {
                let share = shares.iter().find(|share| share.0 == node.id).map_or(0.0, |share| share.1);
                prop_assert!((share - node.replica_share).abs() < 1e-12);
            }
        }
        if let Some(node) = wiped.filter(|_| SCENARIOS[which] != "join-leave") {
            // A node that is down already cannot crash, but its disk can be wiped.
            let _ = lab.command(Command::Crash(NodeId(node)));
            if lab.command(Command::Wipe(NodeId(node))).is_ok() {
                prop_assert_eq!(&listed(&hash_ring_data(&lab, usize::MAX)), &naive(&lab));
            }
        }
    }

    #[test]
    fn keys_that_disagree_are_shown_first_and_then_the_busiest(
        seed in 0..1_000_u64,
        most in 0..30_usize,
        until in 500..6_000_u64,
    ) {
        let mut lab = open("hints", seed);
        lab.advance_to(ms(until));
        let all = hash_ring_data(&lab, usize::MAX);
        let some = hash_ring_data(&lab, most);
        prop_assert_eq!(some.keys.len(), most.min(all.keys.len()));
        prop_assert_eq!(some.key_count, all.key_count);
        prop_assert!(all.keys.iter().all(|point| !point.stands_out || point.agreement != Agreement::Full));
        let worth = |point: &ranges::KeyPoint| (point.stands_out, point.request_count);
        let least = some.keys.iter().map(worth).min();
        let left: Vec<_> = all.keys.iter().filter(|point| !some.keys.contains(point)).collect();
        prop_assert_eq!(left.len() + some.keys.len(), all.keys.len());
        prop_assert!(least.is_none_or(|least| left.iter().all(|point| worth(point) <= least)));
    }
}

#[test]
fn the_backlog_is_at_the_node_that_was_down_and_is_paid_by_its_repair() {
    let mut lab = open("hints", 3);
    lab.advance_to(ms(11_900));
    // B is down: no message is in flight to it, and hints wait for it.
    let frame = hash_ring_data(&lab, usize::MAX);
    let lacks = |frame: &HashRingData, node: u16| {
        frame.keys.iter().filter(|point| point.lacking.contains(&NodeId(node))).count() as u32
    };
    let backlog = frame.nodes[1].backlog;
    assert!(backlog > 5, "{backlog}");
    assert!(frame.nodes[1].overdue > 5 && frame.nodes[1].overdue <= backlog);
    assert!(lacks(&frame, 1) >= backlog);
    assert!(frame.nodes.iter().all(|node| node.id == NodeId(1) || node.overdue == 0));
    lab.advance_to(ms(25_000));
    let frame = hash_ring_data(&lab, usize::MAX);
    assert!(frame.nodes.iter().all(|node| node.backlog == 0));
    assert!(frame.keys.iter().all(|key| key.agreement == Agreement::Full));
}

#[test]
fn fetches_are_those_that_began_in_the_journal_and_have_not_ended() {
    let mut lab = open("join-leave", 18);
    let mut running: BTreeMap<(NodeId, u64), NodeId> = BTreeMap::new();
    let mut reached: BTreeMap<(NodeId, u64), f64> = BTreeMap::new();
    let mut most = 0;
    let mut moved = false;
    for step in 1..400 {
        let mut take = |entry: &Entry| {
            let EntryKind::Node { node, event } = &entry.kind else { return };
            match event {
                Event::StreamBegan { range, source, .. } => {
                    running.insert((*node, range.end), *source);
                }
                Event::StreamEnded { range, .. } => {
                    running.remove(&(*node, range.end));
                }
                _ => {}
            }
        };
        while !lab.advance_with(ms(step * 100), u64::MAX, &mut take) {}
        let frame = hash_ring_data(&lab, 0);
        let listed: Vec<(NodeId, NodeId)> =
            frame.fetches.iter().filter_map(|fetch| Some((fetch.to, fetch.from?))).collect();
        let mut expected: Vec<_> = running.iter().map(|((to, _), from)| (*to, *from)).collect();
        let mut sorted = listed.clone();
        sorted.sort_unstable();
        expected.sort_unstable();
        assert_eq!(sorted, expected, "at {step}");
        most = most.max(listed.len());
        let nodes = lab.frame(&Focus::default()).nodes;
        for node in nodes {
            let own = frame.fetches.iter().filter(|fetch| fetch.to == node.id);
            assert_eq!(own.count(), node.ranges_to_fetch as usize);
        }
        for fetch in &frame.fetches {
            assert!(fetch.end > fetch.start && (0.0..=1.0).contains(&fetch.fetched_fraction));
            let before = reached.insert((fetch.to, fetch.start.to_bits()), fetch.fetched_fraction);
            assert!(
                before.is_none_or(|before| fetch.fetched_fraction >= before),
                "a fetch never goes back"
            );
            moved |= fetch.fetched_fraction > 0.0 && fetch.fetched_fraction < 1.0;
        }
    }
    assert!(most > 0 && moved, "the run must include fetches");
    assert!(hash_ring_data(&lab, 0).fetches.is_empty());
}

#[test]
fn a_handover_lists_exactly_the_keys_that_get_another_owner() {
    for name in ["join-leave", "equal-partitions", "placed-tokens"] {
        let mut lab = open(name, 1);
        let before = lab.cluster().ring().clone();
        assert_eq!(last_member_change(&lab), None);
        while lab.cluster().ring().nodes() == before.nodes() {
            assert!(lab.step(), "a node joins in {name}");
        }
        let after = lab.cluster().ring();
        let change = last_member_change(&lab).expect("a node has joined");
        let handover = ranges::handover(&lab, change).expect("the ring has nodes");
        let nodes = before.nodes().len() as u64;
        let mut moved_by_modulo = 0;
        for number in 0..5_000 {
            let position = Key::new(&format!("key {number}")).position();
            let owners = [&before, after].map(|ring| ring.preference_list(position, 1)[0]);
            let turn = position as f64 / u64::MAX as f64;
            let transfer = handover
                .transfers
                .iter()
                .find(|range| (turn - range.start).rem_euclid(1.0) <= range.end - range.start);
            assert_eq!(
                transfer.map(|range| [range.from, range.to]),
                (owners[0] != owners[1]).then_some(owners)
            );
            moved_by_modulo += u32::from(position % nodes != position % (nodes + 1));
        }
        assert!(
            (f64::from(moved_by_modulo) / 5_000.0 - handover.modulo_share.expect("one change"))
                .abs()
                < 0.02,
            "{name}"
        );
    }
}
