//! What the ring shows in the cases that a class meets.

use ringside_lab::scenario::Tokens;
use ringside_lab::settings::Order;
use ringside_lab::{Command, DirectedLink, NodeId, Person};
use ringside_viewer::drawing::scene::{Paint, Shape};
use ringside_viewer::pictures::moving_layer_of;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Mechanism, Message, Shortcut};

use crate::harness::{A, B, Browser, C, D, E, Tab, assert_says};
use crate::pictures::scene_texts;

/// Returns the cluster of a first visit at rest, with blue on A, B and C.
pub(crate) fn free_play() -> Tab {
    let mut tab = Tab::first_visit();
    tab.send(RunMessage::Reset);
    tab
}

/// Asserts that the picture has each of these texts.
#[track_caller]
pub(crate) fn assert_shows(tab: &Tab, expected: &[&str]) {
    let texts = scene_texts(&tab.scene());
    for text in expected {
        assert!(texts.iter().any(|shown| shown == text), "{text:?} is not among {texts:?}");
    }
}

#[test]
fn the_opening_says_what_this_is_and_where_the_key_lives_and_is_stale_within_24_seconds() {
    let mut tab = Tab::first_visit();
    assert_says(tab.caption(), "This database runs on five computers");
    tab.wait_ms(9_000);
    assert_says(tab.caption(), "The next 3 nodes clockwise are its replicas: A, B and C.");
    assert_shows(&tab, &["key “colour”", "1", "2", "3"]);
    tab.wait_until(|model| !model.playing);
    assert!(tab.real_time_ms() < 24_000.0, "{}", tab.real_time_ms());
    assert_shows(
        &tab,
        &[
            "Ben read",
            "stale: missed",
            "stale",
            "C coordinates: 1 of 1 answer",
            "write quorum",
            "read quorum",
        ],
    );
    assert_says(tab.scene().description, "A and B (replica): yellow. C (replica, stale): blue.");
    let messages = moving_layer_of(&tab.viewer, &tab.scene()).messages;
    assert_eq!(
        messages.iter().map(|message| &message.word).collect::<Vec<_>>(),
        ["on its way", "?", "?"]
    );
}

#[test]
fn the_votes_keep_what_a_replica_answered_before_it_changed() {
    let mut tab = free_play();
    tab.send(Command::Crash(C));
    tab.write_at(A, "yellow");
    tab.play_for_ms(200);
    tab.send(Command::Restart(C));
    tab.read_at(C);
    tab.play_for_ms(300);
    assert_says(
        tab.scene().description,
        "C (replica, was blue): yellow [A:2]. The coordinator C needs R = 1. Votes: C (blue) 2 ms.",
    );
}

#[test]
fn three_sides_have_three_people_whose_writes_are_three_siblings() {
    let mut tab = free_play();
    tab.set_quorum(3, 3, 1);
    tab.click_partition();
    tab.send(Command::Isolate(A));
    assert_shows(&tab, &["Ann wrote", "Ben knows", "Cy knows", "3 sides"]);
    for person in Person::PLAYED {
        tab.send(Message::RequestAs(person, Verb::Put));
        assert!(tab.outcome().ok);
    }
    assert_eq!(tab.scene().description.matches("concurrent").count(), 3);
    tab.send(Command::Heal);
    assert_eq!(tab.read_at(B).versions.len(), 3);
    assert_shows(&tab, &["yellow", "green", "violet"]);

    let saved = tab.viewer.lab().to_scenario();
    assert_eq!(ringside_lab::Scenario::parse(&saved.to_json()), Ok(saved));
}

#[test]
fn a_fallback_has_a_label_and_a_clock_with_a_gap_says_what_it_saw() {
    let mut tab = free_play();
    tab.send(Command::Crash(B));
    tab.send(Command::Crash(C));
    assert!(!tab.write_at(A, "yellow").ok);
    tab.send(Message::SwitchMechanism(Mechanism::SloppyQuorum, true));
    assert!(tab.write_at(A, "green").ok);
    tab.play_for_ms(200);
    assert_shows(&tab, &["A:3, saw A:1", "down", "hint: keeps it for B", "hint: keeps it for C"]);
    let walk: Vec<NodeId> =
        tab.model().snapshot.ring.walk.iter().map(|step| step.token.node).collect();
    assert_eq!(walk, [A, B, C, D, E]);
    tab.look(ViewKind::Versions);
    assert_shows(&tab, &["A:3,", "saw A:1"]);
    assert_says(tab.caption(), "The write of yellow failed");
}

#[test]
fn a_label_shows_what_orders_the_versions() {
    let mut tab = free_play();
    tab.change_settings(|settings| settings.versions.order = Order::LastWriteWins);
    assert_shows(&tab, &["12:00:00.002"]);
    tab.change_settings(|settings| settings.quorum.register = true);
    assert_shows(&tab, &["rank 0"]);
    let mut tab = Tab::scenario("counter-merges");
    tab.request_through(A, Verb::Put);
    tab.outcome();
    assert_shows(&tab, &["[A:+1]"]);
}

#[test]
fn a_new_node_stands_at_its_token_from_the_start_and_takes_the_place_of_a_replica() {
    let mut tab = free_play();
    let place_of_new_node =
        |tab: &Tab| tab.scene().ring.and_then(|ring| Some(ring.node(NodeId(5))?.disc.centre));
    tab.send(Message::AddNode);
    let place = place_of_new_node(&tab).expect("F is drawn");
    assert_says(tab.caption(), "F joins, and becomes a replica of 9 of 16 keys.");
    assert_shows(&tab, &["joining", "hands over to F"]);
    tab.show_ranges();
    assert_shows(&tab, &["C → F", "10%", "was 20%", "With hash mod n, 83% change owner."]);
    tab.send(Shortcut::ToggleRanges);
    tab.play_for_ms(20_000);
    assert_says(tab.scene().description, "Its replicas are A, B, F.");
    assert!(place_of_new_node(&tab).is_some_and(|now| now.distance(place) < 0.01));
}

#[test]
fn virtual_nodes_open_the_same_cluster_with_eight_tokens_each() {
    let mut tab = free_play();
    tab.set_quorum(4, 2, 3);
    tab.send(RunMessage::SetVirtualNodes(TokenChoice::Random(8)));
    let cluster = tab.model().scenario.cluster.clone();
    assert_eq!((cluster.nodes, cluster.n, cluster.r, cluster.w), (5, 4, 2, 3));
    assert_eq!(cluster.tokens, Tokens::Random(8));
    assert_eq!(tab.values_at(E), ["blue"]);
    tab.send(RunMessage::SetVirtualNodes(TokenChoice::Even));
    assert_says(tab.scene().description, "Its replicas are A, B, C, D.");
}

#[test]
fn the_addresses_and_the_shortcut_of_the_hash_ring_switch_ranges_on() {
    for name in ["ranges", "hash-ring"] {
        let mut tab = Browser::with_fixed_speed().open(&format!("?scenario=healthy&lens={name}"));
        assert_says(tab.scene().description, "It has 40 ranges.");
        tab.click_partition();
        assert_says(tab.share(), "lens=ranges");
        tab.look(ViewKind::Versions);
        tab.look(ViewKind::Ring);
        assert!(tab.model().layout.shows_ranges());
        tab.send(Shortcut::ToggleRanges);
        assert_says(tab.share(), "lens=ring");
    }
}

#[test]
fn data_centres_are_named_once_and_partition_cuts_between_them() {
    for (name, centre_count) in [("local-quorum", 2), ("pbs-wan", 3)] {
        let mut tab = Tab::scenario(name);
        tab.click_partition();
        let texts = scene_texts(&tab.scene());
        assert_eq!(
            texts.iter().filter(|text| text.starts_with("Centre ")).count(),
            centre_count,
            "{name}"
        );
        let frame = tab.cluster();
        let centre_of = |node: &NodeId| frame.nodes[node.index()].centre;
        assert!(
            !frame.cuts.is_empty()
                && frame.cuts.iter().all(|(from, to)| centre_of(from) != centre_of(to))
        );
    }
}

#[test]
fn a_dragged_line_cuts_off_the_smaller_side_and_stays_where_it_was_drawn() {
    let mut tab = free_play();
    let layout = tab.scene().ring.expect("a ring");
    let line_at = |y: f64| [-300.0, 300.0].map(|x| layout.ring.centre.moved(x, y + x / 10.0));
    assert_eq!(layout.cut_along(line_at(400.0)), None);
    let (side, line) = layout.cut_along(line_at(-70.0)).expect("it passes between nodes");
    assert_eq!(side, [A, E]);
    tab.send(Message::DrawPartition(side, line));
    let boundary = tab.scene().ring.and_then(|ring| ring.boundary()).expect("a straight line");
    assert!(line_at(-70.0).iter().all(|point| boundary.depth(*point).abs() < 0.01));
}

#[test]
fn a_step_can_hide_the_clocks_the_walk_and_the_shares() {
    for (lens, hidden, text) in
        [("ring", "clocks", "[A:1]"), ("ring", "walk", "[A:1]"), ("ranges", "shares", "%")]
    {
        let shows_text = |hide: &[&str]| {
            let mut tab = Tab::first_visit();
            let mut file: serde_json::Value =
                serde_json::from_str(&tab.model().scenario.to_json()).expect("JSON");
            let step = serde_json::json!({"when": {"at": "1s"}, "caption": "Look.", "look": {"lens": lens, "key": "colour", "hide": hide}});
            file["story"] =
                serde_json::json!({"steps": [step], "rules": ["A rule."], "try": "Write."});
            tab.drop_file("story.json", &file.to_string());
            tab.send(Shortcut::TellStory);
            tab.wait_until(|model| {
                model.guide.story().is_some_and(|story| story.step_index().is_some())
            });
            let scene = tab.scene();
            scene_texts(&scene).concat().contains(text)
        };
        assert!(shows_text(&[]) && !shows_text(&[hidden]), "{hidden}");
    }
}

#[test]
fn only_a_one_way_cut_has_an_arrow() {
    let mut tab = Tab::quiet();
    for (from, to, arrow_count) in [(A, B, 1), (B, A, 0)] {
        tab.send(Command::Cut(vec![DirectedLink { from, to }]));
        let scene = tab.scene();
        let count = |wanted: Paint| {
            let shapes = scene.groups.iter().flat_map(|group| &group.shapes);
            shapes.filter(|shape| matches!(shape, Shape::Path(paint, path) if *paint == wanted && !path.is_empty())).count()
        };
        assert_eq!((count(Paint::Lost), count(Paint::Bad)), (1, arrow_count));
    }
}
