//! Lectures that users have stored, and steps whose run a later release has changed.

use std::assert_matches;

use ringside_teaching::lecture::{Lecture, slide_html};
use ringside_viewer::modes::lecture::{LectureChange, LectureDialog, LectureMessage, Slide};
use ringside_viewer::state::lecture::Stop;
use serde_json::Value;

use crate::harness::{Browser, Tab, assert_says};
use crate::lecture_storage::listed;
use crate::lectures::hinted_handoff;

macro_rules! sample {
    ($name:literal) => {
        include_str!(concat!("../../../../tests/compatibility/lectures/", $name))
    };
}

/// Checks that the open lecture has all of a file, and that each step opens with its recorded run.
fn assert_opens_whole(tab: &mut Tab, file: &str) {
    let mut expected: Value = serde_json::from_str(file).unwrap();
    let lecture = tab.lecture().lecture.clone();
    let parts = expected["parts"].as_array_mut().unwrap().iter_mut();
    let steps = parts.filter_map(|part| part.get_mut("steps")?.as_array_mut()).flatten();
    for (stored, step) in steps.zip(lecture.steps()) {
        let stored = stored.as_object_mut().unwrap();
        if stored.remove("words_only").is_some() {
            let words = stored.remove("words").unwrap();
            let slide = step.slide.as_deref().unwrap();
            let shown = slide_html(slide, 2).replace("<br>", "\n").replace('\u{a0}', " ");
            assert_eq!(
                shown,
                format!(
                    "<p>{}</p>\n",
                    words.as_str().unwrap().replace('<', "&lt;").replace('>', "&gt;")
                )
            );
            stored.insert("slide".to_owned(), slide.into());
        }
    }
    assert_eq!(serde_json::from_str::<Value>(&lecture.to_json()).unwrap(), expected);
    for (part, content) in lecture.parts.iter().enumerate() {
        for step in 0..content.step_count() {
            tab.send(LectureMessage::GoTo(Stop { part, step }));
            tab.wait_until(|model| model.snapshot.replay_progress.is_none());
            let frame = tab.lecture();
            assert!(
                !frame.is_away && !matches!(frame.slide, Some(Slide::Broken(_))),
                "{part} {step}"
            );
            if let Some(recorded) = content.steps.get(step).filter(|step| !step.digest.is_empty()) {
                assert_eq!(tab.moment().1, recorded.digest, "{part} {step}");
            }
        }
    }
}

#[test]
fn a_released_file_link_and_stored_entry_open_whole() {
    let dynamo_entry =
        format!("my.1 {}", serde_json::from_str::<Value>(sample!("dynamo.json")).unwrap());
    for (file, link, stored) in [
        (sample!("format-1.json"), sample!("format-1-link.txt"), sample!("format-1-stored.txt")),
        (sample!("dynamo.json"), sample!("dynamo-link.txt"), &dynamo_entry),
        (sample!("directed.json"), sample!("directed-link.txt"), sample!("directed-stored.txt")),
        (sample!("noted.json"), sample!("noted-link.txt"), sample!("noted-stored.txt")),
    ] {
        let mut dropped = Tab::first_visit();
        dropped.drop_file("lecture.json", file);
        let mut browser = Browser::default();
        browser.storage.insert("ringside.lectures", stored.to_owned());
        let mut own = browser.open(&format!("?lecture={}", stored.split(' ').next().unwrap()));
        let mut linked = Browser::default().open(link.trim().rsplit('#').next().unwrap());
        assert_opens_whole(&mut dropped, file);
        assert_opens_whole(&mut own, file);
        // A link has no speaker notes.
        assert_opens_whole(&mut linked, &file.replace("<!-- Ask the class about R = 1. -->", ""));
    }
}

#[test]
fn a_released_file_with_slides_between_its_steps_opens_whole() {
    let mut tab = Tab::first_visit();
    tab.drop_file("lecture.json", sample!("cornell.json"));
    assert_opens_whole(&mut tab, sample!("cornell.json"));
}

#[test]
fn a_changed_step_is_marked_until_she_accepts_its_run() {
    let mut lecture = Lecture::clone(&hinted_handoff().lecture().lecture);
    let recorded = std::mem::replace(&mut lecture.parts[0].steps[1].digest, "0".repeat(32));
    let mut browser = Browser::default();
    browser.storage.insert("ringside.lectures", format!("my.1 {}", lecture.to_line()));
    let mut tab = browser.open("");
    tab.send(LectureMessage::ShowList);
    tab.wait_ms(200);
    assert_eq!(listed(&mut tab)[0].changed_count, 1);
    tab.enter("?lecture=my.1");
    tab.send(LectureMessage::ShowHandout);
    let dialog = tab.model().snapshot.lecture_dialog.clone();
    assert_matches!(dialog, Some(LectureDialog::HandoutOptions { changed_count: 1, .. }));
    let stop = Stop { part: 0, step: 1 };
    tab.send(LectureMessage::GoTo(stop));
    tab.change(LectureChange::UseThisView);
    assert_eq!(tab.lecture().steps_to_check, [stop]);
    tab.change(LectureChange::Accept);
    assert_eq!(tab.lecture().steps_to_check, []);
    assert_eq!(tab.lecture().lecture.parts[0].steps[1].digest, recorded);
}

#[test]
fn a_part_that_is_another_lecture_says_so() {
    let mut tab = Tab::first_visit();
    let file =
        r#"{"format": 1, "title": "", "parts": [{"title": "", "address": "?lecture=plan.45"}]}"#;
    tab.drop_file("nested.json", file);
    let Some(Slide::Broken(reason)) = &tab.lecture().slide else { panic!("the part opens") };
    assert_says(reason, "part of another lecture");
}
