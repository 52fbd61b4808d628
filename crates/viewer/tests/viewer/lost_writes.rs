//! The oracle alone decides whether a write is lost. Versions, "Why?" and the reasons of typed examples agree with it.

use proptest::prelude::*;
use proptest::sample::select;
use ringside_lab::answers::{Recorder, Status};
use ringside_lab::panels::why::explain;
use ringside_lab::settings::Order;
use ringside_lab::views::versions::lineage;
use ringside_lab::{Anomaly, Command, Instant, Lab, Person};
use ringside_teaching::example::Script;
use ringside_test_size::large_size;
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Mechanism, Message};

use crate::harness::{A, Tab, assert_says};
use crate::pictures::scene_texts;
use crate::ring::free_play;
use crate::same_screen::presenting;
use crate::versions::written_on_both_sides;

const LINES: [&str; 16] = [
    "Ann writes x = VALUE via A",
    "Ben writes x = VALUE via B",
    "Ann writes x = VALUE via A\nmeanwhile Ben writes x = OTHER via B",
    "Ann writes x = VALUE, lost to B",
    "Ben writes x = VALUE, lost to A C",
    "Ann reads x",
    "Cy reads x",
    "Cy reads x",
    "crash C",
    "restart C",
    "wipe A",
    "wait 10s",
    "clock B -5s",
    "partition A Ann | B C Ben Cy",
    "heal",
    "sync A B",
];

/// Runs an example with last write wins, and checks all views. Returns the values of the lost writes, or `None` if the
/// text is refused.
fn lost_values(lines: &[&str]) -> Option<Vec<String>> {
    let numbered = lines.iter().zip(10..).map(|(line, number)| {
        line.replace("VALUE", &format!("v{number}")).replace("OTHER", &format!("w{number}"))
    });
    let text = ["with last write wins\nR=1 W=1".to_owned()].into_iter().chain(numbered);
    let text = text.collect::<Vec<_>>().join("\n");
    let scenario = Script::parse(&text).ok()?.compile("Example").ok()?.scenario;
    scenario.names.clone().in_texts(|| {
        let end = Instant::ZERO + scenario.duration;
        let mut lab = Lab::open(scenario).expect("it is checked");
        let mut recorder = Recorder::new(&lab);
        while !recorder.advance(&mut lab, end, u64::MAX, &mut |_| {}) {}
        Some(check_views(&recorder, &lab, &text))
    })
}

fn check_views(recorder: &Recorder, lab: &Lab, text: &str) -> Vec<String> {
    let answers = recorder.answers(lab);
    let results = || answers.iter().filter_map(|answer| answer.request_result());
    let explanations: Vec<_> =
        results().filter_map(|result| explain(lab, result.request)).collect();
    let reasons = answers.iter().map(|answer| &answer.reason);
    let reasons = reasons.chain(explanations.iter().flat_map(|explanation| &explanation.reasons));
    let sentences: Vec<&str> = reasons.flat_map(|reason| reason.split(". ")).collect();
    let versions = lineage(lab, "x").versions;
    let mut lost = Vec::new();
    for write in results().filter(|result| result.status == Status::Ok) {
        let Some(value) = &write.written_value else { continue };
        let is_lost = lab
            .anomalies(write.request)
            .iter()
            .any(|anomaly| matches!(anomaly, Anomaly::Lost { .. }));
        for version in versions.iter().filter(|version| version.name() == *value) {
            assert_eq!(version.is_lost, is_lost, "{value} in Versions:\n{text}");
        }
        let says = |fate: &str| {
            sentences.iter().any(|sentence| {
                sentence.contains(&format!("{value} is {fate}"))
                    || (sentence.contains(&format!("{value} came after"))
                        && sentence.contains(&format!("it is {fate}")))
            })
        };
        assert!(!says(if is_lost { "replaced" } else { "lost" }), "{value}: {sentences:?}\n{text}");
        let explanation = explanations.iter().find(|other| other.request == write.request);
        assert!(
            is_lost || !explanation.expect("an explanation").heading.contains("lost"),
            "{text}"
        );
        lost.extend(is_lost.then(|| value.clone()));
    }
    assert_eq!(lab.measured().convergence_ms.lost, lost.len() as u64, "{text}");
    lost
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(large_size(200, 500, 2_000)))]

    #[test]
    fn every_view_calls_a_write_lost_only_where_the_oracle_does(
        lines in prop::collection::vec(select(&LINES[..]), 2..8),
    ) {
        lost_values(&[&lines[..], &["Cy reads x"]].concat());
    }
}

#[test]
fn a_replica_that_is_down_delays_the_verdict_only_if_it_holds_the_write() {
    let [first, second, both, ..] = LINES;
    let count = |lines: &[&str]| lost_values(lines).expect("valid").len();
    assert_eq!(count(&[both, "Cy reads x"]), 1);
    assert_eq!(count(&["crash C", both, "Cy reads x"]), 1);
    assert_eq!(count(&["crash C", first, "wait 10s", second, "Cy reads x"]), 0);
    let on_its_disk =
        ["Ann writes x = VALUE via C, lost to A B", "crash B C", "Ben writes x = VALUE via A"];
    assert_eq!(count(&on_its_disk), 0);
}

#[test]
fn versions_calls_an_ordinary_overwrite_replaced() {
    let ends_with = |second_write: &str| -> Tab {
        let mut tab = presenting(&format!(
            "with last write wins\nview Versions\nAnn writes x = one via A\n{second_write}\nwait 1s"
        ));
        for _ in 0..4 {
            tab.send(ExampleMessage::Next);
            tab.wait_ms(10_000);
        }
        tab
    };
    let texts = scene_texts(&ends_with("wait 5s\nBen writes x = two").scene()).join("\n");
    assert!(texts.contains("replaced") && !texts.contains("lost"), "{texts}");
    let overlapping = ends_with("meanwhile Ben writes x = two via B");
    assert_says(scene_texts(&overlapping.scene()).join("\n"), "lost");
}

fn set_order(tab: &mut Tab, order: Order) {
    tab.change_settings(|settings| settings.versions.order = order);
}

#[test]
fn an_ordinary_overwrite_is_not_lost_across_a_switch_of_the_versioning() {
    for orders in [[Order::Dotted, Order::LastWriteWins], [Order::LastWriteWins, Order::Dotted]] {
        let mut tab = free_play();
        set_order(&mut tab, orders[0]);
        tab.write_at(A, "red");
        tab.play_for_ms(1_000);
        set_order(&mut tab, orders[1]);
        tab.play_for_ms(6_000);
        tab.send(Message::RequestAs(Person::SECOND, Verb::Put));
        tab.play_for_ms(10_000);
        assert_eq!(tab.viewer.lab().lost_writes(), 0, "{orders:?}");
    }
}

#[test]
fn a_sibling_that_a_switch_to_last_write_wins_drops_is_lost() {
    let mut tab = written_on_both_sides();
    set_order(&mut tab, Order::LastWriteWins);
    tab.send(Command::Heal);
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
    tab.play_for_ms(30_000);
    assert_eq!(tab.values_at(A).len(), 1);
    assert_eq!(tab.viewer.lab().lost_writes(), 1);
}

#[test]
fn added_keys_cause_no_conflicts_and_no_lost_writes_under_later_traffic() {
    for order in [Order::Dotted, Order::LastWriteWins] {
        let mut tab = free_play();
        set_order(&mut tab, order);
        tab.look(ViewKind::Merkle);
        tab.send(Offer::AddKeysAndLoseWrite);
        tab.play_for_ms(5_000);
        tab.set_quorum(3, 2, 2);
        tab.send(Message::SwitchTraffic(true));
        tab.play_for_ms(15_000);
        let lab = tab.viewer.lab();
        let phase = lab.traffic_phase().expect("traffic runs");
        assert!(phase.reads > 1_000, "{phase:?}");
        assert_eq!((phase.conflicts, lab.lost_writes()), (0, 0), "{order:?}");
    }
}
