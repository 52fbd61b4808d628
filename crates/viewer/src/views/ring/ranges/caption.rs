//! The caption of "Ranges", and its offers. It quotes the figures of the bars.

use ringside_lab::faults::Impact;
use ringside_lab::format::list;
use ringside_lab::views::ring::Caption;
use ringside_lab::views::ring::ranges::{Copies, Handover};
use ringside_lab::views::staleness::{ClusterLoad, is_rate_raised_without_limit};
use ringside_lab::{Lab, NodeId};
use ringside_language::{count, text};
use ringside_sorted::sort_few;

use super::{Bar, Bars, BarsKind, HotKey, RangesFrame};
use crate::format;
use crate::model::Snapshot;
use crate::state::offer::Offer;
use crate::state::tokens::TokenChoice;

/// A higher rate than this is not offered, because a browser would not keep up with it.
const MAX_OFFERED_RATE: f64 = 2_000.0;
/// The most nodes that a sentence names.
const MAX_NAMED: usize = 5;

pub(super) fn finding(
    lab: &Lab,
    frame: &RangesFrame,
    snapshot: &Snapshot,
    is_about_key: bool,
) -> (Caption, Vec<Offer>) {
    match (&frame.bars.kind, &frame.handover) {
        (BarsKind::Handover { moved }, Some(handover)) => {
            (handover_caption(handover, frame.has_shares().then_some(moved)), Vec::new())
        }
        (BarsKind::Work { limit, hot_key }, _) => {
            work_finding(lab, &frame.bars, *limit, hot_key.as_ref())
        }
        _ => share_finding(lab, frame)
            .filter(|_| !is_about_key)
            .unwrap_or_else(|| (owner_caption(frame, snapshot), Vec::new())),
    }
}

/// Says how even the shares are, if the ring is one of "Virtual nodes". The offers lead to one random token, and then to many.
fn share_finding(lab: &Lab, frame: &RangesFrame) -> Option<(Caption, Vec<Offer>)> {
    let scenario = lab.scenario();
    let is_one_ring = lab.cluster().placement().is_none() && frame.bars.rows.len() > 1;
    let choice = TokenChoice::of(scenario).filter(|_| is_one_ring && scenario.example.is_none())?;
    let [smallest, largest] = frame.bars.extremes(&[])?;
    let share = &largest.figure;
    let describe_if_larger = |bar: &Bar| {
        let weight = scenario.cluster.tokens.weight_of(bar.node);
        (weight > 1).then(|| {
            text!("{share} belongs to {node} ({weight}×)", node = bar.node, share = bar.figure)
        })
    };
    let larger_machines: Vec<String> =
        frame.bars.rows.iter().filter_map(describe_if_larger).collect();
    let (headline, detail) = match choice {
        TokenChoice::Random(_) if !larger_machines.is_empty() => (
            text!(
                "Of the ring, {shares}.",
                shares = format::first_few(&larger_machines, MAX_NAMED)
            ),
            text!("A larger machine takes more tokens, and so tends to own more.").to_owned(),
        ),
        TokenChoice::Even if !frame.is_even() => (
            text!("The shares now run from {least} to {share}.", least = smallest.figure),
            text!("The tokens were evenly spaced, until nodes joined or left.").to_owned(),
        ),
        TokenChoice::Even => (
            text!("With evenly spaced tokens, the largest share is {share}."),
            text!("Real rings cannot stay evenly spaced: a join would move most tokens.")
                .to_owned(),
        ),
        TokenChoice::Random(1) => (
            text!(
                "With one random token each, {node} owns {share} of the ring, and {other} {least}.",
                node = largest.node,
                other = smallest.node,
                least = smallest.figure
            ),
            format!(
                "{} {}",
                text!("A node owns the range that ends at its token."),
                describe_zero(frame)?
            ),
        ),
        TokenChoice::Random(number) => (
            text!("With {number} random tokens each, the largest share is {share}."),
            text!("The grey bars are the shares with one random token each.").to_owned(),
        ),
    };
    let offer = match choice {
        TokenChoice::Even => Offer::UseRandomTokens(1),
        TokenChoice::Random(..TokenChoice::MANY) if larger_machines.is_empty() => {
            Offer::UseRandomTokens(TokenChoice::MANY)
        }
        TokenChoice::Random(_) => Offer::StartTraffic,
    };
    Some((Caption::new(headline, detail), Vec::from_iter((!lab.workload().on).then_some(offer))))
}

/// Says who owns the hashes after the last token.
fn describe_zero(frame: &RangesFrame) -> Option<String> {
    Some(text!(
        "After the last token, the ring goes on past 0 to {node}.",
        node = frame.ranges.first()?.owner
    ))
}

fn owner_caption(frame: &RangesFrame, snapshot: &Snapshot) -> Caption {
    let rule = text!("A node owns each range that ends at one of its tokens.");
    let zero = describe_zero(frame).filter(|_| frame.has_shares());
    let key = snapshot.frame.key.as_ref().filter(|_| frame.shows_key);
    let Some((key, step)) = key.zip(snapshot.ring.walk.first()) else {
        return Caption::new(rule, zero.unwrap_or_default());
    };
    let owner = text!(
        "{owner} owns the range of “{key}”.",
        owner = step.token.node,
        key = format::short_key(&key.key)
    );
    let wraps_around = frame.ranges.first().is_some_and(|first| first.start < key.position);
    Caption::new(owner, zero.filter(|_| wraps_around).unwrap_or_else(|| rule.to_owned()))
}

/// `moved` is the share that changes its owner, if the ring has shares.
fn handover_caption(handover: &Handover, moved: Option<&String>) -> Caption {
    let node = handover.only_node();
    let own = handover
        .transfers
        .iter()
        .filter(|transfer| node.is_none_or(|node| [transfer.from, transfer.to].contains(&node)));
    let range_count = own.clone().count() as u64;
    let Some(share) = moved.filter(|_| range_count > 0) else {
        return Caption::new(
            count!(range_count, "# range gets a new owner.", "# ranges get a new owner."),
            "",
        );
    };
    let headline = match node {
        Some(node) => describe_one_change(
            handover,
            node,
            own.flat_map(|transfer| [transfer.from, transfer.to]).collect(),
        ),
        None => describe_several_changes(handover),
    };
    let owners = text!("{share} of the ring changes its owner.");
    let rest = match (&handover.copies, handover.modulo_share) {
        (Some(copies), _) => describe_copies(copies),
        (None, Some(modulo)) => vec![text!(
            "With the hash modulo the number of nodes, {modulo} would.",
            modulo = format::whole_percent(modulo)
        )],
        (None, None) => Vec::new(),
    };
    Caption::new(headline, [vec![owners], rest].concat().join(" "))
}

/// Says with which `others` a node that joins or leaves exchanges ranges.
fn describe_one_change(handover: &Handover, node: NodeId, mut others: Vec<NodeId>) -> String {
    others.retain(|other| *other != node);
    sort_few(&mut others);
    others.dedup();
    let mut owners = handover.tokens_after.iter().map(|token| token.node);
    let is_everybody = owners.all(|owner| owner == node || others.binary_search(&owner).is_ok());
    let nodes = format::first_few(&others, MAX_NAMED);
    match (handover.left.is_empty(), others.len(), is_everybody) {
        (true, 1, _) => text!("{node} joins, and takes ownership only from {nodes}."),
        (true, _, true) => text!("{node} joins, and takes ownership from every other node."),
        (true, ..) => text!("{node} joins, and takes ownership from {nodes}."),
        (false, 1, _) => text!("{node} leaves, and its ownership passes only to {nodes}."),
        (false, _, true) => text!("{node} leaves, and its ownership passes to every other node."),
        (false, ..) => text!("{node} leaves, and its ownership passes to {nodes}."),
    }
}

fn describe_several_changes(handover: &Handover) -> String {
    let Handover { joined, left, .. } = handover;
    let joins =
        count!(joined.len() as u64, "{nodes} joins", "{nodes} join", nodes = name_nodes(joined));
    let leaves =
        count!(left.len() as u64, "{nodes} leaves", "{nodes} leave", nodes = name_nodes(left));
    match (joined.is_empty(), left.is_empty()) {
        (_, true) => format!("{joins}."),
        (true, false) => format!("{leaves}."),
        (false, false) => text!("{joins}, and {leaves}."),
    }
}

/// Says how much is copied, and which nodes give copies up, in a sentence each.
pub(crate) fn describe_copies(Copies { share, takers, givers }: &Copies) -> Vec<String> {
    let copied = if takers.is_empty() {
        text!("Nothing is copied.").to_owned()
    } else {
        text!(
            "{share} is copied to {nodes}.",
            share = format::whole_percent(*share),
            nodes = name_nodes(takers)
        )
    };
    let given = (!givers.is_empty()).then(|| {
        count!(
            givers.len() as u64,
            "{nodes} gives up copies.",
            "{nodes} give up copies.",
            nodes = name_nodes(givers)
        )
    });
    [copied].into_iter().chain(given).collect()
}

fn work_finding(
    lab: &Lab,
    bars: &Bars,
    limit: Option<f64>,
    hot_key: Option<&HotKey>,
) -> (Caption, Vec<Offer>) {
    let is_unlimited = is_rate_raised_without_limit(lab);
    let offers = [
        is_unlimited.then_some(Offer::LimitNodes),
        lab.cluster().hot_key().is_none().then_some(Offer::MakeKeyHot),
        (10.0 * lab.workload().rate <= MAX_OFFERED_RATE).then_some(Offer::RaiseRate),
    ];
    let overloaded = bars.rows.iter().filter(|bar| limit.is_some_and(|limit| bar.length > limit));
    let overloaded: Vec<NodeId> = overloaded.map(|bar| bar.node).collect();
    let stopped = lab.faults().nodes_with(Impact::Stops);
    let mut caption =
        match (bars.extremes(&stopped).filter(|_| ClusterLoad::is_measured(lab)), hot_key) {
            (None, _) => Caption::new(text!("Measuring …"), ""),
            _ if !overloaded.is_empty() => overload_caption(
                lab,
                &overloaded,
                hot_key.filter(|_| overloaded.len() < bars.rows.len()),
            ),
            (_, Some(key)) => hot_key_caption(key, &stopped),
            (Some([least, most]), None) => {
                let [least, most] = [&least.figure, &most.figure];
                let rate = if least == most {
                    most.clone()
                } else {
                    text!("{least} to {most}" in "rates")
                };
                let who =
                    if stopped.is_empty() { text!("A node") } else { text!("A running node") };
                let headline = if limit.is_some() {
                    text!("{who} gets {rate} messages a second, which it can handle.")
                } else {
                    text!("{who} serves {rate} reads and writes a second.")
                };
                let has_marks = bars.rows.iter().any(|bar| bar.former.is_some());
                Caption::new(
                    headline,
                    if has_marks {
                        text!("The marks are the loads before the last change.")
                    } else {
                        ""
                    },
                )
            }
        };
    if is_unlimited {
        format::describe_unlimited_nodes().clone_into(&mut caption.detail);
    }
    (caption, offers.into_iter().flatten().collect())
}

fn hot_key_caption(key: &HotKey, stopped: &[NodeId]) -> Caption {
    let mut running = key.replicas.clone();
    running.retain(|node| !stopped.contains(node));
    sort_few(&mut running);
    let nodes = name_nodes(&running);
    let headline = match running.len() as u64 {
        0 => text!("No replica of the hot key is running.").to_owned(),
        number if running.len() < key.replicas.len() => count!(
            number,
            "One hot key loads its only running replica: {nodes}.",
            "One hot key loads its # running replicas: {nodes}."
        ),
        number => count!(
            number,
            "One hot key loads its only replica: {nodes}.",
            "One hot key loads its # replicas: {nodes}."
        ),
    };
    Caption::new(headline, text!("More nodes or tokens would not spread one key."))
}

fn overload_caption(lab: &Lab, overloaded: &[NodeId], hot_key: Option<&HotKey>) -> Caption {
    let headline = count!(
        overloaded.len() as u64,
        "{nodes} gets more messages than it can handle.",
        "{nodes} get more messages than they can handle.",
        nodes = name_nodes(overloaded)
    );
    let is_cause = |key: &&HotKey| {
        key.replicas.len() == overloaded.len()
            && overloaded.iter().all(|node| key.replicas.contains(node))
    };
    let cause = hot_key
        .filter(is_cause)
        .map(|key| text!("The other nodes have room, but do not keep “{key}”.", key = key.name));
    let failures = lab.traffic_phase().filter(|phase| phase.failed > 0).map(|phase| {
        text!(
            "{new} of requests fail.",
            new = ringside_lab::format::rough_share_of(phase.failed, phase.requests)
        )
    });
    Caption::new(headline, cause.into_iter().chain(failures).collect::<Vec<_>>().join(" "))
}

fn name_nodes(nodes: &[NodeId]) -> String {
    if nodes.len() <= MAX_NAMED { list(nodes) } else { format::first_few(nodes, MAX_NAMED) }
}
