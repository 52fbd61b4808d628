//! Whether read-modify-writes have replaced the same version.

use ringside_lab::checker::updates::{self, UpdateReport};
use ringside_lab::checker::{Datum, RecordedHistory};
use serde_json::json;

use super::CheckResult;
use super::witness::{lines, to_json};

/// Adds the verdict on the history's read-modify-writes to a result, if there are any. A lost update violates the
/// model, whatever the verdict on the registers is.
pub(super) fn add(record: &RecordedHistory, initial: &Datum, result: &mut CheckResult) {
    let report = updates::check(&record.history, initial, Datum::as_list);
    let UpdateReport { updates, conflicting, undecided, keeps_siblings, is_lost, witness } = report;
    if updates == 0 {
        return;
    }
    let outcome = match (keeps_siblings, is_lost) {
        (true, _) => "became siblings",
        (false, true) => "were lost",
        (false, false) => "were lost, or became siblings that no read returned",
    };
    result.lines.push(match conflicting {
        0 if undecided > 0 => format!(
            "lost updates: not decided for {undecided} of {updates} read-modify-writes: an earlier one read the same \
             value, but several writes or deletes had left that value"
        ),
        0 => format!("lost updates: none of {updates} read-modify-writes"),
        _ => format!("lost updates: {conflicting} of {updates} read-modify-writes {outcome}"),
    });
    result.json["updates"] = json!({ "ok": updates, "conflicting": conflicting, "undecided": undecided, "siblings": keeps_siblings });
    if let Some(witness) = witness {
        result.json["updates"]["witness"] =
            to_json(record, &witness.key, &witness.operations, &witness.why);
        result.lines.extend(lines(record, &witness.key, &witness.operations, &witness.why));
        result.holds = Some(false);
    }
}
