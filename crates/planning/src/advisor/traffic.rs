//! The messages of a read and a write, as Ringside's store sends them.

use std::sync::Arc;

use ringside_store::version::{Actor, Context, Dot, Siblings, Version};
use ringside_store::{Instant, Key, Message, NodeId, RequestId, Value};

use super::PerOperation;

/// A typical YCSB key.
const KEY: &str = "user6284781860667377211";

/// Returns the number of messages between nodes. The coordinator is not a replica. It writes to all N replicas and
/// reads from `replicas_asked` of them, and each replica answers.
pub(super) fn messages(n: u16, replicas_asked: u16) -> PerOperation {
    PerOperation { read: 2 * u64::from(replicas_asked), write: 2 * u64::from(n) }
}

/// Returns the total size of these messages for values of `value_bytes`. Each replica is assumed to hold one version,
/// which replaced one earlier version.
pub(super) fn bytes(n: u16, replicas_asked: u16, value_bytes: u32) -> PerOperation {
    let request = RequestId(0);
    let key = Key::new(KEY);
    let dot = Dot { actor: Actor { node: NodeId(0), generation: 0 }, counter: 2 };
    let mut past = Context::new();
    past.insert(Dot { counter: 1, ..dot });
    let written = Instant::ZERO;
    let value = Some(Value::new(""));
    let version = Version { dot, past, rank: 0, written, expires: None, value, state: None };
    let siblings = Siblings::of(Arc::new(version));
    let read = [
        Message::Read { request, key: key.clone(), digest: false },
        Message::ReadAnswer { request, siblings: siblings.clone() },
    ];
    let write = [Message::Write { request, key, dot, siblings }, Message::WriteAck { request }];
    let total_bytes = |messages: [Message; 2], replicas: u16| {
        let bytes = messages.iter().filter_map(Message::operation_bytes).sum::<u64>();
        u64::from(replicas) * (bytes + u64::from(value_bytes))
    };
    PerOperation { read: total_bytes(read, replicas_asked), write: total_bytes(write, n) }
}
