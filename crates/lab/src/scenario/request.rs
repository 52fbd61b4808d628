//! Requests of users, and the persons who make them.

use ringside_sim::{ClientId, Handling, MAX_NODES};
use ringside_store::{Duration, NodeId, Operation};
use serde::{Deserialize, Serialize};

use super::Command;
use super::bounds::{CheckResult, check_node, check_range};
use crate::format::Person;

/// A person's request with a quorum and faults of its own:
/// `{"person": "Ann", "operation": "put", "key": "x", "value": "v1", "lost_to": ["A"]}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DetailedRequest {
    /// The person.
    #[serde(default)]
    pub person: Person,
    /// The operation.
    pub operation: Operation,
    /// The key.
    pub key: String,
    /// The value of a put, or the amount or member of an update.
    #[serde(default)]
    pub value: Option<String>,
    /// The node that is asked to coordinate; `None` leaves the choice to the person.
    #[serde(default)]
    pub through: Option<NodeId>,
    /// R of this read, or W of this write; `None` takes that of the cluster.
    #[serde(default)]
    pub quorum: Option<u16>,
    /// The replicas that answer a read first, in this order.
    #[serde(default)]
    pub from: Vec<NodeId>,
    /// The nodes to which its messages are lost.
    #[serde(default)]
    pub lost_to: Vec<NodeId>,
    /// The nodes to which its messages are held until [`Command::Deliver`]. It has no timeout until then.
    #[serde(default)]
    pub late_to: Vec<NodeId>,
    /// Whether the person gets no answer.
    #[serde(default)]
    pub reply_lost: bool,
}

impl DetailedRequest {
    /// Returns the same request without its faults.
    #[must_use]
    pub fn without_faults(self) -> Self {
        Self {
            from: Vec::new(),
            lost_to: Vec::new(),
            late_to: Vec::new(),
            reply_lost: false,
            ..self
        }
    }

    /// Checks the quorum and the faults against a cluster of `nodes` nodes.
    pub(super) fn check(&self, nodes: u16) -> CheckResult {
        check_range("quorum", self.quorum.unwrap_or(1), 1..=MAX_NODES)?;
        for (field, named) in
            [("from", &self.from), ("lost_to", &self.lost_to), ("late_to", &self.late_to)]
        {
            check_range(field, named.len(), 0..=usize::from(MAX_NODES))?;
            named.iter().try_for_each(|node| check_node(field, *node, nodes))?;
        }
        Ok(())
    }

    pub(crate) fn handling(&self) -> Handling {
        Handling {
            quorum: self.quorum,
            first: self.from.clone(),
            lost_to: self.lost_to.clone(),
            late_to: self.late_to.clone(),
            loses_reply: self.reply_lost,
            is_preload: false,
        }
    }
}

/// A put, get, delete or update.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct UserRequest<'command> {
    /// The client that asks.
    pub client: ClientId,
    /// The operation.
    pub operation: Operation,
    /// The key.
    pub key: &'command str,
    /// The value of a put, or the amount or member of an update.
    pub value: Option<&'command str>,
    /// The node that is asked to coordinate; `None` leaves the choice to the client.
    pub through: Option<NodeId>,
    /// The time after which the value expires; `None` takes the one of the store's settings.
    pub ttl: Option<Duration>,
}

impl Command {
    /// Returns the request that the command makes, or `None` if it makes none. Without a person it comes from the client at
    /// the node that it goes through.
    pub fn request(&self) -> Option<UserRequest<'_>> {
        let (client, operation, key, value, through, ttl) = match self {
            Self::Put { key, value, through, ttl } => {
                (ClientId::through(*through), Operation::Put, key, Some(value), *through, *ttl)
            }
            Self::Get { key, through } => {
                (ClientId::through(*through), Operation::Get, key, None, *through, None)
            }
            Self::Delete { key, through } => {
                (ClientId::through(*through), Operation::Delete, key, None, *through, None)
            }
            Self::Ask { person, operation, key, value, through, ttl } => {
                (person.client(), *operation, key, value.as_ref(), *through, *ttl)
            }
            Self::Request(request) => {
                let DetailedRequest { person, operation, key, value, through, .. } = &**request;
                (person.client(), *operation, key, value.as_ref(), *through, None)
            }
            _ => return None,
        };
        Some(UserRequest { client, operation, key, value: value.map(String::as_str), through, ttl })
    }

    /// Returns the value that the command writes to a key, now or by a plan.
    pub(crate) fn value_written_to(&self, key: &str) -> Option<&str> {
        match self {
            Self::Preload { key: preloaded, value } => (preloaded == key).then_some(value),
            Self::Plan(planned) => planned.command.value_written_to(key),
            _ => self.request().filter(|request| request.key == key)?.value,
        }
    }
}
