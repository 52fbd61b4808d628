//! Export of runs, and import of files.

use ringside_lab::export::{Record, RecordFormat, csv};
use ringside_lab::instruments::Timescale;
use ringside_lab::{Command, Focus, Lab, Scenario};
use ringside_language::text;
use ringside_planning::file::{Content, decode};
use ringside_planning::report::ReportFormat;
use ringside_planning::rules::{RulesFormat, Store, rules};
use ringside_planning::workload;

use super::advisor::LATENCY_FILES;
use super::lesson::LESSON_FILES;
use super::{Engine, clock_ms};
use crate::browser::address;
use crate::parts::table;
use crate::state::{Notice, Origin};

/// The writers of documents. They share their analysis with the lenses.
pub(crate) struct DocumentWriters {
    /// Writes a report about the run so far, which compares it with the other run while the twins lens is open.
    pub(crate) report: fn(&Engine, ReportFormat) -> String,
    /// Writes the objectives of a scenario as rules for the monitoring of a store.
    pub(crate) rules: fn(&Scenario, RulesFormat, Store) -> String,
}

table! {
    /// The writers of reports and alert rules.
    DOCUMENT_WRITERS in lenses: DocumentWriters = DocumentWriters {
        report: Engine::write_report,
        rules: |scenario, format, store| rules(scenario, format, store, Timescale::Full),
    }
}

/// The size of the largest file that can be a scenario, a lesson or a workload, in bytes.
const LARGEST_SCENARIO: usize = 4_000_000;

impl Engine {
    /// Writes the run so far as a scenario file; the user's commands are part of its schedule.
    ///
    /// # Errors
    ///
    /// Returns the reason why no file can hold it.
    pub(crate) fn scenario_file(&self) -> Result<String, String> {
        self.finish();
        let scenario = self.0.player.borrow().timeline.lab().to_scenario();
        scenario.check().map_err(|error| error.to_string())?;
        Ok(scenario.to_json())
    }

    /// Writes the time series of the run as CSV.
    pub(crate) fn series_file(&self) -> String {
        csv(&self.0.player.borrow().timeline.lab().series())
    }

    /// Begins to record the run from its beginning.
    pub(crate) fn record(&self, format: RecordFormat) -> Record {
        self.finish();
        Record::of(self.0.player.borrow().timeline.lab(), format)
    }

    fn write_report(&self, format: ReportFormat) -> String {
        self.finish();
        let page = address::without_parameters();
        self.0.player.borrow_mut().report(&page, format, &clock_ms)
    }

    /// Opens the lesson in a file, once the part that reads lessons is there.
    fn open_lesson(&self, name: String, text: String) {
        self.with_part(&LESSON_FILES, move |engine, take| take(engine, &name, &text));
    }

    /// Sets the load to the workload in a file, and notifies the user of what has another meaning here.
    fn take_workload(&self, name: &str, text: &str) {
        let workload = match workload::read(name, text) {
            Ok(workload) => workload,
            Err(error) => return self.refuse_file(name, &error.to_string()),
        };
        self.finish();
        let present = || self.0.player.borrow().timeline.lab().frame(&Focus::default()).load;
        let load = workload.over(&present());
        self.act(Command::Load(load.clone()));
        // The command may have been refused, or wait for the user's decision about the future.
        if present() == load {
            let notes = workload.notes.join(" ");
            self.say(Notice::done(text!("{name} is now the load. {notes}")));
        }
    }

    /// Notifies the user that a file was not opened, for a reason that ends the sentence.
    pub(crate) fn refuse_file(&self, name: &str, reason: &str) {
        self.say(Notice::refused(text!(
            "{name} was not opened: {reason}. The run that you see is as it was."
        )));
    }

    /// Reads the latencies in a file, once the part that reads them is there.
    fn open_latencies(&self, name: String, bytes: Vec<u8>) {
        self.with_part(&LATENCY_FILES, move |engine, read| read(engine, &name, bytes));
    }

    /// Opens the scenario, the lesson, the workload or the latencies in a file. If it holds none, a notice says so and the run stays.
    pub(crate) fn open_file(&self, name: &str, bytes: Result<Vec<u8>, String>) {
        let bytes = match bytes {
            Ok(bytes) if bytes.len() > LARGEST_SCENARIO => {
                return self.open_latencies(name.to_owned(), bytes);
            }
            Ok(bytes) => bytes,
            Err(reason) => return self.refuse_file(name, &reason),
        };
        let text = match decode(&bytes) {
            Ok(text) => text,
            Err(error) => return self.refuse_file(name, &error.to_string()),
        };
        match Content::of(&text) {
            Content::Scenario => self.take_scenario(name, &text),
            Content::Lesson => self.open_lesson(name.to_owned(), text),
            Content::Workload => self.take_workload(name, &text),
            Content::Latencies => self.open_latencies(name.to_owned(), bytes),
        }
    }

    /// Opens the scenario in a file, in the place of the present run.
    fn take_scenario(&self, name: &str, text: &str) {
        let scenario = Scenario::parse(text).and_then(|it| Lab::open(it.clone()).map(|_| it));
        match scenario {
            Ok(scenario) => {
                let playing = self.0.player.borrow().is_playing();
                if self.open_scenario(scenario, Origin::Own, playing) {
                    self.say(Notice::undoable(text!("{name} is open.")));
                }
            }
            Err(error) => self.refuse_file(name, &error.to_string()),
        }
    }
}
