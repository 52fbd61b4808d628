//! A lecture with the teacher's own values and histories, in place of the app's colours.

use ringside_lab::{Command, Endpoint, Instant, MessageKind, Operation, Person};
use ringside_viewer::drawing::scene::{Rect, Size};
use ringside_viewer::guide::ShownCaption;
use ringside_viewer::pictures::scene_of;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{FormMessage, Mechanism, Message, Shortcut, ViewFrame};

use crate::harness::{A, B, C, D, E, Tab, assert_says};
use crate::lecture::{after_one_write, click, settle, tiles};
use crate::pictures::{assert_readable, scene_texts};

const LAPTOP: Size = Size { width: 990.0, height: 470.0 };
const STAGE: Size = Size { width: 790.0, height: 400.0 };

fn after_writing(value: &str) -> Tab {
    let mut tab = after_one_write();
    tab.write_at(A, value);
    settle(&mut tab);
    tab
}

fn headline(tab: &Tab) -> String {
    let ShownCaption::Picture(caption) = &tab.model().caption else { panic!("a guide speaks") };
    caption.headline.clone()
}

#[track_caller]
fn assert_draws(tab: &Tab, size: Size, wanted: &[&str]) {
    let texts = scene_texts(&scene_of(&tab.viewer, size).unwrap());
    for text in wanted {
        assert!(texts.iter().any(|drawn| drawn.trim() == *text), "{text} is not in {texts:?}");
    }
    assert_readable(tab, "own values");
}

#[test]
fn an_offered_write_never_repeats_the_present_value() {
    for (typed, next) in [("milk", "eggs"), ("milk, eggs", "milk, eggs, tea"), ("41", "42")] {
        for offer in [
            Offer::Write,
            Offer::WriteThrough(B),
            Offer::WriteAsBen,
            Offer::LoseWrite,
            Offer::MakeConflict,
        ] {
            let mut tab = after_writing(typed);
            tab.look(ViewKind::Merkle);
            let before = tab.viewer.lab().commands().len();
            tab.send(offer);
            let commands = &tab.viewer.lab().commands()[before..];
            let written = commands.iter().find_map(|(_, command)| command.request()?.value);
            assert_eq!(written, Some(next), "{offer:?}");
        }
    }
}

#[test]
fn the_trees_show_the_clocks_that_tell_equal_values_apart() {
    let mut tab = after_writing("milk");
    tab.send(Command::Crash(C));
    tab.write_at(A, "milk");
    tab.look(ViewKind::Merkle);
    let holders = tab.model().snapshot.ring.holders.clone();
    let clocks = [A, C].map(|node| holders[node.index()].versions[0].stamp.as_str());
    assert_ne!(clocks[0], clocks[1]);
    assert_draws(&tab, LAPTOP, &clocks);
    assert_draws(&tab, STAGE, &clocks);
}

#[test]
fn two_carts_merge_into_their_union_which_is_quoted_and_wrapped() {
    let mut tab = after_writing("milk, eggs");
    tab.look(ViewKind::Versions);
    click(&mut tab, Offer::MakeConflict, "write succeeds");
    assert_says(headline(&tab), "the writes are concurrent");
    tab.take(Offer::Merge);
    tab.play_until(|model| model.snapshot.offers.first() == Some(&Offer::MakeConflict));
    settle(&mut tab);
    assert_eq!(
        headline(&tab),
        "The write of “milk, eggs, tea, bread” replaces “milk, eggs, tea” and “milk, eggs, bread”."
    );
    for view in [ViewKind::Versions, ViewKind::Ring] {
        tab.look(view);
        for size in [LAPTOP, STAGE] {
            let texts = scene_texts(&scene_of(&tab.viewer, size).unwrap()).join(" ");
            let is_word = |word: &&str| !word.contains(':');
            let words: Vec<&str> = texts.split_whitespace().filter(is_word).collect();
            assert_says(words.join(" "), "milk, eggs, tea, bread");
        }
    }
}

#[test]
fn the_five_versions_of_the_dynamo_paper_are_one_picture() {
    let mut played = Tab::scenario("versions-d1-d5");
    played.play_for_ms(20_000);
    let mut by_hand = after_writing("D1");
    by_hand.set_quorum(3, 3, 3);
    by_hand.write_at(A, "D2");
    by_hand.send(FormMessage::SetPerson(Person::SECOND));
    by_hand.read_at(A);
    for (person, node, value) in [(Person::FIRST, B, "D3"), (Person::SECOND, C, "D4")] {
        by_hand.send(FormMessage::SetPerson(person));
        by_hand.write_at(node, value);
    }
    by_hand.read_at(A);
    by_hand.write_at(A, "D5");
    for tab in [&mut played, &mut by_hand] {
        tab.look(ViewKind::Versions);
        for size in [LAPTOP, STAGE] {
            assert_draws(tab, size, &["D1", "D2", "D3", "D4", "D5", "via A", "via B", "via C"]);
        }
    }
}

#[test]
fn a_clock_with_a_gap_has_one_notation_and_a_reason() {
    let mut tab = after_writing("milk");
    tab.send(FormMessage::SetPerson(Person::on_side(2)));
    tab.write_at(A, "tea");
    settle(&mut tab);
    tab.look(ViewKind::Versions);
    let snapshot = tab.model().snapshot.clone();
    let ViewFrame::Versions(frame) = &snapshot.view_frame else { panic!("no versions") };
    let newest = &frame.lineage.versions[frame.lineage.newest_first()[0]];
    assert_eq!((newest.value.as_deref(), &*newest.clock), (Some("tea"), "A:4, saw none"));
    assert_eq!(snapshot.ring.holders[0].versions[1].stamp, newest.clock);
    assert_draws(&tab, LAPTOP, &["A:4,", "saw none", "concurrent"]);
    assert_says(headline(&tab), "The writer of tea had not seen milk");
    assert_says(tab.caption(), "would have lost milk here");
}

#[test]
fn the_news_of_a_join_can_be_followed_and_ends_with_its_time() {
    let mut tab = after_one_write();
    tab.look(ViewKind::Gossip);
    tab.send(Message::AddNode);
    let began_ms = tab.real_time_ms();
    let began_at = tab.now();
    assert_eq!(headline(&tab), "The news of F has reached 0 of 5 nodes.");
    tab.wait_until(|model| model.snapshot.caption.headline.starts_with("All"));
    let real_ms = tab.real_time_ms() - began_ms;
    assert!((2_500.0..15_000.0).contains(&real_ms), "{real_ms}");
    let took = ringside_lab::views::gossip::join_news(tab.viewer.lab()).unwrap().took;
    let time = ringside_viewer::format::wait(took);
    assert_eq!(headline(&tab), format!("All 5 other running nodes knew of F after {time}."));
    tab.scrub_to(Instant::from_us((began_at + took).as_us() - 1));
    assert_says(tab.scene().description, "Nodes that know of F: 4 of 5 now.");
}

#[test]
fn a_write_on_fallbacks_is_not_credited_to_the_replicas() {
    let mut tab = after_one_write();
    tab.set_quorum(3, 2, 2);
    tab.send(Message::SwitchMechanism(Mechanism::SloppyQuorum, true));
    [A, B, C].into_iter().for_each(|node| tab.send(Command::Crash(node)));
    assert!(tab.write_at(D, "milk").ok);
    tab.send(Command::Restart(A));
    assert_says(tab.caption(), "Only D and E have milk, as hints.");
    assert_eq!(tab.model().snapshot.ring.quorums.write.nodes, [D, E]);
    let groups = scene_of(&tab.viewer, STAGE).unwrap().groups;
    let labels = groups.iter().filter_map(|group| group.key.strip_prefix("label ")?.chars().next());
    assert_eq!(labels.collect::<String>(), "ABCED");
}

#[test]
fn the_way_from_a_person_to_any_node_avoids_the_other_people() {
    let mut tab = after_one_write();
    click(&mut tab, Message::RequestAs(Person::SECOND, Verb::Get), "The read gets");
    click(&mut tab, Message::Request(Verb::Put), "succeeds");
    for size in [LAPTOP, STAGE] {
        let ring = scene_of(&tab.viewer, size).unwrap().ring.unwrap();
        let [ann, ben] = &ring.people[..] else { panic!("{:?}", ring.people) };
        for (person, other) in [(ann, ben), (ben, ann)] {
            let client = Endpoint::Client(person.person.unwrap().client());
            for node in [A, B, C, D, E] {
                let route = ring.route(MessageKind::Request, client, Endpoint::Node(node)).unwrap();
                let mut spots = (0..50).map(|step| Rect {
                    centre: route.at(f64::from(step) / 50.0),
                    width: 1.0,
                    height: 1.0,
                });
                assert!(!spots.any(|spot| other.area.overlaps(spot)), "{} to {node}", person.name);
            }
        }
    }
}

#[test]
fn stage_names_no_quorum_in_its_count_and_links_to_no_alert() {
    let mut tab = after_one_write();
    tab.set_quorum(3, 1, 2);
    tab.send(Shortcut::ToggleStage);
    assert_says(tiles(&tab), "| new reads: none answered");
    tab.send(Message::SwitchTraffic(true));
    tab.click_partition();
    tab.look(ViewKind::Staleness);
    tab.send(Shortcut::ToggleStage);
    tab.play_until(|model| model.snapshot.alert.is_some());
    tab.send(Shortcut::ToggleStage);
    for view in [ViewKind::Staleness, ViewKind::Ring] {
        tab.look(view);
        assert_eq!(tab.model().snapshot.alert, None);
    }
}

fn last_written(tab: &Tab) -> String {
    let mut commands = tab.viewer.lab().commands().iter().rev();
    commands.find_map(|(_, command)| command.request()?.value).expect("a write").to_owned()
}

#[test]
fn merge_keeps_every_sibling_unless_a_value_was_typed_after_the_conflict() {
    for typed_later in [None, Some("jam")] {
        let mut tab = after_one_write();
        tab.look(ViewKind::Versions);
        tab.send(FormMessage::SetValue("milk, eggs".to_owned()));
        click(&mut tab, Offer::MakeConflict, "concurrent");
        let siblings = tab.values_at(A);
        assert_eq!(siblings.len(), 2);
        if let Some(value) = typed_later {
            tab.send(FormMessage::SetValue(value.to_owned()));
        }
        click(&mut tab, Offer::Merge, "");
        let merged = last_written(&tab);
        match typed_later {
            Some(value) => assert_eq!(merged, value),
            None => {
                for item in siblings.iter().flat_map(|sibling| sibling.split(", ")) {
                    assert_says(&merged, item);
                }
            }
        }
    }
}

#[test]
fn an_offered_write_uses_the_field_unless_this_key_holds_that_value() {
    let mut tab = after_writing("tea");
    tab.type_key("oops");
    tab.send(FormMessage::SetValue("tea".to_owned()));
    tab.send(Offer::Write);
    assert_eq!(last_written(&tab), "tea");
    tab.play_for_ms(500);
    tab.send(Offer::Write);
    assert_ne!(last_written(&tab), "tea");
    assert_eq!(tab.model().form.value, last_written(&tab));
}

#[test]
fn a_read_that_misses_its_own_write_says_that_first() {
    let mut tab = after_one_write();
    tab.click_partition();
    for (person, value, outcome) in
        [(Person::FIRST, "jam", "succeeds"), (Person::SECOND, "tea", "fails")]
    {
        tab.send(FormMessage::SetValue(value.to_owned()));
        click(&mut tab, Message::RequestAs(person, Verb::Put), outcome);
    }
    tab.send(Command::Heal);
    let through = tab
        .cluster()
        .key
        .expect("a key")
        .replicas
        .iter()
        .map(|replica| replica.node)
        .find(|node| tab.values_at(*node) == ["tea"]);
    tab.send(Command::Ask {
        person: Person::FIRST,
        operation: Operation::Get,
        key: "colour".to_owned(),
        value: None,
        through,
        ttl: None,
    });
    tab.outcome();
    assert_eq!(headline(&tab), "The read misses Ann’s own write, and gets tea.");
    assert_says(
        tab.caption(),
        "Only a missed later write makes a read stale, and jam is a sibling.",
    );
}
