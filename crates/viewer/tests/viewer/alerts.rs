//! SLO alerts on the timeline: they appear only where a workload runs, or where the SLOs are the subject.

use ringside_lab::slo::Severity;
use ringside_lab::story::Picture;
use ringside_lab::timeline::MarkKind;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{LayoutMessage, Shortcut, ViewFrame};

use crate::harness::{Browser, C, Tab, at_ms};

fn shows_alert(tab: &Tab) -> bool {
    !tab.model().snapshot.position.alert_columns.is_empty()
}

/// Jumps back from mark to mark until none is left, and returns whether any of them was an alert.
fn reaches_alert(tab: &mut Tab) -> bool {
    tab.send(Shortcut::ToEnd);
    let mut kinds = Vec::new();
    while tab.notice() != "No earlier marks." {
        tab.send(Shortcut::ToMark { forward: false });
        kinds.extend(tab.model().reached_mark.map(|mark| mark.kind));
    }
    kinds.contains(&MarkKind::Alert)
}

fn open_slo_chart(tab: &mut Tab) {
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::Slos));
}

/// Returns a tab without a workload, in which a write has not reached all replicas for longer than the SLO allows.
fn with_overdue_write() -> Tab {
    let mut tab = Tab::quiet();
    tab.set_quorum(3, 1, 1);
    tab.click_partition();
    tab.write_at(C, "one");
    tab.play_for_ms(8_000);
    tab
}

#[test]
fn a_write_by_hand_shows_its_alert_only_beside_the_slos() {
    let mut tab = with_overdue_write();
    assert!(!shows_alert(&tab));
    open_slo_chart(&mut tab);
    assert!(shows_alert(&tab));
}

#[test]
fn a_jump_passes_over_an_alert_that_is_not_shown() {
    assert!(!reaches_alert(&mut with_overdue_write()));
    let mut tab = with_overdue_write();
    open_slo_chart(&mut tab);
    assert!(reaches_alert(&mut tab));
}

#[test]
fn a_workload_shows_its_alerts_only_beside_the_slos() {
    let mut tab = Tab::scenario("partition");
    tab.play_to(at_ms(8_000));
    assert!(!shows_alert(&tab));
    open_slo_chart(&mut tab);
    assert!(shows_alert(&tab));
}

#[test]
fn only_the_lesson_about_slos_shows_alerts() {
    for (lesson, is_about_slos) in
        [("crdts", false), ("merkle", false), ("siblings", false), ("slo", true)]
    {
        let mut tab = Browser::default().open(&format!("?lesson={lesson}"));
        let mut has_shown_alert = false;
        while tab.model().is_lesson_shown() && !has_shown_alert {
            tab.send(Shortcut::RemoteKey { forward: true });
            tab.wait_ms(100);
            has_shown_alert = shows_alert(&tab);
        }
        assert_eq!(has_shown_alert, is_about_slos, "{lesson}");
    }
}

#[test]
fn the_captions_of_the_lesson_about_slos_agree_with_its_figure_and_its_alert() {
    let mut tab = Browser::default().open("?lesson=slo");
    for (caption, verdict, is_above_target) in
        [("The shop sets a target", "met", false), ("The alert has fired", "page", true)]
    {
        while !tab.caption().contains(caption) {
            assert!(tab.model().is_lesson_shown(), "no step says {caption:?}");
            tab.send(Shortcut::RemoteKey { forward: true });
            tab.wait_ms(100);
            tab.wait_until(|model| model.seeking.is_none());
        }
        let ViewFrame::Strips(chart) = &tab.model().snapshot.view_frame else { panic!("no chart") };
        let strip = &chart.strips[0];
        let slo = strip.slo.as_ref().expect("an SLO");
        assert_eq!(
            (slo.verdict, slo.severity != Severity::Fine),
            (verdict, is_above_target),
            "{caption}"
        );
        assert_eq!(slo.is_missed, is_above_target, "{caption}: {:?}", strip.lines[0].figure());
    }
}
