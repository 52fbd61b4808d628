//! The choice of lines in the event log.

use std::collections::BTreeSet;

use ringside_sim::{Entry, EntryKind};
use ringside_store::Key;

use crate::lab::Lab;
use crate::observers::Anomaly;

/// Which lines the log shows. By default, it shows all.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogFilter {
    /// The key whose requests and repairs are shown, or an empty text for all keys.
    pub key: String,
    /// Whether only failed requests and stale reads are shown.
    pub has_only_failures: bool,
}

impl LogFilter {
    /// Lists the entries that pass, the newest first. It formats none, because most of the journal may not pass.
    pub(super) fn newest_entries<'run>(
        &'run self,
        lab: &'run Lab,
    ) -> impl Iterator<Item = &'run Entry> {
        let names_key = |entry: &Entry| key_of(entry).is_some_and(|key| key.name() == self.key);
        let requests: Option<BTreeSet<_>> = (!self.key.is_empty()).then(|| {
            let entries = lab.journal(0..u64::MAX).filter(|entry| names_key(entry));
            entries.filter_map(|entry| entry.kind.request()).collect()
        });
        let is_about_key = move |entry: &Entry| {
            // One exchange of Merkle trees repairs several keys.
            requests.as_ref().is_none_or(|requests| match key_of(entry) {
                Some(key) => key.name() == self.key,
                None => entry.kind.request().is_some_and(|id| requests.contains(&id)),
            })
        };
        lab.journal(0..u64::MAX).rev().filter(move |entry| {
            (!self.has_only_failures || is_failure(lab, entry)) && is_about_key(entry)
        })
    }
}

fn is_failure(lab: &Lab, entry: &Entry) -> bool {
    matches!(&entry.kind, EntryKind::Returned { request, outcome }
        if !outcome.is_ok() || lab.anomalies(*request).iter().any(Anomaly::is_stale))
}

const fn key_of(entry: &Entry) -> Option<&Key> {
    match &entry.kind {
        EntryKind::Invoked { key, .. } => Some(key),
        EntryKind::Node { event, .. } => event.key(),
        _ => None,
    }
}
