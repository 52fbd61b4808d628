//! The Gossip lens: what each node believes of the others, and the suspicion of one pair over time.

use std::rc::Rc;

use ringside_lab::NodeId;
use ringside_lab::copies::Sentence;
use ringside_lab::gossip::{Beliefs, PhiTrace};
use ringside_language::{count, text};

use crate::state::lens::Lens;
use crate::{Change, Feature, LensFrame, Message, Session, Snapshot};

/// The settings of the gossip lens.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct GossipState {
    /// The observer and the subject whose suspicion trace is shown.
    pub pair: Option<(NodeId, NodeId)>,
    /// Whether only nodes with a wrong belief, or the subject of one, are listed.
    pub errors_only: bool,
}

/// A change of the settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GossipMessage {
    /// Selects an observer and a subject.
    Choose(NodeId, NodeId),
    /// Sets whether only nodes with a wrong belief, or the subject of one, are listed.
    SetErrorsOnly(bool),
}

/// The frame of the gossip lens.
#[derive(Clone, Debug, PartialEq)]
pub struct GossipFrame {
    /// The beliefs of all nodes.
    pub beliefs: Rc<Beliefs>,
    /// The suspicion trace of the selected pair.
    pub phi_trace: Option<Rc<PhiTrace>>,
}

/// The feature of the Gossip lens.
#[derive(Debug, Default)]
pub struct Gossip {
    state: GossipState,
}

impl Gossip {
    /// Returns the pair whose suspicion the run has to record.
    fn watched_pair(&self, session: &Session) -> Option<(NodeId, NodeId)> {
        if session.layout.lens == Lens::Gossip { self.state.pair } else { None }
    }
}

impl Feature for Gossip {
    fn handle(&mut self, _session: &mut Session, message: Message) {
        match message {
            Message::Gossip(GossipMessage::Choose(observer, subject)) => {
                self.state.pair = Some((observer, subject));
            }
            Message::Gossip(GossipMessage::SetErrorsOnly(only)) => self.state.errors_only = only,
            _ => unreachable!("the viewer routes each message to its feature"),
        }
    }

    fn on_change(&mut self, session: &mut Session, change: Change) {
        match change {
            Change::Run => {
                let node_count = session.lab().cluster().nodes().count();
                self.state
                    .pair
                    .take_if(|(one, other)| one.index().max(other.index()) >= node_count);
            }
            // The trace that was recorded on the way is only as long as the way.
            Change::Seek => {
                let pair = self.watched_pair(session);
                session.run.timeline.watch_phi(pair);
            }
            Change::Branch | Change::Future => {}
        }
    }

    fn update(&mut self, session: &mut Session) {
        let pair = self.watched_pair(session);
        if session.lab().watched_phi() != pair {
            session.run.timeline.watch_phi(pair);
        }
    }

    fn show(&mut self, session: &mut Session, snapshot: &mut Snapshot) {
        if session.layout.lens != Lens::Gossip {
            return;
        }
        let beliefs = Rc::new(session.lab().beliefs());
        let phi_trace = session.lab().phi_trace().map(Rc::new);
        snapshot.lens_sentence = Some(sentence(&beliefs));
        snapshot.lens = LensFrame::Gossip(self.state, Rc::new(GossipFrame { beliefs, phi_trace }));
    }
}

fn sentence(beliefs: &Beliefs) -> Sentence {
    let (all, wrong) = beliefs.counted();
    let beliefs = count!(all, "# belief", "# beliefs");
    let point = match wrong {
        0 => count!(all, "All # belief are true.", "All # beliefs are true."),
        _ => count!(wrong, "# of {beliefs} is wrong.", "# of {beliefs} are wrong."),
    };
    Sentence::new(point, text!("A node knows of the others only what it has heard."))
}
