//! Stage: when it has its bar, when its controls may rest, and what remains then.

use ringside_lab::Command;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::stage::Controls;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{BrowserMessage, LayoutMessage, Mechanism, Message, Shortcut, TimeMessage};

use crate::harness::{A, Browser, Tab, assert_says};
use crate::same_screen::presenting;

const NEXT: Shortcut = Shortcut::RemoteKey { forward: true };

fn on_stage(fragment: &str) -> Tab {
    let mut tab = Browser::default().open(fragment);
    tab.wait_ms(2_000);
    tab.send(LayoutMessage::ToggleStage);
    tab
}

#[test]
fn the_controls_may_rest_only_while_something_is_presented() {
    for (fragment, look) in [
        ("", Controls::Bar),
        ("?lecture=plan.45", Controls::RestingBar),
        ("?scenario=partition", Controls::RestingBar),
        ("?tour=2", Controls::RestingBar),
        ("?example=0", Controls::Ordinary),
        ("?lesson=quorums", Controls::Ordinary),
        ("?puzzle=old-news", Controls::Ordinary),
    ] {
        let mut tab = on_stage(fragment);
        assert_eq!(tab.model().stage.controls, look, "{fragment}");
        if look == Controls::RestingBar {
            tab.send(Command::Crash(A));
            assert_eq!(tab.model().stage.controls, Controls::Bar, "a detour from {fragment}");
            tab.send(NEXT);
            assert_eq!(tab.model().stage.controls, look, "back in {fragment}");
        }
        tab.send(BrowserMessage::SmallWindow(true));
        assert_eq!(tab.model().stage.controls, Controls::Ordinary, "{fragment}");
    }
}

#[test]
fn all_controls_stay_until_they_are_closed_or_the_lecture_goes_on() {
    let mut tab = on_stage("?lecture=plan.45");
    for closing in [NEXT, Shortcut::DeselectNodes] {
        tab.send(LayoutMessage::ShowAllControls(true));
        tab.wait_ms(5_000);
        assert_eq!(tab.model().stage.controls, Controls::All);
        tab.send(closing);
        assert!(tab.model().stage.has_bar() && tab.model().is_presenting_lecture());
    }
}

#[test]
fn the_script_of_an_example_is_shown_only_among_all_controls() {
    let mut tab = presenting("x = old\nAnn writes x = new\nBen reads x ?");
    assert_eq!(
        (tab.model().stage.controls, tab.model().shown_panel()),
        (Controls::RestingBar, None)
    );
    tab.open_panel(SidePanel::Overlap);
    assert_eq!(tab.model().shown_panel(), Some(SidePanel::Overlap));
    tab.send(LayoutMessage::ShowPanel(None));
    tab.send(LayoutMessage::ShowAllControls(true));
    assert_eq!(tab.model().shown_panel(), Some(SidePanel::Script));
    tab.send(LayoutMessage::ShowAllControls(false));
    assert_eq!(tab.model().shown_panel(), None);
}

#[test]
fn the_line_of_state_names_only_what_differs_from_a_first_visit() {
    let mut tab = on_stage("");
    tab.set_quorum(3, 2, 1);
    assert_eq!(tab.model().state_line().quorum, ["N 3", "R 2", "W 1"]);
    assert_eq!(tab.model().state_line().settings, [""; 0]);
    tab.send(Message::SwitchMechanism(Mechanism::ReadRepair, false));
    tab.send(Message::SwitchMechanism(Mechanism::HintedHandoff, true));
    tab.send(Message::SwitchTraffic(true));
    assert_eq!(
        tab.model().state_line().settings,
        ["Read repair off", "Hinted handoff on", "200 requests/s"]
    );
}

#[test]
fn a_paused_picture_has_no_specks_except_in_gossip() {
    let mut tab = on_stage("");
    tab.send(Message::SwitchTraffic(true));
    tab.play_for_ms(1_000);
    tab.pause();
    let has_specks =
        |tab: &Tab| tab.viewer.moving_messages().iter().any(|message| message.contents.is_none());
    assert!(!has_specks(&tab));
    tab.look(ViewKind::Gossip);
    assert!(has_specks(&tab));
}

#[test]
fn after_a_reload_in_mid_step_the_filled_button_continues_the_step() {
    let mut tab = Browser::default().open("?tour=1");
    tab.send(NEXT);
    tab.wait_ms(600);
    tab.reload();
    tab.wait_ms(100);
    let snapshot = tab.model().snapshot.clone();
    assert!(snapshot.has_filled_offer && !tab.model().playing);
    assert_eq!(snapshot.offers, [Offer::ContinueStep, Offer::SkipAhead]);
    tab.take(Offer::ContinueStep);
    tab.wait_until(|model| model.snapshot.has_filled_offer);
    assert_says(tab.caption(), "write succeeds");
}

#[test]
fn after_a_detour_in_the_past_the_lecture_shows_its_own_request_again() {
    let mut tab = on_stage("?lecture=plan.45");
    (0..2).for_each(|_| tab.send(NEXT));
    tab.wait_ms(20_000);
    let own = tab.operation().request;
    let columns = tab.model().snapshot.position.columns.clone();
    let first = columns.iter().find(|column| column.request.is_some_and(|other| other != own));
    tab.send(TimeMessage::ToColumn(first.expect("an earlier request").clone()));
    tab.click_partition();
    assert_says(tab.notice(), "under All controls");
    tab.send(NEXT);
    assert_eq!(tab.operation().request, own);
    assert_says(tab.notice(), "The lecture continues");
}
