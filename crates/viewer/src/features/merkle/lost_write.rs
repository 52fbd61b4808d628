//! A lost write among many keys, which gives anti-entropy something to find. It is made by ordinary commands.

use ringside_lab::ring::key_count;
use ringside_lab::{
    Command, Duration, Endpoint, Focus, Lab, MessageKind, NodeId, Person, RequestId,
};

use crate::session::Session;
use crate::state::mechanism::Mechanism;
use crate::state::request_form::{RequestForm, Verb};

/// The number of keys that are added to a cluster with fewer than half as many.
const KEYS: u64 = 200;
/// The most virtual time for which the write is followed.
const PATIENCE: Duration = Duration::from_ms(2_000);

pub(super) fn lacks_keys(lab: &Lab) -> bool {
    key_count(lab) < KEYS / 2
}

pub(super) fn lose_write(session: &mut Session) {
    let before = session.lab().cluster().settings().clone();
    // A hint would repair the replica before anti-entropy does.
    if session
        .execute_user_command(session.switch_command(Mechanism::HintedHandoff, false))
        .is_err()
    {
        return;
    }
    if lacks_keys(session.lab()) {
        session.add_keys(KEYS);
    }
    session.selection.stop_following();
    let form = session.request_form();
    let focus = Focus { key: Some(form.key.clone()), operation: None };
    let replicas = session.lab().frame(&focus).key.into_iter().flat_map(|key| key.replicas);
    let replicas: Vec<NodeId> = replicas.map(|replica| replica.node).collect();
    let form = RequestForm {
        person: Person::FIRST,
        through: replicas.first().copied(),
        ttl: None,
        ..form
    };
    let Some(write) = form.command(Verb::Put) else { return };
    // Ann knows the present value, so that her write replaces it.
    let commands = [Command::InformPeople { key: form.key }, write];
    for command in commands {
        match (session.execute(command), replicas.last()) {
            (Ok(Some(write)), Some(last)) => drop_on_way(session, write, *last),
            (Ok(_), _) => {}
            (Err(error), _) => return session.refuse(error.to_string()),
        }
    }
    if let Err(error) = session.execute(session.switch_command(Mechanism::AntiEntropy, true)) {
        return session.refuse(error.to_string());
    }
    session.report_switches(&before, None);
    session.select_own_operation();
    session.set_playing(true);
}

/// Runs until a write is over, and drops its message to one replica.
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
        if !is_dropped && !session.run.timeline.step() {
            return;
        }
    }
}
