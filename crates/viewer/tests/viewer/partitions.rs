//! Partitions: who reaches which side, and what the two sides then see.

use ringside_lab::{Command, Person};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::{FormMessage, Message, SelectionMessage, Shortcut};

use crate::harness::{A, B, C, D, E, Tab, assert_says};

#[test]
fn on_a_first_visit_ann_writes_on_the_side_where_she_is_drawn() {
    let mut tab = Tab::first_visit();
    tab.click_write();
    assert!(tab.outcome().ok);
    tab.click_partition();
    assert_eq!(tab.model().snapshot.sides, [vec![A, B, E], vec![C, D]]);
    // Without a side, the cluster would draw another coordinator for each request.
    for _ in 0..8 {
        tab.click_write();
        assert!(tab.outcome().ok, "{}", tab.caption());
        assert_eq!(tab.operation().coordinator, Some(A));
    }
    assert_eq!(tab.values_at(C).len(), 1);
    assert_eq!(tab.model().snapshot.ring.lagging_replicas, [C]);
}

#[test]
fn ben_reaches_only_the_other_side() {
    let mut tab = Tab::quiet();
    tab.click_partition();
    tab.send(Message::RequestAs(Person::SECOND, Verb::Put));
    assert_says(
        tab.outcome().description,
        "failed: only 1 of 3 replicas answered in time, 2 needed",
    );
    assert_eq!(
        (tab.operation().client, tab.operation().coordinator),
        (Person::SECOND.client(), Some(C))
    );
    tab.send(Command::Heal);
    assert_eq!((tab.model().form.person, tab.model().form.through), (Person::FIRST, None));
}

#[test]
fn a_coordinator_beyond_the_partition_is_asked_by_ben() {
    let mut tab = Tab::quiet();
    tab.click_partition();
    tab.write_at(C, "green");
    assert_eq!(tab.operation().client, Person::SECOND.client());
    tab.send(FormMessage::SetPerson(Person::SECOND));
    tab.write_at(E, "red");
    assert_eq!(tab.operation().client, Person::FIRST.client());
}

#[test]
fn a_crashed_replica_is_passed_over_but_not_for_one_on_the_other_side() {
    let mut tab = Tab::quiet();
    tab.click_partition();
    tab.send(Command::Crash(E));
    assert_eq!(tab.model().form.through, Some(A));
    tab.send(Command::Crash(A));
    tab.send(Command::Crash(B));
    tab.click_read();
    assert!(!tab.outcome().ok);
    assert_eq!(tab.operation().coordinator, None);
}

#[test]
fn selected_nodes_are_partitioned_unless_they_are_all() {
    let mut tab = Tab::quiet();
    tab.send(SelectionMessage::ToggleNode(B));
    assert_eq!(tab.model().snapshot.partition_command, Some(Command::Partition(vec![B])));
    for node in [A, C, D, E] {
        tab.send(SelectionMessage::ToggleNode(node));
    }
    assert_eq!(tab.model().snapshot.partition_command, None);
}

#[test]
fn a_failed_write_is_read_after_the_partition_is_healed() {
    let mut tab = Tab::quiet();
    tab.click_partition();
    assert!(!tab.write_at(C, "red").ok);
    tab.send(Command::Heal);
    assert_eq!(tab.read_at(C).versions[0].value.as_deref(), Some("red"));
}

#[test]
fn a_read_on_the_other_side_is_stale_with_r_and_w_1() {
    let mut tab = Tab::quiet();
    tab.set_quorum(3, 1, 1);
    tab.write_at(C, "one");
    tab.play_for_ms(100);
    tab.click_partition();
    assert!(tab.write_at(A, "two").ok);
    assert_says(tab.read_at(C).description, "ok: 1 of 3 replicas answered");
    assert!(
        tab.model().snapshot.ring.answer.as_ref().is_some_and(|answer| !answer.missed.is_empty())
    );
    assert_says(tab.log(), "the value is one");
    assert_says(tab.log(), "stale by 1 write");
    let columns = tab.model().snapshot.position.columns.clone();
    assert_eq!(columns.iter().map(|column| column.stale).sum::<u64>(), 1);
}

#[test]
fn writes_on_both_sides_are_read_as_siblings() {
    let mut tab = Tab::quiet();
    tab.write_at(C, "blue");
    tab.send(FormMessage::SetPerson(Person::SECOND));
    tab.click_partition();
    tab.write_at(A, "yellow");
    tab.open_panel(SidePanel::Request);
    let reader = tab.model().snapshot.client_reads.clone().expect("the form is open");
    assert_eq!(reader.unread[0].value.as_deref(), Some("yellow"), "the form foretells the sibling");
    tab.write_at(C, "green");
    tab.send(Command::Heal);
    tab.set_quorum(3, 3, 2);
    let mut values: Vec<_> =
        tab.read_at(A).versions.into_iter().filter_map(|version| version.value).collect();
    values.sort();
    assert_eq!(values, ["green", "yellow"]);
}

#[test]
fn the_notice_that_nothing_is_cut_ends_when_the_schedule_cuts() {
    let mut tab = Tab::scenario("partition");
    tab.send(Shortcut::Heal);
    assert_says(tab.notice(), "No link is cut");
    tab.play_until(|model| !model.snapshot.frame.cuts.is_empty());
    assert_eq!(tab.notice(), "");
}
