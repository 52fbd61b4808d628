//! An independent check of Compare's advice. It knows only the recommended choice: it runs that for minutes, once for
//! each node, zone or data centre that may fail, and counts from the journal.

use std::collections::BTreeMap;

use ringside_lab::scenario::{Distribution, Event};
use ringside_lab::views::staleness::Sample;
use ringside_lab::{Anomaly, Command, Interest, Lab, Scenario};
use ringside_planning::compare::QuorumChoice;
use ringside_sim::{CoordinatorChoice, EntryKind};
use ringside_staleness::Finding;
use ringside_store::settings::{Ask, ReadRepair};
use ringside_store::{Duration, Instant, Levels, NodeId, Operation, Placement, Quorum};
use ringside_test_size::large_size;

use crate::compare::{cluster, measure, with_quick_network};

const BEFORE: Duration = Duration::from_secs(60);
const OUTAGE: Duration = Duration::from_secs(300);
const RECOVERY: Duration = Duration::from_secs(30);
/// A run ends after this many failures, which no SLO here allows.
const HOPELESS_FAILURES: u64 = 2_000;
/// The default limits of a quick read, and of a write's convergence.
const READ_TIME: Duration = Duration::from_ms(250);
const CONVERGENCE: Duration = Duration::from_secs(5);

/// The requests that began in one phase.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Counts {
    pub(crate) requests: u64,
    pub(crate) failed: u64,
    reads: u64,
    pub(crate) stale: u64,
    slow: u64,
}

/// Counts the requests of two phases after `start`. Also returns the late writes of the whole run, and all its writes.
pub(crate) fn count_run(
    lab: Lab,
    start: Duration,
    lengths: [Duration; 2],
) -> ([Counts; 2], [u64; 2]) {
    let mut lab = lab.for_interest(Interest::Operations);
    lab.keep_samples();
    let start = Instant::ZERO + start;
    let borders = [start, start + lengths[0], start + lengths[0] + lengths[1]];
    let end = borders[2] + lab.scenario().network.client_timeout;
    let mut phases = [Counts::default(); 2];
    let mut convergence_us = Vec::new();
    let mut open = BTreeMap::new();
    let mut is_over = false;
    while !is_over && phases[0].failed < HOPELESS_FAILURES {
        let mut ended = Vec::new();
        is_over = lab.advance_with(end, 1_000, &mut |entry| match &entry.kind {
            EntryKind::Invoked { request, operation, .. } => {
                open.insert(*request, (entry.at, *operation));
            }
            EntryKind::Returned { request, outcome } => {
                ended.push((*request, entry.at, outcome.is_ok()));
            }
            _ => {}
        });
        for (request, at, is_ok) in ended {
            let (began, operation) = open.remove(&request).expect("it has begun");
            let Some(index) =
                borders.windows(2).position(|ends| (ends[0]..ends[1]).contains(&began))
            else {
                continue;
            };
            let phase = &mut phases[index];
            phase.requests += 1;
            phase.failed += u64::from(!is_ok);
            if is_ok && operation == Operation::Get {
                phase.reads += 1;
                phase.stale +=
                    u64::from(lab.anomalies(request).iter().find_map(Anomaly::age).is_some());
                phase.slow += u64::from(at.since(began) > READ_TIME);
            }
        }
        for (_, sample) in lab.take_samples() {
            if let Sample::Finding(Finding::Converged { took_us }) = sample {
                convergence_us.push(took_us);
            }
        }
    }
    assert_eq!(lab.measured().convergence_ms.lost, 0);
    let overdue = lab.pending() - lab.pending_within(CONVERGENCE.as_ms(), end);
    let late = convergence_us.iter().filter(|us| **us > CONVERGENCE.as_us()).count() as u64;
    (phases, [late + overdue, convergence_us.len() as u64 + overdue])
}

/// The bad cases of one SLO in one phase, and how many it allows.
struct Share {
    name: String,
    bad: f64,
    allowed: f64,
}

/// Lists no node, each node, and if they must be survived, each data centre or else each zone.
fn outages(scenario: &Scenario, faults: &str) -> Vec<Vec<NodeId>> {
    let nodes = || (0..scenario.cluster.nodes).map(NodeId);
    let mut groups: BTreeMap<Option<u16>, Vec<NodeId>> = BTreeMap::new();
    if let Some(placement) = scenario.cluster.placement.as_ref().filter(|_| faults.contains("zone"))
    {
        for node in nodes() {
            let group = if placement.replicas.len() > 1 {
                Some(placement.centre(node))
            } else {
                placement.rack(node)
            };
            groups.entry(group).or_default().push(node);
        }
    }
    [Vec::new()]
        .into_iter()
        .chain(nodes().map(|node| vec![node]))
        .chain(groups.into_values())
        .collect()
}

/// Measures a choice against the default SLOs. Few stale reads imply a low staleness age.
fn try_choice(scenario: &Scenario, faults: &str, choice: QuorumChoice) -> Vec<Share> {
    let mut shares = Vec::new();
    for (down, seed) in outages(scenario, faults).into_iter().zip(1_000_000..) {
        let mut scenario = Scenario { seed, events: Vec::new(), ..scenario.clone() };
        choice.apply_to(&mut scenario);
        for &node in &down {
            scenario.events.push(Event { at: BEFORE, command: Command::Crash(node) });
            scenario.events.push(Event {
                at: (Instant::ZERO + BEFORE + OUTAGE).since_start(),
                command: Command::Restart(node),
            });
        }
        let failures = 1.0 - scenario.request_slo.success;
        let (phases, [late, writes]) =
            count_run(Lab::open(scenario).expect("valid"), BEFORE, [OUTAGE, RECOVERY]);
        let mut add = |name: &str, bad: u64, cases: u64, limit: f64| {
            shares.push(Share {
                name: format!("{bad} of {cases} {name} without {down:?}"),
                bad: bad as f64,
                allowed: cases as f64 * limit,
            });
        };
        for phase in phases {
            add("fail", phase.failed, phase.requests, failures);
            add("are stale", phase.stale, phase.reads, 0.001);
            add("are slow", phase.slow, phase.reads, 0.01);
        }
        if down.is_empty() {
            add("converge late", late, writes, 0.001);
        }
    }
    shares
}

/// Returns what is wrong with the advice, if anything is.
fn refute(scenario: &Scenario, faults: &str, advice: Option<QuorumChoice>) -> Option<String> {
    let Some(choice) = advice else {
        let n = scenario.cluster.n;
        let majority = QuorumChoice {
            quorum: Quorum::new(n, n / 2 + 1, n / 2 + 1).expect("possible"),
            levels: Levels::default(),
        };
        let clearly_meets = try_choice(scenario, faults, majority)
            .iter()
            .all(|share| share.bad <= share.allowed / 10.0);
        return clearly_meets
            .then(|| "nothing is recommended, but a majority meets the SLOs".to_owned());
    };
    let beyond_chance =
        |share: &Share| share.bad > share.allowed + 4.0 * share.allowed.sqrt() + 2.0;
    try_choice(scenario, faults, choice)
        .into_iter()
        .find(beyond_chance)
        .map(|share| format!("{}: {}", choice.label(), share.name))
}

/// The nodes, the replicas in each data centre, the zone of each node, and the faults to survive.
const LAYOUTS: [(u16, &[u16], &[u16], &str); 7] = [
    (5, &[3], &[], "node"),
    (4, &[3], &[0, 1, 1, 1], "node,zone"),
    (5, &[3, 2], &[], "node"),
    (6, &[3], &[0, 1, 2, 0, 1, 2], "node,zone"),
    (6, &[3, 3], &[], "node,zone"),
    (6, &[3, 1], &[], "node"),
    (5, &[5], &[], "node"),
];

/// Returns one of 42 clusters, which combine each layout with each of six traits.
fn varied_cluster(number: usize) -> (Scenario, &'static str) {
    let (nodes, replicas, racks, mut faults) = LAYOUTS[number % LAYOUTS.len()];
    let mut scenario = with_quick_network(cluster(nodes, replicas.len() as u16, 1));
    scenario.seed = number as u64;
    scenario.events.clear();
    scenario.cluster.nodes = nodes;
    scenario.cluster.n = replicas.iter().sum();
    scenario.cluster.placement =
        Some(Placement { replicas: replicas.to_vec(), racks: racks.to_vec() });
    scenario.replace_tokens(ringside_lab::scenario::Tokens::evenly_spaced(nodes));
    let workload = &mut scenario.workload;
    let store = &mut scenario.store;
    workload.rate = 50.0;
    match number % 6 {
        0 => {
            workload.keys = 40_000;
            workload.distribution = Distribution::Uniform;
        }
        1 => {
            workload.rate = 20.0;
            store.read_repair = ReadRepair::Off;
            scenario.cluster.coordinator = CoordinatorChoice::Replica;
        }
        2 => {
            workload.clients = 1;
            workload.keys = 20;
        }
        3 => {
            scenario.network.loss = 0.002;
            scenario.request_slo.success = 0.98;
            store.hints.on = number % 4 == 3;
        }
        4 => {
            workload.read_share = 0.99;
            workload.distribution = Distribution::Uniform;
            store.quorum.sloppy = true;
            store.gossip.on = true;
            store.hints.on = true;
            faults = "node";
        }
        _ => {
            store.quorum.ask = Ask::Quorum;
            store.quorum.speculation = Some(0.99);
            store.gossip.on = true;
            scenario.clients.centre = (replicas.len() > 1).then_some(0);
        }
    }
    (scenario, faults)
}

#[test]
#[ignore = "measures many tables"]
fn the_advice_holds_for_minutes_whichever_part_fails() {
    let mut refuted = Vec::new();
    let mut recommended_count = 0;
    let cluster_count = large_size(1, 5, 42);
    for number in 0..cluster_count {
        let (scenario, faults) = varied_cluster(number);
        let advice = measure(scenario.clone(), faults).1.recommended;
        let why = refute(&scenario, faults, advice);
        println!("cluster {number}: {:?}, refuted by {why:?}", advice.map(QuorumChoice::label));
        recommended_count += usize::from(advice.is_some());
        refuted.extend(why.map(|why| format!("cluster {number}: {why}")));
    }
    println!("{recommended_count} of {cluster_count} clusters have a recommendation");
    assert!(refuted.is_empty(), "{refuted:#?}");
}

#[test]
#[ignore = "runs for many virtual minutes"]
fn long_outages_refute_small_quorums_and_a_missing_recommendation() {
    let (scenario, faults) = varied_cluster(0);
    let small =
        QuorumChoice { quorum: Quorum::new(3, 1, 2).expect("possible"), levels: Levels::default() };
    assert!(refute(&scenario, faults, Some(small)).is_some_and(|why| why.contains("are stale")));
    assert!(refute(&scenario, faults, None).is_some());
}
