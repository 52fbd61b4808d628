//! Stepping by messages of an operation and by operations, compared with the whole journal.

use std::assert_matches;

use proptest::prelude::*;
use ringside_lab::panels::why::explain;
use ringside_lab::timeline::{Landmark, SearchBack, SearchForward, Timeline};
use ringside_lab::{BuiltIn, Lab};
use ringside_sim::{EntryKind, MessageKind};
use ringside_store::{Duration, Instant, RequestId};

fn open(seed: u64) -> Lab {
    let built_in = BuiltIn::find("healthy").expect("it is built in");
    let mut scenario = built_in.scenario().expect("it can be read");
    scenario.seed = seed;
    (scenario.workload.on, scenario.workload.rate) = (true, 300.0);
    Lab::open(scenario).expect("it can be opened")
}

fn ms(ms: u64) -> Instant {
    Instant::ZERO + Duration::from_ms(ms)
}

/// Landmarks of a run: the entries in which operations ended, the operation that began at about a given
/// moment, the entries of its messages and its end.
struct Expected {
    ended: Vec<u64>,
    request: RequestId,
    messages: Vec<u64>,
    end: Option<u64>,
}

/// Finds the landmarks by one pass over the entries.
fn expected(seed: u64, until: u64, about: u64) -> Expected {
    let mut lab = open(seed);
    let mut begun = Vec::new();
    let mut sent = Vec::new();
    let mut ended = Vec::new();
    lab.advance_with(ms(until), u64::MAX, &mut |entry| match &entry.kind {
        EntryKind::Invoked { request, .. } => begun.push((entry.at, *request)),
        EntryKind::Returned { request, .. } => {
            ended.push((entry.number, *request));
            sent.push((entry.number, *request));
        }
        EntryKind::Sent { message, .. }
        | EntryKind::Delivered { message }
        | EntryKind::Queued { message, .. }
        | EntryKind::Lost { message, .. } => sent.push((entry.number, message.request)),
        _ => {}
    });
    let request = begun.iter().find(|(at, _)| *at >= ms(about)).expect("operations begin").1;
    let messages = sent.iter().filter(|(_, of)| *of == request).map(|(number, _)| *number);
    let messages = messages.collect();
    let end = ended.iter().find(|(_, of)| *of == request).map(|(number, _)| *number);
    Expected { ended: ended.iter().map(|(number, _)| *number).collect(), request, messages, end }
}

/// Returns the last landmark before an entry, at any distance.
fn last_before(timeline: &Timeline, landmark: Landmark, mut before: u64) -> Option<u64> {
    loop {
        match timeline.search_back(landmark, before) {
            SearchBack::Found { number, .. } => return Some(number),
            SearchBack::ContinueBefore(number) => {
                assert!(number < before, "each search goes further back");
                before = number;
            }
            SearchBack::Nothing => return None,
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(6))]

    #[test]
    fn the_search_finds_exactly_the_landmarks(
        seed in 0..1_000_u64,
        about in 100..3_500_u64,
        stands in prop::collection::vec(0..4_000_u64, 4),
    ) {
        let Expected { ended, request, messages, end } = expected(seed, 4_000, about);
        let mut timeline = Timeline::new(open(seed));
        timeline.advance_to(ms(4_000));
        for stand in stands {
            // After going back, only a short part of the journal is kept.
            timeline.seek(ms(stand));
            let here = timeline.first_present_entry();
            let last = |numbers: &[u64]| numbers.iter().rev().find(|number| **number < here).copied();
            let found = last_before(&timeline, Landmark::AnyEnd, here);
            prop_assert_eq!(found, last(&ended));
            let found = last_before(&timeline, Landmark::End(request), here);
            prop_assert_eq!(found, end.filter(|end| *end < here));
            let found = last_before(&timeline, Landmark::Message(request), here);
            prop_assert_eq!(found, last(&messages));
        }

        timeline.seek(ms(about.saturating_sub(50)));
        let mut found = Vec::new();
        loop {
            match timeline.search_forward(Landmark::Message(request), 1_000) {
                SearchForward::Found { number, request: of } => {
                    prop_assert_eq!(of, Some(request));
                    prop_assert!(timeline.first_present_entry() <= number);
                    found.push(number);
                    // Entries that are written together come together.
                    if timeline.lab().cluster().journal().written() > *messages.last().unwrap_or(&0) {
                        break;
                    }
                }
                ahead => prop_assert_eq!(ahead, SearchForward::NotYet),
            }
        }
        prop_assert_eq!(found.first(), messages.first());
        prop_assert!(found.iter().all(|number| messages.contains(number)) && found.is_sorted());
    }
}

#[test]
fn the_search_from_a_landmark_finds_the_previous_one() {
    let mut timeline = Timeline::new(open(7));
    timeline.advance_to(ms(2_000));
    let number = last_before(&timeline, Landmark::AnyEnd, timeline.first_present_entry());
    let number = number.expect("operations have begun");
    assert!(timeline.seek_entry(number));
    let earlier = last_before(&timeline, Landmark::AnyEnd, timeline.first_present_entry());
    assert!(earlier.is_some_and(|earlier| earlier < number), "{earlier:?}");
    let ahead = timeline.search_forward(Landmark::AnyEnd, 100_000);
    assert_matches!(ahead, SearchForward::Found { number: found, .. } if found > number,
        "{ahead:?}"
    );
}

#[test]
fn steps_by_messages_are_the_same_in_both_directions() {
    let mut timeline = Timeline::new(open(7));
    timeline.advance_to(ms(2_000));
    let begun = |timeline: &Timeline| {
        timeline.lab().journal(0..u64::MAX).next_back().and_then(|entry| match &entry.kind {
            EntryKind::Sent { message, .. } if message.kind == MessageKind::Request => {
                Some(message.request)
            }
            _ => None,
        })
    };
    let request = loop {
        assert!(timeline.step(), "operations begin");
        if let Some(request) = begun(&timeline) {
            break request;
        }
    };
    let message = Landmark::Message(request);
    let mut passed = vec![timeline.lab().digest()];
    for _ in 0..5 {
        let ahead = timeline.search_forward(message, 100_000);
        assert_matches!(ahead, SearchForward::Found { .. }, "{ahead:?}");
        passed.push(timeline.lab().digest());
    }
    // Several messages that are sent together are one step.
    while let Some(digest) = passed.pop() {
        assert_eq!(timeline.lab().digest(), digest);
        match last_before(&timeline, message, timeline.first_present_entry()) {
            Some(number) => assert!(timeline.seek_entry(number)),
            None => assert_eq!(passed.len(), 0, "the operation's own request is the first message"),
        }
    }
}

#[test]
fn a_stale_read_has_the_same_explanation_in_the_present_and_after_a_seek_back() {
    let built_in = BuiltIn::find("partition").expect("it is built in");
    let mut scenario = built_in.scenario().expect("it can be read");
    (scenario.cluster.n, scenario.cluster.r, scenario.cluster.w) = (3, 1, 1);
    (scenario.workload.on, scenario.workload.rate) = (true, 200.0);
    let mut timeline = Timeline::new(Lab::open(scenario).expect("it can be opened"));
    timeline.advance_to(ms(7_000));
    let stale = timeline
        .marks()
        .rev()
        .find(|mark| mark.kind == ringside_lab::timeline::MarkKind::StaleRead);
    let stale = *stale.expect("reads are stale in a partition");
    let request = stale.request.expect("a read is an operation");
    timeline.seek_entry(stale.entry_number);
    let forward = {
        let mut lab = Lab::open(timeline.lab().scenario().clone()).expect("it can be opened");
        lab.advance_to(ms(7_000));
        explain(&lab, request).expect("the journal reaches back")
    };
    let back = timeline.explain(request).expect("the journal is rebuilt");
    assert!(back.details.iter().any(|detail| detail.starts_with("It missed")), "{back:#?}");
    assert_eq!(back, forward);
}
