//! Messages, Ranges, Gossip, Twins and Compare.

use std::assert_matches;
use std::rc::Rc;

use ringside_lab::story::Picture;
use ringside_lab::twins::TwinSetting;
use ringside_lab::views::gossip::suspicion_level;
use ringside_viewer::drawing::scene::{Paint, Shape};
use ringside_viewer::panels::settings::{Control, SettingsMessage};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::gossip::{GossipFrame, GossipViewMessage};
use ringside_viewer::views::ring::ranges::RangesMessage;
use ringside_viewer::views::twins::{CompareWith, TwinsFrame, TwinsMessage};
use ringside_viewer::{LayoutMessage, Mechanism, Message, TimeMessage, ViewFrame, ViewModel};

use crate::harness::{A, B, Browser, C, E, Tab, assert_says, at_ms};
use crate::pictures::scene_texts;

fn twins(tab: &Tab) -> Rc<TwinsFrame> {
    let ViewFrame::Twins(frame) = &tab.model().snapshot.view_frame else {
        panic!("Twins is not open")
    };
    frame.clone()
}

pub(crate) fn gossip(tab: &Tab) -> Rc<GossipFrame> {
    let ViewFrame::Gossip(frame) = &tab.model().snapshot.view_frame else {
        panic!("Gossip is not open")
    };
    frame.clone()
}

#[test]
fn the_twin_is_at_the_moment_of_the_run_and_gets_its_commands() {
    let mut tab = Tab::quiet();
    tab.look(ViewKind::Twins);
    assert_matches!(twins(&tab).compare_with, Some(CompareWith::Setting(TwinSetting::R(_))));
    tab.send(TwinsMessage::Compare(CompareWith::Setting(TwinSetting::W(3))));
    tab.write_at(C, "green");
    tab.play_for_ms(100);
    for _ in 0..2 {
        let sides = twins(&tab).runs.clone().expect("both runs");
        assert_eq!(
            sides.each_ref().map(|side| (side.frame.now, side.frame.quorum.w())),
            [(tab.now(), 2), (tab.now(), 3)]
        );
        assert!(
            sides[1]
                .frame
                .operation
                .as_ref()
                .is_some_and(|write| write.value.as_deref() == Some("green"))
        );
        tab.scrub_to(at_ms(50));
    }
}

#[test]
fn a_twin_that_is_behind_catches_up_in_a_pause_without_frames() {
    let mut tab = Tab::scenario("partition");
    tab.set_speed("100");
    tab.play_to(at_ms(200_000));
    tab.frame();
    tab.browser.work_ms.set(30.0);
    tab.look(ViewKind::Twins);
    assert!(twins(&tab).catch_up_progress.is_some() && !tab.wants_frame);
    tab.wait_until(
        |model| matches!(&model.snapshot.view_frame, ViewFrame::Twins(frame) if frame.catch_up_progress.is_none()),
    );
    assert!(tab.viewer.other_run().is_some());
    tab.look(ViewKind::Ring);
    assert!(tab.viewer.other_run().is_none());
}

#[test]
fn a_branch_is_compared_with_the_run_that_it_left() {
    let mut tab = Tab::scenario("partition");
    tab.play_to(at_ms(10_000));
    tab.scrub_to(at_ms(4_000));
    tab.set_quorum(3, 1, 1);
    tab.look(ViewKind::Twins);
    tab.send(TwinsMessage::Compare(CompareWith::Run(1)));
    tab.play_to(at_ms(9_000));
    let first = twins(&tab).first_difference.clone().expect("the runs differ");
    tab.send(TimeMessage::ToOperation(first.both_answered_at, first.request));
    assert_eq!((tab.now(), tab.operation().request), (first.both_answered_at, first.request));
    tab.send(TimeMessage::SwitchBranch(0));
    assert_matches!(
        twins(&tab).compare_with,
        Some(CompareWith::Setting(_)),
        "no run is compared with itself"
    );
    tab.send(TwinsMessage::Compare(CompareWith::Run(99)));
    assert!(twins(&tab).problem.is_some());
}

#[test]
fn the_next_difference_shows_two_different_answers() {
    let mut tab = Tab::scenario("latency-alone");
    tab.look(ViewKind::Twins);
    let mut seen = Vec::new();
    for _ in 0..3 {
        tab.send(TwinsMessage::ToNextDifference);
        tab.wait_until(
            |model| matches!(&model.snapshot.view_frame, ViewFrame::Twins(frame) if frame.catch_up_progress.is_none()),
        );
        assert_says(tab.caption(), "Only R differs, and so does this answer.");
        assert!(!seen.contains(&tab.operation().request));
        seen.push(tab.operation().request);
    }
}

#[test]
fn twins_say_why_an_older_answer_is_not_stale() {
    let mut tab = Tab::scenario("healthy");
    tab.look(ViewKind::Twins);
    tab.send(TwinsMessage::ToNextDifference);
    tab.wait_until(|model| model.snapshot.caption.headline.ends_with("so does this answer."));
    assert_says(tab.caption(), "Neither read is stale");
    assert!(twins(&tab).runs.iter().flatten().all(|run| run.frame.totals.stale_reads == 0));
}

#[test]
fn gossip_leads_from_a_crash_to_a_suspicion_that_all_share() {
    let mut tab = Tab::first_visit();
    tab.look(ViewKind::Gossip);
    assert_says(tab.caption(), "Gossip is off");
    tab.take(Offer::SwitchOn(Mechanism::Gossip));
    tab.wait_ms(3_000);
    assert_says(tab.caption(), "No node suspects C.");
    tab.take(Offer::Crash(C));
    assert_says(tab.caption(), "C is silent, and no node suspects it yet.");
    let level = |tab: &Tab| suspicion_level(tab.viewer.lab(), A, C).expect("A monitors C");
    tab.wait_ms(1_000);
    let early = level(&tab);
    tab.wait_until(|model| model.snapshot.offers == [Offer::Restart(C)]);
    assert_says(tab.caption(), "All running nodes suspect C.");
    assert!(early < 1.0 && level(&tab) >= 1.0, "{early}");
    assert_eq!(tab.scene().description.matches("C is down").count(), 4);
    tab.take(Offer::Restart(C));
    tab.wait_until(|model| model.snapshot.offers == [Offer::Crash(C)]);
}

#[test]
fn a_suspicion_is_recorded_only_while_the_details_of_gossip_are_open() {
    let mut tab = Tab::scenario("failure-detector");
    tab.look(ViewKind::Gossip);
    assert!(gossip(&tab).phi_trace.is_none());
    tab.open_panel(SidePanel::Details);
    tab.send(GossipViewMessage::SetSubject(B));
    tab.send(GossipViewMessage::SetObserver(E));
    tab.play_for_ms(1_000);
    assert_eq!(
        gossip(&tab).phi_trace.as_ref().map(|trace| (trace.observer, trace.subject)),
        Some((E, B))
    );
    tab.look(ViewKind::Ring);
    assert_eq!((tab.viewer.lab().watched_phi(), tab.model().layout.panel), (None, None));
}

#[test]
fn messages_shows_a_stale_read_with_the_write_that_it_missed() {
    let mut tab = Tab::first_visit();
    tab.look(ViewKind::Messages);
    tab.wait_until(|model| {
        model.snapshot.ring.answer.as_ref().is_some_and(|answer| answer.is_warning)
    });
    let scene = tab.scene();
    assert_eq!(scene_texts(&scene)[..5], ["Ann", "A", "B", "C", "Ben"], "D and E take no part");
    for fact in ["written: 2 of 3", "read: blue", "A sent C yellow, which has not arrived."] {
        assert_says(&scene.description, fact);
    }
}

#[test]
fn the_arrows_of_an_operation_stay_where_they_are_while_it_goes_on() {
    let mut tab = Tab::quiet();
    tab.set_speed("auto");
    tab.look(ViewKind::Messages);
    tab.click_write();
    let arrows = |tab: &Tab| -> Vec<String> {
        let shapes = tab.scene().groups.into_iter().flat_map(|group| group.shapes);
        let paths = shapes.filter_map(|shape| {
            if let Shape::Path(Paint::Strong, path) = shape { Some(path) } else { None }
        });
        paths.collect()
    };
    tab.wait_until(|model| {
        model.snapshot.frame.operation.as_ref().is_some_and(|write| write.coordinator.is_some())
    });
    let request = arrows(&tab).remove(0);
    tab.outcome();
    tab.wait_ms(3_000);
    assert!(arrows(&tab).contains(&request) && !tab.scene().is_animated);
}

#[test]
fn ranges_shows_the_shares_and_a_join_and_leaves_a_request_to_one_key() {
    let mut tab = Tab::first_visit();
    tab.show_ranges();
    tab.send(RunMessage::SetVirtualNodes(TokenChoice::Random(8)));
    assert_says(
        tab.scene().description,
        "8 tokens for each node at random. Share of the ring. A: ",
    );
    tab.send(Message::AddNode);
    assert_says(tab.caption(), "F joins, and takes ownership from ");
    assert_says(tab.caption(), "17% of the ring changes its owner.");
    assert_says(tab.scene().description, "With hash mod n, 83% change owner.");
    assert_says(tab.scene().description, "F: 17% was 0%.");
    tab.send(RangesMessage::ShowHandover(false));
    assert_says(tab.scene().description, "8 tokens for each node");
    tab.send(Message::AddNode);
    assert_says(tab.caption(), "F and G join.");
    tab.play_for_ms(10);
    tab.click_read();
    assert!(!tab.model().layout.shows_ranges());
}

#[test]
fn a_key_that_is_picked_in_ranges_keeps_its_walk_after_a_reload() {
    let mut tab = Tab::first_visit();
    tab.show_ranges();
    assert_eq!(tab.model().snapshot.offers[0], Offer::UseRandomTokens(1));
    assert!(!tab.scene().description.contains("replicas are"));
    tab.send(ringside_lab::Command::Crash(E));
    tab.send(ringside_lab::Command::Restart(E));
    let lab = tab.viewer.lab();
    let last_token = lab.tokens().last().expect("a token").position;
    let mut keys = (0..).map(|number| format!("key{number}"));
    let key = keys.find(|key| lab.key(key).position() > last_token).expect("a key that wraps");
    tab.type_key(&key);
    tab.reload();
    assert_says(tab.caption(), &format!("owns the range of “{key}”. After the last token, "));
    assert_says(tab.scene().description, "Its replicas are");
}

#[test]
fn a_shorter_timeout_is_compared_by_the_failed_requests() {
    let mut tab = Tab::first_visit();
    tab.send(Message::SwitchTraffic(true));
    tab.play_for_ms(5_000);
    tab.send(SettingsMessage::Set(Control::Timeout, "20 ms".to_owned()));
    tab.play_for_ms(5_000);
    assert_says(tab.caption(), "With a timeout of 20 ms, failed requests went from 0% to ");
}

#[test]
fn a_larger_machine_needs_random_tokens_and_survives_a_link() {
    let mut tab = Tab::first_visit();
    tab.send(RunMessage::SetWeight(ringside_lab::NodeId(1), 2));
    let notice = tab.model().notice.clone().expect("a notice");
    assert!(tab.model().layout.shows_ranges());
    assert_says(&notice.text, "needs random tokens, so a usual one now has 64");
    tab.send(RunMessage::SetNodeCount(6));
    tab.reload();
    assert_eq!(tab.viewer.lab().tokens().len(), 7 * 64);
}

#[test]
fn a_new_run_is_compared_with_the_old_one_until_the_next_action() {
    let mut tab = Tab::first_visit();
    tab.send(Message::SwitchTraffic(true));
    tab.play_for_ms(5_000);
    tab.send(RunMessage::SetNodeCount(10));
    tab.play_for_ms(5_000);
    assert_says(tab.caption(), "With 10 nodes, the mean load went from 1");
    tab.set_quorum(3, 2, 2);
    assert!(!tab.caption().contains("10 nodes"));
}

#[test]
fn placed_tokens_and_keys_have_the_numbers_of_the_scenario() {
    let mut tab = Tab::scenario("placed-tokens");
    tab.show_ranges();
    tab.type_key("jack");
    let texts = scene_texts(&tab.scene());
    assert!(
        ["key “jack”: 168", "100", "300", "500"]
            .iter()
            .all(|number| texts.iter().any(|word| word == number)),
        "{texts:?}"
    );
}

#[test]
fn the_switch_ranges_lists_the_ranges_that_are_handed_over() {
    let mut tab = Tab::scenario("join-leave");
    let is_fetching = |model: &ViewModel| matches!(&model.snapshot.view_frame, ViewFrame::Ranges(frame) if !frame.data.fetches.is_empty());
    tab.show_ranges();
    tab.set_speed("1-3");
    tab.play_until(is_fetching);
    tab.play_until(|model| !is_fetching(model));
}

#[test]
fn readings_are_spaced_while_time_runs_and_up_to_date_in_a_pause() {
    let mut tab = Tab::scenario("latency-alone");
    tab.show_predictions();
    let number = |tab: &Tab| tab.model().snapshot.staleness_readings.serial_number;
    let before = number(&tab);
    tab.play();
    tab.wait_ms(4_000);
    tab.pause();
    assert!((5..=12).contains(&(number(&tab) - before)), "{}", number(&tab) - before);
}

#[test]
fn a_picture_has_one_name_in_links_stories_and_typed_examples() {
    for picture in Picture::ALL {
        let name = picture.name();
        let tab = Browser::default().open(&format!("?scenario=healthy&speed=1&lens={name}"));
        assert_eq!(tab.model().layout.picture(), picture);
        assert_eq!(serde_json::from_value::<Picture>(name.into()).ok(), Some(picture));
        if picture != Picture::AllKeys {
            assert_eq!(picture_of_example(name), picture);
        }
    }
}

fn picture_of_example(name: &str) -> Picture {
    let mut tab =
        Browser::default().open(&format!("?text=view%20{name}%0AAnn%20writes%20x%20%3D%201"));
    tab.wait_ms(1_000);
    tab.model().layout.picture()
}

#[test]
fn staleness_keeps_the_meaning_of_each_format() {
    let tab = Browser::default().open("?scenario=healthy&speed=1&lens=staleness");
    assert_eq!(tab.model().layout.picture(), Picture::OverTime);
    assert_eq!(
        serde_json::from_value::<Picture>("staleness".into()).ok(),
        Some(Picture::AfterWrite)
    );
    assert_eq!(picture_of_example("Staleness"), Picture::OneWrite);
}

#[test]
fn a_tab_remembers_its_picture_and_a_new_address_names_the_chart() {
    let mut tab = Tab::quiet();
    tab.click_read();
    tab.outcome();
    for picture in [Picture::Ranges, Picture::OverTime] {
        tab.send(LayoutMessage::ShowPicture(picture));
    }
    for (view, picture) in
        [(ViewKind::Ring, Picture::Ranges), (ViewKind::Staleness, Picture::OverTime)]
    {
        tab.send(LayoutMessage::ShowView(view));
        assert_eq!(tab.model().layout.picture(), picture);
    }
    let link = tab.share();
    assert_says(&link, "lens=over-time");
    let other = Browser::default().open(link.rsplit('#').next().unwrap_or_default());
    assert_eq!(other.model().layout.picture(), Picture::OverTime);
}
