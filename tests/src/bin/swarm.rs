//! Runs the swarm test over a range of seeds (a *sweep*), on all cores. Each seed determines a random cluster with
//! random faults. `cargo xtask swarm` builds and runs this program.

#[cfg(not(target_arch = "wasm32"))]
fn main() -> std::process::ExitCode {
    sweep::main()
}

#[cfg(target_arch = "wasm32")]
fn main() {}

#[cfg(not(target_arch = "wasm32"))]
mod sweep {
    use std::cell::Cell;
    use std::fs::File;
    use std::io::{BufWriter, Write};
    use std::path::{Path, PathBuf};
    use std::process::ExitCode;
    use std::sync::Mutex;
    use std::sync::atomic::Ordering;
    use std::time::Instant;

    use clap::Parser;
    use indicatif::{ProgressBar, ProgressStyle};
    use ringside_tests::swarm::checkers::EARLIER_READS_BLAMED;
    use ringside_tests::swarm::in_force::InForceCounts;
    use ringside_tests::swarm::membership;
    use ringside_tests::swarm::sometimes::CaseCounts;
    use ringside_tests::swarm::{self, SeedReport};

    /// A *case* is a rare situation whose occurrences the swarm counts. A sweep of at least this many seeds fails if it
    /// does not reach every case.
    const MIN_SEEDS_TO_REQUIRE_ALL_CASES: u64 = 1_000;
    /// The number of failures after which the sweep stops.
    const FAILURES_MAX: usize = 10;
    /// The path of the file with the saved seeds, which are seeds that once failed and now serve as regression tests.
    const SAVED_SEEDS_PATH: &str = "tests/swarm-regressions.txt";
    /// The content of the file at `SAVED_SEEDS_PATH`.
    const SAVED_SEEDS: &str = include_str!("../../swarm-regressions.txt");

    /// Runs random clusters under random faults, each from one seed, and checks the invariants and that
    /// each cluster converges in the end.
    #[derive(Debug, Parser)]
    struct Arguments {
        /// The number of seeds to run.
        #[arg(long, default_value_t = 2_000)]
        seeds: u64,
        /// The first seed.
        #[arg(long, default_value_t = 0)]
        from: u64,
        /// Run the slow checks on one seed in this many.
        #[arg(long, default_value_t = 1)]
        check_every: u64,
        /// Also replay the seeds in tests/swarm-regressions.txt, always with the slow checks.
        #[arg(long)]
        saved: bool,
        /// Write the journal of the first seed to a file, one JSON object per line.
        #[arg(long, value_name = "FILE")]
        journal: Option<PathBuf>,
    }

    thread_local! {
        /// The seed that this thread is running, for the panic message.
        static SEED: Cell<u64> = const { Cell::new(0) };
    }

    /// The results of all threads.
    #[derive(Default)]
    struct SweepResults {
        case_counts: CaseCounts,
        in_force_counts: InForceCounts,
        in_force_after_toggles: InForceCounts,
        in_force_in_tiny_runs: InForceCounts,
        /// Each seed that failed, with a description of its failure.
        failures: Vec<(u64, String)>,
        /// The number of events that the simulators took from their event queues.
        handled_events: u64,
        /// The number of seeds that were run, which is less than requested if too many have failed.
        seeds_run: u64,
    }

    pub(super) fn main() -> ExitCode {
        let arguments = Arguments::parse();
        let default_hook = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            default_hook(panic);
            eprintln!("\nit panicked: {}", rerun_instructions(SEED.get()));
        }));
        if let Some(path) = &arguments.journal
            && let Err(error) = write_journal(path, arguments.from)
        {
            eprintln!("--journal {}: {error}", path.display());
            return ExitCode::from(2);
        }
        let saved_seeds = if arguments.saved { parse_seeds(SAVED_SEEDS) } else { Vec::new() };
        let start = Instant::now();
        let bar = ProgressBar::new(arguments.seeds.saturating_add(saved_seeds.len() as u64))
            .with_style(progress_style());
        let results = sweep(&arguments, &saved_seeds, &bar);
        bar.finish_and_clear();
        print_summary(&arguments, &results, start.elapsed().as_secs_f64())
    }

    /// Reads one seed from each line, and skips blank lines and comments.
    fn parse_seeds(text: &str) -> Vec<u64> {
        let entries = text.lines().filter_map(|line| line.split('#').next()).map(str::trim);
        let parse = |entry: &str| {
            entry.parse().unwrap_or_else(|_| panic!("{SAVED_SEEDS_PATH}: {entry} is not a seed"))
        };
        entries.filter(|entry| !entry.is_empty()).map(parse).collect()
    }

    /// Runs one seed, and writes its journal to a file. A failure of the seed is ignored here, because the sweep runs
    /// the seed again and reports it.
    fn write_journal(path: &Path, seed: u64) -> std::io::Result<()> {
        SEED.set(seed);
        let mut file = BufWriter::new(File::create(path)?);
        let mut result = Ok(());
        swarm::run(seed, false, &mut |entry| {
            if result.is_ok() {
                let json_result =
                    serde_json::to_writer(&mut file, entry).map_err(std::io::Error::from);
                result = json_result.and_then(|()| file.write_all(b"\n"));
            }
        });
        result.and_then(|()| file.flush())
    }

    fn progress_style() -> ProgressStyle {
        let style = ProgressStyle::with_template("{bar:40} {pos}/{len} seeds  {eta} left  {msg}");
        style.unwrap_or_else(|_| ProgressStyle::default_bar())
    }

    /// Runs the saved seeds and then the range of seeds, on as many threads as there are cores.
    fn sweep(arguments: &Arguments, saved_seeds: &[u64], bar: &ProgressBar) -> SweepResults {
        let range = (0..arguments.seeds).map(|offset| arguments.from.wrapping_add(offset));
        let seeds = Mutex::new(saved_seeds.iter().copied().chain(range));
        let next_seed = || seeds.lock().expect("no thread panicked").next();
        let results = Mutex::new(SweepResults::default());
        let threads = std::thread::available_parallelism().map_or(1, usize::from);
        std::thread::scope(|scope| {
            for _ in 0..threads {
                scope.spawn(|| {
                    while let Some(seed) = next_seed() {
                        SEED.set(seed);
                        let includes_slow_checks = saved_seeds.contains(&seed)
                            || seed.is_multiple_of(arguments.check_every);
                        let report = swarm::run(seed, includes_slow_checks, &mut |_| {});
                        bar.inc(1);
                        if !add_report(&results, seed, &report, bar) {
                            return;
                        }
                    }
                });
            }
        });
        results.into_inner().expect("no thread panicked")
    }

    /// Adds the report of a seed to `results`. Returns `false` once `FAILURES_MAX` seeds have failed.
    fn add_report(
        results: &Mutex<SweepResults>,
        seed: u64,
        report: &SeedReport,
        bar: &ProgressBar,
    ) -> bool {
        let mut results = results.lock().expect("no thread panicked");
        results.case_counts.add(&report.case_counts);
        results.in_force_counts.add(&report.in_force_counts);
        results.in_force_after_toggles.add(&report.in_force_after_toggles);
        results.in_force_in_tiny_runs.add(&report.in_force_in_tiny_runs);
        results.handled_events += report.handled_events;
        results.seeds_run += 1;
        if let Some(failure) = &report.failure {
            bar.set_message(format!("seed {seed} failed"));
            results.failures.push((seed, failure.clone()));
        }
        results.failures.len() < FAILURES_MAX
    }

    /// Prints the results. The exit code is a failure if a seed failed, or if a large sweep never reached some case.
    fn print_summary(arguments: &Arguments, results: &SweepResults, seconds: f64) -> ExitCode {
        let seeds_run = results.seeds_run;
        let from = arguments.from;
        let million_events = results.handled_events as f64 / 1e6;
        println!(
            "{seeds_run} seeds from {from} in {seconds:.0} s, {million_events:.1} million queue events\n"
        );
        let mut unreached_cases = 0;
        for (case, count) in results.case_counts.iter() {
            println!("{count:>10}  {case}");
            unreached_cases += usize::from(count == 0);
        }
        println!("{:>10}  a run that ended with a split cluster", results.case_counts.split_runs);
        let excuses = EARLIER_READS_BLAMED.load(Ordering::Relaxed);
        println!(
            "{excuses:>10}  a violation that was blamed on an earlier read without the guarantee"
        );
        for (when, counts, exempt) in [
            (
                "during a change of membership with a fault",
                &results.in_force_counts,
                &membership::NEVER_IN_FORCE[..],
            ),
            ("after a toggle", &results.in_force_after_toggles, &[]),
            ("at the end of a tiny run", &results.in_force_in_tiny_runs, &[]),
        ] {
            println!("\nin force {when}:");
            for (invariant, count) in counts.iter() {
                println!("{count:>10}  {}", invariant.name());
            }
            unreached_cases += counts.rare_count(seeds_run, exempt);
        }
        println!();
        for (seed, failure) in &results.failures {
            println!("seed {seed}: {failure}\n  {}", rerun_instructions(*seed));
        }
        if unreached_cases > 0 && seeds_run >= MIN_SEEDS_TO_REQUIRE_ALL_CASES {
            println!(
                "{unreached_cases} cases were never reached, or too rarely: the sweep covers less than it should"
            );
        } else if results.failures.is_empty() {
            println!("nothing broke");
            return ExitCode::SUCCESS;
        }
        ExitCode::FAILURE
    }

    /// Returns the instructions for running a seed again and for saving it.
    fn rerun_instructions(seed: u64) -> String {
        format!(
            "repeat it with: cargo xtask swarm --seeds 1 --from {seed}\n  \
             save it by adding the line `{seed}` to {SAVED_SEEDS_PATH}"
        )
    }

    #[cfg(test)]
    mod tests {
        use super::parse_seeds;

        #[test]
        fn saved_seeds_are_read_without_their_comments() {
            assert_eq!(parse_seeds("# Seeds\n\n17 # a hint is lost\n4\n"), [17, 4]);
        }
    }
}
