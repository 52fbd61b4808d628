//! Requests of users, and the persons who make them.

use ringside_sim::ClientId;
use ringside_store::{Duration, NodeId, Operation};

use super::Command;

/// A put, get or delete.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct UserRequest<'command> {
    /// The client that asks.
    pub client: ClientId,
    /// The operation.
    pub operation: Operation,
    /// The key.
    pub key: &'command str,
    /// The value of a put.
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
            _ => return None,
        };
        Some(UserRequest { client, operation, key, value: value.map(String::as_str), through, ttl })
    }
}
