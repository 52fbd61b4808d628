//! The advisor's form. The advisor predicts which choices of N, R and W meet an SLO, given the latencies of a system.
//!
//! The latencies come from a preset, from the network of the current run, or from a file of measured times. A web worker
//! reads the file and computes the advice, which is a table with one row for each choice. A job is a task for that worker.

use std::rc::Rc;

use ringside_lab::pbs::{Legs, ReadsTo};
use ringside_lab::slo::Slo;
use ringside_lab::staleness::QuorumFigures;
use ringside_lab::{Duration, Lab, ParseDurationError, Quorum, Scenario};
use ringside_language::text;
use ringside_planning::advisor::{Advice, AdviceRow, AdvisorSlo, AdvisorSloError, Deployment};
use ringside_planning::latencies::{
    MeasuredLevel, MeasuredLevelError, MeasurementPoint, Models, Setting, Setup,
};
use thiserror::Error;

use crate::message::{Field, LatencySource};
use crate::workers::WordedError;
use crate::workers::advisor::{AdviceJob, FileContent, FileJob};

/// The number of variants of [`Field`].
const FIELD_COUNT: usize = 14;

/// A file with latencies.
#[derive(Clone, Debug, PartialEq)]
pub struct LatencyFile {
    /// The job that read the file.
    pub job: Rc<FileJob>,
    /// The latencies that were read from the file, with any warnings about the data.
    pub content: Rc<FileContent>,
    /// The names of all series in the file. The worker calls these names tags.
    pub series_names: Vec<String>,
    /// The columns that the user can choose from, if the file is a table with several candidates for the column of times.
    pub columns: Vec<String>,
}

/// A change to the form.
#[derive(Clone, Debug)]
pub(super) enum Edit {
    /// Chooses the latencies of a preset or of the network. `Legs` has a delay distribution for each kind of message.
    UseLatencies(LatencySource, Legs),
    /// Switches back to the latencies of the file that was read last.
    UseFile,
    /// Stores the content of a file that the worker has read, with the job that read it.
    StoreFile(Rc<FileJob>, FileContent),
    /// Sets the text of a field.
    SetField(Field, String),
    /// Stores the advice, or the error that prevented it.
    StoreAdvice(Result<Advice, WordedError>),
    /// Selects a row of the advice.
    SelectRow(Quorum),
}

/// The error for a text that is not a positive number of nodes.
#[derive(Debug, Error)]
#[error("{}", text!("\u{201c}{text}\u{201d} is not a number of nodes"))]
pub struct NodeCountError {
    text: String,
}

/// The state of the advisor.
#[derive(Clone, Debug)]
pub struct AdvisorState {
    /// The text of each field, indexed by `Field`.
    fields: [String; FIELD_COUNT],
    /// The file that was read last.
    pub file: Option<LatencyFile>,
    /// The source of the latencies in use, and the latency models that the predictions are based on.
    pub latencies: Option<(LatencySource, Rc<Models>)>,
    /// The latest advice, or the error that prevented it.
    pub advice: Option<Result<Rc<Advice>, WordedError>>,
    selected_quorum: Option<Quorum>,
    /// The scenarios that the user has opened from rows of the advice, since the latencies last changed.
    opened_scenarios: Vec<Rc<Scenario>>,
    /// The results that were measured in the runs of `opened_scenarios`: one entry for each choice of N, R and W.
    measurements: Vec<QuorumFigures>,
}

impl AdvisorState {
    /// Creates a form with the SLO of a run, and no latencies chosen yet.
    pub fn new(slo: &Slo) -> Self {
        let (slo, _) = AdvisorSlo::from_scenario_slo(slo);
        let slo = slo.unwrap_or_default().to_string();
        // The initial texts, in the order of `Field`: the SLO, N from 1 to 5, one replica down, one write per second.
        let fields =
            [&slo, "1", "5", "1", "1s", "", "", "", "", "", "", "", "", ""].map(str::to_owned);
        Self {
            fields,
            file: None,
            latencies: None,
            advice: None,
            selected_quorum: None,
            opened_scenarios: Vec::new(),
            measurements: Vec::new(),
        }
    }

    /// Returns the text of a field.
    pub fn text(&self, field: Field) -> &str {
        &self.fields[field as usize]
    }

    fn slo(&self) -> Result<AdvisorSlo, AdvisorSloError> {
        self.text(Field::Slo).parse()
    }

    fn duration(&self, field: Field) -> Result<Duration, ParseDurationError> {
        self.text(field).trim().parse()
    }

    /// Returns the number of nodes, or `None` if the field is empty.
    ///
    /// # Errors
    ///
    /// Fails if the text is not a positive number.
    pub fn node_count(&self) -> Result<Option<u16>, NodeCountError> {
        let text = self.text(Field::NodeCount).trim();
        let parse_count = || text.parse().ok().filter(|count: &u16| *count > 0);
        match text {
            "" => Ok(None),
            _ => parse_count().map(Some).ok_or_else(|| NodeCountError { text: text.to_owned() }),
        }
    }

    fn round_trip(&self) -> Result<Option<Duration>, ParseDurationError> {
        let is_empty = self.text(Field::RoundTrip).trim().is_empty();
        if is_empty { Ok(None) } else { self.duration(Field::RoundTrip).map(Some) }
    }

    /// Returns the consistency level at which the file's latencies were measured, or `None` if the field is empty.
    fn level(&self) -> Result<Option<MeasuredLevel>, MeasuredLevelError> {
        Some(self.text(Field::Level).trim())
            .filter(|text| !text.is_empty())
            .map(str::parse)
            .transpose()
    }

    fn reads_to(&self) -> Option<ReadsTo> {
        let choices = [("all", ReadsTo::All), ("quorum", ReadsTo::Quorum)];
        choices
            .into_iter()
            .find(|choice| choice.0 == self.text(Field::ReadsTo))
            .map(|choice| choice.1)
    }

    /// Returns how the latencies were measured, or `None` if a field is invalid.
    pub fn setup(&self) -> Option<Setup> {
        let rtt = self.round_trip().ok()?;
        let level = self.level().ok()?;
        Some(Setup {
            rtt,
            measured_at: MeasurementPoint::find(self.text(Field::MeasuredAt)),
            level,
            reads_to: self.reads_to(),
        })
    }

    /// Returns the error message for a field, or `None` if its text is valid.
    pub fn field_error(&self, field: Field) -> Option<String> {
        match field {
            Field::Slo => self.slo().err().map(|error| error.to_string()),
            Field::WriteEvery => self.duration(field).err().map(|error| error.to_string()),
            Field::NodeCount => self.node_count().err().map(|error| error.to_string()),
            Field::RoundTrip => self.round_trip().err().map(|error| error.to_string()),
            Field::Level => self.level().err().map(|error| error.to_string()),
            Field::MinN
            | Field::MaxN
            | Field::ReplicasDown
            | Field::Unit
            | Field::SeriesName
            | Field::Column
            | Field::Format
            | Field::MeasuredAt
            | Field::ReadsTo => None,
        }
    }

    /// Returns the deployment that the form describes, or `None` if no latencies are chosen or a field is invalid.
    pub fn deployment(&self) -> Option<Deployment> {
        let (_, models) = self.latencies.as_ref()?;
        Some(Deployment {
            reads_to: self.reads_to().unwrap_or(models.reads_to),
            write_every: self.duration(Field::WriteEvery).ok()?,
            nodes: self.node_count().ok()?,
            ..Deployment::new(Models::clone(models))
        })
    }

    /// Returns the job that predicts every choice of N, R and W, or `None` if no latencies are chosen or a field is
    /// invalid.
    pub fn advice_job(&self) -> Option<AdviceJob> {
        let deployment = self.deployment()?;
        let number = |field: Field| self.text(field).parse::<u16>().ok();
        // N cannot exceed the number of nodes.
        let max_replicas = deployment.max_replicas();
        let [first_bound, second_bound] =
            [number(Field::MinN)?.min(max_replicas), number(Field::MaxN)?.min(max_replicas)];
        let n_range = [first_bound.min(second_bound), first_bound.max(second_bound)];
        let down_count = number(Field::ReplicasDown)?;
        Some(AdviceJob { deployment, slo: self.slo().ok()?, n_range, down_count })
    }

    /// Returns a job that reads the file again with the form's current options, or `None` if the options have not
    /// changed. `running_job` is the job that the worker is still busy with, if any.
    pub fn file_job(&self, running_job: Option<&FileJob>) -> Option<FileJob> {
        let finished_job = &*self.file.as_ref()?.job;
        let job = running_job.unwrap_or(finished_job);
        if !Rc::ptr_eq(&job.bytes, &finished_job.bytes) {
            // A new file is being read. The options in the form still belong to the previous file, so do not apply them.
            return None;
        }
        let text = |field| self.text(field).to_owned();
        let next_job = FileJob {
            format: text(Field::Format),
            unit: text(Field::Unit),
            tag: text(Field::SeriesName),
            column: text(Field::Column),
            setup: self.setup()?,
            ..job.clone()
        };
        let options =
            |job: &FileJob| [&job.format, &job.unit, &job.tag, &job.column].map(String::clone);
        (options(&next_job) != options(job) || next_job.setup != job.setup).then_some(next_job)
    }

    pub(super) fn apply(&mut self, edit: Edit) {
        match edit {
            Edit::UseLatencies(source, legs) => self.use_latencies(source, legs.into()),
            Edit::UseFile => self.use_file_latencies(),
            Edit::StoreFile(job, content) => {
                // The fields `MeasuredAt` and `Level` apply to only one file, so clear them for a new file.
                if self.file.as_ref().is_none_or(|file| !Rc::ptr_eq(&file.job.bytes, &job.bytes)) {
                    self.fields[Field::MeasuredAt as usize].clear();
                    self.fields[Field::Level as usize].clear();
                }
                let previous_file = self.file.take().filter(|file| file.job.name == job.name);
                // If the file's parser asks which column to use, offer the columns that it lists. Once a column is
                // chosen, the parser no longer lists any, so keep the list from the previous reading of this file.
                let columns = match (&content.models, &previous_file) {
                    (Err(missing_input), _) if content.asks_about(Setting::Column) => {
                        missing_input.choices.clone()
                    }
                    (_, Some(file)) if !job.column.is_empty() => file.columns.clone(),
                    _ => Vec::new(),
                };
                // If one series was chosen, the content lists only that series, so keep the full list from the previous
                // reading.
                let previous_file = previous_file.filter(|_| !job.tag.is_empty());
                let series_names =
                    previous_file.map_or_else(|| content.tags.clone(), |file| file.series_names);
                self.fields[Field::Column as usize].clone_from(&job.column);
                self.fields[Field::Format as usize].clone_from(&job.format);
                self.fields[Field::Unit as usize].clone_from(&job.unit);
                self.fields[Field::SeriesName as usize].clone_from(&job.tag);
                self.file =
                    Some(LatencyFile { job, content: Rc::new(content), series_names, columns });
                self.use_file_latencies();
            }
            Edit::SetField(field, text) => {
                // These fields change the scenario that a row opens, so earlier measurements no longer apply.
                if matches!(field, Field::WriteEvery | Field::NodeCount | Field::ReadsTo) {
                    self.forget_opened_runs();
                }
                self.fields[field as usize] = text;
            }
            Edit::StoreAdvice(advice) => self.advice = Some(advice.map(Rc::new)),
            Edit::SelectRow(quorum) => self.selected_quorum = Some(quorum),
        }
    }

    /// Switches to the latencies of `self.file`. If that file could not be read, stops using the latencies of any
    /// earlier file, because the form would show them under the new file's name.
    fn use_file_latencies(&mut self) {
        match self.file.as_ref().map(|file| file.content.models.clone()) {
            Some(Ok(models)) => self.use_latencies(LatencySource::File, models),
            _ if matches!(self.latencies, Some((LatencySource::File, _))) => {
                self.latencies = None;
                self.advice = None;
            }
            _ => {}
        }
    }

    /// Switches to other latencies, and discards the advice and the measurements for the previous latencies.
    fn use_latencies(&mut self, source: LatencySource, models: Models) {
        self.latencies = Some((source, Rc::new(models)));
        self.advice = None;
        self.forget_opened_runs();
    }

    fn forget_opened_runs(&mut self) {
        self.opened_scenarios.clear();
        self.measurements.clear();
    }

    /// Records that a run was opened with the current latencies.
    pub fn record_opened_run(&mut self, scenario: Rc<Scenario>) {
        self.opened_scenarios.push(scenario);
    }

    /// Whether a run of this scenario was opened with the current latencies.
    pub fn has_opened(&self, scenario: &Scenario) -> bool {
        self.opened_scenarios.iter().any(|opened| **opened == *scenario)
    }

    /// Records the measurements of a run, unless its latencies, workload or settings have changed since it began.
    pub(super) fn record_measurements(&mut self, lab: &Lab) {
        let last_change_at = lab.quorum_figures_start();
        if last_change_at.as_us() > 0 {
            return;
        }
        for figures in
            lab.by_quorum().into_iter().filter(|figures| figures.reads + figures.writes > 0)
        {
            self.measurements.retain(|earlier| earlier.quorum != figures.quorum);
            self.measurements.push(figures);
        }
    }

    /// Returns the measurements for an N, R and W, or `None` if no run has used that choice.
    pub fn measured(&self, quorum: Quorum) -> Option<&QuorumFigures> {
        self.measurements.iter().find(|figures| figures.quorum == quorum)
    }

    /// Returns the selected row, or the best row if none is selected.
    pub fn selected_row<'a>(&self, advice: &'a Advice) -> Option<&'a AdviceRow> {
        let is_selected = |row: &&AdviceRow| {
            self.selected_quorum.is_some() && quorum_of(row) == self.selected_quorum
        };
        advice.rows.iter().find(is_selected).or_else(|| advice.rows.first())
    }
}

/// Returns the N, R and W of a row.
pub fn quorum_of(row: &AdviceRow) -> Option<Quorum> {
    Quorum::new(row.facts.n, row.facts.r, row.facts.w).ok()
}

#[cfg(test)]
mod tests {
    use ringside_lab::pbs::Preset;
    use ringside_planning::latencies::LatencyFileError;

    use super::*;

    fn with_latencies() -> AdvisorState {
        let mut state = AdvisorState::new(&Slo::default());
        state.apply(Edit::UseLatencies(
            LatencySource::Preset(Preset::LnkdSsd),
            Preset::LnkdSsd.legs(),
        ));
        state
    }

    #[test]
    fn an_impossible_field_is_named_and_asks_for_nothing() {
        let mut state = with_latencies();
        assert_eq!(state.advice_job().expect("all fields are possible").n_range, [1, 5]);
        state.apply(Edit::SetField(Field::Slo, "quick".to_owned()));
        assert!(state.field_error(Field::Slo).is_some_and(|problem| problem.contains("quick")));
        assert_eq!(state.advice_job(), None);
    }

    #[test]
    fn few_nodes_limit_the_replicas() {
        let mut state = with_latencies();
        state.apply(Edit::SetField(Field::NodeCount, "3".to_owned()));
        assert_eq!(state.advice_job().expect("a job").n_range, [1, 3]);
        state.apply(Edit::SetField(Field::NodeCount, "many".to_owned()));
        assert!(state.field_error(Field::NodeCount).is_some());
    }

    fn file() -> FileJob {
        FileJob { name: "a.hlog".to_owned(), bytes: Rc::new(vec![1]), ..FileJob::default() }
    }

    /// Returns the state after reading a file that does not name its unit.
    fn with_file() -> AdvisorState {
        let mut state = with_latencies();
        let content = FileContent::with_question(LatencyFileError {
            reason: "which unit?".to_owned(),
            setting: Some(Setting::Unit),
            choices: Vec::new(),
        });
        state.apply(Edit::StoreFile(Rc::new(file()), content));
        state
    }

    #[test]
    fn a_file_that_lacks_its_unit_leaves_the_latencies_as_they_are() {
        let mut state = with_file();
        assert!(matches!(state.latencies, Some((LatencySource::Preset(_), _))));
        assert_eq!(state.file_job(None), None);
        state.apply(Edit::SetField(Field::Unit, "us".to_owned()));
        assert_eq!(state.file_job(None).expect("it can be read now").unit, "us");
    }

    #[test]
    fn a_file_with_a_question_does_not_stand_above_the_advice_of_another() {
        let mut state = with_file();
        let asking = FileContent::clone(&state.file.as_ref().expect("it was read").content);
        let whole = FileContent { models: Ok(Preset::Ymmr.legs().into()), ..asking.clone() };
        state.apply(Edit::StoreFile(Rc::new(file()), whole));
        assert!(state.advice_job().is_some());
        state.apply(Edit::StoreFile(Rc::new(file()), asking));
        assert_eq!(state.advice_job(), None);
    }

    #[test]
    fn a_file_is_read_once_for_each_change_of_its_fields() {
        let mut state = with_file();
        state.apply(Edit::SetField(Field::Unit, "us".to_owned()));
        let reading = state.file_job(None).expect("it can be read now");
        state.apply(Edit::SetField(Field::ReplicasDown, "0".to_owned()));
        assert_eq!(state.file_job(Some(&reading)), None);
        state.apply(Edit::SetField(Field::Unit, String::new()));
        assert_eq!(state.file_job(Some(&reading)).expect("another unit").unit, "");
        // While another file is being read, the form belongs to this one.
        assert_eq!(state.file_job(Some(&file())), None);
    }
}
