//! The stories of the built-in scenarios, told and rehearsed.

use std::assert_matches;
use std::collections::BTreeMap;
use std::sync::Arc;

use ringside_lab::pace::{Attention, pace};
use ringside_lab::story::{Picture, Story, TimedStory, Trigger};
use ringside_lab::{BuiltIn, Command, Lab, Scenario};
use ringside_sim::{InFlight, MessageId};
use ringside_store::Instant;

/// A built-in scenario with its story.
fn scenario(name: &str) -> Scenario {
    let built_in = BuiltIn::find(name).unwrap();
    let story = Some(Arc::new(built_in.story().expect(name)));
    Scenario { story, ..built_in.scenario().unwrap() }
}

fn timed_story(scenario: &Scenario) -> TimedStory {
    scenario.time_story().unwrap().expect("every built-in scenario has a story")
}

/// The scenario with another story, as its file would have it.
fn retold(name: &str, story: &str) -> Result<Scenario, String> {
    let mut file: serde_json::Value =
        serde_json::from_str(BuiltIn::find(name).unwrap().json()).unwrap();
    file["story"] = serde_json::from_str(story).unwrap();
    Scenario::from_value(file).map_err(|error| error.to_string())
}

#[test]
fn a_message_of_a_followed_operation_can_be_followed_by_eye() {
    for name in ["healthy", "partition", "versions-d1-d5", "not-linearizable", "failed-write"] {
        let scenario = scenario(name);
        let timed_story = timed_story(&scenario);
        // The real times at which each message was first and last seen on its way.
        let mut seen: BTreeMap<MessageId, (f64, f64)> = BTreeMap::new();
        let mut lab = Lab::open(scenario).unwrap();
        timed_story.rehearse_with(&mut lab, &mut |lab, real_ms| {
            let now = lab.now();
            let next = timed_story
                .steps
                .iter()
                .find(|step| step.at >= now && step.slow_motion_from <= now);
            let Some((next, request)) = next.and_then(|step| Some((step, step.request?))) else {
                return;
            };
            // The operation is followed from here to the step's moment.
            let own = |message: &InFlight| {
                message.request == request
                    && message.sent >= next.slow_motion_from
                    && message.arrives <= next.at
            };
            for flight in lab.in_flight().filter(own) {
                let (_, last) = seen.entry(flight.id).or_insert((real_ms, real_ms));
                *last = real_ms;
            }
        });
        assert!(seen.len() > 8, "{name}: {} messages", seen.len());
        // The run is looked at every 50 ms.
        let shortest =
            seen.values().map(|(first, last)| last - first).fold(f64::INFINITY, f64::min);
        assert!(shortest >= 450.0, "{name}: a message took {shortest} ms");
    }
}

#[test]
fn a_moment_that_does_not_come_is_named() {
    let story = r#"{ "steps": [
        { "when": { "at": "1s" }, "caption": "One." },
        { "when": { "conflict": { "key": "cart" } }, "caption": "Nobody writes this key." }
    ], "rules": [], "try": "" }"#;
    let timed_story = timed_story(&retold("partition", story).unwrap());
    assert_eq!(timed_story.steps.len(), 1);
    let message = timed_story.unreached.unwrap().to_string();
    assert_eq!(message, "step 2 (conflict) did not happen before the scenario ended");
}

#[test]
fn a_story_may_name_a_renamed_view_by_either_name() {
    for (names, view) in
        [(["diagram", "messages"], Picture::Messages), (["ranges", "hash_ring"], Picture::Ranges)]
    {
        for name in names {
            assert_eq!(serde_json::from_value::<Picture>(name.into()).ok(), Some(view), "{name}");
        }
    }
}

#[test]
fn a_bad_story_is_refused_with_its_path() {
    let refusal = |step: &str| {
        let story = format!(r#"{{ "steps": [{step}], "rules": [], "try": "" }}"#);
        retold("partition", &story).unwrap_err()
    };
    let error = refusal(r#"{ "when": { "sometimes": {} }, "caption": "x" }"#);
    assert!(error.contains("story.steps[0].when") && error.contains("sometimes"), "{error}");
    let error = refusal(r#"{ "when": { "at": "1s" }, "caption": " " }"#);
    assert!(error.contains("story.steps[0].caption"), "{error}");
    let look = r#"{ "when": { "at": "1s" }, "caption": "x", "look": { "nodes": ["Q"] } }"#;
    let error = refusal(look);
    assert!(error.contains("story.steps[0].look.nodes[0]") && error.contains('Q'), "{error}");
}

#[test]
fn a_story_has_no_part_in_the_run_and_none_in_its_link() {
    let with_story = scenario("partition");
    let without_story = Scenario { story: None, ..with_story.clone() };
    let run = |scenario: &Scenario| {
        let mut lab = Lab::open(scenario.clone()).unwrap();
        lab.advance_to(Instant::from_us(4_000_000));
        (lab.digest(), lab.link())
    };
    assert_eq!(run(&with_story), run(&without_story));
    // A link leads back to the story, because its scenario is the built-in one.
    let (lab, _) = Lab::open_link(&run(&with_story).1).unwrap();
    assert_eq!(lab.scenario().story, None);
    assert_eq!(BuiltIn::of(lab.scenario()), BuiltIn::find("partition"));
    let other = Scenario { seed: 99, ..with_story };
    assert_eq!(BuiltIn::of(&other), None, "another seed may not show what the captions say");
}

#[test]
fn a_scenario_with_its_story_is_written_and_read_again() {
    let scenario = scenario("not-linearizable");
    let text = scenario.to_json();
    assert!(text.starts_with("{\n  \"format\""), "the order of the fields is kept");
    assert_eq!(Scenario::parse(&text).unwrap(), scenario);
    let story: Story =
        serde_json::from_str(&serde_json::to_string(&scenario.story).unwrap()).unwrap();
    assert_matches!(story.steps[1].when, Trigger::Begins(_));
}

#[test]
fn the_pace_slows_down_for_an_operation_and_passes_over_idle_times() {
    let mut quiet = scenario("healthy");
    quiet.workload.on = false;
    let mut lab = Lab::open(quiet).unwrap();
    let put = Command::Put { key: "k".into(), value: "v".into(), through: None, ttl: None };
    let request = lab.command(put).unwrap().unwrap();
    // The message to the coordinator takes 3 ms, which are shown in a second.
    let stretch = pace(&lab, Attention::Operation(request));
    assert!((stretch.us_per_ms - 3.0).abs() < 1e-9 && !stretch.is_skipping, "{stretch:?}");
    assert_eq!(stretch.until, Instant::from_us(3_000));
    assert!(lab.is_under_way(request));
    lab.advance_to(Instant::from_us(5_000_000));
    assert!(!lab.is_under_way(request));
    assert!(pace(&lab, Attention::Operation(request)).us_per_ms >= 1_000.0);
}

#[test]
fn stored_runs_with_zones_still_find_their_stories() {
    for (name, file) in [
        ("zones", include_str!("../../../tests/compatibility/scenarios/of-321006e0/zones.json")),
        ("racks", include_str!("../../../tests/compatibility/scenarios/written/racks.json")),
    ] {
        let stored = Scenario::parse(file).expect(name);
        assert_eq!(BuiltIn::of(&stored), BuiltIn::find(name));
    }
}
