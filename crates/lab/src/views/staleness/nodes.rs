//! How each node is doing: the one set of figures for the runbook, the node's panel and the command line.

use std::cmp::Reverse;
use std::ops::Range;

use ringside_language::{count, text};
use ringside_sim::NodeGauges;
use ringside_sorted::sort_by_key;
use ringside_staleness::OperationKind;
use ringside_staleness::slo::RequestEnd;
use ringside_store::{Instant, NodeId};
use serde::Serialize;

use super::{ClusterLoad, Phase, RepairCounts, RepairTally};
use crate::lab::Lab;
use crate::observers::metrics::{CoordinatedRequest, NodeTotals, SECOND_US};
use crate::views::ring::ranges::lagging_copy_counts;

/// The number of whole seconds whose requests the present figures cover, besides the current second.
pub const RECENT_SECONDS: u64 = 10;

/// The requests of one node in some seconds, and its state at their end.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct NodeFigures {
    /// The node.
    pub node: NodeId,
    /// The number of requests that have ended with the node as their coordinator.
    pub requests: u64,
    /// The number of these that have failed.
    pub failed: u64,
    /// The numbers of its reads that were answered, and that were stale.
    #[serde(skip)]
    pub reads: u64,
    #[serde(skip)]
    pub stale_reads: u64,
    /// The number of its requests in an average second.
    #[serde(skip)]
    pub requests_per_s: f64,
    /// Its load: the reads, digests and writes that it serves as a replica in an average second.
    pub served_per_s: f64,
    /// The 99th percentile of the times that their clients waited, also for a failure.
    pub p99_ms: Option<f64>,
    /// The number of keys of which the node is a replica that lacks a successful write.
    pub stale_copies: u64,
    /// What the node holds, and what waits for it.
    #[serde(flatten)]
    pub gauges: NodeGauges,
    /// What has become of its hints and stale copies.
    #[serde(flatten)]
    pub totals: NodeTotals,
}

impl NodeFigures {
    /// Says how far the node lags, and what has become of its hints: `A: 20 stale copies, no hints waiting, 44 expired`.
    pub fn describe_lag(&self) -> String {
        let NodeTotals { hints_expired, hints_refused, .. } = self.totals;
        let NodeGauges { hints_waiting, keys_to_fetch, .. } = self.gauges;
        let mut facts = vec![
            count!(self.stale_copies, "# stale replica", "# stale replicas"),
            match hints_waiting {
                0 => text!("no hints waiting").to_owned(),
                _ => count!(hints_waiting, "# hint waiting", "# hints waiting"),
            },
        ];
        facts.extend((hints_expired > 0).then(|| text!("{hints_expired} expired")));
        facts.extend((hints_refused > 0).then(|| text!("{hints_refused} not kept")));
        facts.extend(
            (keys_to_fetch > 0).then(|| count!(keys_to_fetch, "# key to fetch", "# keys to fetch")),
        );
        format!("{}: {}", self.node, facts.join(", "))
    }
}

/// Returns the present figures of all nodes, former members included, by number.
pub fn present_node_figures(lab: &Lab) -> Vec<NodeFigures> {
    let second = lab.now().as_us() / SECOND_US;
    let seconds = second.saturating_sub(RECENT_SECONDS)..second + 1;
    figures_with(lab, seconds, &ClusterLoad::present(lab))
}

/// Returns the present figures of the members that have had a stale copy for longer than the request timeout or still
/// fetch keys, the worst first.
pub fn lagging_nodes(lab: &Lab) -> Vec<NodeFigures> {
    let members = lab.members();
    let counts = lagging_copy_counts(lab);
    let mut lagging = present_node_figures(lab);
    lagging.retain(|figures| {
        members.contains(&figures.node)
            && (counts[figures.node.index()] > 0 || figures.gauges.keys_to_fetch > 0)
    });
    sort_by_key(&mut lagging, |figures| Reverse(figures.stale_copies));
    lagging
}

/// Counts the repairs of the replicas that were stale when the last fault ended, each once. Streaming, and every
/// mechanism until a fault has ended, count all the keys that they have changed since `phase` began.
pub fn repair_tally(lab: &Lab, phase: &Phase) -> RepairTally {
    let meter = &lab.checker.metrics.node_meter;
    let now = RepairCounts::sum(&meter.current.totals);
    let before = phase.repairs_before;
    let streaming = now.streaming - before.streaming;
    match &meter.recovery {
        Some(recovery) => RepairTally { streaming, ..recovery.tally },
        None => RepairTally {
            hints: now.hints - before.hints,
            reads: now.reads - before.reads,
            anti_entropy: now.anti_entropy - before.anti_entropy,
            streaming,
            ..RepairTally::default()
        },
    }
}

/// Whether a fault has ended, so that [`repair_tally`] is about its backlog.
pub const fn has_fault_ended(lab: &Lab) -> bool {
    lab.checker.metrics.node_meter.recovery.is_some()
}

/// Returns the figures of all nodes for some seconds of the last minute. The seconds are numbered from zero.
pub fn node_figures(lab: &Lab, seconds: Range<u64>) -> Vec<NodeFigures> {
    figures_with(lab, seconds.clone(), &ClusterLoad::of(lab, seconds))
}

fn figures_with(lab: &Lab, seconds: Range<u64>, load: &ClusterLoad) -> Vec<NodeFigures> {
    let metrics = &lab.checker.metrics;
    let meter = &metrics.node_meter;
    let last = meter
        .past
        .iter()
        .rfind(|second| second.number < seconds.end)
        .filter(|_| meter.current.number >= seconds.end);
    let totals = last.map_or(&meter.current.totals, |last| &last.totals);
    let backlog = last.map_or(metrics.monitor.oracle().backlog_by_node(), |last| &last.backlog);
    let gauges = lab.cluster().gauges_at(Instant::from_us(seconds.end * SECOND_US));
    let length_s = (lab.now().as_ms() / 1e3).min(seconds.end as f64) - seconds.start as f64;
    let mut by_node = vec![Vec::new(); gauges.len()];
    for request in requests_in(lab, seconds) {
        if let Some(own) = request.coordinator.and_then(|node| by_node.get_mut(node.index())) {
            own.push(*request);
        }
    }
    let figures = |(node, requests): (NodeId, Vec<CoordinatedRequest>)| NodeFigures {
        node,
        requests: requests.len() as u64,
        failed: requests.iter().filter(|request| request.end.has_failed).count() as u64,
        reads: requests
            .iter()
            .filter(|request| request.end.kind == OperationKind::Read && !request.end.has_failed)
            .count() as u64,
        stale_reads: requests.iter().filter(|request| request.is_stale).count() as u64,
        requests_per_s: requests.len() as f64 / length_s.max(1.0),
        served_per_s: load.nodes[node.index()].served.all,
        p99_ms: latency_ms(requests.iter().map(|request| request.end).collect(), 0.99),
        stale_copies: backlog
            .iter()
            .find(|(other, _)| *other == node)
            .map_or(0, |(_, count)| *count),
        gauges: gauges[node.index()],
        totals: totals.get(node.index()).copied().unwrap_or_default(),
    };
    (0..).map(NodeId).zip(by_node).map(figures).collect()
}

/// Returns a quantile of the read latency in one second of the last minute. As in its SLO, timeouts count.
pub(super) fn read_latency_ms(lab: &Lab, second: u64, quantile: f64) -> Option<f64> {
    let requests = requests_in(lab, second..second + 1).map(|request| request.end);
    latency_ms(requests.filter(|request| request.has_read_latency()).collect(), quantile)
}

fn requests_in(lab: &Lab, seconds: Range<u64>) -> impl Iterator<Item = &CoordinatedRequest> {
    let meter = &lab.checker.metrics.node_meter;
    let kept = meter.past.iter().map(AsRef::as_ref).chain([&meter.current]);
    kept.filter(move |second| seconds.contains(&second.number)).flat_map(|second| &second.requests)
}

fn latency_ms(mut requests: Vec<RequestEnd>, quantile: f64) -> Option<f64> {
    let index = ((quantile * requests.len() as f64).ceil() as usize).checked_sub(1)?;
    let (_, request, _) = requests.select_nth_unstable_by_key(index, |request| request.latency_us);
    Some(request.latency_us as f64 / 1e3)
}
