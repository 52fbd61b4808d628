//! The labs of the workshop give the figures that the leader's guide expects.

use ringside_lab::story::Picture;
use ringside_lab::views::staleness::ClusterChange;
use ringside_lab::{Command, NodeId};
use ringside_planning::compare::Situation;
use ringside_viewer::guide::Phase;
use ringside_viewer::panels::settings::{Control, SettingsMessage};
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{LayoutMessage, Mechanism, Message, TimeMessage};

use crate::compare::measure_until;
use crate::harness::{A, B, Browser, C, Tab, assert_says};
use crate::random_user::check_chart;
use crate::staleness::chart;

const GUIDE: &str = include_str!("../../../../docs/teaching/workshop.md");
const D: NodeId = NodeId(3);

fn after_story(name: &str) -> Tab {
    let mut tab = Browser::default().open(&format!("?scenario={name}&speed=auto~4"));
    tab.wait_until(|model| {
        model.guide.story().is_some_and(|story| story.phase() == Phase::Summary)
    });
    tab
}

/// Lets some seconds pass, and checks the last figure in a row of "Over time" against a range in the guide.
#[track_caller]
fn expect(tab: &mut Tab, seconds: u64, row: &str, [low, high]: [u16; 2]) {
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::OverTime));
    tab.play_for_ms(1_000 * seconds);
    let chart = chart(tab);
    let strip = chart.strips.iter().find(|strip| strip.title == row).expect(row);
    let figure = strip.lines[0].figure();
    let number: f64 =
        figure.trim_end_matches(|letter: char| !letter.is_numeric()).parse().expect(figure);
    assert!((f64::from(low)..=f64::from(high)).contains(&number), "{row}: {figure}");
    assert_says(GUIDE, &format!("**{low} to {high}"));
}

fn read(tab: &mut Tab, node: NodeId) -> Vec<String> {
    tab.read_at(node).versions.iter().filter_map(|version| version.value.clone()).collect()
}

#[test]
fn a_read_of_all_replicas_waits_longer() {
    let mut tab = after_story("healthy");
    tab.set_quorum(3, 1, 2);
    expect(&mut tab, 15, "Latency", [5, 10]);
    tab.set_quorum(3, 3, 2);
    expect(&mut tab, 15, "Latency", [28, 38]);
    assert_says(tab.caption(), "R 3, W 2: the median read rose");
}

#[test]
fn without_one_zone_no_write_reaches_all_replicas() {
    let mut tab = after_story("zones");
    tab.send(Command::Crash(A));
    tab.send(Command::Crash(D));
    tab.play_for_ms(4_000);
    tab.set_quorum(3, 2, 3);
    expect(&mut tab, 15, "Failed requests", [25, 35]);
    assert_says(tab.caption(), "R 2, W 3: failed requests rose");
    assert_says(tab.caption(), "all writes fail, but new reads do not");
}

#[test]
fn speculation_needs_a_spare_replica() {
    let mut tab = after_story("slow-node");
    tab.set_quorum(3, 3, 2);
    expect(&mut tab, 15, "Latency", [200, 230]);
    assert_says(tab.caption(), "R 3, W 2: the p99 of reads rose");
}

#[test]
fn hints_repair_half_of_an_outage_of_two_windows() {
    let mut tab = after_story("long-outage");
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, false));
    tab.send(Command::Crash(C));
    for _ in 0..2 {
        tab.send(TimeMessage::SkipTenMinutes);
        tab.wait_ms(2_000);
    }
    expect(&mut tab, 1, "Stale replicas", [420, 540]);
    assert_says(tab.caption(), "C down: stale replicas rose from 0 to");
    tab.send(Command::Restart(C));
    expect(&mut tab, 60, "Stale replicas", [200, 300]);
    assert_says(tab.caption(), "C back: stale replicas fell from");
    check_chart(&tab);
}

#[test]
fn fast_hints_soon_clear_a_backlog() {
    let mut tab = after_story("throttled-repair");
    tab.send(Command::Crash(C));
    expect(&mut tab, 20, "Stale replicas", [500, 650]);
    tab.send(Command::Restart(C));
    expect(&mut tab, 10, "Stale replicas", [0, 10]);
    assert_says(tab.caption(), "C back: the p99 of reads rose");
}

#[test]
fn each_quorum_needs_a_majority_in_both_centres() {
    let mut tab = after_story("local-quorum");
    tab.send(Command::Crash(B));
    assert!(tab.write_at(A, "16").ok);
    tab.send(Command::Crash(D));
    assert!(!tab.write_at(A, "17").ok);
}

#[test]
fn a_failed_write_can_be_read() {
    assert_eq!(read(&mut after_story("data-centre-lost"), A), ["three tickets"]);
}

#[test]
fn all_replicas_prefer_the_later_timestamp() {
    let mut tab = after_story("dropped-update");
    tab.set_quorum(3, 3, 2);
    assert_eq!(read(&mut tab, C), ["milk"]);
}

#[test]
fn wiping_the_returned_node_comes_too_late() {
    let mut tab = after_story("resurrection");
    tab.send(Command::Wipe(NodeId(4)));
    assert_eq!(read(&mut tab, A), ["milk"]);
}

#[test]
fn a_chart_names_the_crash_and_the_restart_of_a_zone_once() {
    let tab = after_story("zones");
    let mut changes = ringside_lab::views::staleness::changes(tab.viewer.lab());
    changes.retain(|change| !change.is_side_effect && change.at.as_us() > 0);
    let labels: Vec<String> = changes.iter().map(ClusterChange::label).collect();
    assert_eq!(labels, ["zone 3 down", "B down", "B back", "zone 3 back"]);
}

#[test]
#[ignore = "measures a whole table"]
fn nine_nodes_in_three_zones_need_a_majority_and_cannot_survive_a_partition() {
    let mut tab = Tab::first_visit();
    for (control, value) in [(Control::Nodes, "9"), (Control::Zones, "3")] {
        tab.send(SettingsMessage::Set(control, value.to_owned()));
    }
    for (fault, expected) in
        [(Situation::Zone, "R 2, W 2"), (Situation::Partition, "the CAP theorem")]
    {
        tab.send(LayoutMessage::Survive(fault, true));
        measure_until(&mut tab, |frame| frame.answer.is_some());
        assert_says(tab.caption(), expected);
        assert_says(GUIDE, &format!("**{expected}**"));
    }
}
