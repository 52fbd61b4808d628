//! The life cycle that gets and puts share: refusing, starting, advancing and timing out.
//!
//! An operation (a [`Coordination`]) has a `tally`, which records the replicas that were asked and those that have
//! answered. The client gets its reply as soon as the quorum is met. But the operation stays open until every replica
//! that was asked has answered, or until the timeout, so that late answers can still cause read repairs.
//!
//! The `replica` field of a [`Node`] is the part that holds the node's own data and queues its output, so events and
//! responses go through that field.

use super::get::send_repairs;
use super::{Coordination, Core};
use crate::node::Node;
use crate::quorum::{Needed, QuorumState};
use crate::replica::Replica;
use crate::request::UnavailableReason;
use crate::settings::ReadRepair;
use crate::{
    Event, Instant, Level, NodeId, Operation, PreferenceList, Request, RequestId, RequestOptions,
    Response,
};

impl Node {
    /// Refuses a request before any replica is asked.
    pub(crate) fn refuse(
        &mut self,
        request_id: RequestId,
        client_request: &Request,
        options: RequestOptions,
        cause: UnavailableReason,
    ) {
        let needed = self.needed_answers(client_request.operation(), options).total();
        let response = Response::Unavailable { cause, answered: 0, needed, asked: 0 };
        self.replica.respond(request_id, options.forwarder, response);
    }

    /// Starts the timeout of a new operation. If the request has the option `postpones_timeout`, the code that drives
    /// the node must call [`Node::start_timeout`] later instead.
    pub(super) fn start_timeout_unless_postponed(
        &mut self,
        now: Instant,
        operation: &Coordination,
    ) {
        let request = operation.request;
        assert!(
            !self.coordinations.contains_key(&request),
            "request {request:?} is in progress already"
        );
        if !operation.options.postpones_timeout {
            self.start_timeout(now, request);
        }
    }

    /// Starts the timeout of a request whose [options](RequestOptions) postponed it. Call this once per request.
    pub fn start_timeout(&mut self, now: Instant, request: RequestId) {
        self.timeout_deadlines.push(now + self.config.request_timeout, request);
    }

    /// Returns how many answers a request needs: the quorum in its options, or else the configured quorum or
    /// consistency level.
    pub(super) fn needed_answers(&self, kind: Operation, options: RequestOptions) -> Needed {
        // `Needed::Any(count)` means `count` answers from any replicas, whatever their data centres.
        options.quorum.map_or_else(|| self.config.needed(kind, self.replica.id), Needed::Any)
    }

    /// Starts an operation that will read from the replicas in `asked`. The caller sends the reads. If `asked` has too
    /// few replicas for the quorum, the operation fails at once and `is_over` is set. The caller must then send
    /// nothing.
    pub(super) fn begin_reading(
        &mut self,
        now: Instant,
        operation: &mut Coordination,
        asked: &PreferenceList,
    ) {
        operation.tally.ask(asked);
        self.emit_coordinating(operation, asked, self.config.levels.read);
        self.start_timeout_unless_postponed(now, operation);
        if operation.tally.state() == QuorumState::Unreachable {
            self.advance_operation(now, operation);
        }
    }

    /// Emits the event that lists the replicas asked, the number of answers needed and the consistency level.
    pub(super) fn emit_coordinating(
        &mut self,
        operation: &Coordination,
        asked: &PreferenceList,
        level: Option<Level>,
    ) {
        let (kind, dot) = match &operation.core {
            Core::Get(_) => (Operation::Get, None),
            Core::Put(put) => (put.operation, Some(put.dot)),
        };
        self.replica.emit(Event::Coordinating {
            request: operation.request,
            operation: kind,
            key: operation.key.clone(),
            asked: asked.clone(),
            needed: operation.tally.needed(),
            dot,
            // A quorum in the request's options overrides the consistency level.
            level: if operation.options.quorum.is_some() { None } else { level },
        });
    }

    /// Runs `handle_answer` on the request's operation, for an answer from the replica `from`. The operation is taken
    /// out of `coordinations` for the call, so that `handle_answer` can also borrow the node. If the operation has
    /// ended, this only emits `Event::Ignored`.
    pub(super) fn with_operation(
        &mut self,
        request: RequestId,
        from: NodeId,
        handle_answer: impl FnOnce(&mut Self, &mut Coordination),
    ) {
        self.cluster_view.probes.remove(&from);
        let Some(mut operation) = self.coordinations.swap_remove(&request) else {
            return self.replica.emit(Event::Ignored { request, from });
        };
        handle_answer(self, &mut operation);
        self.keep_if_unfinished(operation);
    }

    /// Puts an operation back into `coordinations`, the table of operations in progress, unless the operation has
    /// ended.
    pub(super) fn keep_if_unfinished(&mut self, operation: Box<Coordination>) {
        if operation.is_over {
            debug_assert!(
                operation.has_replied(),
                "every request must get a response, but {:?} ends without one",
                operation.request
            );
            self.drop_finished_deadlines();
        } else {
            self.coordinations.insert(operation.request, operation);
        }
    }

    /// Advances an operation as far as its answers allow, and sends read repairs once the client has its reply.
    pub(super) fn advance_operation(&mut self, now: Instant, operation: &mut Coordination) {
        match (operation.tally.state(), &operation.core) {
            (QuorumState::Unreachable, _) => {
                return self.fail(operation, UnavailableReason::TooFewNodes);
            }
            (QuorumState::Met, Core::Get(_)) => self.finish_get(now, operation),
            // In register mode, which makes keys linearizable, a put first reads from a quorum. That read is complete,
            // so the put now writes.
            (QuorumState::Met, Core::Put(put)) if put.is_reading() => {
                return self.write_after_read(now, operation);
            }
            (QuorumState::Met, Core::Put(_)) => {
                // `operation.take_response` returns `Some` only once, so later acknowledgements cause no second reply.
                if let Some(response) = operation.take_response() {
                    self.replica.reply(operation, response);
                }
            }
            (QuorumState::Pending, _) => {}
        }
        if operation.is_over || !operation.has_replied() {
            return;
        }
        if self.config.settings.read_repair != ReadRepair::Off {
            send_repairs(&mut self.replica, now, operation);
        }
        operation.is_over = operation.tally.is_complete();
    }

    /// Ends an operation. If it has not replied yet, the client gets a failure with this cause.
    fn fail(&mut self, operation: &mut Coordination, cause: UnavailableReason) {
        if let Some(response) = operation.fail(cause) {
            self.replica.reply(operation, response);
        }
        operation.is_over = true;
    }

    /// Sends the speculative retries that are due (a slow read asks one more replica), and ends the operations that
    /// have timed out.
    pub(crate) fn handle_deadlines(&mut self, now: Instant) {
        while let Some(request) = self.speculation_deadlines.pop_due(now) {
            if let Some(mut operation) = self.coordinations.swap_remove(&request) {
                self.speculate(now, &mut operation);
                self.keep_if_unfinished(operation);
            }
        }
        while let Some(request) = self.timeout_deadlines.pop_due(now) {
            self.retry_hints(now, request);
            if let Some(mut operation) = self.coordinations.swap_remove(&request) {
                self.fail(&mut operation, UnavailableReason::Timeout);
                self.hint_silent_replicas(now, &operation);
                self.doubt(operation.tally.waiting());
            }
            self.await_hints(now, request);
        }
        self.drop_finished_deadlines();
    }

    /// Drops the deadlines of finished operations from the front of the queues.
    pub(super) fn drop_finished_deadlines(&mut self) {
        let coordinations = &self.coordinations;
        self.timeout_deadlines.drop_front_until(|request| {
            coordinations.contains_key(&request) || self.unconfirmed_hints.contains_key(&request)
        });
        self.speculation_deadlines.drop_front_until(|request| coordinations.contains_key(&request));
    }
}

impl Replica {
    /// Sends the response of `operation` with `respond`, after emitting an event that says whether the quorum was met.
    pub(super) fn reply(&mut self, operation: &Coordination, response: Response) {
        let request = operation.request;
        // This is normally `operation.tally`. If a get had to write its result back before replying, it is the tally of
        // that write-back, which counts the replicas that hold the result.
        let tally = operation.deciding_tally();
        debug_assert!(
            !response.is_ok() || tally.state() == QuorumState::Met,
            "a success needs a quorum, but {request:?} succeeds with {tally:?}"
        );
        let answer_count = tally.have();
        let needed = tally.needed();
        let sibling_count = match &response {
            Response::Found { siblings, .. } => siblings.len() as u16,
            Response::Stored { .. } | Response::Unavailable { .. } => 0,
        };
        self.emit(match response {
            Response::Unavailable { cause, asked: asked_count, .. } => Event::QuorumFailed {
                request,
                cause,
                have: answer_count,
                needed,
                asked: asked_count,
            },
            _ => Event::QuorumMet { request, have: answer_count, needed, siblings: sibling_count },
        });
        self.respond(request, operation.options.forwarder, response);
    }
}
