//! The tiles: for each main view, one line of state and the few facts of its miniature.
//!
//! The first screen has them, so they use only what a run records anyway, and none of the views' own code.

use ringside_language::{count, number, text};
use ringside_sim::{ClientId, EntryKind};
use ringside_staleness::slo::READS_FOR_A_RATE;
use ringside_store::merkle::Tree;
use ringside_store::version::{Siblings, Version};
use ringside_store::{NodeId, Value};

use super::merkle::{keys_that_differ, replicas_that_differ};
use super::ring::{RingFrame, Voters, list_nodes};
use crate::analysis::entries_of;
use crate::format::{describe_value_within, share_beside_limit, short_value, thousands};
use crate::frame::{Frame, Vote};
use crate::lab::Lab;
use crate::observers::Phase;
use crate::views::merkle::SMALL_TREE_DEPTH;
use crate::views::staleness::Limits;

/// The number of seconds in the miniature chart.
pub const CHART_SECONDS: usize = 30;
const MAX_LANES: usize = 5;

const MAX_VALUE_CHARACTERS: usize = 14;
/// The most values in one column of the miniature.
const MAX_VALUES: usize = 3;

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
    /// The members, clockwise, and the value that the write quorum has confirmed.
    Ring(Vec<RingNode>, Option<String>),
    /// The nodes of the selected request, and the value that it writes.
    Messages(Vec<RequestRole>, Option<String>),
    /// The last generations of versions, oldest first. Each version replaces all of the generation before.
    Versions(Vec<Vec<Option<String>>>),
    /// The leaves in which two replicas differ. The root is 1, and the children of `i` are `2i` and `2i + 1`.
    Tree(Vec<u32>),
    /// Whether each of the last reads was stale.
    Reads(Vec<bool>),
    /// The percentage that the line names, in each of the last seconds.
    Chart(Vec<u8>),
    /// The lanes of one write.
    Window(SmallWindow),
}

/// The chart "One write" in small. Places are shares of its width.
#[derive(Clone, Debug, PartialEq)]
pub struct SmallWindow {
    /// For each replica, the places between which it holds each value.
    pub lanes: Vec<Vec<([f64; 2], String)>>,
    pub window: [f64; 2],
    /// The lane and the place of a stale answer.
    pub stale_answer: Option<(usize, f64)>,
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
    /// Whether it is a member of the write quorum that the ring shows.
    pub is_in_write_quorum: bool,
    /// Whether it is a member of the read quorum that the ring shows.
    pub is_in_read_quorum: bool,
}

/// The part that a node has in a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestRole {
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
    let mut paused: Vec<NodeId> = Vec::new();
    // The large ring has the lowest-numbered node at its top too.
    let members = &ring.topology.members;
    let first = (0..members.len()).min_by_key(|index| members[*index].node).unwrap_or_default();
    for member in members[first..].iter().chain(&members[..first]) {
        let state = &frame.nodes[member.node.index()];
        let is_up = state.up && !state.paused;
        let holder = ring.holders.iter().filter(|holder| holder.node == member.node);
        let values =
            holder.flat_map(|holder| &holder.versions).map(|version| version.value.clone());
        let is_among = |voters: &Voters| ring.shows_quorums && voters.nodes.contains(&member.node);
        nodes.push(RingNode {
            side: member.side,
            is_up,
            values: values.take(3).collect(),
            is_in_write_quorum: is_among(&ring.quorums.write),
            is_in_read_quorum: is_among(&ring.quorums.read),
        });
        down.extend((!state.up).then_some(member.node));
        paused.extend(state.paused.then_some(member.node));
    }
    let mut faults = Vec::new();
    if !ring.topology.sides.is_empty() {
        faults.push(text!("partitioned").to_owned());
    } else if !frame.cuts.is_empty() {
        faults.push(text!("links cut").to_owned());
    }
    match down[..] {
        [] => {}
        [node] => faults.push(text!("{node} down")),
        _ => faults.push(text!("{number} nodes down", number = down.len())),
    }
    match paused[..] {
        [] => {}
        [node] => faults.push(text!("{node} paused")),
        _ => faults.push(text!("{number} nodes paused", number = paused.len())),
    }
    let is_warning = !faults.is_empty();
    let line = if is_warning {
        faults.join(", ")
    } else {
        count!(nodes.len() as u64, "# node up", "# nodes up")
    };
    Tile { line, is_warning, miniature: Miniature::Ring(nodes, ring.quorums.written_value.clone()) }
}

/// Returns the tile of the Messages view, which counts the messages of the selected request.
pub fn messages(lab: &Lab, frame: &Frame) -> Tile {
    let Some(operation) = &frame.operation else {
        let miniature = Miniature::Messages(Vec::new(), None);
        return Tile { line: text!("no request").to_owned(), is_warning: false, miniature };
    };
    let lanes = operation.replicas.iter().take(MAX_LANES).map(|replica| match replica.vote {
        _ if replica.is_coordinator => RequestRole::Coordinator,
        Vote::Waiting => RequestRole::Awaited,
        Vote::Lost { .. } => RequestRole::Lost,
        Vote::NoAnswerComing => RequestRole::Idle,
        Vote::Counted(_) | Vote::Late(_) | Vote::NotNeeded(_) => RequestRole::Answered,
    });
    let mut lanes: Vec<RequestRole> = lanes.collect();
    if operation.coordinator.is_some() && !lanes.contains(&RequestRole::Coordinator) {
        lanes.insert(0, RequestRole::Coordinator);
    }
    let entries = entries_of(lab, operation.request);
    let count = |is_meant: fn(&EntryKind) -> bool| {
        entries.iter().filter(|entry| is_meant(&entry.kind)).count()
    };
    // The ring also draws what the people's earlier requests for the key still have under way.
    let key = lab.key(&operation.key);
    let flights = lab.cluster().in_flight_with_contents(Some(&key)).filter(|(flight, _, about)| {
        flight.request == operation.request
            || (ClientId::of(flight.request).is_user() && *about == Some(&key))
    });
    let moving = flights.count();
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
    let log = &lab.observers.operation_log;
    let has_failed =
        newest.iter().any(|version| version.state.is_none() && log.has_failed(&key, version.dot));
    // The states of a counter or a set are merged, so they have no parents.
    let parents_of = |children: &[&Version]| {
        lab.observers.lineages.newest_versions(&key, &|dot| {
            !children.is_empty()
                && children.iter().all(|child| {
                    child.state.is_none() && child.dot != dot && child.past.contains(dot)
                })
        })
    };
    let parents = parents_of(&newest.iter().map(AsRef::as_ref).collect::<Vec<_>>());
    let grandparents = parents_of(&parents);
    let text_of = |value: &Option<Value>| value.as_ref().map(|value| value.as_str().to_owned());
    let values: Vec<_> =
        newest.iter().take(MAX_VALUES).map(|version| text_of(&version.value)).collect();
    let name = |value: &str| describe_value_within(value, MAX_VALUE_CHARACTERS);
    let line = match (&values[..], &parents[..]) {
        ([], _) => text!("no version").to_owned(),
        ([_], _) if has_failed => text!("a failed write stays").to_owned(),
        _ if !newest.is_live() => text!("deleted").to_owned(),
        // A long value needs the whole line.
        ([Some(value)], [] | [_]) if value.chars().count() > MAX_VALUE_CHARACTERS => {
            text!("newest: {value}", value = short_value(value))
        }
        ([Some(new)], [parent]) if let Some(old) = &parent.value => {
            text!("{new} replaces {old}", new = name(new), old = name(old.as_str()))
        }
        ([Some(new)], [_, _, ..]) => {
            text!("{new} replaces {number} versions", new = name(new), number = parents.len())
        }
        ([Some(value)], _) => text!("newest: {value}", value = name(value)),
        _ => text!("{number} conflicting versions", number = newest.len()),
    };
    let mut generations = Vec::new();
    for versions in [grandparents, parents].iter().filter(|versions| !versions.is_empty()) {
        generations.push(
            versions.iter().take(MAX_VALUES).map(|version| text_of(&version.value)).collect(),
        );
    }
    generations.push(values);
    Tile {
        line,
        is_warning: has_failed || (newest.len() > 1 && newest.is_live()),
        miniature: Miniature::Versions(generations),
    }
}

/// Returns the tile of the Merkle trees view, which compares two disks over the range of the selected key.
pub fn merkle(lab: &Lab, frame: &Frame, pair: Option<[NodeId; 2]>) -> Tile {
    let mut leaves = Vec::new();
    let line = frame.key.as_ref().and_then(|key| {
        let [a, b] = key.pair_to_compare(pair)?;
        let range = lab.cluster().ring().arc_of(lab.key(&key.key).position())?;
        let keys = keys_that_differ(lab, [a, b], range);
        let tree = Tree::new(range, SMALL_TREE_DEPTH);

        for leaf in keys.iter().map(|key| tree.leaf_at(key.position())) {
            if !leaves.contains(&leaf) {
                leaves.push(leaf);
            }
        }
        Some(match keys.len() as u64 {
            0 => match &replicas_that_differ(lab, a, range)[..] {
                [] => text!("{a} and {b} agree"),
                others => text!("{a} and {b} agree, but not {nodes}", nodes = list_nodes(others)),
            },
            differing => {
                count!(differing, "{a} and {b} differ in # key", "{a} and {b} differ in # keys")
            }
        })
    });
    let line = line.unwrap_or_else(|| text!("nothing to compare").to_owned());
    Tile { line, is_warning: false, miniature: Miniature::Tree(leaves) }
}

/// Returns the tile of the Staleness view: the present phase of traffic, or else the user's reads since N, R or W changed.
/// Its line is the only count of stale reads outside that view, and names its scope. On Stage, it does so without the
/// quorum.
pub fn staleness(lab: &Lab, is_on_stage: bool) -> Tile {
    if let Some(tile) = traffic(lab) {
        return tile;
    }
    let own = &lab.observers.own_reads;
    let quorum = lab.cluster().quorum();
    let scope = if own.follows_change && is_on_stage {
        text!("new reads").to_owned()
    } else if own.follows_change {
        text!("your reads since N{n} R{r} W{w}", n = quorum.n(), r = quorum.r(), w = quorum.w())
    } else {
        text!("your reads").to_owned()
    };
    Tile {
        line: format!("{scope}: {}", describe_reads(own.stale, own.reads)),
        is_warning: own.latest.last() == Some(&true),
        miniature: Miniature::Reads(own.latest.clone()),
    }
}

fn describe_reads(stale: u64, reads: u64) -> String {
    match reads {
        0 => text!("none answered").to_owned(),
        _ => text!("{stale} of {reads} stale", stale = thousands(stale), reads = thousands(reads)),
    }
}

fn traffic(lab: &Lab) -> Option<Tile> {
    let Phase { from, reads, stale, failed, requests, .. } = lab.traffic_phase()?;
    let seconds = lab.recent_seconds();
    let time = number(&format!("{:.1} s", from.as_ms() / 1e3));
    let limits = Limits::of(lab);
    let has_rate = reads.max(failed) >= READS_FOR_A_RATE;
    let names_failures = has_rate && failed > stale;
    let line = if !has_rate {
        text!("reads since {time}: {count}", count = describe_reads(stale, reads))
    } else if stale > 0 && failed > 0 {
        text!(
            "since {time}: {stale} stale, {failed} fail",
            stale = share_beside_limit(stale, reads, limits.stale_share),
            failed = share_beside_limit(failed, requests, limits.failed_share)
        )
    } else if names_failures {
        text!(
            "requests since {time}: {share} fail",
            share = share_beside_limit(failed, requests, limits.failed_share)
        )
    } else {
        text!(
            "reads since {time}: {share} stale",
            share = share_beside_limit(stale, reads, limits.stale_share)
        )
    };
    let percent = |part: u64, all: u64| (100 * part).div_ceil(all.max(1)) as u8;
    // A single stale read before the traffic began would set the scale to 100%.
    let began = lab
        .phases()
        .iter()
        .find(|phase| phase.has_traffic && phase.reads > 0)
        .map_or(from, |phase| phase.from);
    let busy = seconds[seconds.len().saturating_sub(CHART_SECONDS)..].iter().skip_while(|second| {
        second.from_ms < began.as_ms() || second.reads + second.writes + second.failed < 3
    });
    let points = busy.map(|second| {
        if names_failures {
            percent(second.failed, second.reads + second.writes + second.failed)
        } else {
            percent(second.stale, second.reads)
        }
    });
    Some(Tile {
        line,
        is_warning: if names_failures {
            failed as f64 > limits.failed_share * requests as f64
        } else {
            stale as f64 > limits.stale_share * reads as f64
                || failed as f64 > limits.failed_share * requests as f64
        },
        miniature: Miniature::Chart(points.collect()),
    })
}
