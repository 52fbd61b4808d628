//! The second window for a projector. `tests/browser/present.spec.mjs` compares what the two windows show.

use ringside_viewer::state::stage::DisplayMode;
use ringside_viewer::{Chunk, Effect, WindowMessage};

use crate::harness::{Browser, PAGE, Tab, assert_says};

#[test]
fn the_second_window_plays_no_run_of_its_own() {
    let mut browser = Browser::default();
    "?screen=1".clone_into(&mut browser.parameters);
    let room = browser.open("");
    assert!(!room.model().playing && room.model().is_ready(Chunk::SecondWindow));
    assert_eq!((room.fragment().as_str(), room.model().stage.mode), ("", DisplayMode::Stage));
}

#[test]
fn the_first_window_knows_when_the_second_one_is_gone() {
    let mut teacher = Tab::scenario("healthy");
    for end in [WindowMessage::Connected(false), WindowMessage::Blocked] {
        teacher.send(WindowMessage::Open);
        assert!(teacher.effects.contains(&Effect::OpenSecondWindow(format!("{PAGE}?screen=1"))));
        assert!(teacher.model().stage.has_second_window);
        teacher.deliver(end);
        assert!(!teacher.model().stage.has_second_window);
    }
    assert_says(teacher.notice(), "has blocked the second window");
}
