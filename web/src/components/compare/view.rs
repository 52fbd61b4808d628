//! The lens as a whole.

use std::rc::Rc;

use ringside_lab::Quorum;
use ringside_lab::orders::Setting;
use ringside_language::text;
use yew::prelude::*;

use super::of_run::{QUESTIONS, of_run};
use crate::components::widgets::{Choice, Segments};
use crate::engine::{use_orders, use_predictions, use_run};
use crate::state::Action;
use crate::state::advisor::AdvisorNews;
use crate::state::prediction::Predictions;
use crate::state::staleness::InstrumentReadings;

const RUN: &str = "run";
const OWN: &str = "own";

/// The figures of the table.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) readings: Rc<InstrumentReadings>,
    pub(crate) predictions: Rc<Predictions>,
    /// The N, R and W in force.
    pub(crate) quorum: Quorum,
    /// The setting of each row, or `None` where orders are not tried.
    pub(crate) settings: Vec<Option<Setting>>,
    /// The advisor, if the user has chosen their own delays.
    pub(crate) advisor: Option<Html>,
}

/// The choice of the delays, and the table for them.
#[component]
pub(crate) fn CompareLens(
    Props { readings, predictions, quorum, settings, advisor }: &Props,
) -> Html {
    let engine = use_run();
    let close = readings.close.as_ref().filter(|_| advisor.is_none());
    use_predictions(&engine, close.map(|close| &close.model_parameters), *quorum);
    let settings = settings.iter().filter(|_| advisor.is_none());
    let asked = settings.flat_map(|it| QUESTIONS.map(|question| Some((it.clone()?, question))));
    let orders = use_orders(asked.collect());
    let on_choose = Callback::from({
        let engine = engine.clone();
        move |choice: String| engine.dispatch(Action::Advisor(AdvisorNews::Open(choice == OWN)))
    });
    let choices = vec![
        Choice::new(RUN, text!("Delays of this run")),
        Choice::new(OWN, text!("My own delays")),
    ];
    html! {
        <section class="compare lens-view" aria-labelledby="compare-heading">
            <h2 id="compare-heading" class="visually-hidden">{ text!("Compare") }</h2>
            <Segments label={text!("Delays")} {choices} {on_choose}
                value={if advisor.is_some() { OWN } else { RUN }} />
            if let Some(advisor) = advisor {
                { advisor.clone() }
            } else {
                { of_run(&engine, close, predictions, &orders, *quorum) }
            }
        </section>
    }
}
