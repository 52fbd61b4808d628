//! The table "Nodes": how each node is doing.

use std::cmp::Reverse;
use std::ops::Range;

use ringside_lab::axis::{Unit, format_value};
use ringside_lab::format::rough_share_of;
use ringside_lab::frame::{Frame, NodeFrame, NodeGroup};
use ringside_lab::views::staleness::{
    NodeFigures, RECENT_SECONDS, SECOND_US, node_figures, present_node_figures,
};
use ringside_lab::{EntryKind, Intervention, Lab, NodeId, Status};
use ringside_language::{count, text};
use ringside_sorted::sort_by_key;

use super::Finding;
use super::live::share;
use super::node_caption::{NodeFinding, describe_failover, node_finding};
use crate::format;
use crate::views::staleness::strips::SPAN;

/// The most rows. In a larger cluster, the last row stands for the nodes that are doing best.
const MAX_ROWS: usize = 9;

/// The number of points in the history of a cell.
const HISTORY_POINTS: u64 = 30;

/// The number of seconds in each of these points.
const POINT_SECONDS: u64 = 2;

/// A shorter queue than this is just the messages of a few requests.
pub(super) const LONG_QUEUE: u32 = 10;

/// A column of the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeColumn {
    /// The reads and writes that it serves as a replica in a second.
    Load,
    /// The requests that it coordinates in a second.
    Coordinated,
    /// The share of its requests that fail.
    Failed,
    /// The p99 of its answers.
    Latency,
    /// Its stale copies.
    Stale,
    /// The hints that wait for it.
    Hints,
    /// The keys on its disk.
    Keys,
    /// The share of stale reads among those that the node coordinates.
    StaleReads,
}

/// The rows of the table, zone by zone.
#[derive(Debug, PartialEq)]
pub struct NodeTable {
    /// The rows.
    pub rows: Vec<NodeRow>,
    /// The columns that are shown, from the left.
    pub columns: Vec<NodeColumn>,
    /// The column that the caption is about.
    pub column: NodeColumn,
}

/// The figures of one node, or the highest figures of the nodes that have no row.
#[derive(Debug, PartialEq)]
pub struct NodeRow {
    /// The node, if the row has only one.
    pub node: Option<NodeId>,
    /// The heading.
    pub name: String,
    /// The zone or the data centre.
    pub zone: Option<NodeGroup>,
    /// The index of its side of a partition.
    pub side: Option<usize>,
    /// The state in a few words.
    pub status: String,
    /// Whether the row has one node, which is stopped.
    pub is_down: bool,
    /// One cell for each of [`NodeColumn::ALL`].
    pub cells: [NodeCell; 8],
}

/// One figure with its last minute.
#[derive(Debug, PartialEq)]
pub struct NodeCell {
    /// The present figure.
    pub figure: String,
    /// A remark beside it.
    pub note: Option<String>,
    /// Whether the caption is about it.
    pub is_marked: bool,
    /// Its past values, oldest first, in percent of the column's scale.
    pub history: Vec<u8>,
    /// Its value before the last change, on the same scale.
    pub former: Option<u8>,
}

impl NodeColumn {
    /// An operator cannot see which reads are stale.
    fn shown(is_incident: bool) -> Vec<Self> {
        let mut columns = Self::ALL.to_vec();
        columns[Self::Latency as usize..].rotate_right(1);
        columns.retain(|column| !is_incident || *column != Self::StaleReads);
        columns
    }

    /// The columns, from the left.
    pub const ALL: [Self; 8] = [
        Self::Load,
        Self::Coordinated,
        Self::Failed,
        Self::Latency,
        Self::Stale,
        Self::Hints,
        Self::Keys,
        Self::StaleReads,
    ];

    /// Returns the heading, and the words below it.
    pub fn heading(self) -> [&'static str; 2] {
        match self {
            Self::Load => [text!("Load" in "column"), text!("as replica, /s")],
            Self::Coordinated => [text!("Coordinated"), text!("requests/s")],
            Self::Failed => [text!("Failed requests" in "column"), text!("as coordinator")],
            Self::StaleReads => [text!("Stale reads"), text!("as coordinator")],
            Self::Latency => [text!("Latency"), "p99"],
            Self::Stale => [text!("Stale replicas"), text!("to repair")],
            Self::Hints => [text!("Hints for it"), text!("on other nodes")],
            Self::Keys => [text!("Keys"), text!("on its disk")],
        }
    }

    pub(super) fn value(self, figures: &NodeFigures) -> Option<f64> {
        match self {
            Self::Load => Some(figures.served_per_s.round()),
            Self::Coordinated => Some(figures.requests_per_s.round()),
            Self::Failed => share(figures.failed, figures.requests),
            Self::StaleReads => share(figures.stale_reads, figures.reads),
            Self::Latency => figures.p99_ms,
            Self::Stale => Some(figures.stale_copies as f64),
            Self::Hints => Some(figures.gauges.hints_waiting.into()),
            Self::Keys => Some(figures.gauges.keys.into()),
        }
    }

    pub(super) fn figure(self, figures: &NodeFigures) -> String {
        match (self, self.value(figures)) {
            (_, None) => "–".to_owned(),
            (Self::Failed, _) if figures.failed > 0 => {
                rough_share_of(figures.failed, figures.requests)
            }
            (Self::StaleReads, _) if figures.stale_reads > 0 => {
                rough_share_of(figures.stale_reads, figures.reads)
            }
            (Self::Failed | Self::StaleReads, Some(none)) => format::percent(none),
            (Self::Latency, Some(ms)) => format_value(Unit::Ms, ms),
            (_, Some(count)) => format::thousands(count as u64),
        }
    }

    /// Returns the smallest top of the column's scale, which keeps a healthy node's history low.
    const fn least_top(self) -> f64 {
        match self {
            Self::Failed | Self::StaleReads => 0.25,
            Self::Latency => 200.0,
            Self::Load | Self::Coordinated | Self::Stale | Self::Hints | Self::Keys => 50.0,
        }
    }
}

/// Builds the table and its caption. In an incident, only a node's panel tells of its queue and its suspicions.
pub(super) fn table(lab: &Lab, frame: &Frame, is_incident: bool) -> (NodeTable, Finding) {
    let present = present_node_figures(lab);
    let mut members: Vec<NodeFigures> =
        lab.members().iter().map(|node| present[node.index()]).collect();
    // A stopped node answers nothing, however quick it was a few seconds ago.
    for figures in members.iter_mut().filter(|figures| !frame.nodes[figures.node.index()].up) {
        figures.p99_ms = None;
        figures.requests = 0;
        figures.requests_per_s = 0.0;
        figures.served_per_s = 0.0;
        figures.failed = 0;
        figures.reads = 0;
    }
    let NodeFinding { mut finding, column, nodes: marked } = node_finding(lab, frame, &members);
    // In an incident, the time of the last change would give the fault away.
    let earlier = seconds_before_last_change(lab).filter(|_| !is_incident);
    let former = earlier.map_or_default(|seconds| node_figures(lab, seconds));
    if let Some(sentence) = describe_failover(frame, &members, &former) {
        finding.caption.detail = sentence;
    }
    let history = history(lab);
    let tops = NodeColumn::ALL.map(|column| {
        history
            .iter()
            .flatten()
            .filter_map(|figures| column.value(figures))
            .fold(column.least_top(), f64::max)
    });
    let cells = |group: &[NodeFigures]| {
        NodeColumn::ALL.map(|own| NodeCell {
            is_marked: own == column && group.iter().any(|figures| marked.contains(&figures.node)),
            ..cell(own, group, &history, &former, tops[own as usize])
        })
    };
    sort_by_key(&mut members, |figures| {
        (
            !marked.contains(&figures.node),
            frame.nodes[figures.node.index()].up,
            Reverse(figures.failed),
        )
    });
    let rest = if members.len() > MAX_ROWS { members.split_off(MAX_ROWS - 1) } else { Vec::new() };
    let sides = if is_incident { Vec::new() } else { lab.sides() };
    let side = |node| sides.iter().position(|side| side.contains(&node));
    sort_by_key(&mut members, |figures| {
        (zone(frame, &frame.nodes[figures.node.index()]), side(figures.node), figures.node)
    });
    let row = |figures: &NodeFigures| NodeRow {
        node: Some(figures.node),
        name: figures.node.to_string(),
        zone: zone(frame, &frame.nodes[figures.node.index()]),
        side: side(figures.node),
        status: status(lab, frame, figures, is_incident),
        is_down: !frame.nodes[figures.node.index()].up,
        cells: cells(&[*figures]),
    };
    let mut rows: Vec<NodeRow> = members.iter().map(row).collect();
    rows.extend((!rest.is_empty()).then(|| NodeRow {
        node: None,
        name: text!("+{more} more", more = rest.len()),
        zone: None,
        side: None,
        status: text!("at most").to_owned(),
        is_down: false,
        cells: cells(&rest),
    }));
    (NodeTable { rows, columns: NodeColumn::shown(is_incident), column }, finding)
}

/// Returns the figures of all nodes at each point of the last minute.
fn history(lab: &Lab) -> Vec<Vec<NodeFigures>> {
    let end = lab.now().as_us() / SECOND_US / POINT_SECONDS;
    let points = end.saturating_sub(HISTORY_POINTS)..end;
    points
        .map(|point| node_figures(lab, point * POINT_SECONDS..(point + 1) * POINT_SECONDS))
        .collect()
}

/// Returns the figures of all nodes in the last seconds before the last change, if there was traffic. It returns none once
/// Returns the last whole seconds of traffic before the last change, as long as their figures are known.
pub(crate) fn seconds_before_last_change(lab: &Lab) -> Option<Range<u64>> {
    let oldest = (lab.now().as_us() / SECOND_US).saturating_sub(HISTORY_POINTS * POINT_SECONDS);
    // A shorter phase is only a step on the way, as between a change of R and one of W.
    let before = lab.phases().array_windows().rev().find_map(|[phase, next]| {
        let end = next.from.as_us() / SECOND_US;
        let start = phase.from.as_us().div_ceil(SECOND_US).max(end.saturating_sub(RECENT_SECONDS));
        (start + POINT_SECONDS <= end)
            .then_some((phase.has_traffic && phase.reads > 0).then_some(start.max(oldest)..end))
    });
    before
        .flatten()
        .filter(|seconds| seconds.start + POINT_SECONDS <= seconds.end && lab.workload().on)
}

fn cell(
    column: NodeColumn,
    group: &[NodeFigures],
    history: &[Vec<NodeFigures>],
    former: &[NodeFigures],
    top: f64,
) -> NodeCell {
    let worst = group.iter().fold(&group[0], |worst, other| {
        if column.value(other) > column.value(worst) { other } else { worst }
    });
    let height = |point: &Vec<NodeFigures>| {
        let values =
            group.iter().filter_map(|figures| column.value(point.get(figures.node.index())?));
        (100.0 * values.fold(0.0, f64::max) / top).ceil() as u8
    };
    let hints_expired = worst.totals.hints_expired;
    let is_rate = matches!(column, NodeColumn::Load | NodeColumn::Coordinated);
    let former = former.get(worst.node.index()).filter(|_| is_rate);
    NodeCell {
        figure: column.figure(worst),
        note: match former {
            Some(former) => Some(text!("was {load}", load = column.figure(former))),
            None => (column == NodeColumn::Hints && hints_expired > 0)
                .then(|| text!("{hints_expired} expired")),
        },
        former: former
            .and_then(|former| column.value(former))
            .map(|rate| (100.0 * rate / top).min(100.0) as u8),
        is_marked: false,
        history: history.iter().map(height).collect(),
    }
}

/// Returns the group under which a node is listed: its data centre, or else its zone.
fn zone(frame: &Frame, node: &NodeFrame) -> Option<NodeGroup> {
    node.groups.first().copied().filter(|_| frame.placement.is_some())
}

const fn is_running(node: &NodeFrame) -> bool {
    node.up && !node.paused
}

fn status(lab: &Lab, frame: &Frame, figures: &NodeFigures, is_incident: bool) -> String {
    let node = &frame.nodes[figures.node.index()];
    let keys = count!(figures.gauges.keys_to_fetch, "# key to fetch", "# keys to fetch");
    let restart = lab
        .interventions()
        .rev()
        .take_while(|entry| lab.now().since(entry.at) < SPAN)
        .find(|entry| matches!(entry.kind, EntryKind::Intervention(Intervention::Restart(id)) if id == node.id));
    match format::node_state(node) {
        Some(state) if !is_running(node) || node.status == Status::Leaving => state.to_owned(),
        Some(state) if node.status == Status::Joining => format!("{state}: {keys}"),
        _ if !is_incident && figures.gauges.queue >= LONG_QUEUE => {
            count!(figures.gauges.queue, "# message waiting", "# messages waiting")
        }
        _ if figures.gauges.keys_to_fetch > 0 => keys,
        Some(slow) if !is_incident => slow.to_owned(),
        _ if !is_incident && let Some(suspicions) = describe_suspicions(frame, node) => suspicions,
        _ if let Some(restart) = restart => {
            text!("up for {seconds} s", seconds = lab.now().since(restart.at).as_us() / SECOND_US)
        }
        _ => text!("up" in "a node").to_owned(),
    }
}

/// Says who suspects a node, or whom it suspects if those are more.
fn describe_suspicions(frame: &Frame, node: &NodeFrame) -> Option<String> {
    let accusers =
        frame.nodes.iter().filter(|other| is_running(other) && other.suspects.contains(&node.id));
    let accusers: Vec<NodeId> = accusers.map(|other| other.id).collect();
    let number = accusers.len().max(node.suspects.len());
    Some(match (accusers.len() == number, number) {
        (_, 0) => return None,
        (true, 3..) => text!("suspected by {number} nodes"),
        (true, _) => text!("suspected by {nodes}", nodes = format::joined(&accusers)),
        (false, 3..) => text!("suspects {number} nodes"),
        (false, _) => text!("suspects {nodes}", nodes = format::joined(&node.suspects)),
    })
}
