//! Whether all keys are linearizable registers.

use std::collections::BTreeSet;

use ringside_lab::checker::register::{
    self, Contradiction, Exhausted, RegisterWitness, SearchLimits,
};
use ringside_lab::checker::{Datum, OperationId, RecordedHistory};
use ringside_lab::format::Reason;
use serde_json::json;

use super::witness::{key_to_json, lines, of_key, to_json};
use super::{CheckResult, initial, verdict};

/// Checks whether all keys are linearizable registers.
pub(super) fn check(
    record: &RecordedHistory,
    initial: &Datum,
    limits: SearchLimits,
) -> CheckResult {
    let report = register::check(&record.history, initial, limits);
    let holds = report.is_linearizable();
    let mut json = json!({ "linearizable": verdict(holds) });
    let mut text = vec![match holds {
        Some(true) => "linearizable: yes".to_owned(),
        Some(false) => "linearizable: no".to_owned(),
        None => "linearizable: unknown".to_owned(),
    }];
    if let Some((key, witness)) = report.witness() {
        let why = about_siblings(record, witness).unwrap_or_else(|| witness.why.clone());
        json["witness"] = to_json(record, key, &witness.operations, &why);
        json["witness"]["minimal"] = witness.is_minimal.into();
        text.extend(lines(record, key, &witness.operations, &why));
        if let Some(hint) = other_initial(record, initial, limits) {
            text.push(format!("  {hint}"));
            json["hint"] = hint.into();
        }
    }
    if let Some((key, exhausted)) = report.exhausted() {
        let why = format!("{}; {}", exhausted.reason(), more(exhausted));
        text.push(format!("  {}{why}.", of_key(key)));
        json["exhausted"] = json!({ "key": key_to_json(key), "why": why });
    }
    CheckResult { holds, json, lines: text }
}

/// Explains a read that returned a list of written values, or returns `None` for any other contradiction.
fn about_siblings(record: &RecordedHistory, witness: &RegisterWitness) -> Option<String> {
    let Contradiction::NeverWritten { read, .. } = witness.contradiction else { return None };
    let list = siblings_read_by(record, read)?;
    Some(format!("a read returned the siblings {list}, but a register holds only one value"))
}

/// Returns the result of a read if it is a list of several values that were written to its key.
pub(super) fn siblings_read_by(record: &RecordedHistory, read: OperationId) -> Option<&Datum> {
    let operation = record.history.get(read)?;
    let list @ Datum::List(values) = operation.call.observed()? else { return None };
    let operations = record.history.operations().iter();
    let written: BTreeSet<&Datum> = operations
        .filter(|other| other.key == operation.key)
        .filter_map(|other| other.call.written())
        .collect();
    let are_siblings = values.len() > 1 && values.iter().all(|value| written.contains(value));
    are_siblings.then_some(list)
}

/// Returns how to raise a limit.
pub(super) fn more(exhausted: Exhausted) -> String {
    match exhausted {
        Exhausted::Steps { limit } => {
            format!("raise the limit with --max-steps {}", limit.max(1).saturating_mul(10))
        }
        Exhausted::Memory { limit_bytes } => {
            format!(
                "raise the limit with --max-memory {}",
                (limit_bytes >> 20).max(1).saturating_mul(4)
            )
        }
    }
}

/// Returns a question if operations found a value before it was written, with the verdict for the answer "yes".
fn other_initial(
    record: &RecordedHistory,
    initial: &Datum,
    limits: SearchLimits,
) -> Option<String> {
    let (value, question) = initial::question(record, initial)?;
    let result = match register::check(&record.history, value, limits).is_linearizable() {
        Some(true) => "the history is linearizable",
        Some(false) => "the history is not linearizable either",
        None => "the result is unknown",
    };
    Some(format!("{question}, {result}."))
}

#[cfg(test)]
mod tests {
    use ringside_lab::checker::read;

    use super::*;

    const CAS: &str = r#"{"process": 0, "type": "invoke", "f": "cas", "value": [null, 1]}
        {"process": 0, "type": "ok", "f": "cas", "value": [null, 1]}"#;

    #[test]
    fn a_read_of_siblings_is_not_said_to_have_found_an_unwritten_value() {
        let why = |answer: &str| {
            let history = format!(
                "{{:type :invoke :process 0 :f :write :value 1}} {{:type :ok :process 0 :f :write :value 1}}
                 {{:type :invoke :process 0 :f :write :value 2}} {{:type :ok :process 0 :f :write :value 2}}
                 {{:type :invoke :process 1 :f :read :value nil}} {{:type :ok :process 1 :f :read :value {answer}}}"
            );
            let record = read(&history).expect("a history");
            check(&record, &Datum::Nil, SearchLimits::default()).lines.join("\n")
        };
        assert!(why("[1 2]").contains("returned the siblings [1 2]"), "{}", why("[1 2]"));
        assert!(why("[1 3]").contains("never written"), "{}", why("[1 3]"));
    }

    #[test]
    fn an_exhausted_search_names_its_limit_and_how_to_raise_it() {
        let record = read(CAS).expect("a history");
        let cases = [
            (
                SearchLimits { steps: 0, ..SearchLimits::default() },
                "0 steps; raise the limit with --max-steps 10",
            ),
            (
                SearchLimits { memory_bytes: 0, ..SearchLimits::default() },
                "0 bytes; raise the limit with --max-memory 4",
            ),
        ];
        for (limits, what) in cases {
            let result = check(&record, &Datum::Nil, limits);
            assert_eq!((result.holds, &result.json["linearizable"]), (None, &"unknown".into()));
            let why = result.json["exhausted"]["why"].as_str().expect("a sentence");
            assert!(why.contains(what), "{why}");
            assert!(result.lines.iter().any(|line| line.contains(what)), "{:?}", result.lines);
        }
        assert_eq!(check(&record, &Datum::Nil, SearchLimits::default()).holds, Some(true));
    }

    #[test]
    fn a_key_that_json_cannot_represent_is_reported_as_text() {
        let edn = "{:process 0, :type :invoke, :f :read, :value [{[1] 2} nil]}
            {:process 0, :type :ok, :f :read, :value [{[1] 2} 3]}";
        let record = read(edn).expect("a history");
        let result = check(&record, &Datum::Nil, SearchLimits::default());
        assert_eq!(result.holds, Some(false));
        assert_eq!(result.json["witness"]["key"], json!({ "[1]": 2 }));
    }
}
