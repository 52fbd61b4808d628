//! What the oracle (the observer that checks a run) knows of one key: what each node holds, and what happened to the
//! key's acknowledged writes.
//!
//! - A node's versions of the key (`S::Copy`) *have* a write if they contain it or a version that replaces it.
//!   `S::branches` counts the siblings among these versions.
//! - The *intended replicas* are the N nodes that should store the key. A *slot* is an index into `KeyState::holders`.
//! - An acknowledged write is *pending* until all intended replicas have it. It has then *converged*. Pending writes
//!   are kept in *chains*, in which each write replaces the previous write. A replica has a *prefix* of each chain.
//! - The *frontier* is the set of acknowledged writes that no other acknowledged write replaces. An intended replica
//!   *diverges* while it lacks a write of the frontier. The *backlog* counts the divergent replicas of all keys.
//! - A value *vanishes* when it is deleted or expires. From then on, an empty replica counts as having the write of
//!   that value.
//! - The `Ledger` keeps the totals over all keys, and collects the findings that the oracle reports.
//!
//! A parameter `at` is the current virtual time, in microseconds.

mod losses;

use smallvec::SmallVec;

use super::StoreModel;
use super::frontier::Frontier;
use super::ledger::Ledger;
use super::overwrites::{GuardedWrite, Overwrites};
use super::pending_list::PendingEntry;
use super::store_model::{contains, is_empty};
use super::updates::Updates;
use super::write_chain::{PendingWrite, WriteChain};
use super::write_history::{AcknowledgedWrite, NEVER, WriteHistory};
use crate::Finding;

/// The maximum number of chains of pending writes for a key.
const CHAINS_MAX: usize = 64;

/// The maximum number of concurrent deletes of a key that are remembered after their tombstones were dropped.
const DROPPED_MAX: usize = 16;

#[derive(Clone, Debug)]
pub(super) struct KeyState<S: StoreModel> {
    /// The key's index in the oracle's list of keys.
    key_index: u32,
    /// The acknowledged writes, numbered from 1 in the order of their acknowledgement.
    pub(super) history: WriteHistory<S>,
    /// The intended replicas in ring order, followed by all other nodes that hold versions of the key.
    holders: SmallVec<Holder<S>, 4>,
    /// The number of intended replicas.
    n: usize,
    /// The versions that nodes keep as hints.
    hints: Vec<(S::Node, S::Copy)>,
    /// The acknowledged updates of a counter or a set; `None` for any other key.
    pub(super) updates: Option<Box<Updates>>,
    pub(super) frontier: Frontier<S>,
    /// Detects writes that were replaced by a writer who had not seen them.
    pub(super) overwrites: Overwrites<S>,
    /// The pending writes, in causal chains. One empty chain is kept for reuse.
    pub(super) chains: SmallVec<WriteChain<S>, 1>,
    /// Whether a write was lost because the disks that held it were wiped, and no write has replaced it since.
    pub(super) has_unrecovered_loss: bool,
    /// A delete that was wiped with its last disk, until all replicas have it again.
    pub(super) lost_delete: Option<S::Write>,
    /// Whether a write has lost to a rank or a timestamp that should not have won, and no write has followed.
    pub(super) has_hidden_write: bool,
    /// The newest tombstones that intended replicas have dropped.
    dropped_tombstones: Vec<S::Copy>,
    /// Whether a disk or a hint has held a deleted value after an intended replica dropped its tombstone.
    pub(super) has_outlived_tombstone: bool,
    /// The number of operations on the key.
    pub(super) operation_count: u32,
    /// The next time at which the key must be re-examined because a value vanishes, or `NEVER`.
    pub(super) wake_at: u64,
}

/// The versions of a key that one node holds.
#[derive(Clone, Debug)]
struct Holder<S: StoreModel> {
    node: S::Node,
    versions: S::Copy,
    /// The time since which the node has been an intended replica that lacks a write of the frontier, or `None`.
    diverged_since: Option<u64>,
}

impl<S: StoreModel> KeyState<S> {
    pub(super) fn new(key_index: u32, replicas: &[S::Node]) -> Self {
        let new_holder = |node: &S::Node| Holder {
            node: *node,
            versions: S::Copy::default(),
            diverged_since: None,
        };
        Self {
            key_index,
            history: WriteHistory::new(),
            holders: replicas.iter().map(new_holder).collect(),
            n: replicas.len(),
            hints: Vec::new(),
            updates: None,
            frontier: Frontier::new(),
            overwrites: Overwrites::new(),
            chains: SmallVec::new(),
            has_unrecovered_loss: false,
            lost_delete: None,
            has_hidden_write: false,
            dropped_tombstones: Vec::new(),
            has_outlived_tombstone: false,
            operation_count: 0,
            wake_at: NEVER,
        }
    }

    /// Lists the intended replicas in ring order. Each comes with its versions and with the time at which it began to
    /// diverge, or `None` if it does not diverge.
    pub(super) fn replicas(&self) -> impl Iterator<Item = (S::Node, &S::Copy, Option<u64>)> {
        self.holders[..self.n]
            .iter()
            .map(|holder| (holder.node, &holder.versions, holder.diverged_since))
    }

    /// Returns the versions that a node holds, or `None` if it is no intended replica and holds none.
    pub(super) fn versions_at(&self, node: S::Node) -> Option<&S::Copy> {
        self.holders.iter().find(|holder| holder.node == node).map(|holder| &holder.versions)
    }

    /// Lists the versions on all disks and in all hints.
    pub(super) fn held_and_hinted(&self) -> impl Iterator<Item = &S::Copy> {
        self.versions_by_node().map(|(_, versions)| versions)
    }

    /// Lists the same versions, each with its node.
    pub(super) fn versions_by_node(&self) -> impl Iterator<Item = (S::Node, &S::Copy)> {
        let hinted = self.hints.iter().map(|(node, versions)| (*node, versions));
        self.holders.iter().map(|holder| (holder.node, &holder.versions)).chain(hinted)
    }

    /// Whether some node holds a value that the dropped tombstones replace.
    fn holds_deleted_value(&self) -> bool {
        self.dropped_tombstones.iter().any(|tombstones| {
            let is_deleted = |write| S::has(tombstones, write) && !contains::<S>(tombstones, write);
            self.held_and_hinted()
                .any(|versions| S::has_value(versions) && S::writes(versions).any(is_deleted))
        })
    }

    /// Records the versions that a node now holds.
    pub(super) fn set_versions(
        &mut self,
        at: u64,
        node: S::Node,
        versions: &S::Copy,
        ledger: &mut Ledger<S::Node>,
    ) {
        let sibling_count = S::branches(versions);
        let slot = match self.holders.iter().position(|holder| holder.node == node) {
            Some(slot) => slot,
            None if sibling_count == 0 => return,
            None => {
                self.holders.push(Holder {
                    node,
                    versions: S::Copy::default(),
                    diverged_since: None,
                });
                self.holders.len() - 1
            }
        };
        let old_versions = std::mem::replace(&mut self.holders[slot].versions, versions.clone());
        let old_sibling_count = S::branches(&old_versions);
        if slot < self.n && !self.is_settled() {
            self.overwrites.replace(&old_versions, versions);
        }
        // A merge has increased the number of siblings, which counts as a conflict.
        if sibling_count >= 2 && sibling_count > old_sibling_count {
            ledger.findings.push(Finding::Merged { branches: sibling_count });
        }
        let has_collected_tombstones =
            sibling_count == 0 && old_sibling_count > 0 && !S::has_value(&old_versions);
        if has_collected_tombstones {
            // The node has garbage-collected its tombstones. This shows that the delete took effect, even if the
            // deleting client never got an answer, so the deleted writes vanish now.
            self.chains.iter_mut().for_each(|chain| chain.schedule_vanishing(&old_versions, at));
            self.frontier.vanish(&old_versions, at);
            if slot < self.n {
                let dropped = &mut self.dropped_tombstones;
                dropped.retain(|earlier| {
                    S::writes(earlier).any(|write| !S::has(&old_versions, write))
                });
                dropped.insert(0, old_versions);
                dropped.truncate(DROPPED_MAX);
            }
        }
        self.has_outlived_tombstone = self.has_outlived_tombstone || self.holds_deleted_value();
        let replicas = &self.holders[..self.n];
        self.lost_delete
            .take_if(|delete| replicas.iter().all(|replica| S::has(&replica.versions, *delete)));
        let changed_slot = (slot < self.n).then_some(slot);
        let has_overwritten_writes = self.remove_overwritten(at, ledger);
        // Fast path: nothing was pending or divergent, and the replica still has the whole frontier.
        if changed_slot.is_some()
            && sibling_count > 0
            && self.is_settled()
            && !self.frontier.is_lacked_by(versions, at)
        {
            return;
        }
        if changed_slot.is_some() {
            self.compare_with_chains(slot, at, old_sibling_count > 0 && sibling_count > 0);
        } else if sibling_count == 0 {
            self.holders.remove(slot);
        }
        if has_collected_tombstones {
            self.reexamine_all(at, ledger);
        } else {
            self.reexamine_changed(at, changed_slot, ledger);
            if has_overwritten_writes {
                self.reexamine_all(at, ledger);
            }
        }
    }

    /// Records the versions that a node keeps as hints now.
    pub(super) fn set_hints(
        &mut self,
        at: u64,
        node: S::Node,
        versions: &S::Copy,
        ledger: &mut Ledger<S::Node>,
    ) {
        self.hints.retain(|(hint_holder, _)| *hint_holder != node);
        if !is_empty::<S>(versions) {
            self.hints.push((node, versions.clone()));
            self.has_outlived_tombstone = self.has_outlived_tombstone || self.holds_deleted_value();
        }
        if self.remove_overwritten(at, ledger) {
            self.reexamine_all(at, ledger);
        } else {
            self.reexamine_changed(at, None, ledger);
        }
    }

    /// Records that a node has lost its versions and its hints, and returns whether it had any.
    pub(super) fn wipe(&mut self, at: u64, node: S::Node, ledger: &mut Ledger<S::Node>) -> bool {
        let no_versions = S::Copy::default();
        let had_hints = self.hints.iter().any(|(hint_holder, _)| *hint_holder == node);
        let holder = self.holders.iter_mut().find(|holder| holder.node == node);
        let wiped = holder.map_or_default(|holder| std::mem::take(&mut holder.versions));
        let had_versions = !is_empty::<S>(&wiped);
        if had_versions {
            // This disk may have kept a write from counting as lost.
            self.chains.iter_mut().for_each(|chain| chain.checked_up_to = 0);
            self.hints.retain(|(hint_holder, _)| *hint_holder != node);
            self.lost_delete = self.delete_only_among(at, &wiped).or(self.lost_delete);
            self.set_versions(at, node, &no_versions, ledger);
        } else if had_hints {
            self.set_hints(at, node, &no_versions, ledger);
        }
        had_versions || had_hints
    }

    /// Returns a delete that was only among the `wiped` versions.
    fn delete_only_among(&self, at: u64, wiped: &S::Copy) -> Option<S::Write> {
        let held = || self.holders.iter().map(|holder| &holder.versions);
        let is_lost = |write| S::has(wiped, write) && !held().any(|other| S::has(other, write));
        let mut writes = self.frontier.writes_at(at);
        let (delete, _) = writes.find(|(write, has_vanished)| *has_vanished && is_lost(*write))?;
        Some(delete)
    }

    /// Records an acknowledged write. `committed_at` is the time at which the write reached its quorum at the
    /// coordinator. `versions` contains only the write's own version.
    pub(super) fn acknowledge(
        &mut self,
        request: S::Request,
        write: AcknowledgedWrite<S::Write>,
        committed_at: u64,
        versions: &S::Copy,
        ledger: &mut Ledger<S::Node>,
    ) {
        let write_number = self.history.append(write, committed_at);
        // This is the earliest time at which the write, or a write that replaces it, vanishes.
        let earliest_vanishing =
            self.frontier.add(request.into(), write.write, versions, write.vanishes_at);
        // A new value replaces a lost value. A delayed write may be older than that value, and an update of a counter
        // or a set replaces no other update.
        let is_delayed = write.invoked_sequence < self.history.latest_invoked_sequence;
        self.has_unrecovered_loss &= is_delayed || self.updates.is_some();
        // A delete can be wiped while its acknowledgement is on the way.
        self.lost_delete = (write.vanishes_at != NEVER)
            .then(|| self.delete_only_among(write.acknowledged_at, versions))
            .flatten();
        self.has_hidden_write = false;
        let AcknowledgedWrite { acknowledged_at: at, vanishes_at: own_vanishing, .. } = write;
        let request = request.into();
        // `overwrites` guards the write, which means that it watches whether the write gets overwritten.
        let guarded_write = GuardedWrite {
            write: write.write,
            number: write_number,
            request,
            vanishes_at: own_vanishing,
        };
        self.overwrites.acknowledge(guarded_write, versions);
        // Fast path: the write has already converged, so it never becomes pending.
        if earliest_vanishing == NEVER && self.is_settled() && self.is_everywhere(write.write, at) {
            // `end_pending` tells `overwrites` that the write has reached all replicas.
            self.overwrites.end_pending(write.write);
            ledger.converged_at_once();
            return;
        }
        let chain_index = self.find_or_start_chain(versions, ledger);
        // This slot is a position in the ledger's list of pending writes, not an index into `holders`.
        let pending_list_slot = ledger.track_pending(PendingEntry {
            key_index: self.key_index,
            number: write_number,
            at,
            request,
        });
        self.chains[chain_index].push(PendingWrite {
            number: write_number,
            write: write.write,
            pending_list_slot,
            is_dropped: false,
        });
        if earliest_vanishing != NEVER {
            self.chains
                .iter_mut()
                .for_each(|chain| chain.schedule_vanishing(versions, earliest_vanishing));
        }
        self.remove_overwritten(at, ledger);
        self.reexamine_all(at, ledger);
    }

    /// Whether no write is pending and no intended replica diverges. This is the common case, which has a fast path.
    fn is_settled(&self) -> bool {
        let are_chains_idle = match &self.chains[..] {
            [] => true,
            [chain] => chain.is_idle(),
            _ => false,
        };
        are_chains_idle
            && self.holders[..self.n].iter().all(|holder| holder.diverged_since.is_none())
    }

    /// Whether all intended replicas contain a write that was just acknowledged, and have every other write of the
    /// frontier. Call this only if `is_settled` is true.
    fn is_everywhere(&self, write: S::Write, at: u64) -> bool {
        let has_everything = |holder: &Holder<S>| {
            contains::<S>(&holder.versions, write)
                && !self.frontier.is_lacked_by(&holder.versions, at)
        };
        self.n > 0 && self.holders[..self.n].iter().all(has_everything)
    }

    /// Returns the index of the chain to which a new write is appended. `versions` contains only that write's version.
    /// A chain qualifies if it is empty, or if the new write replaces the chain's last write. If several chains
    /// qualify, the one with the newest last write is chosen.
    ///
    /// If no chain qualifies, a new chain is started. If there are already `CHAINS_MAX` chains, the oracle first stops
    /// tracking the oldest chain.
    fn find_or_start_chain(&mut self, versions: &S::Copy, ledger: &mut Ledger<S::Node>) -> usize {
        let chains = self.chains.iter().enumerate();
        let candidates = chains.filter(|(_, chain)| chain.can_append(versions));
        if let Some((index, _)) = candidates.max_by_key(|(_, chain)| chain.newest_number()) {
            return index;
        }
        if self.chains.len() == CHAINS_MAX {
            let oldest_index = (0..CHAINS_MAX)
                .min_by_key(|index| self.chains[*index].newest_number())
                .unwrap_or(0);
            let mut chain = self.chains.remove(oldest_index);
            while let Some(pending) = chain.oldest_number().and_then(|number| chain.remove(number))
            {
                self.overwrites.end_pending(pending.write);
                ledger.give_up(&pending);
            }
        }
        self.chains.push(WriteChain::new(self.n));
        self.chains.len() - 1
    }

    /// Records the new intended replicas.
    pub(super) fn set_replicas(
        &mut self,
        at: u64,
        replicas: &[S::Node],
        ledger: &mut Ledger<S::Node>,
    ) {
        if self.holders[..self.n].iter().map(|holder| holder.node).eq(replicas.iter().copied()) {
            self.reexamine_changed(at, None, ledger);
            return;
        }
        let mut old_holders = std::mem::take(&mut self.holders);
        for &node in replicas {
            let old_index = old_holders.iter().position(|holder| holder.node == node);
            let new_holder = || Holder { node, versions: S::Copy::default(), diverged_since: None };
            self.holders.push(old_index.map_or_else(new_holder, |index| old_holders.remove(index)));
        }
        for mut holder in old_holders {
            // A node that is no longer an intended replica leaves the backlog without a repair.
            if holder.diverged_since.take().is_some() {
                ledger.leave_backlog_unrepaired(holder.node);
            }
            if !is_empty::<S>(&holder.versions) {
                self.holders.push(holder);
            }
        }
        self.n = replicas.len();
        self.chains.iter_mut().for_each(|chain| chain.reset_prefix_lengths(replicas.len()));
        self.reexamine_all(at, ledger);
    }

    /// Re-examines the empty replicas at a time that `next_wake` returned. A value vanishes at that time, so an empty
    /// replica may now count as having the write of that value.
    pub(super) fn advance_to(&mut self, at: u64, ledger: &mut Ledger<S::Node>) {
        for slot in 0..self.n {
            if is_empty::<S>(&self.holders[slot].versions) {
                self.compare_with_chains(slot, at, false);
                self.compare_with_frontier(slot, at, ledger, false);
            }
        }
        self.remove_converged(at, ledger);
    }

    /// Returns the next time at which a vanishing value can change the key's state, or `NEVER`.
    pub(super) fn next_wake(&self, at: u64) -> u64 {
        if !self.holders[..self.n].iter().any(|holder| is_empty::<S>(&holder.versions)) {
            return NEVER;
        }
        let vanishing_times = self.chains.iter().map(WriteChain::next_vanishing);
        vanishing_times.fold(self.frontier.next_vanishing(at), u64::min)
    }

    /// Stops tracking the pending write with this number, because the oracle has too many pending writes.
    pub(super) fn give_up(&mut self, write_number: u64, ledger: &mut Ledger<S::Node>) {
        if let Some(pending) = self.chains.iter_mut().find_map(|chain| chain.remove(write_number)) {
            self.overwrites.end_pending(pending.write);
            ledger.give_up(&pending);
        }
        self.remove_empty_chains();
    }

    /// Updates, for each chain, how many of its writes the intended replica in `slot` has. `is_merge` is true if the
    /// replica's versions have just changed from one nonempty set to another. In that case, any write that the replica
    /// no longer has was dropped by the merge, and not lost with a disk.
    fn compare_with_chains(&mut self, slot: usize, at: u64, is_merge: bool) {
        let versions = &self.holders[slot].versions;
        self.chains.iter_mut().for_each(|chain| chain.update_replica(slot, versions, at, is_merge));
    }

    /// Updates whether the intended replica in `slot` diverges, and updates the backlog.
    fn compare_with_frontier(
        &mut self,
        slot: usize,
        at: u64,
        ledger: &mut Ledger<S::Node>,
        has_new_versions: bool,
    ) {
        let holder = &mut self.holders[slot];
        let diverges = self.frontier.is_lacked_by(&holder.versions, at);
        if diverges == holder.diverged_since.is_some() {
            return;
        }
        holder.diverged_since = diverges.then_some(at);
        // A replica that stops diverging counts as repaired only if it has just received a nonempty set of versions.
        match (diverges, has_new_versions && !is_empty::<S>(&holder.versions)) {
            (true, _) => ledger.enter_backlog(holder.node),
            (false, true) => ledger.leave_backlog_repaired(holder.node),
            (false, false) => ledger.leave_backlog_unrepaired(holder.node),
        }
    }

    /// Compares all intended replicas with the pending writes and the frontier, and removes converged and lost writes.
    fn reexamine_all(&mut self, at: u64, ledger: &mut Ledger<S::Node>) {
        (0..self.n).for_each(|slot| self.compare_with_chains(slot, at, false));
        self.remove_converged_and_lost(at, ledger);
        if self.holders[..self.n]
            .iter()
            .any(|holder| self.frontier.is_lacked_by(&holder.versions, at))
        {
            self.forget_unrecoverable(at, ledger);
        }
        (0..self.n).for_each(|slot| self.compare_with_frontier(slot, at, ledger, false));
    }

    /// A cheaper form of `reexamine_all` for a change at one node. Removes converged and lost writes, and updates the
    /// backlog. `changed_slot` is the slot of the intended replica whose versions have changed, or `None` if the change
    /// was elsewhere. The other replicas are compared with the frontier only if the frontier has shrunk.
    fn reexamine_changed(
        &mut self,
        at: u64,
        changed_slot: Option<usize>,
        ledger: &mut Ledger<S::Node>,
    ) {
        let has_lost_writes = self.remove_converged_and_lost(at, ledger);
        let mut replicas = self.holders[..self.n].iter().enumerate();
        let diverges = replicas.any(|(slot, holder)| {
            let is_unchanged = !has_lost_writes && changed_slot != Some(slot);
            if is_unchanged {
                holder.diverged_since.is_some()
            } else {
                self.frontier.is_lacked_by(&holder.versions, at)
            }
        });
        let has_forgotten_writes = diverges && self.forget_unrecoverable(at, ledger);
        for slot in 0..self.n {
            if has_lost_writes || has_forgotten_writes || changed_slot == Some(slot) {
                self.compare_with_frontier(slot, at, ledger, changed_slot == Some(slot));
            }
        }
    }

    /// Removes the pending writes that have converged or are lost. Returns whether `remove_lost` found a lost write,
    /// in which case the frontier has changed.
    fn remove_converged_and_lost(&mut self, at: u64, ledger: &mut Ledger<S::Node>) -> bool {
        if self.chains.iter().any(WriteChain::replicas_differ) && self.replicas_agree() {
            // Replicas with equal versions have the same writes, even if a truncated clock hides some of them. So
            // credit every replica with the writes that any of them is known to have.
            self.chains.iter_mut().for_each(WriteChain::equalize_prefix_lengths);
        }
        self.remove_converged(at, ledger);
        // Only a write that no intended replica has can be lost.
        self.chains.iter().any(WriteChain::has_writes_on_no_replica) && self.remove_lost(ledger)
    }

    /// Whether all intended replicas hold the same versions.
    fn replicas_agree(&self) -> bool {
        let mut version_sets = self.holders[..self.n].iter().map(|holder| &holder.versions);
        version_sets
            .next()
            .is_none_or(|first| version_sets.all(|versions| S::same_versions(first, versions)))
    }

    /// Removes the pending writes that all intended replicas have. Such a write has converged, unless the replicas
    /// hold only a version that was not allowed to replace it. In that case, the write is lost.
    /// [`WriteOrder`](super::WriteOrder) defines which versions may replace a write.
    pub(super) fn remove_converged(&mut self, at: u64, ledger: &mut Ledger<S::Node>) {
        let Self { holders, n, chains, overwrites, history, has_hidden_write, .. } = self;
        let version_sets = holders[..*n]
            .iter()
            .map(|holder| &holder.versions)
            .filter(|versions| !is_empty::<S>(versions));
        let mut causal_past_cache = Vec::new();
        for chain in chains {
            while let Some(pending) = chain.first_converged() {
                let stays_as_sibling = ledger.keeps_siblings
                    && version_sets.clone().any(|versions| contains::<S>(versions, pending.write));
                let is_lost = !stays_as_sibling
                    && overwrites.is_wrongly_replaced(
                        pending.write,
                        history.invoked_sequence_by_number(pending.number),
                        history,
                        version_sets.clone(),
                        &mut causal_past_cache,
                    );
                if is_lost
                    && overwrites.awaits_overwrite(
                        pending.write,
                        pending.number,
                        version_sets.clone(),
                    )
                {
                    break;
                }
                chain.remove_converged(pending.number);
                if is_lost {
                    *has_hidden_write = true;
                    ledger.lost(&pending);
                    overwrites.stop_guarding(pending.write);
                } else {
                    ledger.converged(at, &pending);
                    overwrites.end_pending(pending.write);
                }
            }
        }
        self.remove_lost_while_down(ledger);
        self.remove_empty_chains();
    }

    /// Removes all empty chains except one, which is kept for reuse.
    fn remove_empty_chains(&mut self) {
        if self.chains.len() > 1 {
            let mut empty_count = 0;
            self.chains.retain(|chain| {
                empty_count += usize::from(chain.is_empty());
                !chain.is_empty() || empty_count == 1
            });
        }
    }
}
