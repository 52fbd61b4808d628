//! The coordinator that the user chooses.

use ringside_lab::{Command, NodeId, Person};
use ringside_viewer::Message;
use ringside_viewer::pictures::scene_of;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;

use crate::harness::{A, B, C, D, E, Tab, assert_says};
use crate::lecture::{after_one_write, click};
use crate::pictures::{SIZES, assert_readable, scene_texts};

fn chosen(tab: &Tab) -> Option<NodeId> {
    tab.model().form.chosen_coordinator
}

#[test]
fn every_write_through_the_chosen_coordinator_loses_its_acknowledgement() {
    let mut tab = after_one_write();
    tab.set_quorum(3, 1, 3);
    tab.act_on(B, "Cut B → C");
    tab.act_on(C, "Coordinate");
    assert_says(tab.caption(), "Write and Read now go through C.");
    for _ in 0..3 {
        click(&mut tab, Message::Request(Verb::Put), "It got 2 of 3 votes");
        assert_eq!(tab.operation().coordinator, Some(C));
    }
    tab.look(ViewKind::Versions);
    tab.act_on(C, "Coordinate");
    assert_says(tab.caption(), "The coordinator is chosen automatically again.");
    assert_eq!(chosen(&tab), None);
}

#[test]
fn the_ring_marks_the_chosen_coordinator_also_during_a_partition() {
    let mut tab = after_one_write();
    for is_partitioned in [false, true] {
        if is_partitioned {
            tab.click_partition();
        }
        for node in [A, B, C, D, E] {
            tab.act_on(node, "Coordinate");
            click(&mut tab, Message::Request(Verb::Get), "The read gets");
            assert_readable(&tab, "a chosen coordinator");
            for size in SIZES {
                let texts = scene_texts(&scene_of(&tab.viewer, size).expect("a ring"));
                assert!(texts.contains(&format!("through {node}")), "{node}, {size:?}: {texts:?}");
            }
        }
    }
}

#[test]
fn undo_takes_back_the_choice_and_leaves_the_run() {
    let mut tab = after_one_write();
    tab.act_on(C, "Coordinate");
    tab.act_on(D, "Coordinate");
    tab.play_for_ms(100);
    let moment = tab.moment();
    for earlier in [Some(C), None] {
        tab.send(Message::Undo);
        assert_eq!(chosen(&tab), earlier);
        assert_eq!(tab.moment(), moment);
    }
}

#[test]
fn ben_writes_on_his_own_side() {
    let mut tab = after_one_write();
    tab.set_quorum(3, 1, 1);
    tab.act_on(B, "Coordinate");
    tab.click_partition();
    click(&mut tab, Message::RequestAs(Person::SECOND, Verb::Put), "Ben’s write succeeds");
    assert_eq!(tab.operation().coordinator, Some(C));
    click(&mut tab, Message::Request(Verb::Put), "Ann’s write succeeds");
    assert_eq!(tab.operation().coordinator, Some(B));
}

#[test]
fn a_crashed_coordinator_stays_chosen() {
    let mut tab = after_one_write();
    tab.act_on(D, "Coordinate");
    tab.act_on(D, "Crash");
    click(&mut tab, Message::Request(Verb::Put), "The chosen coordinator D is down.");
    assert!(!tab.outcome().ok);
    tab.send(Command::Restart(D));
    click(&mut tab, Message::Request(Verb::Put), "succeeds");
    assert_eq!(tab.operation().coordinator, Some(D));
}

#[test]
fn a_coordinator_that_is_gone_is_given_up_until_that_is_undone() {
    for actions in [&["Leave"][..], &["Crash", "Remove"]] {
        let mut tab = after_one_write();
        tab.act_on(D, "Coordinate");
        for action in actions {
            tab.act_on(D, action);
        }
        tab.play_until(|model| !model.snapshot.members.contains(&D));
        assert_says(tab.caption(), "D is not in the ring, so it cannot coordinate.");
        assert_eq!(chosen(&tab), None);
        tab.send(Message::Undo);
        assert_eq!(chosen(&tab), Some(D));
    }
}
