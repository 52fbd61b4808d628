//! Describes triggers in sentences, and restricts them to one key.

use ringside_language::text;
use ringside_store::Operation;

use super::{ClusterChange, Moment, OfNode, OfOperation};
use crate::views::guarantees::Invariant;

impl Moment {
    /// Returns this condition restricted to one key, or `None` if the condition is not about operations.
    pub fn of_key(&self, key: &str) -> Option<Self> {
        let mut moment = self.clone();
        match &mut moment {
            Self::Begins(of)
            | Self::Succeeds(of)
            | Self::Fails(of)
            | Self::StaleRead(of)
            | Self::BackwardRead(of)
            | Self::MissedWrite(of)
            | Self::Conflict(of)
            | Self::LostUpdate(of)
            | Self::Overwritten(of)
            | Self::NotFound(of) => of.key = Some(key.to_owned()),
            _ => return None,
        }
        Some(moment)
    }

    /// Describes the condition as a clause: `a read of cart goes back in time`.
    pub fn describe(&self) -> String {
        let any = |of| subject(of, text!("an operation"));
        let read = |of| subject(of, text!("a read"));
        let write = |of| subject(of, text!("a write"));
        match self {
            Self::At(at) => text!("the time is {at}"),
            Self::Begins(of) => text!("{operation} begins", operation = any(of)),
            Self::Succeeds(of) => text!("{operation} succeeds", operation = any(of)),
            Self::Fails(of) => text!("{operation} fails", operation = any(of)),
            Self::StaleRead(of) => text!("{read} is stale", read = read(of)),
            Self::BackwardRead(of) => text!("{read} goes back in time", read = read(of)),
            Self::MissedWrite(of) => {
                text!("{read} misses its client\u{2019}s own write", read = read(of))
            }
            Self::Conflict(of) => text!("{read} returns siblings", read = read(of)),
            Self::NotFound(of) => text!("{read} finds nothing", read = read(of)),
            Self::LostUpdate(of) => {
                text!("{write} is acknowledged and then lost", write = write(of))
            }
            Self::Overwritten(of) => {
                text!(
                    "{write} is overwritten by a client that had read the same version",
                    write = write(of)
                )
            }
            Self::Alert(_) => text!("an alert begins or ends").to_owned(),
            Self::Changed(change) => changed(*change).to_owned(),
            Self::HintKept(of) => event(of, text!("keeps a hint"), text!("for" in "node")),
            Self::HintRefused(of) => {
                event(of, text!("refuses to keep a hint"), text!("for" in "node"))
            }
            Self::HintDelivered(of) => event(of, text!("delivers a hint"), text!("to" in "node")),
            Self::HintsExpired(of) => {
                event(of, text!("drops expired hints"), text!("for" in "node"))
            }
            Self::ReadRepair(of) => {
                event(of, text!("is repaired by a read"), text!("by" in "node"))
            }
            Self::DigestMismatch(of) => {
                event(of, text!("finds that digests differ"), text!("with" in "node"))
            }
            Self::Speculation(of) => event(of, text!("asks one more replica"), ":"),
            Self::Difference(of) => {
                event(of, text!("finds a difference in a Merkle exchange"), text!("with" in "node"))
            }
            Self::Exchanged(of) => {
                event(of, text!("is repaired by a Merkle exchange"), text!("with" in "node"))
            }
            Self::Suspects(of) => event(of, text!("suspects another node"), ":"),
            Self::Recovers(of) => event(of, text!("trusts another node again"), ":"),
            Self::Streamed(of) => {
                event(of, text!("has fetched a range of the ring"), text!("from" in "node"))
            }
            Self::Joined(of) => event(of, text!("learns that a node has joined"), ":"),
            Self::Left(of) => event(of, text!("learns that a node has left"), ":"),
            Self::Expired(of) => {
                event(of, text!("has a value that expires"), text!("from" in "node"))
            }
            Self::TombstoneDropped(of) => {
                event(of, text!("drops a tombstone"), text!("of" in "node"))
            }
            Self::Truncated(of) => event(of, text!("truncates a clock"), text!("of" in "node")),
            Self::MailboxFull(of) => event(
                of,
                text!("refuses a message because its mailbox is full"),
                text!("from" in "node"),
            ),
        }
    }
}

/// Describes the operations that a filter matches: `a read of cart through A`. `usual` is used if the filter names no
/// kind of operation.
fn subject(of: &OfOperation, usual: &str) -> String {
    let mut phrase = match of.operation {
        Some(Operation::Get) => text!("a read"),
        Some(Operation::Put) => text!("a write"),
        Some(Operation::Delete) => text!("a delete"),
        Some(Operation::Add) => text!("an add"),
        Some(Operation::Subtract) => text!("a subtraction"),
        Some(Operation::Remove) => text!("a remove"),
        None => usual,
    }
    .to_owned();
    if let Some(key) = &of.key {
        phrase = text!("{words} of {key}", words = phrase);
    }
    if let Some(value) = &of.value {
        phrase = text!("{words} with the value {value}", words = phrase);
    }
    if let Some(node) = of.through {
        phrase = text!("{words} through {node}", words = phrase);
    }
    phrase
}

/// Describes an event at a node. If the filter names a peer, the peer follows `towards`.
fn event(of: &OfNode, does: &str, towards: &str) -> String {
    let node = of.node.map_or_else(|| text!("a node").to_owned(), |node| node.to_string());
    let space = if towards == ":" { "" } else { " " };
    let peer = of.peer.map(|peer| format!("{space}{towards} {peer}")).unwrap_or_default();
    let event = format!("{node} {does}{peer}");
    match &of.key {
        Some(key) => text!("{event} (key {key})"),
        None => event,
    }
}

fn changed(change: ClusterChange) -> &'static str {
    match change {
        ClusterChange::Crash => text!("a node crashes"),
        ClusterChange::Restart => text!("a node restarts"),
        ClusterChange::Wipe => text!("a node loses its disk"),
        ClusterChange::Pause => text!("a node is paused"),
        ClusterChange::Resume => text!("a node is resumed"),
        ClusterChange::Cut => text!("links are cut"),
        ClusterChange::Heal => text!("links are healed"),
        ClusterChange::Quorum => text!("N, R or W changes"),
        ClusterChange::Settings => text!("the store\u{2019}s settings change"),
        ClusterChange::Workload => text!("the workload changes"),
        ClusterChange::Latency => text!("the latency changes"),
        ClusterChange::Clock => text!("a wall clock is set"),
        ClusterChange::Join => text!("a node is asked to join"),
        ClusterChange::Leave => text!("a node is asked to leave"),
        ClusterChange::Remove => text!("a node is removed"),
        ClusterChange::Coordinator => text!("the choice of coordinators changes"),
    }
}

impl Invariant {
    /// Returns the condition that detects a violation of this invariant, or `None` if no single event shows a
    /// violation.
    pub fn breach(self) -> Option<Moment> {
        let any = OfOperation::default();
        match self {
            Self::Durable => Some(Moment::LostUpdate(any)),
            Self::Overlap => Some(Moment::StaleRead(any)),
            Self::ReadYourWrites => Some(Moment::MissedWrite(any)),
            Self::MonotonicReads => Some(Moment::BackwardRead(any)),
            Self::Agreement
            | Self::MonotonicWrites
            | Self::WritesFollowReads
            | Self::Siblings
            | Self::Linearizable => None,
        }
    }
}
