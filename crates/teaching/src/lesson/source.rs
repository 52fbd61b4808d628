//! The scenarios of a lesson: a built-in scenario with changes, or the lesson's own.

use std::sync::Arc;

use ringside_language::text;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use ringside_lab::ScenarioError;
use ringside_lab::scenario::{read_json, set};
use ringside_lab::{BuiltIn, Scenario};

/// A scenario as a lesson file specifies it: a base scenario and overrides.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Source {
    /// The name of a built-in scenario, or a whole scenario.
    pub scenario: Value,
    /// Overrides for the scenario's fields, by path, such as `cluster.r`.
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    pub set: Map<String, Value>,
}

impl Source {
    /// Builds the scenario with the overrides applied. A built-in scenario includes its story.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field.
    pub fn scenario(&self) -> Result<Scenario, ScenarioError> {
        read(&self.scenario, &self.set)
    }
}

/// Builds a scenario from a built-in name or from JSON, and applies `changes`. A built-in scenario includes its story.
pub(super) fn read(base: &Value, changes: &Map<String, Value>) -> Result<Scenario, ScenarioError> {
    let built_in = match base {
        Value::String(name) => Some(BuiltIn::find(name).ok_or_else(|| {
            ScenarioError::new("scenario", text!("there is no built-in scenario {name}"))
        })?),
        _ => None,
    };
    let mut value = match built_in {
        Some(built_in) => read_json(built_in.json())?,
        None => base.clone(),
    };
    for (path, new_value) in changes {
        set(&mut value, path, &new_value.to_string()).map_err(|error| error.within("set"))?;
    }
    let mut scenario = Scenario::from_value(value).map_err(|error| error.within("scenario"))?;
    if let (None, Some(built_in)) = (&scenario.story, built_in) {
        scenario.story = Some(Arc::new(built_in.story()?));
    }
    Ok(scenario)
}
