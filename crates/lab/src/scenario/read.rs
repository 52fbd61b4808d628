//! Parsing of scenarios, and changes of single fields before it.

use std::sync::Arc;

use ringside_language::text;
use ringside_store::Names;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::json::read_json;
use super::locate::path_at;
use super::migrate::migrate;
use super::plain_error::{parser_reason, plain_reason};
use super::{Scenario, defaults, names};
use crate::scenario::ScenarioError;
use crate::story::Story;

/// The field of a scenario's file with its story.
const STORY: &str = "story";

impl Scenario {
    /// Parses and checks a scenario from the text of its file.
    ///
    /// # Errors
    ///
    /// The line and column of invalid JSON, or the field at fault: an unknown field, a value of
    /// the wrong type, or an invalid value.
    pub fn parse(text: &str) -> Result<Self, ScenarioError> {
        Self::from_value(read_json(text)?)
    }

    /// Reads and checks a scenario from parsed JSON, in the present format or an earlier one.
    ///
    /// # Errors
    ///
    /// The field at fault, as for [`Scenario::parse`].
    pub fn from_value(mut value: Value) -> Result<Self, ScenarioError> {
        if !value.is_object() {
            let reason = text!("a scenario is one object with fields such as title and cluster");
            return Err(ScenarioError::new("", reason));
        }
        make_whole_numbers_integers(&mut value);
        let mut value = migrate(value)?;
        let names = value.get("names").map(deserialize::<Names>).transpose();
        let names = names.map_err(|error| error.within("names"))?.unwrap_or_default();
        names::check(&names).map_err(|error| error.within("names"))?;
        if let Value::Object(fields) = &mut value {
            // It tells an editor where the JSON Schema is.
            fields.remove("$schema");
            defaults::fill_in(fields, &names);
        }
        names.in_file(|| Self::from_complete(value))
    }

    /// Reads and checks a scenario of the present format.
    fn from_complete(mut value: Value) -> Result<Self, ScenarioError> {
        let story = value.as_object_mut().and_then(|fields| fields.remove(STORY));
        let mut scenario: Self = deserialize(&value)?;
        scenario.story = story
            .filter(|story| !story.is_null())
            .map(|story| deserialize(&story).map(Arc::new))
            .transpose()
            .map_err(|error| error.within(STORY))?;
        scenario.check()?;
        Ok(scenario)
    }

    /// Returns the scenario as the text of a file, which parses back to the same scenario.
    pub fn to_json(&self) -> String {
        // Every field has a JSON form: names are strings and no map has other keys.
        let file = File { scenario: self, story: self.story.as_deref() };
        self.names.in_file(|| serde_json::to_string_pretty(&file)).unwrap_or_default()
    }
}

impl Story {
    /// Parses a story from the text of its file. It is checked with its scenario.
    ///
    /// # Errors
    ///
    /// The line and column of invalid JSON, or the field at fault.
    pub fn parse(text: &str) -> Result<Self, ScenarioError> {
        deserialize(&read_json(text)?)
    }
}

/// Replaces numbers such as `3.0` with `3`. JSON Schema counts them as integers, and some programs write them so.
fn make_whole_numbers_integers(value: &mut Value) {
    /// Floats represent every integer up to this size exactly.
    const MAX_EXACT: f64 = (1_u64 << 53) as f64;
    match value {
        Value::Array(items) => items.iter_mut().for_each(make_whole_numbers_integers),
        Value::Object(fields) => fields.values_mut().for_each(make_whole_numbers_integers),
        Value::Number(number) if number.is_f64() => {
            if let Some(float) = number.as_f64()
                && float.fract() == 0.0
                && float.abs() <= MAX_EXACT
            {
                *number = (float as i64).into();
            }
        }
        _ => {}
    }
}

/// A scenario with its story, as a file has them.
#[derive(Serialize)]
struct File<'a> {
    #[serde(flatten)]
    scenario: &'a Scenario,
    #[serde(skip_serializing_if = "Option::is_none")]
    story: Option<&'a Story>,
}

/// Deserializes a value.
///
/// # Errors
///
/// Names the field at fault.
pub fn deserialize<T: DeserializeOwned>(value: &Value) -> Result<T, ScenarioError> {
    // In text an error has a position, and a position leads to the field. (`serde_path_to_error` would do it by wrapping
    // the reading of each type, which is as much code again.)
    let text = value.to_string();
    serde_json::from_str(&text).map_err(|error| {
        let reason = error.to_string();
        let reason = reason.rsplit_once(" at line ").map_or(&*reason, |(reason, _)| reason);
        let path = path_at(&text, error.column());
        // The text is valid JSON, so this is serde's word for a choice that has no field, or more than one.
        if reason == "expected value" {
            let choice = path
                .rsplit_once('.')
                .filter(|_| text.as_bytes().get(error.column()) == Some(&b','));
            let reason =
                text!("this takes exactly one field; a second command needs its own event");
            return ScenarioError::new(choice.map_or(&*path, |(choice, _)| choice), reason);
        }
        ScenarioError::new(
            path,
            parser_reason(value, reason).unwrap_or_else(|| plain_reason(reason)),
        )
    })
}

/// Sets one field of a scenario in its JSON form, by a path such as `cluster.r`.
///
/// An item of an array has its index as a name, such as `events.0.at`. `text` is parsed as JSON if it is
/// valid JSON, and taken as a string otherwise, so that `250ms` needs no quotation marks. Missing fields and
/// `null` on the path become objects. The value is checked only when the scenario is read.
///
/// # Errors
///
/// Refuses a path with an empty name, a path through a value that is neither an object nor an array, and an
/// index that is no number or past the end of its array. Objects may have been created on the path then.
pub fn set(scenario: &mut Value, path: &str, text: &str) -> Result<(), ScenarioError> {
    let mut target = scenario;
    for name in path.split('.') {
        let error = |reason: &str| ScenarioError::new(path, reason);
        if name.is_empty() {
            return Err(error("a path is a list of names separated by dots, such as cluster.r"));
        }
        target = match target {
            Value::Object(fields) => fields.entry(name).or_insert(Value::Null),
            Value::Array(items) => {
                let index: usize =
                    name.parse().map_err(|_| error("an array needs a number as its index"))?;
                items
                    .get_mut(index)
                    .ok_or_else(|| error("the index is past the end of the array"))?
            }
            Value::Null => {
                *target = Value::Object(serde_json::Map::new());
                let Value::Object(fields) = target else { continue };
                fields.entry(name).or_insert(Value::Null)
            }
            _ => return Err(error(&format!("{name:?} is inside a value that has no fields"))),
        };
    }
    *target = serde_json::from_str(text).unwrap_or_else(|_| Value::String(text.to_owned()));
    Ok(())
}
