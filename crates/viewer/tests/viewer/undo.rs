//! Undo and Reset, and the notices that must disappear when they are no longer true.

use ringside_lab::{Command, Person};
use ringside_viewer::drawing::Point;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::{FormMessage, Mechanism, Message, TimeMessage};

use crate::harness::{A, Browser, C, D, Tab, assert_says};

fn at_first_answer() -> Tab {
    let mut tab = Tab::first_visit();
    tab.wait_until(|model| !model.playing);
    tab
}

#[test]
fn undo_takes_back_one_whole_action_after_the_other() {
    let mut tab = at_first_answer();
    assert!(!tab.model().can_undo);
    let actions: [Message; 5] = [
        Message::Request(Verb::Put),
        Message::SwitchMechanism(Mechanism::SloppyQuorum, true),
        Offer::Partition.into(),
        Message::RequestAs(Person::SECOND, Verb::Put),
        Message::AddNode,
    ];
    let mut before = Vec::new();
    for action in actions {
        before.push((tab.moment(), tab.model().form.clone(), tab.model().snapshot.offers.clone()));
        tab.send(action);
        tab.wait_ms(1_000);
        tab.pause();
    }
    while let Some(state) = before.pop() {
        tab.send(Message::Undo);
        assert_eq!(
            (tab.moment(), tab.model().form.clone(), tab.model().snapshot.offers.clone()),
            state
        );
        assert_eq!(
            (tab.model().snapshot.position.furthest, tab.model().playing),
            (tab.now(), false)
        );
        assert_eq!(Browser::default().open(&tab.share()).moment(), tab.moment());
    }
    assert!(!tab.model().can_undo);
    assert_says(tab.caption(), "a stale value");
}

#[test]
fn undo_of_an_action_in_the_past_returns_to_the_run_with_its_future() {
    let mut tab = Tab::quiet();
    tab.write_at(C, "one");
    let end = tab.moment();
    tab.send(TimeMessage::StepBack);
    tab.send(Command::Crash(A));
    assert_eq!(tab.model().snapshot.position.branch_names.len(), 2);
    tab.send(Message::Undo);
    tab.send(TimeMessage::ToEnd);
    assert_eq!((tab.model().snapshot.position.branch_names.len(), tab.moment()), (1, end));
}

#[test]
fn undo_returns_from_a_reset_once_and_never_leaves_the_app() {
    let mut tab = at_first_answer();
    tab.send(Command::Crash(C));
    tab.send(RunMessage::Reset);
    assert!(tab.is_up(C) && tab.model().can_undo);
    tab.send(Message::Undo);
    assert!(!tab.is_up(C));
    tab.send(Message::Undo);
    assert!(tab.is_up(C) && !tab.model().can_undo);
}

#[test]
fn reset_and_the_logo_forget_the_person_the_key_and_the_value() {
    for message in [RunMessage::Reset, RunMessage::ReplayOpening] {
        let mut tab = at_first_answer();
        tab.send(FormMessage::SetPerson(Person::SECOND));
        tab.send(FormMessage::SetCoordinator(Some(D)));
        tab.send(FormMessage::SetValue("milk and eggs".to_owned()));
        tab.type_key("cart");
        tab.click_write();
        tab.send(message);
        let form = tab.model().form.clone();
        assert_eq!((form.person, form.key.as_str(), form.through), (Person::FIRST, "colour", None));
        assert_ne!(form.value, "milk and eggs");
        assert_eq!([A, C].map(|node| tab.values_at(node)), [["blue"], ["blue"]]);
    }
}

#[test]
fn back_after_the_first_actions_leads_to_the_opening_and_forward_to_the_run() {
    let mut tab = at_first_answer();
    tab.send(Command::Crash(C));
    tab.wait_ms(1_000);
    assert_eq!(tab.history_length(), 2);
    tab.back();
    assert!(tab.is_up(C) && tab.model().snapshot.opening.is_some());
    tab.forward();
    assert!(!tab.is_up(C));
}

#[test]
fn a_write_in_the_past_of_the_opening_keeps_the_caption() {
    let mut tab = at_first_answer();
    let line = tab.model().snapshot.position.columns.clone();
    tab.send(TimeMessage::ToColumn(line[line.len() - 2].clone()));
    tab.click_write();
    tab.wait_ms(30_000);
    assert_says(tab.caption(), "Ann’s write succeeds after");
    assert_eq!(tab.cluster().totals.reads.ok, 0, "the opening's read is cancelled");
}

#[test]
fn only_a_change_of_the_quorum_lets_the_opening_go_on() {
    let mut tab = at_first_answer();
    tab.set_quorum(3, 2, 2);
    tab.wait_ms(3_000);
    tab.click_partition();
    let operations = tab.model().snapshot.position.columns.len();
    tab.wait_ms(20_000);
    assert_eq!(
        (tab.model().snapshot.opening, tab.model().snapshot.position.columns.len()),
        (None, operations)
    );
}

#[test]
fn an_answer_ends_with_a_change_of_the_cluster_or_a_measurement() {
    for message in [Message::from(Command::Crash(D)), Message::TakeOffer(Offer::Measure)] {
        let mut tab = at_first_answer();
        assert!(tab.model().snapshot.ring.answer.is_some());
        tab.send(message);
        tab.wait_ms(500);
        assert_eq!(tab.model().snapshot.ring.answer, None);
    }
}

#[test]
fn skipped_time_is_reported_for_a_few_seconds() {
    let mut tab = at_first_answer();
    tab.send(Message::SwitchMechanism(Mechanism::SloppyQuorum, true));
    tab.click_partition();
    tab.wait_until(|model| model.snapshot.skipped_time.is_some_and(|passed| passed.to.is_some()));
    tab.wait_ms(3_500);
    assert_eq!(tab.model().snapshot.skipped_time, None);
}

#[test]
fn a_dragged_line_lasts_as_long_as_its_partition() {
    let mut tab = at_first_answer();
    let line = [Point { x: -300.0, y: 60.0 }, Point { x: 300.0, y: 90.0 }];
    tab.send(Message::DrawPartition(vec![C, D], line));
    tab.type_key("cart");
    assert_eq!(
        (tab.model().snapshot.dragged_partition_line, &tab.model().snapshot.sides[1][..]),
        (Some(line), &[C, D][..])
    );
    tab.send(Command::Heal);
    tab.send(Command::Partition(vec![C, D]));
    assert_eq!(tab.model().snapshot.dragged_partition_line, None);
}

#[test]
fn each_change_of_the_ring_is_one_entry() {
    let mut tab = at_first_answer();
    tab.click_write();
    tab.outcome();
    let changes = [1, 8, 64].map(|count| RunMessage::SetVirtualNodes(TokenChoice::Random(count)));
    let last = [RunMessage::SetWeight(C, 4), RunMessage::SetVirtualNodes(TokenChoice::Even)];
    let mut rings = Vec::new();
    for change in changes.into_iter().chain(last) {
        rings.push(tab.model().scenario.cluster.tokens.clone());
        tab.send(change);
    }
    for ring in rings.into_iter().rev() {
        tab.send(Message::Undo);
        assert_eq!(tab.model().scenario.cluster.tokens, ring);
    }
}

#[test]
fn undo_and_redo_show_the_key_of_the_request_that_they_change() {
    let mut tab = at_first_answer();
    for key in ["cart", "cart", "oops"] {
        tab.type_key(key);
        tab.click_write();
        tab.outcome();
    }
    tab.type_key("other");
    let mut shown_key = |message| {
        tab.send(message);
        tab.model().selection.key.clone()
    };
    assert_eq!([const { Message::Undo }; 3].map(&mut shown_key), ["oops", "cart", "cart"]);
    assert_eq!([const { Message::Redo }; 3].map(&mut shown_key), ["cart", "cart", "oops"]);
    assert_eq!(tab.operation().key, "oops");
}

#[test]
fn redo_of_a_setting_returns_to_the_key_that_was_shown() {
    let mut tab = Tab::scenario("partition");
    tab.play_for_ms(5_000);
    tab.set_quorum(3, 1, 1);
    tab.type_key("k19");
    tab.pause();
    tab.send(Message::Undo);
    assert_ne!(tab.model().selection.key, "k19");
    tab.send(Message::Redo);
    assert_eq!(tab.model().selection.key, "k19");
}
