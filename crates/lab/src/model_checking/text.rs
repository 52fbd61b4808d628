//! Describes the steps of an interleaving in sentences.

use ringside_language::text;
use ringside_model_checker::{MessageRef, RunStep};
use ringside_sim::MessageKind;
use ringside_store::{NodeId, Operation};

use super::Script;
use crate::format::{Person, client_text, kind_name};

/// Describes a move in a sentence. `is_behind` tells whether a write is on its way to a node.
pub(super) fn describe_step(
    script: &Script,
    chosen: RunStep,
    is_behind: impl Fn(NodeId) -> bool,
) -> String {
    match chosen {
        RunStep::Begin { operation, through: node } => {
            let line = &script.operations[operation];
            let value = client_text(line.value.as_deref().unwrap_or_default());
            let who =
                Person::of(line.client).map_or_else(|| text!("Somebody").to_owned(), Person::name);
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
