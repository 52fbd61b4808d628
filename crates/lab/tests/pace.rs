//! The automatic pace without a story: runs are followed from one highlight to the next.

use std::collections::{BTreeMap, BTreeSet};

use ringside_lab::pace::{Follower, FollowerCue, SelectionMode, TimeConverter};
use ringside_lab::timeline::{MarkKind, Timeline};
use ringside_lab::{BuiltIn, Command, Lab, Scenario};
use ringside_sim::{InFlight, MessageId};
use ringside_store::{Duration, Instant, RequestId};

/// The real time between two questions to the follower, in milliseconds.
const TICK_MS: f64 = 50.0;

/// The parts of a run that a person has seen.
#[derive(Default)]
struct Viewing {
    length_ms: f64,
    selected: Vec<RequestId>,
    /// The real times at which each message of a selected operation was first and last seen on its way.
    messages: BTreeMap<MessageId, (f64, f64)>,
    timeline: Option<Timeline>,
}

fn scenario(name: &str) -> Scenario {
    BuiltIn::find(name).unwrap().scenario().unwrap()
}

/// Follows a run up to a virtual time.
fn follow(scenario: Scenario, end: Duration, selection: SelectionMode) -> Viewing {
    let mut timeline = Timeline::new(Lab::open(scenario).unwrap());
    let mut follower = Follower::default();
    let mut stride = TimeConverter::default();
    let mut viewing = Viewing::default();
    while timeline.now() < Instant::ZERO + end {
        match follower.cue(timeline.lab(), selection) {
            FollowerCue::FindHighlight => {
                let mut preview = follower.preview(timeline.snapshot());
                while !preview.advance(1_000) {}
                follower.accept_preview(preview);
            }
            FollowerCue::Select(request, _) => viewing.selected.push(request),
            FollowerCue::Play(stretch) => {
                let mut left_ms = TICK_MS;
                timeline.advance_to(stride.advance(timeline.now(), stretch, &mut left_ms));
                follower.add_elapsed(TICK_MS - left_ms);
                viewing.length_ms += TICK_MS - left_ms;
                let own = |message: &InFlight| viewing.selected.last() == Some(&message.request);
                for flight in timeline.lab().in_flight().filter(own) {
                    let now_ms = viewing.length_ms;
                    viewing.messages.entry(flight.id).or_insert((now_ms, now_ms)).1 = now_ms;
                }
            }
        }
    }
    viewing.timeline = Some(timeline);
    viewing
}

#[test]
fn a_run_with_a_workload_neither_crawls_nor_skips_important_events() {
    for name in ["healthy", "partition", "crash", "hints"] {
        let scenario = scenario(name);
        let end = scenario.duration;
        let plain = scenario.clone();
        let viewing = follow(scenario, end, SelectionMode::ByFollower);
        let seconds = viewing.length_ms / 1e3;
        assert!((30.0..=240.0).contains(&seconds), "{name} takes {seconds} s");
        let timeline = viewing.timeline.unwrap();
        // Each kind of anomaly is looked at.
        let kinds = |requests: &dyn Fn(RequestId) -> bool| -> BTreeSet<MarkKind> {
            let marks = timeline.marks().filter(|mark| mark.request.is_some_and(requests));
            marks.map(|mark| mark.kind).collect()
        };
        let selected = |request: RequestId| viewing.selected.contains(&request);
        assert_eq!(kinds(&selected), kinds(&|_| true), "{name}");
        // Previews have no part in the run.
        let mut plain = Lab::open(plain).unwrap();
        plain.advance_to(timeline.now());
        assert_eq!(timeline.lab().digest(), plain.digest(), "{name}");
    }
}

#[test]
fn the_messages_of_a_selected_operation_can_be_followed_by_eye() {
    let viewing = follow(scenario("healthy"), Duration::from_ms(10_000), SelectionMode::ByFollower);
    assert!(viewing.messages.len() > 20, "{} messages", viewing.messages.len());
    let times = viewing.messages.values().map(|(first, last)| last - first);
    let shortest = times.fold(f64::INFINITY, f64::min);
    // The run is looked at every 50 ms.
    assert!(shortest >= 450.0, "a message took {shortest} ms");
}

#[test]
fn the_operation_that_the_user_has_selected_comes_first() {
    let mut lab = Lab::open(scenario("healthy")).unwrap();
    let put = Command::Put { key: "k".into(), value: "v".into(), through: None, ttl: None };
    let request = lab.command(put).unwrap().unwrap();
    let held = SelectionMode::ByUser(Some(request));
    let mut follower = Follower::default();
    let FollowerCue::Play(stretch) = follower.cue(&lab, held) else { panic!("it is under way") };
    // The message to the coordinator takes 3 ms, which are shown in a second.
    assert!((stretch.us_per_ms - 3.0).abs() < 1e-9, "{stretch:?}");
    lab.advance_to(Instant::from_us(1_000_000));
    assert_eq!(follower.cue(&lab, held), FollowerCue::FindHighlight);
}

#[test]
fn nothing_is_looked_for_again_and_again_in_a_run_at_rest() {
    let mut quiet = scenario("healthy");
    quiet.workload.on = false;
    let viewing = follow(quiet, Duration::from_ms(30_000), SelectionMode::ByFollower);
    assert_eq!(viewing.selected, []);
    assert!((viewing.length_ms - 30_000.0).abs() < 100.0, "{} ms", viewing.length_ms);
}
