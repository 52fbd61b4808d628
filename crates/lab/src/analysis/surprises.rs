//! The causes of a surprising read other than staleness: an earlier read of a newer version, a write that last write
//! wins dropped, and replicas that disagree.

use ringside_sim::{Entry, EntryKind};
use ringside_store::settings::Order;
use ringside_store::version::{Siblings, Version};
use ringside_store::{Event, NodeId, Operation};

use super::{AcknowledgedWrite, OperationAnalysis};
use crate::observers::{Anomaly, OperationRecord};

/// A version that an earlier read returned, and that the result of a later read lacks.
#[derive(Clone, Copy)]
pub(crate) struct SeenWrite<'run> {
    /// The earlier read.
    pub(crate) read: &'run OperationRecord,
    pub(crate) version: &'run Version,
    /// The write of the version, if the analysis reaches back to it.
    pub(crate) write: Option<&'run OperationRecord>,
}

/// An acknowledged write that last write wins dropped, although the winner's writer had not seen it.
pub(crate) struct DroppedWrite<'run> {
    pub(crate) loser: &'run OperationRecord,
    pub(crate) winner: &'run OperationRecord,
    pub(crate) tiebreak: Tiebreak,
    /// Whether the oracle counts the loser as lost. It does not after an ordinary overwrite.
    pub(crate) is_lost: bool,
}

/// How last write wins chose between two writes.
#[derive(Clone, Copy)]
pub(crate) enum Tiebreak {
    /// The winner has the later timestamp.
    LaterTimestamp,
    /// The loser began after the winner, but got an earlier timestamp.
    SkewedClock,
    /// Both writes have the same timestamp.
    SameTimestamp,
}

/// Two voters of a read, of which only one answered with the read's result.
pub(crate) struct Disagreement<'entry> {
    pub(crate) behind: NodeId,
    /// The answer of the voter that is behind.
    pub(crate) stale_answer: &'entry Siblings,
    pub(crate) ahead: NodeId,
}

impl<'run> OperationAnalysis<'run> {
    /// Returns the client's own write that a read missed, if the checker found that it missed one.
    pub(crate) fn missed_own_write(&self) -> Option<AcknowledgedWrite<'run>> {
        if !self.anomalies.contains(&Anomaly::MissedOwnWrite) {
            return None;
        }
        self.last_write_where(&|write| {
            write.record.client() == self.operation.client()
                && !self.result_includes(write.version, write.record.rule)
        })
    }

    /// Returns the latest version that an earlier read returned, and that this read's result lacks. If this read went
    /// back behind a read of its own client, only that client's reads count.
    pub(crate) fn missed_previously_read_write(&self) -> Option<SeenWrite<'run>> {
        let is_backward = self.anomalies.contains(&Anomaly::BackwardRead);
        let mut earlier = self.others.iter().copied().filter(|other| {
            other.precedes(&self.operation)
                && (!is_backward || other.client() == self.operation.client())
        });
        let result = self.operation.read_result()?;
        earlier.find_map(|read| {
            let version = read.read_result()?.iter().find(|version| {
                // Nodes drop old tombstones. So a result lacks a delete only if it has a value that was deleted, and it
                // rightly lacks a value that was deleted since.
                let is_deleted = |returned: &Version| {
                    !returned.is_tombstone() && self.is_or_replaces(version, returned, read.rule)
                };
                let matters = if version.is_tombstone() {
                    result.iter().any(|returned| is_deleted(returned))
                } else {
                    !self.was_deleted_since(read, version)
                };
                matters && !self.result_includes(version, read.rule)
            })?;
            let write = self.others.iter().copied().find(|write| write.dot == Some(version.dot));
            Some(SeenWrite { read, version, write })
        })
    }

    /// Whether a delete has replaced a version that `read` returned. The version of an unconfirmed delete is not known,
    /// so such a delete counts if it began after `read` and a voter has stored it.
    fn was_deleted_since(&self, read: &OperationRecord, version: &Version) -> bool {
        let mut deletes = self.others.iter().filter(|other| other.operation == Operation::Delete);
        deletes.any(|delete| {
            if let Some(tombstone) = delete.acknowledged_version() {
                return self.is_or_replaces(tombstone, version, delete.rule);
            }
            let start = self.operation.invoked.number;
            read.precedes(delete)
                && self.voters.iter().any(|voter| delete.had_reached(*voter, start))
        })
    }

    /// Returns the write that last write wins dropped in favour of the version that a read returned.
    pub(crate) fn dropped_write(&self) -> Option<DroppedWrite<'run>> {
        if !self.operation.rule.is_only(Order::LastWriteWins) {
            return None;
        }
        let winning_version = self.operation.read_result()?.iter().next()?;
        let winner = self.returned_writes().next()?;
        let AcknowledgedWrite { record: loser, version } =
            self.last_write_where(&|write| write.version.dot != winning_version.dot)?;
        if winning_version.past.contains(version.dot) || !self.result_includes(version, loser.rule)
        {
            return None;
        }
        let tiebreak = if version.written == winning_version.written {
            Tiebreak::SameTimestamp
        } else if loser.invoked.at > winner.invoked.at {
            Tiebreak::SkewedClock
        } else {
            Tiebreak::LaterTimestamp
        };
        let is_lost = self.run_anomalies.is_lost(loser.request);
        Some(DroppedWrite { loser, winner, tiebreak, is_lost })
    }

    /// Lists the writes that a read's result includes, the latest first. For a counter or a set, these are the updates
    /// that took effect.
    pub(crate) fn applied_writes(&self) -> Vec<&'run OperationRecord> {
        let context = self.operation.read_result().map_or_default(Siblings::context);
        let is_applied =
            |write: &&OperationRecord| write.dot.is_some_and(|dot| context.contains(dot));
        self.others.iter().copied().filter(is_applied).collect()
    }

    /// Lists the voters of a read with their answers. `entries` are the read's journal entries.
    pub(crate) fn counted_answers<'entry>(
        &self,
        entries: &[&'entry Entry],
    ) -> Vec<(NodeId, &'entry Siblings)> {
        let end_entry_number = self.operation.end_entry_number();
        let until_end = entries.iter().take_while(|entry| entry.number < end_entry_number);
        let answers = until_end.filter_map(|entry| match &entry.kind {
            EntryKind::Node { event: Event::Answered { from, siblings, .. }, .. } => {
                self.voters.contains(from).then_some((*from, siblings))
            }
            _ => None,
        });
        answers.collect()
    }

    /// Returns two voters of a read that answered differently. `entries` are the read's journal entries.
    pub(crate) fn disagreement<'entry>(
        &self,
        entries: &[&'entry Entry],
    ) -> Option<Disagreement<'entry>> {
        let result = self.operation.read_result()?;
        let answers = self.counted_answers(entries);
        let &(behind, stale_answer) = answers.iter().find(|(_, answer)| *answer != result)?;
        let &(ahead, _) = answers.iter().find(|(_, answer)| *answer == result)?;
        Some(Disagreement { behind, stale_answer, ahead })
    }
}
