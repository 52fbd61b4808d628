//! Describes the steps of an interleaving in sentences.

use ringside_language::text;
use ringside_model_checker::{MessageRef, RunStep};
use ringside_sim::{Contents, MessageKind};
use ringside_store::{NodeId, Operation};

use super::{Replay, SentMessage};
use crate::format::{client_text, kind_name};

impl SentMessage {
    /// Describes what the message carries, as the object of a sentence.
    pub fn describe_contents(&self) -> String {
        let contents = match &self.contents {
            Contents::Value(value) => client_text(value.as_str()),
            Contents::Siblings(..) => text!("siblings").to_owned(),
            Contents::Question => text!("a question").to_owned(),
            Contents::Acknowledgement => text!("a confirmation").to_owned(),
            _ => text!("no value").to_owned(),
        };
        match self.name.kind {
            MessageKind::Repair => text!("{contents} as a repair"),
            MessageKind::Hint => text!("{contents} as a hint"),
            MessageKind::ReadAnswer => text!("the answer {contents}"),
            _ => contents,
        }
    }
}

/// Describes the step that a replay is about to make, in a sentence.
pub(super) fn describe_step(replay: &Replay, chosen: RunStep) -> String {
    let puzzle = &replay.puzzle;
    let is_behind = |node: NodeId| {
        let mut waiting = replay.messages.iter().filter(|message| message.ended_in.is_none());
        waiting.any(|message| message.name.kind == MessageKind::Write && message.name.to == node)
    };
    let has_goal = puzzle.requests().iter().any(|request| request.wanted.is_some());
    // A puzzle can have many requests, so a delivery names its request.
    if let RunStep::Deliver(name) = chosen
        && let Some(message) = replay.message(name)
        && has_goal
    {
        return text!(
            "{to} gets {contents} from {from}, for {request}.",
            to = name.to,
            contents = message.describe_contents(),
            from = name.from,
            request = puzzle.request_name(name.operation)
        );
    }
    if chosen == RunStep::Timeout && has_goal {
        return text!("Time passes, and the open requests time out.").to_owned();
    }
    match chosen {
        RunStep::Begin { operation, through: node } => {
            let line = &puzzle.requests()[operation];
            let value = client_text(line.value.as_deref().unwrap_or_default());
            let who = puzzle.person(operation);
            match line.operation {
                Operation::Delete => text!("A delete goes through {node}."),
                Operation::Get if is_behind(node) => {
                    text!("{who} reads through {node}, before the write reaches it.")
                }
                Operation::Get => text!("{who} reads through {node}."),
                _ => text!("{who} writes {value} through {node}."),
            }
        }
        RunStep::Deliver(MessageRef { from, to, kind, .. }) => match kind {
            MessageKind::Write => text!("The write reaches {to}."),
            MessageKind::WriteAck => text!("{from} confirms the write to {to}."),
            MessageKind::Read | MessageKind::Digest if is_behind(to) => {
                text!("{to} answers before the write reaches it.")
            }
            MessageKind::Read | MessageKind::Digest => text!("{to} answers {from}."),
            MessageKind::ReadAnswer | MessageKind::DigestAnswer => {
                text!("The answer of {from} reaches {to}.")
            }
            MessageKind::Hint => text!("{to} keeps the write in place of a replica."),
            _ => text!("A message from {from} reaches {to}: {kind}.", kind = kind_name(kind)),
        },
        RunStep::Duplicate(MessageRef { from, to, kind, .. }) => {
            text!(
                "A duplicate of a message from {from} reaches {to}: {kind}.",
                kind = kind_name(kind)
            )
        }
        RunStep::Lose(MessageRef { from, to, kind, .. }) => {
            text!("A message from {from} to {to} is lost: {kind}.", kind = kind_name(kind))
        }
        RunStep::Crash { node, is_wiped: false } => text!("{node} crashes and restarts."),
        RunStep::Crash { node, is_wiped: true } => text!("{node} loses its disk and restarts."),
        RunStep::Timeout => text!("No message arrives until all requests time out.").to_owned(),
    }
}
