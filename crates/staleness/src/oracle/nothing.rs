//! The writes of a key that may have left no value: deletes, and values that expire.

use super::write_history::NEVER;

/// The latest point at which a read of nothing may have been right.
///
/// A read that returns no value shows the beginning of the key, a delete, or the expiry of a value, and its
/// answer does not tell which. A delete without an answer may take effect at any time, and a value with a time to
/// live may be gone at any time for a node whose clock is off.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct VanishingWrites {
    /// The deletes in progress.
    open: u32,
    /// Whether there was a delete without an answer, or a value that expires.
    at_any_time: bool,
    /// The sequence number of the latest acknowledgement of a delete, or 0.
    deleted: u64,
}

impl VanishingWrites {
    /// Records that a write that leaves no value in the end has begun.
    pub(super) const fn begin(&mut self) {
        self.open += 1;
    }

    /// Records that a delete was acknowledged.
    pub(super) fn delete(&mut self, sequence: u64) {
        self.open = self.open.saturating_sub(1);
        self.deleted = self.deleted.max(sequence);
    }

    /// Records that a write will never take effect.
    pub(super) const fn undo(&mut self) {
        self.open = self.open.saturating_sub(1);
    }

    /// Records that the value may vanish at any time from now on.
    pub(super) const fn may_vanish_at_any_time(&mut self) {
        self.at_any_time = true;
    }

    /// Returns the number of the writes in progress, and what [`Self::absence_known_sequence`] would be without them.
    /// Returns `None` if they make no difference.
    pub(super) fn without_open(self) -> Option<(u32, u64)> {
        (self.open > 0 && !self.at_any_time).then_some((self.open, self.deleted))
    }

    /// Returns the sequence number from which on clients knew that there was nothing, or [`NEVER`] if it may still
    /// become true.
    pub(super) const fn absence_known_sequence(self) -> u64 {
        if self.at_any_time || self.open > 0 { NEVER } else { self.deleted }
    }
}
