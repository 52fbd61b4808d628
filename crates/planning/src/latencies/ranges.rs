//! The limits of a prediction, given the file that its latencies come from.

use ringside_staleness::pbs::{Point, PredictionReport, Quantile, Share};

use super::distribution::Distribution;
use super::series::used;
use super::{Content, Latencies};

/// The quantiles whose buckets decide how wide the results are.
const JUDGED: [f64; 3] = [0.5, 0.95, 0.99];
/// A time after which every read is fresh, in milliseconds: eleven days.
const FOREVER_MS: f64 = 1e9;

/// The limits of what a source knows.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Precision {
    /// The greatest quantile, from 0 to 1, that the source knows.
    pub known_to: f64,
    /// The least and the greatest ratio of a true time to the one that predictions draw, which is somewhere in its
    /// bucket. Both are 1 for exact times.
    pub ratios: [f64; 2],
}

impl Precision {
    /// The precision of delays that are known exactly.
    pub const EXACT: Self = Self { known_to: 1.0, ratios: [1.0, 1.0] };

    /// Returns the precision of results that depend on both sources.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        let [least, greatest] = self.ratios;
        let ratios = [least.min(other.ratios[0]), greatest.max(other.ratios[1])];
        Self { known_to: self.known_to.min(other.known_to), ratios }
    }

    fn of(distribution: &Distribution) -> Self {
        let known_to = distribution.known_to();
        let table = distribution.table();
        JUDGED.iter().fold(Self { known_to, ..Self::EXACT }, |precision, &quantile| {
            let drawn_ms = table[(quantile * table.len() as f64) as usize];
            match distribution.quantile(quantile) {
                Some((low_ms, high_ms)) if drawn_ms > 0.0 => {
                    let ratios = [low_ms / drawn_ms, high_ms / drawn_ms];
                    precision.and(Self { known_to, ratios })
                }
                _ => precision,
            }
        })
    }

    /// Returns the times for a prediction, of which [`Self::apply`] needs more than the given ones.
    pub fn times_ms(&self, times_ms: &[f64]) -> Vec<f64> {
        let all = times_ms.iter().flat_map(|&ms| [ms, self.latest_ms(ms), self.earliest_ms(ms)]);
        all.collect()
    }

    /// Returns the earliest time at which a read is now as fresh as one at `ms` may be: if all times are longer by a
    /// ratio, a read at `ms` is as fresh as one at `ms / ratio` is now.
    pub(crate) fn earliest_ms(&self, ms: f64) -> f64 {
        ms / self.ratios[1].max(1.0)
    }

    /// Returns the latest such time. At zero any ratio gives zero, also one of zero.
    pub(crate) fn latest_ms(&self, ms: f64) -> f64 {
        if ms > 0.0 { (ms / self.ratios[0].min(1.0)).min(FOREVER_MS.max(ms)) } else { ms }
    }

    /// Returns the results of a prediction at the given times, without the quantiles that the source does not know, and
    /// with intervals as wide as its buckets. The prediction ran with [`Self::times_ms`].
    pub fn apply(&self, report: PredictionReport, times_ms: &[f64]) -> PredictionReport {
        let at = |ms: f64| {
            let is_at = |point: &&Point| point.t_ms.total_cmp(&(ms + 0.0)).is_eq();
            report.p_consistent.iter().find(is_at).map(|point| point.share)
        };
        let point = |point: &Point| {
            let ms = point.t_ms;
            let low = at(self.earliest_ms(ms)).map_or(point.share.low, |share| share.low);
            let high = at(self.latest_ms(ms)).map_or(point.share.high, |share| share.high);
            Point { t_ms: ms, share: Share { low, high, ..point.share } }
        };
        let is_given =
            |point: &&Point| times_ms.iter().any(|ms| (ms + 0.0).total_cmp(&point.t_ms).is_eq());
        let p_consistent = report.p_consistent.iter().filter(is_given).map(point).collect();
        let [least, greatest] = self.ratios;
        let wide = |quantiles: Vec<Quantile>| {
            let known = quantiles.into_iter().filter(|it| it.quantile <= self.known_to + 1e-9);
            let wide = known.map(|it| Quantile {
                low_ms: it.low_ms * least,
                high_ms: it.high_ms.map(|ms| ms * greatest),
                ..it
            });
            wide.collect()
        };
        PredictionReport {
            p_consistent,
            t_visibility_ms: wide(report.t_visibility_ms),
            read_ms: wide(report.read_ms),
            write_ms: wide(report.write_ms),
            ..report
        }
    }
}

impl Latencies {
    /// Returns the precision of predictions from these latencies.
    pub fn precision(&self) -> Precision {
        match &self.content {
            Content::Legs(_) => Precision::EXACT,
            Content::Measured(series) => {
                let each = used(series).map(|it| Precision::of(&it.distribution));
                each.fold(Precision::EXACT, Precision::and)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use ringside_staleness::pbs::{Prediction, Preset, ReadsTo, Wars};

    use super::*;
    use crate::latencies::Bucket;

    fn report(precision: Precision, times_ms: &[f64]) -> PredictionReport {
        let wars = Wars::new(3, 1, 1, ReadsTo::All, Preset::LnkdDisk.legs()).expect("possible");
        let times = precision.times_ms(times_ms);
        let mut prediction = Prediction::new(wars, &times, 3).expect("possible times");
        prediction.run(0..20_000);
        precision.apply(prediction.report(), times_ms)
    }

    #[test]
    fn exact_delays_leave_a_prediction_as_it_is() {
        let wars = Wars::new(3, 1, 1, ReadsTo::All, Preset::LnkdDisk.legs()).expect("possible");
        let mut prediction = Prediction::new(wars, &[0.0, 5.0], 3).expect("possible times");
        prediction.run(0..20_000);
        assert_eq!(report(Precision::EXACT, &[5.0, 0.0]), prediction.report());
    }

    #[test]
    fn wide_buckets_make_wide_intervals() {
        let exact = report(Precision::EXACT, &[0.0, 5.0, 10.0, 20.0]);
        let wide = report(Precision { known_to: 0.99, ratios: [0.5, 2.0] }, &[0.0, 10.0]);
        let shares = |report: &PredictionReport| {
            report.p_consistent.iter().map(|it| it.share).collect::<Vec<_>>()
        };
        let (exact_at, wide_at) = (shares(&exact), shares(&wide));
        assert_eq!(
            wide_at[0], exact_at[0],
            "the chance at once does not depend on the unit of time"
        );
        assert_eq!(
            wide_at[1],
            Share { low: exact_at[1].low, high: exact_at[3].high, ..exact_at[2] }
        );
        assert_eq!(wide.read_ms.len(), 2, "99.9% is unknown");
        assert!((wide.read_ms[1].low_ms * 2.0 - exact.read_ms[1].low_ms).abs() < 1e-9);
    }

    #[test]
    fn the_precision_of_a_distribution_is_that_of_its_buckets() {
        let buckets = |width: f64| {
            let bucket = |at: u32| {
                let from_ms = f64::from(at) * width;
                Bucket { from_ms, to_ms: from_ms + width, weight: 100.0 }
            };
            Distribution::new((10..20).map(bucket).collect(), true).expect("it has times")
        };
        let precision = Precision::of(&buckets(0.5));
        assert!((precision.known_to - 0.999).abs() < 1e-9);
        let [least, greatest] = precision.ratios;
        assert!((0.93..1.0).contains(&least) && (1.0..1.07).contains(&greatest), "{precision:?}");
    }
}
