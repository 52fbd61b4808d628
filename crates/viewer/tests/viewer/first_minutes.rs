//! The first five minutes: what a newcomer sees who only ever clicks the filled button.

use ringside_lab::story::Picture;
use ringside_lab::views::ring::all_keys::Access;
use ringside_lab::{Command, Duration};
use ringside_viewer::state::motion::Motion;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Message, Shortcut, ViewFrame};

use crate::all_keys::all_keys;
use crate::harness::{A, Browser, C, Tab, assert_says};
use crate::pictures::scene_texts;

const NEXT: Shortcut = Shortcut::RemoteKey { forward: true };

fn filled(tab: &Tab) -> Option<Offer> {
    let snapshot = &tab.model().snapshot;
    snapshot.offers.first().copied().filter(|_| snapshot.has_filled_offer)
}

fn at_first_answer(browser: Browser) -> Tab {
    let mut tab = browser.open("");
    tab.wait_until(|model| model.snapshot.has_filled_offer);
    tab
}

/// Clicks the filled button, waits for the next one, and returns the motions that have played meanwhile.
#[track_caller]
fn click(tab: &mut Tab, offer: Offer) -> Vec<Motion> {
    assert_eq!(filled(tab), Some(offer), "{}", tab.caption());
    assert!(tab.model().prompt().is_some_and(|question| question.ends_with('?')));
    tab.send(offer);
    let mut motions = Vec::new();
    let give_up_ms = tab.real_time_ms() + 30_000.0;
    while filled(tab).is_none() {
        assert!(tab.real_time_ms() < give_up_ms, "{offer:?} does not end");
        let snapshot = &tab.model().snapshot;
        assert!(snapshot.offers.contains(&Offer::FirstLesson), "the course stays a link");
        motions.extend(snapshot.motions.list().iter().map(|(motion, _)| motion.clone()));
        tab.frame();
    }
    motions
}

/// Clicks a step under traffic, and returns the numbers of stale reads and failed requests that it has led to.
#[track_caller]
fn click_under_traffic(tab: &mut Tab, offer: Offer) -> [u64; 2] {
    let began = tab.now();
    click(tab, offer);
    assert!(tab.now().since(began) >= Duration::from_secs(5));
    let phase = tab.viewer.lab().traffic_phase().expect("traffic runs");
    [phase.stale, phase.failed]
}

fn up_to_the_conflict(tab: &mut Tab) {
    let motions = click(tab, Offer::ChangeR(1, 2));
    assert!(motions.iter().any(|motion| matches!(motion, Motion::Vote(..))));
    assert!(tab.operation().anomalies.is_empty() && tab.operation().counted_votes.len() == 2);
    click(tab, Offer::Partition);
    click(tab, Offer::Write);
    assert!(tab.outcome().ok);
    click(tab, Offer::WriteAsBen);
    assert!(!tab.outcome().ok);
    click(tab, Offer::RewindWithW(1));
    assert!(tab.outcome().ok);
    click(tab, Offer::Heal);
    assert_ne!(tab.values_at(A), tab.values_at(C));
}

#[test]
fn the_filled_button_shows_all_five_animations_in_one_run() {
    let mut tab = at_first_answer(Browser::default());
    up_to_the_conflict(&mut tab);

    assert!(click(&mut tab, Offer::CompareClocks).contains(&Motion::Comparison));
    assert_eq!(tab.model().layout.view(), ViewKind::Versions);
    assert_says(tab.caption(), "are concurrent");
    assert!(click(&mut tab, Offer::Merge).iter().any(|motion| matches!(motion, Motion::Birth(_))));
    assert_eq!(tab.values_at(A), tab.values_at(C));

    let do_roots_differ = |tab: &Tab| match &tab.model().snapshot.view_frame {
        ViewFrame::Merkle(frame) => frame.do_roots_differ(),
        other => panic!("the view is {other:?}"),
    };
    click(&mut tab, Offer::LoseWrite);
    assert!(do_roots_differ(&tab) && !tab.cluster().key.expect("a key").agreed);
    click(&mut tab, Offer::CompareTrees);
    assert!(tab.cluster().key.expect("a key").agreed);
    assert_says(tab.caption(), "had the newer “colour”");

    let [few, _] = click_under_traffic(&mut tab, Offer::StartTraffic);
    assert_eq!(tab.model().layout.view(), ViewKind::Staleness);
    assert_eq!(tab.model().layout.chart(), Picture::OverTime);
    let [many, _] = click_under_traffic(&mut tab, Offer::ChangeR(2, 1));
    assert!(many > 2 * few, "{few}, {many}");
    assert_says(tab.caption(), "Stale reads rose");
    assert_eq!(click_under_traffic(&mut tab, Offer::UseMajorities(2)), [0, 0]);
    let [_, failed] = click_under_traffic(&mut tab, Offer::Partition);
    assert!(failed > 100);

    click_under_traffic(&mut tab, Offer::ShowAllKeys);
    let ranges = &all_keys(&tab).reach.ranges;
    assert!(ranges.iter().all(|range| matches!(range.access, Access::OnlySide(_))));
    click_under_traffic(&mut tab, Offer::Heal);
    assert_eq!(tab.model().snapshot.offers, [Offer::FirstLesson]);
    assert_eq!(filled(&tab), Some(Offer::FirstLesson));
    assert!(tab.model().guide.tour_part().is_none() && tab.real_time_ms() < 150_000.0);
}

#[test]
fn the_remote_follows_the_steps_without_waiting_and_never_opens_the_course() {
    for (browser, reduced_motion) in
        [(Browser::default(), true), (Browser::with_fixed_speed(), false)]
    {
        let mut tab = browser.open("");
        tab.send(ringside_viewer::BrowserMessage::ReducedMotion(reduced_motion));
        tab.send(NEXT);
        tab.send(NEXT);
        tab.wait_until(|model| model.snapshot.has_filled_offer);
        let mut views = Vec::new();
        for _ in 0..40 {
            tab.send(NEXT);
            views.push(tab.model().layout.view());
        }
        views.dedup();
        let seen = [ViewKind::Versions, ViewKind::Merkle, ViewKind::Staleness, ViewKind::Ring];
        assert_eq!(views[1..], seen);
        assert!(filled(&tab) == Some(Offer::FirstLesson) && tab.model().guide.lesson().is_none());
    }
}

#[test]
fn another_action_ends_the_steps_and_undo_returns_to_each_of_them() {
    let mut tab = at_first_answer(Browser::default());
    click(&mut tab, Offer::ChangeR(1, 2));
    while let Some(step) = filled(&tab).filter(|offer| *offer != Offer::FirstLesson) {
        let view = tab.model().layout.view();
        tab.send(Command::Crash(A));
        assert!(tab.model().prompt().is_none() && tab.model().leading_mode.is_none(), "{step:?}");
        tab.look(ViewKind::Gossip);
        tab.send(Message::Undo);
        if step == Offer::Partition && view == ViewKind::Ring {
            // The opening leaves the view to the user.
            tab.look(view);
        }
        assert_eq!(tab.model().layout.view(), view);
        tab.wait_until(|model| model.snapshot.has_filled_offer);
        click(&mut tab, step);
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn undo_and_the_back_key_take_back_one_step_with_its_view_also_after_a_reload() {
    let mut tab = at_first_answer(Browser::default());
    up_to_the_conflict(&mut tab);
    for step in [Offer::Heal, Offer::RewindWithW(1), Offer::WriteAsBen] {
        tab.send(Message::Undo);
        assert_eq!(filled(&tab), Some(step));
    }
    while let Some(step) = filled(&tab).filter(|offer| *offer != Offer::FirstLesson) {
        let shown = |tab: &Tab| {
            (
                filled(tab),
                tab.moment(),
                tab.model().layout.view(),
                tab.model().layout.shows_all_keys(),
            )
        };
        let before = shown(&tab);
        for way_back in [Message::Undo, Shortcut::RemoteKey { forward: false }.into()] {
            click(&mut tab, step);
            tab.reload();
            tab.send(way_back);
            assert_eq!(shown(&tab), before);
        }
        click(&mut tab, step);
    }
}

#[test]
fn the_opening_adds_one_thing_at_a_time_and_waits_for_the_reader() {
    let mut tab = Browser::default().open("");
    let mut pictures: Vec<String> = Vec::new();
    let mut shown = (tab.model().snapshot.caption.clone(), tab.real_time_ms());
    while filled(&tab).is_none() {
        tab.frame();
        let caption = &tab.model().snapshot.caption;
        if caption.headline != shown.0.headline {
            let words = format!("{} {}", shown.0.headline, shown.0.detail).split(' ').count();
            let shown_ms = tab.real_time_ms() - shown.1;
            assert!(shown_ms >= 250.0 * words as f64, "{shown:?} stays for {shown_ms} ms");
            shown = (caption.clone(), tab.real_time_ms());
        }
        pictures.push(scene_texts(&tab.scene()).join(" "));
    }
    assert!(tab.real_time_ms() <= 24_000.0, "{}", tab.real_time_ms());
    pictures.dedup();
    assert_eq!(pictures[0], "A B C D E");
    assert!(pictures[1].contains("key “colour”") && !pictures[1].contains("blue"));
    assert!(pictures[2].contains("blue blue blue"));
    assert!(pictures.iter().all(|picture| !picture.contains("[A:") && !picture.contains("fruit")));
    tab.send(Command::Crash(A));
    assert_says(scene_texts(&tab.scene()).join(" "), "[A:2]");
}
