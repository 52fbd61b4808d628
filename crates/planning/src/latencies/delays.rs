//! Reads the delays of the four legs from JSON, for a prediction without a run.

use ringside_lab::views::staleness::{assumes_coordinator, model_parameters};
use ringside_staleness::pbs::{self, Delay, Preset};
use serde_json::{Map, Value};

use super::Coordinators;
use ringside_lab::scenario::{LatencyModel, deserialize};
use ringside_lab::{Lab, Scenario, ScenarioError};

/// The legs of an operation, each of which needs a delay.
const LEGS: [&str; 4] = ["w", "a", "r", "s"];
/// The other fields of a serialised [`pbs::Legs`].
const OTHER_FIELDS: [&str; 2] = ["remote_ms", "layouts"];

/// Reads the delays of the four legs. The JSON may be legs as a scenario writes them
/// (`{"w": {"exponential": {"mean": "5ms"}}, ...}`), legs with numbers of milliseconds
/// (`{"w": {"exponential": {"mean_ms": 5}}, ...}`), either form inside a field `legs`, the name of a preset, or a whole
/// scenario. From a scenario, the initial settings are used. Also returns what the JSON says of the coordinators.
///
/// # Errors
///
/// Names the invalid field and the reason.
pub(super) fn read_delays(value: Value) -> Result<(pbs::Legs, Coordinators), ScenarioError> {
    match value {
        Value::String(name) => {
            let preset: Preset = name.parse().map_err(|error| ScenarioError::new("", error))?;
            Ok((preset.legs(), Coordinators::Apart))
        }
        Value::Object(fields) if fields.contains_key("network") => {
            let lab = Lab::open(Scenario::from_value(Value::Object(fields))?)?;
            let parameters = model_parameters(&lab);
            let parameters = parameters.map_err(|reason| ScenarioError::new("", reason))?;
            let coordinators = if assumes_coordinator(lab.legs(), parameters.wars.coordinator()) {
                Coordinators::Unknown
            } else {
                let nodes = lab.scenario().cluster.nodes;
                Coordinators::Scenario { nodes, choice: lab.cluster().coordinator() }
            };
            Ok((parameters.wars.legs().clone(), coordinators))
        }
        Value::Object(mut fields) if fields.len() == 1 && fields.contains_key("legs") => {
            let legs = fields.remove("legs").unwrap_or_default();
            read_delays(legs).map_err(|error| error.within("legs"))
        }
        Value::Object(fields) => Ok((parse_legs(fields)?, Coordinators::Unknown)),
        _ => Err(ScenarioError::new("", "expected an object with the legs w, a, r and s")),
    }
}

fn parse_legs(mut fields: Map<String, Value>) -> Result<pbs::Legs, ScenarioError> {
    // A saved scenario marks the legs that came from a latency file.
    fields.remove("measured");
    let is_known = |name: &str| LEGS.contains(&name) || OTHER_FIELDS.contains(&name);
    if let Some(name) = fields.keys().find(|name| !is_known(name)) {
        let reason = format!("unknown field `{name}`: the legs are w, a, r and s");
        return Err(ScenarioError::new(name, reason));
    }
    for name in LEGS {
        let Some(leg) = fields.get_mut(name).filter(|leg| !leg.is_null()) else {
            let reason = format!("leg {name} is missing: a prediction needs w, a, r and s");
            return Err(ScenarioError::new("", reason));
        };
        if !is_in_ms(leg) {
            let model: LatencyModel =
                deserialize(&leg.take()).map_err(|error| error.within(name))?;
            let latency = model.to_latency().map_err(|error| error.within(name))?;
            let delay = serde_json::to_value(Delay::from(&latency));
            *leg = delay.map_err(|error| ScenarioError::new(name, error))?;
        }
    }
    deserialize(&Value::Object(fields))
}

/// Whether a leg is a serialised [`Delay`]: it has a table of delays, or fields whose names end in their unit.
fn is_in_ms(value: &Value) -> bool {
    match value {
        Value::Object(fields) => fields.iter().any(|(name, value)| {
            name == "ms" || name.ends_with("_ms") || name == "table" || is_in_ms(value)
        }),
        Value::Array(items) => items.iter().any(is_in_ms),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::BuiltIn;
    use serde_json::json;

    use super::*;

    fn read_legs(value: Value) -> Result<pbs::Legs, ScenarioError> {
        read_delays(value).map(|(legs, _)| legs)
    }

    fn constant(ms: f64) -> Delay {
        Delay::Constant { ms }
    }

    #[test]
    fn legs_are_read_in_the_forms_of_scenarios_and_of_the_predictor() {
        let constants = json!({"constant": "1ms"});
        let scenario = json!({
            "w": {"exponential": {"mean": "5ms"}}, "a": constants, "r": constants, "s": constants,
        });
        let expected = pbs::Legs::slow_writes(Delay::Exponential { mean_ms: 5.0 }, constant(1.0));
        assert_eq!(read_legs(scenario.clone()), Ok(expected.clone()));
        assert_eq!(read_legs(json!({"legs": scenario})), Ok(expected.clone()));
        let constants = json!({"constant": {"ms": 1}});
        let own = json!({
            "w": {"exponential": {"mean_ms": 5}}, "a": constants, "r": {"constant": "1ms"},
            "s": constants,
        });
        assert_eq!(read_legs(own), Ok(expected));
        assert_eq!(read_legs(json!("wan")), Ok(Preset::Wan.legs()));
        assert_eq!(read_legs(json!({"legs": "WAN"})), Ok(Preset::Wan.legs()));
    }

    #[test]
    fn a_scenario_gives_the_delays_of_its_network() {
        let read_built_in = |name: &str| {
            let built_in = BuiltIn::find(name).expect(name);
            read_legs(serde_json::from_str(built_in.json()).expect("JSON")).expect("possible")
        };
        assert_eq!(read_built_in("pbs"), Preset::LnkdDisk.legs());
        assert_eq!(read_built_in("versions-d1-d5"), pbs::Legs::all(constant(20.0)));
        assert_eq!(read_built_in("pbs-wan").remote_ms.to_bits(), 75_f64.to_bits());
    }

    #[test]
    fn a_leg_at_fault_is_named() {
        let constants = json!({"constant": "1ms"});
        let legs = |w: Value| json!({"w": w, "a": constants, "r": constants, "s": constants});
        for (value, expected) in [
            (json!([1]), "expected an object with the legs w, a, r and s"),
            (json!({"w": constants}), "leg a is missing: a prediction needs w, a, r and s"),
            (json!({"w": constants, "x": 1}), "x: unknown field `x`: the legs are"),
            (
                legs(json!({"exponential": {"mean": 5}})),
                "w.exponential.mean: expected a duration with a unit, such as \"250ms\", but found 5",
            ),
            (legs(json!({"constant": {"ms": "1"}})), "w.constant.ms: expected a number, but found"),
            (legs(json!({"pareto": {"scale": "1ms", "shape": 0}})), "w.pareto: shape is 0"),
            (json!("SSD"), "\"SSD\" is not a preset"),
        ] {
            let error = read_legs(value).expect_err("impossible legs").to_string();
            assert!(error.starts_with(expected), "{error:?} is not {expected:?}");
        }
    }
}
