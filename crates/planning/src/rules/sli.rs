//! Service level indicators (SLIs), each expressed as the share of bad events among all events, such as stale reads
//! among all reads. This module also builds the Prometheus queries that count those events.

use ringside_lab::format::indicator_value;
use ringside_staleness::slo::Indicator;

use super::names::{self, bucket_matcher};

/// A formula for a number of events, which adds and subtracts Prometheus metrics.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct EventCount {
    /// The counters, each with its sign.
    pub(super) counters: Vec<(Sign, String)>,
    /// The gauges, each with its sign.
    pub(super) gauges: Vec<(Sign, String)>,
}

/// Whether a metric is added or subtracted in an [`EventCount`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sign {
    Plus,
    Minus,
}

impl EventCount {
    /// Creates the sum of some counters.
    pub(super) fn from_counters(counters: &[&str]) -> Self {
        let counters = counters.iter().map(|counter| (Sign::Plus, (*counter).to_owned())).collect();
        Self { counters, gauges: Vec::new() }
    }

    /// Counts the observations of a histogram that exceed `above_ms`, or all observations if it is `None`.
    fn from_histogram(metric: &str, above_ms: Option<f64>) -> Self {
        let mut count = Self::from_counters(&[&format!("{metric}_count")]);
        let bucket_within_limit =
            above_ms.map(|limit| format!("{metric}_bucket{{{}}}", bucket_matcher(limit)));
        count.counters.extend(bucket_within_limit.map(|metric| (Sign::Minus, metric)));
        count
    }

    /// Adds the pending writes, which are acknowledged but have not reached all replicas yet. If `above_ms` is given,
    /// only the writes older than that are added.
    fn with_pending(mut self, above_ms: Option<f64>) -> Self {
        let pending_metric = |bucket: &str| format!("{PENDING_METRIC}{{{bucket}}}");
        self.gauges.push((Sign::Plus, pending_metric("le=\"+Inf\"")));
        self.gauges
            .extend(above_ms.map(|limit| (Sign::Minus, pending_metric(&bucket_matcher(limit)))));
        self
    }

    /// Returns the formula as a `PromQL` query. `wrap_counter` turns a counter's name into its term, such as
    /// `sum(name)`. The query has no result if any metric is missing.
    pub(super) fn promql(&self, wrap_counter: impl Fn(&str) -> String) -> String {
        let counters = self.counters.iter().map(|(sign, metric)| (*sign, wrap_counter(metric)));
        promql_sum(counters.chain(self.gauge_terms()))
    }

    /// Returns the sum of the gauges as a query, or `None` if the count has no gauges.
    pub(super) fn promql_of_gauges(&self) -> Option<String> {
        (!self.gauges.is_empty()).then(|| promql_sum(self.gauge_terms()))
    }

    fn gauge_terms(&self) -> impl Iterator<Item = (Sign, String)> {
        self.gauges.iter().map(|(sign, metric)| (*sign, format!("sum({metric})")))
    }
}

/// Joins terms into a `PromQL` sum, with one term on each line. The first term's sign is not written, so it must be
/// `Plus`.
fn promql_sum(terms: impl Iterator<Item = (Sign, String)>) -> String {
    let mut text = String::new();
    for (sign, term) in terms {
        text.push_str(match sign {
            _ if text.is_empty() => "",
            Sign::Plus => "\n+ ",
            Sign::Minus => "\n- ",
        });
        text.push_str(&term);
    }
    text
}

/// The metric that counts the currently pending writes by age. Its buckets are gauges, because these counts can fall as
/// well as rise.
const PENDING_METRIC: &str = "ringside_writes_pending_age_seconds_bucket";

/// A service level indicator as a share of bad events. A quantile can be expressed in this way too: p95 of staleness
/// age is above 500 ms exactly if more than 5% of the reads are more than 500 ms stale.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Sli {
    /// A name such as `reads-stale-for-500-ms`. If the SLI uses a real store's metrics, the store's name comes first.
    pub(super) name: String,
    /// The noun for the events in descriptions: `reads`.
    pub(super) subject: &'static str,
    /// The words after `subject` that say what makes an event bad: `were more than 500 ms stale`.
    pub(super) bad_predicate: String,
    /// The bad events.
    pub(super) bad_events: EventCount,
    /// All events.
    pub(super) all_events: EventCount,
    /// A text that says what the SLI fails to measure. It is set if the SLI uses a real store's metrics, which are only
    /// an approximation (a *proxy*). It is `None` for the `ringside_*` metrics, which are exact.
    pub(super) proxy_caveat: Option<&'static str>,
}

impl Sli {
    /// Creates the SLI for `indicator`, the quantity that an SLO target limits. The SLI uses the `ringside_*` metrics,
    /// which are a template for what a store should export. For staleness age and convergence, an event is bad if it
    /// exceeds `limit` milliseconds. The other indicators ignore `limit`.
    pub(super) fn from_template(indicator: Indicator, limit: f64) -> Self {
        let (name, subject, bad_predicate, bad_events, all_events) = match indicator {
            Indicator::StaleReadRate => (
                "reads-stale".to_owned(),
                "reads",
                "were stale".to_owned(),
                EventCount::from_counters(&["ringside_reads_stale_total"]),
                EventCount::from_counters(&["ringside_reads_total"]),
            ),
            Indicator::LostWrites => (
                "writes-lost".to_owned(),
                "writes",
                "were lost after their acknowledgement".to_owned(),
                EventCount::from_counters(&["ringside_writes_lost_total"]),
                EventCount::from_counters(&["ringside_writes_total"]),
            ),
            Indicator::StalenessAge { .. } => {
                let limit_text = indicator_value(indicator, limit);
                let metric = "ringside_staleness_age_seconds";
                (
                    format!("reads-stale-for-{}", names::slug(&limit_text)),
                    "reads",
                    format!("were more than {limit_text} stale"),
                    EventCount::from_histogram(metric, Some(limit)),
                    EventCount::from_histogram(metric, None),
                )
            }
            Indicator::Convergence { .. } => {
                let limit_text = indicator_value(indicator, limit);
                let metric = "ringside_convergence_seconds";
                (
                    format!("writes-not-converged-in-{}", names::slug(&limit_text)),
                    "writes",
                    format!("did not converge within {limit_text}"),
                    EventCount::from_histogram(metric, Some(limit)).with_pending(Some(limit)),
                    EventCount::from_histogram(metric, None).with_pending(None),
                )
            }
            Indicator::FailedRequests | Indicator::ReadLatency { .. } => {
                unreachable!("rules are made of an `Slo`, which has only targets for staleness")
            }
        };
        Self { name, subject, bad_predicate, bad_events, all_events, proxy_caveat: None }
    }

    /// Describes the allowed share of bad events: `At most 5% of the reads were more than 500 ms stale.`
    pub(super) fn describe_allowed_share(&self, allowed_share: f64) -> String {
        let percent = names::decimal(allowed_share * 100.0);
        format!("At most {percent}% of the {} {}.", self.subject, self.bad_predicate)
    }

    /// Names the bad events: `reads that were more than 500 ms stale`.
    pub(super) fn describe_bad_events(&self) -> String {
        format!("{} that {}", self.subject, self.bad_predicate)
    }
}

/// Returns the allowed share of bad events. For a quantile such as p95, this is 0.05, whatever `limit` is. For a rate,
/// such as the rate of stale reads, it is `limit` itself.
pub(super) fn allowed_share(indicator: Indicator, limit: f64) -> f64 {
    // Round away floating-point error, so that a measured share such as 0.05 can equal the result.
    indicator.quantile().map_or(limit, |quantile| ((1.0 - quantile) * 1e12).round() / 1e12)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_bucket_and_the_whole_histogram_give_the_events_above_a_limit() {
        let sli = Sli::from_template(Indicator::StalenessAge { quantile: 0.95 }, 500.0);
        assert_eq!(sli.name, "reads-stale-for-500-ms");
        let expected = "<ringside_staleness_age_seconds_count>\n- <ringside_staleness_age_seconds_bucket{le=\"0.5\"}>";
        assert_eq!(sli.bad_events.promql(|metric| format!("<{metric}>")), expected);
        assert_eq!(sli.bad_events.promql_of_gauges(), None);
        let sli = Sli::from_template(Indicator::Convergence { quantile: 0.999 }, 5_000.0);
        assert_eq!(sli.name, "writes-not-converged-in-5-s");
        let late = format!(
            "sum({PENDING_METRIC}{{le=\"+Inf\"}})\n- sum({PENDING_METRIC}{{le=~\"5|5.0\"}})"
        );
        assert_eq!(sli.bad_events.promql_of_gauges(), Some(late));
    }

    proptest! {
        /// The definition of a quantile: the least value that is not below this share of all values.
        #[test]
        fn a_quantile_is_above_its_limit_exactly_if_the_share_above_it_is_not_allowed(
            percent_of_percent in 1..10_000_u64,
            events in 1..5_000_u64,
            above in 0.0..1.0_f64,
        ) {
            let bad = (above * (events + 1) as f64) as u64;
            let quantile = percent_of_percent as f64 / 10_000.0;
            let rank = (percent_of_percent * events).div_ceil(10_000);
            let is_above = events - bad < rank;
            let share = allowed_share(Indicator::StalenessAge { quantile }, 500.0);
            prop_assert_eq!(bad as f64 / events as f64 > share, is_above);
        }
    }
}
