//! The built-in lessons: their runs show what their texts explain, and their challenges can be solved and failed.

use std::sync::Arc;

use ringside_lab::{Command, Instant};
use ringside_teaching::lesson::{
    Condition, GradeError, LESSONS, Lesson, built_in, grade, simplified,
};
use serde_json::json;

fn lesson(name: &str) -> Lesson {
    built_in(name).expect("it is built in").expect("a lesson")
}

#[test]
fn the_runs_of_all_lessons_show_what_the_texts_explain() {
    for name in LESSONS {
        let lesson = lesson(name);
        assert_eq!(lesson.name, *name);
        let report = lesson.examine().expect("its scenarios can be run");
        assert!(report.flaws.is_empty(), "{name}: {:?}", report.flaws);
        assert!((3..=10).contains(&lesson.minutes) && report.question_count >= 2, "{name}");
        let story_minutes = report.stories_ms / 60_000.0;
        assert!(
            story_minutes < f64::from(lesson.minutes),
            "{name}: {story_minutes} min of stories"
        );
        for before in &lesson.prerequisites {
            let position = |name: &str| LESSONS.iter().position(|other| *other == name);
            assert!(position(before) < position(name), "{before} comes before {name}");
        }
    }
}

fn challenge(lesson: &mut Lesson) -> &mut ringside_teaching::lesson::Challenge {
    lesson.challenge.as_mut().expect("a built-in lesson has a challenge")
}

#[test]
fn a_text_that_the_run_contradicts_is_a_flaw() {
    let mut lesson = lesson("stale");
    "red".clone_into(&mut lesson.runs[0].questions[0].explained_choice_id);
    let flaws = lesson.examine().expect("it can be run").flaws;
    assert_eq!(flaws.len(), 1, "{flaws:?}");
    assert_eq!(
        flaws[0].to_string(),
        "runs[0].blue-or-red: the text explains red, but in the run the correct choice is blue"
    );
}

#[test]
fn a_challenge_that_asks_for_nothing_is_a_flaw() {
    let mut lesson = lesson("stale");
    challenge(&mut lesson).goals[0].condition = Condition::Agreed { key: "colour".to_owned() };
    let flaws = lesson.examine().expect("it can be run").flaws;
    let descriptions: Vec<String> = flaws.iter().map(ToString::to_string).collect();
    assert!(
        descriptions.contains(&"challenge: it is solved without any action".to_owned()),
        "{descriptions:?}"
    );
}

#[test]
fn a_link_is_graded_only_by_the_lesson_that_it_was_made_for() {
    let stale = Arc::new(lesson("stale"));
    let keys = Arc::new(lesson("keys"));
    let link = stale.attempt_link(&[]).expect("a run");
    assert!(!grade(&stale, &link).expect("it is graded").passed());
    let error = grade(&keys, &link).expect_err("another lesson");
    assert!(matches!(error, GradeError::OtherLesson { .. }), "{error}");
    // Without its mark, the scenario gives it away.
    let bare = link.split('?').next().expect("a run");
    let error = grade(&keys, bare).expect_err("a different scenario");
    assert!(matches!(error, GradeError::OtherScenario { .. }), "{error}");
}

/// A link that an earlier version wrote, with a solution of the lesson `quorums`.
const HANDED_IN: &str = include_str!("homework_of_before.txt");

#[test]
fn homework_is_graded_after_a_correction_of_texts_and_defaults() {
    let mut lesson = lesson("quorums");
    let handed_in = |lesson: &Lesson| grade(&Arc::new(lesson.clone()), HANDED_IN);
    assert!(handed_in(&lesson).expect("it is graded").passed());
    let set = &mut challenge(&mut lesson).overrides;
    for (field, value) in [
        ("title", json!("Corrected")),
        ("description", json!("Corrected")),
        ("slo", json!({ "window_ms": 600_000 })),
        // A field that the file did not have, with its default.
        ("network.reordering", json!(0.0)),
    ] {
        set.insert(field.to_owned(), value);
    }
    assert!(handed_in(&lesson).expect("it is graded").passed());
    challenge(&mut lesson).overrides.insert("seed".to_owned(), json!(99));
    let error = handed_in(&lesson).expect_err("the challenge begins with another run");
    assert!(error.to_string().contains("has changed since this link was made"), "{error}");
}

#[test]
fn homework_is_graded_by_the_present_criteria() {
    let mut lesson = lesson("quorums");
    let failed = |lesson: &Lesson| {
        let grading = grade(&Arc::new(lesson.clone()), HANDED_IN).expect("it is graded");
        grading.first_failure().map(|verdict| verdict.description.clone())
    };
    assert_eq!(failed(&lesson), None);
    let before = challenge(&mut lesson).ends_at;
    challenge(&mut lesson).ends_at = "600s".parse().expect("a duration");
    assert!(
        failed(&lesson).is_some_and(|description| description.starts_with("The run lasts")),
        "it is too short now"
    );
    challenge(&mut lesson).ends_at = before;
    challenge(&mut lesson).allowed = vec!["heal".to_owned()];
    assert!(failed(&lesson).is_some_and(|description| description.contains("not allowed")));
    challenge(&mut lesson).allowed.clear();
    let goal = &mut challenge(&mut lesson).goals[0];
    goal.condition = Condition::Not(Box::new(goal.condition.clone()));
    assert!(failed(&lesson).is_some(), "the first goal is the opposite now");
}

#[test]
fn a_command_that_is_not_allowed_fails_at_its_time() {
    let lesson = Arc::new(lesson("stale"));
    let at = Instant::from_us(2_000_000);
    let link =
        lesson.attempt_link(&[(at, Command::Isolate(ringside_lab::NodeId(1)))]).expect("a run");
    let grading = grade(&lesson, &link).expect("it is graded");
    let failed = grading.first_failure().expect("it fails");
    assert_eq!((failed.at, failed.description.contains("not allowed")), (at, true), "{failed:?}");
}

#[test]
fn an_invalid_lesson_file_is_refused_with_the_location_of_the_error() {
    let text = include_str!("../lessons/stale.json");
    let error = |from: &str, to: &str| {
        let broken = text.replacen(from, to, 1);
        assert_ne!(broken, text);
        Lesson::parse(&broken).expect_err("it is broken").to_string()
    };
    assert!(error("\"format\": 1", "\"format\": 2").starts_with("format: 2 is unknown"));
    assert!(error("\"after\": 4", "\"after\": 0").starts_with("runs[0].questions[0].after"));
    assert!(error("\"first-look\"", "\"last-look\"").contains("no built-in scenario last-look"));
    assert!(error("\"explains\": \"blue\"", "\"explains\": \"green\"").contains("is not one"));
    assert!(error("\"lasts\"", "\"last\"").starts_with("challenge"), "a misspelt field");
}

#[test]
fn what_is_simplified_can_be_read() {
    assert!(simplified().expect("a list").len() > 10);
}

#[test]
fn the_example_of_the_documentation_is_a_lesson_without_flaws() {
    let text = include_str!("../../../docs/writing-lessons.md");
    let example = text.split("```json").nth(2).and_then(|block| block.split("```").next());
    let lesson = Lesson::parse(example.expect("an example")).expect("a lesson");
    assert_eq!(lesson.examine().expect("it can be run").flaws, []);
}

#[test]
fn a_lesson_needs_no_challenge() {
    let mut file = serde_json::to_value(lesson("stale")).expect("it is JSON");
    file.as_object_mut().expect("an object").remove("challenge");
    let lesson = Lesson::parse(&file.to_string()).expect("a lesson");
    assert!(lesson.challenge.is_none());
    // Only the texts of the challenge are left over.
    let flaws = lesson.examine().expect("it can be run").flaws;
    assert!(flaws.iter().all(|flaw| flaw.to_string().starts_with("text")), "{flaws:?}");
}
