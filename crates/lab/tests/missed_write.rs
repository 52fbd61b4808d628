//! The caption, "Why?", the reasons of typed examples and Messages must all name the same missed write.

use proptest::prelude::*;
use ringside_lab::answers::{Answer, Recorder};
use ringside_lab::frame::{Frame, OperationFrame};
use ringside_lab::panels::why::explain;
use ringside_lab::timeline::Timeline;
use ringside_lab::views::messages::related_operations;
use ringside_lab::views::ring::{Narration, ring_frame};
use ringside_lab::{Anomaly, Focus, Lab, Scenario};
use ringside_store::{Instant, RequestId};
use serde_json::{Value as Json, json};

/// One person's write in a round.
#[derive(Clone, Debug)]
struct Write {
    delay_ms: usize,
    through: &'static str,
    quorum: u16,
}

/// Ann and Ben write at about the same time, and both writes are lost on their way to C. Then Cy reads from one node.
#[derive(Clone, Debug)]
struct Round {
    writes: [Write; 2],
    read_from: &'static str,
}

fn write() -> impl Strategy<Value = Write> {
    (0..4_usize, prop::sample::select(vec!["A", "B"]), 1..=2_u16)
        .prop_map(|(delay_ms, through, quorum)| Write { delay_ms, through, quorum })
}

fn round() -> impl Strategy<Value = Round> {
    ([write(), write()], prop::sample::select(vec!["A", "B", "C"]))
        .prop_map(|(writes, read_from)| Round { writes, read_from })
}

/// Returns the rounds as a scenario in which every write has its own value. The last read is from C, so it is stale.
fn scenario(rounds: &[Round], order: &str, seed: u64) -> Scenario {
    let request =
        |ms: usize, request: Json| json!({"at": format!("{ms}ms"), "do": {"request": request}});
    let mut events = vec![json!({"at": "0ms", "do": {"preload": {"key": "x", "value": "old"}}})];
    for (index, round) in rounds.iter().enumerate() {
        let start_ms = 1_000 * (index + 1);
        let mut writes: Vec<_> = ["Ann", "Ben"].into_iter().zip(&round.writes).collect();
        writes.sort_by_key(|(_, write)| write.delay_ms);
        for (person, write) in writes {
            let put = json!({
                "person": person, "operation": "put", "key": "x", "value": format!("{person}{index}"),
                "through": write.through, "quorum": write.quorum, "lost_to": ["C"],
            });
            events.push(request(start_ms + write.delay_ms, put));
        }
        let node = if index + 1 == rounds.len() { "C" } else { round.read_from };
        let get =
            json!({"person": "Cy", "operation": "get", "key": "x", "through": node, "quorum": 1});
        events.push(request(start_ms + 500, get));
    }
    let scenario = json!({
        "seed": seed,
        "names": {"nodes": ["A", "B", "C"], "people": ["Ann", "Ben", "Cy"]},
        "store": {"read_repair": "off", "versions": {"order": order}},
        "events": events,
    });
    Scenario::parse(&scenario.to_string()).expect("it is valid")
}

fn frame(lab: &Lab, request: RequestId) -> Frame {
    lab.frame(&Focus { key: Some("x".to_owned()), operation: Some(request) })
}

fn operation(lab: &Lab, request: RequestId) -> OperationFrame {
    frame(lab, request).operation.expect("the journal reaches back")
}

/// Returns the word that follows `prefix` in `text`.
fn word_after(text: &str, prefix: &str) -> Option<String> {
    let (_, rest) = text.split_once(prefix)?;
    rest.split(|letter: char| !letter.is_alphanumeric()).next().map(str::to_owned)
}

/// Returns the value of the missed write according to each place that names it.
fn named_values(
    timeline: &mut Timeline,
    read: RequestId,
    answer: &Answer,
) -> Vec<(&'static str, Option<String>)> {
    let related = related_operations(timeline.lab(), &operation(timeline.lab(), read));
    let diagram = timeline.messages(&related);
    let labelled = diagram.missed_writes.iter().find(|missed| missed.read == read);
    let lab = timeline.lab();
    let ring = ring_frame(lab, &frame(lab, read), Narration::WithoutRepairs);
    let missed = ring.answer.expect("the read is selected").missed;
    let why = explain(lab, read).expect("the journal reaches back");
    vec![
        ("the ring", missed.into_iter().next_back().flatten()),
        ("Why?", word_after(&why.reasons[0], " stored ")),
        ("the details of Why?", word_after(&why.details.join(" "), "It missed ")),
        ("the typed example", word_after(&answer.reason, "write of ")),
        ("Messages", related.get(1).and_then(|write| operation(lab, *write).value)),
        ("the label in Messages", labelled.and_then(|missed| operation(lab, missed.write).value)),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn every_view_names_the_same_missed_write(
        rounds in prop::collection::vec(round(), 1..4),
        order in prop::sample::select(vec!["dotted", "plain", "last_write_wins"]),
        seed in 0..1_000_u64,
    ) {
        let mut lab = Lab::open(scenario(&rounds, order, seed)).expect("it can be opened");
        let mut recorder = Recorder::new(&lab);
        let has_ended = recorder.advance(&mut lab, Instant::from_us(5_000_000), u64::MAX, &mut |_| {});
        prop_assert!(has_ended);
        let mut stale_reads = 0;
        let answers = recorder.answers(&lab);
        let mut timeline = Timeline::new(lab);
        for answer in answers {
            let request = answer.request_result().expect("nothing is shown").request;
            let anomalies = operation(timeline.lab(), request).anomalies;
            if anomalies.iter().any(|anomaly| matches!(anomaly, Anomaly::Stale { .. })) {
                stale_reads += 1;
                let named = named_values(&mut timeline, request, &answer);
                let agree = named.iter().all(|(_, value)| value.is_some() && *value == named[0].1);
                prop_assert!(agree, "{named:?}");
            }
        }
        prop_assert!(stale_reads > 0);
    }
}
