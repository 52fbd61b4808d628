//! The *load* of a node: the reads, digests and writes that it serves as a replica for clients' requests.

use std::ops::Range;

use ringside_sim::{NodeWork, WorkCount};
use ringside_store::{Instant, MessageKind, NodeId};

use super::RECENT_SECONDS;
use crate::lab::Lab;
use crate::observers::metrics::SECOND_US;
use crate::scenario::Command;

/// A rate per second, with the part of it that is due to the hot key.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rate {
    /// The rate over all keys.
    pub all: f64,
    /// The part that is about the hot key.
    pub of_hot_key: f64,
}

/// The work of one node in an average second.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct NodeLoad {
    /// Its load.
    pub served: Rate,
    /// The messages that reach it.
    pub arrived: Rate,
}

/// The work of a cluster in an average second.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ClusterLoad {
    /// The work of each node, former members included, by number.
    pub nodes: Vec<NodeLoad>,
    /// The requests that clients begin.
    pub requests: f64,
    /// The messages that are sent, in the order of [`MessageKind::ALL`].
    pub sent: [f64; MessageKind::ALL.len()],
}

impl ClusterLoad {
    /// Measures the last ten whole seconds. Under traffic, it measures only those since the last change, but at least one.
    pub fn present(lab: &Lab) -> Self {
        let end = lab.now().as_us() / SECOND_US;
        let since = if lab.workload().on { first_second_of_phase(lab) } else { 0 };
        Self::of(lab, since.clamp(end.saturating_sub(RECENT_SECONDS), end.saturating_sub(1))..end)
    }

    /// Whether [`Self::present`] has no second from before the last change.
    pub fn is_measured(lab: &Lab) -> bool {
        first_second_of_phase(lab) < lab.now().as_us() / SECOND_US
    }

    /// Measures some whole seconds of the last minute.
    pub fn of(lab: &Lab, seconds: Range<u64>) -> Self {
        let [start, end] = [seconds.start, seconds.end]
            .map(|second| lab.cluster().work_at(Instant::from_us(second * SECOND_US)));
        let length_s = (seconds.end - seconds.start).max(1) as f64;
        let per_second = |start: u64, end: u64| (end - start) as f64 / length_s;
        let rate = |start: WorkCount, end: WorkCount| Rate {
            all: per_second(start.all, end.all),
            of_hot_key: per_second(start.of_hot_key, end.of_hot_key),
        };
        let node_load = |index: usize| {
            let [start, end]: [NodeWork; 2] =
                [&start, &end].map(|totals| totals.nodes.get(index).copied().unwrap_or_default());
            NodeLoad {
                served: rate(start.served, end.served),
                arrived: rate(start.arrived, end.arrived),
            }
        };
        Self {
            nodes: (0..lab.cluster().nodes().count()).map(node_load).collect(),
            requests: per_second(start.requests, end.requests),
            sent: std::array::from_fn(|kind| per_second(start.sent[kind], end.sent[kind])),
        }
    }

    /// Returns the lowest, the mean and the highest load of some nodes.
    pub fn spread(&self, nodes: &[NodeId]) -> [f64; 3] {
        let loads = nodes.iter().map(|node| self.nodes[node.index()].served.all);
        let highest = loads.clone().fold(0.0, f64::max);
        [loads.clone().fold(highest, f64::min), loads.sum::<f64>() / nodes.len() as f64, highest]
    }
}

/// Whether the last change of the traffic has raised its rate, although nodes take no time for a message.
pub fn is_rate_raised_without_limit(lab: &Lab) -> bool {
    let workloads = lab.commands().iter().rev().filter_map(|(_, command)| match command {
        Command::Workload(workload) => Some(workload),
        _ => None,
    });
    let mut workloads = workloads.chain([&lab.scenario().workload]);
    let is_raised = workloads
        .next()
        .zip(workloads.next())
        .is_some_and(|(new, old)| new.on && old.on && new.rate > old.rate);
    is_raised && lab.service().time.is_none()
}

fn first_second_of_phase(lab: &Lab) -> u64 {
    lab.phases().last().map_or(0, |phase| phase.from.as_us().div_ceil(SECOND_US))
}
