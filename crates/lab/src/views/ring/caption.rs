//! The caption of the Ring view, and the rule that chooses its subject.
//!
//! The caption is about the selected key. A *change* is an intervention in the cluster, such as a crash or a partition.

use ringside_language::text;
use ringside_sim::{ClientId, Entry, EntryKind, Intervention};
use ringside_store::version::{Siblings, Version};
use ringside_store::{Instant, NodeId};

use super::changes::change_caption;
use super::changes::has_caption;
use super::changes::{idle_caption, quorum_sizes_caption};
use super::handled::describe_handled_message;
use super::holdings::ReplicaVersions;
use super::join::Join;
use super::join::join_progress;
use super::repairs::Repair;
use super::repairs::recent_repairs;
use super::repairs::repairs_under_way;
use crate::format::{first_few, list, short_key, short_value};
use crate::frame::{Frame, OperationFrame};
use crate::lab::Lab;

/// The maximum number of nodes or values that a caption lists by name.
const MAX_LISTED: usize = 3;

/// A caption of two lines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Caption {
    /// The first line, which says what happens.
    pub headline: String,
    /// The second line, which gives the reason or the consequence.
    pub detail: String,
}

impl Caption {
    /// Creates a caption from its two lines.
    pub fn new(headline: impl Into<String>, detail: impl Into<String>) -> Self {
        Self { headline: headline.into(), detail: detail.into() }
    }

    /// Makes the headline of a caption about one key name that key while traffic runs.
    #[must_use]
    pub fn about_key(self, lab: &Lab, key: &str) -> Self {
        Self { headline: about_key(lab, key, self.headline), ..self }
    }
}

/// Makes a sentence about one key name that key while traffic runs. It would otherwise seem to be about the whole store.
pub(super) fn about_key(lab: &Lab, key: &str, sentence: String) -> String {
    if key.is_empty() || !lab.workload().on {
        return sentence;
    }
    let key = short_key(key);
    if sentence.contains(&text!("“{key}”")) {
        sentence
    } else {
        text!("Key “{key}”: {sentence}")
    }
}

/// Takes the label of [`Caption::about_key`] off a sentence.
pub fn without_key<'text>(key: &str, sentence: &'text str) -> &'text str {
    let label = text!("Key “{key}”: {sentence}", key = short_key(key), sentence = "");
    sentence.trim_prefix(&label)
}

/// The kinds of events that captions may describe.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Narration {
    /// Requests, changes to the cluster, and repairs.
    Everything,
    /// Requests and changes only, for playback speeds at which a repair's caption would pass too quickly to read.
    WithoutRepairs,
    /// Everything but how long a request took, for a run in which time is not the point.
    WithoutTimes,
    /// Requests and repairs only, because the user has picked the key after the last change.
    WithoutChanges,
    /// Only the sizes of the quorums, because the user has asked how they overlap.
    Overlap,
}

/// The kind of a caption's subject. The app receives this in place of the whole `CaptionSubject`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Topic {
    /// The state of the replicas while nothing happens, or a change to the cluster that has no more specific topic.
    #[default]
    Cluster,
    /// The selected operation.
    Operation,
    /// A crash or a partition that the nodes have not noticed yet.
    UnnoticedFault,
    /// A background repair of the key.
    Repair(Repair),
    /// A node that joins the cluster.
    Join(Join),
}

/// What a caption is about. Unlike a [`Topic`], it borrows the data that is needed to write the caption.
pub(super) enum CaptionSubject<'run> {
    /// The selected operation, with the repair that it caused, if any.
    Operation(&'run OperationFrame, Option<Repair>),
    Repair(Repair),
    Join(Join),
    /// A change to the cluster, with its journal entry.
    Change(&'run Entry, &'run Intervention),
    /// The sizes of the quorums.
    Overlap,
    /// Nothing is happening.
    Idle,
}

impl CaptionSubject<'_> {
    /// Returns the subject's operation, if it has one.
    pub(super) const fn operation(&self) -> Option<&OperationFrame> {
        if let Self::Operation(operation, _) = self { Some(operation) } else { None }
    }

    /// Returns the repair that the operation caused, if the subject is an operation.
    pub(super) const fn caused_repair(&self) -> Option<Repair> {
        if let Self::Operation(_, repair) = self { *repair } else { None }
    }

    /// Whether the subject is the choice of N, R and W.
    pub(super) const fn is_choice_of_quorums(&self) -> bool {
        matches!(self, Self::Overlap | Self::Change(_, Intervention::Quorum(_)))
    }

    /// Returns the time of a person's request, or of a change that the user has made.
    pub(super) fn action_time(&self, lab: &Lab) -> Option<Instant> {
        let changed_at = match self {
            Self::Operation(operation, _) if operation.client.is_user() => {
                return Some(operation.outcome.as_ref().map_or(lab.now(), |outcome| outcome.at));
            }
            Self::Change(..) | Self::Join(_) => last_change(lab, Instant::ZERO)?.0.at,
            _ => return None,
        };
        lab.commands().iter().rev().map(|(at, _)| *at).find(|at| *at == changed_at)
    }

    pub(super) fn topic(&self, lab: &Lab) -> Topic {
        match self {
            Self::Operation(..) => Topic::Operation,
            Self::Repair(repair) => Topic::Repair(*repair),
            Self::Join(join) => Topic::Join(*join),
            Self::Change(_, Intervention::Crash(_) | Intervention::Cut(_))
                if lab.is_fault_unnoticed() =>
            {
                Topic::UnnoticedFault
            }
            Self::Change(..) | Self::Overlap | Self::Idle => Topic::Cluster,
        }
    }
}

/// Chooses the subject of the caption.
///
/// The selected operation is the subject for as long as its client waits. After that, the subject is whichever
/// happened last: the end of the operation, a change to the cluster, or a repair of the key.
///
/// There are two exceptions for repairs. A repair that the selected operation caused is described together with
/// that operation. A repair that another client's operation caused does not displace the selected operation.
pub(super) fn choose_subject<'run>(
    lab: &'run Lab,
    replica_versions: &ReplicaVersions,
    operation: Option<&'run OperationFrame>,
    narration: Narration,
) -> CaptionSubject<'run> {
    if narration == Narration::Overlap {
        return CaptionSubject::Overlap;
    }
    let ended_at = match operation {
        Some(in_progress @ OperationFrame { outcome: None, .. }) => {
            return CaptionSubject::Operation(in_progress, None);
        }
        Some(OperationFrame { outcome: Some(outcome), .. }) => outcome.at,
        None => Instant::ZERO,
    };
    let change = last_change(lab, ended_at);
    // A later change to the cluster displaces the operation.
    let undisplaced_operation = operation.filter(|_| change.is_none());
    let has_repairs = narration != Narration::WithoutRepairs;
    let repair = if has_repairs {
        // `task` is the ID of the client request or of the background task that caused the repair.
        let is_relevant = |repair: &Repair| match undisplaced_operation {
            Some(operation) => {
                repair.task == operation.request || ClientId::of(repair.task).is_background()
            }
            None => true,
        };
        // A completed repair counts only if it came after the change. If there is no change, the repair must have
        // come after the operation began.
        let is_recent = |entry: &Entry| match (change, operation) {
            (Some((change_entry, _)), _) => entry.number > change_entry.number,
            (None, Some(operation)) => entry.at >= operation.invoked,
            (None, None) => true,
        };
        let repair_under_way =
            repairs_under_way(lab, replica_versions, operation).into_iter().find(is_relevant);
        repair_under_way.or_else(|| {
            let repairs = recent_repairs(lab, &replica_versions.key, &is_recent);
            repairs.map(|(_, repair)| repair).find(is_relevant)
        })
    } else {
        None
    };
    match (undisplaced_operation, repair, change) {
        (Some(operation), _, _) if repair.is_none_or(|repair| repair.task == operation.request) => {
            CaptionSubject::Operation(operation, repair)
        }
        (_, Some(repair), _) => CaptionSubject::Repair(repair),
        _ if narration == Narration::WithoutChanges => CaptionSubject::Idle,
        (_, _, Some((_, Intervention::Join(node))))
            if let Some(join) = join_progress(lab, *node) =>
        {
            CaptionSubject::Join(join)
        }
        (_, _, Some((entry, change))) => CaptionSubject::Change(entry, change),
        _ => CaptionSubject::Idle,
    }
}

/// Returns the latest change to the cluster that has a caption, unless that change happened before `since`.
pub(super) fn last_change(lab: &Lab, since: Instant) -> Option<(&Entry, &Intervention)> {
    let mut entries = lab.interventions().rev().take_while(|entry| entry.at >= since);
    entries.find_map(|entry| match &entry.kind {
        EntryKind::Intervention(change) if has_caption(lab, entry, change) => Some((entry, change)),
        _ => None,
    })
}

/// Describes what was done to a message or to the cluster since the last vote or the end of an operation.
pub(super) fn news_during(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    operation: &OperationFrame,
) -> Option<String> {
    let last_vote = operation.counted_votes.last().map_or(operation.invoked, |vote| vote.at);
    let since = operation.outcome.as_ref().map_or(last_vote, |outcome| outcome.at);
    describe_handled_message(lab, since).or_else(|| {
        let invoked = lab.observers.operation_log.get(operation.request)?.invoked.number;
        let (entry, change) =
            last_change(lab, since).filter(|(entry, _)| entry.number > invoked)?;
        Some(change_caption(lab, frame, replica_versions, entry, change).headline)
    })
}

/// Returns the caption for a repair, a join, a change or an idle cluster. The caller passes an operation only if it
/// could not analyse that operation, and then gets the idle caption.
pub(super) fn cluster_caption(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    subject: &CaptionSubject<'_>,
) -> Caption {
    let caption = match subject {
        CaptionSubject::Repair(repair) => {
            repair.caption(lab, replica_versions).about_key(lab, replica_versions.key.name())
        }
        CaptionSubject::Join(join) => join.caption(frame),
        CaptionSubject::Change(entry, change) => {
            change_caption(lab, frame, replica_versions, entry, change)
        }
        CaptionSubject::Overlap => quorum_sizes_caption(lab, frame, replica_versions),
        CaptionSubject::Idle | CaptionSubject::Operation(..) => idle_caption(lab, replica_versions),
    };
    Caption {
        detail: describe_handled_message(lab, lab.now()).unwrap_or(caption.detail),
        ..caption
    }
}

/// Lists nodes by name, such as `A, B and C`. A long list is shortened.
pub(crate) fn list_nodes(nodes: &[NodeId]) -> String {
    if nodes.len() > MAX_LISTED { first_few(nodes, MAX_LISTED) } else { list(nodes) }
}

/// Lists the names of values, or gives only their number if there are many.
pub(super) fn list_values(names: impl Iterator<Item = String>) -> String {
    let values: Vec<String> = names.collect();
    match values.len() {
        0 => text!("nothing").to_owned(),
        1..=MAX_LISTED => list(&values),
        number => text!("{number} values"),
    }
}

/// Lists the values of `siblings`. Returns "the delete" if all the versions are tombstones.
pub(super) fn list_sibling_values(siblings: &Siblings) -> String {
    if siblings.is_live() || siblings.is_empty() {
        list_values(siblings.iter().map(|version| version_name(version)))
    } else {
        text!("the delete").to_owned()
    }
}

pub(super) fn version_name(version: &Version) -> String {
    let value = version.value.as_ref();
    value.map_or_else(|| text!("the delete").to_owned(), |value| short_value(value.as_str()))
}
