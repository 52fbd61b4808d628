//! Landmarks: kinds of journal entries that the user can jump to, and the search for them in both directions.
//!
//! A run keeps only its latest journal entries. Older entries are recovered by replaying the run from a checkpoint,
//! which is a saved earlier state. The same technique serves [`Timeline::explain`] and [`Timeline::watch_phi`].
//!
//! A search is split into short calls, called slices, so that the app stays responsive.

use ringside_sim::{Entry, EntryKind};
use ringside_store::{Event, Instant, NodeId, RequestId};

use super::Drawn;
use super::{EntrySeek, Timeline};
use crate::lab::{JOURNAL_CAPACITY, Lab};
use crate::panels::why;
use crate::panels::why::Explanation;

/// A kind of journal entry that the user can jump to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Landmark {
    /// A message of an operation is sent, delivered, queued or lost, or the operation ends.
    Message(RequestId),
    /// An operation ends.
    End(RequestId),
    /// An operation of any client ends.
    AnyEnd,
    /// An anti-entropy exchange begins.
    Exchange,
    /// The anti-entropy exchange with this ID compares hashes or keys, sends versions, or ends.
    ExchangeStep(RequestId),
    /// A picture changes.
    Drawn(Drawn),
}

impl Landmark {
    /// Whether an entry is of this kind.
    fn matches(self, entry: &Entry) -> bool {
        match self {
            Self::Message(request) => {
                let is_message_or_end = matches!(
                    entry.kind,
                    EntryKind::Sent { .. }
                        | EntryKind::Delivered { .. }
                        | EntryKind::Queued { .. }
                        | EntryKind::Lost { .. }
                        | EntryKind::Returned { .. }
                );
                is_message_or_end && entry.kind.request() == Some(request)
            }
            Self::End(wanted_id) => {
                matches!(&entry.kind, EntryKind::Returned { request, .. } if *request == wanted_id)
            }
            Self::Drawn(drawn) => drawn.includes(entry),
            Self::AnyEnd => matches!(entry.kind, EntryKind::Returned { .. }),
            Self::Exchange => {
                matches!(entry.kind, EntryKind::Node { event: Event::ExchangeBegan { .. }, .. })
            }
            Self::ExchangeStep(wanted_id) => match &entry.kind {
                EntryKind::Node { event, .. } => {
                    is_exchange_step(event) && event.request() == Some(wanted_id)
                }
                _ => false,
            },
        }
    }

    /// Whether a backward search can stop at this entry. That is the case if the entry starts the landmark's operation
    /// or exchange, or the whole run, because no earlier entry can then match.
    fn is_search_boundary(self, entry: &Entry) -> bool {
        match self {
            Self::Message(wanted_id) | Self::End(wanted_id) => {
                matches!(&entry.kind, EntryKind::Invoked { request, .. } if *request == wanted_id)
            }
            Self::AnyEnd | Self::Exchange | Self::Drawn(_) => entry.number == 0,
            Self::ExchangeStep(wanted_id) => match &entry.kind {
                EntryKind::Node { event: Event::ExchangeBegan { exchange, .. }, .. } => {
                    *exchange == wanted_id
                }
                _ => false,
            },
        }
    }
}

const fn is_exchange_step(event: &Event) -> bool {
    matches!(
        event,
        Event::HashesCompared { .. }
            | Event::KeysCompared { .. }
            | Event::Exchanged { .. }
            | Event::ExchangeEnded { .. }
    )
}

/// The result of one slice of a backward search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchBack {
    /// The landmark was found.
    Found {
        /// The time of the entry.
        at: Instant,
        /// The number of the journal entry.
        number: u64,
        /// The operation that the entry belongs to.
        request: Option<RequestId>,
    },
    /// The landmark is not in this slice. Continue the search before the entry with this number.
    ContinueBefore(u64),
    /// The run has no such landmark in the past.
    Nothing,
}

/// The result of one slice of a forward search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchForward {
    /// The landmark was found, and the run is now just after it.
    Found {
        /// The number of the journal entry.
        number: u64,
        /// The operation that the entry belongs to.
        request: Option<RequestId>,
    },
    /// The landmark is not in this slice. Search again to continue.
    NotYet,
    /// The run has no further steps, so the landmark will never come.
    Nothing,
}

impl Timeline {
    /// Returns the number of the first journal entry that belongs to the present, which is where a backward search
    /// starts.
    ///
    /// - If the user has just jumped to an entry (a *seek*), the present begins with the simulator step that wrote
    ///   this entry. One step can write several entries, and the result is the first of them.
    /// - Otherwise, the result is the first entry that has the current time.
    /// - If no entry has the current time, the result is the number that the next entry will get.
    pub fn first_present_entry(&self) -> u64 {
        let entries_written = self.lab.entries_written();
        if let Some(last_seek) = self.current_seek() {
            return last_seek.first_entry_of_step;
        }
        let now = self.now();
        let current_entries =
            self.lab.journal(0..u64::MAX).rev().take_while(|entry| entry.at == now);
        current_entries.last().map_or(entries_written, |entry| entry.number)
    }

    /// Searches for the last landmark before the entry with the number `before`. One call first searches the entries
    /// that the journal still has. It then searches older entries, by replaying the run from the nearest earlier
    /// checkpoint. The run itself does not move.
    pub fn search_back(&self, landmark: Landmark, before: u64) -> SearchBack {
        let mut oldest_searched = before;
        for entry in self.lab.journal(0..before).rev() {
            if landmark.matches(entry) {
                return found_at(entry);
            }
            if landmark.is_search_boundary(entry) {
                return SearchBack::Nothing;
            }
            oldest_searched = entry.number;
        }
        if oldest_searched == 0 {
            return SearchBack::Nothing;
        }
        let checkpoint = self.checkpoints.last(|lab| lab.entries_written() < oldest_searched);
        let entries_at_checkpoint = checkpoint.entries_written();
        let mut last_match = None;
        let mut reached_boundary = entries_at_checkpoint == 0;
        // The replay must also execute the commands that the user gave after the checkpoint.
        let mut lab = checkpoint.clone().with_commands_of(&self.lab);
        lab.advance_with(self.furthest, oldest_searched - entries_at_checkpoint, &mut |entry| {
            if entry.number < oldest_searched && landmark.matches(entry) {
                last_match = Some(found_at(entry));
            }
            reached_boundary |= landmark.is_search_boundary(entry);
        });
        let result_without_match = if reached_boundary {
            SearchBack::Nothing
        } else {
            SearchBack::ContinueBefore(entries_at_checkpoint)
        };
        last_match.unwrap_or(result_without_match)
    }

    /// Runs until just after the next landmark, but for at most `max_steps` simulator steps.
    pub fn search_forward(&mut self, landmark: Landmark, max_steps: u32) -> SearchForward {
        for _ in 0..max_steps {
            let written_before = self.lab.entries_written();
            if !self.step() {
                return SearchForward::Nothing;
            }
            let written_after = self.lab.entries_written();
            if let Some(entry) = self
                .lab
                .journal(written_before..written_after)
                .find(|entry| landmark.matches(entry))
            {
                let number = entry.number;
                let request = entry.kind.request();
                let at = self.now();
                self.last_seek = Some(EntrySeek {
                    at,
                    target_entry: number,
                    first_entry_of_step: written_before,
                    entries_written: written_after,
                });
                return SearchForward::Found { number, request };
            }
        }
        SearchForward::NotYet
    }

    /// Explains the outcome of an operation, as [`why::explain`] does. After a seek, the journal may be shorter than
    /// usual, so the earlier entries are first recovered by a replay. If the operation's answer made its key
    /// non-linearizable, the explanation ends by saying so.
    pub fn explain(&self, request: RequestId) -> Option<Explanation> {
        let entries_written = self.lab.entries_written();
        let oldest_entry =
            self.lab.journal(0..u64::MAX).next().map_or(entries_written, |entry| entry.number);
        let has_full_journal =
            oldest_entry == 0 || entries_written - oldest_entry >= JOURNAL_CAPACITY;
        let replayed = (!has_full_journal).then(|| self.with_full_journal());
        let lab = replayed.as_ref().unwrap_or(&self.lab);
        let mut explanation = why::explain(lab, request)?;
        self.add_linearizability_note(&mut explanation, lab.checker.anomalies.for_request(request));
        Some(explanation)
    }

    /// Starts recording phi, the measure of how strongly the first node of `pair` suspects the second, as
    /// [`Lab::watch_phi`] does. The recent past is replayed, so that the recording covers the last `JOURNAL_CAPACITY`
    /// journal entries too.
    pub fn watch_phi(&mut self, pair: Option<(NodeId, NodeId)>) {
        self.lab.watch_phi(pair);
        if pair.is_some() {
            let entries_written = self.lab.entries_written();
            let checkpoint = self
                .checkpoints
                .last(|lab| lab.entries_written() + JOURNAL_CAPACITY <= entries_written);
            let mut lab = checkpoint.clone().with_commands_of(&self.lab);
            lab.advance(self.now(), entries_written.saturating_sub(lab.entries_written()));
            // Equal digests show that the replay has reached exactly the present state, so its recording can be used.
            if lab.digest() == self.lab.digest() {
                self.lab.adopt_phi_trace(lab);
            }
        }
    }

    /// Returns a clone of the run at the present time whose journal has all of the last `JOURNAL_CAPACITY` entries. The
    /// clone is replayed from an earlier checkpoint.
    fn with_full_journal(&self) -> Lab {
        let entries_written = self.lab.entries_written();
        let checkpoint = self
            .checkpoints
            .last(|lab| lab.entries_written() + JOURNAL_CAPACITY <= entries_written);
        let mut lab = checkpoint.clone().with_commands_of(&self.lab);
        lab.advance(self.now(), entries_written - lab.entries_written());
        lab
    }
}

fn found_at(entry: &Entry) -> SearchBack {
    SearchBack::Found { at: entry.at, number: entry.number, request: entry.kind.request() }
}
