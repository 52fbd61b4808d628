//! Reload, Back and Forward return to the step of a story, and to a case with its way back.

use ringside_lab::timeline::CaseKind;
use ringside_lab::{BUILT_IN, Command};
use ringside_test_size::one_in;
use ringside_viewer::guide::{Phase, StoryState};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Message, Shortcut, TimeMessage};

use crate::all_keys::under_traffic;
use crate::harness::{A, Browser, Tab, at_ms};

const NEXT: Shortcut = Shortcut::RemoteKey { forward: true };

/// Waits until a story shows a step, and returns all that the user sees of it.
fn shown_step(tab: &mut Tab) -> impl PartialEq + std::fmt::Debug + use<> {
    tab.wait_until(|model| {
        model.guide.story().is_some_and(|story| story.step_index().is_some())
            && model.seeking.is_none()
    });
    let model = tab.model();
    let story = model.guide.story().expect("a story");
    (story.step_index(), story.phase(), tab.caption(), model.layout.view(), tab.now())
}

fn at_second_step(name: &str) -> Tab {
    let mut tab = Browser::default().open(&format!("?scenario={name}"));
    shown_step(&mut tab);
    assert_eq!(tab.fragment(), format!("?scenario={name}"));
    tab.pause();
    tab.send(NEXT);
    tab
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn every_built_in_run_returns_to_its_step() {
    for built_in in one_in(8, BUILT_IN) {
        let name = built_in.name;
        let mut tab = at_second_step(name);
        let step = shown_step(&mut tab);
        tab.wait_ms(800);
        assert_eq!(tab.fragment(), format!("?scenario={name}&step=2"));
        tab.reload();
        assert_eq!(shown_step(&mut tab), step, "{name} after a reload");

        tab.enter("?tour=1");
        tab.back();
        assert_eq!(shown_step(&mut tab), step, "{name} after Back");
        tab.forward();
        tab.enter("?tour=2");
        tab.back();
        tab.back();
        assert_eq!(shown_step(&mut tab), step, "{name} two entries back");
    }
}

#[test]
fn a_playing_story_keeps_its_address_and_survives_a_trap_and_a_reload_at_its_end() {
    let mut tab = Browser::default().open("?scenario=partition");
    tab.wait_until(|model| model.guide.story().and_then(StoryState::step_index) == Some(2));
    tab.wait_ms(3_500);
    assert_eq!(tab.fragment(), "?scenario=partition");
    let mut after_trap = tab.reloaded_after_trap();
    shown_step(&mut after_trap);
    assert!(after_trap.model().guide.story().and_then(StoryState::step_index) >= Some(2));
    tab.wait_until(|model| {
        model.guide.story().is_some_and(|story| story.phase() == Phase::Summary)
    });
    let rules = tab.caption();
    tab.reload();
    shown_step(&mut tab);
    assert_eq!(tab.caption(), rules);
}

#[test]
fn a_story_that_waits_comes_back_beside_the_changed_run() {
    let mut tab = at_second_step("partition");
    tab.send(Command::Crash(A));
    tab.play_for_ms(300);
    let moment = tab.moment();
    tab.reload();
    shown_step(&mut tab);
    let story = tab.model().guide.story().cloned().expect("a story");
    assert_eq!((story.step_index(), story.phase()), (Some(1), Phase::Suspended));
    assert!(tab.moment() == moment && !tab.is_up(A));
    tab.send(NEXT);
    assert!(tab.is_up(A), "the story goes on in its own run");
    assert_eq!(tab.model().guide.story().and_then(StoryState::step_index), Some(1));
}

#[test]
fn an_unchanged_built_in_run_goes_by_its_name_and_another_seed_does_not() {
    let mut tab = Tab::scenario("partition");
    tab.play_for_ms(3_000);
    tab.wait_ms(800);
    assert!(tab.fragment().starts_with("?scenario=partition&"), "{}", tab.fragment());
    assert_eq!(Browser::default().open(&tab.fragment()).moment(), tab.moment());
    tab.send(RunMessage::SetSeed(77));
    tab.wait_ms(800);
    assert!(!tab.fragment().starts_with('?'));
}

#[test]
fn a_case_keeps_its_way_back() {
    let back = Offer::Back(ViewKind::Ring);
    for is_by_timeline in [false, true] {
        let mut tab = under_traffic(1, 2, 2);
        tab.click_partition();
        tab.play_for_ms(4_000);
        if is_by_timeline {
            let columns = tab.model().snapshot.position.columns.clone();
            let column =
                columns.iter().rfind(|column| column.request.is_some()).expect("a request");
            tab.send(TimeMessage::ToColumn(column.clone()));
        } else {
            tab.take(Offer::Show(CaseKind::FailedRequest));
        }
        assert_eq!(tab.model().snapshot.offers[0], back);
        let request = tab.operation().request;
        tab.reload();
        tab.wait_until(|model| model.snapshot.replay_progress.is_none());
        assert_eq!(tab.operation().request, request);
        tab.take(back);
        assert!(tab.model().layout.shows_all_keys() && tab.model().selection.key == "colour");
        tab.pause();
        tab.wait_ms(800);
        assert!(!tab.fragment().contains("back="));
    }
}

#[test]
fn a_reload_during_a_skip_keeps_the_time_that_was_skipped() {
    let browser = Browser::with_fixed_speed();
    let work_ms = browser.work_ms.clone();
    let mut tab = browser.open("");
    tab.send(Message::SwitchTraffic(true));
    work_ms.set(2.0);
    tab.send(TimeMessage::SkipTenMinutes);
    tab.wait_until(|model| model.snapshot.frame.now > at_ms(5_000));
    assert!(tab.model().snapshot.skip_from.is_some());
    let reached = tab.viewer.lab().now();
    work_ms.set(0.0);
    tab.reload();
    tab.wait_until(|model| model.snapshot.replay_progress.is_none());
    assert_eq!(tab.now(), reached);
}
