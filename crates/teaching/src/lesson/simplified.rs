//! The differences between this store and a production store.

use serde::Deserialize;

use ringside_lab::ScenarioError;
use ringside_lab::scenario::{deserialize, read_json};

/// A difference between this store and one in production.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Simplified {
    /// The subject in a few words.
    pub about: String,
    /// The way of Ringside.
    pub here: String,
    /// The way of a store in production, or what it has to cope with.
    pub there: String,
}

/// Lists the differences.
///
/// # Errors
///
/// None in practice: a test reads the file.
pub fn simplified() -> Result<Vec<Simplified>, ScenarioError> {
    deserialize(&read_json(include_str!("../../lessons/en/simplified.json"))?)
}
