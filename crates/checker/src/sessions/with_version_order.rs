//! Checks the guarantees when the order of the versions is known.

use ringside_sorted::sort_by;
use std::collections::BTreeMap;
use std::fmt::Display;

use super::{Guarantee, GuaranteeVerdict, SessionReport, SessionWitness};
use crate::{Completion, History, Operation, OperationId};

/// Checks the four guarantees when the order of the versions is known: values are versions, or sets of versions.
///
/// `includes(a, b)` is whether `a` is `b` or causally after it. It must be reflexive and transitive, and
/// every version must include the one that a register begins with.
///
/// Nothing is [`GuaranteeVerdict::Contested`] or [`GuaranteeVerdict::Undecided`] here.
///
/// ```
/// use ringside_checker::{Call, History, sessions::{self, Guarantee, GuaranteeVerdict}};
///
/// // A clock that is behind gives the second write the older timestamp.
/// let mut history = History::new();
/// for timestamp in [20, 10] {
///     let write = history.invoke(0, "cart", Call::Write(timestamp));
///     history.ok(write);
/// }
/// let report = sessions::check_with_version_order(&history, |a, b| a >= b);
/// assert!(matches!(report.of(Guarantee::MonotonicWrites), GuaranteeVerdict::Broken(_)));
/// assert_eq!(*report.of(Guarantee::MonotonicReads), GuaranteeVerdict::Holds);
/// ```
pub fn check_with_version_order<K: Ord + Clone, V: Display>(
    history: &History<K, V>,
    includes: impl Fn(&V, &V) -> bool,
) -> SessionReport<K> {
    let keys = history.by_key();
    let verdicts = Guarantee::ALL.map(|guarantee| {
        let checker = GuaranteeCheck { history, includes: &includes, guarantee };
        let broken = keys.iter().find_map(|(key, ids)| {
            let (earlier, later) = checker.find_violation(ids)?;
            let operations = vec![earlier, later];
            Some(SessionWitness {
                key: (*key).clone(),
                operations,
                why: checker.why(earlier, later),
            })
        });
        (guarantee, broken.map_or(GuaranteeVerdict::Holds, GuaranteeVerdict::Broken))
    });
    SessionReport { verdicts }
}

struct GuaranteeCheck<'history, K, V, F> {
    history: &'history History<K, V>,
    includes: &'history F,
    guarantee: Guarantee,
}

impl<K, V: Display, F: Fn(&V, &V) -> bool> GuaranteeCheck<'_, K, V, F> {
    fn get(&self, id: OperationId) -> &Operation<K, V> {
        &self.history.operations()[id.0 as usize]
    }

    /// Returns the version by which an operation counts as the earlier or the later one of a pair.
    fn version(&self, id: OperationId, is_later: bool) -> Option<&V> {
        let (earlier, later) = self.guarantee.which_are_writes();
        let call = &self.get(id).call;
        if if is_later { later } else { earlier } { call.written() } else { call.observed() }
    }

    /// Finds a pair of operations in which the later version does not include the earlier version. Returns the pair
    /// that became certain first, so that the answer stays the same while the history grows.
    fn find_violation(&self, ids: &[OperationId]) -> Option<(OperationId, OperationId)> {
        let mut boundaries: Vec<(u32, OperationId)> = Vec::with_capacity(2 * ids.len());
        for &id in ids {
            let operation = self.get(id);
            let end =
                if let Completion::Ok(position) = operation.end { Some(position) } else { None };
            let positions = [operation.may_count().then_some(operation.invoked), end];
            boundaries.extend(positions.into_iter().flatten().map(|position| (position, id)));
        }
        sort_by(&mut boundaries, Ord::cmp);
        // The versions of each session, without those that a later one of the session includes.
        let mut session_versions: BTreeMap<u64, Vec<OperationId>> = BTreeMap::new();
        let mut first: Option<(u32, (OperationId, OperationId))> = None;
        for (position, id) in boundaries {
            if first.is_some_and(|(certain, _)| certain <= position) {
                break;
            }
            let operation = self.get(id);
            let is_later = position == operation.invoked;
            let Some(version) = self.version(id, is_later) else { continue };
            let session_versions = session_versions.entry(operation.process).or_default();
            let is_included = |older_id: OperationId| {
                self.version(older_id, false).is_none_or(|older| (self.includes)(version, older))
            };
            if !is_later {
                session_versions.retain(|&older_id| !is_included(older_id));
                session_versions.push(id);
            } else if let Some(&earlier) =
                session_versions.iter().find(|&&older_id| !is_included(older_id))
                && let Some(certain) = self.certain_at(id, ids)
                && first.is_none_or(|(before, _)| certain < before)
            {
                first = Some((certain, (earlier, id)));
            }
        }
        first.map(|(_, pair)| pair)
    }

    /// Returns the position from which an operation has certainly taken effect, because it succeeded or another
    /// operation observed its version. Returns `None` if neither happened.
    fn certain_at(&self, id: OperationId, ids: &[OperationId]) -> Option<u32> {
        if let Completion::Ok(position) = self.get(id).end {
            return Some(position);
        }
        let version = self.get(id).call.written()?;
        let finds = |id: &OperationId| {
            let operation = self.get(*id);
            let Completion::Ok(position) = operation.end else { return None };
            let is_found = (self.includes)(operation.call.observed()?, version);
            is_found.then_some(position)
        };
        ids.iter().filter_map(finds).min()
    }

    fn why(&self, earlier: OperationId, later: OperationId) -> String {
        let name = |version: Option<&V>| version.map_or_else(String::new, ToString::to_string);
        format!(
            "{} ended before {} began, and {} does not include {}",
            self.history.describe(earlier),
            self.history.describe(later),
            name(self.version(later, true)),
            name(self.version(earlier, false))
        )
    }
}
