//! Finds lost updates in a history, the log of the clients' operations. In this file, an *update* is a
//! read-modify-write.
//!
//! A client reads a value, changes it and writes it back. If another client does the same concurrently, the two clients
//! replace the same version, and neither sees the other's write. This is the phenomenon P4 of Berenson et al., "A
//! Critique of ANSI SQL Isolation Levels", 1995. A store with siblings keeps both updates, for its clients to merge.
//! Any other store loses one update, although it has acknowledged both.
//!
//! A lost update does not violate linearizability, which allows other operations between a read and a write. So this
//! check is separate from [`crate::register`], which sees an update as an unrelated read and write.
//!
//! ```
//! use ringside_checker::{Call, History, updates};
//!
//! let mut history = History::new();
//! let first = history.invoke(0, "likes", Call::Write("1"));
//! history.ok(first);
//! let reads = [1, 2].map(|process| history.invoke(process, "likes", Call::Read(None)));
//! reads.map(|read| history.ok_read(read, "1"));
//! for (read, value) in reads.into_iter().zip(["2, by Ann", "2, by Ben"]) {
//!     let process = history.get(read).unwrap().process;
//!     let write = history.invoke(process, "likes", Call::Write(value));
//!     history.modifies(write, read); // Links the two as one update.
//!     history.ok(write);
//! }
//! let last = history.invoke(0, "likes", Call::Read(None));
//! history.ok_read(last, "2, by Ben");
//! let report = updates::check(&history, &"0", |_| &[]);
//! assert_eq!((report.updates, report.conflicting), (2, 1));
//! assert_eq!(
//!     report.witness.unwrap().why,
//!     "process 1's write of 2, by Ann and process 2's write of 2, by Ben both replaced 1, so one of the two is lost"
//! );
//! ```

use std::collections::BTreeMap;
use std::fmt::Display;

use crate::origins::{Origins, WriteNumber};
use crate::{Completion, History, Operation, OperationId};

/// The result of checking the read-modify-writes of a history, which are called updates here.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UpdateReport<K> {
    /// The number of acknowledged updates.
    pub updates: u64,
    /// The number of updates that replaced a version which an earlier update had already replaced.
    pub conflicting: u64,
    /// The number of updates that may or may not conflict. Such an update read the same value as an earlier update. But
    /// that value was written several times, so the history does not show whether the two replaced the same version.
    pub undecided: u64,
    /// Whether any read returned siblings, which shows that the store keeps conflicting updates side by side.
    pub keeps_siblings: bool,
    /// Whether an update was certainly lost: no read returned siblings, and a read after two conflicting updates
    /// returned a single value. If neither this flag nor `keeps_siblings` is set, the history does not show whether the
    /// store kept both updates.
    pub is_lost: bool,
    /// Two updates that replaced the same version, or `None` if there are none.
    pub witness: Option<UpdateWitness<K>>,
}

/// Two updates that replaced the same version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UpdateWitness<K> {
    /// The key of both updates.
    pub key: K,
    /// The reads and writes of both updates, in the order of their invocations.
    pub operations: Vec<OperationId>,
    /// The explanation, as a clause.
    pub why: String,
}

/// Finds the updates that replaced the same version. `initial` is the initial value of every key.
///
/// `split_siblings` splits a read's result into its siblings, and returns an empty slice for a single value. Several
/// writes may write the same value, as all deletes do. A read of such a value is attributed to the write that had not
/// been overwritten by the time of the read.
pub fn check<K: Ord + Clone, V: Ord + Display>(
    history: &History<K, V>,
    initial: &V,
    split_siblings: impl Fn(&V) -> &[V],
) -> UpdateReport<K> {
    let operations = history.operations();
    let result_of = |id: OperationId| operations[id.0 as usize].call.observed();
    let mut report = UpdateReport {
        updates: 0,
        conflicting: 0,
        undecided: 0,
        keeps_siblings: operations
            .iter()
            .filter_map(|operation| operation.call.observed())
            .any(|value| split_siblings(value).len() > 1),
        is_lost: false,
        witness: None,
    };
    for (key, ids) in history.by_key() {
        let updates = acknowledged_updates(history, &ids);
        if updates.is_empty() {
            continue;
        }
        // `Origins` tells which of several writes of the same value a read returned.
        let origins = Origins::new(history, &ids, initial);
        let key_operations = ids.iter().map(|id| &operations[id.0 as usize]);
        let is_single_value = |read: &&Operation<K, V>| {
            read.call.observed().is_some_and(|value| split_siblings(value).is_empty())
        };
        let last_single_value_read_invoked =
            key_operations.filter(is_single_value).map(|read| read.invoked).max();
        let mut replaced = ReplacedVersions::new();
        for (write, read) in updates {
            report.updates += 1;
            let Some(read_result) = result_of(read) else { continue };
            let read_values = match split_siblings(read_result) {
                [] => std::slice::from_ref(read_result),
                several => several,
            };
            let origin_of = |read_value| origins.find(read_value, &operations[read.0 as usize]);
            let (earlier_write, replaced_value) =
                match replaced.add(write, read_values, initial, origin_of) {
                    UpdateConflict::SameVersion(earlier_write, replaced_value) => {
                        (earlier_write, replaced_value)
                    }
                    other => {
                        report.undecided += u64::from(matches!(other, UpdateConflict::SameValue));
                        continue;
                    }
                };
            let earlier_end = operations[earlier_write.0 as usize].returned();
            report.conflicting += 1;
            let both_ended_at = earlier_end.max(operations[write.0 as usize].returned());
            report.is_lost |= !report.keeps_siblings
                && last_single_value_read_invoked.is_some_and(|invoked| invoked > both_ended_at);
            if report.witness.is_none() {
                let outcome = match (report.keeps_siblings, report.is_lost) {
                    (true, _) => "so the store has two versions",
                    (false, true) => "so one of the two is lost",
                    (false, false) => "so one of the two is lost, or both are siblings",
                };
                let [one, other] = [earlier_write, write].map(|id| history.describe(id));
                let why = format!("{one} and {other} both replaced {replaced_value}, {outcome}");
                let read_of = |write: OperationId| operations[write.0 as usize].modifies;
                let involved =
                    [read_of(earlier_write), Some(earlier_write), Some(read), Some(write)];
                let mut witness_operations: Vec<OperationId> =
                    involved.into_iter().flatten().collect();
                witness_operations.sort_unstable();
                report.witness =
                    Some(UpdateWitness { key: key.clone(), operations: witness_operations, why });
            }
        }
    }
    report
}

/// The versions of one key that updates have replaced, each with the first update that replaced it.
///
/// A version is identified by its value and by the write that created it. The outer map is indexed by the value, and
/// the inner map by that write, or by `None` if the write is unknown.
struct ReplacedVersions<'history, V>(
    BTreeMap<&'history V, BTreeMap<Option<WriteNumber>, OperationId>>,
);

/// The conflict between an update and the earlier updates of its key.
enum UpdateConflict<'history, V> {
    NoConflict,
    /// An earlier update read the same value, but that value was written several times, so the versions may differ.
    SameValue,
    /// An earlier update replaced the same version. The fields are that update's write, and the version's value.
    SameVersion(OperationId, &'history V),
}

impl<'history, V: Ord> ReplacedVersions<'history, V> {
    const fn new() -> Self {
        Self(BTreeMap::new())
    }

    /// Records that `update` replaced the versions with these `values`, and returns its conflict with earlier updates.
    /// For each value, `origin_of` returns its *origin*: the write that created the version, if that write is known.
    fn add(
        &mut self,
        update: OperationId,
        values: &'history [V],
        initial: &V,
        origin_of: impl Fn(&'history V) -> Option<WriteNumber>,
    ) -> UpdateConflict<'history, V> {
        let mut conflict = UpdateConflict::NoConflict;
        for value in values {
            let updates_by_origin = self.0.entry(value).or_default();
            let origin = origin_of(value);
            let first_update = *updates_by_origin.entry(origin).or_insert(update);
            // Every delete writes the `initial` value, so a stale read of an old delete looks like a fresh read of a
            // new delete. The origin can therefore be wrong for that value: two updates with different origins may have
            // read the same version.
            let is_ambiguous = value == initial || updates_by_origin.contains_key(&None);
            if matches!(conflict, UpdateConflict::SameVersion(..)) {
                continue;
            }
            if first_update != update && origin.is_some() {
                conflict = UpdateConflict::SameVersion(first_update, value);
            } else if is_ambiguous && (first_update != update || updates_by_origin.len() > 1) {
                conflict = UpdateConflict::SameValue;
            }
        }
        conflict
    }
}

/// Lists the acknowledged updates as `(write, read)`, in the order in which their writes ended.
fn acknowledged_updates<K, V>(
    history: &History<K, V>,
    ids: &[OperationId],
) -> Vec<(OperationId, OperationId)> {
    let ended = ids.iter().filter_map(|&id| {
        let operation = history.get(id)?;
        let Completion::Ok(position) = operation.end else { return None };
        Some((position, (id, operation.modifies?)))
    });
    let mut ended: Vec<(u32, (OperationId, OperationId))> = ended.collect();
    ended.sort_unstable();
    ended.into_iter().map(|(_, update)| update).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::{Call, Datum, read, to_json_lines};

    /// Follows updates of one register: each reads one of the latest versions and writes a new one.
    fn history(choices: &[(u32, bool)]) -> (History<u8, u32>, u64, u64) {
        let mut history = History::new();
        let mut parents = Vec::new();
        let mut acknowledged = 0;
        for (process, (back, is_ok)) in choices.iter().enumerate() {
            let latest = process as u32;
            let process = process as u64;
            let found = latest.saturating_sub(*back);
            let get = history.invoke(process, 7, Call::Read(None));
            history.ok_read(get, found);
            let put = history.invoke(process, 7, Call::Write(latest + 1));
            history.modifies(put, get);
            if *is_ok {
                history.ok(put);
                parents.push(found);
                acknowledged += 1;
            } else {
                history.info(put);
            }
        }
        parents.sort_unstable();
        let pairs = parents.windows(2).filter(|pair| pair[0] == pair[1]).count() as u64;
        (history, acknowledged, pairs)
    }

    proptest! {
        #[test]
        fn as_many_updates_conflict_as_read_a_version_again(
            choices in prop::collection::vec((0..4_u32, prop::bool::weighted(0.9)), 0..40),
        ) {
            let (history, updates, conflicting) = history(&choices);
            let report = check(&history, &0, |_| &[]);
            prop_assert_eq!((report.updates, report.conflicting), (updates, conflicting));
            prop_assert_eq!(report.witness.is_some(), conflicting > 0);
            // The exported file has everything that the check needs.
            let text = to_json_lines(&history).expect("numbers");
            if !choices.is_empty() {
                let record = read(&text).expect("its own form");
                let again = check(&record.history, &Datum::Int(0), Datum::as_list);
                prop_assert_eq!((again.updates, again.conflicting), (updates, conflicting));
            }
        }
    }

    #[test]
    fn an_update_of_all_siblings_conflicts_with_one_of_any_of_them() {
        let text = r#"
            {"op": 2, "process": 3, "type": "invoke", "f": "write", "value": "a"}
            {"op": 3, "process": 3, "type": "invoke", "f": "write", "value": "b"}
            {"op": 0, "process": 1, "type": "invoke", "f": "read", "value": null}
            {"op": 0, "process": 1, "type": "ok", "f": "read", "value": ["a", "b"]}
            {"op": 1, "process": 2, "type": "invoke", "f": "read", "value": null}
            {"op": 1, "process": 2, "type": "ok", "f": "read", "value": "b"}
            {"op": 4, "process": 1, "type": "invoke", "f": "write", "value": "ab", "modifies": 0}
            {"op": 4, "process": 1, "type": "ok", "f": "write", "value": "ab"}
            {"op": 5, "process": 2, "type": "invoke", "f": "write", "value": "b+", "modifies": 1}
            {"op": 5, "process": 2, "type": "ok", "f": "write", "value": "b+"}"#;
        let record = read(text).expect("a history");
        let report = check(&record.history, &Datum::Nil, Datum::as_list);
        assert!(report.keeps_siblings && report.conflicting == 1, "{report:?}");
        let witness = report.witness.expect("two updates");
        let why = "process 1's write of ab and process 2's write of b+ both replaced b, so the store has two versions";
        assert_eq!((witness.why.as_str(), witness.operations.len()), (why, 4));
    }

    #[test]
    fn a_value_that_two_writes_left_names_no_version() {
        let mut history = History::new();
        for process in 0..2 {
            let write = history.invoke(process, 'x', Call::Write(1));
            history.ok(write);
            let get = history.invoke(process, 'x', Call::Read(None));
            history.ok_read(get, 1);
            let put = history.invoke(process, 'x', Call::Write(process as u32 + 2));
            history.modifies(put, get);
            history.ok(put);
        }
        let report = check(&history, &0, |_| &[]);
        assert_eq!((report.updates, report.conflicting, report.witness), (2, 0, None));
        assert_eq!(report.undecided, 0);
        let as_deletes = check(&history, &1, |_| &[]);
        assert_eq!(
            (as_deletes.conflicting, as_deletes.undecided),
            (0, 1),
            "a read may have been stale"
        );
    }

    #[test]
    fn two_updates_of_a_deleted_key_conflict() {
        let mut history = History::new();
        for value in [1, 0] {
            let write = history.invoke(0, 'x', Call::Write(value));
            history.ok(write);
        }
        let reads = [1, 2].map(|process| (process, history.invoke(process, 'x', Call::Read(None))));
        for (_, read) in reads {
            history.ok_read(read, 0);
        }
        for (process, read) in reads {
            let write = history.invoke(process, 'x', Call::Write(process + 1));
            history.modifies(write, read);
            history.ok(write);
        }
        let report = check(&history, &0, |_| &[]);
        assert_eq!((report.updates, report.conflicting, report.undecided), (2, 1, 0));
    }

    #[test]
    fn a_write_that_modifies_what_nobody_read_is_refused() {
        let write =
            r#"{"op": 1, "process": 1, "type": "invoke", "f": "write", "value": 2, "modifies": 0}"#;
        let read_by = |process: u8| {
            format!(
                r#"{{"op": 0, "process": {process}, "type": "invoke", "f": "read", "value": null}}
                {{"op": 0, "process": {process}, "type": "ok", "f": "read", "value": null}}"#
            )
        };
        for (text, is_read) in [
            (write.to_owned(), false),
            (format!("{}\n{write}", read_by(2)), false),
            (format!("{}\n{write}", read_by(1)), true),
            (format!("{}\n{}", read_by(1), write.replace("write", "delete")), true),
            (format!("{}\n{}", read_by(1), write.replace("write", "read")), false),
        ] {
            let record = read(&text);
            assert_eq!(record.is_ok(), is_read, "{record:?}");
            if let Err(error) = record {
                assert!(
                    error.to_string().contains("this event modifies operation 0, but"),
                    "{error}"
                );
            }
        }
    }
}
