//! The gallery: the built-in scenarios worth knowing, each with one sentence and the step of its story that shows it.

use serde::Deserialize;

use ringside_lab::BuiltIn;
use ringside_lab::ScenarioError;
use ringside_lab::story::{Moment, View};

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
    /// The sight that the card promises, in one sentence.
    pub shows: String,
    /// The condition of the step that shows it. If several steps of the story have this condition, the last one counts.
    pub when: Moment,
    /// The view of the card's picture, or `None` for that of the step.
    #[serde(default)]
    pub view: Option<View>,
}

impl Card {
    /// Returns the scenario, or `None` if there is none of this name. A test ensures that there is.
    pub fn built_in(&self) -> Option<BuiltIn> {
        BuiltIn::find(&self.scenario)
    }
}

/// Reads the cards of the gallery, by theme.
///
/// # Errors
///
/// None in practice: a test reads the file.
pub fn themes() -> Result<Vec<Theme>, ScenarioError> {
    serde_json::from_str(include_str!("../gallery.json"))
        .map_err(|error| ScenarioError::new("gallery.json", error))
}
