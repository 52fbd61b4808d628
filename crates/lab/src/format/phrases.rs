//! Names of clients, endpoints and kinds of messages, and phrases for reasons and results.

use ringside_language::text;
use ringside_sim::{ClientId, Endpoint, Loss, MessageKind};
use ringside_store::crdt::Count;
use ringside_store::version::Siblings;
use ringside_store::{HintRefusal, Levels, Operation, Quorum, Settings, Value};
use serde_json::Value as Json;

use super::{Person, shortened};

/// Returns the name of a client within a sentence: `Ann`, `the client at A`, or `client 3` for a client of the
/// workload.
pub fn client_name(client: ClientId) -> String {
    match client.node() {
        Some(node) => text!("the client at {node}"),
        None => endpoint_name(Endpoint::Client(client)),
    }
}

/// Returns the name of a message's sender or receiver within a sentence: `A`, `Ann`, `the client` or `client 3`.
///
/// Unlike [`client_name`], this does not name a client's node, because that node is the message's other endpoint.
pub fn endpoint_name(endpoint: Endpoint) -> String {
    match endpoint {
        Endpoint::Client(client) if let Some(person) = Person::of(client) => person.name(),
        Endpoint::Client(client) if client.is_user() => text!("the client").to_owned(),
        Endpoint::Client(client) => text!("client {number}", number = client.0),
        Endpoint::Node(node) => node.to_string(),
    }
}

/// Returns the name of a kind of message within a sentence: `write`, `acknowledgement`.
pub fn kind_name(kind: MessageKind) -> &'static str {
    match kind {
        MessageKind::Request => text!("request"),
        MessageKind::Reply => text!("reply"),
        MessageKind::Write => text!("write"),
        MessageKind::WriteAck => text!("acknowledgement"),
        MessageKind::Read => text!("read"),
        MessageKind::ReadAnswer => text!("answer"),
        MessageKind::Digest => text!("digest request"),
        MessageKind::DigestAnswer => text!("digest"),
        MessageKind::Repair => text!("repair"),
        MessageKind::RepairAck => text!("repair acknowledgement"),
        MessageKind::Hint => text!("hint"),
        MessageKind::HandOff => text!("handoff"),
        MessageKind::HandOffAck => text!("handoff acknowledgement"),
        MessageKind::Gossip => text!("gossip"),
        MessageKind::GossipAnswer => text!("gossip answer"),
        MessageKind::TreeHashes => text!("Merkle hashes"),
        MessageKind::TreeKeys => text!("key list"),
        MessageKind::TreeVersions => text!("versions"),
        MessageKind::StreamRequest => text!("stream request"),
        MessageKind::StreamPart => text!("stream batch"),
    }
}

/// Compares R + W with N, in letters and in numbers: `R + W > N` and `2 + 2 > 3`.
pub fn overlap_sums(quorum: Quorum) -> [String; 2] {
    let [n, r, w] = [quorum.n(), quorum.r(), quorum.w()];
    let sign = if r + w > n { '>' } else { '≤' };
    [format!("R + W {sign} N"), format!("{r} + {w} {sign} {n}")]
}

/// Returns the name of a kind of operation. Files spell a read `get` and a write `put`.
pub fn operation_name(operation: Operation) -> &'static str {
    match operation {
        Operation::Get => text!("read" in "operation"),
        Operation::Put => text!("write" in "operation"),
        Operation::Delete => text!("delete" in "operation"),
        Operation::Add => text!("add" in "operation"),
        Operation::Subtract => text!("subtract" in "operation"),
        Operation::Remove => text!("remove" in "operation"),
    }
}

/// Returns the reason why a message was lost, as a clause: `the link is cut`.
pub fn loss_reason(loss: Loss) -> &'static str {
    match loss {
        Loss::Cut => text!("the link is cut"),
        Loss::Chance => text!("the network lost it"),
        Loss::Down => text!("the receiver is stopped"),
        Loss::Dropped => text!("it was dropped on purpose"),
        Loss::Full => text!("the receiver's mailbox is full"),
    }
}

/// Returns consistency levels: `reads at LOCAL_QUORUM, writes at EACH_QUORUM`, or `none`.
pub fn describe_levels(levels: Levels) -> String {
    match (levels.read, levels.write) {
        (Some(read), Some(write)) => text!("reads at {read}, writes at {write}"),
        (Some(read), None) => text!("reads at {read}"),
        (None, Some(write)) => text!("writes at {write}"),
        (None, None) => text!("none").to_owned(),
    }
}

/// Returns the reason why a hint was refused, as a clause whose subject is the refusing node.
pub(crate) fn hint_refusal_reason(refusal: HintRefusal) -> &'static str {
    match refusal {
        HintRefusal::Full => text!("it already keeps the maximum number of hints for that replica"),
        HintRefusal::Window => text!("the replica has been down for longer than the hint window"),
    }
}

/// Formats a client's key or value for use in a sentence. Empty text is made visible, and right-to-left text is
/// isolated so that it does not reorder the surrounding words.
pub fn client_text(text: &str) -> String {
    Value::new(text).to_string()
}

/// Formats a value for a sentence. Adds quotes if the value could be mistaken for several values or for no value.
pub fn describe_value(value: &str) -> String {
    describe_value_within(value, usize::MAX)
}

/// Formats a key for a sentence, with 24 characters at most.
pub fn short_key(key: &str) -> String {
    shortened(&client_text(key), 24)
}

/// Formats a value for a caption: as [`describe_value`] does, but with 24 characters at most.
pub fn short_value(value: &str) -> String {
    describe_value_within(value, 24)
}

pub(crate) fn describe_value_within(value: &str, max_chars: usize) -> String {
    // `client_text` makes any text safe to show in a sentence, even if it is empty or right-to-left.
    let shown = client_text(&shortened(value, max_chars));
    let is_list = value.starts_with(['[', '{', '(']) && value.ends_with([']', '}', ')']);
    let is_ambiguous = value.contains([' ', ',', ';']) || value == text!("nothing");
    if is_ambiguous && !is_list { text!("“{shown}”") } else { shown }
}

/// Returns the rule that a failed write stays on the replicas that it reached, as a sentence without its full stop.
pub(crate) fn failed_write_rule() -> &'static str {
    text!("A failed write is not undone")
}

/// Describes an update of a counter or a set as a command: `add 2 to likes`.
pub(crate) fn describe_update_command(operation: Operation, value: &str, key: &str) -> String {
    match operation {
        Operation::Subtract => text!("subtract {value} from {key}"),
        Operation::Remove => text!("remove {value} from {key}"),
        _ => text!("add {value} to {key}"),
    }
}

/// Says who updates a counter or a set, as a clause: `Ann adds 2 to likes`.
pub(crate) fn update_clause(who: &str, operation: Operation, value: &str, key: &str) -> String {
    match operation {
        Operation::Subtract => text!("{who} subtracts {value} from {key}"),
        Operation::Remove => text!("{who} removes {value} from {key}"),
        _ => text!("{who} adds {value} to {key}"),
    }
}

/// Describes the result of a read, as a clause: `the value is blue`.
pub(crate) fn read_result(siblings: &Siblings) -> String {
    let values: Vec<String> = siblings.values().map(ToString::to_string).collect();
    match values.as_slice() {
        [] if siblings.is_empty() => text!("nothing was found").to_owned(),
        [] => text!("the key is deleted").to_owned(),
        [one] => text!("the value is {one}"),
        many => text!(
            "conflict, {number} siblings: {values}",
            number = many.len(),
            values = many.join(" | ")
        ),
    }
}

/// Lists the settings that differ between `from` and `to`, each with its path and its value in `to`.
pub fn setting_changes(from: &Settings, to: &Settings) -> Vec<(String, String)> {
    let as_json = |settings: &Settings| serde_json::to_value(settings).unwrap_or_default();
    let mut changes = Vec::new();
    add_changes("", &as_json(from), &as_json(to), &mut changes);
    changes
}

fn add_changes(path: &str, from: &Json, to: &Json, changes: &mut Vec<(String, String)>) {
    match (from, to) {
        (Json::Object(from), Json::Object(to)) if from.keys().eq(to.keys()) => {
            for (name, value) in to {
                let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                add_changes(&path, &from[name], value, changes);
            }
        }
        _ if from == to => {}
        (_, Json::String(text)) => changes.push((path.to_owned(), text.clone())),
        (_, to) => changes.push((path.to_owned(), to.to_string())),
    }
}

/// Writes what one node has added to a counter and subtracted from it: `+3 −1`.
pub fn counter_totals(count: Count) -> String {
    match count {
        Count { added, subtracted: 0 } => format!("+{added}"),
        Count { added: 0, subtracted } => format!("\u{2212}{subtracted}"),
        Count { added, subtracted } => format!("+{added} \u{2212}{subtracted}"),
    }
}
