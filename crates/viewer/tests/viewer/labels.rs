//! The labels, tiles and captions around the picture say what has happened, and all of it.

use ringside_lab::settings::Order;
use ringside_lab::story::Picture;
use ringside_lab::{Command, Person};
use ringside_viewer::pictures::moving_layer_of;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::merkle::MerkleMessage;
use ringside_viewer::{LayoutMessage, Message};

use crate::harness::{A, B, C, E, Tab, assert_says};
use crate::lecture::{after_one_write, click, settle, tiles};

/// Lets each replica take a request on its own side of a partition, and heals the network.
fn on_three_sides(verb: Verb) -> Tab {
    let mut tab = after_one_write();
    tab.set_quorum(3, 1, 1);
    tab.click_partition();
    tab.send(Command::Isolate(B));
    for node in [A, B, C] {
        tab.request_through(node, verb);
        settle(&mut tab);
    }
    click(&mut tab, Command::Heal, "healed");
    tab
}

#[test]
fn a_person_knows_a_value_until_she_makes_a_request_and_keeps_her_error() {
    let mut tab = after_one_write();
    tab.click_partition();
    assert_says(tab.caption(), "Both know");
    assert_says(tab.scene().description, "Ben knows");
    click(&mut tab, Message::RequestAs(Person::SECOND, Verb::Put), "fails");
    click(&mut tab, Message::Request(Verb::Get), "The read gets");
    assert_says(tab.scene().description, "Ben got an error.");
    assert_says(tab.scene().description, "A and B (replica, lacks a failed write)");
    click(&mut tab, Command::Heal, "A and B lack a failed write.");
    click(&mut tab, Message::Request(Verb::Get), "The read gets");
    assert!(!tab.scene().description.contains("Ben"), "Ben is idle");
}

#[test]
fn two_clicks_on_n_name_both_replicas() {
    let mut tab = after_one_write();
    (4..=5).for_each(|n| tab.set_quorum(n, 1, 2));
    assert_says(tab.caption(), "With N = 5, D and E become replicas too.");
    (3..=4).rev().for_each(|n| tab.set_quorum(n, 1, 2));
    assert_says(tab.caption(), "With N = 3, D and E are no longer replicas.");
}

#[test]
fn the_keys_for_a_larger_n_are_seen_on_their_way() {
    let mut tab = after_one_write();
    tab.set_quorum(4, 1, 2);
    assert_says(
        tab.caption(),
        "D becomes a replica too. Each key is streamed to its new replicas: 0 of",
    );
    let mut frames_with_keys = 0;
    while tab.cluster().nodes.iter().any(|node| node.ranges_to_fetch > 0) {
        tab.frame();
        frames_with_keys += u32::from(
            tab.viewer.moving_messages().iter().any(|message| message.contents.is_some()),
        );
    }
    assert!(frames_with_keys > 30, "{frames_with_keys}");
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_key_that_moves_in_a_join_is_no_hint() {
    let mut tab = after_one_write();
    let mut words = std::collections::BTreeSet::new();
    for _ in 0..3 {
        tab.send(Message::AddNode);
        for _ in 0..1_500 {
            tab.frame();
            let layer = moving_layer_of(&tab.viewer, &tab.scene());
            words.extend(layer.messages.into_iter().map(|message| message.word));
        }
    }
    assert!(words.contains("1 key") && !words.contains("hint"), "{words:?}");
}

#[test]
fn one_request_makes_no_node_slow() {
    let mut tab = Tab::first_visit();
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::Nodes));
    for _ in 0..20 {
        tab.wait_ms(500);
        assert!(!tab.caption().contains("slowly"), "{}", tab.caption());
    }
}

#[test]
fn a_leave_says_that_it_has_switched_gossip_on() {
    let mut tab = after_one_write();
    tab.act_on(E, "Leave");
    assert_says(tab.caption(), "Gossip is now on.");
}

#[test]
fn a_clock_is_a_whole_minute_behind_in_a_young_run() {
    let mut tab = after_one_write();
    tab.change_settings(|settings| settings.versions.order = Order::LastWriteWins);
    tab.act_on(A, "clock 1 min behind");
    tab.send(Command::Crash(A));
    tab.send(Command::Restart(A));
    tab.write_at(A, "pink");
    settle(&mut tab);
    assert!(tab.scene().texts().any(|(text, _)| text.content == "clock 1 min behind"));
    assert_says(tab.caption(), "(12:00:00.");
    assert_says(tab.caption(), "beats pink (11:59:0");
}

#[test]
fn a_wrong_clock_offers_the_write_that_shows_it() {
    let mut tab = after_one_write();
    tab.act_on(A, "clock 1 min behind");
    settle(&mut tab);
    tab.take(Offer::LastWriteWins);
    settle(&mut tab);
    tab.take(Offer::WriteThrough(A));
    settle(&mut tab);
    assert_says(tab.caption(), "is lost. The clock of A is 1 min behind. By their timestamps");
    assert_says(tab.caption(), "(11:59:0");
}

#[test]
fn all_missed_siblings_and_all_repaired_replicas_are_named() {
    let mut tab = on_three_sides(Verb::Put);
    tab.read_at(A);
    assert_says(
        tab.caption(),
        &format!("misses its siblings {} and {}.", tab.values_at(B)[0], tab.values_at(C)[0]),
    );
    settle(&mut tab);
    assert_says(tab.caption(), "Read repair has updated A, B and C.");
    tab.set_quorum(3, 3, 1);
    click(&mut tab, Message::Request(Verb::Get), "gets siblings");
    click(&mut tab, Offer::Merge, "replaces the siblings");
    assert_says(tiles(&tab), "replaces 3 versions");
    let merged = tab.values_at(A).remove(0);
    assert_says(
        tab.scene()
            .texts()
            .map(|(text, _)| &*text.content)
            .filter(|text| merged.contains(text))
            .collect::<String>(),
        &merged,
    );
}

#[test]
fn the_merkle_caption_states_the_present_difference() {
    let mut tab = on_three_sides(Verb::Put);
    tab.look(ViewKind::Merkle);
    assert!(
        tab.caption().starts_with("A and C differ in 1 key: each lacks a write."),
        "{}",
        tab.caption()
    );
    tab.take(Offer::CompareTrees);
    tab.wait_ms(20_000);
    assert_says(tab.caption(), "the tree of B differs.");
    assert_says(tiles(&tab), "A and C agree, but not B");
    click(&mut tab, MerkleMessage::LoseWrite, "C missed the write.");
    tab.send(Command::Wipe(C));
    click(&mut tab, Command::Restart(C), "A and C differ in 7 keys: C is behind.");
}

#[test]
fn an_outcome_leads_a_view_of_the_cluster_for_a_few_seconds() {
    let mut tab = after_one_write();
    tab.show_predictions();
    assert!(tab.caption().starts_with("R 1, W 2:"));
    click(&mut tab, Command::Crash(E), "E is down.");
    tab.wait_ms(4_100);
    assert!(tab.caption().starts_with("R 1, W 2:"), "{}", tab.caption());
}

#[test]
fn an_alert_shows_only_in_the_other_charts_and_only_under_traffic() {
    let mut tab = after_one_write();
    tab.click_partition();
    click(&mut tab, Message::Request(Verb::Put), "succeeds");
    tab.play_for_ms(14_000);
    tab.look(ViewKind::Staleness);
    assert_eq!(tab.model().snapshot.alert, None);
    tab.send(Message::SwitchTraffic(true));
    assert_says(tab.model().snapshot.alert.clone().expect("an alert"), "convergence");
    tab.look(ViewKind::Ring);
    assert_eq!(tab.model().snapshot.alert, None);
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::Slos));
    assert_eq!(tab.model().snapshot.alert, None);
}

#[test]
fn the_tiles_know_paused_nodes_concurrent_deletes_and_levels() {
    let mut tab = on_three_sides(Verb::Delete);
    click(&mut tab, Message::Request(Verb::Get), "nothing");
    tab.send(Command::Pause(E));
    tab.send(Command::Levels { read: Some(ringside_lab::Level::All), write: None });
    tab.pause();
    for line in ["E paused |", "| deleted |", "| your reads since N3 R3 W1: none answered"] {
        assert_says(tiles(&tab), line);
    }
}
