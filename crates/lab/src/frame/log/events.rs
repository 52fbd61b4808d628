//! Turns the events that nodes report into lines of the event log.
//!
//! Each description comes with a [`Tone`], which selects the line's icon and colour. The macros `text!` and `count!`
//! translate and format a text. `count!` also chooses between singular and plural, and replaces `#` with the number.
//!
//! A *vote* is a replica's answer that the coordinator counts towards a quorum. In the events, `have` is the number of
//! votes so far. A `dot`, such as A2, is the name of a write.

use ringside_language::{count, text};
use ringside_store::{Event, HintCause, NodeId, Status};

use super::Tone;
use crate::format::{hint_refusal_reason, joined, operation_name, read_result};

/// Describes what a node did and why. Returns `None` for events that the log omits, usually because another line
/// implies them.
pub(crate) fn describe(node: NodeId, event: &Event) -> Option<(Tone, String)> {
    describe_main_step(node, event)
        .or_else(|| describe_extra_step(node, event))
        .or_else(|| describe_background(node, event))
}

/// Describes the main steps of an operation: coordinating it, storing a write, counting votes, and read repair.
/// Returns `None` for any other event.
fn describe_main_step(node: NodeId, event: &Event) -> Option<(Tone, String)> {
    Some(match event {
        Event::Coordinating { operation, key, asked, needed, dot, level, .. } => {
            let operation = operation_name(*operation);
            let asked = joined(asked);
            let text = match dot {
                Some(dot) => text!(
                    "{node} coordinates the {operation} of {key} and names it {dot}: asks {asked}, needs {needed}"
                ),
                None => text!(
                    "{node} coordinates the {operation} of {key}: asks {asked}, needs {needed}"
                ),
            };
            let text = level.map(|level| format!("{text} ({level})")).unwrap_or(text);
            (Tone::Step, text)
        }
        Event::Stored { key, dot, changed: true, siblings: 0 | 1, .. } => {
            (Tone::Step, text!("{node} stored {key} ({dot})"))
        }
        Event::Stored { key, dot, changed: true, siblings, .. } => {
            (Tone::Step, text!("{node} stored {key} ({dot}) as a sibling: {siblings} siblings now"))
        }
        Event::Stored { key, dot, changed: false, .. } => {
            (Tone::Step, text!("{node} already has {dot} of {key}, or a newer version"))
        }
        // `counts` says whether the answer counts towards the quorum.
        Event::Acknowledged { from, counts: false, .. }
        | Event::Answered { from, counts: false, .. }
        | Event::DigestAnswered { from, counts: false, .. } => {
            (Tone::Step, text!("{node} does not need the answer from {from}"))
        }
        Event::Acknowledged { from, have, needed, .. } => {
            let sender = name_or_own_vote(node, *from);
            let votes = describe_vote_count(*have, *needed);
            (Tone::Step, text!("{node} counts {whose}{votes}", whose = sender))
        }
        Event::Answered { from, have, needed, siblings, .. } => {
            let sender = name_or_own_vote(node, *from);
            let read_value = read_result(siblings);
            let votes = describe_vote_count(*have, *needed);
            (
                Tone::Step,
                text!("{node} counts {whose} ({what}){votes}", whose = sender, what = read_value),
            )
        }
        Event::Ignored { from, .. } => {
            (Tone::Step, text!("{node} hears from {from}, but the operation has ended"))
        }
        Event::QuorumMet { have, needed, .. } => {
            (Tone::Success, text!("{node}: quorum met, {have} of {needed} needed"))
        }
        Event::QuorumFailed { have, needed, .. } => {
            (Tone::Failure, text!("{node}: no quorum, {have} of {needed} needed"))
        }
        Event::Repairing { key, replica, siblings, .. } => {
            let dots: Vec<String> =
                siblings.iter().map(|version| version.dot.to_string()).collect();
            let dots = dots.join(", ");
            let text = if *replica == node {
                text!("{node} repairs its own replica of {key}: {dots}")
            } else {
                text!("{node} sends {replica} a read repair for {key}: {dots}")
            };
            (Tone::Repair, text)
        }
        Event::Repaired { key, changed: true, .. } => {
            (Tone::Repair, text!("{node} stored the repair of {key}"))
        }
        _ => return None,
    })
}

/// Describes the less common steps of an operation, such as digest reads, speculative reads and hints.
fn describe_extra_step(node: NodeId, event: &Event) -> Option<(Tone, String)> {
    Some(match event {
        Event::Overloaded { in_progress, .. } => {
            let text = count!(
                *in_progress,
                "{node} refuses: it has # operation in progress",
                "{node} refuses: it has # operations in progress"
            );
            (Tone::Failure, text)
        }
        Event::Truncated { key, dropped, .. } => {
            let dropped = joined(dropped);
            (Tone::Step, text!("{node} truncated the clock of {key}: it dropped {dropped}"))
        }
        Event::DigestAnswered { from, have, needed, .. } => {
            let votes = describe_vote_count(*have, *needed);
            (Tone::Step, text!("{node} counts the digest of {from}{votes}"))
        }
        Event::DigestMismatch { asked, .. } => {
            let asked = joined(asked);
            (Tone::Step, text!("{node}: the digests differ, so it asks {asked} for all versions"))
        }
        Event::Speculating { replica, after, .. } => {
            let text = text!(
                "{node} has waited {after:.1} ms, longer than usual, so it also asks {replica}",
                after = after.as_ms()
            );
            (Tone::Step, text)
        }
        Event::SpeculationWon { replica, .. } => {
            (Tone::Success, text!("{node}: the extra request to {replica} completed the read"))
        }
        // The next three events occur only if keys are linearizable registers. A write first reads a quorum to choose a
        // higher rank (sequence number). A read writes its result back to a quorum.
        Event::Ranked { rank, .. } => {
            (Tone::Step, text!("{node} has read a quorum, and writes at the higher rank {rank}"))
        }
        Event::WritingBack { asked, needed, .. } => {
            let name = |replica: &NodeId| {
                if *replica == node { text!("itself").to_owned() } else { replica.to_string() }
            };
            let receivers = joined(&asked.iter().map(name).collect::<Vec<_>>());
            let text = text!(
                "{node} writes the value back to {to} before it replies: {needed} must hold it",
                to = receivers
            );
            (Tone::Repair, text)
        }
        Event::WroteBack { from, have, needed, .. } => {
            let votes = describe_vote_count(*have, *needed);
            let text = if *from == node {
                text!("{node} holds the value itself{votes}")
            } else {
                text!("{node}: {from} holds the value{votes}")
            };
            (Tone::Repair, text)
        }
        _ => return describe_hint(node, event),
    })
}

/// Describes the events of a new hint: a coordinator asks `holder` to keep a hint for the unavailable replica `target`,
/// and `holder` keeps or refuses the hint.
fn describe_hint(node: NodeId, event: &Event) -> Option<(Tone, String)> {
    Some(match event {
        Event::Hinting { key, target, holder, why, .. } => {
            let why = match why {
                HintCause::Suspected => text!("it suspects {target}"),
                HintCause::Silent => text!("{target} did not acknowledge in time"),
            };
            let text = if *holder == node {
                text!("{node} keeps {key} for {target}: {why}")
            } else {
                text!("{node} asks {holder} to keep {key} for {target}: {why}")
            };
            (Tone::Step, text)
        }
        Event::HintKept { key, target, held, .. } => {
            (Tone::Step, text!("{node} keeps {key} as a hint for {target}: {held} held now"))
        }
        Event::HintRefused { key, target, why, .. } => {
            let why = hint_refusal_reason(*why);
            (Tone::Failure, text!("{node} keeps no hint of {key} for {target}: {why}"))
        }
        _ => return None,
    })
}

/// Describes a node's background work. A *handoff* sends a key to `target`: either a hint (`hint: true`), or the node's
/// own data for a key of which it is no longer a replica.
fn describe_background(node: NodeId, event: &Event) -> Option<(Tone, String)> {
    let text = match event {
        Event::HintsExpired { target, dropped, .. } => {
            let text = count!(
                *dropped,
                "{node} dropped # expired hint for {target}",
                "{node} dropped # expired hints for {target}"
            );
            return Some((Tone::Failure, text));
        }
        Event::HandingOff { key, target, hint: true, .. } => {
            text!("{node} delivers the hint for {key} to {target}")
        }
        Event::HandingOff { key, target, hint: false, .. } => {
            text!("{node} hands {key} over to {target}, because it is no longer a replica")
        }
        Event::AcceptedHandoff { key, from, changed: true, .. } => {
            return Some((Tone::Repair, text!("{node} received {key} from {from}")));
        }
        Event::HandedOff { key, target, hint: true, .. } => {
            text!("{node} deletes its hint, because {target} has {key}")
        }
        Event::HandedOff { key, hint: false, .. } => {
            text!("{node} deletes its own data, because all replicas have {key}")
        }
        Event::Suspected { peer, silent, .. } => {
            let silent = silent.as_ms();
            text!("{node} suspects {peer}: no heartbeat for {silent:.0} ms")
        }
        // The peer has refuted the suspicion by raising its incarnation number, as in the SWIM protocol.
        Event::Recovered { peer, refuted: true } => {
            text!("{node} trusts {peer} again: it has begun a new incarnation")
        }
        Event::Recovered { peer, refuted: false } => {
            text!("{node} trusts {peer} again: a new heartbeat arrived")
        }
        Event::Refuting { peer, incarnation } => {
            text!("{node} hears that {peer} suspects it, and begins incarnation {incarnation}")
        }
        Event::MemberChanged { member, status } => describe_membership(node, *member, *status),
        Event::Expired { key } => text!("{node}: the value of {key} expired"),
        Event::TombstoneCollected { key, .. } => {
            text!("{node} dropped the tombstone of {key}")
        }
        _ => return describe_exchange(node, event).or_else(|| describe_stream(node, event)),
    };
    Some((Tone::Background, text))
}

/// Describes what a node learned about the status of a member. The member may be the node itself.
fn describe_membership(node: NodeId, member: NodeId, status: Status) -> String {
    let status_text = match status {
        Status::Removed if member == node => return text!("{node} hears that it was removed"),
        Status::Joining => text!("joining"),
        Status::Normal => text!("in the ring"),
        Status::Leaving => text!("leaving"),
        Status::Left => text!("out of the ring"),
        Status::Removed => text!("removed"),
    };
    if member == node {
        text!("{node} is {words} now", words = status_text)
    } else {
        text!("{node} learned that {member} is {words}", words = status_text)
    }
}

/// Describes the progress of an anti-entropy exchange.
fn describe_exchange(node: NodeId, event: &Event) -> Option<(Tone, String)> {
    let text = match event {
        Event::ExchangeBegan { peer, ranges, .. } => count!(
            *ranges,
            "{node} compares # Merkle tree with {peer}",
            "{node} compares # Merkle trees with {peer}"
        ),
        Event::HashesCompared { peer, hashes, .. } => {
            let differences = match hashes.iter().filter(|pair| pair.mine != pair.theirs).count() {
                0 => text!("all are equal").to_owned(),
                1 => text!("1 differs").to_owned(),
                differing => text!("{differing} differ"),
            };
            count!(
                hashes.len() as u64,
                "{node} compared # hash pair with {peer}: {which}",
                "{node} compared # hash pairs with {peer}: {which}",
                which = differences
            )
        }
        Event::KeysCompared { peer, differing, same, .. } => {
            let differences = match differing.as_slice() {
                [] => text!("none differs").to_owned(),
                [key] => text!("{key} differs"),
                keys if keys.len() > 4 => {
                    text!("{keys} and more differ", keys = joined(&keys[..4]))
                }
                keys => text!("{keys} differ", keys = joined(keys)),
            };
            count!(
                *same,
                "{node} compared a bucket with {peer}: # equal key, {which}",
                "{node} compared a bucket with {peer}: # equal keys, {which}",
                which = differences
            )
        }
        Event::Exchanged { peer, key, changed: true, .. } => {
            return Some((
                Tone::Repair,
                text!("{node} received {key} from {peer} by anti-entropy"),
            ));
        }
        Event::ExchangeThrottled { left, .. } => count!(
            *left,
            "{node} is throttled, and leaves # key for later",
            "{node} is throttled, and leaves # keys for later"
        ),
        Event::ExchangeEnded { peer, complete: false, .. } => {
            text!("{node} abandons the exchange with {peer}, which does not answer")
        }
        _ => return None,
    };
    Some((Tone::Background, text))
}

/// Describes the progress of streaming, in which a node fetches the keys of a ring range that it is about to own.
fn describe_stream(node: NodeId, event: &Event) -> Option<(Tone, String)> {
    let text = match event {
        Event::StreamBegan { source, resumed: false, .. } => {
            text!("{node} asks {source} for the keys of its new range")
        }
        Event::StreamBegan { source, resumed: true, .. } => {
            text!("{node} resumes fetching a range from {source}")
        }
        Event::Streamed { source, keys, .. } if *keys > 0 => count!(
            *keys,
            "{node} got # key of a range from {source}",
            "{node} got # keys of a range from {source}"
        ),
        // The end of a stream is not logged. Most ranges fit in one message, so a line for the end would double the
        // number of lines.
        _ => return None,
    };
    Some((Tone::Background, text))
}

/// Returns the name of a replica, or "its own vote" if the replica is the coordinator.
fn name_or_own_vote(coordinator: NodeId, replica: NodeId) -> String {
    if coordinator == replica { text!("its own vote").to_owned() } else { replica.to_string() }
}

/// Describes the vote count, as the end of a log line: `: 1 of 2 needed`. A vote beyond the needed number is described
/// as late instead.
fn describe_vote_count(have: u16, needed: u16) -> String {
    if have > needed {
        text!(", after the quorum was met").to_owned()
    } else {
        text!(": {have} of {needed} needed")
    }
}
