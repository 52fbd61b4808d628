//! The worker that measures the table of Compare, one cell after another.

use ringside_lab::Scenario;
use ringside_planning::compare::{Measurement, Place, QuorumChoice, Table};
use serde::{Deserialize, Serialize};

use crate::views::staleness::WordedError;
use crate::worker::{Worker, decode, encode};

/// Under heavy traffic, a whole percent takes too long to show that the work goes on.
const SLICES_PER_REPORT: u32 = 300;

/// A request to the worker.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Request {
    /// Drops all work, and begins the table with this number.
    Begin(u32, Box<Scenario>),
    /// Goes on, with this choice in force.
    Continue(QuorumChoice),
    /// Stops until the next request.
    Pause,
}

/// The table so far.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Report {
    pub(crate) number: u32,
    pub(crate) table: Result<Table, WordedError>,
    /// The share of the work that is done, in percent.
    pub(crate) percent: f64,
}

/// The worker. It reports each cell, and each percent of its work.
#[derive(Debug, Default)]
pub struct Comparer {
    report: Option<Report>,
    is_reported: bool,
    is_running: bool,
    slice_count: u32,
    measurement: Option<(Place, Measurement)>,
}

impl Worker for Comparer {
    fn receive(&mut self, request: &[u8]) {
        match decode(request) {
            Request::Begin(number, scenario) => {
                let table = Table::new(*scenario).map_err(WordedError::new);
                let report = Some(Report { number, table, percent: 0.0 });
                *self = Self { report, is_running: true, ..Self::default() };
            }
            Request::Continue(choice) => {
                if let Some(Report { table: Ok(table), .. }) = &mut self.report {
                    table.set_present(choice);
                }
                self.is_running = self.report.is_some();
            }
            Request::Pause => self.is_running = false,
        }
    }

    fn is_busy(&self) -> bool {
        self.is_running
    }

    fn work(&mut self) -> Option<Vec<u8>> {
        let report = self.report.as_mut()?;
        if !std::mem::replace(&mut self.is_reported, true) {
            return Some(encode(report));
        }
        let missing = report.table.as_ref().map_or_default(Table::unmeasured);
        let (Ok(table), Some(&next)) = (&mut report.table, missing.first()) else {
            self.is_running = false;
            return None;
        };
        let (place, measurement) =
            self.measurement.get_or_insert_with(|| (next, Measurement::new(table, next)));
        let cell = measurement.advance();
        let total = (table.choices().len() * table.columns().len()) as f64;
        let percent = 100.0 * (total - missing.len() as f64 + measurement.progress()) / total;
        self.slice_count = (self.slice_count + 1) % SLICES_PER_REPORT;
        self.is_reported =
            cell.is_none() && percent as u8 == report.percent as u8 && self.slice_count > 0;
        report.percent = percent;
        if let Some(cell) = cell {
            table.insert(*place, cell);
            self.measurement = None;
        }
        None
    }
}
