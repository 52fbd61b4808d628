//! The staleness lens as a whole.

use std::rc::Rc;

use ringside_lab::Quorum;
use ringside_language::text;
use ringside_viewer::features::staleness::{InstrumentReadings, Predictions};
use ringside_viewer::state::theme::Theme;
use yew::prelude::*;

use super::charts::Charts;
use super::curve::Curve;
use crate::components::shell::back_to_ring;
use crate::keys;
use crate::keys::{KeyScope, Navigation};
use crate::runtime::use_runtime;

/// The props of `StalenessLens`.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) readings: Rc<InstrumentReadings>,
    /// The predictions of PBS.
    pub(crate) predictions: Rc<Predictions>,
    /// The N, R and W in force.
    pub(crate) quorum: Quorum,
    /// The time since the write at which the curve is read out, in milliseconds.
    pub(crate) read_out_ms: f64,
    /// The colours.
    pub(crate) theme: Theme,
    /// Whether time runs.
    pub(crate) playing: bool,
    /// The strip of objectives above the curve.
    pub(crate) children: Html,
}

/// The curve and the charts.
#[component]
pub(crate) fn StalenessLens(props: &Props) -> Html {
    let Props { readings, predictions, quorum, read_out_ms, theme, playing, children } = props;
    let runtime = use_runtime();
    let on_key = Callback::from(move |event: KeyboardEvent| {
        if keys::within(KeyScope::Panel, &event.key()) == Some(Navigation::Leave) {
            // Elsewhere this key deselects the selected nodes.
            event.stop_propagation();
            back_to_ring(&runtime);
        }
    });
    html! {
        <section class="staleness lens-view" aria-labelledby="staleness-heading" onkeydown={on_key}>
            <h2 id="staleness-heading" class="visually-hidden">{ text!("Staleness, predicted and measured") }</h2>
            { children.clone() }
            <div class="staleness-body">
                <Curve readings={readings.clone()} predictions={predictions.clone()} read_out_ms={*read_out_ms}
                    quorum={*quorum} theme={*theme} />
                <Charts readings={readings.clone()} theme={*theme} playing={*playing} />
            </div>
        </section>
    }
}
