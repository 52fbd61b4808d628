//! The second window for a projector.

use ringside_lab::Command;
use ringside_viewer::Effect;
use ringside_viewer::features::lessons::LessonMessage;
use ringside_viewer::features::second_window::WindowMessage;
use ringside_viewer::guide::ShownCaption;
use ringside_viewer::state::layout::DisplayMode;
use ringside_viewer::state::view::ViewKind;

use crate::harness::{B, Browser, C, D, PAGE, Tab, assert_says, at_ms};

fn presented() -> (Tab, Tab) {
    let mut teacher = Tab::scenario("healthy");
    teacher.send(WindowMessage::Open);
    assert!(teacher.effects.contains(&Effect::OpenSecondWindow(format!("{PAGE}?screen=1"))));
    let mut browser = Browser::default();
    "?screen=1".clone_into(&mut browser.parameters);
    let mut room = browser.open("");
    room.pass_posts_to(&mut teacher);
    (teacher, room)
}

fn catch_up(teacher: &mut Tab, room: &mut Tab) {
    teacher.pass_posts_to(room);
    room.wait_ms(200);
}

#[test]
fn the_room_sees_the_same_moment_after_commands_and_in_the_past() {
    let (mut teacher, mut room) = presented();
    teacher.play_to(at_ms(1_000));
    teacher.send(Command::Crash(B));
    teacher.write_at(C, "red");
    catch_up(&mut teacher, &mut room);
    assert_eq!(room.moment(), teacher.moment());
    teacher.scrub_to(at_ms(500));
    teacher.look(ViewKind::Versions);
    catch_up(&mut teacher, &mut room);
    assert_eq!((room.moment(), room.model().layout.view), (teacher.moment(), ViewKind::Versions));
    teacher.send(Command::Crash(D));
    catch_up(&mut teacher, &mut room);
    assert_eq!(room.moment(), teacher.moment());
    assert_eq!((room.fragment().as_str(), room.model().presentation), ("", DisplayMode::Stage));
}

#[test]
fn the_room_sees_the_question_of_a_lesson() {
    let (mut teacher, mut room) = presented();
    teacher.send(LessonMessage::Open("stale".to_owned()));
    teacher.send(LessonMessage::Next);
    teacher.wait_until(|model| matches!(model.caption, ShownCaption::Question { .. }));
    teacher.send(LessonMessage::Next);
    catch_up(&mut teacher, &mut room);
    assert_eq!(room.model().caption, teacher.model().caption);
}

#[test]
fn the_room_reads_the_caption_of_the_view_that_it_sees() {
    let (mut teacher, mut room) = presented();
    teacher.write_at(C, "red");
    teacher.look(ViewKind::Gossip);
    catch_up(&mut teacher, &mut room);
    assert_says(room.caption(), "Gossip is off");
    assert_eq!(room.caption(), teacher.caption());
}

#[test]
fn the_first_window_knows_when_the_second_one_is_gone() {
    let (mut teacher, mut room) = presented();
    assert!(teacher.model().snapshot.has_second_window);
    room.deliver(WindowMessage::Closing);
    room.pass_posts_to(&mut teacher);
    assert!(!teacher.model().snapshot.has_second_window);
    teacher.send(WindowMessage::Open);
    teacher.deliver(WindowMessage::Blocked);
    assert!(!teacher.model().snapshot.has_second_window);
    assert_says(teacher.notice(), "has blocked the second window");
}
