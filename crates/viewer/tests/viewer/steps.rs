//! Step and a presenter's remote go from one change of the picture to the next.

use ringside_lab::{Duration, NodeId, Status};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Message, Shortcut, TimeMessage};

use crate::harness::{Tab, assert_says};

const NEXT: Shortcut = Shortcut::RemoteKey { forward: true };

/// Adds a node, and pauses once the arcs have grown.
fn joining() -> Tab {
    let mut tab = Tab::first_visit();
    tab.click_write();
    tab.outcome();
    tab.send(Message::AddNode);
    tab.send(Shortcut::DeselectNodes);
    tab.pause();
    tab
}

fn count_steps(tab: &mut Tab, is_done: impl Fn(&Tab) -> bool) -> usize {
    let steps = (1..500).find(|_| {
        tab.step();
        is_done(tab)
    });
    steps.expect("the steps lead there")
}

#[test]
fn a_join_takes_few_steps_and_cannot_be_watched_again() {
    let newcomer = NodeId(5);
    let has_joined = |tab: &Tab| tab.cluster().nodes[newcomer.index()].status == Status::Normal;
    let mut tab = joining();
    let steps = count_steps(&mut tab, has_joined);
    assert!((4..20).contains(&steps), "{steps}");
    assert!(!tab.model().snapshot.offers.contains(&Offer::WatchAgain));

    let mut with_log = joining();
    with_log.open_panel(SidePanel::Log);
    assert!(count_steps(&mut with_log, has_joined) > 2 * steps, "the log shows gossip");
}

#[test]
fn gossip_adds_no_step_to_an_exchange() {
    let [quiet, gossiping] = [false, true].map(|gossips| {
        let mut tab = Tab::first_visit();
        tab.change_settings(|settings| settings.gossip.on = gossips);
        tab.look(ViewKind::Merkle);
        tab.take(Offer::LoseWrite);
        tab.wait_until(|model| model.snapshot.offers.first() == Some(&Offer::CompareTrees));
        tab.take(Offer::CompareTrees);
        count_steps(&mut tab, |tab| tab.cluster().key.is_some_and(|key| key.agreed))
    });
    assert!(quiet > 2 && gossiping == quiet, "{quiet}, {gossiping}");
}

#[test]
fn under_traffic_a_step_of_the_whole_store_is_a_second() {
    let mut tab = Tab::first_visit();
    tab.send(Message::SwitchTraffic(true));
    tab.play_for_ms(3_000);
    let start = tab.now();
    tab.step();
    let length = tab.now().since(start);
    assert!((Duration::from_secs(1)..Duration::from_ms(1_050)).contains(&length), "{length}");
    tab.send(TimeMessage::StepBack);
    assert!(tab.now().since(start) < Duration::from_ms(50));
}

#[test]
fn a_step_back_undoes_a_step() {
    let mut tab = joining();
    let mut captions = Vec::new();
    for _ in 0..6 {
        tab.step();
        captions.push((tab.caption(), tab.cluster().nodes[5].key_count));
    }
    for earlier in captions.iter().rev().skip(1) {
        tab.send(TimeMessage::StepBack);
        assert_eq!(&(tab.caption(), tab.cluster().nodes[5].key_count), earlier);
    }
}

#[test]
fn the_remote_stops_once_at_the_end_of_an_explanation() {
    let mut tab = Tab::first_visit();
    tab.look(ViewKind::Versions);
    for offer in [Offer::MakeConflict, Offer::Merge] {
        tab.take(offer);
        tab.wait_ms(15_000);
    }
    let command_count = tab.viewer.lab().commands().len();
    tab.send(NEXT);
    assert_eq!(tab.viewer.lab().commands().len(), command_count);
    assert_says(tab.notice(), "Press the key again for “Make a conflict”.");
    tab.send(NEXT);
    assert!(tab.viewer.lab().commands().len() > command_count);
}
