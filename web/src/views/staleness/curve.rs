//! The staleness curve: the prediction of PBS and the measurement of the oracle on one axis.

use std::rc::Rc;

use ringside_lab::guarantees::Exception;
use ringside_language::text;
use ringside_planning::compare::QuorumChoice;
use ringside_viewer::views::staleness::picture::Freshness;
use ringside_viewer::views::staleness::{Predictions, ReadingDetails, StalenessReadings};
use ringside_viewer::{LayoutMessage, ViewModel, format};
use yew::prelude::*;

use super::caveats::Caveats;
use super::chart::data_table;
use super::picture::{ChartData, ChartPicture};
use crate::widgets::glossary::Term;
use crate::widgets::{DetentSlider, TIME_AFTER_WRITE, fold, label_text};

use crate::runtime::use_runtime;

/// Renders the curve with its legend.
pub(super) fn curve(model: &ViewModel, is_free: bool) -> Html {
    let predictions = &model.snapshot.predictions;
    let Some(details) = &model.snapshot.staleness_readings.details else { return Html::default() };
    let choice = QuorumChoice::of(&model.snapshot.frame);
    let freshness = Freshness { forecast: predictions.curve(), measured: &details.curve };
    let shown = predictions.curve_quorum().unwrap_or(choice.quorum);
    let name = |other| format::quorum_label(shown, other);
    let previous =
        predictions.previous_curve.as_ref().map(|(quorum, forecast)| (name(*quorum), &**forecast));
    let previous = previous.as_ref().map(|(name, forecast)| (name.as_str(), *forecast));
    let plot = Rc::new(freshness.plot(&name(shown), previous, details.windows.as_deref()));
    let coordinator = details.model_parameters.as_ref().ok().map(|model| model.wars.coordinator());
    let line = match &predictions.curve {
        Some(Ok(_)) if exceptions(details, choice).is_empty() => {
            text!("line: predicted (PBS), without faults").to_owned()
        }
        Some(Ok(_)) => text!("line: predicted (PBS), but it does not hold now").to_owned(),
        Some(Err(reason)) => text!("PBS can’t predict this run: {reason}."),
        None => text!("PBS is predicting…").to_owned(),
    };
    let windows = details.windows.clone();
    // Below the windows, the legend has no room to say who coordinates. Details says it too.
    let coordinator = coordinator.filter(|_| windows.is_none());
    let legend = freshness.legend(&plot, line, coordinator, details.has_fault_in_curve);
    let description = format!("{} {}", freshness.describe_at(0.0), legend.join("; "));
    html! {
        <figure class="live" aria-label={text!("After a write")}>
            <ChartPicture data={ChartData::Plot { windows, plot, legend, description }} theme={model.layout.theme} {is_free} />
        </figure>
    }
}

/// Returns what contradicts the prediction now.
fn exceptions(details: &ReadingDetails, choice: QuorumChoice) -> &[Exception] {
    details.guarantee(choice).map_or_default(|guarantee| guarantee.exceptions.as_slice())
}

/// The props of `CurveDetails`.
#[derive(PartialEq, Properties)]
pub(super) struct CurveDetailsProps {
    pub(super) readings: Rc<StalenessReadings>,
    /// The predictions of PBS.
    pub(super) predictions: Rc<Predictions>,
    /// The time since the write at which the curve is read out, in milliseconds.
    pub(super) read_out_ms: f64,
    /// The N, R and W in force.
    pub(super) choice: QuorumChoice,
}

/// One sentence that reads the curve out at an adjustable time, its figures, its table and its caveats.
#[component]
pub(super) fn CurveDetails(props: &CurveDetailsProps) -> Html {
    let CurveDetailsProps { readings, predictions, read_out_ms, choice } = props;
    let runtime = use_runtime();
    let Some(details) = &readings.details else { return Html::default() };
    let freshness = Freshness { forecast: predictions.curve(), measured: &details.curve };
    let on_set = Callback::from(move |ms: f64| runtime.send(LayoutMessage::SetCurveTime(ms)));
    let exceptions = exceptions(details, *choice);
    let title = text!("How fresh is a read?");
    html! {
        <section class="curve-details" aria-label={title}>
            <h3>{ label_text(&title.into(), Some(Term::Pbs)) }</h3>
            if !exceptions.is_empty() {
                <p class="caveats is-broken">
                    <b>{ text!("The prediction does not hold now. ") }</b>
                    { exceptions.iter().map(Exception::describe).collect::<Vec<_>>().join(" ") }
                </p>
            }
            <p class="curve-sentence">{ freshness.describe_at(*read_out_ms) }</p>
            if !freshness.is_empty() {
                <DetentSlider label={text!("Show the values at")} scale={&TIME_AFTER_WRITE} value={*read_out_ms} {on_set} />
            }
            if !freshness.is_empty() {
                { fold(text!("The chart in numbers"), html! { <>{ facts(&freshness) }{ data_table(title, &freshness.table()) }</> }) }
            }
            if let Ok(model) = &details.model_parameters {
                <p class="caveats">{ format!("PBS: {}.", Freshness::describe_coordinator(model.wars.coordinator())) }</p>
            }
            <Caveats model_parameters={details.model_parameters.as_ref().ok().map(|parameters| Rc::new(parameters.clone()))}
                broken={!exceptions.is_empty()} />
        </section>
    }
}

/// Renders t-visibility, the number of trials and reads, and the error of the prediction.
fn facts(freshness: &Freshness<'_>) -> Html {
    let fact =
        |name: String, value: String| html! { <div><dt>{ name }</dt><dd>{ value }</dd></div> };
    let visibility = freshness.forecast.map(|forecast| forecast.t_visibility_ms.as_slice());
    let visible = visibility.unwrap_or_default().iter().map(|quantile| {
        let name = text!("{share} fresh after", share = format::percent(quantile.quantile));
        fact(name, format::measured_duration_ms(quantile.value_ms))
    });
    let reads: u64 = freshness.measured.iter().map(|point| point.reads).sum();
    html! {
        <dl class="facts" aria-label={text!("The curve in numbers")}>
            { for visible }
            if let Some(forecast) = freshness.forecast {
                { fact(text!("trials").to_owned(), format::thousands(u64::from(forecast.trials))) }
            }
            { fact(text!("reads after a write").to_owned(), format::thousands(reads)) }
            if let Some(apart) = freshness.rms_error() {
                { fact(text!("error (RMSE)").to_owned(), text!("{error:.2} points", error = apart * 100.0)) }
            }
        </dl>
    }
}
