//! Requests with scripted message handling, as in a worked example: "this write is lost on its way to A".

use ringside_store::{Duration, MessageKind, NodeId, RequestId, RequestOptions};

use super::Cluster;
use crate::network::Identity;
use crate::{Endpoint, MessageId};

/// The ways in which one request and its messages differ from the others.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Handling {
    /// The number of answers that it needs, in place of R or W.
    pub quorum: Option<u16>,
    /// The replicas that answer a read first, in this order. The others are asked later for that. Service times and a
    /// coordinator's own copy can still change the order.
    pub first: Vec<NodeId>,
    /// The nodes to which its messages are lost.
    pub lost_to: Vec<NodeId>,
    /// The nodes to which its messages are held until [`Cluster::deliver_late`]. Its timeouts begin only then.
    pub late_to: Vec<NodeId>,
    /// Whether its client gets no answer.
    pub loses_reply: bool,
    /// Whether it writes a starting value: its messages take no time, and all people know the value afterwards.
    pub is_preload: bool,
}

impl Handling {
    /// Whether the handling loses a message. A person who coordinates loses their reply by losing all answers.
    pub(super) fn loses(&self, message: &Identity) -> bool {
        let is_reply = matches!(message.to.shown(), Endpoint::Client(_));
        (self.loses_reply && is_reply) || is_sent_to(&self.lost_to, message.from, message.to)
    }

    /// Whether the handling holds a message.
    pub(super) fn holds(&self, from: Endpoint, to: Endpoint) -> bool {
        is_sent_to(&self.late_to, from, to)
    }
}

/// Whether a message goes from a node to one of these nodes.
fn is_sent_to(nodes: &[NodeId], from: Endpoint, to: Endpoint) -> bool {
    matches!((from, to), (Endpoint::Node(_), Endpoint::Node(to)) if nodes.contains(&to))
}

impl Cluster {
    /// Releases the messages that are late to these nodes, or to any node if none is named. The timeouts of a request
    /// begin once none of its messages is late any more.
    pub fn deliver_late(&mut self, nodes: &[NodeId]) {
        let is_named = |node: &NodeId| nodes.is_empty() || nodes.contains(node);
        let late = self.held_messages.values().filter(|packet| {
            let envelope = packet.envelope;
            let handling = self.request_handlings.get(&envelope.request);
            !packet.clogged
                && handling.is_some_and(|handling| handling.holds(envelope.from, envelope.to))
                && matches!(envelope.to, Endpoint::Node(node) if is_named(&node))
        });
        let late: Vec<MessageId> = late.map(|packet| packet.envelope.id).collect();
        for id in late {
            assert!(self.release(id).is_ok(), "the message is held");
        }
        let mut freed = Vec::new();
        for (request, handling) in &mut self.request_handlings {
            if !handling.late_to.is_empty() {
                handling.late_to.retain(|node| !is_named(node));
                freed.extend(handling.late_to.is_empty().then_some(*request));
            }
        }
        for request in freed {
            self.start_client_timeout(request);
            for id in self.hosts.ids() {
                if self.hosts[id].node().is_some_and(|node| node.is_working_on(request)) {
                    self.call_node(id, |node, now| node.start_timeout(now, request));
                }
            }
        }
    }

    /// Whether a request writes a starting value.
    pub fn is_preload(&self, request: RequestId) -> bool {
        self.request_handlings.get(&request).is_some_and(|handling| handling.is_preload)
    }

    /// Whether messages of a request are held until [`Cluster::deliver_late`].
    pub fn is_waiting_for_delivery(&self, request: RequestId) -> bool {
        self.options_of(request).postpones_timeout
    }

    /// Returns what the coordinator of a request has to know of its handling.
    pub(super) fn options_of(&self, request: RequestId) -> RequestOptions {
        self.request_handlings.get(&request).map_or_else(RequestOptions::default, |handling| {
            RequestOptions {
                quorum: handling.quorum,
                postpones_timeout: !handling.late_to.is_empty(),
                forwarder: None,
            }
        })
    }

    /// Returns the delay of a message whose channel has drawn the delay `drawn`.
    pub(super) fn scripted_delay(
        &self,
        handling: &Handling,
        message: &Identity,
        drawn: Duration,
    ) -> Duration {
        let (answer, replica) = match (message.kind, message.to) {
            _ if handling.is_preload => return Duration::ZERO,
            (MessageKind::Read, Endpoint::Node(replica)) => (MessageKind::ReadAnswer, replica),
            (MessageKind::Digest, Endpoint::Node(replica)) => (MessageKind::DigestAnswer, replica),
            _ => return drawn,
        };
        // Delays depend on identities alone, so the times at which the earlier answers return are known already.
        let earlier = handling.first.iter().copied().take_while(|node| *node != replica);
        let mut returns_us = 0;
        let mut delay_us = 0;
        for to in earlier.chain([replica]).map(Endpoint::Node).filter(|to| *to != message.from) {
            let out_us = self.network.fate(&Identity { to, ..*message }).delay.as_us();
            let back = Identity { kind: answer, from: to, to: message.from, ..*message };
            let back_us = self.network.fate(&back).delay.as_us();
            delay_us =
                out_us.max((out_us / 2 + 1).saturating_add(returns_us).saturating_sub(back_us));
            returns_us = delay_us.saturating_add(back_us);
        }
        Duration::from_us(delay_us)
    }
}
