//! Describes the triggers of story steps in words, and derives triggers for a key or an invariant.
//!
//! A story is a list of steps that guides the user through a run. Each step waits for its [`Trigger`]: a time, or a
//! condition on the events of the run, such as "a read is stale".

use ringside_language::text;
use ringside_store::Operation;

use super::{InterventionKind, NodeFilter, OperationFilter, Trigger};
use crate::guarantees::Invariant;

impl Trigger {
    /// Returns this trigger restricted to one key, or `None` if the trigger is not about operations.
    pub fn restricted_to_key(&self, key: &str) -> Option<Self> {
        let mut restricted = self.clone();
        match &mut restricted {
            Self::Begins(filter)
            | Self::Succeeds(filter)
            | Self::Fails(filter)
            | Self::StaleRead(filter)
            | Self::BackwardRead(filter)
            | Self::MissedOwnWrite(filter)
            | Self::Conflict(filter)
            | Self::LostWrite(filter)
            | Self::Overwritten(filter)
            | Self::NotFound(filter) => filter.key = Some(key.to_owned()),
            _ => return None,
        }
        Some(restricted)
    }

    /// Describes the trigger as a clause: `a read of cart goes back in time`.
    pub fn describe(&self) -> String {
        let describe_operation = |filter| describe_operation_filter(filter, text!("an operation"));
        let describe_read = |filter| describe_operation_filter(filter, text!("a read"));
        let describe_write = |filter| describe_operation_filter(filter, text!("a write"));
        match self {
            Self::At(at) => text!("the time is {at}"),
            Self::Begins(filter) => {
                text!("{operation} begins", operation = describe_operation(filter))
            }
            Self::Succeeds(filter) => {
                text!("{operation} succeeds", operation = describe_operation(filter))
            }
            Self::Fails(filter) => {
                text!("{operation} fails", operation = describe_operation(filter))
            }
            Self::StaleRead(filter) => text!("{read} is stale", read = describe_read(filter)),
            Self::BackwardRead(filter) => {
                text!("{read} goes back in time", read = describe_read(filter))
            }
            Self::MissedOwnWrite(filter) => {
                text!("{read} misses its client’s own write", read = describe_read(filter))
            }
            Self::Conflict(filter) => {
                text!("{read} returns siblings", read = describe_read(filter))
            }
            Self::NotFound(filter) => text!("{read} finds nothing", read = describe_read(filter)),
            Self::LostWrite(filter) => {
                text!("{write} is acknowledged and then lost", write = describe_write(filter))
            }
            Self::Overwritten(filter) => {
                text!(
                    "{write} is overwritten by a client that had read the same version",
                    write = describe_write(filter)
                )
            }
            Self::Alert(_) => text!("an alert begins or ends").to_owned(),
            Self::Changed(change) => describe_change(*change).to_owned(),
            Self::HintKept(_)
            | Self::HintRefused(_)
            | Self::HintDelivered(_)
            | Self::HintsExpired(_)
            | Self::ReadRepair(_)
            | Self::DigestMismatch(_)
            | Self::Speculation(_)
            | Self::Difference(_)
            | Self::Exchanged(_)
            | Self::Suspects(_)
            | Self::Recovers(_)
            | Self::Streamed(_)
            | Self::Joined(_)
            | Self::Left(_)
            | Self::Expired(_)
            | Self::TombstoneDropped(_)
            | Self::Truncated(_)
            | Self::MailboxFull(_) => self.describe_node_trigger(),
        }
    }

    /// Describes a trigger that waits for an event at a node.
    fn describe_node_trigger(&self) -> String {
        // The preposition introduces the peer, the other node in the event: B in "A keeps a hint for B". A colon is
        // used where no preposition fits. In `text!("for" in "node")`, the part after `in` is not printed. It only
        // selects the right translation.
        let (filter, action, preposition) = match self {
            Self::HintKept(filter) => (filter, text!("keeps a hint"), text!("for" in "node")),
            Self::HintRefused(filter) => {
                (filter, text!("refuses to keep a hint"), text!("for" in "node"))
            }
            Self::HintDelivered(filter) => {
                (filter, text!("delivers a hint"), text!("to" in "node"))
            }
            Self::HintsExpired(filter) => {
                (filter, text!("drops expired hints"), text!("for" in "node"))
            }
            Self::ReadRepair(filter) => {
                (filter, text!("is repaired by a read"), text!("by" in "node"))
            }
            Self::DigestMismatch(filter) => {
                (filter, text!("finds that digests differ"), text!("with" in "node"))
            }
            Self::Speculation(filter) => (filter, text!("asks one more replica"), ":"),
            Self::Difference(filter) => {
                (filter, text!("finds a difference in a Merkle exchange"), text!("with" in "node"))
            }
            Self::Exchanged(filter) => {
                (filter, text!("is repaired by a Merkle exchange"), text!("with" in "node"))
            }
            Self::Suspects(filter) => (filter, text!("suspects another node"), ":"),
            Self::Recovers(filter) => (filter, text!("trusts another node again"), ":"),
            Self::Streamed(filter) => {
                (filter, text!("has fetched a range of the ring"), text!("from" in "node"))
            }
            Self::Joined(filter) => (filter, text!("learns that a node has joined"), ":"),
            Self::Left(filter) => (filter, text!("learns that a node has left"), ":"),
            Self::Expired(filter) => {
                (filter, text!("has a value that expires"), text!("from" in "node"))
            }
            Self::TombstoneDropped(filter) => {
                (filter, text!("drops a tombstone"), text!("of" in "node"))
            }
            Self::Truncated(filter) => (filter, text!("truncates a clock"), text!("of" in "node")),
            Self::MailboxFull(filter) => (
                filter,
                text!("refuses a message because its mailbox is full"),
                text!("from" in "node"),
            ),
            _ => unreachable!("`describe` passes only conditions about a node"),
        };
        describe_node_event(filter, action, preposition)
    }
}

/// Describes the operations that a filter matches: `a read of cart through A`. `default_noun` is used if the filter
/// names no kind of operation.
fn describe_operation_filter(filter: &OperationFilter, default_noun: &str) -> String {
    let mut phrase = match filter.operation {
        Some(Operation::Get) => text!("a read"),
        Some(Operation::Put) => text!("a write"),
        Some(Operation::Delete) => text!("a delete"),
        Some(Operation::Add) => text!("an add"),
        Some(Operation::Subtract) => text!("a subtraction"),
        Some(Operation::Remove) => text!("a remove"),
        None => default_noun,
    }
    .to_owned();
    if let Some(key) = &filter.key {
        phrase = text!("{words} of {key}", words = phrase);
    }
    if let Some(value) = &filter.value {
        phrase = text!("{words} with the value {value}", words = phrase);
    }
    if let Some(node) = filter.through {
        phrase = text!("{words} through {node}", words = phrase);
    }
    phrase
}

/// Describes an event at a node. If the filter names a peer, the peer follows `preposition`.
fn describe_node_event(filter: &NodeFilter, action: &str, preposition: &str) -> String {
    let node = filter.node.map_or_else(|| text!("a node").to_owned(), |node| node.to_string());
    let space = if preposition == ":" { "" } else { " " };
    let peer = filter.peer.map_or_default(|peer| format!("{space}{preposition} {peer}"));
    let event = format!("{node} {action}{peer}");
    match &filter.key {
        Some(key) => text!("{event} (key {key})"),
        None => event,
    }
}

fn describe_change(change: InterventionKind) -> &'static str {
    match change {
        InterventionKind::Crash => text!("a node crashes"),
        InterventionKind::Restart => text!("a node restarts"),
        InterventionKind::Wipe => text!("a node loses its disk"),
        InterventionKind::Pause => text!("a node is paused"),
        InterventionKind::Resume => text!("a node is resumed"),
        InterventionKind::Cut => text!("links are cut"),
        InterventionKind::Heal => text!("links are healed"),
        InterventionKind::Quorum => text!("N, R or W changes"),
        InterventionKind::Settings => text!("the store’s settings change"),
        InterventionKind::Workload => text!("the traffic changes"),
        InterventionKind::Latency => text!("the latency changes"),
        InterventionKind::Clock => text!("a wall clock is set"),
        InterventionKind::Join => text!("a node is asked to join"),
        InterventionKind::Leave => text!("a node is asked to leave"),
        InterventionKind::Remove => text!("a node is removed"),
        InterventionKind::Coordinator => text!("the choice of coordinators changes"),
    }
}

impl Invariant {
    /// Returns the trigger that fires when this invariant (a guarantee of the store) is violated. Returns `None` if no
    /// single event shows a violation.
    pub fn violation_trigger(self) -> Option<Trigger> {
        let any_operation = OperationFilter::default();
        match self {
            Self::Durable => Some(Trigger::LostWrite(any_operation)),
            // The invariant `Overlap` states that read and write quorums overlap, so a stale read violates it.
            Self::Overlap => Some(Trigger::StaleRead(any_operation)),
            Self::ReadYourWrites => Some(Trigger::MissedOwnWrite(any_operation)),
            Self::MonotonicReads => Some(Trigger::BackwardRead(any_operation)),
            Self::Agreement
            | Self::MonotonicWrites
            | Self::WritesFollowReads
            | Self::Siblings
            | Self::Linearizable => None,
        }
    }
}
