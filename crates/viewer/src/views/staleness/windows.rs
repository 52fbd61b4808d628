//! The upper plot of "After a write", and its caption.

use std::rc::Rc;

use ringside_lab::axis::round_step;
use ringside_lab::fault_history::BRIEF_PHASE;
use ringside_lab::faults::Impact;
use ringside_lab::format::{rough_share_of, wait};
use ringside_lab::frame::Frame;
use ringside_lab::guarantees::Strength;
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::windows::Windows;
use ringside_lab::{Duration, Instant, Lab};
use ringside_language::{count, text};

use super::experiment::has_outage;
use super::forecast::Forecast;
use super::{Finding, name_nodes};
use crate::state::offer::Offer;

/// The number of writes from which the caption gives figures.
const LEAST_WRITES: usize = 20;

#[derive(Debug, PartialEq)]
pub struct WindowPlot {
    pub windows: Windows,
    /// The end of the time axis.
    pub axis_ms: f64,
    /// The journal entry of the last change other than one of N, R and W. Until the next, the axis never shrinks.
    axis_since: Option<u64>,
    /// The highest share of stale reads that was predicted since then. The lower plot's scale holds it.
    pub highest_share: f64,
    /// The windows before the last change of N, R or W.
    pub earlier_lengths: Rc<[Option<Duration>]>,
    phase_from: Instant,
}

impl WindowPlot {
    /// Returns the plot, or `None` without traffic.
    pub(super) fn new(lab: &Lab, last: Option<&Self>, forecast: Option<&Forecast>) -> Option<Self> {
        let phase_from = lab.traffic_phase()?.from;
        let windows = Windows::of(lab);
        let change = lab.interventions().rfind(|entry| !entry.kind.changes_quorums());
        let axis_since = change.map(|entry| entry.number);
        let closed: Vec<f64> =
            windows.nonempty().iter().flatten().map(|length| length.as_ms()).collect();
        // A smaller W leaves windows of about a message's delay, which must fit too.
        let delay_ms = lab.latency().mean_ms().filter(|ms| ms.is_finite()).unwrap_or_default();
        let needed_ms =
            closed.get(closed.len() * 9 / 10).copied().unwrap_or_default().max(2.0 * delay_ms);
        let last =
            last.filter(|last| last.axis_since == axis_since && last.phase_from <= phase_from);
        let predicted = forecast
            .iter()
            .flat_map(|forecast| &forecast.fresh)
            .map(|(_, fresh)| 1.0 - fresh.value);
        let is_baseline = |last: &&Self| {
            let has_lasted = phase_from.since(last.phase_from) >= BRIEF_PHASE;
            last.phase_from < phase_from
                && last.windows.lengths.len() >= LEAST_WRITES
                && (has_lasted || last.earlier_lengths.is_empty())
        };
        let earlier_lengths = match last.filter(is_baseline) {
            Some(last) => last.windows.lengths[..].into(),
            None => last.map_or_default(|last| last.earlier_lengths.clone()),
        };
        Some(Self {
            windows,
            axis_ms: round_step(needed_ms.max(last.map_or(1.0, |last| last.axis_ms))),
            axis_since,
            highest_share: predicted.fold(last.map_or(0.0, |last| last.highest_share), f64::max),
            earlier_lengths,
            phase_from,
        })
    }

    pub(super) fn finding(&self, lab: &Lab, frame: &Frame) -> Option<Finding> {
        let Windows { lengths, reads, stale_count } = &self.windows;
        if lengths.len() < LEAST_WRITES {
            return None;
        }
        let [n, r, w] = [frame.quorum.n(), frame.quorum.r(), frame.quorum.w()];
        let nonempty = self.windows.nonempty();
        let share = rough_share_of(nonempty.len() as u64, lengths.len() as u64);
        let finding = match nonempty.get(nonempty.len() / 2) {
            None => text!("no write leaves a window.").to_owned(),
            Some(None) => text!("{share} of the writes leave a window, and many are still open."),
            Some(Some(typical)) => text!(
                "{share} of the writes leave a window, typically {time}.",
                time = wait(*typical)
            ),
        };
        let inside = reads.iter().filter(|read| self.windows.is_inside(read));
        let stale = inside.clone().filter(|read| read.is_stale).count();
        let strength = frame.read_guarantee.strength();
        let is_fresh = strength == Strength::Kept && *stale_count == 0;
        let waiting = count!(w, "The ok waits for # replica.", "The ok waits for # replicas.");
        let outage = describe_outage(lab).filter(|_| nonempty.last() == Some(&None));
        let mut detail = if nonempty.is_empty() {
            format!("{waiting} {}", text!("Each ok came after all replicas had the write."))
        } else if is_fresh {
            let rule =
                text!("No read is stale: with R + W > N, each meets a replica that has the write.");
            outage.map_or(rule.to_owned(), |outage| format!("{outage} {rule}"))
        } else {
            format!(
                "{} {}",
                outage.unwrap_or(waiting),
                text!("Reads inside a window: {stale} of {reads} stale.", reads = inside.count())
            )
        };
        let plotted = reads.iter().filter(|read| read.is_stale).count() as u64;
        if let unplotted @ 1.. = stale_count.saturating_sub(plotted) {
            detail += " ";
            detail += &count!(
                unplotted,
                "# other stale read missed a write that is not plotted.",
                "# other stale reads missed writes that are not plotted."
            );
        }
        // While replicas are out of reach, a larger quorum only makes more requests fail.
        let offer = if has_outage(lab) {
            None
        } else if w > 1 && strength == Strength::Absent {
            Some(Offer::ChangeR(r, r + 1))
        } else {
            (w < n && !nonempty.is_empty()).then_some(Offer::ChangeW(w, w + 1))
        };
        Some(Finding { caption: Caption::new(format!("R {r}, W {w}: {finding}"), detail), offer })
    }
}

/// Names the partition or the stopped nodes that keep windows open.
fn describe_outage(lab: &Lab) -> Option<String> {
    let stopped = lab.faults().nodes_with(Impact::Stops);
    if lab.sides().is_empty() {
        (!stopped.is_empty())
            .then(|| text!("No write reaches {nodes}.", nodes = name_nodes(&stopped)))
    } else {
        Some(text!("No write crosses the partition.").to_owned())
    }
}
