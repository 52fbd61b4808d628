//! Coordination of puts and deletes.
//!
//! A *primary* is one of the N replicas on the key's preference list. A *fallback* is another node, which keeps a hint
//! for a primary. The primary is the hint's `target`, and the fallback is its `holder`.
//!
//! In *register mode*, which makes keys linearizable, a put reads a quorum before it writes. An operation's `tally`
//! records which nodes were asked and which have answered.

use smallvec::SmallVec;

use super::put_core::{PutCore, Write};
use super::{Coordination, Core};
use crate::event::{HintCause, HintRefusal};
use crate::node::Node;
use crate::quorum::{Needed, QuorumState, Tally};
use crate::settings::{Holder, Order};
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
    fallbacks: SmallVec<[Fallback; 2]>,
}

/// A fallback: the node `holder` keeps a write as a hint for the primary `target`.
#[derive(Clone, Copy, Debug)]
struct Fallback {
    target: NodeId,
    holder: NodeId,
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

    /// Whether a fallback's acknowledgement is a vote. A fallback outside its target's data centre does not count,
    /// because reads do not ask that fallback.
    fn counts_towards_quorum(&self, fallback: Fallback) -> bool {
        self.config.settings.quorum.sloppy
            && self.config.settings.hints.count
            && self.config.are_in_same_centre(fallback.target, fallback.holder)
    }

    /// Creates the version of a put and sends it to the replicas.
    fn send_write(&mut self, now: Instant, operation: &mut Coordination, recipients: Recipients) {
        let Recipients { asked, fallbacks } = recipients;
        let write = self.create_write(now, operation);
        operation.tally.ask(&asked);
        for fallback in fallbacks.iter().filter(|fallback| self.counts_towards_quorum(**fallback)) {
            operation.tally.ask(&[fallback.holder]);
        }
        if let Core::Put(put) = &mut operation.core {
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
            let counts_towards_quorum = self.counts_towards_quorum(fallback);
            let is_kept_here =
                self.send_hint(now, &write, fallback, HintCause::Suspected, counts_towards_quorum);
            // If this node keeps the hint itself, count its acknowledgement now, unless the tally has counted it
            // already. A node counts only once, even if it is also a primary or keeps two hints.
            if is_kept_here
                && counts_towards_quorum
                && !operation.is_over
                && operation.tally.waiting().contains(&fallback.holder)
            {
                self.count_own_ack(now, operation);
            }
        }
    }

    /// Counts the acknowledgement of a node that has stored a write or keeps it as a hint.
    pub(crate) fn handle_write_ack(&mut self, now: Instant, request: RequestId, from: NodeId) {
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
        extra_recipients.iter().for_each(|node| needed.require_one_more(*node));
        let mut recipients =
            Recipients { asked: PreferenceList::new(), fallbacks: SmallVec::new() };
        let mut used_nodes = PreferenceList::from_slice(&primaries);
        used_nodes.extend_from_slice(&extra_recipients);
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
            // No hint is kept for a primary that has been silent for longer than the hint window.
            if hint_settings.on && self.cluster_view.silence(primary, now) > hint_settings.window {
                let key = key.clone();
                let target = primary;
                let why = HintRefusal::Window;
                self.replica.emit(Event::HintRefused { request, key, target, why });
                continue;
            }
            let holder = self.hint_holder(key, primary, &used_nodes);
            if let Some(holder) = holder {
                used_nodes.push(holder);
                recipients.fallbacks.push(Fallback { target: primary, holder });
            }
        }
        recipients.asked.extend_from_slice(&extra_recipients);
        debug_assert!(
            are_distinct(&recipients.asked),
            "a write must go to each node once, but {request:?} goes to {:?}",
            recipients.asked
        );
        (recipients, needed)
    }

    /// Chooses the node that keeps a hint for the primary `target`. If the settings say so, this is the coordinator.
    /// Otherwise it is the next node on the ring that is up and not in `used_nodes`, preferably in the data centre of
    /// `target`. Returns `None` if no such node is left.
    fn hint_holder(&self, key: &Key, target: NodeId, used_nodes: &[NodeId]) -> Option<NodeId> {
        if self.config.settings.hints.holder == Holder::Coordinator {
            return Some(self.replica.id);
        }
        let ring = self.cluster_view.ring();
        let view = &self.cluster_view;
        let is_unused = |node: &NodeId| !used_nodes.contains(node);
        if self.config.placement.is_some() {
            // The cluster has data centres. Prefer a node that a sloppy read would ask, so that reads find the hint.
            let n = usize::from(self.config.quorum.n());
            let sloppy_read_nodes = ring.walk(key.position(), |node| view.believes_up(node), n);
            let is_unused_in_target_centre =
                |node: &NodeId| is_unused(node) && self.config.are_in_same_centre(*node, target);
            if let Some(holder) = sloppy_read_nodes.into_iter().find(is_unused_in_target_centre) {
                return Some(holder);
            }
        }
        let is_eligible = |node| is_unused(&node) && view.believes_up(node);
        ring.walk(key.position(), is_eligible, 1).first().copied()
    }

    /// Asks a fallback to keep a write as a hint, and to acknowledge the hint if `needs_ack` is set. Returns `true`
    /// only if the fallback is this node and has kept the hint.
    fn send_hint(
        &mut self,
        now: Instant,
        write: &Write,
        fallback: Fallback,
        why: HintCause,
        needs_ack: bool,
    ) -> bool {
        let Write { request, key, siblings, .. } = write;
        let request = *request;
        let Fallback { target, holder } = fallback;
        self.replica.emit(Event::Hinting { request, key: key.clone(), target, holder, why });
        if holder == self.replica.id {
            return self.keep_hint(now, request, key, target, siblings);
        }
        let key = key.clone();
        let siblings = siblings.clone();
        self.replica.send(holder, Message::Hint { request, key, target, siblings, ack: needs_ack });
        false
    }

    /// Creates hints for the primaries that did not acknowledge a write before its deadline.
    pub(super) fn hint_silent_replicas(&mut self, now: Instant, operation: &Coordination) {
        let Coordination { request, key, core: Core::Put(put), tally, .. } = operation else {
            return;
        };
        let hint_settings = self.config.settings.hints;
        if !hint_settings.on || put.is_reading() {
            return;
        }
        let primaries =
            self.cluster_view.ring().preference_list(key.position(), self.config.quorum.n());
        let mut used_nodes = primaries.clone();
        let write = put.to_write(*request, key);
        for &target in tally.waiting() {
            let is_past_window = self.cluster_view.silence(target, now) > hint_settings.window;
            if is_past_window || put.hinted.contains(&target) || !primaries.contains(&target) {
                continue;
            }
            if let Some(holder) = self.hint_holder(key, target, &used_nodes) {
                used_nodes.push(holder);
                self.send_hint(now, &write, Fallback { target, holder }, HintCause::Silent, false);
            }
        }
    }
}

/// Whether no node is listed twice.
fn are_distinct(nodes: &[NodeId]) -> bool {
    nodes.iter().enumerate().all(|(index, node)| !nodes[..index].contains(node))
}
