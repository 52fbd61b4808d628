//! Every row of Teach makes the round trip: the assignment is copied, solved, handed in and graded.

use std::sync::Arc;

use ringside_lab::{Command, Duration, Instant};
use ringside_teaching::homework::{
    Assignment, Gradebook, Item, PUZZLES, Submission, chosen_levels,
};
use ringside_teaching::lesson::{INCIDENTS, LESSONS, Lesson, built_in, handout};
use ringside_test_size::one_in;
use ringside_viewer::modes::lesson::{IncidentMessage, LessonMessage};
use ringside_viewer::modes::puzzle::PuzzleMessage;
use ringside_viewer::modes::teach::TeachMessage;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::runs::url::UrlMessage;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{Effect, Message};

use crate::course::learn;
use crate::harness::{Browser, PAGE, Tab, assert_says};
use crate::puzzles::{click, follow_hints};
use crate::teach::class;

const LEVELS: &str = "2-3";

/// Clicks a button, and returns the link that it has copied.
fn copy(tab: &mut Tab, message: impl Into<Message>) -> String {
    tab.send(message);
    tab.wait_ms(100);
    tab.wait_until(|model| model.snapshot.lesson.as_ref().is_none_or(|frame| !frame.is_grading));
    tab.clipboard().expect("a link").to_owned()
}

/// Returns the links of "Copy my solution" in Learn, after a reload.
pub(crate) fn kept_links(tab: &mut Tab) -> Vec<String> {
    learn(tab);
    tab.reload();
    let course = learn(tab);
    let ways =
        course.chapters.iter().flat_map(|chapter| &chapter.cards).flat_map(|card| &card.hand_in);
    ways.map(|way| copy(tab, way.message.clone().expect("a message"))).collect()
}

/// Ends a challenge with the buttons that its assignment names, and returns the link.
fn hand_in(tab: &mut Tab, lesson: &Lesson) -> String {
    if lesson.incident().is_none() {
        return copy(tab, LessonMessage::GradeAndShare);
    }
    tab.send(LessonMessage::Incident(IncidentMessage::Review));
    tab.wait_until(|model| {
        model.snapshot.lesson.as_ref().is_some_and(|frame| frame.grade.is_some())
    });
    copy(tab, RunMessage::HandIn)
}

fn make_moves(tab: &mut Tab, lesson: &Lesson) {
    for event in &lesson.challenge.as_ref().expect("a challenge").solution {
        let at = Instant::ZERO + event.at;
        // Under traffic, time stops whenever a goal is reached.
        while tab.now() < at {
            tab.play_until(|model| model.snapshot.frame.now >= at || !model.playing);
        }
        if tab.now() > at {
            tab.scrub_to(at);
        }
        tab.send(event.command.clone());
    }
    if let Some((_, diagnosis)) = lesson.incident() {
        tab.send(LessonMessage::Incident(IncidentMessage::Diagnose(diagnosis.right_guess())));
    }
}

/// Solves a challenge, and returns the links of its buttons, before and after the check.
fn solve(tab: &mut Tab, lesson: &Lesson) -> Vec<String> {
    make_moves(tab, lesson);
    let share: Message = if lesson.incident().is_some() {
        RunMessage::CopyLink.into()
    } else {
        UrlMessage::Share.into()
    };
    vec![copy(tab, share.clone()), hand_in(tab, lesson), copy(tab, share)]
}

/// Checks that only the first link does not pass, in a new tab and as `ringside grade` does.
fn assert_grades(name: &str, assignment: Assignment, links: &[String]) {
    let mut tab = Browser::default().open("?teach=grade");
    tab.send(TeachMessage::Paste(None, links.join("\n")));
    if let Some(question) = class(&mut tab).question {
        assert!(class(&mut tab).rows.is_empty(), "nobody fails puzzles that were not set");
        let answer = question.answers.into_iter().find(|(label, _)| label == assignment.title());
        tab.send(answer.map_or(TeachMessage::SetLevels(LEVELS.to_owned()), |(_, message)| message));
    }
    let rows = class(&mut tab).rows;
    assert_eq!(rows.len(), links.len(), "{name}");
    let mut gradebook = Gradebook::new(assignment);
    for row in rows {
        assert_eq!(row.passes == Some(true), row.index > 0, "{name}: {row:?}");
        let grade = gradebook.grade(&Submission::of_items(&[Item::link(&links[row.index])]));
        assert_eq!(grade.failure().is_none(), row.index > 0, "{name}: {grade:?}");
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn every_assignment_passes_with_the_link_of_each_button_and_doing_nothing_fails() {
    let mut teacher = Browser::default().open("?teach=all");
    teacher.send(TeachMessage::SetLevels(LEVELS.to_owned()));
    for name in one_in(9, LESSONS.iter().chain(INCIDENTS)).chain(&["stale", PUZZLES]) {
        let text = copy(
            &mut teacher,
            TeachMessage::CopyAssignment { name: (*name).to_owned(), typed_url: None },
        );
        assert_says(&text, "why your solution works");
        let fragments: Vec<&str> = text
            .split_whitespace()
            .filter_map(|word| word.strip_prefix(PAGE)?.strip_prefix('#'))
            .collect();
        let lesson = built_in(name).map(|lesson| lesson.expect("valid"));
        let open = || Browser::with_fixed_speed().open(&format!("{}&speed=1", fragments[0]));
        let mut student = open();
        let mut links = Vec::new();
        if let Some(lesson) = lesson.as_ref().filter(|lesson| lesson.homework_puzzle().is_none()) {
            links.push(hand_in(&mut open(), lesson));
            links.extend(solve(&mut student, lesson));
        } else {
            links.push(copy(&mut student, UrlMessage::Share));
            for fragment in &fragments {
                student.enter(fragment);
                follow_hints(&mut student);
            }
            links.push(copy(&mut student, UrlMessage::Share));
            click(&mut student, "Copy my solution");
            links.extend(student.clipboard().map(str::to_owned));
        }
        let kept = kept_links(&mut student);
        assert_eq!(kept.len(), fragments.len(), "{name}");
        links.extend(kept);
        if let Some(lesson) = lesson.as_ref().filter(|lesson| lesson.incident().is_none()) {
            assert_says(handout(lesson, false).expect("a worksheet"), fragments[0]);
            let guide = format!("{}/../../docs/teaching/{name}.md", env!("CARGO_MANIFEST_DIR"));
            assert_says(std::fs::read_to_string(guide).expect("a guide"), fragments[0]);
        }
        let puzzles = Assignment::Puzzles(chosen_levels(&[LEVELS.to_owned()]).expect("levels"));
        assert_grades(name, lesson.map(Arc::new).map_or(puzzles, Assignment::Challenge), &links);
    }
}

#[test]
fn a_worse_solution_does_not_replace_the_best() {
    let mut lesson = built_in("merkle").expect("built in").expect("valid");
    let mut tab = Browser::with_fixed_speed().open("?puzzle=all&speed=1");
    let links = [3, 12, 4].map(|period_s| {
        for event in &mut lesson.challenge.as_mut().expect("a challenge").solution {
            if let Command::Settings(settings) = &mut event.command {
                settings.anti_entropy.period = Duration::from_secs(period_s);
            }
        }
        tab.send(LessonMessage::OpenChallenge("merkle".to_owned()));
        solve(&mut tab, &lesson).remove(1)
    });
    let run = |link: &str| link.split('?').next().map(str::to_owned);
    assert_eq!(run(&kept_links(&mut tab)[0]), run(&links[1]));
}

#[test]
fn each_button_that_hands_in_signs_its_link_and_share_does_not() {
    for name in ["replicas", "old-prices"] {
        let lesson = built_in(name).expect("built in").expect("valid");
        let address = lesson.homework().expect("a task").fragment;
        let mut tab = Browser::with_fixed_speed().open(&format!("{}&speed=1", &address[1..]));
        tab.send(RunMessage::SetStudent(" Zoë & Mia ".to_owned()));
        let links = [solve(&mut tab, &lesson), kept_links(&mut tab)].concat();
        assert_eq!(tab.notice(), "Link copied, signed “Zoë & Mia”.");
        let signed: Vec<_> = links
            .iter()
            .map(|link| link.contains("student=Zo%C3%AB%20%26%20Mia&lesson="))
            .collect();
        assert_eq!(signed, [false, true, false, true], "{links:?}");
    }
}

#[test]
fn the_name_outlasts_a_classmates_link_but_not_a_reset() {
    let mut tab = Browser::default().open("?puzzle=old-news");
    follow_hints(&mut tab);
    tab.send(RunMessage::SetStudent("Mia".to_owned()));
    click(&mut tab, "Copy my solution");
    let link = tab.clipboard().expect("a link").to_owned();
    assert_says(&link, "#?student=Mia&puzzle=solved~");
    assert!(!tab.fragment().contains("Mia"), "{}", tab.fragment());

    tab.enter(&link.split_once('#').expect("a fragment").1.replace("Mia", "Tom"));
    assert_eq!(tab.model().student.as_deref(), Some("Tom"));
    assert!(!tab.fragment().contains("Tom"), "{}", tab.fragment());
    assert!(!copy(&mut tab, UrlMessage::Share).contains("student"));
    learn(&mut tab);
    assert_eq!(tab.model().student, None);
    assert_eq!(kept_links(&mut tab), [link]);
    assert!(!copy(&mut tab, PuzzleMessage::CopySolutions).contains("student"));
    tab.send(PuzzleMessage::ResetProgress);
    tab.reload();
    assert_eq!(tab.model().own_name, "");
}

#[test]
fn a_solution_that_is_played_to_its_end_counts_after_a_reload_without_a_check() {
    for name in ["replicas", "checkout-errors"] {
        let lesson = built_in(name).expect("built in").expect("valid");
        let address =
            format!("{}&speed=1", lesson.homework().expect("a task").fragment.trim_prefix('#'));
        let teachers_link = Browser::with_fixed_speed().open(&address).share();
        for start in [address, teachers_link] {
            let mut tab = Browser::with_fixed_speed().open(&start);
            tab.wait_ms(100);
            make_moves(&mut tab, &lesson);
            let end = Instant::ZERO + lesson.challenge.as_ref().expect("a challenge").ends_at;
            for _ in 0..100 {
                // An incident's time passes in turns, and a challenge's stops at each goal.
                if lesson.incident().is_some() {
                    tab.send(LessonMessage::Next);
                } else if tab.now() < end {
                    tab.play_until(|model| !model.playing);
                }
            }
            assert_eq!(tab.now(), end, "{name}");
            tab.reload();
            tab.wait_until(|model| {
                model.snapshot.lesson.as_ref().is_some_and(|frame| frame.grade.is_some())
            });
            assert!(tab.effects.contains(&Effect::PersistStorage), "{name}");
            assert_eq!(kept_links(&mut tab).len(), 1, "{name} from {start}");
        }
    }
}

#[test]
fn a_check_closes_the_panel_that_would_hide_its_verdict() {
    let mut tab = crate::lessons::challenge("replicas");
    tab.open_panel(SidePanel::Log);
    tab.send(LessonMessage::Next);
    assert_eq!(tab.model().shown_panel(), None);
}
