//! Coordination of puts and deletes.
//!
//! A *primary* is one of the N replicas on the key's preference list. A *fallback* is another node, which keeps a hint
//! for a primary. The primary is the hint's `target`, and the fallback is its `holder`.
//!
//! In *register mode*, which makes keys linearizable, a put reads a quorum before it writes. An operation's `tally`
//! records which nodes were asked and which have answered.

use super::hinting::Fallback;
use super::put_core::{PutCore, Write};
use super::{Coordination, Core};
use crate::event::{HintCause, HintRefusal};
use crate::node::Node;
use crate::quorum::{Needed, QuorumState, Tally};
use crate::settings::Order;
use crate::version::{Context, Siblings};
use crate::{
    Duration, Event, Instant, Key, Message, NodeId, Operation, PreferenceList, RequestId,
    RequestOptions, Value,
};

/// The nodes that a write goes to.
#[derive(Debug)]
struct Recipients {
    /// The nodes that are sent the write.
    asked: PreferenceList,
    /// The fallbacks for the primaries that are believed to be down.
    fallbacks: Vec<Fallback>,
}

/// A client's put or delete.
pub(crate) struct WriteRequest {
    pub(crate) key: Key,
    /// The value, or `None` for a delete.
    pub(crate) value: Option<Value>,
    /// The versions that the client has seen, which the write replaces.
    pub(crate) context: Context,
    pub(crate) ttl: Option<Duration>,
}

impl Node {
    /// Begins a put or delete: assigns the write its dot (this node's actor ID and a counter), and sends it to the
    /// replicas. In register mode, it reads a quorum first.
    pub(crate) fn begin_put(
        &mut self,
        now: Instant,
        request: RequestId,
        client_write: WriteRequest,
        options: RequestOptions,
    ) {
        let WriteRequest { key, value, context, ttl } = client_write;
        let ttl = ttl.or(self.config.settings.deletes.default_ttl).filter(|_| value.is_some());
        let actor = self.replica.disk.actor;
        let storage = &mut self.replica.disk.storage;
        let dot = if self.replica.order == Order::Plain {
            // `Plain` means version vectors without dots, in which all siblings share one vector. That vector, or the
            // client's context, may be ahead of this node's own counter, so the new counter must exceed both.
            let clock_counter = storage.get(&key).map_or(0, |siblings| siblings.clock().get(actor));
            storage.next_dot_above(actor, &key, clock_counter.max(context.to_vector().get(actor)))
        } else {
            storage.next_dot(actor, &key)
        };
        let mut put = PutCore::new(dot, value, context, ttl);
        if !self.config.settings.quorum.register {
            return self.begin_write(now, request, key, options, put);
        }
        put.read_first();
        let needed = self.config.needed(Operation::Get, self.replica.id);
        let asked = self.read_candidates(&key, &needed);
        let mut operation = Coordination::new(now, request, key, options, needed, Core::Put(put));
        self.begin_reading(now, &mut operation, &asked);
        if !operation.is_over {
            let digest_only = false;
            for to in asked {
                self.read_replica(now, &mut operation, to, digest_only);
            }
        }
        self.keep_if_unfinished(Box::new(operation));
    }

    /// Begins a write that needs no read first.
    pub(super) fn begin_write(
        &mut self,
        now: Instant,
        request: RequestId,
        key: Key,
        options: RequestOptions,
        put: PutCore,
    ) {
        let (recipients, needed) = self.write_recipients(now, request, &key, options);
        let mut operation = Coordination::new(now, request, key, options, needed, Core::Put(put));
        self.start_timeout_unless_postponed(now, &operation);
        self.send_write(now, &mut operation, recipients);
        self.keep_if_unfinished(Box::new(operation));
    }

    /// Continues a register's put, whose read is complete.
    pub(super) fn write_after_read(&mut self, now: Instant, operation: &mut Coordination) {
        let (recipients, needed) =
            self.write_recipients(now, operation.request, &operation.key, operation.options);
        operation.tally = Tally::new(needed);
        self.send_write(now, operation, recipients);
    }

    /// Creates the version of a put and sends it to the replicas.
    fn send_write(&mut self, now: Instant, operation: &mut Coordination, recipients: Recipients) {
        let Recipients { asked, fallbacks } = recipients;
        let write = self.create_write(now, operation);
        operation.tally.ask(&asked);
        for fallback in fallbacks.iter().filter(|fallback| fallback.votes) {
            operation.tally.ask(&[fallback.holder]);
        }
        if let Core::Put(put) = &mut operation.core {
            put.is_owed_hints = self.config.settings.hints.on;
            put.hinted.extend(fallbacks.iter().map(|fallback| fallback.target));
        }
        self.emit_coordinating(operation, &asked, self.config.levels.write);
        if operation.tally.state() == QuorumState::Unreachable {
            return self.advance_operation(now, operation);
        }
        let Write { request, key, dot, siblings } = &write;
        // If the write updates a counter or a set, its version holds the whole state. Remember that version, because
        // this node's next update builds on it.
        if let Some(version) = siblings.with_state() {
            self.replica.disk.storage.note_update(key, version);
        }
        for to in asked {
            if to == self.replica.id {
                self.replica.store(now, &write);
                self.count_own_ack(now, operation);
            } else {
                let request = *request;
                let key = key.clone();
                let dot = *dot;
                self.replica
                    .send(to, Message::Write { request, key, dot, siblings: siblings.clone() });
            }
        }
        for fallback in fallbacks {
            let is_kept_here = self.send_hint(now, &write, fallback, HintCause::Suspected);
            // If this node keeps the hint itself, count its acknowledgement now, unless the tally has counted it
            // already. A node counts only once, even if it is also a primary or keeps two hints.
            if is_kept_here
                && fallback.votes
                && !operation.is_over
                && operation.tally.waiting().contains(&fallback.holder)
            {
                self.count_own_ack(now, operation);
            }
        }
    }

    /// Counts the acknowledgement of a node that has stored a write or keeps it as a hint.
    pub(crate) fn handle_write_ack(&mut self, now: Instant, request: RequestId, from: NodeId) {
        self.confirm_hint(request, from);
        self.with_operation(request, from, |node, operation| {
            node.count_write_ack(now, operation, from);
        });
    }

    /// Counts the coordinator's own acknowledgement.
    fn count_own_ack(&mut self, now: Instant, operation: &mut Coordination) {
        self.count_write_ack(now, operation, self.replica.id);
    }

    fn count_write_ack(&mut self, now: Instant, operation: &mut Coordination, from: NodeId) {
        let request = operation.request;
        let counts_towards_quorum = operation.tally.would_count(from);
        // `answer` records the acknowledgement, and returns `false` if the node was not asked or has already answered.
        if operation.is_over || operation.is_reading() || !operation.tally.answer(from) {
            return self.replica.emit(Event::Ignored { request, from });
        }
        let ack_count = operation.tally.have();
        let needed = operation.tally.needed();
        self.replica.emit(Event::Acknowledged {
            request,
            from,
            have: ack_count,
            needed,
            counts: counts_towards_quorum,
        });
        self.advance_operation(now, operation);
    }

    /// Creates the version of a put, and returns it in the [`Write`] that is sent to the replicas.
    fn create_write(&mut self, now: Instant, operation: &mut Coordination) -> Write {
        let order = self.replica.order;
        let wall_time = self.replica.wall_time(now);
        let Coordination { request, key, core: Core::Put(put), .. } = operation else {
            unreachable!("only a put makes a version")
        };
        let request = *request;
        // `put.operation` is the kind of write. An update of a counter or a set already has its version.
        if put.operation.is_update() {
            return put.to_write(request, key);
        }
        if let Some(rule) = self.config.settings.versions.truncation {
            let storage = &self.replica.disk.storage;
            let dropped =
                put.truncate(rule, wall_time, |actor| storage.last_write_time(key, actor));
            if !dropped.is_empty() {
                self.replica.emit(Event::Truncated { request, key: key.clone(), dropped });
            }
        }
        // With version vectors without dots, the write is sent together with the coordinator's own siblings.
        let own_siblings = match order {
            Order::Plain => self.replica.disk.get(key).cloned().unwrap_or_default(),
            Order::Dotted | Order::LastWriteWins => Siblings::new(),
        };
        // `put.write` creates the version and returns its rank, a sequence number. In register mode, the rank orders
        // the write after all versions that the put's read found. In other modes, the rank is 0.
        let rank = put.write(order, wall_time, &own_siblings);
        if rank > 0 {
            self.replica.emit(Event::Ranked { request, rank });
        }
        put.to_write(request, key)
    }

    /// Returns the nodes that a write is sent to, and the acknowledgements that it needs.
    fn write_recipients(
        &mut self,
        now: Instant,
        request: RequestId,
        key: &Key,
        options: RequestOptions,
    ) -> (Recipients, Needed) {
        let n = self.config.quorum.n();
        let sloppy = self.config.settings.quorum.sloppy;
        let hint_settings = self.config.settings.hints;
        let primaries = self.cluster_view.ring().preference_list(key.position(), n);
        // While ranges move, a write also goes to the key's future replicas. It also goes to the former replicas, until
        // all nodes have heard of the change. Each extra node raises the quorum by one, so that a read finds the write
        // on W replicas whether it uses the old ring or the new ring.
        let extra_recipients =
            self.cluster_view.extra_write_recipients(key.position(), &primaries, n);
        let mut needed = self.needed_answers(Operation::Put, options);
        let mut recipients = Recipients { asked: PreferenceList::new(), fallbacks: Vec::new() };
        let mut used_nodes = PreferenceList::from(&primaries[..]);
        used_nodes.extend(&extra_recipients);
        // A strict quorum sends the write even to a primary that is believed to be down, and a sloppy quorum does not.
        // Such a primary gets a fallback if the quorum is sloppy or hints are on.
        for &primary in &primaries {
            let is_up = self.cluster_view.believes_up(primary);
            if is_up || !sloppy {
                recipients.asked.push(primary);
            }
            if is_up || !(sloppy || hint_settings.on) {
                continue;
            }
            let holder = self.hint_holder(key, primary, &used_nodes);
            // A fallback outside its target's data centre has no vote, because reads do not ask that fallback.
            let votes = sloppy
                && hint_settings.count
                && holder.is_some_and(|holder| self.config.are_in_same_centre(primary, holder));
            // After the hint window, a primary gets a hint only from a fallback that votes.
            if hint_settings.on
                && !votes
                && self.cluster_view.silence(primary, now) > hint_settings.window
            {
                self.replica.emit(Event::HintRefused {
                    request,
                    key: key.clone(),
                    target: primary,
                    why: HintRefusal::Window,
                });
            } else if let Some(holder) = holder.or(hint_settings.on.then_some(self.replica.id)) {
                used_nodes.push(holder);
                recipients.fallbacks.push(Fallback { target: primary, holder, votes });
            }
        }
        for node in extra_recipients {
            // A sloppy quorum does not wait for a suspected node, whether it is a replica already or not.
            if !(sloppy && self.cluster_view.is_suspected(node)) {
                needed.require_one_more(node);
                recipients.asked.push(node);
            } else if hint_settings.on {
                recipients.fallbacks.push(Fallback {
                    target: node,
                    holder: self.replica.id,
                    votes: false,
                });
            }
        }
        debug_assert!(
            are_distinct(&recipients.asked),
            "a write must go to each node once, but {request:?} goes to {:?}",
            recipients.asked
        );
        (recipients, needed)
    }
}

/// Whether no node is listed twice.
fn are_distinct(nodes: &[NodeId]) -> bool {
    nodes.iter().enumerate().all(|(index, node)| !nodes[..index].contains(node))
}
