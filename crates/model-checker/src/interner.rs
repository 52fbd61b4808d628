//! Interns node states and messages, so that a state of the search holds only their IDs. Also caches the [`Effect`] of
//! each input on each node state.
//!
//! Values are interned by their [`Fingerprint`]. Fingerprints are compared byte by byte, so a hash collision cannot
//! merge two states.
//!
//! A [`Plan`] describes what is checked: the nodes, one key, and the operations, which are identified by their index.

use std::hash::{Hash, Hasher};

use ringside_store::version::Context;
use ringside_store::{Duration, Event, HashTable, Message, MessageKind, Node, NodeId, Output};
use smallvec::SmallVec;

use crate::plan::{operation_of, request_id_of};
use crate::{Answer, Plan};

/// All bytes that a value writes to a hasher. Two values are treated as equal if these bytes are equal.
///
/// The type implements `Hasher` to collect the bytes, and `Hash` to serve as the key of a table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Fingerprint(Vec<u8>);

impl Hasher for Fingerprint {
    fn write(&mut self, bytes: &[u8]) {
        self.0.extend_from_slice(bytes);
    }

    fn finish(&self) -> u64 {
        // The trait requires this method, but only the collected bytes are used.
        self.0.len() as u64
    }
}

impl Hash for Fingerprint {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let (words, rest) = self.0.as_chunks::<8>();
        words.iter().for_each(|word| hasher.write_u64(u64::from_le_bytes(*word)));
        hasher.write(rest);
    }
}

/// One distinct state of a node.
#[derive(Debug)]
struct NodeState {
    node: Node,
    /// The operations that the node is coordinating, as a bit mask.
    coordinated_mask: u8,
    /// The interned ID of the versions and hints that the node's disk holds for the plan's key.
    disk_id: u32,
}

/// A message with its sender and receiver.
#[derive(Debug)]
pub(crate) struct Envelope {
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) message: Message,
}

/// An event that a node handles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Input {
    /// A client's request: the index of the operation, and the ID of the clients' history (their requests and answers
    /// so far). The history determines the context that the request carries, so it must be part of the cache key.
    Request(u8, u32),
    /// The arrival of the message with this ID.
    Message(u32),
    /// A crash, and whether the disk is lost.
    Crash(bool),
    /// Enough time passes for all of the node's operations to time out.
    Timeout,
}

/// The effect of an input on a node.
#[derive(Clone, Debug, Default)]
pub(crate) struct Effect {
    /// The ID of the node's new state.
    pub(crate) node_state_id: u32,
    /// The IDs of the messages that the node sent.
    pub(crate) sent_message_ids: SmallVec<u32, 4>,
    /// The indices of the operations that end, with the answers that their clients get.
    pub(crate) answers: Vec<(u8, Answer)>,
    /// Whether the clock must advance, so that the next write gets a later timestamp. This is the case if the node
    /// wrote a new version and the store's behaviour depends on the timestamps of versions.
    pub(crate) advances_clock: bool,
}

/// The node states and messages found so far. An ID is an index into one of the tables.
#[derive(Debug, Default)]
pub(crate) struct Interner {
    node_states: HashTable<Fingerprint, NodeState>,
    messages: HashTable<Fingerprint, Envelope>,
    /// The distinct contents of disks.
    disks: HashTable<Fingerprint, ()>,
    /// A cache of effects. Its key is a node state ID, an input, and the microseconds since the plan began. The store's
    /// code runs only once for each cache key.
    effects: HashTable<(u32, Input, u64), Effect>,
}

impl Interner {
    /// Interns a node's state, and returns its ID.
    pub(crate) fn intern_node(&mut self, plan: &Plan, node: Node) -> u32 {
        let mut fingerprint = Fingerprint(Vec::with_capacity(512));
        node.fingerprint(&plan.key, &mut fingerprint);
        if let Some(id) = self.node_states.get_index_of(&fingerprint) {
            return id as u32;
        }
        let is_coordinating = |operation: &u8| node.is_coordinating(request_id_of(*operation));
        let coordinated_mask = (0..plan.operations.len() as u8)
            .filter(is_coordinating)
            .fold(0, |mask, operation| mask | 1 << operation);
        let mut disk_fingerprint = Fingerprint::default();
        node.disk().get(&plan.key).hash(&mut disk_fingerprint);
        node.disk()
            .hints()
            .of_key(&plan.key)
            .for_each(|(_, hint, _)| hint.hash(&mut disk_fingerprint));
        let disk_id = self.disks.insert_full(disk_fingerprint, ()).0 as u32;
        self.node_states.insert_full(fingerprint, NodeState { node, coordinated_mask, disk_id }).0
            as u32
    }

    pub(crate) fn envelope(&self, message_id: u32) -> &Envelope {
        &self.messages[message_id as usize]
    }

    /// Returns the ID of the disk contents in a node state.
    pub(crate) fn disk_id(&self, node_state_id: u32) -> u32 {
        self.node_states[node_state_id as usize].disk_id
    }

    /// Whether a node in this state is coordinating any operation.
    pub(crate) fn is_coordinating_any(&self, node_state_id: u32) -> bool {
        self.node_states[node_state_id as usize].coordinated_mask != 0
    }

    /// Whether a message is a replica's reply to a coordinator that has stopped coordinating the operation.
    /// `node_state_ids` is indexed by node.
    pub(crate) fn is_late_reply(&self, message_id: u32, node_state_ids: &[u32]) -> bool {
        use MessageKind::{DigestAnswer, ReadAnswer, RepairAck, WriteAck};
        let Envelope { to, message, .. } = self.envelope(message_id);
        if !matches!(message.kind(), WriteAck | ReadAnswer | DigestAnswer | RepairAck) {
            return false;
        }
        let receiver = &self.node_states[node_state_ids[to.index()] as usize];
        let request_id = message.cause();
        (receiver.coordinated_mask >> operation_of(request_id)) & 1 == 0
    }

    /// An estimate of the memory in use, in bytes.
    pub(crate) fn estimated_bytes(&self) -> u64 {
        // A node state takes roughly 4,000 bytes, and a cached effect roughly 150.
        self.node_states.len() as u64 * 4_000 + self.effects.len() as u64 * 150
    }

    /// Returns the effect of an input on a node, from the cache if possible. `cache_key` is the node's state ID, the
    /// input, and the microseconds since the plan began. `contexts` has the versions that each client has seen.
    pub(crate) fn effect(
        &mut self,
        plan: &Plan,
        contexts: &[Context],
        cache_key: (u32, Input, u64),
    ) -> &Effect {
        let index = self.effects.get_index_of(&cache_key).unwrap_or_else(|| {
            let effect = self.compute_effect(plan, contexts, cache_key);
            self.effects.insert_full(cache_key, effect).0
        });
        &self.effects[index]
    }

    fn compute_effect(
        &mut self,
        plan: &Plan,
        contexts: &[Context],
        (node_state_id, input, elapsed_us): (u32, Input, u64),
    ) -> Effect {
        let mut node = self.node_states[node_state_id as usize].node.clone();
        let now = plan.now + Duration::from_us(elapsed_us);
        match input {
            Input::Request(operation, _) => {
                let index = usize::from(operation);
                let request = plan.request(index, &contexts[plan.operations[index].client]);
                node.handle_request(now, request_id_of(operation), request);
            }
            Input::Message(message_id) => {
                let Envelope { from, message, .. } = self.envelope(message_id);
                node.handle_message(now, *from, message.clone());
            }
            Input::Crash(is_wiped) => node = node.restarted(now, is_wiped),
            // Fingerprints omit deadlines, so the interned node may carry the deadlines of another interleaving that
            // reached the same state at another time. Use a time that is later than every possible deadline.
            Input::Timeout => {
                let after_all_deadlines_us =
                    plan.timeout.as_us() * (u64::from(plan.faults.timeouts) + 1);
                node.handle_timeout(plan.now + Duration::from_us(after_all_deadlines_us));
            }
        }
        // The node has written a new version if it both assigns a dot (the version's ID) and stores or sends a version.
        // A dot alone does not prove a write: if keys are linearizable registers, a put starts with a read, and already
        // gets its dot when that read begins.
        let mut effect = Effect::default();
        let mut assigns_dot = false;
        let mut stores_or_sends_version = false;
        while let Some(output) = node.poll_output() {
            match output {
                Output::Send { to, message } => {
                    stores_or_sends_version |=
                        matches!(message, Message::Write { .. } | Message::Hint { .. });
                    let from = node.id();
                    if !plan.cuts.contains(&(from, to)) {
                        let envelope = Envelope { from, to, message };
                        effect.sent_message_ids.extend(self.intern_message(envelope));
                    }
                }
                Output::Reply { id, response } => {
                    effect.answers.push((operation_of(id), Answer::from(&response)));
                }
                Output::Event(Event::Coordinating { dot: Some(_), .. }) => assigns_dot = true,
                Output::Event(Event::Stored { .. } | Event::HintKept { .. }) => {
                    stores_or_sends_version = true;
                }
                Output::Event(_) => {}
            }
        }
        // Discard the node's log of changes, which only observers need.
        node.drain_changes().for_each(drop);
        node.take_hint_changes();
        let advances_clock = assigns_dot && stores_or_sends_version && node.compares_times();
        Effect { node_state_id: self.intern_node(plan, node), advances_clock, ..effect }
    }

    /// Interns a message, and returns its ID. Returns `None` for a message of a background task, such as gossip,
    /// because the model checker never delivers those.
    fn intern_message(&mut self, envelope: Envelope) -> Option<u32> {
        let mut fingerprint = Fingerprint(Vec::with_capacity(128));
        (envelope.from, envelope.to).hash(&mut fingerprint);
        envelope
            .message
            .fingerprint(&mut fingerprint)
            .then(|| self.messages.insert_full(fingerprint, envelope).0 as u32)
    }
}
