//! Sweeps: shards that are run separately and merged in any order equal the whole sweep.

use std::sync::LazyLock;

use proptest::prelude::*;
use ringside_lab::{BuiltIn, Lab};
use ringside_planning::sweep::{
    Axis, Field, FinishedRuns, PlanError, RowMode, Shard, Sweep, SweepPlan,
};
use ringside_store::{Duration, Instant};

fn plan(vary: &[&str], seeds: u32) -> SweepPlan {
    let healthy = BuiltIn::find("healthy").expect("built in");
    let axis = |text: &&str| text.parse::<Axis>().expect("an axis");
    SweepPlan {
        program_version: "2".to_owned(),
        scenario: serde_json::from_str(healthy.json()).expect("JSON"),
        vary: vary.iter().map(axis).collect(),
        seeds,
        first_seed: None,
        until: Some(Duration::from_ms(600)),
        trials: 100,
        skip_impossible: false,
    }
}

/// A sweep of twelve runs, and the results of all runs.
static WHOLE: LazyLock<(Sweep, FinishedRuns)> = LazyLock::new(|| {
    let plan = plan(&["cluster.r=1..2", "load.rate=50,200"], 3);
    let sweep = Sweep::new(plan).expect("possible");
    let runs = finish_runs(&sweep, 0..sweep.run_count());
    (sweep, runs)
});

fn finish_runs(sweep: &Sweep, numbers: impl IntoIterator<Item = u64>) -> FinishedRuns {
    let mut runs = FinishedRuns::default();
    for number in numbers {
        let run = sweep.run(number, &|| false).expect("possible").expect("not stopped");
        runs.add(sweep, number, run).expect("a valid run");
    }
    runs
}

/// Returns the lines of all runs.
fn lines() -> Vec<String> {
    let (sweep, runs) = &*WHOLE;
    runs.text(sweep).lines().skip(1).map(str::to_owned).collect()
}

#[test]
fn a_row_combines_the_counts_of_its_runs() {
    let (sweep, runs) = &*WHOLE;
    let table = sweep.table(runs, RowMode::FinishedCombinations);
    assert_eq!(table.rows.len(), 4);
    for (row, (r, rate)) in [(1, 50), (1, 200), (2, 50), (2, 200)].into_iter().enumerate() {
        let mut reads = 0;
        let mut waited_us = Vec::new();
        for seed in 1..=3 {
            let mut scenario = BuiltIn::find("healthy")
                .and_then(|built_in| built_in.scenario().ok())
                .expect("built in");
            scenario.seed = seed;
            scenario.cluster.r = r;
            scenario.workload.rate = f64::from(rate);
            let mut lab = Lab::open(scenario).expect("possible");
            lab.advance_to(Instant::from_us(600_000));
            let tallies = lab.tallies();
            reads += tallies.reads.ok;
            waited_us.push(tallies.reads.latency_us.max());
        }
        assert_eq!(table.field(row, "reads_ok"), Some(&Field::from(reads)));
        let longest = waited_us.into_iter().flatten().max().expect("there were reads");
        let last = table.field(row, "read_p99.9_ms");
        assert_eq!(
            last,
            Some(&Field::from(Some(longest as f64 / 1e3))),
            "of so few reads the longest"
        );
    }
}

#[test]
fn a_run_can_be_stopped() {
    let (sweep, _) = &*WHOLE;
    assert_eq!(sweep.run(0, &|| true), Ok(None), "stopped before its prediction");
    assert_eq!(sweep.run(1, &|| true).map(|run| run.is_some()), Ok(true), "too short to stop");
}

#[test]
fn seeds_start_at_the_seed_of_the_scenario_and_end_at_the_largest_number() {
    let describe_runs = |plan| {
        let sweep = Sweep::new(plan).expect("possible");
        (0..sweep.run_count()).map(|run| sweep.describe_run(run)).collect::<Vec<_>>()
    };
    let own = describe_runs(SweepPlan { first_seed: None, ..plan(&["cluster.r=2"], 2) });
    assert_eq!(own, ["cluster.r=2 seed 1", "cluster.r=2 seed 2"]);
    let last = SweepPlan { first_seed: Some(u64::MAX - 1), ..plan(&[], 2) };
    assert_eq!(describe_runs(last)[1], format!("the unchanged scenario seed {}", u64::MAX));
    let past = SweepPlan { first_seed: Some(u64::MAX), ..plan(&[], 2) };
    assert_eq!(Sweep::new(past).map(|_| ()), Err(PlanError::Seeds));
    assert_eq!(Sweep::new(plan(&[], 0)).map(|_| ()), Err(PlanError::Seeds));
    let many = Sweep::new(plan(&["cluster.request_timeout=1s,2s"], 500_001)).map(|_| ());
    assert_eq!(many, Err(PlanError::TooManyRuns));
}

#[test]
fn a_sweep_is_bound_to_its_runs_and_not_to_how_they_are_written() {
    let base = || plan(&["cluster.r=1..2"], 2);
    let sweep = |plan| Sweep::new(plan).expect("possible");
    let difference = |plan| sweep(base()).differing_input(&sweep(plan));
    let set = |path: &str, value: &str| {
        let mut plan = SweepPlan { first_seed: Some(1), ..base() };
        ringside_lab::scenario::set(&mut plan.scenario, path, value).expect("a path");
        plan
    };
    for same in [
        SweepPlan { program_version: "3".to_owned(), ..base() },
        SweepPlan { skip_impossible: true, ..base() },
        set("title", "Corrected"),
        set("description", "Corrected"),
        set("seed", "7"),
        set("duration", "7s"),
        set("slo.window_ms", "600000"),
        // A field that was not in the file, with its default.
        set("store.read_repair", "asynchronous"),
        set("network.reordering", "0"),
        set("cluster.r", "3"),
        SweepPlan { until: None, ..set("duration", "600ms") },
    ] {
        assert_eq!(difference(same.clone()), None, "{same:?}");
    }
    let scenario = Some("the scenario or its --set");
    assert_eq!(difference(set("store.read_repair", "off")), scenario);
    assert_eq!(difference(SweepPlan { until: None, ..base() }), Some("--until"));
    let of_duration = |duration| sweep(SweepPlan { until: None, ..set("duration", duration) });
    assert_eq!(of_duration("1s").differing_input(&of_duration("2s")), scenario);
}

#[test]
fn a_shard_file_says_which_program_made_which_runs() {
    let program = |name: &str| {
        let plan = SweepPlan { program_version: name.to_owned(), ..plan(&["cluster.r=1..2"], 2) };
        Sweep::new(plan).expect("possible")
    };
    let old = program("0.1.0");
    let new = program("0.2.0");
    let mut runs = FinishedRuns::default();
    runs.add_shard_file(&new, &finish_runs(&old, [0, 3]).text(&old)).expect("a part of it");
    for number in runs.missing_runs(&new) {
        let run = new.run(number, &|| false).expect("possible").expect("not stopped");
        runs.add(&new, number, run).expect("a valid run");
    }
    let text = runs.text(&new);
    let headers: Vec<bool> = text.lines().map(Sweep::is_header).collect();
    assert_eq!(headers, [true, false, false, true, false, false]);
    assert!(runs.program_versions().into_iter().eq(["0.1.0", "0.2.0"]));
    let mut again = FinishedRuns::default();
    again.add_shard_file(&old, &text).expect("its own text");
    assert_eq!(again, runs);
    // The same run with other results is refused, whichever program made it.
    let other = finish_runs(&new, [0]).text(&new).replacen("\"failed\":0", "\"failed\":1", 1);
    let error = runs.add_shard_file(&new, &other).expect_err("two results of one run").to_string();
    assert!(error.ends_with("with different results, from ringside 0.1.0 and 0.2.0"), "{error}");
}

#[test]
fn the_original_value_of_a_varied_field_may_be_invalid() {
    let mut plan = plan(&["cluster.n=3..4"], 1);
    plan.scenario["cluster"]["n"] = 90.into();
    assert_eq!(Sweep::new(plan).expect("each n is set").possible_combinations().len(), 2);
}

proptest! {
    // A case parses and joins some twenty runs: few are enough.
    #![proptest_config(ProptestConfig::with_cases(32))]

    /// Each line goes into one or more shard files. Lines are shuffled, the last line of a file may be cut off, and the
    /// files are joined in any order.
    #[test]
    fn shards_joined_in_any_order_equal_the_whole(
        shards_by_line in prop::collection::vec(prop::collection::vec(0..4_usize, 1..3), 12),
        lines in Just(lines()).prop_shuffle(),
        order in Just([0, 1, 2, 3]).prop_shuffle(),
        torn in prop::option::of(1..80_usize),
    ) {
        let (sweep, whole) = &*WHOLE;
        let mut files = [(); 4].map(|()| sweep.header_line().to_owned() + "\n");
        for (line, shards) in lines.iter().zip(&shards_by_line) {
            shards.iter().for_each(|&shard| files[shard].extend([line, "\n"]));
        }
        let mut joined = FinishedRuns::default();
        for shard in order {
            files[shard].push_str(torn.map_or("", |length| &lines[0][..length]));
            let read = joined.add_shard_file(sweep, &files[shard]);
            prop_assert!(read.is_ok(), "{:?}", read);
        }
        prop_assert_eq!(joined.text(sweep), whole.text(sweep));
        let other = Sweep::from_header_line(sweep.header_line()).expect("it is a header");
        prop_assert_eq!(other.table(&joined, RowMode::FinishedCombinations), sweep.table(whole, RowMode::FinishedCombinations));
    }

    #[test]
    fn each_run_belongs_to_one_shard(of in 1..20_u32, run: u64) {
        let shard = |part: u32| format!("{part}/{of}").parse::<Shard>().expect("a part");
        let holding: Vec<Shard> = (1..=of).map(shard).filter(|shard| shard.contains(run)).collect();
        prop_assert_eq!(holding, [shard(1).shard_of(run)]);
    }
}
