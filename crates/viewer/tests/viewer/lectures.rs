//! A teacher's own lecture: recording, presenting and a question from the class.

use std::assert_matches;

use ringside_lab::story::Picture;
use ringside_lab::{Command, Duration, NodeId};
use ringside_teaching::course::unit_names;
use ringside_teaching::lecture::Lecture;
use ringside_viewer::guide::{ShownCaption, StoryState};
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::modes::lecture::{
    LectureChange, LectureDialog, LectureFrame, LectureMessage, LibraryAction, PLAN_MINUTES, Slide,
    plan,
};
use ringside_viewer::modes::lesson::LessonMessage;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::lecture::Stop;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{LayoutMessage, Mechanism, Message, Shortcut, ViewFrame};

use crate::harness::{Browser, Tab, assert_says};
use crate::same_screen::screen;

pub(crate) const NEXT: Shortcut = Shortcut::RemoteKey { forward: true };
pub(crate) const PREVIOUS: Shortcut = Shortcut::RemoteKey { forward: false };
const A: NodeId = NodeId(0);

impl Tab {
    pub(crate) fn with_new_lecture() -> Self {
        let mut tab = Self::first_visit();
        tab.send(LectureMessage::Library(LibraryAction::New));
        tab
    }

    pub(crate) fn lecture(&self) -> std::rc::Rc<LectureFrame> {
        self.model().snapshot.lecture.clone().expect("a lecture is open")
    }

    pub(crate) fn change(&mut self, change: LectureChange) {
        self.send(LectureMessage::Change(change));
        self.wait_ms(50);
    }

    pub(crate) fn add_step(&mut self, words: &str) {
        self.send(Shortcut::AddStep);
        self.wait_ms(50);
        if !words.is_empty() {
            self.change(LectureChange::SetWords(words.to_owned()));
        }
    }

    /// Presents the lecture, and waits until a recorded first step has played.
    pub(crate) fn present(&mut self) {
        self.send(LectureMessage::Present(Stop::default()));
        self.wait_until(|model| {
            !model.playing || model.guide.place().is_some() || model.guide.is_preparing()
        });
    }

    /// Presses a key of the remote, and waits until time stands.
    pub(crate) fn press(&mut self, key: Shortcut) {
        self.send(key);
        self.wait_until(|model| {
            !model.playing
                && model.snapshot.replay_progress.is_none()
                && !model.guide.is_preparing()
        });
    }

    /// Returns the moment, the view and the picture.
    pub(crate) fn picture(&self) -> Vec<(&'static str, String)> {
        let mut shown = screen(self, true);
        shown.retain(|(name, _)| ["the moment", "the view", "the picture"].contains(name));
        shown
    }

    /// Plays until `is_over`, and lists the kinds of motion and the headlines that appear.
    fn watch(&mut self, is_over: impl Fn(&Self) -> bool) -> Vec<String> {
        let mut seen: Vec<String> = Vec::new();
        while !is_over(self) {
            let model = self.model();
            let motions = format!("{:?}", model.snapshot.motions);
            let kinds =
                ["NewKey", "WalkFrom", "Vote", "Quorum", "Takeover", "Comparison", "Repair"]
                    .into_iter()
                    .filter(|kind| motions.contains(kind));
            for news in kinds.map(str::to_owned).chain([model.snapshot.caption.headline.clone()]) {
                if !seen.contains(&news) {
                    seen.push(news);
                }
            }
            self.frame();
            assert!(self.real_time_ms() < 900_000.0, "it never ends");
        }
        seen
    }
}

/// Records hinted handoff in four steps.
pub(crate) fn hinted_handoff() -> Tab {
    let mut tab = Tab::with_new_lecture();
    tab.send(Message::SwitchMechanism(Mechanism::HintedHandoff, true));
    tab.add_step("Three replicas.");
    tab.send(Command::Crash(A));
    tab.add_step("");
    tab.click_write();
    tab.add_step("Who keeps <b>A’s</b> copy?");
    tab.send(Command::Restart(A));
    tab.add_step("");
    tab
}

pub(crate) fn lines(tab: &Tab) -> (String, String) {
    match &tab.model().caption {
        ShownCaption::Picture(caption) => (caption.headline.clone(), caption.detail.clone()),
        other => panic!("{other:?}"),
    }
}

#[test]
fn her_words_stand_alone_and_a_screen_reader_hears_what_happened() {
    let mut tab = hinted_handoff();
    assert_eq!(tab.values_at(A), ["yellow"], "Add step waits for the hint");
    tab.present();
    assert!(tab.model().stage.is_on());
    tab.press(NEXT);
    assert_says(lines(&tab).0, "A is down");
    tab.press(NEXT);
    assert_eq!(lines(&tab).0, "Who keeps <b>A’s</b> copy?");
    assert_eq!(lines(&tab).1, "");
    assert_says(tab.model().spoken_sentence.as_ref().unwrap(), "write succeeds");
    assert_eq!(tab.model().snapshot.step_row.as_ref().unwrap().position(), " · 3 of 4");
    tab.press(NEXT);
    tab.press(NEXT);
    assert_eq!(tab.lecture().slide, Some(Slide::End));
    tab.press(NEXT);
    tab.press(PREVIOUS);
    assert_eq!(tab.values_at(A), ["yellow"]);
    tab.send(Shortcut::DeselectNodes);
    assert!(tab.lecture().is_editing && !tab.model().stage.is_on());
}

#[test]
fn the_back_key_enters_a_ready_part_at_its_last_step_and_leaves_it_at_its_first() {
    let example = "?text=x%20%3D%20old%0AAnn%20writes%20x%20%3D%20new%0ABen%20reads%20x%20%3F";
    let tours = (1..=10).map(|number| format!("?tour={number}"));
    let others =
        ["?scenario=crash", "?lesson=stale", "?puzzle=old-news", example].map(str::to_owned);
    for address in tours.chain(others) {
        let mut tab = Tab::with_new_lecture();
        tab.add_step("");
        tab.change(LectureChange::AddReadyPart(address.clone()));
        tab.change(LectureChange::NewPart);
        tab.send(LectureMessage::Present(Stop::start_of(2)));
        tab.send(PREVIOUS);
        tab.wait_ms(3_000);
        let model = tab.model();
        assert_eq!((tab.lecture().stop.part, tab.lecture().is_away), (1, false), "{address}");
        assert!(!model.guide.has_step(true), "{address}");
        assert_eq!(model.guide.has_step(false), !model.guide.is_in_puzzle(), "{address}");
        assert!(model.guide.lesson().is_none() || tab.now().as_us() > 0, "its last run is over");
        for _ in 0..60 {
            tab.send(PREVIOUS);
            tab.wait_ms(200);
        }
        assert_eq!(tab.lecture().stop.part, 0, "{address}");
    }
}

#[test]
fn recorded_actions_play_with_the_motions_and_captions_of_live_ones() {
    type Act = fn(&mut Tab);
    let actions: [(ViewKind, Act); 6] = [
        (ViewKind::Ring, Tab::click_write),
        (ViewKind::Ring, |tab| tab.set_quorum(4, 2, 2)),
        (ViewKind::Ring, |tab| tab.send(Message::AddNode)),
        (ViewKind::Messages, Tab::click_read),
        (ViewKind::Ring, |tab| tab.send(Command::Crash(A))),
        (ViewKind::Merkle, |tab| tab.send(Offer::CompareTrees)),
    ];
    for (view, act) in actions {
        let mut tab = Tab::with_new_lecture();
        tab.look(view);
        if view == ViewKind::Merkle {
            tab.send(Offer::AddKeysAndLoseWrite);
        }
        tab.add_step("");
        act(&mut tab);
        let end_ms = tab.real_time_ms() + 30_000.0;
        let live = tab.watch(|tab| tab.real_time_ms() > end_ms);
        tab.add_step("");
        tab.present();
        tab.send(NEXT);
        let played = tab.watch(|tab| !tab.model().can_pause());
        let played: Vec<String> =
            played.into_iter().chain([tab.model().snapshot.caption.headline.clone()]).collect();
        assert!(live.iter().all(|news| played.contains(news)), "{live:#?} against {played:#?}");
        assert!(tab.real_time_ms() < end_ms + 25_000.0, "time at rest is skipped");
    }
}

#[test]
fn a_request_for_another_key_begins_with_that_keys_walk() {
    let mut tab = Tab::with_new_lecture();
    tab.add_step("");
    tab.type_key("cart");
    tab.click_write();
    tab.add_step("");
    tab.present();
    tab.send(NEXT);
    let played = tab.watch(|tab| !tab.model().playing);
    let place = |kind: &str| played.iter().position(|news| news == kind).expect(kind);
    assert!(place("NewKey") < place("Vote"), "{played:?}");
}

#[test]
fn traffic_plays_for_five_seconds_after_each_action_and_before_the_step() {
    let mut tab = Tab::with_new_lecture();
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::OverTime));
    tab.add_step("");
    tab.send(Message::SwitchTraffic(true));
    tab.wait_ms(20_000);
    tab.set_quorum(3, 2, 2);
    tab.wait_ms(20_000);
    tab.add_step("");
    let recorded = tab.picture();
    tab.present();
    let began_ms = tab.real_time_ms();
    tab.press(NEXT);
    assert!(
        (14_000.0..17_000.0).contains(&(tab.real_time_ms() - began_ms)),
        "{}",
        tab.real_time_ms() - began_ms
    );
    assert_matches!(tab.model().snapshot.view_frame, ViewFrame::Strips(_));
    assert_eq!(tab.picture(), recorded);
    // A second press jumps.
    tab.press(PREVIOUS);
    tab.send(NEXT);
    tab.send(NEXT);
    assert!(!tab.model().playing);
    assert_eq!(tab.picture(), recorded);
}

#[test]
fn every_question_has_one_way_back_and_the_lecture_has_one_address() {
    let questions: [Message; 4] = [
        Command::Crash(NodeId(1)).into(),
        RunMessage::Reset.into(),
        RunMessage::OpenTour(2).into(),
        RunMessage::OpenPuzzle("old-news".to_owned()).into(),
    ];
    let mut tab = hinted_handoff();
    let address = (tab.fragment(), tab.history_length());
    tab.present();
    tab.press(NEXT);
    tab.press(NEXT);
    let step = tab.picture();
    for (question, reloads) in
        questions.iter().flat_map(|question| [(question, false), (question, true)])
    {
        tab.send(question.clone());
        tab.wait_ms(1_000);
        if reloads {
            tab.reload();
        }
        let snapshot = &tab.model().snapshot;
        assert_eq!(
            snapshot.offers.first(),
            Some(&Offer::BackToLecture { is_own: true }),
            "{question:?}"
        );
        assert!(snapshot.has_filled_offer && snapshot.step_row.is_none());
        tab.press(NEXT);
        assert_eq!(
            (tab.picture(), lines(&tab).0.as_str()),
            (step.clone(), "Who keeps <b>A’s</b> copy?")
        );
    }
    let link = tab.share();
    assert!(!link.contains("lecture"), "{link}");
    assert_eq!((tab.fragment(), tab.history_length()), address);
    tab.back();
    assert!(tab.model().snapshot.lecture.is_none());
    tab.forward();
    assert_eq!(tab.picture(), step);
    assert_eq!(tab.lecture().stop, Stop { part: 0, step: 2 });
}

#[test]
fn an_action_or_a_reload_between_two_steps_loses_nothing() {
    let mut tab = hinted_handoff();
    tab.present();
    tab.press(NEXT);
    for reloads in [false, true] {
        tab.send(NEXT);
        tab.play_for_ms(1);
        if reloads {
            tab.reload();
        } else {
            tab.click_read();
            tab.play_for_ms(5_000);
            assert!(tab.lecture().is_away);
            tab.press(NEXT);
        }
        assert_eq!(lines(&tab).0, "Who keeps <b>A’s</b> copy?");
        tab.press(PREVIOUS);
    }
}

/// Presses Next until the lecture ends, and returns the number of presses in each part.
pub(crate) fn play_to_end(tab: &mut Tab) -> Vec<usize> {
    let mut presses = vec![0; tab.lecture().lecture.parts.len()];
    while tab.lecture().slide != Some(Slide::End) {
        let frame = tab.lecture();
        let guide = &tab.model().guide;
        assert!(
            !frame.is_away && guide.is_in_challenge() == guide.is_in_incident(),
            "{:?} {}",
            frame.stop,
            tab.caption()
        );
        presses[frame.stop.part] += 1;
        assert!(
            presses[frame.stop.part] < 150,
            "{:?} does not end at “{}”",
            frame.stop,
            tab.caption()
        );
        tab.send(NEXT);
        tab.wait_ms(100);
        tab.wait_until(|model| !model.guide.is_preparing());
    }
    presses
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn each_class_plan_plays_to_its_end_and_is_nobodys_progress() {
    for minutes in PLAN_MINUTES {
        let mut tab = Tab::first_visit();
        tab.send(LectureMessage::Library(LibraryAction::Present(format!("plan.{minutes}"))));
        let presses = play_to_end(&mut tab);
        for (part, presses) in tab.lecture().lecture.parts.iter().zip(presses) {
            assert_eq!(
                presses == 1,
                part.address.starts_with("?puzzle"),
                "{} took {presses}",
                part.title
            );
        }
        assert!(!tab.browser.storage.contains_key("ringside.course"));
    }
}

#[test]
fn the_table_of_class_plans_lists_their_parts() {
    let guide = include_str!("../../../../docs/teaching/README.md");
    let table = guide
        .split("## Class plans")
        .nth(1)
        .unwrap()
        .lines()
        .filter(|line| line.starts_with("| "))
        .skip(1);
    for (column, minutes) in (2..).zip(PLAN_MINUTES) {
        let cells = table.clone().flat_map(|row| row.split('|').nth(column).unwrap().split("<br>"));
        let listed: Vec<&str> =
            cells.filter_map(|entry| Some(entry.split_once('[')?.1.split_once(']')?.0)).collect();
        let parts = plan(minutes).unwrap().parts;
        let tour_length = parts.iter().take_while(|part| part.address.starts_with("?tour")).count();
        let titles = parts[tour_length..].iter().map(|part| part.title.as_str());
        assert_eq!(
            (tour_length, listed),
            (10, ["The live demo"].into_iter().chain(titles).collect())
        );
    }
}

#[test]
fn every_kind_of_ready_part_is_gone_through_and_found_again() {
    let mut tab = Tab::with_new_lecture();
    tab.send(ExampleMessage::Open);
    tab.send(ExampleMessage::Edit(
        "title Mine\nx = old\nAnn writes x = new\nBen reads x ?".to_owned(),
        1,
    ));
    tab.send(LectureMessage::ShowReadyParts);
    let Some(LectureDialog::ReadyParts(groups)) = tab.model().snapshot.lecture_dialog.clone()
    else {
        panic!()
    };
    let offered: Vec<&str> =
        groups.iter().flat_map(|group| &group.parts).map(|part| part.address.as_str()).collect();
    assert!(unit_names().all(|name| offered.iter().any(|address| address.contains(name))));
    let links = groups
        .iter()
        .map(|group| group.parts[0].address.clone())
        .chain(["Look: https://example.org/#?lesson=stale.demo".to_owned()]);
    for link in links {
        tab.change(LectureChange::AddReadyPart(link));
    }
    assert_eq!(tab.lecture().lecture.parts[0].title, "Mine");
    tab.present();
    assert!(tab.model().snapshot.example.as_ref().unwrap().answers.is_empty());
    let presses = play_to_end(&mut tab);
    assert_eq!(
        presses.iter().map(|count| *count > 1).collect::<Vec<_>>(),
        [true, true, true, true, true, false, false, true]
    );
    for part in (0..presses.len()).rev() {
        tab.send(LectureMessage::GoTo(Stop::start_of(part + 1)));
        tab.press(PREVIOUS);
        tab.wait_ms(3_000);
        assert_eq!(tab.lecture().stop, Stop::start_of(part));
        assert!(!tab.model().guide.has_step(true), "part {part} is at its last step");
    }
    for part in [0, 1, 3, 7] {
        tab.send(LectureMessage::GoTo(Stop::start_of(part)));
        tab.wait_until(|model| !model.guide.is_preparing());
        tab.press(NEXT);
        tab.press(NEXT);
        let place = tab.model().guide.place();
        for question in
            [Message::from(Command::Quorum { n: 1, r: 1, w: 1 }), RunMessage::OpenTour(4).into()]
        {
            tab.send(question);
            assert!(tab.lecture().is_away, "{place:?}");
            tab.press(NEXT);
            assert_eq!((tab.model().guide.place(), tab.lecture().is_away), (place.clone(), false));
        }
        tab.reload();
        tab.wait_until(|model| !model.guide.is_preparing());
        assert_eq!((tab.model().guide.place(), tab.lecture().is_away), (place, false));
    }
}

#[test]
fn add_step_in_the_editor_adds_the_whole_example() {
    let mut tab = Tab::with_new_lecture();
    tab.send(ExampleMessage::Open);
    tab.send(ExampleMessage::Edit("P1: W(x)a\nP2: R(x".to_owned(), 2));
    tab.change(LectureChange::AddStep);
    assert_says(tab.notice(), "Mend line 2");
    assert!(tab.lecture().lecture.parts.is_empty());
    tab.send(ExampleMessage::Edit("P1: W(x)a\nP2: R(x)a".to_owned(), 1));
    tab.add_step("");
    assert_says(tab.notice(), "added as a part");
    assert_eq!(tab.model().title, "My example");
    tab.change(LectureChange::AddStep);
    assert_says(tab.notice(), "a part already");
    assert_eq!(
        tab.lecture().lecture.parts[0].address,
        "?text=P1%3A%20W%28x%29a%0AP2%3A%20R%28x%29a"
    );
    tab.present();
    assert!(play_to_end(&mut tab)[0] > 1);
}

#[test]
fn a_link_that_cannot_be_a_part_says_why() {
    let mut tab = hinted_handoff();
    let run = tab.share();
    for (link, reason) in [
        ("?lesson=my-own", "lesson from a file"),
        ("?teach=all", "opens no run"),
        ("hello", "damaged"),
        ("?lecture=plan.45", "part of another lecture"),
        ("?text=x%20%3D%20old%0AAnn%20wrotes%20x", "has a mistake: line 2"),
    ] {
        tab.change(LectureChange::AddReadyPart(link.to_owned()));
        assert_says(tab.notice(), reason);
    }
    tab.change(LectureChange::AddReadyPart(run));
    assert_eq!(
        tab.lecture().lecture.parts.iter().map(|part| part.steps.len()).collect::<Vec<_>>(),
        [4, 1]
    );
    assert_ne!(tab.lecture().lecture.parts[1].steps[0].title(), "");
}

#[test]
fn a_step_whose_run_has_changed_plays_and_one_that_is_damaged_says_why() {
    let mut lecture = Lecture::clone(&hinted_handoff().lecture().lecture);
    lecture.parts[0].steps[1].digest = "0".repeat(32);
    lecture.parts[0].steps[2].address.replace_range(20..24, "");
    let mut tab = Browser::default().open("");
    tab.drop_file("lecture.json", &lecture.to_json());
    tab.wait_ms(200);
    assert_eq!(tab.lecture().steps_to_check, [1, 2].map(|step| Stop { part: 0, step }));
    tab.present();
    assert_eq!(tab.lecture().steps_to_check, [], "the projector shows no mark");
    tab.press(NEXT);
    assert!(!tab.is_up(A));
    tab.press(NEXT);
    assert_matches!(&tab.lecture().slide, Some(Slide::Broken(reason)) if reason.contains("damaged")
    );
    tab.press(NEXT);
    assert_eq!(tab.values_at(A), ["yellow"]);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_step_far_into_the_traffic_gets_a_warning() {
    let mut tab = Tab::with_new_lecture();
    tab.send(Message::SwitchTraffic(true));
    tab.send(ringside_viewer::TimeMessage::SkipTenMinutes);
    while tab.now().since(ringside_lab::Instant::ZERO) < Duration::from_secs(301) {
        tab.frame();
    }
    tab.add_step("");
    assert_says(tab.notice(), "slow to open");
}

#[test]
fn a_demo_that_is_opened_for_a_question_is_stepped_through() {
    let mut tab = hinted_handoff();
    tab.present();
    tab.send(LessonMessage::OpenDemo("handoff".to_owned()));
    tab.wait_ms(1_000);
    let step = |tab: &Tab| tab.model().guide.story().and_then(StoryState::step_index);
    let first = step(&tab).expect("the demo is shown");
    tab.press(NEXT);
    assert_eq!((step(&tab), tab.lecture().is_away), (Some(first + 1), true));
    tab.press(PREVIOUS);
    assert_eq!(step(&tab), Some(first));
    for _ in 0..100 {
        if tab.lecture().is_away {
            tab.press(NEXT);
        }
    }
    assert_eq!((tab.lecture().stop, tab.lecture().is_away), (Stop::default(), false));
}
