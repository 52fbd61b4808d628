//! Messages between nodes and between clients and nodes, and the clients' identifiers.

use ringside_store::version::Siblings;
use ringside_store::{
    Instant, Key, Message, MessageKind, NodeId, Request, RequestId, Response, Value,
};
use serde::{Deserialize, Serialize};

/// A client, by number.
///
/// Client zero is the user, whose operations go to any suitable node or to a node that the user names. The workload's
/// clients count from one. Each node also has its own client, which sends requests to that node only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ClientId(pub u16);

impl ClientId {
    /// The user, whose operations go to any suitable node.
    pub const USER: Self = Self(0);

    /// A second person besides the user. This client never learns of writes from other clients.
    pub const OTHER: Self = Self(0x3FFF);

    /// Returns the client of the person with this number, which is below [`NodeId::MAX_PEOPLE`]. The first two are
    /// [`ClientId::USER`] and [`ClientId::OTHER`].
    pub const fn of_person(person: usize) -> Self {
        if person == 0 { Self::USER } else { Self(Self::BACKGROUND - person as u16) }
    }

    /// Returns the number of the person whose client this is, or `None` for any other client.
    pub const fn person(self) -> Option<usize> {
        match Self::BACKGROUND.wrapping_sub(self.0) as usize {
            _ if self.0 == Self::USER.0 => Some(0),
            person @ 1..NodeId::MAX_PEOPLE => Some(person),
            _ => None,
        }
    }

    /// The lowest id of the clients at nodes.
    const AT_NODES: u16 = 0x8000;

    /// Returns the client at a node.
    pub const fn at(node: NodeId) -> Self {
        Self(Self::AT_NODES | node.0)
    }

    /// Returns the client at a node, or the user if none is named.
    pub const fn through(node: Option<NodeId>) -> Self {
        match node {
            Some(node) => Self::at(node),
            None => Self::USER,
        }
    }

    /// The lowest id of the nodes' background work.
    const BACKGROUND: u16 = 0x4000;

    /// Returns the identifier under which a node does its background work: gossip, anti-entropy,
    /// handoff. No client asked for that and none waits for it.
    pub const fn background(node: NodeId) -> Self {
        Self(Self::BACKGROUND | node.0)
    }

    /// Whether this stands for a node's background work and not for a client.
    pub const fn is_background(self) -> bool {
        self.0 >= Self::BACKGROUND && self.0 < Self::AT_NODES
    }

    /// Whether this client belongs to the user rather than to the workload.
    pub const fn is_user(self) -> bool {
        self.person().is_some() || self.0 >= Self::AT_NODES
    }

    /// Returns the node that this client is at, or `None` if it is not at a node.
    pub const fn node(self) -> Option<NodeId> {
        if self.0 >= Self::AT_NODES { Some(NodeId(self.0 - Self::AT_NODES)) } else { None }
    }

    /// Returns the id of this client's request number `ordinal`, from zero. It is unique in the
    /// run, and does not depend on anything else that happens in it.
    pub const fn request(self, ordinal: u64) -> RequestId {
        RequestId(((self.0 as u64) << 48) | (ordinal & 0xFFFF_FFFF_FFFF))
    }

    /// The bit of an ordinal that distinguishes the put of a read-modify-write from its get.
    const MODIFICATION_BIT: u64 = 1 << 47;

    /// Returns the id of the put of a read-modify-write, whose get has the id `read`.
    pub const fn modification_of(read: RequestId) -> RequestId {
        RequestId(read.0 | Self::MODIFICATION_BIT)
    }

    /// For the put of a read-modify-write, returns the id of its get. Returns `None` for any other request.
    pub const fn modified_by(request: RequestId) -> Option<RequestId> {
        let client = Self::of(request);
        let modifies = request.0 & Self::MODIFICATION_BIT != 0;
        if modifies && !client.is_user() && !client.is_background() {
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

/// An endpoint of a channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Endpoint {
    /// A client.
    Client(ClientId),
    /// A node.
    Node(NodeId),
}

impl Endpoint {
    /// Returns the endpoint as pictures show it: a person's own node is drawn as that person.
    #[must_use]
    pub const fn shown(self) -> Self {
        match self {
            Self::Node(node) if let Some(person) = node.person() => {
                Self::Client(ClientId::of_person(person))
            }
            other => other,
        }
    }

    /// Returns a number that identifies this endpoint.
    pub(crate) const fn identity(self) -> u64 {
        match self {
            Self::Client(client) => 1 << 16 | client.0 as u64,
            Self::Node(node) => node.0 as u64,
        }
    }
}

/// The content of a message.
#[derive(Clone, Debug)]
pub(crate) enum Payload {
    /// Boxed: a put carries its context, and all other messages are far smaller.
    Request(Box<Request>),
    Reply(Response),
    Node(Message),
}

/// A summary of a message's contents, for pictures.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Contents {
    /// A value.
    Value(Value),
    /// The last two of several siblings.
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
    /// A part of a streamed range, with this many keys (at least one).
    Keys(u32),
    /// Gossip, or anything else without a value.
    Other,
}

impl Contents {
    /// Returns the contents of a message with these versions.
    pub fn of(siblings: &Siblings) -> Self {
        siblings.values().fold(Self::NoValue, |earlier, value| match earlier {
            Self::Value(last) | Self::Siblings(_, last) => Self::Siblings(last, value.clone()),
            _ => Self::Value(value.clone()),
        })
    }
}

impl Payload {
    /// Returns the contents, and the key if the message has one. For an anti-entropy message that carries many keys,
    /// only `key_of_interest` is reported.
    pub(crate) fn contents(&self, key_of_interest: Option<&Key>) -> (Contents, Option<&Key>) {
        let summarize = Contents::of;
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
            ) => (summarize(siblings), Some(key)),
            Self::Node(Message::Read { key, .. }) => (Contents::Question, Some(key)),
            Self::Node(Message::ReadAnswer { siblings, .. }) => (summarize(siblings), None),
            Self::Reply(response) | Self::Node(Message::ForwardReply { response, .. }) => {
                match response {
                    Response::Found { siblings, .. } => (summarize(siblings), None),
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
                    Some((key, siblings)) => (summarize(siblings), Some(key)),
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

/// A message in flight or held.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InFlight {
    /// The message.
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
    /// The time at which it arrives, unless it is lost on the way. For a held message, this excludes the current
    /// hold.
    pub arrives: Instant,
    /// The time since which it is held, or `None` if it is moving.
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
