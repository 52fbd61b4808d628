//! What a larger quorum costs: the times on the ring, and a slow replica.

use ringside_lab::Command;
use ringside_lab::settings::Holder;
use ringside_lab::views::ring::Role;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::{Mechanism, Message};

use crate::harness::{A, B, C, D, E, Tab, assert_says};
use crate::lecture::{after_one_write, click, settle};

fn wait_ms(tab: &mut Tab, verb: Verb) -> f64 {
    tab.send(Message::Request(verb));
    settle(tab);
    let outcome = tab.outcome();
    assert!(outcome.ok, "{}", tab.caption());
    outcome.latency.as_ms()
}

#[test]
fn only_a_request_that_needs_a_slow_replica_waits_for_it() {
    for slow in [A, B, C] {
        for is_busy in [false, true] {
            let mut tab = after_one_write();
            tab.send(Message::SwitchMechanism(Mechanism::Gossip, is_busy));
            tab.send(Message::SwitchTraffic(is_busy));
            tab.show_one_key();
            tab.act_on(slow, "Slow");
            assert_says(
                tab.caption(),
                &format!("{slow} is slow: its messages take 200 ms longer."),
            );
            tab.send(Command::Heal);
            tab.play_for_ms(3_000);
            for verb in [Verb::Put, Verb::Get] {
                tab.set_quorum(3, 2, 2);
                // A round trip takes at most 160 ms, and the client's ways 4 ms.
                let quick_ms = wait_ms(&mut tab, verb);
                assert!(quick_ms <= 164.0);
                tab.set_quorum(3, 3, 3);
                let slow_ms = wait_ms(&mut tab, verb);
                assert!(slow_ms > 200.0);
                assert_says(tab.caption(), &format!("waited for {slow}, the slowest replica."));
                let scene = tab.scene();
                let texts: Vec<&str> = scene.texts().map(|(text, _)| &*text.content).collect();
                assert_says(
                    texts.join("|"),
                    &format!("waited {slow_ms:.0} ms|last time {quick_ms:.0} ms, with"),
                );
            }
            let totals = tab.cluster().totals;
            assert_eq!(totals.reads.failed + totals.writes.failed, 0);
        }
    }
}

#[test]
fn a_node_is_slow_also_for_a_newcomer_until_it_gets_its_full_speed() {
    let mut tab = after_one_write();
    let columns = tab.model().snapshot.position.columns.len();
    tab.act_on(B, "Slow");
    assert_eq!(tab.model().snapshot.position.columns.len(), columns + 1);
    click(&mut tab, Message::AddNode, "Gossip is now on.");
    tab.set_quorum(6, 6, 6);
    let newcomer = ringside_lab::NodeId(5);
    assert!(tab.read_at(newcomer).latency.as_ms() > 200.0);
    tab.act_on(B, "Full speed");
    assert!(tab.read_at(newcomer).latency.as_ms() <= 164.0);
}

#[test]
fn a_failed_write_has_waited_for_the_whole_timeout() {
    let mut tab = after_one_write();
    tab.set_quorum(3, 1, 3);
    tab.send(Command::Crash(C));
    tab.write_at(A, "pink");
    assert_says(tab.caption(), "The request waited in vain for C.");
    assert_says(tab.scene().description, "Ann got an error. (after 504 ms).");
    let wait = tab.model().snapshot.ring.answer.clone().and_then(|answer| answer.wait);
    assert_eq!(wait.map(|wait| (wait.is_notable, wait.timeout_share)), Some((true, None)));
}

#[test]
fn under_a_strict_quorum_a_hint_has_no_slot_and_is_not_waited_for() {
    for holder in [Holder::StandIn, Holder::Coordinator] {
        for has_gossip in [false, true] {
            let mut tab = Tab::first_visit();
            tab.set_quorum(3, 1, 3);
            tab.change_settings(|settings| {
                settings.hints.on = true;
                settings.hints.holder = holder;
                settings.gossip.on = has_gossip;
            });
            tab.play_for_ms(2_000);
            tab.send(Command::Crash(C));
            tab.play_for_ms(5_000);
            assert!(!tab.write_at(E, "red").ok);
            tab.play_for_ms(200);
            assert_says(
                tab.caption(),
                "The request waited in vain for C. A hint is no vote without a sloppy quorum.",
            );
            let ring = &tab.model().snapshot.ring;
            assert_eq!(
                ring.answer.as_ref().and_then(|answer| Some(answer.votes.as_ref()?.asked)),
                Some(3)
            );
            let mut written = ring.quorums.write.nodes.clone();
            written.sort();
            assert_eq!(written, [A, B]);
            assert!(ring.holders.iter().any(|holder| holder.hints_for == [C]));
        }
    }
}

#[test]
fn the_fallback_of_a_sloppy_read_is_no_former_replica() {
    let mut tab = Tab::first_visit();
    tab.send(Message::SwitchMechanism(Mechanism::SloppyQuorum, true));
    tab.play_for_ms(2_000);
    tab.click_partition();
    tab.play_for_ms(5_000);
    for node in [A, B, C, D, E, A, B, C, D, E] {
        tab.read_at(node);
        tab.play_for_ms(300);
        let roles: Vec<Role> =
            tab.model().snapshot.ring.holders.iter().map(|holder| holder.role).collect();
        assert!(
            roles.contains(&Role::Fallback) && !roles.contains(&Role::FormerReplica),
            "{roles:?}"
        );
        tab.write_at(node, "red");
    }
}
