//! The ring's picture "All keys": how the user gets there, and what each control shows in it.

mod repairs;

use std::rc::Rc;

use ringside_lab::scenario::Workload;
use ringside_lab::settings::Order;
use ringside_lab::story::Picture;
use ringside_lab::views::ring::all_keys::{Access, Census};
use ringside_lab::views::staleness::{Outcomes, are_conflicts_from_failed_writes};
use ringside_lab::{Command, DirectedLink, Duration, Level, NodeId};
use ringside_test_size::{large_size, one_in, size};
use ringside_viewer::Mechanism::SloppyQuorum;
use ringside_viewer::drawing::scene::{Paint, Shape};
use ringside_viewer::panels::settings::{Control, SettingsMessage};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::cases::CaseMessage;
use ringside_viewer::views::ring::all_keys::AllKeysFrame;
use ringside_viewer::{Chunk, Message, SelectionMessage, ViewFrame};

use crate::harness::{A, B, Browser, C, D, Tab, assert_says};
use crate::pictures::{assert_readable, scene_texts};
use crate::random_user::{Replay, check_all_keys};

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

/// Plays for some time, pauses, and checks the properties.
pub(crate) fn watch(tab: &mut Tab, virtual_ms: u64) {
    tab.play_for_ms(virtual_ms);
    tab.wait_ms(100);
    check_all_keys(tab, &mut Replay::default());
    assert_readable(tab, &tab.caption());
}

fn seeds() -> impl Iterator<Item = u64> {
    1..=large_size(1, 1, 3)
}

/// Returns all words in the picture.
fn drawn(tab: &Tab) -> String {
    let scene = tab.scene();
    let mut texts = scene_texts(&scene);
    texts.extend(scene.texts_on_paths().map(|text| text.content.clone()));
    texts.join(" ")
}

fn picture(tab: &Tab) -> Picture {
    tab.model().layout.picture_of(ViewKind::Ring)
}

pub(crate) fn census(tab: &Tab) -> Rc<Census> {
    all_keys(tab).census.clone().expect("the keys are counted")
}

fn card(tab: &Tab, index: usize) -> Outcomes {
    all_keys(tab).cards[index].outcomes.expect("a second has passed")
}

fn stale_on(tab: &Tab, nodes: &[NodeId]) -> u64 {
    let keys = all_keys(tab);
    keys.stale_nodes.iter().filter(|(node, _)| nodes.contains(node)).map(|(_, count)| count).sum()
}

/// Lists the words on the band, sorted.
fn band(tab: &Tab) -> Vec<String> {
    let mut words: Vec<_> = tab.scene().texts_on_paths().map(|text| text.content.clone()).collect();
    words.sort();
    words
}

#[test]
fn traffic_opens_all_keys_and_one_key_or_request_leaves_it() {
    let mut tab = under_traffic(1, 1, 2);
    assert_eq!(picture(&tab), Picture::AllKeys);
    tab.look(ViewKind::Staleness);
    tab.look(ViewKind::Ring);
    assert_eq!(picture(&tab), Picture::AllKeys);
    tab.click_write();
    assert_eq!(picture(&tab), Picture::OneKey);
    tab.show_all_keys();
    tab.type_key("k4");
    assert_eq!(picture(&tab), Picture::OneKey);
    tab.show_ranges();
    tab.send(Message::SwitchTraffic(false));
    tab.send(Message::SwitchTraffic(true));
    assert_eq!(picture(&tab), Picture::Ranges);
    tab.click_read();
    assert_eq!(picture(&tab), Picture::OneKey);
}

#[test]
fn only_its_own_address_opens_all_keys() {
    let mut tab = under_traffic(1, 1, 2);
    watch(&mut tab, 1_000);
    let link = tab.share();
    assert_says(&link, "lens=all-keys");
    assert_eq!(picture(&Browser::default().open(&link)), Picture::AllKeys);
    for other in [link.replace("all-keys", "ring"), link.replace("lens=all-keys&", "")] {
        assert_eq!(picture(&Browser::default().open(&other)), Picture::OneKey);
    }
    tab.open_built_in("partition");
    assert_eq!(picture(&tab), Picture::OneKey);
}

#[test]
fn without_traffic_the_cards_give_way_to_an_offer() {
    let mut tab = Tab::first_visit();
    tab.send(Command::Crash(A));
    tab.show_all_keys();
    check_all_keys(&tab, &mut Replay::default());
    assert!(all_keys(&tab).cards.is_empty());
    tab.take(Offer::StartTraffic);
    assert_eq!(all_keys(&tab).cards.len(), 1);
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
        assert_eq!(band(&tab), [&["both sides"; 4][..], &["only Ann’s side"]].concat(), "at once");
        watch(&mut tab, 15_000);
        for (index, side) in tab.model().snapshot.sides.iter().enumerate() {
            assert!(stale_on(&tab, side) >= 5);
            let Outcomes { reads, stale_reads, .. } = card(&tab, index);
            assert!(10 * stale_reads > reads, "{stale_reads} of {reads}");
        }
        assert!(card(&tab, 0).failed_reads == 0 && card(&tab, 1).failed_reads > 10);
        assert_says(
            tab.caption(),
            "the replicas drift apart. Ben cannot use 20% of the ring: too few replicas are in reach.",
        );
        assert_says(tab.scene().description, "On 20% of the ring: only Ann’s side.");
        assert_says(tab.scene().description, "Ben’s side: C, D. Requests: ");
        tab.take(Offer::UseMajorities(2));
        watch(&mut tab, 3_000);
        tab.take(Offer::PartitionAgain);
    }
}

#[test]
fn a_partition_with_majorities_gives_each_range_to_one_side() {
    // Without gossip, a sloppy quorum has no fallbacks.
    for (seed, is_sloppy) in seeds().map(|seed| (seed, false)).chain([(1, true)]) {
        let mut tab = under_traffic(seed, 2, 2);
        tab.change_settings(|settings| settings.quorum.sloppy = is_sloppy);
        watch(&mut tab, 5_000);
        tab.click_partition();
        watch(&mut tab, 20_000);
        assert_eq!(band(&tab), [&["only Ann’s side"; 3][..], &["only Ben’s side"; 2]].concat());
        let reach = &all_keys(&tab).reach;
        let sides = &tab.model().snapshot.sides;
        for range in &reach.ranges {
            let Access::OnlySide(side) = range.access else { panic!("{range:?}") };
            let has_tick = census(&tab)
                .bins
                .iter()
                .flatten()
                .any(|spot| spot.stale > 0 && reach.range_at(spot.turn()) == Some(range));
            assert!(has_tick || range.replicas.iter().all(|node| sides[side].contains(node)));
        }
        assert_says(
            tab.caption(),
            "Each key works on only one side, so no read is stale. A range’s replicas are the next 3 nodes",
        );
    }
}

#[test]
fn at_equal_quorums_a_card_has_the_failed_requests_and_the_stale_reads() {
    for size in 1..=2 {
        let mut tab = under_traffic(1, size, size);
        tab.click_partition();
        watch(&mut tab, 10_000);
        let Outcomes { reads, failed_reads, stale_reads, writes, failed_writes, .. } =
            card(&tab, 1);
        let failed = 100.0 * (failed_reads + failed_writes) as f64 / (reads + writes) as f64;
        let stale = match 100.0 * stale_reads as f64 / (reads - failed_reads) as f64 {
            0.0 => "0% stale for 3 s".to_owned(),
            share => format!("{share:.0}% stale"),
        };
        assert_says(
            tab.scene().description,
            &format!("C, D. Requests: {failed:.0}% fail. Reads: {stale}."),
        );
        assert!(!drawn(&tab).contains("Writes"), "{}", drawn(&tab));
    }
}

#[test]
fn the_band_tells_reading_from_writing_and_counts_more_sides() {
    let mut tab = under_traffic(1, 1, 2);
    tab.click_partition();
    watch(&mut tab, 2_000);
    assert_says(drawn(&tab), "both read; Ben writes");
    assert_says(tab.caption(), "Each key can be written on only one side.");
    tab.set_quorum(3, 2, 1);
    watch(&mut tab, 1_000);
    assert_says(drawn(&tab), "both write; Ann reads");
    tab.set_quorum(3, 2, 2);
    tab.send(Command::Isolate(A));
    watch(&mut tab, 1_000);
    assert_says(drawn(&tab), "1 of 3 sides");
    assert_says(tab.caption(), "No side can read or write the keys on 40% of the ring.");
}

#[test]
fn with_fallbacks_no_side_is_named_and_the_cards_forget_the_failures() {
    let mut tab = under_traffic(1, 2, 2);
    tab.click_partition();
    watch(&mut tab, 5_000);
    tab.send(Message::SwitchMechanism(SloppyQuorum, true));
    watch(&mut tab, 2_000);
    assert!(card(&tab, 1).failed_reads > 0, "the nodes do not suspect each other yet");
    watch(&mut tab, 8_000);
    assert!(band(&tab).is_empty());
    assert_eq!([card(&tab, 1).failed_reads, card(&tab, 1).failed_writes], [0, 0]);
}

#[test]
fn a_card_names_the_writes_that_were_not_tried() {
    let mut tab = under_traffic(1, 1, 2);
    tab.click_partition();
    tab.send(CaseMessage::ShareKeys);
    watch(&mut tab, 6_000);
    let Outcomes { writes, failed_writes, untried_writes, reads, stale_reads, .. } = card(&tab, 1);
    let share = untried_writes as f64 / writes as f64;
    assert!(
        failed_writes > 0 && (0.1..0.3).contains(&share),
        "Ben lacks a fifth of the ring: {share}"
    );
    assert_eq!(card(&tab, 0).untried_writes, 0);
    assert_says(drawn(&tab), &format!("{:.0}% not tried", 100.0 * share));

    // The bar of the stale reads is as long as its figure says, although other reads fail.
    let stale_share = stale_reads as f64 / reads as f64;
    assert_says(drawn(&tab), &format!("{:.0}% stale", 100.0 * stale_share));
    let scene = tab.scene();
    let shapes =
        &scene.groups.iter().find(|group| group.key.starts_with("card 1")).expect("a card").shapes;
    let [bar, part] = [Paint::Shade, Paint::Failing].map(|wanted| {
        let width = shapes.iter().find_map(|shape| match shape {
            Shape::Box(paint, area, _) if *paint == wanted => Some(area.width),
            _ => None,
        });
        width.expect("a part of the bar")
    });
    assert!((part / bar - stale_share).abs() < 1e-9);
}

#[test]
fn with_two_centres_both_sides_go_stale_or_neither_can_write() {
    let mut tab = Tab::first_visit();
    tab.send(SettingsMessage::Set(Control::Centres, "2".to_owned()));
    let local = Some(Level::LocalQuorum);
    tab.send(Command::Levels { read: local, write: local });
    tab.send(Message::SwitchTraffic(true));
    tab.click_partition();
    watch(&mut tab, 8_000);
    assert!(band(&tab).iter().all(|words| words == "both sides"));
    assert!(tab.model().snapshot.sides.iter().all(|side| stale_on(&tab, side) > 20));
    tab.send(Command::Levels { read: local, write: Some(Level::EachQuorum) });
    watch(&mut tab, 2_000);
    assert_says(tab.caption(), "Neither side can write any key.");
    tab.send(Command::Heal);
    tab.send(Command::Levels { read: local, write: local });
    tab.send(Command::Crash(A));
    tab.send(Command::Crash(C));
    watch(&mut tab, 2_000);
    assert_says(drawn(&tab), "not for Centre 1");
    assert_says(tab.caption(), "Centre 1 cannot use any key");
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn what_the_picture_does_not_draw_has_the_caption_of_over_time() {
    type Change = fn(&mut Tab);
    let changes: [Change; 4] = [
        |tab| tab.act_on(C, "Slow"),
        |tab| tab.set_quorum(3, 1, 1),
        |tab| tab.send(Command::Loss(0.2)),
        |tab| {
            tab.send(Message::SwitchMechanism(SloppyQuorum, true));
            tab.click_partition();
        },
    ];
    for change in changes {
        let [mut ring, chart] = [false, true].map(|shows_chart| {
            let mut tab = under_traffic(1, 2, 2);
            if shows_chart {
                tab.take(Offer::ShowOverTime);
            }
            tab.play_for_ms(5_000);
            change(&mut tab);
            tab.play_for_ms(8_000);
            assert_eq!(tab.model().is_ready(Chunk::Staleness), shows_chart);
            tab
        });
        watch(&mut ring, 0);
        assert_eq!(ring.model().snapshot.caption, chart.model().snapshot.caption);
    }
}

#[test]
fn conflicts_are_not_blamed_on_failed_writes_if_a_stale_read_can_make_them() {
    let partitioned = |change: fn(&mut Workload)| {
        let mut tab = under_traffic(1, 1, 2);
        let mut workload = tab.cluster().workload;
        change(&mut workload);
        tab.send(Command::Workload(workload));
        tab.click_partition();
        watch(&mut tab, 3_000);
        tab
    };
    let usual = partitioned(|_| {});
    assert!(are_conflicts_from_failed_writes(usual.viewer.lab()));
    assert_eq!(census(&usual).conflicts, 0, "side effects have no diamonds");
    let modifying = partitioned(|workload| workload.modify_share = 1.0);
    assert!(!are_conflicts_from_failed_writes(modifying.viewer.lab()));
    let blind = partitioned(|workload| workload.blind = 0.5);
    assert!(!are_conflicts_from_failed_writes(blind.viewer.lab()) && census(&blind).conflicts > 0);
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
                "A is down, and no new request fails. Every key still has at least 2 of 3 replicas.",
            );
            tab.send(Command::Crash(second));
            assert_says(
                tab.caption(),
                &format!("A and {second} are down, so requests fail on {share} of the ring."),
            );
            watch(&mut tab, 10_000);
            assert_says(drawn(&tab), "no reads or writes");
            assert_says(drawn(&tab), &format!("{share} of the ring"));
            assert!(
                second != D || tab.caption().contains(" of the 10 hot keys "),
                "{}",
                tab.caption()
            );
        }
    }
}

#[test]
fn the_band_says_whether_a_crash_stops_reads_or_writes() {
    for (r, w, words) in [(1, 3, "no writes"), (3, 1, "no reads")] {
        let mut tab = under_traffic(1, 2, 2);
        tab.send(Command::Crash(B));
        assert!(band(&tab).is_empty());
        tab.set_quorum(3, r, w);
        assert_eq!(band(&tab), [words; 3]);
        watch(&mut tab, 3_000);
        assert_says(tab.caption(), "fail on 60% of the ring");
    }
}

#[test]
fn pointing_at_a_range_shows_its_replicas_and_their_count() {
    let mut tab = under_traffic(1, 2, 2);
    tab.send(RunMessage::SetVirtualNodes(TokenChoice::Random(8)));
    tab.send(Message::SwitchTraffic(true));
    tab.show_all_keys();
    tab.click_partition();
    tab.pause();
    assert_says(scene_texts(&tab.scene()).join(" "), "only Ben’s side");
    for (index, range) in all_keys(&tab).reach.ranges.iter().enumerate() {
        tab.send(SelectionMessage::PointAt(Some(index)));
        let names: Vec<String> = range.replicas.iter().map(NodeId::to_string).collect();
        let bens = range
            .replicas
            .iter()
            .filter(|node| tab.model().snapshot.sides[1].contains(node))
            .count();
        let reason = match bens {
            0 | 1 => format!("only Ann’s side Ben reaches {bens} of 3, needs 2"),
            _ => format!("only Ben’s side Ann reaches {} of 3, needs 2", 3 - bens),
        };
        assert_says(drawn(&tab), &format!("{} {reason}", names.join(" ")));
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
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
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_large_store_is_counted_in_bins_and_needs_no_more_shapes() {
    let path_length = |key_count: u32| {
        let mut tab = under_traffic(1, 1, 1);
        let usual = tab.cluster().workload;
        let distribution = ringside_lab::scenario::Distribution::Uniform;
        let filling =
            Workload { keys: 1_000_000, rate: 5_000.0, read_share: 0.0, distribution, ..usual };
        tab.send(Command::Workload(filling));
        tab.click_partition();
        watch(&mut tab, u64::from(key_count) / 5);
        assert!(census(&tab).stored > u64::from(key_count) / 2);
        format!("{:?}", tab.scene().groups).len()
    };
    assert!(path_length(size(6_000, 30_000)) < 2 * path_length(3_000));
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_large_store_gets_no_count_of_conflicts_before_its_keys_are_counted() {
    let mut tab = under_traffic(1, 1, 1);
    tab.click_partition();
    tab.take(Offer::ShareKeys);
    tab.send(Command::Workload(Workload { keys: 20_000, rate: 4_000.0, ..tab.cluster().workload }));
    tab.play_for_ms(2_000);
    tab.look(ViewKind::Versions);
    tab.play();
    tab.look(ViewKind::Ring);
    assert_eq!(tab.model().snapshot.caption.headline, "Counting the keys …");
    assert!(!drawn(&tab).contains("in conflict"));
    tab.wait_ms(500);
    assert_says(tab.caption(), "keys are in conflict.");
}

#[test]
fn counts_wait_for_the_end_of_a_partition_and_the_caption_follows_the_conflicts() {
    let mut tab = under_traffic(1, 1, 1);
    tab.change_settings(|settings| settings.hints.on = true);
    tab.click_partition();
    watch(&mut tab, 8_000);
    tab.send(Message::TakeOffer(Offer::ShareKeys));
    watch(&mut tab, 8_000);
    let has_node_counts = |tab: &Tab| {
        let scene = tab.scene();
        let mut notes = scene.groups.iter().filter(|group| group.key.starts_with("notes"));
        notes.any(|group| !group.shapes.is_empty())
    };
    assert!(!has_node_counts(&tab) && !drawn(&tab).contains("hint"), "{}", drawn(&tab));
    assert_says(drawn(&tab), "keys in conflict");
    assert!(
        !tab.caption().contains("stayed at 0%") && !tab.caption().contains(';'),
        "{}",
        tab.caption()
    );
    tab.send(Command::Heal);
    watch(&mut tab, 200);
    assert!(has_node_counts(&tab));
}
