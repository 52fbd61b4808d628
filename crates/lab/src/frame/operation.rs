//! Builds an [`OperationFrame`], the snapshot of one client operation that the views draw, from its journal entries.
//!
//! A replica's *vote* is its answer to a read, or its acknowledgement of a write. The *holder* of a hint is the node
//! that keeps the hint for an unavailable replica, the hint's *target*.

use ringside_language::{count, text};
use ringside_sim::{
    ClientId, Endpoint, Entry, EntryKind, Envelope, Loss, MessageId, MessageKind, Outcome,
};
use ringside_sorted::SortedMap;
use ringside_store::version::Siblings;
use ringside_store::{
    Event, HintCause, Instant, Level, NodeId, Operation, Response, UnavailableReason,
};

use super::{
    CountedVote, HintFrame, HintStage, OperationFrame, OutcomeFrame, ReadRepairFrame,
    ReplicaProgress, ReplicaRequest, VersionFrame, Vote,
};
use crate::format::{bracketed, failed_write_rule, hint_refusal_reason, loss_reason};

/// Returns the initial progress of a replica whose vote the coordinator is waiting for.
const fn waiting_replica(
    coordinator: NodeId,
    node: NodeId,
    request_kind: ReplicaRequest,
) -> ReplicaProgress {
    ReplicaProgress {
        node,
        is_coordinator: coordinator.0 == node.0,
        vote: Vote::Waiting,
        request_kind,
        asked_at: None,
        digest_at: None,
        versions: Vec::new(),
        is_answer_known: false,
        repaired_at: None,
    }
}

/// Builds the frame of an operation from its journal entries, oldest first. Returns `None` if the first entry is not
/// the operation's invocation.
pub(crate) fn operation_frame<'a>(
    entries: impl IntoIterator<Item = &'a Entry>,
) -> Option<OperationFrame> {
    let mut entries = entries.into_iter();
    let invocation = entries.next()?;
    let EntryKind::Invoked { request, operation, key, value, .. } = &invocation.kind else {
        return None;
    };
    let mut frame = OperationFrame {
        request: *request,
        client: ClientId::of(*request),
        operation: *operation,
        key: key.name().to_owned(),
        value: value.as_ref().map(|value| value.as_str().to_owned()),
        invoked: invocation.at,
        coordinator: None,
        level: None,
        replicas: Vec::new(),
        needed: 0,
        counted_votes: Vec::new(),
        decided_at: None,
        outcome: None,
        anomalies: Vec::new(),
        hints: Vec::new(),
        repairs: Vec::new(),
        neighbours: [None; 2],
        deadline: None,
    };
    // The messages in flight that can still lead to a vote, each with the replica that would vote.
    let mut in_flight: SortedMap<MessageId, NodeId> = SortedMap::new();
    for entry in entries {
        match &entry.kind {
            EntryKind::Sent { message, .. } => {
                in_flight.extend(voter(message).map(|replica| (message.id, replica)));
            }
            EntryKind::Delivered { message } | EntryKind::Lost { message, .. } => {
                in_flight.remove(&message.id);
            }
            _ => {}
        }
        frame.observe(entry);
    }
    // A replica that was asked, but has no message in flight that could bring its vote, will never vote.
    for replica in &mut frame.replicas {
        let was_asked = replica.is_coordinator || replica.asked_at.is_some();
        let has_message_in_flight = in_flight.values().any(|node| *node == replica.node);
        if replica.vote == Vote::Waiting && was_asked && !has_message_in_flight {
            replica.vote = Vote::NoAnswerComing;
        }
    }
    // A fallback that has kept its hint without a reply has no vote, as when hints do not count towards W.
    frame.replicas.retain(|replica| {
        let has_kept = |hint: &HintFrame| {
            hint.holder == replica.node && matches!(hint.stage, HintStage::Kept(_))
        };
        replica.request_kind != ReplicaRequest::Hint
            || replica.vote != Vote::NoAnswerComing
            || !frame.hints.iter().any(has_kept)
    });
    Some(frame)
}

/// Returns the replica whose vote depends on a message: the receiver of a request, or the sender of an answer.
const fn voter(message: &Envelope) -> Option<NodeId> {
    match (message.kind, message.from, message.to) {
        (
            MessageKind::Write | MessageKind::Read | MessageKind::Digest | MessageKind::Hint,
            _,
            Endpoint::Node(to),
        ) => Some(to),
        (
            MessageKind::WriteAck | MessageKind::ReadAnswer | MessageKind::DigestAnswer,
            Endpoint::Node(from),
            _,
        ) => Some(from),
        _ => None,
    }
}

impl OperationFrame {
    /// Lists the nodes whose votes counted towards the quorum, in the order of their votes.
    pub(crate) fn voters(&self) -> Vec<NodeId> {
        self.counted_votes.iter().map(|vote| vote.node).collect()
    }

    /// Lists the voters that are fallbacks.
    pub(crate) fn voting_fallbacks(&self) -> Vec<NodeId> {
        let mut voters = self.voters();
        voters.retain(|node| self.is_fallback(*node));
        voters
    }

    /// Whether a node was asked to keep the write as a hint.
    pub(crate) fn is_fallback(&self, node: NodeId) -> bool {
        self.hints.iter().any(|hint| hint.holder == node)
            && self.replica(node).is_none_or(|replica| replica.request_kind == ReplicaRequest::Hint)
    }

    /// Whether the last round writes. An operation on a register reads in one round, and writes in another.
    pub(crate) fn is_in_write_round(&self) -> bool {
        self.replicas.iter().any(|replica| {
            matches!(replica.request_kind, ReplicaRequest::Write | ReplicaRequest::Hint)
        })
    }

    /// Returns the progress of a node that was asked for its vote.
    pub(crate) fn replica(&self, node: NodeId) -> Option<&ReplicaProgress> {
        self.replicas.iter().find(|replica| replica.node == node)
    }

    /// Whether a node was asked for its vote.
    pub(crate) fn has_asked(&self, node: NodeId) -> bool {
        self.replica(node).is_some()
    }

    /// Lists the nodes that were asked, and whose vote `is_wanted` accepts.
    pub(crate) fn nodes_with_vote(&self, is_wanted: &dyn Fn(Vote) -> bool) -> Vec<NodeId> {
        let replicas = self.replicas.iter().filter(|replica| is_wanted(replica.vote));
        replicas.map(|replica| replica.node).collect()
    }

    /// Updates the frame with one journal entry of the operation.
    fn observe(&mut self, entry: &Entry) {
        match &entry.kind {
            EntryKind::Node { node, event } => self.observe_event(entry.at, *node, event),
            EntryKind::Sent { message, .. } => self.observe_sent(entry.at, message),
            EntryKind::Lost { message, why } => self.observe_lost(entry.at, message, *why),
            EntryKind::Returned { outcome, .. } => self.observe_outcome(entry.at, outcome),
            EntryKind::Invoked { .. }
            | EntryKind::Delivered { .. }
            | EntryKind::Queued { .. }
            | EntryKind::Intervention(_) => {}
        }
    }

    /// Records the kind of request that a replica was sent, and the time of its first request.
    fn observe_sent(&mut self, at: Instant, message: &Envelope) {
        let Endpoint::Node(to) = message.to else { return };
        let Some(replica) = self.replica_mut(to) else { return };
        replica.request_kind = match (message.kind, replica.request_kind) {
            (MessageKind::Write, _) => ReplicaRequest::Write,
            (MessageKind::Hint, _) => ReplicaRequest::Hint,
            (MessageKind::Digest, _) => ReplicaRequest::Digest,
            (MessageKind::Read, ReplicaRequest::Digest) => ReplicaRequest::DigestThenVersions,
            (MessageKind::Read, request_kind) => request_kind,
            _ => return,
        };
        replica.asked_at.get_or_insert(at);
    }

    /// Marks the vote, the hint or the read repair that depended on a lost message.
    fn observe_lost(&mut self, at: Instant, message: &Envelope, why: Loss) {
        if let Some(replica) = voter(message) {
            self.update_vote(replica, |vote| {
                if *vote == Vote::Waiting {
                    *vote = Vote::Lost { at, why };
                }
            });
        }
        let Endpoint::Node(to) = message.to else { return };
        match message.kind {
            MessageKind::Hint => {
                let hint = self.hints.iter_mut().rev().find(|hint| hint.holder == to);
                if let Some(hint) = hint
                    && matches!(hint.stage, HintStage::Asked(_))
                {
                    hint.stage = HintStage::Refused(loss_reason(why));
                }
            }
            MessageKind::Repair => {
                if let Some(repair) = self.last_repair_mut(to) {
                    repair.loss_reason = repair.applied_at.is_none().then_some(why);
                }
            }
            _ => {}
        }
    }

    /// Returns the last read repair that was sent to `replica`.
    fn last_repair_mut(&mut self, replica: NodeId) -> Option<&mut ReadRepairFrame> {
        self.repairs.iter_mut().rev().find(|repair| repair.replica == replica)
    }

    /// Updates the frame with an event that concerns a hint or a read repair, and ignores any other event.
    fn observe_hint_or_repair(&mut self, at: Instant, node: NodeId, event: &Event) {
        match event {
            Event::Hinting { target, holder, why, .. } => {
                let why = match why {
                    HintCause::Suspected => text!("it was suspected"),
                    HintCause::Silent => text!("it did not acknowledge in time"),
                };
                let stage = HintStage::Asked(at);
                self.hints.push(HintFrame { target: *target, holder: *holder, why, stage });
            }
            Event::HintKept { target, .. } => {
                self.set_hint_stage(node, *target, HintStage::Kept(at));
            }
            Event::HintRefused { target, why, .. } => {
                let why = hint_refusal_reason(*why);
                self.set_hint_stage(node, *target, HintStage::Refused(why));
            }
            Event::Repairing { replica, siblings, .. } => self.repairs.push(ReadRepairFrame {
                replica: *replica,
                versions: version_frames(siblings),
                sent_at: at,
                before_reply: self.decided_at.is_none(),
                applied_at: None,
                changed: false,
                loss_reason: None,
            }),
            Event::Repaired { changed, .. } => {
                if let Some(repair) = self.last_repair_mut(node) {
                    (repair.applied_at, repair.changed, repair.loss_reason) =
                        (Some(at), *changed, None);
                }
                if let Some(replica) = self.replica_mut(node) {
                    replica.repaired_at = Some(at);
                }
            }
            _ => {}
        }
    }

    /// Sets the stage of the hint that `holder` was asked to keep for `target`. If the frame does not list that hint
    /// yet, the hint is added with an empty reason.
    fn set_hint_stage(&mut self, holder: NodeId, target: NodeId, stage: HintStage) {
        let is_same_hint = |hint: &&mut HintFrame| hint.holder == holder && hint.target == target;
        match self.hints.iter_mut().rev().find(is_same_hint) {
            Some(hint) => hint.stage = stage,
            None => self.hints.push(HintFrame { target, holder, why: "", stage }),
        }
    }

    /// Updates the frame with an event that `node` emitted.
    fn observe_event(&mut self, at: Instant, node: NodeId, event: &Event) {
        match event {
            Event::Coordinating { asked, needed, dot, level, .. } => {
                self.coordinator = Some(node);
                (self.needed, self.level) = (*needed, *level);
                // If keys are linearizable registers, an operation can have two rounds: a read, and then a write. Each
                // round has its own votes, so forget the votes of the previous round.
                self.counted_votes.clear();
                // The coordinator assigns a dot, the ID of a new version, only in a round that writes.
                let request_kind =
                    if dot.is_some() { ReplicaRequest::Write } else { ReplicaRequest::Versions };
                let replicas =
                    asked.iter().map(|&replica| waiting_replica(node, replica, request_kind));
                self.replicas = replicas.collect();
            }
            Event::Acknowledged { from, counts, .. } => self.record_vote(at, *from, *counts),
            Event::DigestAnswered { from, counts, .. } => {
                self.record_vote(at, *from, *counts);
                if let Some(replica) = self.replica_mut(*from) {
                    replica.digest_at = Some(at);
                }
            }
            Event::DigestMismatch { asked, .. } => {
                // The replicas in `asked` must now send their full versions, so their digests no longer count as votes.
                self.counted_votes.retain(|vote| !asked.contains(&vote.node));
                asked.iter().for_each(|&node| self.update_vote(node, |vote| *vote = Vote::Waiting));
            }
            Event::Speculating { replica, .. } => {
                // The read is slow, so the coordinator asks one more replica.
                self.add_replica(node, *replica, ReplicaRequest::Versions);
            }
            Event::Hinting { target, holder, .. } => {
                // Only the first holder of a hint can vote, and only in place of a replica that was not asked.
                if self.replica_mut(*target).is_none()
                    && self.hints.iter().all(|hint| hint.target != *target)
                {
                    self.add_replica(node, *holder, ReplicaRequest::Hint);
                }
                self.observe_hint_or_repair(at, node, event);
            }
            Event::Answered { from, siblings, counts, .. } => {
                self.record_vote(at, *from, *counts);
                if let Some(replica) = self.replica_mut(*from) {
                    replica.versions = version_frames(siblings);
                    replica.is_answer_known = true;
                }
            }
            Event::QuorumMet { .. } | Event::QuorumFailed { .. } => self.decided_at = Some(at),
            // The coordinator ignores late answers and duplicates. A duplicate must not undo a counted vote.
            Event::Ignored { from, .. } => self.update_vote(*from, |vote| {
                if !matches!(vote, Vote::Counted(_)) {
                    *vote = Vote::Late(at);
                }
            }),
            // The remaining events matter only if they concern a hint or a repair.
            _ => self.observe_hint_or_repair(at, node, event),
        }
    }

    /// Adds a node that the coordinator asks later, such as a fallback, unless the node is already listed.
    fn add_replica(&mut self, coordinator: NodeId, node: NodeId, request_kind: ReplicaRequest) {
        if self.replica_mut(node).is_none() {
            self.replicas.push(waiting_replica(coordinator, node, request_kind));
        }
    }

    /// Records a replica's vote. The vote is late once the outcome is decided, or the client has given up.
    /// `is_countable` is false if the consistency level needs no more votes from the replica's data centre.
    fn record_vote(&mut self, at: Instant, from: NodeId, is_countable: bool) {
        let is_undecided = self.decided_at.is_none() && self.outcome.is_none();
        if is_undecided && is_countable && self.counted_votes.len() < usize::from(self.needed) {
            self.counted_votes.push(CountedVote { node: from, at });
        }
        let new_vote = match (is_undecided, is_countable) {
            (true, true) => Vote::Counted(at),
            (true, false) => Vote::NotNeeded(at),
            (false, _) => Vote::Late(at),
        };
        self.update_vote(from, |vote| *vote = new_vote);
    }

    fn update_vote(&mut self, node: NodeId, change: impl FnOnce(&mut Vote)) {
        if let Some(replica) = self.replica_mut(node) {
            change(&mut replica.vote);
        }
    }

    fn replica_mut(&mut self, node: NodeId) -> Option<&mut ReplicaProgress> {
        self.replicas.iter_mut().find(|replica| replica.node == node)
    }

    fn observe_outcome(&mut self, at: Instant, outcome: &Outcome) {
        let versions = match outcome {
            Outcome::Answered(Response::Found { siblings, .. }) => version_frames(siblings),
            _ => Vec::new(),
        };
        let mut description = self.describe_outcome(outcome);
        if let Outcome::Answered(Response::Unavailable {
            cause: UnavailableReason::Timeout, ..
        }) = outcome
            && self.operation != Operation::Get
        {
            description = format!("{description}. {}", failed_write_rule());
        }
        let latency = at.since(self.invoked);
        self.outcome =
            Some(OutcomeFrame { ok: outcome.is_ok(), at, latency, description, versions });
    }

    fn describe_outcome(&self, outcome: &Outcome) -> String {
        let asked = self.replicas.len();
        let counted_vote_count = self.counted_votes.len();
        let needed = self.needed;
        let is_write = self.operation != Operation::Get;
        // A level such as `LOCAL_QUORUM` counts answers by data centre, so the description names the level.
        if let Some(level) = self.level.filter(|level| level.needs_centres())
            && let Outcome::Answered(response) = outcome
        {
            return describe_response_at_level(level, response);
        }
        // The placeholders `lit` and `stand_ins` cannot be renamed, because they are part of the translation keys.
        match outcome {
            Outcome::Answered(Response::Stored { .. }) => match self.voting_fallbacks().len() {
                0 => text!(
                    "ok: {lit} of {asked} replicas acknowledged, {needed} needed",
                    lit = counted_vote_count
                ),
                fallback_count => text!(
                    "ok: {replicas} and {stand_ins} acknowledged, {needed} needed",
                    replicas = count!(
                        (counted_vote_count - fallback_count) as u64,
                        "# replica",
                        "# replicas"
                    ),
                    stand_ins = count!(fallback_count as u64, "# fallback", "# fallbacks")
                ),
            },
            Outcome::Answered(Response::Found { siblings, .. }) => {
                let found = describe_read_result(siblings);
                text!(
                    "ok: {lit} of {asked} replicas answered, {needed} needed; {found}",
                    lit = counted_vote_count
                )
            }
            Outcome::Answered(Response::Unavailable { cause, answered, needed, asked }) => {
                match cause {
                    UnavailableReason::Timeout => text!(
                        "failed: only {answered} of {asked} replicas answered in time, {needed} needed"
                    ),
                    UnavailableReason::Overloaded => {
                        text!("failed: the coordinator has too many operations in progress")
                            .to_owned()
                    }
                    UnavailableReason::WrongType => {
                        text!("failed: the key has another type").to_owned()
                    }
                    UnavailableReason::TooFewNodes => {
                        text!(
                            "failed: only {asked} of the {needed} nodes that are needed could be asked"
                        )
                    }
                }
            }
            // `Silence` means that the client got no answer in time. A named client, such as Ann, can have a hidden
            // node as its coordinator. The app shows that node and the client as one, so this text does not say that
            // the client timed out.
            Outcome::Silence if self.coordinator.is_some_and(|node| node.person().is_some()) => {
                text!("no answer: the outcome is unknown").to_owned()
            }
            Outcome::Silence if is_write => {
                text!("no answer: the client timed out, and the write may or may not have happened")
                    .to_owned()
            }
            Outcome::Silence => text!("no answer: the client timed out").to_owned(),
            Outcome::Refused => {
                text!("failed: every coordinator that the client tried is down or overloaded")
                    .to_owned()
            }
        }
    }
}

/// Describes the versions that a read returned, as a clause.
fn describe_read_result(siblings: &Siblings) -> String {
    // `values` skips tombstones, whereas `len` and `is_empty` include them.
    match siblings.values().count() {
        0 if siblings.is_empty() => text!("nothing was found").to_owned(),
        0 => text!("the key is deleted").to_owned(),
        1 if siblings.len() > 1 => text!("one version and a tombstone").to_owned(),
        1 => text!("one version").to_owned(),
        count => text!("{count} concurrent versions"),
    }
}

/// Describes a response at a consistency level that counts answers by data centre.
fn describe_response_at_level(level: Level, response: &Response) -> String {
    match response {
        Response::Stored { .. } => text!("ok: enough replicas acknowledged for {level}"),
        Response::Found { siblings, .. } => {
            text!(
                "ok: enough replicas answered for {level}; {found}",
                found = describe_read_result(siblings)
            )
        }
        Response::Unavailable { cause: UnavailableReason::WrongType, .. } => {
            text!("failed: the key has another type").to_owned()
        }
        Response::Unavailable { cause: UnavailableReason::Overloaded, .. } => {
            text!("failed: the coordinator has too many operations in progress").to_owned()
        }
        Response::Unavailable { cause: UnavailableReason::Timeout, answered, needed, .. } => {
            text!("failed: {level} needs {needed} answers, and {answered} came in time")
        }
        Response::Unavailable { cause: UnavailableReason::TooFewNodes, needed, .. } => {
            text!(
                "failed: {level} needs {needed} answers, and the data centres have too few replicas"
            )
        }
    }
}

/// Formats versions for display.
pub(crate) fn version_frames(siblings: &Siblings) -> Vec<VersionFrame> {
    let to_frame = |version: &std::sync::Arc<ringside_store::version::Version>| VersionFrame {
        dot: version.dot.to_string(),
        past: bracketed(&version.past),
        has_past: !version.past.is_empty(),
        value: version.value.as_ref().map(|value| value.as_str().to_owned()),
    };
    siblings.iter().map(to_frame).collect()
}
