//! The editor of typed examples.

use std::rc::Rc;

use ringside_teaching::example::STARTERS;
use ringside_teaching::ordering::Consistency;
use ringside_viewer::Shortcut;
use ringside_viewer::ViewFrame;
use ringside_viewer::modes::example::{ExampleFrame, ExampleMessage, OpenQuestions};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::view::ViewKind;

use crate::harness::{Browser, Tab, assert_says};
use crate::pictures::{assert_readable, scene_texts};

const TEXT: &str =
    "nodes Oslo Rome Lima\nx = v0\nMia writes x = v1, lost to Oslo\nTom reads x, lost to Lima ?";

fn typed(text: &str) -> Tab {
    let mut tab = Tab::first_visit();
    tab.send(ExampleMessage::Open);
    type_in(&mut tab, text);
    tab
}

fn type_in(tab: &mut Tab, text: &str) {
    tab.send(ExampleMessage::Edit(text.to_owned(), text.lines().count() as u32));
}

fn editor(tab: &Tab) -> Rc<ExampleFrame> {
    tab.model().snapshot.example.clone().expect("the editor is open")
}

fn answers(tab: &Tab) -> Vec<String> {
    editor(tab).answers.iter().map(|answer| answer.text.clone()).collect()
}

/// Presses the remote, and waits until the line has been played.
fn next(tab: &mut Tab) {
    tab.send(ExampleMessage::Next);
    tab.wait_ms(8_000);
}

#[test]
fn the_picture_follows_the_cursor() {
    let mut tab = typed(TEXT);
    assert_eq!(answers(&tab), ["ok", "hidden"]);
    tab.send(ExampleMessage::MoveTo(2));
    assert_eq!(tab.values_at(ringside_lab::NodeId(1)), ["v0"]);
    tab.send(ExampleMessage::MoveTo(3));
    assert_eq!(tab.values_at(ringside_lab::NodeId(1)), ["v1"]);
    assert_says(tab.caption(), "Mia writes x = v1: ok.");
}

#[test]
fn a_presentation_stops_before_a_question() {
    let mut tab = typed(TEXT);
    tab.send(ExampleMessage::Present(true));
    assert!(answers(&tab).is_empty());
    next(&mut tab);
    assert_eq!(answers(&tab), ["ok"]);
    next(&mut tab);
    assert!(editor(&tab).is_answer_hidden && !tab.caption().contains("v1"), "{}", tab.caption());
    next(&mut tab);
    assert_eq!(answers(&tab), ["ok", "v1"]);
    assert_says(tab.caption(), "Oslo answered v0, but Rome has a newer version.");
    tab.send(ExampleMessage::Previous);
    assert_eq!(answers(&tab), ["ok"]);
}

#[test]
fn the_last_good_run_stays_while_a_line_is_broken_and_after_a_reload() {
    let mut tab = typed(TEXT);
    let before = tab.moment();
    let broken = format!("{TEXT}\nTom raeds x");
    type_in(&mut tab, &broken);
    assert_eq!(tab.moment(), before);
    tab.wait_ms(2_000);
    tab.reload();
    assert_eq!(*editor(&tab).text, broken);
    assert_eq!(editor(&tab).error.as_ref().map(|error| error.line), Some(5));
    type_in(&mut tab, &broken.replace("raeds", "reads"));
    assert_eq!(answers(&tab), ["ok", "hidden", "v1"]);
}

#[test]
fn a_doubtful_line_gets_a_warning_that_the_class_does_not_see() {
    let mut tab = typed("Ann writes colour = red\nBen reads color");
    assert_says(editor(&tab).summary.clone().unwrap_or_default(), "Keys: color, colour.");
    assert_says(editor(&tab).notes.join(" "), "Line 2, at “color”: Nobody writes");
    tab.send(ExampleMessage::Present(true));
    assert!(editor(&tab).notes.is_empty());
}

#[test]
fn a_history_that_needs_an_initial_zero_says_so() {
    let mut tab = typed("P1: R(x)0 W(x)1 W(x)0");
    assert_says(editor(&tab).notes.join(" "), "Did the keys begin with 0?");
    type_in(&mut tab, "initially 0\nP1: R(x)0 W(x)1 W(x)0");
    assert_says(editor(&tab).notes.join(" "), "An order that explains all reads");
}

#[test]
fn a_starter_does_not_replace_the_draft() {
    let mut tab = typed(TEXT);
    tab.send(ExampleMessage::LoadStarter(1));
    assert_eq!(*editor(&tab).text, *STARTERS[1].text);
    tab.send(ExampleMessage::LoadDraft(0));
    assert_eq!(*editor(&tab).text, *TEXT);
}

#[test]
fn a_link_and_a_dropped_file_carry_the_text() {
    let linked = Browser::default().open(&typed(TEXT).share());
    let mut dropped = Tab::first_visit();
    dropped.drop_file("slide.txt", TEXT);
    for tab in [&linked, &dropped] {
        assert_eq!(*editor(tab).text, *TEXT);
        assert_eq!(answers(tab), ["ok", "hidden"]);
    }
}

#[test]
fn a_link_whose_run_has_a_swapped_write_opens_its_text_with_the_right_answers() {
    // In this link's run, the key 5 gets the value x.
    let mut tab = Browser::default().open(include_str!("swapped-write-link.txt").trim());
    assert_says(&*editor(&tab).text, "Alice writes 5 to x");
    assert_eq!(answers(&tab), ["ok", "5"]);
    assert_says(tab.notice(), "had swapped the key and the value");
    tab.reload();
    assert_eq!(answers(&tab), ["ok", "5"]);
}

#[test]
fn a_stored_link_keeps_the_reading_of_an_ambiguous_write_and_places_its_keys_again() {
    let tab = Browser::default().open(include_str!("ambiguous-write-link.txt").trim());
    assert_says(&*editor(&tab).text, "Ann writes milk = cart");
    assert_eq!(answers(&tab), ["ok"]);
    let tab = Browser::default().open(include_str!("misplaced-key-link.txt").trim());
    assert_eq!(answers(&tab), ["A: 1; B: 1; C: 1"]);
    assert_says(tab.notice(), "a key on other replicas");
}

#[test]
fn a_history_has_verdicts_and_a_picture() {
    let tab = typed("P1: W(x)a\nP2: W(x)b\nP3: R(x)a R(x)b\nP4: R(x)b R(x)a");
    assert_says(
        tab.caption(),
        "is not sequentially consistent. The history is causally consistent.",
    );
    let ViewFrame::History(frame) = &tab.model().snapshot.view_frame else { panic!("no history") };
    assert_eq!(frame.cards.iter().filter(|card| card.is_in_contradiction).count(), 6);
}

#[test]
fn every_view_and_panel_shows_every_line_and_the_run_goes_on_by_hand() {
    let busy = "nodes A B C D\nwith sloppy quorum\nx on A B C\nx = 0\npartition A B | C D Cy\nAnn writes x = 1\nCy writes x = 2\nheal\n\
                deliver hints\nsync A C\njoin E\nBen deletes x via E\nshow x with clocks";
    for text in STARTERS.iter().map(|starter| starter.text).chain([busy]) {
        let mut tab = typed(text);
        assert_eq!(editor(&tab).error, None);
        for view in ViewKind::ALL {
            tab.look(view);
            for line in 0..=text.lines().count() as u32 {
                tab.send(ExampleMessage::MoveTo(line));
                if matches!(
                    view,
                    ViewKind::Messages
                        | ViewKind::Versions
                        | ViewKind::Merkle
                        | ViewKind::Ring
                        | ViewKind::Gossip
                ) {
                    assert!(tab.scene().texts().count() > 0 || !tab.caption().is_empty());
                }
            }
        }
        for panel in [
            SidePanel::Request,
            SidePanel::Why,
            SidePanel::Guarantees,
            SidePanel::Measurements,
            SidePanel::Log,
            SidePanel::Settings,
            SidePanel::Run,
        ] {
            tab.open_panel(panel);
        }
        tab.look(ViewKind::Ring);
        tab.click_write();
        assert!(tab.model().snapshot.example.is_none(), "the answers would no longer be true");
        tab.outcome();
    }
}

#[test]
fn hidden_answers_are_shown_for_a_picture_and_then_hidden_again() {
    let mut tab = typed(TEXT);
    let question = tab.caption();
    assert_eq!(editor(&tab).open_questions, OpenQuestions::AnswersHidden);
    tab.send(ExampleMessage::ShowAllAnswers(true));
    assert!(editor(&tab).answers.iter().all(|answer| answer.text != "hidden"));
    assert_ne!(tab.caption(), question);
    tab.send(ExampleMessage::ShowAllAnswers(false));
    assert_eq!(tab.caption(), question);
    assert!(editor(&tab).is_answer_hidden);
    tab.send(ExampleMessage::MoveTo(3));
    assert_eq!(
        editor(&tab).open_questions,
        OpenQuestions::None,
        "the question is not in the picture yet"
    );
}

const DIAGRAM: &str = "P1: a b\nP2: c d\nP3: e\nb -> c\na and d?";

#[test]
fn a_diagram_answers_its_question_and_a_click_shades_past_and_future() {
    let mut tab = Browser::default().open(&typed(DIAGRAM).share());
    assert_eq!(answers(&tab), ["before"]);
    assert_says(tab.caption(), "a happened before d. The path is a → b → c → d.");
    tab.send(ExampleMessage::SelectEvent(tab.scene().event_buttons[2].event));
    assert_says(tab.caption(), "Before c: a, b. After it: d. Concurrent: e.");
    let texts = scene_texts(&tab.scene());
    for expected in ["past of c", "future of c", "[2,2,0]"] {
        assert!(texts.iter().any(|text| text == expected), "{expected}: {texts:?}");
    }
}

#[test]
fn a_presentation_reveals_the_timestamps_one_by_one_and_then_asks() {
    let mut tab = typed(DIAGRAM);
    tab.send(ExampleMessage::Present(true));
    for revealed in 0..=5 {
        let vectors = scene_texts(&tab.scene()).into_iter().filter(|text| text.starts_with('['));
        assert_eq!(vectors.count(), revealed);
        assert!(answers(&tab).is_empty() && editor(&tab).notes.is_empty());
        tab.send(ExampleMessage::Next);
    }
    assert_says(tab.caption(), "Is a before d");
    assert!(editor(&tab).is_answer_hidden && answers(&tab).is_empty());
    tab.send(ExampleMessage::Next);
    assert_eq!(answers(&tab), ["before"]);
}

#[test]
fn a_history_with_bars_gets_three_verdicts() {
    let mut tab = typed("C1: |--Wx1--| |--Wx2--|\nC2:                      |--Rx1--|");
    assert_says(
        tab.caption(),
        "is not linearizable. The history is sequentially consistent. The history is causally",
    );
    let cards = |tab: &Tab| match &tab.model().snapshot.view_frame {
        ViewFrame::History(frame) => frame
            .cards
            .iter()
            .map(|card| (card.bar.is_some(), card.is_in_contradiction))
            .collect::<Vec<_>>(),
        _ => panic!("no history"),
    };
    assert_eq!(cards(&tab), [(true, true); 3]);
    tab.send(ExampleMessage::ShowModel(Consistency::Sequential));
    assert_eq!(cards(&tab), [(false, false); 3]);
}

#[test]
fn the_figures_can_be_read_however_large_they_are() {
    let chain = (0..300).map(|index| {
        format!("Process{}: event{index}\nevent{index} -> event{}", index % 14, index + 1)
    });
    let long_diagram = format!(
        "{}\nProcess0: event300\nevent7 and event150?",
        chain.collect::<Vec<_>>().join("\n")
    );
    let many_bars = (0..12).map(|process| format!("C{process}: {}", "|-Wx1-| |-Rx1-| ".repeat(9)));
    let many_bars = many_bars.collect::<Vec<_>>().join("\n");
    let starters = STARTERS[6..8].iter().map(|starter| starter.text);
    for text in starters.chain([DIAGRAM, &long_diagram, &many_bars]) {
        let mut tab = typed(text);
        assert_eq!(editor(&tab).error, None);
        assert_readable(&tab, text);
        tab.send(ExampleMessage::SelectEvent(1));
        assert_readable(&tab, text);
    }
}

#[test]
fn the_switch_ranges_shows_the_typed_numbers_and_no_shares() {
    let mut tab =
        typed("nodes A at -60 and 25, B at -2, C at 700\nN=1\nx at -3\nshow x\njoin D at 99");
    tab.show_ranges();
    let texts = scene_texts(&tab.scene());
    for number in ["-60", "-2", "25", "99", "700"] {
        assert!(texts.iter().any(|text| text == number), "{number}: {texts:?}");
    }
    assert!(!texts.concat().contains('%') && !tab.caption().contains('%'), "{texts:?}");
    assert_readable(&tab, "typed numbers");
    assert_eq!(answers(&tab)[1], "(25, 99]");
}

#[test]
fn the_editor_shows_its_reading_and_marks_an_unexpected_answer() {
    let mut tab = typed("x = 0\nAnn reads x -> 1\nB goes down");
    assert_eq!(answers(&tab), ["✗ 0", "crash B"]);
    assert_eq!(editor(&tab).notes, ["Line 3 is read as “crash B”."]);
    assert!(editor(&tab).answers[0].is_warning);
    tab.send(ExampleMessage::MoveTo(2));
    assert_says(tab.caption(), "This differs from the expected answer, 1.");
}

#[test]
fn the_keys_of_the_store_leave_a_diagram_alone() {
    let mut tab = typed(DIAGRAM);
    let before = tab.scene();
    for shortcut in
        [Shortcut::ShowView(ViewKind::Versions), Shortcut::Partition, Shortcut::ToggleRanges]
    {
        tab.send(shortcut);
        assert!(tab.model().guide.shows_figure() && tab.scene() == before);
    }
    type_in(&mut tab, "Ann writes x = 1");
    assert!(!tab.model().guide.shows_figure());
}

#[test]
fn a_register_shows_ranks_and_no_conflict() {
    let mut tab = typed(
        "N=3 R=2 W=2\nwith linearizable registers\nAnn writes x = a via A, lost to C\n\
        meanwhile Ben writes x = b via C, lost to A\nshow clocks of x",
    );
    assert_says(tab.caption(), "The rank of a is 1.");
    tab.look(ViewKind::Versions);
    let texts = scene_texts(&tab.scene()).join(" ");
    assert!(texts.contains("rank") && !texts.contains("concurrent"), "{texts}");
}

#[test]
fn a_text_in_the_address_runs_and_is_stored_beside_the_draft() {
    let mut tab = typed(TEXT);
    tab.enter("?text=x%20%3D%20%C3%A4%0AAnn%20reads%20x&lens=versions");
    assert_eq!(&*editor(&tab).text, "x = ä\nAnn reads x");
    assert_eq!(editor(&tab).answers[0].text, "ä");
    assert_eq!(tab.model().layout.view(), ViewKind::Versions);
    for changed in ["Ben reads y", "Cy reads z"] {
        type_in(&mut tab, changed);
        tab.wait_ms(2_000);
        tab.reload();
        assert_eq!(&*editor(&tab).text, changed);
    }
    tab.send(ExampleMessage::Open);
    assert_eq!(&*editor(&tab).text, "Cy reads z");
    tab.send(ExampleMessage::LoadDraft(1));
    assert_eq!(&*editor(&tab).text, TEXT);
    tab.enter("?text=x%20%3D%201%0AAnn%20dances");
    assert_eq!(editor(&tab).error.as_ref().map(|error| error.line), Some(2));
}
