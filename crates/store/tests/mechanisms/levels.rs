//! Consistency levels in two data centres: the nodes with even numbers, and those with odd ones.

use std::collections::BTreeSet;

use proptest::prelude::*;
use ringside_store::settings::{Ask, Holder, ReadRepair};
use ringside_store::{
    Detection, Duration, Event, Level, Levels, MessageKind, NodeId, RequestId, Response, Settings,
    UnavailableReason,
};

use crate::harness::{Envelope, Rng, TestCluster, get, put};

const fn levels(read: Level, write: Level) -> Levels {
    Levels { read: Some(read), write: Some(write) }
}

fn any_level() -> impl Strategy<Value = Level> {
    prop::sample::select(Level::ALL.to_vec())
}

/// The naive model: whether these replicas are enough at a level.
fn is_enough(level: Level, coordinator: u16, voters: &BTreeSet<NodeId>) -> bool {
    let of = |centre: u16| voters.iter().filter(|node| node.0 % 2 == centre % 2).count();
    match level {
        Level::One => !voters.is_empty(),
        Level::Quorum => voters.len() >= 4,
        Level::All => voters.len() == 6,
        Level::LocalOne => of(coordinator) >= 1,
        Level::LocalQuorum => of(coordinator) >= 2,
        Level::EachQuorum => of(0) >= 2 && of(1) >= 2,
    }
}

/// Delivers messages in random order until a request has its reply, and loses the others.
fn finish(cluster: &mut TestCluster, rng: &mut Rng, id: RequestId) {
    while !cluster.replies.contains_key(&id) {
        let index = rng.below(cluster.in_flight.len());
        cluster.deliver(index);
    }
    cluster.lose(|_| true);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(120))]

    /// Answers arrive one by one, in random order.
    #[test]
    fn the_client_gets_its_response_once_the_level_is_reached(
        level in any_level(),
        node in 0..8_u16,
        seed: u64,
        writes: bool,
        key in "[a-z]{1,8}",
    ) {
        let mut cluster = TestCluster::placed(8, levels(level, level), |_| {});
        let mut rng = Rng(seed);
        let replicas = cluster.preference_list(&key);
        prop_assert_eq!(replicas.iter().filter(|replica| **replica % 2 == 0).count(), 3);
        let kind = if writes { MessageKind::Write } else { MessageKind::Read };
        let id = cluster.begin(node, if writes { put(&key, "v") } else { get(&key) });
        let is_asked = |replica: u16| writes || !level.is_local() || replica % 2 == node % 2;
        let expected: BTreeSet<u16> =
            replicas.iter().copied().filter(|replica| *replica != node && is_asked(*replica)).collect();
        let sent = cluster.in_flight.iter().filter(|envelope| envelope.message.kind() == kind);
        prop_assert_eq!(sent.map(|envelope| envelope.to.0).collect::<BTreeSet<_>>(), expected);
        cluster.deliver_where(|envelope| envelope.message.kind() == kind);
        let mut voters: BTreeSet<NodeId> =
            Some(NodeId(node)).filter(|coordinator| replicas.contains(&coordinator.0)).into_iter().collect();
        loop {
            prop_assert_eq!(cluster.replies.contains_key(&id), is_enough(level, node, &voters));
            if cluster.in_flight.is_empty() {
                break;
            }
            let index = rng.below(cluster.in_flight.len());
            voters.insert(cluster.in_flight[index].from);
            cluster.deliver(index);
        }
        prop_assert!(cluster.replies[&id].is_ok());
    }

    /// The overlap of two levels holds for every choice of replicas.
    #[test]
    fn a_read_finds_the_write_if_the_levels_overlap(
        (read, write) in (any_level(), any_level()),
        (reader, writer) in (0..8_u16, 0..8_u16),
        (ask, digests) in (prop::sample::select(vec![Ask::All, Ask::Quorum]), any::<bool>()),
        seed: u64,
    ) {
        let mut rng = Rng(seed);
        let mut cluster = TestCluster::placed(8, levels(read, write), |settings| {
            (settings.quorum.ask, settings.quorum.digests) = (ask, digests);
        });
        let of_read = read.needed(&[3, 3], reader % 2);
        let of_write = write.needed(&[3, 3], writer % 2);
        let id = cluster.begin(writer, put("k", "v"));
        finish(&mut cluster, &mut rng, id);
        let id = cluster.begin(reader, get("k"));
        finish(&mut cluster, &mut rng, id);
        if of_read.overlap(&of_write, &[3, 3]) > 0 {
            prop_assert_eq!(cluster.values(id.0), ["v"]);
        }
    }
}

/// Writes in one data centre and reads in the other, while no message of the write crosses over.
fn read_elsewhere(levels: Levels) -> Vec<String> {
    let mut cluster = TestCluster::placed(6, levels, |_| {});
    let id = cluster.begin(0, put("k", "v"));
    let crosses = |envelope: &Envelope| envelope.from.0 % 2 != envelope.to.0 % 2;
    cluster.deliver_where(|envelope| !crosses(envelope));
    if !cluster.replies.contains_key(&id) {
        cluster.deliver_all();
    }
    cluster.lose(|_| true);
    assert!(cluster.replies[&id].is_ok());
    cluster.read(1, "k")
}

/// Across data centres `LOCAL_QUORUM` twice is not enough without repair; `EACH_QUORUM` for writes is.
#[test]
fn a_local_quorum_on_both_sides_does_not_overlap() {
    let no_value: [&str; 0] = [];
    assert_eq!(read_elsewhere(levels(Level::LocalQuorum, Level::LocalQuorum)), no_value);
    assert_eq!(read_elsewhere(levels(Level::LocalQuorum, Level::EachQuorum)), ["v"]);
}

/// The refusal counts the replicas that matter: two of the coordinator's three are down.
#[test]
fn a_refusal_counts_the_replicas_of_the_level() {
    let mut cluster =
        TestCluster::placed(6, levels(Level::LocalQuorum, Level::LocalQuorum), |_| {});
    cluster.crash(2);
    cluster.crash(4);
    for request in [put("k", "v"), get("k")] {
        let response = cluster.complete(0, request.clone());
        let Response::Unavailable { cause, answered, needed, asked } = response else {
            panic!("one of three is no majority: {response:?}");
        };
        assert_eq!((cause, answered, needed, asked), (UnavailableReason::Timeout, 1, 2, 3));
        assert!(cluster.complete(1, request).is_ok(), "the other data centre is whole");
    }
    cluster.crash(1);
    cluster.crash(3);
    cluster.crash(5);
    assert!(!cluster.complete(0, get("k")).is_ok());
}

#[test]
fn a_slow_read_asks_one_more_replica_of_the_data_centre_that_is_slow() {
    let levels = levels(Level::EachQuorum, Level::All);
    let mut cluster = TestCluster::placed(6, levels, |settings| {
        (settings.quorum.ask, settings.quorum.speculation) = (Ask::Quorum, Some(0.9));
    });
    cluster.complete(0, put("k", "v"));
    for _ in 0..10 {
        cluster.begin(0, get("k"));
        cluster.wait(Duration::from_ms(10));
        cluster.deliver_all();
    }
    let id = cluster.begin(0, get("k"));
    let asked: BTreeSet<u16> = cluster.in_flight.iter().map(|envelope| envelope.to.0).collect();
    assert_eq!(asked.iter().filter(|node| *node % 2 == 1).count(), 2);
    let silent = asked.iter().copied().find(|node| node % 2 == 1).expect("two are asked");
    cluster.lose(|envelope| envelope.to.0 == silent);
    cluster.deliver_all();
    cluster.wait(Duration::from_ms(10));
    let more: Vec<u16> = cluster.in_flight.iter().map(|envelope| envelope.to.0).collect();
    let [more] = more[..] else { panic!("one replica more is asked: {more:?}") };
    assert!(more % 2 == 1 && !asked.contains(&more), "{more}");
    cluster.deliver_all();
    assert_eq!(cluster.values(id.0), ["v"]);
    assert_eq!(cluster.count(|event| matches!(event, Event::SpeculationWon { .. })), 1);
}

/// Nodes 0 to 9, of which the key's first replica in the even data centre is known to be down.
fn with_one_down(levels: Levels, set: impl FnOnce(&mut Settings)) -> (TestCluster, u16) {
    let mut cluster = TestCluster::placed(10, levels, |settings| {
        settings.quorum.sloppy = true;
        settings.hints.on = true;
        settings.gossip.on = true;
        settings.gossip.detection = Detection::Timeout { after: Duration::from_secs(5) };
        set(settings);
    });
    let list = cluster.preference_list("k");
    let down = *list.iter().find(|node| **node % 2 == 0).expect("three replicas");
    cluster.run(Duration::from_secs(3));
    cluster.crash(down);
    cluster.run(Duration::from_secs(20));
    (cluster, down)
}

/// All three replicas in a data centre must acknowledge, so the write needs a fallback from that data centre.
#[test]
fn a_fallback_is_of_the_same_data_centre() {
    let (mut cluster, down) = with_one_down(levels(Level::LocalOne, Level::All), |_| {});
    let list = cluster.preference_list("k");
    let other = *list.iter().find(|node| **node % 2 == 1).expect("three replicas");
    assert!(cluster.complete(other, put("k", "v")).is_ok());
    let holds = |node: &u16| {
        let running = cluster.nodes.get(&NodeId(*node));
        running.is_some_and(|holder| {
            holder.disk().hints().targets().any(|(target, _)| target.0 == down)
        })
    };
    let holders: Vec<u16> = (0..10).filter(holds).collect();
    assert_eq!(holders.len(), 1);
    assert_eq!(holders[0] % 2, 0, "{} keeps the hint for {down}", holders[0]);
}

/// A hint that another data centre keeps is no vote, because no read would ask there.
#[test]
fn a_hint_in_another_data_centre_does_not_count() {
    let by_coordinator = |settings: &mut Settings| settings.hints.holder = Holder::Coordinator;
    let (mut cluster, down) = with_one_down(levels(Level::LocalOne, Level::All), by_coordinator);
    let outsider = |centre: u16| {
        let list = cluster.preference_list("k");
        (0..10)
            .find(|candidate| {
                candidate % 2 == centre && *candidate != down && !list.contains(candidate)
            })
            .expect("five nodes")
    };
    let near = outsider(0);
    let far = outsider(1);
    assert!(!cluster.complete(far, put("k", "v")).is_ok());
    assert!(cluster.complete(near, put("k", "v")).is_ok());
}

/// The first read of a data centre brings the write to a majority there before it replies.
#[test]
fn a_blocking_repair_of_a_local_read_stays_in_its_data_centre() {
    let levels = levels(Level::LocalQuorum, Level::One);
    let mut cluster =
        TestCluster::placed(6, levels, |settings| settings.read_repair = ReadRepair::Blocking);
    cluster.begin(1, put("k", "v"));
    cluster.lose(|_| true);
    let id = cluster.begin(1, get("k"));
    assert!(cluster.in_flight.iter().all(|envelope| envelope.to.0 % 2 == 1));
    cluster.deliver_where(|envelope| envelope.message.kind() != MessageKind::Repair);
    assert!(!cluster.replies.contains_key(&id));
    cluster.deliver_all();
    assert_eq!(cluster.values(id.0), ["v"]);
    let holders: Vec<u16> = (0..6).filter(|node| !cluster.held(*node, "k").is_empty()).collect();
    assert_eq!(holders, [1, 3, 5]);
}
