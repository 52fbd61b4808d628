//! The lenses other than the ring.

use std::rc::Rc;

use ringside_lab::timeline::MarkKind;
use ringside_lab::twins::Knob;
use ringside_lab::{Command, Instant};
use ringside_viewer::features::diagram::{DiagramMessage, Step};
use ringside_viewer::features::gossip::GossipMessage;
use ringside_viewer::features::merkle::{MerkleFrame, MerkleMessage, Watched};
use ringside_viewer::features::navigation::RunMessage;
use ringside_viewer::features::twins::{CompareWith, TwinsFrame, TwinsMessage};
use ringside_viewer::features::versions;
use ringside_viewer::features::versions::VersionsMessage;
use ringside_viewer::state::lens::Lens;
use ringside_viewer::{LensFrame, Mechanism, Message, TimeMessage, View};

use crate::harness::{A, B, C, E, Tab, assert_says, at_ms};

fn twins(tab: &Tab) -> Rc<TwinsFrame> {
    let LensFrame::Twins(frame) = &tab.view().snapshot.lens else { panic!("Twins is not open") };
    frame.clone()
}

fn merkle(view: &View) -> &MerkleFrame {
    let LensFrame::Merkle(_, frame) = &view.snapshot.lens else { panic!("Merkle is not open") };
    frame
}

fn resolution(view: &View) -> Option<versions::Stage> {
    let LensFrame::Versions(state, _) = &view.snapshot.lens else { panic!("Versions is not open") };
    Some(state.resolution.as_ref()?.stage.clone())
}

/// Returns a tab with `red` on the user's side of a partition and its sibling `green` on the other side.
fn in_conflict() -> Tab {
    let mut tab = Tab::quiet();
    tab.set_quorum(3, 1, 1);
    tab.click_partition();
    tab.write_at(C, "red");
    tab.write_at(A, "green");
    tab.look(Lens::Versions);
    assert_says(tab.caption(), "has 2 versions");
    tab
}

#[test]
fn siblings_are_resolved_by_a_read_and_a_write() {
    let mut tab = in_conflict();
    tab.send(Command::Heal);
    tab.set_quorum(3, 3, 3);
    tab.send(VersionsMessage::Resolve(Some("red and green".to_owned())));
    assert!(matches!(resolution(&tab.view()), Some(versions::Stage::Reading(_))));
    tab.play_until(|view| resolution(view) == Some(versions::Stage::Done));
    for node in [A, C, E] {
        assert_eq!(tab.values_at(node), ["red and green"]);
    }
}

#[test]
fn the_mark_of_a_conflict_leads_to_its_read_and_its_explanation() {
    let mut tab = in_conflict();
    tab.send(Command::Heal);
    tab.set_quorum(3, 3, 1);
    tab.read_at(C);
    let read = tab.operation().request;
    tab.play_for_ms(1_000);
    tab.write_at(C, "blue");
    tab.send(TimeMessage::SetMarkKind(Some(MarkKind::Conflict)));
    tab.send(TimeMessage::ToPreviousMark);
    assert_eq!(tab.operation().request, read);
    tab.send(Message::Explain(read));
    let why = tab.view().time.why.clone().expect("the read is explained");
    let sentences = why.explanation.iter().flat_map(|explanation| &explanation.sentences);
    let words: String = sentences.map(|sentence| sentence.text.as_str()).collect();
    assert_says(words, "each was written by a client that had not read the other");
}

#[test]
fn a_read_that_misses_a_sibling_is_not_followed_by_a_write() {
    let mut tab = in_conflict();
    tab.send(VersionsMessage::Resolve(Some("red".to_owned())));
    tab.play_until(|view| matches!(resolution(view), Some(versions::Stage::Unseen(_))));
    assert_says(tab.caption(), "has 2 versions");
    tab.send(Command::Heal);
    tab.set_quorum(3, 3, 3);
    tab.send(VersionsMessage::ReadAgain);
    tab.play_until(|view| resolution(view) == Some(versions::Stage::Done));
    assert_says(tab.caption(), "has one newest version");
}

#[test]
fn at_most_two_versions_are_compared() {
    let mut tab = in_conflict();
    tab.write_at(C, "blue");
    let LensFrame::Versions(_, Some(lineage)) = &tab.view().snapshot.lens else { panic!("no key") };
    let dots: Vec<_> = lineage.versions.iter().map(|version| version.dot).collect();
    for dot in dots.iter().chain([&dots[1]]) {
        tab.send(VersionsMessage::Choose(*dot));
    }
    assert!(
        matches!(&tab.view().snapshot.lens, LensFrame::Versions(state, _) if state.chosen == [dots[2]])
    );
}

#[test]
fn the_twin_is_at_the_moment_of_the_run_and_gets_its_commands() {
    let mut tab = Tab::quiet();
    tab.look(Lens::Twins);
    assert!(matches!(twins(&tab).versus, Some(CompareWith::Knob(Knob::R(_)))));
    tab.send(TwinsMessage::Compare(CompareWith::Knob(Knob::W(3))));
    tab.write_at(C, "green");
    tab.play_for_ms(100);
    for _ in 0..2 {
        let sides = twins(&tab).sides.clone().expect("both runs");
        assert_eq!(
            sides.each_ref().map(|side| (side.frame.now, side.frame.quorum.w())),
            [(tab.now(), 2), (tab.now(), 3)]
        );
        assert!(
            sides[1]
                .frame
                .operation
                .as_ref()
                .is_some_and(|write| write.value.as_deref() == Some("green"))
        );
        tab.scrub_to(at_ms(50));
    }
}

#[test]
fn a_twin_that_is_behind_catches_up_in_a_pause_without_frames() {
    let mut tab = Tab::scenario("partition");
    tab.set_speed("100");
    tab.play_to(at_ms(200_000));
    tab.frame();
    tab.browser.work_ms.set(30.0);
    tab.look(Lens::Twins);
    assert!(twins(&tab).part.is_some() && !tab.wants_frame);
    tab.wait_until(
        |view| matches!(&view.snapshot.lens, LensFrame::Twins(frame) if frame.part.is_none()),
    );
    assert!(ringside_viewer::features::twins::other_run(&tab.viewer).is_some());
    tab.look(Lens::Ring);
    assert!(ringside_viewer::features::twins::other_run(&tab.viewer).is_none());
}

#[test]
fn a_branch_is_compared_with_the_run_that_it_left() {
    let mut tab = Tab::scenario("partition");
    tab.play_to(at_ms(10_000));
    tab.scrub_to(at_ms(4_000));
    tab.set_quorum(3, 1, 1);
    tab.look(Lens::Twins);
    tab.send(TwinsMessage::Compare(CompareWith::Run(1)));
    tab.play_to(at_ms(9_000));
    let first = twins(&tab).first.clone().expect("the runs differ");
    tab.send(TimeMessage::ToOperation(first.told_both, first.request));
    assert_eq!((tab.now(), tab.operation().request), (first.told_both, first.request));
    tab.send(TimeMessage::SwitchBranch(0));
    assert!(
        matches!(twins(&tab).versus, Some(CompareWith::Knob(_))),
        "no run is compared with itself"
    );
    tab.send(TwinsMessage::Compare(CompareWith::Run(99)));
    assert!(twins(&tab).problem.is_some());
}

#[test]
fn next_exchange_runs_until_one_begins() {
    let mut tab = Tab::quiet();
    tab.look(Lens::Merkle);
    assert_says(tab.caption(), "C and E: no key is known to differ.");
    tab.send(Message::Switch(Mechanism::AntiEntropy, true));
    tab.send(MerkleMessage::ToNextExchange);
    assert!(!tab.view().playing && tab.now() > Instant::ZERO);
    assert_eq!(merkle(&tab.view()).lines[0].began, tab.now());
}

#[test]
fn an_exchange_finds_the_keys_that_differ() {
    let mut tab = Tab::scenario("anti-entropy");
    tab.look(Lens::Merkle);
    tab.send(MerkleMessage::Watch(Watched::NewestTelling));
    tab.play_until(|view| merkle(view).shown.as_ref().is_some_and(|trees| !trees.keys.is_empty()));
    assert_says(tab.caption(), "differ");
}

#[test]
fn the_suspicion_of_a_chosen_pair_is_recorded_only_while_gossip_is_open() {
    let mut tab = Tab::scenario("failure-detector");
    tab.look(Lens::Gossip);
    tab.send(GossipMessage::Choose(A, B));
    tab.play_for_ms(1_000);
    assert!(
        matches!(&tab.view().snapshot.lens, LensFrame::Gossip(_, frame) if frame.phi_trace.is_some())
    );
    tab.look(Lens::Ring);
    assert_eq!(tab.viewer.lab().watched_phi(), None);
}

#[test]
fn the_diagram_opens_at_the_selected_operation_and_steps_through_its_events() {
    let mut tab = Tab::quiet();
    tab.write_at(C, "blue");
    let write = tab.operation();
    tab.play_for_ms(5_000);
    tab.look(Lens::Diagram);
    let diagram = |tab: &Tab| match &tab.view().snapshot.lens {
        LensFrame::Diagram(_, frame) => frame.clone(),
        other => panic!("{other:?}"),
    };
    let (from, to) = diagram(&tab).window;
    assert!(from <= write.invoked && write.invoked < to);
    tab.send(DiagramMessage::Step(Step::Before));
    let last = diagram(&tab).chosen.clone().expect("the last event");
    tab.send(DiagramMessage::Step(Step::Before));
    assert!(
        diagram(&tab)
            .chosen
            .as_ref()
            .is_some_and(|event| event.at <= last.at && event.number != last.number)
    );
    tab.send(DiagramMessage::ExplainOperation);
    assert_eq!(tab.view().time.why.as_ref().map(|why| why.request), Some(write.request));
    tab.send(RunMessage::Reset);
    assert!(diagram(&tab).chosen.is_none() && !diagram(&tab).chosen_is_gone);
}

#[test]
fn ranges_shows_flow_lines_while_messages_are_too_fast_for_the_eye() {
    let mut tab = Tab::scenario("healthy");
    let is_flowing = |view: &View| matches!(&view.snapshot.lens, LensFrame::Ranges(_, frame) if frame.flow.is_some());
    tab.look(Lens::Ranges);
    tab.set_speed("10");
    tab.play_until(is_flowing);
    assert!(!is_flowing(&tab.view()));
}

#[test]
fn ranges_lists_the_ranges_that_are_handed_over() {
    let mut tab = Tab::scenario("join-leave");
    let is_fetching = |view: &View| matches!(&view.snapshot.lens, LensFrame::Ranges(_, picture) if !picture.frame.fetches.is_empty());
    tab.look(Lens::Ranges);
    tab.set_speed("1-3");
    tab.play_until(is_fetching);
    tab.play_until(|view| !is_fetching(view));
}

#[test]
fn readings_are_spaced_while_time_runs_and_up_to_date_in_a_pause() {
    let mut tab = Tab::scenario("latency-alone");
    tab.look(Lens::Compare);
    let number = |tab: &Tab| tab.view().snapshot.readings.number;
    let before = number(&tab);
    tab.play();
    tab.wait_ms(4_000);
    tab.pause();
    assert!((5..=12).contains(&(number(&tab) - before)), "{}", number(&tab) - before);
    tab.set_quorum(3, 2, 2);
    tab.play_for_ms(2_000);
    let details = tab.view().snapshot.readings.details.clone().expect("the lens is open");
    let in_force = details.by_quorum.iter().find(|figures| figures.quorum == tab.cluster().quorum);
    assert_eq!(in_force.map(|figures| figures.reads), Some(tab.view().snapshot.reads.1));
}
