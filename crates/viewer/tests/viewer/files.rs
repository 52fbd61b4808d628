//! Files that are opened.

use ringside_lab::{Command, Instant};
use ringside_viewer::state::history::Origin;

use crate::harness::{B, Tab, assert_says, at_ms};

#[test]
fn a_saved_scenario_leads_to_the_same_moment() {
    let mut author = Tab::scenario("healthy");
    author.play_to(at_ms(500));
    author.send(Command::Crash(B));
    author.play_to(at_ms(2_000));
    let mut tab = Tab::quiet();
    tab.drop_file("run.json", &author.viewer.lab().to_scenario().to_json());
    assert_eq!(
        (tab.notice().as_str(), tab.model().origin),
        ("run.json is open. Click Play to run it.", Origin::Own)
    );
    tab.play_to(author.now());
    tab.scrub_to(author.now());
    assert_eq!(tab.moment(), author.moment());
}

#[test]
fn a_saved_run_opens_at_its_moment_with_the_ring_as_it_was() {
    let mut author = Tab::first_visit();
    author.send(Command::Crash(B));
    author.play_to(at_ms(2_000));
    let mut tab = Tab::quiet();
    tab.drop_file("run.json", &author.viewer.saved_scenario().to_json());
    tab.wait_until(|model| model.snapshot.replay_progress.is_none());
    assert_eq!((tab.now(), tab.model().playing, tab.is_up(B)), (author.now(), false, false));
    let top = |tab: &Tab| tab.scene().ring.expect("a ring").ring.at(0.0);
    assert!(top(&tab).distance(top(&author)) < 40.0);
}

#[test]
fn a_saved_run_keeps_its_moment_without_actions_and_its_later_actions_when_rewound() {
    let mut author = Tab::quiet();
    author.play_to(at_ms(2_000));
    let saved_at =
        |author: &Tab| author.viewer.saved_scenario().saved_at.map(|at| Instant::ZERO + at);
    assert_eq!(saved_at(&author), Some(author.now()));
    author.send(Command::Crash(B));
    author.scrub_to(at_ms(1_000));
    assert_eq!(saved_at(&author), Some(at_ms(1_000)));
    let events = author.viewer.saved_scenario().events;
    assert!(events.iter().any(|event| event.command == Command::Crash(B)), "{events:?}");
}

#[test]
fn a_file_with_an_error_is_refused_with_its_location_and_the_run_stays() {
    let mut tab = Tab::quiet();
    let then = tab.moment();
    tab.drop_file("bad.json", "{\n\"version\": 2,\n\"title\": }");
    assert_says(tab.notice(), "bad.json was not opened: line 3");
    tab.drop_file("workloadx", "# Mine\nreadproportion=most\n");
    assert_says(tab.notice(), "line 2: readproportion");
    assert_eq!(tab.moment(), then);
}

#[test]
fn a_workload_of_ycsb_becomes_the_workload() {
    let mut tab = Tab::quiet();
    tab.drop_file("workloadb", "readproportion=0.95\nupdateproportion=0.05\noperationcount=1000\n");
    assert_says(tab.notice(), "workloadb now sets the traffic");
    assert_says(tab.notice(), "Ignored here: operationcount");
    let workload = tab.cluster().workload;
    assert!(workload.on && (workload.read_share - 0.95).abs() < 1e-9);
}
