//! The Gossip view. It shows one node, called the subject, and whether each other node suspects the subject.
//!
//! The view's details panel has a chart of phi, the level of suspicion that one node (the observer) has of the subject.

pub mod picture;
pub(crate) mod spec;

pub use spec::GossipViewMessage;

use std::rc::Rc;

use ringside_lab::format::list;
use ringside_lab::views::gossip::{
    self, JoinNews, PeerView, PeerViews, PhiTrace, SuspicionHistory,
};
use ringside_lab::views::ring::Caption;
use ringside_lab::{Lab, NodeId, Status};
use ringside_language::{count, text};

use crate::format;
use crate::model::{Feature, Snapshot, ViewFrame};
use crate::session::{Change, Session};
use crate::state::mechanism::Mechanism;
use crate::state::offer::Offer;
use crate::state::view::ViewKind;

/// One node's opinion of the state of another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Opinion {
    /// The other node is up.
    Up,
    /// The failure detector suspects the other node.
    Down,
    /// The other node is joining.
    Joining,
    /// The other node is leaving.
    Leaving,
    /// The other node has left, or was removed.
    Gone,
    /// Nothing has been heard of the other node.
    Unknown,
}

impl Opinion {
    /// Reduces a node's view of a peer to an opinion. Suspicion takes precedence over the gossiped status.
    pub const fn from_peer_view(peer_view: &PeerView) -> Self {
        // `standing` is the peer's membership status as learned by gossip, or `None` if the peer is unknown.
        match peer_view.standing {
            _ if peer_view.suspected => Self::Down,
            None => Self::Unknown,
            Some(Status::Joining) => Self::Joining,
            Some(Status::Normal) => Self::Up,
            Some(Status::Leaving) => Self::Leaving,
            Some(Status::Left | Status::Removed) => Self::Gone,
        }
    }

    /// Returns the opinion as one word.
    pub fn label(self) -> &'static str {
        match self {
            Self::Up => text!("up"),
            Self::Down => text!("down"),
            Self::Joining => text!("joining"),
            Self::Leaving => text!("leaving"),
            Self::Gone => text!("gone"),
            Self::Unknown => text!("unknown"),
        }
    }

    /// Returns the opinion as a quoted statement, such as "B is down".
    pub(crate) fn quote(self, subject: NodeId) -> String {
        text!("“{subject} is {state}”", state = self.label())
    }
}

/// The data that the Gossip view draws.
#[derive(Clone, Debug, PartialEq)]
pub struct GossipFrame {
    /// Each node's view of its peers, and the true state of each node.
    pub peer_views: PeerViews,
    /// The node that the picture is about.
    pub subject: NodeId,
    /// The opinion of each other running member about the subject.
    pub opinions: Vec<(NodeId, Opinion)>,
    /// The news that the subject joins, if the picture is about that and not about suspicion.
    pub news: Option<JoinNews>,
    /// The number of nodes that have suspected the subject.
    pub suspicions: Option<SuspicionHistory>,
    /// The observer's suspicion of the subject over time. The trace is recorded only while the details panel is open.
    pub phi_trace: Option<PhiTrace>,
}

impl GossipFrame {
    pub(crate) fn opinion(&self, observer: NodeId) -> Option<Opinion> {
        self.opinions.iter().find(|(node, _)| *node == observer).map(|(_, opinion)| *opinion)
    }

    /// Returns the most common opinion.
    pub(crate) fn most_common_opinion(&self) -> Option<Opinion> {
        self.opinions
            .iter()
            .map(|(_, opinion)| *opinion)
            .max_by_key(|opinion| self.nodes_with_opinion(*opinion).len())
    }

    fn nodes_with_opinion(&self, wanted_opinion: Opinion) -> Vec<NodeId> {
        self.opinions
            .iter()
            .filter(|(_, opinion)| *opinion == wanted_opinion)
            .map(|(node, _)| *node)
            .collect()
    }

    /// Whether the subject really answers other nodes, which means that it is neither crashed nor paused.
    pub(crate) fn is_subject_responsive(&self) -> bool {
        self.peer_views.true_states[self.subject.index()].is_responsive()
    }

    /// Returns the true state of the subject as one word.
    pub(crate) fn true_state_label(&self) -> &'static str {
        let true_state = self.peer_views.true_states[self.subject.index()];
        if !true_state.up {
            text!("crashed")
        } else if true_state.paused {
            text!("paused")
        } else {
            text!("running")
        }
    }
}

/// The feature that builds the Gossip view.
#[derive(Debug, Default)]
pub struct Gossip {
    /// The subject that the user has chosen in the details panel, if any.
    chosen_subject: Option<NodeId>,
    chosen_observer: Option<NodeId>,
}

impl Gossip {
    /// Chooses the subject. A node that the user has selected comes first, and then a node that the current story
    /// highlights. If there is neither, the most interesting node is chosen, by `interest_rank` below.
    fn choose_subject(
        &self,
        session: &Session,
        peer_views: &PeerViews,
        members: &[NodeId],
    ) -> Option<NodeId> {
        let story_node = session
            .selection
            .outlined
            .first()
            .filter(|_| session.guide.is_in_control() || session.guide.is_in_challenge());
        let preferred_nodes =
            [self.chosen_subject.as_ref(), session.selection.inspected.as_ref(), story_node];
        if let Some(node) =
            preferred_nodes.into_iter().flatten().find(|node| members.contains(node))
        {
            return Some(*node);
        }
        // The sides of a network partition, largest first. The list is empty if there is no partition.
        let sides = session.lab().sides();
        let new_node = gossip::join_news(session.lab()).map(|news| news.node);
        // Prefer, in this order:
        // - a node that has just joined;
        // - a node that is crashed or paused;
        // - a node that is cut off by a partition or, without a partition, a node that some peer does not consider up;
        // - the previous subject;
        // - the middle node of `members`, as an arbitrary default.
        let interest_rank = |node: &NodeId| {
            let mut opinions = peer_views
                .rows
                .iter()
                .flatten()
                .map(|row| Opinion::from_peer_view(&row[node.index()]));
            let is_cut_off = sides.iter().skip(1).any(|side| side.contains(node));
            let seems_unreachable =
                is_cut_off || (sides.is_empty() && opinions.any(|opinion| opinion != Opinion::Up));
            let is_middle = *node == members[members.len() / 2];
            (
                Some(*node) == new_node,
                !peer_views.true_states[node.index()].is_responsive(),
                seems_unreachable,
                Some(*node) == session.selection.gossip_subject,
                is_middle,
            )
        };
        members.iter().copied().max_by_key(interest_rank)
    }

    /// Returns the observer and the subject of the suspicion chart, or `None` if the chart is not shown.
    fn charted_pair(&self, session: &Session) -> Option<(NodeId, NodeId)> {
        let subject = self.chosen_subject.or(session.selection.gossip_subject)?;
        session.lab().cluster().node(subject)?;
        if session.layout.view() != ViewKind::Gossip || !session.shows_details() {
            return None;
        }
        let nodes = session.lab().cluster().nodes().filter(|node| node.id != subject);
        // Prefer the observer that the user has chosen, and then any node that is up. `false` sorts first.
        let observer =
            nodes.min_by_key(|node| (Some(node.id) != self.chosen_observer, !node.up))?;
        Some((observer.id, subject))
    }
}

impl Feature for Gossip {
    type Message = GossipViewMessage;

    fn handle(&mut self, _session: &mut Session, message: GossipViewMessage) {
        match message {
            GossipViewMessage::SetSubject(node) => self.chosen_subject = Some(node),
            GossipViewMessage::SetObserver(node) => self.chosen_observer = Some(node),
        }
    }

    fn on_change(&mut self, session: &mut Session, change: Change) {
        let node_count = session.lab().cluster().nodes().count();
        // Forget the subject if another run was opened, or if the node does not exist at the new point in time.
        self.chosen_subject.take_if(|node| change == Change::Run || node.index() >= node_count);
        // A jump on the timeline records phi only for the time that the jump replays, which may leave a gap in the
        // chart. `watch_phi` fills the gap by replaying the recent past.
        let pair = self.charted_pair(session);
        session.run.timeline.watch_phi(pair);
    }

    fn update(&mut self, session: &mut Session) {
        if !session.shows_details() {
            self.chosen_subject = None;
            self.chosen_observer = None;
        }
        let pair = self.charted_pair(session);
        if session.lab().watched_phi() != pair {
            session.run.timeline.watch_phi(pair);
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if session.layout.view() != ViewKind::Gossip {
            return;
        }
        let lab = session.lab();
        let peer_views = gossip::peer_views(lab);
        let Some(subject) = self.choose_subject(session, &peer_views, &snapshot.members) else {
            return;
        };
        // `rows[a][b]` is node a's view of node b. The row of a stopped node is `None`, so that node has no opinion.
        let opinion = |node: &NodeId| {
            Some((
                *node,
                Opinion::from_peer_view(&peer_views.rows[node.index()].as_ref()?[subject.index()]),
            ))
        };
        let others = snapshot.members.iter().filter(|node| **node != subject);
        let opinions: Vec<(NodeId, Opinion)> = others.filter_map(opinion).collect();
        let news = gossip::join_news(lab).filter(|news| {
            news.node == subject
                && !opinions.is_empty()
                && opinions.iter().all(|(_, opinion)| *opinion != Opinion::Down)
        });
        let frame = GossipFrame {
            peer_views,
            subject,
            opinions,
            news,
            suspicions: gossip::suspicion_history(lab, subject),
            phi_trace: gossip::phi_trace(lab),
        };
        snapshot.caption = frame.news.as_ref().map_or_else(|| caption(&frame), join_caption);
        snapshot.add_offers(session, Vec::from_iter(offer(&frame, session.lab())));
        snapshot.does_finding_lead = true;
        snapshot.view_frame = ViewFrame::Gossip(Rc::new(frame));
    }
}

/// Returns the action that the caption offers as a button, if any. The offers lead the user through crashing and
/// restarting the subject. A crash is offered once all other nodes consider the subject up, and a restart once they all
/// consider it down.
fn offer(frame: &GossipFrame, lab: &Lab) -> Option<Offer> {
    let true_state = frame.peer_views.true_states[frame.subject.index()];
    let is_unanimous = |opinion| frame.nodes_with_opinion(opinion).len() == frame.opinions.len();
    if !frame.peer_views.is_gossip_on {
        Some(Offer::SwitchOn(Mechanism::Gossip))
    } else if !true_state.up {
        is_unanimous(Opinion::Down).then_some(Offer::Restart(frame.subject))
    } else if !lab.cluster().cuts().is_empty() {
        Some(Offer::Heal)
    } else {
        is_unanimous(Opinion::Up).then_some(Offer::Crash(frame.subject))
    }
}

fn join_caption(news: &JoinNews) -> Caption {
    let JoinNews { node, informed, uninformed, took, .. } = news;
    let others = (informed.len() + uninformed.len()) as u64;
    let headline = if uninformed.is_empty() {
        count!(
            others,
            "The other running node knew of {node} after {time}.",
            "All # other running nodes knew of {node} after {time}.",
            time = format::wait(*took)
        )
    } else {
        count!(
            others,
            "The news of {node} has reached {number} of # node.",
            "The news of {node} has reached {number} of # nodes.",
            number = informed.len()
        )
    };
    Caption::new(headline, text!("Each node passes on what it has heard."))
}

fn caption(frame: &GossipFrame) -> Caption {
    let subject = frame.subject;
    if !frame.peer_views.is_gossip_on {
        return Caption::new(
            text!("Gossip is off, so no node notices a failure."),
            text!("No node suspects any other node."),
        );
    }
    let suspecting_nodes = frame.nodes_with_opinion(Opinion::Down);
    let nodes = if suspecting_nodes.len() > 3 {
        format::first_few(&suspecting_nodes, 3)
    } else {
        list(&suspecting_nodes)
    };
    let suspicion_text = count!(
        suspecting_nodes.len() as u64,
        "{nodes} suspects {subject}.",
        "{nodes} suspect {subject}."
    );
    match (frame.is_subject_responsive(), suspecting_nodes.len()) {
        (true, 0) => Caption::new(
            text!("No node suspects {subject}."),
            text!("Suspicion grows until its next heartbeat arrives."),
        ),
        (true, suspecting_count) => Caption::new(
            if suspecting_count < frame.opinions.len() {
                suspicion_text
            } else {
                text!("All other running nodes suspect {subject}.")
            },
            text!("{subject} is running, but its heartbeats or answers have not arrived."),
        ),
        (false, 0) => Caption::new(
            text!("{subject} is silent, and no node suspects it yet."),
            text!("Its heartbeat has stopped, and suspicion grows."),
        ),
        (false, suspecting_count) if suspecting_count < frame.opinions.len() => {
            Caption::new(suspicion_text, text!("For now, the nodes disagree."))
        }
        (false, _) => Caption::new(
            text!("All running nodes suspect {subject}."),
            text!("Each node decided on its own, because the heartbeats stopped."),
        ),
    }
}
