//! Versions whose writes were not acknowledged yet, each with a sequence number.

use smallvec::SmallVec;

/// The most versions that are remembered.
const VERSIONS_MAX: usize = 64;

/// Versions whose writes may be in progress, or may have failed for their clients, each with a sequence number: of the
/// first answer that had it, or of the write's invocation.
#[derive(Clone, Debug)]
pub(super) struct VersionTimes<W> {
    versions: SmallVec<(W, u64), 1>,
}

impl<W: Copy + PartialEq> VersionTimes<W> {
    pub(super) fn new() -> Self {
        Self { versions: SmallVec::new() }
    }

    /// Returns the sequence number of a version, or `None` if it is not remembered.
    pub(super) fn get(&self, write: W) -> Option<u64> {
        self.versions.iter().find(|entry| entry.0 == write).map(|entry| entry.1)
    }

    /// Remembers the sequence number of a version, and forgets the oldest one beyond the limit.
    pub(super) fn add(&mut self, write: W, sequence: u64) {
        if self.versions.len() == VERSIONS_MAX {
            self.versions.remove(0);
        }
        self.versions.push((write, sequence));
    }

    /// Forgets a version, and returns its sequence number.
    pub(super) fn take(&mut self, write: W) -> Option<u64> {
        let index = self.versions.iter().position(|entry| entry.0 == write)?;
        Some(self.versions.remove(index).1)
    }
}
