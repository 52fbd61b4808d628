//! Whether the harm behind an alert goes on. An alert looks back over a window, and so outlasts its cause.

use ringside_staleness::slo::{Indicator, TargetStatus};
use ringside_store::Instant;

use super::nodes::read_latency_ms;
use super::{SECOND_US, Window};
use crate::lab::Lab;

/// Harm counts as stopped after this many seconds without it.
const LEAST_CALM_SECONDS: u64 = 5;

/// The limits of the SLOs whose figures a phase has too. Without an SLO for stale reads, that limit is zero.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Limits {
    pub stale_share: f64,
    pub failed_share: f64,
    pub read_ms: f64,
}

impl Limits {
    pub fn of(lab: &Lab) -> Self {
        let scenario = lab.scenario();
        let requests = scenario.request_slo.targets(scenario.cluster.request_timeout);
        let stale =
            scenario.slo.objectives.iter().find(|slo| slo.indicator == Indicator::StaleReadRate);
        Self {
            stale_share: stale.map_or(0.0, |slo| slo.target),
            failed_share: requests.allowed_failures(),
            read_ms: requests.read_time_ms,
        }
    }
}

/// Returns for how many seconds an SLO has seen no harm, or `None` while its harm goes on. A lost write stays lost.
pub fn calm_seconds(lab: &Lab, slo: &TargetStatus) -> Option<u64> {
    let calm = lab.now().since(last_harm(lab, slo)?).as_us() / SECOND_US;
    (calm >= LEAST_CALM_SECONDS).then_some(calm)
}

/// Returns the time at which an SLO last saw harm, or `None` if that cannot be dated.
pub fn last_harm(lab: &Lab, slo: &TargetStatus) -> Option<Instant> {
    Some(match slo.objective.indicator {
        Indicator::FailedRequests => lab.observers.phases.last_failure,
        Indicator::StaleReadRate => lab.observers.phases.last_stale_read,
        Indicator::LostWrites => return None,
        indicator => {
            let seconds = lab.recent_seconds();
            let limit = Some(slo.objective.warning.above);
            let last_bad =
                seconds.iter().rfind(|second| indicator_in(lab, indicator, second) > limit);
            Instant::from_us((last_bad.or(seconds.first())?.to_ms * 1e3) as u64)
        }
    })
}

/// Measures an indicator in one second of the last minute.
pub fn indicator_in(lab: &Lab, indicator: Indicator, second: &Window) -> Option<f64> {
    let share = |part: u64, whole: u64| (whole > 0).then(|| part as f64 / whole as f64);
    match indicator {
        Indicator::StaleReadRate => share(second.stale, second.reads),
        Indicator::StalenessAge { quantile } => staleness_age(second, quantile),
        // A percentile of the writes that have converged would hide those that wait behind a partition.
        Indicator::Convergence { .. } => Some(second.oldest_pending_ms.unwrap_or(0.0)),
        Indicator::LostWrites => None,
        Indicator::FailedRequests => {
            share(second.failed, second.reads + second.writes + second.failed)
        }
        Indicator::ReadLatency { quantile } => {
            read_latency_ms(lab, (second.from_ms / 1e3) as u64, quantile)
        }
    }
}

/// Returns a quantile of how stale the reads of one second were, in milliseconds. Only some quantiles are recorded, so
/// `quantile` is rounded up: 0.9 gives p95, for example.
fn staleness_age(second: &Window, quantile: f64) -> Option<f64> {
    match quantile {
        ..=0.5 => second.age_ms.p50,
        ..=0.95 => second.age_ms.p95,
        ..=0.99 => second.age_ms.p99,
        _ => second.age_ms.max,
    }
}
