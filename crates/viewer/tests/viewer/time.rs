//! Time: speed, steps, seeks, marks, branches and explanations.

use std::rc::Rc;

use ringside_lab::guarantees::{Finding, Invariant};
use ringside_lab::timeline::MarkKind;
use ringside_lab::{Command, Instant};
use ringside_viewer::features::readings::KeyVerdict;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::time::Stride;
use ringside_viewer::{Message, SelectionMessage, TimeMessage};

use crate::harness::{A, B, C, Tab, assert_says, at_ms};

fn played(name: &str, until_ms: u64) -> Tab {
    let mut tab = Tab::scenario(name);
    tab.play_to(at_ms(until_ms));
    tab
}

fn describe_jump(tab: &Tab) -> String {
    let jump = tab.model().time.jump.clone().expect("a summary");
    format!("{}; {}; {}", jump.destination, jump.time_apart, jump.changes.join("; "))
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
    tab.send(SelectionMessage::SetFollowing(false));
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
    assert_says(describe_jump(&tab), "B up");
    tab.play_until(|model| !model.snapshot.frame.nodes[B.index()].up);
    tab.send(TimeMessage::ToEnd);
    assert_eq!(tab.moment(), last);
    tab.send(TimeMessage::ToStart);
    assert_eq!(tab.now(), Instant::ZERO);
}

#[test]
fn a_long_seek_keeps_the_last_picture_and_shows_its_progress() {
    let mut tab = Tab::scenario("healthy");
    tab.set_speed("1000");
    tab.play_to(at_ms(1_000_000));
    tab.send(TimeMessage::ToStart);
    tab.browser.work_ms.set(100.0);
    tab.send(TimeMessage::Scrub(at_ms(980_000)));
    assert_eq!(tab.model().seeking.map(|seeking| seeking.to), Some(Some(at_ms(980_000))));
    assert_eq!(tab.now(), Instant::ZERO);
    // The scrubber is released before the seek has arrived.
    tab.send(TimeMessage::ReleaseScrubber);
    tab.wait_until(|model| model.seeking.is_none());
    assert_says(describe_jump(&tab), "980 s later");
    tab.send(TimeMessage::ToStart);
    tab.send(TimeMessage::Scrub(at_ms(970_000)));
    tab.send(Command::Crash(B));
    assert_eq!((tab.now(), tab.is_up(B)), (at_ms(970_000), false), "a command completes the seek");
}

#[test]
fn a_scrub_is_summarised_once_from_where_it_began() {
    let mut tab = played("partition", 10_000);
    tab.scrub_to(at_ms(10_000));
    for moment in [7_000, 3_000, 1_000] {
        tab.send(TimeMessage::Scrub(at_ms(moment)));
        assert!(tab.model().time.jump.is_none());
    }
    tab.send(TimeMessage::ReleaseScrubber);
    assert_says(describe_jump(&tab), "9.00 s earlier");
    tab.play();
    assert!(tab.model().time.jump.is_none());
}

#[test]
fn jumps_lead_from_mark_to_mark_of_a_kind() {
    let mut tab = played("partition", 10_000);
    tab.send(TimeMessage::SetMarkKind(Some(MarkKind::Fault)));
    for moment in [8_000, 2_000] {
        tab.send(TimeMessage::ToPreviousMark);
        assert_eq!(tab.now(), at_ms(moment));
    }
    assert_says(describe_jump(&tab), "Fault at 2.000 s");
    tab.send(TimeMessage::ToPreviousMark);
    assert_eq!(tab.notice(), "No earlier fault.");
    tab.send(TimeMessage::ToNextMark);
    assert_eq!(tab.notice(), "");
    assert_says(describe_jump(&tab), "6.00 s later");
    assert_says(describe_jump(&tab), "healed");
}

#[test]
fn a_jump_to_an_operation_says_that_it_selected_another_key() {
    let mut tab = played("partition", 6_000);
    tab.type_key("own");
    tab.send(TimeMessage::SetMarkKind(Some(MarkKind::FailedOperation)));
    tab.send(TimeMessage::ToPreviousMark);
    assert!(!tab.outcome().ok);
    let model = tab.model();
    let keys = model.time.jump.as_ref().and_then(|jump| jump.old_and_new_key.clone());
    assert_eq!(keys, Some(["own".to_owned(), tab.operation().key]));
    assert_eq!(model.selection.previous_key.as_deref(), Some("own"));
}

#[test]
fn steps_by_message_end_with_the_operation_and_leave_no_future() {
    let mut tab = Tab::quiet();
    tab.click_write();
    for _ in 0..40 {
        tab.send(TimeMessage::StepForward(Stride::Message));
    }
    assert_says(tab.notice(), "The selected operation has no further message");
    assert!(tab.operation().outcome.is_some() && tab.now() < at_ms(1_000));
    assert_eq!(tab.model().snapshot.position.furthest, tab.now());
    tab.click_write();
    assert_eq!(tab.model().snapshot.position.runs.len(), 1, "no branch has begun");
}

#[test]
fn a_step_by_operation_leads_to_the_outcome_of_the_selected_one_first() {
    let mut tab = Tab::scenario("healthy");
    tab.type_key("note");
    tab.click_write();
    tab.send(TimeMessage::StepForward(Stride::Operation));
    assert!(tab.operation().key == "note" && tab.operation().outcome.is_some());
    tab.send(TimeMessage::StepForward(Stride::Operation));
    assert!(tab.operation().key != "note" && tab.operation().outcome.is_some());
    assert_eq!(tab.model().selection.previous_key.as_deref(), Some("note"));
}

#[test]
fn each_kind_of_step_back_is_undone_by_a_step_forward() {
    let mut tab = played("healthy", 2_000);
    tab.send(TimeMessage::StepForward(Stride::Operation));
    for stride in [Stride::Operation, Stride::Message, Stride::Event] {
        let mut moments = Vec::new();
        for _ in 0..3 {
            moments.push(tab.moment());
            tab.send(TimeMessage::StepBack(stride));
            assert!(!moments.contains(&tab.moment()), "{stride:?}");
        }
        for moment in moments.into_iter().rev() {
            tab.send(TimeMessage::StepForward(stride));
            assert_eq!(tab.moment(), moment, "{stride:?}");
        }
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
    let names: Vec<_> = tab.model().snapshot.position.runs.iter().map(|run| run.long()).collect();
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
    assert_eq!(tab.model().snapshot.position.runs.len(), 1);
    tab.send(TimeMessage::ToEnd);
    assert_eq!(tab.moment(), end);
}

#[test]
fn a_stale_read_in_a_partition_is_explained_by_the_link_that_was_cut() {
    let mut tab = Tab::quiet();
    tab.set_quorum(3, 1, 1);
    tab.write_at(C, "one");
    tab.play_for_ms(100);
    tab.click_partition();
    tab.write_at(C, "two");
    tab.read_at(A);
    tab.play();
    tab.send(Message::Explain(tab.operation().request));
    let model = tab.model();
    assert_eq!((model.playing, model.layout.panel), (false, Some(SidePanel::Operation)));
    let explanation = model
        .time
        .explanation
        .as_ref()
        .and_then(|why| why.explanation.clone().ok())
        .expect("an explanation");
    let text: String = explanation.reasons.iter().map(|sentence| sentence.text.as_str()).collect();
    assert_says(&text, "from C to A");
    assert_says(&text, "cut");
    tab.open_panel(SidePanel::Log);
    assert!(tab.model().time.explanation.is_none());
}

#[test]
fn a_broken_guarantee_leads_to_its_evidence() {
    let mut tab = played("not-linearizable", 7_000);
    tab.open_panel(SidePanel::Guarantees);
    let finding = |tab: &Tab| {
        let list = tab.model().snapshot.guarantees.clone().expect("the panel is open");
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
    assert_eq!(tab.model().time.explanation.as_ref().map(|why| why.request), evidence.request);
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
    assert!(matches!(tab.model().snapshot.verdict, KeyVerdict::Now(_)));
    tab.click_read();
    tab.outcome();
    assert!(matches!(tab.model().snapshot.verdict, KeyVerdict::UpTo(..)), "checks are spaced out");
    tab.wait_ms(1_000);
    assert!(matches!(tab.model().snapshot.verdict, KeyVerdict::Now(_)));
    tab.type_key("nowhere");
    assert_eq!(tab.model().snapshot.verdict, KeyVerdict::Unused("nowhere".to_owned()));
}
