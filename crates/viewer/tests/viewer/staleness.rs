//! The live charts of the Staleness view.

use std::rc::Rc;

use ringside_lab::format::share_beside_limit;
use ringside_lab::scenario::Workload;
use ringside_lab::settings::ReadRepair;
use ringside_lab::slo::Severity;
use ringside_lab::story::{Picture, opening};
use ringside_lab::{
    Anomaly, Command, Duration, EntryKind, Focus, Outcome, Response, Scenario, Settings,
};
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::staleness::strips::{Mark, Strip, Strips};
use ringside_viewer::{LayoutMessage, Mechanism, Message, ViewFrame};

use crate::harness::{Browser, C, Tab, assert_says, at_ms};
use crate::random_user::{check_chart, every_view_caption_agrees_with_its_picture};

/// The lines of "Over time" and of "SLOs", from the top.
const STALE: usize = 0;
const FAILED: usize = 1;
const LATENCY: usize = 2;
const BEHIND: usize = 4;
const AGE: usize = 2;
const OLDEST_WRITE: usize = 4;

/// Opens the view on a first visit, and takes its offer.
pub(crate) fn with_traffic() -> Tab {
    let mut tab = Tab::first_visit();
    tab.look(ViewKind::Staleness);
    assert_eq!(tab.model().layout.chart(), Picture::OneWrite);
    take(&mut tab, Offer::StartTraffic);
    tab
}

fn take(tab: &mut Tab, offer: Offer) {
    assert_eq!(tab.model().snapshot.offers.first(), Some(&offer));
    tab.send(offer);
}

pub(crate) fn chart(tab: &Tab) -> Rc<Strips> {
    let ViewFrame::Strips(strips) = &tab.model().snapshot.view_frame else {
        panic!("no live chart")
    };
    strips.clone()
}

fn last(tab: &Tab, line: usize) -> f64 {
    let chart = chart(tab);
    let line = chart.strips.iter().flat_map(|strip| &strip.lines).nth(line).expect("a line");
    line.values.last().and_then(|(_, value)| *value).expect("the last second has a value")
}

#[test]
fn two_partitions_explain_cap() {
    let mut tab = with_traffic();
    // With N = 5, both sides of a partition have a replica of every key.
    tab.set_quorum(5, 1, 1);
    tab.wait_ms(5_000);

    let stale = last(&tab, STALE);
    let latency = last(&tab, LATENCY);
    assert!(stale > 0.0);

    tab.click_partition();
    tab.wait_ms(6_000);
    assert!(last(&tab, STALE) > 1.5 * stale && last(&tab, BEHIND) > 10.0);
    assert_says(tab.caption(), "stays available, and gives up consistency");
    take(&mut tab, Offer::Heal);
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
    tab.wait_ms(7_000);

    tab.set_quorum(5, 3, 1);
    tab.set_quorum(5, 3, 3);
    tab.wait_ms(5_000);
    assert_says(tab.caption(), "R 3, W 3: stale reads fell from");
    assert!(last(&tab, LATENCY) > latency);
    tab.click_partition();
    tab.wait_ms(2_000);
    assert!(last(&tab, FAILED) > 0.0, "a toggle shows within two seconds");
    tab.wait_ms(3_000);
    assert_says(tab.caption(), "stays consistent, and gives up availability");

    let chart = chart(&tab);
    let labels: Vec<String> = chart.marks.iter().map(Mark::label).collect();
    assert_eq!(
        labels,
        ["N 5, R 1, W 1", "partition", "healed; Anti-entropy on", "N 5, R 3, W 3", "partition"]
    );
    assert_eq!(chart.faults.len(), 2);
    assert!((chart.time.to - chart.time.from - 40e3).abs() < 1.0, "the axis has grown");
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
    assert_says(chart(&tab).marks.last().expect("a mark").label(), "Sloppy quorum on");
}

#[test]
fn the_chart_keeps_a_point_for_each_second_of_a_long_run() {
    let mut tab = Tab::scenario("healthy");
    tab.look(ViewKind::Staleness);
    tab.set_speed("100");
    for virtual_ms in [590_000, 30_000, 700_000] {
        tab.play_for_ms(virtual_ms);
        let chart = chart(&tab);
        let values = &chart.strips[0].lines[STALE].values;
        assert!(values.len() >= 59 && values.iter().all(|(_, value)| value.is_some()));
        assert!(values.windows(2).all(|pair| (pair[1].0 - pair[0].0 - 1e3).abs() < 1e-6));
        assert!((0.0..2e3).contains(&(chart.time.to - values[values.len() - 1].0)));
    }
}

#[test]
fn a_partition_raises_alerts_in_the_chart_of_the_slos() {
    let mut tab = with_traffic();
    tab.send(LayoutMessage::ShowPicture(Picture::Slos));
    tab.click_partition();
    tab.wait_ms(20_000);
    let chart = chart(&tab);
    assert_eq!(chart.strips.len(), 5);
    for (index, strip) in chart.strips.iter().enumerate().skip(AGE) {
        let slo = strip.slo.as_ref().expect("an SLO");
        assert!(last(&tab, index) > slo.limit.value && slo.verdict == "page", "{slo:?}");
        assert!(!slo.alerts.is_empty() && slo.severity != Severity::Fine, "{slo:?}");
    }
    assert_says(tab.caption(), "A page is an alert that wakes");
}

#[test]
fn the_figures_agree_with_the_caption_before_during_and_after_a_partition() {
    let mut tab = with_traffic();
    let watch = |tab: &mut Tab, seconds: u32| {
        for _ in 0..seconds {
            tab.wait_ms(1_000);
            for chart in [Picture::Slos, Picture::Nodes, Picture::OverTime] {
                tab.send(LayoutMessage::ShowPicture(chart));
                every_view_caption_agrees_with_its_picture(&tab.model());
                check_chart(tab);
            }
        }
    };
    watch(&mut tab, 8);
    tab.set_quorum(3, 2, 2);
    watch(&mut tab, 3);
    tab.click_partition();
    watch(&mut tab, 6);
    take(&mut tab, Offer::Heal);
    watch(&mut tab, 8);
}

#[test]
fn no_line_is_cut_off_and_no_axis_has_only_one_label() {
    let mut tab = with_traffic();
    let workload = Workload { keys: 300, ..tab.cluster().workload };
    tab.set_quorum(3, 1, 1);
    tab.send(Command::Workload(workload.clone()));
    tab.click_partition();
    tab.wait_ms(8_000);
    tab.send(Command::Workload(Workload { keys: 5, ..workload }));
    tab.wait_ms(2_000);
    assert!(last(&tab, BEHIND) > 20.0);
    for strip in &chart(&tab).strips {
        let mut values = strip.lines.iter().flat_map(|line| &line.values);
        assert!(
            values.all(|(_, value)| *value <= Some(strip.axis.to)) && strip.axis.ticks.len() > 1,
            "{strip:?}"
        );
    }
}

/// Starts traffic in free play for each of several seeds, without read repair.
fn seeded(r: u16, w: u16) -> impl Iterator<Item = Tab> {
    (1..=ringside_test_size::large_size(2, 3, 8)).map(move |seed| {
        let mut tab = Tab::first_visit();
        tab.drop_file("run.json", &Scenario { seed, ..opening::scenario() }.to_json());
        tab.look(ViewKind::Staleness);
        tab.set_quorum(3, r, w);
        tab.send(Message::SwitchMechanism(Mechanism::ReadRepair, false));
        tab.send(Message::SwitchTraffic(true));
        tab.set_speed("10");
        tab.play_for_ms(5_000);
        tab
    })
}

#[test]
fn larger_quorums_have_fewer_stale_reads() {
    for (r, w, expected) in [(1, 1, 0.02..=0.07), (1, 2, 0.000_1..=0.008), (2, 2, 0.0..=0.0)] {
        for mut tab in seeded(r, w) {
            tab.play_for_ms(15_000);
            let phase = chart(&tab).phases[0].counts;
            assert!(
                expected.contains(&(phase.stale as f64 / phase.reads as f64)),
                "R {r}, W {w}: {phase:?}"
            );
        }
    }
}

#[test]
fn a_stale_read_after_a_switch_to_overlapping_quorums_is_blamed_on_earlier_writes() {
    for mut tab in seeded(1, 1) {
        tab.click_partition();
        tab.play_for_ms(10_000);
        tab.set_quorum(3, 2, 2);
        tab.play_for_ms(10_000);
        assert_says(
            tab.caption(),
            "The stale reads missed earlier writes, for which W = 1 was enough.",
        );
    }
}

#[test]
fn ages_climb_until_the_partition_heals() {
    for mut tab in seeded(1, 1) {
        tab.send(LayoutMessage::ShowPicture(Picture::Slos));
        tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
        tab.click_partition();
        for least_ms in [7e3, 17e3, 27e3] {
            tab.play_for_ms(10_000);
            assert!(last(&tab, AGE) > least_ms && last(&tab, OLDEST_WRITE) > least_ms);
        }
        tab.send(Command::Heal);
        tab.play_for_ms(10_000);
        assert!(last(&tab, AGE) < 200.0 && last(&tab, OLDEST_WRITE) < 200.0);
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn stale_replicas_stay_after_a_partition_until_something_repairs_them() {
    // For each seed, the stale replicas at the heal, 8 s later, and 32 s later.
    let counts = |change: &dyn Fn(&mut Settings)| -> Vec<[f64; 3]> {
        seeded(1, 1)
            .map(|mut tab| {
                tab.change_settings(change);
                tab.click_partition();
                tab.play_for_ms(25_000);
                let at_heal = last(&tab, BEHIND);
                tab.send(Command::Heal);
                let [soon, later] = [8_000, 24_000].map(|virtual_ms| {
                    // At this speed, playing overshoots by seconds.
                    let moment = tab.now() + Duration::from_ms(virtual_ms);
                    tab.play_to(moment);
                    tab.scrub_to(moment);
                    last(&tab, BEHIND)
                });
                [at_heal, soon, later]
            })
            .collect()
    };
    let without = counts(&|_| {});
    let read_repair = counts(&|settings| settings.read_repair = ReadRepair::Asynchronous);
    let hints = counts(&|settings| settings.hints.on = true);
    let [quick, slow] = [5, 30].map(|seconds| {
        counts(&|settings| {
            settings.anti_entropy.on = true;
            settings.anti_entropy.period = Duration::from_secs(seconds);
        })
    });
    // Without faults, only the replicas that a write has yet to reach are stale.
    let usual = 12.0;
    // New writes refresh some keys, most of all those to which the puts of busy keys move.
    let total = |moment: usize| without.iter().map(|counts| counts[moment]).sum::<f64>();
    assert!(total(2) >= total(0) / 2.0, "{without:?}");
    for (seed, [_, _, later]) in without.iter().enumerate() {
        assert!(
            *later > 6.0 * usual && read_repair[seed][2] < 0.5 * later,
            "{without:?} {read_repair:?}"
        );
        assert!(hints[seed][2] < usual && slow[seed][2] < usual, "{hints:?} {slow:?}");
        assert!(quick[seed][1] < usual && slow[seed][1] > 4.0 * usual, "{quick:?} {slow:?}");
    }
}

#[test]
fn the_figure_of_each_phase_is_a_count_from_the_journal() {
    for mut tab in seeded(1, 1) {
        for change in [Command::Isolate(C), Command::Quorum { n: 3, r: 1, w: 2 }, Command::Heal] {
            tab.set_speed("1");
            let is_fault = change == Command::Isolate(C);
            tab.send(change);
            let mut next_entry = tab.viewer.lab().entries_written();
            let mut begun = Vec::new();
            let [mut requests, mut failed, mut reads, mut stale] = [0; 4];
            for _ in 0..15 {
                tab.play_for_ms(200);
                let lab = tab.viewer.lab();
                for entry in lab.journal(next_entry..u64::MAX) {
                    match &entry.kind {
                        EntryKind::Invoked { request, .. } => begun.push(*request),
                        EntryKind::Returned { request, outcome }
                            if begun.contains(request) || (is_fault && !outcome.is_ok()) =>
                        {
                            let operation = outcome.is_ok().then(|| {
                                lab.frame(&Focus { key: None, operation: Some(*request) })
                                    .operation
                                    .expect("it is recent")
                            });
                            requests += 1;
                            failed += u64::from(!outcome.is_ok());
                            reads += u64::from(matches!(
                                outcome,
                                Outcome::Answered(Response::Found { .. })
                            ));
                            stale += u64::from(
                                operation
                                    .iter()
                                    .flat_map(|operation| &operation.anomalies)
                                    .any(|anomaly| matches!(anomaly, Anomaly::Stale { .. })),
                            );
                        }
                        _ => {}
                    }
                }
                next_entry = lab.entries_written();
            }
            let chart = chart(&tab);
            let phase = chart.phases.last().expect("a phase").counts;
            assert_eq!(
                [phase.requests, phase.failed, phase.reads, phase.stale],
                [requests, failed, reads, stale]
            );
            let label = chart.strips[0].lines[STALE].figures.last().expect("a figure");
            // A share that has since fallen to zero says so after its count.
            assert_eq!(
                label.text.trim_end_matches(" → 0%"),
                share_beside_limit(stale, reads, 0.001)
            );
        }
    }
}

#[test]
fn the_convergence_alert_fires_and_clears_within_two_minutes() {
    let mut tab = Tab::first_visit();
    tab.wait_until(|model| !model.playing);
    tab.set_quorum(3, 2, 2);
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
    tab.send(Message::SwitchTraffic(true));
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::Slos));
    tab.wait_ms(5_000);
    assert_says(tab.caption(), "It counts stale reads from before this chart.");
    tab.wait_ms(12_000);
    assert_says(tab.caption(), "All SLOs are met, and no alert");
    tab.click_partition();
    tab.wait_ms(15_000);
    let is_firing =
        |strip: &Strip| strip.slo.as_ref().is_some_and(|slo| slo.severity != Severity::Fine);
    // Requests fail and time out, and writes do not converge, but no read is stale.
    assert_eq!(
        chart(&tab).strips.iter().map(is_firing).collect::<Vec<_>>(),
        [true, true, false, false, true]
    );
    take(&mut tab, Offer::Heal);
    tab.wait_ms(18_000);
    let caption = tab.caption();
    let end_s = caption
        .split("by about ")
        .nth(1)
        .and_then(|rest| rest.split(' ').next()?.parse::<u64>().ok())
        .expect(&caption);
    assert!(end_s < 120);
    tab.play_to(at_ms(end_s * 1_000));
    assert_says(tab.caption(), "All SLOs are met, and no alert");
}

#[test]
fn traffic_leaves_the_coordinators_of_people_as_they_were() {
    let [without, with] = [false, true].map(|on| {
        let mut tab = crate::ring::free_play();
        tab.send(Message::SwitchTraffic(on));
        let coordinators = [(); 8].map(|()| {
            tab.click_read();
            tab.outcome();
            tab.operation().coordinator
        });
        tab.send(Message::SwitchTraffic(false));
        (coordinators, tab.cluster().coordinator_choice)
    });
    assert_eq!(without, with);
}

#[test]
fn traffic_that_only_writes_gets_an_offer_of_reads() {
    let mut tab = Browser::default().open("?scenario=placed-tokens");
    tab.look(ViewKind::Staleness);
    take(&mut tab, Offer::StartReads);
    tab.wait_until(|model| model.snapshot.frame.totals.reads.ok > 100);
}

#[test]
fn stale_replicas_are_counted_without_traffic_too() {
    let mut tab = crate::ring::free_play();
    tab.look(ViewKind::Merkle);
    tab.take(Offer::LoseWrite);
    tab.wait_ms(8_000);
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::OverTime));
    assert_says(tab.caption(), "There is no traffic.");
    let ViewFrame::Strips(chart) = &tab.model().snapshot.view_frame else { panic!("no chart") };
    assert_eq!(chart.strips[3].lines[0].figure(), "1");
}
