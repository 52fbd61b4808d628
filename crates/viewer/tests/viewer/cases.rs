//! From a figure of the traffic to one request or conflict, and back. Also the captions that name their key.

use ringside_lab::settings::Order;
use ringside_lab::story::Picture;
use ringside_lab::timeline::{Among, CaseKind};
use ringside_lab::views::versions::lineage;
use ringside_lab::{Command, NodeId, Operation};
use ringside_test_size::large_size;
use ringside_viewer::LayoutMessage;
use ringside_viewer::Mechanism::SloppyQuorum;
use ringside_viewer::drawing::scene::Size;
use ringside_viewer::panels::settings::{Control, SettingsMessage};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::cases::CaseMessage;
use ringside_viewer::views::staleness::picture::Chart;
use ringside_viewer::{Message, ViewFrame};

use crate::all_keys::{census, under_traffic, watch};
use crate::harness::{A, Browser, D, Tab, assert_says};
use crate::pictures::scene_texts;
use crate::random_user::every_view_caption_agrees_with_its_picture;

const FAILED: Offer = Offer::Show(CaseKind::FailedRequest);
const CONFLICT: Offer = Offer::Show(CaseKind::Conflict);

/// Lets a partition last for some time under traffic.
fn in_partition(r: u16, w: u16, virtual_ms: u64) -> Tab {
    let mut tab = under_traffic(1, r, w);
    tab.play_for_ms(3_000);
    tab.click_partition();
    tab.play_for_ms(virtual_ms);
    tab
}

/// Lets the requests of the opening end under traffic, and then sets R and W to 2.
fn after_opening() -> Tab {
    let mut tab = under_traffic(1, 1, 2);
    tab.play_for_ms(2_000);
    tab.set_quorum(3, 2, 2);
    tab
}

fn offers(tab: &Tab) -> Vec<Offer> {
    tab.model().snapshot.offers.clone()
}

#[track_caller]
fn go_back_to_all_keys(tab: &mut Tab) {
    assert_eq!(offers(tab)[0], Offer::Back(ViewKind::Ring));
    tab.take(Offer::Back(ViewKind::Ring));
    assert!(tab.model().layout.shows_all_keys());
    assert_eq!(tab.model().selection.key, "colour");
}

fn sibling_count(tab: &Tab) -> usize {
    match &tab.model().snapshot.view_frame {
        ViewFrame::Versions(frame) => frame.lineage.current.len(),
        other => panic!("the view is {other:?}"),
    }
}

#[test]
fn a_failed_request_opens_with_its_votes_and_leads_back_to_the_running_traffic() {
    let mut tab = in_partition(2, 2, 10_000);
    tab.play();
    tab.take(FAILED);
    let request = tab.operation();
    assert!(!tab.model().playing && request.outcome.is_some_and(|outcome| !outcome.ok));
    assert_eq!(tab.model().layout.picture_of(ViewKind::Ring), Picture::OneKey);
    assert!(tab.model().snapshot.ring.answer.is_some() && request.coordinator.is_some());
    assert_says(tab.caption(), &format!("Key “{}”: ", request.key));
    tab.take(Offer::Explain(request.request));
    assert_eq!(tab.explanation().request, request.request);
    go_back_to_all_keys(&mut tab);
    assert!(tab.model().playing && tab.model().layout.panel.is_none());
}

#[test]
fn a_conflict_opens_in_versions_even_if_the_log_has_lost_its_history() {
    let mut tab = in_partition(2, 2, 10_000);
    tab.take(Offer::Heal);
    for wait_ms in [500, 40_000] {
        tab.play_for_ms(wait_ms);
        // With one writer for each key, "All keys" does not offer its conflicts.
        tab.send(CONFLICT);
        assert_eq!(sibling_count(&tab), 2);
        assert!(tab.viewer.motion_elapsed_ms().is_some(), "the clocks are compared");
        assert_says(tab.caption(), "Failed writes made these conflicts");
        assert!(offers(&tab).contains(&Offer::ShareKeys));
        every_view_caption_agrees_with_its_picture(&tab.model());
        go_back_to_all_keys(&mut tab);
    }
}

#[test]
fn each_mark_range_and_bar_opens_a_case_of_its_own() {
    let mut tab = in_partition(1, 2, 0);
    tab.send(Offer::ShareKeys);
    tab.play_for_ms(12_000);
    let sides = tab.model().snapshot.sides.clone();
    let scene = tab.scene();
    assert!(scene.cases.iter().all(|(area, _)| scene.case_at(area.centre).is_some()));
    let mut cases: Vec<_> = scene.cases.iter().map(|(_, message)| message).collect();
    cases.extend(scene.case_buttons.iter().map(|button| &button.message));
    cases.dedup();
    let mut opened = [0; 5];
    for (index, message) in cases.into_iter().enumerate() {
        if !matches!(message, CaseMessage::Show(..)) && index % 10 > 0 {
            continue;
        }
        tab.send(message.clone());
        let model = tab.model();
        if model.layout.shows_all_keys() {
            // The few reads with siblings may all have been resolved.
            assert_says(tab.notice(), "Those conflicts are resolved");
            continue;
        }
        match message {
            CaseMessage::ShowKey(key) => {
                assert!(model.layout.view() == ViewKind::Ring && model.selection.key == key.name());
                opened[0] += 1;
            }
            CaseMessage::ShowSiblings(_) | CaseMessage::Show(CaseKind::Conflict, _) => {
                assert!(sibling_count(&tab) > 1);
                opened[1] += 1;
            }
            CaseMessage::Show(kind, Among::Phase { turns, sides: chosen, is_read }) => {
                let request = tab.operation();
                let position = model.snapshot.frame.key.as_ref().expect("a key").position;
                let coordinator = request.coordinator.expect("a coordinator");
                assert!(chosen.is_none_or(|[side, _]| sides[side].contains(&coordinator)));
                assert!(
                    turns.is_none_or(
                        |[start, end]| (position - start).rem_euclid(1.0) <= end - start
                    )
                );
                assert!(
                    is_read.is_none_or(|is_read| is_read == (request.operation == Operation::Get))
                );
                let is_stale = request.anomalies.iter().any(|anomaly| anomaly.age().is_some());
                assert_eq!(is_stale, *kind == CaseKind::StaleRead);
                assert_eq!(request.outcome.expect("it has ended").ok, is_stale);
                opened[2 + usize::from(is_stale) + 2 * usize::from(turns.is_some())] += 1;
            }
            other => panic!("{other:?}"),
        }
        go_back_to_all_keys(&mut tab);
    }
    assert!(opened.iter().all(|count| *count > 0), "{opened:?}");
}

#[test]
fn a_plot_opens_a_case_of_the_clicked_second_or_says_that_it_is_gone() {
    let mut healed = in_partition(1, 1, 0);
    healed.take(Offer::ShareKeys);
    healed.play_for_ms(20_000);
    healed.send(Command::Heal);
    healed.play_for_ms(12_000);
    for (mut tab, offer) in
        [(Box::new(in_partition(2, 2, 30_000)), FAILED), (Box::new(healed), CONFLICT)]
    {
        tab.look(ViewKind::Staleness);
        let ViewFrame::Strips(strips) = tab.model().snapshot.view_frame.clone() else {
            panic!("no chart")
        };
        let chart = Chart::of_strips(&strips, Size { width: 880.0, height: 620.0 });
        let mut plots = chart.areas_of_cases().into_iter();
        let (plot, latest) =
            plots.find(|(_, latest)| latest.title() == offer.label()).expect("a plot");
        let click = |x: f64| {
            chart.scene.case_near(plot.corner().moved(x, 0.0), plot).expect("a case").clone()
        };
        tab.send(click(0.0));
        assert_says(tab.notice(), "Click the last seconds of the plot.");
        assert_eq!(tab.model().layout.view(), ViewKind::Staleness);
        tab.send(latest);
        tab.take(Offer::Back(ViewKind::Staleness));
        let message = click(plot.width);
        tab.send(message.clone());
        if let CaseMessage::Show(CaseKind::FailedRequest, Among::Period([from_ms, to_ms])) = message
        {
            assert!((from_ms..to_ms).contains(&tab.outcome().at.as_ms()) && !tab.outcome().ok);
        } else {
            assert!(sibling_count(&tab) > 1);
        }
        tab.take(Offer::Back(ViewKind::Staleness));
        assert_eq!(tab.model().layout.view(), ViewKind::Staleness);
    }
}

#[test]
fn a_view_of_an_idle_key_offers_the_traffic_and_keeps_the_key() {
    for (view, case) in [(ViewKind::Messages, FAILED), (ViewKind::Versions, CONFLICT)] {
        let mut tab = after_opening();
        tab.look(view);
        tab.play_for_ms(3_000);
        assert_eq!(
            (offers(&tab)[0], tab.model().selection.key.as_str()),
            (Offer::ShowLatestRequest, "colour")
        );
        tab.take(Offer::ShowLatestRequest);
        assert!(tab.model().layout.view() == view && !tab.operation().client.is_user());
        assert_says(tab.caption(), &format!("“{}”", tab.operation().key));
        tab.take(Offer::Back(view));
        tab.click_partition();
        tab.play_for_ms(8_000);
        assert_eq!(offers(&tab)[0], case);
        tab.type_key("k4");
        assert!(!offers(&tab).contains(&case), "a hot key is not idle");
    }
}

#[test]
fn an_incident_gives_no_way_to_a_request() {
    let mut tab = Browser::default().open("?lesson=checkout-errors");
    tab.wait_ms(1_000);
    let before = (tab.model().layout.view(), tab.model().selection.key.clone());
    for kind in CaseKind::ALL {
        assert!(!offers(&tab).contains(&Offer::Show(kind)));
        tab.send(CaseMessage::Show(kind, Among::All));
        assert_eq!((tab.model().layout.view(), tab.model().selection.key.clone()), before);
    }
}

#[test]
fn under_traffic_a_caption_names_its_key_or_range() {
    let mut tab = after_opening();
    tab.show_one_key();
    let mut after = |message: Message, words: &str| {
        tab.send(message);
        tab.play_for_ms(3_000);
        assert_says(tab.caption(), words);
    };
    after(Command::Crash(A).into(), "Key “colour”: Every replica has");
    after(Command::Restart(A).into(), "A is back. Key “colour”: ");
    after(
        Command::Partition(vec![NodeId(2), D]).into(),
        "Key “colour”: A partition: Ann reaches 2 of 3",
    );
    tab.look(ViewKind::Merkle);
    assert_says(tab.caption(), "One range: A and C differ in");
    assert_says(tab.caption(), "The partition separates them");
    tab.look(ViewKind::Ring);
    tab.send(Command::Heal);
    assert_says(tab.caption(), "The network is healed. Key “colour”: ");
    tab.set_quorum(4, 2, 2);
    assert_says(tab.caption(), "have arrived.");
    tab.play_for_ms(10_000);
    assert_says(tab.caption(), "becomes a replica too. Streaming is complete.");
}

#[test]
fn the_line_beside_traffic_gives_failures_and_stale_reads() {
    let line = in_partition(1, 1, 5_000).stale_count();
    assert!(line.contains("% stale, ") && line.ends_with("% fail"), "{line}");
}

/// Returns the share of the reads with siblings before a partition of 20 s, and in the five seconds after it.
fn shares_of_siblings(tab: &mut Tab) -> [f64; 2] {
    let share = |tab: &Tab| {
        let phase = tab.viewer.lab().traffic_phase().expect("traffic runs");
        phase.conflicts as f64 / phase.reads as f64
    };
    tab.open_panel(SidePanel::Settings);
    tab.send(SettingsMessage::Set(Control::Preset, "shared keys".to_owned()));
    tab.play_for_ms(20_000);
    let healthy = share(tab);
    tab.click_partition();
    watch(tab, 20_000);
    let cluster = tab.cluster();
    let has_one_writing_side = cluster.quorum.r() == 2 && !cluster.settings.quorum.sloppy;
    assert_says(
        tab.caption(),
        if has_one_writing_side { "the sides do not conflict." } else { "With shared keys, " },
    );
    tab.take(Offer::Heal);
    watch(tab, 5_000);
    [healthy, share(tab)]
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn with_shared_keys_r_decides_how_many_conflicts_a_partition_makes() {
    for seed in 1..=large_size(1, 1, 3) {
        for (r, w, shares, reason) in [
            (1, 1, 0.12..0.26, "both sides write a key without seeing the other’s version."),
            (1, 2, 0.12..0.26, "a write that fails still leaves its version."),
            (2, 1, 0.0..0.03, "A client that cannot read does not write"),
            (2, 2, 0.0..0.03, "A client that cannot read does not write"),
        ] {
            let mut tab = under_traffic(seed, r, w);
            let [healthy, healed] = shares_of_siblings(&mut tab);
            assert!(
                healthy < 0.01 && shares.contains(&healed),
                "R {r}, W {w}: {healthy}, {healed}"
            );
            assert_says(tab.caption(), "of the reads return siblings.");
            assert_says(tab.caption(), reason);
        }
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_sloppy_quorum_makes_the_conflicts_again_and_last_write_wins_hides_them() {
    let mut tab = under_traffic(1, 2, 2);
    tab.send(Message::SwitchMechanism(SloppyQuorum, true));
    assert!(shares_of_siblings(&mut tab)[1] > 0.05);
    assert_says(tab.caption(), "both sides write a key");

    let mut tab = under_traffic(1, 1, 1);
    tab.change_settings(|settings| settings.versions.order = Order::LastWriteWins);
    assert!(shares_of_siblings(&mut tab)[1] < f64::EPSILON);
    let lost = tab.viewer.lab().measured().convergence_ms.lost;
    assert!(lost > 20);
    assert_says(tab.caption(), &format!("Healed 5 s ago: {lost} writes have been lost so far."));
    assert_says(tab.caption(), "it drops one side’s write.");
    assert_says(tab.scene().description, &format!("{lost} lost writes."));
    assert!(!offers(&tab).contains(&CONFLICT));
}

#[test]
fn a_partition_in_which_both_sides_can_write_offers_shared_keys() {
    let mut tab = in_partition(1, 1, 3_000);
    tab.take(Offer::ShareKeys);
    let traffic = tab.viewer.lab().workload().clone();
    assert!(traffic.on && traffic.shared_keys && traffic.keys == 500 && tab.model().playing);
    watch(&mut tab, 10_000);
    assert!(census(&tab).conflicts > 10 && !offers(&tab).contains(&Offer::ShareKeys));
    assert!(!offers(&in_partition(2, 2, 0)).contains(&Offer::ShareKeys));
}

#[test]
fn after_a_heal_the_slos_blame_the_partition_and_offer_no_repair_for_failures() {
    let mut tab = in_partition(2, 2, 6_000);
    tab.send(Command::Heal);
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::Slos));
    tab.play_for_ms(4_200);
    assert_says(tab.caption(), "of requests have failed");
    assert_says(tab.caption(), "The cause was the partition, which ended 4 s ago.");
    assert!(!tab.caption().contains("Anti-entropy"));
    assert!(!offers(&tab).iter().any(|offer| matches!(offer, Offer::SwitchOn(_))));
}

#[test]
fn a_stale_read_in_a_long_partition_has_few_folds_and_missed_few_writes() {
    let mut tab = in_partition(1, 2, 38_000);
    let latest =
        tab.viewer.lab().journal(0..u64::MAX).rev().filter_map(|entry| entry.kind.request());
    let mut requests: Vec<_> = latest.take(3_000).collect();
    requests.sort_unstable();
    requests.dedup();
    tab.take(Offer::Show(CaseKind::StaleRead));
    let lag = tab.operation().anomalies.iter().find_map(|anomaly| match anomaly {
        ringside_lab::Anomaly::Stale { writes, .. } => Some(*writes),
        _ => None,
    });
    assert_eq!(lag, Some(1));
    let mut most_other_writes = 0;
    for request in requests {
        tab.send(CaseMessage::ShowStaleRead(request));
        tab.viewer.finish_work();
        if let ViewFrame::OneWrite(Some(chart)) = &tab.model().snapshot.view_frame {
            assert!(chart.scale.folds().count() <= 3);
            most_other_writes = chart.write.other_writes.len().max(most_other_writes);
        }
        if most_other_writes > 20 {
            return;
        }
    }
    panic!("no read of a hot key was shown");
}

#[test]
fn a_picture_from_before_the_fault_says_so_and_twins_name_their_key() {
    let mut tab = after_opening();
    tab.play_for_ms(1_000);
    tab.click_partition();
    tab.look(ViewKind::Messages);
    assert_says(tab.caption(), "The picture is from before the partition.");
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::OneWrite));
    assert_says(tab.caption(), "The picture is from before the partition.");
    tab.click_write();
    tab.outcome();
    assert!(!tab.caption().contains("from before"));
    tab.look(ViewKind::Twins);
    assert_says(tab.caption(), "“colour”");
}

#[test]
fn the_browsers_back_button_closes_a_case() {
    let mut tab = in_partition(2, 2, 3_000);
    tab.pause();
    for _ in 0..2 {
        tab.send(CaseMessage::Show(CaseKind::FailedRequest, Among::Period([0.0, f64::MAX])));
        assert!(!tab.model().layout.shows_all_keys());
        tab.wait_ms(800);
        let moment = tab.moment();
        tab.back();
        assert!(tab.model().layout.shows_all_keys());
        assert_eq!(tab.moment(), moment);
    }
}

#[test]
fn in_a_partition_the_shown_conflict_was_written_on_both_sides() {
    for seed in 1..=3 {
        let mut tab = under_traffic(seed, 1, 1);
        tab.send(CaseMessage::ShareKeys);
        tab.play_for_ms(3_000);
        tab.click_partition();
        tab.play_for_ms(2_000);
        let case = tab.viewer.timeline().find_case(CaseKind::Conflict, Among::All);
        let lab = tab.viewer.lab();
        let lineage = lineage(lab, &case.expect("a conflict").key);
        let writers =
            lineage.current.iter().filter_map(|index| lineage.versions[*index].writer.as_ref());
        let has_writer =
            |side: &Vec<NodeId>| writers.clone().any(|writer| side.contains(&writer.node));
        assert!(lab.sides().iter().all(has_writer), "seed {seed}: {lineage:?}");
    }
}

#[test]
fn a_card_with_stale_reads_names_its_period() {
    let mut tab = under_traffic(1, 1, 1);
    tab.play_for_ms(8_000);
    assert_says(scene_texts(&tab.scene()).join(" "), "the last 3 s");
}
