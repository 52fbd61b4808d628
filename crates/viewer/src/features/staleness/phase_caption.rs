//! The caption of "Over time", which compares the phases before and after the last change.

use std::cmp::Ordering;

use ringside_lab::format::rough_share_of;
use ringside_lab::ring::Caption;
use ringside_lab::slo::READS_FOR_A_RATE;
use ringside_lab::staleness::{ClusterChange, Phase, Window, changes_since};
use ringside_lab::{Instant, Lab};
use ringside_language::{count, text};

use crate::drawing::strips::{NamedPhase, Strips};
use crate::format::{first_few, measured_duration_ms};

/// A shorter phase than this, in milliseconds, was only a step on the way, as between a change of R and one of W.
const LEAST_PHASE_MS: f64 = 2_500.0;
/// Two shares count as different if they are this many standard errors apart.
const SIGNIFICANT: f64 = 2.5;
/// Fewer stale copies than this are just the writes that are on their way.
const FEW_STALE_COPIES: u64 = 15;

pub(super) fn phase_caption(lab: &Lab, chart: &Strips, seconds: &[Window]) -> Caption {
    let Some((present, earlier)) = chart.phases.split_last().filter(|_| lab.workload().on) else {
        let detail = match chart.phases.last().map(|phase| phase.counts) {
            Some(last) if last.reads >= READS_FOR_A_RATE => text!(
                "In its last phase, {share} of the reads were stale.",
                share = rough_share_of(last.stale, last.reads)
            ),
            _ => text!("Start it to see stale reads and failed requests over time.").to_owned(),
        };
        return Caption::new(text!("There is no traffic."), detail);
    };
    let now = &present.counts;
    if now.reads.max(now.failed) < READS_FOR_A_RATE {
        return Caption::new(
            text!("Measuring \u{2026}"),
            lab.describe_overload()
                .unwrap_or_else(|| text!("Each point is one second of requests.").to_owned()),
        );
    }
    let before = earlier.iter().rfind(|phase| {
        phase.counts.requests >= READS_FOR_A_RATE
            && phase.span.to_ms - phase.span.from_ms >= LEAST_PHASE_MS
    });
    let facts = [
        lab.describe_overload(),
        blame_earlier_writes(lab, now),
        describe_failures(before.map(|phase| &phase.counts), now),
        describe_fault(lab, now),
        before.and_then(|_| describe_stale_copies(now, seconds)),
        before.and_then(|before| describe_latency(before, present, seconds)),
    ];
    let facts: Vec<String> = facts.into_iter().flatten().take(2).collect();
    let detail =
        if facts.is_empty() { text!("No request fails.").to_owned() } else { facts.join(" ") };
    Caption::new(headline(before.map(|phase| &phase.counts), present), detail)
}

/// Compares a share, given as its part and its whole, with an earlier one. Shares that chance can explain are equal.
fn trend(before: [u64; 2], now: [u64; 2]) -> Ordering {
    let [[old_part, old_whole], [part, whole]] =
        [before, now].map(|counts| counts.map(|count| count as f64));
    let pooled = (old_part + part) / (old_whole + whole);
    let error = (pooled * (1.0 - pooled) * (1.0 / old_whole + 1.0 / whole)).sqrt();
    let difference = part / whole - old_part / old_whole;
    let looks_different = rough_share_of(before[0], before[1]) != rough_share_of(now[0], now[1]);
    if looks_different && difference.abs() > SIGNIFICANT * error {
        difference.total_cmp(&0.0)
    } else {
        Ordering::Equal
    }
}

fn headline(before: Option<&Phase>, present: &NamedPhase) -> String {
    let change = &present.name;
    let now = &present.counts;
    let new = rough_share_of(now.stale, now.reads);
    if now.reads == 0 {
        return text!("{change}: no read gets an answer.");
    }
    let Some(before) = before.filter(|before| before.reads > 0) else {
        return text!("{change}: {new} of the reads are stale.");
    };
    let old = rough_share_of(before.stale, before.reads);
    match trend([before.stale, before.reads], [now.stale, now.reads]) {
        Ordering::Less => text!("{change}: stale reads fell from {old} to {new}."),
        Ordering::Greater => text!("{change}: stale reads rose from {old} to {new}."),
        Ordering::Equal if old == new => text!("{change}: stale reads stay at {new}."),
        Ordering::Equal => text!("{change}: stale reads are at {new}, and were at {old}."),
    }
}

/// Explains stale reads under overlapping quorums, if each has missed a write from before the quorums overlapped.
fn blame_earlier_writes(lab: &Lab, now: &Phase) -> Option<String> {
    let quorum = lab.cluster().quorum();
    if now.stale == 0
        || quorum.r() + quorum.w() <= quorum.n()
        || lab.cluster().settings().quorum.sloppy
    {
        return None;
    }
    let (until, w) = changes_since(lab, Instant::ZERO).into_iter().rev().find_map(
        |(at, change)| match change {
            ClusterChange::Quorum(old, _) if old.w() + quorum.r() <= quorum.n() => {
                Some((at, old.w()))
            }
            _ => None,
        },
    )?;
    (now.stale_since <= until + lab.scenario().cluster.request_timeout)
        .then(|| text!("The stale reads missed earlier writes, for which W = {w} was enough."))
}

fn describe_failures(before: Option<&Phase>, now: &Phase) -> Option<String> {
    let new = rough_share_of(now.failed, now.requests);
    let before = before.unwrap_or(now);
    let old = rough_share_of(before.failed, before.requests);
    match trend([before.failed, before.requests], [now.failed, now.requests]) {
        Ordering::Greater => Some(text!("{new} of requests fail, up from {old}.")),
        Ordering::Less => Some(text!("{new} of requests fail, down from {old}.")),
        Ordering::Equal => (now.failed > 0).then(|| text!("{new} of requests fail.")),
    }
}

fn describe_fault(lab: &Lab, now: &Phase) -> Option<String> {
    if lab.cluster().cuts().is_empty() {
        let mut down = lab.members();
        down.retain(|node| lab.cluster().node(*node).is_some_and(|view| !view.up));
        let nodes = first_few(&down, 4);
        return (!down.is_empty())
            .then(|| count!(down.len() as u64, "{nodes} is down.", "{nodes} are down."));
    }
    let sentence = match (now.stale > 0, now.failed > 0) {
        (true, true) => text!("This partition costs both consistency and availability."),
        (true, false) => {
            text!("In this partition the store stays available, and gives up consistency.")
        }
        (false, true) => {
            text!("In this partition the store stays consistent, and gives up availability.")
        }
        (false, false) => text!("Every request reaches its quorum despite the partition."),
    };
    Some(sentence.to_owned())
}

fn describe_stale_copies(now: &Phase, seconds: &[Window]) -> Option<String> {
    let old = seconds.iter().rfind(|second| second.to_ms <= now.from.as_ms())?.debt;
    let new = seconds.last()?.debt;
    (old.max(new) >= FEW_STALE_COPIES).then(|| text!("Stale copies: {old} before, {new} now."))
}

/// Compares the last seconds of two phases, if the latency of reads or of writes has at least doubled or halved.
fn describe_latency(
    before: &NamedPhase,
    present: &NamedPhase,
    seconds: &[Window],
) -> Option<String> {
    let earlier = seconds.iter().rfind(|second| second.to_ms <= before.span.to_ms)?;
    let last = seconds.last().filter(|second| second.from_ms >= present.span.from_ms)?;
    let changed = |old: Option<f64>, new: Option<f64>| {
        let (old, new) = old.zip(new)?;
        (old.max(new) > 2.0 * old.min(new) + 1.0).then(|| [old, new].map(measured_duration_ms))
    };
    if let Some([old, new]) = changed(earlier.read_ms[0], last.read_ms[0]) {
        return Some(text!("The median read took {old}, and now takes {new}."));
    }
    let [old, new] = changed(earlier.write_ms[0], last.write_ms[0])?;
    Some(text!("The median write took {old}, and now takes {new}."))
}
