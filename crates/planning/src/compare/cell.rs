//! A measured cell of the table, and its words.

use ringside_lab::format::{
    configured_duration_ms, duration, indicator_value, measured_duration_ms, percent, rounded, wait,
};
use ringside_language::{count, text};
use ringside_staleness::slo::Indicator;
use ringside_store::Operation;
use serde::{Deserialize, Serialize};

use super::{Column, Evidence, Harm};

/// Whether runs meet their SLOs. A later variant is worse.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// They do.
    Meets,
    /// They had too few requests to show that, or too short an outage.
    #[default]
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
    /// The read latency at the quantile of its SLO, and that SLO's limit.
    pub read_tail_ms: Option<f64>,
    pub read_limit_ms: f64,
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
            Harm::ReadLatency
                if let Some(ms) = self.read_tail_ms.filter(|ms| *ms > self.read_limit_ms) =>
            {
                text!(
                    "p{rank} {time}, limit {limit}",
                    rank = rounded(100.0 * (1.0 - miss.error_budget), 4),
                    time = measured_duration_ms(ms),
                    limit = configured_duration_ms(self.read_limit_ms)
                )
            }
            Harm::ReadLatency => text!("{share} of reads slow"),
            Harm::FailedRequests if self.failed_reads == 0 => {
                OneSidedFailures { are_writes: true, share: ratio(miss.bad, self.writes) }
                    .describe()
            }
            Harm::FailedRequests if self.failed_writes == 0 => {
                OneSidedFailures { are_writes: false, share: ratio(miss.bad, self.reads) }
                    .describe()
            }
            Harm::FailedRequests => text!("{share} fail"),
        }
    }
}

/// The failures of writes alone, or of reads alone.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct OneSidedFailures {
    pub(super) are_writes: bool,
    /// The share of those reads or writes that fail.
    pub(super) share: f64,
}

impl OneSidedFailures {
    fn describe(self) -> String {
        let share = share_text(self.share);
        if self.are_writes {
            text!("{share} of writes fail")
        } else {
            text!("{share} of reads fail")
        }
    }
}

/// What one choice does in one situation.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Cell {
    /// The worst verdict of any SLO in any phase.
    pub verdict: Verdict,
    /// The number of runs. Their seeds count up from the scenario's.
    pub runs: u64,
    /// Whether the settings guarantee that no read is stale.
    pub never_stale: bool,
    /// Whether a longer fault could bring more stale reads than an SLO allows.
    pub longer_outage_may_miss: bool,
    /// The writes that the traffic has left out, because their client was still writing all its keys.
    pub skipped_writes: u64,
    /// The median wait for a read in the first phase, if there was one.
    pub read_median_ms: Option<f64>,
    /// The same for a write.
    pub write_median_ms: Option<f64>,
    /// The p99 of the reads in the first phase.
    pub read_p99_ms: Option<f64>,
    /// The mean wait for any request in the first phase.
    pub mean_wait_ms: Option<f64>,
    /// The fault and the recovery, or the single phase of a healthy cluster.
    pub phases: Vec<PhaseFigures>,
    /// Whether the quorums overlap, and only wrong clocks under last write wins withhold that guarantee.
    pub(super) has_only_wrong_clocks: bool,
    /// The number of victims, if those that were tried missed no SLO, and the budget had no room for the others.
    pub(super) too_many_victims: Option<usize>,
    /// Whether these are healthy runs that can lose writes, because clients share keys under last write wins.
    pub(super) can_lose_writes: bool,
    /// The evidence on lost writes from the row's healthy runs, if this is a fault's cell and that evidence is no tick.
    pub(super) lost_when_healthy: Option<Evidence>,
    /// Whether the verdict and the phases are those of runs with replicas as coordinators, unlike the waits.
    pub(super) has_replica_coordinators: bool,
    /// The victim of these runs.
    pub(super) column: Option<Column>,
    /// The failures that a tick would hide, because they are too few to miss the SLO on all requests.
    pub(super) hidden_failures: Option<OneSidedFailures>,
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

    /// Returns the verdict on the runs as they were, whatever a longer outage would do.
    pub(super) fn verdict_of_runs(&self) -> Verdict {
        let slos = self.phases.iter().flat_map(|phase| &phase.slos).chain(&self.lost_when_healthy);
        slos.map(|slo| slo.verdict).fold(Verdict::Meets, Verdict::max)
    }

    /// Returns the verdict of the runs, unless only a longer outage could show a miss.
    pub(super) fn verdict_of_any_outage(&self) -> Verdict {
        match self.verdict_of_runs() {
            Verdict::Meets | Verdict::TooClose if self.longer_outage_may_miss => {
                Verdict::NotMeasured
            }
            verdict => verdict,
        }
    }

    /// Returns the evidence on lost writes, if the runs could have lost a write without any fault.
    pub(super) fn lost_writes(&self) -> Option<&Evidence> {
        let mut slos = self.phases[0].slos.iter().filter(|_| self.can_lose_writes);
        slos.find(|slo| slo.harm == Harm::LostWrites)
    }

    /// Returns that evidence if no write was lost.
    pub(super) fn writes_without_loss(&self) -> Option<&Evidence> {
        self.lost_writes().filter(|slo| slo.bad == 0)
    }

    /// Makes a fault's cell no better than the healthy runs on lost writes. Its own runs are too short to tell.
    pub(super) fn inherit_lost_writes(&mut self, healthy: &Evidence) {
        if healthy.verdict != Verdict::Meets {
            self.lost_when_healthy = Some(healthy.clone());
            self.verdict = self.verdict.max(self.verdict_of_any_outage());
        }
    }

    /// Returns the largest part of an error budget that the runs have used. Above 1, they were beyond a limit.
    pub(super) fn burn_rate(&self) -> f64 {
        let slos = self.phases.iter().flat_map(|phase| &phase.slos);
        slos.filter(|slo| slo.bad > 0).map(|slo| slo.share() / slo.error_budget).fold(0.0, f64::max)
    }

    /// Checks the writes alone, or the reads alone, of the first phase against the error budget of all requests.
    pub(super) fn failures_of(&self, operation: Operation, error_budget: f64) -> Evidence {
        let phase = &self.phases[0];
        let mut evidence = Evidence::new(Harm::FailedRequests, error_budget);
        if operation == Operation::Get {
            evidence.add_run(phase.reads, phase.failed_reads, false);
        } else {
            evidence.add_run(phase.writes, phase.failed_writes, false);
        }
        evidence
    }

    /// Returns the lines of the cell: its verdict, the failures that a tick would hide, the writes among which none was
    /// lost, and the skipped writes if they are more than 1%.
    pub fn lines(&self) -> Vec<String> {
        let writes: u64 = self.phases.iter().map(|phase| phase.writes).sum();
        let skipped = ratio(self.skipped_writes, writes + self.skipped_writes);
        let mut lines = self.describe_verdict();
        let hidden_failures = self.hidden_failures.filter(|_| self.verdict == Verdict::Meets);
        lines.extend(hidden_failures.map(OneSidedFailures::describe));
        let kept = self.writes_without_loss().filter(|_| self.verdict != Verdict::Misses);
        lines.extend(
            kept.map(|kept| count!(kept.events, "0 of # write lost", "0 of # writes lost")),
        );
        lines.extend(
            (skipped > 0.01)
                .then(|| text!("{share} of writes skipped", share = share_text(skipped))),
        );
        lines
    }

    /// Returns a tick, why the cell is undecided, or the figures that miss an SLO.
    pub(super) fn describe_verdict(&self) -> Vec<String> {
        let word = match self.verdict {
            Verdict::Meets => "✓",
            Verdict::NotMeasured if self.longer_outage_may_miss && self.runs > 0 => {
                text!("a longer outage may miss")
            }
            Verdict::NotMeasured => text!("not measured"),
            Verdict::TooClose => text!("too close to call"),
            Verdict::Misses => return self.describe_misses(),
        };
        vec![self.with_coordinator(word.to_owned())]
    }

    /// Adds the coordinators to a finding, if they are not the run's.
    fn with_coordinator(&self, finding: String) -> String {
        if self.has_replica_coordinators {
            text!("{finding} if replicas coordinate")
        } else {
            finding
        }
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
            let figure = if is_only_later { text!("{figure} in recovery") } else { figure };
            Some(self.with_coordinator(figure))
        };
        let mut misses: Vec<String> = pairs.iter().filter_map(describe).collect();
        if let Some(lost) = &self.lost_when_healthy
            && lost.verdict == Verdict::Misses
            && !self.misses(Harm::LostWrites)
        {
            let figure = self.phases[0].describe(lost);
            misses.push(text!("{figure} without a fault"));
        }
        misses
    }

    /// Returns the median and the p99 of reads, and the median of writes, as text.
    pub fn waits(&self) -> [String; 3] {
        [self.read_median_ms, self.read_p99_ms, self.write_median_ms]
            .map(|ms| ms.map_or("–".to_owned(), |ms| wait(duration(ms))))
    }
}

fn ratio(part: u64, whole: u64) -> f64 {
    part as f64 / whole.max(1) as f64
}

/// Formats a share with two significant digits.
pub(super) fn share_text(share: f64) -> String {
    if share < 0.1 {
        indicator_value(Indicator::FailedRequests, share)
    } else {
        percent((share * 100.0).round() / 100.0)
    }
}
