//! Computes ranges for predicted figures. A file leaves two things unknown: where each time lies within its bucket, and
//! the times above its highest percentile.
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

/// The quantiles whose bucket widths determine the range of a share of fresh reads.
const REFERENCE_QUANTILES: [f64; 3] = [0.5, 0.95, 0.99];
/// A time after which every read is fresh, in milliseconds: eleven days.
const FOREVER_MS: f64 = 1e9;
/// The sampling error, in standard deviations, that is allowed for when a quantile falls on a bucket's bound.
const DEVIATIONS: f64 = 3.0;

/// The kinds of time that are predicted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Time {
    /// The time after a write from which reads are fresh (t-visibility).
    Visibility,
    Read,
    Write,
}

/// The results of the trials with one set of legs.
pub(crate) trait Outcomes {
    fn trials(&self) -> u32;

    /// Returns the lower and upper bound of the chance of a fresh read at one of [`Ranges::times_ms`].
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

/// The lower and upper bound of a share.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Shares {
    pub(crate) all: [f64; 2],
    /// The bounds if no write is slower than the highest measured percentile.
    pub(crate) measured: [f64; 2],
}

/// The set of predictions that is needed to compute the ranges of several models.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Ranges {
    /// The distinct sets of legs to run a prediction for.
    pub(crate) legs: Vec<Legs>,
    pub(crate) models: Vec<ModelRanges>,
}

/// The inputs for one model's ranges. Each prediction is identified by its index in [`Ranges::legs`].
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ModelRanges {
    /// The predictions in which the unmeasured writes are as fast as possible, and as slow as possible.
    tails: [usize; 2],
    /// The predictions with all round trips at their buckets' lower bounds, and upper bounds. `None` for exact delays.
    round_trips: Option<[usize; 2]>,
    known_to: f64,
    /// The minimum and maximum ratio of a true time to its sample, over reads and writes.
    ratios: [f64; 2],
    /// The same ratios for the slowest measured writes.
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
            let (tails, ratios) = ([self.intern(model.legs.clone()); 2], [1.0; 2]);
            return ModelRanges {
                tails,
                round_trips: None,
                known_to: 1.0,
                ratios,
                slow_ratios: ratios,
            };
        };
        let ([least_read, read_upper], [least_write, write_upper]) = (reads.ends(), writes.ends());
        let ends = [round_trips(least_read, least_write), round_trips(read_upper, write_upper)];
        let (of_reads, of_writes) =
            (ratios(reads, &REFERENCE_QUANTILES), ratios(writes, &REFERENCE_QUANTILES));
        ModelRanges {
            tails: tails(&model.legs, writes).map(|legs| self.intern(legs)),
            round_trips: Some(ends.map(|legs| self.intern(legs))),
            known_to: *known_to,
            ratios: [of_reads[0].min(of_writes[0]), of_reads[1].max(of_writes[1])],
            slow_ratios: ratios(writes, &[writes.known_to().min(0.99)]),
        }
    }

    /// Returns the index of these legs in [`Self::legs`], and adds them if they are new.
    pub(super) fn intern(&mut self, legs: Legs) -> usize {
        self.legs.iter().position(|other| *other == legs).unwrap_or_else(|| {
            self.legs.push(legs);
            self.legs.len() - 1
        })
    }

    /// Returns all times at which the chance of a fresh read must be predicted in order to get its ranges at
    /// `times_ms`.
    pub(crate) fn times_ms(&self, times_ms: &[f64]) -> Vec<f64> {
        let scaled =
            self.models.iter().flat_map(|model| times_ms.iter().flat_map(|ms| model.scaled(*ms)));
        let mut all: Vec<f64> = scaled.chain(times_ms.iter().copied()).collect();
        all.sort_by(f64::total_cmp);
        all.dedup();
        all
    }
}

/// Returns legs whose round trips take the given times. They are valid for predicting latency, but not freshness.
pub(super) fn round_trips(reads_ms: Vec<f64>, writes_ms: Vec<f64>) -> Legs {
    Legs {
        w: Delay::Table(writes_ms),
        s: Delay::Table(reads_ms),
        ..Legs::all(Delay::Constant { ms: 0.0 })
    }
}

/// Returns two variants of `legs`, in which the unmeasured slowest writes arrive as early and as late as possible.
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

/// Returns the minimum and maximum ratio of a true time to its sample, over the given quantiles.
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
    /// Returns the earliest and the latest predicted time that may correspond to the true time `ms`. If all true delays
    /// are longer than their samples by a ratio, a read at `ms` is as fresh as a predicted read at `ms / ratio`.
    fn scaled(&self, ms: f64) -> [f64; 2] {
        let [least, greatest] = self.ratios;
        // A time of zero stays zero, even if the ratio is zero.
        [ms / greatest, if ms > 0.0 { (ms / least).min(FOREVER_MS.max(ms)) } else { ms }]
    }

    /// Returns the chance of a fresh read at a time after the write.
    pub(crate) fn fresh(&self, outcomes: &[impl Outcomes], t_ms: f64) -> Option<Shares> {
        let [earliest, latest] = self.scaled(t_ms);
        self.shares(|at| Some([outcomes[at].fresh(earliest)?[0], outcomes[at].fresh(latest)?[1]]))
    }

    /// Returns the range of a share that increases with the delays. `share(index, ratio)` is its value in the
    /// prediction at `index` if all delays are scaled by `ratio`.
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
        let Some([least, upper_index]) = self.round_trips else {
            let exact = outcomes[self.tails[0]].time(time, quantile)?;
            return Some(Span {
                low: exact.low_ms,
                high: Some(exact.high_ms.unwrap_or(exact.value_ms)),
            });
        };
        // If the quantile falls on a bucket's bound, sampling error decides on which side the result lands.
        let trials = f64::from(outcomes[least].trials());
        let slack = DEVIATIONS * (quantile * (1.0 - quantile) / trials).sqrt();
        let at = |index: usize, by: f64| Some(outcomes[index].time(time, quantile + by)?.value_ms);
        let (ends, [shorter, longer]) = match time {
            Time::Visibility if quantile > 0.5 => (self.tails, self.slow_ratios),
            Time::Visibility => (self.tails, self.ratios),
            Time::Read | Time::Write => ([least, upper_index], [1.0; 2]),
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
    /// Returns the smallest range that contains both ranges.
    pub(crate) fn and(self, other: Self) -> Self {
        Self {
            low: self.low.min(other.low),
            high: self.high.zip(other.high).map(|(one, other)| one.max(other)),
        }
    }
}

impl Shares {
    /// Returns the smallest ranges that contain both sets of ranges.
    pub(crate) fn and(self, other: Self) -> Self {
        Self { all: wider(self.all, other.all), measured: wider(self.measured, other.measured) }
    }
}

const fn wider(one: [f64; 2], other: [f64; 2]) -> [f64; 2] {
    // Adding 0.0 turns -0.0, which an empty sum of floats gives, into 0.0.
    [one[0].min(other[0]) + 0.0, one[1].max(other[1]) + 0.0]
}
