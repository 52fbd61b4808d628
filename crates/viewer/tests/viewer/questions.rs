//! Questions that a class asks. Each is answered within four clicks, not counting Write and Read.

use ringside_lab::settings::Order;
use ringside_lab::{Command, MessageKind, Person};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Mechanism, Message, SelectionMessage};

use crate::harness::{A, B, C, D, Tab, assert_says};
use crate::ring::{assert_shows, free_play};

fn write(tab: &mut Tab) -> bool {
    tab.click_write();
    tab.outcome().ok
}

fn why(tab: &mut Tab) -> Vec<String> {
    tab.send(Message::Explain(tab.operation().request));
    tab.explanation().reasons
}

/// Writes through A, and stops time when the write has left A.
pub(crate) fn mid_write() -> Tab {
    let mut tab = free_play();
    tab.act_on(A, "Coordinate");
    tab.click_write();
    tab.play_until(|model| {
        model.snapshot.frame.operation.as_ref().is_some_and(|write| write.coordinator.is_some())
    });
    tab
}

#[test]
fn why_those_three_nodes() {
    assert_says(free_play().caption(), "The next 3 nodes clockwise are its replicas: A, B and C.");
}

#[test]
fn where_does_another_key_live() {
    let mut tab = free_play();
    tab.type_key("fruit");
    assert_says(tab.caption(), "its replicas: D, E and A.");
    assert_shows(&tab, &["key “fruit”"]);
}

#[test]
fn what_does_b_store_in_all() {
    let mut tab = free_play();
    tab.send(SelectionMessage::InspectNode(B));
    let card = tab.model().snapshot.node.clone().expect("the panel is open");
    let disk = tab.viewer.lab().cluster().node(B).expect("a node").disk;
    assert_eq!(card.contents.keys.len(), disk.iter().count());
    let first = &card.contents.keys[0];
    assert_eq!(first.key, "colour");
    assert_eq!(
        (first.versions[0].value.as_deref(), &*first.versions[0].stamp),
        (Some("blue"), "[A:1]")
    );
}

#[test]
fn what_if_the_coordinator_dies_mid_write() {
    let mut tab = mid_write();
    tab.act_on(A, "Crash");
    assert_says(tab.caption(), "The coordinator A crashed before it had a quorum.");
    tab.outcome();
    assert_says(tab.caption(), "Ann gets no answer.");
    assert_eq!(
        why(&mut tab),
        [
            "The coordinator A crashed before it had a quorum.",
            "B and C replied, but no coordinator was left to count the votes.",
            "A, B and C stored yellow anyway, so a later read may see it.",
        ]
    );
}

#[test]
fn what_if_two_replicas_are_down() {
    let mut tab = free_play();
    tab.act_on(B, "Crash");
    tab.act_on(C, "Crash");
    assert_says(tab.caption(), "Without B and C, no write of this key can reach its quorum.");
    assert!(!write(&mut tab));
    assert_eq!(why(&mut tab)[1], "B and C were down.");
}

#[test]
fn what_if_n_is_five_now() {
    let mut tab = free_play();
    tab.set_quorum(5, 1, 2);
    assert_says(tab.scene().description, "D and E (replica, stale): nothing");
}

#[test]
fn what_moves_when_a_node_leaves_is_removed_or_joins() {
    for (actions, headline) in [
        (&["Leave"][..], "C has left the ring."),
        (&["Crash", "Remove"], "C is removed from the ring"),
    ] {
        let mut tab = free_play();
        actions.iter().for_each(|action| tab.act_on(C, action));
        tab.wait_until(|model| {
            let caption = model.caption.to_string();
            caption.contains(headline) && caption.contains("are now A, B and D.")
        });
    }
    let mut tab = free_play();
    tab.send(Message::AddNode);
    assert_says(tab.caption(), "F joins, and becomes a replica of 9 of 16 keys.");
    write(&mut tab);
    assert_eq!(
        tab.caption().contains("needs 3 votes instead of W = 2"),
        tab.operation().needed == 3
    );
}

#[test]
fn what_does_a_three_way_partition_do() {
    let mut tab = free_play();
    tab.set_quorum(3, 1, 1);
    tab.click_partition();
    tab.act_on(A, "Cut off");
    for person in Person::PLAYED {
        tab.send(Message::RequestAs(person, Verb::Put));
        assert!(tab.outcome().ok);
    }
    tab.send(Command::Heal);
    assert_says(tab.caption(), "conflicting versions");
    for node in [A, B, C] {
        tab.read_at(node);
        let model = tab.model();
        let answer = model.snapshot.ring.answer.as_ref().expect("the read is shown");
        assert!(
            !answer.missed.is_empty(),
            "{node} has only one of the three siblings: {}",
            tab.caption()
        );
        assert_says(tab.stale_count(), &format!(": {} of 1 stale", u8::from(answer.is_warning)));
        tab.send(Message::Undo);
    }
}

#[test]
fn what_does_a_one_way_partition_do() {
    let mut tab = free_play();
    tab.set_quorum(3, 1, 3);
    tab.act_on(C, "Cut C → A");
    assert_eq!(tab.caption(), "The link from C to A is cut. The link from A to C still works.");
    assert!(!tab.write_at(A, "yellow").ok);
    assert_eq!(why(&mut tab)[1], "C replied, but a partition blocked the reply.");
}

#[test]
fn what_is_in_that_message() {
    let mut tab = mid_write();
    let write = tab
        .viewer
        .lab()
        .in_flight()
        .find(|flight| flight.kind == MessageKind::Write)
        .expect("a write");
    tab.send(SelectionMessage::ToggleMessageMenu(write.id));
    let card = tab.model().snapshot.message.clone().expect("the card is open");
    let carried = &card.contents.keys[0];
    assert_eq!((&*carried.key, &*card.fate), ("colour", "It is held."));
    assert_eq!(
        (carried.versions[0].value.as_deref(), &*carried.versions[0].stamp),
        (Some("yellow"), "[A:2]")
    );
}

#[test]
fn where_is_the_vector_clock() {
    let mut tab = free_play();
    tab.write_at(B, "yellow");
    assert_shows(&tab, &["[A:1, B:1]"]);
}

#[test]
fn what_does_a_delete_do_and_can_the_value_come_back() {
    let mut tab = free_play();
    tab.send(Command::Crash(A));
    tab.send(Message::Request(Verb::Delete));
    tab.outcome();
    assert_says(tab.caption(), "leaves a tombstone");
    tab.send(Command::Restart(A));
    tab.read_at(A);
    assert_says(tab.caption(), "The read misses Ann’s own write, and gets blue, a stale value.");
}

#[test]
fn what_if_the_last_write_wins_instead() {
    let mut tab = free_play();
    tab.change_settings(|settings| settings.versions.order = Order::LastWriteWins);
    assert_says(tab.caption(), "The last write wins.");
    tab.look(ViewKind::Versions);
    tab.take(Offer::MakeConflict);
    tab.wait_until(|model| model.caption.to_string().contains("has a later timestamp than"));
}

#[test]
fn what_does_an_overloaded_node_do() {
    for node in [A, B, C] {
        let mut tab = free_play();
        tab.act_on(node, "Overload");
        assert_says(
            tab.caption(),
            "A quorum does not wait for a slow replica, but the clients of that node do.",
        );
        assert!(write(&mut tab));
        assert_says(tab.caption(), &format!("It did not wait for {node}."));
        tab.look(ViewKind::Staleness);
        tab.take(Offer::StartTraffic);
        tab.wait_ms(4_000);
        assert_says(tab.caption(), &format!("{node} is overloaded"));
    }
}

#[test]
fn what_if_there_are_twenty_nodes_or_any_other_number() {
    let mut tab = free_play();
    for count in [20, 100, 2, 1, 5] {
        tab.send(RunMessage::SetNodeCount(count));
        assert_eq!(tab.model().snapshot.members.len(), usize::from(count), "{}", tab.notice());
        assert!(write(&mut tab));
    }
}

#[test]
fn what_about_two_data_centres() {
    let mut tab = Tab::scenario("local-quorum");
    tab.click_partition();
    assert_shows(&tab, &["Centre 1", "Centre 2"]);
    let frame = tab.cluster();
    assert!(
        frame
            .cuts
            .iter()
            .all(|(from, to)| frame.nodes[from.index()].centre != frame.nodes[to.index()].centre)
    );
}

#[test]
fn what_if_the_node_with_the_hint_crashes() {
    let mut tab = free_play();
    tab.send(Message::SwitchMechanism(Mechanism::HintedHandoff, true));
    tab.act_on(C, "Crash");
    assert!(write(&mut tab));
    tab.play_until(|model| !model.snapshot.frame.nodes[D.index()].hints.is_empty());
    tab.act_on(D, "Crash");
    tab.act_on(C, "Restart");
    assert_says(tab.caption(), "C is stale, and its hint is on D, which is down.");
}

#[test]
fn why_does_anti_entropy_not_repair_a_wiped_node() {
    let mut tab = free_play();
    tab.act_on(C, "Wipe");
    tab.look(ViewKind::Merkle);
    assert_says(tab.caption(), "C is down, so the nodes cannot compare their trees.");
    assert_eq!(tab.model().snapshot.offers, [Offer::Restart(C)]);
}

#[test]
fn was_that_stale_read_against_the_guarantee() {
    let mut tab = Tab::first_visit();
    tab.wait_until(|model| model.snapshot.frame.totals.stale_reads > 0);
    tab.set_quorum(3, 2, 2);
    tab.open_panel(SidePanel::Guarantees);
    let statuses = tab.model().snapshot.invariant_statuses.clone().expect("the panel is open");
    assert_says(statuses[1].describe_guarantee(), "Guaranteed now, but not at");
}

#[test]
fn what_if_a_node_joins_during_a_partition() {
    let mut tab = free_play();
    tab.set_quorum(3, 3, 1);
    tab.click_partition();
    tab.send(Message::AddNode);
    assert_says(tab.caption(), "F joins");
    tab.play_for_ms(20_000);
    assert_says(tab.caption(), "The join is not complete, and F hears nothing from C and D.");
}
