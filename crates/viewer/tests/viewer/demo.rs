//! The live demo: each test is one part of it, as a teacher clicks it after Reset, for three seeds.

use ringside_lab::pace::next_change_before_rest;
use ringside_lab::views::ring::{Topic, Votes};
use ringside_lab::{Command, Contents, Endpoint, NodeId, Person};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{FormMessage, Mechanism, Message};

use crate::harness::{Browser, Tab, assert_says};

/// The seed of a first visit, and two others.
const SEEDS: [u64; 3] = [2_401, 1, 2];

/// The least real time for which a caption must stand so that a class can read it, in milliseconds.
const READABLE_MS: u32 = 900;

/// The real time between two looks at the screen, in milliseconds.
const LOOK_MS: u32 = 50;

/// What the class has seen between an action and the moment at which all its effects were over.
#[derive(Debug, Default)]
struct Seen {
    /// The captions, each with the real time for which it stood, in milliseconds.
    captions: Vec<(String, u32)>,
    votes: Vec<Votes>,
    /// The contents of the messages that moved on the ring, each with its receiver.
    payloads: Vec<(Contents, Endpoint)>,
}

impl Seen {
    /// Asserts that captions with these words stood long enough, in this order.
    #[track_caller]
    fn assert_read(&self, parts: &[&str]) {
        let mut rest = self.captions.as_slice();
        for part in parts {
            let first = rest.iter().position(|(caption, _)| caption.contains(part));
            rest = &rest[first.unwrap_or_else(|| panic!("no {part:?} in {:#?}", self.captions))..];
            let standing = rest.iter().take_while(|(caption, _)| caption.contains(part));
            let real_ms: u32 = standing.map(|(_, real_ms)| real_ms).sum();
            assert!(real_ms >= READABLE_MS, "{part:?} passes too quickly in {:#?}", self.captions);
        }
    }

    #[track_caller]
    fn assert_flew(&self, value: &str, to: NodeId) {
        let is_it = |(contents, receiver): &(Contents, Endpoint)| {
            matches!(contents, Contents::Value(flown) if flown.as_str() == value)
                && *receiver == Endpoint::Node(to)
        };
        assert!(
            self.payloads.iter().any(is_it),
            "{value} did not fly to {to}: {:?}",
            self.payloads
        );
    }
}

/// Sends a click, and watches until the run has been at rest for a moment.
fn click(tab: &mut Tab, message: impl Into<Message>) -> Seen {
    tab.send(message);
    assert!(tab.model().playing, "every action starts the run");
    let mut seen = Seen::default();
    let mut resting_ms = 0;
    while resting_ms < 1_500 {
        let caption = tab.caption();
        match seen.captions.last_mut() {
            Some((last, real_ms)) if *last == caption => *real_ms += LOOK_MS,
            _ => seen.captions.push((caption, LOOK_MS)),
        }
        let model = tab.model();
        seen.votes
            .extend(model.snapshot.ring.answer.as_ref().and_then(|answer| answer.votes.clone()));
        for message in tab.viewer.moving_messages() {
            seen.payloads.extend(message.contents.map(|contents| (contents, message.flight.to)));
        }
        seen.payloads.dedup();
        let request = model.snapshot.frame.operation.as_ref().map(|operation| operation.request);
        let is_at_rest = next_change_before_rest(tab.viewer.lab(), "colour", request).is_none();
        resting_ms = if is_at_rest { resting_ms + LOOK_MS } else { 0 };
        tab.wait_ms(LOOK_MS);
        let real_ms: u32 = seen.captions.iter().map(|(_, real_ms)| real_ms).sum();
        assert!(real_ms < 40_000, "a class does not wait that long: {:#?}", seen.captions);
    }
    seen
}

/// Asserts that the caption offers an action first, and takes it.
#[track_caller]
fn take(tab: &mut Tab, offer: Offer) -> Seen {
    assert_eq!(tab.model().snapshot.offers.first(), Some(&offer), "{}", tab.caption());
    click(tab, offer)
}

fn write(tab: &mut Tab) -> Seen {
    click(tab, Message::Request(Verb::Put))
}

fn partition(tab: &mut Tab) -> Seen {
    let command = tab.model().snapshot.partition_command.clone().expect("the button is enabled");
    click(tab, command)
}

/// Crashes the node that the button crashes, and returns it.
fn crash(tab: &mut Tab) -> NodeId {
    let node = tab.cluster().key.expect("a key").replicas[0].node;
    click(tab, Command::Crash(node)).assert_read(&[&format!("{node} is down.")]);
    node
}

/// Returns a tab after Reset for each seed. All replicas have blue, and the next values are yellow and green.
fn after_reset() -> impl Iterator<Item = Tab> {
    SEEDS.into_iter().map(|seed| {
        let mut tab = Tab::first_visit();
        tab.send(RunMessage::SetSeed(seed));
        tab.send(RunMessage::Reset);
        assert_says(tab.scene().description, "A, B and C (replica): blue");
        tab
    })
}

#[test]
fn the_coordinator_counts_the_votes_and_the_last_one_is_late() {
    for mut tab in after_reset() {
        let seen = write(&mut tab);
        assert!(
            seen.votes
                .iter()
                .any(|votes| (votes.counted.len(), votes.needed, votes.asked) == (1, 2, 3))
        );
        seen.assert_read(&[
            "Ann writes yellow.",
            "Ann’s write succeeds after",
            "came late, after the quorum.",
        ]);
    }
}

#[test]
fn the_side_with_two_replicas_can_write_and_the_other_cannot() {
    for mut tab in after_reset() {
        partition(&mut tab)
            .assert_read(&["Ann reaches 2 of 3 replicas, and Ben 1. Both know blue."]);
        write(&mut tab).assert_read(&["Ann’s write succeeds after"]);
        let seen = take(&mut tab, Offer::WriteAsBen);
        seen.assert_read(&["Ben writes green.", "Ben’s write fails. It got 1 of 2 votes"]);
    }
}

#[test]
fn nobody_reaches_a_crashed_replica_on_their_side() {
    for mut tab in after_reset() {
        crash(&mut tab);
        partition(&mut tab).assert_read(&["Ann reaches 1 of 3 replicas, and Ben 1."]);
    }
}

/// Makes a conflict and merges it.
fn make_and_merge_a_conflict(tab: &mut Tab) {
    let seen = partition(tab);
    let parent = tab.values_at(NodeId(0)).pop().expect("a value");
    seen.assert_read(&[&format!("Both know {parent}.")]);
    let anns = tab.model().form.value.clone();
    write(tab).assert_read(&[&format!("Ann writes {anns}."), "Ann’s write succeeds after"]);
    let bens = tab.model().form.value.clone();
    assert!(anns != parent && bens != parent && anns != bens, "{parent}, {anns}, {bens}");
    take(tab, Offer::WriteAsBen)
        .assert_read(&[&format!("Ben writes {bens}."), "Ben’s write succeeds after"]);
    take(tab, Offer::Heal).assert_read(&["conflicting versions"]);
    let seen = take(tab, Offer::Read);
    let gets_own = tab.outcome().versions[0].value.as_ref() == Some(&anns);
    seen.assert_read(&[if gets_own {
        "and misses its sibling"
    } else {
        "misses Ann’s own write"
    }]);
    take(tab, Offer::ChangeR(1, 3));
    take(tab, Offer::Read)
        .assert_read(&["The read gets siblings", &format!("Each writer replaced {parent}")]);
    let answer = tab.model().snapshot.ring.answer.clone().expect("an answer");
    let mut siblings: Vec<String> = answer.values.into_iter().flatten().collect();
    let merged = siblings.join("+");
    siblings.sort_by_key(|value| *value != anns);
    assert_eq!((siblings, answer.parent), (vec![anns, bens], Some(parent)));
    take(tab, Offer::Merge).assert_read(&["One version replaces the siblings"]);
    for replica in tab.cluster().key.expect("a key").replicas {
        assert_eq!(tab.values_at(replica.node), [merged.as_str()]);
    }
    assert_eq!(tab.model().snapshot.offers, []);
}

#[test]
fn writes_on_both_sides_become_siblings_with_a_common_parent_and_are_merged() {
    for mut tab in after_reset() {
        click(&mut tab, Command::Quorum { n: 3, r: 1, w: 1 });
        make_and_merge_a_conflict(&mut tab);
    }
}

#[test]
fn the_parent_of_siblings_is_not_named_if_a_sibling_has_the_same_value() {
    for mut tab in after_reset() {
        click(&mut tab, Command::Quorum { n: 3, r: 1, w: 1 });
        partition(&mut tab);
        let parent = tab.values_at(NodeId(0)).pop().expect("a value");
        tab.send(FormMessage::SetValue(parent.clone()));
        write(&mut tab);
        take(&mut tab, Offer::WriteAsBen);
        take(&mut tab, Offer::Heal);
        click(&mut tab, Command::Quorum { n: 3, r: 3, w: 1 });
        tab.click_read();
        tab.outcome();
        tab.send(Message::Explain(tab.operation().request));
        let reasons = tab.explanation().reasons.join(" ");
        assert_says(&reasons, &format!("Ann wrote {parent}"));
        assert_says(&reasons, "Neither writer had seen the other write.");
    }
}

#[test]
fn the_conflict_has_two_siblings_whenever_the_teacher_interrupts_the_opening() {
    for real_ms in [0, 9_200, 10_600, 15_600, 19_100, 22_600] {
        let mut tab = Tab::first_visit();
        tab.set_quorum(3, 1, 1);
        tab.wait_ms(real_ms);
        make_and_merge_a_conflict(&mut tab);
    }
}

#[test]
fn a_read_from_the_restarted_replica_is_stale_and_repairs_it() {
    for mut tab in after_reset() {
        let node = crash(&mut tab);
        write(&mut tab).assert_read(&[&format!("No vote came from {node}.")]);
        take(&mut tab, Offer::Restart(node)).assert_read(&[&format!("{node} is stale")]);
        let seen = take(&mut tab, Offer::ReadFrom(node));
        let repaired = format!("Read repair has updated {node}, which now has yellow.");
        seen.assert_read(&["own write, and gets blue, a stale value.", "Read repair: ", &repaired]);
        seen.assert_flew("yellow", node);
    }
}

#[test]
fn a_hint_is_kept_for_a_crashed_replica_and_flies_home() {
    for mut tab in after_reset() {
        click(&mut tab, Message::SwitchMechanism(Mechanism::HintedHandoff, true))
            .assert_read(&["Hinted handoff is on."]);
        let node = crash(&mut tab);
        write(&mut tab).assert_read(&[&format!("keeps a hint for {node}.")]);
        let seen = take(&mut tab, Offer::Restart(node));
        seen.assert_read(&[&format!("delivers its hint to {node}."), "Hinted handoff has updated"]);
        seen.assert_flew("yellow", node);
        assert_eq!(tab.values_at(node), ["yellow"]);
    }
}

#[test]
fn under_a_sloppy_quorum_a_fallback_votes_once_the_sides_suspect_each_other() {
    for mut tab in after_reset() {
        let strict = tab.cluster().read_guarantee.describe_simply();
        click(&mut tab, Message::SwitchMechanism(Mechanism::SloppyQuorum, true));
        assert_ne!(tab.cluster().read_guarantee.describe_simply(), strict);
        let seen = partition(&mut tab);
        seen.assert_read(&[
            "Time skips ahead until the nodes suspect each other.",
            "the sides suspect each other.",
        ]);
        let seen = click(&mut tab, Message::RequestAs(Person::SECOND, Verb::Put));
        seen.assert_read(&["Ben’s write succeeds after"]);
        seen.assert_read(&["Sloppy quorum: the fallback"]);
    }
}

#[test]
fn a_quick_write_under_a_sloppy_quorum_skips_to_the_suspicion_first() {
    for mut tab in after_reset() {
        tab.send(Message::SwitchMechanism(Mechanism::SloppyQuorum, true));
        tab.click_partition();
        tab.send(Message::RequestAs(Person::SECOND, Verb::Put));
        assert_says(tab.notice(), "until the nodes suspected");
        assert!(tab.outcome().ok);
        assert_eq!(tab.operation().client, Person::SECOND.client());
    }
}

#[test]
fn anti_entropy_repairs_the_key_on_the_ring_and_the_merkle_view_shows_that_exchange() {
    for mut tab in after_reset() {
        let node = crash(&mut tab);
        write(&mut tab);
        take(&mut tab, Offer::Restart(node));
        let seen = click(&mut tab, Message::SwitchMechanism(Mechanism::AntiEntropy, true));
        let repaired = format!("Anti-entropy has updated {node}, which now has yellow.");
        seen.assert_read(&["Anti-entropy is on.", "compare their Merkle trees.", &repaired]);
        seen.assert_flew("yellow", node);
        assert!(seen.payloads.iter().any(|(contents, _)| *contents == Contents::Hashes));
        take(&mut tab, Offer::ShowTrees);
        assert_eq!(tab.model().layout.view(), ViewKind::Merkle);
        assert_says(tab.caption(), "had the newer “colour”. Only 1 key of this range was sent.");
    }
}

#[test]
fn the_merkle_view_stays_with_the_key_until_it_is_repaired() {
    for mut tab in after_reset() {
        let node = crash(&mut tab);
        write(&mut tab);
        take(&mut tab, Offer::Restart(node));
        tab.look(ViewKind::Merkle);
        assert_says(tab.caption(), &format!("{node} missed the write"));
        tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
        for _ in 0..1_200 {
            tab.frame();
            assert_says(
                tab.scene().description.split(',').next().expect("two names"),
                &format!(" {node}"),
            );
        }
        assert_eq!(tab.values_at(node), ["yellow"]);
        assert_says(tab.scene().description, "Level 0: both have");
    }
}

#[test]
fn a_new_node_takes_over_some_of_the_keys_and_a_link_repeats_that() {
    for mut tab in after_reset() {
        let seen = click(&mut tab, Message::AddNode);
        let Topic::Join(join) = tab.model().snapshot.ring.topic else {
            panic!("{}", tab.caption())
        };
        let point = format!("F joins, and becomes a replica of {} of 16 keys.", join.keys_to_fetch);
        assert!(
            seen.captions.iter().all(|(caption, _)| caption.starts_with(&point)),
            "{:#?}",
            seen.captions
        );
        seen.assert_read(&["Streaming from", "Streaming is complete."]);
        assert!(seen.payloads.iter().any(|(contents, _)| matches!(contents, Contents::Keys(_))));
        assert!(
            join.keys_to_fetch == 9
                && join.keys_to_fetch == u64::from(tab.cluster().nodes[5].key_count)
        );
        tab.pause();
        assert_eq!(Browser::default().open(&tab.share()).moment(), tab.moment());
    }
}

#[test]
fn a_failed_write_is_announced_and_named_when_it_is_read() {
    for mut tab in after_reset() {
        click(&mut tab, Command::Quorum { n: 3, r: 2, w: 3 });
        crash(&mut tab);
        assert_says(tab.caption(), "no write of this key can reach its quorum.");
        write(&mut tab).assert_read(&["Ann’s write fails."]);
        click(&mut tab, Message::Request(Verb::Get))
            .assert_read(&["The read gets yellow, from the write that failed."]);
        tab.send(Message::Explain(tab.operation().request));
        assert_says(format!("{:?}", tab.explanation()), "is from a write that failed");
    }
}
