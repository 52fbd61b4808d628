//! The lens as a whole.

use std::rc::Rc;

use ringside_lab::Quorum;
use ringside_language::text;
use ringside_viewer::LayoutMessage;
use ringside_viewer::features::proofs::ProofAnswers;
use ringside_viewer::features::staleness::{InstrumentReadings, Predictions};
use yew::prelude::*;

use super::of_run::of_run;
use crate::components::widgets::{Choice, Segments};
use crate::runtime::use_runtime;

const RUN: &str = "run";
const OWN: &str = "own";

/// The figures of the table.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) readings: Rc<InstrumentReadings>,
    pub(crate) predictions: Rc<Predictions>,
    /// The N, R and W in force.
    pub(crate) quorum: Quorum,
    /// The results of model checking.
    pub(crate) proofs: Rc<ProofAnswers>,
    /// The advisor, if the user has chosen their own delays.
    pub(crate) advisor: Option<Html>,
}

/// The choice of the delays, and the table for them.
#[component]
pub(crate) fn CompareLens(
    Props { readings, predictions, quorum, proofs, advisor }: &Props,
) -> Html {
    let runtime = use_runtime();
    let details = readings.details.as_ref();
    let on_choose = Callback::from({
        let runtime = runtime.clone();
        move |choice: String| runtime.send(LayoutMessage::ShowAdvisor(choice == OWN))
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
                { of_run(&runtime, details, predictions, proofs, *quorum) }
            }
        </section>
    }
}
