//! Lessons: their questions and their challenges.

use std::rc::Rc;

use ringside_lab::Command;
use ringside_lab::model_checking::Question;
use ringside_teaching::lesson::{ChallengeGrade, LESSONS, built_in};
use ringside_viewer::modes::lesson::{LessonFrame, LessonMessage, QuestionStage};
use ringside_viewer::modes::puzzle::PuzzleMessage;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::lesson::Section;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::{
    Chunk, FormMessage, LayoutMessage, Mechanism, Message, Shortcut, TimeMessage, ViewModel,
};

use crate::harness::{A, Browser, D, Tab, assert_says, at_ms};

pub(crate) fn section(tab: &Tab) -> Section {
    tab.model().guide.lesson().cloned().expect("a lesson is open").section
}

pub(crate) fn stage(model: &ViewModel) -> Option<QuestionStage> {
    model.snapshot.lesson.as_ref()?.progress.as_ref()?.stage
}

/// Presses the remote's forward key, and waits until a new run is ready.
pub(crate) fn press_forward(tab: &mut Tab) {
    tab.send(Shortcut::RemoteKey { forward: true });
    tab.wait_until(|model| model.guide.story().is_none_or(|story| story.prepared().is_some()));
}

/// Presses the remote until a question is asked. Returns `false` if the lesson ends first.
pub(crate) fn go_to_question(tab: &mut Tab) -> bool {
    for _ in 0..100 {
        press_forward(tab);
        let is_asked =
            matches!(stage(&tab.model()), Some(QuestionStage::Think | QuestionStage::Choose));
        if is_asked || section(tab) == Section::Rules {
            return is_asked;
        }
    }
    panic!("the lesson has no end");
}

/// Presses the remote until the lesson has come to its challenge. Returns the number of questions on the way.
fn go_to_challenge(tab: &mut Tab) -> usize {
    let questions = (0..100).take_while(|_| go_to_question(tab)).count();
    press_forward(tab);
    assert_eq!(section(tab), Section::Challenge);
    questions
}

pub(crate) fn challenge(name: &str) -> Tab {
    let mut tab = Tab::first_visit();
    tab.send(LessonMessage::OpenChallenge(name.to_owned()));
    tab
}

pub(crate) fn lesson(tab: &Tab) -> Rc<LessonFrame> {
    tab.model().snapshot.lesson.clone().expect("a lesson")
}

#[test]
fn a_step_waits_for_the_student_and_her_click_plays_its_line() {
    let mut tab = Browser::default().open("?lesson=replicas");
    press_forward(&mut tab);
    for action in ["Put milk into the cart", "Crash A"] {
        let before = tab.now();
        tab.wait_ms(20_000);
        assert_eq!((tab.now(), lesson(&tab).awaited_action.as_deref()), (before, Some(action)));
        assert!(tab.is_up(A));
        press_forward(&mut tab);
        assert!(tab.model().playing && lesson(&tab).awaited_action.is_none());
        tab.wait_until(|model| !model.playing);
    }
    assert!(!tab.is_up(A));
    tab.send(TimeMessage::Play(true));
    assert_eq!((stage(&tab.model()), tab.model().playing), (Some(QuestionStage::Choose), false));
}

#[test]
fn a_lesson_goes_on_without_what_the_student_has_tried_on_the_side() {
    let mut tab = Browser::default().open("?lesson=replicas");
    press_forward(&mut tab);
    tab.send(Command::Crash(D));
    assert!(go_to_question(&mut tab) && tab.is_up(D) && !tab.is_up(A));
}

/// Starts a released lesson file, whose steps do not wait for the student.
fn stored_lesson() -> Tab {
    let mut tab = Tab::first_visit();
    let file = include_str!("../../../../tests/compatibility/lessons/stale.json");
    tab.send(LessonMessage::OpenFile("stale.json".to_owned(), file.to_owned()));
    tab.send(LessonMessage::Next);
    tab
}

#[test]
fn skip_goes_to_the_next_question_of_a_lesson_that_plays_by_itself() {
    let mut skipping = stored_lesson();
    let mut waiting = stored_lesson();
    for tab in [&mut skipping, &mut waiting] {
        tab.wait_until(|model| model.guide.story().is_some_and(|story| story.prepared().is_some()));
    }
    skipping.send(LessonMessage::Skip);
    skipping.wait_ms(500);
    waiting.wait_ms(500);
    assert_eq!(stage(&skipping.model()), Some(QuestionStage::Choose));
    assert_eq!(stage(&waiting.model()), None);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_stored_lesson_file_still_plays_by_itself() {
    let mut tab = stored_lesson();
    tab.wait_until(|model| stage(model) == Some(QuestionStage::Choose));
    assert_eq!(go_to_challenge(&mut tab), 5);
}

#[test]
fn why_is_offered_only_for_the_request_that_a_question_is_about() {
    for (name, is_about_request) in
        [("replicas", true), ("keys", false), ("merkle", false), ("gossip", false)]
    {
        let mut tab = Browser::default().open(&format!("?lesson={name}&speed=auto~4"));
        go_to_question(&mut tab);
        press_forward(&mut tab);
        tab.wait_until(|model| stage(model) == Some(QuestionStage::Explain));
        let shown =
            tab.model().snapshot.frame.operation.as_ref().map(|operation| operation.request);
        let explained = lesson(&tab).solution.as_ref().expect("an answer").request;
        assert_eq!(
            explained,
            is_about_request.then(|| shown.expect("a request is shown")),
            "{name}"
        );
    }
}

#[test]
fn the_course_offers_a_puzzle_in_place_of_a_race() {
    let mut tab = Browser::default().open("?lesson=stale.end");
    tab.send(LessonMessage::Next);
    assert!(tab.model().guide.is_in_puzzle());
}

#[test]
fn goals_tick_as_they_are_met_and_time_waits_for_the_next_click() {
    let mut tab = challenge("gossip");
    let ticks = |tab: &Tab| lesson(tab).goals.iter().map(|goal| goal.is_met).collect::<Vec<_>>();
    for (command, met) in
        [(Command::Pause(D), [true, false, true]), (Command::Resume(D), [true; 3])]
    {
        tab.send(command);
        tab.wait_until(|model| !model.playing);
        assert_eq!(ticks(&tab), met);
    }
    assert_eq!(check(&mut tab), [true; 5]);
    tab.send(RunMessage::Reset);
    assert!(ticks(&tab).is_empty());
}

#[test]
fn the_last_hint_of_a_challenge_works_without_haste_and_after_a_reload() {
    let mut tab = challenge("handoff");
    tab.send(Message::SwitchMechanism(Mechanism::HintedHandoff, true));
    tab.wait_ms(20_000);
    tab.reload();
    tab.click_write();
    assert_eq!(check(&mut tab), [true; 6]);

    let mut tab = challenge("deletes");
    tab.send(Command::Wipe(ringside_lab::NodeId(4)));
    assert_eq!(check(&mut tab), [true; 4]);
}

#[test]
fn on_stage_the_run_waits_at_a_question_and_goes_on_until_it_shows_the_answer() {
    let mut tab = Browser::default().open("?lesson=stale");
    tab.send(LayoutMessage::ToggleStage);
    go_to_question(&mut tab);
    let asked_at = tab.now();
    tab.wait_ms(2_000);
    assert_eq!((tab.now(), tab.model().playing), (asked_at, false));
    assert!(tab.choices().is_some_and(|choices| choices.is_empty()));
    tab.send(LessonMessage::Next);
    tab.send(LessonMessage::Pick(1));
    tab.send(LessonMessage::CountHands(0, 12));
    assert_eq!(tab.choices().map(|choices| choices[0].1), Some(12));
    tab.send(LessonMessage::Next);
    assert!(tab.model().playing && tab.choices().is_none());
    tab.wait_until(|model| stage(model) == Some(QuestionStage::Explain));
    let frame = tab.model().snapshot.lesson.clone().expect("a lesson");
    let solved = frame.solution.clone().expect("the answer is known");
    assert!(
        solved.answer.correct_index().is_some()
            && tab.now() >= solved.shown_at()
            && !tab.model().playing
    );
    assert_eq!(frame.progress.as_ref().and_then(|progress| progress.picked_choice), Some(1));
}

#[test]
fn a_challenge_refuses_what_it_does_not_allow_and_ends_in_time() {
    let mut tab = challenge("keys");
    tab.send(Command::Crash(A));
    assert_says(tab.notice(), "“crash A” is not allowed here");
    tab.send(Command::Join(D));
    assert_eq!(tab.cluster().nodes.len(), 4);
    tab.send(Message::TakeOffer(Offer::Measure));
    tab.wait_until(|model| !model.playing);
    assert_eq!(tab.now(), at_ms(20_000));
    tab.click_read();
    assert_says(tab.notice(), "The challenge has ended.");
}

#[test]
fn every_challenge_opens_with_its_task_on_its_own_key_and_view() {
    for name in LESSONS {
        let lesson = built_in(name).unwrap().unwrap();
        let look = &lesson.challenge.as_ref().unwrap().look;
        let tab = challenge(name);
        assert_eq!(tab.caption(), lesson.text.get("challenge"));
        assert_eq!(Some(tab.model().layout.picture()), look.view, "{name}");
        assert_eq!(tab.model().selection.shown_key(), look.key.as_deref(), "{name}");
    }
}

#[test]
fn a_challenge_offers_only_what_it_allows() {
    let guide = challenge("keys").model().guide.clone();
    assert!(guide.allows(&Message::AddNode) && guide.allows(&Message::Request(Verb::Get)));
    assert!(
        !guide.allows(&Command::Crash(A).into()) && !guide.allows(&Message::Request(Verb::Put))
    );
}

#[test]
fn a_challenge_outlives_a_reset_and_a_reload_but_no_other_run() {
    let mut tab = challenge("keys");
    tab.send(Command::Join(D));
    tab.send(RunMessage::Reset);
    tab.reload();
    assert_eq!(section(&tab), Section::Challenge);
    tab.open_built_in("healthy");
    tab.send(Command::Crash(A));
    assert!(tab.model().guide.lesson().is_none() && !tab.is_up(A));
}

#[test]
fn a_challenge_is_copied_within_the_click_and_then_graded() {
    let mut tab = challenge("stale");
    tab.send(Message::TakeOffer(Offer::Measure));
    tab.wait_until(|model| !model.playing);
    tab.send(LessonMessage::GradeAndShare);
    let link = tab.clipboard().expect("a link").to_owned();
    assert_says(&link, "lesson=stale");
    tab.wait_ms(100);
    assert!(grade(&tab).is_some_and(|grading| grading.first_failure().is_some()));
    assert_eq!(tab.clipboard(), Some(link.as_str()));
    tab.send(RunMessage::Reset);
    assert!(grade(&tab).is_none(), "the grade belongs to the run that was left");
}

#[test]
fn an_unknown_lesson_is_reported_and_can_be_closed() {
    let mut tab = Browser::default().open("?lesson=nope");
    assert!(tab.model().snapshot.lesson.as_ref().is_some_and(|frame| frame.lesson.is_none()));
    tab.send(LessonMessage::Next);
    tab.send(LessonMessage::Close);
    assert!(tab.model().guide.lesson().is_none());
}

#[test]
fn a_lesson_that_is_chosen_on_a_first_visit_leads_to_its_challenge() {
    let mut tab = Tab::first_visit();
    tab.send(LessonMessage::Open("repair".to_owned()));
    assert!(go_to_challenge(&mut tab) > 0);
}

#[test]
fn a_lesson_does_not_wait_for_code_that_did_not_arrive() {
    let mut tab = Tab::first_visit();
    tab.browser.missing = vec![Chunk::Navigation];
    tab.send(LessonMessage::Open("repair".to_owned()));
    tab.send(LessonMessage::Next);
    assert_says(tab.notice(), "could not be loaded");
    tab.browser.missing.clear();
    assert!(go_to_challenge(&mut tab) > 0);
}

fn grade(tab: &Tab) -> Option<ChallengeGrade> {
    let grade = tab.model().snapshot.lesson.as_ref()?.grade.clone()?;
    Some((*grade).clone().expect("the run can be graded"))
}

fn check(tab: &mut Tab) -> Vec<bool> {
    tab.send(LessonMessage::Next);
    tab.wait_until(|model| {
        model.snapshot.lesson.as_ref().is_some_and(|frame| frame.grade.is_some())
    });
    grade(tab).expect("a grade").verdicts.iter().map(|criterion| criterion.met).collect()
}

#[test]
fn a_check_runs_to_the_end_and_another_quorum_begins_the_challenge_again() {
    let mut tab = challenge("quorums");
    // The criteria are: allowed commands, the length, Ann's write, Ben's read, and the guarantee.
    assert_eq!(check(&mut tab), [true, true, false, false, true]);
    assert_eq!(tab.now(), at_ms(8_000));

    tab.set_quorum(4, 2, 2);
    assert_eq!(check(&mut tab), [true, true, true, true, false]);
    tab.send(PuzzleMessage::ShowMe(Question::StaleRead));
    tab.wait_ms(20_000);
    let board = format!("{:?}", tab.model().snapshot.puzzle);
    assert!(
        ["Back to the challenge", "Ann’s write", "\"12\""]
            .iter()
            .all(|words| board.contains(words))
            && !board.contains("colour"),
        "{board}"
    );
    tab.send(PuzzleMessage::Close);
    assert!(grade(&tab).is_some_and(|grading| grading.was_lucky));
    tab.set_quorum(4, 3, 2);
    assert_eq!((tab.now(), tab.model().playing, grade(&tab)), (at_ms(0), false, None));
    assert_eq!(check(&mut tab), [true; 5]);

    tab.send(RunMessage::Reset);
    assert_eq!(
        (tab.now(), tab.cluster().quorum.r(), section(&tab)),
        (at_ms(0), 2, Section::Challenge)
    );
}

#[test]
fn a_cart_is_refused_only_for_the_mistake_that_was_made() {
    for (cart, waits, is_right) in [
        ("Pen, Tea", true, true),
        ("tea and pen", true, true),
        ("tea;pen", false, true),
        ("book, pen, tea", true, false),
    ] {
        let mut tab = challenge("carts");
        tab.send(Message::Request(Verb::Get));
        assert_says(tab.caption(), "Your read is still under way.");
        if waits {
            tab.wait_until(|model| !model.playing);
        }
        tab.send(FormMessage::SetValue(cart.to_owned()));
        tab.send(Message::Request(Verb::Put));
        assert_eq!(check(&mut tab)[3..], [waits, is_right], "{cart}");
    }
}

#[test]
fn a_hint_that_is_kept_but_not_delivered_points_to_the_switch() {
    let mut tab = challenge("handoff");
    tab.change_settings(|settings| settings.anti_entropy.on = true);
    tab.click_write();
    assert_eq!(check(&mut tab)[2..5], [true, true, false]);
}

#[test]
fn a_challenge_opens_with_what_its_text_says_and_waits_while_the_student_thinks() {
    let mut tab = challenge("keys");
    for _ in 0..2 {
        assert_says(tab.caption(), "jack");
        assert_eq!(tab.model().selection.shown_key(), Some("jack"));
        tab.send(RunMessage::Reset);
    }
    tab.send(Message::AddNode);
    tab.wait_until(|model| !model.playing);
    assert!(tab.now() < at_ms(15_000), "there is time left to read");
    tab.click_read();
    tab.wait_until(|model| !model.playing);
    assert_eq!(check(&mut tab), [true; 4]);
}

#[test]
fn a_link_to_a_former_challenge_opens_that_challenge() {
    for line in include_str!("../../../../tests/compatibility/homework.txt").lines() {
        let (name, link) = line.split_once("\t#").expect("a name and a link");
        if ["quorums", "carts", "crdts", "linearizable"].contains(&name) {
            let mut tab = Browser::default().open(link);
            tab.wait_ms(1_000);
            assert!(!check(&mut tab).contains(&false), "{name}");
            let shown = lesson(&tab).lesson.clone().expect("a lesson");
            assert_eq!(shown.text.get("challenge"), shown.text.get("former.challenge"));
        }
    }
}
