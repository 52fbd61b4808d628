//! Writes and reads, and the form that makes them.

use ringside_lab::{Command, Duration, Instant, NodeId};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::notice::NoticeTone;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Effect, FormMessage, Message, TimeMessage};

use crate::harness::{A, B, Browser, C, D, E, Tab, assert_says};

#[test]
fn a_click_on_write_reaches_the_store_and_the_view_in_one_call() {
    let mut tab = Tab::quiet();
    let commands = tab.viewer.lab().commands().len();
    tab.viewer.handle(Message::Request(Verb::Put));
    assert_eq!(tab.viewer.lab().commands().len(), commands + 1);
    assert_eq!(tab.operation().value.as_deref(), Some("blue"));
    let effects: Vec<_> = std::iter::from_fn(|| tab.viewer.poll_effect()).collect();
    assert_eq!(effects.iter().filter(|effect| **effect == Effect::Paint).count(), 1);
    assert!(!effects.iter().any(|effect| matches!(effect, Effect::LoadChunk(_))), "{effects:?}");
}

#[test]
fn a_write_with_w_2_counts_two_votes_before_it_succeeds() {
    let mut tab = Tab::quiet();
    tab.click_write();
    let mut lit = vec![0];
    while tab.operation().outcome.is_none() {
        tab.step();
        lit.push(tab.operation().counted_votes.len());
    }
    lit.dedup();
    assert_eq!(lit, [0, 1, 2]);
    assert_says(tab.outcome().description, "ok: 2 of 3 replicas acknowledged, 2 needed");
}

#[test]
fn each_write_proposes_another_value_until_the_user_types_one() {
    let mut tab = Tab::quiet();
    for value in ["blue", "yellow"] {
        tab.click_write();
        assert_eq!(tab.operation().value.as_deref(), Some(value));
        tab.outcome();
    }
    tab.write_at(C, "mine");
    assert_eq!(tab.model().form.value, "mine");
}

#[test]
fn a_request_starts_time_only_at_the_automatic_pace() {
    let mut tab = Tab::quiet();
    tab.click_write();
    assert!(!tab.model().playing);
    tab.set_speed("auto");
    tab.click_read();
    assert!(tab.model().playing);
}

#[test]
fn another_key_has_its_own_replicas() {
    let mut tab = Tab::quiet();
    let replicas = |tab: &Tab| -> Vec<NodeId> {
        tab.model().snapshot.ring.holders.iter().map(|holder| holder.node).collect()
    };
    assert_eq!(replicas(&tab), [A, C, E]);
    tab.type_key("basket");
    assert_ne!(replicas(&tab), [A, C, E]);
}

#[test]
fn a_request_without_a_key_asks_for_one_until_it_is_typed() {
    let mut tab = Tab::quiet();
    tab.type_key("");
    tab.click_write();
    assert_eq!(tab.notice(), "Type a key first.");
    tab.type_key("k");
    assert_eq!(tab.notice(), "");
}

#[test]
fn a_person_does_one_write_at_a_time_and_one_undo_takes_back_the_wait_too() {
    for verb in [Verb::Put, Verb::Delete] {
        let mut tab = Tab::quiet();
        tab.request_through(C, Verb::Put);
        let first = tab.moment();
        tab.request_through(A, verb);
        tab.play_for_ms(200);
        assert_eq!((tab.notice(), tab.cluster().totals.writes.ok), (String::new(), 2));
        let replicas = tab.cluster().key.expect("a key").replicas;
        assert!(replicas.iter().all(|replica| replica.versions.len() == 1), "{replicas:?}");
        tab.send(Message::Undo);
        assert_eq!(tab.moment(), first);
    }
}

#[test]
fn four_quick_clicks_on_write_make_one_chain() {
    let mut tab = Tab::first_visit();
    tab.send(RunMessage::Reset);
    tab.look(ViewKind::Versions);
    for _ in 0..4 {
        tab.click_write();
        tab.wait_ms(1_000);
    }
    tab.wait_ms(30_000);
    assert_eq!([A, B, C].map(|node| tab.values_at(node)), [["orange"]; 3]);
}

#[test]
fn the_next_write_waits_even_for_a_timeout() {
    let mut tab = Tab::quiet();
    tab.send(Command::Crash(C));
    tab.request_through(C, Verb::Put);
    tab.request_through(A, Verb::Put);
    assert_eq!((tab.cluster().totals.writes.failed, tab.notice()), (1, String::new()));
}

#[test]
fn a_write_beside_a_held_one_says_so_until_both_have_ended() {
    let mut tab = Tab::quiet();
    tab.request_through(C, Verb::Put);
    let held = tab.viewer.lab().in_flight().next().expect("the request").id;
    tab.send(Command::Hold(held));
    tab.request_through(A, Verb::Put);
    assert_says(tab.notice(), "The last write is still on its way");
    tab.send(Command::Release(held));
    tab.play_for_ms(200);
    assert_eq!(tab.notice(), "");
    assert_eq!(tab.values_at(E).len(), 2, "they are siblings");
}

#[test]
fn a_write_in_the_past_does_not_wait_and_a_step_back_removes_the_notice_about_it() {
    let mut tab = Tab::quiet();
    tab.click_write();
    tab.play_for_ms(200);
    // In a rewound run, the second write does not wait for the first.
    tab.scrub_to(Instant::from_us(1));
    tab.click_write();
    assert_says(tab.notice(), "The last write is still on its way");
    tab.send(TimeMessage::StepBack);
    assert_eq!(tab.notice(), "");
}

#[test]
fn n_r_and_w_act_at_once_and_impossible_ones_are_refused() {
    let mut tab = Tab::quiet();
    tab.set_quorum(3, 3, 3);
    assert_says(tab.log(), "N, R, W are now 3, 3, 3");
    tab.set_quorum(2, 3, 1);
    assert_eq!(tab.model().notice.as_ref().map(|notice| notice.tone), Some(NoticeTone::Refused));
    tab.wait_ms(20_000);
    assert_ne!(tab.notice(), "", "a refusal does not disappear by itself");
    tab.set_quorum(5, 1, 1);
    assert_eq!(tab.notice(), "");
    assert_says(tab.write_at(C, "blue").description, "ok: 1 of 5");
}

#[test]
fn an_operation_that_no_node_accepts_says_so() {
    let mut tab = Tab::quiet();
    for node in [A, B, C, D, E] {
        tab.send(Command::Crash(node));
    }
    tab.click_write();
    assert_says(tab.outcome().description, "every coordinator that the client tried");
}

#[test]
fn a_value_expires_and_a_delete_leaves_a_tombstone() {
    let mut tab = Tab::quiet();
    tab.send(FormMessage::SetTtl(Some(Duration::from_secs(1))));
    tab.write_at(C, "blue");
    assert_eq!(tab.values_at(C), ["blue"]);
    tab.play_for_ms(3_000);
    assert!(tab.values_at(C).is_empty());
    tab.type_key("fruit");
    tab.send(Message::Request(Verb::Delete));
    assert!(tab.outcome().ok);
    assert!(tab.cluster().nodes.iter().map(|node| node.tombstone_key_count).sum::<u32>() >= 5);
}

#[test]
fn the_view_follows_the_run_until_the_user_makes_a_request() {
    let mut tab = Tab::scenario("healthy");
    tab.set_speed("auto~4");
    tab.play();
    tab.wait_until(|model| {
        model.snapshot.frame.operation.is_some() && model.snapshot.skipped_time.is_some()
    });
    let key = tab.operation().key;
    assert!(key.starts_with('k'));
    assert_eq!(tab.model().form.key, key);
    assert!(tab.model().selection.is_following && !tab.model().guide.is_in_control());
    tab.click_write();
    tab.wait_ms(10_000);
    assert_eq!(tab.operation().key, key);
    assert!(!tab.model().selection.is_following && !tab.model().guide.is_in_control());
}

#[test]
fn a_run_for_watching_takes_no_command() {
    let mut browser = Browser::with_fixed_speed();
    browser.parameters = "?embed=1&readonly=1".to_owned();
    let mut tab = browser.open("?scenario=healthy");
    tab.click_write();
    assert_says(tab.notice(), "This run is read-only.");
    assert!(tab.viewer.lab().commands().is_empty());
}
