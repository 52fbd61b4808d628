//! Draws the plan for one seed of the swarm test: a random cluster with its settings, its workload and its faults.

use ringside_lab::scenario::{
    Clock, Cluster, Distribution, FORMAT, LatencyModel, Network, Service, Skew, Tokens, Workload,
};
use ringside_lab::slo::Slo;
use ringside_lab::{Command, DirectedLink, Scenario};
use ringside_random::{Draws, Seed};
use ringside_sim::{CoordinatorChoice, Regions};
use ringside_store::settings::{
    AntiEntropy, Ask, Deletes, Gossip, Hints, Holder, Order, QuorumRules, ReadRepair, Streaming,
    Truncation, Versions,
};
use ringside_store::{
    Detection, Duration, Instant, Level, Levels, NodeId, Placement, Quorum, Settings,
};

/// The IDs of the independent random streams from which a plan is drawn.
mod stream {
    /// The parent of the other streams. Its value is "WARM" in ASCII, and is otherwise arbitrary.
    pub(super) const PLAN: u64 = 0x5741_524D;
    pub(super) const CLUSTER: u64 = 1;
    pub(super) const SETTINGS: u64 = 2;
    pub(super) const WORKLOAD: u64 = 3;
    pub(super) const COMMANDS: u64 = 4;
    pub(super) const RUN: u64 = 5;
    pub(super) const PLACEMENT: u64 = 6;
    pub(super) const MEMBERSHIP: u64 = 7;
    pub(super) const TOGGLES: u64 = 8;
    pub(super) const TINY: u64 = 9;
    pub(super) const WEIGHTS: u64 = 10;
}

/// A random cluster and its faults, drawn from one seed.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The cluster, its settings and its workload. The scenario schedules no events: the faults are in `commands`.
    pub scenario: Scenario,
    /// The commands, in order of time. The cluster may refuse a command, depending on its state.
    pub commands: Vec<(Instant, Command)>,
    /// The time at which the faults end.
    pub end: Instant,
}

impl Plan {
    /// Draws the plan of a seed.
    pub fn draw(seed: u64) -> Self {
        let seed = Seed::new(seed).child(stream::PLAN);
        let settings = draw_settings(&mut seed.child(stream::SETTINGS).draws());
        let (mut cluster, mut network) = draw_cluster(&mut seed.child(stream::CLUSTER).draws());
        draw_placement(&mut seed.child(stream::PLACEMENT).draws(), &mut cluster, &mut network);
        draw_weights(&mut seed.child(stream::WEIGHTS).draws(), &mut cluster);
        let mut draws = seed.child(stream::COMMANDS).draws();
        let end = Instant::from_us(6_000_000 + draws.below(8_000_000));
        let commands = draw_commands(&mut draws, cluster.nodes, end);
        let has_home = cluster.placement.is_some()
            && seed.child(stream::PLACEMENT).child(0).draws().happens(0.4);
        let scenario = Scenario {
            clients: ringside_sim::ClientPlacement {
                centre: has_home.then_some(0),
                first_node: None,
            },
            format: FORMAT,
            title: String::from("Swarm"),
            description: String::new(),
            seed: seed.child(stream::RUN).draws().bits(),
            duration: end.since(Instant::ZERO),
            cluster,
            store: settings,
            network,
            workload: draw_workload(&mut seed.child(stream::WORKLOAD).draws()),
            slo: Slo::default(),
            events: Vec::new(),
            ..Scenario::default()
        };
        Self { scenario, commands, end }
    }

    /// Returns the initial N, R and W. If a consistency level is set, it determines R or W.
    pub fn quorum(&self) -> Quorum {
        let Cluster { n, r, w, read_level, write_level, .. } = self.scenario.cluster;
        let levels = Levels { read: read_level, write: write_level };
        let quorum = Quorum::new(n, r, w).expect("R and W are between 1 and N");
        levels.sizes(quorum, self.scenario.cluster.placement.as_ref())
    }

    /// Returns the rule by which the store orders versions. If the keys are linearizable registers, this is always last
    /// write wins, whatever the settings say.
    pub fn order(&self) -> Order {
        if self.scenario.store.quorum.register {
            Order::LastWriteWins
        } else {
            self.scenario.store.versions.order
        }
    }

    /// Whether every acknowledged write must survive this plan. That requires that no disk is lost, no tombstone is
    /// garbage collected, and no vector clock is truncated. With a sloppy quorum, hints must also outlast the run,
    /// because a hint may be the only copy of a write.
    pub fn must_keep_all_writes(&self) -> bool {
        let Settings { versions, quorum, hints, deletes, .. } = &self.scenario.store;
        let loses_disk = |(_, command): &(Instant, Command)| {
            matches!(command, Command::Wipe(_) | Command::Remove { .. })
        };
        let hints_outlast_run = !quorum.sloppy || hints.window >= Duration::from_secs(3_600);
        !self.commands.iter().any(loses_disk)
            && deletes.grace.is_none()
            && versions.truncation.is_none()
            && hints_outlast_run
    }

    /// Returns commands that end all faults and enable the mechanisms that make replicas converge. Every node gets a
    /// restart and a resume command, which are harmless if the node is already running.
    pub fn healing_commands(&self, node_count: u16) -> Vec<Command> {
        let mut settings = self.scenario.store.clone();
        // With truncated clocks, agreement is guaranteed only while tombstones are kept.
        settings.deletes.grace.take_if(|_| settings.versions.truncation.is_some());
        settings.gossip.on = true;
        settings.hints.on = true;
        settings.hints.keys_per_second = 1_000;
        settings.streaming.keys_per_second = 1_000;
        settings.anti_entropy = AntiEntropy {
            on: true,
            period: Duration::from_secs(1),
            concurrency: 8,
            keys_per_second: 5_000,
            ..settings.anti_entropy
        };
        let mut commands = vec![
            Command::Chaos(0.0),
            Command::Heal,
            Command::Loss(0.0),
            Command::Duplication(0.0),
            Command::Workload(Workload { on: false, ..self.scenario.workload.clone() }),
            Command::Service(Service::default()),
        ];
        for node in (0..node_count).map(NodeId) {
            let end_slowdown = Command::Slow { node, by: Duration::ZERO };
            commands.extend([Command::Restart(node), Command::Resume(node), end_slowdown]);
        }
        commands.push(Command::Settings(Box::new(settings)));
        commands
    }
}

/// Returns the random numbers for a seed's run in [`super::membership`].
pub(super) fn membership_draws(seed: u64) -> Draws {
    Seed::new(seed).child(stream::PLAN).child(stream::MEMBERSHIP).draws()
}

/// Returns the random numbers for a seed's run in [`super::toggles`].
pub(super) fn toggle_draws(seed: u64) -> Draws {
    Seed::new(seed).child(stream::PLAN).child(stream::TOGGLES).draws()
}

/// Returns the random numbers for a run of [`super::tiny`].
pub(super) fn tiny_draws(seed: u64) -> Draws {
    Seed::new(seed).child(stream::PLAN).child(stream::TINY).draws()
}

/// Draws one of `values`, each with the same probability. Callers repeat a value to make it more likely.
pub(super) fn one_of<T: Clone>(draws: &mut Draws, values: &[T]) -> T {
    values[draws.below(values.len() as u64) as usize].clone()
}

/// Draws a duration from `low` up to `high` milliseconds, exclusive.
pub(super) fn draw_duration_ms(draws: &mut Draws, low: u64, high: u64) -> Duration {
    Duration::from_ms(low + draws.below(high - low))
}

pub(super) fn draw_service(draws: &mut Draws) -> Service {
    let mean = Duration::from_us(one_of(draws, &[100, 1_000, 4_000]));
    Service { time: Some(LatencyModel::Exponential { mean }), mailbox: 4 + draws.below(30) as u32 }
}

fn draw_cluster(draws: &mut Draws) -> (Cluster, Network) {
    let nodes = 3 + draws.below(5) as u16;
    let n = 1 + draws.below(u64::from(nodes.min(5))) as u16;
    // Make an N below 3 rare.
    let n = if n < 3 && draws.happens(0.8) { 3 } else { n };
    let draw_quorum_size = |draws: &mut Draws| 1 + draws.below(u64::from(n)) as u16;
    let (r, w) = if draws.happens(0.5) {
        (n / 2 + 1, n / 2 + 1)
    } else {
        (draw_quorum_size(draws), draw_quorum_size(draws))
    };
    // The ring has either a fixed number of equal ranges (`ring_partitions`), or random tokens for each node.
    let ring_partitions = draws.happens(0.3).then(|| 16 + draws.below(48) as u32);
    let tokens = if ring_partitions.is_none() { 1 + draws.below(12) as u16 } else { 1 };
    let mean_us = one_of(draws, &[500, 2_000, 8_000]);
    let latency = one_of(
        draws,
        &[
            LatencyModel::Exponential { mean: Duration::from_us(mean_us) },
            LatencyModel::Constant(Duration::from_us(mean_us)),
            LatencyModel::Pareto { scale: Duration::from_us(mean_us / 2), shape: 1.5 },
        ],
    );
    let service = if draws.happens(0.25) { draw_service(draws) } else { Service::default() };
    let clocks = if draws.happens(0.4) {
        (0..nodes).map(|node| draw_clock(draws, NodeId(node))).collect()
    } else {
        Vec::new()
    };
    let request_timeout = draw_duration_ms(draws, 50, 400);
    let fault_rate = |draws: &mut Draws| if draws.happens(0.3) { draws.unit() * 0.1 } else { 0.0 };
    let network = Network {
        latency,
        legs: None,
        regions: None,
        client_latency: LatencyModel::Constant(Duration::from_us(500)),
        client_timeout: Duration::from_secs(1),
        loss: fault_rate(draws),
        duplication: fault_rate(draws),
        reordering: fault_rate(draws),
        links: Vec::new(),
    };
    let coordinator = one_of(
        draws,
        &[
            CoordinatorChoice::Replica,
            CoordinatorChoice::Any,
            CoordinatorChoice::Fixed,
            CoordinatorChoice::Fastest,
        ],
    );
    let cluster = Cluster {
        time_of_day: None,
        nodes,
        tokens: Tokens::Random(tokens),
        partitions: ring_partitions,
        n,
        r,
        w,
        request_timeout,
        coordinator,
        service,
        clocks,
        placement: None,
        read_level: None,
        write_level: None,
    };
    (cluster, network)
}

/// With probability 1/8, makes the machines of a ring with random tokens unequal.
fn draw_weights(draws: &mut Draws, cluster: &mut Cluster) {
    if let (Tokens::Random(random), None) = (&cluster.tokens, cluster.partitions)
        && draws.happens(0.125)
    {
        let weights = (0..cluster.nodes).map(|_| one_of(draws, &[1, 1, 2, 4])).collect();
        cluster.tokens =
            Tokens::Weighted(ringside_lab::scenario::WeightedTokens { random: *random, weights });
    }
}

/// With probability 1/4, divides the nodes between two data centres, usually with consistency levels.
fn draw_placement(draws: &mut Draws, cluster: &mut Cluster, network: &mut Network) {
    if !draws.happens(0.25) {
        return;
    }
    let smaller_centre_nodes = u64::from(cluster.nodes / 2);
    let mut draw_replica_count = || 1 + draws.below(smaller_centre_nodes.min(3)) as u16;
    let replicas = vec![draw_replica_count(), draw_replica_count()];
    // Half of the time, each node gets one of three racks. Otherwise the list of racks is empty.
    let nodes_with_racks = if draws.happens(0.5) { cluster.nodes } else { 0 };
    let racks = (0..nodes_with_racks).map(|_| draws.below(3) as u16).collect();
    let placement = Placement { replicas, racks };
    cluster.n = placement.n();
    (cluster.r, cluster.w) = (cluster.r.min(cluster.n), cluster.w.min(cluster.n));
    cluster.placement = Some(placement);
    let mut draw_level = || draws.happens(0.8).then(|| one_of(draws, &Level::ALL));
    (cluster.read_level, cluster.write_level) = (draw_level(), draw_level());
    network.regions = Some(Regions { count: 2, apart: draw_duration_ms(draws, 1, 20) });
}

pub(super) fn draw_clock(draws: &mut Draws, node: NodeId) -> Clock {
    let skew_us = draws.below(2_000_000).cast_signed() - 1_000_000;
    Clock { node, skew: Skew(skew_us), drift_ppm: (draws.below(2_000) as i32) - 1_000 }
}

pub(super) fn draw_settings(draws: &mut Draws) -> Settings {
    let order = one_of(
        draws,
        &[Order::Dotted, Order::Dotted, Order::Dotted, Order::Plain, Order::LastWriteWins],
    );
    let truncation = draws.happens(0.15).then(|| Truncation {
        entries: 1 + draws.below(4) as u16,
        age: draw_duration_ms(draws, 0, 1_000),
    });
    let speculation = draws.happens(0.5).then(|| 0.5 + draws.below(50) as f64 / 100.0);
    let most_in_progress = draws.happens(0.2).then(|| 1 + draws.below(8) as u32);
    Settings {
        versions: Versions { order, truncation },
        quorum: QuorumRules {
            sloppy: draws.happens(0.35),
            ask: one_of(draws, &[Ask::All, Ask::Quorum]),
            digests: draws.happens(0.4),
            speculation,
            register: draws.happens(0.1),
            most_in_progress,
        },
        read_repair: one_of(
            draws,
            &[ReadRepair::Off, ReadRepair::Asynchronous, ReadRepair::Blocking],
        ),
        // `holder` is the node that keeps a hint: a fallback (`StandIn`) or the coordinator. `count` is a flag that
        // says whether the acknowledgement of a hint counts towards W.
        hints: Hints {
            on: draws.happens(0.7),
            holder: one_of(draws, &[Holder::StandIn, Holder::Coordinator]),
            count: draws.happens(0.7),
            window: one_of(draws, &[Duration::from_secs(10_800), Duration::from_ms(1_500)]),
            most_per_target: one_of(draws, &[3, 10_000, 10_000]),
            period: draw_duration_ms(draws, 50, 1_000),
            keys_per_second: one_of(draws, &[10, 500]),
        },
        anti_entropy: AntiEntropy {
            on: draws.happens(0.5),
            period: draw_duration_ms(draws, 200, 3_000),
            concurrency: 1 + draws.below(3) as u16,
            keys_per_second: one_of(draws, &[5, 1_000]),
            depth: draws.below(8) as u8,
        },
        gossip: Gossip {
            on: draws.happens(0.85),
            period: draw_duration_ms(draws, 50, 300),
            detection: if draws.happens(0.7) {
                Detection::PhiAccrual { threshold: 1.0 + draws.unit() * 5.0 }
            } else {
                Detection::Timeout { after: draw_duration_ms(draws, 300, 2_000) }
            },
        },
        streaming: Streaming {
            on: true,
            keys_per_second: one_of(draws, &[10, 100, 1_000]),
            keys_per_message: 1 + draws.below(20) as u16,
        },
        deletes: Deletes {
            grace: draws.happens(0.35).then(|| draw_duration_ms(draws, 200, 4_000)),
            default_ttl: draws.happens(0.2).then(|| draw_duration_ms(draws, 200, 6_000)),
        },
    }
}

pub(super) fn draw_workload(draws: &mut Draws) -> Workload {
    Workload {
        on: true,
        rate: 10.0 + draws.unit() * 110.0,
        read_share: 0.2 + draws.unit() * 0.6,
        clients: 1 + draws.below(6) as u16,
        keys: 1 + draws.below(60) as u32,
        distribution: one_of(
            draws,
            &[Distribution::Uniform, Distribution::Zipf { exponent: 0.99 }],
        ),
        delete_share: one_of(draws, &[0.0, 0.1, 0.5]),
        // The share of writes that are sent without the versions that the client has read.
        blind: one_of(draws, &[0.0, 0.0, 0.3]),
        shared_keys: draws.happens(0.5),
        modify_share: one_of(draws, &[0.0, 0.0, 0.3, 1.0]),
        ..Workload::default()
    }
}

/// Draws faults and membership changes at random times. Sometimes it also turns on chaos mode, in which the simulator
/// injects further random faults.
fn draw_commands(draws: &mut Draws, mut node_count: u16, end: Instant) -> Vec<(Instant, Command)> {
    let mut commands = Vec::new();
    if draws.happens(0.4) {
        commands.push((Instant::from_us(500_000), Command::Chaos(0.2 + draws.unit() * 0.8)));
    }
    let allows_wipes = draws.happens(0.2);
    let allows_churn = draws.happens(0.6);
    for _ in 0..draws.below(14) {
        let at = Instant::from_us(500_000 + draws.below(end.as_us() - 500_000));
        let fault_end = at + draw_duration_ms(draws, 100, 4_000);
        let node = NodeId(draws.below(u64::from(node_count)) as u16);
        let other = NodeId(draws.below(u64::from(node_count)) as u16);
        match draws.below(12) {
            0..=2 => {
                commands.extend([(at, Command::Crash(node)), (fault_end, Command::Restart(node))]);
            }
            3 if allows_wipes => {
                commands.extend([(at, Command::Wipe(node)), (fault_end, Command::Restart(node))]);
            }
            3 | 4 => {
                commands.extend([(at, Command::Pause(node)), (fault_end, Command::Resume(node))]);
            }
            5 | 6 => {
                let side = vec![node, other];
                commands.extend([(at, Command::Partition(side)), (fault_end, Command::Heal)]);
            }
            7 => commands.extend([
                (at, Command::Cut(vec![DirectedLink { from: node, to: other }])),
                (fault_end, Command::Heal),
            ]),
            8 if allows_churn => {
                commands.push((at, Command::Join(NodeId(node_count))));
                node_count += 1;
            }
            9 if allows_churn => commands.push((at, Command::Leave(node))),
            10 if allows_churn && allows_wipes => {
                commands.extend([
                    (at, Command::Crash(node)),
                    (fault_end, Command::Remove { node, notified_node: None }),
                ]);
            }
            _ => commands.push((at, Command::Clock(draw_clock(draws, node)))),
        }
    }
    // Drop the commands after `end`; `healing_commands` ends any fault that is left. The sort is stable, so commands at
    // the same instant stay in the order in which they were drawn.
    commands.retain(|(at, _)| *at < end);
    commands.sort_by_key(|(at, _)| *at);
    commands
}
