//! The runs of one choice against one victim, with one seed after another.

use ringside_lab::guarantees::{Exception, ReadGuarantee, Strength, read_guarantee};
use ringside_lab::views::staleness::{SECOND_US, Sample};
use ringside_lab::{Interest, Lab, Scenario};
use ringside_sim::EntryKind;
use ringside_staleness::slo::{Indicator, RequestEnd, SloCounter};
use ringside_staleness::{Finding, Latencies, OperationKind};
use ringside_store::settings::Order;
use ringside_store::{Duration, Instant};

use super::{Cell, Column, Evidence, Harm, PhaseFigures, QuorumChoice, Situation, Table, Verdict};

/// The journal entries of one call of [`Series::advance`].
const ENTRIES_PER_SLICE: u64 = 5_000;
/// The journal entries after which a run is given up.
const ENTRY_LIMIT: u64 = 100_000_000;
/// The same for a run that has long been waiting for its writes to converge.
const TAIL_ENTRY_LIMIT: u64 = 10_000_000;
/// Opening a run costs about as much as this many entries for each node, and one for each [`KEYS_PER_ENTRY`] keys.
const ENTRIES_PER_NODE: u64 = 50;
const KEYS_PER_ENTRY: u64 = 50;
/// The runs that a tick needs, if the budget allows.
const RUNS_MIN: u64 = 3;
/// The requests that the figures of a cell need, if the budget allows.
const REQUESTS_MIN: u64 = 1_000;
/// The steps in which a run waits for the requests that are open at its end.
const TAIL_STEP: Duration = Duration::from_ms(50);

/// The runs so far, and what they show.
#[derive(Debug)]
pub(super) struct Series {
    /// The scenario of the first run.
    scenario: Scenario,
    /// The beginning of the first phase.
    start: Instant,
    phase_length: Duration,
    /// The SLOs that apply, each with its limit.
    limits: Vec<(Indicator, f64)>,
    pub(super) cell: Cell,
    /// The latencies of each phase, and their sum in the first.
    latencies: [Latencies; 2],
    waited_us: u64,
    /// Whether the network loses messages, or a run has lost one, for example at a full mailbox.
    has_loss: bool,
    /// The cost of the finished runs, in journal entries.
    pub(super) spent_entries: u64,
}

/// What a slice of a run has led to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RunState {
    Unfinished,
    /// The cell includes the run.
    Finished,
    /// The run is too long to finish.
    GivenUp,
}

#[derive(Debug)]
pub(super) struct Run {
    lab: Lab,
    /// For each phase, a counter for each SLO.
    counters: Vec<Vec<SloCounter>>,
    /// The requests that began in a phase, and have not ended.
    open_requests: u64,
    /// The time that the run is advancing to.
    until: Instant,
}

impl Series {
    pub(super) fn new(table: &Table, choice: QuorumChoice, column: Column) -> Self {
        let scenario = table.scenario_with(choice, &column);
        let is_healthy = column.situation == Situation::Healthy;
        let mut limits = scenario.slo_limits();
        // While a replica cannot be reached, no write converges, whatever R and W are.
        limits.retain(|(sli, _)| is_healthy || Harm::of(*sli) != Harm::Convergence);
        limits.retain(|(sli, _)| !table.tests_only_staleness || Harm::of(*sli).is_staleness());
        let slos = limits.iter().map(|(sli, limit)| {
            Evidence::new(Harm::of(*sli), SloCounter::new(*sli, *limit).error_budget())
        });
        let phase = PhaseFigures { slos: slos.collect(), ..PhaseFigures::default() };
        let guarantee = guarantee_during_fault(scenario.clone(), table.warm_up());
        let never_stale = guarantee.strength() == Strength::Kept && !guarantee.is_sloppy;
        // With one node down, at most one answer is that of an empty fallback.
        let outvotes_fallback = column.situation == Situation::Node
            && guarantee.is_sloppy
            && guarantee.overlap > 0
            && choice.quorum.r() > 1;
        let limits_staleness = limits.iter().any(|(sli, _)| Harm::of(*sli).is_staleness());
        let cell = Cell {
            never_stale,
            has_only_wrong_clocks: matches!(
                guarantee.exceptions[..],
                [Exception::WrongClocksWithTimestamps(_)]
            ),
            longer_outage_may_miss: limits_staleness
                && has_reads(&scenario)
                && !(is_healthy || never_stale || outvotes_fallback),
            can_lose_writes: is_healthy
                && has_writes(&scenario)
                && scenario.workload.shared_keys
                && scenario.store.order() == Order::LastWriteWins,
            phases: vec![phase; if is_healthy { 1 } else { 2 }],
            column: Some(column),
            ..Cell::default()
        };
        Self {
            has_loss: scenario.network.has_loss(),
            scenario,
            start: Instant::ZERO + table.warm_up(),
            phase_length: table.phase_length(),
            limits,
            cell,
            latencies: Default::default(),
            waited_us: 0,
            spent_entries: 0,
        }
    }

    /// Opens the run with the next seed.
    pub(super) fn open_run(&self) -> Run {
        let seed = self.scenario.seed.wrapping_add(self.cell.runs);
        let Ok(lab) = Lab::open_valid(Scenario { seed, ..self.scenario.clone() }) else {
            unreachable!("the table has checked its scenario")
        };
        let mut lab = lab.for_interest(Interest::Operations);
        lab.keep_samples();
        let counters =
            self.limits.iter().map(|(sli, limit)| SloCounter::new(*sli, *limit)).collect();
        Run {
            lab,
            counters: vec![counters; self.cell.phases.len()],
            open_requests: 0,
            until: self.start,
        }
    }

    /// Returns how far the runs that a tick needs have come, from 0 to 1.
    pub(super) fn progress(&self, run: &Run) -> f64 {
        let of_run = (run.lab.now().as_ms() / self.scenario.duration.as_ms()).min(1.0);
        ((self.cell.runs as f64 + of_run) / RUNS_MIN as f64).min(1.0)
    }

    /// Does a few milliseconds of a run.
    pub(super) fn advance(&mut self, run: &mut Run) -> RunState {
        if run.lab.entries_written() > ENTRY_LIMIT {
            return RunState::GivenUp;
        }
        let counted = self.start..Instant::ZERO + self.scenario.duration;
        let Run { lab, open_requests, until, .. } = run;
        let skipped = lab.cluster().skipped_writes();
        let has_arrived = lab.advance_with(*until, ENTRIES_PER_SLICE, &mut |entry| {
            *open_requests += u64::from(
                counted.contains(&entry.at) && matches!(entry.kind, EntryKind::Invoked { .. }),
            );
            self.has_loss |= matches!(entry.kind, EntryKind::Lost { .. });
        });
        if *until == counted.end {
            self.cell.skipped_writes += lab.cluster().skipped_writes() - skipped;
        }
        for (at, sample) in lab.take_samples() {
            self.count(run, at, sample);
        }
        if !has_arrived {
            return RunState::Unfinished;
        }
        if run.until >= counted.end
            && run.open_requests == 0
            && self.count_pending_writes(run, counted.end)
        {
            self.add_run(run);
            return RunState::Finished;
        }
        // A limit far beyond the phase must not take the run beyond its budget.
        if run.until > counted.end + self.phase_length
            && run.lab.entries_written() > TAIL_ENTRY_LIMIT
        {
            return RunState::GivenUp;
        }
        run.until = counted.end.max(run.until + TAIL_STEP);
        RunState::Unfinished
    }

    /// Counts a sample in the phase in which its request began, or its converged write was acknowledged.
    fn count(&mut self, run: &mut Run, at: Instant, sample: Sample) {
        let waited_us = match sample {
            Sample::Request(request) => request.latency_us,
            Sample::Finding(Finding::Read(read)) => read.latency_us,
            Sample::Finding(Finding::Write(write)) => write.latency_us,
            Sample::Finding(Finding::Converged { took_us }) => took_us,
            Sample::Finding(_) => 0,
        };
        let Some(since_start_us) = (at.as_us() - waited_us).checked_sub(self.start.as_us()) else {
            return;
        };
        let phase = (since_start_us / self.phase_length.as_us()) as usize;
        let Some(counters) = run.counters.get_mut(phase) else { return };
        match sample {
            Sample::Finding(finding) => {
                counters.iter_mut().for_each(|counter| counter.count_finding(&finding));
                let is_stale = matches!(finding, Finding::Read(read) if read.is_stale());
                self.cell.phases[phase].stale_reads += u64::from(is_stale);
            }
            Sample::Request(request) => {
                counters.iter_mut().for_each(|counter| counter.count_request(request));
                run.open_requests -= 1;
                self.count_request(phase, request);
            }
        }
    }

    fn count_request(&mut self, phase: usize, request: RequestEnd) {
        let figures = &mut self.cell.phases[phase];
        let (all, failed) = match request.kind {
            OperationKind::Read => (&mut figures.reads, &mut figures.failed_reads),
            OperationKind::Write => (&mut figures.writes, &mut figures.failed_writes),
        };
        *all += 1;
        *failed += u64::from(request.has_failed);
        self.latencies[phase].record(request);
        if phase == 0 {
            self.waited_us += request.latency_us;
        }
    }

    /// Counts the writes of the phase that have not converged as late. Returns `false`, and counts none, while they have
    /// not had the whole limit.
    fn count_pending_writes(&self, run: &mut Run, end: Instant) -> bool {
        let Run { lab, counters, until, .. } = run;
        let limits = self.limits.iter().filter(|(sli, _)| Harm::of(*sli) == Harm::Convergence);
        let Some(limit_ms) = limits.map(|(_, limit)| *limit).reduce(f64::max) else { return true };
        // Pending writes are kept by the second.
        let second = Instant::from_us(until.as_us() / SECOND_US * SECOND_US);
        let pending_since = |from: Instant| lab.pending_within(second.since(from).as_ms(), second);
        let pending = pending_since(self.start) - pending_since(end);
        if pending > 0 && until.since(end).as_ms() < limit_ms {
            return false;
        }
        for counter in &mut counters[0] {
            (0..pending)
                .for_each(|_| counter.count_finding(&Finding::Converged { took_us: u64::MAX }));
        }
        true
    }

    /// Adds the finished run to the cell.
    fn add_run(&mut self, run: &Run) {
        let Scenario { cluster, workload, .. } = &self.scenario;
        self.spent_entries += run.lab.entries_written()
            + u64::from(cluster.nodes) * ENTRIES_PER_NODE
            + u64::from(workload.keys) / KEYS_PER_ENTRY;
        let has_no_reads = !has_reads(&self.scenario);
        let cell = &mut self.cell;
        cell.runs += 1;
        for ((phase, counters), latencies) in
            cell.phases.iter_mut().zip(&run.counters).zip(&self.latencies)
        {
            if let Some((sli, limit)) =
                self.limits.iter().find(|(sli, _)| Harm::of(*sli) == Harm::ReadLatency)
            {
                phase.read_tail_ms = sli
                    .quantile()
                    .and_then(|quantile| latencies.quantile_ms(OperationKind::Read, quantile));
                phase.read_limit_ms = *limit;
            }
            for (slo, counter) in phase.slos.iter_mut().zip(counters) {
                let is_presumed = match slo.harm {
                    Harm::LostWrites => !cell.can_lose_writes,
                    // After one lost message, a write can wait for minutes.
                    Harm::Convergence => !self.has_loss || !has_writes(&self.scenario),
                    Harm::StaleReads | Harm::StalenessAge => cell.never_stale || has_no_reads,
                    Harm::ReadLatency => has_no_reads,
                    Harm::FailedRequests => false,
                };
                slo.add_run(counter.events(), counter.bad(), is_presumed);
            }
        }
        cell.verdict = cell.verdict_of_any_outage();
        cell.read_p99_ms = self.latencies[0].quantile_ms(OperationKind::Read, 0.99);
        let requests = cell.phases[0].reads + cell.phases[0].writes;
        cell.read_median_ms = self.latencies[0].quantile_ms(OperationKind::Read, 0.5);
        cell.write_median_ms = self.latencies[0].quantile_ms(OperationKind::Write, 0.5);
        cell.mean_wait_ms = self.waited_us.checked_div(requests).map(|us| us as f64 / 1e3);
    }

    /// Whether further runs are needless.
    pub(super) fn is_settled(&self) -> bool {
        let is_decided = match self.cell.verdict_of_runs() {
            Verdict::Meets => self.cell.runs >= RUNS_MIN,
            Verdict::Misses => true,
            Verdict::NotMeasured | Verdict::TooClose => false,
        };
        is_decided && self.cell.phases[0].reads + self.cell.phases[0].writes >= REQUESTS_MIN
    }
}

pub(super) fn has_reads(scenario: &Scenario) -> bool {
    scenario.workload.read_share > 0.0 || scenario.workload.modify_share > 0.0
}

pub(super) fn has_writes(scenario: &Scenario) -> bool {
    scenario.workload.read_share < 1.0
}

fn guarantee_during_fault(mut scenario: Scenario, fault_at: Duration) -> ReadGuarantee {
    scenario.workload.on = false;
    scenario.events.retain(|event| event.at == fault_at);
    scenario.events.iter_mut().for_each(|event| event.at = Duration::ZERO);
    let Ok(mut lab) = Lab::open_valid(scenario) else {
        unreachable!("the table has checked its scenario")
    };
    lab.advance_to(Instant::ZERO);
    read_guarantee(&lab)
}
