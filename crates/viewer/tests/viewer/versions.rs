//! Versions: vector clocks, conflicts and merges.

use ringside_lab::Command;
use ringside_lab::settings::Order;
use ringside_viewer::features::versions::VersionsMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Message, Shortcut};

use crate::harness::{A, C, E, Tab, assert_says};
use crate::pictures::{assert_readable, scene_texts};

/// Returns a tab with `red` on the user's side of a partition and its sibling `green` on the other side.
fn in_conflict() -> Tab {
    let mut tab = Tab::quiet();
    tab.set_quorum(3, 1, 1);
    tab.click_partition();
    tab.write_at(C, "red");
    tab.write_at(A, "green");
    tab.look(ViewKind::Versions);
    assert_says(tab.caption(), "the writes are concurrent");
    tab
}

#[test]
fn a_remote_makes_a_conflict_and_merges_it() {
    let mut tab = Tab::first_visit();
    tab.look(ViewKind::Versions);
    tab.wait_until(|model| !model.playing);
    assert_says(tab.caption(), "The write of yellow replaces blue.");
    tab.send(Shortcut::RemoteKey { forward: true });
    tab.wait_until(|model| model.snapshot.offers == [Offer::Merge]);
    tab.wait_ms(10_000);
    assert_says(tab.caption(), "Each vector clock is ahead somewhere");
    let scene = tab.scene();
    assert!(scene.merge_button.is_some());
    assert_says(&scene.description, "green and violet: A 3 > 2, C 0 < 1.");
    assert_readable(&tab, "a conflict");
    tab.send(Shortcut::RemoteKey { forward: true });
    assert_says(tab.caption(), "Ann first reads them");
    tab.wait_until(|model| model.snapshot.offers == [Offer::MakeConflict]);
    assert_says(tab.caption(), "The write of green+violet replaces green and violet.");
    assert_readable(&tab, "a merge");
}

#[test]
fn siblings_are_replaced_by_a_read_and_a_write() {
    let mut tab = in_conflict();
    tab.send(Command::Heal);
    tab.set_quorum(3, 3, 3);
    tab.send(VersionsMessage::Replace(Some("red and green".to_owned())));
    tab.play_for_ms(500);
    for node in [A, C, E] {
        assert_eq!(tab.values_at(node), ["red and green"]);
    }
}

#[test]
fn a_read_that_misses_a_sibling_is_not_followed_by_a_write() {
    let mut tab = in_conflict();
    tab.send(VersionsMessage::Merge);
    tab.play_for_ms(500);
    assert_says(tab.caption(), "so no merge is possible yet");
    assert_eq!(
        (tab.values_at(A), tab.values_at(C)),
        (vec!["green".to_owned()], vec!["red".to_owned()])
    );
    tab.take(Offer::Heal);
    tab.set_quorum(3, 3, 3);
    tab.take(Offer::Merge);
    tab.play_for_ms(500);
    assert_eq!(tab.values_at(C), ["green+red"]);
}

#[test]
fn the_mark_of_a_conflict_leads_to_its_read_and_its_explanation() {
    let mut tab = in_conflict();
    tab.send(Command::Heal);
    tab.set_quorum(3, 3, 1);
    tab.read_at(C);
    let read = tab.operation().request;
    tab.play_for_ms(1_000);
    tab.write_at(C, "blue");
    tab.send(Shortcut::ToMark { forward: false });
    assert_eq!(tab.operation().request, read);
    tab.send(Message::Explain(read));
    assert_says(tab.explanation().reasons.join(" "), "Neither writer had seen the other write.");
}

#[test]
fn last_write_wins_shows_timestamps_and_the_lost_write() {
    let mut tab = Tab::quiet();
    tab.change_settings(|settings| settings.versions.order = Order::LastWriteWins);
    tab.look(ViewKind::Versions);
    tab.take(Offer::MakeConflict);
    tab.play_for_ms(500);
    assert_says(tab.caption(), "Last write wins:");
    let texts = scene_texts(&tab.scene());
    assert_eq!(texts.iter().filter(|word| *word == "timestamp").count(), 2);
    assert!(texts.contains(&"lost".to_owned()) && tab.scene().merge_button.is_none());
    assert_readable(&tab, "last write wins");
}

#[test]
fn twelve_siblings_with_long_values_are_three_cards_and_a_count() {
    let mut tab = Tab::quiet();
    tab.look(ViewKind::Versions);
    for number in 0..12 {
        // None of these writes knows of another, because none has ended.
        let value = format!("a very long value that would fill the whole picture, number {number}");
        let through = Some(ringside_lab::NodeId(number % 5));
        tab.send(Command::Put { key: "colour".to_owned(), value, through, ttl: None });
    }
    tab.play_for_ms(500);
    assert_says(tab.caption(), "has 12 siblings");
    assert!(scene_texts(&tab.scene()).contains(&"+9 more".to_owned()));
    assert_readable(&tab, "twelve siblings");
    tab.set_quorum(3, 3, 3);
    tab.take(Offer::Merge);
    tab.play_for_ms(500);
    assert_says(tab.caption(), "replaces 12 siblings");
    assert_readable(&tab, "twelve merged siblings");
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_history_of_500_versions_is_five_cards_and_a_count() {
    let mut tab = Tab::quiet();
    for _ in 0..500 {
        tab.click_write();
        tab.outcome();
    }
    tab.look(ViewKind::Versions);
    let scene = tab.scene();
    assert_eq!(scene.groups.iter().filter(|group| group.key.ends_with("colour")).count(), 5);
    assert_says(&scene.description, "or more earlier");
    assert_readable(&tab, "500 versions");
}

#[test]
fn a_write_that_a_plain_vector_loses_is_called_neither_replaced_nor_concurrent_by_its_clock() {
    let mut tab = Tab::scenario("plain-vectors");
    tab.type_key("cart");
    tab.look(ViewKind::Versions);
    tab.play_until(|model| model.snapshot.caption.detail.contains("is lost"));
    let scene = tab.scene();
    assert_says(&scene.description, "; lost.");
    assert!(!scene.description.contains("replaced"), "{}", scene.description);
    let texts = scene_texts(&scene);
    assert!(texts.iter().any(|text| text == "but ordered clocks"), "{texts:?}");
    assert!(texts.iter().all(|text| text != "concurrent"), "{texts:?}");
}

#[test]
fn the_two_writes_of_the_story_about_last_write_wins_have_the_same_timestamp() {
    let mut tab = Tab::scenario("last-write-wins");
    tab.type_key("cart");
    tab.look(ViewKind::Versions);
    tab.play_until(|model| model.snapshot.caption.headline.starts_with("Last write wins"));
    assert_says(&tab.model().snapshot.caption.headline, "bread and milk have the same timestamp");
}
