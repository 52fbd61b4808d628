//! Sequence diagrams that include messages which are still to come.

use ringside_sim::Entry;
use ringside_store::{Duration, RequestId};

use super::Timeline;
use crate::lab::Lab;
use crate::story::pace;
use crate::views::messages::{MessagesData, build};

/// The maximum number of journal entries that a copy of the run writes while it looks for the end of the operations.
const MAX_LOOKAHEAD_ENTRIES: u64 = 30_000;
/// The virtual time by which that copy advances in each step.
const LOOKAHEAD_STEP: Duration = Duration::from_ms(20);

impl Timeline {
    /// Returns the sequence of some operations. It leaves out those whose beginnings the journal no longer has.
    ///
    /// If an operation is under way, a copy of the run goes on to its end. The run itself does not move.
    pub fn messages(&mut self, requests: &[RequestId]) -> MessagesData {
        let mut entries: Vec<Vec<Entry>> =
            requests.iter().map(|request| self.lab().entries_of(*request)).collect();
        let is_under_way =
            |lab: &Lab| requests.iter().any(|request| pace::is_under_way(lab, *request));
        if is_under_way(self.lab()) {
            let mut ahead = self.snapshot();
            let stop = ahead.entries_written() + MAX_LOOKAHEAD_ENTRIES;
            while is_under_way(&ahead) && ahead.entries_written() < stop {
                ahead.advance_with(
                    ahead.now() + LOOKAHEAD_STEP,
                    MAX_LOOKAHEAD_ENTRIES,
                    &mut |entry| {
                        let request = entry.kind.request();
                        if let Some(index) = requests.iter().position(|own| Some(*own) == request) {
                            entries[index].push(entry.clone());
                        }
                    },
                );
            }
        }
        build::messages_data(&entries)
    }
}
