//! An independent check of Compare's advice. It knows only the answer: it runs the recommended choice for minutes, once
//! for each node, pair of nodes, zone or data centre that may fail, and counts from the journal.

use std::collections::BTreeMap;

use ringside_lab::scenario::{Distribution, Event, LatencyModel, Link, Tokens};
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::Sample;
use ringside_lab::{Anomaly, Command, Interest, Lab, Scenario};
use ringside_planning::compare::{Answer, QuorumChoice, Table, Verdict};
use ringside_random::{Draws, Seed};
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

/// A share is clearly below or above its limit if they differ by this factor.
const CLEAR_FACTOR: f64 = 10.0;
/// The harm that an SLO on all requests can hide.
const WRITES_FAIL: &str = "writes fail";

/// The requests that began in one phase.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Counts {
    pub(crate) requests: u64,
    pub(crate) failed: u64,
    writes: u64,
    failed_writes: u64,
    answered_reads: u64,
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
            if operation != Operation::Get {
                phase.writes += 1;
                phase.failed_writes += u64::from(!is_ok);
            } else if is_ok {
                phase.answered_reads += 1;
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
    harm: &'static str,
    description: String,
    bad: f64,
    allowed: f64,
}

/// Some nodes that are down, or cut off.
#[derive(Debug, Default)]
struct Outage {
    nodes: Vec<NodeId>,
    is_partition: bool,
}

impl Outage {
    /// Returns the commands that begin it, and those that end it.
    fn commands(&self) -> [Vec<Command>; 2] {
        if self.is_partition {
            return [vec![Command::Partition(self.nodes.clone())], vec![Command::Heal]];
        }
        [Command::Crash, Command::Restart]
            .map(|command| self.nodes.iter().copied().map(command).collect())
    }
}

/// Lists each data centre, or else each zone, or else each pair of nodes.
fn groups(scenario: &Scenario) -> Vec<Vec<NodeId>> {
    let placement = scenario.cluster.placement.as_ref().expect("every layout has one");
    let mut groups: BTreeMap<Option<u16>, Vec<NodeId>> = BTreeMap::new();
    for node in (0..scenario.cluster.nodes).map(NodeId) {
        let has_centres = placement.replicas.len() > 1;
        let group = if has_centres { Some(placement.centre(node)) } else { placement.rack(node) };
        groups.entry(group).or_default().push(node);
    }
    if groups.len() > 1 {
        return groups.into_values().collect();
    }
    let pairs_with = |one| (0..one).map(move |other| vec![NodeId(other), NodeId(one)]);
    (0..scenario.cluster.nodes).flat_map(pairs_with).collect()
}

/// Lists the healthy cluster, and each outage that it must survive.
fn outages(scenario: &Scenario, faults: &str) -> Vec<Outage> {
    let mut outages = vec![Outage::default()];
    let nodes = (0..scenario.cluster.nodes).map(NodeId);
    outages.extend(nodes.map(|node| Outage { nodes: vec![node], is_partition: false }));
    for (fault, is_partition) in [("zone", false), ("partition", true)] {
        if faults.contains(fault) {
            outages
                .extend(groups(scenario).into_iter().map(|nodes| Outage { nodes, is_partition }));
        }
    }
    outages
}

/// Measures a choice against the default SLOs. Few stale reads imply a low staleness age.
fn try_choice(
    scenario: &Scenario,
    faults: &str,
    choice: QuorumChoice,
) -> impl Iterator<Item = Share> {
    outages(scenario, faults).into_iter().zip(1_000_000..).flat_map(move |(outage, seed)| {
        let mut scenario = Scenario { seed, events: Vec::new(), ..scenario.clone() };
        choice.apply_to(&mut scenario);
        let times = [BEFORE, (Instant::ZERO + BEFORE + OUTAGE).since_start()];
        for (at, commands) in times.into_iter().zip(outage.commands()) {
            scenario.events.extend(commands.into_iter().map(|command| Event { at, command }));
        }
        let failures = 1.0 - scenario.request_slo.success;
        let (phases, [late, writes]) =
            count_run(Lab::open(scenario).expect("valid"), BEFORE, [OUTAGE, RECOVERY]);
        let mut shares = Vec::new();
        let mut add = |harm, bad: u64, cases: u64, limit: f64| {
            shares.push(Share {
                harm,
                description: format!("{bad} of {cases} {harm} in {outage:?}"),
                bad: bad as f64,
                allowed: cases as f64 * limit,
            });
        };
        for phase in phases {
            add("fail", phase.failed, phase.requests, failures);
            add(WRITES_FAIL, phase.failed_writes, phase.writes, CLEAR_FACTOR * failures);
            add("are stale", phase.stale, phase.answered_reads, 0.001);
            add("are slow", phase.slow, phase.answered_reads, 0.01);
        }
        if outage.nodes.is_empty() {
            add("converge late", late, writes, 0.001);
        }
        shares
    })
}

fn majority(scenario: &Scenario) -> QuorumChoice {
    let n = scenario.cluster.n;
    let quorum = Quorum::new(n, n / 2 + 1, n / 2 + 1).expect("possible");
    QuorumChoice { quorum, levels: Levels::default() }
}

/// Returns what is wrong with an answer, if anything is.
fn refute(scenario: &Scenario, faults: &str, answer: &Answer) -> Option<String> {
    let Some(choice) = answer.recommended else {
        let clearly_meets = try_choice(scenario, faults, majority(scenario))
            .all(|share| share.bad <= share.allowed / CLEAR_FACTOR);
        return clearly_meets
            .then(|| "nothing is recommended, but a majority meets the SLOs".to_owned());
    };
    let admits_failed_writes = answer.caption.detail.contains("of its writes fail");
    try_choice(scenario, faults, choice)
        .filter(|share| !(share.harm == WRITES_FAIL && admits_failed_writes))
        .find(|share| share.bad > share.allowed + 4.0 * share.allowed.sqrt() + 2.0)
        .map(|share| format!("{}: {}", choice.label(), share.description))
}

/// Whether a majority misses nothing, and lacks a tick because its budget has ended.
fn lacks_budget(table: &Table) -> bool {
    let quorum = majority(table.scenario()).quorum;
    let row = table.choices().into_iter().rfind(|row| row.quorum == quorum).expect("a row");
    let cells = || table.columns().iter().filter_map(|column| table.cell(row, column.situation));
    cells().all(|cell| cell.verdict <= Verdict::NotMeasured && !cell.longer_outage_may_miss)
        && cells().any(|cell| cell.verdict == Verdict::NotMeasured)
}

/// The nodes, the replicas in each data centre, the zone of each node, and the larger faults that some choice can survive.
const LAYOUTS: [(u16, &[u16], &[u16], &str); 8] = [
    (5, &[3], &[], "node"),
    (5, &[5], &[], "node,zone"),
    (6, &[3], &[0, 0, 0, 1, 1, 2], "node,zone"),
    (6, &[3, 3], &[], "node,partition"),
    (6, &[1, 2, 2], &[], "node,zone,partition"),
    (4, &[3], &[], "node,zone,partition"),
    (4, &[3], &[0, 1, 1, 1], "node,zone"),
    (6, &[3, 1], &[], "node,partition"),
];

/// The chance of each trait. They are drawn independently.
const TRAIT_CHANCE: f64 = 0.3;

/// Returns a cluster of a layout, without any trait.
fn plain_cluster(nodes: u16, replicas: &[u16], racks: &[u16]) -> Scenario {
    let mut scenario = with_quick_network(cluster(nodes, replicas.len() as u16, 1));
    scenario.events.clear();
    scenario.cluster.nodes = nodes;
    scenario.cluster.n = replicas.iter().sum();
    scenario.cluster.placement =
        Some(Placement { replicas: replicas.to_vec(), racks: racks.to_vec() });
    scenario.replace_tokens(Tokens::evenly_spaced(nodes));
    scenario.workload.rate = 50.0;
    scenario
}

fn draw_traffic(draws: &mut Draws, scenario: &mut Scenario) {
    let workload = &mut scenario.workload;
    if draws.happens(TRAIT_CHANCE) {
        workload.keys = 40_000;
        workload.distribution = Distribution::Uniform;
    } else if draws.happens(0.5) {
        workload.keys = 2 + draws.below(3) as u32;
    }
    if draws.happens(TRAIT_CHANCE) {
        workload.distribution = Distribution::Zipf { exponent: 1.5 };
    }
    if draws.happens(TRAIT_CHANCE) {
        workload.rate = 15.0;
    }
    if draws.happens(TRAIT_CHANCE) {
        workload.clients = 1;
    }
    if draws.happens(TRAIT_CHANCE) {
        workload.read_share = 0.99;
        scenario.request_slo.success = 0.98;
    }
    if draws.happens(0.6) && scenario.shape().centres > 1 {
        scenario.clients.centre = Some(0);
    }
}

fn draw_machines(draws: &mut Draws, scenario: &mut Scenario) {
    if draws.happens(TRAIT_CHANCE) {
        scenario.network.loss = 0.002;
        scenario.request_slo.success = 0.98;
    }
    if draws.happens(TRAIT_CHANCE) {
        let count = u64::from(scenario.cluster.nodes);
        let one = draws.below(count);
        let other = (one + 1 + draws.below(count - 1)) % count;
        let is_lossy = draws.happens(0.5);
        scenario.network.links = Vec::from([[one, other], [other, one]].map(|[from, to]| Link {
            from: NodeId(from as u16),
            to: NodeId(to as u16),
            latency: (!is_lossy).then_some(LatencyModel::Constant(Duration::from_ms(140))),
            loss: is_lossy.then_some(0.05),
        }));
    }
    if draws.happens(TRAIT_CHANCE) {
        let time = Duration::from_ms(4 + draws.below(8));
        scenario.cluster.service.time = Some(LatencyModel::Constant(time));
    }
}

fn draw_store(draws: &mut Draws, scenario: &mut Scenario) {
    let store = &mut scenario.store;
    store.hints.on = draws.happens(0.6);
    if draws.happens(TRAIT_CHANCE) {
        store.read_repair = ReadRepair::Off;
    }
    if draws.happens(TRAIT_CHANCE) {
        scenario.cluster.coordinator = CoordinatorChoice::Replica;
    }
    if draws.happens(TRAIT_CHANCE) {
        store.quorum.ask = Ask::Quorum;
        store.quorum.speculation = draws.happens(0.5).then_some(0.99);
        store.gossip.on = draws.happens(0.7);
    }
    if draws.happens(TRAIT_CHANCE / 2.0) {
        store.quorum.sloppy = true;
        store.gossip.on = true;
        store.hints.on = true;
    }
}

/// Returns a cluster with the next layout and random traits, and the faults that it must survive.
fn varied_cluster(number: usize) -> (Scenario, &'static str) {
    let (nodes, replicas, racks, faults) = LAYOUTS[number % LAYOUTS.len()];
    let mut scenario = plain_cluster(nodes, replicas, racks);
    scenario.seed = number as u64;
    let draws = &mut Seed::new(scenario.seed).draws();
    draw_traffic(draws, &mut scenario);
    draw_machines(draws, &mut scenario);
    draw_store(draws, &mut scenario);
    // Under the larger faults, a sloppy quorum never gets a tick.
    let has_larger_faults = draws.happens(0.6) && !scenario.store.quorum.sloppy;
    (scenario, if has_larger_faults { faults } else { "node" })
}

#[test]
#[ignore = "measures many tables"]
fn the_advice_holds_for_minutes_whichever_part_fails() {
    let mut refuted = Vec::new();
    let mut recommended_count = 0;
    let mut unmeasured_count = 0;
    let cluster_count = large_size(4, 4, 42);
    for number in 0..cluster_count {
        let (scenario, faults) = varied_cluster(number);
        let (table, answer) = measure(scenario.clone(), faults);
        let is_unmeasured = answer.recommended.is_none() && lacks_budget(&table);
        let why = if is_unmeasured { None } else { refute(&scenario, faults, &answer) };
        let advice = answer.recommended.map(QuorumChoice::label);
        println!("cluster {number}, {faults}: {advice:?}, refuted by {why:?}");
        recommended_count += usize::from(advice.is_some());
        unmeasured_count += usize::from(is_unmeasured);
        refuted.extend(why.map(|why| format!("cluster {number}: {why}")));
    }
    println!(
        "Of {cluster_count} clusters, {recommended_count} have a recommendation, and {unmeasured_count} are not measured for lack of budget."
    );
    assert!(refuted.is_empty(), "{refuted:#?}");
    assert!(4 * unmeasured_count <= cluster_count, "too many clusters are not measured");
}

#[test]
#[ignore = "runs for many virtual minutes"]
fn long_outages_refute_wrong_advice_and_a_missing_recommendation() {
    let mut scenario = plain_cluster(5, &[3], &[]);
    let why = |scenario: &Scenario, faults, sizes: Option<[u16; 2]>| {
        let recommended = sizes.map(|[r, w]| QuorumChoice {
            quorum: Quorum::new(3, r, w).expect("possible"),
            levels: Levels::default(),
        });
        let answer = Answer { recommended, caption: Caption::new("", "") };
        refute(scenario, faults, &answer).unwrap_or_default()
    };
    assert!(why(&scenario, "node", Some([1, 2])).contains("are stale"));
    assert!(why(&scenario, "node", None).contains("nothing is recommended"));
    assert!(why(&scenario, "zone", Some([2, 2])).contains("fail"));
    assert!(why(&scenario, "partition", Some([2, 2])).contains("is_partition: true"));
    scenario.workload.read_share = 0.99;
    scenario.request_slo.success = 0.98;
    assert!(why(&scenario, "node", Some([1, 3])).contains(WRITES_FAIL));
}
