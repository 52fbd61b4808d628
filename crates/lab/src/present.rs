//! The present settings of a run, as a scenario from which a new run can start.
//!
//! Settings, the editor and the lists above the ring change one value of it, and keep none of their own. So no control can
//! overwrite another.

use ringside_random::Popularity;
use ringside_sim::CoordinatorChoice;
use ringside_store::{Duration, NodeId};

use crate::lab::Lab;
use crate::scenario::{Cluster, Command, Distribution, Network, Scenario, Tokens, Workload};

/// Returns the run's present settings with its starting data, and without its later history and faults.
pub fn present_scenario(lab: &Lab) -> Scenario {
    let first = lab.scenario();
    let channels = lab.cluster().channels();
    let starting_data = first.events.iter().filter(|event| {
        event.at == Duration::ZERO
            && (event.command.request().is_some()
                || matches!(event.command, Command::Preload { .. }))
    });
    // Every field is named, so that a new one does not compile before it is decided here.
    let mut scenario = Scenario {
        format: first.format,
        title: first.title.clone(),
        description: first.description.clone(),
        seed: first.seed,
        duration: first.duration,
        saved_at: None,
        names: first.names.clone(),
        keys: first.keys.clone(),
        cluster: present_cluster(lab),
        store: lab.cluster().settings().clone(),
        network: Network {
            latency: lab.latency().clone(),
            legs: lab.legs().cloned(),
            regions: lab.run.regions,
            client_latency: first.network.client_latency.clone(),
            client_timeout: first.network.client_timeout,
            loss: channels.loss,
            duplication: channels.duplication,
            reordering: channels.reordering,
            links: first.network.links.clone(),
        },
        workload: present_traffic(lab),
        clients: first.clients,
        slo: first.slo.clone(),
        request_slo: first.request_slo,
        events: starting_data.cloned().collect(),
        // They tell of the history.
        example: None,
        story: None,
    };
    scenario.forget_missing_nodes();
    scenario
}

fn present_cluster(lab: &Lab) -> Cluster {
    let first = &lab.scenario().cluster;
    let cluster = lab.cluster();
    let quorum = cluster.quorum();
    Cluster {
        nodes: (lab.members().len() as u16).max(quorum.n()),
        tokens: first.tokens.clone(),
        partitions: first.partitions,
        n: quorum.n(),
        r: quorum.r(),
        w: quorum.w(),
        request_timeout: first.request_timeout,
        coordinator: cluster.coordinator(),
        service: lab.service().clone(),
        clocks: first.clocks.clone(),
        time_of_day: first.time_of_day,
        placement: first.placement.clone(),
        read_level: cluster.levels().read,
        write_level: cluster.levels().write,
    }
}

/// Returns the present settings with the scenario's own schedule, for editing.
pub fn present_scenario_with_schedule(lab: &Lab) -> Scenario {
    let first = lab.scenario();
    let mut scenario = Scenario {
        events: first.events.clone(),
        example: first.example.clone(),
        story: first.story.clone(),
        ..present_scenario(lab)
    };
    let changes_members = first.events.iter().any(|event| {
        matches!(event.command, Command::Join(_) | Command::Leave(_) | Command::Remove { .. })
    });
    // The schedule may rely on the first nodes.
    if changes_members || scenario.check().is_err() {
        scenario.cluster.nodes = first.cluster.nodes.max(scenario.cluster.n);
        scenario.cluster.clocks.clone_from(&first.cluster.clocks);
        scenario.network.links.clone_from(&first.network.links);
        scenario.keys.clone_from(&first.keys);
    }
    scenario
}

/// Whether a scenario brings its own traffic, and not only the writes that fill its cluster.
pub fn has_own_traffic(scenario: &Scenario) -> bool {
    scenario.workload.on && scenario.workload.read_share > 0.0
}

/// Returns the workload that runs, or else the one that the Traffic switch would start.
pub fn present_traffic(lab: &Lab) -> Workload {
    let present = lab.workload();
    let first = &lab.scenario().workload;
    // Without traffic, a scenario has the default workload or its filling writes, and neither was chosen as traffic.
    let is_default = *present == Workload { keys: present.keys, ..Workload::default() };
    let has_only_filled =
        first.on && *present == Workload { on: false, rate: present.rate, ..first.clone() };
    if !has_own_traffic(lab.scenario()) && (is_default || has_only_filled) {
        usual_traffic()
    } else {
        present.clone()
    }
}

/// Returns how clients choose their coordinators under traffic. Unless the scenario or the user has said otherwise, each
/// client keeps to one node, and so to one side of a partition.
pub fn coordinators_under_traffic(lab: &Lab) -> CoordinatorChoice {
    let commands = lab.commands();
    let last = commands.iter().rposition(|(_, command)| matches!(command, Command::Coordinator(_)));
    let is_by_switch = |index: usize| match commands.get(index + 1) {
        Some((at, Command::Workload(_))) => *at == commands[index].0,
        _ => false,
    };
    let present = lab.cluster().coordinator();
    let is_chosen = present_traffic(lab).on
        || last.is_some_and(|index| !is_by_switch(index))
        || has_own_traffic(lab.scenario())
        || present != CoordinatorChoice::default();
    if is_chosen { present } else { CoordinatorChoice::Fixed }
}

/// Returns the settings that the run has, or would have, with the Traffic switch on.
pub fn scenario_under_traffic(lab: &Lab) -> Scenario {
    let mut scenario = present_scenario(lab);
    scenario.workload.on = true;
    scenario.cluster.coordinator = coordinators_under_traffic(lab);
    scenario
}

/// Returns the traffic of a run that has none, switched off. Most of its keys are seldom used, so that they stay stale
/// until they are repaired.
pub fn usual_traffic() -> Workload {
    Workload {
        rate: 200.0,
        read_share: 0.75,
        keys: 500,
        clients: 20,
        distribution: Distribution::Hotspot { key_share: 0.02, operation_share: 0.9 },
        ..Workload::default()
    }
}

/// The number of keys from which [`filling_traffic`] draws, and the lowest number of such a key.
const FILLING_KEYS: u32 = 1_000;

/// Returns writes that fill a cluster with keys. Their keys are numbered above those of `traffic`, so it never meets them.
/// If it gets more keys later, it finds that each was written by the client that owns it.
pub fn filling_traffic(traffic: &Workload) -> Workload {
    let skipped_keys = traffic.keys.clamp(FILLING_KEYS, Popularity::MAX_KEYS - FILLING_KEYS);
    let keys = skipped_keys + FILLING_KEYS;
    let key_share = (f64::from(skipped_keys) + 0.5) / f64::from(keys);
    Workload {
        on: true,
        // This rate leaves slow nodes time for each write.
        rate: 100.0,
        read_share: 0.0,
        keys,
        clients: traffic.clients,
        distribution: Distribution::Hotspot { key_share, operation_share: 0.0 },
        ..Workload::default()
    }
}

/// Whether a workload only adds keys.
pub fn is_filling(workload: &Workload) -> bool {
    let skips_keys =
        matches!(workload.distribution, Distribution::Hotspot { operation_share: 0.0, .. });
    workload.on && (workload.insert_share >= 1.0 || (skips_keys && workload.read_share == 0.0))
}

/// Returns the traffic in which the two sides of a partition write the same keys, at the rate and the size of `present`.
/// Each write first reads its key, so a healthy cluster has hardly any conflicts.
pub fn shared_keys_traffic(present: &Workload) -> Workload {
    let Workload { on, rate, keys, clients, .. } = *present;
    Workload {
        on,
        rate,
        keys,
        clients,
        shared_keys: true,
        modify_share: 1.0,
        distribution: Distribution::Uniform,
        ..usual_traffic()
    }
}

impl Scenario {
    /// Divides the ring by other tokens. Positions and replicas that were chosen by hand go with the old ones.
    pub fn replace_tokens(&mut self, tokens: Tokens) {
        self.cluster.partitions = None;
        self.cluster.tokens = tokens;
        self.keys.retain_mut(|key| {
            key.at = None;
            key.on.clear();
            key.data_type.is_some()
        });
    }

    /// Drops what names a node beyond the cluster's last: its clock, its links, and its part in the starting data.
    pub fn forget_missing_nodes(&mut self) {
        let count = self.cluster.nodes;
        let exists = |node: NodeId| node.0 < count || node.person().is_some();
        self.clients.first_node.take_if(|node| !exists(*node));
        self.cluster.clocks.retain(|clock| exists(clock.node));
        self.network.links.retain(|link| exists(link.from) && exists(link.to));
        for event in &mut self.events {
            if let Command::Put { through, .. } | Command::Ask { through, .. } = &mut event.command
            {
                through.take_if(|node| !exists(*node));
            }
        }
        self.events.retain(|event| event.command.check(count).is_ok());
        for key in &mut self.keys {
            if !key.on.iter().all(|node| exists(*node)) {
                key.on.clear();
            }
        }
    }
}
