//! The setup for model checking: a small cluster, the store's settings, and the allowed faults.

use ringside_model_checker::Faults;
use ringside_sim::CoordinatorChoice;
use ringside_store::settings::Order;
use ringside_store::{Duration, NodeId, Quorum, Settings};
use serde::{Deserialize, Serialize};

use super::{ModelCheckError, Question, Script};
use crate::frame::{Focus, Frame};
use crate::lab::Lab;
use crate::scenario::check::checked_quorum;
use crate::scenario::{Clock, Cluster, Command, Event, Scenario, Service, Skew, Tokens};

/// The maximum number of replicas that model checking supports.
pub const MAX_REPLICAS: u16 = 5;
/// The maximum number of nodes in a puzzle, and in a scenario whose scheduled requests are model-checked.
pub const MAX_NODES: u16 = 12;
/// The time after which a coordinator gives up.
pub(super) const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);
/// A time after which the client has certainly given up too. It is longer than [`REQUEST_TIMEOUT`].
pub(super) const MAX_CLIENT_WAIT: Duration = Duration::from_secs(5);
/// The largest clock offset that a search uses, in microseconds: 400 days. A larger offset orders timestamps in the
/// same way, and the distance between two such clocks would exceed the bounds of a scenario.
const MAX_OFFSET_US: i64 = 400 * 86_400 * 1_000_000;

/// A small cluster, with the settings of the store and the faults that may happen.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ModelSetup {
    pub(super) cluster: Cluster,
    /// Whether the nodes come from a scenario. If not, a search uses only as many nodes as it needs.
    pub(super) uses_scenario_nodes: bool,
    pub(super) store: Settings,
    pub(super) faults: Faults,
    pub(super) left_out: LeftOut,
    /// The scenario and the key that questions are about, if not the default ones. No worker is asked such questions.
    #[serde(skip)]
    pub(super) subject: Option<Box<(Scenario, String)>>,
}

/// The parts of a run that its setup does not have. The scope of a search names them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct LeftOut {
    /// The number of nodes that the run has beyond those of the setup.
    pub(super) node_count: u16,
    /// Whether the run has a wrong clock that the setup does not have.
    pub(super) clocks: bool,
    /// Whether the run has counters or sets.
    pub(super) data_types: bool,
}

impl ModelSetup {
    /// Returns a setup of N nodes with the store's default settings.
    ///
    /// # Errors
    ///
    /// Returns the reason if N, R and W are invalid or too large.
    pub fn with_defaults(n: u16, r: u16, w: u16) -> Result<Self, ModelCheckError> {
        let quorum = checked_quorum(n, r, w)?;
        Self::new(quorum, &Settings::default(), n, &[])
    }

    /// Returns the setup that matches the current settings of a run.
    ///
    /// # Errors
    ///
    /// Returns the reason if model checking does not support these settings.
    pub fn of_run(lab: &Lab) -> Result<Self, ModelCheckError> {
        let frame = lab.frame(&Focus::default());
        Self::of_frame(&frame, frame.quorum)
    }

    /// Returns the setup that matches the settings in `frame`, which is a snapshot of a run. N, R and W are taken from
    /// `quorum` instead of `frame`.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`ModelSetup::of_run`].
    pub fn of_frame(frame: &Frame, quorum: Quorum) -> Result<Self, ModelCheckError> {
        if frame.placement.is_some() {
            return Err(ModelCheckError::DataCentres);
        }
        // The offsets come from the clocks' settings and not from the times that they show, because a slow clock shows
        // zero at the start of a run. Rounding them to whole milliseconds keeps a drifting clock from giving a
        // different setup in every frame.
        let round_away_from_zero = |us: i64| us.signum() * (us.abs() + 999) / 1_000 * 1_000;
        let offsets_us = frame.clocks.iter().map(|clock| clock.offset_us(frame.now));
        let skews: Vec<i64> = offsets_us.map(|us| round_away_from_zero(us as i64)).collect();
        let mut setup = Self::new(quorum, &frame.settings, frame.nodes.len() as u16, &skews)?;
        // If timestamps order the versions, the scope names clock drift anyway.
        let has_drift = frame.clocks.iter().any(|clock| clock.drift_ppm != 0);
        setup.left_out.clocks |= has_drift && !uses_timestamp_order(&frame.settings);
        setup.left_out.data_types = frame.has_data_types;
        Ok(setup)
    }

    /// Makes the questions about a key of a scenario, with its values and on its ring, unless that is too large.
    #[must_use]
    pub fn about(mut self, scenario: &Scenario, key: &str) -> Self {
        if (self.cluster.nodes..=MAX_NODES).contains(&scenario.cluster.nodes) {
            let Cluster { nodes, tokens, partitions, .. } = scenario.cluster.clone();
            self.cluster = Cluster { nodes, tokens, partitions, ..self.cluster };
            self.uses_scenario_nodes = true;
            self.subject = Some(Box::new((scenario.clone(), key.to_owned())));
        }
        self
    }

    /// Returns the operations of a question.
    pub fn script(&self, question: Question) -> Script {
        match self.subject.as_deref() {
            Some((scenario, key)) => question.script().about(key, &scenario.values_of(key)),
            None => question.script(),
        }
    }

    /// Like [`ModelSetup::of_run`], but keeps the scenario's own nodes and ring. This is needed to check the scenario's
    /// scheduled requests, which may name their coordinators.
    ///
    /// # Errors
    ///
    /// Returns the reason if model checking does not support the scenario.
    pub fn of_scenario_nodes(lab: &Lab) -> Result<Self, ModelCheckError> {
        let setup = Self::of_run(lab)?;
        let scenario_cluster = &lab.scenario().cluster;
        if scenario_cluster.nodes > MAX_NODES {
            return Err(ModelCheckError::TooManyNodes);
        }
        // Model checking does not support requests that choose their own quorum, or keys that the scenario declares
        // individually.
        let overrides_quorum = |event: &Event| matches!(&event.command, Command::Request(request) if request.quorum.is_some());
        if !lab.scenario().keys.is_empty() || lab.scenario().events.iter().any(overrides_quorum) {
            return Err(ModelCheckError::Overrides);
        }
        let driftless_clocks =
            scenario_cluster.clocks.iter().map(|clock| Clock { drift_ppm: 0, ..*clock });
        let cluster = Cluster {
            nodes: scenario_cluster.nodes,
            tokens: scenario_cluster.tokens.clone(),
            // These are equal ranges of the ring, not network partitions.
            partitions: scenario_cluster.partitions,
            clocks: driftless_clocks
                // Keep only the skewed clocks of cluster members. A node with a `person` is not a member: it is a
                // hidden node that only coordinates that person's requests.
                .filter(|clock| clock.skew.0 != 0 && clock.node.person().is_none())
                .collect(),
            ..setup.cluster
        };
        let mut setup = Self { cluster, uses_scenario_nodes: true, ..setup };
        let is_left_out = |clock: &Clock| {
            let is_skew_used = setup.has_skew() && clock.node.person().is_none();
            (clock.skew.0 != 0 && !is_skew_used)
                || (clock.drift_ppm != 0 && !uses_timestamp_order(&setup.store))
        };
        let clocks = scenario_cluster.clocks.iter().any(is_left_out);
        setup.left_out = LeftOut { clocks, ..LeftOut::default() };
        Ok(setup)
    }

    /// Builds the setup for a run of `node_count` nodes. `skews` has the skew of every clock, in microseconds.
    fn new(
        quorum: Quorum,
        store: &Settings,
        node_count: u16,
        skews: &[i64],
    ) -> Result<Self, ModelCheckError> {
        let n = quorum.n();
        if n > MAX_REPLICAS {
            return Err(ModelCheckError::TooManyReplicas);
        }
        let lowest_skew = skews.iter().copied().min().unwrap_or(0);
        let highest_skew = skews.iter().copied().max().unwrap_or(0);
        let mut clocks = Vec::new();
        // If timestamps order the versions, the worst case is the pair of clocks that differ most. So keep only the
        // lowest and the highest skew, and give them to the first nodes.
        if uses_timestamp_order(store) && lowest_skew < highest_skew {
            let extremes =
                [lowest_skew.min(0), highest_skew.max(0)].into_iter().filter(|skew| *skew != 0);
            let clock = |(skew_us, node): (i64, u16)| {
                let skew = Skew(skew_us.clamp(-MAX_OFFSET_US, MAX_OFFSET_US));
                Clock { node: NodeId(node), skew, drift_ppm: 0 }
            };
            clocks.extend(extremes.zip(0..).map(clock));
        }
        // Use at most 2N nodes, which is enough for each side of a partition to have a whole preference list. Also keep
        // at least one node whose clock is correct.
        let nodes = node_count.clamp(n, 2 * n).max(clocks.len() as u16 + 1);
        let is_used =
            |skew: &i64| !clocks.is_empty() && [lowest_skew, 0, highest_skew].contains(skew);
        let left_out = LeftOut {
            node_count: node_count.saturating_sub(nodes),
            // Only the differences between clocks matter, so nothing is left out if all clocks are equally wrong.
            clocks: lowest_skew < highest_skew && !skews.iter().all(is_used),
            data_types: false,
        };
        let cluster = Cluster {
            time_of_day: None,
            nodes,
            tokens: Tokens::Random(8),
            partitions: None,
            n,
            r: quorum.r(),
            w: quorum.w(),
            request_timeout: REQUEST_TIMEOUT,
            coordinator: CoordinatorChoice::default(),
            service: Service::default(),
            clocks,
            placement: None,
            read_level: None,
            write_level: None,
        };
        Ok(Self {
            cluster,
            uses_scenario_nodes: false,
            store: store.clone(),
            faults: Faults::default(),
            left_out,
            subject: None,
        })
    }

    /// Returns the setup with these faults allowed.
    ///
    /// # Errors
    ///
    /// Fails if timeouts are combined with a sloppy quorum.
    pub fn with_faults(self, faults: Faults) -> Result<Self, ModelCheckError> {
        if self.is_sloppy() && faults.timeouts > 0 {
            return Err(ModelCheckError::TimeoutsWithSloppyQuorum);
        }
        Ok(Self { faults, ..self })
    }

    /// Returns N, R and W.
    pub const fn n_r_w(&self) -> [u16; 3] {
        [self.cluster.n, self.cluster.r, self.cluster.w]
    }

    /// Whether fallbacks answer for replicas.
    pub const fn is_sloppy(&self) -> bool {
        self.store.uses_fallbacks()
    }

    /// Whether the clocks differ, and the store compares their times.
    pub(super) fn has_skew(&self) -> bool {
        let compares_times =
            uses_timestamp_order(&self.store) || self.store.versions.truncation.is_some();
        compares_times && !self.cluster.clocks.is_empty()
    }

    /// Returns the number of nodes that the search uses for `script`, the operations to check.
    pub(super) fn node_count(&self, script: &Script) -> u16 {
        let Self { cluster, store, .. } = self;
        if self.uses_scenario_nodes || self.is_sloppy() {
            return cluster.nodes;
        }
        // N nodes are usually enough. But in two cases, a write can be lost only if its coordinator is not a replica.
        // In these cases, a search for lost writes gets one extra node:
        // - With plain version vectors, such a coordinator does not know the versions that the write replaces.
        // - With last write wins and N = 1, the only replica can replace a write before the coordinator has answered.
        let needs_non_replica = match store.versions.order {
            Order::Plain => true,
            Order::LastWriteWins => cluster.n == 1,
            Order::Dotted => false,
        };
        let extra_nodes =
            u16::from(needs_non_replica && script.looks_for_lost_writes && !store.quorum.register);
        // Keep a node for each skewed clock, and one more node whose clock is correct.
        (cluster.n + extra_nodes).max(cluster.clocks.len() as u16 + 1).min(cluster.nodes)
    }
}

/// Whether timestamps can decide which of two versions replaces the other. This is so under last write wins, and if
/// keys are linearizable registers.
pub(super) fn uses_timestamp_order(store: &Settings) -> bool {
    store.versions.order == Order::LastWriteWins || store.quorum.register
}
