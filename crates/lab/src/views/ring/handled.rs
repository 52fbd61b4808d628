//! The sentence about a message that the user has just held, released, dropped, duplicated or delayed.

use ringside_language::text;
use ringside_sim::EntryKind;
use ringside_store::Instant;

use crate::format::{configured_duration, endpoint_name};
use crate::lab::Lab;
use crate::scenario::Command;

/// Describes the user's last command, if it was about one message and came at `since` or later. A message that goes on
/// is described only until it arrives.
pub(super) fn describe_handled_message(lab: &Lab, since: Instant) -> Option<String> {
    let (at, command) = match lab.commands() {
        // The app delays a held message, and releases it at once.
        [.., delay @ (_, Command::Delay { message, .. }), (_, Command::Release(released))]
            if message == released =>
        {
            delay
        }
        commands => commands.last()?,
    };
    let (Command::Hold(id)
    | Command::Release(id)
    | Command::Drop(id)
    | Command::Duplicate(id)
    | Command::Delay { message: id, .. }) = command
    else {
        return None;
    };
    if *at < since {
        return None;
    }
    let flight = lab.in_flight().find(|flight| flight.id == *id);
    let dropped = || {
        lab.journal(0..u64::MAX).rev().find_map(|entry| match entry.kind {
            EntryKind::Lost { message, .. } if message.id == *id => {
                Some([message.from, message.to])
            }
            _ => None,
        })
    };
    let [from, to] =
        flight.map(|flight| [flight.from, flight.to]).or_else(dropped)?.map(endpoint_name);
    Some(match (command, flight.map(|flight| flight.held.is_some())) {
        (Command::Drop(_), _) => text!("The message from {from} to {to} was dropped."),
        (_, None) => return None,
        (Command::Duplicate(_), _) => text!("The message from {from} to {to} was duplicated."),
        (Command::Delay { by, .. }, _) => {
            text!(
                "The message from {from} to {to} is delayed by {time}.",
                time = configured_duration(*by)
            )
        }
        (_, Some(true)) => text!("The message from {from} to {to} is held."),
        (_, Some(false)) => text!("The message from {from} to {to} is on its way again."),
    })
}
