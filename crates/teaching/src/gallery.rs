//! The gallery: the built-in scenarios worth knowing, each with one sentence and the step of its story that shows it.

use serde::Deserialize;

use ringside_lab::BuiltIn;
use ringside_lab::ScenarioError;
use ringside_lab::story::{Picture, Trigger};

/// The scenarios of the standard labs for people who run such a store.
pub const FOR_OPERATORS: [&str; 6] =
    ["zones", "slow-node", "throttled-repair", "long-outage", "local-quorum", "data-centre-lost"];

/// The cards of one theme.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Theme {
    /// The name of the theme.
    pub name: String,
    /// The cards, in order.
    pub cards: Vec<Card>,
}

/// A card of the gallery: a built-in scenario, and what its run shows.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Card {
    /// The name of the scenario.
    pub scenario: String,
    /// One sentence that says what the run shows.
    pub shows: String,
    /// The condition of the story step that the card shows. If several steps have this condition, the last is used.
    pub when: Trigger,
    /// The view in the card's picture, or `None` to use the step's view.
    #[serde(default)]
    pub view: Option<Picture>,
}

impl Card {
    /// Returns the card's built-in scenario, or `None` if the name is unknown. A test checks that every name is known.
    pub fn built_in(&self) -> Option<BuiltIn> {
        BuiltIn::find(&self.scenario)
    }
}

/// Reads the cards of the gallery, by theme.
///
/// # Errors
///
/// Returns an error if the embedded file is invalid, which a test rules out.
pub fn themes() -> Result<Vec<Theme>, ScenarioError> {
    serde_json::from_str(include_str!("../gallery.json"))
        .map_err(|error| ScenarioError::new("gallery.json", error))
}
