//! Parses the labels of percentiles, and builds a distribution from their values.

use ringside_sorted::sort_by;

use super::distribution::Distribution;
use super::problem::LatencyProblem;

/// The ratio of two neighbouring bounds in Cassandra's histograms. A percentile is the upper bound of its bucket.
pub(super) const CASSANDRA_BUCKET_RATIO: f64 = 1.2;

/// Returns the share, from 0 to 1, of a label that can only be a percentile: `99%`, `p99.9`, `p999`, `95th`, `median`, `Max`.
pub(crate) fn parse_quantile(label: &str) -> Option<f64> {
    let label = label.trim().trim_end_matches(':').to_lowercase();
    let label = label.trim_end_matches("percentile").trim_end();
    let digits = match label {
        "min" | "minimum" => "0",
        "med" | "median" => "50",
        "max" | "maximum" => "100",
        _ => label.strip_prefix('p').map(|digits| digits.trim_end_matches("th")).or_else(|| {
            ["%", "th"].iter().find_map(|end| label.strip_suffix(end)).map(str::trim_end)
        })?,
    };
    let mut percent = number(digits)?;
    // 999 stands for 99.9.
    while percent > 100.0 && digits.starts_with("99") {
        percent /= 10.0;
    }
    (percent <= 100.0).then_some(percent / 100.0)
}

/// Reads a number without a sign, with either decimal mark.
pub(super) fn number(digits: &str) -> Option<f64> {
    let is_plain = digits.bytes().all(|byte| byte.is_ascii_digit() || b".,".contains(&byte));
    digits.replace(',', ".").parse().ok().filter(|number: &f64| is_plain && number.is_finite())
}

/// Pairs of a share from 0 to 1 and a time, in any order. The minimum has the share 0, and the maximum has 1.
#[derive(Clone, Debug, Default)]
pub(super) struct Percentiles(pub(super) Vec<(f64, f64)>);

impl Percentiles {
    /// Builds the distribution. The times are in units of `unit_ms`, and each is the upper bound of a bucket whose
    /// bounds have the ratio `bucket_ratio`. Returns `None` if nothing was measured, for which tools write zeros or NaN.
    ///
    /// # Errors
    ///
    /// Fails if the times decrease or are negative, if a percentile has two different times, or if there is only one
    /// percentile.
    pub(super) fn distribution(
        &self,
        name: &str,
        unit_ms: f64,
        bucket_ratio: f64,
    ) -> Result<Option<Distribution>, LatencyProblem> {
        let mut points: Vec<(f64, f64)> =
            self.0.iter().map(|(share, time)| (*share, time * unit_ms)).collect();
        points.retain(|(_, ms)| !ms.is_nan());
        sort_by(&mut points, |one, other| one.0.total_cmp(&other.0));
        let min_ms = points.iter().find(|point| point.0 <= 0.0).map_or(0.0, |point| point.1);
        let max_ms =
            points.iter().rfind(|point| point.0 >= 1.0).map_or(f64::INFINITY, |point| point.1);
        points.retain(|(share, _)| *share > 0.0 && *share < 1.0);
        let Some(&(_, top_ms)) =
            points.last().filter(|_| points.iter().any(|point| point.1 != 0.0))
        else {
            return Ok(None);
        };
        // Far out in the tail, programs print different percentiles with the same digits.
        let is_conflicting = |pair: &&[(f64, f64)]| {
            pair[0].0.total_cmp(&pair[1].0).is_eq()
                && pair[0].0 < 0.9999
                && pair[0].1.total_cmp(&pair[1].1).is_ne()
        };
        if let Some(pair) = points.windows(2).find(is_conflicting) {
            let percentile = (pair[1].0 * 1e8).round() / 1e6;
            return Err(LatencyProblem::DuplicatePercentile { name: name.to_owned(), percentile });
        }
        if let Some(pair) = points.windows(2).find(|pair| pair[0].1 > pair[1].1) {
            let percentile = (pair[1].0 * 1e8).round() / 1e6;
            return Err(LatencyProblem::DecreasingPercentile { name: name.to_owned(), percentile });
        }
        if points[0].1 < 0.0 || min_ms < 0.0 || top_ms.is_infinite() {
            return Err(LatencyProblem::ImpossiblePercentile { name: name.to_owned() });
        }
        points.dedup_by(|later, earlier| later.0.total_cmp(&earlier.0).is_eq());
        if points.len() < 2 {
            return Err(LatencyProblem::SinglePercentile { name: name.to_owned() });
        }
        Ok(Distribution::from_percentiles(min_ms, &points, max_ms.max(top_ms), bucket_ratio))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_are_read_as_people_write_them() {
        for label in ["99.9%", "99,90 %", "p99.9", "P999", "99.9th", "999thPercentile"] {
            assert!(
                parse_quantile(label).is_some_and(|share| (share - 0.999).abs() < 1e-12),
                "{label}"
            );
        }
        assert_eq!(
            [parse_quantile("Min"), parse_quantile("median"), parse_quantile("p100")],
            [0.0, 0.5, 1.0].map(Some)
        );
        for label in ["99", "p", "p101", "mean", "-5%", "pod"] {
            assert_eq!(parse_quantile(label), None, "{label}");
        }
    }

    #[test]
    fn nothing_above_the_last_percentile_is_known() {
        let of = |all: &[(f64, f64)]| Percentiles(all.to_vec()).distribution("x", 1.0, 1.0);
        let distribution =
            of(&[(0.99, 9.0), (0.5, 1.0)]).expect("they rise").expect("it has times");
        assert_eq!(
            [distribution.quantile_bounds_ms(0.99), distribution.quantile_bounds_ms(0.995)],
            [Some((9.0, 9.0)), None]
        );
        assert_eq!(of(&[(0.5, 0.0), (0.99, f64::NAN)]), Ok(None));
        assert!(
            of(&[(0.5, 2.0), (0.99, 1.0)])
                .is_err_and(|error| error.to_string().contains("decreases at p99,"))
        );
        assert!(
            of(&[(0.99, 1.0), (1.0, 2.0)])
                .is_err_and(|error| error.to_string().contains("only one percentile"))
        );
    }
}
