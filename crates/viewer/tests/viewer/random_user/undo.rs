//! After a random user's actions, Undo leads back through every earlier state, and Redo forward again. A reload ends only the
//! undoing of a lecture's changes.

use std::rc::Rc;

use proptest::prelude::*;
use proptest::sample::{Index, select};
use ringside_lab::{Command, Instant, NodeId, Scenario};
use ringside_teaching::lecture::Lecture;
use ringside_test_size::large_size;
use ringside_viewer::modes::lecture::{LectureChange, LectureMessage};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::lecture::Stop;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::timeline_position::RunName;
use ringside_viewer::{Mechanism, Message, TimeMessage};

use super::actions::Action;
use crate::harness::Tab;
use crate::same_screen::settle;

/// The run that the user has made: its scenario with the shown branch's commands, and the names of all branches.
type MadeRun = (Scenario, Rc<Vec<RunName>>);

#[derive(Clone, Debug, PartialEq)]
struct Made {
    run: MadeRun,
    lecture: Option<Rc<Lecture>>,
}

#[derive(Clone, Debug)]
enum Move {
    Act(Action),
    /// Clicks a step of the outline.
    Select(Index),
    Reload,
}

fn made(tab: &mut Tab) -> Made {
    settle(tab);
    let snapshot = tab.model().snapshot.clone();
    // Time that has only passed is nothing that the user made.
    let scenario = Scenario {
        saved_at: None,
        story: None,
        duration: tab.model().scenario.duration,
        ..tab.viewer.saved_scenario()
    };
    Made {
        run: (scenario, snapshot.position.branch_names.clone()),
        lecture: snapshot.lecture.as_ref().map(|frame| frame.lecture.clone()),
    }
}

fn moves() -> impl Strategy<Value = Vec<Move>> {
    let send = |messages: Vec<Message>| {
        select(messages).prop_map(|message| Move::Act(Action::Send(message)))
    };
    let actions = vec![
        Message::Request(Verb::Put),
        Message::Request(Verb::Get),
        Command::Crash(NodeId(1)).into(),
        Command::Restart(NodeId(1)).into(),
        Command::Partition(vec![NodeId(0)]).into(),
        Command::Quorum { n: 3, r: 2, w: 2 }.into(),
        Message::SwitchMechanism(Mechanism::SloppyQuorum, true),
        Message::AddNode,
    ];
    let runs = [
        RunMessage::Reset,
        RunMessage::SetSeed(7),
        RunMessage::SetSeed(8),
        RunMessage::SetReplicas(2),
    ];
    let changes = [
        LectureChange::AddStep,
        LectureChange::AddStep,
        LectureChange::NewPart,
        LectureChange::DeleteStep,
        LectureChange::DeletePart,
        LectureChange::MoveStep { forward: false },
        LectureChange::AddReadyPart("?tour=2".to_owned()),
        LectureChange::AddReadyPart("?lesson=keys".to_owned()),
    ];
    let one_move = prop_oneof![
        6 => send(actions),
        2 => send(runs.map(Message::from).into()),
        4 => send(changes.map(|change| LectureMessage::Change(change).into()).into()),
        1 => send((0..3).map(|index| TimeMessage::SwitchBranch(index).into()).collect()),
        2 => any::<Index>().prop_map(|index| Move::Act(Action::Scrub(index))),
        3 => Just(Move::Act(Action::Wait(1_000))),
        2 => any::<Index>().prop_map(Move::Select),
        1 => Just(Move::Reload),
    ];
    prop::collection::vec(one_move, 1..25)
}

/// Makes the moves, and lists the states to which Undo must lead, oldest first.
fn perform(tab: &mut Tab, moves: &[Move]) -> Vec<Made> {
    let mut earlier: Vec<Made> = Vec::new();
    // For each of those states, whether a reload drops it, because only the lecture has changed since.
    let mut are_edits = Vec::new();
    for one_move in moves {
        let before = made(tab);
        let frame = tab.model().snapshot.lecture.clone();
        let mut is_deletion = false;
        match one_move {
            Move::Act(action) => {
                if !matches!(action, Action::Send(_) | Action::Scrub(_)) {
                    tab.play();
                }
                action.perform(tab);
                let deletes = |change: &LectureChange| {
                    matches!(change, LectureChange::DeleteStep | LectureChange::DeletePart)
                };
                if matches!(action, Action::Send(Message::Lecture(LectureMessage::Change(change))) if deletes(change))
                {
                    // After a reload, Undo ends at a deletion.
                    are_edits.fill(true);
                    is_deletion = true;
                }
            }
            Move::Select(index) => {
                let Some(frame) = frame.filter(|frame| !frame.is_away) else { continue };
                let part = index.index(frame.lecture.parts.len().max(1));
                tab.send(LectureMessage::GoTo(Stop::start_of(part)));
                continue;
            }
            Move::Reload => {
                tab.reload();
                assert_eq!(made(tab), before, "a reload keeps what she made");
                let mut is_edit = std::mem::take(&mut are_edits).into_iter();
                earlier.retain(|_| is_edit.next() == Some(false));
                earlier.iter_mut().for_each(|state| state.lecture.clone_from(&before.lecture));
                are_edits = vec![false; earlier.len()];
            }
        }
        let after = made(tab);
        if after != before {
            are_edits.push(is_deletion || after.run == before.run);
            earlier.push(before);
        }
    }
    earlier
}

fn assert_undo_and_redo_pass_all_states(mut tab: Tab, moves: &[Move]) {
    let mut expected = perform(&mut tab, moves);
    // Redo shows an action, even if the user had gone back to before it.
    let is_rewound = |tab: &Tab| tab.now() < tab.model().snapshot.position.furthest;
    let moment =
        |tab: &Tab| -> Option<(Instant, String)> { (!is_rewound(tab)).then(|| tab.moment()) };
    let mut passed = Vec::new();
    while tab.model().can_undo {
        passed.push((made(&mut tab), moment(&tab)));
        tab.send(Message::Undo);
        let state = made(&mut tab);
        expected.pop_if(|last| *last == state);
    }
    assert!(
        expected.is_empty(),
        "Undo has missed {} states, last {:?}",
        expected.len(),
        expected.last()
    );
    while let Some((state, at)) = passed.pop() {
        tab.send(Message::Redo);
        assert_eq!(made(&mut tab), state);
        assert!(at.is_none_or(|at| at == tab.moment()));
    }
    assert!(!tab.model().can_redo);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(large_size(16, 40, 2_000)))]

    #[test]
    fn undo_and_redo_pass_every_state_of_a_run(moves in moves()) {
        assert_undo_and_redo_pass_all_states(Tab::quiet(), &moves);
    }

    #[test]
    #[ignore = "a long run: `cargo xtask test --all` includes it"]
    fn undo_and_redo_pass_every_state_of_a_lecture(moves in moves()) {
        assert_undo_and_redo_pass_all_states(Tab::with_new_lecture(), &moves);
    }
}
