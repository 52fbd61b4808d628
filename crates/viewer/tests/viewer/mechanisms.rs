//! The store's mechanisms, as the app shows them.

use ringside_lab::guarantees::Strength;
use ringside_lab::views::ring::ranges::lagging_copy_counts;
use ringside_lab::{Command, NodeId};
use ringside_viewer::state::offer::Offer;
use ringside_viewer::{Mechanism, Message, ViewModel};

use crate::harness::{A, B, Browser, C, D, E, Tab, assert_says};

fn with_sloppy_quorum() -> Tab {
    let mut tab = Tab::quiet();
    tab.change_settings(|settings| {
        settings.quorum.sloppy = true;
        settings.gossip.on = true;
        settings.hints.on = true;
    });
    tab.play_for_ms(2_000);
    tab
}

#[test]
fn a_sloppy_quorum_withdraws_the_guarantee_once_gossip_is_on() {
    let mut tab = Tab::quiet();
    tab.change_settings(|settings| settings.quorum.sloppy = true);
    assert_eq!(tab.cluster().read_guarantee.strength(), Strength::Kept);
    tab.send(Message::SwitchMechanism(Mechanism::Gossip, true));
    assert_says(
        tab.cluster().read_guarantee.describe_simply(),
        "With fallbacks, any read can be stale.",
    );
}

#[test]
fn a_sloppy_quorum_finds_a_fallback_once_the_nodes_suspect_each_other() {
    let mut tab = with_sloppy_quorum();
    tab.click_partition();
    assert_eq!(tab.model().snapshot.offers, [Offer::SkipToSuspicion]);
    tab.send(Offer::SkipToSuspicion);
    assert_says(tab.caption(), "the sides suspect each other");
    assert_eq!(tab.cluster().nodes[C.index()].suspects, [A, B, E]);
    assert_says(tab.write_at(C, "blue").description, "ok: 1 replica and 1 fallback acknowledged");
}

#[test]
fn a_hint_is_kept_for_a_crashed_node_and_delivered_when_it_is_back() {
    let mut tab = with_sloppy_quorum();
    let hints = |model: &ViewModel| {
        model.snapshot.frame.nodes.iter().flat_map(|node| node.hints.clone()).collect::<Vec<_>>()
    };
    tab.send(Command::Crash(A));
    tab.send(Offer::SkipToSuspicion);
    assert!(tab.write_at(C, "blue").ok);
    tab.play_until(|model| hints(model) == [(A, 1)]);
    assert_eq!(tab.operation().hints.len(), 1);
    tab.send(Command::Restart(A));
    tab.play_until(|model| hints(model).is_empty());
    assert_eq!(tab.values_at(A), ["blue"]);
}

#[test]
fn a_node_joins_only_with_gossip_and_nodes_that_leave_are_off_the_ring() {
    let mut tab = Tab::quiet();
    let newcomer = NodeId(5);
    tab.send(Command::Join(newcomer));
    assert_says(tab.notice(), "gossip, which is off");
    tab.send(Message::SwitchMechanism(Mechanism::Gossip, true));
    tab.send(Command::Join(newcomer));
    assert_eq!(tab.model().snapshot.members.len(), 6, "it is shown before it has tokens");
    tab.set_speed("10");
    tab.play_until(|model| {
        model.snapshot.frame.nodes[newcomer.index()].status == ringside_lab::Status::Normal
    });
    assert_eq!(tab.viewer.lab().tokens().len(), 48);
    tab.play_for_ms(5_000);
    tab.send(Command::Leave(B));
    tab.play_until(|model| model.snapshot.members == [A, C, D, E, newcomer]);
    assert_eq!(tab.viewer.lab().tokens().len(), 40);
}

#[test]
fn a_replica_that_missed_a_write_is_behind_until_it_is_repaired() {
    let mut tab = Tab::quiet();
    tab.send(Command::Crash(A));
    tab.write_at(C, "blue");
    tab.send(Command::Restart(A));
    assert_eq!(
        lagging_copy_counts(tab.viewer.lab())[A.index()],
        0,
        "the write could still be on its way"
    );
    tab.play_for_ms(1_500);
    assert_eq!(lagging_copy_counts(tab.viewer.lab()), [1, 0, 0, 0, 0]);
    tab.read_at(A);
    tab.play_for_ms(100);
    assert_eq!(lagging_copy_counts(tab.viewer.lab()), [0; 5]);
    assert_eq!(tab.operation().repairs.len(), 1);
}

#[test]
fn the_settings_are_in_a_shared_link() {
    let mut tab = with_sloppy_quorum();
    let other = Browser::default().open(&tab.share());
    assert_eq!(other.cluster().settings, tab.cluster().settings);
    assert_eq!(other.moment(), tab.moment());
}

#[test]
fn a_step_ends_although_the_timers_of_hinted_handoff_run_for_ever() {
    let mut tab = Tab::quiet();
    tab.send(Message::SwitchMechanism(Mechanism::HintedHandoff, true));
    tab.play_for_ms(2_000);
    tab.step();
    assert_says(tab.notice(), "Nothing is left to happen");
}

#[test]
fn a_hint_whose_node_is_gone_is_not_said_to_be_for_its_receiver() {
    for departure in ["Remove", "Restart"] {
        let mut tab = crate::versions::after_the_opening_and_a_write();
        tab.send(Message::SwitchMechanism(Mechanism::HintedHandoff, true));
        tab.send(Command::Crash(B));
        tab.click_write();
        tab.wait_until(|model| model.snapshot.ring.caption.detail.contains("a hint for B"));
        tab.act_on(B, departure);
        tab.wait_until(|model| model.snapshot.ring.caption.headline.contains("delivers its hint"));
        let detail = tab.model().snapshot.ring.caption.detail.clone();
        if departure == "Remove" {
            assert!(detail.starts_with("B is gone, so "), "{detail}");
            assert_says(detail, "passes its hint to the key’s present replicas.");
        } else {
            assert_says(detail, "has kept a write that B had not confirmed.");
        }
    }
}

#[test]
fn a_hint_for_a_node_that_has_left_goes_to_the_present_replicas() {
    let mut tab = crate::versions::after_the_opening_and_a_write();
    tab.send(Message::SwitchMechanism(Mechanism::HintedHandoff, true));
    tab.send(Command::HoldHints);
    tab.send(Command::Crash(B));
    tab.click_write();
    tab.wait_until(|model| model.snapshot.ring.caption.detail.contains("a hint for B"));
    tab.act_on(B, "Restart");
    tab.act_on(B, "Leave");
    tab.play_for_ms(10_000);
    tab.send(Command::DeliverHints);
    tab.wait_until(|model| model.snapshot.ring.caption.headline.contains("delivers its hint"));
    assert_says(tab.caption(), "B is gone, so D passes its hint to the key’s present replicas.");
}
