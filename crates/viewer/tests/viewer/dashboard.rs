//! What an operator finds out from "Over time", "SLOs" and "Nodes".

use std::rc::Rc;

use ringside_lab::slo::RunbookEntry;
use ringside_lab::story::Picture;
use ringside_lab::views::ring::ranges::lagging_copy_counts;
use ringside_lab::views::staleness::chart_windows;
use ringside_lab::views::staleness::runbook::Runbook;
use ringside_lab::{Command, Duration};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::group_action::GroupAction;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::timeline_position::quorum_labels;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::staleness::strips::Mark;
use ringside_viewer::views::staleness::{NodeColumn, NodeTable};
use ringside_viewer::{LayoutMessage, Mechanism, Message, TimeMessage, ViewFrame};

use crate::harness::{A, Browser, C, Tab, assert_says, at_ms};
use crate::random_user::check_chart;
use crate::staleness::{chart, with_traffic};

fn nodes(tab: &Tab) -> Rc<NodeTable> {
    let ViewFrame::Nodes(table) = &tab.model().snapshot.view_frame else { panic!("no table") };
    table.clone()
}

/// Opens a built-in scenario without its story, and plays it up to a second.
fn lab_at(name: &str, second: u64) -> Tab {
    let mut tab = Browser::with_fixed_speed().open(&format!("?scenario={name}"));
    tab.set_speed(if second > 60 { "100" } else { "10" });
    tab.play_to(at_ms(1_000 * second));
    tab.scrub_to(at_ms(1_000 * second));
    check_chart(&tab);
    tab
}

fn fast_traffic(shown: Picture) -> Tab {
    let mut tab = with_traffic();
    tab.send(LayoutMessage::ShowPicture(shown));
    tab.set_speed("10");
    tab
}

fn finding(tab: &Tab) -> String {
    let model = tab.model();
    format!("{} {}", model.snapshot.caption.headline, model.snapshot.caption.detail)
}

#[test]
fn a_page_leads_to_the_lagging_node_and_its_remedy() {
    let mut tab = fast_traffic(Picture::Slos);
    tab.send(Message::SwitchMechanism(Mechanism::HintedHandoff, true));
    tab.change_settings(|settings| settings.hints.window = Duration::from_secs(2));
    tab.send(Command::Crash(A));
    tab.play_for_ms(20_000);
    assert_eq!(chart(&tab).marks[1].label(), "hint window for A over");
    tab.take(Offer::ShowNodes);
    tab.take(Offer::Restart(A));
    tab.play_for_ms(8_000);
    let stale = lagging_copy_counts(tab.viewer.lab())[A.index()];
    assert_eq!(
        finding(&tab),
        format!(
            "A is behind: it has {stale} stale replicas. Hints for A have expired, and anti-entropy is off."
        )
    );
    assert_says(&nodes(&tab).rows[0].status, "up for ");
    let throttle = Runbook::of(tab.viewer.lab()).figures(RunbookEntry::RepairThrottle);
    let rates: Vec<f64> = throttle.rsplit(' ').filter_map(|word| word.parse().ok()).collect();
    assert!(rates[0] > rates[1], "the backlog falls, but: {throttle}");
    tab.take(Offer::SwitchOn(Mechanism::AntiEntropy));
    tab.play_for_ms(20_000);
    assert_says(finding(&tab), "No replica is behind.");
}

#[test]
fn a_new_limit_applies_to_the_same_run_and_stays_in_the_link() {
    let mut tab = fast_traffic(Picture::Slos);
    tab.set_quorum(3, 1, 1);
    tab.play_for_ms(5_000);
    assert_says(finding(&tab), "Nothing is broken: with R + W ≤ N");
    assert_eq!(tab.model().snapshot.offers[0], Offer::ChangeR(1, 3));
    let moment = tab.moment();
    let row = |tab: &Tab, place: usize| chart(tab).strips[place].slo.clone().expect("an SLO");
    for place in 0..5 {
        let mut before = row(&tab, place);
        let loosest = before.choices.pop().expect("a choice");
        tab.send(RunMessage::SetSloLimit(before.index, loosest.value));
        tab.wait_ms(2_000);
        assert_eq!((tab.moment(), row(&tab, place).limit.text), (moment.clone(), loosest.text));
    }
    let mut other = Browser::default().open(&tab.fragment());
    other.wait_ms(1_000);
    assert_eq!(other.moment(), moment);
    assert_says(finding(&other), "All SLOs are met");
}

#[test]
fn a_shorter_period_shows_in_the_time_to_converge() {
    let mut tab = fast_traffic(Picture::OverTime);
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
    let [slow, quick] = [(5_000, "5 s"), (200, "200 ms")].map(|(period_ms, period)| {
        tab.change_settings(|settings| settings.anti_entropy.period = Duration::from_ms(period_ms));
        tab.click_partition();
        tab.play_for_ms(11_000);
        tab.send(Command::Heal);
        tab.play_for_ms(14_000);
        assert_says(finding(&tab), &format!(", with anti-entropy every {period}."));
        chart(&tab).phases.last().and_then(|phase| phase.convergence_ms)
    });
    assert!(quick < slow, "{quick:?} {slow:?}");
}

#[test]
fn a_partition_counts_in_the_latency_and_not_in_the_curve() {
    let mut tab = fast_traffic(Picture::OverTime);
    tab.set_quorum(3, 2, 2);
    tab.play_for_ms(3_000);
    tab.click_partition();
    let curve = tab.viewer.lab().curve();
    tab.play_for_ms(4_000);
    let timeout_ms = Some(0.99 * tab.model().scenario.cluster.request_timeout.as_ms());
    let shown = chart(&tab);
    assert!(
        shown.phases[1].read_ms[1] > timeout_ms
            && chart_windows(tab.viewer.lab(), false).last().expect("a second").read_ms[1]
                > timeout_ms
    );
    assert_eq!(tab.viewer.lab().curve(), curve);
    tab.send(Command::Heal);
    tab.play_for_ms(1_000);
    assert_ne!(tab.viewer.lab().curve(), curve);
}

#[test]
fn a_skip_shows_the_whole_run_and_can_be_stopped() {
    let mut tab = lab_at("long-outage", 1);
    let start = tab.now();
    tab.send(TimeMessage::SkipTenMinutes);
    assert_eq!(tab.model().snapshot.replay_progress.map(|progress| progress.share), Some(0.0));
    tab.send(TimeMessage::StopReplay);
    tab.wait_ms(1_000);
    assert_eq!(tab.now(), start);
    tab.send(TimeMessage::SkipTenMinutes);
    tab.wait_until(|model| model.snapshot.skip_from.is_none());
    assert_eq!(tab.now().since(start), Duration::from_secs(600));
    assert_eq!(chart(&tab).time.ticks[0].text, "0 min");
}

#[test]
fn a_read_stands_under_the_state_in_which_it_was_made() {
    let mut tab = crate::ring::free_play();
    tab.click_partition();
    tab.wait_ms(500);
    tab.send(Command::Heal);
    for r in [2, 3] {
        tab.set_quorum(3, r, 1);
    }
    tab.read_at(C);
    for r in [2, 1] {
        tab.set_quorum(3, r, 1);
    }
    let labels = quorum_labels(&tab.model().snapshot.position.columns, &[]);
    assert!(!labels.contains(&Some("N3 R2 W1".to_owned())), "{labels:?}");
    assert_eq!(labels.last(), Some(&Some("N3 R1 W1".to_owned())));
}

#[test]
fn quorum_survives_a_zone_but_not_two() {
    let mut tab = lab_at("zones", 18);
    assert_says(finding(&tab), "are behind");
    assert_eq!(nodes(&tab).rows[0].cells[NodeColumn::Failed as usize].figure, "0%");
    let zone = nodes(&tab).rows[2].zone.expect("a zone");
    tab.send(Message::ActOnGroup(zone, GroupAction::Crash));
    tab.play_to(at_ms(31_000));
    tab.scrub_to(at_ms(31_000));
    assert_eq!(nodes(&tab).rows[0].cells[NodeColumn::Failed as usize].figure, "100%");
    assert_says(finding(&tab), "100% of requests failed.");
    assert_eq!(nodes(&tab).rows[2].cells[NodeColumn::Latency as usize].figure, "–");
    assert_says(finding(&lab_at("zones", 44)), "No replica is behind.");
}

#[test]
fn a_large_cluster_has_rows_for_its_worst_nodes() {
    let mut tab = crate::ring::free_play();
    tab.send(RunMessage::SetNodeCount(12));
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::Nodes));
    tab.send(Command::Crash(ringside_lab::NodeId(11)));
    tab.pause();
    assert_eq!(
        nodes(&tab).rows[7..].iter().map(|row| row.name.as_str()).collect::<Vec<_>>(),
        ["L", "+4 more"]
    );
}

#[test]
fn speculation_hides_a_slow_node_from_the_p99() {
    assert_says(finding(&lab_at("slow-node", 24)), "E slow: the p99 of reads rose from");
    assert_says(
        finding(&lab_at("slow-node", 39)),
        "Speculative reads after p50: the p99 of reads fell from",
    );
}

#[test]
fn reads_pay_for_a_faster_repair() {
    let caption = finding(&lab_at("throttled-repair", 54));
    for part in
        ["Hints at 100 keys/s: the p99 of reads rose", "Stale replicas fell", "Converged within"]
    {
        assert_says(&caption, part);
    }
}

#[test]
fn hints_repair_a_third_of_a_long_outage() {
    let shown = chart(&lab_at("long-outage", 41 * 60));
    let labels: Vec<String> = shown.marks.iter().map(Mark::label).collect();
    assert_eq!(labels[1..4], ["C down", "hint window for C over", "C back"]);
    let note = shown.strips[3].note.as_ref().expect("the repairs");
    let counts: Vec<f64> = note.split(' ').filter_map(|word| word.parse().ok()).collect();
    assert!(note.contains("by hints, ") && (1.6..2.4).contains(&(counts[0] / counts[1])), "{note}");
}

#[test]
fn an_alert_leads_only_while_its_harm_goes_on() {
    let mut tab = fast_traffic(Picture::Slos);
    tab.set_quorum(3, 2, 2);
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
    tab.click_partition();
    tab.play_for_ms(8_000);
    assert_says(finding(&tab), "of requests have failed (last ");
    tab.send(LayoutMessage::ShowPicture(Picture::Nodes));
    assert!(tab.model().snapshot.offers.contains(&Offer::ShowAlert));
    tab.send(Command::Heal);
    let later = tab.now() + Duration::from_secs(20);
    tab.play_to(later);
    tab.scrub_to(later);
    tab.send(LayoutMessage::ShowPicture(Picture::Slos));
    assert_says(finding(&tab), "No request has failed for 19 s.");
    tab.send(LayoutMessage::ShowPicture(Picture::AfterWrite));
    assert_eq!(tab.model().snapshot.alert.as_deref(), Some("Alert about earlier requests"));

    let failed: Vec<u64> = tab.viewer.lab().phases().iter().map(|phase| phase.failed).collect();
    let totals = tab.cluster().totals;
    assert!(failed.ends_with(&[totals.reads.failed + totals.writes.failed, 0]), "{failed:?}");
}

#[test]
fn a_slow_node_is_named_wherever_it_matters() {
    let mut tab = fast_traffic(Picture::Nodes);
    tab.play_for_ms(5_000);
    let curve = tab.viewer.lab().curve();
    tab.act_on(C, "Slow");
    tab.play_for_ms(6_000);
    assert!(!curve.is_empty() && tab.viewer.lab().curve() == curve, "a slow node is a fault");
    let table = nodes(&tab);
    assert_eq!(table.rows[C.index()].status, "slow");
    let loads = table.rows.iter().map(|row| &row.cells[NodeColumn::Coordinated as usize].figure);
    let load: u32 = loads.map(|load| load.parse::<u32>().expect("a rate")).sum();
    assert!((185..215).contains(&load), "{load}");
    tab.show_predictions();
    assert_says(finding(&tab), "any node as coordinator. The figures leave out the present fault.");
    tab.look(ViewKind::Ring);
    tab.write_at(C, "tea");
    assert_says(tab.caption(), "The write waited for C, its slow coordinator.");
    assert_says(tab.scene().description, "C (replica, slow)");
}
