//! The tiles: for each main view, one line of state and the few facts of its miniature.
//!
//! The first screen has them, so they use only what a run records anyway, and none of the views' own code.

use ringside_language::{count, text};
use ringside_sim::EntryKind;
use ringside_staleness::slo::READS_FOR_A_RATE;
use ringside_store::merkle::Tree;
use ringside_store::version::Siblings;
use ringside_store::{NodeId, Value};

use super::frame::{Frame, Vote};
use super::ring::RingFrame;
use crate::analysis::entries_of;
use crate::format::{client_text, rough_share_of, shortened, thousands};
use crate::lab::Lab;
use crate::observers::Phase;
use crate::views::merkle::SMALL_TREE_DEPTH;

/// The number of seconds in the miniature chart.
pub const CHART_SECONDS: usize = 30;
const MAX_LANES: usize = 5;
const MAX_READS: usize = 8;
const MAX_VALUE_CHARACTERS: usize = 7;

/// The state of one view at a glance.
#[derive(Clone, Debug, PartialEq)]
pub struct Tile {
    /// The state in a few words.
    pub line: String,
    /// Whether the line tells of a partition, a crash, a conflict, or a stale or failed request.
    pub is_warning: bool,
    /// What the small picture shows.
    pub miniature: Miniature,
}

/// The facts of a tile's picture. A value of `None` is a delete.
#[derive(Clone, Debug, PartialEq)]
pub enum Miniature {
    /// The members, clockwise.
    Ring(Vec<RingNode>),
    /// The nodes of the selected request, and the value that it writes.
    Messages(Vec<Lane>, Option<String>),
    /// The last ancestors, oldest first, and the newest versions.
    Versions(Vec<Option<String>>, Vec<Option<String>>),
    /// The leaves in which two replicas differ. The root is 1, and the children of `i` are `2i` and `2i + 1`.
    Tree(Vec<u32>),
    /// Whether each of the last reads was stale.
    Reads(Vec<bool>),
    /// The percentages of stale reads and of failed requests in each of the last seconds.
    Chart(Vec<[u8; 2]>),
}

/// A member in the miniature ring.
#[derive(Clone, Debug, PartialEq)]
pub struct RingNode {
    /// The index of its side of a partition.
    pub side: usize,
    /// Whether it is running.
    pub is_up: bool,
    /// Its versions of the selected key.
    pub values: Vec<Option<String>>,
}

/// The part that a node has in a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lane {
    /// The node coordinates.
    Coordinator,
    /// The node's vote may still come.
    Awaited,
    /// The node's vote has arrived.
    Answered,
    /// The request to the node or its vote was lost.
    Lost,
    /// The node sends no vote.
    Idle,
}

/// Returns the tile of the Ring view.
pub fn ring(frame: &Frame, ring: &RingFrame) -> Tile {
    let mut nodes = Vec::new();
    let mut down: Vec<NodeId> = Vec::new();
    // The large ring has the lowest-numbered node at its top too.
    let members = &ring.topology.members;
    let first = (0..members.len()).min_by_key(|index| members[*index].node).unwrap_or_default();
    for member in members[first..].iter().chain(&members[..first]) {
        let is_up = frame.nodes[member.node.index()].up;
        let holder = ring.holders.iter().filter(|holder| holder.node == member.node);
        let values =
            holder.flat_map(|holder| &holder.versions).map(|version| version.value.clone());
        nodes.push(RingNode { side: member.side, is_up, values: values.take(3).collect() });
        down.extend((!is_up).then_some(member.node));
    }
    let line = match down[..] {
        _ if !ring.topology.sides.is_empty() => text!("partitioned").to_owned(),
        [] if !frame.cuts.is_empty() => text!("links cut").to_owned(),
        [] => count!(nodes.len() as u64, "# node up", "# nodes up"),
        [node] => text!("{node} down"),
        _ => text!("{number} nodes down", number = down.len()),
    };
    Tile {
        line,
        is_warning: !down.is_empty() || !frame.cuts.is_empty(),
        miniature: Miniature::Ring(nodes),
    }
}

/// Returns the tile of the Messages view, which counts the messages of the selected request.
pub fn messages(lab: &Lab, frame: &Frame) -> Tile {
    let Some(operation) = &frame.operation else {
        let miniature = Miniature::Messages(Vec::new(), None);
        return Tile { line: text!("no request").to_owned(), is_warning: false, miniature };
    };
    let lanes = operation.replicas.iter().take(MAX_LANES).map(|replica| match replica.vote {
        _ if replica.is_coordinator => Lane::Coordinator,
        Vote::Waiting => Lane::Awaited,
        Vote::Lost { .. } => Lane::Lost,
        Vote::NoAnswerComing => Lane::Idle,
        Vote::Counted(_) | Vote::Late(_) | Vote::NotNeeded(_) => Lane::Answered,
    });
    let mut lanes: Vec<Lane> = lanes.collect();
    if operation.coordinator.is_some() && !lanes.contains(&Lane::Coordinator) {
        lanes.insert(0, Lane::Coordinator);
    }
    let entries = entries_of(lab, operation.request);
    let count = |is_meant: fn(&EntryKind) -> bool| {
        entries.iter().filter(|entry| is_meant(&entry.kind)).count()
    };
    let moving = lab.in_flight().filter(|flight| flight.request == operation.request).count();
    let line = match count(|kind| matches!(kind, EntryKind::Lost { .. })) {
        _ if moving > 0 => count!(moving as u64, "# on its way", "# on their way"),
        0 => text!(
            "{number} delivered",
            number = count(|kind| matches!(kind, EntryKind::Delivered { .. }))
        ),
        number => text!("{number} lost"),
    };
    let is_warning = operation.outcome.as_ref().is_some_and(|outcome| !outcome.ok);
    Tile { line, is_warning, miniature: Miniature::Messages(lanes, operation.value.clone()) }
}

/// Returns the tile of the Versions view, from the disks and hints of all members.
pub fn versions(lab: &Lab, frame: &Frame) -> Tile {
    let key = lab.key(frame.key.as_ref().map_or("", |key| &key.key));
    let mut newest = Siblings::new();
    for node in lab.cluster().nodes().filter(|node| !lab.cluster().is_gone(node.id)) {
        let hinted = node.disk.hints().of_key(&key).map(|(_, versions, _)| versions);
        for versions in hinted.chain(node.disk.get(&key)) {
            newest.merge(versions, frame.settings.order());
        }
    }
    let writes = lab
        .observers
        .operation_log
        .records()
        .iter()
        .rev()
        .filter(|record| record.key == key && !record.operation.is_update());
    let has_failed = writes.clone().any(|write| {
        write.dot.is_some_and(|dot| newest.contains(dot))
            && write.returned.is_some()
            && !write.has_succeeded()
    });
    let text_of = |value: &Option<Value>| value.as_ref().map(|value| value.as_str().to_owned());
    let mut ancestors = Vec::new();
    let mut later: Vec<_> = newest.iter().collect();
    for write in writes {
        if later.is_empty() || ancestors.len() == 2 {
            break;
        }
        if write.dot.is_some_and(|dot| {
            later.iter().all(|version| version.dot != dot && version.past.contains(dot))
        }) {
            ancestors.insert(0, text_of(&write.value));
            later = Vec::from_iter(write.acknowledged_version());
        }
    }
    let values: Vec<_> = newest.iter().take(3).map(|version| text_of(&version.value)).collect();
    let name = |value: &str| shortened(&client_text(value), MAX_VALUE_CHARACTERS);
    let line = match (&values[..], ancestors.last()) {
        ([], _) => text!("no version").to_owned(),
        ([_], _) if has_failed => text!("a failed write stays").to_owned(),
        ([None], _) => text!("deleted").to_owned(),
        ([Some(new)], Some(Some(old))) => {
            text!("{new} replaces {old}", new = name(new), old = name(old))
        }
        ([Some(value)], _) => text!("newest: {value}", value = name(value)),
        _ => text!("{number} conflicting versions", number = newest.len()),
    };
    Tile {
        line,
        is_warning: has_failed || values.len() > 1,
        miniature: Miniature::Versions(ancestors, values),
    }
}

/// Returns the tile of the Merkle trees view, which compares two disks over the range of the selected key.
pub fn merkle(lab: &Lab, frame: &Frame, pair: Option<[NodeId; 2]>) -> Tile {
    let mut leaves = Vec::new();
    let line = frame.key.as_ref().and_then(|key| {
        let [a, b] = key.pair_to_compare(pair)?;
        let range = lab.cluster().ring().arc_of(lab.key(&key.key).position())?;
        let [one, other] = [lab.cluster().node(a)?.disk, lab.cluster().node(b)?.disk];
        let digest = |versions: &Siblings| versions.digest(frame.settings.order());
        let unequal =
            one.keys_in(range).filter(|key| one.get(key).map(digest) != other.get(key).map(digest));
        let lacking = other.keys_in(range).filter(|key| one.get(key).is_none());
        let tree = Tree::new(range, SMALL_TREE_DEPTH);
        let mut differing = 0_u64;
        for leaf in unequal.chain(lacking).map(|key| tree.leaf_at(key.position())) {
            differing += 1;
            if !leaves.contains(&leaf) {
                leaves.push(leaf);
            }
        }
        Some(match differing {
            0 => text!("{a} and {b} agree"),
            _ => count!(differing, "{a} and {b} differ in # key", "{a} and {b} differ in # keys"),
        })
    });
    let line = line.unwrap_or_else(|| text!("nothing to compare").to_owned());
    Tile { line, is_warning: false, miniature: Miniature::Tree(leaves) }
}

/// Returns the tile of the Staleness view: the present phase of traffic, or else the reads since N, R or W changed.
pub fn staleness(lab: &Lab) -> Tile {
    if let Some(tile) = traffic(lab) {
        return tile;
    }
    let columns = lab.observers.timeline_columns.columns.iter().rev();
    let columns =
        columns.take_while(|column| column.quorum.is_none()).filter(|column| column.reads > 0);
    let reads: u64 = columns.clone().map(|column| column.reads).sum();
    let stale: u64 = columns.clone().map(|column| column.stale).sum();
    let mut bars: Vec<bool> = columns.take(MAX_READS).map(|column| column.stale > 0).collect();
    bars.reverse();
    let line = describe_reads(stale, reads);
    Tile { line, is_warning: bars.last() == Some(&true), miniature: Miniature::Reads(bars) }
}

fn describe_reads(stale: u64, reads: u64) -> String {
    match reads {
        0 => text!("no reads to count").to_owned(),
        _ => count!(
            reads,
            "{stale} of # read stale",
            "{stale} of # reads stale",
            stale = thousands(stale)
        ),
    }
}

fn traffic(lab: &Lab) -> Option<Tile> {
    let Phase { reads, stale, failed, requests, .. } = lab.traffic_phase()?;
    let seconds = lab.recent_seconds();
    let line = if reads.max(failed) < READS_FOR_A_RATE {
        describe_reads(stale, reads)
    } else if failed > stale {
        text!("{share} of requests fail", share = rough_share_of(failed, requests))
    } else {
        text!("{share} of reads stale", share = rough_share_of(stale, reads))
    };
    let percent = |part: u64, all: u64| (100 * part).div_ceil(all.max(1)) as u8;
    // A single stale read before the traffic began would set the scale to 100%.
    let busy = seconds[seconds.len().saturating_sub(CHART_SECONDS)..]
        .iter()
        .skip_while(|second| second.reads + second.writes + second.failed < 3);
    let points = busy.map(|second| {
        [
            percent(second.stale, second.reads),
            percent(second.failed, second.reads + second.writes + second.failed),
        ]
    });
    Some(Tile {
        line,
        is_warning: stale + failed > 0,
        miniature: Miniature::Chart(points.collect()),
    })
}
