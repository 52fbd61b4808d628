//! Questions that courses ask about Dynamo stores: the runs of the scenarios must give the right answers.

use std::collections::BTreeSet;

use ringside_lab::guarantees::{Strength, read_guarantee};
use ringside_lab::timeline::Timeline;
use ringside_lab::twins::{Companion, TwinSetting};
use ringside_lab::{Focus, Lab};
use ringside_sim::EntryKind;
use ringside_store::{Event, Instant, Key, NodeId, Range};

use super::observe::{run, run_until, run_with, scenario_with};

/// A question with its answer: what the user's reads return, in their order.
struct Answer {
    question: &'static str,
    scenario: &'static str,
    changes: &'static [(&'static str, &'static str)],
    /// The values of each read, with a bar between siblings; empty if no value is found.
    reads: &'static [&'static str],
}

const ANSWERS: [Answer; 18] = [
    Answer {
        question: "X is put and removed on two stand-ins, then Y is put on the returned nodes: what is read?",
        scenario: "lecture-cart",
        changes: &[],
        reads: &["Y | empty", "Y | empty"],
    },
    Answer {
        question: "Two equal copies, and a delete reaches one: does the item come back?",
        scenario: "deleted-stays",
        changes: &[],
        reads: &["book", ""],
    },
    Answer {
        question: "And if something is added to the other copy meanwhile?",
        scenario: "deleted-returns",
        changes: &[],
        reads: &["book", "book, pen"],
    },
    Answer {
        question: "A counter at 0 is incremented on both sides of a cut: what do both siblings say?",
        scenario: "counter",
        changes: &[],
        reads: &["0", "1 | 1"],
    },
    Answer {
        question: "What does it cost to cut a clock of three entries to two?",
        scenario: "truncation",
        changes: &[],
        reads: &["first", "second", "third", "first | third"],
    },
    Answer {
        question: "And with whole clocks?",
        scenario: "truncation",
        changes: &[("store.versions.truncation", "null")],
        reads: &["first", "second", "third", "third"],
    },
    Answer {
        question: "W = 1, the only node with the write loses its disk: can a read of all replicas find it?",
        scenario: "acked-gone",
        changes: &[],
        reads: &["one ticket"],
    },
    Answer {
        question: "Nodes join without streaming: what do clients see, and what after they have left again?",
        scenario: "joined-empty",
        changes: &[],
        reads: &["", "100"],
    },
    Answer {
        question: "And with streaming?",
        scenario: "joined-empty",
        changes: &[("store.streaming.on", "true")],
        reads: &["100", "100"],
    },
    Answer {
        question: "A key lies in the range of the newcomer, another one behind it: are both still found?",
        scenario: "placed-tokens",
        changes: &[],
        reads: &["at 168", "at 207"],
    },
    Answer {
        question: "Two copies, and the rack of the first one loses its power: is the key still found?",
        scenario: "racks",
        changes: &[],
        reads: &["one ticket"],
    },
    Answer {
        question: "And if the ring knows of no racks?",
        scenario: "racks",
        changes: &[("cluster.placement", "null")],
        reads: &[],
    },
    Answer {
        question: "Is LOCAL_QUORUM on both sides enough across data centres, and then EACH_QUORUM for writes?",
        scenario: "local-quorum",
        changes: &[],
        reads: &["10", "15"],
    },
    Answer {
        question: "LOCAL_ONE is acknowledged, and the data centre burns down: what is read?",
        scenario: "data-centre-lost",
        changes: &[],
        reads: &["one ticket"],
    },
    Answer {
        question: "Is LOCAL_QUORUM a cure?",
        scenario: "data-centre-lost",
        changes: &[("cluster.write_level", "LOCAL_QUORUM")],
        reads: &["one ticket"],
    },
    Answer {
        question: "And if the line had broken after the write?",
        scenario: "data-centre-lost",
        changes: &[("events.1.at", "6s")],
        reads: &["two tickets"],
    },
    Answer {
        question: "D2 is written twice on top, without knowledge of each other: which versions are read?",
        scenario: "versions-d1-d5",
        changes: &[],
        reads: &["D2", "D2", "D3 | D4", "D5"],
    },
    Answer {
        question: "A quorum read returns the new value: may a later one return the old?",
        scenario: "not-linearizable",
        changes: &[],
        reads: &["old", "new", "old", "new", "new", "new"],
    },
];

#[test]
fn the_runs_give_the_right_answers() {
    for Answer { question, scenario, changes, reads } in ANSWERS {
        let run = run_with(scenario, changes);
        assert_eq!(run.values_read_by_user(), reads, "{scenario} {changes:?}: {question}");
    }
}

/// The ring N1 to N6 with the racks {N1, N6}, {N2, N5} and {N3, N4}: the second replica after N3 is N5.
#[test]
fn the_second_replica_is_not_in_the_rack_of_the_first() {
    let replicas = |changes| {
        let lab = Lab::open(scenario_with("racks", changes)).expect("a run");
        lab.cluster().preference_list(&Key::new("order")).to_vec()
    };
    assert_eq!(replicas(&[]), [2, 4].map(NodeId));
    assert_eq!(replicas(&[("cluster.placement", "null")]), [2, 3].map(NodeId));
}

/// An unacknowledged write violates no guarantee: the write at `EACH_QUORUM` fails while the line is down.
#[test]
fn each_quorum_for_writes_leaves_no_stale_read_in_the_other_data_centre() {
    let counts = |level| {
        let run = run_with("local-quorum", &[("cluster.write_level", level)]);
        let totals = run.lab.frame(&Focus::default()).totals;
        (totals.stale_reads, totals.writes.failed)
    };
    assert_eq!(counts("LOCAL_QUORUM"), (1, 0));
    assert_eq!(counts("EACH_QUORUM"), (0, 1));
}

#[test]
fn a_write_that_no_replica_holds_any_more_is_counted_as_lost() {
    let lost_at = |seconds: u64| {
        let until = Instant::from_us(seconds * 1_000_000);
        run_until(scenario_with("acked-gone", &[]), until).lab.measured().convergence_ms.lost
    };
    assert_eq!([6, 7, 16].map(lost_at), [0, 1, 1], "it is lost with the disk, at 7 s");
    assert_eq!(run("acked-gone").failed(), 0);
    let safe = run_with("acked-gone", &[("cluster.w", "2")]);
    assert_eq!(safe.lab.measured().convergence_ms.lost, 0);
    assert_eq!(safe.counter("/writes/failed"), 1, "the client is told that nothing is promised");
}

#[test]
fn the_runs_of_the_two_deletes_differ_in_one_act() {
    let open = |name| Timeline::new(Lab::open(scenario_with(name, &[])).expect(name));
    let mut stays = open("deleted-stays");
    let mut returns = open("deleted-returns");
    let events = |run: &Timeline| run.lab().scenario().events.clone();
    let [less, more] = [&stays, &returns].map(events);
    let added: Vec<_> = more.iter().filter(|event| !less.contains(event)).collect();
    assert_eq!((added.len(), more.len() - less.len()), (1, 1));
    let end = Instant::from_us(16_000_000);
    let mut twins = Companion::from_run(returns.clone(), &stays);
    stays.advance_to(end);
    returns.advance_to(end);
    while !twins.follow(&stays) {}
    let first = twins.first_answer_difference().expect("the last read");
    assert_eq!(first.invoked, Instant::from_us(12_000_000), "{first:?}");
}

#[test]
fn a_newcomer_takes_its_range_from_one_node_and_no_other_key_moves() {
    let scenario = scenario_with("placed-tokens", &[]);
    let before = run_until(scenario.clone(), Instant::from_us(6_900_000)).lab;
    let mut lab = before.clone();
    let mut streamed = BTreeSet::new();
    lab.advance_with(Instant::ZERO + scenario.duration, u64::MAX, &mut |entry| {
        if let EntryKind::Node { node, event: Event::StreamBegan { range, source, .. } } =
            &entry.kind
        {
            streamed.insert((*node, *source, *range));
        }
    });
    let at = |position: u128| ((position << 64) / 1_000) as u64;
    let range = Range { start: at(100), end: at(200) };
    let [b, d] = [NodeId(1), NodeId(3)];
    assert_eq!(streamed, BTreeSet::from([(d, b, range)]));
    let keys = |lab: &Lab, node: NodeId| -> BTreeSet<Key> {
        let view = lab.cluster().nodes().nth(node.index()).expect("a node");
        view.disk.iter().map(|(key, _)| key.clone()).collect()
    };
    let [had, has] = [&before, &lab].map(|lab| [0, 1, 2].map(|node| keys(lab, NodeId(node))));
    assert_eq!((&had[0], &had[2]), (&has[0], &has[2]), "A and C keep their keys");
    let moved: BTreeSet<Key> = had[1].difference(&has[1]).cloned().collect();
    assert!(moved.len() > 10 && moved.iter().all(|key| range.contains(key.position())));
    assert_eq!(moved, keys(&lab, d));
}

#[test]
fn a_twin_with_streaming_finds_what_the_run_does_not() {
    let mut shown = Timeline::new(Lab::open(scenario_with("joined-empty", &[])).expect("built in"));
    let on = TwinSetting::find("Streaming", "on").expect("a knob");
    let mut twin = Companion::twin(&shown, on).expect("it can be switched on");
    shown.advance_to(Instant::from_us(14_000_000));
    while !twin.follow(&shown) {}
    let first = twin.first_answer_difference().expect("the read of the savings");
    assert!(first.answers[1].contains("100") && !first.answers[0].contains("100"), "{first:?}");
}

#[test]
fn no_read_is_guaranteed_the_last_write_while_its_owners_are_empty() {
    let strength = |seconds: u64| {
        let until = Instant::from_us(seconds * 1_000_000);
        read_guarantee(&run_until(scenario_with("joined-empty", &[]), until).lab).strength()
    };
    assert_eq!([2, 11, 25].map(strength), [Strength::Kept, Strength::Broken, Strength::Kept]);
}
