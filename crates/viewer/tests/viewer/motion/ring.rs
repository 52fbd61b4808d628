//! Votes land in their slots, and keys move to their new replicas.

use std::collections::BTreeSet;

use ringside_lab::views::ring::streamed_keys;
use ringside_lab::{Command, Endpoint, MessageKind, NodeId};
use ringside_viewer::Message;
use ringside_viewer::drawing::scene::{Paint, Shape};
use ringside_viewer::pictures::moving_layer_of;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::motion::Motion;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::ring::picture::MessageLook;

use super::{assert_appear_in_order, film, first, motion};
use crate::harness::{A, B, Tab};
use crate::ring::free_play;

#[test]
fn the_deciding_vote_lands_and_lights_the_quorum_before_the_reply_leaves() {
    let mut tab = free_play();
    tab.request_through(A, Verb::Put);
    let is_deciding = |tab: &Tab| {
        tab.model()
            .snapshot
            .motions
            .list()
            .iter()
            .any(|(motion, _)| matches!(motion, Motion::Quorum(_)))
    };
    let shows_reply = |tab: &Tab| {
        tab.viewer.moving_messages().iter().any(|message| message.flight.kind == MessageKind::Reply)
    };
    while !is_deciding(&tab) {
        assert!(!shows_reply(&tab));
        tab.frame();
    }
    let key = format!("vote of {} ", tab.operation().counted_votes[1].node);
    let mut frames = Vec::new();
    while !shows_reply(&tab) {
        frames.push(super::visible(&tab));
        tab.frame();
    }
    let replied = frames.len();
    frames.extend(film(&mut tab));
    assert_appear_in_order(
        &frames,
        &["A coordinates: 1 of 2 votes", "W = 2 ✓", "A coordinates: 2 of 2 votes"],
    );
    let lit = first(&frames, "W = 2 ✓").0;
    assert!(lit <= replied);
    let [leaving, landed] = [0, lit].map(|frame| {
        frames[frame].iter().find(|seen| seen.group.key.starts_with(&key)).expect("the vote")
    });
    let disc = tab.scene().ring.expect("a ring").node(A).expect("A").disc;
    assert!(leaving.at.distance(disc.centre) < disc.radius + 10.0);
    assert_eq!(landed.at, landed.group.origin);
}

#[test]
fn the_votes_delay_the_first_stale_read_by_at_most_a_second() {
    let [moving_ms, still_ms] = [ViewKind::Ring, ViewKind::Messages].map(|view| {
        let mut tab = Tab::first_visit();
        tab.look(view);
        tab.wait_until(|model| {
            model.snapshot.ring.answer.as_ref().is_some_and(|answer| answer.is_stale)
        });
        tab.real_time_ms()
    });
    assert!((100.0..=1_000.0).contains(&(moving_ms - still_ms)), "{moving_ms}, {still_ms}");
}

fn replicas(tab: &Tab, key: &str) -> Vec<NodeId> {
    let lab = tab.viewer.lab();
    lab.cluster().preference_list(&lab.key(key)).to_vec()
}

/// Plays on until the streams have ended, and counts the dots that their messages have carried.
fn count_carried_dots(tab: &mut Tab) -> usize {
    let mut seen = BTreeSet::new();
    let mut count = 0;
    for _ in 0..600 {
        tab.frame();
        if tab
            .viewer
            .moving_messages()
            .iter()
            .all(|message| message.flight.kind != MessageKind::StreamPart)
        {
            continue;
        }
        let layer = moving_layer_of(&tab.viewer, &tab.scene());
        let mut dots = layer.shapes.iter().filter_map(|shape| match shape {
            Shape::Box(Paint::Ink, dot, _) => Some(*dot),
            _ => None,
        });
        assert!(layer.dots.is_none(), "gossip is hidden");
        for message in
            layer.messages.iter().filter(|message| matches!(message.look, MessageLook::Clear))
        {
            let ring = tab.scene().ring.expect("a ring");
            let Endpoint::Node(receiver) = message.flight.to else { panic!("{message:?}") };
            let disc = ring.node(receiver).expect("a node").disc;
            let own: Vec<_> = dots
                .by_ref()
                .take(streamed_keys(tab.viewer.lab(), message.flight.id).len())
                .collect();
            assert!(
                own.iter().all(|dot| dot.centre.distance(disc.centre) > disc.radius),
                "a dot covers {receiver}"
            );
            count += if seen.insert(message.flight.id) { own.len() } else { 0 };
        }
    }
    count
}

#[test]
fn the_keys_that_light_up_are_those_that_get_a_new_replica() {
    for (change, has_virtual_nodes, has_ranges) in [
        ("Join", false, false),
        ("Join", true, true),
        ("Leave", false, true),
        ("Remove", true, false),
    ] {
        let mut tab = free_play();
        if has_virtual_nodes {
            tab.send(RunMessage::SetVirtualNodes(TokenChoice::LISTED[2]));
        }
        if has_ranges {
            tab.show_ranges();
        }
        let before = tab.model().snapshot.key_sample.clone();
        if change == "Remove" {
            tab.send(Command::Crash(B));
        }
        if change == "Join" {
            tab.send(Message::AddNode);
        } else {
            tab.act_on(B, change);
        }

        assert_eq!(motion(&tab), Some(Motion::Takeover), "{change}");
        let frames = film(&mut tab);
        let lit = |frame: usize| -> BTreeSet<&str> {
            frames[frame]
                .iter()
                .filter_map(|seen| {
                    seen.group.key.strip_prefix("takeover of ")?.split(" at ").next()
                })
                .collect()
        };
        let carried = count_carried_dots(&mut tab);
        let moved = before.iter().filter(|point| replicas(&tab, &point.key) != point.replicas);
        let drawn = moved.clone().map(|point| &*point.key).filter(|key| *key != "colour");
        // Ranges leaves out the keys, but not the streams that carry them.
        let drawn = drawn.filter(|_| !has_ranges);
        assert_eq!(lit(frames.len() - 1), drawn.collect(), "{change}");
        assert!(lit(0).is_empty() && lit(frames.len() - 1).is_empty() == has_ranges, "{change}");
        assert!(carried >= moved.count(), "{change}: {carried} dots");
    }
}

#[test]
fn without_streaming_no_key_moves() {
    let mut tab = free_play();
    tab.send(Message::AddNode);
    tab.change_settings(|settings| settings.streaming.on = false);
    assert_eq!(count_carried_dots(&mut tab), 0);
}
