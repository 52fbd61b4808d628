//! Changing a lecture, keeping it, and passing it on.

use ringside_lab::{Command, NodeId};
use ringside_teaching::lecture::{Lecture, MAX_PARTS};
use ringside_viewer::modes::lecture::{LectureChange, LectureDialog, LectureMessage, Slide};
use ringside_viewer::state::lecture::Stop;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::theme::Theme;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{LayoutMessage, Message};

use crate::harness::{Browser, Tab, assert_says};
use crate::lecture_storage::listed;
use crate::lectures::{NEXT, hinted_handoff};

const SECOND: Stop = Stop { part: 0, step: 1 };

pub(crate) fn sizes(tab: &Tab) -> Vec<usize> {
    tab.lecture().lecture.parts.iter().map(|part| part.steps.len()).collect()
}

fn link_of(tab: &mut Tab) -> String {
    tab.send(LectureMessage::CopyLink(None));
    tab.clipboard().unwrap().split_once('#').unwrap().1.to_owned()
}

#[test]
fn every_change_is_stored_at_once_and_can_be_undone() {
    let changes = [
        (LectureChange::NewPart, vec![4, 0, 1]),
        (LectureChange::AddStep, vec![5, 1]),
        (LectureChange::AddReadyPart("?tour=1".to_owned()), vec![4, 0, 1]),
        (LectureChange::SetTitle("Dynamo".to_owned()), vec![4, 1]),
        (LectureChange::SetPartTitle("Hints".to_owned()), vec![4, 1]),
        (LectureChange::SetWords("Look!".to_owned()), vec![4, 1]),
        (LectureChange::AddSlide, vec![5, 1]),
        (LectureChange::ShowSentence(false), vec![4, 1]),
        (LectureChange::ToggleHighlight("A".to_owned()), vec![4, 1]),
        (LectureChange::PutSideBySide, vec![4, 1]),
        (LectureChange::UseThisView, vec![4, 1]),
        (LectureChange::MoveStep { forward: true }, vec![4, 1]),
        (LectureChange::MovePart { forward: true }, vec![1, 4]),
        (LectureChange::DeleteStep, vec![3, 1]),
        (LectureChange::DeletePart, vec![1]),
        (LectureChange::RecordAgain, vec![2, 1]),
    ];
    for (change, expected) in changes {
        let mut tab = hinted_handoff();
        tab.change(LectureChange::NewPart);
        tab.add_step("");
        tab.send(LectureMessage::GoTo(SECOND));
        tab.look(ViewKind::Versions);
        let before = tab.lecture().lecture.clone();
        tab.change(change.clone());
        assert_eq!(sizes(&tab), expected, "{change:?}");
        assert_ne!(tab.lecture().lecture, before, "{change:?}");
        assert_eq!(
            tab.reloaded_after_trap().lecture().lecture,
            tab.lecture().lecture,
            "{change:?}"
        );
        tab.send(Message::Undo);
        let frame = tab.lecture();
        assert_eq!(
            (&frame.lecture, frame.stop, frame.is_away),
            (&before, SECOND, false),
            "{change:?}"
        );
        tab.send(Message::Redo);
        assert_eq!((sizes(&tab), tab.lecture().is_away), (expected, false), "{change:?}");
    }
}

#[test]
fn a_new_part_leaves_her_unrecorded_actions_to_undo_even_after_a_reload() {
    for reloads in [false, true] {
        let mut tab = hinted_handoff();
        tab.send(Command::Crash(NodeId(1)));
        tab.change(LectureChange::NewPart);
        if reloads {
            tab.reload();
        }
        tab.send(Message::Undo);
        assert!(!tab.is_up(NodeId(1)));
        assert_eq!(sizes(&tab).len(), if reloads { 2 } else { 1 });
    }
}

#[test]
fn typing_in_a_field_is_one_entry_whatever_part_is_selected() {
    for part in ["?lesson=keys", "?puzzle=old-news", "?lesson=checkout-errors", "?scenario=crash"] {
        let mut tab = hinted_handoff();
        tab.change(LectureChange::AddReadyPart(part.to_owned()));
        for title in ["D", "Dy", "Dyn"] {
            tab.change(LectureChange::SetTitle(title.to_owned()));
        }
        assert!(tab.model().can_undo && tab.model().offers_undo(), "{part}");
        tab.send(Message::Undo);
        assert_eq!((&*tab.lecture().lecture.title, tab.lecture().is_away), ("My lecture", false));
        tab.send(Message::Undo);
        assert_eq!(sizes(&tab), [4], "{part}");
    }
}

#[test]
fn while_she_presents_undo_stops_at_the_present_step() {
    let mut tab = hinted_handoff();
    tab.send(LectureMessage::Present(SECOND));
    assert!(!tab.model().can_undo);
    tab.send(Command::Crash(NodeId(1)));
    tab.press(NEXT);
    tab.send(Message::Undo);
    assert!(!tab.is_up(NodeId(1)), "her detour is back");
    tab.send(Message::Undo);
    let frame = tab.lecture();
    assert_eq!((frame.stop, frame.is_away, tab.model().can_undo), (SECOND, false, false));
}

#[test]
fn the_light_colours_of_a_handout_end_with_it() {
    let mut tab = hinted_handoff();
    tab.send(LayoutMessage::SetTheme(Theme::Dark));
    tab.send(LectureMessage::BeginHandout(String::new()));
    assert_eq!(tab.model().layout.theme, Theme::Light);
    tab.back();
    assert_eq!(tab.model().layout.theme, Theme::Dark);
    tab.forward();
    assert!(tab.lecture().is_editing && tab.model().layout.theme == Theme::Dark);
}

#[test]
fn undo_takes_back_steps_and_actions_in_their_order() {
    let mut tab = Tab::with_new_lecture();
    tab.add_step("");
    tab.send(Command::Crash(NodeId(0)));
    tab.add_step("");
    tab.send(Command::Crash(NodeId(1)));
    let mut states = Vec::new();
    for _ in 0..4 {
        tab.send(Message::Undo);
        states.push((sizes(&tab), tab.is_up(NodeId(0)), tab.is_up(NodeId(1))));
    }
    assert_eq!(
        states,
        [
            (vec![2], false, true),
            (vec![1], false, true),
            (vec![1], true, true),
            (vec![], true, true)
        ]
    );
}

#[test]
fn an_action_from_the_middle_begins_a_new_part_and_a_click_on_a_step_loses_none() {
    let mut tab = hinted_handoff();
    tab.send(LectureMessage::GoTo(SECOND));
    tab.click_read();
    tab.wait_ms(500);
    let moment = tab.moment();
    tab.send(LectureMessage::GoTo(Stop::default()));
    assert_says(tab.notice(), "not added as a step");
    tab.send(Message::Undo);
    assert_eq!((tab.moment(), tab.lecture().stop), (moment, SECOND));
    tab.add_step("");
    assert_says(tab.notice(), "The later steps are unchanged");
    assert_eq!(sizes(&tab), [4, 1]);
    tab.change(LectureChange::MoveStep { forward: false });
    assert_eq!((sizes(&tab), tab.lecture().stop), (vec![5, 0], Stop { part: 0, step: 4 }));
}

#[test]
fn the_actions_of_a_deleted_step_still_play() {
    let mut tab = hinted_handoff();
    tab.send(LectureMessage::GoTo(SECOND));
    tab.change(LectureChange::DeleteStep);
    assert_says(tab.notice(), "Its actions still belong to the next step");
    tab.present();
    tab.send(NEXT);
    assert!(tab.model().playing && !tab.is_up(NodeId(0)));
}

#[test]
fn words_that_are_typed_over_another_picture_keep_that_picture() {
    let mut tab = hinted_handoff();
    tab.look(ViewKind::Merkle);
    tab.change(LectureChange::SetWords("Two equal trees.".to_owned()));
    assert_says(tab.notice(), "now has this view");
    tab.send(LectureMessage::GoTo(SECOND));
    tab.send(LectureMessage::Present(Stop { part: 0, step: 3 }));
    assert!(
        tab.model().layout.view() == ViewKind::Merkle
            && tab.caption().starts_with("Two equal trees.")
    );
}

#[test]
fn a_slide_hides_the_picture_and_is_never_cut() {
    let mut tab = hinted_handoff();
    tab.change(LectureChange::AddSlide);
    tab.change(LectureChange::SetSlide("One\n".repeat(375)));
    assert_eq!((&tab.lecture().slide, tab.caption().trim()), (&Some(Slide::Own), ""));
    tab.change(LectureChange::SetSlide("One\n".repeat(376)));
    assert_says(tab.notice(), "up to 1500 characters");
    assert_eq!(tab.lecture().shown_step().unwrap().slide.as_ref().unwrap().len(), 1_500);
}

#[test]
fn a_full_lecture_refuses_another_part_and_keeps_the_run() {
    let mut tab = Tab::with_new_lecture();
    for _ in 0..=MAX_PARTS {
        tab.change(LectureChange::NewPart);
    }
    assert_says(tab.notice(), "up to 50 parts");
    assert_eq!(sizes(&tab).len(), MAX_PARTS);
    tab.send(Command::Crash(NodeId(0)));
    for change in [LectureChange::NewPart, LectureChange::AddReadyPart("#?scenario=healthy".into())]
    {
        tab.change(change);
        assert_says(tab.notice(), "up to 50 parts");
        assert!(!tab.is_up(NodeId(0)), "her run stays");
    }
}

#[test]
fn a_students_link_has_the_whole_lecture_and_changes_none_of_her_own() {
    let mut teacher = hinted_handoff();
    teacher.change(LectureChange::AddReadyPart("?lesson=keys".to_owned()));
    let link = link_of(&mut teacher);
    assert!(link.len() < 1_500, "{}", link.len());
    let mut student = Browser::default().open(&link);
    assert_eq!(student.lecture().lecture, teacher.lecture().lecture);
    assert!(!student.model().stage.is_on() && student.caption().starts_with("Three replicas."));
    student.click_read();
    assert_eq!(student.model().snapshot.offers[0], Offer::BackToLecture { is_own: false });
    student.press(NEXT);
    student.press(NEXT);
    student.reload();
    assert_eq!((student.lecture().stop, student.fragment()), (SECOND, link.clone()));
    assert!(!student.browser.storage.contains_key("ringside.lectures"));
    student.send(LectureMessage::KeepCopy);
    assert_eq!(listed(&mut student).len(), 1);
    for (address, reason) in [
        (&link[..link.len() - 9], "part of its link is missing"),
        (&teacher.fragment(), "this browser does not have it"),
    ] {
        assert_says(Browser::default().open(address).notice(), reason);
    }
}

#[test]
fn a_lecture_that_is_too_long_for_a_link_offers_its_file() {
    let mut lecture = Lecture::clone(&hinted_handoff().lecture().lecture);
    let mut step = lecture.parts[0].steps[0].clone();
    let mut seed = 1_u32;
    let mut letter = || {
        seed = seed.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        char::from_u32(0x4e00 + (seed >> 20)).unwrap()
    };
    for _ in 0..400 {
        step.slide = Some((0..600).map(|_| letter()).collect());
        lecture.parts[0].steps.push(step.clone());
    }
    let mut tab = Tab::first_visit();
    tab.drop_file("long.json", &lecture.to_json());
    tab.send(LectureMessage::CopyLink(None));
    assert_eq!(
        (tab.clipboard(), &tab.model().snapshot.lecture_dialog),
        (None, &Some(LectureDialog::LongLink(None)))
    );
    tab.drop_file("cut.json", &lecture.to_json()[..3_000]);
    assert_says(tab.notice(), "cut.json was not opened");
    lecture.parts[0].steps.truncate(7);
    tab.drop_file("shorter.json", &lecture.to_json());
    tab.send(LectureMessage::CopyLink(None));
    let length = tab.clipboard().unwrap().len();
    assert_eq!(tab.model().snapshot.lecture_dialog, Some(LectureDialog::LongLink(Some(length))));
}
