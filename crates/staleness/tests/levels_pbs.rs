//! Facts about consistency levels in several data centres.

use proptest::prelude::*;
use ringside_staleness::pbs::{
    Clients, Coordinator, Delay, Layout, Legs, Level, Prediction, Preset, ReadsTo, Wars,
};

/// Creates a model of data centres with some replicas each and one more node each, which are 30 ms apart.
fn centres(replicas: &[u16], legs: Legs) -> Wars {
    let of = |(centre, &replicas): (u16, &u16)| vec![centre; replicas.into()];
    let mut regions: Vec<u16> = (0..).zip(replicas).flat_map(of).collect();
    regions.extend(0..replicas.len() as u16);
    let layouts = vec![Layout { weight: 1.0, regions }];
    let legs = Legs { remote_ms: 30.0, layouts, ..legs };
    Wars::new(replicas.iter().sum(), 1, 1, ReadsTo::All, legs).expect("possible settings")
}

fn run(wars: Wars, times_ms: &[f64], trials: u32) -> Prediction {
    let mut prediction = Prediction::new(wars, times_ms, 3).expect("possible times");
    prediction.run(0..trials);
    prediction
}

/// Returns the longest time after a write's acknowledgement at which a read was stale, in milliseconds.
fn longest_stale_ms(wars: Wars) -> f64 {
    run(wars, &[], 4_000).t_visibility(1.0).expect("trials").value_ms
}

fn preset() -> impl Strategy<Value = Preset> {
    prop::sample::select(Preset::ALL.to_vec())
}

fn coordinator() -> impl Strategy<Value = Coordinator> {
    let any = Coordinator::Any { nodes: 0 };
    prop::sample::select(vec![Coordinator::Apart, Coordinator::Replica, any])
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn levels_that_share_a_replica_are_never_stale(
        preset in preset(), coordinator in coordinator(), replicas in prop::collection::vec(1..4_u16, 1..4),
    ) {
        let wars = centres(&replicas, preset.legs()).with_coordinator(coordinator);
        let is_fresh = |wars: &Wars, read, write| {
            longest_stale_ms(wars.clone().with_levels(read, write)) <= 0.0
        };
        prop_assert!(is_fresh(&wars, Level::LocalQuorum, Level::EachQuorum));
        prop_assert!(is_fresh(&wars, Level::EachQuorum, Level::LocalQuorum));
        prop_assert!(is_fresh(&wars, Level::Quorum, Level::Quorum));
        prop_assert!(is_fresh(&wars, Level::LocalOne, Level::All));
        let is_fresh_locally = |wars| is_fresh(wars, Level::LocalQuorum, Level::LocalQuorum);
        let stay = wars.clone().with_clients(Clients::SameRegion);
        prop_assert!(is_fresh_locally(&stay));
        prop_assert_eq!(is_fresh_locally(&wars), replicas.len() == 1);
    }

    /// `ONE`, `QUORUM` and `ALL` are 1, the majority and N, to the bit.
    #[test]
    fn levels_that_count_all_replicas_are_r_and_w(
        (read, write) in (0..3_usize, 0..3_usize),
        n in 1..8_u16,
        preset in preset(),
        coordinator in coordinator(),
        reads_to in prop::sample::select(vec![ReadsTo::All, ReadsTo::Quorum]),
    ) {
        let levels = [(Level::One, 1), (Level::Quorum, n / 2 + 1), (Level::All, n)];
        let (read, r) = levels[read];
        let (write, w) = levels[write];
        let report = |r, w, set: &dyn Fn(Wars) -> Wars| {
            let wars = Wars::new(n, r, w, reads_to, preset.legs()).expect("possible settings");
            run(set(wars.with_coordinator(coordinator)), &[0.0, 1.0, 10.0], 1_000).report()
        };
        let counted = report(r, w, &|wars| wars);
        prop_assert_eq!(report(1, 1, &|wars| wars.with_levels(read, write)), counted);
    }
}

/// Two data centres, every leg 1 ms and 30 ms more between them. A write at `LOCAL_QUORUM` is done after 2 ms
/// and arrives in the other data centre after 31 ms. A read there arrives 1 ms after its beginning, so that it is
/// stale for 28 ms.
#[test]
fn local_quorums_in_two_data_centres_are_stale_until_the_write_arrives() {
    let wars = centres(&[3, 3], Legs::all(Delay::Constant { ms: 1.0 }));
    let wars = wars.with_levels(Level::LocalQuorum, Level::LocalQuorum);
    for coordinator in [Coordinator::Apart, Coordinator::Replica] {
        let wars = wars.clone().with_coordinator(coordinator);
        let points = run(wars, &[0.0, 27.9, 28.0], 20_000).p_consistent();
        assert!((points[0].share.value - 0.5).abs() < 0.015, "{points:?}");
        assert_eq!(points[0].share, points[1].share);
        assert!(points[2].share.value >= 1.0, "{points:?}");
    }
}

/// `LOCAL_QUORUM` waits for 2 ms, `EACH_QUORUM` for a round trip to the other data centre.
#[test]
fn an_each_quorum_costs_a_round_trip_between_data_centres() {
    let wars = centres(&[3, 3], Legs::all(Delay::Constant { ms: 1.0 }));
    let report = run(wars.with_levels(Level::LocalQuorum, Level::EachQuorum), &[], 100).report();
    assert!((report.read_ms[0].value_ms - 2.0).abs() < 0.01, "{report:?}");
    assert!((report.write_ms[0].value_ms - 62.0).abs() < 0.3, "{report:?}");
    assert_eq!(report.k_staleness, [], "the closed form knows no data centres");
}

/// `LOCAL_ONE` in one data centre of three replicas is the paper's N = 3, R = W = 1, whatever else there is:
/// 43.9% fresh at once and 92.5% after 10 ms on LNKD-DISK, and the latencies of table 4.
#[test]
fn a_data_centre_alone_has_the_papers_numbers() {
    let wars = centres(&[3, 3], Preset::LnkdDisk.legs()).with_clients(Clients::SameRegion);
    let wars = wars.with_levels(Level::LocalOne, Level::LocalOne);
    let report = run(wars, &[0.0, 10.0], 100_000).report();
    let [at_once, later] = [0, 1].map(|point| report.p_consistent[point].share.value);
    assert!((at_once - 0.439).abs() < 0.01 && (later - 0.925).abs() < 0.01, "{report:?}");
    let [read_ms, write_ms] =
        [&report.read_ms, &report.write_ms].map(|quantiles| quantiles[2].value_ms);
    assert!((read_ms / 0.66 - 1.0).abs() < 0.05, "{report:?}");
    assert!((write_ms / 10.99 - 1.0).abs() < 0.05, "{report:?}");
}
