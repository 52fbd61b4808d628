//! The PBS predictions, which a web worker computes from many random trials.
//!
//! There are two kinds. The *curve* is the chance of a fresh read against the time since a write, for the run's own N,
//! R and W. The *rows* fill the table of the Compare view, which has one row for each choice of N, R and W. `Wars` is
//! the input of PBS: N, R and W, and the delays of the four message legs (write, acknowledgement, read and answer).
//! A [`Forecast`] is the worker's result for the curve or for one row.

use std::collections::VecDeque;
use std::rc::Rc;

use ringside_lab::fault_history::previous_quorum;
use ringside_lab::pbs::{Coordinator, Wars};
use ringside_lab::views::staleness::{
    ModelError, ModelParameters, assumes_coordinator, model_with_quorum,
};
use ringside_lab::{Lab, Quorum};
use ringside_language::text;
use ringside_planning::compare::QuorumChoice;
use ringside_sorted::sort_by;

use super::compared_choices;
use crate::effect::Effect;
use crate::views::staleness::WordedError;
use crate::views::staleness::forecast::{Answer, Forecast, Job, PredictorRequest, Purpose};
use crate::worker::{WorkerKind, encode};

/// The number of trials for the curve. It makes the curve accurate to about a tenth of a percentage point.
const CURVE_TRIALS: u32 = 1_000_000;

/// The number of trials for one row. It makes the row accurate to about a third of a percentage point.
const ROW_TRIALS: u32 = 100_000;

/// The seed of all predictions. All predictions therefore use the same random draws, so any difference
/// between two curves is caused by the settings.
const SEED: u64 = 1;

/// The times after a write for which the user can display the curve's exact value, in milliseconds. They are zero, and
/// then 1, 2 and 5 times each power of ten, from 0.01 ms to 10 s.
pub static SELECTABLE_TIMES_MS: [f64; 20] = [
    0.0, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 20.0, 50.0, 100.0, 200.0, 500.0,
    1e3, 2e3, 5e3, 1e4,
];

/// Returns the times after a write at which the curve is predicted, in milliseconds, ascending. They are close enough
/// together to interpolate between them.
pub fn curve_times_ms() -> Vec<f64> {
    // 24 points per power of ten, from 0.01 ms to 10 s.
    let log_spaced_times = (-48..=96).map(|step| libm::pow(10.0, f64::from(step) / 24.0));
    let mut times: Vec<f64> = log_spaced_times.chain(SELECTABLE_TIMES_MS).collect();
    sort_by(&mut times, f64::total_cmp);
    times.dedup();
    times
}

/// A forecast, or the error that prevented it.
pub type ForecastResult = Result<Rc<Forecast>, WordedError>;

/// The predictions received so far.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Predictions {
    /// The curve, or `None` until the worker has answered for the first time.
    pub curve: Option<ForecastResult>,
    /// The N, R and W of the curve, once the curve has arrived.
    curve_choice: Option<QuorumChoice>,
    /// The curve for the N, R and W from before their latest change in the run, for comparison.
    pub previous_curve: Option<(Quorum, Rc<Forecast>)>,
    /// The forecast for each row of the Compare table.
    rows: Vec<(QuorumChoice, ForecastResult)>,
    /// Whether the curve has the same coordinators as the rows.
    is_curve_a_row: bool,
    /// Whether the worker has yet to answer for the latest curve, and for the last of the latest rows.
    awaited: [bool; 2],
}

impl Predictions {
    /// Whether some predictions are missing, or are still those of other settings.
    pub(crate) fn is_awaited(&self) -> bool {
        self.awaited.contains(&true)
    }

    /// Returns the forecast of the curve, or `None` if there is none.
    pub fn curve(&self) -> Option<&Forecast> {
        self.curve.as_ref()?.as_deref().ok()
    }

    /// Returns the N, R and W of the curve, or `None` if there is no curve.
    pub fn curve_quorum(&self) -> Option<Quorum> {
        self.curve_choice.map(|choice| choice.quorum)
    }

    /// Returns the forecast for an N, R and W, or `None` if there is none. The curve's forecast is preferred, because
    /// it has more trials.
    pub fn row(&self, choice: QuorumChoice) -> Option<&Forecast> {
        if self.is_curve_a_row && self.curve_choice == Some(choice) {
            return self.curve();
        }
        let (_, forecast) = self.rows.iter().find(|(other, _)| *other == choice)?;
        forecast.as_deref().ok()
    }
}

/// The latest request for the curve and the latest request for the rows, with their inputs. Each request has a number,
/// so that answers to older requests can be dropped.
#[derive(Debug, Default)]
pub(super) struct WorkerRequests {
    curve_request_number: u32,
    curve_inputs: Option<Wars>,
    /// The choice that was in force at that request.
    curve_choice: Option<QuorumChoice>,
    previous_choice: Option<QuorumChoice>,
    rows_request_number: u32,
    /// The model of each row of the Compare table.
    rows_inputs: Option<Vec<(QuorumChoice, Wars)>>,
    /// Whether a stopped worker has left a request unanswered.
    has_given_up: bool,
}

impl WorkerRequests {
    /// Requests the predictions for the run's model, unless they have already been requested.
    pub(super) fn request_predictions(
        &mut self,
        lab: &Lab,
        effects: &mut VecDeque<Effect>,
        model: &Result<ModelParameters, ModelError>,
        predictions: &mut Rc<Predictions>,
    ) {
        let wars = match model {
            Ok(model) => &model.wars,
            Err(error) => {
                self.curve_inputs = None;
                let predictions = Rc::make_mut(predictions);
                predictions.awaited = [false; 2];
                predictions.curve_choice = None;
                predictions.previous_curve = None;
                predictions.curve = Some(Err(WordedError::new(error)));
                return;
            }
        };
        let previous_choice =
            previous_quorum(lab).map(|(quorum, levels)| QuorumChoice { quorum, levels });
        if self.curve_inputs.as_ref() != Some(wars) || self.previous_choice != previous_choice {
            self.curve_request_number += 1;
            self.curve_inputs = Some(wars.clone());
            self.curve_choice = Some(QuorumChoice::in_force(lab));
            self.previous_choice = previous_choice;
            send(
                effects,
                &PredictorRequest::Curve(self.curve_request_number, curve_job(wars.clone())),
            );
            Rc::make_mut(predictions).awaited[0] = true;
            self.request_previous_curve(effects, wars, Rc::make_mut(predictions));
        }
        let advised = wars.clone().with_coordinator(advised_coordinator(lab, wars));
        let row = |choice: QuorumChoice| {
            let model = model_with_quorum(&advised, choice.quorum, choice.levels);
            (choice, model.expect("every row has the N of the run's model"))
        };
        let rows: Vec<_> = compared_choices(lab).into_iter().map(row).collect();
        if self.rows_inputs.as_ref() != Some(&rows) {
            let row_job = |(_, wars): &(_, Wars)| Job {
                wars: wars.clone(),
                times_ms: vec![0.0],
                trials: ROW_TRIALS,
                seed: SEED,
            };
            let jobs = rows.iter().map(row_job).collect();
            let predictions = Rc::make_mut(predictions);
            predictions.awaited[1] = !rows.is_empty();
            predictions.is_curve_a_row = advised == *wars;
            self.rows_request_number += 1;
            self.rows_inputs = Some(rows);
            send(effects, &PredictorRequest::Rows(self.rows_request_number, jobs));
        }
    }

    /// Requests the curve for the previous N, R and W. If that curve is on the screen, it is shown until the answer
    /// arrives.
    fn request_previous_curve(
        &self,
        effects: &mut VecDeque<Effect>,
        wars: &Wars,
        predictions: &mut Predictions,
    ) {
        predictions.previous_curve = None;
        let Some(choice) = self.previous_choice else { return };
        if predictions.curve_choice == Some(choice)
            && let Some(Ok(forecast)) = &predictions.curve
        {
            predictions.previous_curve = Some((choice.quorum, forecast.clone()));
        }
        // The model cannot represent every earlier N, such as one above the present number of nodes.
        if let Ok(wars) = model_with_quorum(wars, choice.quorum, choice.levels) {
            send(
                effects,
                &PredictorRequest::PreviousCurve(self.curve_request_number, curve_job(wars)),
            );
        }
    }

    /// Answers the open requests with an error, because the worker has stopped. Other inputs start it again.
    pub(super) fn give_up(&mut self, predictions: &mut Predictions) {
        self.has_given_up = true;
        let [is_curve_awaited, are_rows_awaited] = std::mem::take(&mut predictions.awaited);
        if is_curve_awaited {
            predictions.curve_choice = None;
            predictions.previous_curve = None;
            let reason = text!("the prediction has stopped with an error");
            predictions.curve = Some(Err(WordedError::new(reason)));
        }
        if are_rows_awaited {
            predictions.rows.clear();
        }
    }

    /// Lets the requests that were given up be sent again.
    pub(super) fn retry(&mut self) {
        if std::mem::take(&mut self.has_given_up) {
            self.curve_inputs = None;
            self.rows_inputs = None;
        }
    }

    /// Stores an answer to one of the latest requests, and drops any other answer.
    pub(super) fn store_answer(&self, answer: Answer, predictions: &mut Predictions) {
        let forecast = answer.outcome.map(Rc::new);
        match (answer.purpose, &self.curve_inputs, &self.rows_inputs) {
            (Purpose::Curve, Some(_), _) if answer.request_number == self.curve_request_number => {
                predictions.awaited[0] = false;
                predictions.curve_choice = self.curve_choice;
                predictions.curve = Some(forecast);
            }
            (Purpose::PreviousCurve, Some(_), _)
                if answer.request_number == self.curve_request_number =>
            {
                predictions.previous_curve =
                    self.previous_choice.map(|choice| choice.quorum).zip(forecast.ok());
            }
            (Purpose::Row(index), _, Some(rows_inputs))
                if answer.request_number == self.rows_request_number =>
            {
                let (choice, _) = rows_inputs[index as usize];
                predictions.awaited[1] &= index as usize + 1 < rows_inputs.len();
                predictions.rows.retain(|(other, _)| *other != choice);
                predictions.rows.push((choice, forecast));
            }
            _ => {}
        }
    }
}

/// Returns the coordinators of the rows. The curve is drawn beside the run's own reads, so it has the run's coordinators.
/// But the rows advise on the user's cluster, and a latency file does not say who coordinates there.
pub(super) fn advised_coordinator(lab: &Lab, wars: &Wars) -> Coordinator {
    if assumes_coordinator(lab.legs(), wars.coordinator()) {
        Coordinator::Unknown
    } else {
        wars.coordinator()
    }
}

fn send(effects: &mut VecDeque<Effect>, request: &PredictorRequest) {
    effects.push_back(Effect::SendToWorker(WorkerKind::Predictor, encode(request)));
}

fn curve_job(wars: Wars) -> Box<Job> {
    Box::new(Job { wars, times_ms: curve_times_ms(), trials: CURVE_TRIALS, seed: SEED })
}
