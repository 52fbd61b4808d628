//! The ring's picture "All keys": how the user gets there, and what each control shows in it.

use std::rc::Rc;

use ringside_lab::settings::Order;
use ringside_lab::views::ring::all_keys::{FixKind, Stops};
use ringside_lab::{Command, DirectedLink, Duration, NodeId};
use ringside_test_size::{one_in, size};
use ringside_viewer::Mechanism::{AntiEntropy, HintedHandoff, SloppyQuorum};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::state::view::{RingPictureKind, ViewKind};
use ringside_viewer::views::ring::all_keys::AllKeysFrame;
use ringside_viewer::{Message, SelectionMessage, Shortcut, ViewFrame};

use crate::harness::{A, B, Browser, C, D, Tab, assert_says};
use crate::pictures::{assert_readable, scene_texts};
use crate::random_user::check_all_keys;

/// Opens the first screen, and switches the traffic on.
pub(crate) fn under_traffic(seed: u64, r: u16, w: u16) -> Tab {
    let mut tab = Tab::first_visit();
    tab.send(RunMessage::SetSeed(seed));
    tab.send(Message::SwitchTraffic(true));
    tab.set_quorum(3, r, w);
    tab
}

#[track_caller]
pub(crate) fn all_keys(tab: &Tab) -> Rc<AllKeysFrame> {
    match &tab.model().snapshot.view_frame {
        ViewFrame::AllKeys(frame) => frame.clone(),
        other => panic!("the view is {other:?}"),
    }
}

/// Plays for some time, pauses, and checks the laws.
pub(crate) fn watch(tab: &mut Tab, virtual_ms: u64) {
    tab.play_for_ms(virtual_ms);
    tab.wait_ms(100);
    check_all_keys(tab);
    assert_readable(tab, &tab.caption());
}

fn seeds() -> impl Iterator<Item = u64> {
    1..=size(1, 3)
}

/// Returns all words in the picture.
fn drawn(tab: &Tab) -> String {
    let scene = tab.scene();
    let mut texts = scene_texts(&scene);
    texts.extend(scene.texts_on_paths().map(|text| text.content.clone()));
    texts.join(" ")
}

fn picture(tab: &Tab) -> RingPictureKind {
    tab.model().layout.ring_picture
}

/// Counts the stale replicas on each node.
fn stale_by_node(keys: &AllKeysFrame) -> [u32; 5] {
    let mut counts = [0; 5];
    for spot in &keys.census.spots {
        let replicas = &keys.reach.range_at(spot.turn).expect("a range").replicas;
        for (node, stale) in replicas.iter().zip(spot.stale) {
            counts[node.index()] += stale;
        }
    }
    counts
}

#[test]
fn traffic_opens_all_keys_and_one_key_or_request_leaves_it() {
    let mut tab = under_traffic(1, 1, 2);
    assert_eq!(picture(&tab), RingPictureKind::AllKeys);
    tab.look(ViewKind::Staleness);
    tab.look(ViewKind::Ring);
    assert_eq!(picture(&tab), RingPictureKind::AllKeys);
    tab.click_write();
    assert_eq!(picture(&tab), RingPictureKind::OneKey);
    tab.show_all_keys();
    tab.type_key("k4");
    assert_eq!(picture(&tab), RingPictureKind::OneKey);
    tab.show_ranges();
    tab.send(Message::SwitchTraffic(false));
    tab.send(Message::SwitchTraffic(true));
    tab.click_read();
    assert_eq!(picture(&tab), RingPictureKind::Ranges);
}

#[test]
fn only_its_own_address_opens_all_keys() {
    let mut tab = under_traffic(1, 1, 2);
    watch(&mut tab, 1_000);
    let link = tab.share();
    assert_says(&link, "lens=all-keys");
    assert_eq!(picture(&Browser::default().open(&link)), RingPictureKind::AllKeys);
    for other in [link.replace("all-keys", "ring"), link.replace("lens=all-keys&", "")] {
        assert_eq!(picture(&Browser::default().open(&other)), RingPictureKind::OneKey);
    }
    tab.open_built_in("partition");
    assert_eq!(picture(&tab), RingPictureKind::OneKey);
}

#[test]
fn without_traffic_the_cards_give_way_to_an_offer() {
    let mut tab = Tab::first_visit();
    tab.send(Command::Crash(A));
    tab.show_all_keys();
    check_all_keys(&tab);
    assert!(all_keys(&tab).cards.is_empty());
    tab.take(Offer::StartTraffic);
    assert_eq!(all_keys(&tab).cards.len(), 1);
}

#[test]
fn the_opening_leads_to_all_keys() {
    let mut tab = Tab::first_visit();
    tab.wait_until(|model| model.snapshot.offers.first() == Some(&Offer::ChangeR(1, 2)));
    tab.send(Shortcut::RemoteKey { forward: true });
    tab.wait_until(|model| model.snapshot.offers.first() == Some(&Offer::StartTraffic));
    tab.send(Shortcut::RemoteKey { forward: true });
    watch(&mut tab, 2_000);
    assert_eq!(
        tab.model().snapshot.caption.headline,
        "R 2, W 2: no read is stale, and no request fails."
    );
}

#[test]
fn an_incident_and_a_typed_example_do_not_show_it() {
    for address in ["?lesson=checkout-errors", "?example=0"] {
        let mut tab = Browser::default().open(address);
        tab.show_all_keys();
        assert!(!tab.model().layout.shows_all_keys(), "{address}");
    }
}

#[test]
fn a_partition_at_one_and_one_makes_both_sides_stale_and_fails_one_range() {
    for seed in seeds() {
        let mut tab = under_traffic(seed, 1, 1);
        watch(&mut tab, 5_000);
        tab.click_partition();
        let failing: Vec<_> =
            all_keys(&tab).reach.ranges.iter().flat_map(|range| range.outages.clone()).collect();
        assert!(
            matches!(failing[..], [outage] if outage.side == 1 && outage.stops == Stops::Both),
            "at once: {failing:?}"
        );
        watch(&mut tab, 15_000);
        let keys = all_keys(&tab);
        let stale = stale_by_node(&keys);
        for (side, card) in tab.model().snapshot.sides.iter().zip(&keys.cards) {
            assert!(side.iter().map(|node| stale[node.index()]).sum::<u32>() >= 5, "{stale:?}");
            assert!(10 * card.outcomes.stale > card.outcomes.reads, "{card:?}");
        }
        assert!(
            keys.cards[1].outcomes.failed_reads > 10 * keys.cards[0].outcomes.failed_reads.max(1)
        );
        assert_says(
            tab.caption(),
            "the replicas drift apart. Ben cannot use 20% of the ring: too few replicas are in reach.",
        );
        assert_says(drawn(&tab), "Ben reaches 0 of 3, needs 1");
        assert_says(tab.scene().description, "On 20% of the ring: Ben reaches 0 of 3, needs 1.");
        assert_says(tab.scene().description, "Ben’s side: C, D. Reads: ");
        tab.take(Offer::UseMajorities(2));
        watch(&mut tab, 3_000);
        tab.take(Offer::PartitionAgain);
    }
}

#[test]
fn a_partition_with_majorities_fails_each_range_on_exactly_one_side() {
    for seed in seeds() {
        let mut tab = under_traffic(seed, 2, 2);
        watch(&mut tab, 5_000);
        tab.click_partition();
        watch(&mut tab, 20_000);
        let keys = all_keys(&tab);
        let sides = &tab.model().snapshot.sides;
        for range in &keys.reach.ranges {
            let [outage] = range.outages[..] else { panic!("{range:?}") };
            let spots = keys
                .census
                .spots
                .iter()
                .filter(|spot| keys.reach.range_at(spot.turn) == Some(range));
            for (place, node) in range.replicas.iter().enumerate() {
                let stale: u32 = spots.clone().map(|spot| spot.stale[place]).sum();
                assert!(stale > 0 || !sides[outage.side].contains(node), "{node} in {range:?}");
            }
        }
        assert_says(
            tab.caption(),
            "No read is stale, but each key works on only one side. A request needs 2 of the key’s 3",
        );
    }
}

#[test]
fn two_crashes_cost_the_ranges_that_both_nodes_store() {
    for seed in seeds() {
        for (second, share) in [(B, "40%"), (C, "20%"), (D, "20%")] {
            let mut tab = under_traffic(seed, 2, 2);
            watch(&mut tab, 3_000);
            tab.send(Command::Crash(A));
            watch(&mut tab, 2_000);
            assert_says(
                tab.caption(),
                "A is down, and no new request fails. Every key still has 2 of 3 replicas.",
            );
            tab.send(Command::Crash(second));
            assert_says(
                tab.caption(),
                &format!("A and {second} are down, so requests fail on {share} of the ring."),
            );
            watch(&mut tab, 10_000);
            assert_says(drawn(&tab), "1 of 3 up, needs 2");
            assert!(
                second != D || tab.caption().contains("of the 10 hot keys are among them"),
                "{}",
                tab.caption()
            );
        }
    }
}

#[test]
fn an_arc_says_whether_it_stops_reads_or_writes() {
    for (r, w, words) in
        [(1, 3, "no writes: 2 of 3 up, needs 3"), (3, 1, "no reads: 2 of 3 up, needs 3")]
    {
        let mut tab = under_traffic(1, 2, 2);
        tab.send(Command::Crash(B));
        assert!(tab.scene().texts_on_paths().next().is_none());
        tab.set_quorum(3, r, w);
        assert_says(drawn(&tab), words);
        watch(&mut tab, 3_000);
        assert_says(tab.caption(), "fail on 60% of the ring");
    }
}

#[test]
fn after_a_partition_reads_fix_the_hot_keys_and_anti_entropy_the_rest() {
    for seed in seeds() {
        let mut tab = under_traffic(seed, 1, 1);
        tab.click_partition();
        watch(&mut tab, 20_000);
        tab.send(Command::Heal);
        watch(&mut tab, 1_000);
        assert!(all_keys(&tab).repairs.fixes.iter().any(|fix| fix.kind == FixKind::ReadRepair));
        watch(&mut tab, 7_000);
        let keys = all_keys(&tab);
        let hot = &keys.census.hot.as_ref().expect("hot keys").keys;
        let stale_hot =
            keys.census.spots.iter().filter(|spot| {
                spot.stale_count() > 0 && hot.iter().any(|(key, _)| *key == spot.key)
            });
        assert!(stale_hot.count() <= 4 && keys.census.overdue >= 25, "{}", tab.caption());
        assert_says(tab.caption(), "Healed 8 s ago: ");
        assert_says(tab.caption(), "hot keys at once, others slowly");
        tab.take(Offer::SwitchOn(AntiEntropy));
        tab.play_until(|model| matches!(&model.snapshot.view_frame, ViewFrame::AllKeys(keys) if !keys.repairs.exchanges.is_empty()));
        watch(&mut tab, 1_500);
        assert_says(drawn(&tab), " compare");
        assert_says(drawn(&tab), "fixed by anti-entropy");
        watch(&mut tab, 6_000);
        assert_says(tab.caption(), "the replicas have caught up. Repaired since then: ");
    }
}

#[test]
fn hints_pile_up_while_a_node_is_down_and_clear_its_segments_at_once() {
    for seed in seeds() {
        let mut tab = under_traffic(seed, 1, 2);
        tab.send(Message::SwitchMechanism(HintedHandoff, true));
        tab.send(Command::Crash(B));
        watch(&mut tab, 20_000);
        assert!(stale_by_node(&all_keys(&tab))[B.index()] >= 30);
        assert_says(drawn(&tab), "hints held for B");
        assert_says(drawn(&tab), "holds ");
        tab.take(Offer::Restart(B));
        tab.play_until(|model| matches!(&model.snapshot.view_frame, ViewFrame::AllKeys(keys) if !keys.repairs.deliveries.is_empty()));
        watch(&mut tab, 1_500);
        let keys = all_keys(&tab);
        assert!(keys.repairs.deliveries.iter().filter(|delivery| delivery.to == B).count() >= 3);
        assert!(
            keys.census.overdue == 0
                && keys.repairs.fixes.iter().any(|fix| fix.kind == FixKind::Hint)
        );
        assert_says(tab.caption(), "the replicas have caught up");
        watch(&mut tab, 3_000);
        assert!(
            all_keys(&tab).repairs.deliveries.is_empty(),
            "a delivery is shown for two seconds"
        );
    }
}

#[test]
fn a_join_a_leave_and_a_larger_n_show_the_segments_that_are_fetched() {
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
        let mut dashed_ms = 0;
        for _ in 0..24 {
            watch(&mut tab, 500);
            dashed_ms += if drawn(&tab).contains("streamed to") { 500 } else { 0 };
        }
        assert!(dashed_ms >= 1_500, "{result}");
        assert_says(tab.caption(), result);
    }
}

#[test]
fn pointing_at_a_node_outlines_its_segments() {
    let mut tab = under_traffic(1, 2, 2);
    tab.pause();
    let has_outlines = |tab: &Tab| {
        tab.scene()
            .groups
            .iter()
            .any(|group| group.key.starts_with("outlines") && !group.shapes.is_empty())
    };
    assert!(!has_outlines(&tab));
    tab.send(SelectionMessage::PointAt(Some(A)));
    assert!(has_outlines(&tab));
}

#[test]
fn it_holds_for_every_kind_of_cluster_and_fault() {
    let clusters: [&dyn Fn(&mut Tab); 9] = [
        &|tab| tab.send(RunMessage::SetVirtualNodes(TokenChoice::Random(8))),
        &|tab| {
            tab.send(RunMessage::SetNodeCount(100));
            tab.send(RunMessage::SetVirtualNodes(TokenChoice::Random(64)));
        },
        &|tab| tab.open_built_in("local-quorum"),
        &|tab| tab.open_built_in("racks"),
        &|tab| tab.send(Message::SwitchMechanism(SloppyQuorum, true)),
        &|tab| tab.change_settings(|settings| settings.versions.order = Order::LastWriteWins),
        &|tab| {
            tab.send(RunMessage::SetNodeCount(10));
            tab.set_quorum(7, 4, 4);
        },
        &|tab| tab.set_quorum(5, 3, 4),
        &|tab| tab.set_quorum(1, 1, 1),
    ];
    let faults = [
        vec![Command::Partition(vec![B, C])],
        vec![Command::Crash(A), Command::Crash(B)],
        vec![Command::Isolate(A), Command::Isolate(C), Command::Crash(B)],
        vec![Command::Cut(vec![DirectedLink { from: A, to: B }]), Command::Pause(C)],
        vec![
            Command::Loss(0.3),
            Command::SlowSender { node: NodeId(1), by: Duration::from_ms(200) },
        ],
    ];
    let cases =
        clusters.iter().flat_map(|cluster| faults.iter().map(move |fault| (cluster, fault)));
    for (cluster, commands) in one_in(6, cases) {
        let mut tab = under_traffic(1, 2, 2);
        cluster(&mut tab);
        tab.send(Message::SwitchTraffic(true));
        tab.show_all_keys();
        watch(&mut tab, 1_500);
        for command in commands {
            tab.send(command.clone());
        }
        watch(&mut tab, 2_500);
    }
}

#[test]
fn a_large_store_is_counted_in_bins_and_needs_no_more_shapes() {
    let path_length = |key_count: u32| {
        let mut tab = under_traffic(1, 1, 1);
        let usual = tab.cluster().workload;
        let distribution = ringside_lab::scenario::Distribution::Uniform;
        let filling = ringside_lab::scenario::Workload {
            keys: 1_000_000,
            rate: 5_000.0,
            read_share: 0.0,
            distribution,
            ..usual
        };
        tab.send(Command::Workload(filling));
        tab.click_partition();
        watch(&mut tab, u64::from(key_count) / 5);
        let keys = all_keys(&tab);
        assert!(keys.census.bin_width.is_some() && keys.census.stored > u64::from(key_count) / 2);
        format!("{:?}", tab.scene().groups).len()
    };
    assert!(path_length(size(6_000, 30_000)) < 2 * path_length(3_000));
}
