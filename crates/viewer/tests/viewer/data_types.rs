//! Counters and sets in the app: their buttons, and their merge in Versions.

use std::assert_matches;
use std::rc::Rc;

use ringside_lab::guarantees::invariants_of_all_keys;
use ringside_lab::guarantees::{Finding, Invariant};
use ringside_lab::{Command, Instant, Lab, NodeId, Person};
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::versions::{Cell, StatesFrame};
use ringside_viewer::{Message, ViewFrame};

use crate::harness::{Browser, Tab, assert_says};

/// Opens Versions for a key `x` of a type, on three replicas.
fn declared(data_type: &str) -> Tab {
    let mut tab = Tab::first_visit();
    tab.drop_file("types.json", &format!(r#"{{"keys": [{{"key": "x", "type": "{data_type}"}}], "cluster": {{"nodes": 3, "r": 3, "w": 1}}}}"#));
    tab.type_key("x");
    tab.look(ViewKind::Versions);
    tab
}

fn states(tab: &Tab) -> Rc<StatesFrame> {
    match &tab.model().snapshot.view_frame {
        ViewFrame::States(frame) => frame.clone(),
        other => panic!("{other:?}"),
    }
}

fn click(tab: &mut Tab, message: Message) {
    tab.send(message);
    assert!(tab.outcome().ok);
    tab.wait_ms(8_000);
}

fn value(tab: &Tab) -> String {
    states(tab).result.as_ref().expect("no story hides it").value.clone()
}

#[test]
fn the_buttons_of_a_counter_count_and_a_link_repeats_them() {
    let mut tab = declared("counter");
    assert_eq!(
        [Verb::Put, Verb::Delete].map(|verb| tab.model().form.label(verb)),
        ["+1", "\u{2212}1"]
    );
    assert_eq!(value(&tab), "0");
    tab.take(Offer::UpdateTwice);
    tab.wait_ms(10_000);
    assert_says(tab.caption(), "The states have merged to 2");
    assert_eq!((states(&tab).columns.len(), states(&tab).inputs.len()), (2, 2));
    click(&mut tab, Message::Request(Verb::Delete));
    assert_eq!(value(&tab), "1");
    assert_eq!(states(&tab).confirmed_value_text, "The confirmed updates give 1.");
    assert_eq!(Browser::default().open(&tab.share()).values_at(NodeId(1)), ["1"]);
}

#[test]
fn a_removed_member_stays_away_and_the_view_says_why() {
    let mut tab = declared("set");
    click(&mut tab, Message::Request(Verb::Put));
    assert_eq!(value(&tab), "{blue}");
    tab.click_partition();
    click(&mut tab, Message::Request(Verb::Delete));
    let frame = states(&tab);
    assert_eq!(frame.inputs.len(), 2);
    assert_matches!(
        frame.result.as_ref().expect("a result").cells[..],
        [Cell::Removed(_)],
        "{frame:?}"
    );
    assert_says(tab.caption(), "blue was removed and does not come back");
    click(&mut tab, Message::RequestAs(Person::SECOND, Verb::Put));
    assert_eq!(value(&tab), "{blue}");
    assert_says(tab.caption(), "so the add wins");
}

#[test]
fn the_members_of_a_set_can_be_picked() {
    let mut tab = Tab::scenario("removed-stays");
    tab.play_to(Instant::from_us(13_000_000));
    tab.type_key("cart");
}

#[test]
fn checkers_for_ordinary_values_say_that_they_do_not_apply() {
    let scenario =
        ringside_lab::BuiltIn::find("counter-merges").expect("built in").scenario().expect("valid");
    let mut lab = Lab::open(scenario).expect("valid");
    lab.advance_to(Instant::from_us(16_000_000));
    for status in invariants_of_all_keys(&lab) {
        let is_unknown = matches!(&status.finding, Finding::Unknown(why) if why.contains("likes is a counter or a set"));
        let needs_history =
            status.invariant.is_per_key() && status.invariant != Invariant::Siblings;
        assert_eq!(is_unknown, needs_history, "{status:?}");
        assert!(!is_unknown || status.why_not_guaranteed.is_some(), "{status:?}");
        assert!(status.invariant != Invariant::Agreement || status.finding == Finding::Holds);
    }
    let refusal = lab
        .command(Command::Delete { key: "likes".to_owned(), through: None })
        .expect_err("a counter");
    assert_says(refusal.to_string(), "the key is a counter");
}
