//! Captions for changes to the cluster: new quorums, faults, and nodes that leave.
//!
//! The captions are about the selected key, and `replica_versions` holds the versions that each replica has of that
//! key.

use ringside_language::{count, text};
use ringside_sim::{Entry, EntryKind, Intervention};
use ringside_store::settings::Order;
use ringside_store::{Duration, Key, NodeId};

use super::caption::{Caption, list_nodes, list_sibling_values};
use super::groups::group_caption;
use super::holdings::ReplicaVersions;
use super::join::{larger_n_caption, smaller_n_caption};
use super::settings::{settings_caption, with_doomed_siblings};
use super::topology::{WalkStepKind, walk};
use crate::faults::{Aspect, Fault, Transition};
use crate::format::short_key;
use crate::format::{Person, capitalised, configured_duration, summarise_intervention};
use crate::frame::Frame;
use crate::lab::Lab;
use crate::sentences::payload_name;

/// Whether a change gets a caption of its own. `entry` is the change's journal entry.
pub(super) fn has_caption(lab: &Lab, entry: &Entry, change: &Intervention) -> bool {
    match change {
        Intervention::Settings(settings) => settings_caption(lab, entry, settings).is_some(),
        Intervention::Cut(links) => !places_new_node(lab, entry, links),
        // A repair has its own caption.
        _ => {
            Transition::of(entry).is_some_and(|change| change != Transition::Change(Aspect::Repair))
        }
    }
}

/// Whether a cut only puts a node that joins at that moment on one side of a partition.
fn places_new_node(lab: &Lab, cut: &Entry, links: &[(NodeId, NodeId)]) -> bool {
    lab.interventions().rev().take_while(|entry| entry.at >= cut.at).any(|entry| {
        let EntryKind::Intervention(Intervention::Join(node)) = entry.kind else { return false };
        lab.faults().only_place(links, node)
    })
}

/// Returns the caption for a change. `entry` is the change's journal entry.
pub(super) fn change_caption(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    entry: &Entry,
    change: &Intervention,
) -> Caption {
    group_caption(lab, frame, replica_versions, entry.at, change)
        .unwrap_or_else(|| single_change_caption(lab, frame, replica_versions, entry, change))
}

fn single_change_caption(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    entry: &Entry,
    change: &Intervention,
) -> Caption {
    let name_key = |sentence| replica_versions.name_key(lab, sentence);
    let quorum_warning = || quorum_warning(lab, frame, replica_versions);
    let summary = || format!("{}.", capitalised(&summarise_intervention(change)));
    let departure = |headline, node| departure_caption(lab, headline, node, replica_versions);
    let transition = Transition::of(entry);
    let affected = transition.and_then(Transition::fault).map_or_default(Fault::nodes);
    match change {
        _ if let Some(node) = affected.iter().find(|node| lab.faults().is_gone(**node)) => {
            departure(text!("{node} is no longer in the ring."), *node)
        }
        Intervention::Quorum(_) => quorum_caption(lab, frame, replica_versions),
        Intervention::Crash(node) => Caption::new(
            text!("{node} is down. Its disk stays."),
            quorum_warning()
                .or_else(|| describe_suspicion(lab, *node))
                .unwrap_or_else(|| replica_versions.describe_key(lab)),
        ),
        Intervention::Wipe(node) => Caption::new(
            text!("{node} is down, and its disk is empty."),
            describe_destroyed_write(lab, replica_versions, *node)
                .map(name_key)
                .or_else(quorum_warning)
                .unwrap_or_else(|| replica_versions.describe_key(lab)),
        ),
        Intervention::Restart(node) => {
            Caption::new(text!("{node} is back."), replica_versions.describe_key(lab))
        }
        Intervention::Cut(links) if !frame.cuts.is_empty() => {
            partition_caption(lab, replica_versions)
                .unwrap_or_else(|| links_caption(lab, frame, replica_versions, links))
        }
        Intervention::Load(_) => traffic_caption(lab, replica_versions),
        Intervention::Heal => {
            Caption::new(text!("The network is healed."), replica_versions.describe_key(lab))
        }
        Intervention::Settings(settings)
            if let Some(caption) = settings_caption(lab, entry, settings) =>
        {
            Caption {
                headline: with_doomed_siblings(lab, entry, caption.headline),
                detail: replica_versions.repair_obstacle(lab).map_or(caption.detail, name_key),
            }
        }
        Intervention::Slow { node, by } if *by > Duration::ZERO => {
            overload_caption(lab, frame, replica_versions, *node, *by)
        }
        _ if matches!(transition, Some(Transition::Begin(Fault::Slow(_)))) => {
            Caption::new(summary(), describe_slowness(lab, frame, replica_versions))
        }
        Intervention::Clock { node, skew } if skew.skew_us != 0 && skew.drift_ppm == 0 => {
            clock_caption(lab, *node, skew.skew_us)
        }
        Intervention::Leave(node) if !lab.cluster().ring().nodes().contains(node) => {
            departure(text!("{node} has left the ring."), *node)
        }
        Intervention::Leave(node) => {
            departure(text!("{node} is leaving, and hands over its keys."), *node)
        }
        Intervention::Remove { node, .. } => {
            departure(text!("{node} is removed from the ring, with its disk."), *node)
        }
        _ => Caption::new(
            summary(),
            lab.describe_overload().unwrap_or_else(|| replica_versions.describe_key(lab)),
        ),
    }
}

fn overload_caption(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    node: NodeId,
    added: Duration,
) -> Caption {
    Caption::new(
        text!(
            "{node} is overloaded: messages queue, and each takes {time} more.",
            time = configured_duration(added)
        ),
        lab.describe_overload().unwrap_or_else(|| describe_slowness(lab, frame, replica_versions)),
    )
}

fn quorum_caption(lab: &Lab, frame: &Frame, replica_versions: &ReplicaVersions) -> Caption {
    let key = &replica_versions.key;
    if let Some(caption) = larger_n_caption(lab, key).or_else(|| smaller_n_caption(lab, key)) {
        return caption.about_key(lab, key.name());
    }
    quorum_sizes_caption(lab, frame, replica_versions)
}

pub(super) fn quorum_sizes_caption(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
) -> Caption {
    Caption::new(
        text!(
            "A write waits for {w} of {n} replicas, and a read for {r}.",
            n = frame.quorum.n(),
            r = frame.quorum.r(),
            w = frame.quorum.w()
        ),
        quorum_warning(lab, frame, replica_versions)
            .unwrap_or_else(|| frame.read_guarantee.describe_simply().to_owned()),
    )
}

fn traffic_caption(lab: &Lab, replica_versions: &ReplicaVersions) -> Caption {
    let headline = if lab.workload().on {
        text!("Traffic is on: other clients send requests.")
    } else {
        text!("Traffic is off.")
    };
    Caption::new(
        headline,
        lab.describe_overload().unwrap_or_else(|| replica_versions.describe_key(lab)),
    )
}

/// Says that the key's last write is gone with a node's disk, if no other disk has that write or a later one.
fn describe_destroyed_write(
    lab: &Lab,
    replica_versions: &ReplicaVersions,
    wiped: NodeId,
) -> Option<String> {
    let key = &replica_versions.key;
    let mut records = lab.observers.operation_log.records().iter();
    let write =
        records.rfind(|record| record.key == *key && record.had_reached(wiped, u64::MAX))?;
    let dot = write.dot?;
    let survives = lab.cluster().nodes().any(|view| {
        let hinted = view.disk.hints().of_key(key).map(|(_, versions, _)| versions);
        hinted.chain(view.disk.get(key)).any(|versions| versions.context().contains(dot))
    });
    // Under last write wins, a write can also vanish because it lost against a later one.
    let was_alone =
        write.stored.iter().all(|stored| stored.node == wiped) || write.rule.is_only(Order::Dotted);
    (!survives && was_alone)
        .then(|| text!("It was the only node that held {value}.", value = payload_name(write)))
}

/// Says that the fast replicas are enough for a quorum, if they are.
fn describe_slowness(lab: &Lab, frame: &Frame, replica_versions: &ReplicaVersions) -> String {
    let replicas = replica_versions.replicas.iter().map(|(node, _)| &frame.nodes[node.index()]);
    let fast_count = replicas.filter(|node| node.up && !node.paused && !node.is_slow()).count();
    if !lab.faults().holds(Fault::Cuts)
        && fast_count >= usize::from(frame.quorum.r().max(frame.quorum.w()))
    {
        text!("A quorum does not wait for a slow replica, but the clients of that node do.")
            .to_owned()
    } else {
        replica_versions.describe_key(lab)
    }
}

pub(super) fn clock_caption(lab: &Lab, node: NodeId, skew_us: i64) -> Caption {
    let time = configured_duration(Duration::from_us(skew_us.unsigned_abs()));
    let headline = if skew_us > 0 {
        text!("The clock of {node} is {time} ahead.")
    } else {
        text!("The clock of {node} is {time} behind.")
    };
    let cluster = lab.cluster();
    let wall_us = (lab.now() + cluster.time_of_day()).as_us().checked_add_signed(skew_us);
    let detail = match (cluster.settings().order(), wall_us) {
        (Order::LastWriteWins, Some(_)) => {
            text!("The writes that it coordinates get wrong timestamps.")
        }
        (Order::LastWriteWins, None) => {
            text!("That is before the start of this run, so its timestamps are zero.")
        }
        _ => text!("Vector clocks do not use the time of day."),
    };
    Caption::new(headline, detail)
}

/// Returns the caption for a node that leaves or is removed, which names the key's replicas.
fn departure_caption(
    lab: &Lab,
    headline: String,
    node: NodeId,
    replica_versions: &ReplicaVersions,
) -> Caption {
    let replicas: Vec<NodeId> =
        replica_versions.replicas.iter().map(|(replica, _)| *replica).collect();
    let key = short_key(replica_versions.key.name());
    let nodes = list_nodes(&replicas);
    let n = lab.cluster().quorum().n();
    let detail = if n == 1 && !replicas.is_empty() {
        text!("The only replica of “{key}” is {nodes}.")
    } else if replicas.contains(&node) {
        text!("The replicas of “{key}” are still {nodes}.")
    } else if replicas.len() < n.into() {
        text!("Fewer nodes than N = {n} are left, so “{key}” is only on {nodes}.")
    } else {
        text!("The replicas of “{key}” are now {nodes}.")
    };
    Caption::new(headline, detail)
}

/// Returns the caption for cut links that do not split the cluster. `links` are those that were cut last.
fn links_caption(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    links: &[(NodeId, NodeId)],
) -> Caption {
    let [(from, to)] = *links else {
        return Caption::new(text!("Some links are cut."), replica_versions.describe_key(lab));
    };
    let detail = if frame.cuts.contains(&(to, from)) || frame.clogs.contains(&(to, from)) {
        replica_versions.describe_key(lab)
    } else {
        text!("The link from {to} to {from} still works.")
    };
    Caption::new(text!("The link from {from} to {to} is cut."), detail)
}

/// Returns the caption for when nothing is happening: where the key lives, or else how its replicas disagree.
pub(super) fn idle_caption(lab: &Lab, replica_versions: &ReplicaVersions) -> Caption {
    let key = short_key(replica_versions.key.name());
    let cluster = lab.cluster();
    let replicas = cluster.preference_list(&replica_versions.key);
    let replica_count = replicas.len() as u64;
    let nodes = list_nodes(&replicas);
    let has_centres = cluster.placement().is_some_and(|placement| placement.replicas.len() > 1);
    let has_zones = cluster.placement().is_some_and(|placement| !placement.racks.is_empty());
    let detail = if !replica_versions.lagging().is_empty() {
        replica_versions.describe_agreement(lab)
    } else if has_centres && has_zones {
        text!("The walk clockwise picks its replicas by data centre and zone: {nodes}.")
    } else if has_centres {
        text!("The walk clockwise picks its replicas by data centre: {nodes}.")
    } else if has_zones {
        text!("The walk clockwise picks its replicas by zone: {nodes}.")
    } else if let Some(skipped) = first_skipped_node(lab, &replica_versions.key) {
        text!("{skipped} is skipped: it already has a copy. The replicas are {nodes}.")
    } else if lab.tokens().len() > cluster.ring().nodes().len() {
        count!(
            replica_count,
            "Nodes have several tokens. The next token clockwise belongs to {nodes}.",
            "Nodes have several tokens. The next # distinct nodes are {nodes}."
        )
    } else {
        count!(
            replica_count,
            "The next node clockwise is its replica: {nodes}.",
            "The next # nodes clockwise are its replicas: {nodes}."
        )
    };
    Caption::new(text!("The key “{key}” hashes to a point on the ring."), detail)
}

/// Returns the first node that the walk meets again before it has all replicas.
fn first_skipped_node(lab: &Lab, key: &Key) -> Option<NodeId> {
    let steps = walk(lab, key, &[]);
    let index = steps.iter().position(|step| step.kind == WalkStepKind::Skipped)?;
    let node = steps[index].token.node;
    steps[..index].iter().any(|earlier| earlier.token.node == node).then_some(node)
}

/// Describes whether the other nodes suspect a crashed node. Returns `None` if they do not watch it, because gossip is off,
/// or because they have not heard that it has joined again.
fn describe_suspicion(lab: &Lab, node: NodeId) -> Option<String> {
    let running_nodes = || lab.cluster().nodes().filter_map(|view| view.node);
    let counts_as_gone = running_nodes()
        .any(|other| other.members().any(|member| member.node == node && member.status.is_gone()));
    if counts_as_gone || !lab.cluster().settings().gossip.on {
        return None;
    }
    Some(if running_nodes().any(|other| other.believes_up(node)) {
        text!("Not all nodes have noticed that yet.").to_owned()
    } else {
        text!("Its heartbeats have stopped, so the others suspect it.").to_owned()
    })
}

/// Says how many replicas each side has, or returns `None` if the cut links do not split the cluster.
fn partition_caption(lab: &Lab, replica_versions: &ReplicaVersions) -> Option<Caption> {
    let sides = lab.sides();
    let [first_side, second_side, ..] = sides.as_slice() else { return None };
    let count_replicas_on = |side: &[NodeId]| {
        replica_versions.replicas.iter().filter(|(replica, _)| side.contains(replica)).count()
    };
    let count_reached_on = |side: &[NodeId]| {
        let is_running = |node: &NodeId| lab.faults().stop_of(*node).is_none();
        count_replicas_on(&side.iter().copied().filter(is_running).collect::<Vec<_>>())
    };
    let replica_count = replica_versions.replicas.len();
    // By default the user plays two people: Ann on the first side of a partition, and Ben on the second. A scenario
    // that names its own people can put them on either side, so the caption then names nobody.
    let headline = if sides.len() > 2 {
        text!(
            "A partition into {sides} sides: no side has more than {most} of {all} replicas.",
            sides = sides.len(),
            most = sides.iter().map(|side| count_replicas_on(side)).fold(0, usize::max),
            all = replica_count
        )
    } else if lab.scenario().names.people.is_empty() {
        text!(
            "A partition: Ann reaches {first} of {all} replicas, and Ben {second}.",
            first = count_reached_on(first_side),
            second = count_reached_on(second_side),
            all = replica_count
        )
    } else {
        text!(
            "A partition: one side has {first} of {all} replicas, and another {second}.",
            first = count_replicas_on(first_side),
            second = count_replicas_on(second_side),
            all = replica_count
        )
    };
    let cluster = lab.cluster();
    // Whether a person knows all the newest versions of the key.
    let knows_newest = |person: Person| {
        let seen = cluster.client_context(&replica_versions.key, person.client());
        replica_versions.newest.iter().all(|version| seen.contains(version.dot))
    };
    // Below, `newest.is_live()` means that the key has a value and is not deleted.
    let detail = if lab.is_fault_unnoticed() {
        text!("Not all nodes have noticed that yet.").to_owned()
    } else if lab.does_every_node_watch_all_others() {
        text!("No heartbeat gets across, so the sides suspect each other.").to_owned()
    } else if lab.scenario().names.people.is_empty()
        && sides.len() == 2
        && replica_versions.newest.is_live()
        && Person::ANN_AND_BEN.into_iter().all(knows_newest)
    {
        text!("Both know {value}.", value = list_sibling_values(&replica_versions.newest))
    } else {
        replica_versions.describe_agreement(lab)
    };
    Some(Caption::new(headline, detail).about_key(lab, replica_versions.key.name()))
}

/// Returns a warning if too few replicas are up for a strict quorum.
pub(super) fn quorum_warning(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
) -> Option<String> {
    // Nodes other than the replicas can answer in two cases: fallback nodes if the quorum is sloppy, and the new owners
    // while a range is moving. Counting the replicas is then not enough.
    if frame.read_guarantee.is_sloppy || frame.read_guarantee.are_ranges_moving {
        return None;
    }
    let replicas = replica_versions.replicas.iter().map(|(node, _)| *node);
    let down_replicas: Vec<NodeId> =
        replicas.filter(|node| !frame.nodes[node.index()].up).collect();
    if down_replicas.is_empty() {
        return None;
    }
    let up_count = replica_versions.replicas.len() - down_replicas.len();
    let nodes = list_nodes(&down_replicas);
    let [stops_writes, stops_reads] =
        [frame.quorum.w(), frame.quorum.r()].map(|size| up_count < size.into());
    let warning = match (stops_writes, stops_reads) {
        (true, true) => {
            text!("Without {nodes}, no write and no read of this key can reach its quorum.")
        }
        (true, false) => text!("Without {nodes}, no write of this key can reach its quorum."),
        (false, true) => text!("Without {nodes}, no read of this key can reach its quorum."),
        (false, false) => return None,
    };
    Some(replica_versions.name_key(lab, warning))
}
