//! The states in which a model-checking search begins. The search then tries all interleavings of a [`Script`], which
//! is a few operations on one key.
//!
//! No time passes during a search, so everything that depends on time must be part of the starting state:
//!
//! - which clock gave the key's initial value its timestamp;
//! - whether the time between two writes is larger than the skew between the clocks;
//! - whether the entries of a vector clock are old enough to be truncated;
//! - which nodes suspect each other.

use ringside_language::text;
use ringside_model_checker::{Faults, Through};
use ringside_sim::ClientId;
use ringside_staleness::slo::Slo;
use ringside_store::settings::{AntiEntropy, Ask, Deletes, Gossip, Order, Truncation};
use ringside_store::{Duration, NodeId, Operation, Settings};

use super::setup::{MAX_CLIENT_WAIT, REQUEST_TIMEOUT};
use super::{ModelCheckError, ModelSetup, Puzzle, Script};
use crate::format::joined;
use crate::lab::Lab;
use crate::scenario::{
    Clock, Cluster, Command, DeclaredKey, FORMAT, LatencyModel, Network, Scenario, Skew, Workload,
};

/// The time that a message takes when an interleaving is replayed, unless clock skew or gossip requires a shorter
/// replay. See [`message_delay`].
const DEFAULT_MESSAGE_DELAY: Duration = Duration::from_ms(10);
/// A generous upper bound on the time that the replay of an interleaving takes, as a multiple of the message delay.
const MAX_DELAYS_PER_REPLAY: u64 = 200;
/// The maximum time, in microseconds, to wait for a slow clock to start. A clock that is behind shows zero until the
/// virtual time exceeds its lag.
const MAX_CLOCK_WAIT_US: i64 = 10_000_000;

/// A state in which a search begins.
#[derive(Clone, Debug)]
pub(super) struct StartState {
    cluster: Cluster,
    settings: Settings,
    /// The seed of the ring's tokens, and the keys with positions of their own.
    seed: u64,
    keys: Vec<DeclaredKey>,
    /// All nodes in ring order, starting at the key, so the replicas come first.
    ring_order: Vec<NodeId>,
    /// The nodes that the script names as coordinators.
    named_coordinators: Vec<NodeId>,
    /// Whether the initial value gets its timestamp from the fastest clock instead of the slowest.
    is_initial_writer_fastest: bool,
    /// The nodes on one side of a partition. Empty if there is no partition.
    partition_side: Vec<NodeId>,
    /// Sentences that describe how this state differs from the baseline, a healthy cluster with the setup's clocks.
    description: Vec<String>,
}

/// The properties that distinguish a node from others on its side of a partition. Nodes of one class are
/// interchangeable, so the search need not try each of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct NodeClass {
    role: Role,
    /// The node's ID, or `None` if the ID does not affect the outcome.
    id: Option<NodeId>,
}

/// The role of a node for the script's key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    Replica,
    Fallback,
    /// The node stores nothing for the key, and can only coordinate.
    NonReplica,
}

impl StartState {
    /// Lists the starting states for a script, the baseline first.
    pub(super) fn all(setup: &ModelSetup, script: &Script) -> Result<Vec<Self>, ModelCheckError> {
        let baseline = Self::baseline(setup, script)?;
        let mut starts = vec![baseline.clone()];
        // `uses_scenario_nodes` means that the search uses a scenario's nodes, and not just as many nodes as it needs.
        if setup.has_skew() && setup.uses_scenario_nodes {
            // If the time between writes exceeds the skew, the skew has no effect. That is the same as having no skew.
            let mut exact_clocks = baseline.clone();
            exact_clocks.cluster.clocks.clear();
            let sentence = text!(
                "The writes are further apart than the clocks differ, so this run has exact clocks."
            );
            exact_clocks.description.push(sentence.to_owned());
            starts.push(exact_clocks);
        }
        if let Some(truncation) = setup.store.versions.truncation
            && truncation.age > Duration::ZERO
        {
            starts = starts
                .into_iter()
                .flat_map(|start| start.with_and_without_truncation(truncation))
                .collect();
        }
        let starts_to_vary = starts.clone();
        let is_register = setup.store.quorum.register;
        let is_last_write_wins = setup.store.versions.order == Order::LastWriteWins && !is_register;
        if setup.has_skew() && is_last_write_wins && script.initial_value.is_some() {
            starts.extend(starts_to_vary.iter().map(Self::with_fastest_initial_writer));
        }
        if setup.is_sloppy() {
            for side in baseline.distinct_partition_sides() {
                starts.extend(starts_to_vary.iter().map(|start| start.with_partition(&side)));
            }
        }
        Ok(starts)
    }

    /// Returns the state of a healthy cluster with the setup's clocks. All other starting states are variations of it.
    fn baseline(setup: &ModelSetup, script: &Script) -> Result<Self, ModelCheckError> {
        let mut cluster = Cluster { nodes: setup.node_count(script), ..setup.cluster.clone() };
        if !setup.has_skew() {
            cluster.clocks.clear();
        }
        let named_coordinators =
            script.operations.iter().filter_map(|scripted| match scripted.through {
                Through::Node(node) => Some(node),
                Through::Any | Through::Another | Through::Among(_) => None,
            });
        let scenario = setup.subject.as_deref().map(|(scenario, _)| scenario);
        let mut start = Self {
            cluster,
            seed: scenario.map_or(1, |scenario| scenario.seed),
            keys: scenario.map_or_default(|scenario| scenario.keys.clone()),
            settings: without_timers(&setup.store, setup.is_sloppy()),
            ring_order: Vec::new(),
            named_coordinators: named_coordinators.collect(),
            is_initial_writer_fastest: false,
            partition_side: Vec::new(),
            description: Vec::new(),
        };
        let lab = Lab::open(start.scenario())?;
        let position = lab.key(&script.key).position();
        start.ring_order =
            lab.cluster().ring().preference_list(position, start.cluster.nodes).to_vec();
        Ok(start)
    }

    /// Returns two states: in the first no vector clock entry is old enough to be truncated, and in the second all are.
    fn with_and_without_truncation(self, truncation: Truncation) -> [Self; 2] {
        let mut untruncated = self.clone();
        untruncated.settings.versions.truncation = None;
        let mut truncated = self;
        truncated.settings.versions.truncation =
            Some(Truncation { age: Duration::ZERO, ..truncation });
        let sentence = text!(
            "The writes are so far apart that vector clocks are truncated, so this run truncates them at once."
        );
        truncated.description.push(sentence.to_owned());
        [untruncated, truncated]
    }

    /// Returns this state, but with an initial value that was written by the node with the fastest clock.
    fn with_fastest_initial_writer(&self) -> Self {
        let mut start = Self { is_initial_writer_fastest: true, ..self.clone() };
        let node = start.initial_writer();
        start
            .description
            .push(text!("The old value has the timestamp of {node}, whose clock is the fastest."));
        start
    }

    fn with_partition(&self, side: &[NodeId]) -> Self {
        let mut start = Self { partition_side: side.to_vec(), ..self.clone() };
        let nodes = joined(side);
        start.description.push(text!("A partition has separated {nodes} from the other nodes, and each side still suspects the other."));
        start
    }

    /// Lists the ways to split the nodes in two, each given by one of its sides. Splits that differ only by swapping
    /// interchangeable nodes are listed once.
    fn distinct_partition_sides(&self) -> Vec<Vec<NodeId>> {
        let mut seen_shapes = Vec::new();
        let mut sides = Vec::new();
        // The last node is never on the listed side, so that a split and its mirror image are not both visited.
        for bit_mask in 1..1_u32 << (self.ring_order.len() - 1) {
            let is_listed = |(index, _): &(usize, &NodeId)| bit_mask >> index & 1 == 1;
            let listed = self.ring_order.iter().enumerate().filter(is_listed);
            let mut side: Vec<NodeId> = listed.map(|(_, node)| *node).collect();
            let listed_shape = self.side_shape(&side, true);
            let other_shape = self.side_shape(&side, false);
            let split_shape = if listed_shape < other_shape {
                [listed_shape, other_shape]
            } else {
                [other_shape, listed_shape]
            };
            if !seen_shapes.contains(&split_shape) {
                seen_shapes.push(split_shape);
                ringside_sorted::sort_few(&mut side);
                sides.push(side);
            }
        }
        sides
    }

    /// Returns the shape of one side of a partition: the sorted classes of its nodes. If `is_inside` is set, these are
    /// the nodes in `side`, and otherwise all the other nodes. Two sides with equal shapes behave alike.
    fn side_shape(&self, side: &[NodeId], is_inside: bool) -> Vec<NodeClass> {
        let members = self.ring_order.iter().filter(|node| side.contains(node) == is_inside);
        let mut shape: Vec<NodeClass> = members.map(|node| self.node_class(*node, side)).collect();
        ringside_sorted::sort_few(&mut shape);
        // Interchangeable nodes that store nothing can only coordinate, so their number does not matter.
        shape.dedup_by(|one, other| one == other && one.role == Role::NonReplica);
        shape
    }

    /// Returns the class of a node, if the nodes in `side` are partitioned from the others.
    fn node_class(&self, node: NodeId, side: &[NodeId]) -> NodeClass {
        let n = usize::from(self.cluster.n);
        let same_side =
            self.ring_order.iter().filter(|other| side.contains(other) == side.contains(&node));
        let role = if self.ring_order[..n].contains(&node) {
            Role::Replica
        } else if same_side.take(n).any(|other| *other == node) {
            Role::Fallback
        } else {
            Role::NonReplica
        };
        // Every node's ID matters in two cases. With `Ask::Quorum`, a read asks only R replicas, chosen in ring order.
        // And truncation drops the entries of a vector clock in the order of node IDs.
        let every_id_matters =
            self.settings.quorum.ask == Ask::Quorum || self.settings.versions.truncation.is_some();
        let id_matters =
            every_id_matters || self.named_coordinators.contains(&node) || self.skew_us(node) != 0;
        NodeClass { role, id: id_matters.then_some(node) }
    }

    /// Returns a number for each node, such that interchangeable nodes get the same number. Nodes are interchangeable
    /// if they are on the same side of the partition and have the same `NodeClass`. The number is the index of the
    /// first such node.
    fn symmetry_classes(&self) -> Vec<usize> {
        let nodes = (0..self.cluster.nodes).map(NodeId);
        let classes: Vec<_> = nodes
            .map(|node| {
                (self.partition_side.contains(&node), self.node_class(node, &self.partition_side))
            })
            .collect();
        classes
            .iter()
            .map(|class| classes.iter().take_while(|other| *other != class).count())
            .collect()
    }

    /// Returns the skew of a node's clock in microseconds.
    fn skew_us(&self, node: NodeId) -> i64 {
        self.cluster.clocks.iter().find(|clock| clock.node == node).map_or(0, |clock| clock.skew.0)
    }

    /// Returns how far the slowest clock is behind, in microseconds.
    fn max_clock_lag_us(&self) -> i64 {
        self.cluster.clocks.iter().map(|clock| -clock.skew.0).fold(0, i64::max)
    }

    /// Returns the node that writes the initial value: the node with the slowest clock, or with the fastest clock if
    /// `is_initial_writer_fastest` is set.
    fn initial_writer(&self) -> NodeId {
        let sign = if self.is_initial_writer_fastest { -1 } else { 1 };
        self.ring_order
            .iter()
            .copied()
            .min_by_key(|node| sign * self.skew_us(*node))
            .unwrap_or(NodeId(0))
    }

    fn message_delay(&self) -> Duration {
        let skews_us: Vec<i64> = self.cluster.clocks.iter().map(|clock| clock.skew.0).collect();
        message_delay(&skews_us, &self.settings, DEFAULT_MESSAGE_DELAY)
    }

    /// Returns the script in this state, with its initial value on all replicas.
    pub(super) fn open(&self, script: &Script, faults: Faults) -> Result<Puzzle, ModelCheckError> {
        let mut lab = Lab::open(self.scenario())?;
        let wait = |lab: &mut Lab, us: u64| lab.advance_to(lab.now() + Duration::from_us(us));
        // A slow clock shows zero until its lag has passed. Wait for that, so that its timestamps have the full skew.
        wait(&mut lab, self.max_clock_lag_us().min(MAX_CLOCK_WAIT_US).unsigned_abs());
        if let Some(initial_value) = script.initial_value.as_deref() {
            // One client writes the value and the other client reads it, so that both have seen it.
            let operations = [
                (ClientId::USER, Operation::Put, Some(initial_value)),
                (ClientId::OTHER, Operation::Get, None),
            ];
            for (client, operation, value) in operations {
                lab.command(script.command(client, operation, value, self.initial_writer()))?;
                // Allow enough message delays for the operation to end.
                wait(&mut lab, 8 * self.message_delay().as_us());
            }
        }
        // Partition the network until both sides suspect each other, and then heal it. The suspicions remain for a
        // while, so coordinators use fallbacks, but the search can still deliver any message.
        if !self.partition_side.is_empty() {
            lab.command(Command::Partition(self.partition_side.clone()))?;
            for _ in 0..1_000 {
                if is_partition_detected(&lab, &self.partition_side) {
                    break;
                }
                wait(&mut lab, self.settings.gossip.period.as_us());
            }
            lab.command(Command::Heal)?;
        }
        Ok(Puzzle {
            start: lab,
            start_description: self.description.clone(),
            script: script.clone(),
            faults,
            classes: self.symmetry_classes(),
        })
    }

    /// Returns a scenario with this state's cluster and settings, constant delays, and no faults or scheduled events.
    fn scenario(&self) -> Scenario {
        let mut cluster = self.cluster.clone();
        // Only the differences between clocks matter. If the slowest clock is too far behind to wait for, shift all
        // clocks forward.
        let shift_us = self.max_clock_lag_us() - MAX_CLOCK_WAIT_US;
        if shift_us > 0 {
            let clock =
                |node| Clock { node, skew: Skew(self.skew_us(node) + shift_us), drift_ppm: 0 };
            cluster.clocks = (0..cluster.nodes).map(NodeId).map(clock).collect();
        }
        Scenario {
            format: FORMAT,
            title: String::new(),
            description: String::new(),
            seed: self.seed,
            keys: self.keys.clone(),
            duration: MAX_CLIENT_WAIT,
            cluster,
            store: self.settings.clone(),
            network: replay_network(self.message_delay()),
            workload: Workload::default(),
            slo: Slo::default(),
            events: Vec::new(),
            ..Scenario::default()
        }
    }
}

/// Whether every node suspects exactly the nodes on the other side of a partition. A search under a sloppy quorum
/// covers a partition only in this state.
pub fn is_partition_detected(lab: &Lab, side: &[NodeId]) -> bool {
    let nodes = || lab.cluster().nodes().filter_map(|view| view.node);
    nodes().all(|node| {
        let is_same_side = |other: NodeId| side.contains(&other) == side.contains(&node.id());
        nodes().all(|other| node.believes_up(other.id()) == is_same_side(other.id()))
    })
}

/// Returns the time that each message takes when an interleaving is replayed as an ordinary run. `skews_us` has the
/// skews of the clocks that are wrong.
///
/// The search assumes that no time passes, so the delay must be short. A whole replay must take less time than the
/// smallest skew between two clocks, and must end before gossip clears any suspicion.
pub(super) fn message_delay(skews_us: &[i64], settings: &Settings, longest: Duration) -> Duration {
    let skews = || skews_us.iter().copied().chain([0]);
    let skew_differences = skews().flat_map(|one| skews().map(move |other| one.abs_diff(other)));
    let two_gossip_rounds_us = settings.gossip.on.then(|| 2 * settings.gossip.period.as_us());
    let max_replay_us = skew_differences
        .filter(|difference| *difference > 0)
        .chain(two_gossip_rounds_us)
        .min()
        .unwrap_or(u64::MAX);
    // `& !1` makes the number even, because a replay advances time in steps of half a message delay.
    Duration::from_us((max_replay_us / MAX_DELAYS_PER_REPLAY).clamp(2, longest.as_us()) & !1)
}

/// Returns the network of a replay, in which no message is lost and each takes `delay`.
pub(super) fn replay_network(delay: Duration) -> Network {
    let latency = LatencyModel::Constant(delay);
    Network {
        latency: latency.clone(),
        legs: None,
        regions: None,
        client_latency: latency,
        client_timeout: Duration::from_us(u64::midpoint(
            REQUEST_TIMEOUT.as_us(),
            MAX_CLIENT_WAIT.as_us(),
        )),
        loss: 0.0,
        duplication: 0.0,
        reordering: 0.0,
        links: Vec::new(),
    }
}

/// Returns the store's settings without the mechanisms that run on timers. Hint delivery is put off for an hour, which
/// is longer than any replay. Gossip stays on only if the nodes need it to suspect each other.
pub(super) fn without_timers(store: &Settings, needs_suspicions: bool) -> Settings {
    let mut settings = store.clone();
    settings.quorum.sloppy &= needs_suspicions;
    settings.quorum.speculation = None;
    settings.gossip = Gossip { on: needs_suspicions, ..Gossip::default() };
    settings.hints.period = Duration::from_secs(3_600);
    settings.hints.window = settings.hints.period;
    Settings { anti_entropy: AntiEntropy::default(), deletes: Deletes::default(), ..settings }
}
