//! One lecture of twenty steps on one run, and the side paths on which a class could lose its thread.

use ringside_lab::pace::next_change_before_rest;
use ringside_lab::story::Picture;
use ringside_lab::{Command, NodeId, Person};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{FormMessage, LayoutMessage, Mechanism, Message, ViewFrame};

use crate::harness::{Tab, assert_says};
use crate::random_user::check_linked_views;

const C: NodeId = NodeId(2);

/// Plays until the last action has had its effects, and checks that every view still follows the teacher's key.
pub(crate) fn settle(tab: &mut Tab) {
    let request = tab.cluster().operation.map(|operation| operation.request);
    tab.play();
    while next_change_before_rest(tab.viewer.lab(), "colour", request).is_some() {
        tab.frame();
    }
    tab.pause();
    assert_eq!(tab.model().form.key, "colour");
    check_linked_views(tab);
}

#[track_caller]
pub(crate) fn click(tab: &mut Tab, message: impl Into<Message>, caption: &str) {
    match message.into() {
        Message::TakeOffer(offer) => tab.take(offer),
        message => tab.send(message),
    }
    settle(tab);
    assert_says(tab.caption(), caption);
}

pub(crate) fn tiles(tab: &Tab) -> String {
    tab.model().snapshot.tiles.iter().map(|tile| &*tile.line).collect::<Vec<_>>().join(" | ")
}

pub(crate) fn after_one_write() -> Tab {
    let mut tab = Tab::first_visit();
    click(&mut tab, Message::Request(Verb::Put), "write succeeds");
    tab
}

/// Steps 1 to 5: a write, a stale read, a partition, Ben's stale read, and a conflict.
fn make_a_conflict(tab: &mut Tab) {
    // A replica lags only if its message is slower than the whole write.
    let lags = (0..5).any(|_| {
        settle(tab);
        tab.click_write();
        tab.outcome();
        matches!(tab.model().snapshot.offers[..], [Offer::ReadFrom(_)])
    });
    assert!(lags, "a read from the lagging replica is offered");
    click(tab, tab.model().snapshot.offers[0], "a stale value");
    tab.click_partition();
    click(tab, Message::Request(Verb::Put), "Ann’s write succeeds");
    click(tab, Message::RequestAs(Person::SECOND, Verb::Get), "a stale value");
    assert_says(tab.scene().description, "Ann wrote");
    click(tab, Message::RequestAs(Person::SECOND, Verb::Put), "but C has kept the value");
    click(tab, Offer::RewindWithW(1), "Ben’s write succeeds");
    assert_says(tab.caption(), "W is now 1.");
    assert_says(
        tiles(tab),
        "partitioned | 2 lost | 2 conflicting versions | A and C differ in 1 key",
    );
}

/// Steps 6 to 12: the siblings are read and merged, and anti-entropy repairs two lost writes.
fn merge_and_repair(tab: &mut Tab) {
    click(tab, Offer::Heal, "conflicting versions");
    tab.look(ViewKind::Versions);
    assert!(tab.caption().starts_with("Each vector clock is ahead somewhere"));
    click(tab, Message::Request(Verb::Get), "The read gets");
    assert_says(tab.scene().description, "read by Ann");
    tab.send(FormMessage::SetValue("brown".to_owned()));
    tab.take(Offer::Merge);
    tab.play_until(|model| model.caption.to_string().starts_with("The write of brown replaces"));
    settle(tab);
    click(tab, Command::Crash(C), "C is down");
    click(tab, Message::Request(Verb::Put), "write succeeds");
    click(tab, Command::Restart(C), "C is back");
    tab.look(ViewKind::Merkle);
    compare_trees(tab);
    click(tab, Offer::AddKeysAndLoseWrite, "each hash above it. C missed the write.");
    assert_says(tab.caption(), "The trees now have 32 leaves:");
    compare_trees(tab);
}

fn compare_trees(tab: &mut Tab) {
    tab.take(Offer::CompareTrees);
    tab.wait_ms(15_000);
    assert_says(tab.caption(), "A had the newer “colour”. Only 1 key of this range was sent.");
}

/// Steps 13 to 19: traffic, other quorums, the SLOs, and then the teacher's key again.
fn go_on_under_traffic(tab: &mut Tab) {
    tab.look(ViewKind::Staleness);
    click(tab, Message::SwitchTraffic(true), "Traffic is on");
    tab.play_for_ms(6_000);
    assert_says(tab.caption(), "% of the reads are stale");
    tab.set_quorum(3, 2, 2);
    tab.play_for_ms(6_000);
    assert_says(tiles(tab), ": 0% stale");
    tab.send(LayoutMessage::ShowPicture(Picture::Slos));
    assert_says(tab.caption(), "No read has been stale for 6 s.");
    assert_says(tab.caption(), "no alert is left by about");
    tab.look(ViewKind::Ring);
    click(tab, Message::Request(Verb::Get), "The read gets blue.");
    let before = tab.now();
    tab.play();
    tab.wait_ms(20_000);
    assert!(tab.now().since(before).as_ms() > 19_000.0, "traffic does not slow time down");
    assert_says(tab.caption(), "The read gets blue.");
    click(tab, Message::AddNode, "Gossip is now on.");
    tab.look(ViewKind::Versions);
    click(tab, Offer::MakeConflict, "the writes are concurrent");
    tab.look(ViewKind::Merkle);
    let model = tab.model();
    let ViewFrame::Merkle(trees) = &model.snapshot.view_frame else { panic!("no trees") };
    let ends = trees.exchange_frame.as_ref().expect("two replicas").ends;
    assert!(!ends.contains(&C), "C has handed the key over, so its old exchange is not shown");
    click(tab, Message::SwitchTraffic(false), "Traffic is off");
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_lecture_of_twenty_steps_keeps_its_thread() {
    let mut tab = after_one_write();
    make_a_conflict(&mut tab);
    let first_steps = tab.model().snapshot.position.columns.clone();
    merge_and_repair(&mut tab);
    go_on_under_traffic(&mut tab);
    assert!(
        tab.model().snapshot.position.columns.starts_with(&first_steps),
        "each step keeps its column"
    );
    let lecture = tab.moment();
    for way_back in [RunMessage::SetVirtualNodes(TokenChoice::Even).into(), Message::Undo] {
        for counts in [&[][..], &[7, 6], &[3, 9, 6]] {
            tab.send(RunMessage::SetVirtualNodes(TokenChoice::Random(8)));
            counts.iter().for_each(|count| tab.send(RunMessage::SetNodeCount(*count)));
            assert_ne!(tab.moment(), lecture);
            // Each change of the ring is one step of Undo.
            let count = if matches!(way_back, Message::Undo) { counts.len() + 1 } else { 1 };
            (0..count).for_each(|_| tab.send(way_back.clone()));
            assert_eq!(tab.moment(), lecture, "{way_back:?} after {counts:?}");
        }
    }
}

#[test]
fn every_view_says_that_a_write_has_failed() {
    let mut tab = after_one_write();
    tab.click_partition();
    for view in ViewKind::ALL {
        tab.look(view);
        click(&mut tab, Message::RequestAs(Person::SECOND, Verb::Put), "fails");
        assert!(tab.caption().starts_with("Ben’s write fails."), "{view:?}: {}", tab.caption());
    }
    tab.look(ViewKind::Versions);
    assert_says(tab.scene().description, "write failed");
}

#[test]
fn ben_writes_another_value_and_his_failed_attempts_leave_no_sibling() {
    for (verb, conflict) in [(Verb::Put, "milk and eggs"), (Verb::Delete, "the delete and milk")] {
        let mut tab = after_one_write();
        tab.send(FormMessage::SetValue("milk".to_owned()));
        tab.click_partition();
        click(&mut tab, Message::Request(verb), "succeeds");
        for _ in 0..2 {
            click(&mut tab, Message::RequestAs(Person::SECOND, Verb::Put), "fails");
        }
        click(&mut tab, Offer::RewindWithW(1), "succeeds");
        click(&mut tab, Offer::Heal, &format!("conflicting versions: {conflict}."));
        tab.set_quorum(3, 3, 1);
        click(&mut tab, Message::Request(Verb::Get), &format!("siblings: {conflict}."));
        assert_says(tab.scene().description, "Ben wrote");
    }
}

#[test]
fn a_wipe_says_that_it_has_destroyed_a_hint() {
    let mut tab = after_one_write();
    tab.send(Message::SwitchMechanism(Mechanism::HintedHandoff, true));
    click(&mut tab, Command::Crash(C), "C is down");
    click(&mut tab, Message::Request(Verb::Put), "keeps a hint");
    let holder = tab.operation().hints[0].holder;
    click(&mut tab, Command::Wipe(holder), "1 hint was destroyed.");
}

#[test]
fn a_measurement_gives_its_own_result_also_under_traffic() {
    let mut tab = after_one_write();
    tab.send(Message::SwitchTraffic(true));
    tab.play_for_ms(3_000);
    let before = tab.cluster().totals.stale_reads;
    tab.send(Message::TakeOffer(Offer::Measure));
    tab.wait_until(|model| model.caption.to_string().contains("Measured"));
    let stale = tab.cluster().totals.stale_reads - before;
    assert_says(tab.caption(), &format!("000 reads, {stale} got a stale value"));
}

#[test]
fn the_staleness_tile_counts_every_read_since_the_quorum_changed() {
    let mut tab = after_one_write();
    tab.set_quorum(3, 3, 2);
    assert_says(tiles(&tab), "none answered");
    click(&mut tab, Message::Request(Verb::Get), "The read gets");
    assert_says(tiles(&tab), "0 of 1 stale");
    click(&mut tab, Message::SwitchMechanism(Mechanism::HintedHandoff, true), "handoff is on");
    assert_says(tiles(&tab), "0 of 1 stale");
}
