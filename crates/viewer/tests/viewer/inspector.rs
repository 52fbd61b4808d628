//! The look inside a node or a message.

use ringside_lab::frame::{LogFilter, Tone};
use ringside_lab::story::opening::OpeningStage;
use ringside_lab::{Command, NodeId};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Mechanism, Message, SelectionMessage};

use crate::harness::{A, B, C, D, Tab, assert_says};
use crate::questions::mid_write;
use crate::ring::free_play;

fn labels(tab: &Tab) -> String {
    let card = tab.model().snapshot.node.clone().expect("the panel is open");
    card.actions.iter().map(|action| action.label).collect::<Vec<_>>().join(", ")
}

#[test]
fn the_log_shows_one_key_or_only_failures() {
    let mut tab = free_play();
    tab.type_key("tea");
    assert!(tab.write_at(A, "green").ok);
    tab.set_quorum(5, 5, 5);
    tab.send(Command::Crash(D));
    tab.type_key("milk");
    assert!(!tab.write_at(A, "white").ok);
    tab.pause();
    tab.open_panel(SidePanel::Log);
    let mut filtered = |key: &str, has_only_failures| {
        tab.send(SelectionMessage::FilterLog(LogFilter { key: key.to_owned(), has_only_failures }));
        (tab.log(), tab.model().snapshot.log.iter().map(|line| line.tone).collect::<Vec<_>>())
    };
    let (lines, _) = filtered("tea", false);
    assert!(lines.contains("write tea = green") && lines.contains("quorum met"), "{lines}");
    assert!(!lines.contains("milk") && !lines.contains("failed"), "{lines}");
    let (lines, tones) = filtered("milk", true);
    assert_eq!(tones, [Tone::Failure]);
    assert_says(lines, "(write milk)");
    assert_eq!(filtered("tea", true).1, []);

    let mut tab = Tab::first_visit();
    tab.wait_until(|model| model.caption.to_string().contains("stale value"));
    tab.pause();
    tab.open_panel(SidePanel::Log);
    tab.send(SelectionMessage::FilterLog(LogFilter {
        has_only_failures: true,
        ..LogFilter::default()
    }));
    assert_eq!(tab.model().snapshot.log.len(), 1);
    assert_says(tab.log(), "stale");
}

#[test]
fn the_log_of_one_key_leaves_out_the_other_keys_of_an_exchange() {
    let mut tab = Tab::scenario("anti-entropy");
    tab.open_panel(SidePanel::Log);
    tab.play_for_ms(14_000);
    let mut repairs = 0;
    for key in (0..1_000).map(|number| format!("k{number}")) {
        let own = format!(" received {key} from ");
        tab.send(SelectionMessage::FilterLog(LogFilter { key, ..LogFilter::default() }));
        for line in tab.log().lines().filter(|line| line.ends_with("by anti-entropy")) {
            assert_says(line, &own);
            repairs += 1;
        }
    }
    assert!(repairs > 5, "{repairs}");
}

#[test]
fn the_actions_of_a_node_keep_their_places() {
    let mut tab = free_play();
    tab.send(SelectionMessage::InspectNode(B));
    assert_eq!(
        labels(&tab),
        "Crash, Pause node, Wipe, Cut off, Cut a link, Coordinate, Leave, Machine size, Slow, Overload, Set clock"
    );
    tab.act_on(B, "Crash");
    assert_eq!(
        labels(&tab),
        "Restart, Pause node, Wipe, Cut off, Cut a link, Coordinate, Remove, Machine size, Slow, Overload, Set clock"
    );
}

#[test]
fn each_action_has_its_caption_and_one_undo_takes_it_back() {
    for action in
        ["Crash", "Pause node", "Slow", "Overload", "Cut B → A", "Wipe", "Leave", "clock 1 s ahead"]
    {
        let mut tab = free_play();
        let before = tab.moment();
        tab.act_on(B, action);
        assert_says(&tab.model().snapshot.caption.headline, "B ");
        tab.send(Message::Undo);
        assert_eq!(tab.moment(), before, "{action}");
    }
}

#[test]
fn a_fallback_shows_its_hint_and_whom_it_suspects() {
    let mut tab = free_play();
    tab.send(Message::SwitchMechanism(Mechanism::SloppyQuorum, true));
    tab.act_on(C, "Crash");
    tab.write_at(A, "yellow");
    tab.send(SelectionMessage::InspectNode(D));
    tab.wait_ms(5_000);
    let card = tab.model().snapshot.node.clone().expect("the panel is open");
    assert_says(card.facts.join(", "), "1 hint for others, suspects C");
    let (replica, hint) = &card.contents.hints[0];
    assert_eq!((*replica, hint.versions[0].value.as_deref()), (C, Some("yellow")));
}

#[test]
fn the_panel_closes_when_its_node_is_undone() {
    let mut tab = free_play();
    tab.send(Message::AddNode);
    tab.send(SelectionMessage::InspectNode(NodeId(5)));
    tab.send(Message::Undo);
    assert_eq!(tab.model().layout.panel, None);
}

#[test]
fn every_arrow_opens_with_its_key_and_a_lost_write_with_its_clock() {
    let mut tab = mid_write();
    tab.act_on(C, "Cut off");
    tab.outcome();
    // The second write is lost in the moment in which it is sent.
    tab.write_at(A, "green");
    tab.look(ViewKind::Messages);
    let before = tab.moment();
    let mut lost = Vec::new();
    for arrow in tab.scene().arrow_buttons {
        tab.send(SelectionMessage::ToggleArrow(arrow.message));
        let card = tab.model().snapshot.message.clone().expect("the card is open");
        assert_eq!(card.contents.keys[0].key, "colour", "{}", card.title);
        if card.fate.ends_with("the link is cut.") {
            lost.push(card.contents.keys[0].versions[0].stamp.clone());
        }
    }
    assert_eq!(lost.last().map(String::as_str), Some("[A:3]"));
    assert_eq!(tab.moment(), before);
}

#[test]
fn holding_or_dropping_a_message_does_not_resume_the_opening() {
    let mut tab = Tab::first_visit();
    tab.wait_until(|model| {
        model.snapshot.opening == Some(OpeningStage::Answered) && !model.playing
    });
    let message = tab.viewer.moving_messages()[0].flight.id;
    for (command, fate) in
        [(Command::Hold(message), "is held."), (Command::Drop(message), "was dropped.")]
    {
        tab.send(command);
        assert!(!tab.model().playing);
        assert_says(tab.caption(), fate);
    }
}
