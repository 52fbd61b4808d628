//! The defaults of a scenario's fields: three nodes with majority quorums, a quick network, and no workload.

use ringside_sim::{ClientPlacement, CoordinatorChoice};
use ringside_staleness::slo::Slo;
use ringside_store::{Duration, Names, Settings};
use serde_json::{Map, Value};

use super::{
    Cluster, FORMAT, LatencyModel, Network, RequestSlo, Scenario, Service, Tokens, Workload,
};

/// The number of nodes, and of replicas.
const NODES: u16 = 3;
/// The least duration of a run.
const DURATION: Duration = Duration::from_secs(10);
/// The time from an event to one without a time of its own, and from the last event to the end of the run. A request
/// has ended by then.
const GAP: Duration = Duration::from_secs(2);

impl Default for Scenario {
    fn default() -> Self {
        Self {
            format: FORMAT,
            title: "Untitled".to_owned(),
            description: String::new(),
            seed: 0,
            duration: DURATION,
            names: Names::default(),
            keys: Vec::new(),
            cluster: Cluster::default(),
            store: Settings::default(),
            network: Network::default(),
            workload: Workload::default(),
            slo: Slo::default(),
            request_slo: RequestSlo::default(),
            clients: ClientPlacement::default(),
            events: Vec::new(),
            example: None,
            saved_at: None,
            story: None,
        }
    }
}

impl Default for Cluster {
    fn default() -> Self {
        Self {
            nodes: NODES,
            tokens: Tokens::Random(8),
            partitions: None,
            n: NODES,
            r: 2,
            w: 2,
            request_timeout: Duration::from_ms(500),
            coordinator: CoordinatorChoice::default(),
            service: Service::default(),
            clocks: Vec::new(),
            time_of_day: None,
            placement: None,
            read_level: None,
            write_level: None,
        }
    }
}

impl Default for Network {
    fn default() -> Self {
        Self {
            latency: LatencyModel::Constant(Duration::from_ms(10)),
            legs: None,
            regions: None,
            client_latency: LatencyModel::Constant(Duration::from_ms(2)),
            client_timeout: Duration::from_secs(1),
            loss: 0.0,
            duplication: 0.0,
            reordering: 0.0,
            links: Vec::new(),
        }
    }
}

/// Fills in the missing fields whose defaults depend on other fields. Values of the wrong type are left for the reader to
/// report.
pub(super) fn fill_in(scenario: &mut Map<String, Value>, names: &Names) {
    if let Value::Object(cluster) = scenario.entry("cluster").or_insert_with(|| Map::new().into()) {
        let placed =
            cluster.get("placement").and_then(|placement| placement.get("replicas")?.as_array());
        let placed = placed
            .map(|replicas| replicas.iter().filter_map(Value::as_u64).fold(0, u64::saturating_add));
        let given_n = cluster.get("n").and_then(Value::as_u64).or(placed);
        let mut number = |name: &str, default: u64| {
            let default = default.min(u16::MAX.into());
            cluster.entry(name).or_insert(default.into()).as_u64().unwrap_or(default)
        };
        let listed = (!names.nodes.is_empty()).then_some(names.nodes.len() as u64);
        let nodes =
            number("nodes", listed.unwrap_or(given_n.unwrap_or_default().max(NODES.into())));
        let n = number("n", given_n.unwrap_or(nodes.min(NODES.into())));
        number("r", n / 2 + 1);
        number("w", n / 2 + 1);
    }
    let mut next = Duration::ZERO;
    let mut end = DURATION;
    let events = scenario.get_mut("events").and_then(Value::as_array_mut);
    for event in events.into_iter().flatten().filter_map(Value::as_object_mut) {
        let at = event.entry("at").or_insert_with(|| next.to_string().into());
        next = at.as_str().and_then(|at| at.parse().ok()).unwrap_or(next);
        next += GAP;
        end = end.max(next);
    }
    scenario.entry("duration").or_insert_with(|| end.min(super::MAX_DURATION).to_string().into());
}
