//! The caption of "Nodes": which replica lags, why no mechanism has cured it, and the remedy.

use ringside_lab::format::{configured_duration, first_few, list, rough_share_of};
use ringside_lab::frame::Frame;
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::{NodeFigures, RECENT_SECONDS, lagging_nodes};
use ringside_lab::{Lab, NodeId, Settings};
use ringside_language::{count, text};

use super::Finding;
use super::nodes::{LONG_QUEUE, NodeColumn};

use crate::state::mechanism::Mechanism;
use crate::state::offer::Offer;

/// A node stands out if its p99 is this many times that of every other node.
const SLOW_FACTOR: f64 = 2.0;

/// A node has taken over from a stopped node if it has gained this share of that node's load.
const NOTABLE_GAIN: f64 = 0.2;

/// A caption, with the cells that it is about.
pub(super) struct NodeFinding {
    pub(super) finding: Finding,
    pub(super) column: NodeColumn,
    pub(super) nodes: Vec<NodeId>,
}

pub(super) fn node_finding(lab: &Lab, frame: &Frame, members: &[NodeFigures]) -> NodeFinding {
    let lagging = lagging_nodes(lab);
    let Some(worst) = lagging.first() else { return finding_without_lag(lab, frame, members) };
    let nodes: Vec<NodeId> = lagging.iter().map(|figures| figures.node).collect();
    let (column, lack) = match lagging.iter().map(|figures| figures.stale_copies).sum::<u64>() {
        0 => {
            let keys: u32 = lagging.iter().map(|figures| figures.gauges.keys_to_fetch).sum();
            (NodeColumn::Keys, count!(keys, "# key to fetch", "# keys to fetch"))
        }
        stale => (NodeColumn::Stale, count!(stale, "# stale replica", "# stale replicas")),
    };
    let names = if nodes.len() > 3 { first_few(&nodes, 3) } else { list(&nodes) };
    let headline = count!(
        nodes.len() as u64,
        "{names} is behind: it has {lack}.",
        "{names} are behind: they have {lack}."
    );
    let (mut reason, offer) = obstacle(frame, worst).unwrap_or_else(|| {
        let (reason, offer) = state_of_repair(&frame.settings, worst);
        (reason, Some(offer))
    });
    let failed: u64 = members.iter().map(|figures| figures.failed).sum();
    if failed > 0 {
        let share = rough_share_of(failed, members.iter().map(|figures| figures.requests).sum());
        reason = text!("{reason} In the last {RECENT_SECONDS} s, {share} of requests failed.");
    }
    NodeFinding {
        finding: Finding { caption: Caption::new(headline, reason), offer },
        column,
        nodes,
    }
}

/// Says which nodes have taken the requests of a node that the last change has stopped. `former` has the figures from
/// before that change.
pub(super) fn describe_failover(
    frame: &Frame,
    members: &[NodeFigures],
    former: &[NodeFigures],
) -> Option<String> {
    let load_before =
        |figures: &NodeFigures| Some(former.get(figures.node.index())?.requests_per_s);
    let mut stopped = members.iter().filter(|figures| {
        !frame.nodes[figures.node.index()].up && load_before(figures) > Some(0.0)
    });
    let down = stopped.next().filter(|_| stopped.next().is_none())?;
    let gain = |figures: &NodeFigures| Some(figures.requests_per_s - load_before(figures)?);
    let least_gain = NOTABLE_GAIN * load_before(down)?;
    let takers = members.iter().filter(|figures| gain(figures) >= Some(least_gain));
    let takers: Vec<NodeId> = takers.map(|figures| figures.node).collect();
    (!takers.is_empty()).then(|| {
        text!("Requests for {node} now go to {nodes}: that is the clients’ failover, and no property of the ring.", node = down.node, nodes = first_few(&takers, 4))
    })
}

/// Says what keeps writes and repairs from a node, with the remedy.
fn obstacle(frame: &Frame, figures: &NodeFigures) -> Option<(String, Option<Offer>)> {
    let node = figures.node;
    let state = &frame.nodes[node.index()];
    if !state.up {
        Some((text!("No repair can reach {node} while it is down."), Some(Offer::Restart(node))))
    } else if state.paused {
        Some((text!("{node} is paused. Click its row to resume it."), None))
    } else if frame.cuts.iter().any(|(_, to)| *to == node) {
        Some((text!("Writes and repairs cannot cross the cut links to {node}."), Some(Offer::Heal)))
    } else if figures.gauges.queue >= LONG_QUEUE {
        Some((text!("{node} is overloaded: writes and repairs wait in its mailbox."), None))
    } else {
        None
    }
}

/// Says which repair works for a node and how fast, or why none does, with the remedy.
fn state_of_repair(settings: &Settings, figures: &NodeFigures) -> (String, Offer) {
    let Settings { hints, anti_entropy, streaming, .. } = settings;
    let node = figures.node;
    let switch_on = Offer::SwitchOn(Mechanism::AntiEntropy);
    if figures.gauges.keys_to_fetch > 0 {
        (
            text!(
                "Streaming is limited to {rate} keys a second.",
                rate = streaming.keys_per_second
            ),
            Offer::TuneRepairs,
        )
    } else if figures.gauges.hints_waiting > 0 {
        (
            text!(
                "Hints wait for {node}. Each node delivers at most {rate} a second.",
                rate = hints.keys_per_second
            ),
            Offer::TuneRepairs,
        )
    } else if anti_entropy.on {
        let period = configured_duration(anti_entropy.period);
        (
            text!(
                "Anti-entropy runs every {period}, and sends at most {rate} keys a second.",
                rate = anti_entropy.keys_per_second
            ),
            Offer::TuneRepairs,
        )
    } else if figures.totals.hints_expired > 0 {
        (text!("Hints for {node} have expired, and anti-entropy is off."), switch_on)
    } else {
        (text!("No hints wait for {node}, and anti-entropy is off."), switch_on)
    }
}

fn finding_without_lag(lab: &Lab, frame: &Frame, members: &[NodeFigures]) -> NodeFinding {
    let chosen = |is_chosen: &dyn Fn(&NodeFigures) -> bool| -> Vec<NodeId> {
        members.iter().filter(|figures| is_chosen(figures)).map(|figures| figures.node).collect()
    };
    let is_slow = |own: &&NodeFigures| {
        let others =
            members.iter().filter(|other| other.node != own.node).filter_map(|other| other.p99_ms);
        // Single requests are too few to compare nodes by.
        lab.workload().on
            && others.reduce(f64::max).is_some_and(|ms| own.p99_ms > Some(SLOW_FACTOR * ms))
    };
    let failing = chosen(&|figures| figures.failed > 0);
    let down = chosen(&|figures| !frame.nodes[figures.node.index()].up);
    let (detail, column, nodes) = if !down.is_empty() {
        (
            count!(
                down.len() as u64,
                "{nodes} is down.",
                "{nodes} are down.",
                nodes = first_few(&down, 4)
            ),
            NodeColumn::Stale,
            Vec::new(),
        )
    } else if let Some(overload) = lab.describe_overload() {
        (overload, NodeColumn::Latency, Vec::new())
    } else if !failing.is_empty() {
        (
            text!(
                "Requests through {nodes} have failed in the last {RECENT_SECONDS} s.",
                nodes = first_few(&failing, 4)
            ),
            NodeColumn::Failed,
            failing,
        )
    } else if let Some(slow) = members.iter().find(is_slow) {
        (
            text!(
                "{node} answers slowly: its p99 is {time}.",
                node = slow.node,
                time = NodeColumn::Latency.figure(slow)
            ),
            NodeColumn::Latency,
            vec![slow.node],
        )
    } else {
        (
            text!("A replica is briefly stale while a write is on its way.").to_owned(),
            NodeColumn::Stale,
            Vec::new(),
        )
    };
    let caption = Caption::new(text!("No replica is behind."), detail);
    NodeFinding {
        finding: Finding { caption, offer: down.first().copied().map(Offer::Restart) },
        column,
        nodes,
    }
}
