//! The caption of "Over time", which compares the phases before and after the last change.

use std::cmp::Reverse;

use ringside_lab::format::{capitalised, configured_duration_ms, percent, share_beside_limit};
use ringside_lab::frame::Frame;
use ringside_lab::guarantees::Strength;
use ringside_lab::slo::READS_FOR_A_RATE;
use ringside_lab::story::Percentile;
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::{Limits, OperationKind};
use ringside_lab::{Instant, Lab};
use ringside_language::{count, text};
use ringside_sorted::sort_by_key;

use super::Finding;
use super::experiment::{Claim, Experiment};
use super::quantity::Quantity;
use super::setting_claims::describe_refused_hints;
use crate::session::Session;
use crate::state::offer::Offer;
use crate::views::cases::conflicts::blame_failed_writes;
use crate::views::staleness::strips::{NamedPhase, Strips};

/// Two shares count as different if they are this many standard errors apart.
const SIGNIFICANT: f64 = 3.5;
/// So do two shares that are this far apart, however few their requests are.
const LARGE_DIFFERENCE: f64 = 0.1;
/// A latency or a backlog counts as changed if it has grown or shrunk by this factor.
pub(super) const LEAST_FACTOR: f64 = 1.3;
/// A backlog must also differ by this much, because the writes on their way make some stale copies.
pub(super) const FEW_STALE_COPIES: f64 = 12.0;

/// The quantities that may lead although the change is not meant to move them, the most important first.
const BY_IMPORTANCE: [Quantity; 8] = [
    Quantity::Failed,
    Quantity::LostWrites,
    Quantity::Stale,
    Quantity::READ_P99,
    Quantity::Wait(OperationKind::Write, Percentile::P99),
    Quantity::Wait(OperationKind::Read, Percentile::Median),
    Quantity::Wait(OperationKind::Write, Percentile::Median),
    Quantity::Backlog,
];

/// What the caption has said of its quantities. It keeps to that while it is true, so that noise changes no word.
#[derive(Debug, Default)]
pub(crate) struct Trends {
    phase_from: Instant,
    said: Vec<(Quantity, Trend)>,
    lead: Option<Quantity>,
}

impl Trends {
    /// Forgets what was said once a lecture stands at a step, so that its caption is the same on every way there.
    pub(crate) fn forget_at_step(&mut self, session: &Session) {
        if session.lecture.is_some() && session.playback.is_paused() {
            *self = Self::default();
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Trend {
    Rose,
    Fell,
}

/// A sentence about a quantity in the two phases.
struct Shift {
    quantity: Quantity,
    has_moved: bool,
    sentence: String,
}

/// Returns the caption, and the quantities that it is about.
pub(super) fn phase_finding(
    lab: &Lab,
    frame: &Frame,
    chart: &Strips,
    chosen: Option<Percentile>,
    trends: &mut Trends,
) -> (Finding, Vec<Quantity>) {
    let [Some(present), before] = chart.compared_phases() else {
        let detail = match chart.phases.last().map(|phase| phase.counts) {
            Some(last) if last.reads >= READS_FOR_A_RATE => text!(
                "In its last phase, {share} of the reads were stale.",
                share = share_beside_limit(last.stale, last.reads, Limits::of(lab).stale_share)
            ),
            _ => text!("Start it to see stale reads and failed requests over time.").to_owned(),
        };
        let caption = Caption::new(text!("There is no traffic."), detail);
        return (Finding { caption, offer: None }, vec![Quantity::Stale, Quantity::Backlog]);
    };
    let mut claim = Experiment { lab, frame, before, present }.claim();
    claim.use_one_percentile(chosen);
    let mut offer = claim.next_step;
    let strain = lab.describe_overload().or_else(|| lab.describe_removal());
    if !present.is_measured() {
        let caption = Caption::new(text!("Measuring …"), strain.unwrap_or_default());
        return (Finding { caption, offer }, claim.quantities);
    }
    if trends.phase_from != present.counts.from {
        *trends = Trends { phase_from: present.counts.from, ..Trends::default() };
    }
    let are_reads_fresh = frame.read_guarantee.strength() != Strength::Absent;
    let shifts = before
        .map(|before| {
            Comparison { before, present, claim: &claim, are_reads_fresh }.shifts(chosen, trends)
        })
        .filter(|shifts| !shifts.is_empty())
        .unwrap_or_else(|| describe_alone(present));
    let mut subjects: Vec<Quantity> = shifts.iter().map(|shift| shift.quantity).collect();
    let mut sentences = shifts.into_iter().map(|shift| shift.sentence);
    let name = present.name_in_caption(before.is_some());
    let headline = format!("{}: {}", capitalised(&name), sentences.next().unwrap_or_default());
    let reason = strain.or(claim.reason);
    let mut detail: Vec<String> =
        sentences.map(|sentence| capitalised(&sentence)).chain(reason).collect();
    if subjects.contains(&Quantity::Conflicts)
        && present.counts.conflicts > 0
        && let Some(cause) = blame_failed_writes(lab)
    {
        detail.push(cause.to_owned());
        offer = offer.or(Some(Offer::ShareKeys));
    }
    if chosen == Some(Percentile::P999) {
        detail.extend(describe_missing_p999(present, before));
    }
    // The row Waiting keeps the percentile of the claim, even while the caption is about other rows.
    subjects
        .extend(claim.quantities.iter().filter(|quantity| matches!(quantity, Quantity::Wait(..))));
    (Finding { caption: Caption::new(headline, detail.join(" ")), offer }, subjects)
}

/// Says so if one of the phases has too few requests for a p99.9.
fn describe_missing_p999(present: &NamedPhase, before: Option<&NamedPhase>) -> Option<String> {
    let lacking = |phase: &NamedPhase| {
        let is_lacking = |[median, _, p999]: [Option<f64>; 3]| median.is_some() && p999.is_none();
        match [phase.read_ms, phase.write_ms].map(is_lacking) {
            [true, true] => Some(text!("The p99.9 needs 1,000 reads or writes")),
            [true, false] => Some(text!("The p99.9 of reads needs 1,000 of them")),
            [false, true] => Some(text!("The p99.9 of writes needs 1,000 of them")),
            [false, false] => None,
        }
    };
    let earlier = before.and_then(lacking);
    earlier.map(|need| text!("{need}, and the earlier phase had too few.")).or_else(|| {
        lacking(present).map(|need| text!("{need}, and this phase has too few so far."))
    })
}

/// Gives the stale reads and the failures of a phase that has no other to be compared with.
fn describe_alone(phase: &NamedPhase) -> Vec<Shift> {
    let now = &phase.counts;
    let describe = |quantity: Quantity| {
        let sentence = match quantity {
            _ if let Some(ms) = quantity.zero_after_ms(phase) => text!(
                "{name} fell to {new} after {time}.",
                name = quantity.name(),
                new = percent(0.0),
                time = configured_duration_ms(ms)
            ),
            Quantity::Failed if now.failed == 0 => text!("No request fails.").to_owned(),
            Quantity::Failed => {
                text!(
                    "{new} of requests fail.",
                    new = share_beside_limit(now.failed, now.requests, phase.limits.failed_share)
                )
            }
            _ if now.reads == 0 => text!("no read gets an answer.").to_owned(),
            _ => text!(
                "{new} of the reads are stale.",
                new = share_beside_limit(now.stale, now.reads, phase.limits.stale_share)
            ),
        };
        Shift { quantity, has_moved: false, sentence }
    };
    let events = [Quantity::LostWrites, Quantity::RefusedHints].into_iter().find_map(|quantity| {
        let number = quantity.events(phase.rare).filter(|number| *number > 0)?;
        Some(Shift { quantity, has_moved: true, sentence: describe_events(quantity, number) })
    });
    [Quantity::Stale, Quantity::Failed].map(describe).into_iter().chain(events).collect()
}

/// Counts the lost writes or the refused hints of the present phase.
fn describe_events(quantity: Quantity, number: u64) -> String {
    match (quantity, number) {
        (Quantity::LostWrites, 0) => text!("no write was lost.").to_owned(),
        (Quantity::LostWrites, _) => count!(number, "# write was lost.", "# writes were lost."),
        (_, 0) => text!("no hint was refused.").to_owned(),
        _ => describe_refused_hints(number),
    }
}

/// Two phases, and what the changes between them are meant to show.
struct Comparison<'chart> {
    before: &'chart NamedPhase,
    present: &'chart NamedPhase,
    claim: &'chart Claim,
    /// Whether the quorums overlap, so that the end of the stale reads is no luck.
    are_reads_fresh: bool,
}

impl Comparison<'_> {
    /// Chooses the caption's two sentences. If the user has `chosen` a percentile, they quote no other.
    fn shifts(&self, chosen: Option<Percentile>, trends: &mut Trends) -> Vec<Shift> {
        let claimed = &self.claim.quantities;
        // The first moments of a phase have only its quickest requests.
        let others = BY_IMPORTANCE.iter().filter(|_| !self.present.is_brief());
        let mut shifts: Vec<Shift> = Vec::new();
        for &quantity in claimed.iter().chain(others) {
            let quantity = chosen.map_or(quantity, |percentile| quantity.at(percentile));
            if shifts.iter().all(|shift| shift.quantity != quantity) {
                shifts.extend(self.shift(quantity, trends));
            }
        }
        sort_by_key(&mut shifts, |shift| !shift.has_moved);
        let weight = |shift: &Shift| {
            shift.has_moved.then(|| {
                (trends.lead == Some(shift.quantity), self.has_crossed_slo(shift.quantity))
            })
        };
        let Some(first) = (0..shifts.len()).min_by_key(|index| Reverse(weight(&shifts[*index])))
        else {
            return Vec::new();
        };
        let lead = shifts.remove(first);
        trends.lead = (lead.has_moved && !self.present.is_brief()).then_some(lead.quantity);
        let lesson = claimed
            .first()
            .filter(|first| self.claim.teaches_no_change && **first != lead.quantity);
        let is_drawn =
            |shift: &Shift| can_share_row(shift.quantity.percentile(), lead.quantity.percentile());
        // A latency that has not moved is worth a sentence only as the point of the change.
        let mut second = shifts.into_iter().find(|shift| match lesson {
            Some(lesson) => shift.quantity == *lesson,
            None => is_drawn(shift) && (shift.has_moved || shift.quantity.percentile().is_none()),
        });
        second.take_if(|shift| !is_drawn(shift) && shift.has_moved);
        if let Some(shift) = second.as_mut().filter(|shift| !is_drawn(shift)) {
            shift.sentence = text!("{name} did not clearly change.", name = shift.quantity.name());
        }
        std::iter::once(lead).chain(second).collect()
    }

    fn has_crossed_slo(&self, quantity: Quantity) -> bool {
        if quantity == Quantity::LostWrites {
            return true;
        }
        let is_missed = |phase: &NamedPhase| {
            Some(quantity.in_phase(phase)?.value > quantity.limit(phase.limits)?)
        };
        is_missed(self.before) != is_missed(self.present)
    }

    /// Compares a quantity in the two phases, or returns `None` if one of them has not measured it.
    fn shift(&self, quantity: Quantity, trends: &mut Trends) -> Option<Shift> {
        if let Some(number) = quantity.events(self.present.rare) {
            let shift = Shift {
                quantity,
                has_moved: number > 0,
                sentence: describe_events(quantity, number),
            };
            return (number > 0 || self.claim.quantities.contains(&quantity)).then_some(shift);
        }
        let mut old = quantity.in_phase(self.before)?;
        let new = quantity.in_phase(self.present)?;
        if quantity.zero_after_ms(self.before).is_some() {
            old.text = percent(0.0);
        }
        let name = quantity.name();
        if let Some(ms) = quantity.zero_after_ms(self.present) {
            let time = configured_duration_ms(ms);
            let new = percent(0.0);
            let sentence = if old.value > 0.0 {
                text!("{name} fell from {old} to {new} after {time}.", old = old.text)
            } else {
                text!("{name} rose, and fell back to {new} after {time}.")
            };
            return Some(Shift { quantity, has_moved: true, sentence });
        }
        let trend = if new.value > old.value { Trend::Rose } else { Trend::Fell };
        // Failures come only after a timeout, so they seem to fall at the start of every phase.
        let was_said = trends.said.contains(&(quantity, trend))
            && !(quantity == Quantity::Failed && self.present.is_brief());
        let is_zero = old.value.max(new.value) == 0.0;
        let has_moved = !is_zero
            && old.text != new.text
            && (was_said || self.is_clear(quantity, old.value, new.value));
        trends.said.retain(|(other, _)| *other != quantity);
        trends.said.extend(has_moved.then_some((quantity, trend)));
        let [old, new] = [old.text, new.text];
        let sentence = match trend {
            _ if is_zero => text!("{name} stayed at {new}."),
            _ if !has_moved => {
                let figures = if old == new { new } else { format!("{old} → {new}") };
                text!("{name} did not clearly change ({figures}).")
            }
            Trend::Rose => text!("{name} rose from {old} to {new}."),
            Trend::Fell => text!("{name} fell from {old} to {new}."),
        };
        Some(Shift { quantity, has_moved, sentence })
    }

    /// Whether a percentile could be the same in both phases. Between a quick and a slow group of requests, it jumps by chance.
    fn do_intervals_meet(&self, kind: OperationKind, percentile: Percentile) -> bool {
        let [[old_low, old_high], [low, high]] = [self.before, self.present].map(|phase| {
            phase.intervals_ms[usize::from(kind == OperationKind::Write)][percentile as usize]
        });
        low <= old_high && old_low <= high
    }

    /// Whether two values of a quantity differ by more than noise.
    fn is_clear(&self, quantity: Quantity, old: f64, new: f64) -> bool {
        let low = old.min(new);
        let high = old.max(new);
        match quantity.counts(&self.before.counts).zip(quantity.counts(&self.present.counts)) {
            Some(([part, whole], now)) => {
                let has_ended = quantity == Quantity::Stale && self.are_reads_fresh && new == 0.0;
                let before = [if old > 0.0 { part } else { 0 }, whole];
                // Until a change lets clients share their keys, they cannot conflict.
                let has_begun =
                    quantity == Quantity::Conflicts && self.claim.teaches_no_change && old == 0.0;
                has_ended
                    || has_begun
                    || high - low >= LARGE_DIFFERENCE
                    || is_significant(before, now)
            }
            None if quantity == Quantity::Backlog && high - low < FEW_STALE_COPIES => false,
            None if let Quantity::Wait(kind, percentile) = quantity
                && self.do_intervals_meet(kind, percentile) =>
            {
                false
            }
            None => high >= LEAST_FACTOR * low,
        }
    }
}

/// Whether the row Latency, which has one percentile, can show both.
fn can_share_row(one: Option<Percentile>, other: Option<Percentile>) -> bool {
    one.zip(other).is_none_or(|(one, other)| one == other)
}

/// Whether two shares, each given as its part and its whole, differ by more than chance can explain.
fn is_significant(before: [u64; 2], now: [u64; 2]) -> bool {
    let [[old_part, old_whole], [part, whole]] =
        [before, now].map(|counts| counts.map(|count| count as f64));
    let pooled = (old_part + part) / (old_whole + whole);
    let error = (pooled * (1.0 - pooled) * (1.0 / old_whole + 1.0 / whole)).sqrt();
    (part / whole - old_part / old_whole).abs() > SIGNIFICANT * error
}
