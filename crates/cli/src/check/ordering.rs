//! Whether a history is sequentially consistent, or causally consistent.

use anyhow::{Result, bail};
use ringside_lab::checker::ordering::{self, Cause, Explanation, Model, OrderingVerdict};
use ringside_lab::checker::register::SearchLimits;
use ringside_lab::checker::{Datum, OperationId, RecordedHistory};
use ringside_teaching::ordering::{Consistency, holds_from_zero, notation_with_process, sentences};
use serde_json::{Value, json};

use super::register::{more, siblings_read_by};
use super::{CheckResult, initial, verdict};

/// Checks a history against a model without real time. `is_initial_in_file` says that the file gives the initial
/// value, which `--initial` then cannot change.
pub(super) fn check(
    record: &RecordedHistory,
    initial: &Datum,
    is_initial_in_file: bool,
    model: Model,
    limits: SearchLimits,
) -> Result<CheckResult> {
    let history = &record.history;
    let result = ordering::check(history, initial, model, limits);
    let mut why = sentences(history, &result);
    let mut json = json!({});
    let mut operations = Vec::new();
    let (holds, word) = match &result {
        OrderingVerdict::Explained(explanations) => {
            json["orders"] = orders_json(record, explanations);
            (Some(true), "yes")
        }
        OrderingVerdict::Contradicted(contradiction)
            if let Cause::Unwritten(read) = contradiction.cause
                && let Some(siblings) = siblings_read_by(record, read) =>
        {
            why = vec![format!(
                "The read in line {} returned the siblings {siblings}. This model has one value for each key, so it \
                 cannot judge siblings.",
                record.line(read)
            )];
            json["exhausted"] = json!({ "why": why.join(" ") });
            (None, "unknown")
        }
        OrderingVerdict::Contradicted(contradiction) => {
            json["witness"] = json!({ "why": why.join(" "), "operations": operations_json(record, &contradiction.operations), "minimal": contradiction.is_minimal });
            if !is_initial_in_file {
                why.extend(question_about_initial(
                    record,
                    initial,
                    &contradiction.cause,
                    model,
                    limits,
                ));
            }
            operations.extend(contradiction.operations.iter().map(|id| {
                format!("line {:>6}  {}", record.line(*id), notation_with_process(history, *id))
            }));
            (Some(false), "no")
        }
        OrderingVerdict::Unknown(exhausted) => {
            why.push(format!("{}.", more(*exhausted)));
            json["exhausted"] = json!({ "why": why.join(" ") });
            (None, "unknown")
        }
        OrderingVerdict::Unsupported(cas) => {
            bail!("line {}: {}", record.line(*cas), why.join(" "));
        }
    };
    json["holds"] = verdict(holds);
    let name =
        if model == Model::Sequential { "sequentially consistent" } else { "causally consistent" };
    let details = why.iter().chain(&operations).map(|line| format!("  {line}"));
    Ok(CheckResult {
        holds,
        json,
        lines: std::iter::once(format!("{name}: {word}")).chain(details).collect(),
    })
}

/// Adds an order of the operations to the result for a linearizable history.
pub(super) fn add_linearization(
    record: &RecordedHistory,
    initial: &Datum,
    limits: SearchLimits,
    result: &mut CheckResult,
) {
    let verdict = Consistency::Linearizable.check(&record.history, initial, limits);
    result.json["orders"] = orders_json(record, &verdict.orders);
    result.lines.extend(verdict.sentences.iter().map(|sentence| format!("  {sentence}")));
}

fn orders_json(record: &RecordedHistory, explanations: &[Explanation]) -> Value {
    let to_json = |Explanation { process, order }: &Explanation| {
        let process = process.map(|process| record.history.process_name(process));
        json!({ "process": process, "operations": operations_json(record, order) })
    };
    explanations.iter().map(to_json).collect()
}

fn operations_json(record: &RecordedHistory, ids: &[OperationId]) -> Value {
    let to_json = |id: &OperationId| json!({ "line": record.line(*id), "words": notation_with_process(&record.history, *id) });
    ids.iter().map(to_json).collect()
}

/// Returns a question about the initial value, if another initial value might remove a contradiction.
fn question_about_initial(
    record: &RecordedHistory,
    initial: &Datum,
    cause: &Cause,
    model: Model,
    limits: SearchLimits,
) -> Option<String> {
    if let Cause::Unwritten(_) = cause
        && let Some((_, question)) = initial::question(record, initial)
    {
        return Some(format!("{question}, the answer may differ."));
    }
    let model = if model == Model::Causal { Consistency::Causal } else { Consistency::Sequential };
    (*initial == Datum::Nil && holds_from_zero(&record.history, model, limits))
        .then(|| "Did the registers begin with 0? With --initial 0, the answer is yes.".to_owned())
}
