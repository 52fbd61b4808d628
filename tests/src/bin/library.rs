//! Does the same work as some `ringside` commands, but calls the libraries directly and prints no results.
//! `cargo xtask bench` times both, to measure the overhead of the command line.
//!
//! `library list FOLDER` prints the name and the `ringside` arguments of each benchmark as JSON. `library NAME FOLDER`
//! does the work of the benchmark `NAME`, and prints how many milliseconds it took. `FOLDER` holds the input files.

#[cfg(not(target_arch = "wasm32"))]
fn main() {
    work::main();
}

#[cfg(target_arch = "wasm32")]
fn main() {}

#[cfg(not(target_arch = "wasm32"))]
mod work {
    use std::hint::black_box;
    use std::path::Path;
    use std::time::Instant as Clock;
    use std::{env, fs, thread};

    use ringside_lab::checker::register::{self, SearchLimits};
    use ringside_lab::checker::{Datum, read};
    use ringside_lab::export::Transcript;
    use ringside_lab::pbs::{Prediction, Preset, ReadsTo, Wars};
    use ringside_lab::scenario::{read_json, set};
    use ringside_lab::{BuiltIn, Interest, Lab, Scenario};
    use ringside_planning::latencies::{self, Options, Unit};
    use ringside_planning::sweep::{FinishedRuns, RowMode, Sweep, SweepPlan};
    use ringside_store::{Duration, Instant};
    use ringside_tests::throughput::interval_log;
    use serde_json::{Value, json};

    /// The built-in scenario that all runs use. `SETTINGS` overrides some of its fields, and makes every key a
    /// linearizable register. The history (the log of client operations) then has no violation, which is the cheapest
    /// case for `check`.
    const SCENARIO: &str = "healthy";
    const SETTINGS: [&str; 5] = [
        "load.rate=10000",
        "load.keys=1000",
        "load.read_share=0.5",
        "store.quorum.register=true",
        "store.versions.order=last_write_wins",
    ];
    /// The virtual duration of the two `run` benchmarks, in seconds.
    const RUN_S: u64 = 10;
    /// The virtual duration of the run that generates `HISTORY_FILE`, in seconds.
    const HISTORY_RUN_S: u64 = 100;
    /// The virtual duration of each run in the sweep, in seconds.
    const SWEEP_RUN_S: u64 = 1;
    /// The scenario field that the sweep varies, with its values.
    const VARY: &str = "cluster.r=1..2";
    /// The number of seeds that the sweep runs for each value.
    const SEEDS: u32 = 4;
    /// The number of Monte Carlo trials in the `predict` benchmark.
    const TRIALS: u32 = 20_000_000;
    /// The number of Monte Carlo trials for each prediction in the sweep.
    const SWEEP_TRIALS: u32 = 100_000;
    /// The times after a write for which `predict` computes the chance of a fresh read.
    const TIMES_MS: [f64; 5] = [0.0, 1.0, 5.0, 10.0, 100.0];
    /// The file name of the history with a million operations.
    const HISTORY_FILE: &str = "million.jsonl";
    /// The file name of the latency log, which is an `HdrHistogram` interval log.
    const LOG_FILE: &str = "million.hlog";
    /// The number of intervals in the latency log.
    const INTERVALS: usize = 1_000_000;

    pub(super) fn main() {
        let arguments: Vec<String> = env::args().skip(1).collect();
        let [name, folder] = &arguments[..] else { panic!("a name and a folder are missing") };
        let folder = Path::new(folder);
        let work: Box<dyn FnOnce()> = match name.as_str() {
            "list" => return println!("{}", prepare_benchmarks(folder)),
            "run" => Box::new(|| run_scenario(false)),
            "run --history" => Box::new(|| run_scenario(true)),
            "check" => {
                let text = fs::read_to_string(folder.join(HISTORY_FILE))
                    .expect("the history has been made");
                Box::new(move || check_history(&text))
            }
            "predict" => Box::new(predict),
            "predict, measured" => {
                let log = fs::read(folder.join(LOG_FILE)).expect("the log has been made");
                Box::new(move || parse_latency_log(&log))
            }
            "sweep" => Box::new(sweep),
            other => panic!("{other} is no command of the list"),
        };
        let start = Clock::now();
        work();
        println!("{}", start.elapsed().as_secs_f64() * 1e3);
    }

    /// Writes the latency log to `folder`, and returns the name and the `ringside` arguments of each benchmark. The
    /// first entry is not a benchmark: it is the command that generates `HISTORY_FILE`.
    fn prepare_benchmarks(folder: &Path) -> Value {
        let run_arguments = |seconds: u64, history_file: Option<&str>| {
            let until = format!("{seconds}s");
            let settings = SETTINGS.iter().flat_map(|setting| ["--set", setting]);
            let arguments = ["run", SCENARIO, "--until", &until].into_iter().chain(settings);
            let mut arguments: Vec<String> = arguments.map(str::to_owned).collect();
            if let Some(name) = history_file {
                arguments.extend(["--history".to_owned(), folder.join(name).display().to_string()]);
            }
            arguments
        };
        let history_path = folder.join(HISTORY_FILE).display().to_string();
        fs::write(folder.join(LOG_FILE), interval_log(INTERVALS)).expect("the log can be written");
        let log_path = folder.join(LOG_FILE).display().to_string();
        let trials = TRIALS.to_string();
        let seeds = SEEDS.to_string();
        let sweep_trials = SWEEP_TRIALS.to_string();
        let mut sweep_arguments: Vec<String> = run_arguments(SWEEP_RUN_S, None);
        // `sweep` takes the same arguments as `run`, so only the subcommand is replaced.
        "sweep".clone_into(&mut sweep_arguments[0]);
        let sweep_options =
            ["--vary", VARY, "--seeds", &seeds, "--trials", &sweep_trials, "--jobs", "1"];
        sweep_arguments.extend(sweep_options.map(str::to_owned));
        json!([
            [HISTORY_FILE, run_arguments(HISTORY_RUN_S, Some(HISTORY_FILE))],
            ["run", run_arguments(RUN_S, None)],
            ["run --history", run_arguments(RUN_S, Some("run.jsonl"))],
            ["check", ["check", history_path]],
            ["predict", ["predict", "--latency", "LNKD-DISK", "--trials", trials]],
            [
                "predict, measured",
                ["predict", "--latency", log_path, "--unit", "us", "--trials", "1000"]
            ],
            ["sweep", sweep_arguments],
        ])
    }

    fn scenario_json() -> Value {
        let json = BuiltIn::find(SCENARIO).expect("it is built in").json();
        let mut scenario = read_json(json).expect("built-in scenarios are valid");
        for setting in SETTINGS {
            let (field, value) = setting.split_once('=').expect("it has a value");
            set(&mut scenario, field, value).expect("the field exists");
        }
        scenario
    }

    /// Runs the scenario, and writes its history to memory if `writes_history` is set.
    fn run_scenario(writes_history: bool) {
        let scenario = Scenario::from_value(scenario_json()).expect("the settings are valid");
        let lab = Lab::open(scenario).expect("the settings are valid");
        let mut lab = lab.for_interest(Interest::Operations);
        let until = Instant::ZERO + Duration::from_ms(RUN_S * 1_000);
        let mut transcript = Transcript::new(&lab);
        let mut history_bytes = Vec::new();
        lab.advance_with(until, u64::MAX, &mut |entry| {
            if writes_history {
                transcript.write_entry(entry, &mut history_bytes).expect("memory can be written");
            }
        });
        black_box((lab.digest(), history_bytes));
    }

    fn check_history(text: &str) {
        let record = read(text).expect("the command wrote it");
        let report = register::check(&record.history, &Datum::Nil, SearchLimits::default());
        black_box(report.is_linearizable());
    }

    /// Predicts staleness on all cores, as `ringside predict` does.
    fn predict() {
        let legs = Preset::LnkdDisk.legs();
        // The WARS latency model of PBS, with N = 3, R = 1 and W = 1.
        let wars = Wars::new(3, 1, 1, ReadsTo::All, legs).expect("the settings are valid");
        let empty_prediction = Prediction::new(wars, &TIMES_MS, 1).expect("the times are valid");
        let threads = thread::available_parallelism().map_or(1, |count| count.get() as u32);
        let trials_per_thread = TRIALS.div_ceil(threads);
        let mut merged = empty_prediction.clone();
        thread::scope(|scope| {
            let workers = (0..threads).map(|thread_index| {
                let mut prediction = empty_prediction.clone();
                scope.spawn(move || {
                    prediction.run(
                        thread_index * trials_per_thread
                            ..TRIALS.min((thread_index + 1) * trials_per_thread),
                    );
                    prediction
                })
            });
            for worker in workers.collect::<Vec<_>>() {
                let shard = worker.join().expect("it does not panic");
                merged.merge(&shard).expect("they are shards of one prediction");
            }
        });
        black_box(merged.report());
    }

    /// Parses the latency log on one core. `ringside predict` parses it on all cores, and then makes a short
    /// prediction.
    fn parse_latency_log(log: &[u8]) {
        let options = Options { unit: Some(Unit::Microseconds), ..Options::default() };
        black_box(latencies::read(LOG_FILE, log, &options).expect("it is a log"));
    }

    fn sweep() {
        let plan = SweepPlan {
            program_version: String::new(),
            scenario: scenario_json(),
            vary: vec![VARY.parse().expect("it is a field with values")],
            seeds: SEEDS,
            first_seed: None,
            until: Some(Duration::from_ms(SWEEP_RUN_S * 1_000)),
            trials: SWEEP_TRIALS,
            skip_impossible: false,
        };
        let sweep = Sweep::new(plan).expect("the settings are valid");
        let mut runs = FinishedRuns::default();
        for run_number in runs.missing_runs(&sweep) {
            let run = sweep.run(run_number, &|| false).expect("the settings are valid");
            runs.add(&sweep, run_number, run.expect("the run is never cancelled"))
                .expect("the run is not finished yet");
        }
        black_box(sweep.table(&runs, RowMode::FinishedCombinations));
    }
}
