//! Guarantees for reads, compared with runs: while a guarantee applies, no read is stale.

use std::collections::BTreeMap;

use ringside_lab::guarantees::{
    self, Cause, Exception, Hazard, ReadGuarantee, Strength, guarantee_under,
};
use ringside_lab::{BuiltIn, Command, Focus, Lab, Scenario};
use ringside_sim::{EntryKind, Regions};
use ringside_store::{Duration, Instant, Level, Levels, NodeId, Operation, Placement, RequestId};

/// A run that is followed event by event, with the guarantee at the beginning of every read.
struct Followed {
    lab: Lab,
    seen: u64,
    stale: u64,
    /// The reads in progress, each with the guarantee at its beginning, or `None` if a command was given since.
    reads: BTreeMap<RequestId, Option<ReadGuarantee>>,
    /// The guarantees at the beginning of all stale reads.
    broken: Vec<ReadGuarantee>,
    /// The number of reads that began while the guarantee applied.
    kept: u64,
}

impl Followed {
    fn of(scenario: Scenario) -> Self {
        let lab = Lab::open(scenario).expect("a run");
        Self { lab, seen: 0, stale: 0, reads: BTreeMap::new(), broken: Vec::new(), kept: 0 }
    }

    /// Executes a command, which may be refused.
    fn command(&mut self, command: Command) {
        let expected = match command {
            Command::Quorum { n, r, w } => ringside_store::Quorum::new(n, r, w)
                .ok()
                .map(|quorum| guarantee_under(&self.lab, quorum, Levels::default())),
            _ => None,
        };
        self.reads.values_mut().for_each(|guarantee| *guarantee = None);
        if self.lab.command(command).is_ok()
            && let Some(Strength::Kept) = expected.as_ref().map(ReadGuarantee::strength)
        {
            assert_eq!(
                guarantees::read_guarantee(&self.lab).strength(),
                Strength::Kept,
                "{expected:?} was expected"
            );
        }
        self.look();
    }

    fn run(&mut self, ms: u64) {
        let until = self.lab.now() + Duration::from_ms(ms);
        while self.lab.now() < until && self.lab.step() {
            self.look();
        }
    }

    fn look(&mut self) {
        let new: Vec<_> = self.lab.journal(self.seen..u64::MAX).cloned().collect();
        self.seen = self.lab.entries_written();
        for entry in new {
            match &entry.kind {
                EntryKind::Invoked { request, operation: Operation::Get, .. } => {
                    let guarantee = guarantees::read_guarantee(&self.lab);
                    self.kept += u64::from(guarantee.strength() == Strength::Kept);
                    self.reads.insert(*request, Some(guarantee));
                }
                EntryKind::Returned { request, .. } => {
                    let Some(guarantee) = self.reads.remove(request) else { continue };
                    let stale = self.lab.frame(&Focus::default()).totals.stale_reads;
                    if stale > self.stale {
                        self.broken.extend(guarantee);
                    }
                    self.stale = stale;
                }
                _ => {}
            }
        }
    }
}

fn scenario(seed: u64, store: &str) -> Scenario {
    let json = format!(
        r#"{{
            "format": 2, "title": "Promises", "seed": {seed}, "duration": "10s", "store": {store},
            "cluster": {{ "nodes": 5, "tokens": 8, "n": 3, "r": 2, "w": 2, "request_timeout": "300ms" }},
            "network": {{
                "latency": {{ "exponential": {{ "mean": "10ms" }} }},
                "client_latency": {{ "constant": "1ms" }}, "client_timeout": "1s"
            }},
            "load": {{
                "on": true, "rate": 100, "read_share": 0.6, "keys": 20, "distribution": "uniform", "clients": 6
            }}
        }}"#
    );
    Scenario::parse(&json).expect("a scenario")
}

/// Returns the same scenario with two data centres of three and two replicas.
fn placed(seed: u64, store: &str) -> Scenario {
    let mut scenario = scenario(seed, store);
    (scenario.cluster.nodes, scenario.cluster.n) = (7, 5);
    scenario.cluster.placement =
        Some(Placement { replicas: vec![3, 2], racks: vec![0, 0, 0, 0, 1] });
    scenario.network.regions = Some(Regions { count: 2, apart: Duration::from_ms(80) });
    scenario
}

/// Runs a cluster under 16 random commands: nodes crash, lose their disks, join and leave, the quorum changes as in
/// `quorums`, links are cut.
fn churn(scenario: Scenario, quorums: &[Command; 3]) -> Followed {
    let seed = scenario.seed;
    let mut run = Followed::of(scenario);
    let mut state = seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) | 1;
    let mut draw = |below: u64| {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        (state >> 11) % below
    };
    run.run(500);
    for _ in 0..16 {
        let node = NodeId(draw(6) as u16);
        run.command(match draw(12) {
            0 => Command::Crash(node),
            1 | 2 => Command::Restart(node),
            3 => Command::Wipe(node),
            number @ 4..7 => quorums[number as usize - 4].clone(),
            7 => Command::Join(node),
            8 => Command::Leave(node),
            9 => Command::Remove { node, notified_node: None },
            10 => Command::Partition(vec![node]),
            _ => Command::Heal,
        });
        run.run(600);
    }
    run
}

#[test]
fn no_read_that_begins_under_a_kept_guarantee_is_stale() {
    let stores = [
        r#"{ "gossip": { "on": true } }"#,
        r#"{ "gossip": { "on": true }, "versions": { "order": "plain" }, "read_repair": "off" }"#,
        r#"{ "gossip": { "on": true }, "quorum": { "digests": true, "ask": "quorum", "speculation": 0.9 } }"#,
        r#"{ "quorum": { "sloppy": true }, "hints": { "on": true } }"#,
        r#"{ "gossip": { "on": true }, "versions": { "order": "last_write_wins" } }"#,
    ];
    let mut kept = 0;
    let mut despite_overlap = 0;
    for seed in 1..=20 {
        let quorums =
            [(3, 1, 1), (3, 2, 2), (4, 2, 3)].map(|(n, r, w)| Command::Quorum { n, r, w });
        let run = churn(scenario(seed, stores[seed as usize % stores.len()]), &quorums);
        for guarantee in &run.broken {
            assert_ne!(guarantee.strength(), Strength::Kept, "seed {seed}: {guarantee:?}");
        }
        kept += run.kept;
        despite_overlap += run.broken.iter().filter(|guarantee| guarantee.overlap > 0).count();
    }
    assert!(kept > 4_000, "{kept} reads under a kept promise");
    assert!(despite_overlap > 0, "the exceptions explain stale reads that R + W > N excludes");
}

#[test]
fn no_read_that_begins_under_levels_that_guarantee_it_is_stale() {
    let stores = [
        r#"{ "gossip": { "on": true } }"#,
        r#"{ "gossip": { "on": true }, "read_repair": "off" }"#,
        r#"{ "gossip": { "on": true }, "quorum": { "digests": true, "ask": "quorum", "speculation": 0.9 } }"#,
    ];
    let levels = [
        (Level::LocalQuorum, Level::LocalQuorum),
        (Level::LocalQuorum, Level::EachQuorum),
        (Level::Quorum, Level::Quorum),
    ];
    let levels =
        levels.map(|(read, write)| Command::Levels { read: Some(read), write: Some(write) });
    let mut kept = 0;
    let mut stale = 0;
    for seed in 1..=12 {
        let run = churn(placed(seed, stores[seed as usize % stores.len()]), &levels);
        for guarantee in &run.broken {
            assert_ne!(guarantee.strength(), Strength::Kept, "seed {seed}: {guarantee:?}");
        }
        kept += run.kept;
        stale += run.broken.len();
    }
    assert!(kept > 1_000, "{kept} reads under a kept promise");
    assert!(stale > 40, "{stale} stale reads without one");
}

/// Runs a built-in scenario to its end, and returns the guarantees at the beginning of its stale reads.
fn broken_in(name: &str, change: impl Fn(&mut Scenario)) -> Vec<Exception> {
    let mut scenario = BuiltIn::find(name).expect("built in").scenario().expect("a scenario");
    change(&mut scenario);
    let ms = scenario.duration.as_us() / 1_000;
    let mut run = Followed::of(scenario);
    run.run(ms);
    run.broken.into_iter().flat_map(|guarantee| guarantee.exceptions).collect()
}

#[test]
fn stale_reads_despite_an_overlap_have_a_reason() {
    // Without the write on the other side of the cut, a read there is stale.
    let fallbacks = broken_in("lost-overlap", |scenario| {
        scenario.events.retain(|event| {
            let text = serde_json::to_string(&event.command).unwrap_or_default();
            !text.contains("milk, right")
        });
    });
    assert!(
        fallbacks
            .iter()
            .any(|exception| matches!(exception, Exception::Fallbacks(down) if !down.is_empty()))
    );
    let rings = broken_in("two-views", |_| ());
    assert!(
        rings.iter().any(|exception| matches!(exception, Exception::RingsDiffer(_))),
        "{rings:?}"
    );
    let deletes = broken_in("resurrection", |_| ());
    assert!(
        deletes
            .iter()
            .any(|exception| matches!(exception, Exception::Open(Hazard::TombstoneDropped))),
        "{deletes:?}"
    );
}

#[test]
fn writes_under_a_weaker_quorum_are_guaranteed_only_once_they_are_repaired() {
    let mut run = Followed::of(scenario(3, r#"{ "read_repair": "off" }"#));
    run.command(Command::Quorum { n: 3, r: 1, w: 1 });
    assert_eq!(
        guarantees::read_guarantee(&run.lab).describe(),
        "Read and write quorums may not overlap, so a read can be stale."
    );
    run.command(Command::Partition(vec![NodeId(0), NodeId(1)]));
    run.run(2_000);
    run.command(Command::Heal);
    run.command(Command::Quorum { n: 3, r: 2, w: 2 });
    let guarantee = guarantees::read_guarantee(&run.lab);
    let [Exception::UnderReplicated(keys, Cause::SmallerW)] = guarantee.exceptions[..] else {
        panic!("{guarantee:?}")
    };
    assert!((5..=20).contains(&keys), "{keys} of 20 keys");
    assert_eq!(guarantee.describe(), "A read can miss the last write now, although R + W > N.");
    // Each new write reaches W replicas.
    assert_eq!(guarantee.strength_for_new_writes(), Strength::Kept);
    run.run(8_000);
    assert!(!run.broken.is_empty(), "reads were stale until then");
    assert_eq!(
        guarantees::read_guarantee(&run.lab).strength(),
        Strength::Kept,
        "{:?}",
        guarantees::read_guarantee(&run.lab)
    );
}

#[test]
fn the_guarantee_is_kept_while_a_node_joins() {
    let mut run = Followed::of(scenario(
        4,
        r#"{ "gossip": { "on": true }, "streaming": { "keys_per_second": 5 } }"#,
    ));
    run.run(1_000);
    run.command(Command::Join(NodeId(5)));
    run.run(1_500);
    let guarantee = guarantees::read_guarantee(&run.lab);
    assert!(guarantee.are_ranges_moving && guarantee.strength() == Strength::Kept, "{guarantee:?}");
    assert_eq!(guarantee.describe(), "Read and write quorums always share at least one replica.");
    assert_eq!(
        guarantee.reason().as_deref(),
        Some("While ranges move, writes go to their old and new owners.")
    );
    run.run(3_000);
    assert!(run.broken.is_empty());
}

#[test]
fn a_sloppy_quorum_guarantees_nothing_as_soon_as_nodes_can_be_suspected() {
    let store = |gossip: bool| {
        format!(r#"{{ "quorum": {{ "sloppy": true }}, "gossip": {{ "on": {gossip} }} }}"#)
    };
    let lab = |gossip| Lab::open(scenario(1, &store(gossip))).expect("a run");
    assert_eq!(guarantees::read_guarantee(&lab(false)).strength(), Strength::Kept);
    assert_eq!(
        guarantees::read_guarantee(&lab(true)).exceptions,
        [Exception::Fallbacks(Vec::new())]
    );
    let mut lab = lab(true);
    lab.advance_to(Instant::from_us(3_000_000));
    lab.command(Command::Crash(NodeId(2))).expect("a crash");
    lab.advance_to(Instant::from_us(9_000_000));
    let [reason, ..] = &guarantees::read_guarantee(&lab).exceptions[..] else {
        panic!("it promises something")
    };
    assert_eq!(reason.describe(), "Sloppy quorum: fallbacks vote in place of C.");
}

/// Puts and gets a key through nodes, one after the other, and returns the values that each get found.
fn answers(lab: &mut Lab, steps: &[(&str, u16)]) -> Vec<String> {
    let mut answers = Vec::new();
    for (value, node) in steps {
        let key = "cart".to_owned();
        let through = Some(NodeId(*node));
        let command = match *value {
            "" => Command::Get { key, through },
            value => Command::Put { key, value: value.to_owned(), through, ttl: None },
        };
        let operation = lab.command(command).expect("a request");
        lab.advance_to(lab.now() + Duration::from_secs(1));
        let focus = Focus { operation, ..Focus::default() };
        let operation = lab.frame(&focus).operation.expect("an operation");
        let outcome = operation.outcome.expect("an answer");
        assert!(outcome.ok, "{}", outcome.description);
        if value.is_empty() {
            let values = outcome.versions.iter().filter_map(|version| version.value.clone());
            answers.push(values.collect::<Vec<_>>().join(" | "));
        }
    }
    answers
}

#[test]
fn the_last_write_wins_only_by_clocks_that_are_right() {
    let mut scenario = scenario(1, r#"{ "versions": { "order": "last_write_wins" } }"#);
    scenario.workload.on = false;
    let mut lab = Lab::open(scenario).expect("a run");
    assert_eq!(guarantees::read_guarantee(&lab).strength(), Strength::Kept);
    let clock = |skew: &str| {
        let json = format!(r#"{{ "clock": {{ "node": "C", "skew": "{skew}" }} }}"#);
        serde_json::from_str::<Command>(&json).expect("a command")
    };
    lab.command(clock("60s")).expect("a clock");
    assert_eq!(
        guarantees::read_guarantee(&lab).exceptions,
        [Exception::WrongClocksWithTimestamps(vec![NodeId(2)])]
    );
    let read = answers(&mut lab, &[("first", 2), ("second", 0), ("", 0)]);
    assert_eq!(read, ["first"], "the second write was acknowledged, and is lost");
    lab.command(clock("0ms")).expect("a clock");
    assert_eq!(
        guarantees::read_guarantee(&lab).exceptions,
        [Exception::Open(Hazard::WrongTimestamps)]
    );
    assert_eq!(answers(&mut lab, &[("third", 0), ("", 0)]), ["first"], "its timestamp still wins");
}

#[test]
fn a_register_that_may_have_lost_its_ranks_has_no_overlap() {
    let mut scenario = Scenario::default();
    scenario.store.quorum.register = true;
    [scenario.cluster.n, scenario.cluster.r, scenario.cluster.w] = [3, 2, 2];
    let mut lab = Lab::open(scenario).expect("a valid scenario");
    let replicas = lab.cluster().preference_list(&lab.key("cart"));
    lab.command(Command::Crash(replicas[2])).expect("a node");
    answers(&mut lab, &[("v", replicas[0].0)]);
    let lacking = |node| Exception::UnderReplicated(1, Cause::DiskLost(node));
    lab.command(Command::Wipe(replicas[0])).expect("a node");
    assert_eq!(guarantees::read_guarantee(&lab).exceptions, [lacking(replicas[0])]);
    lab.command(Command::Wipe(replicas[1])).expect("a node");
    assert_eq!(
        guarantees::read_guarantee(&lab).exceptions,
        [
            Exception::Open(Hazard::DisksLost(2, 2)),
            Exception::Open(Hazard::RanksLost),
            lacking(replicas[1])
        ]
    );
}

#[test]
fn a_register_loses_a_rank_with_its_tombstone_although_all_replicas_had_it() {
    let mut scenario = Scenario::default();
    scenario.store.quorum.register = true;
    scenario.store.deletes.grace = Some(Duration::from_secs(2));
    [scenario.cluster.n, scenario.cluster.r, scenario.cluster.w] = [3, 1, 3];
    let mut lab = Lab::open(scenario).expect("a valid scenario");
    lab.command(Command::Delete { key: "k".to_owned(), through: None }).expect("a request");
    lab.advance_to(lab.now() + Duration::from_secs(1));
    assert_eq!(guarantees::read_guarantee(&lab).exceptions, []);
    lab.advance_to(lab.now() + Duration::from_secs(5));
    assert_eq!(
        guarantees::read_guarantee(&lab).exceptions,
        [Hazard::TombstoneDropped, Hazard::RanksLost].map(Exception::Open)
    );
}

#[test]
fn values_that_expire_need_clocks_that_are_right() {
    let scenario = BuiltIn::find("clocks").expect("built in").scenario().expect("a scenario");
    let mut lab = Lab::open(scenario).expect("a run");
    assert_eq!(guarantees::read_guarantee(&lab).strength(), Strength::Kept, "no value expires yet");
    lab.advance_to(Instant::from_us(7_500_000));
    assert_eq!(guarantees::read_guarantee(&lab).exceptions, [Exception::Open(Hazard::Expiry)]);
    let answers = answers(&mut lab, &[("", 2), ("", 0)]);
    assert_eq!(answers, ["", "milk"]);
}

#[test]
fn a_read_of_all_replicas_misses_neither_side_of_a_partition() {
    let mut lab = Lab::open(BuiltIn::find("healthy").unwrap().scenario().unwrap()).unwrap();
    let workload = ringside_lab::scenario::Workload { on: false, ..lab.workload().clone() };
    let replicas = lab.cluster().preference_list(&ringside_store::Key::new("cart"));
    let put = |node| Command::Put {
        key: "cart".into(),
        value: "v".into(),
        through: Some(node),
        ttl: None,
    };
    for command in [
        Command::Workload(workload),
        Command::Quorum { n: 3, r: 1, w: 1 },
        Command::Partition(vec![replicas[0]]),
        put(replicas[0]),
        put(replicas[1]),
        Command::Heal,
    ] {
        lab.command(command).unwrap();
        lab.advance_to(lab.now() + Duration::from_secs(1));
    }
    let strength = |r, w| {
        guarantee_under(&lab, ringside_store::Quorum::new(3, r, w).unwrap(), Levels::default())
            .strength()
    };
    assert_eq!([strength(3, 1), strength(2, 2)], [Strength::Kept, Strength::Broken]);
}
