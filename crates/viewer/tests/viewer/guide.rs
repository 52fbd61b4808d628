//! The guide: the caption that the browser draws in each mode, and the change from one mode to another.

use std::assert_matches;

use ringside_viewer::guide::ShownCaption;
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::modes::lesson::LessonMessage;
use ringside_viewer::runs::navigation::StoryMessage;
use ringside_viewer::state::offer::GuideKind;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{LayoutMessage, Shortcut};

use crate::harness::{Browser, Tab, assert_says};

const NEXT: Shortcut = Shortcut::RemoteKey { forward: true };

#[test]
fn a_story_shows_its_title_each_step_and_its_rules() {
    let mut browser = Browser::default();
    browser.reduced_motion = true;
    let mut tab = browser.open("?scenario=versions-d1-d5");
    assert_eq!(tab.model().caption, ShownCaption::Title(tab.model().scenario.title.clone()));
    tab.wait_until(|model| matches!(model.caption, ShownCaption::Step { .. }));
    let prepared = tab.model().guide.story().and_then(|story| story.prepared().cloned());
    let story = prepared.expect("the story is prepared").story.clone();
    for (step, number) in story.steps.iter().zip(1..) {
        let label = format!("Step {number} of {}", story.steps.len());
        assert_eq!(tab.model().caption, ShownCaption::Step { label, text: step.caption.clone() });
        tab.send(NEXT);
    }
    let rules = ShownCaption::Rules {
        label: "The end. To remember".to_owned(),
        rules: story.rules.join(" "),
        suggestion: format!("Things to try: {}", story.suggestion),
    };
    assert_eq!(tab.model().caption, rules);
}

#[test]
fn a_suspended_story_leaves_the_caption_to_the_view() {
    let mut tab = Browser::default().open("?scenario=versions-d1-d5");
    tab.wait_until(|model| matches!(model.caption, ShownCaption::Step { .. }));
    tab.look(ViewKind::Gossip);
    assert_says(tab.caption(), "Gossip is off");
    tab.look(ViewKind::Ring);
    let model = tab.model();
    assert_eq!(model.caption, ShownCaption::Picture(model.snapshot.ring.caption.clone()));
}

#[test]
fn on_stage_the_question_of_a_lesson_replaces_the_step_until_it_is_answered() {
    let mut tab = Browser::default().open("?lesson=stale");
    tab.send(LayoutMessage::ToggleStage);
    crate::lessons::go_to_question(&mut tab);
    tab.send(NEXT);
    let model = tab.model();
    let ShownCaption::Question { question, choices, .. } = &model.caption else {
        panic!("{:?} is no question", model.caption);
    };
    let frame = model.snapshot.lesson.as_ref().expect("a lesson is open");
    let lesson = frame.lesson.as_ref().expect("the lesson exists");
    let asked = &lesson.runs[0].questions[0];
    assert_eq!(tab.caption(), lesson.text.get(&asked.id));
    assert!(question.ends_with('?') && !question.contains(". "), "{question}");
    assert_eq!(choices.len(), asked.choices.len());
    assert_eq!(choices[0], (lesson.text.get(&asked.choices[0].id).to_owned(), 0));
    tab.send(NEXT);
    assert_matches!(tab.model().caption, ShownCaption::Step { .. });
}

#[test]
fn a_hidden_answer_of_an_example_replaces_the_caption_of_any_view() {
    let mut tab = Tab::first_visit();
    tab.send(ExampleMessage::Open);
    tab.send(ExampleMessage::Edit("x = v0\nAnn writes x = v1\nBen reads x ?".to_owned(), 3));
    tab.look(ViewKind::Gossip);
    assert_says(tab.caption(), "Ben reads x. What is the answer?");
    tab.send(ExampleMessage::MoveTo(2));
    assert_says(tab.caption(), "Gossip is off");
}

#[test]
fn a_lesson_ends_the_mode_that_was_open() {
    for fragment in ["", "?tour=2", "?scenario=partition"] {
        let mut tab = Browser::default().open(fragment);
        tab.send(LessonMessage::Open("stale".to_owned()));
        let model = tab.model();
        assert_eq!(model.leading_mode, Some(GuideKind::Lesson), "{fragment}");
        assert!(model.guide.tour_part().is_none() && model.guide.story().is_none(), "{fragment}");
        tab.send(LessonMessage::Close);
        assert_eq!(tab.model().leading_mode, None, "{fragment}");
    }
}

#[test]
fn a_typed_example_gives_back_the_speed_that_a_story_had_changed() {
    let mut tab = Tab::scenario("partition");
    tab.send(StoryMessage::Tell);
    assert!(tab.model().speed.is_automatic);
    tab.send(ExampleMessage::Open);
    assert_eq!(tab.model().leading_mode, Some(GuideKind::Example));
    assert_eq!(tab.model().speed.encode(), "1");
}
