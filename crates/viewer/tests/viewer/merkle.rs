//! The Merkle trees: an exchange from the roots down to the key that is repaired.

use std::collections::BTreeSet;
use std::rc::Rc;

use proptest::prelude::RngExt;
use proptest::test_runner::{RngAlgorithm, TestRng};
use ringside_lab::{Command, Instant, Person};
use ringside_viewer::drawing::scene::{Shape, Text, TextStyle};
use ringside_viewer::pictures::moving_layer_of;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::merkle::{MerkleFrame, MerkleMessage};
use ringside_viewer::{Mechanism, Message, ViewFrame};

use crate::harness::{A, B, Browser, C, Tab, assert_says, at_ms};
use crate::lecture::click;
use crate::pictures::{assert_readable, scene_texts};
use crate::random_user::every_view_caption_agrees_with_its_picture;
use crate::versions::{after_the_opening_and_a_write, written_on_both_sides};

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
        if caption.contains("Now both trees have the same root.")
            || caption.contains("sent. The roots are equal, but the tree of")
        {
            return seen;
        }
        tab.frame();
    }
    panic!("the trees stay different: {seen:#?}");
}

fn lose(tab: &mut Tab, offer: Offer) {
    tab.take(offer);
    tab.wait_ms(8_000);
    assert_says(tab.caption(), "C missed the write.");
}

fn in_free_play() -> Tab {
    let mut tab = crate::ring::free_play();
    tab.look(ViewKind::Merkle);
    tab
}

fn with_lost_write() -> Tab {
    let mut tab = Tab::first_visit();
    tab.look(ViewKind::Merkle);
    tab.wait_until(|model| !model.playing);
    lose(&mut tab, Offer::AddKeysAndLoseWrite);
    assert_says(
        tab.caption(),
        "The trees now have 32 leaves: more hashes to keep, fewer keys to send.",
    );
    tab.take(Offer::CompareTrees);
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
        "the root of its tree",
        "the roots: different",
        "to level 1",
        "to level 2",
        "to level 3",
        "to level 4",
        "the leaves",
    ];
    for pair in levels.windows(2) {
        let took_ms = came_ms(pair[1]) - came_ms(pair[0]);
        assert!((800.0..1_300.0).contains(&took_ms), "{pair:?}: {took_ms}");
    }
    assert!(came_ms(&format!("A had the newer “{key}”")) < came_ms("from the leaf up"));
    let shown = merkle(&tab).exchange_frame.clone().expect("the exchange is shown");
    assert!(shown.bytes.sent < shown.bytes.all_versions_bytes / 2, "{:?}", shown.bytes);

    tab.wait_ms(30_000);
    assert_eq!(
        merkle(&tab).exchange_frame.as_ref().map(|later| later.summary.clone()),
        Some(shown.summary),
        "the view stays"
    );
    assert!(!tab.cluster().settings.anti_entropy.on);
    lose(&mut tab, Offer::LoseWrite);
    tab.take(Offer::CompareTrees);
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
    tab.write_at(A, "green");
    tab.play_for_ms(1_000);
    tab.send(Command::Heal);
    tab.look(ViewKind::Merkle);
    assert_says(tab.caption(), "C missed the write");
    assert_says(tab.scene().description, "This leaf has the key colour.");
    tab.take(Offer::CompareTrees);
    tab.play_for_ms(6_000);
    assert_says(tab.caption(), "Trees pay off only with many keys");
    assert_eq!(tab.model().snapshot.offers, [Offer::AddKeysAndLoseWrite, Offer::CompareTrees]);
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
    tab.type_key("k208");
    tab.send(Command::Heal);
    let with_c = merkle(&tab).pairs.iter().copied().find(|pair| pair.contains(&C));
    tab.send(MerkleMessage::ChoosePair(with_c.expect("C is a replica")));
    tab.send(MerkleMessage::Compare);
    watch_repair(&mut tab);
    let shown = merkle(&tab).exchange_frame.clone().expect("the exchange is shown");
    assert!(shown.differing_keys.len() >= 40, "{}", shown.differing_keys.len());
    assert!((1..=2).contains(&tab.scene().description.matches("This leaf").count()));
}

#[test]
fn the_story_shows_its_own_exchange_from_the_roots_down() {
    let mut tab = Browser::default().open("?scenario=anti-entropy");
    tab.wait_until(|model| model.layout.view() == ViewKind::Merkle);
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
    assert_says(tab.caption(), "found the roots equal");
    assert_eq!(merkle(&tab).exchange(), Some(&line));
    tab.open_panel(SidePanel::Log);
    assert_ne!(merkle(&tab).exchange(), Some(&line));
}

#[test]
fn a_small_tree_is_drawn_whole_with_its_keys_and_each_node_keeps_its_side() {
    let mut tab = in_free_play();
    crate::ring::assert_shows(&tab, &["colour", "city", "car", "mail", "cat", "toy", "cap", "–"]);
    lose(&mut tab, Offer::LoseWrite);
    tab.take(Offer::CompareTrees);
    for _ in 0..60 {
        tab.wait_ms(300);
        let scene = tab.scene();
        let in_style =
            |style| scene.texts().map(|(text, _)| text).filter(move |text| text.style == style);
        assert_eq!(in_style(TextStyle::Monospace).count(), 2 * 15, "{:?}", scene_texts(&scene));
        let names: Vec<_> = in_style(TextStyle::Large).collect();
        assert_eq!(names[0].content < names[1].content, names[0].at.x < names[1].at.x);
        crate::pictures::assert_no_text_is_hidden(&scene, "a whole tree");
    }
    assert_says(tab.scene().description, "7 hashes compared.");
    let signs = tab
        .scene()
        .texts()
        .filter(|(text, _)| text.content == "=" && text.style != TextStyle::Huge)
        .count();
    assert_eq!(signs, 2 * 3, "the four hashes that differed have no sign");
}

#[test]
fn a_write_ripples_up_each_tree_when_it_arrives() {
    let mut tab = in_free_play();
    let hashes = |tab: &Tab| {
        let shapes = crate::motion::visible(tab).into_iter().flat_map(|seen| seen.group.shapes);
        shapes
            .filter_map(|shape| match shape {
                Shape::Text(text) if text.style == TextStyle::Monospace => Some(text),
                _ => None,
            })
            .collect::<Vec<_>>()
    };
    let before = hashes(&tab);
    let rows: BTreeSet<u32> = before.iter().map(|hash| hash.at.y as u32).collect();
    tab.request_through(A, Verb::Put);
    let mut changed = Vec::new();
    let mut new_hashes = Vec::new();
    for _ in 0..300 {
        tab.frame();
        let shown = hashes(&tab);
        assert_eq!(shown.len(), before.len());
        for hash in shown {
            if !before.contains(&hash) && !new_hashes.contains(&hash) {
                changed
                    .push((usize::from(hash.at.x > 495.0), rows.range(..hash.at.y as u32).count()));
                new_hashes.push(hash);
            }
        }
    }
    assert_eq!(changed[0], (0, 3), "the coordinator is first");
    changed.sort_by_key(|(side, _)| *side);
    assert_eq!(changed, [0, 1].map(|side| [3, 2, 1, 0].map(|level| (side, level))).concat());
    assert_says(tab.caption(), "The roots are equal, so");
}

#[test]
fn a_comparison_fails_across_a_partition_and_then_keeps_both_siblings() {
    let mut tab = in_free_play();
    tab.set_quorum(3, 1, 1);
    tab.click_partition();
    for person in Person::ANN_AND_BEN {
        tab.send(Message::RequestAs(person, Verb::Put));
        tab.wait_ms(8_000);
    }
    tab.take(Offer::CompareTrees);
    tab.wait_ms(10_000);
    assert_says(tab.caption(), "has failed. Its message did not get across the partition.");
    crate::ring::assert_shows(&tab, &["lost →"]);
    tab.take(Offer::Heal);
    tab.take(Offer::CompareTrees);
    watch_repair(&mut tab);
    assert_says(tab.caption(), "are concurrent: the versions stay as siblings.");
    assert_eq!([A, B, C].map(|node| tab.values_at(node).len()), [2, 1, 2]);
}

#[test]
fn the_chosen_pair_stays_and_equal_trees_show_their_cost() {
    let mut tab = in_free_play();
    lose(&mut tab, Offer::LoseWrite);
    tab.send(MerkleMessage::ChoosePair([A, B]));
    assert_says(tab.caption(), "The roots are equal, but the tree of C differs.");
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
    for _ in 0..100 {
        tab.wait_ms(200);
        assert_eq!(merkle(&tab).trees.as_ref().map(|trees| trees.ends), Some([A, B]));
    }
    assert_says(tab.scene().description, "1 hash compared + 1 in other ranges.");
}

#[test]
fn after_a_wipe_the_moral_is_that_few_keys_should_differ() {
    let mut tab = with_lost_write();
    watch_repair(&mut tab);
    tab.send(Command::Wipe(C));
    tab.take(Offer::Restart(C));
    tab.take(Offer::CompareTrees);
    watch_repair(&mut tab);
    assert_says(tab.caption(), "Trees pay off only if few keys differ.");
}

/// Builds both trees again from the disks, and compares every hash of the frame and of the picture with them.
fn assert_hashes_are_those_of_the_disks(tab: &Tab) {
    let lab = tab.viewer.lab();
    let settings = lab.cluster().settings();
    let trees = merkle(tab).trees.clone().expect("trees");
    let range = merkle(tab)
        .exchange_frame
        .as_ref()
        .and_then(|shown| Some(shown.trees.as_ref()?.range))
        .expect("a range");
    assert!(range.contains(lab.key("colour").position()));
    let scene = tab.scene();
    for (side, end) in trees.ends.into_iter().enumerate() {
        let tree = lab.cluster().node(end).expect("a node").disk.build_tree(
            range,
            settings.anti_entropy.depth,
            settings.order(),
        );
        let mut expected = Vec::new();
        for node in &trees.nodes {
            assert_eq!(node.hashes[side], tree.hash(node.number), "{end}, {node:?}");
            expected.push(if node.hashes[side] == 0 {
                "–".to_owned()
            } else {
                format!("{:03x}", node.hashes[side] >> 52)
            });
        }
        let drawn = scene.texts().filter(|(text, _)| {
            text.style == TextStyle::Monospace
                && usize::from(text.at.x > scene.size.width / 2.0) == side
        });
        let drawn: Vec<String> = drawn.map(|(text, _)| text.content.clone()).collect();
        let whole = if trees.depth == 3 { 15 } else { 7 };
        assert_eq!(drawn[..whole], expected[..whole]);
        assert!(drawn.iter().all(|hash| expected.contains(hash)));
    }
}

#[test]
fn every_drawn_hash_is_that_of_the_moment_across_joins_wipes_and_rewinds() {
    let mut exchange_count = 0;
    for seed in 0..ringside_test_size::large_size(4, 10, 40) {
        let mut random = TestRng::from_seed(RngAlgorithm::ChaCha, &[seed; 32]);
        let mut tab = in_free_play();
        for step in 0..30 {
            match random.random_range(0..10) {
                _ if step == 20 => tab.send(MerkleMessage::AddKeysAndLoseWrite),
                0 => tab.send(Message::AddNode),
                1 => {
                    tab.send(Command::Wipe(C));
                    tab.send(Command::Restart(C));
                }
                2 => tab.scrub_to(Instant::from_us(random.random_range(0..=tab.now().as_us()))),
                3 => tab.send(Message::SwitchTraffic(random.random())),
                4 => tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, random.random())),
                5 => tab.click_write(),
                6 => tab.send(MerkleMessage::LoseWrite),
                _ => tab.send(MerkleMessage::Compare),
            }
            tab.wait_ms(random.random_range(100..7_000));
            tab.pause();
            assert_hashes_are_those_of_the_disks(&tab);
            assert_readable(&tab, &format!("seed {seed}, step {step}"));
            every_view_caption_agrees_with_its_picture(&tab.model());
            exchange_count += u32::from(merkle(&tab).is_compared());
        }
    }
    assert!(exchange_count > 10, "{exchange_count}");
}

#[test]
fn a_repair_by_the_third_replica_is_named() {
    let mut is_named = false;
    // The moment of the switch decides which pair compares first.
    for wait_ms in [0, 300, 700, 1_100, 1_900] {
        let mut tab = in_free_play();
        lose(&mut tab, Offer::LoseWrite);
        tab.wait_ms(wait_ms);
        tab.send(Offer::SwitchOn(Mechanism::AntiEntropy));
        tab.wait_ms(40_000);
        if tab.caption().contains("found the roots equal") {
            assert_says(tab.caption(), "C got yellow from B.");
            is_named = true;
        }
    }
    assert!(is_named);
}

fn after_a_comparison_over_a_cut_link() -> Tab {
    let mut tab = after_the_opening_and_a_write();
    tab.act_on(A, "Cut A → C");
    tab.act_on(A, "Coordinate");
    click(&mut tab, Message::Request(Verb::Put), "succeeds");
    tab.look(ViewKind::Merkle);
    tab.take(Offer::CompareTrees);
    tab.wait_ms(10_000);
    assert_says(tab.caption(), "has failed. Its message was lost on the cut link from A to C.");
    tab
}

#[test]
fn a_repair_that_goes_round_a_cut_link_is_shown() {
    let mut tab = after_a_comparison_over_a_cut_link();
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
    let seen = watch_repair(&mut tab);
    assert!(seen.iter().any(|(caption, _)| caption.starts_with("B and C compare the roots")));
    for _ in 0..100 {
        assert!(tab.caption().starts_with("C got violet from B."), "{}", tab.caption());
        assert_says(tab.caption(), "The exchange between A and C has failed.");
        assert_eq!(merkle(&tab).trees.as_ref().map(|trees| trees.ends), Some([B, C]));
        every_view_caption_agrees_with_its_picture(&tab.model());
        tab.wait_ms(400);
    }
}

#[test]
fn a_chosen_pair_that_cannot_compare_says_who_repaired_it() {
    let mut tab = after_a_comparison_over_a_cut_link();
    tab.send(MerkleMessage::ChoosePair([A, C]));
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
    tab.wait_ms(30_000);
    assert!(tab.caption().starts_with("C got violet from B."), "{}", tab.caption());
    assert_says(tab.caption(), "has failed.");
    assert_eq!(merkle(&tab).trees.as_ref().map(|trees| trees.ends), Some([A, C]));
    every_view_caption_agrees_with_its_picture(&tab.model());
}

#[test]
fn the_clocks_of_siblings_are_not_drawn_under_a_leaf() {
    let mut tab = written_on_both_sides();
    tab.send(Command::Heal);
    tab.look(ViewKind::Merkle);
    let clock_count =
        |tab: &Tab| scene_texts(&tab.scene()).iter().filter(|text| text.contains("A:")).count();
    assert_eq!(clock_count(&tab), 2);
    tab.send(MerkleMessage::Compare);
    watch_repair(&mut tab);
    assert_eq!(clock_count(&tab), 0);
}

fn moving_texts(tab: &Tab) -> Vec<Text> {
    let shapes = moving_layer_of(&tab.viewer, &tab.scene()).shapes.into_iter();
    shapes
        .filter_map(|shape| if let Shape::Text(text) = shape { Some(text) } else { None })
        .collect()
}

#[test]
fn each_compared_hash_crosses_from_its_tree_to_its_twin() {
    let mut tab = in_free_play();
    lose(&mut tab, Offer::LoseWrite);
    let trees = merkle(&tab).trees.clone().expect("trees");
    let still = tab.scene();
    let hashes =
        still.texts().map(|(text, _)| text).filter(|text| text.style == TextStyle::Monospace);
    let hashes: Vec<&Text> = hashes.collect();
    tab.take(Offer::CompareTrees);
    let mut seen = Vec::new();
    while !tab.caption().contains("had the newer") {
        seen.extend(moving_texts(&tab));
        tab.frame();
    }
    let compared = merkle(&tab).trees.clone().expect("trees").nodes;
    for (index, node) in compared.iter().enumerate().filter(|(_, node)| node.differed.is_some()) {
        // The two nodes take turns, level by level.
        let side = usize::from(node.level() % 2);
        let own = hashes[side * trees.nodes.len() + index];
        let twin = hashes[(1 - side) * trees.nodes.len() + index];
        let places: Vec<_> =
            seen.iter().filter(|text| text.content == own.content).map(|text| text.at).collect();
        let is_seen_at = |x: f64| places.iter().any(|at| (at.x - x).abs() < 30.0);
        let way = [own.at.x, f64::midpoint(own.at.x, twin.at.x), twin.at.x];
        assert!(way.into_iter().all(is_seen_at), "{node:?} was seen at {places:?}");
    }
    let is_of_a_tree = |text: &&Text| hashes.iter().any(|hash| hash.content == text.content);
    let crossed = seen.iter().filter(|text| text.style == TextStyle::Monospace);
    let digests: BTreeSet<_> =
        crossed.filter(|text| !is_of_a_tree(text)).map(|text| &text.content).collect();
    assert!(digests.len() <= 1, "only the digest of one key is in no tree: {digests:?}");
    watch_repair(&mut tab);
    assert_eq!(moving_texts(&tab), []);
}

#[test]
fn a_count_stands_for_the_hashes_of_other_ranges() {
    let mut tab = in_free_play();
    tab.send(MerkleMessage::ChoosePair([A, B]));
    tab.send(MerkleMessage::Compare);
    tab.wait_ms(300);
    let texts: Vec<String> = moving_texts(&tab).into_iter().map(|text| text.content).collect();
    let root = merkle(&tab).trees.as_ref().expect("trees").root().hashes[0];
    assert_eq!(texts, [format!("{:03x}", root >> 52), "+1 hash →".to_owned()]);
}

#[test]
fn an_exchange_that_a_fault_cuts_short_stays_with_its_reason() {
    let faults = [
        (Command::Crash(A), "A crashed, so the exchange was abandoned."),
        (Command::Wipe(A), "A crashed, so the exchange was abandoned."),
        (Command::Crash(C), "C was down, so the exchange was abandoned."),
        (Command::Isolate(C), "Its message did not get across the partition."),
    ];
    for (fault, reason) in faults {
        let mut tab = in_free_play();
        lose(&mut tab, Offer::LoseWrite);
        tab.take(Offer::CompareTrees);
        tab.wait_until(|model| model.snapshot.caption.headline.contains("to level 1"));
        tab.send(fault);
        for _ in 0..100 {
            assert!(merkle(&tab).is_compared(), "{reason}: {}", tab.caption());
            every_view_caption_agrees_with_its_picture(&tab.model());
            tab.wait_ms(200);
        }
        assert_says(tab.caption(), reason);
        assert_says(tab.scene().description, "hashes compared");
    }
}

#[test]
fn a_repair_by_a_read_is_named() {
    let mut tab = in_free_play();
    lose(&mut tab, Offer::LoseWrite);
    let value = tab.values_at(A).remove(0);
    tab.click_read();
    tab.wait_ms(15_000);
    let named = format!("Read repair gave C {value}, so its hashes changed.");
    assert!(tab.caption().starts_with(&named), "{}", tab.caption());
    every_view_caption_agrees_with_its_picture(&tab.model());
}

#[test]
fn the_range_is_marked_and_its_new_replica_is_named() {
    let mut tab = in_free_play();
    crate::ring::assert_shows(&tab, &["range"]);
    assert_says(tab.scene().description, "The range reaches from 11% to 31% of the way");
    assert!((0.11..0.31).contains(&tab.cluster().key.expect("a key").position));
    tab.send(Message::AddNode);
    tab.wait_until(|model| model.snapshot.caption.headline == "F replaces C for this range.");
    every_view_caption_agrees_with_its_picture(&tab.model());
    tab.wait_ms(10_000);
    tab.act_on(ringside_lab::NodeId(5), "Leave");
    tab.wait_until(|model| model.snapshot.caption.headline == "C replaces F for this range.");
}

#[test]
fn another_n_names_the_replicas_that_the_range_gains_or_loses() {
    let mut tab = in_free_play();
    tab.set_quorum(4, 1, 2);
    assert_says(tab.caption(), "This range is now on D too.");
    tab.set_quorum(2, 1, 2);
    assert_says(tab.caption(), "This range is no longer on C");
}

#[test]
fn what_an_exchange_has_found_stays_until_the_next_write_or_comparison() {
    let mut tab = with_lost_write();
    watch_repair(&mut tab);
    tab.wait_ms(3_000);
    let texts = |tab: &Tab| scene_texts(&tab.scene()).join(" | ");
    for words in ["| differed |", "equal now", "| was "] {
        assert_says(texts(&tab), words);
    }
    tab.click_read();
    tab.wait_ms(20_000);
    assert_says(texts(&tab), "| differed |");

    tab.send(MerkleMessage::Compare);
    for _ in 0..20 {
        tab.wait_ms(1_000);
        assert!(!texts(&tab).contains("differed"), "{}", tab.caption());
    }
    assert_says(tab.caption(), "found the roots equal");
}
