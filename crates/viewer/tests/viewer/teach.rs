//! Teach: assignments, the grading of a class, and watching a student's run.

use std::assert_matches;

use ringside_lab::Instant;
use ringside_teaching::homework::Layout;
use ringside_teaching::lesson::{Lesson, built_in};
use ringside_viewer::modes::lesson::LessonMessage;
use ringside_viewer::modes::teach::{ClassFrame, TeachMessage, TeachPage};
use ringside_viewer::worker::WorkerKind;

use crate::harness::{Browser, PAGE, Tab, assert_says};

fn lesson(name: &str) -> Lesson {
    built_in(name).expect("built in").expect("valid")
}

/// Returns a link that passes, and one that fails.
fn links(lesson: &Lesson) -> [String; 2] {
    let solution = lesson.challenge.iter().flat_map(|challenge| &challenge.solution);
    let solution = solution.map(|event| (Instant::ZERO + event.at, event.command.clone()));
    [solution.collect(), Vec::new()]
        .map(|commands| format!("{PAGE}#{}", lesson.attempt_link(&commands).expect("a link")))
}

pub(crate) fn class(tab: &mut Tab) -> ClassFrame {
    tab.wait_ms(500);
    let frame = tab.model().snapshot.teach.clone().expect("Teach is open");
    let TeachPage::Class(class) = &frame.page else { panic!("{frame:?}") };
    (**class).clone()
}

fn results(tab: &mut Tab) -> Vec<String> {
    class(tab).rows.iter().map(|row| format!("{}: {}", row.name, row.result)).collect()
}

fn add(tab: &mut Tab, name: &str, text: &str) {
    tab.send(TeachMessage::AddFiles(vec![(name.to_owned(), Ok(text.as_bytes().into()))]));
}

#[test]
fn an_assignment_is_the_task_that_learn_offers() {
    let mut tab = Browser::default().open("?teach=all");
    tab.send(TeachMessage::SetLevels("1, 3-4".into()));
    for (name, address, count) in [
        ("quorums", "lesson=quorums~challenge", 1),
        ("old-prices", "lesson=old-prices", 1),
        ("stale", "puzzle=", 1),
        ("puzzles", "puzzle=", 3),
    ] {
        tab.send(TeachMessage::CopyAssignment { name: name.into(), typed_url: None });
        assert_eq!(
            tab.clipboard().expect(name).matches(&format!("{PAGE}#?{address}")).count(),
            count
        );
    }
    tab.send(TeachMessage::SetLevels("99".into()));
    tab.send(TeachMessage::CopyAssignment { name: "puzzles".into(), typed_url: None });
    assert_says(tab.notice(), "`99` is not a level");
}

#[test]
fn a_class_list_that_is_opened_anywhere_is_graded() {
    let [right, wrong] = links(&lesson("replicas"));
    let mut tab = Tab::first_visit();
    tab.drop_file("class.csv", &format!("Name,Link\nMia,{right}\nTom,{wrong}\nEva,"));
    assert_eq!(results(&mut tab), ["Eva: no link", "Tom: fail", "Mia: pass"]);
    assert_eq!(tab.fragment(), "?teach=grade");
    let shown = class(&mut tab);
    assert_says(shown.caption.detail, "(1 student)");
    assert_says(shown.csv.expect("a table"), "doubt,id,email,points,link,signed,group\nMia,pass");

    tab.send(TeachMessage::SetStopped(true));
    tab.send(TeachMessage::Paste(Some(2), right));
    assert_eq!(class(&mut tab).csv, None);
    add(&mut tab, "late.zip", "PK");
    assert_says(class(&mut tab).refusal.expect("a reason"), "late.zip: this archive is damaged");
    assert_eq!(results(&mut tab), ["Tom: fail", "Mia: pass", "Eva: pass"]);
    tab.send(TeachMessage::SetLayout(Layout::File));
    assert_eq!(results(&mut tab), ["class: pass"]);
}

#[test]
fn links_to_her_own_lesson_wait_for_its_file() {
    let (name, file) = lesson("replicas").editable_file();
    let [right, _] = links(&Lesson::parse(&file).expect("valid"));
    let mut tab = Browser::default().open("?teach=grade");
    tab.send(TeachMessage::Paste(None, format!("Mia {right}")));
    assert_says(class(&mut tab).caption.headline, "add its file");
    add(&mut tab, &name, &file);
    assert_eq!(results(&mut tab), ["Mia: pass"]);

    let mut watched = Browser::default().open(&class(&mut tab).rows[0].fragments[0]);
    watched.wait_ms(1_000);
    watched.drop_file(&name, &file);
    assert!(has_passed(&mut watched));

    let mut student = Browser::default().open("?lesson=my-replicas~challenge");
    student.wait_ms(5_000);
    student.drop_file(&name, &file);
    assert!(student.model().scenario.has_same_run(&watched.model().scenario));
}

#[test]
fn a_lesson_that_she_has_played_is_graded_without_adding_it_again() {
    let (name, file) = lesson("replicas").editable_file();
    let [right, _] = links(&Lesson::parse(&file).expect("valid"));
    let mut tab = Tab::first_visit();
    tab.drop_file(&name, &file);
    tab.drop_file("class.csv", &format!("Name,Link\nMia,{right}"));
    assert_eq!(results(&mut tab), ["Mia: pass"]);
}

fn has_passed(tab: &mut Tab) -> bool {
    tab.wait_ms(1_000);
    let frame = tab.model().snapshot.lesson.clone().expect("a lesson");
    matches!(frame.grade.as_deref(), Some(Ok(grading)) if grading.passed())
}

#[test]
fn a_finished_link_shows_its_verdict_and_only_a_check_is_progress() {
    for name in ["replicas", "checkout-errors"] {
        let [right, _] = links(&lesson(name));
        let browser = Browser::default();
        // The replay of the link takes many frames.
        browser.work_ms.set(5.0);
        let mut tab = browser.open(right.split_once('#').expect("a fragment").1);
        tab.wait_until(|model| {
            model.snapshot.lesson.as_ref().is_some_and(|frame| frame.grade.is_some())
        });
        tab.browser.work_ms.set(0.0);
        assert!(has_passed(&mut tab), "{name}");
        assert!(!tab.browser.storage.contains_key("ringside.course"), "{name}");
        if name == "replicas" {
            tab.send(LessonMessage::GradeAndShare);
            assert!(has_passed(&mut tab));
            assert_says(&tab.browser.storage["ringside.course"], name);
        }
    }
}

#[test]
fn a_worksheet_follows_the_latest_file_of_her_lesson() {
    let (name, file) = lesson("replicas").editable_file();
    let mut tab = Browser::default().open("?teach=grade");
    for title in ["First title", "Second title"] {
        add(&mut tab, &name, &file.replace("Why replicate?", title));
        tab.enter("?teach=my-replicas");
        let frame = tab.model().snapshot.teach.clone().expect("Teach is open");
        assert_matches!(&frame.page, TeachPage::Worksheet { html, .. } if html.contains(title));
    }
}

#[test]
fn a_fail_shows_the_students_words_her_text_and_her_name() {
    let [_, wrong] = links(&lesson("quorums"));
    let mut tab = Browser::default().open("?teach=grade");
    add(&mut tab, "class.csv", &format!("Name,Link,Why\nZoë Reed,{wrong},I guessed."));
    let row = class(&mut tab).rows.remove(0);
    assert_says(&row.text, "Why: I guessed.");
    assert!(!row.fragments[0].contains("Reed"));
    let mut browser = Browser::default();
    browser.watched_student = Some(row.name.clone());
    let mut watched = browser.open(&row.fragments[0]);
    assert!(!has_passed(&mut watched));
    assert_eq!(watched.model().student, Some(row.name));
    let frame = watched.model().snapshot.lesson.clone().expect("a lesson");
    let verdicts =
        frame.grade.as_deref().and_then(|grade| grade.clone().ok()).expect("a grade").verdicts;
    let missed =
        verdicts.into_iter().filter(|goal| !goal.met).map(|goal| (goal.description, goal.reached));
    assert_eq!(row.missed, missed.collect::<Vec<_>>());
    assert!(!watched.share().contains("student"));
}

#[test]
fn one_answer_settles_the_doubts_of_a_class() {
    let [right, _] = links(&lesson("replicas"));
    let mut tab = Browser::default().open("?teach=grade");
    let files = [
        ("a/mia/link.txt", &*right),
        ("a/mia/why.txt", "So."),
        ("a/tom/link.txt", &right),
        ("a/tom/why.txt", "So."),
    ];
    tab.send(TeachMessage::AddFiles(
        files.map(|(name, text)| (name.to_owned(), Ok(text.as_bytes().into()))).into(),
    ));
    let (label, answer) = class(&mut tab).question.expect("a question").answers.remove(1);
    assert_eq!(label, "a folder (2 students)");
    tab.send(answer);
    assert!(class(&mut tab).question.is_none());
    assert_says(class(&mut tab).caption.headline, "2 pass, 0 fail, and 0 need");
    assert!(tab.model().has_unsaved_work());
    tab.send(TeachMessage::Saved);
    assert!(!tab.model().has_unsaved_work());
    add(&mut tab, "a/zoe/link.txt", &right);
    assert!(tab.model().has_unsaved_work());
}

#[test]
fn the_check_of_one_lesson_does_not_hide_the_error_of_the_next() {
    let (name, file) = lesson("replicas").editable_file();
    let mut tab = Tab::first_visit();
    tab.drop_file(&name, &file);
    tab.drop_file("broken.json", &file[..file.len() / 2]);
    assert!(tab.run_worker(WorkerKind::LessonChecker));
    assert_says(tab.notice(), "broken.json was not opened");
}

#[test]
fn her_own_lesson_opens_and_is_then_checked() {
    let mut unsolvable = lesson("replicas");
    unsolvable.challenge.as_mut().expect("a challenge").solution.clear();
    for (lesson, notice) in [
        (lesson("replicas"), "its runs agree"),
        (unsolvable, "1 flaw. challenge: the solution fails"),
    ] {
        let (name, file) = lesson.editable_file();
        let mut played = Tab::first_visit();
        played.drop_file(&name, &file);
        assert!(played.model().is_lesson_shown());
        let mut grading = Browser::default().open("?teach=grade");
        add(&mut grading, &name, &file);
        for tab in [&mut played, &mut grading] {
            assert!(tab.run_worker(WorkerKind::LessonChecker));
            assert_says(tab.notice(), notice);
        }
    }
}

#[test]
fn a_pasted_link_is_checked_like_any_other_and_can_be_removed() {
    let [right, _] = links(&lesson("replicas"));
    let signed = right.replacen('?', "?student=Anna%20Weber&", 1);
    let mut tab = Browser::default().open("?teach=grade");
    let list = format!("Name,Link\nAnna Weber,{signed}\nCarla Diaz,");
    add(&mut tab, "class.csv", &list);
    add(&mut tab, "class.csv", &list);
    assert_eq!(class(&mut tab).notes, ["added again, and counted once: class.csv"]);
    tab.send(TeachMessage::Paste(Some(1), signed));
    assert_says(class(&mut tab).caption.headline, "Of 2 students, 0 pass, 0 fail, and 2 need");
    let additions = class(&mut tab).additions;
    assert_eq!(additions[1].0, "pasted text 1 (Carla Diaz)");
    tab.send(TeachMessage::Remove(additions[1].1.clone()));
    assert_eq!(results(&mut tab), ["Carla Diaz: no link", "Anna Weber: pass"]);
    tab.send(TeachMessage::Remove(additions[0].1.clone()));
    assert_eq!((class(&mut tab).contents, tab.model().has_unsaved_work()), (None, false));
}

#[test]
fn grades_are_saved_only_after_the_questions_that_decide_points_and_numbers() {
    let [right, wrong] = links(&lesson("replicas"));
    let answer = |tab: &mut Tab, index: usize| {
        let shown = class(tab);
        assert_eq!(shown.csv, None);
        tab.send(shown.question.expect("a question").answers.remove(index).1);
        class(tab).csv.expect("a table")
    };
    for (index, row) in [(2, "\nTom,fail,"), (3, ",,,,https://")] {
        let mut tab = Browser::default().open("?teach=grade");
        add(&mut tab, "Al Kim.txt", &right);
        add(&mut tab, "monday.txt", &format!("Mia: {right}\nTom: {wrong}"));
        assert_says(answer(&mut tab, index), row);
    }
    let mut tab = Browser::default().open("?teach=grade");
    add(&mut tab, "Red Pandas_14_assignsubmission_file/a.txt", &right);
    assert_says(answer(&mut tab, 1), ",14\n");
    add(&mut tab, "Blue Owls_15_assignsubmission_file/a.txt", &right);
    assert_says(class(&mut tab).csv.expect("no second question"), ",15\n");
}

#[test]
fn a_new_class_starts_without_the_puzzles_of_the_last() {
    let mut tab = Browser::default().open("?teach=grade");
    tab.send(TeachMessage::SetLevels("1-3".into()));
    tab.send(TeachMessage::Clear);
    tab.send(TeachMessage::Paste(
        None,
        format!("Mia {PAGE}#?puzzle=solved~1~old-news.s0c.s1a~fc8a61c7"),
    ));
    assert_says(class(&mut tab).question.expect("a question").text, "Which homework");
}
