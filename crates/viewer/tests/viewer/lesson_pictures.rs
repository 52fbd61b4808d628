//! Every question of every lesson is asked over its own key and view, and its answer is shown by the picture.

use ringside_lab::story::Picture;
use ringside_teaching::lesson::{Condition, LESSONS, Question};
use ringside_viewer::ViewModel;
use ringside_viewer::guide::StoryState;
use ringside_viewer::modes::lesson::QuestionStage;
use ringside_viewer::state::lesson::Section;

use crate::harness::{Browser, Tab};
use crate::lessons::{press_forward, section, stage};

fn open_question(tab: &Tab) -> Question {
    let frame = tab.model().snapshot.lesson.clone().expect("a lesson");
    let (Section::Run(run), Some(lesson), Some(progress)) =
        (section(tab), &frame.lesson, &frame.progress)
    else {
        panic!("no run of a lesson is open");
    };
    lesson.runs[run].questions[progress.open_question().expect("a question is open")].clone()
}

fn sorted(values: impl Iterator<Item = String>) -> Vec<String> {
    let mut values: Vec<String> = values.collect();
    values.sort();
    values
}

/// Returns the values that the picture gives as the outcome: a read's answer.
fn shown_values(model: &ViewModel) -> Option<Vec<String>> {
    let operation = model.snapshot.frame.operation.as_ref()?;
    let values = model.snapshot.ring.answer.as_ref()?.values.clone()?;
    (operation.operation == ringside_lab::Operation::Get).then(|| sorted(values.into_iter()))
}

/// Whether the picture shows that a condition holds, or `None` if the condition is about nothing in the picture.
fn shows(model: &ViewModel, condition: &Condition) -> Option<bool> {
    let key = model.snapshot.frame.key.as_ref()?;
    match condition {
        Condition::Returns(returned) => match shown_values(model) {
            Some(values) => Some(values == sorted(returned.values.iter().cloned())),
            // Without a read in the picture, the replicas must agree on the answer.
            None => Some(key.replicas.iter().all(|replica| {
                sorted(replica.versions.iter().filter_map(|version| version.value.clone()))
                    == returned.values
            })),
        },
        Condition::NodeHolds(held) if held.key == key.key => {
            let replica = key.replicas.iter().find(|replica| replica.node == held.node)?;
            Some(
                sorted(replica.versions.iter().filter_map(|version| version.value.clone()))
                    == sorted(held.values.iter().cloned()),
            )
        }
        Condition::Replicas { key: name, nodes } if *name == key.key => {
            Some(key.replicas.iter().map(|replica| replica.node).eq(nodes.iter().copied()))
        }
        Condition::All(parts) => {
            parts.iter().filter_map(|part| shows(model, part)).reduce(|one, other| one && other)
        }
        Condition::Any(parts) => {
            parts.iter().filter_map(|part| shows(model, part)).reduce(|one, other| one || other)
        }
        _ => None,
    }
}

fn right_condition(question: &Question) -> &Condition {
    &question
        .choices
        .iter()
        .find(|choice| choice.id == question.explained_choice_id)
        .expect("a right choice")
        .when
}

/// Checks that the picture shows the key of the step, if the step has one.
fn check_key(model: &ViewModel, id: &str) {
    let step = model.guide.story().and_then(StoryState::step).expect("a step");
    if let Some(key) = &step.key {
        assert_eq!(model.selection.shown_key(), Some(key.as_str()), "{id}");
    }
}

fn check_question(model: &ViewModel, question: &Question) {
    let id = &question.id;
    let frame = model.snapshot.lesson.as_ref().expect("a lesson");
    assert_eq!(model.title, frame.title, "the run's title could give {id} away");
    assert_eq!(frame.illustration.is_none(), question.has_picture(), "{id}");
    if !question.has_picture() {
        return;
    }
    let story_view = question.look.view.unwrap_or_else(|| panic!("{id} names no view"));
    assert_eq!(model.layout.picture(), story_view, "{id}");
    check_key(model, id);
    if let Condition::NodeHolds(_) = right_condition(question) {
        assert_ne!(
            shows(model, right_condition(question)),
            Some(true),
            "{id} stands over its answer"
        );
    }
}

fn check_answer(model: &ViewModel, question: &Question) {
    let id = &question.id;
    let step = model.guide.story().and_then(StoryState::step_index);
    assert_eq!(
        step,
        Some(question.answer_step_index().unwrap_or_else(|| panic!("{id} names no step"))),
        "{id}"
    );
    check_key(model, id);
    if let Condition::NodeHolds(_) | Condition::Replicas { .. } | Condition::Returns(_) =
        right_condition(question)
    {
        assert_eq!(
            shows(model, right_condition(question)),
            Some(true),
            "the picture does not prove {id}"
        );
    }
    assert_ne!(
        shows(model, right_condition(question)),
        Some(false),
        "the picture contradicts {id}"
    );
}

/// Checks that the ring has everybody whom the caption names.
fn check_people(tab: &Tab) {
    let model = tab.model();
    if model.layout.picture() != Picture::OneKey || !model.has_picture() {
        return;
    }
    let people = tab.scene().ring.expect("a ring").people.clone();
    for name in ["Ann", "Ben"].into_iter().filter(|name| tab.caption().contains(name)) {
        assert!(
            people.iter().any(|person| person.name == name),
            "{name} is missing: {}",
            tab.caption()
        );
    }
}

/// Goes through a lesson with the remote, and waits for each outcome or skips to it.
fn go_through(name: &str, waits: bool) {
    let mut tab = Browser::default().open(&format!("?lesson={name}&speed=auto~4"));
    let lesson = tab.model().snapshot.lesson.as_ref().and_then(|frame| frame.lesson.clone());
    let mut counts = [0, 0];
    while section(&tab) != Section::Rules {
        check_people(&tab);
        match stage(&tab.model()) {
            Some(QuestionStage::Choose) => {
                check_question(&tab.model(), &open_question(&tab));
                counts[0] += 1;
            }
            Some(QuestionStage::Await) if waits => {
                tab.wait_until(|model| stage(model) == Some(QuestionStage::Explain));
                continue;
            }
            Some(QuestionStage::Explain) => {
                check_answer(&tab.model(), &open_question(&tab));
                counts[1] += 1;
            }
            None if waits && tab.model().playing => {
                tab.wait_until(|model| !model.playing);
                continue;
            }
            _ => {}
        }
        press_forward(&mut tab);
    }
    assert_eq!(counts, [lesson.expect("a lesson").question_count(); 2], "{name}");
}

#[test]
fn after_skip_to_the_outcome() {
    for name in LESSONS {
        go_through(name, false);
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn after_waiting_for_the_outcome() {
    for name in LESSONS {
        go_through(name, true);
    }
}
