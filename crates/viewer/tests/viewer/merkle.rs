//! The Merkle trees: an exchange from the roots down to the key that is repaired.

use std::rc::Rc;

use ringside_lab::{Command, Instant};
use ringside_viewer::features::merkle::{MerkleFrame, MerkleMessage};
use ringside_viewer::pictures::scene::TextStyle;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Mechanism, Message, ViewFrame};

use crate::harness::{Browser, C, Tab, assert_says, at_ms};
use crate::pictures::assert_readable;

fn merkle(tab: &Tab) -> Rc<MerkleFrame> {
    let ViewFrame::Merkle(frame) = &tab.model().snapshot.view_frame else {
        panic!("the trees are not open")
    };
    frame.clone()
}

/// Watches until the roots are equal again, and returns each of the view's captions with the real time at which it
/// came. While a story is told, the app shows the story's steps instead.
fn watch_repair(tab: &mut Tab) -> Vec<(String, f64)> {
    let mut seen: Vec<(String, f64)> = Vec::new();
    for _ in 0..1_000 {
        let model = tab.model();
        let caption =
            format!("{} {}", model.snapshot.caption.headline, model.snapshot.caption.detail);
        if seen.last().is_none_or(|(last, _)| *last != caption) {
            assert_readable(tab, &caption);
            seen.push((caption.clone(), tab.real_time_ms()));
        }
        if caption.ends_with("Now both trees have the same root.") {
            return seen;
        }
        tab.frame();
    }
    panic!("the trees stay different: {seen:#?}");
}

fn with_lost_write() -> Tab {
    let mut tab = Tab::first_visit();
    tab.look(ViewKind::Merkle);
    tab.wait_until(|model| !model.playing);
    tab.take(Offer::AddKeysAndLoseWrite);
    tab
}

#[test]
fn a_lost_write_is_found_one_level_a_second_and_only_its_key_is_sent() {
    let mut tab = with_lost_write();
    let key = tab.model().selection.key.clone();
    let seen = watch_repair(&mut tab);
    let came_ms = |part: &str| {
        let found = seen.iter().find(|(caption, _)| caption.contains(part));
        found.unwrap_or_else(|| panic!("{part:?} is not in {seen:#?}")).1
    };
    let levels = [
        "the root of each",
        "the roots: different",
        "to level 1",
        "to level 2",
        "to level 3",
        "the leaves",
    ];
    for pair in levels.windows(2) {
        let took_ms = came_ms(pair[1]) - came_ms(pair[0]);
        assert!((800.0..1_300.0).contains(&took_ms), "{pair:?}: {took_ms}");
    }
    assert!(came_ms(&format!("Only the key {key} is different.")) < came_ms("from the leaf up"));
    let shown = merkle(&tab).exchange_frame.clone().expect("the exchange is shown");
    assert!(shown.bytes.sent < shown.bytes.all_versions_bytes / 2, "{:?}", shown.bytes);

    tab.wait_ms(30_000);
    assert_eq!(
        merkle(&tab).exchange_frame.as_ref().map(|later| later.summary.clone()),
        Some(shown.summary),
        "the view stays"
    );
    tab.take(Offer::LoseWrite);
    assert_says(tab.caption(), "different roots");
    watch_repair(&mut tab);
}

#[test]
fn the_buttons_step_through_an_exchange_and_play_it_again() {
    let mut tab = with_lost_write();
    watch_repair(&mut tab);
    let line =
        merkle(&tab).exchange_frame.clone().and_then(|shown| shown.summary).expect("an exchange");
    tab.send(MerkleMessage::WatchAgain(line.id, line.began_at));
    assert!(tab.model().playing && tab.now() == line.began_at);
    for expected in ["the roots: different", "to level 1"] {
        tab.send(MerkleMessage::StepForward(line.id));
        assert_says(tab.caption(), expected);
    }
    tab.send(MerkleMessage::StepBack(line.id));
    assert_says(tab.caption(), "the roots: different");
    tab.play();
    watch_repair(&mut tab);
}

#[test]
fn an_exchange_over_one_key_says_that_trees_need_many() {
    let mut tab = Tab::quiet();
    tab.send(Command::Isolate(C));
    tab.write_at(crate::harness::A, "green");
    tab.play_for_ms(1_000);
    tab.send(Command::Heal);
    tab.look(ViewKind::Merkle);
    assert_says(tab.caption(), "Anti-entropy is off");
    assert_says(tab.scene().description, "This leaf has the key colour.");
    tab.take(Offer::SwitchOn(Mechanism::AntiEntropy));
    tab.play_for_ms(6_000);
    assert_says(tab.caption(), "trees pay off only with many keys");
    assert_eq!(tab.model().snapshot.offers, [Offer::AddKeysAndLoseWrite]);
}

#[test]
fn forty_differing_keys_open_two_paths_at_most() {
    let mut tab = Tab::scenario("anti-entropy");
    tab.play_to(at_ms(4_000));
    for number in 0..150 {
        tab.send(Command::Put {
            key: format!("k{number}"),
            value: "new".to_owned(),
            through: None,
            ttl: None,
        });
    }
    tab.play_to(at_ms(8_900));
    tab.set_speed("auto");
    tab.look(ViewKind::Merkle);
    tab.play();
    tab.wait_until(|model| model.snapshot.frame.now > at_ms(9_000));
    watch_repair(&mut tab);
    let shown = merkle(&tab).exchange_frame.clone().expect("the exchange is shown");
    assert!(shown.differing_keys.len() >= 40, "{}", shown.differing_keys.len());
    assert!((1..=2).contains(&tab.scene().description.matches("This leaf").count()));
}

#[test]
fn the_story_shows_its_own_exchange_from_the_roots_down() {
    let mut tab = Browser::default().open("?scenario=anti-entropy");
    tab.wait_until(|model| model.layout.view == ViewKind::Merkle);
    let seen = watch_repair(&mut tab);
    for level in 1..6 {
        assert!(
            seen.iter().any(|(caption, _)| caption.contains(&format!("to level {level}"))),
            "{seen:#?}"
        );
    }
}

#[test]
fn an_exchange_that_is_chosen_in_the_details_is_shown_until_they_close() {
    let mut tab = Tab::quiet();
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
    tab.play_for_ms(6_000);
    tab.look(ViewKind::Merkle);
    tab.open_panel(SidePanel::Details);
    let line = merkle(&tab)
        .recent_exchanges
        .iter()
        .rfind(|line| line.began_at > Instant::ZERO)
        .cloned()
        .expect("an exchange");
    tab.send(MerkleMessage::ChooseExchange(Some(line.id)));
    assert_says(tab.caption(), "found no key that differs");
    tab.open_panel(SidePanel::Log);
    assert_says(tab.caption(), "The roots are equal");
}

#[test]
fn a_small_tree_is_drawn_whole_with_its_keys_and_each_node_keeps_its_side() {
    let mut tab = crate::ring::free_play();
    tab.change_settings(|settings| settings.anti_entropy.depth = 3);
    tab.look(ViewKind::Merkle);
    crate::ring::assert_shows(&tab, &["colour"]);
    tab.take(Offer::AddKeysAndLoseWrite);
    for _ in 0..60 {
        tab.wait_ms(300);
        let scene = tab.scene();
        let in_style =
            |style| scene.texts().map(|(text, _)| text).filter(move |text| text.style == style);
        assert_eq!(
            in_style(TextStyle::Hash).count(),
            2 * 15,
            "{:?}",
            crate::pictures::scene_texts(&scene)
        );
        let names: Vec<_> = in_style(TextStyle::Big).collect();
        assert_eq!(names[0].content < names[1].content, names[0].at.x < names[1].at.x);
        crate::pictures::assert_no_text_is_hidden(&scene, "a whole tree");
    }
    assert_says(tab.scene().description, "hashes compared");
}
