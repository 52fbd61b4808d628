//! The settings of the diagram: its window of time, and its selected event.

use ringside_lab::{Duration, Instant};

/// The width of the diagram's window, as one of the detents of its control.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Width(u8);

/// The detents in milliseconds: 1, 2 and 5 in each decade.
const DETENTS_MS: [u64; 14] =
    [5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000];

impl Width {
    /// The width of a fresh page: an operation of a few messages fills a good part of it.
    const FIRST: Self = Self(4);

    /// Returns the width as a duration.
    pub fn duration(self) -> Duration {
        Duration::from_ms(DETENTS_MS[usize::from(self.0)])
    }

    /// Returns the next wider or narrower width, or `None` at the end.
    pub fn beside(self, wider: bool) -> Option<Self> {
        let next = if wider { self.0.checked_add(1) } else { self.0.checked_sub(1) };
        next.filter(|next| usize::from(*next) < DETENTS_MS.len()).map(Self)
    }

    /// Returns the narrowest width that holds `duration`, or the widest of all.
    pub fn holding(duration: Duration) -> Self {
        let fits = DETENTS_MS.iter().position(|ms| Duration::from_ms(*ms) >= duration);
        Self(fits.unwrap_or(DETENTS_MS.len() - 1) as u8)
    }
}

/// A window that was moved away from now. It holds until time goes on or is sought back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pan {
    /// The middle of the window.
    pub middle: Instant,
    /// The moment that was now when the window was moved.
    pub now: Instant,
}

/// The settings of the diagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiagramState {
    /// The width of the window.
    pub width: Width,
    /// The place to which the window was moved, or `None` if it follows now.
    pub pan: Option<Pan>,
    /// The journal number of the selected event.
    pub chosen: Option<u64>,
    /// Whether the events are listed as a table.
    pub table: bool,
}

impl Default for DiagramState {
    fn default() -> Self {
        Self { width: Width::FIRST, pan: None, chosen: None, table: false }
    }
}

/// The share of the window after now while it follows now.
const BEHIND_NOW: f64 = 0.94;

impl DiagramState {
    /// Returns the settings that outlive the run.
    #[must_use]
    pub const fn reset(self) -> Self {
        Self { pan: None, chosen: None, ..self }
    }

    /// Returns the place of the moved window as long as it holds.
    pub fn moved(&self, now: Instant) -> Option<Instant> {
        self.pan.filter(|pan| pan.now == now).map(|pan| pan.middle)
    }

    /// Returns the beginning of the window in microseconds. Nothing precedes the beginning of the run, so now
    /// moves through a window that is wider than the run is long.
    pub fn begin_us(&self, now: Instant) -> f64 {
        let width = self.width.duration().as_us() as f64;
        let begin = match self.moved(now) {
            Some(middle) => middle.as_us() as f64 - width / 2.0,
            None => now.as_us() as f64 - width * BEHIND_NOW,
        };
        begin.max(0.0)
    }

    /// Returns the window, cut to the run.
    pub fn window(&self, now: Instant) -> (Instant, Instant) {
        let from = self.begin_us(now);
        let to = from + self.width.duration().as_us() as f64;
        (Instant::from_us(from as u64), Instant::from_us(to as u64))
    }

    /// Returns the window moved by a share of its width, within the run.
    pub fn moved_by(&self, part: f64, now: Instant) -> Pan {
        let width = self.width.duration().as_us() as f64;
        let middle = self.begin_us(now) + width * (0.5 + part);
        let middle = middle.min(now.as_us() as f64).max(width / 2.0);
        Pan { middle: Instant::from_us(middle as u64), now }
    }

    /// Returns where the window must move to show a moment, or `None` if it shows it already.
    pub fn showing(&self, at: Instant, now: Instant) -> Option<Pan> {
        let width = self.width.duration().as_us() as f64;
        let part = (at.as_us() as f64 - self.begin_us(now)) / width;
        (!(0.02..=0.98).contains(&part)).then_some(Pan { middle: at, now })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(ms: u64) -> Instant {
        Instant::from_us(ms * 1_000)
    }

    #[test]
    fn widths_go_from_detent_to_detent_and_end() {
        let mut width = Width::holding(Duration::from_ms(0));
        assert_eq!(width.beside(false), None);
        let mut widths = 1;
        while let Some(wider) = width.beside(true) {
            assert!(wider.duration() > width.duration());
            assert_eq!(wider.beside(false), Some(width));
            width = wider;
            widths += 1;
        }
        assert_eq!(widths, DETENTS_MS.len());
        assert_eq!(Width::holding(Duration::from_ms(51)).duration(), Duration::from_ms(100));
        assert_eq!(Width::holding(Duration::from_ms(900_000)), width);
    }

    #[test]
    fn the_window_follows_now_unless_it_was_moved_at_this_moment() {
        let mut state = DiagramState::default();
        let (from, to) = state.window(at(1_000));
        assert_eq!((from, to), (at(906), at(1_006)));
        state.pan = Some(state.moved_by(-1.0, at(1_000)));
        assert_eq!(state.window(at(1_000)), (at(806), at(906)));
        assert_eq!(state.window(at(1_010)), (at(916), at(1_016)), "time went on");
        assert_eq!(state.showing(at(850), at(1_000)), None);
        let there = state.showing(at(200), at(1_000)).expect("it is out of sight");
        state.pan = Some(there);
        assert_eq!(state.window(at(1_000)), (at(150), at(250)));
        // Nothing precedes the beginning of the run.
        state.pan = Some(state.moved_by(-9.0, at(1_000)));
        assert_eq!(state.window(at(1_000)), (at(0), at(100)));
        assert_eq!(DiagramState::default().window(at(20)), (at(0), at(100)));
        state.chosen = Some(7);
        assert_eq!(state.reset(), DiagramState::default());
    }
}
