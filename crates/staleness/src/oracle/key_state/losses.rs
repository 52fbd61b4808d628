//! Finds the acknowledged writes of a key that are lost.

use super::KeyState;
use crate::oracle::StoreModel;
use crate::oracle::ledger::Ledger;
use crate::oracle::store_model::is_hinted;
use crate::oracle::write_chain::PendingWrite;

impl<S: StoreModel> KeyState<S> {
    /// Removes the overwritten writes, reports them as lost, and returns whether there were any. A write X is
    /// overwritten if the store replaced X with a write whose writer had not seen X, instead of keeping both as
    /// siblings.
    pub(super) fn remove_overwritten(&mut self, at: u64, ledger: &mut Ledger<S::Node>) -> bool {
        let hints = self.hints.iter().map(|(_, versions)| versions);
        let version_sets = self.holders.iter().map(|holder| &holder.versions).chain(hints);
        let mut found_any = false;
        while let Some(lost) = self.overwrites.pop_overwritten(at, &version_sets) {
            match self.chains.iter_mut().find_map(|chain| chain.remove(lost.number)) {
                Some(pending) => ledger.lost(&pending),
                // The write had already converged, and so is in no chain.
                None => ledger.lost_after_converging(lost.request),
            }
            self.frontier.remove(lost.write);
            found_any = true;
        }
        found_any
    }

    /// Removes the pending writes that are lost, and returns whether there were any. A write is lost if no node has it
    /// and no hint can restore it. Hints are ignored for a write that an intended replica dropped in a merge.
    pub(super) fn remove_lost(&mut self, ledger: &mut Ledger<S::Node>) -> bool {
        let non_replicas = &self.holders[self.n..];
        let is_lost = |pending: &PendingWrite<S::Write>| {
            let no_other_node_has_it =
                || !non_replicas.iter().any(|other| S::has(&other.versions, pending.write));
            (pending.is_dropped || !is_hinted::<S>(&self.hints, pending.write))
                && no_other_node_has_it()
        };
        let mut found_any = false;
        for chain in &mut self.chains {
            while let Some(pending) = chain.pop_lost_write(is_lost) {
                ledger.lost(&pending);
                self.frontier.remove(pending.write);
                self.overwrites.stop_guarding(pending.write);
                self.has_unrecovered_loss |= !pending.is_dropped;
                found_any = true;
            }
        }
        self.remove_empty_chains();
        found_any
    }

    /// Removes a write from the frontier if no node has it and no hint can restore it, because no repair can ever bring
    /// that write back. The write is reported as lost, unless its value has vanished anyway. Returns whether any write
    /// was removed.
    pub(super) fn forget_unrecoverable(&mut self, at: u64, ledger: &mut Ledger<S::Node>) -> bool {
        let Self { holders, hints, frontier, has_unrecovered_loss, .. } = self;
        let is_gone = |write, has_vanished| {
            (has_vanished || !is_hinted::<S>(hints, write))
                && !holders.iter().any(|holder| S::has(&holder.versions, write))
        };
        frontier.remove_gone(at, is_gone, |request| {
            *has_unrecovered_loss = true;
            ledger.lost_after_converging(request);
        })
    }
}
