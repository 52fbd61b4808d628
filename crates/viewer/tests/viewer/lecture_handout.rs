//! The handout of a lecture.

use std::rc::Rc;

use ringside_viewer::guide::ShownCaption;
use ringside_viewer::modes::lecture::{
    LectureChange, LectureDialog, LectureMessage, PLAN_MINUTES, plan,
};
use ringside_viewer::modes::teach::TeachMessage;
use ringside_viewer::pictures::scene_of;
use ringside_viewer::state::lecture::Stop;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::storage::StorageKey;
use ringside_viewer::views::staleness::picture::Chart;
use ringside_viewer::worker::WorkerKind;
use ringside_viewer::{Effect, ViewFrame};

use crate::harness::{Browser, Tab, assert_says};
use crate::lecture_notes::STAGE;
use crate::lecture_parts::CORNELL;
use crate::lectures::{NEXT, hinted_handoff};

/// Makes the handout, with a picture that names each step's moment.
fn handout_of(tab: &mut Tab, typed_url: &str) -> Rc<str> {
    handout_with(tab, typed_url, &mut |tab| format!("<svg id='{}'/>", tab.moment().1))
}

fn handout_with(
    tab: &mut Tab,
    typed_url: &str,
    picture_of: &mut dyn FnMut(&mut Tab) -> String,
) -> Rc<str> {
    tab.send(LectureMessage::BeginHandout(typed_url.to_owned()));
    loop {
        run_workers(tab);
        tab.wait_until(|model| {
            !matches!(
                model.snapshot.lecture_dialog,
                Some(LectureDialog::Handout { is_ready: false, .. })
            )
        });
        match tab.model().snapshot.lecture_dialog.clone() {
            Some(LectureDialog::Handout { has_picture, turn, .. }) => {
                assert!(turn < 400, "it never ends");
                let picture = has_picture.then(|| picture_of(tab));
                tab.send(LectureMessage::HandoutPictures(Vec::from_iter(picture)));
            }
            Some(LectureDialog::HandoutDone(html)) => return html,
            other => panic!("{other:?}"),
        }
    }
}

fn run_workers(tab: &mut Tab) {
    tab.viewer.finish_work();
    tab.wait_ms(20);
    while WorkerKind::ALL.into_iter().any(|kind| tab.run_worker(kind)) {}
}

fn pictures_by_part(html: &str) -> Vec<usize> {
    html.split("<section>").skip(1).map(|part| part.matches("<img").count()).collect()
}

#[test]
fn the_handout_has_every_step_as_text_and_leaves_her_where_she_was() {
    let mut tab = hinted_handoff();
    tab.change(LectureChange::AddSlide);
    tab.change(LectureChange::SetSlide("# Goals\n- <i>fast".to_owned()));
    tab.change(LectureChange::SetTitle("</title><script>".to_owned()));
    for link in [
        "?text=x%20%3D%20old%0ABen%20reads%20x%20%3F%0Asay%20Is%20it%20fresh%3F",
        "?lesson=stale",
        "?scenario=partition",
        "?tour=2",
        "?puzzle=old-news",
    ] {
        tab.change(LectureChange::AddReadyPart(link.to_owned()));
    }
    tab.send(LectureMessage::Present(Stop { part: 0, step: 1 }));
    tab.click_read();
    tab.pause();
    let before = (tab.picture(), format!("{:?}", tab.model().layout), tab.lecture());
    tab.effects.clear();
    let html = handout_of(&mut tab, "");
    assert_eq!((tab.picture(), format!("{:?}", tab.model().layout), tab.lecture()), before);
    let is_trace = |effect: &Effect| {
        matches!(effect, Effect::History(_) | Effect::Store(StorageKey::Course, _))
    };
    assert!(!tab.effects.iter().any(is_trace));
    assert_eq!(pictures_by_part(&html), [4, 2, 0, 6, 4, 0]);
    for step in &tab.lecture().lecture.parts[0].steps[..4] {
        assert!(html.contains(&step.digest) && html.contains(&step.address.replace('&', "&amp;")));
    }
    for part in [
        "Who keeps &lt;b&gt;A’s",
        "<b>1.5</b>",
        "<h3>Goals</h3>",
        "&lt;i&gt;fast",
        "Is it fresh?",
        "A coordinator waits for W replicas",
        "This is read repair.",
        "In a partition a store must choose",
        "#?lesson=stale",
        "#?lecture=",
    ] {
        assert_says(&html, part);
    }
    assert!(!html.contains("<script") && !html.contains("<svg") && !html.contains("say Is"));
    tab.send(LectureMessage::CloseDialog);
    tab.send(LectureMessage::BeginHandout(String::new()));
    tab.send(LectureMessage::CloseDialog);
    assert_eq!((tab.picture(), format!("{:?}", tab.model().layout), tab.lecture()), before);
}

#[test]
fn a_handout_has_no_link_to_a_local_address() {
    let mut browser = Browser::default();
    browser.app_url = Some("http://127.0.0.1:8080/");
    let mut tab = browser.open("?lecture=plan.45");
    tab.send(LectureMessage::ShowHandout);
    let options =
        LectureDialog::HandoutOptions { changed_count: 0, public_url: Some(String::new()) };
    assert_eq!(tab.model().snapshot.lecture_dialog, Some(options));
    for typed in ["example.org", "http://localhost/", "javascript:alert(1)", "https://"] {
        tab.send(LectureMessage::BeginHandout(typed.to_owned()));
        assert_says(tab.notice(), "begins with https://");
    }
    assert!(!handout_of(&mut tab, "").contains("href"));
    tab.send(LectureMessage::CloseDialog);
    let html = handout_of(&mut tab, " https://example.org/app/#?tour=1 ");
    assert_says(&html, "href=\"https://example.org/app/#?lecture=plan.45\"");
    assert!(
        !html.contains("127.0.0.1") && pictures_by_part(&html)[..10].iter().all(|count| *count > 1)
    );
}

#[test]
fn the_link_the_handout_and_an_assignment_share_one_public_address() {
    let mut browser = Browser::default();
    browser.app_url = Some("http://127.0.0.1:8080/");
    let mut tab = browser.open("?lecture=plan.45");
    for (typed, copied) in [
        ("http://127.0.0.1:8080/", "http://127.0.0.1:8080/#?"),
        ("https://example.org/app/", "https://example.org/app/#?"),
    ] {
        tab.send(LectureMessage::CopyLink(None));
        assert_eq!(tab.model().snapshot.lecture_dialog, Some(LectureDialog::PublicAddress));
        tab.send(LectureMessage::CopyLink(Some(typed.to_owned())));
        assert_says(tab.clipboard().unwrap(), copied);
    }
    tab.reload();
    tab.send(LectureMessage::ShowHandout);
    let public_url = Some("https://example.org/app/".to_owned());
    assert_eq!(
        tab.model().snapshot.lecture_dialog,
        Some(LectureDialog::HandoutOptions { changed_count: 0, public_url })
    );
    tab.send(TeachMessage::CopyAssignment { name: "quorums".to_owned(), typed_url: None });
    assert_says(tab.clipboard().unwrap(), "https://example.org/app/#?lesson=quorums");
}

/// Returns the caption and the figures, which the picture's description has.
fn caption_and_figures(tab: &mut Tab) -> String {
    run_workers(tab);
    let model = tab.model();
    let figures = match &model.snapshot.view_frame {
        ViewFrame::Strips(strips) => Chart::of_strips(strips, STAGE).scene.description,
        _ => scene_of(&tab.viewer, STAGE).map_or_default(|scene| scene.description),
    };
    format!("{} | {figures}", model.snapshot.caption.headline)
}

/// Presents a lecture with the remote, and lists what the class sees at each step that the handout has a picture of.
fn seen_in_class(tab: &mut Tab) -> Vec<String> {
    let mut seen = Vec::new();
    tab.present();
    while tab.model().steps.has(true) {
        tab.wait_until(|model| {
            !model.guide.is_preparing() && model.snapshot.replay_progress.is_none()
        });
        let model = tab.model();
        if model.guide.story().is_some() {
            tab.wait_until(|model| {
                model
                    .guide
                    .story()
                    .is_some_and(|story| story.step_index().is_some() || story.is_at_end())
            });
            tab.pause();
        } else if model.guide.tour_part().is_some() {
            tab.wait_until(|model| {
                model.snapshot.playing_step.is_none() || model.snapshot.offers != [Offer::SkipAhead]
            });
        } else {
            tab.wait_until(|model| !model.playing);
        }
        let model = tab.model();
        let frame = tab.lecture();
        if model.guide.lesson().is_some() || model.guide.is_in_puzzle() {
            tab.send(LectureMessage::GoTo(Stop::start_of(frame.stop.part + 1)));
            continue;
        }
        let is_rules = matches!(model.caption, ShownCaption::Rules { .. });
        let is_guess =
            model.snapshot.example.as_ref().is_some_and(|example| example.is_answer_hidden);
        seen.extend(
            (frame.slide.is_none() && !is_rules && !is_guess).then(|| caption_and_figures(tab)),
        );
        tab.send(NEXT);
    }
    seen
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_handout_has_the_captions_and_the_figures_that_the_class_saw() {
    let plans = PLAN_MINUTES.map(|minutes| plan(minutes).unwrap().to_json());
    let dynamo = include_str!("../../../../tests/compatibility/lectures/dynamo.json");
    for json in plans.iter().map(String::as_str).chain([dynamo, CORNELL]) {
        let mut tab = Tab::first_visit();
        tab.drop_file("lecture.json", json);
        let seen = seen_in_class(&mut tab);
        let mut printed = Vec::new();
        handout_with(&mut tab, "", &mut |tab| {
            printed.push(caption_and_figures(tab));
            String::new()
        });
        for (index, (seen, printed)) in seen.iter().zip(&printed).enumerate() {
            assert_eq!(seen, printed, "picture {index} of {}", tab.lecture().lecture.title);
        }
        assert_eq!(seen.len(), printed.len());
    }
}
