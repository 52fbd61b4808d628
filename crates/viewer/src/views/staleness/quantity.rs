//! The quantities of "Over time". The chart and its caption take their figures from here.

use ringside_lab::Lab;
use ringside_lab::format::{measured_duration_ms, percent, share_beside_limit, thousands};
use ringside_lab::story::Percentile;
use ringside_lab::timeline::CaseKind;
use ringside_lab::views::staleness::{
    Limits, OperationKind, Phase, RareCounts, Window, rare_counts_of_window,
};
use ringside_language::text;

use super::live::share;
use crate::views::staleness::strips::{Figure, NamedPhase};

/// A share has fallen to zero once it has had no case for this many milliseconds.
const CALM_MS: f64 = 2_000.0;
/// At the phase's own share, that time must also have been enough for this many cases, so that it is not luck.
const EXPECTED_CASES: f64 = 8.0;

/// What one line measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Quantity {
    Stale,
    Failed,
    Wait(OperationKind, Percentile),
    Backlog,
    Conflicts,
    /// The share of the reads that miss their client's own write.
    MissedOwn,
    LostWrites,
    RefusedHints,
}

impl Quantity {
    pub(super) const READ_P99: Self = Self::Wait(OperationKind::Read, Percentile::P99);

    /// Returns the name within a sentence.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Stale => text!("stale reads" in "rose or fell"),
            Self::Failed => text!("failed requests" in "rose or fell"),
            Self::Wait(OperationKind::Read, Percentile::Median) => text!("the median read"),
            Self::Wait(OperationKind::Write, Percentile::Median) => text!("the median write"),
            Self::Wait(OperationKind::Read, Percentile::P99) => text!("the p99 of reads"),
            Self::Wait(OperationKind::Write, Percentile::P99) => text!("the p99 of writes"),
            Self::Wait(OperationKind::Read, Percentile::P999) => text!("the p99.9 of reads"),
            Self::Wait(OperationKind::Write, Percentile::P999) => text!("the p99.9 of writes"),
            Self::Backlog => text!("stale replicas" in "rose or fell"),
            Self::Conflicts => text!("conflicts" in "rose or fell"),
            Self::MissedOwn => text!("reads that miss their own write" in "rose or fell"),
            Self::LostWrites => text!("lost writes" in "rose or fell"),
            Self::RefusedHints => text!("refused hints" in "rose or fell"),
        }
    }

    /// Returns the word by which its row is highlighted.
    pub(super) const fn row_name(self) -> &'static str {
        match self {
            Self::Stale => "stale_reads",
            Self::Failed => "failed_requests",
            Self::Wait(..) => "latency",
            Self::Backlog => "stale_replicas",
            Self::Conflicts => "conflicts",
            Self::MissedOwn => "missed_own_writes",
            Self::LostWrites => "lost_writes",
            Self::RefusedHints => "refused_hints",
        }
    }

    /// Returns the limit of its SLO.
    pub(super) const fn limit(self, limits: Limits) -> Option<f64> {
        match self {
            Self::Stale => Some(limits.stale_share),
            Self::Failed => Some(limits.failed_share),
            Self::READ_P99 => Some(limits.read_ms),
            _ => None,
        }
    }

    /// Returns the kind of request that it counts.
    pub(super) const fn case(self) -> Option<CaseKind> {
        match self {
            Self::Stale => Some(CaseKind::StaleRead),
            Self::Failed => Some(CaseKind::FailedRequest),
            Self::Conflicts => Some(CaseKind::Conflict),
            _ => None,
        }
    }

    pub(super) const fn percentile(self) -> Option<Percentile> {
        if let Self::Wait(_, percentile) = self { Some(percentile) } else { None }
    }

    /// Returns the same quantity, but a latency at this percentile.
    pub(super) const fn at(self, percentile: Percentile) -> Self {
        if let Self::Wait(kind, _) = self { Self::Wait(kind, percentile) } else { self }
    }

    /// Returns the part and the whole, if the quantity is a share.
    pub(super) const fn counts(self, phase: &Phase) -> Option<[u64; 2]> {
        match self {
            Self::Stale => Some([phase.stale, phase.reads]),
            Self::Failed => Some([phase.failed, phase.requests]),
            Self::Conflicts => Some([phase.conflicts, phase.reads]),
            Self::MissedOwn => Some([phase.missed_own, phase.reads]),
            Self::Wait(..) | Self::Backlog | Self::LostWrites | Self::RefusedHints => None,
        }
    }

    /// Returns the number of events, if the quantity is such a number. It grows with the length of a phase, so two phases
    /// cannot be compared by it.
    pub(super) const fn events(self, counts: RareCounts) -> Option<u64> {
        match self {
            Self::LostWrites => Some(counts.lost_writes),
            Self::RefusedHints => Some(counts.refused_hints),
            _ => None,
        }
    }

    /// If a share has fallen to zero within a phase, returns how long that took, in milliseconds of whole seconds.
    pub(super) fn zero_after_ms(self, phase: &NamedPhase) -> Option<f64> {
        let last = match self {
            Self::Stale => phase.counts.last_stale,
            Self::Failed => phase.counts.last_failed,
            Self::Conflicts => phase.counts.last_conflict,
            Self::MissedOwn => phase.counts.last_missed_own,
            Self::Wait(..) | Self::Backlog | Self::LostWrites | Self::RefusedHints => return None,
        };
        let [part, whole] = self.counts(&phase.counts)?;
        let expected = share(part, whole)? * (whole - last.whole) as f64;
        let is_calm = phase.span.to_ms - last.at.as_ms() >= CALM_MS && expected >= EXPECTED_CASES;
        is_calm.then(|| ((last.at.as_ms() - phase.span.from_ms) / 1e3).ceil() * 1e3)
    }

    pub(super) fn in_phase(self, phase: &NamedPhase) -> Option<Figure> {
        let time = |ms| (ms, measured_duration_ms(ms));
        let (value, text) = match self {
            Self::Wait(OperationKind::Read, rank) => time(phase.read_ms[rank as usize]?),
            Self::Wait(OperationKind::Write, rank) => time(phase.write_ms[rank as usize]?),
            Self::Backlog => (phase.backlog as f64, phase.backlog.to_string()),
            Self::LostWrites | Self::RefusedHints => {
                let number = self.events(phase.rare)?;
                (number as f64, thousands(number))
            }
            Self::Stale | Self::Failed | Self::Conflicts | Self::MissedOwn => {
                let [part, whole] = self.counts(&phase.counts)?;
                let text = share_beside_limit(part, whole, self.limit(phase.limits).unwrap_or(0.0));
                match self.zero_after_ms(phase) {
                    Some(_) => (0.0, format!("{text} → {}", percent(0.0))),
                    None => (share(part, whole)?, text),
                }
            }
        };
        Some(Figure {
            span: phase.span,
            value,
            text,
            note: (self == Self::Stale).then(|| phase.describe_ages()).flatten(),
        })
    }

    pub(super) fn in_second(self, lab: &Lab, second: &Window) -> Option<f64> {
        match self {
            Self::Stale => share(second.stale, second.reads),
            Self::Failed => share(second.failed, second.reads + second.writes + second.failed),
            Self::Wait(OperationKind::Read, rank) => second.read_ms[rank as usize],
            Self::Wait(OperationKind::Write, rank) => second.write_ms[rank as usize],
            Self::Backlog => Some(second.debt as f64),
            Self::Conflicts => share(second.conflicts, second.reads),
            Self::MissedOwn => share(rare_counts_of_window(lab, second).missed_own, second.reads),
            Self::LostWrites | Self::RefusedHints => {
                self.events(rare_counts_of_window(lab, second)).map(|number| number as f64)
            }
        }
    }
}
