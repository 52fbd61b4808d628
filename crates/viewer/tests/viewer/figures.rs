//! The figures, headlines and alerts of the live charts are exact, and lead with what matters.

use ringside_lab::Anomaly;
use ringside_lab::format::share_beside_limit;
use ringside_lab::scenario::Workload;
use ringside_lab::story::Picture;
use ringside_lab::{Command, Duration};
use ringside_viewer::drawing::scene::Size;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::views::staleness::NodeColumn;
use ringside_viewer::views::staleness::picture::Chart;
use ringside_viewer::{LayoutMessage, Mechanism, ViewFrame};

use crate::harness::{C, Tab, assert_says};
use crate::pictures::scene_texts;
use crate::staleness::{chart, with_traffic};

fn after_ten_seconds() -> Tab {
    let mut tab = with_traffic();
    tab.set_quorum(3, 1, 1);
    tab.set_speed("10");
    tab.play_for_ms(10_000);
    tab
}

#[test]
fn a_share_is_never_rounded_to_its_limit() {
    let shares = [1, 127, 128, 129].map(|part| share_beside_limit(part, 128_000, 0.001));
    assert_eq!(shares, ["0.0008%", "0.099%", "0.1%", "0.101%"]);
}

#[test]
fn a_slow_node_leads_with_a_figure_that_rose() {
    let mut tab = after_ten_seconds();
    tab.act_on(C, "Slow");
    tab.play_for_ms(10_000);
    assert_says(&tab.model().snapshot.caption.headline, " rose from ");
}

#[test]
fn two_changes_of_the_traffic_are_both_named() {
    let mut tab = after_ten_seconds();
    tab.pause();
    tab.send(Command::Workload(Workload { keys: 300, ..tab.cluster().workload }));
    tab.send(Command::Workload(Workload { read_share: 0.5, ..tab.cluster().workload }));
    tab.play_for_ms(4_000);
    assert_says(tab.caption(), "300 keys and 50% reads");
}

#[test]
fn a_phase_has_the_median_and_the_worst_age_of_its_stale_reads() {
    let mut tab = after_ten_seconds();
    tab.pause();
    let mut second = tab.viewer.lab().at_start();
    let mut ages: Vec<Duration> = Vec::new();
    while second.now() < tab.now() {
        second.advance_to(tab.now().min(second.now() + Duration::from_ms(100)));
        let mut requests: Vec<_> =
            second.take_marks().iter().filter_map(|mark| mark.request).collect();
        requests.dedup();
        ages.extend(
            requests
                .iter()
                .filter_map(|read| second.anomalies(*read).iter().find_map(Anomaly::age)),
        );
    }
    ages.sort();
    let data = chart(&tab);
    let phase = data.phases.last().expect("a phase");
    assert_eq!(Some(&phase.counts.worst_age), ages.last());
    assert!(
        (phase.typical_age_ms.expect("an age") / ages[ages.len() / 2].as_ms() - 1.0).abs() < 0.15
    );
    let texts = scene_texts(&Chart::of_strips(&data, Size { width: 880.0, height: 520.0 }).scene);
    assert_says(texts.join(" "), &phase.describe_ages().expect("ages"));
}

#[test]
fn an_alert_names_the_partition_and_then_the_repair_that_clears_it() {
    let mut tab = after_ten_seconds();
    tab.send(LayoutMessage::ShowPicture(Picture::Slos));
    tab.click_partition();
    for _ in 0..3 {
        tab.play_for_ms(5_000);
        assert_says(tab.caption(), "partition");
    }
    tab.take(Offer::Heal);
    tab.set_quorum(3, 3, 1);
    tab.play_for_ms(20_000);
    assert_says(tab.caption(), "should clear within");
    tab.take(Offer::SwitchOn(Mechanism::AntiEntropy));
    tab.play_for_ms(90_000);
    assert_says(tab.caption().to_lowercase(), "no alert is firing");
}

#[test]
fn nodes_shows_the_sides_and_who_serves_stale_reads() {
    let mut tab = after_ten_seconds();
    tab.click_partition();
    tab.play_for_ms(10_000);
    tab.send(LayoutMessage::ShowPicture(Picture::Nodes));
    let ViewFrame::Nodes(table) = &tab.model().snapshot.view_frame else { panic!("no table") };
    for row in &table.rows {
        assert!(
            tab.viewer.lab().sides()[row.side.expect("a side")]
                .contains(&row.node.expect("a node"))
        );
        assert_ne!(row.cells[NodeColumn::StaleReads as usize].figure, "0%");
    }
}

#[test]
fn a_plot_folds_while_nothing_has_happened_in_it() {
    let mut tab = after_ten_seconds();
    let open_plots = |tab: &Tab| {
        let data = chart(tab);
        let open = data.strips.iter().filter(|strip| !strip.is_idle);
        open.map(|strip| strip.title.clone()).collect::<Vec<_>>()
    };
    assert_eq!(open_plots(&tab), ["Stale reads"]);
    tab.click_partition();
    tab.play_for_ms(5_000);
    tab.take(Offer::Heal);
    for (wait_ms, has_failures) in [(5_000, true), (70_000, false)] {
        tab.play_for_ms(wait_ms);
        assert_eq!(open_plots(&tab).contains(&"Failed requests".to_owned()), has_failures);
        let on_stage = Chart::of_strips(&chart(&tab), Size { width: 470.0, height: 290.0 });
        assert!(on_stage.areas_of_cases()[0].0.height > 20.0);
    }
}
