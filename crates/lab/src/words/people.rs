//! The two people whom the user plays.

use ringside_sim::ClientId;
use serde::{Deserialize, Serialize};

/// One of the two people whose requests the user makes. Each has one memory, whatever node they go through.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Person {
    /// Ann, who makes the requests unless the user chooses Ben.
    #[default]
    You,
    /// Ben, who knows nothing of what Ann does.
    Other,
}

impl Person {
    /// Both people.
    pub const ALL: [Self; 2] = [Self::You, Self::Other];

    /// Returns the person with this client, or `None` if it is another client.
    pub fn of(client: ClientId) -> Option<Self> {
        Self::ALL.into_iter().find(|person| person.client() == client)
    }

    /// The person's name, which is the same in every language.
    pub const fn name(self) -> &'static str {
        match self {
            Self::You => "Ann",
            Self::Other => "Ben",
        }
    }

    /// Returns the person's client.
    pub const fn client(self) -> ClientId {
        match self {
            Self::You => ClientId::USER,
            Self::Other => ClientId::OTHER,
        }
    }
}
