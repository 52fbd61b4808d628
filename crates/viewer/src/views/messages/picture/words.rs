//! The wording of the labels in the Messages view, and of the picture's description.

use ringside_lab::frame::{OperationFrame, OutcomeFrame};
use ringside_lab::views::messages::{
    Arrow, FaultMark, MessageEnding, MessagesData, SequenceStep, SequenceStepKind,
};
use ringside_lab::{
    ClientId, Contents, Instant, MessageKind, NodeId, Operation, Person, RequestId,
};
use ringside_language::{count, text};

use super::marks::is_stale;
use crate::drawing::scene::TextStyle;
use crate::format;

/// The maximum width of the values in a label.
const MAX_VALUE_WIDTH: f64 = 150.0;

/// Returns the label of an operation as a clause, with the outcome if `is_over`: `Ann writes yellow: 2 of 3`.
pub(super) fn long_label(operation: &OperationFrame, is_over: bool) -> String {
    let who =
        Person::of(operation.client).map_or_else(|| text!("A client").to_owned(), Person::name);
    let action = match (operation.operation, &operation.value) {
        (Operation::Get, _) => text!("{who} reads"),
        (Operation::Put, Some(value)) => {
            text!("{who} writes {value}", value = TextStyle::Bold.fit(value, MAX_VALUE_WIDTH))
        }
        (kind, _) if kind.is_update() => text!("{who} updates"),
        _ => text!("{who} deletes"),
    };
    match operation.outcome.as_ref().filter(|_| is_over) {
        None => action,
        Some(outcome) if !outcome.ok => text!("{action}: failed"),
        Some(outcome) if is_stale(operation) => {
            text!("{who} reads {value}: stale", value = returned_values(outcome))
        }
        Some(outcome) if operation.operation == Operation::Get => {
            text!("{who} reads {value}", value = returned_values(outcome))
        }
        Some(_) => text!(
            "{action}: {votes} of {asked}",
            votes = operation.counted_votes.len(),
            asked = operation.replicas.len()
        ),
    }
}

/// Returns the label of an operation without its client: `written: 2 of 3`.
pub(super) fn short_label(operation: &OperationFrame, is_over: bool) -> String {
    let is_read = operation.operation == Operation::Get;
    match operation.outcome.as_ref().filter(|_| is_over) {
        None if is_read => text!("reads" in "a client").to_owned(),
        None => text!("writes" in "a client").to_owned(),
        Some(outcome) if !outcome.ok => text!("failed").to_owned(),
        Some(outcome) if is_stale(operation) => {
            text!("read: {value} (stale)", value = returned_values(outcome))
        }
        Some(outcome) if is_read => text!("read: {value}", value = returned_values(outcome)),
        Some(_) => text!(
            "written: {votes} of {asked}",
            votes = operation.counted_votes.len(),
            asked = operation.replicas.len()
        ),
    }
}

/// Returns the label of an operation among operations on other keys: `write k3`.
pub(super) fn label_with_key(operation: &OperationFrame, is_over: bool) -> String {
    let key = TextStyle::Bold.fit(&operation.key, MAX_VALUE_WIDTH);
    let action = match operation.operation {
        Operation::Get => text!("read {key}"),
        Operation::Delete => text!("delete {key}"),
        _ => text!("write {key}"),
    };
    match operation.outcome.as_ref().filter(|_| is_over) {
        Some(outcome) if !outcome.ok => text!("{action}: failed"),
        Some(_) if is_stale(operation) => text!("{action}: stale"),
        _ => action,
    }
}

fn returned_values(outcome: &OutcomeFrame) -> String {
    let values: Vec<&str> =
        outcome.versions.iter().filter_map(|version| version.value.as_deref()).collect();
    if values.is_empty() {
        text!("nothing").to_owned()
    } else {
        // Each sibling is shortened by itself, so that the list never loses letters from a short value.
        let width = if values.len() == 1 { MAX_VALUE_WIDTH } else { MAX_VALUE_WIDTH / 2.0 };
        let mut names: Vec<String> =
            values.iter().take(3).map(|value| TextStyle::Bold.fit(value, width)).collect();
        if values.len() > 3 {
            names[2] = format!("+{}", values.len() - 2);
        }
        names.join(" | ")
    }
}

/// Returns the label of a kind of message, or `None` for the usual messages of reads and writes, and for
/// acknowledgements.
pub(super) fn kind_label(kind: MessageKind) -> Option<&'static str> {
    match kind {
        MessageKind::TreeHashes | MessageKind::TreeKeys => Some(text!("Merkle")),
        MessageKind::Gossip | MessageKind::GossipAnswer => Some(text!("gossip")),
        MessageKind::TreeVersions => Some(text!("keys")),
        MessageKind::StreamRequest | MessageKind::StreamPart => Some(text!("stream")),
        MessageKind::Repair | MessageKind::Hint | MessageKind::HandOff => {
            Some(format::kind_name(kind))
        }
        _ => None,
    }
}

/// Returns the label of the period during which a fault lasts.
pub(super) fn fault_label(fault: &FaultMark) -> String {
    match fault {
        FaultMark::Partition(sides) if sides.is_empty() => text!("cut links").to_owned(),
        FaultMark::Partition(sides) if sides.iter().flatten().count() <= 6 => {
            text!("partition {sides}", sides = sides_text(sides))
        }
        FaultMark::Partition(_) => text!("partition").to_owned(),
        FaultMark::Wipe(_) => text!("wiped").to_owned(),
        FaultMark::Pause(_) => text!("paused").to_owned(),
        FaultMark::Gone(_) => text!("not in the ring").to_owned(),
        FaultMark::Crash(_) => text!("down").to_owned(),
        FaultMark::Heal | FaultMark::Return(_) => text!("up").to_owned(),
    }
}

fn sides_text(sides: &[Vec<NodeId>]) -> String {
    sides.iter().map(|side| format::first_few(side, 5)).collect::<Vec<_>>().join(" | ")
}

pub(super) fn describe_fault(fault: &FaultMark) -> String {
    match fault {
        FaultMark::Partition(sides) if sides.is_empty() => text!("Some links are cut.").to_owned(),
        FaultMark::Partition(sides) => {
            text!("It is partitioned: {sides}.", sides = sides_text(sides))
        }
        FaultMark::Heal => text!("The network is healed.").to_owned(),
        FaultMark::Crash(node) => text!("{node} is down."),
        FaultMark::Wipe(node) => text!("{node} is down, and has lost its disk."),
        FaultMark::Pause(node) => text!("{node} is paused."),
        FaultMark::Gone(node) => text!("{node} is no longer in the ring."),
        FaultMark::Return(node) => text!("{node} is running again."),
    }
}

/// Describes a step in one sentence, as it stands at the moment `now`.
pub(super) fn describe_step(data: &MessagesData, step: &SequenceStep, now: Instant) -> String {
    let client =
        |request: RequestId| format::capitalised(&format::client_name(ClientId::of(request)));
    match &step.kind {
        SequenceStepKind::Begin(request) | SequenceStepKind::End(request, _) => {
            let is_over = matches!(step.kind, SequenceStepKind::End(..));
            match data.operation(*request) {
                Some(operation) if is_over => {
                    format!("{}: {}.", client(*request), short_label(operation, true))
                }
                Some(operation) => format!("{}.", long_label(operation, false)),
                None => text!("{who} is done waiting.", who = client(*request)),
            }
        }
        SequenceStepKind::Message(arrow) => describe_message(arrow, step.at <= now),
        SequenceStepKind::Hint { holder, target, .. } => text!(
            "{holder} keeps a hint for {replica}.",
            holder = format::capitalised(&format::endpoint_name(*holder)),
            replica = target
        ),
        SequenceStepKind::Fault(fault) => describe_fault(fault),
        SequenceStepKind::Hidden(request) => {
            text!("{who} makes a request whose answer is hidden.", who = client(*request))
        }
    }
}

fn describe_message(arrow: &Arrow, has_ended: bool) -> String {
    let mut contents = match &arrow.contents {
        Contents::Value(value) => format::short_key(value.as_str()),
        Contents::Siblings(..) => text!("siblings").to_owned(),
        Contents::Update => text!("an update").to_owned(),
        Contents::Question => text!("a read").to_owned(),
        Contents::Acknowledgement => text!("a confirmation").to_owned(),
        Contents::Failure => text!("a failure").to_owned(),
        Contents::NoValue => text!("no value").to_owned(),
        Contents::Hashes => text!("hashes").to_owned(),
        Contents::Keys(key_count) => count!(u64::from(*key_count), "# key", "# keys"),
        Contents::Other if arrow.kind == MessageKind::ReadAnswer => text!("an answer").to_owned(),
        Contents::Other => text!("a message").to_owned(),
    };
    if kind_label(arrow.kind).is_some() {
        contents = format!("{contents} ({})", format::kind_name(arrow.kind));
    }
    let from = format::capitalised(&format::endpoint_name(arrow.from));
    let to = format::endpoint_name(arrow.to);
    match arrow.ending {
        MessageEnding::Delivered if has_ended => text!("{from} sent {to} {contents}."),
        MessageEnding::Lost(_) if has_ended => {
            text!("{from} sent {to} {contents}, which was lost.")
        }
        _ => text!("{from} sent {to} {contents}, which has not arrived."),
    }
}
