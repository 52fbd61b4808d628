//! Versions: vector clocks, conflicts and merges.

use std::collections::BTreeMap;

use ringside_lab::settings::Order;
use ringside_lab::views::versions::Lineage;
use ringside_lab::{Command, Person};
use ringside_viewer::drawing::Point;
use ringside_viewer::drawing::scene::{Paint, Scene, Shape, Size};
use ringside_viewer::pictures::scene_of;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::versions::VersionsMessage;
use ringside_viewer::{Message, Shortcut, ViewFrame};

use crate::harness::{A, C, E, Tab, assert_says};
use crate::lecture::{after_one_write, click};
use crate::pictures::{assert_readable, scene_texts};
use crate::ring::assert_shows;

/// Asserts that each card stands after the cards of its ancestors, and that a line joins it to the nearest of them.
#[track_caller]
pub(crate) fn assert_ancestry_is_drawn(
    lineage: &Lineage,
    scene: &Scene,
    room: Size,
    context: &str,
) {
    let card = |version: usize| {
        let key = format!("{} {}", lineage.versions[version].dot, lineage.key);
        let group = scene.groups.iter().find(|group| group.key == key)?;
        let Shape::Box(_, area, _) = group.shapes[0] else { panic!("a card begins with its box") };
        let sides =
            [-0.5, 0.5].map(|side| Point { x: group.origin.x + side * area.width, ..group.origin });
        Some((version, sides))
    };
    let cards: Vec<_> = (0..lineage.versions.len()).filter_map(card).collect();
    let is_narrow = room.width < 700.0;
    for (newer, [end, _]) in &cards {
        let ancestors = cards.iter().filter(|(older, _)| lineage.descends(*newer, *older));
        for (older, [left, right]) in ancestors.clone() {
            let names = [older, newer].map(|version| lineage.versions[*version].name());
            if lineage.current.len() > 1 && lineage.current.contains(older) {
                // The siblings of a false conflict stand side by side, after their other ancestors.
                let last = cards.iter().map(|(_, [left, _])| left.x).fold(0.0, f64::max);
                assert!(
                    (left.x - last).abs() < 1.0,
                    "{context}: {names:?} is not in the last column"
                );
                continue;
            }
            let is_after = if is_narrow { left.y < end.y } else { right.x < end.x };
            assert!(is_after, "{context}: {names:?} are out of order");
            let expected = if lineage.edges.contains(&(*older, *newer)) {
                Some(Paint::Line)
            } else {
                let is_nearest =
                    ancestors.clone().all(|(other, _)| !lineage.descends(*other, *older));
                is_nearest.then_some(Paint::Dashed)
            };
            let start = if is_narrow { left } else { right };
            assert_eq!(line_between(scene, *start, *end), expected, "{context}: {names:?}");
        }
    }
}

fn line_between(scene: &Scene, start: Point, end: Point) -> Option<Paint> {
    let lasting = scene.groups.iter().filter(|group| !group.is_passing);
    lasting.flat_map(|group| group.shapes.iter().map(|shape| (group.origin, shape))).find_map(
        |(origin, shape)| {
            let [start, end] = [start, end].map(|point| point.moved(-origin.x, -origin.y));
            let Shape::Path(paint, path) = shape else { return None };
            let numbers: Vec<f64> =
                path.split(['M', 'C', 'H', ' ', ',']).flat_map(str::parse).collect();
            let [start_x, start_y, .., end_y, end_x] = numbers[..] else { return None };
            let errors = [start_x - start.x, start_y - start.y, end_x - end.x, end_y - end.y];
            errors.iter().all(|error| error.abs() < 1.0).then_some(*paint)
        },
    )
}

/// Returns a first visit in which Ann has replaced green with violet, and Ben, beyond a partition, with orange.
pub(crate) fn written_on_both_sides() -> Tab {
    let mut tab = after_the_opening_and_a_write();
    tab.set_quorum(3, 1, 1);
    tab.click_partition();
    click(&mut tab, Message::Request(Verb::Put), "succeeds");
    click(&mut tab, Message::RequestAs(Person::SECOND, Verb::Put), "succeeds");
    tab
}

pub(crate) fn after_the_opening_and_a_write() -> Tab {
    let mut tab = Tab::first_visit();
    tab.wait_until(|model| !model.playing);
    click(&mut tab, Message::Request(Verb::Put), "succeeds");
    tab
}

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
    tab.wait_until(|model| model.snapshot.offers.first() == Some(&Offer::Merge));
    tab.wait_ms(10_000);
    assert_says(tab.caption(), "Each vector clock is ahead somewhere");
    let scene = tab.scene();
    assert_says(&scene.description, "green and violet: A 3 > 2, C 0 < 1.");
    assert_readable(&tab, "a conflict");
    tab.send(Shortcut::RemoteKey { forward: true });
    assert_says(tab.notice(), "That was the end.");
    tab.send(Shortcut::RemoteKey { forward: true });
    assert_says(tab.caption(), "Ann first reads them");
    tab.wait_until(|model| model.snapshot.offers.first() == Some(&Offer::MakeConflict));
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
    assert!(
        texts.contains(&"lost".to_owned()) && !tab.model().snapshot.offers.contains(&Offer::Merge)
    );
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
    assert_says(&scene.description, "; lost; read by client.");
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
    tab.play_until(|model| {
        model.snapshot.caption.headline.starts_with("Key “cart”: Last write wins")
    });
    assert_says(&tab.model().snapshot.caption.headline, "bread and milk have the same timestamp");
}

#[test]
fn a_fork_stays_in_the_picture_while_one_branch_grows() {
    let mut tab = written_on_both_sides();
    tab.look(ViewKind::Versions);
    for _ in 0..4 {
        click(&mut tab, Message::Request(Verb::Put), "succeeds");
        assert_shows(&tab, &["green", "orange"]);
        assert_readable(&tab, "a long branch");
    }
}

#[test]
fn a_write_that_loses_to_its_parent_stands_right_of_it() {
    let mut tab = after_one_write();
    tab.look(ViewKind::Versions);
    tab.change_settings(|settings| settings.versions.order = Order::LastWriteWins);
    assert_eq!(tab.caption().matches("ast write wins").count(), 1, "{}", tab.caption());
    tab.act_on(A, "clock 1 min ahead");
    tab.write_at(A, "early");
    for value in ["late", "later", "latest"] {
        tab.write_at(C, value);
        assert_shows(&tab, &["early", value, "lost"]);
        assert_readable(&tab, value);
    }
}

#[test]
fn the_worst_case_after_a_conflict_is_a_read_that_misses_the_rarer_sibling() {
    let mut tab = written_on_both_sides();
    tab.send(Command::Heal);
    let ring = tab.model().snapshot.ring.clone();
    assert!(ring.answer.is_none());
    assert_eq!((&ring.quorums.write.nodes[..], ring.quorums.in_both()), (&[C][..], Vec::new()));
}

#[test]
fn a_read_that_finds_a_delete_names_the_sibling_that_it_misses() {
    let mut tab = written_on_both_sides();
    tab.send(Command::Heal);
    tab.look(ViewKind::Versions);
    click(&mut tab, Message::Request(Verb::Delete), "succeeds");
    let read = Message::Request(Verb::Get);
    click(&mut tab, read, "The read gets nothing, and misses its sibling orange.");
    tab.send(Message::Explain(tab.operation().request));
    assert_says(tab.explanation().reasons.join(" "), "The read missed a sibling");
}

#[test]
fn a_branch_keeps_its_lane_whichever_side_writes() {
    let mut tab = written_on_both_sides();
    tab.look(ViewKind::Versions);
    // Each person writes through a node of their own side, so the coordinator tells the branch.
    let lanes = |tab: &Tab| {
        let ViewFrame::Versions(frame) = &tab.model().snapshot.view_frame else {
            panic!("Versions is open")
        };
        let scene = tab.scene();
        let lane = |version: &usize| {
            let dot = frame.lineage.versions[*version].dot;
            let card = scene.groups.iter().find(|group| group.key.starts_with(&format!("{dot} ")));
            (dot.actor.node, card.expect("a sibling is drawn").origin.y < scene.size.height / 2.0)
        };
        frame.lineage.current.iter().map(lane).collect::<BTreeMap<_, _>>()
    };
    let first_lanes = lanes(&tab);
    assert_eq!(first_lanes.values().filter(|is_on_top| **is_on_top).count(), 1);
    for person in [Person::FIRST, Person::SECOND, Person::SECOND, Person::FIRST, Person::FIRST] {
        tab.send(Message::RequestAs(person, Verb::Put));
        tab.wait_ms(8_000);
        assert_eq!(lanes(&tab), first_lanes, "after a write by {person:?}");
        assert_readable(&tab, "a branch that has grown");
    }
}

#[test]
fn one_card_grows_and_its_reader_stays_after_a_later_write() {
    let mut tab = Tab::quiet();
    tab.write_at(A, "red");
    tab.read_at(A);
    tab.look(ViewKind::Versions);
    let room = Size { width: 1_000.0, height: 470.0 };
    let scene = scene_of(&tab.viewer, room).expect("a picture");
    assert_eq!(scene.size, Size { width: 500.0, height: 235.0 });
    assert!(scene.groups.iter().any(|group| group.key == "reader"));
    tab.write_at(A, "green");
    assert_says(scene_texts(&tab.scene()).join(" | "), "read by ");
    assert_readable(&tab, "an earlier read");
}

#[test]
fn a_merge_of_lists_marks_the_item_that_a_sibling_had_removed() {
    let mut tab = Tab::quiet();
    tab.write_at(A, "milk, bread");
    tab.play_for_ms(1_000);
    tab.read_at(C);
    tab.set_quorum(3, 1, 1);
    tab.click_partition();
    tab.write_at(C, "milk");
    tab.write_at(A, "milk, bread, eggs");
    tab.send(Command::Heal);
    tab.set_quorum(3, 3, 1);
    tab.look(ViewKind::Versions);
    assert!(!tab.scene().description.contains("is back"));
    tab.send(VersionsMessage::Merge);
    tab.play_for_ms(3_000);
    for words in ["bread is back", "without bread"] {
        assert_says(scene_texts(&tab.scene()).join(" | "), words);
    }
    assert_readable(&tab, "a merge of lists");
}

#[test]
fn a_false_conflict_is_compared_and_named_and_its_dropped_entry_is_marked() {
    let mut tab = crate::harness::Browser::default().open("?scenario=truncation&step=4");
    tab.wait_until(|model| {
        matches!(model.snapshot.view_frame, ViewFrame::Versions(_))
            && !model.playing
            && model.seeking.is_none()
    });
    for words in ["concurrent", "a false conflict", "entry A dropped"] {
        assert_says(scene_texts(&tab.scene()).join(" | "), words);
    }
    assert_says(tab.scene().description, "vector clock A dropped, C 1, D 1");
}
