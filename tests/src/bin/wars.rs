//! Compares the staleness and latency that a simulated cluster measures with the predictions of PBS, and prints a
//! Markdown table. The cluster follows the assumptions of WARS, the latency model of PBS: it has message delays, but no
//! failures and no repair.
//!
//! The program fails if measurement and prediction differ too much. `cargo xtask test --all` runs it, and
//! `docs/accuracy.md` shows its table.

#[cfg(not(target_arch = "wasm32"))]
fn main() -> std::process::ExitCode {
    table::main()
}

#[cfg(target_arch = "wasm32")]
fn main() {}

#[cfg(not(target_arch = "wasm32"))]
mod table {
    use std::collections::BTreeMap;
    use std::num::NonZero;
    use std::process::ExitCode;
    use std::sync::atomic::{AtomicUsize, Ordering};
    use std::sync::{Mutex, PoisonError};
    use std::thread;

    use clap::Parser;
    use ringside_lab::pbs::{Coordinator, Preset, ReadsTo};
    use ringside_tests::wars::{
        Comparison, LEVELS, LatencyComparison, MAX_RMSE_POINTS, NODE_COUNT, Predicted,
        QUORUM_SIZES, Setup, measure, times_us,
    };

    /// Compares the cluster with the predictor under the assumptions of WARS.
    #[derive(Debug, Parser)]
    struct Arguments {
        /// The root mean square of sampling noise alone, in percentage points: it determines the trials
        /// per cluster.
        #[arg(long = "noise", value_name = "POINTS", default_value_t = 0.1)]
        noise_points: f64,
        /// The smallest number of trials per cluster.
        #[arg(long, default_value_t = 10_000)]
        fewest: u32,
        /// The number of trials of the predictor.
        #[arg(long, default_value_t = 1_000_000)]
        predicted: u32,
        /// The seed of the clusters.
        #[arg(long, default_value_t = 1)]
        seed: u64,
        /// Also print the shares at each time.
        #[arg(long)]
        points: bool,
    }

    /// A row of the table: a setup (delays, N, R, W and the choice of coordinator), the number of trials that the
    /// cluster ran, and the comparison of measurement and prediction.
    type Row = (Setup, u32, Comparison);

    /// Measures all setups on all cores and prints the table.
    pub(super) fn main() -> ExitCode {
        let arguments = Arguments::parse();
        let rows = measure_all(&arguments, &setups());
        println!(
            "| delays | N, R, W | coordinator | trials | RMSE, points | most, points | reads, % | writes, % |"
        );
        println!("|---|---|---|---:|---:|---:|---:|---:|");
        rows.iter().for_each(|row| println!("{}", format_row(row)));
        // `--points` asks for the data points of each curve. Elsewhere in this file, `_points` means percentage points.
        if arguments.points {
            rows.iter().for_each(print_details);
        }
        let exceeds_tolerance = |(setup, _, comparison): &&Row| {
            // Setups with `Coordinator::Replica` are printed, but cannot fail the program, because WARS assumes a
            // coordinator that is not a replica of the key (`Coordinator::Apart`). Setups with consistency levels are
            // checked too.
            let is_checked = setup.coordinator == Coordinator::Apart || setup.levels.is_some();
            is_checked && comparison.rmse_points() > MAX_RMSE_POINTS
        };
        let failure_count = rows.iter().filter(exceeds_tolerance).count();
        if failure_count > 0 {
            eprintln!(
                "{failure_count} setups under the assumptions of WARS differ by over {MAX_RMSE_POINTS} points"
            );
            return ExitCode::FAILURE;
        }
        ExitCode::SUCCESS
    }

    fn setups() -> Vec<Setup> {
        let mut setups = Vec::new();
        for coordinator in [Coordinator::Apart, Coordinator::Replica] {
            for preset in Preset::ALL {
                // The WAN preset puts each replica in its own region, and it has only three regions.
                let is_supported = |sizes: &(u16, u16, u16)| preset != Preset::Wan || sizes.0 <= 3;
                let setup = |sizes| Setup {
                    preset,
                    quorum_sizes: sizes,
                    reads_to: ReadsTo::All,
                    coordinator,
                    levels: None,
                };
                setups.extend(QUORUM_SIZES.into_iter().filter(is_supported).map(setup));
            }
        }
        // The setups with consistency levels have two data centres, and any node in either of them can coordinate.
        let setup_with_levels = |levels| Setup {
            preset: Preset::LnkdSsd,
            quorum_sizes: (6, 1, 1),
            reads_to: ReadsTo::All,
            coordinator: Coordinator::Any { nodes: NODE_COUNT },
            levels: Some(levels),
        };
        setups.extend(LEVELS.into_iter().map(setup_with_levels));
        setups
    }

    /// Measures the setups on all cores, and returns their rows in the order of `setups`.
    fn measure_all(arguments: &Arguments, setups: &[Setup]) -> Vec<Row> {
        let thread_count = thread::available_parallelism().map_or(1, NonZero::get);
        let next_index = AtomicUsize::new(0);
        let rows = Mutex::new(BTreeMap::new());
        thread::scope(|scope| {
            for _ in 0..thread_count {
                scope.spawn(|| {
                    loop {
                        let index = next_index.fetch_add(1, Ordering::Relaxed);
                        let Some(setup) = setups.get(index) else { return };
                        let row = measure_setup(arguments, setup);
                        rows.lock().unwrap_or_else(PoisonError::into_inner).insert(index, row);
                    }
                });
            }
        });
        rows.into_inner().unwrap_or_else(PoisonError::into_inner).into_values().collect()
    }

    fn measure_setup(arguments: &Arguments, setup: &Setup) -> Row {
        let read_times_us = times_us(setup);
        // `arguments.predicted` is the number of trials that the predictor runs. `arguments.fewest` is the minimum
        // number of trials that the cluster runs.
        let predicted = Predicted::new(setup, &read_times_us, arguments.predicted);
        // Run enough trials to bring the sampling noise down to `noise_points` percentage points.
        let trials = predicted.trial_count_for(arguments.noise_points).max(arguments.fewest);
        let measured = measure(setup, &read_times_us, trials, arguments.seed);
        (*setup, trials, predicted.compare(&measured))
    }

    fn format_row((setup, trials, comparison): &Row) -> String {
        let format_error = |latency: &LatencyComparison| format!("{:.2}", latency.rmse_percent());
        let cells = [
            setup.preset.name().to_owned(),
            format_quorum(setup),
            coordinator_label(setup.coordinator).to_owned(),
            trials.to_string(),
            format!("{:.3}", comparison.rmse_points()),
            format!("{:.3}", comparison.max_error_points()),
            format_error(&comparison.reads),
            format_error(&comparison.writes),
        ];
        format!("| {} |", cells.join(" | "))
    }

    /// Prints a table for one setup, with the measured and predicted share of fresh reads at each time after the write,
    /// and some latency percentiles.
    fn print_details((setup, _, comparison): &Row) {
        println!(
            "\n{} {}, {}",
            setup.preset,
            format_quorum(setup),
            coordinator_label(setup.coordinator)
        );
        println!("\n| t, ms | measured | predicted |\n|---:|---:|---:|");
        for point in &comparison.freshness_curve {
            let [measured, predicted] =
                [point.measured, point.predicted].map(|share| share * 100.0);
            println!("| {} | {measured:.2}% | {predicted:.2}% |", point.t_ms);
        }
        for (operation, latency) in [("reads", &comparison.reads), ("writes", &comparison.writes)] {
            for quantile in [0.5, 0.99, 0.999] {
                let Some(percentile) = latency.percentile(quantile) else { continue };
                let percent = (quantile * 1e3) / 10.0;
                println!(
                    "| {operation} p{percent} | {:.3} ms | {:.3} ms |",
                    percentile.measured_ms, percentile.predicted_ms
                );
            }
        }
    }

    /// Formats N, R and W. If the setup has consistency levels, they take the place of R and W.
    fn format_quorum(setup: &Setup) -> String {
        let (n, r, w) = setup.quorum_sizes;
        match setup.levels {
            Some([read, write]) => format!("{n}, {read}, {write}"),
            None => format!("{n}, {r}, {w}"),
        }
    }

    const fn coordinator_label(coordinator: Coordinator) -> &'static str {
        match coordinator {
            Coordinator::Apart => "apart",
            Coordinator::Replica => "a replica",
            Coordinator::Unknown => "unknown",
            Coordinator::Any { .. } => "any node",
        }
    }
}
