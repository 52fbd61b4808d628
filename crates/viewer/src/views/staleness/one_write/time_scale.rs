//! The time axis of "One write". It is linear, except that long waits are folded.

use ringside_lab::axis::round_step;
use ringside_lab::views::staleness::one_write::{Fate, Lane, OneWrite, Segment};
use ringside_lab::{Duration, Instant};

/// A longer time between two moments is folded.
const LONG_WAIT: Duration = Duration::from_ms(250);
/// The shares of the width that show the values before the write, and after the last moment.
const MARGIN: f64 = 0.13;
/// The least time that the axis has room for while the write spreads, in milliseconds.
const LEAST_GROWING_MS: f64 = 50.0;

/// The moments that matter, each with its place as a share of the width.
pub(crate) struct TimeScale {
    pub(crate) moments: Vec<(Instant, f64)>,
    /// The place at which the lanes end.
    pub(crate) end: f64,
}

impl TimeScale {
    pub(crate) fn of(write: &OneWrite) -> Self {
        let mut times = vec![write.began, write.until];
        times.extend(write.ended);
        times.extend(write.window().into_iter().flatten());
        times.extend(write.lanes.iter().filter_map(|lane| Some(lane.arrival()?.from)));
        times.extend(write.read.iter().flat_map(|read| [Some(read.began), read.ended]).flatten());
        ringside_sorted::sort_few(&mut times);
        times.dedup();
        let gaps = || times.windows(2).map(|pair| pair[1].since(pair[0]));
        let even_ms: f64 = gaps().filter(|gap| *gap <= LONG_WAIT).map(Duration::as_ms).sum();
        let length =
            |gap: Duration| if gap > LONG_WAIT { (0.6 * even_ms).max(0.001) } else { gap.as_ms() };
        let mut whole = gaps().map(length).sum::<f64>().max(0.001);
        let is_growing = matches!(write.fate, Fate::Pending | Fate::Open);
        if is_growing && write.read.is_none() && gaps().all(|gap| gap <= LONG_WAIT) {
            whole = round_step(whole.max(LEAST_GROWING_MS));
        }
        let mut place = MARGIN;
        let mut moments = vec![(write.began, place)];
        for (at, gap) in times[1..].iter().zip(gaps()) {
            place += (1.0 - 2.0 * MARGIN) * length(gap) / whole;
            moments.push((*at, place));
        }
        Self { moments, end: if is_growing { place + 0.02 } else { 1.0 } }
    }

    pub(crate) fn place(&self, at: Instant) -> f64 {
        let next = self.moments.partition_point(|(other, _)| *other < at);
        match (next.checked_sub(1).map(|last| self.moments[last]), self.moments.get(next)) {
            (Some((from, left)), Some((to, right))) => {
                left + (right - left) * at.since(from).as_ms() / to.since(from).as_ms()
            }
            (None, _) => MARGIN,
            (_, None) => self.end,
        }
    }

    /// Returns the places of the window's ends.
    pub(crate) fn window(&self, write: &OneWrite) -> Option<[f64; 2]> {
        let [ok, closed] = write.window()?.map(|at| self.place(at));
        Some([ok, if write.fate == Fate::Open { self.end } else { closed }])
    }

    /// Lists the middles of the folded times.
    pub(crate) fn folds(&self) -> impl Iterator<Item = f64> {
        let folded = self.moments.windows(2).filter(|pair| pair[1].0.since(pair[0].0) > LONG_WAIT);
        folded.map(|pair| f64::midpoint(pair[0].1, pair[1].1))
    }

    /// Lists the segments of a lane, each with the places of its ends.
    pub(crate) fn pieces<'lane>(
        &self,
        lane: &'lane Lane,
    ) -> impl Iterator<Item = ([f64; 2], &'lane Segment)> {
        let borders = || lane.segments[1..].iter().map(|segment| self.place(segment.from));
        let ends = std::iter::once(0.0).chain(borders()).zip(borders().chain([self.end]));
        ends.map(<[f64; 2]>::from).zip(&lane.segments)
    }
}
