use ringside_random::Seed;
use ringside_staleness::pbs::{Prediction, Preset, ReadsTo, Wars};

use super::*;
use crate::latencies::{Bucket, Distribution, Latencies, LatencyData, Series, SeriesKind, Setup};

/// Returns the legs under each assumption, with its words.
fn legs(latencies: &Latencies, rtt: Option<Duration>) -> Result<Vec<(String, Legs)>, String> {
    let models =
        latencies.models(&Setup { rtt, ..Setup::default() }).map_err(|error| error.reason)?;
    Ok(models.all.into_iter().map(|model| (model.assumption, model.legs)).collect())
}

/// Returns the distribution of the sums of two independent legs, counted in whole microseconds.
fn measured(one: &Delay, other: &Delay) -> Distribution {
    let channels = [one, other].map(|leg| leg.to_latency().expect("no table"));
    let sum_us = |id: u64| {
        let mut draws = Seed::new(5).child(id).draws();
        channels.iter().map(|channel| channel.sample_us(&mut draws)).sum::<u64>() as f64
    };
    let bucket = |us: f64| Bucket { from_ms: us / 1e3, to_ms: (us + 1.0) / 1e3, weight: 1.0 };
    let buckets = (0..60_000).map(|id| bucket(sum_us(id))).collect();
    Distribution::new(buckets, true).expect("it has times")
}

fn latencies(series: Vec<(SeriesKind, Distribution)>) -> Latencies {
    let series = series.into_iter().map(|(kind, distribution)| Series {
        name: format!("{kind:?}"),
        kind,
        distribution,
    });
    Latencies {
        summary: String::new(),
        content: LatencyData::Measured(series.collect()),
        notes: Vec::new(),
        is_cassandra: false,
        coordinators: crate::latencies::Coordinators::Unknown,
    }
}

/// Predicts the chances of a fresh read at some times, and the median and the 99th percentile of reads, with N = 1 and
/// R = W = 1 for the latter.
fn predicted(legs: &Legs) -> (Vec<f64>, [f64; 2]) {
    let run = |n| {
        let wars = Wars::new(n, 1, 1, ReadsTo::All, legs.clone()).expect("possible");
        let mut prediction = Prediction::new(wars, &[0.0, 1.0, 5.0, 10.0], 3).expect("possible");
        prediction.run(0..40_000);
        prediction
    };
    let fresh = run(3).p_consistent().iter().map(|point| point.share.value).collect();
    let one = run(1);
    let read_ms =
        [0.5, 0.99].map(|quantile| one.read_latency(quantile).expect("it has run").value_ms);
    (fresh, read_ms)
}

#[test]
fn a_rest_that_no_time_fits_is_no_splitting() {
    let one = |from_ms: f64| {
        let bucket = Bucket { from_ms, to_ms: from_ms, weight: 1.0 };
        Distribution::new(vec![bucket], true).expect("it has a time")
    };
    let latencies = latencies(vec![(SeriesKind::Read, one(0.345)), (SeriesKind::Write, one(0.2))]);
    let split = legs(&latencies, None).expect("both were measured");
    assert!(!split.is_empty());
    for (splitting, legs) in split {
        assert!(Wars::new(3, 1, 1, ReadsTo::All, legs).is_ok(), "{splitting:?}");
    }
}

/// From the round trips of the systems that the PBS paper fitted, as their operators saw them.
#[test]
fn the_papers_predictions_follow_from_round_trips_alone() {
    for preset in [Preset::LnkdDisk, Preset::Ymmr] {
        let truth = preset.legs();
        let reads = measured(&truth.r, &truth.s);
        let writes = measured(&truth.w, &truth.a);
        let latencies = latencies(vec![(SeriesKind::Read, reads), (SeriesKind::Write, writes)]);
        let split = legs(&latencies, None).expect("both were measured");
        assert_eq!(split.len(), 2, "equal ways, and equal answers");
        let (fresh, read_ms) = predicted(&truth);
        let (of_halves, halves_ms) = predicted(&split[0].1);
        let (of_equal, _) = predicted(&split[1].1);
        for (at, fresh) in fresh.iter().enumerate() {
            assert!((of_equal[at] - fresh).abs() < 0.02, "{preset}: {of_equal:?}, not {fresh}");
            assert!(of_halves[at] > fresh - 0.02, "{preset}: equal ways are fresher");
        }
        for (halves_ms, read_ms) in halves_ms.iter().zip(read_ms) {
            assert!((halves_ms / read_ms - 1.0).abs() < 0.06, "{preset}: {halves_ms} {read_ms}");
        }
    }
}

#[test]
fn local_work_needs_the_time_of_the_network() {
    let constant = |ms: f64| {
        let bucket = Bucket { from_ms: ms, to_ms: ms, weight: 9.0 };
        Distribution::new(vec![bucket], true).expect("it has times")
    };
    let local =
        vec![(SeriesKind::LocalRead, constant(3.0)), (SeriesKind::LocalWrite, constant(1.0))];
    let local = latencies(local);
    assert!(legs(&local, None).is_err());
    let rtt = Duration::from_ms(4);
    let split = legs(&local, Some(rtt)).expect("the network is known");
    assert_eq!(split.len(), 1);
    assert!(split[0].0.starts_with("a network round trip takes 4ms"));
    let means = |legs: &Legs| [&legs.w, &legs.a, &legs.r, &legs.s].map(Delay::mean_ms);
    let close = |one: [f64; 4], other: [f64; 4]| {
        one.iter().zip(other).all(|(one, other)| (one - other).abs() < 1e-6)
    };
    assert!(close(means(&split[0].1), [3.0, 2.0, 2.0, 5.0]), "{:?}", means(&split[0].1));

    // A round trip that includes the network leaves the rest to the replica.
    let whole =
        latencies(vec![(SeriesKind::Read, constant(7.0)), (SeriesKind::Write, constant(5.0))]);
    let split = legs(&whole, Some(rtt)).expect("the network is known");
    assert_eq!(split.len(), 3);
    assert!(close(means(&split[0].1), [3.0, 2.0, 2.0, 5.0]), "{:?}", means(&split[0].1));
    let error = legs(&whole, Some(Duration::from_ms(6))).expect_err("the network takes longer");
    assert!(error.starts_with("half of the operations take less than 5.000 ms"), "{error}");
}

#[test]
fn writes_faster_than_an_answer_leave_no_rest() {
    let uniform = |from_ms: f64| {
        let bucket = Bucket { from_ms, to_ms: from_ms * 2.0, weight: 5_000.0 };
        Distribution::new(vec![bucket], true).expect("it has times")
    };
    let latencies =
        latencies(vec![(SeriesKind::Read, uniform(9.0)), (SeriesKind::Write, uniform(1.0))]);
    assert_eq!(legs(&latencies, None).expect("both were measured").len(), 1);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn one_kind_of_operation_stands_for_both_and_an_unclear_choice_is_refused() {
    let some = |weight: f64| {
        let bucket = Bucket { from_ms: 1.0, to_ms: 2.0, weight };
        Distribution::new(vec![bucket], true).expect("it has times")
    };
    for what in [SeriesKind::Read, SeriesKind::Write, SeriesKind::Unknown] {
        assert_eq!(
            legs(&latencies(vec![(what, some(5.0))]), None).map(|models| models.len()),
            Ok(2)
        );
    }
    let inserts_and_updates = vec![
        (SeriesKind::Write, some(5.0)),
        (SeriesKind::Write, some(7.0)),
        (SeriesKind::Read, some(1.0)),
    ];
    assert!(legs(&latencies(inserts_and_updates), None).is_ok());
    let unnamed = vec![(SeriesKind::Unknown, some(5.0)), (SeriesKind::Unknown, some(5.0))];
    let error = legs(&latencies(unnamed), None).expect_err("two without a name");
    assert_eq!(error, "it has Unknown twice, and the two can't be combined: keep only one");
}
