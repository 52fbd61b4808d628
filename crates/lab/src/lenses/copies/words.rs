//! An operation and the state of the cluster, in words that need no glossary.

use ringside_language::{count, text};
use ringside_sim::{ClientId, Endpoint, Intervention};
use ringside_store::{NodeId, Operation, RequestId};

use super::{CopyFrame, LastWrite};
use crate::lab::Lab;
use crate::lenses::frame::{Frame, OperationFrame, OutcomeFrame, VersionFrame};
use crate::observers::{Anomaly, joined_words};
use crate::words::{capital, client_text, first_few, length, list, shortened};

/// The most nodes or values that a sentence names.
const NAMED: usize = 3;
/// The most letters of a value in a sentence.
const LETTERS_MAX: usize = 24;

/// A sentence of two lines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sentence {
    /// What happens.
    pub point: String,
    /// Its reason or its consequence.
    pub detail: String,
}

/// An operation as its client sees it.
#[derive(Clone, Debug, PartialEq)]
pub struct Answer {
    /// The operation.
    pub request: RequestId,
    /// The node that asks the copies, once one has accepted it.
    pub coordinator: Option<NodeId>,
    /// Who asks: `you`.
    pub who: &'static str,
    /// The outcome in a word or two, such as `you read`, or `None` while the client waits.
    pub verb: Option<&'static str>,
    /// The values that were read or written; `None` stands for a delete.
    pub values: Option<Vec<Option<String>>>,
    /// The write that a stale read has missed, if the journal still has it.
    pub missed: Option<VersionFrame>,
    /// Whether it has failed or is stale.
    pub is_warning: bool,
    /// Its anomalies, or else the time that it took.
    pub detail: String,
}

impl Sentence {
    /// Creates a sentence from its two lines.
    pub fn new(point: impl Into<String>, detail: impl Into<String>) -> Self {
        Self { point: point.into(), detail: detail.into() }
    }
}

pub(super) fn answer(operation: &OperationFrame, last: Option<&LastWrite>) -> Answer {
    let is_read = operation.operation == Operation::Get;
    let outcome = operation.outcome.as_ref();
    let is_stale = operation.anomalies.iter().any(Anomaly::is_stale);
    Answer {
        request: operation.request,
        coordinator: operation.coordinator,
        who: match operation.client {
            ClientId::USER => text!("you"),
            _ => text!("a client"),
        },
        verb: outcome.map(|it| match (it.ok, is_read, operation.client) {
            (false, ..) => text!("failed"),
            (_, true, ClientId::USER) => text!("you read"),
            (_, true, _) => text!("it read"),
            (_, false, _) => text!("written"),
        }),
        values: outcome.filter(|it| it.ok).map(|it| {
            let read = it.versions.iter().filter_map(|it| it.value.clone());
            if is_read { read.map(Some).collect() } else { vec![operation.value.clone()] }
        }),
        missed: missed(operation, last).map(|it| it.version.clone()),
        is_warning: is_stale || outcome.is_some_and(|it| !it.ok),
        detail: match (outcome, operation.anomalies.as_slice()) {
            (None, _) => String::new(),
            (Some(outcome), []) => text!("It took {time}.", time = length(outcome.latency)),
            (_, [Anomaly::Stale { age, .. }]) => {
                text!("A newer write was confirmed {time} before.", time = length(*age))
            }
            (_, anomalies) => format!("{}.", capital(&joined_words(anomalies))),
        },
    }
}

/// Returns the last write if the read is stale and lacks it.
fn missed<'a>(read: &OperationFrame, last: Option<&'a LastWrite>) -> Option<&'a LastWrite> {
    let returned = &read.outcome.as_ref()?.versions;
    last.filter(|it| {
        read.anomalies.iter().any(Anomaly::is_stale) && !returned.contains(&it.version)
    })
}

/// Whether a change of the cluster has a sentence.
pub(super) const fn is_told(change: &Intervention) -> bool {
    matches!(
        change,
        Intervention::Quorum(_)
            | Intervention::Crash(_)
            | Intervention::Wipe(_)
            | Intervention::Restart(_)
            | Intervention::Cut { .. }
            | Intervention::Heal
    )
}

/// Describes the latest change of the cluster, or else the copies at rest.
pub(super) fn of_cluster(frame: &Frame, change: Option<&Intervention>) -> Sentence {
    let (n, r, w) = (frame.quorum.n(), frame.quorum.r(), frame.quorum.w());
    let point = match change {
        Some(Intervention::Quorum(_)) => {
            let point = text!("A write waits for {w} of {n}, and a read for {r}.");
            return Sentence::new(point, frame.promise.plain_words());
        }
        Some(Intervention::Crash(node)) => text!("{node} is down. Its disk stays."),
        Some(Intervention::Wipe(node)) => text!("{node} is down, and its disk is empty."),
        Some(Intervention::Restart(node)) => text!("{node} is back."),
        Some(_) if !frame.cuts.is_empty() => text!("The network is cut.").to_owned(),
        Some(Intervention::Heal) => text!("The network is whole again.").to_owned(),
        _ => {
            let nodes = frame.nodes.iter().filter(|node| !node.status.is_gone()).count();
            count!(
                u64::from(n).min(nodes as u64),
                "# of {nodes} computers keeps a copy of each value.",
                "# of these {nodes} computers keep a copy of one value."
            )
        }
    };
    let held =
        frame.key.as_ref().and_then(|key| Some((key.agreed, &key.replicas.first()?.versions)));
    let detail = match held {
        None => String::new(),
        Some((false, _)) => text!("The copies do not agree.").to_owned(),
        Some((true, versions)) if versions.iter().all(|it| it.value.is_none()) => {
            text!("No copy has a value.").to_owned()
        }
        Some((true, versions)) => text!("Every copy has {value}.", value = values(versions)),
    };
    Sentence { point, detail }
}

pub(super) fn of_operation(
    lab: &Lab,
    operation: &OperationFrame,
    last: Option<&LastWrite>,
    copies: &[CopyFrame],
) -> Sentence {
    let is_read = operation.operation == Operation::Get;
    let Some(outcome) = &operation.outcome else { return under_way(lab, operation) };
    if !outcome.ok {
        let point =
            if is_read { text!("The read fails.") } else { text!("The write is not confirmed.") };
        let detail = match (operation.lamps.len(), usize::from(operation.needed)) {
            (_, 0) => text!("No node accepted it, so no replica was asked.").to_owned(),
            (got, needed) if got >= needed => {
                text!("The answer did not reach the client in time.").to_owned()
            }
            (got, needed) if is_read => text!("Answers in time: {got} of the {needed} needed."),
            (got, needed) => {
                text!("Answers in time: {got} of the {needed} needed. What was stored stays.")
            }
        };
        return Sentence::new(point, detail);
    }
    if is_read {
        return of_read(lab, operation, outcome, missed(operation, last), copies);
    }
    if operation.anomalies.iter().any(|it| matches!(it, Anomaly::Lost { .. })) {
        return Sentence::new(
            text!("The write was confirmed, and is lost."),
            text!("No copy has it any more."),
        );
    }
    let counted: Vec<NodeId> = operation.lamps.iter().map(|lamp| lamp.node).collect();
    Sentence::new(
        text!("The write counts."),
        text!("It was confirmed by {nodes}.", nodes = names(&counted)),
    )
}

fn under_way(lab: &Lab, operation: &OperationFrame) -> Sentence {
    let is_own = operation.client == ClientId::USER;
    let quorum = lab.run.cluster.quorum();
    let needed = |size| if operation.coordinator.is_some() { operation.needed } else { size };
    if operation.operation == Operation::Get {
        let point = if is_own { text!("You read.") } else { text!("Now a client reads.") };
        let detail = count!(needed(quorum.r()), "# answer is enough.", "It takes # answers.");
        return Sentence::new(point, detail);
    }
    let point = match (operation.value.as_deref().map(short), is_own) {
        (Some(value), true) => text!("You write {value}."),
        (Some(value), false) => text!("A client writes {value}."),
        (None, true) => text!("You delete the value.").to_owned(),
        (None, false) => text!("A client deletes the value.").to_owned(),
    };
    let detail = count!(
        needed(quorum.w()),
        "Once # node has it, the write counts.",
        "Once # nodes have it, the write counts."
    );
    Sentence { point, detail }
}

fn of_read(
    lab: &Lab,
    read: &OperationFrame,
    outcome: &OutcomeFrame,
    missed: Option<&LastWrite>,
    copies: &[CopyFrame],
) -> Sentence {
    let value = values(&outcome.versions);
    let found = outcome.versions.iter().filter(|it| it.value.is_some()).count();
    let counted: Vec<NodeId> = read.lamps.iter().map(|lamp| lamp.node).collect();
    let nodes = names(&counted);
    if read.anomalies.iter().any(Anomaly::is_stale) {
        let point = match found {
            1 => text!("The read gets {value}, the old value."),
            _ => text!("The read gets {value}, and misses a write."),
        };
        let is_coming = |write: &&LastWrite| {
            counted.iter().all(|node| {
                lab.in_flight()
                    .any(|it| it.request == write.request && it.to == Endpoint::Node(*node))
            })
        };
        let detail =
            match missed.filter(is_coming).and_then(|it| it.version.value.as_deref()).map(short) {
                Some(value) => text!("Nothing is lost: {value} is still on its way to {nodes}."),
                None => text!("The last write was not on {nodes} when the read came."),
            };
        return Sentence { point, detail };
    }
    let shared: Vec<NodeId> = copies.iter().filter(|it| it.is_shared()).map(|it| it.node).collect();
    let detail = if found > 1 {
        text!("The store keeps them side by side until a write replaces them.").to_owned()
    } else if !read.anomalies.is_empty() {
        format!("{}.", capital(&joined_words(&read.anomalies)))
    } else if shared.is_empty() || shared.len() == counted.len() {
        text!("The answer came from {nodes}.")
    } else {
        text!("It heard {nodes}. The newer value, from {shared}, counts.", shared = names(&shared))
    };
    Sentence { point: text!("The read gets {value}."), detail }
}

fn names(nodes: &[NodeId]) -> String {
    if nodes.len() > NAMED { first_few(nodes, NAMED) } else { list(nodes) }
}

fn values(versions: &[VersionFrame]) -> String {
    let values: Vec<String> =
        versions.iter().filter_map(|it| it.value.as_deref().map(short)).collect();
    match values.len() {
        0 => text!("nothing").to_owned(),
        1..=NAMED => list(&values),
        number => text!("{number} values"),
    }
}

fn short(value: &str) -> String {
    shortened(&client_text(value), LETTERS_MAX)
}
