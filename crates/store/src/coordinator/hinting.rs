//! Finding a holder for each hint of a write (Dynamo, section 4.6).
//!
//! The coordinator remembers a hint until its holder confirms it. After a request timeout it asks the next node on the
//! walk, and finally keeps the hint itself. Only the first holder can vote.

use super::{Coordination, Core, Write};
use crate::settings::Holder;
use crate::{Event, HintCause, Instant, Key, Message, Node, NodeId, PreferenceList, RequestId};

/// The number of timeouts after which the coordinator stops asking other nodes. In a large cluster, the hint would
/// otherwise stay in its memory for minutes, and be lost in a crash.
const MAX_TIMEOUTS: u8 = 4;

/// A fallback: the node `holder` keeps a write as a hint for the replica `target`.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Fallback {
    pub(super) target: NodeId,
    pub(super) holder: NodeId,
    /// Whether the holder's confirmation counts towards the quorum.
    pub(super) votes: bool,
}

/// The hints of one write that their holders have not confirmed yet.
#[derive(Clone, Debug, Hash)]
pub(crate) struct UnconfirmedHints {
    write: Write,
    fallbacks: Vec<Fallback>,
    /// The nodes that have been asked to keep a hint of this write.
    asked: PreferenceList,
    timeout_count: u8,
}

impl Node {
    /// Whether this node still coordinates a request, or looks for a holder of one of its hints.
    pub fn is_working_on(&self, request: RequestId) -> bool {
        self.is_coordinating(request) || self.unconfirmed_hints.contains_key(&request)
    }

    /// Chooses the node that keeps a hint for the primary `target`. If the settings say so, this is the coordinator.
    /// Otherwise it is the next node on the ring that is up and not in `used_nodes`, preferably in the data centre of
    /// `target`. Returns `None` if no such node is left.
    pub(super) fn hint_holder(
        &self,
        key: &Key,
        target: NodeId,
        used_nodes: &[NodeId],
    ) -> Option<NodeId> {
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

    /// Asks a fallback to keep a write as a hint. Returns `true` only if the fallback is this node and has kept the hint.
    pub(super) fn send_hint(
        &mut self,
        now: Instant,
        write: &Write,
        fallback: Fallback,
        why: HintCause,
    ) -> bool {
        let Write { request, key, siblings, .. } = write.clone();
        let Fallback { target, holder, votes } = fallback;
        self.replica.emit(Event::Hinting { request, key: key.clone(), target, holder, why });
        if holder == self.replica.id {
            return self.keep_hint(now, request, &key, target, &siblings);
        }
        self.replica.send(holder, Message::Hint { request, key, target, siblings, ack: votes });
        if self.config.settings.hints.on {
            let hints = self.unconfirmed_hints.entry(request).or_insert_with(|| {
                Box::new(UnconfirmedHints {
                    write: write.clone(),
                    fallbacks: Vec::new(),
                    asked: PreferenceList::new(),
                    timeout_count: 0,
                })
            });
            hints.fallbacks.push(fallback);
            hints.asked.push(holder);
        }
        false
    }

    /// Notes that a node has a write, either as a hint or because the write has reached that replica after all.
    pub(crate) fn confirm_hint(&mut self, request: RequestId, from: NodeId) {
        let Some(hints) = self.unconfirmed_hints.get_mut(&request) else { return };
        // A holder does not deliver a hint that it got after hinted handoff was switched off, so this node keeps one too.
        let will_deliver = self.config.settings.hints.on;
        hints.fallbacks.retain(|fallback| {
            !(will_deliver && fallback.holder == from) && fallback.target != from
        });
        if hints.fallbacks.is_empty() {
            self.unconfirmed_hints.remove(&request);
            self.drop_finished_deadlines();
        }
    }

    /// Offers the unconfirmed hints of a write to the next nodes, because a timeout has passed.
    pub(super) fn retry_hints(&mut self, now: Instant, request: RequestId) {
        let Some(hints) = self.unconfirmed_hints.get_mut(&request) else { return };
        hints.timeout_count += 1;
        let write = hints.write.clone();
        for fallback in std::mem::take(&mut hints.fallbacks) {
            self.hint_next_node(now, &write, fallback.target);
        }
    }

    /// Creates hints for the primaries that did not acknowledge a write before its deadline.
    pub(super) fn hint_silent_replicas(&mut self, now: Instant, operation: &Coordination) {
        let Coordination { request, key, core: Core::Put(put), tally, .. } = operation else {
            return;
        };
        let hint_settings = self.config.settings.hints;
        if !(hint_settings.on || put.is_owed_hints) || put.is_reading() {
            return;
        }
        let primaries = self.ring().preference_list(key.position(), self.config.quorum.n());
        let write = put.to_write(*request, key);
        for &target in tally.waiting() {
            let is_past_window = self.cluster_view.silence(target, now) > hint_settings.window;
            if !is_past_window && !put.hinted.contains(&target) && primaries.contains(&target) {
                self.hint_next_node(now, &write, target);
            }
        }
    }

    /// Starts another timeout if hints of a write are on their way, and otherwise forgets the write.
    pub(super) fn await_hints(&mut self, now: Instant, request: RequestId) {
        if self.unconfirmed_hints.get(&request).is_some_and(|hints| !hints.fallbacks.is_empty()) {
            self.start_timeout(now, request);
        } else {
            self.unconfirmed_hints.remove(&request);
        }
    }

    fn hint_next_node(&mut self, now: Instant, write: &Write, target: NodeId) {
        let hints = self.unconfirmed_hints.get(&write.request);
        let mut used_nodes =
            self.ring().preference_list(write.key.position(), self.config.quorum.n());
        used_nodes.push(target);
        used_nodes.extend(hints.iter().flat_map(|hints| &hints.asked).copied());
        let may_ask = self.config.settings.hints.on
            && hints.is_none_or(|hints| hints.timeout_count < MAX_TIMEOUTS);
        let next = self.hint_holder(&write.key, target, &used_nodes).filter(|_| may_ask);
        let fallback = Fallback { target, holder: next.unwrap_or(self.replica.id), votes: false };
        if self.send_hint(now, write, fallback, HintCause::Silent) && !self.delivers_hints() {
            self.replica.disk.owes_hints = true;
            self.start_handoffs(now);
        }
    }
}
