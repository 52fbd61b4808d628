//! The choice of lines in the event log.

use std::collections::BTreeSet;

use ringside_sim::{Entry, EntryKind};
use ringside_store::{Event, Key};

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
            requests.as_ref().is_none_or(|requests| {
                names_key(entry) || entry.kind.request().is_some_and(|id| requests.contains(&id))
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

/// Returns the key of a request or of a repair. The later steps of a request name only the request.
const fn key_of(entry: &Entry) -> Option<&Key> {
    match &entry.kind {
        EntryKind::Invoked { key, .. }
        | EntryKind::Node {
            event:
                Event::Coordinating { key, .. }
                | Event::Repaired { key, .. }
                | Event::HandingOff { key, .. }
                | Event::AcceptedHandoff { key, .. }
                | Event::HandedOff { key, .. }
                | Event::Exchanged { key, .. }
                | Event::Expired { key }
                | Event::TombstoneCollected { key, .. },
            ..
        } => Some(key),
        _ => None,
    }
}
