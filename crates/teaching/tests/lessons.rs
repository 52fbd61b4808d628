//! The built-in lessons: their runs show what their texts explain, and their challenges can be solved and failed.

use std::assert_matches;
use std::sync::Arc;

use ringside_lab::Command;
use ringside_lab::story::Look;
use ringside_store::Instant;
use ringside_teaching::lesson::{
    Condition, GradeError, LESSONS, Lesson, built_in, grade, simplified,
};
use serde_json::{Value, json};

pub(crate) fn lesson(name: &str) -> Lesson {
    built_in(name).expect("it is built in").expect("a lesson")
}

#[test]
fn the_runs_of_all_lessons_show_what_the_texts_explain() {
    for name in LESSONS {
        let lesson = lesson(name);
        assert_eq!(lesson.name, *name);
        let report = lesson.examine().expect("its scenarios can be run");
        assert!(report.flaws.is_empty(), "{name}: {:?}", report.flaws);
        assert!(report.warnings.is_empty(), "{name}: {:?}", report.warnings);
        assert_eq!(lesson.text.list("hint").count(), 2, "{name}");
        assert!(
            (3..=6).contains(&lesson.minutes) && (2..=4).contains(&report.question_count),
            "{name}"
        );
        let story_minutes = report.stories_ms / 60_000.0;
        assert!(
            story_minutes < f64::from(lesson.minutes),
            "{name}: {story_minutes} min of stories"
        );
        for before in &lesson.prerequisites {
            let position = |name: &str| {
                LESSONS.iter().position(|other| *other == name).expect("it is built in")
            };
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
    "when-ok.b".clone_into(&mut lesson.runs[0].questions[0].explained_choice_id);
    let flaws = lesson.examine().expect("it can be run").flaws;
    assert_eq!(flaws.len(), 1, "{flaws:?}");
    assert_eq!(
        flaws[0].to_string(),
        "runs[0].when-ok: the text explains when-ok.b, but in the run the correct choice is when-ok.a"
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

/// Returns the warnings about a built-in lesson after changes, which are given by JSON pointers.
fn warnings_after(name: &str, changes: &[(&str, Value)]) -> String {
    let mut file = serde_json::to_value(lesson(name)).expect("it is JSON");
    for (pointer, value) in changes {
        *file.pointer_mut(pointer).expect(pointer) = value.clone();
    }
    let report = Lesson::parse(&file.to_string()).expect("a lesson").examine().expect("it runs");
    assert_eq!(report.flaws, [], "a warning is no flaw");
    report.warnings.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

#[test]
fn what_makes_a_lesson_hard_to_take_alone_is_a_warning() {
    let question = json!("With R = 3, what does node H answer, among 1000 keys on nine nodes?");
    let warnings = warnings_after("stale", &[("/text/when-ok", question)]);
    for lack in ["R = 3", "the node H", "1000 keys", "nine nodes"] {
        assert!(warnings.contains(&format!("the text names {lack},")), "{warnings}");
    }
    let warnings = warnings_after("stale", &[("/challenge/look/key", json!("hat"))]);
    assert!(warnings.contains("the key \"hat\", which its run never writes"), "{warnings}");
    let warnings = warnings_after("quorums", &[("/challenge/best", json!(100))]);
    assert!(warnings.contains("the solution scores 63"), "{warnings}");
}

#[test]
fn a_wrong_expected_answer_is_a_warning() {
    let lines = lesson("stale").runs.remove(0).example;
    let index = lines.iter().position(|line| line.contains(" writes ")).expect("a write");
    let [right, wrong] = ["ok", "fails"].map(|answer| {
        let line = json!(format!("{} -> {answer}", lines[index]));
        warnings_after("stale", &[(&format!("/runs/0/example/{index}"), line)])
    });
    assert_eq!(right, "");
    assert!(
        wrong.contains(&format!("runs[0].example[{index}]: the line expects fails")),
        "{wrong}"
    );
}

#[test]
fn a_goal_that_cannot_fail_is_a_warning() {
    for condition in [
        json!({ "never": { "at": "50s" } }),
        json!({ "happens": { "at": "5s" } }),
        json!({ "never": { "fails": { "key": "color" } } }),
        json!({ "keeps": { "invariant": "linearizable", "key": "color" } }),
        json!({ "holds": { "key": "color", "node": "A", "values": [] } }),
        json!({ "figure": { "of": "stale_reads", "min": 0 } }),
    ] {
        let goal = json!({ "all": [{ "happens": { "stale_read": {} } }, condition] });
        let warnings = warnings_after("stale", &[("/challenge/goals/0/when", goal)]);
        assert!(warnings.contains("goals[0]: a condition cannot fail"), "{condition}: {warnings}");
    }
}

#[test]
fn a_time_within_the_run_fails_a_goal_that_it_never_comes() {
    let mut lesson = lesson("stale");
    challenge(&mut lesson).goals[0].condition =
        serde_json::from_value(json!({ "never": { "at": "5s" } })).expect("a condition");
    let link = lesson.attempt_link(&[]).expect("a run");
    assert!(!grade(&Arc::new(lesson), &link).expect("it is graded").passed());
}

#[test]
fn the_settings_of_a_run_apply_before_its_lines_get_their_times() {
    let mut lesson = lesson("stale");
    lesson.runs[0].overrides.insert("network.latency".to_owned(), json!({ "constant": "50ms" }));
    let scenario = lesson.runs[0].scenario(&lesson.text).expect("a scenario");
    let story = scenario.time_story().expect("it runs").expect("a story");
    assert!(story.steps[1].at > Instant::from_us(100_000), "the first read takes a round trip");
    assert_eq!(lesson.examine().expect("it runs").flaws, []);
}

#[test]
fn a_question_without_a_picture_or_a_setup_is_a_warning() {
    let mut lesson = lesson("stale");
    let question = &mut lesson.runs[0].questions[0];
    // Arithmetic about two different numbers of replicas fits no picture.
    for (choice, n) in question.choices.iter_mut().zip(3..) {
        let condition = json!({ "quorum": { "n": n, "r": 2, "w": 2, "overlaps": true } });
        choice.when = serde_json::from_value(condition).expect("a condition");
    }
    question.look = Look::default();
    let warnings = format!("{:?}", lesson.examine().expect("it can be run").warnings);
    assert!(warnings.contains("has no picture") && warnings.contains("has no setup"), "{warnings}");
}

#[test]
fn each_best_score_is_reached_by_a_run() {
    let quorum = |n, r, w| json!([{ "at": "0s", "do": { "quorum": { "n": n, "r": r, "w": w } } }]);
    let read = |key| json!({ "at": "14s", "do": { "get": { "key": key, "through": "E" } } });
    let anti_entropy = json!({ "on": true, "period": "12s", "depth": 4 });
    let settings = json!({ "read_repair": "off", "anti_entropy": anti_entropy });
    for name in LESSONS {
        let mut file = serde_json::to_value(lesson(name)).expect("it is JSON");
        let solution = &mut file["challenge"]["solution"];
        // The lessons' own solutions are the ones to teach, which need not score best.
        match *name {
            "slo" => *solution = quorum(2, 2, 1),
            "repair" => *solution = json!([read("cart"), read("colour")]),
            "merkle" => *solution = json!([{ "at": "18s", "do": { "settings": settings } }]),
            _ => {}
        }
        let mut lesson = Lesson::parse(&file.to_string()).expect("a lesson");
        let Some(best) = challenge(&mut lesson).best else { continue };
        let solution = challenge(&mut lesson).solution.iter();
        let commands: Vec<_> =
            solution.map(|event| (Instant::ZERO + event.at, event.command.clone())).collect();
        let link = lesson.attempt_link(&commands).expect("a run");
        let grading = grade(&Arc::new(lesson), &link).expect("it is graded");
        let score = grading.score_value.expect("a score");
        assert!(grading.passed() && (score - best).abs() < 0.001, "{name}: {grading:?}");
    }
}

#[test]
fn a_link_is_graded_only_by_the_lesson_that_it_was_made_for() {
    let stale = Arc::new(lesson("stale"));
    let keys = Arc::new(lesson("keys"));
    let link = stale.attempt_link(&[]).expect("a run");
    assert!(!grade(&stale, &link).expect("it is graded").passed());
    let error = grade(&keys, &link).expect_err("another lesson");
    assert_matches!(error, GradeError::OtherLesson { .. }, "{error}");
    // Without its mark, the scenario gives it away.
    let bare = link.split('?').next().expect("a run");
    let error = grade(&keys, bare).expect_err("a different scenario");
    assert_matches!(error, GradeError::OtherScenario { .. }, "{error}");
}

/// A link that an earlier version wrote, with a solution of the lesson `quorums`.
const HANDED_IN: &str = include_str!("homework_of_before.txt");

#[test]
fn homework_is_graded_after_a_correction_of_texts_and_defaults() {
    let mut lesson = lesson("quorums").with_former_challenge().expect("the challenge of the link");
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
    let mut lesson = lesson("quorums").with_former_challenge().expect("the challenge of the link");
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
        lesson.attempt_link(&[(at, Command::Isolate(ringside_store::NodeId(1)))]).expect("a run");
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
    assert!(error("\"after\": 3", "\"after\": 0").starts_with("runs[0].questions[0].after"));
    assert!(error("\"first-look\"", "\"last-look\"").contains("no built-in scenario last-look"));
    assert!(error("\"explains\": \"when-ok.a\"", "\"explains\": \"green\"").contains("is not one"));
    assert!(error("\"lasts\"", "\"last\"").starts_with("challenge"), "a misspelt field");
    assert!(error("price via C", "price via Q").starts_with("runs[0].example[5]"));
    assert!(error("\"line\": 6", "\"line\": 2").contains("line 2 is not an action"));
    assert!(error("\"line\": 6", "\"line\": 9").starts_with("runs[0].steps[3].line"));
    assert!(error("\"line\": 6", r#""line": 6, "when": {"at": "1s"}"#).contains("either a line"));
    assert!(
        error("\"example\"", r#""scenario": "healthy", "example""#).contains("either a scenario")
    );
    assert!(error("\"after\": 3", "\"after\": 1").starts_with("runs[0].steps[0].action"));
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
    let report = lesson.examine().expect("it can be run");
    assert_eq!((report.flaws, report.warnings), (vec![], vec![]));
}

#[test]
fn the_incident_of_the_documentation_has_no_flaws() {
    let text = include_str!("../../../docs/writing-lessons.md");
    let example = text.split("```json").nth(3).and_then(|block| block.split("```").next());
    let lesson = Lesson::parse(example.expect("an example")).expect("a lesson");
    assert!(lesson.incident().is_some());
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
