//! The changes to the cluster, for the markers and bands of a chart over time.

use ringside_language::text;
use ringside_sim::{Intervention, Workload};
use ringside_store::{Instant, Levels, NodeId, Quorum, Settings};

use super::groups::name_groups;
use super::state::{OtherValue, SettingValue, State};
use crate::analysis::fault_history::{faults_at, replay};
use crate::faults::{ActiveFaults, Aspect, Fault, Impact, Transition};
use crate::format::setting_changes;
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
    /// The state from then on.
    pub state: State,
    /// The fault that this state is.
    pub fault: Option<Fault>,
    /// Whether its label says that the student has made it.
    pub is_own: bool,
    /// Whether it is only a part of another change at that moment, as gossip is of the sloppy quorum.
    pub is_side_effect: bool,
}

impl ClusterChange {
    /// Creates a change that begins no fault.
    pub const fn new(at: Instant, subject: Subject, state: State) -> Self {
        Self {
            at,
            subject,
            kind: ChangeKind::Other,
            state,
            fault: None,
            is_own: false,
            is_side_effect: false,
        }
    }

    /// Words the state, such as `C down`.
    pub fn label(&self) -> String {
        let action = self.state.label();
        if self.is_own { text!("you: {action}") } else { action }
    }

    /// Whether a node loses its data, which its restart does not undo.
    pub const fn is_wipe(&self) -> bool {
        matches!(self.state, State::Wiped(_))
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
            (Subject::OtherTraffic(TrafficAspect::Writers), Subject::OtherTraffic(aspect)) => {
                *aspect != TrafficAspect::Writers
            }
            (Subject::OtherTraffic(TrafficAspect::Writers), Subject::ReadShare)
            | (Subject::Other(Aspect::Workload), Subject::Other(Aspect::Coordinator))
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
    ReadShare,
    KeyCount,
    /// The workload apart from these two and its rate.
    OtherTraffic(TrafficAspect),
    /// Anything else.
    Other(Aspect),
}

/// A part of the workload that can change by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TrafficAspect {
    Writers,
    Popularity,
    Clients,
    KindsOfWrites,
}

/// Lists the changes of the run so far, oldest first. The first names the R and W with which the run began.
pub fn changes(lab: &Lab) -> Vec<ClusterChange> {
    // Once N has changed, every label has it, so that the way back is named too.
    let mut names_n = false;
    let mut of_quorum = |at, quorum: Quorum, levels| {
        names_n |= quorum.n() != lab.run.first_quorum.n();
        ClusterChange::new(at, Subject::Quorum, State::Quorum { quorum, levels, names_n })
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
                if old.is_some() || new.is_some() {
                    changes.extend(traffic_changes(at, old.as_ref(), new.as_ref()));
                }
            }
            Intervention::Settings(new) => {
                // Backwards, a switch comes before the settings that it needs.
                for (path, value) in
                    setting_changes(std::mem::replace(&mut settings, new), new).into_iter().rev()
                {
                    let state = State::Setting(SettingValue {
                        path: path.clone(),
                        value,
                        settings: Box::new(settings.clone()),
                    });
                    changes.push(ClusterChange::new(at, Subject::Setting(path), state));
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
            ClusterChange::new(stop.at + window, Subject::Hints(node), State::HintWindowOver(node))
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
            earlier.subject != change.subject || (earlier.is_wipe() && !change.is_wipe())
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

/// Lists what a workload changes, or else gives its rate.
fn traffic_changes(
    at: Instant,
    old: Option<&Workload>,
    new: Option<&Workload>,
) -> Vec<ClusterChange> {
    let rate = ClusterChange::new(
        at,
        Subject::Other(Aspect::Workload),
        State::Rate(new.map(|new| new.rate)),
    );
    let Some((old, new)) = old.zip(new).filter(|(old, new)| old != new) else { return vec![rate] };
    let parts = |workload: &Workload| {
        let Workload { popular, exponent, delete_share, blind, modify_share, insert_share, .. } =
            *workload;
        let kinds =
            State::KindsOfWrites([delete_share, blind, modify_share, insert_share], workload.ttl);
        [
            (Subject::Other(Aspect::Workload), State::Rate(Some(workload.rate))),
            (Subject::ReadShare, State::ReadShare(workload.read_share)),
            (Subject::KeyCount, State::KeyCount(workload.keys)),
            (Subject::OtherTraffic(TrafficAspect::Clients), State::Clients(workload.clients)),
            (Subject::OtherTraffic(TrafficAspect::KindsOfWrites), kinds),
            (
                Subject::OtherTraffic(TrafficAspect::Popularity),
                State::Popularity { popular, exponent },
            ),
            (
                Subject::OtherTraffic(TrafficAspect::Writers),
                State::SharedKeys(workload.shared_keys),
            ),
        ]
    };
    let old = parts(old);
    parts(new)
        .into_iter()
        .filter(|part| !old.contains(part))
        .map(|(subject, state)| ClusterChange::new(at, subject, state))
        .collect()
}

/// Returns the change of an intervention, after which these faults hold.
fn change_of(
    at: Instant,
    transition: Transition<'_>,
    intervention: &Intervention,
    faults: &ActiveFaults,
) -> ClusterChange {
    let of_node = |node, state| ClusterChange::new(at, Subject::Node(node), state);
    match transition {
        Transition::Begin(fault) if let Intervention::Loss(share) = intervention => {
            ClusterChange { state: State::Loss(*share), ..state_of(at, fault, faults) }
        }
        Transition::Begin(fault) | Transition::End(fault) => state_of(at, fault, faults),
        Transition::Wipe(node) => {
            ClusterChange { state: State::Wiped(node), ..state_of(at, Fault::Down(node), faults) }
        }
        Transition::HealLinks([(from, to)]) => ClusterChange {
            state: State::LinkHealed(*from, *to),
            ..state_of(at, Fault::Cuts, faults)
        },
        Transition::Cut(_) | Transition::HealLinks(_) => state_of(at, Fault::Cuts, faults),
        Transition::Join(node) => of_node(node, State::Joins(node)),
        Transition::Leave(node) => of_node(node, State::Leaves(node)),
        Transition::Remove(node) => of_node(node, State::Removed(node)),
        Transition::Change(aspect) => ClusterChange::new(
            at,
            Subject::Other(aspect),
            State::Other(OtherValue(Box::new(intervention.clone()))),
        ),
        Transition::JoinHeard(_) | Transition::Ring(_) => {
            unreachable!("these are no interventions")
        }
    }
}

/// Returns the change after which a fault holds, or has ended.
fn state_of(at: Instant, fault: Fault, faults: &ActiveFaults) -> ClusterChange {
    let holds = faults.holds(fault);
    let state = match faults.cuts().take(2).collect::<Vec<_>>()[..] {
        [(from, to)] if fault == Fault::Cuts => State::LinkCut(from, to),
        [_, _] if fault == Fault::Cuts && !faults.sides().is_empty() => State::Partition,
        _ if holds => State::Holds(fault),
        _ => State::Ended(fault),
    };
    let subject = if let Impact::Stops(node) = fault.impact() {
        Subject::Node(node)
    } else {
        Subject::Fault(fault)
    };
    ClusterChange { fault: holds.then_some(fault), ..ClusterChange::new(at, subject, state) }
}
