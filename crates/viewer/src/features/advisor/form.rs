//! The advisor's form. The advisor predicts which choices of N, R and W meet an SLO, given the latencies of a system.
//!
//! The latencies come from a preset, or from the network of the current run. A web worker
//! computes the advice, which is a table with one row for each choice. A job is a task for that worker.

use std::rc::Rc;

use ringside_lab::pbs::{Legs, ReadsTo};
use ringside_lab::slo::Slo;
use ringside_lab::staleness::QuorumFigures;
use ringside_lab::{Duration, Lab, ParseDurationError, Quorum, Scenario};
use ringside_language::text;
use ringside_planning::advisor::{Advice, AdviceRow, AdvisorSlo, AdvisorSloError, Deployment};
use ringside_planning::latencies::Models;
use thiserror::Error;

use crate::message::{Field, LatencySource};
use crate::workers::WordedError;
use crate::workers::advisor::AdviceJob;

/// The number of variants of [`Field`].
const FIELD_COUNT: usize = 7;

/// A change to the form.
#[derive(Clone, Debug)]
pub(super) enum Edit {
    /// Chooses the latencies of a preset or of the network. `Legs` has a delay distribution for each kind of message.
    UseLatencies(LatencySource, Legs),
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
        let fields = [&slo, "1", "5", "1", "1s", "", ""].map(str::to_owned);
        Self {
            fields,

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

    fn reads_to(&self) -> Option<ReadsTo> {
        let choices = [("all", ReadsTo::All), ("quorum", ReadsTo::Quorum)];
        choices
            .into_iter()
            .find(|choice| choice.0 == self.text(Field::ReadsTo))
            .map(|choice| choice.1)
    }

    /// Returns the error message for a field, or `None` if its text is valid.
    pub fn field_error(&self, field: Field) -> Option<String> {
        match field {
            Field::Slo => self.slo().err().map(|error| error.to_string()),
            Field::WriteEvery => self.duration(field).err().map(|error| error.to_string()),
            Field::NodeCount => self.node_count().err().map(|error| error.to_string()),
            Field::MinN | Field::MaxN | Field::ReplicasDown | Field::ReadsTo => None,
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

    pub(super) fn apply(&mut self, edit: Edit) {
        match edit {
            Edit::UseLatencies(source, legs) => self.use_latencies(source, legs.into()),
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
}
