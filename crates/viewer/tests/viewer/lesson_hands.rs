//! What the student does themselves: answers in the picture, wrong choices that run, practice, and the demos.

use ringside_lab::{Command, NodeId};
use ringside_teaching::lesson::{DEMOS, LESSONS, Question, built_in};
use ringside_viewer::guide::StoryState;
use ringside_viewer::modes::lesson::picture::demos::demo_miniatures;
use ringside_viewer::modes::lesson::{LessonMessage, QuestionStage};
use ringside_viewer::state::lesson::Section;
use ringside_viewer::state::offer::{GuideKind, Offer};
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Message, SelectionMessage, Shortcut};

use crate::harness::{A, B, Browser, C, Tab, assert_says};
use crate::lessons::{go_to_question, lesson, press_forward, section, stage};

fn open(address: &str) -> Tab {
    let mut tab = Browser::default().open(&format!("?lesson={address}&speed=auto~4"));
    tab.wait_ms(200);
    tab
}

fn step(tab: &Tab) -> Option<usize> {
    tab.model().guide.story().and_then(StoryState::step_index)
}

/// Gives a choice as the answer, by its node if it has one.
fn answer(tab: &mut Tab, question: &Question, index: usize) {
    match question.choices[index].node {
        Some(node) => tab.send(SelectionMessage::InspectNode(node)),
        None => tab.send(LessonMessage::Tap(index)),
    }
    tab.wait_until(|model| stage(model) == Some(QuestionStage::Explain));
}

fn tap_everything_else(tab: &mut Tab, question: &Question) {
    let shown = |tab: &Tab| {
        (
            tab.caption(),
            stage(&tab.model()),
            tab.model().layout.panel,
            tab.model().layout.view(),
            tab.model().selection.key.clone(),
        )
    };
    let before = shown(tab);
    for node in (0..5)
        .map(NodeId)
        .filter(|node| question.choices.iter().all(|choice| choice.node != Some(*node)))
    {
        tab.send(SelectionMessage::InspectNode(node));
    }
    tab.type_key("genre");
    tab.look(ViewKind::Versions);
    if let Some(operation) = tab.cluster().operation {
        tab.send(Message::Explain(operation.request));
    }
    assert_eq!(shown(tab), before, "{}", question.id);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn every_wrong_choice_with_a_line_has_its_own_run_and_only_the_first_answer_counts() {
    let mut hands_on = Vec::new();
    for name in LESSONS {
        let mut tab = open(name);
        let text = built_in(name).expect("a lesson").expect("it is valid").text;
        let mut missed_count = 0;
        while section(&tab) != Section::Rules {
            let Some(question) = lesson(&tab).question_to_answer().cloned() else {
                press_forward(&mut tab);
                continue;
            };
            tap_everything_else(&mut tab, &question);
            let right = question
                .choices
                .iter()
                .position(|choice| choice.id == question.explained_choice_id)
                .expect("a right choice");
            let mut moments = Vec::new();
            for (index, choice) in question
                .choices
                .iter()
                .enumerate()
                .filter(|(index, _)| question.shows_own_choice() && *index != right)
            {
                answer(&mut tab, &question, index);
                assert_eq!(tab.caption(), text.get(&format!("{}.why", choice.id)));
                moments.push((tab.moment(), lesson(&tab).illustration.clone()));
                tab.send(LessonMessage::TryAgain);
            }
            answer(&mut tab, &question, right);
            assert!(
                lesson(&tab).wrong_choice.is_none()
                    && !moments.contains(&(tab.moment(), lesson(&tab).illustration.clone())),
                "{}",
                question.id
            );
            missed_count += usize::from(!moments.is_empty());
            if question.choices.iter().any(|choice| {
                choice.line.is_some() || choice.node.is_some() || choice.hash.is_some()
            }) {
                hands_on.push(name);
            }
        }
        assert_eq!(lesson(&tab).missed_count, missed_count, "{name}");
    }
    hands_on.dedup();
    assert!(hands_on.len() >= 10, "{hands_on:?}");
}

#[test]
fn a_reload_does_not_erase_a_wrong_answer() {
    let mut tab = open("replicas.2");
    go_to_question(&mut tab);
    let question = lesson(&tab).question_to_answer().cloned().expect("a question");
    answer(&mut tab, &question, 1);
    assert_eq!(tab.operation().coordinator, Some(B));
    let explanation = tab.caption();
    tab.reload();
    assert_eq!((tab.caption(), tab.operation().coordinator), (explanation, Some(B)));
    tab.send(LessonMessage::TryAgain);
    tab.wait_until(|model| stage(model) == Some(QuestionStage::Choose));
    answer(&mut tab, &question, 0);
    tab.send(LessonMessage::Next);
    assert_eq!((section(&tab), lesson(&tab).missed_count), (Section::Rules, 2));
}

#[test]
fn a_step_that_says_crash_a_accepts_that_on_a() {
    let mut tab = open("replicas.1");
    while lesson(&tab).awaited_action.as_deref() != Some("Crash A") {
        press_forward(&mut tab);
    }
    tab.act_on(A, "Crash");
    tab.wait_until(|model| stage(model) == Some(QuestionStage::Choose));
    assert!(!tab.is_up(A) && tab.model().layout.panel.is_none());
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn practice_continues_the_last_run_also_after_a_reload() {
    for name in LESSONS {
        let mut tab = open(name);
        while section(&tab) != Section::Rules {
            press_forward(&mut tab);
        }
        let place =
            |tab: &Tab| (tab.now(), tab.cluster().key, tab.model().scenario.cluster.clone());
        let end = place(&tab);
        tab.send(LessonMessage::OpenFreePlay);
        assert_eq!(place(&tab), end, "{name}");
        tab.click_read();
        assert!(tab.outcome().ok, "{name}");
        tab.pause();
        let moment = tab.moment();
        tab.reload();
        tab.wait_ms(1_000);
        assert_eq!((section(&tab), tab.moment()), (Section::Practice, moment), "{name}");
    }
}

#[test]
fn a_remote_plays_each_demo_and_the_teacher_can_act_in_between() {
    for demo in DEMOS {
        let source = built_in(demo.lesson).expect("a lesson").expect("it is valid");
        assert!(demo_miniatures(demo, &source).is_some(), "{demo:?}");
        let run = source.demo_run(0);
        let mut tab = Tab::first_visit();
        tab.send(LessonMessage::OpenDemo(demo.lesson.to_owned()));
        tab.send(Command::Crash(B));
        assert!(!tab.is_up(B) && !tab.model().is_lesson_shown());
        assert_eq!(tab.model().snapshot.offers.last(), Some(&Offer::BackTo(GuideKind::Lesson)));
        tab.send(Shortcut::RemoteKey { forward: true });
        assert!(tab.is_up(B) && step(&tab) == Some(0));
        for (index, expected) in run.steps.iter().enumerate().skip(1) {
            tab.send(Shortcut::RemoteKey { forward: true });
            tab.wait_until(|model| !model.playing && model.seeking.is_none());
            assert_eq!((step(&tab), stage(&tab.model())), (Some(index), None), "{demo:?}");
            assert_says(tab.caption(), source.text.get(&expected.caption_key));
        }
        tab.reload();
        tab.wait_ms(1_000);
        assert_eq!(step(&tab), Some(run.steps.len() - 1), "{demo:?}");
        if !run.example.is_empty() {
            tab.send(LessonMessage::EditAsText);
            let editor = tab.model().snapshot.example.clone().expect("the editor");
            assert!(editor.error.is_none() && editor.text.lines().eq(&run.example), "{demo:?}");
        }
    }
}

#[test]
fn a_demo_goes_on_through_all_parts_of_its_lesson() {
    for demo in ringside_test_size::one_in(4, DEMOS) {
        let source = built_in(demo.lesson).expect("a lesson").expect("it is valid");
        let mut tab = open(&format!("{}.demo", demo.lesson));
        for part in 0..source.runs.len() {
            for expected in source.demo_run(part).steps {
                tab.wait_until(|model| !model.playing && model.seeking.is_none());
                assert_eq!(section(&tab), Section::Demo(part));
                assert_says(tab.caption(), source.text.get(&expected.caption_key));
                tab.send(Shortcut::RemoteKey { forward: true });
            }
        }
        tab.reload();
        tab.wait_ms(1_000);
        assert_eq!(section(&tab), Section::Demo(source.runs.len() - 1));
    }
}

#[test]
fn the_ring_marks_a_read_that_goes_back_and_the_one_replica_that_has_the_write() {
    let mut tab = open("linearizable.1");
    while step(&tab) != Some(2) {
        press_forward(&mut tab);
    }
    crate::ring::assert_shows(&tab, &["Ben read", "Cy read", "older than"]);
    assert_eq!(tab.model().snapshot.ring.quorums.write.nodes, [NodeId(0)]);
}

#[test]
fn a_restarted_node_gets_its_hint_in_practice_and_in_the_demo() {
    for address in ["handoff.free", "handoff.demo"] {
        let mut tab = open(address);
        let do_replicas_agree =
            |tab: &Tab| tab.model().snapshot.frame.key.as_ref().is_some_and(|key| key.agreed);
        tab.send(Command::Crash(B));
        tab.click_write();
        tab.wait_ms(20_000);
        assert!(!do_replicas_agree(&tab), "{address}");
        tab.send(Command::Restart(B));
        tab.wait_ms(20_000);
        assert!(do_replicas_agree(&tab), "{address}: {} {:?}", tab.caption(), tab.now());
        assert!(!tab.viewer.lab().cluster().holds_hints(), "later hints need no command either");
    }
}

#[test]
fn practice_and_demos_propose_the_values_of_the_shop() {
    for (address, value) in [("stale.free", "13"), ("stale.demo", "13"), ("durability.free", "pen")]
    {
        let mut tab = open(address);
        tab.click_write();
        assert_eq!(tab.operation().value.as_deref(), Some(value), "{address}");
        assert!(tab.outcome().ok);
        assert_eq!(tab.operation().coordinator, Some(A), "{address}");
    }
}

#[test]
fn a_lesson_and_its_challenge_have_the_tiles_that_the_course_has_introduced() {
    for (name, count) in [("keys", 0), ("quorums", 2), ("carts", 3), ("merkle", 4), ("slo", 5)] {
        for address in [name.to_owned(), format!("{name}~challenge")] {
            assert_eq!(open(&address).model().snapshot.tiles.len(), count, "{address}");
        }
    }
}

#[test]
fn a_write_has_failed_in_the_partition_if_the_student_heals_at_once() {
    let mut tab = open("partition~challenge");
    for offer in [Offer::Partition, Offer::Write, Offer::WriteAsBen, Offer::Heal, Offer::Read] {
        tab.send(offer);
        tab.wait_ms(8_000);
    }
    let goals = &lesson(&tab).goals;
    assert!(goals.len() == 3 && goals.iter().all(|goal| goal.is_met), "{goals:?}");
}

#[test]
fn practice_finds_the_old_price_as_its_task_says() {
    let mut tab = open("stale.free");
    tab.send(Command::Crash(C));
    tab.click_write();
    tab.wait_ms(8_000);
    tab.send(Command::Restart(C));
    let stale_before = tab.cluster().totals.stale_reads;
    for _ in 0..3 {
        tab.click_read();
        tab.wait_ms(8_000);
    }
    assert_eq!(tab.model().snapshot.frame.totals.stale_reads, stale_before + 1);
}

#[test]
fn practice_finds_the_deleted_photo_as_its_task_says() {
    let mut tab = open("deletes.free");
    tab.click_read();
    assert!(tab.outcome().ok);
    assert_says(tab.caption(), "beach");
}
