//! Whether a history is sequentially consistent, or causally consistent.

use anyhow::{Result, bail};
use ringside_lab::checker::ordering::{self, Cause, Explanation, Model, OrderingVerdict};
use ringside_lab::checker::register::SearchLimits;
use ringside_lab::checker::{Datum, OperationId, RecordedHistory};
use ringside_teaching::ordering::{notation_with_process, sentences};
use serde_json::{Value, json};

use super::register::more;
use super::{CheckResult, initial, verdict};

/// Checks a history against a model without real time.
pub(super) fn check(
    record: &RecordedHistory,
    initial: &Datum,
    model: Model,
    limits: SearchLimits,
) -> Result<CheckResult> {
    let history = &record.history;
    let result = ordering::check(history, initial, model, limits);
    let mut why = sentences(history, &result);
    let listed = |ids: &[OperationId]| -> Value {
        ids.iter()
            .map(|id| json!({ "line": record.line(*id), "words": notation_with_process(history, *id) }))
            .collect()
    };
    let mut json = json!({});
    let mut operations = Vec::new();
    let (holds, word) = match &result {
        OrderingVerdict::Explained(explanations) => {
            let order = |Explanation { process, order }: &Explanation| json!({ "process": process.map(|process| history.process_name(process)), "operations": listed(order) });
            json["orders"] = explanations.iter().map(order).collect();
            (Some(true), "yes")
        }
        OrderingVerdict::Contradicted(contradiction) => {
            json["witness"] = json!({ "why": why.join(" "), "operations": listed(&contradiction.operations), "minimal": contradiction.is_minimal });
            if let Cause::Unwritten(_) = contradiction.cause
                && let Some((_, question)) = initial::question(record, initial)
            {
                why.push(format!("{question}, the answer may differ."));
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
