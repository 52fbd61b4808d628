//! Messages that the user holds on the ring: their menu, and their places in the picture.

use std::rc::Rc;

use ringside_lab::model_checking::{Inquiry, Limits, ModelCheckResult, ModelSetup, Question};
use ringside_lab::scenario::Tokens;
use ringside_lab::views::ring::ShownMessage;
use ringside_lab::{Command, Duration, Endpoint, InFlight, Instant, MessageKind, NodeId};
use ringside_viewer::drawing::scene::{Rect, Scene};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::selection::MenuSubject;
use ringside_viewer::{Message, SelectionMessage, Shortcut};

use crate::harness::{A, C, E, Tab, assert_says};

/// Writes through C with W = 1, pauses while the write is on its way to E, and returns that message.
fn with_write_on_its_way() -> (Tab, ShownMessage) {
    let mut tab = Tab::quiet();
    tab.set_quorum(3, 1, 1);
    tab.request_through(C, Verb::Put);
    loop {
        tab.step();
        let write = tab.viewer.moving_messages().into_iter().find(|shown| {
            shown.flight.kind == MessageKind::Write && shown.flight.to == Endpoint::Node(E)
        });
        if let Some(write) = write {
            tab.set_speed("auto");
            tab.pause();
            return (tab, write);
        }
    }
}

fn click(tab: &mut Tab, message: &ShownMessage) {
    tab.send(SelectionMessage::ToggleMessageMenu(message.flight.id));
}

fn held(tab: &Tab) -> Vec<InFlight> {
    tab.viewer.lab().in_flight().filter(|flight| flight.held.is_some()).collect()
}

/// Asserts that the held messages are in the picture, and cover no node, no client, no note and not each other.
#[track_caller]
fn assert_nothing_is_covered(scene: &Scene, messages: &[ShownMessage]) {
    let layout = scene.ring.as_ref().expect("a ring");
    let mut taken: Vec<Rect> = scene.texts().map(|(_, area)| area).collect();
    let placed = layout.place_messages(messages).messages;
    assert_eq!(placed.len(), messages.len());
    for message in placed {
        let area = message.area;
        assert!(area.is_within(scene.size) && !message.word.is_empty(), "{message:?}");
        assert!(layout.nodes.iter().all(|node| !node.disc.overlaps(area)), "{message:?}");
        assert!(layout.people.iter().all(|person| !person.figure().overlaps(area)), "{message:?}");
        assert!(taken.iter().all(|other| !other.overlaps(area)), "{message:?}");
        taken.push(area);
    }
}

/// Returns the ring of evenly spaced nodes. The nodes from `split` on are partitioned from the others.
fn ring_of(node_count: u16, split: u16) -> Scene {
    let mut tab = Tab::first_visit();
    let mut scenario = (*tab.model().scenario).clone();
    scenario.cluster.nodes = node_count;
    scenario.cluster.tokens = Tokens::evenly_spaced(node_count);
    tab.send(RunMessage::OpenScenario(Rc::new(scenario)));
    if split < node_count {
        tab.send(Command::Partition((0..split).map(NodeId).collect()));
    }
    tab.scene()
}

#[test]
fn a_click_holds_a_message_and_opens_its_menu_and_a_second_click_closes_the_menu() {
    let (mut tab, write) = with_write_on_its_way();
    click(&mut tab, &write);
    assert_eq!(tab.model().selection.menu, Some(MenuSubject::Held(write.flight.id)));
    assert_eq!((held(&tab).len(), tab.model().layout.panel, tab.model().playing), (1, None, false));
    click(&mut tab, &write);
    assert_eq!((held(&tab).len(), tab.model().selection.menu), (1, None));
}

#[test]
fn the_caption_offers_a_stale_read_while_the_menu_of_a_held_write_is_open() {
    let (mut tab, write) = with_write_on_its_way();
    click(&mut tab, &write);
    tab.play();
    tab.wait_until(|model| !model.snapshot.offers.is_empty());
    assert!(tab.model().selection.menu.is_some());
    tab.take(Offer::ReadFrom(E));
    assert_eq!(tab.model().selection.menu, None);
    tab.outcome();
    assert_eq!(tab.model().snapshot.frame.totals.stale_reads, 1, "{}", tab.caption());
}

#[test]
fn delivering_a_message_starts_time() {
    let (mut tab, write) = with_write_on_its_way();
    click(&mut tab, &write);
    tab.send(Command::Release(write.flight.id));
    assert_eq!((tab.model().selection.menu, tab.model().playing), (None, true));
    tab.play_for_ms(100);
    assert_eq!(tab.values_at(E), tab.values_at(C));
}

#[test]
fn a_delayed_message_continues_and_one_undo_holds_it_again() {
    let (mut tab, write) = with_write_on_its_way();
    let delay = Duration::from_ms(100);
    click(&mut tab, &write);
    let held_before = held(&tab);
    tab.send(Message::DeliverLate(write.flight.id, delay));
    let delayed = tab.viewer.lab().in_flight().find(|flight| flight.id == write.flight.id);
    let expected = (None, write.flight.arrives + delay);
    assert_eq!(delayed.map(|flight| (flight.held, flight.arrives)), Some(expected));
    tab.send(Message::Undo);
    assert_eq!(held(&tab), held_before);
}

#[test]
fn no_menu_stays_open_for_a_message_that_is_not_held() {
    let (mut tab, write) = with_write_on_its_way();
    click(&mut tab, &write);
    tab.send(Shortcut::ToStart);
    tab.wait_until(|model| model.seeking.is_none());
    assert_eq!(tab.model().selection.menu, None);
    click(&mut tab, &write);
    assert_says(tab.notice(), "is not in flight");
    assert_eq!(tab.model().selection.menu, None);
}

#[test]
fn a_held_message_that_covers_nothing_stays_where_it_was_held() {
    let (_, mut write) = with_write_on_its_way();
    write.part = 0.5;
    write.flight.to = Endpoint::Node(A);
    let layout = ring_of(5, 5).ring.expect("a ring");
    let position_of = |message: &ShownMessage| {
        layout.place_messages(std::slice::from_ref(message)).messages[0].area
    };
    let moving_position = position_of(&write);
    write.flight.held = Some(Instant::ZERO);
    assert_eq!(position_of(&write), moving_position);
}

#[test]
fn held_messages_cover_nothing_on_any_ring() {
    let (_, write) = with_write_on_its_way();
    for node_count in [3, 4, 5, 6, 8, 10, 30] {
        for split in [2, node_count] {
            for part in [0.0, 0.2, 0.5, 0.9] {
                // On a small ring, several of these messages share a path.
                let held_message = |index: u16| {
                    let from = Endpoint::Node(A);
                    let to = Endpoint::Node(NodeId(1 + index % (node_count - 1)));
                    let (from, to) = if index < 8 { (from, to) } else { (to, from) };
                    let flight = InFlight { from, to, held: Some(Instant::ZERO), ..write.flight };
                    ShownMessage { flight, part, ..write.clone() }
                };
                let messages: Vec<ShownMessage> = (0..12).map(held_message).collect();
                assert_nothing_is_covered(&ring_of(node_count, split), &messages);
            }
        }
    }
}

#[test]
fn the_shortest_stale_read_tells_every_read_and_its_held_messages_leave_the_answer_readable() {
    let setup = ModelSetup::with_defaults(3, 1, 1).expect("a small cluster");
    let result = Inquiry::new(&setup, Question::StaleRead, Limits::default()).finish();
    assert_eq!(result.describe(), "The shortest such run takes 2 steps.");
    let ModelCheckResult::Possible { run, .. } = result else { panic!("{result:?}") };
    let scenario = run.scenario(Question::StaleRead).expect("a valid link");
    let story = scenario.story.expect("the run has a story");
    assert_says(&story.steps[0].caption, "Ann has written blue, and Ben has read it.");
    assert_says(&story.steps[1].caption, "Ann reads through B");

    let mut tab = Tab::quiet();
    tab.send(RunMessage::OpenShortestRun(Question::StaleRead, Rc::new(*run)));
    tab.wait_until(|model| model.playing);
    tab.wait_until(|model| !model.playing);
    assert_eq!(tab.stale_count(), "your reads: 1 of 2 stale");
    assert_eq!(held(&tab).len(), 4);
    assert_nothing_is_covered(&tab.scene(), &tab.viewer.moving_messages());
}
