//! The picture of Messages: nothing in it overlaps, it shows faults and repairs, and it pages through a whole run.

use std::rc::Rc;

use proptest::prelude::*;
use proptest::sample::select;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use ringside_lab::{BUILT_IN, MessageKind};
use ringside_teaching::example::{STARTERS, Script};
use ringside_test_size::{one_in, size};
use ringside_viewer::drawing::scene::{Paint, Rect, Scene, Shape, Size, TextColour};
use ringside_viewer::guide::StoryState;
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::pictures::scene_of;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::messages::Family;
use ringside_viewer::views::messages::{AllMessagesMessage, MessagesFrame, Paging};
use ringside_viewer::{Message, Shortcut, ViewFrame};

use crate::harness::{Browser, Tab, assert_says, at_ms};
use crate::pictures::scene_texts;

/// The sizes of the pane on a laptop, beside the editor of examples, on a phone, and at the least.
const SIZES: [Size; 4] = [
    Size { width: 990.0, height: 470.0 },
    Size { width: 860.0, height: 560.0 },
    Size { width: 480.0, height: 406.0 },
    Size { width: 440.0, height: 360.0 },
];

/// Lists the areas of the marks and labels. What a circle holds is part of the circle, and must lie within it.
fn areas(scene: &Scene) -> Vec<(Rect, String)> {
    let mut areas = Vec::new();
    let mut circle: Option<Rect> = None;
    let mut text_areas = scene.texts().map(|(_, area)| area);
    for shape in scene.groups.iter().flat_map(|group| &group.shapes) {
        let area = match shape {
            Shape::Path(..) | Shape::TextOnPath(..) | Shape::Box(Paint::Shade, ..) => continue,
            Shape::Box(_, area, _) | Shape::Value(_, area) => *area,
            Shape::ScaledPath(_, _, centre, _) => {
                Rect { centre: *centre, width: 17.0, height: 17.0 }
            }
            Shape::Text(_) => text_areas.next().expect("each text has an area"),
        };
        let is_in_circle = circle.is_some_and(|circle| {
            (circle.centre.y - area.centre.y).abs() < 0.01
                && 2.0 * (circle.centre.x - area.centre.x).abs() + area.width <= circle.width
        });
        if matches!(shape, Shape::Box(..)) {
            circle = Some(area);
        } else if is_in_circle {
            continue;
        }
        // The shapes of siblings touch each other, which rounding must not turn into an overlap.
        areas.push((Rect { width: area.width - 0.01, ..area }, format!("{shape:?}")));
    }
    areas
}

#[track_caller]
fn assert_nothing_overlaps(tab: &Tab, context: &str) {
    for size in SIZES {
        let scene = scene_of(&tab.viewer, size).expect("Messages has a picture");
        let areas = areas(&scene);
        for (index, (area, shape)) in areas.iter().enumerate() {
            assert!(area.is_within(size), "{context}\n{size:?}: {shape} leaves the picture");
            let covered = areas[..index].iter().find(|(other, _)| other.overlaps(*area));
            assert!(covered.is_none(), "{context}\n{size:?}: {shape} overlaps {covered:?}");
        }
    }
}

fn frame(tab: &Tab) -> Rc<MessagesFrame> {
    match &tab.model().snapshot.view_frame {
        ViewFrame::Messages(frame) => frame.clone(),
        _ => panic!("Messages is not open"),
    }
}

fn paging(tab: &Tab) -> Paging {
    frame(tab).paging.expect("all messages are shown")
}

fn typed(text: &str) -> Tab {
    let mut tab = Tab::first_visit();
    tab.send(ExampleMessage::Open);
    tab.send(ExampleMessage::Edit(text.to_owned(), text.lines().count() as u32));
    assert_eq!(tab.model().snapshot.example.as_ref().expect("the editor").error, None);
    tab
}

fn count_shapes(scene: &Scene, wanted: Paint) -> usize {
    let shapes = scene.groups.iter().flat_map(|group| &group.shapes);
    shapes.filter(|shape| matches!(shape, Shape::Path(paint, _) | Shape::Box(paint, ..) if *paint == wanted)).count()
}

#[test]
fn nothing_overlaps_at_any_step_of_any_story() {
    for built_in in one_in(10, BUILT_IN) {
        let mut tab = Browser::default().open(&format!("?scenario={}", built_in.name));
        tab.wait_until(|model| {
            model.guide.story().is_some_and(|story| story.step_index().is_some())
        });
        for step in 1..=tab.model().guide.story().map_or(0, StoryState::step_count) {
            let context = format!("{} {step}", built_in.name);
            tab.look(ViewKind::Messages);
            assert_nothing_overlaps(&tab, &context);
            tab.send(AllMessagesMessage::Show(true));
            assert_nothing_overlaps(&tab, &format!("{context}, all messages"));
            let on_phone = scene_of(&tab.viewer, SIZES[2]).expect("a picture").description;
            assert!(!on_phone.contains("left out"), "{context}: a page must fit on a phone");
            tab.look(ViewKind::Ring);
            tab.send(Shortcut::RemoteKey { forward: true });
            tab.wait_until(|model| model.seeking.is_none());
        }
    }
}

/// Returns random examples, not all of which are valid.
fn examples() -> impl Strategy<Value = String> {
    let cluster = select(vec![
        "nodes A B C",
        "nodes A B C\nR=1 W=1",
        "nodes A B C D E\nx on A B C",
        "nodes A B C Brussels Montreal\nN=5 R=3 W=3",
        "nodes 12\nN=11 R=2 W=9",
    ]);
    let mechanisms = select(vec![
        "",
        "with read repair",
        "with blocking read repair",
        "with sloppy quorum",
        "with hints at the coordinator",
        "with last write wins",
        "with linearizable registers",
    ]);
    let request = (
        select(vec!["", "", "", "meanwhile "]),
        select(vec!["Ann", "Ben", "Cy", "Wolfgang"]),
        select(vec![
            "reads x",
            "reads x from A B",
            "writes x = v1",
            "writes x = 2",
            "writes x = [milk, eggs, wholemeal]",
            "deletes x",
        ]),
        select(vec!["", "", " via A", " via C"]),
        select(vec!["", "", ", lost to C", ", lost to B C", ", late to B", ", reply lost", " ?"]),
    );
    let request =
        request.prop_map(<[&str; 5]>::from).prop_map(|[meanwhile, who, action, via, fault]| {
            format!("{meanwhile}{who} {action}{via}{fault}")
        });
    let other = select(vec![
        "partition A | B C",
        "partition A C | B Ben",
        "heal",
        "crash B",
        "crash C\nwait 1s\nrestart C",
        "wipe A",
        "sync A C",
        "deliver",
        "deliver hints",
        "wait 10s",
        "show x",
    ]);
    let line = prop_oneof![2 => request, 1 => other.prop_map(str::to_owned)];
    (cluster, mechanisms, prop::collection::vec(line, 2..9)).prop_map(
        |(cluster, mechanisms, lines)| {
            format!("{cluster}\n{mechanisms}\nx = v0\n{}", lines.join("\n"))
        },
    )
}

#[test]
fn nothing_overlaps_at_any_line_of_200_random_examples() {
    let mut runner = TestRunner::deterministic();
    let strategy = examples();
    let texts =
        std::iter::repeat_with(|| strategy.new_tree(&mut runner).expect("a text").current());
    let is_valid =
        |text: &String| Script::parse(text).is_ok_and(|script| script.compile("Random").is_ok());
    let valid_texts: Vec<String> = texts.take(5_000).filter(is_valid).take(size(20, 200)).collect();
    assert_eq!(valid_texts.len(), size(20, 200));
    let mut tab = typed("");
    for text in valid_texts {
        tab.send(ExampleMessage::Edit(text.clone(), 1));
        for line in 4..=text.lines().count() as u32 {
            tab.send(ExampleMessage::MoveTo(line));
            assert_nothing_overlaps(&tab, &format!("line {line} of\n{text}"));
        }
    }
}

#[test]
fn the_sloppy_quorum_starter_shows_its_partition_its_hints_and_their_handoff() {
    let starter = STARTERS.iter().find(|starter| starter.text.contains("sloppy quorum"));
    let tab = typed(&starter.expect("a starter").text.replace(" ?", ""));
    let scene = tab.scene();
    assert_eq!(count_shapes(&scene, Paint::Broken), 1, "one line divides A and B from the others");
    let texts = scene_texts(&scene).join("; ");
    for label in ["partition A, B | C, D, E", "hint for A", "handoff", "Ben reads old: stale"] {
        assert_says(&texts, label);
    }
    assert_says(scene.description, "sent A new (handoff).");
}

#[test]
fn only_the_messages_of_a_register_show_ranks() {
    let writes = "Ann writes x = 12 via A\nBen writes x = 15 via C";
    let texts = |example: &str| scene_texts(&typed(example).scene()).join("; ");
    assert!(!texts(writes).contains("rank"));
    let ranked = texts(&format!("with linearizable registers\n{writes}"));
    assert_says(&ranked, "rank 1");
    assert_says(&ranked, "rank 2");
}

#[test]
fn a_crash_a_repair_and_a_merkle_exchange_are_drawn() {
    let tab = typed(
        "with read repair\nx = v0\ncrash C\nAnn writes x = v1\nrestart C\nBen reads x from A C\nwipe B\nsync A B",
    );
    let texts = scene_texts(&tab.scene());
    for label in ["down", "repair", "wiped", "Merkle"] {
        assert!(texts.contains(&label.to_owned()), "no {label:?} in {texts:?}");
    }
    assert_says(tab.scene().description, "Ben sent C v1 (repair).");
    assert_says(tab.scene().description, "A sent B 1 key (versions).");
}

#[test]
fn the_write_that_a_read_missed_is_on_its_way_and_then_too_late() {
    let mut tab = Tab::first_visit();
    tab.look(ViewKind::Messages);
    tab.wait_until(|model| {
        model.snapshot.ring.answer.as_ref().is_some_and(|answer| answer.is_warning)
    });
    assert_says(scene_texts(&tab.scene()).join("; "), "still on its way");
    tab.send(Message::Explain(tab.operation().request));
    while !tab.scene().description.contains("A sent C yellow.") {
        assert_says(tab.scene().description, "A sent C yellow, which has not arrived.");
        tab.step();
    }
    assert_says(scene_texts(&tab.scene()).join("; "), " ms too late");
}

const PRICES: &str = "R=1 W=1\nprice = 10\nAlice writes price = 12, lost to B C\n\
    Bob reads price from C ?\nBob reads price from A\nshow price";

#[test]
fn a_stale_answer_stays_red_on_later_lines() {
    let scene = typed(&PRICES.replace(" ?", "")).scene();
    let red_texts = scene.texts().filter(|(text, _)| text.tone == TextColour::Bad);
    let red_texts: Vec<&str> = red_texts.map(|(text, _)| text.content.as_str()).collect();
    assert_eq!(red_texts, ["Bob reads 10: stale"]);
    assert_eq!(count_shapes(&scene, Paint::Warning), 1);
}

#[test]
fn a_hidden_answer_is_a_question_mark() {
    let mut tab = typed(PRICES);
    for line in [4, 6] {
        tab.send(ExampleMessage::MoveTo(line));
        let scene = tab.scene();
        assert_eq!(count_shapes(&scene, Paint::Ink), 1, "line {line}");
        assert_says(&scene.description, "Bob makes a request whose answer is hidden.");
        assert!(!scene.description.contains("stale"), "{}", scene.description);
    }
}

/// Opens the latest page of a run with a workload.
fn all_messages() -> Tab {
    let mut tab = Tab::scenario("healthy");
    tab.change_settings(|settings| settings.gossip.on = true);
    tab.play_to(at_ms(3_000));
    tab.look(ViewKind::Messages);
    tab.send(AllMessagesMessage::Show(true));
    tab
}

#[test]
fn an_earlier_page_stands_still_and_the_latest_page_follows_the_run() {
    let mut tab = all_messages();
    let latest = frame(&tab).sequence.clone();
    assert_eq!(paging(&tab).later, None);
    tab.send(AllMessagesMessage::TurnTo(paging(&tab).earlier.expect("an earlier page")));
    let earlier = frame(&tab).sequence.clone();
    assert!(earlier.steps.last().expect("a step").entry_number < latest.steps[0].entry_number);
    tab.send(AllMessagesMessage::TurnTo(paging(&tab).later.expect("a later page")));
    assert_eq!(frame(&tab).sequence, latest);

    tab.play_for_ms(1_000);
    assert!(frame(&tab).sequence.steps[0].at > at_ms(3_000));
    tab.send(AllMessagesMessage::TurnTo(paging(&tab).earlier.expect("an earlier page")));
    let page = frame(&tab).sequence.clone();
    tab.play_for_ms(1_000);
    assert!(Rc::ptr_eq(&frame(&tab).sequence, &page));

    tab.scrub_to(at_ms(1_000));
    tab.wait_until(|model| model.seeking.is_none());
    assert!(frame(&tab).sequence.steps.iter().all(|step| step.at <= at_ms(1_000)));
}

#[test]
fn a_page_has_only_the_chosen_kinds() {
    let mut tab = all_messages();
    let families = |tab: &Tab| -> Vec<Family> {
        frame(tab).sequence.arrows().map(|arrow| Family::of(arrow.kind)).collect()
    };
    assert!(families(&tab).contains(&Family::Client) && !families(&tab).contains(&Family::Gossip));
    for family in [Family::Client, Family::Write, Family::Read, Family::Repair] {
        tab.send(AllMessagesMessage::ToggleFamily(family));
    }
    assert_says(tab.caption(), "No message of these kinds arrived");
    tab.send(AllMessagesMessage::ToggleFamily(Family::of(MessageKind::Gossip)));
    assert_eq!(families(&tab), [Family::Gossip; 14]);
}

#[test]
fn why_returns_from_all_messages_to_its_operation() {
    let mut tab = all_messages();
    let request = frame(&tab).sequence.operations[0].request;
    tab.send(Message::Explain(request));
    assert_eq!((frame(&tab).paging, frame(&tab).selected_request), (None, Some(request)));
}
