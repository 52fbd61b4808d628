//! What has repaired the replicas that were stale when the last fault ended.
//!
//! The mechanisms also repair replicas that lag for a moment in everyday traffic. Counting those would credit read
//! repair with the end of every backlog.

use ringside_sorted::SortedSet;
use ringside_staleness::oracle::Oracle;
use ringside_store::{Instant, Key, NodeId};

use super::store_adapter::RingsideStore;

/// What has brought a replica up to date.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RepairCause {
    Hint,
    Read,
    AntiEntropy,
    Streaming,
    NewWrite,
    LateWrite,
}

/// Numbers of repaired replicas, by what has repaired them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RepairTally {
    pub hints: u64,
    pub reads: u64,
    pub anti_entropy: u64,
    pub streaming: u64,
    /// By a write that began after the fault.
    pub new_writes: u64,
    /// By the missed write itself, which was still on its way or in a mailbox.
    pub late_writes: u64,
}

impl RepairTally {
    const fn count_of(&mut self, cause: RepairCause) -> &mut u64 {
        match cause {
            RepairCause::Hint => &mut self.hints,
            RepairCause::Read => &mut self.reads,
            RepairCause::AntiEntropy => &mut self.anti_entropy,
            RepairCause::Streaming => &mut self.streaming,
            RepairCause::NewWrite => &mut self.new_writes,
            RepairCause::LateWrite => &mut self.late_writes,
        }
    }
}

/// A repair that counts for a write, until the node's next journal entries name a mechanism.
#[derive(Clone, Debug)]
struct LatestRepair {
    /// The number of the first of those entries.
    entry_number: u64,
    node: NodeId,
    key: Key,
    cause: RepairCause,
}

/// The repair of the backlog that a fault has left. Each of its replicas counts once.
#[derive(Clone, Debug)]
pub(crate) struct Recovery {
    pub(crate) tally: RepairTally,
    fault_end: Instant,
    /// An upper bound of the backlog's replicas that are still stale.
    remaining: u64,
    /// The keys of these replicas that have been written since.
    rewritten_keys: SortedSet<Key>,
    latest_repairs: Vec<LatestRepair>,
}

impl Recovery {
    pub(super) fn begin(fault_end: Instant, oracle: &Oracle<RingsideStore>) -> Self {
        Self {
            tally: RepairTally::default(),
            fault_end,
            remaining: oracle.gauges().debt,
            rewritten_keys: SortedSet::new(),
            latest_repairs: Vec::new(),
        }
    }

    /// Lists the replicas of a key that have been stale ever since the fault.
    pub(super) fn stale_replicas(&self, oracle: &Oracle<RingsideStore>, key: &Key) -> Vec<NodeId> {
        if self.remaining == 0 {
            return Vec::new();
        }
        let Some(status) = oracle.key_status(key) else { return Vec::new() };
        let old = status.debtors().filter(|(_, since_us)| *since_us <= self.fault_end.as_us());
        old.map(|(node, _)| node).collect()
    }

    pub(super) fn on_new_write(&mut self, oracle: &Oracle<RingsideStore>, key: &Key) {
        if !self.stale_replicas(oracle, key).is_empty() {
            self.rewritten_keys.insert(key.clone());
        }
    }

    /// Notes that a node's versions of a key have changed, just before a journal entry. `was_stale` says whether the
    /// node was among [`Self::stale_replicas`] until then.
    pub(super) fn on_change(
        &mut self,
        oracle: &Oracle<RingsideStore>,
        entry_number: u64,
        node: NodeId,
        key: &Key,
        was_stale: bool,
    ) {
        self.latest_repairs.retain(|repair| repair.entry_number == entry_number);
        if !was_stale {
            return;
        }
        let still_stale = self.stale_replicas(oracle, key);
        if still_stale.contains(&node) {
            return;
        }
        let is_rewritten = self.rewritten_keys.contains(key);
        let cause = if is_rewritten { RepairCause::NewWrite } else { RepairCause::LateWrite };
        if still_stale.is_empty() {
            self.rewritten_keys.remove(key);
        }
        self.remaining -= 1;
        *self.tally.count_of(cause) += 1;
        self.latest_repairs.push(LatestRepair { entry_number, node, key: key.clone(), cause });
    }

    /// Credits a mechanism with the latest change of a key on a node. A stream names no key, and gets them all.
    pub(super) fn credit(&mut self, cause: RepairCause, node: NodeId, key: Option<&Key>) {
        let is_meant = |repair: &mut LatestRepair| {
            repair.node == node && key.is_none_or(|key| *key == repair.key)
        };
        for repair in self.latest_repairs.extract_if(.., is_meant) {
            *self.tally.count_of(repair.cause) -= 1;
            *self.tally.count_of(cause) += 1;
        }
    }
}
