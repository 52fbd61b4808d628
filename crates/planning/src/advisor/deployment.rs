//! A deployment for which N, R and W are being chosen, and a scenario that simulates each choice.

use ringside_language::label;
use ringside_sim::{CoordinatorChoice, MAX_NODES, Regions};
use ringside_staleness::pbs;
use ringside_store::Duration;
use ringside_store::settings::Ask;
use serde::{Deserialize, Serialize};

use super::{AdviceRow, latency_model};
use crate::latencies::{Model, Models};
use ringside_lab::ScenarioError;
use ringside_lab::format::duration;
use ringside_lab::scenario::bounds::check_range;
use ringside_lab::scenario::{LatencyModel, MAX_DURATION, PlacedTokens, Tokens};
use ringside_lab::{BuiltIn, Scenario};

/// The shortest mean time between two writes of a key.
const MIN_WRITE_INTERVAL: Duration = Duration::from_ms(1);
/// The write rate that a scenario aims for. It is lower if [`MAX_KEYS`] limits the number of keys.
const WRITES_PER_SECOND: f64 = 40.0;
/// The minimum number of operations per second in a scenario.
const MIN_OPERATIONS_PER_SECOND: f64 = 400.0;
/// The maximum number of keys in a scenario.
const MAX_KEYS: f64 = 10_000.0;
/// The number of nodes that a scenario has in addition to N, if the cluster size is unknown. They act as coordinators.
const EXTRA_NODES: u16 = 3;
/// The minimum request timeout of a scenario, in seconds.
const MIN_TIMEOUT_S: f64 = 10.0;

/// The properties of an existing or planned cluster that predictions depend on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Deployment {
    /// The one-way delays. If a measurement can be split into the four legs in several ways, there is one model for
    /// each way, and each predicted figure is a range.
    pub models: Vec<Model>,
    /// The replicas that a read asks.
    pub reads_to: pbs::ReadsTo,
    /// The mean time between two writes of a key. Writes arrive at random times.
    pub write_every: Duration,
    /// The size of a value in bytes.
    pub value_bytes: u32,
    /// The number of nodes, any of which may coordinate. If it is `None`, coordinators are assumed not to be replicas,
    /// as in the PBS paper.
    pub nodes: Option<u16>,
    /// The coordinators of a write and of the read that follows it. This applies only if `nodes` is known.
    pub through: pbs::Through,
}

impl Deployment {
    /// Creates a deployment with these latencies, one write per key per second, and values of 1,000 bytes, as in YCSB.
    pub fn new(latencies: impl Into<Models>) -> Self {
        let Models { all: models, reads_to, .. } = latencies.into();
        let write_every = Duration::from_secs(1);
        let through = pbs::Through::Any;
        Self { models, reads_to, write_every, value_bytes: 1_000, nodes: None, through }
    }

    /// Checks every field but the delays.
    pub(super) fn check(&self) -> Result<(), ScenarioError> {
        if self.models.is_empty() {
            return Err(ScenarioError::new("legs", "there are no latencies"));
        }
        check_range("write_every", self.write_every, MIN_WRITE_INTERVAL..=MAX_DURATION)?;
        self.nodes.map_or(Ok(()), |nodes| check_range("nodes", nodes, 1..=u16::MAX))
    }

    /// Returns the WARS model for these legs and N replicas. Its R and W are placeholders.
    pub(super) fn model(&self, n: u16, legs: &pbs::Legs) -> Result<pbs::Wars, pbs::WarsError> {
        let wars = pbs::Wars::new(n, 1, 1, self.reads_to, legs.clone())?;
        Ok(match self.nodes {
            Some(nodes) => wars.with_cluster(nodes, self.through),
            None => wars,
        })
    }

    /// Returns the maximum number of replicas of a key: the number of nodes, or `u16::MAX` if that is unknown.
    pub fn max_replicas(&self) -> u16 {
        let layouts = self.models.iter().flat_map(|model| &model.legs.layouts);
        let nodes = layouts.map(|layout| layout.regions.len() as u16).chain(self.nodes);
        nodes.min().unwrap_or(u16::MAX)
    }

    /// Returns a scenario that simulates a choice of N, R and W. It uses the deployment's first latency model and its
    /// write rate per key.
    ///
    /// The scenario matches the prediction's assumptions, so a run measures what the row predicts: clients have no
    /// latency, any node may coordinate (only non-replicas if the number of nodes is unknown), and there are no repairs
    /// or failures. Scenarios cannot hold tables of delays, so measured delays become a mixture of 16 uniform
    /// distributions with the same percentiles. If replicas are remote, each replica has its own region.
    ///
    /// # Errors
    ///
    /// Fails if the scenario would be invalid, for example with delays of years.
    pub fn scenario(&self, row: &AdviceRow) -> Result<Scenario, ScenarioError> {
        let base = BuiltIn::find("latency-alone").map(BuiltIn::scenario);
        let mut scenario =
            base.ok_or_else(|| ScenarioError::new("", "the scenario is missing"))??;
        let legs = self
            .models
            .first()
            .map(|model| &model.legs)
            .ok_or_else(|| ScenarioError::new("legs", "there are none"))?;
        let n = row.facts.n;
        let r = row.facts.r;
        let w = row.facts.w;
        scenario.title = format!("N = {n}, R = {r}, W = {w}");
        label!(
            "A run with only the measured latencies. Do its reads and writes match the prediction?"
        )
        .english()
        .clone_into(&mut scenario.description);
        scenario.duration = Duration::from_secs(60);
        let nodes = self.nodes.unwrap_or(n + EXTRA_NODES).max(n).min(MAX_NODES);
        let (nodes, regions) = regions(legs, n, nodes);
        if self.reads_to == pbs::ReadsTo::Quorum {
            scenario.store.quorum.ask = Ask::Quorum;
        }
        let cluster = &mut scenario.cluster;
        (cluster.nodes, cluster.n, cluster.r, cluster.w) = (nodes, n, r, w);
        cluster.coordinator = match self.nodes {
            Some(_) => CoordinatorChoice::Any,
            None => CoordinatorChoice::Apart,
        };
        // Evenly spaced tokens put the nodes on the ring in alphabetical order, so neighbours are in different regions.
        let placed = PlacedTokens { ring: nodes.into(), at: (0..u32::from(nodes)).collect() };
        cluster.tokens = Tokens::Placed(placed);
        let figures = &row.all_up;
        let slowest_ms =
            figures.write_ms.highest_known_ms().max(figures.read_ms.highest_known_ms());
        let timeout_s = (slowest_ms / 100.0).max(MIN_TIMEOUT_S).ceil();
        cluster.request_timeout = Duration::from_secs(timeout_s as u64);
        let network = &mut scenario.network;
        network.latency = LatencyModel::Constant(Duration::from_ms(1));
        (network.legs, network.regions) = (Some(latency_model::legs(legs)), regions);
        network.client_latency = LatencyModel::Constant(Duration::ZERO);
        network.client_timeout = Duration::from_secs(2 * timeout_s as u64);
        let write_interval_s = self.write_every.as_ms() / 1e3;
        let keys = (WRITES_PER_SECOND * write_interval_s).round().clamp(1.0, MAX_KEYS);
        let writes = keys / write_interval_s;
        let workload = &mut scenario.workload;
        workload.keys = keys as u32;
        workload.rate = MIN_OPERATIONS_PER_SECOND.max(2.0 * writes);
        workload.read_share = 1.0 - writes / workload.rate;
        scenario.check()?;
        Ok(scenario)
    }
}

/// Returns the number of nodes and the regions of a scenario. `nodes` is the preferred number of nodes.
fn regions(legs: &pbs::Legs, n: u16, nodes: u16) -> (u16, Option<Regions>) {
    if legs.remote_ms <= 0.0 {
        return (nodes, None);
    }
    let apart = duration(legs.remote_ms);
    let node_regions = legs.layouts.iter().flat_map(|layout| &layout.regions);
    if let Some(last_region) = node_regions.max() {
        // The delays come from a scenario, which assigns its nodes to regions in turn.
        let nodes = legs.layouts.iter().map(|layout| layout.regions.len() as u16).max();
        return (nodes.unwrap_or(n), Some(Regions { count: last_region + 1, apart }));
    }
    // Each region needs a node that is not a replica, to act as a coordinator.
    ((nodes / n).max(2) * n, Some(Regions { count: n, apart }))
}
