//! The description of a node for screen readers and tooltips.

use ringside_lab::frame::{Frame, NodeFrame, VersionFrame};
use ringside_lab::{Duration, NodeId, Status};
use ringside_language::{count, text};

use ringside_viewer::{Snapshot, format};

/// The number of other nodes that are named one by one.
const NAMED: usize = 5;

/// Lists the nodes that believe a node to be down.
fn suspected_by(frame: &Frame, node: NodeId) -> Vec<NodeId> {
    let suspicious = frame.nodes.iter().filter(|other| other.suspects.contains(&node));
    suspicious.map(|other| other.id).collect()
}

/// Describes the full state of a node.
pub(super) fn describe_node(snapshot: &Snapshot, node: &NodeFrame) -> String {
    let frame = &snapshot.frame;
    let behind = snapshot.overdue_key_counts[node.id.index()];
    let suspected_by = suspected_by(frame, node.id);
    let mut parts = vec![text!("Node {node}", node = node.id)];
    parts.push(if node.up { text!("up") } else { text!("down") }.to_owned());
    parts.push(count!(node.key_count, "# key", "# keys"));
    let mut add = |holds: bool, part: &dyn Fn() -> String| parts.extend(holds.then(part));
    add(frame.placement.is_some(), &|| text!("data centre {number}", number = node.centre + 1));
    if let Some(rack) = node.rack {
        add(true, &|| text!("rack {number}", number = rack + 1));
    }
    add(node.status == Status::Joining, &|| text!("joining").to_owned());
    add(node.status == Status::Leaving, &|| text!("leaving").to_owned());
    add(node.ranges_to_fetch > 0, &|| {
        count!(node.ranges_to_fetch, "# range still to fetch", "# ranges still to fetch")
    });
    add(node.paused, &|| text!("paused").to_owned());
    add(node.slow_by > Duration::ZERO, &|| {
        text!("slower by {time}", time = format::configured_duration(node.slow_by))
    });
    add(node.queued_messages > 0, &|| {
        count!(node.queued_messages, "# message waiting", "# messages waiting")
    });
    add(node.skew_us != 0, &|| skew(node.skew_us));
    for (target, held) in &node.hints {
        add(true, &|| count!(*held, "keeps # hint for {target}", "keeps # hints for {target}"));
    }
    add(behind > 0, &|| count!(behind, "stale on # key", "stale on # keys"));
    add(node.tombstone_key_count > 0, &|| {
        count!(node.tombstone_key_count, "# tombstone", "# tombstones")
    });
    add(!suspected_by.is_empty(), &|| {
        text!("suspected by {nodes}", nodes = format::first_few(&suspected_by, NAMED))
    });
    add(!node.suspects.is_empty(), &|| {
        text!("suspects {nodes}", nodes = format::first_few(&node.suspects, NAMED))
    });
    let mut replicas = frame.key.iter().flat_map(|key| &key.replicas).zip(1..);
    let (held, rank) = replicas
        .find(|(replica, _)| replica.node == node.id)
        .map(|(replica, rank)| (&replica.versions, format::ordinal(rank)))
        .unzip();
    parts.extend(rank.map(|rank| text!("{rank} replica of the selected key")));
    parts.extend(
        held.map(|held| text!("holds {versions} of it", versions = describe_versions(held))),
    );
    if node.coordinating > 0 {
        parts.push(count!(
            node.coordinating,
            "coordinates # operation",
            "coordinates # operations"
        ));
    }
    if node.wipe_count > 0 {
        parts.push(count!(node.wipe_count, "disk lost # time", "disk lost # times"));
    }
    parts.join(", ")
}

fn skew(us: i64) -> String {
    let size = format::configured_duration(Duration::from_us(us.unsigned_abs()));
    if us > 0 { text!("clock {size} ahead") } else { text!("clock {size} behind") }
}

/// Describes what a replica holds: `blue`, `blue and red`, or `nothing`.
fn describe_versions(versions: &[VersionFrame]) -> String {
    let value = |version: &VersionFrame| match &version.value {
        Some(value) => format::client_text(value),
        None => text!("a delete").to_owned(),
    };
    if versions.is_empty() {
        return text!("nothing").to_owned();
    }
    format::first_few(&versions.iter().map(value).collect::<Vec<_>>(), NAMED)
}
