//! The course: what is done, where it continues, and the missed questions.

use std::rc::Rc;

use ringside_viewer::Message;
use ringside_viewer::guide::StoryState;
use ringside_viewer::modes::lesson::{LessonMessage, QuestionStage};
use ringside_viewer::modes::puzzle::{CourseFrame, PuzzleFrame, PuzzleMessage};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::lesson::Section;
use ringside_viewer::state::offer::Offer;

use crate::harness::{Browser, Tab, assert_says};
use crate::homework::kept_links;
use crate::lessons::{go_to_question, lesson, section, stage};

pub(crate) fn learn(tab: &mut Tab) -> Rc<CourseFrame> {
    tab.send(RunMessage::OpenPuzzle("all".to_owned()));
    match tab.model().snapshot.puzzle.as_deref() {
        Some(PuzzleFrame::Course(course)) => course.clone(),
        other => panic!("the course is not shown: {other:?}"),
    }
}

/// Joins what the cards of all begun units say of their results and challenges.
fn results(course: &CourseFrame) -> String {
    let cards = course.chapters.iter().flat_map(|chapter| &chapter.cards);
    let results = cards.filter_map(|card| {
        let challenge = card.challenge.as_ref().map(|action| format!(", {}", action.label));
        Some(card.result.clone()? + &challenge.unwrap_or_default())
    });
    results.collect::<Vec<_>>().join(" | ")
}

/// Returns the section, the step of the story, and the stage of the question.
fn place(tab: &mut Tab) -> (Section, Option<usize>, Option<QuestionStage>) {
    tab.wait_until(|model| model.guide.story().and_then(StoryState::step_index).is_some());
    let model = tab.model();
    (section(tab), model.guide.story().and_then(StoryState::step_index), stage(&model))
}

/// Goes to the next question and answers it, correctly or not. Returns false if the lesson ends first.
fn answer(tab: &mut Tab, is_right: bool) -> bool {
    while stage(&tab.model()) != Some(QuestionStage::Choose) {
        if section(tab) == Section::Rules {
            return false;
        }
        tab.send(LessonMessage::Next);
        tab.wait_until(|model| model.guide.story().is_none_or(|story| story.prepared().is_some()));
    }
    tab.wait_until(|model| model.snapshot.lesson.as_ref().unwrap().solution.is_some());
    let right = lesson(tab).solution.as_ref().unwrap().answer.correct_index().unwrap();
    tab.send(LessonMessage::Pick(if is_right { right } else { usize::from(right == 0) }));
    tab.send(LessonMessage::Next);
    tab.wait_until(|model| stage(model) == Some(QuestionStage::Explain));
    true
}

/// Opens the lesson `keys`, and stops at its second question.
fn at_second_question() -> Tab {
    let mut tab = Browser::default().open("?lesson=keys&speed=auto~4");
    answer(&mut tab, true);
    go_to_question(&mut tab);
    tab
}

#[test]
fn a_reload_keeps_the_very_step() {
    let mut tab = at_second_question();
    let before = place(&mut tab);
    tab.reload();
    assert_eq!(place(&mut tab), before);
}

#[test]
fn a_link_from_within_a_lesson_shows_somebody_else_the_same_moment() {
    let mut tab = at_second_question();
    tab.wait_ms(2_000);
    let other = Browser::default().open(&tab.fragment());
    assert_eq!((other.moment(), section(&other)), (tab.moment(), Section::Run(0)));
}

#[test]
fn an_address_opens_a_part_of_a_lesson() {
    let mut tab = Browser::default().open("?lesson=keys.2");
    assert_eq!(place(&mut tab), (Section::Run(1), Some(0), None));
    let tab = Browser::default().open("?lesson=stale.5");
    assert_eq!(section(&tab), Section::Goal, "this part is gone");
    assert_eq!(tab.model().scenario.title, lesson(&tab).title);
}

#[test]
fn back_cancels_a_lesson_that_is_still_loading() {
    let mut tab = Tab::first_visit();
    tab.click_write();
    tab.browser.has_slow_network = true;
    tab.wait_ms(800);
    tab.send(LessonMessage::Open("stale".to_owned()));
    tab.back();
    while !tab.loading.is_empty() {
        tab.deliver_chunk(0);
    }
    assert_eq!((tab.fragment().as_str(), tab.model().guide.lesson()), ("", None));
}

#[test]
fn continue_resumes_at_the_very_step_on_another_day() {
    let mut tab = at_second_question();
    let before = place(&mut tab);
    let mut tab = tab.browser.clone().open("");
    let course = learn(&mut tab);
    let action = course.main_action.as_ref().unwrap();
    assert_says(&action.label, "Continue: ");
    tab.send(action.message.clone().unwrap());
    assert_eq!(place(&mut tab), before);
}

#[test]
fn missed_questions_are_asked_again_and_the_end_leads_on() {
    let mut tab = Browser::default().open("?lesson=keys&speed=auto~4");
    for is_right in [false, true, false] {
        assert!(answer(&mut tab, is_right));
    }
    assert!(!answer(&mut tab, true));
    assert_eq!(lesson(&tab).missed_count, 2);

    tab.send(LessonMessage::RetryMissed);
    assert!(answer(&mut tab, true) && answer(&mut tab, false) && !answer(&mut tab, true));
    tab.reload();
    assert_eq!((section(&tab), lesson(&tab).missed_count), (Section::Rules, 1));

    let (label, message) = lesson(&tab).way_on.clone().unwrap();
    tab.send(message);
    assert_eq!(label, format!("Next: {}", lesson(&tab).title));
    let course = learn(&mut tab);
    let done: Vec<_> = course.chapters[0].cards.iter().filter(|card| card.is_done).collect();
    assert_eq!(done.len(), 1);
    assert_says(done[0].result.as_ref().unwrap(), "2 of 3 right");
}

#[test]
fn a_reset_forgets_the_progress_also_after_a_reload() {
    let mut tab = at_second_question();
    assert!(learn(&mut tab).has_begun);
    tab.send(PuzzleMessage::ResetProgress);
    tab.reload();
    let course = learn(&mut tab);
    assert!(!course.has_begun);
    assert_says(&course.main_action.as_ref().unwrap().label, "Start: ");
}

#[test]
fn a_stored_score_keeps_its_total_and_no_retry_lowers_a_score() {
    let mut browser = Browser::default();
    let stored = r#"{"last_unit":"keys","moves":"","lessons":[
        {"name":"keys","place":[1,0],"right":["busiest"],"is_finished":true,"is_challenge_solved":true}]}"#;
    browser.storage.insert("ringside.course", stored.to_owned());
    let mut tab = browser.open("");
    let course = learn(&mut tab);
    let card = course.chapters[0].cards.iter().find(|card| card.is_done).unwrap();
    assert_says(results(&course), "1 of 4 right, ✓ Challenge solved");
    tab.send(card.message.clone());
    assert_eq!(section(&tab), Section::Goal, "the stored place is that of another edition");
    for (is_right, result) in
        [(false, "1 of 4 right"), (true, "3 of 3 right"), (false, "3 of 3 right")]
    {
        tab.send(LessonMessage::Open("keys".to_owned()));
        while answer(&mut tab, is_right) {}
        assert_says(results(&learn(&mut tab)), result);
    }
}

#[test]
fn damaged_progress_gives_a_course_that_has_not_begun() {
    let mut browser = Browser::default();
    browser.storage.insert("ringside.course", "{\"lessons\": 7".to_owned());
    assert!(!learn(&mut browser.open("")).has_begun);
}

fn open_with_progress(file: &str) -> Tab {
    let stored: serde_json::Value = serde_json::from_str(file).expect("valid JSON");
    let storage = ["ringside.course", "ringside.puzzles"]
        .into_iter()
        .filter_map(|key| Some((key, stored["local_storage"][key].as_str()?.to_owned())));
    let mut browser = Browser::default();
    browser.storage.extend(storage);
    browser.open("")
}

/// Asserts that Learn shows for each lesson what the file has recorded. Returns all results that it shows.
fn assert_lessons_open_whole(file: &str) -> String {
    let stored: serde_json::Value = serde_json::from_str(file).expect("valid JSON");
    let course = learn(&mut open_with_progress(file));
    let (on_call, chapters) = course.chapters.split_last().expect("chapters");
    assert!(on_call.cards.len() == 7 && on_call.cards.iter().all(|card| card.result.is_none()));
    let cards = chapters.iter().flat_map(|chapter| &chapter.cards);
    let lessons: Vec<_> = cards.filter(|card| !card.is_puzzle).collect();
    assert_eq!(lessons.len(), 17);
    for card in lessons {
        let Message::Lesson(LessonMessage::Resume(name)) = &card.message else {
            panic!("{} does not open a lesson", card.title);
        };
        let challenge = match &card.challenge {
            Some(action) if action.label.ends_with("solved") => ", challenge solved",
            Some(_) => ", challenge open",
            None => "",
        };
        let result = card.result.as_deref().unwrap_or("not begun").replace('✓', "done,");
        let recorded = stored["learn_shows"][name].as_str().and_then(|text| text.split(';').next());
        assert_eq!(Some((result + challenge).as_str()), recorded, "{name}");
    }
    results(&course)
}

#[test]
fn the_progress_that_3bdbc373_stored_opens_whole() {
    let file = include_str!("../../../../tests/compatibility/browser-3bdbc373.json");
    let mut tab = open_with_progress(file);
    assert_eq!(results(&learn(&mut tab)), "✓ 2 of 2 right | ★ 2 moves");
    let links = kept_links(&mut tab);
    let (_, solution) = links.last().and_then(|link| link.split_once('#')).expect("a link");
    assert!(links.len() == 2 && file.contains(solution), "{links:?}");
}

#[test]
fn the_progress_that_edf4c3d4_stored_opens_whole() {
    let file = include_str!("../../../../tests/compatibility/browser-edf4c3d4.json");
    let course = learn(&mut open_with_progress(file));
    let ways =
        course.chapters.iter().flat_map(|chapter| &chapter.cards).flat_map(|card| &card.hand_in);
    assert_eq!(ways.filter(|way| way.label == "Solve again").count(), 2);
    let shown = results(&course);
    assert_eq!(
        shown,
        "✓ 0 of 2 right, ✓ Challenge solved | begun, Warm-up | ★ 3 moves | ★ 2 moves | ★ 4 moves | \
         ✓ 2 of 3 right, Challenge | ✓ Solved!"
    );
}

#[test]
fn the_progress_that_321006e0_stored_opens_whole() {
    let file = include_str!("../../../../tests/compatibility/browser-321006e0.json");
    let shown = results(&learn(&mut open_with_progress(file)));
    assert_eq!(shown, "✓ 1 of 2 right, Challenge | ✓ Solved!");
}

#[test]
fn the_progress_that_b0a616e7_stored_opens_whole() {
    let shown = assert_lessons_open_whole(include_str!(
        "../../../../tests/compatibility/browser-b0a616e7.json"
    ));
    assert_says(&shown, "★ 2 moves");
    assert_says(&shown, "★ solved");
}

#[test]
fn the_progress_that_8cce56bc_stored_opens_whole() {
    let shown = assert_lessons_open_whole(include_str!(
        "../../../../tests/compatibility/browser-8cce56bc.json"
    ));
    let puzzles = "★ 3 moves | ✓ 2 moves | ★ 4 moves | ★ solved";
    assert_says(shown, puzzles);
}

#[test]
fn the_progress_that_b3ebeb0b_stored_opens_whole() {
    let mut tab = open_with_progress(include_str!("../../../../tests/compatibility/browser.json"));
    let shown = results(&learn(&mut tab));
    assert_eq!(shown, "begun | ★ 2 moves | ✓ 4 of 5 right, Challenge");

    // One link carries all of it, and what the student has done since.
    tab.send(LessonMessage::Open("replicas".to_owned()));
    while answer(&mut tab, true) {}
    tab.send(LessonMessage::Next);
    tab.set_quorum(3, 1, 1);
    tab.send(LessonMessage::Next);
    tab.wait_ms(2_000);
    let shown = results(&learn(&mut tab));
    assert_says(&shown, "2 of 2 right, ✓ Challenge solved");
    tab.send(PuzzleMessage::CopySolutions);
    let link = tab.clipboard().expect("a link").to_owned();
    let mut other = Browser::default().open(link.rsplit('#').next().expect("a fragment"));
    other.send(PuzzleMessage::KeepSolutions);
    assert_eq!(results(&learn(&mut other)), shown);
}

#[test]
fn the_first_screen_offers_only_a_returning_student_to_continue() {
    assert_eq!(Tab::first_visit().model().snapshot.offers.first(), None);
    let mut tab = at_second_question();
    let before = place(&mut tab);
    let mut tab = tab.browser.clone().open("");
    assert_eq!(tab.model().snapshot.offers.first(), Some(&Offer::ContinueCourse));
    tab.send(Offer::ContinueCourse);
    assert_eq!(place(&mut tab), before);
}

#[test]
fn the_course_leads_straight_to_a_challenge() {
    let mut tab = Tab::first_visit();
    let course = learn(&mut tab);
    tab.send(course.chapters[0].cards[1].challenge.as_ref().unwrap().message.clone().unwrap());
    assert_eq!((section(&tab), &*lesson(&tab).position.name), (Section::Challenge, "keys"));
}

#[test]
fn a_wrong_answer_shows_its_own_key_and_does_not_highlight_the_right_one() {
    for (name, question_count, key) in [("stale", 2, "price"), ("keys", 2, "author")] {
        let mut tab = Tab::first_visit();
        tab.send(LessonMessage::Open(name.to_owned()));
        for _ in 1..question_count {
            answer(&mut tab, true);
        }
        go_to_question(&mut tab);
        tab.send(LessonMessage::Tap(if name == "keys" { 2 } else { 1 }));
        tab.wait_until(|model| stage(model) == Some(QuestionStage::Explain));
        assert!(lesson(&tab).wrong_choice.is_some(), "{name}");
        let selection = &tab.model().selection;
        assert_eq!((&*selection.key, selection.emphasis.highlighted.len()), (key, 0));
    }
}
