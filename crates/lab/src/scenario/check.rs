//! Validates scenarios, and converts them into the simulator's configuration.

use std::sync::Arc;

use ringside_language::text;
use ringside_sim::{
    Channels, ClockSkew, Config, LinkModel as SimLink, MAX_NODES, Service as SimService,
};
use ringside_store::{Duration, Partitioning, Quorum, QuorumError, Settings};

use super::bounds::{
    CheckResult, check_length, check_max_duration, check_node, check_node_or_person,
    check_positive, check_range,
};
use super::clock::Clock;
use super::legs::check_regions;
use super::{Cluster, FORMAT, Network, Scenario, Service, legs, names};
use crate::format::Reason;
use crate::scenario::ScenarioError;
use ringside_sorted::sort_by_key;

/// The maximum length of a key, in bytes.
pub const MAX_KEY_BYTES: usize = 256;
/// The maximum length of a value, in bytes.
pub const MAX_VALUE_BYTES: usize = 4_096;
/// The maximum length of a typed example (a text from which a scenario is compiled), in bytes.
pub const MAX_EXAMPLE_BYTES: usize = 500_000;
/// The maximum length of a title or description, in bytes.
const MAX_TEXT_BYTES: usize = 2_000;
/// The maximum number of events in a schedule.
pub const MAX_EVENTS: usize = 10_000;
/// The maximum number of messages that may wait at a node.
const MAX_MAILBOX_SIZE: u32 = 1_000_000;
/// The maximum number of equal-sized ranges (partitions) into which the ring can be divided.
const MAX_PARTITIONS: u32 = 4_096;
/// The maximum drift of a clock in either direction, in parts per million. At this limit, a clock runs 1.5 times as
/// fast as true time, or half as fast.
const MAX_DRIFT_PPM: i32 = 500_000;

impl Scenario {
    /// Checks every value of the scenario.
    ///
    /// # Errors
    ///
    /// Returns an error with the path of the first invalid field, such as `cluster.nodes`, and the reason.
    pub fn check(&self) -> Result<(), ScenarioError> {
        if self.format != FORMAT {
            let reason = text!(
                "{format} is unknown: this program reads format {FORMAT}",
                format = self.format
            );
            return Err(ScenarioError::new("format", reason));
        }
        check_length("title", &self.title, MAX_TEXT_BYTES)?;
        check_length("description", &self.description, MAX_TEXT_BYTES)?;
        check_positive("duration", self.duration)?;
        self.saved_at.map_or(Ok(()), |at| check_positive("saved_at", at))?;
        // `within` prepends a field's name to the error's path. Fields are spelled as in scenario files, where the
        // workload is `load` and an event's command is `do`.
        self.cluster.check().map_err(|error| error.within("cluster"))?;
        names::check(&self.names).map_err(|error| error.within("names"))?;
        self.check_keys().map_err(|error| error.within("keys"))?;
        if let Some(example) = &self.example {
            check_length("example.text", &example.text, MAX_EXAMPLE_BYTES)?;
        }
        check_settings(&self.store).map_err(|error| error.within("store"))?;
        self.network.check(self.cluster.nodes).map_err(|error| error.within("network"))?;
        // `legs` gives separate delays for the messages of writes and of reads. It may name a preset, and some presets
        // define their own regions, which are groups of nodes with a longer delay between the groups.
        let regions = legs::effective_regions(self.network.legs.as_ref(), self.network.regions);
        self.cluster.check_placement(regions).map_err(|error| error.within("cluster"))?;
        self.check_clients()?;
        self.workload.check().map_err(|error| error.within("load"))?;
        self.request_slo.check().map_err(|error| error.within("request_slo"))?;
        let slo_check = self.slo.check();
        slo_check
            .map_err(|error| ScenarioError::new(error.path, error.reason.reason()).within("slo"))?;
        if self.events.len() > MAX_EVENTS {
            let reason = text!(
                "{count} entries, but the maximum is {MOST_EVENTS}",
                count = self.events.len(),
                MOST_EVENTS = MAX_EVENTS
            );
            return Err(ScenarioError::new("events", reason));
        }
        // Check the commands in order of time, because a command may name a node that joined through an earlier
        // command.
        let mut indices_by_time: Vec<usize> = (0..self.events.len()).collect();
        sort_by_key(&mut indices_by_time, |&index| self.events[index].at);
        let mut node_count = self.cluster.nodes;
        for index in indices_by_time {
            let event = &self.events[index];
            let add_path = |error: ScenarioError| error.within(format!("events[{index}]"));
            check_max_duration("at", event.at).map_err(add_path)?;
            event.command.check(node_count).map_err(|error| add_path(error.within("do")))?;
            // Checks that a request fits the type of its key, which may be a counter or a set.
            self.check_type(&event.command).map_err(|error| add_path(error.within("do")))?;
            // Checks that the command is compatible with the cluster's data centres.
            let placement_check = self.cluster.check_command(&event.command);
            placement_check
                .map_err(|error| add_path(error.within(event.command.name()).within("do")))?;
            node_count = event.command.node_count_after(node_count);
        }
        if let Some(story) = &self.story {
            story.check(node_count).map_err(|error| error.within("story"))?;
        }
        Ok(())
    }

    fn check_clients(&self) -> Result<(), ScenarioError> {
        let centres =
            self.cluster.placement.as_ref().map_or(1, |placement| placement.replicas.len() as u16);
        check_range("clients.centre", self.clients.centre.unwrap_or(0), 0..=centres - 1)?;
        let first_node = self
            .clients
            .first_node
            .map(|node| check_node("clients.first_node", node, self.cluster.nodes));
        first_node.unwrap_or(Ok(()))
    }

    /// Lists the settings that are valid, but probably do not do what their author expects.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        if self.network.client_timeout < self.cluster.request_timeout {
            warnings.push(text!("clients give up after {client}, before the request timeout of {request}; raise network.client_timeout", client = self.network.client_timeout, request = self.cluster.request_timeout));
        }
        let listed = self.cluster.placement.as_ref().map_or(0, |placement| placement.racks.len());
        if (1..usize::from(self.cluster.nodes)).contains(&listed) {
            warnings.push(text!("cluster.placement.racks gives a zone to only {listed} of {nodes} nodes, so each other node is alone in its zone", nodes = self.cluster.nodes));
        }
        warnings
    }

    /// Returns the simulator's configuration for a run of the scenario.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`Scenario::check`].
    pub fn to_config(&self) -> Result<Config, ScenarioError> {
        self.check()?;
        self.to_config_unchecked()
    }

    /// Like [`Self::to_config`], for a scenario that is known to pass [`Self::check`].
    pub(crate) fn to_config_unchecked(&self) -> Result<Config, ScenarioError> {
        let Cluster { nodes, partitions, request_timeout, coordinator, .. } = self.cluster;
        let equal_partitions =
            partitions.map(|partitions| Partitioning::EqualPartitions { partitions });
        // A scenario may give a key explicit replicas, which can need extra tokens on the ring. `declare_keys`
        // therefore returns the partitioning along with the keys.
        let (declared_keys, partitioning) = self.declare_keys(
            equal_partitions.unwrap_or_else(|| self.cluster.tokens.to_partitioning()),
        );
        Ok(Config {
            seed: self.seed,
            nodes,
            people: self.names.people.len(),
            declared_keys,
            partitioning,
            quorum: self.cluster.quorum().map_err(|error| error.within("cluster"))?,
            levels: self.cluster.levels(),
            placement: self.cluster.placement.clone().map(Arc::new),
            request_timeout,
            settings: self.store.clone(),
            service: self
                .cluster
                .service
                .to_sim()
                .map_err(|error| error.within("service").within("cluster"))?,
            clocks: self.cluster.clocks.iter().map(|clock| (clock.node, clock.to_sim())).collect(),
            coordinator,
            channels: self.network.to_channels().map_err(|error| error.within("network"))?,
            client_timeout: self.network.client_timeout,
            load: self.workload.to_sim(),
        })
    }
}

impl Cluster {
    fn check(&self) -> CheckResult {
        check_range("nodes", self.nodes, 1..=MAX_NODES)?;
        self.tokens.check(self.nodes)?;
        if let Some(partitions) = self.partitions {
            check_range("partitions", partitions, u32::from(self.nodes)..=MAX_PARTITIONS)?;
            if matches!(self.tokens, super::Tokens::Weighted(_)) {
                let reason =
                    text!("weights need random tokens, and cannot be combined with equal ranges");
                return Err(ScenarioError::new("partitions", reason));
            }
        }
        self.quorum()?;
        if self.n > self.nodes {
            let reason =
                text!("n is {n}, but there are only {nodes} nodes", n = self.n, nodes = self.nodes);
            return Err(ScenarioError::new("n", reason));
        }
        check_positive("request_timeout", self.request_timeout)?;
        // The conversion validates the service's values. Its result is not needed here.
        self.service.to_sim().map_err(|error| error.within("service"))?;
        self.time_of_day.map_or(Ok(()), |time| check_positive("time_of_day", time))?;
        for (index, clock) in self.clocks.iter().enumerate() {
            let add_path = |error: ScenarioError| error.within(format!("clocks[{index}]"));
            clock.check(self.nodes).map_err(add_path)?;
            if self.clocks[..index].iter().any(|other| other.node == clock.node) {
                let reason = text!("node {node} is named twice", node = clock.node);
                return Err(add_path(ScenarioError::new("node", reason)));
            }
        }
        Ok(())
    }

    /// Returns N, R and W.
    pub(super) fn quorum(&self) -> Result<Quorum, ScenarioError> {
        checked_quorum(self.n, self.r, self.w)
    }
}

/// Builds a quorum from N, R and W, or returns an error that names the invalid value.
pub(crate) fn checked_quorum(n: u16, r: u16, w: u16) -> Result<Quorum, ScenarioError> {
    Quorum::new(n, r, w)
        .map_err(|error: QuorumError| ScenarioError::new(error.field(), error.reason()))
}

/// Checks the store's settings.
pub(crate) fn check_settings(settings: &Settings) -> CheckResult {
    settings.check().map_err(|error| ScenarioError::new(error.field, error.bound.reason()))
}

impl Clock {
    pub(crate) fn check(&self, node_count: u16) -> CheckResult {
        // The clock may belong to a person, a named client such as Ann, who has a hidden node.
        check_node_or_person("node", self.node, node_count)?;
        check_max_duration("skew", Duration::from_us(self.skew.0.unsigned_abs()))?;
        check_range("drift_ppm", self.drift_ppm, -MAX_DRIFT_PPM..=MAX_DRIFT_PPM)
    }

    /// Returns the simulator's form of the clock.
    pub(crate) const fn to_sim(self) -> ClockSkew {
        ClockSkew { skew_us: self.skew.0, drift_ppm: self.drift_ppm }
    }
}

impl Service {
    /// Converts the nodes' processing time and mailbox size into the simulator's form.
    ///
    /// # Errors
    ///
    /// Returns the invalid field and the reason.
    pub(crate) fn to_sim(&self) -> Result<SimService, ScenarioError> {
        let time = self.time.as_ref().map(super::latency::LatencyModel::to_latency).transpose();
        let time = time.map_err(|error| error.within("time"))?;
        check_range("mailbox", self.mailbox, 0..=MAX_MAILBOX_SIZE)?;
        Ok(SimService { time, mailbox: self.mailbox })
    }
}

impl Network {
    fn check(&self, node_count: u16) -> CheckResult {
        check_positive("client_timeout", self.client_timeout)?;
        check_range("loss", self.loss, 0.0..=1.0)?;
        check_range("duplication", self.duplication, 0.0..=1.0)?;
        check_range("reordering", self.reordering, 0.0..=1.0)?;
        for (index, link) in self.links.iter().enumerate() {
            let add_path = |error: ScenarioError| error.within(format!("links[{index}]"));
            check_node("from", link.from, node_count).map_err(add_path)?;
            check_node("to", link.to, node_count).map_err(add_path)?;
            check_range("loss", link.loss.unwrap_or(0.0), 0.0..=1.0).map_err(add_path)?;
        }
        check_regions(self.regions).map_err(|error| error.within("regions"))?;
        // The conversion validates the latency models. Its result is not needed here.
        self.to_channels().map(|_| ())
    }

    /// Converts the network into the simulator's form, or returns an error that names the invalid latency model.
    fn to_channels(&self) -> Result<Channels, ScenarioError> {
        let links = self.links.iter().enumerate().map(|(index, link)| {
            let latency =
                link.latency.as_ref().map(super::latency::LatencyModel::to_latency).transpose();
            let latency = latency
                .map_err(|error| error.within("latency").within(format!("links[{index}]")))?;
            Ok(((link.from, link.to), SimLink { latency, loss: link.loss }))
        });
        Ok(Channels {
            latency: self.latency.to_latency().map_err(|error| error.within("latency"))?,
            legs: legs::to_sim(self.legs.as_ref()).map_err(|error| error.within("legs"))?,
            regions: legs::effective_regions(self.legs.as_ref(), self.regions),
            client_latency: self
                .client_latency
                .to_latency()
                .map_err(|error| error.within("client_latency"))?,
            loss: self.loss,
            duplication: self.duplication,
            reordering: self.reordering,
            links: links.collect::<Result<_, ScenarioError>>()?,
        })
    }
}
