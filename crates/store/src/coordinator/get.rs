//! Coordination of gets (reads).
//!
//! In *register mode*, which makes keys linearizable, a put begins with a read, and this file counts the answers to
//! that read too. In that mode, and with blocking read repair, a get also does a *write-back*: it sends its result to
//! replicas that lack it, and replies only when enough replicas hold it.
//!
//! An operation's `tally` records which replicas were asked and which have answered, and `tally.have()` counts those
//! answers. The operation's `core` is the state that is specific to a get or to a put. `self.replica` is the part of
//! this node that stores keys and sends messages, and its `order` is the rule for which version replaces which.

use super::get_core::GetCore;
use super::{Coordination, Core};
use crate::node::Node;
use crate::quorum::{Needed, QuorumState};
use crate::replica::Replica;
use crate::settings::{Ask, ReadRepair};
use crate::version::Siblings;
use crate::{
    Duration, Event, Instant, Key, Level, Message, NodeId, Operation, PreferenceList, RequestId,
    RequestOptions,
};

/// A replica's answer to a read.
#[derive(Clone, Debug)]
pub(crate) enum ReadAnswer {
    /// The replica's versions.
    Versions(Siblings),
    /// The digest of the replica's versions.
    Digest(u64),
}

impl Node {
    /// Begins a get by asking the key's replicas. If this node is a replica, it reads its own disk without a message.
    pub(crate) fn begin_get(
        &mut self,
        now: Instant,
        request: RequestId,
        key: &Key,
        options: RequestOptions,
    ) {
        let needed = self.needed_answers(Operation::Get, options);
        let (asked, spare) = self.read_targets(key, &needed);
        let may_speculate = !spare.is_empty();
        let core = Core::Get(GetCore::default());
        let mut operation = Coordination::new(now, request, key.clone(), options, needed, core);
        operation.spare = spare;
        self.begin_reading(now, &mut operation, &asked);
        if !operation.is_over {
            // Schedule a speculative retry for the time at which this read becomes unusually slow.
            if may_speculate
                && let Some(quantile) = self.config.settings.quorum.speculation
                && let Some(usual_latency) = self.latencies.quantile(quantile)
            {
                self.speculation_deadlines.push(now + usual_latency, request);
            }
            // With digest reads, only one replica is asked for its versions, and the others for a digest.
            let own_id_if_asked = asked.contains(&self.replica.id).then_some(self.replica.id);
            let full_read_replica = own_id_if_asked.or_else(|| asked.first().copied());
            for &to in &asked {
                let digest_only =
                    self.config.settings.quorum.digests && Some(to) != full_read_replica;
                self.read_replica(now, &mut operation, to, digest_only);
            }
        }
        self.keep_if_unfinished(Box::new(operation));
    }

    /// Returns the nodes that a read may ask: the key's replicas, or under a sloppy quorum the first N nodes that are
    /// believed to be up. Nodes whose answers would not count, such as remote replicas at `LOCAL_QUORUM`, are left out.
    pub(super) fn read_candidates(&self, key: &Key, needed: &Needed) -> PreferenceList {
        let n = self.config.quorum.n();
        let ring = self.cluster_view.ring();
        let mut candidates = if self.config.settings.quorum.sloppy {
            let is_up = |node| self.cluster_view.believes_up(node);
            ring.walk(key.position(), is_up, usize::from(n))
        } else {
            ring.preference_list(key.position(), n)
        };
        candidates.retain(|node| needed.counts(*node));
        candidates
    }

    /// Returns the nodes that a get asks first, and the spare nodes that it may ask later.
    fn read_targets(&self, key: &Key, needed: &Needed) -> (PreferenceList, PreferenceList) {
        let mut candidates = self.read_candidates(key, needed);
        let asks_all = self.config.settings.quorum.ask == Ask::All;
        if asks_all || candidates.len() <= usize::from(needed.total()) {
            return (candidates, PreferenceList::new());
        }
        // Prefer this node, then the nodes that are believed to be up, and of those the ones in its data centre. The
        // sort is stable, so each group stays in ring order.
        ringside_sorted::sort_few_by_key(&mut candidates, |&node| {
            let is_remote = !self.config.are_in_same_centre(node, self.replica.id);
            (node != self.replica.id, !self.cluster_view.believes_up(node), is_remote)
        });
        let mut still_needed = needed.clone();
        // Ask a node if its data centre still needs an answer, and subtract that answer. The other nodes are spare.
        candidates.into_iter().partition(|node| still_needed.require_one_fewer(*node))
    }

    /// Asks one replica for its versions or for their digest. If the replica is this node, it answers at once.
    pub(super) fn read_replica(
        &mut self,
        now: Instant,
        operation: &mut Coordination,
        to: NodeId,
        digest_only: bool,
    ) {
        if to == self.replica.id {
            let siblings = self.replica.serve_read(now, &operation.key);
            self.count_read_answer(now, operation, to, ReadAnswer::Versions(siblings));
        } else {
            let request = operation.request;
            let key = operation.key.clone();
            self.replica.send(to, Message::Read { request, key, digest: digest_only });
        }
    }

    /// Asks one more replica if a read is taking unusually long (a speculative retry).
    pub(super) fn speculate(&mut self, now: Instant, operation: &mut Coordination) {
        let Coordination { request, tally, spare, speculative, began, .. } = operation;
        if tally.state() != QuorumState::Pending || spare.is_empty() {
            return;
        }
        // Skip data centres that have already given enough answers.
        let would_count = |node: &NodeId| tally.would_count(*node);
        let is_usable = |node: &NodeId| would_count(node) && self.cluster_view.believes_up(*node);
        let index = spare.iter().position(is_usable).or_else(|| spare.iter().position(would_count));
        let Some(index) = index else { return };
        let replica = spare.remove(index);
        tally.ask(&[replica]);
        *speculative = Some((replica, now));
        let request = *request;
        let waited: Duration = now.since(*began);
        self.replica.emit(Event::Speculating { request, replica, after: waited });
        self.read_replica(now, operation, replica, false);
    }

    /// Counts a replica's answer to a read.
    pub(crate) fn handle_read_answer(
        &mut self,
        now: Instant,
        request: RequestId,
        from: NodeId,
        answer: ReadAnswer,
    ) {
        self.with_operation(request, from, |node, operation| {
            node.count_read_answer(now, operation, from, answer);
        });
    }

    /// Counts an answer to a read, and advances the operation.
    fn count_read_answer(
        &mut self,
        now: Instant,
        operation: &mut Coordination,
        from: NodeId,
        answer: ReadAnswer,
    ) {
        let request = operation.request;
        let order = self.replica.order;
        let own_replica = &mut self.replica;
        let is_counted = operation.tally.would_count(from);
        // Record the answer in the tally, or ignore it if it is late or repeated. A put in register mode can still
        // receive answers to its read after it has begun to write.
        if operation.is_over || !operation.is_reading() || !operation.tally.answer(from) {
            return own_replica.emit(Event::Ignored { request, from });
        }
        // Remember when these versions were written, because truncating a vector clock drops the entries with the
        // oldest writes. If this node later coordinates a put of the key, it may have to truncate a clock, even if it
        // does not store the key itself.
        if let ReadAnswer::Versions(siblings) = &answer
            && own_replica.settings.versions.truncation.is_some()
        {
            own_replica.disk.storage.note_write_times(&operation.key, siblings);
        }
        let answer_count = operation.tally.have();
        let needed = operation.tally.needed();
        if from != own_replica.id {
            // The wait before a speculative retry would raise the threshold for the next one.
            let retry = operation.speculative.filter(|(replica, _)| *replica == from);
            self.latencies
                .record(now.since(retry.map_or(operation.began, |(_, asked_at)| asked_at)));
        }
        match (&mut operation.core, answer) {
            (Core::Get(get), ReadAnswer::Versions(siblings)) => {
                if from != own_replica.id {
                    get.note_first_responder(from);
                }
                get.add_answer(from, siblings.clone(), order);
                own_replica.emit(Event::Answered {
                    request,
                    from,
                    siblings,
                    have: answer_count,
                    needed,
                    counts: is_counted,
                });
            }
            (Core::Get(get), ReadAnswer::Digest(digest)) => {
                get.note_first_responder(from);
                get.add_digest(from, digest);
                own_replica.emit(Event::DigestAnswered {
                    request,
                    from,
                    have: answer_count,
                    needed,
                    counts: is_counted,
                });
            }
            (Core::Put(put), ReadAnswer::Versions(siblings)) => {
                put.add_found(&siblings, order);
                own_replica.emit(Event::Answered {
                    request,
                    from,
                    siblings,
                    have: answer_count,
                    needed,
                    counts: is_counted,
                });
            }
            (Core::Put(_), ReadAnswer::Digest(_)) => {
                debug_assert!(false, "a put asks for versions only");
            }
        }
        self.advance_operation(now, operation);
    }

    /// Counts a replica's acknowledgement of a get's write-back.
    pub(crate) fn handle_repair_ack(&mut self, now: Instant, request: RequestId, from: NodeId) {
        self.with_operation(request, from, |node, operation| {
            node.count_write_back_ack(now, operation, from);
        });
    }

    /// Records that `from` holds the result that a get is writing back, and advances the operation.
    fn count_write_back_ack(&mut self, now: Instant, operation: &mut Coordination, from: NodeId) {
        let request = operation.request;
        let get = match &mut operation.core {
            Core::Get(get) if !operation.is_over => get,
            _ => return self.replica.emit(Event::Ignored { request, from }),
        };
        let Some(write_back_tally) = get.add_holder(from) else { return };
        let holder_count = write_back_tally.have();
        let needed = write_back_tally.needed();
        self.replica.emit(Event::WroteBack { request, from, have: holder_count, needed });
        self.advance_operation(now, operation);
    }

    /// Advances a get that enough replicas have answered. If some replicas sent a digest that does not match, the get
    /// asks them for their versions. Otherwise the get replies, after a write-back if the settings require one.
    pub(super) fn finish_get(&mut self, now: Instant, operation: &mut Coordination) {
        let request = operation.request;
        let order = self.replica.order;
        let Core::Get(get) = &mut operation.core else {
            debug_assert!(false, "only a get can be finished here, but {request:?} is a put");
            return;
        };
        let mismatched_replicas = get.check_digests(order);
        if !mismatched_replicas.is_empty() {
            // Make the tally wait for these replicas again.
            mismatched_replicas.iter().for_each(|&node| operation.tally.recall(node));
            self.replica
                .emit(Event::DigestMismatch { request, asked: mismatched_replicas.clone() });
            for to in mismatched_replicas {
                let key = operation.key.clone();
                self.replica.send(to, Message::Read { request, key, digest: false });
            }
            return;
        }
        if operation.replied {
            return;
        }
        let is_write_back_done = get.holders().map(|tally| tally.state() == QuorumState::Met);
        // `None` means that no write-back has started. `start_write_back` then starts one if the settings require it,
        // and returns whether the get may reply now.
        if is_write_back_done.unwrap_or_else(|| self.start_write_back(now, operation)) {
            self.reply_to_get(operation);
        }
    }

    /// Starts to write a get's result back, if the settings require enough replicas to hold it before the reply.
    /// Returns whether the get may reply now.
    fn start_write_back(&mut self, now: Instant, operation: &mut Coordination) -> bool {
        let order = self.replica.order;
        let own_id = self.replica.id;
        let config = &self.config;
        let settings = &config.settings;
        let options = operation.options;
        let Coordination { request, key, tally, spare, core: Core::Get(get), .. } = operation
        else {
            debug_assert!(false, "only a get writes back, but {:?} is a put", operation.request);
            return false;
        };
        // `needed` says how many replicas must hold the result. `extra_targets` are the replicas that are sent the
        // result although they have not answered.
        let (needed, extra_targets) = if settings.quorum.register {
            // Replicas that have not answered or were not asked may lack the result, so it is sent
            // to them as well.
            let mut extra_targets = PreferenceList::from(tally.waiting());
            extra_targets.extend(std::mem::take(spare));
            if config.levels.read.is_some_and(Level::is_local) {
                // A read at a local consistency level did not ask the replicas of other data centres. The write-back
                // needs a write quorum, which may include them, so they are sent the result too.
                let ring = self.cluster_view.ring();
                let replicas = ring.preference_list(key.position(), config.quorum.n());
                let is_not_yet_included =
                    |node: &NodeId| !tally.has_answered(*node) && !extra_targets.contains(node);
                let remaining_replicas: PreferenceList =
                    replicas.into_iter().filter(is_not_yet_included).collect();
                extra_targets.extend(remaining_replicas);
            }
            (config.needed(Operation::Put, own_id), extra_targets)
        } else if settings.read_repair == ReadRepair::Blocking {
            (self.needed_answers(Operation::Get, options), PreferenceList::new())
        } else {
            return true;
        };
        let needed_count = needed.total();
        // No write-back is needed if enough replicas already hold the result, or if the read found no version.
        if get.begin_write_back(needed, order) {
            return true;
        }
        let write_backs = get.take_write_backs(&extra_targets, order);
        let request = *request;
        let key = key.clone();
        let asked = write_backs.iter().map(|(node, _)| *node).collect();
        self.replica.emit(Event::WritingBack { request, asked, needed: needed_count });
        for (to, siblings) in write_backs {
            let repair = Repair { request, key: key.clone(), to, siblings };
            send_repair(&mut self.replica, now, repair, true);
            if to == own_id {
                self.count_write_back_ack(now, operation, to);
            }
        }
        false
    }

    fn reply_to_get(&mut self, operation: &mut Coordination) {
        debug_assert!(
            !operation.replied,
            "a get must reply once, but {:?} replies again",
            operation.request
        );
        let (request, Some(response)) = (operation.request, operation.take_response()) else {
            return;
        };
        let tally = &operation.tally;
        // The speculative retry decided the read if the quorum would not be met without its answer.
        if let Some((replica, _)) = operation.speculative
            && tally.has_answered(replica)
            && tally.is_exact()
        {
            self.replica.emit(Event::SpeculationWon { request, replica });
        }
        self.replica.reply(operation, response);
    }
}

/// A read repair: the versions of a key that the replica `to` lacks.
struct Repair {
    request: RequestId,
    key: Key,
    to: NodeId,
    siblings: Siblings,
}

/// Sends read repairs to the stale replicas of a get that has replied.
pub(super) fn send_repairs(own_replica: &mut Replica, now: Instant, operation: &mut Coordination) {
    let Coordination { request, key, core: Core::Get(get), .. } = operation else { return };
    for (to, siblings) in get.take_repairs(own_replica.order) {
        let repair = Repair { request: *request, key: key.clone(), to, siblings };
        send_repair(own_replica, now, repair, false);
    }
}

/// Sends one replica the versions that it lacks. `needs_ack` asks the replica to acknowledge them. The coordinator
/// repairs itself without a message.
fn send_repair(own_replica: &mut Replica, now: Instant, repair: Repair, needs_ack: bool) {
    let Repair { request, key, to, siblings } = repair;
    own_replica.emit(Event::Repairing {
        request,
        key: key.clone(),
        replica: to,
        siblings: siblings.clone(),
    });
    if to == own_replica.id {
        own_replica.repair(now, request, key, &siblings);
    } else {
        own_replica.send(to, Message::Repair { request, key, siblings, ack: needs_ack });
    }
}
