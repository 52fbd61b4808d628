//! The advisor predicts which choices of N, R and W meet an SLO, given the latencies of a system.
//!
//! The user fills in a form. A web worker computes the
//! advice, which is a table with one row for each choice. The user can then open a run with a row's N, R and W, or
//! compare that row with the current run. A *job* is the input of one request to the worker.

mod form;

pub use crate::message::{AdvisorMessage, Field, LatencySource};

use std::rc::Rc;

use ringside_lab::staleness::model_parameters;
use ringside_lab::timeline::Timeline;
use ringside_lab::twins::TwinSetting;
use ringside_lab::{Lab, Quorum, Scenario};
use ringside_planning::advisor::AdviceRow;

use form::Edit;
pub use form::{AdvisorState, quorum_of};

use super::navigation::open_with_undo;
use super::twins::{CompareWith, TwinsMessage};
use crate::effect::Effect;
use crate::features::{Feature, Snapshot};
use crate::session::Session;
use crate::state::history::Origin;
use crate::state::view::ViewKind;
use crate::workers::advisor::{AdviceJob, AdvisorAnswer};
use crate::workers::{WorkerKind, decode, encode};

/// The feature that handles the advisor's form and talks to its worker.
#[derive(Debug, Default)]
pub struct Advisor {
    /// The form and the advice. This state is created on first use, with the SLO of the run that is shown then.
    state: Option<Rc<AdvisorState>>,
    /// The number of the latest request to the worker. Each answer repeats its request's number, so that outdated
    /// answers can be dropped.
    latest_request_number: u32,
    /// The latest job that asked the worker for advice, with the number of its request.
    latest_advice_job: Option<(u32, AdviceJob)>,
}

impl Advisor {
    /// Returns the advisor's state, and creates it on first use.
    fn state_mut(&mut self, session: &Session) -> &mut Rc<AdvisorState> {
        self.state.get_or_insert_with(|| Rc::new(AdvisorState::new(&session.run.scenario.slo)))
    }

    /// Sends a request to the worker, and returns the number of the request.
    fn send(&mut self, session: &mut Session, request: &AdviceJob) -> u32 {
        self.latest_request_number += 1;
        session.emit(Effect::SendToWorker(
            WorkerKind::Advisor,
            encode(&(self.latest_request_number, request)),
        ));
        self.latest_request_number
    }

    /// Applies an edit to the form. If the edit changes an input of the advice, the worker is asked for new advice.
    fn edit(&mut self, session: &mut Session, edit: Edit) {
        if matches!(edit, Edit::UseLatencies(..)) {
            // This edit discards the advice, so it has to be requested again.
            self.latest_advice_job = None;
        }
        Rc::make_mut(self.state_mut(session)).apply(edit);
        let state = self.state_mut(session).clone();
        if let Some(job) = state.advice_job()
            && self.latest_advice_job.as_ref().is_none_or(|(_, sent_job)| *sent_job != job)
        {
            let request_number = self.send(session, &job);
            self.latest_advice_job = Some((request_number, job));
        }
    }

    fn use_latencies(&mut self, session: &mut Session, source: LatencySource) {
        let edit = match source {
            // The legs are the delay distributions of four kinds of message: a write, its acknowledgement, a read and
            // its answer. `model.wars` is the WARS staleness model, which is named after these four legs.
            LatencySource::Preset(preset) => Edit::UseLatencies(source, preset.legs()),
            LatencySource::Network => match model_parameters(session.lab()) {
                Ok(model) => Edit::UseLatencies(source, model.wars.legs().clone()),
                Err(error) => return session.refuse(error.to_string()),
            },
        };
        self.edit(session, edit);
    }

    /// Returns the selected row, and a scenario with that row's N, R and W and the chosen latencies. If the scenario
    /// cannot be built, this method shows the reason to the user and returns `None`.
    fn selected_row_and_scenario(
        &mut self,
        session: &mut Session,
    ) -> Option<(AdviceRow, Scenario)> {
        let state = self.state_mut(session).clone();
        let row = state.selected_row(state.advice.as_ref()?.as_ref().ok()?)?;
        match state.deployment()?.scenario(row) {
            Ok(scenario) => Some((row.clone(), scenario)),
            Err(error) => {
                session.refuse(error.to_string());
                None
            }
        }
    }

    fn run_selected(&mut self, session: &mut Session) {
        if let Some((_, scenario)) = self.selected_row_and_scenario(session) {
            Rc::make_mut(self.state_mut(session)).record_opened_run(Rc::new(scenario.clone()));
            // `Origin::Own` marks the scenario as the user's own, and `true` starts playing it.
            open_with_undo(session, scenario, Origin::Own, true);
        }
    }

    /// Shows the current run side by side with a run of the selected row, in the Twins view.
    ///
    /// If the current run was opened from the advisor and differs from the row in only R or only W, the second run is a
    /// twin: the same run with that one setting changed. Otherwise the second run has the row's own scenario.
    fn compare_selected(&mut self, session: &mut Session) {
        let Some((row, scenario)) = self.selected_row_and_scenario(session) else { return };
        let Some(advised_quorum) = quorum_of(&row) else {
            unreachable!("the advisor proposes only possible quorums");
        };
        let is_run_from_advisor = self.state_mut(session).has_opened(&session.run.scenario);
        match differing_setting(session.lab().cluster().quorum(), advised_quorum) {
            Some(setting) if is_run_from_advisor => {
                session.compare_with = Some(CompareWith::Setting(setting));
            }
            _ => match Lab::open(scenario) {
                Ok(lab) => {
                    session.post(TwinsMessage::CompareAdvised(
                        advised_quorum,
                        Rc::new(Timeline::new(lab)),
                    ));
                }
                Err(error) => return session.refuse(error.to_string()),
            },
        }
        session.show_view(ViewKind::Twins);
    }
}

impl Feature for Advisor {
    type Message = AdvisorMessage;

    fn handle(&mut self, session: &mut Session, message: AdvisorMessage) {
        match message {
            AdvisorMessage::UseLatencies(source) => self.use_latencies(session, source),
            AdvisorMessage::SetField(field, text) => {
                self.edit(session, Edit::SetField(field, text));
            }
            AdvisorMessage::SelectRow(quorum) => {
                Rc::make_mut(self.state_mut(session)).apply(Edit::SelectRow(quorum));
            }
            AdvisorMessage::RunSelected => self.run_selected(session),
            AdvisorMessage::CompareSelected => self.compare_selected(session),
        }
    }

    fn on_worker_answer(&mut self, session: &mut Session, answer: &[u8]) {
        let (number, advice): (u32, AdvisorAnswer) = decode(answer);
        if self.latest_advice_job.as_ref().is_some_and(|(latest, _)| *latest == number) {
            Rc::make_mut(self.state_mut(session)).apply(Edit::StoreAdvice(advice));
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if session.layout.view != ViewKind::Compare || !session.layout.is_advisor_open {
            return;
        }
        let state = self.state_mut(session);
        // If the current run was opened from a row, record its measurements, to show them beside the predictions.
        if state.has_opened(&session.run.scenario) {
            Rc::make_mut(state).record_measurements(session.lab());
        }
        snapshot.advisor = Some(state.clone());
    }
}

/// Returns the setting that changes `from` into `to`, if they differ in only R or only W. Otherwise returns `None`.
fn differing_setting(from: Quorum, to: Quorum) -> Option<TwinSetting> {
    match (from.n() == to.n(), from.r() == to.r(), from.w() == to.w()) {
        (true, false, true) => Some(TwinSetting::R(to.r())),
        (true, true, false) => Some(TwinSetting::W(to.w())),
        _ => None,
    }
}
