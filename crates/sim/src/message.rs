//! Messages between nodes and between clients and nodes, and the clients' identifiers.

use ringside_store::version::Siblings;
use ringside_store::{
    Instant, Key, Message, MessageKind, NodeId, Request, RequestId, Response, Value,
};
use serde::{Deserialize, Serialize};

/// The ID of a client. Each kind of client has its own range of IDs:
///
/// | ID | client |
/// |---|---|
/// | 0 | the user |
/// | 1 and up | the workload's clients |
/// | `0x3FFF` and down | person 1, person 2, and so on |
/// | `0x4000 + n` | the background work of node `n` |
/// | `0x8000 + n` | the *client at* node `n`, through which the user sends requests to that node only |
///
/// A *person* is a named client, such as Ben in the example line `Ben reads x`. The user is person 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ClientId(pub u16);

impl ClientId {
    /// The user. Any suitable node coordinates this client's requests.
    pub const USER: Self = Self(0);

    /// Person 1, a second client. It does not learn which writes the user has seen, whereas [`ClientId::USER`] and the
    /// clients at nodes share that knowledge.
    pub const OTHER: Self = Self(0x3FFF);

    /// Returns the client of the person with this number, which is below [`NodeId::MAX_PEOPLE`]. Person 0 is
    /// [`ClientId::USER`], and person 1 is [`ClientId::OTHER`].
    pub const fn of_person(person: usize) -> Self {
        if person == 0 { Self::USER } else { Self(Self::FIRST_BACKGROUND - person as u16) }
    }

    /// Returns the number of the person whose client this is, or `None` for any other client.
    pub const fn person(self) -> Option<usize> {
        // Except for the user, person `p` has the ID `FIRST_BACKGROUND - p`.
        match Self::FIRST_BACKGROUND.wrapping_sub(self.0) as usize {
            _ if self.0 == Self::USER.0 => Some(0),
            person @ 1..NodeId::MAX_PEOPLE => Some(person),
            _ => None,
        }
    }

    /// The lowest ID of the clients at nodes.
    const FIRST_AT_NODE: u16 = 0x8000;

    /// Returns the client at a node, which sends its requests to that node only.
    pub const fn at(node: NodeId) -> Self {
        Self(Self::FIRST_AT_NODE | node.0)
    }

    /// Returns the client at `node`, or [`ClientId::USER`] if `node` is `None`.
    pub const fn through(node: Option<NodeId>) -> Self {
        match node {
            Some(node) => Self::at(node),
            None => Self::USER,
        }
    }

    /// The lowest of the IDs that stand for the nodes' background work.
    const FIRST_BACKGROUND: u16 = 0x4000;

    /// Returns the pseudo-client under whose ID a node does its background work: gossip, anti-entropy and hinted
    /// handoff. No real client waits for that work.
    pub const fn background(node: NodeId) -> Self {
        Self(Self::FIRST_BACKGROUND | node.0)
    }

    /// Whether this stands for a node's background work and not for a client.
    pub const fn is_background(self) -> bool {
        self.0 >= Self::FIRST_BACKGROUND && self.0 < Self::FIRST_AT_NODE
    }

    /// Whether the user controls this client. This is true for [`ClientId::USER`], for every other person, and for the
    /// clients at nodes.
    pub const fn is_user(self) -> bool {
        self.person().is_some() || self.0 >= Self::FIRST_AT_NODE
    }

    /// Returns the node that this client is at, or `None` if it is not at a node.
    pub const fn node(self) -> Option<NodeId> {
        if self.0 >= Self::FIRST_AT_NODE {
            Some(NodeId(self.0 - Self::FIRST_AT_NODE))
        } else {
            None
        }
    }

    /// Returns the ID of this client's request number `ordinal`, counted from zero. The top 16 bits are the client, and
    /// the low 48 bits are the ordinal. So the ID is unique, and does not depend on what other clients do.
    pub const fn request(self, ordinal: u64) -> RequestId {
        RequestId(((self.0 as u64) << 48) | (ordinal & 0xFFFF_FFFF_FFFF))
    }

    /// The bit of a request ID that is set for the put of a read-modify-write. Apart from this bit, the put has the
    /// same ID as its get.
    const MODIFICATION_BIT: u64 = 1 << 47;

    /// A read-modify-write is a get followed by a put. Given the get's ID, returns the put's ID.
    pub const fn modification_of(read: RequestId) -> RequestId {
        RequestId(read.0 | Self::MODIFICATION_BIT)
    }

    /// The inverse of [`ClientId::modification_of`]: given the put's ID, returns the get's ID. Returns `None` if
    /// `request` is not the put of a read-modify-write.
    pub const fn modified_by(request: RequestId) -> Option<RequestId> {
        let client = Self::of(request);
        let has_modification_bit = request.0 & Self::MODIFICATION_BIT != 0;
        // Only the workload's clients make read-modify-writes.
        if has_modification_bit && !client.is_user() && !client.is_background() {
            Some(RequestId(request.0 & !Self::MODIFICATION_BIT))
        } else {
            None
        }
    }

    /// Returns the client that made a request.
    pub const fn of(request: RequestId) -> Self {
        Self((request.0 >> 48) as u16)
    }

    /// Returns the number of a request among its client's requests, from zero.
    pub const fn ordinal(request: RequestId) -> u64 {
        request.0 & 0xFFFF_FFFF_FFFF
    }
}

/// A message, by its number among all messages sent in the run, from zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct MessageId(pub u64);

/// The sender or the receiver of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Endpoint {
    /// A client.
    Client(ClientId),
    /// A node.
    Node(NodeId),
}

impl Endpoint {
    /// Returns the endpoint as the app draws it. A person's own node, the hidden node that coordinates that person's
    /// requests, is drawn as the person's client.
    #[must_use]
    pub const fn shown(self) -> Self {
        match self {
            Self::Node(node) if let Some(person) = node.person() => {
                Self::Client(ClientId::of_person(person))
            }
            other => other,
        }
    }

    /// Returns a number that identifies this endpoint. Bit 16 tells a client from the node with the same number.
    pub(crate) const fn identity(self) -> u64 {
        match self {
            Self::Client(client) => 1 << 16 | client.0 as u64,
            Self::Node(node) => node.0 as u64,
        }
    }
}

/// The data that a message carries.
#[derive(Clone, Debug)]
pub enum Payload {
    /// A client's request. It is boxed because a put, which carries a vector clock, is far larger than any other
    /// message.
    Request(Box<Request>),
    /// A coordinator's reply to a client.
    Reply(Response),
    /// A message between two nodes.
    Node(Message),
}

/// A summary of a message's payload, from which the app draws the message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Contents {
    /// A value.
    Value(Value),
    /// Several siblings. Only the values of the last two are given.
    Siblings(Value, Value),
    /// A delete, or an answer without a value.
    NoValue,
    /// An update of a counter or a set, on its way to the replica that applies it.
    Update,
    /// A request for data.
    Question,
    /// An acknowledgement, or a digest in place of a value.
    Acknowledgement,
    /// The answer that an operation has failed.
    Failure,
    /// Hashes of a Merkle tree, or of the keys in its leaves.
    Hashes,
    /// A part of a ring range that is being moved to another node, with this many keys (at least one).
    Keys(u32),
    /// Gossip, or anything else without a value.
    Other,
}

impl Contents {
    /// Returns the contents of a message with these versions.
    pub fn of(siblings: &Siblings) -> Self {
        siblings.values().fold(Self::NoValue, |contents_so_far, value| match contents_so_far {
            Self::Value(last) | Self::Siblings(_, last) => Self::Siblings(last, value.clone()),
            _ => Self::Value(value.clone()),
        })
    }
}

impl Payload {
    /// Returns the contents, and the key if the message has one. An anti-entropy message can carry many keys, and
    /// the result then describes only `key_of_interest`.
    pub(crate) fn contents(&self, key_of_interest: Option<&Key>) -> (Contents, Option<&Key>) {
        match self {
            Self::Request(request) | Self::Node(Message::Forward { update: request, .. }) => {
                let contents = match &**request {
                    Request::Get { .. } => Contents::Question,
                    Request::Put { value, .. } => Contents::Value(value.clone()),
                    Request::Delete { .. } => Contents::NoValue,
                    Request::Update { .. } => Contents::Update,
                };
                (contents, Some(request.key()))
            }
            Self::Node(
                Message::Write { key, siblings, .. }
                | Message::Repair { key, siblings, .. }
                | Message::Hint { key, siblings, .. }
                | Message::HandOff { key, siblings, .. },
            ) => (Contents::of(siblings), Some(key)),
            Self::Node(Message::Read { key, .. }) => (Contents::Question, Some(key)),
            Self::Node(Message::ReadAnswer { siblings, .. }) => (Contents::of(siblings), None),
            Self::Reply(response) | Self::Node(Message::ForwardReply { response, .. }) => {
                match response {
                    Response::Found { siblings, .. } => (Contents::of(siblings), None),
                    Response::Stored { .. } => (Contents::Acknowledgement, None),
                    Response::Unavailable { .. } => (Contents::Failure, None),
                }
            }
            Self::Node(
                Message::WriteAck { .. } | Message::RepairAck { .. } | Message::DigestAnswer { .. },
            ) => (Contents::Acknowledgement, None),
            Self::Node(Message::TreeHashes { .. } | Message::TreeKeys { .. }) => {
                (Contents::Hashes, None)
            }
            Self::Node(Message::TreeVersions { items, .. }) => {
                match items.iter().find(|(key, _)| Some(key) == key_of_interest) {
                    Some((key, siblings)) => (Contents::of(siblings), Some(key)),
                    // The message does not carry the key of interest, so it is drawn as a request for the peer's
                    // versions.
                    None => (Contents::Question, None),
                }
            }
            Self::Node(Message::StreamPart { items, .. }) if !items.is_empty() => {
                (Contents::Keys(items.len() as u32), None)
            }
            Self::Node(_) => (Contents::Other, None),
        }
    }

    pub(crate) fn kind(&self) -> MessageKind {
        match self {
            Self::Request(_) => MessageKind::Request,
            Self::Reply(_) => MessageKind::Reply,
            Self::Node(message) => message.kind(),
        }
    }
}

/// A message in flight. It may be *held*: stopped on its way until it is released.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InFlight {
    /// The ID of the message.
    pub id: MessageId,
    /// Its kind.
    pub kind: MessageKind,
    /// The request that caused it.
    pub request: RequestId,
    /// The sender.
    pub from: Endpoint,
    /// The receiver.
    pub to: Endpoint,
    /// The time at which it was sent.
    pub sent: Instant,
    /// The time at which it arrives, unless it is lost on the way. When a held message is released, this time
    /// moves later by as long as the message was held.
    pub arrives: Instant,
    /// The time since which it has been held, or `None` if it is moving.
    pub held: Option<Instant>,
}

impl InFlight {
    /// Returns the fraction of its path that the message has travelled, from 0 to 1. A held message stands still.
    pub fn progress(&self, now: Instant) -> f64 {
        let elapsed_us = self.held.unwrap_or(now).since(self.sent).as_us();
        let total_us = self.arrives.since(self.sent).as_us().max(1);
        (elapsed_us as f64 / total_us as f64).min(1.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn client_ids_distinguish_the_user_the_workload_and_background_work() {
        let node = NodeId(99);
        let of = |client: ClientId| (client.is_user(), client.is_background());
        assert_eq!(of(ClientId::USER), (true, false));
        assert_eq!(ClientId::of_person(1), ClientId::OTHER);
        assert!(
            (0..NodeId::MAX_PEOPLE)
                .all(|person| ClientId::of_person(person).person() == Some(person))
        );
        assert_eq!(of(ClientId::at(node)), (true, false));
        assert_eq!(of(ClientId(1_000)), (false, false));
        assert_eq!(of(ClientId::background(node)), (false, true));
        assert_eq!(ClientId::of(ClientId::background(node).request(7)), ClientId::background(node));
    }
}
