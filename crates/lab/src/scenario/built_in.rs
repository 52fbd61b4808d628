//! The built-in scenarios.

use super::Scenario;
use crate::scenario::ScenarioError;
use crate::story::Story;

/// A built-in scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BuiltIn {
    /// The name of the scenario on the command line and in addresses.
    pub name: &'static str,
    /// The heading of the scenario's group in lists. Scenarios of one group are adjacent.
    pub group: &'static str,
}

/// Declares the scenarios, which are the folders of `scenarios/`: the build script lists them.
macro_rules! built_in {
    ($count:literal: $($name:literal in $group:literal,)+) => {
        /// All built-in scenarios. The first one is the default.
        pub const BUILT_IN: [BuiltIn; $count] = [$(BuiltIn { name: $name, group: $group },)+];

        // The texts are in functions and not in the table, so that the part of a program that needs only the names does not
        // contain them.

        /// Returns the text of a scenario's file.
        fn scenario_text(name: &str) -> &'static str {
            match name {
                $($name => include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/", $name, "/scenario.json")),)+
                _ => "",
            }
        }

        /// Returns the text of a story's file.
        fn story_text(name: &str) -> &'static str {
            match name {
                $($name => include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/", $name, "/story.json")),)+
                _ => "",
            }
        }

        /// Returns the text of what is expected of a scenario's run.
        fn expected_text(name: &str) -> &'static str {
            match name {
                $($name => include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/", $name, "/expected.json")),)+
                _ => "",
            }
        }
    };
}

include!(concat!(env!("OUT_DIR"), "/built_in.rs"));

/// Leaves out what may differ in a stored copy of a built-in scenario: its wording, and the zones of future nodes.
fn identifying_part(mut scenario: Scenario) -> Scenario {
    if matches!(scenario.title.as_str(), "Two copies, two racks" | "Two replicas, two racks") {
        "Two replicas, two zones".clone_into(&mut scenario.title);
    }
    if let Some(placement) = &mut scenario.cluster.placement {
        placement.racks.truncate(scenario.cluster.nodes.into());
    }
    Scenario { story: None, description: String::new(), ..scenario }
}

impl BuiltIn {
    /// Finds a built-in scenario by its name, or returns `None` if there is no such scenario.
    pub fn find(name: &str) -> Option<Self> {
        BUILT_IN.into_iter().find(|built_in| built_in.name == name)
    }

    /// Finds the built-in scenario with the same title and the same run. A link refers to a story in this way.
    pub fn of(scenario: &Scenario) -> Option<Self> {
        let wanted = identifying_part(scenario.clone());
        // Most are told apart without being read.
        let mut similar =
            BUILT_IN.into_iter().filter(|candidate| candidate.json().contains(&wanted.title));
        similar.find(|candidate| {
            candidate.scenario().is_ok_and(|parsed| identifying_part(parsed) == wanted)
        })
    }

    /// Returns the text of the scenario's file.
    pub fn json(self) -> &'static str {
        scenario_text(self.name)
    }

    /// Returns the text of the file with what is expected of the scenario's run. Only tests read it.
    pub fn expected(self) -> &'static str {
        expected_text(self.name)
    }

    /// Reads the story of the scenario. It is apart from the scenario, so that a page can do without it.
    ///
    /// # Errors
    ///
    /// None in practice: a test reads every story.
    pub fn story(self) -> Result<Story, ScenarioError> {
        Story::parse(story_text(self.name))
    }

    /// Reads the scenario.
    ///
    /// # Errors
    ///
    /// None in practice: a test reads every built-in scenario.
    pub fn scenario(self) -> Result<Scenario, ScenarioError> {
        Scenario::parse(self.json())
    }
}
