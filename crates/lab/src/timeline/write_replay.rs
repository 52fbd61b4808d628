//! Follows a write on a copy of the run, because the run's own logs reach back only seconds.
//!
//! The copy is replayed in slices from before the write, so the run itself records nothing for "One write".

use ringside_store::{Key, RequestId};

use super::Timeline;
use crate::lab::Lab;
use crate::views::staleness::key_history::{KeyHistory, status_of};
use crate::views::staleness::one_write::OneWrite;

const EVENTS_PER_SLICE: u32 = 100;
/// A history with more requests begins again when another write is wanted.
const MAX_KEPT_REQUESTS: usize = 5_000;

/// A copy of the run that has begun before a write, and then keeps up with the run.
#[derive(Debug)]
pub struct WriteReplay {
    copy: Lab,
    history: KeyHistory,
    /// The number of journal entries at which the history begins, and the number of the key's writes before that.
    first_entry: u64,
    earlier_write_count: u64,
    /// The selected request.
    request: Option<RequestId>,
    found: Option<OneWrite>,
}

impl WriteReplay {
    /// Begins the replay for a request of a key, or for the key's latest write.
    pub fn new(timeline: &Timeline, key: &str, request: Option<RequestId>) -> Self {
        let lab = timeline.lab();
        let key = lab.key(key);
        let records = lab.observers.operation_log.records();
        let record = records.iter().rfind(|record| {
            request
                .map_or(record.key == key && record.is_write(), |request| record.request == request)
        });
        let entry = record
            .map(|record| record.invoked.number)
            .or_else(|| timeline.end_of_stale_read(request?));
        Self::starting_at(timeline.lab_before(entry.unwrap_or(lab.entries_written())), key, request)
    }

    fn starting_at(copy: Lab, key: Key, request: Option<RequestId>) -> Self {
        Self {
            first_entry: copy.entries_written(),
            earlier_write_count: write_count(&copy, &key),
            history: KeyHistory::begin(&copy, key),
            copy,
            request,
            found: None,
        }
    }

    /// Turns to another key or request. The work so far is kept if it still holds.
    pub fn select(&mut self, timeline: &Timeline, key: &str, request: Option<RequestId>) {
        let lab = timeline.lab();
        let is_of_this_run = self.copy.entries_written() <= lab.entries_written()
            && self.copy.now() <= lab.now()
            && lab.commands().starts_with(self.copy.commands());
        let is_too_long =
            self.history.request_count() > MAX_KEPT_REQUESTS && request != self.request;
        if !is_of_this_run || is_too_long || self.history.key.name() != key {
            *self = Self::new(timeline, key, request);
        }
        self.request = request;
    }

    /// Does a slice of the work. Returns whether [`Self::write`] is up to date.
    pub fn advance(&mut self, timeline: &Timeline) -> bool {
        let lab = timeline.lab();
        if !self.catch_up(timeline) {
            return false;
        }
        self.history.look(lab, lab.now(), None);
        self.found = self.history.one_write(lab, self.request);
        let key = &self.history.key;
        let is_never_written = write_count(lab, key) == 0;
        if self.found.is_some() || self.first_entry == 0 || is_never_written {
            self.found = self.found.take().or_else(|| self.history.one_write(lab, None));
            return true;
        }
        // The write is older. Going back twice as far each time keeps the whole work in proportion.
        let latest = self.first_entry.saturating_sub(lab.entries_written() - self.first_entry + 1);
        let checkpoint = timeline.checkpoints.last(|earlier| {
            earlier.entries_written() <= latest
                && write_count(earlier, key) < self.earlier_write_count.max(1)
        });
        *self =
            Self::starting_at(checkpoint.clone().with_commands_of(lab), key.clone(), self.request);
        false
    }

    fn catch_up(&mut self, timeline: &Timeline) -> bool {
        let lab = timeline.lab();
        let ahead = self.copy.entries_written() + 1..=lab.entries_written();
        let is_shortcut = |later: &Lab| {
            ahead.contains(&later.entries_written())
                && later.now() <= lab.now()
                && self.history.can_skip(&self.copy, later)
        };
        let checkpoint = timeline.checkpoints.last(is_shortcut);
        if is_shortcut(checkpoint) {
            self.copy = checkpoint.clone();
        }
        if self.copy.run.all_commands() != lab.commands() {
            self.copy.run.set_commands(lab.commands().to_vec());
        }
        let mut entries = Vec::new();
        for _ in 0..EVENTS_PER_SLICE {
            if self.copy.entries_written() >= lab.entries_written() {
                return true;
            }
            entries.clear();
            let is_at_present =
                self.copy.advance_with(lab.now(), 1, &mut |entry| entries.push(entry.clone()));
            self.history.observe(&self.copy, &entries);
            if is_at_present {
                return true;
            }
        }
        false
    }

    /// Returns the write, or `None` if the key has none.
    pub const fn write(&self) -> Option<&OneWrite> {
        self.found.as_ref()
    }
}

fn write_count(lab: &Lab, key: &Key) -> u64 {
    status_of(lab, key).map_or(0, |status| status.write_count())
}

impl Timeline {
    fn end_of_stale_read(&self, request: RequestId) -> Option<u64> {
        self.stale_reads().find(|mark| mark.request == Some(request)).map(|mark| mark.entry_number)
    }

    /// Returns the key of a stale read, even if the logs have dropped that read.
    pub(super) fn key_of_stale_read(&self, request: RequestId) -> Option<String> {
        let key_in =
            |lab: &Lab| Some(lab.observers.operation_log.get(request)?.key.name().to_owned());
        key_in(&self.lab).or_else(|| {
            let end = self.end_of_stale_read(request)?;
            // A checkpoint during the read may lack its beginning.
            let mut copy = self
                .checkpoints
                .last(|lab| lab.entries_written() <= end && !lab.is_under_way(request))
                .clone()
                .with_commands_of(&self.lab);
            copy.advance(self.now(), end - copy.entries_written());
            key_in(&copy)
        })
    }
}
