//! Client requests and responses.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::crdt::Update;
use crate::version::{Context, Siblings, Version};
use crate::{Duration, Key, NodeId, Value};

/// The kind of a request. `Add`, `Subtract` and `Remove` are the kinds of [`Request::Update`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Operation {
    /// Read the versions of a key.
    Get,
    /// Write a value.
    Put,
    /// Write a tombstone.
    Delete,
    /// Add an amount to a counter, or a member to a set.
    Add,
    /// Subtract an amount from a counter.
    Subtract,
    /// Remove a member from a set.
    Remove,
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Add => "add",
            Self::Subtract => "subtract",
            Self::Remove => "remove",
            Self::Get => "get",
            Self::Put => "put",
            Self::Delete => "delete",
        })
    }
}

/// A client's request to a node, which then coordinates it.
#[derive(Clone, Debug)]
pub enum Request {
    /// Read the versions of a key.
    Get {
        /// The key.
        key: Key,
    },
    /// Write a value that replaces the versions that the client has seen.
    Put {
        /// The key.
        key: Key,
        /// The value.
        value: Value,
        /// The writes that the client has seen. It is empty if the client writes without having read the key.
        context: Context,
        /// The value's time to live, or `None` to use the default from the store's settings.
        ttl: Option<Duration>,
    },
    /// Write a tombstone that replaces the versions that the client has seen.
    Delete {
        /// The key.
        key: Key,
        /// The writes that the client has seen.
        context: Context,
    },
    /// Change a counter or a set. Only a replica of the key can do this, so any other node forwards the request to a
    /// replica and relays the response. If the forwarded request or its response is lost, the client gets no response.
    Update {
        /// The key.
        key: Key,
        /// The change.
        update: Update,
    },
}

impl Request {
    /// The key of the request.
    pub const fn key(&self) -> &Key {
        match self {
            Self::Get { key }
            | Self::Put { key, .. }
            | Self::Delete { key, .. }
            | Self::Update { key, .. } => key,
        }
    }

    /// The kind of the request.
    pub const fn operation(&self) -> Operation {
        match self {
            Self::Get { .. } => Operation::Get,
            Self::Put { .. } => Operation::Put,
            Self::Delete { .. } => Operation::Delete,
            Self::Update { update, .. } => update.operation(),
        }
    }

    /// Whether the key's data type supports this kind of request. A key has a data type only if it is a counter or a set.
    pub(crate) fn is_supported_by_key(&self) -> bool {
        match self {
            Self::Get { .. } => true,
            Self::Put { key, .. } | Self::Delete { key, .. } => key.data_type().is_none(),
            Self::Update { key, update } => key.data_type() == Some(update.data_type()),
        }
    }
}

/// Options that override the configuration for one request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct RequestOptions {
    /// The number of replicas that must answer this request, or `None` to use the configured R, W or consistency level.
    pub quorum: Option<u16>,
    /// If `true`, the request's timeout does not start when the request arrives. The caller starts it later, by calling
    /// [`Node::start_timeout`](crate::Node::start_timeout).
    pub postpones_timeout: bool,
    /// The node that forwarded the request, and to which the response must be sent. `None` if the request comes
    /// directly from a client.
    pub forwarder: Option<NodeId>,
}

/// The reason why an operation did not get enough answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum UnavailableReason {
    /// The coordinator waited until its deadline.
    Timeout,
    /// The key has fewer replicas than the quorum needs, so no replica was asked.
    TooFewNodes,
    /// The coordinator has too many operations in progress; no replica was asked.
    Overloaded,
    /// The key's data type does not support the operation; no replica was asked.
    WrongType,
}

/// A coordinator's response to a client.
///
/// Unavailability is a response, not an error. A write that gets this response is not undone: replicas that have
/// stored the write keep it, and a later read may return it (Dynamo, section 4.5).
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Response {
    /// A read succeeded, because R replicas answered.
    Found {
        /// The versions that the replicas returned, merged: a version is left out if another version replaces it. The
        /// set is empty if none of the replicas that answered has the key.
        #[serde(serialize_with = "crate::event::dots")]
        siblings: Siblings,
        /// The first replica to answer, not counting the coordinator itself. It is `None` if only the coordinator answered.
        first: Option<NodeId>,
    },
    /// A write succeeded, because W replicas stored it.
    Stored {
        /// The version that was stored.
        #[serde(serialize_with = "crate::event::dot")]
        version: Arc<Version>,
    },
    /// Fewer replicas answered than the operation needs.
    Unavailable {
        /// The reason why the coordinator gave up.
        cause: UnavailableReason,
        /// The number of distinct replicas that answered.
        answered: u16,
        /// The number of answers that the operation needs.
        needed: u16,
        /// The number of replicas that were asked.
        asked: u16,
    },
}

impl Response {
    /// Whether the operation met its quorum.
    pub const fn is_ok(&self) -> bool {
        !matches!(self, Self::Unavailable { .. })
    }
}
