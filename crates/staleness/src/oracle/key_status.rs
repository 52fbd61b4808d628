//! The status of a key at its intended replicas, as a picture of the ring shows it.

use super::key_state::KeyState;
use super::store_model::is_empty;
use super::write_chain::WriteChain;
use super::{Oracle, StoreModel, UpdateId};

/// The agreement of the intended replicas of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Agreement {
    /// All hold the same versions.
    Full,
    /// At least one has everything that any of them has, and at least one lacks some of it.
    Behind,
    /// None has everything that any of them has: they hold conflicting versions.
    Apart,
}

/// The status of one key at its intended replicas now.
#[derive(Clone, Copy, Debug)]
pub struct KeyStatus<'a, S: StoreModel> {
    pub(super) key: &'a S::Key,
    pub(super) state: &'a KeyState<S>,
    is_lost: bool,
}

impl<S: StoreModel> Oracle<S> {
    /// Lists the status of every key ever used, in the order of first use. Visiting all of them takes linear time.
    pub fn key_statuses(&self) -> impl Iterator<Item = KeyStatus<'_, S>> {
        self.key_indices.keys().zip(&self.keys).map(|(key, state)| KeyStatus::new(key, state))
    }

    /// Returns the number of keys that were ever used.
    pub const fn used_key_count(&self) -> usize {
        self.keys.len()
    }

    /// Returns the item of [`Self::key_statuses`] at an index, in constant time.
    pub fn key_status_at(&self, index: usize) -> Option<KeyStatus<'_, S>> {
        Some(KeyStatus::new(self.key_indices.key(index)?, &self.keys[index]))
    }

    /// Returns the status of a key, or `None` if it has never been used.
    pub fn key_status(&self, key: &S::Key) -> Option<KeyStatus<'_, S>> {
        let (index, key) = self.key_indices.get(key)?;
        Some(KeyStatus::new(key, &self.keys[index as usize]))
    }
}

impl<'a, S: StoreModel> KeyStatus<'a, S> {
    fn new(key: &'a S::Key, state: &'a KeyState<S>) -> Self {
        // A message can bring a deleted value back long after the delete was lost.
        let is_lost = state.has_unrecovered_loss
            || (state.lost_delete.is_some() && state.held_and_hinted().any(S::has_value));
        Self { key, state, is_lost }
    }

    /// The key.
    pub const fn key(&self) -> &'a S::Key {
        self.key
    }

    /// The number of reads and writes of the key.
    pub const fn asked(&self) -> u32 {
        self.state.operation_count
    }

    /// Returns the number of the key's acknowledged writes.
    pub fn write_count(&self) -> u64 {
        self.state.history.acknowledged_count()
    }

    /// Lists the acknowledged writes that have neither converged nor been lost.
    pub fn unconverged(&self) -> impl Iterator<Item = S::Write> {
        self.state.chains.iter().flat_map(WriteChain::writes)
    }

    /// Whether any intended replica holds a version of it.
    pub fn is_held(&self) -> bool {
        self.state.replicas().any(|(_, versions, _)| !is_empty::<S>(versions))
    }

    /// Lists the versions on all disks and in all hints.
    pub fn version_sets(&self) -> impl Iterator<Item = &'a S::Copy> + use<'a, S> {
        self.state.held_and_hinted()
    }

    /// Whether the intended replicas all hold the same versions. Cheaper than
    /// [`agreement`](Self::agreement).
    pub fn is_full(&self) -> bool {
        let mut version_sets = self.state.replicas().map(|(_, versions, _)| versions);
        let Some(first) = version_sets.next() else { return true };
        version_sets.all(|versions| S::same_versions(first, versions))
    }

    /// Whether the intended replicas agree, and no other node and no hint has a version that they lack.
    pub fn is_settled(&self) -> bool {
        let Some((_, agreed, _)) = self.state.replicas().next() else { return true };
        self.is_full() && self.state.held_and_hinted().all(|other| self.has_all(agreed, other))
    }

    /// Returns how far the intended replicas agree.
    pub fn agreement(&self) -> Agreement {
        if self.is_full() {
            return Agreement::Full;
        }
        let whole = self.state.replicas().any(|(_, versions, _)| self.is_whole(versions));
        if whole { Agreement::Behind } else { Agreement::Apart }
    }

    /// Whether the versions on the intended replicas, taken together, are siblings.
    pub fn has_siblings(&self) -> bool {
        let mut version_sets = self.state.replicas().map(|(_, versions, _)| versions);
        let is_full = self.is_full();
        let whole = version_sets.find(|versions| is_full || self.is_whole(versions));
        !S::merges(self.key) && whole.map_or(!is_full, |versions| S::branches(versions) > 1)
    }

    /// Lists for each intended replica, in the ring's order, whether it holds a version.
    pub fn are_held(&self) -> impl Iterator<Item = bool> {
        self.state.replicas().map(|(_, versions, _)| !is_empty::<S>(versions))
    }

    /// Lists the intended replicas, in the ring's order.
    pub fn replicas(&self) -> impl Iterator<Item = S::Node> {
        self.state.replicas().map(|(node, ..)| node)
    }

    /// Lists the intended replicas that lack something that another one has, in the ring's order.
    pub fn lacking(&self) -> impl Iterator<Item = S::Node> {
        let lacks = |(node, versions, _): (S::Node, &S::Copy, _)| {
            (!self.is_whole(versions)).then_some(node)
        };
        self.state.replicas().filter_map(lacks)
    }

    /// Lists the intended replicas that lack a write of the frontier, each with the time since which it has lacked the
    /// write. They are this key's share of the repair backlog.
    pub fn debtors(&self) -> impl Iterator<Item = (S::Node, u64)> {
        self.state.replicas().filter_map(|(node, _, since)| Some((node, since?)))
    }

    /// Lists, for each write of the frontier, the divergent replicas that lack it.
    pub fn debtors_by_write(&self) -> impl Iterator<Item = impl Iterator<Item = S::Node>> {
        self.state.frontier.writes().map(|write| {
            let debtors = self.state.replicas().filter(|(_, _, since)| since.is_some());
            debtors.filter(move |(_, versions, _)| !S::has(versions, write)).map(|(node, ..)| node)
        })
    }

    /// Lists, for each write of the frontier, which of `nodes` lack it at the time `at_us`. The nodes need not be the
    /// intended replicas. An empty node lacks a delete only if a disk or a hint has an older version, which a read
    /// may come to return.
    pub fn lacking_by_write(
        &self,
        nodes: &[S::Node],
        at_us: u64,
    ) -> impl Iterator<Item = impl Iterator<Item = S::Node>> {
        self.state.frontier.writes_at(at_us).map(move |(write, has_vanished)| {
            let holds_only_others = move |node: &S::Node| {
                let versions =
                    self.state.versions_at(*node).filter(|versions| !is_empty::<S>(versions));
                versions.map(|versions| !S::has(versions, write))
            };
            let do_empty_nodes_lack = !has_vanished
                || self
                    .state
                    .held_and_hinted()
                    .any(|versions| !is_empty::<S>(versions) && !S::has(versions, write));
            nodes
                .iter()
                .copied()
                .filter(move |node| holds_only_others(node).unwrap_or(do_empty_nodes_lack))
        })
    }

    /// Whether a replica has ever dropped a tombstone while a disk, a hint or a message still held the deleted value.
    pub const fn has_outlived_tombstone(&self) -> bool {
        self.state.has_outlived_tombstone
    }

    /// Whether reads can miss a write that was lost with its disks: the last acknowledged write, or any acknowledged
    /// update of a counter or a set.
    pub const fn is_lost(&self) -> bool {
        self.is_lost
    }

    /// Whether the last write has lost to a rank or a timestamp that should not have won.
    pub fn has_hidden_write(&self) -> bool {
        // An older version can also win after the write has converged, if a former replica hands it back.
        let history = &self.state.history;
        // A delayed write is acknowledged last, although others have begun after it.
        let began = history.latest_invoked_sequence;
        let is_older = |write| history.known_sequence(write).is_some_and(|known| known < began);
        let mut held = self.state.replicas().flat_map(|(_, versions, _)| S::writes(versions));
        self.state.has_hidden_write || (self.is_held() && held.all(is_older))
    }

    /// Lists, for each write on a node's disk or in its hints, whether another node has that write too.
    pub fn are_shared(&self, node: S::Node) -> impl Iterator<Item = bool> {
        let others = move || self.state.versions_by_node().filter(move |(other, _)| *other != node);
        let own = self.state.versions_by_node().filter(move |(holder, _)| *holder == node);
        own.flat_map(move |(_, versions)| {
            let writes = S::writes(versions)
                .map(move |write| others().any(|(_, other)| S::has(other, write)));
            let updates = self
                .updates_in(versions)
                .map(move |update| others().any(|(_, other)| self.has_update(other, update)));
            writes.chain(updates)
        })
    }

    /// Lists the latest update of each origin in the state of a counter or a set. [`StoreModel::writes`] lists only one
    /// of them.
    fn updates_in(&self, versions: &S::Copy) -> impl Iterator<Item = UpdateId> {
        S::merges(self.key).then(|| S::updates(versions)).into_iter().flatten()
    }

    fn has_update(&self, versions: &S::Copy, update: UpdateId) -> bool {
        self.updates_in(versions)
            .any(|latest| latest.origin == update.origin && latest.number >= update.number)
    }

    /// Whether a version set has everything that another one has.
    fn has_all(&self, versions: &S::Copy, other: &S::Copy) -> bool {
        S::writes(other).all(|write| S::has(versions, write))
            && self.updates_in(other).all(|update| self.has_update(versions, update))
    }

    /// Whether a version set has everything that any intended replica has.
    fn is_whole(&self, versions: &S::Copy) -> bool {
        self.state.replicas().all(|(_, other, _)| self.has_all(versions, other))
    }
}
