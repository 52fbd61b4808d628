//! Decides whether two scenarios give the same run.

use super::Scenario;

impl Scenario {
    /// Whether the runs of both scenarios are the same for the same commands and the same time.
    ///
    /// This compares parsed scenarios, so neither the file's format version nor an omitted default makes a difference.
    /// The texts, the SLOs and the duration do not affect a run, and are ignored.
    pub fn has_same_run(&self, other: &Self) -> bool {
        // Every field is named, so that a new one does not compile before it is decided here.
        let Self {
            format: _,
            title: _,
            description: _,
            story: _,
            example: _,
            duration: _,
            saved_at: _,
            slo: _,
            request_slo: _,
            seed,
            names,
            keys,
            cluster,
            store,
            network,
            workload,
            clients,
            events,
        } = self;
        (seed, cluster, store, clients)
            == (&other.seed, &other.cluster, &other.store, &other.clients)
            && (names.people.len(), keys) == (other.names.people.len(), &other.keys)
            && (network, workload, events) == (&other.network, &other.workload, &other.events)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::scenario::{BuiltIn, Scenario, read_json};

    fn healthy() -> Value {
        let built_in = BuiltIn::find("healthy").expect("built in");
        read_json(built_in.json()).expect("JSON")
    }

    #[test]
    fn only_what_a_run_depends_on_is_compared() {
        let parse = |file: &Value| Scenario::from_value(file.clone()).expect("a scenario");
        let scenario = parse(&healthy());
        for (field, value, is_same) in [
            ("title", json!("Other words"), true),
            ("description", json!("Corrected"), true),
            ("duration", json!("3s"), true),
            ("slo", json!({ "window_ms": 600_000 }), true),
            ("events", json!([]), true),
            ("store", json!({}), true),
            ("store", json!({ "read_repair": "off" }), false),
            ("seed", json!(2), false),
            ("events", json!([{ "at": "1s", "do": { "crash": "B" } }]), false),
        ] {
            let mut file = healthy();
            file[field] = value;
            assert_eq!(scenario.has_same_run(&parse(&file)), is_same, "{file}");
        }
        assert!(
            scenario.has_same_run(&Scenario::parse(&scenario.to_json()).expect("its own text"))
        );
    }
}
