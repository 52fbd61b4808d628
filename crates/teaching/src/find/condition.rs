//! Parses search conditions: `backward-read`, `stale-read key=cart`, or JSON in the story format.

use ringside_store::Operation;
use serde_json::{Map, Value, json};
use strum::VariantNames;
use thiserror::Error;

use ringside_lab::story::{EmptyFilter, NodeFilter, OperationFilter, Trigger};

/// An error in the text of a condition.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum ConditionError {
    /// No condition was given.
    #[error("a condition is missing; the conditions are {}", condition_names().join(", "))]
    Empty,
    /// No condition has this name.
    #[error("there is no condition {}; the conditions are {}", .0, condition_names().join(", "))]
    Unknown(String),
    /// The condition is a time, which every run reaches.
    #[error("every run reaches that time: name an event instead")]
    Time,
    /// An argument after the name is not of the form `field=value`.
    #[error("{0:?} is not a filter: write a field and its value, such as key=cart")]
    Filter(String),
    /// The condition has an invalid field or value.
    #[error("{name}: {reason}")]
    Invalid {
        /// The name of the condition.
        name: String,
        /// The explanation of the error.
        reason: String,
    },
}

/// Lists the names of the conditions, as a user types them.
pub fn condition_names() -> Vec<String> {
    let names = Trigger::VARIANTS.iter().filter(|name| **name != "at");
    names.map(|name| name.replace('_', "-")).collect()
}

/// Parses a condition. `texts` holds a name and its filters, in one string or several, or JSON in the story format.
///
/// ```
/// use ringside_teaching::find::parse;
///
/// let in_words = parse(&["stale-read key=cart"]).unwrap();
/// assert_eq!(parse(&["stale-read", "key=cart"]).as_ref(), Ok(&in_words));
/// assert_eq!(parse(&[r#"{ "stale_read": { "key": "cart" } }"#]), Ok(in_words));
/// ```
///
/// # Errors
///
/// Returns an error for an invalid name or filter. If a name or field is unknown, the error lists the valid choices.
pub fn parse<T: AsRef<str>>(texts: &[T]) -> Result<Trigger, ConditionError> {
    let texts: Vec<&str> = texts.iter().map(AsRef::as_ref).collect();
    let moment = match texts[..] {
        [json] if json.trim_start().starts_with('{') => parse_json(json)?,
        // A single string is split at spaces, so a filter whose value has spaces must be a separate string.
        [text] => parse_name_and_filters(&text.split_whitespace().collect::<Vec<_>>())?,
        _ => parse_name_and_filters(&texts)?,
    };
    if matches!(moment, Trigger::At(_)) { Err(ConditionError::Time) } else { Ok(moment) }
}

/// Serializes a condition as JSON that [`parse`] accepts.
pub fn to_json(condition: &Trigger) -> String {
    serde_json::to_string(condition).unwrap_or_default()
}

/// Lists the conditions that the app offers, most instructive first. Conditions that a run meets at once are left out.
pub fn suggested_conditions() -> Vec<Trigger> {
    let any_operation = OperationFilter::default;
    let any_node = NodeFilter::default;
    vec![
        Trigger::BackwardRead(any_operation()),
        Trigger::MissedOwnWrite(any_operation()),
        Trigger::StaleRead(any_operation()),
        Trigger::LostWrite(any_operation()),
        Trigger::Conflict(any_operation()),
        Trigger::NotFound(any_operation()),
        Trigger::Fails(OperationFilter { operation: Some(Operation::Get), ..any_operation() }),
        Trigger::Fails(OperationFilter { operation: Some(Operation::Put), ..any_operation() }),
        Trigger::Alert(EmptyFilter::default()),
        Trigger::ReadRepair(any_node()),
        Trigger::HintKept(any_node()),
        Trigger::HintsExpired(any_node()),
        Trigger::Suspects(any_node()),
        Trigger::Exchanged(any_node()),
        Trigger::MailboxFull(any_node()),
    ]
}

fn parse_json(json: &str) -> Result<Trigger, ConditionError> {
    let invalid = |error: serde_json::Error| ConditionError::Invalid {
        name: "the condition".to_owned(),
        reason: error.to_string(),
    };
    let value: Value = serde_json::from_str(json).map_err(invalid)?;
    match value.as_object().map(|object| object.keys().collect::<Vec<_>>()).as_deref() {
        Some([name]) => canonical_name(name)?,
        _ => return Err(ConditionError::Empty),
    };
    serde_json::from_value(value).map_err(invalid)
}

fn parse_name_and_filters(arguments: &[&str]) -> Result<Trigger, ConditionError> {
    let [name, filters @ ..] = arguments else { return Err(ConditionError::Empty) };
    let field = canonical_name(name)?;
    let value = match (field, filters) {
        ("at", _) => return Err(ConditionError::Time),
        ("changed", [change]) => json!(change.replace('-', "_")),
        ("changed", _) => {
            let reason = "name the change, such as `changed crash`".to_owned();
            return Err(ConditionError::Invalid { name: (*name).to_owned(), reason });
        }
        _ => {
            let mut object = Map::new();
            for filter in filters {
                let (field, value) = filter
                    .split_once('=')
                    .ok_or_else(|| ConditionError::Filter((*filter).to_owned()))?;
                object.insert(field.trim().to_owned(), json!(value));
            }
            Value::Object(object)
        }
    };
    serde_json::from_value(json!({ field: value })).map_err(|error| ConditionError::Invalid {
        name: (*name).to_owned(),
        reason: error.to_string(),
    })
}

/// Resolves a typed name or an alias to the condition's name in files.
fn canonical_name(name: &str) -> Result<&'static str, ConditionError> {
    let normalized = name.trim().replace('-', "_").to_lowercase();
    let normalized = match normalized.as_str() {
        // In a stored file, `lost_update` means a lost write. A user who types it means a lost update.
        "lost_update" => "overwritten",
        // The JSON of `ringside quorum` has these names for the same anomalies.
        "own_write_missed" => "missed_write",
        "siblings" => "conflict",
        other => other,
    };
    let found = Trigger::VARIANTS.iter().find(|variant| **variant == normalized);
    found.copied().ok_or_else(|| ConditionError::Unknown(name.trim().to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_condition_can_be_written_by_its_name() {
        for name in condition_names() {
            let text = if name == "changed" { "changed crash".to_owned() } else { name.clone() };
            let condition = parse(&[&text]).unwrap_or_else(|error| panic!("{name}: {error}"));
            assert_eq!(condition.name(), name.replace('-', "_"));
            assert_eq!(parse(&[to_json(&condition)]), Ok(condition));
        }
    }

    #[test]
    fn a_typed_lost_update_is_an_overwrite_and_a_stored_one_a_lost_write() {
        assert_eq!(parse(&["lost-update"]), parse(&["overwritten"]));
        assert_eq!(parse(&[r#"{"lost_update": {}}"#]), parse(&["lost-write"]));
        assert!(to_json(&parse(&["lost-write"]).expect("a condition")).contains("lost_write"));
    }

    #[test]
    fn errors_name_what_there_is() {
        let error = |texts: &[&str]| parse(texts).expect_err("no condition").to_string();
        assert!(
            error(&["stale"]).contains("the conditions are begins, succeeds, fails, stale-read")
        );
        assert!(error(&[" "]).contains("a condition is missing"));
        assert!(error(&["{}"]).contains("a condition is missing"));
        assert!(error(&["stale-read", "cart"]).contains("such as key=cart"));
        let field = error(&["stale-read", "color=cart"]);
        assert!(field.contains("`color`") && field.contains("`key`"), "{field}");
        assert!(error(&["changed", "weather"]).contains("`crash`"));
        assert!(error(&["fails operation=post"]).contains("`put`"));
        assert_eq!(parse(&["at 2s"]), Err(ConditionError::Time));
        assert_eq!(parse(&[r#"{ "at": "2s" }"#]), Err(ConditionError::Time));
        assert!(error(&["{ stale"]).starts_with("the condition: "));
        assert!(error(&[r#"{ "stale": {} }"#]).contains("there is no condition stale"));
    }

    #[test]
    fn a_value_of_its_own_may_have_spaces() {
        let condition = parse(&["succeeds", "value=milk, bread"]).expect("a condition");
        assert_eq!(condition.describe(), "an operation with the value milk, bread succeeds");
    }
}
