//! The fields and commands of scenarios, in `docs/scenario-format.md`.

use std::collections::BTreeSet;

use anyhow::Result;
use ringside_lab::scenario::set;
use ringside_lab::{Duration, Scenario};
use serde_json::{Value, json};

use super::{assert_generated, code_list, rows, section};

/// A field of the scenario format.
pub(super) struct Field {
    pub(super) path: &'static str,
    /// Its type, such as `integer`, `choice`, or `object` if it has fields that are listed too.
    pub(super) kind: &'static str,
    /// The lowest and the highest valid value. Either is empty if it is not stated. A bound that is not valid itself
    /// begins with `>` or `<`.
    pub(super) bounds: [&'static str; 2],
    pub(super) meaning: &'static str,
}

/// Reads `fields.txt`.
pub(super) fn fields() -> Vec<Field> {
    let field = |[path, kind, meaning]: [&'static str; 3]| {
        let (kind, bounds) = kind.split_once(' ').unwrap_or((kind, ".."));
        Field { path, kind, bounds: bounds.split_once("..").expect("bounds").into(), meaning }
    };
    rows(include_str!("fields.txt")).into_iter().map(field).collect()
}

/// A command of the schedule.
pub(super) struct Command {
    pub(super) name: String,
    pub(super) example: &'static str,
    pub(super) meaning: &'static str,
}

/// Reads `commands.txt`.
pub(super) fn commands() -> Vec<Command> {
    let command = |[example, meaning]: [&'static str; 2]| {
        let name = example.split('"').nth(1).expect("a name").to_owned();
        Command { name, example, meaning }
    };
    rows(include_str!("commands.txt")).into_iter().map(command).collect()
}

/// Reads the default scenario with one field set.
fn with(path: &str, value: &str) -> Result<Scenario> {
    let mut file = json!({ "load": { "on": false } });
    set(&mut file, path, value).expect("a valid path");
    Ok(Scenario::from_value(file)?)
}

/// Lists the names that the reader proposes in place of an unknown name.
pub(super) fn proposed_names(path: &str, value: &str) -> Vec<String> {
    let error = with(path, value).expect_err("the name is unknown");
    let message = format!("{error:#}");
    let (_, names) = message.split_once("expected").unwrap_or_else(|| panic!("{path}: {message}"));
    names.split('`').skip(1).step_by(2).map(str::to_owned).collect()
}

impl Field {
    /// Lists the values of a choice. It is empty for other types.
    pub(super) fn choices(&self) -> Vec<String> {
        if self.kind == "choice" { proposed_names(self.path, "unknown") } else { Vec::new() }
    }

    /// Returns the default, or `None` if the field has none.
    pub(super) fn default(&self) -> Option<Value> {
        let scenario = with("seed", "0").expect("the defaults are valid");
        let mut file = serde_json::to_value(&scenario).expect("JSON");
        file["request_slo"] = json!(scenario.request_slo);
        let written = file.pointer(&format!("/{}", self.path.replace('.', "/"))).cloned();
        // Some defaults are left out of files.
        written.or_else(|| {
            let candidates = [json!(null), json!(0), json!(true), json!(false), json!([])];
            let is_default = |value: &Value| {
                with(self.path, &value.to_string()).is_ok_and(|changed| changed == scenario)
            };
            candidates.into_iter().find(is_default)
        })
    }

    fn values(&self) -> String {
        match (self.kind, self.bounds) {
            ("choice", _) => code_list(self.choices()),
            ("model", _) => "[latency model](#latency-models)".to_owned(),
            (kind, ["", ""]) => kind.to_owned(),
            (kind, [low, ""]) => format!("{kind}, at least {low}"),
            (kind, [low, high]) => {
                assert!(!low.is_empty(), "{} needs a lower bound", self.path);
                format!("{kind}, {} to {}", low.replace('>', "above "), high.replace('<', "below "))
            }
        }
    }

    /// Whether a value is valid for this field in a cluster of the default, the smallest or the largest size.
    pub(super) fn accepts(&self, value: &str) -> bool {
        [json!({}), json!({ "nodes": 1 }), json!({ "n": 100 })].into_iter().any(|cluster| {
            // The default SLOs need a long window.
            let mut file = json!({ "cluster": cluster, "slo": { "objectives": [] } });
            set(&mut file, self.path, value).expect("a valid path");
            Scenario::from_value(file).is_ok()
        })
    }

    /// Whether a bound is the program's. `direction` is -1 for the lower bound, and 1 for the upper bound.
    fn has_bound(&self, bound: &str, direction: i32) -> bool {
        match bound.strip_prefix(['<', '>']) {
            Some(bound) => !self.accepts(bound) && self.accepts(&self.beyond(bound, -direction)),
            None => self.accepts(bound) && !self.accepts(&self.beyond(bound, direction)),
        }
    }

    /// Returns a value just beyond a bound. `direction` is -1 or 1.
    fn beyond(&self, bound: &str, direction: i32) -> String {
        match self.kind {
            "integer" => (bound.parse::<i32>().expect("an integer") + direction).to_string(),
            "duration" => {
                let us = bound.parse::<Duration>().expect("a duration").as_us();
                format!("{}us", i128::from(us) + i128::from(direction))
            }
            _ => (bound.parse::<f64>().expect("a number") + f64::from(direction) / 1e3).to_string(),
        }
    }
}

#[test]
fn every_field_is_described_and_its_bounds_are_true() {
    let fields = fields();
    let objects = fields.iter().filter(|field| field.kind == "object");
    // The reader takes the story out before it looks at the other fields.
    let mut known = BTreeSet::from(["story".to_owned()]);
    for prefix in objects.map(|field| format!("{}.", field.path)).chain([String::new()]) {
        let names = proposed_names(&format!("{prefix}unknown"), "1");
        known.extend(names.iter().map(|name| format!("{prefix}{name}")));
    }
    assert_eq!(known, fields.iter().map(|field| field.path.to_owned()).collect());

    let mut wrong = Vec::new();
    for field in &fields {
        for (bound, direction) in field.bounds.into_iter().zip([-1, 1]) {
            if !bound.is_empty() && !field.has_bound(bound, direction) {
                wrong.push((field.path, bound));
            }
        }
    }
    assert_eq!(wrong, []);
}

#[test]
fn every_command_has_a_valid_example() {
    let commands = commands();
    let known = BTreeSet::from_iter(proposed_names("events", r#"[{"do": "unknown"}]"#));
    assert_eq!(known, commands.iter().map(|command| command.name.clone()).collect());
    for Command { example, .. } in commands {
        let events = format!(r#"[{{"do": {example}}}]"#);
        with("events", &events).unwrap_or_else(|error| panic!("{example}: {error:#}"));
    }
}

#[test]
fn the_manual_lists_the_fields_the_latency_models_and_the_commands() {
    let fields = fields().into_iter().filter(|field| field.kind != "object").map(|field| {
        let default = match field.default() {
            None | Some(Value::Null) => "none".to_owned(),
            Some(Value::Array(items)) if !items.is_empty() => format!("{} items", items.len()),
            Some(value) => format!("`{value}`"),
        };
        [code_list([field.path]), field.values(), default, field.meaning.to_owned()]
    });
    let models = rows(include_str!("latencies.txt"));
    assert_eq!(models.len(), proposed_names("network.latency", "unknown").len());
    let models = models.into_iter().map(|[example, meaning]| {
        with("network.latency", example).unwrap_or_else(|error| panic!("{example}: {error:#}"));
        [code_list([example]), meaning.to_owned()]
    });
    let mut commands = commands();
    commands.sort_by(|first, second| first.name.cmp(&second.name));
    let commands =
        commands.iter().map(|command| [code_list([command.example]), command.meaning.to_owned()]);
    let sections = [
        section("Fields", ["Field", "Values", "Default", "Meaning"], fields),
        section("Latency models", ["Example", "Meaning"], models),
        section("Commands", ["Example of `do`", "Effect"], commands),
    ];
    assert_generated("scenario-format.md", &sections.concat());
}
