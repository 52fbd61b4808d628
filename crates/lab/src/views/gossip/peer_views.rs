//! Each node's view of the other nodes, compared with their true states.

use ringside_sim::NodeView;
use ringside_store::{Detection, Duration, Instant, Member, Node, NodeId, Status};

use crate::lab::Lab;

/// Every node's view of every other node.
#[derive(Clone, Debug, PartialEq)]
pub struct PeerViews {
    /// Whether nodes gossip. If they do not, every node assumes that all other nodes are up.
    pub is_gossip_on: bool,
    /// The rule by which nodes decide that a peer is down.
    pub detection: Detection,
    /// The true state of each node, by number.
    pub true_states: Vec<TrueNodeState>,
    /// For each node, its view of each node in the same order, or `None` if the node is stopped.
    pub rows: Vec<Option<Vec<PeerView>>>,
}

/// The true state of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TrueNodeState {
    /// The node.
    pub node: NodeId,
    /// Whether the node is up.
    pub up: bool,
    /// Whether the node is paused, so that it answers nothing.
    pub paused: bool,
    /// The node's newest status in any node's membership view, or `None` if it is in no view.
    pub standing: Option<Status>,
    /// The node's incarnation and heartbeat, or `None` if it is down or does not list itself.
    pub life: Option<(u32, u32)>,
}

/// One node's view of another node, or of itself. The viewing node is the observer, and the other is the subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeerView {
    /// The subject's status in the ring, or `None` if the observer does not know the subject.
    pub standing: Option<Status>,
    /// Whether the observer suspects that the subject is down.
    pub suspected: bool,
    /// The subject's latest known incarnation and heartbeat, or `None` if the observer does not know the
    /// subject.
    pub life: Option<(u32, u32)>,
    /// The time since the subject's latest new heartbeat, or `None` if the observer does not monitor the
    /// subject.
    pub age: Option<Duration>,
    /// The way in which this view is wrong, or `None` if it is correct.
    pub error: Option<PeerViewError>,
}

/// A way in which a node's view of a peer can be wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PeerViewError {
    /// The subject answers, but the observer believes that it is down.
    TakenForDown,
    /// The subject is down or paused, but the observer believes that it is up.
    TakenForUp,
    /// The status that the observer knows is not the subject's newest status in the ring.
    OldStanding,
}

impl TrueNodeState {
    /// Whether the node answers others.
    pub const fn is_responsive(&self) -> bool {
        self.up && !self.paused
    }

    fn error(&self, standing: Option<Status>, suspected: bool) -> Option<PeerViewError> {
        if standing != self.standing {
            return Some(PeerViewError::OldStanding);
        }
        // Liveness is compared only for nodes that are in the cluster.
        match (standing.is_some_and(|status| !status.is_gone()), self.is_responsive(), suspected) {
            (true, true, true) => Some(PeerViewError::TakenForDown),
            (true, false, false) => Some(PeerViewError::TakenForUp),
            _ => None,
        }
    }
}

impl PeerViews {
    /// Returns the number of views that nodes have of other nodes, and how many of these views are wrong.
    pub fn counted(&self) -> (u32, u32) {
        let mut counted = (0, 0);
        for (observer, row) in self.rows.iter().enumerate() {
            for (subject, peer_view) in row.iter().flatten().enumerate() {
                if subject != observer {
                    counted.0 += 1;
                    counted.1 += u32::from(peer_view.error.is_some());
                }
            }
        }
        counted
    }
}

/// Returns how near a node is to suspecting another, from 0 just after a heartbeat, through 1 at the threshold of its
/// failure detector. Returns `None` if the observer is down or does not monitor the subject.
pub fn suspicion_level(lab: &Lab, observer: NodeId, subject: NodeId) -> Option<f64> {
    let stats = lab.run.cluster.heartbeat_stats((observer, subject))?;
    Some(match lab.run.cluster.settings().gossip.detection {
        Detection::PhiAccrual { threshold } => stats.phi(lab.now()) / threshold,
        Detection::Timeout { after } => lab.now().since(stats.last).as_ms() / after.as_ms(),
    })
}

/// Returns each node's view of each node, with the true states.
pub fn peer_views(lab: &Lab) -> PeerViews {
    let now = lab.now();
    let gossip = lab.run.cluster.settings().gossip;
    let views: Vec<NodeView<'_>> = lab.run.cluster.nodes().collect();
    let mut latest: Vec<Option<Member>> = vec![None; views.len()];
    for member in views.iter().filter_map(|view| view.node).flat_map(Node::members) {
        if let Some(known) = latest.get_mut(member.node.index())
            && known.is_none_or(|known| member.has_newer_status(&known))
        {
            *known = Some(*member);
        }
    }
    let truth = |view: &NodeView<'_>| {
        let node = view.id;
        let own = view
            .node
            .and_then(|running_node| running_node.members().find(|member| member.node == node));
        TrueNodeState {
            node,
            up: view.up,
            paused: view.paused,
            standing: latest[node.index()].map(|member| member.status),
            life: own.map(|own| (own.incarnation, own.heartbeat)),
        }
    };
    let truths: Vec<TrueNodeState> = views.iter().map(truth).collect();
    let rows = views.iter().map(|view| view.node.map(|node| row(node, &truths, now)));
    PeerViews {
        is_gossip_on: gossip.on,
        detection: gossip.detection,
        rows: rows.collect(),
        true_states: truths,
    }
}

fn row(node: &Node, truths: &[TrueNodeState], now: Instant) -> Vec<PeerView> {
    let mut members = node.members().peekable();
    let peer_view = |truth: &TrueNodeState| {
        // Both lists are in the order of node numbers.
        while members.next_if(|member| member.node < truth.node).is_some() {}
        let member = members.next_if(|member| member.node == truth.node);
        let standing = member.map(|member| member.status);
        let is_gone = standing.is_none_or(Status::is_gone);
        let suspected = !is_gone && !node.believes_up(truth.node);
        PeerView {
            standing,
            suspected,
            life: member.map(|member| (member.incarnation, member.heartbeat)),
            age: node.heartbeat_stats(truth.node).map(|stats| now.since(stats.last)),
            error: truth.error(standing, suspected),
        }
    };
    truths.iter().map(peer_view).collect()
}
