//! An incident from the alert to the review, and what it must not show before.

use std::assert_matches;

use ringside_lab::story::Picture;
use ringside_lab::{Command, NodeId};
use ringside_teaching::lesson::{Cause, Guess, INCIDENTS, built_in};
use ringside_test_size::one_in;
use ringside_viewer::modes::incident::screen::IncidentScreen;
use ringside_viewer::modes::lesson::{IncidentMessage, LessonMessage};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::ReviewPage;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::staleness::NodeColumn;
use ringside_viewer::{LayoutMessage, SelectionMessage, Shortcut, ViewFrame};

use crate::harness::{A, Browser, C, Tab, assert_says};

/// The words with which the ordinary app names a fault.
const FAULT_WORDS: [&str; 8] =
    ["partition", " cut", "slow", "overload", "behind", "wrong", "joins", "hint window for"];

fn screen(tab: &mut Tab) -> IncidentScreen {
    tab.wait_ms(1_000);
    IncidentScreen::of(&tab.model(), tab.viewer.lab()).expect("an incident")
}

fn diagnose(tab: &mut Tab, cause: Cause, node: NodeId) -> (bool, String) {
    tab.send(LessonMessage::Incident(IncidentMessage::Diagnose(Guess { cause, node })));
    screen(tab).diagnosis.expect("an answer")
}

/// The property that the run of an incident is shown only on its own screen, which does not tell its cause.
pub(crate) fn the_cause_is_hidden(tab: &Tab) {
    let model = tab.model();
    assert!(model.guide.is_in_incident(), "{:?}", model.guide.lesson());
    assert!(model.snapshot.log.is_empty() && model.layout.dialog.is_none() && !model.playing);
    let Some(screen) = IncidentScreen::of(&tab.model(), tab.viewer.lab()) else { return };
    let shown = format!("{screen:?} {}", model.title);
    assert!(
        FAULT_WORDS.iter().all(|word| !shown.contains(word)) && !shown.contains("is_marked: true"),
        "{shown}"
    );
    if let ViewFrame::Strips(chart) = &screen.chart {
        assert!(chart.fault.is_none() && chart.faults.is_empty());
        assert!(chart.marks.iter().all(|mark| mark.label().starts_with("you: ")));
    }
    if let ViewFrame::Nodes(table) = &screen.chart {
        assert!(
            table.rows.iter().all(|row| row.side.is_none())
                && !table.columns.contains(&NodeColumn::StaleReads)
        );
    }
    assert!(!matches!(screen.chart, ViewFrame::OneWrite(_)) && model.snapshot.offers.is_empty());
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn each_incident_pages_and_can_be_solved_from_its_address() {
    for name in one_in(4, INCIDENTS) {
        let lesson = built_in(name).expect("an incident").expect("it is valid");
        let (challenge, diagnosis) = lesson.incident().expect("an incident");
        let mut tab = Browser::default().open(&format!("?lesson={name}"));
        assert_says(screen(&mut tab).caption.headline, "Page: ");
        assert_eq!(tab.now().since_start(), challenge.begins_at, "{name}");
        for event in &challenge.solution {
            tab.send(event.command.clone());
        }
        for _ in 0..4 {
            tab.send(LessonMessage::Next);
        }
        the_cause_is_hidden(&tab);
        assert!(diagnose(&mut tab, diagnosis.cause, diagnosis.right_guess().node).0);
        tab.reload();
        assert!(screen(&mut tab).is_under_control, "{name}");
        tab.send(LessonMessage::Incident(IncidentMessage::Review));
        let review = screen(&mut tab);
        assert_eq!(review.caption.headline, format!("Solved. {}.", lesson.text.get("cause")));
        assert_eq!(
            review.review.and_then(|review| review.grading.score_value),
            challenge.best,
            "{name}"
        );
        tab.send(LessonMessage::Incident(IncidentMessage::ReplayOnRing));
        tab.wait_ms(500);
        assert!(!tab.model().guide.is_in_incident() && tab.model().layout.view() == ViewKind::Ring);
        assert_eq!(tab.now().as_us() + 1_000_000, diagnosis.at.as_us());
        tab.back();
        assert!(screen(&mut tab).is_under_control, "{name}");
    }
}

#[test]
fn a_wrong_diagnosis_gets_evidence_and_a_wrong_action_runs() {
    let mut tab = Browser::default().open("?lesson=checkout-errors");
    tab.wait_ms(1_000);
    let goals = tab.model().snapshot.lesson.as_ref().expect("an incident").goals.clone();
    assert!(!goals[0].is_met && goals[3].is_met, "requests fail, and R + W > N holds: {goals:?}");
    tab.send(LayoutMessage::ShowPicture(Picture::Nodes));
    let ViewFrame::Nodes(table) = screen(&mut tab).chart else { panic!("no table") };
    assert!(table.rows.iter().all(|row| row.status == "up"), "only a panel has suspicions");
    assert_says(diagnose(&mut tab, Cause::Overload, C).1, "0 messages waited at C.");
    assert_says(
        diagnose(&mut tab, Cause::Network, A).1,
        "A suspected no running node, and 0 of its last",
    );
    tab.send(SelectionMessage::InspectNode(C));
    tab.send(Command::Get { key: "k1".into(), through: Some(C) });
    assert_says(
        screen(&mut tab).node.and_then(|login| login.answer).expect("an answer"),
        "through C failed after",
    );
    tab.send(Command::Quorum { n: 3, r: 1, w: 1 });
    tab.send(LessonMessage::Incident(IncidentMessage::Review));
    assert!(!diagnose(&mut tab, Cause::Network, C).0, "the review has told the answer");
    let ViewFrame::Strips(chart) = screen(&mut tab).chart else { panic!("no chart") };
    assert_eq!(chart.fault, Some((15_000.0, "C could send, but not receive".to_owned())));
    let stale = &chart.strips[1].lines;
    assert!(stale[0].figure() != stale[1].figure() && stale[1].figure() == "0", "{stale:?}");
    assert_eq!([&stale[2].name, &stale[3].name], ["tempting fix", "sound fix"]);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_review_is_a_postmortem_and_survives_a_reload() {
    let mut tab = Browser::default().open("?lesson=checkout-errors");
    diagnose(&mut tab, Cause::Clock, A);
    diagnose(&mut tab, Cause::Overload, C);
    for command in [Command::Wipe(C), Command::Restart(C), Command::Crash(C)] {
        tab.send(command);
    }
    tab.send(LessonMessage::Next);
    tab.wait_ms(1_000);
    let goals = tab.model().snapshot.lesson.as_ref().expect("an incident").goals.clone();
    assert_eq!(goals[0].shortfall.as_deref(), Some("No failure for 9 of 10 s"));
    assert_eq!(goals[1].shortfall.as_deref(), Some("Wiped, and not refilled: C"));
    tab.send(LessonMessage::Incident(IncidentMessage::Review));
    let review = screen(&mut tab).review.expect("a review");
    assert_eq!(review.steps.len(), 5, "{:?}", review.steps);
    assert_says(&review.steps[0], "Wrong diagnosis: A has a wrong clock");
    assert_says(&review.remarks[0], "no need to wipe C");
    assert_eq!(review.evidence[2], ("C: suspects A, B, D, E".to_owned(), true));
    for open in
        ["C is down", "stale replicas are left", "off: Anti-entropy", "An alert still fires"]
    {
        assert_says(review.still_open.join("\n"), open);
    }

    tab.reload();
    let reloaded = screen(&mut tab).review.expect("a review");
    assert_eq!((reloaded.steps, reloaded.still_open), (review.steps, review.still_open));
    tab.send(LayoutMessage::ShowPicture(Picture::Slos));
    assert_matches!(screen(&mut tab).chart, ViewFrame::Strips(chart) if chart.time.from == 0.0);
    tab.send(LayoutMessage::ShowPicture(Picture::Nodes));
    let ViewFrame::Nodes(table) = screen(&mut tab).chart else { panic!("no table") };
    let marked = table.rows.iter().flat_map(|row| &row.cells).filter(|cell| cell.is_marked);
    assert_eq!(marked.map(|cell| &cell.figure).collect::<Vec<_>>(), ["100%"]);
}

#[test]
fn on_stage_a_remote_turns_the_pages_of_the_review() {
    let mut tab = Browser::default().open("?lesson=checkout-errors");
    tab.wait_ms(1_000);
    tab.send(LessonMessage::Incident(IncidentMessage::Review));
    assert!(screen(&mut tab).review.is_some() && tab.model().review_page().is_none());
    tab.send(LayoutMessage::ToggleStage);
    assert_matches!(screen(&mut tab).chart, ViewFrame::Nodes(_));
    let pages = [true, true, true, false].map(|forward| {
        tab.send(Shortcut::RemoteKey { forward });
        tab.model().review_page()
    });
    let [_, charts, lesson] = ReviewPage::ALL.map(Some);
    assert_eq!(pages, [charts, lesson, lesson, charts]);
    assert_matches!(screen(&mut tab).chart, ViewFrame::Strips(_));
}

#[test]
fn accounts_that_return_are_called_undone_deletes() {
    let mut tab = Browser::default().open("?lesson=server-is-back");
    tab.wait_ms(1_000);
    tab.send(Command::Restart(A));
    tab.send(LessonMessage::Next);
    assert_says(screen(&mut tab).caption.headline, "deletes were undone");
}

#[test]
fn the_link_to_a_leaders_incident_waits_for_its_file() {
    let file = include_str!("../../../teaching/incidents/checkout-errors.json")
        .replace("checkout-errors", "mine");
    let mut tab = Tab::first_visit();
    tab.drop_file("mine.json", &file);
    tab.send(LessonMessage::Next);
    tab.send(RunMessage::CopyLink);
    let mut other = Browser::default().open(&tab.fragment());
    other.wait_ms(1_000);
    the_cause_is_hidden(&other);
    other.drop_file("mine.json", &file);
    assert_eq!(screen(&mut other).time, "09:00:45, 50 s left");
}

#[test]
fn the_review_names_the_node_at_which_the_errors_show() {
    let mut tab = Browser::default().open("?lesson=error-pages");
    tab.send(LayoutMessage::ShowPicture(Picture::Nodes));
    let ViewFrame::Nodes(table) = screen(&mut tab).chart else { panic!("no table") };
    let row = table.rows.iter().find(|row| row.cells[table.column as usize].figure.ends_with('%'));
    let lesson = built_in("error-pages").expect("an incident").expect("it is valid");
    assert_says(
        lesson.text.get("decoy"),
        &format!("show at {},", row.expect("a coordinator").name),
    );
}

#[test]
fn the_diagnoses_survive_a_replay_on_the_ring_and_undo() {
    let mut tab = Browser::default().open("?lesson=checkout-errors");
    diagnose(&mut tab, Cause::Clock, A);
    diagnose(&mut tab, Cause::Network, C);
    tab.send(LessonMessage::Incident(IncidentMessage::Review));
    let steps = |tab: &mut Tab| screen(tab).review.expect("the review").steps;
    let before = steps(&mut tab);
    assert_eq!(before.len(), 2);
    tab.send(LessonMessage::Incident(IncidentMessage::ReplayOnRing));
    tab.wait_ms(500);
    tab.send(ringside_viewer::Message::Undo);
    assert_eq!(steps(&mut tab), before);
}
