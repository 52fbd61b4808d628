//! `ringside advise`: recommends N, R and W for a set of latencies and an SLO. Each combination of N, R and W is called
//! a *choice*. A choice is measured in *trials*, each of which simulates one write and one read.

use std::num::NonZero;
use std::ops::RangeInclusive;
use std::path::Path;
use std::process::ExitCode;
use std::thread;

use anyhow::{Context as _, Result, anyhow, ensure};
use clap::Args;
use ringside_lab::format::{count, indicator_name};
use ringside_lab::pbs::ReadsTo;
use ringside_lab::{BuiltIn, Duration, Scenario};
use ringside_planning::advisor::{Advice, AdviceRow, Advisor, AdvisorSlo, Deployment};
use ringside_planning::latencies::Coordinators;

use crate::changes::Changes;
use crate::cluster::{self, Cluster, UNKNOWN_COORDINATORS};
use crate::input;
use crate::latency::{self, LatencyArguments};
use crate::output::{print_json, print_scenario_link};
use crate::predict;
use crate::source::Source;
use crate::terminal::{note, print, print_wrapped};
use crate::values;

/// The largest N that is considered if `-n` is not given.
const DEFAULT_MAX_N: u16 = 7;
/// The maximum number of choices in the text table.
const MAX_TABLE_ROWS: usize = 20;
/// The assumed width of a terminal, in characters.
const TERMINAL_WIDTH: usize = 80;

#[derive(Args, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag of the command line")]
pub(crate) struct Advise {
    #[command(flatten)]
    latency: LatencyArguments,

    /// The SLO, such as "99% fresh after 10ms, read p99.9 <= 20ms, replicas >= 2", or a scenario that has one
    #[arg(long, value_name = "SLO", default_value_t = AdvisorSlo::default().to_string())]
    slo: String,

    /// The values of N to consider, such as 3 or 1..5, in one data centre [default: 1..7, at most the number of nodes]
    #[arg(short, long, value_name = "FROM..TO", value_parser = parse_n_range, allow_negative_numbers = true)]
    n: Option<RangeInclusive<u16>>,

    /// The SLO must also be met while this many of a key's replicas are down
    #[arg(long, default_value_t = 1, value_parser = values::replicas, allow_negative_numbers = true)]
    down: u16,

    #[command(flatten)]
    cluster: Cluster,

    /// The mean time between two writes to a key; the share of stale reads depends on it
    #[arg(long, value_name = "TIME", default_value = "1s", allow_hyphen_values = true)]
    write_every: Duration,

    /// The size of a value in bytes
    #[arg(
        long,
        value_name = "BYTES",
        default_value_t = 1_000,
        value_parser = values::count,
        allow_negative_numbers = true
    )]
    value_bytes: u32,

    /// The number of trials behind each choice, each a write and a read
    #[arg(
        long,
        default_value_t = 200_000,
        allow_negative_numbers = true,
        value_parser = values::count
    )]
    trials: u32,

    /// The random seed
    #[arg(long, default_value_t = 1, value_parser = values::seed, allow_negative_numbers = true)]
    seed: u64,

    /// Print one JSON object instead of a table
    #[arg(long, group = "form")]
    json: bool,

    /// Print every choice with all figures as CSV
    #[arg(long, group = "form")]
    csv: bool,

    /// Print every choice as a Markdown table
    #[arg(long, group = "form")]
    markdown: bool,

    /// Print only a link that opens a run with the best choice in the app
    #[arg(long, group = "form")]
    link: bool,
}

/// Prints the choices of N, R and W, best first.
pub(crate) fn advise(arguments: &Advise) -> Result<ExitCode> {
    let latencies = latency::read(&arguments.latency)?;
    latencies.print_notes();
    // Each latency model assumes one way to split the measured round trips into one-way delays. The output names the
    // latencies first, and then each of these assumptions.
    let assumptions = latencies.models.all.iter().map(|model| model.assumption.clone());
    let latency_labels =
        [latencies.name.clone()].into_iter().chain(assumptions).filter(|name| !name.is_empty());
    let latency_labels: Vec<String> = latency_labels.collect();
    let mut deployment = Deployment::new(latencies.models);
    deployment.write_every = arguments.write_every;
    let coordinators = arguments.cluster.coordinators(deployment.coordinators);
    deployment.coordinators = coordinators;
    deployment.value_bytes = arguments.value_bytes;
    let node_count = coordinators.nodes().unwrap_or(u16::MAX);
    let max_n = deployment.max_replicas().min(node_count).clamp(1, DEFAULT_MAX_N);
    let n_range = arguments.n.clone().unwrap_or(1..=max_n);
    let slo = read_slo(&arguments.slo)?;
    let advisor = Advisor::new(deployment, slo, n_range, arguments.down, arguments.seed);
    // The error message names the option for the invalid field, such as `--write-every` for `write_every`. An error
    // without a field is about the latencies.
    let advisor = advisor.map_err(|error| match error.field() {
        None => anyhow!("--latency {}: {error}", latencies.name),
        Some(field) => anyhow!("--{}: {}", field.replace('_', "-"), error.reason),
    })?;
    let threads = thread::available_parallelism().unwrap_or(NonZero::<usize>::MIN);
    let advisor = predict::run_trials(advisor, arguments.trials, threads)?;
    let advice = advisor.advice();
    if arguments.json {
        let mut json = advice.json();
        json["latency"] = latency_labels.into();
        json["seed"] = arguments.seed.into();
        print_json(&json)?;
    } else if arguments.csv {
        print(advice.csv().trim_end())?;
        if coordinators == Coordinators::Unknown {
            note(UNKNOWN_COORDINATORS);
        }
    } else if arguments.markdown {
        print(advice.markdown().trim_end())?;
        note(Advice::describe_model_limits());
        note(&describe_assumptions(&advice, coordinators));
    } else if arguments.link {
        let best = advice.rows.first().filter(|row| row.meets_slo());
        let best = best.context("no choice meets the SLO, so there is nothing to run")?;
        print_scenario_link(advisor.deployment().scenario(best)?)?;
    } else {
        print_wrapped(&format_advice(&advice, &latency_labels, coordinators))?;
    }
    Ok(if advice.passing_count() > 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Parses the value of `--slo`, which is either an SLO as text or the name of a scenario that has an SLO.
fn read_slo(text: &str) -> Result<AdvisorSlo> {
    let path = Path::new(text);
    if BuiltIn::find(text).is_none() && !input::is_standard_stream(path) && !path.exists() {
        return text.parse().context("--slo");
    }
    let source = Source::read(text, &Changes::default())?;
    let scenario = Scenario::from_value(source.scenario_json()?);
    let scenario = scenario.map_err(|error| anyhow!("--slo {:#}", source.locate_error(&error)))?;
    let (slo, ignored_indicators) = AdvisorSlo::from_scenario_slo(&scenario.slo);
    for indicator in ignored_indicators {
        note(&format!(
            "{text}: {} is ignored, because it cannot be predicted",
            indicator_name(indicator)
        ));
    }
    slo.with_context(|| format!("--slo {text}: none of its SLOs can be predicted"))
}

/// Parses a range of replica counts, such as `3` or `1..5`. Both ends are included.
fn parse_n_range(text: &str) -> Result<RangeInclusive<u16>> {
    let (from, to) = text.split_once("..").unwrap_or((text, text));
    let from = values::replicas(from)?;
    let to = values::replicas(to.trim_start_matches('='))?;
    ensure!(from <= to, "{from} is above {to}");
    Ok(from..=to)
}

/// The legend of the table. Each explanation begins with column headers, such as `at once`, `500ms` or `stale`.
const LEGEND: [&str; 3] = [
    "at once, and columns such as 500ms: the share of reads that are fresh that long after a \
     write.",
    "stale: the share of all reads that are stale. t 99.9%: the time until 99.9% of reads are fresh.",
    "msgs: the messages of one read and one write. down 2/1: reads tolerate 2 replicas down, writes 1.",
];

/// Formats the advice as the recommendation, followed by a table of the choices. `latency_labels` has the name of the
/// latency preset or files, followed by the assumption of each latency model.
fn format_advice(advice: &Advice, latency_labels: &[String], coordinators: Coordinators) -> String {
    let passing_count = advice.passing_count();
    let down_note = match advice.replicas_down {
        0 => String::new(),
        down => format!(", also with {} down", count(down, "node")),
    };
    let read_recipients = match advice.reads_to {
        ReadsTo::All => "all replicas",
        ReadsTo::Quorum => "R replicas only",
    };
    let mut lines = recommendation_lines(advice, coordinators.nodes());
    lines.extend([
        format!("{}; reads ask {read_recipients}", latency_labels.join("; ")),
        format!("{}{down_note}", advice.slo),
        format!(
            "{passing_count} of {} meet the SLO; {} trials; a key is written every {}; times are in ms",
            count(advice.rows.len() as u64, "choice"),
            advice.trials,
            advice.write_every
        ),
        Advice::describe_model_limits().to_owned(),
        describe_assumptions(advice, coordinators),
        String::new(),
    ]);
    lines.extend(table_lines(advice));
    lines.extend(LEGEND.map(str::to_owned));
    let omitted_rows = advice.rows.len().saturating_sub(MAX_TABLE_ROWS);
    if omitted_rows > 0 {
        lines.push(format!(
            "and {omitted_rows} more: --csv, --markdown and --json print all choices"
        ));
    }
    // Explain `?` only if a cell shows it. The rows of the table are the only lines that start with a space.
    if lines.iter().any(|line| line.starts_with(' ') && line.contains('?')) {
        lines.push(
            "? means not measured: it depends on latencies above the file's last percentile"
                .to_owned(),
        );
    }
    let failure_line = |row: &AdviceRow| {
        Some(format!("{} {} {}  {}", row.facts.n, row.facts.r, row.facts.w, row.reasons().first()?))
    };
    let failure_lines: Vec<String> =
        advice.rows.iter().take(MAX_TABLE_ROWS).filter_map(failure_line).collect();
    if !failure_lines.is_empty() {
        lines.push(format!("\nN R W  why it fails\n{}", failure_lines.join("\n")));
    }
    lines.join("\n")
}

/// Says what the prediction assumes about nodes and writes, and what to use for another cluster.
fn describe_assumptions(advice: &Advice, coordinators: Coordinators) -> String {
    let writes = format!("each key is written every {} (--write-every)", advice.write_every);
    let assumptions = if coordinators == Coordinators::Unknown {
        format!("{UNKNOWN_COORDINATORS}\nAssumed: {writes}.")
    } else {
        let sizes = || advice.rows.iter().map(|row| row.facts.n);
        let [smallest, largest] =
            [sizes().min(), sizes().max()].map(|n| cluster::describe(coordinators, n.unwrap_or(1)));
        let kind = if smallest == largest {
            smallest
        } else {
            format!("{smallest}, but replicas where N is the number of nodes or more")
        };
        format!("Assumed: coordinators are {kind} (--nodes, --coordinator), and {writes}.")
    };
    format!(
        "{assumptions}\nTo measure your own cluster and traffic, also under faults, use `ringside compare`."
    )
}

/// Names the best choice, and describes its consistency, availability, durability and data per node. A choice that may
/// miss the SLO is not called a recommendation. The last line is empty.
fn recommendation_lines(advice: &Advice, nodes: Option<u16>) -> Vec<String> {
    let Some(best) = advice.rows.first() else { return Vec::new() };
    let label = match (best.meets_slo(), best.is_undecided()) {
        (true, _) => "Recommended",
        (false, true) => "No choice is known to meet the SLO. Closest",
        (false, false) => "No choice meets the SLO. Closest",
    };
    let facts = best.facts;
    let mut lines = vec![format!("{label}: N = {}, R = {}, W = {}", facts.n, facts.r, facts.w)];
    lines.extend(describe_missed_slo(best));
    lines.extend(best.summary_sentences(advice, nodes));
    lines.push(String::new());
    lines
}

/// Explains why a choice misses the SLO, or returns `None` if the choice meets the SLO.
fn describe_missed_slo(row: &AdviceRow) -> Option<String> {
    let verdict = if row.is_undecided() { "It may miss" } else { "It misses" };
    (!row.meets_slo()).then(|| format!("{verdict} the SLO: {}.", row.reasons().join("; ")))
}

/// Returns the lines of the table. Each column is as wide as its widest cell. The gaps between columns shrink if the
/// table would be wider than a terminal.
fn table_lines(advice: &Advice) -> Vec<String> {
    let mut rows = advice.table();
    // The extra row is the header.
    rows.truncate(MAX_TABLE_ROWS + 1);
    let column_width = |column: usize| rows.iter().map(|row| row[column].len()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..rows[0].len()).map(column_width).collect();
    // The sum counts a gap of two spaces before every column, but the columns N, R and W have gaps of one space. Adding
    // 3 to the terminal's width makes up for this.
    let is_too_wide = widths.iter().map(|width| width + 2).sum::<usize>() > TERMINAL_WIDTH + 3;
    let format_row = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths).enumerate().map(|(column, (cell, width))| {
            // The first three columns (N, R and W) identify the choice, so they stay close together.
            let gap = if column < 3 || is_too_wide { 1 } else { 2 };
            format!("{cell:>width$}", width = width + gap)
        });
        cells.collect::<String>()
    };
    rows.iter().map(format_row).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_of_replicas_is_read() {
        for (text, expected) in [("1..7", 1..=7), ("3", 3..=3), ("2..=4", 2..=4)] {
            assert_eq!(parse_n_range(text).expect(text), expected);
        }
        let error = |text| parse_n_range(text).expect_err(text).to_string();
        assert_eq!(error("5..3"), "5 is above 3");
        assert!(error("1..x").starts_with("this is not a whole number"));
    }
}
