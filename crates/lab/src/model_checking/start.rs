//! Starting states: the situations in which a search begins.
//!
//! No time passes during a search, so everything that depends on time must be part of the starting state: which clock
//! gave the key's initial value its timestamp, whether writes are further apart than the clocks differ, whether entries
//! of a vector clock are old enough to be truncated, and which nodes suspect each other.

use ringside_language::text;
use ringside_model_checker::Through;
use ringside_sim::ClientId;
use ringside_staleness::slo::Slo;
use ringside_store::settings::{AntiEntropy, Ask, Deletes, Gossip, Order, Truncation};
use ringside_store::{Duration, Key, NodeId, Operation, Settings};

use super::setting::{PATIENCE, TIMEOUT};
use super::{Script, Setting};
use crate::format::joined;
use crate::lab::Lab;
use crate::scenario::{
    Clock, Cluster, Command, FORMAT, LatencyModel, Network, Scenario, Skew, Workload,
};

/// The time that a message takes, unless clock skew or gossip requires a shorter run.
const HOP: Duration = Duration::from_ms(10);
/// A generous upper bound on the length of a shortest run, in message delays.
const MAX_MESSAGE_DELAYS: u64 = 200;
/// The maximum time to wait for a slow clock to pass zero, in microseconds.
const LONGEST_WAIT_US: i64 = 10_000_000;

/// A state in which a search begins.
#[derive(Clone, Debug)]
pub(super) struct Start {
    cluster: Cluster,
    store: Settings,
    /// All nodes in ring order, starting at the key, so the replicas come first.
    ring: Vec<NodeId>,
    /// The nodes that the script names as coordinators.
    named: Vec<NodeId>,
    /// Whether the initial value gets its timestamp from the fastest clock instead of the slowest.
    is_old_ahead: bool,
    /// The nodes on one side of a partition. Empty if there is no partition.
    side: Vec<NodeId>,
    /// Sentences that describe how this state differs from the baseline, a healthy cluster with the setup's clocks.
    pub(super) description: Vec<String>,
}

/// The properties that distinguish a node from others on its side of a partition. Nodes of one class are
/// interchangeable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Likeness {
    role: Role,
    /// The node's ID, or `None` if the ID does not affect the outcome.
    name: Option<NodeId>,
}

/// The role of a node for the script's key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    Replica,
    Fallback,
    /// The node stores nothing for the key, and can only coordinate.
    Outsider,
}

impl Start {
    /// Lists the starting states for a script, the baseline first.
    pub(super) fn all(setting: &Setting, script: &Script) -> Result<Vec<Self>, String> {
        let calm = Self::calm(setting, script)?;
        let mut all = vec![calm.clone()];
        if setting.has_skew() && setting.has_own_nodes {
            let mut exact = calm.clone();
            exact.cluster.clocks.clear();
            let sentence = text!(
                "The writes are further apart than the clocks differ, so this run has exact clocks."
            );
            exact.description.push(sentence.to_owned());
            all.push(exact);
        }
        if let Some(rule) = setting.store.versions.truncation
            && rule.age > Duration::ZERO
        {
            all = all.into_iter().flat_map(|start| start.with_either_age(rule)).collect();
        }
        let calm_starts = all.clone();
        let has_one_order = setting.store.quorum.register;
        let latest_wins = setting.store.versions.order == Order::LastWriteWins && !has_one_order;
        if setting.has_skew() && latest_wins && script.old.is_some() {
            all.extend(calm_starts.iter().map(Self::with_old_value_ahead));
        }
        if setting.is_sloppy() {
            for side in calm.sides() {
                all.extend(calm_starts.iter().map(|start| start.with_partition(&side)));
            }
        }
        Ok(all)
    }

    fn calm(setting: &Setting, script: &Script) -> Result<Self, String> {
        let mut cluster = Cluster { nodes: setting.nodes(script), ..setting.cluster.clone() };
        if !setting.has_skew() {
            cluster.clocks.clear();
        }
        let named = script.lines.iter().filter_map(|line| match line.through {
            Through::Node(node) => Some(node),
            Through::Any | Through::Another => None,
        });
        let mut start = Self {
            cluster,
            store: without_timers(setting),
            ring: Vec::new(),
            named: named.collect(),
            is_old_ahead: false,
            side: Vec::new(),
            description: Vec::new(),
        };
        let lab = Lab::open(start.scenario()).map_err(|error| error.to_string())?;
        let position = Key::new(&script.key).position();
        start.ring = lab.cluster().ring().preference_list(position, start.cluster.nodes).to_vec();
        Ok(start)
    }

    /// Returns two states: in the first no vector clock entry is old enough to be truncated, and in the second all are.
    fn with_either_age(self, rule: Truncation) -> [Self; 2] {
        let mut young = self.clone();
        young.store.versions.truncation = None;
        let mut old = self;
        old.store.versions.truncation = Some(Truncation { age: Duration::ZERO, ..rule });
        let sentence = text!(
            "The writes are so far apart that vector clocks are truncated, so this run truncates them at once."
        );
        old.description.push(sentence.to_owned());
        [young, old]
    }

    fn with_old_value_ahead(&self) -> Self {
        let mut start = Self { is_old_ahead: true, ..self.clone() };
        let node = start.writer_of_old_value();
        start
            .description
            .push(text!("The old value has the timestamp of {node}, whose clock is the fastest."));
        start
    }

    fn with_partition(&self, side: &[NodeId]) -> Self {
        let mut start = Self { side: side.to_vec(), ..self.clone() };
        let nodes = joined(side);
        start.description.push(text!("A partition has separated {nodes} from the other nodes, and each side still suspects the other."));
        start
    }

    /// Lists one side of each way to split the nodes in two. Splits that differ only in node names are listed once.
    fn sides(&self) -> Vec<Vec<NodeId>> {
        let mut shapes = Vec::new();
        let mut sides = Vec::new();
        // The last node is never on the listed side, so that a split and its mirror image are not both visited.
        for set in 1..1_u32 << (self.ring.len() - 1) {
            let is_listed = |(index, _): &(usize, &NodeId)| set >> index & 1 == 1;
            let listed = self.ring.iter().enumerate().filter(is_listed);
            let mut side: Vec<NodeId> = listed.map(|(_, node)| *node).collect();
            let one = self.shape(&side, true);
            let other = self.shape(&side, false);
            let shape = if one < other { [one, other] } else { [other, one] };
            if !shapes.contains(&shape) {
                shapes.push(shape);
                ringside_sorted::sort_few(&mut side);
                sides.push(side);
            }
        }
        sides
    }

    /// Returns the sorted classes of the nodes inside or outside a side. Symmetric sides have equal shapes.
    fn shape(&self, side: &[NodeId], is_inside: bool) -> Vec<Likeness> {
        let members = self.ring.iter().filter(|node| side.contains(node) == is_inside);
        let mut shape: Vec<Likeness> = members.map(|node| self.likeness(*node, side)).collect();
        ringside_sorted::sort_few(&mut shape);
        shape.dedup_by(|one, other| one == other && one.role == Role::Outsider);
        shape
    }

    fn likeness(&self, node: NodeId, side: &[NodeId]) -> Likeness {
        let n = usize::from(self.cluster.n);
        let near = self.ring.iter().filter(|other| side.contains(other) == side.contains(&node));
        let role = if self.ring[..n].contains(&node) {
            Role::Replica
        } else if near.take(n).any(|other| *other == node) {
            Role::Fallback
        } else {
            Role::Outsider
        };
        // Names matter in two cases: a read of only R replicas asks them in ring order, and truncation drops clock
        // entries in order of name.
        let has_order =
            self.store.quorum.ask == Ask::Quorum || self.store.versions.truncation.is_some();
        let has_name = has_order || self.named.contains(&node) || self.skew(node) != 0;
        Likeness { role, name: has_name.then_some(node) }
    }

    /// Returns the symmetry class of each node, as the index of the first node that is interchangeable with it.
    pub(super) fn classes(&self) -> Vec<usize> {
        let nodes = (0..self.cluster.nodes).map(NodeId);
        let all: Vec<_> = nodes
            .map(|node| (self.side.contains(&node), self.likeness(node, &self.side)))
            .collect();
        all.iter().map(|own| all.iter().take_while(|other| *other != own).count()).collect()
    }

    /// Returns the skew of a node's clock in microseconds.
    fn skew(&self, node: NodeId) -> i64 {
        self.cluster.clocks.iter().find(|clock| clock.node == node).map_or(0, |clock| clock.skew.0)
    }

    /// Returns how far the slowest clock is behind, in microseconds.
    fn lag(&self) -> i64 {
        self.cluster.clocks.iter().map(|clock| -clock.skew.0).fold(0, i64::max)
    }

    fn writer_of_old_value(&self) -> NodeId {
        let sign = if self.is_old_ahead { -1 } else { 1 };
        self.ring.iter().copied().min_by_key(|node| sign * self.skew(*node)).unwrap_or(NodeId(0))
    }

    /// Returns the time that a message takes. It is so short that a whole run takes less time than any difference
    /// between clocks, and ends before any suspicion does.
    pub(super) fn hop(&self) -> Duration {
        let skews = || self.cluster.clocks.iter().map(|clock| clock.skew.0).chain([0]);
        let gaps = skews().flat_map(|one| skews().map(move |other| one.abs_diff(other)));
        let rounds = self.store.gossip.on.then(|| 2 * self.store.gossip.period.as_us());
        let span = gaps.filter(|gap| *gap > 0).chain(rounds).min().unwrap_or(u64::MAX);
        Duration::from_us((span / MAX_MESSAGE_DELAYS).clamp(2, HOP.as_us()) & !1)
    }

    /// Opens a run in this state, with the script's initial value on all replicas.
    pub(super) fn open(&self, script: &Script) -> Result<Lab, String> {
        let mut lab = Lab::open(self.scenario()).map_err(|error| error.to_string())?;
        let wait = |lab: &mut Lab, us: u64| lab.advance_to(lab.now() + Duration::from_us(us));
        let act = |lab: &mut Lab, command| lab.command(command).map_err(|error| error.to_string());
        // A slow clock shows zero until its lag has passed.
        wait(&mut lab, self.lag().min(LONGEST_WAIT_US).unsigned_abs());
        if let Some(old) = script.old {
            let lines = [
                (ClientId::USER, Operation::Put, Some(old)),
                (ClientId::OTHER, Operation::Get, None),
            ];
            for (client, operation, value) in lines {
                act(
                    &mut lab,
                    script.command(client, operation, value, self.writer_of_old_value()),
                )?;
                wait(&mut lab, 8 * self.hop().as_us());
            }
        }
        if !self.side.is_empty() {
            act(&mut lab, Command::Partition(self.side.clone()))?;
            for _ in 0..1_000 {
                if is_noticed(&lab, &self.side) {
                    break;
                }
                wait(&mut lab, self.store.gossip.period.as_us());
            }
            act(&mut lab, Command::Heal)?;
        }
        Ok(lab)
    }

    fn scenario(&self) -> Scenario {
        let mut cluster = self.cluster.clone();
        // Only the differences between clocks matter. If the slowest clock is too far behind to wait for, shift all
        // clocks forward.
        let forward = self.lag() - LONGEST_WAIT_US;
        if forward > 0 {
            let clock = |node| Clock { node, skew: Skew(self.skew(node) + forward), drift_ppm: 0 };
            cluster.clocks = (0..cluster.nodes).map(NodeId).map(clock).collect();
        }
        let latency = LatencyModel::Constant(self.hop());
        let network = Network {
            latency: latency.clone(),
            legs: None,
            regions: None,
            client_latency: latency,
            client_timeout: Duration::from_us(u64::midpoint(TIMEOUT.as_us(), PATIENCE.as_us())),
            loss: 0.0,
            duplication: 0.0,
            reordering: 0.0,
            links: Vec::new(),
        };
        Scenario {
            format: FORMAT,
            title: String::new(),
            description: String::new(),
            seed: 1,
            duration: PATIENCE,
            cluster,
            store: self.store.clone(),
            network,
            workload: Workload::default(),
            slo: Slo::default(),
            events: Vec::new(),
            ..Scenario::default()
        }
    }
}

/// Whether every node suspects exactly the nodes on the other side of a partition.
fn is_noticed(lab: &Lab, side: &[NodeId]) -> bool {
    let nodes = || lab.cluster().nodes().filter_map(|view| view.node);
    nodes().all(|one| {
        let is_near = |other: NodeId| side.contains(&other) == side.contains(&one.id());
        nodes().all(|other| one.believes_up(other.id()) == is_near(other.id()))
    })
}

/// Returns the store's settings with the timer-driven mechanisms disabled. Gossip stays on for a sloppy quorum.
fn without_timers(setting: &Setting) -> Settings {
    let mut store = setting.store.clone();
    store.quorum.sloppy = setting.is_sloppy();
    store.quorum.speculation = None;
    store.gossip = Gossip { on: store.quorum.sloppy, ..Gossip::default() };
    store.hints.period = Duration::from_secs(3_600);
    store.hints.window = store.hints.period;
    Settings { anti_entropy: AntiEntropy::default(), deletes: Deletes::default(), ..store }
}
