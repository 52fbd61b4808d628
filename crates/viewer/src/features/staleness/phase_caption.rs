//! The caption of "Over time", which compares the phases before and after the last change.

use ringside_lab::Lab;
use ringside_lab::axis::{Unit, format_value};
use ringside_lab::format::{
    capitalised, configured_duration, configured_duration_ms, rough_share_of,
};
use ringside_lab::ring::Caption;
use ringside_lab::slo::READS_FOR_A_RATE;
use ringside_lab::sorted::{sort_by, sort_by_key};
use ringside_lab::staleness::{OperationKind, Phase, Window, former_quorums, repairs_since};
use ringside_language::{count, text};

use super::live::share;
use crate::drawing::strips::{NamedPhase, Strips};
use crate::format::first_few;

/// A shorter phase than this, in milliseconds, was only a step on the way, as between a change of R and one of W.
const LEAST_PHASE_MS: f64 = 2_500.0;
/// Two shares count as different if they are this many standard errors apart.
const SIGNIFICANT: f64 = 2.5;
/// Fewer stale copies than this are just the writes that are on their way.
const FEW_STALE_COPIES: f64 = 15.0;

/// A latency or a backlog counts as changed if it has grown or shrunk by this factor.
const LEAST_FACTOR: f64 = 1.5;

/// A figure that differs between two phases.
struct Shift {
    /// The figure's name within a sentence.
    name: &'static str,
    old: String,
    new: String,
    /// The new value divided by the old one, which makes figures with different units comparable.
    ratio: f64,
}

impl Shift {
    fn factor(&self) -> f64 {
        self.ratio.max(1.0 / self.ratio)
    }

    fn describe(&self) -> String {
        let Self { name, old, new, .. } = self;
        if self.ratio > 1.0 {
            text!("{name} rose from {old} to {new}.")
        } else {
            text!("{name} fell from {old} to {new}.")
        }
    }
}

pub(super) fn phase_caption(
    lab: &Lab,
    chart: &Strips,
    seconds: &[Window],
    kind: OperationKind,
) -> Caption {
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
    let mut shifts =
        before.map(|before| shifts(before, present, seconds, kind)).unwrap_or_default();
    // After a fault, a figure that got worse leads. One that got better is mostly still recovering from before.
    if chart.marks.last().is_some_and(|mark| mark.changes.iter().any(|change| change.is_fault)) {
        sort_by_key(&mut shifts, |shift| shift.ratio > 1.0);
    }
    let headline = match shifts.pop() {
        Some(largest) if now.reads > 0 => format!("{}: {}", present.name, largest.describe()),
        _ => steady_headline(before.map(|phase| &phase.counts), present),
    };
    let failures = rough_share_of(now.failed, now.requests);
    let facts = [
        lab.describe_overload(),
        blame_earlier_writes(lab, now),
        describe_convergence(lab, present),
        shifts.pop().map(|shift| capitalised(&shift.describe())),
        describe_fault(lab, now),
        (now.failed > 0).then(|| text!("{new} of requests fail.", new = failures)),
    ];
    let facts: Vec<String> = facts.into_iter().flatten().take(2).collect();
    let detail =
        if facts.is_empty() { text!("No request fails.").to_owned() } else { facts.join(" ") };
    Caption::new(headline, detail)
}

/// Lists the figures that differ between two phases, the one that has changed most last.
fn shifts(
    before: &NamedPhase,
    present: &NamedPhase,
    seconds: &[Window],
    kind: OperationKind,
) -> Vec<Shift> {
    // Each value gets a small floor, or any step from zero would be the largest change.
    let of_share = |name, counts: fn(&Phase) -> [u64; 2]| {
        let [old, new] = [before, present].map(|phase| counts(&phase.counts));
        let ratio = (share(new[0], new[1])? + 0.002) / (share(old[0], old[1])? + 0.002);
        is_significant(old, new).then(|| Shift {
            name,
            old: rough_share_of(old[0], old[1]),
            new: rough_share_of(new[0], new[1]),
            ratio,
        })
    };
    let of_value = |name, unit, floor: f64, values: Option<(f64, f64)>| {
        let (old, new) = values?;
        let shift = Shift {
            name,
            old: format_value(unit, old),
            new: format_value(unit, new),
            ratio: (new + floor) / (old + floor),
        };
        Some(shift).filter(|shift| shift.factor() >= LEAST_FACTOR)
    };
    let [p99, median] = match kind {
        OperationKind::Read => [text!("the p99 of reads"), text!("the median read")],
        OperationKind::Write => [text!("the p99 of writes"), text!("the median write")],
    };
    let at_change = seconds.iter().rfind(|second| second.to_ms <= present.span.from_ms);
    let backlogs =
        at_change.zip(seconds.last()).map(|(old, new)| (old.debt as f64, new.debt as f64));
    let shifts = [
        of_share(text!("stale reads" in "rose or fell"), |phase| [phase.stale, phase.reads]),
        of_share(text!("failed requests" in "rose or fell"), |phase| {
            [phase.failed, phase.requests]
        }),
        of_value(p99, Unit::Ms, 5.0, before.p99_ms.zip(present.p99_ms)),
        of_value(median, Unit::Ms, 5.0, before.median_ms.zip(present.median_ms)),
        of_value(text!("stale copies" in "rose or fell"), Unit::Count, FEW_STALE_COPIES, backlogs),
    ];
    let mut shifts: Vec<Shift> = shifts.into_iter().flatten().collect();
    sort_by(&mut shifts, |one, other| one.factor().total_cmp(&other.factor()));
    shifts
}

/// Whether two shares, each given as its part and its whole, differ by more than chance can explain.
fn is_significant(before: [u64; 2], now: [u64; 2]) -> bool {
    let [[old_part, old_whole], [part, whole]] =
        [before, now].map(|counts| counts.map(|count| count as f64));
    let pooled = (old_part + part) / (old_whole + whole);
    let error = (pooled * (1.0 - pooled) * (1.0 / old_whole + 1.0 / whole)).sqrt();
    let difference = part / whole - old_part / old_whole;
    let looks_different = rough_share_of(before[0], before[1]) != rough_share_of(now[0], now[1]);
    looks_different && difference.abs() > SIGNIFICANT * error
}

fn steady_headline(before: Option<&Phase>, present: &NamedPhase) -> String {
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
    if old == new {
        text!("{change}: stale reads stay at {new}.")
    } else {
        text!("{change}: stale reads are at {new}, and were at {old}.")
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
    let (until, old) =
        former_quorums(lab).into_iter().rfind(|(_, old)| old.w() + quorum.r() <= quorum.n())?;
    let w = old.w();
    (now.stale_since <= until + lab.scenario().cluster.request_timeout)
        .then(|| text!("The stale reads missed earlier writes, for which W = {w} was enough."))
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

/// Says how soon a phase has converged, with the setting of the background repair that has done most of the work.
fn describe_convergence(lab: &Lab, phase: &NamedPhase) -> Option<String> {
    let time = configured_duration_ms(phase.convergence_ms?);
    let repairs = repairs_since(lab, (phase.span.from_ms / 1e3) as u64).unwrap_or_default();
    let settings = lab.cluster().settings();
    Some(if repairs.anti_entropy > repairs.hints {
        text!(
            "Converged within {time}, with anti-entropy every {period}.",
            period = configured_duration(settings.anti_entropy.period)
        )
    } else if repairs.hints > 0 {
        text!(
            "Converged within {time}, with hints at {rate} keys/s.",
            rate = settings.hints.keys_per_second
        )
    } else {
        text!("Converged within {time}.")
    })
}
