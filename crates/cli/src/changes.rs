//! The options that change fields of a scenario: `--set`, and `-n`, `-r` and `-w`.

use anyhow::{Context as _, Result};
use clap::Args;
use ringside_lab::Scenario;
use ringside_lab::scenario::set;
use serde_json::Value;

use crate::values;

// Clap would take a doc comment for the help of the whole command.
#[derive(Args, Debug, Default)]
pub(crate) struct Changes {
    /// N, the number of replicas of each key [default: the scenario's]
    #[arg(short, long, value_parser = values::replicas, allow_negative_numbers = true)]
    n: Option<u16>,

    /// R, the number of answers that a read waits for [default: the scenario's]
    #[arg(short, long, value_parser = values::replicas, allow_negative_numbers = true)]
    r: Option<u16>,

    /// W, the number of acknowledgements that a write waits for [default: the scenario's]
    #[arg(short, long, value_parser = values::replicas, allow_negative_numbers = true)]
    w: Option<u16>,

    /// Set a field of the scenario, such as network.loss=0.01; can be repeated
    #[arg(long = "set", value_name = "FIELD=VALUE")]
    settings: Vec<String>,
}

impl Changes {
    /// Lists all changes in the form of `--set`.
    pub(crate) fn settings(&self) -> Vec<String> {
        let sizes = [("n", self.n), ("r", self.r), ("w", self.w)];
        let sizes =
            sizes.into_iter().filter_map(|(name, size)| Some(format!("cluster.{name}={}", size?)));
        self.settings.iter().cloned().chain(sizes).collect()
    }

    /// Returns these changes, followed by more.
    pub(crate) fn and(&self, more: &[String]) -> Self {
        Self { settings: [&self.settings(), more].concat(), ..Self::default() }
    }
}

/// Makes the changes of `--set` in the file of a scenario.
pub(crate) fn apply_settings(scenario: &mut Value, settings: &[String]) -> Result<()> {
    for setting in settings {
        let (path, value) = setting.split_once('=').with_context(|| {
            format!("--set {setting}: write a field and its value, such as cluster.r=1")
        })?;
        set(scenario, path.trim(), value.trim()).with_context(|| format!("--set {setting}"))?;
    }
    Ok(())
}

/// Proposes a valid `--set` for a path that was refused: the full path of a field with that name, or a valid value.
///
/// Returns `None` if `settings` already give that field a number, because the error then names the bounds.
pub(crate) fn suggest_setting(path: &str, settings: &[String]) -> Option<String> {
    let mut fields = Vec::new();
    collect_fields("", &serde_json::to_value(Scenario::default()).ok()?, &mut fields);
    let name = path.rsplit('.').next()?;
    let is_within = |field: &str| format!("{field}.").starts_with(&format!("{path}."));
    let has_name = |field: &str| field.rsplit('.').next() == Some(name);
    let within = || fields.iter().filter(|(field, _)| is_within(field));
    let switch = within().find(|(field, _)| *field == format!("{path}.on"));
    let (field, value) = switch
        .or_else(|| within().next())
        .or_else(|| fields.iter().find(|(field, _)| has_name(field)))?;
    let starts_number = |first: char| first.is_ascii_digit() || first == '-';
    let mut given = settings.iter().filter_map(|setting| setting.split_once('='));
    if given.any(|(name, value)| name.trim() == field && value.trim().starts_with(starts_number)) {
        return None;
    }
    let value = match value {
        Value::Null | Value::Array(_) => return None,
        Value::Bool(_) => "true".to_owned(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    Some(format!("--set {field}={value}"))
}

/// Lists the fields that are not objects, each with its path.
fn collect_fields(path: &str, value: &Value, fields: &mut Vec<(String, Value)>) {
    let Value::Object(inner) = value else { return fields.push((path.to_owned(), value.clone())) };
    for (name, value) in inner {
        let dot = if path.is_empty() { "" } else { "." };
        collect_fields(&format!("{path}{dot}{name}"), value, fields);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refused_path_gets_a_valid_setting() {
        let cases = [
            ("r", "cluster.r=2"),
            ("store.read_repair", "store.read_repair=asynchronous"),
            ("store.hints", "store.hints.on=true"),
            ("network.latency", "network.latency.constant=10ms"),
        ];
        for (path, setting) in cases {
            assert_eq!(suggest_setting(path, &[]), Some(format!("--set {setting}")));
        }
        assert_eq!(suggest_setting("cluster.colour", &[]), None);
        assert_eq!(suggest_setting("cluster.r", &["cluster.r=9".to_owned()]), None);
    }
}
