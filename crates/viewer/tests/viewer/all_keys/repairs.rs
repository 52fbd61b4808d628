//! What "All keys" shows of repairs and of moving ranges.

use ringside_lab::views::ring::all_keys::TransferKind;
use ringside_lab::{Command, Duration};
use ringside_viewer::Mechanism;
use ringside_viewer::Mechanism::{AntiEntropy, HintedHandoff, SloppyQuorum};
use ringside_viewer::pictures::moving_layer_of;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Message, ViewFrame};

use super::{all_keys, census, drawn, seeds, stale_on, under_traffic, watch};
use crate::harness::{B, Tab, assert_says};

fn play_until_transfer(tab: &mut Tab, kind: TransferKind) {
    tab.play_until(|model| {
        matches!(&model.snapshot.view_frame, ViewFrame::AllKeys(keys) if keys.transfers.iter().any(|transfer| transfer.kind == kind))
    });
}

/// Returns the numbers in the caption's tally of repairs, each with its mechanism.
fn tally(tab: &Tab) -> Vec<(u64, String)> {
    let detail = &tab.model().snapshot.caption.detail;
    let (_, counts) = detail.split_once("Repaired since the fault: ").expect("a tally");
    let counts =
        counts.trim_end_matches('.').split(", ").filter_map(|count| count.split_once(" by "));
    counts.map(|(count, by)| (count.parse().expect("a number"), by.to_owned())).collect()
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn after_a_partition_reads_fix_the_hot_keys_and_anti_entropy_the_rest() {
    for seed in seeds() {
        let mut tab = under_traffic(seed, 1, 1);
        tab.click_partition();
        watch(&mut tab, 20_000);
        tab.send(Command::Heal);
        let backlog = all_keys(&tab).stale_count;
        tab.play_until(|model| {
            matches!(&model.snapshot.view_frame, ViewFrame::AllKeys(keys) if !keys.repaired_ticks.is_empty())
        });
        assert!(all_keys(&tab).repaired_ticks.is_empty(), "a still picture has no fading tick");
        watch(&mut tab, 8_000);
        let census = census(&tab);
        let hot = &census.hot.as_ref().expect("hot keys").turns;
        let stale_hot = census
            .bins
            .iter()
            .flatten()
            .filter(|spot| spot.stale > 0 && hot.contains(&spot.turn()));
        assert!(stale_hot.count() <= 4 && census.overdue >= 25, "{}", tab.caption());
        assert_says(tab.caption(), "Healed 8 s ago: ");
        assert_says(tab.caption(), "hot keys at once, others slowly");
        let (_, most) = all_keys(&tab).stale_nodes[0];
        assert_says(drawn(&tab), &format!("{most} stale "));
        tab.take(Offer::SwitchOn(AntiEntropy));
        play_until_transfer(&mut tab, TransferKind::Exchange);
        watch(&mut tab, 1_500);
        assert_says(drawn(&tab), "compare and repair");
        watch(&mut tab, 6_000);
        assert_says(tab.caption(), "the replicas have caught up.");
        let tally = tally(&tab);
        let mechanisms: Vec<&str> = tally.iter().map(|(_, by)| by.as_str()).collect();
        assert_eq!(mechanisms, ["anti-entropy", "reads", "new writes"]);
        let sum: u64 = tally.iter().map(|(count, _)| count).sum();
        assert!((backlog - 5..=backlog).contains(&sum), "{tally:?} of {backlog}");
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn hints_pile_up_while_a_node_is_down_and_clear_its_backlog_at_once() {
    for seed in seeds() {
        let mut tab = under_traffic(seed, 1, 2);
        tab.send(Message::SwitchMechanism(HintedHandoff, true));
        tab.send(Command::Crash(B));
        watch(&mut tab, 20_000);
        assert!(stale_on(&tab, &[B]) >= 30);
        let holders = tab.cluster().nodes.iter().filter(|node| !node.hints.is_empty()).count();
        assert_eq!(drawn(&tab).matches(" for B").count(), holders);
        assert!(moving_layer_of(&tab.viewer, &tab.scene()).dots.is_none());
        tab.take(Offer::Restart(B));
        play_until_transfer(&mut tab, TransferKind::Hints);
        watch(&mut tab, 1_500);
        assert!(all_keys(&tab).transfers.iter().filter(|transfer| transfer.to == B).count() >= 3);
        assert_eq!(census(&tab).overdue, 0);
        assert_says(tab.caption(), "the replicas have caught up");
        watch(&mut tab, 3_000);
        assert!(all_keys(&tab).transfers.is_empty(), "a delivery is shown for two seconds");
        let frozen = tally(&tab);
        assert!(frozen[0].1 == "hints" && frozen[1..].iter().all(|other| other.0 < frozen[0].0));
        watch(&mut tab, 10_000);
        assert_eq!(tally(&tab), frozen, "everyday repairs do not count");
    }
}

#[test]
fn the_tally_credits_neither_streaming_for_fallbacks_nor_new_writes_for_late_ones() {
    let mut tab = under_traffic(1, 2, 2);
    tab.send(Message::SwitchMechanism(SloppyQuorum, true));
    tab.click_partition();
    watch(&mut tab, 20_000);
    tab.send(Command::Heal);
    watch(&mut tab, 12_000);
    assert!(tally(&tab).iter().all(|(_, by)| by != "streaming"), "{}", tab.caption());

    let mut tab = under_traffic(1, 2, 2);
    tab.send(Command::Pause(B));
    watch(&mut tab, 3_000);
    tab.send(Command::Resume(B));
    watch(&mut tab, 3_000);
    assert_says(tab.caption(), "by writes that arrived late");
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_join_a_leave_and_a_larger_n_show_arrows_at_the_pace_of_the_traffic() {
    type Change = fn(&mut Tab);
    let changes: [(Change, &str); 3] = [
        (|tab| tab.send(Message::AddNode), "F has joined, and is a replica for "),
        (|tab| tab.act_on(B, "Leave"), "B is gone, and other nodes have its ranges."),
        (|tab| tab.set_quorum(4, 1, 2), "N is now 4, so each key has 4 replicas."),
    ];
    for (change, result) in changes {
        let mut tab = under_traffic(1, 1, 2);
        watch(&mut tab, 5_000);
        change(&mut tab);
        let start = tab.now();
        let mut streaming_ms = 0;
        for _ in 0..24 {
            // No time passes in the first frame after a pause.
            tab.play();
            tab.frame();
            for _ in 0..10 {
                tab.wait_ms(50);
                let layer = moving_layer_of(&tab.viewer, &tab.scene());
                assert!(layer.messages.is_empty(), "no key flies");
            }
            watch(&mut tab, 0);
            streaming_ms += if drawn(&tab).contains("streaming") { 500 } else { 0 };
        }
        // An arrow stays for two seconds, unless its node leaves the ring before.
        let least_ms = if result.contains("is gone") { 500 } else { 1_500 };
        assert!(streaming_ms >= least_ms, "{result}: {streaming_ms} ms");
        let played = tab.now().since(start);
        assert!(played > Duration::from_secs(11), "{result}: {played} in 12 s");
        assert_says(tab.caption(), result);
    }
}

#[test]
fn a_switch_after_a_finished_recovery_gets_its_own_answer() {
    let mut tab = under_traffic(1, 1, 1);
    tab.click_partition();
    watch(&mut tab, 5_000);
    tab.send(Command::Heal);
    tab.send(Message::SwitchMechanism(AntiEntropy, true));
    watch(&mut tab, 12_000);
    assert_says(tab.caption(), "the replicas have caught up. Converged within ");
    tab.send(Message::SwitchMechanism(Mechanism::ReadRepair, false));
    watch(&mut tab, 4_000);
    assert_says(tab.caption(), "Read repair off: ");
}

#[test]
fn after_a_partition_at_w_3_the_caption_allows_for_the_failed_writes() {
    let mut tab = under_traffic(1, 1, 3);
    tab.click_partition();
    watch(&mut tab, 6_000);
    tab.send(Command::Heal);
    watch(&mut tab, 1_500);
    assert_says(tab.caption(), "have the acknowledged writes. A failed write is not undone");
}

#[test]
fn an_ended_phase_keeps_the_stale_replicas_that_it_ended_with() {
    for change in [Command::Heal, Command::Wipe(B), Command::Quorum { n: 4, r: 1, w: 1 }] {
        let mut tab = under_traffic(1, 1, 1);
        tab.click_partition();
        watch(&mut tab, 4_500);
        let shown = all_keys(&tab).stale_count;
        tab.send(change.clone());
        watch(&mut tab, 5_000);
        tab.look(ViewKind::Staleness);
        let phases = crate::staleness::chart(&tab).phases.clone();
        assert_eq!(phases[phases.len() - 2].backlog, shown, "{change:?}");
    }
}
