//! A look inside the node or the message that the user has clicked.

mod message;
mod node;

pub use crate::message::Departure;
pub use message::MessageCard;
pub use node::{NodeAction, NodeCard, NodeControl};

use std::rc::Rc;

use ringside_lab::frame::NodeGroup;

use crate::message::{FeatureMessage, Message};
use crate::model::{Feature, Snapshot};
use crate::session::Session;
use crate::state::group_action::GroupAction;
use crate::state::mechanism::Mechanism;
use crate::state::selection::MenuSubject;

/// The feature that builds the panel of a node, and the card of a held message.
#[derive(Debug, Default)]
pub struct Inspector;

/// The messages that the inspector handles.
#[derive(Debug)]
pub enum InspectorMessage {
    /// See [`Message::Depart`].
    Depart(Departure),
    /// See [`Message::ActOnGroup`].
    ActOnGroup(NodeGroup, GroupAction),
}

impl FeatureMessage for InspectorMessage {
    fn from_message(message: Message) -> Option<Self> {
        match message {
            Message::Depart(departure) => Some(Self::Depart(departure)),
            Message::ActOnGroup(group, action) => Some(Self::ActOnGroup(group, action)),
            _ => None,
        }
    }
}

impl Feature for Inspector {
    type Message = InspectorMessage;

    fn handle(&mut self, session: &mut Session, message: InspectorMessage) {
        match message {
            InspectorMessage::Depart(departure) => depart(session, departure),
            InspectorMessage::ActOnGroup(group, action) => session.act_on_group(group, action),
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        snapshot.node = session
            .selection
            .inspected
            .and_then(|node| NodeCard::new(session, snapshot, node))
            .map(Rc::new);
        if let Some(MenuSubject::Held(message)) = session.selection.menu {
            snapshot.message = MessageCard::of_held(session, message).map(Rc::new);
        }
    }
}

/// Lets a node leave or removes it. Only gossip spreads that news, so gossip is switched on first.
fn depart(session: &mut Session, Departure(command): Departure) {
    let before = session.lab().cluster().settings().clone();
    if before.gossip.on || session.guide.is_in_challenge() {
        _ = session.execute_user_command(command);
    } else if session.execute_user_command(session.switch_command(Mechanism::Gossip, true)).is_ok()
        && let Err(error) = session.execute(command)
    {
        if let Some(entry) = session.undo.pop() {
            session.return_to(&entry.state);
        }
        session.refuse(error.to_string());
    }
    session.report_switches(&before, None);
}
