//! Measures one cell: runs its scenario with one seed after another, until the verdict is clear or the budget is spent.

use ringside_lab::guarantees::{Strength, guarantee_under};
use ringside_lab::staleness::Sample;
use ringside_lab::{Duration, EntryKind, Instant, Interest, Lab, Scenario};
use ringside_staleness::slo::{RequestEnd, Sli, SloCounter};
use ringside_staleness::{Finding, Latencies, OperationKind};

use super::{Cell, Evidence, Harm, PhaseFigures, Place, Situation, Table, Verdict};

/// The journal entries of one call of [`Measurement::advance`].
const ENTRIES_PER_SLICE: u64 = 5_000;
/// The journal entries after which a cell begins no further run.
const ENTRY_BUDGET: u64 = 3_000_000;
/// The journal entries after which a cell gives up, even within its first run.
const ENTRY_LIMIT: u64 = 100_000_000;
/// Opening a run costs about as much as this many entries for each node, and one for each [`KEYS_PER_ENTRY`] keys.
const ENTRIES_PER_NODE: u64 = 50;
const KEYS_PER_ENTRY: u64 = 50;
/// The runs that a tick needs, if the budget allows. The seed decides, for example, which clients are cut off.
const RUNS_MIN: u64 = 3;
/// The requests that the figures of a cell need, if the budget allows.
const REQUESTS_MIN: u64 = 1_000;
/// The steps in which a run waits for the requests that are open at its end.
const TAIL_STEP: Duration = Duration::from_ms(50);

/// The unfinished work on one cell.
#[derive(Debug)]
pub struct Measurement {
    /// The scenario of the first run.
    scenario: Scenario,
    phase_length: Duration,
    /// The SLOs that apply, each with its limit.
    limits: Vec<(Sli, f64)>,
    cell: Cell,
    /// The latencies of the first phase, and their sum.
    latencies: Latencies,
    waited_us: u64,
    spent_entries: u64,
    run: Run,
}

#[derive(Debug)]
struct Run {
    lab: Lab,
    /// For each phase, a counter for each SLO.
    counters: Vec<Vec<SloCounter>>,
    /// The requests that began in a phase, and have not ended.
    open_requests: u64,
    /// The time that the run is advancing to.
    until: Instant,
}

impl Run {
    fn open(scenario: Scenario, limits: &[(Sli, f64)], phase_count: usize) -> Self {
        let until = Instant::ZERO + scenario.duration;
        let Ok(lab) = Lab::open_valid(scenario) else {
            unreachable!("the table has checked its scenario")
        };
        let mut lab = lab.for_interest(Interest::Operations);
        lab.keep_samples();
        let counters = limits.iter().map(|(sli, limit)| SloCounter::new(*sli, *limit)).collect();
        Self { lab, counters: vec![counters; phase_count], open_requests: 0, until }
    }
}

impl Measurement {
    /// Prepares the first run of a cell.
    pub fn new(table: &Table, place: Place) -> Self {
        let scenario = table.scenario_of(place);
        let is_healthy = place.situation == Situation::Healthy;
        let mut limits = scenario.slo_limits();
        // While a replica cannot be reached, no write converges, whatever R and W are.
        limits.retain(|(sli, _)| is_healthy || Harm::of(*sli) != Harm::Convergence);
        let run = Run::open(scenario.clone(), &limits, if is_healthy { 1 } else { 2 });
        let slos = limits
            .iter()
            .zip(&run.counters[0])
            .map(|((sli, _), counter)| Evidence::new(Harm::of(*sli), counter.error_budget()));
        let phase = PhaseFigures { slos: slos.collect(), ..PhaseFigures::default() };
        let guarantee = guarantee_under(&run.lab, place.choice.quorum, place.choice.levels);
        let cell = Cell {
            verdict: Verdict::NotMeasured,
            runs: 0,
            never_stale: guarantee.strength() == Strength::Kept && !guarantee.is_sloppy,
            read_median_ms: None,
            write_median_ms: None,
            mean_wait_ms: None,
            phases: vec![phase; run.counters.len()],
        };
        Self {
            scenario,
            phase_length: table.phase_length(),
            limits,
            cell,
            latencies: Latencies::default(),
            waited_us: 0,
            spent_entries: 0,
            run,
        }
    }

    /// Does all remaining work, and returns the cell.
    pub fn finish(mut self) -> Cell {
        loop {
            if let Some(cell) = self.advance() {
                return cell;
            }
        }
    }

    /// Returns how far the first run has come, from 0 to 1. Only a cell with short runs gets more than a few.
    pub fn progress(&self) -> f64 {
        if self.cell.runs > 0 {
            return 1.0;
        }
        (self.run.lab.now().as_ms() / self.scenario.duration.as_ms()).min(1.0)
    }

    /// Does a few milliseconds of work. Call it until it returns the cell.
    pub fn advance(&mut self) -> Option<Cell> {
        let end = Instant::ZERO + self.scenario.duration;
        let Run { lab, open_requests, until, .. } = &mut self.run;
        let has_arrived = lab.advance_with(*until, ENTRIES_PER_SLICE, &mut |entry| {
            *open_requests +=
                u64::from(entry.at < end && matches!(entry.kind, EntryKind::Invoked { .. }));
        });
        for (at, sample) in lab.take_samples() {
            self.count(at, sample);
        }
        if self.run.lab.entries_written() > ENTRY_LIMIT {
            return Some(self.cell.clone());
        }
        if !has_arrived {
            return None;
        }
        if self.run.until == end {
            self.count_pending_writes(end);
        }
        if self.run.open_requests > 0 {
            self.run.until = self.run.until + TAIL_STEP;
            return None;
        }
        self.add_run();
        if self.is_settled() || self.spent_entries >= ENTRY_BUDGET {
            return Some(self.cell.clone());
        }
        let seed = self.scenario.seed.wrapping_add(self.cell.runs);
        self.run = Run::open(
            Scenario { seed, ..self.scenario.clone() },
            &self.limits,
            self.cell.phases.len(),
        );
        None
    }

    /// Counts a sample in the phase in which its request began.
    fn count(&mut self, at: Instant, sample: Sample) {
        let waited_us = match sample {
            Sample::Request(request) => request.latency_us,
            Sample::Finding(Finding::Read(read)) => read.latency_us,
            Sample::Finding(Finding::Write(write)) => write.latency_us,
            Sample::Finding(_) => 0,
        };
        let phase = ((at.as_us() - waited_us) / self.phase_length.as_us()) as usize;
        let Some(counters) = self.run.counters.get_mut(phase) else { return };
        match sample {
            Sample::Finding(finding) => {
                counters.iter_mut().for_each(|counter| counter.count_finding(&finding));
                let is_stale = matches!(finding, Finding::Read(read) if read.is_stale());
                self.cell.phases[phase].stale_reads += u64::from(is_stale);
            }
            Sample::Request(request) => {
                counters.iter_mut().for_each(|counter| counter.count_request(request));
                self.count_request(phase, request);
            }
        }
    }

    fn count_request(&mut self, phase: usize, request: RequestEnd) {
        self.run.open_requests -= 1;
        let figures = &mut self.cell.phases[phase];
        let (all, failed) = match request.kind {
            OperationKind::Read => (&mut figures.reads, &mut figures.failed_reads),
            OperationKind::Write => (&mut figures.writes, &mut figures.failed_writes),
        };
        *all += 1;
        *failed += u64::from(request.has_failed);
        if phase == 0 {
            self.latencies.record(request);
            self.waited_us += request.latency_us;
        }
    }

    /// Counts the writes that some replica still lacks, each as late if it is already older than the limit.
    fn count_pending_writes(&mut self, end: Instant) {
        let Run { lab, counters, .. } = &mut self.run;
        for ((sli, limit), counter) in self.limits.iter().zip(&mut counters[0]) {
            if Harm::of(*sli) == Harm::Convergence {
                let in_time = lab.pending_within(*limit, end);
                for write in 0..lab.pending() {
                    let took_us = if write < in_time { 0 } else { u64::MAX };
                    counter.count_finding(&Finding::Converged { took_us });
                }
            }
        }
    }

    /// Adds the finished run to the cell.
    fn add_run(&mut self) {
        let Scenario { cluster, workload, .. } = &self.scenario;
        self.spent_entries += self.run.lab.entries_written()
            + u64::from(cluster.nodes) * ENTRIES_PER_NODE
            + u64::from(workload.keys) / KEYS_PER_ENTRY;
        let has_no_reads = workload.read_share == 0.0 && workload.modify_share == 0.0;
        let cell = &mut self.cell;
        cell.runs += 1;
        cell.verdict = Verdict::Meets;
        for (phase, counters) in cell.phases.iter_mut().zip(&self.run.counters) {
            for (slo, counter) in phase.slos.iter_mut().zip(counters) {
                let is_presumed = match slo.harm {
                    Harm::Convergence | Harm::LostWrites => true,
                    Harm::StaleReads | Harm::StalenessAge => cell.never_stale || has_no_reads,
                    Harm::ReadLatency => has_no_reads,
                    Harm::FailedRequests => false,
                };
                slo.add_run(counter.events(), counter.bad(), is_presumed);
                cell.verdict = cell.verdict.max(slo.verdict);
            }
        }
        let requests = cell.phases[0].reads + cell.phases[0].writes;
        cell.read_median_ms = self.latencies.quantile_ms(OperationKind::Read, 0.5);
        cell.write_median_ms = self.latencies.quantile_ms(OperationKind::Write, 0.5);
        cell.mean_wait_ms = self.waited_us.checked_div(requests).map(|us| us as f64 / 1e3);
    }

    fn is_settled(&self) -> bool {
        let is_decided = match self.cell.verdict {
            Verdict::Meets => self.cell.runs >= RUNS_MIN,
            Verdict::Misses => true,
            Verdict::NotMeasured | Verdict::TooClose => false,
        };
        is_decided && self.cell.phases[0].reads + self.cell.phases[0].writes >= REQUESTS_MIN
    }
}
