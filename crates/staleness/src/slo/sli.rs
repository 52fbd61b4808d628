//! Everything that an SLO can watch.

use serde::Serialize;

use super::{
    AlertEndOf, AlertOf, Indicator, READS_FOR_A_RATE, SloStatus, SloStatusOf, SloTargetOf,
    TargetStatusOf,
};

/// A service level indicator: one of the released [`Indicator`]s of staleness, or a measure of the requests.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Sli {
    /// An indicator of staleness.
    Staleness(Indicator),
    /// The share of requests that fail.
    FailedRequests,
    /// A quantile of the time that reads take, in milliseconds. A read that has timed out exceeds every limit.
    ReadLatency {
        /// The quantile, between 0 and 1.
        quantile: f64,
    },
}

impl From<Indicator> for Sli {
    fn from(indicator: Indicator) -> Self {
        Self::Staleness(indicator)
    }
}

impl Sli {
    /// Returns the quantile of an indicator that is a time, or `None` for a share.
    pub const fn quantile(self) -> Option<f64> {
        match self {
            Self::Staleness(
                Indicator::StalenessAge { quantile } | Indicator::Convergence { quantile },
            )
            | Self::ReadLatency { quantile } => Some(quantile),
            Self::Staleness(Indicator::StaleReadRate | Indicator::LostWrites)
            | Self::FailedRequests => None,
        }
    }

    /// Returns the number of events that a window needs before it raises an alert at once.
    pub const fn events_min(self) -> u64 {
        match self {
            Self::Staleness(indicator) => indicator.events_min(),
            Self::FailedRequests | Self::ReadLatency { .. } => READS_FOR_A_RATE,
        }
    }

    fn staleness(self) -> Indicator {
        let Self::Staleness(indicator) = self else {
            unreachable!("requests have their own watch")
        };
        indicator
    }
}

impl<I> SloTargetOf<I> {
    pub(super) fn map<J>(self, convert: fn(I) -> J) -> SloTargetOf<J> {
        let Self { indicator, target, warning, page, look_at } = self;
        SloTargetOf { indicator: convert(indicator), target, warning, page, look_at }
    }
}

impl SloStatusOf<Sli> {
    /// Adds the targets of another status over the same window. The alerts stay sorted by their ends, the latest first.
    pub fn append(&mut self, other: Self) {
        for alert in other.alerts {
            let end_ms = |alert: &AlertOf<Sli>| alert.until_ms.unwrap_or(f64::INFINITY);
            let place = self.alerts.partition_point(|earlier| end_ms(earlier) >= end_ms(&alert));
            self.alerts.insert(
                place,
                AlertOf { objective: self.objectives.len() + alert.objective, ..alert },
            );
        }
        self.objectives.extend(other.objectives);
    }

    /// Converts a status that has only targets for staleness.
    pub(crate) fn into_staleness(self) -> SloStatus {
        let target = |status: TargetStatusOf<Sli>| {
            let TargetStatusOf {
                value, state, since_ms, budget_left, events, bad, unjudged, ..
            } = status;
            TargetStatusOf {
                objective: status.objective.map(Sli::staleness),
                value,
                state,
                since_ms,
                budget_left,
                events,
                bad,
                unjudged,
            }
        };
        let end = |end: AlertEndOf<Sli>| {
            let AlertEndOf { rule, value, has_events, above_ms, compression, .. } = end;
            let indicator = end.indicator.staleness();
            AlertEndOf { indicator, rule, value, has_events, above_ms, compression }
        };
        let alert = |alert: AlertOf<Sli>| {
            let AlertOf { severity, since_ms, until_ms, limit, value, worst, .. } = alert;
            let ended_by = alert.ended_by.map(end);
            AlertOf {
                objective: alert.objective,
                severity,
                since_ms,
                until_ms,
                limit,
                value,
                worst,
                ended_by,
            }
        };
        SloStatus {
            window_ms: self.window_ms,
            compression: self.compression,
            objectives: self.objectives.into_iter().map(target).collect(),
            alerts: self.alerts.into_iter().map(alert).collect(),
        }
    }
}
