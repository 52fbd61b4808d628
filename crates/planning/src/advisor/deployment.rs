//! Describes the cluster for which the advisor chooses N, R and W, and builds a scenario that simulates one such
//! choice.
//!
//! Delays are given for the four message *legs* of PBS's WARS model: the write, its acknowledgement, the read and its
//! answer. In this file, R and W always mean quorum sizes and not legs.

use ringside_language::label;
use ringside_sim::{CoordinatorChoice, MAX_NODES, Regions};
use ringside_staleness::pbs;
use ringside_store::Duration;
use ringside_store::settings::Ask;
use serde::{Deserialize, Serialize};

use super::AdviceRow;
use crate::latencies::network;
use crate::latencies::{Coordinators, Model, Models};
use ringside_lab::ScenarioError;
use ringside_lab::format::duration;
use ringside_lab::scenario::bounds::check_range;
use ringside_lab::scenario::{LatencyModel, MAX_DURATION, PlacedTokens, Tokens};
use ringside_lab::{BuiltIn, Scenario};

/// The shortest mean time between two writes of a key.
const MIN_WRITE_INTERVAL: Duration = Duration::from_ms(1);
/// The number of writes per second, over all keys, that a scenario aims for. The scenario gets as many keys as this
/// rate needs, but at most [`MAX_KEYS`].
const WRITES_PER_SECOND: f64 = 40.0;
/// The minimum number of operations per second in a scenario.
const MIN_OPERATIONS_PER_SECOND: f64 = 400.0;
/// The maximum number of keys in a scenario.
const MAX_KEYS: f64 = 10_000.0;
/// If the cluster size is unknown, a scenario has N plus this many nodes, so that some nodes are not replicas of a key
/// and can act as its coordinators.
const EXTRA_NODES: u16 = 3;
/// The minimum request timeout of a scenario, in seconds.
const MIN_TIMEOUT_S: f64 = 10.0;

/// The properties of an existing or planned cluster that predictions depend on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Deployment {
    /// The one-way delays. Measured round trips can be split into the four legs in several ways, and there is one model
    /// for each way. Each predicted figure is a range over all models.
    pub models: Vec<Model>,
    /// The replicas that a read asks.
    pub reads_to: pbs::ReadsTo,
    /// The mean time between two writes of a key. Writes arrive at random times.
    pub write_every: Duration,
    /// The size of a value in bytes.
    pub value_bytes: u32,
    /// The nodes that coordinate requests.
    pub coordinators: Coordinators,
}

impl Deployment {
    /// Creates a deployment with these latencies and one write per key per second. Values have 1,000 bytes, which is
    /// the default of the YCSB benchmark.
    pub fn new(latencies: impl Into<Models>) -> Self {
        let Models { all: models, reads_to, coordinators, .. } = latencies.into();
        let write_every = Duration::from_secs(1);
        Self { models, reads_to, write_every, value_bytes: 1_000, coordinators }
    }

    /// Checks that there is at least one latency model, and that `write_every` and `nodes` are in range. The delays
    /// within the models are not checked here.
    pub(super) fn check(&self) -> Result<(), ScenarioError> {
        if self.models.is_empty() {
            return Err(ScenarioError::new("legs", "there are no latencies"));
        }
        check_range("write_every", self.write_every, MIN_WRITE_INTERVAL..=MAX_DURATION)?;
        self.coordinators.nodes().map_or(Ok(()), |nodes| check_range("nodes", nodes, 1..=u16::MAX))
    }

    /// Returns the WARS model for these legs and `n` replicas. R and W are set to 1 as placeholders, because the
    /// advisor evaluates every R and W from the same trials.
    pub(super) fn wars_model(&self, n: u16, legs: &pbs::Legs) -> Result<pbs::Wars, pbs::WarsError> {
        let wars = pbs::Wars::new(n, 1, 1, self.reads_to, legs.clone())?;
        Ok(self.coordinators.apply(wars))
    }

    /// Returns the maximum number of replicas of a key: the number of nodes, or `u16::MAX` if that is unknown.
    pub fn max_replicas(&self) -> u16 {
        // A *layout* lists the region of every node, so the length of a layout also limits the number of nodes.
        let layouts = self.models.iter().flat_map(|model| &model.legs.layouts);
        let cluster_size = match self.coordinators {
            Coordinators::Cluster { nodes, .. } => Some(nodes),
            _ => None,
        };
        let node_counts = layouts.map(|layout| layout.regions.len() as u16).chain(cluster_size);
        node_counts.min().unwrap_or(u16::MAX)
    }

    /// Returns a scenario that simulates the N, R and W of `row`. The scenario uses the deployment's first latency
    /// model and its write rate per key.
    ///
    /// The scenario matches the assumptions of the prediction, so that a run should measure the figures in `row`.
    /// Clients have no latency, and there are no repairs or failures. If the coordinators are unknown, they are not
    /// replicas, so the run has the predicted latencies, but may be fresher.
    ///
    /// A scenario cannot hold a table of measured delays, so such a table is approximated by a mixture of 16 uniform
    /// distributions.
    ///
    /// # Errors
    ///
    /// Fails if the scenario would be invalid, for example with delays of years.
    pub fn scenario(&self, row: &AdviceRow) -> Result<Scenario, ScenarioError> {
        // Start from the built-in scenario that has message delays, but no failures or repairs.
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
        // `label!` marks the text for translation. The scenario stores the English text.
        label!(
            "A run with only the measured latencies. Do its reads and writes match the prediction?"
        )
        .english()
        .clone_into(&mut scenario.description);
        scenario.duration = Duration::from_secs(60);
        let preferred_nodes =
            self.coordinators.nodes().unwrap_or(n + EXTRA_NODES).max(n).min(MAX_NODES);
        let (nodes, regions) = nodes_and_regions(legs, n, preferred_nodes);
        if self.reads_to == pbs::ReadsTo::Quorum {
            scenario.store.quorum.ask = Ask::Quorum;
        }
        let cluster = &mut scenario.cluster;
        (cluster.nodes, cluster.n, cluster.r, cluster.w) = (nodes, n, r, w);
        // `Apart` chooses a coordinator that is not one of the key's replicas.
        cluster.coordinator = match row.coordinator {
            pbs::Coordinator::Apart | pbs::Coordinator::Unknown => CoordinatorChoice::Apart,
            pbs::Coordinator::Replica => CoordinatorChoice::Replica,
            pbs::Coordinator::Any { .. } => CoordinatorChoice::Any,
        };
        // Make a ring with one position per node, and put the nodes' tokens on it in the order A, B, C and so on.
        // Nodes are assigned to regions round-robin in the same order, so ring neighbours are in different regions.
        let placed = PlacedTokens {
            ring: nodes.into(),
            at: (0..u32::from(nodes)).collect(),
            ..PlacedTokens::default()
        };
        cluster.tokens = Tokens::Placed(placed);
        // `all_up` has the predictions for the case that all replicas are up.
        let figures = &row.all_up;
        let slowest_ms =
            figures.write_ms.highest_known_ms().max(figures.read_ms.highest_known_ms());
        // Allow ten times the highest predicted latency, so that requests do not time out. Dividing by 100 both
        // multiplies by ten and converts milliseconds to seconds.
        let timeout_s = (slowest_ms / 100.0).max(MIN_TIMEOUT_S).ceil();
        cluster.request_timeout = Duration::from_secs(timeout_s as u64);
        let network = &mut scenario.network;
        network.latency = LatencyModel::Constant(Duration::from_ms(1));
        (network.legs, network.regions) = (Some(network::legs(legs, self.coordinators)), regions);
        network.client_latency = LatencyModel::Constant(Duration::ZERO);
        network.client_timeout = Duration::from_secs(2 * timeout_s as u64);
        // Choose the number of keys and the mix of operations so that each key is written once per `write_every` on
        // average. All other operations are reads, and the rate is high enough that at least half of all operations are
        // reads.
        let write_interval_s = self.write_every.as_ms() / 1e3;
        let key_count = (WRITES_PER_SECOND * write_interval_s).round().clamp(1.0, MAX_KEYS);
        let writes_per_second = key_count / write_interval_s;
        let workload = &mut scenario.workload;
        workload.keys = key_count as u32;
        workload.rate = MIN_OPERATIONS_PER_SECOND.max(2.0 * writes_per_second);
        workload.read_share = 1.0 - writes_per_second / workload.rate;
        scenario.check()?;
        Ok(scenario)
    }
}

/// Returns the number of nodes that a scenario needs for these delays, and the scenario's regions. If no replica is
/// remote, the result is `preferred_nodes` and no regions.
fn nodes_and_regions(legs: &pbs::Legs, n: u16, preferred_nodes: u16) -> (u16, Option<Regions>) {
    // `remote_ms` is the extra one-way delay to a replica in another region.
    if legs.remote_ms <= 0.0 {
        return (preferred_nodes, None);
    }
    let extra_delay = duration(legs.remote_ms);
    let node_regions = legs.layouts.iter().flat_map(|layout| &layout.regions);
    if let Some(highest_region_index) = node_regions.max() {
        // The delays have layouts, which list the region of each node. Such delays come from a scenario file, so reuse
        // that scenario's numbers of nodes and regions.
        let nodes = legs.layouts.iter().map(|layout| layout.regions.len() as u16).max();
        return (
            nodes.unwrap_or(n),
            Some(Regions { count: highest_region_index + 1, apart: extra_delay }),
        );
    }
    // Without layouts, each of the `n` replicas gets its own region. All regions have the same number of nodes. That
    // number is at least two, so that each region has a node that is not a replica and can coordinate.
    ((preferred_nodes / n).max(2) * n, Some(Regions { count: n, apart: extra_delay }))
}
