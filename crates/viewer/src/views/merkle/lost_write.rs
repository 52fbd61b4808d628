//! A lost write among many keys, which gives anti-entropy something to find. It is made by ordinary commands.

use ringside_lab::views::ring::key_count;
use ringside_lab::{Command, Duration, Endpoint, Lab, MessageKind, NodeId, Person, RequestId};
use ringside_language::text;

use crate::session::Session;
use crate::state::mechanism::Mechanism;
use crate::state::offer::Offer;
use crate::state::request_form::{RequestForm, Verb};

/// The number of keys that are added to a cluster with fewer than half as many.
const KEYS: u64 = 200;
/// The depth of the trees for these keys.
const DEPTH: u8 = 5;
/// The most virtual time for which the write is followed.
const PATIENCE: Duration = Duration::from_ms(2_000);

pub(super) fn lacks_keys(lab: &Lab) -> bool {
    key_count(lab) < KEYS / 2
}

/// Lets the first node of `pair` coordinate a write that is lost to the second.
pub(super) fn lose_write(session: &mut Session, pair: [NodeId; 2], adds_keys: bool) {
    let before = session.lab().cluster().settings().clone();
    let mut settings = before.clone();
    // A hint would repair the replica before the trees are compared.
    Mechanism::HintedHandoff.switch(&mut settings, false);
    let deepens = adds_keys && before.anti_entropy.depth < DEPTH;
    if deepens {
        settings.anti_entropy.depth = DEPTH;
    }
    // Ann knows the present value, so that her write replaces it.
    let inform = Command::InformPeople { key: session.selection.key.clone() };
    if session.execute_for_offer(Offer::LoseWrite, inform).is_err() {
        return;
    }
    if settings != before
        && let Err(error) = session.execute(Command::Settings(Box::new(settings)))
    {
        return session.refuse(error.to_string());
    }
    if adds_keys {
        session.add_keys(KEYS);
    }
    session.selection.stop_following();
    let form = RequestForm {
        person: Person::FIRST,
        through: Some(pair[0]),
        ttl: None,
        ..session.offered_form(None)
    };
    match form.command(Verb::Put).map(|write| session.execute(write)) {
        Some(Ok(Some(write))) => drop_on_way(session, write, pair[1]),
        Some(Err(error)) => return session.refuse(error.to_string()),
        _ => return,
    }
    session.form.value.show_substitute(&form.value);
    if deepens {
        session.add_side_effect(text!(
            "The trees now have {number} leaves: more hashes to keep, fewer keys to send.",
            number = 1_u32 << DEPTH
        ));
    }
    session.report_switches(&before, None);
    session.select_own_operation();
    session.set_playing(true);
}

/// Runs until a write is sent to a replica, and drops that message.
fn drop_on_way(session: &mut Session, write: RequestId, replica: NodeId) {
    let latest = session.lab().now() + PATIENCE;
    while session.lab().is_under_way(write) && session.lab().now() < latest {
        let to_replica = session.lab().in_flight().find(|flight| {
            flight.request == write
                && flight.kind == MessageKind::Write
                && flight.to == Endpoint::Node(replica)
        });
        let is_dropped =
            to_replica.is_some_and(|flight| session.execute(Command::Drop(flight.id)).is_ok());
        if is_dropped || !session.run.timeline.step() {
            return;
        }
    }
}
