//! Checks the answer to a read against the acknowledged writes and its client's session.

use super::key_state::KeyState;
use super::open_operation::OpenOperation;
use super::session::ReadAnswer;
use super::updates::Lacking;
use super::write_history::Comparison;
use super::{Oracle, StoreModel};
use crate::Read;

/// A read without a value that has broken a session guarantee. That was found only later, when the deletes that were in
/// progress at its answer had all been refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LateViolation {
    /// The number of the read's request.
    pub request: u64,
    /// Whether it violates monotonic reads.
    pub went_back: bool,
    /// Whether it violates read your writes.
    pub missed_own: bool,
}

/// A read that violates a session guarantee, unless one of the deletes that were in progress at its answer takes effect.
#[derive(Clone, Debug)]
pub(super) struct ExcusedRead<S: StoreModel> {
    violation: LateViolation,
    key_index: u32,
    client: S::Client,
    answer_sequence: u64,
    open_deletes: u32,
}

impl<S: StoreModel> Oracle<S> {
    /// Removes and returns the violations that were found after their reads had ended. [`Oracle::sessions`] counts them,
    /// but the reads' findings do not have them.
    pub fn drain_late_violations(&mut self) -> impl Iterator<Item = LateViolation> {
        self.late_violations.drain(..)
    }

    /// Decides the reads that an operation has excused, now that it has ended.
    pub(super) fn settle_excused_reads(&mut self, ended: &OpenOperation<S>, has_no_effect: bool) {
        if !ended.vanishes {
            return;
        }
        self.excused_reads.retain_mut(|read| {
            if read.key_index != ended.key_index || read.answer_sequence < ended.sequence {
                return true;
            }
            read.open_deletes -= 1;
            if has_no_effect && read.open_deletes == 0 {
                let LateViolation { went_back, missed_own, .. } = read.violation;
                self.sessions.count_violations(read.client, went_back, missed_own);
                self.late_violations.push(read.violation);
            }
            has_no_effect && read.open_deletes > 0
        });
    }

    /// Measures how stale a read is, and updates its client's session.
    pub(super) fn check_read(
        &mut self,
        at: u64,
        request: S::Request,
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
                None => self.check_ordinary_read(request, operation, answer),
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
        request: S::Request,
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
        let answer_sequence = self.operations.next_sequence();
        let Comparison { known_sequence, missed } =
            history.compare(answer, newest_write.as_ref(), *start, answer_sequence);
        let read_answer = ReadAnswer::new(answer, history, operation, known_sequence);
        let session_slot = self.sessions.find_again(*session_slot, *key_index, *client);
        let session = self.sessions.get_mut(session_slot);
        let mut writes = S::writes(answer);
        // This is `Some` only if the answer contains exactly one version.
        let only_write = writes.next().filter(|_| writes.next().is_none());
        let contradicts_own_reads = only_write.is_some_and(|write| {
            session.own_writes.record_read(write, *sequence..answer_sequence, S::has_value(answer))
        });
        let went_back = read_answer.went_back(session_at_start);
        let missed_own = read_answer.missed_own(session_at_start) || contradicts_own_reads;
        let without_open =
            history.vanishing_writes.without_open().filter(|_| !S::has_value(answer));
        if let Some((open_deletes, known_sequence)) = without_open {
            let unexcused = ReadAnswer::new(answer, history, operation, known_sequence);
            let violation = LateViolation {
                request: request.into(),
                went_back: unexcused.went_back(session_at_start),
                missed_own: unexcused.missed_own(session_at_start),
            };
            if violation.went_back || violation.missed_own {
                self.excused_reads.push(ExcusedRead {
                    violation,
                    key_index: *key_index,
                    client: *client,
                    answer_sequence,
                    open_deletes,
                });
            }
        }
        session.state.record_answer(&read_answer, session_at_start, went_back);
        Lacking { missed, went_back, missed_own }
    }
}
