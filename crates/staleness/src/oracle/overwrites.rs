//! Detects lost writes that the store's clocks hide: writes that were replaced by a writer who had not seen them.

use smallvec::SmallVec;

use super::causality::{Causality, Past};
use super::store_model::{contains, is_empty};
use super::write_history::WriteHistory;
use super::{StoreModel, WriteOrder};

/// The maximum number of guarded writes for a key. Beyond this limit, the oldest is given up.
const GUARDED_MAX: usize = 64;

/// Checks one key for writes that were replaced by a writer who had not seen them.
#[derive(Clone, Debug)]
pub(super) struct Overwrites<S: StoreModel> {
    pub(super) causality: Causality<S>,
    /// The acknowledged writes that a store with siblings must keep, because no writer has replaced them yet.
    guarded: SmallVec<[GuardedWrite<S::Write>; 1]>,
}

/// An acknowledged write that the store must keep.
#[derive(Clone, Copy, Debug)]
pub(super) struct GuardedWrite<W> {
    pub(super) write: W,
    /// The write's number among the acknowledged writes of its key.
    pub(super) number: u64,
    pub(super) request: u64,
    /// The time at which the write's value is deleted or expires.
    pub(super) vanishes: u64,
}

/// The state of a guarded write.
enum Fate {
    /// A node has the write, or may have it.
    Kept,
    /// The write is gone, but not because of a writer who had not seen it.
    Released,
    /// The write was replaced, and no remaining version's writer had seen it.
    Overwritten,
}

impl<S: StoreModel> Overwrites<S> {
    pub(super) fn new() -> Self {
        Self { causality: Causality::new(), guarded: SmallVec::new() }
    }

    /// Records an acknowledged write. `versions` contains only that write's version.
    pub(super) fn acknowledge(&mut self, new: GuardedWrite<S::Write>, versions: &S::Copy) {
        let Self { causality, guarded } = self;
        guarded.retain(|old| {
            // Ask the store's order first. It is cheaper, and avoids a graph search for a write that the store keeps
            // anyway.
            let is_replaced =
                S::has(versions, old.write) && has_seen(causality, versions, old.write);
            if is_replaced {
                causality.close(old.write);
            }
            !is_replaced
        });
        if S::order(new.write) == WriteOrder::Causal {
            if guarded.len() == GUARDED_MAX {
                causality.close(guarded.remove(0).write);
            }
            guarded.push(new);
        }
    }

    /// Records that a write has converged or was given up. A write in a store with siblings stays guarded.
    pub(super) fn leave_pending(&mut self, write: S::Write) {
        if S::order(write) != WriteOrder::Causal {
            self.causality.close(write);
        }
    }

    /// Stops checking a write, for example because it was counted as lost.
    pub(super) fn release(&mut self, write: S::Write) {
        self.guarded.retain(|guarded| guarded.write != write);
        self.causality.close(write);
    }

    /// Removes and returns a guarded write that was overwritten: some node's clock claims to follow the write, but no
    /// node holds the write or a version whose writer had seen it. `version_sets` are the version sets and hints of all
    /// nodes.
    pub(super) fn pop_overwritten<'a>(
        &mut self,
        at: u64,
        version_sets: &(impl Iterator<Item = &'a S::Copy> + Clone),
    ) -> Option<GuardedWrite<S::Write>>
    where
        S::Copy: 'a,
    {
        for index in (0..self.guarded.len()).rev() {
            let guarded = self.guarded[index];
            match self.fate(&guarded, at, version_sets) {
                Fate::Kept => {}
                Fate::Released => self.release(guarded.write),
                Fate::Overwritten => {
                    self.release(guarded.write);
                    return Some(guarded);
                }
            }
        }
        None
    }

    fn fate<'a>(
        &self,
        guarded: &GuardedWrite<S::Write>,
        at: u64,
        version_sets: &(impl Iterator<Item = &'a S::Copy> + Clone),
    ) -> Fate
    where
        S::Copy: 'a,
    {
        let write = guarded.write;
        if version_sets.clone().any(|versions| contains::<S>(versions, write)) {
            return Fate::Kept;
        }
        let is_causal =
            |versions| S::writes(versions).all(|other| S::order(other) == WriteOrder::Causal);
        let is_claimed =
            version_sets.clone().any(|versions| S::has(versions, write) && is_causal(versions));
        if !is_claimed || guarded.vanishes <= at {
            return Fate::Released;
        }
        let mut unseen_count = 0;
        let mut seen_count = 0;
        for versions in version_sets.clone().filter(|versions| !is_empty::<S>(versions)) {
            if has_seen(&self.causality, versions, write) {
                seen_count += 1;
            } else {
                unseen_count += 1;
            }
        }
        match (seen_count, unseen_count) {
            (0, _) => Fate::Overwritten,
            (_, 0) => Fate::Released,
            _ => Fate::Kept,
        }
    }

    /// Whether the store replaced a pending write against the rule of its `WriteOrder`. By the store's order, all
    /// intended replicas must already have the write. `pasts` caches the causal pasts of `version_sets` between calls, and
    /// starts empty.
    pub(super) fn is_wrongly_replaced<'a>(
        &self,
        write: S::Write,
        began: Option<u64>,
        history: &WriteHistory<S>,
        mut version_sets: impl Iterator<Item = &'a S::Copy> + Clone,
        pasts: &mut Vec<Past>,
    ) -> bool
    where
        S::Copy: 'a,
    {
        match S::order(write) {
            // A causal write is checked by `pop_overwritten` instead, because it may come back as a sibling while any
            // node has it.
            WriteOrder::Causal | WriteOrder::Merged => false,
            _ if version_sets.clone().all(|versions| contains::<S>(versions, write)) => false,
            WriteOrder::Linearized => {
                let is_earlier = |other| history.known_at(other).is_some_and(|at| Some(at) < began);
                version_sets.any(|versions| S::writes(versions).all(is_earlier))
            }
            WriteOrder::LastWriteWins => {
                let Some(number) = self.causality.vertex_id(write) else { return false };
                if pasts.first().is_none_or(|past| past.has(number).is_none()) {
                    *pasts = version_sets
                        .map(|versions| self.causality.past(versions, number))
                        .collect();
                }
                pasts.iter().any(|past| past.has(number) == Some(false))
            }
        }
    }
}

/// Whether `versions` contains the write, or a version whose writer had seen it. A forgotten write counts as seen.
fn has_seen<S: StoreModel>(causality: &Causality<S>, versions: &S::Copy, write: S::Write) -> bool {
    let number = causality.vertex_id(write);
    number.is_none_or(|number| causality.past(versions, number).has(number) == Some(true))
}
