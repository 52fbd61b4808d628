//! The data types that define a service level objective (SLO) for staleness, and that report how well a run meets the
//! SLO.
//!
//! An SLO has several *targets*. Each target sets a maximum for one *indicator*, such as the share of stale reads, over
//! a sliding window. Each target also has two *alert rules*: one raises a warning, and one pages the operator. A rule
//! is *broken* while its condition for an alert holds. The window is divided into about sixty *parts*, and slides by
//! one part at a time.
//!
//! Fields named `objective` or `objectives` refer to targets. They keep those names because stored files use them.

mod alerts;
mod check;
mod counter;
mod meter;
mod parts;
mod requests;
mod standard;
mod standing;
mod watch;

use serde::{Deserialize, Serialize};

pub use check::{SloError, SloFault};
pub use counter::SloCounter;
pub(crate) use meter::{PendingWrites, TargetCounts};
pub use parts::WindowParts;
pub use requests::{RequestEnd, RequestSlo, RequestWatch};
pub use standing::{READS_FOR_A_RATE, Standing};
pub(crate) use watch::SloWatch;

/// The timescale on which the rules of an SLO run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Timescale {
    /// The durations that the SLO specifies.
    Full,
    /// All durations divided by the compression factor, usually 60, so that an hour's window takes a minute to watch.
    #[default]
    Compressed,
}

/// A service level objective: a set of targets over a sliding window, each with its alert rules.
///
/// A window of an hour is too long to watch in a lecture. So the same rules are also evaluated with every duration
/// divided by a *compression* factor, which by default gives a window of a minute. The target values (milliseconds of
/// age, shares of reads) are not scaled.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Slo {
    /// The sliding window in milliseconds.
    pub window_ms: f64,
    /// The targets that the run must meet.
    pub objectives: Vec<SloTarget>,
}

/// One target of an SLO, with its alert rules.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SloTarget {
    /// The measured indicator.
    pub indicator: Indicator,
    /// The *target value*, which the indicator must not exceed: milliseconds for an age or a time, and a share from 0
    /// to 1 for a rate.
    pub target: f64,
    /// The rule that raises a warning.
    pub warning: AlertRule,
    /// The rule that pages the operator.
    pub page: AlertRule,
    /// The runbook: what an operator should look at first if the target is missed.
    pub look_at: Vec<RunbookEntry>,
}

/// A service level indicator: the quantity that a target measures.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Indicator {
    /// A quantile of staleness age over all reads, in milliseconds. A read's staleness age is the time since the
    /// acknowledgement of the first write that it missed, or zero if it is fresh.
    StalenessAge {
        /// Which quantile, above 0 and below 1.
        quantile: f64,
    },
    /// The share of reads that are stale, from 0 to 1.
    StaleReadRate,
    /// A quantile of the time that acknowledged writes take to reach all their replicas, in milliseconds. A write that
    /// is still on its way counts with the time since its acknowledgement.
    Convergence {
        /// Which quantile, above 0 and below 1.
        quantile: f64,
    },
    /// The share of acknowledged writes that are lost, from 0 to 1. A loss counts in the window in which it happens,
    /// even if the write was acknowledged before that window.
    LostWrites,
    /// The share of requests that fail, from 0 to 1. A file states this target in a [`RequestSlo`], not in an [`Slo`].
    #[serde(skip_deserializing)]
    FailedRequests,
    /// A quantile of the time that reads take, in milliseconds. A read that has timed out exceeds every limit. A file
    /// states this target in a [`RequestSlo`] too.
    #[serde(skip_deserializing)]
    ReadLatency {
        /// Which quantile, above 0 and below 1.
        quantile: f64,
    },
}

impl Indicator {
    /// Returns the quantile of an indicator that is a time, or `None` for a share.
    pub const fn quantile(self) -> Option<f64> {
        match self {
            Self::StalenessAge { quantile }
            | Self::Convergence { quantile }
            | Self::ReadLatency { quantile } => Some(quantile),
            Self::StaleReadRate | Self::LostWrites | Self::FailedRequests => None,
        }
    }

    /// Whether it measures the failures or the latency of requests, and not staleness.
    pub const fn is_about_requests(self) -> bool {
        matches!(self, Self::FailedRequests | Self::ReadLatency { .. })
    }
}

/// The condition of an alert.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AlertRule {
    /// The *limit*: the value that the indicator must exceed to raise the alert. It may differ from the target value.
    pub above: f64,
    /// How long the indicator must exceed the limit.
    pub lasting: Lasting,
}

/// How long an indicator must exceed its limit before an alert is raised.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Lasting {
    /// The alert is raised as soon as the indicator over the whole window exceeds the limit.
    AtOnce,
    /// The alert is raised once the indicator has been above the limit for a total of `ms` within the sliding
    /// window. The indicator is measured for each part of the window, and the parts above the limit need not be
    /// consecutive.
    Within {
        /// The time in milliseconds.
        ms: f64,
    },
    /// The alert is raised once the indicator has been above the limit for longer than `ms` without
    /// interruption. The indicator is measured for each part of the window.
    Running {
        /// The time in milliseconds.
        ms: f64,
    },
}

/// An entry of the runbook: something to check when a target is missed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RunbookEntry {
    /// Replicas that lag behind.
    LaggingReplicas,
    /// Delays, losses and cut links.
    Network,
    /// The differences that anti-entropy has yet to repair.
    AntiEntropyBacklog,
    /// Operations per second, and messages queued at nodes.
    Load,
    /// Nodes that are down.
    NodesDown,
    /// The rate of writes, and whether W is too low for that rate.
    WriteLoad,
    /// Hints that wait for their replicas.
    HintQueues,
    /// Differences that Merkle exchanges find.
    MerkleDifferences,
    /// Whether repair is throttled.
    RepairThrottle,
    /// Cut links.
    Partitions,
    /// A replica that no longer accepts writes: take it out of rotation.
    StuckReplica,
    /// Lost disks. If only W replicas hold a write, losing their W disks loses the write.
    LostDisks,
    /// Clock skew, which can lose writes if conflicts are resolved by last write wins.
    Clocks,
}

/// The alert state of an SLO target: the most severe of its broken rules.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Severity {
    /// Neither rule is broken.
    #[default]
    Fine,
    /// The warning rule is broken, but the paging rule is not.
    Warning,
    /// The paging rule is broken.
    Page,
}

/// The status of a run against an SLO.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SloStatus {
    /// The length of the sliding window in milliseconds, after compression.
    pub window_ms: f64,
    /// The factor by which all durations were divided.
    pub compression: f64,
    /// The status of each target, in the order of the SLO.
    pub objectives: Vec<TargetStatus>,
    /// The active alerts, followed by the most recently ended alerts. There are at most 100.
    pub alerts: Vec<Alert>,
}

/// The status of one SLO target.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TargetStatus {
    /// The target and its alert rules.
    pub objective: SloTarget,
    /// The indicator over the whole window, or `None` if nothing was measured. For convergence, the value is also
    /// `None` while it is too early to tell: every write was acknowledged within the last second and is still on its
    /// way to a replica.
    pub value: Option<f64>,
    /// The most severe of the broken rules.
    pub state: Severity,
    /// The time at which the target entered this state, in milliseconds of virtual time.
    pub since_ms: f64,
    /// The share of the window's error budget that is left: 1 if none is spent, 0 if all is spent, and negative if it
    /// is overspent. `None` if nothing was measured.
    pub budget_left: Option<f64>,
    /// The number of *events* in the window: the reads or writes that count towards the target.
    pub events: u64,
    /// The number of these events that were bad: stale, lost, or above the target value.
    pub bad: u64,
    /// The number of reads or writes that have not been evaluated yet, and so are not in `events`. They are evaluated
    /// when the current part of the window ends.
    pub unjudged: u64,
}

/// An alert: a rule that is or was broken.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Alert {
    /// The index of the alert's target in [`Slo::objectives`].
    pub objective: usize,
    /// The severity of the rule that raised the alert.
    pub severity: Severity,
    /// The start of the alert, in milliseconds of virtual time.
    pub since_ms: f64,
    /// The end of the alert, or `None` while it lasts.
    pub until_ms: Option<f64>,
    /// The limit that was exceeded.
    pub limit: f64,
    /// While the alert lasts, this is the indicator's latest value above the limit. After the alert has ended, this is
    /// the indicator's value when the alert ended.
    pub value: f64,
    /// The worst value of the indicator during the alert.
    pub worst: f64,
    /// The measurements that explain why the alert ended, or `None` while it lasts.
    #[serde(skip)]
    pub ended_by: Option<AlertEnd>,
}

/// The measurements at the moment when an alert ended, which explain why its rule was no longer broken.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct AlertEnd {
    /// The indicator of the rule.
    pub indicator: Indicator,
    /// The rule that is no longer broken.
    pub rule: AlertRule,
    /// The value of the indicator, or `None` if nothing was measured.
    pub value: Option<f64>,
    /// Whether any reads or writes counted towards the indicator.
    pub has_events: bool,
    /// For how long the indicator was above the limit within the window, in milliseconds.
    pub above_ms: f64,
    /// The factor by which the rule's durations are divided.
    pub compression: f64,
}

impl SloStatus {
    /// Adds the targets of another status over the same window. The alerts stay sorted by their ends, the latest first.
    pub fn append(&mut self, other: Self) {
        for alert in other.alerts {
            let end_ms = |alert: &Alert| alert.until_ms.unwrap_or(f64::INFINITY);
            let place = self.alerts.partition_point(|earlier| end_ms(earlier) >= end_ms(&alert));
            let objective = self.objectives.len() + alert.objective;
            self.alerts.insert(place, Alert { objective, ..alert });
        }
        self.objectives.extend(other.objectives);
    }
}
