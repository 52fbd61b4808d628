//! The interventions of a run, for explanations of later losses.

use std::collections::VecDeque;

use ringside_sim::{Cluster, Entry, EntryKind};

use super::{Anomalies, Observer};

/// The most interventions that are kept. Chaos at its highest rate causes two a second.
const MAX_INTERVENTIONS: usize = 20_000;

/// The journal entries about the latest interventions, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Interventions(VecDeque<Entry>);

impl Interventions {
    /// The entries, oldest first.
    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = &Entry> {
        self.0.iter()
    }
}

impl Observer for Interventions {
    fn begin(_: &Cluster) -> Self {
        Self::default()
    }

    fn on_entry(&mut self, entry: &Entry, _: &Anomalies) {
        if matches!(entry.kind, EntryKind::Intervention(_)) {
            if self.0.len() == MAX_INTERVENTIONS {
                self.0.pop_front();
            }
            self.0.push_back(entry.clone());
        }
    }
}
