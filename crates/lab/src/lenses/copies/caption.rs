//! The caption of the ring, and the rule that chooses its subject.

use ringside_language::text;
use ringside_sim::{ClientId, Entry, EntryKind, Intervention};
use ringside_store::version::Siblings;
use ringside_store::{Instant, NodeId};

use super::holdings::Holdings;
use super::join::Join;
use super::repairs::Repair;
use crate::lab::Lab;
use crate::lenses::frame::{Frame, OperationFrame};
use crate::words::{client_text, first_few, list, shortened};

/// The most nodes or values that a caption names.
const NAMED: usize = 3;
/// The most letters of a value or a key in a caption.
const LETTERS_MAX: usize = 24;

/// A caption of two lines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sentence {
    /// What happens.
    pub point: String,
    /// Its reason or its consequence.
    pub detail: String,
}

impl Sentence {
    /// Creates a sentence from its two lines.
    pub fn new(point: impl Into<String>, detail: impl Into<String>) -> Self {
        Self { point: point.into(), detail: detail.into() }
    }
}

/// What a caption may be about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Narration {
    /// Requests, changes of the cluster, and repairs.
    Everything,
    /// Requests and changes only, for a pace at which repairs pass too quickly to be read.
    WithoutRepairs,
}

/// What a caption is about.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Topic {
    /// The replicas at rest, or a change of the cluster that has no topic of its own.
    #[default]
    Cluster,
    /// The selected operation.
    Request,
    /// A crash or a partition that the nodes have not noticed yet.
    UnnoticedFault,
    /// A repair of the key in the background.
    Repair(Repair),
    /// A node that joins.
    Join(Join),
}

/// The subject of a caption.
pub(super) enum Subject<'run> {
    /// The selected operation, with the repair that it has caused if there is one.
    Request(&'run OperationFrame, Option<Repair>),
    Repair(Repair),
    Join(Join),
    /// The journal entry of a change of the cluster.
    Change(&'run Entry, &'run Intervention),
    Rest,
}

impl Subject<'_> {
    pub(super) const fn operation(&self) -> Option<&OperationFrame> {
        if let Self::Request(operation, _) = self { Some(operation) } else { None }
    }

    pub(super) const fn repair(&self) -> Option<Repair> {
        if let Self::Request(_, repair) = self { *repair } else { None }
    }

    pub(super) fn topic(&self, lab: &Lab) -> Topic {
        match self {
            Self::Request(..) => Topic::Request,
            Self::Repair(repair) => Topic::Repair(*repair),
            Self::Join(join) => Topic::Join(*join),
            Self::Change(_, Intervention::Crash(_) | Intervention::Cut(_))
                if lab.is_fault_unnoticed() =>
            {
                Topic::UnnoticedFault
            }
            Self::Change(..) | Self::Rest => Topic::Cluster,
        }
    }
}

impl Lab {
    /// Ranks what the caption can be about.
    ///
    /// The selected operation comes first for as long as its client waits. After that the latest of these leads: the
    /// operation's outcome, a change of the cluster, and a repair of the key. A repair that the operation has caused
    /// is told with its outcome, and one that another client has caused does not displace it.
    pub(super) fn subject<'run>(
        &'run self,
        holdings: &Holdings,
        operation: Option<&'run OperationFrame>,
        narration: Narration,
    ) -> Subject<'run> {
        let ended = match operation {
            Some(open @ OperationFrame { outcome: None, .. }) => {
                return Subject::Request(open, None);
            }
            Some(OperationFrame { outcome: Some(outcome), .. }) => outcome.at,
            None => Instant::ZERO,
        };
        let change = self.last_change(ended);
        let leading = operation.filter(|_| change.is_none());
        let repair = if narration == Narration::Everything {
            let is_told = |repair: &Repair| match leading {
                Some(operation) => {
                    repair.task == operation.request || ClientId::of(repair.task).is_background()
                }
                None => true,
            };
            let is_later = |entry: &Entry| match (change, operation) {
                (Some((change, _)), _) => entry.number > change.number,
                (None, Some(operation)) => entry.at >= operation.invoked,
                (None, None) => true,
            };
            let under_way = self.repairs_under_way(holdings, operation).into_iter().find(is_told);
            under_way.or_else(|| self.last_repair(&holdings.key, &is_later, &is_told))
        } else {
            None
        };
        match (leading, repair, change) {
            (Some(operation), _, _)
                if repair.is_none_or(|repair| repair.task == operation.request) =>
            {
                Subject::Request(operation, repair)
            }
            (_, Some(repair), _) => Subject::Repair(repair),
            (_, _, Some((_, Intervention::Join(node)))) if let Some(join) = self.join(*node) => {
                Subject::Join(join)
            }
            (_, _, Some((entry, change))) => Subject::Change(entry, change),
            _ => Subject::Rest,
        }
    }

    /// Returns the latest change of the cluster that has a caption, if it came at `since` or later.
    fn last_change(&self, since: Instant) -> Option<(&Entry, &Intervention)> {
        let mut entries = self.interventions().rev().take_while(|entry| entry.at >= since);
        entries.find_map(|entry| match &entry.kind {
            EntryKind::Intervention(change) if self.has_caption(entry, change) => {
                Some((entry, change))
            }
            _ => None,
        })
    }

    /// Returns the caption of any subject but a request.
    pub(super) fn cluster_sentence(
        &self,
        frame: &Frame,
        holdings: &Holdings,
        subject: &Subject<'_>,
    ) -> Sentence {
        match subject {
            Subject::Repair(repair) => repair.sentence(self, &holdings.key),
            Subject::Join(join) => join.sentence(frame.settings.streaming.on),
            Subject::Change(entry, change) => self.change_sentence(frame, holdings, entry, change),
            Subject::Rest | Subject::Request(..) => self.rest_sentence(holdings),
        }
    }
}

/// Names a few nodes: `A, B and C`.
pub(super) fn names(nodes: &[NodeId]) -> String {
    if nodes.len() > NAMED { first_few(nodes, NAMED) } else { list(nodes) }
}

/// Names a few values, or counts many.
pub(super) fn values<'value>(values: impl Iterator<Item = &'value str>) -> String {
    let values: Vec<String> = values.map(short).collect();
    match values.len() {
        0 => text!("nothing").to_owned(),
        1..=NAMED => list(&values),
        number => text!("{number} values"),
    }
}

/// Names the values of some versions. If all versions are tombstones, it names the delete.
pub(super) fn values_of(siblings: &Siblings) -> String {
    if siblings.is_live() || siblings.is_empty() {
        values(siblings.values().map(ringside_store::Value::as_str))
    } else {
        text!("the delete").to_owned()
    }
}

/// Shortens a value or a key for a caption.
pub(super) fn short(text: &str) -> String {
    shortened(&client_text(text), LETTERS_MAX)
}
