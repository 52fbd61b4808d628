//! Empty parts, slides without a run, what Add step waits for, and how a step plays.

use ringside_lab::story::Picture;
use ringside_lab::{Command, NodeId, Person, Status};
use ringside_teaching::lecture::{Lecture, MAX_SLIDE};
use ringside_viewer::modes::lecture::{LectureChange, LectureMessage, Slide};
use ringside_viewer::pictures::{moving_layer_of, scene_of};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::lecture::Stop;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::stage::Controls;
use ringside_viewer::views::versions::VersionsMessage;
use ringside_viewer::{FormMessage, LayoutMessage, Message, Shortcut};

use crate::harness::{A, Browser, C, Tab, assert_says};
use crate::lecture_editing::sizes;
use crate::lecture_notes::STAGE;
use crate::lectures::{NEXT, PREVIOUS, hinted_handoff};

pub(crate) const CORNELL: &str =
    include_str!("../../../../tests/compatibility/lectures/cornell.json");

fn commands(tab: &Tab) -> usize {
    tab.viewer.lab().commands().len()
}

/// Presents the lecture, and lists for each picture the number of commands before and after its play.
fn plays(tab: &mut Tab) -> Vec<[usize; 2]> {
    tab.present();
    let mut plays = Vec::new();
    while tab.model().steps.has(true) {
        let before = commands(tab);
        tab.press(NEXT);
        plays.extend(tab.lecture().slide.is_none().then(|| [before, commands(tab)]));
    }
    tab.send(LectureMessage::Edit);
    plays
}

#[test]
fn a_slide_has_no_run_and_no_panel_wherever_it_is_moved() {
    let mut tab = hinted_handoff();
    let expected = plays(&mut tab);
    tab.send(LectureMessage::GoTo(Stop { part: 0, step: 3 }));
    tab.open_panel(SidePanel::Guarantees);
    tab.change(LectureChange::UseThisView);
    tab.change(LectureChange::AddSlide);
    assert_eq!(tab.model().layout.panel, None);
    assert_eq!(tab.lecture().lecture.parts[0].steps[4].address, "");
    for step in (1..4).rev() {
        tab.send(LectureMessage::GoTo(Stop { part: 0, step: step + 1 }));
        tab.change(LectureChange::MoveStep { forward: false });
        assert_eq!((tab.lecture().stop.step, &tab.lecture().slide), (step, &Some(Slide::Own)));
        assert_eq!(plays(&mut tab), expected, "the slide is step {step}");
    }
}

#[test]
fn a_slide_keeps_unrecorded_actions_and_gives_way_to_a_typed_key() {
    let mut tab = Tab::with_new_lecture();
    tab.add_step("");
    tab.send(Command::Crash(A));
    tab.change(LectureChange::AddSlide);
    tab.change(LectureChange::SetSlide("# Hints".to_owned()));
    assert_eq!((&tab.lecture().slide, tab.is_up(A)), (&Some(Slide::Own), false));
    tab.add_step("");
    assert_eq!((sizes(&tab), commands(&tab)), (vec![3], 1));
    tab.send(LectureMessage::GoTo(Stop { part: 0, step: 1 }));
    tab.type_key("cart");
    assert_eq!(tab.lecture().slide, None);
}

#[test]
fn a_slide_stands_beside_a_picture_and_a_long_paste_is_refused() {
    let mut tab = hinted_handoff();
    tab.change(LectureChange::PutSideBySide);
    tab.change(LectureChange::SetSlide("- a hint <!-- ask first -->".to_owned()));
    tab.change(LectureChange::SetSlide("x".repeat(MAX_SLIDE + 219)));
    assert_says(tab.notice(), "but has 1719");
    let frame = tab.lecture();
    assert_eq!((frame.slide_beside(), &frame.slide), (Some("- a hint <!-- ask first -->"), &None));
    let mut shared = Lecture::unpack(&frame.lecture.pack().unwrap()).unwrap();
    assert_eq!(shared.parts[0].steps[3].slide.as_deref(), Some("- a hint "));
    shared.parts[0].steps[3].slide.clone_from(&frame.lecture.parts[0].steps[3].slide);
    assert_eq!(shared, *frame.lecture);
    tab.change(LectureChange::RemoveSlide);
    assert_eq!(tab.lecture().slide_beside(), None);
}

#[test]
fn a_new_part_is_empty_until_its_first_step_which_then_plays() {
    let mut tab = hinted_handoff();
    tab.change(LectureChange::NewPart);
    tab.change(LectureChange::NewPart);
    tab.reload();
    assert_eq!(
        tab.lecture().lecture.parts.iter().map(|part| part.steps.len()).collect::<Vec<_>>(),
        [4, 0, 0]
    );
    tab.send(Command::Crash(C));
    tab.click_write();
    tab.add_step("");
    let recorded = tab.moment();
    tab.send(LectureMessage::Present(Stop { part: 0, step: 3 }));
    tab.send(NEXT);
    assert_eq!(tab.lecture().stop, Stop::start_of(2));
    assert!(tab.model().playing && tab.now() < recorded.0);
    tab.wait_until(|model| !model.playing);
    assert_eq!(tab.moment(), recorded);
    tab.press(PREVIOUS);
    assert_eq!(tab.lecture().stop, Stop { part: 0, step: 3 });
}

#[test]
fn a_part_keeps_its_name_when_its_only_step_moves_and_takes_that_of_a_lone_slide() {
    let mut tab = hinted_handoff();
    tab.change(LectureChange::NewPart);
    tab.change(LectureChange::SetPartTitle("Gossip".to_owned()));
    tab.add_step("");
    tab.change(LectureChange::MoveStep { forward: false });
    assert_eq!(tab.lecture().lecture.parts[1].title, "Gossip");
    tab.change(LectureChange::AddReadyPart("?tour=1".to_owned()));
    tab.change(LectureChange::AddSlide);
    tab.change(LectureChange::SetSlide("# Wel".to_owned()));
    tab.change(LectureChange::SetSlide("# Welcome\n- hello".to_owned()));
    let frame = tab.lecture();
    assert_eq!(
        (frame.lecture.parts[2].title.as_str(), &frame.slide),
        ("Welcome", &Some(Slide::Own))
    );
}

#[test]
fn add_step_waits_for_both_halves_of_a_merge_by_the_chosen_person() {
    let mut tab = Tab::with_new_lecture();
    tab.set_quorum(3, 3, 2);
    tab.send(LayoutMessage::ShowPicture(Picture::Versions));
    tab.send(VersionsMessage::MakeConflict);
    tab.add_step("");
    tab.send(FormMessage::SetPerson(Person::SECOND));
    tab.send(Offer::Merge);
    tab.add_step("Merged");
    assert_eq!((tab.lecture().is_away, tab.values_at(A).len()), (false, 1));
    assert_eq!(tab.lecture().lecture.parts[0].steps[1].words, "Merged");
    let write = tab.operation();
    assert_eq!((Person::of(write.client), write.value.is_some()), (Some(Person::SECOND), true));
}

#[test]
fn add_step_waits_for_a_leave_and_crash_a_node_spares_the_leaving_node() {
    let mut tab = Tab::with_new_lecture();
    let leaving = tab.model().snapshot.node_to_crash().unwrap();
    let status = |tab: &Tab, node: NodeId| tab.cluster().nodes[node.index()].status;
    tab.act_on(leaving, "Leave");
    tab.wait_ms(100);
    assert_eq!(status(&tab, leaving), Status::Leaving);
    assert_ne!(tab.model().snapshot.node_to_crash(), Some(leaving));
    tab.add_step("");
    assert_eq!(status(&tab, leaving), Status::Left);
}

#[test]
fn a_form_is_never_recorded() {
    for panel in [SidePanel::Request, SidePanel::Settings] {
        let mut tab = Tab::with_new_lecture();
        tab.open_panel(panel);
        tab.add_step("");
        tab.present();
        assert_eq!(tab.model().layout.panel, None);
    }
}

#[test]
fn the_start_button_presents_the_present_step_without_a_notice() {
    let mut tab = hinted_handoff();
    let stop = Stop { part: 0, step: 2 };
    tab.send(LectureMessage::GoTo(stop));
    let moment = tab.moment();
    for _ in 0..2 {
        tab.send(Shortcut::TellStory);
        assert_eq!(
            (tab.lecture().stop, tab.moment(), tab.notice()),
            (stop, moment.clone(), String::new())
        );
        assert!(tab.model().stage.is_on() && !tab.lecture().is_editing);
        tab.send(Shortcut::DeselectNodes);
        assert!(tab.lecture().is_editing);
    }
}

#[test]
fn after_a_reload_undo_does_not_pass_over_a_deleted_step() {
    let mut tab = hinted_handoff();
    tab.change(LectureChange::DeleteStep);
    tab.wait_ms(1_000);
    tab.reload();
    assert!(!tab.model().can_undo);
}

#[test]
fn only_the_reader_of_a_link_gets_no_controls_until_asking_for_them() {
    let packed = hinted_handoff().lecture().lecture.pack().unwrap();
    let mut tab = Browser::default().open(&format!("?lecture={packed}"));
    let controls = |tab: &Tab| tab.model().stage.controls;
    assert_eq!(controls(&tab), Controls::Reader);
    tab.send(LayoutMessage::ShowAllControls(true));
    tab.send(Message::AddNode);
    assert_eq!(controls(&tab), Controls::Ordinary);
    tab.press(NEXT);
    assert_eq!(controls(&tab), Controls::Reader);
    assert_eq!(controls(&Browser::default().open("?lecture=plan.45")), Controls::Ordinary);
}

/// Returns all that is drawn or moves in the picture, or `None` while a motion plays.
fn still_picture(tab: &Tab) -> Option<String> {
    let snapshot = &tab.model().snapshot;
    let drawn = scene_of(&tab.viewer, STAGE)
        .map(|scene| (moving_layer_of(&tab.viewer, &scene), scene.groups));
    snapshot.motions.is_empty().then(|| {
        drawn.map_or_else(|| format!("{:?}", snapshot.view_frame), |drawn| format!("{drawn:?}"))
    })
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn something_moves_within_half_a_second_of_the_key() {
    let mut tab = Tab::first_visit();
    tab.drop_file("cornell.json", CORNELL);
    tab.present();
    let mut late = Vec::new();
    while tab.model().steps.has(true) {
        tab.send(NEXT);
        let first = still_picture(&tab);
        let pressed_ms = tab.real_time_ms();
        while tab.model().playing && first.is_some() && still_picture(&tab) == first {
            tab.frame();
        }
        let waited_ms = tab.real_time_ms() - pressed_ms;
        late.extend((waited_ms > 500.0).then(|| (tab.lecture().stop, waited_ms)));
        tab.wait_until(|model| !model.playing && model.snapshot.replay_progress.is_none());
    }
    assert_eq!(late, []);
}
