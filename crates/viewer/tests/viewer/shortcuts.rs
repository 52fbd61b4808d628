//! What the keyboard shortcuts do.

use ringside_lab::Instant;
use ringside_lab::story::opening::OpeningStage;
use ringside_viewer::state::layout::Dialog;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::stage::DisplayMode;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{SelectionMessage, Shortcut};

use crate::harness::{A, Tab, assert_says, at_ms};

#[test]
fn keys_write_read_partition_and_heal() {
    let mut tab = Tab::quiet();
    tab.send(Shortcut::SendRequest(Verb::Put));
    assert!(tab.outcome().ok);
    tab.send(Shortcut::SendRequest(Verb::Get));
    assert_eq!(tab.outcome().versions.len(), 1);
    tab.send(Shortcut::Heal);
    assert_says(tab.notice(), "No link is cut");
    tab.send(Shortcut::Partition);
    assert_eq!((tab.model().snapshot.sides.len(), tab.notice()), (2, String::new()));
    tab.send(Shortcut::Heal);
    assert!(tab.cluster().cuts.is_empty());
}

#[test]
fn keys_move_time() {
    let mut tab = Tab::scenario("partition");
    tab.send(Shortcut::Faster);
    assert_eq!(tab.model().speed.encode(), "2");
    tab.send(Shortcut::Slower);
    tab.send(Shortcut::PlayOrPause);
    tab.wait_ms(3_050);
    tab.send(Shortcut::PlayOrPause);
    assert_eq!((tab.now(), tab.model().playing), (at_ms(3_000), false));
    tab.send(Shortcut::ToStart);
    assert_eq!(tab.now(), Instant::ZERO);
    tab.send(Shortcut::ToMark { forward: true });
    let mark = tab.moment();
    assert!(mark.0 > Instant::ZERO);
    for shortcut in
        [|forward| Shortcut::Step { forward }, |forward| Shortcut::RemoteKey { forward }]
    {
        tab.send(shortcut(true));
        assert_ne!(tab.moment(), mark);
        tab.send(shortcut(false));
        assert_eq!(tab.moment(), mark);
    }
    tab.send(Shortcut::ToEnd);
    assert_eq!(tab.now(), at_ms(3_000));
}

#[test]
fn the_key_of_a_view_opens_it_and_leads_back_to_the_ring() {
    let mut tab = Tab::quiet();
    for view in ViewKind::ALL {
        tab.send(Shortcut::ShowView(view));
        assert_eq!(tab.model().layout.view(), view);
        tab.send(Shortcut::ShowView(view));
        assert_eq!(tab.model().layout.view(), ViewKind::Ring);
    }
}

#[test]
fn keys_open_and_close_panels_dialogs_and_stage() {
    let mut tab = Tab::quiet();
    tab.send(Shortcut::ToggleMechanisms);
    tab.reload();
    assert!(tab.model().layout.shows_mechanisms(), "it outlives the visit");
    tab.send(SelectionMessage::ToggleNode(A));
    tab.send(Shortcut::DeselectNodes);
    assert!(tab.model().layout.panel.is_none() && tab.model().selection.nodes.is_empty());
    tab.send(Shortcut::ToggleStage);
    tab.send(Shortcut::Help);
    assert_eq!(
        (tab.model().stage.mode, tab.model().layout.dialog),
        (DisplayMode::Stage, Some(Dialog::Help))
    );
}

#[test]
fn the_remote_leads_through_a_first_visit() {
    let mut tab = Tab::first_visit();
    tab.send(Shortcut::RemoteKey { forward: true });
    assert_eq!(
        (tab.model().snapshot.opening, tab.model().playing),
        (Some(OpeningStage::Answered), false)
    );
    tab.send(Shortcut::TellStory);
    assert_eq!(tab.model().snapshot.opening, Some(OpeningStage::Introduction));
    tab.send(Shortcut::RemoteKey { forward: true });
    tab.send(Shortcut::RemoteKey { forward: true });
    assert_eq!((tab.cluster().quorum.r(), tab.model().playing), (2, true));
}
