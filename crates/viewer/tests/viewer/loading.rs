//! Chunks that are loaded when they are first needed.

use ringside_viewer::modes::lesson::LessonMessage;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::history::Origin;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::lesson::Section;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{BrowserMessage, Chunk, Effect, ViewFrame};

use crate::harness::{Browser, C, Tab, assert_says};

fn loaded(tab: &Tab) -> Vec<Chunk> {
    let loaded_chunks = tab.effects.iter().filter_map(|effect| match effect {
        Effect::LoadChunk(chunk) => Some(*chunk),
        _ => None,
    });
    loaded_chunks.collect()
}

#[test]
fn the_first_minute_loads_no_panel_no_view_and_no_worker() {
    let mut tab = Tab::first_visit();
    tab.click_write();
    tab.click_read();
    tab.set_quorum(3, 2, 2);
    tab.click_partition();
    tab.wait_ms(3_000);
    assert_eq!(loaded(&tab), [Chunk::Url, Chunk::Readings, Chunk::Overlays, Chunk::RingMotion]);
    assert!(!tab.effects.iter().any(|effect| matches!(effect, Effect::SendToWorker(..))));
    tab.open_panel(SidePanel::Settings);
    assert_eq!(loaded(&tab)[4..], [Chunk::Panel(SidePanel::Settings)]);
}

#[test]
fn an_untouched_tab_loads_the_code_that_stores_its_run() {
    let mut tab = Tab::first_visit();
    tab.deliver(BrowserMessage::Settled);
    assert_eq!(loaded(&tab), [Chunk::Url]);
}

#[test]
fn a_message_waits_for_its_chunk() {
    let mut tab = Tab::quiet();
    tab.browser.has_slow_network = true;
    tab.send(LessonMessage::Open("stale".to_owned()));
    tab.send(LessonMessage::Next);
    assert_eq!(
        (tab.model().guide.lesson().cloned(), tab.loading.as_slice()),
        (None, &[Chunk::Lessons][..])
    );
    tab.deliver_chunk(0);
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
            tab.deliver_chunk(0);
        }
        tab.viewer.lab().commands().to_vec()
    });
    assert_eq!(commands[0].len(), 2);
    assert_eq!(commands[1], commands[0]);
}

#[test]
fn a_view_that_does_not_arrive_is_asked_for_again_only_by_the_user() {
    let mut tab = Tab::quiet();
    let chunk = Chunk::View(ViewKind::Merkle);
    tab.browser.missing = vec![chunk];
    tab.look(ViewKind::Merkle);
    assert!(tab.write_at(C, "blue").ok && tab.model().has_download_failed(chunk));
    assert_eq!(loaded(&tab).iter().filter(|other| **other == chunk).count(), 1);
    tab.browser.missing.clear();
    tab.send(BrowserMessage::RetryChunks);
    assert!(
        tab.model().is_ready(chunk)
            && matches!(tab.model().snapshot.view_frame, ViewFrame::Merkle(..))
    );
}

#[test]
fn an_action_whose_chunk_does_not_arrive_says_so_and_can_be_repeated() {
    let mut tab = Tab::first_visit();
    tab.browser.missing = vec![Chunk::Navigation];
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
    tab.browser.missing = vec![Chunk::Navigation];
    tab.open_built_in("crash");
    assert!(!tab.model().can_reload);
    tab.send(BrowserMessage::PageReachable(true));
    assert!(tab.model().can_reload);
    tab.send(BrowserMessage::RetryChunks);
    assert_says(tab.notice(), "could not be loaded");
    assert!(!tab.model().can_reload);
    tab.browser.missing.clear();
    tab.send(BrowserMessage::RetryChunks);
    assert_eq!(tab.model().title, Tab::scenario("crash").model().title);
}

#[test]
fn a_click_on_a_view_that_did_not_arrive_asks_for_it_again() {
    let mut tab = Tab::quiet();
    tab.browser.missing = vec![Chunk::View(ViewKind::Merkle)];
    tab.look(ViewKind::Merkle);
    tab.browser.missing.clear();
    tab.look(ViewKind::Merkle);
    assert!(tab.model().is_ready(Chunk::View(ViewKind::Merkle)));
}

#[test]
fn without_the_code_for_the_url_only_a_change_tries_again() {
    let mut browser = Browser::with_fixed_speed();
    browser.missing = vec![Chunk::Url];
    let mut tab = browser.open("");
    tab.pause();
    tab.click_write();
    tab.wait_ms(10_000);
    let tries = |tab: &Tab| loaded(tab).iter().filter(|chunk| **chunk == Chunk::Url).count();
    let before = tries(&tab);
    tab.wait_ms(10_000);
    assert_eq!((tries(&tab), tab.notice()), (before, String::new()));
    tab.click_read();
    tab.wait_ms(10_000);
    assert!(tries(&tab) > before);
}
