//! Lists the victims of each fault, and counts on the ring the requests that would lose their quorum.

use std::cmp::Reverse;

use ringside_lab::frame::NodeGroup;
use ringside_lab::{Interest, Lab, Scenario, ScenarioError};
use ringside_sim::EntryKind;
use ringside_sorted::{SortedMap, sort_by_key};
use ringside_store::{Instant, NodeId, Operation};
use serde::{Deserialize, Serialize};

use super::{Column, QuorumChoice, Situation};

/// The number of requests that show which keys are popular.
const SAMPLED_REQUESTS: f64 = 1_000.0;

/// The sampled requests for some keys, and their arcs of the ring. The arcs stand for the keys that the sample misses.
type Weight = [u64; 2];

/// The weight of each preference list.
type Load = SortedMap<Vec<NodeId>, Weight>;

/// Some nodes that a fault can hit, with what it leaves to the requests.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Victim {
    pub(super) column: Column,
    coordinator_count: u64,
    requests: Vec<Requests>,
}

/// The requests that are coordinated in one data centre, and reach the same number of replicas in each.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Requests {
    centre: u16,
    /// The replicas that one of them reaches.
    reachable: Vec<NodeId>,
    weight: Weight,
}

impl Victim {
    /// Lists the victims of each fault that suits the cluster: first those in the clients' data centre, the busiest first.
    pub(super) fn list(scenario: &Scenario) -> Result<Vec<Self>, ScenarioError> {
        let mut sample = scenario.clone();
        sample.workload.rate = SAMPLED_REQUESTS;
        // Which keys are written can depend on W, but the victims must not.
        sample.workload.read_share = 1.0;
        let mut lab = Lab::open(sample)?.for_interest(Interest::Operations);
        let load = measure_load(&mut lab);
        let mut members = lab.members();
        let requests: Vec<u64> =
            lab.cluster().nodes().map(|node| shared_requests(&load, [node.id; 2])).collect();
        sort_by_key(&mut members, |node| {
            (!lab.cluster().is_at_home(*node), Reverse(requests[node.index()]))
        });
        let mut columns =
            vec![Column { situation: Situation::Healthy, nodes: Vec::new(), group: None }];
        let has_groups = members.iter().any(|node| group_of(&lab, *node).is_some());
        for &node in members.iter().filter(|_| members.len() > 1) {
            let mut add = |situation, nodes: &[NodeId], group| {
                let column = Column { situation, nodes: nodes.to_vec(), group };
                if !columns.contains(&column) {
                    columns.push(column);
                }
            };
            add(Situation::Node, &[node], None);
            if let Some((group, nodes)) = group_of(&lab, node) {
                add(Situation::Zone, &nodes, Some(group));
                add(Situation::Partition, &nodes, Some(group));
            } else if !has_groups {
                let others = members
                    .iter()
                    .filter(|other| **other != node && members.len() > 2 && scenario.cluster.n > 1);
                let partner =
                    others.min_by_key(|other| Reverse(shared_requests(&load, [node, **other])));
                let pair = partner.map(|other| vec![node.min(*other), node.max(*other)]);
                pair.iter().for_each(|pair| add(Situation::Zone, pair, None));
                add(
                    Situation::Partition,
                    &pair.filter(|_| members.len() > 3).unwrap_or(vec![node]),
                    None,
                );
            }
        }
        Ok(columns.into_iter().map(|column| Self::new(&lab, &load, column)).collect())
    }

    fn new(lab: &Lab, load: &Load, column: Column) -> Self {
        let cluster = lab.cluster();
        let centre_of =
            |node: &NodeId| cluster.placement().map_or(0, |placement| placement.centre(*node));
        let is_hit = |node: &NodeId| column.nodes.contains(node);
        let mut coordinators = lab.members();
        coordinators.retain(|node| column.situation == Situation::Partition || !is_hit(node));
        if coordinators.iter().any(|node| cluster.is_at_home(*node)) {
            coordinators.retain(|node| cluster.is_at_home(*node));
        }
        let mut sites: SortedMap<(u16, bool), u64> = SortedMap::new();
        for node in &coordinators {
            *sites.entry((centre_of(node), is_hit(node))).or_default() += 1;
        }
        let mut requests: Vec<Requests> = Vec::new();
        for (&(centre, side), count) in &sites {
            for (replicas, weight) in load {
                let mut reachable: Vec<NodeId> =
                    replicas.iter().copied().filter(|node| is_hit(node) == side).collect();
                sort_by_key(&mut reachable, centre_of);
                let weight = weight.map(|part| part * count);
                let is_alike = |other: &&mut Requests| {
                    other.centre == centre
                        && other.reachable.iter().map(centre_of).eq(reachable.iter().map(centre_of))
                };
                match requests.iter_mut().find(is_alike) {
                    Some(alike) => {
                        alike.weight = [0, 1].map(|part| alike.weight[part] + weight[part]);
                    }
                    None => requests.push(Requests { centre, reachable, weight }),
                }
            }
        }
        Self { column, coordinator_count: coordinators.len() as u64, requests }
    }

    /// Returns the weight of the requests that lose their quorum, in millionths.
    pub(super) fn harm(&self, scenario: &Scenario, choice: QuorumChoice) -> Weight {
        let read_share = (scenario.workload.read_share * 1e6) as u64;
        let reads = self.lost(scenario, choice, Operation::Get);
        let writes = self.lost(scenario, choice, Operation::Put);
        [0, 1].map(|part| {
            (read_share * reads[part] + (1_000_000 - read_share) * writes[part])
                / self.coordinator_count
        })
    }

    /// Returns the share of the sampled requests that would lose their quorum, if all were of this kind.
    pub(super) fn lost_share(
        &self,
        scenario: &Scenario,
        choice: QuorumChoice,
        operation: Operation,
    ) -> f64 {
        let all: u64 = self.requests.iter().map(|requests| requests.weight[0]).sum();
        self.lost(scenario, choice, operation)[0] as f64 / all.max(1) as f64
    }

    fn lost(&self, scenario: &Scenario, choice: QuorumChoice, operation: Operation) -> Weight {
        let placement = scenario.cluster.placement.as_ref();
        let mut lost = [0; 2];
        for Requests { centre, reachable, weight } in &self.requests {
            if !choice
                .levels
                .needed(operation, choice.quorum, placement, *centre)
                .is_met_by(reachable)
            {
                lost = [0, 1].map(|part| lost[part] + weight[part]);
            }
        }
        lost
    }
}

/// Returns all victims of one fault. It adds the missing pairs to `listed`, which has only each node's closest partner.
pub(super) fn with_all_pairs(scenario: &Scenario, mut listed: Vec<Column>) -> Vec<Column> {
    let Column { situation, group: None, ref nodes } = listed[0] else { return listed };
    if nodes.len() == 2 {
        let pairs_with = |last| (0..last).map(move |first| vec![NodeId(first), NodeId(last)]);
        let others: Vec<Column> = (0..scenario.cluster.nodes)
            .flat_map(pairs_with)
            .map(|nodes| Column { situation, nodes, group: None })
            .filter(|column| !listed.contains(column))
            .collect();
        listed.extend(others);
    }
    listed
}

/// Returns a node's data centre, or else its zone, with all its nodes. The whole cluster does not count.
fn group_of(lab: &Lab, node: NodeId) -> Option<(NodeGroup, Vec<NodeId>)> {
    NodeGroup::of(lab, node).into_iter().find_map(|group| {
        let (inside, outside): (Vec<NodeId>, Vec<NodeId>) = lab
            .members()
            .into_iter()
            .partition(|other| NodeGroup::of(lab, *other).contains(&group));
        (!outside.is_empty()).then_some((group, inside))
    })
}

/// Runs the first second, and counts its requests.
fn measure_load(lab: &mut Lab) -> Load {
    let mut keys = Vec::new();
    lab.advance_with(Instant::from_us(1_000_000), u64::MAX, &mut |entry| {
        if let EntryKind::Invoked { key, .. } = &entry.kind {
            keys.push(key.clone());
        }
    });
    let cluster = lab.cluster();
    let requests = keys.iter().map(|key| (0, cluster.preference_list(key)));
    let arcs =
        cluster.ring().arcs(cluster.quorum().n()).into_iter().map(|(_, replicas)| (1, replicas));
    let mut load = Load::new();
    for (part, mut replicas) in requests.chain(arcs) {
        sort_by_key(&mut replicas, |node| *node);
        load.entry(replicas.to_vec()).or_default()[part] += 1;
    }
    load
}

/// Counts the sampled requests for which both nodes are replicas.
fn shared_requests(load: &Load, nodes: [NodeId; 2]) -> u64 {
    let shared = load.iter().filter(|(replicas, [requests, _])| {
        *requests > 0 && nodes.iter().all(|node| replicas.contains(node))
    });
    shared.map(|(_, [requests, _])| requests).sum()
}
