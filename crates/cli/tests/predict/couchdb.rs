//! The predictor against the measurements of a real cluster in `tests/couchdb`. docs/accuracy.md has the method.

use ringside_lab::axis::Axis;
use ringside_lab::plot::{Line, Plot, Point, PointSeries, Stroke};
use ringside_planning::report::plot_as_svg;
use ringside_test_files::assert_current;

use super::{number, predict};
use crate::{in_repository, json};

/// The options that describe the experiment: three nodes, and a read through another node than the write.
const AS_MEASURED: [&str; 4] = ["--nodes", "3", "--through", "another"];

/// The reads that began at one time after their writes.
struct Measurement {
    /// R and W.
    sizes: [u32; 2],
    after_ms: f64,
    stale_share: f64,
}

fn measurements() -> Vec<Measurement> {
    let rows = include_str!("../../../../tests/couchdb/stale.csv").lines().skip(1);
    let measurement = |row: &str| {
        let cells: Vec<u32> =
            row.split(',').map(|cell| cell.trim().parse().expect("a number")).collect();
        let [r, w, after_ms, reads, stale] = cells[..] else { panic!("{row} needs five cells") };
        Measurement {
            sizes: [r, w],
            after_ms: after_ms.into(),
            stale_share: f64::from(stale) / f64::from(reads),
        }
    };
    rows.map(measurement).collect()
}

/// Predicts the share of stale reads at each time, from the measured delays alone.
fn predicted(sizes: [u32; 2], times_ms: &[f64], model: &[&str]) -> Vec<f64> {
    let delays = in_repository("tests/couchdb/writes.csv");
    let [r, w] = sizes.map(|size| size.to_string());
    let times = times_ms.iter().map(f64::to_string).collect::<Vec<_>>().join(",");
    let options = [
        "--latency",
        delays.to_str().expect("a path"),
        "-n",
        "3",
        "-r",
        &r,
        "-w",
        &w,
        "--t",
        &times,
    ];
    let summary = predict(&[&options, model].concat());
    (0..times_ms.len())
        .map(|index| 1.0 - number(&summary, &format!("/p_consistent/{index}/value")))
        .collect()
}

#[test]
fn the_prediction_is_within_three_points_of_each_measured_curve() {
    let all = measurements();
    let curves: Vec<&[Measurement]> = all.chunk_by(|one, next| one.sizes == next.sizes).collect();
    assert_eq!(curves.len(), 5);
    for curve in curves {
        let times_ms: Vec<f64> = curve.iter().map(|point| point.after_ms).collect();
        let shares = predicted(curve[0].sizes, &times_ms, &AS_MEASURED);
        let squares = curve
            .iter()
            .zip(shares)
            .map(|(point, share)| (point.stale_share - share) * (point.stale_share - share));
        let rmse_points = 100.0 * (squares.sum::<f64>() / curve.len() as f64).sqrt();
        assert!(rmse_points <= 3.0, "R, W = {:?}: {rmse_points} points", curve[0].sizes);
    }
}

#[test]
fn by_default_a_file_is_predicted_with_the_staler_coordinator() {
    let first = &measurements()[0];
    assert!(first.sizes == [1, 1] && first.after_ms < 1.0 && first.stale_share >= 1.0);
    let times_ms = [0.0, 10.0, 20.0, 40.0];
    let [apart, replica] = ["apart", "replica"]
        .map(|coordinator| predicted([1, 1], &times_ms, &["--coordinator", coordinator]));
    assert!(apart[0] < 0.001 && replica[0] > 0.6, "{apart:?}, {replica:?}");
    let worse: Vec<f64> = apart.iter().zip(replica).map(|(one, other)| one.max(other)).collect();
    assert_eq!(predicted([1, 1], &times_ms, &[]), worse);
}

#[test]
fn advice_must_hold_with_either_coordinator() {
    let delays = in_repository("tests/couchdb/writes.csv");
    let best = |model: &[&str]| {
        let latency = ["advise", "--json", "--latency", delays.to_str().expect("a path")];
        let advice =
            json(&[&latency, &["-n", "3", "--slo", "99% fresh after 0ms"], model].concat());
        (
            number(&advice, "/rows/0/r") + number(&advice, "/rows/0/w"),
            advice["rows"][0]["freshness_model"].clone(),
        )
    };
    assert_eq!(best(&[]), (3.0, "worse_of_apart_and_replica".into()));
    assert_eq!(best(&["--coordinator", "apart"]), (2.0, "apart".into()));
}

#[test]
fn the_manual_has_the_chart() {
    let times_ms: Vec<f64> = (0..=60).map(f64::from).collect();
    let mut plot = Plot::of_lines(
        Axis::linear_ms("time from the acknowledgement to the read", 60.0),
        Axis::shares("stale reads", 1.0),
        Vec::new(),
    );
    for (r, stroke) in [(1, Stroke::Solid), (2, Stroke::Dashed)] {
        let shares = predicted([r, 1], &times_ms, &AS_MEASURED).into_iter().map(Some);
        plot.lines.push(Line::new(
            &format!("R = {r}, predicted"),
            stroke,
            times_ms.iter().copied().zip(shares),
        ));
        let points =
            measurements().into_iter().filter(|point| point.sizes == [r, 1]).map(|point| {
                let value = point.stale_share;
                Point { at: point.after_ms, value, low: value, high: value, ..Point::default() }
            });
        plot.point_series.push(PointSeries {
            name: format!("R = {r}, measured"),
            stroke,
            points: points.collect(),
        });
    }
    let description = "The measured shares of stale reads lie close to the predicted curves.";
    let svg = plot_as_svg("Stale reads in CouchDB with N = 3 and W = 1", description, plot);
    assert_current(in_repository("docs/pictures/couchdb.svg"), &svg);
}
