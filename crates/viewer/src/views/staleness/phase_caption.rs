//! The caption of "Over time", which compares the phases before and after the last change.

use ringside_lab::format::{capitalised, configured_duration_ms, percent, rough_share_of};
use ringside_lab::frame::Frame;
use ringside_lab::ring::Caption;
use ringside_lab::slo::READS_FOR_A_RATE;
use ringside_lab::staleness::OperationKind;
use ringside_lab::story::Percentile;
use ringside_lab::{Instant, Lab};
use ringside_language::text;

use super::Finding;
use super::experiment::{Claim, Experiment};
use super::quantity::Quantity;
use crate::views::staleness::strips::{NamedPhase, Strips};

/// Two shares count as different if they are this many standard errors apart.
const SIGNIFICANT: f64 = 3.5;
/// So do two shares that are this far apart, however few their requests are.
const LARGE_DIFFERENCE: f64 = 0.1;
/// A latency or a backlog counts as changed if it has grown or shrunk by this factor.
const LEAST_FACTOR: f64 = 1.3;
/// A backlog must also differ by this much, because the writes on their way make some stale copies.
const FEW_STALE_COPIES: f64 = 12.0;
/// A quantity that the change is not meant to move gets into the caption if it has grown or shrunk by this factor.
const SURPRISING_FACTOR: f64 = 2.0;

/// What the caption has said of its quantities. It keeps to that while it is true, so that noise changes no word.
#[derive(Debug, Default)]
pub(super) struct Trends {
    phase_from: Instant,
    said: Vec<(Quantity, Trend)>,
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
                share = rough_share_of(last.stale, last.reads)
            ),
            _ => text!("Start it to see stale reads and failed requests over time.").to_owned(),
        };
        let caption = Caption::new(text!("There is no traffic."), detail);
        return (Finding { caption, offer: None }, vec![Quantity::Stale, Quantity::Backlog]);
    };
    let mut claim = Experiment { lab, frame, before, present }.claim();
    let percentile = claim.use_one_percentile(chosen);
    let offer = claim.next_step;
    let strain = lab.describe_overload().or_else(|| lab.describe_removal());
    if !present.is_measured() {
        let detail =
            strain.unwrap_or_else(|| text!("Each point is one second of requests.").to_owned());
        let caption = Caption::new(text!("Measuring \u{2026}"), detail);
        return (Finding { caption, offer }, claim.quantities);
    }
    if trends.phase_from != present.counts.from {
        *trends = Trends { phase_from: present.counts.from, ..Trends::default() };
    }
    let shifts = match before {
        Some(before) => Comparison { before, present, claim: &claim }.shifts(percentile, trends),
        None => describe_alone(present),
    };
    let mut subjects: Vec<Quantity> = shifts.iter().map(|shift| shift.quantity).collect();
    let mut sentences = shifts.into_iter().map(|shift| shift.sentence);
    let headline =
        format!("{}: {}", capitalised(&present.name()), sentences.next().unwrap_or_default());
    let reason = strain.or(claim.reason);
    let detail: Vec<String> =
        sentences.map(|sentence| capitalised(&sentence)).chain(reason).collect();
    // The row Waiting keeps the percentile of the claim, even while the caption is about other rows.
    subjects
        .extend(claim.quantities.iter().filter(|quantity| matches!(quantity, Quantity::Wait(..))));
    (Finding { caption: Caption::new(headline, detail.join(" ")), offer }, subjects)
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
                text!("{new} of requests fail.", new = rough_share_of(now.failed, now.requests))
            }
            _ if now.reads == 0 => text!("no read gets an answer.").to_owned(),
            _ => text!("{new} of the reads are stale.", new = rough_share_of(now.stale, now.reads)),
        };
        Shift { quantity, has_moved: false, sentence }
    };
    [Quantity::Stale, Quantity::Failed].map(describe).into()
}

/// Two phases, and what the changes between them are meant to show.
struct Comparison<'chart> {
    before: &'chart NamedPhase,
    present: &'chart NamedPhase,
    claim: &'chart Claim,
}

impl Comparison<'_> {
    /// Chooses the caption's two sentences. Figures that have moved come first, unless "no change" is the lesson.
    fn shifts(&self, percentile: Percentile, trends: &mut Trends) -> Vec<Shift> {
        let others = [
            Quantity::Failed,
            Quantity::Stale,
            Quantity::Wait(OperationKind::Read, percentile),
            Quantity::Wait(OperationKind::Write, percentile),
        ];
        let mut shifts: Vec<Shift> = Vec::new();
        for &quantity in self.claim.quantities.iter().chain(&others) {
            if shifts.iter().all(|shift| shift.quantity != quantity) {
                shifts.extend(self.shift(quantity, trends));
            }
        }
        if !self.claim.teaches_no_change {
            let unmoved: Vec<Shift> = shifts.extract_if(.., |shift| !shift.has_moved).collect();
            shifts.extend(unmoved);
        }
        // A latency that has not moved is worth a sentence only as the caption's main point.
        let lead = shifts.first().map(|shift| shift.quantity);
        shifts.retain(|shift| {
            shift.has_moved
                || Some(shift.quantity) == lead
                || !matches!(shift.quantity, Quantity::Wait(..))
        });
        shifts.truncate(2);
        shifts
    }

    /// Compares a quantity in the two phases, or returns `None` if one of them has not measured it.
    fn shift(&self, quantity: Quantity, trends: &mut Trends) -> Option<Shift> {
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
                let figures = if old == new { new } else { format!("{old} \u{2192} {new}") };
                text!("{name} did not clearly change ({figures}).")
            }
            Trend::Rose => text!("{name} rose from {old} to {new}."),
            Trend::Fell => text!("{name} fell from {old} to {new}."),
        };
        Some(Shift { quantity, has_moved, sentence })
    }

    /// Whether two values of a quantity differ by more than noise.
    fn is_clear(&self, quantity: Quantity, old: f64, new: f64) -> bool {
        let low = old.min(new);
        let high = old.max(new);
        let is_claimed = self.claim.quantities.contains(&quantity);
        if !is_claimed && (self.present.is_brief() || high < SURPRISING_FACTOR * low) {
            return false;
        }
        match quantity.counts(&self.before.counts).zip(quantity.counts(&self.present.counts)) {
            Some(([part, whole], now)) => {
                let has_ended = is_claimed
                    && quantity == Quantity::Stale
                    && self.claim.next_step.is_none()
                    && new == 0.0;
                let before = [if old > 0.0 { part } else { 0 }, whole];
                has_ended || high - low >= LARGE_DIFFERENCE || is_significant(before, now)
            }
            None if quantity == Quantity::Backlog && high - low < FEW_STALE_COPIES => false,
            None => high >= LEAST_FACTOR * low,
        }
    }
}

/// Whether two shares, each given as its part and its whole, differ by more than chance can explain.
fn is_significant(before: [u64; 2], now: [u64; 2]) -> bool {
    let [[old_part, old_whole], [part, whole]] =
        [before, now].map(|counts| counts.map(|count| count as f64));
    let pooled = (old_part + part) / (old_whole + whole);
    let error = (pooled * (1.0 - pooled) * (1.0 / old_whole + 1.0 / whole)).sqrt();
    (part / whole - old_part / old_whole).abs() > SIGNIFICANT * error
}
