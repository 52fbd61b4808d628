//! The time series: a whole run in a few hundred windows.

use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};

use super::bins::PackedBins;
use super::tally::Tally;
use crate::finding::Gauges;
use crate::report::Window;
use crate::units::SECOND_US;

/// The most windows, the open one included.
const WINDOWS_MAX: usize = 600;

/// The number of seconds that stay known one by one, however long the run is.
const RECENT_SECONDS: usize = 61;

/// Windows of equal length, from the beginning of a run on.
///
/// At first they are a second long. Whenever there are too many, each pair becomes one:
///
/// ```text
///   | 1 s | 1 s | 1 s | ... 600 of them ... | 1 s |
///   |    2 s    | ...  300 of them  ...   |   2 s   | open...
/// ```
///
/// Closed windows are shared by the clones of a series, for they don't change.
#[derive(Clone, Debug)]
pub(super) struct Series {
    length_s: u64,
    closed: Vec<Arc<ClosedWindow>>,
    from_s: u64,
    open: Tally,
    /// The latest closed seconds, once the windows are longer than a second.
    recent: VecDeque<Arc<ClosedWindow>>,
    /// The end of the latest closed second.
    ended_s: u64,
}

#[derive(Clone, Debug)]
struct ClosedWindow {
    tally: Tally<PackedBins>,
    /// The gauges at its end.
    gauges: Gauges,
    /// Its figures, computed at the first request: each quantile takes a walk through a histogram.
    figures: OnceLock<Window>,
}

impl ClosedWindow {
    fn new(tally: &Tally, gauges: Gauges) -> Arc<Self> {
        Arc::new(Self { tally: tally.pack(), gauges, figures: OnceLock::new() })
    }

    /// Returns its figures as those of a span of time. Idle seconds share one window.
    fn figures(&self, from_us: u64, to_us: u64) -> Window {
        let compute = || self.tally.unpack().window(from_us, to_us, self.gauges);
        Window {
            from_ms: from_us as f64 / 1e3,
            to_ms: to_us as f64 / 1e3,
            ..*self.figures.get_or_init(compute)
        }
    }
}

impl Series {
    pub(super) const fn new(open: Tally) -> Self {
        Self {
            length_s: 1,
            closed: Vec::new(),
            from_s: 0,
            open,
            recent: VecDeque::new(),
            ended_s: 0,
        }
    }

    /// Adds a closed second, and closes the windows that ended at or before the second `ended_s`. There are
    /// no findings in between.
    pub(super) fn close(&mut self, second: &Tally, ended_s: u64, gauges: Gauges) {
        if self.length_s > 1 {
            self.recent.push_back(ClosedWindow::new(second, gauges));
            self.ended_s += 1;
        }
        self.open.add(second);
        while self.from_s + self.length_s <= ended_s {
            self.closed.push(ClosedWindow::new(&self.open, gauges));
            self.open.clear();
            self.from_s += self.length_s;
            if self.closed.len() == WINDOWS_MAX {
                self.double();
            }
        }
        if self.length_s > 1 {
            self.add_idle_seconds(ended_s - self.ended_s, gauges);
        }
        self.ended_s = ended_s;
    }

    /// Adds seconds without findings to the recent ones, and drops the seconds that are too old.
    fn add_idle_seconds(&mut self, count: u64, gauges: Gauges) {
        if count > 0 {
            let mut empty = self.open.clone();
            empty.clear();
            let count = count.min(RECENT_SECONDS as u64) as usize;
            self.recent.extend(std::iter::repeat_n(ClosedWindow::new(&empty, gauges), count));
        }
        self.recent.drain(..self.recent.len().saturating_sub(RECENT_SECONDS));
    }

    /// Merges each pair of windows.
    fn double(&mut self) {
        if self.length_s == 1 {
            self.recent.extend(self.closed[WINDOWS_MAX - RECENT_SECONDS..].iter().cloned());
            self.ended_s = self.from_s;
        }
        let mut windows = std::mem::take(&mut self.closed).into_iter();
        while let (Some(first), Some(second)) = (windows.next(), windows.next()) {
            let mut tally = first.tally.unpack();
            tally.add(&second.tally.unpack());
            self.closed.push(ClosedWindow::new(&tally, second.gauges));
        }
        self.length_s *= 2;
    }

    /// Lists the closed seconds of the last minute, oldest first.
    pub(super) fn recent_seconds(&self) -> Vec<Window> {
        let seconds: Vec<&Arc<ClosedWindow>> = if self.length_s == 1 {
            self.closed[self.closed.len().saturating_sub(RECENT_SECONDS)..].iter().collect()
        } else {
            self.recent.iter().collect()
        };
        let first_s = self.ended_s - seconds.len() as u64;
        (first_s..)
            .zip(seconds)
            .map(|(from_s, second)| second.figures(from_s * SECOND_US, (from_s + 1) * SECOND_US))
            .collect()
    }

    /// Lists the windows up to now. The last one is open, and includes the open second.
    pub(super) fn windows(&self, second: &Tally, now_us: u64, gauges: Gauges) -> Vec<Window> {
        let length_us = self.length_s * SECOND_US;
        let mut windows: Vec<Window> = (0..)
            .zip(&self.closed)
            .map(|(number, window): (u64, _)| {
                let from_us = number * length_us;
                window.figures(from_us, from_us + length_us)
            })
            .collect();
        let from_us = self.from_s * SECOND_US;
        if now_us > from_us {
            let mut open = self.open.clone();
            open.add(second);
            windows.push(open.window(from_us, now_us, gauges));
        }
        windows
    }
}
