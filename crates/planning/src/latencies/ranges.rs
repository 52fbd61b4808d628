//! The ranges of predicted figures. A file leaves two things open: where each time lies in its bucket, and the times
//! above its last percentile.
//!
//! An operation takes as long as one of its round trips. So its latency lies between two predictions: one with all
//! round trips at the lower end of their buckets, and one with them at the upper end. If the second prediction depends
//! on a time that was not measured, the figure is reported as not measured.
//!
//! Freshness is not monotonic in this way, because a slower read is more likely to be fresh. It is predicted with the
//! unmeasured writes as fast and as slow as they can be, and with all delays shorter and longer by the width of a
//! bucket.

use ringside_staleness::pbs::{Delay, Legs, Quantile};

use super::distribution::{Distribution, UNMEASURED_MS};
use super::model::{Model, RoundTrips};

/// The quantiles whose buckets decide how wide the shares of fresh reads are.
const JUDGED: [f64; 3] = [0.5, 0.95, 0.99];
/// A time after which every read is fresh, in milliseconds: eleven days.
const FOREVER_MS: f64 = 1e9;
/// The number of standard deviations by which trials may miss the end of a bucket.
const DEVIATIONS: f64 = 3.0;

/// A predicted time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Time {
    /// The time after a write from which on reads are fresh.
    Visibility,
    Read,
    Write,
}

/// The results of the trials with one set of legs.
pub(crate) trait Outcomes {
    fn trials(&self) -> u32;

    /// Returns the ends of the chance of a fresh read at one of [`Ranges::times_ms`].
    fn fresh(&self, t_ms: f64) -> Option<[f64; 2]>;

    /// Returns a quantile of a time.
    fn time(&self, time: Time, quantile: f64) -> Option<Quantile>;
}

/// The range of a time in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Span {
    pub(crate) low: f64,
    /// `None` if it depends on times that were not measured.
    pub(crate) high: Option<f64>,
}

/// The ends of a share.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Shares {
    pub(crate) all: [f64; 2],
    /// The ends if no write is slower than the last percentile.
    pub(crate) measured: [f64; 2],
}

/// The predictions that the ranges of some models need.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Ranges {
    /// The legs to predict with, each once.
    pub(crate) legs: Vec<Legs>,
    pub(crate) models: Vec<ModelRanges>,
}

/// The ranges of one model. Its predictions are named by their places in [`Ranges::legs`].
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ModelRanges {
    /// The predictions with the unmeasured writes as quick and as slow as they can be.
    tails: [usize; 2],
    /// The predictions with round trips at either end of their buckets, or `None` if the delays are exact.
    round_trips: Option<[usize; 2]>,
    known_to: f64,
    /// The least and the greatest ratio of a true time to the one that is drawn: of any time, and of the slow writes.
    ratios: [f64; 2],
    slow_ratios: [f64; 2],
}

impl Ranges {
    pub(crate) fn new(models: &[Model]) -> Self {
        let mut ranges = Self { legs: Vec::new(), models: Vec::new() };
        ranges.models = models.iter().map(|model| ranges.of_model(model)).collect();
        ranges
    }

    fn of_model(&mut self, model: &Model) -> ModelRanges {
        let Some(RoundTrips { reads, writes, known_to }) = &model.measured else {
            let (tails, ratios) = ([self.place(model.legs.clone()); 2], [1.0; 2]);
            return ModelRanges {
                tails,
                round_trips: None,
                known_to: 1.0,
                ratios,
                slow_ratios: ratios,
            };
        };
        let ([least_read, most_read], [least_write, most_write]) = (reads.ends(), writes.ends());
        let ends = [round_trips(least_read, least_write), round_trips(most_read, most_write)];
        let (of_reads, of_writes) = (ratios(reads, &JUDGED), ratios(writes, &JUDGED));
        ModelRanges {
            tails: tails(&model.legs, writes).map(|legs| self.place(legs)),
            round_trips: Some(ends.map(|legs| self.place(legs))),
            known_to: *known_to,
            ratios: [of_reads[0].min(of_writes[0]), of_reads[1].max(of_writes[1])],
            slow_ratios: ratios(writes, &[writes.known_to().min(0.99)]),
        }
    }

    /// Returns the place of some legs, which are added if they are new.
    pub(super) fn place(&mut self, legs: Legs) -> usize {
        self.legs.iter().position(|it| *it == legs).unwrap_or_else(|| {
            self.legs.push(legs);
            self.legs.len() - 1
        })
    }

    /// Returns the times at which the chance of a fresh read must be predicted, for its ranges at some times.
    pub(crate) fn times_ms(&self, times_ms: &[f64]) -> Vec<f64> {
        let scaled =
            self.models.iter().flat_map(|model| times_ms.iter().flat_map(|ms| model.scaled(*ms)));
        let mut all: Vec<f64> = scaled.chain(times_ms.iter().copied()).collect();
        all.sort_by(f64::total_cmp);
        all.dedup();
        all
    }
}

/// Returns legs whose sums are the given times. They say nothing about freshness.
pub(super) fn round_trips(reads_ms: Vec<f64>, writes_ms: Vec<f64>) -> Legs {
    Legs {
        w: Delay::Table(writes_ms),
        s: Delay::Table(reads_ms),
        ..Legs::all(Delay::Constant { ms: 0.0 })
    }
}

/// Returns legs whose slowest writes, which were not measured, arrive as early and as late as they can.
fn tails(legs: &Legs, writes: &Distribution) -> [Legs; 2] {
    let (Delay::Table(table), Some((share, longest_ms))) = (&legs.w, writes.open_tail()) else {
        return [legs.clone(), legs.clone()];
    };
    let measured = table.len() - (share * table.len() as f64).round() as usize;
    let last_ms = table[measured.saturating_sub(1)];
    [last_ms, longest_ms.max(last_ms)].map(|ms| {
        let mut table = table.clone();
        table[measured..].fill(ms);
        Legs { w: Delay::Table(table), ..legs.clone() }
    })
}

/// Returns the least and the greatest ratio of a true time to the one that is drawn, at some quantiles.
fn ratios(distribution: &Distribution, quantiles: &[f64]) -> [f64; 2] {
    let table = distribution.table();
    quantiles.iter().fold([1.0; 2], |[least, greatest], &quantile| {
        let drawn_ms = table[((quantile * table.len() as f64) as usize).saturating_sub(1)];
        match distribution.quantile(quantile) {
            Some((low_ms, high_ms)) if drawn_ms > 0.0 => {
                [least.min(low_ms / drawn_ms), greatest.max(high_ms / drawn_ms)]
            }
            _ => [least, greatest],
        }
    })
}

impl ModelRanges {
    /// Returns the earliest and the latest time at which a read is now as fresh as one at `ms` may be: if all times are
    /// longer by a ratio, a read at `ms` is as fresh as one at `ms / ratio` is now.
    fn scaled(&self, ms: f64) -> [f64; 2] {
        let [least, greatest] = self.ratios;
        // At zero any ratio gives zero, also one of zero.
        [ms / greatest, if ms > 0.0 { (ms / least).min(FOREVER_MS.max(ms)) } else { ms }]
    }

    /// Returns the chance of a fresh read at a time after the write.
    pub(crate) fn fresh(&self, outcomes: &[impl Outcomes], t_ms: f64) -> Option<Shares> {
        let [earliest, latest] = self.scaled(t_ms);
        self.shares(|at| Some([outcomes[at].fresh(earliest)?[0], outcomes[at].fresh(latest)?[1]]))
    }

    /// Returns a share that grows with the delays, given its value in a prediction if they are longer by a ratio.
    pub(crate) fn growing(&self, share: impl Fn(usize, f64) -> Option<f64>) -> Option<Shares> {
        self.shares(|at| Some([share(at, self.ratios[0])?, share(at, self.ratios[1])?]))
    }

    fn shares(&self, ends: impl Fn(usize) -> Option<[f64; 2]>) -> Option<Shares> {
        let (measured, slow) = (ends(self.tails[0])?, ends(self.tails[1])?);
        Some(Shares { all: wider(measured, slow), measured })
    }

    /// Returns the range of a quantile of a time.
    pub(crate) fn time(
        &self,
        outcomes: &[impl Outcomes],
        time: Time,
        quantile: f64,
    ) -> Option<Span> {
        let Some([least, most]) = self.round_trips else {
            let exact = outcomes[self.tails[0]].time(time, quantile)?;
            return Some(Span {
                low: exact.low_ms,
                high: Some(exact.high_ms.unwrap_or(exact.value_ms)),
            });
        };
        // At the end of a bucket, chance decides on which side a trial falls.
        let trials = f64::from(outcomes[least].trials());
        let slack = DEVIATIONS * (quantile * (1.0 - quantile) / trials).sqrt();
        let at = |place: usize, by: f64| Some(outcomes[place].time(time, quantile + by)?.value_ms);
        let (ends, [shorter, longer]) = match time {
            Time::Visibility if quantile > 0.5 => (self.tails, self.slow_ratios),
            Time::Visibility => (self.tails, self.ratios),
            Time::Read | Time::Write => ([least, most], [1.0; 2]),
        };
        let (low, high) = (at(ends[0], slack)?, at(ends[1], -slack)?);
        Some(if quantile > self.known_to + 1e-9 || high > UNMEASURED_MS / 2.0 {
            Span { low: at(ends[0], -slack)? * shorter, high: None }
        } else {
            Span { low: low.min(high) * shorter, high: Some(low.max(high) * longer) }
        })
    }
}

impl Span {
    /// Returns the range that holds both.
    pub(crate) fn and(self, other: Self) -> Self {
        Self {
            low: self.low.min(other.low),
            high: self.high.zip(other.high).map(|(one, other)| one.max(other)),
        }
    }
}

impl Shares {
    /// Returns the ranges that hold both.
    pub(crate) fn and(self, other: Self) -> Self {
        Self { all: wider(self.all, other.all), measured: wider(self.measured, other.measured) }
    }
}

const fn wider(one: [f64; 2], other: [f64; 2]) -> [f64; 2] {
    // The sum of no floats is minus zero.
    [one[0].min(other[0]) + 0.0, one[1].max(other[1]) + 0.0]
}
