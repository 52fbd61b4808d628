//! "Why?": where it opens, what its card explains, and where closing it leads.

use ringside_lab::Command;
use ringside_lab::timeline::MarkKind;
use ringside_viewer::modes::lesson::{LessonMessage, QuestionStage};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{LayoutMessage, Mechanism, Message, Shortcut, TimeMessage};

use crate::harness::{A, Browser, C, Tab, assert_says};
use crate::lessons::{go_to_question, stage};

/// Returns a tab in which a partition has made the selected read stale.
fn after_stale_read() -> Tab {
    let mut tab = Tab::quiet();
    tab.set_quorum(3, 1, 1);
    // Leave the start of the run without an operation.
    tab.play_for_ms(100);
    tab.write_at(C, "one");
    tab.play_for_ms(100);
    tab.click_partition();
    tab.write_at(C, "two");
    tab.read_at(A);
    tab
}

/// Clicks "Why?", and checks that time has stopped and that the card stands beside the selected operation's messages.
#[track_caller]
fn click_why(tab: &mut Tab) {
    let request = tab.operation().request;
    tab.send(Message::Explain(request));
    assert_eq!(open_view_and_panel(tab), (ViewKind::Messages, Some(SidePanel::Why)));
    assert_eq!((tab.model().playing, tab.explanation().request), (false, request));
}

fn close_panel(tab: &mut Tab) {
    tab.send(LayoutMessage::ShowPanel(None));
}

fn open_view_and_panel(tab: &Tab) -> (ViewKind, Option<SidePanel>) {
    let layout = tab.model().layout;
    (layout.view(), layout.panel)
}

#[test]
fn a_stale_read_in_a_partition_is_explained_by_the_link_that_was_cut() {
    let mut tab = after_stale_read();
    tab.play();
    click_why(&mut tab);
    let explanation = tab.explanation();
    assert_says(explanation.reasons.join(" "), "A partition kept two from reaching");
    assert_says(explanation.details.join(" "), "the link from C to A was cut");
}

#[test]
fn closing_the_card_returns_to_the_previous_view_which_stays_the_stored_choice() {
    let mut tab = after_stale_read();
    tab.look(ViewKind::Versions);
    click_why(&mut tab);
    // A second click must not make Messages the view to return to.
    click_why(&mut tab);
    assert_eq!(tab.browser.storage["ringside.lens"], "Versions");
    close_panel(&mut tab);
    assert_eq!(open_view_and_panel(&tab), (ViewKind::Versions, None));
    assert_eq!(tab.model().snapshot.why, None);
}

#[test]
fn another_view_or_panel_replaces_the_card() {
    let mut tab = after_stale_read();
    tab.open_panel(SidePanel::Log);
    click_why(&mut tab);
    tab.open_panel(SidePanel::Log);
    assert_eq!(open_view_and_panel(&tab), (ViewKind::Ring, Some(SidePanel::Log)));
    click_why(&mut tab);
    tab.look(ViewKind::Versions);
    assert_eq!(open_view_and_panel(&tab), (ViewKind::Versions, None));
    click_why(&mut tab);
    tab.open_panel(SidePanel::Details);
    assert_eq!(open_view_and_panel(&tab), (ViewKind::Messages, Some(SidePanel::Details)));
}

#[test]
fn the_card_follows_the_selected_operation_to_its_end() {
    let mut tab = after_stale_read();
    click_why(&mut tab);
    tab.click_write();
    let in_progress = tab.explanation();
    assert_eq!(in_progress.request, tab.operation().request);
    tab.outcome();
    assert_ne!(tab.explanation().heading, in_progress.heading);
    tab.send(Shortcut::ToStart);
    assert_eq!(tab.model().snapshot.why, None, "nothing has happened yet");
}

#[test]
fn a_mark_and_a_column_of_the_timeline_lead_to_an_operation_that_can_be_explained() {
    let mut tab = after_stale_read();
    let read = tab.operation().request;
    tab.write_at(C, "three");
    while tab.model().reached_mark.is_none_or(|mark| mark.kind != MarkKind::StaleRead) {
        tab.send(Shortcut::ToMark { forward: false });
        assert_eq!(tab.notice(), "", "the stale read has a mark");
    }
    click_why(&mut tab);
    assert_eq!(tab.explanation().request, read);
    let last_column = tab.model().snapshot.position.columns.last().cloned().expect("a column");
    tab.send(TimeMessage::ToColumn(last_column.clone()));
    assert_eq!(Some(tab.explanation().request), last_column.request);
}

#[test]
fn a_workload_is_followed_again_once_the_card_is_closed() {
    let mut tab = Tab::scenario("healthy");
    tab.set_speed("auto");
    tab.play_until(|model| model.snapshot.frame.operation.is_some());
    click_why(&mut tab);
    let explained = tab.operation().request;
    close_panel(&mut tab);
    tab.play_until(|model| model.selection.operation != Some(explained));
}

#[test]
fn the_next_step_of_a_story_closes_the_card_and_shows_its_own_view() {
    let mut tab = Browser::default().open("?scenario=first-look&speed=auto~4");
    tab.wait_until(|model| model.snapshot.frame.operation.is_some());
    click_why(&mut tab);
    tab.send(Shortcut::RemoteKey { forward: true });
    tab.wait_until(|model| model.layout.panel.is_none());
    assert_eq!(tab.model().layout.view(), ViewKind::Ring);
}

#[test]
fn a_lesson_continues_after_the_card_is_closed() {
    let mut tab = Browser::default().open("?lesson=stale&speed=auto~4");
    go_to_question(&mut tab);
    tab.send(LessonMessage::Next);
    tab.wait_until(|model| stage(model) == Some(QuestionStage::Explain));
    let view = tab.model().layout.view();
    click_why(&mut tab);
    close_panel(&mut tab);
    assert_eq!(open_view_and_panel(&tab), (view, None));
    assert_eq!(stage(&tab.model()), Some(QuestionStage::Explain));
    tab.send(LessonMessage::Next);
    assert_ne!(stage(&tab.model()), Some(QuestionStage::Explain));
}

#[test]
fn siblings_from_a_failed_write_have_no_second_writer() {
    let mut tab = Tab::quiet();
    tab.set_quorum(3, 3, 2);
    tab.send(Message::SwitchMechanism(Mechanism::ReadRepair, false));
    let replicas = tab.viewer.lab().cluster().preference_list(&tab.viewer.lab().key("colour"));
    tab.write_at(replicas[0], "black");
    tab.play_for_ms(1_000);
    replicas[1..].iter().for_each(|node| tab.send(Command::Crash(*node)));
    tab.write_at(replicas[0], "white");
    replicas[1..].iter().for_each(|node| tab.send(Command::Restart(*node)));
    tab.write_at(replicas[1], "green");
    tab.read_at(replicas[1]);
    assert_says(tab.caption(), "The write of white failed, but it stayed on a replica.");
}
