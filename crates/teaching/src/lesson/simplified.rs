//! The differences between this store and a production store.

use serde::Deserialize;

use ringside_lab::ScenarioError;
use ringside_lab::scenario::{deserialize, read_json};

/// A difference between this store and a production store.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Simplified {
    /// The subject in a few words.
    #[serde(rename = "about")]
    pub subject: String,
    /// How Ringside behaves.
    #[serde(rename = "here")]
    pub in_ringside: String,
    /// How a production store behaves, or what it has to cope with.
    #[serde(rename = "there")]
    pub in_production: String,
}

/// Lists the differences.
///
/// # Errors
///
/// Returns an error if the embedded file is invalid, which a test rules out.
pub fn simplified() -> Result<Vec<Simplified>, ScenarioError> {
    deserialize(&read_json(include_str!("../../lessons/en/simplified.json"))?)
}
