//! The section about the first operation that differs between two runs.

use super::document::Block;
use super::run::{ReportedRun, format_time, table_by_run};
use ringside_lab::format::{count, moment, thousands};
use ringside_lab::twins::{ComparisonSummary, DifferingOperation};

/// Returns the section about the answers of two runs.
pub(super) fn blocks(runs: &[ReportedRun<'_>], answers: &ComparisonSummary) -> Vec<Block> {
    let mut blocks = vec![Block::Heading("The first difference")];
    let seeds: Vec<u64> = runs.iter().map(|run| run.lab.scenario().seed).collect();
    if let [one, other] = seeds[..]
        && one != other
    {
        let text = format!(
            "The runs have different seeds ({one} and {other}), so their clients send different \
             requests. Give both the same seed to compare them operation by operation."
        );
        blocks.push(Block::Text(text));
        return blocks;
    }
    let ComparisonSummary { compared, different, first_difference, first_answer_difference } =
        answers;
    blocks.push(Block::Text(match compared {
        0 => "No request was made in both runs.".to_owned(),
        _ => format!(
            "The runs have the same seed. {} ended in both; {} had different answers.",
            count(*compared, "operation"),
            thousands(*different)
        ),
    }));
    if let Some(difference) = first_answer_difference {
        blocks.extend(table("The first operation with different answers", runs, difference));
    }
    let is_earlier = |difference: &&DifferingOperation| {
        first_answer_difference.as_ref().is_none_or(|answer| answer.request != difference.request)
    };
    if let Some(difference) = first_difference.as_ref().filter(is_earlier) {
        blocks.extend(table("The first operation with different latencies", runs, difference));
    }
    blocks
}

fn table(title: &str, runs: &[ReportedRun<'_>], difference: &DifferingOperation) -> [Block; 2] {
    let DifferingOperation { invoked, description, answers, latencies_ms: took_ms, .. } =
        difference;
    let rows = [
        ("answer", answers.to_vec()),
        ("latency", took_ms.iter().map(|ms| format_time(Some(*ms))).collect()),
    ];
    let text = format!("{title}, at {}: {description}.", moment(*invoked));
    [Block::Text(text), Block::Table(table_by_run(runs, rows))]
}
