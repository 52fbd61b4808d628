//! The handout of a lecture.

use std::rc::Rc;

use ringside_viewer::Effect;
use ringside_viewer::modes::lecture::{LectureChange, LectureDialog, LectureMessage};
use ringside_viewer::state::lecture::Stop;
use ringside_viewer::state::storage::StorageKey;

use crate::harness::{Browser, Tab, assert_says};
use crate::lectures::hinted_handoff;

/// Makes the handout, with a picture that names each step's moment.
fn handout_of(tab: &mut Tab, typed_url: &str) -> Rc<str> {
    tab.send(LectureMessage::BeginHandout(typed_url.to_owned()));
    loop {
        tab.wait_until(|model| {
            !matches!(
                model.snapshot.lecture_dialog,
                Some(LectureDialog::Handout { is_ready: false, .. })
            )
        });
        match tab.model().snapshot.lecture_dialog.clone() {
            Some(LectureDialog::Handout { has_picture, turn, .. }) => {
                assert!(turn < 400, "it never ends");
                let picture = has_picture.then(|| format!("<svg id='{}'/>", tab.moment().1));
                tab.send(LectureMessage::HandoutPictures(Vec::from_iter(picture)));
            }
            Some(LectureDialog::HandoutDone(html)) => return html,
            other => panic!("{other:?}"),
        }
    }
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
    for typed in ["example.org", "http://localhost/", "javascript:alert(1)"] {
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
