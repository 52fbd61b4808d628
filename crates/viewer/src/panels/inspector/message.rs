//! The card of a message: its kind, what it carries, its fate, and what can be done to it.

use ringside_lab::panels::inspector::MessageContents;
use ringside_lab::views::messages::{Arrow, MessageEnding, SequenceStep};
use ringside_lab::{Command, Duration, Endpoint, Instant, MessageId, MessageKind};
use ringside_language::text;

use crate::format;
use crate::message::Message;
use crate::session::Session;

/// The delay that the card adds to a message. Other messages overtake the delayed message, but with the default
/// timeout its request still succeeds.
const DELAY: Duration = Duration::from_ms(100);

/// The data of a message's card.
#[derive(Debug)]
pub struct MessageCard {
    /// The sender, the receiver and the kind.
    pub title: String,
    /// What the message carries.
    pub contents: MessageContents,
    /// A sentence about what has become of the message.
    pub fate: String,
    /// The labels and the messages of the buttons. Only a held message has any.
    pub actions: Vec<(&'static str, Message)>,
}

impl MessageCard {
    pub(super) fn of_held(session: &Session, id: MessageId) -> Option<Self> {
        let lab = session.lab();
        let flight = lab.in_flight().find(|flight| flight.id == id)?;
        let mut actions = vec![
            (text!("Deliver"), Command::Release(id).into()),
            (text!("Drop"), Command::Drop(id).into()),
            (text!("Delay 100 ms"), Message::DeliverLate(id, DELAY)),
        ];
        // The channel between a client and the store never duplicates a message.
        if !matches!(flight.kind, MessageKind::Request | MessageKind::Reply) {
            actions.push((text!("Duplicate"), Command::Duplicate(id).into()));
        }
        actions.retain(|(_, message)| session.guide.allows(message));
        let fate = match (flight.from, flight.to) {
            (_, Endpoint::Node(node)) if lab.cluster().node(node).is_some_and(|view| !view.up) => {
                text!("It is held, and {node} is down.")
            }
            (Endpoint::Node(from), Endpoint::Node(to))
                if lab.cluster().cuts().contains(&(from, to)) =>
            {
                text!("It is held, and its link is cut.").to_owned()
            }
            _ => text!("It is held.").to_owned(),
        };
        Some(Self {
            title: format::message_name(flight.kind, flight.from, flight.to),
            contents: MessageContents::of(lab, id, flight.request)?,
            fate,
            actions,
        })
    }

    /// Returns the card of the arrow that ends in `step`, as it stands at the moment `now`.
    pub(crate) fn of_arrow(
        step: &SequenceStep,
        arrow: &Arrow,
        contents: MessageContents,
        now: Instant,
    ) -> Self {
        let at = format::moment(step.at);
        let fate = match (arrow.ending, step.latency().map(format::measured_duration)) {
            _ if step.at > now => text!("It is on its way.").to_owned(),
            (MessageEnding::Stalled, _) => {
                text!("It is held, or waits at its receiver.").to_owned()
            }
            (MessageEnding::Lost(loss), _) => {
                text!("It was lost at {at}: {why}.", why = format::loss_reason(loss))
            }
            _ if arrow.is_late_answer => {
                text!("It arrived at {at}, after the coordinator had decided.")
            }
            (MessageEnding::Delivered, Some(time)) => text!("It arrived at {at}, after {time}."),
            (MessageEnding::Delivered, None) => text!("It arrived at {at}."),
        };
        Self {
            title: format::message_name(arrow.kind, arrow.from, arrow.to),
            contents,
            fate,
            actions: Vec::new(),
        }
    }
}
