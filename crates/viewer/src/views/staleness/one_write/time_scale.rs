//! The time axis of "One write". It is linear, except that long waits are folded.

use std::cmp::Reverse;

use ringside_lab::axis::round_step;
use ringside_lab::views::staleness::one_write::{Lane, OneWrite, Segment, WriteFate};
use ringside_lab::{Duration, Instant};

/// A longer time between two moments is folded.
const LONG_WAIT: Duration = Duration::from_ms(250);
/// The shares of the width that show the values before the write, and after the last moment.
const MARGIN: f64 = 0.13;
/// The share of the remaining width that one fold takes, and that all of them take at most.
const FOLD_SHARE: f64 = 0.2;
const MOST_FOLDED: f64 = 0.55;
/// More folds would hide the lanes.
const MAX_FOLDS: usize = 3;
/// Up to this number, the other reads are moments too. With more, those inside a fold are left out.
const MAX_TIMED_READS: usize = 6;
/// The least time that the axis has room for while the write spreads, in milliseconds.
const LEAST_GROWING_MS: f64 = 50.0;

/// The moments at which something is drawn, each with its place as a share of the width.
#[derive(Debug, PartialEq)]
pub struct TimeScale {
    pub(crate) moments: Vec<(Instant, f64)>,
    /// The place at which the lanes end.
    pub(crate) end: f64,
}

impl TimeScale {
    /// Lays out the moments of a write, and those at which `faults` began or ended.
    pub(crate) fn of(write: &OneWrite, faults: impl Iterator<Item = Instant>) -> Self {
        let times = moments_of(write, faults);
        let gaps = || times.windows(2).map(|pair| pair[1].since(pair[0]));
        let even_ms: f64 = gaps().filter(|gap| *gap <= LONG_WAIT).map(Duration::as_ms).sum();
        let fold_count = gaps().filter(|gap| *gap > LONG_WAIT).count().max(1) as f64;
        let folded = (FOLD_SHARE * fold_count).min(MOST_FOLDED);
        let fold_ms = (even_ms * folded / (1.0 - folded) / fold_count).max(0.001);
        let length = |gap: Duration| if gap > LONG_WAIT { fold_ms } else { gap.as_ms() };
        let mut whole = gaps().map(length).sum::<f64>().max(0.001);
        let is_growing = matches!(write.fate, WriteFate::Pending | WriteFate::Open);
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
            (None, Some((began, _))) if at < *began => 0.0,
            (None, _) => MARGIN,
            (_, None) => self.end,
        }
    }

    /// Returns the places of the window's ends.
    pub(crate) fn window(&self, write: &OneWrite) -> Option<[f64; 2]> {
        let [ok, closed] = write.window()?.map(|at| self.place(at));
        Some([ok, if write.fate == WriteFate::Open { self.end } else { closed }])
    }

    /// Lists the beginning and the end of each folded time.
    pub fn folds(&self) -> impl Iterator<Item = [Instant; 2]> {
        let gaps = self.moments.windows(2).map(|pair| [pair[0].0, pair[1].0]);
        gaps.filter(|[from, to]| to.since(*from) > LONG_WAIT)
    }

    pub(crate) fn is_folded(&self, at: Instant) -> bool {
        self.folds().any(|[from, to]| from < at && at < to)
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

/// What happens at a moment, from the least to the most important.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    OtherRequest,
    Spreading,
    WriteOrRead,
}

/// Lists the moments that lie outside the folds, in order. If they would need too many folds, the least important bursts of
/// moments vanish in a longer fold.
fn moments_of(write: &OneWrite, faults: impl Iterator<Item = Instant>) -> Vec<Instant> {
    let mut moments = Vec::new();
    let mut add = |topic, times: &mut dyn Iterator<Item = Instant>| {
        let shown = times.filter(|at| (write.began..=write.until).contains(at));
        moments.extend(shown.map(|at| (at, topic)));
    };
    add(Topic::WriteOrRead, &mut [write.began, write.until].into_iter().chain(write.ended));
    if let Some(read) = &write.read {
        let answers = read.answers.iter().map(|(_, at)| *at);
        add(Topic::WriteOrRead, &mut answers.chain([read.began]).chain(read.ended));
    }
    let arrivals = write.lanes.iter().filter_map(|lane| Some(lane.arrival()?.from));
    add(Topic::Spreading, &mut faults.chain(arrivals).chain(write.window().into_iter().flatten()));
    let segments = write.lanes.iter().flat_map(|lane| &lane.segments);
    add(Topic::OtherRequest, &mut segments.map(|segment| segment.from));
    for other in &write.other_writes {
        add(Topic::OtherRequest, &mut [other.began].into_iter().chain(other.ended));
    }
    if write.other_reads.len() <= MAX_TIMED_READS {
        add(Topic::OtherRequest, &mut write.other_reads.iter().map(|read| read.began));
    }
    ringside_sorted::sort_by_key(&mut moments, |(at, _)| *at);
    let bursts: Vec<_> = moments.chunk_by(|one, next| next.0.since(one.0) <= LONG_WAIT).collect();
    let topic_of = |index: &usize| bursts[*index].iter().map(|(_, topic)| *topic).max();
    let last = bursts.len() - 1;
    let mut inner: Vec<usize> = (1..last).collect();
    if last > MAX_FOLDS {
        inner.retain(|index| topic_of(index) > Some(Topic::OtherRequest));
        ringside_sorted::sort_by_key(&mut inner, |index| Reverse((topic_of(index), *index)));
        inner.truncate(MAX_FOLDS - 1);
    }
    let kept = (0..=last).filter(|index| [0, last].contains(index) || inner.contains(index));
    let mut times: Vec<Instant> = kept.flat_map(|index| bursts[index]).map(|(at, _)| *at).collect();
    times.dedup();
    times
}
