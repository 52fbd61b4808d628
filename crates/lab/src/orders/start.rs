//! Starting states: the situations in which a search begins.
//!
//! No time passes during a search. So everything that depends on time must be part of the starting state: which clock
//! gave the old value its timestamp, whether writes are further apart than the clocks differ, whether entries of a
//! vector clock are old enough to be truncated, and which nodes suspect each other.

use ringside_language::text;
use ringside_orders::Through;
use ringside_sim::ClientId;
use ringside_staleness::slo::Slo;
use ringside_store::settings::{AntiEntropy, Ask, Deletes, Gossip, Order, Truncation};
use ringside_store::{Duration, Key, NodeId, Operation, Settings};

use super::setting::{PATIENCE, TIMEOUT};
use super::{Script, Setting};
use crate::lab::Lab;
use crate::scenario::{
    Clock, Cluster, Command, FORMAT, LatencyModel, Load, Network, Scenario, Skew,
};
use crate::words::joined;

/// The time that a message takes, unless clocks or gossip need a shorter run.
const HOP: Duration = Duration::from_ms(10);
/// The most of these that a shortest run takes, with room to spare.
const MOST_HOPS: u64 = 200;
/// The longest wait for a clock that is behind, in microseconds.
const LONGEST_WAIT_US: i64 = 10_000_000;

/// A state in which a search begins.
#[derive(Clone, Debug)]
pub(super) struct Start {
    cluster: Cluster,
    store: Settings,
    /// All nodes in the order of the ring from the key on, so the replicas come first.
    ring: Vec<NodeId>,
    /// The nodes that the script names.
    named: Vec<NodeId>,
    /// Whether the fastest clock stamps the old value, and not the slowest.
    is_old_ahead: bool,
    /// The nodes on one side of a partition, or none.
    side: Vec<NodeId>,
    /// The sentences that tell how it differs from a calm cluster with the setting's clocks.
    pub(super) words: Vec<String>,
}

/// What distinguishes a node from the others on its side of a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Likeness {
    role: Role,
    /// The node, if its name matters.
    name: Option<NodeId>,
}

/// The part that a node plays for the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    Replica,
    Fallback,
    /// It can only coordinate.
    Outsider,
}

impl Start {
    /// Lists the starting states of a script, the calmest first.
    pub(super) fn all(setting: &Setting, script: &Script) -> Result<Vec<Self>, String> {
        let calm = Self::calm(setting, script)?;
        let mut all = vec![calm.clone()];
        if setting.has_skew() && setting.has_own_nodes {
            let mut exact = calm.clone();
            exact.cluster.clocks.clear();
            let words = text!(
                "The writes are further apart than the clocks differ, so this run has exact clocks."
            );
            exact.words.push(words.to_owned());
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
            words: Vec::new(),
        };
        let lab = Lab::open(start.scenario()).map_err(|error| error.to_string())?;
        let position = Key::new(&script.key).position();
        start.ring = lab.cluster().ring().preference_list(position, start.cluster.nodes).to_vec();
        Ok(start)
    }

    /// Returns a state in which no entry of a vector clock is old enough to be truncated, and one in which all are.
    fn with_either_age(self, rule: Truncation) -> [Self; 2] {
        let mut young = self.clone();
        young.store.versions.truncation = None;
        let mut old = self;
        old.store.versions.truncation = Some(Truncation { age: Duration::ZERO, ..rule });
        let words = text!(
            "The writes are so far apart that vector clocks are truncated, so this run truncates them at once."
        );
        old.words.push(words.to_owned());
        [young, old]
    }

    fn with_old_value_ahead(&self) -> Self {
        let mut start = Self { is_old_ahead: true, ..self.clone() };
        let node = start.writer_of_old_value();
        start
            .words
            .push(text!("The old value has the timestamp of {node}, whose clock is the fastest."));
        start
    }

    fn with_partition(&self, side: &[NodeId]) -> Self {
        let mut start = Self { side: side.to_vec(), ..self.clone() };
        let nodes = joined(side);
        start.words.push(text!("A partition has separated {nodes} from the other nodes, and each side still suspects the other."));
        start
    }

    /// Lists one side of each partition into two sides, but only one of those that differ in nothing but names.
    fn sides(&self) -> Vec<Vec<NodeId>> {
        let mut shapes = Vec::new();
        let mut sides = Vec::new();
        // The last node is never on the listed side, so each partition comes once.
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

    /// Describes the nodes inside or outside a side without the names that do not matter.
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
        // A read of R replicas asks them in the order of the ring, and truncation drops entries in the order of names.
        let has_order =
            self.store.quorum.ask == Ask::Quorum || self.store.versions.truncation.is_some();
        let has_name = has_order || self.named.contains(&node) || self.skew(node) != 0;
        Likeness { role, name: has_name.then_some(node) }
    }

    /// Returns the class of each node: the first node that differs from it in nothing but its name.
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

    /// Returns the time that a message takes: so short that a whole run outlasts no difference of clocks and no suspicion.
    pub(super) fn hop(&self) -> Duration {
        let skews = || self.cluster.clocks.iter().map(|clock| clock.skew.0).chain([0]);
        let gaps = skews().flat_map(|one| skews().map(move |other| one.abs_diff(other)));
        let rounds = self.store.gossip.on.then(|| 2 * self.store.gossip.period.as_us());
        let span = gaps.filter(|gap| *gap > 0).chain(rounds).min().unwrap_or(u64::MAX);
        Duration::from_us((span / MOST_HOPS).clamp(2, HOP.as_us()) & !1)
    }

    /// Returns a run in this state, with the script's old value on all replicas.
    pub(super) fn open(&self, script: &Script) -> Result<Lab, String> {
        let mut lab = Lab::open(self.scenario()).map_err(|error| error.to_string())?;
        let wait = |lab: &mut Lab, us: u64| lab.advance_to(lab.now() + Duration::from_us(us));
        let act = |lab: &mut Lab, command| lab.command(command).map_err(|error| error.to_string());
        // A clock that is behind stands at zero until its lag has passed.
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
        // Only the differences of clocks matter, so all are set forward if the slowest is too far behind to wait for.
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
            load: Load::default(),
            slo: Slo::default(),
            events: Vec::new(),
            ..Scenario::default()
        }
    }
}

/// Whether every node suspects all that are on the other side of a partition.
fn is_noticed(lab: &Lab, side: &[NodeId]) -> bool {
    let nodes = || lab.cluster().nodes().filter_map(|view| view.node);
    nodes().all(|one| {
        let is_near = |other: NodeId| side.contains(&other) == side.contains(&one.id());
        nodes().all(|other| one.believes_up(other.id()) == is_near(other.id()))
    })
}

/// Returns the store's settings without what acts on a timer. Gossip stays for a sloppy quorum.
fn without_timers(setting: &Setting) -> Settings {
    let mut store = setting.store.clone();
    store.quorum.sloppy = setting.is_sloppy();
    store.quorum.speculation = None;
    store.gossip = Gossip { on: store.quorum.sloppy, ..Gossip::default() };
    store.hints.period = Duration::from_secs(3_600);
    store.hints.window = store.hints.period;
    Settings { anti_entropy: AntiEntropy::default(), deletes: Deletes::default(), ..store }
}
