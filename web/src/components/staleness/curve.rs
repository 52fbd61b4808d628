//! The staleness curve: the prediction of PBS and the measurement of the oracle on one axis.

use std::rc::Rc;

use ringside_lab::Quorum;
use ringside_lab::promises::Exception;
use ringside_language::text;
use ringside_viewer::features::staleness::{InstrumentReadings, Predictions};
use ringside_viewer::state::theme::Theme;
use ringside_viewer::{LayoutMessage, format};
use yew::prelude::*;

use super::caveats::Caveats;
use super::chart::Chart;
use crate::components::widgets::glossary::Term;
use crate::components::widgets::{DetentSlider, READ_OUT};
use crate::graphics::charts::{Freshness, Table};
use crate::runtime::use_runtime;

/// The props of `Curve`.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) readings: Rc<InstrumentReadings>,
    /// The predictions of PBS.
    pub(super) predictions: Rc<Predictions>,
    /// The time since the write at which the curve is read out, in milliseconds.
    pub(super) read_out_ms: f64,
    /// The N, R and W in force.
    pub(super) quorum: Quorum,
    /// The colours.
    pub(super) theme: Theme,
}

/// The curve, one sentence that reads it out at an adjustable time, the figures of the prediction, and the
/// caveats.
#[component]
pub(super) fn Curve(props: &Props) -> Html {
    let Props { readings, predictions, read_out_ms, quorum, theme } = props;
    let runtime = use_runtime();
    let table = use_state(|| false);
    let Some(details) = &readings.details else { return Html::default() };
    let freshness = Freshness { predicted: predictions.curve(), measured: &details.curve };
    let plot = Rc::new(freshness.plot(*read_out_ms));
    let contents = if *table { freshness.table() } else { Table::default() };
    let on_table = {
        let table = table.clone();
        Callback::from(move |()| table.set(!*table))
    };
    let on_set = Callback::from(move |ms: f64| runtime.send(LayoutMessage::SetReadOut(ms)));
    let empty = match &predictions.curve {
        Some(Err(reason)) => {
            text!(
                "PBS can’t predict this run: {reason}. No read has been seen yet: press Write, then Read."
            )
        }
        _ => text!("PBS is predicting\u{2026}").to_owned(),
    };
    let exceptions =
        details.promise(*quorum).map(|it| it.exceptions.as_slice()).unwrap_or_default();
    html! {
        <div class="curve">
            if !exceptions.is_empty() {
                <p class="caveats is-broken">
                    <b>{ text!("The prediction does not hold now. ") }</b>
                    { exceptions.iter().map(Exception::words).collect::<Vec<_>>().join(" ") }
                </p>
            }
            <Chart id="curve" title={text!("How fresh is a read?")} term={Term::Prediction} {plot}
                contents={Rc::new(contents)} caption={freshness.sentence(*read_out_ms)}
                summary={freshness.sentence(*read_out_ms)} {empty} theme={*theme} table={*table} {on_table}>
                if !freshness.is_empty() {
                    <div class="curve-tools">
                        <DetentSlider label={text!("Read out at")} scale={&READ_OUT} value={*read_out_ms}
                            {on_set} />
                        { legend() }
                    </div>
                }
            </Chart>
            { facts(&freshness) }
            <Caveats model_parameters={details.model_parameters.as_ref().ok().map(|it| Rc::new(it.clone()))}
                broken={!exceptions.is_empty()} />
        </div>
    }
}

/// Renders the legend of the line and the points.
fn legend() -> Html {
    html! {
        <ul class="curve-legend">
            <li><span class="sample-line" />{ text!("PBS, with its 95% band") }</li>
            <li><span class="sample-point" />{ text!("measured, with its 95% interval") }</li>
        </ul>
    }
}

/// Renders t-visibility, the number of trials and reads, and the error of the prediction.
fn facts(freshness: &Freshness<'_>) -> Html {
    let fact =
        |name: String, value: String| html! { <div><dt>{ name }</dt><dd>{ value }</dd></div> };
    let visibility = freshness.predicted.map(|it| it.t_visibility_ms.as_slice());
    let visible = visibility.unwrap_or_default().iter().map(|it| {
        let name = text!("{share} fresh after", share = format::percent(it.quantile));
        fact(name, format::length_ms(it.value_ms))
    });
    let reads: u64 = freshness.measured.iter().map(|point| point.reads).sum();
    html! {
        <dl class="facts" aria-label={text!("The curve in numbers")}>
            { for visible }
            if let Some(forecast) = freshness.predicted {
                { fact(text!("trials").to_owned(), format::thousands(u64::from(forecast.trials))) }
            }
            { fact(text!("reads after a write").to_owned(), format::thousands(reads)) }
            if let Some(apart) = freshness.apart() {
                { fact(text!("error (RMSE)").to_owned(), text!("{error:.2} points", error = apart * 100.0)) }
            }
        </dl>
    }
}
