//! The changes to the cluster, each with a short label, for the markers and bands of a chart over time.

use std::mem::{Discriminant, discriminant};

use ringside_language::text;
use ringside_sim::{ClockSkew, Entry, EntryKind, Intervention};
use ringside_store::settings::ReadRepair;
use ringside_store::{Duration, Instant, Level, Levels, NodeId, Quorum, Settings};

use crate::format::{configured_duration, describe_intervention, rounded, setting_changes};
use crate::lab::Lab;
use crate::observers::{Outages, begins_phase};

/// A change that can explain a turn in a chart.
#[derive(Clone, Debug, PartialEq)]
pub struct ClusterChange {
    /// Its time.
    pub at: Instant,
    /// What it changes. It holds until the next change of the same subject.
    pub subject: Subject,
    /// The state from then on, such as `C down`.
    pub label: String,
    /// Whether that state is a fault.
    pub is_fault: bool,
    /// Whether a node loses its data, which its restart does not undo.
    pub is_wipe: bool,
}

/// A part of the cluster's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    /// N, R and W, or the consistency levels.
    Quorum,
    /// The cut links.
    Partition,
    /// Whether a node runs, and is a member.
    Node(NodeId),
    /// The hints for a node that is down.
    Hints(NodeId),
    /// The setting of the store with this path.
    Setting(String),
    /// What one kind of intervention changes at these nodes, or everywhere.
    Other(Discriminant<Intervention>, Vec<NodeId>),
}

/// A span of time in which a fault lasted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultSpan {
    /// Its beginning.
    pub from: Instant,
    /// Its end, or `None` if it still lasts.
    pub until: Option<Instant>,
}

/// Lists the changes of the run so far, oldest first. The first names the R and W with which the run began.
pub fn changes(lab: &Lab) -> Vec<ClusterChange> {
    let usual_n = lab.run.first_quorum.n();
    let label = quorum_label(usual_n, lab.run.first_quorum, lab.scenario().cluster.levels());
    let mut changes = vec![ClusterChange {
        at: Instant::ZERO,
        subject: Subject::Quorum,
        label,
        is_fault: false,
        is_wipe: false,
    }];
    let mut settings = &lab.scenario().store;
    let mut outages = Outages::default();
    for (at, intervention) in
        lab.interventions().filter(|entry| begins_phase(entry)).filter_map(timed)
    {
        changes.extend(passed_hint_windows(&changes, settings, at));
        outages.apply(intervention);
        let is_wipe = matches!(intervention, Intervention::Wipe(_));
        let mut add = |subject, label, is_fault| {
            changes.push(ClusterChange { at, subject, label, is_fault, is_wipe });
        };
        match intervention {
            Intervention::Quorum(quorum) => {
                add(Subject::Quorum, quorum_label(usual_n, *quorum, Levels::default()), false);
            }
            Intervention::Levels { levels, quorum } => {
                add(Subject::Quorum, quorum_label(usual_n, *quorum, *levels), false);
            }
            Intervention::Cut(_) | Intervention::Mend(_) | Intervention::Heal => {
                let label =
                    if outages.has_partition() { text!("partition") } else { text!("healed") };
                add(Subject::Partition, label.to_owned(), outages.has_partition());
            }
            Intervention::Settings(new) => {
                // Backwards, a switch comes before the settings that it needs.
                for (path, value) in
                    setting_changes(std::mem::replace(&mut settings, new), new).into_iter().rev()
                {
                    let label =
                        setting_label(&path, new).unwrap_or_else(|| format!("{path} = {value}"));
                    add(Subject::Setting(path), label, false);
                }
            }
            other => add(subject_of(other), label_of(other), is_fault(other)),
        }
    }
    changes.extend(passed_hint_windows(&changes, settings, lab.now()));
    changes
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
        let is_still_down =
            stop.is_fault && changes[index + 1..].iter().all(|later| later.subject != stop.subject);
        is_still_down.then(|| ClusterChange {
            at: stop.at + window,
            subject: Subject::Hints(node),
            label: text!("hint window for {node} over"),
            is_fault: false,
            is_wipe: false,
        })
    };
    (first..end).filter_map(passed).collect()
}

/// Merges changes into the state that results from them: the last change of each subject, oldest first.
pub fn resulting_state<'list>(
    changes: impl IntoIterator<Item = &'list ClusterChange>,
) -> Vec<ClusterChange> {
    let mut state: Vec<&ClusterChange> = Vec::new();
    for change in changes {
        // Healing also ends the other faults of single links.
        let heals = change.subject == Subject::Partition && !change.is_fault;
        state.retain(|earlier| match &earlier.subject {
            Subject::Other(_, ends) if heals && ends.first() != ends.last() => false,
            subject => *subject != change.subject,
        });
        state.push(change);
    }
    state.into_iter().cloned().collect()
}

fn quorum_label(usual_n: u16, quorum: Quorum, levels: Levels) -> String {
    let name = |level: Option<Level>, size: u16| {
        level.map_or(size.to_string(), |level| level.name().to_owned())
    };
    let label =
        format!("R {}, W {}", name(levels.read, quorum.r()), name(levels.write, quorum.w()));
    if quorum.n() == usual_n { label } else { format!("N {}, {label}", quorum.n()) }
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

fn subject_of(intervention: &Intervention) -> Subject {
    let nodes = match *intervention {
        Intervention::Crash(node)
        | Intervention::Wipe(node)
        | Intervention::Pause(node)
        | Intervention::Restart(node)
        | Intervention::Resume(node)
        | Intervention::Remove { node, .. }
        | Intervention::Join(node)
        | Intervention::Leave(node) => return Subject::Node(node),
        Intervention::Unclog { from, to, .. } => {
            return subject_of(&Intervention::Clog { from, to });
        }
        Intervention::Slow { node, .. } | Intervention::Clock { node, .. } => vec![node],
        Intervention::SlowLink { from, to, .. }
        | Intervention::LossyLink { from, to, .. }
        | Intervention::Clog { from, to } => vec![from, to],
        _ => Vec::new(),
    };
    Subject::Other(discriminant(intervention), nodes)
}

fn label_of(intervention: &Intervention) -> String {
    match intervention {
        Intervention::Crash(node) => text!("{node} down"),
        Intervention::Wipe(node) => text!("{node} wiped"),
        Intervention::Pause(node) => text!("{node} paused"),
        Intervention::Restart(node) | Intervention::Resume(node) => text!("{node} back"),
        Intervention::Join(node) => text!("{node} joins"),
        Intervention::Leave(node) => text!("{node} leaves"),
        Intervention::Remove { node, .. } => text!("{node} removed"),
        Intervention::Slow { node, by: Duration::ZERO } => text!("{node} relieved"),
        Intervention::Slow { node, .. } => text!("{node} overloaded"),
        Intervention::Clock { node, .. } if is_fault(intervention) => {
            text!("clock of {node} wrong")
        }
        Intervention::Clock { node, .. } => text!("clock of {node} right"),
        Intervention::Load(Some(workload)) => {
            text!("{rate} requests/s", rate = rounded(workload.rate, 1))
        }
        Intervention::Sync(..) => text!("trees compared").to_owned(),
        Intervention::Load(None) => text!("{name} off", name = text!("Traffic")),
        other => match other.slowed_sender() {
            Some((node, Duration::ZERO)) => text!("{node} fast"),
            Some((node, _)) => text!("{node} slow"),
            None => describe_intervention(other),
        },
    }
}

fn is_fault(intervention: &Intervention) -> bool {
    match *intervention {
        Intervention::Crash(_)
        | Intervention::Wipe(_)
        | Intervention::Pause(_)
        | Intervention::Clog { .. } => true,
        Intervention::Slow { by, .. } | Intervention::SlowLink { by, .. } => by > Duration::ZERO,
        Intervention::Clock { skew, .. } => skew != ClockSkew::default(),
        Intervention::Loss(share)
        | Intervention::Chaos(share)
        | Intervention::LossyLink { share: Some(share), .. } => share > 0.0,
        _ => false,
    }
}

/// Lists each N, R and W that was replaced by another, with the time of that change, oldest first.
pub fn former_quorums(lab: &Lab) -> Vec<(Instant, Quorum)> {
    let mut quorum = lab.run.first_quorum;
    let replaced = |(at, intervention): (Instant, &Intervention)| match *intervention {
        Intervention::Quorum(new) | Intervention::Levels { quorum: new, .. } if new != quorum => {
            Some((at, std::mem::replace(&mut quorum, new)))
        }
        _ => None,
    };
    lab.interventions().filter_map(timed).filter_map(replaced).collect()
}

/// Returns the N, R and W from before their latest change, or `None` if they have never changed.
pub fn previous_quorum(lab: &Lab) -> Option<Quorum> {
    former_quorums(lab).pop().map(|(_, quorum)| quorum)
}

/// Lists the times in which the cluster had a fault, if they have lasted beyond a moment, oldest first.
pub fn faults_since(lab: &Lab, since: Instant) -> Vec<FaultSpan> {
    spans_since(lab, since, |outages| outages.fault_count() > 0)
}

/// Lists the partitions that have lasted beyond a moment, oldest first.
pub fn partitions_since(lab: &Lab, since: Instant) -> Vec<FaultSpan> {
    spans_since(lab, since, Outages::has_partition)
}

fn spans_since(lab: &Lab, since: Instant, has_fault: fn(&Outages) -> bool) -> Vec<FaultSpan> {
    let mut outages = Outages::default();
    let mut began = None;
    let mut spans = Vec::new();
    for (at, intervention) in lab.interventions().filter_map(timed) {
        outages.apply(intervention);
        if has_fault(&outages) {
            began.get_or_insert(at);
        } else if let Some(from) = began.take()
            && at > since
        {
            spans.push(FaultSpan { from, until: Some(at) });
        }
    }
    spans.extend(began.map(|from| FaultSpan { from, until: None }));
    spans
}

const fn timed(entry: &Entry) -> Option<(Instant, &Intervention)> {
    match &entry.kind {
        EntryKind::Intervention(intervention) => Some((entry.at, intervention)),
        _ => None,
    }
}
