//! The bars beside the ring: each node's share of the ring, or its work under traffic.

use std::cmp::Reverse;

use ringside_lab::faults::Impact;
use ringside_lab::scenario::Tokens;
use ringside_lab::views::ring::RingToken;
use ringside_lab::views::ring::ranges::{Handover, shares_with_one_token};
use ringside_lab::views::staleness::ClusterLoad;
use ringside_lab::{Lab, NodeId};
use ringside_language::{count, text};
use ringside_sorted::{SortedMap, sort_by_key};

use super::Range;
use crate::format;
use crate::state::tokens::TokenChoice;
use crate::views::staleness::seconds_before_last_change;

/// With more nodes than this, shares have a decimal.
const MAX_NODES_FOR_WHOLE_PERCENT: usize = 20;
/// A key is hot if it causes more than this share of the load.
const HOT_SHARE: f64 = 0.1;

/// The bars of all nodes, by number.
#[derive(Clone, Debug, PartialEq)]
pub struct Bars {
    pub kind: BarsKind,
    pub rows: Vec<Bar>,
}

/// What the bars measure.
#[derive(Clone, Debug, PartialEq)]
pub enum BarsKind {
    /// The shares of the ring.
    Shares,
    /// The shares after a join or a leave, with the share that changes its owner.
    Handover { moved: String },
    /// The load of each node, or the messages that reach it if it can handle only `limit` in a second.
    Work { limit: Option<f64>, hot_key: Option<HotKey> },
}

/// The bar of one node.
#[derive(Clone, Debug, PartialEq)]
pub struct Bar {
    pub node: NodeId,
    /// A share of the ring, or a rate per second.
    pub length: f64,
    /// That length in words.
    pub figure: String,
    /// The share before the join or the leave, or else with one random token each; or the rate before a crash.
    pub former: Option<f64>,
    /// The part of the length that is due to the hot key.
    pub hot_part: f64,
    /// The former figure, or the queue.
    pub note: Option<String>,
}

/// A key that gets over a tenth of the requests.
#[derive(Clone, Debug, PartialEq)]
pub struct HotKey {
    pub name: String,
    /// Its position on the ring.
    pub turn: f64,
    /// The position at which its walk finds the last replica. It is above `turn`, so it may be above 1.
    pub walk_end: f64,
    /// Its replicas, in the order of the walk.
    pub replicas: Vec<NodeId>,
    /// Its share of the load.
    pub share: f64,
}

impl Bars {
    pub(super) fn of_shares(lab: &Lab, ranges: &[Range]) -> Self {
        let shares = shares_of(ranges);
        let has_virtual_nodes = matches!(lab.scenario().cluster.tokens, Tokens::Random(2..))
            && TokenChoice::of(lab.scenario()).is_some();
        let former = if has_virtual_nodes { shares_with_one_token(lab) } else { Vec::new() };
        let total = units_in_ring(shares.len());
        let former_units = apportion(&former, total, total);
        let mut rows = share_rows(&shares, total);
        for (row, ((_, share), units)) in rows.iter_mut().zip(former.iter().zip(former_units)) {
            row.set_former(*share, percent(units, total));
        }
        Self { kind: BarsKind::Shares, rows }
    }

    /// `ranges` are those after the change.
    pub(super) fn of_handover(ranges: &[Range], handover: &Handover) -> Self {
        let mut shares = shares_of(ranges);
        for gone in &handover.left {
            shares.insert(shares.partition_point(|(node, _)| node < gone), (*gone, 0.0));
        }
        let total = units_in_ring(shares.len());
        let units = apportion(&shares, total, total);
        let index_of = |node: NodeId| shares.partition_point(|(other, _)| *other < node);
        let mut changed: SortedMap<NodeId, f64> = SortedMap::new();
        for transfer in &handover.transfers {
            let length = transfer.end - transfer.start;
            for (node, gain) in [(transfer.from, -length), (transfer.to, length)] {
                *changed.entry(node).or_insert(shares[index_of(node)].1) -= gain;
            }
        }
        let changed: Vec<(NodeId, f64)> =
            changed.iter().map(|(node, share)| (*node, share.max(0.0))).collect();
        // The nodes that have changed had as much together as they have now.
        let together = changed.iter().map(|(node, _)| units[index_of(*node)]).sum();
        let mut rows = share_rows(&shares, total);
        let mut moved = (handover.share() * f64::from(total)).round() as u32;
        for ((node, share), former_units) in
            changed.iter().zip(apportion(&changed, total, together))
        {
            let index = index_of(*node);
            rows[index].set_former(*share, percent(former_units, total));
            let takes_part_in_all = || {
                handover
                    .transfers
                    .iter()
                    .all(|transfer| [transfer.from, transfer.to].contains(node))
            };
            if Some(*node) == handover.only_node() && takes_part_in_all() {
                moved = units[index].abs_diff(former_units);
            }
        }
        Self { kind: BarsKind::Handover { moved: percent(moved, total) }, rows }
    }

    pub(super) fn of_load(lab: &Lab, load: &ClusterLoad) -> Self {
        let service = lab.service();
        let limit = service
            .time
            .as_ref()
            .and_then(|time| Some(1e3 / time.mean_ms()?))
            .filter(|limit| limit.is_finite());
        let hot_key = HotKey::of(lab, load);
        let rate_of = |load: &ClusterLoad, node: NodeId| {
            let work = load.nodes[node.index()];
            if limit.is_some() { work.arrived } else { work.served }
        };
        let has_crash = !lab.faults().nodes_with(Impact::Stops).is_empty();
        let earlier = seconds_before_last_change(lab)
            .filter(|_| has_crash)
            .map(|seconds| ClusterLoad::of(lab, seconds));
        let figure = |rate: f64| format::thousands(rate.round() as u64);
        let row = |node: NodeId| {
            let rate = rate_of(load, node);
            let former = earlier.as_ref().map(|earlier| rate_of(earlier, node).all);
            let waiting = lab.cluster().node(node).map_or(0, |view| view.waiting);
            let is_overloaded = limit.is_some_and(|limit| rate.all > limit);
            let is_hot = hot_key.as_ref().is_some_and(|key| key.replicas.contains(&node));
            Bar {
                node,
                length: rate.all,
                figure: figure(rate.all),
                former,
                hot_part: if is_hot { rate.of_hot_key } else { 0.0 },
                note: is_overloaded
                    .then(|| count!(waiting, "# waits", "# wait"))
                    .or_else(|| Some(text!("was {load}", load = figure(former?)))),
            }
        };
        let rows = lab.members().into_iter().map(row).collect();
        Self { kind: BarsKind::Work { limit, hot_key }, rows }
    }

    /// Returns the shortest and the longest bar of the nodes that are not `left_out`.
    pub(super) fn extremes(&self, left_out: &[NodeId]) -> Option<[&Bar; 2]> {
        let by_length = |one: &&Bar, other: &&Bar| one.length.total_cmp(&other.length);
        let rows = self.rows.iter().filter(|bar| !left_out.contains(&bar.node));
        Some([rows.clone().min_by(by_length)?, rows.max_by(by_length)?])
    }
}

impl Bar {
    fn set_former(&mut self, share: f64, figure: String) {
        self.former = Some(share);
        self.note =
            Some(figure).filter(|figure| *figure != self.figure).map(|load| text!("was {load}"));
    }
}

impl HotKey {
    fn of(lab: &Lab, load: &ClusterLoad) -> Option<Self> {
        let key = lab.cluster().hot_key()?;
        let served = load.nodes.iter().map(|node| node.served);
        let share = served.clone().map(|rate| rate.of_hot_key).sum::<f64>()
            / served.map(|rate| rate.all).sum::<f64>();
        let replicas = lab.cluster().preference_list(key).to_vec();
        let tokens = lab.tokens();
        let (before, after) =
            tokens.split_at(tokens.partition_point(|token| token.position < key.position()));
        let last = after.iter().chain(before).find(|token| Some(&token.node) == replicas.last())?;
        let turn = key.position() as f64 / u64::MAX as f64;
        let walk_end = turn + (RingToken::from(last).turn - turn).rem_euclid(1.0);
        (share > HOT_SHARE).then(|| Self {
            name: key.name().to_owned(),
            turn,
            walk_end,
            replicas,
            share,
        })
    }
}

/// Returns each owner's share of the ring, by number.
fn shares_of(ranges: &[Range]) -> Vec<(NodeId, f64)> {
    let mut shares: SortedMap<NodeId, f64> = SortedMap::new();
    for range in ranges {
        *shares.entry(range.owner).or_default() += range.length();
    }
    shares.iter().map(|(node, share)| (*node, *share)).collect()
}

fn share_rows(shares: &[(NodeId, f64)], total: u32) -> Vec<Bar> {
    let row = |((node, share), units): (&(NodeId, f64), u32)| Bar {
        node: *node,
        length: *share,
        figure: percent(units, total),
        former: None,
        hot_part: 0.0,
        note: None,
    };
    shares.iter().zip(apportion(shares, total, total)).map(row).collect()
}

/// Returns the number of the smallest steps of a figure that make up the ring.
const fn units_in_ring(node_count: usize) -> u32 {
    if node_count > MAX_NODES_FOR_WHOLE_PERCENT { 1_000 } else { 100 }
}

fn percent(units: u32, units_in_ring: u32) -> String {
    format::percent(f64::from(units) / f64::from(units_in_ring))
}

/// Rounds shares to whole units so that they add up to `sum`, by the method of the largest remainders.
fn apportion(shares: &[(NodeId, f64)], units_in_ring: u32, sum: u32) -> Vec<u32> {
    let exact: Vec<f64> =
        shares.iter().map(|(_, share)| share * f64::from(units_in_ring) + 1e-6).collect();
    let mut units: Vec<u32> = exact.iter().map(|exact| *exact as u32).collect();
    let mut order: Vec<usize> = (0..units.len()).collect();
    sort_by_key(&mut order, |index| Reverse((exact[*index].fract() * 1e9) as u32));
    let missing = sum.saturating_sub(units.iter().sum());
    for index in order.into_iter().take(missing as usize) {
        units[index] += 1;
    }
    units
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounded_shares_add_up() {
        let shares = [0.336, 0.337, 0.327].map(|share| (NodeId(0), share));
        assert_eq!(apportion(&shares, 100, 100), [33, 34, 33]);
        assert_eq!(apportion(&[(NodeId(0), 0.2); 5], 100, 100), [20; 5]);
    }
}
