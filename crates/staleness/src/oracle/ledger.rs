//! Pending writes and divergent pairs, summed over all keys.

use std::collections::BTreeMap;

use super::pending_list::{PendingEntry, PendingList};
use super::write_chain::PendingWrite;
use crate::Finding;
use crate::units::SECOND_US;

/// The pending writes and divergent pairs of all keys, and the findings of the current call.
#[derive(Clone, Debug)]
pub(super) struct Ledger<Node> {
    pub(super) findings: Vec<Finding>,
    /// The repair backlog: the number of divergent pairs of key and intended replica.
    pub(super) backlog: u64,
    /// The share of each replica in the backlog.
    pub(super) backlog_by_node: Vec<(Node, u64)>,
    /// Pairs that began to diverge in this call.
    accrued: u32,
    /// Pairs that stopped diverging in this call because the replica received new versions.
    paid: u32,
    /// Pairs that stopped diverging in this call for any other reason.
    written_off: u32,
    pub(super) pending: PendingList,
    /// The number of pending writes by the second of their acknowledgement.
    pub(super) by_second: BTreeMap<u64, u32>,
    pub(super) given_up: u64,
    /// The nodes that were removed and are down. Nobody fetches a write from them.
    pub(super) abandoned_nodes: Vec<Node>,
    /// The nodes that are down.
    pub(super) down_nodes: Vec<Node>,
    /// Whether the store has been switched to an order that keeps siblings.
    pub(super) keeps_siblings: bool,
}

impl<Node: Copy + Eq> Ledger<Node> {
    pub(super) const fn new() -> Self {
        Self {
            findings: Vec::new(),
            backlog: 0,
            backlog_by_node: Vec::new(),
            accrued: 0,
            paid: 0,
            written_off: 0,
            pending: PendingList::new(),
            by_second: BTreeMap::new(),
            given_up: 0,
            abandoned_nodes: Vec::new(),
            down_nodes: Vec::new(),
            keeps_siblings: false,
        }
    }

    fn backlog_of(&mut self, node: Node) -> &mut u64 {
        let nodes = &mut self.backlog_by_node;
        let index = nodes.iter().position(|(other, _)| *other == node).unwrap_or_else(|| {
            nodes.push((node, 0));
            nodes.len() - 1
        });
        &mut nodes[index].1
    }

    /// Starts to follow a pending write and returns its slot in the list.
    pub(super) fn track_pending(&mut self, write: PendingEntry) -> u32 {
        *self.by_second.entry(write.at / SECOND_US).or_default() += 1;
        self.pending.push_back(write)
    }

    /// Stops following a write and returns its entry.
    fn leave<W>(&mut self, write: &PendingWrite<W>) -> PendingEntry {
        let entry = self.pending.remove(write.pending_list_slot);
        let second = entry.at / SECOND_US;
        if let Some(count) = self.by_second.get_mut(&second) {
            *count -= 1;
            if *count == 0 {
                self.by_second.remove(&second);
            }
        }
        entry
    }

    pub(super) fn converged<W>(&mut self, at: u64, write: &PendingWrite<W>) {
        let took_us = at.saturating_sub(self.leave(write).at);
        self.findings.push(Finding::Converged { took_us });
    }

    /// Records a write that all intended replicas had when it was acknowledged.
    pub(super) fn converged_at_once(&mut self) {
        self.findings.push(Finding::Converged { took_us: 0 });
    }

    pub(super) fn lost<W>(&mut self, write: &PendingWrite<W>) {
        let PendingEntry { request, .. } = self.leave(write);
        self.findings.push(Finding::Lost { request, had_converged: false });
    }

    /// Records that a write which is not followed any more is gone from every node.
    pub(super) fn lost_after_converging(&mut self, request: u64) {
        self.findings.push(Finding::Lost { request, had_converged: true });
    }

    pub(super) fn give_up<W>(&mut self, write: &PendingWrite<W>) {
        self.leave(write);
        self.given_up += 1;
    }

    /// Records that a pair of key and intended replica began to diverge.
    pub(super) fn enter_backlog(&mut self, node: Node) {
        *self.backlog_of(node) += 1;
        self.backlog += 1;
        self.accrued += 1;
    }

    /// Records that a pair stopped diverging because the replica received new versions.
    pub(super) fn leave_backlog_repaired(&mut self, node: Node) {
        *self.backlog_of(node) -= 1;
        self.backlog -= 1;
        self.paid += 1;
    }

    /// Records that a pair stopped diverging, although the replica's versions have not changed.
    pub(super) fn leave_backlog_unrepaired(&mut self, node: Node) {
        *self.backlog_of(node) -= 1;
        self.backlog -= 1;
        self.written_off += 1;
    }

    /// Adds the findings about the pairs that began and stopped diverging in this call.
    pub(super) fn report_backlog_changes(&mut self) {
        if self.accrued > 0 {
            self.findings.push(Finding::Accrued { pairs: self.accrued });
        }
        if self.paid > 0 {
            self.findings.push(Finding::Paid { pairs: self.paid });
        }
        if self.written_off > 0 {
            self.findings.push(Finding::WrittenOff { pairs: self.written_off });
        }
        (self.accrued, self.paid, self.written_off) = (0, 0, 0);
    }
}
