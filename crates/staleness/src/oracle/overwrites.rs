//! Detects lost writes that the store's clocks hide: writes that were replaced by a writer who had not seen them.
//!
//! A *version set* (`S::Copy`) is what one node holds of a key. `contains` tests whether the set has the write's own
//! version. `S::has` is also true if, by the store's clocks, the set has a version that replaces the write. The clocks
//! can be wrong, so this module checks them against [`Causality`], a graph of what each client really received.
//! *Closing* a write allows the graph to forget it.
//!
//! [`WriteOrder`] is the rule by which the store may replace a write. With `WriteOrder::Causal`, concurrent writes must
//! stay as siblings. A write with this order is *guarded*, which means that it is checked after every change. It is
//! guarded from its acknowledgement until it is replaced by a writer who had seen it. Under the other orders, a write
//! is checked when it has reached all replicas, or all that are up.

use smallvec::SmallVec;

use super::causality::{Causality, Past, Progress};
use super::store_model::{contains, is_empty};
use super::write_history::WriteHistory;
use super::{StoreModel, WriteOrder};

/// The maximum number of guarded writes for a key. Beyond this limit, the oldest write is no longer checked.
const MAX_GUARDED_WRITES: usize = 64;

/// Checks one key for writes that were replaced by a writer who had not seen them.
#[derive(Clone, Debug)]
pub(super) struct Overwrites<S: StoreModel> {
    pub(super) causality: Causality<S>,
    /// The guarded writes, oldest first.
    guarded: SmallVec<GuardedWrite<S::Write>, 1>,
}

/// An acknowledged write that the store must keep.
#[derive(Clone, Copy, Debug)]
pub(super) struct GuardedWrite<W> {
    pub(super) write: W,
    /// The write's ordinal among the acknowledged writes of its key.
    pub(super) number: u64,
    pub(super) request: u64,
    /// The time at which the write's value is deleted or expires, or `u64::MAX` for never.
    pub(super) vanishes_at: u64,
}

/// The state of a guarded write.
enum GuardedStatus {
    /// A node still has the write, or it is too early to tell whether the write was overwritten.
    NeedsGuard,
    /// The write is gone for another reason: a writer who had seen it replaced it, its value was deleted or expired, or
    /// the disks that held it were wiped. It needs no further checks here.
    NeedsNoGuard,
    /// The write was replaced, and no remaining version's writer had seen it.
    Overwritten,
}

impl<S: StoreModel> Overwrites<S> {
    pub(super) fn new() -> Self {
        Self { causality: Causality::new(), guarded: SmallVec::new() }
    }

    /// Records an acknowledged write, and stops guarding the writes that it rightly replaces. `versions` contains only
    /// the new write's version.
    pub(super) fn acknowledge(&mut self, new_write: GuardedWrite<S::Write>, versions: &S::Copy) {
        let Self { causality, guarded } = self;
        causality
            .set_progress(new_write.write, Progress::Acknowledged { number: new_write.number });
        guarded.retain(|old| {
            // Call `S::has` first, because it is cheap. If it is false, the store keeps both writes, and the graph
            // search in `has_seen` is not needed.
            let is_replaced =
                S::has(versions, old.write) && has_seen(causality, versions, old.write);
            if is_replaced {
                causality.close_acknowledged_write(old.write);
            }
            !is_replaced
        });
        if S::order(new_write.write) == WriteOrder::Causal {
            if guarded.len() == MAX_GUARDED_WRITES {
                causality.close_acknowledged_write(guarded.remove(0).write);
            }
            guarded.push(new_write);
        }
    }

    /// Records that an intended replica has replaced its `old` versions, and notes an ordinary overwrite.
    pub(super) fn replace(&mut self, old: &S::Copy, new: &S::Copy) {
        for write in S::writes(old) {
            if order_among::<S>(write, [new]) == WriteOrder::LastWriteWins
                && !contains::<S>(new, write)
                && let Some(Progress::Acknowledged { number }) = self.causality.progress(write)
                && self.has_next_write(new, number)
            {
                self.causality.set_progress(write, Progress::Overwritten);
            }
        }
    }

    /// Whether an ordinary overwrite of a write may be under way: one replica still holds the write, and another holds
    /// the next write already. `number` is the write's ordinal.
    pub(super) fn awaits_overwrite<'a>(
        &self,
        write: S::Write,
        number: u64,
        mut version_sets: impl Iterator<Item = &'a S::Copy> + Clone,
    ) -> bool
    where
        S::Copy: 'a,
    {
        order_among::<S>(write, version_sets.clone()) == WriteOrder::LastWriteWins
            && version_sets.clone().any(|versions| contains::<S>(versions, write))
            && version_sets.any(|versions| self.has_next_write(versions, number))
    }

    /// Whether `versions` contains a write that has no answer yet, and began after the write `number` was acknowledged.
    fn has_next_write(&self, versions: &S::Copy, number: u64) -> bool {
        S::writes(versions).filter_map(|write| self.causality.progress(write)).any(|progress| {
            matches!(progress, Progress::Unanswered { acknowledged_count } if acknowledged_count >= number)
        })
    }

    /// Records that a write is no longer pending: it has reached all replicas, or is no longer tracked. The graph may
    /// then forget the write, unless its order is `Causal`, in which case the write stays guarded.
    pub(super) fn end_pending(&mut self, write: S::Write) {
        if S::order(write) != WriteOrder::Causal {
            self.causality.close_acknowledged_write(write);
        }
    }

    /// Stops checking a write, for example because it was counted as lost.
    pub(super) fn stop_guarding(&mut self, write: S::Write) {
        self.guarded.retain(|guarded| guarded.write != write);
        self.causality.close_acknowledged_write(write);
    }

    /// Removes and returns a guarded write that was overwritten. That means that some node's clock claims to replace
    /// the write, although no node holds the write itself or a version whose writer had seen the write. `version_sets`
    /// are the version sets and hints of all nodes.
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
            match self.status(&guarded, at, version_sets) {
                GuardedStatus::NeedsGuard => {}
                GuardedStatus::NeedsNoGuard => self.stop_guarding(guarded.write),
                GuardedStatus::Overwritten => {
                    self.stop_guarding(guarded.write);
                    return Some(guarded);
                }
            }
        }
        None
    }

    /// Decides what has happened to a guarded write by the time `at`.
    fn status<'a>(
        &self,
        guarded: &GuardedWrite<S::Write>,
        at: u64,
        version_sets: &(impl Iterator<Item = &'a S::Copy> + Clone),
    ) -> GuardedStatus
    where
        S::Copy: 'a,
    {
        let write = guarded.write;
        if version_sets.clone().any(|versions| contains::<S>(versions, write)) {
            return GuardedStatus::NeedsGuard;
        }
        let uses_vector_clocks =
            |versions| S::writes(versions).all(|other| S::order(other) == WriteOrder::Causal);
        // Only a version set with vector clocks can claim to replace the write. The store's order may have changed
        // during the run, so some sets may use timestamps instead.
        let is_claimed_replaced = version_sets
            .clone()
            .any(|versions| S::has(versions, write) && uses_vector_clocks(versions));
        if !is_claimed_replaced || guarded.vanishes_at <= at {
            return GuardedStatus::NeedsNoGuard;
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
            (0, _) => GuardedStatus::Overwritten,
            (_, 0) => GuardedStatus::NeedsNoGuard,
            // Only some of the nodes hold a version whose writer had seen the write. Wait until the nodes have merged
            // their version sets.
            _ => GuardedStatus::NeedsGuard,
        }
    }

    /// Whether the store replaced a write against the rule of its `WriteOrder`. `version_sets` are the nonempty version
    /// sets of the key's replicas, and `S::has` must be true for each of them. `invoked_sequence` belongs to the
    /// invocation of the write.
    ///
    /// `pasts` is a cache with one [`Past`] for each version set. A set's past is the writes that the writers of its
    /// versions had seen. Pass an empty vector at first, and reuse it for further calls with the same `version_sets`.
    pub(super) fn is_wrongly_replaced<'a>(
        &self,
        write: S::Write,
        invoked_sequence: Option<u64>,
        history: &WriteHistory<S>,
        mut version_sets: impl Iterator<Item = &'a S::Copy> + Clone,
        pasts: &mut Vec<Past>,
    ) -> bool
    where
        S::Copy: 'a,
    {
        match order_among::<S>(write, version_sets.clone()) {
            // A `Causal` write is checked by `pop_overwritten` instead, because the write may come back as a sibling as
            // long as any node has it. A `Merged` write updates a counter or a set, and is never replaced.
            WriteOrder::Causal | WriteOrder::Merged => false,
            _ if version_sets.clone().all(|versions| contains::<S>(versions, write)) => false,
            WriteOrder::Linearized => {
                // The replacement is wrong if some replica holds only older versions: versions that clients already
                // knew before this write began.
                let is_earlier = |other| {
                    history
                        .known_sequence(other)
                        .is_some_and(|known| Some(known) < invoked_sequence)
                };
                version_sets.any(|versions| S::writes(versions).all(is_earlier))
            }
            WriteOrder::LastWriteWins
                if self.causality.progress(write) == Some(Progress::Overwritten) =>
            {
                false
            }
            WriteOrder::LastWriteWins => {
                // The replacement is wrong if some replica holds only versions whose writers had not seen this write.
                let Some(vertex_id) = self.causality.vertex_id(write) else { return false };
                // Compute the pasts again if the cached pasts do not reach back to this write.
                if pasts.first().is_none_or(|past| past.contains(vertex_id).is_none()) {
                    *pasts = version_sets
                        .map(|versions| self.causality.past(versions, vertex_id))
                        .collect();
                }
                pasts.iter().any(|past| past.contains(vertex_id) == Some(false))
            }
        }
    }
}

/// Returns the rule by which these version sets may replace a write. After a switch to last write wins, that rule also
/// applies to earlier writes.
fn order_among<'a, S: StoreModel<Copy: 'a>>(
    write: S::Write,
    version_sets: impl IntoIterator<Item = &'a S::Copy>,
) -> WriteOrder {
    let mut orders = version_sets.into_iter().flat_map(S::writes).map(S::order);
    match S::order(write) {
        WriteOrder::Causal if orders.any(|order| order == WriteOrder::LastWriteWins) => {
            WriteOrder::LastWriteWins
        }
        own => own,
    }
}

/// Whether `versions` contains the write, or a version whose writer had seen it. A write that the graph has forgotten
/// counts as seen.
fn has_seen<S: StoreModel>(causality: &Causality<S>, versions: &S::Copy, write: S::Write) -> bool {
    let vertex_id = causality.vertex_id(write);
    vertex_id.is_none_or(|vertex_id| {
        causality.past(versions, vertex_id).contains(vertex_id) == Some(true)
    })
}
