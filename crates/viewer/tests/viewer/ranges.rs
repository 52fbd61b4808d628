//! "Ranges" under joins, leaves, crashes and machine sizes: its caption, its bars and Details agree with the ring.

use std::rc::Rc;

use proptest::prelude::RngExt;
use proptest::test_runner::{RngAlgorithm, TestRng};
use ringside_lab::{Command, NodeId};
use ringside_viewer::drawing::scene::{Paint, Shape};
use ringside_viewer::drawing::values::Hue;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::views::ring::ranges::{BarsKind, RangesFrame, RangesMessage};
use ringside_viewer::{Message, ViewFrame};

use crate::harness::{A, B, C, Tab, assert_says};
use crate::pictures::{assert_readable, scene_texts};
use crate::random_user::every_view_caption_agrees_with_its_picture;

fn in_ranges(choice: TokenChoice) -> Tab {
    let mut tab = crate::ring::free_play();
    tab.show_ranges();
    tab.send(RunMessage::SetVirtualNodes(choice));
    tab.change_settings(|settings| settings.gossip.on = true);
    tab.set_speed("10");
    tab
}

fn ranges(tab: &Tab) -> Rc<RangesFrame> {
    let ViewFrame::Ranges(frame) = &tab.model().snapshot.view_frame else {
        panic!("Ranges is not open")
    };
    frame.clone()
}

fn assert_all_agree(tab: &Tab, context: &str) {
    every_view_caption_agrees_with_its_picture(&tab.model());
    assert_readable(tab, context);
    let frame = ranges(tab);
    for bar in frame.bars.rows.iter().filter(|_| !matches!(frame.bars.kind, BarsKind::Work { .. }))
    {
        assert_eq!(frame.describe_shares(bar.node)[0], bar.figure, "{context}");
    }
}

#[test]
fn overlapping_changes_show_the_ring_that_results() {
    for seed in 0..ringside_test_size::large_size(4, 12, 120) {
        let mut random = TestRng::from_seed(RngAlgorithm::ChaCha, &[seed; 32]);
        let mut tab = in_ranges(TokenChoice::LISTED[usize::from(seed % 4)]);
        if seed % 3 == 1 {
            tab.send(RunMessage::SetWeight(C, 2));
            tab.change_settings(|settings| settings.gossip.on = true);
        }
        tab.set_quorum(random.random_range(1..=3), 1, 1);
        let mut leave_count = 0;
        for _ in 0..7 {
            let node = NodeId(random.random_range(0..5));
            match random.random_range(0..6) {
                0 | 1 => tab.send(Message::AddNode),
                2 | 3 if leave_count < 2 => {
                    leave_count += 1;
                    tab.send(Command::Leave(node));
                }
                4 => tab.send(Command::Crash(node)),
                _ => tab.send(Command::Restart(node)),
            }
            tab.play_for_ms([1, 1, 100, 3_000][random.random_range(0..4)]);
            assert_all_agree(&tab, &format!("seed {seed}"));
        }
        let shown = ranges(&tab);
        (0..5).for_each(|node| tab.send(Command::Restart(NodeId(node))));
        tab.play_for_ms(60_000);
        if let Some(handover) = &shown.handover {
            assert_eq!(handover.tokens_after, tab.viewer.lab().tokens(), "seed {seed}");
        }
        tab.send(RangesMessage::ShowHandover(false));
        assert_all_agree(&tab, &format!("seed {seed}, at the end"));
    }
}

#[test]
fn four_changes_at_once_are_all_named_and_have_bars() {
    let mut tab = in_ranges(TokenChoice::Random(8));
    for message in
        [Message::AddNode, Message::AddNode, Command::Leave(A).into(), Command::Leave(B).into()]
    {
        tab.send(message);
    }
    assert_says(tab.caption(), "F and G join, and A and B leave.");
    let owners: Vec<bool> = ranges(&tab).bars.rows.iter().map(|bar| bar.length > 0.0).collect();
    assert_eq!(owners, [false, false, true, true, true, true, true]);
}

#[test]
fn the_last_node_keeps_the_ring_if_all_are_told_to_leave() {
    let mut tab = in_ranges(TokenChoice::Random(1));
    tab.set_quorum(1, 1, 1);
    (0..5).for_each(|node| tab.send(Command::Leave(NodeId(node))));
    tab.play_for_ms(20_000);
    assert!(ranges(&tab).handover.is_none());
    assert_all_agree(&tab, "all leave");
}

#[test]
fn a_ring_is_not_called_even_after_a_join_and_the_new_tint_stands_out() {
    let mut tab = in_ranges(TokenChoice::Even);
    tab.send(Message::AddNode);
    let tint_of = |name: &str| {
        let scene = tab.scene();
        let disc =
            scene.groups.iter().find(|group| group.key.starts_with(&format!("node {name}")))?;
        disc.shapes.iter().find_map(|shape| {
            if let Shape::Box(Paint::Owner(hue), ..) = shape { *hue } else { None }
        })
    };
    assert_eq!(["B", "F", "C"].map(tint_of), [Hue::Orange, Hue::Pink, Hue::Green].map(Some));
    tab.play_for_ms(10_000);
    tab.send(RangesMessage::ShowHandover(false));
    assert_says(tab.caption(), "The shares now run from 10% to 20%.");
}

#[test]
fn few_tokens_are_discs_and_a_larger_machine_is_named() {
    let mut tab = in_ranges(TokenChoice::Random(8));
    let scene = tab.scene();
    let tokens = scene.groups.iter().find(|group| group.key.starts_with("tokens")).expect("discs");
    assert_eq!(tokens.shapes.iter().filter(|shape| matches!(shape, Shape::Box(..))).count(), 40);
    tab.send(RunMessage::SetVirtualNodes(TokenChoice::Random(1)));
    tab.send(RunMessage::SetWeight(C, 2));
    assert_says(tab.caption(), "belongs to C (2×)");
}

#[test]
fn after_a_crash_the_bars_have_their_former_loads_and_the_caption_counts_running_nodes() {
    let mut tab = in_ranges(TokenChoice::Even);
    tab.send(Message::SwitchTraffic(true));
    tab.show_ranges();
    tab.play_for_ms(8_000);
    tab.send(Command::Crash(A));
    tab.play_for_ms(4_000);
    assert!(ranges(&tab).bars.rows.iter().all(|bar| bar.former > Some(20.0)));
    assert_says(tab.caption(), "A running node serves ");
    assert_says(scene_texts(&tab.scene()).join(" | "), "| was ");
    assert_all_agree(&tab, "a crash");

    tab.send(Command::Restart(A));
    tab.send(Message::TakeOffer(Offer::MakeKeyHot));
    tab.play_for_ms(4_000);
    let BarsKind::Work { hot_key: Some(key), .. } = ranges(&tab).bars.kind.clone() else {
        panic!("no hot key")
    };
    tab.send(Command::Crash(key.replicas[0]));
    tab.play_for_ms(4_000);
    assert_says(tab.caption(), "One hot key loads its 2 running replicas");
    assert_all_agree(&tab, "a hot key");
}
