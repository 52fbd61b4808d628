//! The schemas of the lists and objects in a scenario's fields.

use ringside_lab::pbs::Preset;
use ringside_lab::scenario::{
    LONGEST_NODE_NAME, LONGEST_PERSON_NAME, MAX_EVENTS, MAX_EXAMPLE_BYTES, MAX_KEY_BYTES,
};
use ringside_lab::{MAX_NODES, NodeId};
use serde_json::{Value, json};

use crate::references::scenario::proposed_names;

/// A duration without a sign.
const DURATION: &str = r"[0-9]+(\.[0-9]{0,6})? *(us|ms|s|min|h|d)";
/// The longest time in an SLO, which is 30 days.
const MAX_SLO_MS: u64 = 30 * 86_400_000;

/// Refers to one of the [`definitions`].
pub(super) fn reference(name: &str) -> Value {
    pointer(&format!("/definitions/{name}"))
}

/// Refers to the schema of a field such as `cluster.service`.
pub(super) fn like_field(path: &str) -> Value {
    pointer(&format!("/properties/{}", path.replace('.', "/properties/")))
}

/// Wraps the reference, because draft 7 ignores everything beside `$ref`, such as a description.
fn pointer(target: &str) -> Value {
    json!({ "allOf": [{ "$ref": format!("#{target}") }] })
}

pub(super) fn nullable(schema: &Value) -> Value {
    json!({ "anyOf": [schema, { "type": "null" }] })
}

pub(super) fn text(min_length: usize, max_length: usize) -> Value {
    json!({ "type": "string", "minLength": min_length, "maxLength": max_length })
}

pub(super) fn integer(min: impl Into<Value>, max: impl Into<Value>) -> Value {
    json!({ "type": "integer", "minimum": min.into(), "maximum": max.into() })
}

pub(super) fn share() -> Value {
    json!({ "type": "number", "minimum": 0, "maximum": 1 })
}

pub(super) fn list(items: &Value, min_items: usize) -> Value {
    json!({ "type": "array", "items": items, "minItems": min_items })
}

/// Adds a keyword to a schema.
pub(super) fn with_keyword(mut schema: Value, keyword: &str, value: impl Into<Value>) -> Value {
    schema[keyword] = value.into();
    schema
}

/// Describes an object. `properties` has the schema of each field, and the name of an optional field ends in `?`.
pub(super) fn record(properties: &Value) -> Value {
    let fields = properties.as_object().expect("the fields");
    let required: Vec<&String> = fields.keys().filter(|name| !name.ends_with('?')).collect();
    let properties: Value =
        fields.iter().map(|(name, schema)| (name.trim_end_matches('?'), schema.clone())).collect();
    json!({ "type": "object", "properties": properties, "required": required, "additionalProperties": false })
}

/// Describes a choice: one of `names`, or an object with exactly one of `properties`.
pub(super) fn choice(names: &[&str], properties: &Value) -> Value {
    let object = json!({
        "type": "object", "properties": properties, "additionalProperties": false, "minProperties": 1, "maxProperties": 1,
    });
    if names.is_empty() { object } else { json!({ "anyOf": [{ "enum": names }, object] }) }
}

/// Returns the schemas that several fields and commands share.
pub(super) fn definitions() -> Value {
    let positive = json!({ "type": "number", "exclusiveMinimum": 0 });
    let duration = reference("duration");
    let positive_duration = reference("positive_duration");
    let mut models = json!({
        "constant": duration,
        "uniform": record(&json!({ "min": duration, "max": duration })),
        "exponential": record(&json!({ "mean": positive_duration })),
        "pareto": record(&json!({ "scale": positive_duration, "shape": positive })),
    });
    let part = record(&json!({ "weight": positive, "latency": choice(&[], &models) }));
    models["mixture"] = with_keyword(list(&part, 1), "maxItems", 16);
    json!({
        "duration": { "type": "string", "pattern": format!("^ *{DURATION} *$") },
        "positive_duration": with_keyword(duration, "not", json!({ "pattern": "^[ 0.]*[a-z]" })),
        "node": name(LONGEST_PERSON_NAME),
        "latency": choice(&[], &models),
        "clock": record(&json!({
            "node": reference("node"),
            "skew?": { "type": "string", "pattern": format!("^ *[+-]? *{DURATION} *$") },
            "drift_ppm?": integer(-500_000, 500_000),
        })),
    })
}

fn name(max_length: usize) -> Value {
    with_keyword(text(1, max_length), "pattern", r#"^[^ "\\]*$"#)
}

fn names(max_length: usize, max_items: usize) -> Value {
    json!({ "type": "array", "items": name(max_length), "maxItems": max_items, "uniqueItems": true })
}

/// Returns the schema of a field whose type is `list` or `JSON`.
pub(super) fn of_field(path: &str) -> Value {
    let node = reference("node");
    let duration = reference("duration");
    let latency = nullable(&reference("latency"));
    match path {
        "names.nodes" => names(LONGEST_NODE_NAME, MAX_NODES.into()),
        "names.people" => names(LONGEST_PERSON_NAME, NodeId::MAX_PEOPLE),
        "keys" => with_keyword(list(&declared_key(), 0), "maxItems", 2_000),
        "cluster.tokens" => {
            let positions = with_keyword(list(&integer(0, 999_999_999), 1), "uniqueItems", true);
            let placed = record(&json!({ "ring": integer(1, 1_000_000_000), "at": positions }));
            let weights = with_keyword(list(&integer(1, 256), 0), "maxItems", MAX_NODES);
            let weighted = record(&json!({ "random": integer(1, 256), "weights": weights }));
            json!({ "anyOf": [integer(1, 256), placed, weighted] })
        }
        "clients.centre" => integer(0, MAX_NODES - 1),
        "clients.first_node" => node,
        "cluster.clocks" => list(&reference("clock"), 0),
        "cluster.placement" => record(&json!({
            "replicas": list(&integer(1, MAX_NODES), 1),
            "racks?": with_keyword(list(&integer(0, u16::MAX), 0), "maxItems", MAX_NODES),
        })),
        "store.versions.truncation" => {
            record(&json!({ "entries": integer(1, u16::MAX), "age": duration }))
        }
        "store.gossip.detection" => {
            let threshold = json!({ "type": "number", "minimum": 0.1, "maximum": 100 });
            let phi_accrual = record(&json!({ "threshold": threshold }));
            let timeout = record(&json!({ "after": reference("positive_duration") }));
            choice(&[], &json!({ "phi_accrual": phi_accrual, "timeout": timeout }))
        }
        "network.legs" => {
            let legs = json!({ "w?": latency, "a?": latency, "r?": latency, "s?": latency, "measured?": { "type": "boolean" } });
            json!({ "anyOf": [{ "enum": Preset::ALL.map(Preset::name) }, preset_in_any_case(), record(&legs)] })
        }
        "network.regions" => record(&json!({ "count": integer(1, MAX_NODES), "apart": duration })),
        "network.links" => {
            let link = json!({ "from": node, "to": node, "latency?": latency, "loss?": nullable(&share()) });
            list(&record(&link), 0)
        }
        "load.distribution" => {
            let exponent = json!({ "type": "number", "minimum": 0, "maximum": 10 });
            let skewed = record(&json!({ "exponent": exponent }));
            let hotspot = record(&json!({ "keys": share(), "operations": share() }));
            choice(&["uniform"], &json!({ "zipf": skewed, "latest": skewed, "hotspot": hotspot }))
        }
        "slo.objectives" => with_keyword(list(&slo_target(), 0), "maxItems", 16),
        "events" => {
            let at = with_keyword(duration, "description", "The virtual time, such as 2s.");
            let event = record(&json!({ "at?": at, "do": reference("command") }));
            with_keyword(list(&event, 0), "maxItems", MAX_EVENTS)
        }
        "example" => record(
            &json!({ "text": text(0, MAX_EXAMPLE_BYTES), "lines": list(&integer(0, u32::MAX), 0) }),
        ),
        "story" => record(&json!({
            "steps": list(&json!({ "type": "object", "required": ["when", "caption"] }), 0),
            "rules": list(&json!({ "type": "string" }), 0),
            "try": { "type": "string" },
        })),
        _ => panic!("{path} needs a schema"),
    }
}

fn preset_in_any_case() -> Value {
    let in_any_case = |preset: Preset| {
        let letters = preset.name().chars();
        letters
            .map(|letter| format!("[{letter}{}]", letter.to_ascii_lowercase()))
            .collect::<Vec<_>>()
            .concat()
    };
    let names = Preset::ALL.map(in_any_case).join("|").replace("[--]", "-");
    json!({ "type": "string", "pattern": format!("^({names})$") })
}

fn declared_key() -> Value {
    let types = proposed_names("keys", r#"[{"key": "x", "type": "unknown"}]"#);
    let key = record(&json!({
        "key": text(0, MAX_KEY_BYTES),
        "type?": nullable(&json!({ "enum": types })),
        "at?": nullable(&integer(0, 999_999_999)),
        "on?": list(&reference("node"), 0),
    }));
    let has_type_position_or_replicas = json!([
        { "required": ["type"], "properties": { "type": { "type": "string" } } },
        { "required": ["at"], "properties": { "at": { "type": "integer" } } },
        { "required": ["on"], "properties": { "on": { "minItems": 1 } } },
    ]);
    with_keyword(key, "anyOf", has_type_position_or_replicas)
}

fn slo_target() -> Value {
    let positive = json!({ "type": "number", "exclusiveMinimum": 0, "maximum": MAX_SLO_MS });
    let quantile = json!({ "type": "number", "exclusiveMinimum": 0, "exclusiveMaximum": 1 });
    let quantile = record(&json!({ "quantile": quantile }));
    let time = record(&json!({ "ms": positive }));
    let alert_rule = record(&json!({
        "above": { "type": "number", "minimum": 0, "maximum": MAX_SLO_MS },
        "lasting": choice(&["at_once"], &json!({ "within": time, "running": time })),
    }));
    let runbook_entries = proposed_names("slo.objectives", r#"[{"look_at": ["unknown"]}]"#);
    let target = record(&json!({
        "indicator": choice(
            &["stale_read_rate", "lost_writes"],
            &json!({ "staleness_age": quantile, "convergence": quantile }),
        ),
        "target": positive,
        "warning": alert_rule,
        "page": alert_rule,
        "look_at": list(&json!({ "enum": runbook_entries }), 0),
    }));
    // An indicator with a quantile is a time. The others are shares.
    let below_one = json!({ "exclusiveMaximum": 1 });
    let rule_below_one = json!({ "properties": { "above": below_one } });
    let is_time_or_share = json!([
        { "properties": { "indicator": { "type": "object" } } },
        { "properties": { "target": below_one, "warning": rule_below_one, "page": rule_below_one } },
    ]);
    with_keyword(target, "anyOf", is_time_or_share)
}
