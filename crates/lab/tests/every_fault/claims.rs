//! Every sentence that "Why?" and the caption may say of the script, with the facts that make it true.

use ringside_sim::{Endpoint, Entry, EntryKind, Intervention, Loss, MessageKind, Outcome};
use ringside_store::{Duration, Event, NodeId, Response, Status};

use super::facts::Facts;
use super::facts::Leg::{Reply, Request};
use super::nodes;

/// The forms of a sentence, separated by `|` and with `*` for each part that varies, and the check of these parts.
type Claim = (&'static str, fn(&Facts<'_>, &[&str]) -> bool);

/// Whether a sentence is true, or `None` if it is unknown.
pub(super) fn check(sentence: &str, facts: &Facts<'_>) -> Option<bool> {
    [VOTES, CAUSES, WRITES, READS, REPAIRS, FAULTS].into_iter().flatten().find_map(
        |(forms, is_true)| {
            Some(is_true(facts, &forms.split('|').find_map(|form| parts(sentence, form))?))
        },
    )
}

/// Whether a text names a node.
pub(super) fn names(text: &str, node: NodeId) -> bool {
    text.replace("A partition", "").split([' ', ',', '.']).any(|word| word == node.to_string())
}

fn parts<'text>(text: &'text str, form: &str) -> Option<Vec<&'text str>> {
    if !form.starts_with('*') && text.as_bytes().first() != form.as_bytes().first() {
        return None;
    }
    let mut fixed = form.split('*');
    let mut rest = text.strip_prefix(fixed.next()?)?;
    let Some(end) = fixed.next_back() else { return rest.is_empty().then(Vec::new) };
    rest = rest.strip_suffix(end)?;
    let mut found = Vec::new();
    for separator in fixed {
        let (part, after) = rest.split_once(separator)?;
        found.push(part);
        rest = after;
    }
    found.push(rest);
    Some(found)
}

fn node(name: &str) -> NodeId {
    name.parse().unwrap_or_else(|_| panic!("{name:?} is no node"))
}

/// Whether something holds for all nodes that a list names.
fn all(list: &str, holds: impl Fn(NodeId) -> bool) -> bool {
    list.replace(" and ", ", ")
        .split(", ")
        .filter(|item| !item.ends_with("more"))
        .map(node)
        .all(holds)
}

/// Whether a list has exactly these nodes.
fn are(list: &str, wanted: &[NodeId]) -> bool {
    all(list, |node| wanted.contains(&node))
        && (wanted.len() > 3 || wanted.iter().all(|node| names(list, *node)))
}

fn is(digits: &str, number: impl Into<usize>) -> bool {
    digits.parse() == Ok(number.into())
}

const VOTES: &[Claim] = &[
    ("Ann writes yellow|Ben reads", |facts, _| facts.outcome.is_none()),
    ("Ann’s write succeeds", |facts, _| facts.has_succeeded()),
    ("Ann’s write succeeds after *", |facts, _| facts.has_succeeded()),
    ("The * waited for *, the slowest replica", |facts, parts| {
        facts.voters.len() == 3 && facts.voters.last() == Some(&node(parts[1]))
    }),
    ("The write waited for *|The read waited for *", |facts, parts| {
        facts.voters.last() == Some(&node(parts[0]))
    }),
    ("The request waited in vain for *", |facts, parts| {
        !facts.has_quorum() && all(parts[0], |node| !facts.voters.contains(&node))
    }),
    ("* fails", |facts, _| {
        matches!(
            facts.outcome,
            Some(Outcome::Refused | Outcome::Answered(Response::Unavailable { .. }))
        )
    }),
    ("* gets no answer", |facts, _| matches!(facts.outcome, Some(Outcome::Silence))),
    ("The quorum is * *", |facts, parts| {
        is(
            parts[0],
            facts.coordinator.map_or(facts.lab.cluster().quorum().w().into(), |_| facts.needed),
        )
    }),
    (
        "* has answered|* have answered|* has confirmed|* have confirmed|* confirmed it|The answer came from *|* answered",
        |facts, parts| are(parts[0], &facts.voters),
    ),
    ("* needed * vote*, and got *|* needs * vote*, and has * so far", |facts, parts| {
        is(parts[1], facts.needed) && is(parts[3], facts.voters.len()) && !facts.has_quorum()
    }),
    (
        "It got * of the * votes that it needs|It got * of the * vote that it needs|It got * of * votes",
        |facts, parts| is(parts[0], facts.voters.len()) && is(parts[1], facts.needed),
    ),
    ("It got * of * votes, but * ha* kept the value", |facts, parts| {
        is(parts[0], facts.voters.len())
            && is(parts[1], facts.needed)
            && all(parts[2], |node| facts.keeps_yellow(node))
    }),
    ("No fallback voted for *, which the coordinator did not suspect yet", |facts, parts| {
        let was_asked = |node| {
            facts.entries.iter().any(|entry| matches!(entry.kind, EntryKind::Sent { message, .. } if message.to == Endpoint::Node(node)))
        };
        !facts.has_quorum()
            && all(parts[0], |node| was_asked(node) && !facts.voters.contains(&node))
    }),
    ("Too few fallbacks were left that could vote", |facts, _| facts.asked.len() < facts.needed),
    ("* needed * vote*, but too few replicas could be asked", |facts, parts| {
        is(parts[1], facts.needed) && facts.asked.len() < facts.needed
    }),
    ("* has its quorum, but the reply has not arrived yet", |facts, _| {
        facts.has_quorum() && facts.outcome.is_none()
    }),
    (
        "* reached its quorum, but no reply reached * in time|The answer did not reach the client in time",
        |facts, _| facts.has_quorum() && !facts.has_succeeded(),
    ),
    (
        "No node has begun to coordinate the request yet|No node began to coordinate it in time",
        |facts, _| facts.coordinator.is_none(),
    ),
    ("Every node that the client tried was down or full", |facts, _| {
        matches!(facts.outcome, Some(Outcome::Refused))
    }),
    ("The coordinator did not wait for *|It did not wait for *", |facts, parts| {
        facts.has_quorum()
            && all(parts[0], |node| facts.asked.contains(&node) && !facts.voters.contains(&node))
    }),
    ("* came late, after the quorum", |facts, parts| {
        all(parts[0], |node| {
            let has_come =
                facts.loss(Reply, node).is_none() && !facts.was_pending(Reply, node, u64::MAX);
            facts.has_stored(node) && has_come && !facts.voters.contains(&node)
        })
    }),
    (
        "While the key moves to a new replica, a write needs * votes instead of W = *",
        |facts, parts| {
            let is_moving = facts
                .struck_at(|fault| {
                    matches!(fault, Intervention::Leave(_) | Intervention::Remove { .. })
                })
                .is_some();
            is_moving
                && is(parts[0], facts.write().needed)
                && is(parts[1], facts.lab.cluster().quorum().w())
        },
    ),
];

const CAUSES: &[Claim] = &[
    ("The coordinator * crashed before it had a quorum", |facts, parts| {
        facts.dead_coordinator() == Some(node(parts[0]))
    }),
    ("The coordinator * was paused before it had a quorum", |facts, parts| {
        facts.coordinator == Some(node(parts[0]))
            && facts.node(node(parts[0])).paused
            && !facts.has_quorum()
    }),
    ("* was down|* were down", |facts, parts| {
        all(parts[0], |node| facts.loss(Request, node) == Some(Loss::Down))
    }),
    ("A partition kept it from reaching *", |facts, parts| {
        all(parts[0], |node| facts.loss(Request, node) == Some(Loss::Cut))
    }),
    ("The request to * was lost|The requests to * were lost", |facts, parts| {
        all(parts[0], |node| facts.loss(Request, node).is_some())
    }),
    ("* replied, but a partition blocked the *", |facts, parts| {
        all(parts[0], |node| facts.loss(Reply, node) == Some(Loss::Cut))
    }),
    ("* replied, but the * lost", |facts, parts| {
        all(parts[0], |node| facts.loss(Reply, node).is_some())
    }),
    ("* replied, but the * late|* replied, but the * still under way", |facts, parts| {
        all(parts[0], |node| facts.was_pending(Reply, node, facts.end))
    }),
    ("* replied, but no coordinator was left to count the *", |facts, parts| {
        let has_stopped = |node| {
            facts.dead_coordinator().is_some() || facts.loss(Reply, node) == Some(Loss::Down)
        };
        all(parts[0], |node| {
            has_stopped(node) && facts.was_sent(Reply, node) && !facts.voters.contains(&node)
        })
    }),
    ("The request was not handled by * in time|No vote has come from * yet", |facts, parts| {
        all(parts[0], |node| facts.was_pending(Request, node, facts.end))
    }),
    ("No vote came from * in time|No vote came from *", |facts, parts| {
        all(parts[0], |node| facts.asked.contains(&node) && !facts.voters.contains(&node))
    }),
    ("The hint had not reached *", |facts, parts| {
        all(parts[0], |node| {
            facts.was_pending(Request, node, facts.end) || facts.loss(Request, node).is_some()
        })
    }),
    ("The coordinator suspected *, and sent no request there", |facts, parts| {
        all(parts[0], |node| !facts.was_sent(Request, node) && !facts.node(node).up)
    }),
    ("The request did not get through to *", |facts, parts| {
        facts.entries.iter().any(|entry| matches!(entry.kind, EntryKind::Lost { message, .. } if message.kind == MessageKind::Request && message.to == Endpoint::Node(node(parts[0]))))
    }),
];

const WRITES: &[Claim] = &[
    ("The write carried the context of blue, which it replaces", |facts, _| {
        let key = facts.lab.key(super::KEY);
        let has_siblings =
            |node| facts.node(node).disk.get(&key).is_some_and(|held| held.len() > 1);
        facts.write().has_succeeded() && !nodes().any(has_siblings)
    }),
    ("* stored yellow, so Ann’s write succeeded with W = *", |facts, parts| {
        let write = facts.write();
        write.has_succeeded()
            && are(parts[0], &write.voters)
            && is(parts[1], facts.lab.cluster().quorum().w())
    }),
    ("* stored yellow, so Ann’s write succeeded", |facts, parts| {
        facts.write().has_succeeded() && are(parts[0], &facts.write().voters)
    }),
    (
        "Ann’s write of yellow succeeded with a sloppy quorum: the fallback * voted|Sloppy quorum: the fallback * counts as a vote",
        |facts, parts| {
            let write = facts.write();
            write.voters.contains(&node(parts[0])) && !write.has_stored(node(parts[0]))
        },
    ),
    (
        "* stored yellow anyway, so a later read may see it|The write is not undone on *",
        |facts, parts| all(parts[0], |node| facts.keeps_yellow(node)),
    ),
    (
        "In the end, no replica kept yellow|The write was confirmed, and is lost|No replica has it any more",
        |facts, _| facts.replicas().into_iter().all(|node| !facts.keeps_yellow(node)),
    ),
    ("It was the only node that held *", |facts, _| {
        nodes().all(|node| !facts.keeps_yellow(node))
            && nodes().any(|node| {
                facts
                    .write()
                    .event_at(node, |event| {
                        matches!(event, Event::Stored { .. } | Event::HintKept { .. })
                    })
                    .is_some()
            })
    }),
    ("A partition kept yellow from reaching *", |facts, parts| {
        all(parts[0], |node| facts.write().loss(Request, node) == Some(Loss::Cut))
    }),
    ("* was down when yellow arrived|* were down when yellow arrived", |facts, parts| {
        all(parts[0], |node| facts.write().loss(Request, node) == Some(Loss::Down))
    }),
    ("The network lost yellow on its way to *", |facts, parts| {
        all(parts[0], |node| facts.write().loss(Request, node) == Some(Loss::Chance))
    }),
    ("On its way to *, yellow was dropped on purpose", |facts, parts| {
        all(parts[0], |node| facts.write().loss(Request, node) == Some(Loss::Dropped))
    }),
    (
        "* seemed to be down, so yellow was not sent there|* was not among the replicas that yellow was sent to",
        |facts, parts| all(parts[0], |node| !facts.write().asked.contains(&node)),
    ),
];

const READS: &[Claim] = &[
    (
        "A, B and C stored blue, so the write succeeded with W = 3|D was not among the replicas that blue was sent to",
        |facts, _| facts.result() == Some("nothing"),
    ),
    ("Both know yellow", |facts, _| {
        facts.result() == Some("yellow") && facts.write().has_succeeded()
    }),
    ("The read gets *, a stale value|The read gets *, and misses a write", |facts, parts| {
        facts.result() == Some(parts[0])
            && (parts[0] == "nothing" || parts[0] == "blue" && facts.write().has_succeeded())
    }),
    (
        "The read gets yellow, from the write that failed|Ann’s write of yellow failed, but a failed write is not undone",
        |facts, _| {
            facts.result() == Some("yellow")
                && matches!(
                    facts.write().outcome,
                    Some(Outcome::Answered(Response::Unavailable { .. }))
                )
        },
    ),
    (
        "The read gets yellow, from the write that got no answer|Ann’s write of yellow got no reply, but it was stored",
        |facts, _| {
            facts.result() == Some("yellow")
                && matches!(facts.write().outcome, Some(Outcome::Silence))
        },
    ),
    (
        "A failed write is not undone*|A write without an answer can still take effect",
        |facts, _| !facts.write().has_succeeded(),
    ),
    ("The read gets *", |facts, parts| {
        facts.result() == Some(parts[0]) && (parts[0] == "yellow" || !facts.write().has_succeeded())
    }),
    (
        "Ben’s read needed R = * answer*, and * was first|Ben’s read needed R = * answer*, and * were first",
        |facts, parts| {
            is(parts[0], facts.lab.cluster().quorum().r()) && are(parts[2], &facts.voters)
        },
    ),
    ("* write of * was the last to succeed before the read", |facts, parts| {
        (parts[1] == "yellow") == facts.write().has_succeeded()
    }),
    ("No recent write of the key had succeeded before the read", |facts, _| {
        !facts.write().has_succeeded()
    }),
    ("When * answered, yellow was still on its way there", |facts, parts| {
        all(parts[0], |node| facts.write().was_pending(Request, node, facts.answered_at(node)))
    }),
    ("* answered *, but * has a newer version", |facts, parts| {
        facts.answer_of(node(parts[0])) == Some(parts[1])
            && facts.answer_of(node(parts[2])) == facts.result()
    }),
    ("The newer value, from *, wins", |facts, parts| {
        all(parts[0], |node| facts.answer_of(node) == facts.result())
    }),
    ("The last write was not on * when the read arrived", |facts, parts| {
        all(parts[0], |node| facts.answer_of(node).is_some_and(|value| value != "yellow"))
    }),
    ("Nothing is lost: yellow is still on its way to *", |facts, parts| {
        let cuts = facts.lab.cluster().cuts();
        let is_open = |node| {
            facts.node(node).up
                && facts.coordinator.is_some_and(|from| !cuts.contains(&(from, node)))
        };
        all(parts[0], |node| facts.write().was_pending(Request, node, u64::MAX) && is_open(node))
    }),
];

const REPAIRS: &[Claim] = &[
    ("Read repair: * sends * the version that it lacks", |facts, parts| {
        facts.value_at(node(parts[1])) != "yellow"
    }),
    ("* has updated *, which now has *", |facts, parts| facts.value_at(node(parts[1])) == parts[2]),
    ("A read has reached replicas that differed", |facts, _| {
        let is_repairing =
            |node| facts.event_at(node, |event| matches!(event, Event::Repairing { .. })).is_some();
        // The newer version may still be on its way to the coordinator.
        let is_behind = |node| facts.answer_of(node).is_some_and(|value| value != "yellow");
        nodes().any(is_repairing) || facts.coordinator.is_some_and(is_behind)
    }),
    ("Read repair has updated *", |facts, parts| {
        all(parts[0], |node| facts.value_at(node) == "yellow")
    }),
    ("Read repair: * sends * the versions that they lack", |facts, parts| {
        all(parts[1], |node| facts.value_at(node) != "yellow")
    }),
    ("Hinted handoff: hints are kept for *", |facts, parts| {
        all(parts[0], |node| {
            nodes().any(|holder| {
                facts.node(holder).disk.hints().targets().any(|(target, _)| target == node)
            })
        })
    }),
    ("Hinted handoff: * asks * to keep the write as a hint", |facts, parts| {
        facts.write().was_sent(Request, node(parts[1]))
    }),
    (
        "Hinted handoff: * keeps a hint for *|Hinted handoff: * delivers its hint to *",
        |facts, parts| {
            facts
                .node(node(parts[0]))
                .disk
                .hints()
                .targets()
                .any(|(target, _)| target == node(parts[1]))
        },
    ),
    ("Hinted handoff: * has received a hint that it did not need", |facts, parts| {
        facts.value_at(node(parts[0])) == "yellow"
    }),
    ("The hint is delivered once its replica can be reached", |facts, _| {
        facts.lab.cluster().settings().hints.on
    }),
    ("A hint is no vote without a sloppy quorum", |facts, _| {
        let write = facts.write();
        let is_hinting = |entry: &&Entry| {
            matches!(entry.kind, EntryKind::Node { event: Event::Hinting { .. }, .. })
        };
        !facts.lab.cluster().settings().quorum.sloppy
            && !write.has_quorum()
            && write.entries.iter().any(is_hinting)
            && write.voters.iter().all(|voter| facts.replicas().contains(voter))
    }),
    ("* has kept a write that * had not confirmed", |facts, parts| {
        !facts.write().voters.contains(&node(parts[1]))
    }),
    ("Only * has yellow, as a hint|Only * have yellow, as hints", |facts, parts| {
        let mut keepers = facts.lab.members();
        keepers.retain(|node| facts.keeps_yellow(*node));
        are(parts[0], &keepers) && keepers.iter().all(|node| facts.value_at(*node) != "yellow")
    }),
    ("Every replica has *", |facts, parts| {
        facts.replicas().into_iter().all(|node| facts.value_at(node) == parts[0])
    }),
    ("* is stale, and no node has a hint for it", |facts, parts| {
        let stale = node(parts[0]);
        facts.value_at(stale) != "yellow"
            && nodes().all(|holder| {
                facts.node(holder).disk.hints().targets().all(|(target, _)| target != stale)
            })
    }),
    ("* is stale, and its hint is on *, which is down", |facts, parts| {
        let holder = facts.node(node(parts[1]));
        !holder.up && holder.disk.hints().targets().any(|(target, _)| target == node(parts[0]))
    }),
    (
        "* is stale: it lacks the newest version|* are stale: they lack the newest version|* is stale too|* are stale too",
        |facts, parts| {
            all(parts[0], |node| {
                facts.value_at(node) != "yellow"
                    && (facts.write().has_succeeded() || facts.value_at(node) != "blue")
            })
        },
    ),
    ("* lack* a failed write", |facts, parts| {
        !facts.write().has_succeeded() && all(parts[0], |node| facts.value_at(node) == "blue")
    }),
    ("* lack* the newest version", |facts, parts| {
        all(parts[0], |node| facts.value_at(node) != "yellow")
    }),
];

const FAULTS: &[Claim] = &[
    ("* is down", |facts, parts| !facts.node(node(parts[0])).up),
    ("Its disk stays", |facts, _| {
        facts.struck_at(|fault| matches!(fault, Intervention::Wipe(_))).is_none()
    }),
    ("* is down, and its disk is empty", |facts, parts| {
        !facts.node(node(parts[0])).up && facts.value_at(node(parts[0])) == "nothing"
    }),
    ("* is back", |facts, parts| facts.node(node(parts[0])).up),
    ("* is paused: it keeps its memory and handles nothing", |facts, parts| {
        facts.node(node(parts[0])).paused
    }),
    ("* is overloaded: messages queue, and each takes 250 ms more", |facts, parts| {
        facts.node(node(parts[0])).slow_by > Duration::ZERO
    }),
    ("A quorum does not wait for a slow replica, but the clients of that node do", |facts, _| {
        let fast = facts
            .replicas()
            .into_iter()
            .map(|node| facts.node(node))
            .filter(|view| view.up && view.slow_by == Duration::ZERO);
        fast.count() >= facts.lab.cluster().quorum().w().into()
    }),
    ("The clock of * is 1 s ahead", |facts, parts| {
        facts.node(node(parts[0])).clock.skew_us == 1_000_000
    }),
    ("Vector clocks do not use the time of day", |facts, _| {
        facts.lab.cluster().settings().order() == ringside_store::settings::Order::Dotted
    }),
    ("* is leaving, and hands over its keys", |facts, parts| {
        facts.node(node(parts[0])).disk.status() == Status::Leaving
    }),
    ("* has left the ring", |facts, parts| facts.node(node(parts[0])).disk.status().is_gone()),
    ("* is removed from the ring, with its disk", |facts, parts| {
        facts.struck_at(|fault| matches!(fault, Intervention::Remove { node: removed, .. } if *removed == node(parts[0]))).is_some()
    }),
    (
        "The replicas of “colour” are now *|The replicas of “colour” are still *",
        |facts, parts| are(parts[0], &facts.replicas()),
    ),
    ("Without *, no * of this key can reach its quorum", |facts, parts| {
        let running = facts.replicas().into_iter().filter(|node| facts.node(*node).up);
        all(parts[0], |node| !facts.node(node).up)
            && running.count() < facts.lab.cluster().quorum().w().into()
    }),
    ("Not all nodes have noticed that yet", |facts, _| facts.lab.is_fault_unnoticed()),
    ("No heartbeat gets across, so the sides suspect each other", |facts, _| {
        !facts.lab.is_fault_unnoticed()
    }),
    ("A partition: Ann reaches * of 3 replicas, and Ben *", |facts, parts| {
        let is_reached = |node: &&NodeId| {
            facts.replicas().contains(node) && facts.node(**node).up && !facts.node(**node).paused
        };
        let count = |side: &[NodeId]| side.iter().filter(is_reached).count();
        facts.lab.sides().iter().zip(parts).all(|(side, digits)| is(digits, count(side)))
    }),
    ("The link from * to * is cut", |facts, parts| {
        facts.lab.cluster().cuts().contains(&(node(parts[0]), node(parts[1])))
    }),
    ("The link from * to * still works", |facts, parts| {
        !facts.lab.cluster().cuts().contains(&(node(parts[0]), node(parts[1])))
    }),
    (
        "The link from * to * is clogged: messages wait|The link from * to * takes 250ms longer|The link from * to * loses 100.0% of its messages",
        |facts, parts| {
            let is_on_link = |fault: &Intervention| match *fault {
                Intervention::Clog { from, to }
                | Intervention::SlowLink { from, to, .. }
                | Intervention::LossyLink { from, to, .. } => {
                    [from, to] == [node(parts[0]), node(parts[1])]
                }
                _ => false,
            };
            facts.struck_at(is_on_link).is_some()
        },
    ),
    ("The message from * to * is held", |facts, _| {
        facts.lab.in_flight().any(|flight| flight.held.is_some())
    }),
    ("The message from * to * was dropped", |facts, _| {
        facts
            .lab
            .journal(0..u64::MAX)
            .any(|entry| matches!(entry.kind, EntryKind::Lost { why: Loss::Dropped, .. }))
    }),
    ("The message from * to * was duplicated", |facts, _| {
        facts.struck_at(|fault| matches!(fault, Intervention::Duplicate { .. })).is_some()
    }),
    ("The message from * to * is delayed by 250 ms", |facts, _| {
        facts.struck_at(|fault| matches!(fault, Intervention::Delay { .. })).is_some()
    }),
];
