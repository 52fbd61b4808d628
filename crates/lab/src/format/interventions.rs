//! Describes interventions: changes to the cluster from outside, such as a crash, a partition or a new setting.
//!
//! `text!` is like `format!`, but translates its text. In `text!("..." in "link")`, the second string tells translators
//! where the text is used. `count!` picks the singular or the plural text, and replaces `#` with the number.

use ringside_language::{count, number, text};
use ringside_random::Latency;
use ringside_sim::{ClockSkew, CoordinatorChoice, Intervention, Legs, MessageId, Regions, Service};
use ringside_store::{Duration, NodeId, Settings};

use super::{describe_levels, joined, list, setting_changes};

/// Describes an intervention in a clause, such as "B restarted from its disk".
pub fn describe_intervention(intervention: &Intervention) -> String {
    match intervention {
        Intervention::Settings(settings) => describe_settings(settings),
        other => summarise_intervention(other),
    }
}

/// Like [`describe_intervention`], but does not list settings. The code for that list is too large for the first screen.
#[expect(clippy::too_many_lines, reason = "one arm for each intervention")]
pub(crate) fn summarise_intervention(intervention: &Intervention) -> String {
    match intervention {
        Intervention::Crash(node) => text!("{node} crashed: its memory is lost, its disk stays"),
        Intervention::Restart(node) => text!("{node} restarted from its disk"),
        Intervention::Wipe(node) => text!("{node} stopped and lost its disk"),
        Intervention::Pause(node) => {
            text!("{node} is paused: it keeps its memory and handles nothing")
        }
        Intervention::Resume(node) => text!("{node} resumed"),
        Intervention::Slow { node, by: Duration::ZERO } => {
            text!("{node} is no longer overloaded")
        }
        Intervention::Slow { node, by } => text!("{node} takes {by} longer for each message"),
        Intervention::Clock { node, skew } if *skew == ClockSkew::default() => {
            text!("{node}'s wall clock is correct")
        }
        Intervention::Clock { node, skew: ClockSkew { skew_us, drift_ppm } } => text!(
            "{node}'s wall clock is off by {skew} and drifts by {drift_ppm} parts per million",
            skew = signed_duration(*skew_us)
        ),
        Intervention::Join(node) => text!("{node} is told to join the cluster"),
        Intervention::Leave(node) => text!("{node} is told to leave the cluster"),
        Intervention::Remove { node, by } => text!("{by} is told that {node} is gone permanently"),
        Intervention::Cut(links) => {
            text!("the network was cut: {links} blocked", links = describe_links(links))
        }
        Intervention::Heal => text!("the network healed: no link is blocked").to_owned(),
        // Unlike `Heal`, this heals only the listed links.
        Intervention::Mend(links) => {
            text!("{links} healed", links = describe_links(links))
        }
        Intervention::Clog { from, to } => {
            text!("the link from {from} to {to} is clogged: messages wait")
        }
        Intervention::Unclog { from, to, released } => count!(
            released.len() as u64,
            "the link from {from} to {to} is unclogged: # message had waited",
            "the link from {from} to {to} is unclogged: # messages had waited"
        ),
        _ if let Some((node, by)) = intervention.slowed_sender() => match by {
            Duration::ZERO => text!("{node} is no longer slow"),
            _ => text!(
                "{node} is slow: its messages take {time} longer",
                time = super::configured_duration(by)
            ),
        },
        Intervention::SlowLink { from, to, by: Duration::ZERO } => {
            text!("the link from {from} to {to} is back at its normal speed")
        }
        Intervention::SlowLink { from, to, by } => {
            text!("the link from {from} to {to} takes {by} longer")
        }
        Intervention::LossyLink { from, to, share: None } => {
            text!("the link from {from} to {to} is back at its normal loss rate")
        }
        Intervention::LossyLink { from, to, share: Some(share) } => {
            let share = share * 100.0;
            text!("the link from {from} to {to} loses {share:.1}% of its messages")
        }
        Intervention::Swizzle { nodes, every } => text!(
            "a swizzle begins: {nodes} are isolated one by one, {every} apart, and then reconnected",
            nodes = joined(nodes)
        ),
        Intervention::HoldHints => text!("hints are delivered only on request").to_owned(),
        Intervention::DeliverHints => text!("the nodes are told to deliver their hints").to_owned(),
        Intervention::Sync(node, peer) => {
            text!("{node} is told to compare its Merkle trees with those of {peer}")
        }
        Intervention::Hold(MessageId(id)) => text!("message {id} is held"),
        Intervention::Release(MessageId(id), _) => text!("message {id} is released"),
        Intervention::Duplicate { message: MessageId(id), copy: MessageId(duplicate) } => {
            text!("message {id} is duplicated as message {copy}", copy = duplicate)
        }
        Intervention::Delay { message: MessageId(id), by, .. } => {
            text!("message {id} takes {by} longer")
        }
        Intervention::Latency(latency) => {
            text!("messages between nodes now take {time}", time = describe_mean_latency(latency))
        }
        Intervention::Legs(legs) => describe_legs(legs),
        Intervention::Regions(Some(Regions { count, apart })) if *count > 1 => {
            text!(
                "the nodes are in {count} data centres, and a message between them takes {apart} longer"
            )
        }
        Intervention::Regions(_) => text!("all nodes are in one data centre").to_owned(),
        Intervention::Loss(share) => {
            text!("{share:.1}% of messages between nodes are lost now", share = share * 100.0)
        }
        Intervention::Duplication(share) => {
            text!("{share:.1}% of messages between nodes arrive twice now", share = share * 100.0)
        }
        Intervention::Reordering(share) => {
            text!(
                "{share:.1}% of messages between nodes are delayed a second time now",
                share = share * 100.0
            )
        }
        // Chaos injects random faults, with an intensity from 0 to 1.
        Intervention::Chaos(intensity) if *intensity > 0.0 => {
            text!(
                "chaos is at {dial}: faults strike at random",
                dial = number(&intensity.to_string())
            )
        }
        Intervention::Chaos(_) => text!("chaos is off, and its faults end").to_owned(),
        Intervention::Quorum(quorum) => {
            let n = quorum.n();
            let r = quorum.r();
            let w = quorum.w();
            text!("N, R, W are now {n}, {r}, {w}")
        }
        Intervention::Levels { levels, .. } => {
            text!("the consistency levels are now: {levels}", levels = describe_levels(*levels))
        }
        Intervention::Load(None) => text!("the traffic is off").to_owned(),
        Intervention::Load(Some(workload)) => text!(
            "the traffic is on: {rate} operations a second, {reads:.0}% of them reads",
            rate = number(&workload.rate.to_string()),
            reads = workload.read_share * 100.0
        ),
        Intervention::Service(Service { time: Some(time), mailbox, .. }) => text!(
            "a node takes {ms:.1} ms per message on average, and can queue {mailbox}",
            ms = time.mean_us() / 1e3
        ),
        Intervention::Service(_) => text!("nodes handle messages instantly").to_owned(),
        Intervention::Coordinator(choice) => {
            text!("clients ask {node}", node = describe_coordinator_choice(*choice))
        }
        Intervention::Settings(_) => text!("the store’s settings have changed").to_owned(),
        Intervention::Planned { at, what } => {
            text!("scheduled for {at}: {what}", at = number(&at.to_string()))
        }
        Intervention::Cancelled(what) => text!("no longer scheduled: {what}"),
        Intervention::Refused(reason) => {
            text!("a scheduled command was refused: {reason}")
        }
    }
}

/// Describes which node clients choose as the coordinator.
pub fn describe_coordinator_choice(choice: CoordinatorChoice) -> &'static str {
    match choice {
        CoordinatorChoice::Replica => text!("one of the key's replicas"),
        CoordinatorChoice::Any => text!("any node" in "clients ask"),
        CoordinatorChoice::Fixed => text!("one node each, always the same"),
        CoordinatorChoice::Fastest => text!("the replica that answered first last time"),
        CoordinatorChoice::Apart => text!("a node that is not a replica of the key"),
    }
}

/// Describes one or two links by their ends, as in "A to B". For any other number, gives only the count: "6 links".
pub(crate) fn describe_links(links: &[(NodeId, NodeId)]) -> String {
    if links.is_empty() || links.len() > 2 {
        return text!("{count} links", count = links.len());
    }
    let names: Vec<String> =
        links.iter().map(|(from, to)| text!("{from} to {to}" in "link")).collect();
    list(&names)
}

/// Describes the latency of each leg that overrides the network's latency. A leg is one of four kinds of message: a
/// write (`w`), its acknowledgement (`a`), a read (`r`) and its answer (`s`).
fn describe_legs(legs: &Legs) -> String {
    let describe_leg = |leg: &Option<Latency>| leg.as_ref().map(describe_mean_latency);
    let leg_texts = [
        describe_leg(&legs.w).map(|time| text!("writes take {time}")),
        describe_leg(&legs.a).map(|time| text!("their acknowledgements {time}")),
        describe_leg(&legs.r).map(|time| text!("reads {time}")),
        describe_leg(&legs.s).map(|time| text!("their answers {time}")),
    ];
    let leg_texts: Vec<String> = leg_texts.into_iter().flatten().collect();
    if leg_texts.is_empty() {
        return text!("read and write messages take as long as all other messages").to_owned();
    }
    text!("between nodes: {times}", times = joined(&leg_texts))
}

fn describe_mean_latency(latency: &Latency) -> String {
    match latency.mean_us() / 1e3 {
        ms if ms.is_finite() => text!("{ms:.1} ms on average"),
        _ => text!("a delay without a finite average").to_owned(),
    }
}

/// Describes the store's settings that differ from their defaults.
fn describe_settings(settings: &Settings) -> String {
    let changes = setting_changes(&Settings::default(), settings);
    if changes.is_empty() {
        return text!("the store's settings are the defaults").to_owned();
    }
    let changes: Vec<String> =
        changes.into_iter().map(|(path, value)| format!("{path} = {value}")).collect();
    text!("the store's settings are the defaults except {changes}", changes = changes.join(", "))
}

/// Formats a number of microseconds as a signed duration: `-250ms`.
pub(crate) fn signed_duration(us: i64) -> String {
    let sign = if us < 0 { "-" } else { "" };
    format!("{sign}{}", Duration::from_us(us.unsigned_abs()))
}
