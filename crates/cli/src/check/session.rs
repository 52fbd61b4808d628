//! Whether the four session guarantees hold.

use ringside_lab::checker::sessions::{self, GuaranteeVerdict};
use ringside_lab::checker::{Datum, RecordedHistory};
use serde_json::json;

use super::witness::{key_to_json, lines, of_key, to_json};
use super::{CheckResult, initial, verdict};

/// Checks the four session guarantees.
pub(super) fn check(record: &RecordedHistory, initial: &Datum) -> CheckResult {
    let report = sessions::check_with_siblings(&record.history, initial, Datum::as_list);
    let holds = report.all_hold();
    let mut rows = Vec::new();
    let mut text = Vec::new();
    let mut reason = String::new();
    for (guarantee, verdict) in &report.verdicts {
        let name = guarantee.name();
        let depends_on_write_order =
            *verdict == GuaranteeVerdict::Holds && report.is_kept(*guarantee).is_none();
        let (word, witness) = match verdict {
            GuaranteeVerdict::Holds if depends_on_write_order => ("unknown", None),
            GuaranteeVerdict::Holds => ("holds", None),
            GuaranteeVerdict::Broken(witness) => ("broken", Some(witness)),
            GuaranteeVerdict::Contested(witness) => ("contested", Some(witness)),
            GuaranteeVerdict::Undecided { .. } => ("unknown", None),
        };
        text.push(format!("{name}: {word}"));
        let mut row = json!({ "guarantee": name, "judgement": word });
        if let Some(witness) = witness {
            row["witness"] = to_json(record, &witness.key, &witness.operations, &witness.why);
            text.extend(lines(record, &witness.key, &witness.operations, &witness.why));
        }
        if depends_on_write_order {
            row["why"] = "it depends on the order of the writes, which is unknown".into();
            text.push("  It depends on the order of the writes, which is unknown.".to_owned());
        }
        if let GuaranteeVerdict::Undecided { key, read, why } = verdict {
            let line = record.line(*read);
            let why = format!("nothing contradicts it, but {why} (line {line})");
            // The reason is often the same for all guarantees.
            let of_reason = format!("  {}{why}.", of_key(key));
            if reason != of_reason {
                text.push(of_reason.clone());
                reason = of_reason;
            }
            row["why"] = why.into();
            row["key"] = key_to_json(key);
        }
        rows.push(row);
    }
    let mut json = json!({ "holds": verdict(holds), "guarantees": rows });
    let question = || {
        Some(format!("{}, the result may be more definite.", initial::question(record, initial)?.1))
    };
    // The run knows its versions, and their order.
    let own_run = "If the history comes from a Ringside run, `ringside invariants` can check it with the \
         writes' versions.";
    let hint = match holds {
        Some(true) => None,
        Some(false) => question(),
        None => question().or_else(|| Some(own_run.to_owned())),
    };
    if let Some(hint) = hint {
        text.push(format!("  {hint}"));
        json["hint"] = hint.into();
    }
    CheckResult { holds, json, lines: text }
}
