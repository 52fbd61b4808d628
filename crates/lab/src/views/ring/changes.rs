//! Captions for changes to the cluster: new quorums, faults, and settings that are switched on or off.
//!
//! The captions are about the selected key, and `replica_versions` holds the versions that each replica has of that
//! key.

use ringside_language::{count, text};
use ringside_sim::{Entry, EntryKind, Intervention};
use ringside_store::settings::ReadRepair;
use ringside_store::{NodeId, Settings};

use super::caption::{Caption, list_nodes, list_sibling_values, shorten};
use super::holdings::ReplicaVersions;
use crate::format::Person;
use crate::lab::Lab;
use crate::views::frame::Frame;

/// Whether a change gets a caption of its own. `entry` is the change's journal entry.
pub(super) fn has_caption(lab: &Lab, entry: &Entry, change: &Intervention) -> bool {
    match change {
        Intervention::Settings(settings) => settings_caption(lab, entry, settings).is_some(),
        Intervention::Quorum(_)
        | Intervention::Crash(_)
        | Intervention::Wipe(_)
        | Intervention::Restart(_)
        | Intervention::Cut(_)
        | Intervention::Heal
        | Intervention::Join(_) => true,
        _ => false,
    }
}

/// Returns the caption for a change. `entry` is the change's journal entry.
pub(super) fn change_caption(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    entry: &Entry,
    change: &Intervention,
) -> Caption {
    let quorum_warning = || quorum_warning(frame, replica_versions);
    match change {
        Intervention::Quorum(_) => Caption::new(
            text!(
                "A write waits for {w} of {n} replicas, and a read for {r}.",
                n = frame.quorum.n(),
                r = frame.quorum.r(),
                w = frame.quorum.w()
            ),
            quorum_warning().unwrap_or_else(|| frame.read_guarantee.describe_simply().to_owned()),
        ),
        Intervention::Crash(node) => Caption::new(
            text!("{node} is down. Its disk stays."),
            quorum_warning()
                .or_else(|| describe_suspicion(lab, *node))
                .unwrap_or_else(|| replica_versions.describe_agreement()),
        ),
        Intervention::Wipe(node) => Caption::new(
            text!("{node} is down, and its disk is empty."),
            quorum_warning().unwrap_or_else(|| replica_versions.describe_agreement()),
        ),
        Intervention::Restart(node) => {
            Caption::new(text!("{node} is back."), replica_versions.describe_agreement())
        }
        Intervention::Cut(_) if !frame.cuts.is_empty() => partition_caption(lab, replica_versions),
        Intervention::Heal => {
            Caption::new(text!("The network is healed."), replica_versions.describe_agreement())
        }
        Intervention::Settings(settings)
            if let Some(caption) = settings_caption(lab, entry, settings) =>
        {
            caption
        }
        _ => idle_caption(lab, replica_versions),
    }
}

/// Returns the caption for when nothing is happening: where the key lives, or else how its replicas disagree.
pub(super) fn idle_caption(lab: &Lab, replica_versions: &ReplicaVersions) -> Caption {
    let key = shorten(replica_versions.key.name());
    let cluster = lab.cluster();
    let replicas = cluster.preference_list(&replica_versions.key);
    let replica_count = replicas.len() as u64;
    let nodes = list_nodes(&replicas);
    let detail = if !replica_versions.stale().is_empty() {
        replica_versions.describe_agreement()
    } else if cluster.placement().is_some() {
        text!("The walk clockwise picks its replicas by data centre and rack: {nodes}.")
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
    Caption::new(text!("The key \u{201c}{key}\u{201d} hashes to a point on the ring."), detail)
}

/// Describes whether the other nodes suspect a crashed node. Returns `None` if gossip is off, because nodes then
/// suspect nobody.
fn describe_suspicion(lab: &Lab, node: NodeId) -> Option<String> {
    if !lab.cluster().settings().gossip.on {
        return None;
    }
    let mut running_nodes = lab.cluster().nodes().filter_map(|view| view.node);
    Some(if running_nodes.any(|other| other.believes_up(node)) {
        text!("Not all nodes have noticed that yet.").to_owned()
    } else {
        text!("Its heartbeats have stopped, so the others suspect it.").to_owned()
    })
}

/// Returns the caption for cut links. If the cuts split the cluster, the caption says how many replicas each side
/// has.
fn partition_caption(lab: &Lab, replica_versions: &ReplicaVersions) -> Caption {
    let sides = lab.sides();
    let [first_side, second_side, ..] = sides.as_slice() else {
        return Caption::new(text!("Some links are cut."), replica_versions.describe_agreement());
    };
    let count_replicas_on = |side: &[NodeId]| {
        replica_versions.replicas.iter().filter(|(replica, _)| side.contains(replica)).count()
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
            first = count_replicas_on(first_side),
            second = count_replicas_on(second_side),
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
    // Whether a person has read all the newest versions of the key.
    let has_read_newest = |person: Person| {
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
        && Person::ANN_AND_BEN.into_iter().all(has_read_newest)
    {
        text!("Both have read {value}.", value = list_sibling_values(&replica_versions.newest))
    } else {
        replica_versions.describe_agreement()
    };
    Caption::new(headline, detail)
}

/// Returns the caption for a settings change that switched the sloppy quorum, hinted handoff, anti-entropy or read
/// repair on or off. Returns `None` for any other settings change.
fn settings_caption(lab: &Lab, entry: &Entry, settings: &Settings) -> Option<Caption> {
    // The journal entry holds only the new settings. Compare them with the settings of the previous change. If
    // there was no previous change, compare them with the scenario's initial settings.
    let mut earlier_changes =
        lab.interventions().rev().skip_while(|other| other.number >= entry.number);
    let previous = earlier_changes.find_map(|other| match &other.kind {
        EntryKind::Intervention(Intervention::Settings(previous)) => Some(&**previous),
        _ => None,
    });
    let previous = previous.unwrap_or(&lab.scenario().store);
    let has_read_repair = |settings: &Settings| settings.read_repair != ReadRepair::Off;
    let (headline, detail) = if settings.quorum.sloppy != previous.quorum.sloppy {
        if settings.quorum.sloppy {
            (
                text!("The quorum is sloppy."),
                text!("A fallback node votes in place of a suspected replica."),
            )
        } else {
            (text!("The quorum is strict."), text!("Only the replicas of a key can vote."))
        }
    } else if settings.hints.on != previous.hints.on {
        if settings.hints.on {
            (
                text!("Hinted handoff is on."),
                text!("If a replica misses a write, another node keeps it as a hint."),
            )
        } else {
            (text!("Hinted handoff is off."), text!("No node delivers a write later."))
        }
    } else if settings.anti_entropy.on != previous.anti_entropy.on {
        if settings.anti_entropy.on {
            (
                text!("Anti-entropy is on."),
                text!("Replicas compare their Merkle trees in the background."),
            )
        } else {
            (text!("Anti-entropy is off."), text!("Replicas do not compare their keys."))
        }
    } else if has_read_repair(settings) == has_read_repair(previous) {
        return None;
    } else if has_read_repair(settings) {
        (text!("Read repair is on."), text!("A read updates the stale replicas that it finds."))
    } else {
        (text!("Read repair is off."), text!("A read leaves stale replicas as they are."))
    };
    Some(Caption::new(headline, detail))
}

/// Returns a warning if too few replicas are up for a strict quorum.
fn quorum_warning(frame: &Frame, replica_versions: &ReplicaVersions) -> Option<String> {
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
    match (up_count < usize::from(frame.quorum.w()), up_count < usize::from(frame.quorum.r())) {
        (true, true) => Some(text!("Without {nodes}, no write and no read can reach its quorum.")),
        (true, false) => Some(text!("Without {nodes}, no write can reach its quorum.")),
        (false, true) => Some(text!("Without {nodes}, no read can reach its quorum.")),
        (false, false) => None,
    }
}
