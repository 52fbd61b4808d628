//! Guesses the initial value of the registers.

use std::collections::BTreeMap;

use crate::{Completion, History};

/// Returns the value that operations found before any other one may have written it, or `None` if there is no such
/// value other than `initial`, or more than one.
///
/// Either the registers began with this value, or a read is wrong: the history does not show which.
///
/// ```
/// use ringside_checker::{Call, History, register};
///
/// let mut history = History::new();
/// let read = history.invoke(0, "x", Call::Read(None));
/// history.ok_read(read, 0);
/// let write = history.invoke(1, "x", Call::Write(0));
/// history.ok(write);
/// assert_eq!(register::presumed_initial(&history, &-1), Some(&0));
/// ```
pub fn presumed_initial<'history, K: Ord, V: Ord>(
    history: &'history History<K, V>,
    initial: &V,
) -> Option<&'history V> {
    // The first position at which each value may have been written.
    let mut written: BTreeMap<(&K, &V), u32> = BTreeMap::new();
    for operation in history.operations().iter().filter(|operation| operation.may_count()) {
        if let Some(value) = operation.call.written() {
            written.entry((&operation.key, value)).or_insert(operation.invoked);
        }
    }
    let certain =
        history.operations().iter().filter(|operation| matches!(operation.end, Completion::Ok(_)));
    let mut found = certain.filter_map(|operation| {
        let value = operation.call.observed().filter(|value| *value != initial)?;
        let written = written.get(&(&operation.key, value));
        written.is_none_or(|written| *written > operation.returned()).then_some(value)
    });
    let first = found.next()?;
    found.all(|value| value == first).then_some(first)
}
