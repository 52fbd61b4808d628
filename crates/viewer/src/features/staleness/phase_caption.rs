//! The caption of "Over time", which compares the phases before and after the last change.

use ringside_lab::format::{capitalised, rough_share_of};
use ringside_lab::frame::Frame;
use ringside_lab::ring::Caption;
use ringside_lab::slo::READS_FOR_A_RATE;
use ringside_lab::{Instant, Lab};
use ringside_language::text;

use super::Finding;
use super::experiment::{Claim, Experiment};
use super::quantity::Quantity;
use crate::drawing::strips::NamedPhase;

/// Two shares count as different if they are this many standard errors apart.
const SIGNIFICANT: f64 = 3.5;
/// So do two shares that are this far apart, however few their requests are.
const LARGE_DIFFERENCE: f64 = 0.1;
/// A latency or a backlog counts as changed if it has grown or shrunk by this factor.
const LEAST_FACTOR: f64 = 1.3;
/// A backlog must also differ by this much, because the writes on their way make some stale copies.
const FEW_STALE_COPIES: f64 = 12.0;

/// What the caption has said of its two quantities. It keeps to that while it is true, so that noise changes no word.
#[derive(Debug, Default)]
pub(super) struct Trends {
    phase_from: Instant,
    said: [Option<Trend>; 2],
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Trend {
    Rose,
    Fell,
}

/// Returns the caption, and the quantities that it is about.
pub(super) fn phase_finding(
    lab: &Lab,
    frame: &Frame,
    phases: &[NamedPhase],
    trends: &mut Trends,
) -> (Finding, [Quantity; 2]) {
    let Some((present, earlier)) = phases.split_last().filter(|_| lab.workload().on) else {
        let detail = match phases.last().map(|phase| phase.counts) {
            Some(last) if last.reads >= READS_FOR_A_RATE => text!(
                "In its last phase, {share} of the reads were stale.",
                share = rough_share_of(last.stale, last.reads)
            ),
            _ => text!("Start it to see stale reads and failed requests over time.").to_owned(),
        };
        let caption = Caption::new(text!("There is no traffic."), detail);
        return (Finding { caption, offer: None }, [Quantity::Stale, Quantity::Backlog]);
    };
    let before = earlier
        .iter()
        .rfind(|phase| phase.counts.requests >= READS_FOR_A_RATE && !phase.is_brief());
    let Claim { quantities, reason, next_step } =
        Experiment { lab, frame, before, present }.claim();
    let now = &present.counts;
    if trends.phase_from != now.from {
        *trends = Trends { phase_from: now.from, ..Trends::default() };
    }
    let overload = lab.describe_overload();
    let caption = if now.reads.max(now.failed) < READS_FOR_A_RATE {
        let detail =
            overload.unwrap_or_else(|| text!("Each point is one second of requests.").to_owned());
        Caption::new(text!("Measuring \u{2026}"), detail)
    } else {
        let mut shifts = quantities.iter().zip(&mut trends.said).filter_map(|(quantity, said)| {
            // Stale copies are counted exactly, however few requests a phase has had.
            let last = earlier.iter().rfind(|phase| !phase.is_brief());
            let before = if *quantity == Quantity::Backlog { before.and(last) } else { before };
            describe_shift(*quantity, [before?, present], next_step.is_none(), said)
        });
        let change = &present.name;
        let headline = match shifts.next() {
            Some(shift) => format!("{change}: {shift}"),
            None if now.reads == 0 => text!("{change}: no read gets an answer."),
            None => text!(
                "{change}: {new} of the reads are stale.",
                new = rough_share_of(now.stale, now.reads)
            ),
        };
        let price = match shifts.next() {
            Some(shift) => capitalised(&shift),
            None if now.failed == 0 => text!("No request fails.").to_owned(),
            None => {
                text!("{new} of requests fail.", new = rough_share_of(now.failed, now.requests))
            }
        };
        let detail: Vec<String> = [price].into_iter().chain(overload.or(reason)).collect();
        Caption::new(headline, detail.join(" "))
    };
    (Finding { caption, offer: next_step }, quantities)
}

/// Compares a quantity in two phases, or returns `None` if one of them has not measured it.
fn describe_shift(
    quantity: Quantity,
    phases: [&NamedPhase; 2],
    expects_effect: bool,
    said: &mut Option<Trend>,
) -> Option<String> {
    let old = quantity.in_phase(phases[0])?;
    let new = quantity.in_phase(phases[1])?;
    let low = old.value.min(new.value);
    let high = old.value.max(new.value);
    let counts = quantity.counts(&phases[0].counts).zip(quantity.counts(&phases[1].counts));
    let is_clear = match counts {
        Some((before, now)) => {
            let has_ended = expects_effect && new.value == 0.0;
            has_ended || high - low >= LARGE_DIFFERENCE || is_significant(before, now)
        }
        None if quantity == Quantity::Backlog && high - low < FEW_STALE_COPIES => false,
        None => high >= LEAST_FACTOR * low,
    };
    // Failures come only after a timeout, so they seem to fall at the start of every phase.
    said.take_if(|_| quantity == Quantity::Failed && phases[1].is_brief());
    let trend = Some(if new.value > old.value { Trend::Rose } else { Trend::Fell });
    *said = trend.filter(|_| old.text != new.text && (is_clear || *said == trend));
    let name = quantity.name();
    let [old, new] = [old.text, new.text];
    Some(match said {
        Some(Trend::Rose) => text!("{name} rose from {old} to {new}."),
        Some(Trend::Fell) => text!("{name} fell from {old} to {new}."),
        None if counts.is_some() && high == 0.0 => text!("{name} stayed at {new}."),
        None => text!("{name} changed little ({old}, now {new})."),
    })
}

/// Whether two shares, each given as its part and its whole, differ by more than chance can explain.
fn is_significant(before: [u64; 2], now: [u64; 2]) -> bool {
    let [[old_part, old_whole], [part, whole]] =
        [before, now].map(|counts| counts.map(|count| count as f64));
    let pooled = (old_part + part) / (old_whole + whole);
    let error = (pooled * (1.0 - pooled) * (1.0 / old_whole + 1.0 / whole)).sqrt();
    (part / whole - old_part / old_whole).abs() > SIGNIFICANT * error
}
