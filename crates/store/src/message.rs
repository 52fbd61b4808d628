//! Messages between nodes.
//!
//! A message is caused either by a client's request or by a *background task*, which a node begins by itself. A
//! background task is a gossip round, a handoff, an *exchange* (two replicas compare their Merkle trees), or a *stream*
//! (a range of keys moves to its new owner). Requests and background tasks are both identified by a [`RequestId`].

use crate::membership::Member;
use crate::version::{Dot, Siblings};
use crate::{Key, MessageKind, NodeId, Range, Request, RequestId, RequestOptions, Response};

/// A message from one node to another. Each message has the id of the request or background task that caused it.
#[derive(Clone, Debug)]
pub enum Message {
    /// A coordinator asks a replica to store a write.
    Write {
        /// The request.
        request: RequestId,
        /// The key.
        key: Key,
        /// The unique name of the write: the node that numbered it, and a counter.
        dot: Dot,
        /// The versions for the replica to merge. This is usually only the new version. If the store uses version
        /// vectors without dots, all siblings share one vector, so the coordinator sends all its siblings of the key.
        siblings: Siblings,
    },
    /// A node acknowledges a write: it has stored the write, already has a newer version, or keeps the write as a
    /// hint.
    WriteAck {
        /// The request.
        request: RequestId,
    },
    /// A coordinator asks a replica for its versions.
    Read {
        /// The request.
        request: RequestId,
        /// The key.
        key: Key,
        /// Whether a digest of the versions is enough.
        digest: bool,
    },
    /// A replica answers with its versions.
    ReadAnswer {
        /// The request.
        request: RequestId,
        /// All versions that the replica holds.
        siblings: Siblings,
    },
    /// A replica answers with the digest of its versions.
    DigestAnswer {
        /// The request.
        request: RequestId,
        /// A hash of the replica's versions: see [`Siblings::digest`].
        digest: u64,
    },
    /// A coordinator sends a replica the versions that were missing from the replica's answer to a read.
    Repair {
        /// The read that found the difference.
        request: RequestId,
        /// The key.
        key: Key,
        /// The versions that the replica lacked.
        siblings: Siblings,
        /// Whether the coordinator waits for an acknowledgement.
        ack: bool,
    },
    /// A replica acknowledges a repair.
    RepairAck {
        /// The read.
        request: RequestId,
    },
    /// A coordinator asks a fallback to keep a write as a hint for a replica.
    Hint {
        /// The request.
        request: RequestId,
        /// The key.
        key: Key,
        /// The replica that the hint is for.
        target: NodeId,
        /// The versions to merge.
        siblings: Siblings,
        /// Whether the fallback's acknowledgement counts towards W.
        ack: bool,
    },
    /// A node hands over the versions of a key: either a hint, or a key that the receiver now owns.
    HandOff {
        /// The background task that caused the message.
        cause: RequestId,
        /// The key.
        key: Key,
        /// The versions to merge.
        siblings: Siblings,
    },
    /// A node acknowledges a handoff, or a hint that is no vote.
    HandOffAck {
        /// The background task that caused the message.
        cause: RequestId,
    },
    /// A node sends a peer its view of the membership.
    Gossip {
        /// The background task that caused the message.
        cause: RequestId,
        /// All members that the sender knows.
        members: Vec<Member>,
        /// Whether the sender suspects that the receiver is down.
        suspected: bool,
    },
    /// A peer answers gossip with the members about which it has newer information.
    GossipAnswer {
        /// The background task that caused the message.
        cause: RequestId,
        /// The members that the gossip lacked, or for which it had older information.
        members: Vec<Member>,
    },
    /// A replica sends the hashes of some subtrees of its Merkle trees. For each subtree whose hash differs, the
    /// receiver answers with the hashes of the subtree's children, or with `TreeKeys` if the subtree is a leaf.
    ///
    /// Only the node that began the exchange can end it. If no hash differs and the receiver is that node, the exchange
    /// ends. If no hash differs and the receiver is the other node, it answers with an empty list.
    TreeHashes {
        /// The exchange.
        exchange: RequestId,
        /// The number of earlier messages in the exchange.
        step: u32,
        /// For each range of the ring, some subtrees of its Merkle tree as pairs of index and hash. The root has
        /// index 1.
        trees: Vec<(Range, Vec<(u32, u64)>)>,
    },
    /// A replica lists its keys in the buckets whose hashes differ. A bucket is the part of the ring that one leaf of a
    /// Merkle tree covers.
    TreeKeys {
        /// The exchange.
        exchange: RequestId,
        /// The number of earlier messages in the exchange.
        step: u32,
        /// Each bucket, with pairs of a key and the digest of its versions.
        buckets: Vec<(Range, Vec<(Key, u64)>)>,
    },
    /// A replica sends its versions of the keys that differ, and asks for the peer's versions.
    TreeVersions {
        /// The exchange.
        exchange: RequestId,
        /// The number of earlier messages in the exchange.
        step: u32,
        /// The sender's versions of the keys that differ.
        items: Vec<(Key, Siblings)>,
        /// The keys whose versions the sender asks for.
        wanted: Vec<Key>,
    },
    /// A node asks for the keys of a range that it is about to own.
    StreamRequest {
        /// The stream.
        stream: RequestId,
        /// The number of earlier `StreamRequest` messages in the stream.
        step: u32,
        /// The range.
        range: Range,
        /// The last key that the sender has received, or `None` at the beginning. The answer continues after this key.
        after: Option<Key>,
        /// Whether the sender has received all keys. The message then only reports that, and asks for nothing.
        done: bool,
    },
    /// A node answers a `StreamRequest` with the next keys of the range.
    StreamPart {
        /// The stream.
        stream: RequestId,
        /// The `step` of the `StreamRequest` that this message answers.
        step: u32,
        /// Keys with their versions, in ring order.
        items: Vec<(Key, Siblings)>,
        /// Whether this part contains the last keys of the range.
        last: bool,
    },
    /// A coordinator that is not a replica passes an update of a counter or a set on to a replica. The network must not
    /// duplicate this message, because an increment that arrives twice counts twice.
    Forward {
        /// The id of the client's request.
        request: RequestId,
        /// The update that the client requested.
        update: Box<Request>,
        /// The options of the client's request.
        options: RequestOptions,
    },
    /// A replica sends the response to a forwarded update.
    ForwardReply {
        /// The request.
        request: RequestId,
        /// The response for the client.
        response: Response,
    },
}

impl Message {
    /// Returns the kind of the message.
    pub const fn kind(&self) -> MessageKind {
        match self {
            Self::Write { .. } => MessageKind::Write,
            Self::WriteAck { .. } => MessageKind::WriteAck,
            Self::Read { digest: false, .. } => MessageKind::Read,
            Self::Read { digest: true, .. } => MessageKind::Digest,
            Self::ReadAnswer { .. } => MessageKind::ReadAnswer,
            Self::DigestAnswer { .. } => MessageKind::DigestAnswer,
            Self::Repair { .. } => MessageKind::Repair,
            Self::RepairAck { .. } => MessageKind::RepairAck,
            Self::Hint { .. } => MessageKind::Hint,
            Self::HandOff { .. } => MessageKind::HandOff,
            Self::HandOffAck { .. } => MessageKind::HandOffAck,
            Self::Gossip { .. } => MessageKind::Gossip,
            Self::GossipAnswer { .. } => MessageKind::GossipAnswer,
            Self::TreeHashes { .. } => MessageKind::TreeHashes,
            Self::TreeKeys { .. } => MessageKind::TreeKeys,
            Self::TreeVersions { .. } => MessageKind::TreeVersions,
            Self::StreamRequest { .. } => MessageKind::StreamRequest,
            Self::StreamPart { .. } => MessageKind::StreamPart,
            Self::Forward { .. } => MessageKind::Request,
            Self::ForwardReply { .. } => MessageKind::Reply,
        }
    }

    /// Returns the cause of the message: a client's request, or a background task of a node.
    pub const fn cause(&self) -> RequestId {
        match self {
            Self::Write { request, .. }
            | Self::WriteAck { request }
            | Self::Read { request, .. }
            | Self::ReadAnswer { request, .. }
            | Self::DigestAnswer { request, .. }
            | Self::Repair { request, .. }
            | Self::RepairAck { request }
            | Self::Forward { request, .. }
            | Self::ForwardReply { request, .. }
            | Self::Hint { request, .. } => *request,
            Self::HandOff { cause, .. }
            | Self::HandOffAck { cause }
            | Self::Gossip { cause, .. }
            | Self::GossipAnswer { cause, .. } => *cause,
            Self::TreeHashes { exchange, .. }
            | Self::TreeKeys { exchange, .. }
            | Self::TreeVersions { exchange, .. } => *exchange,
            Self::StreamRequest { stream, .. } | Self::StreamPart { stream, .. } => *stream,
        }
    }

    /// Returns a number that distinguishes this message from others with the same cause, kind, sender and receiver. It
    /// is the `step` field of a message that has one, the number of the `target` node for a hint, and otherwise zero.
    pub const fn step(&self) -> u32 {
        match self {
            Self::TreeHashes { step, .. }
            | Self::TreeKeys { step, .. }
            | Self::TreeVersions { step, .. }
            | Self::StreamRequest { step, .. }
            | Self::StreamPart { step, .. } => *step,
            // One write can send a fallback several hints, each for a different replica.
            Self::Hint { target, .. } => target.0 as u32,
            _ => 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The number that a message's randomness depends on must distinguish it within its
    /// conversation.
    #[test]
    fn a_step_distinguishes_the_messages_of_a_conversation() {
        let request = RequestId(7);
        let key = Key::new("k");
        let hint = |target| {
            let key = key.clone();
            let siblings = Siblings::new();
            Message::Hint { request, key, target: NodeId(target), siblings, ack: false }
        };
        assert_ne!(hint(1).step(), hint(2).step(), "one holder may keep a write for two");
        let range = Range { start: 0, end: 9 };
        let ask = |step| Message::StreamRequest {
            stream: request,
            step,
            range,
            after: None,
            done: false,
        };
        assert_eq!([ask(0).step(), ask(3).step()], [0, 3]);
        let read = |digest| Message::Read { request, key: key.clone(), digest };
        assert_ne!(read(true).kind(), read(false).kind(), "a full read may follow a digest");
        assert_eq!([ask(0).cause(), hint(1).cause(), read(true).cause()], [request; 3]);
    }
}
