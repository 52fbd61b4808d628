//! The live charts of the Staleness view.

use std::rc::Rc;

use ringside_lab::Command;
use ringside_lab::axis::Axis;
use ringside_lab::scenario::Workload;
use ringside_viewer::pictures::strips::{Strip, Strips};
use ringside_viewer::state::layout::StalenessChart;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{LayoutMessage, Mechanism, Message, ViewFrame};

use crate::harness::{Tab, assert_says};
use crate::random_user::every_view_caption_agrees_with_its_picture;

const STALE: usize = 0;
const FAILED: usize = 1;
const LATENCY: usize = 2;
const BEHIND: usize = 3;

/// Opens the view on a first visit, and takes its offer.
fn with_traffic() -> Tab {
    let mut tab = Tab::first_visit();
    tab.look(ViewKind::Staleness);
    assert_says(tab.caption(), "There is no traffic.");
    take(&mut tab, Offer::StartTraffic);
    tab
}

fn take(tab: &mut Tab, offer: Offer) {
    assert_eq!(tab.model().snapshot.offers, [offer]);
    tab.send(offer);
}

fn chart(tab: &Tab) -> Rc<Strips> {
    let ViewFrame::Strips(strips) = &tab.model().snapshot.view_frame else {
        panic!("no live chart")
    };
    strips.clone()
}

fn last(tab: &Tab, strip: usize) -> f64 {
    let value = chart(tab).strips[strip].values.last().and_then(|(_, value)| *value);
    value.expect("the last second has a value")
}

fn axes(tab: &Tab) -> Vec<Axis> {
    chart(tab).strips.iter().map(|strip| strip.axis.clone()).collect()
}

#[test]
fn two_partitions_explain_cap() {
    let mut tab = with_traffic();
    tab.set_quorum(3, 1, 1);
    tab.wait_ms(5_000);
    let first_axes = axes(&tab);
    let stale = last(&tab, STALE);
    let latency = last(&tab, LATENCY);
    assert!(stale > 0.0);

    take(&mut tab, Offer::Partition);
    tab.wait_ms(6_000);
    assert!(last(&tab, STALE) > 1.5 * stale && last(&tab, BEHIND) > 10.0);
    assert_says(tab.caption(), "stays available, and gives up consistency");
    take(&mut tab, Offer::Heal);
    tab.wait_ms(5_000);

    tab.set_quorum(3, 2, 1);
    tab.set_quorum(3, 2, 2);
    tab.wait_ms(5_000);
    assert_says(tab.caption(), "no read was stale, and no request failed.");
    assert!(last(&tab, LATENCY) > latency);
    take(&mut tab, Offer::Partition);
    tab.wait_ms(2_000);
    assert!(last(&tab, FAILED) > 0.0, "a toggle shows within two seconds");
    tab.wait_ms(3_000);
    assert_says(tab.caption(), "stays consistent, and gives up availability");

    let chart = chart(&tab);
    let labels: Vec<&str> = chart.marks.iter().map(|mark| mark.label.as_str()).collect();
    assert_eq!(labels, ["R 1, W 2", "R 1, W 1", "R 2, W 2"]);
    assert_eq!(chart.partitions.len(), 2);
    assert_eq!(axes(&tab), first_axes);
}

#[test]
fn the_chart_runs_in_real_time_and_marks_a_switch() {
    let mut tab = with_traffic();
    tab.pause();
    let before = tab.now();
    tab.play();
    tab.wait_ms(3_000);
    tab.pause();
    let passed_ms = tab.now().since(before).as_ms();
    assert!((passed_ms - 3_000.0).abs() < 100.0, "{passed_ms}");
    tab.send(Message::SwitchMechanism(Mechanism::SloppyQuorum, true));
    tab.wait_ms(200);
    assert_eq!(chart(&tab).marks.last().map(|mark| mark.label.as_str()), Some("Sloppy quorum on"));
}

#[test]
fn the_chart_keeps_a_point_for_each_second_of_a_long_run() {
    let mut tab = Tab::scenario("healthy");
    tab.look(ViewKind::Staleness);
    tab.set_speed("100");
    for virtual_ms in [590_000, 30_000, 700_000] {
        tab.play_for_ms(virtual_ms);
        let chart = chart(&tab);
        let Strip { values, .. } = &chart.strips[STALE];
        assert!(values.len() >= 60 && values.iter().all(|(_, value)| value.is_some()));
        assert!(values.windows(2).all(|pair| (pair[1].0 - pair[0].0 - 1e3).abs() < 1e-6));
        assert!((0.0..2e3).contains(&(chart.time.to - values[values.len() - 1].0)));
    }
}

#[test]
fn a_partition_raises_alerts_in_the_chart_of_the_slos() {
    let mut tab = with_traffic();
    tab.send(LayoutMessage::ShowChart(StalenessChart::Slos));
    take(&mut tab, Offer::Partition);
    tab.wait_ms(20_000);
    let chart = chart(&tab);
    assert_eq!(chart.strips.len(), 3);
    for strip in &chart.strips {
        let value = strip.values.last().and_then(|(_, value)| *value);
        assert!(value > strip.threshold && strip.is_alarming, "{}", strip.axis.name);
        assert!(!strip.alerts.is_empty(), "{}", strip.axis.name);
    }
    assert_says(tab.caption(), "Alerts are firing for 3 SLOs.");
}

#[test]
fn the_figures_agree_with_the_caption_before_during_and_after_a_partition() {
    let mut tab = with_traffic();
    let watch = |tab: &mut Tab, seconds: u32| {
        for _ in 0..seconds {
            tab.wait_ms(1_000);
            for chart in [StalenessChart::Slos, StalenessChart::OverTime] {
                tab.send(LayoutMessage::ShowChart(chart));
                every_view_caption_agrees_with_its_picture(&tab.model());
            }
        }
    };
    watch(&mut tab, 8);
    tab.set_quorum(3, 2, 2);
    watch(&mut tab, 3);
    take(&mut tab, Offer::Partition);
    watch(&mut tab, 6);
    take(&mut tab, Offer::Heal);
    watch(&mut tab, 8);
}

#[test]
fn the_caption_and_each_figure_name_their_periods() {
    let labels =
        |tab: &Tab| -> Vec<String> { chart(tab).strips.iter().map(Strip::period_label).collect() };
    let mut tab = with_traffic();
    tab.wait_ms(8_000);
    assert_says(tab.caption(), "In the last 5 s, ");
    assert_eq!(labels(&tab), ["last 5 s", "last 5 s", "last 1 s", "last 1 s"]);
    tab.send(LayoutMessage::ShowChart(StalenessChart::Slos));
    assert_eq!(labels(&tab), ["last 1 min"; 3]);
}

#[test]
fn the_axis_of_stale_replicas_has_room_for_all_replicas() {
    let mut tab = with_traffic();
    tab.set_quorum(5, 1, 1);
    take(&mut tab, Offer::Partition);
    tab.wait_ms(6_000);
    let stale_replicas = last(&tab, BEHIND);
    assert!(stale_replicas > 2.0 * tab.cluster().workload.keys as f64, "{stale_replicas}");
    assert!(stale_replicas <= axes(&tab)[BEHIND].to);
}

#[test]
fn a_small_share_is_visible_and_no_line_is_cut_off() {
    let mut tab = with_traffic();
    let workload = Workload { keys: 300, ..tab.cluster().workload };
    tab.set_quorum(3, 1, 1);
    tab.send(Command::Workload(workload.clone()));
    tab.click_partition();
    tab.wait_ms(8_000);
    tab.send(Command::Workload(Workload { keys: 5, ..workload }));
    tab.wait_ms(2_000);
    assert!(last(&tab, BEHIND) > 60.0 && chart(&tab).strips[STALE].axis.position(0.02) > 0.3);
    for strip in &chart(&tab).strips {
        assert!(strip.values.iter().all(|(_, value)| *value <= Some(strip.axis.to)), "{strip:?}");
    }
}
