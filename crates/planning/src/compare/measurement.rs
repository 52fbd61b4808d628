//! Measures one cell: runs each victim once, and then the worst until its verdict is clear or the budget is spent.

use ringside_store::Operation;

use super::cell::OneSidedFailures;
use super::series::{Run, RunState, Series, has_reads, has_writes};
use super::{Cell, Column, Place, Table, Verdict};

/// The journal entries of the runs against the worst victims, after which a cell begins no further run.
const ENTRY_BUDGET: u64 = 3_000_000;
/// The journal entries that one run against each of the other victims may need in all.
const VICTIMS_BUDGET: u64 = 50_000_000;

/// The unfinished work on one cell.
#[derive(Debug)]
pub struct Measurement {
    table: Table,
    place: Place,
    /// The victims that a tick needs, beginning with the ring's worst.
    victims: Vec<Column>,
    /// The runs against each victim that was tried.
    series: Vec<Series>,
    /// The index of the series that `run` belongs to.
    current: usize,
    run: Run,
}

impl Measurement {
    /// Prepares the first run of a cell.
    pub fn new(table: &Table, place: Place) -> Self {
        let victims = table.victims_of(place);
        let first = Series::new(table, place.choice, victims[0].clone());
        let run = first.open_run();
        Self { table: table.clone(), place, victims, series: vec![first], current: 0, run }
    }

    /// Does all remaining work, and returns the cell.
    pub fn finish(mut self) -> Cell {
        loop {
            if let Some(cell) = self.advance() {
                return cell;
            }
        }
    }

    /// Returns how far the first run of each victim has come, from 0 to 1. Only a cell with short runs gets many more.
    pub fn progress(&self) -> f64 {
        let last = &self.series[self.series.len() - 1];
        let of_last = if last.cell.runs > 0 { 1.0 } else { last.progress(&self.run) };
        ((self.series.len() - 1) as f64 + of_last) / self.victims.len() as f64
    }

    /// Does a few milliseconds of work. Call it until it returns the cell.
    pub fn advance(&mut self) -> Option<Cell> {
        if self.table.cells_that_fit() == 0 {
            return Some(self.result(Verdict::NotMeasured));
        }
        match self.series[self.current].advance(&mut self.run) {
            RunState::Unfinished => return None,
            RunState::GivenUp => return Some(self.result(Verdict::NotMeasured)),
            RunState::Finished => {}
        }
        let is_complete = self.series.len() == self.victims.len();
        let misses = self.series[self.current].cell.verdict == Verdict::Misses;
        if !is_complete && !misses && self.can_afford_all_victims() {
            let victim = self.victims[self.series.len()].clone();
            self.current = self.series.len();
            self.series.push(Series::new(&self.table, self.place.choice, victim));
        } else if let Some(index) = self.next_in_doubt() {
            self.current = index;
        } else {
            let best = if is_complete { Verdict::Meets } else { Verdict::NotMeasured };
            return Some(self.result(best));
        }
        self.run = self.series[self.current].open_run();
        None
    }

    /// Estimates from the first victim whether the budget has room for the others.
    fn can_afford_all_victims(&self) -> bool {
        let first = &self.series[0];
        first.spent_entries / first.cell.runs * (self.victims.len() as u64 - 1) <= VICTIMS_BUDGET
    }

    /// Returns the index of the series that gets another run, if one needs it and the budget allows it.
    fn next_in_doubt(&self) -> Option<usize> {
        let current = &self.series[self.current];
        let index = if current.cell.verdict == Verdict::Misses {
            (!current.is_settled()).then_some(self.current)?
        } else if current.cell.runs > 1 && !current.is_settled() {
            self.current
        } else {
            // After the worst victim, only those whose run was above a limit get more runs.
            let has_verdict = self.series.iter().any(Series::is_settled);
            self.worst(|series| {
                !series.is_settled() && (!has_verdict || series.cell.burn_rate() > 1.0)
            })?
        };
        let all = self.series.iter().enumerate();
        let repeated = all.filter(|(other, series)| *other == index || series.cell.runs > 1);
        let spent_entries: u64 = repeated.map(|(_, series)| series.spent_entries).sum();
        (spent_entries < ENTRY_BUDGET).then_some(index)
    }

    /// Returns the index of the worst series that counts. Among equals, it is the first.
    fn worst(&self, counts: impl Fn(&Series) -> bool) -> Option<usize> {
        let candidates = self.series.iter().enumerate().filter(|(_, series)| counts(series));
        let worst = candidates.min_by(|(_, one), (_, other)| {
            let rank = |cell: &Cell| (cell.verdict == Verdict::Misses, cell.longer_outage_may_miss);
            let by_burn_rate = other.cell.burn_rate().total_cmp(&one.cell.burn_rate());
            rank(&other.cell).cmp(&rank(&one.cell)).then(by_burn_rate)
        });
        worst.map(|(index, _)| index)
    }

    /// Returns the cell of the worst victim, with a verdict that is not better than `best`.
    fn result(&self, best: Verdict) -> Cell {
        // A single run often has too few requests for a tick, so it counts only if it speaks against one.
        let counts = |series: &Series| {
            series.cell.runs > 1
                || series.cell.burn_rate() > 1.0
                || series.cell.longer_outage_may_miss
        };
        let verdict = self
            .series
            .iter()
            .filter(|series| counts(series))
            .map(|series| series.cell.verdict)
            .max();
        let index = self.worst(|series| {
            verdict.is_none_or(|verdict| counts(series) && series.cell.verdict == verdict)
        });
        let mut cell = self.series[index.unwrap_or(self.current)].cell.clone();
        cell.verdict = cell.verdict.max(best);
        if cell.verdict == Verdict::Meets {
            let scenario = self.table.scenario();
            let kinds =
                [(Operation::Put, has_writes(scenario)), (Operation::Get, has_reads(scenario))];
            cell.hidden_failures = kinds
                .into_iter()
                .filter(|(_, occurs)| *occurs)
                .find_map(|(operation, _)| self.hidden_failures(&cell, operation));
        }
        cell
    }

    /// Returns the failures of one kind of request, if that kind alone clearly misses the SLO on success.
    fn hidden_failures(&self, worst: &Cell, operation: Operation) -> Option<OneSidedFailures> {
        let error_budget = 1.0 - self.table.scenario().request_slo.success;
        let cells = [worst].into_iter().chain(self.series.iter().map(|series| &series.cell));
        let mut evidence = cells.map(|cell| cell.failures_of(operation, error_budget));
        let share = match evidence.find(|evidence| evidence.verdict == Verdict::Misses) {
            Some(miss) => miss.share(),
            None if worst.failures_of(operation, error_budget).verdict == Verdict::Meets => {
                return None;
            }
            // The runs had too few of these requests, but the ring shows whether they lose their quorum.
            None => self.table.share_without_quorum(self.place, operation)?,
        };
        (share > error_budget)
            .then_some(OneSidedFailures { are_writes: operation != Operation::Get, share })
    }
}
