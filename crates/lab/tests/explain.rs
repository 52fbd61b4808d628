//! Explanations: each test runs commands on a real cluster, and the sentences must name the causes.

use std::collections::BTreeSet;

use ringside_lab::panels::why::{self, Explanation};
use ringside_lab::scenario::LatencyModel;
use ringside_lab::{BUILT_IN, BuiltIn, Command, Lab};
use ringside_sim::EntryKind;
use ringside_store::{Duration, Instant, NodeId, RequestId};

/// Opens three nodes that replicate every key, with R = W = 1 and delays of 10 ms.
fn open() -> Lab {
    let mut scenario =
        BuiltIn::find("healthy").expect("it is built in").scenario().expect("it can be read");
    scenario.cluster.nodes = 3;
    (scenario.cluster.n, scenario.cluster.r, scenario.cluster.w) = (3, 1, 1);
    scenario.network.latency = LatencyModel::Constant(Duration::from_ms(10));
    scenario.network.client_latency = LatencyModel::Constant(Duration::from_ms(1));
    scenario.workload.on = false;
    scenario.store.read_repair = ringside_store::settings::ReadRepair::Off;
    Lab::open(scenario).expect("it can be opened")
}

fn at(ms: u64) -> Instant {
    Instant::ZERO + Duration::from_ms(ms)
}

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);
const C: NodeId = NodeId(2);

fn put(lab: &mut Lab, value: &str, through: NodeId) -> RequestId {
    let key = "cart".to_owned();
    let value = value.to_owned();
    let put = Command::Put { key, value, through: Some(through), ttl: None };
    lab.command(put).expect("a known node").expect("a put is a request")
}

fn get(lab: &mut Lab, through: NodeId) -> RequestId {
    let get = Command::Get { key: "cart".to_owned(), through: Some(through) };
    lab.command(get).expect("a known node").expect("a get is a request")
}

fn explain(lab: &Lab, request: RequestId) -> Explanation {
    why::explain(lab, request).expect("the journal reaches back to it")
}

/// Asserts the heading, followed by the reasons.
#[track_caller]
fn assert_card(explanation: &Explanation, expected: &[&str]) {
    let card: Vec<&String> =
        [&explanation.heading].into_iter().chain(&explanation.reasons).collect();
    assert_eq!(card, expected);
}

/// Asserts that the details contain these parts in this order.
#[track_caller]
fn assert_details(explanation: &Explanation, parts: &[&str]) {
    let text = explanation.details.join("\n");
    let mut rest = text.as_str();
    for part in parts {
        let position = rest.find(part).unwrap_or_else(|| panic!("no {part:?} in:\n{text}"));
        rest = &rest[position + part.len()..];
    }
}

#[test]
fn a_read_is_stale_because_a_link_was_cut() {
    let mut lab = open();
    lab.advance_to(at(1_000));
    put(&mut lab, "bread", A);
    lab.advance_to(at(1_100));
    lab.command(Command::Isolate(C)).expect("C is there");
    lab.advance_to(at(1_200));
    put(&mut lab, "milk", A);
    lab.advance_to(at(1_300));
    let read = get(&mut lab, C);
    lab.advance_to(at(1_400));
    assert_card(
        &explain(&lab, read),
        &[
            "Why did the client at C read bread?",
            "A stored milk, so the write succeeded with W = 1.",
            "The read needed R = 1 answer, and C was first.",
            "A partition kept milk from reaching C.",
        ],
    );
    assert_details(
        &explain(&lab, read),
        &[
            "The client at C began the read of cart at 1.300 s",
            "C coordinated it",
            "needed one answer",
            "the value is bread",
            "It missed milk (A2), acknowledged to the client at A at 1.202 s, 98.0 ms before this read began",
            "C did not have milk (A2): the message with it was lost, because the link from A to C was cut at 1.100 s",
        ],
    );
}

#[test]
fn a_read_is_stale_because_the_write_is_in_flight() {
    let mut lab = open();
    lab.advance_to(at(1_000));
    put(&mut lab, "bread", A);
    lab.advance_to(at(1_003));
    let read = get(&mut lab, B);
    lab.advance_to(at(1_005));
    let parts = ["It missed bread (A1)", "sent at 1.001 s, and due to arrive at 1.011 s"];
    assert_details(&explain(&lab, read), &parts);
    lab.advance_to(at(1_100));
    assert_card(
        &explain(&lab, read),
        &[
            "Why did the client at B read nothing?",
            "A stored bread, so the write succeeded with W = 1.",
            "The read needed R = 1 answer, and B was first.",
            "When B answered, bread was still on its way there.",
        ],
    );
    let parts = ["nothing was found", "it reached B only at 1.011 s"];
    assert_details(&explain(&lab, read), &parts);
}

#[test]
fn a_read_is_stale_because_a_disk_was_lost() {
    let mut lab = open();
    put(&mut lab, "bread", A);
    lab.advance_to(at(100));
    lab.command(Command::Wipe(B)).expect("B is there");
    lab.command(Command::Restart(B)).expect("B is down");
    lab.advance_to(at(200));
    let read = get(&mut lab, B);
    lab.advance_to(at(300));
    assert_eq!(explain(&lab, read).reasons[2], "B had stored bread, but then lost its disk.");
    let parts = ["B had stored bread (A1) at 0.011 s, and lost its disk at 0.100 s"];
    assert_details(&explain(&lab, read), &parts);
}

#[test]
fn a_write_names_the_versions_in_its_context() {
    let mut lab = open();
    put(&mut lab, "bread", A);
    lab.advance_to(at(100));
    get(&mut lab, A);
    lab.advance_to(at(200));
    let write = put(&mut lab, "milk", A);
    lab.advance_to(at(300));
    let reason = explain(&lab, write).reasons.pop().expect("a reason");
    assert_eq!(reason, "The write carried the context of bread, which it replaces.");
}

#[test]
fn a_fresh_read_and_a_write_are_explained() {
    let mut lab = open();
    let write = put(&mut lab, "bread", A);
    lab.advance_to(at(5));
    let explanation = explain(&lab, write);
    assert_card(
        &explanation,
        &[
            "Why did the write succeed?",
            "A stored bread, so the write succeeded with W = 1.",
            "The coordinator did not wait for C and B.",
            "The write carried an empty context, so it replaces nothing.",
        ],
    );
    assert_details(
        &explanation,
        &["A had acknowledged it", "1 of 3", "B did not have bread (A1) yet"],
    );
    lab.advance_to(at(100));
    let read = get(&mut lab, A);
    let open = explain(&lab, read);
    assert_card(
        &open,
        &[
            "Why is the client at A still waiting?",
            "No node has begun to coordinate the request yet.",
        ],
    );
    assert_details(&open, &["The client at A began the read"]);
    lab.advance_to(at(200));
    assert_card(
        &explain(&lab, read),
        &[
            "Why did the client at A read bread?",
            "The write of bread was the last to succeed before the read.",
            "The read needed R = 1 answer, and A was first.",
        ],
    );
    assert_details(&explain(&lab, read), &["The latest acknowledged write was", "bread (A1)"]);
}

#[test]
fn siblings_are_explained_by_the_cut_between_their_writers() {
    let mut lab = open();
    lab.advance_to(at(1_000));
    lab.command(Command::Isolate(C)).expect("C is there");
    lab.advance_to(at(1_100));
    put(&mut lab, "bread", A);
    lab.advance_to(at(1_200));
    put(&mut lab, "milk", C);
    lab.advance_to(at(1_300));
    lab.command(Command::Heal).expect("something is cut");
    lab.command(Command::Quorum { n: 3, r: 3, w: 1 }).expect("three nodes can all be asked");
    lab.advance_to(at(1_400));
    let read = get(&mut lab, B);
    lab.advance_to(at(1_500));
    let parts = [
        "2 siblings",
        "The client at A began the write of bread (A1) at 1.100 s",
        "The client at C began the write of milk (C1) at 1.200 s",
        "C did not have bread (A1): the message with it was lost, because the link from A to C was cut at 1.000 s.",
    ];
    let explanation = explain(&lab, read);
    assert_card(
        &explanation,
        &[
            "Why did the client at B read two values?",
            "The client at A wrote bread, and the client at C wrote milk.",
            "Neither writer had seen the other write.",
            "A partition kept bread from reaching C.",
            "The read heard from B, A and C, and found both versions.",
        ],
    );
    assert_details(&explanation, &parts);
}

#[test]
fn siblings_at_one_node_are_explained_by_a_writer_that_had_not_read() {
    let mut lab = open();
    put(&mut lab, "bread", A);
    lab.advance_to(at(100));
    put(&mut lab, "milk", B);
    lab.advance_to(at(200));
    let read = get(&mut lab, C);
    lab.advance_to(at(300));
    let explanation = explain(&lab, read);
    assert_eq!(explanation.reasons[2], "B already had bread, but the client at B had not read it.");
    let parts = ["B had held bread (A1) since 0.011 s."];
    assert_details(&explanation, &parts);
}

#[test]
fn a_failed_operation_names_the_missing_votes_and_their_causes() {
    let mut lab = open();
    lab.command(Command::Quorum { n: 3, r: 3, w: 3 }).expect("possible");
    lab.advance_to(at(100));
    lab.command(Command::Crash(B)).expect("B is up");
    lab.advance_to(at(200));
    lab.command(Command::Cut(vec![ringside_lab::DirectedLink { from: C, to: A }]))
        .expect("they are there");
    let write = put(&mut lab, "bread", A);
    lab.advance_to(at(3_000));
    assert_card(
        &explain(&lab, write),
        &[
            "Why did the write fail?",
            "The write needed 3 votes, and got 1.",
            "C replied, but a partition blocked the reply.",
            "B was down.",
            "A and C stored bread anyway, so a later read may see it.",
        ],
    );
    assert_details(
        &explain(&lab, write),
        &[
            "only 1 of 3 replicas answered in time, 3 needed",
            "C's answer was lost",
            "because the link from C to A was cut at 0.200 s",
            "The request to B was lost",
            "because B had been stopped since 0.100 s",
        ],
    );
}

/// Counts the words of a sentence. A value in quotes counts as one word, and a sign such as `=` as none.
fn word_count(sentence: &str) -> usize {
    let parts = sentence.split(['“', '”']);
    let unquoted = parts.step_by(2).collect::<Vec<_>>().join("value");
    unquoted.split_whitespace().filter(|word| word.contains(char::is_alphanumeric)).count()
}

/// Asserts that a card is a question with a few short, distinct sentences that contain no times and no dots.
fn assert_is_short(explanation: &Explanation, scenario: &str) {
    let Explanation { heading, reasons, .. } = explanation;
    let context = format!("{scenario}: {heading} {reasons:#?}");
    assert!(heading.starts_with("Why ") && heading.ends_with('?'), "{context}");
    assert!((1..=4).contains(&reasons.len()), "{context}");
    assert_eq!(reasons.iter().collect::<BTreeSet<_>>().len(), reasons.len(), "{context}");
    for reason in reasons {
        assert!(word_count(reason) <= 20, "{context}");
        assert!(reason.ends_with('.') && !reason.contains(". "), "{context}");
        let is_unit = |word: &str| ["s", "ms", "\u{b5}s"].contains(&word);
        assert!(!reason.split([' ', ',', '.']).any(is_unit), "{context}");
        assert!(!reason.contains(" ("), "{context}");
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn every_card_of_the_built_in_scenarios_is_short() {
    const STEP: Duration = Duration::from_ms(250);
    let mut kinds = BTreeSet::new();
    for built_in in BUILT_IN {
        let mut lab = Lab::open(built_in.scenario().expect("it can be read")).expect("it opens");
        let end = Instant::ZERO + lab.scenario().duration;
        while lab.now() < end && lab.entries_written() < 30_000 {
            let mut requests = Vec::new();
            lab.advance_with(lab.now() + STEP, 2_000, &mut |entry| {
                if let EntryKind::Invoked { request, .. } | EntryKind::Returned { request, .. } =
                    entry.kind
                {
                    requests.push(request);
                }
            });
            // A workload repeats itself, so the latest operations of each step are enough.
            for request in requests.into_iter().rev().take(6) {
                let Some(explanation) = why::explain(&lab, request) else { continue };
                assert_is_short(&explanation, built_in.name);
                let card = format!("{} {}", explanation.heading, explanation.reasons.join(" "));
                kinds.extend(KINDS.into_iter().filter(|kind| card.contains(kind)));
            }
        }
    }
    assert_eq!(kinds, BTreeSet::from(KINDS), "every kind of outcome must occur");
}

/// A phrase from the card of each kind of outcome.
const KINDS: [&str; 9] = [
    "was still on its way",
    "A partition kept",
    "was the last to succeed",
    "read two values?",
    "a failed write is not undone",
    "fail?",
    "succeed?",
    "lost?",
    "still waiting?",
];
