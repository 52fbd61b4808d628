//! A random user: whatever they do, in whatever order parts and answers arrive, nothing panics and the properties hold.

mod actions;
mod all_keys;
mod captions;
mod charts;
mod faults;
mod groups;
mod labels;
mod laws;
mod lectures;
mod linked_views;
mod one_write;
mod pairs;
mod ranges;
mod reasons;
mod undo;
mod view_captions;

use proptest::prelude::*;
use proptest::sample::Index;
use ringside_lab::story::Picture;
use ringside_lab::{Command, Person};
use ringside_teaching::lesson::{INCIDENTS, LESSONS};
use ringside_test_size::large_size;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::versions::VersionsMessage;
use ringside_viewer::{LayoutMessage, Message, SelectionMessage, Shortcut, TimeMessage};

use crate::harness::{Browser, Tab, at_ms};
use crate::same_screen;
use actions::{Action, action, other_store};
pub(crate) use all_keys::{Replay, check_all_keys};
pub(crate) use charts::{check_chart, compared_figures};
use laws::Laws;
pub(crate) use linked_views::check_linked_views;
pub(crate) use one_write::check_one_write;
pub(crate) use view_captions::every_view_caption_agrees_with_its_picture;

fn visit(fragment: &str, is_fixed_speed: bool, reduced_motion: bool, actions: &[Action]) {
    let mut browser = if is_fixed_speed { Browser::with_fixed_speed() } else { Browser::default() };
    browser.reduced_motion = reduced_motion;
    let mut tab = browser.open(fragment);
    assert_eq!(
        tab.model().guide.lesson().is_some(),
        fragment.starts_with("?lesson="),
        "{fragment}"
    );
    let mut laws = Laws::default();
    // Last, the user pauses and everything that is on its way arrives, so that every visit ends with a saved URL.
    for action in actions.iter().chain([&Action::Settle]) {
        let before = laws::Before::of(&tab);
        action.perform(&mut tab);
        laws.check(&before, action, &tab);
    }
    match tab.model().snapshot.offers.first().filter(|offer| **offer != Offer::WatchAgain) {
        Some(offer) => _ = same_screen::assert_same_after(&mut tab, *offer),
        None => _ = same_screen::reopen(&mut tab),
    }
}

#[test]
fn a_reload_keeps_the_arrows_if_there_were_more_transfers_than_are_drawn() {
    let show = Action::Send(LayoutMessage::ShowPicture(Picture::AllKeys).into());
    let play = Action::Send(Message::SwitchTraffic(true));
    let watch = |action| [play.clone(), action, show.clone(), Action::Wait(1_500), Action::Settle];
    let actions = [
        Action::Send(Command::Quorum { n: 4, r: 1, w: 1 }.into()),
        Action::Send(Message::Request(Verb::Put)),
    ];
    visit("", false, false, actions.map(watch).as_flattened());
}

#[test]
fn a_reload_keeps_the_twin_that_the_view_has_picked() {
    let twins = Action::Send(LayoutMessage::ShowView(ViewKind::Twins).into());
    let quorum = Action::Send(Command::Quorum { n: 2, r: 2, w: 1 }.into());
    visit("", false, false, &[twins, quorum]);
}

#[test]
fn a_reload_keeps_a_merge_during_which_the_user_has_written() {
    let actions = [
        Action::ClickPartition,
        Action::Send(Message::Request(Verb::Put)),
        Action::Wait(200),
        Action::Send(VersionsMessage::Replace(Some("merged".to_owned())).into()),
        Action::Send(Message::RequestAs(Person::SECOND, Verb::Get)),
        Action::Send(Message::Request(Verb::Put)),
        Action::Send(LayoutMessage::ShowView(ViewKind::Versions).into()),
    ];
    visit("?scenario=healthy", true, false, &actions);
}

#[test]
fn a_write_stays_anns_if_a_partition_begins_while_it_waits_for_her_last_one() {
    let key = Action::Send(SelectionMessage::SetKey("colour".into()).into());
    let write = Action::Send(Message::Request(Verb::Put));
    visit("?lesson=partition", false, false, &[key, write.clone(), write]);
}

#[test]
fn a_reload_keeps_the_coordinator_after_a_step_back_to_the_start_of_a_lesson() {
    let step_back = Action::Send(TimeMessage::StepBack.into());
    visit("?lesson=gossip", false, false, &[Action::ClickPartition, step_back]);
}

#[test]
fn a_lesson_goes_on_after_a_reload_once_its_code_has_come() {
    let mut tab = Browser::default().open("?lesson=replicas");
    let next = Action::Send(Shortcut::RemoteKey { forward: true }.into());
    for action in [next, Action::Wait(50), Action::SlowDown(true), Action::Reload] {
        action.perform(&mut tab);
    }
    assert!(tab.model().guide.is_preparing() && !tab.loading.is_empty());
    Action::SlowDown(false).perform(&mut tab);
    tab.wait_until(|model| !model.guide.is_preparing());
    assert!(tab.model().guide.story().is_some());
}

/// Lists the messages that open each view, and each chart of Staleness.
fn every_picture() -> impl Iterator<Item = Action> {
    let views = ViewKind::ALL.map(LayoutMessage::ShowView).into_iter();
    let messages = views.chain(ViewKind::Staleness.pictures().map(LayoutMessage::ShowPicture));
    messages.map(|message| Action::Send(message.into()))
}

fn actions() -> impl Strategy<Value = Vec<Action>> {
    prop::collection::vec(action(), 1..30)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(large_size(12, 50, 1_000)))]

    #[test]
    fn on_a_first_visit(is_fixed_speed: bool, reduced_motion: bool, has_traffic: bool, mut actions in actions()) {
        if has_traffic {
            actions.insert(0, Action::Send(Message::SwitchTraffic(true)));
        }
        visit("", is_fixed_speed, reduced_motion, &actions);
    }

    #[test]
    fn in_a_scenario(
        name in prop::sample::select(&actions::SCENARIOS[..]),
        is_fixed_speed: bool,
        actions in actions(),
    ) {
        visit(&format!("?scenario={name}"), is_fixed_speed, false, &actions);
    }

    /// A handler that meets a seek fails an assertion.
    #[test]
    fn during_long_seeks(steps in prop::collection::vec((0..20_000_u64, action()), 1..12)) {
        let mut tab = Tab::scenario("healthy");
        tab.play_for_ms(20_000);
        for (goal_ms, action) in steps {
            tab.browser.work_ms.set(30.0);
            tab.deliver(TimeMessage::ToMoment(at_ms(goal_ms)));
            action.perform(&mut tab);
            tab.browser.work_ms.set(0.0);
            tab.frame();
        }
        Action::Settle.perform(&mut tab);
        assert_eq!(tab.model().seeking, None);
    }

    #[test]
    fn in_every_view(name in prop::sample::select(&actions::SCENARIOS[..]), mut actions in actions()) {
        // The charts need some seconds of requests, which a slow playback would not reach.
        actions.extend([Action::Send(Message::TakeOffer(Offer::Measure)), Action::Settle]);
        actions.extend(every_picture());
        visit(&format!("?scenario={name}"), true, false, &actions);
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(large_size(12, 20, 1_000)))]

    #[test]
    #[ignore = "a long run: `cargo xtask test --all` includes it"]
    fn with_all_keys(
        store in prop::collection::vec(other_store(), 0..4),
        is_partitioned: bool,
        mut actions in prop::collection::vec(action(), 1..12),
    ) {
        actions.splice(..0, store.into_iter().chain(is_partitioned.then_some(Action::ClickPartition)));
        let show = Action::Send(LayoutMessage::ShowPicture(Picture::AllKeys).into());
        let watch = |action| [action, show.clone(), Action::Wait(1_500), Action::Settle];
        let play = Action::Send(Message::SwitchTraffic(true));
        let steps = actions.into_iter().flat_map(|action| [play.clone()].into_iter().chain(watch(action)));
        visit("", false, false, &steps.collect::<Vec<_>>());
    }

    #[test]
    #[ignore = "a long run: `cargo xtask test --all` includes it"]
    fn from_the_traffic_to_its_cases(steps in prop::collection::vec((action(), any::<[Index; 2]>()), 1..5)) {
        let begin = [Action::Send(Message::SwitchTraffic(true)), Action::ClickPartition, Action::Wait(1_500)];
        let show = Action::Send(LayoutMessage::ShowPicture(Picture::AllKeys).into());
        let steps = steps.into_iter().flat_map(|(action, [case, offer])| {
            [action, show.clone(), Action::Wait(1_000), Action::ClickCase(case), Action::Settle, Action::TakeOffer(offer)]
        });
        visit("", false, false, &begin.into_iter().chain(steps).collect::<Vec<_>>());
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(large_size(1, 3, 60)))]

    #[test]
    #[ignore = "a long run: `cargo xtask test --all` includes it"]
    fn in_every_lesson(visits in prop::collection::vec(actions(), LESSONS.len())) {
        for (name, actions) in LESSONS.iter().zip(visits) {
            visit(&format!("?lesson={name}"), false, false, &actions);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(large_size(3, 5, 30)))]

    #[test]
    #[ignore = "a long run: `cargo xtask test --all` includes it"]
    fn in_an_incident(name in prop::sample::select(INCIDENTS), actions in actions()) {
        let mut tab = Browser::default().open(&format!("?lesson={name}"));
        let scenario = tab.model().scenario.clone();
        for action in actions.into_iter().chain(every_picture()).chain([Action::Reload, Action::Settle]) {
            action.perform(&mut tab);
            if tab.model().scenario.has_same_run(&scenario) {
                crate::incidents::the_cause_is_hidden(&tab);
            }
        }
    }
}
