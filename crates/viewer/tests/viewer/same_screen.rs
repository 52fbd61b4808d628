//! The property of the place: a new viewer that gets only the address and the tab's storage shows the same screen.

use std::assert_matches;

use ringside_lab::crdt::DataType;
use ringside_lab::timeline::CaseKind;
use ringside_lab::{Command, Instant};
use ringside_teaching::lesson::LESSONS;
use ringside_test_size::one_in;
use ringside_viewer::drawing::scene::Size;
use ringside_viewer::guide::{ShownCaption, StoryState};
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::modes::lesson::LessonMessage;
use ringside_viewer::pictures::scene_of;
use ringside_viewer::state::lesson::{LessonPosition, Section};
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::storage::StorageKey;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::twins::CompareWith;
use ringside_viewer::{Chunk, LayoutMessage, Message, SelectionMessage, Shortcut, ViewFrame};

use crate::harness::{A, Browser, Tab};
use crate::pictures::scene_texts;

const NEXT: Shortcut = Shortcut::RemoteKey { forward: true };

/// Lists what the user sees, each with its name, but for the things that a reload may change.
pub(crate) fn screen(tab: &Tab, has_walk: bool) -> Vec<(&'static str, String)> {
    let model = tab.model();
    let snapshot = &model.snapshot;
    // The caption of Twins includes the future of a rewound run, but only if the view was open then.
    let counts_future =
        model.layout.view() == ViewKind::Twins && snapshot.position.furthest > tab.now();
    let caption = match &model.caption {
        ShownCaption::Picture(_) if has_walk || counts_future => String::new(),
        // The whole caption may have a remark or a timed headline.
        ShownCaption::Picture(_) if snapshot.example.is_none() => format!("{:?}", snapshot.caption),
        caption => format!("{caption:?}"),
    };
    // The traffic's values, those after a key's eighth, and the states of a set may get other shapes.
    let lab = tab.viewer.lab();
    let value_count = lab.commands().len() + lab.scenario().events.len();
    let keeps_marks = snapshot.frame.totals.writes.ok + snapshot.frame.totals.writes.failed <= 8
        && !snapshot.frame.workload.on
        && model.form.data_type != Some(DataType::Set)
        && value_count < 100;
    let picture =
        match (scene_of(&tab.viewer, Size { width: 990.0, height: 470.0 }), &snapshot.view_frame) {
            // The former hashes are what a motion has left.
            (Some(scene), ViewFrame::Merkle(_)) => {
                let mut texts = scene_texts(&scene);
                texts.retain(|text| !text.starts_with("was "));
                texts.join(" | ")
            }
            (Some(scene), _) if keeps_marks => format!("{:?}", scene.groups),
            (Some(scene), _) => scene_texts(&scene).join(" | "),
            (None, ViewFrame::Strips(strips)) => format!("{strips:?}"),
            (None, ViewFrame::Nodes(table)) => format!("{table:?}"),
            (None, _) => String::new(),
        };
    let example = snapshot.example.as_ref().map(|frame| {
        (frame.line, frame.is_presenting, frame.is_answer_hidden, frame.has_steps, &frame.answers)
    });
    let lesson = snapshot.lesson.as_ref().map(|frame| {
        (&frame.position, &frame.progress, &frame.awaited_action, &frame.wrong_choice)
    });
    vec![
        ("the moment", format!("{:?}", tab.moment())),
        ("the place", format!("{:?}", model.guide.place())),
        ("the view", format!("{:?} {}", model.layout.view(), model.layout.shows_all_keys())),
        ("the caption", caption),
        ("the offers", format!("{:?} {:?}", model.prompt(), lasting_offers(tab))),
        ("the form", format!("{:?}", model.form)),
        ("the example", format!("{example:?}")),
        ("the lesson", format!("{lesson:?}")),
        ("the picture", picture),
    ]
}

/// Lists the offers without those that belong to a motion, to a jump to a mark, to the previous run, or to the journal.
fn lasting_offers(tab: &Tab) -> Vec<Offer> {
    let mut offers = tab.model().snapshot.offers.clone();
    let is_at_mark = tab.model().reached_mark.is_some();
    offers.retain(|offer| match offer {
        // A case is offered while the journal has its request, and a restored checkpoint has a shorter journal.
        Offer::Show(CaseKind::FailedRequest | CaseKind::Conflict)
        | Offer::WatchAgain
        | Offer::BackToOwnRun => false,
        Offer::Explain(_) => !is_at_mark,
        _ => true,
    });
    offers
}

/// Pauses, ends the motions, and lets the app save its address.
pub(crate) fn settle(tab: &mut Tab) {
    for _ in 0..3 {
        tab.pause();
        tab.send(SelectionMessage::PointAt(None));
        tab.frame();
    }
    tab.wait_until(|model| model.snapshot.replay_progress.is_none() && !model.guide.is_preparing());
    tab.wait_ms(800);
}

#[track_caller]
pub(crate) fn assert_equal(one: &[(&str, String)], other: &[(&str, String)], when: &str) {
    for ((name, expected), (_, found)) in one.iter().zip(other) {
        let common =
            expected.chars().zip(found.chars()).take_while(|(one, other)| one == other).count();
        let excerpt = |text: &str| {
            text.chars().skip(common.saturating_sub(120)).take(300).collect::<String>()
        };
        assert!(
            expected == found,
            "{name} differs {when}:\n  {}\n  {}",
            excerpt(expected),
            excerpt(found)
        );
    }
}

#[track_caller]
fn assert_equal_screens(one: &Tab, other: &Tab, when: &str) {
    let has_walk = has_walk(one) || has_walk(other);
    let when =
        format!("{when}, at {:?}, “{}”", one.fragment().split_once('?').unzip().1, one.caption());
    assert_equal(&screen(one, has_walk), &screen(other, has_walk), &when);
}

/// Settles a tab, and checks that a new viewer shows the same. Returns that viewer's tab, or `None` if the property does not
/// apply: the untouched opening and a run before its first step start again, and an address needs its code.
#[track_caller]
pub(crate) fn reopen(tab: &mut Tab) -> Option<Tab> {
    // A reload closes panels and menus.
    tab.send(LayoutMessage::ShowPanel(None));
    settle(tab);
    let model = tab.model();
    let mut commands = tab.viewer.lab().commands().iter();
    let is_untouched = (model.snapshot.opening.is_some() || tab.fragment().is_empty())
        && commands.all(|(_, command)| matches!(command, Command::Plan(_)));
    let has_story = model.guide.story().is_some()
        || model.guide.lesson().is_some_and(LessonPosition::has_steps);
    let has_no_step = has_story && model.guide.story().and_then(StoryState::step_index).is_none();
    let is_just_opened = tab.now() == Instant::ZERO && !tab.fragment().contains('&');
    // A reload loses the other branches.
    let compares_branches = matches!(&model.snapshot.view_frame, ViewFrame::Twins(twins)
        if matches!(twins.compare_with, Some(CompareWith::Run(_))));
    if is_untouched
        || compares_branches
        || has_no_step
        || (is_just_opened && tab.viewer.lab().commands().is_empty())
        || [Chunk::Url, Chunk::Navigation].iter().any(|part| model.has_download_failed(*part))
    {
        return None;
    }
    // These two are stored only when the tab is left.
    let stored = tab.browser.storage.clone();
    for (key, is_on) in [
        (StorageKey::Stage, model.stage.is_on()),
        (StorageKey::SecondWindow, model.stage.has_second_window),
    ] {
        tab.browser.storage.insert(key.name(), if is_on { "on" } else { "" }.to_owned());
    }
    let mut reopened = tab.reloaded_after_trap();
    tab.browser.storage = stored;
    reopened.wait_ms(300);
    reopened.wait_until(|model| {
        model.snapshot.replay_progress.is_none() && !model.guide.is_preparing()
    });
    assert!(!reopened.model().playing, "the run is paused at {}", tab.fragment());
    assert_equal_screens(tab, &reopened, "after a reload");
    Some(reopened)
}

fn has_walk(tab: &Tab) -> bool {
    tab.model().snapshot.offers.contains(&Offer::WatchAgain)
        && tab.model().layout.view() == ViewKind::Ring
}

/// Checks the property, and that a message leads to the same screen in both tabs. Returns whether the message has started time.
#[track_caller]
pub(crate) fn assert_same_after(tab: &mut Tab, message: impl Into<Message>) -> bool {
    let message = message.into();
    let reopened = reopen(tab);
    let has_one_branch = tab.model().snapshot.position.branch_names.len() == 1;
    tab.send(message.clone());
    let has_played = tab.model().playing;
    // The way back to the tour may lead to another branch, which a reload loses.
    if let Some(mut reopened) = reopened.filter(|_| has_one_branch) {
        reopened.send(message.clone());
        for tab in [&mut *tab, &mut reopened] {
            settle(tab);
        }
        assert_equal_screens(tab, &reopened, &format!("after a reload and {message:?}"));
    }
    has_played
}

/// Presses the remote until a guide is over, and checks the property at every press: in the middle of each step, at its end,
/// and after an action of the user's own. Returns the number of presses.
fn follow(tab: &mut Tab, is_over: impl Fn(&Tab) -> bool) -> usize {
    let mut presses = 0;
    while !is_over(tab) {
        let lesson = tab.model().snapshot.lesson.clone();
        if let Some(question) = lesson.as_ref().and_then(|frame| frame.question_to_answer()) {
            assert_same_after(tab, LessonMessage::Pick(presses % question.choices.len()));
        }
        // A lesson would begin a paused step again, so it plays to the step's end.
        if assert_same_after(tab, NEXT) && lesson.is_some() {
            tab.play();
            tab.wait_until(|model| !model.playing);
        }
        presses += 1;
        assert!(presses < 150, "the guide does not end at “{}”", tab.caption());
    }
    presses
}

/// Leaves the guide by an action, and comes back by each of the ways.
fn leave_and_come_back(tab: &mut Tab) {
    settle(tab);
    let before = screen(tab, true);
    let caption = tab.model().snapshot.caption.clone();
    let crash = Command::Crash(A);
    for way_back in [Message::Undo, NEXT.into()] {
        tab.send(crash.clone());
        tab.play_for_ms(200);
        let offer = *tab.model().snapshot.offers.last().expect("the way back");
        assert_matches!(offer, Offer::BackTo(_), "{offer:?}");
        assert_same_after(tab, way_back.clone());
        assert_equal(
            &before,
            &screen(tab, true),
            &format!("after {way_back:?} to {:?}", tab.model().guide.place()),
        );
        assert_eq!(tab.model().snapshot.caption, caption);
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn at_every_step_of_the_first_five_minutes() {
    let mut tab = Tab::first_visit();
    let presses = follow(&mut tab, |tab| {
        tab.model().snapshot.offers == [Offer::FirstLesson] && tab.model().snapshot.has_filled_offer
    });
    assert!(presses > 16);
}

#[test]
fn at_every_step_of_the_tour() {
    let mut tab = Browser::default().open("?tour=1");
    assert!(follow(&mut tab, |tab| tab.model().guide.tour_part().is_none()) > 50);
}

#[test]
fn at_every_step_of_a_story() {
    let mut tab = Browser::default().open("?scenario=partition");
    tab.wait_until(|model| matches!(model.caption, ShownCaption::Step { .. }));
    assert!(follow(&mut tab, |tab| matches!(tab.model().caption, ShownCaption::Rules { .. })) > 3);
    reopen(&mut tab);
}

#[test]
fn at_every_step_of_a_lesson_alone_and_before_a_class() {
    let others = one_in(LESSONS.len(), LESSONS.iter().copied()).map(|name| (name, false));
    for (name, is_on_stage) in [("stale", true), ("replicas", false)].into_iter().chain(others) {
        let mut tab = Browser::default().open(&format!("?lesson={name}"));
        if is_on_stage {
            tab.send(LayoutMessage::ToggleStage);
        }
        assert!(follow(&mut tab, |tab| crate::lessons::section(tab) == Section::Rules) > 5);
        reopen(&mut tab);
    }
}

pub(crate) fn presenting(text: &str) -> Tab {
    let mut tab = Tab::first_visit();
    tab.send(ExampleMessage::Open);
    tab.send(ExampleMessage::Edit(text.to_owned(), 1));
    tab.send(ExampleMessage::Present(true));
    tab
}

const EXAMPLE: &str = "R=1 W=1\nx = old\nAnn writes x = new, lost to C\nBen reads x from C ? # old, because C missed it\n\
    say Stale!\nview Ring\ncrash B\nCy reads x, R=2";

#[test]
fn at_every_step_of_a_presented_example() {
    for text in [EXAMPLE, "P1: W(x)a\nP2: R(x)a R(x)NIL", "P1: a b\nP2: c d\nb -> c\na and d?"] {
        let mut tab = presenting(text);
        let is_over = |tab: &Tab| !tab.model().steps.has(true);
        assert!(follow(&mut tab, is_over) > 2, "{text}");
        reopen(&mut tab);
    }
}

#[test]
fn every_guide_is_left_by_an_action_and_comes_back_as_it_was() {
    for address in ["?scenario=partition&step=1", "?tour=2", "?lesson=stale.demo", ""] {
        let mut tab =
            if address.is_empty() { presenting(EXAMPLE) } else { Browser::default().open(address) };
        settle(&mut tab);
        for _ in 0..2 {
            tab.send(NEXT);
            settle(&mut tab);
            tab.send(NEXT);
            // The way back to an example leads to the end of its line.
            tab.wait_until(|model| !model.playing || model.snapshot.example.is_none());
            leave_and_come_back(&mut tab);
        }
    }
}
