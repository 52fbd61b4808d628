//! A measured cell of the table, and its words.

use ringside_lab::format::{duration, indicator_value, percent, wait};
use ringside_language::text;
use ringside_staleness::slo::Sli;
use serde::{Deserialize, Serialize};

use super::{Evidence, Harm};

/// Whether runs meet their SLOs. A later variant is worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// They do.
    Meets,
    /// They had too few requests to show that.
    NotMeasured,
    /// They lie too close to a limit.
    TooClose,
    /// They do not.
    Misses,
}

/// The requests that began in one phase, summed over the runs of a cell.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PhaseFigures {
    /// The number of reads, including those that failed.
    pub reads: u64,
    /// The same for writes.
    pub writes: u64,
    /// The number of stale reads.
    pub stale_reads: u64,
    /// The number of failed reads.
    pub failed_reads: u64,
    /// The number of failed writes.
    pub failed_writes: u64,
    /// The SLOs that apply to the phase.
    pub slos: Vec<Evidence>,
}

impl PhaseFigures {
    /// Returns the share of the answered reads that were stale.
    pub fn stale_share(&self) -> f64 {
        ratio(self.stale_reads, self.reads - self.failed_reads)
    }

    /// Returns the share of the requests that failed.
    pub fn failed_share(&self) -> f64 {
        ratio(self.failed_reads + self.failed_writes, self.reads + self.writes)
    }

    fn describe(&self, miss: &Evidence) -> String {
        let share = share_text(miss.share());
        match miss.harm {
            Harm::StaleReads => text!("{share} stale"),
            Harm::StalenessAge => text!("{share} stale too long"),
            Harm::Convergence => text!("{share} converge late"),
            Harm::LostWrites => text!("{share} of writes lost"),
            Harm::ReadLatency => text!("{share} of reads slow"),
            Harm::FailedRequests if self.failed_reads == 0 => {
                text!("{share} of writes fail", share = share_text(ratio(miss.bad, self.writes)))
            }
            Harm::FailedRequests if self.failed_writes == 0 => {
                text!("{share} of reads fail", share = share_text(ratio(miss.bad, self.reads)))
            }
            Harm::FailedRequests => text!("{share} fail"),
        }
    }
}

/// What one choice does in one situation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Cell {
    /// The worst verdict of any SLO in any phase.
    pub verdict: Verdict,
    /// The number of runs. Their seeds count up from the scenario's.
    pub runs: u64,
    /// Whether the settings guarantee that no read is stale.
    pub never_stale: bool,
    /// The median wait for a read in the first phase, if there was one.
    pub read_median_ms: Option<f64>,
    /// The same for a write.
    pub write_median_ms: Option<f64>,
    /// The mean wait for any request in the first phase.
    pub mean_wait_ms: Option<f64>,
    /// The fault and the recovery, or the single phase of a healthy cluster.
    pub phases: Vec<PhaseFigures>,
}

impl Cell {
    /// Returns the worst miss of a kind, with the index of its phase.
    fn worst_miss(&self, harm: Harm) -> Option<(usize, &Evidence)> {
        let phases = self.phases.iter().enumerate();
        phases
            .flat_map(|(index, phase)| phase.slos.iter().map(move |slo| (index, slo)))
            .filter(|(_, slo)| slo.harm == harm && slo.verdict == Verdict::Misses)
            .max_by(|one, other| one.1.share().total_cmp(&other.1.share()))
    }

    /// Whether the runs miss an SLO of this kind.
    pub fn misses(&self, harm: Harm) -> bool {
        self.worst_miss(harm).is_some()
    }

    /// Returns the lines of the cell: a tick, why it is undecided, or the figures that miss an SLO.
    pub fn lines(&self) -> Vec<String> {
        let word = match self.verdict {
            Verdict::Meets => "\u{2713}",
            Verdict::NotMeasured => text!("not measured"),
            Verdict::TooClose => text!("too close to call"),
            Verdict::Misses => return self.describe_misses(),
        };
        vec![word.to_owned()]
    }

    fn describe_misses(&self) -> Vec<String> {
        // The second of a pair mostly follows from the first, as a read that times out is also slow.
        let pairs = [
            [Harm::StaleReads, Harm::StalenessAge],
            [Harm::FailedRequests, Harm::ReadLatency],
            [Harm::LostWrites, Harm::Convergence],
        ];
        let describe = |pair: &[Harm; 2]| {
            let (phase, miss) = pair.iter().find_map(|harm| self.worst_miss(*harm))?;
            let figure = self.phases[phase].describe(miss);
            let is_only_later = self.phases[0]
                .slos
                .iter()
                .all(|slo| slo.harm != miss.harm || slo.verdict != Verdict::Misses);
            Some(if is_only_later { text!("{figure} in recovery") } else { figure })
        };
        pairs.iter().filter_map(describe).collect()
    }

    /// Returns the median waits for a read and for a write, as text.
    pub fn waits(&self) -> [String; 2] {
        [self.read_median_ms, self.write_median_ms]
            .map(|ms| ms.map_or("\u{2013}".to_owned(), |ms| wait(duration(ms))))
    }
}

fn ratio(part: u64, whole: u64) -> f64 {
    part as f64 / whole.max(1) as f64
}

/// Formats a share with two significant digits.
pub(super) fn share_text(share: f64) -> String {
    if share < 0.1 {
        indicator_value(Sli::FailedRequests, share)
    } else {
        percent((share * 100.0).round() / 100.0)
    }
}
