//! Translates between the two names of a message: its interned ID in a search, and its [`MessageRef`] in a run.

use crate::interner::Envelope;
use crate::plan::operation_of;
use crate::state::{CompactStep, StateSpace};
use crate::{MessageRef, RunStep};

/// The messages that a run has sent so far. The `Option` holds a message's interned ID while it is in flight.
#[derive(Clone, Debug, Default)]
pub(crate) struct MessageNames(Vec<(Option<u32>, MessageRef)>);

impl MessageNames {
    /// Adds the messages that the latest step of `space` has sent.
    pub(crate) fn add_sent(&mut self, space: &StateSpace) {
        for &message_id in &space.sent {
            let Envelope { from, to, message } = space.interner.envelope(message_id);
            let first = MessageRef {
                from: *from,
                to: *to,
                kind: message.kind(),
                operation: operation_of(message.cause()).into(),
                earlier_match_count: 0,
            };
            let earlier_match_count = self.0.iter().filter(|(_, sent)| sent.matches(first)).count();
            self.0.push((Some(message_id), MessageRef { earlier_match_count, ..first }));
        }
    }

    /// Takes a step of the search, and returns its name in a run. Returns `None` if its message is not in flight.
    pub(crate) fn take_compact(&mut self, step: CompactStep) -> Option<RunStep> {
        let mut name = |message: u32, stays_in_flight: bool| {
            let (id, name) = self.0.iter_mut().find(|(id, _)| *id == Some(message))?;
            id.take_if(|_| !stays_in_flight);
            Some(*name)
        };
        Some(match step {
            CompactStep::Begin(operation, through) => {
                RunStep::Begin { operation: operation.into(), through }
            }
            CompactStep::Deliver(message) => RunStep::Deliver(name(message, false)?),
            CompactStep::Duplicate(message) => RunStep::Duplicate(name(message, true)?),
            CompactStep::Lose(message) => RunStep::Lose(name(message, false)?),
            CompactStep::Crash(node, is_wiped) => RunStep::Crash { node, is_wiped },
            CompactStep::Timeout => RunStep::Timeout,
        })
    }

    /// Takes a step of a run, and returns its name in the search. Returns `None` if its message is not in flight.
    pub(crate) fn take(&mut self, step: RunStep) -> Option<CompactStep> {
        let mut id = |message: MessageRef, stays_in_flight: bool| {
            let (id, _) = self.0.iter_mut().find(|(_, name)| *name == message)?;
            if stays_in_flight { *id } else { id.take() }
        };
        Some(match step {
            RunStep::Begin { operation, through } => CompactStep::Begin(operation as u8, through),
            RunStep::Deliver(message) => CompactStep::Deliver(id(message, false)?),
            RunStep::Duplicate(message) => CompactStep::Duplicate(id(message, true)?),
            RunStep::Lose(message) => CompactStep::Lose(id(message, false)?),
            RunStep::Crash { node, is_wiped } => CompactStep::Crash(node, is_wiped),
            RunStep::Timeout => CompactStep::Timeout,
        })
    }
}
