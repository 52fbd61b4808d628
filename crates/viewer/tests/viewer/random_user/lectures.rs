//! A random user records a lecture. Each step must show what the user saw, on every way that leads to it.

use proptest::prelude::*;
use ringside_lab::story::Percentile;
use ringside_lab::{Command, NodeId, Person};
use ringside_test_size::large_size;
use ringside_viewer::modes::lecture::{LectureChange, LectureMessage};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::{ChartSpan, SidePanel};
use ringside_viewer::state::mechanism::Mechanism;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::merkle::MerkleMessage;
use ringside_viewer::views::versions::VersionsMessage;
use ringside_viewer::{FormMessage, LayoutMessage, Message};

use super::actions::{Action, recorded_action};
use crate::harness::Tab;
use crate::lectures::{NEXT, PREVIOUS};
use crate::same_screen::{assert_equal, settle};

type Picture = Vec<(&'static str, String)>;

/// Returns the picture, once all motions and all work have ended.
fn final_picture(tab: &mut Tab) -> Picture {
    settle(tab);
    let model = tab.model();
    let layout = model.layout;
    let panel = match layout.panel {
        Some(SidePanel::Node) => format!("{:?}", model.selection.inspected),
        Some(SidePanel::Log) => format!("{:?}", model.selection.log_filter),
        other => format!("{other:?}"),
    };
    let choices = (layout.view() == ViewKind::Staleness).then_some((
        layout.chart(),
        layout.percentile,
        layout.chart_span,
        layout.selected_curve_time_ms,
        layout.timescale,
    ));
    let mut picture = tab.picture();
    picture.extend([("the panel", panel), ("the chart's choices", format!("{choices:?}"))]);
    picture
}

fn record(takes: &[Vec<Action>]) -> (Tab, Vec<Picture>) {
    let mut tab = Tab::with_new_lecture();
    let mut pictures = Vec::new();
    for actions in takes {
        // Undo would take back a step.
        for action in actions
            .iter()
            .filter(|action| !matches!(action, Action::Send(Message::Undo | Message::Redo)))
        {
            action.perform(&mut tab);
        }
        // The form's choices are marked on the ring, but are no part of a step.
        tab.send(FormMessage::SetPerson(Person::FIRST));
        tab.send(FormMessage::SetCoordinator(None));
        tab.change(LectureChange::AddStep);
        if matches!(tab.model().layout.panel, Some(SidePanel::Settings | SidePanel::Request)) {
            // Neither is an open form.
            tab.send(LayoutMessage::ShowPanel(None));
        }
        assert_eq!(
            tab.lecture().lecture.step_count(),
            pictures.len() + 1,
            "{:?} after {actions:?}",
            tab.model().notice
        );
        pictures.push(final_picture(&mut tab));
    }
    (tab, pictures)
}

fn assert_steps_show_what_was_recorded(takes: &[Vec<Action>]) {
    let (mut tab, pictures) = record(takes);
    let expect = |tab: &mut Tab, index: usize, way: &str| {
        assert!(!tab.lecture().is_away, "step {index} {way}");
        assert_equal(&pictures[index], &final_picture(tab), &format!("at step {index} {way}"));
    };
    tab.present();
    expect(&mut tab, 0, "at first");
    for index in 1..pictures.len() {
        tab.press(NEXT);
        expect(&mut tab, index, "after Next");
    }
    for index in (0..pictures.len() - 1).rev() {
        tab.press(PREVIOUS);
        expect(&mut tab, index, "after Previous");
        if index % 2 == 0 {
            tab.send(Command::Crash(NodeId(1)));
        } else {
            tab.send(RunMessage::Reset);
        }
        for choice in [
            LayoutMessage::SetPercentile(Percentile::P999),
            LayoutMessage::SetChartSpan(ChartSpan::WholeRun),
            LayoutMessage::SetCurveTime(40.0),
            LayoutMessage::ShowPanel(Some(SidePanel::Log)),
        ] {
            tab.send(choice);
        }
        tab.wait_ms(300);
        if tab.lecture().is_away {
            tab.press(NEXT);
        } else {
            tab.send(LectureMessage::GoTo(tab.lecture().stop));
        }
        expect(&mut tab, index, "after a question");
        tab.reload();
        expect(&mut tab, index, "after a reload");
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(large_size(8, 25, 500)))]

    #[test]
    fn every_step_shows_what_was_recorded(takes in prop::collection::vec(prop::collection::vec(recorded_action(), 0..5), 2..6)) {
        assert_steps_show_what_was_recorded(&takes);
    }
}

#[test]
fn a_step_keeps_the_marks_of_an_exchange_that_began_before_her_write() {
    let takes: [Vec<Message>; 5] = [
        vec![
            Command::Quorum { n: 4, r: 1, w: 1 }.into(),
            Message::SwitchMechanism(Mechanism::AntiEntropy, true),
        ],
        vec![Command::Crash(NodeId(2)).into(), MerkleMessage::LoseWrite.into()],
        vec![Message::RequestAs(Person::SECOND, Verb::Put)],
        vec![],
        vec![Offer::ShowTrees.into()],
    ];
    assert_steps_show_what_was_recorded(
        &takes.map(|messages| messages.into_iter().map(Action::Send).collect()),
    );
}

#[test]
fn a_step_that_was_recorded_during_a_merge_does_not_write_by_itself() {
    let merge = Action::Send(VersionsMessage::Replace(Some("merged".to_owned())).into());
    let read = Action::Send(Message::Request(Verb::Get));
    assert_steps_show_what_was_recorded(&[vec![merge, read], vec![]]);
}

#[test]
fn a_step_that_was_recorded_during_a_measurement_keeps_its_chart() {
    let one_write = LayoutMessage::ShowPicture(ringside_lab::story::Picture::OneWrite);
    let takes = [Message::from(one_write), Offer::Measure.into()];
    assert_steps_show_what_was_recorded(&takes.map(|message| vec![Action::Send(message)]));
}
