//! Measures one cell: runs against one victim after another, until one of them misses an SLO.

use ringside_store::Operation;

use super::cell::OneSidedFailures;
use super::series::{Run, RunState, Series, has_reads, has_writes};
use super::{Cell, Column, Place, Table, Verdict};

/// The journal entries after which a victim gets no further run.
const VICTIM_BUDGET: u64 = 3_000_000;
/// The journal entries that all victims of a cell may need together.
const CELL_BUDGET: u64 = 60_000_000;

/// The unfinished work on one cell.
#[derive(Debug)]
pub struct Measurement {
    table: Table,
    place: Place,
    /// All victims, beginning with the ring's worst.
    victims: Vec<Column>,
    /// The finished runs against the first victims. None has missed an SLO.
    passed: Vec<Series>,
    /// The runs against the next victim, and the run in progress.
    series: Series,
    run: Run,
    /// The ticked cell, while runs with replicas as coordinators are confirming it.
    unconfirmed: Option<Cell>,
}

impl Measurement {
    /// Prepares the first run of a cell.
    pub fn new(table: &Table, place: Place) -> Self {
        let victims = table.victims_of(place);
        let series = Series::new(table, place.choice, victims[0].clone());
        let run = series.open_run();
        Self {
            table: table.clone(),
            place,
            victims,
            passed: Vec::new(),
            series,
            run,
            unconfirmed: None,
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

    /// Returns how far the work for a tick has come, from 0 to 1.
    pub fn progress(&self) -> f64 {
        if self.unconfirmed.is_some() {
            return 1.0;
        }
        (self.passed.len() as f64 + self.series.progress(&self.run)) / self.victims.len() as f64
    }

    /// Does a few milliseconds of work. Call it until it returns the cell.
    pub fn advance(&mut self) -> Option<Cell> {
        let cell = self.advance_runs()?;
        if let Some(ticked) = self.unconfirmed.take() {
            return Some(if cell.verdict == Verdict::Meets {
                ticked
            } else {
                let Cell { verdict, runs, phases, column, too_many_victims, .. } = cell;
                let has_replica_coordinators = true;
                Cell {
                    verdict,
                    runs,
                    phases,
                    too_many_victims,
                    has_replica_coordinators,
                    column,
                    ..ticked
                }
            });
        }
        let limits_staleness = cell.phases[0].slos.iter().any(|slo| slo.harm.is_staleness());
        if cell.verdict == Verdict::Meets
            && limits_staleness
            && !cell.never_stale
            && let Some(table) = self.table.with_replica_coordinators()
        {
            *self = Self { unconfirmed: Some(cell), ..Self::new(&table, self.place) };
            return None;
        }
        Some(cell)
    }

    /// Does a few milliseconds of the runs with the table's coordinators, and returns their cell after the last.
    fn advance_runs(&mut self) -> Option<Cell> {
        if self.table.cells_that_fit() == 0 {
            return Some(self.series.cell.clone());
        }
        match self.series.advance(&mut self.run) {
            RunState::Unfinished => return None,
            RunState::GivenUp => return Some(self.unfinished_cell()),
            RunState::Finished => {}
        }
        if self.series.is_settled() || self.series.spent_entries >= VICTIM_BUDGET {
            if self.series.cell.verdict == Verdict::Misses {
                return Some(self.series.cell.clone());
            }
            let can_get_tick = self.worst_cell().verdict == Verdict::Meets;
            let Some(victim) = self.victims.get(self.passed.len() + 1) else {
                return Some(if can_get_tick {
                    self.ticked_cell()
                } else {
                    self.worst_cell().clone()
                });
            };
            // A tick needs all remaining victims, but any one of them can turn an undecided cell into a miss.
            let needed = if can_get_tick { self.victims.len() - self.passed.len() - 1 } else { 1 };
            if self.estimated_entries(needed) > CELL_BUDGET {
                return Some(self.unfinished_cell());
            }
            let next = Series::new(&self.table, self.place.choice, victim.clone());
            self.passed.push(std::mem::replace(&mut self.series, next));
        }
        self.run = self.series.open_run();
        None
    }

    /// Lists the runs against each victim that was tried.
    fn all_series(&self) -> impl Iterator<Item = &Series> {
        self.passed.iter().chain([&self.series])
    }

    /// Estimates the cost of the cell after some more victims, if each of them costs as much as the first.
    fn estimated_entries(&self, victim_count: usize) -> u64 {
        let spent: u64 = self.all_series().map(|series| series.spent_entries).sum();
        spent + victim_count as u64 * self.passed.first().unwrap_or(&self.series).spent_entries
    }

    /// Returns the cell of the first victim with the worst verdict that came closest to a limit.
    fn worst_cell(&self) -> &Cell {
        let verdicts = |cell: &Cell| (cell.verdict, cell.verdict_of_runs());
        let cells = self.all_series().map(|series| &series.cell);
        let worst = cells.min_by(|one, other| {
            verdicts(other).cmp(&verdicts(one)).then(other.burn_rate().total_cmp(&one.burn_rate()))
        });
        worst.unwrap_or(&self.series.cell)
    }

    /// Returns the worst cell without a tick, because the budget has ended.
    fn unfinished_cell(&self) -> Cell {
        let cell = self.worst_cell().clone();
        let has_untried_victims = self.passed.len() + 1 < self.victims.len();
        let too_many_victims = has_untried_victims.then_some(self.victims.len());
        Cell { verdict: cell.verdict.max(Verdict::NotMeasured), too_many_victims, ..cell }
    }

    /// Returns the worst cell, once all victims have met the SLOs.
    fn ticked_cell(&self) -> Cell {
        let worst = self.worst_cell();
        let scenario = self.table.scenario();
        let kinds = [(Operation::Put, has_writes(scenario)), (Operation::Get, has_reads(scenario))];
        let hidden_failures = kinds
            .into_iter()
            .filter(|(_, occurs)| *occurs)
            .find_map(|(operation, _)| self.hidden_failures(worst, operation));
        Cell { hidden_failures, ..worst.clone() }
    }

    /// Returns the failures of one kind of request, if that kind alone clearly misses the SLO on success.
    fn hidden_failures(&self, worst: &Cell, operation: Operation) -> Option<OneSidedFailures> {
        let error_budget = 1.0 - self.table.scenario().request_slo.success;
        let cells = [worst].into_iter().chain(self.all_series().map(|series| &series.cell));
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
