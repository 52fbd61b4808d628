//! What a lecture's step shows: the user's words, Show, Highlight, its panel, and slides.

use ringside_lab::story::{Detail, Percentile, Picture};
use ringside_lab::{BUILT_IN, Command, NodeId};
use ringside_teaching::lesson::{LESSONS, built_in};
use ringside_viewer::drawing::scene::{Scene, Shape, Size};
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::modes::lecture::{LectureChange, LectureMessage, Slide};
use ringside_viewer::runs::navigation::{RunMessage, StoryMessage};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::lecture::Stop;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::staleness::picture::Chart;
use ringside_viewer::{LayoutMessage, Mechanism, Message, SelectionMessage, Shortcut, ViewFrame};

use crate::harness::{A, Browser, Tab, assert_says};
use crate::lecture_editing::sizes;
use crate::lectures::{NEXT, PREVIOUS, hinted_handoff, lines, play_to_end};
use crate::pictures::scene_texts;

/// Lists the texts that a highlight leaves bright, or returns `None` if nothing fades.
fn bright_texts(scene: &Scene) -> Option<Vec<String>> {
    let mut has_dimmed = false;
    let mut texts = Vec::new();
    for group in scene.groups.iter().filter(|group| !group.is_passing) {
        for (index, shape) in group.shapes.iter().enumerate() {
            has_dimmed |= group.is_dimmed(index);
            if let (Shape::Text(text), false) = (shape, group.is_dimmed(index)) {
                texts.push(text.content.clone());
            }
        }
    }
    has_dimmed.then_some(texts)
}

fn highlight(tab: &mut Tab, name: &str) {
    tab.change(LectureChange::ToggleHighlight(name.to_owned()));
}

fn shows(tab: &Tab, text: &str) -> bool {
    scene_texts(&tab.scene()).iter().any(|shown| shown.contains(text))
}

#[test]
fn words_and_show_apply_from_the_start_of_the_play_and_the_highlight_at_its_end() {
    let mut tab = Tab::with_new_lecture();
    tab.add_step("");
    tab.change(LectureChange::ShowDetail(Detail::Clocks, false));
    highlight(&mut tab, "B");
    tab.click_write();
    assert!(shows(&tab, "[A:") && bright_texts(&tab.scene()).is_none(), "she has acted");
    tab.add_step("Ann writes.");
    assert!(!shows(&tab, "[A:") && bright_texts(&tab.scene()).is_none(), "only Show is inherited");
    highlight(&mut tab, "Ann");
    tab.present();
    assert_eq!(bright_texts(&tab.scene()).unwrap()[0], "B");
    tab.send(NEXT);
    tab.frame();
    assert!(tab.model().playing && !shows(&tab, "[A:") && bright_texts(&tab.scene()).is_none());
    assert_eq!(lines(&tab), ("Ann writes.".to_owned(), String::new()));
    tab.wait_until(|model| !model.playing);
    assert_says(&tab.scene().description, "Highlighted: Ann.");
    let linked = Browser::default().open(&tab.lecture().lecture.parts[0].steps[1].address);
    assert_eq!(bright_texts(&linked.scene()), bright_texts(&tab.scene()));
    assert!(!shows(&linked, "[A:"));
}

#[test]
fn each_entry_of_show_takes_its_detail_out() {
    let mut tab = Tab::with_new_lecture();
    tab.click_write();
    tab.add_step("");
    let details = [
        (Detail::Walk, "[A:"),
        (Detail::Walk, "write quorum"),
        (Detail::People, "Ann"),
        (Detail::Clocks, "[A:"),
        (Detail::Votes, "coordinates"),
        (Detail::Votes, "write quorum"),
    ];
    for (detail, text) in details {
        for is_shown in [false, true] {
            tab.change(LectureChange::ShowDetail(detail, is_shown));
            assert_eq!(shows(&tab, text), is_shown, "{detail:?}");
        }
    }
    assert!(tab.scene().ring.unwrap().key_dots.is_empty(), "a new step has no other keys");
    tab.change(LectureChange::ShowDetail(Detail::OtherKeys, true));
    tab.click_read();
    tab.add_step("");
    assert!(!tab.scene().ring.unwrap().key_dots.is_empty());
    tab.change(LectureChange::ShowSentence(false));
    assert_eq!(lines(&tab), Default::default());
    tab.change(LectureChange::SetWords("Mine.".to_owned()));
    tab.change(LectureChange::ShowSentence(true));
    assert_says(lines(&tab).1, "The read gets");
}

#[test]
fn each_picture_offers_its_things_and_highlights_only_what_it_has() {
    type Open = fn(&mut Tab);
    let pictures: [(Open, &str, &str); 8] = [
        (Tab::show_one_key, "B", "yellow"),
        (Tab::show_one_key, "Ann", "Ann wrote"),
        (Tab::show_ranges, "B", "20%"),
        (Tab::show_all_keys, "B", "B"),
        (|tab| tab.look(ViewKind::Messages), "B", "B"),
        (|tab| tab.look(ViewKind::Versions), "A2", "yellow"),
        (|tab| tab.look(ViewKind::Merkle), "A", "A"),
        (|tab| tab.look(ViewKind::Gossip), "B", "B"),
    ];
    for (open, name, text) in pictures {
        let mut tab = Tab::with_new_lecture();
        tab.click_write();
        tab.add_step("");
        open(&mut tab);
        highlight(&mut tab, "nobody");
        assert_eq!(bright_texts(&tab.scene()), None);
        tab.send(LectureMessage::Pick(true));
        assert!(tab.scene().picks.iter().any(|pick| pick.name == name), "{name} {text}");
        highlight(&mut tab, name);
        tab.send(Shortcut::DeselectNodes);
        assert!(tab.scene().picks.is_empty());
        tab.present();
        let bright = bright_texts(&tab.scene()).unwrap();
        assert!(bright.iter().any(|shown| shown.contains(text)), "{text} in {bright:?}");
        assert!(!bright.contains(&"E".to_owned()), "{bright:?}");
    }
}

#[test]
fn a_step_under_traffic_keeps_its_row_and_its_percentile_after_a_detour() {
    let mut tab = Tab::with_new_lecture();
    tab.add_step("");
    tab.send(Message::SwitchTraffic(true));
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::OverTime));
    tab.wait_ms(3_000);
    tab.add_step("");
    highlight(&mut tab, "latency");
    tab.present();
    tab.send(LayoutMessage::SetPercentile(Percentile::P99));
    tab.press(NEXT);
    let model = tab.model();
    assert_eq!(model.layout.percentile, None);
    let ViewFrame::Strips(strips) = &model.snapshot.view_frame else { panic!("no chart") };
    let whole = Chart::of_strips(strips, Size { width: 900.0, height: 500.0 });
    let mut chart = whole.clone();
    assert!(chart.highlight(&model.selection.highlight()));
    let bright = bright_texts(&chart.scene).unwrap();
    assert!(bright.contains(&"Latency".to_owned()) && !bright.contains(&"Stale reads".to_owned()));
    assert_ne!(chart.traces, whole.traces);
}

#[test]
fn a_step_keeps_its_panel() {
    let mut tab = Tab::with_new_lecture();
    tab.add_step("");
    tab.click_write();
    tab.send(SelectionMessage::InspectNode(A));
    tab.add_step("");
    tab.send(Message::Explain(tab.operation().request));
    tab.add_step("");
    tab.open_panel(SidePanel::Guarantees);
    tab.add_step("");
    tab.present();
    assert_eq!(tab.model().layout.panel, None);
    for panel in [SidePanel::Node, SidePanel::Why, SidePanel::Guarantees] {
        tab.press(NEXT);
        for _ in 0..2 {
            let model = tab.model();
            assert_eq!(model.layout.panel, Some(panel));
            assert_eq!(model.snapshot.why.is_some(), panel == SidePanel::Why);
            assert_eq!(model.snapshot.node.is_some(), panel == SidePanel::Node);
            tab.reload();
        }
    }
}

#[test]
fn another_key_or_view_is_a_detour_that_lifts_her_words_and_the_highlight() {
    let mut tab = hinted_handoff();
    tab.send(LectureMessage::GoTo(Stop::default()));
    highlight(&mut tab, "A");
    tab.present();
    let step = (tab.picture(), lines(&tab));
    let detours: [Message; 3] = [
        SelectionMessage::SetKey("cart".to_owned()).into(),
        LayoutMessage::ShowView(ViewKind::Gossip).into(),
        Command::Crash(NodeId(1)).into(),
    ];
    for (detour, key) in detours.iter().flat_map(|detour| [(detour, NEXT), (detour, PREVIOUS)]) {
        tab.send(detour.clone());
        assert!(tab.lecture().is_away && bright_texts(&tab.scene()).is_none(), "{detour:?}");
        assert_ne!(lines(&tab).0, "Three replicas.");
        tab.press(key);
        assert_eq!((tab.picture(), lines(&tab)), step);
    }
}

#[test]
fn the_remote_goes_through_a_story_of_a_detour_first() {
    let back = Offer::BackToLecture { is_own: true };
    let mut tab = hinted_handoff();
    tab.present();
    tab.open_built_in("partition");
    tab.wait_until(|model| model.guide.story().is_some_and(|story| story.step_index().is_some()));
    tab.pause();
    for _ in 0..6 {
        tab.press(NEXT);
        assert_eq!(tab.model().snapshot.offers[0], back);
    }
    assert_says(tab.caption(), "a store must choose");
    tab.press(NEXT);
    assert_eq!(lines(&tab).0, "Three replicas.");
    tab.open_built_in("partition");
    tab.send(back);
    assert_eq!(lines(&tab).0, "Three replicas.");
}

#[test]
fn a_slide_can_stand_anywhere() {
    let mut tab = Tab::with_new_lecture();
    tab.change(LectureChange::AddSlide);
    assert_eq!((&tab.lecture().slide, tab.lecture().added_count), (&Some(Slide::Own), 1));
    tab.change(LectureChange::SetSlide("# Dynamo".to_owned()));
    tab.click_write();
    tab.add_step("");
    for link in ["?puzzle=old-news", "?text=Ann%20reads%20x", "?lesson=keys"] {
        tab.change(LectureChange::AddReadyPart(link.to_owned()));
        tab.change(LectureChange::AddSlide);
        assert_eq!(tab.lecture().slide, Some(Slide::Own), "{link}");
    }
    assert_eq!(sizes(&tab).len(), 7);
    assert_eq!(tab.lecture().lecture.parts[0].steps[0].title(), "Dynamo");
    tab.present();
    assert!(play_to_end(&mut tab).iter().all(|presses| *presses > 0));
}

#[test]
fn every_story_turns_into_steps_with_its_sentences() {
    for built_in in ringside_test_size::one_in(6, BUILT_IN) {
        let mut tab = Tab::with_new_lecture();
        tab.change(LectureChange::AddReadyPart(format!("?scenario={}", built_in.name)));
        tab.change(LectureChange::TurnIntoSteps);
        let lecture = tab.lecture().lecture.clone();
        let story = built_in.story().unwrap();
        let captions: Vec<&str> = story.steps.iter().map(|step| step.caption.as_str()).collect();
        let words: Vec<&str> = lecture.steps().filter_map(|step| step.own_words()).collect();
        assert_eq!(words.join(" "), captions.join(" "), "{}", built_in.name);
        assert_says(lecture.steps().last().unwrap().slide.as_ref().unwrap(), &story.rules[0]);
        tab.present();
        for (step, words) in lecture.steps().zip(words) {
            tab.wait_until(|model| !model.playing && model.snapshot.replay_progress.is_none());
            assert_eq!((lines(&tab).0.as_str(), &tab.moment().1), (words, &step.digest));
            tab.send(NEXT);
            if tab.model().playing {
                tab.send(NEXT);
            }
        }
    }
}

#[test]
fn editing_an_example_changes_its_part_and_a_new_example_does_not() {
    let text_of = |tab: &Tab| tab.lecture().lecture.parts[0].address.clone();
    let mut tab = Tab::with_new_lecture();
    tab.send(ExampleMessage::Open);
    tab.send(ExampleMessage::Edit("title One\nAnn reads x".to_owned(), 1));
    tab.add_step("");
    let first = text_of(&tab);
    tab.send(ExampleMessage::Present(false));
    for text in ["title Two\nAnn reads x", "title Two\nAnn rea", "title Two\nAnn reads y"] {
        tab.send(ExampleMessage::Edit(text.to_owned(), 1));
    }
    assert!(text_of(&tab).ends_with("reads%20y") && !tab.lecture().is_away);
    assert_eq!(tab.lecture().lecture.parts[0].title, "Two");
    tab.send(Message::Undo);
    assert_eq!((text_of(&tab), tab.lecture().is_away), (first.clone(), false));
    tab.send(Message::Redo);
    assert!(text_of(&tab).ends_with("reads%20y") && !tab.lecture().is_away);
    let second = text_of(&tab);
    tab.send(LectureMessage::TypeExample);
    assert!(tab.model().shows_editor());
    tab.send(ExampleMessage::Edit("Ben reads z".to_owned(), 1));
    tab.add_step("");
    assert_eq!((text_of(&tab), sizes(&tab).len()), (second, 2));
}

#[test]
fn a_changed_cluster_stays_in_its_part_and_a_new_part_has_the_first_settings() {
    let mut tab = Tab::with_new_lecture();
    tab.type_key("cart");
    tab.add_step("");
    let first = (tab.model().scenario.clone(), tab.cluster().settings);
    tab.send(RunMessage::SetVirtualNodes(TokenChoice::Random(8)));
    tab.send(Message::SwitchMechanism(Mechanism::Gossip, true));
    tab.add_step("");
    tab.change(LectureChange::NewPart);
    assert_eq!(sizes(&tab), [2, 0]);
    assert_eq!((tab.model().scenario.clone(), tab.cluster().settings), first);
    assert_eq!(tab.model().selection.key, "cart");
    tab.send(LectureMessage::GoTo(Stop::default()));
    tab.change(LectureChange::NewPart);
    assert_eq!(tab.lecture().lecture.parts[1].title, "Part 3");
    tab.add_step("");
    tab.change(LectureChange::JoinPart);
    assert_eq!((sizes(&tab), tab.lecture().stop), (vec![3, 0], Stop { part: 0, step: 2 }));
}

#[test]
fn the_story_of_a_partition_highlights_things_that_its_picture_has() {
    let mut tab = Browser::default().open("?scenario=partition");
    tab.wait_until(|model| model.guide.story().is_some_and(|story| story.step_index().is_some()));
    tab.pause();
    let mut count = 0;
    while tab.model().steps.has(true) {
        for name in &tab.model().selection.emphasis.highlighted {
            assert_says(tab.scene().description.split('.').next().unwrap(), name);
            count += 1;
        }
        tab.send(StoryMessage::Next);
        tab.wait_until(|model| model.seeking.is_none());
    }
    assert!(count > 0);
}

#[test]
fn a_lessons_highlights_are_in_its_pictures_and_end_before_a_question() {
    for name in LESSONS {
        let mut lesson = built_in(name).unwrap().unwrap();
        let mut awaited: Vec<String> = lesson
            .runs
            .iter()
            .flat_map(|run| &run.steps)
            .flat_map(|step| step.look.spot.clone())
            .collect();
        let mut tab = Browser::default().open(&format!("?lesson={name}"));
        for _ in 0..400 {
            if awaited.is_empty() {
                break;
            }
            tab.send(NEXT);
            tab.wait_ms(100);
            for name in &tab.model().selection.emphasis.highlighted {
                assert_says(tab.scene().description.split('.').next().unwrap(), name);
                awaited.retain(|other| other != name);
            }
        }
        assert_eq!(awaited, [""; 0], "{name}");
        for run in &mut lesson.runs {
            run.steps.iter_mut().for_each(|step| step.look.spot = vec!["A".to_owned()]);
            let story = run.scenario(&lesson.text).unwrap().story.unwrap();
            let mut asking =
                run.questions.iter().map(|question| &story.steps[question.step_index()]);
            assert!(asking.all(|step| step.look.spot.is_empty()), "{name}");
        }
    }
}
