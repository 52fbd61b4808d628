//! The upper plot of "After a write", and its caption.

use ringside_lab::Lab;
use ringside_lab::axis::round_step;
use ringside_lab::format::{rough_share_of, wait};
use ringside_lab::frame::Frame;
use ringside_lab::guarantees::Strength;
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::windows::Windows;
use ringside_language::{count, text};

use super::Finding;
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
}

impl WindowPlot {
    /// Returns the plot, or `None` without traffic.
    pub(super) fn new(lab: &Lab, last: Option<&Self>) -> Option<Self> {
        lab.traffic_phase()?;
        let windows = Windows::of(lab);
        let change = lab.interventions().rfind(|entry| !entry.kind.changes_quorums());
        let axis_since = change.map(|entry| entry.number);
        let closed: Vec<f64> =
            windows.nonempty().iter().flatten().map(|length| length.as_ms()).collect();
        // A smaller W leaves windows of about a message's delay, which must fit too.
        let delay_ms = lab.latency().mean_ms().filter(|ms| ms.is_finite()).unwrap_or_default();
        let needed_ms =
            closed.get(closed.len() * 9 / 10).copied().unwrap_or_default().max(2.0 * delay_ms);
        let least_ms =
            last.filter(|last| last.axis_since == axis_since).map_or(1.0, |last| last.axis_ms);
        Some(Self { windows, axis_ms: round_step(needed_ms.max(least_ms)), axis_since })
    }

    pub(super) fn finding(&self, frame: &Frame) -> Option<Finding> {
        let Windows { lengths, reads } = &self.windows;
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
        let is_fresh = frame.read_guarantee.strength() != Strength::Absent
            && reads.iter().all(|read| !read.is_stale);
        let waiting = count!(w, "The ok waits for # replica.", "The ok waits for # replicas.");
        let detail = if nonempty.is_empty() {
            format!("{waiting} {}", text!("Each ok came after all replicas had the write."))
        } else if is_fresh && r + w > n {
            text!("No read is stale: with R + W > N, each meets a replica that has the write.")
                .to_owned()
        } else {
            format!(
                "{waiting} {}",
                text!("Reads inside a window: {stale} of {reads} stale.", reads = inside.count())
            )
        };
        let offer = if w > 1 && r + w <= n && !is_fresh {
            Some(Offer::ChangeR(r, r + 1))
        } else {
            (w < n && !nonempty.is_empty()).then_some(Offer::ChangeW(w, w + 1))
        };
        Some(Finding { caption: Caption::new(format!("R {r}, W {w}: {finding}"), detail), offer })
    }
}
