//! Settings: the small cluster on which orders are tried, and the states in which it begins.

use ringside_language::text;
use ringside_orders::Faults;
use ringside_sim::{ClientId, CoordinatorChoice};
use ringside_staleness::slo::Slo;
use ringside_store::settings::{AntiEntropy, Ask, Deletes, Gossip, Order};
use ringside_store::{Duration, Key, NodeId, Operation, Quorum, Settings};
use serde::{Deserialize, Serialize};

use super::Script;
use crate::lab::Lab;
use crate::lenses::frame::{Focus, Frame};
use crate::scenario::check::quorum;
use crate::scenario::{
    Clock, Cluster, Command, FORMAT, LatencyModel, Load, Network, Scenario, Service, Skew, Tokens,
};

/// The most replicas of a key.
const MOST_REPLICAS: u16 = 5;
/// The most nodes of a scenario whose own operations are tried.
const MOST_NODES: u16 = 12;
/// The time that a message takes, unless clocks or gossip need a shorter run.
const HOP: Duration = Duration::from_ms(10);
/// The most of these that a shortest run takes, with room to spare.
const MOST_HOPS: u64 = 200;
/// The time after which a coordinator gives up.
const TIMEOUT: Duration = Duration::from_secs(3);
/// The time after which its client has given up too.
pub(super) const PATIENCE: Duration = Duration::from_secs(5);

/// A small cluster, with the settings of the store that need no timer, and the faults that may happen.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Setting {
    cluster: Cluster,
    store: Settings,
    faults: Faults,
}

impl Setting {
    /// Returns the setting of N nodes with the store's default settings.
    ///
    /// # Errors
    ///
    /// Returns the reason if the sizes are impossible or too large.
    pub fn plain(n: u16, r: u16, w: u16) -> Result<Self, String> {
        Self::new(quorum(n, r, w).map_err(|error| error.to_string())?, &Settings::default(), &[])
    }

    /// Returns the setting that is in force in a run.
    ///
    /// # Errors
    ///
    /// Returns the reason why its orders are not tried.
    pub fn of_run(lab: &Lab) -> Result<Self, String> {
        let frame = lab.frame(&Focus::default());
        Self::of_frame(&frame, frame.quorum)
    }

    /// Returns the setting that is in force in a frame, with some sizes.
    ///
    /// # Errors
    ///
    /// As [`Setting::of_run`].
    pub fn of_frame(frame: &Frame, quorum: Quorum) -> Result<Self, String> {
        if frame.placement.is_some() {
            return Err(text!("Orders are not tried with data centres.").to_owned());
        }
        // In whole milliseconds, or a clock that drifts would make another setting in each frame.
        let whole = |us: i64| us.signum() * (us.abs() + 999) / 1_000 * 1_000;
        let skews: Vec<i64> = frame.nodes.iter().map(|it| whole(it.skew_us)).collect();
        Self::new(quorum, &frame.settings, &skews)
    }

    /// Returns the setting with which a run begins, on the run's own nodes: operations can name them.
    ///
    /// # Errors
    ///
    /// As [`Setting::of_run`].
    pub fn of_own_nodes(lab: &Lab) -> Result<Self, String> {
        let (mut setting, own) = (Self::of_run(lab)?, &lab.scenario().cluster);
        if own.nodes > MOST_NODES {
            return Err(text!("Orders are tried on up to {MOST_NODES} nodes."));
        }
        let clocks = own.clocks.iter().map(|clock| Clock { drift_ppm: 0, ..*clock }).collect();
        let (nodes, tokens, partitions) = (own.nodes, own.tokens.clone(), own.partitions);
        setting.cluster = Cluster { nodes, tokens, partitions, clocks, ..setting.cluster };
        Ok(setting)
    }

    /// `skews` are those of the clocks, in microseconds.
    fn new(quorum: Quorum, settings: &Settings, skews: &[i64]) -> Result<Self, String> {
        let (n, r, w) = (quorum.n(), quorum.r(), quorum.w());
        if n > MOST_REPLICAS {
            return Err(text!("Orders are tried for up to {MOST_REPLICAS} copies."));
        }
        let store = without_timers(settings);
        let reads_clocks = store.versions.order == Order::LastWriteWins || store.quorum.register;
        // Two writes can tell the clock that is furthest ahead and the one furthest behind, and no more.
        let extremes =
            [skews.iter().min().filter(|it| **it < 0), skews.iter().max().filter(|it| **it > 0)];
        let extremes = extremes.into_iter().flatten().filter(|_| reads_clocks);
        let clock = |(skew, node): (&i64, u16)| Clock {
            node: NodeId(node),
            skew: Skew(*skew),
            drift_ppm: 0,
        };
        let clocks: Vec<Clock> = extremes.zip(0..).map(clock).collect();
        // A sloppy write needs W nodes on its side of a cut, and a read R on the other.
        let nodes = if store.quorum.sloppy { (n + 1).max(w + r.max(n - 1)) } else { n };
        let cluster = Cluster {
            nodes: nodes.max(clocks.len() as u16 + 1),
            tokens: Tokens::Random(8),
            partitions: None,
            n,
            r,
            w,
            request_timeout: TIMEOUT,
            coordinator: CoordinatorChoice::default(),
            service: Service::default(),
            clocks,
            placement: None,
            read_level: None,
            write_level: None,
        };
        Ok(Self { cluster, store, faults: Faults::default() })
    }

    /// Returns the setting with faults.
    ///
    /// # Errors
    ///
    /// Refuses timeouts beside a sloppy quorum.
    pub fn with_faults(self, faults: Faults) -> Result<Self, String> {
        if self.store.quorum.sloppy && faults.timeouts > 0 {
            let reason = text!(
                "Timeouts are not tried with a sloppy quorum: suspicions would change meanwhile."
            );
            return Err(reason.to_owned());
        }
        Ok(Self { faults, ..self })
    }

    /// N, R and W.
    pub const fn sizes(&self) -> [u16; 3] {
        [self.cluster.n, self.cluster.r, self.cluster.w]
    }

    pub(super) const fn faults(&self) -> Faults {
        self.faults
    }

    /// Whether the nodes differ in nothing but their names.
    pub(super) fn is_symmetric(&self) -> bool {
        let Self { cluster, store, .. } = self;
        let (has_order, is_cut) =
            (store.quorum.ask == Ask::Quorum, store.versions.truncation.is_some());
        cluster.nodes == cluster.n && cluster.clocks.is_empty() && !has_order && !is_cut
    }

    /// Returns the time that a message takes: so short that a whole run outlasts no difference of clocks and no suspicion.
    pub(super) fn hop(&self) -> Duration {
        let skews = || self.cluster.clocks.iter().map(|clock| clock.skew.0).chain([0]);
        let gaps = skews().flat_map(|one| skews().map(move |other| one.abs_diff(other)));
        let rounds = self.store.gossip.on.then(|| 2 * self.store.gossip.period.as_us());
        let span = gaps.filter(|gap| *gap > 0).chain(rounds).min().unwrap_or(u64::MAX);
        Duration::from_us((span / MOST_HOPS).clamp(2, HOP.as_us()) & !1)
    }

    /// The number of states in which the cluster may begin: a calm one, and with a sloppy quorum one after a cut.
    pub(super) fn beginnings(&self) -> u8 {
        1 + u8::from(self.store.quorum.sloppy && self.cluster.nodes > 1)
    }

    /// Returns a run in one of these states, with the script's old value on all replicas.
    pub(super) fn begin(&self, script: &Script, beginning: u8) -> Result<Lab, String> {
        let mut lab = Lab::open(self.scenario()).map_err(|error| error.to_string())?;
        let wait = |lab: &mut Lab, us: u64| lab.advance_to(lab.now() + Duration::from_us(us));
        let act = |lab: &mut Lab, command| lab.command(command).map_err(|error| error.to_string());
        let replicas = lab.cluster().preference_list(&Key::new(&script.key));
        if let Some(old) = script.old {
            // The slowest clock stamps it, so that every later write can replace it.
            let slowest =
                self.cluster.clocks.iter().filter(|it| it.skew.0 < 0).min_by_key(|it| it.skew);
            let exact = |node: &NodeId| self.cluster.clocks.iter().all(|it| it.node != *node);
            let mut nodes = replicas.iter().copied().chain((0..self.cluster.nodes).map(NodeId));
            let node = slowest.map(|it| it.node).or_else(|| nodes.find(exact)).unwrap_or(NodeId(0));
            let lines = [
                (ClientId::USER, Operation::Put, Some(old)),
                (ClientId::OTHER, Operation::Get, None),
            ];
            for (client, operation, value) in lines {
                act(&mut lab, script.command(client, operation, value, node))?;
                wait(&mut lab, 8 * self.hop().as_us());
            }
        }
        if beginning > 0 {
            let spares = (0..self.cluster.nodes).map(NodeId).filter(|it| !replicas.contains(it));
            let side: Vec<NodeId> = replicas
                .iter()
                .copied()
                .take(1)
                .chain(spares)
                .take(self.cluster.w.into())
                .collect();
            act(&mut lab, Command::Partition(side.clone()))?;
            for _ in 0..1_000 {
                if is_noticed(&lab, &side) {
                    break;
                }
                wait(&mut lab, self.store.gossip.period.as_us());
            }
            act(&mut lab, Command::Heal)?;
        }
        Ok(lab)
    }

    fn scenario(&self) -> Scenario {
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
            cluster: self.cluster.clone(),
            store: self.store.clone(),
            network,
            load: Load::default(),
            slo: Slo::default(),
            events: Vec::new(),
            story: None,
        }
    }
}

/// Whether every node suspects all that are across a cut from it.
fn is_noticed(lab: &Lab, side: &[NodeId]) -> bool {
    let nodes = || lab.cluster().nodes().filter_map(|view| view.node);
    nodes().all(|one| {
        let is_near = |other: NodeId| side.contains(&other) == side.contains(&one.id());
        nodes().all(|other| one.believes_up(other.id()) == is_near(other.id()))
    })
}

/// Returns settings without what acts on a timer. Gossip stays for a sloppy quorum, which is strict without suspicions.
fn without_timers(settings: &Settings) -> Settings {
    let mut store = settings.clone();
    store.quorum.sloppy &= store.gossip.on;
    store.quorum.speculation = None;
    store.gossip = Gossip { on: store.quorum.sloppy, ..Gossip::default() };
    store.hints.period = Duration::from_secs(3_600);
    store.hints.window = store.hints.period;
    Settings { anti_entropy: AntiEntropy::default(), deletes: Deletes::default(), ..store }
}
