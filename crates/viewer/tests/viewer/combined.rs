//! A lecture combines changes and faults: every view has the same faults, and the caption names the right cause.

use ringside_lab::story::{Percentile, Picture};
use ringside_lab::{Command, DirectedLink, Duration, Status};
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::staleness::strips::Mark;
use ringside_viewer::{LayoutMessage, Mechanism, Message};

use crate::harness::{A, B, Browser, C, D, E, Tab, assert_says};
use crate::pictures::scene_texts;
use crate::random_user::{check_chart, every_view_caption_agrees_with_its_picture};
use crate::staleness::{chart, with_traffic};

/// Lets some seconds pass, checks the chart, and returns its caption.
fn watch(tab: &mut Tab, seconds: u64) -> String {
    tab.set_speed("3");
    tab.play_for_ms(1_000 * seconds);
    check_chart(tab);
    let model = tab.model();
    every_view_caption_agrees_with_its_picture(&model);
    format!("{} {}", model.snapshot.caption.headline, model.snapshot.caption.detail)
}

fn has_band(tab: &Tab) -> bool {
    chart(tab).faults.last().is_some_and(|band| band.to_ms >= tab.now().as_ms())
}

fn does_curve_grow(tab: &mut Tab) -> bool {
    let before = tab.viewer.lab().curve();
    watch(tab, 2);
    tab.viewer.lab().curve() != before
}

#[test]
fn a_removed_node_is_named_while_its_ranges_stream_and_then_forgotten() {
    let mut tab = with_traffic();
    watch(&mut tab, 4);
    for action in ["Cut off", "Crash", "Remove"] {
        tab.act_on(E, action);
    }
    tab.pause();
    assert_says(
        &tab.model().snapshot.caption.detail,
        "still taking over the ranges of the removed E",
    );
    watch(&mut tab, 15);
    assert!(!has_band(&tab));
    tab.set_quorum(3, 3, 2);
    let caption = watch(&mut tab, 6);
    assert_says(&caption, "median read rose");
    assert!(!caption.contains(" E") && !caption.contains("partition"), "{caption}");
    tab.send(Command::Isolate(A));
    watch(&mut tab, 6);
    tab.send(Command::Heal);
    assert!(!watch(&mut tab, 6).contains("stopped or cut off"));
}

#[test]
fn two_quick_changes_are_both_named_and_neither_gets_the_credit() {
    let mut tab = with_traffic();
    tab.set_quorum(3, 2, 2);
    tab.click_partition();
    watch(&mut tab, 8);
    tab.send(Command::Heal);
    watch(&mut tab, 1);
    tab.set_quorum(3, 3, 2);
    let caption = watch(&mut tab, 6);
    assert_says(&caption, "Healed and R 3, W 2: failed requests fell from");
    assert_eq!(caption.split(". ").count(), 2, "it has only figures: {caption}");
}

#[test]
fn the_way_back_to_the_first_n_is_named_and_a_slow_node_does_not_explain_it() {
    let mut tab = with_traffic();
    tab.act_on(B, "Slow");
    tab.set_quorum(4, 1, 2);
    watch(&mut tab, 6);
    tab.set_quorum(3, 1, 2);
    let caption = watch(&mut tab, 6);
    assert!(caption.starts_with("N 3, R 1, W 2:") && !caption.contains("wait for B"), "{caption}");
}

#[test]
fn a_repair_is_not_blamed_for_the_stale_copies_of_an_outage() {
    let mut tab = with_traffic();
    tab.send(Command::Crash(A));
    watch(&mut tab, 6);
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
    let caption = watch(&mut tab, 6);
    assert_says(&caption, "Anti-entropy on: stale replicas rose");
    assert_says(&caption, "No repair reaches a replica");
}

#[test]
fn the_caption_counts_many_changes_and_the_phase_keeps_all() {
    let mut tab = with_traffic();
    watch(&mut tab, 4);
    tab.act_on(A, "Slow");
    tab.act_on(B, "Crash");
    tab.set_quorum(3, 2, 2);
    tab.set_quorum(3, 2, 1);
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
    assert_says(watch(&mut tab, 4), "After 4 changes: ");
    assert_eq!(chart(&tab).phases.last().expect("a phase").changes.len(), 4);
}

#[test]
fn one_click_brings_a_removed_node_back_and_its_lane_is_up() {
    let mut tab = with_traffic();
    tab.act_on(B, "Crash");
    tab.act_on(B, "Remove");
    watch(&mut tab, 10);
    assert!(
        !tab.model().snapshot.node.as_ref().expect("the panel").facts.contains(&"down".to_owned())
    );
    tab.act_on(B, "Join again");
    watch(&mut tab, 15);
    assert_eq!(tab.cluster().nodes[B.index()].status, Status::Normal);
    tab.look(ViewKind::Messages);
    tab.write_at(C, "tea");
    assert!(!scene_texts(&tab.scene()).contains(&"down".to_owned()));
}

#[test]
fn a_node_that_crashes_outside_the_ring_is_no_fault() {
    let mut tab = with_traffic();
    tab.act_on(E, "Leave");
    watch(&mut tab, 15);
    for action in ["Crash", "Join again"] {
        tab.act_on(E, action);
        assert!(does_curve_grow(&mut tab) && chart(&tab).faults.is_empty(), "{action}");
    }
}

#[test]
fn a_slow_link_outlasts_the_healing_of_another_link() {
    let mut tab = with_traffic();
    tab.send(Command::SlowLink { from: A, to: B, by: Duration::from_ms(200) });
    for action in ["Cut C → D", "Heal C → D"] {
        watch(&mut tab, 3);
        tab.act_on(C, action);
    }
    assert_says(watch(&mut tab, 65), "C → D healed: ");
    assert!(has_band(&tab));
    assert_eq!(
        chart(&tab).marks.iter().map(Mark::label).collect::<Vec<_>>(),
        ["R 1, W 2; A → B slow"]
    );
}

#[test]
fn no_read_during_a_clog_or_a_wrong_clock_counts_as_outside_faults() {
    let mut tab = with_traffic();
    tab.send(Command::Clog(DirectedLink { from: C, to: D }));
    assert!(!does_curve_grow(&mut tab) && has_band(&tab));
    tab.send(Command::Heal);
    assert!(does_curve_grow(&mut tab) && !has_band(&tab));
    tab.act_on(A, "clock 1 min ahead");
    assert!(does_curve_grow(&mut tab) && has_band(&tab));
    tab.send(LayoutMessage::ShowPicture(Picture::AfterWrite));
    assert!(
        tab.model()
            .snapshot
            .staleness_readings
            .details
            .as_ref()
            .expect("readings")
            .has_fault_in_curve
    );
}

#[test]
fn a_share_that_has_fallen_to_zero_says_so_and_is_not_credited_to_the_next_change() {
    let mut tab = with_traffic();
    tab.set_quorum(3, 2, 2);
    tab.click_partition();
    watch(&mut tab, 7);
    tab.send(Message::SwitchMechanism(Mechanism::SloppyQuorum, true));
    let caption = watch(&mut tab, 8);
    assert_says(&caption, "Sloppy quorum on: stale reads rose from");
    assert_says(&caption, "Failed requests fell from");
    assert_says(&caption, " to 0% after ");
    tab.act_on(A, "clock 1 min ahead");
    assert!(!watch(&mut tab, 5).contains("requests fell"));
}

#[test]
fn the_chosen_percentile_stays_through_changes_and_in_the_link() {
    for percentile in Percentile::ALL {
        let mut tab = with_traffic();
        tab.send(LayoutMessage::SetPercentile(percentile));
        for action in ["Slow", "Overload", "Crash"] {
            watch(&mut tab, 3);
            tab.act_on(C, action);
            assert_eq!(chart(&tab).strips[2].percentile, Some(percentile));
        }
        assert_eq!(
            Browser::default().open(&tab.share()).model().layout.percentile,
            Some(percentile)
        );
    }
}

#[test]
fn a_smaller_n_names_the_former_replica() {
    let mut tab = crate::ring::free_play();
    tab.write_at(A, "tea");
    tab.wait_ms(5_000);
    tab.set_quorum(2, 1, 2);
    assert_says(tab.caption(), "With N = 2, C is no longer a replica.");
    assert_says(tab.caption(), "and then dropped");
    tab.set_speed("10");
    tab.play_for_ms(10_000);
    assert_says(tab.caption(), "No spare copy is left");
}
