//! The frontier of a key: its acknowledged writes that no other acknowledged write follows.

use super::StoreModel;
use super::store_model::is_empty;
use super::write_history::NEVER;

/// The maximum number of writes in a frontier.
const WRITES_MAX: usize = 64;

/// The acknowledged writes of a key that no other acknowledged write follows. Each of its intended
/// replicas should have them all.
#[derive(Clone, Debug)]
pub(super) struct Frontier<S: StoreModel> {
    writes: Vec<FrontierWrite<S>>,
}

#[derive(Clone, Debug)]
struct FrontierWrite<S: StoreModel> {
    write: S::Write,
    request: u64,
    /// A version set with only this write's version, which shows which writes it follows.
    versions: S::Copy,
    vanishes: u64,
}

impl<S: StoreModel> Frontier<S> {
    pub(super) const fn new() -> Self {
        Self { writes: Vec::new() }
    }

    /// Adds an acknowledged write, unless a write in the frontier already follows it. Returns the earliest time at
    /// which the write, or a write that follows it, vanishes. If the frontier is full, its oldest write is dropped.
    pub(super) fn add(
        &mut self,
        request: u64,
        write: S::Write,
        versions: &S::Copy,
        vanishes: u64,
    ) -> u64 {
        let mut following =
            self.writes.iter().filter(|entry| S::has(&entry.versions, write)).peekable();
        if following.peek().is_some() {
            return following.map(|entry| entry.vanishes).fold(vanishes, u64::min);
        }
        self.writes.retain(|entry| !S::has(versions, entry.write));
        if self.writes.len() == WRITES_MAX {
            self.writes.remove(0);
        }
        self.writes.push(FrontierWrite { write, request, versions: versions.clone(), vanishes });
        vanishes
    }

    /// Records that the writes that `versions` has are deleted from time `at` on.
    pub(super) fn vanish(&mut self, versions: &S::Copy, at: u64) {
        for entry in self.writes.iter_mut().filter(|entry| S::has(versions, entry.write)) {
            entry.vanishes = entry.vanishes.min(at);
        }
    }

    /// Lists the writes.
    pub(super) fn writes(&self) -> impl Iterator<Item = S::Write> {
        self.writes.iter().map(|entry| entry.write)
    }

    /// Lists the writes, each with whether its value has vanished by `at`.
    pub(super) fn writes_at(&self, at: u64) -> impl Iterator<Item = (S::Write, bool)> {
        self.writes.iter().map(move |entry| (entry.write, entry.vanishes <= at))
    }

    /// Removes a write.
    pub(super) fn remove(&mut self, write: S::Write) {
        self.writes.retain(|entry| entry.write != write);
    }

    /// Removes the writes that satisfy `is_gone`, whose second argument says whether the write's value has vanished.
    /// Calls `on_lost` with the request of each removed write that had not vanished. Returns whether any write was
    /// removed.
    pub(super) fn remove_gone(
        &mut self,
        at: u64,
        is_gone: impl Fn(S::Write, bool) -> bool,
        mut on_lost: impl FnMut(u64),
    ) -> bool {
        let before = self.writes.len();
        self.writes.retain(|entry| {
            let has_vanished = entry.vanishes <= at;
            let is_gone = is_gone(entry.write, entry.vanishes <= at);
            if is_gone && !has_vanished {
                on_lost(entry.request);
            }
            !is_gone
        });
        self.writes.len() < before
    }

    /// Whether a version set lacks a write of the frontier. An empty set does not lack a write that has vanished.
    pub(super) fn is_lacked_by(&self, versions: &S::Copy, at: u64) -> bool {
        if is_empty::<S>(versions) {
            return self.writes.iter().any(|entry| entry.vanishes > at);
        }
        self.writes.iter().any(|entry| !S::has(versions, entry.write))
    }

    /// Returns the next instant after `at` at which one of the writes vanishes.
    pub(super) fn next_vanishing(&self, at: u64) -> u64 {
        self.writes
            .iter()
            .map(|entry| entry.vanishes)
            .filter(|vanishes| *vanishes > at)
            .min()
            .unwrap_or(NEVER)
    }
}
