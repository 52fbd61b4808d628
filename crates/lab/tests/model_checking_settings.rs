//! Model checking uses what it was given: each setting either reaches the search, or the scope names it as left out.

use ringside_lab::model_checking::{
    Inquiry, ModelSetup, OutcomeSearch, Question, Script, SearchProgress,
};
use ringside_lab::scenario::set;
use ringside_lab::{Lab, Person, Scenario};
use ringside_model_checker::{Faults, Limits};
use ringside_store::Instant;
use serde_json::{Value, json};

const LAST_WRITE_WINS: (&str, &str) = ("store.versions.order", "last_write_wins");
const SLOPPY: [(&str, &str); 2] = [("store.quorum.sloppy", "true"), ("store.gossip.on", "true")];

/// The values to try for every setting. A scenario refuses the values that do not fit.
const VALUES: &[&str] = &[
    "true",
    "false",
    "-1",
    "0",
    "0.5",
    "1",
    "2",
    "12",
    "100",
    "-1s",
    "0s",
    "1us",
    "1ms",
    "1000d",
    "plain",
    "last_write_wins",
    "quorum",
    "off",
    "blocking",
    "coordinator",
    "apart",
    "ONE",
    "ALL",
    r#"{"constant": "1h"}"#,
    r#"{"entries": 1, "age": "0s"}"#,
    r#"{"entries": 1, "age": "1000d"}"#,
    r#"{"timeout": {"after": "1ms"}}"#,
    r#"{"zipf": {"exponent": 0.5}}"#,
    r#"{"replicas": [1, 1]}"#,
    r#"{"count": 2, "apart": "1h"}"#,
    "LNKD-DISK",
    r#"[{"from": "A", "to": "B", "loss": 1}]"#,
    r#"[{"node": "A", "skew": "-1s"}]"#,
    r#"[{"node": "A", "skew": "1s"}]"#,
    r#"[{"node": "A", "skew": "0s", "drift_ppm": -500}]"#,
];

/// The words by which a scope can name a setting, or a group of settings, that does not reach the search unchanged.
const NAMED: &[(&str, &[&str])] = &[
    ("cluster.nodes", &["coordinators that are not replicas", "the other nodes"]),
    ("cluster.clocks", &["wrong clocks", "clock drift"]),
    ("cluster.request_timeout", &["the lengths of timeouts"]),
    ("cluster.service", &["queues at busy nodes"]),
    ("store.versions.truncation", &["old enough to be truncated"]),
    ("store.quorum.sloppy", &["the sloppy quorum"]),
    ("store.quorum.speculation", &["speculative reads"]),
    ("store.hints", &["the delivery and expiry of hints"]),
    ("store.anti_entropy", &["anti-entropy"]),
    ("store.gossip", &["gossip and failure detection"]),
    ("store.deletes.grace", &["the removal of tombstones"]),
    ("store.deletes.default_ttl", &["the expiry of values"]),
    ("network.client_latency", &["delays between a client and its coordinator"]),
    ("network.client_timeout", &["the lengths of timeouts"]),
    ("network.loss", &["rates of loss"]),
    ("network.links", &["rates of loss"]),
    ("network.duplication", &["loss and duplication"]),
    ("network.latency", &["delayed for any time"]),
    ("network.legs", &["delayed for any time"]),
    ("network.regions", &["delayed for any time"]),
    ("network.reordering", &["delayed for any time"]),
    ("load", &["workload"]),
];

/// The settings that only choose among nodes. The search tries every node in every role.
const CHOICES_OF_NODES: [&str; 3] = ["cluster.tokens", "cluster.partitions", "cluster.coordinator"];

/// Opens a run of two replicas on three nodes, or returns `None` if the fields are refused.
fn open(fields: &[(&str, &str)]) -> Option<Lab> {
    let mut file = json!({"cluster": {"nodes": 3, "n": 2, "r": 2, "w": 2}});
    for (path, value) in fields {
        set(&mut file, path, value).expect("the path is valid");
    }
    Lab::open(Scenario::from_value(file).ok()?).ok()
}

/// Lists the paths of all settings, as the scenario's own JSON has them.
fn setting_paths() -> Vec<String> {
    fn collect(path: String, value: &Value, paths: &mut Vec<String>) {
        // An object with one field is a variant of an enum, such as a latency model.
        match value.as_object().filter(|fields| fields.len() > 1) {
            Some(fields) => {
                for (name, field) in fields {
                    collect(format!("{path}.{name}"), field, paths);
                }
            }
            None => paths.push(path),
        }
    }
    let file = serde_json::to_value(open(&[]).unwrap().scenario()).unwrap();
    let mut paths = Vec::new();
    for group in ["cluster", "store", "network", "load"] {
        collect(group.to_owned(), &file[group], &mut paths);
    }
    paths
}

/// Returns the scenario in which the search of a setup finds its first outcome.
fn searched_scenario(setup: &ModelSetup) -> Scenario {
    let script = Script::default().get(Person::FIRST);
    let mut search = OutcomeSearch::new(setup, script, Limits::default());
    loop {
        match search.advance(u32::MAX).expect("the setup is supported") {
            SearchProgress::Searching => {}
            SearchProgress::Outcome(replay) => return replay.lab.scenario().clone(),
            other => panic!("a read has no outcome: {other:?}"),
        }
    }
}

/// Whether the search has the value that the run has for a setting.
fn reaches_search(path: &str, given: &Scenario, searched: &Scenario) -> bool {
    if path.ends_with("_level") {
        return given.cluster.quorum_in_force().ok() == searched.cluster.quorum_in_force().ok();
    }
    let pointer = format!("/{}", path.replace('.', "/"));
    let [given, searched] = [given, searched]
        .map(|scenario| serde_json::to_value(scenario).unwrap().pointer(&pointer).cloned());
    given == searched
}

fn scope_text(lab: &Lab) -> String {
    let inquiry =
        Inquiry::of_scenario(lab, Question::OwnWriteMissed, Faults::default(), Limits::default());
    format!("{:?}", inquiry.expect("the run is supported").scope())
}

#[test]
fn each_setting_reaches_the_search_or_is_named_as_left_out() {
    for path in setting_paths() {
        // A detail of a mechanism matters only while the mechanism is on.
        let mechanisms = ["store.hints", "store.anti_entropy", "store.gossip", "load"];
        let mechanism = mechanisms.into_iter().find(|mechanism| path.starts_with(mechanism));
        let switch = mechanism.map(|mechanism| format!("{mechanism}.on"));
        let mut tried = 0;
        for base in [&[][..], &[LAST_WRITE_WINS], &SLOPPY] {
            for value in VALUES {
                let mut fields = base.to_vec();
                fields.extend(switch.as_deref().map(|switch| (switch, "true")));
                fields.push((&path, value));
                let Some(lab) = open(&fields) else { continue };
                tried += 1;
                // A refusal names its reason.
                let Ok(setup) = ModelSetup::of_run(&lab) else { continue };
                let is_covered = CHOICES_OF_NODES.contains(&path.as_str())
                    || reaches_search(&path, lab.scenario(), &searched_scenario(&setup));
                let scope = scope_text(&lab);
                let groups = NAMED.iter().filter(|(group, _)| path.starts_with(group));
                let is_named =
                    groups.flat_map(|(_, words)| *words).any(|words| scope.contains(words));
                assert!(is_covered || is_named, "{fields:?} is not in {scope}");
            }
        }
        assert!(tried > 0, "add a value for {path} to VALUES");
    }
}

/// Returns the value of `cluster.clocks` that gives these skews to the nodes A, B and C.
fn clocks(skews: &[&str]) -> String {
    let clock = |(node, skew)| json!({"node": node, "skew": skew});
    ["A", "B", "C"].into_iter().zip(skews).map(clock).collect::<Value>().to_string()
}

#[test]
fn a_client_can_miss_its_own_write_exactly_if_two_clocks_differ() {
    let cases: [(&[&str], bool); 12] = [
        (&["0s"], false),
        (&["-1s", "-1s", "-1s"], false),
        (&["-1us"], true),
        (&["1us"], true),
        (&["-50ms"], true),
        (&["0s", "0s", "-2s"], true),
        (&["-1min"], true),
        (&["-1000d"], true),
        (&["1000d"], true),
        (&["-1000d", "1000d"], true),
        (&["-1000d", "-999d", "-998d"], true),
        (&["-1s", "-2s", "-3s"], true),
    ];
    for (skews, is_possible) in cases {
        let mut lab = open(&[LAST_WRITE_WINS, ("cluster.clocks", &clocks(skews))]).unwrap();
        let setup = ModelSetup::of_run(&lab).unwrap();
        let result = Inquiry::new(&setup, Question::OwnWriteMissed, Limits::default()).finish();
        assert_eq!(result.is_possible(), Some(is_possible), "{skews:?}: {result:?}");
        assert_eq!(scope_text(&lab).contains("the clocks agree"), !is_possible, "{skews:?}");
        lab.advance_to(Instant::from_us(5_000_000));
        assert_eq!(ModelSetup::of_run(&lab).unwrap(), setup, "{skews:?}: time changes the setup");
    }
}

#[test]
fn the_scope_names_the_clocks_and_keys_that_the_search_does_not_have() {
    let three_clocks = clocks(&["-1s", "1s", "2s"]);
    let scope = |fields: &[(&str, &str)]| scope_text(&open(fields).unwrap());
    assert!(!scope(&[]).contains("wrong clocks"));
    assert!(scope(&[("cluster.clocks", &three_clocks)]).contains("\"wrong clocks"));
    let with_timestamps = scope(&[LAST_WRITE_WINS, ("cluster.clocks", &three_clocks)]);
    assert!(with_timestamps.contains("the other wrong clocks"), "{with_timestamps}");
    let counter = open(&[("keys", r#"[{"key": "likes", "type": "counter"}]"#)]).unwrap();
    let setup = ModelSetup::of_run(&counter).unwrap();
    let inquiry = Inquiry::new(&setup, Question::StaleRead, Limits::default());
    assert!(inquiry.scope().omissions.contains(&"counters and sets".to_owned()));
}
