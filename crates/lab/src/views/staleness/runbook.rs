//! The live figures that are shown beside each runbook entry.
//!
//! The runbook lists what to check when an SLO is missed, such as the network or the hint queues. Each function below
//! describes the current state of one such entry. A *stale pair* is a key together with one replica that lacks an
//! acknowledged write of that key.

use std::cmp::Reverse;

use ringside_language::{count, text};
use ringside_sorted::sort_by_key;
use ringside_staleness::Measured;
use ringside_staleness::slo::RunbookEntry;
use ringside_store::{Duration, NodeId};

use super::{NodeFigures, RepairCounts, Window, lagging_nodes, present_node_figures};
use crate::format::{
    bytes, configured_duration, duration, first_few, fixed, list, measured_duration, percent,
    rounded,
};
use crate::frame::{Focus, Frame, NodeFrame};
use crate::lab::Lab;

/// The maximum number of nodes or links that an entry lists by name.
const MAX_LISTED: usize = 4;

/// The most seconds that a present rate covers.
const RATE_SECONDS: usize = 10;

/// What the runbook quotes of a run at one moment.
#[derive(Clone, Debug)]
pub struct Runbook {
    frame: Frame,
    measured: Measured,
    /// The sides of a partition, if the cut links make one.
    sides: Vec<Vec<NodeId>>,
    /// The figures of the members.
    nodes: Vec<NodeFigures>,
    /// The figures of the [`lagging_nodes`].
    pub lagging: Vec<NodeFigures>,
}

impl Runbook {
    /// Takes the figures of the present moment.
    pub fn of(lab: &Lab) -> Self {
        let members = lab.members();
        let mut nodes = present_node_figures(lab);
        nodes.retain(|figures| members.contains(&figures.node));
        let lagging = lagging_nodes(lab);
        let mut measured = lab.measured();
        // The average of the last minute would still show an outage that is over.
        let seconds = lab.recent_seconds();
        let change_ms = lab.phases().last().map_or(0.0, |phase| phase.from.as_ms());
        let since_change = seconds.iter().filter(|second| second.from_ms >= change_ms).count();
        let count = since_change.clamp(1, RATE_SECONDS);
        let rate = |of: fn(&Window) -> u64| {
            seconds.iter().rev().take(count).map(of).sum::<u64>() as f64 / count as f64
        };
        measured.debt.accrual_per_s = rate(|second| second.accrued);
        measured.debt.payoff_per_s = rate(|second| second.paid);
        Self { frame: lab.frame(&Focus::default()), measured, sides: lab.sides(), nodes, lagging }
    }

    /// Describes the cut links and the nodes that are down, paused or slow, if there are any.
    pub fn faults(&self) -> Option<String> {
        let cuts = (!self.frame.cuts.is_empty()).then(|| self.describe_cuts());
        let slow = slow_nodes(&self.frame);
        joined(cuts.into_iter().chain(stopped_nodes(&self.frame)).chain(slow))
    }

    /// Returns the live figures for a runbook entry as text, such as `C and D are down`.
    ///
    /// The text has no full stop, because it is shown in a table cell.
    pub fn figures(&self, entry: RunbookEntry) -> String {
        let Self { frame, measured, .. } = self;
        match entry {
            RunbookEntry::LaggingReplicas => {
                self.describe_lagging().unwrap_or_else(|| text!("no replica lags").to_owned())
            }
            RunbookEntry::Network => format!("{}, {}", network(frame), self.describe_cuts()),
            RunbookEntry::AntiEntropyBacklog => {
                format!("{}; {}", anti_entropy_backlog(frame, measured), self.describe_repairs())
            }
            RunbookEntry::Load => load(frame),
            RunbookEntry::NodesDown => {
                stopped_nodes(frame).unwrap_or_else(|| text!("no node is down").to_owned())
            }
            RunbookEntry::WriteLoad => write_load(frame, measured),
            RunbookEntry::HintQueues => self
                .describe_lagging()
                .into_iter()
                .chain([hint_queues(frame, measured)])
                .collect::<Vec<_>>()
                .join("; "),
            RunbookEntry::MerkleDifferences => merkle_differences(frame, measured),
            RunbookEntry::RepairThrottle => repair_throttle(frame, measured),
            RunbookEntry::Partitions => self.describe_cuts(),
            RunbookEntry::StuckReplica => {
                let findings = [
                    stopped_nodes(frame),
                    slow_nodes(frame),
                    cut_off_nodes(frame),
                    self.describe_lagging(),
                    self.describe_coordinators(),
                ];
                joined(findings.into_iter().flatten())
                    .unwrap_or_else(|| text!("every node works normally").to_owned())
            }
            RunbookEntry::LostDisks => {
                let lost_write_count = measured.convergence_ms.lost;
                count!(
                    lost_write_count,
                    "# acknowledged write is lost, W = {w}",
                    "# acknowledged writes are lost, W = {w}",
                    w = frame.quorum.w()
                )
            }
            RunbookEntry::Clocks => clocks(frame),
        }
    }

    fn describe_cuts(&self) -> String {
        if self.sides.len() < 2 {
            return cut_links(&self.frame);
        }
        let sides: Vec<String> =
            self.sides.iter().map(|side| first_few(side, MAX_LISTED)).collect();
        text!("the network is partitioned: {sides}", sides = sides.join(" | "))
    }

    fn describe_lagging(&self) -> Option<String> {
        first_findings(self.lagging.iter().map(NodeFigures::describe_lag).collect())
    }

    /// Names the nodes through which requests have failed lately.
    fn describe_coordinators(&self) -> Option<String> {
        let mut failing = self.nodes.clone();
        failing.retain(|figures| figures.failed > 0);
        sort_by_key(&mut failing, |figures| Reverse(figures.failed));
        let describe = |NodeFigures { node, failed, requests, .. }| {
            text!("{failed} of the last {requests} requests through {node} failed")
        };
        first_findings(failing.into_iter().map(describe).collect())
    }

    fn describe_repairs(&self) -> String {
        let sum = |of: fn(RepairCounts) -> u64| {
            self.nodes.iter().map(|figures| of(figures.totals.repaired)).sum::<u64>()
        };
        text!(
            "repaired so far: {hints} by hints, {reads} by reads, {trees} by anti-entropy, {streams} by streaming",
            hints = sum(|counts| counts.hints),
            reads = sum(|counts| counts.reads),
            trees = sum(|counts| counts.anti_entropy),
            streams = sum(|counts| counts.streaming)
        )
    }
}

/// Joins the findings about the first few nodes, and counts the others.
fn first_findings(mut findings: Vec<String>) -> Option<String> {
    let more = findings.len().saturating_sub(MAX_LISTED);
    findings.truncate(MAX_LISTED);
    findings.extend((more > 0).then(|| text!("+{more} more")));
    joined(findings)
}

fn joined(findings: impl IntoIterator<Item = String>) -> Option<String> {
    findings.into_iter().reduce(|earlier, finding| format!("{earlier}; {finding}"))
}

/// Describes how far apart the nodes' wall clocks are.
fn clocks(frame: &Frame) -> String {
    let skews =
        || frame.nodes.iter().filter(|node| !node.status.is_gone()).map(|node| node.skew_us);
    match skews()
        .max()
        .zip(skews().min())
        .map_or(0, |(max_skew, min_skew)| max_skew.abs_diff(min_skew))
    {
        0 => text!("all clocks agree").to_owned(),
        spread_us => text!(
            "clocks differ by up to {time}",
            time = measured_duration(Duration::from_us(spread_us))
        ),
    }
}

fn network(frame: &Frame) -> String {
    let delay = match frame.latency.mean_ms() {
        Some(mean_ms) => {
            text!("delays of {mean} on average", mean = measured_duration(duration(mean_ms)))
        }
        None => text!("delays whose tail is so long that they have no mean").to_owned(),
    };
    let loss_text = text!("{share} of messages lost at random", share = percent(frame.loss));
    // A clogged link holds its messages back until it is unclogged.
    let clog_count = frame.clogs.len() as u64;
    let clogged = (clog_count > 0).then(|| count!(clog_count, "# link clogged", "# links clogged"));
    let parts = [delay, loss_text];
    parts.into_iter().chain(clogged).collect::<Vec<_>>().join(", ")
}

fn anti_entropy_backlog(frame: &Frame, measured: &Measured) -> String {
    let stale_pairs = measured.debt.pairs;
    let anti_entropy = frame.settings.anti_entropy;
    if !anti_entropy.on {
        return count!(
            stale_pairs,
            "# stale replica, and anti-entropy is off",
            "# stale replicas, and anti-entropy is off"
        );
    }
    let counters = &frame.mechanisms.anti_entropy;
    count!(
        stale_pairs,
        "# stale replica; an exchange every {period}, {completed} of {begun} completed",
        "# stale replicas; an exchange every {period}, {completed} of {begun} completed",
        period = configured_duration(anti_entropy.period),
        completed = counters.completed,
        begun = counters.begun
    )
}

/// Describes the request rate, and the messages that are queued at the nodes.
fn load(frame: &Frame) -> String {
    let rate_text = if frame.workload.on {
        text!("{rate} operations a second", rate = rounded(frame.workload.rate, 1))
    } else {
        text!("no requests except yours").to_owned()
    };
    let queued_count: u64 = frame.nodes.iter().map(|node| u64::from(node.queued_messages)).sum();
    let queued_text =
        count!(queued_count, "# message is queued at nodes", "# messages are queued at nodes");
    let busiest_node = frame.nodes.iter().max_by_key(|node| node.queued_messages);
    match busiest_node.filter(|node| node.queued_messages > 0) {
        Some(node) => {
            let longest_queue_text =
                text!("{most} of them at {node}", most = node.queued_messages, node = node.id);
            format!("{rate_text}; {queued_text}, {longest_queue_text}")
        }
        None => format!("{rate_text}; {queued_text}"),
    }
}

fn stopped_nodes(frame: &Frame) -> Option<String> {
    let is_down = |node: &&NodeFrame| !node.up && !node.status.is_gone();
    let is_paused = |node: &&NodeFrame| node.up && node.paused;
    let down = count_and_name(frame.nodes.iter().filter(is_down))
        .map(|(node_count, nodes)| count!(node_count, "{nodes} is down", "{nodes} are down"));
    let paused = count_and_name(frame.nodes.iter().filter(is_paused))
        .map(|(node_count, nodes)| count!(node_count, "{nodes} is paused", "{nodes} are paused"));
    joined(down.into_iter().chain(paused))
}

fn write_load(frame: &Frame, measured: &Measured) -> String {
    let rate = if frame.workload.on {
        frame.workload.rate * (1.0 - frame.workload.read_share)
    } else {
        0.0
    };
    let n = frame.quorum.n();
    let w = frame.quorum.w();
    let rate_text =
        text!("{rate} writes a second to {n} replicas each, W = {w}", rate = rounded(rate, 1));
    let failed_count = measured.quorums.failed_writes;
    let failed_text =
        count!(failed_count, "# write missed its quorum", "# writes missed their quorum");
    format!("{rate_text}; {failed_text}")
}

fn hint_queues(frame: &Frame, measured: &Measured) -> String {
    let queue = &measured.hint_queue;
    let size = bytes(queue.bytes);
    let mut summary = count!(queue.held, "# hint held ({size})", "# hints held ({size})");
    if let Some(age_ms) = queue.oldest_ms {
        summary = text!(
            "{words}, the oldest for {age}",
            age = measured_duration(duration(age_ms)),
            words = summary
        );
    }
    if frame.settings.hints.on {
        summary
    } else {
        format!("{summary}; {}", text!("hinted handoff is off"))
    }
}

fn merkle_differences(frame: &Frame, measured: &Measured) -> String {
    let found = measured.repairs.merkle_found;
    let fixed = measured.repairs.merkle_fixed;
    let summary = count!(
        found,
        "# key found to differ, {fixed} fixed",
        "# keys found to differ, {fixed} fixed"
    );
    if frame.settings.anti_entropy.on {
        summary
    } else {
        format!("{summary}; {}", text!("anti-entropy is off"))
    }
}

/// Describes the rate limits of anti-entropy and hinted handoff, and whether repairs keep up.
fn repair_throttle(frame: &Frame, measured: &Measured) -> String {
    let anti_entropy = frame.settings.anti_entropy;
    let hints = &frame.settings.hints;
    let anti_entropy_text = if anti_entropy.on {
        text!(
            "anti-entropy is limited to {rate} keys a second",
            rate = anti_entropy.keys_per_second
        )
    } else {
        text!("anti-entropy is off").to_owned()
    };
    let handoff_text = if hints.on {
        text!("handoff is limited to {rate} keys a second", rate = hints.keys_per_second)
    } else {
        text!("handoff is off").to_owned()
    };
    let postponed_key_count = frame.mechanisms.anti_entropy.throttled;
    let throttled_text =
        count!(postponed_key_count, "# key was postponed", "# keys were postponed");
    // A stale replica also catches up when a later write reaches it, which is no repair.
    let stale_pair_rates_text = text!(
        "each second, {accrual} stale replicas are added and {payoff} catch up",
        accrual = fixed(measured.debt.accrual_per_s, 1),
        payoff = fixed(measured.debt.payoff_per_s, 1)
    );
    format!("{anti_entropy_text}, {handoff_text}, {throttled_text}; {stale_pair_rates_text}")
}

fn cut_links(frame: &Frame) -> String {
    let cuts = &frame.cuts;
    if cuts.is_empty() {
        return text!("no link is cut").to_owned();
    }
    let links = cuts.iter().take(MAX_LISTED).map(|(from, to)| format!("{from} → {to}"));
    let more = (cuts.len() > MAX_LISTED).then(|| "…".to_owned());
    let links = links.chain(more).collect::<Vec<_>>().join(", ");
    count!(cuts.len() as u64, "# link is cut ({links})", "# links are cut ({links})")
}

fn slow_nodes(frame: &Frame) -> Option<String> {
    let slow = frame.nodes.iter().filter(|node| !node.status.is_gone() && node.is_slow());
    let (node_count, nodes) = count_and_name(slow)?;
    Some(count!(node_count, "{nodes} is slow", "{nodes} are slow"))
}

fn cut_off_nodes(frame: &Frame) -> Option<String> {
    let cut_off =
        frame.nodes.iter().filter(|node| !node.status.is_gone() && is_cut_off(frame, node));
    let (node_count, nodes) = count_and_name(cut_off)?;
    Some(count!(node_count, "{nodes} is cut off", "{nodes} are cut off"))
}

/// Whether more than half of a node's links are cut. Each direction counts as one link, so a node has two links for
/// every other node.
fn is_cut_off(frame: &Frame, node: &NodeFrame) -> bool {
    let other_node_count = frame.nodes.iter().filter(|other| !other.status.is_gone()).count() - 1;
    let cut_link_count =
        frame.cuts.iter().filter(|(from, to)| [from, to].contains(&&node.id)).count();
    cut_link_count > other_node_count
}

/// Returns the number of nodes and a text that names them, such as `(2, "C and D")`. For more than [`MAX_LISTED`]
/// nodes, the text gives only their number, such as `7 nodes`. Returns `None` if there are no nodes.
fn count_and_name<'a>(nodes: impl Iterator<Item = &'a NodeFrame>) -> Option<(u64, String)> {
    let nodes: Vec<NodeId> = nodes.map(|node| node.id).collect();
    let node_count = nodes.len() as u64;
    match nodes.len() {
        0 => None,
        1..=MAX_LISTED => Some((node_count, list(&nodes))),
        _ => Some((node_count, count!(node_count, "# node", "# nodes"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::BuiltIn;
    use crate::scenario::Command;
    use crate::scenario::DirectedLink;

    fn lab() -> Lab {
        let built_in = BuiltIn::find("healthy").expect("a built-in scenario");
        Lab::open(built_in.scenario().expect("a scenario")).expect("a run")
    }

    fn line(lab: &Lab, entry: RunbookEntry, measured: &Measured) -> String {
        Runbook { measured: measured.clone(), ..Runbook::of(lab) }.figures(entry)
    }

    #[test]
    fn a_healthy_cluster_shows_no_fault() {
        let lab = lab();
        let measured = Measured::default();
        assert_eq!(line(&lab, RunbookEntry::NodesDown, &measured), "no node is down");
        assert_eq!(line(&lab, RunbookEntry::Partitions, &measured), "no link is cut");
        assert_eq!(line(&lab, RunbookEntry::Clocks, &measured), "all clocks agree");
        assert_eq!(line(&lab, RunbookEntry::StuckReplica, &measured), "every node works normally");
        assert_eq!(line(&lab, RunbookEntry::LaggingReplicas, &measured), "no replica lags");
        assert_eq!(Runbook::of(&lab).faults(), None);
    }

    #[test]
    fn cut_links_that_make_no_partition_are_listed() {
        let mut lab = lab();
        let links = [1, 2].map(|to| DirectedLink { from: NodeId(0), to: NodeId(to) });
        lab.command(Command::Cut(links.to_vec())).expect("a cut");
        assert_eq!(
            line(&lab, RunbookEntry::Partitions, &Measured::default()),
            "2 links are cut (A → B, A → C)"
        );
    }

    #[test]
    fn nodes_and_links_at_fault_are_named() {
        let mut lab = lab();
        let measured = Measured::default();
        let nodes = |numbers: &[u16]| numbers.iter().copied().map(NodeId).collect::<Vec<_>>();
        lab.command(Command::Partition(nodes(&[0]))).expect("a cut");
        let partition = "the network is partitioned: B, C, D, E | A";
        assert_eq!(line(&lab, RunbookEntry::Partitions, &measured), partition);
        assert_eq!(line(&lab, RunbookEntry::StuckReplica, &measured), "A is cut off");
        for node in [2, 3] {
            lab.command(Command::Crash(NodeId(node))).expect("a crash");
        }
        assert_eq!(line(&lab, RunbookEntry::NodesDown, &measured), "C and D are down");
        assert_eq!(Runbook::of(&lab).faults(), Some(format!("{partition}; C and D are down")));
    }

    #[test]
    fn figures_show_the_measured_values() {
        let lab = lab();
        let mut measured = Measured::default();
        measured.debt.pairs = 1;
        measured.debt.accrual_per_s = 2.5;
        measured.hint_queue.held = 12;
        measured.hint_queue.bytes = 4_100;
        measured.hint_queue.oldest_ms = Some(61_000.0);
        measured.quorums.failed_writes = 2;
        let hints = "12 hints held (4.1 KB), the oldest for 61.00 s; hinted handoff is off";
        assert_eq!(line(&lab, RunbookEntry::HintQueues, &measured), hints);
        let backlog = line(&lab, RunbookEntry::AntiEntropyBacklog, &measured);
        assert!(backlog.starts_with("1 stale replica, and anti-entropy is off"), "{backlog}");
        let throttle = line(&lab, RunbookEntry::RepairThrottle, &measured);
        assert!(throttle.contains("each second, 2.5 stale replicas are added"), "{throttle}");
        let writes = line(&lab, RunbookEntry::WriteLoad, &measured);
        assert!(writes.ends_with("W = 2; 2 writes missed their quorum"), "{writes}");
    }
}
