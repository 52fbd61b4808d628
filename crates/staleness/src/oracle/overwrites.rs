//! Lost writes that the store's clocks hide: they were replaced by a writer who had not seen them.

use smallvec::SmallVec;

use super::causality::{Causality, Past};
use super::store_model::{contains, is_empty};
use super::write_history::WriteHistory;
use super::{StoreModel, WriteOrder};

/// The most writes of a key that are guarded. Beyond that, the oldest is given up.
const GUARDED_MAX: usize = 64;

/// The check of one key for writes that were replaced by a writer who had not seen them.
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
    /// Its number among the acknowledged writes of its key.
    pub(super) number: u64,
    pub(super) request: u64,
    /// The instant at which its value is deleted or expires.
    pub(super) vanishes: u64,
}

/// The state of a guarded write.
enum Fate {
    /// A node has it, or may have it.
    Kept,
    /// It is gone, but not because of a writer who had not seen it.
    Released,
    Overwritten,
}

impl<S: StoreModel> Overwrites<S> {
    pub(super) fn new() -> Self {
        Self { causality: Causality::new(), guarded: SmallVec::new() }
    }

    /// Records an acknowledged write, of which `copy` is a copy with that version alone.
    pub(super) fn acknowledge(&mut self, new: GuardedWrite<S::Write>, copy: &S::Copy) {
        let Self { causality, guarded } = self;
        guarded.retain(|old| {
            // The store's answer is quicker, and spares the search for a write that it keeps anyway.
            let is_replaced = S::has(copy, old.write) && has_seen(causality, copy, old.write);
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

    /// Records that a write has converged or was given up. A store with siblings must still keep it.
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

    /// Removes and returns a guarded write that is overwritten: some copy claims to be after it, but no copy has it or a
    /// version whose writer had seen it. `copies` are those of all nodes, with their hints.
    pub(super) fn pop_overwritten<'a>(
        &mut self,
        at: u64,
        copies: &(impl Iterator<Item = &'a S::Copy> + Clone),
    ) -> Option<GuardedWrite<S::Write>>
    where
        S::Copy: 'a,
    {
        for index in (0..self.guarded.len()).rev() {
            let guarded = self.guarded[index];
            match self.fate(&guarded, at, copies) {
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
        copies: &(impl Iterator<Item = &'a S::Copy> + Clone),
    ) -> Fate
    where
        S::Copy: 'a,
    {
        let write = guarded.write;
        if copies.clone().any(|copy| contains::<S>(copy, write)) {
            return Fate::Kept;
        }
        let is_causal = |copy| S::writes(copy).all(|other| S::order(other) == WriteOrder::Causal);
        let is_claimed = copies.clone().any(|copy| S::has(copy, write) && is_causal(copy));
        if !is_claimed || guarded.vanishes <= at {
            return Fate::Released;
        }
        let mut unseen = 0;
        let mut seen = 0;
        for copy in copies.clone().filter(|copy| !is_empty::<S>(copy)) {
            if has_seen(&self.causality, copy, write) {
                seen += 1;
            } else {
                unseen += 1;
            }
        }
        match (seen, unseen) {
            (0, _) => Fate::Overwritten,
            (_, 0) => Fate::Released,
            _ => Fate::Kept,
        }
    }

    /// Whether a pending write, which all intended replicas have by the store's order, was replaced by a version that had
    /// no right to replace it. `pasts` keeps the pasts of the `copies` between calls, and is empty at first.
    pub(super) fn is_dropped<'a>(
        &self,
        write: S::Write,
        began: Option<u64>,
        history: &WriteHistory<S>,
        mut copies: impl Iterator<Item = &'a S::Copy> + Clone,
        pasts: &mut Vec<Past>,
    ) -> bool
    where
        S::Copy: 'a,
    {
        match S::order(write) {
            // A causal write is guarded, and may come back as a sibling as long as any node has it.
            WriteOrder::Causal | WriteOrder::Merged => false,
            _ if copies.clone().all(|copy| contains::<S>(copy, write)) => false,
            WriteOrder::Linearized => {
                let is_earlier = |other| history.known(other).is_some_and(|at| Some(at) < began);
                copies.any(|copy| S::writes(copy).all(is_earlier))
            }
            WriteOrder::LastWriteWins => {
                let Some(number) = self.causality.number(write) else { return false };
                if pasts.first().is_none_or(|past| past.has(number).is_none()) {
                    *pasts = copies.map(|copy| self.causality.past(copy, number)).collect();
                }
                pasts.iter().any(|past| past.has(number) == Some(false))
            }
        }
    }
}

/// Whether a copy has a write, or a version whose writer had seen it. A forgotten write counts in the store's favour.
fn has_seen<S: StoreModel>(causality: &Causality<S>, copy: &S::Copy, write: S::Write) -> bool {
    let number = causality.number(write);
    number.is_none_or(|number| causality.past(copy, number).has(number) == Some(true))
}
