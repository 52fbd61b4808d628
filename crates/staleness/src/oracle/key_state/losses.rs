//! Finds the acknowledged writes of a key that are lost.

use super::{Holder, KeyState};
use crate::oracle::ledger::Ledger;
use crate::oracle::store_model::{contains, is_empty};
use crate::oracle::write_chain::PendingWrite;
use crate::oracle::{Oracle, StoreModel};

impl<S: StoreModel> Oracle<S> {
    /// Records which nodes were removed and are down. A write that only they have is lost.
    pub fn abandoned(&mut self, at: u64, nodes: Vec<S::Node>) {
        if nodes != self.ledger.abandoned_nodes {
            self.ledger.abandoned_nodes = nodes;
            self.assigned(at, self.ring.clone());
        }
    }

    /// Records whether the store keeps siblings from now on. While it does, a write that a replica holds is not lost,
    /// whatever its rank.
    pub const fn reconfigured(&mut self, keeps_siblings: bool) {
        self.ledger.keeps_siblings = keeps_siblings;
    }

    /// Records which nodes are down. The other replicas can lose a write without them.
    pub fn down(&mut self, at: u64, nodes: Vec<S::Node>) {
        let has_crashed = nodes.iter().any(|node| !self.ledger.down_nodes.contains(node));
        self.ledger.down_nodes = nodes;
        if has_crashed {
            self.process_wake_ups(at);
            for state in &mut self.keys {
                state.remove_lost_while_down(&mut self.ledger);
            }
            self.finish_call();
        }
    }
}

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

    /// Removes the pending writes that the replicas which are up have wrongly replaced, and reports them as lost. Such a
    /// write does not wait for a replica that is down, unless that replica's disk still holds it.
    pub(super) fn remove_lost_while_down(&mut self, ledger: &mut Ledger<S::Node>) {
        let Self { holders, n, chains, overwrites, history, has_hidden_write, .. } = self;
        let is_down = |slot: &usize| ledger.down_nodes.contains(&holders[*slot].node);
        if !(0..*n).any(|slot| is_down(&slot)) {
            return;
        }
        let (down_slots, up_slots): (Vec<usize>, Vec<usize>) = (0..*n).partition(is_down);
        let up_versions = up_slots.iter().map(|slot| &holders[*slot].versions);
        let version_sets = up_versions.clone().filter(|versions| !is_empty::<S>(versions));
        let mut causal_past_cache = Vec::new();
        for chain in chains {
            while let Some(pending) = chain.first_unchecked(up_slots.iter().copied()) {
                let PendingWrite { write, number, .. } = pending;
                let holds = |versions| contains::<S>(versions, write);
                if up_versions.clone().all(holds)
                    || overwrites.awaits_overwrite(write, number, version_sets.clone())
                {
                    break;
                }
                let can_survive = down_slots.iter().any(|slot| holds(&holders[*slot].versions))
                    || (ledger.keeps_siblings && version_sets.clone().any(holds));
                let is_lost = !can_survive
                    && overwrites.is_wrongly_replaced(
                        write,
                        history.invoked_sequence_by_number(number),
                        history,
                        version_sets.clone(),
                        &mut causal_past_cache,
                    );
                if is_lost {
                    chain.remove(number);
                    *has_hidden_write = true;
                    ledger.lost(&pending);
                    overwrites.stop_guarding(write);
                } else if version_sets.clone().any(holds) {
                    break;
                } else {
                    chain.checked_up_to = number;
                }
            }
        }
    }

    /// Removes the pending writes that are lost, and returns whether there were any. A write is lost if no node has it
    /// and no hint can restore it. Hints are ignored for a write that an intended replica dropped in a merge.
    pub(super) fn remove_lost(&mut self, ledger: &mut Ledger<S::Node>) -> bool {
        let non_replicas = &self.holders[self.n..];
        let abandoned = ledger.abandoned_nodes.clone();
        let is_lost = |pending: &PendingWrite<S::Write>| {
            (pending.is_dropped || !is_hinted::<S>(&self.hints, &abandoned, pending.write))
                && !is_held(non_replicas, &abandoned, pending.write)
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
        let Self { holders, n, hints, frontier, has_unrecovered_loss, .. } = self;
        let (replicas, others) = holders.split_at(*n);
        let abandoned = ledger.abandoned_nodes.clone();
        let is_gone = |write, has_vanished| {
            // A delete is not counted as lost, so the replicas go on lacking it.
            let ignored = if has_vanished { &[][..] } else { &abandoned };
            (has_vanished || !is_hinted::<S>(hints, ignored, write))
                && !is_held(replicas, &[], write)
                && !is_held(others, ignored, write)
        };
        frontier.remove_gone(at, is_gone, |request| {
            *has_unrecovered_loss = true;
            ledger.lost_after_converging(request);
        })
    }
}

fn is_held<S: StoreModel>(holders: &[Holder<S>], except: &[S::Node], write: S::Write) -> bool {
    holders.iter().any(|holder| !except.contains(&holder.node) && S::has(&holder.versions, write))
}

fn is_hinted<S: StoreModel>(
    hints: &[(S::Node, S::Copy)],
    except: &[S::Node],
    write: S::Write,
) -> bool {
    hints.iter().any(|(node, versions)| !except.contains(node) && S::has(versions, write))
}
