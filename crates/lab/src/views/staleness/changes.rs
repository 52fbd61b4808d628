//! The changes to the cluster, each with a short label, for the markers and bands of a chart over time.

use ringside_language::{count, text};
use ringside_sim::{Intervention, Workload};
use ringside_store::settings::ReadRepair;
use ringside_store::{Instant, Level, Levels, NodeId, Quorum, Settings};

use super::groups::name_groups;
use crate::analysis::fault_history::{faults_at, replay};
use crate::faults::{ActiveFaults, Aspect, Fault, Impact, Transition};
use crate::format::{
    configured_duration, describe_intervention, percent, rounded, setting_changes,
};
use crate::lab::Lab;
use crate::observers::{ChangeKind, FaultStep};

/// A change that can explain a turn in a chart.
#[derive(Clone, Debug, PartialEq)]
pub struct ClusterChange {
    /// Its time.
    pub at: Instant,
    /// What it changes. It holds until the next change of the same subject.
    pub subject: Subject,
    /// Its kind.
    pub kind: ChangeKind,
    /// The state from then on, such as `C down`.
    pub label: String,
    /// The fault that this state is.
    pub fault: Option<Fault>,
    /// Whether a node loses its data, which its restart does not undo.
    pub is_wipe: bool,
    /// Whether it is only a part of another change at that moment, as gossip is of the sloppy quorum.
    pub is_side_effect: bool,
}

impl ClusterChange {
    /// Creates a change that begins no fault.
    pub const fn new(at: Instant, subject: Subject, label: String) -> Self {
        Self {
            at,
            subject,
            kind: ChangeKind::Other,
            label,
            fault: None,
            is_wipe: false,
            is_side_effect: false,
        }
    }

    /// Whether the control that makes this change makes the other change too.
    fn includes(&self, other: &Self) -> bool {
        match (&self.subject, &other.subject) {
            (Subject::Setting(own), Subject::Setting(path)) => {
                own == "quorum.sloppy"
                    && ["gossip.on", "hints.on", "hints.count", "hints.holder"]
                        .contains(&path.as_str())
            }
            (Subject::Node(_), Subject::Setting(path)) => {
                matches!(self.kind, ChangeKind::Join | ChangeKind::Leave) && path == "gossip.on"
            }
            // Healing also ends the other faults of single links.
            (Subject::Fault(Fault::Cuts), Subject::Fault(ended)) => {
                self.fault.is_none() && other.fault.is_none() && ended.nodes().len() == 2
            }
            (Subject::Other(Aspect::Workload), Subject::Other(Aspect::Coordinator))
            | (Subject::Other(Aspect::Latency), Subject::Other(Aspect::Legs))
            | (Subject::Other(Aspect::Legs), Subject::Other(Aspect::Regions)) => true,
            _ => false,
        }
    }
}

/// A part of the cluster's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    /// N, R and W, or the consistency levels.
    Quorum,
    /// Whether a node runs, and is a member.
    Node(NodeId),
    /// Whether a fault holds that stops no node.
    Fault(Fault),
    /// The hints for a node that is down.
    Hints(NodeId),
    /// The setting of the store with this path.
    Setting(String),
    /// Anything else.
    Other(Aspect),
}

/// Lists the changes of the run so far, oldest first. The first names the R and W with which the run began.
pub fn changes(lab: &Lab) -> Vec<ClusterChange> {
    // Once N has changed, every label has it, so that the way back is named too.
    let mut names_n = false;
    let mut of_quorum = |at, quorum: Quorum, levels| {
        names_n |= quorum.n() != lab.run.first_quorum.n();
        ClusterChange::new(at, Subject::Quorum, quorum_label(names_n, quorum, levels))
    };
    let mut changes =
        vec![of_quorum(Instant::ZERO, lab.run.first_quorum, lab.scenario().cluster.levels())];
    let mut settings = &lab.scenario().store;
    let mut workload = lab.scenario().workload.to_sim();
    replay(lab, &mut |step, faults| {
        let Some(intervention) =
            step.intervention.filter(|_| faults.concerns_members(step.transition))
        else {
            return;
        };
        let at = step.at;
        changes.extend(passed_hint_windows(&changes, settings, at));
        match intervention {
            Intervention::Quorum(quorum) => changes.push(of_quorum(at, *quorum, Levels::default())),
            Intervention::Levels { levels, quorum } => {
                changes.push(of_quorum(at, *quorum, *levels));
            }
            Intervention::Load(new) => {
                let old = std::mem::replace(&mut workload, new.clone());
                changes.push(ClusterChange::new(
                    at,
                    Subject::Other(Aspect::Workload),
                    workload_label(old.as_ref(), new.as_ref()),
                ));
            }
            Intervention::Settings(new) => {
                // Backwards, a switch comes before the settings that it needs.
                for (path, value) in
                    setting_changes(std::mem::replace(&mut settings, new), new).into_iter().rev()
                {
                    let label =
                        setting_label(&path, new).unwrap_or_else(|| format!("{path} = {value}"));
                    changes.push(ClusterChange::new(at, Subject::Setting(path), label));
                }
            }
            other => changes.push(ClusterChange {
                kind: ChangeKind::of(step.transition),
                is_side_effect: places_new_node(&changes, step, faults),
                ..change_of(at, step.transition, other, faults)
            }),
        }
    });
    changes.extend(passed_hint_windows(&changes, settings, lab.now()));
    drop_faults_that_left_at_once(lab, &mut changes);
    for moment in changes.chunk_by_mut(|one, other| one.at == other.at) {
        name_groups(lab, moment);
        for index in 0..moment.len() {
            moment[index].is_side_effect |= moment.iter().any(|main| main.includes(&moment[index]));
        }
    }
    changes
}

/// Drops each fault that never held, because its node was removed at the same moment.
fn drop_faults_that_left_at_once(lab: &Lab, changes: &mut Vec<ClusterChange>) {
    let departures: Vec<Instant> = changes
        .iter()
        .filter(|change| change.kind == ChangeKind::Leave)
        .map(|change| change.at)
        .collect();
    changes.retain(|change| match (&change.subject, change.fault) {
        (Subject::Fault(_), Some(fault)) if departures.contains(&change.at) => {
            faults_at(lab, change.at).holds(fault)
        }
        _ => true,
    });
}

/// Whether a step only puts a node that joins at that moment on one side of a partition.
fn places_new_node(earlier: &[ClusterChange], step: FaultStep<'_>, faults: &ActiveFaults) -> bool {
    let mut moment = earlier.iter().rev().take_while(|change| change.at == step.at);
    moment.any(|change| match (&change.subject, change.kind, step.transition) {
        (Subject::Node(node), ChangeKind::Join, Transition::Cut(links)) => {
            faults.only_place(links, *node)
        }
        _ => false,
    })
}

/// Marks each node that has been down for the whole hint window at a moment between the last change and `until`.
fn passed_hint_windows(
    changes: &[ClusterChange],
    settings: &Settings,
    until: Instant,
) -> Vec<ClusterChange> {
    let Some(last) = changes.last().filter(|_| settings.hints.on) else { return Vec::new() };
    let window = settings.hints.window;
    let [first, end] =
        [last.at, until].map(|at| changes.partition_point(|change| change.at + window <= at));
    let passed = |index: usize| {
        let stop = &changes[index];
        let Subject::Node(node) = stop.subject else { return None };
        let is_still_down = stop.fault.is_some()
            && changes[index + 1..].iter().all(|later| later.subject != stop.subject);
        is_still_down.then(|| {
            ClusterChange::new(
                stop.at + window,
                Subject::Hints(node),
                text!("hint window for {node} over"),
            )
        })
    };
    (first..end).filter_map(passed).collect()
}

/// Merges changes into the state that results from them: the last change of each subject and any wipe, oldest first.
pub fn resulting_state<'list>(
    changes: impl IntoIterator<Item = &'list ClusterChange>,
) -> Vec<ClusterChange> {
    let mut state: Vec<&ClusterChange> = Vec::new();
    for change in changes {
        state.retain(|earlier| {
            earlier.subject != change.subject || (earlier.is_wipe && !change.is_wipe)
        });
        state.push(change);
    }
    state.into_iter().cloned().collect()
}

/// Returns the R and W and the faults that hold at a moment. `changes` are those of the run.
pub fn lasting_state(lab: &Lab, changes: &[ClusterChange], at: Instant) -> Vec<ClusterChange> {
    let faults = faults_at(lab, at);
    let quorum =
        changes.iter().rfind(|change| change.at <= at && change.subject == Subject::Quorum);
    let lasting = faults.list().into_iter().map(|fault| state_of(at, fault, &faults));
    let mut lasting: Vec<ClusterChange> = lasting.collect();
    name_groups(lab, &mut lasting);
    quorum.cloned().into_iter().chain(lasting).collect()
}

fn quorum_label(names_n: bool, quorum: Quorum, levels: Levels) -> String {
    let name = |level: Option<Level>, size: u16| {
        level.map_or(size.to_string(), |level| level.name().to_owned())
    };
    let label =
        format!("R {}, W {}", name(levels.read, quorum.r()), name(levels.write, quorum.w()));
    if names_n { format!("N {}, {label}", quorum.n()) } else { label }
}

/// Names what a workload has changed, or else its rate.
fn workload_label(old: Option<&Workload>, new: Option<&Workload>) -> String {
    let Some(new) = new else { return text!("{name} off", name = text!("Traffic")) };
    match old.filter(|old| Workload { rate: new.rate, ..(*old).clone() } != *new) {
        None => text!("{rate} requests/s", rate = rounded(new.rate, 1)),
        Some(old) if Workload { read_share: new.read_share, ..old.clone() } == *new => {
            text!("{share} reads", share = percent(new.read_share))
        }
        Some(old) if Workload { keys: new.keys, ..old.clone() } == *new => {
            count!(new.keys, "# key", "# keys")
        }
        Some(_) => text!("other traffic").to_owned(),
    }
}

/// Words the value of a setting, or returns `None` for the rarer ones.
fn setting_label(path: &str, settings: &Settings) -> Option<String> {
    let Settings { hints, anti_entropy, streaming, quorum, .. } = settings;
    let switch =
        |name: &str, is_on: bool| if is_on { text!("{name} on") } else { text!("{name} off") };
    let every =
        |name: &str, period| text!("{name} every {time}", time = configured_duration(period));
    let limited = |name: &str, rate: u32| text!("{name} at {rate} keys/s");
    Some(match path {
        "read_repair" => switch(text!("Read repair"), settings.read_repair != ReadRepair::Off),
        "quorum.sloppy" => switch(text!("Sloppy quorum"), quorum.sloppy),
        "quorum.speculation" => switch(text!("Speculative reads"), quorum.speculation.is_some()),
        "gossip.on" => switch(text!("Gossip"), settings.gossip.on),
        "hints.on" => switch(text!("Hinted handoff"), hints.on),
        "hints.period" => every(text!("Hints"), hints.period),
        "hints.keys_per_second" => limited(text!("Hints"), hints.keys_per_second),
        "hints.window" => text!("hint window {time}", time = configured_duration(hints.window)),
        "anti_entropy.on" => switch(text!("Anti-entropy"), anti_entropy.on),
        "anti_entropy.period" => every(text!("Anti-entropy"), anti_entropy.period),
        "anti_entropy.keys_per_second" => {
            limited(text!("Anti-entropy"), anti_entropy.keys_per_second)
        }
        "streaming.on" => switch(text!("Streaming"), streaming.on),
        "streaming.keys_per_second" => limited(text!("Streaming"), streaming.keys_per_second),
        _ => return None,
    })
}

/// Labels an intervention, after which these faults hold.
fn change_of(
    at: Instant,
    transition: Transition<'_>,
    intervention: &Intervention,
    faults: &ActiveFaults,
) -> ClusterChange {
    let of_node = |node, label| ClusterChange::new(at, Subject::Node(node), label);
    match transition {
        Transition::Begin(fault) if let Intervention::Loss(share) = intervention => ClusterChange {
            label: text!("{share} message loss", share = percent(*share)),
            ..state_of(at, fault, faults)
        },
        Transition::Begin(fault) | Transition::End(fault) => state_of(at, fault, faults),
        Transition::Wipe(node) => ClusterChange {
            label: text!("{node} wiped"),
            is_wipe: true,
            ..state_of(at, Fault::Down(node), faults)
        },
        Transition::HealLinks([(from, to)]) => ClusterChange {
            label: text!("{from} \u{2192} {to} healed"),
            ..state_of(at, Fault::Cuts, faults)
        },
        Transition::Cut(_) | Transition::HealLinks(_) => state_of(at, Fault::Cuts, faults),
        Transition::Join(node) => of_node(node, text!("{node} joins")),
        Transition::Leave(node) => of_node(node, text!("{node} leaves")),
        Transition::Remove(node) => of_node(node, text!("{node} removed")),
        Transition::Change(aspect) => {
            let label = match intervention {
                Intervention::Latency(latency) if latency.mean_us().is_finite() => {
                    text!("mean delay {ms} ms", ms = rounded(latency.mean_us() / 1e3, 1))
                }
                Intervention::Latency(_) | Intervention::Legs(_) => {
                    text!("other delays").to_owned()
                }
                Intervention::Regions(Some(regions)) => {
                    text!("centres {time} apart", time = configured_duration(regions.apart))
                }
                Intervention::Sync(..) => text!("trees compared").to_owned(),
                other => describe_intervention(other),
            };
            ClusterChange::new(at, Subject::Other(aspect), label)
        }
        Transition::JoinHeard(_) | Transition::Ring(_) => {
            unreachable!("these are no interventions")
        }
    }
}

/// Labels a fault as holding, or as ended.
fn state_of(at: Instant, fault: Fault, faults: &ActiveFaults) -> ClusterChange {
    let holds = faults.holds(fault);
    let label = match (fault, holds) {
        (Fault::Down(node), true) => text!("{node} down"),
        (Fault::Paused(node), true) => text!("{node} paused"),
        (Fault::Down(node) | Fault::Paused(node), false) => text!("{node} back"),
        (Fault::Slow(node), true) => text!("{node} slow"),
        (Fault::Slow(node), false) => text!("{node} fast"),
        (Fault::Overloaded(node), true) => text!("{node} overloaded"),
        (Fault::Overloaded(node), false) => text!("{node} relieved"),
        (Fault::WrongClock(node), true) => text!("clock of {node} wrong"),
        (Fault::WrongClock(node), false) => text!("clock of {node} right"),
        (Fault::Cuts, true) => match faults.cuts().take(2).collect::<Vec<_>>()[..] {
            [(from, to)] => text!("{from} \u{2192} {to} cut"),
            _ if faults.sides().is_empty() => text!("links cut").to_owned(),
            _ => text!("partition").to_owned(),
        },
        (Fault::Cuts, false) => text!("healed").to_owned(),
        (Fault::Clog(from, to), true) => text!("{from} \u{2192} {to} clogged"),
        (Fault::Clog(from, to), false) => text!("{from} \u{2192} {to} unclogged"),
        (Fault::SlowLink(from, to), true) => text!("{from} \u{2192} {to} slow"),
        (Fault::SlowLink(from, to), false) => text!("{from} \u{2192} {to} fast"),
        (Fault::LossyLink(from, to), true) => text!("{from} \u{2192} {to} lossy"),
        (Fault::LossyLink(from, to), false) => text!("{from} \u{2192} {to} restored"),
        (Fault::Loss, true) => text!("message loss").to_owned(),
        (Fault::Loss, false) => text!("message loss off").to_owned(),
        (Fault::UnreliableLinks, _) => text!("lossy links").to_owned(),
    };
    let subject = if let Impact::Stops(node) = fault.impact() {
        Subject::Node(node)
    } else {
        Subject::Fault(fault)
    };
    ClusterChange { fault: holds.then_some(fault), ..ClusterChange::new(at, subject, label) }
}
