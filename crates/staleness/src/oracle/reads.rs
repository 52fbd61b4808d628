//! Checks the answer to a read against the acknowledged writes and its client's session.

use super::key_state::KeyState;
use super::open_operation::OpenOperation;
use super::session::ReadAnswer;
use super::updates::Lacking;
use super::write_history::Comparison;
use super::{Oracle, StoreModel};
use crate::Read;

impl<S: StoreModel> Oracle<S> {
    /// Measures how stale a read is, and updates its client's session.
    pub(super) fn check_read(
        &mut self,
        at: u64,
        operation: &OpenOperation<S>,
        answer: &S::Copy,
    ) -> Read {
        let OpenOperation { key_index, client, start, sequence, newest_write, .. } = operation;
        // Only counters and sets have `updates`. In the result, `missed` describes the writes that a stale read missed,
        // `went_back` is a violation of monotonic reads, and `missed_own` is a violation of read-your-writes.
        let Lacking { missed, went_back, missed_own } =
            match &mut self.keys[*key_index as usize].updates {
                Some(updates) => updates.read(
                    (*client).into(),
                    &S::updates(answer),
                    *sequence,
                    self.operations.next_sequence(),
                ),
                None => self.check_ordinary_read(at, operation, answer),
            };
        self.sessions.count_violations(*client, went_back, missed_own);
        let coordinated_at = operation.coordinated_at.unwrap_or(*start);
        Read {
            latency_us: at.saturating_sub(*start),
            age_us: missed.map_or(0, |missed| start.saturating_sub(missed.since)),
            lag: missed.map_or(0, |missed| missed.version_lag),
            // `branches` is the number of siblings in the answer.
            branches: S::branches(answer),
            since_commit_us: newest_write
                .map(|write| coordinated_at.saturating_sub(write.committed_at)),
            went_back,
            missed_own,
        }
    }

    /// Checks a read of a key that is not a counter or a set. Compares the answer with the acknowledged writes and with
    /// the client's session, and then records the answer in that session.
    fn check_ordinary_read(
        &mut self,
        at: u64,
        operation: &OpenOperation<S>,
        answer: &S::Copy,
    ) -> Lacking {
        let OpenOperation {
            key_index,
            client,
            session_slot,
            start,
            sequence,
            newest_write,
            session_at_start,
            ..
        } = operation;
        let KeyState { history, overwrites, .. } = &mut self.keys[*key_index as usize];
        overwrites.causality.receive(*client, answer);
        let Comparison { known_at, missed } =
            history.compare(answer, newest_write.as_ref(), *start, at);
        let read_answer = ReadAnswer::new(answer, history, newest_write.as_ref(), *start, known_at);
        let session_slot = self.sessions.find_again(*session_slot, *key_index, *client);
        let session = self.sessions.get_mut(session_slot);
        let mut writes = S::writes(answer);
        // This is `Some` only if the answer contains exactly one version.
        let only_write = writes.next().filter(|_| writes.next().is_none());
        let contradicts_own_reads = only_write.is_some_and(|write| {
            let read = *sequence..self.operations.next_sequence();
            session.own_writes.record_read(write, read, S::has_value(answer))
        });
        let went_back = read_answer.went_back(session_at_start);
        let missed_own = read_answer.missed_own(session_at_start) || contradicts_own_reads;
        session.state.record_answer(&read_answer, session_at_start, went_back);
        Lacking { missed, went_back, missed_own }
    }
}
