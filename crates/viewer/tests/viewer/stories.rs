//! Stories: playing by themselves, stepped through, and left by the user.

use ringside_lab::{BUILT_IN, Lab};
use ringside_viewer::guide::{Phase, StoryState};
use ringside_viewer::runs::navigation::{RunMessage, StoryMessage};
use ringside_viewer::state::offer::{GuideKind, Offer};
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Shortcut, ViewModel};

use crate::harness::{Browser, Tab, assert_says};

fn open_story(name: &str) -> Tab {
    let mut tab = Browser::default().open(&format!("?scenario={name}"));
    tab.wait_until(|model| shown(model).is_some());
    tab
}

fn shown(model: &ViewModel) -> Option<usize> {
    model.guide.story()?.step_index()
}

fn phase(tab: &Tab) -> Option<Phase> {
    tab.model().guide.story().map(StoryState::phase)
}

/// Plays the story of a built-in scenario to its end, and compares the view with each caption.
fn check_story(name: &str) {
    let mut tab = Browser::default().open(&format!("?scenario={name}&speed=auto~4"));
    tab.wait_until(|model| model.guide.story().is_some_and(|story| story.prepared().is_some()));
    let prepared_story =
        tab.model().guide.story().and_then(|story| story.prepared().cloned()).expect("a story");
    for (index, step) in prepared_story.timed_story.steps.iter().enumerate() {
        tab.wait_until(|model| shown(model) == Some(index));
        let model = tab.model();
        assert_eq!(tab.now(), step.caption_at, "{name}, step {index}");
        if let Some(story_view) = step.view {
            assert_eq!(model.layout.picture(), story_view, "{name}, step {index}");
        }
        if let Some(key) = &step.key {
            assert_eq!(model.selection.shown_key(), Some(key.as_str()), "{name}, step {index}");
        }
    }
    tab.wait_until(|model| !model.playing);
    assert_eq!(phase(&tab), Some(Phase::Summary), "{name}");
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn each_caption_of_the_first_stories_has_its_moment_its_view_and_its_key() {
    for built_in in BUILT_IN.iter().step_by(2) {
        check_story(built_in.name);
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn each_caption_of_the_other_stories_has_its_moment_its_view_and_its_key() {
    for built_in in BUILT_IN.iter().skip(1).step_by(2) {
        check_story(built_in.name);
    }
}

#[test]
fn the_story_of_the_truncated_clock_draws_the_third_write_when_it_speaks_of_it() {
    let mut tab = Browser::default().open("?scenario=truncation&step=4");
    tab.wait_until(|model| shown(model) == Some(3) && !model.playing);
    assert_says(tab.caption(), "D coordinates the third write.");
    assert_says(tab.scene().description, "third");
}

#[test]
fn a_story_is_as_long_as_rehearsed_and_has_no_part_in_the_run() {
    let mut tab = Browser::default().open("?scenario=latency-alone");
    tab.wait_until(|model| model.playing);
    let mut plain = Lab::open((*tab.model().scenario).clone()).expect("a run");
    let prepared_story =
        tab.model().guide.story().and_then(|story| story.prepared().cloned()).expect("a story");
    let rehearsed_ms = prepared_story.timed_story.rehearse(plain.clone()).length_ms as u32;
    tab.wait_ms(rehearsed_ms - 500);
    assert!(tab.model().playing);
    tab.wait_ms(1_000);
    assert!(!tab.model().playing);
    plain.advance_to(tab.now());
    assert_eq!(tab.viewer.lab().digest(), plain.digest());
}

#[test]
fn with_reduced_motion_each_step_is_reached_by_next_and_nothing_moves() {
    let mut browser = Browser::default();
    browser.reduced_motion = true;
    let mut tab = browser.open("?scenario=versions-d1-d5");
    tab.wait_until(|model| shown(model).is_some());
    for step in 0..tab.model().guide.story().expect("a story").step_count() {
        assert_eq!((shown(&tab.model()), tab.model().playing), (Some(step), false));
        tab.send(Shortcut::RemoteKey { forward: true });
    }
    assert_eq!(phase(&tab), Some(Phase::Summary));
    tab.send(StoryMessage::Previous);
    assert_eq!(phase(&tab), Some(Phase::InControl));
}

#[test]
fn the_speed_decides_whether_a_scenario_tells_its_story_and_outlives_the_visit() {
    let mut tab = Tab::scenario("partition");
    assert_eq!(phase(&tab), None);
    tab.send(StoryMessage::Tell);
    assert!(tab.model().speed.is_automatic);
    tab.send(StoryMessage::Close);
    assert_eq!(tab.model().speed.encode(), "1");
    tab.set_speed("auto~2");
    tab.open_built_in("crash");
    tab.wait_until(|model| shown(model) == Some(0));
    assert_eq!(tab.browser.clone().open("").model().speed.encode(), "auto~2");
}

#[test]
fn the_user_can_look_around_and_continue_the_story() {
    let mut tab = open_story("partition");
    tab.send(StoryMessage::Next);
    tab.send(StoryMessage::Next);
    assert_eq!((shown(&tab.model()), tab.model().playing), (Some(2), true));
    tab.look(ViewKind::Messages);
    assert_eq!((phase(&tab), tab.model().playing), (Some(Phase::Suspended), true));
    tab.take(Offer::BackTo(GuideKind::Story));
    assert_eq!((tab.model().layout.view(), tab.model().playing), (ViewKind::Ring, false));
}

#[test]
fn after_a_command_the_story_goes_on_in_the_run_without_it() {
    let mut tab = open_story("partition");
    tab.send(StoryMessage::Next);
    tab.send(StoryMessage::Next);
    tab.send(StoryMessage::Previous);
    let then = tab.moment();
    tab.click_write();
    assert_eq!(
        (phase(&tab), tab.model().snapshot.position.branch_names.len()),
        (Some(Phase::Suspended), 1)
    );
    tab.take(Offer::BackTo(GuideKind::Story));
    assert_says(tab.notice(), "without your changes");
    assert_eq!((tab.moment(), phase(&tab)), (then, Some(Phase::InControl)));
}

#[test]
fn closing_a_story_cancels_what_it_had_planned() {
    let mut tab = open_story("partition");
    assert!(tab.cluster().planned_command_count > 0);
    tab.send(StoryMessage::Close);
    assert_says(tab.notice(), "The story is closed.");
    assert_eq!(tab.cluster().planned_command_count, 0);
    assert!(tab.model().selection.is_following && !tab.model().guide.is_in_control());
}

#[test]
fn a_step_without_an_operation_shows_the_latest_one() {
    let tab = open_story("failure-detector");
    assert_eq!(tab.model().guide.story().and_then(|story| story.step()?.request), None);
    assert!(tab.operation().outcome.is_some());
}

#[test]
fn an_unchanged_story_is_shared_by_its_name() {
    let mut tab = open_story("partition");
    assert_eq!(tab.share(), "?scenario=partition");
    tab.click_write();
    assert!(!tab.share().starts_with('?'));
}

#[test]
fn a_changed_scenario_has_no_story() {
    let mut tab = Tab::scenario("partition");
    tab.send(RunMessage::SetSeed(4_711));
    tab.send(StoryMessage::Tell);
    assert_eq!(tab.notice(), "This scenario has no story.");
}
