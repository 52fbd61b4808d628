//! The built-in scenarios: each uses the mechanism of its title, and its outcome is the described one.

mod answers;
mod guarantees;
mod mechanisms;
mod observe;
mod staleness;
mod verdicts;

use std::sync::Arc;

use ringside_lab::{BuiltIn, Lab, Scenario};
use ringside_sim::{EntryKind, Intervention};
use ringside_store::Instant;
use serde::Deserialize;
use serde_json::Value;

use crate::verdict::{self, Run};
use crate::{invariants, laws};

/// The expectations of a scenario's run: `expected.json` in its folder.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Expected {
    /// The heading of its group in lists.
    group: String,
    /// The scenario's position in lists.
    #[serde(rename = "place")]
    _sort_order: u32,
    /// The counters that a mechanism which does nothing leaves at zero.
    uses: Vec<String>,
    /// The digest of its journal.
    digest: String,
}

// One test for each folder of `scenarios/`.
include!(concat!(env!("OUT_DIR"), "/scenario_tests.rs"));

/// Runs a scenario once, and checks everything about the run: its counters, its digest, the properties of the metrics, the
/// consistency of its transcript, the invariants, and its story.
fn check(name: &str) {
    let built_in = BuiltIn::find(name).expect("it is built in");
    let expected: Expected = serde_json::from_str(built_in.expected()).expect("expected.json");
    assert_eq!(built_in.group, expected.group);
    let scenario = built_in.scenario().expect("it can be read");
    assert_eq!(Scenario::parse(&scenario.to_json()), Ok(scenario.clone()));

    let end = Instant::ZERO + scenario.duration;
    let mut run = Run::open(scenario.clone());
    run.advance_in_slices(end, 777);
    let refusal = run
        .entries
        .iter()
        .find(|entry| matches!(entry.kind, EntryKind::Intervention(Intervention::Refused(_))));
    assert!(refusal.is_none(), "{refusal:?}");
    let report = serde_json::to_value(run.lab.summary().report()).expect("plain data");
    for counter in expected.uses.iter().map(String::as_str).chain(["/reads/ok", "/writes/ok"]) {
        let count = report.pointer(counter).and_then(Value::as_u64);
        assert!(count > Some(0), "{counter} is {count:?}");
    }

    let marks = run.lab.take_marks();
    laws::check(&run.lab, &marks, &run.keys(), name);
    invariants::compare_with_marks(&run.lab, &marks, name);
    if run.lab.scenario().has_data_types() {
        assert!(run.verdicts().values().all(|verdict| verdict.unknown_reason.is_some()), "{name}");
    } else {
        verdict::agree(&run, name);
    }
    for verdict in run.verdicts().values() {
        invariants::compare_with_verdict(&run.lab, verdict, name);
        let holds = verdict.sessions.iter().all(|session| session.holds);
        assert!(verdict.linearizable != Some(true) || holds, "{verdict:#?}");
    }

    check_story(built_in, scenario);
    compare_digest(name, &expected.digest, &run.lab.digest().to_string());
}

/// Checks that each caption of a scenario's story comes with its event.
fn check_story(built_in: BuiltIn, scenario: Scenario) {
    let story = built_in.story().expect("it can be read");
    let scenario = Scenario { story: Some(Arc::new(story)), ..scenario };
    let timed_story = scenario.time_story().expect("it can be opened").expect("it has a story");
    assert_eq!(timed_story.unreached, None);
    assert!(timed_story.steps.is_sorted_by_key(|step| step.at));
    let rehearsal = timed_story.rehearse(Lab::open(scenario).expect("it can be opened"));
    assert_eq!(rehearsal.step_times_ms.len(), timed_story.steps.len());
}

#[test]
fn a_caption_comes_before_the_write_that_it_introduces_and_with_the_answer_that_it_tells() {
    let built_in = BuiltIn::find("first-look").expect("it is built in");
    let story = Some(Arc::new(built_in.story().expect("it can be read")));
    let scenario = Scenario { story, ..built_in.scenario().expect("it can be read") };
    let timed_story = scenario.time_story().expect("it can be opened").expect("it has a story");
    let [_, blue, red, _, stale] = timed_story.steps.as_slice() else { panic!("five steps") };
    for (write, event) in [blue, red].into_iter().zip(&scenario.events) {
        assert_eq!(write.caption_at.as_us(), event.at.as_us());
        assert!(write.caption_at < write.at);
    }
    assert_eq!(stale.caption_at, stale.at);
}

/// Compares a digest with the expected one, or writes it into the folder of the scenario if `RINGSIDE_BLESS` is set.
fn compare_digest(name: &str, expected: &str, found: &str) {
    if std::env::var_os("RINGSIDE_BLESS").is_some() {
        let path = format!("{}/scenarios/{name}/expected.json", env!("CARGO_MANIFEST_DIR"));
        let text = std::fs::read_to_string(&path).expect("it can be read");
        std::fs::write(&path, text.replace(expected, found)).expect("it can be written");
        return;
    }
    assert_eq!(found, expected, "the run has changed: see Determinism in CONTRIBUTING.md");
}
