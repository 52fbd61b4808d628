//! What happened to a request, read from the journal and the disks. It shares no code with the analysis.

use ringside_lab::Lab;
use ringside_sim::{
    Endpoint, Entry, EntryKind, Envelope, Intervention, Loss, MessageKind, NodeView, Outcome,
};
use ringside_store::{Event, NodeId, RequestId, Response};

use super::KEY;

/// The two messages between a coordinator and a replica.
#[derive(Clone, Copy)]
pub(super) enum Leg {
    Request,
    Reply,
}

impl Leg {
    fn has(self, message: &Envelope, replica: NodeId) -> bool {
        use MessageKind::{Hint, Read, ReadAnswer, Write, WriteAck};
        match self {
            Self::Request => {
                matches!(message.kind, Write | Read | Hint) && message.to == Endpoint::Node(replica)
            }
            Self::Reply => {
                matches!(message.kind, WriteAck | ReadAnswer)
                    && message.from == Endpoint::Node(replica)
            }
        }
    }
}

pub(super) struct Facts<'lab> {
    pub(super) lab: &'lab Lab,
    pub(super) entries: Vec<&'lab Entry>,
    write: RequestId,
    pub(super) coordinator: Option<NodeId>,
    pub(super) asked: Vec<NodeId>,
    pub(super) needed: usize,
    /// The nodes whose votes came before the entry `end`.
    pub(super) voters: Vec<NodeId>,
    pub(super) outcome: Option<&'lab Outcome>,
    /// The number of the entry in which the coordinator decided or the client gave up, if that has happened.
    pub(super) end: u64,
}

impl<'lab> Facts<'lab> {
    pub(super) fn new(lab: &'lab Lab, request: RequestId, write: RequestId) -> Self {
        let entries = lab
            .journal(0..u64::MAX)
            .filter(|entry| entry.kind.request() == Some(request))
            .collect();
        let mut facts = Self {
            lab,
            entries,
            write,
            coordinator: None,
            asked: Vec::new(),
            needed: 0,
            voters: Vec::new(),
            outcome: None,
            end: u64::MAX,
        };
        for entry in &facts.entries {
            match &entry.kind {
                EntryKind::Returned { outcome, .. } => {
                    facts.outcome = Some(outcome);
                    facts.end = facts.end.min(entry.number);
                }
                EntryKind::Node { node, event } if entry.number < facts.end => match event {
                    Event::Coordinating { asked, needed, .. } => {
                        facts.coordinator = Some(*node);
                        facts.asked = asked.to_vec();
                        facts.needed = usize::from(*needed);
                    }
                    Event::Acknowledged { from, .. } | Event::Answered { from, .. } => {
                        facts.voters.push(*from);
                    }
                    Event::QuorumMet { .. } | Event::QuorumFailed { .. } => {
                        facts.end = entry.number;
                    }
                    _ => {}
                },
                _ => {}
            }
        }
        facts
    }

    /// Returns the facts of the script's write.
    pub(super) fn write(&self) -> Self {
        Self::new(self.lab, self.write, self.write)
    }

    pub(super) fn has_succeeded(&self) -> bool {
        self.outcome.is_some_and(Outcome::is_ok)
    }

    pub(super) fn has_quorum(&self) -> bool {
        self.coordinator.is_some() && self.voters.len() >= self.needed
    }

    pub(super) fn was_sent(&self, leg: Leg, node: NodeId) -> bool {
        self.entries.iter().any(|entry| matches!(&entry.kind, EntryKind::Sent { message, .. } | EntryKind::Lost { message, .. } if leg.has(message, node)))
    }

    pub(super) fn loss(&self, leg: Leg, node: NodeId) -> Option<Loss> {
        self.entries.iter().find_map(|entry| match &entry.kind {
            EntryKind::Lost { message, why } if leg.has(message, node) => Some(*why),
            _ => None,
        })
    }

    /// Whether a message was sent, and was neither handled nor lost before the entry `before`.
    pub(super) fn was_pending(&self, leg: Leg, node: NodeId, before: u64) -> bool {
        let mut earlier = self.entries.iter().take_while(|entry| entry.number < before);
        self.was_sent(leg, node)
            && !earlier.any(|entry| matches!(&entry.kind, EntryKind::Delivered { message } | EntryKind::Lost { message, .. } if leg.has(message, node)))
    }

    /// Returns the number of the first entry in which a node emitted a wanted event for the request.
    pub(super) fn event_at(
        &self,
        emitter: NodeId,
        is_wanted: impl Fn(&Event) -> bool,
    ) -> Option<u64> {
        let found = self.entries.iter().find(|entry| matches!(&entry.kind, EntryKind::Node { node, event } if *node == emitter && is_wanted(event)));
        found.map(|entry| entry.number)
    }

    pub(super) fn has_stored(&self, node: NodeId) -> bool {
        self.event_at(node, |event| matches!(event, Event::Stored { .. })).is_some()
    }

    /// Returns the number of the entry in which a node looked up its answer to a read.
    pub(super) fn answered_at(&self, node: NodeId) -> u64 {
        let sent = self.entries.iter().find(|entry| matches!(&entry.kind, EntryKind::Sent { message, .. } if Leg::Reply.has(message, node)));
        let own = || self.event_at(node, |event| matches!(event, Event::Answered { .. }));
        sent.map(|entry| entry.number).or_else(own).expect("the node has answered")
    }

    /// Returns the value that a node answered to a read.
    pub(super) fn answer_of(&self, node: NodeId) -> Option<&str> {
        self.entries.iter().find_map(|entry| match &entry.kind {
            EntryKind::Node { event: Event::Answered { from, siblings, .. }, .. }
                if *from == node =>
            {
                Some(siblings.values().next().map_or("nothing", |value| value.as_str()))
            }
            _ => None,
        })
    }

    /// Returns the value that a read got.
    pub(super) fn result(&self) -> Option<&str> {
        let Outcome::Answered(Response::Found { siblings, .. }) = self.outcome? else {
            return None;
        };
        Some(siblings.values().next().map_or("nothing", |value| value.as_str()))
    }

    pub(super) fn node(&self, node: NodeId) -> NodeView<'lab> {
        self.lab.cluster().node(node).expect("a node of the cluster")
    }

    pub(super) fn replicas(&self) -> Vec<NodeId> {
        self.lab.cluster().preference_list(&self.lab.key(KEY)).to_vec()
    }

    /// Returns the value on a node's disk.
    pub(super) fn value_at(&self, node: NodeId) -> &str {
        let value =
            self.node(node).disk.get(&self.lab.key(KEY)).and_then(|held| held.values().next());
        value.map_or("nothing", |value| value.as_str())
    }

    pub(super) fn keeps_yellow(&self, node: NodeId) -> bool {
        self.value_at(node) == "yellow" || !self.node(node).disk.hints().is_empty()
    }

    /// Returns the number of the entry of the last wanted intervention.
    pub(super) fn struck_at(&self, is_wanted: impl Fn(&Intervention) -> bool) -> Option<u64> {
        let mut entries = self.lab.journal(0..u64::MAX);
        entries
            .rfind(
                |entry| matches!(&entry.kind, EntryKind::Intervention(fault) if is_wanted(fault)),
            )
            .map(|entry| entry.number)
    }

    /// Returns the coordinator, if it stopped between accepting the request and deciding it.
    pub(super) fn dead_coordinator(&self) -> Option<NodeId> {
        let coordinator = self.coordinator?;
        let begin =
            self.event_at(coordinator, |event| matches!(event, Event::Coordinating { .. }))?;
        let stop = self.struck_at(|fault| matches!(fault, Intervention::Crash(node) | Intervention::Wipe(node) if *node == coordinator))?;
        (begin..self.end).contains(&stop).then_some(coordinator)
    }

    /// Lists the nodes that "Why?" must name: those whose votes are missing, and a coordinator that died.
    pub(super) fn nodes_to_explain(&self) -> Vec<NodeId> {
        let is_missing = |node: &NodeId| {
            !self.has_quorum() && !self.voters.contains(node) && self.was_sent(Leg::Request, *node)
        };
        self.asked.iter().copied().filter(is_missing).chain(self.dead_coordinator()).collect()
    }
}
