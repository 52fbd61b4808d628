//! The event log, which describes journal entries in plain language.

mod events;
mod filter;

pub use filter::LogFilter;

use std::sync::Arc;

use ringside_language::text;
use ringside_sim::{ClientId, Entry, EntryKind, Envelope, Intervention, Loss, Outcome};
use ringside_store::version::Siblings;
use ringside_store::{Instant, Operation, RequestId, Response, UnavailableReason};

use crate::format::{
    bracketed, capitalised, client_name, describe_update_command, endpoint_name, kind_name,
    loss_reason, read_result,
};
use crate::format::{describe_intervention, operation_name};
use crate::lab::Lab;
use crate::observers::{Anomaly, describe_anomalies};

/// A line of the event log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogLine {
    /// The number of the journal entry, from zero.
    pub number: u64,
    /// The time of the entry.
    pub at: Instant,
    /// The tone, which determines the line's icon and colour.
    pub tone: Tone,
    /// The description of the event.
    pub text: String,
    /// The values that a client writes or receives.
    pub values: Vec<String>,
    /// The request that the entry belongs to.
    pub request: Option<RequestId>,
}

/// The tone of a log line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    /// A step of an operation.
    Step,
    /// An operation met its quorum.
    Success,
    /// An operation met its quorum, but had an anomaly: a result that a single server would not give, such as a stale
    /// read.
    Anomaly,
    /// An operation failed, or a message was lost.
    Failure,
    /// A replica was repaired by any mechanism.
    Repair,
    /// A node's background work, such as gossip, anti-entropy, or fetching the keys of a new range.
    Background,
    /// The user, the scenario's schedule or a random fault changed the cluster.
    Command,
}

/// Returns the last `count` lines of the event log, oldest first.
pub fn log(lab: &Lab, count: usize) -> Vec<LogLine> {
    log_with_anomalies(lab, count, &LogFilter::default(), |_| None)
}

/// Like [`log`], but `extra_anomaly_of` can supply an anomaly that the run's own checker does not know of, such as a
/// violation of linearizability. `extra_anomaly_of` is not called for a read that is already known to be stale.
pub(crate) fn log_with_anomalies(
    lab: &Lab,
    count: usize,
    filter: &LogFilter,
    extra_anomaly_of: impl Fn(RequestId) -> Option<Anomaly>,
) -> Vec<LogLine> {
    let entries = filter.newest_entries(lab);
    let lines = entries.filter_map(|entry| {
        let mut line = line_with_anomalies(lab, entry, &extra_anomaly_of)?;
        // This filter leaves out the line on which a request began.
        if filter.has_only_failures
            && let Some(record) =
                entry.kind.request().and_then(|id| lab.observers.operation_log.get(id))
        {
            line.text =
                format!("{} ({} {})", line.text, operation_name(record.operation), record.key);
        }
        Some(line)
    });
    let mut lines: Vec<LogLine> = lines.take(count).collect();
    lines.reverse();
    lines
}

/// Returns the log line for an entry. The line for an operation's end also names the operation's anomalies.
fn line_with_anomalies(
    lab: &Lab,
    entry: &Entry,
    extra_anomaly_of: &impl Fn(RequestId) -> Option<Anomaly>,
) -> Option<LogLine> {
    let mut line = entry_line(entry)?;
    if let EntryKind::Intervention(intervention) = &entry.kind {
        // An intervention is a command or a fault. The journal describes scheduled and refused commands in English,
        // so translate that part of the line.
        line.text = lab.run.journal_translations.translate(intervention, line.text);
    }
    let EntryKind::Returned { request, outcome } = &entry.kind else { return Some(line) };
    // If a read returned siblings, its line already lists them. The `Conflict` anomaly is then left out of the text
    // below, and only sets the tone.
    let has_siblings = matches!(
        outcome,
        Outcome::Answered(Response::Found { siblings, .. }) if siblings.values().count() > 1
    );
    let mut anomalies = lab.checker.anomalies.for_request(*request).to_vec();
    if !anomalies.iter().any(Anomaly::is_stale) {
        anomalies.extend(extra_anomaly_of(*request));
    }
    if anomalies.is_empty() {
        return Some(line);
    }
    anomalies.retain(|anomaly| !(has_siblings && matches!(anomaly, Anomaly::Conflict { .. })));
    let mut text = line.text;
    if !anomalies.is_empty() {
        text = format!("{text}; {}", describe_anomalies(&anomalies));
    }
    Some(LogLine { tone: Tone::Anomaly, text, ..line })
}

/// Describes a journal entry, even an entry that the event log omits. Returns `None` if the journal no longer has
/// the entry.
pub fn describe_entry(lab: &Lab, number: u64) -> Option<String> {
    let entry = lab.journal(number..number + 1).next()?;
    Some(match &entry.kind {
        EntryKind::Sent { message, .. } => {
            let [kind, from, to] = message_names(message);
            text!("{kind} from {from} to {to} is sent")
        }
        EntryKind::Delivered { message } => {
            let [kind, from, to] = message_names(message);
            text!("{kind} from {from} to {to} arrives")
        }
        EntryKind::Queued { message, .. } => {
            let [kind, from, to] = message_names(message);
            text!("{kind} from {from} to {to} is queued")
        }
        EntryKind::Node { node, .. } => entry_line(entry)
            .map_or_else(|| text!("{node} takes a step that is not logged"), |line| line.text),
        _ => line_with_anomalies(lab, entry, &|_| None)?.text,
    })
}

/// Returns the log line for an entry, or `None` if another line implies the entry. For example, a message's arrival
/// gets no line, because the receiver's reaction has one.
pub(crate) fn entry_line(entry: &Entry) -> Option<LogLine> {
    let (tone, text) = match &entry.kind {
        EntryKind::Invoked { request, operation, key, value, ttl } => {
            let who = capitalised(&client_name(ClientId::of(*request)));
            let text = match (operation, value) {
                (Operation::Put, Some(value)) => match ttl {
                    Some(ttl) => text!("{who}: write {key} = {value}, expires after {ttl}"),
                    None => text!("{who}: write {key} = {value}"),
                },
                // Any other operation with a value updates a counter or a set, such as `add 2 to likes`.
                (operation, Some(value)) => format!(
                    "{who}: {}",
                    describe_update_command(*operation, &value.to_string(), &key.to_string())
                ),
                (operation, None) => format!("{who}: {} {key}", operation_name(*operation)),
            };
            (Tone::Step, text)
        }
        EntryKind::Returned { request, outcome } => {
            describe_outcome(ClientId::of(*request), outcome)
        }
        EntryKind::Sent { .. } | EntryKind::Delivered { .. } | EntryKind::Queued { .. } => {
            return None;
        }
        EntryKind::Lost { message, why } => {
            let [kind, from, to] = message_names(message);
            let reason = match why {
                Loss::Down => text!("{to} is stopped"),
                Loss::Full => text!("{to} has a full mailbox"),
                why => loss_reason(*why).to_owned(),
            };
            (Tone::Failure, text!("{kind} from {from} to {to} lost: {why}", why = reason))
        }
        EntryKind::Node { node, event } => events::describe(*node, event)?,
        EntryKind::Intervention(intervention) => {
            let is_refused = matches!(intervention, Intervention::Refused(_));
            let tone = if is_refused { Tone::Failure } else { Tone::Command };
            (tone, describe_intervention(intervention))
        }
    };
    let request = entry.kind.request();
    let values = client_values(&entry.kind);
    Some(LogLine { number: entry.number, at: entry.at, tone, text, values, request })
}

/// Names the kind, the sender and the receiver of a message, for the beginning of a sentence.
fn message_names(message: &Envelope) -> [String; 3] {
    let kind = capitalised(kind_name(message.kind));
    [kind, endpoint_name(message.from), endpoint_name(message.to)]
}

/// Returns the values that a client writes or receives.
fn client_values(kind: &EntryKind) -> Vec<String> {
    match kind {
        EntryKind::Invoked { value, .. } => {
            value.iter().map(|value| value.as_str().to_owned()).collect()
        }
        EntryKind::Returned {
            outcome: Outcome::Answered(Response::Found { siblings, .. }),
            ..
        } => siblings.values().map(|value| value.as_str().to_owned()).collect(),
        _ => Vec::new(),
    }
}

fn describe_outcome(client: ClientId, outcome: &Outcome) -> (Tone, String) {
    let who = capitalised(&client_name(client));
    match outcome {
        Outcome::Answered(Response::Stored { version }) => {
            let dot = version.dot;
            let clock = bracketed(&Siblings::of(Arc::clone(version)).clock());
            (Tone::Success, text!("{who}: ok, stored as {dot} with the clock {clock}"))
        }
        Outcome::Answered(Response::Found { siblings, .. }) => {
            (Tone::Success, format!("{who}: ok, {}", read_result(siblings)))
        }
        Outcome::Answered(Response::Unavailable { cause, answered, needed, asked }) => {
            let text = match cause {
                UnavailableReason::Timeout => {
                    text!("{who}: failed, {answered} of {needed} needed answers")
                }
                UnavailableReason::Overloaded => {
                    text!("{who}: failed, the coordinator is overloaded")
                }
                UnavailableReason::WrongType => {
                    format!("{who}: {}", text!("failed: the key has another type"))
                }
                UnavailableReason::TooFewNodes => {
                    text!("{who}: failed, {needed} replicas are needed but only {asked} exist")
                }
            };
            (Tone::Failure, text)
        }
        Outcome::Silence => (Tone::Failure, text!("{who}: timed out")),
        Outcome::Refused => (Tone::Failure, text!("{who}: failed, no node accepted the request")),
    }
}
