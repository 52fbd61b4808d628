//! After a write, Compare's Predicted and the report predict with one model.

use proptest::prelude::*;
use proptest::sample::select;
use ringside_lab::Lab;
use ringside_lab::format::percent;
use ringside_lab::pbs::Prediction;
use ringside_lab::story::Picture;
use ringside_lab::views::staleness::model_parameters;
use ringside_planning::compare::QuorumChoice;
use ringside_planning::report::{ReportFormat, Subject, report};
use ringside_test_size::large_size;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::worker::WorkerKind;
use ringside_viewer::{LayoutMessage, Message};
use serde_json::{Value, json};

use crate::harness::{Tab, assert_says};

/// The trials of a report's prediction.
const REPORT_TRIALS: u32 = 200_000;

fn scenario(centres: u16, zones: u16, levels: [&str; 2], home: Option<u16>) -> Value {
    let racks: Vec<u16> = (0..3 * centres).map(|node| node / centres % zones).collect();
    json!({
        "cluster": {
            "nodes": 3 * centres,
            "n": 2 * centres,
            "placement": {"replicas": vec![2; centres.into()], "racks": racks},
            "read_level": levels[0],
            "write_level": levels[1],
        },
        "network": {
            "latency": {"uniform": {"min": "1ms", "max": "5ms"}},
            "regions": {"count": centres, "apart": "40ms"},
        },
        // Compare is about the run under traffic, whose clients may choose other coordinators than the user does.
        "load": {"rate": 50},
        "clients": {"centre": home.filter(|home| *home < centres)},
    })
}

fn after_a_write(scenario: &Value) -> Tab {
    let mut tab = Tab::first_visit();
    tab.drop_file("cluster.json", &scenario.to_string());
    tab.pause();
    show_after_a_write(&mut tab);
    tab
}

fn show_after_a_write(tab: &mut Tab) {
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::AfterWrite));
}

/// Returns the chance of a fresh read right after a write, with the seed that all predictions use.
fn fresh_at_once(lab: &Lab, trials: u32) -> f64 {
    let wars = model_parameters(lab).expect("a model").wars;
    let mut prediction = Prediction::new(wars, &[0.0], 1).expect("a valid time");
    prediction.run(0..trials);
    prediction.report().p_consistent[0].share.value
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(large_size(4, 8, 100)))]

    #[test]
    fn the_curve_a_row_and_the_report_agree(
        centres in 1..=3_u16,
        zones in 1..=3_u16,
        levels in prop::array::uniform2(select(&["ONE", "QUORUM", "LOCAL_ONE", "LOCAL_QUORUM"][..])),
        home in prop::option::of(0..3_u16),
        row in any::<prop::sample::Index>(),
    ) {
        let mut tab = after_a_write(&scenario(centres, zones, levels, home));
        tab.run_worker_until(WorkerKind::Predictor, |model| model.snapshot.predictions.curve().is_some());
        let mut lab = tab.viewer.lab().clone();
        let curve = tab.model().snapshot.predictions.curve().cloned().expect("it has arrived");
        prop_assert_eq!(curve.fresh[0].1.value.to_bits(), fresh_at_once(&lab, curve.trials).to_bits());

        let text = report(&Subject { run: &lab, other: None, base_url: None }, ReportFormat::Markdown);
        let share = percent(fresh_at_once(&lab, REPORT_TRIALS));
        assert_says(text, &format!("| fresh right after a write | {share} "));

        // A row predicts what the run would have with the row's levels.
        let choice = *row.get(&QuorumChoice::in_force(&lab).rows(lab.cluster().placement()));
        tab.show_predictions();
        tab.run_worker_until(WorkerKind::Predictor, |model| model.snapshot.predictions.row(choice).is_some());
        let forecast = tab.model().snapshot.predictions.row(choice).cloned().expect("it has arrived");
        lab.command(choice.command()).expect("the row can be applied");
        prop_assert_eq!(forecast.fresh[0].1.value.to_bits(), fresh_at_once(&lab, forecast.trials).to_bits());
    }
}

#[test]
fn local_quorums_with_clients_in_one_centre_are_predicted_to_be_fresh() {
    let mut tab = after_a_write(&scenario(2, 1, ["LOCAL_QUORUM"; 2], Some(0)));
    tab.run_worker_until(WorkerKind::Predictor, |model| {
        model.snapshot.predictions.curve().is_some()
    });
    let fresh = tab.model().snapshot.predictions.curve().expect("it has arrived").fresh[0].1.value;
    assert!(fresh >= 1.0, "{fresh}");
}

#[test]
fn the_previous_curve_skips_a_setting_that_lasted_half_a_second() {
    let mut tab = Tab::scenario("latency-alone");
    tab.play_for_ms(3_000);
    tab.set_quorum(3, 2, 1);
    tab.play_for_ms(500);
    tab.set_quorum(3, 2, 2);
    show_after_a_write(&mut tab);
    tab.run_worker_until(WorkerKind::Predictor, |model| {
        model.snapshot.predictions.previous_curve.is_some()
    });
    let (quorum, _) =
        tab.model().snapshot.predictions.previous_curve.clone().expect("it has arrived");
    assert_eq!([quorum.r(), quorum.w()], [1, 1]);
}

#[test]
fn after_a_write_names_a_partition_and_offers_no_larger_w() {
    let mut tab = Tab::first_visit();
    tab.send(Message::SwitchTraffic(true));
    tab.set_quorum(3, 1, 1);
    tab.click_partition();
    show_after_a_write(&mut tab);
    tab.play_for_ms(4_000);
    assert_says(tab.caption(), "No write crosses the partition.");
    let offers = tab.model().snapshot.offers.clone();
    assert!(!offers.iter().any(|offer| matches!(offer, Offer::ChangeW(..))), "{offers:?}");
}
