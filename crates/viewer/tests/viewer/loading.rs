//! Parts that are loaded when they are first needed.

use ringside_viewer::modes::lesson::LessonMessage;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::history::Origin;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::lesson::Section;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{BrowserMessage, Effect, Part, ViewFrame};

use crate::harness::{Browser, C, Tab, assert_says};

fn loaded(tab: &Tab) -> Vec<Part> {
    let loaded_parts = tab.effects.iter().filter_map(|effect| match effect {
        Effect::LoadPart(part) => Some(*part),
        _ => None,
    });
    loaded_parts.collect()
}

#[test]
fn the_first_minute_loads_no_panel_no_view_and_no_worker() {
    let mut tab = Tab::first_visit();
    tab.click_write();
    tab.click_read();
    tab.set_quorum(3, 2, 2);
    tab.click_partition();
    tab.wait_ms(3_000);
    assert_eq!(loaded(&tab), [Part::Url, Part::Readings, Part::Overlays, Part::RingMotion]);
    assert!(!tab.effects.iter().any(|effect| matches!(effect, Effect::SendToWorker(..))));
    tab.open_panel(SidePanel::Settings);
    assert_eq!(loaded(&tab)[4..], [Part::Panel(SidePanel::Settings)]);
}

#[test]
fn a_message_waits_for_its_part() {
    let mut tab = Tab::quiet();
    tab.browser.has_slow_network = true;
    tab.send(LessonMessage::Open("stale".to_owned()));
    tab.send(LessonMessage::Next);
    assert_eq!(
        (tab.model().guide.lesson().cloned(), tab.loading.as_slice()),
        (None, &[Part::Lessons][..])
    );
    tab.deliver_part(0);
    assert_eq!(
        tab.model().guide.lesson().map(|position| &position.section),
        Some(&Section::Run(0))
    );
}

#[test]
fn actions_after_a_reset_give_the_same_run_on_a_slow_network() {
    let commands = [false, true].map(|has_slow_network| {
        let mut tab = Tab::first_visit();
        tab.browser.has_slow_network = has_slow_network;
        tab.send(RunMessage::Reset);
        tab.set_quorum(3, 2, 2);
        tab.click_write();
        while !tab.loading.is_empty() {
            tab.deliver_part(0);
        }
        tab.viewer.lab().commands().to_vec()
    });
    assert_eq!(commands[0].len(), 2);
    assert_eq!(commands[1], commands[0]);
}

#[test]
fn a_view_that_does_not_arrive_is_asked_for_again_only_by_the_user() {
    let mut tab = Tab::quiet();
    let part = Part::View(ViewKind::Merkle);
    tab.browser.missing = vec![part];
    tab.look(ViewKind::Merkle);
    assert!(tab.write_at(C, "blue").ok && tab.model().has_download_failed(part));
    assert_eq!(loaded(&tab).iter().filter(|other| **other == part).count(), 1);
    tab.browser.missing.clear();
    tab.send(BrowserMessage::RetryParts);
    assert!(
        tab.model().is_ready(part)
            && matches!(tab.model().snapshot.view_frame, ViewFrame::Merkle(..))
    );
}

#[test]
fn an_action_whose_part_does_not_arrive_says_so_and_can_be_repeated() {
    let mut tab = Tab::first_visit();
    tab.browser.missing = vec![Part::Navigation];
    tab.open_built_in("crash");
    assert_says(tab.notice(), "could not be loaded");
    tab.browser.missing.clear();
    tab.send(RunMessage::CopyLink);
    assert_eq!(tab.model().origin, Origin::Own, "the dropped action is not made up for");
    assert_says(tab.notice(), "Link copied");
}

#[test]
fn try_again_repeats_the_action_and_a_reload_is_offered_only_if_it_can_succeed() {
    let mut tab = Tab::first_visit();
    tab.browser.missing = vec![Part::Navigation];
    tab.open_built_in("crash");
    assert!(!tab.model().can_reload);
    tab.send(BrowserMessage::PageReachable(true));
    assert!(tab.model().can_reload);
    tab.send(BrowserMessage::RetryParts);
    assert_says(tab.notice(), "could not be loaded");
    assert!(!tab.model().can_reload);
    tab.browser.missing.clear();
    tab.send(BrowserMessage::RetryParts);
    assert_eq!(tab.model().title, Tab::scenario("crash").model().title);
}

#[test]
fn a_click_on_a_view_that_did_not_arrive_asks_for_it_again() {
    let mut tab = Tab::quiet();
    tab.browser.missing = vec![Part::View(ViewKind::Merkle)];
    tab.look(ViewKind::Merkle);
    tab.browser.missing.clear();
    tab.look(ViewKind::Merkle);
    assert!(tab.model().is_ready(Part::View(ViewKind::Merkle)));
}

#[test]
fn without_the_code_for_the_url_only_a_change_tries_again() {
    let mut browser = Browser::with_fixed_speed();
    browser.missing = vec![Part::Url];
    let mut tab = browser.open("");
    tab.pause();
    tab.click_write();
    tab.wait_ms(10_000);
    let tries = |tab: &Tab| loaded(tab).iter().filter(|part| **part == Part::Url).count();
    let before = tries(&tab);
    tab.wait_ms(10_000);
    assert_eq!((tries(&tab), tab.notice()), (before, String::new()));
    tab.click_read();
    tab.wait_ms(10_000);
    assert!(tries(&tab) > before);
}
