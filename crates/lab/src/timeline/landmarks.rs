//! Landmarks: kinds of journal entries that the user can step to, and the search for them in both directions.

use ringside_sim::{Entry, EntryKind};
use ringside_store::{Event, Instant, NodeId, RequestId};

use super::{Sought, Timeline};
use crate::lab::{KEPT, Lab};
use crate::views::explain::Explanation;

/// A kind of journal entry that the user can step to.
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
    /// An exchange compares hashes or keys, sends versions, or ends.
    ExchangeStep(RequestId),
}

impl Landmark {
    /// Whether an entry is of this kind.
    fn is(self, entry: &Entry) -> bool {
        match self {
            Self::Message(request) => {
                let is_step = matches!(
                    entry.kind,
                    EntryKind::Sent { .. }
                        | EntryKind::Delivered { .. }
                        | EntryKind::Queued { .. }
                        | EntryKind::Lost { .. }
                        | EntryKind::Returned { .. }
                );
                is_step && entry.kind.request() == Some(request)
            }
            Self::End(of) => {
                matches!(&entry.kind, EntryKind::Returned { request, .. } if *request == of)
            }
            Self::AnyEnd => matches!(entry.kind, EntryKind::Returned { .. }),
            Self::Exchange => {
                matches!(entry.kind, EntryKind::Node { event: Event::ExchangeBegan { .. }, .. })
            }
            Self::ExchangeStep(of) => match &entry.kind {
                EntryKind::Node { event, .. } => is_step(event) && event.request() == Some(of),
                _ => false,
            },
        }
    }

    /// Whether this entry starts the operation, exchange or run, so that no matching entry can come before it.
    fn begins_with(self, entry: &Entry) -> bool {
        match self {
            Self::Message(of) | Self::End(of) => {
                matches!(&entry.kind, EntryKind::Invoked { request, .. } if *request == of)
            }
            Self::AnyEnd | Self::Exchange => entry.number == 0,
            Self::ExchangeStep(of) => match &entry.kind {
                EntryKind::Node { event: Event::ExchangeBegan { exchange, .. }, .. } => {
                    *exchange == of
                }
                _ => false,
            },
        }
    }
}

const fn is_step(event: &Event) -> bool {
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
    Before(u64),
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
    /// Nothing is left to be executed.
    Nothing,
}

impl Timeline {
    /// Returns the number of the journal entry at which the current moment begins. Directly after a seek to an entry,
    /// this is the first entry of the same step. Otherwise it is the first entry of the current instant.
    pub fn here(&self) -> u64 {
        let written = self.lab.written();
        if let Some(sought) = self.sought_here() {
            return sought.first;
        }
        let now = self.now();
        let of_now = self.lab.journal(0..u64::MAX).rev().take_while(|entry| entry.at == now);
        of_now.last().map_or(written, |entry| entry.number)
    }

    /// Searches for the last landmark before entry `before`. One call searches the kept journal and then replays from
    /// one earlier checkpoint. The run itself does not move.
    pub fn search_back(&self, landmark: Landmark, before: u64) -> SearchBack {
        let mut reached = before;
        for entry in self.lab.journal(0..before).rev() {
            if landmark.is(entry) {
                return found(entry);
            }
            if landmark.begins_with(entry) {
                return SearchBack::Nothing;
            }
            reached = entry.number;
        }
        if reached == 0 {
            return SearchBack::Nothing;
        }
        let start = self.checkpoints.last(|lab| lab.written() < reached);
        let begins_at = start.written();
        let (mut last, mut begun) = (None, begins_at == 0);
        let mut lab = start.clone().with_commands_of(&self.lab);
        lab.advance_with(self.furthest, reached - begins_at, &mut |entry| {
            if entry.number < reached && landmark.is(entry) {
                last = Some(found(entry));
            }
            begun |= landmark.begins_with(entry);
        });
        let nothing = if begun { SearchBack::Nothing } else { SearchBack::Before(begins_at) };
        last.unwrap_or(nothing)
    }

    /// Runs until just after the next landmark, for at most `max_steps` steps.
    pub fn search_forward(&mut self, landmark: Landmark, max_steps: u32) -> SearchForward {
        for _ in 0..max_steps {
            let written = self.lab.written();
            if !self.step() {
                return SearchForward::Nothing;
            }
            let new = self.lab.written();
            if let Some(entry) = self.lab.journal(written..new).find(|entry| landmark.is(entry)) {
                let (number, request) = (entry.number, entry.kind.request());
                let at = self.now();
                self.sought = Some(Sought { at, number, first: written, written: new });
                return SearchForward::Found { number, request };
            }
        }
        SearchForward::NotYet
    }

    /// Explains the outcome of an operation, as [`Lab::explain`] does. If the journal is short because the run
    /// continued from a checkpoint, the earlier part is replayed to get the evidence. A linearizability violation that
    /// a verdict has found for the operation is explained last.
    pub fn explain(&self, request: RequestId) -> Option<Explanation> {
        let here = self.lab.written();
        let first = self.lab.journal(0..u64::MAX).next().map_or(here, |entry| entry.number);
        let is_full = first == 0 || here - first >= KEPT;
        let full = (!is_full).then(|| self.with_full_journal());
        let lab = full.as_ref().unwrap_or(&self.lab);
        let mut explanation = lab.explain(request)?;
        self.explain_breach(&mut explanation, lab.checker.anomalies.of(request));
        Some(explanation)
    }

    /// Starts recording a node's suspicion of another node, as [`Lab::watch_phi`] does. The recent past is replayed, so
    /// that the record reaches back as far as a full journal.
    pub fn watch_phi(&mut self, pair: Option<(NodeId, NodeId)>) {
        self.lab.watch_phi(pair);
        if pair.is_some() {
            let here = self.lab.written();
            let start = self.checkpoints.last(|lab| lab.written() + KEPT <= here);
            let mut lab = start.clone().with_commands_of(&self.lab);
            lab.advance(self.now(), here.saturating_sub(lab.written()));
            if lab.digest() == self.lab.digest() {
                self.lab.adopt_phi_trace(lab);
            }
        }
    }

    /// Replays the run up to the current moment from an earlier checkpoint, so that its journal has the full length.
    fn with_full_journal(&self) -> Lab {
        let here = self.lab.written();
        let start = self.checkpoints.last(|lab| lab.written() + KEPT <= here);
        let mut lab = start.clone().with_commands_of(&self.lab);
        lab.advance(self.now(), here - lab.written());
        lab
    }
}

fn found(entry: &Entry) -> SearchBack {
    SearchBack::Found { at: entry.at, number: entry.number, request: entry.kind.request() }
}
