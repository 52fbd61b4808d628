//! Explains surprising results of a counter or a set: a forwarded update, a retry, or a remove that has no effect.

use ringside_language::text;
use ringside_sim::{Endpoint, EntryKind, Envelope, MessageKind};
use ringside_store::Operation;
use ringside_store::crdt::State;
use ringside_store::version::Siblings;

use super::record::RecordedRequest;
use super::recorder::Recorder;
use crate::format::{client_name, describe_value};
use crate::observers::OperationRecord;

/// Explains an update. `earlier` are the requests on its key that began before it ended, the latest first.
pub(super) fn of_update(request: &RecordedRequest, earlier: &[&OperationRecord]) -> Vec<String> {
    let record = &request.record;
    // A person's hidden coordinator forwards too, but the user sees only that the person sends the update.
    // If a replica is down, the update is forwarded again, so the last forward counts.
    let forwarded = request.entries.iter().rev().find_map(|entry| match entry.kind {
        EntryKind::Sent {
            message:
                Envelope {
                    kind: MessageKind::Request,
                    from: Endpoint::Node(node),
                    to: Endpoint::Node(replica),
                    ..
                },
            ..
        } if node.person().is_none() => {
            Some(text!("{node} is not a replica, so it forwards the update to {replica}."))
        }
        _ => None,
    });
    let is_retry = record.has_succeeded() && repeats_applied_attempt(record, earlier);
    let is_counter = record
        .acknowledged_version()
        .is_some_and(|version| matches!(version.state.as_deref(), Some(State::Counter(_))));
    let twice = (is_retry && is_counter).then(|| {
        text!("An earlier attempt without a confirmation was applied too, and the store cannot recognise a retry.").to_owned()
    });
    forwarded.into_iter().chain(twice).collect()
}

/// Whether an update repeats an attempt that was applied without a confirmation. The attempts are the client's
/// previous updates of the key, back to the last update that was confirmed or was different.
fn repeats_applied_attempt(record: &OperationRecord, earlier: &[&OperationRecord]) -> bool {
    let own_updates = earlier.iter().filter(|other| {
        other.client() == record.client()
            && other.is_write()
            && other.invoked.number < record.invoked.number
    });
    let mut attempts = own_updates.take_while(|other| {
        !other.has_succeeded() && other.operation == record.operation && other.value == record.value
    });
    attempts.any(|attempt| !attempt.stored.is_empty())
}

/// Names an update that surprises among those that a read has found, which come with the latest first.
pub(super) fn explain_surprising_update(
    recorder: &Recorder,
    applied: &[&OperationRecord],
    found: &Siblings,
) -> Option<String> {
    let State::Set(set) = found.state()? else {
        let unconfirmed = applied.iter().find(|update| !update.has_succeeded())?;
        return Some(text!(
            "The sum includes {update}, which was not confirmed.",
            update = recorder.request(unconfirmed).describe()
        ));
    };
    set.members().find_map(|member| {
        let last = applied.iter().find(|update| update.value.as_ref() == Some(member))?;
        let has_lost = |remove: &&&OperationRecord| {
            // An add that follows a remove simply puts the member back.
            let is_added_again = last.operation == Operation::Add
                && last.acknowledged_version().zip(remove.dot).is_none_or(|(state, dot)| state.past.contains(dot));
            remove.operation == Operation::Remove && remove.value.as_ref() == Some(member) && !is_added_again
        };
        let remove = applied.iter().find(has_lost)?;
        Some(text!(
            "An add wins: {member} stays, because {who} removed it without having seen all its adds.",
            member = describe_value(member.as_str()),
            who = client_name(remove.client())
        ))
    })
}
