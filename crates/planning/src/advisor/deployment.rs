//! A deployment for which N, R and W are being chosen, and a run for each choice.

use ringside_language::label;
use ringside_sim::{CoordinatorChoice, MAX_NODES, Regions};
use ringside_staleness::pbs;
use ringside_store::Duration;
use ringside_store::settings::Ask;
use serde::{Deserialize, Serialize};

use super::{Row, latency_model};
use crate::latencies::{Model, Models};
use ringside_lab::ScenarioError;
use ringside_lab::scenario::bounds::between;
use ringside_lab::scenario::{LONGEST, LatencyModel, PlacedTokens, Tokens};
use ringside_lab::words::duration;
use ringside_lab::{BuiltIn, Scenario};

/// The shortest mean time between two writes of a key.
const SHORTEST_BETWEEN_WRITES: Duration = Duration::from_ms(1);
/// The writes per second of a run, if its keys are not written too rarely for that.
const WRITES: f64 = 40.0;
/// The least operations per second of a run.
const OPERATIONS: f64 = 400.0;
/// The most keys of a run.
const MOST_KEYS: f64 = 10_000.0;
/// The nodes that a run has beyond a key's replicas, if the number of nodes is not known. They coordinate.
const OTHERS: u16 = 3;
/// The shortest time that a run's coordinators wait, in seconds.
const SHORTEST_TIMEOUT_S: f64 = 10.0;

/// A store in operation as its operators know it, or plan it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Deployment {
    /// The one-way delays. If a measurement can be split into the four legs in several ways, these are all of them, and
    /// each predicted figure is a range.
    pub models: Vec<Model>,
    /// The replicas that a read asks.
    pub reads_to: pbs::ReadsTo,
    /// The mean time between two writes of a key, which come at random moments.
    pub write_every: Duration,
    /// The size of a value in bytes.
    pub value_bytes: u32,
    /// The number of nodes, any of which coordinate. `None` if it is not known: coordinators then hold no copy, as in the
    /// paper.
    pub nodes: Option<u16>,
    /// The nodes through which a write and the read after it go, if their number is known.
    pub through: pbs::Through,
}

impl Deployment {
    /// Creates a deployment with these latencies, a write of each key every second, and values of 1,000 bytes as YCSB has
    /// them.
    pub fn new(latencies: impl Into<Models>) -> Self {
        let Models { all: models, reads_to, .. } = latencies.into();
        let (write_every, through) = (Duration::from_secs(1), pbs::Through::Any);
        Self { models, reads_to, write_every, value_bytes: 1_000, nodes: None, through }
    }

    /// Checks every field but the delays.
    pub(super) fn check(&self) -> Result<(), ScenarioError> {
        if self.models.is_empty() {
            return Err(ScenarioError::new("legs", "there are no latencies"));
        }
        between("write_every", self.write_every, SHORTEST_BETWEEN_WRITES..=LONGEST)?;
        self.nodes.map_or(Ok(()), |nodes| between("nodes", nodes, 1..=u16::MAX))
    }

    /// Returns the model of some of the latencies for N replicas. Its R and W do not count.
    pub(super) fn model(&self, n: u16, legs: &pbs::Legs) -> Result<pbs::Wars, pbs::WarsError> {
        let wars = pbs::Wars::new(n, 1, 1, self.reads_to, legs.clone())?;
        Ok(match self.nodes {
            Some(nodes) => wars.with_cluster(nodes, self.through),
            None => wars,
        })
    }

    /// Returns the most replicas that a key can have: as many as there are nodes, where their number is known.
    pub fn most_replicas(&self) -> u16 {
        let layouts = self.models.iter().flat_map(|it| &it.legs.layouts);
        let nodes = layouts.map(|layout| layout.regions.len() as u16).chain(self.nodes);
        nodes.min().unwrap_or(u16::MAX)
    }

    /// Returns a scenario that shows a choice: a cluster with the first of the latencies, whose keys are written as often
    /// as the deployment's.
    ///
    /// It is as the prediction assumes: clients are near, coordinators are any nodes, or hold no copy if the number of nodes is
    /// not known, and nothing repairs or fails. So what
    /// the run measures is what the row predicts. Measured delays become a mixture of 16 uniform distributions with the
    /// same percentiles, because scenarios have no tables. If replicas are remote, each one has a region of its own.
    ///
    /// # Errors
    ///
    /// Refuses what no scenario can have, such as delays of years.
    pub fn scenario(&self, row: &Row) -> Result<Scenario, ScenarioError> {
        let base = BuiltIn::find("latency-alone").map(BuiltIn::scenario);
        let mut scenario =
            base.ok_or_else(|| ScenarioError::new("", "the scenario is missing"))??;
        let legs = self
            .models
            .first()
            .map(|it| &it.legs)
            .ok_or_else(|| ScenarioError::new("legs", "there are none"))?;
        let (n, r, w) = (row.facts.n, row.facts.r, row.facts.w);
        scenario.title = format!("N = {n}, R = {r}, W = {w}");
        label!(
            "A run with only the measured latencies. Do its reads and writes match the prediction?"
        )
        .english()
        .clone_into(&mut scenario.description);
        scenario.duration = Duration::from_secs(60);
        let nodes = self.nodes.unwrap_or(n + OTHERS).max(n).min(MAX_NODES);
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
        // Even distances, so that neighbours on the ring are neighbours in the alphabet, and each in another region.
        let placed = PlacedTokens { ring: nodes.into(), at: (0..u32::from(nodes)).collect() };
        cluster.tokens = Tokens::Placed(placed);
        let figures = &row.whole;
        let slowest_ms = figures.write_ms.greatest().max(figures.read_ms.greatest());
        let timeout_s = (slowest_ms / 100.0).max(SHORTEST_TIMEOUT_S).ceil();
        cluster.request_timeout = Duration::from_secs(timeout_s as u64);
        let network = &mut scenario.network;
        network.latency = LatencyModel::Constant(Duration::from_ms(1));
        (network.legs, network.regions) = (Some(latency_model::legs(legs)), regions);
        network.client_latency = LatencyModel::Constant(Duration::ZERO);
        network.client_timeout = Duration::from_secs(2 * timeout_s as u64);
        let between_s = self.write_every.as_ms() / 1e3;
        let keys = (WRITES * between_s).round().clamp(1.0, MOST_KEYS);
        let writes = keys / between_s;
        let load = &mut scenario.load;
        load.keys = keys as u32;
        load.rate = OPERATIONS.max(2.0 * writes);
        load.read_share = 1.0 - writes / load.rate;
        scenario.check()?;
        Ok(scenario)
    }
}

/// Returns the number of nodes and the regions of a run, given the wanted number of nodes.
fn regions(legs: &pbs::Legs, n: u16, nodes: u16) -> (u16, Option<Regions>) {
    if legs.remote_ms <= 0.0 {
        return (nodes, None);
    }
    let apart = duration(legs.remote_ms);
    let of_nodes = legs.layouts.iter().flat_map(|layout| &layout.regions);
    if let Some(last) = of_nodes.max() {
        // The delays are those of a scenario, which has assigned its nodes to regions one after the other.
        let nodes = legs.layouts.iter().map(|layout| layout.regions.len() as u16).max();
        return (nodes.unwrap_or(n), Some(Regions { count: last + 1, apart }));
    }
    // Nodes beyond the replicas are needed in each region, because they coordinate.
    ((nodes / n).max(2) * n, Some(Regions { count: n, apart }))
}
