//! Time: speed, steps, seeks, marks and branches.

use std::assert_matches;
use std::rc::Rc;

use ringside_lab::guarantees::{Finding, Invariant};
use ringside_lab::timeline::MarkKind;
use ringside_lab::{Command, Instant};
use ringside_viewer::panels::readings::KeyVerdict;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{Shortcut, TimeMessage};

use crate::harness::{A, B, Tab, assert_says, at_ms};

fn played(name: &str, until_ms: u64) -> Tab {
    let mut tab = Tab::scenario(name);
    tab.play_to(at_ms(until_ms));
    tab
}

#[test]
fn the_clock_stands_still_in_a_pause_and_runs_at_the_chosen_speed() {
    let mut tab = Tab::scenario("healthy");
    tab.wait_ms(1_000);
    assert_eq!((tab.now(), tab.wants_frame), (Instant::ZERO, false));
    tab.set_speed("1-10");
    tab.play();
    tab.wait_ms(5_050);
    tab.pause();
    assert_eq!(tab.now(), at_ms(500));
}

#[test]
fn a_few_frames_a_second_bring_a_new_view() {
    let mut tab = Tab::scenario("healthy");
    tab.type_key("own");
    tab.play();
    let mut views = vec![tab.model()];
    for _ in 0..200 {
        tab.frame();
        views.push(tab.model());
    }
    views.dedup_by(|one, other| Rc::ptr_eq(one, other));
    assert!((20..=60).contains(&views.len()), "{} in ten seconds", views.len());
}

#[test]
fn a_past_moment_is_restored_exactly_and_so_is_the_run_after_it() {
    let mut tab = played("healthy", 3_000);
    tab.send(Command::Crash(B));
    let then = tab.moment();
    tab.play_to(at_ms(9_000));
    let last = tab.moment();
    tab.scrub_to(then.0);
    assert_eq!(tab.moment(), then);
    tab.scrub_to(at_ms(1_000));
    tab.play_until(|model| !model.snapshot.frame.nodes[B.index()].up);
    tab.send(TimeMessage::ToEnd);
    assert_eq!(tab.moment(), last);
    tab.send(Shortcut::ToStart);
    assert_eq!(tab.now(), Instant::ZERO);
}

#[test]
fn a_long_seek_keeps_the_last_picture_until_it_arrives() {
    let mut tab = Tab::scenario("healthy");
    tab.set_speed("1000");
    tab.play_to(at_ms(1_000_000));
    tab.send(Shortcut::ToStart);
    tab.browser.work_ms.set(100.0);
    tab.send(TimeMessage::ToMoment(at_ms(980_000)));
    assert!(tab.model().seeking.is_some());
    assert_eq!(tab.now(), Instant::ZERO);
    tab.wait_until(|model| model.seeking.is_none());
    assert_eq!(tab.now(), at_ms(980_000));
    tab.send(Shortcut::ToStart);
    tab.send(TimeMessage::ToMoment(at_ms(970_000)));
    tab.send(Command::Crash(B));
    assert_eq!((tab.now(), tab.is_up(B)), (at_ms(970_000), false), "a command completes the seek");
}

#[test]
fn jumps_lead_from_mark_to_mark_and_name_the_mark() {
    let mut tab = Tab::quiet();
    let mut moments = Vec::new();
    for node in [A, B] {
        tab.play_for_ms(100);
        tab.send(Command::Crash(node));
        moments.push(tab.now());
    }
    tab.play_for_ms(100);
    for moment in moments.iter().rev() {
        tab.send(Shortcut::ToMark { forward: false });
        assert_eq!(tab.now(), *moment);
    }
    assert_eq!(tab.model().reached_mark.map(|mark| mark.kind), Some(MarkKind::Fault));
    tab.send(Shortcut::ToMark { forward: false });
    assert_eq!(tab.notice(), "No earlier marks.");
    tab.send(Shortcut::ToMark { forward: true });
    assert_eq!((tab.now(), tab.notice()), (moments[1], String::new()));
    tab.play();
    assert_eq!(tab.model().reached_mark, None);
}

#[test]
fn a_jump_to_a_mark_selects_its_operation_and_remembers_the_previous_key() {
    let mut tab = played("partition", 6_000);
    tab.type_key("own");
    while tab.model().reached_mark.is_none_or(|mark| mark.kind != MarkKind::FailedOperation) {
        tab.send(Shortcut::ToMark { forward: false });
        assert_eq!(tab.notice(), "", "an operation fails in the partition");
    }
    assert!(!tab.outcome().ok);
    assert_eq!(tab.model().selection.previous_key.as_deref(), Some("own"));
}

#[test]
fn a_step_back_is_undone_by_a_step_forward() {
    let mut tab = played("healthy", 2_000);
    tab.step();
    let mut moments = Vec::new();
    for _ in 0..3 {
        moments.push(tab.moment());
        tab.send(TimeMessage::StepBack);
        assert!(!moments.contains(&tab.moment()));
    }
    for moment in moments.into_iter().rev() {
        tab.step();
        assert_eq!(tab.moment(), moment);
    }
}

#[test]
fn commands_in_the_past_begin_one_branch_and_both_runs_can_be_continued() {
    let mut tab = played("healthy", 4_000);
    let old_end = tab.moment();
    tab.scrub_to(at_ms(1_500));
    let fork = tab.moment();
    tab.send(Command::Crash(A));
    assert_says(tab.notice(), "return to Run 1");
    tab.send(Command::Crash(B));
    let names: Vec<_> =
        tab.model().snapshot.position.branch_names.iter().map(|run| run.long()).collect();
    assert_eq!(names, ["Run 1", "Run 2 (branched at 1.5 s)"]);
    tab.play_to(at_ms(3_000));
    let new_end = tab.moment();
    tab.send(TimeMessage::SwitchBranch(0));
    assert_eq!((tab.moment(), tab.is_up(A), tab.notice()), (fork, true, String::new()));
    tab.send(TimeMessage::ToEnd);
    assert_eq!(tab.moment(), old_end);
    tab.send(TimeMessage::SwitchBranch(1));
    assert_eq!(tab.moment(), new_end);
}

#[test]
fn a_refused_command_in_the_past_discards_nothing() {
    let mut tab = played("healthy", 4_000);
    let end = tab.moment();
    tab.scrub_to(at_ms(1_000));
    tab.send(Command::Restart(B));
    assert_eq!(tab.model().snapshot.position.branch_names.len(), 1);
    tab.send(TimeMessage::ToEnd);
    assert_eq!(tab.moment(), end);
}

#[test]
fn a_broken_guarantee_leads_to_its_evidence() {
    let mut tab = played("not-linearizable", 7_000);
    tab.open_panel(SidePanel::Guarantees);
    let finding = |tab: &Tab| {
        let list = tab.model().snapshot.invariant_statuses.clone().expect("the panel is open");
        list.iter()
            .find(|status| status.invariant == Invariant::Linearizable)
            .expect("a row")
            .finding
            .clone()
    };
    let Finding::Broken(evidence) = finding(&tab) else {
        panic!("the history is not linearizable")
    };
    tab.send(TimeMessage::ToEvidence(Invariant::Linearizable, evidence.clone()));
    assert_eq!(tab.now(), evidence.at);
    assert_eq!(Some(tab.explanation().request), evidence.request);
    assert_says(tab.log(), "not linearizable");
    tab.scrub_to(at_ms(1_000));
    tab.open_panel(SidePanel::Guarantees);
    tab.wait_ms(100);
    assert!(!matches!(finding(&tab), Finding::Broken(_)));
}

#[test]
fn a_verdict_that_is_postponed_follows_without_a_frame() {
    let mut tab = played("healthy", 60_000);
    tab.type_key("k0");
    assert_matches!(tab.model().snapshot.verdict, KeyVerdict::Now(_));
    tab.click_read();
    tab.outcome();
    assert_matches!(tab.model().snapshot.verdict, KeyVerdict::UpTo(..), "checks are spaced out");
    tab.wait_ms(1_000);
    assert_matches!(tab.model().snapshot.verdict, KeyVerdict::Now(_));
    tab.type_key("nowhere");
    assert_eq!(tab.model().snapshot.verdict, KeyVerdict::Unused("nowhere".to_owned()));
}

#[test]
fn a_replay_shows_each_request_as_time_passes_it() {
    let leaps: [fn(&mut Tab); 3] = [
        |tab| tab.send(TimeMessage::ToEnd),
        |tab| tab.play_for_ms(5_000),
        |tab| (0..60).for_each(|_| tab.step()),
    ];
    for leap in leaps {
        let mut tab = Tab::quiet();
        for value in ["one", "two", "three"] {
            tab.write_at(A, value);
            tab.play_for_ms(300);
        }
        let columns = tab.model().snapshot.position.columns.clone();
        let first = columns
            .iter()
            .find(|column| column.value.as_ref().is_some_and(|value| value.as_str() == "one"));
        tab.send(TimeMessage::ToColumn(first.expect("a column").clone()));
        assert_eq!(tab.operation().value.as_deref(), Some("one"));
        leap(&mut tab);
        assert_eq!(tab.operation().value.as_deref(), Some("three"));
    }
}
