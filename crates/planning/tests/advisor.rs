//! The advisor against the numbers of the PBS paper, and against a run of one of its rows.

use ringside_lab::Lab;
use ringside_lab::views::staleness::model_parameters;
use ringside_planning::advisor::{
    Advice, AdviceRow, Advisor, AdvisorSlo, Band, Deployment, Failure,
};
use ringside_planning::latencies::{self, Coordinators, Options, Setup};
use ringside_sim::CoordinatorChoice;
use ringside_staleness::pbs::{Delay, Legs, Preset, ReadsTo, Through};
use ringside_store::{Duration, Instant};

const TRIALS: u32 = 200_000;

fn advisor(deployment: Deployment, slo: &str, n: u16, down: u16) -> Advisor {
    let slo = slo.parse().expect("an objective");
    Advisor::new(deployment, slo, 1..=n, down, 2012).expect("possible")
}

fn advice(legs: Legs, slo: &str, n: u16, down: u16, trials: u32) -> Advice {
    let mut advisor = advisor(Deployment::new(legs), slo, n, down);
    advisor.run(0..trials);
    advisor.advice()
}

fn row(advice: &Advice, sizes: (u16, u16, u16)) -> &AdviceRow {
    let is_it = |row: &&AdviceRow| (row.facts.n, row.facts.r, row.facts.w) == sizes;
    advice.rows.iter().find(is_it).unwrap_or_else(|| panic!("no row {sizes:?}"))
}

fn is_near(band: Option<Band>, expected: f64, share: f64) -> bool {
    let band = band.expect("a known percentile");
    (band.low / expected - 1.0).abs() < share && band.low.to_bits() == band.high.to_bits()
}

/// Bailis et al., VLDB 2012, section 5.6, table 4, at N = 3: read and write latency at the 99.9th percentile; and the
/// consistency at once of section 5.5. The exact t-visibility is that of `exact_pbs.rs`.
#[test]
fn the_published_rows_come_out_where_they_belong() {
    let ssd = [
        ((1, 1), 0.66, 0.66),
        ((1, 2), 0.66, 1.63),
        ((2, 1), 1.63, 0.65),
        ((2, 2), 1.62, 1.64),
        ((3, 1), 4.14, 0.65),
        ((1, 3), 0.65, 4.09),
    ];
    let disk = [
        ((1, 1), 0.66, 10.99),
        ((1, 2), 0.65, 20.97),
        ((2, 1), 1.63, 10.9),
        ((2, 2), 1.64, 20.96),
        ((3, 1), 4.12, 10.89),
        ((1, 3), 0.65, 112.65),
    ];
    let presets = [(Preset::LnkdSsd, ssd, 0.974, 1.97), (Preset::LnkdDisk, disk, 0.439, 52.0)];
    for (preset, rows, at_once, visible_ms) in presets {
        let advice = advice(preset.legs(), "99.9% fresh after 10ms", 3, 0, TRIALS);
        for ((r, w), read_ms, write_ms) in rows {
            let figures = &row(&advice, (3, r, w)).all_up;
            assert!(is_near(figures.read_ms.p99_9, read_ms, 0.05), "{preset} {r} {w}: {figures:?}");
            assert!(
                is_near(figures.write_ms.p99_9, write_ms, 0.05),
                "{preset} {r} {w}: {figures:?}"
            );
            assert_eq!(figures.p_fresh[0].share.low >= 1.0, r + w > 3, "{preset} {r} {w}");
        }
        let figures = &row(&advice, (3, 1, 1)).all_up;
        assert!((figures.p_fresh[0].share.low - at_once).abs() < 0.01, "{preset}: {figures:?}");
        assert!(is_near(figures.t_visibility_ms.p99_9, visible_ms, 0.08), "{preset}: {figures:?}");
    }
}

#[test]
fn choices_that_meet_the_slo_come_first_and_the_cheapest_of_them_at_the_top() {
    let slo = "95% fresh after 10ms, read p99 <= 3ms, write p99 <= 35ms";
    let advice = advice(Preset::LnkdDisk.legs(), slo, 4, 1, 20_000);
    assert_eq!(advice.rows.len(), 1 + 4 + 9 + 16);
    let costs: Vec<(bool, u64)> = advice
        .rows
        .iter()
        .map(|row| (!row.meets_slo(), row.messages.read + row.messages.write))
        .collect();
    let met = advice.passing_count();
    assert!(met > 0 && costs[..met].is_sorted() && costs[met..].iter().all(|(fails, _)| *fails));
    // A single replica is always fresh, but does not survive the failure of a node.
    let alone = row(&advice, (1, 1, 1));
    assert_eq!(alone.failures, [Failure::NoReads { down: 1 }, Failure::NoWrites { down: 1 }]);
    // With one of three replicas down, R = 1 and W = 2 overlap on the two that are left.
    let degraded = row(&advice, (3, 1, 2)).with_nodes_down.as_ref().expect("two are enough");
    assert!(degraded.p_fresh[0].share.low >= 1.0);
    assert!(row(&advice, (3, 1, 2)).all_up.p_fresh[0].share.low < 0.95);
    assert_eq!(row(&advice, (3, 1, 3)).with_nodes_down, None);
    // R = 2 and W = 3 of four are never stale, and faster than a single replica, so N = 1 is not on the front.
    let front = |sizes| row(&advice, sizes).is_on_pareto_front;
    assert!(front((4, 1, 1)) && front((4, 2, 3)) && !front((1, 1, 1)) && !front((3, 3, 3)));
}

#[test]
fn the_range_of_two_measurements_holds_both_and_the_worse_one_decides() {
    let mut deployment = Deployment::new(Preset::LnkdSsd.legs());
    deployment.models.push(Preset::LnkdDisk.legs().into());
    let mut both = advisor(deployment, "write p99 <= 2ms", 2, 0);
    both.run(0..4_000);
    let both = both.advice();
    let [ssd, disk] = [Preset::LnkdSsd, Preset::LnkdDisk]
        .map(|preset| advice(preset.legs(), "write p99 <= 2ms", 2, 0, 4_000));
    for sizes in [(2, 1, 1), (2, 2, 1)] {
        let [one, other] =
            [&ssd, &disk].map(|advice| row(advice, sizes).all_up.write_ms.p99.expect("known").low);
        let range = row(&both, sizes).all_up.write_ms.p99.expect("known");
        assert_eq!((range.low.to_bits(), range.high.to_bits()), (one.to_bits(), other.to_bits()));
        assert!(row(&ssd, sizes).meets_slo() && !row(&both, sizes).meets_slo());
    }
}

/// Percentiles of a node, of which one in a hundred takes anything from 3 to 21 ms.
const NODETOOL: &str = "Percentile Read Latency Write Latency\n(micros) (micros)\n50% 943 263\n75% 1358 455\n\
                        95% 2347 1630\n98% 3379 2347\n99% 4866 2816\nMin 183 61\nMax 129558 20924\n";

/// Returns the advice for up to three replicas from a file.
fn measured(text: &str, setup: Setup, slo: &str, down: u16) -> Advice {
    let latencies = latencies::read("x", text.as_bytes(), &Options::default()).expect("a file");
    let mut advisor =
        advisor(Deployment::new(latencies.models(&setup).expect("operations")), slo, 3, down);
    advisor.run(0..20_000);
    advisor.advice()
}

fn is_within(band: Option<Band>, [low, high]: [f64; 2]) -> bool {
    band.is_some_and(|band| {
        (band.low / low - 1.0).abs() < 0.02 && (band.high / high - 1.0).abs() < 0.02
    })
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn what_nobody_measured_decides_nothing() {
    let verdict =
        |slo: &str, sizes| row(&measured(NODETOOL, Setup::default(), slo, 0), sizes).verdict();
    assert_eq!(verdict("90% fresh after 10ms", (3, 1, 1)), "yes");
    assert_eq!(verdict("99.8% fresh after 10ms", (3, 1, 1)), "not measured");
    assert_eq!(verdict("99.8% fresh after 30ms", (3, 1, 1)), "yes", "no write took that long");
    assert_eq!(verdict("read p99.9 <= 1s", (3, 1, 1)), "not measured");
    // The 99th percentile of the slower of two replicas is the 99.5th of one: above 4 ms, and nobody knows how far.
    assert_eq!(verdict("read p99 <= 5ms", (3, 2, 2)), "not measured");
    assert_eq!(verdict("read p99 <= 3ms", (3, 2, 2)), "no");
}

#[test]
fn a_choice_that_fails_only_with_a_node_down_has_the_figure() {
    let all = Setup { reads_to: Some(ReadsTo::All), ..Setup::default() };
    let advice = measured(NODETOOL, all, "read p99 <= 3ms", 1);
    let quorum = row(&advice, (3, 2, 2));
    assert!(is_within(quorum.all_up.read_ms.p99, [1.358 / 1.2, 2.347]), "{quorum:?}");
    assert!(
        quorum.reasons()[0].starts_with("read p99 <= 3ms: at least 4.0"),
        "{:?}",
        quorum.reasons()
    );
    assert!(quorum.reasons()[0].ends_with("ms with 1 node down"));
}

#[test]
fn reads_of_cassandra_ask_only_their_quorum() {
    let advice = measured(NODETOOL, Setup::default(), "stale <= 1%", 0);
    let one = row(&advice, (3, 1, 1));
    assert!(is_within(one.all_up.read_ms.p99, [4.866 / 1.2, 4.866]), "{one:?}");
    assert_eq!((one.messages.read, one.messages.write), (2, 6));
}

#[test]
fn the_level_that_was_measured_is_predicted_as_it_was_measured() {
    for reads_to in [ReadsTo::All, ReadsTo::Quorum].map(Some) {
        let setup = Setup { level: "QUORUM".parse().ok(), reads_to, ..Setup::default() };
        let advice = measured(NODETOOL, setup, "stale <= 1%", 0);
        let figures = &row(&advice, (3, 2, 2)).all_up;
        assert!(is_within(figures.read_ms.p99, [4.866 / 1.2, 4.866]), "{figures:?}");
        assert!(is_within(figures.write_ms.p99, [2.816 / 1.2, 2.816]), "{figures:?}");
        assert_eq!(
            row(&advice, (3, 3, 3)).all_up.write_ms.p99,
            None,
            "no write waited for the slowest"
        );
    }
}

#[test]
fn the_range_of_a_percentile_is_that_of_its_own_bucket() {
    let buckets = [("1", 8_000), ("4", 9_800), ("5", 10_000), ("+Inf", 10_000)];
    let text =
        buckets.map(|(le, count)| format!("read_ms_bucket{{le=\"{le}\"}} {count}\n")).concat();
    let advice = measured(&text, Setup::default(), "stale <= 1%", 0);
    let reads = row(&advice, (1, 1, 1)).all_up.read_ms;
    assert!(
        is_within(reads.p99, [4.0, 5.0]) && reads.p50.is_some_and(|band| band.high < 1.02),
        "{reads:?}"
    );
}

#[test]
fn the_default_slo_requires_two_replicas() {
    let advice = advice(Preset::LnkdSsd.legs(), &AdvisorSlo::default().to_string(), 4, 1, 4_000);
    assert!(
        advice.passing_count() > 0
            && advice
                .rows
                .iter()
                .filter(|row| row.meets_slo())
                .all(|row| row.guaranteed_replicas() >= 2)
    );
    assert_eq!(row(&advice, (2, 1, 1)).reasons(), ["replicas >= 2: 1"]);
}

#[test]
fn parts_of_the_work_make_the_whole_advice() {
    let legs = || Deployment::new(Preset::Ymmr.legs());
    let mut whole = advisor(legs(), "stale <= 1%", 3, 1);
    whole.run(0..3_000);
    let mut half = advisor(legs(), "stale <= 1%", 3, 1);
    let mut other = half.clone();
    half.run(0..1_000);
    other.run(1_000..3_000);
    half.merge(&other).expect("other trials of the same");
    assert_eq!(half.advice(), whole.advice());
    let of = |n| {
        let slo = "stale <= 1%".parse().expect("an objective");
        let mut part = Advisor::new(legs(), slo, n, 1, 2012).expect("possible");
        part.run(0..3_000);
        part.advice()
    };
    let mut joined = of(3..=3);
    joined.join(of(1..=2));
    assert_eq!(joined, whole.advice());
}

/// A run of a minute with about 22,000 reads. Their 99th percentile has a standard deviation of about 2%, and so has the
/// number of stale ones.
#[test]
fn a_run_of_a_row_measures_what_the_row_predicts() {
    let mut deployment = Deployment::new(Preset::LnkdDisk.legs());
    deployment.write_every = Duration::from_ms(200);
    let mut advisor = advisor(deployment, "99% fresh after 20ms", 3, 0);
    advisor.run(0..TRIALS);
    let advice = advisor.advice();
    for sizes in [(3, 1, 1), (3, 2, 1)] {
        let row = row(&advice, sizes);
        let scenario = advisor.deployment().scenario(row).expect("a scenario");
        assert_eq!(scenario.cluster.coordinator, CoordinatorChoice::Apart);
        let end = Instant::ZERO + scenario.duration;
        let mut lab = Lab::open(scenario).expect("a run");
        assert_eq!(
            model_parameters(&lab).map(|parameters| parameters.wars.legs().clone()),
            Ok(Preset::LnkdDisk.legs())
        );
        lab.advance_to(end);
        let report = lab.summary().report();
        let staleness = lab.measured().staleness;
        let measured = staleness.stale_rate.expect("reads");
        println!("{sizes:?}: {measured} stale, {:?}", row.all_up.p_stale);
        assert!((measured / row.all_up.p_stale.low - 1.0).abs() < 0.15, "{sizes:?}");
        for (operations, predicted) in
            [(&report.reads, row.all_up.read_ms), (&report.writes, row.all_up.write_ms)]
        {
            let latency = operations.latency_ms;
            println!("{sizes:?}: {latency:?}, {predicted:?}");
            assert!(is_near(predicted.p50, latency.p50.expect("operations"), 0.03), "{sizes:?}");
            assert!(is_near(predicted.p99, latency.p99.expect("operations"), 0.1), "{sizes:?}");
        }
        // Some operations are still on their way.
        let sent = |kind| report.messages.sent.get(kind).copied().unwrap_or(0);
        let each = |ok: u64, messages: u64| (messages as f64 / ok as f64 - 6.0).abs() < 0.05;
        assert_eq!((row.messages.read, row.messages.write), (6, 6));
        assert!(each(report.reads.ok, sent("read") + sent("read_answer")));
        assert!(each(report.writes.ok, sent("write") + sent("write_ack")));
    }
}

/// Every node is a replica, and each client always uses the same node, which is the case that the guarantee covers.
#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_client_that_always_asks_one_replica_has_monotonic_reads_where_a_row_says_so() {
    let legs = Legs::slow_writes(
        Delay::Exponential { mean_ms: 200.0 },
        Delay::Exponential { mean_ms: 2.0 },
    );
    let mut deployment = Deployment::new(legs);
    deployment.write_every = Duration::from_ms(200);
    let mut advisor = advisor(deployment, "stale <= 1%", 4, 0);
    advisor.run(0..1_000);
    for row in advisor.advice().rows.iter().filter(|row| row.facts.n == 4 && row.facts.w == 1) {
        let mut scenario = advisor.deployment().scenario(row).expect("a scenario");
        scenario.cluster.coordinator = CoordinatorChoice::Fixed;
        scenario.cluster.nodes = 4;
        // Enough that not all of them ask the same node.
        scenario.workload.clients = 12;
        let end = Instant::ZERO + scenario.duration;
        let mut lab = Lab::open(scenario).expect("a run");
        lab.advance_to(end);
        let backward = lab.measured().sessions.monotonic_reads;
        assert_eq!(backward == 0, row.has_monotonic_reads(), "R = {}: {backward}", row.facts.r);
    }
}

#[test]
fn remote_replicas_and_measured_delays_have_a_run() {
    let measured: Vec<f64> = (1..=200).map(|tenths| f64::from(tenths) / 10.0).collect();
    let table = Legs { remote_ms: 30.0, ..Legs::all(Delay::Table(measured)) };
    for (legs, n) in [(Preset::Wan.legs(), 5), (table, 3), (Preset::Wan.legs(), 1)] {
        let mut advisor = advisor(Deployment::new(legs.clone()), "stale <= 50%", n, 0);
        advisor.run(0..2_000);
        let advice = advisor.advice();
        let scenario = advisor.deployment().scenario(row(&advice, (n, 1, 1))).expect("a scenario");
        let lab = Lab::open(scenario).expect("a run");
        let model = model_parameters(&lab).expect("the model has it");
        let layouts = &model.wars.legs().layouts;
        assert_eq!(layouts.is_empty(), n == 1);
        for layout in layouts {
            let mut near = layout.regions[..usize::from(n)].to_vec();
            near.sort_unstable();
            assert_eq!(near, (0..n).collect::<Vec<_>>(), "each replica has a region of its own");
        }
        let mean_ms = model.wars.legs().r.mean_ms();
        assert!((mean_ms / legs.r.mean_ms() - 1.0).abs() < 0.01, "{mean_ms}");
    }
}

#[test]
fn exported_advice_has_every_choice() {
    let advice = advice(Preset::LnkdSsd.legs(), "stale <= 0.1%, read p99 <= 1ms", 3, 1, 5_000);
    let json = advice.json();
    let rows = json["rows"].as_array().expect("rows");
    assert_eq!(rows.len(), 14);
    for name in
        ["n", "r", "w", "p_fresh", "t_visibility_ms", "read_ms", "write_ms", "messages", "meets"]
    {
        assert!(rows.iter().all(|row| !row[name].is_null()), "{name}");
    }
    assert!(rows[0]["read_ms"]["p99.9"]["low"].as_f64().is_some_and(|ms| ms > 0.0));
    let csv = advice.csv();
    let commas =
        |line: &str| line.split('"').step_by(2).map(|piece| piece.matches(',').count()).sum();
    let columns: Vec<usize> = csv.lines().map(commas).collect();
    assert_eq!(columns.len(), 15);
    assert!(columns.iter().all(|count| *count == columns[0]), "{csv}");
    let markdown = advice.markdown();
    assert_eq!(markdown.lines().count(), 16);
    let bars: Vec<usize> = markdown.lines().map(|line| line.matches('|').count()).collect();
    assert!(bars.iter().all(|count| *count == bars[0]), "{markdown}");
}

#[test]
fn impossible_questions_are_refused_with_the_field() {
    let error = |change: &dyn Fn(&mut Deployment), n| {
        let mut deployment = Deployment::new(Preset::LnkdSsd.legs());
        change(&mut deployment);
        let slo = "stale <= 1%".parse().expect("an objective");
        Advisor::new(deployment, slo, n, 0, 1).expect_err("impossible").to_string()
    };
    let four_nodes = Coordinators::Cluster { nodes: 4, through: Through::default() };
    assert_eq!(error(&|_| (), 0..=3), "n: 0 is out of bounds: use 1 to 12");
    assert_eq!(error(&|_| (), 3..=13), "n: 13 is out of bounds: use 3 to 12");
    assert_eq!(
        error(&|deployment| deployment.coordinators = four_nodes, 3..=5),
        "n: n is 5, but there are only 4 nodes"
    );
    assert_eq!(
        error(&|deployment| deployment.write_every = Duration::ZERO, 3..=3),
        "write_every: 0s is out of bounds: use 1ms to 1000d"
    );
    let negative = Legs { r: Delay::Constant { ms: -1.0 }, ..Preset::LnkdSsd.legs() };
    assert!(
        error(&|deployment| deployment.models[0].legs = negative.clone(), 3..=3)
            .starts_with("r: the delay is -1 ms")
    );
}
