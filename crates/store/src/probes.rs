//! A sloppy coordinator's local notion of failure (Dynamo, section 4.8.3).
//!
//! Other nodes relay a peer's heartbeats, so gossip does not notice a single cut link. A coordinator therefore *probes*
//! a peer that has not answered a request: it gossips with that peer directly. If several probes get no answer either,
//! it avoids the peer like a suspected one. It goes on probing, and uses the peer again after its first answer.

use crate::{Instant, Node, NodeId};

/// The number of unanswered probes after which a peer is avoided.
const MAX_UNANSWERED: u32 = 3;

/// The probes that a peer has been sent since it last answered.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Probes {
    sent: u32,
    /// The time at which the last probe counts as unanswered.
    deadline: Instant,
}

impl Probes {
    pub(crate) const fn have_failed(self) -> bool {
        self.sent > MAX_UNANSWERED
    }
}

impl Node {
    /// Whether this node has missed an answer of `peer`, and probes it until it answers again.
    pub fn is_probing(&self, peer: NodeId) -> bool {
        self.cluster_view.probes.contains_key(&peer)
    }

    /// Begins to probe the peers that have not answered a request in time.
    pub(crate) fn doubt(&mut self, silent: &[NodeId]) {
        let view = &mut self.cluster_view;
        if self.config.settings.quorum.sloppy {
            for peer in silent.iter().filter(|peer| view.peers.contains_key(peer)) {
                view.probes.entry(*peer).or_default();
            }
        }
    }

    /// Sends the probes that are due. The failure detector takes over a peer whose heartbeats have stopped.
    pub(crate) fn probe_peers(&mut self, now: Instant) {
        let view = &mut self.cluster_view;
        let mut due = Vec::new();
        view.probes.retain(|peer, probes| {
            let is_probed = view.peers.contains_key(peer) && !view.suspects.contains(peer);
            if is_probed && probes.deadline <= now {
                *probes = Probes {
                    sent: probes.sent.saturating_add(1),
                    deadline: now + self.config.request_timeout,
                };
                due.push(*peer);
            }
            is_probed
        });
        for peer in due {
            self.send_gossip(peer);
        }
    }
}
