//! The default SLO.

use super::{AlertRule, Indicator, Lasting, RunbookEntry, Slo, SloTarget};

const MINUTE_MS: f64 = 60_000.0;

impl Default for Slo {
    /// Returns an SLO with four targets over an hour: 95% of reads see data that is at most 500 ms stale, at most 0.1%
    /// of reads are stale, 99.9% of writes converge within 5 s, and at most 0.01% of acknowledged writes are lost.
    fn default() -> Self {
        Self { window_ms: 60.0 * MINUTE_MS, objectives: vec![age(), rate(), convergence(), lost()] }
    }
}

fn age() -> SloTarget {
    SloTarget {
        indicator: Indicator::StalenessAge { quantile: 0.95 },
        target: 500.0,
        warning: AlertRule { above: 500.0, lasting: Lasting::Within { ms: 5.0 * MINUTE_MS } },
        page: AlertRule { above: 500.0, lasting: Lasting::Running { ms: 10.0 * MINUTE_MS } },
        look_at: vec![
            RunbookEntry::LaggingReplicas,
            RunbookEntry::Network,
            RunbookEntry::AntiEntropyBacklog,
            RunbookEntry::Load,
        ],
    }
}

fn rate() -> SloTarget {
    SloTarget {
        indicator: Indicator::StaleReadRate,
        target: 0.001,
        warning: AlertRule { above: 0.000_5, lasting: Lasting::AtOnce },
        page: AlertRule { above: 0.001, lasting: Lasting::AtOnce },
        look_at: vec![
            RunbookEntry::NodesDown,
            RunbookEntry::WriteLoad,
            RunbookEntry::HintQueues,
            RunbookEntry::MerkleDifferences,
        ],
    }
}

fn convergence() -> SloTarget {
    SloTarget {
        indicator: Indicator::Convergence { quantile: 0.999 },
        target: 5_000.0,
        warning: AlertRule { above: 3_000.0, lasting: Lasting::AtOnce },
        page: AlertRule { above: 5_000.0, lasting: Lasting::AtOnce },
        look_at: vec![
            RunbookEntry::AntiEntropyBacklog,
            RunbookEntry::RepairThrottle,
            RunbookEntry::Partitions,
            RunbookEntry::StuckReplica,
        ],
    }
}

/// Any loss is a warning.
fn lost() -> SloTarget {
    SloTarget {
        indicator: Indicator::LostWrites,
        target: 0.000_1,
        warning: AlertRule { above: 0.0, lasting: Lasting::AtOnce },
        page: AlertRule { above: 0.000_1, lasting: Lasting::AtOnce },
        look_at: vec![RunbookEntry::LostDisks, RunbookEntry::Clocks],
    }
}
