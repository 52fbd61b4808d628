//! The messages between the nodes, with what they carry.

use ringside_sim::{ClientId, Contents, Endpoint, InFlight, MessageId, Payload};
use ringside_store::{Key, Message, MessageKind, RequestId};

use super::repairs::{keeps_hint, repair_task};
use crate::frame::FULL_TURN;
use crate::lab::Lab;

/// The most messages that are shown with their contents, and the most that are shown without.
const SHOWN_MAX: usize = 24;

/// A message on its way.
#[derive(Clone, Debug, PartialEq)]
pub struct ShownMessage {
    /// The message.
    pub flight: InFlight,
    /// Its contents, or `None` if it is traffic or background work on other keys.
    pub contents: Option<Contents>,
    /// The part of its way that lies behind it, from 0 to 1.
    pub part: f64,
    /// Whether it asks or answers for a read that has its answer already.
    pub is_surplus: bool,
}

/// Lists by number the messages about a key or of an operation, those that repair the key or stream keys, those that
/// are held, and some of the background.
pub fn shown_messages(
    lab: &Lab,
    key: Option<&str>,
    operation: Option<RequestId>,
) -> Vec<ShownMessage> {
    let repair = key.and_then(|key| repair_task(lab, key));
    let key = key.map(|key| lab.key(key));
    let mut near = Vec::new();
    let mut far = Vec::new();
    for (flight, contents, about) in lab.run.cluster.in_flight_with_contents(key.as_ref()) {
        let is_near = [operation, repair].contains(&Some(flight.request))
            || flight.held.is_some()
            || matches!(contents, Contents::Keys(_))
            || (about.is_some() && about == key.as_ref());
        if is_near || !ClientId::of(flight.request).is_user() {
            let list: &mut Vec<ShownMessage> = if is_near { &mut near } else { &mut far };
            if list.get(SHOWN_MAX - 1).is_none_or(|last| flight.id < last.flight.id) {
                let index = list.partition_point(|other| other.flight.id <= flight.id);
                let part = flight.progress(lab.now());
                let is_surplus = is_near && is_surplus(lab, &flight);
                let is_moved_key = is_near && about.is_some_and(|key| moves_key(lab, &flight, key));
                let contents = if is_moved_key { Contents::Keys(1) } else { contents };
                let contents = is_near.then_some(contents);
                list.insert(index, ShownMessage { flight, contents, part, is_surplus });
                list.truncate(SHOWN_MAX);
            }
        }
    }
    near.append(&mut far);
    near
}

/// Whether a handoff takes a key to its new replica, and so is no hint.
fn moves_key(lab: &Lab, flight: &InFlight, key: &Key) -> bool {
    matches!(
        (flight.kind, flight.from, flight.to),
        (MessageKind::HandOff, Endpoint::Node(from), Endpoint::Node(to)) if !keeps_hint(lab, from, to, key)
    )
}

fn is_surplus(lab: &Lab, flight: &InFlight) -> bool {
    let is_of_read = matches!(
        flight.kind,
        MessageKind::Read
            | MessageKind::ReadAnswer
            | MessageKind::Digest
            | MessageKind::DigestAnswer
    );
    is_of_read && flight.held.is_none() && lab.cluster().deadline(flight.request).is_none()
}

/// Lists the places on the ring, as turns, of the keys that a message of a stream carries.
pub fn streamed_keys(lab: &Lab, message: MessageId) -> Vec<f64> {
    let Some(Payload::Node(Message::StreamPart { items, .. })) = lab.cluster().payload(message)
    else {
        return Vec::new();
    };
    items.iter().map(|(key, _)| key.position() as f64 / FULL_TURN).collect()
}
